#pragma once
#include <chrono>

#include "common/deadline.h"

// Measures on both clocks of a unit test. A busy machine makes the real time longer and the simulated time shorter.
class Stopwatch {
 public:
  struct Reading {
    Duration simulated{};  // For an upper bound.
    Duration real{};       // For a lower bound on a wait for the kernel or another program, which keep the real time.
  };
  Reading Read() const { return {.simulated = Clock::now() - begin_, .real = RealClock::now() - real_begin_}; }

 private:
  using RealClock = std::chrono::steady_clock;
  Instant begin_ = Clock::now();
  RealClock::time_point real_begin_ = RealClock::now();
};
