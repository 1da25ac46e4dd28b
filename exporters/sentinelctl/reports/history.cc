#include "exporters/sentinelctl/reports/outages.h"

#include <algorithm>
#include <functional>
#include <iterator>
#include <map>
#include <set>
#include <tuple>
#include <utility>

#include "absl/strings/str_format.h"

namespace sentinelctl {
namespace {

constexpr double kAroundEventSeconds = 120;  // By then an exporter usually knows an event's cause and phases.
constexpr std::size_t kMaxEventMinutes = 1000;

// Returns the minutes in which an exporter showed a new event or loss, or stopped showing an ongoing outage.
absl::StatusOr<std::set<double>> EventMinutes(const Prometheus& prometheus, double from, double to, bool whole_only) {
  std::vector<std::string> queries = {
      absl::StrFormat("last_over_time(%1$s{%2$s}[1m] offset 1m) unless last_over_time(%1$s[1m])",
                      "ha_open_outage_seconds", kWithoutChecks),
      // An outage stays open while its exporter does not know the state.
      "ha_open_outage_start_timestamp_seconds and last_over_time(ha_service_up[1m] offset 1m) == 0"
      " unless last_over_time(ha_service_up[1m])"};
  for (const char* metric : {"ha_last_outage_end_timestamp_seconds", "ha_last_failover_timestamp_seconds",
                             "ha_last_failover_lost_high_seconds", "ha_last_failover_lost_low_seconds",
                             "postgres_ha_last_incident_timestamp_seconds"})
    queries.push_back(ChangesOf(absl::StrFormat("%s{%s}", metric, kWithoutChecks)));
  std::set<double> minutes = {to};
  for (const std::string& query : queries) {
    const auto changed = prometheus.Between(from, to, 60, query);
    if (!changed.ok()) return changed.status();
    for (const Series& series : *changed) {
      const bool is_part =
          series.labels.contains("scope") && !IsWholeService(series.Label("service"), series.Label("scope"));
      if (whole_only && is_part) continue;
      std::optional<double> last;
      for (auto& [time, value] : series.values)
        if (std::exchange(last, value) != value) minutes.insert(time);
    }
  }
  return minutes;
}

// Splits raw samples into scrapes. An instant query would mix them: without a staleness marker, as after a reboot or
// with federation, the series of an earlier outage remain for minutes. A store that merges replicas may give the
// samples of one scrape different times, so a scrape lasts until a series repeats.
std::vector<std::vector<Series>> ScrapesOf(const std::vector<Series>& all) {
  std::map<Labels, std::map<double, std::map<const Series*, double>>> targets;
  for (const Series& series : all) {
    auto& moments = targets[TargetLabels(series)];
    for (auto& [time, value] : series.values) moments[time][&series] = value;
  }
  std::vector<std::vector<Series>> scrapes;
  for (auto& [target, moments] : targets) {
    std::set<const Series*> seen;
    scrapes.emplace_back();
    for (auto& [time, samples] : moments) {
      if (std::ranges::any_of(samples, [&](auto& sample) { return seen.contains(sample.first); })) {
        seen.clear();
        scrapes.emplace_back();
      }
      for (auto& [series, value] : samples) {
        seen.insert(series);
        if (series->Label("__name__") != "sentinel_exporter_time_seconds") {
          scrapes.back().push_back({series->labels, {{time, value}}});
          continue;
        }
        scrapes.back().push_back({target, {{time, value - time}}});
        scrapes.back().back().labels["__name__"] = "ahead_seconds";
      }
    }
  }
  return scrapes;
}

// The times of a finished event stay as first reported, because the exporter's clock may have been set since.
void UpdateReport(const Outage& later, Outage& known) {
  if (known.ongoing) known = later;
  if (!later.causes.empty()) known.causes = later.causes;
  if (known.change.kind.empty()) known.change = later.change;
  if (known.change.kind != later.change.kind || known.change.to != later.change.to) return;
  if (later.change.lost) known.change.lost = later.change.lost;
  if (!later.change.phases.empty()) known.change.phases = later.change.phases;
}

// Returns each event once for each exporter. An outage whose end no scrape showed is still `ongoing`.
absl::StatusOr<std::vector<Outage>> ReportsAround(const Prometheus& prometheus, const std::set<double>& minutes) {
  std::map<std::tuple<Labels, std::string, std::string, double, bool>, Outage> events;
  double read_until = 0;
  for (const double minute : minutes) {
    const double begin = std::max(read_until, minute - kAroundEventSeconds);
    read_until = std::min(*minutes.rbegin(), minute + kAroundEventSeconds);
    if (begin >= read_until) continue;
    const auto raw = prometheus.At(
        read_until,
        absl::StrFormat("%s[%.0fs]", OutageSeries("|sentinel_exporter_time_seconds"), read_until - begin + 1));
    if (!raw.ok()) return raw.status();
    for (const std::vector<Series>& scrape : ScrapesOf(*raw))
      for (const Outage& report : OutagesByExporter(scrape)) {
        const std::string kind = report.was_down ? "" : report.change.kind;
        const std::tuple key(report.target, report.Name(), kind, report.stated_start, report.ongoing);
        UpdateReport(report, events.try_emplace(key, report).first->second);
      }
  }
  // Only the last report of a switchover counts, because its loss may be measured later.
  std::erase_if(events, [](auto& event) { return IsRoutine(event.second); });
  // An estimated start moves while the outage lasts, so the earlier reports of an outage may have another key.
  std::map<std::pair<Labels, std::string>, std::vector<Outage>> sources;
  for (auto& [key, report] : events) sources[{report.target, report.Name()}].push_back(std::move(report));
  std::vector<Outage> reports;
  for (auto& [source, own] : sources) std::ranges::move(MergeOutages(std::move(own)), std::back_inserter(reports));
  return reports;
}

// An exporter that returns reports the change that it has missed, however long ago another one observed it.
void DropRepeatedChanges(std::vector<Outage>& outages) {
  std::map<std::string, Change> last_by_service;
  for (Outage& outage : outages) {
    if (outage.change.to.empty()) continue;
    Change& last = last_by_service[outage.Name()];
    if (outage.change.kind == "unseen" && outage.change.from == last.from && outage.change.to == last.to)
      outage.change = {};
    else
      last = outage.change;
  }
  std::erase_if(outages, [](auto& outage) { return !outage.was_down && outage.change.kind.empty(); });
}

}  // namespace

absl::StatusOr<History> OutagesBetween(const Prometheus& prometheus, double from, double to,
                                       const std::vector<Outage>& current, bool whole_only) {
  auto minutes = EventMinutes(prometheus, from, to, whole_only);
  if (!minutes.ok()) return minutes.status();
  History history;
  if (minutes->size() > kMaxEventMinutes) {
    minutes->erase(minutes->begin(), std::prev(minutes->end(), kMaxEventMinutes));
    history.listed_from = from = *minutes->begin();
  }
  const auto reports = ReportsAround(prometheus, *minutes);
  if (!reports.ok()) return reports.status();
  const auto is_wanted = [&](const Outage& outage) {
    return outage.end >= from && outage.start < to && (!whole_only || IsWholeService(outage.service, outage.scope));
  };
  std::ranges::copy_if(*reports, std::back_inserter(history.reports), is_wanted);
  history.outages = MergeWithOngoing(history.reports, current);
  std::erase_if(history.outages, std::not_fn(is_wanted));
  if (const absl::Status status = DropContradicted(prometheus, history.outages); !status.ok()) return status;
  DropRepeatedChanges(history.outages);
  return history;
}

}  // namespace sentinelctl
