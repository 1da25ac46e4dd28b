// Tests what follows from a failed lookup, from a server that hides its WAL, and from an unknown timeline.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "exporters/postgres-ha/forecast/forecast.h"
#include "tests/exporters/postgres-ha/plain_servers.h"
#include "tests/exporters/postgres-ha/watched_cluster.h"
#include "tests/support/report.h"

namespace missing_evidence_test {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;

TEST(FailedLookup, BeginsNoOutageAndEndsNone) {
  PlainServers single = PlainServers::Single();
  single.options.sites[0].routes = {{RouteKind::kReadWrite, "rw.example.org", 5000}};
  const auto meet = [&](Answer answer) {
    single.servers["pg1"] = Failed(answer);
    single.Run(30);
    return single.Snapshot();
  };
  const ClusterSnapshot at_boot = meet(Answer::kLookupFailed);
  EXPECT_EQ(at_boot.state.up, std::nullopt);
  EXPECT_FALSE(at_boot.postgres.open_outage() || at_boot.routes.services.at(RouteKind::kReadWrite).open_outage());
  EXPECT_THAT(single.Alerts(), ElementsAre("PostgresNobodyLooking"));
  EXPECT_THAT(RowOf(single.Page().now, "Why"), HasSubstr("lookup"));

  const double began = meet(Answer::kNoWay).state.down_unix_seconds;
  single.RestartExporter();
  EXPECT_TRUE(meet(Answer::kLookupFailed).postgres.open_outage());
  const Headline afterwards = meet(Answer::kRefused).state;
  EXPECT_EQ(afterwards.up, false);
  EXPECT_NEAR(afterwards.down_unix_seconds, began, 1);
}

TEST(FailedLookup, OfEtcdIsATicketUntilItsNextPoll) {
  PlainServers pair = PlainServers::Pair();
  pair.options.sites[0].etcd.endpoints = {"http://etcd:2379"};
  pair.Run(5);
  EtcdLook look;
  look.endpoint = "etcd:2379";
  for (const auto& [fault, alert] : {std::pair(NetworkFault::kLookupFailed, "PostgresNeedsAttention"),
                                     {NetworkFault::kNoSuchName, "PostgresDcsWithoutQuorum"}}) {
    const absl::Status error = WithFault(absl::UnavailableError("resolve etcd"), fault);
    Deliver(*pair.set, EvidenceOf("etcd", kOnPremise, pair.at, 0, UnlessUnresolved(look, "etcd", error)));
    EXPECT_THAT(pair.Alerts(), ElementsAre(alert));
  }
}

void HideWal(SqlLook& look) {
  look.position = look.received = std::nullopt;
  look.timeline = look.receiving_timeline = std::nullopt;
  look.rejected_functions = "pg_current_wal_lsn";
  look.hides_receiver = true;
  if (look.activity) look.activity->has_receiver = false;
}

TEST(HiddenWal, LeavesOnlyTheLagUnknown) {
  for (PlainServers servers :
       {PlainServers::Pair(), PlainServers::DropIn("pg2"), PlainServers({"pg1", "pg2"}, {"pg2"})}) {
    servers.Run(servers.options.sites[0].members.size() > 1 ? 5 : 0);
    for (auto& [name, look] : servers.servers) HideWal(look);
    servers.Run(30);
    EXPECT_EQ(servers.Page().now.grade, Grade::kGood);
    for (auto& m : servers.Snapshot().members) EXPECT_FALSE(m.lag.replay_seconds || m.lag.loss_seconds) << m.label;
  }
}

TEST(HiddenWal, ExcusesOnlyTheLagThatCannotBeMeasured) {
  const auto excused = [](const std::string& rejecting, const std::function<void(SqlLook&)>& reject) {
    PlainServers servers({"pg1", "pg2", "pgc1"}, {"pg1", "pg2", "pgc1"});
    servers.Run(5);
    reject(servers.servers[rejecting]);
    servers.RestartExporter();
    servers.Run(30);
    std::vector<std::string> members;
    for (const Diagnosis& found : CausesOf(servers.Snapshot()))
      if (found.cause == &cause::kLagHidden) members.push_back(found.who);
    return members;
  };
  EXPECT_THAT(excused("pg1", HideWal), ElementsAre("pgc1", "pg2"));
  EXPECT_THAT(excused("pg2", HideWal), ElementsAre("pg2"));
  EXPECT_THAT(excused("pg1", [](SqlLook& look) { look.rejected_functions = "pg_ls_waldir"; }), IsEmpty());
}

TEST(HiddenWal, IsNoOlderCopyAndHidesNoDroppedDatabase) {
  WatchedCluster cluster;
  cluster.Run(5);
  HideWal(cluster.leader());
  const auto run = [&](int seconds) {
    for (int second = 0; second < seconds; ++second) DeliverSql(*cluster.set, "pg1", cluster.at++, 0, cluster.leader());
    return cluster.Causes();
  };
  EXPECT_THAT(run(60), IsEmpty());
  cluster.databases().erase("shop");
  EXPECT_THAT(run(60), ElementsAre("size_collapsed PostgresDataLost"));
}

// pg2's receiver runs, but the role may not see its timeline. So only its last checkpoint shows one.
TEST(UnknownTimeline, IsNotReadyUntilTheStandbyHasACheckpointOfTheLeader) {
  PlainServers pair = PlainServers::Pair();
  pair.has_pg_monitor = false;
  pair.options.sites[0].failover_time = std::chrono::seconds(30);
  pair.options.sites[0].canary_interval = {};
  pair.servers["pg1"].timeline = 2;
  const auto without_leader = [&] {
    pair.Run(5);
    const std::vector<Forecast> forecasts = ForecastsOf(pair.Snapshot());
    return *std::ranges::find(forecasts, "pg1", &Forecast::gone);
  };
  pair.options.sites[0].store_servers.emplace();
  EXPECT_THAT(without_leader().why, HasSubstr("not known to be on the leader's timeline"));
  EXPECT_EQ(pair.Snapshot().members.at(1).lag.loss_seconds, std::nullopt);
  pair.servers["pg2"].timeline = 2;
  EXPECT_EQ(without_leader().after, After::kTakesOver);
}

TEST(UnknownTimeline, HidesNoStandbyThatIsAheadOfTheLeader) {
  PlainServers pair = PlainServers::Pair();
  pair.servers["pg1"].timeline = 2;
  pair.Disconnect("pg2");
  pair.servers["pg2"].position = PlainServers::kPosition + 4000;
  pair.Run(5);
  EXPECT_EQ(pair.Snapshot().members.at(1).lag.diverged_bytes, 4000);
  pair.servers["pg1"].position = PlainServers::kPosition + 9000;
  pair.Run(5);
  EXPECT_EQ(pair.Snapshot().members.at(1).lag.diverged_bytes, 4000);
  pair.servers["pg2"] = Standby(PlainServers::kPosition + 9000, 2, kOrigin + pair.at);
  pair.Run(5);
  EXPECT_EQ(pair.Snapshot().members.at(1).lag.diverged_bytes, 0);
}

}  // namespace missing_evidence_test
