#include "exporters/backup-status/verdict/inventory.h"

#include <algorithm>
#include <cmath>
#include <unordered_map>
#include <unordered_set>
#include <utility>

#include "exporters/backup-status/listed_file.h"
#include "exporters/backup-status/verdict/steps.h"

namespace {

constexpr double kRangeOfZonesSeconds = 26 * 3600;
constexpr std::size_t kMinNumberedRuns = 4;

Item ItemOf(const BackupFile& file, const Finding* finding, FileState state, const NameKeys& keys, bool listed) {
  return {&file,       finding,       state,
          keys.series, keys.database, keys.size_group,
          keys.format, keys.name,     keys.series == file.name,
          listed};
}

// Among names without a time, "shop1" and "shop2" are two databases, but "dump1" and "dump2" are two runs.
bool AreNumberedRuns(const std::vector<Item*>& group, const Schedule& schedule) {
  if (group.size() < kMinNumberedRuns) return false;
  const double last = group.back()->file->start;
  const double half_interval =
      schedule.given() ? (DueAfter(schedule, last) - TimeOf(schedule, last)) / 2 : kSameRunSeconds;
  std::unordered_set<std::string_view> names;
  std::size_t in_same_run = 0;
  for (std::size_t i = 0; i < group.size(); ++i) {
    if (!names.insert(group[i]->series).second) return false;
    in_same_run +=
        i > 0 && group[i]->file->start - group[i - 1]->file->start < std::min(kSameRunSeconds, half_interval);
  }
  return 2 * in_same_run < group.size() - 1;
}

// Unless such names count the runs, each of them is compared only with itself.
void SeparateFixedNames(std::vector<Item>& items, const Schedule& schedule) {
  std::unordered_map<std::string_view, std::vector<Item*>> groups;
  for (Item& item : items)
    if (item.has_fixed_name) groups[item.size_group].push_back(&item);
  for (auto& [name, group] : groups) {
    const bool counts_runs = AreNumberedRuns(group, schedule);
    for (Item* item : group) {
      if (counts_runs)
        item->name = item->name.substr(0, item->name.find_first_of("0123456789"));
      else
        item->size_group = item->series;
    }
  }
}

// A file that has not been read is not judged, but shows the usual size. So the order of the reads decides nothing.
UsualSizes MarkSmallFiles(std::vector<Item>& items, const FilesOptions& options, const UsualSizes& remembered,
                          const Acceptance& acceptance, double now) {
  std::unordered_map<std::string_view, SizeComparison> groups;
  std::map<std::pair<std::string_view, bool>, const SizeComparison*> last_accepted;  // By database and kind of data.
  for (Item& item : items) {
    if (item.file->name.empty()) continue;
    const auto known = remembered.find(item.size_group);
    if (!groups.contains(item.size_group))
      groups.try_emplace(item.size_group, options.min_ratio, known == remembered.end() ? UsualSize() : known->second);
    const bool is_unread = item.state == FileState::kUnchecked;
    if ((!item.IsPresumedGood() && !is_unread) || !item.file->has_known_size() || item.is_damaged_side_file) continue;
    if (item.finding != nullptr && !item.finding->parent.empty()) continue;  // An incremental backup may have any size.
    const auto bytes = static_cast<double>(item.file->bytes);
    if (item.is_transient ? bytes == 0 : bytes < options.min_bytes) {
      if (!is_unread) item.state = FileState::kTooSmall;
      continue;
    }
    const double start = item.file->start;
    const bool is_final = (!is_unread || item.is_not_downloaded) && !item.is_preview;
    SizeComparison& comparison = groups.at(item.size_group);
    const SizeComparison*& accepted = last_accepted[{item.database, item.IsOtherData()}];
    const auto shrink = comparison.Add({.name = item.file->name,
                                        .start = start,
                                        .size = item.Size(),
                                        .format = item.format,
                                        .is_accepted = item.is_transient || acceptance.Covers(start, now),
                                        .is_final = is_final},
                                       accepted);
    if (comparison.accepted_at() == start) accepted = &comparison;
    const bool is_dump = item.state == FileState::kValid && options.contents != Contents::kUnread;
    if (!shrink || is_unread || (options.compares_only_dumps && !is_dump)) continue;
    item.shrink = shrink;
    if (shrink->is_collapse) item.state = FileState::kTooSmall;
  }
  UsualSizes sizes;
  for (const auto& [name, comparison] : groups) sizes.emplace(name, comparison.result());
  return sizes;
}

// A damaged archive of uploads does not fail a run that has a dump. But the dump may have been in the part that is
// lost, so the archive must never have held one.
void MarkDamagedSideFiles(std::vector<Item>& items) {
  constexpr double kLongestRunSeconds = 12 * 3600;
  std::unordered_set<std::string_view> series_with_dumps;
  std::vector<const Item*> possible_dumps;
  for (const Item& item : items) {
    const bool is_encrypted = item.finding != nullptr && item.finding->kind == FindingKind::kEncrypted;
    const bool is_dump = item.state == FileState::kValid || is_encrypted;
    if (is_dump) series_with_dumps.insert(item.series);
    if (is_dump || IsPending(item.state)) possible_dumps.push_back(&item);
  }
  for (Item& item : items) {
    if (!IsBroken(item.state) || item.finding->kind != FindingKind::kWithoutDump || item.file->data) continue;
    auto is_beside = [&](const Item* dump) {
      return dump->series != item.series && std::abs(dump->file->start - item.file->start) < kLongestRunSeconds;
    };
    if (series_with_dumps.contains(item.series) || std::ranges::none_of(possible_dumps, is_beside)) continue;
    item.is_damaged_side_file = true;
    item.state = FileState::kNotCheckable;
  }
}

// An incremental backup is only as good as the one that it needs. An earlier file that has not been read may be that
// one.
void LinkIncrementalBackups(std::vector<Item>& items) {
  std::unordered_map<std::string_view, const Item*> by_id;
  const Item* unidentified = nullptr;
  for (Item& item : items) {
    const bool has_id = item.finding != nullptr && !item.finding->id.empty();
    if (item.state == FileState::kValid && !item.finding->parent.empty()) {
      const auto parent = by_id.find(item.finding->parent);
      if (parent != by_id.end()) item.parent = parent->second;
      const Item* needed = item.parent != nullptr && item.parent->listed ? item.parent : unidentified;
      if (item.listed && (needed == nullptr || needed->state != FileState::kValid)) {
        item.state = needed == nullptr || IsBroken(needed->state) ? FileState::kIncomplete
                     : IsPending(needed->state)                   ? FileState::kUnchecked
                                                                  : needed->state;
        item.kind = FindingKind::kNeedsParent;
      }
    }
    if (has_id && (item.listed || !by_id.contains(item.finding->id))) by_id[item.finding->id] = &item;
    if (!has_id && item.listed && item.state != FileState::kValid && !IsBroken(item.state)) unidentified = &item;
  }
}

// Barman and WAL-G always have an archive. For pg_basebackup, it is unknown whether the WAL exists anywhere.
void MarkBackupsWithoutArchive(std::vector<Item>& items) {
  for (Item& item : items) {
    if (item.state != FileState::kValid || !item.finding->needs_archive || IsMetadataFile(item.file->name)) continue;
    item.state = FileState::kUnreadable;
    item.kind = FindingKind::kNeedsArchive;
  }
}

void MarkBackupsThatAwaitWal(std::vector<Item>& items, double overdue_before) {
  for (Item& item : items) {
    const bool awaits = item.finding != nullptr && item.finding->kind == FindingKind::kAwaitsWal;
    if (!awaits || item.file->data_modified() >= overdue_before) continue;
    item.state = FileState::kIncomplete;
    item.kind = FindingKind::kAwaitsWal;
  }
}

// A snapshot may be somewhat older than its copy. By default it is too old if it predates the previous run.
bool IsTooOld(const Item& item, double data_at, const BackupOptions& options) {
  constexpr double kTolerance = 1.1;
  const double age = item.file->start - data_at;
  if (age <= 0 || !options.schedule.given()) return false;
  if (options.files.max_data_age > Duration::zero()) return age > Seconds(options.files.max_data_age);
  return age > kTolerance * (DueAfter(options.schedule, item.file->start) - TimeOf(options.schedule, item.file->start));
}

// A time without a zone is vague, but two files of a series with the same time have the same data.
void DateTheData(std::vector<Item>& items, const BackupOptions& options) {
  std::unordered_map<std::string_view, const Item*> previous;
  for (Item& item : items) {
    item.data_at = item.file->start;
    if (item.finding == nullptr || !item.finding->data_time) continue;
    item.data_at = std::min(item.data_at, *item.finding->data_time);
    const Item* before = std::exchange(previous[item.series], &item);
    const bool has_same_data = before != nullptr && before->finding->data_time == item.finding->data_time;
    // A file that claims to be older than its data has a wrong date.
    if (has_same_data && before->file->start >= *item.finding->data_time - kRangeOfZonesSeconds)
      item.data_at = before->data_at;
    item.has_old_data = IsTooOld(item, item.data_at, options);
  }
}

}  // namespace

