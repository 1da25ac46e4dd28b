#include "exporters/redis-sentinel/probe/standard_series.h"

#include <algorithm>
#include <cmath>
#include <span>
#include <unordered_map>

#include "common/text/strings.h"
#include "exporters/redis-sentinel/answer_error.h"
#include "exporters/redis-sentinel/answer_text.h"

namespace {

// A field of INFO that holds one number, and its series without labels under the name that redis_exporter uses.
struct InfoField {
  std::string series;
  ProbeType type;
  std::string help;
};

struct FieldName {
  std::string_view field;
  std::string_view series = {};  // Follows "redis_". Empty if it is the name of the field.
};

// The types are those of redis_exporter, even where it exports a count as a gauge.
// clang-format off
constexpr FieldName kGaugeFields[] = {
    // Server
    {"uptime_in_seconds"}, {"process_id"}, {"hz"}, {"configured_hz"}, {"io_threads_active"},
    // Clients
    {"connected_clients"}, {"cluster_connections"}, {"maxclients", "max_clients"}, {"blocked_clients"},
    {"tracking_clients"}, {"pubsub_clients"}, {"watching_clients"}, {"clients_in_timeout_table"},
    {"total_watched_keys"}, {"total_blocking_keys"}, {"total_blocking_keys_on_nokey"},
    {"client_recent_max_input_buffer", "client_recent_max_input_buffer_bytes"},
    {"client_recent_max_output_buffer", "client_recent_max_output_buffer_bytes"},
    // Memory
    {"used_memory", "memory_used_bytes"}, {"used_memory_rss", "memory_used_rss_bytes"},
    {"used_memory_peak", "memory_used_peak_bytes"}, {"used_memory_overhead", "memory_used_overhead_bytes"},
    {"used_memory_startup", "memory_used_startup_bytes"}, {"used_memory_dataset", "memory_used_dataset_bytes"},
    {"used_memory_lua", "memory_used_lua_bytes"}, {"used_memory_vm_eval", "memory_used_vm_eval_bytes"},
    {"used_memory_vm_functions", "memory_used_vm_functions_bytes"}, {"used_memory_vm_total", "memory_used_vm_total"},
    {"used_memory_scripts", "memory_used_scripts_bytes"},
    {"used_memory_scripts_eval", "memory_used_scripts_eval_bytes"},
    {"used_memory_functions", "memory_used_functions_bytes"}, {"total_system_memory", "total_system_memory_bytes"},
    {"maxmemory", "memory_max_bytes"}, {"number_of_cached_scripts"}, {"number_of_functions"}, {"number_of_libraries"},
    {"allocator_allocated", "allocator_allocated_bytes"}, {"allocator_active", "allocator_active_bytes"},
    {"allocator_resident", "allocator_resident_bytes"}, {"allocator_muzzy", "allocator_muzzy_bytes"},
    {"allocator_frag_ratio"}, {"allocator_frag_bytes"}, {"allocator_rss_ratio"}, {"allocator_rss_bytes"},
    {"mem_fragmentation_ratio"}, {"mem_fragmentation_bytes"},
    {"mem_not_counted_for_evict", "mem_not_counted_for_eviction_bytes"},
    {"mem_replication_backlog", "mem_replication_backlog_bytes"},
    {"mem_total_replication_buffers", "mem_total_replication_buffers_bytes"}, {"mem_clients_slaves"},
    {"mem_clients_normal"}, {"mem_cluster_links", "mem_cluster_links_bytes"},
    {"mem_aof_buffer", "mem_aof_buffer_bytes"},
    {"mem_overhead_db_hashtable_rehashing", "mem_overhead_db_hashtable_rehashing_bytes"}, {"active_defrag_running"},
    {"lazyfree_pending_objects"}, {"lazyfreed_objects"},
    // Persistence
    {"loading", "loading_dump_file"}, {"async_loading"}, {"rdb_changes_since_last_save"}, {"rdb_bgsave_in_progress"},
    {"rdb_last_save_time", "rdb_last_save_timestamp_seconds"}, {"rdb_last_bgsave_status"},
    {"rdb_last_bgsave_time_sec", "rdb_last_bgsave_duration_sec"},
    {"rdb_current_bgsave_time_sec", "rdb_current_bgsave_duration_sec"}, {"rdb_saves", "rdb_saves_total"},
    {"rdb_last_cow_size", "rdb_last_cow_size_bytes"}, {"rdb_last_load_keys_expired", "rdb_last_load_expired_keys"},
    {"rdb_last_load_keys_loaded", "rdb_last_load_loaded_keys"}, {"aof_enabled"}, {"aof_rewrite_in_progress"},
    {"aof_rewrite_scheduled"}, {"aof_last_rewrite_time_sec", "aof_last_rewrite_duration_sec"},
    {"aof_current_rewrite_time_sec", "aof_current_rewrite_duration_sec"}, {"aof_last_bgrewrite_status"},
    {"aof_last_write_status"}, {"aof_last_cow_size", "aof_last_cow_size_bytes"},
    {"aof_current_size", "aof_current_size_bytes"}, {"aof_base_size", "aof_base_size_bytes"}, {"aof_pending_rewrite"},
    {"aof_buffer_length"}, {"aof_rewrite_buffer_length"}, {"aof_pending_bio_fsync"}, {"aof_delayed_fsync"},
    {"module_fork_in_progress"}, {"module_fork_last_cow_size"},
    // Stats
    {"sync_full", "replica_resyncs_full"}, {"sync_partial_ok", "replica_partial_resync_accepted"},
    {"sync_partial_err", "replica_partial_resync_denied"}, {"expired_stale_perc", "expired_stale_percentage"},
    {"current_eviction_exceeded_time", "current_eviction_exceeded_time_ms"}, {"pubsub_channels"}, {"pubsub_patterns"},
    {"pubsubshard_channels"}, {"migrate_cached_sockets", "migrate_cached_sockets_total"},
    {"slave_expires_tracked_keys"}, {"active_defrag_hits", "defrag_hits"}, {"active_defrag_misses", "defrag_misses"},
    {"active_defrag_key_hits", "defrag_key_hits"}, {"active_defrag_key_misses", "defrag_key_misses"},
    {"tracking_total_keys"}, {"tracking_total_items"}, {"tracking_total_prefixes"},
    {"instantaneous_eventloop_cycles_per_sec"}, {"instantaneous_eventloop_duration_usec"},
    // Replication and cluster
    {"connected_slaves"}, {"slave_priority"}, {"master_repl_offset"}, {"second_repl_offset"},
    {"repl_backlog_active", "repl_backlog_is_active"}, {"repl_backlog_size", "replication_backlog_bytes"},
    {"repl_backlog_first_byte_offset"}, {"repl_backlog_histlen", "repl_backlog_history_bytes"}, {"cluster_enabled"},
    // Sentinel
    {"sentinel_masters"}, {"sentinel_tilt"}, {"sentinel_running_scripts"}, {"sentinel_scripts_queue_length"},
    {"sentinel_simulate_failure_flags"},
};

constexpr FieldName kCounterFields[] = {
    // Stats
    {"total_connections_received", "connections_received_total"},
    {"total_commands_processed", "commands_processed_total"}, {"total_net_input_bytes", "net_input_bytes_total"},
    {"total_net_output_bytes", "net_output_bytes_total"}, {"total_net_repl_input_bytes", "net_repl_input_bytes_total"},
    {"total_net_repl_output_bytes", "net_repl_output_bytes_total"},
    {"rejected_connections", "rejected_connections_total"}, {"expired_keys", "expired_keys_total"},
    {"expired_subkeys", "expired_subkeys_total"}, {"expired_time_cap_reached_count", "expired_time_cap_reached_total"},
    {"expire_cycle_cpu_milliseconds", "expire_cycle_cpu_time_ms_total"}, {"evicted_keys", "evicted_keys_total"},
    {"evicted_clients", "evicted_clients_total"}, {"evicted_scripts", "evicted_scripts_total"},
    {"total_eviction_exceeded_time", "eviction_exceeded_time_ms_total"}, {"keyspace_hits", "keyspace_hits_total"},
    {"keyspace_misses", "keyspace_misses_total"}, {"unexpected_error_replies"}, {"total_error_replies"},
    {"dump_payload_sanitizations"}, {"total_reads_processed"}, {"total_writes_processed"},
    {"io_threaded_reads_processed"}, {"io_threaded_writes_processed"},
    {"client_query_buffer_limit_disconnections", "client_query_buffer_limit_disconnections_total"},
    {"client_output_buffer_limit_disconnections", "client_output_buffer_limit_disconnections_total"},
    {"reply_buffer_shrinks", "reply_buffer_shrinks_total"}, {"reply_buffer_expands", "reply_buffer_expands_total"},
    {"eventloop_cycles", "eventloop_cycles_total"}, {"eventloop_duration_sum", "eventloop_duration_sum_usec_total"},
    {"eventloop_duration_cmd_sum", "eventloop_duration_cmd_sum_usec_total"},
    {"acl_access_denied_auth", "acl_access_denied_auth_total"},
    {"acl_access_denied_cmd", "acl_access_denied_cmd_total"}, {"acl_access_denied_key", "acl_access_denied_key_total"},
    {"acl_access_denied_channel", "acl_access_denied_channel_total"},
    // CPU
    {"used_cpu_sys", "cpu_sys_seconds_total"}, {"used_cpu_user", "cpu_user_seconds_total"},
    {"used_cpu_sys_children", "cpu_sys_children_seconds_total"},
    {"used_cpu_user_children", "cpu_user_children_seconds_total"},
    {"used_cpu_sys_main_thread", "cpu_sys_main_thread_seconds_total"},
    {"used_cpu_user_main_thread", "cpu_user_main_thread_seconds_total"},
    {"used_active_time_main_thread", "active_time_main_thread_seconds_total"},
};
// clang-format on

using InfoFields = std::unordered_map<std::string_view, InfoField>;

void AddFields(std::span<const FieldName> names, ProbeType type, InfoFields& fields) {
  for (auto& [field, series] : names)
    fields.emplace(field, InfoField{"redis_" + std::string(series.empty() ? field : series), type,
                                    "The field " + std::string(field) + " of INFO."});
}

// Null if the field is not exported in this way.
const InfoField* FindInfoField(std::string_view field) {
  static const InfoFields kFields = [] {
    InfoFields fields;
    AddFields(kGaugeFields, ProbeType::kGauge, fields);
    AddFields(kCounterFields, ProbeType::kCounter, fields);
    return fields;
  }();
  const auto found = kFields.find(field);
  return found == kFields.end() ? nullptr : &found->second;
}

// The fields of one response to INFO.
class InfoText {
 public:
  using Field = std::pair<std::string_view, std::string_view>;

