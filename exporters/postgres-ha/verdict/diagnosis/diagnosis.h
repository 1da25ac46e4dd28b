#pragma once
#include <set>
#include <vector>

#include "exporters/postgres-ha/causes.h"
#include "exporters/postgres-ha/verdict/diagnosis/snapshot.h"

using Causes = std::vector<Diagnosis>;
inline void Append(Causes& causes, const Causes& more) { causes.insert(causes.end(), more.begin(), more.end()); }

// Returns why the data set is down, degraded or in an unknown state. The cause that explains the most comes first.
std::vector<Diagnosis> CausesOf(const ClusterSnapshot& cluster);

// Like ToFound(), for a label that the alerts repeat. If the server has refused a login or one of the exporter's own
// tests, the text includes a short and stable form of its words.
Found Quoting(const Diagnosis& found);

// A member that rejects only the exporter explains no outage, so the two kinds are listed separately.
enum class PollFailure { kAffectsClients, kRejectsExporter };
Causes OfFailedPolls(const ClusterSnapshot& cluster, PollFailure kind);

// Why the member's last poll failed, or null if it succeeded.
const Cause* CauseOfFailedPoll(const MemberSnapshot& member);

// Names it as a cause does: "database shop".
inline std::string ApplicationsDatabase(const ClusterSnapshot& cluster) {
  return "database " + cluster.leading_site().connection.database;
}

Causes OfUnmonitoredSites(const ClusterSnapshot& cluster);
Causes OfBlindSpots(const ClusterSnapshot& cluster);

// Lists what is wrong while writes work.
Causes OfDegradation(const ClusterSnapshot& cluster);
// The part of that list that also applies to a cluster whose leader is elsewhere.
Causes OfServers(const ClusterSnapshot& cluster);
// The part that concerns the standbys and the failover.
Causes OfRedundancy(const ClusterSnapshot& cluster);
Causes OfStoreOutage(const EtcdHealth& etcd);
// For a store whose return may let its Patroni elect a second leader.
Causes WithoutAdviceToStart(Causes of_store);
// Names the sites that must stay stopped after a takeover.
Causes OfFormerLeadersSites(const ClusterSnapshot& cluster);

// Names each of the standby's limits that is lower than the leader's.
Causes OfLowerLimits(const ClusterSnapshot& cluster, const MemberSnapshot& standby);
// The cause for a standby that reports a pause. `is_harmless` says that no client suffers from it.
const Cause& CauseOfPause(const ClusterSnapshot& cluster, const MemberSnapshot& standby, bool is_harmless);

Causes OfMissingData(const DataStatus& data);
// Names the databases whose loss might go unnoticed.
Causes OfUnwatchedData(const DataStatus& data);
// Adds what is missing of the data, which applies whether or not the cluster is up.
Causes WithMissingData(const ClusterSnapshot& cluster, Causes causes);
// Reports checksum failures, unless they are from before the exporter's first start.
Causes OfDamagedPages(const ClusterSnapshot& cluster, const MemberSnapshot& m, const ServerHealth& health);

// What a failover to the member would lose now.
ExpectedLoss LossIfPromoted(const ClusterSnapshot& cluster, const MemberSnapshot& member);

// The causes of the open outage, for the log. They are replaced only when they call for an action that the log has not
// yet named, so a long outage produces few lines.
class OutageExplanation {
 public:
  void Clear();
  void Update(std::vector<Diagnosis> causes, bool is_single_server);
  const std::vector<Diagnosis>& causes() const { return causes_; }
  int revision() const { return revision_; }

 private:
  std::vector<Diagnosis> causes_;
  std::set<const Cause*> advised_;
  int revision_ = 0;
};
