#include "common/endpoint/machines.h"
#include "common/forecast/differences.h"
#include "common/system/network_fault.h"
#include "exporters/redis-sentinel/answer_error.h"
#include "exporters/redis-sentinel/groups.h"
#include "tests/exporters/redis-sentinel/replay.h"
#include "tests/fuzz/pages.h"

namespace {

// The bytes that are left over after the last change select one.
constexpr const char* kDeployments[] = {
    R"(sentinels: ["10.88.0.11:26379"], sites: [{name: home, networks: 10.88.0.8/30}, {name: cloud, networks: 10.88.0.12/30}])",
    R"(sentinels: ["pods:26379"], masters: [mymaster], routes: {rw: proxy}, application: {}, persistence: rdb)",
    R"(servers: ["pods:6379"], routes: {rw: "10.88.0.12:6380"})",
};

void VaryStatus(Changes& changes, absl::Status& status) {
  static const absl::Status kFull = ErrorOf("ERR max number of clients reached");
  changes.Vary(status, {absl::OkStatus(), SystemError("connect", ECONNREFUSED), absl::DeadlineExceededError("timeout"),
                        ErrorOf("WRONGPASS"), ErrorOf("DENIED"), ErrorOf("BUSY"), ErrorOf("OOM"), kFull,
                        WithFault(absl::PermissionDeniedError("tls"), NetworkFault::kCertificateExpired),
                        WithFault(absl::UnavailableError("lookup"), NetworkFault::kNoSuchName)});
}

void VaryRights(Changes& changes, SentinelRights& rights) { changes.VaryUpTo(rights.state, SentinelRights::kDenied); }

std::shared_ptr<const ServerProperties> Listing(ServerProperties entries) {
  return std::make_shared<const ServerProperties>(std::move(entries));
}

template <class Seen>
RedisEvidence EvidenceOf(double at, Seen seen) {
  return {{"eye", At(at), At(at + 0.01)}, std::move(seen)};
}

// One machine with a node and a Sentinel.
struct Server {
  Server(const std::string& node_name, const std::string& sentinel_name)
      : node(node_name),
        sentinel(sentinel_name),
        info(node == k1 ? MasterInfo() : ReplicaInfo()),
        view(ViewOf(sentinel, k1)) {
    if (node != k1) info.master = Address(k1);
    info.replicas.emplace();
    info.replica_priority = 100;
    info.has_config_file = true;
    view.quorum = QuorumCheck{3, true, true};
    for (MonitoredReplica& replica : view.replicas) replica.offset_bytes = 1000;
    settings.min_replicas_to_write = settings.sync_delay_seconds = settings.shutdown_timeout_seconds = 0;
    settings.saves_snapshots = settings.syncs_aof = true;
    settings.loads_diskless = false;
    settings.all = Listing({{"requirepass", "a"}, {"masterauth", "a"}, {"bind", "*"}});
    settings.users = settings.commands = Listing({{"user shop", "on"}});
  }

  void ChangeNode(Changes& changes) {
    for (absl::Status* outcome : {&status, &new_client, &application}) VaryStatus(changes, *outcome);
    changes.Vary(info.role, {std::nullopt, Role::kMaster, Role::kReplica});
    changes.Vary(info.master, {std::nullopt, Address(k1), Address(k2), Address("10.88.0.99:6379")});
    changes.Vary(info.replicas,
                 {std::nullopt, std::vector<AttachedReplica>{{Address(k2), 0, 5, true}, {Address(k3), 1000, 0}}});
    changes.Vary(info.run_id, {"run", "restarted", "", RunOf(k1)});
    changes.Vary(info.replication_id, {"a", "b", ""});
    changes.Vary(info.second_replication_id, {"a", ""});
    changes.Vary(info.version, {"7.2.4", "6", ""});
    changes.Vary(info.memory_policy, {"noeviction", "allkeys-lru"});
    changes.Vary(info.modules, {{}, {{"search", "1"}}});
    changes.Vary(info.databases, {std::vector<Database>(), std::vector<Database>{{0, 100, 0}}});
    for (Info::Number* number :
         {&info.offset_bytes, &info.second_offset_bytes, &info.unsaved_changes, &info.good_replicas,
          &info.memory_used_bytes, &info.memory_max_bytes, &info.connected_clients, &info.connected_replicas,
          &info.max_clients, &info.connections_total})
      changes.Vary(*number, {std::nullopt, 0, 1, 1000, 1LL << 40});
    for (Info::Yes* flag :
         {&info.link_up, &info.loading, &info.aof_enabled, &info.aof_write_ok, &info.rdb_ok, &renames})
      changes.Vary(*flag, {std::nullopt, false, true});
    changes.Vary(settings.min_replicas_to_write, {std::nullopt, 0, 1, 5});
    changes.Vary(settings.all, {nullptr, Listing({{"requirepass", "b"}, {"masterauth", ""}, {"bind", "127.0.0.1"}})});
    changes.Vary(settings.users, {nullptr, Listing({{"user other", "off"}})});
    VaryRights(changes, settings.rights);
  }

  void ChangeSentinel(Changes& changes) {
    VaryStatus(changes, new_sentinel_client);
    VaryRights(changes, peer_rights);
    for (bool* flag : {&sentinel_responds, &lists_master, &tilt, &view.master.flags.s_down, &view.master.flags.o_down,
                       &view.master.flags.failover_in_progress, &view.master.has_reconfig_script})
      changes.Vary(*flag);
    changes.Vary(view.master.quorum, {0, 1, 2, 9});
    changes.Vary(view.master.other_sentinels, {0, 2, 9});
    changes.Vary(view.master.config_epoch, {0, 1, 2});
    changes.Vary(view.replicas, {{}, ViewOf(sentinel, k1).replicas, ViewOf(sentinel, k2).replicas});
    changes.Vary(view.sentinels, {{}, ViewOf(kS1, k1).sentinels, ViewOf(kS2, k1).sentinels});
    changes.Vary(view.address,
                 {std::nullopt, Address(k1), Address(k2), Address("127.0.0.1:6379"), Address("redis-0:6379")});
    changes.Vary(view, {ViewOf(sentinel, k2, 1), ViewOf(sentinel, k3, 2), ViewOf(sentinel, "10.88.0.99:6379")});
  }

