#pragma once
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "exporters/sentinelctl/reports/month.h"

// Reads the sums of alerts/month.yml, which the dashboards show. Times are Unix seconds.

namespace sentinelctl {

// Values by their time, for each series.
using Readings = std::map<Labels, std::map<double, double>>;

absl::Status AddReadings(const absl::StatusOr<std::vector<Series>>& found, Readings& readings);

struct Totals {
  double down_seconds = 0;
  double planned_seconds = 0;
  double watched_seconds = 0;
};

using SumsByTime = std::map<double, Totals>;

// A part of the period through which the rules carried their sums.
struct SummedPart {
  double from = 0;
  double to = 0;
  Totals totals = {};
  // What the sums already held at `from`, if all of it belongs to the period. Its samples may be beyond the retention.
  Totals earlier = {};
};

// The parts in order, by service and scope.
using SummedParts = std::map<std::pair<std::string, std::string>, std::vector<SummedPart>>;

absl::StatusOr<SummedParts> ReadSummedParts(const Prometheus& prometheus, const Period& period);

// The sums of each check by its scope, at a few times in the first hour that Prometheus still has. There are none
// unless they hold a part of the period that is beyond the retention, and nothing from before the period.
absl::StatusOr<std::map<std::string, SumsByTime>> ReadOldestSumsOfChecks(const Prometheus& prometheus,
                                                                         const Period& period);

}  // namespace sentinelctl
