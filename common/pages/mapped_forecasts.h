#pragma once
#include <string>
#include <vector>

#include "common/pages/reporter.h"

// The forecast for a part, a machine or a site.
struct MappedForecast {
  const Forecast* forecast;
  std::string machine;  // One name for it in all services. Empty for a site, and if the machine is unknown.
  bool service_is_down;
};

// Lists the forecasts of all exporters. The result points into `reporters`.
std::vector<MappedForecast> MappedForecastsOf(const std::vector<Reporter>& reporters);