  void PollSentinel(FuzzedExporter<DeploymentBoard>& exporter, double at) const {
    if (!sentinel_responds) return exporter.Post(SentinelFailed(at, at + 0.01, sentinel));
    RedisEvidence evidence = SentinelEvidence(at, at + 0.01, sentinel, {});
    SentinelLook& look = std::get<SentinelLook>(evidence.seen);
    if (lists_master) look.views.push_back(view);
    look.info->tilt = tilt;
    look.peer_rights = peer_rights;
    exporter.Post(evidence);
    exporter.Post(EvidenceOf(at, NewClientLook{sentinel, new_sentinel_client}));
  }

  void PollNode(FuzzedExporter<DeploymentBoard>& exporter, double at) const {
    if (!status.ok()) return exporter.Post(NodeFailed(at, at + 0.01, node, status));
    RedisEvidence evidence = NodeEvidence(at, at + 0.01, node, info);
    std::get<NodeLook>(evidence.seen).settings = settings;
    std::get<NodeLook>(evidence.seen).renames = renames;
    exporter.Post(evidence);
    exporter.Post(EvidenceOf(at, NewClientLook{node, new_client}));
    exporter.Post(EvidenceOf(at, ApplicationLook{"mymaster", node, application}));
  }

  std::string node;
  std::string sentinel;
  absl::Status status, new_client, application, new_sentinel_client;
  Info info;
  NodeSettings settings;
  Info::Yes renames;
  MasterView view;
  SentinelRights peer_rights;
  bool sentinel_responds = true;
  bool lists_master = true;
  bool tilt = false;
};

// What belongs to no single server: the route, the canary, the name "pods", and the Sentinels' events.
struct Surroundings {
  void Change(Changes& changes) {
    for (absl::Status* outcome : {&route, &route_application, &canary}) VaryStatus(changes, *outcome);
    changes.Vary(behind_route, {0, 1, 2});
    changes.Vary(route_hosts, {{}, {"10.88.0.11"}, {"10.88.0.12", "10.88.0.99"}});
    changes.Vary(pods, {std::nullopt, Hosts(), Hosts{"10.88.0.12"}, Hosts{"10.88.0.11", "10.88.0.12", "10.88.0.99"}});
    changes.Vary(has_declared_machine);
    changes.Vary(subscribed);
    changes.Vary(event, {"+sdown", "+odown", "+try-failover", "+elected-leader", "+switch-master",
                         "-failover-abort-slave-timeout", "+failover-end"});
  }

  void Poll(FuzzedExporter<DeploymentBoard>& exporter, const std::vector<Server>& servers, double at) {
    DeclareMachines(has_declared_machine ? std::vector<DeclaredMachine>{{"both", "home", {"10.88.0.11", "10.88.0.12"}}}
                                         : std::vector<DeclaredMachine>());
    for (int port : {kRedisPort, kSentinelPort}) exporter.Post(EvidenceOf(at, NameLook{{"pods", port}, pods, true}));
    Info info = servers.at(behind_route).info;
    info.run_id = RunOf(servers.at(behind_route).node);
    exporter.Post(EvidenceOf(
        at, RouteLook{"mymaster", route.ok() ? absl::StatusOr<Info>(info) : route, route_application, route_hosts}));
    exporter.Post(EvidenceOf(at, WriteLook{"mymaster", k1, canary}));
    exporter.Post(EvidenceOf(at, SubscriptionLook{kS1, subscribed, At(at + 1)}));
    const char* text =
        event == "+switch-master" ? "mymaster 10.88.0.11 6379 10.88.0.12 6379" : "master mymaster 10.88.0.11 6379";
    if (!event.empty()) exporter.Post(EventEvidence(at, at + 0.01, kS1, std::exchange(event, ""), text));
  }

  using Hosts = std::vector<std::string>;
  absl::Status route, route_application, canary;
  std::size_t behind_route = 0;
  Hosts route_hosts;
  std::optional<Hosts> pods = Hosts{"10.88.0.11", "10.88.0.12", "10.88.0.13"};
  bool has_declared_machine = false;
  bool subscribed = true;
  std::string event;  // It is published once.
};

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, std::size_t size) {
  const std::string deployment = kDeployments[size % 3];
  const bool has_sentinels = deployment.starts_with("sentinels");
  FuzzedExporter<DeploymentBoard> exporter(LoadDeployments, "deployments: [{name: mymaster, " + deployment + "}]");
  std::vector<Server> servers = {{k1, kS1}, {k2, kS2}, {k3, kS3}};
  Surroundings surroundings;
  double at = 0;
  for (Changes changes(data, size); changes.Next(); exporter.EndStep(changes)) {
    surroundings.Change(changes);
    for (Server& server : servers) {
      server.ChangeNode(changes);
      server.ChangeSentinel(changes);
    }
    for (int i = 0; i < kPollsPerChange; ++i) {
      at += changes.interval_seconds();
      surroundings.Poll(exporter, servers, at);
      for (const Server& server : servers) {
        if (has_sentinels) server.PollSentinel(exporter, at);
        server.PollNode(exporter, at);
      }
    }
  }
  return 0;
}
