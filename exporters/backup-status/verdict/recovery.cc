#include "exporters/backup-status/verdict/steps.h"

#include <algorithm>

#include "exporters/backup-status/listed_file.h"

namespace {

// Uses the last listing of the archive at any age, so that a backup does not become restorable when the archive hangs.
bool LacksOwnWal(const std::string& first, const std::string& last, double complete, const BackupOptions& options,
                 const Sources& sources) {
  const auto archive = sources.wal.Last();
  if (!archive || !options.wal) return false;
  return LacksSegments(*archive, first, last, complete, *sources.wal.read_at() - Seconds(options.wal->grace));
}

// Without a manifest, the last segment that a backup needs is unknown.
bool MayLackOwnWal(const Item& item, double grace, const Sources& sources) {
  return item.finding->last_wal.empty() && MayLackSegments(*sources.wal.Last(), item.finding->first_wal,
                                                           item.file->modified + grace, *sources.wal.read_at() - grace);
}

bool IsOtherCluster(std::uint64_t a, std::uint64_t b) { return a != 0 && b != 0 && a != b; }

// The server says which cluster is the present one. Without it, WAL that is newer than the backup does.
bool IsOfEarlierCluster(std::uint64_t system_id, double complete, const Sources& sources) {
  const auto archive = sources.wal.Last();
  if (!archive) return false;
  if (archive->server_system_id != 0) return IsOtherCluster(system_id, archive->server_system_id);
  return IsOtherCluster(system_id, archive->system_id) && archive->newest > complete;
}

bool IsOfEarlierCluster(const PgbackrestBackup& backup, const Sources& sources) {
  return backup.is_of_earlier_cluster || IsOfEarlierCluster(backup.system_id, backup.stop, sources);
}

bool IsUnrestorable(const PgbackrestBackup& backup, const BackupOptions& options, const Sources& sources) {
  return !backup.IsPresumedGood() || IsOfEarlierCluster(backup, sources) ||
         LacksOwnWal(backup.first_wal, backup.last_wal, backup.stop, options, sources);
}

// The answer is unknown if nothing speaks against the backup, but its files or its WAL have not been verified.
Tri IsRestorable(const PgbackrestBackup& backup, const BackupOptions& options, const Sources& sources, const Now& now) {
  if (IsUnrestorable(backup, options, sources)) return false;
  const bool has_unseen_wal = options.wal && !sources.wal.Current(now);
  return backup.data.state == FileState::kValid && !has_unseen_wal ? Tri(true) : Tri();
}

struct PgbackrestRecovery {
  Tri has_valid_backup = false;
  std::optional<double> newest_start;  // Of those that are known to be restorable.
  std::optional<double> oldest_start;  // Of those that may be.
};

PgbackrestRecovery PgbackrestRecoveryOf(const BackupSnapshot& snapshot, const Sources& sources, const Now& now) {
  PgbackrestRecovery recovery;
  if (!snapshot.options.pgbackrest) return recovery;
  if (!snapshot.pgbackrest) return {Tri(), {}, {}};
  // A repository without any backup has been read completely.
  const absl::Status& status = snapshot.pgbackrest_health->status;
  if (!status.ok() && !(absl::IsNotFound(status) && absl::IsNotFound(snapshot.pgbackrest->status)))
    recovery.has_valid_backup = {};
  for (auto& backup : snapshot.pgbackrest->backups) {
    const Tri restorable = IsRestorable(backup, snapshot.options, sources, now);
    recovery.has_valid_backup = Either(recovery.has_valid_backup, restorable);
    if (restorable.IsYes()) recovery.newest_start = backup.start;
    if (!restorable.IsNo() && !recovery.oldest_start) recovery.oldest_start = backup.start;
  }
  return recovery;
}

bool NewestIsOfEarlierCluster(const std::vector<Item>& items, const BackupSnapshot& snapshot, const Sources& sources) {
  if (snapshot.pgbackrest && !snapshot.pgbackrest->backups.empty())
    return IsOfEarlierCluster(snapshot.pgbackrest->backups.back(), sources);
  return !items.empty() && items.back().is_of_earlier_cluster;
}

std::optional<NeededWal> WalThatTheNewestLacks(const std::vector<Item>& items, const BackupSnapshot& snapshot,
                                               const Sources& sources) {
  if (snapshot.pgbackrest && !snapshot.pgbackrest->backups.empty()) {
    const PgbackrestBackup& backup = snapshot.pgbackrest->backups.back();
    if (LacksOwnWal(backup.first_wal, backup.last_wal, backup.stop, snapshot.options, sources))
      return NeededWal{backup.label, backup.first_wal, backup.last_wal};
  }
  if (items.empty() || !items.back().listed || !items.back().lacks_wal) return std::nullopt;
  return NeededWal{items.back().file->name, items.back().finding->first_wal, items.back().finding->last_wal};
}

bool SeesBackups(const BackupSnapshot& snapshot) {
  if (snapshot.options.pgbackrest) return snapshot.pgbackrest && snapshot.pgbackrest->IsComplete();
  return snapshot.places.empty() || snapshot.places.at(0).listing;
}

std::vector<BaseBackup> BaseBackupsOf(const std::vector<Item>& items, const BackupSnapshot& snapshot,
                                      const Sources& sources, const WalArchive& archive) {
  std::vector<BaseBackup> backups;
  auto add = [&](const std::string& first_wal, double complete, bool restorable, bool is_foreign) {
    if (const auto first = ParseWalName(first_wal))
      backups.push_back({first->timeline, first->Number(archive.segment_bytes), complete, restorable, is_foreign});
  };
  if (const auto info = sources.pgbackrest.Last())
    for (auto& backup : info->backups)
      if (backup.IsPresumedGood())
        add(backup.first_wal, backup.stop, !IsUnrestorable(backup, snapshot.options, sources),
            backup.is_of_earlier_cluster || IsOtherCluster(backup.system_id, archive.system_id));
  for (const Item& item : items)
    if (item.listed && item.state == FileState::kValid)
      add(item.finding->first_wal, item.file->modified, !item.lacks_wal && !item.is_of_earlier_cluster,
          IsOtherCluster(item.finding->system_id, archive.system_id));
  // The archive's backup history files also cover deleted base backups, so they count only when nothing better is
  // known. That includes a newest file that has not been verified: the WAL before it may have been cleaned up already.
  const bool newest_is_unverified = !items.empty() && (IsPending(items.back().state) || IsUnknown(items.back().state));
  // So does a list that cannot be renewed, because backups and their clean-up go on meanwhile.
  const bool list_is_current =
      SeesBackups(snapshot) && (snapshot.options.pgbackrest || (!backups.empty() && !newest_is_unverified));
  if (!list_is_current) backups.insert(backups.end(), archive.backups.begin(), archive.backups.end());
  return backups;
}

// The archive has a record of each base backup. One counts if the exporter cannot list or identify the backups, or if
// it fits a file that has not been verified.
void AddRecordedBackups(const std::vector<Item>& items, const BackupSnapshot& snapshot, const WalArchive& archive,
                        std::vector<StoredBackup>& backups) {
  std::set<SegmentId> known;
  for (const StoredBackup& backup : backups)
    if (backup.base) known.emplace(backup.base->timeline, backup.base->number);
  std::map<double, double> unverified;  // The start of each such file, by its end.
  bool has_known_base = snapshot.options.pgbackrest.has_value();
  for (const Item& item : items) {
    const bool is_base = item.finding != nullptr && !item.finding->first_wal.empty();
    has_known_base |= is_base;
    const bool is_unverified = IsUnknown(item.state) || item.state == FileState::kUnchecked;
    if (is_unverified && !is_base && item.places.any()) unverified.emplace(item.file->modified, item.file->start);
  }
  const bool all_count = !SeesBackups(snapshot) || (!has_known_base && unverified.empty());
  const double grace = Seconds(snapshot.options.wal->grace);
  for (const BaseBackup& record : archive.backups) {
    const auto file = unverified.lower_bound(record.complete - grace);
    const bool fits_file = file != unverified.end() && file->second <= record.complete + grace;
    if ((all_count || fits_file) && !known.contains({record.timeline, record.number}))
      backups.push_back({.data_at = record.complete, .is_only_recorded = true, .base = record});
  }
}

// S3 dates an object by the start of its upload, and the backup may have been streamed there.
double EndOfStreamedBackup(const BaseBackup& base, const WalArchive& archive) {
  double end = base.complete;
  for (const BaseBackup& record : archive.backups)
    if (record.timeline == base.timeline && record.number == base.number) end = std::max(end, record.complete);
  return end;
}

std::vector<StoredBackup> StoredBackupsOf(const std::vector<Item>& items, const BackupSnapshot& snapshot,
                                          const Sources& sources, const Now& now) {
  if (snapshot.recovery.has_valid_backup.IsNo()) return {};
  const BackupOptions& options = snapshot.options;
  const WalArchive* archive = snapshot.wal ? sources.wal.Last().get() : nullptr;
  const auto base_of = [&](const std::string& first_wal, const std::string& last_wal, double complete,
                           std::uint64_t system_id) -> std::optional<BaseBackup> {
    const auto first = archive != nullptr ? ParseWalName(first_wal) : std::nullopt;
    if (!first) return std::nullopt;
    const auto last = ParseWalName(last_wal);
    return BaseBackup{.timeline = first->timeline,
                      .number = first->Number(archive->segment_bytes),
                      .complete = complete,
                      .is_foreign = IsOtherCluster(system_id, archive->system_id),
                      .last = last ? last->Number(archive->segment_bytes) : 0};
  };
  std::vector<StoredBackup> backups;
  if (snapshot.pgbackrest)
    for (const PgbackrestBackup& backup : snapshot.pgbackrest->backups)
      if (const Tri restorable = IsRestorable(backup, options, sources, now); !restorable.IsNo())
        backups.push_back({.data_at = backup.start,
                           .is_verified = restorable.IsYes() && options.wal,
                           .base = base_of(backup.first_wal, backup.last_wal, backup.stop, backup.system_id)});
  for (const Item& item : items) {
    const bool is_useless = item.lacks_wal || item.is_of_earlier_cluster || item.has_lasting_data.IsNo();
    if (item.places.none() || is_useless || IsBroken(item.state) || item.state == FileState::kWriting) continue;
    const bool has_wal = options.wal || !item.needs_archive;
    backups.push_back({.data_at = item.data_at,
                       .is_verified = item.IsRestorableFrom(~PlaceSet()) && item.has_lasting_data.IsYes() && has_wal,
                       .is_only_copy = !item.listed && sources.primary() != nullptr});
    if (item.finding == nullptr) continue;
    std::optional<BaseBackup>& base = backups.back().base;
    base = base_of(item.finding->first_wal, item.finding->last_wal, item.file->modified, item.finding->system_id);
    if (base && options.places[0].source.s3 && !item.file->data) base->complete = EndOfStreamedBackup(*base, *archive);
  }
  if (archive != nullptr) AddRecordedBackups(items, snapshot, *archive, backups);
  return backups;
}

// A gap ends with a later base backup, or when a chain has none. If the backups cannot be listed, or the archive's
// files can no longer be read, the chain may overlook it. The missing segment itself must then be back.
std::optional<WalGap> GapOf(const std::vector<Item>& items, const BackupSnapshot& snapshot, const Sources& sources) {
  if (const auto& chain = snapshot.wal; chain && chain->missing > 0)
    return WalGap{.missing = chain->missing,
                  .first_missing = chain->stranded ? "" : chain->first_missing,
                  .seen_at = *sources.wal.read_at(),
                  .was_only_listed = snapshot.is_wal_only_listed};
  const std::optional<WalGap>& earlier = sources.wal_faults.gap();
  if (!earlier) return std::nullopt;
  const bool has_lost_access = snapshot.is_wal_only_listed && !earlier->was_only_listed;
  if (snapshot.wal && SeesBackups(snapshot) && !has_lost_access) return std::nullopt;
  const auto archive = sources.wal.Last() ? sources.wal.Last() : std::make_shared<const WalArchive>();
  const auto is_later = [&](const BaseBackup& backup) { return backup.complete > earlier->seen_at; };
  if (std::ranges::any_of(BaseBackupsOf(items, snapshot, sources, *archive), is_later)) return std::nullopt;
  const auto first = ParseWalName(earlier->first_missing);
  const bool is_back = snapshot.wal && first && archive->Has({first->timeline, first->Number(archive->segment_bytes)});
  return is_back ? std::nullopt : earlier;
}

// Includes one more interval, because the oldest backup may be deleted before the next run has finished.
std::optional<double> RetainedByFiles(const std::vector<Item>& items, const BackupSnapshot& snapshot,
                                      double watched_since, double now) {
  auto is_retained = [](const Item& item) {
    return (item.IsPresumedGood() || item.state == FileState::kUnchecked) && !item.lacks_wal && item.places.any();
  };
  const auto oldest = std::find_if(items.begin(), items.end(), is_retained);
  if (oldest == items.end()) return std::nullopt;
  double start = oldest->file->start;
  // Backups that began under observation, and of which none was deleted, could not reach back any further.
  if (oldest == items.begin() && watched_since <= start) return std::nullopt;
  const auto next = std::find_if(std::next(oldest), items.end(),
                                 [&](auto& item) { return is_retained(item) && item.series == oldest->series; });
  const Schedule& schedule = snapshot.options.schedule;
  const double next_start = schedule.given()      ? DueAfter(schedule, start)
                            : next != items.end() ? next->file->start
                                                  : start;
  const double interval = next_start - start;
  // Files beyond the limit of a listing are not read, and count like any other unverified file.
  for (auto& place : snapshot.places)
    if (place.listing) start = std::min(start, place.listing->oldest_omitted_start.value_or(start));
  return now - start + interval;
}

std::optional<double> RetainedByPgbackrest(std::optional<double> oldest_start, const BackupSnapshot& snapshot,
                                           double watched_since, double now) {
  if (!oldest_start) return std::nullopt;
  const double start = *oldest_start;
  const BackupOptions& options = snapshot.options;
  const bool may_be_new =
      watched_since <= snapshot.pgbackrest->backups.front().start && now - watched_since < Seconds(options.retention);
  if (may_be_new) return std::nullopt;
  return now - start + (options.schedule.given() ? DueAfter(options.schedule, start) - start : 0);
}

// The default of wal.max_age is long only because the server may be idle. A completed segment that stays away disproves
// that.
double MaxAgeOfWal(const WalOptions& options, const Sources& sources) {
  const std::optional<double> since = sources.wal_faults.awaited_since();
  const bool is_overdue = since && sources.wal.read_at() > *since + Seconds(options.grace);
  return Seconds(is_overdue && !options.has_max_age ? options.grace : options.max_age);
}

}  // namespace

