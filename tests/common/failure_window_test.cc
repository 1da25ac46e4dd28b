#include "common/verdict/failure_window.h"

#include <gtest/gtest.h>

#include <random>
#include <vector>

#include "tests/common/seconds.h"

namespace failure_window_test {

Attempt Request(double at, bool served) { return {served ? Result::kOk : Result::kFail, At(at), At(at + 0.1)}; }

// The target is polled faster while it fails.
TEST(FailureWindow, IsALowerBoundOfTheTrueShare) {
  std::mt19937 random(1);
  for (double share : {0.0, 0.1, 0.33, 0.5}) {
    int above = 0;
    double sum = 0;
    for (int run = 0; run < 200; ++run) {
      FailureWindow ratio;
      double at = 0;
      while (at < 300) {
        const bool served = !std::bernoulli_distribution(share)(random);
        ratio.Add(Request(at, served));
        at += served ? 5 : 2;
      }
      above += ratio.LowerBound(At(at)) > share;
      sum += ratio.LowerBound(At(at));
    }
    EXPECT_LE(above, 5) << share;
    EXPECT_GE(sum / 200, share / 3) << share;
  }
}

TEST(FailureWindow, IgnoresOutagesAndOldFailures) {
  FailureWindow ratio;
  for (double at = 0; at < 300; at += 2) ratio.Add(Request(at, at < 100 || at > 160));
  EXPECT_EQ(ratio.LowerBound(At(300)), 0);
  for (double at = 300; at < 400; at += 2) ratio.Add(Request(at, static_cast<int>(at) % 6 != 0));
  EXPECT_GT(ratio.LowerBound(At(400)), 0.05);
  EXPECT_EQ(ratio.LowerBound(At(800)), 0);
}

TEST(FailureWindow, ALongOutageDoesNotRaiseTheShareOfAFewFailures) {
  FailureWindow ratio;
  for (int at = 0; at < 900; at += 5) {
    const bool is_single_failure = at >= 300 && at < 380 && at % 20 == 0;
    const bool is_long_outage = at >= 400 && at < 580;
    ratio.Add(Request(at, !is_single_failure && !is_long_outage));
    EXPECT_LT(ratio.LowerBound(At(at + 1)), 0.05) << at;
  }
}

TEST(FailureWindow, ALongOutageDoesNotHideOneBrokenServerOfFour) {
  FailureWindow ratio;
  for (int at = 0; at < 900; at += 5) {
    const bool is_long_outage = at >= 400 && at < 520;
    ratio.Add(Request(at, at % 20 != 0 && !is_long_outage));
    if (at < 300) continue;
    EXPECT_GT(ratio.LowerBound(At(at + 1)), 0.05) << at;
  }
}

TEST(FailureWindow, TracksEpisodesForEachSource) {
  FailureWindow half, dead;
  for (int i = 0; i < 60; ++i) {
    for (FailureWindow* ratio : {&half, &dead}) ratio->Add(Request(5 * i, true), "a");
    half.Add(Request(5 * i + 1, i % 2 == 0), "b");
    dead.Add(Request(5 * i + 1, i < 20), "b");
  }
  EXPECT_GT(half.LowerBound(At(300)), 0.15);
  EXPECT_EQ(dead.LowerBound(At(300)), 0);
}

TEST(FailureWindow, CoversEnoughAttemptsOfARareCheck) {
  FailureWindow ratio;
  ratio.Configure(std::chrono::minutes(1));
  for (int minute = 0; minute < 30; ++minute) ratio.Add(Request(60 * minute, minute % 3 != 0));
  EXPECT_GT(ratio.LowerBound(At(1800)), 0.15);
}

// Makes an attempt every second for ten minutes.
template <class Works>
std::vector<Outage> OutagesOf(Works works, double* last_closed = nullptr) {
  FailureWindow window;
  OutageWatch watch(2, 3);
  std::vector<Outage> outages;
  for (int second = 0; second < 600; ++second) {
    const auto closed = watch.Step(window.Merge(Request(second, works(second)))).closed;
    if (closed) outages.push_back(*closed);
    if (closed && last_closed != nullptr) *last_closed = second;
  }
  return outages;
}

TEST(FailureWindow, FrequentFailuresAreOneOutageThatEndsWithTheLastOfThem) {
  const auto outages = OutagesOf([](int second) { return second < 100 || second > 400 || second % 2 == 1; });
  ASSERT_EQ(outages.size(), 1u);
  EXPECT_EQ(outages[0].first_fail, At(104.1));
  EXPECT_EQ(outages[0].first_ok, At(401.1));
}

TEST(FailureWindow, RandomFailuresAreFewOutages) {
  std::mt19937 random(1);
  for (double share : {0.5, 0.7, 0.93}) {
    const auto outages =
        OutagesOf([&](int second) { return second > 500 || !std::bernoulli_distribution(share)(random); });
    ASSERT_FALSE(outages.empty());
    EXPECT_LE(outages.size(), 3u) << share;
    EXPECT_GT(outages.back().LowSeconds(), 450) << share;
  }
}

TEST(FailureWindow, RareFailuresAreNoOutage) {
  EXPECT_TRUE(OutagesOf([](int second) { return second % 10 != 0; }).empty());
}

TEST(FailureWindow, DoesNotDelayTheEndOfAPlainOutage) {
  double closed = 0;
  EXPECT_EQ(OutagesOf([](int second) { return second < 100 || second >= 150; }, &closed).size(), 1u);
  EXPECT_EQ(closed, 152);
}

}  // namespace failure_window_test
