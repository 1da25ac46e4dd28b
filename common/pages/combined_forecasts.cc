#include "common/pages/combined_forecasts.h"

#include <algorithm>
#include <map>
#include <set>
#include <tuple>

#include "absl/strings/str_format.h"

#include "common/forecast/next_failure.h"
#include "common/pages/html.h"
#include "common/pages/report_parts.h"
#include "common/text/quantity.h"
#include "common/verdict/words.h"

namespace {

// One failure, with its impact on all services that have a part in it.
struct CombinedForecast {
  std::string by;
  std::string gone;
  After worst = After::kWorks;
  std::vector<std::string> impacts = {};  // A sentence for each affected service, worst first.
  std::optional<double> seconds = {};
  std::optional<double> lost_seconds = {};
};

std::vector<CombinedForecast> CombineForecasts(const std::vector<MappedForecast>& mapped) {
  std::map<std::pair<std::string, std::string>, std::vector<const Forecast*>> together;
  for (const MappedForecast& one : mapped) {
    const Forecast& forecast = *one.forecast;
    const std::string gone = forecast.by == "machine" ? one.machine
                             : forecast.by == "site"  ? forecast.gone
                                                      : PartOnMachine(forecast.gone, one.machine);
    together[{std::string(forecast.by), gone}].push_back(&forecast);
  }
  std::vector<CombinedForecast> all;
  for (auto& [failure, forecasts] : together) {
    const auto& [by, gone] = failure;
    CombinedForecast combined{by, gone};
    std::stable_sort(forecasts.begin(), forecasts.end(), [](auto* a, auto* b) { return a->after > b->after; });
    combined.worst = forecasts.at(0)->after;
    std::set<std::string> listed;  // Two exporters may watch one service.
    for (auto* forecast : forecasts) {
      const std::string sentence = ScopeInWords(forecast->service, forecast->scope) + ": " + forecast->why;
      const bool affected = forecast->after != After::kWorks || forecast->seconds > 0;
      if (affected && listed.insert(sentence).second) combined.impacts.push_back(sentence);
      combined.seconds = std::max(combined.seconds, forecast->seconds);
      combined.lost_seconds = std::max(combined.lost_seconds, forecast->lost_seconds);
    }
    // The figures of the services that recover by themselves would understate the impact.
    if (combined.worst > After::kTakesOver) combined.seconds = combined.lost_seconds = std::nullopt;
    if (std::ranges::any_of(forecasts, [](auto* forecast) { return !forecast->lost_seconds; }))
      combined.lost_seconds.reset();
    all.push_back(std::move(combined));
  }
  const auto rank = [](const CombinedForecast& combined) {
    return std::tuple(combined.worst, combined.by == "site", combined.by == "machine");
  };
  std::stable_sort(all.begin(), all.end(), [&](auto& a, auto& b) { return rank(a) > rank(b); });
  return all;
}

// TextHtml() limits the length of a text, so each sentence is converted by itself.
std::string ImpactsHtml(const std::vector<std::string>& impacts) {
  if (impacts.empty()) return "No impact.";
  std::string html;
  for (std::size_t i = 0; i < impacts.size() && i < kItemsShown; ++i)
    html += (i > 0 ? "<br>" : "") + TextHtml(impacts.at(i));
  if (impacts.size() > kItemsShown)
    html += "<br>" + Quantity(impacts.size() - kItemsShown, "more service is", "more services are") + " affected.";
  return html;
}

HtmlItem CombinedForecastRow(const CombinedForecast& combined) {
  const bool bad = combined.worst > After::kTakesOver;
  const auto figure = [](std::optional<double> seconds, const std::string& column) {
    return CellHtml({seconds > 0 ? RoundedUpInWords(*seconds) : ""}, column, 1);
  };
  const std::string extent = combined.by == "part" ? "" : " " + Tag("small", "the whole " + combined.by);
  return {"<tr><th scope=row>" + TextHtml(combined.gone) + extent + (bad ? "</th><td class=bad>" : "</th><td>") +
              ImpactsHtml(combined.impacts) + "</td>" + figure(combined.seconds, "Downtime") +
              figure(combined.lost_seconds, "Data loss") + "</tr>\n",
          bad};
}

}  // namespace

std::string CombinedForecastsHtml(const std::vector<MappedForecast>& mapped) {
  std::vector<HtmlItem> rows;
  for (const CombinedForecast& combined : CombineForecasts(mapped)) rows.push_back(CombinedForecastRow(combined));
  if (rows.empty()) return "";
  const auto bad = std::count_if(rows.begin(), rows.end(), [](auto& row) { return row.bad; });
  const std::string summary = bad == 0 ? "None of these failures needs manual action."
                                       : absl::StrFormat("%d of %s would need manual action or cannot be predicted.",
                                                         bad, Quantity(rows.size(), "failure", "failures"));
  return "<section><details id=forecasts>" + Tag("summary", "What if one machine, site or part fails? " + summary) +
         ItemsHtml(std::move(rows), "more forecasts", TableBegin({"If this fails", "Impact", "Downtime", "Data loss"}),
                   kTableEnd) +
         "</details></section>\n";
}
