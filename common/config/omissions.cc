// Finds what ${?NAME} has left out of a document, and puts it into words.
#include <algorithm>
#include <filesystem>
#include <tuple>

#include "common/config/config.h"
#include "common/config/document.h"
#include "common/text/quantity.h"
#include "common/text/redact.h"
#include "common/text/strings.h"

namespace config_internal {
namespace {

// A user name counts, too, because it is optional together with its password.
bool IsKeyOfCredential(std::string_view key) {
  if (key.ends_with("_file")) key.remove_suffix(std::string_view("_file").size());
  return NamesSecret(key) || key == "authorization" || key == "headers" || key == "user";
}

// Prefers a variable that is no secret, because the item would be left out even with all its secrets.
void FindCause(const ConfigNode& node, bool is_under_secret_key, ConfigOmission& omission) {
  if (!node.missing_variable.empty()) {
    const bool is_secret = is_under_secret_key || node.lacks_secret;
    const bool is_better = std::tie(is_secret, node.line, node.column) <
                           std::tie(omission.is_secret, omission.cause_line, omission.cause_column);
    if (omission.variable.empty() || is_better) {
      omission.variable = node.missing_variable;
      omission.is_secret = is_secret;
      omission.is_whole_value = node.is_only_variable;
      omission.cause_line = node.line;
      omission.cause_column = node.column;
    }
  }
  // The lists in `node` do not count, because they have dropped their own items.
  for (const auto& [key, entry] : node.entries)
    FindCause(*entry.value, is_under_secret_key || (IsKeyOfCredential(key) && !key.ends_with("_auth")), omission);
}

std::string Shortened(std::string_view text) {
  constexpr std::size_t kMaxBytes = 100;
  return Printable(text.substr(0, kMaxBytes)) + (text.size() > kMaxBytes ? "..." : "");
}

std::string NameOfItem(const ConfigDocument& document, const ConfigNode& item) {
  const auto name = item.entries.find("name");
  if (name == item.entries.end()) return "";
  const ConfigNode& value = *name->second.value;
  const auto hidden = document.hidden.find({value.line, value.column});
  return Shortened(hidden != document.hidden.end() ? hidden->second.shown : value.value);
}

// "machine db1" for an item of `machines`.
std::string ItemInWords(std::string list, const std::string& name) {
  if (list.ends_with('s')) list.pop_back();
  return (list == "pihole" ? "Pi-hole" : list) + " " + name;
}

// `key` leads to `node`, and `owner` is the named item around it, in words.
void Collect(const ConfigNode& node, const std::string& key, const std::string& owner, std::set<const void*>& seen,
             ConfigDocument& document) {
  const std::string of_owner = owner.empty() ? "" : " of " + owner;
  if (!node.missing_variable.empty())
    document.omissions.push_back(
        {.line = node.line, .variable = node.missing_variable, .what = "the key " + key + of_owner});
  // Each alias of a list repeats its omissions.
  if (node.omitted && seen.insert(node.omitted.get()).second)
    for (ConfigOmission omission : *node.omitted) {
      omission.is_unnamed = omission.what.empty();
      omission.what = (omission.is_unnamed ? key : ItemInWords(key, omission.what)) + of_owner;
      document.omissions.push_back(std::move(omission));
    }
  for (const auto& item : node.items) {
    const std::string name = NameOfItem(document, *item);
    Collect(*item, key, name.empty() ? owner : ItemInWords(key, name), seen, document);
  }
  for (const auto& [name, entry] : node.entries) {
    const bool holds_anchors = &node == document.root.get() && (name.starts_with("x-") || name.starts_with('.'));
    if (holds_anchors) continue;
    const std::string shown = Shortened(WithoutValue(name));
    Collect(*entry.value, key == "peers" ? key + "." + shown : shown, owner, seen, document);
  }
}

// Omissions that one phrase covers, such as "3 entries of peers.urls".
struct OmissionGroup {
  const ConfigOmission* first;
  std::size_t count = 0;
  std::set<int> lines = {};
};

void AddPhrases(const ConfigDocument& document, std::map<std::string, std::vector<std::string>>& by_variable) {
  std::vector<OmissionGroup> groups;
  std::map<std::pair<std::string, std::string>, std::size_t> positions;
  for (const ConfigOmission& omission : document.omissions) {
    const auto [position, is_new] = positions.try_emplace({omission.variable, omission.what}, groups.size());
    if (is_new) groups.push_back({&omission});
    OmissionGroup& group = groups.at(position->second);
    ++group.count;
    group.lines.insert(omission.line);
  }
  const std::string file = std::filesystem::path(document.file).filename();
  for (const auto& [first, count, lines] : groups) {
    std::vector<std::string> numbers;
    for (const int line : lines) numbers.push_back(std::to_string(line));
    const std::string amount = first->is_unnamed ? Quantity(count, "entry of ", "entries of ") : "";
    by_variable[first->variable].push_back(amount + first->what + " (" + file + ":" + Join(numbers, ",") + ")");
  }
}

}  // namespace

std::optional<ConfigOmission> OmissionOf(const ConfigDocument& document, const ConfigNode& item) {
  ConfigOmission omission{.line = item.line};
  FindCause(item, false, omission);
  if (omission.variable.empty()) return std::nullopt;
  omission.what = NameOfItem(document, item);
  return omission;
}

void CollectOmissions(ConfigDocument& document) {
  std::set<const void*> seen;
  Collect(*document.root, "", "", seen, document);
  std::ranges::stable_sort(document.omissions, {}, &ConfigOmission::line);
  for (const ConfigOmission& omission : document.omissions) {
    if (!omission.is_secret) continue;
    const std::string item = (omission.is_unnamed ? "an entry of " : "") + omission.what;
    const std::string optional = "${" + omission.variable + ":-}";
    const std::string remedy = omission.is_whole_value
                                   ? "write " + optional + " instead of ${?" + omission.variable + "}"
                                   : "make " + optional + " the whole value of a key for secrets, such as password";
    document.warnings.push_back({omission.cause_line, omission.cause_column,
                                 "warning: " + item + " is left out, because " + omission.variable +
                                     " is unset or empty. To keep it without that secret, " + remedy});
  }
}

}  // namespace config_internal

std::vector<std::string> Fields::Omissions() const {
  std::map<std::string, std::vector<std::string>> by_variable;
  for (auto document = document_; document != nullptr; document = document->included)
    config_internal::AddPhrases(*document, by_variable);
  std::vector<std::string> lines;
  lines.reserve(by_variable.size());
  for (const auto& [variable, phrases] : by_variable)
    lines.push_back(Redacted("without " + variable + ", left out: " + Join(phrases, ", ")));
  return lines;
}
