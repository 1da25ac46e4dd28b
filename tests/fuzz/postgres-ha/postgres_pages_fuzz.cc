#include "common/endpoint/machines.h"
#include "exporters/postgres-ha/groups.h"
#include "tests/fuzz/pages.h"

namespace {

constexpr char kHomeSite[] = R"(
defaults: {user: exporter}
heartbeat: {enabled: true}
objectives: {client_wait: 1s}
clusters:
  - name: orders
    site: home
    routes: {rw: "10.0.0.9:5000", ro: "10.0.0.9:5001"}
    haproxy: [{url: "http://10.0.0.9:7000/;csv", rw_proxy: primary, ro_proxy: replicas}]
    pgbouncer: {addresses: ["10.0.0.1:6432", "10.0.0.2:6432", "10.0.0.3:6432"]}
    application: {user: shop}
)";
// The length of the input chooses one of these: Patroni on one site or two, or another manager behind one name.
constexpr const char* kManagers[] = {R"(
    patroni: ["http://10.0.0.1:8008"]
    etcd: {endpoints: ["http://10.0.0.1:2379", "http://10.0.0.2:2379", "http://10.0.0.3:2379"]}
)",
                                     R"(
    patroni: ["http://10.0.0.1:8008"]
    etcd: {endpoints: ["http://pods:2379"]}
  - {name: orders, site: away, patroni: ["http://10.0.0.3:8008"], store_servers: ["10.0.0.3:8500"]}
)",
                                     R"(
    members: [{name: pods, host: pods}]
    failover_time: 30s
    store_servers: ["10.0.0.1:8500", "10.0.0.3:8500"]
)"};

using Properties = std::map<std::string, std::string>;

// One machine with PostgreSQL, PgBouncer, Patroni and the store, and its entry in HAProxy.
struct Server {
  explicit Server(int number) : host("10.0.0." + std::to_string(number)) {
    const bool leads = number == 1;
    member.name = "pg" + std::to_string(number);
    member.role = leads ? "leader" : "replica";
    member.state = "running";
    member.host = host;
    member.api_url = "http://" + host + ":8008/patroni";
    member.port = 5432;
    sql.answer = Answer::kAnswered;
    sql.in_recovery = !leads;
    sql.system_identifier = "7";
    sql.start_unix_seconds = number;
    sql.version = 150000;
    sql.position = sql.received = 1000;
    member.timeline = sql.timeline = sql.receiving_timeline = 1;
    sql.own_name = member.name;
    sql.activity.emplace();
    sql.health.emplace().slots = {{"pg2"}};
    sql.commits.emplace().standbys = {"pg2", "pg3"};
    canary.answer = Answer::kAnswered;
    heartbeat.committed = true;
    pooler.address = host + ":6432";
    etcd.endpoint = host + ":2379";
    etcd.answered = true;
    etcd.healthy = etcd.has_leader = true;
    etcd.is_leader = leads;
    etcd.alarms = 0;
    etcd.voters = 3;
    etcd.member_id = host;
    etcd.name = member.name;
    proxied.proxy = "primary";
    proxied.server = member.name;
    proxied.status = leads ? "UP" : "DOWN";
    proxied.up = leads;
    proxied.declined = !leads;
    proxied.check_status = leads ? "L7OK" : "L7STS";
    proxied.address = host + ":5432";
    proxied.fall = 3;
  }

