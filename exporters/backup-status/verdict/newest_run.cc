#include "exporters/backup-status/verdict/steps.h"

#include <algorithm>
#include <cmath>
#include <limits>
#include <map>

namespace {

// Whether the last backups of a database came with at least three quarters of the runs.
bool CameWithEveryRun(const std::vector<const Item*>& backups, const Schedule& schedule) {
  constexpr std::size_t kCompared = 6;
  if (backups.size() < 2) return false;
  std::vector<GoodRun> runs;
  for (std::size_t i = backups.size() - std::min(backups.size(), kCompared); i < backups.size(); ++i)
    runs.push_back({backups[i]->file->start, backups[i]->file->modified});
  const Punctuality record = JudgePunctuality(schedule, runs, runs.front().start - 1, runs.back().start + 1);
  return 4 * record.missed <= record.expected;
}

// A job that overwrites its file removes the evidence of a fault. The fault stands until the new file has been checked.
std::unordered_set<const Item*> FaultsBeingOverwritten(const std::vector<Item>& items) {
  std::unordered_map<std::string_view, const Item*> replaced;  // By name.
  std::unordered_set<const Item*> faults;
  for (const Item& item : items) {
    if (!item.listed) replaced[item.file->name] = &item;
    const auto earlier = item.listed && IsPending(item.state) ? replaced.find(item.file->name) : replaced.end();
    if (earlier == replaced.end()) continue;
    const FileRecord record = earlier->second->Record();
    if (IsBroken(record.state) || record.shrink || !record.damage.empty()) faults.insert(earlier->second);
  }
  return faults;
}

}  // namespace

// Databases are dumped one after another, so each may take as long after the scheduled time as it did before.
double OverdueAt(const BackupFile& last, const Schedule& schedule) {
  const double delay = last.modified - TimeOf(schedule, last.start);
  const double deadline = DeadlineAfter(schedule, GoodRun{last.start, last.modified}, 0);
  return std::max(deadline, DueAfter(schedule, last.start) + kRunTimeMargin * delay);
}

double PreviousStart(const std::vector<Item>& items, const Item& newest, const Schedule& schedule) {
  double start = -std::numeric_limits<double>::infinity();
  for (const Item& item : items)
    if (item.series == newest.series && item.file->start < newest.file->start) start = item.file->start;
  if (!schedule.given()) return start;
  const double next = DueAfter(schedule, newest.file->start);
  return std::max(start, newest.file->start - (DueAfter(schedule, next) - next));
}

NewestRun::NewestRun(const std::vector<Item>& items, const BackupOptions& options, bool is_listed, double now)
    : items_(items), is_listed_(is_listed) {
  const std::unordered_set<const Item*> overwritten = FaultsBeingOverwritten(items);
  for (const Item& item : items) {
    ++series_sizes_[item.series];
    if ((item.listed || !is_listed || overwritten.contains(&item)) && !IsPending(item.state)) checked_.push_back(&item);
  }
  only_copies_ = checked_.empty();
  for (const Item& item : items)
    if (only_copies_ && item.IsRestorableFrom(~PlaceSet())) checked_.push_back(&item);
  if (checked_.empty()) return;

  previous_start_ = PreviousStart(items, *checked_.back(), options.schedule);
  std::map<std::string_view, const Item*> last_of_series;
  std::unordered_map<std::string_view, const Item*> last_of_database;
  for (const Item* item : checked_) {
    if (item->file->start > previous_start_) last_of_series[item->series] = item;
    last_of_database[item->database] = item;
  }
  // A later backup of another database does not end a loss, and one of the same database in another folder does.
  for (auto& [database, item] : last_of_database)
    if (item->shrink && !options.files.IsRetired(item->file->name)) last_of_series[item->series] = item;
  std::erase_if(last_of_series, [&](const auto& entry) {
    const Item& item = *entry.second;
    const Item& last = *last_of_database.at(item.database);
    return item.shrink && !last.shrink && last.IsPresumedGood() && last.format == item.format &&
           IsBack(last.Size()[item.shrink->measure].value_or(0), item.shrink->usual_bytes);
  });
  for (auto& [series, item] : last_of_series) files_.push_back(item);
  if (options.schedule.given()) FindMissingDatabases(options, now);
  FindLastRunWithData(options.schedule);
  FindRequiredBackups();
}

bool NewestRun::Includes(const Item& item) const {
  return !checked_.empty() && item.file->start > previous_start_ && &item <= checked_.back();
}

// A name that has never occurred before may be a one-off, such as a manual dump, unless this is the first run.
bool NewestRun::IsRegular(const Item& item) const {
  const bool is_first_run = items_.front().file->start > previous_start_;
  const bool is_newest = !checked_.empty() && &item == checked_.back();
  return is_newest || is_first_run || item.shrink || series_sizes_.at(item.series) > 1;
}

