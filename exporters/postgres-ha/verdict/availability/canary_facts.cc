#include "exporters/postgres-ha/verdict/availability/canary_facts.h"

#include <algorithm>

using namespace std::chrono_literals;

namespace {

// A spike of load may hold up a login or a commit for this long; so soon it is asked again.
constexpr Duration kPassing = 5s;
constexpr Duration kResultHolds = 1min;
constexpr Known kKept{.reached = true};
using Check = WriteTrouble::Check;

bool GotThere(Answer answer) {
  switch (answer) {
    case Answer::kLocalError:
    case Answer::kLookupFailed:
    case Answer::kNoWay:
    case Answer::kNoNetwork:
    case Answer::kNoHandshake:
    case Answer::kRefused: return false;  // whose postmaster is dead ends the open session, too
    default: return true;
  }
}

void Record(FailureRun& run, PollOutcome met, Instant begin, Instant end) {
  if (met == PollOutcome::kWorking) run.last_ok = begin;
  // The session that is kept was answered a moment ago: there is no doubt about the address.
  if (Classify(met, kKept) != Result::kFail) return run.since.reset();
  if (!run.Continues(begin)) run.since = begin;
  run.last_failure = end;
}

const Cause* CauseOfFailedSession(Answer answer) {
  if (answer == Answer::kBadCertificate) return &cause::kCertificateExpired;
  if (answer == Answer::kFull) return &cause::kNoSessionLeft;
  if (IsTimeout(answer)) return &cause::kNewSessionsHang;
  return answer == Answer::kUnreachable ? &cause::kNewSessionsDropped : &cause::kNewSessionsRefused;
}

}  // namespace

bool FailureRun::Continues(Instant now) const { return since && now - last_failure < kPassing; }

bool FailureRun::Persists(Instant now) const { return Continues(now) && last_failure - *since >= kPassing; }

void IntermittentRefusals::Observe(Answer answer, PollTime time) {
  constexpr Duration kShortStorm = 30s;  // Clients outlast it with their retries.
  const bool refused = MetBy(answer) == PollOutcome::kRefusingWork && answer != Answer::kStarting;
  last_poll_ = time.end;
  if (!refused && answer != Answer::kAnswered) return;
  if (refused) {
    if (!first_ || time.end - trouble_.last_failure > kResultHolds) first_ = time.end;
    trouble_.last_failure = time.end;
    trouble_.cause = CauseOfFailedSession(answer);
  }
  if (!window_.Merge({refused ? Result::kFail : Result::kOk, time.begin, time.end}).intermittent) trouble_.since.reset();
  else if (refused && !trouble_.since && time.end - *first_ >= kShortStorm) trouble_.since = time.begin;
  if (!refused && !trouble_.since) trouble_.last_ok = time.begin;
}

std::optional<WriteTrouble> IntermittentRefusals::Trouble(Instant now) const {
  return trouble_.since && now - last_poll_ < kPassing ? std::optional(trouble_) : std::nullopt;
}

void CanaryFacts::HearOfSession(const MemberId& member, const std::string& way, Answer answer, Instant begin) {
  const PollOutcome met = MetBy(answer);
  if (IsRefusal(met) || met == PollOutcome::kLocalError) return;
  if (answer == Answer::kAnswered && !member.name.empty()) seen_[member].others[way] = {true, begin};
  // Where it would have led is not known.
  if (answer != Answer::kAnswered)
    for (auto& [id, seen] : seen_)
      if (auto other = seen.others.find(way); other != seen.others.end()) other->second.first = false;
}

bool CanaryFacts::Checks::Contradicted() const {
  return sessions.since && std::any_of(others.begin(), others.end(),
                     [&](auto& item) { return item.second.first && item.second.second > sessions.since; });
}

bool CanaryFacts::Fails(const MemberId& member, Instant at) const {
  auto found = seen_.find(member);
  return found != seen_.end() && found->second.sessions.Continues(at);
}

bool CanaryFacts::HasFailedSince(const MemberId& member, Instant since) const {
  return seen_.contains(member) && seen_.at(member).sessions.last_failure > since;
}

std::optional<Instant> CanaryFacts::RefusalForPolls(const MemberId& member) const {
  const auto found = seen_.find(member);
  const CanaryLook* last = found == seen_.end() ? nullptr : found->second.attempt.Last();
  if (last == nullptr || last->bars_role) return std::nullopt;
  const bool needs_polls = last->database_refuses ? !last->meets_limit : found->second.stays_limited;
  return needs_polls ? std::optional(found->second.attempt.end()) : std::nullopt;
}

const Cause* CanaryFacts::FaultOfDatabase(const MemberId& member) const {
  return seen_.contains(member) ? seen_.at(member).fault_of_database : nullptr;
}

std::optional<Instant> CanaryFacts::PassedAt(const MemberId& member, Check check) const {
  const auto found = seen_.find(member);
  if (found == seen_.end()) return std::nullopt;
  const Checks& seen = found->second;
  const FailureRun& run = check == Check::kDisk        ? seen.disk
                          : check == Check::kDatabase  ? seen.database
                          : check == Check::kHeartbeat ? seen.commits
                                                       : seen.sessions;
  return run.since ? std::nullopt : run.last_ok;
}

