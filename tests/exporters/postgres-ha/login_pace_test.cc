// Counts the logins at a server on the simulated clock.
#include <gtest/gtest.h>

#include <cmath>
#include <functional>
#include <random>

#include "tests/exporters/postgres-ha/replay.h"

namespace login_pace_test {

using namespace std::chrono_literals;

constexpr RouteKind kWrite = RouteKind::kReadWrite;
constexpr double kServerStart = 77;
using Server = std::function<SqlLook(double seconds)>;

SqlLook Healthy(double /*seconds*/) { return Primary(1000, 1, kServerStart); }

Server Failing(Answer answer) {
  return [=](double) { return Failed(answer); };
}

// It is frozen for the first `stall` seconds of each `period`.
Server Stalling(double stall, double period) {
  return [=](double seconds) {
    const double phase = std::fmod(seconds, period);
    SqlLook look = phase < stall ? Failed(Answer::kTimeout) : Healthy(seconds);
    look.responded_late = phase == stall;
    return look;
  };
}

// No login fails, because earlier failures would make the next outage an intermittent one, which ends later.
SqlLook RespondsLate(double seconds) { return Stalling(0, 3)(seconds); }

class Logins : public testing::Test {
 protected:
  Logins() { During(60, Healthy); }

  static DataSetOptions Options() {
    DataSetOptions options = OneSite();
    options.sites[0].members.resize(1);
    options.sites[0].route_interval = 5s;
    options.sites[0].routes = {{kWrite, "proxy", 5432}};
    return options;
  }

  // Returns the logins of the route's own check. The port behaves as the server does, unless `port` is given.
  int During(double seconds, const Server& server, const Server& port = nullptr) {
    int logins = 0;
    for (const double end = now_ + seconds; now_ < end; now_ += 0.25) {
      const auto poll_route = [&](bool fresh) {
        const Server& behind_port = port ? port : server;
        const RouteLook look{kWrite, fresh, (fresh && new_sessions_ ? new_sessions_ : behind_port)(now_)};
        set_.Observe(EvidenceOf(RouteEyeName("on-premise", kWrite, fresh), kOnPremise, now_, 0, look), NowAt(now_));
      };
      set_.Observe(SqlEvidence("pg1", now_, 0, server(now_)), NowAt(now_));
      poll_route(false);
      if (application_ && std::fmod(now_, 5) == 0)
        set_.Observe(EvidenceOf("application", {}, now_, 0, *application_), NowAt(now_));
      if (At(now_) < set_.NextLogin({"on-premise", kWrite}, last_login_, 5s, At(now_))) continue;
      last_login_ = At(now_);
      poll_route(true);
      ++logins;
    }
    return logins;
  }

  Service Port() const { return set_.Snapshot(NowAt(now_)).routes.services.at(kWrite); }

