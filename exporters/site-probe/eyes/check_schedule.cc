#include "exporters/site-probe/eyes/check_schedule.h"

#include <algorithm>
#include <cstdlib>
#include <utility>

namespace {

constexpr Duration kConfirmFailureAfter = std::chrono::seconds(30);
constexpr Duration kFastAfterRecovery = std::chrono::minutes(5);
constexpr int kDriftSteps = 20;

constexpr int kQuickPollsPerFailure = 10;                             // They end on a regular slot.
constexpr Duration kQuickInterval = std::chrono::milliseconds(1500);  // A common limit is one request a second.
constexpr Duration kRepeatedWithin = std::chrono::minutes(2);
constexpr Duration kSparedAfterRejection = std::chrono::hours(1);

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
      may_speed_up_(!std::holds_alternative<TcpCheck>(check.what)),
      quick_polls_(QuickPollsOf(check)) {}

CheckSchedule::QuickPolls CheckSchedule::QuickPollsOf(const CheckOptions& check) {
  const auto* tcp = std::get_if<TcpCheck>(&check.what);
  if (!check.pages || !check.adapts_interval || (tcp != nullptr && tcp->address.port == kSshPort))
    return QuickPolls::kNever;
  const bool may_be_ssh = tcp != nullptr && tcp->greeting == Greeting::kNone;
  return may_be_ssh ? QuickPolls::kAfterRepeatedFailures : QuickPolls::kAfterEachFailure;
}

void CheckSchedule::GrantQuickPolls(const CheckResult& result, Instant begin) {
  const bool is_new_failure = result.fails_mostly() && !last_failed_mostly_;
  last_failed_mostly_ = result.fails_mostly();
  if (result.rejected()) spared_until_ = begin + kSparedAfterRejection;
  if (quick_polls_ == QuickPolls::kNever || begin < spared_until_) {
    quick_polls_left_ = 0;
    measures_until_ = Instant::min();
  } else if (is_new_failure && !is_quick_) {
    const bool is_repeated = begin < std::exchange(repeats_until_, begin + kRepeatedWithin);
    if (is_repeated || quick_polls_ == QuickPolls::kAfterEachFailure) quick_polls_left_ = kQuickPollsPerFailure;
    if (is_repeated) measures_until_ = repeats_until_;
  }
}

Instant CheckSchedule::NextSlot(Instant begin, bool site_fails) const {
  if (!adapts_) return slots_.After(begin, interval_);
  const bool is_fast = (may_speed_up_ && (site_fails || begin < fast_until_)) || begin < measures_until_;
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

  GrantQuickPolls(result, begin);
  const bool was_quick = std::exchange(is_quick_, quick_polls_left_ > 0);
  if (is_quick_) {
    --quick_polls_left_;
    return begin + kQuickInterval;
  }
  // A pause of almost half an interval or more lets a rate limit recover.
  const Instant regular = NextSlot(was_quick ? begin + interval_ / 6 : begin, site_fails);
  if (result.rejected()) return regular + interval_;
  const bool is_first_failure = !result.passed() && !failed_before;
  return is_first_failure ? std::min(regular, begin + kConfirmFailureAfter) : regular;
}