  explicit InfoText(std::string_view text) {
    for (std::string_view line : SplitWords(text, "\r\n")) {
      has_keyspace_ = has_keyspace_ || line == "# Keyspace";
      const std::size_t colon = line.find(':');
      if (colon != line.npos) fields_.emplace_back(line.substr(0, colon), line.substr(colon + 1));
    }
  }

  const std::vector<Field>& fields() const { return fields_; }
  bool has_keyspace() const { return has_keyspace_; }
  // Empty if there is no such field. It searches all fields, so it is only for a fixed number of names.
  std::string_view operator[](std::string_view name) const {
    const auto found = std::ranges::find(fields_, name, &Field::first);
    return found == fields_.end() ? std::string_view() : found->second;
  }

 private:
  std::vector<Field> fields_;
  bool has_keyspace_ = false;
};

std::optional<double> ToValue(std::string_view text) {
  if (text == "ok" || text == "err") return text == "ok";
  const auto value = ParseExact<double>(text);
  return value && std::isfinite(*value) ? value : std::nullopt;
}

// Adds `text`, divided by `per_unit`, if it is a number.
void AddValue(const ProbeMetric& metric, std::initializer_list<ProbeLabel> labels, std::string_view text,
              ProbePage& out, double per_unit = 1) {
  if (const auto value = ToValue(text)) out.Add(metric, labels, *value / per_unit);
}

std::optional<std::string_view> AfterPrefix(std::string_view prefix, std::string_view name) {
  return name.starts_with(prefix) ? std::optional(name.substr(prefix.size())) : std::nullopt;
}

void AddServerSeries(const InfoText& info, double now_unix_seconds, ProbePage& out) {
  std::vector<ProbeLabel> labels;
  for (auto* name : {"role", "redis_version", "redis_build_id", "redis_mode", "os", "maxmemory_policy", "tcp_port",
                     "run_id", "process_id", "master_replid"})
    labels.emplace_back(name, info[name]);
  for (auto* name : {"valkey_version", "valkey_release_stage"})
    if (!info[name].empty()) labels.emplace_back(name, info[name]);
  out.Add(GaugeSeries("redis_instance_info", "The version, role and identity of the server."), labels, 1);
  if (const auto uptime = ToValue(info["uptime_in_seconds"]))
    out.Add(GaugeSeries("redis_start_time_seconds", "When the server started."),
            std::floor(now_unix_seconds) - *uptime);
  AddValue(GaugeSeries("redis_latest_fork_seconds", "How long the last fork took."), {}, info["latest_fork_usec"], out,
           1e6);
  // INFO has these settings too, so they need no right to CONFIG GET.
  AddValue(GaugeSeries("redis_config_maxclients", "The setting maxclients."), {}, info["maxclients"], out);
  AddValue(GaugeSeries("redis_config_maxmemory", "The setting maxmemory."), {}, info["maxmemory"], out);
  AddValue(GaugeSeries("redis_config_repl_backlog_size", "The setting repl-backlog-size."), {},
           info["repl_backlog_size"], out);
}

void AddLinkToMaster(const InfoText& info, ProbePage& out) {
  const ProbeLabel host("master_host", info["master_host"]);
  const ProbeLabel port("master_port", info["master_port"]);
  out.Add(GaugeSeries("redis_slave_info", "The master of this replica."),
          {host, port, {"read_only", info["slave_read_only"]}}, 1);
  if (const std::string_view link = info["master_link_status"]; !link.empty())
    out.Add(GaugeSeries("redis_master_link_up", "Whether the replica is connected to its master."), {host, port},
            link == "up");
  AddValue(
      GaugeSeries("redis_master_last_io_seconds_ago", "Time since the master last sent data. -1: the link is down."),
      {host, port}, info["master_last_io_seconds_ago"], out);
  AddValue(GaugeSeries("redis_master_sync_in_progress", "Whether the replica is receiving a full copy."), {host, port},
           info["master_sync_in_progress"], out);
  AddValue(GaugeSeries("redis_slave_repl_offset", "The replication offset that the replica has applied."), {host, port},
           info["slave_repl_offset"], out);
}

// "ip=10.0.0.2,port=6379,state=online,offset=7805,lag=1"
void AddAttachedReplica(std::string_view text, ProbePage& out) {
  const std::initializer_list<ProbeLabel> labels = {{"slave_ip", Subfield(text, "ip")},
                                                    {"slave_port", Subfield(text, "port")},
                                                    {"slave_state", Subfield(text, "state")}};
  AddValue(
      GaugeSeries("redis_connected_slave_offset_bytes", "The replication offset that the replica has acknowledged."),
      labels, Subfield(text, "offset"), out);
  AddValue(GaugeSeries("redis_connected_slave_lag_seconds", "Time since the replica's last acknowledgement."), labels,
           Subfield(text, "lag"), out);
}

// "keys=3,expires=1,avg_ttl=0"
void AddDatabase(std::string_view database, std::string_view text, ProbePage& out) {
  const ProbeLabel db("db", database);
  AddValue(GaugeSeries("redis_db_keys", "Keys in the database."), {db}, Subfield(text, "keys"), out);
  AddValue(GaugeSeries("redis_db_keys_expiring", "Keys with a time to live."), {db}, Subfield(text, "expires"), out);
  AddValue(GaugeSeries("redis_db_avg_ttl_seconds", "The estimated mean time to live."), {db}, Subfield(text, "avg_ttl"),
           out, 1e3);
}

// INFO omits empty databases, and does not report how many there are. This assumes the default.
void AddEmptyDatabases(const InfoText& info, ProbePage& out) {
  const int databases = info["cluster_enabled"] == "1" ? 1 : 16;
  for (int number = 0; number < databases; ++number) {
    const std::string database = "db" + std::to_string(number);
    if (info[database].empty()) AddDatabase(database, "keys=0,expires=0", out);
  }
}

// "calls=21,usec=175,usec_per_call=8.33,rejected_calls=0,failed_calls=0"
void AddCommand(std::string_view command, std::string_view text, ProbePage& out) {
  const ProbeLabel cmd("cmd", command);
  AddValue(CounterSeries("redis_commands_total", "Calls of the command."), {cmd}, Subfield(text, "calls"), out);
  AddValue(CounterSeries("redis_commands_duration_seconds_total", "Time spent executing the command."), {cmd},
           Subfield(text, "usec"), out, 1e6);
  AddValue(CounterSeries("redis_commands_rejected_calls_total", "Calls that were rejected before their execution."),
           {cmd}, Subfield(text, "rejected_calls"), out);
  AddValue(CounterSeries("redis_commands_failed_calls_total", "Calls that failed during their execution."), {cmd},
           Subfield(text, "failed_calls"), out);
}

// A script can invent any number of codes, and an older server counts each.
constexpr std::size_t kUsualErrorCodes = 1000;
constexpr std::string_view kErrorPrefix = "errorstat_";

// Adds the codes from the position `first` to the one before `end`.
void AddErrorCodes(const InfoText& info, std::size_t first, std::size_t end, ProbePage& out) {
  std::size_t position = 0;
  for (auto& [name, value] : info.fields()) {
    const auto code = AfterPrefix(kErrorPrefix, name);
    if (!code) continue;
    if (position >= first && position < end)
      AddValue(CounterSeries("redis_errors_total", "Error replies by their code."), {{"err", *code}},
               Subfield(value, "count"), out);
    ++position;
  }
}

// "p50=0.001,p99=1.003,p99.9=4.015". As in redis_exporter, the label `quantile` is a percentage.
void AddLatency(std::string_view command, std::string_view text, std::string_view statistics, ProbePage& out) {
  constexpr ProbeMetric kLatency{"redis_latency_percentiles_usec", ProbeType::kSummary,
                                 "Execution time of the command in microseconds, since the statistics were reset."};
  const auto calls = ToValue(Subfield(statistics, "calls"));
  const auto microseconds = ToValue(Subfield(statistics, "usec"));
  if (!calls || !microseconds) return;
  const ProbeLabel cmd("cmd", command);
  for (std::string_view percentile : Split(text, ',')) {
    const std::size_t equals = percentile.find('=');
    if (!percentile.starts_with('p') || equals == percentile.npos) continue;
    const std::string_view percent = percentile.substr(1, equals - 1);
    if (ToValue(percent)) AddValue(kLatency, {cmd, {"quantile", percent}}, percentile.substr(equals + 1), out);
  }
  out.AddPart(kLatency, "_sum", {cmd}, *microseconds);
  out.AddPart(kLatency, "_count", {cmd}, *calls);
}

// "name=mymaster,status=ok,address=10.0.0.1:6379,slaves=2,sentinels=3"
void AddMonitoredMaster(std::string_view text, ProbePage& out) {
  const ProbeLabel name("master_name", Subfield(text, "name"));
  const ProbeLabel address("master_address", Subfield(text, "address"));
  const std::string_view status = Subfield(text, "status");
  if (status.empty()) return;
  out.Add(GaugeSeries("redis_sentinel_master_status", "Whether the Sentinel considers the master up."),
          {name, address, {"master_status", status}}, status == "ok");
  AddValue(GaugeSeries("redis_sentinel_master_slaves", "Replicas that the Sentinel knows."), {name, address},
           Subfield(text, "slaves"), out);
  AddValue(GaugeSeries("redis_sentinel_master_sentinels", "Sentinels that the Sentinel knows, including itself."),
           {name, address}, Subfield(text, "sentinels"), out);
}

template <class Server>
double CountUp(const std::vector<Server>& servers) {
  return static_cast<double>(
      std::ranges::count_if(servers, [](auto& server) { return !server.flags.s_down && !server.flags.o_down; }));
}

// redis_exporter puts the text of the error into a label. That text may repeat anything, so this names only its kind.
std::string_view KindOfError(const absl::Status& error) {
  if (error.ok()) return "";
  switch (OutcomeOf(error)) {
    case PollOutcome::kClosed:
      return "connection refused";
    case PollOutcome::kSilent:
      return "no response";
    case PollOutcome::kRefusingWork:
      return "server unavailable";
    case PollOutcome::kRejectsExporter:
      return "exporter rejected";
    default:
      return "local error";
  }
}

}  // namespace

