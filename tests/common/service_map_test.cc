#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <cstdlib>

#include "common/forecast/next_failure.h"
#include "common/pages/report_json.h"
#include "common/pages/service_page.h"
#include "tests/support/files.h"

namespace service_map_test {

using testing::HasSubstr;
using testing::Not;

// A service with one server on each of three machines. The first one has the active role.
Report ServiceOn(const std::string& service, const std::string& scope, const std::vector<std::string>& machines,
                 const std::string& active_role, const std::string& passive_role) {
  Report report;
  report.now = {Grade::kGood, service + " " + scope + " is up", "", {}, ""};
  report.next = CardFor(Survival::kYes);
  for (std::size_t i = 0; i < machines.size(); ++i) {
    Forecast part{
        service, scope, "part", scope + "-" + std::to_string(i + 1), i == 0 ? After::kTakesOver : After::kWorks,
        "Why."};
    part.seconds = i == 0 ? 50 : 0;
    part.lost_seconds = 0;
    part.within_objectives = true;
    part.site = i < 2 ? "north" : "south";
    Forecast whole = part;
    whole.by = "machine";
    whole.gone = part.machine = machines[i];
    part.role = i == 0 ? active_role : passive_role;
    part.active_part = i == 0 ? part.gone : "";
    part.healthy = true;
    report.forecasts.insert(report.forecasts.end(), {part, whole});
  }
  report.forecasts.push_back({service, scope, "site", "north", After::kByHand, "Promote a server."});
  report.forecasts.push_back({service, scope, "site", "south", After::kWorks, "No impact.", 0, {}, 0, true});
  return report;
}

// The exporter of PostgreSQL has declared the machines. That of Redis knows only their second addresses.
struct World {
  explicit World(int masters = 1) {
    postgres.reports = {ServiceOn("postgres", "orders", {"db1", "db2", "db3"}, "leader", "standby")};
    for (const std::string n : {"1", "2", "3"}) postgres.machines["db" + n] = {"10.0.0." + n, "10.1.0." + n};
    for (int i = 0; i < masters; ++i)
      redis.reports.push_back(
          ServiceOn("redis", "cache" + std::to_string(i), {"10.1.0.2", "10.1.0.1", "10.1.0.3"}, "master", "replica"));
  }
  // MAP_PAGES names a directory in which the pages are kept, to look at them.
  std::string Page(const std::string& name) const {
    Report own;
    own.now = {Grade::kGood, "All backups are valid", "", {}, ""};
    const std::string page = ServicePage({own},
                                         {{"http://a", std::make_shared<PeerReports>(postgres), 1000},
                                          {"http://b", std::make_shared<PeerReports>(redis), 1000, redis_error}},
                                         {"backup-status-exporter"}, false, {Instant(), 1000});
    if (const char* directory = std::getenv("MAP_PAGES")) WriteText(directory + ("/" + name + ".html"), page);
    return page;
  }

