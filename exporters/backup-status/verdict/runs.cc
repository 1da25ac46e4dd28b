#include "exporters/backup-status/verdict/steps.h"

#include <algorithm>
#include <limits>

namespace {

// The result of the newest backup that has been checked.
std::optional<LastRun> PgbackrestResult(const PgbackrestInfo& info) {
  for (auto backup = info.backups.rbegin(); backup != info.backups.rend(); ++backup) {
    const FileState state = backup->data.state;
    if (backup->damaged) return LastRun{LastRun::kDamagedPages, backup->stop};
    if (IsPending(state)) continue;
    const auto outcome = IsBroken(state)    ? LastRun::kBrokenFile
                         : IsUnknown(state) ? LastRun::kUnverified
                                            : LastRun::kSucceeded;
    return LastRun{outcome, backup->stop, RecordOf(*backup)};
  }
  return std::nullopt;
}

// The exporter does not know which type of backup comes next.
std::optional<double> NextFullBackupBytes(const PgbackrestInfo& info) {
  for (auto backup = info.backups.rbegin(); backup != info.backups.rend(); ++backup)
    if (backup->type == "full" && backup->IsPresumedGood() && backup->repo_bytes > 0) return 1.1 * backup->repo_bytes;
  return std::nullopt;
}

// Beside files, pgBackRest's newest backup counts only if it has a problem.
void AddPgbackrestBackups(const Sources& sources, double failing_since, BackupSnapshot& snapshot) {
  if (sources.pgbackrest_success_at < failing_since)
    snapshot.last_success_at = std::max(snapshot.last_success_at, sources.pgbackrest_success_at);
  if (const auto info = sources.pgbackrest.Last(); info && snapshot.options.places.empty()) {
    for (auto& backup : info->backups) {
      if (backup.damaged || backup.data.state != FileState::kValid) continue;
      snapshot.last_valid = RecordOf(backup);
      if (backup.stop < failing_since)
        snapshot.last_success_at = std::max(snapshot.last_success_at, std::optional(backup.stop));
      if (snapshot.pgbackrest && !snapshot.oldest_valid_at) snapshot.oldest_valid_at = backup.start;
    }
  }
  if (!snapshot.pgbackrest || snapshot.pgbackrest->backups.empty()) return;
  const PgbackrestBackup& newest = snapshot.pgbackrest->backups.back();
  if (snapshot.options.places.empty()) {
    snapshot.next_run_bytes = NextFullBackupBytes(*snapshot.pgbackrest);
    snapshot.repository_space = snapshot.pgbackrest->space;
  }
  if (newest.shrink) snapshot.shrunk.emplace_back(RecordOf(newest)).database = snapshot.options.pgbackrest->stanza;
  const bool has_problem = IsBroken(newest.data.state) || newest.data.state == FileState::kUnreadable;
  if (!snapshot.options.places.empty() && !(has_problem && snapshot.newest_state == FileState::kValid)) return;
  snapshot.newest_state = newest.damaged ? FileState::kCorrupt : newest.data.state;
  snapshot.newest_bytes = newest.stored_bytes;
  if (snapshot.newest_state == FileState::kUnreadable) snapshot.unreadable = RecordOf(newest);
}

// pgBackRest exits at once if another job holds its lock. That job's result counts, and the deadline catches a hang.
bool HasYieldedToOtherJob(const RunReport& report, const Sources& sources, const Now& now) {
  constexpr int kLockIsHeld = 50;
  const auto info = sources.pgbackrest.Current(now);
  return report.exit_code == kLockIsHeld && info && (info->running || sources.pgbackrest.read_at() < report.ended());
}

// A report of success proves nothing if there are files to check. A report of failure always counts.
std::optional<LastRun> LatestResult(std::optional<LastRun> last, const Sources& sources, const Now& now) {
  bool expired = !sources.places.empty() && sources.places.front().IsUnavailable(now);
  auto consider = [&](const LastRun& run, bool run_expired) {
    // A report has whole seconds, so a file of its own run may seem to be later.
    const bool is_rounded = run.outcome == LastRun::kReportedFailure && last && !last->failed();
    if (last && last->end >= run.end + (is_rounded ? 1 : 0)) return;
    last = run;
    expired = run_expired;
  };
  if (const auto info = sources.pgbackrest.Last())
    if (const auto result = PgbackrestResult(*info)) consider(*result, sources.pgbackrest.IsUnavailable(now));
  if (auto& report = sources.finished_report;
      report && report->failed() && !HasYieldedToOtherJob(*report, sources, now)) {
    consider({LastRun::kReportedFailure, report->ended()}, false);
    // A broken file is the symptom, and must not hide the job's failure. The end of a killed job is unknown.
    last->has_failed_job = last->failed() && (report->died || last->end <= report->finished + kSameRunSeconds);
  }
  // A later run may have failed unseen, so a success expires with its source. A failure stands until it is superseded.
  return last && expired && !last->failed() ? std::nullopt : last;
}

// A problem with any file of the last run takes precedence over the newest file, also while the next run writes that.
FileRecord WorstFile(const Item& newest, const std::optional<LastRun>& run) {
  return run && (run->failed() || run->file.state == FileState::kUnreadable) ? run->file : newest.Record();
}

std::optional<OldData> OldDataOf(const Item& item) {
  // The last checkpoint of a busy primary is up to twice its checkpoint_timeout old, which is rarely above an hour.
  constexpr double kUsualCheckpointAgeSeconds = 2 * 3600;
  const bool is_unusual = item.is_dated_by_standby && item.file->start - item.data_at > kUsualCheckpointAgeSeconds;
  if (!item.has_old_data && !item.may_have_old_data && !is_unusual) return std::nullopt;
  const OldData::Judgement judgement = item.has_old_data        ? OldData::kTooOld
                                       : item.may_have_old_data ? OldData::kUndecided
                                                                : OldData::kAcceptable;
  return OldData{item.file->name, item.data_at, item.is_dated_by_standby, judgement};
}

// For the schedule, a file that cannot be verified, or has not been verified yet, gets the benefit of the doubt.
std::vector<GoodRun> CompletedRuns(const std::vector<Item>& items, const Sources& sources, double watched_since,
                                   bool is_running) {
  std::vector<GoodRun> runs;
  std::vector<GoodRun> deleted;
  bool has_had_data = false;
  for (const Item& item : items) {
    // The runs before the first lasting data lacked nothing. They may have had a database that is now retired.
    has_had_data |= !item.has_lasting_data.IsNo();
    if (has_had_data && item.has_lasting_data.IsNo()) continue;
    // A file that predates the first poll and has not settled may have been copied into the place a moment ago.
    const bool was_copied = !is_running && item.state == FileState::kWriting && item.file->modified < watched_since;
    const GoodRun run =
        item.has_old_data ? GoodRun{item.data_at, item.data_at} : GoodRun{item.file->start, item.file->modified};
    const bool may_set_deadline = (item.listed || item.places.any()) && has_had_data;
    if (item.IsPresumedGood() || item.state == FileState::kUnchecked || was_copied)
      (may_set_deadline ? runs : deleted).push_back(run);
  }
  if (const auto info = sources.pgbackrest.Last())
    for (auto& backup : info->backups)
      if (backup.IsPresumedGood()) runs.push_back({backup.start, backup.stop});
  // A run whose files were cleaned up did take place, but a deleted file must not postpone the deadline.
  auto earlier = [](const GoodRun& a, const GoodRun& b) { return a.start < b.start; };
  if (!runs.empty()) {
    const GoodRun newest = *std::max_element(runs.begin(), runs.end(), earlier);
    std::erase_if(deleted, [&](auto& run) { return !earlier(run, newest); });
  }
  runs.insert(runs.end(), deleted.begin(), deleted.end());
  std::sort(runs.begin(), runs.end(), earlier);
  return runs;
}

// Backups go to the first repository by default. The others may get them more rarely.
bool ShowsMainRepository(const PgbackrestInfo* info) {
  return info != nullptr && (info->is_readable.empty() || info->is_readable.begin()->second);
}

// A weekly full backup takes far longer than the incremental one before it.
double SlowestRunExcessSeconds(const std::vector<GoodRun>& runs) {
  double excess = 0;
  for (const GoodRun& run : runs) excess = std::max(excess, run.seconds() - runs.back().seconds());
  return excess;
}

Punctuality PunctualityOf(const std::vector<Item>& items, const Sources& sources, const BackupSnapshot& snapshot,
                          double watched_since, double now) {
  const BackupOptions& options = snapshot.options;
  const std::vector<GoodRun> runs = CompletedRuns(items, sources, watched_since, snapshot.running == true);
  double first = watched_since;
  if (!items.empty()) first = std::min(first, items.front().file->start);
  if (!runs.empty()) first = std::min(first, runs.front().start);
  if (const auto report = sources.report.Last(); report && runs.empty()) first = std::min(first, report->started - 1);
  const double from = std::max(first, now - Seconds(options.retention));
  // Before the first poll, a gap may be the work of a clean-up job. That would have kept the newest backup, though.
  const double certain_from = runs.empty() ? watched_since : std::min(watched_since, runs.back().start);
  Punctuality punctuality = JudgePunctuality(options.schedule, runs, from, now, certain_from);
  if (runs.empty()) {
    punctuality.due = NextRunAfter(options.schedule, std::nullopt, first);
    punctuality.deadline = DeadlineAfter(options.schedule, std::nullopt, first);
  }
  const double latest = punctuality.deadline + MaxOverrunSeconds(options.schedule, punctuality.deadline);
  const bool is_writing = !items.empty() && items.back().state == FileState::kWriting;
  if (is_writing || snapshot.running == true || (snapshot.pgbackrest && snapshot.pgbackrest->running))
    punctuality.deadline = std::min(latest, punctuality.deadline + kRunTimeMargin * SlowestRunExcessSeconds(runs));
  // A file that still grows shows progress. That it is complete shows only once it has settled.
  if (is_writing && items.back().file->modified <= latest)
    punctuality.deadline = std::max(punctuality.deadline, items.back().file->modified + Seconds(options.files.settle));
  return punctuality;
}

}  // namespace

