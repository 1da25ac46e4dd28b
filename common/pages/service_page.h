#pragma once
#include <string>
#include <vector>

#include "common/pages/report_page.h"
#include "common/topology/peer_reports.h"

// Renders /service: the reports of this exporter (`own`) and its peers, worst first, and the combined impact of losing
// a machine, a site or a part. The page needs neither Grafana nor Prometheus, so it remains when those are down.
std::string ServicePage(std::vector<Report> own, const std::vector<PeerState>& peers, const ExporterState& exporter,
                        bool paused, const Now& now);

// Returns this exporter's reports with the forecasts that /service and sentinelctl whatif give, for its status page.
std::vector<Report> WithOutcomesOfMap(std::vector<Report> own, const std::vector<PeerState>& peers,
                                      const ExporterState& exporter, const Now& now);
