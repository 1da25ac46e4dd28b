#pragma once
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "common/verdict/loss.h"
#include "exporters/sentinelctl/prometheus.h"

namespace sentinelctl {

// Returns the name that the dashboards use: "PostgreSQL orders", "Users", "Write port of orders".
std::string ServiceName(const std::string& service, const std::string& scope);
// Whether users experience this service as a whole. A port, or one of several sites or Pi-holes, is only a part.
bool IsWholeService(const std::string& service, const std::string& scope);

// A change of the active server, or another event that can lose writes.
struct Change {
  std::string kind = {};  // A kind of ha_failovers_total or postgres_ha_incidents_total. Empty if nothing changed.
  std::string from = {};
  std::string to = {};  // Empty if the active server stayed the same.
  double time = 0;
  std::optional<Loss> lost = {};
  std::vector<std::pair<std::string, double>> phases = {};  // Names and seconds, in order.
};

// An outage of one service, or a change that happened without one. Times are Unix seconds by the clock of Prometheus.
struct Outage {
  std::string service;
  std::string scope;
  Labels target = {};  // The exporter that reported it. See TargetLabels().
  double start = 0;
  double end = 0;  // For an ongoing outage: the time of the query.
  double low_seconds = 0;
  std::optional<double> mid_seconds = {};
  std::optional<double> high_seconds = {};
  std::optional<double> rto_seconds = {};
  std::optional<double> rpo_seconds = {};
  bool ongoing = false;
  bool was_down = true;         // If not, `start` and `end` are the time of the change.
  bool only_filtering = false;  // For DNS: names were resolved throughout, but not blocked.
  Change change = {};
  std::vector<std::string> causes = {};    // "pg1: the disk is full"
  bool has_paged = false;                  // For a check. Only FindIncident() sets it.
  bool lost_with_site = false;             // All servers of the service are on a site that was lost.
  std::optional<double> link_failed = {};  // Set if the service had been behind a broken link from then until `start`.
  double reported = 0;                     // A time at which Prometheus had this report.
  double stated_start = 0;                 // By the exporter's clock. It identifies the event in later scrapes.
  bool is_end_unknown = false;             // No scrape showed its end. `end` is the last time that one showed it.
  std::string fingerprint = {};            // See namesakes.h.

  std::string Name() const { return ServiceName(service, scope); }
  double Seconds() const { return mid_seconds.value_or(low_seconds); }  // The best estimate.
  double High() const;                                                  // Infinite if unknown.
  std::string DurationText() const;
};

// Whether the active server of a database changed, or its data went back.
bool MayHaveLostWrites(const Outage& outage);

// Whether it is a switchover without an outage, whose loss of writes is bounded and may be 0.
bool IsRoutine(const Outage& outage);

// The label `service` of site-probe's checks. Their scope is "SITE/CHECK".
inline constexpr char kServiceOfChecks[] = "site_check";
inline bool IsOfCheck(const Outage& outage) { return outage.service == kServiceOfChecks; }

// These matchers leave the checks to checks.h.
inline constexpr char kWithoutChecks[] = R"(service!="site_check",exported_service!="site_check")";
inline constexpr char kClockOffsetQuery[] =
    R"(label_replace(sentinel_exporter_time_seconds - timestamp(sentinel_exporter_time_seconds), )"
    R"("__name__", "ahead_seconds", "", ""))";
// Has a result in each minute in which a series has changed or appeared. That keeps the response for a month small.
inline std::string ChangesOf(const std::string& series) {
  return "(" + series + " unless " + series + " == " + series + " offset 1m)";
}
// Selects the series that the functions below read, and those of `more`, such as "|up".
inline std::string OutageSeries(const std::string& more) {
  return R"({__name__=~"ha_last_outage_.*|ha_last_failover_.*|ha_r[tp]o_objective_seconds|.+_last_failover_phase_seconds|)"
         "postgres_ha_last_incident_.+|ha_open_outage_.+|ha_change_.+|ha_service_up|redis_sentinel_has_rto|"
         "(site|pihole)_target_info" +
         more + "\"," + kWithoutChecks + "}";
}
// Follows a query, and leaves out an old sample of a service that was up. After federation, those of a lost site remain
// for five minutes. As in the rules, a sample counts for 90 s.
inline constexpr char kUnlessFormerlyUp[] =
    " unless on (__name__, job, instance, service, exported_service, scope)"
    " (ha_service_up == 1 unless timestamp(ha_service_up) > scalar(max(timestamp(ha_service_up))) - 90)";
inline const std::string kOutageQuery = OutageSeries("") + kUnlessFormerlyUp + " or " + kClockOffsetQuery;

// Returns what each exporter reports of each service: its last outage, an ongoing one, and changes without an outage.
std::vector<Outage> OutagesByExporter(const std::vector<Series>& all);
// The same, merged across exporters, and without routine changes. An outage is ongoing only if no exporter of its
// target sees the service up.
std::vector<Outage> OutagesIn(const std::vector<Series>& all);
// Runs such a query. An ongoing outage has the earliest reported start since which no exporter saw the service up.
absl::StatusOr<std::vector<Outage>> OutagesAt(const Prometheus& prometheus, double time, const std::string& query);
// Merges the reports of one outage, and attaches a change to its outage.
std::vector<Outage> MergeOutages(std::vector<Outage> outages);
// The same, with the ongoing outages among `current`. Any other report of an ongoing outage is one whose end no scrape
// showed, as when its check was removed: it ends with its last scrape.
std::vector<Outage> MergeWithOngoing(std::vector<Outage> reports, const std::vector<Outage>& current);

// Drops the outages that only an exporter with a broken network path saw: another one watched the target throughout and
// counted no downtime.
absl::Status DropContradicted(const Prometheus& prometheus, std::vector<Outage>& outages);

// The error message for a period without any of the suite's series.
inline constexpr char kNoExporterData[] = "Prometheus has no data from any exporter for that period";

struct History {
  std::vector<Outage> outages;        // Merged, and in order.
  std::vector<Outage> reports;        // What each exporter reported by itself.
  std::optional<double> listed_from;  // Set if there were too many events, and the earlier ones are left out.
};

// Returns the outages and changes that any scrape between two Unix times showed. `current` is what OutagesAt() has at
// the end: its ongoing outages are included. `whole_only` restricts the result to IsWholeService().
absl::StatusOr<History> OutagesBetween(const Prometheus& prometheus, double from, double to,
                                       const std::vector<Outage>& current, bool whole_only);

}  // namespace sentinelctl