FileRecord RecordOf(const PgbackrestBackup& backup) {
  const auto bytes = backup.shrink ? static_cast<std::int64_t>(backup.database_bytes) : backup.stored_bytes.value_or(0);
  const BackupFile file{backup.label, bytes, backup.stop, backup.start, ""};
  return {file, backup.data.state, backup.data.note, backup.data.kind, backup.shrink};
}

void EvaluateRuns(const std::vector<Item>& items, const NewestRun& run, const Sources& sources,
                  std::optional<double> watched_since, const Now& now, BackupSnapshot& snapshot) {
  const Item* newest_listed = nullptr;
  bool older_may_be_valid = sources.primary() != nullptr && sources.primary()->omitted > 0;
  for (const Item& item : items) {
    if (item.state != FileState::kWriting)
      snapshot.last_file_at = std::max(snapshot.last_file_at, std::optional(item.file->modified));
    if (!item.places[0]) continue;
    newest_listed = &item;
    const bool is_oldest_valid = item.state == FileState::kValid && !snapshot.oldest_valid_at;
    if (is_oldest_valid && !older_may_be_valid) snapshot.oldest_valid_at = item.file->start;
    older_may_be_valid |= item.is_not_downloaded;
  }

  const bool has_unlisted = sources.primary() != nullptr && !sources.primary()->unlisted.ok();
  // A database may be in the folder that cannot be listed.
  if (!has_unlisted) snapshot.missing = run.missing();
  snapshot.abandoned = run.abandoned();
  const std::optional<LastRun> by_files = run.Result();
  snapshot.last_run = LatestResult(by_files, sources, now);
  const bool is_failing = snapshot.last_run && snapshot.last_run->failed() && !snapshot.options.HasOnlyReports();
  const double failing_since =
      is_failing && sources.failing_since ? *sources.failing_since : std::numeric_limits<double>::infinity();
  if (const Item* success = run.LastSuccess(snapshot.options.schedule, failing_since)) {
    snapshot.last_valid = success->Record();
    snapshot.last_success_at = success->has_old_data ? success->data_at : success->file->modified;
  }
  snapshot.too_small = run.TooSmallFiles();
  snapshot.not_renewed = run.not_renewed();
  snapshot.retired_but_current = run.retired_but_current();
  for (const Item* item : run.files()) {
    const FileRecord record = item->Record();
    if (record.shrink) snapshot.shrunk.push_back(record);
    if (item->has_lasting_data.IsUnknown() && item->listed && !has_unlisted) snapshot.without_data.push_back(record);
    if (!record.damage.empty()) snapshot.damaged = record;
  }
  if (newest_listed != nullptr) {
    const FileRecord worst = WorstFile(*newest_listed, by_files);
    snapshot.newest_state = worst.state;
    if (worst.state == FileState::kUnreadable) snapshot.unreadable = worst;
    snapshot.next_run_bytes = run.NextRunBytes();
    snapshot.download_bytes_per_run = DownloadBytesPerRun(items, snapshot.options);
    if (newest_listed->file->has_known_size()) snapshot.newest_bytes = newest_listed->file->bytes;
    snapshot.old_data = OldDataOf(*newest_listed);
  }
  AddPgbackrestBackups(sources, failing_since, snapshot);
  if (const RunReport* report = sources.Run(now)) snapshot.running = report->running();
  snapshot.finished_report = sources.finished_report;

  // While the backups cannot be listed, none is known to be missing.
  const BackupOptions& options = snapshot.options;
  const bool is_visible = !options.places.empty()
                              ? snapshot.places[0].listing != nullptr && !has_unlisted
                              : !options.pgbackrest || ShowsMainRepository(snapshot.pgbackrest.get());
  if (!options.schedule.given() || !watched_since || !is_visible) return;
  const Punctuality due = PunctualityOf(items, sources, snapshot, *watched_since, now.unix_seconds);
  const bool is_unseen = sources.places.empty() ? sources.pgbackrest.HasPassedUnseen(due.deadline, now)
                                                : sources.places[0].HasPassedUnseen(due.deadline, now);
  if (!is_unseen) snapshot.punctuality = due;
}
