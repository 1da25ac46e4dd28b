#pragma once
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "common/config/config.h"
#include "common/config/target_labels.h"
#include "common/endpoint/host_port.h"
#include "common/endpoint/tls_options.h"
#include "exporters/postgres-ha/connection_options.h"
#include "exporters/postgres-ha/evidence.h"
#include "exporters/postgres-ha/query_file.h"
#include "exporters/postgres-ha/server_parameters.h"

// What the configuration says. A data set is one PostgreSQL history: the entries of `clusters` with
// the same name, one for each site. The first is the one that leads while all is well.

struct StaticMember {
  std::string name, host;
  int port = 5432;
};

struct RouteOptions {
  RouteKind kind = RouteKind::kReadWrite;
  std::string host;
  int port = 0;
};

// What an HTTP server requires of the exporter.
struct HttpAccess {
  TlsOptions tls;
  std::string user;
  Secret password;
  bool operator==(const HttpAccess&) const = default;
};

// If HAProxy has no proxy of this name, the write proxy is recognised by its servers.
constexpr std::string_view kUsualWriteProxy = "primary";
// This one is not missed if HAProxy has none of that name.
constexpr std::string_view kUsualReadProxy = "replicas";

struct HaproxyOptions {
  std::string url;                    // unix:/path/of/stats.sock, or http://host:port/;csv
  std::string rw_proxy, ro_proxy;     // the names of the two proxies
  HttpAccess http;                   // of the statistics page
  std::string unmasked_url = {};      // `url` with the token in its query, if it has one. It is never shown.
  bool operator==(const HaproxyOptions&) const = default;

  std::string socket() const;         // Its path. Empty if the statistics come by HTTP.
  std::string name() const;           // That path, or else host:port.
};

struct EtcdOptions {
  std::vector<std::string> endpoints; // http://host:port
  bool watch = false;                 // follow the lock and the requests of Patroni as etcd pushes them
  std::string prefix;                 // of the scope's keys: /service/sentinel/
  HttpAccess http;
  bool operator==(const EtcdOptions&) const = default;
};

// The identity with which the application connects.
struct ApplicationOptions {
  ConnectionOptions connection;  // without host and port
  std::string statement = {};
  Duration timeout = std::chrono::seconds(5);
  bool writes = true;            // Its transactions must not be read-only by default.
  bool operator==(const ApplicationOptions&) const = default;
};

// The groups of series that /probe can leave out, under the names of postgres_exporter's collectors.
// replication_slot stands for the former names of the slots' series.
constexpr std::string_view kProbeCollectors[] = {
    "database", "database_wraparound", "locks", "postmaster", "replication", "replication_slot", "replication_slots",
    "roles", "settings", "stat_activity", "stat_archiver", "stat_bgwriter", "stat_checkpointer", "stat_database",
    "stat_replication", "stat_user_tables", "statio_user_tables", "wal"};

// Those that it serves only on request.
constexpr std::string_view kOptionalCollectors[] = {
    "buffercache_summary", "long_running_transactions", "process_idle", "stat_activity_autovacuum",
    "stat_progress_vacuum", "stat_statements", "stat_wal_receiver", "statio_user_indexes"};

// What the collector stat_statements serves.
struct StatementOptions {
  int limit = 100;
  bool shows_texts = false;
  int text_length = 120;
  std::vector<std::string> skipped_databases = {}, skipped_users = {};
  bool operator==(const StatementOptions&) const = default;
};

// How /probe serves the members of a site.
struct ProbeOptions {
  bool direct = false;  // Each scrape tries the server itself, as postgres_exporter does, whatever the polls find.
  TargetLabels labels = {};  // For every series.
  std::vector<std::string> skipped_collectors = {};
  std::vector<std::string> skipped_databases = {};  // They have no size, and "*" does not stand for them.
  std::vector<std::string> added_collectors = {};
  StatementOptions statements = {};
  Duration long_transaction = {};  // The collector long_running_transactions counts those of this age.
  QueryFile queries = {};
  // Besides `database`, all custom queries run in the first, and those without `master` in the second, which may be "*".
  std::vector<std::string> master_databases = {}, query_databases = {};
  // For the custom queries, by database. One without an entry has those of `database`, or else those of "".
  std::map<std::string, ServerParameters> query_parameters = {};
  bool operator==(const ProbeOptions&) const = default;
};