void AddUpSeries(const absl::Status& status, ProbePage& out) {
  out.AddAlways(GaugeSeries("redis_up", "Whether the server responds to INFO."), {}, status.ok());
  out.AddAlways(GaugeSeries("redis_exporter_last_scrape_error", "1 if redis_up is 0. The log has the whole error."),
                {{"err", KindOfError(status)}}, !status.ok());
}

void AddInfoSeries(std::string_view text, double now_unix_seconds, ProbePage& out, bool skips_empty_databases) {
  const InfoText info(text);
  std::unordered_map<std::string_view, std::string_view> statistics;  // By the command.
  for (auto& [name, value] : info.fields())
    if (const auto command = AfterPrefix("cmdstat_", name)) statistics.emplace(*command, value);
  for (auto& [name, value] : info.fields()) {
    if (const InfoField* field = FindInfoField(name)) {
      AddValue({field->series, field->type, field->help}, {}, value, out);
    } else if (const auto command = AfterPrefix("cmdstat_", name)) {
      AddCommand(*command, value, out);
    } else if (const auto timed = AfterPrefix("latency_percentiles_usec_", name)) {
      AddLatency(*timed, value, statistics[*timed], out);
    } else if (const auto thread = AfterPrefix("used_active_time_io_thread_", name)) {
      AddValue(
          CounterSeries("redis_active_time_io_thread_seconds_total", "Time that the I/O thread has spent working."),
          {{"thread", *thread}}, value, out);
    } else if (NumberAfter("db", name)) {
      AddDatabase(name, value, out);
    } else if (NumberAfter("slave", name)) {
      AddAttachedReplica(value, out);
    } else if (NumberAfter("master", name)) {
      AddMonitoredMaster(value, out);
    }
  }
  AddErrorCodes(info, 0, kUsualErrorCodes, out);
  AddServerSeries(info, now_unix_seconds, out);
  if (info["role"] == "slave") AddLinkToMaster(info, out);
  if (info.has_keyspace() && !skips_empty_databases) AddEmptyDatabases(info, out);
}

