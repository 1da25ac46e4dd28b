// Tests the preconditions for switching off a site or one of its machines.
#include <gtest/gtest.h>

#include "common/endpoint/machines.h"
#include "tests/exporters/site-probe/replay.h"
#include "tests/support/forecast_card.h"

namespace forecast_test {

class SiteForecast : public testing::Test {
 protected:
  void TearDown() override { DeclareMachines({}); }

  // Polls everything for `seconds`. Checks pass and resolvers lead to `record_`, unless the maps say otherwise.
  void Run(double seconds) {
    for (const double end = at_ + seconds; at_ < end; at_ += 2) {
      for (auto& site : sites_.options().sites) {
        for (auto& address : site.addresses) {
          Step(sites_, CheckAtAddress(at_, site.name, address, ReasonOf(site.name + " public")));
        }
        for (auto& check : site.checks)
          if (check.name != kPublicCheck)
            Step(sites_, Check(at_, site.name, check.name, ReasonOf(site.name + " " + check.name)));
      }
      for (const std::string resolver : {"record", "a", "b", "c"}) {
        const std::string to = destinations_.contains(resolver) ? destinations_[resolver] : record_;
        Step(sites_, Path(at_ + 0.1, resolver, to, ReasonOf(to + " public"), ttl_));
      }
    }
  }
  Reason ReasonOf(const std::string& check) { return failures_.contains(check) ? failures_[check] : Reason::kPassed; }
  void Stop(const std::string& site) {
    for (auto* check : {" public", " provider"}) failures_[site + check] = Reason::kConnectRefused;
  }

  // Home fails, DNS follows after `delay`, and home recovers.
  void FailOver(double delay = 30) {
    Run(10);
    Stop("home");
    Run(delay);
    record_ = "cloud";
    Run(10);
    failures_.clear();
    Run(60);
  }
  void FailOverAndBack(double delay = 30) {
    FailOver(delay);
    record_ = "home";
    Run(30);
  }

  Forecast Without(const std::string& gone) {
    EXPECT_TRUE(CardAgreesWithForecasts(ReportAt(sites_, at_)));
    for (auto& forecast : Forecasts(sites_.Snapshot(NowAt(at_))))
      if (forecast.gone == gone) return forecast;
    ADD_FAILURE() << "no forecast for " << gone;
    return {};
  }
  // The outcome, and the first precondition that is not met: "unknown routing".
  std::string Outcome(const std::string& gone) {
    const Forecast forecast = Without(gone);
    EXPECT_TRUE(forecast.after != After::kUnknown || !forecast.remedy.empty()) << forecast.why;
    for (auto& entry : forecast.preconditions)
      if (!entry.met.IsYes()) return std::string(AfterName(forecast.after)) + " " + entry.name;
    return std::string(AfterName(forecast.after));
  }

