#include "exporters/redis-sentinel/info.h"

#include <algorithm>
#include <unordered_map>
#include <variant>

#include "common/text/strings.h"
#include "exporters/redis-sentinel/answer_error.h"
#include "exporters/redis-sentinel/answer_text.h"

namespace {

constexpr std::size_t kMaxOfAKind = 1024;  // replicas, databases
constexpr std::size_t kMaxWordBytes = 64;
constexpr std::size_t kIdDigits = 40;
constexpr long long kMaxSeconds = 1LL << 32;  // a century and more; fits every clock of ours
constexpr long long kMaxErrors = 1LL << 53;   // Sums of a few such counts cannot overflow.

Info::Number ToNumber(std::string_view text) {
  auto number = ParseExact<long long>(text);
  return number && *number >= 0 ? number : std::nullopt;
}

Info::Seconds ToSeconds(std::string_view text) {
  auto number = ToNumber(text);
  if (!number || *number > kMaxSeconds) return {};
  return std::chrono::seconds(*number);
}

Info::Yes Either(std::string_view text, std::string_view yes, std::string_view no) {
  if (text != yes && text != no) return {};
  return text == yes;
}

std::string ToWord(std::string_view text) {
  if (text.size() > kMaxWordBytes || !IsVisibleAscii(text)) return "";
  return std::string(text);
}

std::string ToId(std::string_view text) {
  bool hexadecimal = text.find_first_not_of("0123456789abcdef") == text.npos;
  bool none = text.find_first_not_of('0') == text.npos;
  return hexadecimal && !none && text.size() == kIdDigits ? std::string(text) : "";
}

std::optional<AttachedReplica> ToReplica(std::string_view text) {
  auto address = ToAddress(Subfield(text, "ip"), Subfield(text, "port"));
  auto offset = ToNumber(Subfield(text, "offset"));
  if (!address || !offset || Subfield(text, "state").empty()) return {};
  const std::string_view state = Subfield(text, "state");
  const bool copies = state == "wait_bgsave" || state == "send_bulk" || state == "send_bulk_and_stream" ||
                      state == "bg_transfer" || state == "rdb_transmitted";
  return AttachedReplica{*address, *offset, ToNumber(Subfield(text, "lag")), copies};
}

std::optional<Database> ToDatabase(int number, std::string_view text) {
  auto keys = ToNumber(Subfield(text, "keys"));
  if (!keys) return {};
  return Database{number, *keys, ToNumber(Subfield(text, "expires")).value_or(0),
                  ToNumber(Subfield(text, "keys_with_volatile_items")).value_or(0)};
}

// What is only of use until all lines are read.
struct Draft {
  Info info;
  std::string redis_version, server_name, valkey_version;
  std::string role, master_host, master_port;
  std::vector<AttachedReplica> replicas;
  std::vector<Database> databases;
  std::map<std::string, long long> errors;
  bool replicas_garbled = false, databases_garbled = false, errors_garbled = false;
  bool keyspace = false, errorstats = false;  // the section is there
  bool known = false;                         // anything
};

// Where a line goes, and how it is read.
struct YesNo { Info::Yes Info::*to; };  // 1 or 0
struct OkErr { Info::Yes Info::*to; };  // ok or err
struct Link { Info::Yes Info::*to; };   // up or down
struct NotEmpty { Info::Yes Info::*to; };
struct Id { std::string Info::*to; };
struct Word { std::string Info::*to; };
using Destination = std::variant<Info::Number Info::*, Info::Seconds Info::*, YesNo, OkErr, Link,
                                 NotEmpty, Id, Word, std::string Draft::*>;

const std::unordered_map<std::string_view, Destination>& Destinations() {
  static const std::unordered_map<std::string_view, Destination> targets = {
      {"redis_version", &Draft::redis_version},
      {"server_name", &Draft::server_name},
      {"valkey_version", &Draft::valkey_version},
      {"run_id", Id{&Info::run_id}},
      {"uptime_in_seconds", &Info::uptime},
      {"config_file", NotEmpty{&Info::has_config_file}},
      {"server_time_usec", &Info::server_time_microseconds},
      {"shutdown_in_milliseconds", &Info::shutdown_in_milliseconds},
      {"connected_clients", &Info::connected_clients},
      {"maxclients", &Info::max_clients},
      {"blocked_clients", &Info::blocked_clients},
      {"clients_in_timeout_table", &Info::clients_with_timeout},
      {"paused_actions", Word{&Info::paused_actions}},
      {"used_memory", &Info::memory_used_bytes},
      {"maxmemory", &Info::memory_max_bytes},
      {"maxmemory_policy", Word{&Info::memory_policy}},
      {"mem_not_counted_for_evict", &Info::memory_uncounted_bytes},
      {"mem_clients_normal", &Info::client_memory_bytes},
      {"lazyfree_pending_objects", &Info::objects_to_free},
      {"loading", YesNo{&Info::loading}},
      {"async_loading", YesNo{&Info::async_loading}},
      {"loading_eta_seconds", &Info::loading_eta},
      {"rdb_changes_since_last_save", &Info::unsaved_changes},
      {"rdb_last_save_time", &Info::rdb_last_save_unix},
      {"rdb_last_bgsave_status", OkErr{&Info::rdb_ok}},
      {"rdb_last_bgsave_time_sec", &Info::rdb_last_duration},
      {"rdb_bgsave_in_progress", YesNo{&Info::rdb_saving}},
      {"rdb_last_load_keys_loaded", &Info::loaded_keys},
      {"rdb_last_load_keys_expired", &Info::expired_keys_at_load},
      {"aof_enabled", YesNo{&Info::aof_enabled}},
      {"aof_rewrite_in_progress", YesNo{&Info::aof_rewriting}},
      {"aof_last_write_status", OkErr{&Info::aof_write_ok}},
      {"aof_last_bgrewrite_status", OkErr{&Info::aof_rewrite_ok}},
      {"aof_rewrites_consecutive_failures", &Info::aof_rewrite_failures},
      {"aof_base_size", &Info::aof_base_bytes},
      {"aof_current_size", &Info::aof_size_bytes},
      {"aof_buffer_length", &Info::aof_buffer_bytes},
      {"aof_pending_bio_fsync", &Info::aof_pending_fsyncs},
      {"aof_delayed_fsync", &Info::aof_delayed_fsyncs_total},
      {"total_connections_received", &Info::connections_total},
      {"rejected_connections", &Info::rejected_connections_total},
      {"total_commands_processed", &Info::commands_total},
      {"instantaneous_ops_per_sec", &Info::ops_per_second},
      {"total_net_input_bytes", &Info::net_input_bytes_total},
      {"total_net_output_bytes", &Info::net_output_bytes_total},
      {"total_net_repl_input_bytes", &Info::replication_input_bytes_total},
      {"sync_full", &Info::full_syncs_total},
      {"sync_partial_ok", &Info::partial_syncs_total},
      {"sync_partial_err", &Info::refused_partial_syncs_total},
      {"keyspace_hits", &Info::hits_total},
      {"keyspace_misses", &Info::misses_total},
      {"evicted_keys", &Info::evicted_keys_total},
      {"expired_keys", &Info::expired_keys_total},
      {"latest_fork_usec", &Info::fork_microseconds},
      {"role", &Draft::role},
      {"master_replid", Id{&Info::replication_id}},
      {"master_replid2", Id{&Info::second_replication_id}},
      {"master_repl_offset", &Info::offset_bytes},
      {"second_repl_offset", &Info::second_offset_bytes},
      {"repl_backlog_size", &Info::backlog_size_bytes},
      {"repl_backlog_histlen", &Info::backlog_bytes},
      {"connected_slaves", &Info::connected_replicas},
      {"min_slaves_good_slaves", &Info::good_replicas},
      {"master_failover_state", Word{&Info::failover_state}},
      {"master_host", &Draft::master_host},
      {"master_port", &Draft::master_port},
      {"master_link_status", Link{&Info::link_up}},
      {"master_last_io_seconds_ago", &Info::last_io},
      {"master_link_down_since_seconds", &Info::link_down},
      {"master_sync_in_progress", YesNo{&Info::sync_in_progress}},
      {"slave_priority", &Info::replica_priority},
      {"slave_read_only", YesNo{&Info::replica_read_only}},
      {"cluster_enabled", YesNo{&Info::cluster_enabled}},
      {"sentinel_masters", &Info::monitored_masters},
      {"sentinel_tilt", YesNo{&Info::tilt}},
      {"sentinel_tilt_since_seconds", &Info::tilt_for},
      {"sentinel_running_scripts", &Info::running_scripts},
      {"sentinel_scripts_queue_length", &Info::queued_scripts},
      {"sentinel_simulate_failure_flags", &Info::simulated_failures},
  };
  return targets;
}

// Sets a field, unless an earlier line did.
struct Setter {
  Draft& draft;
  std::string_view text;

