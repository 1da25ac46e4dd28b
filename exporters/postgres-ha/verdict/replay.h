#pragma once
#include "exporters/postgres-ha/verdict/diagnosis.h"

// Why a standby's replay stands still. PostgreSQL reports every such state as a pause, although resuming shuts the
// server down after a limit was too low, and promotes it at a recovery target.

// Names each of the standby's limits that is lower than the leader's.
Causes OfLowerLimits(const ClusterSnapshot& cluster, const MemberSnapshot& standby);

// The cause for a standby that reports a pause. `is_harmless` says that no client suffers from it.
const Cause& CauseOfPause(const ClusterSnapshot& cluster, const MemberSnapshot& standby, bool is_harmless);
