#include "common/pages/report_parts.h"

#include <algorithm>
#include <map>
#include <set>

#include "absl/strings/str_format.h"

#include "common/forecast/next_failure.h"
#include "common/pages/html.h"
#include "common/system/internal_error.h"
#include "common/text/strings.h"
#include "common/text/utc_text.h"
#include "common/utf8.h"
#include "common/verdict/words.h"

namespace {

constexpr std::size_t kMaxTextBytes = 2000;
constexpr std::size_t kMaxParagraphBytes = 256;
constexpr std::size_t kMaxUnmergedRows = 6;

using Rows = std::vector<std::pair<std::string, std::string>>;

// Merges rows that have the same text: "a, b and c: as of 1 h ago".
Rows MergeEqualTexts(const Rows& rows) {
  std::vector<std::pair<std::string_view, std::vector<std::string>>> by_text;
  std::map<std::string_view, std::size_t> positions;
  for (auto& [heading, text] : rows) {
    const auto [position, is_new] = positions.emplace(text, by_text.size());
    if (is_new) by_text.push_back({text, {}});
    by_text.at(position->second).second.push_back(heading);
  }
  Rows merged;
  for (auto& [text, names] : by_text) merged.emplace_back(JoinedHeadings(names), text);
  return merged;
}

// Joins short consecutive rows that have the same heading, such as two reasons under one "Why".
Rows JoinEqualHeadings(const Rows& rows) {
  Rows joined;
  for (auto& [heading, text] : rows) {
    const bool continues = !joined.empty() && LastOf(joined).first == heading &&
                           LastOf(joined).second.size() + text.size() < kMaxParagraphBytes;
    if (continues)
      LastOf(joined).second += " " + text;
    else
      joined.emplace_back(heading, text);
  }
  return joined;
}

// Shows the commands and keys that a text has between backticks as code.
std::string WithCodeHtml(std::string_view text) {
  const std::string escaped = TextHtml(text);
  const std::vector<std::string_view> pieces = Split(escaped, '`');
  if (pieces.size() % 2 == 0) return escaped;
  std::string html;
  for (std::size_t i = 0; i < pieces.size(); ++i)
    html += i % 2 == 0 ? std::string(pieces.at(i)) : "<code>" + std::string(pieces.at(i)) + "</code>";
  return html;
}

// A service that is meant to have no redundancy has no card on the next failure, but still has forecasts.
bool HasNoRedundancy(const Report& report) {
  const auto needs_action = [](const Forecast& forecast) {
    return forecast.after == After::kDown || forecast.after == After::kByHand;
  };
  return report.next.survival == Survival::kNotJudged && std::ranges::any_of(report.forecasts, needs_action);
}

// Each grade has its own shape: a disc, a triangle, a square or a bar.
std::string IconUrl(Grade grade) {
  const char* shape = grade == Grade::kGood   ? "1a7f37' d='M0 4a4 4 0 0 0 8 0a4 4 0 0 0-8 0"
                      : grade == Grade::kWarn ? "b87900' d='M4 0l4 8H0"
                      : grade == Grade::kDown ? "c4261d' d='M0 0h8v8H0"
                                              : "66737f' d='M0 3h8v2H0";
  const std::string svg =
      "<svg xmlns='http://www.w3.org/2000/svg' viewBox='0 0 8 8'><path fill='#" + std::string(shape) + "'/></svg>";
  return "data:image/svg+xml," + PercentEncoded(svg, "='/");
}

}  // namespace

std::string TextHtml(std::string_view text) { return EscapeHtml(Abbreviate(text, kMaxTextBytes)); }

std::string Tag(const std::string& name, std::string_view text) {
  return "<" + name + ">" + TextHtml(text) + "</" + name.substr(0, name.find(' ')) + ">";
}

std::string RunbookUrl(const std::string& name) { return "runbooks/" + TextHtml(name); }

std::string TimeHtml(double unix_seconds, const Now& now) {
  return "<time datetime=" + UtcText(unix_seconds, "%FT%TZ") + ">" + TextHtml(ClockText(unix_seconds, now)) + "</time>";
}

std::string RowsHtml(const Rows& all) {
  const Rows rows = JoinEqualHeadings(all.size() > kMaxUnmergedRows ? MergeEqualTexts(all) : all);
  std::string out = rows.empty() ? "" : "<dl>";
  for (std::size_t i = 0; i < rows.size(); ++i) {
    if (i == kItemsShown)
      out += "</dl>\n<details>" + Tag("summary", absl::StrFormat("%d more", rows.size() - i)) + "<dl>";
    out += Tag("dt", rows.at(i).first) + "<dd>" + WithCodeHtml(rows.at(i).second) + "</dd>\n";
  }
  return out + (rows.empty() ? "" : "</dl>\n") + (rows.size() > kItemsShown ? "</details>\n" : "");
}

