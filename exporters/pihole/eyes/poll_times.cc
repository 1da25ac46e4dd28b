#include "exporters/pihole/eyes/poll_times.h"

#include <algorithm>

#include "exporters/pihole/verdict/dns_pace.h"

namespace {

constexpr Duration kSpotChecksLast = std::chrono::minutes(10);
constexpr Duration kShortestSpotCheckInterval = std::chrono::seconds(2);
constexpr int kSpotChecksPerInterval = 3;  // The poll itself is one of them.

}  // namespace

Duration PollTimes::Scattered(Duration mean, Duration most) {
  return mean + FromSeconds(std::uniform_real_distribution(-1.0, 1.0)(random_) * Seconds(most));
}

void PollTimes::EndPoll(Instant begin, std::optional<ProbeOutcome> resolve) {
  if (resolve && IsFailure(*resolve)) last_failure_ = begin;
  poll_ = begin + Scattered(interval_, PollScatter(interval_));
  spot_check_.reset();
  if (resolve == ProbeOutcome::kPassed) PlanSpotCheck(begin);
}

void PollTimes::PlanSpotCheck(Instant after) {
  spot_check_.reset();
  if (!last_failure_ || after - *last_failure_ > kSpotChecksLast) return;
  const Duration pause = std::max(interval_ / kSpotChecksPerInterval, kShortestSpotCheckInterval);
  const Instant at = after + Scattered(pause, pause / 2);
  if (at + pause / 2 < poll_) spot_check_ = at;
}
