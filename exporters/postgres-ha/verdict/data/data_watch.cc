#include "exporters/postgres-ha/verdict/data/data_watch.h"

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

// The empty tables and indexes that an application creates at its start may be most of a small cluster.
constexpr double kSmallClusterBytes = 32 << 20;
constexpr double kSmallArrivedRatio = 0.9;
constexpr double kEmptyRatio = 0.1;
// A restore grows this fast, or would be complete in that time. The application's own writes are usually slower.
constexpr double kRestoreBytesPerSecond = 1 << 20, kSlowRestoreSeconds = 3600;
constexpr double kSmallestRestoreStepBytes = 1 << 20;
// A restore may pause for twice as long as it has run, within these limits. So an empty server pages soon, even if the
// application creates its tables there.
constexpr double kShortestRestorePauseSeconds = 45, kLongestRestorePauseSeconds = 180;
// Only a survey shows whether a restore has stopped, but a server may be too slow for any.
constexpr double kSurveyOverdueSeconds = 900;

// Logins come every 5 or 15 s, so the rows are counted every 15 s. Only a change of its files can alter an idle server.
constexpr Duration kCountInterval = std::chrono::seconds(13), kIdleCountInterval = std::chrono::minutes(2);
constexpr Duration kCountsAsIdleAfter = std::chrono::minutes(4);

long long MicrosecondsOf(double seconds) { return std::llround(1e6 * seconds); }
long long StartOf(const SqlLook& look) { return MicrosecondsOf(look.start_unix_seconds); }

// A survey that failed shows no shrinking.
std::optional<ClusterSize> SizeAfter(const std::optional<ClusterSize>& known, std::optional<DataSize> measured,
                                     const std::vector<std::string>& transient) {
  if (!measured || measured->extent == DataSize::Extent::kOwnDatabase) return known;
  std::erase_if(measured->databases, [&](auto& item) { return IsTransient(transient, item.first); });
  std::erase_if(measured->errors,
                [&](auto& item) { return !item.first.empty() && IsTransient(transient, item.first); });
  const bool is_complete = measured->is_complete();
  ClusterSize size = is_complete ? ClusterSize() : known.value_or(ClusterSize());
  size.bytes = std::max(size.bytes, measured->bytes());
  size.databases = std::max(size.databases, static_cast<int>(measured->databases.size()));
  size.is_complete = is_complete;
  for (auto& [name, database] : measured->databases)
    if (database.rows) size.own = database;
  return size;
}

// If the rows of a database are back, so is its data, however much bloat the dump has left behind.
bool HasArrived(const ClusterSize& present, const ClusterSize& expected) {
  const bool has_rows = expected.own.rows > 0 && IsBack(present.own.rows.value_or(0), *expected.own.rows);
  if (expected.bytes == 0) return has_rows && present.databases >= expected.databases;
  const double bloat_bytes = has_rows ? expected.own.bytes.value_or(0) - present.own.bytes.value_or(0) : 0;
  const double bytes = present.bytes + std::max(0.0, bloat_bytes);
  return expected.bytes < kSmallClusterBytes ? bytes >= kSmallArrivedRatio * expected.bytes
                                             : IsBack(bytes, expected.bytes);
}

