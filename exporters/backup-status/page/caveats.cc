#include "common/system/internal_error.h"
#include "common/text/quantity.h"
#include "common/verdict/words.h"
#include "exporters/backup-status/layouts.h"
#include "exporters/backup-status/page/page.h"
#include "exporters/backup-status/verdict/known_files.h"

namespace {

// PlaceEye logs these, so that --check-config=connect shows them too.
void AddListingLimits(const std::string& place, const Listing& listing, std::vector<Caveat>& caveats) {
  if (listing.omitted > 0)
    caveats.push_back({"Limit", place + " has more than " + std::to_string(Listing::kMaxFiles) + " backup files, so " +
                                    Quantity(listing.omitted, "older file is", "older files are") + " not checked."});
  if (listing.too_deep > 0)
    caveats.push_back({"Limit", place + " has more than " + std::to_string(FileNames::kMaxDepth) +
                                    " levels of folders. Deeper files are not found."});
}

// File times cannot replace the first segment: an opaque file may be a dump, which needs no WAL, and copying an archive
// changes its times.
bool IsWalStartUnknown(const BackupSnapshot& backup) {
  if (!backup.wal || backup.wal->has_base || !backup.last_run || backup.last_run.value().file.file.name.empty())
    return false;
  return backup.last_run->outcome == LastRun::kUnverified || backup.options.files.contents == Contents::kUnread;
}

// Only the newest backup can fail a run.
void AddOlderPgbackrestBackups(const PgbackrestInfo& info, std::vector<Caveat>& caveats) {
  std::vector<const PgbackrestBackup*> broken;
  for (const PgbackrestBackup& backup : info.backups)
    if (backup.LacksFiles() && &backup != &LastOf(info.backups)) broken.push_back(&backup);
  if (broken.empty()) return;
  const Finding& data = LastOf(broken)->data;
  const std::string more = broken.size() > 1 ? " and " + Quantity(broken.size() - 1, "older one", "older ones") : "";
  caveats.push_back(
      {"Older backups",
       LastOf(broken)->label + more + " would not restore: " + NoteOf({{}, data.state, data.note, data.kind}) + ".",
       "an older pgBackRest backup would not restore"});
}

void AddUncheckedWal(const BackupSnapshot& backup, std::vector<Caveat>& caveats) {
  const auto segments = [](std::uint64_t count) { return Quantity(count, "WAL segment is", "WAL segments are"); };
  if (backup.is_wal_only_listed)
    caveats.push_back(
        {"Not checked",
         "The exporter can list the WAL archive, but not read its files. So it may miss a compressed segment "
         "that is cut off, the WAL of another cluster, or a history file that a test restore has left."});
  else if (backup.wal && backup.wal->opaque > 0)
    caveats.push_back({"Not checked", segments(backup.wal->opaque) +
                                          " encrypted, private or in an unknown format. Only a restore can show that "
                                          "none is cut off."});
  if (backup.wal && backup.wal->pending > 0)
    caveats.push_back({"Not checked", segments(backup.wal->pending) +
                                          " yet to be read, so the recovery point may be later than stated."});
}

// Returns a clause with the reason, followed by the remedy, or "".
std::string WhyArchivingMayStopUnnoticed(const BackupSnapshot& backup) {
  constexpr double kSoonSeconds = 1800;
  if (!backup.options.wal) return NeedsUnwatchedWal(backup) ? "the archive is not checked. Configure it as `wal`." : "";
  const WalOptions& wal = backup.options.wal.value();
  const std::string max_age = InWords(Seconds(wal.max_age));
  if (Seconds(wal.interval) > kSoonSeconds) return "the archive is rarely listed. Lower wal.interval.";
  if (Seconds(wal.max_age) <= kSoonSeconds) return "";
  if (wal.server.empty())
    return "it looks like an idle server for " + max_age +
           ". Add `server: host=HOST dbname=postgres user=ROLE passfile=FILE` to `wal`.";
  if (backup.wal_server_health && !backup.wal_server_health->status.ok())
    return "wal.server cannot be queried. Check the connection string and the password.";
  if (wal.has_max_age) return "wal.max_age allows " + max_age + ". Remove that key, or lower it.";
  if (!backup.wal) return "";  // The archive's own error is reported.
  if (!backup.archive_timeout)
    return "wal.server is a standby, which does not reveal archive_timeout. Name the primary.";
  const double timeout = *backup.archive_timeout;
  if (timeout > 0 && timeout + Seconds(wal.grace) <= kSoonSeconds) return "";
  if (timeout > 0 && Seconds(wal.grace) > timeout) return "a segment may be late by wal.grace. Lower that key.";
  return "archive_timeout is " + (timeout > 0 ? InWords(timeout) : "0") +
         ", so a quiet server rarely completes a segment. Set archive_timeout = '5min' in PostgreSQL.";
}

}  // namespace

