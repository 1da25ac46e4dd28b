#include "common/verdict/downtime.h"

#include <algorithm>
#include <cmath>
#include <functional>
#include <iterator>
#include <limits>
#include <utility>
#include <vector>

#include "absl/strings/str_format.h"
#include "common/verdict/words.h"

namespace {

const Metric kDowntimeRatio(
    "ha_downtime_ratio", Type::kGauge,
    "The share of the last ten minutes, or of 40 polls if they take longer, in which the service failed.", "service",
    "scope");
const Metric kRecentOutages("ha_recent_outages", Type::kGauge,
                            "The outages in ha_downtime_ratio, however short. Absent after an hour without a failure.",
                            "service", "scope");
const Metric kSinceFailure("ha_since_last_failure_seconds", Type::kGauge,
                           "The time since the service last failed. Absent after an hour.", "service", "scope");

constexpr Duration kShortestWindow = std::chrono::minutes(10);
constexpr int kIntervalsPerWindow = 40;
constexpr int kRememberedWindows = 6;
constexpr int kEpisodesPerWindow = 60;  // It bounds the memory.

constexpr std::size_t kOutagesIfOften = 4;
constexpr double kOftenRatio = 0.24;  // A true quarter must reach it, although polls blur the edges of each outage.
constexpr double kSampledOutageIntervals = 1.9;
constexpr int kFailedPollsByChance = 6;
constexpr std::size_t kOutagesIfLasting = 6;
constexpr double kLastingRatio = 0.05;
constexpr int kLastingWindows = 2;
constexpr int kWindowsIfFewOutages = 4;
constexpr double kEndsAtPartOfRatio = 0.5;
constexpr double kOrdinaryPartOfWindow = 0.15;  // The outages of a series vary, so none of up to 90 s is left out.

constexpr Duration kShortestRecovery = std::chrono::minutes(1);
constexpr int kPausesPerRecovery = 3;

constexpr double kMaxSavedNumber = 1e7;

}  // namespace

void DowntimeWindow::Configure(Duration interval, Duration patience) {
  window_ = std::max(kShortestWindow, kIntervalsPerWindow * interval);
  if (!last_) interval_ = interval;
  patience_ = patience;
}

void DowntimeWindow::Add(const Attempt& attempt) {
  if (attempt.result == Result::kOk || attempt.result == Result::kFail)
    Add(attempt.begin, attempt.end, attempt.result == Result::kFail ? 1 : 0);
}

// The share is one of time, not of attempts, because a failing target is polled faster. The time between two attempts
// belongs half to each.
void DowntimeWindow::Add(Instant begin, Instant end, double failed_ratio) {
  if (last_) begin = std::max(begin, last_->begin);
  const bool is_continuous = last_ && begin - last_->end <= patience_;
  const Sample before = is_continuous ? *last_ : Sample{begin, begin, 0};
  const bool continues_outage = last_ && last_->failed_ratio == 1 && failed_ratio == 1;
  const Duration half = (begin - before.begin) / 2;
  // Exporters poll more often after a failure, so the configured interval is only the first estimate.
  if (is_continuous) interval_ += (begin - before.begin - interval_) / kIntervalsPerWindow;

  if (before.failed_ratio > 0 && !episodes_.empty()) {
    episodes_.back().failed_seconds += before.failed_ratio * Seconds(half);
    episodes_.back().end = before.begin + half;
  }
  if (failed_ratio > 0) {
    if (!continues_outage || episodes_.empty()) BeginOutage(begin - half);
    episodes_.back().failed_seconds += failed_ratio * Seconds(half);
    episodes_.back().end = begin;
  }
  last_ = {begin, end, failed_ratio};

  while (!episodes_.empty() && end - episodes_.front().end > kRememberedWindows * window_) episodes_.pop_front();
  // A fault that is only presumed during an outage must not outlast it.
  const Frequency frequency = failed_ratio == 1 ? std::min(Judge(end), frequency_) : Judge(end);
  if (std::exchange(frequency_, frequency) != frequency) ++revision_;
}

void DowntimeWindow::BeginOutage(Instant at) {
  if (!episodes_.empty() && at - episodes_.back().begin < window_ / kEpisodesPerWindow) {
    ++episodes_.back().outages;
    return;
  }
  episodes_.push_back({at, at});
  if (episodes_.size() >= kOutagesIfOften) ++revision_;  // A few failures are not worth a write to the disk.
}

// Returns twice the length of the outage that has this rank by length. There must be that many outages.
double DowntimeWindow::LongestOrdinarySeconds(std::size_t typical_rank) const {
  std::vector<double> lengths;
  for (const Episode& episode : episodes_) lengths.push_back(episode.failed_seconds);
  const auto typical = lengths.begin() + static_cast<std::ptrdiff_t>(typical_rank - 1);
  std::ranges::nth_element(lengths, typical, std::greater());
  return 2 * *typical;
}