void NewestRun::FindMissingDatabases(const BackupOptions& options, double now) {
  const Schedule& schedule = options.schedule;
  std::map<std::string_view, std::vector<const Item*>> databases;
  std::unordered_map<std::string_view, const Item*> unfinished;
  for (const Item& item : items_) {
    if (item.state == FileState::kWriting) unfinished[item.database] = &item;
    // A broken file fails the run, so its database is not reported as missing too.
    const bool arrived =
        item.IsPresumedGood() || item.state == FileState::kUnchecked || (item.listed && IsBroken(item.state));
    if (arrived && !item.file->name.empty()) databases[item.database].push_back(&item);
  }
  // A slow run may not have reached every database yet.
  const Item& newest = items_.back();
  const bool is_growing =
      newest.state == FileState::kWriting && now - newest.file->modified < Seconds(options.files.settle);
  const double overrun = is_growing ? MaxOverrunSeconds(schedule, now) : 0;
  const bool any_is_current = std::ranges::any_of(
      databases, [&](const auto& entry) { return OverdueAt(*entry.second.back()->file, schedule) >= now; });
  // If the whole backup is overdue, the deadline reports that. Only what its last run lacked is then missing.
  const double last_start = checked_.back()->file->start;
  const double after_last_run = (last_start + DueAfter(schedule, last_start)) / 2;
  for (auto& [database, backups] : databases) {
    const Item& last = *backups.back();
    const double overdue_at = OverdueAt(*last.file, schedule);
    const bool is_retired = options.files.IsRetired(last.file->name);
    if (is_retired && last.listed && overdue_at >= now) retired_but_current_.push_back(last.file->name);
    const bool has_stopped =
        overdue_at < now - overrun && (any_is_current || DueAfter(schedule, last.file->start) < after_last_run);
    if (!has_stopped) continue;
    const Item* next = unfinished[database];
    if (any_is_current && !is_retired && next != nullptr && next > &last && next->file->start <= overdue_at) {
      hanging_ = next;
      continue;
    }
    stopped_.insert(database);
    if (is_retired || last.is_transient) continue;
    if (any_is_current && backups.size() == 1 && last.listed && last.has_fixed_name && !IsBroken(last.state))
      not_renewed_.push_back(last.file->name);
    if (CameWithEveryRun(backups, schedule)) missing_.push_back(Missing(last, schedule));
  }
}

MissingDatabase NewestRun::Missing(const Item& last, const Schedule& schedule) const {
  MissingDatabase missing{last.Record(), OverdueAt(*last.file, schedule)};
  for (const Item& item : items_) {
    const bool exists = item.listed || item.places.any() || !is_listed_;
    const bool is_alike = item.database == last.database && item.has_lasting_data == last.has_lasting_data;
    if (exists && is_alike && &item <= &last) missing.newest_left = item.file->name;
  }
  return missing;
}

void NewestRun::FindLastRunWithData(const Schedule& schedule) {
  auto has_data = [](const Item& item) {
    return item.has_lasting_data.IsYes() && (item.IsPresumedGood() || item.state == FileState::kUnchecked);
  };
  auto is_other = [](const Item& item) { return item.has_lasting_data.IsNo(); };
  const auto newest = std::find_if(items_.rbegin(), items_.rend(), has_data);
  if (newest == items_.rend() || std::ranges::none_of(items_, is_other)) return;
  const double previous_start = PreviousStart(items_, *newest, schedule);
  std::map<std::string_view, const Item*> last_of_database;
  for (const Item& item : items_)
    if (has_data(item) && item.file->start > previous_start) last_of_database[item.database] = &item;
  for (auto& [database, item] : last_of_database) last_with_data_.push_back(item);

  const double next_run = schedule.given() ? (newest->file->start + DueAfter(schedule, newest->file->start)) / 2
                                           : newest->file->start + kSameRunSeconds;
  const bool job_went_on = std::ranges::any_of(checked_, [&](auto* item) { return item->file->start > next_run; });
  const bool has_only_others = std::ranges::all_of(checked_, [&](auto* item) { return is_other(*item); });
  if (!job_went_on && !has_only_others) return;
  for (const Item* item : last_with_data_) abandoned_.push_back(Missing(*item, schedule));
}

void NewestRun::FindRequiredBackups() {
  // If no series recurs, the digits in the names merely count the runs.
  const bool is_numbered = series_sizes_.size() == items_.size();
  auto database_of = [&](const Item& item) {
    std::string name(item.database);
    if (is_numbered) std::erase_if(name, [](char c) { return c >= '0' && c <= '9'; });
    return name;
  };
  std::map<std::string, std::vector<const Item*>, std::less<>> databases;
  for (const Item* item : files_)
    if (IsRegular(*item) && (IsBroken(item->state) || !stopped_.contains(item->database)))
      databases[database_of(*item)];
  for (const Item& item : items_) {
    const bool was_deleted = item.state == FileState::kValid && !item.listed && item.file->start > previous_start_ &&
                             series_sizes_.at(item.series) > 1;
    const bool is_expected = !item.is_transient && !stopped_.contains(item.database);
    if ((was_deleted && is_expected) || &item == hanging_) databases[database_of(item)];
  }
  // A run without lasting data does not move the recovery point.
  const bool has_data = std::ranges::any_of(files_, [&](const Item* item) {
    return !item->has_lasting_data.IsNo() && databases.contains(database_of(*item));
  });
  if (!has_data)
    for (const Item* item : last_with_data_) databases[database_of(*item)];
  for (const Item& item : items_) {
    const auto database = is_numbered ? databases.find(database_of(item)) : databases.find(item.database);
    if (database != databases.end()) database->second.push_back(&item);
  }
  for (auto& [database, backups] : databases) {
    // A dump of only its schema does not restore a database with data.
    auto is_other = [](const Item* item) { return item->has_lasting_data.IsNo(); };
    if (!std::ranges::all_of(backups, is_other)) std::erase_if(backups, is_other);
    required_.push_back(std::move(backups));
  }
}

