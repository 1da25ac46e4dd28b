// Rebuilds the forecasts from their series. An exporter that is down leaves no series, so most of this file looks for
// what should be there and is not.
#include <algorithm>
#include <cmath>
#include <set>

#include "absl/strings/str_format.h"

#include "common/endpoint/host_port.h"
#include "common/forecast/next_failure.h"
#include "common/verdict/words.h"
#include "exporters/sentinelctl/environment.h"
#include "exporters/sentinelctl/live/snapshot.h"

namespace sentinelctl {
namespace {

// A range vector has the times of the samples. An instant vector would repeat them for five minutes.
constexpr char kRecentSamples[] =
    R"({__name__=~"ha_without.*|ha_r[tp]o_objective_seconds|ha_look_interval_seconds|ha_service_up)"
    R"(|ha_machine_has_server|ha_unmatched_info|backup_place_state|ha_cause_level_info"}[%ds])";
constexpr char kEarlierForecasts[] = "last_over_time(ha_without[1d])";
// An exporter is recognized by its earlier series. One that has none can only be recognized by a default name or port.
constexpr char kExportersDown[] =
    R"((up == 0) and on (job, instance) (last_over_time(sentinel_exporter_time_seconds[30d]))"
    R"( or last_over_time(ha_without[1d]) or up{instance=~".*:1006[1-5]"})"
    R"re( or up{job=~"(.*/)?(postgres-ha|redis-sentinel|pihole|backup-status|site-probe)"}))re";

// The series of one target's last scrape, by metric, service, scope, and the labels `by` and `gone`.
using ScrapeKey = std::vector<std::string>;
using LastScrape = std::map<ScrapeKey, const Series*>;

// Prometheus renames a label of the exporter if the target has one of the same name.
std::string OwnLabel(const Series& series, const std::string& name) {
  return series.Label(series.labels.contains("exported_" + name) ? "exported_" + name : name);
}

// The labels that all series of one scrape share.
Labels TargetOf(const Series& series) {
  Labels labels = TargetLabels(series);
  for (const std::string own : {"machine", "target_site", "kind", "name", "backup", "place", "state", "who", "cause",
                                "cause_level", "cause_alert"}) {
    labels.erase(own);
    labels.erase("exported_" + own);
  }
  return labels;
}

ScrapeKey ServiceKey(const std::string& metric, const Series& series) {
  return {metric, series.Label("service"), series.Label("scope"), "", ""};
}

ScrapeKey FailureKey(const std::string& metric, const Series& series) {
  return {metric, series.Label("service"), series.Label("scope"), series.Label("by"), series.Label("gone")};
}

ScrapeKey KeyOf(const Series& series) {
  const std::string metric = series.Label("__name__");
  if (metric == "ha_machine_has_server") return {metric, OwnLabel(series, "machine")};
  if (metric == "ha_unmatched_info") return {metric, OwnLabel(series, "kind"), OwnLabel(series, "name")};
  if (metric == "backup_place_state") return {metric, OwnLabel(series, "backup"), "place " + OwnLabel(series, "place")};
  if (metric == "ha_cause_level_info") {
    // The outage of a route, such as postgres_rw, is one of its service.
    const std::string service = series.Label("service");
    return {metric, service.substr(0, service.find('_')), series.Label("scope"), series.Label("cause_level")};
  }
  return FailureKey(metric, series);
}

// A series that the last scrape no longer had, such as the previous outcome of a forecast, is left out.
std::map<Labels, LastScrape> LastScrapes(const std::vector<Series>& recent) {
  std::map<Labels, double> times;
  for (const Series& series : recent) {
    double& time = times[TargetOf(series)];
    time = std::max(time, series.last_time());
  }
  std::map<Labels, LastScrape> scrapes;
  for (const Series& series : recent)
    if (const Labels target = TargetOf(series); series.last_time() == times[target])
      scrapes[target][KeyOf(series)] = &series;
  return scrapes;
}

// Returns an unknown forecast for the failure that `series` is about. `named` are the labels that name its environment.
ReportedForecast FailureOf(const Series& series, const LabelNames& named) {
  const auto exporter = ParseHostPort(series.Label("instance"), 80);
  return {{series.Label("service"), series.Label("scope"), ByNamed(series.Label("by")), series.Label("gone")},
          exporter.ok() ? exporter->host : series.Label("instance"),
          {},
          EnvironmentText(EnvironmentOf(series, named))};
}

Tri MeetsObjective(std::optional<double> seconds, std::optional<double> objective_seconds) {
  if (seconds == 0) return true;
  return seconds && objective_seconds ? Tri(*seconds <= *objective_seconds) : Tri();
}

void ReadOutcome(const Series& series, const LastScrape& scrape, Forecast& forecast) {
  const auto value = [&](const ScrapeKey& key) {
    const auto found = scrape.find(key);
    return found == scrape.end() ? std::nullopt : std::optional(found->second->last());
  };
  forecast.after = AfterNamed(series.Label("after"));
  forecast.seconds = value(FailureKey("ha_without_seconds", series));
  forecast.lost_seconds = value(FailureKey("ha_without_lost_seconds", series));
  if (forecast.after == After::kWorks) forecast.lost_seconds = 0;  // Only a failover loses writes.
  const Tri within = Both(MeetsObjective(forecast.seconds, value(ServiceKey("ha_rto_objective_seconds", series))),
                          MeetsObjective(forecast.lost_seconds, value(ServiceKey("ha_rpo_objective_seconds", series))));
  if (!within.IsUnknown())
    forecast.within_objectives = within.IsYes();
  else if (forecast.after != After::kByHand && forecast.after != After::kDown)
    forecast.remedy = "The exporter has the reason: use --exporter and --explain.";
  if (scrape.contains({"ha_cause_level_info", forecast.service, forecast.scope, "outage"})) DoubtDuringOutage(forecast);
}

