#include "exporters/sentinelctl/reports/alerts.h"

#include <algorithm>
#include <cmath>
#include <map>
#include <set>
#include <tuple>

#include "exporters/sentinelctl/ownership.h"
#include "exporters/sentinelctl/reports/outages.h"

namespace sentinelctl {
namespace {

constexpr double kMaxAlertPoints = 2000;    // For each series of a range query.
constexpr double kRestartGapSeconds = 300;  // A shorter gap in an alert is taken for a restart of Prometheus.

double StepFor(double range_seconds) { return std::max(5.0, std::ceil(range_seconds / kMaxAlertPoints)); }

// Appends one alert for each period in which `series` fired.
void AddFiringPeriods(const Series& series, double step, std::vector<Alert>& alerts) {
  Alert alert{.name = series.Label("alertname"),
              .priority = series.Label("priority"),
              .subject = SubjectIn(series.labels),
              .labels = series.labels};
  alert.begin = alert.end = series.values.front().first;
  for (auto& [time, value] : series.values) {
    if (time - alert.end > kRestartGapSeconds) {
      alerts.push_back(alert);
      alert.begin = time;
    }
    alert.end = time + step;
  }
  alerts.push_back(std::move(alert));
}

// An alert has all labels of the series that caused it, and more.
bool CausedAlert(const Series& series, const Alert& alert) {
  return std::all_of(series.labels.begin(), series.labels.end(), [&](auto& label) {
    const auto same = alert.labels.find(label.first);
    return label.first == "__name__" || (same != alert.labels.end() && same->second == label.second);
  });
}

// Finds the ends of the alerts that still fired at `to`, first roughly and then within the last rough step.
absl::Status FollowAlerts(const Prometheus& prometheus, const std::string& query, double to, double step, double now,
                          std::vector<Alert>& alerts) {
  const auto still_fired = [&](const Alert& alert) { return alert.end >= to - step; };
  if (to + step >= now || std::none_of(alerts.begin(), alerts.end(), still_fired)) return absl::OkStatus();
  const double rough_step = StepFor(now - to);
  const auto after = prometheus.Between(to, now, rough_step, query);
  if (!after.ok()) return after.status();
  std::vector<Alert> later;
  for (const Series& series : *after) AddFiringPeriods(series, rough_step, later);
  std::map<Labels, double> rough_ends;
  for (const Alert& continued : later)
    if (continued.begin < to + kRestartGapSeconds) rough_ends[continued.labels] = continued.end;
  std::map<double, std::multimap<Labels, Alert*>> ended;  // By their rough end.
  for (Alert& alert : alerts) {
    if (!still_fired(alert)) continue;
    if (rough_ends.contains(alert.labels)) alert.end = rough_ends.at(alert.labels);
    if (alert.end < now - rough_step) ended[alert.end].emplace(alert.labels, &alert);
  }
  const double fine_step = StepFor(rough_step);
  for (const auto& [rough_end, together] : ended) {
    const auto edge = prometheus.Between(rough_end - rough_step, rough_end, fine_step, query);
    if (!edge.ok()) return edge.status();
    for (const Series& series : *edge)
      for (auto [at, end] = together.equal_range(series.labels); at != end; ++at)
        at->second->end = series.last_time() + fine_step;
  }
  return absl::OkStatus();
}

std::vector<Alert> OwnAlertsIn(const Prometheus& prometheus, const std::vector<Series>& firing, double step) {
  std::vector<Alert> alerts;
  for (const Series& series : firing)
    if (prometheus.own_targets().IsOwnAlert(series.labels)) AddFiringPeriods(series, step, alerts);
  return alerts;
}

// Completes the alerts that `query` found between `from` and `to`.
absl::StatusOr<std::vector<Alert>> WithEnds(const Prometheus& prometheus, const std::string& query, double from,
                                            double to, double now, std::vector<Alert> alerts) {
  const absl::Status followed = FollowAlerts(prometheus, query, to, StepFor(to - from), now, alerts);
  if (!followed.ok()) return followed;
  for (Alert& alert : alerts) {
    alert.ongoing = alert.end >= now - 2 * StepFor(now - from);
    alert.end = std::min(alert.end, now);
  }
  return alerts;
}

std::string FiringQuery(const std::string& matchers) { return "ALERTS{alertstate=\"firing\"," + matchers + "}"; }

// Several exporters have a rule of the same name, each with an expression of its own.
const Rule* RuleOf(const Alert& alert, const std::vector<Rule>& rules) {
  const Rule* found = nullptr;
  for (const Rule& rule : rules) {
    if (rule.name != alert.name || !HasSuiteLabels(rule.name, rule.labels)) continue;
    if (LabelOf(rule.labels, "component") == LabelOf(alert.labels, "component")) return &rule;
    if (found == nullptr) found = &rule;
  }
  return found;
}

// Returns the name or the scope of the check that a series concerns, or "" if it is about something else.
std::string CheckIn(const Series& series) {
  if (series.Label("service") != kServiceOfChecks || series.labels.contains("check")) return series.Label("check");
  return series.Label(series.Label("scope") == "checks" ? "who" : "scope");
}

// The results of queries at one time. Each query runs once, however many alerts need it.
class SharedResults {
 public:
  SharedResults(const Prometheus& prometheus, double time) : prometheus_(prometheus), time_(time) {}