BackupSize Item::Size() const {
  BackupSize size = {file->bytes};
  if (finding == nullptr) return size;
  // An opaque file may have been read only in part, and the archives of a physical backup count as they are stored.
  const std::int64_t least_bytes = finding->state == FileState::kValid ? 0 : file->bytes;
  if (finding->contents_bytes > least_bytes && !file->data) size[kUnpackedSize] = finding->contents_bytes;
  size[kDataSize] = finding->data_bytes;
  return size;
}

FileRecord Item::Record() const {
  FileRecord record{.file = *file, .state = state, .shrink = shrink, .database = std::string(name)};
  if (kind != FindingKind::kOther) {
    record.note = finding->parent;
    record.kind = kind;
  } else if (finding != nullptr && finding->state == state) {
    record.note = finding->note;
    record.kind = finding->kind;
  }
  if (finding != nullptr)
    record.damage = is_damaged_side_file ? "it is " + FileStateWords(finding->state) : finding->damage;
  return record;
}

Inventory TakeInventory(const BackupOptions& options, const Listing* listing, const FileTracker& tracker,
                        const UsualSizes& usual_sizes, const Acceptance& acceptance, const RunReport* run,
                        const Now& now) {
  Inventory inventory;
  std::vector<Item>& items = inventory.items;
  std::unordered_set<const KnownFiles::Known*> listed;
  for (std::size_t i = 0; listing != nullptr && i < listing->files.size(); ++i) {
    const BackupFile& file = listing->files[i];
    if (const KnownFiles::Known* known = tracker.known().Find(file)) {
      listed.insert(known);
      // At a start, the file may have been read before the report showed that its run is still active.
      const bool is_of_active_run = run != nullptr && run->running() && file.modified >= run->started;
      items.push_back(is_of_active_run ? ItemOf(file, nullptr, FileState::kWriting, known->keys, true)
                                       : ItemOf(file, &known->finding, known->finding.state, known->keys, true));
    } else {
      const NameKeys& keys = inventory.unread_keys.emplace_back(KeysOf(options.files.names, file.name));
      const Finding* preview = tracker.Preview(file, run);
      items.push_back(preview != nullptr ? ItemOf(file, preview, preview->state, keys, true)
                                         : ItemOf(file, tracker.FailedAttempt(file),
                                                  tracker.StateOfUnknown(file, run, now), keys, true));
      items.back().is_preview = preview != nullptr;
    }
  }
  for (auto& [key, known] : tracker.known().all())
    if (!listed.contains(&known))
      items.push_back(ItemOf(known.file, &known.finding, known.finding.state, known.keys, false));
  // Of two files with the same start, the one that still exists is the later one.
  auto earlier = [](const Item& a, const Item& b) {
    return std::pair(a.file->start, a.listed) < std::pair(b.file->start, b.listed);
  };
  if (!std::is_sorted(items.begin(), items.end(), earlier)) std::stable_sort(items.begin(), items.end(), earlier);
  SeparateFixedNames(items, options.schedule);
  FollowRenames(items, options.schedule);
  NameDatabases(inventory, options);
  if (!options.wal) MarkBackupsWithoutArchive(items);
  if (options.wal) MarkBackupsThatAwaitWal(items, now.unix_seconds - Seconds(options.wal->grace));
  MarkDamagedSideFiles(items);
  LinkIncrementalBackups(items);
  DateTheData(items, options);
  MarkFilesNotDownloaded(items, options);
  inventory.usual_sizes = MarkSmallFiles(items, options.files, usual_sizes, acceptance, now.unix_seconds);
  return inventory;
}

