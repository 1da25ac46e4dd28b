#include "exporters/redis-sentinel/verdict/availability/availability.h"

#include <algorithm>

#include "exporters/redis-sentinel/answer_error.h"
#include "exporters/redis-sentinel/causes.h"

using namespace std::chrono_literals;

namespace {

// Long enough to see a former master demoted.
constexpr Duration kPollFastFor = 60s;
// If INFO is answered and writes are not for this long, the writes are blocked.
constexpr Duration kWritesBlockedAfter = 4s;
// A node that was slow once is expected to be slow again for this long.
constexpr Duration kSlowFor = 10s;
// After down-after, a failover takes 2 s, and min-replicas-to-write may wait 6 s more for a full copy.
constexpr Duration kFailoverAfterDetection = 8s;
// Clients retry, so they survive a connection storm in which the server accepts them most of the time.
constexpr double kOutageShare = 0.5;
constexpr Duration kCanaryWindow = 3min;  // That of RedisCanaryFailing.

ServiceOptions ToServiceOptions(const DeploymentOptions& options, const std::string& scope, Duration down_after = {}) {
  ServiceOptions service;
  service.service = "redis";
  service.scope = scope;
  service.outage_runbook = "RedisNoMaster";
  service.downtime_causes = {&kFailsOften, &kOftenDown};
  service.change_runbook = "RedisFailover";
  service.loss_runbook = "RedisWritesLost";
  service.rto_objective_seconds = options.rto_objective_seconds;
  if (options.rto_follows_sentinels)
    service.rto_objective_seconds =
        std::max(options.rto_objective_seconds, Seconds(down_after + kFailoverAfterDetection));
  service.rpo_objective_seconds = options.rpo_objective_seconds;
  service.fall = 2;
  // A client may ask a Sentinel that follows the others a moment later, so only the third poll confirms a recovery.
  service.rise = service.sure = 3;
  if (options.redis_nodes) {
    service.essence = kWritableMaster;
    service.look_interval_seconds = Seconds(options.look_interval);
    service.patience_seconds =
        Seconds(HoldsFor(options.look_interval, options.look_deadline) + PendingAttempts::kMaxDelay);
  } else {
    service.essence = kMasterUpForSentinels;
    service.look_interval_seconds = Seconds(kSentinelInterval);
    service.patience_seconds = Seconds(kViewPatience + options.look_deadline);
  }
  return service;
}

Corroboration Corroborate(Instant at, const Availability::Context& context) {
  return CorroborateMaster(context.members, context.failover.state().objectively_down, at);
}

}  // namespace

Availability::Availability(const DeploymentOptions& options, const std::string& scope)
    : service_(ToServiceOptions(options, scope)) {}

void Availability::Configure(const DeploymentOptions& options) {
  service_.Configure(ToServiceOptions(options, service_.options().scope, down_after_));
  failures_.Configure(FromSeconds(service_.options().look_interval_seconds));
  // A failed write holds until the canary should long have tried again.
  canary_stale_after_ = 3 * CanaryOptions::kAfterFailure + options.look_deadline;
}

void Availability::FollowDownAfter(const DeploymentOptions& options, Duration down_after) {
  if (std::exchange(down_after_, down_after) != down_after) Configure(options);
}

void Availability::ObserveFailedClient(const Attempt& attempt, const Context& context) {
  pending_.Add(attempt);
  Settle(attempt.end, context);
}

void Availability::ObserveNode(const RedisEvidence& e, const NodeLook& look, PollOutcome outcome, bool same_process,
                               const Context& context) {
  const Membership& members = context.members;
  if (look.node == members.master()) return ObserveMaster(e, look, outcome, same_process, context);
  // The master may respond at another of its addresses while the announced one fails.
  const bool works_by_alias = members.nodes.Of(look.node).result == Result::kOk && members.IsMaster(look.node) &&
                              members.nodes.Of(members.master()).result != Result::kOk;
  if (!works_by_alias || canary_fails(e.end) || Corroborate(e.end, context).unreachable) return;
  Settle(e.end, context);
  pending_.Add({Result::kOk, e.begin, e.end});
  Settle(e.end, context);
}

