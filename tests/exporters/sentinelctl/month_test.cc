#include "exporters/sentinelctl/reports/month.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <random>

namespace sentinelctl::month_test {

using testing::HasSubstr;

constexpr double kFirst = 1'764'547'200;  // 2025-12-01
constexpr double kDay = 86'400;

Outage Down(double start, double seconds, const std::string& kind = "", double error = 0.1) {
  Outage outage{"postgres", "orders", {}, start, start + seconds, seconds - error, seconds, seconds + error};
  if (!kind.empty()) outage.change = {kind, "pg1", "pg2"};
  return outage;
}

Month December(std::vector<Outage> outages, double monitored = 31 * kDay) {
  const double end = kFirst + 31 * kDay;
  Month month{{kFirst, end, end}, {{"postgres", "orders", monitored}}, std::move(outages)};
  month.services[0].down_seconds = SecondsOf(month.outages, month.services[0], kFirst, end);
  return month;
}

TEST(Month, ComparesAvailabilityWithTheTarget) {
  Month month = December({Down(kFirst + 100, 60, "failover"), Down(kFirst + 5 * kDay, 5, "switchover")}, 30 * kDay);
  month.services[0].down_seconds = 60;
  month.services[0].planned_seconds = 5;
  month.drills = {{"restore", kFirst + kDay, true, 42, 3600}};
  const std::string text = ReportOf({month}, 0.999).markdown();
  EXPECT_THAT(text, HasSubstr("# Availability from 1 December to 31 December 2025\n"));
  EXPECT_THAT(text, HasSubstr("| in switchovers | not monitored |\n"));
  EXPECT_THAT(text, HasSubstr("| PostgreSQL orders | 99.998 % | 60.0 s | 43 min | 5.00 s | 1 d |\n"));
  EXPECT_THAT(text, HasSubstr("| 1 December 00:01:40 | PostgreSQL orders | 60.0 s (59.9 s to 60.1 s) | failover from "
                              "pg1 to pg2 | unknown | |\n"));
  EXPECT_THAT(text, HasSubstr("| restore | passed | 42.0 s | 1 h |"));
  month.services[0].scope = "a|b";
  EXPECT_THAT(ReportOf({month}, 0.999).markdown(), HasSubstr("| PostgreSQL a\\|b | "));
  month.services[0].scope = "orders";
  month.outages.push_back(Down(kFirst + 6 * kDay, 3000));
  month.services[0].down_seconds += 3000;
  EXPECT_THAT(ReportOf({month}, 0.999).markdown(), HasSubstr("**exceeded by 6 min 21 s**"));
  const std::string csv = ToCsv({month}, 0.999);
  EXPECT_THAT(csv,
              HasSubstr("\noutage,\"postgres orders\",2025-12-01T00:01:40Z,60.000,59.900,60.100,failover,over,,\n"));
  EXPECT_THAT(csv, HasSubstr("\ndown,\"postgres orders\",2025-12-01T00:00:00Z,3060.000,,,,,,\n"));
  EXPECT_THAT(csv, HasSubstr("\ndrill,\"restore\",2025-12-02T00:00:00Z,42.000,,,,passed,3600.000,\n"));
}

// An outage at the turn of the month is split, and an ongoing one counts until now.
TEST(Month, CountsOnlyTheDowntimeWithinThePeriod) {
  Outage open = Down(kFirst + 30 * kDay, kDay);
  open.ongoing = true;
  open.low_seconds = kDay;
  open.mid_seconds = open.high_seconds = std::nullopt;
  const Month month = December({Down(kFirst - 50, 60), open});
  EXPECT_NEAR(month.services[0].down_seconds, 10 + kDay, 1e-6);
  EXPECT_THAT(ReportOf({month}, 0.999).markdown(), HasSubstr("**1 d so far**"));
}

TEST(Month, ListsOnlyTheLastOutagesOfChecksAndCountsAll) {
  Month month = December({Down(kFirst, 60)});
  month.services.push_back({kServiceOfChecks, "none/web", 31 * kDay, 3600});
  for (int i = 0; i < 600; ++i) {
    Outage& outage = month.outages.emplace_back(Down(kFirst + 3600 * i, 6));
    outage.service = kServiceOfChecks;
    outage.scope = "none/web";
    outage.causes = {"cause " + std::to_string(i)};
  }
  const std::string text = ReportOf({month}, 0.999).markdown();
  EXPECT_THAT(text, HasSubstr("| Check web | **99.866 %** | 1 h |"));
  EXPECT_THAT(text, HasSubstr("| 1 December 00:00:00 | PostgreSQL orders |"));
  EXPECT_THAT(text, HasSubstr("| cause 100 |"));
  EXPECT_THAT(text, testing::Not(HasSubstr("| cause 99 |")));
  EXPECT_THAT(ToCsv({month}, 0.999), HasSubstr(",over,,\"cause 99\"\n"));
}

TEST(Month, SaysHowMuchTheListLeavesOut) {
  Month month = December({Down(kFirst + 20 * kDay, 60)});
  EXPECT_THAT(ToCsv({month}, 0.999), testing::Not(HasSubstr("not_listed")));
  month.listed_from = kFirst + 16 * kDay;
  month.services[0].down_seconds = 160;
  month.services[0].planned_seconds = 3;
  const std::string text = ReportOf({month}, 0.999).markdown();
  EXPECT_THAT(text, HasSubstr("| 2 min 40 s | 41 min | 3.00 s |"));
  EXPECT_THAT(text, HasSubstr("Outages before 17 December 00:00 UTC are not listed"));
  EXPECT_THAT(text, HasSubstr("PostgreSQL orders: the totals include "));
  EXPECT_THAT(ToCsv({month}, 0.999), HasSubstr("\nnot_listed,\"postgres orders\",2025-12-01T00:00:00Z,103.000,"));
}

TEST(Month, TotalBelowTheListIsUnknownOrALowerBound) {
  for (const double seconds : {0.5, 27.0}) {
    Month month = December({Down(kFirst, seconds)});
    month.services[0].down_seconds = 0;
    EXPECT_THAT(ReportOf({month}, 0.999).markdown(), HasSubstr("| PostgreSQL orders | unknown | unknown | unknown |"));
    EXPECT_THAT(ToCsv({month}, 0.999), HasSubstr(",not known,"));
  }
  Month month = December({Down(kFirst, 90)});
  month.services[0].down_seconds = 60;
  EXPECT_THAT(ReportOf({month}, 0.999).markdown(),
              HasSubstr("| at most 99.998 % | at least 60.0 s | at most 43 min |"));
  EXPECT_THAT(ToCsv({month}, 0.999), HasSubstr(",60.000,,,,at least,,\n"));
}

TEST(Month, OutageWhoseEndWasNotSeenIsNotOver) {
  Month month = December({Down(kFirst, 60)});
  month.outages[0].is_end_unknown = true;
  EXPECT_THAT(ToCsv({month}, 0.999), HasSubstr(",60.100,,not known,,\n"));
  EXPECT_THAT(ReportOf({month}, 0.999).markdown(), HasSubstr("| at least 60.0 s |"));
}

TEST(Month, RowOfAnApplicationSaysWhatItCounts) {
  Month month = December({Down(kFirst, 3000)});
  month.services.push_back({"postgres_clients", "orders", 31 * kDay});
  EXPECT_THAT(ReportOf({month}, 0.999).markdown(),
              HasSubstr("| Application of PostgreSQL orders, only while the database was up | 100.000 % |"));
}

TEST(Month, ClaimsNothingForAnApplicationThatIsNotChecked) {
  Month month = December({});
  month.services = {{"postgres_clients", "orders", 31 * kDay, 0, 0, true}};
  EXPECT_THAT(ReportOf({month}, 0.999).markdown(), testing::Not(HasSubstr("Application")));
  EXPECT_THAT(ToCsv({month}, 0.999), HasSubstr(",not known,"));
  month.services[0].down_seconds = 3600;
  EXPECT_THAT(ReportOf({month}, 0.999).markdown(), HasSubstr("was up | **99.866 %** | 1 h |"));
}

TEST(Month, ServiceThatWasNeverWatchedHasNoFigures) {
  EXPECT_THAT(ReportOf({December({}, 0)}, 0.999).markdown(),
              HasSubstr("| PostgreSQL orders | unknown | unknown | unknown | unknown | 31 d |"));
  EXPECT_THAT(ToCsv({December({}, 0)}, 0.999), testing::ContainsRegex(",0.000,,,,at least,.*,2678.400,,,,at most,"));
}

TEST(Month, DrillWithoutAResultHasNeitherPassedNorFailed) {
  Month month = December({});
  month.drills = {{"restore", kFirst}};
  EXPECT_THAT(ReportOf({month}, 0.999).markdown(), HasSubstr("| restore | unknown |"));
  EXPECT_THAT(ToCsv({month}, 0.999), testing::EndsWith(",not known,,\n"));
}

TEST(Month, DowntimeIsNeverRoundedToAHundredPercent) {
  EXPECT_THAT(ReportOf({December({})}, 0.999).markdown(), HasSubstr("| 100.000 % | none | 44 min | none |"));
  EXPECT_THAT(ReportOf({December({Down(kFirst, 5)})}, 0.999).markdown(), HasSubstr("| 99.999 % | 5.00 s |"));
  EXPECT_THAT(ToCsv({December({Down(kFirst, 5)})}, 0.999), HasSubstr(",0.99999,"));
}

// The second exporter misses some outages, and has wider bounds for the others.
TEST(Month, CountsAnOutageOnceAcrossExporters) {
  std::mt19937 random(3);
  auto uniform = [&](double a, double b) { return std::uniform_real_distribution(a, b)(random); };
  for (int run = 0; run < 100; ++run) {
    double truth = 0;
    std::vector<Outage> reported;
    for (double at = kFirst + 1000; at < kFirst + 30 * kDay; at += uniform(2000, 5 * kDay)) {
      const double seconds = uniform(1, 600);
      truth += seconds;
      reported.push_back(Down(at, seconds));
      if (uniform(0, 1) >= 0.7) continue;
      reported.push_back(Down(at + uniform(-20, 20), seconds + uniform(0, 40), "", 30));
      reported.back().target = {{"instance", "b:1"}};
    }
    std::shuffle(reported.begin(), reported.end(), random);
    const Month month = December(MergeOutages(reported));
    EXPECT_NEAR(month.services[0].down_seconds, truth, 1e-6);
  }
}

}  // namespace sentinelctl::month_test
