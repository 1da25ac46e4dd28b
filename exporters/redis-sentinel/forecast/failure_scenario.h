#pragma once
#include <optional>
#include <set>
#include <string>

#include "common/forecast/checklist.h"
#include "common/forecast/differences.h"
#include "exporters/redis-sentinel/verdict/diagnosis/diagnosis.h"

using NodeNames = std::set<std::string>;

// One failure that a forecast examines, with the questions that several preconditions share.
struct Scenario {
  const SetSnapshot& set;
  FailedServers failed;
  bool whole_machines = false;  // Whatever else runs on their machines fails as well.

  bool Fails(const std::string& node) const { return HasFailed(set, node, failed); }
  // Whether the node survives, holds this set's data, and reports that it is connected to its master.
  bool KeepsReplicating(const std::string& node) const;
  // The views of the responding Sentinels that survive, and the time of the oldest one.
  SentinelViews RemainingViews() const;
  std::optional<Instant> ViewsPolled() const;
  bool HadFailover() const;

  // Why a new client or the application fails on this node or Sentinel now, or null.
  const Cause* NewClientTrouble(const std::string& server) const;

  // These require that the node responds. Otherwise they may throw, which makes the forecast unknown.
  const Info& InfoOf(const std::string& node) const { return set.nodes.all.at(node).last.value().info.value(); }
  const Info& MasterInfo() const { return InfoOf(set.nodes.announced); }
  Instant Polled(const std::string& node) const { return set.nodes.all.at(node).end; }
  NodeSettings SettingsOf(const std::string& node) const;
  // The node's min-replicas-to-write. Absent if it is switched on and its value is unknown.
  std::optional<int> RequiredReplicas(const std::string& node) const;
};

// The leading Sentinel may learn of the promotion only from its next INFO, a second later.
inline constexpr Duration kShortestFailoverTimeout = std::chrono::seconds(2);

inline constexpr double kReconnectSeconds = 2;  // Until a reconfigured replica has attached and counts as good.

inline constexpr char kMinReplicasRemedy[] =
    "Set expected.min_replicas_to_write (SENTINEL_EXPECTED_MIN_REPLICAS_TO_WRITE), or grant the exporter +config|get "
    "and set read_settings: true (SENTINEL_READ_SETTINGS).";

// Adds the preconditions for the loss of the master: the failover, and a reboot that preempts it.
void CheckMasterFailure(const Scenario& scenario, Checklist& list);

struct LossBound {
  std::optional<double> seconds = {};
  std::string excess = {};  // If the loss exceeds the objective: a blank, and a sentence that says why.
};
// The most that is lost if one of the candidates is promoted, or if the master returns.
LossBound CheckDataLoss(const Scenario& scenario, const NodeNames& candidates, Checklist& list);

// Both nodes must respond.
ServerComparison CompareWithMaster(const Scenario& scenario, const std::string& replica);
// Whether the replica's masterauth is known to differ from the password of a future master. Its present link outlives
// a change of passwords, so nothing else shows that.
bool HasWrongMasterPassword(const NodeSettings& replica, const NodeSettings& master);