  Sites sites_{TwoSites()};
  double at_ = 0;
  uint32_t ttl_ = 20;
  std::string record_ = "home";
  std::map<std::string, std::string> destinations_;
  std::map<std::string, Reason> failures_;
};

TEST_F(SiteForecast, StatesWhatIsNotConfigured) {
  FailOverAndBack();
  for (auto* gone : {"home", "cloud"}) {
    const std::string assumed = Joined(Without(gone).assumptions);
    EXPECT_NE(assumed.find("fewer than two are listed"), assumed.npos) << gone;
    EXPECT_NE(assumed.find("needs no host beyond"), assumed.npos) << gone;
  }
}

TEST_F(SiteForecast, TheActiveSiteNeedsAnObservedFailover) {
  EXPECT_EQ(Outcome("cloud"), "unknown clients_served");
  Run(10);
  EXPECT_EQ(Outcome("cloud"), "works");
  EXPECT_EQ(Outcome("home"), "unknown automatic_failover");
  FailOverAndBack();
  EXPECT_EQ(Outcome("home"), "takes_over");
  EXPECT_EQ(Outcome("10.0.0.1"), "takes_over");
  EXPECT_EQ(ReportAt(sites_, at_).next.title, "It would survive the next failure");
  at_ += 120;
  EXPECT_EQ(Outcome("cloud"), "unknown clients_served") << "the evidence has expired";
}

TEST_F(SiteForecast, DowntimeIsNeverBelowTheTimeouts) {
  FailOverAndBack();
  EXPECT_EQ(Without("home").seconds, 3 * 10 + 1 + 20);
  ttl_ = 600;
  Run(2);
  EXPECT_EQ(Without("home").seconds, 3 * 10 + 1 + 600);
  EXPECT_EQ(Without("home").within_objectives, false);
}

TEST_F(SiteForecast, ALateFailoverMayHaveBeenManual) {
  FailOverAndBack(200);
  EXPECT_EQ(Outcome("home"), "unknown automatic_failover");
}

// Some providers change the record while no site passes their check, and others when the first one returns.
TEST_F(SiteForecast, AnOutageOfAllSitesSaysNothingAboutTheProvider) {
  for (const double change_after : {30, 300}) {
    sites_ = Sites(TwoSites());
    const auto stop_all = [&] {
      Run(10);
      Stop("home");
      Stop("cloud");
      Run(change_after);
      record_ = "cloud";
      Run(302 - change_after);
      failures_.clear();
      Run(40);
      record_ = "home";
      Run(700);
    };
    stop_all();
    EXPECT_EQ(Without("home").why, "No automatic DNS failover from home has been observed.");
    FailOverAndBack();
    const Forecast measured = Without("home");
    stop_all();
    EXPECT_EQ(Outcome("home"), "takes_over") << change_after;
    EXPECT_EQ(Without("home").seconds, measured.seconds);
  }
}

TEST_F(SiteForecast, ASlowFailoverCountsAlthoughOnlyTheClientsPathsShowedTheFailure) {
  FailOverAndBack();
  Run(60);
  for (const double end = at_ + 400; at_ < end; at_ += 2)
    for (const char* resolver : {"record", "a", "b", "c"})
      Step(sites_, Path(at_, resolver, "home", Reason::kConnectRefused));
  record_ = "cloud";
  Run(30);
  record_ = "home";
  Run(700);
  EXPECT_GE(Without("home").seconds, 400);
  EXPECT_EQ(Without("home").within_objectives, false);
}

TEST_F(SiteForecast, AFailureOfTheStandbyExcusesOnlyTheDelayThatItExplains) {
  // In seconds after the failure of home: when the standby fails and returns, and when the record changes.
  const std::array<double, 3> cases[] = {{0, 20, 300}, {280, 290, 300}};
  for (const auto& [fails, returns, changes] : cases) {
    FailOverAndBack();
    Run(60);
    Stop("home");
    Run(fails);
    Stop("cloud");
    Run(returns - fails);
    std::erase_if(failures_, [](auto& failure) { return failure.first.starts_with("cloud"); });
    Run(changes - returns);
    record_ = "cloud";
    Run(10);
    failures_.clear();
    record_ = "home";
    Run(700);
    EXPECT_EQ(Outcome("home"), "unknown automatic_failover") << fails;
  }
}

// In a failback, the operator changes the record before the first site has its database again.
TEST_F(SiteForecast, AMoveFromAHealthySiteProvesNoAutomaticFailover) {
  record_ = "cloud";
  Stop("home");
  Run(30);
  record_ = "home";
  Run(10);
  failures_.clear();
  Run(60);
  record_ = "cloud";
  Run(30);
  EXPECT_EQ(Outcome("cloud"), "unknown automatic_failover");

  Stop("cloud");
  Run(30);
  record_ = "home";
  Run(10);
  failures_.clear();
  Run(60);
  record_ = "cloud";
  Run(30);
  EXPECT_EQ(Outcome("cloud"), "takes_over");
}

TEST_F(SiteForecast, TheStandbyMustServeAndPassTheProviderCheck) {
  FailOverAndBack();
  const std::pair<std::map<std::string, Reason>, std::string> cases[] = {
      {{{"cloud provider", Reason::kStatus}}, "by_hand provider_accepts"},
      {{{"cloud provider", Reason::kNameTimeout}}, "unknown provider_accepts"},
      {{{"cloud public", Reason::kCertificateExpired}}, "down standby_serves"},
      {{{"cloud public", Reason::kStatus}, {"cloud provider", Reason::kStatus}}, "down standby_serves"},
      {{{"home provider", Reason::kStatus}}, "unknown automatic_failover"},
      {{{"cloud public", Reason::kDenied}}, "unknown standby_serves"},
  };
  for (auto& [failures, outcome] : cases) {
    failures_ = failures;
    Run(8);
    EXPECT_EQ(Outcome("home"), outcome);
    failures_.clear();
    Run(8);
  }
}

TEST_F(SiteForecast, AStandbyThatMayHaveClientsIsNotFreeToGo) {
  FailOver();
  EXPECT_EQ(Outcome("home"), "takes_over") << "the provider may fail back at any moment";
  record_ = "home";
  Run(4);
  EXPECT_EQ(Outcome("cloud"), "unknown automatic_failover") << "clients may have cached its address";
  Run(30);
  EXPECT_EQ(Outcome("cloud"), "works");
  const std::pair<std::string, std::string> cases[] = {
      {"cloud", "unknown automatic_failover"}, {"mixed", "unknown automatic_failover"}, {"foreign", "unknown routing"}};
  for (auto& [destination, outcome] : cases) {
    destinations_["c"] = destination;
    Run(2);
    EXPECT_EQ(Outcome("cloud"), outcome) << destination;
  }
}

TEST_F(SiteForecast, TheStandbyIsNeededFromTheFirstFailureOfTheActiveSite) {
  Run(10);
  Step(sites_, Check(at_ - 0.5, "home", "public", Reason::kStatus));
  EXPECT_EQ(Outcome("cloud"), "unknown active_serves");
}

TEST_F(SiteForecast, CoversTheMachinesAndAddressesOfASite) {
  SitesOptions options = TwoSites();
  options.sites[0].machines = {"web1"};
  options.sites[1].machines = {"web2"};
  options.sites[0].addresses.push_back("10.0.0.11");
  sites_.Configure(options);
  FailOverAndBack();
  EXPECT_EQ(Outcome("web1"), "takes_over");
  EXPECT_EQ(Outcome("web2"), "works");
  EXPECT_EQ(Outcome("10.0.0.11"), "unknown automatic_failover");
  options.sites[0].has_provider_url = true;
  sites_.Configure(options);
  EXPECT_EQ(Outcome("web1"), "unknown automatic_failover");
  options.sites[0].has_provider_url = false;
  options.sites[1].machines = {"web1"};
  sites_.Configure(options);
  EXPECT_EQ(Outcome("web1"), "down standby_serves");
}

TEST_F(SiteForecast, ANameServerIsLostWithItsMachine) {
  SitesOptions options = TwoSites();
  const std::pair<std::vector<std::string>, std::string> cases[] = {
      {{"10.0.0.9"}, "down name_servers"},
      {{"10.0.0.3", "10.0.0.4"}, "works"},
      {{"10.0.0.3", "10.0.0.4", "10.0.0.5"}, "down name_servers"}};
  for (auto& [machines, outcome] : cases) {
    options.sites[1].machines = machines;
    sites_.Configure(options);
    Run(10);
    EXPECT_EQ(Outcome("cloud"), outcome) << machines.size();
  }
  EXPECT_EQ(Outcome("10.0.0.3"), "works");
}

TEST_F(SiteForecast, AHostThatTheOtherSiteChecksMayBeNeededThere) {
  SitesOptions options = TwoSites();
  options.sites[0].machines = {"db1"};
  options.sites[1].checks.push_back({"vpn", PingCheck{"db1"}, std::chrono::seconds(5), std::chrono::seconds(1)});
  sites_.Configure(options);
  FailOverAndBack();
  EXPECT_EQ(Outcome("db1"), "takes_over");
  options.sites[1].checks.back().what = TcpCheck{{"db1", 5432}, Greeting::kPostgres, {}};
  sites_.Configure(options);
  EXPECT_EQ(Outcome("db1"), "unknown dependencies");
  EXPECT_EQ(Outcome("home"), "unknown dependencies");
  EXPECT_EQ(Outcome("cloud"), "works");
}

TEST_F(SiteForecast, ADeclaredMachineIsLostWithItsSiteUnderAnyOfItsAddresses) {
  SitesOptions options = TwoSites();
  const TcpCheck database{{"db.example", 5432}, Greeting::kPostgres, {}};
  options.sites[1].checks.push_back({"database", database, std::chrono::seconds(5), std::chrono::seconds(1)});
  sites_.Configure(options);
  FailOverAndBack();
  SiteEvidence evidence = Check(at_ - 1, "cloud", "database");
  ResultIn(evidence).wire.address = "10.0.0.7";
  Step(sites_, evidence);
  DeclareMachines({{"db1", "cloud", {"10.0.0.7"}}});
  EXPECT_EQ(Outcome("home"), "takes_over");
  DeclareMachines({{"db1", "home", {"10.0.0.7"}}});
  EXPECT_EQ(Outcome("home"), "unknown dependencies");
  EXPECT_EQ(Outcome("10.0.0.1"), "takes_over") << "the database stays";
  DeclareMachines({{"ns1", "home", {"10.0.0.9"}}});
  EXPECT_EQ(Outcome("home"), "down name_servers");
}

TEST_F(SiteForecast, TheStandbysOwnChecksMustNotFail) {
  SitesOptions options = TwoSites();
  options.sites[1].checks.push_back(options.sites[0].checks.back());
  std::get<HttpCheck>(options.sites[1].checks.back().what).url = "http://10.0.0.2/";
  sites_.Configure(options);
  FailOverAndBack();
  Step(sites_, Check(at_ - 1.5, "cloud", "backend", Reason::kStatus));
  EXPECT_EQ(Outcome("home"), "unknown dependencies");
  for (const bool healthy : {false, true}) {
    SiteEvidence evidence = Check(at_ - 1 + 0.1 * healthy, "cloud", "backend");
    ResultIn(evidence).dependencies = {{"database", healthy}};
    Step(sites_, evidence);
    EXPECT_EQ(Outcome("home"), healthy ? "takes_over" : "unknown dependencies");
  }
}

TEST_F(SiteForecast, AMachineIsHealthyOnlyWhileItRespondsAtAPrivateAddress) {
  DeclareMachines({{"server1", "home", {"10.0.0.1", "192.168.0.1"}}});
  const auto health_after = [&](const std::string& address, Reason reason) {
    Run(2);
    SiteEvidence evidence = Check(at_ - 1.5, "home", "backend", reason);
    ResultIn(evidence).wire.address = address;
    Step(sites_, evidence);
    return Without("server1").healthy;
  };
  EXPECT_TRUE(health_after("10.0.0.1", Reason::kPassed).IsUnknown()) << "the public address does not use the link";
  EXPECT_TRUE(health_after("192.168.0.1", Reason::kConnectTimeout).IsUnknown());
  EXPECT_TRUE(health_after("192.168.0.1", Reason::kPassed).IsYes());
  Run(120);
  EXPECT_TRUE(Without("server1").healthy.IsUnknown()) << "the response is too old";
}

TEST_F(SiteForecast, ARaisedTtlCountsBeforeTheResolversHaveIt) {
  FailOverAndBack();
  Step(sites_, Path(at_ - 0.5, "record", "home", Reason::kPassed, 600));
  EXPECT_EQ(Without("home").seconds, 3 * 10 + 1 + 600);
}

}  // namespace forecast_test
