#include "exporters/sentinelctl/reports/checks.h"

#include <algorithm>
#include <cmath>
#include <functional>
#include <iterator>

#include "absl/strings/str_format.h"

#include "exporters/sentinelctl/reports/namesakes.h"

namespace sentinelctl {
namespace {

constexpr double kCheckStepSeconds = 60;
constexpr double kCheckChunkSeconds = 86'400;  // It keeps each query within the limits of Prometheus.
constexpr std::size_t kMaxCheckOutages = 100'000;

// Gives the series of a check the label by which those on its outages name it.
std::string WithScope(const std::string& series) {
  return "label_join(" + series + R"(, "scope", "/", "target_site", "check"))";
}

// Returns what DropOverruled() needs for the checks that `failing` names: the fingerprints, also of a check that has
// just been removed, and `passing` in the form of ha_service_up.
std::string Observers(const std::string& failing, const std::string& passing) {
  return absl::StrFormat(
      R"(last_over_time(site_target_info[7m]) and on (scope) (%1$s) or label_replace(label_replace((%2$s) and on (scope) (%1$s),)"
      R"( "service", "%3$s", "", ""), "__name__", "ha_service_up", "", ""))",
      failing, passing, kServiceOfChecks);
}

// Has a result if an exporter shows an outage that it did not show so long ago.
std::string NewOutage(double seconds) {
  return absl::StrFormat("(%1$s unless %1$s == %1$s offset %2$.0fs)", "ha_last_outage_end_timestamp_seconds", seconds);
}

// Has a result if an outage was ongoing a minute ago, and has vanished without an end, as when its check is removed.
constexpr char kLostOutage[] =
    "(ha_open_outage_start_timestamp_seconds offset 1m unless ha_open_outage_start_timestamp_seconds unless "
    "ha_last_outage_end_timestamp_seconds > ha_open_outage_start_timestamp_seconds offset 1m)";

// An outage stays open while the result of its check is unknown. If one is like that at `to`, this returns a costlier
// form of kLostOutage that also finds it.
absl::StatusOr<std::string> LostOutageQuery(const Prometheus& prometheus, double to) {
  constexpr char kOpen[] = R"(ha_open_outage_start_timestamp_seconds{scope=~".+/.+"})";
  const auto unknown = prometheus.At(
      to, absl::StrFormat("%s and on (job, instance) site_down_objective_seconds unless on (job, instance, scope) %s",
                          kOpen, WithScope("site_check_up")));
  if (!unknown.ok()) return unknown.status();
  if (unknown->empty()) return kLostOutage;
  return absl::StrFormat("(%s or %s offset 1m and on (job, instance, scope) %s)", kLostOutage, kOpen,
                         WithScope("site_check_up offset 1m == 0 and last_over_time(site_check_up[90s] offset 1m)"
                                   " unless (site_check_up and last_over_time(site_check_up[90s]))"));
}

// Appends the outages that the exporters first show, or that are `lost`, at the steps from `from` to `to`.
absl::Status ReadCheckOutages(const Prometheus& prometheus, double from, double to, double step,
                              const std::string& lost, std::vector<Outage>& outages) {
  // A short outage may lie between two scrapes, so an exporter that has had one itself contradicts nothing.
  const std::string passing =
      WithScope(
          "min_over_time(site_check_up[3m]) == 1 and last_over_time(site_check_up[90s]) and site_check_up offset 2m"
          " and site_check_up offset 3m") +
      " unless on (job, instance, scope) " + NewOutage(300);
  const std::string reports =
      absl::StrFormat(R"({__name__=~"ha_last_outage_.+"} and on (job, instance, scope) %s)"
                      R"( or {__name__=~"ha_open_outage_.+"} offset 1m and on (job, instance, scope) %s)"
                      " or %s and on (job, instance) %s",
                      NewOutage(step), lost, kClockOffsetQuery, NewOutage(step));
  const auto all =
      prometheus.Between(from, to, step, reports + " or " + Observers(NewOutage(step) + " or " + lost, passing));
  if (!all.ok()) return all.status();
  std::map<double, std::vector<std::pair<const Labels*, double>>> steps;
  for (const Series& series : *all)
    for (auto& [time, value] : series.values) steps[time].emplace_back(&series.labels, value);
  for (auto& [time, samples] : steps) {
    std::vector<Series> shown;
    for (auto& [labels, value] : samples) shown.push_back({*labels, {{time, value}}});
    std::vector<Outage> of_step = OutagesByExporter(shown);
    DropOverruled(shown, of_step);
    std::ranges::copy_if(of_step, std::back_inserter(outages), IsOfCheck);
    if (outages.size() > kMaxCheckOutages)
      return absl::ResourceExhaustedError(
          absl::StrFormat("more than %d outages of checks; choose a shorter period", kMaxCheckOutages));
  }
  return absl::OkStatus();
}

}  // namespace

absl::StatusOr<std::vector<Outage>> CheckOutagesBetween(const Prometheus& prometheus, double from, double to,
                                                        const std::vector<Outage>& current) {
  const auto lost = LostOutageQuery(prometheus, to);
  if (!lost.ok()) return lost.status();
  std::vector<Outage> reported;
  // The last step must be the end, or a recent outage would be missed.
  for (double last = to; last > from; last -= kCheckChunkSeconds) {
    const double seconds = std::min(kCheckChunkSeconds, last - from);
    const double first = last - kCheckStepSeconds * (std::ceil(seconds / kCheckStepSeconds) - 1);
    // This query is much cheaper than the one for the details, and leaves it only the time that has outages.
    // Its value is the most outages that a check had in two minutes.
    const auto steps = prometheus.Between(
        first, last, kCheckStepSeconds,
        absl::StrFormat("max(((1 + changes(%1$s[2m]) unless %1$s offset 2m or changes(%1$s[2m])) and %2$s or 0 * %3$s)"
                        " and on (job, instance) last_over_time(site_down_objective_seconds[7m]))",
                        "ha_last_outage_end_timestamp_seconds", NewOutage(60), *lost));
    if (!steps.ok()) return steps.status();
    if (steps->empty()) continue;
    const auto& counts = steps->front().values;
    const bool is_crowded = std::ranges::any_of(counts, [](auto& count) { return count.second > 1; });
    const absl::Status status =
        ReadCheckOutages(prometheus, counts.front().first - kCheckStepSeconds, counts.back().first,
                         is_crowded ? 15 : kCheckStepSeconds, *lost, reported);
    if (!status.ok()) return status;
  }
  std::erase_if(reported, [&](auto& outage) { return outage.end < from || outage.start >= to; });
  std::vector<Outage> outages = MergeWithOngoing(std::move(reported), current);
  std::erase_if(outages, std::not_fn(IsOfCheck));
  return outages;
}

absl::StatusOr<std::vector<Outage>> OngoingCheckOutages(const Prometheus& prometheus, double time) {
  // After federation, the series of an outage that has ended remain for minutes.
  constexpr char kOpen[] =
      "(ha_open_outage_start_timestamp_seconds unless "
      "ha_last_outage_end_timestamp_seconds > ha_open_outage_start_timestamp_seconds)";
  const std::string passing = WithScope("site_check_up == 1 and last_over_time(site_check_up[90s])") +
                              " unless on (job, instance, scope) " + kOpen;
  const auto open =
      OutagesAt(prometheus, time,
                absl::StrFormat(R"({__name__=~"ha_open_outage_.+"} and on (job, instance, scope) (%s and on (job, )"
                                "instance, scope) %s) or %s or %s",
                                kOpen, WithScope("site_check_up"), kClockOffsetQuery, Observers(kOpen, passing)));
  if (!open.ok()) return open.status();
  std::vector<Outage> outages;
  std::ranges::copy_if(*open, std::back_inserter(outages), IsOfCheck);
  if (outages.empty()) return outages;
  const auto causes = prometheus.At(
      time, "group by (scope, is) (" +
                WithScope("site_check_cause_info and on (job, instance, target_site, check) site_check_up == 0") + ")");
  if (!causes.ok()) return causes.status();
  std::map<std::string, std::vector<std::string>> by_scope;
  for (const Series& cause : *causes) by_scope[cause.Label("scope")].push_back(cause.Label("is"));
  for (Outage& outage : outages) std::ranges::copy(by_scope[outage.scope], std::back_inserter(outage.causes));
  return outages;
}

absl::StatusOr<std::optional<double>> EndOfLastCheckOutage(const Prometheus& prometheus, double from, double to) {
  // An outage that lasts, or whose check was removed, has no end.
  const auto of = [&](const char* label) {
    return absl::StrFormat(
        R"(label_replace(last_over_time(ha_open_outage_start_timestamp_seconds{%1$s="site_check"}[1d]))"
        R"( + last_over_time(ha_open_outage_seconds{%1$s="site_check"}[1d]), "is", "open", "", ""))"
        R"( or last_over_time(ha_last_outage_end_timestamp_seconds{%1$s="site_check"}[1d]))",
        label);
  };
  const auto ends = prometheus.Between(from, to, kCheckChunkSeconds,
                                       "max(" + of("service") + ") or max(" + of("exported_service") + ")");
  if (!ends.ok()) return ends.status();
  return ends->empty() ? std::nullopt : std::optional(ends->front().last());
}

std::string SampledMinutesQuery(const std::string& series, const std::string& by, double seconds) {
  return absl::StrFormat("count_over_time(group by (%s) (last_over_time(%s[90s]))[%.0fs:1m])", by, series,
                         std::ceil(seconds));
}

absl::StatusOr<std::map<std::string, double>> MonitoredSecondsOfChecks(const Prometheus& prometheus, double from,
                                                                       double to) {
  // A check whose result was never known has only this series.
  const auto configured = prometheus.At(to, R"(group by (scope) (site_target_info{check!=""}))");
  if (!configured.ok()) return configured.status();
  std::map<std::string, double> seconds;
  for (const Series& series : *configured) seconds[series.Label("scope")] = 0;
  for (double last = to; last > from; last -= kCheckChunkSeconds) {
    const auto minutes = prometheus.At(
        last, WithScope(SampledMinutesQuery(R"(site_check_up{check!~"public|provider"})", "target_site, check",
                                            std::min(kCheckChunkSeconds, last - from))));
    if (!minutes.ok()) return minutes.status();
    for (const Series& series : *minutes)
      seconds[series.Label("scope")] += std::min(kCheckChunkSeconds, 60 * series.last());
  }
  return seconds;
}

}  // namespace sentinelctl
