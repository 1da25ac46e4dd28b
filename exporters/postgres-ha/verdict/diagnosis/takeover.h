#pragma once
#include "exporters/postgres-ha/verdict/diagnosis/snapshot.h"

// The evidence on which it depends whether an operator may promote a member, or start a part of a site. Both can create
// a second leader, so the absence of a sign is never enough.

// Whether polls of the site have failed, and no member, Patroni or etcd of it responds. A refused connection is no
// response. The exporter cannot tell whether the site or the link to it is down.
bool IsSilent(const ClusterSnapshot& cluster, const SiteSnapshot& site);

// A member that has the leader's role according to Patroni or its store, on any site, or null. A member other than the
// last leader comes first.
const MemberSnapshot* LockHolder(const ClusterSnapshot& cluster);

// The member that has won the election or that an operator promotes, and that is not yet known to accept writes, or
// null.
const MemberSnapshot* MemberBeingPromoted(const ClusterSnapshot& cluster);

// Whether each member that could become the leader by itself is now seen to be down or ineligible. A failover passes
// through this state, so see ClusterSnapshot::needs_operator for whether it has lasted.
bool IsFailoverRuledOut(const ClusterSnapshot& cluster);

// Whether every site outside the leader's Patroni cluster is seen to have no leader of its own.
bool OtherSitesAreStandbys(const ClusterSnapshot& cluster);

// Whether the site is outside the leader's Patroni cluster, and is not known to be set up as a standby.
bool MayLeadOnceStarted(const ClusterSnapshot& cluster, const SiteSnapshot& site);

// Whether that is so, and there is a sign that the site has had the leader.
bool IsFormerLeadersSite(const ClusterSnapshot& cluster, const SiteSnapshot& site);
