#pragma once
#include <string>
#include <vector>

#include "common/topology/topology.h"

// What the failure of a machine, a site or a part would mean for all services. The map on /service, its table and
// sentinelctl whatif all take their outcomes and their figures from here.

// The forecasts that apply to one name.
struct Selection {
  std::vector<ReportedForecast> forecasts;
  std::string gap = {};  // Why they do not cover the failure, if they do not.
};

struct WhatIfQuestion {
  std::string name;            // Of a site, a part, or a machine.
  bool part_only = false;      // Otherwise a part that could be a host, such as "pg1", stands for its whole machine.
  bool is_planned = false;     // See RequireNoActiveRole().
  Resolver resolve = nullptr;  // Without it, a host has only the addresses that the exporters report.
};

// Selects the forecasts of all services for that failure, and applies their dependencies.
Selection WhatIf(const Topology& topology, const WhatIfQuestion& question);

inline constexpr std::string_view kBeforeCommand = "Switch over first: ";
inline constexpr char kNoActiveRole[] = "no_active_role";
// Planned work must not rely on a failover. This adds the failed precondition kNoActiveRole if it would.
void RequireNoActiveRole(ReportedForecast& forecast);

// Users are not served while their database is down, however quickly DNS follows. For the forecasts of one failure,
// this gives the public service the outcome of a database that would not recover by itself, or might not.
void ApplyDependencies(std::vector<ReportedForecast>& forecasts);

// Yes if the service continues or fails over within its objectives, and all preconditions are met, or if it harms no
// user.
Tri IsSafe(const ReportedForecast& forecast);
Tri IsSafe(const Selection& selection);
bool HasNoImpact(const ReportedForecast& forecast);

// The services for which a smaller failure may be worse, each with the reason.
std::vector<std::string> WhyMilderTexts(const std::vector<ReportedForecast>& forecasts);
// "machine db1", "site north" or "pg1 on db1".
std::string FailureName(const ReportedForecast& forecast);
// Sorts what prevents a yes first, and then by the impact.
std::vector<const ReportedForecast*> WorstFirst(const std::vector<ReportedForecast>& forecasts);
// "down up to 27 s" or "manual action".
std::string ImpactText(const ReportedForecast& forecast);
