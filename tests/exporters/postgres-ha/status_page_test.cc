// Tests the wording of the status page.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <cmath>

#include "exporters/postgres-ha/causes.h"
#include "tests/exporters/postgres-ha/plain_servers.h"
#include "tests/support/report.h"

namespace status_page_test {

using testing::HasSubstr;

// Plays ten healthy seconds, and then ten seconds with the given poll results.
Report After(const SqlLook& pg1, const SqlLook& pg2 = Standby(1000), const std::vector<Evidence>& more = {}) {
  DataSet set(TwoSites());
  for (double at = 0; at < 20; at += 0.25) {
    const bool well = at < 10;
    const std::pair<std::string, SqlLook> looks[] = {
        {"pg1", well ? Primary(1000) : pg1}, {"pg2", well ? Standby(1000) : pg2}, {"pgc1", Standby(1000)}};
    for (auto& [member, look] : looks) DeliverSql(set, member, at, 0.005, look);
  }
  for (auto& e : more) Deliver(set, e);
  return Describe(set, NowAt(20));
}

SqlLook Denied() {
  SqlLook look = Failed(Answer::kDenied);
  look.error = "password authentication failed for user \"sentinel_exporter\"";
  return look;
}

TEST(PostgresReport, HealthyClusterIsReportedAsUp) {
  const Report well = After(Primary(1000));
  EXPECT_EQ(well.now.grade, Grade::kGood);
  EXPECT_EQ(well.now.title, "PostgreSQL cluster sentinel is up");
  EXPECT_EQ(well.now.lead, "pg1 is the leader and accepts writes.");
  EXPECT_EQ(well.next.survival, Survival::kNotJudged);
  const auto& rows = well.tables[0].rows;
  ASSERT_EQ(rows.size(), 3u);
  EXPECT_EQ(rows[0][1].text, "Leader, writable");
  EXPECT_EQ(rows[1][1].text, "Replica, streaming");
  EXPECT_EQ(rows[1][2].text, "0 s");
  EXPECT_EQ(rows[2][0].text, "pgc1");
}

TEST(PostgresReport, NamesTheStandbyOnTheOtherSite) {
  const PatroniLook list = PatroniList({{"pg1", "leader", "running", "10.0.0.1", "", 5432, 1}});
  const Report well = After(Primary(1000), Standby(1000), {EvidenceOf("patroni", kOnPremise, 19.9, 0, list)});
  EXPECT_EQ(RowOf(well.next, "If site on-premise fails"),
            "There is no automatic failover to another site. An operator must promote pgc1. "
            "Up to 1 s of writes would be lost.");
}

TEST(PostgresReport, CandidatesAreUnknownBeforeTheFirstResponse) {
  DataSetOptions options = TwoSites();
  for (auto& site : options.sites) site.members.clear();  // Patroni would name them
  options.sites[0].patroni = {"http://10.0.0.1:8008"};
  const Report none = Describe(DataSet(options), NowAt(1));
  EXPECT_EQ(none.now.grade, Grade::kUnknown);
  EXPECT_EQ(none.next.title, "It is unknown whether it would survive the next failure");
  EXPECT_EQ(none.next.runbook, "");
}

TEST(PostgresReport, NothingIsGreenDuringSplitBrain) {
  const Report two = After(Primary(1000), Primary(1000, 1, 99));
  EXPECT_EQ(two.now.title, "PostgreSQL cluster sentinel has two leaders");
  EXPECT_EQ(two.next.title, "");
  EXPECT_EQ(two.tables[0].rows[1][3].text, "no: it is a primary, not a standby");
}

// The open session works, so the advice depends on the error that a new session gets.
TEST(PostgresReport, NamesTheErrorOfNewSessions) {
  for (Answer met : {Answer::kFull, Answer::kTimeout, Answer::kDenied}) {
    DataSet set(TwoSites());
    for (double at = 0; at < 40; at += 0.25) {
      DeliverSql(set, "pg1", at, 0.005, Primary(1000));
      DeliverSql(set, "pg2", at, 0.005, Standby(1000));
      if (std::fmod(at, 2) != 0) continue;
      Evidence canary = SqlEvidence("pg1", at + 0.01, 0.01, {});
      canary.eye = "canary";
      canary.seen = CanaryLook{at < 10 ? Answer::kAnswered : met, 0.01};
      set.Step(canary, NowAt(at + 0.02));
    }
    const Report report = Describe(set, NowAt(40));
    EXPECT_EQ(report.now.grade, met == Answer::kDenied ? Grade::kWarn : Grade::kDown);
    EXPECT_THAT(RowOf(report.now, "Do now"), HasSubstr(met == Answer::kFull      ? "End idle sessions"
                                                       : met == Answer::kTimeout ? "Try a new session on that"
                                                                                 : "its entry in pg_hba.conf"));
  }
}

TEST(PostgresReport, NamesAMachineThatDoesNotRespond) {
  EXPECT_THAT(After(Primary(1000), Failed(Answer::kTimeout)).failed_machines, testing::ElementsAre("10.0.0.2"));
  EXPECT_THAT(After(Primary(1000), Failed(Answer::kNoNetwork)).failed_machines, testing::ElementsAre("10.0.0.2"));
  EXPECT_THAT(After(Primary(1000), Denied()).failed_machines, testing::IsEmpty());
}

TEST(PostgresReport, NamesTheCauseOfAnOutage) {
  const Report down = After(Failed(Answer::kRefused));
  EXPECT_EQ(down.now.grade, Grade::kDown);
  EXPECT_EQ(down.now.title, "PostgreSQL cluster sentinel is down");
  EXPECT_EQ(RowOf(down.now, "Why"),
            "pg1: refuses connections: PostgreSQL is stopped, does not listen there, or is behind a firewall.");
  EXPECT_EQ(down.now.runbook, "PostgresNoLeader");
  EXPECT_EQ(down.strips[0].words.substr(0, 8), "down now");
  SqlLook read_only = Primary(1000);
  read_only.read_only = true;
  const Report refusing = After(read_only);
  EXPECT_EQ(RowOf(refusing.now, "Why"), "pg1: default_transaction_read_only is on.");
  EXPECT_THAT(refusing.events[0].text, HasSubstr("no writable member: pg1: default_transaction_read_only is on"));
}

TEST(PostgresReport, NamesAnEtcdWithoutItsMajority) {
  DataSetOptions options = TwoSites();
  options.sites[0].etcd.endpoints = {"http://10.0.0.7:2379", "http://10.0.0.8:2379", "http://10.0.0.9:2379"};
  DataSet set(options);
  for (double at = 0; at < 20; at += 0.25) {
    DeliverSql(set, "pg1", at, 0.005, at < 10 ? Primary(1000) : Standby(1000));
    DeliverSql(set, "pg2", at, 0.005, Standby(1000));
    DeliverSql(set, "pgc1", at, 0.005, Standby(1000));
  }
  for (std::string host : {"10.0.0.7", "10.0.0.8", "10.0.0.9"}) {
    EtcdLook look;
    look.endpoint = host + ":2379";
    look.answered = host == "10.0.0.9";
    if (look.answered) look.healthy = look.has_leader = false;
    Deliver(set, EvidenceOf("etcd " + host, kOnPremise, 19, 0.1, look));
  }
  const Report report = Describe(set, NowAt(20));
  ASSERT_GE(report.now.rows.size(), 3u);
  EXPECT_EQ(report.now.rows[0].second, "Etcd has lost its majority, and Patroni cannot keep a leader without it.");
  EXPECT_EQ(report.now.rows[1].second, "10.0.0.7:2379 and 10.0.0.8:2379: this etcd member does not respond.");
  EXPECT_THAT(RowOf(report.now, "Do now"), HasSubstr("Start the etcd members that do not respond,"));
  EXPECT_EQ(report.now.runbook, "PostgresDcsWithoutQuorum");
}

// etcd's database is full and has raised an alarm. The leader keeps its lease for as long as it runs.
TEST(PostgresReport, NamesAnEtcdThatRejectsWrites) {
  for (bool leads : {true, false}) {
    DataSetOptions options = TwoSites();
    options.sites[0].etcd.endpoints = {"http://10.0.0.7:2379", "http://10.0.0.8:2379", "http://10.0.0.9:2379"};
    DataSet set(options);
    for (double at = 0; at < 20; at += 0.25) {
      DeliverSql(set, "pg1", at, 0.005, leads || at < 10 ? Primary(1000) : Standby(1000));
      DeliverSql(set, "pg2", at, 0.005, Standby(1000));
    }
    for (std::string host : {"10.0.0.7", "10.0.0.8", "10.0.0.9"}) {
      EtcdLook look;
      look.endpoint = host + ":2379";
      look.answered = true;
      look.healthy = false;
      look.has_leader = true;
      look.alarms = 1;
      set.Step({{"etcd " + host, At(19), At(19.1)}, {"on-premise", ""}, look}, NowAt(19.1));
    }
    const Report report = Describe(set, NowAt(20));
    EXPECT_EQ(report.now.grade, leads ? Grade::kWarn : Grade::kDown);
    EXPECT_EQ(RowOf(report.now, "Why"), "Etcd responds but accepts no writes, so Patroni cannot promote a member.");
    EXPECT_THAT(RowOf(report.now, "Do now"), HasSubstr("alarm"));
    EXPECT_EQ(report.now.runbook, "PostgresDcsWithoutQuorum");
    EXPECT_NE(report.next.grade, Grade::kGood);
  }
}

// A wrong password is the most common mistake at installation and at each rotation.
TEST(PostgresReport, ReportsAWrongPassword) {
  DataSet set(TwoSites());
  for (auto* member : {"pg1", "pg2", "pgc1"}) DeliverSql(set, member, 0, 0.005, Denied());
  const Report denied = Describe(set, NowAt(0.1));
  EXPECT_EQ(denied.now.grade, Grade::kUnknown);
  EXPECT_EQ(RowOf(denied.now, "Why"),
            "pg1, pg2 and pgc1: rejects the exporter's login (password authentication failed for user "
            "\"sentinel_exporter\").");
  EXPECT_EQ(denied.strips[0].words, "not monitored");
}

// PostgreSQL stops on pg1 after ten seconds, and its Patroni reports the member with this role from then on.
Report StoppedLeader(const std::string& role, double end) {
  DataSetOptions options = OneSite();
  options.sites[0].patroni = {"http://10.0.0.1:8008"};
  DataSet set(options);
  for (double at = 0; at < end; at += 0.5) {
    const bool runs = at < 10;
    const PatroniLook list =
        PatroniList({{"pg1", runs ? "leader" : role, runs ? "running" : "stopped", "10.0.0.1", "", 5432, 1},
                     {"pg2", "replica", "running", "10.0.0.2", "", 5432, 1}});
    Deliver(set, EvidenceOf("patroni on-premise", kOnPremise, at, 0, list));
    DeliverSql(set, "pg1", at, 0.005, runs ? Primary(1000) : Failed(Answer::kRefused));
    DeliverSql(set, "pg2", at, 0.005, Standby(1000));
  }
  return Describe(set, NowAt(end));
}

TEST(PostgresReport, ALeaderThatKeepsItsLockIsTheCauseOfAnOverduePromotion) {
  const auto says = [](const Report& report, std::string_view words) {
    return std::ranges::any_of(report.now.rows, [&](auto& row) { return row.second.find(words) != std::string::npos; });
  };
  const Report held = StoppedLeader("leader", 120), released = StoppedLeader("replica", 120);
  EXPECT_TRUE(says(held, "still holds the leader lock"));
  EXPECT_TRUE(says(held, "stopping Patroni there releases the lock"));
  EXPECT_FALSE(says(held, "Check that store"));
  EXPECT_TRUE(says(released, "Check that store"));
  EXPECT_FALSE(says(released, "leader lock"));
}

TEST(PostgresReport, CardPromisesNoSurvivalDuringAnOutage) {
  PlainServers pair = PlainServers::Pair();
  pair.options.sites[0].failover_time = std::chrono::seconds(60);
  pair.Run(10);
  pair.servers["pg1"] = Failed(Answer::kRefused);
  pair.Run(10);
  const Report report = pair.Page();
  EXPECT_EQ(report.next.title, "pg2 can be promoted");
  EXPECT_EQ(report.next.survival, Survival::kNo);
  for (const Forecast& forecast : report.forecasts) EXPECT_EQ(forecast.after, ::After::kDown) << forecast.gone;
}

TEST(PostgresReport, CardAndForecastsAreInDoubtWhileClientsAreBlocked) {
  PlainServers pair = PlainServers::Pair();
  SiteOptions& site = pair.options.sites[0];
  site.failover_time = std::chrono::seconds(60);
  site.demotes_old_leader = true;
  site.store_servers.emplace();
  pair.Run(10);
  EXPECT_EQ(RowOf(pair.Page().next, "If PostgreSQL on pg1 fails"),
            "pg2 is promoted automatically. Up to 1 s of writes would be lost.");
  pair.servers["pg1"].activity->lock_queue = LockQueue{.waiting = 30, .pid = 4711};
  pair.Run(70);
  const Report blocked = pair.Page();
  EXPECT_EQ(blocked.next.survival, Survival::kUnknown);
  EXPECT_THAT(RowOf(blocked.next, "If PostgreSQL on pg1 fails"), testing::Not(HasSubstr("is promoted")));
  for (const Forecast& forecast : blocked.forecasts) EXPECT_GT(forecast.after, ::After::kTakesOver) << forecast.gone;
}

// The state in the table's row with this name.
std::string StateIn(const Report& report, const std::string& name) {
  for (auto& row : report.tables.at(0).rows)
    if (row.at(0).text == name) return row.at(1).text;
  return "no row";
}

// A pair with each kind of row. Only the servers and the port are polled after the first five seconds.
PlainServers WithEveryRow() {
  PlainServers pair = PlainServers::Pair();
  SiteOptions& site = pair.options.sites[0];
  site.patroni = {"http://10.0.0.1:8008"};
  site.routes = {{RouteKind::kReadWrite, "lb", 5000}};
  site.route_interval = std::chrono::seconds(5);
  site.etcd.endpoints = {"http://a:2379", "http://b:2379"};
  site.poolers.emplace_back().host = "pooler";
  site.poolers.back().port = 6432;
  pair.options.application.emplace().connection.user = "shop";
  pair.Run(5);
  const auto post = [&](auto look) { Deliver(*pair.set, EvidenceOf("other", kOnPremise, pair.at, 0, look)); };
  post(PatroniList({{"pg1", "leader", "running", "10.0.0.1", "", 5432, 1},
                    {"pg2", "replica", "streaming", "10.0.0.2", "", 5432, 1}}));
  post(PoolerLook{"pooler:6432"});
  post(ApplicationLook());
  EtcdLook etcd;
  etcd.endpoint = "a:2379";
  etcd.answered = true;
  etcd.healthy = true;
  post(etcd);
  return pair;
}

TEST(PostgresReport, NoRowOutlivesItsCheck) {
  PlainServers pair = WithEveryRow();
  EXPECT_EQ(StateIn(pair.Page(), "PgBouncer"), "No client waits");
  EXPECT_EQ(StateIn(pair.Page(), "etcd"), "Not checked recently: b:2379");
  pair.Disconnect("pg2");
  pair.Run(40);
  EXPECT_EQ(StateIn(pair.Page(), "pg2"), "Replica");
  for (const char* name : {"PgBouncer", "Application"}) EXPECT_EQ(StateIn(pair.Page(), name), "Not checked recently");
  pair.at += 60;
  const Report unpolled = pair.Page();
  for (auto& row : unpolled.tables.at(0).rows) EXPECT_THAT(row.at(1).text, testing::StartsWith("Not checked"));
}

TEST(PostgresReport, ReadsAreStillAvailableOnlyIfTheLastLoginThroughThePortSucceeded) {
  for (const bool port_fails : {false, true}) {
    DataSetOptions options = TwoSites();
    options.sites[0].routes = {{RouteKind::kReadOnly, "lb", 5001}};
    options.sites[0].route_interval = std::chrono::seconds(5);
    DataSet set(options);
    for (double at = 0; at < 20; at += 0.25) {
      DeliverSql(set, "pg1", at, 0.005, at < 10 ? Primary(1000) : Failed(Answer::kRefused));
      for (const char* standby : {"pg2", "pgc1"}) DeliverSql(set, standby, at, 0.005, Standby(1000));
      const SqlLook landed = port_fails && at >= 19.75 ? Failed(Answer::kRefused) : Standby(1000);
      for (const bool fresh : {true, false})
        Deliver(set, EvidenceOf(RouteEyeName("on-premise", RouteKind::kReadOnly, fresh), kOnPremise, at, 0.01,
                                RouteLook{RouteKind::kReadOnly, fresh, landed}));
    }
    const ReportCard card = Describe(set, NowAt(20)).now;
    EXPECT_EQ(std::ranges::count(card.rows, "Still available", [](auto& row) { return row.first; }),
              port_fails ? 0 : 1);
  }
}

TEST(PostgresReport, ApplicationIsNotCheckedWithoutAWayToTheLeader) {
  for (const Answer answer : {Answer::kRefused, Answer::kDenied}) {
    PlainServers pair = WithEveryRow();
    EXPECT_EQ(StateIn(pair.Page(), "Application"), "Logs in, and its statement succeeds");
    pair.servers["pg1"] = Failed(answer);
    pair.Run(1);
    EXPECT_EQ(StateIn(pair.Page(), "Application"), "Not checked while the leader or its write port is unavailable");
    EXPECT_THAT(PageOf(*pair.set, pair.at), testing::Not(HasSubstr("postgres_ha_application_up{")));
  }
}

// The leader's site fails after ten seconds, and the other site is a standby cluster. The leader writes `written` bytes
// in its last half second.
Report LostSite(long long written, double end) {
  DataSet set(TwoSites());
  PatroniLook list = PatroniList(
      {{"pg1", "leader", "running", "10.0.0.1", "", 5432, 1}, {"pg2", "replica", "running", "10.0.0.2", "", 5432, 1}});
  Deliver(set, EvidenceOf("patroni on-premise", kOnPremise, 0, 0, list));
  for (double at = 0; at < end; at += 0.25)
    for (std::string member : {"pg1", "pg2", "pgc1"}) {
      const SqlLook look = member == "pgc1"  ? Standby(1000)
                           : at >= 10        ? Failed(Answer::kTimeout)
                           : member == "pg1" ? Primary(at < 9.5 ? 1000 : 1000 + written)
                                             : Standby(1000);
      DeliverSql(set, member, at, 0.005, look);
    }
  return Describe(set, NowAt(end));
}

TEST(PostgresReport, NamesTheMemberForManualFailover) {
  const Report lost = LostSite(0, 20);
  EXPECT_EQ(lost.now.grade, Grade::kDown);
  EXPECT_THAT(
      lost.now.rows,
      testing::Contains(testing::Pair(
          "Why",
          HasSubstr("pgc1: there is no automatic failover; this member can be promoted manually (it had everything"))));
  EXPECT_THAT(RowOf(lost.now, "Do now"), HasSubstr("First check that site by another path than this link"));
  EXPECT_EQ(lost.now.runbook, "PostgresPromoteByHand");
  EXPECT_THAT(lost.events[0].text, HasSubstr("either the site or the link to it is down"));
}

// The link may have failed long before the leader did.
TEST(PostgresReport, ExpectedLossIncludesTheTimeInWhichTheLeaderWasOutOfReach) {
  EXPECT_THAT(LostSite(500, 300).now.rows,
              testing::Contains(testing::Pair(
                  "Why", HasSubstr("(up to 4 min 51 s of writes would be lost, but only if the leader has stopped)"))));
}

// The status page, the log and the metrics use the same causes and the same wording.
TEST(PostgresReport, PageLogAndMetricsShareTheirWording) {
  for (Answer answer : {Answer::kRefused, Answer::kTimeout, Answer::kStarting, Answer::kFull, Answer::kFailing}) {
    DataSet set(TwoSites());
    for (double at = 0; at < 20; at += 0.25)
      for (std::string member : {"pg1", "pg2", "pgc1"})
        DeliverSql(set, member, at, 0.005, member != "pg1" ? Standby(1000) : at < 10 ? Primary(1000) : Failed(answer));
    const std::string page = PageOf(set, 20);
    const Report report = Describe(set, NowAt(20));
    const std::string is(cause::Of(answer)->is);
    EXPECT_THAT(page, HasSubstr("ha_cause_info{service=\"postgres\",scope=\"sentinel\",who=\"pg1\",cause=\"" +
                                std::string(cause::Of(answer)->name) + "\",is=\"" + is + "\"} 1"));
    EXPECT_THAT(RowOf(report.now, "Why"), HasSubstr("pg1: " + is));
    EXPECT_THAT(report.events[0].text, HasSubstr("pg1: " + is));
  }
}

// The leader has come back empty, so the standby that no longer matches it has the only copy.
TEST(PostgresReport, NeverAdvisesReplacingAServerWithOtherData) {
  SqlLook empty = Primary(100, 1, 99);
  empty.system_identifier = "8000";
  const Report report = After(empty);
  EXPECT_THAT(report.now.rows, testing::Contains(testing::Pair("Why", HasSubstr("belongs to another cluster"))));
  EXPECT_THAT(RowOf(report.now, "Do now"), HasSubstr("may be the last copy"));
  EXPECT_THAT(RowOf(report.now, "Do now"), testing::Not(HasSubstr("clone")));
}

// Two alerts fire for this state, so the page must not be green.
TEST(PostgresReport, FrozenStandbyIsAWarning) {
  const Report frozen = After(Primary(1000), Failed(Answer::kTimeout));
  EXPECT_EQ(frozen.now.grade, Grade::kWarn);
  EXPECT_EQ(RowOf(frozen.now, "Why"), "No standby is ready to be promoted.");
  EXPECT_THAT(frozen.now.rows,
              testing::Contains(testing::Pair(
                  "Why", "pg2: does not respond in time (see query_timeout or SENTINEL_QUERY_TIMEOUT).")));
  EXPECT_TRUE(frozen.tables[0].rows[1][1].bad);
}

// If the whole site is gone and another one works, repairing etcd is not the first step.
TEST(PostgresReport, BlamesASilentEtcdOnlyWhileAMemberOnItsSiteResponds) {
  for (bool standby_responds : {true, false}) {
    DataSetOptions options = TwoSites();
    options.sites[0].etcd.endpoints = {"http://10.0.0.7:2379"};
    DataSet set(options);
    for (double at = 0; at < 20; at += 0.25) {
      const SqlLook gone = Failed(Answer::kRefused);
      const std::pair<std::string, SqlLook> looks[] = {{"pg1", at < 10 ? Primary(1000) : gone},
                                                       {"pg2", at < 10 || standby_responds ? Standby(1000) : gone},
                                                       {"pgc1", Standby(1000)}};
      for (auto& [member, look] : looks) DeliverSql(set, member, at, 0.005, look);
    }
    EtcdLook silent;
    silent.endpoint = "10.0.0.7:2379";
    silent.answered = false;
    set.Step({{"etcd 10.0.0.7", At(19.8), At(19.9)}, {"on-premise", ""}, silent}, NowAt(19.9));
    const ReportCard card = Describe(set, NowAt(20)).now;
    EXPECT_EQ(card.grade, Grade::kDown);
    EXPECT_EQ(RowOf(card, "Why").starts_with("on-premise: nothing responds on the leader's site"), !standby_responds)
        << RowOf(card, "Why");
    EXPECT_EQ(card.runbook, standby_responds ? "PostgresDcsWithoutQuorum" : "PostgresPromoteByHand");
  }
}

}  // namespace status_page_test
