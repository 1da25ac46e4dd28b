#pragma once
#include <map>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "common/verdict/evidence_queue.h"
#include "common/verdict/eye_board.h"
#include "common/verdict/server_names.h"
#include "exporters/redis-sentinel/info.h"
#include "exporters/redis-sentinel/node_settings.h"
#include "exporters/redis-sentinel/sentinel_event.h"
#include "exporters/redis-sentinel/sentinel_replies.h"

// What the eyes of a deployment post on its board. Nodes and Sentinels are named by the address
// that they announce, "10.0.0.1:6379"; a seed by the address in the configuration until that answers.

// The measurements that fail although their server responds. Each key completes "the exporter cannot watch", and its
// value is the error.
using FailedMeasurements = std::map<std::string, std::string>;
// Forecasts depend on these.
constexpr char kOfSettings[] = "its settings", kOfCommands[] = "its commands", kOfUsers[] = "its users",
               kOfSentinelRights[] = "the Sentinels' rights";

// One look at a Redis node, by INFO.
struct NodeLook {
  std::string node;
  absl::Status status;        // of the look; as RedisConnection::Run
  std::optional<Info> info;   // when it answered
  bool ended = false;         // the session that was kept had ended just before the look
  std::optional<absl::Status> ping = {};  // what came of a PING beside INFO, if there was one
  // Whether SLAVEOF, CONFIG or CLIENT has another name there, or none: a promotion needs all. Asked once of a process.
  std::optional<bool> renames = {};
  // Where its address is a name, see Lookup: when it was asked for, if there was none; and how long others may wait.
  Instant name_asked = Instant::max();
  Duration others_wait = {};
  std::optional<NodeSettings> settings = {};  // Read every kSettingsInterval, if at all.
  bool has_several_addresses = false;         // The name that was dialled, see Lookup.
  std::optional<RejectedCalls> rejected = {}; // Read every kSettingsInterval on a master that has denied any command.
  bool is_sentinel = false;                   // Then the poll has failed.
  bool is_distant = false;                    // See Patience.
  FailedMeasurements failed = {};
};
constexpr Duration kSettingsInterval = std::chrono::seconds(5);

// A write of the canary, to the node that the Sentinels named just before.
struct WriteLook {
  std::string master_name, node;
  absl::Status status;
  double lost_writes = 0;  // So many earlier writes that the master had acknowledged are gone.
};

// What a Sentinel says of one master that it monitors, asked for in one batch.
struct MasterView {
  MonitoredMaster master;
  std::vector<MonitoredReplica> replicas;
  std::vector<MonitoredSentinel> sentinels;  // the others
  std::optional<QuorumCheck> quorum;
  std::optional<HostPort> address;           // where it sends clients
};

// A Sentinel is looked at every 5 s; what it said is a view of now for three times as long, and its
// look's deadline.
constexpr Duration kSentinelInterval = std::chrono::seconds(5);
constexpr Duration kViewPatience = HoldsFor(kSentinelInterval);

// One look at a Sentinel.
struct SentinelLook {
  std::string sentinel;
  absl::Status status;
  std::optional<Info> info;        // when it answered
  std::vector<MasterView> views;
  int unwatched = 0;  // masters that it was not asked for: too many
  std::vector<std::string> monitored = {};  // names of all masters
  std::vector<std::string> asked = {};      // and of those that the exporter watches
  SentinelRights peer_rights = {};          // Whether the other Sentinels may ask it for its vote.
  bool is_node = false;                     // Then the poll has failed.
  FailedMeasurements failed = {};
};

// What a Sentinel announced. It was said between the evidence's begin (the last ping that was
// answered before it) and its end; a late one, which came with a burst after a cut of the network,
// is counted, but dates nothing.
struct EventLook {
  std::string sentinel;
  SentinelEvent event;
  bool late = false;
};

// Whether we listen to a Sentinel; said again at `again` at the latest.
struct SubscriptionLook {
  std::string sentinel;
  bool subscribed = false;
  Instant again = Instant();
};

// A new connection to a node or a Sentinel, with the exporter's login and one command.
struct NewClientLook {
  std::string server;
  absl::Status status;
};
// New clients connect at this interval, and more often for a while after one has failed.
constexpr Duration kNewClientInterval = std::chrono::seconds(5), kNewClientRetry = std::chrono::seconds(1);
// Unlike most polls, they have to connect and may have to complete a TLS handshake.
constexpr int kPollTimeoutsPerNewClient = 4;

// A new connection to the announced master or to a replica that may succeed it, with the application's login and command.
struct ApplicationLook {
  std::string master_name, node;
  absl::Status status;
};

// New connections to the address that clients use.
struct RouteLook {
  std::string master_name;
  absl::StatusOr<Info> info;                     // Of the server behind it, with the exporter's login.
  std::optional<absl::Status> application = {};  // Absent if no application is configured.
  std::vector<std::string> hosts = {};           // The IP addresses of its name, if it responded.
};

struct RedisEvidence : Look {
  std::variant<NodeLook, SentinelLook, EventLook, SubscriptionLook, WriteLook, NewClientLook, ApplicationLook, RouteLook,
               NameLook>
      seen;
};
