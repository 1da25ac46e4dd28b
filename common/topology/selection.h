#pragma once
#include <functional>
#include <set>
#include <string>
#include <vector>

#include "common/topology/forecast_snapshot.h"

// What the failure of a machine, a site or a part would mean for all services. The map on /service, its table and
// sentinelctl whatif all take their outcomes and their figures from here.

// Returns a host's name and its addresses.
using Resolver = std::function<std::set<std::string>(const std::string& host)>;

// The forecasts that apply to one name.
struct Selection {
  std::vector<ReportedForecast> forecasts;
  std::string gap = {};  // Why they do not cover the failure, if they do not.
};

// A snapshot in which the machines that any exporter declares apply to the forecasts of all.
struct PlacedSnapshot : Snapshot {
  explicit PlacedSnapshot(Snapshot snapshot);
  MachineIndex declared;
};

// Selects the forecasts for a site, a part, or a machine by any of its names, and applies their dependencies. A part's
// name that could also be a host name, such as "pg1", stands for its whole machine, unless `part_only` is set. Without
// `resolve`, a host has only the addresses that the exporters report.
Selection SelectForecasts(const PlacedSnapshot& snapshot, const std::string& name, bool part_only = false,
                          const Resolver& resolve = nullptr);

// Users are not served while their database is down, however quickly DNS follows. For the forecasts of one failure,
// this gives the public service the outcome of a database that would not recover by itself, or might not.
void ApplyDependencies(std::vector<ReportedForecast>& forecasts);

// Yes if the service continues or fails over within its objectives, and all preconditions are met, or if it harms no
// user.
Tri IsSafe(const ReportedForecast& forecast);
Tri IsSafe(const Selection& selection);
bool HasNoImpact(const ReportedForecast& forecast);

// "machine db1", "site north" or "pg1 on db1".
std::string FailureName(const ReportedForecast& forecast);
// Sorts what prevents a yes first, and then by the impact.
std::vector<const ReportedForecast*> WorstFirst(const std::vector<ReportedForecast>& forecasts);
// "down up to 27 s" or "manual action".
std::string ImpactText(const ReportedForecast& forecast);