// With `typical_rank`, no outage counts for more than an ordinary one can, so that two long ones are no series.
double DowntimeWindow::FailedRatio(Instant now, Duration span, std::optional<std::size_t> typical_rank) const {
  if (typical_rank && episodes_.size() < *typical_rank) return 0;
  const double most_seconds =
      typical_rank ? LongestOrdinarySeconds(*typical_rank) : std::numeric_limits<double>::infinity();
  double seconds = 0;
  for (const Episode& episode : episodes_) {
    const double inside_seconds = Seconds(span - (now - episode.end));
    const double length_seconds = Seconds(episode.end - episode.begin);
    if (inside_seconds <= 0) continue;
    const double part = inside_seconds < length_seconds ? inside_seconds / length_seconds : 1;
    seconds += std::min(most_seconds, part * episode.failed_seconds);
  }
  return std::min(1.0, seconds / Seconds(span));
}

// Single failed polls are a sample of the requests. In a few polls, their share exceeds a quarter by chance.
Duration DowntimeWindow::DowntimeByChance() const {
  double failed_seconds = 0;
  int outages = 0;
  for (const Episode& episode : episodes_) {
    failed_seconds += episode.failed_seconds;
    outages += episode.outages;
  }
  const bool is_sampled = failed_seconds < outages * kSampledOutageIntervals * Seconds(interval_);
  return is_sampled ? kFailedPollsByChance * interval_ : Duration::zero();
}

// The share takes a whole window to fall, but a repair shows earlier: as a pause that is much longer than any before.
bool DowntimeWindow::IsOver(Instant now) const {
  Duration longest_pause{};
  for (std::size_t i = 1; i < episodes_.size(); ++i)
    longest_pause = std::max(longest_pause, episodes_[i].begin - episodes_[i - 1].end);
  const Duration recovery = std::clamp(kPausesPerRecovery * longest_pause, kShortestRecovery, window_ * 3 / 2);
  return now - episodes_.back().end > recovery;
}

Frequency DowntimeWindow::JudgeShare(Instant now) const {
  const auto ratio_of = [&](Duration span) { return FailedRatio(now, span, kOutagesIfOften); };
  const Duration by_chance = DowntimeByChance();
  // A share that one window cannot prove may show in several.
  const int most_windows = by_chance > Duration::zero() ? kRememberedWindows : 1;
  for (Duration span = window_; span <= most_windows * window_; span += window_)
    if (ratio_of(span) - Seconds(by_chance) / Seconds(span) >= kOftenRatio) return Frequency::kOften;
  const double recent_ratio = std::max(ratio_of(window_), ratio_of(std::min(most_windows, kLastingWindows) * window_));
  if (frequency_ == Frequency::kOften && recent_ratio >= kOftenRatio * kEndsAtPartOfRatio) return Frequency::kOften;

  if (FailedRatio(now, kLastingWindows * window_, kOutagesIfLasting) > kLastingRatio) return Frequency::kLasting;
  // A job that runs every quarter of an hour never causes six outages within the hour.
  const bool has_lasted = episodes_.back().begin - episodes_.front().begin >= kWindowsIfFewOutages * window_;
  if (has_lasted && ratio_of(kRememberedWindows * window_) > kLastingRatio) return Frequency::kLasting;
  if (frequency_ == Frequency::kRare) return Frequency::kRare;
  const double ratio = std::max(ratio_of(kLastingWindows * window_), ratio_of(kRememberedWindows * window_));
  return ratio > kLastingRatio * kEndsAtPartOfRatio ? Frequency::kLasting : Frequency::kRare;
}

// A long outage has an alert of its own, so the newest one counts neither in the number of outages nor in their share.
Frequency DowntimeWindow::Judge(Instant now) const {
  if (episodes_.size() < kOutagesIfOften || IsOver(now)) return Frequency::kRare;
  const double ordinary_seconds =
      std::max(LongestOrdinarySeconds(kOutagesIfOften), kOrdinaryPartOfWindow * Seconds(window_));
  const auto is_long = [&](const Episode& episode) { return episode.failed_seconds > ordinary_seconds; };
  DowntimeWindow series = *this;
  const auto long_outage = std::find_if(series.episodes_.rbegin(), series.episodes_.rend(), is_long);
  if (long_outage != series.episodes_.rend()) series.episodes_.erase(std::prev(long_outage.base()));
  const Frequency frequency = series.JudgeShare(now);
  if (is_long(episodes_.back())) return std::min(frequency, frequency_);
  if (last_->failed_ratio < 1) return frequency;

  // This outage may still turn out to be long. Among single failed polls, it is far more likely to be one more of them.
  const Frequency presumed = DowntimeByChance() > Duration::zero() ? Frequency::kLasting : Frequency::kRare;
  return std::min(frequency, std::max(frequency_, presumed));
}

