#include "exporters/postgres-ha/verdict/data/database_watch.h"

#include <algorithm>
#include <functional>
#include <utility>

namespace {

// A clean-up leaves more than this.
constexpr double kCollapsedRatio = 0.02;
constexpr double kNearlyAllRatio = 0.9;
// The catalogs blur any smaller size. Less will do where the rows confirm it.
constexpr double kSmallestBytes = 1 << 20, kSmallestBytesWithRows = 64 << 10;
// Imports, backlogs and the databases of tests are gone sooner.
constexpr double kLastingSeconds = 3600;
// Steps down add up for so long.
constexpr double kUsualSizeHoldsSeconds = 7 * 86400;
constexpr std::size_t kMaxWatchedDatabases = 1000;  // They must fit into the state file.
// The rows of a database are counted once a minute at least, unless its session fails or /probe is not scraped.
constexpr double kCountOverdueSeconds = 300;

bool IsMeasurable(const DatabaseSize& size) {
  return size.bytes >= (size.rows > 0 ? kSmallestBytesWithRows : kSmallestBytes);
}

bool IsLarge(const DatabaseSize& size) { return size.bytes >= kSmallestBytes || size.is_too_large; }

// Unlike IsMeasurable(), it also recognises a few rows.
bool HoldsData(const DatabaseSize& size) {
  if (size.is_template) return false;
  if (size.is_too_large) return true;
  if (size.rows) return size.rows > 0 || (size.tables > 0 && IsMeasurable(size));
  return size.is_used || IsMeasurable(size);
}

std::optional<double> RatioOf(std::optional<double> present, std::optional<double> usual) {
  return present && usual > 0 ? std::optional(*present / *usual) : std::nullopt;
}

// A size that was measured without the rows includes the empty indexes.
std::optional<double> RatioOfBytes(const DatabaseSize& present, const DatabaseSize& usual) {
  if (!present.bytes) return std::nullopt;
  return RatioOf(*present.bytes + (usual.rows ? 0 : present.index_bytes), usual.bytes);
}

bool HasNothing(const std::optional<DatabaseSize>& present, const DatabaseSize& usual) {
  return !present || (usual.tables > 0 && present->tables == 0);
}

// Empty tables may take much of the size of a small database, so the rows decide where they are known. The size makes
// up for statistics that were reset. But those of new tables are sound, and creating them has bloated the catalogs.
bool IsRepaired(const DatabaseSize& present, const DatabaseSize& usual, bool has_new_tables) {
  const auto bytes = RatioOfBytes(present, usual);
  if (const auto rows = RatioOf(present.rows, usual.rows))
    return IsBack(*rows, 1) || (!has_new_tables && IsMeasurable(usual) && bytes.value_or(0) >= kNearlyAllRatio);
  return IsMeasurable(usual) ? IsBack(bytes.value_or(1), 1) : HoldsData(present) || !HoldsData(usual);
}

// A crash, a failover or pg_stat_reset() begins the server's statistics anew. Tables that were never analysed then seem
// to have no rows, while their files stay as they were.
bool HasForgottenRows(const DatabaseSize& present, const DatabaseSize& last) {
  const bool is_same_database = present.oid == last.oid || last.oid == 0;
  const bool was_reset = present.inserted_rows && present.inserted_rows < last.inserted_rows;
  return is_same_database && was_reset && !IsBack(RatioOf(present.rows, last.rows).value_or(1), 1) &&
         IsBack(RatioOfBytes(present, last).value_or(1), 1);
}

// The new count cannot be compared with the earlier ones, so it confirms no shrinking from before.
void CountAnew(DatabaseHistory& history, const DatabaseSize& present) {
  history.latest.reset();
  for (DatabaseSize* size : {&history.usual, &history.lowest}) {
    size->rows = std::min(size->rows, present.rows);
    size->bytes = std::min(size->bytes, present.bytes);
  }
}

// Whether only the count of the rows shows a collapse, and it may lack enough rows to contradict that.
bool IsCollapseInDoubt(const DatabaseHistory& history) {
  const std::optional<DatabaseSize>& present = history.present;
  const bool has_other_proof = history.was_dropped || history.has_new_tables;
  return present && !has_other_proof && HasCollapsed(*present, history.usual) &&
         RatioOf(present->unanalysed_bytes, history.usual.bytes) >= kCollapsedRatio &&
         RatioOfBytes(*present, history.usual) >= kCollapsedRatio;
}

}  // namespace

bool HasCollapsed(const DatabaseSize& present, const DatabaseSize& usual) {
  const double bytes = RatioOfBytes(present, usual).value_or(1);
  const double rows = RatioOf(present.rows, usual.rows).value_or(bytes);
  return std::min(bytes, rows) < kCollapsedRatio && !IsBack(std::max(bytes, rows), 1);
}

