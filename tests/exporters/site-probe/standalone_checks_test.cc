// Tests a configuration that has only a list of checks.
#include <gtest/gtest.h>

#include "exporters/site-probe/groups.h"
#include "tests/exporters/site-probe/replay.h"

namespace standalone_checks_test {

constexpr char kChecks[] = "checks: [{name: wiki, url: 'https://wiki.example/'}, {name: gateway, ping: 10.0.0.1}]\n";

TEST(StandaloneChecks, NeedNoOtherKey) {
  Fields fields = Fields::FromText("c.yml", kChecks);
  const auto groups = LoadSites(fields, {});
  ASSERT_TRUE(groups.ok()) << groups.status();
  EXPECT_TRUE(fields.Warnings().empty());
  EXPECT_EQ(groups->front().targets().size(), 2u);
}

TEST(StandaloneChecks, AreReportedWithoutAnySeriesOfSites) {
  Sites sites(OptionsOf(kChecks));
  auto headline = [&](double at) { return StatusReport(sites.Snapshot(NowAt(at))).now.title; };
  Step(sites, Check(0, kNoSite, "wiki"));
  EXPECT_EQ(headline(1), "Checks without a result: gateway");
  Step(sites, Check(1, kNoSite, "gateway"));
  EXPECT_EQ(headline(2), "All checks pass");
  Step(sites, Check(5, kNoSite, "wiki", Reason::kStatus));
  EXPECT_EQ(headline(6), "Failing checks: wiki");
  EXPECT_EQ(ValueOf(sites, 6, "site_check_up{target_site=\"none\",check=\"wiki\"}"), "0");
  EXPECT_NE(ValueOf(sites, 6, "site_down_objective_seconds"), "") << "the rules recognize the exporter by it";
  for (auto* absent : {"\nha_", "site_mode"}) EXPECT_EQ(PageOf(sites, 6).find(absent), std::string::npos) << absent;
}

TEST(StandaloneChecks, MayStandBesideSites) {
  Sites sites(TwoSites(kChecks));
  Step(sites, Check(0, "home", "public"));
  Step(sites, Check(0, kNoSite, "wiki", Reason::kStatus));
  EXPECT_EQ(Up(sites, 1, "home"), "1");
  EXPECT_EQ(StatusReport(sites.Snapshot(NowAt(1))).tables.back().rows[0][0].text, "wiki");
}

TEST(StandaloneChecks, AResultOutlastsThePollOfASilentResolver) {
  const SitesOptions options = TwoSites("checks: [{name: wiki, tcp: '10.0.0.9:80', interval: 1s, timeout: 1s}]\n");
  Sites sites(options);
  Step(sites, Check(0, kNoSite, "wiki"));
  const double held_back = Seconds(options.longest_path());
  const std::string series = "site_check_up{target_site=\"none\",check=\"wiki\"}";
  EXPECT_EQ(ValueOf(sites, held_back + 1, series), "1");
  EXPECT_EQ(ValueOf(sites, held_back + 3, series), "");
}

}  // namespace standalone_checks_test
