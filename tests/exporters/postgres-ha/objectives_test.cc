// What should be: objectives, and how many members a site should have.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/exporters/postgres-ha/replay.h"

namespace objectives_test {

using testing::HasSubstr;

std::string Expected(const std::string& site, int count) {
  return "postgres_ha_expected_members{pg_cluster=\"sentinel\",target_site=\"" + site + "\"} " +
         std::to_string(count) + "\n";
}

Evidence Listed(double at, const std::vector<std::string>& names) {
  PatroniLook look = PatroniList({});
  for (auto& name : names) look.members.emplace_back().name = name;
  return EvidenceOf("patroni cloud", {"cloud", ""}, at, 0, look);
}

TEST(Objectives, AreOnThePageBeforeAnythingWasSeen) {
  DataSetOptions options = TwoSites();
  options.objectives = {2, 0.5, 50, 4096, 600, 0.1};
  std::string page = PageOf(DataSet(options));
  for (std::string line :
       {"replication_lag_objective_seconds{pg_cluster=\"sentinel\"} 2",
        "connections_objective_ratio{pg_cluster=\"sentinel\"} 0.5",
        "application_connection_limit{pg_cluster=\"sentinel\"} 50",
        "slot_retained_objective_bytes{pg_cluster=\"sentinel\"} 4096",
        "oldest_transaction_objective_seconds{pg_cluster=\"sentinel\"} 600",
        "clock_offset_objective_seconds{pg_cluster=\"sentinel\"} 0.1"})
    EXPECT_THAT(page, HasSubstr("\npostgres_ha_" + line + "\n"));
}

// Nobody but the operator knows how many sessions a pool may open.
TEST(Objectives, OfAPoolIsAbsentUnlessConfigured) {
  EXPECT_THAT(PageOf(DataSet(TwoSites())), testing::Not(HasSubstr("application_connection_limit{")));
}

TEST(Objectives, FollowAReload) {
  DataSet set(TwoSites());
  DataSetOptions options = TwoSites();
  options.objectives.application_connections = 7;
  options.sites[0].expected_members = 5;
  set.Configure(options);
  EXPECT_THAT(PageOf(set), HasSubstr("application_connection_limit{pg_cluster=\"sentinel\"} 7\n"));
  EXPECT_THAT(PageOf(set), HasSubstr(Expected("on-premise", 5)));
}

// 2 members on-premise and 1 in the cloud are configured.
TEST(ExpectedMembers, AreTheKnownOnesUnlessANumberIsGiven) {
  DataSetOptions options = TwoSites();
  DataSet set(options);
  EXPECT_THAT(PageOf(set), HasSubstr(Expected("on-premise", 2)));
  EXPECT_THAT(PageOf(set), HasSubstr(Expected("cloud", 1)));

  set.Step(Listed(1, {"pgc1", "pgc2", "pgc3"}), NowAt(1));
  EXPECT_THAT(PageOf(set), HasSubstr(Expected("cloud", 3)));
  // No longer listed: still known for forget_after, an hour.
  set.Step(Listed(3600, {"pgc2"}), NowAt(3600));
  EXPECT_THAT(PageOf(set), HasSubstr(Expected("cloud", 3)));
  set.Step(Listed(3602, {"pgc2"}), NowAt(3602));
  EXPECT_THAT(PageOf(set), HasSubstr(Expected("cloud", 2)));

  options.sites[1].expected_members = 2;
  DataSet counted(options);
  counted.Step(Listed(1, {"pgc1", "pgc2", "pgc3"}), NowAt(1));
  EXPECT_THAT(PageOf(counted), HasSubstr(Expected("cloud", 2)));
  EXPECT_THAT(PageOf(counted), HasSubstr(Expected("on-premise", 2)));
}

TEST(ExpectedMembers, OfASiteOfWhichNothingIsKnownAreNone) {
  DataSetOptions options = TwoSites();
  options.sites[1].members.clear();
  EXPECT_THAT(PageOf(DataSet(options)), HasSubstr(Expected("cloud", 0)));
}

// A standby that was told to stop, and that Patroni then lists no more, was taken out on purpose. One that died is
// listed no more either.
TEST(Objectives, ARetiredMemberIsNotExpected) {
  struct Case {
    const char* name;
    bool told_to_stop, others_left;
    int expected;
  };
  for (auto& c : {Case{"retired", true, true, 2}, Case{"died", false, true, 3}, Case{"the last standby", true, false, 3}}) {
    DataSetOptions options = TwoSites();
    options.sites[1].members.clear();
    DataSet set(options);
    for (double at = 0; at < 60; at += 1) {
      const bool gone = at >= 10;
      set.Step(at < 40 ? Listed(at, {"pgc1", "pgc2", "pgc3"}) : Listed(at, {"pgc1", "pgc2"}), NowAt(at));
      DeliverSql(set, "pgc1", at, 0.01, Primary(1000));
      DeliverSql(set, "pgc2", at, 0.01, c.others_left || !gone ? Standby(1000) : Failed(Answer::kTimeout));
      DeliverSql(set, "pgc3", at, 0.01, gone ? Failed(Answer::kRefused, c.told_to_stop && at < 11) : Standby(1000));
    }
    EXPECT_THAT(PageOf(set, 60), HasSubstr(Expected("cloud", c.expected))) << c.name;
    // It is back.
    DeliverSql(set, "pgc3", 60, 0.01, Standby(1000));
    EXPECT_THAT(PageOf(set, 60.02), HasSubstr(Expected("cloud", 3))) << c.name;
  }
}

// The only standby of a site, in a Patroni that spans two.
TEST(Objectives, ARetiredMemberMayLeaveItsSiteEmpty) {
  for (bool others_left : {true, false}) {
    DataSet set(TwoSites());
    for (double at = 0; at < 60; at += 1) {
      Evidence listed = Listed(at, at < 40 ? std::vector<std::string>{"pg1", "pg2", "pgc2"} : std::vector<std::string>{"pg1", "pg2"});
      listed.member.site = "on-premise";
      for (auto& member : std::get<PatroniLook>(listed.seen).members) member.site = member.name == "pgc2" ? "cloud" : "on-premise";
      set.Step(listed, NowAt(at));
      DeliverSql(set, "pg1", at, 0.01, Primary(1000));
      DeliverSql(set, "pg2", at, 0.01, others_left || at < 10 ? Standby(1000) : Failed(Answer::kTimeout));
      DeliverSql(set, "pgc2", at, 0.01, at < 10 ? Standby(1000) : Failed(Answer::kRefused, at < 11));
    }
    EXPECT_THAT(PageOf(set, 60), HasSubstr(Expected("cloud", others_left ? 1 : 2))) << others_left;  // pgc1 is configured
  }
}

}  // namespace objectives_test
