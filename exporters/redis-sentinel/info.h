#pragma once
#include <array>
#include <chrono>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"
#include "common/endpoint/host_port.h"

// The answer to INFO, of a Redis node or of a Sentinel: what we use of it, from Redis 7.0 and 8.0
// and Valkey 8.1 (https://redis.io/docs/latest/commands/info/). Older versions lack fields.
//
// A field is absent when the answer does not have it (another role, another version, another
// section asked for), when it is garbled, and when it is negative, which is how Redis says that
// there is no such thing: second_repl_offset of a node that was never promoted, seconds since
// something that never happened. Of a field that comes twice the first counts.

// A replica as its master sees it: "slave0:ip=10.0.0.2,port=6379,state=online,offset=7805,lag=1".
struct AttachedReplica {
  HostPort address;              // as it announces itself
  long long offset_bytes = 0;    // acknowledged
  std::optional<long long> lag_seconds;  // since it last acknowledged
  bool needs_full_copy = false;          // It waits for a full resynchronization, or is receiving one.
};

// "db0:keys=3,expires=1,avg_ttl=0": what we use of it
struct Database {
  int number = 0;
  long long keys = 0;
  long long expires = 0;  // of them with a time to live
  long long with_expiring_fields = 0;  // Valkey drops such hashes while it loads, and does not count that.
};

enum class Role { kMaster, kReplica };

// Errors that tell of failovers, persistence, memory and rights. Scripts make up others.
constexpr std::array<std::string_view, 10> kErrorKinds = {
    "LOADING", "MASTERDOWN", "MISCONF",  "NOAUTH",   "NOPERM",
    "NOREPLICAS", "OOM",     "READONLY", "WRONGPASS", "ERR"};

struct Info {
  using Number = std::optional<long long>;
  using Seconds = std::optional<std::chrono::seconds>;
  using Yes = std::optional<bool>;

