// Sentinels keep listing the old address of a replica that has moved. That is not a missing replica.
#include <gtest/gtest.h>

#include "tests/exporters/redis-sentinel/deployed.h"

namespace set_size_test {

// A deployment whose master is k1. Replicas are named by the last byte of their address.
class Replicas : Replay {
 public:
  explicit Replicas(int expected = 0) : Replay(Options(expected)) {}

  // The Sentinels list these replicas for the next five seconds.
  Replicas& List(const std::set<int>& up, const std::set<int>& down) {
    for (int second = 0; second < 5; ++second) {
      ++end;
      for (auto& sentinel : {kS1, kS2, kS3}) {
        MasterView view = ViewOf(sentinel, k1);
        view.replicas.clear();
        for (int host : up) view.replicas.push_back(Entry(host, false));
        for (int host : down) view.replicas.push_back(Entry(host, true));
        Step(SentinelEvidence(end, end, sentinel, {view}));
      }
      Step(NodeEvidence(end, end, k1, MasterInfo()));
      for (int host : up) Step(NodeEvidence(end, end, Name(host), ReplicaInfo()));
      for (int host : down) Step(NodeFailed(end, end, Name(host)));
    }
    return *this;
  }
  Replicas& RestartExporter() {
    Replay::RestartExporter();
    return *this;
  }
  double Known() const { return Value("redis_sentinel_known_replicas", kName); }
  std::string Runbook() const { return Status().now.runbook; }
  // The replicas and the number of Sentinels that /discovery lists.
  std::pair<std::set<std::string>, int> Targets() const {
    std::pair<std::set<std::string>, int> targets;
    for (auto& server : deployment.discovered().all()) {
      targets.second += server.group.empty();
      if (!server.group.empty() && server.name != k1) targets.first.insert(server.name);
    }
    return targets;
  }

 private:
  static DeploymentOptions Options(int expected) {
    DeploymentOptions options = OneDeployment();
    options.expected_replicas = expected;
    return options;
  }
  static std::string Name(int host) { return "10.88.1." + std::to_string(host) + ":6379"; }
  static MonitoredReplica Entry(int host, bool down) {
    MonitoredReplica replica;
    replica.address = Address(Name(host));
    replica.run_id = RunOf(Name(host));
    replica.priority = 100;
    replica.flags.s_down = down;
    return replica;
  }
};

TEST(SetSize, RollingRestartWithNewAddressesLeavesNoReplicaMissing) {
  Replicas set;
  set.List({1, 2}, {}).List({2}, {1}).List({2, 3}, {1}).List({3}, {1, 2}).List({3, 4}, {1, 2});
  EXPECT_EQ(set.Known(), 2);
  EXPECT_EQ(set.Runbook(), "RedisReplicaListWrong");
  EXPECT_EQ(set.RestartExporter().List({3, 4}, {1, 2}).Known(), 2);
}

TEST(SetSize, ReplicaThatIsDownIsMissingBesideStaleEntries) {
  Replicas set;
  set.List({1, 2}, {}).List({2, 3}, {1}).List({3}, {1, 2});
  EXPECT_EQ(set.Known(), 2);
  EXPECT_EQ(set.Runbook(), "RedisReplicaMissing");
}

TEST(SetSize, FollowsScalingInBothDirections) {
  Replicas set;
  EXPECT_EQ(set.List({1, 2}, {}).List({1, 2, 3}, {}).List({1, 2}, {3}).Known(), 3);
  EXPECT_EQ(set.List({1}, {}).List({4}, {1}).Known(), 1);  // After SENTINEL RESET.
}

TEST(SetSize, EntriesThatAreDownFromTheStartCountUnlessTheNumberIsConfigured) {
  EXPECT_EQ(Replicas().List({3, 4}, {1, 2}).Known(), 4);
  EXPECT_EQ(Replicas(2).List({3, 4}, {1, 2}).Known(), 2);
}

TEST(DiscoveryTargets, KeepAReplicaThatIsDownAndDropOldAddresses) {
  using Names = std::set<std::string>;
  Replicas set;
  set.List({1, 2}, {}).List({2}, {1});
  EXPECT_EQ(set.Targets(), std::pair(Names{"10.88.1.1:6379", "10.88.1.2:6379"}, 3));
  set.List({2, 3}, {1}).List({2, 3}, {1});
  EXPECT_EQ(set.Targets(), std::pair(Names{"10.88.1.2:6379", "10.88.1.3:6379"}, 3));
  set.List({2}, {}).List({2}, {});  // After SENTINEL RESET. The last poll of the removed replica has expired.
  EXPECT_EQ(set.Targets(), std::pair(Names{"10.88.1.2:6379"}, 3));
}

TEST(DiscoveryTargets, ComeFromTheStateFileUntilASentinelResponds) {
  Replicas set;
  const auto before = set.List({1, 2}, {}).Targets();
  EXPECT_EQ(set.RestartExporter().Targets(), before);
  EXPECT_EQ(set.List({4}, {}).Targets().first, std::set<std::string>{"10.88.1.4:6379"});
}

}  // namespace set_size_test
