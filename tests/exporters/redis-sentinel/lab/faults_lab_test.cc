// Replicas and Sentinels that die or hang. The faults of the master are in tests/scenarios/outages.
#include <gtest/gtest.h>

#include "tests/exporters/redis-sentinel/lab/lab.h"

using namespace std::chrono_literals;

namespace faults_lab_test {

using RedisFaultsLab = RedisLabTest;

double Total(const Page& page, const std::string& name) {
  return page.Get(name, Scope()).value_or(-1);
}

// The node shows no detail, and everybody else is as ever.
void ExpectOnlyItDown(const Page& page, const std::string& sick) {
  RedisLab& lab = RedisLab::The();
  for (std::string node : {"r1", "r2", "r3"}) {
    Labels of = {{"node", lab.Address(node)}};
    EXPECT_EQ(Succeeds(page, "redis", node), node != sick) << node;
    EXPECT_EQ(page.Has("redis_sentinel_node_info", of), node != sick) << node;
    EXPECT_EQ(page.Has("redis_sentinel_persistence_aof_write_ok", of), node != sick) << node;
    EXPECT_TRUE(page.Is("redis_sentinel_node_up", of, node != sick)) << node;
  }
  for (std::string sentinel : {"s1", "s2", "s3"})
    EXPECT_TRUE(Succeeds(page, "sentinel", sentinel)) << sentinel;
  EXPECT_TRUE(page.Is("ha_service_up", Scope(), 1));
  EXPECT_EQ(Total(page, "ha_outages_total"), 0);
  EXPECT_EQ(Total(page, "ha_short_failures_total"), 0);
  for (auto& sample : page.All("ha_failovers_total", Scope())) EXPECT_EQ(sample.value, 0);
}

TEST_F(RedisFaultsLab, AReplicaThatIsKilledIsDownAndNothingElse) {
  const std::string replica = lab.Replicas()[0];
  RedisExporter exporter;
  exporter.AwaitHealthy();
  RedisFault killed("kill", "start", replica);
  Page page = exporter.Await(5, "it is down", [&](const Page& p) {
    return p.Is("redis_sentinel_node_up", {{"node", lab.Address(replica)}}, 0) &&
           !Succeeds(p, "redis", replica);
  });
  ExpectOnlyItDown(page, replica);
  killed.End();
  exporter.AwaitHealthy();
}

TEST_F(RedisFaultsLab, AReplicaThatHangsHoldsNothingUp) {
  const std::string replica = lab.Replicas()[1];
  RedisExporter exporter;
  exporter.AwaitHealthy();
  RedisFault frozen("stop", "cont", replica);
  exporter.Await(8, "it is down", [&](const Page& p) {
    return p.Is("redis_sentinel_node_up", {{"node", lab.Address(replica)}}, 0) &&
           !Succeeds(p, "redis", replica);
  });
  Page page = exporter.ExpectSwift();
  ExpectOnlyItDown(page, replica);
  frozen.End();
  exporter.AwaitHealthy();
}

TEST_F(RedisFaultsLab, ASentinelThatIsKilledIsDown) {
  RedisExporter exporter("s1");
  exporter.AwaitHealthy();
  RedisFault killed("kill", "start", "s1");  // the one that is configured
  Page page = exporter.Await(10, "it is down", [&](const Page& p) {
    return p.Is("redis_sentinel_sentinel_up", {{"sentinel", lab.Address("s1")}}, 0) &&
           !Succeeds(p, "sentinel", "s1");
  });
  EXPECT_TRUE(page.Is("redis_sentinel_sentinel_up", {{"sentinel", lab.Address("s2")}}, 1));
  EXPECT_TRUE(page.Is("ha_service_up", Scope(), 1));
  EXPECT_EQ(Total(page, "ha_outages_total"), 0);
  killed.End();
  exporter.AwaitHealthy();
}

}  // namespace faults_lab_test
