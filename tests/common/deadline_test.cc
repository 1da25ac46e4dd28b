#include "common/deadline.h"

#include <gtest/gtest.h>

namespace deadline_test {

Duration Uptime() {
  timespec time{};
  clock_gettime(CLOCK_BOOTTIME, &time);
  return std::chrono::seconds(time.tv_sec) + std::chrono::nanoseconds(time.tv_nsec);
}

TEST(Clock, AdvancesWithTheUptime) {
  const Duration before = Uptime();
  const Duration since_boot = Clock::now() - Clock::kBoot;
  EXPECT_LE(before, since_boot);
  EXPECT_LE(since_boot, Uptime());
}

TEST(Clock, WhatHasNeverHappenedIsOverdueAtTheBoot) {
  const Instant boot = Clock::now() - Uptime();
  EXPECT_GT(boot - Instant(), std::chrono::years(1));
}

#ifndef SANITIZED
Duration ProcessorTime() {
  timespec time{};
  clock_gettime(CLOCK_THREAD_CPUTIME_ID, &time);
  return std::chrono::seconds(time.tv_sec) + std::chrono::nanoseconds(time.tv_nsec);
}

// The other tests rely on this to pass on a busy machine.
TEST(SimulatedClock, FallsBehindWhileTheTestComputes) {
  constexpr Duration kWork = std::chrono::milliseconds(400);
  const Instant begin = Clock::now();
  const Duration end = ProcessorTime() + kWork;
  while (ProcessorTime() < end) continue;
  EXPECT_LT(Clock::now() - begin, kWork) << "this is the real clock";
}
#endif

}  // namespace deadline_test
