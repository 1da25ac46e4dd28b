#pragma once
#include <string>
#include <vector>

#include "common/topology/forecast_snapshot.h"
#include "exporters/sentinelctl/environment.h"
#include "exporters/sentinelctl/prometheus.h"

// Reads the current state and forecasts of all services from the exporters or from Prometheus.

namespace sentinelctl {

struct ExporterAddress {
  std::string url;
  bool required;                                // Otherwise a closed port means that the exporter is not in use.
  std::string why_required = {};                // It follows the error if the port is closed.
  std::string program_in_other_container = {};  // Set if it shares the state volume, and has not stopped.
};

// Queries the exporters concurrently. If one runs in another container, it also queries the peers of those that
// respond.
Snapshot ReadExportersAndPeers(const Access& access, const std::vector<ExporterAddress>& exporters,
                               const Deadline& deadline);

// Reads the forecasts from samples of at most `max_age`. Prometheus has their outcomes, but not their checklists.
Snapshot ReadPrometheus(const Prometheus& prometheus, const LabelNames& kept, Duration max_age);

}  // namespace sentinelctl
