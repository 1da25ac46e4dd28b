#include "exporters/sentinelctl/reports/watched.h"

#include <algorithm>
#include <cmath>
#include <utility>

#include "absl/strings/str_format.h"

namespace sentinelctl {
namespace {

constexpr double kMarginSeconds = 300;  // The samples in it show the scrape interval.
constexpr double kEdgeSeconds = 15;     // A failure shows only at the next scrape.
constexpr double kArrivalSeconds = 30;  // A central store gets its samples late.
// A store that merges replicas has more samples than any of them, until one is lost.
constexpr double kAlwaysAllowedGapSeconds = 25;
constexpr double kRawChunkSeconds = 3 * 3600;
constexpr double kMaxRawSeconds = 2 * 86'400;

// A longer time between two samples means that a scrape is missing.
double AllowedGapSeconds(const Series& series) {
  std::vector<double> gaps;
  for (std::size_t i = 1; i < series.values.size(); ++i)
    gaps.push_back(series.values[i].first - series.values[i - 1].first);
  std::ranges::sort(gaps);
  const double usual = gaps.empty() ? 0 : gaps[(gaps.size() - 1) / 2];
  return std::clamp(1.5 * usual, kAlwaysAllowedGapSeconds, kMarginSeconds);
}

}  // namespace

Observed Observe(const std::vector<Series>& samples, double begin, double end, double now,
                 const std::set<Labels>& stale) {
  std::vector<std::pair<double, double>> spans;
  for (const Series& series : samples) {
    const double allowed = AllowedGapSeconds(series);
    for (std::size_t i = 0; i < series.values.size(); ++i) {
      const auto [time, value] = series.values[i];
      if (value == 0 && time >= begin - kEdgeSeconds && time <= end + kEdgeSeconds) return Observed::kBad;
      if (i > 0 && time - series.values[i - 1].first <= allowed) spans.emplace_back(series.values[i - 1].first, time);
    }
    const bool is_current = series.last_time() > begin && now - series.last_time() <= allowed + kArrivalSeconds;
    if (is_current && !stale.contains(series.labels)) spans.emplace_back(series.last_time(), std::max(now, end));
  }
  std::ranges::sort(spans);
  double watched_until = begin;
  for (auto& [from, to] : spans) {
    if (from > watched_until) break;
    if (to >= end) return Observed::kGood;
    watched_until = std::max(watched_until, to);
  }
  return Observed::kPartly;
}

absl::StatusOr<std::map<std::string, Observed>> ObserveMetric(const Prometheus& prometheus, const std::string& metric,
                                                              const std::function<std::string(const Series&)>& name_of,
                                                              double begin, double end, double now) {
  const double read_from = std::max(begin, end - kMaxRawSeconds);
  const double last = std::min(now, end + kMarginSeconds);
  std::map<Labels, std::map<double, double>> values;
  for (double from = read_from - kMarginSeconds; from < last; from += kRawChunkSeconds) {
    const double to = std::min(last, from + kRawChunkSeconds);
    const auto chunk = prometheus.At(to, absl::StrFormat("%s[%.0fs]", metric, std::ceil(to - from) + 1));
    if (!chunk.ok()) return chunk.status();
    for (const Series& series : *chunk) values[series.labels].insert(series.values.begin(), series.values.end());
  }
  const auto current = prometheus.At(now, metric);
  if (!current.ok()) return current.status();
  std::set<Labels> stale;
  std::map<std::string, std::vector<Series>> by_name;
  for (auto& [labels, own] : values) {
    if (std::ranges::count(*current, labels, &Series::labels) == 0) stale.insert(labels);
    Series series{labels, {own.begin(), own.end()}};
    by_name[name_of(series)].push_back(std::move(series));
  }
  std::map<std::string, Observed> all;
  for (auto& [name, samples] : by_name) {
    const Observed observed = Observe(samples, read_from, end, now, stale);
    all[name] = observed == Observed::kGood && read_from > begin ? Observed::kGoodLately : observed;
  }
  return all;
}

}  // namespace sentinelctl
