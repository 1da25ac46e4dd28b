#pragma once
#include <algorithm>
#include <optional>

#include "common/deadline.h"

// Notices a server that keeps restarting, even if no poll ever fails. alerts/METHOD.md explains the rule.
// Not thread-safe.
class Restarts {
 public:
  Restarts() = default;
  // A server that runs for longer than `stable_after` begins with a clean record.
  explicit Restarts(Duration stable_after) : stable_after_(stable_after) {}

  // `start_seconds` is when the server's process started, on any one clock. Only a later start than all before is a
  // restart, because an address may lead to several servers in turn. A server that `has_crashed` since the last call
  // may have restarted within the same process.
  void Observe(double start_seconds, Instant now, bool has_crashed = false) {
    if (!latest_start_seconds_) latest_start_seconds_ = start_seconds;
    const bool is_new_process = start_seconds > *latest_start_seconds_ + kStartErrorSeconds;
    if (!is_new_process && !has_crashed) return;
    if (is_new_process) latest_start_seconds_ = start_seconds;
    if (series_.count == 0 || now - series_.last > stable_after_) series_ = {.first = now, .last = now};
    series_.longest_run = std::max(series_.longest_run, now - series_.last);
    series_.last = now;
    ++series_.count;
  }

  bool KeepHappening(Instant now) const {
    const Duration over_after = std::min(stable_after_, std::max(kShortestRecovery, 2 * series_.longest_run));
    return series_.count >= kMany && series_.last - series_.first >= kShortestSeries &&
           now - series_.last <= over_after;
  }

 private:
  static constexpr int kMany = 4;
  static constexpr double kStartErrorSeconds = 2;  // A start that is calculated from an uptime varies.
  static constexpr Duration kShortestSeries = std::chrono::minutes(2);  // An operator may try several settings.
  static constexpr Duration kShortestRecovery = std::chrono::minutes(5);

  struct Series {
    Instant first, last;
    Duration longest_run{};
    int count = 0;
  };

  Duration stable_after_ = std::chrono::minutes(30);
  std::optional<double> latest_start_seconds_;
  Series series_;
};
