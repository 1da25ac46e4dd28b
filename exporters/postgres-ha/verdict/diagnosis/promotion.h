#pragma once
#include <functional>
#include <vector>

#include "common/forecast/without.h"
#include "exporters/postgres-ha/verdict/diagnosis/snapshot.h"

// Questions about the next leader that the diagnosis, the status page and the forecasts share.

// Whether the member would be promoted automatically if the leader failed now.
Tri WouldBePromoted(const MemberSnapshot& member);

// How long the site's failover manager needs to notice a failure and react.
double FailoverSeconds(const SiteSnapshot& site);

// Whether an outage has lasted longer than an automatic failover takes.
bool IsPromotionOverdue(const ClusterSnapshot& cluster);

// The standby that an operator should promote, among those that `available` accepts, or null. It is the one that lacks
// the least WAL, except that the leader of a standby cluster comes before its replicas.
const MemberSnapshot* BestForManualPromotion(const ClusterSnapshot& cluster,
                                             const std::function<bool(const MemberSnapshot&)>& available);

// The best standby outside the leader's Patroni cluster, or null.
const MemberSnapshot* BestOnOtherSite(const ClusterSnapshot& cluster);

// The most writes that a failover to the standby would lose, in seconds. Absent if that is unknown. In an automatic
// failover, `candidates` are all among which the manager chooses.
std::optional<double> MostLossSeconds(const ClusterSnapshot& cluster, const MemberSnapshot& standby,
                                      std::vector<const MemberSnapshot*> candidates = {});

// Whether the standby lacks WAL and has received none for some seconds.
bool HasStoppedReceiving(const MemberSnapshot& standby);

// How long the leader keeps its connection to a standby that has lost power.
double SenderTimeoutSeconds(const ClusterSnapshot& cluster);

struct CommitOutlook {
  Tri continues;  // Commits find as many synchronous standbys as they wait for, at once or after a stall.
  // How long they first wait for a failed standby to be replaced, or for one to connect to a new leader.
  double stall_seconds = 0;
};

// What happens to commits on `leader`, which may be a standby that is promoted, without the members in `failed`.
CommitOutlook OutlookForCommits(const ClusterSnapshot& cluster, const MemberSnapshot& leader,
                                const FailedSet& failed = {});

// Returns a standby that the commits on `leader` may come to wait for without the members in `failed`, and that would
// not confirm them promptly. Returns null if there is none.
const MemberSnapshot* SlowReplacement(const ClusterSnapshot& cluster, const MemberSnapshot& leader,
                                      const FailedSet& failed);

// With quorum commit, Patroni promotes a standby only if it can reach enough others to be sure that it has every
// confirmed commit. Returns false if too few remain for that without the members in `failed`.
bool HasPromotionQuorum(const ClusterSnapshot& cluster, const FailedSet& failed = {});
