// A replica with replica-announced no follows the master, and the Sentinels only count it.
#include <gtest/gtest.h>

#include "tests/exporters/redis-sentinel/deployed.h"
#include "tests/exporters/redis-sentinel/single_server.h"

namespace hidden_replicas_test {

// The Sentinels do not list k3.
Replay WithUnlisted(long long priority, bool is_counted) {
  Replay replay;
  Info master = MasterInfo();
  master.replicas = {{Address(k2), 1000, 0}, {Address(k3), 1000, 0}};
  Info hidden = ReplicaOf(k1);
  hidden.replica_priority = priority;
  const std::map<std::string, Info> nodes = {{k1, master}, {k2, ReplicaOf(k1)}, {k3, hidden}};
  for (int second = 0; second < 10; ++second) {
    for (RedisEvidence poll : AllSentinels(second, k1)) {
      MasterView& view = std::get<SentinelLook>(poll.seen).views.at(0);
      view.replicas.pop_back();
      view.master.replicas = is_counted ? 2 : 1;
      replay.Step(poll);
    }
    for (auto& node : std::set(replay.deployment.nodes()))
      replay.Step(NodeEvidence(second + 0.1, second + 0.2, node, nodes.at(node)));
  }
  return replay;
}

TEST(HiddenReplica, IsNoFaultIfItIsNeverPromoted) {
  const Replay replay = WithUnlisted(0, true);
  EXPECT_EQ(replay.Status().now.grade, Grade::kGood);
  EXPECT_EQ(replay.Value("redis_sentinel_unknown_replicas", kName), 0);
  const Forecast forecast = replay.Status().forecasts.at(0);
  EXPECT_EQ(forecast.after, After::kTakesOver) << forecast.why;
}

TEST(HiddenReplica, IsATicketIfItMayBePromoted) {
  const Replay replay = WithUnlisted(100, true);
  EXPECT_EQ(ExportedFaults(replay.deployment, NowAt(replay.end)), "unlisted_replica defect RedisReplicaListWrong");
  EXPECT_EQ(replay.Status().forecasts.at(0).after, After::kUnknown);
}

TEST(HiddenReplica, AnAddressThatTheSentinelsDoNotCountIsNotPolled) {
  const Replay replay = WithUnlisted(0, false);
  EXPECT_FALSE(replay.deployment.nodes().contains(k3));
  EXPECT_EQ(replay.Value("redis_sentinel_unknown_replicas", kName), 1);
}

}  // namespace hidden_replicas_test
