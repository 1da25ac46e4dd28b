#include "common/forecast/next_failure.h"

#include <algorithm>

#include "common/verdict/service_kind.h"

namespace {

const char* GeneralTitle(Survival survival) {
  if (survival == Survival::kYes) return "It would survive the next failure";
  if (survival == Survival::kNo) return "It would not survive the next failure";
  return "It is unknown whether it would survive the next failure";
}

bool IsException(const Forecast& forecast) { return forecast.after > After::kTakesOver; }

bool HasNothingToLose(const Report& report) {
  return report.now.grade == Grade::kDown && std::ranges::all_of(report.forecasts, IsException);
}

// Adds the row for an exception, unless the exporter has written one.
void AddRowOfException(const Forecast& forecast, SurvivalCard& card) {
  const std::string heading = "If " + NameOfFailure(forecast) + " fails";
  if (std::ranges::none_of(card.rows, [&](auto& row) { return row.first == heading; }))
    card.rows.emplace_back(heading, WhyAndRemedy(forecast));
}

// Removes the rows of the card that quote an outcome which `revise` changes. Returns whether it has changed any.
bool ReviseOutcomes(Report& report, const std::function<void(Forecast&)>& revise) {
  bool has_changed = false;
  for (Forecast& forecast : report.forecasts) {
    const After after = forecast.after;
    const std::string why = forecast.why;
    revise(forecast);
    if (forecast.after == after) continue;
    has_changed = true;
    std::erase_if(report.next.rows,
                  [&](auto& row) { return row.first.starts_with("If ") && row.second.starts_with(why); });
  }
  return has_changed;
}

}  // namespace

std::string NameOfFailure(const Forecast& forecast) {
  if (forecast.gone == "localhost") return "its machine";
  return forecast.by == "part" ? forecast.gone : std::string(forecast.by) + " " + forecast.gone;
}

std::string JoinedHeadings(const std::vector<std::string>& headings) {
  constexpr std::string_view kIf = "If ";
  constexpr std::string_view kFails = " fails";
  constexpr std::string_view kAnd = " and ";
  std::vector<std::string> failures;
  for (const std::string& heading : headings)
    if (heading.starts_with(kIf) && heading.ends_with(kFails))
      failures.push_back(heading.substr(kIf.size(), heading.size() - kIf.size() - kFails.size()));
  if (failures.size() < 2 || failures.size() < headings.size()) return Joined(headings);
  std::string names = Joined(failures);
  names.replace(names.rfind(kAnd), kAnd.size(), names.ends_with(" others") ? " or one of " : " or ");
  return std::string(kIf) + names + std::string(kFails);
}

SurvivalCard CardTitled(Survival survival, std::string title, CardRows rows, std::string runbook) {
  const bool survives = survival == Survival::kYes || survival == Survival::kWithExceptions;
  return {{survives ? Grade::kGood : Grade::kWarn, std::move(title), "", std::move(rows), std::move(runbook)},
          survival};
}

SurvivalCard CardFor(Survival survival, CardRows rows, std::string runbook) {
  SurvivalCard card = CardTitled(survival, GeneralTitle(survival), std::move(rows), std::move(runbook));
  card.has_general_title = true;
  return card;
}

Survival SurvivalAfter(After after) {
  if (after == After::kUnknown) return Survival::kUnknown;
  return after <= After::kTakesOver ? Survival::kYes : Survival::kNo;
}

