#pragma once
#include <optional>
#include <string>
#include <utility>

#include "common/deadline.h"
#include "common/verdict/judge.h"

// The part of a board that an eye needs. An eye that reads more of the verdict than the poll rate uses Board itself.
template <class Evidence>
class EyeBoard {
 public:
  virtual ~EyeBoard() = default;
  // Announces a poll that starts now and ends by `deadline`, and returns its start time. Evidence that arrives in the
  // meantime waits for it, so that the verdict receives everything ordered by end time. An eye may omit this call if
  // the order of its evidence does not matter. The only effect is wider bounds.
  virtual Instant Begin(const std::string& eye, const Deadline& deadline) = 0;
  // Submits the result of a poll.
  virtual void Post(Evidence evidence) = 0;
  virtual Pace pace() = 0;
};

// Announces a poll, and returns its start and its deadline. When many servers fail at once, that may wait for the
// board's lock for longer than a poll may take. The wait is not taken from the time that the server has to respond.
// Other evidence waits for `usual_timeout` at most, so that a distant server does not delay what is seen on the LAN.
template <class Evidence>
std::pair<Instant, Deadline> BeginPoll(EyeBoard<Evidence>& board, const std::string& eye, const Deadline& due,
                                       std::optional<Duration> usual_timeout = {}) {
  const Duration allowed = due.at() - board.Begin(eye, usual_timeout ? due.AtMost(*usual_timeout) : due);
  const Instant begin = Clock::now();
  return {begin, Deadline(begin + allowed)};
}
