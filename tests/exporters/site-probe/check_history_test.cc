// The outages of a user's own checks: on the status page, in the series, and across a restart.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/exporters/site-probe/replay.h"

namespace check_history_test {

using testing::HasSubstr;
using testing::Not;

constexpr char kWeb[] = "checks: [{name: web, url: 'https://shop.example/', page: true}]\n";
constexpr char kBadGateway[] = "responds with an unexpected HTTP status (502)";

// Polls every 15 s. The status 0 stands for a timeout.
void Poll(Sites& sites, double from, double to, int status, const std::string& check = "web",
          const std::string& site = kNoSite) {
  Reason reason = IsDenial(status) ? Reason::kDenied : Reason::kStatus;
  if (status == 0) reason = Reason::kNoAnswer;
  if (status == 200) reason = Reason::kPassed;
  for (double at = from; at < to; at += 15) {
    SiteEvidence evidence = Check(at, site, check, reason);
    ResultIn(evidence).status = status;
    Step(sites, evidence);
  }
}

std::string OfWeb(const Sites& sites, double at, const std::string& metric) {
  return ValueOf(sites, at, metric + R"({service="site_check",scope="none/web"})");
}

Sites Restarted(const Sites& sites, double saved_at, double at) {
  Sites next(sites.options());
  EXPECT_TRUE(next.Restore(sites.Save(NowAt(saved_at)), NowAt(at)).ok());
  return next;
}

// The server is down from 100 s to 300 s.
void ExpectTheOutage(const Sites& sites, double at) {
  const Report report = ReportAt(sites, at);
  ASSERT_EQ(report.events.size(), 1u);
  EXPECT_NEAR(report.events[0].unix_seconds, kOrigin + 100, 7.5);
  EXPECT_THAT(report.events[0].text, testing::StartsWith("Check web: no success for 3 min"));
  EXPECT_THAT(report.events[0].text, testing::EndsWith(std::string("s); cause: ") + kBadGateway));
  EXPECT_EQ(report.events[0].runbook, "SiteCheckDown");
  EXPECT_THAT(report.strips.at(0).words, HasSubstr("1 outage, 3 min"));
  EXPECT_LE(std::stod(OfWeb(sites, at, "ha_last_outage_low_seconds")), 200);
  EXPECT_GE(std::stod(OfWeb(sites, at, "ha_last_outage_high_seconds")), 200);
  EXPECT_THAT(PageOf(sites, at), HasSubstr(std::string(R"(scope="none/web",is=")") + kBadGateway));
}

TEST(CheckHistory, HasTheTimeDurationAndCauseOfAnOutage) {
  Sites sites(OptionsOf(kWeb));
  Poll(sites, 0, 100, 200);
  Poll(sites, 105, 300, 502);
  EXPECT_EQ(ReportAt(sites, 290).events.at(0).text, std::string("Check web: no success: ") + kBadGateway);
  EXPECT_NE(OfWeb(sites, 290, "ha_open_outage_seconds"), "");
  const int revision = sites.saved_revision();
  Poll(sites, 300, 301, 200);
  EXPECT_GT(sites.saved_revision(), revision) << "its end is saved at once";
  ExpectTheOutage(sites, 301);
  EXPECT_EQ(ReportAt(sites, 301).now.grade, Grade::kGood);
  EXPECT_EQ(ReportAt(sites, 301).strips.at(0).watched_since, kOrigin);
  EXPECT_THAT(ReportAt(sites, 301).strips.at(0).unknown, testing::IsEmpty());
  EXPECT_EQ(Events(sites.Snapshot(NowAt(301))).size(), 1u);

  sites.Configure(OptionsOf(kWeb));
  ExpectTheOutage(sites, 400);
  ExpectTheOutage(Restarted(sites, 400, 5000), 5000);
}

TEST(CheckHistory, KeepsTheCauseOfAnOutageThatEndsDuringARestart) {
  Sites sites(OptionsOf(kWeb));
  Poll(sites, 0, 100, 200);
  Poll(sites, 105, 300, 502);
  Sites next = Restarted(sites, 290, 305);
  Poll(next, 305, 306, 200);
  ExpectTheOutage(next, 306);
  EXPECT_THAT(ReportAt(Restarted(sites, 290, 5000), 5000).events.at(0).text,
              HasSubstr(std::string("its end was not observed; cause: ") + kBadGateway));
}

TEST(CheckHistory, LeavesOutOneFailureAndWhatIsUnknown) {
  for (const auto& [status, until] : {std::pair{0, 16}, {502, 16}, {429, 300}}) {
    Sites sites(OptionsOf(kWeb));
    Poll(sites, 0, 1, 200);
    Poll(sites, 15, until, status);
    Poll(sites, until + 14, until + 60, 200);
    EXPECT_TRUE(ReportAt(sites, until + 60).events.empty()) << status;
    EXPECT_THAT(PageOf(sites, until + 60), Not(HasSubstr("_outage_"))) << status;
  }
}

TEST(CheckHistory, LeavesOutAFailureOfTheExportersOwnNetwork) {
  Sites sites(OptionsOf(std::string(kWeb) + "anchors: [{name: outside, ping: 192.0.2.1}]"));
  Poll(sites, 0, 1, 200);
  Step(sites, Anchor(1, "outside", false));
  Poll(sites, 15, 200, 0);
  EXPECT_TRUE(ReportAt(sites, 200).events.empty());
}

// Each of these raises an alert, although the check never fails twice in a row.
TEST(CheckHistory, HasARejectionAndSingleFailuresThatRecur) {
  Sites denied(OptionsOf("checks: [{name: web, url: 'https://shop.example/', interval: 5m}]"));
  Poll(denied, 0, 1, 200);
  Poll(denied, 300, 301, 403);
  EXPECT_THAT(ReportAt(denied, 500).events.at(0).text, HasSubstr("(403)"));
  for (const int period : {2, 4}) {
    Sites sites(OptionsOf(kWeb));
    for (int poll = 1; poll <= 120; ++poll) Poll(sites, 15 * poll, 15 * poll + 1, poll % period == 0 ? 502 : 200);
    EXPECT_FALSE(ReportAt(sites, 1801).events.empty()) << period;
  }
}

TEST(CheckHistory, NamesTheHostToWhichARedirectHasLed) {
  Sites sites(OptionsOf(kWeb));
  for (const double at : {0, 15}) {
    SiteEvidence evidence = Check(at, kNoSite, "web", Reason::kConnectRefused);
    ResultIn(evidence).has_left_server = true;
    ResultIn(evidence).ended_at = "https://login.example/in";
    Step(sites, evidence);
  }
  EXPECT_THAT(ReportAt(sites, 16).events.at(0).text,
              HasSubstr("connection refused, after a redirect to login.example"));
}

TEST(CheckHistory, CoversTheOwnChecksOfASiteButNotTheBuiltInOnes) {
  Sites sites(TwoSites());
  for (const char* check : {"backend", "provider"}) Poll(sites, 0, 60, 502, check, "home");
  const Report report = ReportAt(Restarted(sites, 60, 70), 70);
  ASSERT_EQ(report.events.size(), 1u);
  EXPECT_THAT(report.events[0].text, testing::StartsWith("Check home/backend: no success"));
  EXPECT_EQ(report.events[0].runbook, "SiteDependencyDown");
}

// The rules and dashboards on services select by these series.
TEST(CheckHistory, MakesNoServiceOfACheckAndLeavesTheSeriesAfterADay) {
  Sites sites(OptionsOf(kWeb));
  Poll(sites, 0, 60, 502);
  Poll(sites, 60, 61, 200);
  for (const char* metric : {"ha_service_up", "ha_look_interval_seconds", "ha_rto_objective", "ha_unavailable"})
    EXPECT_THAT(PageOf(sites, 61), Not(HasSubstr(std::string("\n") + metric)));
  EXPECT_NE(OfWeb(sites, 86'000, "ha_last_outage_low_seconds"), "");
  EXPECT_EQ(OfWeb(sites, 87'000, "ha_last_outage_low_seconds"), "");
  EXPECT_EQ(ReportAt(sites, 87'000).events.size(), 1u);
}

TEST(CheckHistory, OfAFlappingCheckDoesNotDisplaceThatOfAnother) {
  Sites sites(OptionsOf("checks: [{name: web, url: 'https://shop.example/'}, {name: flaps, ping: 10.0.0.1}]"));
  Poll(sites, 0, 60, 502);
  Poll(sites, 60, 61, 200);
  for (double at = 100; at < 100 + 300 * 600; at += 600) {
    Poll(sites, at, at + 30, 0, "flaps");
    Poll(sites, at + 30, at + 31, 200, "flaps");
  }
  const Report report = ReportAt(sites, 200'000);
  EXPECT_EQ(report.events.size(), kKeptFacts + 1);
  EXPECT_THAT(report.events.back().text, HasSubstr("Check web"));
}

TEST(CheckHistory, PageSaysHowManyChecksAndFaultsItLeavesOut) {
  constexpr int kChecks = 53;
  std::string config = "checks:\n";
  for (int i = 0; i < kChecks; ++i) config += "- {name: web" + std::to_string(i) + ", url: 'https://shop.example/'}\n";
  Sites sites(OptionsOf(config));
  // Each check fails for one minute in four, and the last polls succeed.
  for (int at = 0; at < 1680; at += 15)
    for (int i = 0; i < kChecks; ++i)
      Poll(sites, at, at + 1, at % 240 / 60 == 2 ? 502 : 200, "web" + std::to_string(i));
  const Report report = ReportAt(sites, 1680);
  EXPECT_EQ(report.strips.back().name, "3 more checks");
  EXPECT_THAT(report.now.rows, testing::Contains(testing::Pair("Also", "48 more faults are not shown.")));
}

}  // namespace check_history_test
