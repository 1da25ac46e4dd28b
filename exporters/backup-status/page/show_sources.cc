#include "exporters/backup-status/page/page.h"

#include "common/metric_table.h"

namespace {

const Metric kState("backup_place_state", Type::kStateSet,
                    "Whether the place can be read: ok, or the cause of the failure. The run's report and the WAL "
                    "server appear as places while they fail.",
                    "backup", "place", "target_site", "state");
const Metric kRead("backup_place_read_timestamp_seconds", Type::kGauge, "When the place was last listed.", "backup",
                   "place", "target_site");
const Metric kCopies("backup_copies", Type::kGauge,
                     "Backups by their state in this place: present, missing (including those in transit), late "
                     "(missing for longer than max_lag), different, not_compared (present with the right size, but the "
                     "contents cannot be compared). Includes files that cannot be verified.",
                     "backup", "place", "target_site", "state");

double TotalBytes(const Listing& listing) {
  double bytes = listing.omitted_bytes;
  for (auto& file : listing.files) bytes += static_cast<double>(file.bytes);
  return bytes;
}

const MetricTable<Listing, 3> kOfListing(
    {"backup", "place", "target_site"},
    {
        {"backup_place_files", Type::kGauge, "Backup files in the place.",
         [](auto& listing) { return listing.omitted + static_cast<double>(listing.files.size()); }},
        {"backup_place_other_files", Type::kGauge, "Files in the place whose names do not match.", &Listing::others},
        {"backup_place_bytes", Type::kGauge, "Size of all backup files in the place.", TotalBytes},
    });
const MetricTable<Listing::Space, 3> kOfSpace(
    {"backup", "place", "target_site"},
    {
        {"backup_place_free_bytes", Type::kGauge, "Free space of the file system that holds the place.",
         &Listing::Space::free_bytes},
        {"backup_place_size_bytes", Type::kGauge, "Size of the file system that holds the place.",
         &Listing::Space::total_bytes},
    });

const Metric kPgbackrestState(
    "backup_pgbackrest_state", Type::kStateSet,
    "Whether all repositories of the stanza can be read and have a backup: ok, or the cause of the failure.", "backup",
    "state");
const Metric kSets("backup_pgbackrest_sets", Type::kGauge, "Backups of this type in the repositories.", "backup",
                   "type");
const MetricTable<PgbackrestBackup, 2> kOfLastSet(
    {"backup", "type"},
    {
        {"backup_pgbackrest_last_timestamp_seconds", Type::kGauge, "When the last backup of this type was complete.",
         &PgbackrestBackup::stop},
        {"backup_pgbackrest_last_bytes", Type::kGauge, "How much the last backup of this type added to its repository.",
         &PgbackrestBackup::repo_bytes},
    });

const Metric kWalState("backup_wal_state", Type::kStateSet,
                       "Whether the WAL archive can be read and holds segments: ok, or the cause of the failure.",
                       "backup", "state");
const Metric kWalMaxAge("backup_wal_age_objective_seconds", Type::kGauge,
                        "Objective: how old the newest archived segment may be.", "backup");
const Metric kWalMissing("backup_wal_missing_segments", Type::kGauge,
                         "Segments missing between the start of the newest base backup and the newest segment. A "
                         "recovery ends at the first of them.",
                         "backup");

const MetricTable<WalChain, 1> kOfWalChain(
    {"backup"},
    {
        {"backup_wal_newest_timestamp_seconds", Type::kGauge, "When the newest segment was archived.",
         &WalChain::newest},
        {"backup_wal_unarchived_segments", Type::kGauge, "Segments that the server has filled, but not yet archived.",
         &WalChain::unarchived},
        {"backup_wal_caught_up", Type::kGauge,
         "Whether the primary has archived every full segment, and its archive_timeout is within the objective.",
         &WalChain::caught_up},
        {"backup_wal_timeline", Type::kGauge, "Timeline of the newest segment.", &WalChain::timeline},
        {"backup_wal_window_start_timestamp_seconds", Type::kGauge,
         "The earliest time to which point-in-time recovery is possible.", &WalChain::window_start},
    });

void AddCopies(const std::string& name, const std::string& place, const std::string& site, const CopyCounts& copies,
               Samples& out) {
  for (auto& [state, count] :
       {std::pair("present", copies.present), std::pair("missing", copies.missing), std::pair("late", copies.late),
        std::pair("different", copies.different), std::pair("not_compared", copies.not_compared)})
    out.Add(kCopies, {name, place, site, state}, count);
}

void AddPlace(const std::string& name, const PlaceOptions& options, const PlaceSnapshot& place, Samples& out) {
  if (place.listed_at) out.Add(kRead, {name, options.name, options.target_site}, *place.listed_at);
  if (!place.health) return;
  out.AddState(kState, {name, options.name, options.target_site, ""}, kSourceStates, SourceState(place.health->status));
  if (!place.listing) return;
  const Listing& listing = *place.listing;
  // A folder that does not exist has no number of files, not even 0.
  if (!absl::IsNotFound(place.health->status)) kOfListing.Add(out, {name, options.name, options.target_site}, listing);
  if (listing.space) kOfSpace.Add(out, {name, options.name, options.target_site}, *listing.space);
  if (place.copies) AddCopies(name, options.name, options.target_site, *place.copies, out);
}

void AddPgbackrest(const std::string& name, const PgbackrestInfo& info, Samples& out) {
  for (std::string_view type : {"full", "diff", "incr"}) {
    auto has_type = [&](const PgbackrestBackup& backup) { return backup.type == type; };
    out.Add(kSets, {name, type},
            static_cast<double>(std::count_if(info.backups.begin(), info.backups.end(), has_type)));
    const auto last = std::find_if(info.backups.rbegin(), info.backups.rend(), has_type);
    if (last != info.backups.rend()) kOfLastSet.Add(out, {name, type}, *last);
  }
}

}  // namespace

void AddSourceMetrics(const BackupSnapshot& backup, Samples& out) {
  const std::string& name = backup.options.name;
  for (std::size_t i = 0; i < backup.places.size(); ++i)
    AddPlace(name, backup.options.places.at(i), backup.places.at(i), out);
  if (backup.pgbackrest_health)
    out.AddState(kPgbackrestState, {name, ""}, kSourceStates, SourceState(backup.pgbackrest_health->status));
  if (backup.pgbackrest) AddPgbackrest(name, *backup.pgbackrest, out);
  if (backup.repository_space) kOfSpace.Add(out, {name, kPgbackrestName, "all"}, *backup.repository_space);
  for (auto& [repository, copies] : backup.repositories) AddCopies(name, repository, "all", copies, out);
  if (backup.wal_health) {
    out.AddState(kWalState, {name, ""}, kSourceStates, SourceState(backup.wal_health->status));
    out.Add(kWalMaxAge, {name}, backup.wal_max_age);
  }
  if (backup.wal || backup.wal_gap)
    out.Add(kWalMissing, {name}, backup.wal_gap ? static_cast<double>(backup.wal_gap->missing) : 0);
  if (backup.wal) kOfWalChain.Add(out, {name}, *backup.wal);
  // These two hold no backups. They appear as places only while they fail, so that BackupPlaceUnreadable covers them.
  for (auto& [place, health] :
       {std::pair(kRunReportName, backup.report_health), std::pair(kWalServerName, backup.wal_server_health)})
    if (health && !health->status.ok())
      out.AddState(kState, {name, place, "all", ""}, kSourceStates, SourceState(health->status));
}
