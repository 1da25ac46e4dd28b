#pragma once
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "exporters/sentinelctl/reports/outages.h"

// The history of site-probe's checks. There may be thousands, so the number of queries does not depend on them or on
// their outages. Times are Unix seconds.

namespace sentinelctl {

// Returns the outages of the period, in order, unless another exporter saw the same target pass meanwhile. It includes
// the ongoing ones among `current`.
absl::StatusOr<std::vector<Outage>> CheckOutagesBetween(const Prometheus& prometheus, double from, double to,
                                                        const std::vector<Outage>& current);
// Returns the outages that last at `time` for every exporter that can judge their target.
absl::StatusOr<std::vector<Outage>> OngoingCheckOutages(const Prometheus& prometheus, double time);
// The period must be a number of whole days.
absl::StatusOr<std::optional<double>> EndOfLastCheckOutage(const Prometheus& prometheus, double from, double to);
// Returns a query for the minutes of a range in which `series` had a recent sample. As in alerts/month.yml, a sample
// counts for 90 s, and not for the five minutes in which Prometheus returns it.
std::string SampledMinutesQuery(const std::string& series, const std::string& by, double seconds);
// Returns for how long an exporter knew the state of each check, by its scope.
absl::StatusOr<std::map<std::string, double>> MonitoredSecondsOfChecks(const Prometheus& prometheus, double from,
                                                                       double to);

}  // namespace sentinelctl
