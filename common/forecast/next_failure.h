#pragma once
#include <functional>
#include <string>
#include <vector>

#include "common/verdict/report.h"

using CardRows = std::vector<std::pair<std::string, std::string>>;

// Returns a card with the general title for kYes, kNo or kUnknown, such as "It would survive the next failure".
SurvivalCard CardFor(Survival survival, CardRows rows = {}, std::string runbook = {});
// Returns a card that answers a narrower question, such as "No member can be promoted".
SurvivalCard CardTitled(Survival survival, std::string title, CardRows rows = {}, std::string runbook = {});
// A service survives a failure if it needs no manual action afterwards.
Survival SurvivalAfter(After after);

// Returns "pg1", "machine 10.0.0.1" or "site north".
std::string NameOfFailure(const Forecast& forecast);

// The heading of rows that have the same text: "If a, b or c fails" for failures, and otherwise "a, b and c".
std::string JoinedHeadings(const std::vector<std::string>& headings);

// The reason for a forecast, followed by what would settle it if it is unknown.
inline std::string WhyAndRemedy(const Forecast& forecast) {
  return forecast.remedy.empty() ? forecast.why : forecast.why + " " + forecast.remedy;
}

// Summarizes the forecasts of a service that is up: would it survive the next failure? `holder` is the part with the
// active role, and `called` its name on the page. `loss` returns a sentence about the writes that a failover would
// lose.
SurvivalCard NextFailure(const std::vector<Forecast>& forecasts, const std::string& holder, const std::string& called,
                         const std::function<std::string(const Forecast&)>& loss);

// No failure is harmless to a service that has an outage, although its servers may pass all their checks: it may hit
// the server that is about to take over. This makes such a forecast unknown.
void DoubtDuringOutage(Forecast& forecast);

// Makes the forecasts agree with the status of the report, and the card `next` with both. A service that runs on one
// machine or site was designed that way, so the card names the exception but keeps its grade.
void NameExceptions(Report& report);
// Lets `revise` change outcomes after NameExceptions(), and makes the card agree again.
void ReviseForecasts(Report& report, const std::function<void(Forecast&)>& revise);

// Whether the service would survive the next failure. Also true if the report does not judge that.
inline bool WouldSurvive(const Report& report) {
  return report.next.survival != Survival::kNo && report.next.survival != Survival::kUnknown;
}
inline bool IsUnsure(const Report& report) { return report.next.survival == Survival::kUnknown; }
inline bool HasExceptions(const Report& report) { return report.next.survival == Survival::kWithExceptions; }
