#pragma once
#include <map>
#include <optional>
#include <set>
#include <string>

#include "common/json.h"
#include "common/text/json_writer.h"
#include "common/verdict/incidents.h"
#include "common/verdict/seen.h"
#include "common/verdict/service.h"
#include "common/verdict/split_brain.h"
#include "exporters/redis-sentinel/verdict/data/departure.h"
#include "exporters/redis-sentinel/verdict/data/durability.h"
#include "exporters/redis-sentinel/verdict/data/open_losses.h"
#include "exporters/redis-sentinel/verdict/failover/change_figures.h"
#include "exporters/redis-sentinel/verdict/failover/failover_phases.h"
#include "exporters/redis-sentinel/verdict/failover/failover_progress.h"
#include "exporters/redis-sentinel/verdict/members/membership.h"
#include "exporters/redis-sentinel/verdict/members/missed_writes.h"

// The smaller parts of ReplicationSet. Each is implemented in the file of its name.

// Detects incidents that do not change the master: restarts, lost data and aborted failovers.
class IncidentWatch {
 public:
  IncidentWatch();
  void Configure(const DeploymentOptions& options);

  // `node` still holds the previous poll. Returns true if the master restarted or the node lost its data.
  bool ObserveNode(const NodeLook& look, WatchedNode& node, const Membership& members, Instant at, const Now& now);
  // The writes that a new master at another address lacks, if the last poll has found that. See MissedWrites.
  double lost_in_change() const { return lost_in_change_; }
  // Takes the last change of master, whose loss may become known later, and grow.
  void ObserveChange(const FailoverFact& change, double lost_writes, const Now& now);
  void ObserveCanary(const WriteLook& look, const Now& now);
  void ObserveEvent(const SentinelEvent& event, const std::string& master, const Now& now);
  // Records when a split brain begins and ends. `others` are the masters beside `master` while it lasts.
  void ObserveSplitBrain(bool is_split, const std::string& master, std::set<std::string> others, const Now& now);

  const Incidents& incidents() const { return incidents_; }
  const OpenLosses& losses() const { return losses_; }
  // Of the data that clients last had.
  Durability durability() const { return losses_.DurabilityOf(observed_.value_or(Durability::kPresumed)); }

  // The master's data set and the open losses survive a restart, as a JSON object.
  JsonValue Save() const;
  void Restore(JsonView saved);
  const std::optional<Dataset>& served() const { return served_; }
  void ForgetDataset();
  // Grows when the data set has another history or durability, has lost keys, or its size has changed by a quarter.
  int dataset_revision() const { return dataset_revision_ + losses_.revision() + missed_.revision(); }

 private:
  void RecordLoss(DataLoss loss, const Now& now);
  // Compares the data that clients have now with `served_`. `reset` is what the node's own history shows.
  void CompareWithServed(const NodeLook& look, const DatasetWatch& watch, std::optional<Removal> reset, const Now& now);
  void DetectFlush(const Dataset& before, const NodeLook& look, const Now& now);
  void RecordServed(Dataset dataset, Durability observed);

  Incidents incidents_;
  bool is_split_ = false;
  OpenLosses losses_;
  std::optional<Durability> observed_;
  std::vector<std::string> transient_;
  bool expects_replicas_ = false, has_canary_ = false;
  MissedWrites missed_;
  std::string served_at_;  // The address of the master at its last poll.
  double lost_in_change_ = 0;
  std::optional<Dataset> served_;          // Of the master, at whatever address it was.
  std::optional<Dataset> before_freeing_;  // See Flush::may_follow.
  long long keys_at_revision_ = 0;
  int dataset_revision_ = 0;
};

// Records each change of master in the service, and measures the phases and the data loss of the last one. Much of that
// becomes known only later: from events, from the successor, and from the former master when it responds again.
class FailoverHistory {
 public:
  void Configure(const DeploymentOptions& options) { polls_nodes_ = options.redis_nodes; }

  // Called before the announcement changes. Returns false, and records nothing, if no known master was replaced.
  // If the master may only have moved, ObserveSuccessor() records the change once it finds a promoted replica.
  bool RecordChange(const MasterChange& change, const Membership& members, const FailoverProgress::State& progress,
                    const Now& now, Service& service);
  // `master` was replaced and took over again while the exporter was not watching.
  void RecordUnseenChange(const std::string& master, double unix_seconds, Service& service);

