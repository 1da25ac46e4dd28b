#pragma once
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "exporters/redis-sentinel/causes.h"
#include "exporters/redis-sentinel/verdict/diagnosis/snapshot.h"

// Finds in a snapshot what is wrong, and what would prevent a failover.

// Why the service is down, degraded or in an unknown state, worst first.
std::vector<Found> CausesOf(const SetSnapshot& set);
// Why the address that clients use is down or in an unknown state. Empty if it is up or not configured.
std::vector<Found> CausesOfRoute(const SetSnapshot& set);
// The faults that outlast their moment: outages of the master or the route that keep recurring, and lost data.
std::vector<Found> RecentFaultsOf(const SetSnapshot& set);
// Why the announced master accepts no writes. Null if it does, or if the cause is unknown.
const Cause* WhyDown(const WatchedNodes& nodes);
// The text of a cause, with the address of an unknown master in it. It fits into a label.
std::string TextOf(const WatchedNodes& nodes, const Found& found);
// The address of the master that a replica names, if that is no server of this set.
std::optional<std::string> UnknownMasterOf(const WatchedNodes& nodes, const std::string& name);

// The part of CausesOf() that names the measurements which fail at servers that respond.
std::vector<Found> UnwatchedOf(const SetSnapshot& set);
// The part of CausesOf() that concerns working servers and the Sentinels.
std::vector<Found> DegradationsOf(const SetSnapshot& set);
// Whether the node's chain of masters never ends.
bool IsInLoop(const WatchedNodes& nodes, std::string name);
// The replicas that are attached to the master, and that no Sentinel lists.
std::vector<std::string> UnlistedReplicas(const Info& master, const SentinelViews& views);
// The same without those that are hidden on purpose and never promoted.
std::vector<std::string> UnknownReplicas(const SetSnapshot& set);
// How many replicas the Sentinel counts, does not list, and may promote.
int HiddenCandidates(const SetSnapshot& set, const MasterView& view);
// For each setting, whether the responding Sentinels differ in it.
struct Mismatch {
  std::string_view key;
  bool differs;
};
std::vector<Mismatch> MismatchesOf(const SetSnapshot& set);

// Why a node refuses writes, or would refuse them as the master. Null if it would accept them. Often this is what cost
// the node that role, because Sentinel considers a master down that cannot write its append-only file. Sentinel does,
// however, promote a replica that holds more than its maxmemory.
const Cause* WhyUnfit(const Info& info);
// The replica that a Sentinel with this view would promote, if that replica is unfit.
std::optional<Found> UnfitSuccessor(const WatchedNodes& nodes, const MasterView& view);
// Whether a node that is not replicating has lost most of the keys that another one still has. Promoting it would erase
// the remaining copies.
bool IsEmptied(const WatchedNodes& nodes, const std::string& name);

// A lower bound of how far a replica is behind the announced master.
struct ReplicaLag {
  double bytes, seconds;
  // The upper bound of `seconds` for the writes that the polls have seen. Absent if the replica lacks the oldest of
  // them.
  std::optional<double> high_seconds = {};
};
// Absent if the lag is unknown.
std::optional<ReplicaLag> LagOf(const WatchedNode& replica, const WatchedNodes& nodes);

// Whether the replica needs or is loading a full copy of the data. Sentinel would promote it all the same.
bool IsCopying(const WatchedNodes& nodes, const std::string& name);

// Whether the exporter has never reached a replica that only the master reports, and reports as connected. A hosting
// provider's replicas are like that.
bool IsVouchedFor(const SetSnapshot& set, const std::string& name);
// Whether a replica has acknowledged data to the master since it stopped responding to the exporter, and still does.
bool KeepsAcknowledging(const WatchedNodes& nodes, const std::string& name);
// The Sentinels that announce a loopback address, while the others announce one that every host can use.
std::vector<std::string> LoopbackAnnouncers(const SetSnapshot& set);

// The nodes other than the announced master that hold this set's data and accept writes.
std::vector<std::string> OtherMasters(const WatchedNodes& nodes);
// Whether no Sentinel lists the address and no server of this set has it, like the former address of a container.
bool IsRetired(const SetSnapshot& set, const std::string& name);

// One name for each server of the set. Removed and foreign nodes, and the old addresses of moved ones, are left out.
std::vector<std::string> MemberNodes(const SetSnapshot& set);
// The last master according to the state file, while no node is known. It tells where an unreachable set stands.
std::optional<std::string> RememberedMaster(const SetSnapshot& set);

// The servers that are assumed to have failed, by address.
struct FailedServers {
  std::set<std::string> nodes, sentinels;
};

// Whether the remaining Sentinels could fail the master over.
QuorumState QuorumOf(const SetSnapshot& set, const FailedServers& failed = {});
// A Sentinel's view without the failed servers, corrected by what the exporter knows about the replicas.
MasterView CorrectedView(const SetSnapshot& set, const SentinelView& view, const FailedServers& failed = {});
// Whether the node has failed under any of its addresses.
bool HasFailed(const SetSnapshot& set, const std::string& node, const FailedServers& failed);
