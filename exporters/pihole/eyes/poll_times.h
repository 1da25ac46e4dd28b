#pragma once
#include <optional>
#include <random>

#include "common/deadline.h"
#include "exporters/pihole/probe.h"

// Chooses when a Pi-hole that does not fail is polled, so that outages shorter than the interval are measured, too.
//
// The intervals vary a little. Otherwise a Pi-hole that crashes at a fixed rhythm can be up at every poll. For ten
// minutes after a failure, there are also spot checks between the polls, of one query each.
class PollTimes {
 public:
  explicit PollTimes(Duration interval) : interval_(interval) {}

  // `resolve` is how the poll's queries for an address ended. It is absent if they prove nothing.
  void EndPoll(Instant begin, std::optional<ProbeOutcome> resolve);
  void PlanSpotCheck(Instant after);

  bool IsSpotCheckDue(Instant now) const { return spot_check_ && now >= *spot_check_ && now < poll_; }
  Instant next() const { return spot_check_.value_or(poll_); }

 private:
  Duration Scattered(Duration mean, Duration most);

  const Duration interval_;
  std::minstd_rand random_;  // All eyes have the same seed, so that healthy Pi-holes are polled together.
  std::optional<Instant> last_failure_;
  Instant poll_;
  std::optional<Instant> spot_check_;
};
