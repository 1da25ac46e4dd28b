#pragma once
#include <string>
#include <string_view>
#include <vector>

#include "common/verdict/report.h"

// The HTML elements that the status page and /service share.

constexpr std::size_t kItemsShown = 12;  // Further items of a list or table are collapsed.

// Escapes a text. One of more than 2,000 bytes is cut, and ends with "...".
std::string TextHtml(std::string_view text);
std::string Tag(const std::string& name, std::string_view text);
// The URL is relative, because a reverse proxy may serve the page below another path.
std::string RunbookUrl(const std::string& name);
// Shows a time as ClockText() does, in an element that has its date.
std::string TimeHtml(double unix_seconds, const Now& now);

// The rows of a card, each with its heading and its text.
std::string RowsHtml(const std::vector<std::pair<std::string, std::string>>& rows);
// `heading` is "h1" or "h2". `more_html` is added at the end of the card.
std::string CardHtml(const ReportCard& card, const std::string& heading, const std::string& more_html = "");

// The headline of a page without a problem. Its lead says whether the named services would survive the next failure.
ReportCard HealthyCard(std::string title, const std::vector<std::pair<std::string, const Report*>>& services);
// The cell of a table that says so for one service.
ReportCell SurvivalCell(const Report& report);

// Everything before the first row of a table, and everything after its last one.
std::string TableBegin(const std::vector<std::string>& columns);
inline constexpr char kTableEnd[] = "</tbody></table>\n";
std::string CellHtml(const ReportCell& cell, const std::string& column, std::size_t span);
// The last cell of a short row is as wide as the rest of the table.
std::string CellsHtml(const std::vector<ReportCell>& row, const std::vector<std::string>& columns);

struct HtmlItem {
  std::string html;
  bool bad = false;  // The item needs attention.
};
// Puts the items between `begin` and `end`. A long list begins with the bad items, and its rest is collapsed.
std::string ItemsHtml(std::vector<HtmlItem> items, const std::string& id, const std::string& begin,
                      const std::string& end);

// Everything before the header of a page that updates itself unless it is paused, and that expires. The browser tab
// shows the title and grade of `headline`. `query` is that of the page's URL.
std::string LivePageHead(const ReportCard& headline, bool paused, const std::string& query = "");
// The link that pauses or resumes such a page.
std::string PauseLink(bool paused);
