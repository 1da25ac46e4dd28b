#include "exporters/sentinelctl/drill/parts.h"

#include <algorithm>
#include <set>

#include "absl/strings/str_format.h"
#include "absl/strings/str_replace.h"

#include "common/verdict/words.h"

namespace sentinelctl {
namespace {

constexpr double kSettledSeconds = 30;    // By then Prometheus has scraped what the exporters measured.
constexpr double kSameEventSeconds = 15;  // Two exporters date one event up to this far apart.
constexpr double kSpokenInMinutesSeconds = 120;

std::string WithUnit(double value, const Criterion& criterion) {
  if (criterion.unit == " s" && value >= kSpokenInMinutesSeconds) return InWords(value);
  std::string text = absl::StrFormat("%.1f", value);
  if (text.ends_with(".0")) text.resize(text.size() - 2);
  return text + criterion.unit;
}

void KeepWorst(const Series& series, Measurement& measurement) {
  const double before = measurement.value.value_or(series.last());
  measurement.value =
      measurement.criterion->at_least ? std::min(series.last(), before) : std::max(series.last(), before);
  if (series.labels.contains("from")) measurement.text = series.Label("from") + " to " + series.Label("to");
}

// An exporter may measure an event late. The measurement of a later event, such as the failback, does not replace that.
void NoteEvent(const Series& event, Measurement& measurement) {
  const auto first = measurement.unmeasured.try_emplace(event.Label("scope"), event.last()).first;
  const bool is_measured = !event.labels.contains("unmeasured") && event.last() < first->second + kSameEventSeconds;
  if (is_measured) measurement.unmeasured.erase(first);
}

}  // namespace

bool Measurement::Passed() const {
  if (!Known() || !limit) return Known();
  return criterion->at_least ? *value >= *limit : *value <= *limit;
}

std::string Measurement::Describe() const {
  if (!Known()) return criterion->name + ": not observed";
  if (!limit) return criterion->name + ": " + text;
  return criterion->name + ": " + WithUnit(*value, *criterion) + (criterion->at_least ? ", at least " : ", at most ") +
         WithUnit(*limit, *criterion);
}

bool DrillScore::Complete() const { return fault_seen && std::ranges::all_of(measurements, &Measurement::Known); }

bool DrillScore::Over(double now) const {
  return fault_seen && healthy_since && now - *healthy_since >= kSettledSeconds;
}

std::vector<std::string> DrillScore::Failures() const {
  if (!fault_seen) return {"nothing happened: no fault was observed"};
  std::vector<std::string> failures;
  for (const Measurement& measurement : measurements)
    if (!measurement.Passed()) failures.push_back(measurement.Describe());
  if (!problem.empty()) failures.push_back(problem);
  return failures;
}

absl::StatusOr<std::string> FindProblem(const DrillKind& kind, const DrillQueries& queries) {
  for (auto& [problem, query] : kind.health_checks) {
    const auto healthy = queries.Run(query);
    if (!healthy.ok()) return healthy.status();
    if (healthy->empty()) return problem;
  }
  const std::string scope = kind.alerts_label.empty() ? "" : "," + kind.alerts_label + "=$scope";
  const auto firing =
      queries.Run(R"(ALERTS{alertstate="firing",priority=~"P0|P1",alertname=~")" + kind.alerts + "\"" + scope + "}");
  if (!firing.ok()) return firing.status();
  for (const Series& alert : *firing)
    if (queries.own_targets().IsOwnAlert(alert.labels)) return alert.Label("alertname") + " is firing";
  return "";
}

absl::StatusOr<DrillScore> BeginScore(const DrillKind& kind, const DrillQueries& queries) {
  DrillScore score;
  for (const Criterion& criterion : kind.criteria) {
    if (criterion.limit.empty()) {
      score.measurements.push_back({&criterion});
      continue;
    }
    const auto limit = queries.Run(criterion.limit);
    if (!limit.ok()) return limit.status();
    if (limit->empty() && !criterion.is_optional)
      return absl::NotFoundError("Prometheus has no objective for '" + criterion.name +
                                 "'. Check the exporter's scrape");
    if (limit->empty()) score.skipped.push_back(criterion.name);
    std::set<double> objectives;
    for (const Series& objective : *limit) objectives.insert(objective.last());
    for (const double objective : objectives) score.measurements.push_back({&criterion, objective});
  }
  return score;
}

absl::Status UpdateScore(const DrillKind& kind, DrillQueries& queries, DrillScore& score) {
  if (const absl::Status status = queries.UpdateTime(); !status.ok()) return status;
  if (!score.fault_seen) {
    const auto fault = queries.Run(kind.fault_query);
    if (!fault.ok()) return fault.status();
    score.fault_seen = !fault->empty();
  }
  for (Measurement& measurement : score.measurements) {
    const std::string limit = absl::StrFormat("%.17g", measurement.limit.value_or(0));
    const auto measured = queries.Run(absl::StrReplaceAll(measurement.criterion->measured, {{"$limit", limit}}));
    if (!measured.ok()) return measured.status();
    for (const Series& series : *measured) KeepWorst(series, measurement);
    if (measurement.criterion->events.empty()) continue;
    const auto events = queries.Run(measurement.criterion->events);
    if (!events.ok()) return events.status();
    for (const Series& event : *events) NoteEvent(event, measurement);
  }
  auto problem = FindProblem(kind, queries);
  if (!problem.ok()) return problem.status();
  score.problem = *std::move(problem);
  if (!score.problem.empty())
    score.healthy_since.reset();
  else if (!score.healthy_since)
    score.healthy_since = queries.now();
  return absl::OkStatus();
}

}  // namespace sentinelctl
