#pragma once
#include <set>
#include <string>
#include <vector>

#include "common/topology/selection.h"
#include "exporters/sentinelctl/command.h"
#include "exporters/sentinelctl/live/snapshot.h"

// Decides whether a machine, a site or a part may be switched off.

namespace sentinelctl {

// Returns `host` and its addresses. For this machine it returns the host name and the addresses of all interfaces,
// because Debian's /etc/hosts maps the host name to 127.0.1.1, which no other machine uses for it.
std::set<std::string> NamesOf(const std::string& host, const Deadline& deadline);

// IsSafe() as an exit status.
Result ResultOf(const ReportedForecast& forecast);
Result ResultOf(const Selection& selection);

// Whether the forecast rests on a poll from before the question that will soon be repeated. A server may have failed
// since that poll, so a yes is not final yet.
bool AwaitsPoll(const Forecast& forecast, Duration since_question);

// What to do before the failure of `forecast` is safe, or "". An exporter gives a remedy only for what it does not
// know, so that of a failed precondition follows from its name.
std::string RemedyOf(const Forecast& forecast);

// The sentences that decide the forecast, and its remedy.
std::string ForecastDetails(const ReportedForecast& forecast);
// The worst forecast that has this result, unless that is yes. The answer gives its reason.
const ReportedForecast* DecidingForecast(Result result, const std::vector<ReportedForecast>& forecasts);

// The following texts are broken into lines of at most `columns`.

// What precedes the answer for one name: a line for each affected service, worst first, and one for all others.
std::string ImpactList(const std::vector<ReportedForecast>& forecasts, const ReportedForecast* deciding,
                       std::size_t columns);
// Lists the first few assumptions that are particular to this set-up, and counts the rest.
std::string AssumptionsText(const std::vector<ReportedForecast>& forecasts, std::size_t columns);
// All failures, worst first. Those without a known impact share one line, which does not call the `incomplete` ones
// harmless.
std::string FailureList(const std::vector<ReportedForecast>& forecasts, std::size_t columns,
                        const std::set<std::string>& incomplete = {});
// Each forecast with its preconditions, assumptions and successors.
std::string Checklists(const std::vector<ReportedForecast>& forecasts, std::size_t columns);
// Puts `lead` before `text`, and indents the further lines to match. A switchover command stays whole, to be copied.
std::string Wrapped(const std::string& lead, const std::string& text, std::size_t columns);

// The sentence that answers the question about `names`, or summarises all failures if there is none. `gap` is the first
// reason why the forecasts are incomplete.
std::string AnswerSentence(Result result, const std::vector<std::string>& names,
                           const std::vector<ReportedForecast>& forecasts, const std::string& gap);

}  // namespace sentinelctl
