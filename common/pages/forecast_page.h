#pragma once
#include <string>
#include <vector>

#include "common/pages/report_page.h"

// The table of forecasts on the status page, worst first. It is collapsed because it rarely changes.
std::string ForecastsHtml(const Report& report, const Now& now);

// The page "/?explain", which lists the preconditions of every forecast. They are too many for the status page.
std::string ChecklistPage(const std::vector<Report>& reports, const ExporterState& exporter, const Now& now);
