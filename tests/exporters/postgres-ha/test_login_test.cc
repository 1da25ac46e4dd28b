// What the test login's findings mean for the application, also across a restart of the exporter.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <cmath>

#include "tests/exporters/postgres-ha/replay.h"

namespace test_login_test {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::Not;

const CanaryLook kAdmitted{.answer = Answer::kAnswered, .read_only_by = ReadOnlyBy::kNothing};

CanaryLook ReadOnly(ReadOnlyBy by, const std::string& exempt_role = "") {
  return {.answer = Answer::kAnswered, .read_only_by = by, .exempt_role = exempt_role};
}

// A single server with the database shop. The exporter polls it four times a second, and logs in every two seconds.
struct Shop {
  Shop() {
    options.sites[0].members.resize(1);
    options.sites[0].connection.database = "shop";
    options.sites[0].canary_interval = std::chrono::seconds(15);
    options.application.emplace().connection = options.sites[0].connection;
    set.emplace(options);
    server.limit.emplace();
  }
  void Post(const std::string& eye, decltype(Evidence::seen) seen) {
    Deliver(*set, EvidenceOf(eye, {"on-premise", "pg1"}, at, 0, std::move(seen)));
  }
  void Run(
      int seconds, const std::function<void(int)>& each_second = [](int) {}) {
    for (int second = 0; second < seconds; ++second) {
      server.limit.value().unix_seconds = kOrigin + at;
      each_second(second);
      for (int poll = 0; poll < 4; ++poll, at += 0.25) {
        DeliverSql(*set, "pg1", at, 0, server);
        if (poll != 3 || static_cast<int>(at) % 2 == 0) continue;
        if (login) Post("canary", *login);
        if (heartbeat) Post("canary", *heartbeat);
        if (application) Post("application", *application);
      }
    }
  }
  void Restart() {
    const std::string saved = set->Save(NowAt(at));
    at += 3;
    ASSERT_TRUE(set.emplace(options).Restore(saved, NowAt(at)).ok());
  }
  ClusterSnapshot Snapshot() const { return set->Snapshot(NowAt(at)); }
  bool HadOutage() const { return set->postgres().open_outage() || !set->postgres().outages().empty(); }
  std::vector<const Cause*> Causes() const {
    std::vector<const Cause*> causes;
    for (auto& found : CausesOf(Snapshot())) causes.push_back(found.cause);
    return causes;
  }

