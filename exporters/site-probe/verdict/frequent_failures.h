#pragma once
#include <optional>

#include "common/deadline.h"

// Notices within seconds that a check fails and passes in turn. DowntimeWindow needs five minutes and more for that.
//
// The alert on a failing check waits almost two minutes, so a suspicion must begin early, and must be dropped within
// that time unless a third of the polls fail. After that the failures are proven, and only a repair ends them.
class FrequentFailures {
 public:
  // Takes each conclusive poll.
  void Add(bool failed, Instant begin, Instant end);
  // For failures that another alert reports.
  void DropSuspicion() { suspicion_.reset(); }
  // For failures that an earlier process has proven.
  void Resume() { is_proven_ = true; }

  bool are_suspected() const { return is_proven_ || suspicion_; }
  bool are_proven() const { return is_proven_; }

 private:
  // Consecutive failures, by the ends of their polls.
  struct Streak {
    Instant first, last;
  };
  struct Suspicion {
    Instant since;
    int failures = 0, successes = 0;
  };
  bool BeginsSuspicion(Instant failure_begin) const;
  bool IsRefuted(Instant now) const;

  std::optional<Streak> streak_;  // The latest one.
  int successes_ = 0;             // Since that streak.
  std::optional<Suspicion> suspicion_;
  Instant rests_until_ = Instant::min();
  bool is_proven_ = false;
};
