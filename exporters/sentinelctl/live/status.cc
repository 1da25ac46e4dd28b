#include "exporters/sentinelctl/live/status.h"

#include <algorithm>

#include "common/forecast/next_failure.h"
#include "common/verdict/words.h"

namespace sentinelctl {
namespace {

constexpr char kIndent[] = "           ";

// Returns the urgency of a grade and its label.
std::pair<int, std::string> MarkOf(Grade grade) {
  switch (grade) {
    case Grade::kGood:
      return {0, "ok       "};
    case Grade::kWarn:
      return {1, "WARN     "};
    case Grade::kDown:
      return {3, "DOWN     "};
    case Grade::kUnknown:
      break;
  }
  return {2, "UNKNOWN  "};
}

const Forecast* FirstUnknownForecast(const Report& service) {
  for (const Forecast& forecast : service.forecasts)
    if (forecast.after == After::kUnknown) return &forecast;
  return nullptr;
}

Result SurvivalOf(const Report& service) {
  if (service.next.survival == Survival::kNotJudged) return Result::kYes;  // The service has no redundancy to judge.
  if (IsUnsure(service)) return Result::kUnknown;
  if (!WouldSurvive(service)) return Result::kNo;
  return FirstUnknownForecast(service) ? Result::kUnknown : Result::kYes;
}

std::string CardRowsText(const ReportCard& card) {
  std::string text;
  for (auto& [heading, sentence] : card.rows) text += kIndent + heading + ": " + sentence + "\n";
  if (!card.runbook.empty()) text += kIndent + ("Runbook: " + card.runbook) + "\n";
  return text;
}

std::string SurvivalText(const Report& service) {
  const std::string title = kIndent + service.next.title + "\n";
  if (!WouldSurvive(service)) return title + (service.now.grade == Grade::kGood ? CardRowsText(service.next) : "");
  if (SurvivalOf(service) == Result::kYes) return "";
  const Forecast& unknown = *FirstUnknownForecast(service);
  return title + kIndent + "If " + PartInWords(unknown.gone) + " fails: " + WhyAndRemedy(unknown) + "\n";
}

}  // namespace

std::string StatusText(std::vector<Report> services) {
  std::stable_sort(services.begin(), services.end(),
                   [](auto& a, auto& b) { return MarkOf(a.now.grade) > MarkOf(b.now.grade); });
  std::string text;
  for (const Report& service : services) {
    const ReportCard& now = service.now;
    text += MarkOf(now.grade).second + now.title + (now.lead.empty() ? "" : ". " + now.lead) + "\n";
    if (now.grade != Grade::kGood) text += CardRowsText(now);
    text += SurvivalText(service);
  }
  return text;
}

Result ResultOf(const Report& service) {
  if (service.now.grade == Grade::kUnknown) return Result::kUnknown;
  return service.now.grade == Grade::kGood ? SurvivalOf(service) : Result::kNo;
}

}  // namespace sentinelctl
