#pragma once
#include <string>
#include <vector>

#include "common/pages/peer_reports.h"
#include "common/pages/report_page.h"

// Renders /service: the reports of this exporter (`own`) and its peers, worst first, and the combined impact of losing
// a machine, a site or a part. The page needs neither Grafana nor Prometheus, so it remains when those are down.
std::string ServicePage(std::vector<Report> own, const std::vector<PeerState>& peers, const ExporterState& exporter,
                        bool paused, const Now& now);

// The forecast for a part, a machine or a site.
struct MappedForecast {
  const Forecast* forecast;
  std::string machine;  // One name for it in all services. Empty for a site, and if the machine is unknown.
  bool service_is_down;
};

// Renders the map on /service: a column for each site, and a box for each machine with its servers and what its loss
// would mean. Returns "" if no machine is known.
std::string ServiceMapHtml(const std::vector<MappedForecast>& forecasts);
