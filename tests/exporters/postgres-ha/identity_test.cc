// Tests set-ups in which names, servers and clusters do not correspond one to one, and other failover managers.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>

#include "tests/exporters/postgres-ha/replay.h"

namespace identity_test {

using testing::Contains;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;

struct Server {
  std::string name;
  SqlLook look;
  bool operator<(const Server& other) const { return name < other.name; }
};

SqlLook Of(const std::string& identifier, SqlLook look) {
  look.system_identifier = identifier;
  return look;
}

DataSetOptions OneSite(const std::vector<Server>& servers, bool patroni = false) {
  DataSetOptions options = ::OneSite();
  options.sites[0].members.clear();
  for (auto& server : servers) options.sites[0].members.push_back({server.name, server.name, 5432});
  if (patroni) options.sites[0].patroni = {"http://pg1:8008"};
  return options;
}

// Polls the servers in the given order.
struct Cluster {
  std::vector<Server> servers;
  DataSet set{OneSite(servers)};
  double t = 0;

  SqlLook& operator[](const std::string& name) {
    return std::find_if(servers.begin(), servers.end(), [&](auto& s) { return s.name == name; })->look;
  }
  void Run(double seconds) {
    for (const double end = t + seconds; t < end; t += 0.25) {
      double at = t;
      for (auto& server : servers) {
        if (server.look.position && server.look.replay_delay_seconds == 0) *server.look.position += 100;
        DeliverSql(set, server.name, at, 0.005, server.look);
        at += 0.01;
      }
    }
  }
  ClusterSnapshot Snapshot() const { return set.Snapshot(NowAt(t)); }
  std::vector<std::string> Causes() const {
    std::vector<std::string> causes;
    for (auto& found : CausesOf(Snapshot())) causes.push_back(found.who + " " + std::string(found.cause->name));
    return causes;
  }
};

std::vector<Server> WithWitness() {
  return {{"pg1", Primary(1000)}, {"pg2", Standby(1000)}, {"witness", Of("8000", Primary(5))}};
}

TEST(Identity, WitnessNeverHidesAnOutageInAnyOrderOfResponses) {
  std::vector<Server> servers = WithWitness();
  do {
    SCOPED_TRACE(servers[0].name + " " + servers[1].name);
    Cluster c{servers};
    c.Run(2);
    EXPECT_EQ(c.Snapshot().state.holder, "pg1");
    EXPECT_THAT(c.set.postgres().failovers(), IsEmpty());
    EXPECT_THAT(c.set.postgres().outages(), IsEmpty());
    EXPECT_THAT(c.Causes(), ElementsAre("witness foreign"));
    EXPECT_THAT(Describe(c.set, NowAt(c.t)).now.lead, HasSubstr("Not part of this cluster: witness."));
    c["pg1"] = c["pg2"] = Failed(Answer::kRefused);
    c.Run(2);
    EXPECT_EQ(c.Snapshot().state.up, false);
  } while (std::next_permutation(servers.begin(), servers.end()));
}

TEST(Identity, EmptyServerThatRespondsBeforeAStalledLeaderIsForeign) {
  std::vector<Server> servers = WithWitness();
  do {
    SCOPED_TRACE(servers[0].name + " " + servers[1].name);
    Cluster c{servers};
    c["pg1"] = Failed(Answer::kTimeout);
    c.Run(3);
    c["pg1"] = Primary(*c["pg2"].position);
    c.Run(2);
    EXPECT_EQ(c.Snapshot().state.holder, "pg1");
    EXPECT_THAT(c.set.postgres().failovers(), IsEmpty());
    c["pg1"] = Failed(Answer::kRefused);
    c.Run(2);
    EXPECT_EQ(c.Snapshot().state.up, false);
  } while (std::next_permutation(servers.begin(), servers.end()));
}

TEST(Identity, StandbyThatWasInitialisedAnewHidesNoLaterOutage) {
  Cluster c{{{"pg1", Primary(1000)}, {"pg2", Standby(1000)}}};
  c.Run(2);
  c["pg2"] = Of("8000", Primary(5));
  c.Run(2);
  c["pg1"] = Failed(Answer::kRefused);
  c.Run(2);
  EXPECT_EQ(c.Snapshot().state.up, false);
}

TEST(Identity, SurvivesARestartDuringAnOutage) {
  Cluster before{WithWitness()};
  before.Run(2);
  Cluster after{WithWitness()};
  ASSERT_TRUE(after.set.Restore(before.set.Save(NowAt(2)), NowAt(3)).ok());
  after.t = 3;
  after["pg1"] = after["pg2"] = Failed(Answer::kRefused);
  after.Run(2);
  EXPECT_EQ(after.Snapshot().state.up, false);
}

TEST(Identity, FollowsAnUpgradeWhileTheExporterWasStopped) {
  Cluster before{WithWitness()};
  before.Run(2);
  Cluster after{WithWitness()};
  ASSERT_TRUE(after.set.Restore(before.set.Save(NowAt(2)), NowAt(3)).ok());
  after.t = 3;
  after["pg1"] = Of("7001", Primary(5));
  after["pg1"].version = 180000;
  after["pg1"].size = DataSize{};
  after.Run(2);
  EXPECT_EQ(after.Snapshot().state.holder, "pg1");
  EXPECT_THAT(after.Causes(), ElementsAre("pg2 foreign", "witness foreign"));
}

TEST(Identity, IsUnknownBetweenTwoUnrelatedPrimaries) {
  Cluster c{{{"pg1", Primary(1000)}, {"reporting", Of("8000", Primary(5))}}};
  c.Run(5);
  EXPECT_EQ(c.Snapshot().state.up, std::nullopt);
  EXPECT_THAT(c.Causes(), ElementsAre("pg1 ambiguous_identity", "reporting ambiguous_identity"));
  c["reporting"] = Failed(Answer::kRefused);
  c.Run(5);
  EXPECT_EQ(c.Snapshot().state.up, std::nullopt);
}

TEST(Identity, PatroniDecidesEvenAgainstAClusterWithAStandby) {
  const std::vector<Server> servers = {
      {"sub3", Of("8000", Primary(5))}, {"sub4", Of("8000", Standby(5))}, {"pg1", Primary(1000)}};
  Cluster c{servers, DataSet(OneSite(servers, true))};
  c.Run(1);
  PatroniLook list = PatroniList({{"pg1", "leader", "running", "pg1", "", 5432, 1}});
  c.set.Step({{"patroni", At(c.t), At(c.t)}, {"on-premise", ""}, list}, NowAt(c.t));
  c.Run(2);
  EXPECT_EQ(c.Snapshot().state.holder, "pg1");
  EXPECT_THAT(c.set.postgres().failovers(), IsEmpty());
  c["pg1"] = Failed(Answer::kRefused);
  c.Run(2);
  EXPECT_EQ(c.Snapshot().state.up, false);
}

TEST(Identity, UnlistedLonePrimaryIsNotTheLeaderWhilePatroniIsDown) {
  const std::vector<Server> servers = {{"reporting", Of("8000", Primary(5))}};
  Cluster c{servers, DataSet(OneSite(servers, true))};
  c.Run(2);
  EXPECT_EQ(c.Snapshot().state.up, std::nullopt);
}

TEST(ServiceNames, ServerUnderTwoNamesHasNotDivergedFromItself) {
  Cluster c{{{"app-ro", Standby(1000, 1, 20)}, {"app-rw", Primary(1000, 1, 10)}}};
  c.Run(2);
  EXPECT_FALSE(c.set.MayHaveMoved({"on-premise", "app-ro"}));
  c["app-rw"] = Failed(Answer::kRefused);
  c.Run(2);
  c["app-ro"] = c["app-rw"] = Primary(9000, 2, 20);
  c.Run(2);
  const ClusterSnapshot cluster = c.Snapshot();
  for (auto& member : cluster.members) EXPECT_FALSE(member.lag.diverged_bytes) << member.label;
  EXPECT_EQ(c.set.postgres().failovers().size(), 1u);
  EXPECT_TRUE(c.set.MayHaveMoved({"on-premise", "app-ro"}));
}

TEST(ServiceNames, OneNameThatMovesIsASwitchoverAndARestartIsNot) {
  for (const bool was_running : {true, false}) {
    Cluster c{{{"app-rw", Primary(1000, 1, kOrigin - 900)}}};
    c.Run(2);
    c["app-rw"] = Failed(Answer::kStarting, true);
    c.Run(4);
    c["app-rw"] = Primary(9000, 2, was_running ? kOrigin - 800 : kOrigin + 4);
    c["app-rw"].clock_offset_seconds = 0;
    c.Run(2);
    ASSERT_EQ(c.set.postgres().failovers().size(), was_running ? 1u : 0u);
    EXPECT_TRUE(!was_running || c.set.postgres().failovers()[0].kind == "switchover");
    EXPECT_EQ(c.Snapshot().incidents.by_kind().at("demotion").count, was_running ? 0 : 1);
  }
}

TEST(DelayedStandby, IsHealthyUntilItsLagExceedsTheDelay) {
  Cluster c{{{"pg1", Primary(1000)}, {"pg2", Standby(1000)}}};
  c["pg2"].replay_delay_seconds = 15;
  c.Run(20);
  EXPECT_EQ(Describe(c.set, NowAt(c.t)).now.grade, Grade::kGood);
  c.Run(10);
  EXPECT_THAT(c.Causes(), ElementsAre("pg2 data_old"));
}

TEST(FailoverManager, GetsItsConfiguredTime) {
  Cluster c{{{"pg1", Primary(1000)}, {"pg2", Standby(1000)}}};
  DataSetOptions options = OneSite(c.servers);
  options.sites[0].failover_time = std::chrono::seconds(5);
  options.sites[0].demotes_old_leader = true;
  c.set.Configure(options);
  c.Run(2);
  EXPECT_EQ(Describe(c.set, NowAt(c.t)).next.grade, Grade::kGood);
  c["pg1"] = Failed(Answer::kRefused);
  c.Run(15);
  EXPECT_THAT(c.Causes(), Contains("pg2 about_to_take_over"));
  c.Run(10);
  EXPECT_THAT(c.Causes(), Contains("pg2 not_taken_over"));
}

}  // namespace identity_test
