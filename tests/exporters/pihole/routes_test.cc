// Tests a shared address in front of two Pi-holes.
#include <gtest/gtest.h>

#include "exporters/pihole/eyes/topology_eyes.h"
#include "tests/exporters/pihole/replay.h"
#include "tests/support/report.h"

namespace routes_test {

absl::StatusOr<PiholesOptions> Read(const std::string& more) {
  return PiholesFrom(R"(
piholes:
  - {name: a, dns: 10.0.0.2, upstreams: [9.9.9.9]}
  - {name: b, dns: 10.0.0.3, upstreams: [9.9.9.9]}
)" + more);
}

constexpr char kRoute[] = "routes: {vip: 10.0.0.53}";
const Outcomes kStopped = Each(ProbeOutcome::kConnectionRefused);
const Outcomes kSwitchedOff = Each(ProbeOutcome::kUnreachable);

class Routes : public testing::Test {
 protected:
  void Run(double seconds, const std::string& holder) {
    for (const double end = at_ + seconds; at_ < end; at_ += 10) {
      for (auto* name : {"a", "b"}) piholes_.Step(Dns(at_, name, outcomes_[name]), NowAt(at_ + 0.1));
      piholes_.Step(Dns(at_, "vip", outcomes_[holder]), NowAt(at_ + 0.1));
      IdentityLook identity;
      if (outcomes_[holder].size() < kStopped.size()) identity.same = {{holder, "vip"}};
      piholes_.Step({{"identity", At(at_), At(at_ + 0.1)}, "", identity}, NowAt(at_ + 0.1));
    }
  }

  void FailOverAndBack(const Outcomes& failure) {
    outcomes_["a"] = failure;
    Run(60, "b");
    outcomes_.clear();
    Run(600, "a");
  }

  std::string Up(const std::string& service, const std::string& scope) const {
    return ValueOf(piholes_, at_, "ha_service_up{service=\"" + service + "\",scope=\"" + scope + "\"}");
  }

  std::string Without(const std::string& gone) const { return OutcomeWithout(piholes_.Snapshot(NowAt(at_)), gone); }