std::optional<WriteTrouble> CanaryFacts::TroubleOf(const MemberId& member, Instant at) const {
  auto found = seen_.find(member);
  if (found == seen_.end()) return std::nullopt;
  const Checks& seen = found->second;
  if (seen.disk.Persists(at)) return WriteTrouble{seen.disk, &cause::kDiskFull, Check::kDisk};
  if (seen.database.Persists(at)) return WriteTrouble{seen.database, seen.fault_of_database, Check::kDatabase};
  if (seen.commits.Persists(at)) return WriteTrouble{seen.commits, &cause::kCommitsHang, Check::kHeartbeat};
  if (!seen.sessions.Persists(at) || seen.Contradicted()) return seen.refusals.Trouble(at);
  return WriteTrouble{seen.sessions, CauseOfFailedSession(seen.canary.Last()->answer), Check::kLogins};
}

void CanaryFacts::Step(const MemberId& member, const CanaryLook& met, Instant begin, Instant end, bool beside_poll) {
  Checks& seen = seen_[member];
  CanaryLook look = met;
  // A pooler gives each user some sessions only, and the one that we keep may be all. If there was room for this one
  // before, nobody gets in.
  seen.has_room |= look.answer == Answer::kAnswered && beside_poll;
  if (look.waits_for_pool && !seen.has_room) look.answer = Answer::kLimited;
  if (look.properties) seen.properties.See(look.properties, end, {});
  const CanaryLook* previous = seen.attempt.Last();
  seen.stays_limited = look.answer == Answer::kLimited && previous != nullptr && previous->answer == Answer::kLimited;
  seen.attempt.See(look, end, kResultHolds);
  seen.bars_role = look.bars_role || (seen.bars_role && look.answer != Answer::kAnswered);
  if (look.answer == Answer::kAnswered) seen.failed_queries.RecordAll(look.errors, end);
  // A new session that did not get there, while the open one goes on, says something about names or filters here. But
  // after it was let in and hung, the server's queue of those that wait is full.
  const bool hung = look.answer == Answer::kNoHandshake && seen.sessions.since;
  if (!GotThere(look.answer) && !hung) return;
  seen.refusals.Observe(look.answer, {begin, end});
  Record(seen.sessions, MetBy(look.answer), begin, end);
  if (look.answer == Answer::kAnswered && !look.disk_is_unknown)
    Record(seen.disk, look.disk_full ? PollOutcome::kRefusingWork : PollOutcome::kWorking, begin, end);
  seen.canary.See(look, end, kResultHolds);
}

void CanaryFacts::StepDatabase(const MemberId& member, const Cause* fault, Instant begin, Instant end) {
  Checks& seen = seen_[member];
  Record(seen.database, fault != nullptr ? PollOutcome::kRefusingWork : PollOutcome::kWorking, begin, end);
  seen.fault_of_database = fault;
}

void CanaryFacts::Step(const MemberId& member, const HeartbeatLook& look, Instant begin,
                       Instant end) {
  Checks& seen = seen_[member];
  Record(seen.commits, look.committed ? PollOutcome::kWorking : MetBy(look.answer), begin, end);
  seen.heartbeat.See(look, end, kResultHolds);
  if (look.committed) seen.committed = end;
  else ++seen.heartbeats_failed;
}

CanaryStatus CanaryFacts::StatusOf(const MemberId& member, const SiteOptions& intervals, Instant now) const {
  CanaryStatus status;
  auto found = seen_.find(member);
  if (found == seen_.end()) return status;
  const Checks& seen = found->second;
  if (auto* attempt = seen.attempt.At(now); attempt && attempt->answer != Answer::kAnswered) status.failure = *attempt;
  status.disk_full = seen.disk.Continues(now);
  if (auto* attempt = seen.attempt.At(now)) {
    status.is_read_only = attempt->read_only_by == ReadOnlyBy::kDatabase && seen.fault_of_database == nullptr;
    status.damage = attempt->damage;
    status.disk_error = attempt->disk_error;
    status.exempt_role = attempt->exempt_role;
    status.failed_queries = seen.failed_queries.Lasting(now);
  }
  const bool has_canary = intervals.canary_interval > 0s;  // Otherwise the logins only count rows.
  if (auto* canary = seen.canary.Last(); has_canary && canary && now - seen.canary.end() < HoldsFor(intervals.canary_interval)) {
    const Result proven = seen.Contradicted() ? Result::kVoid : Classify(MetBy(canary->answer), kKept);
    if (proven != Result::kVoid) status.up = proven == Result::kOk;
    status.session_seconds = canary->seconds;
    status.disk_untested = canary->disk_untested;
  }
  if (auto* read = seen.properties.Last(); read && now - seen.properties.end() < HoldsFor(intervals.canary_interval) + kResultHolds) {
    status.properties = *read;
    status.described = seen.properties.end();
  }
  if (auto* beat = seen.heartbeat.Last(); beat && intervals.heartbeat_interval > 0s) {
    status.heartbeat_failures = seen.heartbeats_failed;
    status.committed = seen.committed;
    const bool fresh = now - seen.heartbeat.end() < HoldsFor(intervals.heartbeat_interval, 2s);
    if (fresh && beat->committed) status.commit_seconds = beat->seconds;
  }
  return status;
}

void CanaryFacts::KeepOnly(const Members& members) {
  std::erase_if(seen_, [&](auto& item) { return !members.contains(item.first); });
  // A way is the name of an eye, which may be that of a former member.
  for (auto& [id, seen] : seen_)
    std::erase_if(seen.others, [canary = seen.canary.end()](auto& way) { return way.second.second + kResultHolds < canary; });
}
