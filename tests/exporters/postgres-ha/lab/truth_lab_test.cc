// What a failover loses. tests/scenarios/outages compares the other measurements with the truth of a client.
#include <gtest/gtest.h>

#include "tests/exporters/postgres-ha/lab/exporter.h"

using namespace std::chrono_literals;

namespace truth_lab_test {

const Labels kScope = {{"service", "postgres"}, {"scope", "sentinel"}};

using TruthLab = LabTest;

// The standby lacks the last ones when the leader dies, and nobody else wrote anything.
TEST_F(TruthLab, HeartbeatsOfAnotherExporterAreNoLoss) {
  const std::string leader = lab.Leader(), replica = lab.Replica();
  ExporterConfig config = TwoSites();
  config.sites[0].patroni_url = lab.PatroniUrl(replica);
  Exporter exporter(config);
  exporter.AwaitHealthy();
  ExporterConfig beating = config;
  beating.more = "heartbeat: {enabled: true, interval: 200ms}\n";
  Exporter other(beating);
  other.Await(15, "it beats", [](const Page& p) { return p.Has("postgres_ha_heartbeat_commit_duration_seconds"); });
  ASSERT_TRUE(lab.Do("patroni", "stop", {leader, "walsender"}));  // it ends with the leader
  exporter.Await(15, "the standby is behind", [&](const Page& p) {
    return p.Get("postgres_ha_replication_lag_seconds", {{"member", replica}}).value_or(0) > 2;
  });
  auto killed = Killed(leader);
  Page page = exporter.Await(60, "it knows what was lost", [&](const Page& p) {
    return p.Is("ha_failovers_total", {{"service", "postgres"}, {"kind", "failover"}}, 1) &&
           p.Has("ha_last_failover_lost_low_bytes", kScope);
  });
  EXPECT_TRUE(page.Is("ha_last_failover_lost_low_bytes", kScope, 0)) << page.Lines("ha_last_failover_lost");
  EXPECT_TRUE(page.Is("ha_last_failover_lost_low_seconds", kScope, 0));
  EXPECT_GT(page.Get("ha_last_failover_lost_high_seconds", kScope).value_or(0), 1);
}

}  // namespace truth_lab_test
