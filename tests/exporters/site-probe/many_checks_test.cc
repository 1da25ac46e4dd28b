// Tests configurations with hundreds of checks.
#include <gtest/gtest.h>

#include "exporters/site-probe/eyes/check_eyes.h"
#include "tests/exporters/site-probe/replay.h"

namespace many_checks_test {

using namespace std::chrono_literals;

// The first polls of `count` checks that start together, in seconds after the start and in order.
std::vector<double> FirstPollsOf(int count, Duration interval, Instant start, FirstPolls& first_polls) {
  std::vector<double> seconds;
  for (int i = 0; i < count; ++i) {
    const Instant regular = PollSchedule("none c" + std::to_string(i)).After(start, interval);
    seconds.push_back(Seconds(first_polls.Reserve(start, regular) - start));
  }
  std::ranges::sort(seconds);
  return seconds;
}

// The longest wait at a server that handles one request after the other.
double LongestWaitSeconds(const std::vector<double>& arrivals, double requests_per_second) {
  double free_at = 0;
  double longest = 0;
  for (double arrival : arrivals) {
    free_at = std::max(free_at, arrival) + 1 / requests_per_second;
    longest = std::max(longest, free_at - arrival);
  }
  return longest;
}

TEST(FirstPolls, DoNotOverloadAServerWithThreeTimesTheNeededCapacity) {
  for (const auto& [count, interval] : {std::pair(500, 30s), std::pair(2000, 60s), std::pair(100, 30s)}) {
    FirstPolls first_polls;
    for (const Instant start_or_reload : {At(0), At(1000.7)}) {
      const std::vector<double> polls = FirstPollsOf(count, interval, start_or_reload, first_polls);
      EXPECT_LT(LongestWaitSeconds(polls, 3 * count / Seconds(interval)), 2) << count;
      EXPECT_LE(polls.back(), Seconds(interval));
    }
  }
}

TEST(FirstPolls, OfAShortListDoNotWaitForALongInterval) {
  FirstPolls first_polls;
  EXPECT_LE(FirstPollsOf(10, 1h, At(0), first_polls).back(), 5);
  EXPECT_EQ(FirstPollsOf(1, 1h, At(60), first_polls).back(), 0);
}

TEST(ManyChecks, ALimitDropsTheChecksAndKeepsTheSites) {
  std::string checks = "checks:\n";
  for (int i = 0; i < 100; ++i) checks += "  - {name: c" + std::to_string(i) + ", ping: 10.0.0.1}\n";
  Sites sites(TwoSites(checks));
  Step(sites, Check(0, "home", "public"));
  for (int i = 0; i < 100; ++i) Step(sites, Check(0, kNoSite, "c" + std::to_string(i)));
  Samples samples({}, 300);
  ExportMetrics(sites.Snapshot(NowAt(1)), samples);
  EXPECT_GT(samples.dropped(), 0);
  const std::string page = RenderPage({&samples}, Format::kText);
  for (const char* kept : {"\nha_service_up{", "\nsite_mode{", "\nsite_check_up{target_site=\"home\""})
    EXPECT_NE(page.find(kept), page.npos) << kept;
}

}  // namespace many_checks_test
