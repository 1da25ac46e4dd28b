#include "exporters/sentinelctl/reports/document.h"

#include <algorithm>
#include <cctype>

#include "common/pages/html.h"
#include "common/text/strings.h"
#include "common/verdict/words.h"

namespace sentinelctl {
namespace {

// Additions to the style of the status pages: the timeline picture, and table cells that do not wrap within a figure.
constexpr char kReportStyle[] =
    "<style>.text svg{height:auto;margin:.5rem 0;fill:var(--text);font-size:13px}"
    ".text svg .down{fill:var(--bad)}.text svg .alert{fill:var(--warn)}.text svg line{stroke:var(--line)}"
    ".text .wide{overflow-x:auto}.text .wide td:not(:first-child){overflow-wrap:normal}"
    "@media(max-width:44em){.text thead{display:table-header-group}}</style>";

bool IsAlphanumericAt(std::string_view text, std::size_t i) {
  return i < text.size() && std::isalnum(static_cast<unsigned char>(text[i]));
}

// An underscore within a word is no markup, so names such as pg_cluster stay readable.
std::string EscapeMarkdown(const std::string& text) {
  std::string escaped;
  for (std::size_t i = 0; i < text.size(); ++i) {
    const bool within_word = i > 0 && IsAlphanumericAt(text, i - 1) && IsAlphanumericAt(text, i + 1);
    const bool is_markup = std::string_view("\\`*[]<>|~&#$!").find(text[i]) != std::string_view::npos;
    if (is_markup || (text[i] == '_' && !within_word)) escaped += '\\';
    escaped += text[i];
  }
  return escaped;
}

// At the start of a paragraph or list item, "- " and "1. " would begin another list, and indentation a code block.
std::string EscapeBlockStart(std::string markdown) {
  markdown.erase(0, markdown.find_first_not_of(' '));
  const std::size_t end = std::min(markdown.find_first_not_of("0123456789"), markdown.size());
  const std::string_view rest = std::string_view(markdown).substr(end);
  const bool begins_list =
      end == 0 ? rest.starts_with('-') || rest.starts_with('+') : rest.starts_with(". ") || rest.starts_with(") ");
  if (begins_list) markdown.insert(end, "\\");
  return markdown;
}

// The addresses of links come from a label in Prometheus. Returns "" for one that a browser would not simply load.
std::string SafeUrl(const std::string& url) {
  if (!url.starts_with("http://") && !url.starts_with("https://") && !url.starts_with('/')) return "";
  return PercentEncoded(url, "!#$%&'*+,/:;=?@[]");
}

std::string MarkdownOf(const Line& line) {
  std::string out;
  for (const Span& span : line) {
    std::string text = EscapeMarkdown(OneLine(span.text));
    if (span.bad) text = "**" + text + "**";
    const std::string url = SafeUrl(span.url);
    out += url.empty() ? text : "[" + text + "](" + url + ")";
  }
  return out;
}

std::string MarkdownCell(const Line& line) {
  const std::string text = MarkdownOf(line);
  return text.empty() ? " |" : " " + text + " |";
}

std::string HtmlOfLine(const Line& line) {
  std::string out;
  for (auto& span : line) {
    std::string text = EscapeHtml(OneLine(span.text));
    if (span.bad) text = "<b class=bad>" + text + "</b>";
    const std::string url = SafeUrl(span.url);
    out += url.empty() ? text : "<a href=\"" + EscapeHtml(url) + "\">" + text + "</a>";
  }
  return out;
}

}  // namespace

Document::Document(const std::string& title)
    : title_(title), markdown_("# " + MarkdownOf({title}) + "\n"), html_("<h1>" + EscapeHtml(title) + "</h1>\n") {}

void Document::Heading(const std::string& text) {
  markdown_ += "\n## " + MarkdownOf({text}) + "\n";
  html_ += "<h2>" + EscapeHtml(text) + "</h2>\n";
}

void Document::Paragraph(const Line& line) {
  markdown_ += "\n" + EscapeBlockStart(MarkdownOf(line)) + "\n";
  html_ += "<p>" + HtmlOfLine(line) + "</p>\n";
}

void Document::List(const std::vector<Line>& items) {
  markdown_ += "\n";
  html_ += "<ul>\n";
  for (const Line& item : items) {
    markdown_ += "- " + EscapeBlockStart(MarkdownOf(item)) + "\n";
    html_ += "<li>" + HtmlOfLine(item) + "</li>\n";
  }
  html_ += "</ul>\n";
}

void Document::Table(const std::vector<std::string>& columns, const std::vector<std::vector<Line>>& rows) {
  std::string separator = "|";
  markdown_ += "\n|";
  html_ += "<div class=wide><table><thead><tr>";
  for (const std::string& column : columns) {
    separator += "---|";
    markdown_ += MarkdownCell({column});
    html_ += "<th scope=col>" + EscapeHtml(column) + "</th>";
  }
  markdown_ += "\n" + separator + "\n";
  html_ += "</tr></thead><tbody>\n";
  for (const std::vector<Line>& row : rows) {
    markdown_ += "|";
    html_ += "<tr>";
    for (const Line& cell : row) {
      markdown_ += MarkdownCell(cell);
      html_ += "<td>" + HtmlOfLine(cell) + "</td>";
    }
    markdown_ += "\n";
    html_ += "</tr>\n";
  }
  html_ += "</tbody></table></div>\n";
}

void Document::Picture(const std::string& svg) { html_ += svg; }

std::string Document::Html() const {
  return PageHead(title_, kReportStyle) + "<body class=text>\n<main>\n" + html_ + "</main>\n</body></html>\n";
}

}  // namespace sentinelctl