  // Leaves out the series of other checks than the alert's. A query that fails has no result.
  std::vector<Series> For(const Alert& alert, const std::string& query, bool is_of_rule) {
    const auto [stored, is_new] = results_.try_emplace({query, is_of_rule});
    auto& by_check = stored->second;
    if (is_new) {
      auto result = is_of_rule ? prometheus_.RuleQueryAt(time_, query) : prometheus_.At(time_, query);
      for (const Series& series : std::move(result).value_or(std::vector<Series>()))
        by_check[CheckIn(series)].push_back(series);
    }
    std::set<std::string> keys = {"", alert.subject, LabelOf(alert.labels, "check"), ScopeOfItsCheck(alert)};
    if (!alert.labels.contains("check"))
      for (const auto& [check, series] : by_check) keys.insert(check);
    std::vector<Series> found;
    for (const std::string& key : keys)
      if (const auto own = by_check.find(key); own != by_check.end())
        found.insert(found.end(), own->second.begin(), own->second.end());
    return found;
  }

 private:
  const Prometheus& prometheus_;
  const double time_;
  std::map<std::pair<std::string, bool>, std::map<std::string, std::vector<Series>>> results_;
};

std::optional<double> ValueOfAlert(SharedResults& results, const Rule& rule, const Alert& alert) {
  if (rule.summary.find("$value") == std::string::npos) return std::nullopt;
  for (const Series& series : results.For(alert, rule.query, true))
    if (CausedAlert(series, alert)) return series.last();
  return std::nullopt;
}

}  // namespace

std::string SubjectIn(const Labels& labels) {
  for (const char* name :
       {"scope", "pg_cluster", "master_name", "pihole", "target_site", "backup", "drill", "member", "node"})
    if (std::string subject = LabelOf(labels, name); !subject.empty()) return subject;
  return "";
}

absl::StatusOr<std::vector<Alert>> AlertsBetween(const Prometheus& prometheus, double from, double to, double now,
                                                 const std::string& matchers) {
  const std::string query = FiringQuery(matchers);
  const double step = StepFor(to - from);
  const auto firing = prometheus.Between(from, to, step, query);
  if (!firing.ok()) return firing.status();
  std::vector<Alert> alerts = OwnAlertsIn(prometheus, *firing, step);
  std::erase_if(alerts, [&](auto& alert) { return alert.begin < from + step; });  // It began before the range.
  return WithEnds(prometheus, query, from, to, now, std::move(alerts));
}

absl::StatusOr<std::vector<Alert>> AlertsFiringAt(const Prometheus& prometheus, double time, double now,
                                                  const std::string& matchers) {
  const std::string query = FiringQuery(matchers);
  const auto firing = prometheus.At(time, query);
  if (!firing.ok()) return firing.status();
  return WithEnds(prometheus, query, time, time, now, OwnAlertsIn(prometheus, *firing, StepFor(0)));
}

void AddSummaries(const Prometheus& prometheus, std::vector<Alert>& alerts) {
  const auto rules = prometheus.Rules();
  if (!rules.ok()) return;
  std::map<double, std::vector<Alert*>> by_begin;
  for (Alert& alert : alerts) by_begin[alert.begin].push_back(&alert);
  for (const auto& [begin, together] : by_begin) {
    SharedResults results(prometheus, begin);
    for (Alert* alert : together) {
      const Rule* rule = RuleOf(*alert, *rules);
      if (rule == nullptr) continue;
      const QueryAt query = [&](const std::string& text) { return results.For(*alert, text, false); };
      alert->summary = SummaryOf(*alert, rule->summary, ValueOfAlert(results, *rule, *alert), query);
    }
  }
}

void MergeDuplicateAlerts(std::vector<Alert>& alerts) {
  std::stable_sort(alerts.begin(), alerts.end(), [](auto& a, auto& b) {
    return std::tie(a.begin, a.name, a.subject) < std::tie(b.begin, b.name, b.subject);
  });
  std::vector<Alert> merged;
  std::map<std::tuple<std::string, std::string, std::string>, std::size_t> latest;  // Positions in `merged`.
  for (const Alert& alert : alerts) {
    const auto [position, is_new] = latest.try_emplace({alert.name, alert.subject, alert.summary});
    if (is_new || alert.begin > merged.at(position->second).end) {
      position->second = merged.size();
      merged.push_back(alert);
    } else {
      Alert& known = merged.at(position->second);
      known.end = std::max(known.end, alert.end);
      known.ongoing = known.ongoing || alert.ongoing;
    }
  }
  alerts = std::move(merged);
}

}  // namespace sentinelctl