void AddFurtherErrorSeries(std::string_view text, ProbePage& out) {
  if (text.size() < kUsualErrorCodes * kErrorPrefix.size()) return;  // It cannot have that many.
  const InfoText info(text);
  AddErrorCodes(info, kUsualErrorCodes, info.fields().size(), out);
}

std::vector<std::string> MonitoredMastersIn(std::string_view text) {
  constexpr std::size_t kMaxMasters = 200;
  const InfoText info(text);
  std::vector<std::string> masters;
  for (auto& [name, value] : info.fields())
    if (NumberAfter("master", name) && masters.size() < kMaxMasters) masters.emplace_back(Subfield(value, "name"));
  return masters;
}

bool IsClusterNode(std::string_view info) { return info.find("\ncluster_enabled:1") != info.npos; }

std::string_view FieldOfInfo(std::string_view info, std::string_view name) {
  const std::string start = "\n" + std::string(name) + ":";
  const std::size_t found = info.find(start);
  if (found == info.npos) return {};
  info.remove_prefix(found + start.size());
  return info.substr(0, info.find_first_of("\r\n"));
}

void AddClusterSeries(std::string_view text, ProbePage& out) {
  const InfoText info(text);
  for (auto& [field, value] : info.fields()) {
    if (!field.starts_with("cluster_")) continue;
    std::string name = "redis_" + std::string(field);
    if (field == "cluster_stats_messages_sent") name = "redis_cluster_messages_sent_total";
    if (field == "cluster_stats_messages_received") name = "redis_cluster_messages_received_total";
    AddValue(GaugeSeries(name, "A field of CLUSTER INFO. The state is 1 if it is ok."), {},
             value == "fail" ? "0" : value, out);
  }
}