bool HasUncheckedWal(const BackupSnapshot& backup) {
  return backup.wal && backup.wal->pending + backup.wal->opaque > 0;
}

bool NeedsUnwatchedWal(const BackupSnapshot& backup) {
  const bool has_metadata = backup.last_valid && IsMetadataFile(backup.last_valid->file.name);
  return !backup.options.wal && (backup.options.pgbackrest || has_metadata);
}

std::string ArchivingNoticeOf(const BackupSnapshot& backup) {
  const std::string why = WhyArchivingMayStopUnnoticed(backup);
  if (why.empty()) return "";
  return "The exporter cannot notice within minutes that WAL archiving of " + backup.options.name +
         " has stopped: " + why;
}

std::vector<Caveat> CaveatsOf(const BackupSnapshot& backup) {
  std::vector<Caveat> caveats;
  for (std::size_t i = 0; i < backup.places.size(); ++i)
    if (auto& listing = backup.places.at(i).listing)
      AddListingLimits(backup.options.places.at(i).name, *listing, caveats);
  if (backup.punctuality && backup.punctuality->is_capped)
    caveats.push_back(
        {"Limit",
         "More than " + std::to_string(Punctuality::kMaxTimes) +
             " runs were due within the retention. The counts of expected and missed runs are incomplete.",
         "a backup has more scheduled runs than the limit"});
  if (backup.unsaved_files > 0)
    caveats.push_back({"Limit",
                       "The state exceeds " + std::to_string(KnownFiles::kMaxSavedBytes / 1000) + " kB, so " +
                           Quantity(backup.unsaved_files, "older file is", "older files are") +
                           " read again after a restart.",
                       "the state of a backup is larger than the limit"});
  if (auto& current = backup.retired_but_current; !current.empty()) {
    const std::string more = current.size() > 1 ? " and " + std::to_string(current.size() - 1) + " more" : "";
    caveats.push_back(
        {"Retired",
         "files.retired matches current backups: " + current.at(0) + more + ". No alert fires if a run omits them.",
         "files.retired matches current backups"});
  }
  if (backup.pgbackrest) AddOlderPgbackrestBackups(*backup.pgbackrest, caveats);
  if (NeedsUnwatchedWal(backup))
    caveats.push_back({"Not checked", "These backups restore only with the WAL archive. Configure it as `wal`.",
                       "the WAL that a backup needs is not checked"});
  AddUncheckedWal(backup, caveats);
  if (IsWalStartUnknown(backup))
    caveats.push_back({"Not checked",
                       "The WAL archive may not reach back to " + backup.last_run.value().file.file.name +
                           ". Neither that file nor a usable .backup file in the archive reveals its first segment.",
                       "the start of the WAL archive cannot be checked"});
  return caveats;
}

std::string DownloadNoticeOf(const BackupSnapshot& backup, const Now& now) {
  constexpr std::size_t kMonthMinutes = 43'200;
  constexpr double kMonthSeconds = 60.0 * kMonthMinutes;
  const double bytes = backup.download_bytes_per_run;
  if (bytes == 0) return "";
  std::string volume = BytesInWords(bytes) + " from S3 for each run";
  if (const Schedule& schedule = backup.options.schedule; schedule.given()) {
    const double from = now.unix_seconds - kMonthSeconds;
    const double runs = schedule.cron
                            ? schedule.cron->Between(from, now.unix_seconds, schedule.zone, kMonthMinutes).size()
                            : kMonthSeconds / schedule.every_seconds;
    volume += ", or " + BytesInWords(runs * bytes) + " in 30 days";
  }
  const bool is_barman = IsMetadataFile(LastOf(backup.places.at(0).listing->files).name);
  return "Verifying " + backup.options.name + " downloads up to " + volume +
         ". To do without that check, set `files: {contents: " + (is_barman ? "metadata" : "unread") + "}`.";
}
