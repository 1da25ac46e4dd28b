#include "exporters/sentinelctl/reports/checks.h"

#include <algorithm>
#include <cmath>
#include <iterator>

#include "absl/strings/str_format.h"

namespace sentinelctl {
namespace {

constexpr double kCheckStepSeconds = 60;
constexpr double kCheckChunkSeconds = 86'400;  // It keeps each query within the limits of Prometheus.
constexpr std::size_t kMaxCheckOutages = 100'000;

// Gives the series of a check the label by which those on its outages name it.
std::string WithScope(const std::string& series) {
  return "label_join(" + series + R"(, "scope", "/", "target_site", "check"))";
}

// Has a result if an exporter shows an outage that it did not show so long ago.
std::string NewOutage(const char* offset) {
  constexpr char kEnd[] = "ha_last_outage_end_timestamp_seconds";
  return absl::StrFormat("(%s unless %s == %s offset %s)", kEnd, kEnd, kEnd, offset);
}

// Appends the outages that the exporters first show at the steps from `from` to `to`.
absl::Status ReadCheckOutages(const Prometheus& prometheus, double from, double to, std::vector<Outage>& outages) {
  // A short outage may lie between two scrapes, so an exporter that has had one itself contradicts nothing.
  const std::string contradicted = WithScope("min_over_time(site_check_up[3m]) == 1 and site_check_up offset 3m") +
                                   " unless on (job, instance, scope) " + NewOutage("5m");
  const auto all = prometheus.Between(
      from, to, kCheckStepSeconds,
      absl::StrFormat(R"({__name__=~"ha_last_outage_.+"} and on (job, instance, scope) (%s unless on (scope) (%s)))"
                      " or %s and on (job, instance) %s",
                      NewOutage("1m"), contradicted, kClockOffsetQuery, NewOutage("1m")));
  if (!all.ok()) return all.status();
  std::map<double, std::vector<std::pair<const Labels*, double>>> steps;
  for (const Series& series : *all)
    for (auto& [time, value] : series.values) steps[time].emplace_back(&series.labels, value);
  for (auto& [time, samples] : steps) {
    std::vector<Series> shown;
    for (auto& [labels, value] : samples) shown.push_back({*labels, {{time, value}}});
    std::ranges::copy_if(OutagesByExporter(shown), std::back_inserter(outages), IsOfCheck);
    if (outages.size() > kMaxCheckOutages)
      return absl::ResourceExhaustedError(
          absl::StrFormat("more than %d outages of checks; choose a shorter period", kMaxCheckOutages));
  }
  return absl::OkStatus();
}

}  // namespace

absl::StatusOr<std::vector<Outage>> CheckOutagesBetween(const Prometheus& prometheus, double from, double to) {
  std::vector<Outage> reported;
  // The last step must be the end, or a recent outage would be missed.
  for (double last = to; last > from; last -= kCheckChunkSeconds) {
    const double seconds = std::min(kCheckChunkSeconds, last - from);
    const double first = last - kCheckStepSeconds * (std::ceil(seconds / kCheckStepSeconds) - 1);
    // This query is much cheaper than the one for the details, and leaves it only the time that has outages.
    const auto steps =
        prometheus.Between(first, last, kCheckStepSeconds,
                           "group(" + NewOutage("1m") + " and on (job, instance) site_down_objective_seconds)");
    if (!steps.ok()) return steps.status();
    if (steps->empty()) continue;
    const absl::Status status =
        ReadCheckOutages(prometheus, steps->front().values.front().first, steps->front().last_time(), reported);
    if (!status.ok()) return status;
  }
  std::map<std::string, std::vector<Outage>> by_scope;
  for (Outage& outage : reported)
    if (outage.end >= from && outage.start < to) by_scope[outage.scope].push_back(std::move(outage));
  std::vector<Outage> outages;
  for (auto& [scope, own] : by_scope) std::ranges::move(MergeOutages(std::move(own)), std::back_inserter(outages));
  std::ranges::stable_sort(outages, {}, &Outage::start);
  return outages;
}

absl::StatusOr<std::vector<Outage>> OngoingCheckOutages(const Prometheus& prometheus, double time) {
  const std::string up = WithScope("site_check_up");
  // After federation, the series of an outage that has ended remain for minutes.
  constexpr char kOpen[] =
      "(ha_open_outage_start_timestamp_seconds unless "
      "ha_last_outage_end_timestamp_seconds > ha_open_outage_start_timestamp_seconds)";
  const auto open = prometheus.At(
      time,
      absl::StrFormat(R"({__name__=~"ha_open_outage_.+"} and on (job, instance, scope) (%s and on (job, )"
                      "instance, scope) %s) unless on (scope) (%s == 1 unless on (job, instance, scope) %s) or %s",
                      kOpen, up, up, kOpen, kClockOffsetQuery));
  if (!open.ok()) return open.status();
  std::vector<Outage> outages;
  std::ranges::copy_if(OutagesIn(*open), std::back_inserter(outages), IsOfCheck);
  if (outages.empty()) return outages;
  const auto causes = prometheus.At(
      time, "group by (scope, is) (" +
                WithScope("site_check_cause_info and on (job, instance, target_site, check) site_check_up == 0") + ")");
  if (!causes.ok()) return causes.status();
  for (Outage& outage : outages)
    for (const Series& cause : *causes)
      if (cause.Label("scope") == outage.scope) outage.causes.push_back(cause.Label("is"));
  return outages;
}

absl::StatusOr<std::optional<double>> EndOfLastCheckOutage(const Prometheus& prometheus, double from, double to) {
  const auto ends = prometheus.Between(
      from, to, kCheckChunkSeconds,
      R"(max(last_over_time(ha_last_outage_end_timestamp_seconds{service="site_check"}[1d]))"
      R"( or last_over_time(ha_last_outage_end_timestamp_seconds{exported_service="site_check"}[1d])))");
  if (!ends.ok()) return ends.status();
  return ends->empty() ? std::nullopt : std::optional(ends->front().last());
}

absl::StatusOr<std::map<std::string, double>> MonitoredSecondsOfChecks(const Prometheus& prometheus, double from,
                                                                       double to) {
  std::map<std::string, double> seconds;
  for (double last = to; last > from; last -= kCheckChunkSeconds) {
    const auto minutes = prometheus.At(
        last,
        WithScope(absl::StrFormat(
            R"(count_over_time(group by (target_site, check) (site_check_up{check!~"public|provider"})[%.0fs:1m]))",
            std::ceil(std::min(kCheckChunkSeconds, last - from)))));
    if (!minutes.ok()) return minutes.status();
    for (const Series& series : *minutes) seconds[series.Label("scope")] += 60 * series.last();
  }
  return seconds;
}

}  // namespace sentinelctl
