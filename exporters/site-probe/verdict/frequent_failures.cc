#include "exporters/site-probe/verdict/frequent_failures.h"

#include <algorithm>

namespace {

// Restarts and deployments have longer failures, or longer pauses between them.
constexpr Duration kLongestTurn = std::chrono::seconds(20);

// Two successes are allowed for each failure. Some more are allowed at first, because few polls vary by chance.
constexpr int kSuccessesPerFailure = 2;
constexpr double kSuccessesByChance = 12;
constexpr Duration kJudgedAfter = std::chrono::seconds(90);
constexpr int kFewestFailures = 6;
constexpr int kSuccessesThatRefute = 12;
constexpr Duration kPauseThatRefutes = std::chrono::seconds(50);
// Prometheus must see the end of one suspicion before the next begins.
constexpr Duration kRestAfterSuspicion = std::chrono::seconds(30);

constexpr Duration kProvenAfter = std::chrono::minutes(2);
constexpr int kSuccessesOfARepair = 32;

}  // namespace

bool FrequentFailures::BeginsSuspicion(Instant failure_begin) const {
  if (are_suspected() || !streak_ || failure_begin < rests_until_) return false;
  return streak_->last - streak_->first <= kLongestTurn && failure_begin - streak_->last <= kLongestTurn;
}

bool FrequentFailures::IsRefuted(Instant now) const {
  if (successes_ >= kSuccessesThatRefute || now - streak_->last > kPauseThatRefutes) return true;
  const double part_left = std::max(0.0, 1 - Seconds(now - suspicion_->since) / Seconds(kJudgedAfter));
  if (part_left == 0 && suspicion_->failures < kFewestFailures) return true;
  return suspicion_->successes > kSuccessesPerFailure * suspicion_->failures + part_left * kSuccessesByChance;
}

void FrequentFailures::Add(bool failed, Instant begin, Instant end) {
  if (suspicion_) ++(failed ? suspicion_->failures : suspicion_->successes);
  if (failed && (successes_ > 0 || !streak_)) {
    if (BeginsSuspicion(begin)) suspicion_ = Suspicion{end};
    streak_ = Streak{end, end};
  }
  if (failed) streak_->last = end;
  successes_ = failed ? 0 : std::min(successes_ + 1, kSuccessesOfARepair);
  if (successes_ == kSuccessesOfARepair) is_proven_ = false;

  if (!suspicion_) return;
  // A long streak is an outage. It has an alert of its own, which ends with the next success.
  // A server that is being stopped may serve one more request, so the first streak must be a short one.
  const Duration longest_streak = streak_->first == suspicion_->since ? kLongestTurn : kPauseThatRefutes;
  const bool is_outage = failed && end - streak_->first > longest_streak;
  if (is_outage || IsRefuted(end)) {
    suspicion_.reset();
    rests_until_ = end + kRestAfterSuspicion;
  } else if (end - suspicion_->since >= kProvenAfter) {
    suspicion_.reset();
    is_proven_ = true;
  }
}