// Prometheus replicas repeat each forecast.
void AddOnce(ReportedForecast forecast, std::set<std::string>& added, Snapshot& snapshot) {
  const std::string key = absl::StrFormat("%s\n%s\n%s\n%s\n%s\n%s\n%d %g %g", forecast.exporter_host,
                                          forecast.environment, forecast.service, forecast.scope,
                                          std::string(forecast.by), forecast.gone, static_cast<int>(forecast.after),
                                          forecast.seconds.value_or(-1), forecast.lost_seconds.value_or(-1));
  if (added.insert(key + (forecast.within_objectives == false ? " missed" : "")).second)
    snapshot.forecasts.push_back(std::move(forecast));
}

// Whether an old forecast is obsolete rather than missing: its target is still scraped, or the same forecast now comes
// from another Prometheus replica or from a pod that replaced the exporter.
bool IsSuperseded(const Series& old, const std::map<Labels, LastScrape>& scrapes, const LabelNames& kept) {
  const auto without_address = [](Labels labels) {
    labels.erase("instance");
    labels.erase("pod");
    return labels;
  };
  const Labels target = TargetOf(old);
  return scrapes.contains(target) || std::any_of(scrapes.begin(), scrapes.end(), [&](auto& scrape) {
           const auto same = scrape.second.find(FailureKey("ha_without", old));
           if (same == scrape.second.end() || EnvironmentOf(*same->second, kept) != EnvironmentOf(old, kept))
             return false;
           return same->second->Label("instance") == old.Label("instance") ||
                  without_address(scrape.first) == without_address(target);
         });
}

// The exporters of PostgreSQL and Redis discover their servers, and may know too few while the state is unknown.
void AddUndiscovered(const LastScrape& scrape, std::set<std::string>& gaps) {
  for (auto& [key, series] : scrape) {
    const std::string service = series->Label("service");
    const bool monitored = key[0] == "ha_look_interval_seconds" && TraitsOf(service).is_database;
    if (monitored && !scrape.contains(ServiceKey("ha_service_up", *series)))
      gaps.insert(series->Label("instance") + " does not know the state of " + service + " " + series->Label("scope"));
  }
}

void AddMatching(const LastScrape& scrape, Snapshot& snapshot) {
  MachineList& machines = snapshot.machine_lists.emplace_back();
  for (auto& [key, series] : scrape) {
    if (key[0] == "ha_machine_has_server")
      machines.push_back({OwnLabel(*series, "machine"), OwnLabel(*series, "target_site")});
    if (key[0] == "ha_unmatched_info")
      snapshot.unmatched.push_back({OwnLabel(*series, "kind"), OwnLabel(*series, "name"),
                                    "The configuration of " + series->Label("instance") + " does not match " +
                                        OwnLabel(*series, "name") + ". Its status page has the remedy."});
  }
}

}  // namespace

Snapshot ReadPrometheus(const Prometheus& prometheus, const LabelNames& kept, Duration max_age) {
  const int max_age_seconds = static_cast<int>(std::ceil(Seconds(max_age)));
  // The earlier forecasts come first, so that a target that appears between the queries is not taken for a stale one.
  const auto earlier = prometheus.At(std::nullopt, kEarlierForecasts);
  const auto down = earlier.ok() ? prometheus.At(std::nullopt, kExportersDown) : earlier;
  const auto recent = down.ok() ? prometheus.At(std::nullopt, absl::StrFormat(kRecentSamples, max_age_seconds)) : down;
  if (!recent.ok()) return {.gaps = {std::string(recent.status().message())}};

  Snapshot snapshot;
  std::set<std::string> added;
  std::set<std::string> gaps;
  const LabelNames named = SeparateEnvironments(*earlier, kept).size() > 1 ? kept : LabelNames();
  const auto scrapes = LastScrapes(*recent);
  for (auto& [target, scrape] : scrapes) {
    AddUndiscovered(scrape, gaps);
    AddMatching(scrape, snapshot);
    for (auto& [key, series] : scrape) {
      if (key[0] != "ha_without") continue;
      ReportedForecast forecast = FailureOf(*series, named);
      ReadOutcome(*series, scrape, forecast);
      if (const auto location = scrape.find({"backup_place_state", forecast.scope, forecast.gone});
          location != scrape.end())
        forecast.site = OwnLabel(*location->second, "target_site");
      AddOnce(std::move(forecast), added, snapshot);
    }
  }
  for (const Series& series : *earlier) {
    if (IsSuperseded(series, scrapes, kept)) continue;
    ReportedForecast forecast = FailureOf(series, named);
    forecast.why = "Prometheus has no forecast from " + series.Label("instance") + " of the last " +
                   RoundedInWords(max_age_seconds) + ".";
    forecast.stale = true;
    forecast.remedy = "Check the scrape, raise --max-age, or use --exporter.";
    AddOnce(std::move(forecast), added, snapshot);
  }
  for (const Series& series : *down)
    if (series.last() == 0)
      gaps.insert("the exporter " + series.Label("instance") + " (job " + series.Label("job") + ") is down");
  if (!prometheus.partial().empty()) gaps.insert("the response of Prometheus is partial: " + prometheus.partial());
  if (snapshot.forecasts.empty() && gaps.empty()) gaps.insert("Prometheus has no forecasts (ha_without)");
  snapshot.gaps.assign(gaps.begin(), gaps.end());
  return snapshot;
}

}  // namespace sentinelctl
