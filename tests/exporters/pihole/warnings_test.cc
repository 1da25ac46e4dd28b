// Tests what the exporter concludes from FTL's own warnings and lists, and from failures between successes.
#include <gtest/gtest.h>

#include <cmath>

#include "exporters/pihole/eyes/api_answers.h"
#include "exporters/pihole/eyes/current_poll.h"
#include "tests/exporters/pihole/replay.h"

namespace warnings_test {

using namespace std::chrono_literals;

MessagesAnswer Message(const std::string& type, const std::string& text, double at) {
  const std::string time = std::to_string(static_cast<long long>(kOrigin + at));
  const auto json = Json::Parse(R"({"messages": [{"timestamp": )" + time + R"(, "type": ")" + type +
                                R"(", "plain": ")" + text + "\"}]}");
  return ReadMessages(json->view()).value();
}

MessagesAnswer Limit(double at, int seconds = 40) {
  return Message("RATE_LIMIT", "Rate-limiting 10.0.0.1 for at least " + std::to_string(seconds) + " seconds", at);
}

// One Pi-hole whose probes pass, and whose API reports the members of this fixture.
class FtlWarnings : public testing::Test {
 protected:
  void SetUp() override { Run(30); }

  void Run(double seconds) {
    for (const double end = at_ + seconds; at_ < end; at_ += 15) {
      const auto get = [&](const std::string& path) { return Respond(path); };
      if (follower_.Due(messages_)) limited_ = PartAt(at_, follower_.Poll(messages_, get, At(at_)).value(), 15s);
      ApiSnapshot api;
      api.messages = PartAt(at_, messages_, 60s);
      api.lists = PartAt(at_, lists_, 60s);
      api.summary = PartAt(at_, summary_, 15s);
      api.limited = limited_;
      Feed(piholes_, ApiWith(at_, "a", api));
      piholes_.Step(Dns(at_ + 1, "a", outcomes_), NowAt(at_ + 1.1));
    }
  }

  absl::StatusOr<Json> Respond(const std::string& path) {
    ++requests_;
    if (path == "/api/info/client") return Json::Parse(R"({"remote_addr": "10.0.0.9"})");
    if (path == "/api/network/gateway") return Json::Parse(R"({"gateway": [{"address": ")" + gateway_ + "\"}]}");
    if (path.starts_with("/api/queries"))
      return Json::Parse(R"({"queries": [{"time": )" + std::to_string(kOrigin + accepted_at_.value_or(at_)) + "}]}");
    std::string clients =
        R"({"ip": "10.0.0.1", "count": 900}, {"ip": "10.0.0.9", "count": 90}, {"ip": "::1", "count": 9})";
    for (int i = 0; i < other_clients_; ++i)
      clients += R"(, {"ip": "10.0.1.)" + std::to_string(i) + R"(", "count": 9})";
    return Json::Parse(R"({"clients": [)" + clients + "]}");
  }

  void RefuseTheClient() {
    messages_ = Limit(at_);
    accepted_at_ = at_;
    Run(120);
  }

  // Whether DNS is up, and the cause: "0 router_rate_limited".
  std::string State() const {
    const PiholesSnapshot snapshot = piholes_.Snapshot(NowAt(at_));
    const PiholeCause* cause = snapshot.piholes.at(0).diagnosis.cause;
    EXPECT_EQ(snapshot.up, snapshot.piholes.at(0).resolves);
    return (snapshot.up.IsYes() ? "1" : "0") + (cause != nullptr ? " " + std::string(cause->name) : "");
  }

  Piholes piholes_{ThreePiholes({"a"})};
  LimitedClients follower_;
  Part<std::vector<LimitedClient>> limited_;
  double at_ = 0;
  Outcomes outcomes_;
  MessagesAnswer messages_;
  std::vector<ListAnswer> lists_;
  QuerySummary summary_;
  std::optional<double> accepted_at_;  // Absent while the client's queries are accepted.
  std::string gateway_ = "10.0.0.254";
  int other_clients_ = 0;
  int requests_ = 0;
};

TEST_F(FtlWarnings, TheLimitOfTheOnlyClientIsAnOutageUntilItsQueriesAreAccepted) {
  RefuseTheClient();
  Run(3600);
  EXPECT_EQ(State(), "0 router_rate_limited");
  EXPECT_EQ(StatusReport(piholes_.Snapshot(NowAt(at_))).now.title, "DNS is down");
  accepted_at_.reset();
  Run(45);
  EXPECT_EQ(State(), "1");
  const int requests = requests_;
  Run(300);
  EXPECT_EQ(requests_, requests) << "the old message needs no further request";
}

TEST_F(FtlWarnings, TheGatewayIsTheRouterBesideAFewDirectClients) {
  gateway_ = "10.0.0.1";
  other_clients_ = 2;
  RefuseTheClient();
  EXPECT_EQ(State(), "0 router_rate_limited");
}

