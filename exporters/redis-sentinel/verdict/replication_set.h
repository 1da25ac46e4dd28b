#pragma once
#include <set>
#include <string>

#include "exporters/redis-sentinel/verdict/availability/availability.h"
#include "exporters/redis-sentinel/verdict/set_parts.h"
#include "exporters/redis-sentinel/verdict/diagnosis/snapshot.h"

// One monitored master with its replicas and Sentinels. This class passes each piece of evidence to the parts below, in
// the right order. The parts hold the state and make the decisions.
class ReplicationSet {
 public:
  // `scope` is the master's name in labels and on the status page.
  ReplicationSet(const DeploymentOptions& options, const std::string& scope);
  void Configure(const DeploymentOptions& options);
  void ConfigureParts(const DeploymentOptions& options);  // Enough if the servers are the same.

  void Step(const RedisEvidence& evidence, const NodeLook& look, const Now& now);
  // `view` is what the Sentinel reported about this master, or null if the poll yielded nothing about it.
  void Step(const RedisEvidence& evidence, const SentinelLook& look, const MasterView* view, const Now& now);
  void Step(const RedisEvidence& evidence, const EventLook& look, const Now& now);
  void Step(const RedisEvidence& evidence, const WriteLook& look, const Now& now);
  void Step(const RedisEvidence& evidence, const NewClientLook& look, const Now& now);
  void Step(const RedisEvidence& evidence, const ApplicationLook& look, const Now& now);
  void Step(const RedisEvidence& evidence, const RouteLook& look, const Now& now);
  void FollowNames(const ServerNames& names, Instant at);  // Those in `servers` may stand for several nodes.
  void ForgetSentinel(const std::string& sentinel) { members_.sentinels.Forget(sentinel); }

  SetSnapshot Snapshot(const Now& now) const;
  const Membership& members() const { return members_; }
  const std::string& announced() const { return members_.master(); }
  bool wants_fast_polls(Instant now) const { return availability_.wants_fast_polls(now); }
  Service& service() { return availability_.service(); }
  const Service& service() const { return availability_.service(); }
  const std::optional<WriteRoute>& route() const { return route_; }  // The address that clients use.

  // The state that survives a restart in addition to that of the service.
  JsonObject Save(const Now& now) const;
  void Restore(JsonView saved, const Now& now);
  bool HasSameSeeds() const;
  // Takes a node from the state file. Without Sentinel, nothing else lists one that is down.
  void RecallNode(const HostPort& address, Instant at);
  int dataset_revision() const { return incidents_.dataset_revision(); }
  int saved_revision() const;

 private:
  // The master that has responded during the open outage. A new exporter needs some polls to find its fault again.
  struct Refusal {
    std::string run_id;
    int required_replicas = 0;  // As far as rejected writes have shown it.
    bool operator==(const Refusal&) const = default;
  };

  void ConfigureRoute();
  void RecordFoundThrough();
  bool DeniesFormerClients(const std::string& server, const absl::Status& status) const;
  void RecallMaster(Instant at);
  void RecordSplitBrain(const Now& now);
  void RecordRefusal(const WatchedNode& master);
  void ObserveView(const RedisEvidence& evidence, const SentinelLook& look, const MasterView& reported, const Now& now);
  void ObserveNewClient(const Look& poll, const std::string& server, const absl::Status& status, const Now& now);
  void ExplainOutage(const Found& found, Instant failed, const Now& now);
  void CountFailedClient(const Attempt& attempt, const Now& now);
  WatchedNodes NodesAt(const Now& now) const;
  void FollowMajority(Instant at, const Now& now);
  void FollowRoles(Instant at, const Now& now);
  void ChangeMaster(const MasterChange& change, const FailoverProgress::State& progress, const Now& now);
  Availability::Context ContextAt(const Now& now) const { return {members_, failover_, clients_, now}; }

  DeploymentOptions options_;
  Membership members_;         // Which servers exist, and which one is the master?
  Availability availability_;  // Does the master accept writes?
  NewClients clients_;  // Can a client connect now?
  FailoverProgress failover_;  // What are the Sentinels doing about it?
  FailoverHistory history_;    // What did the last change of master cost?
  IncidentWatch incidents_;    // What happened without a change of master?
  std::optional<WriteRoute> route_;
  std::vector<Found> last_failure_;
  SetSize size_;
  SplitBrainWatch split_brain_;
  Disagreement disagreement_;
  std::set<std::string> found_through_;  // The configured Sentinels or servers when one last reported this master.
  int found_through_revision_ = 0;
  int split_brain_revision_ = 0;
  Refusal refusal_;
  bool is_refusal_restored_ = false;  // Until that master has been polled.
  int refusal_revision_ = 0;
};
