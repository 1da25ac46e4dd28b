#pragma once
#include <map>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/status/statusor.h"

namespace sentinelctl {

using Labels = std::map<std::string, std::string>;

// Returns "" for an absent label, as PromQL does.
inline std::string LabelOf(const Labels& labels, const std::string& name) {
  const auto found = labels.find(name);
  return found == labels.end() ? "" : found->second;
}

// A time series with at least one sample.
struct Series {
  Labels labels;
  std::vector<std::pair<double, double>> values;  // Unix time and value, oldest first.

  std::string Label(const std::string& name) const { return LabelOf(labels, name); }
  double last() const { return values.back().second; }
  double last_time() const { return values.back().first; }
};

struct QueryResult {
  std::vector<Series> series;
  std::string partial = {};  // Why data may be missing, as Thanos and VictoriaMetrics report when a store is down.
};

// Parses the response to an instant or range query. Returns DataLoss if it is none.
//
// Without honor_labels, Prometheus renames the exporters' label `service` to `exported_service`, and the alert rules
// record corrected copies. This function restores the label and drops the copies.
absl::StatusOr<QueryResult> ParseQueryResult(std::string_view json);

// Returns the labels that Prometheus attached to an ha_*, failover or *_target_info series. They identify one exporter
// as seen by one Prometheus. `instance` alone does not: replicas repeat it, and so can two sites.
Labels TargetLabels(const Series& series);

}  // namespace sentinelctl
