// Compares the leader with the standbys that may have to replace it.
#include <algorithm>
#include <cmath>
#include <cstdlib>

#include "common/endpoint/machines.h"
#include "common/text/strings.h"
#include "exporters/postgres-ha/forecast/forecast.h"

namespace {

using Value = const std::string&;

// Both servers give a setting in the same unit, which follows the number.
double Amount(Value value) { return std::strtod(value.c_str(), nullptr); }

bool OnlySuccessorHasIt(Value leader, Value) { return leader.empty(); }
bool SuccessorHasIt(Value, Value successor) { return !successor.empty(); }
bool BothHaveIt(Value leader, Value successor) { return !leader.empty() && !successor.empty(); }
bool IsOnOnSuccessor(Value, Value successor) { return successor == "on"; }
bool IsOffOnSuccessor(Value, Value successor) { return successor == "off"; }
bool IsLogicalOnSuccessor(Value, Value successor) { return successor == "logical"; }
bool IsNotLatestOnSuccessor(Value, Value successor) { return successor != "latest"; }
bool IsHigherOnSuccessor(Value leader, Value successor) { return Amount(successor) > Amount(leader); }
bool IsLowerOnSuccessor(Value leader, Value successor) { return Amount(successor) < Amount(leader); }
// The factor is beyond what the size of a machine explains.
bool IsFarHigherOnSuccessor(Value leader, Value successor) { return Amount(successor) > 64 * Amount(leader); }
// A timeout of 0 is off.
bool IsLongerOnSuccessor(Value leader, Value successor) {
  return Amount(successor) == 0 || (Amount(leader) > 0 && IsHigherOnSuccessor(leader, successor));
}
// A limit of -1 is off.
bool IsLaxerOnSuccessor(Value leader, Value successor) {
  return Amount(successor) < 0 || (Amount(leader) >= 0 && IsHigherOnSuccessor(leader, successor));
}
bool IsInstalledAndMissing(Value leader, Value successor) {
  return leader.ends_with(ReportedProperties::kInstalled) && successor.empty();
}
bool HasSameMajorVersion(Value leader, Value successor) {
  return std::floor(Amount(leader) / 10000) == std::floor(Amount(successor) / 10000);
}
// With `always`, a standby archives now, so its command has been tried.
bool KeepsArchiving(Value leader, Value successor) {
  return successor == "always" || (leader == "always" && successor == "on");
}
// The server shows this in place of the command while archive_mode is off, which is a difference of its own.
bool ArchivesOnBoth(Value leader, Value successor) { return leader == "(disabled)" || BothHaveIt(leader, successor); }

// A server that listens only on its own address would not serve a virtual one, or a pooler on its machine.
bool ListensAsWidely(Value leader, Value successor) {
  const auto breadth = [](Value setting) {
    const auto addresses = SplitWords(setting, ", ");
    const auto is_any = [](std::string_view one) { return one == "*" || one == "0.0.0.0" || one == "::"; };
    return std::ranges::any_of(addresses, is_any) ? SIZE_MAX : addresses.size();
  };
  return breadth(successor) >= breadth(leader);
}

bool IsNumberOrSwitch(std::string_view value) {
  constexpr std::string_view kUnits[] = {"", "us", "ms", "s", "min", "B", "kB", "MB", " x 8kB"};
  const std::string_view unit = value.substr(std::min(value.find_first_not_of("-.0123456789"), value.size()));
  return value == "on" || value == "off" || std::ranges::count(kUnits, unit) > 0;
}

// An extension's setting has a dot in its name, and may hold anything. Properties other than settings have a space.
bool IsTextOfExtension(const std::string& name, Value value) {
  return name.find('.') != name.npos && name.find(' ') == name.npos && !IsNumberOrSwitch(value);
}

constexpr DifferenceEffect kHarmless = DifferenceEffect::kHarmless;
constexpr DifferenceEffect kUnjudged = DifferenceEffect::kUnknown;
constexpr DifferenceEffect kBreaking = DifferenceEffect::kBreaking;

const DifferenceRules kPostgresDifferences = {
    .rules =
        {
            {"default_transaction_read_only", kBreaking, "it would reject writes", IsOnOnSuccessor},
            {"ssl", kBreaking, "clients that require TLS could not connect", IsOffOnSuccessor},
            {"extension *", kBreaking, "statements that use it would fail", IsInstalledAndMissing},
            {"extension *|logical slot *|collation *", kHarmless, {}, OnlySuccessorHasIt},
            // The patterns below are for settings, and would also match a slot called "user_directory".
            {"extension *|logical slot *|collation *|pg_hba.conf *", kUnjudged},

            // For PgBouncer, a limit or timeout of 0 is off.
            {"pgbouncer listen_*|pgbouncer unix_socket_*|pgbouncer *file|pgbouncer log_*|pgbouncer syslog*|"
             "pgbouncer verbose|pgbouncer stats_*|pgbouncer admin_users|pgbouncer user|pgbouncer peer_id|"
             "pgbouncer *_name|pgbouncer tcp_*|pgbouncer so_reuseport|pgbouncer min_pool_size",
             kHarmless,
             {},
             SuccessorHasIt},
            {"pgbouncer max_client_conn|pgbouncer *pool_size", kHarmless, {}, IsHigherOnSuccessor},
            {"pgbouncer *max_*connections|pgbouncer *_timeout", kHarmless, {}, IsLongerOnSuccessor},

            // These may end the replay early, or hold up the promotion.
            {"recovery_target_timeline", kUnjudged, {}, IsNotLatestOnSuccessor},
            {"recovery_target|recovery_target_lsn|recovery_target_name|recovery_target_time|recovery_target_xid|"
             "recovery_end_command",
             kUnjudged,
             {},
             SuccessorHasIt},
            // These follow from the role, or another precondition judges them.
            {"in_hot_standby|transaction_read_only|hot_standby*|primary_*|promote_trigger_file|recovery_*|"
             "restore_command|archive_cleanup_command|max_standby_*|wal_receiver_*|wal_retrieve_retry_interval|"
             "wal_decode_buffer_size|synchronous_standby_names|sync_replication_slots",
             kHarmless},
            // Names, paths and addresses. A file that only one server has, such as ssl_ca_file, is a feature.
            {"cluster_name|application_name|port|*_directory|*_directories|data_directory_mode|external_pid_file|"
             "bonjour*|event_source",
             kHarmless},
            {"*_file|ssl_crl_dir|krb_server_keyfile", kHarmless, {}, BothHaveIt},
            {"listen_addresses", kHarmless, {}, ListensAsWidely},
            // Logging and statistics.
            {"log_*|logging_collector|syslog_*|debug_print_*|debug_pretty_print|lc_messages|track_activit*|"
             "track_*_timing|track_functions|stats_*|compute_query_id|update_process_title|pg_stat_statements.*|"
             "auto_explain.*",
             kHarmless},
            // Each session may allocate these, so a standby that runs now has not shown that its memory suffices.
            {"temp_buffers|work_mem|maintenance_work_mem|logical_decoding_work_mem|hash_mem_multiplier",
             kUnjudged,
             {},
             IsFarHigherOnSuccessor},
            // Tuning for a machine of another size.
            {"shared_buffers|*shared_memory*|huge_page*|num_os_semaphores|*work_mem|*_buffers|hash_mem_multiplier|"
             "max_files_per_process|effective_*|*_io_concurrency|io_*|*_cost|*vacuum_cost_*|max_parallel_*|"
             "min_parallel_*|parallel_leader_participation|default_statistics_target|autovacuum_max_workers|"
             "autovacuum_worker_slots|autovacuum_naptime|autovacuum_*_threshold|autovacuum_*_scale_factor|"
             "vacuum_buffer_usage_limit|gin_pending_list_limit|bgwriter_*|checkpoint_*|*_flush_after|min_wal_size|"
             "max_wal_size|commit_delay|commit_siblings|wal_compression|wal_writer_delay|wal_skip_threshold|"
             "wal_init_zero|wal_recycle|tcp_*|jit*",
             kHarmless},
            // The successor allows at least what the leader allows.
            {"max_connections|max_worker_processes|max_wal_senders|max_replication_slots|max_prepared_transactions|"
             "max_locks_per_transaction|max_pred_locks_per_transaction|max_logical_replication_workers|"
             "max_sync_workers_per_subscription|max_stack_depth|wal_keep_size|authentication_timeout",
             kHarmless,
             {},
             IsHigherOnSuccessor},
            {"superuser_reserved_connections", kHarmless, {}, IsLowerOnSuccessor},
            {"statement_timeout|lock_timeout|transaction_timeout|idle_*session_timeout",
             kHarmless,
             {},
             IsLongerOnSuccessor},
            {"temp_file_limit|max_slot_wal_keep_size", kHarmless, {}, IsLaxerOnSuccessor},
            {"ssl|fsync|full_page_writes|wal_log_hints", kHarmless, {}, IsOnOnSuccessor},
            {"wal_level", kHarmless, {}, IsLogicalOnSuccessor},
            {"archive_mode", kHarmless, {}, KeepsArchiving},
            {"archive_command", kHarmless, {}, ArchivesOnBoth},
            {"version", kHarmless, {}, HasSameMajorVersion},
            {"server_version|server_version_num", kHarmless},
        },
    .is_secret = IsTextOfExtension};

// A setting that only `other` has changed has its default on this server.
ServerProperties Completed(const ReportedProperties& own, const ReportedProperties& other) {
  ServerProperties all = own.values;
  all.insert(other.defaults.begin(), other.defaults.end());
  return all;
}

// The settings of the PgBouncer on the member's machine, or null.
const ServerProperties* PoolerSettingsOf(const ClusterSnapshot& cluster, const MemberSnapshot& member) {
  for (auto& pooler : cluster.clients.poolers) {
    const auto address = ParseHostPort(pooler.address);
    if (address.ok() && MachineOf(address->host) == MachineOf(member.address.host)) return pooler.settings.get();
  }
  return nullptr;
}

// Only the names that both have count. PgBouncer lists a database that matches `*` only while it is in use, and each
// release adds settings.
void AddSharedNames(const ServerProperties& own, const ServerProperties& other, ServerProperties& out) {
  for (auto& [name, value] : own)
    if (other.contains(name)) out[name] = value;
}

}  // namespace

