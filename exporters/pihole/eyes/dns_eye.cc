#include "exporters/pihole/eyes/dns_eye.h"

#include <algorithm>
#include <utility>

#include "common/net/distance.h"
#include "common/net/net.h"
#include "common/system/network_fault.h"
#include "exporters/pihole/causes.h"
#include "exporters/pihole/verdict/judge_look.h"

using namespace std::chrono_literals;

namespace {

// Why a look that nothing answered is a failure of the target; what was answered, whatever it
// says, is none.
absl::Status StatusOf(const std::vector<DnsOutcome>& outcomes) {
  absl::Status first;
  for (auto& outcome : outcomes) {
    if (outcome.answer.ok()) return absl::OkStatus();
    if (first.ok()) first = outcome.answer.status();
  }
  if (!absl::IsDeadlineExceeded(first) || NetworkFaultOf(first) == NetworkFault::kLookupFailed) return first;
  return Reworded(first, std::string(first.message()) + " (see the timeout of the probes, or SENTINEL_PROBES_TIMEOUT)");
}

// Whether a question that no cache can answer failed.
bool UpstreamFails(const std::vector<const ProbeOptions*>& probes, const DnsLook& look) {
  return std::any_of(probes.begin(), probes.end(), [&](auto* probe) {
    return IsUncached(*probe) &&
           std::any_of(look.probes.begin(), look.probes.end(),
                       [&](auto& seen) { return seen.probe == probe->name && IsFailure(seen.outcome); });
  });
}

}  // namespace

DnsEye::DnsEye(std::shared_ptr<PiholesBoard> board, std::string pihole, DnsServer server,
               const std::vector<ProbeOptions>& probes, Duration interval, Duration counters_interval,
               AskFunction ask)
    : board_(std::move(board)),
      pihole_(std::move(pihole)),
      server_(std::move(server)),
      udp_wait_(SlowestProbe(probes, DnsTransport::kUdp)),
      tcp_timeout_(SlowestProbe(probes, DnsTransport::kTcp)),
      probes_(probes),
      eye_("dns " + pihole_),
      ask_(std::move(ask)),
      pace_(probes, interval, counters_interval),
      times_(interval) {
  if (pace_.has_rare_probes()) names_.SkipFirstCount();
}

void DnsEye::Learn(std::shared_ptr<const ListedAnswer> found, Instant now, bool blocks_nothing) {
  const bool doubts_blocking = blocks_nothing || (found && !found->readable);
  api_has_changed_ = std::exchange(api_doubts_blocking_, doubts_blocking) != doubts_blocking;
  names_.Learn(std::move(found), now);
}

std::vector<DnsOutcome> DnsEye::Send(const std::vector<DnsQuery>& queries,
                                     DnsTransport transport, const Deadline& deadline, Duration allowance) const {
  if (queries.empty()) return {};
  const Duration timeout = transport == DnsTransport::kTcp ? tcp_timeout_ + allowance : udp_wait_.wait();
  return ask_(server_, queries, deadline.AtMost(timeout), transport);
}

absl::Status DnsEye::AskAll(const Probes& probes, DnsTransport transport, bool counters,
                            const Deadline& deadline, DnsLook& look, int sends) const {
  std::vector<DnsQuery> queries;
  for (auto* probe : probes) {
    queries.push_back(QueryFor(*probe));
    queries.back().sends = sends;
  }
  if (counters)
    for (auto& query : ChaosQueries(all_counters_)) queries.push_back(query), queries.back().sends = sends;
  // The probes over TCP share one timeout, although each has to open a connection.
  const Duration per_connection = NextAllowance({}, {.has_succeeded = true, .took = udp_wait_.RoundTrip(look)});
  auto outcomes = Send(queries, transport, deadline, (std::ssize(probes) - 1) * per_connection);
  const absl::Status status = StatusOf(outcomes);
  for (std::size_t i = 0; i < probes.size(); ++i)
    look.probes.push_back(Judge(*probes[i], outcomes[i]));
  outcomes.erase(outcomes.begin(), outcomes.begin() + static_cast<long>(probes.size()));
  for (auto& outcome : outcomes) look.chaos_sent += outcome.sent;
  if (counters && StatusOf(outcomes).ok()) look.chaos = TakeChaosAnswers(outcomes);
  return status;
}

