#include "exporters/sentinelctl/reports/outages.h"

#include <algorithm>
#include <cmath>
#include <iterator>
#include <limits>
#include <map>
#include <set>
#include <tuple>
#include <utility>

#include "absl/strings/str_format.h"

#include "common/verdict/words.h"
#include "exporters/sentinelctl/environment.h"
#include "exporters/sentinelctl/reports/namesakes.h"
#include "exporters/sentinelctl/reports/outage_index.h"

namespace sentinelctl {
namespace {

constexpr double kClockToleranceSeconds = 10;     // A smaller offset may be just the duration of the scrape.
constexpr double kBetweenExportersSeconds = 120;  // How far two exporters may disagree about the time of one event.
constexpr double kWithinExporterSeconds = 5;      // How far one exporter may date a change outside of its outage.
constexpr double kNoticedSeconds = 45;            // An exporter may show a service as up for so long after it failed.
constexpr double kNoDowntimeSeconds = 0.005;      // A report prints less as "0.00 s".

// What one exporter reports of one service.
struct ServiceView {
  Outage last;
  std::map<std::string, Change> incidents = {};  // Events without a change of leader, by kind.
  std::map<std::string, Change> changes = {};    // The recent changes of the active server, by sequence number.
  bool changed_in_outage = false;
  bool has_no_rto = false;
  std::optional<double> open_seconds = {};
  std::optional<double> open_start = {};
  std::optional<double> up = {};
  double queried = 0;  // By the clock of Prometheus.
};

void SortPhases(std::vector<std::pair<std::string, double>>& phases) {
  const std::vector<std::string> order = {"detect", "agree", "elect", "promote", "announce", "route", "reconfigure"};
  std::stable_sort(phases.begin(), phases.end(), [&](auto& a, auto& b) {
    return std::find(order.begin(), order.end(), a.first) < std::find(order.begin(), order.end(), b.first);
  });
}

// `suffix` is the metric's name without the prefix of its family, such as "ha_change_".
void ReadChange(std::string_view suffix, const Series& series, Change& change) {
  if (suffix == "timestamp_seconds") change.time = series.last();
  // On any other metric, the label `kind` is the target's.
  const std::string metric = series.Label("__name__");
  if (metric == "ha_last_failover_info" || metric == "ha_change_timestamp_seconds" ||
      metric.starts_with("postgres_ha_last_incident_")) {
    change.kind = series.Label("kind");
    change.from = series.Label("from");
    change.to = series.Label("to");
  }
  if (!suffix.starts_with("lost_")) return;
  Loss& loss = change.lost ? *change.lost : change.lost.emplace();
  for (auto& [name, field] : {std::pair{"lost_seconds", &loss.seconds},
                              {"lost_low_seconds", &loss.low_seconds},
                              {"lost_high_seconds", &loss.high_seconds},
                              {"lost_bytes", &loss.bytes},
                              {"lost_low_bytes", &loss.low_bytes},
                              {"lost_high_bytes", &loss.high_bytes}})
    if (suffix == name) *field = series.last();
}

void ReadIntoView(const Series& series, ServiceView& view) {
  const std::string name = series.Label("__name__");
  const double value = series.last();
  Outage& outage = view.last;
  view.queried = outage.reported = series.last_time();
  if (name == "ha_service_up") view.up = value;
  if (name == "ha_open_outage_seconds") view.open_seconds = value;
  if (name == "ha_open_outage_start_timestamp_seconds") view.open_start = value;
  if (name == "ha_last_outage_start_timestamp_seconds") outage.start = value;
  if (name == "ha_last_outage_end_timestamp_seconds") outage.end = value;
  if (name == "ha_last_outage_low_seconds") outage.low_seconds = value;
  if (name == "ha_last_outage_seconds") outage.mid_seconds = value;
  if (name == "ha_last_outage_high_seconds") outage.high_seconds = value;
  if (name == "ha_last_outage_cause_info") outage.causes = {series.Label("is")};
  if (name == "ha_rto_objective_seconds") outage.rto_seconds = value;
  if (name == "redis_sentinel_has_rto") view.has_no_rto = value == 0;
  if (name == "ha_rpo_objective_seconds") outage.rpo_seconds = value;
  if (name == "ha_last_failover_outage_seconds") view.changed_in_outage = true;
  if (name.ends_with("_last_failover_phase_seconds")) outage.change.phases.emplace_back(series.Label("phase"), value);
  if (const std::string_view prefix = "ha_last_failover_"; name.starts_with(prefix))
    ReadChange(name.substr(prefix.size()), series, outage.change);
  if (const std::string_view prefix = "ha_change_"; name.starts_with(prefix))
    ReadChange(name.substr(prefix.size()), series, view.changes[series.Label("seq")]);
  if (const std::string_view prefix = "postgres_ha_last_incident_"; name.starts_with(prefix))
    ReadChange(name.substr(prefix.size()), series, view.incidents[series.Label("kind")]);
}

std::pair<std::string, std::string> ServiceAndScope(const Series& series) {
  const std::string name = series.Label("__name__");
  if (name.starts_with("postgres_ha_")) return {"postgres", series.Label("pg_cluster")};
  if (name.starts_with("redis_sentinel_")) return {"redis", series.Label("master_name")};
  return {series.Label("service"), series.Label("scope")};
}

bool HasProvenLoss(const Change& change) {
  return change.lost && (change.lost->low_seconds > 0 || change.lost->low_bytes > 0);
}

bool IsOrdinaryIncident(const Change& change) {
  return change.kind == "restart" || change.kind == "demotion" || change.kind == "in_place_recovery";
}

// Turns `change` into an entry without downtime. Returns nothing if there was no change.
std::optional<Outage> WithoutDowntime(Outage outage, const Change& change) {
  if (change.time == 0 || change.kind.empty()) return std::nullopt;
  outage.change = change;
  outage.was_down = false;
  outage.causes.clear();
  outage.start = outage.end = change.time;
  outage.low_seconds = 0;
  outage.mid_seconds = outage.high_seconds = 0;
  return outage;
}

bool HappenedDuring(const Change& change, const Outage& outage) {
  const double margin = kWithinExporterSeconds + outage.high_seconds.value_or(outage.low_seconds) - outage.low_seconds;
  return outage.end > 0 && change.time >= outage.start - margin && change.time <= outage.end + margin;
}

// An exporter whose first poll failed, and that was then stopped, ends that outage at its next start. It has observed
// neither a beginning nor any downtime, as on a host that booted without its network.
bool IsOnlyFailedFirstPoll(const Outage& outage) {
  const bool ended_later = outage.end > outage.start + kWithinExporterSeconds;
  return outage.low_seconds < kNoDowntimeSeconds && !outage.high_seconds && ended_later && outage.change.kind.empty();
}

// Returns the finished outage and the changes of a view, by the exporter's clock.
std::vector<Outage> PastEventsOf(const ServiceView& view) {
  std::vector<Outage> events;
  Outage last = view.last;
  // An instant query can return these from an earlier outage, if this one has none.
  if (last.mid_seconds && std::abs(last.end - last.start - *last.mid_seconds) > 1) {
    last.mid_seconds = last.high_seconds = std::nullopt;
    last.causes.clear();
  }
  const bool changed_then = HappenedDuring(last.change, last);
  if (last.end > 0) {
    Outage& outage = events.emplace_back(last);
    if (!changed_then) {  // A later change may hide the one that belongs to this outage.
      outage.change = {};
      for (auto& [number, change] : view.changes)
        if (HappenedDuring(change, last)) outage.change = change;
    }
    if (IsOnlyFailedFirstPoll(outage)) events.pop_back();
  }
  const auto add = [&](const Change& change) {
    if (auto event = WithoutDowntime(last, change)) events.push_back(*std::move(event));
  };
  if (!changed_then && !view.changed_in_outage && !view.open_seconds && !view.open_start) add(last.change);
  for (auto& [kind, incident] : view.incidents)
    if (!IsOrdinaryIncident(incident) || HasProvenLoss(incident)) add(incident);
  return events;
}

std::optional<Outage> OngoingOutageOf(const ServiceView& view, double clock_offset) {
  const bool is_down = view.up == 0 || IsOfCheck(view.last);  // A check has no ha_service_up.
  if (!is_down || (!view.open_seconds && !view.open_start)) return std::nullopt;
  Outage open{view.last.service, view.last.scope, view.last.target};
  // The timestamp is exact however old the sample is. Older exporters have only the timestamp.
  open.start = view.open_start ? *view.open_start - clock_offset : view.queried - *view.open_seconds;
  open.stated_start = view.open_start.value_or(0);
  open.end = open.reported = view.queried;
  open.low_seconds = view.open_seconds.value_or(std::max(0.0, open.end - open.start));
  open.rto_seconds = view.last.rto_seconds;
  open.rpo_seconds = view.last.rpo_seconds;
  open.ongoing = true;
  open.fingerprint = view.last.fingerprint;
  return open;
}

bool IsSameEvent(const Outage& outage, const Outage& known) {
  double margin = kBetweenExportersSeconds;
  if (outage.was_down)
    margin = known.target == outage.target ? 0 : std::min(margin, outage.High() - outage.low_seconds);
  const bool overlaps = outage.start - margin <= known.end && known.start <= outage.end + margin;
  if (known.service != outage.service || known.scope != outage.scope || !overlaps) return false;
  if (!IsSameTarget(outage, known)) return false;
  if (outage.was_down) return true;
  const Change& change = outage.change;
  if (change.to.empty() && known.change.kind != change.kind) return false;
  return known.was_down || change.kind == "unseen" || known.change.to == change.to;
}

std::pair<std::string, std::string> NameAndFingerprint(const Outage& outage) {
  return {outage.Name(), outage.fingerprint};
}

void SortByStart(std::vector<Outage>& outages) { std::ranges::stable_sort(outages, {}, &Outage::start); }

// Returns the least downtime that an exporter counted, among those that watched the whole outage.
absl::StatusOr<std::vector<Series>> LeastCountedDowntime(const Prometheus& prometheus, const Outage& outage,
                                                         const char* service_label) {
  const std::string match = "{" + Matchers({{service_label, outage.service}, {"scope", outage.scope}}) + "}";
  const int seconds = static_cast<int>(outage.end - outage.start) + 240;  // Two scrapes a minute apart on each side.
  const std::string counter = "ha_unavailable_seconds_total" + match;
  const std::string scrapes =
      OfSameTarget(absl::StrFormat("count_over_time(ha_service_up%s[%ds])", match, seconds), outage, seconds);
  return prometheus.At(
      outage.end + 120,
      absl::StrFormat(
          "min(%1$s - %1$s offset %2$ds >= 0 and %3$s >= count_over_time(%1$s[%2$ds]) >= scalar(max(%3$s)) - 1"
          " unless on (job, instance) changes(sentinel_exporter_start_time_seconds[%2$ds]) > 0)",
          counter, seconds, scrapes));
}

// Has a result if an exporter saw the service or check up after the start of an ongoing outage.
std::string SeenUpQuery(const Outage& outage) {
  const double seconds = outage.end - outage.start - kNoticedSeconds;
  const auto seen_up = [&](const char* metric, const Labels& labels) {
    return OfSameTarget(absl::StrFormat("max_over_time(%s{%s}[%.0fs]) == 1", metric, Matchers(labels), seconds), outage,
                        seconds);
  };
  const std::size_t slash = outage.scope.find('/');
  if (IsOfCheck(outage))
    return seen_up("site_check_up",
                   {{"target_site", outage.scope.substr(0, slash)}, {"check", outage.scope.substr(slash + 1)}});
  return seen_up("ha_service_up", {{"service", outage.service}, {"scope", outage.scope}}) + " or " +
         seen_up("ha_service_up", {{"exported_service", outage.service}, {"scope", outage.scope}});
}

}  // namespace

std::string ServiceName(const std::string& service, const std::string& scope) {
  const bool all = scope == "all";
  if (service == "postgres") return "PostgreSQL " + scope;
  if (service == "postgres_clients") return "Application of PostgreSQL " + scope;
  if (service == "postgres_rw") return "Write port of " + scope;
  if (service == "redis_rw") return "Clients' address of Redis " + scope;
  if (service == "postgres_ro") return "Read port of " + scope;
  if (service == "redis") return "Redis " + scope;
  if (service == "site") return all ? "Users" : "Site " + scope;
  if (service == "site_path") return "Clients of the resolver " + scope;
  if (service == kServiceOfChecks) return ScopeInWords(service, scope);
  if (service == "dns") return all ? "DNS" : "Pi-hole " + scope;
  if (service == "dns_route") return "DNS address " + scope;
  return service + " " + scope;
}

bool IsWholeService(const std::string& service, const std::string& scope) {
  if (service == "site" || service == "dns") return scope == "all";
  return service == "postgres" || service == "postgres_clients" || service == "redis";
}

bool MayHaveLostWrites(const Outage& outage) {
  return !outage.change.kind.empty() && (outage.service == "postgres" || outage.service == "redis");
}

bool IsRoutine(const Outage& outage) {
  const Change& change = outage.change;
  if (outage.was_down || change.kind != "switchover" || HasProvenLoss(change)) return false;
  return !MayHaveLostWrites(outage) || (change.lost && change.lost->high_seconds);
}

double Outage::High() const { return high_seconds.value_or(std::numeric_limits<double>::infinity()); }

std::string Outage::DurationText() const {
  if (!was_down) return "no outage";
  return ongoing ? RoundedInWords(low_seconds) + " so far" : InWords(low_seconds, mid_seconds, high_seconds);
}

std::vector<Outage> OutagesByExporter(const std::vector<Series>& all) {
  std::map<std::tuple<Labels, std::string, std::string>, ServiceView> views;
  std::map<Labels, double> clock_offsets;
  const Fingerprints fingerprints(all);
  for (const Series& series : all) {
    if (IsTargetInfo(series)) continue;
    const Labels target = TargetLabels(series);
    if (series.Label("__name__") == "ahead_seconds") {
      if (std::abs(series.last()) > kClockToleranceSeconds) clock_offsets[target] = series.last();
      continue;
    }
    const auto [service, scope] = ServiceAndScope(series);
    ServiceView& view =
        views.try_emplace({target, service, scope}, ServiceView{{service, scope, target}}).first->second;
    view.last.fingerprint = fingerprints.Of(series);
    ReadIntoView(series, view);
  }
  std::vector<Outage> outages;
  for (auto& [key, view] : views) {
    const double offset = clock_offsets[view.last.target];
    const auto master = views.find({view.last.target, "redis", view.last.scope});
    if (master != views.end() && master->second.has_no_rto) view.last.rto_seconds.reset();
    SortPhases(view.last.change.phases);
    for (Outage& outage : PastEventsOf(view)) {
      outage.stated_start = outage.start;
      for (double* time : {&outage.start, &outage.end, &outage.change.time}) *time -= offset;
      outages.push_back(std::move(outage));
    }
    if (auto open = OngoingOutageOf(view, offset)) outages.push_back(*std::move(open));
  }
  return outages;
}

std::vector<Outage> OutagesIn(const std::vector<Series>& all) {
  std::vector<Outage> finished;
  std::vector<Outage> ongoing;
  for (const Outage& outage : OutagesByExporter(all))
    if (!IsRoutine(outage)) (outage.ongoing ? ongoing : finished).push_back(outage);
  DropOverruled(all, ongoing);
  std::ranges::stable_sort(ongoing, {}, &Outage::low_seconds);
  std::vector<Outage> outages = MergeOutages(std::move(finished));
  std::set<std::pair<std::string, std::string>> listed;  // The shortest report on each target counts.
  for (const Outage& outage : ongoing)
    if (listed.insert(NameAndFingerprint(outage)).second) outages.push_back(outage);
  SortByStart(outages);
  return outages;
}

absl::StatusOr<std::vector<Outage>> OutagesAt(const Prometheus& prometheus, double time, const std::string& query) {
  const auto series = prometheus.At(time, query);
  if (!series.ok()) return series.status();
  std::vector<Outage> outages = OutagesIn(*series);
  std::map<std::pair<std::string, std::string>, Outage*> ongoing;
  for (Outage& outage : outages)
    if (outage.ongoing) ongoing[NameAndFingerprint(outage)] = &outage;
  for (const Outage& report : OutagesByExporter(*series)) {
    if (!report.ongoing || !ongoing.contains(NameAndFingerprint(report))) continue;
    Outage& outage = *ongoing.at(NameAndFingerprint(report));
    if (report.start >= outage.start - kNoticedSeconds) continue;
    const auto seen_up = prometheus.At(time, SeenUpQuery(report));
    if (!seen_up.ok()) return seen_up.status();
    if (seen_up->empty()) outage = report;
  }
  return outages;
}

// An exporter with a broken network path has a high upper bound, and one that was blind has a wide range. So the report
// with the lowest sum of both wins. The rules on the RTO compute the same sum.
std::vector<Outage> MergeOutages(std::vector<Outage> outages) {
  const auto vagueness = [](const Outage& outage) {
    const bool by_loss = !outage.was_down && outage.change.lost;
    const double limit = by_loss ? outage.change.lost->high_seconds.value_or(std::numeric_limits<double>::infinity())
                                 : 2 * outage.High() - outage.low_seconds;
    const bool is_unseen_change = !outage.was_down && outage.change.kind == "unseen";
    return std::tuple(!outage.was_down, is_unseen_change, limit, -outage.low_seconds);
  };
  std::stable_sort(outages.begin(), outages.end(), [&](auto& a, auto& b) { return vagueness(a) < vagueness(b); });
  std::map<std::string, std::vector<Outage>> by_scope;
  for (const Outage& outage : outages) {
    std::vector<Outage>& merged = by_scope[outage.scope];
    const auto known = std::ranges::find_if(merged, [&](auto& other) { return IsSameEvent(outage, other); });
    if (known == merged.end())
      merged.push_back(outage);
    else if (!outage.change.kind.empty() && (known->change.kind.empty() || known->change.kind == "unseen"))
      known->change = outage.change;  // One exporter saw the outage, and another the change.
  }
  std::vector<Outage> merged;
  for (auto& [scope, own] : by_scope) std::ranges::move(own, std::back_inserter(merged));
  SortByStart(merged);
  return merged;
}

std::vector<Outage> MergeWithOngoing(std::vector<Outage> reports, const std::vector<Outage>& current) {
  std::vector<Outage> ongoing;
  std::ranges::copy_if(current, std::back_inserter(ongoing), &Outage::ongoing);
  const OutageIndex index(ongoing);
  std::erase_if(reports, [&](const Outage& report) {
    const auto contains = [&](const Outage& open) { return IsSameTarget(open, report) && open.start <= report.end; };
    return report.was_down && !report.high_seconds &&
           std::ranges::any_of(index.Of(report.service, report.scope), contains);
  });
  for (Outage& report : reports) {
    report.is_end_unknown = std::exchange(report.ongoing, false);
    if (report.is_end_unknown) report.end = report.start + report.low_seconds;
  }
  std::vector<Outage> outages = MergeOutages(std::move(reports));
  outages.insert(outages.end(), ongoing.begin(), ongoing.end());
  SortByStart(outages);
  return outages;
}

absl::Status DropContradicted(const Prometheus& prometheus, std::vector<Outage>& outages) {
  std::vector<Outage> kept;
  for (const Outage& outage : outages) {
    if (outage.ongoing || !outage.was_down) {
      kept.push_back(outage);
      continue;
    }
    auto counted = LeastCountedDowntime(prometheus, outage, "service");
    if (counted.ok() && counted->empty()) counted = LeastCountedDowntime(prometheus, outage, "exported_service");
    if (!counted.ok()) return counted.status();
    if (counted->empty() || counted->front().last() > 0)
      kept.push_back(outage);
    else if (auto change = WithoutDowntime(outage, outage.change); change && !IsRoutine(*change))
      kept.push_back(*std::move(change));
  }
  outages = std::move(kept);
  return absl::OkStatus();
}

}  // namespace sentinelctl
