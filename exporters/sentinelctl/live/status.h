#pragma once
#include <string>
#include <vector>

#include "common/verdict/report.h"
#include "exporters/sentinelctl/command.h"
#include "exporters/sentinelctl/live/snapshot.h"

namespace sentinelctl {

// Summarizes the status pages for a terminal. Services that need attention come first, with reasons and runbook.
std::string StatusText(std::vector<Report> services);
// The same, but as on /service, the failure of a site or link stands in for the services that it explains.
// It ends with the gaps that no service has stated.
std::string StatusWithSitesText(Snapshot snapshot);
// Returns a line for each reason why the list of services may be incomplete.
std::string GapsText(const std::vector<std::string>& gaps);

// Yes if the service is healthy and would survive the next failure.
Result ResultOf(const Report& service);

}  // namespace sentinelctl