  template <class Field, class Value>
  static void Once(Field& field, Value value) { if (field == Field()) field = std::move(value); }

  void operator()(Info::Number Info::*to) { Once(draft.info.*to, ToNumber(text)); }
  void operator()(Info::Seconds Info::*to) { Once(draft.info.*to, ToSeconds(text)); }
  void operator()(YesNo flag) { Once(draft.info.*flag.to, Either(text, "1", "0")); }
  void operator()(OkErr status) { Once(draft.info.*status.to, Either(text, "ok", "err")); }
  void operator()(Link link) { Once(draft.info.*link.to, Either(text, "up", "down")); }
  void operator()(NotEmpty value) { Once(draft.info.*value.to, Info::Yes(!text.empty())); }
  void operator()(Id id) { Once(draft.info.*id.to, ToId(text)); }
  void operator()(Word word) { Once(draft.info.*word.to, ToWord(text)); }
  void operator()(std::string Draft::*to) { Once(draft.*to, std::string(text)); }
};

template <class Item>
void Keep(std::vector<Item>& items, std::optional<Item> item, bool& garbled) {
  if (!item || items.size() == kMaxOfAKind) garbled = true;
  else items.push_back(*std::move(item));
}

// Redis from 7.4 on empties the table when there are too many kinds, and says so.
void KeepError(Draft& draft, std::string_view name, std::string_view text) {
  auto count = ToNumber(Subfield(text, "count"));
  if (!count || name == "ERRORSTATS_DISABLED") {
    draft.errors_garbled = true;
    return;
  }
  if (name == "BUSY") draft.info.busy_errors_total = *count;
  const bool known = std::find(kErrorKinds.begin(), kErrorKinds.end(), name) != kErrorKinds.end();
  draft.errors[known ? std::string(name) : ""] += *count;
  auto& unfamiliar = draft.info.unfamiliar_errors;
  if (!known && IsUnfamiliarError(name) && unfamiliar.size() < kMaxOfAKind) unfamiliar.emplace(ToWord(name), *count);
}

void TakeLine(Draft& draft, std::string_view line) {
  if (line == "# Keyspace") draft.keyspace = draft.known = true;
  if (line == "# Errorstats") draft.errorstats = draft.known = true;
  std::size_t colon = line.find(':');
  if (colon == line.npos) return;
  std::string_view name = line.substr(0, colon), text = line.substr(colon + 1);
  if (auto found = Destinations().find(name); found != Destinations().end()) {
    draft.known = true;
    std::visit(Setter{draft, text}, found->second);
  } else if (name == "module" && draft.info.modules.size() < kMaxOfAKind) {
    draft.info.modules.emplace(ToWord(Subfield(text, "name")), ToWord(Subfield(text, "ver")));
  } else if (NumberAfter("slave", name)) {
    Keep(draft.replicas, ToReplica(text), draft.replicas_garbled);
  } else if (auto number = NumberAfter("db", name)) {
    Keep(draft.databases, ToDatabase(*number, text), draft.databases_garbled);
  } else if (constexpr std::string_view kError = "errorstat_"; name.starts_with(kError)) {
    KeepError(draft, name.substr(kError.size()), text);
  }
}

// Forks keep redis_version, at the version that they are compatible with.
void Name(Draft& draft) {
  Info& info = draft.info;
  info.flavor = ToWord(draft.server_name);
  if (info.flavor.empty() && !draft.redis_version.empty()) info.flavor = "redis";
  info.version = ToWord(info.flavor == "redis" ? draft.redis_version : draft.valkey_version);
}

// All versions tell these, where they tell anything of the kind. Words that a version has alone may be missing.
std::string_view Unclear(const Info& i) {
  auto is_none_of = [](const std::string& word, std::initializer_list<std::string_view> known) {
    return std::find(known.begin(), known.end(), word) == known.end();
  };
  const int persistence = i.loading.has_value() + i.rdb_ok.has_value() + i.aof_enabled.has_value() + i.aof_write_ok.has_value();
  if (persistence == 3 && !i.loading) return "loading";
  if (persistence == 3 && !i.rdb_ok) return "rdb_last_bgsave_status";
  if (persistence == 3 && !i.aof_write_ok && *i.aof_enabled) return "aof_last_write_status";
  if (i.memory_used_bytes && !i.memory_max_bytes) return "maxmemory";
  if (i.memory_max_bytes.value_or(0) > 0 && !i.memory_used_bytes) return "used_memory";
  if (is_none_of(i.paused_actions, {"", "none", "write", "all"})) return "paused_actions";
  if (is_none_of(i.failover_state, {"", "no-failover", "waiting-for-sync", "failover-in-progress"})) return "master_failover_state";
  if (i.memory_max_bytes.value_or(0) == 0 || i.memory_used_bytes.value_or(0) <= i.memory_max_bytes) return "";
  const std::string& policy = i.memory_policy;
  if (policy != "noeviction" && !policy.starts_with("volatile-") && !policy.starts_with("allkeys-")) return "maxmemory_policy";
  return i.memory_uncounted_bytes ? "" : "mem_not_counted_for_evict";
}

Info Finish(Draft draft) {
  Name(draft);
  Info& info = draft.info;
  if (draft.role == "master") info.role = Role::kMaster;
  if (draft.role == "slave") info.role = Role::kReplica;
  info.master = ToAddress(draft.master_host, draft.master_port);
  // A client that fetches a dump, such as redis-cli --rdb, appears as a replica without a port.
  std::erase_if(draft.replicas, [](auto& replica) { return replica.address.port == 0; });
  if (info.connected_replicas && !draft.replicas_garbled) info.replicas = std::move(draft.replicas);
  if (draft.keyspace && !draft.databases_garbled) info.databases = std::move(draft.databases);
  if (draft.errorstats && !draft.errors_garbled) info.errors_total = std::move(draft.errors);
  info.unclear = Unclear(info);
  return std::move(info);
}

}  // namespace

