#pragma once
#include <chrono>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "common/deadline.h"
#include "common/endpoint/query_timeout.h"
#include "exporters/redis-sentinel/address.h"
#include "exporters/redis-sentinel/sites.h"

// The part of the configuration that the verdict uses. It contains no credentials and nothing about connections.

// Thresholds that are exported for the alert rules.
struct RedisObjectives {
  double replication_lag_bytes = 1 << 20;  // The default size of the replication backlog.
  double backlog_seconds = 0;
  double failover_test_seconds = 90 * 86400.0;
  double memory_ratio = 0.9, clients_ratio = 0.9;
};

// The canary writes to each master as a client would.
struct CanaryOptions {
  static constexpr Duration kAfterFailure = std::chrono::seconds(1);  // The longest pause after a failed write.
  Duration interval{};                                                // Zero disables the canary.
  std::string key;  // Each exporter needs its own, because two writers of one key cannot detect a loss.
  bool operator==(const CanaryOptions&) const = default;
};

// The values of the key `persistence`. "any" means AOF or RDB, and "none" marks a cache.
inline const std::vector<std::string_view> kPersistences = {"aof", "rdb", "any", "none"};

struct DeploymentOptions {
  std::string name;
  std::vector<RedisAddress> sentinels;  // One is enough, because the others are discovered.
  std::vector<HostPort> servers;        // Instead of `sentinels`: the nodes of one master that has no Sentinel.
  std::set<std::string> masters;        // The names to watch. If empty, all that the Sentinels monitor.
  std::string prefix;                   // Precedes the names of masters in labels: "sessions/", or "".
  bool redis_nodes = true;              // If false, only the Sentinels are polled.
  bool checks_application = false;      // The key `application` is configured.
  AddressMap address_map;
  std::vector<Site> sites;
  QueryTimeout query_timeout;
  Duration look_interval{}, look_deadline{};          // The normal poll interval of a node, and the UsualPoll().
  Duration forget_after{};                            // How long a node is polled after the Sentinels last listed it.
  Duration forget_last_replica_after{};               // The same without Sentinel, while the master has no other one.
  int expected_sentinels = 0, expected_replicas = 0;  // 0 if not configured.
  int min_replicas_to_write = 0;                      // As stated in the configuration, or 0.
  Duration sync_delay = std::chrono::seconds(5);      // repl-diskless-sync-delay as stated, or Redis' default.
  std::string persistence;                            // One of kPersistences, or "" if not configured.
  std::vector<std::string> transient;                 // Patterns of database numbers. See IsTransient().
  double loss_accepted_unix_seconds = 0;              // 0 if not configured.
  double rto_objective_seconds = 0, rpo_objective_seconds = 0;
  RedisObjectives objectives;
  CanaryOptions canary;
  bool rto_follows_sentinels = false;          // objectives.rto is not configured, so down-after may raise it.
  std::map<std::string, RedisAddress> routes;  // The address through which clients write, by the master's name.
  // The one server of a drop-in. It may be a node or a Sentinel, and Deployment finds out which.
  std::optional<HostPort> drop_in_server;
  std::set<std::string> drop_in_masters;  // They become `masters` if it is a Sentinel.

  bool standalone() const { return !servers.empty(); }
};
