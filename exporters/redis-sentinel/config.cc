#include "exporters/redis-sentinel/config.h"

#include <algorithm>

#include "common/config/moment.h"
#include "common/config/server.h"
#include "common/config/transient.h"
#include "common/endpoint/machines.h"
#include "common/text/strings.h"
#include "exporters/redis-sentinel/answer_text.h"
#include "exporters/redis-sentinel/usual_exporter.h"

using namespace std::chrono_literals;

namespace {

std::string MessageOf(const absl::Status& status) { return std::string(status.message()); }

void ReadAuth(Fields& fields, RedisConnectionOptions& connection) {
  connection.user = fields.String("user");
  connection.password = fields.Secret("password");
  if (connection.user.empty() || fields.Has("password") || fields.Has("password_file")) return;
  fields.Error("user", "needs 'password' or 'password_file'");
}

std::optional<TlsOptions> ReadOptionalTls(Fields& fields, std::string_view key) {
  fields.WarnIfEmpty(key, "is empty, so there is no TLS, and passwords are sent in plain text; "
                          "write {} for TLS");
  const std::optional<TlsOptions> usual = TlsOfUsualCa();
  if (!fields.Has(key)) return usual;
  TlsOptions tls = ReadStreamTls(fields.Map(key));
  if (usual && tls.ca_file.empty()) tls.ca_file = usual->ca_file;
  return tls;
}

// As in "a:1, b:2", "a;b" or "a b".
bool IsSeveral(std::string_view text) {
  const std::size_t separator = text.find_first_of(",; \t\n", std::min(text.find_first_not_of(' '), text.size()));
  return text.find_first_not_of(",; \t\n", separator) != text.npos && separator != text.npos;
}

std::vector<RedisAddress> ReadAddresses(Fields& fields, std::string_view key, int default_port,
                                        const std::string& deployment) {
  std::vector<RedisAddress> addresses;
  std::set<std::string> given;
  const std::vector<std::string> texts = fields.Strings(key);
  for (auto& text : texts) {
    auto address = ParseRedisAddress(text, default_port);
    if (IsSeveral(text)) fields.Error(key, "write several addresses as a list: [HOST:PORT, HOST:PORT]");
    else if (!address.ok()) fields.Error(key, MessageOf(address.status()));
    else if (fields.Once(given, key, ToText(*address)))
      addresses.push_back(*address);
  }
  if (fields.Has(key) && texts.empty()) fields.Error(key, "the list of deployment '" + deployment + "' is empty");
  return addresses;
}

// The one master of a deployment without Sentinel has the deployment's name.
void ReadServers(Fields& fields, DeploymentConfig& o) {
  for (auto& server : ReadAddresses(fields, "servers", kRedisPort, o.name)) {
    o.servers.push_back(server);
    if (server.tls && !o.node.stream.tls) o.node.stream.tls = TlsOptions();
  }
  if (!fields.Has("servers")) return;
  o.masters = {o.name};
  for (auto* key : {"sentinels", "masters", "master_auth", "redis_nodes"})
    if (fields.Has(key)) fields.Error(key, "cannot be combined with 'servers', which is for Redis without Sentinel");
}

// "db2=jobs", or "jobs" for database 0, as in redis_exporter. A name with one of the `wildcards` is a pattern.
void ReadKeys(Fields& fields, std::string_view list, std::string_view wildcards, WatchedKey::Series series,
              std::set<WatchedKey>& keys) {
  constexpr std::size_t kMaxKeys = 1000;
  const std::vector<std::string> texts = fields.Strings(list);
  for (const std::string& text : texts) {
    const std::size_t equals = text.find('=');
    const auto database = equals == text.npos ? std::nullopt : NumberAfter("db", std::string_view(text).substr(0, equals));
    const std::string name = database ? text.substr(equals + 1) : text;
    if (name.empty()) fields.Error(list, "'" + text + "' names no key");
    keys.insert({database.value_or(0), name, name.find_first_of(wildcards) != name.npos, series});
  }
  if (texts.size() > kMaxKeys) fields.Error(list, "has more than " + std::to_string(kMaxKeys) + " entries");
}

// These keys stand for the flags of redis_exporter.
void ReadUsualSeries(Fields& drop_in, SeriesOptions& series) {
  constexpr std::string_view kWildcards = "*?[]^";
  ReadKeys(drop_in, "check_keys", kWildcards, WatchedKey::kSize, series.keys);
  ReadKeys(drop_in, "check_single_keys", "", WatchedKey::kSize, series.keys);
  ReadKeys(drop_in, "check_streams", kWildcards, WatchedKey::kStream, series.keys);
  ReadKeys(drop_in, "check_single_streams", "", WatchedKey::kStream, series.keys);
  series.skips_slow_log = drop_in.Bool("exclude_slowlog_metrics", false);
  series.skips_command_log = drop_in.Bool("exclude_commandlog_metrics", false);
  series.skips_latency = drop_in.Bool("exclude_latency_histogram_metrics", false);
  series.skips_consumers = drop_in.Bool("streams_exclude_consumer_metrics", false);
  series.skips_keys_on_master = drop_in.Bool("skip_checkkeys_for_role_master", false);
  series.skips_values = drop_in.Bool("disable_exporting_key_values", false);
  series.skips_empty_databases = !drop_in.Bool("incl_metrics_for_empty_databases", true);
}

void ReadDropIn(Fields& fields, DeploymentConfig& o) {
  if (!fields.Has("drop_in")) return;
  Fields drop_in = fields.Map("drop_in");
  o.drop_in_timeout = drop_in.Time("timeout", 15s, 1ms, 1h);
  for (auto& name : drop_in.Strings("masters")) o.drop_in_masters.insert(name);
  ReadUsualSeries(drop_in, o.series);
  if (o.servers.size() != 1) return fields.Error("drop_in", "needs exactly one address in 'servers'");
  o.drop_in_server = o.servers.front();
  o.sentinel = o.node;
}

void ReadAddressMap(Fields& fields, AddressMap& map) {
  std::set<std::string> given;
  for (Fields& item : fields.Maps("address_map")) {
    std::string announced = item.Required("announced"), dialled = item.Required("dialled");
    if (announced.empty() || dialled.empty()) continue;
    if (!given.insert(announced).second) item.Warn("announced", "'" + announced + "' is listed twice; only the first entry is used");
    if (auto added = map.Add(announced, dialled); !added.ok()) item.Error("", MessageOf(added));
  }
}

// An address is at one site: the one that has the network first would silently win.
void ReadNetworks(Fields& item, const std::vector<Site>& others, Site& site) {
  auto texts = item.Strings("networks");
  if (!item.Has("networks")) item.Error("", "site '" + site.name + "' needs 'networks'");
  else if (texts.empty()) item.Error("networks", "the list of site '" + site.name + "' is empty");
  for (auto& text : texts) {
    auto network = ParseRedisNetwork(text);
    if (!network.ok()) {
      item.Error("networks", MessageOf(network.status()));
      continue;
    }
    site.networks.push_back(*network);
    for (auto& other : others)
      if (std::count(other.networks.begin(), other.networks.end(), *network))
        item.Error("networks", "'" + text + "' already belongs to site '" + other.name + "'");
  }
}

std::vector<Site> ReadSites(Fields& fields) {
  std::vector<Site> sites;
  std::set<std::string> names;
  for (Fields& item : fields.Maps("sites")) {
    Site site{item.Required("name"), {}};
    item.Once(names, "name", site.name, "site");
    ReadNetworks(item, sites, site);
    sites.push_back(std::move(site));
  }
  return sites;
}

// Passwords that single masters have, over what all have.
void ReadMasterAuth(Fields& fields, DeploymentConfig& o) {
  std::set<std::string> given;
  for (Fields& item : fields.Maps("master_auth")) {
    std::string master = item.Required("master");
    if (!o.masters.empty() && !o.masters.count(master))
      item.Error("master", "'" + master + "' is not listed in 'masters'");
    RedisConnectionOptions connection = o.node;
    ReadAuth(item, connection);
    item.Once(given, "master", master);
    o.node_of.emplace(master, std::move(connection));
  }
}

void ReadRoute(Fields& item, const std::string& master, DeploymentConfig& o) {
  const std::string text = item.Required("rw");
  if (text.empty()) return;
  const auto address = ParseRedisAddress(text, kRedisPort);
  if (!address.ok()) return item.Error("rw", MessageOf(address.status()));
  o.routes.emplace(master, *address);
}

// The master of a route has to be listed, so that a misspelt name is reported instead of never being checked.
void ReadRoutes(Fields& fields, DeploymentConfig& o) {
  std::set<std::string> given;
  if (Fields routes = fields.Map("routes"); fields.Has("routes")) {
    if (o.masters.size() != 1)
      fields.Error("routes", "needs exactly one name in 'masters'; for several masters, use 'master_routes'");
    const std::string master = o.masters.empty() ? "" : *o.masters.begin();
    given.insert(master);
    ReadRoute(routes, master, o);
  }
  for (Fields& item : fields.Maps("master_routes")) {
    const std::string master = item.Required("master");
    if (!master.empty() && !o.masters.contains(master)) item.Error("master", "'" + master + "' is not listed in 'masters'");
    item.Once(given, "master", master);
    ReadRoute(item, master, o);
  }
}

std::optional<ApplicationOptions> ReadApplication(Fields& fields) {
  // None of these writes, waits or scans. Redis itself keeps the scripts from writing.
  static const std::vector<std::string> kReadOnlyCommands = {
      "ping", "dbsize", "exists", "type", "ttl", "pttl", "get", "mget", "strlen", "hget", "hmget", "hexists", "hlen",
      "llen", "scard", "sismember", "zcard", "zscore", "xlen", "json.type", "ft.info", "eval_ro", "evalsha_ro", "fcall_ro"};
  fields.WarnIfEmpty("application", "is empty, so it is not checked; write {} for the default user without a password");
  if (!fields.Has("application")) return std::nullopt;
  Fields item = fields.Map("application");
  RedisConnectionOptions login;
  ReadAuth(item, login);
  ApplicationOptions application{login.user, login.password, item.Integer("database", 0, 0, 1'000'000), item.Strings("command")};
  std::vector<std::string>& command = application.command;
  if (command.size() == 1) {
    const std::string line = command.front();
    const auto words = SplitWords(line, " ");
    command = std::vector<std::string>(words.begin(), words.end());
  }
  if (command.empty()) command = {"PING"};
  if (std::ranges::count(kReadOnlyCommands, AsciiLower(command.front())) == 0)
    item.Error("command", "must begin with one of these read-only commands: " + Join(kReadOnlyCommands, ", "));
  return application;
}

// "" when nothing confuses the two.
std::string Confusion(const DeploymentConfig& a, const DeploymentConfig& b) {
  for (auto& seed : b.sentinels)
    if (std::count(a.sentinels.begin(), a.sentinels.end(), static_cast<const HostPort&>(seed)))
      return "polls Sentinel '" + ToText(seed) + "' as deployment '" + a.name +
             "' does; use one deployment for all masters of a Sentinel";
  for (auto& server : b.servers)
    if (std::count(a.servers.begin(), a.servers.end(), server))
      return "watches server '" + ToText(server) + "' as deployment '" + a.name + "' does";
  if (a.prefix != b.prefix) return "";
  const std::string cure = ": give one of them a 'prefix'";
  if (a.masters.empty() || b.masters.empty())
    return "may watch a master of the same name as deployment '" + a.name + "'" + cure +
           ", or list the 'masters' of both";
  for (auto& name : b.masters)
    if (a.masters.count(name))
      return "watches '" + name + "' as deployment '" + a.name + "' does" + cure;
  return "";
}

void RefuseConfusion(std::vector<Fields>& items, const std::vector<DeploymentConfig>& all) {
  for (std::size_t i = 0; i < all.size(); ++i)
    for (std::size_t j = 0; j < i; ++j) {
      if (all[i].name.empty() || all[j].name.empty() || all[i].name == all[j].name) continue;
      std::string what = Confusion(all[j], all[i]);
      if (what.empty()) continue;
      items[i].Error("", "deployment '" + all[i].name + "' " + what);
      break;
    }
}

CanaryOptions ReadCanary(Fields canary) {
  CanaryOptions o;
  o.key = "ha-canary:" + canary.String("name", HostName());
  o.interval = canary.Time("interval", 1s, 100ms, 1h);
  if (!canary.Bool("enabled", false)) o.interval = 0s;
  return o;
}

// Replaces the objectives that `parent` gives, and keeps the others.
void ReadObjectives(Fields& parent, DeploymentOptions& o) {
  Fields fields = parent.Map("objectives");
  const auto read_time = [&](std::string_view key, double& seconds, Duration min, Duration max) {
    seconds = Seconds(fields.Time(key, FromSeconds(seconds), min, max));
  };
  read_time("rto", o.rto_objective_seconds, 1ms, 24h);
  if (fields.Has("rto")) o.rto_follows_sentinels = false;
  read_time("rpo", o.rpo_objective_seconds, 0s, 24h);
  RedisObjectives& limits = o.objectives;
  limits.replication_lag_bytes = fields.Size("replication_lag", limits.replication_lag_bytes, 0, 1e15);
  read_time("replication_backlog", limits.backlog_seconds, 0s, 24h * 365);
  read_time("failover_test", limits.failover_test_seconds, 1s, 24h * 3650);
  limits.memory_ratio = fields.Number("memory", limits.memory_ratio, 0, 1);
  limits.clients_ratio = fields.Number("clients", limits.clients_ratio, 0, 1);
}

DeploymentConfig ReadDeployment(Fields& fields, DeploymentConfig o) {
  o.name = fields.Required("name");
  o.sentinels = ReadAddresses(fields, "sentinels", kSentinelPort, o.name);
  if (!fields.Has("sentinels") && !fields.Has("servers"))
    fields.Error("", "deployment '" + o.name + "' needs 'sentinels' or 'servers'");
  for (auto& name : fields.Strings("masters")) {
    if (IsSeveral(name)) fields.Warn("masters", "'" + name + "' is read as one name; write several as a list: [NAME, NAME]");
    o.masters.insert(name);
  }
  if (fields.Has("prefix")) o.prefix = fields.Required("prefix") + "/";
  Fields sentinel_auth = fields.Map("sentinel_auth"), redis_auth = fields.Map("redis_auth");
  ReadAuth(sentinel_auth, o.sentinel);
  ReadAuth(redis_auth, o.node);
  o.sentinel.stream.tls = ReadOptionalTls(fields, "sentinel_tls");
  o.node.stream.tls = ReadOptionalTls(fields, "redis_tls");
  ReadMasterAuth(fields, o);
  ReadServers(fields, o);
  ReadDropIn(fields, o);
  o.redis_nodes = fields.Bool("redis_nodes", true);
  bool all_tls = !o.sentinels.empty() && std::all_of(o.sentinels.begin(), o.sentinels.end(),
                                                     [](auto& seed) { return seed.tls; });
  if (all_tls && !o.sentinel.stream.tls) o.sentinel.stream.tls = TlsOptions();
  ReadAddressMap(fields, o.address_map);
  ReadRoutes(fields, o);
  ReadTargetLabels(fields, {"server_type", "master_name", "target_site"}, o.labels);
  ReadKeys(fields, "keys", "*?[", WatchedKey::kSizeAndStream, o.series.keys);
  if (fields.Has("read_details")) o.read_details = fields.Bool("read_details", false);
  o.application = ReadApplication(fields);
  o.checks_application = o.application.has_value();
  if (o.application && !o.redis_nodes && o.routes.size() < std::max<std::size_t>(o.masters.size(), 1))
    fields.Error("application", "needs a route for each master, because redis_nodes is false");
  o.sites = ReadSites(fields);
  Fields expected = fields.Map("expected");
  o.expected_sentinels = expected.Integer("sentinels", 0, 1, 1000);
  o.expected_replicas = expected.Integer("replicas", 0, 1, 1000);
  o.min_replicas_to_write = expected.Integer("min_replicas_to_write", 0, 1, 1000);
  o.sync_delay = expected.Time("repl_diskless_sync_delay", o.sync_delay, 0s, 1h);
  if (fields.Has("read_settings")) o.read_settings = fields.Bool("read_settings", false);
  o.persistence = fields.Choice("persistence", "", kPersistences);
  o.transient = ReadTransient(fields);
  for (const std::string& pattern : o.transient)
    if (pattern.find_first_not_of("0123456789*?[]!-") != pattern.npos)
      fields.Error("transient", "not the number of a database, or a pattern such as * or [1-3]: '" + pattern + "'");
  o.loss_accepted_unix_seconds = ReadMoment(fields, "accept_data_loss");
  ReadObjectives(fields, o);
  o.canary = ReadCanary(fields.Map("canary"));
  // A drop-in must work with a slow server as it is.
  o.query_timeout = ReadQueryTimeout(fields, o.drop_in_server ? QueryTimeout{2s} : QueryTimeout{});
  if (o.drop_in_server) o.query_timeout.key = "SENTINEL_QUERY_TIMEOUT";
  o.look_deadline = o.query_timeout.limit;
  return o;
}

DeploymentConfig LocalDefault(DeploymentConfig o) {
  o.name = "redis";
  o.sentinels = {{"127.0.0.1", kSentinelPort, false}};
  o.look_deadline = o.query_timeout.limit;
  return o;
}

// What all deployments start from.
DeploymentConfig ReadCommon(Fields& fields) {
  DeploymentConfig o;
  o.look_interval = fields.Map("watch").Time("interval", 1s, 50ms, 1h);
  o.forget_after = fields.Time("forget_after", 10min, 1s, 24h * 365);
  // The alert on a pair's lost replica ends when that is forgotten, and must last until an operator has seen it.
  o.forget_last_replica_after = fields.Has("forget_after") ? o.forget_after : 24h;
  o.rto_objective_seconds = 10;
  o.rto_follows_sentinels = true;
  o.rpo_objective_seconds = 300;
  ReadObjectives(fields, o);
  return o;
}

}  // namespace

const RedisConnectionOptions& NodeLogin(const DeploymentConfig& o, const std::string& master) {
  auto own = o.node_of.find(master);
  return own == o.node_of.end() ? o.node : own->second;
}

absl::StatusOr<std::vector<DeploymentConfig>> ReadDeployments(Fields& fields) {
  std::vector<DeploymentConfig> all;
  std::set<std::string> names;
  const DeploymentConfig common = ReadCommon(fields);
  auto items = fields.Maps("deployments");
  for (Fields& item : items) {
    all.push_back(ReadDeployment(item, common));
    item.Once(names, "name", all.back().name, "deployment");
  }
  RefuseConfusion(items, all);
  if (fields.LeftOut("deployments")) all.push_back(LocalDefault(common));
  if (all.empty()) fields.Error("deployments", "nothing to watch");
  auto read = fields.Finish();
  if (!read.ok()) return read;
  return all;
}
