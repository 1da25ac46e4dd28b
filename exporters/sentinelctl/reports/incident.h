#pragma once
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "exporters/sentinelctl/reports/alerts.h"
#include "exporters/sentinelctl/reports/document.h"
#include "exporters/sentinelctl/reports/outages.h"

// Reconstructs an incident from what the exporters measured and Prometheus stored. The report names what is unknown.

namespace sentinelctl {

struct TimelineEntry {
  double time = 0;
  std::string text;
};

// A site on which nothing responded. The times are those of its outage, in Unix seconds.
struct LostSite {
  std::string name;
  double begin = 0;
  double end = 0;
  bool ongoing = false;
};

// The parts of a service that it depends on since the incident.
struct Weakness {
  std::string service;  // As ServiceName() returns it.
  std::vector<std::string> parts;
  bool has_manual_failover = false;
};

// Times are Unix seconds.
struct Incident {
  std::vector<Outage> outages = {};          // In the order of their start.
  std::vector<Alert> alerts = {};            // Those that began to fire during the incident.
  std::vector<Alert> pages = {};             // The alerts that make up an incident without an outage or loss.
  std::vector<Outage> earlier = {};          // Outages that had begun before and still lasted.
  std::vector<std::string> unaffected = {};  // Services that were watched and up throughout.
  std::vector<std::string> unwatched = {};   // Other services that were not seen down, but not watched throughout.
  std::vector<std::string> also_down = {};   // Services that an exporter saw fail, without an outage in this incident.
  std::set<std::string> unknown_now = {};    // Those of the last two lists and of the outages without a current state.
  std::set<std::string> down_now = {};       // Any service that is down at the time of the report.
  std::set<std::string> partly_listed = {};  // Services that had more outages than the scrapes showed.
  std::vector<TimelineEntry> dns_events = {};  // When the public name and its resolvers followed.
  std::vector<std::string> backups = {};       // For an incident about backups: whether each one was restorable.
  std::set<std::string> down_again = {};       // Services that had recovered.
  std::vector<Weakness> weaknesses = {};
  // The scope and name of each server that is active, or follows the active server, at the time of the report.
  std::set<std::pair<std::string, std::string>> in_service = {};
  std::string runbooks_url = {};  // From alerts/links.yml. Empty if there is none.
  std::string dashboards_url = {};
  double reported = 0;           // The time of this report.
  bool monitored_now = true;     // Whether Prometheus has current data from any exporter.
  std::string partial = {};      // Why data may be missing, according to Prometheus.
  std::string environment = {};  // Set if Prometheus holds several with services of the same name.
  std::optional<LostSite> lost_site = {};
  std::vector<Outage> behind_link = {};  // Apparent outages that only an exporter beyond a broken link saw.
  // The alerts on repeated outages of the same services that already fired when it began. They have no summary.
  std::vector<Alert> repetition = {};

  double Begin() const;
  double End() const;
};

// The period that FindIncident() searches.
std::pair<double, double> IncidentSearchRange(std::optional<double> at, double now);

// Returns the incident at or nearest to `at`, or else the last one. NotFound means that there was none, and
// FailedPrecondition that Prometheus has no data. Whatever ended before `since` is ignored.
absl::StatusOr<Incident> FindIncident(const Prometheus& prometheus, std::optional<double> at, double since, double now);

// Adds everything but `outages`, `pages` and `earlier`. `all` are the outages of the surrounding day.
absl::Status AddIncidentDetails(const Prometheus& prometheus, const std::vector<Outage>& all, Incident& incident);

// Removes and returns the outages of databases that were only hidden by a broken link, and adds that link's alert to
// `pages` if it is missing there. Shortens those that were hidden for a part of their time.
absl::StatusOr<std::vector<Outage>> TakeOutagesBehindLinks(const Prometheus& prometheus, double now,
                                                           std::vector<Outage>& outages, std::vector<Alert>& pages);

// Sets `lost_site`, and makes it the cause of the outages that followed from it.
absl::Status AddLostSite(const Prometheus& prometheus, Incident& incident);

// Returns the page on a broken link if the incident consists of that, and otherwise null.
const Alert* BrokenLinkOf(const Incident& incident);

// Whether the alert concerns a part of a site that is still lost, or whose link is still down.
bool IsDetailOfSite(const Alert& alert, const Incident& incident);

// Outages this close to each other belong to one incident.
inline constexpr double kSameIncidentSeconds = 120;
// How long after an incident its alerts may begin, and how late an operator may date it.
inline constexpr double kAlertDelaySeconds = 900;
// Has a result while any exporter is scraped.
inline constexpr char kAnyExporterQuery[] =
    R"(count({__name__=~"ha_look_interval_seconds|backup_deadline_timestamp_seconds|ha_service_up|)"
    R"(site_down_objective_seconds"}))";

// Whether the event alone is an incident. The outage of a read port or of one Pi-hole is not, nor that of a check
// that has not paged.
bool IsMajor(const Outage& outage);

// Whether the alert names the service or the check that had this outage.
bool IsAbout(const Alert& alert, const Outage& outage);

Document ReportOf(const Incident& incident);

// Describes a change of the active server as a clause: "pg2 took over from pg1".
std::string ChangeText(const Change& change);

// Whether the alert reports an event that is over. It keeps firing only so that an operator notices it.
bool ReportsPastEvent(const Alert& alert);

// Returns "PostgresFailover (orders)".
std::string AlertName(const Alert& alert);

// Adds the section "Timeline": a list, and in HTML also a picture.
void AddTimeline(const Incident& incident, Document& document);

// Returns the series of each exporter between two Unix times, by file name, in the format that tests/alerts/incidents
// replays. That turns a real incident into a test of the rules. Only metrics that the server's rules read are included.
// Times are relative to `fault`. Server names are not anonymized.
absl::StatusOr<std::map<std::string, std::string>> RecordingOf(const Prometheus& prometheus, double begin, double end,
                                                               double fault);

}  // namespace sentinelctl
