#pragma once
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "exporters/redis-sentinel/options.h"
#include "exporters/redis-sentinel/verdict/members/announcement.h"
#include "exporters/redis-sentinel/verdict/members/sentinel_registry.h"
#include "exporters/redis-sentinel/verdict/members/watched.h"

// The nodes of one replication set by announced address, each with the result of its latest poll.
class NodeRegistry {
 public:
  void Configure(const DeploymentOptions& options);
  void ForgetReached();

  // Adds a node that a Sentinel lists, or renews its entry. `run_id` may be empty.
  void List(const HostPort& address, const std::string& run_id, Instant at);
  // Marks the nodes that are not `expected` and do not respond.
  void MarkReplaced(const std::set<std::string>& expected);
  // Drops the nodes, other than `master`, that were replaced or not listed for `forget_after`. Returns their addresses.
  std::vector<std::string> DropUnlisted(const std::string& master, Instant now);

  // What the Sentinels say about the node that was polled.
  enum class Standing { kNotAnnounced, kAnnounced, kAnnouncedUnconfirmed };  // Unconfirmed: no Sentinel responds now.
  // Records a poll of a known node. `result` states whether the node accepts writes.
  void Observe(const RedisEvidence& evidence, const NodeLook& look, Result result, Standing standing);
  // The Sentinels now send clients to `name`. `promoted`: it succeeds a known master.
  void MarkAnnounced(const std::string& name, bool promoted);
  // The state file says that clients wrote to this history.
  void RecallHistory(const std::string& replication_id, Instant at);
  void TrustRenames();
  bool renames_work() const { return renames_work_; }

  const NodesByName& all() const { return nodes_; }
  WatchedNode* Find(const std::string& name);
  const WatchedNode& Of(const std::string& name) const;  // A blank entry if the node is unknown.
  // The nodes to poll. Former members are included for `forget_after`.
  std::set<std::string> Names(const std::string& master, Instant now) const;
  Duration stale_after() const { return stale_after_; }
  double canary_writes_per_second() const { return canary_writes_per_second_; }

  // Which process held the data at each address survives a restart, as a JSON object.
  JsonValue Save(const Now& now) const;
  void Restore(JsonView saved, const Now& now);
  int revision() const { return revision_; }

 private:
  WatchedNode& Add(const std::string& name);
  bool IsForgotten(const WatchedNode& node, const std::string& master, Instant now) const;
  void CountRejections(const NodeLook& look, Standing standing, Instant at, WatchedNode& node);
  void TraceLineage(const Info& info, Standing standing, Instant at, Lineage& lineage);

  Duration stale_after_{}, slow_after_{}, forget_after_{}, forget_last_replica_after_{};
  double canary_writes_per_second_ = 0;
  AcceptedWork work_;
  bool has_sentinels_ = false;
  int revision_ = 0;
  NodesByName nodes_;
  std::map<std::string, Lineage> recalled_;         // From the state file, until the address is listed again.
  std::optional<long long> master_keys_;            // At the latest poll of the master.
  std::map<std::string, Instant> replication_ids_;  // Of the data that clients wrote, and when each was last in use.
  bool renames_work_ = false;                       // The Sentinels have promoted a node whose commands are renamed.
};

// The Sentinels count a replica with replica-announced no, and may promote it, but do not list it. Only its own INFO
// shows whether its priority rules that out. It is polled for that purpose alone, and is no member of the set.
class HiddenReplicas {
 public:
  // Takes a poll of any node, also of one that the node registry does not know.
  void Observe(const NodeLook& look, const std::string& master, const SentinelRegistry& sentinels, Instant at);

  std::set<std::string> Names() const { return names_; }
  std::set<std::string> NeverPromoted() const { return never_promoted_; }

 private:
  std::set<std::string> names_, never_promoted_;
};

// The servers of a replication set, and which of them is the master.
struct Membership {
  NodeRegistry nodes = {};
  SentinelRegistry sentinels = {};
  Announcement announcement = {};
  HiddenReplicas hidden = {};
  bool standalone = false;        // There are no Sentinels.
  ServerNames names = {};         // Only without Sentinels.
  std::string named_master = {};  // The master that the only configured server last named, if the exporter polls it.

  const std::string& master() const { return announcement.master(); }
  // Whether `name` is an address of the announced master.
  bool IsMaster(const std::string& name) const { return IsSame(nodes.all(), name, master()); }
  bool IsMaster(const HostPort& address) const { return IsMaster(ToText(address)); }
  // Whether the master keeps working although the Sentinels have forgotten it. A retired one would have been stopped.
  bool IsMasterOrphaned(Instant now) const {
    return sentinels.MasterStaysRemoved(now) && nodes.Of(master()).result == Result::kOk;
  }
  // The node to which a Sentinel sends clients, in a form that compares equal for all addresses of the master. A
  // loopback address stays distinct, because clients on other hosts cannot use it.
  std::string Destination(const HostPort& address) const {
    const std::string name = ToText(address);
    return !IsLoopback(name) && IsMaster(name) ? master() : name;
  }
};

// A change of the announced master.
struct MasterChange {
  std::string to;
  Instant begin, end;            // The change happened between these times.
  std::optional<Instant> event;  // When a Sentinel published it. Absent if only polls revealed it.
  bool promoted = true;          // False if the Sentinels have never failed over, and were only given another address.
  bool may_have_moved = false;   // Nothing shows yet that this is another server, and not only another address.
};

// Membership without Sentinel. The configuration names the servers, and the roles that they report decide which one is
// the master.

// Lists the configured servers, and those behind their names. If there is only one, also lists the replicas or the
// master that it reports. `last_holder` is the master according to the state file, or empty.
void ListServers(const DeploymentOptions& options, const std::string& last_holder, Instant at, Membership& members);

// The node that has taken over as the master, or the first master to be found. `master_is_down`: an outage is open.
std::optional<MasterChange> NewMaster(const Membership& members, bool master_is_down, const std::string& last_holder,
                                      Instant now);

// If no node responds as a master at the start, the one that should. Its failures then count as an outage.
std::optional<std::string> PresumedMaster(const NodeRegistry& nodes, const std::string& last_holder);
