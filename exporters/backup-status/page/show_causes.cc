// The causes of backups and drills as metrics, and the conditions of the tickets that fire on them.
#include <algorithm>

#include "common/system/internal_error.h"
#include "common/verdict/condition.h"
#include "common/verdict/present_causes.h"
#include "exporters/backup-status/page/page.h"

namespace {

const Metric kCondition("backup_condition", Type::kGauge,
                        "The value of a ticket whose condition holds, or -1 if the exporter finds the subject healthy.",
                        "condition", "backup", "drill", "place", "target_site");

// A fault does not end in the history because its source has become unreadable, or a worse one takes its place.
void NoteUnobservedCauses(const BackupSnapshot& backup, const Now& now, Samples& out) {
  const bool has_worse_fault =
      (backup.last_run && backup.last_run->failed()) || backup.recovery.has_valid_backup.IsNo();
  const bool judges_schedule = backup.punctuality && !(has_worse_fault && IsPastDeadline(backup, now));
  for (const auto& [cause, is_observed] : {std::pair(&cause::kRunFailed, backup.last_run.has_value()),
                                           {&cause::kNoValidBackup, !backup.recovery.has_valid_backup.IsUnknown()},
                                           {&cause::kRunOverdue, judges_schedule},
                                           {&cause::kFirstRunOverdue, judges_schedule},
                                           {&cause::kWalGap, backup.wal.has_value()},
                                           {&cause::kWalOld, backup.wal.has_value()}})
    if (!is_observed)
      NoteUnobserved({.service = "backup", .scope = backup.options.name, .alert = std::string(cause->alert)}, out);
}

}  // namespace

void AddCauses(const BackupSnapshot& backup, const Now& now, Samples& out) {
  const std::string& name = backup.options.name;
  std::vector<Found> causes;
  std::vector<Found> conditions;
  for (const BackupFault& fault : FaultsOf(backup, now)) {
    conditions.push_back({.cause = fault.cause, .wording = WordingOf(backup, fault), .condition = fault.condition});
    // Several places may have the same cause.
    if (std::ranges::count(causes, fault.cause, &Found::cause) == 0) causes.push_back(LastOf(conditions));
  }
  // The ticket waits for the day that its cause has waited before it appears.
  if (AwaitsCheckUnusuallyLong(backup, now))
    conditions.push_back({.cause = &cause::kBackupUnchecked, .condition = TicketCondition()});
  ShowCauses("backup", name, causes, out);
  ShowCauses("backup", name, EmptiedDatabasesOf(backup), out);
  ShowConditions(kCondition, {{"backup", name}}, conditions, {}, out);
  NoteUnobservedCauses(backup, now, out);
}

void AddCauses(const DrillSnapshot& drill, const Now& now, Samples& out) {
  std::vector<Found> causes;
  for (const DrillFault& fault : FaultsOf(drill, now))
    causes.push_back({.cause = fault.cause,
                      .wording = fault.cause == &cause::kDrillFailed ? FailureInWords(drill.report.value()) : "",
                      .condition = fault.condition});
  ShowCauses("backup", drill.options.name, causes, out);
  ShowConditions(kCondition, {{"drill", drill.options.name}}, causes, {}, out);
}
