#include "exporters/redis-sentinel/groups.h"

#include "common/config/transient.h"
#include "common/scrape/name_eye.h"
#include "common/scrape/wiring.h"
#include "exporters/redis-sentinel/config.h"
#include "exporters/redis-sentinel/eyes/client_eyes.h"
#include "exporters/redis-sentinel/eyes/events_eye.h"
#include "exporters/redis-sentinel/eyes/node_eye.h"
#include "exporters/redis-sentinel/eyes/sentinel_eye.h"
#include "exporters/redis-sentinel/probe/prober.h"
#include "exporters/redis-sentinel/eyes/write_canary_eye.h"
#include "exporters/redis-sentinel/page/page.h"

namespace {

using BoardPointer = std::shared_ptr<DeploymentBoard>;

enum class ServerType { kNode, kSentinel };

constexpr TargetKind kNodeTarget{.label = "redis", .what = "Redis", .collects = true};
constexpr TargetKind kCanaryTarget{.label = "redis_canary", .what = "test write", .collects = true};
constexpr TargetKind kSentinelTarget{.label = "sentinel", .what = "Sentinel", .collects = true};
constexpr TargetKind kEventsTarget{"sentinel_events", "events"};
constexpr TargetKind kNodeClientTarget{.label = "redis_new_client", .what = "new client", .shares_threads = true};
constexpr TargetKind kSentinelClientTarget{.label = "sentinel_new_client", .what = "new client", .shares_threads = true};
constexpr TargetKind kApplicationTarget{.label = "redis_application", .what = "application", .shares_threads = true};
constexpr TargetKind kRouteTarget{.label = "redis_route", .what = "clients' address", .shares_threads = true};

QueryTimeout NewClientTimeout(const DeploymentConfig& o) {
  return o.query_timeout.AtLeast(kPollTimeoutsPerNewClient * o.query_timeout.limit);
}

// The samples of the target have `name` as the value of `label`.
Target& AddLabelled(std::vector<Target>& targets, const DeploymentConfig& o, const TargetKind& kind,
                    std::string_view label, const std::string& name) {
  return AddTarget(targets, kind, o.name + "/" + name, o.query_timeout.LongestPoll(), {{std::string(label), name}});
}

Target& AddClient(std::vector<Target>& targets, const DeploymentConfig& o, const TargetKind& kind,
                  const std::string& name) {
  return AddTarget(targets, kind, o.name + "/" + name, NewClientTimeout(o).LongestPoll());
}

RedisConnectionOptions At(RedisConnectionOptions connection, const HostPort& dialled) {
  connection.stream.host = dialled.host;
  connection.stream.port = dialled.port;
  return connection;
}

RedisConnectionOptions ForNewClient(const DeploymentConfig& o, const RedisConnectionOptions& connection) {
  return WithTimeout(connection, NewClientTimeout(o));
}

// TLS verifies the name behind which a server was found.
RedisConnectionOptions Behind(RedisConnectionOptions connection, const std::string& name) {
  std::optional<TlsOptions>& tls = connection.stream.tls;
  if (tls && tls->server_name.empty()) tls->server_name = name;
  return connection;
}

absl::StatusOr<std::string> IdentifyRedis(const RedisConnectionOptions& login, const std::string& address,
                                          const Deadline& deadline) {
  RedisConnection connection(At(Behind(login, login.stream.host), {address, login.stream.port}));
  const auto results = connection.Run({{"INFO"}}, deadline);
  const auto info = results.ok() ? TakeInfo(results->front()) : results.status();
  if (!info.ok()) return info.status();
  return info->run_id;
}

// A seed is dialled as it is configured, and so is each address of its name. Every other Sentinel goes through the map.
absl::StatusOr<RedisConnectionOptions> ToSentinel(const DeploymentConfig& o, const Deployment& d,
                                                  const std::string& name) {
  auto announced = ParseHostPort(name);
  for (auto& seed : o.sentinels) {
    const std::string configured = ToText(seed);
    const bool resolves_to_it = announced.ok() && d.SeedOf(name) == configured;
    if (configured != name && !resolves_to_it) continue;
    auto connection = At(o.sentinel, resolves_to_it ? *announced : HostPort(seed));
    if (seed.tls && !connection.stream.tls) connection.stream.tls = TlsOptions();
    return resolves_to_it ? Behind(connection, seed.host) : connection;
  }
  if (!announced.ok()) return announced.status();
  return At(o.sentinel, o.address_map.Dialled(*announced));
}

void AddSentinel(const BoardPointer& board, const DeploymentConfig& o, const Deployment& d,
                 const std::string& name, std::vector<Target>& targets) {
  auto connection = ToSentinel(o, d, name);
  if (!connection.ok()) return;
  AddLabelled(targets, o, kSentinelTarget, "sentinel", name)
      .Polls(connection->stream.host)
      .Make<SentinelEye>(board, name, *connection, o.query_timeout);
  AddLabelled(targets, o, kEventsTarget, "sentinel", name)
      .Make<EventsEye>(board, name, WithTimeout(*connection, o.query_timeout));
  AddClient(targets, o, kSentinelClientTarget, name).Make<NewClientEye>(board, name, ForNewClient(o, *connection));
}

RedisConnectionOptions LoginAt(const DeploymentConfig& o, const Deployment& d, const std::string& master,
                               const std::string& node) {
  RedisConnectionOptions login = Behind(NodeLogin(o, master), d.ServerNameOf(node));
  // A configured address may be that of a proxy, which cannot be recognised. Sentinels announce the nodes themselves.
  if (o.standalone()) login.renew_after = std::chrono::minutes(1);
  return login;
}

void AddNode(const BoardPointer& board, const DeploymentConfig& o, const Deployment& d, const std::string& name,
             std::vector<Target>& targets) {
  const std::string master = d.MasterOf(name);
  const RedisConnectionOptions login = LoginAt(o, d, master, name);
  const auto dialled = o.address_map.DialledByName(name);
  if (!dialled) return;
  const RedisConnectionOptions connection = At(login, *dialled);
  AddLabelled(targets, o, kNodeTarget, "node", name)
      .Polls(dialled->host)
      .Make<NodeEye>(board, name, connection, o.look_interval, o.query_timeout,
                     o.read_settings.value_or(IsDefaultUser(login)), /*has_sentinels=*/!o.standalone(),
                     /*counts_flushes=*/DeclaredDurability(o) != Durability::kCache,
                     /*is_drop_in=*/o.drop_in_server.has_value());
  AddClient(targets, o, kNodeClientTarget, name).Make<NewClientEye>(board, name, ForNewClient(o, connection));
  if (o.application)
    AddClient(targets, o, kApplicationTarget, name)
        .Make<ApplicationEye>(board, master, name, ForNewClient(o, {.stream = connection.stream}), *o.application);
}

void AddRoute(const BoardPointer& board, const DeploymentConfig& o, const std::string& master,
              const RedisAddress& address, std::vector<Target>& targets) {
  RedisConnectionOptions connection = At(NodeLogin(o, master), address);
  if (address.tls && !connection.stream.tls) connection.stream.tls = TlsOptions();
  AddClient(targets, o, kRouteTarget, master)
      .Polls(address.host)
      .Make<RouteEye>(board, master, ForNewClient(o, connection), o.application, o.look_interval);
}

void AddCanary(const BoardPointer& board, const DeploymentConfig& o, const std::string& master,
               const RedisConnectionOptions& login, std::vector<Target>& targets) {
  AddLabelled(targets, o, kCanaryTarget, "master_name", o.prefix + master)
      .Make<WriteCanaryEye>(board, master, WithTimeout(login, o.query_timeout), o.canary);
}

void AddNames(const BoardPointer& board, const DeploymentConfig& o, const Deployment& d, std::vector<Target>& targets) {
  for (auto& seed : o.sentinels)
    if (const auto login = ToSentinel(o, d, ToText(seed)); login.ok())
      AddNameTarget(targets, "sentinel_name", o.name, o.query_timeout.LongestPoll(), board, seed,
                    ForNewClient(o, *login), IdentifyRedis);
  for (auto& server : o.servers)
    if (o.address_map.Dialled(server) == server)
      AddNameTarget(targets, "redis_name", o.name, o.query_timeout.LongestPoll(), board, server, ForNewClient(o, At(o.node, server)),
                    IdentifyRedis);
}

// The verdict knows whether the server of a drop-in is a node or a Sentinel.
DeploymentConfig InForce(DeploymentConfig configured, const Deployment& d) {
  static_cast<DeploymentOptions&>(configured) = d.options();
  return configured;
}

std::vector<Target> TargetsOf(const BoardPointer& board, const DeploymentConfig& configured) {
  return board->With([&](const Deployment& d) {
    const DeploymentConfig o = InForce(configured, d);
    std::vector<Target> targets;
    for (auto& name : d.sentinels()) AddSentinel(board, o, d, name, targets);
    AddNames(board, o, d, targets);
    for (auto& [master, address] : o.routes) AddRoute(board, o, master, address, targets);
    if (o.canary.interval > Duration::zero())
      for (auto& [name, set] : d.sets()) AddCanary(board, o, name, LoginAt(o, d, name, set.announced()), targets);
    if (!o.redis_nodes) return targets;
    for (auto& name : d.nodes()) AddNode(board, o, d, name, targets);
    return targets;
  });
}

// A Sentinel has no label master_name, because it may monitor several masters and its series have that label.
std::vector<ProbeTarget> ProbesOf(const BoardPointer& board, const DeploymentConfig& configured) {
  const DeploymentConfig o = board->With([&](const Deployment& d) { return InForce(configured, d); });
  const std::string drop_in_server = o.drop_in_server ? ToText(*o.drop_in_server) : "";
  std::vector<ProbeTarget> probes;
  auto add = [&](ServerType type, const std::string& name, const std::string& master_name,
                 const RedisConnectionOptions& connection) {
    const bool is_drop_in = o.drop_in_server && name == drop_in_server;
    if (is_drop_in && !probes.empty()) return;  // It is added first.
    probes.push_back({ProbeName(o.name, name),
                      {{"server_type", type == ServerType::kNode ? "node" : "sentinel"},
                       {"master_name", master_name},
                       {"target_site", std::string(SiteOf(o.sites, name))}}});
    probes.back().labels.insert(probes.back().labels.end(), o.labels.begin(), o.labels.end());
    SeriesOptions series = o.series;
    // An ACL user of ours may lack the rights, and the server would log that. redis_exporter has needed them.
    series.reads_details = o.read_details.value_or(o.drop_in_server || IsDefaultUser(connection));
    probes.back().Make<ServerProber>(board, name, connection, o.query_timeout,
                                     type == ServerType::kNode ? series : SeriesOptions(),
                                     is_drop_in ? std::optional(o.drop_in_timeout) : std::nullopt);
  };
  // It is a target whatever is discovered, even if its name stands for several servers.
  if (o.drop_in_server)
    add(o.standalone() ? ServerType::kNode : ServerType::kSentinel, drop_in_server, o.standalone() ? o.prefix + o.name : "",
        At(o.node, *o.drop_in_server));
  board->With([&](const Deployment& d) {
    std::set<std::string> sentinels;
    std::map<std::string, std::string> master_of_node;
    for (auto& seed : o.sentinels)
      if (const std::string name = ToText(seed); d.sentinels().contains(name)) sentinels.insert(name);
    for (auto& server : o.servers)
      if (const std::string name = ToText(server); d.nodes().contains(name)) master_of_node.emplace(name, d.MasterOf(name));
    for (auto& server : d.discovered().all())
      if (server.group.empty()) sentinels.insert(server.name);
      else if (d.sets().contains(server.group)) master_of_node.emplace(server.name, server.group);
    for (auto& name : sentinels)
      if (auto connection = ToSentinel(o, d, name); connection.ok()) add(ServerType::kSentinel, name, "", *connection);
    if (!o.redis_nodes) return;
    for (auto& [name, master] : master_of_node)
      if (const auto dialled = o.address_map.DialledByName(name))
        add(ServerType::kNode, name, o.prefix + master, At(LoginAt(o, d, master, name), *dialled));
  });
  return probes;
}

std::string SummaryOf(const DeploymentConfig& options) {
  const auto address_of = [](const HostPort& server) { return ToText(server); };
  const auto route_of = [&](const auto& route) { return route.first + " at " + address_of(route.second); };
  return SummaryLine("deployment " + options.name, {{"Sentinels", TextsOf(options.sentinels, address_of)},
                                                    {"servers", TextsOf(options.servers, address_of)},
                                                    {"masters", {options.masters.begin(), options.masters.end()}},
                                                    {"routes", TextsOf(options.routes, route_of)},
                                                    {"sites", TextsOf(options.sites, &Site::name)}});
}

std::string DataSummaryOf(const DeploymentConfig& options) {
  const std::optional<Durability> durability = DeclaredDurability(options);
  if (durability == Durability::kCache) return DataSummary({}, {"all databases"});
  if (!durability) return DataSummary({}, options.transient);
  return DataSummary({options.transient.empty() ? "all databases" : "all other databases"}, options.transient);
}

BoardPointer MakeBoard(const DeploymentConfig& options) {
  return std::make_shared<DeploymentBoard>(Deployment(options), kDeploymentRenderer);
}

}  // namespace

std::string ProbeName(const std::string& deployment, const std::string& server) { return deployment + "/" + server; }

absl::StatusOr<std::vector<Group>> LoadDeployments(Fields& config,
                                                   const std::vector<Group>& running) {
  auto all = ReadDeployments(config);
  if (!all.ok()) return all.status();
  std::vector<Group> groups;
  for (auto& options : *all) {
    const BoardPointer board = BoardFor(running, options.name, options, MakeBoard);
    groups.push_back(GroupOf(options.name, board, TargetsOf, ProbesOf, CoverageGapsOf, options));
    groups.back().unmatched = [board] { return board->With(UnmatchedSitesOf); };
    groups.back().summary = {SummaryOf(options), DataSummaryOf(options)};
  }
  return groups;
}