  void ObserveEvent(const SentinelEvent& event, const std::string& master, Instant at) {
    phases_.Heard(event, master, at);
  }
  // These amend the data loss of the service's last change.
  void ObserveSuccessor(const NodeLook& look, Instant at, Service& service);
  void ObserveNode(const RedisEvidence& evidence, const WatchedNode& node, Service& service);
  // The successor `node` has none of its predecessor's history, and lacks at least so many writes.
  void ObserveLostWrites(const std::string& node, double writes, const Service& service);
  // During a split brain: measures the loss from now on if an earlier process, or none, saw the change that began it.
  void ResumeLoss(const Membership& members, const Service& service);

  ChangeFigures Figures() const;
  const std::optional<Departure>& former_master() const { return former_master_; }

  // The state that survives a restart, as a JSON object.
  JsonValue Save() const;
  void Restore(JsonView saved) { figures_ = ReadChange(saved); }
  int revision() const { return phases_.revision(); }

 private:
  // A change, with what was known when it happened.
  struct Record {
    FailoverFact fact;
    FailoverPhases::Change phases;
    ChangeFigures figures = {};
    std::optional<Departure> former_master = {};
  };

  void Commit(Record record, Service& service);
  bool WasWatching(const Membership& members, Instant at) const;
  void AmendLoss(Instant at, Service& service);

  bool polls_nodes_ = true;
  ChangeFigures figures_;  // The figures that are final. After a restart of the exporter, all are.
  FailoverPhases phases_;
  std::optional<Departure> former_master_;  // Absent if the change was not observed.
  std::optional<Loss> earlier_loss_;        // Set if the measurement was resumed: what had been lost until then.
  std::optional<Instant> amended_;
  std::optional<Record> unconfirmed_;  // The master at the new address has not responded yet.
};

// Tracks how many servers a replication set has, to tell a missing replica from the old address of one that moved.
//
// Sentinels never forget an address. If a container restarts with a new address and a new run ID, they list both. So
// the size grows only when more servers are up at the same time, and shrinks only when the Sentinels list fewer. At
// first every entry counts, because nothing is known about its past.
class SetSize {
 public:
  void Observe(const SentinelViews& views);
  // The entries in excess of the size: those that are down and responded least recently. `expected_replicas` is the
  // configured number, or 0.
  std::set<std::string> StaleEntries(const Membership& members, int expected_replicas, Instant now) const;

  // The size survives a restart, as a JSON number.
  JsonValue Save() const { return servers_.value_or(0); }
  void Restore(JsonView saved);
  int revision() const { return revision_; }

 private:
  std::optional<int> servers_;
  int revision_ = 0;
};

// Proves that two servers of the set accept writes at the same time. A server counts once, whatever addresses it has.
class SplitBrainWatch {
 public:
  // Whether a master that responds again after a silence was frozen meanwhile, rather than cut off from the exporter.
  // `before` holds the polls up to the end of the silence.
  static bool WasFrozen(const WatchedNode& before, const Info& info, Instant now);

  // Takes the latest poll of the node `name`.
  void Observe(const NodesByName& nodes, const std::string& name, bool was_frozen, Service& service);
  // Takes the latest poll of any Sentinel. Masters without a common history are a split brain if Sentinels send clients
  // to each of them and find them up. That needs no poll of the nodes.
  void ObserveSentinels(const Membership& members, Instant at, Service& service);
  // During such a split brain, the addresses of the masters other than the announced one.
  const std::set<std::string>& rivals() const { return rivals_; }
  void Forget(const std::string& name);
  bool proven() const { return proof_.proven(); }
  // The longest episode that has lasted into the last five minutes, or 0.
  double LongestEpisodeSeconds(Instant now) const { return longest_.At(now) ? *longest_.At(now) : 0; }

 private:
  struct Address {
    std::string server;  // The run ID, if the server reports one.
    bool responds = false;
  };
  bool RespondsElsewhere(const Address& address) const;
  void RecordEpisode(double seconds, Instant at);

  SplitBrain proof_;
  std::set<std::string> rivals_;
  Instant rivals_since_{}, rivals_seen_{};
  Seen<double> longest_;
  std::map<std::string, Address> addresses_;
};

// For how long Sentinels sent clients to different masters. They are not looked at together, so
// that two looks which name different nodes prove nothing: between them all may have changed their
// minds. Proven is the time in which two Sentinels were each found to name another one before and
// after it, by looks no further apart than kViewPatience. It is counted with the look that proves
// it.
class Disagreement {
 public:
  // A look at a Sentinel that told where it sends clients, in the order of ends.
  void Named(const std::string& sentinel, const std::string& node, Instant begin, Instant end);
  double seconds() const { return seconds_; }

 private:
  struct Run {  // of looks that named the same node
    std::string node;
    Instant first, last;  // end of the first look, begin of the last one
  };
  std::map<std::string, Run> runs_;  // by Sentinel, of now
  Instant counted_until_ = Instant::min();
  double seconds_ = 0;
};
