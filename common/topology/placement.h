#pragma once
#include <string>

#include "common/topology/forecast_snapshot.h"

// An exporter has no forecast for a machine or site on which it knows no server. That means "unaffected" only if all
// its servers are known to be elsewhere. These functions need the placed forecasts of a Topology.

// Returns why the servers of the machine or site `name`, or of the `selected` forecasts, may have been placed on
// another machine, or "". Without a name, every machine counts.
std::string SharedAddressGap(const Snapshot& snapshot, const std::string& name,
                             const std::vector<ReportedForecast>& selected);
// Returns why the forecasts for any machine may leave out a server, or "".
std::string MachineGap(const Snapshot& snapshot);
// The same for the forecasts for one site.
std::string SiteGap(const Snapshot& snapshot, const std::string& site);
// The same for the `selected` forecasts of one machine if no machines are declared, so that each service needs one.
std::string LeftOutGap(const Snapshot& snapshot, const std::vector<ReportedForecast>& selected);
// Returns why the only valid backups may be in a folder on the machine of the `selected` forecasts, or "".
std::string FolderGap(const Snapshot& snapshot, const std::vector<ReportedForecast>& selected);