  DataSetOptions options = OneSite();
  std::optional<DataSet> set;
  SqlLook server = Primary(1000);
  std::optional<CanaryLook> login = kAdmitted;
  std::optional<HeartbeatLook> heartbeat;
  std::optional<ApplicationLook> application;
  double at = 0;
};

void Close(Shop& shop, bool exporter_is_superuser) {
  shop.server.limit.value().is_zero = true;
  shop.login = CanaryLook{.answer = Answer::kFailing, .meets_limit = true};
  if (exporter_is_superuser) {
    shop.login = kAdmitted;
    shop.login->limit = LimitLook{.is_zero = true, .unix_seconds = kOrigin + shop.at, .is_superuser = true};
  }
}

TEST(ExporterRestart, ContinuesAnOutageUntilItsCheckHasPassed) {
  const auto waits = [](bool for_standby) {
    return [=](Shop& shop) { shop.server.commits = CommitWaiters{for_standby, !for_standby, 900, 900}; };
  };
  const std::map<std::string, std::function<void(Shop&)>> faults = {
      {"read-only", [](Shop& shop) { shop.login = ReadOnly(ReadOnlyBy::kDatabase); }},
      {"full disk", [](Shop& shop) { shop.login.value().disk_full = true; }},
      {"damage", [](Shop& shop) { shop.login.value().damage = "invalid page"; }},
      {"hanging logins", [](Shop& shop) { shop.login = CanaryLook{Answer::kTimeout}; }},
      {"refused logins", [](Shop& shop) { shop.login = CanaryLook{Answer::kFailing}; }},
      {"some refused logins",
       [](Shop& shop) { shop.login = std::fmod(shop.at, 6) < 2 ? kAdmitted : CanaryLook{Answer::kFull}; }},
      {"limit", [](Shop& shop) { Close(shop, false); }},
      {"limit for a superuser", [](Shop& shop) { Close(shop, true); }},
      {"heartbeat", [](Shop& shop) { shop.heartbeat = HeartbeatLook{}; }},
      {"standby", waits(true)},
      {"WAL disk", waits(false)}};
  for (auto& [name, fault] : faults)
    for (const bool is_repaired_meanwhile : {false, true}) {
      SCOPED_TRACE(name);
      Shop shop;
      const auto lasts = [&, &cause_fault = fault](int) { cause_fault(shop); };
      shop.Run(10);
      shop.Run(60, lasts);
      for (int restart = 0; restart < 2; ++restart) {
        shop.Restart();
        shop.Run(restart == 0 ? 3 : 90, lasts);
        EXPECT_EQ(shop.Snapshot().state.up, false);
      }
      EXPECT_THAT(shop.set->postgres().outages(), IsEmpty());
      if (is_repaired_meanwhile) shop.Restart();
      shop.server = Shop().server;
      shop.server.commits.emplace();
      shop.login = kAdmitted;
      shop.heartbeat = HeartbeatLook{.committed = true};
      shop.Run(20);
      EXPECT_EQ(shop.Snapshot().state.up, true);
      EXPECT_EQ(shop.set->postgres().outages().size(), 1u);
    }
}

TEST(ExporterRestart, DoesNotWaitForTheTestLoginAfterAnotherOutage) {
  Shop shop;
  shop.Run(10);
  shop.login.reset();
  shop.server.answer = Answer::kRefused;
  shop.Run(10);
  shop.Restart();
  shop.server.answer = Answer::kAnswered;
  shop.Run(1);
  EXPECT_EQ(shop.Snapshot().state.up, true);
}

TEST(ExporterRestart, ContinuesTheApplicationsOutageUntilItsCheckHasAResult) {
  Shop shop;
  shop.application = ApplicationLook{.result = ApplicationLook::Result::kSequenceExhausted, .has_worked = true};
  shop.Run(70);
  shop.Restart();
  EXPECT_TRUE(shop.set->clients().LackedSequence());
  shop.application = ApplicationLook{.result = ApplicationLook::Result::kLoginRejected, .is_local_error = true};
  shop.Run(60);
  EXPECT_TRUE(shop.Snapshot().client_outages.value().open_outage());
  shop.application = ApplicationLook{};
  shop.Run(4);
  EXPECT_FALSE(shop.Snapshot().client_outages.value().open_outage());
}

TEST(ExporterRestart, ContinuesTheOutageOfAPromotedSitesReadPort) {
  DataSetOptions options = TwoSites();
  options.sites[1].routes = {{RouteKind::kReadOnly, "proxy", 5433}};
  for (auto& site : options.sites) {
    site.route_interval = std::chrono::seconds(5);
    site.read_only_accepts_primary = true;
  }
  std::optional<DataSet> set(std::in_place, options);
  const SqlLook promoted = Primary(1000, 2);
  for (int at = 0; at < 30; ++at) {
    if (at == 20) {
      const std::string saved = set->Save(NowAt(at));
      ASSERT_TRUE(set.emplace(options).Restore(saved, NowAt(at)).ok());
    }
    Deliver(*set, EvidenceOf("patroni", {"cloud", ""}, at, 0,
                             PatroniList({{"pgc1", "leader", "running", "10.1.0.1", "", 5432, 2}})));
    DeliverSql(*set, "pgc1", at, 0, promoted);
    Deliver(*set, EvidenceOf(RouteEyeName("cloud", RouteKind::kReadOnly, true), {"cloud", ""}, at, 0,
                             RouteLook{RouteKind::kReadOnly, true, at < 10 ? promoted : Failed(Answer::kUnreachable)}));
  }
  EXPECT_TRUE(set->routes().service(RouteKind::kReadOnly)->open_outage());
  EXPECT_THAT(set->routes().service(RouteKind::kReadOnly)->outages(), IsEmpty());
}

TEST(ApplicationsResult, DoesNotOutliveItsCheck) {
  Shop shop;
  shop.application = ApplicationLook{};
  shop.Run(4);
  EXPECT_TRUE(shop.Snapshot().clients.application);
  shop.application.reset();
  shop.server.answer = Answer::kRefused;
  shop.Run(2);
  EXPECT_FALSE(shop.Snapshot().clients.application);
}

TEST(LimitOfZero, IsATicketOnceAClientIsServed) {
  constexpr int kClosedAt = 10;
  struct Case {
    const char* name;
    bool is_served;
    std::function<void(LimitLook&, int)> clients;
  };
  const Case cases[] = {
      {"no client", false, [](LimitLook& look, int) { look.logins = 7; }},
      {"an older session", false, [](LimitLook& look, int) { look.login_unix_seconds = kOrigin + 5; }},
      {"a new session", true, [](LimitLook& look, int) { look.login_unix_seconds = kOrigin + kClosedAt - 0.5; }},
      {"a short session", true, [](LimitLook& look, int t) { look.logins = t / 4; }},
      {"short sessions that write", true, [](LimitLook& look, int t) { look.written_table_rows = t; }},
      {"autovacuum", false, [](LimitLook& look, int t) { look.written_rows = t; }},
      {"an older session that reads", false,
       [](LimitLook& look, int) { look.statement_unix_seconds = look.unix_seconds; }},
      {"an older session that writes", true, [](LimitLook& look, int t) {
         look.statement_unix_seconds = look.unix_seconds;
         look.written_rows = t;
       }}};
  for (const Case& c : cases)
    for (const bool is_superuser : {false, true}) {
      SCOPED_TRACE(std::string(c.name) + (is_superuser ? ", seen by a superuser" : ""));
      Shop shop;
      shop.Run(kClosedAt);
      Close(shop, is_superuser);
      shop.Run(20, [&](int t) {
        c.clients(*shop.server.limit, t);
        if (is_superuser) shop.login->limit = shop.server.limit;
        if (is_superuser) shop.login->limit->is_superuser = true;
      });
      shop.Restart();
      if (c.is_served) shop.server.limit = LimitLook{.is_zero = true};
      if (is_superuser && c.is_served) Close(shop, true);
      shop.Run(30);
      EXPECT_EQ(shop.HadOutage(), !c.is_served);
      EXPECT_THAT(shop.Causes(), ElementsAre(c.is_served ? &cause::kOnlySuperusers : &cause::kDatabaseClosed));

      shop.server.limit.emplace();
      shop.login = kAdmitted;
      shop.Run(4);
      EXPECT_THAT(shop.Causes(), IsEmpty());
      Close(shop, is_superuser);
      shop.Run(20);
      EXPECT_EQ(shop.Snapshot().state.up, false);
    }
}

TEST(LimitOfZero, HidesNoOtherFault) {
  Shop shop;
  shop.application = ApplicationLook{};
  shop.Run(10);
  Close(shop, false);
  shop.Run(20);
  EXPECT_THAT(shop.Causes(), ElementsAre(&cause::kOnlySuperusers));
  shop.login = CanaryLook{Answer::kTimeout};
  shop.Run(10);
  EXPECT_THAT(shop.Causes(), ElementsAre(&cause::kNewSessionsHang));
}

TEST(ReadOnlyDefault, IsATicketIfARoleIsExempt) {
  struct Case {
    bool was_writable;
    ReadOnlyBy by;
    const char* exempt_role;
    const Cause* cause;
  };
  for (const Case& c : {Case{true, ReadOnlyBy::kDatabase, "", &cause::kReadOnly},
                        Case{true, ReadOnlyBy::kDatabase, "web", &cause::kReadOnlyWithExemption},
                        Case{false, ReadOnlyBy::kDatabase, "web", &cause::kAlwaysReadOnly},
                        Case{true, ReadOnlyBy::kServer, "", &cause::kReadOnly},
                        Case{false, ReadOnlyBy::kServer, "web", &cause::kReadOnlyWithExemption}}) {
    Shop shop;
    if (c.was_writable) shop.Run(4);
    shop.login = ReadOnly(c.by, c.exempt_role);
    shop.server.read_only = c.by == ReadOnlyBy::kServer;
    if (shop.server.read_only) shop.server.exempt_role = c.exempt_role;
    shop.Run(20);
    EXPECT_THAT(shop.Causes(), ElementsAre(c.cause));
    EXPECT_EQ(shop.HadOutage(), c.cause == &cause::kReadOnly);
  }
}

TEST(ReadOnlyDefault, StaysAnOutageIfItsQueryFails) {
  Shop shop;
  shop.Run(4);
  for (const ReadOnlyBy by : {ReadOnlyBy::kDatabase, ReadOnlyBy::kUnknown}) {
    shop.login = ReadOnly(by);
    shop.Run(20);
    EXPECT_EQ(shop.Snapshot().state.up, false);
  }
}

TEST(ReadOnlyDefault, StillFencesAFormerLeader) {
  DataSet set(OneSite());
  SqlLook fenced = Primary(1000);
  fenced.read_only = true;
  fenced.exempt_role = "postgres";
  for (int second = 0; second < 30; ++second) {
    DeliverSql(set, "pg1", second, 0, fenced);
    const SqlLook promoted = second < 20 ? Primary(1000, 2, 2) : Failed(Answer::kRefused);
    DeliverSql(set, "pg2", second + 0.5, 0, second < 10 ? Standby(1000, 1, 2) : promoted);
    EXPECT_FALSE(set.Snapshot(NowAt(second + 0.5)).state.split_brain) << second;
  }
  EXPECT_EQ(set.postgres().last_holder(), "pg2");
  EXPECT_TRUE(set.postgres().open_outage());
}

TEST(ServersWords, ReachThePage) {
  const std::pair<CanaryLook, std::string> cases[] = {
      {{.answer = Answer::kTimeout, .error = "login: no response"}, "new sessions hang"},
      {{.answer = Answer::kFailing, .error = "out of shared memory HINT: Increase it."},
       "refuses sessions with an error of its own (out of shared memory)"},
      {{.answer = Answer::kUnreachable, .error = "server closed the connection"},
       "new sessions break off (server closed the connection)"},
      {{.answer = Answer::kAnswered, .disk_full = true, .disk_error = "pgsql_tmp4711.0: Disk quota exceeded"},
       std::string(cause::kDiskFull.is) + " (pgsql_tmpN.0: Disk quota exceeded)"}};
  for (auto& [login, words] : cases) {
    Shop shop;
    shop.login = login;
    shop.Run(10);
    EXPECT_THAT(PageOf(*shop.set, shop.at), HasSubstr("is=\"" + words + "\""));
    EXPECT_EQ(shop.set->postgres().open_cause(), "pg1: " + words);
  }
}

TEST(ServersWords, AreBoundedAndNeverQuoteARow) {
  EXPECT_LT(Quoting({&cause::kNewSessionsRefused, "pg1", std::string(5000, 'x')}).is().size(), 250u);
  EXPECT_THAT(std::string(Quoting({&cause::kApplicationStatementFails, "role web", "invalid input: alice"}).is()),
              Not(HasSubstr("alice")));
}

}  // namespace test_login_test
