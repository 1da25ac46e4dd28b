// Lists what the exporter cannot see, where no failed poll of a member shows that.
#include <algorithm>

#include "exporters/postgres-ha/verdict/diagnosis.h"

Causes OfBlindSpots(const ClusterSnapshot& cluster) {
  Causes causes;
  for (const BlindLook& look : cluster.blind_looks)
    causes.push_back(
        {look.lookup_failed ? &cause::kTargetUnresolved : &cause::kTargetRejects, look.target, look.error});
  for (auto& site : cluster.sites) {
    const bool is_reachable =
        std::ranges::any_of(cluster.members, [&](auto& m) { return m.id.site == site.name && m.responds; });
    if (site.awaits_list && site.reported.responds.IsNo() && is_reachable)
      causes.push_back({&cause::kTargetSilent, "Patroni of site " + site.name});
  }
  if (cluster.state.up != true && !cluster.FollowsLeaderElsewhere()) return causes;  // A note explains no blindness.
  for (auto& m : cluster.members)
    if (m.responds && !m.sql->rejected_functions.empty())
      causes.push_back({&cause::kWalHidden, m.label, m.sql->rejected_functions});
  return causes;
}
