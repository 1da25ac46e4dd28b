#include "exporters/sentinelctl/reports/outages.h"

#include <algorithm>
#include <cmath>
#include <iterator>
#include <map>
#include <set>
#include <tuple>
#include <utility>

#include "absl/strings/str_format.h"

namespace sentinelctl {
namespace {

constexpr int kHistoryStepSeconds = 60;
constexpr double kLossKnownSeconds = 120;  // By then an exporter usually knows what a failover lost.
constexpr std::size_t kMaxUpdates = 500;

// One exporter's series about the last event of one kind.
struct EventSource {
  Labels target;
  std::string service;
  std::string scope;
  std::string kind;  // "outage", "change", or the kind of a PostgreSQL incident.
  bool operator<(const EventSource& other) const {
    return std::tie(target, service, scope, kind) < std::tie(other.target, other.service, other.scope, other.kind);
  }
  bool operator==(const EventSource&) const = default;
};

// The sources that showed a new event, by the time at which they first did.
using Updates = std::map<double, std::set<EventSource>>;

EventSource SourceOf(const Outage& outage) {
  const std::string kind = outage.was_down ? "outage" : outage.change.to.empty() ? outage.change.kind : "change";
  return {outage.target, outage.service, outage.scope, kind};
}

// An empty `kind` stands for the series of PostgreSQL incidents, which have it as a label.
EventSource SourceOf(const Series& series, const std::string& kind) {
  if (kind.empty()) return {TargetLabels(series), "postgres", series.Label("pg_cluster"), series.Label("kind")};
  return {TargetLabels(series), series.Label("service"), series.Label("scope"), kind};
}

absl::StatusOr<Updates> ReadUpdates(const Prometheus& prometheus, double from, double to, bool whole_only) {
  Updates updates;
  std::map<EventSource, double> last_values;
  for (auto& [metric, kind] : {std::pair{"ha_last_outage_end_timestamp_seconds", "outage"},
                               {"ha_last_failover_timestamp_seconds", "change"},
                               {"postgres_ha_last_incident_timestamp_seconds", ""}}) {
    // Only the changed values are requested, which keeps the response for a month small.
    const std::string own = absl::StrFormat("%s{%s}", metric, kWithoutChecks);
    const auto changed =
        prometheus.Between(from, to, kHistoryStepSeconds,
                           absl::StrFormat("%s unless %s == %s offset %ds", own, own, own, kHistoryStepSeconds));
    if (!changed.ok()) return changed.status();
    for (const Series& series : *changed) {
      const EventSource source = SourceOf(series, kind);
      if (whole_only && !IsWholeService(source.service, source.scope)) continue;
      for (auto& [time, value] : series.values)
        if (std::exchange(last_values[source], value) != value) updates[time].insert(source);
    }
  }
  return updates;
}

// Appends the events that `sources` show at `time`, and removes the sources that had one.
absl::Status ReadEvents(const Prometheus& prometheus, double time, std::set<EventSource>& sources,
                        std::vector<Outage>& outages) {
  if (sources.empty()) return absl::OkStatus();
  const auto series = prometheus.At(time, kOutageQuery);
  if (!series.ok()) return series.status();
  for (const Outage& outage : OutagesByExporter(*series)) {
    if (outage.ongoing || sources.erase(SourceOf(outage)) == 0) continue;
    if (outage.was_down && !outage.change.kind.empty())
      sources.erase({outage.target, outage.service, outage.scope, "change"});
    outages.push_back(outage);
  }
  return absl::OkStatus();
}

// The loss may be known only once the old master returns, so this reads it as late as the exporter still shows it.
absl::Status UpdateLosses(const Prometheus& prometheus, double to, std::vector<Outage>& outages) {
  for (Outage& outage : outages) {
    Change& change = outage.change;
    if (change.kind.empty() || outage.service == "site" || (change.lost && change.lost->high_seconds)) continue;
    double until = to;
    for (const Outage& other : outages) {
      const bool same_service = other.service == outage.service && other.scope == outage.scope;
      if (same_service && !other.change.kind.empty() && other.change.time > change.time)
        until = std::min(until, other.change.time - 1);
    }
    const auto series = prometheus.At(until, kOutageQuery);
    if (!series.ok()) return series.status();
    for (const Outage& later : OutagesByExporter(*series)) {
      const bool same_change = later.change.kind == change.kind && std::abs(later.change.time - change.time) < 1;
      if (SourceOf(later) == SourceOf(outage) && same_change && later.change.lost) change.lost = later.change.lost;
    }
  }
  return absl::OkStatus();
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

absl::StatusOr<std::vector<Outage>> OutagesBetween(const Prometheus& prometheus, double from, double to,
                                                   bool whole_only) {
  auto updates = ReadUpdates(prometheus, from, to, whole_only);
  if (!updates.ok()) return updates.status();
  if (updates->size() > kMaxUpdates)
    return absl::ResourceExhaustedError(absl::StrFormat("more than %d outages; choose a shorter period", kMaxUpdates));
  std::vector<Outage> outages;
  for (auto update = updates->begin(); update != updates->end(); ++update) {
    auto& [time, sources] = *update;
    const double before_next = std::next(update) == updates->end() ? to : std::next(update)->first - 1;
    // The loss is known a little later. An exporter that is gone by then has at least reported the duration.
    for (const double at : {std::max(time, std::min(time + kLossKnownSeconds, before_next)), time})
      if (const absl::Status status = ReadEvents(prometheus, at, sources, outages); !status.ok()) return status;
  }
  std::erase_if(outages, [&](auto& outage) { return outage.end < from || outage.start >= to; });
  outages = MergeOutages(std::move(outages));
  if (const absl::Status status = DropContradicted(prometheus, outages); !status.ok()) return status;
  DropRepeatedChanges(outages);
  if (const absl::Status status = UpdateLosses(prometheus, to, outages); !status.ok()) return status;
  return outages;
}

}  // namespace sentinelctl
