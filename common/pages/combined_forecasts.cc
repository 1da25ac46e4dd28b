#include "common/pages/combined_forecasts.h"

#include <algorithm>
#include <map>
#include <set>
#include <tuple>

#include "absl/strings/str_format.h"

#include "common/forecast/next_failure.h"
#include "common/pages/report_parts.h"
#include "common/text/quantity.h"
#include "common/text/strings.h"
#include "common/verdict/words.h"

namespace {

std::vector<const ReportedForecast*> AffectedIn(const Selection& selection) {
  std::vector<const ReportedForecast*> affected = WorstFirst(selection.forecasts);
  std::erase_if(affected, [](auto* forecast) { return HasNoImpact(*forecast); });
  return affected;
}

// "down up to 3 s, loses up to 1 s of writes".
std::string OutcomeText(const ReportedForecast& forecast) {
  std::string text = ImpactText(forecast);
  if (forecast.harms_no_user) return text + ", but users are unaffected";
  const bool fails_over = forecast.after == After::kTakesOver || forecast.after == After::kByHand;
  if (forecast.lost_seconds > 0) text += ", loses up to " + RoundedUpInWords(*forecast.lost_seconds) + " of writes";
  if (!forecast.lost_seconds && fails_over && TraitsOf(forecast).is_database) text += ", data loss unknown";
  if (forecast.after <= After::kTakesOver && !IsSafe(forecast).IsYes())
    text += IsSafe(forecast).IsNo() ? ", misses an objective" : ", may miss an objective";
  return text;
}

std::string OutcomeHtml(const std::string& text, bool is_safe) {
  return is_safe ? Tag("b", text) : Tag("b class=bad", "\u26a0\ufe0e\u00a0" + text);
}

// `what` names the lines that are left out.
std::string LinesHtml(std::vector<std::string> lines, const std::string& what) {
  if (const std::size_t count = lines.size(); count > kItemsShown) {
    lines.resize(kItemsShown);
    lines.push_back(Quantity(count - kItemsShown, "more " + what, "more " + what + "s") + ".");
  }
  return Join(lines, "<br>");
}

std::string ReasonsHtml(const Selection& selection) {
  std::vector<std::string> lines;
  std::set<std::string> listed;  // Two exporters may watch one service.
  for (const ReportedForecast* forecast : AffectedIn(selection)) {
    const std::string sentence = ServiceText(*forecast) + ": " + WhyAndRemedy(*forecast);
    if (listed.insert(sentence).second) lines.push_back(TextHtml(sentence));
  }
  for (const std::string& text : WhyMilderTexts(selection.forecasts)) lines.push_back(TextHtml(text));
  if (!selection.gap.empty()) lines.push_back(TextHtml("Unknown: " + selection.gap + "."));
  return LinesHtml(std::move(lines), "reason");
}

HtmlItem FailureRow(const MappedFailure& failure) {
  const std::string extent = failure.by == "part" ? "" : " " + Tag("small", "the whole " + std::string(failure.by));
  return {"<tr><th scope=row>" + TextHtml(failure.name) + extent + "</th><td>" + ImpactHtml(failure.selection) +
              "</td><td>" + ReasonsHtml(failure.selection) + "</td></tr>\n",
          !IsSafe(failure.selection).IsYes()};
}

auto RankOf(const MappedFailure& failure) {
  const Tri is_safe = IsSafe(failure.selection);
  After worst = After::kWorks;
  for (const ReportedForecast& forecast : failure.selection.forecasts) worst = std::max(worst, forecast.after);
  return std::tuple(is_safe.IsNo(), is_safe.IsUnknown(), worst, failure.by == "site", failure.by == "machine");
}

}  // namespace

std::string ImpactHtml(const Selection& selection) {
  std::vector<std::string> outcomes;  // As HTML, worst first.
  std::map<std::string, std::set<std::string>> services;
  for (const ReportedForecast* forecast : AffectedIn(selection)) {
    const auto [entry, is_new] = services.try_emplace(OutcomeHtml(OutcomeText(*forecast), IsSafe(*forecast).IsYes()));
    if (is_new) outcomes.push_back(entry->first);
    entry->second.insert(ServiceText(*forecast));
  }
  std::vector<std::string> lines;
  for (const std::string& outcome : outcomes) {
    const std::set<std::string>& names = services.at(outcome);
    lines.push_back(outcome + " " + Tag("small", Joined({names.begin(), names.end()})));
  }
  const std::string known = LinesHtml(std::move(lines), "outcome");
  const std::string unknown = OutcomeHtml("unknown", false);
  if (selection.gap.empty() || services.contains(unknown)) return known.empty() ? Tag("b", "no impact") : known;
  return known.empty() ? unknown : known + "<br>" + unknown + " " + Tag("small", "other services");
}

std::string WhyMilderHtml(const Selection& selection) {
  std::vector<std::string> lines;
  for (const std::string& text : WhyMilderTexts(selection.forecasts)) lines.push_back(Tag("small", text));
  return lines.empty() ? "" : "<div>" + LinesHtml(std::move(lines), "reason") + "</div>";
}

std::string CombinedForecastsHtml(const std::vector<MappedFailure>& failures) {
  if (failures.empty()) return "";
  std::vector<const MappedFailure*> sorted;
  for (const MappedFailure& failure : failures) sorted.push_back(&failure);
  std::ranges::stable_sort(sorted, std::greater(), [](auto* failure) { return RankOf(*failure); });
  std::vector<HtmlItem> rows;
  for (const MappedFailure* failure : sorted) rows.push_back(FailureRow(*failure));
  const auto bad = std::ranges::count(rows, true, &HtmlItem::bad);
  const std::string summary =
      bad == 0 ? "Each of these failures would be survived within the objectives."
               : absl::StrFormat("%d of %s would need manual action, miss an objective, or cannot be predicted.", bad,
                                 Quantity(rows.size(), "failure", "failures"));
  return "<section><details id=forecasts>" + Tag("summary", "What if one machine, site or part fails? " + summary) +
         ItemsHtml(std::move(rows), "more forecasts", TableBegin({"If this fails", "Impact", "Why"}), kTableEnd) +
         "</details></section>\n";
}
