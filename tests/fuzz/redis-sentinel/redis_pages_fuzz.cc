#include "exporters/redis-sentinel/groups.h"
#include "tests/exporters/redis-sentinel/replay.h"
#include "tests/fuzz/pages.h"

namespace {

constexpr char kConfiguration[] = R"(
deployments:
  - name: sessions
    sentinels: ["10.88.0.11:26379"]
    sites: [{name: home, networks: 10.88.0.8/30}, {name: cloud, networks: 10.88.0.12/30}]
)";

// One machine with a node and a Sentinel.
struct Server {
  Server(const std::string& node_name, const std::string& sentinel_name)
      : node(node_name),
        sentinel(sentinel_name),
        info(node == k1 ? MasterInfo() : ReplicaInfo()),
        view(ViewOf(sentinel, k1)) {
    if (node != k1) info.master = Address(k1);
    info.replica_priority = 100;
    info.has_config_file = true;
    view.quorum = QuorumCheck{3, true, true};
    for (MonitoredReplica& replica : view.replicas) replica.offset_bytes = 1000;
    settings.min_replicas_to_write = settings.sync_delay_seconds = settings.shutdown_timeout_seconds = 0;
    settings.saves_snapshots = settings.syncs_aof = true;
    settings.loads_diskless = false;
  }

  void Change(Changes& changes) {
    changes.Vary(status, {absl::OkStatus(), SystemError(node, ECONNREFUSED), absl::DeadlineExceededError("timeout"),
                          absl::UnauthenticatedError("WRONGPASS")});
    changes.Vary(info.role, {std::nullopt, Role::kMaster, Role::kReplica});
    changes.Vary(info.master, {std::nullopt, Address(k1), Address(k2), Address("10.88.0.99:6379")});
    changes.Vary(info.run_id, {"run", "restarted", ""});
    changes.Vary(info.replication_id, {"a", "b", ""});
    changes.Vary(info.offset_bytes, {std::nullopt, 0, 1000, 1LL << 40});
    for (Info::Yes* flag : {&info.link_up, &info.loading, &info.aof_enabled, &info.aof_write_ok})
      changes.Vary(*flag, {std::nullopt, false, true});
    changes.Vary(settings.min_replicas_to_write, {std::nullopt, 0, 1, 5});
    changes.Vary(settings.rights.state,
                 {SentinelRights::kUnidentified, SentinelRights::kGranted, SentinelRights::kDenied});
    for (bool* flag : {&sentinel_responds, &lists_master, &view.master.flags.s_down, &view.master.flags.o_down,
                       &view.master.flags.failover_in_progress})
      changes.Vary(*flag);
    changes.Vary(view.master.quorum, {0, 1, 2, 9});
    changes.Vary(view.master.other_sentinels, {0, 2, 9});
    changes.Vary(view.master.config_epoch, {0, 1, 2});
    changes.Vary(view.replicas, {{}, ViewOf(sentinel, k1).replicas, ViewOf(sentinel, k2).replicas});
    changes.Vary(view.sentinels, {{}, ViewOf(kS1, k1).sentinels, ViewOf(kS2, k1).sentinels});
    changes.Vary(view.address, {std::nullopt, Address(k1), Address(k2)});
    changes.Vary(view, {ViewOf(sentinel, k2, 1), ViewOf(sentinel, k3, 2)});
  }

  void Poll(FuzzedExporter<DeploymentBoard>& exporter, double at) const {
    const double end = at + 0.01;
    std::vector<MasterView> views;
    if (lists_master) views.push_back(view);
    exporter.Post(sentinel_responds ? SentinelEvidence(at, end, sentinel, views) : SentinelFailed(at, end, sentinel));
    RedisEvidence evidence = status.ok() ? NodeEvidence(at, end, node, info) : NodeFailed(at, end, node, status);
    if (status.ok()) std::get<NodeLook>(evidence.seen).settings = settings;
    exporter.Post(evidence);
  }

  std::string node;
  std::string sentinel;
  absl::Status status;
  Info info;
  NodeSettings settings;
  MasterView view;
  bool sentinel_responds = true;
  bool lists_master = true;
};

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, std::size_t size) {
  FuzzedExporter<DeploymentBoard> exporter(LoadDeployments, kConfiguration);
  std::vector<Server> servers = {{k1, kS1}, {k2, kS2}, {k3, kS3}};
  double at = 0;
  for (Changes changes(data, size); changes.Next(); exporter.Render()) {
    for (Server& server : servers) server.Change(changes);
    for (int i = 0; i < kPollsPerChange; ++i) {
      at += changes.interval_seconds();
      for (const Server& server : servers) server.Poll(exporter, at);
    }
  }
  return 0;
}