  void Change(Changes& changes) {
    for (Answer* answer : {&sql.answer, &canary.answer, &heartbeat.answer})
      changes.VaryUpTo(*answer, Answer::kLookupFailed);
    for (bool* flag :
         {&sql.in_recovery, &sql.read_only, &sql.commits_hang, &sql.goodbye, &sql.pooled, &member.nofailover, &listed,
          &patroni_alive, &etcd.answered, &etcd.learner, &canary.disk_full, &heartbeat.committed})
      changes.Vary(*flag);
    changes.Vary(sql.system_identifier, {"7", "8", ""});
    changes.Vary(sql.start_unix_seconds, {1, 2, kOrigin});
    changes.Vary(sql.position, {std::nullopt, 0, 1000, 1LL << 40});
    changes.Vary(sql.timeline, {std::nullopt, 1, 2});
    changes.Vary(sql.synchronous_standby_names, {"", "*", "pg2", "ANY 2 (pg1, pg9)", "0 ()"});
    changes.Vary(sql.limits, {{}, {100, 8}, {50, 8}});
    changes.Vary(sql.own_name, {"", "pg1", "pg9"});
    changes.Vary(sql.commits, {std::nullopt, CommitWaiters{true, true, 0, 0}});
    changes.Vary(sql.activity, {std::nullopt, Activity{LockQueue{.waiting = 9}}, Activity{.slots_exhausted = true},
                                Activity{.replay_conflict = true}});
    changes.Vary(sql.health,
                 {std::nullopt, ServerHealth{.archiving_fails = true, .replay_paused = true},
                  ServerHealth{.slots = {{"", 1e12, true, 0}}, .barriers = {{"", LoginBarrier::Reason::kDisabled}}}});
    changes.Vary(properties, {std::nullopt, Properties{}, Properties{{"ssl", "off"}, {"restore_command", ""}},
                              Properties{{"version", ""}, {"listen_addresses", ""}, {"extension x", "1, installed"}}});
    changes.Vary(pooler.error, {std::nullopt, ""});
    changes.Vary(pooler.waiting_pools, {{}, {{"shop", "shop", 3, 0}}, {{"", "", 1, 1e9}}});
    changes.Vary(pooler_settings, {std::nullopt, Properties{}, Properties{{"pgbouncer pool_mode", ""}}});
    changes.Vary(member.name, {"pg1", "pg2", "pg9"});
    changes.Vary(member.role, {"leader", "replica", "sync_standby", "standby_leader", ""});
    changes.Vary(member.state, {"running", "stopped", "starting"});
    changes.Vary(member.host, {"", "10.0.0.1", "10.0.0.9"});
    changes.Vary(member.site, {"", "home", "away"});
    changes.Vary(etcd.healthy, {std::nullopt, false, true});
    changes.Vary(etcd.voters, {std::nullopt, 0, 1, 5});
    changes.Vary(proxied.up, {Tri(), false, true});
    changes.Vary(proxied.address, {"", "10.0.0.1:6432", "10.0.0.8:5432"});
    changes.Vary(proxied.check_status, {"", "L4CON", "L7STS"});
    changes.Vary(proxied.rise, {std::nullopt, 0, 2});
  }

  std::string host;
  bool listed = true;
  bool patroni_alive = true;
  PatroniMember member;
  SqlLook sql;
  CanaryLook canary;
  std::optional<Properties> properties = Properties{{"ssl", "on"}, {"version", "150000"}};
  HeartbeatLook heartbeat;
  PoolerLook pooler;
  std::optional<Properties> pooler_settings = Properties{{"pgbouncer pool_mode", "session"}};
  EtcdLook etcd;
  HaproxyServer proxied;
};

struct Cluster {
  void Change(Changes& changes) {
    for (Server& server : servers) server.Change(changes);
    for (bool* flag : {&paused, &config.failsafe, &config.synchronous_strict, &haproxy_responds, &resolves,
                       &has_unidentified_server, &anchor.reached, &application.has_worked})
      changes.Vary(*flag);
    changes.Vary(config.synchronous_mode, {std::nullopt, false, true});
    changes.Vary(config.ttl_seconds, {std::nullopt, 0, 30});
    changes.Vary(history, {{}, {{1, 500, kOrigin}}});
    changes.VaryUpTo(lock.what, DcsLook::What::kHistory);
    changes.Vary(write_route, {0, 1, 2});
    changes.VaryUpTo(application.result, ApplicationLook::Result::kSequenceExhausted);
    changes.Vary(application.sequence, {std::nullopt, SequenceUse{"", 1}});
    changes.Vary(
        machines,
        {{}, {{"pg1", "home", {"10.0.0.1", "10.0.0.9"}}}, {{"all", "away", {"10.0.0.1", "10.0.0.2", "10.0.0.3"}}}});
    DeclareMachines(machines);
    changes.Vary(count.name, {"shop", "other", ""});
    changes.Vary(count.size, {{}, {.oid = kFirstUserOid, .bytes = 0, .tables = 0, .rows = 0}});
  }

  void Post(const std::string& eye, const MemberId& member, decltype(Evidence::seen) look) {
    exporter.Post({{eye, At(at), At(at + 0.01)}, member, std::move(look)});
  }

  void PollPatroni(const Server& polled) {
    PatroniLook patroni;
    patroni.alive = patroni.has_cluster = polled.patroni_alive;
    patroni.asked = polled.host + ":8008";
    patroni.paused = paused;
    patroni.config = config;
    patroni.history = history;
    patroni.dcs_last_seen_unix_seconds = kOrigin + at;
    patroni.watchdog_failed = false;
    for (const Server& server : servers)
      if (server.listed) patroni.members.push_back(server.member);
    Post("patroni " + polled.member.name, {"home", polled.member.name}, patroni);
  }

