#pragma once
#include <functional>
#include <set>
#include <string>
#include <vector>

#include "exporters/sentinelctl/command.h"
#include "exporters/sentinelctl/live/snapshot.h"

// Decides whether a machine, a site or a part may be switched off.

namespace sentinelctl {

// Returns a host's name and its addresses.
using Resolver = std::function<std::set<std::string>(const std::string& host)>;

// The forecasts that apply to one name.
struct Selection {
  std::vector<ReportedForecast> forecasts;
  std::string gap = {};  // Why they do not cover the failure, if they do not.
};

// Selects the forecasts for a site, a part, or a machine by any of its names. A part's name that could also be a host
// name, such as "pg1", stands for its whole machine, unless `part_only` is set.
Selection SelectForecasts(Snapshot snapshot, const std::string& name, bool part_only, const Resolver& resolve);

// Users are not served while their database is down, however quickly DNS follows. For the forecasts of one failure,
// this gives the public service the outcome of a database that would not recover by itself.
void ApplyDependencies(std::vector<ReportedForecast>& forecasts);

// Planned work must not rely on a failover. This adds the failed precondition `no_active_role` if it would.
void RequireNoActiveRole(Forecast& forecast);

// Yes if the service continues or fails over within its objectives, and all preconditions are met.
Result ResultOf(const Forecast& forecast);
Result ResultOf(const Selection& selection);

// Whether the forecast rests on a poll from before the question that will soon be repeated. A server may have failed
// since that poll, so a yes is not final yet.
bool AwaitsPoll(const Forecast& forecast, Duration since_question);

// "postgres orders", "DNS" or "the public name".
std::string ServiceText(const ReportedForecast& forecast);
// "machine 10.0.0.1", "site north" or the name of a part.
std::string FailureName(const ReportedForecast& forecast);
// The sentences that explain the forecast: its reason, loss, objectives and remedy.
std::string ForecastDetails(const ReportedForecast& forecast);
// One line for each forecast, worst first. The services on which a failure has no impact share a line. With `explain`
// they do not, and the checklist follows each line.
std::string ForecastTable(std::vector<ReportedForecast> forecasts, bool explain);
// Lists what the favourable forecasts assume, each sentence once.
std::string AssumptionsText(const std::vector<ReportedForecast>& forecasts);
// The sentence that answers the question about `names`, or summarises all failures if there is none. `gap` is the first
// reason why the forecasts are incomplete.
std::string AnswerSentence(Result result, const std::vector<std::string>& names,
                           const std::vector<ReportedForecast>& forecasts, const std::string& gap);

}  // namespace sentinelctl
