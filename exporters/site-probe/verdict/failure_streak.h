#pragma once
#include <utility>
#include <vector>

#include "common/verdict/outage.h"

// Ensures that only consecutive failures lead to an outage. A response that rejects the exporter proves nothing about
// the service, but it shows that the server is there, so it ends a streak. Otherwise, occasional packet loss between
// such responses would add up to an outage over days.
class FailureStreak {
 public:
  // Returns the attempts that count. After a rejection, failures are withheld until they form a streak.
  std::vector<Attempt> Filter(const Attempt& attempt, bool server_responded) {
    const bool rejected = attempt.result == Result::kVoid && server_responded;
    if (rejected || attempt.result == Result::kOk) {
      rejected_ = rejected;
      withheld_.clear();
    }
    if (attempt.result != Result::kFail || !rejected_) return {attempt};
    withheld_.push_back(attempt);
    if (withheld_.size() < kLength) return {{Result::kVoid, attempt.begin, attempt.end}};
    rejected_ = false;
    return std::exchange(withheld_, {});
  }

 private:
  static constexpr std::size_t kLength = 3;
  bool rejected_ = false;  // The last response rejected the exporter.
  std::vector<Attempt> withheld_;
};
