#include "exporters/postgres-ha/verdict/availability/write_checks.h"

#include <algorithm>
#include <array>

namespace {

// A confirmation arrives late by the round trip to the standby.
constexpr Duration kUsualConfirmationDelay = std::chrono::seconds(1);

using Check = WriteTrouble::Check;

// A check that has had no result by then has been switched off, or the status says why it fails.
constexpr Duration kLongestCarry = std::chrono::minutes(1);

// A state file names a trouble by its index here, so new ones go to the end.
constexpr std::array<std::pair<Check, const Cause*>, 15> kTroubles = {{
    {Check::kLogins, &cause::kNewSessionsHang},
    {Check::kLogins, &cause::kNewSessionsRefused},
    {Check::kLogins, &cause::kNewSessionsDropped},
    {Check::kLogins, &cause::kNoSessionLeft},
    {Check::kLogins, &cause::kCertificateExpired},
    {Check::kIntermittentLogins, &cause::kNewSessionsRefused},
    {Check::kIntermittentLogins, &cause::kNoSessionLeft},
    {Check::kIntermittentLogins, &cause::kCertificateExpired},
    {Check::kDisk, &cause::kDiskFull},
    {Check::kDatabase, &cause::kReadOnly},
    {Check::kDatabase, &cause::kDatabaseDamaged},
    {Check::kDatabase, &cause::kDatabaseClosed},
    {Check::kHeartbeat, &cause::kCommitsHang},
    {Check::kStandbyWaits, &cause::kCommitsUnconfirmed},
    {Check::kDiskWaits, &cause::kCommitsHang},
}};

bool ReadsWaits(Check check) { return check == Check::kStandbyWaits || check == Check::kDiskWaits; }

// How long a check must have run before its success counts. The waits are judged by the polls before them, and a server
// that refuses logins now and then admits others.
Duration WarmUpOf(Check check) {
  if (check == Check::kIntermittentLogins) return std::chrono::seconds(10);
  return ReadsWaits(check) ? 2 * kUsualConfirmationDelay : Duration::zero();
}

// `worked` is the last time at which commits are known to have completed. It is absent if they are stuck.
void RecordProgress(FailureRun& run, std::optional<Instant> worked, Instant poll_end) {
  if (worked)
    run = {.last_ok = worked};
  else
    run = {run.last_ok, run.since.value_or(poll_end), poll_end};
}

std::optional<Instant> ConfirmedUntil(const CommitWaiters& waiters, const WalRing& written, Instant poll_begin) {
  const auto unconfirmed = waiters.for_standby && waiters.confirmed ? written.Passed(*waiters.confirmed) : std::nullopt;
  if (!unconfirmed) return poll_begin;
  if (poll_begin - unconfirmed->second > kUsualConfirmationDelay) return std::nullopt;
  return std::min(unconfirmed->first, poll_begin);
}

}  // namespace

void CommitWaits::Observe(const MemberId& member, const SqlLook& look, const WalRing& written, PollTime time) {
  if (look.answer != Answer::kAnswered || look.in_recovery) {
    waits_.erase(member);
    return;
  }
  if (!look.commits) return;  // Only one poll in each second includes the wait events.
  const CommitWaiters& waiters = *look.commits;
  Waits& waits = waits_[member];
  RecordProgress(waits.standby, ConfirmedUntil(waiters, written, time.begin), time.end);

  // WAL that was flushed since the previous poll may have been flushed before the disk stalled.
  std::optional<Instant> flushed_until;
  if (!waiters.for_disk)
    flushed_until = time.begin;
  else if (waiters.flushed != waits.flushed)
    flushed_until = waits.previous_begin;
  RecordProgress(waits.disk, flushed_until, time.end);
  waits.flushed = waiters.flushed;
  waits.previous_begin = time.begin;
}

std::optional<WriteTrouble> CommitWaits::TroubleOf(const MemberId& member, Instant now) const {
  auto found = waits_.find(member);
  if (found == waits_.end()) return std::nullopt;
  const Waits& waits = found->second;
  if (waits.standby.Persists(now))
    return WriteTrouble{waits.standby, &cause::kCommitsUnconfirmed, Check::kStandbyWaits};
  if (waits.disk.Persists(now)) return WriteTrouble{waits.disk, &cause::kCommitsHang, Check::kDiskWaits};
  return std::nullopt;
}

