#include "common/pages/report_page.h"

#include <algorithm>

#include "absl/strings/str_format.h"

#include "common/forecast/inner_failures.h"
#include "common/pages/html.h"
#include "common/pages/report_parts.h"
#include "common/topology/peer_reports.h"
#include "common/verdict/words.h"

namespace {

std::vector<const Forecast*> WorstForecastsFirst(const Report& report) {
  std::vector<const Forecast*> sorted;
  for (const Forecast& forecast : report.forecasts) sorted.push_back(&forecast);
  std::stable_sort(sorted.begin(), sorted.end(), [](auto* a, auto* b) { return a->after > b->after; });
  return sorted;
}

std::string ForecastsSummary(const Report& report) {
  const std::vector<Forecast>& forecasts = report.forecasts;
  if (report.now.grade == Grade::kDown && !TraitsOf(forecasts.at(0)).shares_report)
    return "The service has an outage now.";
  const auto count = [&](After after) {
    return std::count_if(forecasts.begin(), forecasts.end(), [&](auto& forecast) { return forecast.after == after; });
  };
  if (const auto down = count(After::kDown)) return absl::StrFormat("%d would take the service down.", down);
  if (const auto manual = count(After::kByHand)) return absl::StrFormat("%d would need manual action.", manual);
  if (const auto unknown = count(After::kUnknown)) return absl::StrFormat("%d cannot be predicted.", unknown);
  return "None would take the service down.";
}

ReportCell DowntimeCell(const Forecast& forecast, const Now& now) {
  if (!forecast.seconds) return {forecast.after == After::kTakesOver ? "never measured" : ""};
  if (forecast.after == After::kWorks && *forecast.seconds == 0) return {""};
  const auto& measured = forecast.measured_unix_seconds;
  return {"up to " + RoundedUpInWords(*forecast.seconds), false,
          measured ? "as measured " + AgoText(*measured, now) : "by the current timeouts"};
}

ReportCell DataLossCell(const Forecast& forecast) {
  if (forecast.after != After::kTakesOver && forecast.after != After::kByHand) return {""};
  if (!forecast.lost_seconds) return {"unknown"};
  if (*forecast.lost_seconds > 0) return {"up to " + RoundedUpInWords(*forecast.lost_seconds)};
  return {TraitsOf(forecast).is_database ? "none" : ""};  // The others have no writes to lose, or forecast no loss.
}

std::string ChecklistHtml(const Forecast& forecast) {
  const std::vector<std::string> columns = {"Precondition", "State", "Evidence", "Age"};
  const std::string failure =
      forecast.by == "part" ? PartInWords(forecast.gone) : std::string(forecast.by) + " " + forecast.gone;
  std::string html = "<section>" + Tag("h2", ServiceLabel(forecast) + ": if " + failure + " fails") +
                     Tag("p", forecast.why) + TableBegin(columns);
  for (const Precondition& entry : forecast.preconditions)
    html += CellsHtml({{entry.name},
                       {std::string(StateName(entry)), !entry.met.IsYes()},
                       {entry.evidence, false, entry.remedy},
                       {entry.age_seconds ? RoundedInWords(*entry.age_seconds) : ""}},
                      columns);
  for (const std::string& assumption : forecast.assumptions)
    html += CellsHtml({{"assumption"}, {"not checked"}, {assumption}, {""}}, columns);
  return html + "</tbody></table></section>\n";
}

}  // namespace

std::string ForecastsHtml(const Report& report, const Now& now) {
  if (report.forecasts.empty()) return "";
  const std::string question = report.forecasts.size() == 1
                                   ? "What if it fails? "
                                   : absl::StrFormat("What if one of these %d fails? ", report.forecasts.size());
  std::string html = "<details id=\"forecasts " + TextHtml(report.name) + "\">" +
                     Tag("summary", question + ForecastsSummary(report)) +
                     TableBegin({"If this fails", "Impact", "Downtime", "Data loss"});
  const std::vector<const Forecast*> sorted = WorstForecastsFirst(report);
  for (const Forecast* forecast : sorted) {
    const std::string why_milder = WhyMilder(*forecast, sorted);
    const char* extent = forecast->by == "machine" ? "the whole machine"
                         : forecast->by == "site"  ? "the whole site"
                                                   : "";
    html += CellsHtml({{PartInWords(forecast->gone), false, extent},
                       {forecast->why + (why_milder.empty() ? "" : " " + why_milder), false, forecast->remedy},
                       DowntimeCell(*forecast, now),
                       DataLossCell(*forecast)},
                      {"", "", "Downtime", "Data loss"});
  }
  return html + "</tbody></table><p><a href=\"?explain\">Preconditions and evidence</a></p></details>\n";
}

std::string ChecklistPage(const std::vector<Report>& reports, const ExporterState& exporter, const Now& now) {
  const std::string title = "Preconditions of the forecasts";
  std::string checklists;
  for (const Report& report : reports)
    for (const Forecast* forecast : WorstForecastsFirst(report)) checklists += ChecklistHtml(*forecast);
  if (checklists.empty()) checklists = Tag("p", "This exporter has no forecasts.");
  return LivePageHead({Grade::kUnknown, title, "", {}, ""}, false, "explain") + "<header>" +
         Tag("b", exporter.program) + "<span>" + TimeHtml(now.unix_seconds, now) +
         "</span><a href=\"./\">Status</a></header>\n<main>\n" + Tag("h1", title) + checklists + "</main>\n" +
         PageEnd();
}