SurvivalCard NextFailure(const std::vector<Forecast>& forecasts, const std::string& holder, const std::string& called,
                         const std::function<std::string(const Forecast&)>& loss) {
  const auto holds = std::find_if(forecasts.begin(), forecasts.end(),
                                  [&](auto& forecast) { return forecast.by == "part" && forecast.gone == holder; });
  if (holds == forecasts.end()) return CardFor(Survival::kUnknown);
  auto row = [&](const Forecast& forecast, const std::string& name) {
    const bool fails_over = forecast.after == After::kTakesOver || forecast.after == After::kByHand;
    const std::string detail = fails_over ? loss(forecast) : forecast.remedy;
    return std::pair("If " + name + " fails", forecast.why + (detail.empty() ? "" : " " + detail));
  };
  CardRows rows = {row(*holds, called)};
  // The parts and machines whose failure would stop the service. "localhost" is left out, because a service that runs
  // entirely on the exporter's machine was designed that way.
  std::vector<std::string> parts;
  std::vector<const Forecast*> machines;
  bool unknown = holds->after == After::kUnknown;
  for (auto& forecast : forecasts) {
    if (&forecast == &*holds || forecast.after <= After::kTakesOver) continue;
    if (forecast.by == "machine" && forecast.after != After::kUnknown && forecast.gone != "localhost")
      machines.push_back(&forecast);
    if (forecast.by != "part") continue;
    rows.push_back(row(forecast, forecast.gone));
    if (forecast.after == After::kUnknown)
      unknown = true;
    else
      parts.push_back(forecast.gone);
  }
  if (SurvivalAfter(holds->after) == Survival::kNo) return CardFor(Survival::kNo, rows);
  if (!parts.empty()) return CardTitled(Survival::kNo, "It would not survive the failure of " + Joined(parts), rows);
  if (unknown) return CardFor(Survival::kUnknown, rows);
  if (machines.empty()) return CardFor(Survival::kYes, rows);
  for (auto* forecast : machines) rows.push_back(row(*forecast, "machine " + forecast->gone));
  return CardTitled(Survival::kNo, "It would not survive the loss of one machine", rows);
}

void DoubtDuringOutage(Forecast& forecast) {
  if (forecast.after > After::kTakesOver || TraitsOf(forecast.service).shares_report) return;
  forecast.after = After::kUnknown;
  forecast.why = "The service has an outage, and a further failure may delay the recovery.";
  forecast.remedy = "Restore the service first.";
  forecast.seconds = forecast.measured_unix_seconds = forecast.lost_seconds = std::nullopt;
  if (forecast.within_objectives == true) forecast.within_objectives.reset();
}

void NameExceptions(Report& report) {
  SurvivalCard& next = report.next;
  if (report.forecasts.empty() || HasNothingToLose(report)) return;
  const bool is_down = report.now.grade == Grade::kDown;
  if (is_down) ReviseOutcomes(report, DoubtDuringOutage);
  if (!next.has_general_title) return;
  const bool may_be_down = is_down || report.now.grade == Grade::kUnknown;
  if (may_be_down && next.survival == Survival::kYes && !TraitsOf(report.forecasts.at(0).service).shares_report) {
    next = CardFor(Survival::kUnknown, {{"Why", "The service has an outage or an unknown state now."}});
    return;
  }
  std::vector<std::string> lost;
  std::vector<std::string> unknown;
  for (auto& forecast : report.forecasts)
    if (IsException(forecast)) (forecast.after == After::kUnknown ? unknown : lost).push_back(NameOfFailure(forecast));
  const bool has_exceptions = !lost.empty() || !unknown.empty();
  if (unknown.size() == report.forecasts.size() || (next.survival == Survival::kNo && lost.empty())) {
    next = CardFor(Survival::kUnknown, next.rows, next.runbook);
  } else if (next.survival == Survival::kYes && has_exceptions) {
    next.survival = Survival::kWithExceptions;
    if (!lost.empty()) next.title += ", but not the loss of " + Joined(lost);
    if (!unknown.empty())
      next.title += (lost.empty() ? ", but perhaps not the loss of " : ", and perhaps not that of ") + Joined(unknown);
    for (const Forecast& forecast : report.forecasts)
      if (IsException(forecast)) AddRowOfException(forecast, next);
  }
}

void ReviseForecasts(Report& report, const std::function<void(Forecast&)>& revise) {
  if (!ReviseOutcomes(report, revise)) return;
  // A yes is stated anew. /report does not say whether the title of a peer's card is general.
  SurvivalCard& next = report.next;
  if (next.survival == Survival::kYes || HasExceptions(report))
    next = CardFor(HasNothingToLose(report) ? Survival::kUnknown : Survival::kYes, next.rows, next.runbook);
  NameExceptions(report);
}