  // Server
  std::string flavor;   // "redis", or as the server calls itself: "valkey"
  std::string version;  // of that flavor, "" if it does not say
  std::string run_id;   // 40 hexadecimal digits, or ""; another after each restart
  Seconds uptime;
  Yes has_config_file;
  std::map<std::string, std::string> modules;  // Their versions, by name.
  Number server_time_microseconds;
  Number shutdown_in_milliseconds;  // while it waits for its replicas to stop; writes hang
  // Clients
  Number connected_clients, max_clients, blocked_clients;
  Number clients_with_timeout;  // Of the blocked ones.
  std::string paused_actions;  // "none", "write", "all"; "" below Valkey 8.1 and in Redis, unless PauseProbe finds one
  // Memory
  Number memory_used_bytes, memory_max_bytes;  // max: 0 is no limit
  Number memory_uncounted_bytes;  // of used, what does not count for the limit
  Number client_memory_bytes;     // The part of the used memory that belongs to the clients' connections.
  Number objects_to_free;         // lazyfree_pending_objects
  std::string memory_policy;      // maxmemory_policy: "noeviction", "volatile-lru", ...
  // Persistence. *_ok: the server said "ok"; other words than "ok" and "err" are garbled.
  Yes loading;        // answers INFO, and no command that needs data
  Yes async_loading;  // serves the old data while it loads
  Seconds loading_eta;
  Number unsaved_changes;        // rdb_changes_since_last_save
  Number rdb_last_save_unix;     // seconds; of the start, if it never saved
  Yes rdb_ok;                    // rdb_last_bgsave_status
  Seconds rdb_last_duration;     // absent: it never saved
  Yes rdb_saving;
  Number loaded_keys;            // rdb_last_load_keys_loaded
  Number expired_keys_at_load;   // rdb_last_load_keys_expired
  Yes aof_enabled, aof_rewriting;
  Yes aof_write_ok;              // false: writes and even PING are refused with MISCONF
  Yes aof_rewrite_ok;
  Number aof_rewrite_failures;   // in a row
  Number aof_base_bytes;         // 0 if it has neither loaded nor rewritten a file
  Number aof_size_bytes, aof_buffer_bytes, aof_pending_fsyncs, aof_delayed_fsyncs_total;
  // Stats
  Number connections_total, rejected_connections_total, commands_total, ops_per_second;
  Number net_input_bytes_total, net_output_bytes_total;
  Number replication_input_bytes_total;  // Since Redis 7.
  Number full_syncs_total, partial_syncs_total, refused_partial_syncs_total;
  Number hits_total, misses_total;  // Reads of keys.
  Number evicted_keys_total, expired_keys_total, fork_microseconds;
  Number flushes_total;  // Calls of FLUSHDB and FLUSHALL. Only a separate INFO commandstats shows them.
  Number full_flushes_total;  // Those of FLUSHALL.
  Number restored_keys_total;  // Those of RESTORE, which MIGRATE sends for each key.
  // Replication
  std::optional<Role> role;  // says what the node believes, not that it can be written
  std::string replication_id, second_replication_id;  // 40 hexadecimal digits; second: "" if none
  Number offset_bytes;         // master_repl_offset: what it has written or taken over
  Number second_offset_bytes;  // of second_replication_id it has all below this one
  Number backlog_size_bytes, backlog_bytes;
  Number connected_replicas;
  Number good_replicas;        // that min-replicas-to-write counts; absent while it is off
  std::string failover_state;  // of the command FAILOVER: "no-failover", or writes hang
  // The slaveN lines; none if one of them cannot be read.
  std::optional<std::vector<AttachedReplica>> replicas;
  // Of a replica:
  std::optional<HostPort> master;
  Yes link_up;
  Seconds last_io, link_down;    // since; last_io is absent while the link is down
  Yes sync_in_progress;
  Number replica_priority;       // 0: never to be promoted
  Yes replica_read_only;
  // Errorstats: replies with an error by their first word, one of kErrorKinds; "": all others. Absent below
  // Redis 6.2, and where the server has given up counting.
  std::optional<std::map<std::string, long long>> errors_total;
  // The same counts for CLUSTERDOWN and for codes that the exporter does not know. See IsUnfamiliarError().
  std::map<std::string, long long> unfamiliar_errors;
  long long busy_errors_total = 0;  // Replies while a script or a module command blocked it.
  Yes cluster_enabled;
  Yes cluster_ok;  // From CLUSTER INFO, which only a drop-in sends.
  // Keyspace: databases that hold keys. Absent if not asked for, or if one cannot be read: no
  // database must look empty that is not.
  std::optional<std::vector<Database>> databases;
  // The first field without which nobody can tell whether it takes writes, and that is missing or has a word that we do
  // not know; "": all is clear.
  std::string_view unclear;
  // Sentinel
  Number monitored_masters, running_scripts, queued_scripts, simulated_failures;
  Yes tilt;
  Seconds tilt_for;  // absent: not in TILT, or below Redis 7.0
};

inline bool IsSentinel(const Info& info) { return info.tilt.has_value() && !info.role; }
inline bool IsNeverPromoted(const Info& info) { return info.role == Role::kReplica && info.replica_priority == 0; }

// In all databases; absent: not known.
std::optional<long long> KeysOf(const Info& info);

// How often the node has returned an error with this code, one of kErrorKinds. 0 if it does not count them.
long long ErrorCount(const Info& info, const std::string& code);
// The commands that it has rejected for a missing login or right.
long long DeniedCommands(const Info& info);

struct RejectedCalls {
  long long housekeeping = 0;  // Clients do without these: health checks, monitoring, and optional greetings.
  long long writes = 0;        // Of the common commands.
  long long failed_greetings = 0, failed_logins = 0, logins = 0;  // Calls of HELLO that failed, and those of AUTH.
};
RejectedCalls ReadRejectedCalls(std::string_view commandstats);
// Reads the successful calls that flush or restore data.
void ReadFlushes(std::string_view commandstats, Info& info);
// The memory that counts towards maxmemory, which excludes the buffers of replicas and of the AOF.
long long CountedMemoryBytes(const Info& info);
// The connections that count towards maxclients.
long long CountedClients(const Info& info);
// Whether reaching maxmemory costs the node keys rather than writes, as in a cache.
bool EvictsKeys(const Info& info);

// DataLoss when nothing in `text` is known to us; its size is the caller's to bound. At most 1,024
// replicas and databases are read: with more of one, that one is absent.
absl::StatusOr<Info> ParseInfo(std::string_view text);