// Not every poll reads the flushed position and the size. While a server hides its WAL, the mark stays where it was,
// which shows neither a loss nor a return.
DataMark MarkOf(const std::string& label, const SqlLook& look, const DataMark& before, const Now& now) {
  const DataMark same = look.system_identifier == before.system_identifier ? before : DataMark();
  const long long position = look.position.value_or(same.position);
  const long long flushed = look.commits ? look.commits->flushed.value_or(same.flushed) : same.flushed;
  return {.member = label,
          .system_identifier = look.system_identifier,
          .major_version = look.version / 10000,
          .timeline = look.timeline.value_or(same.timeline),
          .position = position,
          .flushed = std::min(position, flushed),
          .next_transaction = look.next_transaction.value_or(same.next_transaction),
          .start_microseconds = StartOf(look),
          .seen_unix_seconds = now.unix_seconds,
          .size = same.size};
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

bool WasOnAnotherSite(const DataMark& expected, const MemberId& leader, const Members& members) {
  return std::ranges::any_of(members, [&](auto& item) {
    return item.first.site != leader.site && LabelOf(members, item.first) == expected.member;
  });
}

// A server that was already running beside the previous leader has taken over. FailoverHistory measures what that lost,
// but only if this process saw both. Otherwise a large gap may as well be a copy that was prepared beforehand. It is
// expected between sites, because the link may have failed first, and the exporter was lost with the leader.
bool HasTakenOver(const DataMark& expected, const DataMark& present, const SqlLook& look, bool is_between_sites) {
  const bool saw_both = !expected.is_restored && present.member != expected.member;
  if (!saw_both && !is_between_sites && present.position < expected.flushed - kOrdinaryLagBytes) return false;
  const double started = look.start_unix_seconds - look.clock_offset_seconds.value_or(0);
  return StartOf(look) != expected.start_microseconds && started < expected.seen_unix_seconds;
}

// Whether the leader has all that it had as a standby, whenever it was started.
bool WasPromoted(const Member& leader, const DataMark& present) {
  const std::optional<long long>& replayed = leader.wal.replayed_before_promotion;
  return replayed && present.position >= *replayed;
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

void DataWatch::Configure(const DataSetOptions& options) {
  acceptance_.Configure(options.loss_accepted_unix_seconds);
  databases_.Configure(options);
  transient_ = options.transient;
  site_databases_.clear();
  for (const SiteOptions& site : options.sites) site_databases_.insert(site.connection.database);
}

// A server on which every database is transient may be replaced as a whole.
bool DataWatch::IsDisposable() const { return std::ranges::count(transient_, "*") > 0; }

void DataWatch::ApplyAcceptance(const Now& now) {
  acceptance_.Observe(now.unix_seconds);
  databases_.Accept(acceptance_, now.unix_seconds);
  if (missing_ && (IsDisposable() || acceptance_.Covers(missing_since_, now.unix_seconds))) AdoptPresent();
}

void DataWatch::ObserveLogin(const SqlLook& look, const std::string& database, const Now& now) {
  lacking_database_ = look.lacks_database ? databases_.NameAtServer(database) : "";
  if (look.lacks_database) databases_.ObserveAbsence(lacking_database_, now.unix_seconds);
  if (look.answer != Answer::kAnswered) databases_.ObserveFailedPoll(now.unix_seconds);
}

void DataWatch::ObserveLostWrites(double unix_seconds, const Loss& loss) {
  if (loss.low_bytes.value_or(0) <= 0 || unix_seconds <= lost_writes_unix_seconds_) return;
  lost_writes_unix_seconds_ = unix_seconds;
  ++revision_;
}

bool DataWatch::IsOnServer(double start_unix_seconds) const {
  return expected_ && !present_.is_restored && MicrosecondsOf(start_unix_seconds) == present_.start_microseconds;
}

bool DataWatch::NeedsCount(const std::string& database) const {
  const bool survey_fails = failed_sizes_.Fails(databases_.NameAtServer(database)) || failed_sizes_.Fails("");
  return own_database_ && (database != own_database_ || survey_fails) && databases_.IsNamed(database);
}

bool DataWatch::IsCountDue(const std::string& database, Instant now) const {
  const Duration interval = now - written_ > kCountsAsIdleAfter ? kIdleCountInterval : kCountInterval;
  const auto counted = counted_.find(database);
  return NeedsCount(database) && (counted == counted_.end() || now - counted->second >= interval);
}

bool DataWatch::NeedsCountNow(const std::string& database) const {
  return NeedsCount(database) && databases_.IsCountUrgent(database);
}

// Another login may have counted the rows.
void DataWatch::ObserveFailedCount(const std::string& database, const std::string& error, const Now& now) {
  if (IsCountDue(database, now.at)) failed_counts_.Record(database, error, now.at);
}

void DataWatch::ObserveCount(const SizeLook& look, const Now& now) {
  if (!look.error.empty()) return ObserveFailedCount(look.login_database, look.error, now);
  if (!IsOnServer(look.start_unix_seconds)) return;
  failed_counts_.Record(look.login_database, "", now.at);
  counted_[look.login_database] = now.at;
  if (site_databases_.contains(look.login_database)) last_count_ = look;
  databases_.ObserveName(look.login_database, look.name);
  databases_.Observe({.databases = {{look.name, look.size}}, .extent = DataSize::Extent::kOwnDatabase},
                     now.unix_seconds);
}

// A new cluster is compared by the rows of the configured database, which a survey from the fallback lacks.
std::optional<DataSize> DataWatch::WithLastCount(const SqlLook& look) const {
  std::optional<DataSize> size = look.size;
  if (!size || !look.uses_fallback) return size;
  for (auto& [name, database] : size->databases) {
    database.rows.reset();
    if (!last_count_ || last_count_->size.oid != database.oid || !database.bytes) continue;
    database.rows = last_count_->size.rows;
    database.bytes = std::max(0.0, *database.bytes - last_count_->size.index_bytes);
  }
  return size;
}

void DataWatch::Observe(const Members& members, const MemberId& leader, const std::string& database, const Now& now) {
  const Member& member = members.at(leader);
  const SqlLook& look = *member.sql;
  // A poll by another path may have overtaken the previous one.
  if (!look.direct_path_error.empty() || member.poll.last.begin < polled_) return;
  polled_ = member.poll.last.end;
  own_database_ = database;
  const DataMark before = std::exchange(present_, MarkOf(LabelOf(members, leader), look, present_, now));
  if (!look.position || present_.position != before.position || before.is_restored) written_ = now.at;
  if (present_.system_identifier != before.system_identifier) last_count_.reset();
  if (present_.start_microseconds != before.start_microseconds) {
    failed_sizes_ = failed_counts_ = {};
    empty_bytes_.reset();
  }
  if (look.size) empty_bytes_ = look.size->empty_bytes;
  if (look.size && look.size->extent != DataSize::Extent::kOwnDatabase)
    failed_sizes_.RecordAll(look.size->errors, now.at);
  if (!NeedsCount(database)) failed_counts_.Record(database, "", now.at);
  present_.size = SizeAfter(present_.size, WithLastCount(look), transient_);
  const std::optional<Kind> was_missing = missing_;

  const bool is_new = !missing_ || IsUnsettled(now);
  if (!expected_ || (is_new && IsServedElsewhere(*expected_, present_, members, now.at))) AdoptPresent();
  const bool is_between_sites = expected_->is_restored && WasOnAnotherSite(*expected_, leader, members);
  const bool is_reported_failover = present_.member != expected_->member && WasPromoted(member, present_) &&
                                    lost_writes_unix_seconds_ > expected_->seen_unix_seconds;
  const bool has_taken_over = missing_ != Kind::kOlderCopy &&
                              (is_reported_failover || HasTakenOver(*expected_, present_, look, is_between_sites));
  if (has_taken_over && present_.system_identifier == expected_->system_identifier) Advance();
  if (present_.system_identifier != before.system_identifier) databases_.ForgetOids();
  if (look.size) {
    for (auto& [name, size] : look.size->databases)
      if (size.rows) databases_.ObserveName(database, name);
    databases_.Observe(*look.size, now.unix_seconds);
  }
  missing_ = Judge(before, look.size && look.size->extent == DataSize::Extent::kAll && present_.size->is_complete, now);
  const bool is_replaced = present_.system_identifier != expected_->system_identifier;
  if ((missing_ || is_replaced) && !was_missing) missing_since_ = now.unix_seconds;
  if (!missing_ && is_replaced && !IsUpgrade()) restored_unix_seconds_ = now.unix_seconds;
  if (!missing_) Advance();

  const bool is_news = missing_ != was_missing || present_.start_microseconds != before.start_microseconds ||
                       present_.member != before.member || present_.size != before.size;
  const bool has_advanced = present_.flushed != revised_flushed_ && now.at >= revised_ + kSaveInterval;
  if (!is_news && !has_advanced) return;
  if (has_advanced) revised_ = now.at;
  revised_flushed_ = present_.flushed;
  ++revision_;
}

// A lost database may be restored into a new cluster, which must then reach the size from before the loss.
void DataWatch::Advance() {
  const std::optional<ClusterSize> size = databases_.Lost().empty() ? present_.size : expected_->size;
  expected_ = present_;
  expected_->size = size;
}

void DataWatch::AdoptPresent() {
  expected_ = present_;
  missing_.reset();
  databases_.Reset();
}

std::optional<MissingData::Kind> DataWatch::Judge(const DataMark& before, bool is_surveyed, const Now& now) {
  if (present_.system_identifier == expected_->system_identifier) {
    const bool is_older =
        missing_ == Kind::kOlderCopy ? !HasReturned(*expected_, before, present_) : IsBehind(present_, *expected_);
    // What another server lacked meanwhile says nothing about this one.
    if (missing_ && !is_older && !is_surveyed) databases_.RetractSince(missing_since_);
    return is_older ? std::optional(Kind::kOlderCopy) : std::nullopt;
  }
  if (present_.system_identifier != before.system_identifier) {
    arrival_ = {.has_old_transactions = present_.next_transaction >= expected_->next_transaction,
                .began_unix_seconds = now.unix_seconds,
                .progress_unix_seconds = now.unix_seconds,
                .measured_unix_seconds = now.unix_seconds};
    // Another empty server repairs nothing.
    if (missing_ != Kind::kEmpty) missing_ = Kind::kArriving;
  }
  if (before.is_restored) arrival_.measured_unix_seconds = now.unix_seconds;
  const bool is_overdue = now.unix_seconds - arrival_.measured_unix_seconds > kSurveyOverdueSeconds;
  return is_surveyed || is_overdue ? JudgeNewCluster(now) : missing_;
}

// Returns whether the data is still arriving.
bool DataWatch::TrackArrival(const Now& now) {
  const double pause_seconds = std::clamp(2 * (arrival_.progress_unix_seconds - arrival_.began_unix_seconds),
                                          kShortestRestorePauseSeconds, kLongestRestorePauseSeconds);
  const double expected_bytes = BytesOf(*expected_);
  const double bytes_per_second = std::min(kRestoreBytesPerSecond, expected_bytes / kSlowRestoreSeconds);
  const double step_bytes =
      std::min(expected_bytes / 4, std::max(kSmallestRestoreStepBytes, bytes_per_second * pause_seconds));
  const bool has_grown = expected_bytes > 0 && BytesOf(present_) >= arrival_.bytes + step_bytes;
  if (has_grown) arrival_.progress_unix_seconds = now.unix_seconds;
  if (has_grown || now.unix_seconds - arrival_.measured_unix_seconds > pause_seconds) {
    arrival_.bytes = BytesOf(present_);
    arrival_.measured_unix_seconds = now.unix_seconds;
  }
  return now.unix_seconds - arrival_.progress_unix_seconds <= pause_seconds;
}

// Once most of the data is there, DatabaseWatch reports any database that has not come with it.
std::optional<MissingData::Kind> DataWatch::JudgeNewCluster(const Now& now) {
  const bool is_arriving = TrackArrival(now);
  const ClusterSize unmeasured{.is_complete = false};
  const ClusterSize expected = expected_->size.value_or(unmeasured), present = present_.size.value_or(unmeasured);
  const bool sizes_decide = present.is_complete && expected.bytes > 0;
  const bool lacks_database = present.is_complete && present.databases < expected.databases;
  const std::vector<LostDatabase> lost = databases_.Lost();

  const bool is_pg_upgrade = IsUpgrade() && arrival_.has_old_transactions && !sizes_decide && !lacks_database;
  const bool may_be_restore = is_arriving || missing_ == Kind::kArriving || expected.bytes == 0;
  arrival_.has_arrived |= is_pg_upgrade || (may_be_restore && HasArrived(present, expected));
  const bool lacks_declared_database = std::ranges::any_of(lost, &LostDatabase::is_declared);
  const bool awaits_rest = is_arriving && (missing_ == Kind::kArriving ? !lost.empty() : lacks_declared_database);
  if (arrival_.has_arrived && !awaits_rest) return std::nullopt;
  // A page that has been sent lasts until the data is back.
  if (is_arriving) return missing_;
  const bool is_empty = sizes_decide ? present.bytes < kEmptyRatio * expected.bytes
                                     : lacks_database || (present.is_complete && !IsUpgrade());
  return is_empty || lacks_declared_database ? Kind::kEmpty : Kind::kUnproven;
}

bool DataWatch::IsUnsettled(const Now& now) const {
  return missing_ && present_.member != expected_->member && now.unix_seconds - missing_since_ < kSettleSeconds;
}

DataStatus DataWatch::Status(const Now& now) const {
  const double hour_ago = now.unix_seconds - kEventSeconds;
  DataStatus status{.databases = databases_.Lost(),
                    .has_lost_writes = lost_writes_unix_seconds_ > hour_ago,
                    .is_acceptance_ahead = acceptance_.IsAhead(now.unix_seconds)};
  // A fault of the whole cluster explains what has gone with it.
  std::erase_if(status.databases, [&](const LostDatabase& lost) {
    return lost.may_be_reload || (missing_ && lost.since_unix_seconds >= missing_since_);
  });
  status.lacks_own_database = !lacking_database_.empty() && std::ranges::any_of(status.databases, [&](auto& lost) {
    return lost.name == lacking_database_ && lost.pages();
  });
  status.unmeasured = failed_sizes_.Lasting(now.at);
  status.uncounted = failed_counts_.Lasting(now.at);
  // A count also measures the size, and has more time for it.
  std::erase_if(status.unmeasured, [&](auto& item) {
    const std::string& name = item.first;
    const bool is_counted = std::ranges::any_of(
        counted_, [&](auto& count) { return databases_.NameAtServer(count.first) == name && NeedsCount(count.first); });
    return IsTransient(transient_, name) || is_counted || status.uncounted.contains(name);
  });
  std::erase_if(status.uncounted, [&](auto& item) {
    const std::string name = databases_.NameAtServer(item.first);
    return !NeedsCount(item.first) || std::ranges::count(status.databases, name, &LostDatabase::name) > 0;
  });
  for (const std::string& name : databases_.Uncountable())
    status.uncounted[name] =
        "it has shrunk to less than half, and some of its tables were never analysed; run ANALYZE in that database";
  const bool is_restored = restored_unix_seconds_ > hour_ago && !acceptance_.Covers(missing_since_, now.unix_seconds);
  const bool may_be_wrong_leader = IsUnsettled(now) && expected_->is_restored;
  if ((missing_ || is_restored) && !may_be_wrong_leader && !IsDisposable())
    status.cluster = MissingData{.kind = missing_.value_or(Kind::kRestored),
                                 .member = present_.member,
                                 .is_upgrade = IsUpgrade(),
                                 .is_successor = present_.member != expected_->member,
                                 .is_recent = now.unix_seconds - missing_since_ < 2 * kShortestRestorePauseSeconds,
                                 .since_unix_seconds = missing_since_,
                                 .expected_bytes = missing_ ? BytesOf(*expected_) : 0,
                                 .bytes = BytesOf(present_)};
  return status;
}