void DatabaseWatch::Configure(const DataSetOptions& options) {
  declared_ = options.DeclaredDatabases();
  transient_ = options.transient;
}

std::string DatabaseWatch::NameAtServer(const std::string& alias) const {
  const auto found = aliases_.find(alias);
  return found == aliases_.end() ? alias : found->second;
}

void DatabaseWatch::ObserveName(const std::string& alias, const std::string& name) {
  if (NameAtServer(alias) == name || !declared_.contains(alias)) return;
  aliases_[alias] = name;
  ++revision_;
}

bool DatabaseWatch::IsNamed(const std::string& name) const {
  const auto leads_there = [&](auto& alias) { return alias.second == name && declared_.contains(alias.first); };
  return declared_.contains(name) || std::ranges::any_of(aliases_, leads_there);
}

// Many users connect to `postgres` only because it is always there, and keep no more than a scratch table in it. But
// they do not drop it to clean up. The sum that version 0.5 saved has no name.
bool DatabaseWatch::IsDeclared(const std::string& name) const {
  if (name != "postgres" || !IsNamed(name)) return name.empty() || IsNamed(name);
  const auto found = histories_.find(name);
  if (found == histories_.end()) return false;
  const History& history = found->second;
  return IsLarge(history.usual) || (history.was_dropped && HoldsData(history.usual));
}

void DatabaseWatch::Observe(const DataSize& size, double now) {
  const auto before = std::pair(histories_, has_unwatched_data_);
  const bool is_complete = size.extent == DataSize::Extent::kAll;
  if (is_complete) FollowRenames(size);
  AddNewDatabases(size, now);
  has_surveyed_ |= is_complete;
  std::set<long long> oids;
  for (auto& [name, database] : size.databases) oids.insert(database.oid);

  for (auto& [name, history] : histories_) {
    const auto found = size.databases.find(name);
    const bool is_listed = found != size.databases.end();
    if (is_listed ? !IsComparable(name, history, found->second, now) : !is_complete) continue;
    std::optional<DatabaseSize> measured = is_listed ? std::optional(found->second) : std::nullopt;
    if (name.empty()) measured = DatabaseSize{.bytes = size.bytes()};
    if (!measured) awaited_counts_.erase(name);
    // A refused login cannot tell a renamed database from a dropped one.
    if (!is_listed && oids.contains(history.usual.oid)) history.was_dropped = history.was_last = false;
    Record(name, history, measured, history.present && oids.contains(history.present->oid));
    Judge(name, history, now);
  }
  std::erase_if(histories_, [&](auto& item) {
    const auto& [name, history] = item;
    return IsTransient(transient_, name) || (is_complete && !history.lost_since && !size.databases.contains(name));
  });
  if (is_complete)
    has_unwatched_data_ = std::ranges::any_of(size.databases, [&](auto& item) {
      const auto& [name, database] = item;
      const bool may_hold_data =
          database.bytes ? HoldsData(database) : database.oid >= kFirstUserOid && !database.is_template;
      return may_hold_data && !histories_.contains(name) && !IsTransient(transient_, name);
    });
  JudgeWhatIsLeft();
  if (histories_ != before.first || has_unwatched_data_ != before.second) ++revision_;
}

// Of a database that has always been too large to measure, only its existence is followed.
bool DatabaseWatch::IsComparable(const std::string& name, const History& history, const DatabaseSize& measured,
                                 double now) {
  return measured.bytes ? !AwaitsCount(name, history, measured, now) : measured.is_too_large && !history.usual.bytes;
}

// A survey has only the size of a database whose rows another session counts. The empty tables may be much of that
// size, so it decides only if nearly all is gone, or nearly all is back.
bool DatabaseWatch::AwaitsCount(const std::string& name, const History& history, const DatabaseSize& measured,
                                double now) {
  const DatabaseSize& usual = history.usual;
  if (measured.rows || !usual.rows || !IsNamed(name)) {
    awaited_counts_.erase(name);
    return false;
  }
  const std::optional<DatabaseSize>& last = history.present;
  const bool is_as_counted =
      last && last->rows && last->oid == measured.oid && IsBack(*measured.bytes, last->bytes.value_or(0));
  AwaitedCount& awaited = awaited_counts_.try_emplace(name, AwaitedCount{.since = now}).first->second;
  awaited.is_urgent = !is_as_counted;
  const bool is_gone = !is_as_counted && HasCollapsed(measured, usual);
  const bool is_back = history.lost_since && !history.has_new_tables &&
                       RatioOf(*measured.bytes - usual.index_bytes, usual.bytes) >= kNearlyAllRatio;
  const bool size_decides = IsMeasurable(usual) && (is_gone || is_back);
  return !size_decides && now - awaited.since < kCountOverdueSeconds;
}