std::string CardHtml(const ReportCard& card, const std::string& heading, const std::string& more_html) {
  const std::string grade = card.grade == Grade::kGood ? "" : " " + std::string(GradeName(card.grade));
  std::string out = "<section class=\"card" + grade + "\">\n" + Tag(heading, card.title) + "\n";
  if (!card.lead.empty()) out += Tag("p class=lead", card.lead) + "\n";
  out += RowsHtml(card.rows);
  if (!card.runbook.empty())
    out += "<a class=go href=\"" + RunbookUrl(card.runbook) + "\">Runbook: " + TextHtml(card.runbook) + "</a>\n";
  return out + more_html + "</section>\n";
}

ReportCard HealthyCard(std::string title, const std::vector<std::pair<std::string, const Report*>>& services) {
  const auto names_of = [&](auto is) {
    std::set<std::string> names;
    for (auto& [name, report] : services)
      if (is(*report)) names.insert(name);
    return std::vector(names.begin(), names.end());
  };
  const auto weak = names_of([](const Report& report) { return report.next.survival == Survival::kNo; });
  const auto unsure = names_of(IsUnsure);
  const auto single = names_of(HasNoRedundancy);
  const auto judged = names_of([](const Report& report) { return report.next.survival != Survival::kNotJudged; });
  ReportCard card{weak.empty() && unsure.empty() ? Grade::kGood : Grade::kWarn, std::move(title), "", {}, ""};
  if (!weak.empty())
    card.lead = "But " + Joined(weak) + " would not survive the next failure.";
  else if (!unsure.empty())
    card.lead = "It is unknown whether " + Joined(unsure) + " would survive the next failure.";
  else if (!single.empty())
    card.lead = "But " + Joined(single) + (single.size() == 1 ? " has" : " have") + " no redundancy.";
  else if (!names_of(HasExceptions).empty())
    card.lead = "Each service would survive the next failure, with the exceptions below.";
  else if (!judged.empty())
    card.lead = "Each service would survive the next failure.";
  return card;
}

ReportCell SurvivalCell(const Report& report) {
  if (report.now.grade != Grade::kDown && HasNoRedundancy(report)) return {"It has no redundancy"};
  return {report.next.title, !WouldSurvive(report)};
}

std::string TableBegin(const std::vector<std::string>& columns) {
  std::string html = "<table><thead><tr>";
  for (const std::string& column : columns) html += Tag("th scope=col", column);
  return html + "</tr></thead><tbody>\n";
}

std::string CellHtml(const ReportCell& cell, const std::string& column, std::size_t span) {
  std::string out = span > 1 ? absl::StrFormat("<td colspan=%d", span) : "<td";
  if (!column.empty() && !cell.text.empty()) out += " data-k=\"" + TextHtml(column) + "\"";
  if (cell.bad) out += " class=bad";
  return out + ">" + TextHtml(cell.text) + (cell.small.empty() ? "" : " " + Tag("small", cell.small)) + "</td>";
}

std::string CellsHtml(const std::vector<ReportCell>& row, const std::vector<std::string>& columns) {
  std::string out = "<tr><th scope=row>" + TextHtml(row.at(0).text) +
                    (row.at(0).small.empty() ? "" : " " + Tag("small", row.at(0).small)) + "</th>";
  for (std::size_t i = 1; i < row.size(); ++i) {
    const std::size_t span = i + 1 == row.size() && row.size() < columns.size() ? columns.size() - i : 1;
    out += CellHtml(row.at(i), i > 1 && i < columns.size() ? columns.at(i) : "", span);
  }
  return out + "</tr>\n";
}

std::string ItemsHtml(std::vector<HtmlItem> items, const std::string& id, const std::string& begin,
                      const std::string& end) {
  const auto bad = [](const HtmlItem& item) { return item.bad; };
  const bool fold = items.size() > kItemsShown;
  if (fold) std::stable_partition(items.begin(), items.end(), bad);
  std::string out = begin;
  for (std::size_t i = 0; i < items.size(); ++i) {
    if (i == kItemsShown) {
      const std::size_t more = items.size() - i;
      const std::size_t faults = std::count_if(items.begin() + kItemsShown, items.end(), bad);
      const std::string which = faults == 0      ? "all healthy"
                                : faults == more ? "all with a problem"
                                                 : absl::StrFormat("%d of them with a problem", faults);
      out += end + "<details id=\"" + TextHtml(id) + "\">" +
             Tag("summary", absl::StrFormat("%d more, ", more) + which) + begin;
    }
    out += items.at(i).html;
  }
  return out + end + (fold ? "</details>\n" : "");
}

std::string LivePageHead(const ReportCard& headline, bool paused, const std::string& query) {
  // Without a URL, a browser would only jump to the fragment, if the page has one.
  const std::string reload = "<noscript><meta http-equiv=refresh content=\"15;url=?" + query + "\"></noscript>\n";
  const std::string icon =
      "<link rel=icon href=\"" + IconUrl(headline.grade) + "\" data-expired=\"" + IconUrl(Grade::kUnknown) + "\">\n";
  return PageHead(headline.title, (paused ? "" : reload) + icon) + "<body>\n<p id=age" +
         (paused ? " data-paused" : "") + "></p>\n";
}

std::string PauseLink(bool paused) { return paused ? "<a href=\"?\">Resume</a>" : "<a href=\"?pause\">Pause</a>"; }