std::vector<const BackupFile*> FilesWorthPreviewing(const std::vector<Item>& items) {
  constexpr double kUsualVariation = 0.98;
  std::vector<const BackupFile*> files;
  std::unordered_map<std::string_view, const Item*> previous;  // By size group.
  std::unordered_map<std::string_view, bool> is_in_doubt;      // By database.
  for (const Item& item : items) {
    const Item*& before = previous[item.size_group];
    if (item.state != FileState::kWriting) {
      before = &item;
      is_in_doubt[item.database] = item.shrink || IsBroken(item.state) || item.is_preview;
    } else if (before != nullptr) {
      const bool is_smaller =
          static_cast<double>(item.file->bytes) < kUsualVariation * static_cast<double>(before->file->bytes);
      if (is_smaller || item.format != before->format || before->shrink || is_in_doubt[item.database])
        files.push_back(item.file);
    }
  }
  return files;
}

// A quiet primary makes no checkpoints, so an old one proves nothing. WAL that the primary had archived, and that the
// standby had not replayed, does.
void DateStandbyBackups(std::vector<Item>& items, const BackupOptions& options, const WalArchive* archive) {
  for (Item& item : items) {
    if (item.finding == nullptr || !item.finding->standby_checkpoint_at || item.has_old_data) continue;
    const Finding& finding = *item.finding;
    const bool is_comparable = archive != nullptr && !item.is_of_earlier_cluster;
    const std::optional<double> behind_since =
        is_comparable ? TimeOfPassing(*archive, std::max(finding.first_wal, finding.last_wal)) : std::nullopt;
    if (behind_since >= item.data_at || *finding.standby_checkpoint_at >= item.data_at) continue;
    item.data_at = *finding.standby_checkpoint_at;
    item.is_dated_by_standby = true;
    const bool is_too_old = IsTooOld(item, behind_since.value_or(item.data_at), options);
    const bool user_expects_writes = !options.wal && options.files.max_data_age > Duration::zero();
    item.has_old_data = is_too_old && (behind_since || user_expects_writes);
    item.may_have_old_data = is_too_old && !item.has_old_data;
  }
}
