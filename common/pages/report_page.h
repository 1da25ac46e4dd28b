#pragma once
#include <string>
#include <utility>
#include <vector>

#include "common/deadline.h"
#include "common/scrape/scrape.h"
#include "common/verdict/report.h"

// The status page shows whether the service is up, whether it would survive the next failure, its members, the last
// 24 hours, and the exporter itself. The worst service comes first. Rows keep their order, except that a long table
// begins with the rows that need attention and collapses the rest.

// The state of the exporter itself.
struct ExporterState {
  std::string program = {}, version = {}, metrics_path = {};
  std::vector<TargetState> targets = {};
  double configured_unix_seconds = 0;                              // When the current configuration was read.
  std::vector<std::pair<std::string, std::string>> troubles = {};  // {"Configuration", "x.yml:3: unknown key"}
  bool has_peers = false;                                          // If so, the page links to /service.
  std::vector<Unmatched> unmatched = {};
};

// A `paused` page does not reload itself.
std::string ReportPage(const std::vector<Report>& reports, const ExporterState& exporter, bool paused, const Now& now);

// The table of forecasts on the status page, worst first. It is collapsed because it rarely changes.
std::string ForecastsHtml(const Report& report, const Now& now);

// The page "/?explain", which lists the preconditions of every forecast. They are too many for the status page.
std::string ChecklistPage(const std::vector<Report>& reports, const ExporterState& exporter, const Now& now);