std::optional<long long> KeysOf(const Info& info) {
  if (!info.databases) return std::nullopt;
  long long keys = 0;
  for (auto& database : *info.databases) keys += database.keys;
  return keys;
}

long long ErrorCount(const Info& info, const std::string& code) {
  if (!info.errors_total) return 0;
  const auto found = info.errors_total->find(code);
  return found == info.errors_total->end() ? 0 : std::min(found->second, kMaxErrors);
}

long long DeniedCommands(const Info& info) { return ErrorCount(info, "NOAUTH") + ErrorCount(info, "NOPERM"); }

// A line reads "cmdstat_client|setinfo:calls=0,usec=0,usec_per_call=0.00,rejected_calls=7,failed_calls=0".
RejectedCalls ReadRejectedCalls(std::string_view commandstats) {
  constexpr std::string_view kPrefix = "cmdstat_";
  constexpr std::string_view kHousekeeping[] = {"ping", "info", "role", "client", "command", "config", "acl",
                                                "cluster", "slowlog", "latency", "memory", "replconf", "psync", "sync",
                                                "type"};  // A denied match of a watched pattern fails at TYPE.
  constexpr std::string_view kWrites[] = {"set", "setex", "psetex", "setnx", "mset", "incr", "incrby", "del", "unlink",
                                          "expire", "pexpire", "hset", "hmset", "hincrby", "lpush", "rpush", "sadd",
                                          "zadd", "xadd"};
  RejectedCalls rejected;
  for (std::string_view line : SplitWords(commandstats, "\r\n")) {
    if (!line.starts_with(kPrefix)) continue;
    line.remove_prefix(kPrefix.size());
    const std::string_view command = line.substr(0, line.find_first_of("|:"));
    const auto add_to = [&](long long& sum) {
      sum += std::min(kMaxErrors - sum, ToNumber(Subfield(line, "rejected_calls")).value_or(0));
    };
    if (std::ranges::count(kHousekeeping, command) > 0) add_to(rejected.housekeeping);
    if (std::ranges::count(kWrites, command) > 0) add_to(rejected.writes);
    const auto count = [&](std::string_view field) {
      return std::min(kMaxErrors, ToNumber(Subfield(line.substr(line.find(':') + 1), field)).value_or(0));
    };
    if (command == "hello") rejected.failed_greetings = count("failed_calls");
    if (command == "auth") rejected.failed_logins = count("failed_calls");
    if (command == "auth") rejected.logins = count("calls");
  }
  return rejected;
}