  Piholes piholes_{Read(kRoute).value()};
  std::map<std::string, Outcomes> outcomes_;
  double at_ = 0;
};

TEST_F(Routes, AnAddressThatStaysOnADeadPiholeIsAnOutage) {
  Run(30, "a");
  EXPECT_EQ(Up("dns_route", "vip") + Up("dns", "all"), "11");
  outcomes_["a"] = kStopped;
  Run(30, "a");
  EXPECT_EQ(Up("dns_route", "vip") + Up("dns", "all") + Up("dns", "b"), "001");
  EXPECT_EQ(ValueOf(piholes_, at_, "pihole_route_dns_up{route=\"vip\"}"), "0");
  const ReportCard card = StatusReport(piholes_.Snapshot(NowAt(at_))).now;
  EXPECT_EQ(card.title, "DNS is down at 10.0.0.53");
  EXPECT_TRUE(RowOf(card, "vip").starts_with("This address does not resolve names, although a Pi-hole does"));
  Run(30, "b");
  EXPECT_EQ(Up("dns", "all"), "1");
  EXPECT_EQ(Lines(piholes_, at_, "from=\"a\",to=\"b\",kind=\"failover\"").size(), 2u);
}

TEST_F(Routes, AreNoFurtherServer) {
  outcomes_["b"] = kStopped;
  Run(30, "a");
  EXPECT_EQ(ValueOf(piholes_, at_, "pihole_configured") + ValueOf(piholes_, at_, "pihole_resolving"), "21");
  EXPECT_EQ(Without("10.0.0.2"), "down pihole_remains");
  EXPECT_EQ(Without("vip") + ", " + Without("10.0.0.53"), "no forecast, no forecast");
}

TEST_F(Routes, ATestOfTheMoveBeginsWithACheckOfTheSuccessor) {
  Run(30, "a");
  const std::string advice = RowOf(StatusReport(piholes_.Snapshot(NowAt(at_))).next, "If a fails");
  EXPECT_NE(advice.find("Check that keepalived runs on another Pi-hole. Then"), std::string::npos) << advice;
}

TEST_F(Routes, TheHolderMayGoOnlyIfTheAddressHasMovedInThatKindOfFailure) {
  Run(10, "a");
  EXPECT_EQ(Without("b"), "unknown route_holder");
  Run(20, "a");
  EXPECT_EQ(Without("b"), "works");
  EXPECT_EQ(Without("10.0.0.2"), "unknown route_moves");
  FailOverAndBack(kSwitchedOff);
  EXPECT_EQ(Without("10.0.0.2"), "takes_over");
  EXPECT_EQ(Without("a"), "unknown route_moves");
  FailOverAndBack(kStopped);
  EXPECT_EQ(Without("a"), "takes_over");

  const std::string saved = piholes_.Save(NowAt(at_));
  piholes_ = Piholes(Read(kRoute).value());
  ASSERT_TRUE(piholes_.Restore(saved, NowAt(at_)).ok());
  Run(30, "a");
  EXPECT_EQ(Without("a"), "takes_over");
}

TEST_F(Routes, EveryForecastSaysWhichAddressesClientsAreAssumedToUse) {
  Run(30, "a");
  const auto assumption = [&] { return Forecasts(piholes_.Snapshot(NowAt(at_))).at(1).assumptions.at(0); };
  EXPECT_EQ(assumption(), "Clients use only the addresses under routes.");
  piholes_.Configure(Read("").value());
  EXPECT_TRUE(assumption().starts_with("Clients are configured with all Pi-holes"));
}

TEST_F(Routes, ALoadBalancerHasNoHolder) {
  for (int turn = 0; turn < 8; ++turn) Run(20, turn % 2 == 0 ? "a" : "b");
  EXPECT_EQ(Without("a"), "unknown route_holder");
  EXPECT_EQ(Up("dns", "all"), "1");
}

TEST_F(Routes, ASharedAddressThatIsListedAsAPiholeWithholdsEveryPermission) {
  piholes_.Configure(Read("  - {name: vip, dns: 10.0.0.53, upstreams: [9.9.9.9]}").value());
  outcomes_["b"] = kStopped;
  Run(30, "a");
  EXPECT_EQ(Without("10.0.0.2"), "unknown distinct_servers");
  EXPECT_TRUE(
      RowOf(StatusReport(piholes_.Snapshot(NowAt(at_))).now, "Configuration").starts_with("a and vip have led"));
}

TEST(RouteConfig, NeedsANameAndAnAddressOfItsOwn) {
  for (auto* routes :
       {"{a: 10.0.0.53}", "{'a/b': 10.0.0.53}", "{all: 10.0.0.53}", "{vip: 10.0.0.2}", "{vip: '10.0.0.53:x'}"})
    EXPECT_FALSE(Read(std::string("routes: ") + routes).ok()) << routes;
}

TEST(Identity, NeedsCountersThatRiseInTurn) {
  EXPECT_TRUE(AreOneServer({100, 102}, {101, 103}));
  EXPECT_TRUE(AreOneServer({100, 140}, {117, 141}));
  EXPECT_FALSE(AreOneServer({100, 101}, {100, 101})) << "two idle servers that started together";
  EXPECT_FALSE(AreOneServer({100, 101}, {101, 102}));
  EXPECT_FALSE(AreOneServer({100, 140}, {9000, 9040}));
  EXPECT_FALSE(AreOneServer({{}, 102}, {101, 103}));
  EXPECT_FALSE(AreOneServer({100, 102}, {101, {}}));
}

TEST(RouteHolder, AMoveAfterACrashIsAFailoverAlthoughThePiholeIsBack) {
  Piholes piholes(
      PiholesFrom("piholes: [{name: a, dns: 10.0.0.2}, {name: b, dns: 10.0.0.3}]\nroutes: {vip: 10.0.0.53}").value());
  for (int at = 0; at <= 150; at += 5) {
    const bool has_crashed = at >= 95 && at <= 105;
    Feed(piholes, Dns(at, "a", has_crashed ? Each(ProbeOutcome::kConnectionRefused) : Outcomes()));
    for (auto* name : {"b", "vip"}) Feed(piholes, Dns(at, name));
    IdentityLook identity;
    identity.same = {{at < 95 ? "a" : "b", "vip"}};
    if (at % 30 == 0) Feed(piholes, {{"identity", At(at), At(at + 1)}, "", identity});
  }
  EXPECT_EQ(piholes.Snapshot(NowAt(152)).routes.at(0).service.failovers().at(0).kind, "failover");
}

}  // namespace routes_test