std::optional<ServerComparison> CompareWithLeader(const ClusterSnapshot& cluster, const MemberSnapshot& standby) {
  const MemberSnapshot* leader = cluster.leader();
  if (leader == nullptr || !leader->canary.properties || !standby.canary.properties) return std::nullopt;
  ServerProperties active = Completed(*leader->canary.properties, *standby.canary.properties);
  ServerProperties successor = Completed(*standby.canary.properties, *leader->canary.properties);
  const ServerProperties* active_pooler = PoolerSettingsOf(cluster, *leader);
  const ServerProperties* successor_pooler = PoolerSettingsOf(cluster, standby);
  if (active_pooler != nullptr && successor_pooler != nullptr) {
    AddSharedNames(*active_pooler, *successor_pooler, active);
    AddSharedNames(*successor_pooler, *active_pooler, successor);
  }
  return CompareServers({leader->label, active}, {standby.label, successor}, kPostgresDifferences,
                        std::min(leader->canary.described, standby.canary.described));
}

std::vector<ServerComparison> ComparisonsOf(const ClusterSnapshot& cluster) {
  std::vector<ServerComparison> comparisons;
  for (auto& m : cluster.members) {
    const bool is_excluded = m.patroni.entry && m.patroni.entry->nofailover;
    if (!m.prospect || !m.responds || is_excluded) continue;
    if (auto comparison = CompareWithLeader(cluster, m)) comparisons.push_back(*std::move(comparison));
  }
  return comparisons;
}
