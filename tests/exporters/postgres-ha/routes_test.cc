// The judgement on routes: sessions in, services and time in states out.
#include "exporters/postgres-ha/verdict/routes/routes.h"

#include <cmath>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/exporters/postgres-ha/replay.h"

namespace routes_test {

using namespace std::chrono_literals;
using testing::HasSubstr;
using testing::Not;

constexpr RouteKind kRw = RouteKind::kReadWrite, kRo = RouteKind::kReadOnly;

DataSetOptions WithRoutes(bool cloud_too = false) {
  DataSetOptions o = TwoSites();
  for (auto& site : o.sites) site.route_interval = 5s;
  o.sites[0].routes = {{kRw, "haproxy", 5432}, {kRo, "haproxy", 5433}};
  if (cloud_too) o.sites[1].routes = o.sites[0].routes;
  return o;
}

struct Watch {
  DataSetOptions options;
  Routes routes;
  std::string leading = "on-premise";
  explicit Watch(DataSetOptions given = WithRoutes()) : options(given), routes(given) {}

  bool See(double begin, double took, RouteKind kind, bool fresh, SqlLook landed,
           const std::string& on = "pg1", const std::string& site = "on-premise") {
    const Evidence e = EvidenceOf(RouteEyeName(site, kind, fresh), {site, ""}, begin, took, {});
    const RouteLook look = routes.Judge(site, {kind, fresh, landed}, e.end);
    const Landing landed_on = landed.answer != Answer::kAnswered ? Landing{}
                              : on == "foreign"                  ? Landing{Landing::Kind::kForeign}
                              : on == "other"                    ? Landing{Landing::Kind::kUnlisted}
                                                                 : Landing{Landing::Kind::kMember, on};
    return routes.Step(e, look, landed_on, leading, NowAt(begin + took));
  }
  const Service& service(RouteKind kind) { return *routes.service(kind); }
  std::string Page(double at) {
    Samples samples;
    ShowRoutes(options, routes.Status(At(at)), {"pg1", "pg2", "pgc1"}, NowAt(at), samples);
    return RenderPage({&samples}, Format::kText);
  }
  double Seconds(double at, const std::string& route, const std::string& session,
                 const std::string& state) {
    std::string page = Page(at);
    std::string name = "postgres_ha_route_state_seconds_total{pg_cluster=\"sentinel\",target_site="
                       "\"on-premise\",route=\"" + route + "\",session=\"" + session +
                       "\",state=\"" + state + "\"} ";
    auto found = page.find(name);
    return found == page.npos ? -1 : std::stod(page.substr(found + name.size()));
  }
};

// The first test login may end before the first poll of the kept session, and must then leave nothing in a pool.
TEST(Routes, KeptSessionIsConfinedOnlyOnceItHasRespondedAndStays) {
  Watch watch;
  const auto is_confined = [&] { return watch.routes.Kept("on-premise", kRw).is_confined; };
  EXPECT_FALSE(is_confined());
  watch.See(0, 1, kRw, false, Failed(Answer::kTimeout));
  EXPECT_FALSE(is_confined());
  SqlLook leaving = Primary(1), moved = Primary(1);
  leaving.is_leaving = moved.uses_fallback = true;
  watch.See(1, 0.001, kRw, false, leaving);
  EXPECT_FALSE(is_confined());
  watch.See(2, 0.001, kRw, false, moved);
  EXPECT_FALSE(is_confined());
  watch.See(3, 0.001, kRw, false, Primary(1));
  EXPECT_TRUE(is_confined());
}

TEST(Routes, ANewSessionDecidesAKeptOneDatesTheStart) {
  Watch watch;
  for (double t = 0; t < 20; t += 0.25) {
    watch.See(t, 0.001, kRw, false, Primary(1));
    if (t == 0 || t == 5 || t == 10 || t == 15) watch.See(t, 0.02, kRw, true, Primary(1));
  }
  EXPECT_EQ(watch.service(kRw).state(), OutageWatch::State::kUp);
  // It breaks just after 19.75: the kept session is lost, new ones come at once.
  EXPECT_TRUE(watch.See(19.8, 0.001, kRw, false, Failed(Answer::kUnreachable)));
  for (double t = 19.8; t < 25; t += 0.25) watch.See(t, 0.01, kRw, true, Failed(Answer::kRefused));
  EXPECT_TRUE(watch.service(kRw).open_outage());
  for (double t = 25; t < 30; t += 0.25) watch.See(t, 0.02, kRw, true, Primary(1), "pg2");
  ASSERT_EQ(watch.service(kRw).outages().size(), 1u);
  auto& outage = watch.service(kRw).outages()[0];
  EXPECT_NEAR(*outage.mid_seconds, 5.1, 0.3);
  EXPECT_GT(*outage.high_seconds, 9.9);  // nobody can know: the last proof was at 15
  EXPECT_LT(outage.low_seconds, 5.1);
  EXPECT_THAT(watch.Page(30), HasSubstr("ha_service_up{service=\"postgres_rw\",scope=\"sentinel\"} 1"));
}

// PgBouncer lets a client in and gives it no server: because our user has one session only, or because it is paused.
TEST(Routes, APausedPoolerIsAnOutageAndOneSessionForEachUserIsNone) {
  for (bool paused : {true, false}) {
    Watch watch;
    SqlLook waits = Failed(Answer::kTimeout);
    waits.waits_for_pool = true;
    for (double t = 0; t < 60; t += 0.25) {
      watch.See(t, 0.001, kRw, false, Primary(1));
      if (std::fmod(t, 5) == 0.5) watch.See(t, 0.02, kRw, true, t < 20 && paused ? Primary(1) : waits);
    }
    EXPECT_EQ(watch.service(kRw).state(), paused ? OutageWatch::State::kDown : OutageWatch::State::kUnknown);
  }
}

TEST(Routes, NewSessionThatTookThePlaceOfTheKeptOneProvesNoRoom) {
  Watch watch;
  SqlLook yields = Primary(1), waits = Failed(Answer::kTimeout);
  yields.yields_to_pool = waits.waits_for_pool = true;
  watch.See(0, 0.001, kRw, false, yields);
  watch.See(0, 0.02, kRw, true, Primary(1));
  for (double t = 1; t < 10; ++t) {
    watch.See(t, 0.001, kRw, false, Primary(1));
    watch.See(t, 0.5, kRw, true, waits);
  }
  EXPECT_FALSE(watch.service(kRw).open_outage());
}

TEST(Routes, ALoginStallsAtTheServerOnlyIfTheOpenSessionHasRespondedThroughout) {
  DataSet set(WithRoutes());
  const auto poll = [&](double at, const SqlLook& standby, const SqlLook& kept) {
    DeliverSql(set, "pg1", at, 0, Primary(1));
    DeliverSql(set, "pg2", at, 0, standby);
    const RouteLook look{.route = kRw, .fresh = false, .landed = kept};
    set.Observe(EvidenceOf(RouteEyeName("on-premise", kRw, false), {"on-premise", ""}, at, 0, look), NowAt(at));
  };
  const auto stall = [&](double since, double now) { return set.StallOf({"on-premise", kRw}, At(since), At(now)); };
  poll(0, Standby(1), Primary(1));
  poll(200, Standby(1), Failed(Answer::kTimeout));
  EXPECT_EQ(stall(199, 200), LoginStall::kUnknown);
  poll(201, Failed(Answer::kNoHandshake), Primary(1));
  EXPECT_EQ(stall(199, 202), LoginStall::kUnknown) << "the route may have been switched meanwhile";
  EXPECT_EQ(stall(202, 205), LoginStall::kAtServer);
  poll(206, Failed(Answer::kTimeout), Primary(1));
  EXPECT_EQ(stall(202, 206), LoginStall::kUnknown) << "the login may be at the frozen member";
}

TEST(Routes, AKeptSessionThatGoesOnProvesNothing) {
  Watch watch;
  watch.See(0, 0.02, kRw, true, Primary(1));
  for (double t = 0; t < 20; t += 0.25) {
    watch.See(t, 0.001, kRw, false, Primary(1));
    if (t > 5) watch.See(t, 0.2, kRw, true, Failed(Answer::kTimeout));  // a hung postmaster
  }
  EXPECT_TRUE(watch.service(kRw).open_outage());
}

TEST(Routes, NewConnectionsMayTimeOutForFiveSeconds) {
  Watch watch;
  watch.See(0, 0.02, kRw, true, Primary(1));
  const auto times_out = [&](double begin, double took) {
    watch.See(begin, 0, kRw, false, Primary(1));
    watch.See(begin, took, kRw, true, Failed(Answer::kTimeout));
  };
  for (double at : {1, 2, 3, 4, 5}) times_out(at, 0.9);
  // An outage takes several failed polls.
  for (double at : {5.997, 5.998, 5.999}) times_out(at, 0);
  EXPECT_FALSE(watch.service(kRw).open_outage());
  for (double at : {6.0, 6.001, 6.002}) times_out(at, 0);
  EXPECT_TRUE(watch.service(kRw).open_outage());
}

TEST(Routes, SlowLoginsNeitherBeginNorProlongAnOutage) {
  for (bool after_outage : {false, true}) {
    Watch watch;
    watch.See(0, 0.02, kRw, true, Primary(1));
    if (after_outage)
      for (double t = 1; t < 4; t += 0.25) watch.See(t, 0.01, kRw, true, Failed(Answer::kRefused));
    for (int t = 4; t < 60; ++t) {
      watch.See(t, 0.001, kRw, false, Primary(1));
      watch.See(t, 0.9, kRw, true, t % 4 == 0 ? Primary(1) : Failed(Answer::kTimeout));
    }
    EXPECT_FALSE(watch.service(kRw).open_outage());
    EXPECT_EQ(watch.service(kRw).outages().size(), after_outage ? 1u : 0u);
  }
}

TEST(Routes, SessionsThatLandOnEitherServerDoNotEndAnOutage) {
  Watch watch;
  watch.See(0, 0.02, kRw, true, Primary(1));
  for (int i = 0; i < 8; ++i) watch.See(1 + i * 0.25, 0.02, kRw, true, Standby(1), "pg1");
  for (int i = 0; i < 40; ++i)
    watch.See(3 + i * 0.25, 0.02, kRw, true, i % 4 ? Primary(1) : Standby(1), "pg2");
  EXPECT_TRUE(watch.service(kRw).open_outage());
  for (int i = 0; i < 10; ++i) watch.See(13 + i * 0.25, 0.02, kRw, true, Primary(1), "pg2");
  ASSERT_EQ(watch.service(kRw).outages().size(), 1u);
  EXPECT_NEAR(watch.service(kRw).outages()[0].end_unix_seconds - kOrigin, 12.15, 1);
}

TEST(Routes, WhatIsRightDependsOnTheRoute) {
  struct Case {
    RouteKind kind;
    SqlLook landed;
    const char *on, *state;
  };
  SqlLook read_only = Primary(1);
  read_only.read_only = true;
  for (auto& c : {Case{kRw, Primary(1), "pg1", "ok"}, Case{kRw, Standby(1), "pg2", "wrong_role"},
                  Case{kRw, read_only, "pg1", "wrong_role"}, Case{kRo, Standby(1), "pg2", "ok"},
                  Case{kRo, Primary(1), "pg1", "wrong_role"},
                  Case{kRw, Primary(1), "foreign", "wrong_role"},
                  Case{kRw, Primary(1), "other", "ok"},
                  Case{kRw, Failed(Answer::kRefused), "", "refused"},
                  Case{kRw, Failed(Answer::kTimeout), "", "timeout"},
                  Case{kRo, Failed(Answer::kDenied), "", "denied"},
                  Case{kRo, Failed(Answer::kLimited), "", "denied"},
                  Case{kRo, Failed(Answer::kBroken), "", "denied"},
                  Case{kRo, Failed(Answer::kFull), "", "refused"},
                  Case{kRo, Failed(Answer::kUnreachable), "", "other"},
                  Case{kRo, Failed(Answer::kStarting), "", "other"}}) {
    SCOPED_TRACE(c.state);
    Watch watch;
    watch.See(0, 0.01, c.kind, true, c.landed, c.on);
    watch.See(1, 0.01, c.kind, true, c.landed, c.on);
    EXPECT_DOUBLE_EQ(watch.Seconds(1.1, c.kind == kRw ? "rw" : "ro", "fresh", c.state), 1);
  }
}

TEST(Routes, APrimaryMayServeReadsIfTheConfigurationSaysSo) {
  DataSetOptions options = WithRoutes();
  options.sites[0].read_only_accepts_primary = true;
  Watch watch(options);
  watch.See(0, 0.01, kRo, true, Primary(1));
  EXPECT_EQ(watch.service(kRo).state(), OutageWatch::State::kUp);
}

TEST(Routes, TimeGoesToTheStateItWasSpentIn) {
  Watch watch;
  watch.See(0, 0, kRw, true, Primary(1));
  watch.See(5, 0, kRw, true, Primary(1));
  watch.See(6, 0, kRw, true, Standby(1));  // poked: the change was a moment ago
  for (int i = 1; i <= 20; ++i) watch.See(6 + i * 0.1, 0, kRw, true, Standby(1));
  watch.See(8.1, 0, kRw, true, Primary(1));
  EXPECT_NEAR(watch.Seconds(9, "rw", "fresh", "ok"), 5.8, 0.01);
  EXPECT_NEAR(watch.Seconds(9, "rw", "fresh", "wrong_role"), 2.3, 0.01);
  // Nobody looked for an hour: nobody knows.
  watch.See(3608, 0, kRw, true, Primary(1));
  EXPECT_LT(watch.Seconds(3608, "rw", "fresh", "ok"), 30);
}

TEST(Routes, OurOwnTroubleAndOursAloneSaysNothing) {
  Watch watch;
  watch.See(0, 0.01, kRw, true, Primary(1));
  for (int i = 1; i < 10; ++i) {
    watch.See(i, 0.01, kRw, true, Failed(Answer::kLocalError));
    watch.See(i + 0.5, 0.01, kRw, true, Failed(Answer::kDenied));
  }
  EXPECT_FALSE(watch.service(kRw).open_outage());
  EXPECT_THAT(watch.Page(16), Not(HasSubstr("ha_service_up{service=\"postgres_rw\"")));
}

TEST(Routes, TheSiteThatLeadsDecides) {
  Watch watch(WithRoutes(true));
  auto look = [&](double t, SqlLook here, SqlLook there) {
    watch.See(t, 0.01, kRw, true, here);
    watch.See(t + 0.02, 0.01, kRw, true, there, "pgc1", "cloud");
    watch.See(t + 0.04, 0.01, kRo, true, here.in_recovery ? here : Standby(1), "pg2");
    watch.See(t + 0.06, 0.01, kRo, true, Standby(1), "pgc1", "cloud");
  };
  for (int t = 0; t < 5; ++t) look(t, Primary(1), Standby(1));
  EXPECT_EQ(watch.service(kRw).state(), OutageWatch::State::kUp);
  for (int t = 5; t < 10; ++t) {
    watch.See(t, 0.01, kRw, true, Failed(Answer::kRefused));
    watch.See(t, 0.01, kRo, true, Failed(Answer::kRefused));
    watch.See(t + 0.02, 0.01, kRw, true, Standby(1), "pgc1", "cloud");
    watch.See(t + 0.04, 0.01, kRo, true, Standby(1), "pgc1", "cloud");
  }
  EXPECT_TRUE(watch.service(kRw).open_outage());
  EXPECT_TRUE(watch.service(kRo).open_outage());
  watch.leading = "cloud";  // promoted
  for (int t = 10; t < 25; ++t) {
    watch.See(t, 0.01, kRw, true, Failed(Answer::kRefused));
    watch.See(t + 0.02, 0.01, kRw, true, Primary(1), "pgc1", "cloud");
  }
  ASSERT_EQ(watch.service(kRw).outages().size(), 1u);
  EXPECT_NEAR(*watch.service(kRw).outages()[0].mid_seconds, 5, 1.1);
}

TEST(Routes, CountWhereNewSessionsLand) {
  Watch watch;
  watch.See(0, 0.01, kRw, true, Primary(1), "pg1");
  watch.See(1, 0.01, kRw, true, Primary(1), "pg1");
  watch.See(1, 0.01, kRw, false, Primary(1), "pg1");
  watch.See(2, 0.01, kRw, true, Primary(1), "other");
  std::string start = "postgres_ha_route_sessions_total{pg_cluster=\"sentinel\",target_site="
                      "\"on-premise\",route=\"rw\",member=\"";
  std::string page = watch.Page(2);
  EXPECT_THAT(page, HasSubstr(start + "pg1\"} 2"));
  EXPECT_THAT(page, HasSubstr(start + "pg2\"} 0"));
  EXPECT_THAT(page, HasSubstr(start + "other\"} 1"));
}

TEST(Routes, NothingStaleIsShownAndNothingOfRoutesThatAreGone) {
  Watch watch;
  watch.See(0, 0.01, kRw, true, Primary(1));
  EXPECT_THAT(watch.Page(1), HasSubstr("postgres_ha_route_ok{"));
  EXPECT_THAT(watch.Page(60), Not(HasSubstr("postgres_ha_route_ok{")));
  EXPECT_THAT(watch.Page(60), HasSubstr("ha_look_interval_seconds{service=\"postgres_rw\""));
  DataSetOptions options = WithRoutes();
  options.sites[0].routes.resize(1);
  watch.routes.Configure(options);
  EXPECT_THAT(watch.Page(1), HasSubstr("route=\"rw\""));
  EXPECT_THAT(watch.Page(1), Not(HasSubstr("route=\"ro\"")));
  options.sites[0].routes.clear();
  watch.routes.Configure(options);
  EXPECT_EQ(watch.Page(1), "");
}

// Ten logins of 2.5 s and HAProxy's checks would exceed the 30 s after which the write port pages.
TEST(Routes, SlowLoginsEndAnOutageWithinSeconds) {
  Watch watch;
  SqlLook refused;
  refused.answer = Answer::kRefused;
  watch.See(0, 2.4, kRw, true, Primary(1000));
  for (const double at : {5, 6, 7}) watch.See(at, 0.3, kRw, true, refused);
  for (const double at : {10.0, 12.5, 15.0}) watch.See(at, 2.4, kRw, true, Primary(1000));
  EXPECT_TRUE(watch.service(kRw).open_outage());
  watch.See(17.5, 2.4, kRw, true, Primary(1000));
  EXPECT_FALSE(watch.service(kRw).open_outage());
}

}  // namespace routes_test
