// Counts the logins of all checks at each server of two sites while the leader is in trouble, on the simulated clock.
#include <gtest/gtest.h>

#include <algorithm>
#include <cmath>
#include <functional>

#include "tests/exporters/postgres-ha/replay.h"

namespace logins_per_server_test {

using namespace std::chrono_literals;

constexpr int kMostInTwoMinutes = 100;
constexpr int kTicksPerSecond = 20;
constexpr RouteKind kWrite = RouteKind::kReadWrite;
constexpr RouteKind kRead = RouteKind::kReadOnly;
const LoginPace::Route kWritePort{"on-premise", kWrite};
const LoginPace::Route kReadPort{"on-premise", kRead};
const LoginPace::Route kCloudWritePort{"cloud", kWrite};
const LoginPace::Route kCloudReadPort{"cloud", kRead};

struct Cluster {
  std::map<std::string, SqlLook> servers = {
      {"pg1", Primary(1000, 1, 11)}, {"pg2", Standby(1000, 1, 12)}, {"pgc1", Standby(1000, 1, 13)}};
  // New sessions take turns among the servers of a port, and the open one uses the first.
  std::map<LoginPace::Route, std::vector<std::string>> ports = {
      {kWritePort, {"pg1"}}, {kReadPort, {"pg2"}}, {kCloudWritePort, {"pgc1"}}, {kCloudReadPort, {"pgc1"}}};
  std::string full_server;
};
// The state of the cluster at so many seconds after the trouble has begun.
using Course = std::function<Cluster(double seconds)>;

class LoginsPerServer : public testing::Test {
 protected:
  static DataSetOptions Options() {
    DataSetOptions options = TwoSites();
    for (auto& site : options.sites) {
      site.route_interval = 5s;
      site.routes = {{kWrite, site.name, 5432}, {kRead, site.name, 5433}};
    }
    return options;
  }

  void Run(const Course& course) {
    for (int tick = 0; tick < 300 * kTicksPerSecond; ++tick) {
      now_ = static_cast<double>(tick) / kTicksPerSecond;
      cluster_ = now_ < kTroubleBegins ? Cluster() : course(now_ - kTroubleBegins);
      if (tick % (kTicksPerSecond / 4) == 0) Poll();
      for (auto& [route, servers] : cluster_.ports) TestRoute(route, servers);
      for (auto& [name, look] : cluster_.servers) TestServer(name, look);
      if (tick % (5 * kTicksPerSecond) == 0) TestApplication();
    }
  }

  // The most logins in any two minutes that begin at or after the trouble.
  long MostAt(const std::string& server) const {
    const std::vector<double>& times = logins_.at(server);
    long most = 0;
    for (auto first = std::ranges::lower_bound(times, kTroubleBegins); first != times.end(); ++first)
      most = std::max(most, std::ranges::lower_bound(times, *first + 120) - first);
    return most;
  }

  void ExpectWriteOutage(double seconds, double error_seconds) const {
    const Service port = set_.Snapshot(NowAt(now_)).routes.services.at(kWrite);
    ASSERT_EQ(port.outages().size(), 1U);
    const auto& outage = port.outages()[0];
    EXPECT_NEAR(outage.mid_seconds.value(), seconds, error_seconds);
    EXPECT_LE(outage.low_seconds, seconds);
    EXPECT_GE(outage.low_seconds, seconds - 2 * error_seconds);
    EXPECT_GE(outage.high_seconds.value(), seconds);
  }

 private:
  static constexpr double kTroubleBegins = 62;

  static MemberId IdOf(const std::string& name) { return {name == "pgc1" ? "cloud" : "on-premise", name}; }

  void Observe(const Evidence& evidence) { set_.Observe(evidence, NowAt(now_)); }

  void ObserveRoute(const LoginPace::Route& route, bool fresh, const SqlLook& landed) {
    const auto& [site, kind] = route;
    Observe(EvidenceOf(RouteEyeName(site, kind, fresh), {site, ""}, now_, 0, RouteLook{kind, fresh, landed}));
  }

  void Poll() {
    for (auto& [name, look] : cluster_.servers) Observe(SqlEvidence(name, now_, 0, look));
    for (auto& [route, servers] : cluster_.ports)
      ObserveRoute(route, false, servers.empty() ? Failed(Answer::kUnreachable) : cluster_.servers.at(servers[0]));
  }

  // Only a login that succeeds is counted. After a refusal, it is the connection that decides when to try again.
  SqlLook LogIn(const std::string& server) {
    const SqlLook look = server == cluster_.full_server ? Failed(Answer::kFull) : cluster_.servers.at(server);
    if (look.answer == Answer::kAnswered) logins_[server].push_back(now_);
    return look;
  }

  void TestRoute(const LoginPace::Route& route, const std::vector<std::string>& servers) {
    Instant& last = route_logins_.try_emplace(route, Instant::min()).first->second;
    if (At(now_) + 1ms < set_.NextLogin(route, last, 5s, At(now_))) return;
    last = At(now_);
    if (servers.empty()) return ObserveRoute(route, true, Failed(Answer::kUnreachable));
    ObserveRoute(route, true, LogIn(servers[++turns_[route] % servers.size()]));
  }

  void TestServer(const std::string& name, const SqlLook& polled) {
    Instant& last = canary_logins_.try_emplace(name, Instant::min()).first->second;
    const LoginPace::Request request{
        .check = LoginPace::Check::kCanary, .member = IdOf(name), .last = last, .interval = 15s};
    if (polled.answer != Answer::kAnswered || At(now_) < set_.logins().NextLogin(request, At(now_))) return;
    last = At(now_);
    Observe(EvidenceOf("canary " + name, IdOf(name), now_, 0, CanaryLook{LogIn(name).answer}));
  }

