#pragma once
#include <string>
#include <vector>

#include "common/topology/selection.h"

// It has no forecasts if there are too many for a page.
Topology TopologyOfMap(std::vector<Reporter> reporters);

// The forecast for a part, a machine or a site. It says where a server is and what it does, and MappedFailure has the
// outcome.
struct MappedForecast {
  const Forecast* forecast;
  std::string service;  // For people.
  std::string machine;  // One name for it in all services. Empty for a site, and if the machine is unknown.
  std::string host;     // What its own exporter calls that machine.
  const Report* report;
  bool is_current;  // Otherwise it is from the last response of an exporter that is silent now.
};

// Lists the forecasts of all exporters. The result points into `topology`.
std::vector<MappedForecast> MappedForecastsOf(const Topology& topology);

struct MappedFailure {
  std::string_view by;
  std::string name;  // As on the map.
  Selection selection;
  Selection planned = {};  // For a machine or site: the answer of whatif --planned.
};

// Answers for each machine, site and part as sentinelctl whatif would, if it queried all these exporters.
std::vector<MappedFailure> FailuresOf(const Topology& topology, const std::vector<MappedForecast>& mapped);

// An exporter judges its service alone. This gives the `reports` of the exporter on `host` the outcomes that follow
// from the others, such as a database that would need manual action.
void AdoptOutcomes(const std::vector<MappedFailure>& failures, const std::string& host, std::vector<Report>& reports);