bool IsInfoFileSuperseded(const BackupOptions& options, const Sources& sources) {
  const auto info = sources.pgbackrest.Last();
  if (!info || !info->written_at || info->backups.empty()) return false;
  const PgbackrestBackup& listed = info->backups.back();
  if (!LacksOwnWal(listed.first_wal, listed.last_wal, listed.stop, options, sources)) return false;
  const WalArchive& archive = *sources.wal.Last();
  return std::ranges::any_of(archive.backups, [&](const BaseBackup& later) {
    // pgBackRest lists a backup only once its WAL has arrived.
    return WalName(later.timeline, later.number, archive.segment_bytes) > listed.first_wal &&
           later.complete + Seconds(options.wal->grace) > *info->written_at;
  });
}

void MarkUnusableBackups(std::vector<Item>& items, const BackupOptions& options, const Sources& sources,
                         const Now& now) {
  std::unordered_map<std::string_view, std::uint64_t> present;  // By series, the cluster of its newest backup.
  for (const Item& item : items)
    if (item.finding != nullptr && item.finding->system_id != 0) present[item.series] = item.finding->system_id;
  const auto archive = sources.wal.Last();
  const bool knows_server = archive && archive->server_system_id != 0;
  for (Item& item : items) {
    if (item.state != FileState::kValid) continue;
    const Finding& finding = *item.finding;
    if (!finding.parent.empty()) item.places &= item.parent != nullptr ? item.parent->places : PlaceSet();
    item.is_of_earlier_cluster = IsOfEarlierCluster(finding.system_id, item.file->modified, sources) ||
                                 (!knows_server && IsOtherCluster(finding.system_id, present[item.series]));
    item.needs_archive = finding.needs_archive || IsMetadataFile(item.file->name);
    if (!item.needs_archive) continue;
    item.has_unseen_wal =
        options.wal && (!sources.wal.Current(now) || MayLackOwnWal(item, Seconds(options.wal->grace), sources));
    const std::string& last = finding.last_wal.empty() ? finding.first_wal : finding.last_wal;
    item.lacks_wal = LacksOwnWal(finding.first_wal, last, item.file->modified, options, sources) ||
                     (archive && !item.is_of_earlier_cluster && IsOtherCluster(finding.system_id, archive->system_id));
  }
}

