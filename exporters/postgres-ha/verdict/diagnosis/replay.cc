// Why a standby's replay stands still. PostgreSQL reports every such state as a pause, although resuming shuts the
// server down after a limit was too low, and promotes it at a recovery target.
#include "exporters/postgres-ha/verdict/diagnosis/diagnosis.h"

namespace {

// A leader writes its limits to the WAL when it starts, and may have lowered them again since. So only a standby that
// has replayed a commit from after that start is known to have no higher limit ahead of it.
bool HasSufficientLimits(const ClusterSnapshot& cluster, const MemberSnapshot& standby) {
  const MemberSnapshot* leader = cluster.leader();
  if (leader == nullptr || !leader->responds || standby.server.limits.empty()) return false;
  return standby.server.limits.size() == leader->server.limits.size() && LowerLimits(standby, *leader).empty() &&
         standby.sql->replayed_unix_seconds > leader->server.start_unix_seconds;
}

}  // namespace

Causes OfLowerLimits(const ClusterSnapshot& cluster, const MemberSnapshot& standby) {
  const MemberSnapshot* leader = cluster.leader();
  if (leader == nullptr || !standby.RespondsAsStandby() || !standby.IsDistinct()) return {};
  Causes causes;
  for (const std::size_t limit : LowerLimits(standby, *leader))
    causes.push_back({&cause::OfLowerLimit(limit), standby.label,
                      std::to_string(standby.server.limits.at(limit)) + " instead of " +
                          std::to_string(leader->server.limits.at(limit))});
  return causes;
}

const Cause& CauseOfPause(const ClusterSnapshot& cluster, const MemberSnapshot& standby, bool is_harmless) {
  const ServerHealth* health = standby.health.At(cluster.now.at);
  const bool may_resume = health != nullptr && !health->has_recovery_target && HasSufficientLimits(cluster, standby);
  if (may_resume) return is_harmless ? cause::kReplayPausedSafely : cause::kReplayPaused;
  return is_harmless ? cause::kReplayPausedSafelyUnverified : cause::kReplayPausedUnverified;
}
