#include "common/pages/runbook_page.h"

#include <cmark-gfm-core-extensions.h>
#include <cmark-gfm.h>

#include <algorithm>
#include <cstdlib>
#include <filesystem>
#include <memory>
#include <string>
#include <vector>

#include "common/pages/html.h"
#include "common/pages/runbooks.h"
#include "common/text/strings.h"

namespace {

constexpr std::string_view kMeaning = "## What it means\n", kProcedures = "procedures/";

struct Free {
  void operator()(cmark_node* node) const { cmark_node_free(node); }
  void operator()(cmark_parser* parser) const { cmark_parser_free(parser); }
  void operator()(cmark_iter* iter) const { cmark_iter_free(iter); }
  void operator()(char* text) const { free(text); }
};
template <class T>
using Owned = std::unique_ptr<T, Free>;

bool IsProcedure(std::string_view name) { return name.starts_with(kProcedures); }

// Makes a link lead to a served page. A link to a file that is not built in, such as a manual, becomes plain text.
void FixLink(cmark_node* link, const std::string& own) {
  std::string url = cmark_node_get_url(link);
  if (url.find("://") != url.npos || url.starts_with("#")) return;
  const auto target = (std::filesystem::path(own).parent_path() / url).lexically_normal();
  if (!target.string().starts_with("../")) {
    if (const std::size_t end = url.find(".md"); end != url.npos) url.erase(end, 3);
    cmark_node_set_url(link, url.c_str());
    return;
  }
  while (cmark_node* child = cmark_node_first_child(link)) cmark_node_insert_before(link, child);
  cmark_node_free(link);
}

cmark_node* TextNode(std::string_view text) {
  cmark_node* node = cmark_node_new(CMARK_NODE_TEXT);
  cmark_node_set_literal(node, std::string(text).c_str());
  return node;
}

// Links the names of other runbooks, as in "see PostgresNobodyLooking". `up` is the path from the page to the index.
void LinkNames(cmark_node* node, const std::string& own, const std::string& up) {
  const std::string text = cmark_node_get_literal(node);
  std::size_t done = 0;
  auto letter = [](char c) { return std::isalnum(static_cast<unsigned char>(c)) != 0; };
  for (std::size_t at = 0; at < text.size();) {
    std::size_t end = at;
    while (end < text.size() && letter(text.at(end))) ++end;
    const std::string word = text.substr(at, end - at);
    if (!word.empty() && word != own && !Runbook(word).empty()) {
      if (at > done) cmark_node_insert_before(node, TextNode(std::string_view(text).substr(done, at - done)));
      cmark_node* link = cmark_node_new(CMARK_NODE_LINK);
      cmark_node_set_url(link, (up + word).c_str());
      cmark_node_append_child(link, TextNode(word));
      cmark_node_insert_before(node, link);
      done = end;
    }
    at = std::max(end, at + 1);
  }
  if (done > 0) cmark_node_set_literal(node, text.substr(done).c_str());
}

// A command continues on each line that is indented further than its first, and on the line that ends its loop.
std::vector<std::string> CommandsOf(std::string_view block) {
  const std::size_t margin = block.find_first_not_of(' ');
  std::vector<std::string> commands;
  for (std::string_view line : SplitWords(block, "\n")) {
    line.remove_prefix(std::min({margin, line.find_first_not_of(' '), line.size()}));
    const bool continues = line.starts_with(' ') || line.starts_with("done");
    if (continues && !commands.empty())
      commands.at(commands.size() - 1).append("\n").append(line);
    else
      commands.emplace_back(line);
  }
  return commands;
}

// Gives each command a block of its own, to which page.js adds a button. A block of `text` has no commands.
void SeparateCommands(cmark_node* block) {
  if (std::string_view(cmark_node_get_fence_info(block)) == "text") return;
  for (const std::string& command : CommandsOf(cmark_node_get_literal(block))) {
    cmark_node* own = cmark_node_new(CMARK_NODE_CODE_BLOCK);
    cmark_node_set_literal(own, command.c_str());
    cmark_node_insert_before(block, own);
  }
  cmark_node_free(block);
}

std::string HtmlOf(std::string_view markdown, const std::string& own, const std::string& up) {
  static const bool registered = [] {
    cmark_gfm_core_extensions_ensure_registered();
    return true;
  }();
  const Owned<cmark_parser> parser(cmark_parser_new(CMARK_OPT_DEFAULT));
  if (auto* tables = registered ? cmark_find_syntax_extension("table") : nullptr)
    cmark_parser_attach_syntax_extension(parser.get(), tables);
  cmark_parser_feed(parser.get(), markdown.data(), markdown.size());
  const Owned<cmark_node> page(cmark_parser_finish(parser.get()));
  const Owned<cmark_iter> iter(cmark_iter_new(page.get()));
  // Nodes must not change during the iteration, so they are collected first.
  std::vector<cmark_node*> links, texts, blocks;
  while (true) {
    const cmark_event_type event = cmark_iter_next(iter.get());
    if (event == CMARK_EVENT_DONE) break;
    cmark_node* node = cmark_iter_get_node(iter.get());
    const cmark_node_type type = cmark_node_get_type(node);
    if (event == CMARK_EVENT_EXIT && type == CMARK_NODE_LINK) links.push_back(node);
    if (type == CMARK_NODE_CODE_BLOCK) blocks.push_back(node);
    if (type == CMARK_NODE_TEXT && cmark_node_get_type(cmark_node_parent(node)) != CMARK_NODE_LINK)
      texts.push_back(node);
  }
  for (auto* text : texts) LinkNames(text, own, up);
  for (auto* link : links) FixLink(link, own);
  for (auto* block : blocks) SeparateCommands(block);
  return Owned<char>(cmark_render_html(page.get(), CMARK_OPT_DEFAULT, cmark_parser_get_syntax_extensions(parser.get())))
      .get();
}

std::string WithoutTags(std::string_view html) {
  std::string text;
  bool is_in_tag = false;
  for (const char c : html) {
    if (!is_in_tag && c != '<') text += c;
    is_in_tag = c == '<' || (is_in_tag && c != '>');
  }
  return text;
}

// Gives each cell the heading of its column, for the layout on a phone. cmark begins a line with each row and cell.
std::string WithLabelledCells(std::string_view html) {
  std::string labelled;
  std::vector<std::string> headings;
  std::size_t column = 0;
  for (const std::string_view text : Split(html, '\n')) {
    std::string line(text);
    if (line == "<thead>") headings.clear();
    if (line == "<tr>") column = 0;
    if (line.starts_with("<th>") || line.starts_with("<th ")) headings.push_back(WithoutTags(line));
    if (line.starts_with("<td") && column < headings.size()) {
      const std::string& heading = headings.at(column++);
      if (!heading.empty()) line.insert(line.find('>'), " data-k=\"" + heading + "\"");
    }
    labelled += line + "\n";
  }
  return labelled;
}

std::string Page(std::string_view title, const std::string& up, const std::string& body) {
  return PageHead(title) + "<body class=text>\n<header><a href=\"" + up + "../\">Status page</a>" + "<a href=\"" +
         (up.empty() ? "./" : up) + "\">All runbooks</a></header>\n<main class=runbook>\n" + body + "</main>\n" +
         PageEnd();
}

std::string TitleOf(std::string_view text) { return std::string(text.substr(2, text.find('\n') - 2)); }

// Returns the first sentence of the section "What it means".
std::string SummaryOf(std::string_view text) {
  const std::size_t heading = text.find(kMeaning);
  text.remove_prefix(heading == text.npos ? text.find("\n\n") + 2 : heading + kMeaning.size());
  std::size_t end = std::min(text.find(". "), text.find(".\n"));
  std::string sentence(text.substr(0, end == text.npos ? end : end + 1));
  std::replace(sentence.begin(), sentence.end(), '\n', ' ');
  return sentence;
}

// The sections of the index, by the prefix of an alert's name. The last section takes all other alerts.
constexpr std::pair<std::string_view, std::string_view> kKinds[] = {{"Postgres", "PostgreSQL"}, {"Redis", "Redis"},
                                                                    {"Pihole", "DNS"},          {"Backup", "Backups"},
                                                                    {"Site", "Sites"},          {"", "Monitoring"}};

std::string ListPage() {
  std::string procedures, alerts[std::size(kKinds)], navigation, sections;
  for (auto name : RunbookNames()) {
    const std::string_view text = Runbook(name);
    const std::string link =
        "<a href=\"" + std::string(name) + "\">" + EscapeHtml(IsProcedure(name) ? TitleOf(text) : name) + "</a>";
    const auto kind =
        std::find_if(std::begin(kKinds), std::end(kKinds), [&](auto& one) { return name.starts_with(one.first); });
    if (IsProcedure(name))
      procedures += "<li>" + link + "</li>\n";
    else
      alerts[kind - kKinds] += "<li><b>" + link + "</b>" + HtmlOf(SummaryOf(text), std::string(name), "") + "</li>\n";
  }
  for (std::size_t i = 0; i < std::size(kKinds); ++i) {
    const std::string title(kKinds[i].second);
    navigation += " <a href=\"#" + title + "\">" + title + "</a>";
    sections += "<h2 id=" + title + ">" + title + "</h2>\n<ul class=names>" + alerts[i] + "</ul>\n";
  }
  return Page("Runbooks", "",
              "<h1>Runbooks</h1>\n<p>Alerts on:" + navigation + "</p>\n<h2>Emergencies and drills</h2>\n<ul>" +
                  procedures + "</ul>\n" + sections);
}

HttpResponse Html(std::string page, int code = 200) {
  return {code, "text/html; charset=utf-8", std::move(page), PageHeaders()};
}

}  // namespace

HttpResponse RunbookResponse(std::string_view name, std::string_view accept) {
  const bool wants_html = accept.find("text/html") != accept.npos;
  if (name.ends_with(".md")) name.remove_suffix(3);
  if (name.empty() && wants_html) return Html(ListPage());
  if (name.empty()) {
    std::string list;
    for (auto each : RunbookNames()) list += std::string(each) + "\n";
    return TextResponse(200, list);
  }
  const std::string_view text = Runbook(name);
  // A browser resolves links against the last slash of the path. They are relative, because a proxy may add a prefix.
  std::string up;
  for (const char c : name)
    if (c == '/') up += "../";
  if (const std::string proper(Trim(name, "/")); text.empty() && !Runbook(proper).empty())
    return TextResponse(308, "", "Location: " + up + proper + "\r\n");
  if (text.empty() && wants_html)
    return Html(Page("There is no such runbook", up,
                     "<h1>There is no such runbook</h1>\n<p>This version has no runbook with that name.</p>\n"),
                404);
  if (text.empty()) return TextResponse(404, "there is no such runbook\n");
  if (!wants_html) return TextResponse(200, std::string(text));
  return Html(Page(TitleOf(text), up, WithLabelledCells(HtmlOf(text, std::string(name), up))));
}
