#pragma once
#include <functional>
#include <string>

#include "common/deadline.h"
#include "exporters/site-probe/check_result.h"
#include "exporters/site-probe/config.h"

// Gives each eye a fixed slot within its interval. Hundreds of checks start together and would otherwise stay together,
// so their handshakes would delay each other and need all their memory at once. The number of slots is limited, because
// waking an idle processor costs as much as a quarter of a check.
class PollSchedule {
 public:
  explicit PollSchedule(const std::string& eye) : slot_(static_cast<int>(std::hash<std::string>()(eye) % kSlots)) {}

  // The first slot after a poll that began at `begin`.
  Instant After(Instant begin, Duration interval) const {
    const Duration offset = interval * slot_ / kSlots;
    const Duration since_last_slot = (begin.time_since_epoch() + offset) % interval;
    return begin - since_last_slot + interval;
  }
  // Likewise, but the slot moves through the whole interval and back in 40 polls.
  Instant DriftingAfter(Instant begin, Duration interval) const;

 private:
  static constexpr int kSlots = 100;
  const int slot_;
};

// Decides when a check runs again. It reads no clock.
//
// A configured interval is kept exactly. The default one is too long to measure short outages, so it adapts:
// - Its slot drifts, or an outage that recurs every half minute or minute could always fall between two polls.
// - It is halved for a while after a recovery, and while the check's site fails. That is still too slow for a firewall
//   that refuses the sixth connection in 30 s. A TCP check does not speed up, because users need some of those five.
// - A check that pages follows a failure with a few quick polls, which show whether its failures are frequent.
//   A failure among those earns no further ones, because a rate limit may have caused it. A port that may be one of SSH
//   gets them only if it keeps failing, and port 22 never.
class CheckSchedule {
 public:
  CheckSchedule(const std::string& eye, const CheckOptions& check);

  // The latest time for the first poll.
  Instant FirstSlot(Instant now) const { return slots_.After(now, interval_); }
  // Takes the result of each poll, and returns the time of the next.
  Instant Next(const CheckResult& result, Instant begin, bool site_fails = false);

 private:
  enum class QuickPolls { kNever, kAfterRepeatedFailures, kAfterEachFailure };
  static QuickPolls QuickPollsOf(const CheckOptions& check);
  void GrantQuickPolls(const CheckResult& result, Instant begin);
  Instant NextSlot(Instant begin, bool site_fails) const;

  const PollSchedule slots_;
  const Duration interval_;
  const bool adapts_;
  const bool may_speed_up_;
  const QuickPolls quick_polls_;
  bool last_failed_ = false;
  bool was_rejected_ = false;  // A server that limits the rate of requests must not get more of them.
  Instant fast_until_ = Instant::min();

  int quick_polls_left_ = 0;
  bool is_quick_ = false;  // The pending poll is one of them.
  bool last_failed_mostly_ = false;
  Instant repeats_until_ = Instant::min();   // Until then, a new failure is a repeated one.
  Instant measures_until_ = Instant::min();  // After a repeated one, even a TCP check halves its interval.
  Instant spared_until_ = Instant::min();    // There are no quick polls for a while after a rejection.
};