void Availability::ObserveMaster(const RedisEvidence& e, const NodeLook& look, PollOutcome outcome, bool same_process,
                                 const Context& context) {
  const WatchedNode& node = context.members.nodes.Of(look.node);
  service_.Looked(e.end);
  if (look.ended) pending_.Add({Result::kLikely, e.begin, e.begin});
  if (look.info) {
    Settle(e.end, context);
    pending_.Recovered(CorroboratePending(e.end, context), e.end, same_process, service_.open_outage().has_value());
  }
  Attempt attempt{node.result, e.begin, e.end};
  // Clients that looked up the name too early may still be waiting for that lookup.
  if (look.others_wait > Duration::zero()) {
    attempt.end += look.others_wait;
    attempt.likely = e.end;
  }
  // Failures of the former master prove an outage only until clients were sent to this one.
  if (node.result == Result::kOk && unconfirmed_) {
    attempt.failed_begin = unconfirmed_->begin;
    if (unconfirmed_->event) attempt.likely = std::min(attempt.likely, *unconfirmed_->event);
  }
  if (node.result != Result::kVoid) unconfirmed_.reset();

  if (node.result == Result::kFail) {
    if (look.info) attempt.last_ok = node.refusal.last_ok();
    if (IsUnanswered(outcome))
      pending_.AddUnanswered(attempt, outcome == PollOutcome::kClosed, look.name_asked);
    else
      pending_.Add(attempt);
    // The master was probably down when the poll began, not only when it timed out.
    pending_.Add({Result::kUnlikely, e.begin, e.begin});
  } else if (node.result != Result::kOk || !canary_fails(e.end)) {
    pending_.Add(attempt);
  }
  Settle(e.end, context);
}

void Availability::TimeCanary(const Look& write, const absl::Status& status) {
  const bool failed =
      !status.ok() && !absl::IsUnauthenticated(status) && !absl::IsPermissionDenied(status) && !IsFailedLookup(status);
  if ((failed || canary_.failing_until) && !service_.open_outage())
    canary_.failed_periods.emplace_back(write.end, write.end - canary_.failing_until.value_or(write.begin));
  canary_.failing_until = failed ? std::optional(write.end) : std::nullopt;
  std::erase_if(canary_.failed_periods, [&](auto& period) { return write.end - period.first > kCanaryWindow; });
}

Duration Availability::CanaryFailedFor(Instant now) const {
  Duration total{};
  for (auto& [end, length] : canary_.failed_periods)
    if (now - end <= kCanaryWindow) total += length;
  return total;
}

void Availability::ObserveCanary(const RedisEvidence& e, const WriteLook& look, const Context& context) {
  const Membership& members = context.members;
  if (look.node != members.master()) return;
  TimeCanary(e, look.status);
  const WatchedNode& node = members.nodes.Of(look.node);
  const PollOutcome outcome =
      look.status.ok() ? PollOutcome::kWorking : OutcomeOfError(members, look.node, look.status, e);
  const bool is_rejected = outcome == PollOutcome::kRejectsExporter || outcome == PollOutcome::kLocalError;
  canary_.rejection = is_rejected ? std::string(look.status.message()) : "";
  canary_.rejected_until = e.end + canary_stale_after_;
  Attempt attempt{ClassifyPoll(members, look.node, outcome, e.end), e.begin, e.end};
  // INFO is answered while writes are blocked, so only a write proves when the master last worked.
  attempt.last_ok = canary_.succeeded.value_or(Instant::min());

  // An unanswered write adds information only while INFO is answered promptly.
  const bool unanswered = IsUnanswered(outcome);
  const bool info_is_prompt = node.result == Result::kOk && !(node.slow && e.end - *node.slow < kSlowFor);
  if (!unanswered || !info_is_prompt) canary_.first_unanswered.reset();
  if (attempt.result == Result::kVoid || (unanswered && !info_is_prompt)) return;
  if (unanswered) {
    if (!canary_.first_unanswered) canary_.first_unanswered = attempt;
    if (e.end - canary_.first_unanswered->begin < kWritesBlockedAfter) return;
    if (!canary_.failed) pending_.Add(*canary_.first_unanswered);
  }
  const bool failed = attempt.result == Result::kFail;
  canary_.failed = failed ? std::optional(e.end) : std::nullopt;
  if (!failed) canary_.succeeded = e.begin;
  if (failed || node.result != Result::kFail) pending_.Add(attempt);
  Settle(e.end, context);
}

// Each Sentinel pings the master once a second, at other moments than the exporter. That refines the start of an
// outage.
void Availability::ObservePings(const SentinelView& view, const Context& context) {
  const MonitoredMaster& master = view.reported.master;
  if (service_.open_outage() && master.last_ok_ping >= 0ms) {
    const Instant response = view.begin - master.last_ok_ping;
    Count({Result::kLikely, response, response}, context);
  }
  if (master.pending_ping > 0ms) {
    const Instant request = view.begin - *master.pending_ping;
    Count({Result::kUnlikely, request, request}, context);
  }
}