Downtime DowntimeWindow::At(Instant now) const {
  if (!last_ || now - last_->end > window_) return {};
  Downtime downtime{
      .ratio = FailedRatio(now, window_, std::nullopt), .window_seconds = Seconds(window_), .frequency = Judge(now)};
  for (const Episode& episode : episodes_)
    if (now - episode.end < window_) downtime.outages += episode.outages;
  if (!episodes_.empty()) downtime.since_failure_seconds = std::max(0.0, Seconds(now - episodes_.back().end));
  return downtime;
}

JsonValue DowntimeWindow::Save(Instant now, std::size_t most) const {
  if (episodes_.empty() || most == 0) return nullptr;
  const auto rounded = [](double seconds) { return std::round(std::max(0.0, seconds) * 100) / 100; };
  JsonArray episodes;
  for (std::size_t i = episodes_.size() - std::min(most, episodes_.size()); i < episodes_.size(); ++i) {
    const Episode& episode = episodes_[i];
    episodes.push_back(JsonObject{{"begin_ago", rounded(Seconds(now - episode.begin))},
                                  {"end_ago", rounded(Seconds(now - episode.end))},
                                  {"failed_seconds", rounded(episode.failed_seconds)},
                                  {"outages", episode.outages}});
  }
  return JsonObject{{"is_often", frequency_ == Frequency::kOften},
                    {"is_lasting", frequency_ == Frequency::kLasting},
                    {"is_failing", last_ && last_->failed_ratio == 1},
                    {"episodes", episodes}};
}

void DowntimeWindow::Restore(JsonView saved, Instant saved_at) {
  const auto number = [](JsonView json) {
    const std::optional<double> value = json.Number();
    return value && *value >= 0 && *value <= kMaxSavedNumber ? value : std::nullopt;
  };
  episodes_.clear();
  for (JsonView item : saved["episodes"].Items()) {
    const auto begin_ago = number(item["begin_ago"]), end_ago = number(item["end_ago"]);
    const auto failed_seconds = number(item["failed_seconds"]), outages = number(item["outages"]);
    if (!begin_ago || !end_ago || !failed_seconds || !outages || *end_ago > *begin_ago) continue;
    const Instant begin = saved_at - FromSeconds(*begin_ago);
    if (!episodes_.empty() && begin < episodes_.back().begin) continue;
    // The bound keeps the sum of all counts within an int.
    const int count = static_cast<int>(std::min(*outages, 1e6));
    episodes_.push_back({begin, saved_at - FromSeconds(*end_ago), *failed_seconds, count});
    if (episodes_.size() > kRememberedWindows * kEpisodesPerWindow) episodes_.pop_front();
  }
  if (episodes_.empty()) return;
  if (saved["is_lasting"].Bool() == true) frequency_ = Frequency::kLasting;
  if (saved["is_often"].Bool() == true) frequency_ = Frequency::kOften;
  // An outage that outlasts a restart of the exporter is still one outage.
  const Instant last_failure = episodes_.back().end;
  last_ = saved["is_failing"].Bool() == true ? Sample{last_failure, last_failure, 1} : Sample{saved_at, saved_at, 0};
}

std::string ShareInWords(const Downtime& downtime) {
  return absl::StrFormat("%.0f %% of the last %s", 100 * downtime.ratio.value_or(0), InWords(downtime.window_seconds));
}

std::optional<Found> FaultOf(const Downtime& downtime, const DowntimeCauses& causes) {
  const bool pages = downtime.frequency == Frequency::kOften && causes.often != nullptr;
  const Cause* cause = pages ? causes.often : causes.lasting;
  if (downtime.frequency == Frequency::kRare || cause == nullptr) return std::nullopt;
  return Found{.cause = cause,
               .detail = absl::StrFormat("%s, in %d outage%s", ShareInWords(downtime), downtime.outages,
                                         downtime.outages == 1 ? "" : "s")};
}

void ShowDowntime(std::string_view service, std::string_view scope, const Downtime& downtime,
                  const DowntimeCauses& causes, Samples& out) {
  if (downtime.ratio) out.Add(kDowntimeRatio, {service, scope}, *downtime.ratio);
  if (!downtime.since_failure_seconds) return;
  out.Add(kRecentOutages, {service, scope}, downtime.outages);
  out.Add(kSinceFailure, {service, scope}, *downtime.since_failure_seconds);
  if (const std::optional<Found> fault = FaultOf(downtime, causes)) ShowCauses(service, scope, {*fault}, out);
}