std::optional<Instant> CommitWaits::PassedAt(const MemberId& member, Check check) const {
  const auto found = waits_.find(member);
  if (found == waits_.end()) return std::nullopt;
  const FailureRun& run = check == Check::kStandbyWaits ? found->second.standby : found->second.disk;
  return run.since ? std::nullopt : run.last_ok;
}

void CommitWaits::KeepOnly(const Members& members) {
  std::erase_if(waits_, [&](auto& item) { return !members.contains(item.first); });
}

std::optional<WriteTrouble> WriteChecks::ProvenTroubleOf(const Membership& members, const MemberId& id,
                                                         Instant now) const {
  std::vector<MemberId> names = members.OtherNames(id);
  names.insert(names.begin(), id);
  for (auto& name : names) {
    const auto waits = commit_waits.TroubleOf(name, now);
    auto trouble = canaries.TroubleOf(name, now);
    // A heartbeat that hangs does not show what it waits for.
    if (trouble && trouble->cause == &cause::kCommitsHang && waits) {
      trouble->cause = waits->cause;
      trouble->check = waits->check;
    }
    if (trouble || waits) return trouble ? trouble : waits;
  }
  return std::nullopt;
}

std::optional<WriteTrouble> WriteChecks::TroubleOf(const Membership& members, const MemberId& id, Instant now) const {
  if (auto trouble = ProvenTroubleOf(members, id, now)) return trouble;
  const auto member = members.all().find(id);
  const bool applies = is_carried_ && member != members.all().end() && member->second.Writable();
  return applies && !HasPassed(id) ? of_outage_ : std::nullopt;
}

bool WriteChecks::HasPassed(const MemberId& id) const {
  const Check check = of_outage_.value().check;
  const auto passed = ReadsWaits(check) ? commit_waits.PassedAt(id, check) : canaries.PassedAt(id, check);
  const bool still_refuses =
      check == Check::kIntermittentLogins && resumed_at_ && canaries.HasFailedSince(id, *resumed_at_);
  return passed && resumed_at_ && *passed >= *resumed_at_ + WarmUpOf(check) && !still_refuses;
}

bool WriteChecks::WasDiskFull(const MemberId& id) const {
  return canaries.WasDiskFull(id) || (is_carried_ && of_outage_.value().check == Check::kDisk);
}

void WriteChecks::ObservePoll(const Membership& members, const MemberId& id, bool outage_is_open, Instant end) {
  const auto proven = outage_is_open ? ProvenTroubleOf(members, id, end) : std::nullopt;
  const bool is_primary = members.all().at(id).Writable();
  if (is_carried_ && is_primary && !resumed_at_) resumed_at_ = end;
  const bool has_expired = resumed_at_ && end - *resumed_at_ > kLongestCarry;
  if (outage_is_open && !has_expired && !(proven && is_primary)) return;
  if (proven && (!of_outage_ || of_outage_->cause != proven->cause)) ++revision_;
  of_outage_ = proven;
  is_carried_ = false;
  resumed_at_.reset();
}

JsonValue WriteChecks::Save(Instant now) const {
  if (!of_outage_) return JsonObject{};
  const auto kind = std::ranges::find(kTroubles, std::pair(of_outage_->check, of_outage_->cause));
  return JsonObject{{"kind", kind - kTroubles.begin()}, {"last_fail_ago", Seconds(now - of_outage_->last_failure)}};
}

void WriteChecks::Restore(JsonView saved, Instant saved_at) {
  constexpr double kOldestSeconds = 86400;
  const auto kind = saved["kind"].Integer();
  const auto ago = saved["last_fail_ago"].Number();
  if (!kind || *kind < 0 || *kind >= std::ssize(kTroubles) || !ago) return;
  const auto [check, why] = kTroubles.at(static_cast<std::size_t>(*kind));
  const Instant last_failure = saved_at - FromSeconds(std::clamp(*ago, 0.0, kOldestSeconds));
  of_outage_ = WriteTrouble{{.since = last_failure, .last_failure = last_failure}, why, check};
  is_carried_ = true;
}

const Cause* WriteChecks::RefusalOf(const Membership& members, const MemberId& id, Instant now) const {
  const SqlLook& look = *members.all().at(id).sql;
  if (look.read_only) return &cause::kReadOnly;
  if (look.commits_hang) return &cause::kFewSynchronous;
  if (look.no_transaction_ids) return &cause::kNoTransactionIds;
  const auto trouble = TroubleOf(members, id, now);
  return trouble ? trouble->cause : nullptr;
}