  void TestApplication() {
    const std::vector<std::string>& servers = cluster_.ports.at(kWritePort);
    if (servers.empty() || !set_.AddressForClients(At(now_))) return;
    const SqlLook look = LogIn(servers[0]);
    if (!look.Writable()) return;
    const ApplicationLook check{.address = {"on-premise", 5432}, .writable_server = look.start_unix_seconds};
    Observe(EvidenceOf("application", {}, now_, 0, check));
  }

  DataSet set_{Options()};
  Cluster cluster_;
  double now_ = 0;
  std::map<LoginPace::Route, Instant> route_logins_;
  std::map<LoginPace::Route, std::size_t> turns_;
  std::map<std::string, Instant> canary_logins_;
  std::map<std::string, std::vector<double>> logins_;
};

// The test logins, and those of the routes at their normal interval.
constexpr int kNormalWithOneRoute = 8 + 24;
constexpr int kNormalWithTwoRoutes = 8 + 2 * 24;

// pg2 is promoted after 30 s. HAProxy needs 5 s to add a server, and 9 s to remove one.
Cluster Failover(double seconds) {
  Cluster cluster;
  cluster.servers["pg1"] = Failed(Answer::kRefused);
  if (seconds >= 30) cluster.servers["pg2"] = Primary(1000, 2, 12);
  cluster.ports[kWritePort].assign(seconds >= 35 ? 1 : 0, "pg2");
  if (seconds >= 39) cluster.ports[kReadPort].clear();
  return cluster;
}

TEST_F(LoginsPerServer, Failover) {
  Run(Failover);
  EXPECT_LE(MostAt("pg2"), kMostInTwoMinutes);
  EXPECT_LE(MostAt("pgc1"), kNormalWithTwoRoutes);
  ExpectWriteOutage(35, 0.25);
}

TEST_F(LoginsPerServer, FailoverAfterWhichTheReadPortStaysAtTheNewLeader) {
  Run([](double seconds) {
    Cluster cluster = Failover(seconds);
    cluster.ports[kReadPort] = {"pg2"};
    return cluster;
  });
  EXPECT_LE(MostAt("pg2"), kMostInTwoMinutes);
}

TEST_F(LoginsPerServer, FailoverWithTheWritePortsOfBothSitesAtTheLeader) {
  Run([](double seconds) {
    Cluster cluster = Failover(seconds);
    cluster.ports[kCloudWritePort] = cluster.ports[kWritePort];
    return cluster;
  });
  EXPECT_LE(MostAt("pg2"), kMostInTwoMinutes);
}

TEST_F(LoginsPerServer, SwitchoverWithBothServersBehindEachPort) {
  Run([](double seconds) {
    Cluster cluster;
    cluster.servers["pg1"] = seconds < 2 ? Failed(Answer::kRefused) : Standby(1000, 2, 14);
    if (seconds >= 1) cluster.servers["pg2"] = Primary(1000, 2, 12);
    if (seconds >= 5) cluster.ports[kWritePort] = {"pg1", "pg2"};
    if (seconds >= 9) cluster.ports[kWritePort] = {"pg2"};
    if (seconds >= 6) cluster.ports[kReadPort] = {"pg2", "pg1"};
    if (seconds >= 10) cluster.ports[kReadPort] = {"pg1"};
    return cluster;
  });
  EXPECT_LE(MostAt("pg1"), kMostInTwoMinutes);
  EXPECT_LE(MostAt("pg2"), kMostInTwoMinutes);
  EXPECT_LE(MostAt("pgc1"), kNormalWithTwoRoutes);
  ExpectWriteOutage(9, 0.3);
}

TEST_F(LoginsPerServer, FullPrimary) {
  Run([](double seconds) { return Cluster{.full_server = seconds < 90 ? "pg1" : ""}; });
  EXPECT_LE(MostAt("pg1"), kMostInTwoMinutes);
  EXPECT_LE(MostAt("pg2"), kNormalWithOneRoute);
  EXPECT_LE(MostAt("pgc1"), kNormalWithTwoRoutes);
}

class LoginsWhileTheLeaderFlaps : public LoginsPerServer, public testing::WithParamInterface<int> {
 protected:
  static bool IsDown(double seconds) { return std::fmod(seconds, GetParam()) < GetParam() / 2.0; }

  void ExpectFewLogins() const {
    EXPECT_LE(MostAt("pg1"), kMostInTwoMinutes);
    EXPECT_LE(MostAt("pg2"), kNormalWithOneRoute);
    EXPECT_LE(MostAt("pgc1"), kNormalWithTwoRoutes);
  }
};

TEST_P(LoginsWhileTheLeaderFlaps, ByRestarts) {
  Run([](double seconds) {
    Cluster cluster;
    const double start = 100 + std::floor(seconds / GetParam());
    cluster.servers["pg1"] = IsDown(seconds) ? Failed(Answer::kRefused) : Primary(1000, 1, start);
    return cluster;
  });
  ExpectFewLogins();
}

TEST_P(LoginsWhileTheLeaderFlaps, ByRunningOutOfSlots) {
  Run([](double seconds) { return Cluster{.full_server = IsDown(seconds) ? "pg1" : ""}; });
  ExpectFewLogins();
}

INSTANTIATE_TEST_SUITE_P(PeriodSeconds, LoginsWhileTheLeaderFlaps, testing::Values(4, 11, 23, 50));

}  // namespace logins_per_server_test
