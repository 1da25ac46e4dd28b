// Finds the times to which the data can be restored. Only a base backup begins a period, and only WAL continues it.
#include <algorithm>
#include <array>
#include <cmath>
#include <map>

#include "exporters/backup-status/verdict/steps.h"
#include "exporters/backup-status/wal_reach.h"

namespace {

// Later kinds give way to earlier ones, and equal neighbours are joined.
std::vector<RestorePeriod> WithoutOverlaps(const std::vector<RestorePeriod>& periods) {
  constexpr std::array kKinds = {RestorePeriod::kVerified, RestorePeriod::kUnverified, RestorePeriod::kHole};
  std::map<double, std::array<int, kKinds.size()>> changes;
  for (const RestorePeriod& period : periods) {
    if (period.to <= period.from) continue;
    ++changes[period.from].at(period.kind);
    --changes[period.to].at(period.kind);
  }
  std::vector<RestorePeriod> joined;
  std::array<int, kKinds.size()> open = {};
  double from = 0;
  for (const auto& [time, change] : changes) {
    if (const auto* kind = std::ranges::find_if(kKinds, [&](auto each) { return open.at(each) > 0; });
        kind != kKinds.end()) {
      if (!joined.empty() && joined.back().kind == *kind && joined.back().to == from)
        joined.back().to = time;
      else
        joined.push_back({*kind, from, time});
    }
    for (const RestorePeriod::Kind kind : kKinds) open.at(kind) += change.at(kind);
    from = time;
  }
  return joined;
}

// Periods have whole seconds, as the page prints them, and are rounded inwards. Some tools round the end of a backup
// down.
double FirstSecondAfter(double time) { return std::floor(time) + 1; }

// Returns the periods that a base backup begins, or none if no transaction follows it.
std::vector<RestorePeriod> PeriodsOf(const StoredBackup& backup, const WalReach& reach) {
  const double from = FirstSecondAfter(backup.base->complete);
  if (std::floor(reach.until) <= from) return {};
  const double verified_until = backup.is_verified ? reach.until_unchecked.value_or(from) : from;
  return {{RestorePeriod::kVerified, from, std::floor(verified_until)},
          {RestorePeriod::kUnverified, from, std::floor(reach.until)}};
}

// Adds the periods and their holes. A base backup that begins no period is a single point.
void FollowBaseBackups(std::vector<StoredBackup> backups, const WalArchive& archive, double settled, const Now& now,
                       BackupSnapshot& snapshot) {
  std::ranges::sort(backups, std::greater(), [](const StoredBackup& backup) { return backup.base->number; });
  std::vector<BaseBackup> bases;
  bases.reserve(backups.size());
  for (const StoredBackup& backup : backups) bases.push_back(*backup.base);
  const std::vector<std::optional<WalReach>> reaches = ReachesOf(bases, archive, *snapshot.wal, settled);

  Restorable& restorable = snapshot.restorable;
  std::vector<RestorePeriod> periods;
  std::map<double, double> starts;  // Of the later backups that can end a hole, by the end of their reach.
  for (std::size_t i = 0; i < backups.size(); ++i) {
    const StoredBackup& backup = backups[i];
    const std::optional<WalReach>& reach = reaches[i];
    const std::vector<RestorePeriod> own = reach ? PeriodsOf(backup, *reach) : std::vector<RestorePeriod>();
    if (own.empty() && !backup.is_only_recorded) restorable.points.push_back({backup.data_at, backup.is_verified});
    if (!reach) continue;
    periods.insert(periods.end(), own.begin(), own.end());
    // The archive's own record of a base backup counts only if the exporter is not told where the backups are.
    if (reach->until_pending && (backup.is_verified || snapshot.options.HasOnlyReports()))
      snapshot.wal_recovery_point = std::max({snapshot.wal_recovery_point, reach->until_pending, {backup.data_at}});
    if (!own.empty()) {
      restorable.has_inexact_end |= !reach->is_exact;
      restorable.abandoned_timeline = AbandonedTimeline(archive, *snapshot.wal, backup.base->number);
    }
    // A clean-up may leave old backups only the WAL that makes them consistent. That is no hole.
    const auto next = starts.upper_bound(reach->until);
    if (reach->is_cut && (!own.empty() || next == starts.end())) {
      const double from = std::floor(std::max(reach->until, backup.data_at));
      periods.push_back({RestorePeriod::kHole, from, next == starts.end() ? now.unix_seconds : next->second});
      restorable.missing_from[from] = reach->missing;
    }
    if (!own.empty() || !reach->is_cut) starts[reach->until] = FirstSecondAfter(backup.base->complete);
  }
  restorable.periods = WithoutOverlaps(periods);
}

// The exporter reads only the files of the primary place, but a copy may be older than any that it has seen there.
void AddUnreadCopies(const std::vector<Item>& items, BackupSnapshot& snapshot) {
  if (snapshot.places.size() < 2) return;
  std::unordered_set<std::string_view> names;
  for (const Item& item : items) names.insert(item.file->name);
  for (const PlaceSnapshot& place : snapshot.places) {
    if (!place.listing) continue;
    for (const BackupFile& file : place.listing->files)
      if (names.insert(file.name).second) snapshot.restorable.points.push_back({file.start, false});
  }
}

// The latest of each database's oldest backup.
std::optional<double> StartOfAllDatabases(const NewestRun& run) {
  std::optional<double> start;
  for (const auto& backups : run.required()) {
    const auto oldest = std::ranges::find_if(backups, [](auto* item) { return item->IsRestorableFrom(~PlaceSet()); });
    if (oldest == backups.end()) return std::nullopt;
    start = std::max(start, std::optional((*oldest)->data_at));
  }
  return start;
}

}  // namespace

void EvaluateRestorable(const std::vector<StoredBackup>& backups, const std::vector<Item>& items, const NewestRun& run,
                        const Sources& sources, const Now& now, BackupSnapshot& snapshot) {
  Restorable& restorable = snapshot.restorable;
  std::vector<StoredBackup> base_backups;
  for (const StoredBackup& backup : backups) {
    if (backup.base && snapshot.wal)
      base_backups.push_back(backup);
    else
      restorable.points.push_back({backup.data_at, backup.is_verified});
    if (backup.is_only_copy) restorable.only_copies.push_back(backup.data_at);
  }
  if (snapshot.wal)
    FollowBaseBackups(std::move(base_backups), *sources.wal.Last(),
                      *sources.wal.read_at() - Seconds(snapshot.options.wal->grace), now, snapshot);
  AddUnreadCopies(items, snapshot);
  std::ranges::sort(restorable.points, {}, &RestorePoint::at);
  restorable.databases = run.required().size();
  restorable.all_databases_from = StartOfAllDatabases(run);
}