void DnsEye::AskStaleAgain(const Probes& probes, const Deadline& deadline, DnsLook& look) const {
  for (Duration pause : kStalePauses) {
    const Deadline until = deadline.AtMost(pause);
    for (auto& seen : look.probes) {
      if (seen.outcome != ProbeOutcome::kStale) continue;
      until.Sleep();
      auto of_it = [&](auto* p) { return p->name == seen.probe; };
      AskAgain(**std::find_if(probes.begin(), probes.end(), of_it), deadline, seen);
    }
  }
}

void DnsEye::AskAgain(const ProbeOptions& probe, const Deadline& deadline, ProbeSeen& seen) const {
  const int sent = seen.sent;
  seen = Judge(probe, Send({QueryFor(probe)}, probe.transport, deadline)[0]);
  seen.sent += sent;
}

DnsQuery DnsEye::QueryFor(const ProbeOptions& probe) const {
  const auto other = instead_.find(probe.query);
  if (other == instead_.end()) return QueryOf(probe, listed_);
  ProbeOptions asked = probe;
  asked.query = other->second;
  return QueryOf(asked);
}

ProbeSeen DnsEye::Judge(const ProbeOptions& probe, const DnsOutcome& outcome) const {
  const auto own = own_.find(probe.type);
  const bool ad = IsListed(probe);
  ProbeOptions with = probe;
  if (ad && own != own_.end() && probe.address.empty()) with.address = own->second;
  ProbeSeen seen = JudgeAnswer(with, outcome);
  if (ad && seen.outcome == ProbeOutcome::kNotBlocked && of_blocked_.count(seen.address)) seen.outcome = ProbeOutcome::kPassed;
  if (seen.outcome != ProbeOutcome::kPassed || seen.address.empty()) return seen;
  if (ad && (seen.address == everywhere_ || of_missing_.count(seen.address))) seen.outcome = ProbeOutcome::kNxdomain;
  if (ad || probe.expect == ProbeExpectation::kBlocked || probe.query == kOwnName || !probe.address.empty()) return seen;
  if (probe.mandatory ? LeadsEverywhere(seen.address) : seen.address == everywhere_) seen.outcome = ProbeOutcome::kUnexpectedAnswer;
  else if (probe.mandatory && of_blocked_.count(seen.address)) seen.outcome = ProbeOutcome::kBlocked;
  return seen;
}

DnsEye::Probes DnsEye::AskDue(const Deadline& deadline, Instant now, bool& counters,
                              DnsLook& look) const {
  const Probes due = pace_.Due(now);
  const ProbeOptions* sufficient = api_has_changed_ ? nullptr : pace_.Sufficient(now);
  const ProbeOptions* knock = sufficient != nullptr ? sufficient : pace_.Knock(now);
  if (knock != nullptr) {
    counters = sufficient != nullptr && pace_.CountersDue(now);
    look.status = AskAll({knock}, DnsTransport::kUdp, counters, deadline, look, udp_wait_.sends_of_knock());
    ProbeSeen& seen = look.probes[0];
    seen.refuses_us = seen.refused && pace_.refused_us();
    if (sufficient != nullptr ? seen.outcome == ProbeOutcome::kPassed : pace_.EndsAsBefore(seen)) return {knock};
  }
  Probes udp, tcp;
  for (auto* probe : due)
    if (probe != knock) (probe->transport == DnsTransport::kTcp ? tcp : udp).push_back(probe);
  counters = !udp.empty() && pace_.CountersDue(now);
  const int sends = knock == nullptr && pace_.was_silent() ? udp_wait_.sends_of_knock() : 2;
  if (!udp.empty()) look.status = AskAll(udp, DnsTransport::kUdp, counters, deadline, look, sends);
  if (!look.status.ok() || tcp.empty()) return due;
  auto status = AskAll(tcp, DnsTransport::kTcp, false, deadline, look);
  if (udp.empty() && knock == nullptr) look.status = status;  // else it did answer
  return due;
}

