#include "exporters/backup-status/causes.h"

namespace cause {

const Cause kRunFailed{"run_failed", "the last run failed", "", "BackupFailed", FaultLevel::kDanger};
const Cause kTooSmall{"too_small", "the last backup is too small", "", "BackupFailed", FaultLevel::kDanger};
const Cause kShrunk{"shrunk", "the last backup has shrunk", "", "BackupDataMayBeLost", FaultLevel::kDefect};
const Cause kNotDumped{"not_dumped", "a database is no longer dumped", "", "BackupDataMayBeLost", FaultLevel::kDefect};
const Cause kNoData{"no_data", "no dump has any data", "", "BackupNeedsAttention", FaultLevel::kDefect};
const Cause kAcceptanceAhead{
    "acceptance_ahead", "accept_sizes_until lies in the future, so it accepts nothing",
    "Remove that key, or SENTINEL_ACCEPT_SIZES_UNTIL. If a backup shrinks, the status page prints the time.",
    "BackupNeedsAttention", FaultLevel::kDefect};
const Cause kDamagedFile{"damaged_file", "a file beside the dump is cut off or corrupt", "", "BackupNeedsAttention",
                         FaultLevel::kDefect};
const Cause kNoValidBackup{"no_valid_backup", "no place has a valid backup", "", "BackupNoneLeft", FaultLevel::kDanger};
const Cause kRunOverdue{"run_overdue", "a backup of current data is overdue", "", "BackupMissed", FaultLevel::kDanger};
const Cause kFirstRunOverdue{"first_run_overdue", "the first backup is overdue", "", "BackupNeverSucceeded",
                             FaultLevel::kDanger};
const Cause kWalGap{"wal_gap", "a recovery would not reach the newest WAL", "", "BackupWalGap", FaultLevel::kDanger};
const Cause kWalOld{"wal_old", "the newest archived WAL is too old", "", "BackupWalOld", FaultLevel::kDanger};
const Cause kSourceUnreadable{"source_unreadable", "a source is missing or cannot be read", "", "BackupPlaceUnreadable",
                              FaultLevel::kDefect};
const Cause kBackupUnreadable{"backup_unreadable", "the newest backup cannot be read", "", "BackupUnreadable",
                              FaultLevel::kDefect};
const Cause kBackupUnchecked{"backup_unchecked", "no backup has been verified for a day", "", "BackupUnchecked",
                             FaultLevel::kDefect};
const Cause kFirstPlaceEmpty{"first_place_empty", "the first place has no backup, so at most copies are left", "",
                             "BackupNeedsAttention", FaultLevel::kDefect};
const Cause kCopiesLate{"copies_late", "copies are missing or differ", "", "BackupCopiesLate", FaultLevel::kDefect};
const Cause kShortRetention{"short_retention", "the backups do not reach back far enough", "", "BackupRetention",
                            FaultLevel::kDefect};
const Cause kNoSpace{"no_space", "the next backup will not fit", "", "BackupDiskRoom", FaultLevel::kDefect};
const Cause kOlderBackupBroken{"older_backup_broken", "an older backup of pgBackRest would not restore",
                               "Find what damaged it, and make a full backup. Do not expire it before that, because "
                               "the backups that build on it would be removed too.",
                               "BackupNeedsAttention", FaultLevel::kDefect};
const Cause kNothingToCheck{"nothing_to_check", "no run has reported, and neither a place nor a schedule is configured",
                            "Run the backup through sentinel-backup-run, and configure its schedule.",
                            "BackupNeedsAttention", FaultLevel::kDefect};
const Cause kDrillFailed{"drill_failed", "the last drill failed", "", "BackupDrillFailed", FaultLevel::kDefect};
const Cause kDrillOverdue{"drill_overdue", "no recent drill is known to have succeeded", "", "BackupDrillOverdue",
                          FaultLevel::kDefect};
const Cause kDrillObjective{"drill_objective", "the last drill exceeded its RTO or RPO", "", "BackupDrillObjective",
                            FaultLevel::kDefect};
const Cause kDrillUnmeasured{"drill_unmeasured", "the last drill did not measure its RTO or RPO",
                             "Let the drill report that figure, or remove the objective.", "BackupNeedsAttention",
                             FaultLevel::kDefect};

}  // namespace cause