  void PollMember(const MemberId& id, Server server) {
    if (!has_patroni) server.sql.address = server.host;
    if (server.properties)
      server.canary.properties = std::make_shared<ReportedProperties>(ReportedProperties{*server.properties, {}});
    Post(PostgresEyeName(id), id, server.sql);
    Post("canary " + id.name, id, server.canary);
    Post("canary " + id.name, id, server.heartbeat);
  }

  // The verdict ignores the polls under those names that the server does not have at present.
  void PollServer(const Server& server) {
    if (has_patroni) PollPatroni(server);
    for (const MemberId& id : std::initializer_list<MemberId>{
             {"home", server.member.name}, {"away", server.member.name}, {"home", server.host + ":5432"}})
      PollMember(id, server);
    PoolerLook pooler = server.pooler;
    if (server.pooler_settings) pooler.settings = std::make_shared<Properties>(*server.pooler_settings);
    Post("pgbouncer " + server.host, {}, pooler);
    for (const std::string& backend : {pooler.address, "shop@" + server.host + ":5432"})
      Post("backend " + backend, {}, BackendLook{backend, server.sql});
    Post("etcd " + server.host, {"home", ""}, server.etcd);
    Post("store " + server.host, {}, StoreLook{server.host + ":8500", server.etcd.answered});
    if (!server.etcd.answered)
      Post("blind " + server.host, {"home", ""}, BlindLook{server.host, server.sql.error, true});
  }

  void Poll() {
    HaproxyLook haproxy{"http://10.0.0.9:7000/;csv", haproxy_responds, {}};
    std::vector<std::string> addresses;
    for (const Server& server : servers) {
      if (server.listed) addresses.push_back(server.host);
      if (server.listed && haproxy_responds) haproxy.servers.push_back(server.proxied);
    }
    for (int port : {5432, 2379})
      Post("name", {},
           NameLook{{"pods", port},
                    resolves ? std::optional(addresses) : std::nullopt,
                    addresses.size() > 1,
                    has_unidentified_server});
    for (const Server& server : servers) PollServer(server);
    Post("haproxy", {"home", ""}, haproxy);
    Post("etcd_watch", {"home", ""}, lock);
    Post("anchor", {}, anchor);
    Post("application", {}, application);
    Post("rows", {}, count);
    for (bool fresh : {false, true})
      for (RouteKind kind : {RouteKind::kReadWrite, RouteKind::kReadOnly}) {
        const Server& reached = servers.at(kind == RouteKind::kReadWrite ? write_route : 1);
        Post(RouteEyeName("home", kind, fresh), {"home", ""}, RouteLook{kind, fresh, reached.sql});
      }
  }

  FuzzedExporter<DataSetBoard>& exporter;
  bool has_patroni;
  double at = 0;
  std::vector<Server> servers = {Server(1), Server(2), Server(3)};
  PatroniConfig config = {30, 10, 10, 1 << 20, false, false};
  std::vector<Promotion> history = {};
  DcsLook lock = {DcsLook::What::kConnected, "pg2", {}, {}};
  bool paused = false;
  bool haproxy_responds = true;
  bool resolves = true;
  bool has_unidentified_server = false;
  AnchorLook anchor = {true};
  ApplicationLook application = {.has_worked = true};
  SizeLook count = {.start_unix_seconds = 1,
                    .login_database = "shop",
                    .name = "shop",
                    .size = {.oid = kFirstUserOid, .bytes = 1e7, .tables = 3, .rows = 1000}};
  std::vector<DeclaredMachine> machines = {};
  std::size_t write_route = 0;
};

static_assert(std::variant_size_v<decltype(Evidence::seen)> == 16, "Cluster must post every kind of evidence.");

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, std::size_t size) {
  const std::size_t manager = size % std::size(kManagers);
  FuzzedExporter<DataSetBoard> exporter(LoadGroups, std::string(kHomeSite) + kManagers[manager]);
  Cluster cluster{.exporter = exporter, .has_patroni = manager != 2};
  for (Changes changes(data, size); changes.Next(); exporter.EndStep(changes)) {
    cluster.Change(changes);
    for (int i = 0; i < kPollsPerChange; ++i) {
      cluster.at += changes.interval_seconds();
      cluster.Poll();
    }
  }
  return 0;
}
