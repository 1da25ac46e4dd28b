#pragma once
#include <string>
#include <vector>

#include "common/pages/mapped_forecasts.h"

// Renders the table on /service that says what the loss of each machine, site or part would mean for all services.
// Returns "" if there is no forecast.
std::string CombinedForecastsHtml(const std::vector<MappedForecast>& mapped);
