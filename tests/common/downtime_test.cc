#include "common/verdict/downtime.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <cmath>
#include <random>

#include "common/verdict/service.h"
#include "tests/common/seconds.h"
#include "tests/support/downtime.h"

namespace downtime_test {

using testing::HasSubstr;
using testing::Not;

const Cause kLasting{"fails_often", "it fails repeatedly", "", "FailsOften", FaultLevel::kDefect};
const Cause kOften{"often_down", "it is down again and again", "", "OftenDown", FaultLevel::kOutage};

Now NowAt(double seconds) { return {At(seconds), 1700000000 + seconds}; }

// Polls an operation at a fixed interval, and counts how often its frequency changes.
struct Poller {
  explicit Poller(double interval) : interval_seconds(interval) {
    window.Configure(FromSeconds(interval), FromSeconds(3 * interval));
  }

  Downtime Until(double end_seconds, const std::function<double(double)>& failed_ratio) {
    for (; at < end_seconds; at += interval_seconds) {
      window.Add(At(at), At(at + 0.01), failed_ratio(at));
      const Frequency now = window.At(At(at + 0.01)).frequency;
      changes += std::exchange(frequency, now) != now;
    }
    return window.At(At(at));
  }

  double interval_seconds;
  double at = 0;
  DowntimeWindow window;
  Frequency frequency = Frequency::kRare;
  int changes = 0;
};

std::function<double(double)> DownFor(double seconds, double period_seconds) {
  return [=](double at) { return std::fmod(at, period_seconds) < seconds; };
}

double Never(double) { return 0; }

TEST(Downtime, JudgesEachSeededPatternAtEveryMoment) {
  for (unsigned seed = 0; seed < 300; ++seed) {
    const OutagePattern pattern = PatternOf(seed);
    Poller poller(seed % 2 == 0 ? 1 : 5);
    while (poller.at < pattern.end_seconds) {
      const Downtime downtime = poller.Until(poller.at + 5, pattern.is_down);
      ASSERT_EQ(Misjudged(pattern, downtime, poller.at), "") << seed;
    }
  }
}

TEST(Downtime, FromAboutAQuarterItIsOftenDownHoweverLongTheOutagesAre) {
  for (auto [down, period] : {std::pair(45, 120), {70, 90}, {20, 60}, {30, 120}, {2, 6}, {100, 240}, {110, 420}}) {
    Poller poller(1);
    EXPECT_EQ(poller.Until(std::max(600, 4 * period), DownFor(down, period)).frequency, Frequency::kOften) << down;
    poller.changes = 0;
    poller.Until(7200, DownFor(down, period));
    EXPECT_EQ(poller.changes, 0) << down;
  }
}

TEST(Downtime, ASmallerShareLastsWithoutFlapping) {
  for (auto [down, period] : {std::pair(10, 90), {40, 200}, {1, 15}, {100, 590}, {60, 660}, {80, 780}, {110, 900}}) {
    Poller poller(1);
    EXPECT_EQ(poller.Until(4 * 3600, DownFor(down, period)).frequency, Frequency::kLasting) << down;
    EXPECT_EQ(poller.changes, 1) << down;
  }
}

TEST(Downtime, RandomLossIsJudgedByItsShare) {
  for (unsigned seed = 0; seed < 10; ++seed) {
    for (auto [loss, expected] :
         {std::pair(0.01, Frequency::kRare), {0.1, Frequency::kLasting}, {0.5, Frequency::kOften}}) {
      std::mt19937 random(seed);
      const auto of_three_pings = [&, loss = loss](double) {
        return std::binomial_distribution(3, loss)(random) / 3.0;
      };
      Poller poller(15);
      poller.Until(1800, of_three_pings);
      poller.changes = 0;
      const Downtime downtime = poller.Until(4 * 3600, of_three_pings);
      EXPECT_EQ(downtime.frequency, expected) << seed << " " << loss;
      EXPECT_EQ(poller.changes, 0) << seed << " " << loss;
      EXPECT_NEAR(downtime.ratio.value_or(-1), loss, 0.15);
    }
  }
}

TEST(Downtime, OneBrokenServerOfSevenIsNotOftenDownByChance) {
  for (unsigned seed = 0; seed < 10; ++seed) {
    std::mt19937 random(seed);
    Poller poller(15);
    poller.Until(4 * 3600, [&](double) { return std::bernoulli_distribution(1.0 / 7)(random); });
    EXPECT_EQ(poller.frequency, Frequency::kLasting) << seed;
    EXPECT_EQ(poller.changes, 1) << seed;
  }
}

TEST(Downtime, ALongOutageBesideShortOnesIsNoSeries) {
  Poller poller(1);
  poller.Until(600, DownFor(3, 100));
  poller.Until(1000, [](double) { return 1; });
  EXPECT_NEAR(poller.Until(1010, Never).ratio.value_or(0), 0.68, 0.01);
  poller.Until(2000, Never);
  EXPECT_EQ(poller.changes, 0);
}

TEST(Downtime, FasterPollsDuringAFailureDoNotRaiseTheShare) {
  Poller poller(2);
  while (poller.at < 900) {
    poller.interval_seconds = DownFor(10, 100)(poller.at) == 1 ? 0.25 : 2;
    poller.Until(poller.at + 0.1, DownFor(10, 100));
  }
  EXPECT_NEAR(poller.window.At(At(900)).ratio.value_or(0), 0.1, 0.015);
}

TEST(Downtime, ARepairEndsTheFaultBeforeTheShareHasFallen) {
  Poller poller(1);
  ASSERT_EQ(poller.Until(600, DownFor(40, 60)).frequency, Frequency::kOften);
  const Downtime downtime = poller.Until(670, Never);
  EXPECT_EQ(downtime.frequency, Frequency::kRare);
  EXPECT_GT(downtime.ratio, 0.5);
}

TEST(Downtime, TimeWithoutAResultIsNoDowntimeAndSplitsNoOutage) {
  Poller poller(1);
  for (int i = 0; i < 5; ++i) {
    poller.Until(poller.at + 41, [](double) { return 1; });
    poller.at += 60;
  }
  const Downtime downtime = poller.window.At(At(poller.at));
  EXPECT_NEAR(downtime.ratio.value_or(0), 200.0 / 600, 0.01);
  EXPECT_EQ(downtime.outages, 1);
  EXPECT_EQ(poller.window.At(At(poller.at + 600)).ratio, std::nullopt);
}

Service ServiceThatIsDown(double seconds, double period_seconds, double until_seconds) {
  Service service({.service = "redis",
                   .scope = "a",
                   .look_interval_seconds = 1,
                   .patience_seconds = 3,
                   .downtime_causes = {&kLasting, &kOften}});
  for (double at = 0; at < until_seconds; ++at) {
    const Result result = DownFor(seconds, period_seconds)(at) == 1 ? Result::kFail : Result::kOk;
    service.Attempted({result, At(at), At(at + 0.01)}, NowAt(at + 0.01));
  }
  return service;
}

std::string PageOf(const Service& service, double at) {
  Samples samples;
  service.Show(NowAt(at), {}, samples);
  return RenderPage({&samples}, Format::kText);
}

TEST(Downtime, AServiceReportsItsCauseWithTheTrueShare) {
  const Service service = ServiceThatIsDown(48, 120, 1190);
  EXPECT_EQ(service.RepeatedOutages(NowAt(1190)).value_or(Found{&kLasting}).WithDetail(),
            "it is down again and again (40 % of the last 10 min, in 5 outages)");
  EXPECT_THAT(PageOf(service, 1190), HasSubstr(R"(cause_level="outage",cause_alert="OftenDown")"));
  EXPECT_THAT(PageOf(service, 1190), HasSubstr(R"(ha_recent_outages{service="redis",scope="a"} 5)"));
  EXPECT_THAT(PageOf(ServiceThatIsDown(0, 120, 10), 10),
              HasSubstr(R"(ha_downtime_ratio{service="redis",scope="a"} 0)"));
  EXPECT_THAT(PageOf(ServiceThatIsDown(300, 600, 400), 400), Not(HasSubstr("ha_cause_info")));
}

TEST(Downtime, AServiceWhoseOutageIsATicketNeverPages) {
  const Downtime downtime = ServiceThatIsDown(48, 120, 1190).RecentDowntime(NowAt(1190));
  EXPECT_EQ(FaultOf(downtime, {.lasting = &kLasting}).value_or(Found{&kOften}).cause, &kLasting);
}

TEST(Downtime, SurvivesARestartOfTheExporter) {
  const Service service = ServiceThatIsDown(48, 120, 1100);
  const auto saved = Json::Parse(service.Save(NowAt(1100)).text());
  ASSERT_TRUE(saved.ok());
  Service restarted(service.options());
  restarted.Restore(saved->view(), 10, NowAt(1110));
  restarted.Attempted({Result::kFail, At(1110), At(1110.01)}, NowAt(1110.01));
  const Downtime downtime = restarted.RecentDowntime(NowAt(1111));
  EXPECT_EQ(downtime.frequency, Frequency::kOften);
  EXPECT_EQ(downtime.outages, service.RecentDowntime(NowAt(1111)).outages);
  EXPECT_NEAR(downtime.ratio.value_or(0), 0.39, 0.02);
}

TEST(Downtime, IgnoresDamagedState) {
  for (const char* text :
       {"null", R"({"is_often":true,"episodes":[]})", R"({"is_often":true,"episodes":[1,{"begin_ago":-1}]})",
        R"({"episodes":[{"begin_ago":1,"end_ago":2,"failed_seconds":1,"outages":1}]})",
        R"({"episodes":[{"begin_ago":1e300,"end_ago":2,"failed_seconds":1,"outages":1}]})"}) {
    const auto saved = Json::Parse(text);
    ASSERT_TRUE(saved.ok());
    DowntimeWindow window;
    window.Restore(saved->view(), At(10));
    EXPECT_EQ(window.Save(At(10), 10).text(), "null") << text;
  }
}

}  // namespace downtime_test
