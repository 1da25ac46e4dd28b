#include "exporters/sentinelctl/reports/month_sums.h"

#include <algorithm>
#include <cmath>
#include <optional>

#include "absl/strings/str_format.h"

#include "common/text/utc_text.h"

namespace sentinelctl {
namespace {

constexpr double kSumStepSeconds = 3600;
constexpr double kCarriedSeconds = 86'400;  // After a longer pause of Prometheus, the rules begin anew.
constexpr double kEvaluationSeconds = 60;
constexpr double kInstantSeconds = 0.001;  // The resolution of timestamps in Prometheus.
// The earliest among the current scrapes applies, because new sums follow the exporter that has counted the most.
constexpr char kLastScrapeQuery[] =
    "min by (service, exported_service, scope) (timestamp(ha_unavailable_seconds_total) > time() - 60)"
    " or max by (service, exported_service, scope) (timestamp(ha_unavailable_seconds_total))";

using ServiceAndScopeKey = std::pair<std::string, std::string>;

ServiceAndScopeKey ServiceKeyOf(const Labels& labels) { return {LabelOf(labels, "service"), LabelOf(labels, "scope")}; }

// Replicas of Prometheus repeat each sum, and the highest applies.
void TakeSum(const Labels& labels, double seconds, Totals& totals) {
  for (auto [kind, total] : {std::pair{"down", &totals.down_seconds},
                             {"planned", &totals.planned_seconds},
                             {"watched", &totals.watched_seconds}})
    if (LabelOf(labels, "is") == kind) *total = std::max(*total, seconds);
}

bool IsSameMonth(double a, double b) { return UtcText(std::floor(a), "%Y%m") == UtcText(std::floor(b), "%Y%m"); }

// Reads the sums at both ends of the period and at the end of each hour, and so of each month. It begins a day early,
// because Prometheus may have been off when the period began.
absl::StatusOr<std::map<ServiceAndScopeKey, SumsByTime>> ReadSums(const Prometheus& prometheus, const Period& period) {
  const auto within = [](double seconds) {
    return absl::StrFormat("max by (service, scope, is) (last_over_time(month:seconds[%.0fs]))", std::floor(seconds));
  };
  const double first = std::floor(period.from / kSumStepSeconds) * kSumStepSeconds - kCarriedSeconds - kInstantSeconds;
  Readings readings;
  absl::Status status =
      AddReadings(prometheus.Between(first, period.to, kSumStepSeconds, within(kSumStepSeconds - 1)), readings);
  for (const double time : {period.from, period.to})
    if (const double seconds = std::fmod(time, kSumStepSeconds); seconds >= 1)
      status.Update(AddReadings(prometheus.At(time, within(seconds)), readings));
  if (!status.ok()) return status;
  std::map<ServiceAndScopeKey, SumsByTime> sums;
  for (auto& [labels, values] : readings)
    for (auto& [time, seconds] : values) TakeSum(labels, seconds, sums[ServiceKeyOf(labels)][time]);
  return sums;
}

// The first sums of a service within an hour.
struct FirstSums {
  double time = 0;
  Totals totals = {};
};
using FirstSumsByService = std::map<ServiceAndScopeKey, FirstSums>;

// Reads the samples themselves, from the last full hour to `time`.
absl::StatusOr<FirstSumsByService> ReadFirstSums(const Prometheus& prometheus, double time) {
  auto samples =
      prometheus.At(time, absl::StrFormat("month:seconds[%.0fs]", std::ceil(std::fmod(time, kSumStepSeconds))));
  if (!samples.ok()) return samples.status();
  std::ranges::sort(*samples, {}, [](const Series& series) { return series.values.front().first; });
  FirstSumsByService all;
  for (const Series& series : *samples) {
    const auto [sampled, seconds] = series.values.front();
    FirstSums& first = all.try_emplace(ServiceKeyOf(series.labels), FirstSums{sampled}).first->second;
    if (sampled < first.time + kEvaluationSeconds) TakeSum(series.labels, seconds, first.totals);
  }
  // The rules count from the scrape that they first saw, and not from their evaluation.
  std::map<double, std::vector<Series>> scrapes;
  for (auto& [service, first] : all) {
    if (!scrapes.contains(first.time)) {
      auto scraped = prometheus.At(first.time, kLastScrapeQuery);
      if (!scraped.ok()) return scraped.status();
      scrapes[first.time] = *std::move(scraped);
    }
    for (const Series& scrape : scrapes.at(first.time))
      if (ServiceKeyOf(scrape.labels) == service && IsSameMonth(scrape.last(), first.time)) first.time = scrape.last();
  }
  return all;
}

// A reading may be an hour older than its time, so only a shorter distance proves that the rules carried their sums.
bool Continues(const SumsByTime::value_type& before, const SumsByTime::value_type& after) {
  if (after.first - before.first > kCarriedSeconds - kSumStepSeconds + 1) return false;
  return !IsSameMonth(before.first, after.first) || after.second.watched_seconds >= before.second.watched_seconds;
}

void AddGrowth(const Totals& before, const Totals& after, Totals& totals) {
  totals.down_seconds += after.down_seconds - before.down_seconds;
  totals.planned_seconds += after.planned_seconds - before.planned_seconds;
  totals.watched_seconds += after.watched_seconds - before.watched_seconds;
}

}  // namespace

absl::Status AddReadings(const absl::StatusOr<std::vector<Series>>& found, Readings& readings) {
  if (!found.ok()) return found.status();
  for (const Series& series : *found) readings[series.labels].insert(series.values.begin(), series.values.end());
  return absl::OkStatus();
}

absl::StatusOr<SummedParts> ReadSummedParts(const Prometheus& prometheus, const Period& period) {
  const auto all = ReadSums(prometheus, period);
  if (!all.ok()) return all.status();
  SummedParts summed;
  std::map<double, FirstSumsByService> first_sums;  // Most services begin in the same hour.
  for (auto& [service, sums] : *all) {
    const SumsByTime::value_type* last = nullptr;
    for (auto& reading : sums) {
      const auto* before = std::exchange(last, &reading);
      const auto& [time, totals] = reading;
      if (time <= period.from + kInstantSeconds) continue;
      std::vector<SummedPart>& parts = summed[service];
      if (before != nullptr && Continues(*before, reading)) {
        if (parts.empty()) parts.push_back({.from = period.from});
        AddGrowth(IsSameMonth(before->first, time) ? before->second : Totals(), totals, parts.back().totals);
        parts.back().to = time;
        continue;
      }
      if (!first_sums.contains(time)) {
        auto read = ReadFirstSums(prometheus, time);
        if (!read.ok()) return read.status();
        first_sums[time] = *std::move(read);
      }
      const FirstSums first = first_sums.at(time).try_emplace(service, FirstSums{time, totals}).first->second;
      // The sums begin anew each month, so they hold nothing from before a period that includes that beginning.
      const bool is_all_within = parts.empty() && !IsSameMonth(period.from - 1, time);
      const double from = std::max(first.time, parts.empty() ? period.from : parts.back().to);
      parts.push_back({.from = from, .to = time, .earlier = is_all_within ? first.totals : Totals()});
      AddGrowth(first.totals, totals, parts.back().totals);
    }
  }
  return summed;
}

absl::StatusOr<std::map<std::string, SumsByTime>> ReadOldestSumsOfChecks(const Prometheus& prometheus,
                                                                         const Period& period) {
  std::map<std::string, SumsByTime> sums;
  const auto evaluations = prometheus.Between(period.from + kSumStepSeconds, period.to + kSumStepSeconds,
                                              kSumStepSeconds, "min(min_over_time(month:check_timestamp_seconds[1h]))");
  if (!evaluations.ok()) return evaluations.status();
  if (evaluations->empty()) return sums;
  const double oldest = evaluations->front().values.front().second + kInstantSeconds;
  if (oldest > period.to || IsSameMonth(period.from - 1, oldest)) return sums;
  const auto found = prometheus.Between(oldest, std::min(period.to, oldest + kSumStepSeconds), kSumStepSeconds / 4,
                                        "max by (scope, is) (month:check_seconds)");
  if (!found.ok()) return found.status();
  for (const Series& series : *found)
    for (auto& [time, seconds] : series.values) TakeSum(series.labels, seconds, sums[series.Label("scope")][time]);
  // Sums that began only then, or later, hold nothing that the samples lack.
  std::erase_if(sums, [&](auto& check) {
    const auto& [time, first] = *check.second.begin();
    return time > oldest + kEvaluationSeconds || first.watched_seconds <= 2 * kEvaluationSeconds;
  });
  return sums;
}

}  // namespace sentinelctl
