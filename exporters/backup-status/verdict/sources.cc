#include "exporters/backup-status/verdict/sources.h"

#include <algorithm>

#include "exporters/backup-status/verdict/steps.h"

namespace {

constexpr std::size_t kNamesCompared = 8;
constexpr double kSoon = 900;  // A run begins within this many seconds of its scheduled time.

bool Fits(double start, const Schedule& schedule) {
  return !schedule.cron->Between(start - kSoon, start + 60, schedule.zone, 1).empty();
}

// Returns the true start of a file whose name may have the previous day's date, as with `date -d yesterday`. That is
// the last scheduled time before the file was written. A run that merely ended after midnight keeps its start.
double StartOfDatedBack(const BackupFile& file, const Schedule& schedule) {
  if (!file.is_dated_back) return file.start;
  if (!schedule.cron) return file.modified;
  const auto times = schedule.cron->Between(file.start, file.modified, schedule.zone, 1);
  return times.empty() ? file.start : times[0];
}

// Corrects the start times if the names use another clock than the schedule.
std::shared_ptr<const Listing> WithTrueStarts(const std::shared_ptr<const Listing>& listing, const Schedule& schedule) {
  const bool in_utc = AreNamedInUtc(listing->files, schedule);
  const bool dated_back = std::ranges::any_of(listing->files, &BackupFile::is_dated_back);
  if (!in_utc && !dated_back) return listing;
  auto corrected = std::make_shared<Listing>(*listing);
  for (BackupFile& file : corrected->files) {
    if (in_utc && file.utc_start) file.start = *file.utc_start;
    file.start = StartOfDatedBack(file, schedule);
  }
  corrected->Sort();
  return corrected;
}

}  // namespace

bool AreNamedInUtc(const std::vector<BackupFile>& files, const Schedule& schedule) {
  const std::size_t compared = std::min(files.size(), kNamesCompared);
  std::size_t local = 0, utc = 0, quick = 0;
  for (auto file = files.rbegin(); file != files.rbegin() + static_cast<long>(compared); ++file) {
    if (!file->utc_start) return false;  // In UTC it would have started after its own end.
    quick += file->modified - *file->utc_start < kSoon;
    if (!schedule.cron) continue;
    local += Fits(file->start, schedule);
    utc += Fits(*file->utc_start, schedule);
  }
  // If the schedule fits both, the durations decide: in local time, every run would have taken whole hours and a
  // moment.
  return compared > 0 && (local != utc ? utc > local : quick == compared);
}

void Sources::Configure(const BackupOptions& before, const BackupOptions& after) {
  std::vector<Polled<Listing>> kept(after.places.size());
  for (std::size_t i = 0; i < kept.size(); ++i) {
    for (std::size_t old = 0; old < places.size(); ++old)
      if (before.places[old].name == after.places[i].name && before.places[old].source == after.places[i].source)
        kept[i] = places[old];
    kept[i].SetInterval(after.places[i].interval);
  }
  places = std::move(kept);
  if (after.pgbackrest != before.pgbackrest) pgbackrest = {};
  if (!after.pgbackrest) pgbackrest_success_at.reset();
  if (after.pgbackrest) pgbackrest.SetInterval(after.pgbackrest->interval);
  if (after.wal != before.wal) wal = {};
  if (!after.wal || !before.wal || after.wal->source != before.wal->source)
    wal_faults = {};
  else if (after.wal->server != before.wal->server)
    wal_faults.ForgetServer();
  if (after.wal) wal.SetInterval(after.wal->interval);
  report.SetInterval(kReportInterval);
}

void Sources::Expect(const BackupOptions& options, const Now& now) {
  for (auto& place : places) place.Expect(now);
  if (options.pgbackrest) pgbackrest.Expect(now);
  if (options.wal) wal.Expect(now);
}

void Sources::Observe(const PlaceLook& look, const BackupOptions& options, const Now& end) {
  for (std::size_t i = 0; i < places.size(); ++i) {
    if (options.places[i].name != look.place) continue;
    // A folder or bucket that does not exist holds nothing. Typically the disk is not mounted.
    auto listing = absl::IsNotFound(look.status) ? std::make_shared<const Listing>() : look.listing;
    if (i == 0 && listing) listing = WithTrueStarts(listing, options.schedule);
    // A backup that cannot be listed is an unreadable file in the primary place. Copies have no states of their own.
    absl::Status status = look.status;
    if (i > 0 && listing)
      for (const BackupFile& file : listing->files)
        if (file.data) status.Update(file.data->status);
    places[i].Observe(status, listing, end);
  }
}

// pgBackRest lists no backups for a repository that it cannot read. So the last complete list stays until it expires.
void Sources::Observe(const PgbackrestLook& look, const Now& end) {
  const auto current = pgbackrest.Current(end);
  const bool is_partial = look.info && !look.info->IsComplete();
  const bool is_useless = is_partial && (look.info->backups.empty() || (current && current->IsComplete()));
  pgbackrest.Observe(look.status, is_useless ? nullptr : look.info, end);
  if (!look.info || is_useless) return;
  for (const PgbackrestBackup& backup : look.info->backups)
    if (!backup.damaged && backup.data.state == FileState::kValid) pgbackrest_success_at = backup.stop;
}

void Sources::Observe(const WalLook& look, const Now& end) {
  const auto archive = look.archive ? wal_faults.Observe(look.archive, end.unix_seconds) : nullptr;
  wal.Observe(look.status, absl::IsNotFound(look.status) ? std::make_shared<const WalArchive>() : archive, end);
  wal_server = look.server_status;
}

void Sources::Observe(const ReportLook& look, const BackupOptions& options, const Now& end) {
  // Reports are optional, so their folder may be missing unless the backup depends on them or has had one.
  const bool is_needed = (options.HasOnlyReports() && !options.wal) || report.Last();
  const bool ok = look.status.ok() || (absl::IsNotFound(look.status) && !is_needed);
  // The eye's first result precedes its first poll.
  const bool has_no_report = ok && !report.Last() && report.Health(end);
  if (has_no_report) finished_report.reset();
  report.Observe(ok ? absl::OkStatus() : look.status, ok ? report.Last() : nullptr, end);
}

void Sources::Observe(const RunReport& run, const Now& end) {
  if (!report.Last()) finished_report.reset();
  report.Observe(absl::OkStatus(), std::make_shared<const RunReport>(run), end);
  if (!run.running()) finished_report = run;
  if (failing_since <= run.last_success || (!run.running() && !run.failed())) failing_since.reset();
  // The files of the last success may be dated by another clock.
  if (run.failed() && !failing_since)
    failing_since = run.last_success > 0 ? std::min(run.started, run.last_success + kSameRunSeconds) : run.started;
  if (finished_report) return;
  const bool is_still_the_last = saved_failure && saved_failure->ended() > run.last_success;
  finished_report = is_still_the_last ? saved_failure : FailureBefore(run);
}

const RunReport* Sources::Run(const Now& now) const {
  const RunReport* run = report.Last().get();
  return run != nullptr && run->running() && !report.Current(now) ? nullptr : run;
}
