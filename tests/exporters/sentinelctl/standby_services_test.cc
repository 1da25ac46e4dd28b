// Whether the host of a standby site may be switched off, in the set-up of packaging/compose.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "exporters/sentinelctl/live/whatif.h"

namespace sentinelctl::standby_services_test {

using testing::HasSubstr;

class StandbyServices : public testing::Test {
 protected:
  StandbyServices() {
    Add("site", "all", "on-premise", After::kUnknown);
    Add("site", "all", "cloud", After::kWorks);
    Add("postgres", "shop", "on-premise", After::kByHand);
    Add("postgres", "shop", "cloud", After::kWorks);
    Add("redis", "on-premise/mymaster", "on-premise", After::kDown);
    Add("redis", "cloud/mymaster", "cloud", After::kDown);
    Add("backup", "postgres", "on-premise", After::kByHand);
    Add("backup", "postgres-copy", "cloud", After::kByHand);
  }

  // Adds the forecasts for a site and its only host.
  void Add(const std::string& service, const std::string& scope, const std::string& site, After after) {
    for (const std::string by : {"machine", "site"}) {
      ReportedForecast forecast{{service, scope, ByNamed(by), by == "site" ? site : site + "-host", after, "Why."},
                                "a"};
      if (after == After::kWorks) forecast.within_objectives = true;
      if (after != After::kWorks && service != "backup") forecast.active_part = "its server";
      forecast.service_is_healthy = true;
      forecasts_.push_back(forecast);
    }
  }

  void Change(const std::string& scope, const std::function<void(ReportedForecast&)>& change) {
    for (ReportedForecast& forecast : forecasts_)
      if (forecast.scope == scope) change(forecast);
  }

  // Returns the output of `whatif --planned`.
  std::string Ask(const std::string& name) const {
    const MachineList machines = {{"on-premise-host", "on-premise"}, {"cloud-host", "cloud"}};
    const Topology topology({.forecasts = forecasts_, .machine_lists = {machines}});
    const Selection selection = WhatIf(topology, {.name = name, .is_planned = true});
    const std::vector<ReportedForecast>& found = selection.forecasts;
    const Result result = ResultOf(selection);
    return ImpactList(found, DecidingForecast(result, found), 100) +
           (result == Result::kYes ? AssumptionsText(found, 100) : "") +
           AnswerSentence(result, {name}, found, selection.gap);
  }

  std::vector<ReportedForecast> forecasts_;
};

TEST_F(StandbyServices, AreListedAndHarmNoUser) {
  EXPECT_EQ(Ask("cloud-host"),
            "redis cloud/mymaster  stops: It belongs to the standby site, and the active site has its own.\n"
            "backup postgres-copy  unavailable: It belongs to the standby site, and the active site has its own.\n"
            "There is no impact on the public name and postgres shop.\n"
            "Assumed, and not checked:\n"
            "- No application of the active site uses redis cloud/mymaster.\n"
            "Yes: cloud-host may be switched off, without impact on users.");
  EXPECT_THAT(Ask("cloud"), HasSubstr("Yes: "));
}

// Prometheus does not store the machine of a backup location.
TEST_F(StandbyServices, TheFolderOfTheCopyNeedsNoMachine) {
  ReportedForecast folder{{"backup", "postgres-copy", ByNamed("part"), "place disk", After::kByHand}, "a"};
  folder.site = "cloud";
  forecasts_.push_back(folder);
  EXPECT_THAT(Ask("cloud-host"), HasSubstr("Yes: "));
}

TEST_F(StandbyServices, TheActiveHostIsRefused) {
  EXPECT_THAT(Ask("on-premise-host"), testing::ContainsRegex("redis on-premise/mymaster +DOWN.*No: "));
}

TEST_F(StandbyServices, AServiceWithoutACounterpartMayBeNeeded) {
  const std::vector<ReportedForecast> usual = forecasts_;
  for (const auto& [service, scope] : std::vector<std::pair<std::string, std::string>>{{"redis", "cloud/queue"},
                                                                                       {"redis", "mymaster"},
                                                                                       {"redis", "shard2/mymaster"},
                                                                                       {"postgres", "cloud/shop"},
                                                                                       {"backup", "orders"},
                                                                                       {"backup", "orders-copy"}}) {
    forecasts_ = usual;
    Add(service, scope, "cloud", After::kDown);
    EXPECT_THAT(Ask("cloud-host"), HasSubstr("No: ")) << scope;
  }
}

TEST_F(StandbyServices, TheCounterpartMustWork) {
  for (const char* scope : {"on-premise/mymaster", "postgres"}) {
    Change(scope, [](auto& forecast) { forecast.service_is_healthy = false; });
    EXPECT_THAT(Ask("cloud-host"), HasSubstr("No: ")) << scope;
    Change(scope, [](auto& forecast) { forecast.service_is_healthy = true; });
    EXPECT_THAT(Ask("cloud-host"), HasSubstr("Yes: ")) << scope;
  }
}

TEST_F(StandbyServices, AServiceWithAServerOnTheActiveSiteIsNotTheStandbys) {
  Add("redis", "cloud/mymaster", "on-premise", After::kWorks);
  EXPECT_THAT(Ask("cloud-host"), HasSubstr("No: "));
}

TEST_F(StandbyServices, EachSiteProbeMustRuleOutThatUsersNeedTheSite) {
  Add("site", "all", "cloud", After::kUnknown);
  EXPECT_THAT(Ask("cloud-host"), HasSubstr("No: "));
  std::erase_if(forecasts_, [](auto& forecast) { return forecast.service == "site"; });
  EXPECT_THAT(Ask("cloud-host"), HasSubstr("No: "));
}

}  // namespace sentinelctl::standby_services_test
