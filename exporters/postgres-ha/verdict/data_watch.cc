#include "exporters/postgres-ha/verdict/data_watch.h"

#include <algorithm>
#include <cmath>
#include <utility>

namespace {

// Just after a start, the exporter may take another server for the leader until the real one has responded.
constexpr double kSettleSeconds = 5;
// The state file of a busy server is this old at most.
constexpr Duration kSaveInterval = std::chrono::seconds(10);
// A standby that keeps up lacks less than this. It is the default of Patroni's maximum_lag_on_failover.
constexpr long long kOrdinaryLagBytes = 1 << 20;

// A dump leaves the bloat behind, so half of the size counts as all of the data.
constexpr double kArrivedRatio = 0.5;
// The empty tables and indexes that an application creates at its start may be most of a small cluster.
constexpr double kSmallClusterBytes = 32 << 20;
constexpr double kSmallArrivedRatio = 0.9;
constexpr double kEmptyRatio = 0.1;
// A restore grows by this much within kRestorePatienceSeconds. The application's own writes are usually slower.
constexpr double kRestoreStepRatio = 0.002;
constexpr double kSmallestRestoreStepBytes = 1 << 20;

// A clean-up leaves more than this.
constexpr double kCollapsedRatio = 0.02;
constexpr double kSmallestCollapseBytes = 1 << 20;
constexpr double kLastingSeconds = 3600;

long long StartOf(const SqlLook& look) { return std::llround(1e6 * look.start_unix_seconds); }

// A survey that failed shows no shrinking.
std::optional<DataSize> SizeAfter(const std::optional<DataSize>& known, const std::optional<DataSize>& measured) {
  if (!measured) return known;
  if (measured->is_complete || !known) return measured;
  return DataSize{.bytes = std::max(known->bytes, measured->bytes),
                  .databases = std::max(known->databases, measured->databases),
                  .is_complete = false};
}

// Not every poll reads the flushed position and the size.
DataMark MarkOf(const std::string& label, const SqlLook& look, const DataMark& before, const Now& now) {
  const DataMark same = look.system_identifier == before.system_identifier ? before : DataMark();
  const long long position = look.position.value_or(0);
  const long long flushed = look.commits ? look.commits->flushed.value_or(same.flushed) : same.flushed;
  return {.member = label,
          .system_identifier = look.system_identifier,
          .major_version = look.version / 10000,
          .timeline = look.timeline.value_or(0),
          .position = position,
          .flushed = std::min(position, flushed),
          .next_transaction = look.next_transaction.value_or(0),
          .start_microseconds = StartOf(look),
          .seen_unix_seconds = now.unix_seconds,
          .size = SizeAfter(same.size, look.size)};
}

double BytesOf(const DataMark& mark) { return mark.size ? mark.size->bytes : 0; }

// Whether the expected data is still served, by another server than the present leader.
bool IsServedElsewhere(const DataMark& expected, const DataMark& present, const Members& members, Instant now) {
  return std::ranges::any_of(members, [&](auto& item) {
    const Member& m = item.second;
    return LabelOf(members, item.first) == expected.member && m.Answers(now) && m.Writable() &&
           m.server.system_identifier == expected.system_identifier && StartOf(*m.sql) != present.start_microseconds;
  });
}

// A server that was already running beside the previous leader has taken over. FailoverHistory measures what that lost,
// but only if this process saw both. Otherwise a large gap may as well be a copy that was prepared beforehand.
bool HasTakenOver(const DataMark& expected, const DataMark& present, const SqlLook& look) {
  const bool saw_both = !expected.is_restored && present.member != expected.member;
  if (!saw_both && present.position < expected.flushed - kOrdinaryLagBytes) return false;
  const double started = look.start_unix_seconds - look.clock_offset_seconds.value_or(0);
  return StartOf(look) != expected.start_microseconds && started < expected.seen_unix_seconds;
}

bool IsBehind(const DataMark& mark, const DataMark& other) {
  return mark.timeline < other.timeline || mark.position < other.flushed;
}

// An older copy overtakes the lost data by its own writes, and may then be restarted. That is no return.
bool HasReturned(const DataMark& expected, const DataMark& copy, const DataMark& present) {
  const auto reaches = [&](const DataMark& mark) {
    return !IsBehind(mark, expected) && mark.next_transaction >= expected.next_transaction;
  };
  const bool continues_copy = reaches(copy) && !IsBehind(present, copy);
  return present.start_microseconds != copy.start_microseconds && reaches(present) && !continues_copy;
}

}  // namespace

void DataWatch::LastingSize::Add(double bytes, double unix_seconds) {
  if (!recent_bytes || unix_seconds - recent_unix_seconds > kLastingSeconds) {
    earlier_bytes = recent_bytes.value_or(bytes);
    recent_bytes = bytes;
    recent_unix_seconds = unix_seconds;
  }
  recent_bytes = std::min(*recent_bytes, bytes);
}

