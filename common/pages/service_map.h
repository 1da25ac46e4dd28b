#pragma once
#include <set>
#include <string>
#include <vector>

#include "common/topology/mapped_forecasts.h"

// Renders the map on /service: a column for each site, and a box for each machine with its servers and what its loss
// would mean. Returns "" if no machine is known.
std::string ServiceMapHtml(const std::vector<MappedForecast>& forecasts, const std::vector<MappedFailure>& failures,
                           const std::set<std::string>& lost_sites);
