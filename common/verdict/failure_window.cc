#include "common/verdict/failure_window.h"

#include <algorithm>
#include <cmath>
#include <utility>

namespace {

constexpr int kWindowIntervals = 60;
constexpr int kMinEpisodes = 5;
constexpr int kMinTrials = 20;
constexpr std::size_t kMaxSources = 256;  // The addresses of a name come and go.

constexpr int kMergeWindowsPerWindow = 5;
constexpr int kMinMergedEpisodes = 3;
constexpr Duration kMinRecovery = std::chrono::seconds(5);

// The lower end of the two-sided 95 % Wilson score interval.
double WilsonLowerBound(double failed, double trials) {
  constexpr double z = 1.96;
  const double ratio = failed / trials;
  const double spread = z * std::sqrt(ratio * (1 - ratio) / trials + z * z / (4 * trials * trials));
  return (ratio + z * z / (2 * trials) - spread) / (1 + z * z / trials);
}

}  // namespace

void FailureWindow::Configure(Duration interval) { window_ = std::max(kMinWindow, kWindowIntervals * interval); }

void FailureWindow::Add(const Attempt& attempt, const std::string& source) {
  if (attempt.result == Result::kOk) {
    failing_.erase(source);
    trials_.push_back({attempt.end, Kind::kSuccess});
  } else if (attempt.result == Result::kFail) {
    if (failing_.size() >= kMaxSources && !failing_.contains(source)) failing_.erase(failing_.begin());
    const bool is_first = failing_.insert(source).second;
    trials_.push_back({attempt.end, is_first ? Kind::kFirstFailure : Kind::kFurtherFailure});
  }
  while (!trials_.empty() && attempt.end - trials_.front().end > window_) trials_.pop_front();
}

Attempt FailureWindow::Merge(Attempt attempt, double min_share) {
  Add(attempt);
  attempt.intermittent = IsIntermittent(attempt.end, min_share);
  return attempt;
}

// Shares are of time, not of attempts, because a failing target is polled faster. A result holds until the next one.
bool FailureWindow::IsIntermittent(Instant now, double min_share) const {
  const Instant since = now - window_ / kMergeWindowsPerWindow;
  auto is_failure = [&](const Trial& trial) { return trial.end >= since && trial.kind != Kind::kSuccess; };
  const auto first = std::ranges::find_if(trials_, is_failure);
  if (first == trials_.end()) return false;

  int episodes = 1;
  Duration failing{};
  Duration working{};  // Since the latest episode.
  Duration longest_pause{};
  for (auto before = first, trial = std::next(first); trial != trials_.end(); before = trial++) {
    (before->kind == Kind::kSuccess ? working : failing) += trial->end - before->end;
    if (trial->kind != Kind::kFirstFailure) continue;
    ++episodes;
    longest_pause = std::max(longest_pause, std::exchange(working, Duration::zero()));
  }
  const bool recovered = working >= std::max(kMinRecovery, 2 * longest_pause);
  const Duration troubled = trials_.back().end - first->end - working;
  return episodes >= kMinMergedEpisodes && !recovered && Seconds(failing) >= min_share * Seconds(troubled);
}

int FailureWindow::Count(Instant now, Kind kind) const {
  auto matches = [&](const Trial& trial) { return trial.kind == kind && now - trial.end <= window_; };
  return static_cast<int>(std::count_if(trials_.begin(), trials_.end(), matches));
}

double FailureWindow::LowerBound(Instant now) const {
  // A long outage takes the place of successes. Without its attempts, a few other failures would be a large share.
  int run = 0;
  int longest_run = 0;
  for (const Trial& trial : trials_) {
    const bool continues_outage = trial.kind == Kind::kFurtherFailure && now - trial.end <= window_;
    run = continues_outage ? run + 1 : 0;
    longest_run = std::max(longest_run, run);
  }
  const int episodes = Episodes(now);
  const int trials = episodes + Count(now, Kind::kSuccess) + longest_run;
  return episodes < kMinEpisodes || trials < kMinTrials ? 0 : WilsonLowerBound(episodes, trials);
}