void Availability::ObserveSentinelMajority(const RedisEvidence& e, const Context& context) {
  const Membership& members = context.members;
  if (members.master().empty()) return;
  const SentinelViews views = members.sentinels.Fresh(e.end);
  std::size_t up = 0, down = 0;
  for (auto* view : views) {
    const MonitoredMaster& master = view->reported.master;
    if (!members.IsMaster(master.address)) continue;
    down += master.flags.s_down;
    up += IsFoundUp(master);
  }
  service_.Looked(e.end);
  const Result result = 2 * up > views.size() ? Result::kOk : 2 * down > views.size() ? Result::kFail : Result::kVoid;
  Count({result, e.begin, e.end}, context);
}

Corroboration Availability::CorroboratePending(Instant at, const Context& context) const {
  return pending_.needs_corroboration() ? Corroborate(at, context) : Corroboration();
}

void Availability::Settle(Instant at, const Context& context, bool flush) {
  for (auto& [attempt, merely_slow] : pending_.Release(CorroboratePending(at, context), at, flush))
    Count(attempt, context, merely_slow);
}

void Availability::AwaitAllChecks(Instant at) {
  constexpr Duration kAllChecksTake =
      3 * kNewClientInterval;  // It takes two new clients to prove that none is accepted.
  if (!service_.open_outage()) return;
  checked_by_ = at + kAllChecksTake;
  PollFast(at);
}

void Availability::Count(const Attempt& attempt, const Context& context, bool merely_slow) {
  if (attempt.result == Result::kOk && attempt.end < checked_by_) return;
  // The success of an old session says nothing while new clients fail.
  if (attempt.result == Result::kOk && !context.clients.Blocking(context.members, attempt.end).empty()) return;
  if (attempt.result == Result::kFail) {
    const bool is_retired = context.members.sentinels.MasterRemoved(attempt.end) &&
                            !context.clients.CannotFindMaster(context.members, attempt.end);
    if (is_retired) return;
    NoteTrouble(attempt.end);
  }
  // Only failures that are certain add up. A flaky path of the exporter would otherwise prolong an outage.
  const bool is_doubtful = merely_slow || path_blocked(attempt.end);
  const Attempt merged = is_doubtful ? attempt : failures_.Merge(attempt, kOutageShare);
  intermittent_ = merged.intermittent;
  const OutageWatch::Event event = service_.Attempted(merged, context.now);
  if (event.opened) service_.Hold("");
  if (event.closed) NoteTrouble(attempt.end);
  if (attempt.result == Result::kOk && service_.state() == OutageWatch::State::kUp)
    service_.Hold(context.members.master());
}

void Availability::LeaveMaster(const MasterChange& change, const Context& context) {
  Settle(change.end, context, /*flush=*/true);
  // If the former master had failed, clients were sent to a failed node until the change.
  const WatchedNode& former = context.members.nodes.Of(context.members.master());
  if (former.result == Result::kFail && former.begin < change.begin && !path_blocked(change.end))
    Count({Result::kFail, change.begin, change.begin}, context);
}

void Availability::EnterMaster(const MasterChange& change, bool is_first, const Context& context) {
  canary_.failed.reset();
  canary_.succeeded.reset();
  // The failovers of a rolling restart do not add up.
  failures_ = {};
  failures_.Configure(FromSeconds(service_.options().look_interval_seconds));
  unconfirmed_.reset();
  if (is_first) return;
  checked_by_.reset();
  MasterChange dated = change;
  // If no Sentinel responded for a while, no client was sent to the new master before one did.
  if (!change.event && change.end - change.begin > Announcement::kFollowWithin) dated.event = change.end;
  const WatchedNode& successor = context.members.nodes.Of(change.to);
  if (successor.result != Result::kOk || change.end - successor.end >= context.members.nodes.stale_after()) {
    unconfirmed_ = dated;
    return;
  }
  Attempt recovery{.result = Result::kOk, .begin = change.begin, .end = change.end};
  recovery.failed_begin = change.begin;
  recovery.unsure = true;
  if (dated.event) recovery.likely = *dated.event;
  Count(recovery, context);
}

void Availability::RenameMaster(const std::string& from, const std::string& to) {
  if (service_.holder() == from) service_.Hold(to);
  canary_.failed.reset();
}

void Availability::NoteTrouble(Instant at) {
  auto& outage = service_.open_outage();
  if (!outage || at - outage->first_fail <= kPollFastFor) PollFast(at);
}

void Availability::PollFast(Instant at) { fast_until_ = std::max(fast_until_, std::optional(at + kPollFastFor)); }
