#include <algorithm>
#include <map>
#include <set>
#include <tuple>

#include "common/text/quantity.h"
#include "common/text/strings.h"
#include "common/verdict/words.h"
#include "exporters/sentinelctl/live/whatif.h"

namespace sentinelctl {
namespace {

using TextRow = std::vector<std::string>;

// Pads all columns but the last to a common width. Returns one line for each row.
std::vector<std::string> AlignColumns(const std::vector<TextRow>& rows) {
  std::vector<std::size_t> widths(rows.empty() ? 0 : rows[0].size());
  for (const TextRow& row : rows)
    for (std::size_t i = 0; i < row.size(); ++i) widths[i] = std::max(widths[i], row[i].size());
  std::vector<std::string> lines;
  for (const TextRow& row : rows) {
    std::string line;
    for (std::size_t i = 0; i < row.size(); ++i) line += row[i] + std::string(widths[i] + 2 - row[i].size(), ' ');
    lines.push_back(line.substr(0, line.find_last_not_of(' ') + 1) + "\n");
  }
  return lines;
}

std::string ImpactText(const Forecast& forecast) {
  switch (forecast.after) {
    case After::kWorks:
      return forecast.seconds > 0 ? "stalls up to " + RoundedInWords(*forecast.seconds) : "no impact";
    case After::kTakesOver:
      return forecast.seconds ? "down up to " + RoundedInWords(*forecast.seconds) : "failover";
    case After::kByHand:
      return "manual action";
    case After::kDown:
      return "DOWN";
    case After::kUnknown:
      break;
  }
  return "unknown";
}

std::string ChecklistText(const Forecast& forecast) {
  std::vector<TextRow> rows;
  for (const Precondition& entry : forecast.preconditions) {
    const std::string age = entry.age_seconds ? " (" + RoundedInWords(*entry.age_seconds) + " ago)" : "";
    rows.push_back({"  ", std::string(StateName(entry)), entry.name, entry.evidence + age});
    if (!entry.remedy.empty()) rows.push_back({"  ", "", "", "Remedy: " + entry.remedy});
  }
  for (const std::string& assumption : forecast.assumptions) rows.push_back({"  ", "assumed", "", assumption});
  return Join(AlignColumns(rows), "");
}

std::string TookOverText(const Successor& successor) {
  if (!successor.took_over_unix_seconds) return successor.name + " has not been seen to take over.";
  return successor.name + " last took over " + AgoText(*successor.took_over_unix_seconds, Now::Read()) + ".";
}

bool HasNoImpact(const Forecast& forecast) {
  return forecast.after == After::kWorks && forecast.seconds.value_or(0) == 0 && ResultOf(forecast) == Result::kYes;
}

// One row for each failure, which names its services.
std::vector<TextRow> FoldedRows(const std::vector<ReportedForecast>& harmless) {
  std::map<std::string, std::set<std::string>> services;
  for (const ReportedForecast& forecast : harmless) services[FailureName(forecast)].insert(ServiceText(forecast));
  std::vector<TextRow> rows;
  for (const ReportedForecast& forecast : harmless) {
    const auto failure = services.extract(FailureName(forecast));
    if (failure.empty()) continue;
    const std::vector<std::string> names(failure.mapped().begin(), failure.mapped().end());
    if (names.size() == 1)
      rows.push_back({failure.key(), names.front(), ImpactText(forecast), ForecastDetails(forecast)});
    else
      rows.push_back({failure.key(), std::to_string(names.size()) + " services", ImpactText(forecast), Joined(names)});
  }
  return rows;
}

std::string OverviewSentence(const std::vector<ReportedForecast>& forecasts) {
  std::set<std::string> failures;
  std::set<std::string> unsafe;
  for (const ReportedForecast& forecast : forecasts) {
    failures.insert(FailureName(forecast));
    if (ResultOf(forecast) != Result::kYes) unsafe.insert(FailureName(forecast));
  }
  if (unsafe.empty()) return "Each of these failures would be survived within the objectives.";
  return std::to_string(unsafe.size()) + " of " + Quantity(failures.size(), "failure", "failures") +
         " would need manual action, miss an objective, or cannot be predicted.";
}

}  // namespace

std::string ServiceText(const ReportedForecast& forecast) {
  std::string name = forecast.service + " " + forecast.scope;
  if (name == "dns all") name = "DNS";
  if (name == "site all") name = "the public name";
  return name + (forecast.environment.empty() ? "" : " (" + forecast.environment + ")");
}

std::string FailureName(const ReportedForecast& forecast) {
  if (forecast.by == "part") return forecast.gone;
  return std::string(forecast.by) + " " + (forecast.gone == "localhost" ? forecast.exporter_host : forecast.gone);
}

std::string ForecastDetails(const ReportedForecast& forecast) {
  std::vector<std::string> sentences = {forecast.why};
  if (forecast.lost_seconds > 0)
    sentences.push_back("Data loss: up to " + InWords(*forecast.lost_seconds) + " of writes.");
  if (forecast.within_objectives == false) sentences.push_back("This exceeds the RTO or RPO.");
  if (forecast.after == After::kTakesOver && !forecast.seconds) sentences.push_back("The downtime is unknown.");
  if (forecast.after == After::kTakesOver && !forecast.lost_seconds) sentences.push_back("The data loss is unknown.");
  if (forecast.after == After::kTakesOver)
    for (const Successor& successor : forecast.successors) sentences.push_back(TookOverText(successor));
  sentences.push_back(forecast.remedy);
  std::erase(sentences, "");
  return Join(sentences, " ");
}

std::string ForecastTable(std::vector<ReportedForecast> forecasts, bool explain) {
  if (forecasts.empty()) return "";
  const auto rank = [](const Forecast& forecast) {
    return std::tuple(forecast.after, forecast.by == "site", forecast.by == "machine");
  };
  std::stable_sort(forecasts.begin(), forecasts.end(), [&](auto& a, auto& b) { return rank(a) > rank(b); });
  const auto folded = std::stable_partition(forecasts.begin(), forecasts.end(),
                                            [&](auto& forecast) { return explain || !HasNoImpact(forecast); });
  std::vector<TextRow> rows = {{"IF THIS FAILS", "SERVICE", "THEN", ""}};
  for (auto forecast = forecasts.begin(); forecast != folded; ++forecast)
    rows.push_back({FailureName(*forecast), ServiceText(*forecast), ImpactText(*forecast), ForecastDetails(*forecast)});
  for (TextRow& row : FoldedRows({folded, forecasts.end()})) rows.push_back(std::move(row));
  const std::vector<std::string> lines = AlignColumns(rows);
  std::string text = lines[0];
  for (std::size_t i = 1; i < lines.size(); ++i) text += lines[i] + (explain ? ChecklistText(forecasts[i - 1]) : "");
  return text;
}

std::string AssumptionsText(const std::vector<ReportedForecast>& forecasts) {
  std::map<std::string, std::set<std::string>> services;  // By assumption.
  for (const ReportedForecast& forecast : forecasts)
    if (forecast.after <= After::kTakesOver)
      for (const std::string& assumption : forecast.assumptions) services[assumption].insert(ServiceText(forecast));
  std::string text = services.empty() ? "" : "\nAssumed, and not checked:\n";
  for (auto& [assumption, names] : services)
    text += "- " + assumption + " (" + Joined({names.begin(), names.end()}) + ")\n";
  return text;
}

std::string AnswerSentence(Result result, const std::vector<std::string>& names,
                           const std::vector<ReportedForecast>& forecasts, const std::string& gap) {
  if (names.empty()) return result == Result::kYes ? OverviewSentence(forecasts) : "Unknown: " + gap + ".";
  const std::string subject = names.size() == 1 ? names.front() : "each of " + Joined(names) + " by itself";
  if (result == Result::kYes) {
    const auto longest = std::ranges::max_element(forecasts, {}, &Forecast::seconds);
    const std::string yes = "Yes: " + subject + " may be switched off";
    if (longest == forecasts.end() || longest->seconds.value_or(0) == 0) return yes + ", without impact.";
    return yes + ". Clients of " + ServiceText(*longest) + " wait up to " + RoundedInWords(*longest->seconds) + ".";
  }
  const auto obstacle =
      std::ranges::find_if(forecasts, [&](const Forecast& forecast) { return ResultOf(forecast) == result; });
  const std::string answer = result == Result::kNo ? "No: " : "Unknown: ";
  if (obstacle == forecasts.end()) return answer + gap + ".";
  return answer + "do not switch off " + FailureName(*obstacle) + " yet, because of " + ServiceText(*obstacle) + ": " +
         ForecastDetails(*obstacle);
}

}  // namespace sentinelctl
