// Lists what the exporter cannot see, where no failed poll of a member shows that.
#include "exporters/postgres-ha/verdict/diagnosis/diagnosis.h"
#include "exporters/postgres-ha/verdict/diagnosis/tickets.h"

namespace {

// Most of the functions that a server may reject have nothing to do with the lag.
bool HidesItsProgress(const MemberSnapshot* m) {
  if (m == nullptr || !m->responds || m->sql->rejected_functions.empty()) return false;
  return !m->sql->position || !m->sql->timeline || (m->sql->in_recovery && m->sql->hides_receiver);
}

}  // namespace

Causes OfBlindSpots(const ClusterSnapshot& cluster) {
  Causes causes;
  for (const BlindLook& look : cluster.blind_looks)
    causes.push_back(
        {look.lookup_failed ? &cause::kTargetUnresolved : &cause::kTargetRejects, look.target, look.error});
  Append(causes, OfSilentSeeds(cluster));
  if (cluster.state.up != true && !cluster.FollowsLeaderElsewhere()) return causes;  // A note explains no blindness.
  for (auto& m : cluster.members)
    if (m.responds && !m.sql->rejected_functions.empty())
      causes.push_back({&cause::kWalHidden, m.label, m.sql->rejected_functions});
  for (auto& m : cluster.members) {
    const bool lacks_lag = m.RespondsAsStandby() && m.IsDistinct() && !m.lag.replay_seconds;
    if (lacks_lag && (HidesItsProgress(&m) || HidesItsProgress(cluster.leader())))
      causes.push_back({&cause::kLagHidden, m.label});
  }
  return causes;
}
