#pragma once
#include <string>
#include <vector>

#include "common/topology/reporter.h"
#include "common/topology/selection.h"

// The forecast for a part, a machine or a site. It says where a server is and what it does, and MappedFailure has the
// outcome.
struct MappedForecast {
  const Forecast* forecast;
  std::string machine;  // One name for it in all services. Empty for a site, and if the machine is unknown.
  std::string host;     // What its own exporter calls that machine.
  const Report* report;
  bool is_current;  // Otherwise it is from the last response of an exporter that is silent now.
};

// Lists the forecasts of all exporters. The result points into `reporters`.
std::vector<MappedForecast> MappedForecastsOf(const std::vector<Reporter>& reporters);

struct MappedFailure {
  std::string_view by;
  std::string name;  // As on the map.
  Selection selection;
};

// Answers for each machine, site and part as sentinelctl whatif would, if it queried all these exporters.
// SummarizeSites() must not have edited `reporters` yet.
std::vector<MappedFailure> FailuresOf(const std::vector<Reporter>& reporters,
                                      const std::vector<MappedForecast>& mapped);
