// A single server is polled each second, as long as it works and streams to no standby.
#include <gtest/gtest.h>

#include "tests/exporters/postgres-ha/replay.h"
#include "tests/support/page.h"

namespace poll_interval_test {

using namespace std::chrono_literals;

constexpr char kOneMember[] = "clusters: [{name: a, site: on-premise, members: [{name: pg1, host: 10.0.0.1}]}]";
constexpr char kTwoMembers[] =
    "clusters: [{name: a, site: on-premise, members: [{name: pg1, host: 10.0.0.1}, {name: pg2, host: 10.0.0.2}]}]";

DataSetOptions OptionsOf(const std::string& text) {
  Fields fields = Fields::FromText("c.yml", text);
  return ReadConfig(fields).value().at(0);
}

SqlLook StreamingTo(std::vector<WalSender> senders, SqlLook look = Primary(1000)) {
  look.activity.emplace().senders = std::move(senders);
  return look;
}

struct Server {
  explicit Server(const std::string& config = kOneMember) : set(OptionsOf(config)) { Run(3); }

  void Run(int seconds, const SqlLook& look = StreamingTo({})) {
    for (int poll = 0; poll < seconds; ++poll) DeliverSql(set, "pg1", ++at, 0, look);
  }
  std::optional<Duration> LoneInterval() const { return set.LoneInterval(At(at)); }
  std::optional<double> Reported(const std::string& service = "postgres") const {
    return ReadPage(PageOf(set, at)).Get("ha_look_interval_seconds", {{"service", service}});
  }

  DataSet set;
  double at = 0;
};

TEST(PollInterval, IsOneSecondForASingleServer) {
  const Server server;
  EXPECT_EQ(server.LoneInterval(), 1s);
  EXPECT_EQ(server.Reported(), 1);
  EXPECT_EQ(server.Reported("postgres_clients"), 1);
  EXPECT_FALSE(server.set.ComparesMembers());
}

TEST(PollInterval, ThatIsConfiguredIsObeyed) {
  for (const double seconds : {0.25, 5.0}) {
    const Server server("watch: {interval: " + std::to_string(std::lround(1000 * seconds)) + "ms}\n" + kOneMember);
    EXPECT_EQ(server.LoneInterval(), std::nullopt);
    EXPECT_EQ(server.Reported(), seconds);
  }
}

TEST(PollInterval, IsShortInAPairWhoseStandbyIsDown) {
  const Server server(kTwoMembers);
  EXPECT_EQ(server.LoneInterval(), std::nullopt);
  EXPECT_EQ(server.Reported(), 0.25);
}

TEST(PollInterval, IsShortWhileAnUnlistedStandbyStreams) {
  Server server;
  const int revision = server.set.looks_revision();
  server.Run(1, StreamingTo({{"walreceiver", 1000, 1000}}));
  EXPECT_EQ(server.LoneInterval(), std::nullopt);
  EXPECT_EQ(server.Reported(), 0.25);
  EXPECT_GT(server.set.looks_revision(), revision);
  server.Run(1);
  EXPECT_EQ(server.LoneInterval(), 1s);
}

TEST(PollInterval, ANewMemberWakesTheEyes) {
  Server server;
  const int revision = server.set.looks_revision();
  server.set.Configure(OptionsOf(kTwoMembers));
  server.Run(1);
  EXPECT_EQ(server.LoneInterval(), std::nullopt);
  EXPECT_EQ(server.Reported(), 0.25);
  EXPECT_TRUE(server.set.ComparesMembers());
  EXPECT_GT(server.set.looks_revision(), revision);
}

TEST(PollInterval, SurvivesAReload) {
  Server server;
  server.set.Configure(OptionsOf(kOneMember));
  server.Run(1);
  EXPECT_EQ(server.Reported(), 1);
}

TEST(PollInterval, IsShortFromAFailedPollUntilTwoMinutesLater) {
  SqlLook read_only = Primary(1000);
  read_only.read_only = true;
  for (const SqlLook& failure : {Failed(Answer::kTimeout), Failed(Answer::kRefused), read_only}) {
    Server server;
    server.Run(1, failure);
    EXPECT_EQ(server.LoneInterval(), std::nullopt);
    server.Run(119);
    EXPECT_EQ(server.LoneInterval(), std::nullopt);
    server.Run(5);
    EXPECT_EQ(server.LoneInterval(), 1s);
  }
}

TEST(PollInterval, IsShortWhileNewSessionsFail) {
  Server server;
  Deliver(server.set, EvidenceOf("canary", {"on-premise", "pg1"}, server.at, 0, CanaryLook{Answer::kFull}));
  EXPECT_EQ(server.LoneInterval(), std::nullopt);
}

TEST(PollInterval, APollOfASingleServerCountsUntilTheNextOnesAreOverdue) {
  const Server server;
  const auto up = [&](double later) {
    return ReadPage(PageOf(server.set, server.at + later)).Get("ha_service_up", {{"service", "postgres"}});
  };
  EXPECT_EQ(up(3), 1);
  EXPECT_TRUE(server.set.AnswersSql({"on-premise", "pg1"}, At(server.at + 3)));
  EXPECT_EQ(up(4), std::nullopt);
}

TEST(PollInterval, APollOfADistantServerCountsThroughANewLogin) {
  Server server;
  SqlLook distant = Primary(1000);
  distant.is_distant = true;
  server.Run(1, distant);
  const auto up = [&](double later) {
    return ReadPage(PageOf(server.set, server.at + later)).Get("ha_service_up", {{"service", "postgres"}});
  };
  EXPECT_EQ(up(7), 1);
  EXPECT_EQ(up(9), std::nullopt);
}

TEST(PollInterval, TheBoundsOfAnOutageCoverTheSecondWithoutAPoll) {
  Server server;
  server.Run(3, Failed(Answer::kRefused));
  server.Run(5);
  const auto page = ReadPage(PageOf(server.set, server.at));
  EXPECT_EQ(page.Get("ha_last_outage_low_seconds", {{"service", "postgres"}}), 2);
  EXPECT_EQ(page.Get("ha_last_outage_high_seconds", {{"service", "postgres"}}), 4);
}

}  // namespace poll_interval_test
