#include "exporters/postgres-ha/verdict/write_checks.h"

#include <algorithm>

namespace {

// A confirmation arrives late by the round trip to the standby.
constexpr Duration kUsualConfirmationDelay = std::chrono::seconds(1);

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
  if (waits.standby.Persists(now)) return WriteTrouble{waits.standby, &cause::kCommitsUnconfirmed};
  if (waits.disk.Persists(now)) return WriteTrouble{waits.disk, &cause::kCommitsHang};
  return std::nullopt;
}

void CommitWaits::KeepOnly(const Members& members) {
  std::erase_if(waits_, [&](auto& item) { return !members.contains(item.first); });
}

std::optional<WriteTrouble> WriteChecks::TroubleOf(const Membership& members, const MemberId& id, Instant now) const {
  std::vector<MemberId> names = members.OtherNames(id);
  names.insert(names.begin(), id);
  for (auto& name : names) {
    const auto waits = commit_waits.TroubleOf(name, now);
    auto trouble = canaries.TroubleOf(name, now);
    // A heartbeat that hangs does not show what it waits for.
    if (trouble && trouble->cause == &cause::kCommitsHang && waits) trouble->cause = waits->cause;
    if (trouble || waits) return trouble ? trouble : waits;
  }
  return std::nullopt;
}

const Cause* WriteChecks::RefusalOf(const Membership& members, const MemberId& id, Instant now) const {
  const SqlLook& look = *members.all().at(id).sql;
  if (look.read_only) return &cause::kReadOnly;
  if (look.commits_hang) return &cause::kFewSynchronous;
  if (look.no_transaction_ids) return &cause::kNoTransactionIds;
  const auto trouble = TroubleOf(members, id, now);
  return trouble ? trouble->cause : nullptr;
}
