#pragma once
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "exporters/sentinelctl/environment.h"
#include "exporters/sentinelctl/prometheus.h"

// Reconstructs the alerts that fired, each with a summary.

namespace sentinelctl {

// One period in which an alert fired. Times are Unix seconds.
struct Alert {
  std::string name;
  std::string priority;
  std::string subject;  // The cluster, site or other thing that it concerns.
  double begin = 0;
  double end = 0;  // For an ongoing alert: the time of the query.
  bool ongoing = false;
  std::string summary = {};  // Empty if the rule is not available.
  Labels labels = {};
  bool outlasts_cause = false;  // It still fires, but the exporters no longer report what it rested on.
};

// In a summary, this comes between the alert's own sentence and the findings from the time when it began.
inline constexpr char kBeforeFindings[] = "; at that time: ";

// A pattern for the names of the alerts on outages that keep recurring. They also fire between two outages.
inline constexpr char kRepeatedOutageAlerts[] = ".+OftenDown|ServiceFailsOften";

inline bool ReportsRepeatedOutages(const Alert& alert) {
  return alert.name.ends_with("OftenDown") || alert.name == "ServiceFailsOften";
}

// Returns the cluster, site or other thing that an alert or a series concerns, or "" if it names none.
std::string SubjectIn(const Labels& labels);

// Returns the scope of the outages of the check that the alert names.
inline std::string ScopeOfItsCheck(const Alert& alert) { return alert.subject + "/" + LabelOf(alert.labels, "check"); }

// Exporters report such a site if the configuration has none, or a check belongs to none.
inline bool IsUnnamedSite(const std::string& site) { return site == "local" || site == "none"; }

// Returns the suite's alerts that began to fire between `from` and `to`. Their ends are followed up to `now`.
// `matchers` select among the ALERTS series.
absl::StatusOr<std::vector<Alert>> AlertsBetween(const Prometheus& prometheus, double from, double to, double now,
                                                 const std::string& matchers);

// Returns the suite's alerts that fired at `time`, which stands for their begin. The rest is as above.
absl::StatusOr<std::vector<Alert>> AlertsFiringAt(const Prometheus& prometheus, double time, double now,
                                                  const std::string& matchers);

// Fills in the summaries from the server's rules. A server without rules, such as a remote store, leaves them empty.
// Alerts that began together share their queries.
void AddSummaries(const Prometheus& prometheus, std::vector<Alert>& alerts);

// Merges alerts that read the same and overlap in time, such as those of two Prometheus replicas. Sorts by begin.
void MergeDuplicateAlerts(std::vector<Alert>& alerts);

struct FilledText {
  std::string text;
  LabelNames labels = {};  // Those that the text shows.
  bool has_value = false;  // Whether the text shows the value.
  bool is_whole = true;    // False if the template continues with another action.
};

// Replaces {{$labels.NAME}} and {{$value}} in a template of Prometheus, and ends at any other action.
FilledText FillPlaceholders(std::string_view form, const Labels& labels, std::optional<double> value);

// Runs a query at the time when the alert began to fire.
using QueryAt = std::function<std::vector<Series>(const std::string&)>;

// Returns a text for each series that explains the alert, such as a cause. `summary` is its rule's template.
std::vector<std::string> FindingsOf(const Alert& alert, std::string_view summary, const QueryAt& query);

// Words an alert, given the template of its rule's summary and its value. Returns "" if that yields no text.
std::string SummaryOf(const Alert& alert, std::string_view summary, std::optional<double> value, const QueryAt& query);

}  // namespace sentinelctl
