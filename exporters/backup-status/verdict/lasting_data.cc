// Finds the files for whose sake the backup exists. A dump of the roles beside them must not stand in for them.
#include <algorithm>
#include <limits>

#include "exporters/backup-status/listed_file.h"
#include "exporters/backup-status/verdict/steps.h"

namespace {

// What a file shows of its data. Only the files with the most take the place of a database with data.
enum class Substance {
  kNone,
  kTinyOpaqueFile,  // It cannot be read, and is as small as a dump of the roles.
  kData,
};

Substance SubstanceOf(const Item& item, const FilesOptions& options) {
  if (item.file->data) return Substance::kData;  // A physical backup has all databases.
  if (const Finding* finding = item.finding) {
    if (finding->has_no_data || finding->data_bytes == 0 || finding->kind == FindingKind::kWithoutDump)
      return Substance::kNone;
    const bool is_measured = finding->data_bytes || finding->data_time;
    if (finding->state == FileState::kValid && options.contents != Contents::kUnread && is_measured)
      return Substance::kData;
  }
  const double bytes = item.Size()[kUnpackedSize].value_or(static_cast<double>(item.file->bytes));
  return bytes < kFewBytes ? Substance::kTinyOpaqueFile : Substance::kData;
}

struct SeriesRecord {
  const Item* last = nullptr;         // Its last complete file.
  const Item* last_judged = nullptr;  // The last of those that the exporter has read, or has tried to read.
  Substance most = Substance::kNone;  // Of the files that were judged.
};

struct DatabaseRecord {
  const Item* first = nullptr;
  int files = 0;
  Substance present = Substance::kNone;
};

// Whether the user has said that the runs no longer have to write this series.
bool IsReleased(const Item& last, const BackupOptions& options, double retired_until) {
  const std::string& name = last.file->name;
  return last.is_transient || options.files.IsRetired(name) ||
         (!last.listed && !MatchBackup(options.files.names, name)) ||
         OverdueAt(*last.file, options.schedule) <= retired_until;
}

bool IsProvenEmpty(const Item& item, const FilesOptions& options) {
  return item.finding != nullptr && item.finding->state == FileState::kValid &&
         SubstanceOf(item, options) == Substance::kNone;
}

// Returns the end of the first run that is known to have saved more than roles and empty databases.
double EndOfFirstUsefulRun(const std::vector<Item>& items, const BackupOptions& options) {
  const auto first = std::ranges::find_if(items, [&](const Item& item) {
    return !item.is_not_downloaded && (item.is_transient || !IsProvenEmpty(item, options.files));
  });
  if (first == items.end()) return std::numeric_limits<double>::infinity();
  const Schedule& schedule = options.schedule;
  const double start = first->file->start;
  return start + (schedule.given() ? (DueAfter(schedule, start) - TimeOf(schedule, start)) / 2 : kSameRunSeconds);
}

// No later run has to repeat a single file that may be no backup, or that was added to a working job, as by hand.
bool IsOneOff(const DatabaseRecord& database, double end_of_first_run) {
  const Item& only = *database.first;
  const bool may_be_no_backup = only.IsOtherData() || (only.finding == nullptr && !only.is_not_downloaded);
  return database.files == 1 && (may_be_no_backup || only.file->start > end_of_first_run);
}

// Whether the configuration asks for the roles by their name, as with "globals_%F.sql".
bool IsWantedDumpOfRoles(const Item& item, const FilesOptions& options) {
  // Releases up to 0.7.0 did not tell the roles from an empty database.
  const bool may_be_roles = item.finding->kind == FindingKind::kOnlyRoles || !item.finding->has_no_data;
  return may_be_roles && options.names.SpellsOut(BaseName(item.name));
}

// Whether each series has been read and has never had data, although nothing in the configuration expects that.
bool LacksDataUnexpectedly(const std::vector<Item>& items, const BackupOptions& options, double retired_until) {
  if (items.empty() || options.pgbackrest || items.front().file->start <= retired_until) return false;
  std::unordered_set<std::string_view> empty_series;
  for (const Item& item : items) {
    if (item.is_transient) return false;
    if (item.finding == nullptr || IsPending(item.finding->state) || IsBroken(item.finding->state)) continue;
    if (!IsProvenEmpty(item, options.files) || IsWantedDumpOfRoles(item, options.files)) return false;
    empty_series.insert(item.series);
  }
  auto lacks_data = [&](const Item& item) { return empty_series.contains(item.series) || IsBroken(item.state); };
  return !empty_series.empty() && std::ranges::all_of(items, lacks_data);
}

}  // namespace

void MarkLastingData(std::vector<Item>& items, const BackupOptions& options, double retired_until) {
  std::unordered_map<std::string_view, SeriesRecord> all_series;
  std::unordered_map<std::string_view, DatabaseRecord> databases;
  for (const Item& item : items) {
    if (item.file->name.empty() || (!item.IsPresumedGood() && item.state != FileState::kUnchecked)) continue;
    DatabaseRecord& database = databases[item.database];
    if (database.files++ == 0) database.first = &item;
    SeriesRecord& series = all_series[item.series];
    series.last = &item;
    if (item.finding == nullptr) continue;
    series.last_judged = &item;
    series.most = std::max(series.most, SubstanceOf(item, options.files));
  }

  const double end_of_first_run = EndOfFirstUsefulRun(items, options);
  Substance needed = Substance::kNone;
  for (const auto& [name, series] : all_series) {
    if (IsReleased(*series.last, options, retired_until)) continue;
    DatabaseRecord& database = databases.at(series.last->database);
    const Item& sample = series.last_judged != nullptr ? *series.last_judged : *series.last;
    database.present = std::max(database.present, SubstanceOf(sample, options.files));
    if (!IsOneOff(database, end_of_first_run)) needed = std::max(needed, database.present);
  }

  if (needed == Substance::kNone) {
    if (!LacksDataUnexpectedly(items, options, retired_until)) return;
    for (Item& item : items) item.has_lasting_data = Tri();
    return;
  }
  for (Item& item : items) {
    const auto series = all_series.find(item.series);
    if (series == all_series.end() || series->second.last_judged == nullptr) {
      // Until one of its files has been read, a series may have any data.
      item.has_lasting_data = !item.is_transient;
    } else {
      const Substance present = databases.at(series->second.last->database).present;
      item.has_lasting_data = std::min(series->second.most, present) >= needed;
    }
  }
}