bool DatabaseWatch::IsCountUrgent(const std::string& name) const {
  const auto history = histories_.find(name);
  const auto awaited = awaited_counts_.find(name);
  return history != histories_.end() &&
         (history->second.may_be_reload || (awaited != awaited_counts_.end() && awaited->second.is_urgent));
}

bool DatabaseWatch::DoubtsRows(const std::string& name) const {
  const auto found = histories_.find(name);
  return found != histories_.end() && (found->second.may_be_reload || Uncountable().contains(name));
}

std::set<std::string> DatabaseWatch::Uncountable() const {
  std::set<std::string> names;
  for (auto& [name, history] : histories_)
    if (!history.lost_since && IsCollapseInDoubt(history)) names.insert(name);
  return names;
}

// Clients need a declared database under its name.
void DatabaseWatch::FollowRenames(const DataSize& size) {
  std::map<long long, std::string> vanished;
  for (auto& [name, history] : histories_)
    if (history.present && !history.lost_since && !size.databases.contains(name) && !IsDeclared(name))
      vanished[history.present->oid] = name;
  for (auto& [name, database] : size.databases)
    if (const auto former = vanished.extract(database.oid))
      histories_.try_emplace(name, histories_.extract(former.mapped()).mapped());
}

void DatabaseWatch::AddNewDatabases(const DataSize& size, double now) {
  for (auto& [name, database] : size.databases) {
    const bool has_data = IsLarge(database) || (database.bytes && HoldsData(database));
    if (!IsNamed(name) && !(has_data && histories_.size() < kMaxWatchedDatabases)) continue;
    const DatabaseSize usual = has_surveyed_ && !IsDeclared(name) ? DatabaseSize() : database;
    histories_.try_emplace(name, History{.usual = usual, .usual_since = now, .lowest = database, .lowest_since = now});
  }
}

// `is_kept` says that the database which had this name still exists, under any name.
void DatabaseWatch::Record(const std::string& name, History& history, std::optional<DatabaseSize> measured,
                           bool is_kept) const {
  const std::optional<DatabaseSize> last = std::exchange(history.present, measured);
  if (last && measured && !history.lost_since && HasForgottenRows(*measured, *last)) CountAnew(history, *measured);
  if (!last || last->oid == 0) return;
  if (measured && measured->oid == last->oid) {
    history.present->is_used |= last->is_used;  // A crash or a failover resets the statistics.
    const auto& oids = measured->oldest_table_oids;
    const auto old_tables = static_cast<double>(std::ranges::upper_bound(oids, last->newest_table_oid) - oids.begin());
    const bool are_counted = (last->newest_table_oid > 0 || last->tables == 0) && old_tables < std::ssize(oids);
    const bool are_most_gone = 2 * old_tables <= std::max(last->tables, history.usual.tables);
    if (are_counted && are_most_gone && 2 * old_tables < measured->tables) {
      history.may_be_rotation = 2 * old_tables > last->tables && (history.may_be_rotation || !history.lost_since);
      history.has_new_tables = true;
    }
  }
  if (is_kept) return;
  history.was_dropped = true;
  // Whatever a declared database had must last, even if it was new.
  if (IsNamed(name) && !history.lost_since && !HoldsData(history.usual)) {
    history.usual = *last;
    history.latest.reset();
  }
}

void DatabaseWatch::Judge(const std::string& name, History& history, double now) const {
  const DatabaseSize& usual = history.usual;
  const bool is_declared = IsDeclared(name);
  const bool had_data = is_declared ? IsMeasurable(usual) : IsLarge(usual);
  const bool has_nothing = HasNothing(history.present, usual);
  const bool is_gone = has_nothing ? is_declared || had_data : had_data && HasCollapsed(*history.present, usual);
  const bool was_lost = history.lost_since || ((history.was_dropped || history.has_new_tables) && HoldsData(usual));
  const bool is_repaired =
      !has_nothing && IsRepaired(*history.present, history.latest.value_or(usual), history.has_new_tables);
  // A loss that has been reported lasts until it is repaired.
  const bool is_in_doubt = (!history.lost_since || history.may_be_reload) && IsCollapseInDoubt(history);
  const bool is_lost = !is_in_doubt && (is_gone || (was_lost && !is_repaired));
  history.lost_since = is_lost ? std::optional(history.lost_since.value_or(now)) : std::nullopt;
  history.was_dropped &= is_lost;
  history.has_new_tables &= is_lost;
  history.may_be_rotation &= is_lost && !is_gone && !history.was_dropped;
  history.was_last &= is_lost && !history.may_be_reload;
  history.may_be_reload = is_lost && now - *history.lost_since < kReloadSeconds;
  if (!is_lost && !is_in_doubt && history.present) UpdateUsualSize(history, now);
}