void DataWatch::Observe(const Members& members, const MemberId& leader, const Now& now) {
  const Member& member = members.at(leader);
  const SqlLook& look = *member.sql;
  // A poll by another path may have overtaken the previous one.
  if (!look.position || !look.direct_path_error.empty() || member.poll.last.begin < polled_) return;
  polled_ = member.poll.last.end;
  const DataMark before = std::exchange(present_, MarkOf(LabelOf(members, leader), look, present_, now));
  const std::optional<Kind> was_missing = missing_;

  const bool is_new = !missing_ || IsUnsettled(now);
  if (!expected_ || (is_new && IsServedElsewhere(*expected_, present_, members, now.at))) AdoptPresent();
  const bool has_taken_over = missing_ != Kind::kOlderCopy && HasTakenOver(*expected_, present_, look);
  if (has_taken_over && present_.system_identifier == expected_->system_identifier) expected_ = present_;
  missing_ = Judge(before, now);
  if (missing_ && (!was_missing || (was_missing == Kind::kCollapsed && missing_ != was_missing)))
    missing_since_ = now.unix_seconds;

  const bool is_accepted = missing_ && missing_since_ <= accepted_until_;
  const bool is_upgraded = !missing_ && present_.system_identifier != expected_->system_identifier;
  if (is_accepted || is_upgraded) AdoptPresent();
  if (!missing_ || missing_ == Kind::kCollapsed) expected_ = present_;
  if (!missing_ && present_.size && present_.size->is_complete) lasting_.Add(present_.size->bytes, now.unix_seconds);

  const bool is_news = missing_ != was_missing || present_.start_microseconds != before.start_microseconds ||
                       present_.member != before.member || present_.size != before.size;
  const bool has_advanced = present_.flushed != revised_flushed_ && now.at >= revised_ + kSaveInterval;
  if (!is_news && !has_advanced) return;
  if (has_advanced) revised_ = now.at;
  revised_flushed_ = present_.flushed;
  ++revision_;
}

void DataWatch::AdoptPresent() {
  expected_ = present_;
  missing_.reset();
  lasting_ = {};
}

std::optional<MissingData::Kind> DataWatch::Judge(const DataMark& before, const Now& now) {
  if (present_.system_identifier != expected_->system_identifier)
    return present_.major_version > expected_->major_version ? JudgeUpgrade(before, now) : Kind::kNewCluster;
  const bool is_older =
      missing_ == Kind::kOlderCopy ? !HasReturned(*expected_, before, present_) : IsBehind(present_, *expected_);
  if (is_older) return Kind::kOlderCopy;
  return HasCollapsed() ? std::optional(Kind::kCollapsed) : std::nullopt;
}

bool DataWatch::HasCollapsed() const {
  const bool had_collapsed = missing_ == Kind::kCollapsed;
  if (!present_.size || !present_.size->is_complete) return had_collapsed;
  const bool lost_database = expected_->size && present_.size->databases < expected_->size->databases;
  const double collapsed_ratio = lost_database ? kEmptyRatio : kCollapsedRatio;
  const double limit_ratio = had_collapsed ? kArrivedRatio : collapsed_ratio;
  return lasting_.bytes() >= kSmallestCollapseBytes && present_.size->bytes < limit_ratio * lasting_.bytes();
}

void DataWatch::TrackArrival(double expected_bytes, const Now& now) {
  const double step_bytes =
      std::min(expected_bytes / 4, std::max(kSmallestRestoreStepBytes, kRestoreStepRatio * expected_bytes));
  const bool has_grown = expected_bytes > 0 && BytesOf(present_) >= arrival_.bytes + step_bytes;
  if (has_grown) arrival_.progress_unix_seconds = now.unix_seconds;
  if (!has_grown && now.unix_seconds - arrival_.measured_unix_seconds <= kRestorePatienceSeconds) return;
  arrival_.bytes = BytesOf(present_);
  arrival_.measured_unix_seconds = now.unix_seconds;
}

std::optional<MissingData::Kind> DataWatch::JudgeUpgrade(const DataMark& before, const Now& now) {
  if (present_.system_identifier != before.system_identifier)
    arrival_ = {.has_old_transactions = present_.next_transaction >= expected_->next_transaction,
                .progress_unix_seconds = now.unix_seconds,
                .measured_unix_seconds = now.unix_seconds};
  const double expected_bytes = BytesOf(*expected_);
  const double bytes = BytesOf(present_);
  TrackArrival(expected_bytes, now);
  const bool is_arriving = now.unix_seconds - arrival_.progress_unix_seconds <= kRestorePatienceSeconds;
  const bool is_measured = expected_->size && present_.size && present_.size->is_complete;
  const bool sizes_decide = is_measured && expected_bytes > 0;

  const bool lacks_database = is_measured && present_.size->databases < expected_->size->databases;
  const double arrived_ratio = expected_bytes < kSmallClusterBytes ? kSmallArrivedRatio : kArrivedRatio;
  const bool has_size = expected_bytes > 0 && bytes >= arrived_ratio * expected_bytes;
  if (is_arriving && has_size && !lacks_database) return std::nullopt;
  if (arrival_.has_old_transactions && present_.size && !sizes_decide && !lacks_database) return std::nullopt;
  if (is_arriving) return Kind::kUpgradeRunning;
  const bool is_empty = sizes_decide ? bytes < kEmptyRatio * expected_bytes : lacks_database && bytes == 0;
  return is_empty ? Kind::kUpgradeEmpty : Kind::kUpgradeUnproven;
}

bool DataWatch::IsUnsettled(const Now& now) const {
  return missing_ && present_.member != expected_->member && now.unix_seconds - missing_since_ < kSettleSeconds;
}

std::optional<MissingData> DataWatch::Missing(const Now& now) const {
  if (!missing_ || missing_since_ <= accepted_until_ || IsUnsettled(now)) return std::nullopt;
  return MissingData{.kind = *missing_,
                     .member = present_.member,
                     .since_unix_seconds = missing_since_,
                     .expected_bytes = missing_ == Kind::kCollapsed ? lasting_.bytes() : BytesOf(*expected_),
                     .bytes = BytesOf(present_)};
}
