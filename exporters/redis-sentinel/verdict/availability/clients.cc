#include "exporters/redis-sentinel/verdict/availability/clients.h"

#include <algorithm>
#include <array>

#include "common/system/network_fault.h"
#include "exporters/redis-sentinel/answer_error.h"
#include "exporters/redis-sentinel/causes.h"

namespace {

// What the latest regular poll of a server found.
struct Accepted {
  Instant polled;
  Info::Number connections;
};

// Absent if that poll failed.
std::optional<Accepted> AcceptedBy(const std::string& server, const Membership& members) {
  if (const WatchedNode& node = members.nodes.Of(server); node.info() != nullptr)
    return Accepted{node.begin, node.info()->connections_total};
  const auto view = members.sentinels.all().find(server);
  if (view == members.sentinels.all().end() || !view->second.responding) return {};
  return Accepted{view->second.begin, view->second.connections_total};
}

}  // namespace

const Cause* CauseForAllClients(const absl::Status& error) {
  if (IsOutOfClients(error)) return &kTooManyClients;
  if (IsInProtectedMode(error)) return &kDeniesClients;
  return NetworkFaultOf(error) == NetworkFault::kCertificateExpired ? &kExpiredCertificate : nullptr;
}

const Cause* CauseForApplication(const absl::Status& error) {
  if (const Cause* cause = CauseForAllClients(error)) return cause;
  if (absl::IsUnauthenticated(error)) return &kApplicationRejected;
  // A certificate that the exporter does not trust, or a socket that it may not open, says nothing about the
  // application.
  const bool is_declined = !ErrorReplyOf(error).empty() && !absl::IsUnavailable(error);
  return is_declined ? &kApplicationFails : nullptr;
}

void NewClients::Configure(const DeploymentOptions& options, bool has_route) {
  needs_sentinels_ = !has_route;
  stale_after_ = kNewClientInterval + kNewClientRetry + kPollTimeoutsPerNewClient * options.look_deadline;
}

// A connection that gets no response may be the exporter's own trouble. It is the server's only if the regular polls
// show that the server is running, and that it has accepted no other client since the previous such connection.
void NewClients::Record(const Look& poll, const std::string& server, const absl::Status& status, const Cause* cause,
                        const Membership& members, Check& check) {
  const bool had_failed = check.cause != nullptr;
  check.cause = cause;
  const std::optional<Unanswered> before = std::exchange(check.unanswered, std::nullopt);
  check.error = std::string(status.message());
  check.at = poll.end;
  if (status.ok()) check.succeeded = poll.begin;
  if (status.ok() || cause != nullptr) return;

  const PollOutcome outcome = OutcomeOf(status);
  if (outcome == PollOutcome::kRejectsExporter || outcome == PollOutcome::kLocalError)
    check.cause = &kNewClientUnchecked;
  // The regular polls report a server that is loading or busy.
  if (outcome == PollOutcome::kRefusingWork && !absl::IsUnavailable(status)) check.cause = &kServerError;
  const std::optional<Accepted> accepted = AcceptedBy(server, members);
  if (!IsUnanswered(outcome) || !accepted) return;
  const bool accepted_none = before && accepted->connections && accepted->connections == before->connections;
  check.unanswered =
      accepted_none ? *before : Unanswered{poll.end, accepted->connections, before ? before->since : poll.end};
  check.unanswered->follows_failure = before ? before->follows_failure : had_failed;
  if (accepted_none && accepted->polled > before->at) check.cause = &kNotAccepting;
}

NewClients::Check& NewClients::CheckOf(const std::string& server, std::map<std::string, Check>& checks,
                                       Instant now) const {
  // Servers come and go.
  std::erase_if(checks, [&](auto& entry) { return now - entry.second.at > 2 * stale_after_; });
  return checks[server];
}

std::optional<Attempt> NewClients::ObserveServer(const Look& poll, const std::string& server,
                                                 const absl::Status& status, const Membership& members) {
  Check& check = CheckOf(server, servers_, poll.end);
  Record(poll, server, status, CauseForAllClients(status), members, check);
  return AttemptOf(poll, server, check, members);
}