  PeerReports postgres{"postgres-ha-exporter", "1", "watch1"};
  PeerReports redis{"redis-sentinel-exporter", "2", "watch1"};
  std::string redis_error;
};

std::string BoxOf(const std::string& page, const std::string& machine) {
  const std::size_t begin = page.find("<h4>" + machine);
  return begin == page.npos ? "" : page.substr(begin, page.find("</article>", begin) - begin);
}

TEST(ServiceMap, HasAColumnForEachSiteAndOneBoxForEachMachine) {
  const std::string page = World().Page("healthy");
  EXPECT_LT(page.find("<h3>Site north"), page.find("<h4>db2"));
  EXPECT_LT(page.find("<h4>db2"), page.find("<h3>Site south"));
  EXPECT_LT(page.find("<h4>db3"), page.find("<h2>Services"));
  EXPECT_EQ(BoxOf(page, "10.1.0.1"), "");
  EXPECT_THAT(BoxOf(page, "db1"), HasSubstr("<span>postgres orders</span> <span>orders-1</span> <b>leader</b>"));
  EXPECT_THAT(BoxOf(page, "db1"), HasSubstr("cache0-2</span> <span>replica"));
  EXPECT_THAT(BoxOf(page, "db1"), HasSubstr("<div><b>down up to 50 s</b> <small>postgres orders</small></div>"));
  EXPECT_THAT(BoxOf(page, "db3"), HasSubstr("If it fails: <div><b>no impact</b></div>"));
}

TEST(ServiceMap, SaysInWordsWhatHasFailedAndPromisesNoTimeForManualAction) {
  World world;
  Report& orders = world.postgres.reports.front();
  orders.now = {
      Grade::kWarn, "PostgreSQL orders is up, but degraded", "", {{"Why", "orders-2: it does not respond."}}, ""};
  orders.next = CardFor(Survival::kNo);
  orders.forecasts.at(1).after = After::kByHand;
  orders.forecasts.at(2).healthy = false;
  world.redis.reports.front().forecasts.at(0).gone = "<b>";
  const std::string page = world.Page("incident");
  EXPECT_THAT(BoxOf(page, "db2"), HasSubstr("orders-2</span> <span>standby, not healthy"));
  EXPECT_THAT(BoxOf(page, "db2"), HasSubstr("&lt;b&gt;"));
  EXPECT_THAT(BoxOf(page, "db1"), HasSubstr("manual action"));
  EXPECT_THAT(BoxOf(page, "db1"), Not(HasSubstr("50 s")));
}

TEST(ServiceMap, AnOutageDoesNotHideAFailoverThatNeedsAnOperator) {
  World world;
  for (Forecast& forecast : world.redis.reports.front().forecasts) forecast.after = After::kDown;
  world.postgres.reports.front().forecasts.at(1).after = After::kByHand;
  const std::string page = world.Page("two-impacts");
  EXPECT_THAT(BoxOf(page, "db1"),
              testing::ContainsRegex(
                  "DOWN</b> <small>redis cache0</small><br>.*manual action</b> <small>postgres orders</small>"));
  EXPECT_THAT(BoxOf(page, "db3"), HasSubstr("DOWN</b> <small>redis cache0</small></div>"));
}

TEST(ServiceMap, DoesNotLookSaferWhileAServiceIsDown) {
  World world;
  world.postgres.reports.front().now.grade = Grade::kDown;
  const std::string page = world.Page("outage");
  EXPECT_THAT(BoxOf(page, "db2"), HasSubstr("unknown</b> <small>postgres orders</small>"));
  EXPECT_THAT(page, Not(HasSubstr("If it fails: <div><b>no impact")));
  EXPECT_THAT(page, HasSubstr("has an outage"));
  EXPECT_THAT(BoxOf(page, "db1"), HasSubstr("<b>leader, service down</b>"));
  EXPECT_THAT(BoxOf(page, "db2"), Not(HasSubstr("class=affected")));
}

TEST(ServiceMap, KeepsTheServersOfASilentExporterAndCallsNoMachineHarmless) {
  World world;
  world.redis_error = "refused";
  const std::string page = world.Page("silent");
  EXPECT_THAT(BoxOf(page, "db2"), HasSubstr("cache0-1</span> <b>master, unknown</b>"));
  EXPECT_THAT(BoxOf(page, "db1"), HasSubstr("<b>down up to 50 s</b> <small>postgres orders</small>"));
  EXPECT_THAT(BoxOf(page, "db1"), HasSubstr("unknown</b>"));
  EXPECT_THAT(page, Not(HasSubstr("no impact")));
}

TEST(ServiceMap, GivesEachServiceItsOwnDowntimeAndLossOfData) {
  World world;
  Forecast& redis = world.redis.reports.front().forecasts.at(3);
  redis.after = After::kTakesOver;
  redis.seconds = 3.2;
  redis.lost_seconds = 0.4;
  EXPECT_THAT(BoxOf(world.Page("figures"), "db1"),
              HasSubstr("<b>down up to 50 s</b> <small>postgres orders</small><br>"
                        "<b>down up to 4 s, loses up to 1 s of writes</b> <small>redis cache0</small>"));
}

TEST(ServiceMap, ShowsOnlyThePortOfAnAffectedServer) {
  World world;
  std::vector<Forecast>& redis = world.redis.reports.front().forecasts;
  redis.at(0).gone = "10.1.0.2:6379";
  redis.at(2).gone = "fd00::1";
  redis.at(4).gone = "10.1.0.3:6379";
  redis.at(4).healthy = false;
  const std::string page = world.Page("ports");
  EXPECT_THAT(BoxOf(page, "db2"), HasSubstr(">10.1.0.2<"));
  EXPECT_THAT(BoxOf(page, "db1"), HasSubstr(">fd00::1<"));
  EXPECT_THAT(BoxOf(page, "db3"), HasSubstr(">10.1.0.3:6379<"));
}

TEST(ServiceMap, ShowsTheKindOfAServerAsItsRole) {
  World world;
  Forecast& sentinel = world.redis.reports.front().forecasts.at(4);
  sentinel.gone = "Sentinel 10.1.0.3:26379";
  sentinel.role = "";
  EXPECT_THAT(BoxOf(world.Page("kinds"), "db3"), HasSubstr("<span>10.1.0.3</span> <span>Sentinel</span>"));
}

TEST(ServiceMap, ShowsAFailedServerAmongAHundredAndCollapsesTheRest) {
  World world(100);
  world.redis.reports.at(77).forecasts.at(4).healthy = false;
  const std::string box = BoxOf(world.Page("hundred"), "db3");
  EXPECT_LT(box.find("cache77-3"), box.find("<details"));
  EXPECT_THAT(box, HasSubstr("<summary>96 more servers</summary>"));
}

// DNS follows the loss of site north within a minute, but PostgreSQL needs an operator.
Report PublicName() {
  Report report = ServiceOn("site", "all", {"db1", "db2", "db3"}, "active site", "standby site");
  report.forecasts.at(6) = {"site", "all", "site", "north", After::kTakesOver, "DNS follows.", 50, {}, 0, true};
  report.next = CardFor(Survival::kYes, {{"If site north fails", "DNS follows."}});
  return report;
}

TEST(ServiceMap, TheStatusPageOfThePublicNameHasTheSameForecast) {
  const std::vector<PeerState> peers = {{"http://a", std::make_shared<PeerReports>(World().postgres), 1000}};
  const ExporterState probe{"site-probe-exporter"};
  const Now now{Instant(), 1000};
  const std::string status = ReportPage(WithOutcomesOfMap({PublicName()}, peers, probe, now), probe, false, now);
  World world;
  world.redis.reports = ReadReportJson(ReportJson({PublicName()}, probe, now)).value().reports;
  for (const std::string& page : {status, ServicePage({PublicName()}, peers, probe, false, now), world.Page("users")}) {
    EXPECT_THAT(page, HasSubstr("Users who need postgres orders are not served until it is restored."));
    EXPECT_THAT(page, HasSubstr("but not the loss of site north"));
    EXPECT_THAT(page, Not(HasSubstr("DNS follows.")));
  }
}

TEST(ServiceMap, ShowsTheLastChangeOfAHealthyService) {
  World world;
  EXPECT_THAT(world.Page("healthy"), Not(HasSubstr("Last change")));
  world.postgres.reports.front().now.rows = {{"Last change", "Failover from orders-2 to orders-1 5 min ago."}};
  EXPECT_THAT(world.Page("changed"), HasSubstr("postgres orders</th><td>Failover from orders-2 to orders-1"));
}

TEST(ServiceMap, SaysWhichMachinesMayBeSwitchedOff) {
  World world;
  const std::string page = world.Page("healthy");
  EXPECT_THAT(page, HasSubstr("May be switched off now: db3"));
  EXPECT_THAT(BoxOf(page, "db1"), HasSubstr("do not switch off before a switchover of postgres orders<"));
  world.redis_error = "refused";
  EXPECT_THAT(world.Page("silent"), HasSubstr("No machine may be switched off now."));
}

TEST(ServiceMap, HasOneNameForThePublicName) {
  World world;
  world.redis.reports = {PublicName()};
  EXPECT_THAT(BoxOf(world.Page("unnamed"), "db1"), HasSubstr("the public name"));  // As in the last release.
  world.redis.reports.front().name = "www.site.test";
  for (const char* error : {"", "refused"}) {
    world.redis_error = error;
    EXPECT_THAT(BoxOf(world.Page("named"), "db1"), HasSubstr("www.site.test"));
    EXPECT_THAT(world.Page("named"), Not(HasSubstr("the public name")));
  }
}

}  // namespace service_map_test