// This is a loop of conditional forwarding.
TEST_F(FtlWarnings, TheGatewayIsOnlyAClientIfManyQueryDirectly) {
  gateway_ = "10.0.0.1";
  other_clients_ = 3;
  RefuseTheClient();
  EXPECT_EQ(State(), "1 client_rate_limited");
}

TEST_F(FtlWarnings, ANoisyClientIsNoOutageUnlessItIsListedAsARouter) {
  other_clients_ = 1;
  RefuseTheClient();
  EXPECT_EQ(State(), "1 client_rate_limited");
  Run(900);
  EXPECT_EQ(State(), "1") << "it may have gone silent";
  PiholesOptions options = ThreePiholes({"a"});
  options.routers = {"10.0.0.1"};
  piholes_.Configure(options);
  Run(30);
  EXPECT_EQ(State(), "0 router_rate_limited");
}

TEST_F(FtlWarnings, ShortLimitsOfARouterAddUp) {
  for (const auto& [seconds, state] : {std::pair(3, "1 client_rate_limited"), std::pair(25, "0 router_rate_limited")}) {
    for (int minute = 0; minute < 5; ++minute) {
      messages_ = Limit(at_ - 30, seconds);
      Run(60);
    }
    EXPECT_EQ(State(), state);
  }
  Run(180);
  EXPECT_EQ(State(), "1");
}

TEST_F(FtlWarnings, OtherWarningsDegradeThePihole) {
  const std::tuple<const char*, const char*, const char*> cases[] = {
      {"DNSMASQ_WARN", "dnsmasq: ignoring query from non-local network 10.0.5.7 (logged only once)",
       "1 network_ignored"},
      {"DNSMASQ_WARN", "dnsmasq: ignoring query from non-local network 8.8.4.4", "1"},
      {"DISK_EXTENDED", "Disk shortage ahead: 97% is used", "1 low_space"},
      {"CONNECTION_ERROR", "Connection error (127.0.0.1#5335): TCP connection failed", "1"},
      {"RATE_LIMIT", "Rate-limiting", "1"},
      {"DNSMASQ_WARN", "dnsmasq: Maximum number of concurrent DNS queries to lan reached (max: 150)", "1"},
      {"DNSMASQ_WARN", "dnsmasq: Maximum number of concurrent DNS queries reached (max: 150)", "1 too_many_queries"}};
  for (auto& [type, text, state] : cases) {
    messages_ = Message(type, text, at_);
    Run(15);
    EXPECT_EQ(State(), state) << text;
  }
  Run(165);
  EXPECT_EQ(State(), "1") << "it has not recurred";
}

TEST_F(FtlWarnings, AnIgnoredNetworkExplainsWhyDnsIsSilent) {
  outcomes_ = Each(ProbeOutcome::kTimeout);
  Run(45);
  EXPECT_EQ(State(), "0 dns_engine_dead");
  messages_ = Message("DNSMASQ_WARN", "dnsmasq: ignoring query from non-local network 10.0.0.9", at_);
  Run(15);
  EXPECT_EQ(State(), "0 ignores_network");
}

TEST_F(FtlWarnings, AListThatWasNeverDownloadedCountsAfterTheDriftObjective) {
  summary_.gravity_update_unix = kOrigin;
  for (const ListAnswer& list :
       {ListAnswer{"block", true, "unknown", {}}, ListAnswer{"block", true, "updated", {}, kOrigin + 9}}) {
    lists_ = {list};
    Run(600);
    EXPECT_EQ(State(), "1");
    Run(2400);
    EXPECT_EQ(State(), "1 lists_not_loaded");
    lists_[0].enabled = false;
    Run(15);
    EXPECT_EQ(State(), "1");
  }
}

TEST(IntermittentFailure, OfAPiholeThatKeepsRestartingIsOneOutage) {
  Piholes piholes(ThreePiholes({"a"}));
  double at = 0;
  while (at < 900) {
    const bool fails = at > 30 && at < 600 && std::fmod(at, 50) < 30;
    piholes.Step(Dns(at, "a", fails ? Each(ProbeOutcome::kConnectionRefused) : Outcomes()), NowAt(at + 0.1));
    if (at > 200 && at < 600) {
      EXPECT_EQ(ValueOf(piholes, at + 0.1, "pihole_dns_up{pihole=\"a\"}"), "0") << at;
      EXPECT_EQ(ValueOf(piholes, at + 0.1, "ha_service_up{service=\"dns\",scope=\"all\"}"), "0") << at;
      EXPECT_EQ(Lines(piholes, at + 0.1, "cause=\"fails_often\"").size(), 1u) << at;
    }
    at += fails ? 2 : 15;
  }
  EXPECT_EQ(ValueOf(piholes, at - 1, "pihole_dns_up{pihole=\"a\"}"), "1");
}

}  // namespace warnings_test