void EvaluateRecovery(const std::vector<Item>& items, const NewestRun& run, const Sources& sources,
                      std::optional<double> watched_since, const Now& now, BackupSnapshot& snapshot) {
  const BackupOptions& options = snapshot.options;
  const PgbackrestRecovery pgbackrest = PgbackrestRecoveryOf(snapshot, sources, now);
  snapshot.lacked_wal = WalThatTheNewestLacks(items, snapshot, sources);
  snapshot.has_earlier_cluster = NewestIsOfEarlierCluster(items, snapshot, sources);

  Recovery& recovery = snapshot.recovery;
  if (!options.places.empty() || options.pgbackrest)
    recovery.has_valid_backup = Either(HasValidFile(items, snapshot.places, ~PlaceSet()), pgbackrest.has_valid_backup);
  recovery.point = std::max(run.RecoveryPoint(~PlaceSet()), pgbackrest.newest_start);

  PlaceSet offsite;
  for (std::size_t i = 0; i < options.places.size(); ++i)
    offsite[i] = options.places[i].target_site != options.places[0].target_site;
  snapshot.offsite_recovery_point = run.RecoveryPoint(offsite);
  snapshot.scenarios = ScenariosOf(items, run, snapshot);

  if (options.wal) snapshot.wal_max_age = MaxAgeOfWal(*options.wal, sources);
  if (const auto archive = sources.wal.Current(now); archive && options.wal) {
    snapshot.archive_timeout = archive->archive_timeout;
    snapshot.is_wal_only_listed = archive->is_only_listed;
    snapshot.wal = FollowWal(*archive, BaseBackupsOf(items, snapshot, sources, *archive), Seconds(options.wal->grace),
                             *sources.wal.read_at());
  }
  snapshot.wal_gap = GapOf(items, snapshot, sources);
  // An old listing does not show that archiving has stopped. A gap in it stands.
  if (snapshot.wal && snapshot.wal->missing == 0 &&
      sources.wal.HasPassedUnseen(snapshot.wal->newest + Seconds(options.wal->max_age), now))
    snapshot.wal.reset();
  if (snapshot.wal && recovery.has_valid_backup.IsNo()) snapshot.wal->window_start.reset();
  EvaluateRestorable(StoredBackupsOf(items, snapshot, sources, now), items, run, sources, now, snapshot);

  if (options.has_retention && watched_since)
    snapshot.retained_seconds =
        options.places.empty()
            ? RetainedByPgbackrest(pgbackrest.oldest_start, snapshot, *watched_since, now.unix_seconds)
            : RetainedByFiles(items, snapshot, *watched_since, now.unix_seconds);
}
