#include "common/verdict/condition.h"

#include <algorithm>
#include <map>
#include <string>

namespace {

// A label that the metric lacks is a bug, which at() reports.
std::vector<std::string_view> ConditionLabels(const MetricBase& metric, std::string_view alert,
                                              const TargetLabels& shared, const TargetLabels& own) {
  std::vector<std::string_view> values(metric.labels.size());
  const auto set = [&](std::string_view label, std::string_view value) {
    values.at(static_cast<std::size_t>(std::ranges::find(metric.labels, label) - metric.labels.begin())) = value;
  };
  set("condition", alert);
  for (const auto& [label, value] : shared) set(label, value);
  for (const auto& [label, value] : own) set(label, value);
  return values;
}

}  // namespace

void ShowConditions(const MetricBase& metric, const TargetLabels& shared, const std::vector<Found>& found,
                    const std::vector<CheckedSubject>& checked, Samples& out) {
  std::map<std::vector<std::string_view>, double> series;
  for (const CheckedSubject& subject : checked)
    series[ConditionLabels(metric, subject.alert, shared, subject.labels)] = kVeto;
  for (const Found& each : found) {
    if (!each.condition || each.fault().alert.empty()) continue;
    double& value = series[ConditionLabels(metric, each.fault().alert, shared, each.condition->labels)];
    value = std::max({0.0, value, each.condition->value});
  }
  for (const auto& [labels, value] : series) out.AddRaw(metric, labels, value);
}