void AddMasterSeries(const MonitoredMaster& master, const MasterReplies& replies, ProbePage& out) {
  // As in INFO, an IPv6 address has no brackets.
  const std::string address = master.address.host + ":" + std::to_string(master.address.port);
  auto add = [&](std::string_view name, std::string_view help, auto value) {
    out.Add(GaugeSeries(name, help), {{"master_name", master.name}, {"master_address", address}},
            static_cast<double>(value));
  };
  add("redis_sentinel_master_setting_ckquorum", "The configured quorum.", master.quorum);
  add("redis_sentinel_master_setting_down_after_milliseconds", "The setting down-after-milliseconds.",
      master.down_after.count());
  add("redis_sentinel_master_setting_failover_timeout", "The setting failover-timeout, in milliseconds.",
      master.failover_timeout.count());
  add("redis_sentinel_master_setting_parallel_syncs", "The setting parallel-syncs.", master.parallel_syncs);
  add("redis_sentinel_master_config_epoch", "The configuration epoch, which grows with each failover.",
      master.config_epoch);
  add("redis_sentinel_master_last_ok_ping_reply_seconds", "Time since the master's last valid response to PING.",
      static_cast<double>(master.last_ok_ping.count()) / 1e3);
  if (const auto replicas = ParseReplicas(replies.replicas); replicas.ok())
    add("redis_sentinel_master_ok_slaves", "Replicas that the Sentinel considers up.", CountUp(*replicas));
  if (const auto others = ParseSentinels(replies.sentinels); others.ok())
    add("redis_sentinel_master_ok_sentinels", "Sentinels that the Sentinel considers up, including itself.",
        1 + CountUp(*others));
  if (!ParseCkquorum(replies.ckquorum).ok()) return;
  // A failed check is an error reply.
  const bool passed = replies.ckquorum.ok();
  const std::string message = passed ? replies.ckquorum->text : std::string(replies.ckquorum.status().message());
  out.Add(GaugeSeries("redis_sentinel_master_ckquorum_status", "Whether SENTINEL CKQUORUM succeeds."),
          {{"master_name", master.name}, {"message", message}}, passed);
}
