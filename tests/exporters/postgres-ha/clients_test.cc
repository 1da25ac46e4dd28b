// The servers are up, and the application is not.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "exporters/postgres-ha/eyes/client_eyes.h"
#include "exporters/postgres-ha/eyes/show_details.h"
#include "tests/exporters/postgres-ha/recorded_answers.h"
#include "tests/exporters/postgres-ha/replay.h"
#include "tests/support/report.h"

namespace clients_test {

using testing::Contains;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;
using Check = ApplicationLook::Result;

constexpr double kPagingSeconds = 60;  // The threshold of PostgresClientsBlocked.

// A leader pg1 and a standby pg2. `each_second` changes what they report, and posts further evidence.
struct Cluster {
  DataSetOptions options = [] {
    DataSetOptions o = OneSite();
    o.sites[0].canary_interval = std::chrono::seconds(15);
    o.sites[0].route_interval = std::chrono::seconds(5);
    o.application.emplace().connection.user = "shop";
    return o;
  }();
  std::optional<DataSet> set;
  SqlLook leader = Primary(1000, 1, 7);
  SqlLook standby = Standby(1000);
  double at = 0;
  double most_blocked_seconds = 0;

  void Post(const std::string& eye, const std::string& member, decltype(Evidence::seen) seen) {
    Deliver(*set, EvidenceOf(eye, {"on-premise", member}, at, 0, std::move(seen)));
  }
  void Play(int seconds, const std::function<void(int)>& each_second) {
    if (!set) set.emplace(options);
    for (int second = 0; second < seconds; ++second) {
      each_second(second);
      for (int poll = 0; poll < 4; ++poll, at += 0.25) {
        DeliverSql(*set, "pg1", at, 0, leader);
        DeliverSql(*set, "pg2", at, 0, standby);
      }
      for (auto& blockage : Snapshot().clients.blockages)
        most_blocked_seconds = std::max(most_blocked_seconds, blockage.seconds);
    }
  }
  void Queue(int waiting, int transaction = 1) {
    leader.activity.emplace();
    if (waiting > 0)
      leader.activity->lock_queue = {waiting, 4711, "psql", "idle in transaction", std::to_string(transaction), 95};
  }
  void Pool(double longest_wait_seconds, int last_response) {
    const PoolerLook::Pool pool{"shop", "app", 8, longest_wait_seconds, std::to_string(last_response)};
    Post("pgbouncer", "", PoolerLook{"db1:6432", {}, {pool}});
  }
  void Restart() {
    const std::string saved = set->Save(NowAt(at));
    ASSERT_TRUE(set.emplace(options).Restore(saved, NowAt(at)).ok());
  }
  std::set<std::string_view> Alerts() const {
    std::set<std::string_view> alerts;
    for (auto& found : CausesOf(Snapshot()))
      if (found.ToFound().fault().level != FaultLevel::kNote) alerts.insert(found.ToFound().fault().alert);
    return alerts;
  }
  ClusterSnapshot Snapshot() const { return set->Snapshot(NowAt(at)); }
  Report Page() const { return Describe(Snapshot()); }
  std::vector<const Cause*> Causes() const {
    std::vector<const Cause*> causes;
    for (auto& found : CausesOf(Snapshot())) causes.push_back(found.cause);
    return causes;
  }
};

TEST(LockQueues, QueueBehindOneTransactionIsNamedAndEnds) {
  Cluster c;
  c.Play(62, [&](int) { c.Queue(30); });
  EXPECT_GE(c.most_blocked_seconds, kPagingSeconds);
  EXPECT_EQ(c.Page().now.title, "PostgreSQL cluster sentinel is up, but clients wait or fail");
  EXPECT_THAT(
      RowOf(c.Page().now, "Why"),
      HasSubstr("pg1: sessions queue behind a lock (30 sessions wait for pid 4711 of psql, idle in transaction"));
  c.Play(20, [&](int) { c.Queue(0); });
  EXPECT_THAT(c.Causes(), IsEmpty());
}

TEST(LockQueues, CountAfterFifteenSeconds) {
  Cluster c;
  c.Play(15, [&](int) { c.Queue(30); });
  DeliverSql(*c.set, "pg1", 14.999, 0, c.leader);
  EXPECT_THAT(c.Snapshot().clients.blockages, IsEmpty());
  DeliverSql(*c.set, "pg1", 15, 0, c.leader);
  EXPECT_EQ(c.Snapshot().clients.blockages.size(), 1u);
}

TEST(LockQueues, RepeatedQueuesBehindOneTransactionAddUp) {
  Cluster c;
  c.Play(120, [&](int t) { c.Queue(t % 30 < 22 ? 30 : 0); });
  EXPECT_GE(c.most_blocked_seconds, kPagingSeconds);
}

TEST(ClientOutages, StandingQueueIsOneOutageWithBoundsAlsoAcrossARestart) {
  for (const int restart_at : {-1, 90, 165}) {
    SCOPED_TRACE(restart_at);
    Cluster c;
    c.Play(250, [&](int t) {
      if (t == 80) {
        EXPECT_EQ(c.Page().now.grade, Grade::kDown);
      }
      if (t == restart_at) c.Restart();
      c.Queue(t >= 10 && t < 170 ? 30 : 0);
    });
    const auto outages = c.Snapshot().client_outages->outages();
    ASSERT_EQ(outages.size(), 1u);
    EXPECT_LE(outages[0].low_seconds, 160);
    EXPECT_GE(outages[0].high_seconds, 160);
    EXPECT_NEAR(outages[0].mid_seconds.value(), 160, 5);
    EXPECT_THAT(c.Snapshot().postgres.outages(), IsEmpty());
    EXPECT_EQ(c.Page().strips.back().name, "Blocked clients");
    EXPECT_THAT(c.Page().strips.back().words, HasSubstr("1 outage"));
  }
}

TEST(ClientOutages, NoBlockageIsInterruptedByARestart) {
  const std::map<std::string, std::function<void(Cluster&, int)>> cases = {
      {"a lock", [](Cluster& c, int) { c.Queue(11); }},
      {"a pool", [](Cluster& c, int t) { c.Pool(t, 1); }},
      {"reserved connections", [](Cluster& c, int) { c.leader.activity = Activity{.slots_exhausted = true}; }},
      {"the application", [](Cluster& c, int t) {
         if (t % 5 == 4) c.Post("application", "", ApplicationLook{Check::kStatementFails, "no table", true});
       }}};
  for (auto& [name, block] : cases) {
    Cluster c;
    c.Play(180, [&, &name = name, &block = block](int t) {
      if (t > 70) {
        ASSERT_EQ(c.Page().now.grade, Grade::kDown) << name << " at " << t;
        ASSERT_GE(c.Snapshot().clients.blockages.at(0).seconds, kPagingSeconds) << name << " at " << t;
      }
      if (t == 40 && name != "a pool") c.Restart();
      if (t == 100) c.Restart();
      block(c, t);
    });
    EXPECT_THAT(c.Snapshot().client_outages->outages(), IsEmpty()) << name;
  }
}

TEST(ClientOutages, QueueWithAnotherHeadAfterARestartHasMoved) {
  Cluster c;
  c.Play(100, [&](int) { c.Queue(11, 1); });
  c.Restart();
  c.Play(25, [&](int) { c.Queue(11, 2); });
  EXPECT_THAT(c.Alerts(), IsEmpty());
}

TEST(ClientOutages, CheckThatWaitsAloneNamesItsBlocker) {
  Cluster c;
  c.Play(70, [&](int t) {
    c.Queue(t % 5 == 0 ? 0 : 1);
    if (t % 5 == 0) c.Post("application", "", ApplicationLook{Check::kTimesOut, "statement timeout", true});
  });
  EXPECT_THAT(RowOf(c.Page().now, "Why"), HasSubstr("pid 4711 of psql"));
  EXPECT_THAT(PageOf(*c.set, c.at), HasSubstr("postgres_ha_lock_blocker_pid{"));
  EXPECT_THAT(c.Alerts(), ElementsAre("PostgresClientsBlocked"));
}

TEST(LockQueues, OrdinaryWaitsDoNotPage) {
  const std::map<std::string, std::function<void(Cluster&, int)>> cases = {
      {"a hot row", [](Cluster& c, int t) { c.Queue(50, t / 3); }},
      {"workers that take turns", [](Cluster& c, int t) { c.Queue(7, t / 20); }},
      {"workers that share a small pool", [](Cluster& c, int t) { c.Pool(t % 20, t / 20); }},
      {"a long queue that moves", [](Cluster& c, int t) { c.Pool(100 + t % 20, t / 20); }},
      {"a migration of 45 s", [](Cluster& c, int t) { c.Queue(t < 45 ? 30 : 0); }},
      {"a migration that retries with lock_timeout", [](Cluster& c, int t) { c.Queue(t % 8 < 5 ? 30 : 0); }},
      {"a migration that waits alone", [](Cluster& c, int) { c.Queue(1); }}};
  for (auto& item : cases) {
    Cluster c;
    c.Play(200, [&](int t) { item.second(c, t); });
    EXPECT_LT(c.most_blocked_seconds, kPagingSeconds) << item.first;
    EXPECT_THAT(c.Snapshot().client_outages->outages(), IsEmpty()) << item.first;
    EXPECT_NE(c.Page().now.grade, Grade::kDown) << item.first;
  }
}

TEST(LockQueues, ShortQueueIsAWarningAfterAMinute) {
  Cluster c;
  c.Play(50, [&](int) { c.Queue(2); });
  EXPECT_THAT(c.Causes(), IsEmpty());
  c.Play(15, [&](int) { c.Queue(2); });
  EXPECT_THAT(c.Causes(), ElementsAre(&cause::kLongLockWait));
}

TEST(LockQueues, LockIsNamedWhenItUsesUpTheConnections) {
  Cluster c;
  c.Play(40, [&](int t) {
    c.Queue(90);
    c.Post("canary", "pg1", CanaryLook{t < 20 ? Answer::kAnswered : Answer::kFull});
  });
  EXPECT_EQ(c.Snapshot().state.up, false);
  EXPECT_THAT(c.Causes(), ElementsAre(&cause::kLockQueue, &cause::kNoSessionLeft));
}

TEST(LockQueues, HeadIsFoundBehindAWaitingMigration) {
  // Session 2 is a migration that waits for 1 and 8. Sessions 3 and 4 wait for it, and 6 for a prepared transaction.
  const std::vector<absl::StatusOr<Rows>> answers = {
      Recorded("f|f|NULL|t|NULL|f"),
      Recorded("6|4|0|NULL|NULL|NULL|NULL\n2|4|1|report|active|100|900\n2|4|8|shop|active|900|1\n"
               "3|4|2|migrate|active|950|50\n4|4|2|migrate|active|950|50")};
  const LockQueue queue = ReadActivity(answers).value().lock_queue.value();
  EXPECT_EQ(queue.pid, 1);
  EXPECT_EQ(queue.waiting, 3);
  EXPECT_EQ(queue.application, "report");
  EXPECT_EQ(queue.transaction_seconds, 900);
}

TEST(Pools, StalledPoolCountsWhetherClientsWaitOrGiveUp) {
  for (bool give_up : {false, true}) {
    Cluster c;
    c.Play(65, [&](int t) { c.Pool(give_up ? t % 2 : t, give_up ? 0 : t); });
    EXPECT_GE(c.most_blocked_seconds, kPagingSeconds) << give_up;
    EXPECT_THAT(RowOf(c.Page().now, "Why"), HasSubstr("pool shop/app on db1:6432: clients wait in PgBouncer"));
  }
}

TEST(Pools, QueueThatMovesCountsIfItsClientsTimeOut) {
  using Settings = std::map<std::string, std::string>;
  for (const std::string timeout : {"30", "120", "0"}) {
    const auto settings = std::make_shared<Settings>(Settings{{"pgbouncer query_wait_timeout", timeout}});
    Cluster c;
    c.Play(65, [&](int t) {
      c.Post("pgbouncer", "", PoolerLook{"db1:6432", {}, {{"shop", "app", 80, 29, std::to_string(t)}}, settings});
    });
    EXPECT_EQ(c.Alerts().contains("PostgresClientsBlocked"), timeout == "30") << timeout;
  }
}

TEST(Pools, BusyPoolIsHealthy) {
  Cluster c;
  c.Play(200, [&](int t) { c.Pool(9, t / 5); });
  EXPECT_EQ(c.most_blocked_seconds, 0);
}

TEST(Pools, ColumnsAreFoundByName) {
  Rows pools = Recorded("shop|app|x|3|2|500000\nshop|idle|x|0|0|0");
  EXPECT_FALSE(ReadWaitingPools(pools).ok());
  pools.columns = {"database", "user", "new", "cl_waiting", "maxwait", "maxwait_us"};
  auto waiting = ReadWaitingPools(pools).value();
  Rows servers = Recorded("app|shop|active|10:01\napp|shop|active|10:02\napp|shop|new|10:03\nidle|shop|idle|10:04");
  servers.columns = {"user", "database", "state", "request_time"};
  AddLastResponses(servers, waiting);
  ASSERT_EQ(waiting.size(), 1u);
  EXPECT_EQ(waiting[0].longest_wait_seconds, 2.5);
  EXPECT_EQ(waiting[0].last_response, "10:02");
}

TEST(ApplicationIdentity, FailuresAddUp) {
  Cluster c;
  c.Play(150, [&](int t) {
    const Check result = t % 10 == 0 ? Check::kWorks : Check::kStatementFails;
    if (t % 5 == 0) c.Post("application", "", ApplicationLook{result, "permission denied for table t", true});
  });
  EXPECT_GE(c.most_blocked_seconds, kPagingSeconds);
  EXPECT_EQ(RowOf(c.Page().now, "Why"),
            "role shop: the application's statement fails (permission denied for table t).");
}

TEST(ApplicationIdentity, RejectionFromTheStartIsAWarning) {
  Cluster c;
  c.Play(100, [&](int) { c.Post("application", "", ApplicationLook{Check::kLoginRejected, "wrong password", false}); });
  EXPECT_EQ(c.most_blocked_seconds, 0);
  EXPECT_THAT(c.Causes(), ElementsAre(&cause::kApplicationUnverified));
}

TEST(ApplicationIdentity, IsNotTriedDuringAnOutage) {
  Cluster c;
  c.Play(2, [](int) {});
  EXPECT_EQ(c.set->AddressForClients(At(c.at)).value().host, "10.0.0.1");
  c.leader = Failed(Answer::kTimeout);
  c.Play(2, [](int) {});
  EXPECT_FALSE(c.set->AddressForClients(At(c.at)));
}

TEST(NewClients, FullServerCountsAlthoughTheExporterHasAReservedConnection) {
  Cluster c;
  c.leader.activity = Activity{.slots_exhausted = true};
  c.Play(62, [&](int) { c.Post("canary", "pg1", CanaryLook{Answer::kAnswered}); });
  EXPECT_GE(c.most_blocked_seconds, kPagingSeconds);
  EXPECT_THAT(c.Causes(), ElementsAre(&cause::kOnlyReservedLeft));
}

TEST(NewClients, ExpiredCertificateIsAnOutage) {
  Cluster c;
  c.Play(20, [&](int t) { c.Post("canary", "pg1", CanaryLook{t < 5 ? Answer::kAnswered : Answer::kBadCertificate}); });
  EXPECT_EQ(c.Snapshot().state.up, false);
  EXPECT_THAT(c.Causes(), ElementsAre(&cause::kCertificateExpired));
}

TEST(NewClients, ReplacedCertificatePagesUnlessOtherClientsLogIn) {
  for (bool others_log_in : {false, true}) {
    Cluster c;
    c.Play(70, [&](int t) {
      c.leader.activity = Activity{.logins = others_log_in ? t / 10 : 7};
      if (t % 15 == 0) c.Post("canary", "pg1", CanaryLook{.answer = Answer::kDistrusted, .error = "unknown CA"});
    });
    EXPECT_EQ(c.Snapshot().state.up, true);
    EXPECT_EQ(c.most_blocked_seconds >= kPagingSeconds, !others_log_in);
    EXPECT_EQ(c.Causes().at(0), others_log_in ? cause::Of(Answer::kDistrusted) : &cause::kTlsDistrusted);
  }
}

TEST(NewClients, OnlyTheCertificateAtTheWritePortCountsIfThereIsOne) {
  for (bool at_port : {false, true}) {
    Cluster c;
    c.options.sites[0].routes = {{RouteKind::kReadWrite, "pooler", 6432}};
    c.leader.activity.emplace();
    c.Play(70, [&](int) {
      c.Post("canary", "pg1", CanaryLook{at_port ? Answer::kAnswered : Answer::kDistrusted});
      c.Post(RouteEyeName("on-premise", RouteKind::kReadWrite, true), "",
             RouteLook{RouteKind::kReadWrite, true, at_port ? Failed(Answer::kDistrusted) : c.leader});
    });
    EXPECT_EQ(c.most_blocked_seconds >= kPagingSeconds, at_port);
  }
}

TEST(NewClients, RefusalsBetweenSuccessesAreOneOutage) {
  for (Answer failure : {Answer::kFull, Answer::kTimeout}) {
    Cluster c;
    c.Play(120, [&](int t) {
      if (t % 2 == 0) c.Post("canary", "pg1", CanaryLook{t % 6 == 0 || t >= 90 ? Answer::kAnswered : failure});
    });
    const auto outages = c.Snapshot().postgres.outages();
    ASSERT_EQ(outages.size(), failure == Answer::kFull ? 1u : 0u);  // Clients survive a slow login.
    for (auto& outage : outages) EXPECT_GT(outage.low_seconds, 50);
  }
}

TEST(NewClients, ShortStormIsNoOutage) {
  Cluster c;
  c.Play(60, [&](int t) {
    if (t % 2 == 0) c.Post("canary", "pg1", CanaryLook{t % 4 == 0 || t >= 25 ? Answer::kAnswered : Answer::kFull});
  });
  EXPECT_THAT(c.Snapshot().postgres.outages(), IsEmpty());
}

TEST(NewClients, CrashLoopBecomesOneOutage) {
  Cluster c;
  c.Play(120, [&](int t) { c.leader = t % 12 < 6 ? Primary(1000, 1, 7) : Failed(Answer::kStarting); });
  EXPECT_GT(c.Snapshot().postgres.open_outage().value().LowSeconds(), 80);
}

TEST(NewClients, FailureOfOnlyTheExporterIsNamed) {
  for (Answer answer : {Answer::kDenied, Answer::kLimited, Answer::kNoWay, Answer::kNoHandshake}) {
    Cluster c;
    c.Play(20, [&](int) { c.Post("canary", "pg1", CanaryLook{.answer = answer, .error = "the error"}); });
    EXPECT_EQ(c.Snapshot().state.up, true);
    EXPECT_EQ(c.Snapshot().leader()->canary.up, std::nullopt);
    EXPECT_THAT(RowOf(c.Page().now, "Why"), HasSubstr("(the error)"));
  }
}

TEST(OutageEvents, LinkToTheRunbookOfTheirService) {
  const auto runbooks = [](const Cluster& c) {
    std::set<std::string> names;
    for (const Story& event : c.Page().events) names.insert(event.runbook);
    return names;
  };
  Cluster without_leader;
  without_leader.Play(10, [&](int t) { without_leader.leader = t < 5 ? Primary(1000) : Failed(Answer::kRefused); });
  EXPECT_THAT(runbooks(without_leader), ElementsAre("PostgresNoLeader"));

  Cluster blocked;
  blocked.Play(80, [&](int) { blocked.Queue(30); });
  EXPECT_THAT(runbooks(blocked), ElementsAre("PostgresClientsBlocked"));

  for (const auto& [kind, runbook] : {std::pair(RouteKind::kReadWrite, "PostgresWriteRouteDown"),
                                      std::pair(RouteKind::kReadOnly, "PostgresReadRouteDown")}) {
    Cluster c;
    c.options.sites[0].routes = {{kind, "proxy", 5000}};
    const RouteLook refused{kind, true, Failed(Answer::kRefused)};
    c.Play(20, [&](int) { c.Post(RouteEyeName("on-premise", refused.route, true), "", refused); });
    EXPECT_THAT(runbooks(c), ElementsAre(runbook));
  }
}

TEST(NamedCauses, WritePortNamesWhatHaproxyReports) {
  for (auto [status, why] : {std::pair<std::string, const Cause*>("DOWN", &cause::kProxyCheckFails),
                             {"UP", &cause::kBehindProxyFails},
                             {"MAINT", &cause::kProxyDisabledLeader}}) {
    Cluster c;
    c.options.sites[0].routes = {{RouteKind::kReadWrite, "proxy", 5000}};
    c.options.sites[0].haproxies = {{"http://proxy:7000", "primary", "replicas", {}}};
    HaproxyServer server;
    server.proxy = "primary";
    server.server = "pg1";
    server.status = status;
    server.up = server.status == "UP";
    c.Play(10, [&](int) {
      c.Post("haproxy", "", HaproxyLook{"http://proxy:7000", true, {server}});
      c.Post(RouteEyeName("on-premise", RouteKind::kReadWrite, true), "",
             RouteLook{RouteKind::kReadWrite, true, Failed(Answer::kUnreachable)});
    });
    EXPECT_THAT(c.Causes(), ElementsAre(&cause::kWritePortFails, why)) << status;
  }
}

TEST(NamedCauses, WritePortIsNotBlamedWhileItFollowsAFailover) {
  Cluster c;
  c.options.sites[0].routes = {{RouteKind::kReadWrite, "proxy", 5000}};
  const auto poll_port = [&](int) {
    c.Post(RouteEyeName("on-premise", RouteKind::kReadWrite, true), "",
           RouteLook{RouteKind::kReadWrite, true, c.leader});
  };
  c.Play(5, poll_port);
  c.leader = Standby(1000, 1, 9);
  c.Play(5, poll_port);
  c.standby = Primary(1000, 2);
  c.Play(8, poll_port);
  EXPECT_THAT(c.Causes(), ElementsAre(&cause::kWritePortFails));
  c.Play(8, poll_port);
  EXPECT_THAT(c.Causes(), ElementsAre(&cause::kWritePortFails, &cause::kPortLeadsAstray));
}

TEST(NamedCauses, WritePortWithoutHaproxyHasACauseToo) {
  struct Case {
    Answer answer;
    bool pooled, login_failed_once;
    const Cause* why;
  };
  for (const Case& each : {Case{Answer::kTimeout, true, true, &cause::kPoolerLacksServer},
                           {Answer::kTimeout, true, false, &cause::kPoolerStalls},
                           {Answer::kNoHandshake, true, false, &cause::kPortSilent},
                           {Answer::kUnreachable, false, false, &cause::kPortDrops}}) {
    Cluster c;
    c.options.sites[0].routes = {{RouteKind::kReadWrite, "pooler", 6432}};
    c.Play(10, [&](int t) {
      SqlLook landed = Failed(each.answer);
      landed.pooled = each.pooled;
      landed.pooler_lacks_server = each.login_failed_once && t == 2;
      c.Post(RouteEyeName("on-premise", RouteKind::kReadWrite, true), "",
             RouteLook{RouteKind::kReadWrite, true, landed});
    });
    EXPECT_THAT(c.Causes(), ElementsAre(&cause::kWritePortFails, each.why)) << each.why->is;
  }
  EXPECT_TRUE(PoolerLacksServer("FATAL: 08P01: server login failed: wrong password type"));
}

TEST(NamedCauses, FaultsOfAWritePortThatLookAlikeGetATextThatFitsEach) {
  const std::pair<std::string, std::string> cases[] = {
      {"Connection refused", "stopped.* or a firewall"},
      {"No route to host", "no route"},
      {"Operation not permitted", "no route"},  // A local firewall blocks a host that exists.
      {"server closed the connection unexpectedly", "fails each connection$"},
      {"FATAL:  08P01: pooler is shutting down", "fails each connection$"}};
  for (const auto& each : cases) {
    Cluster c;
    c.options.sites[0].routes = {{RouteKind::kReadWrite, "proxy", 5000}};
    SqlLook landed = Failed(ConnectFailure("connection to server failed: " + each.first));
    landed.error = each.first;
    c.Play(10, [&](int) {
      c.Post(RouteEyeName("on-premise", RouteKind::kReadWrite, true), "",
             RouteLook{RouteKind::kReadWrite, true, landed});
    });
    ASSERT_EQ(c.Causes().size(), 2u) << each.first;
    EXPECT_THAT(std::string(c.Causes().at(1)->is), testing::ContainsRegex(each.second));
    if (landed.answer != Answer::kFailing) continue;
    EXPECT_EQ(std::get<std::string>(CausesOf(c.Snapshot()).at(1).detail), each.first);
  }
}

TEST(NamedCauses, AFailedWriteDoesNotProveAFullDisk) {
  for (const char* state : {"53100", "58030", "58P01"}) {  // No space, an I/O error, and a missing folder.
    Cluster c;
    const CanaryLook look{.answer = Answer::kAnswered, .disk_full = StatementFailure(state) == Answer::kFailing};
    c.Play(30, [&](int) { c.Post("canary", "pg1", look); });
    ASSERT_THAT(c.Causes(), ElementsAre(&cause::kDiskFull)) << state;
    EXPECT_TRUE(c.Causes().at(0)->is.starts_with("it cannot write"));
  }
}

TEST(NamedCauses, HangingCommitsNameTheSilentSynchronousStandby) {
  Cluster c;
  c.Play(2, [](int) {});
  c.standby = Failed(Answer::kTimeout);
  c.leader.position = 2000;
  c.leader.commits = CommitWaiters{.for_standby = true, .flushed = 2000, .confirmed = 1000};
  c.Play(15, [](int) {});
  EXPECT_THAT(c.Causes(), ElementsAre(&cause::kCommitsUnconfirmed, cause::Of(Answer::kTimeout)));
}

TEST(NamedCauses, LagNamesItsReason) {
  struct Case {
    Activity activity;
    bool receives;
    const Cause* why;
  };
  for (auto& each : {Case{{}, false, &cause::kNotStreaming}, Case{{.has_receiver = true}, false, &cause::kReceivesLate},
                     Case{{.has_receiver = true, .replay_conflict = true}, true, &cause::kReplayBlocked},
                     Case{{.has_receiver = true}, true, &cause::kReplaySlow}}) {
    Cluster c;
    c.standby.activity = each.activity;
    c.Play(20, [&](int t) {
      c.leader.position = 1000 + 100 * t;
      if (each.receives) c.standby.received = c.leader.position;
    });
    std::vector<const Cause*> expected = {each.why};
    if (!each.activity.has_receiver) expected.push_back(&cause::kNotConnected);
    EXPECT_EQ(c.Causes(), expected) << each.why->is;
  }
}

TEST(Levels, PausedReplayIsATicketWhileWalArrivesAndNoReadRouteLeadsThere) {
  for (const std::string_view harm : {"", "no WAL", "readers"}) {
    Cluster c;
    if (harm == "readers") c.options.sites[0].routes = {{RouteKind::kReadOnly, "proxy", 5001}};
    c.standby = Standby(1000, 1, 8);
    c.standby.activity = Activity{.has_receiver = true};
    c.standby.health = ServerHealth{.replay_paused = true};
    c.Play(20, [&](int t) {
      c.leader.position = 1000 + 100 * t;
      if (harm != "no WAL") c.standby.received = c.leader.position;
      c.Post(RouteEyeName("on-premise", RouteKind::kReadOnly, true), "",
             RouteLook{RouteKind::kReadOnly, true, c.standby});
    });
    EXPECT_THAT(c.Alerts(), ElementsAre(harm.empty() ? "PostgresNeedsAttention" : "PostgresReplicationLag")) << harm;
  }
}

TEST(Levels, PausedReplayIsATicketOnceTheReadRouteLeadsElsewhere) {
  Cluster c;
  c.options.sites[0].routes = {{RouteKind::kReadOnly, "proxy", 5001}};
  c.standby = Standby(1000, 1, 8);
  c.standby.activity = Activity{.has_receiver = true};
  c.standby.health = ServerHealth{.replay_paused = true};
  c.Play(620, [&](int t) {
    c.standby.received = c.leader.position = 1000 + 100 * t;
    c.Post(RouteEyeName("on-premise", RouteKind::kReadOnly, true), "",
           RouteLook{RouteKind::kReadOnly, true, t < 10 ? c.standby : c.leader});
  });
  EXPECT_THAT(c.Causes(), Contains(&cause::kReplayPausedSafelyUnverified));
}

TEST(Levels, StandbyClusterHasTheFaultsOfItsServers) {
  Cluster c;
  c.leader = Standby(1000, 1, 7);
  c.Play(200, [](int) {});
  EXPECT_EQ(c.Page().now.grade, Grade::kGood);
  c.leader.health = ServerHealth{.connections_ratio = 0.9};
  c.Play(2, [](int) {});
  EXPECT_THAT(c.Alerts(), ElementsAre("PostgresConnectionsNearLimit"));
  EXPECT_EQ(c.Page().now.grade, Grade::kWarn);
  c.standby = Failed(Answer::kRefused);
  c.Play(10, [](int) {});
  EXPECT_THAT(c.Alerts(), Contains("PostgresNeedsAttention"));
}

TEST(Levels, ArchiverThatFallsBehindIsATicketUntilItStops) {
  for (const double idle_seconds : {5, 400}) {
    Cluster c;
    c.leader.health = ServerHealth{.archive_wait_seconds = 400, .archived_unix_seconds = kOrigin - idle_seconds};
    c.Play(2, [](int) {});
    EXPECT_THAT(c.Alerts(), ElementsAre(idle_seconds < 300 ? "PostgresNeedsAttention" : "PostgresArchiverFailing"));
  }
}

TEST(Levels, WritePortThatRejectsTheExporterPagesOnlyIfItHasWorked) {
  for (const bool has_worked : {false, true}) {
    Cluster c;
    c.options.sites[0].routes = {{RouteKind::kReadWrite, "pooler", 6432}};
    SqlLook rejected = Failed(Answer::kDenied);
    rejected.error = "no such database: postgres";
    c.Play(10, [&](int t) {
      if (t == 5) c.Restart();
      c.Post(RouteEyeName("on-premise", RouteKind::kReadWrite, true), "",
             RouteLook{RouteKind::kReadWrite, true, has_worked && t < 5 ? c.leader : rejected});
    });
    EXPECT_THAT(c.Alerts(), ElementsAre(has_worked ? "PostgresNobodyLooking" : "PostgresNeedsAttention"));
    EXPECT_THAT(RowOf(c.Page().now, "Why"), HasSubstr(rejected.error));
  }
}

TEST(Levels, ApplicationStaysVerifiedAcrossARestartUnlessItsCheckChanges) {
  Cluster c;
  c.Play(1, [](int) {});
  EXPECT_FALSE(c.set->ApplicationHasWorked());
  c.Post("application", "", ApplicationLook{});
  c.Restart();
  EXPECT_TRUE(c.set->ApplicationHasWorked());
  c.options.application->statement = "select typo";
  c.Restart();
  EXPECT_FALSE(c.set->ApplicationHasWorked());
}

TEST(Levels, StoppedServerIsATicketUntilItExplainsAnOutage) {
  Cluster c;
  c.options.sites[0].expected_members = 1;  // Otherwise the loss of the only standby is a danger of its own.
  c.Play(4, [&](int t) { c.standby = t < 2 ? c.standby : Failed(Answer::kRefused); });
  EXPECT_THAT(c.Alerts(), ElementsAre("PostgresStandbyMissing"));
  c.Play(2, [&](int) { c.leader = Failed(Answer::kRefused); });
  EXPECT_THAT(c.Alerts(), ElementsAre("PostgresNoLeader"));
}

TEST(NamedCauses, ShutdownDuringAFailureOfTheStoreIsNoSwitchover) {
  for (const std::string_view store :
       {"works", "is never reached", "stalls", "is cut off from the leader", "is cached"}) {
    Cluster c;
    c.options.sites[0].etcd.endpoints = {"http://etcd:2379"};
    c.Play(40, [&](int t) {
      const bool fails = t >= 10 && t < 25;
      EtcdLook etcd;
      etcd.endpoint = "etcd:2379";
      etcd.healthy = etcd.answered = store != "is never reached" && !(store == "stalls" && fails);
      c.Post("etcd", "", etcd);
      PatroniLook patroni = PatroniList({});
      patroni.has_cluster = !(store == "is cut off from the leader" && fails);
      if (store == "is cached" && t >= 22) patroni = {};
      c.Post("patroni", "pg1", patroni);
      if (t == 22) c.leader = Failed(Answer::kStarting, true);
      if (t == 24) c.leader = Standby(1000, 1, kOrigin + 24);
      if (t == 34) c.standby = Primary(1000, 2);
    });
    const bool is_planned = store == "works" || store == "is never reached";
    EXPECT_EQ(c.set->postgres().failovers().at(0).kind, is_planned ? "switchover" : "failover") << store;
    EXPECT_EQ(testing::Value(c.Causes(), Contains(&cause::kDemoted)), !is_planned) << store;
  }
}

TEST(NamedCauses, FinishedOutageKeepsItsCause) {
  Cluster c;
  c.Play(6, [&](int t) { c.leader.read_only = t == 2 || t == 3; });
  EXPECT_EQ(c.set->postgres().outages().at(0).cause, "pg1: default_transaction_read_only is on");
}

TEST(NamedCauses, OutageNamesWhyTheStandbyIsNotPromoted) {
  Cluster c;
  PatroniLook list;
  list.alive = list.has_cluster = true;
  list.config = PatroniConfig{30, 10, 10, 1 << 20, false, false};
  list.members = {{"pg1", "leader", "running", "10.0.0.1", "", 5432, 1},
                  {"pg2", "replica", "running", "10.0.0.2", "", 5432, 1}};
  c.Play(120, [&](int t) {
    if (t == 50) list.members.erase(list.members.begin());
    c.leader = t < 30 ? Primary(t < 2 ? 1000 : 9'000'000, 1, 7) : Failed(Answer::kTimeout);
    c.Post("patroni", "", list);
  });
  EXPECT_THAT(c.Causes(), Contains(&cause::kTooFarBehind));
}

TEST(NamedCauses, StatusPageShowsWhatTheScrapeFinds) {
  Cluster c;
  auto answers = PrimaryAnswers();
  answers[2] = Recorded("0|2|NULL|1795378800.5");  // No file was ever archived.
  c.leader.health = ReadHealth(answers, false);
  c.leader.health->barriers = ReadLoginBarriers(Recorded("role shop|f|t"));
  c.Play(2, [](int) {});
  EXPECT_THAT(c.Causes(), ElementsAre(&cause::kPasswordExpired, &cause::kArchivingFails, &cause::kSlotUnusable));
  EXPECT_FALSE(ReadHealth(PrimaryAnswers(), false).archiving_fails);
}

TEST(NamedCauses, PoolNearItsLimitCountsTheSessionsOfOneName) {
  auto answers = PrimaryAnswers();
  answers[1] = Recorded("idle|shop|30|NULL\nactive|shop|10|NULL\nidle||90|NULL\nidle|NULL|90|NULL");
  for (const std::optional<int> pool_size : {std::optional<int>(), {49}, {50}}) {
    Cluster c;
    c.options.objectives.application_connections = pool_size;
    c.leader.health = ReadHealth(answers, false);
    c.Play(2, [](int) {});
    EXPECT_EQ(c.Alerts().contains("PostgresPoolNearLimit"), pool_size == 49);
  }
}

TEST(NamedCauses, SlotNearItsLimitIsNamedBelowTheObjective) {
  for (double safe_bytes : {199.0, 200.0}) {
    Cluster c;
    c.leader.health = ServerHealth{.slots = {{"cdc", 800, false, safe_bytes}}};
    c.Play(2, [](int) {});
    EXPECT_EQ(c.Causes().size(), safe_bytes < 200 ? 1u : 0u);
  }
}

TEST(UnmetObjectives, AreReportedForTheConfigurationCheck) {
  Cluster c;
  c.options.sites[0].failover_time = std::chrono::seconds(45);
  c.Play(2, [](int) {});
  EXPECT_THAT(c.Page().unmet_objectives, IsEmpty());
  c.options.rto_objective_seconds = 30;
  c.options.rpo_objective_seconds = 0;
  c.set->Configure(c.options);
  EXPECT_THAT(c.Page().unmet_objectives,
              ElementsAre("objectives.rto is 30 s, but a failover takes up to 45 s according to failover_time.",
                          "objectives.rpo is 0 s, but pg1 has no synchronous standby."));
}

}  // namespace clients_test