// Whether a label of this name may be added to every series of /probe.
bool IsSeriesLabelName(const std::string& name);

// When the test login makes the server write a temporary file.
enum class DiskTest { kNever, kAfterFailedWrites, kAlways };

struct SiteOptions {
  std::string name;                   // label target_site
  std::vector<std::string> patroni;   // http://host:port; one is enough
  std::vector<StaticMember> members;
  ConnectionOptions connection;       // without host and port
  HttpAccess http;
  QueryTimeout query_timeout;
  Duration look_interval{}, look_deadline{};  // The latter is the UsualPoll() of query_timeout.
  std::vector<RouteOptions> routes;   // at most one of each kind
  bool read_only_accepts_primary = false;
  Duration route_interval{}, canary_interval{};  // of fresh sessions; canary 0: none
  Duration heartbeat_interval{};        // 0: none
  DiskTest disk_test = DiskTest::kAlways;
  std::vector<HaproxyOptions> haproxies;
  EtcdOptions etcd;
  TargetLabels labels;                // of its members in /discovery
  ProbeOptions probe;
  std::vector<ConnectionOptions> poolers;  // The consoles of PgBouncer.
  std::optional<int> expected_members;  // absent: as many as are known
  std::optional<Duration> failover_time;  // Declares a failover manager other than Patroni, and how long it takes.
  bool manages_synchronous_standbys = false;  // That manager removes a failed standby from synchronous_standby_names.
  bool demotes_old_leader = false;            // That manager starts a former leader as a standby.
  // The voting servers of a store other than etcd, and the machines that can serve the routes. An empty list declares
  // that none is on a machine of the data set. An absent one means that this is unknown.
  std::optional<std::vector<HostPort>> store_servers;
  std::optional<std::vector<std::string>> route_hosts;
  // Times that the servers do not publish. The defaults are those of Patroni's example for HAProxy, and of etcd.
  Duration route_switch_time = std::chrono::seconds(6);
  Duration store_election_timeout = std::chrono::seconds(1);
};

// What is still well, beyond RTO and RPO: alert rules take these from the page.
struct Objectives {
  double replication_lag_seconds = 10;
  double connections_ratio = 0.8;         // of max_connections without the reserved ones
  std::optional<int> application_connections = {};  // what the pool of one application may open
  double slot_retained_bytes = 2147483648;
  double transaction_seconds = 3600;      // how long one may be open
  double clock_offset_seconds = 0.5;      // of a server against the exporter
  double client_wait_seconds = 15;        // for a lock or a pooled connection
  int lock_queue_sessions = 5;            // so many behind one transaction are an outage for them

  // How many sessions of one application are still well.
  std::optional<double> PoolSessions() const {
    return application_connections ? std::optional(*application_connections * connections_ratio) : std::nullopt;
  }
};

struct DataSetOptions {
  std::string name;                   // label pg_cluster
  std::vector<SiteOptions> sites;
  Duration forget_after{};
  Duration forget_standby_after = std::chrono::hours(24);  // See UnlistedStandby.
  // Replaces look_interval for a single server that streams to no standby. Absent if watch.interval is given.
  std::optional<Duration> lone_interval;
  double rto_objective_seconds = 120, rpo_objective_seconds = 300;
  Objectives objectives;
  std::vector<std::string> anchors;   // host:port that answer as long as our own network works
  std::optional<ApplicationOptions> application;
  std::vector<std::string> table_databases;  // whose tables /probe describes; "*": all
  double loss_accepted_unix_seconds = 0;     // Data that was found missing until then is no fault.
  std::vector<std::string> transient;        // See IsTransient().

  std::set<std::string> DeclaredDatabases() const;         // Their loss pages.
  const SiteOptions* Site(const std::string& site) const;  // Null if there is none of this name.
};

// The host and port of a URL, and the URL with an address in place of its host.
std::string UrlAt(const std::string& url, const std::string& address);

// The longest that a look at a member may take: so long the evidence of the others may be held back.
Duration LongestLookDeadline(const DataSetOptions& options);

// Reads the whole file; `fields` without keys gives the local default: Patroni at
// http://127.0.0.1:8008 and libpq's environment. Errors as Fields::Finish() says them.
absl::StatusOr<std::vector<DataSetOptions>> ReadConfig(Fields& fields);
