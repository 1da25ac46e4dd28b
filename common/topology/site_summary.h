#pragma once
#include <set>
#include <vector>

#include "common/topology/site_failure.h"

// Words the failures of sites and links (site_failure.h) for /service and sentinelctl status. Only the outermost
// failure gives advice. Both show the outages that it does not explain, then its card, and then all other problems.

struct SiteSummary {
  std::vector<ReportCard> cards = {};     // One for each failed site or link.
  std::set<const Report*> details = {};   // The reports that those cards explain. They point into the reporters.
  std::set<std::string> lost_sites = {};  // They serve nobody, and their database servers are silent.
};

// Also edits the reports that such a failure affects: they lose their advice, and what lies behind a broken link
// becomes unknown.
SiteSummary SummarizeSites(std::vector<Reporter>& reporters, const std::vector<SiteFailure>& failures);

// Returns the reports whose service only seems to be down, because it runs behind a broken link. They point into
// `reporters`, which SummarizeSites() must not have edited.
std::set<const Report*> ReportsBehindLinks(const std::vector<Reporter>& reporters,
                                           const std::vector<SiteFailure>& failures);
