#include "exporters/pihole/eyes/poll_times.h"

#include <gtest/gtest.h>

#include "tests/support/times.h"

namespace poll_times_test {

using namespace std::chrono_literals;

struct Counts {
  int polls = 0, spot_checks = 0;
};

// Every poll passes.
Counts RunUntil(PollTimes& times, double seconds) {
  Counts counts;
  for (Instant at = times.next(); at < At(seconds); at = times.next()) {
    if (times.IsSpotCheckDue(at)) {
      ++counts.spot_checks;
      times.PlanSpotCheck(at);
    } else {
      ++counts.polls;
      times.EndPoll(at, ProbeOutcome::kPassed);
    }
  }
  return counts;
}

TEST(PollTimes, AHealthyPiholeGetsOnePollForEachInterval) {
  PollTimes times(15s);
  times.EndPoll(At(0), ProbeOutcome::kPassed);
  const Counts counts = RunUntil(times, 3600);
  EXPECT_NEAR(counts.polls, 240, 3);
  EXPECT_EQ(counts.spot_checks, 0);
}

TEST(PollTimes, SpotChecksFollowAFailureForTenMinutes) {
  PollTimes times(15s);
  times.EndPoll(At(0), ProbeOutcome::kTimeout);
  const Counts counts = RunUntil(times, 620);
  EXPECT_NEAR(counts.polls, 41, 2);
  EXPECT_NEAR(counts.spot_checks, 80, 10);
  EXPECT_EQ(RunUntil(times, 3600).spot_checks, 0);
}

TEST(PollTimes, AShortIntervalNeedsNoSpotChecks) {
  PollTimes times(1s);
  times.EndPoll(At(0), ProbeOutcome::kTimeout);
  EXPECT_EQ(RunUntil(times, 600).spot_checks, 0);
}

}  // namespace poll_times_test
