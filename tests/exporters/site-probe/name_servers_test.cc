// Tests two authoritative name servers that disagree, while the resolvers of clients happen to use the first.
#include <gtest/gtest.h>

#include "tests/exporters/site-probe/replay.h"
#include "tests/support/report.h"

namespace name_servers_test {

SitesOptions TwoNameServers() {
  SitesOptions options = TwoSites();
  options.resolvers.push_back({"ns2", {"10.0.0.10", 53}, ResolverRole::kAuthoritative});
  return options;
}

class NameServers : public testing::Test {
 protected:
  void SetUp() override { Run(10, "home", "home"); }

  void Run(double seconds, const std::string& first, const std::string& second,
           Reason second_reason = Reason::kPassed) {
    for (const double end = at_ + seconds; at_ < end; at_ += 2) {
      for (auto* check : {"public", "provider"}) {
        Step(sites_, Check(at_, "home", check, home_));
        Step(sites_, Check(at_, "cloud", check));
      }
      Step(sites_, Path(at_ + 0.1, "record", first));
      SiteEvidence evidence = Path(at_ + 0.2, "ns2", second);
      PathLook& look = std::get<PathLook>(evidence.observation);
      look.http.reset();
      if (look.dns.responded) look.dns.reason = second_reason;
      Step(sites_, evidence);
      for (auto* resolver : {"a", "b", "c"})
        Step(sites_, Path(at_ + 0.3, resolver, first, first == "home" ? home_ : Reason::kPassed));
    }
  }

  // Home fails and returns. The second server returns `second` during the failure.
  void FailOverAndBack(const std::string& second, double seconds = 20) {
    home_ = Reason::kConnectRefused;
    Run(26, "home", "home");
    Run(4, "cloud", "home");
    Run(seconds, "cloud", second);
    home_ = Reason::kPassed;
    Run(4, "cloud", second);
    Run(40, "home", "home");
  }

  // Whether all clients are served, and the faults: "0 ns2 name_server_fails".
  std::string State() const {
    std::string state = Up(sites_, at_, "all");
    for (auto& fault : sites_.Snapshot(NowAt(at_)).name_server_faults) {
      state += " " + fault.who + " " + std::string(fault.cause->name);
      const std::string labels = "who=\"" + fault.who + "\",cause=\"" + std::string(fault.cause->name) + "\"";
      EXPECT_NE(PageOf(sites_, at_).find(labels), std::string::npos);
    }
    return state;
  }

  Forecast WithoutHome() const {
    const std::vector<Forecast> forecasts = Forecasts(sites_.Snapshot(NowAt(at_)));
    return *std::ranges::find(forecasts, "home", &Forecast::gone);
  }

  Sites sites_{TwoNameServers()};
  double at_ = 0;
  Reason home_ = Reason::kPassed;
};

TEST_F(NameServers, OneThatKeepsAFailedSiteProlongsTheOutage) {
  home_ = Reason::kConnectRefused;
  Run(30, "home", "home");
  EXPECT_EQ(State(), "0");
  Run(120, "cloud", "home");
  EXPECT_EQ(State(), "0 ns2 name_server_keeps_failed_site");
  const ReportCard card = ReportAt(sites_, at_).now;
  EXPECT_EQ(card.title, "Some clients do not reach shop.example");
  EXPECT_EQ(RowOf(card, "Do now"), "Update the zone on that name server.");
  Run(40, "cloud", "cloud");
  EXPECT_EQ(State(), "1");
}

TEST_F(NameServers, OneThatMissesASwitchoverIsNamedAfterATransfersTime) {
  Run(8, "cloud", "home");
  EXPECT_EQ(State(), "1");
  Run(10, "cloud", "home");
  EXPECT_EQ(State(), "1 ns2 name_server_disagrees");
  EXPECT_EQ(ReportAt(sites_, at_).now.title, "shop.example is up, but its name servers disagree");
}

TEST_F(NameServers, ADenialHarmsClientsAndAnErrorDoesNot) {
  Run(20, "home", "");
  EXPECT_EQ(State(), "1 ns2 name_server_fails");
  Run(20, "home", kNoAddress, Reason::kDnsError);
  EXPECT_EQ(State(), "1 ns2 name_server_fails");
  Run(20, "home", kNoAddress, Reason::kNameNotFound);
  EXPECT_EQ(State(), "0 ns2 name_server_lacks_name");
}

TEST_F(NameServers, ThatAllFailAreReportedWhileCachesServeTheClients) {
  for (const double end = at_ + 20; at_ < end; at_ += 2) {
    for (auto* site : {"home", "cloud"}) Step(sites_, Check(at_, site, "public"));
    for (auto* server : {"record", "ns2"}) {
      SiteEvidence evidence = Path(at_ + 0.1, server, "");
      std::get<PathLook>(evidence.observation).http.reset();
      Step(sites_, evidence);
    }
    for (auto* resolver : {"a", "b", "c"}) Step(sites_, Path(at_ + 1.2, resolver, "home"));
  }
  EXPECT_EQ(State(), "1 ns2 name_server_fails record name_server_fails");
  EXPECT_EQ(ReportAt(sites_, at_).now.title, "shop.example is up, but its name servers fail");
  Run(4, "home", "home");
  EXPECT_EQ(State(), "1");
}

TEST_F(NameServers, AFailoverProvesNothingUnlessAllFollowed) {
  FailOverAndBack("cloud");
  EXPECT_EQ(WithoutHome().after, After::kTakesOver) << WithoutHome().why;
  FailOverAndBack("home", 6);
  EXPECT_EQ(WithoutHome().why, "A change of the record did not reach ns2 in time.");

  Sites restarted(TwoNameServers());
  ASSERT_TRUE(restarted.Restore(sites_.Save(NowAt(at_)), NowAt(at_)).ok());
  EXPECT_EQ(restarted.Snapshot(NowAt(at_)).lagging_name_servers, std::vector<std::string>{"ns2"});

  FailOverAndBack("cloud");
  EXPECT_EQ(WithoutHome().after, After::kTakesOver) << WithoutHome().why;
}

}  // namespace name_servers_test
