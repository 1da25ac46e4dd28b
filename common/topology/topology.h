#pragma once
#include <limits>
#include <string>
#include <vector>

#include "common/topology/forecast_snapshot.h"
#include "common/topology/machine_directory.h"
#include "common/topology/site_failure.h"

// The one model of sites, machines and services, for /service and for sentinelctl. It resolves a snapshot once: each
// forecast is on its machine and site, the services of peers are included, and failed sites and links are known.
struct Topology : Snapshot {
  // If there are more than `max_forecasts`, it drops them all.
  explicit Topology(Snapshot snapshot, std::size_t max_forecasts = std::numeric_limits<std::size_t>::max());

  // Why no answer can be yes. The services of a silent peer may run on any machine, but are no part of another service.
  std::vector<std::string> Gaps(bool for_part) const;

  // Like ServiceLabel(), but with the public name itself.
  std::string LabelOf(const Forecast& forecast) const;

  std::string public_name;
  MachineDirectory machines;
  std::vector<SiteFailure> site_failures;
  bool has_dropped_forecasts = false;
};
