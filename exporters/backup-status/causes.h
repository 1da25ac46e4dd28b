#pragma once
#include "common/verdict/cause.h"

// What can be wrong with a backup or a drill. verdict/faults.h finds the causes. The advice depends on the details, so
// page/ gives it.
namespace cause {

extern const Cause kRunFailed;
extern const Cause kTooSmall;
extern const Cause kShrunk;
extern const Cause kNotDumped;
extern const Cause kNoData;
extern const Cause kAcceptanceAhead;
extern const Cause kDamagedFile;
extern const Cause kNoValidBackup;
extern const Cause kRunOverdue;
extern const Cause kFirstRunOverdue;
extern const Cause kWalGap;
extern const Cause kWalOld;
extern const Cause kSourceUnreadable;
extern const Cause kBackupUnreadable;
extern const Cause kBackupUnchecked;
extern const Cause kFirstPlaceEmpty;
extern const Cause kCopiesLate;
extern const Cause kShortRetention;
extern const Cause kNoSpace;
extern const Cause kOlderBackupBroken;
extern const Cause kNothingToCheck;
extern const Cause kDrillFailed;
extern const Cause kDrillOverdue;
extern const Cause kDrillObjective;
extern const Cause kDrillUnmeasured;

}  // namespace cause