void ReadFlushes(std::string_view commandstats, Info& info) {
  const auto calls = [lines = SplitWords(commandstats, "\r\n")](std::string_view prefix) {
    for (std::string_view line : lines)
      if (line.starts_with(prefix)) {
        const auto count = [&](const char* name) { return ToNumber(Subfield(line.substr(prefix.size()), name)).value_or(0); };
        return std::clamp(count("calls") - count("failed_calls"), 0LL, kMaxErrors / 2);
      }
    return 0LL;
  };
  info.full_flushes_total = calls("cmdstat_flushall:");
  info.flushes_total = *info.full_flushes_total + calls("cmdstat_flushdb:");
  info.restored_keys_total = calls("cmdstat_restore:") + calls("cmdstat_restore-asking:");
}

long long CountedMemoryBytes(const Info& info) {
  return info.memory_used_bytes.value_or(0) - info.memory_uncounted_bytes.value_or(0);
}

long long CountedClients(const Info& info) { return info.connected_clients.value_or(0) + info.connected_replicas.value_or(0); }

// The volatile-* policies evict only keys with a time to live, so those have to be most of the data.
bool EvictsKeys(const Info& info) {
  if (info.memory_policy.starts_with("allkeys-")) return true;
  if (!info.memory_policy.starts_with("volatile-") || !info.databases) return false;
  double surplus = 0;
  for (auto& database : *info.databases) surplus += 2 * static_cast<double>(database.expires) - static_cast<double>(database.keys);
  return surplus > 0;
}

absl::StatusOr<Info> ParseInfo(std::string_view text) {
  Draft draft;
  while (!text.empty()) {
    std::string_view line = text.substr(0, text.find('\n'));
    text.remove_prefix(std::min(text.size(), line.size() + 1));
    if (line.ends_with('\r')) line.remove_suffix(1);
    TakeLine(draft, line);
  }
  if (!draft.known) return absl::DataLossError("invalid response to INFO: it has no known field");
  return Finish(std::move(draft));
}