std::optional<Attempt> NewClients::ObserveApplication(const Look& poll, const ApplicationLook& look,
                                                      const Membership& members) {
  Check& check = CheckOf(look.node, applications_, poll.end);
  Record(poll, look.node, look.status, CauseForApplication(look.status), members, check);
  return AttemptOf(poll, look.node, check, members);
}

std::optional<Attempt> NewClients::AttemptOf(const Look& poll, const std::string& server, const Check& check,
                                             const Membership& members) const {
  if (FailureOf(check, poll.end) == nullptr) return {};
  if (std::ranges::count(Blocking(members, poll.end), server, &Found::who) == 0) return {};
  Attempt attempt{Result::kFail, poll.begin, poll.end};
  attempt.last_ok = check.succeeded.value_or(Instant::min());
  return attempt;
}

const Cause* NewClients::FailureOf(const Check& check, Instant now) const {
  return now - check.at <= stale_after_ && check.cause != &kNewClientUnchecked ? check.cause : nullptr;
}

const Cause* NewClients::FailureOf(const std::string& server, Instant now) const {
  const auto check = servers_.find(server);
  return check == servers_.end() ? nullptr : FailureOf(check->second, now);
}

std::vector<Found> NewClients::Blocking(const Membership& members, Instant now) const {
  const std::string& master = members.master();
  if (CannotFindMaster(members, now)) return {{&kNotMonitored, master}};
  if (members.nodes.Of(master).result == Result::kOk) {
    if (const Cause* cause = FailureOf(master, now)) return {{cause, master}};
    const auto application = applications_.find(master);
    if (const Cause* cause = application == applications_.end() ? nullptr : FailureOf(application->second, now))
      return {{cause, master}};
  }
  std::vector<Found> sentinels;
  if (!needs_sentinels_) return sentinels;
  for (auto& [server, check] : servers_)
    if (const Cause* cause = FailureOf(check, now); cause != nullptr && !members.nodes.all().contains(server))
      sentinels.push_back({cause, server});
  if (sentinels.empty()) return sentinels;
  auto serves = [&](const SentinelView* view) { return FailureOf(view->sentinel, now) == nullptr; };
  if (std::ranges::any_of(members.sentinels.Fresh(now), serves)) sentinels.clear();
  return sentinels;
}

std::vector<NewClients::Trouble> NewClients::Troubles(Instant now) const {
  std::vector<Trouble> troubles;
  auto add = [&](const std::string& server, const Check& check) {
    if (check.cause != nullptr && now - check.at <= stale_after_)
      troubles.push_back({{check.cause, server}, check.error});
  };
  for (auto& [server, check] : servers_) add(server, check);
  for (auto& [node, check] : applications_) add(node, check);
  return troubles;
}

bool NewClients::LeavesUnanswered(const std::string& server, Instant now) const {
  return std::ranges::any_of(std::array{&servers_, &applications_}, [&](const auto* checks) {
    const auto check = checks->find(server);
    return check != checks->end() && check->second.unanswered && now - check->second.at <= stale_after_;
  });
}

FailedMeasurements NewClients::Unmeasured(const std::string& server, Instant now) const {
  FailedMeasurements failed;
  for (const auto& [subject, checks] :
       {std::pair("new connections", &servers_), {"the application's login", &applications_}}) {
    const auto found = checks->find(server);
    if (found == checks->end() || found->second.cause != nullptr || now - found->second.at > stale_after_) continue;
    const Check& check = found->second;
    if (!check.unanswered) continue;
    if (check.unanswered->follows_failure || check.at - check.unanswered->since >= std::chrono::minutes(1))
      failed[subject] = check.error;
  }
  return failed;
}

bool NewClients::ServesApplication(const std::string& node, Instant now) const {
  const auto check = applications_.find(node);
  return check != applications_.end() && check->second.error.empty() && now - check->second.at <= stale_after_;
}
