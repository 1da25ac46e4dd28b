// Tests a single server and a pair without Patroni.
#include "tests/exporters/postgres-ha/plain_servers.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <functional>

#include "tests/support/report.h"

namespace plain_servers_test {

using testing::Contains;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::Not;
using testing::Pair;

constexpr char kNoCandidate[] = "PostgresNoFailoverCandidate";

TEST(PlainPair, IsToldOfEachLossOfItsOnlyStandby) {
  const std::map<std::string, std::function<void(PlainServers&)>> losses = {
      {"stopped", [](auto& pair) { pair.servers["pg2"] = Failed(Answer::kRefused, true); }},
      {"frozen", [](auto& pair) { pair.servers["pg2"] = Failed(Answer::kTimeout); }},
      {"without power", [](auto& pair) { pair.servers["pg2"] = Failed(Answer::kNoHandshake); }},
      {"disconnected", [](auto& pair) { pair.Disconnect("pg2"); }},
      {"promoted", [](auto& pair) {
         pair.servers["pg2"] = pair.servers["pg1"];
         pair.servers["pg2"].start_unix_seconds += 1;
         pair.servers["pg2"].timeline = 2;
         pair.servers["pg1"] = Failed(Answer::kRefused);
       }}};
  for (auto& [name, lose] : losses) {
    for (int variant = 0; variant < 4; ++variant) {
      SCOPED_TRACE(name + ", variant " + std::to_string(variant));
      PlainServers pair = PlainServers::Pair();
      pair.has_pg_monitor = variant % 2 == 0;
      if (variant >= 2) pair.options.sites[0].failover_time = std::chrono::seconds(60);
      pair.Run(10);
      EXPECT_EQ(pair.Candidates(), 1);
      pair.senders().clear();
      lose(pair);
      for (const char* exporter : {"running", "restarted"}) {
        pair.Run(15);
        EXPECT_EQ(pair.Candidates(), 0) << exporter;
        EXPECT_THAT(pair.Alerts(), Contains(kNoCandidate)) << exporter;
        pair.RestartExporter();
      }
    }
  }
}

TEST(PlainPair, StandbyThatOnlyTheExporterCannotReachIsNotLost) {
  for (const Answer answer : {Answer::kNoHandshake, Answer::kRefused, Answer::kDenied}) {
    PlainServers pair = PlainServers::Pair();
    pair.Run(10);
    pair.servers["pg2"] = Failed(answer);
    pair.Run(30);
    EXPECT_EQ(pair.Candidates(), std::nullopt);
    EXPECT_THAT(pair.Alerts(), ElementsAre("PostgresStandbyMissing"));
  }
}

TEST(PlainPair, DisconnectedStandbyThatLagsRaisesOneAlert) {
  PlainServers pair = PlainServers::Pair();
  pair.Run(10);
  pair.Disconnect("pg2");
  pair.senders().clear();
  pair.servers["pg1"].position = PlainServers::kPosition + 1000;
  pair.Run(30);
  EXPECT_THAT(pair.Alerts(), ElementsAre(kNoCandidate));
}

TEST(PlainPair, AServerThatKeepsRestartingRaisesATicketUntilItIsStable) {
  for (const auto& [name, period_seconds] : {std::pair("pg1", 60), {"pg2", 60}, {"pg1", 900}}) {
    PlainServers pair = PlainServers::Pair();
    pair.Run(10);
    for (int restart = 0; restart < 4; ++restart) {
      EXPECT_THAT(pair.Alerts(), IsEmpty());
      pair.servers[name].start_unix_seconds = kOrigin + pair.at;
      pair.Run(period_seconds);
    }
    EXPECT_THAT(pair.Alerts(), ElementsAre("PostgresNeedsAttention"));
    EXPECT_THAT(pair.Page().now.rows, Contains(Pair("Why", HasSubstr(name + std::string(": it keeps restarting")))));
    pair.Run(period_seconds + 200);
    EXPECT_THAT(pair.Alerts(), IsEmpty());
  }
}

TEST(PlainPair, EachCrashIsOneRestartWhetherOrNotThePostmasterSurvives) {
  for (const bool postmaster_survives : {true, false}) {
    PlainServers pair = PlainServers::Pair();
    pair.Run(10);
    for (int crash = 0; crash < 4; ++crash) {
      EXPECT_THAT(pair.Alerts(), IsEmpty());
      SqlLook recovered = std::exchange(pair.servers["pg2"], Failed(Answer::kUnreachable));
      pair.servers["pg2"].crashed = true;
      pair.Run(2);
      if (!postmaster_survives) recovered.start_unix_seconds = kOrigin + pair.at;
      pair.servers["pg2"] = recovered;
      pair.Run(60);
    }
    EXPECT_THAT(pair.Page().now.rows, Contains(Pair("Why", HasSubstr("pg2: it keeps restarting"))));
    pair.Run(300);
    EXPECT_THAT(pair.Alerts(), IsEmpty());
  }
}

TEST(PlainPair, AnAddressThatLeadsToTwoStandbysInTurnHasNotRestarted) {
  PlainServers pair = PlainServers::Pair();
  for (int turn = 0; turn < 12; ++turn) {
    pair.servers["pg2"].start_unix_seconds += turn % 2 == 0 ? 100 : -100;
    pair.Run(30);
  }
  EXPECT_THAT(pair.Alerts(), IsEmpty());
}

TEST(PlainPair, WaitingCommitsNameTheStandbyThatDoesNotStream) {
  for (const Cause* refusal : {&cause::kFewSynchronous, &cause::kCommitsUnconfirmed}) {
    for (const std::string fault : {"none", "disconnected", "stopped", "retired", "stalled"}) {
      PlainServers pair = PlainServers::Pair();
      pair.Run(10);
      if (fault == "disconnected") pair.Disconnect("pg2");
      if (fault == "stopped" || fault == "retired") pair.servers["pg2"] = Failed(Answer::kRefused);
      if (fault == "stalled") pair.servers["pg1"].position = PlainServers::kPosition + 1000;
      pair.Run(30);
      ClusterSnapshot cluster = pair.Snapshot();
      cluster.state.up = false;
      cluster.members.at(0).refusal = refusal;
      cluster.members.at(1).retired = fault == "retired";
      EXPECT_EQ(std::ranges::count(CausesOf(cluster), "pg2", &Diagnosis::who), fault == "none" ? 0 : 1) << fault;
    }
  }
}

TEST(PlainPair, WaitingCommitsNameAStandbyThatIsNotMonitored) {
  PlainServers pair = PlainServers::DropIn("pg1");
  pair.servers["pg1"].synchronous_standby_names = "FIRST 1 (pg2)";
  pair.Run(10);
  ClusterSnapshot cluster = pair.Snapshot();
  cluster.state.up = false;
  cluster.members.at(0).refusal = &cause::kFewSynchronous;
  EXPECT_THAT(Describe(cluster).now.rows, Contains(Pair("Why", HasSubstr("it requires FIRST 1 (pg2)"))));
}

TEST(PlainCascade, OnlyLagBeyondThatOfTheArchivePages) {
  PlainServers cascade({"pg1", "pg2", "pgc1"}, {"pg1", "pg2", "pgc1"});
  cascade.Disconnect("pg2");
  cascade.senders().clear();
  SqlLook& reader = cascade.servers["pg2"];
  reader.archive_fed = true;
  cascade.Run(10);
  cascade.servers["pg1"].position = PlainServers::kPosition + 1000;
  cascade.Run(40);
  EXPECT_THAT(cascade.Alerts(), Contains("PostgresReplicationLag")) << "pgc1 streams from another server";
  reader.activity.value().senders.push_back({"pgc1", PlainServers::kPosition, PlainServers::kPosition});
  cascade.Run(5);
  EXPECT_THAT(cascade.Alerts(), Not(Contains("PostgresReplicationLag")));
  reader.position = PlainServers::kPosition + 1000;
  cascade.Run(5);
  EXPECT_THAT(cascade.Alerts(), Contains("PostgresReplicationLag")) << "pgc1 is behind pg2";
}

TEST(PlainPair, OutageNamesTheStandbyForAManualFailover) {
  PlainServers pair = PlainServers::Pair();
  pair.Run(10);
  pair.servers["pg1"] = Failed(Answer::kRefused);
  pair.Disconnect("pg2");
  pair.Run(20);
  const Report page = pair.Page();
  EXPECT_THAT(page.now.rows, Contains(Pair("Why", HasSubstr("pg2: no failover manager is configured"))));
  EXPECT_THAT(pair.Alerts(), ElementsAre("PostgresNoLeader"));
  EXPECT_EQ(page.next.survival, Survival::kNotJudged);
}

TEST(LonePrimary, IsToldOfTheLossOfItsUnlistedStandbyUntilThatIsForgotten) {
  PlainServers primary({"pg1", "pg2"}, {"pg1"});
  primary.Run(310);
  primary.RestartExporter();
  primary.Run(310);
  EXPECT_EQ(primary.Candidates(), 1);
  primary.senders().clear();
  primary.Run(60);
  primary.at += 23 * 3600;
  primary.RestartExporter();
  primary.Run(30);
  EXPECT_EQ(primary.Candidates(), 0);
  EXPECT_THAT(primary.Alerts(), ElementsAre(kNoCandidate));
  EXPECT_THAT(RowOf(primary.Page().now, "Do now"), HasSubstr("expected_members"));
  primary.at += 3600;
  primary.Run(20);
  EXPECT_EQ(primary.Candidates(), std::nullopt);
  EXPECT_THAT(primary.Alerts(), IsEmpty());
}

TEST(LonePrimary, ForgetsItsStandbyAfterADayUnlessForgetAfterIsSet) {
  for (const auto& [key, hours] : {std::pair("", 24), {"forget_after: 1h", 1}}) {
    Fields fields = Fields::FromText("c.yml", std::string("clusters: [{name: a, members: [{host: db}]}]\n") + key);
    EXPECT_EQ(ReadConfig(fields).value().at(0).forget_standby_after, std::chrono::hours(hours));
  }
}

TEST(LonePrimary, DoesNotMissTemporaryClones) {
  PlainServers primary = PlainServers::DropIn("pg1");
  const std::vector<WalSender> clone = primary.senders();
  for (int visit = 0; visit < 2; ++visit) {
    primary.senders() = clone;
    primary.Run(400);
    EXPECT_EQ(primary.Candidates(), 1);
    primary.senders().clear();
    primary.Run(10);
    EXPECT_EQ(primary.Candidates(), std::nullopt);
    EXPECT_THAT(primary.Alerts(), IsEmpty());
  }
}

TEST(LonePrimary, CountsItsUnlistedStandbyAsADeclaredMember) {
  for (const bool has_pg_monitor : {true, false}) {
    PlainServers primary({"pg1", "pg2"}, {"pg1"});
    primary.has_pg_monitor = has_pg_monitor;
    primary.options.sites[0].expected_members = 2;
    primary.Run(10);
    EXPECT_EQ(primary.Candidates(), 1);
    EXPECT_THAT(primary.Alerts(), IsEmpty());
    primary.senders().clear();
    primary.Run(10);
    EXPECT_THAT(primary.Alerts(), Contains(kNoCandidate));
  }
}

TEST(LonePrimary, ExpectsNoStandbyIfOneMemberIsDeclared) {
  PlainServers primary({"pg1", "pg2"}, {"pg1"});
  primary.options.sites[0].expected_members = 1;
  primary.Run(620);
  primary.senders().clear();
  primary.Run(10);
  EXPECT_THAT(primary.Alerts(), IsEmpty());
}

TEST(LonePrimary, DoesNotMissAStandbyThatWasTakenOutOfTheConfiguration) {
  PlainServers pair = PlainServers::Pair();
  pair.Run(10);
  pair.options.sites[0].members.resize(1);
  pair.set->Configure(pair.options);
  pair.Run(620);
  pair.senders().clear();
  pair.Run(10);
  EXPECT_THAT(pair.Alerts(), IsEmpty());
}

// With pg_monitor, the query leaves such senders out.
TEST(LonePrimary, DoesNotTakeAHiddenSenderForAStandby) {
  PlainServers single = PlainServers::Single();
  single.has_pg_monitor = false;
  single.senders() = {{"pg_basebackup"}};
  single.Run(620);
  single.senders().clear();
  single.Run(10);
  EXPECT_THAT(single.Alerts(), IsEmpty());
  EXPECT_THAT(RowOf(single.Page().now, "Note"), HasSubstr("without pg_monitor"));
}

TEST(LonePrimary, IsDownIfItRestartsAsAStandby) {
  for (const bool streams : {true, false}) {
    PlainServers single = PlainServers::Single();
    single.Run(10);
    single.servers["pg1"] = PlainServers::Pair().servers.at("pg2");
    if (!streams) single.Disconnect("pg1");
    single.Run(100);
    single.RestartExporter();
    single.Run(100);
    EXPECT_THAT(single.Alerts(), ElementsAre("PostgresNoLeader"));
    EXPECT_EQ(RowOf(single.Page().now, "Why"), "pg1: runs as a standby, so it accepts no writes.");
  }
}

TEST(LoneStandby, IsAnOutageIfItHasNeverFollowedALeader) {
  PlainServers standby({"pg1", "pg2"}, {"pg2"});
  standby.Disconnect("pg2");
  standby.Run(10);
  EXPECT_THAT(standby.Alerts(), ElementsAre("PostgresNoLeader"));
}

TEST(LoneStandby, HasNoOutageOnceItHasFollowedALeader) {
  for (const bool has_pg_monitor : {true, false}) {
    PlainServers standby({"pg1", "pg2"}, {"pg2"});
    standby.has_pg_monitor = has_pg_monitor;
    const SqlLook healthy = std::exchange(standby.servers["pg2"], Failed(Answer::kStarting));
    standby.Run(10);
    standby.servers["pg2"] = healthy;
    standby.Run(3);
    EXPECT_EQ(standby.Page().now.grade, Grade::kGood);
    EXPECT_FALSE(standby.set->postgres().open_outage());

    standby.Disconnect("pg2");
    standby.Run(30);
    EXPECT_THAT(standby.Alerts(), ElementsAre("PostgresNeedsAttention"));
    EXPECT_EQ(RowOf(standby.Page().now, "Why"), "pg2: it is not connected to its upstream server.");
  }
}

TEST(DropInServer, FormerPrimaryIsDownOnlyUntilItStreams) {
  for (const bool has_pg_monitor : {true, false}) {
    PlainServers old = PlainServers::DropIn("pg1");
    old.has_pg_monitor = has_pg_monitor;
    old.Run(620);
    const SqlLook primary = std::exchange(old.servers["pg1"], Failed(Answer::kRefused, true));
    old.Run(10);
    old.servers["pg1"] = old.servers["pg2"];
    old.Disconnect("pg1");
    old.Run(100);
    EXPECT_THAT(old.Alerts(), ElementsAre("PostgresNoLeader"));
    EXPECT_THAT(RowOf(old.Page().now, "Do now"), Not(HasSubstr("members")));

    old.servers["pg1"] = old.servers["pg2"];
    old.servers["pg1"].timeline = old.servers["pg1"].receiving_timeline = 2;
    old.servers["pg1"].position = old.servers["pg1"].received = 2 * PlainServers::kPosition;
    for (const char* exporter : {"running", "restarted"}) {
      old.Run(130);
      EXPECT_FALSE(old.set->postgres().open_outage()) << exporter;
      EXPECT_EQ(old.Page().now.grade, Grade::kGood) << exporter;
      EXPECT_EQ(old.set->pace(), Pace::kCalm) << exporter;
      old.RestartExporter();
    }
    old.Disconnect("pg1");
    old.Run(30);
    EXPECT_THAT(old.Alerts(), ElementsAre("PostgresNeedsAttention"));

    old.servers["pg1"] = primary;
    old.servers["pg1"].timeline = 3;
    old.servers["pg1"].position = 3 * PlainServers::kPosition;
    old.Run(10);
    EXPECT_EQ(old.Snapshot().state.up, true);
    old.servers["pg1"] = Failed(Answer::kRefused);
    old.Run(10);
    EXPECT_THAT(old.Alerts(), ElementsAre("PostgresNoLeader"));
  }
}

TEST(DropInServer, DisconnectedStandbyIsATicketWithAndWithoutState) {
  PlainServers standby = PlainServers::DropIn("pg2");
  standby.Disconnect("pg2");
  const auto expect_ticket = [&](const char* exporter) {
    standby.Run(30);
    EXPECT_THAT(standby.Alerts(), ElementsAre("PostgresNeedsAttention")) << exporter;
    EXPECT_THAT(standby.set->postgres().outages(), IsEmpty()) << exporter;
  };
  expect_ticket("new");
  standby.set->Configure(standby.options);
  expect_ticket("reloaded");
  standby.RestartExporter();
  expect_ticket("restarted");
}

TEST(DropInServer, StoppedStandbyIsNoOutageOfWritesAfterARestartOfTheExporter) {
  PlainServers standby = PlainServers::DropIn("pg2");
  standby.Run(10);
  standby.servers["pg2"] = Failed(Answer::kRefused, true);
  standby.Run(10);
  standby.RestartExporter();
  standby.Run(30);
  EXPECT_TRUE(standby.Snapshot().leads_elsewhere);
  EXPECT_THAT(standby.Alerts(), ElementsAre("PostgresNobodyLooking"));
  EXPECT_THAT(standby.Page().now.lead, HasSubstr("only standbys"));
}

TEST(FailedPoll, AdviceNamesTheKeyDatabaseIfTheErrorDoes) {
  for (const auto& [error, names_key] : {std::pair("permission denied for database \"postgres\"", true),
                                         {"database \"postgres\" does not exist", true},
                                         {"role \"app\" does not exist", false}}) {
    PlainServers single = PlainServers::Single();
    single.servers["pg1"] = Failed(Answer::kDenied);
    single.servers["pg1"].error = error;
    single.Run(3);
    EXPECT_EQ(RowOf(single.Page().now, "Do now").starts_with("Set the key database"), names_key) << error;
  }
}

TEST(FailedPoll, ReplicaThatPatroniIsCreatingIsNotCalledStopped) {
  PlainServers cluster = PlainServers::Pair();
  cluster.Run(5);
  cluster.servers["pg2"] = Failed(Answer::kRefused);
  const PatroniLook list = PatroniList({{"pg1", "leader", "running", "10.0.0.1", "", 5432, 1},
                                        {"pg2", "replica", "creating replica", "10.0.0.2", "", 5432, 1}});
  Deliver(*cluster.set, EvidenceOf("patroni", kOnPremise, cluster.at, 0, list));
  cluster.Run(3);
  const Report page = cluster.Page();
  EXPECT_THAT(page.now.rows, Contains(Pair("Why", HasSubstr("pg2: Patroni is copying"))));
  EXPECT_THAT(page.tables.at(0).rows.at(1).at(1).text, Not(HasSubstr("firewall")));
}

}  // namespace plain_servers_test
