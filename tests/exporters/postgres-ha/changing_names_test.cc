// Containers get a new name whenever they are recreated, and any word may be a name.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/exporters/postgres-ha/replay.h"

namespace changing_names_test {

DataSetOptions WithLeader(const std::string& name) {
  DataSetOptions options = TwoSites();
  options.sites[0].members = {{name, "10.0.0.1", 5432}};
  options.sites[0].routes = {{RouteKind::kReadWrite, "10.0.0.10", 5432}};
  options.sites[0].route_interval = options.sites[0].heartbeat_interval = std::chrono::seconds(1);
  return options;
}

void Poll(DataSet& set, const std::string& name, double at) {
  const SqlLook leader = Primary(1000, 1, 7);
  const Now now = NowAt(at);
  set.Step(SqlEvidence(name, at, 0, leader), now);
  set.Step({{"canary", At(at), At(at)}, {"on-premise", name}, HeartbeatLook{}}, now);
  const Look route{RouteEyeName("on-premise", RouteKind::kReadWrite, true), At(at), At(at)};
  set.Step({route, {"on-premise", ""}, RouteLook{RouteKind::kReadWrite, true, leader}}, now);
}

TEST(ChangingNames, MemberMayBeCalledForeign) {
  DataSet set(WithLeader("foreign"));
  Poll(set, "foreign", 0);
  EXPECT_EQ(set.Snapshot(NowAt(0)).routes.sessions.back().state, RouteState::kOk);
}

TEST(ChangingNames, RecordsOfDepartedMembersAreDropped) {
  DataSet set(WithLeader("pod0"));
  for (int i = 0; i <= 50; ++i) {
    const std::string name = "pod" + std::to_string(i % 50);
    set.Configure(WithLeader(name));
    Poll(set, name, 10 * i);
  }
  const ClusterSnapshot cluster = set.Snapshot(NowAt(500));
  EXPECT_THAT(cluster.routes.sessions.back().sessions, testing::ElementsAre(testing::Pair("pod0", 1)));
  EXPECT_EQ(cluster.leader()->canary.heartbeat_failures, 1);
}

TEST(ChangingNames, CorroboratorDropsPathsThatAreNoLongerPolled) {
  Corroborator corroborator;
  for (int i = 0; i < 1000; ++i) corroborator.Add(SqlEvidence("pod" + std::to_string(i), 600 * i, 0, Primary(1)));
  EXPECT_LT(corroborator.paths(), 20u);
}

TEST(ChangingNames, KnownMembersStayListedAtTheLimitOfMembers) {
  DataSet set(OneSite());
  for (int poll = 0; poll < 5; ++poll) {
    PatroniLook list = PatroniList({{"pg1", "leader", "running", "10.0.0.1", "", 5432, 1}});
    for (int i = 0; i < 60; ++i) list.members.emplace_back().name = "pod" + std::to_string(60 * poll + i);
    Deliver(set, EvidenceOf("patroni", kOnPremise, poll, 0, list));
  }
  const Membership& members = set.members();
  const MemberId leader = {"on-premise", "pg1"};
  EXPECT_EQ(members.all().size(), 200u);
  EXPECT_TRUE(members.lists().IsLeader(leader, members.all().at(leader), At(5)).IsYes());
}

TEST(ChangingNames, ReportsOfARemovedSiteAreDropped) {
  DataSet set(TwoSites());
  PatroniLook list = PatroniList({{"pg1", "leader", "running", "10.0.0.1", "", 5432, 1}});
  list.paused = true;
  Deliver(set, EvidenceOf("patroni", kOnPremise, 0, 0, list));
  Deliver(set, LockEvidence(0, 0, DcsLook::What::kConnected, "pg1"));

  // The site that remains has another failover manager.
  DataSetOptions moved = TwoSites();
  moved.sites.erase(moved.sites.begin());
  moved.sites[0].members.push_back({"pgc2", "10.1.0.2", 5432});
  moved.sites[0].failover_time = std::chrono::seconds(60);
  set.Configure(moved);
  DeliverSql(set, "pgc1", 1, 0, Primary(1000));
  DeliverSql(set, "pgc2", 1, 0, Standby(1000));
  EXPECT_TRUE(set.Snapshot(NowAt(1)).members.at(1).prospect.value().promoted.IsYes());
  EXPECT_EQ(set.history().LockOf("on-premise"), nullptr);

  set.Configure(TwoSites());
  EXPECT_FALSE(set.Snapshot(NowAt(2)).site("on-premise").paused());
}

TEST(ChangingNames, LateHeartbeatOfADepartedMemberLeavesNoRecord) {
  DataSet set(WithLeader("pod1"));
  Deliver(set, EvidenceOf("canary", {"on-premise", "pod0"}, 0, 0, HeartbeatLook{.transactions = {7}}));
  set.Configure(WithLeader("pod0"));
  Poll(set, "pod0", 1);
  EXPECT_EQ(set.Snapshot(NowAt(1)).leader()->canary.heartbeat_failures, 1);
}

TEST(ChangingNames, OnlyTheNewestTimelinesAreKept) {
  TimelineEnds ends;
  for (int timeline = 1; timeline <= 5000; ++timeline) {
    ends.Saw(timeline, {0, 100});
    ends.Learn({{timeline, 50, {}}});
  }
  EXPECT_FALSE(ends.Of(3000));
  EXPECT_TRUE(ends.Of(3001).value().exact());
}

}  // namespace changing_names_test