void DatabaseWatch::UpdateUsualSize(History& history, double now) {
  DatabaseSize& usual = history.usual;
  const DatabaseSize present = history.present.value();
  const bool was_only_listed = usual.oid != 0 && !usual.bytes;
  if (present.bytes && was_only_listed) usual = history.lowest = present;
  if (present.rows && !usual.rows && usual.bytes) {
    const double bytes = std::max(0.0, *usual.bytes - present.index_bytes);
    usual = history.lowest = present;
    usual.bytes = bytes;
  }
  if (std::pair(present.bytes, present.tables) <= std::pair(history.lowest.bytes, history.lowest.tables))
    history.lowest = present;
  if (now - history.lowest_since < kLastingSeconds) return;
  if (history.lowest.bytes >= usual.bytes || now - history.usual_since > kUsualSizeHoldsSeconds) {
    usual = history.lowest;
    history.usual_since = now;
  }
  usual.tables = history.lowest.tables;
  history.latest = std::exchange(history.lowest, present);
  history.lowest_since = now;
}

// Finds the databases with which the last data was dropped. One under 1 MB is lost only if it is declared, or one of
// those.
void DatabaseWatch::JudgeWhatIsLeft() {
  const auto was_dropped = [](const History& history) {
    return history.lost_since && history.was_dropped && HoldsData(history.usual);
  };
  bool is_any_left = has_unwatched_data_, is_much_left = has_unwatched_data_, may_return = false;
  double last_drop = 0;
  for (auto& [name, history] : histories_) {
    may_return |= history.may_be_reload;
    if (was_dropped(history)) last_drop = std::max(last_drop, *history.lost_since);
    if (history.lost_since || !history.present || !HoldsData(*history.present)) continue;
    is_any_left = true;
    // A scratch table or an empty schema must not stand for the server's data.
    is_much_left |= history.present->bytes >= kSmallestBytesWithRows || IsLarge(*history.present) || IsDeclared(name);
  }
  for (auto& [name, history] : histories_) {
    if (!was_dropped(history) || last_drop - *history.lost_since >= kReloadSeconds) continue;
    const bool is_left = IsLarge(history.usual) ? is_much_left : is_any_left;
    history.was_last |= !is_left && (history.may_be_reload || !may_return);
  }
  std::erase_if(histories_, [&](auto& item) {
    const auto& [name, history] = item;
    return history.lost_since && !IsLarge(history.usual) && !history.was_last && !IsDeclared(name);
  });
}

void DatabaseWatch::ObserveAbsence(const std::string& name, double now) {
  const auto found = histories_.find(name);
  if (found == histories_.end() || !found->second.present) return;
  Record(name, found->second, std::nullopt, /*is_kept=*/false);
  Judge(name, found->second, now);
  JudgeWhatIsLeft();
  ++revision_;
}

void DatabaseWatch::ObserveFailedPoll(double now) {
  constexpr double kLoginPauseSeconds = 10;  // A poll may repeat a refusal that is so old.
  for (auto& [name, history] : histories_)
    if (history.may_be_reload && now - history.lost_since.value_or(now) >= kReloadSeconds + kLoginPauseSeconds) {
      history.may_be_reload = false;
      ++revision_;
    }
}

void DatabaseWatch::Accept(const Acceptance& acceptance, double now) {
  const auto is_accepted = [&](auto& item) {
    return item.second.lost_since && acceptance.Covers(*item.second.lost_since, now);
  };
  if (std::ranges::none_of(histories_, is_accepted)) return;
  for (auto& item : histories_)
    if (const auto left = item.second.present; left && is_accepted(item))
      item.second = {.usual = *left, .usual_since = now, .lowest = *left, .lowest_since = now, .present = left};
  std::erase_if(histories_, is_accepted);
  ++revision_;
}

void DatabaseWatch::ForgetOids() {
  for (auto& [name, history] : histories_)
    if (history.present) history.present->oid = 0;
}

void DatabaseWatch::RetractSince(double noticed) {
  for (auto& [name, history] : histories_)
    if (history.lost_since >= noticed) {
      history.lost_since.reset();
      history.was_dropped = history.was_last = history.has_new_tables = history.may_be_reload = false;
    }
}

void DatabaseWatch::Reset() {
  histories_.clear();
  awaited_counts_.clear();
  has_surveyed_ = false;
  ++revision_;
}

std::vector<LostDatabase> DatabaseWatch::Lost() const {
  std::vector<LostDatabase> lost;
  for (auto& [name, history] : histories_)
    if (history.lost_since && !IsTransient(transient_, name))
      lost.push_back({history, name, *history.lost_since, IsDeclared(name),
                      TransientAdvice(transient_, {name.empty() ? "*" : name})});
  std::ranges::stable_sort(lost, std::greater(), [](auto& one) { return std::pair(one.pages(), one.usual.bytes); });
  return lost;
}
