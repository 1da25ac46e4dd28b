#include "common/verdict/downtime.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <cmath>
#include <random>
#include <vector>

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

struct Span {
  double begin, seconds;
};

std::function<double(double)> DownDuring(const std::vector<Span>& outages) {
  return [=](double at) {
    return std::ranges::any_of(outages, [&](Span each) { return at >= each.begin && at < each.begin + each.seconds; });
  };
}

// Returns the highest frequency at any poll. The exporter restarts with its state at `restart_at`.
Frequency HighestFrequency(const std::vector<Span>& outages, double interval, std::optional<double> restart_at = {}) {
  const auto is_down = DownDuring(outages);
  Poller poller(interval);
  Frequency highest = Frequency::kRare;
  while (poller.at < outages.back().begin + outages.back().seconds + 1200) {
    highest = std::max(highest, poller.Until(poller.at + interval / 2, is_down).frequency);
    if (!restart_at || poller.at < *restart_at) continue;
    const auto saved = Json::Parse(poller.window.Save(At(poller.at), 100).text());
    poller.window = Poller(interval).window;
    poller.window.Restore(saved.value().view(), At(poller.at));
    restart_at.reset();
  }
  return highest;
}

// A restart, a switchover, a deployment, a router's restart and a reboot precede the loss of the Internet connection.
TEST(Downtime, ALongOutageAfterABusyHalfHourIsNoSeries) {
  const std::vector<Span> of_users = {{1, 34}, {409, 8}, {528, 42}, {991, 48}, {1255, 82}, {1708, 356}};
  // The other site also sees a break of the tunnel, but does not wait for DNS.
  const std::vector<Span> of_other_site = {{1, 34}, {409, 8}, {658, 100}, {991, 50}, {1255, 84}, {1708, 241}};
  for (const auto& outages : {of_users, of_other_site}) {
    for (const double interval : {1, 2, 5}) {
      EXPECT_EQ(HighestFrequency(outages, interval), Frequency::kRare) << interval;
      for (const double restart_at : {1500, 1750, 1900, 2100})
        EXPECT_EQ(HighestFrequency(outages, interval, restart_at), Frequency::kRare) << interval << " " << restart_at;
    }
  }
}

// The long outage comes first, last or between the others, and the edge of the window passes through it.
TEST(Downtime, OneLongOutageRaisesNothingThatTheOthersDoNot) {
  int quiet_series = 0;
  for (unsigned seed = 0; seed < 300; ++seed) {
    std::mt19937 random(seed);
    const auto between = [&](double low, double high) { return std::uniform_real_distribution(low, high)(random); };
    const unsigned short_count = 3 + seed % 3;
    const auto place_of_long = random() % (short_count + 1);
    std::vector<Span> all, short_ones;
    double at = 0;
    for (unsigned i = 0; i <= short_count; ++i) {
      all.push_back({at + between(20, 300), i == place_of_long ? between(140, 1200) : between(10, 60)});
      if (i != place_of_long) short_ones.push_back(all.back());
      at = all.back().begin + all.back().seconds;
    }
    const Frequency of_short_ones = HighestFrequency(short_ones, 5);
    quiet_series += of_short_ones == Frequency::kRare;
    EXPECT_LE(HighestFrequency(all, 5), of_short_ones) << seed;
    EXPECT_LE(HighestFrequency(all, 5, between(0, at)), of_short_ones) << seed;
  }
  EXPECT_GT(quiet_series, 200);
}

TEST(Downtime, ALongOutageAfterSingleFailedPollsLeavesNoTicket) {
  const auto is_down = DownDuring({{60, 15}, {150, 15}, {240, 15}, {330, 15}, {420, 15}, {510, 600}});
  Poller poller(15);
  EXPECT_EQ(poller.Until(620, is_down).frequency, Frequency::kRare);
  poller.changes = 0;
  poller.Until(2400, is_down);
  EXPECT_EQ(poller.changes, 0);
}

TEST(Downtime, ASeriesPagesWhenItsFourthOutageEnds) {
  for (auto [down, period] : {std::pair(45, 120), {70, 90}, {100, 240}, {110, 420}, {300, 400}}) {
    Poller poller(1);
    EXPECT_EQ(poller.Until(3 * period + down + 1, DownFor(down, period)).frequency, Frequency::kOften) << down;
  }
}

TEST(Downtime, ALongOutageDoesNotHideASeries) {
  Poller poller(1);
  poller.Until(900, [](double) { return 1; });
  poller.Until(1000, Never);
  EXPECT_EQ(poller.Until(1080 + 3 * 120 + 46, DownFor(45, 120)).frequency, Frequency::kOften);
}

TEST(Downtime, ALongerOutageWithinASeriesDoesNotEndIt) {
  Poller poller(1);
  ASSERT_EQ(poller.Until(1200, DownFor(45, 120)).frequency, Frequency::kOften);
  poller.changes = 0;
  poller.Until(1440, [](double) { return 1; });
  poller.Until(3000, DownFor(45, 120));
  EXPECT_EQ(poller.changes, 0);
}

TEST(Downtime, ALongOutageDoesNotKeepAPastSeriesPaging) {
  Poller poller(1);
  ASSERT_EQ(poller.Until(1200, DownFor(45, 120)).frequency, Frequency::kOften);
  EXPECT_LT(poller.Until(1800, [](double) { return 1; }).frequency, Frequency::kOften);
  EXPECT_LT(poller.Until(1810, Never).frequency, Frequency::kOften);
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
