#pragma once
#include <vector>

#include "common/pages/report_page.h"
#include "common/topology/peer_reports.h"
#include "common/topology/reporter.h"

// Lists this exporter, with its reports `own`, and its peers. Each process appears once, even if the configuration
// lists it twice or lists this exporter. A peer without a fresh response gets a report that says so.
std::vector<Reporter> ReportersOf(std::vector<Report> own, const std::vector<PeerState>& peers,
                                  const ExporterState& exporter, const Now& now);
