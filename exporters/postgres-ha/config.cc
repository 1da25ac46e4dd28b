#include "exporters/postgres-ha/config.h"

#include <algorithm>

#include <set>

#include "common/app/configuration.h"
#include "common/config/moment.h"
#include "common/config/server.h"
#include "common/config/transient.h"
#include "common/endpoint/host_port.h"
#include "common/verdict/lost_data.h"
#include "exporters/postgres-ha/config_site.h"

using namespace std::chrono_literals;

namespace {

constexpr Duration kRemoteDeadline = 2s;

// The keys of a connection, in `defaults` and in each entry of `clusters`.
void ReadConnection(Fields& fields, ConnectionOptions& c) {
  c.user = fields.String("user", c.user);
  const Secret password = fields.Secret("password");
  if (!password.empty()) c.password = password;
  c.database = fields.String("database", c.database);
  if (fields.Has("database")) c.is_default_database = false;
  c.sslmode = fields.String("sslmode", c.sslmode);
  if (!c.sslmode.empty())  // else libpq's default
    fields.Choice("sslmode", "",
                  {"disable", "allow", "prefer", "require", "verify-ca", "verify-full"});
  const bool system = fields.String("sslrootcert") == "system";  // no file: libpq 16
  c.sslrootcert = system ? "system" : fields.File("sslrootcert", c.sslrootcert);
  c.sslcert = fields.File("sslcert", c.sslcert);
  c.sslkey = fields.File("sslkey", c.sslkey);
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
    m.host = item.Required("host");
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

// The data set of that name, made when it is new.
DataSetOptions& DataSetOf(std::vector<DataSetOptions>& all, const std::string& name) {
  for (auto& set : all)
    if (set.name == name) return set;
  all.push_back({});
  all.back().name = name;
  return all.back();
}

// How often to look, and how long to wait.
struct Pacing {
  QueryTimeout timeout;
  Duration interval, route_interval, canary_interval, heartbeat_interval;
  std::optional<Duration> lone_interval;
  bool tests_disk;
};

Pacing ReadPacing(Fields& top, Fields& defaults) {
  Fields watch = top.Map("watch"), heartbeat = top.Map("heartbeat");
  Pacing p;
  p.timeout = ReadQueryTimeout(defaults);
  p.interval = watch.Time("interval", 250ms, 50ms, 1h);
  if (!watch.Has("interval")) p.lone_interval = 1s;
  p.route_interval = watch.Time("route_interval", 5s, 250ms, 1h);
  p.canary_interval = watch.Time("canary_interval", 15s, 0s, 1h);
  if (p.canary_interval > 0s && p.canary_interval < 1s)
    watch.Error("canary_interval", "must be at least 1s, or 0s to switch that check off");
  p.tests_disk = watch.Bool("disk_test", true);
  p.heartbeat_interval = heartbeat.Time("interval", 1s, 100ms, 1h);
  if (!heartbeat.Bool("enabled", false)) p.heartbeat_interval = 0s;
  else if (p.canary_interval == 0s) heartbeat.Error("enabled", "needs watch.canary_interval");
  return p;
}

void SetIntervals(const Pacing& pacing, SiteOptions& site) {
  site.look_interval = pacing.interval;
  site.query_timeout = pacing.timeout;
  site.look_deadline = pacing.timeout.limit;
  site.route_interval = pacing.route_interval;
  site.canary_interval = pacing.canary_interval;
  site.tests_disk = pacing.tests_disk;
  site.heartbeat_interval = pacing.heartbeat_interval;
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
  connection.database = fields.Required("user");
  ReadConnection(fields, connection);
  connection.session_settings = false;
  application.statement = fields.String("statement", "select 1");
  application.timeout = fields.Time("timeout", application.timeout, 100ms, 8s);
  application.writes = fields.Bool("writes", true);
  return application;
}

const std::vector<std::string_view> kLabelsOfTables = {"datname", "schemaname", "relname"};

ProbeOptions ReadProbe(Fields fields) {
  ProbeOptions probe{.direct = fields.Bool("direct", false),
                     .skipped_collectors = fields.Strings("skip_collectors"),
                     .skipped_databases = fields.Strings("skip_databases")};
  ReadTargetLabels(fields, kLabelsOfTables, probe.labels);
  for (auto& collector : probe.skipped_collectors)
    if (std::ranges::count(kProbeCollectors, collector) == 0)
      fields.Error("skip_collectors", "not a collector: '" + collector + "' (like stat_user_tables)");
  return probe;
}

void ReadCluster(Fields& fields, const ConnectionOptions& defaults, Pacing pacing,
                 std::vector<DataSetOptions>& all) {
  DataSetOptions& set = DataSetOf(all, fields.Has("name") ? fields.Required("name") : "postgres");
  SiteOptions site;
  site.name = fields.String("site", "local");
  for (auto& other : set.sites)
    if (other.name == site.name)
      fields.Error("site", "cluster '" + set.name + "' has site '" + site.name +
                               "' already; list all servers of a site in one entry: patroni: [URL, URL]");
  site.patroni = ReadPatroni(fields);
  site.members = ReadMembers(fields);
  if (site.patroni.empty() && site.members.empty() && !fields.Has("members"))
    fields.Error("", "cluster '" + set.name + "' needs 'patroni' or 'members'");
  site.connection = defaults;
  ReadConnection(fields, site.connection);
  Fields patroni_tls = fields.Map("patroni_tls");
  site.http.tls = ReadTls(patroni_tls);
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
  site.probe = ReadProbe(fields.Map("probe"));
  for (auto& database : fields.Strings("table_statistics")) set.table_databases.push_back(database);
  for (auto& pattern : ReadTransient(fields)) set.transient.push_back(pattern);
  set.loss_accepted_unix_seconds = std::max(set.loss_accepted_unix_seconds, ReadMoment(fields, "accept_data_loss"));
  if (fields.Has("application")) {
    if (set.application) fields.Error("application", "is given for another site already, and applies to all sites");
    set.application = ReadApplication(fields.Map("application"), site.connection);
  }
  pacing.timeout = ReadQueryTimeout(fields, set.sites.empty() ? pacing.timeout : pacing.timeout.AtLeast(kRemoteDeadline));
  if (site.probe.direct) pacing.timeout.key = "query_timeout or SENTINEL_QUERY_TIMEOUT";
  SetIntervals(pacing, site);
  set.sites.push_back(std::move(site));
  for (auto& each : set.sites)
    each.connection.is_application_database = std::ranges::count(set.table_databases, each.connection.database) > 0;
}

void UseLocalDefault(std::vector<DataSetOptions>& all, const ConnectionOptions& defaults,
                     const Pacing& pacing) {
  DataSetOptions& set = DataSetOf(all, "postgres");
  SiteOptions site;
  site.name = "local";
  site.patroni = {"http://127.0.0.1:8008"};
  site.connection = defaults;
  SetIntervals(pacing, site);
  set.sites.push_back(std::move(site));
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

HostPort EndpointOf(const std::string& url) { return ParseHostPort(HostPortOf(url)).value_or(HostPort()); }

std::string UrlAt(const std::string& url, const std::string& address) {
  const std::size_t host = url.find("://") + 3;
  const std::size_t after_host = std::min(url.find_first_of(":/", host), url.size());
  return url.substr(0, host) + Bracketed(address) + url.substr(after_host);
}

Duration LongestLookDeadline(const DataSetOptions& options) {
  Duration longest{};
  for (auto& site : options.sites) longest = std::max(longest, site.look_deadline);
  return longest;
}

absl::StatusOr<std::vector<DataSetOptions>> ReadConfig(Fields& fields) {
  std::vector<DataSetOptions> all;
  ConnectionOptions connection;
  connection.database = "postgres";
  connection.is_default_database = true;
  Fields defaults = fields.Map("defaults");
  ReadConnection(defaults, connection);
  const Pacing pacing = ReadPacing(fields, defaults);
  for (Fields& cluster : fields.Maps("clusters")) ReadCluster(cluster, connection, pacing, all);
  if (fields.LeftOut("clusters")) {
    UseLocalDefault(all, connection, pacing);
    if (IsSet("PGHOST"))
      fields.Warn("", "PGHOST is ignored, and the Patroni on this host is monitored: for one server, set DATA_SOURCE_URI "
                      "to HOST:PORT/DATABASE");
  }

  Fields objectives = fields.Map("objectives");
  double rto = Seconds(objectives.Time("rto", 120s, 1ms, 24h));
  double rpo = Seconds(objectives.Time("rpo", 300s, 0s, 24h));
  const Objectives further = ReadObjectives(objectives);
  Duration forget_after = fields.Time("forget_after", 1h, 1s, 24h * 365);
  auto anchors = fields.Strings("anchors");
  for (auto& anchor : anchors) ReadHostPort(fields, "anchors", anchor);
  for (auto& set : all) {
    set.rto_objective_seconds = rto;
    set.rpo_objective_seconds = rpo;
    set.objectives = further;
    set.forget_after = forget_after;
    if (fields.Has("forget_after")) set.forget_standby_after = forget_after;
    set.lone_interval = pacing.lone_interval;
    set.anchors = anchors;
  }
  if (all.empty()) fields.Error("clusters", "needs at least one cluster");
  auto read = fields.Finish();
  if (!read.ok()) return read;
  return all;
}
