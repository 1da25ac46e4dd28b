#include "exporters/site-probe/eyes/check_schedule.h"

#include <algorithm>
#include <cstdlib>
#include <utility>

namespace {

constexpr Duration kConfirmFailureAfter = std::chrono::seconds(30);
constexpr Duration kFastAfterRecovery = std::chrono::minutes(5);
constexpr int kDriftSteps = 20;

}  // namespace

Instant PollSchedule::DriftingAfter(Instant begin, Duration interval) const {
  // No slot is delayed by more than one interval.
  for (Instant slot = After(begin - interval, interval);; slot += interval) {
    const auto steps = std::abs(slot.time_since_epoch() / interval % (2 * kDriftSteps) - kDriftSteps);
    const Instant delayed = slot + interval * steps / kDriftSteps;
    if (delayed > begin) return delayed;
  }
}

CheckSchedule::CheckSchedule(const std::string& eye, const CheckOptions& check)
    : slots_(eye),
      interval_(check.interval),
      adapts_(check.adapts_interval),
      may_speed_up_(!std::holds_alternative<TcpCheck>(check.what)) {}

Instant CheckSchedule::NextSlot(Instant begin, bool site_fails) const {
  if (!adapts_) return slots_.After(begin, interval_);
  const bool is_fast = may_speed_up_ && (site_fails || begin < fast_until_);
  const Duration interval = is_fast ? interval_ / 2 : interval_;
  // The first poll, and the first at another rate, may have begun just before a slot.
  return slots_.DriftingAfter(begin + interval / 2, interval);
}

// A check with a long interval confirms its first failure early, or one lost packet would count for minutes.
Instant CheckSchedule::Next(const CheckResult& result, Instant begin, bool site_fails) {
  const bool failed_before = std::exchange(last_failed_, !result.passed());
  const bool has_recovered = result.passed() && failed_before;
  if (has_recovered && !was_rejected_) fast_until_ = begin + kFastAfterRecovery;
  was_rejected_ = result.rejected();
  if (was_rejected_) fast_until_ = Instant::min();

  const Instant regular = NextSlot(begin, site_fails);
  if (result.rejected()) return regular + interval_;
  const bool is_first_failure = !result.passed() && !failed_before;
  return is_first_failure ? std::min(regular, begin + kConfirmFailureAfter) : regular;
}
