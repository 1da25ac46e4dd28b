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

}  // namespace deadline_test
