#pragma once
#include <string>
#include <vector>

#include "common/topology/mapped_forecasts.h"

// The impact of one failure, with a line for each outcome and the services that have it. The map and its table show it.
std::string ImpactHtml(const Selection& selection);
// Says why that impact is milder than the one of a machine or part within it, or returns "".
std::string WhyMilderHtml(const Selection& selection);

// Renders the table on /service that says what the loss of each machine, site or part would mean for all services.
// Returns "" if there is no forecast.
std::string CombinedForecastsHtml(const std::vector<MappedFailure>& failures);
