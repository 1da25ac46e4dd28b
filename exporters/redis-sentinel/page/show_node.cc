#include "exporters/redis-sentinel/page/show_node.h"

#include "common/deadline.h"
#include "common/metric_table.h"

// The health and persistence of a Redis node, by its own INFO. What a role or replication means is
// the verdict's.

namespace {

// Databases with a label of their own: as many as a server has by default.
constexpr std::size_t kMaxDatabases = 16;

std::optional<double> InSeconds(const Info::Seconds& time) { return time ? std::optional(Seconds(*time)) : std::nullopt; }

const Metric kInfo("redis_sentinel_node_info", Type::kInfo,
                   "Version and identity of the Redis node.", "flavor",
                   "version", "run_id");
const Metric kStart("redis_sentinel_node_start_timestamp_seconds", Type::kGauge,
                    "When the Redis node started, to the second.");
const Metric kRestarts("redis_sentinel_node_restarts_total", Type::kCounter,
                       "How often the node restarted while it was monitored.");
const MetricTable<Info> kNodeDurations({}, {
    {"redis_sentinel_node_loading_remaining_seconds", Type::kGauge,
     "How long the node expects to be loading its data. Absent: it is not loading.",
     [](const Info& info) { return InSeconds(info.loading_eta); }},
    {"redis_sentinel_persistence_fork_seconds", Type::kGauge,
     "How long the node was blocked when it last forked to save.",
     [](const Info& info) {
       return info.fork_microseconds ? std::optional(static_cast<double>(*info.fork_microseconds) / 1e6) : std::nullopt;
     }},
    {"redis_sentinel_persistence_rdb_last_duration_seconds", Type::kGauge,
     "How long the last save to RDB took. Absent: there was none.",
     [](const Info& info) { return InSeconds(info.rdb_last_duration); }},
});
const Metric kKeys("redis_sentinel_node_keys", Type::kGauge,
                   "Keys by database: each of the first 16 that hold keys, and all others as other.",
                   "db");
const Metric kSyncs("redis_sentinel_node_partial_syncs_total", Type::kCounter,
                    "Requests of replicas for a partial resync, by whether it was possible.",
                    "result");
const Metric kErrors("redis_sentinel_node_errors_total", Type::kCounter,
                     "Errors that the node returned. READONLY: clients write to a replica. MISCONF: "
                     "writes are refused because they cannot be saved.",
                     "error");

// INFO's fields as they are.
constexpr Type kG = Type::kGauge, kC = Type::kCounter;
const MetricTable<Info> kNodeFields({}, {
    {"redis_sentinel_node_connected_clients", kG, "Clients connected.", &Info::connected_clients},
    {"redis_sentinel_node_max_clients", kG, "Maximum number of connected clients (maxclients).", &Info::max_clients},
    {"redis_sentinel_node_blocked_clients", kG, "Clients that wait in a blocking command.", &Info::blocked_clients},
    {"redis_sentinel_node_memory_used_bytes", kG, "Memory used by the node's data.", &Info::memory_used_bytes},
    {"redis_sentinel_node_memory_max_bytes", kG, "Memory limit (maxmemory); 0: none.", &Info::memory_max_bytes},
    {"redis_sentinel_node_memory_evicts", kG,
     "Whether the node evicts keys at its memory limit instead of refusing writes: its policy is allkeys-*, or "
     "volatile-* and most keys have a time to live.",
     [](const Info& info) { return info.memory_policy.empty() ? Info::Yes() : EvictsKeys(info); }},
    {"redis_sentinel_node_replica_priority", kG,
     "Priority of the replica: the one with the lowest number is promoted; 0: never.", &Info::replica_priority},
    {"redis_sentinel_node_replication_offset_bytes", kG, "Replication offset: what the node has written or received.",
     &Info::offset_bytes},
    {"redis_sentinel_node_backlog_size_bytes", kG,
     "Size of the replication backlog, from which replicas continue after a disconnection.", &Info::backlog_size_bytes},
    {"redis_sentinel_node_backlog_bytes", kG, "How much of the replication backlog is filled.", &Info::backlog_bytes},
    {"redis_sentinel_node_connections_total", kC, "Connections accepted.", &Info::connections_total},
    {"redis_sentinel_node_rejected_connections_total", kC, "Connections rejected because maxclients was reached.",
     &Info::rejected_connections_total},
    {"redis_sentinel_node_commands_total", kC, "Commands executed.", &Info::commands_total},
    {"redis_sentinel_node_ops_per_second", kG, "Commands executed per second, over the last 1.6 s.",
     &Info::ops_per_second},
    {"redis_sentinel_node_net_input_bytes_total", kC, "Bytes read from the network.", &Info::net_input_bytes_total},
    {"redis_sentinel_node_net_output_bytes_total", kC, "Bytes written to the network.", &Info::net_output_bytes_total},
    {"redis_sentinel_node_full_syncs_total", kC, "Full resyncs of replicas.", &Info::full_syncs_total},
    {"redis_sentinel_node_evicted_keys_total", kC, "Keys evicted because memory was full.", &Info::evicted_keys_total},
    {"redis_sentinel_node_expired_keys_total", kC, "Keys that expired.", &Info::expired_keys_total},
    {"redis_sentinel_persistence_unsaved_changes", kG, "Changes since the last save to RDB.", &Info::unsaved_changes},
    {"redis_sentinel_persistence_rdb_last_save_timestamp_seconds", kG,
     "When the node last saved to RDB, or when it started if it never did.", &Info::rdb_last_save_unix},
    {"redis_sentinel_persistence_loaded_keys", kG, "Keys that the node loaded from RDB when it started.",
     &Info::loaded_keys},
    {"redis_sentinel_persistence_aof_rewrite_failures", kG, "How many rewrites of the AOF have failed in a row.",
     &Info::aof_rewrite_failures},
    {"redis_sentinel_persistence_aof_size_bytes", kG, "Size of the AOF.", &Info::aof_size_bytes},
    {"redis_sentinel_persistence_aof_buffer_bytes", kG, "Data that are not yet written to the AOF.",
     &Info::aof_buffer_bytes},
    {"redis_sentinel_persistence_aof_pending_fsyncs", kG, "Pending fsyncs of the AOF.", &Info::aof_pending_fsyncs},
    {"redis_sentinel_persistence_aof_delayed_fsyncs_total", kC,
     "fsyncs of the AOF that were delayed because the disk was busy.", &Info::aof_delayed_fsyncs_total},
    {"redis_sentinel_node_loading", kG, "Whether the node is loading its data and refuses commands.", &Info::loading},
    {"redis_sentinel_node_replica_read_only", kG, "Whether the node refuses writes from clients while it is a replica.",
     &Info::replica_read_only},
    {"redis_sentinel_persistence_rdb_ok", kG, "Whether the last RDB snapshot succeeded.", &Info::rdb_ok},
    {"redis_sentinel_persistence_rdb_saving", kG, "Whether the node is saving to RDB.", &Info::rdb_saving},
    {"redis_sentinel_persistence_aof_enabled", kG, "Whether the append-only file (AOF) is enabled.",
     &Info::aof_enabled},
    {"redis_sentinel_persistence_aof_write_ok", kG,
     "Whether the last write to the AOF succeeded. If not, writes and even PING are rejected.", &Info::aof_write_ok},
    {"redis_sentinel_persistence_aof_rewrite_ok", kG, "Whether the last rewrite of the AOF succeeded.",
     &Info::aof_rewrite_ok},
    {"redis_sentinel_persistence_aof_rewriting", kG, "Whether the AOF is being rewritten.", &Info::aof_rewriting},
});

void ShowErrors(const std::map<std::string, long long>& errors, Samples& out) {
  double other = 0;
  for (auto& [word, count] : errors) other += static_cast<double>(count);
  for (auto kind : kErrorKinds) {
    auto found = errors.find(std::string(kind));
    double count = found == errors.end() ? 0 : static_cast<double>(found->second);
    out.Add(kErrors, {kind}, count);
    other -= count;
  }
  out.Add(kErrors, {"other"}, other);
}

// Database 0 is the one that nearly all use: that it is empty must be seen.
void ShowKeys(const std::vector<Database>& databases, Samples& out) {
  if (databases.empty() || databases[0].number != 0) out.Add(kKeys, {"0"}, 0);
  double other = 0;
  for (std::size_t i = 0; i < databases.size(); ++i) {
    double keys = static_cast<double>(databases[i].keys);
    if (i < kMaxDatabases) out.Add(kKeys, {std::to_string(databases[i].number)}, keys);
    else other += keys;
  }
  if (databases.size() > kMaxDatabases) out.Add(kKeys, {"other"}, other);
}

}  // namespace

void ShowRestarts(double restarts, Samples& out) { out.Add(kRestarts, restarts); }

void ShowNode(const Info& info, std::optional<double> start_unix_seconds, Samples& out) {
  out.Add(kInfo, {info.flavor, info.version, info.run_id}, 1);
  if (start_unix_seconds) out.Add(kStart, *start_unix_seconds);
  kNodeFields.Add(out, {}, info);
  kNodeDurations.Add(out, {}, info);
  if (info.partial_syncs_total)
    out.Add(kSyncs, {"accepted"}, static_cast<double>(*info.partial_syncs_total));
  if (info.refused_partial_syncs_total)
    out.Add(kSyncs, {"refused"}, static_cast<double>(*info.refused_partial_syncs_total));
  if (info.errors_total) ShowErrors(*info.errors_total, out);
  if (info.databases) ShowKeys(*info.databases, out);
}
