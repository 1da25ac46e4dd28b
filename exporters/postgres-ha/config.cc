#include "exporters/postgres-ha/config.h"

#include <algorithm>

#include <set>

#include "common/app/configuration.h"
#include "common/config/moment.h"
#include "common/config/server.h"
#include "common/config/transient.h"
#include "common/endpoint/host_port.h"
#include "common/endpoint/ssl_mode.h"
#include "common/endpoint/url.h"
#include "common/text/strings.h"
#include "common/text/typed_value.h"
#include "common/verdict/lost_data.h"
#include "exporters/postgres-ha/data_source.h"

using namespace std::chrono_literals;

namespace {

constexpr Duration kRemoteDeadline = 2s;

// The keys of a connection, in `defaults` and in each entry of `clusters`.
void ReadConnection(Fields& fields, ConnectionOptions& c) {
  fields.AllowEmpty({"user", "sslmode", "sslrootcert", "sslcert", "sslkey"});
  c.user = fields.String("user", c.user);
  const Secret password = fields.Secret("password");
  if (!password.empty()) c.password = password;
  if (fields.Strings("database").size() > 1)
    fields.Error("database", "must be a single value: list the other databases in the cluster's 'table_statistics'");
  else
    c.database = BareValue(fields.String("database", c.database));
  if (fields.Has("database")) c.is_default_database = false;
  c.sslmode = fields.String("sslmode", c.sslmode);
  if (!c.sslmode.empty())  // else libpq's default
    c.sslmode = fields.Choice("sslmode", c.sslmode,
                              {"disable", "allow", "prefer", "require", "verify-ca", "verify-full"});
  const bool system = BareValue(fields.String("sslrootcert")) == "system";  // no file: libpq 16
  c.sslrootcert = system ? "system" : fields.File("sslrootcert", c.sslrootcert);
  c.sslcert = fields.File("sslcert", c.sslcert);
  c.sslkey = fields.File("sslkey", c.sslkey);
  for (const std::string_view key : kSafeguards) {
    if (!fields.Has(key)) continue;
    const bool is_switch = key == "channel_binding" || key == "gssencmode";
    c.safeguards[std::string(key)] = is_switch ? fields.Choice(key, "", {"disable", "prefer", "require"})
                                               : std::string(BareValue(fields.String(key)));
    if (!LibpqDefaults().contains(std::string(key))) fields.Error(key, "the installed libpq is too old to obey it");
  }
}

// Keeps the protection that the keys or libpq's own settings ask for. Call it once nothing inherits from `c` any more.
void EnforceProtection(ConnectionOptions& c, const std::map<std::string, std::string>& libpq) {
  const std::string mode = c.sslmode.empty() ? libpq.at("sslmode") : c.sslmode;
  const std::string verifying = SslModeThatVerifies(mode, c.sslrootcert.empty() ? libpq.at("sslrootcert") : c.sslrootcert);
  if (verifying != mode) c.sslmode = verifying;
  // The exporter switches this off otherwise, because GSSAPI's calls have no deadline.
  if (libpq.at("gssencmode") == "require") c.safeguards.emplace("gssencmode", "require");
}

std::vector<std::string> ReadPatroni(Fields& fields) {
  auto urls = fields.Strings("patroni");
  for (auto& url : urls)
    if (url.find(',') != url.npos) fields.Error("patroni", "write several URLs as a list: [http://10.0.0.11:8008, "
                                                           "http://10.0.0.12:8008]");
    else url = ReadUrl(fields, "patroni", url, "http://10.0.0.11:8008");
  return urls;
}

std::vector<StaticMember> ReadMembers(Fields& fields) {
  std::vector<StaticMember> members;
  std::set<std::string> names;
  for (Fields& item : fields.Maps("members")) {
    StaticMember m;
    m.host = BareValue(item.Required("host"));
    if (m.host.starts_with('[') && m.host.ends_with(']')) m.host = m.host.substr(1, m.host.size() - 2);
    // The directory of a socket may come later, with its server.
    const bool local = m.host.starts_with('/') && m.host.find(".s.PGSQL.") == m.host.npos;
    if (const std::string why = local ? "" : WhyNoHost(m.host); !why.empty()) item.Error("host", why);
    else if (!local) ReadHost(item, "host", m.host);
    m.port = item.Integer("port", 5432, 1, 65535);
    m.name = item.String("name");
    if (m.name.empty()) m.name = m.host + ":" + std::to_string(m.port);
    item.Once(names, "name", m.name, "member");
    members.push_back(std::move(m));
  }
  return members;
}

// The data set of that name, made from `inherited` when it is new.
DataSetOptions& DataSetOf(std::vector<DataSetOptions>& all, const std::string& name, const DataSetOptions& inherited) {
  for (auto& set : all)
    if (set.name == name) return set;
  all.push_back(inherited);
  all.back().name = name;
  return all.back();
}

// What every site has unless its entry says otherwise: the login, how often to poll, and how long to wait.
SiteOptions ReadSiteDefaults(Fields& defaults, Fields& watch, Fields& heartbeat) {
  SiteOptions site;
  site.connection.database = "postgres";
  site.connection.is_default_database = true;
  ReadConnection(defaults, site.connection);
  site.query_timeout = ReadQueryTimeout(defaults);
  site.look_deadline = site.query_timeout.limit;
  site.look_interval = watch.Time("interval", 250ms, 50ms, 1h);
  site.route_interval = watch.Time("route_interval", 5s, 250ms, 1h);
  site.canary_interval = watch.Time("canary_interval", 15s, 0s, 1h);
  if (site.canary_interval > 0s && site.canary_interval < 1s)
    watch.Error("canary_interval", "must be at least 1s, or 0s to switch that check off");
  if (watch.String("disk_test") == "auto") site.disk_test = DiskTest::kAfterFailedWrites;
  else if (!watch.Bool("disk_test", true)) site.disk_test = DiskTest::kNever;
  site.heartbeat_interval = heartbeat.Time("interval", 1s, 100ms, 1h);
  if (!heartbeat.Bool("enabled", false)) site.heartbeat_interval = 0s;
  else if (site.canary_interval == 0s) heartbeat.Error("enabled", "needs watch.canary_interval");
  return site;
}

HttpAccess ReadHttpAccess(Fields& fields) {
  return {.tls = ReadTls(fields), .user = ReadUserWithPassword(fields), .password = fields.Secret("password")};
}

void ReadRoutes(Fields fields, SiteOptions& site) {
  for (auto [key, kind] : {std::pair("rw", RouteKind::kReadWrite), {"ro", RouteKind::kReadOnly}}) {
    std::string text = fields.String(key);
    if (text.empty()) continue;
    // Without a host, libpq connects to the local socket, where a pooler may listen.
    const auto local = ParseHostPort(text);
    if (local.ok() && local->host.empty() && local->port != 0) site.routes.push_back({kind, "", local->port});
    else if (auto address = ReadHostPort(fields, key, text)) site.routes.push_back({kind, address->host, address->port});
  }
  site.read_only_accepts_primary = fields.Bool("ro_accepts_primary", false);
  if (fields.Has("hosts")) site.route_hosts = fields.Strings("hosts");
  site.route_switch_time = fields.Time("switch_time", site.route_switch_time, 0s, 1h);
}

std::vector<HaproxyOptions> ReadHaproxies(Fields& cluster) {
  std::vector<HaproxyOptions> all;
  std::set<std::string> urls;
  for (Fields& fields : cluster.Maps("haproxy")) {
    HaproxyOptions o;
    o.url = BareValue(fields.Required("url"));
    bool socket = o.url.starts_with("unix:/");
    if (!o.url.empty() && !socket) o.url = ReadExactUrl(fields, "url", o.url, "http://10.0.0.10:7000");
    if (!socket && !o.url.empty()) o.unmasked_url = BareUrl(fields.Confidential("url"));
    fields.Once(urls, "url", o.url, "HAProxy");
    o.rw_proxy = fields.String("rw_proxy", std::string(kUsualWriteProxy));
    o.ro_proxy = fields.String("ro_proxy", std::string(kUsualReadProxy));
    o.http = ReadHttpAccess(fields);
    RequireHttps(fields, "url", {o.url}, o.http.tls);
    all.push_back(std::move(o));
  }
  return all;
}

// Patroni's scope is `name`, unless it is given.
EtcdOptions ReadEtcd(Fields fields, const std::string& name) {
  EtcdOptions o;
  std::set<std::string> given;
  for (auto& text : fields.Strings("endpoints")) {
    std::string url = ReadUrl(fields, "endpoints", text, "http://10.0.0.21:2379");
    fields.Once(given, "endpoints", url);
    o.endpoints.push_back(std::move(url));
  }
  o.watch = fields.Bool("watch", false);
  if (o.watch && o.endpoints.empty()) fields.Error("watch", "needs 'endpoints'");
  fields.AllowEmpty({"namespace"});
  std::string space = fields.String("namespace", "/service/");
  if (!space.starts_with('/')) space = '/' + space;
  if (!space.ends_with('/')) space += '/';
  o.prefix = space + fields.String("scope", name) + '/';
  o.http = ReadHttpAccess(fields);
  RequireHttps(fields, "endpoints", o.endpoints, o.http.tls, o.http.password);
  return o;
}

// Replaces only those that are given.
void ReadObjectives(Fields fields, DataSetOptions& set) {
  set.rto_objective_seconds = Seconds(fields.Time("rto", FromSeconds(set.rto_objective_seconds), 1ms, 24h));
  set.rpo_objective_seconds = Seconds(fields.Time("rpo", FromSeconds(set.rpo_objective_seconds), 0s, 24h));
  auto seconds = [&](std::string_view key, double or_else) {
    return Seconds(fields.Time(key, FromSeconds(or_else), 1ms, 24h * 365));
  };
  Objectives& o = set.objectives;
  o.replication_lag_seconds = seconds("replication_lag", o.replication_lag_seconds);
  o.connections_ratio = fields.Number("connections", o.connections_ratio, 0, 1);
  if (fields.Has("connections") && o.connections_ratio == 0) fields.Error("connections", "must be more than 0");
  if (fields.Has("application_connections"))
    o.application_connections = fields.Integer("application_connections", 1, 1, 1'000'000);
  o.slot_retained_bytes = fields.Size("slot_retained", o.slot_retained_bytes, 1, 1e18);
  o.transaction_seconds = seconds("transaction", o.transaction_seconds);
  o.clock_offset_seconds = seconds("clock_offset", o.clock_offset_seconds);
  o.client_wait_seconds = Seconds(fields.Time("client_wait", FromSeconds(o.client_wait_seconds), 1s, 2min));
  o.lock_queue_sessions = fields.Integer("lock_queue", o.lock_queue_sessions, 1, 1'000'000);
}

void ReadStoreServers(Fields& fields, SiteOptions& site) {
  if (fields.Has("store_servers")) site.store_servers.emplace();
  std::set<std::string> given;
  for (auto& text : fields.Strings("store_servers")) {
    fields.Once(given, "store_servers", text);
    if (auto server = ReadHostPort(fields, "store_servers", text)) site.store_servers->push_back(*server);
  }
  if (site.store_servers && !site.etcd.endpoints.empty())
    fields.Error("store_servers", "is for stores other than etcd; remove it or 'etcd.endpoints'");
  const bool may_be_consul = !given.empty() && !site.patroni.empty();
  site.store_election_timeout =
      fields.Time("store_election_timeout", may_be_consul ? 5s : site.store_election_timeout, 1ms, 1min);
}

void ReadPoolers(Fields& cluster, SiteOptions& site) {
  Fields fields = cluster.Map("pgbouncer");
  ConnectionOptions console = site.connection;
  ReadConnection(fields, console);
  if (fields.Has("database")) fields.Error("database", "the console is always the database 'pgbouncer'");
  console.database = "pgbouncer";
  console.session_settings = false;
  std::set<std::string> given;
  for (auto& text : fields.Strings("addresses")) {
    fields.Once(given, "addresses", text);
    const auto address = ReadHostPort(fields, "addresses", text);
    if (!address) continue;
    console.host = address->host;
    console.port = address->port;
    site.poolers.push_back(console);
  }
  if (cluster.Has("pgbouncer") && given.empty()) cluster.Error("pgbouncer", "needs 'addresses'");
}

// The application trusts the same servers as the exporter, but inherits none of its credentials.
ApplicationOptions ReadApplication(Fields fields, const ConnectionOptions& exporter) {
  ApplicationOptions application;
  ConnectionOptions& connection = application.connection;
  connection.sslmode = exporter.sslmode;
  connection.sslrootcert = exporter.sslrootcert;
  connection.safeguards = exporter.safeguards;
  connection.database = fields.Required("user");
  ReadConnection(fields, connection);
  connection.session_settings = false;
  application.statement = fields.String("statement", "select 1");
  application.timeout = fields.Time("timeout", application.timeout, 100ms, 8s);
  application.writes = fields.Bool("writes", true);
  return application;
}

const std::vector<std::string_view> kLabelsOfTables = {"datname", "schemaname", "relname"};

std::vector<std::string> ReadCollectors(Fields& fields, std::string_view key, const std::string& example) {
  std::vector<std::string> collectors = fields.Strings(key);
  for (auto& name : collectors)
    if (std::ranges::count(kProbeCollectors, name) + std::ranges::count(kOptionalCollectors, name) == 0)
      fields.Error(key, "not a collector: '" + name + "' (like " + example + ")");
  return collectors;
}

StatementOptions ReadStatements(Fields fields) {
  const StatementOptions defaults;
  return {.limit = fields.Integer("limit", defaults.limit, 1, 1'000'000'000),
          .shows_texts = fields.Bool("texts", false),
          .text_length = fields.Integer("text_length", defaults.text_length, 1, 1'000'000'000),
          .skipped_databases = BareValues(fields.Strings("skip_databases")),
          .skipped_users = BareValues(fields.Strings("skip_users"))};
}

std::map<std::string, ServerParameters> ReadQuerySessions(Fields& probe) {
  std::map<std::string, ServerParameters> by_database;
  for (Fields& session : probe.Maps("query_sessions")) {
    ServerParameters& parameters = by_database[session.Required("database")];
    Fields given = session.Map("parameters");
    for (const std::string& name : given.Keys()) {
      parameters[AsciiLower(name)] = given.Confidential(name);
      if (!IsParameterName(name)) given.Error(name, "not the name of a parameter (like search_path)");
    }
  }
  return by_database;
}

// A further site has the collectors and queries of the first, unless it names its own.
ProbeOptions ReadProbe(Fields& cluster, const ProbeOptions& first) {
  Fields fields = cluster.Map("probe");
  ProbeOptions probe{.direct = fields.Bool("direct", false),
                     .skipped_collectors = ReadCollectors(fields, "skip_collectors", "stat_user_tables"),
                     .skipped_databases = BareValues(fields.Strings("skip_databases")),
                     .added_collectors = first.added_collectors,
                     .statements = fields.Has("statements") ? ReadStatements(fields.Map("statements")) : first.statements,
                     .long_transaction = fields.Time("long_transaction", first.long_transaction, 0s, 8760h),
                     .queries = first.queries,
                     .master_databases = BareValues(fields.Strings("master_databases")),
                     .query_databases = BareValues(fields.Strings("query_databases")),
                     .query_parameters = fields.Has("query_sessions") ? ReadQuerySessions(fields) : first.query_parameters};
  if (ServerParameters given = OptionsOfVariables().parameters; !given.empty()) probe.query_parameters[""] = std::move(given);
  ReadTargetLabels(fields, kLabelsOfTables, probe.labels);
  if (cluster.Has("collectors")) probe.added_collectors = ReadCollectors(cluster, "collectors", "stat_statements");
  const bool tolerates_errors = fields.Bool("tolerate_broken_queries", false);
  const std::string file(BareValue(cluster.String("queries_file")));
  if (file.empty()) return probe;
  probe.queries = ReadQueryFile(file);
  for (auto& warning : probe.queries.warnings) cluster.Warn("queries_file", warning);
  if (tolerates_errors) return probe;
  for (auto& error : probe.queries.errors) cluster.Error("queries_file", error);
  return probe;
}

void ReadCluster(Fields& fields, const SiteOptions& defaults, DataSetOptions& set) {
  SiteOptions site = defaults;
  fields.AllowEmpty({"site"});
  site.name = fields.String("site", "local");
  for (auto& other : set.sites)
    if (other.name == site.name)
      fields.Error("site", "cluster '" + set.name + "' has site '" + site.name +
                               "' already; list all servers of a site in one entry: patroni: [URL, URL]");
  site.patroni = ReadPatroni(fields);
  site.members = ReadMembers(fields);
  if (site.patroni.empty() && site.members.empty() && !fields.Has("members"))
    fields.Error("", "cluster '" + set.name + "' needs 'patroni' or 'members'");
  ReadConnection(fields, site.connection);
  Fields patroni_tls = fields.Map("patroni_tls");
  site.http.tls = ReadTls(patroni_tls);
  RequireHttps(fields, "patroni", site.patroni, site.http.tls);
  ReadRoutes(fields.Map("routes"), site);
  if (int n = fields.Integer("expected_members", 0, 1, 200)) site.expected_members = n;
  if (fields.Has("failover_time")) site.failover_time = fields.Time("failover_time", 60s, 1s, 1h);
  if (site.failover_time && !site.patroni.empty())
    fields.Error("failover_time", "is for other failover managers; Patroni reports its own times");
  site.haproxies = ReadHaproxies(fields);
  site.etcd = ReadEtcd(fields.Map("etcd"), set.name);
  site.manages_synchronous_standbys = fields.Bool("manages_synchronous_standbys", false);
  if (site.manages_synchronous_standbys && !site.failover_time)
    fields.Error("manages_synchronous_standbys", "needs 'failover_time'");
  site.demotes_old_leader = fields.Bool("demotes_old_leader", false);
  if (site.demotes_old_leader && !site.failover_time) fields.Error("demotes_old_leader", "needs 'failover_time'");
  ReadStoreServers(fields, site);
  ReadPoolers(fields, site);
  if (!set.sites.empty()) site.labels = set.sites.front().labels;
  ReadTargetLabels(fields, {"pg_cluster", "target_site", "member"}, site.labels);
  site.probe = ReadProbe(fields, set.sites.empty() ? ProbeOptions() : set.sites.front().probe);
  for (auto& database : BareValues(fields.Strings("table_statistics"))) set.table_databases.push_back(database);
  for (auto& pattern : ReadTransient(fields)) set.transient.push_back(pattern);
  set.loss_accepted_unix_seconds = std::max(set.loss_accepted_unix_seconds, ReadMoment(fields, "accept_data_loss"));
  if (fields.Has("application")) {
    if (set.application) fields.Error("application", "is given for another site already, and applies to all sites");
    set.application = ReadApplication(fields.Map("application"), site.connection);
  }
  QueryTimeout& timeout = site.query_timeout;
  timeout = ReadQueryTimeout(fields, set.sites.empty() ? timeout : timeout.AtLeast(kRemoteDeadline));
  if (site.probe.direct) timeout.key = "query_timeout or SENTINEL_QUERY_TIMEOUT";
  site.look_deadline = timeout.limit;
  set.sites.push_back(std::move(site));
  for (auto& each : set.sites)
    each.connection.is_application_database = std::ranges::count(set.table_databases, each.connection.database) > 0;
}

}  // namespace

std::set<std::string> DataSetOptions::DeclaredDatabases() const {
  std::set<std::string> names(table_databases.begin(), table_databases.end());
  for (const SiteOptions& site : sites)
    if (!site.connection.is_default_database) names.insert(site.connection.database);
  if (application) names.insert(application->connection.database);
  std::erase_if(names, [&](auto& one) { return one.empty() || one == "*" || IsTransient(transient, one); });
  return names;
}

const SiteOptions* DataSetOptions::Site(const std::string& site) const {
  auto found = std::find_if(sites.begin(), sites.end(), [&](auto& s) { return s.name == site; });
  return found == sites.end() ? nullptr : &*found;
}

bool IsSeriesLabelName(const std::string& name) {
  return IsTargetLabelName(name) && name != "instance" && std::ranges::count(kLabelsOfTables, name) == 0;
}

std::string HaproxyOptions::socket() const {
  constexpr std::string_view kScheme = "unix:";
  return url.starts_with(kScheme) ? url.substr(kScheme.size()) : "";
}

std::string HaproxyOptions::name() const { return socket().empty() ? HostPortOf(url) : socket(); }

std::string UrlAt(const std::string& url, const std::string& address) {
  std::string changed = WithHost(url, Bracketed(address));
  if (changed.ends_with('/')) changed.pop_back();  // The callers append a path.
  return changed;
}

Duration LongestLookDeadline(const DataSetOptions& options) {
  Duration longest{};
  for (auto& site : options.sites) longest = std::max(longest, site.look_deadline);
  return longest;
}

absl::StatusOr<std::vector<DataSetOptions>> ReadConfig(Fields& fields) {
  std::vector<DataSetOptions> all;
  Fields defaults = fields.Map("defaults"), watch = fields.Map("watch"), heartbeat = fields.Map("heartbeat");
  const SiteOptions site_defaults = ReadSiteDefaults(defaults, watch, heartbeat);
  DataSetOptions inherited;
  ReadObjectives(fields.Map("objectives"), inherited);
  std::set<std::string> with_objectives;
  for (Fields& cluster : fields.Maps("clusters")) {
    DataSetOptions& set = DataSetOf(all, cluster.Has("name") ? cluster.Required("name") : "postgres", inherited);
    ReadCluster(cluster, site_defaults, set);
    if (cluster.Has("objectives") && !with_objectives.insert(set.name).second)
      cluster.Error("objectives", "is given for another site already, and applies to all sites");
    ReadObjectives(cluster.Map("objectives"), set);
  }
  if (fields.LeftOut("clusters")) {
    SiteOptions& local = DataSetOf(all, "postgres", inherited).sites.emplace_back(site_defaults);
    local.name = "local";
    local.patroni = {"http://127.0.0.1:8008"};
    if (IsSet("PGHOST"))
      fields.Warn("", "PGHOST is ignored, and the Patroni on this host is monitored: for one server, set DATA_SOURCE_URI "
                      "to HOST:PORT/DATABASE");
  }

  Duration forget_after = fields.Time("forget_after", 1h, 1s, 24h * 365);
  auto anchors = fields.Strings("anchors");
  for (auto& anchor : anchors) ReadHostPort(fields, "anchors", anchor);
  const auto libpq = LibpqDefaults();
  for (auto& set : all) {
    if (set.application) EnforceProtection(set.application->connection, libpq);
    for (auto& site : set.sites) {
      EnforceProtection(site.connection, libpq);
      for (auto& console : site.poolers) EnforceProtection(console, libpq);
    }
    set.forget_after = forget_after;
    if (fields.Has("forget_after")) set.forget_standby_after = forget_after;
    if (!watch.Has("interval")) set.lone_interval = 1s;
    set.anchors = anchors;
    for (auto& site : set.sites) site.connection.may_fall_back = site.connection.database != kFallbackDatabase;
  }
  if (all.empty()) fields.Error("clusters", "needs at least one cluster");
  auto read = fields.Finish();
  if (!read.ok()) return read;
  return all;
}
