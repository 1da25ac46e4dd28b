#include "exporters/backup-status/page/page.h"

#include "common/metric_table.h"

namespace {

const Metric kNewestState("backup_newest_file_state", Type::kStateSet,
                          "State of the newest file, or of a broken or unreadable file of the same run: valid, "
                          "unchecked, writing, empty, incomplete (part of the backup is missing), truncated, "
                          "corrupt, wrong_format, trailing_garbage, checksum_mismatch, too_small, unreadable, "
                          "not_checkable (encrypted, in another format, or an archive without a dump).",
                          "backup", "state");
const Metric kRecovery("backup_recovery_point_timestamp_seconds", Type::kGauge,
                       "The time to which the data can be restored: from a backup alone, from a copy on another site, "
                       "or from a base backup and WAL. A dump does not move the last.",
                       "backup", "from");

std::optional<bool> LastRunSucceeded(const BackupSnapshot& backup) {
  const std::optional<LastRun>& run = backup.last_run;
  return run && run->outcome != LastRun::kUnverified ? std::optional(!run->failed()) : std::nullopt;
}

std::optional<bool> HasValidBackup(const BackupSnapshot& backup) {
  const Tri restorable = backup.recovery.has_valid_backup;
  return restorable.IsUnknown() ? std::nullopt : std::optional(restorable.IsYes());
}

const MetricTable<BackupSnapshot, 1> kOfSnapshot(
    {"backup"},
    {
        {"backup_restorable", Type::kGauge, "Whether a valid backup exists in any place. Absent if unknown.",
         HasValidBackup},
        {"backup_last_run_success", Type::kGauge,
         "Whether the last run made a valid backup. Absent if its files cannot be verified.", LastRunSucceeded},
        {"backup_last_run_timestamp_seconds", Type::kGauge, "When the last run ended.",
         [](auto& backup) { return backup.last_run ? backup.last_run->end : backup.last_file_at; }},
        {"backup_newest_file_bytes", Type::kGauge, "Size of the newest file, or of all files of a physical backup.",
         &BackupSnapshot::newest_bytes},
        {"backup_last_success_timestamp_seconds", Type::kGauge,
         "When the newest successful run completed its backup, even if that has since been deleted.",
         &BackupSnapshot::last_success_at},
        {"backup_run_active", Type::kGauge, "Whether a run is in progress, according to its report.",
         &BackupSnapshot::running},
        {"backup_oldest_valid_timestamp_seconds", Type::kGauge,
         "When the oldest valid backup that still exists was started.", &BackupSnapshot::oldest_valid_at},
        {"backup_retention_objective_seconds", Type::kGauge, "Objective: how far back the backups must reach.",
         [](auto& backup) { return Seconds(backup.options.retention); }},
        {"backup_retained_seconds", Type::kGauge,
         "How far back the backups reach, plus one interval. Includes files that cannot be verified. Absent without "
         "`retention`, and for backups that have only just begun.",
         &BackupSnapshot::retained_seconds},
        {"backup_next_file_bytes", Type::kGauge,
         "The space that the next run may need: for each of its files, a tenth more than the largest of the last "
         "three. For pgBackRest, a tenth more than its last full backup.",
         &BackupSnapshot::next_run_bytes},
    });

const MetricTable<RunReport, 1> kOfFinishedRun(
    {"backup"},
    {
        {"backup_last_run_duration_seconds", Type::kGauge, "How long the last run took, according to its report.",
         [](auto& report) { return report.finished - report.started; }},
        {"backup_last_run_exit_code", Type::kGauge, "The exit status of the last run, according to its report.",
         &RunReport::exit_code},
    });

const MetricTable<Punctuality, 1> kOfPunctuality(
    {"backup"},
    {
        {"backup_deadline_timestamp_seconds", Type::kGauge,
         "When the next backup, or the first missing one, must be complete.", &Punctuality::deadline},
        {"backup_runs_expected", Type::kGauge, "Runs that were due within the retention.", &Punctuality::expected},
        {"backup_runs_missed", Type::kGauge, "Runs that were due and left no usable backup.", &Punctuality::missed},
        {"backup_runs_late", Type::kGauge, "Runs whose backup was complete only after the grace period.",
         &Punctuality::late},
    });

}  // namespace

void AddBackupMetrics(const BackupSnapshot& backup, Samples& out) {
  const std::string& name = backup.options.name;
  kOfSnapshot.Add(out, {name}, backup);
  if (auto& report = backup.finished_report; report && !report->died) kOfFinishedRun.Add(out, {name}, *report);
  if (backup.punctuality) kOfPunctuality.Add(out, {name}, *backup.punctuality);
  if (backup.newest_state) out.AddState(kNewestState, {name, ""}, kFileStates, FileStateName(*backup.newest_state));
  for (auto& [from, point] :
       {std::pair("backup", backup.recovery.point), std::pair("other_site", backup.offsite_recovery_point),
        std::pair("wal", backup.wal_recovery_point)})
    if (point) out.Add(kRecovery, {name, from}, *point);
}