bool DnsEye::PassesSpotCheck(const Deadline& deadline, Instant now, DnsLook& look) {
  const ProbeOptions* probe = ProbeOfSpotChecks(probes_);
  if (probe == nullptr || pace_.IsHurried(now) || !times_.IsSpotCheckDue(now)) return false;
  const ProbeSeen seen = Judge(*probe, Send({QueryFor(*probe)}, DnsTransport::kUdp, deadline).at(0));
  look.chaos_sent += seen.sent;
  if (seen.outcome != ProbeOutcome::kPassed) return false;
  times_.PlanSpotCheck(now);
  look.status = status_;
  look.is_spot_check = true;
  return true;
}

Instant DnsEye::NextLook(Instant begin, Instant end) const {
  if (pace_.IsHurried(end)) return begin + Pause(end);
  return times_.next();
}

DnsLook DnsEye::Ask(const Deadline& deadline, Instant now) {
  DnsLook look;
  listed_ = names_.At(now);
  udp_wait_.BeginLook(now);
  if (!api_has_changed_ && PassesSpotCheck(deadline, now, look)) return look;
  bool counters = false;
  all_counters_ = !api_tells_ || now - all_counted_ >= 10min;
  const Probes asked = AskDue(deadline, now, counters, look);
  if (counters && all_counters_) all_counted_ = now;
  const bool as_before = look.probes.size() == 1 && pace_.EndsAsBefore(look.probes[0]);
  if (!as_before && !UpstreamFails(asked, look)) AskStaleAgain(asked, deadline, look);
  if (look.probes.size() > 1) JudgeRefusals(probes_, look.probes);
  if (OutcomeOfLook(probes_, look.probes) == PollOutcome::kRejectsExporter) {
    look.status = absl::PermissionDeniedError(
        "it refuses the exporter's queries: this address is not allowed, or has exceeded dns.rateLimit");
  } else {
    JudgeSameAddress(asked, deadline, now, look);
    AskForOthers(asked, deadline, now, look);
    JudgeListed(asked, deadline, now, look);
    look.should_block_ads = names_.ShouldBeBlockedAfterRestart(now);
  }
  if (const PiholeCause* cause = look.status.ok() ? CauseOf(probes_, look.probes) : nullptr)
    look.status = absl::FailedPreconditionError(std::string(cause->is));
  const bool passed_alone = look.probes.size() == 1 && look.probes[0].outcome == ProbeOutcome::kPassed;
  if (as_before || (passed_alone && pace_.Sufficient(now) != nullptr)) look.status = status_;
  else status_ = look.status;
  pace_.Looked(look, counters, now);
  const bool can_spot_check = ProbeOfSpotChecks(probes_) != nullptr && !pace_.refused_us();
  const auto resolve = passed_alone ? ProbeOutcome::kPassed : ProvenBy(probes_, look.probes).resolve;
  times_.EndPoll(now, can_spot_check ? resolve : std::nullopt);
  udp_wait_.EndLook(look, now);
  return look;
}

Next DnsEye::Look(const Deadline& due) {
  const auto [begin, deadline] = BeginPoll(*board_, eye_, due);
  board_->With([&, now = begin](const Piholes& piholes) {
    Learn(piholes.listed(pihole_, now), now, piholes.blocks_nothing(pihole_, now));
    api_tells_ = piholes.tells_cache(pihole_, now);
  });
  DnsLook look = Ask(deadline, begin);
  // The queries have just looked the name up, so this does not wait.
  if (!IsNumeric(server_.host)) look.addresses = Resolve(server_.host, Deadline::In(0s)).value_or(look.addresses);
  absl::Status status = look.status;
  const Instant end = Clock::now();
  board_->Post({{eye_, begin, end}, pihole_, std::move(look)});
  return {std::move(status), NextLook(begin, end)};
}