  DataSet set_{Options()};
  std::optional<ApplicationLook> application_;
  Server new_sessions_;  // What they meet at the port, if that differs from the open session.
  double now_ = 0;
  Instant last_login_ = Instant::min();
};

TEST_F(Logins, OneTimeoutCostsAtMostTwo) {
  EXPECT_EQ(During(60, Healthy), 12);
  EXPECT_LE(During(60, Stalling(0.25, 60)), 14);
}

TEST_F(Logins, PollsSlowDownAsSoonAsAShortFailureIsOver) {
  During(0.25, Stalling(1, 60));
  EXPECT_TRUE(set_.PollsFast({"on-premise", "pg1"}, At(now_)));
  During(0.25, Healthy);
  EXPECT_FALSE(set_.PollsFast({"on-premise", "pg1"}, At(now_)));
}

TEST_F(Logins, SlowServerGetsNoMoreThanAHealthyOne) {
  for (auto [stall, period] : {std::pair{0.25, 2.0}, {1, 3}, {3, 7}, {8, 12}}) {
    During(60, Stalling(stall, period));
    EXPECT_LE(During(60, Stalling(stall, period)), 12) << stall;
  }
}

TEST_F(Logins, OutageOfASlowServerEndsWithTheNextLogin) {
  During(30, RespondsLate);
  During(20, Stalling(60, 60));
  EXPECT_TRUE(Port().open_outage());
  During(5, Healthy);
  EXPECT_FALSE(Port().open_outage());
}

TEST_F(Logins, DeadProxyIsMeasuredCloselyEvenIfTheServerIsSlow) {
  During(31, RespondsLate);
  During(8, Healthy, Failing(Answer::kRefused));
  EXPECT_EQ(During(3, Healthy), kRouteRise);
  ASSERT_EQ(Port().outages().size(), 1U);
  EXPECT_NEAR(Port().outages()[0].low_seconds, 8, 0.3);
  EXPECT_EQ(During(60, Healthy), 12);
}

TEST_F(Logins, OutagesInQuickSuccessionKeepTrueBoundsAndExactEnds) {
  for (std::size_t count = 1; count <= 4; ++count) {
    During(8, Healthy, Failing(Answer::kRefused));
    const double end = now_;
    During(count <= 2 ? 3 : 11, Healthy);
    const Service port = Port();
    ASSERT_EQ(port.outages().size(), count);
    const auto& outage = port.outages().back();
    EXPECT_NEAR(outage.end_unix_seconds - kOrigin, end, 0.25);
    EXPECT_NEAR(outage.mid_seconds.value(), 8, 0.25);
    EXPECT_LE(outage.low_seconds, 8);
    EXPECT_GE(outage.high_seconds.value(), 8);
    During(27, Healthy);
  }
}

// One of two poolers behind the port is dead.
TEST_F(Logins, PortThatFailsForSomeSessionsStaysDown) {
  During(2, Healthy, Failing(Answer::kRefused));
  std::mt19937 random(1);
  int successes = 0;
  new_sessions_ = [&](double seconds) {
    successes = successes < 5 && random() % 2 == 0 ? successes + 1 : 0;
    return successes > 0 ? Healthy(seconds) : Failed(Answer::kRefused);
  };
  During(300, Healthy);
  EXPECT_TRUE(Port().open_outage());
  EXPECT_TRUE(Port().outages().empty());
}

TEST_F(Logins, OutageFromOverloadIsFollowedByTheNormalInterval) {
  for (Answer answer : {Answer::kFull, Answer::kFailing, Answer::kTimeout}) {
    During(10, Healthy, Failing(answer));
    EXPECT_TRUE(Port().open_outage());
    During(5, Healthy);
    EXPECT_EQ(During(60, Healthy), 12);
  }
}

TEST_F(Logins, EndOfAWrongWritePortIsDatedClosely) {
  const Server standby = [](double) { return Standby(1000, 1, 78); };
  for (double seconds : {42, 203}) {
    During(seconds, Healthy, standby);
    During(5, Healthy);
    const Service port = Port();
    EXPECT_FALSE(port.open_outage());
    EXPECT_NEAR(port.outages().back().mid_seconds.value(), seconds, 0.25);
    EXPECT_NEAR(port.outages().back().low_seconds, seconds, seconds < 120 ? 0.25 : 5);
  }
}

TEST_F(Logins, PortThatStaysWrongReturnsToTheNormalInterval) {
  const Server standby = [](double) { return Standby(1000, 1, 78); };
  During(130, Healthy, standby);
  EXPECT_EQ(During(60, Healthy, standby), 12);
}

TEST_F(Logins, ApplicationStandsInOnlyWhileItReachesTheSameServer) {
  application_ = {.address = {"proxy", 5432}, .writable_server = kServerStart};
  EXPECT_EQ(During(60, Healthy), 0);
  EXPECT_TRUE(set_.Snapshot(NowAt(now_)).routes.sessions.at(1).current);
  for (const ApplicationLook& other : {ApplicationLook{.address = {"proxy", 5432}},
                                       {.address = {"proxy", 5432}, .writable_server = 78},
                                       {.address = {"10.0.0.1", 5432}, .writable_server = kServerStart}}) {
    application_ = other;
    EXPECT_EQ(During(60, Healthy), 12);
  }
}

using Check = LoginPace::Check;
const MemberId kServer{"on-premise", "pg1"};

TEST_F(Logins, FullServerGetsOnlyThoseThatMeasureItsOutage) {
  const auto next = [&](Check check, const MemberId& member, double last) {
    return set_.logins().NextLogin({check, member, At(last), 15s}, At(last));
  };
  Deliver(set_, EvidenceOf("canary", kServer, 60, 0, CanaryLook{Answer::kFull}));
  for (Check check : {Check::kBackend, Check::kStatistics}) {
    EXPECT_EQ(next(check, kServer, 61), Instant::max());
    EXPECT_EQ(next(check, {"on-premise", "pg2"}, 61), At(76));
    EXPECT_EQ(next(check, kServer, 70), At(85));
  }
  EXPECT_EQ(next(Check::kApplication, kServer, 61), At(76));
  EXPECT_EQ(next(Check::kCanary, kServer, 118), At(120));
  EXPECT_EQ(next(Check::kCanary, kServer, 120), At(135));
}

TEST_F(Logins, PollsShowWhetherAServerIsStillFull) {
  const auto with_slots = [](bool exhausted) {
    return [=](double seconds) {
      SqlLook look = Healthy(seconds);
      if (std::fmod(seconds, 2) == 0) look.activity = Activity{.slots_exhausted = exhausted};
      return look;
    };
  };
  const auto is_full = [&] { return set_.logins().IsSeenFull({"on-premise", kWrite}, kServer, At(now_)); };
  During(11, with_slots(true), Failing(Answer::kFull));
  EXPECT_TRUE(is_full());
  EXPECT_FALSE(set_.PollsFast(kServer, At(now_)));
  During(2, with_slots(false), Failing(Answer::kFull));
  EXPECT_FALSE(is_full());
  During(2, with_slots(true));
  During(6, Failing(Answer::kTimeout));
  EXPECT_FALSE(is_full());
}

TEST_F(Logins, ShutdownIsTestedOnlyIfTheCanaryWouldNoticeItLate) {
  const auto next = [&](Duration canary_interval) {
    return set_.logins().NextLogin({Check::kShutdown, kServer, At(50), canary_interval}, At(60));
  };
  EXPECT_EQ(next(0s), At(65));
  Deliver(set_, EvidenceOf("canary", kServer, 60, 0, CanaryLook{Answer::kAnswered}));
  EXPECT_EQ(next(1h), At(75));
  EXPECT_EQ(next(15s), Instant::max());
  Deliver(set_, EvidenceOf("canary", kServer, 61, 0, HeartbeatLook{false, 1, Answer::kTimeout, {}}));
  EXPECT_EQ(next(15s), At(75));
}

TEST(BackendLogins, LeaderIsTestedOnlyWhileAStandbyFails) {
  DataSetOptions options = OneSite();
  options.application.emplace().connection.user = "app";
  DataSet set(options);
  const std::string at_leader = "app@10.0.0.1:5432";
  const std::string at_standby = "app@10.0.0.2:5432";
  Deliver(set, EvidenceOf("backend", {}, 0, 0, BackendLook{at_leader, Primary(1)}));
  for (bool fails : {false, true, false}) {
    Deliver(set,
            EvidenceOf("backend", {}, 0, 0, BackendLook{at_standby, fails ? Failed(Answer::kDenied) : Standby(1)}));
    EXPECT_EQ(set.backends().NeedsTest(at_leader, {"on-premise", "pg1"}), fails);
    EXPECT_TRUE(set.backends().NeedsTest(at_standby, {"on-premise", "pg1"}));
  }
}

}  // namespace login_pace_test
