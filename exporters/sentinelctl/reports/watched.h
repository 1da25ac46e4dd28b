#pragma once
#include <functional>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "exporters/sentinelctl/prometheus.h"

// Tells good news from missing samples. Times are Unix seconds.

namespace sentinelctl {

enum class Observed {
  kGood,        // The samples leave no gap, and all are 1.
  kBad,         // A sample is 0.
  kPartly,      // No sample is 0, but some are missing.
  kGoodLately,  // The last two days are good, and the period is too long to read the rest.
};

// Judges the samples that all exporters have of one thing, from some minutes before `begin` to some minutes after
// `end`. `stale` has the series that the last scrape lacked, so that no further sample can be expected.
Observed Observe(const std::vector<Series>& samples, double begin, double end, double now,
                 const std::set<Labels>& stale = {});

// Judges a metric whose values are 0 and 1, for each name that its series have.
absl::StatusOr<std::map<std::string, Observed>> ObserveMetric(const Prometheus& prometheus, const std::string& metric,
                                                              const std::function<std::string(const Series&)>& name_of,
                                                              double begin, double end, double now);

}  // namespace sentinelctl
