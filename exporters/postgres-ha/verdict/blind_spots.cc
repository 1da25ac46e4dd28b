// Lists what the exporter cannot see, where no failed poll of a member shows that.
#include "exporters/postgres-ha/verdict/diagnosis.h"
#include "exporters/postgres-ha/verdict/tickets.h"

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
  return causes;
}