const Item* NewestRun::BrokenFile() const {
  if (!checked_.empty() && IsBroken(checked_.back()->state)) return checked_.back();
  const auto broken = std::find_if(files_.rbegin(), files_.rend(),
                                   [&](auto* item) { return IsBroken(item->state) && IsRegular(*item); });
  return broken == files_.rend() ? nullptr : *broken;
}

const Item* NewestRun::LastSuccess(const Schedule& schedule, double failing_since) const {
  if (items_.empty()) return nullptr;
  const double newest = items_.back().file->start;
  const double interval =
      schedule.given() ? DueAfter(schedule, newest) - TimeOf(schedule, newest) : BackupHistory::kDaySeconds;
  const double longest_run = std::max(0.0, interval / 2);
  const Item* fault = hanging_ != nullptr ? hanging_ : BrokenFile();
  const bool is_failing = fault != nullptr || std::isfinite(failing_since);
  // Since the database of the fault first appeared, a run needs it.
  const auto needed_from =
      std::ranges::find_if(items_, [&](auto& item) { return fault && item.database == fault->database; });
  for (auto item = items_.rbegin(); item != items_.rend();) {
    const double start = item->file->start;
    bool is_complete = item.base() <= needed_from;
    bool has_failed = false;
    const Item* last_valid = nullptr;
    // A run has each series once.
    std::unordered_set<std::string_view> series;
    for (; item != items_.rend() && start - item->file->start <= longest_run && series.insert(item->series).second;
         ++item) {
      has_failed |= item->file->modified >= failing_since || (is_failing && IsBroken(item->state) && IsRegular(*item));
      is_complete |= fault != nullptr && item->database == fault->database && item->IsPresumedGood();
      if (last_valid == nullptr && item->state == FileState::kValid && !item->has_lasting_data.IsNo())
        last_valid = &*item;
    }
    if (last_valid != nullptr && is_complete && !has_failed) return last_valid;
  }
  return nullptr;
}

std::vector<FileRecord> NewestRun::TooSmallFiles() const {
  std::vector<FileRecord> records;
  for (const Item* item : files_)
    if (item->state == FileState::kTooSmall && IsRegular(*item)) records.push_back(item->Record());
  return records;
}

std::optional<LastRun> NewestRun::Result() const {
  if (only_copies_) return std::nullopt;
  const Item& newest = *checked_.back();
  const Item* broken = BrokenFile();
  const Item* unverified = nullptr;
  for (const Item* item : files_) {
    if (IsUnknown(item->state) && (unverified == nullptr || item->state == FileState::kUnreadable)) unverified = item;
  }
  const double end = newest.file->modified;
  if (broken != nullptr) return LastRun{LastRun::kBrokenFile, end, broken->Record()};
  if (hanging_ != nullptr)
    return LastRun{
        LastRun::kBrokenFile, end, {*hanging_->file, FileState::kIncomplete, "its run has not ended in time"}};
  if (unverified != nullptr) return LastRun{LastRun::kUnverified, end, unverified->Record()};
  return LastRun{LastRun::kSucceeded, end, newest.Record()};
}

std::optional<double> NewestRun::RecoveryPoint(PlaceSet from, bool has_archive) const {
  std::optional<double> point;
  for (auto& backups : required_) {
    const auto newest = std::find_if(backups.rbegin(), backups.rend(),
                                     [&](auto* item) { return item->IsRestorableFrom(from, has_archive); });
    if (newest == backups.rend() || (*newest)->has_lasting_data.IsUnknown()) return std::nullopt;
    point = std::min(point.value_or((*newest)->data_at), (*newest)->data_at);
  }
  return point;
}

std::optional<double> NewestRun::NextRunBytes() const {
  struct Sizes {
    int count = 0;
    std::int64_t largest = 0;
  };
  std::unordered_map<std::string_view, Sizes> series;
  for (auto item = checked_.rbegin(); item != checked_.rend(); ++item) {
    // While a run is in progress, the files that it has yet to write are represented by those of the previous run.
    if ((*item)->file->start >= previous_start_) series.try_emplace((*item)->series);
    const auto sizes = series.find((*item)->series);
    if (sizes == series.end() || !(*item)->IsPresumedGood() || ++sizes->second.count > 3) continue;
    sizes->second.largest = std::max(sizes->second.largest, (*item)->file->bytes);
  }
  double bytes = 0;
  for (auto& [name, sizes] : series) bytes += 1.1 * static_cast<double>(sizes.largest);
  return bytes > 0 ? std::optional(bytes) : std::nullopt;
}
