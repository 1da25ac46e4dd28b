#pragma once
#include <cmath>
#include <functional>
#include <random>
#include <string>

#include "common/verdict/downtime.h"

// Patterns of failures for the seeded simulations, and what the rule on repeated outages must make of each. Every
// exporter plays them on each of its services, routes and checks.

struct OutagePattern {
  std::string name;                     // For the message of a failed test.
  std::function<bool(double)> is_down;  // At this many seconds since the start.
  double ratio;                         // The true share of downtime while the pattern lasts.
  // kRare must hold at every moment. Any other frequency must hold from `settled_seconds` to the end.
  Frequency expected;
  double settled_seconds;
  double end_seconds;
};

// No outage is shorter than `shortest_seconds`, which should be two or more poll intervals.
inline OutagePattern PatternOf(unsigned seed, double shortest_seconds = 10) {
  std::mt19937 random(seed);
  const auto between = [&](double low, double high) { return std::uniform_real_distribution(low, high)(random); };
  const double start = between(30, 90);
  const auto repeated = [start](double down, double period, double count) {
    return
        [=](double at) { return at >= start && at < start + count * period && std::fmod(at - start, period) < down; };
  };
  const auto named = [](const char* kind, double down, double period) {
    return std::string(kind) + ": down " + std::to_string(down) + " s in " + std::to_string(period) + " s";
  };
  constexpr double kForEver = 1e6;
  switch (seed % 5) {
    case 0: {
      const double ratio = between(0.3, 0.7), period = between(shortest_seconds / 0.3, 140), down = ratio * period;
      return {named("often", down, period), repeated(down, period, kForEver), ratio, Frequency::kOften, 750, 1200};
    }
    case 1: {
      const double ratio = between(0.1, 0.17), period = between(shortest_seconds / 0.1, 150), down = ratio * period;
      return {named("lasting", down, period), repeated(down, period, kForEver), ratio, Frequency::kLasting, 1100, 1700};
    }
    case 2: {
      const double down = between(160, 500);
      if (seed % 10 == 2)
        return {named("one outage", down, down), repeated(down, down, 1), 0, Frequency::kRare, 0, start + down + 120};
      const double period = between(90, 130), long_start = start + 3 * period;
      const auto is_down = [=, restarts = repeated(between(35, 45), period, 3)](double at) {
        return restarts(at) || (at >= long_start && at < long_start + down);
      };
      return {named("one outage after three", down, down), is_down, 0, Frequency::kRare, 0, long_start + down + 120};
    }
    case 3: {
      const double down = between(20, 45), period = between(90, 180);
      return {named("rolling restart", down, period), repeated(down, period, 3), 0, Frequency::kRare, 0, 700};
    }
    default: {
      const double down = between(shortest_seconds, shortest_seconds + 10), period = between(60, 120);
      return {named("switchovers", down, period), repeated(down, period, 5), 0, Frequency::kRare, 0, 750};
    }
  }
}

// Returns what is wrong with `downtime` at that many seconds since the start, or "".
inline std::string Misjudged(const OutagePattern& pattern, const Downtime& downtime, double at) {
  constexpr double kRatioError = 0.08;  // The window holds no whole number of periods.
  const std::string when = pattern.name + ", at " + std::to_string(at) + " s: ";
  if (at < pattern.settled_seconds) return downtime.frequency > pattern.expected ? when + "it is too urgent" : "";
  if (downtime.frequency != pattern.expected)
    return when + "the frequency is " + std::to_string(static_cast<int>(downtime.frequency));
  if (pattern.expected != Frequency::kRare && std::abs(downtime.ratio.value_or(0) - pattern.ratio) > kRatioError)
    return when + "the share is " + std::to_string(downtime.ratio.value_or(0));
  return "";
}
