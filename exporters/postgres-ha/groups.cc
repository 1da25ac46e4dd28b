#include "exporters/postgres-ha/groups.h"

#include "common/config/server.h"
#include "common/config/transient.h"
#include "common/endpoint/host_port.h"
#include "common/endpoint/url.h"
#include "common/scrape/name_eye.h"
#include "common/scrape/wiring.h"
#include "exporters/postgres-ha/config.h"
#include "exporters/postgres-ha/eyes/anchor_eye.h"
#include "exporters/postgres-ha/eyes/client_eyes.h"
#include "exporters/postgres-ha/eyes/canary_eye.h"
#include "exporters/postgres-ha/eyes/etcd_eye.h"
#include "exporters/postgres-ha/eyes/etcd_watch_eye.h"
#include "exporters/postgres-ha/eyes/haproxy_eye.h"
#include "exporters/postgres-ha/eyes/http_access.h"
#include "exporters/postgres-ha/eyes/patroni_eye.h"
#include "exporters/postgres-ha/eyes/postgres_eye.h"
#include "exporters/postgres-ha/eyes/route_eye.h"
#include "exporters/postgres-ha/eyes/store_eye.h"
#include "exporters/postgres-ha/page/page.h"

namespace {

constexpr Duration kPatroniInterval = std::chrono::seconds(2);
// Patroni has five threads: a request that it has not answered may be holding one.
constexpr Duration kWaitOutPatroni = std::chrono::seconds(60);
// A new session takes some round trips and 15 ms of work on both sides.
constexpr Duration kLoginTimeout = std::chrono::seconds(1);

using BoardPointer = std::shared_ptr<DataSetBoard>;

constexpr TargetKind kPostgresTarget{.label = "postgres", .what = "PostgreSQL", .collects = true};
constexpr TargetKind kCanaryTarget{"canary", "new login"};
constexpr TargetKind kPatroniTarget{"patroni", "Patroni"};
constexpr TargetKind kPatroniNameTarget{"patroni_name", "Patroni"};
constexpr TargetKind kFreshRouteTarget{"route_fresh", "new login through the port"};
constexpr TargetKind kKeptRouteTarget{"route_kept", "open session through the port"};
constexpr TargetKind kBackendTarget{"backend", "new login behind the port"};
constexpr TargetKind kHaproxyTarget{"haproxy", "HAProxy"};
constexpr TargetKind kPoolerTarget{"pgbouncer", "PgBouncer"};
constexpr TargetKind kApplicationTarget{"application", "application's login"};
constexpr TargetKind kEtcdTarget{"etcd", "etcd"};
constexpr TargetKind kEtcdWatchTarget{"etcd_watch", "etcd events"};
constexpr TargetKind kStoreTarget{"store", "store server"};
constexpr TargetKind kAnchorTarget{"anchor", "network anchor"};

Target& AddAtSite(std::vector<Target>& targets, const DataSet& d, const SiteOptions& site, const TargetKind& kind,
                  const std::string& name, std::optional<QueryTimeout> timeout = {}) {
  const std::string& cluster = d.options().name;
  return AddTarget(targets, kind, cluster + "/" + name, timeout.value_or(site.query_timeout).LongestPoll(),
                   {{"pg_cluster", cluster}, {"target_site", site.name}, {"member", name}});
}

HttpOptions PatroniHttp(const SiteOptions& site) {
  HttpOptions http = ToHttpOptions(site.http, site.query_timeout);
  http.wait_out = kWaitOutPatroni;
  return http;
}

// A member cannot opt out of the TLS that the configuration demands by announcing a plain URL.
std::string PatroniUrl(const SiteOptions& site, const std::string& announced) {
  const bool demands_tls = HasOwnCa(site.http.tls) && std::ranges::none_of(site.patroni, IsPlainHttp);
  return demands_tls && IsPlainHttp(announced) ? std::string(announced).insert(announced.find(':'), "s") : announced;
}

void AddMembers(const BoardPointer& board, const DataSet& d, const SiteOptions& site,
                std::vector<Target>& targets) {
  for (auto& [id, member] : d.members().all()) {
    if (id.site != site.name) continue;
    const std::string label = LabelOf(d.members().all(), id);
    const ConnectionOptions connection = At(site.connection, member.address);
    if (!member.address.host.empty())
      AddAtSite(targets, d, site, kPostgresTarget, label)
          .Polls(member.address.host)
          .Make<PostgresEye>(board, id, connection, site.look_interval, site.query_timeout);
    if (!member.address.host.empty() && (site.canary_interval > Duration::zero() || connection.may_fall_back)) {
      const QueryTimeout timeout = site.query_timeout.AtLeast(kLoginTimeout);
      AddAtSite(targets, d, site, kCanaryTarget, label, timeout)
          .Make<CanaryEye>(board, id, WithTimeout(connection, timeout), site.canary_interval, site.heartbeat_interval,
                           site.disk_test, site.probe.direct && connection.may_fall_back);
    }
    if (!member.patroni.api_url.empty())
      AddAtSite(targets, d, site, kPatroniTarget, label)
          .Polls(HostOfUrl(member.patroni.api_url))
          .Make<PatroniEye>(board, id, PatroniUrl(site, member.patroni.api_url), PatroniHttp(site), kPatroniInterval);
  }
}

void AddSeeds(const BoardPointer& board, const DataSet& d, const SiteOptions& site,
              std::vector<Target>& targets) {
  for (auto& url : d.members().Seeds(site))
    AddAtSite(targets, d, site, kPatroniTarget, HostPortOf(url))
        .Polls(HostOfUrl(url))
        .Make<PatroniEye>(board, MemberId{site.name, ""}, url, PatroniHttp(site), kPatroniInterval);
  for (auto& url : d.members().FallbackSeeds(site))
    if (MayBeSeveralServers(HostOfUrl(url)))
      AddAtSite(targets, d, site, kPatroniNameTarget, HostPortOf(url))
          .Make<PatroniEye>(board, MemberId{site.name, ""}, url, PatroniHttp(site), kPatroniInterval);
}

void AddNames(const BoardPointer& board, const DataSet& d, const SiteOptions& site, std::vector<Target>& targets) {
  const std::string& cluster = d.options().name;
  for (auto& member : site.members)
    AddNameTarget(targets, "postgres_name", cluster, site.query_timeout.LongestPoll(), board, {member.host, member.port},
                  At(WithTimeout(site.connection, site.query_timeout.AtLeast(kLoginTimeout)), {member.host, member.port}),
                  IdentifyPostgres);
  for (auto& url : site.etcd.endpoints)
    AddNameTarget(targets, "etcd_name", cluster, site.query_timeout.LongestPoll(), board, UrlOf(url).server,
                  std::pair(url, ToHttpOptions(site.etcd.http, site.query_timeout)), IdentifyEtcd);
}

void AddRoutes(const BoardPointer& board, const DataSet& d, const SiteOptions& site,
               std::vector<Target>& targets) {
  for (auto& route : site.routes)
    for (bool fresh : {false, true}) {
      std::string name = site.name + (route.kind == RouteKind::kReadWrite ? "/rw" : "/ro");
      const QueryTimeout timeout = fresh ? site.query_timeout.AtLeast(kLoginTimeout) : site.query_timeout;
      AddAtSite(targets, d, site, fresh ? kFreshRouteTarget : kKeptRouteTarget, name, timeout)
          .Polls(route.host)
          .Make<RouteEye>(board, site.name, route.kind, fresh, At(WithTimeout(site.connection, timeout), {route.host, route.port}),
                          site.read_only_accepts_primary, fresh ? site.route_interval : Duration::zero());
    }
}

void AddBackends(const BoardPointer& board, const DataSet& d, const SiteOptions& site, std::vector<Target>& targets) {
  for (auto& [name, backend] : d.backends().all()) {
    const auto member = d.members().all().find(backend.member);
    if (backend.member.site != site.name || member == d.members().all().end()) continue;
    const bool as_application = backend.kind == Backend::Kind::kApplication;
    ConnectionOptions login = as_application ? d.options().application.value().connection : site.connection;
    // HAProxy lists IP addresses, and the certificate names the member. A PgBouncer is configured by its own name.
    const MemberAddress& own = member->second.address;
    const bool takes_own_name = own.server_name.empty() && !own.host.starts_with('/') && backend.address.host != own.host &&
                                backend.kind != Backend::Kind::kPooler;
    login = At(std::move(login), {.host = backend.address.host, .port = backend.address.port,
                                  .server_name = takes_own_name ? own.host : own.server_name});
    const QueryTimeout timeout = site.query_timeout.AtLeast(3 * kLoginTimeout);
    AddAtSite(targets, d, site, kBackendTarget, name, timeout)
        .Make<BackendEye>(board, name, WithTimeout(login, timeout), backend.interval, as_application);
  }
}

void AddProxiesAndStore(const BoardPointer& board, const DataSet& d, const SiteOptions& site,
                        std::vector<Target>& targets) {
  for (auto& haproxy : site.haproxies)
    AddAtSite(targets, d, site, kHaproxyTarget, haproxy.url)
        .Polls(haproxy.socket().empty() ? HostOfUrl(haproxy.url) : haproxy.socket())
        .Make<HaproxyEye>(board, site.name, haproxy, site.query_timeout);
  for (auto& console : site.poolers) {
    const QueryTimeout timeout = site.query_timeout.AtLeast(2 * kLoginTimeout);
    AddAtSite(targets, d, site, kPoolerTarget, ToText({console.host, console.port}), timeout)
        .Polls(console.host)
        .Make<PoolerEye>(board, WithTimeout(console, timeout), site.canary_interval);
  }
  for (auto& configured : site.etcd.endpoints)
    for (auto& url : d.members().EtcdUrls(configured)) {
      const HttpOptions http = ToHttpOptions(site.etcd.http, site.query_timeout);
      AddAtSite(targets, d, site, kEtcdTarget, site.name + "/" + HostPortOf(url))
          .Polls(HostOfUrl(url))
          .Make<EtcdEye>(board, site.name, url, url == configured ? http : EtcdHttpFor(http, configured));
    }
  for (auto& server : site.store_servers.value_or(std::vector<HostPort>()))
    AddAtSite(targets, d, site, kStoreTarget, site.name + "/" + ToText(server))
        .Polls(server.host)
        .Make<StoreEye>(board, server, site.query_timeout);
  if (site.etcd.watch)
    AddAtSite(targets, d, site, kEtcdWatchTarget, site.name)
        .Make<EtcdWatchEye>(board, site.name, site.etcd, site.query_timeout);
}

void AddAnchors(const BoardPointer& board, const DataSet& d, std::vector<Target>& targets) {
  for (auto& anchor : d.options().anchors)
    if (auto parsed = ParseHostPort(anchor); parsed.ok())
      AddAtSite(targets, d, d.options().sites.front(), kAnchorTarget, anchor)
          .Make<AnchorEye>(board, *parsed, d.options().sites.front().query_timeout);
}

void AddApplication(const BoardPointer& board, const DataSet& d, std::vector<Target>& targets) {
  const auto& application = d.options().application;
  if (!application) return;
  AddAtSite(targets, d, d.options().sites.front(), kApplicationTarget, application->connection.user, TimeoutOf(*application))
      .Make<ApplicationEye>(board, *application);
}

std::vector<Target> TargetsOf(const BoardPointer& board) {
  return board->With([&](const DataSet& d) {
    std::vector<Target> targets;
    for (auto& site : d.members().configured().sites) {
      AddMembers(board, d, site, targets);
      AddNames(board, d, site, targets);
      AddSeeds(board, d, site, targets);
      AddRoutes(board, d, site, targets);
      AddBackends(board, d, site, targets);
      AddProxiesAndStore(board, d, site, targets);
    }
    AddApplication(board, d, targets);
    AddAnchors(board, d, targets);
    return targets;
  });
}

std::vector<std::string> SummaryOf(const DataSetOptions& options) {
  const auto address_of = [](const auto& server) {
    return server.host.empty() ? "libpq's default" : ToText({server.host, server.port});
  };
  const auto route_of = [&](const RouteOptions& route) {
    return (route.kind == RouteKind::kReadWrite ? "rw " : "ro ") + address_of(route);
  };
  auto lines = TextsOf(options.sites, [&](const SiteOptions& site) {
    return SummaryLine("cluster " + options.name + (site.name == "local" ? "" : " at site " + site.name),
                       {{"Patroni", TextsOf(site.patroni, HostPortOf)},
                        {"members", TextsOf(site.members, address_of)},
                        {"routes", TextsOf(site.routes, route_of)},
                        {"HAProxy", TextsOf(site.haproxies, &HaproxyOptions::name)},
                        {"PgBouncer", TextsOf(site.poolers, address_of)},
                        {"etcd", TextsOf(site.etcd.endpoints, HostPortOf)}});
  });
  const std::set<std::string> declared = options.DeclaredDatabases();
  lines.push_back(DataSummary({declared.begin(), declared.end()}, options.transient));
  return lines;
}

}  // namespace

std::shared_ptr<DataSetBoard> MakeBoard(DataSetOptions options) {
  return std::make_shared<DataSetBoard>(DataSet(std::move(options)),
                                        SnapshotRenderer<DataSet>(ShowMetrics, Describe, EventsOf));
}

absl::StatusOr<std::vector<Group>> LoadGroups(Fields& config, const std::vector<Group>& running) {
  auto sets = ReadConfig(config);
  if (!sets.ok()) return sets.status();
  std::vector<Group> groups;
  for (auto& options : *sets) {
    const BoardPointer board = BoardFor(running, options.name, options, MakeBoard);
    groups.push_back(GroupOf(options.name, board, TargetsOf, ProbesOf, CoverageGapsOf));
    groups.back().gaps = [board, further_gaps = groups.back().gaps] {
      std::vector<CoverageGap> gaps = DataGapsOf(*board);
      std::ranges::copy(further_gaps(), std::back_inserter(gaps));
      return gaps;
    };
    groups.back().unmatched = [board] { return board->With(SitesWithoutMember); };
    groups.back().summary = SummaryOf(options);
  }
  return groups;
}
