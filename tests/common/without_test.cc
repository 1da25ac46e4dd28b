#include "common/forecast/without.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <random>

#include "common/forecast/next_failure.h"
#include "common/pages/report_page.h"
#include "common/pages/report_parts.h"
#include "tests/common/scraping.h"
#include "tests/common/seconds.h"

namespace without_test {

using testing::ElementsAre;
using testing::Pair;

ServiceOptions Options() {
  ServiceOptions o;
  o.service = "postgres";
  o.scope = "main";
  o.rto_objective_seconds = 30;
  o.rpo_objective_seconds = 5;
  return o;
}

const std::vector<ServicePart> kParts = {{"pg1", "10.0.0.1", "home"},
                                         {"etcd 10.0.0.1:2379", "10.0.0.1", "home"},
                                         {"pg2", "10.0.0.2", "cloud"},
                                         {"x", "", ""}};

TEST(Without, ForecastsEachPartMachineAndSite) {
  std::vector<std::string> scenarios;
  const Service service(Options());
  const auto forecasts = ForecastEach(service, kParts, Instant(), [&](const FailedSet& gone, Checklist& list) {
    std::string all = gone.whole_machine ? "whole:" : "";
    for (auto& part : gone.parts) all += " " + part;
    scenarios.push_back(all);
    list.Met("leader", "pg3 is the leader.", kFromConfiguration);
    list.ExpectNoFailover("No impact.");
  });
  EXPECT_THAT(scenarios, ElementsAre(" pg1", " etcd 10.0.0.1:2379", " pg2", " x", "whole: etcd 10.0.0.1:2379 pg1",
                                     "whole: pg2", "whole: pg2", "whole: etcd 10.0.0.1:2379 pg1"));
  EXPECT_EQ(forecasts[2].machine, "10.0.0.2");
  EXPECT_EQ(forecasts[4].by, "machine");
  EXPECT_EQ(forecasts[4].gone, "10.0.0.1");
  EXPECT_EQ(forecasts[7].by, "site");
  EXPECT_EQ(forecasts[7].gone, "home");
  EXPECT_EQ(forecasts[7].within_objectives, true);
}

// Returns the forecast of an automatic failover after one that took `seconds`.
Forecast FailoverForecast(std::optional<double> seconds, std::optional<double> lost) {
  Service service(Options());
  FailoverFact fact{1e9, "pg1", "pg2", "failover", {}};
  fact.outage_seconds = seconds;
  service.Failover(fact);
  return ForecastEach(service, {{"pg1", "", ""}}, Instant(), [&](auto&, Checklist& list) {
    list.Met(kQuickReboot, "pg1 resumes as the leader.", kFromConfiguration);
    list.ExpectFailover("pg2 is promoted.", std::nullopt);
    list.ExpectLoss(lost);
  })[0];
}

TEST(Without, ComparesMeasurementsWithTheObjectives) {
  EXPECT_EQ(FailoverForecast(20, 1).within_objectives, true);
  EXPECT_EQ(FailoverForecast(20, 1).seconds, 20);
  EXPECT_EQ(FailoverForecast(40, 1).within_objectives, false);
  EXPECT_EQ(FailoverForecast(20, 6).within_objectives, false);
  EXPECT_EQ(FailoverForecast({}, 1).within_objectives, std::nullopt);
  EXPECT_EQ(FailoverForecast(20, {}).within_objectives, std::nullopt);
  EXPECT_EQ(FailoverForecast({}, 6).within_objectives, false);
}

TEST(Without, AFailoverThatWasObservedInPartShortensNoForecast) {
  for (const bool saw_end : {true, false}) {
    ServiceOptions options = Options();
    options.fall = options.rise = 1;
    Service service(options);
    const auto now = [](double seconds) { return Now{At(seconds), 1e9 + seconds}; };
    for (const Attempt& attempt :
         {Ok(0, 0), Fail(0, 0), Fail(80, 80), Ok(80, 80), Ok(200, 200), Fail(200, 200), Fail(205, 205)})
      service.Attempted(attempt, now(Since0(attempt.end)));
    if (saw_end) service.Attempted(Ok(205, 205), now(205));
    service.LoseSight(now(205));
    service.Failover({1e9 + 70, "pg1", "pg2", "failover", {}});
    service.Failover({1e9 + 203, "pg2", "pg1", "failover", {}});
    const auto forecasts = ForecastEach(service, {{"pg1", "", ""}}, Instant(), [](auto&, Checklist& list) {
      list.Met(kQuickReboot, "pg1 resumes as the leader.", kFromConfiguration);
      list.ExpectFailover("pg2 is promoted.", 20);
    });
    EXPECT_EQ(forecasts.at(0).seconds, saw_end ? 20 : 80);
  }
}

TEST(Without, ExportsTheImpact) {
  Samples out;
  ShowForecasts({FailoverForecast(20, 1)}, out);
  const std::string page = RenderPage({&out}, Format::kText),
                    labels = R"({service="postgres",scope="main",by="part",gone="pg1")";
  EXPECT_EQ(ValueOf(page, "ha_without" + labels + R"(,after="takes_over"})"), "1");
  EXPECT_EQ(ValueOf(page, "ha_without_seconds" + labels + "}"), "20");
  EXPECT_EQ(ValueOf(page, "ha_without_lost_seconds" + labels + "}"), "1");
}

TEST(Without, NormalisesTheNameOfAMachine) {
  EXPECT_EQ(MachineOf("127.0.0.1"), "localhost");
  EXPECT_EQ(MachineOf("::1"), "localhost");
  EXPECT_EQ(MachineOf("PG1.Example.org."), "pg1.example.org");
}

// Returns the card for the next failure. pg1 is the leader, and the forecasts for all parts determine the card.
SurvivalCard Next(After pg1, std::vector<Forecast> others = {}) {
  std::vector<Forecast> forecasts = {{"postgres", "main", "part", "pg1", pg1, "Then."}};
  forecasts.insert(forecasts.end(), others.begin(), others.end());
  return NextFailure(forecasts, "pg1", "the leader", [](auto&) { return "Lost."; });
}

TEST(Without, DecidesWhetherItWouldSurvive) {
  const ReportCard well =
      Next(After::kTakesOver, {{"postgres", "main", "site", "home", After::kDown, "Gone."},
                               {"postgres", "main", "machine", "localhost", After::kDown, "Gone."}});
  EXPECT_EQ(well.grade, Grade::kGood);
  EXPECT_THAT(well.rows, ElementsAre(Pair("If the leader fails", "Then. Lost.")));
  const ReportCard weak = Next(After::kTakesOver, {{"postgres", "main", "part", "etcd", After::kDown, "No majority."}});
  EXPECT_EQ(weak.grade, Grade::kWarn);
  EXPECT_EQ(weak.title, "It would not survive the failure of etcd");
  EXPECT_THAT(weak.rows,
              ElementsAre(Pair("If the leader fails", "Then. Lost."), Pair("If etcd fails", "No majority.")));
  const ReportCard machine =
      Next(After::kTakesOver, {{"postgres", "main", "machine", "10.0.0.1", After::kByHand, "Both."}});
  EXPECT_EQ(machine.title, "It would not survive the loss of one machine");
  EXPECT_THAT(machine.rows.back(), Pair("If machine 10.0.0.1 fails", "Both. Lost."));
  EXPECT_EQ(Next(After::kByHand).title, "It would not survive the next failure");
  EXPECT_EQ(Next(After::kUnknown).title, "It is unknown whether it would survive the next failure");
  EXPECT_EQ(Next(After::kUnknown).grade, Grade::kWarn);
  EXPECT_EQ(NextFailure({}, "pg1", "pg1", [](auto&) { return ""; }).grade, Grade::kWarn);
}

// The card must agree with the table of forecasts below it, whatever the service claims.
TEST(Without, TheCardNeverContradictsTheTable) {
  std::mt19937 chance(28);
  auto any = [&](std::size_t n) { return chance() % n; };
  constexpr After kAll[] = {After::kWorks,  After::kWorks,   After::kTakesOver,
                            After::kByHand, After::kUnknown, After::kDown};
  const std::string survives = "It would survive the next failure",
                    not_sure = "It is unknown whether it would survive the next failure";
  for (int i = 0; i < 5000; ++i) {
    std::vector<Forecast> others;
    for (auto [by, gone] : {std::pair("part", "etcd"),
                            {"machine", "localhost"},
                            {"machine", "10.0.0.1"},
                            {"site", "home"},
                            {"site", "cloud"}})
      if (any(2) == 0) others.push_back({"postgres", "main", by, gone, kAll[any(6)], "Then."});
    const After pg1 = kAll[any(6)];
    Report report;
    report.now.grade = Grade::kGood;
    report.next = i % 2 == 0 ? Next(pg1, others) : CardFor(any(2) == 0 ? Survival::kYes : Survival::kNo);
    report.forecasts = std::move(others);
    report.forecasts.push_back({"postgres", "main", "part", "pg1", pg1, "Then."});
    NameExceptions(report);
    const auto ends_it = [](auto& forecast) {
      return forecast.after == After::kByHand || forecast.after == After::kDown;
    };
    const bool ends = std::any_of(report.forecasts.begin(), report.forecasts.end(), ends_it);
    const bool harmless = std::all_of(report.forecasts.begin(), report.forecasts.end(),
                                      [](auto& forecast) { return forecast.after <= After::kTakesOver; });
    const std::string& title = report.next.title;
    EXPECT_EQ(title == survives, harmless && title.find("would survive") != title.npos && title != not_sure) << title;
    const bool denies = title.find("would not survive") != title.npos || title.find("but not the loss") != title.npos;
    EXPECT_TRUE(!denies || ends) << title;
  }
}

TEST(Without, NamesTheMachineThatHostsEverything) {
  Report report;
  report.now.grade = Grade::kGood;
  report.next = CardFor(Survival::kYes);
  report.forecasts = {{"dns", "all", "part", "pihole1", After::kWorks, "."},
                      {"dns", "all", "machine", "localhost", After::kDown, "."}};
  NameExceptions(report);
  EXPECT_EQ(report.next.title, "It would survive the next failure, but not the loss of its machine");
  EXPECT_EQ(report.next.survival, Survival::kWithExceptions);
  EXPECT_EQ(report.next.grade, Grade::kGood);
  EXPECT_EQ(report.next.rows, (CardRows{{"If its machine fails", "."}}));
}

TEST(Without, AKnownExceptionHidesNoUnknownOne) {
  Report report;
  report.now.grade = Grade::kGood;
  report.next = CardFor(Survival::kYes);
  report.forecasts = {{"postgres", "main", "part", "pg1", After::kTakesOver, "."},
                      {"postgres", "main", "machine", "db1", After::kUnknown, "The store may run there."},
                      {"postgres", "main", "site", "home", After::kDown, "Gone."}};
  NameExceptions(report);
  EXPECT_THAT(report.next.title, testing::AllOf(testing::HasSubstr("site home"), testing::HasSubstr("machine db1")));
  EXPECT_THAT(report.next.rows, testing::Contains(Pair("If machine db1 fails", "The store may run there.")));
}

// The servers pass all their checks while a lock blocks the clients. A report of site-probe also covers its checks.
TEST(Without, PromisesNoSurvivalUnlessTheServiceIsKnownToBeUp) {
  for (const auto& [service, grade, survival] : {std::tuple("postgres", Grade::kDown, Survival::kUnknown),
                                                 {"redis", Grade::kUnknown, Survival::kUnknown},
                                                 {"postgres", Grade::kWarn, Survival::kWithExceptions},
                                                 {"site", Grade::kDown, Survival::kWithExceptions}}) {
    Report report;
    report.now.grade = grade;
    report.next = CardFor(Survival::kYes);
    report.forecasts = {{service, "main", "part", "a", After::kTakesOver, "."},
                        {service, "main", "site", "home", After::kByHand, "."}};
    NameExceptions(report);
    EXPECT_EQ(report.next.survival, survival) << service << " " << GradeName(grade);
  }
}

TEST(Without, AnOutageLeavesNoFavourableForecastOnThePage) {
  for (const After etcd : {After::kWorks, After::kDown}) {
    Report report;
    report.now.grade = Grade::kDown;
    report.forecasts = {{"postgres", "main", "part", "pg1", After::kTakesOver, "pg2 is promoted.", 27},
                        {"postgres", "main", "part", "etcd", etcd, "Then."}};
    report.next = NextFailure(report.forecasts, "pg1", "the leader", [](auto&) { return "Lost."; });
    NameExceptions(report);
    EXPECT_EQ(report.forecasts.at(0).after, After::kUnknown);
    EXPECT_FALSE(WouldSurvive(report));
    const std::string page = ReportPage({report}, {}, false, {});
    EXPECT_THAT(page, testing::HasSubstr("<details id=\"forecasts")) << "an open section keeps the reader's place";
    EXPECT_THAT(page + ChecklistPage({report}, {}, {}), testing::Not(testing::ContainsRegex("is promoted|27 s")));
  }
}

// An operator would promote a replica that is up to date, but the master alone may return with an old file.
TEST(Without, ASiteLosesNoLessThanOneOfItsMachines) {
  for (const std::optional<double> of_machine : {std::optional(11.0), std::optional<double>()}) {
    const std::vector<ServicePart> parts = {{"a", "db1", "home"}, {"b", "db2", "home"}};
    const auto forecasts = ForecastEach(Service(Options()), parts, Instant(), [&](auto& gone, Checklist& list) {
      list.Failed("quorum", "An operator has to promote c.", kFromConfiguration, After::kByHand);
      list.ExpectLoss(gone.Has("a") && !gone.Has("b") ? of_machine : 0.5);
    });
    EXPECT_EQ(forecasts.at(3).lost_seconds, 0.5) << forecasts.at(3).gone;
    EXPECT_EQ(forecasts.at(4).lost_seconds, of_machine) << forecasts.at(4).gone;
  }
}

TEST(Without, ThePageShowsALossAsABound) {
  for (const auto& [service, lost_seconds, cell] : {std::tuple("redis", std::optional(0.2), ">up to 1 s<"),
                                                    {"postgres", 0, ">none<"},
                                                    {"postgres", std::nullopt, ">unknown<"},
                                                    {"backup", 0, "<td></td></tr>"}}) {
    Report report;
    report.forecasts = {{service, "main", "part", "a", After::kByHand, "Then.", {}, {}, lost_seconds}};
    EXPECT_THAT(ForecastsHtml(report, {}), testing::HasSubstr(cell));
  }
}

// Just after a failover, all forecasts are unknown for the same reason.
TEST(Without, FailuresWithOneReasonShareOneHeading) {
  EXPECT_EQ(JoinedHeadings({"If the master fails", "If a fails", "If b fails"}), "If the master, a or b fails");
  std::vector<Forecast> replicas;
  for (const char* name : {"a", "b", "c", "d", "e", "f"})
    replicas.push_back({"redis", "main", "part", name, After::kUnknown, "Then."});
  EXPECT_THAT(CardHtml(Next(After::kUnknown, replicas), "h2"),
              testing::HasSubstr("<dt>If the leader, a, b, c or one of 3 others fails</dt>"));
}

}  // namespace without_test
