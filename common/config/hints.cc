#include <algorithm>

#include "common/config/document.h"
#include "common/text/strings.h"

namespace config_internal {
namespace {

bool HasClosingQuote(std::string_view text, char quote) {
  for (std::size_t at = 0; at < text.size(); ++at) {
    const bool is_escape = quote == '"' ? text[at] == '\\' : text.substr(at).starts_with("''");
    if (is_escape)
      ++at;
    else if (text[at] == quote)
      return true;
  }
  return false;
}

bool BeginsKeyOrItem(std::string_view line) {
  const std::vector<std::string_view> words = SplitWords(line);
  return !words.empty() && (words[0] == "-" || words[0].ends_with(':'));
}

// Whether `line` is "key:value", which is no key to YAML.
bool LacksSpace(std::string_view line) {
  const std::size_t begin = std::min(line.find_first_not_of(" -{["), line.size());
  const std::size_t colon = line.find_first_not_of("abcdefghijklmnopqrstuvwxyz_", begin);
  return colon != line.npos && colon > begin && line[colon] == ':' && colon + 1 < line.size() &&
         line.substr(colon + 1, 2) != "//" &&
         std::string_view(" \r0123456789").find(line[colon + 1]) == std::string_view::npos;
}

}  // namespace

bool HasOpenQuote(const std::vector<std::string_view>& lines, int line, std::size_t offset) {
  if (line > static_cast<int>(lines.size()) || offset >= lines[line - 1].size()) return false;
  const std::string_view first = lines[line - 1];
  const char quote = first[offset];
  if ((quote != '\'' && quote != '"') || HasClosingQuote(first.substr(offset + 1), quote)) return false;
  // A value continues to the right of its key. One without a key in its line may continue right below itself.
  const std::size_t start = first.find_first_not_of(" -");
  const std::size_t least_indent = start == offset ? start : start + 1;
  for (auto next = lines.begin() + line; next != lines.end(); ++next) {
    if (next->find_first_not_of(' ') < least_indent && BeginsKeyOrItem(*next)) return true;
    if (HasClosingQuote(*next, quote)) return false;
  }
  return true;
}

std::string Hint(const std::vector<std::string_view>& lines, int last) {
  if (!lines.empty() && lines[0].starts_with("```")) return " (line 1 is a Markdown fence: remove it)";
  for (int at = std::min(last, static_cast<int>(lines.size())); at >= 1; --at) {
    const std::string_view one = lines[at - 1];
    const std::string line = " (line " + std::to_string(at);
    const std::string_view indent = one.substr(0, one.find_first_not_of(" \t-"));
    const std::size_t colon = one.find(':');
    const std::string_view value = Trim(colon == one.npos ? "" : one.substr(colon + 1), " \r");
    const std::string_view rest = one.substr(std::min(indent.size(), one.size()));
    const std::string no_break_space = line + " has a no-break space: use a normal space)";
    if (rest.starts_with(kNoBreakSpace) || value.starts_with(kNoBreakSpace)) return no_break_space;
    if (!value.empty() && HasOpenQuote(lines, at, static_cast<std::size_t>(value.data() - one.data())))
      return line + " has a quote that is not closed)";
    if (at < last - 1) continue;
    if (one.substr(0, one.find(" #")).find(kNoBreakSpace) != one.npos) return no_break_space;
    if (LacksSpace(one)) return line + " needs a space after its colon)";
    if (indent.find('\t') != one.npos) return line + " is indented with a tab: use spaces)";
    if (value.empty() || value[0] == '\'' || value[0] == '"') continue;
    if ((value[0] == '[' && !value.ends_with(']')) || (value[0] == '{' && !value.ends_with('}')))
      return line + " has an open bracket: close it, or put the value in quotes)";
    if (std::string_view("@`%|>],}?-").find(value[0]) != value.npos || value.find(": ") != value.npos)
      return line + " has a value that needs quotes)";
  }
  return "";
}

}  // namespace config_internal
