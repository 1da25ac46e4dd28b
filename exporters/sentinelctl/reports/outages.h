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

  std::string Name() const { return ServiceName(service, scope); }
  double Seconds() const { return mid_seconds.value_or(low_seconds); }  // The best estimate.
  double High() const;                                                  // Infinite if unknown.
  std::string DurationText() const;
};

// The label `service` of site-probe's checks. Their scope is "SITE/CHECK".
inline constexpr char kServiceOfChecks[] = "site_check";
inline bool IsOfCheck(const Outage& outage) { return outage.service == kServiceOfChecks; }

// These matchers leave the checks to checks.h.
inline constexpr char kWithoutChecks[] = R"(service!="site_check",exported_service!="site_check")";
inline constexpr char kClockOffsetQuery[] =
    R"(label_replace(sentinel_exporter_time_seconds - timestamp(sentinel_exporter_time_seconds), )"
    R"("__name__", "ahead_seconds", "", ""))";
// Selects the series that the functions below read.
inline const std::string kOutageQuery =
    R"({__name__=~"ha_last_outage_.*|ha_last_failover_.*|ha_r[tp]o_objective_seconds|.+_last_failover_phase_seconds|)"
    R"(postgres_ha_last_incident_.+|ha_open_outage_.+|ha_change_.+|ha_service_up|redis_sentinel_has_rto",)" +
    std::string(kWithoutChecks) + "} or " + kClockOffsetQuery;

// Returns what each exporter reports of each service: its last outage, an ongoing one, and changes without an outage
// that lost writes or were not planned.
std::vector<Outage> OutagesByExporter(const std::vector<Series>& all);
// The same, merged across exporters. An outage is ongoing only if no exporter sees the service up.
std::vector<Outage> OutagesIn(const std::vector<Series>& all);
// Merges the reports of one outage, and attaches a change to its outage. The lowest upper bound wins, because that
// exporter has proof that the service was up again.
std::vector<Outage> MergeOutages(std::vector<Outage> outages);

// Drops the outages that only an exporter with a broken network path saw: another one watched throughout and counted no
// downtime.
absl::Status DropContradicted(const Prometheus& prometheus, std::vector<Outage>& outages);

// The error message for a period without any of the suite's series.
inline constexpr char kNoExporterData[] = "Prometheus has no data from any exporter for that period";

// Returns, in order, the outages that ended between two Unix times and the changes without an outage. An exporter shows
// only the last one of each, so this queries every moment at which one of them changed. `whole_only` restricts the
// result to IsWholeService().
absl::StatusOr<std::vector<Outage>> OutagesBetween(const Prometheus& prometheus, double from, double to,
                                                   bool whole_only);

}  // namespace sentinelctl
