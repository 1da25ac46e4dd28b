#include <algorithm>
#include <filesystem>
#include <tuple>
#include <utility>

#include "absl/strings/str_format.h"
#include "absl/strings/str_replace.h"

#include "common/config/config.h"
#include "common/config/document.h"
#include "common/config/json_list.h"
#include "common/system/file.h"
#include "common/text/known_secrets.h"
#include "common/text/quantity.h"
#include "common/text/redact.h"
#include "common/text/strings.h"
#include "common/text/typed_value.h"

using config_internal::DidYouMean;
using config_internal::DurationText;
using config_internal::ParseNumber;
using config_internal::Shown;
using config_internal::ShownKey;
using config_internal::WithoutValue;

namespace {

constexpr std::size_t kMaxConfigBytes = 1 << 20;
constexpr std::size_t kMaxErrors = 20;
constexpr std::size_t kMaxWordedErrors = 200;
constexpr std::size_t kShortestSecretBytes = 4;  // Anything shorter occurs in messages by chance.
constexpr std::size_t kMaxCertificateBytes = 16 << 20;

// The top key whose map, or list of maps, would have taken `key`.
std::string Below(const ConfigNode& root, const std::string& key) {
  for (const auto& [name, entry] : root.entries) {
    if (entry.value == nullptr) continue;
    bool asked = entry.value->asked.count(key) > 0;
    for (const auto& item : entry.value->items) asked = asked || item->asked.count(key) > 0;
    if (asked) return " (it belongs below " + Shown(name) + ")";
  }
  return "";
}

// Whether a key at the top exists only to hold what aliases use. A mistyped known key does not.
bool HoldsAnchors(const ConfigNode& root, const std::string& key, const ConfigNode& value) {
  if (key.starts_with("x-") || key.starts_with('.')) return true;
  return value.has_alias && DidYouMean(key, root.asked).empty();
}

// In {password: ab,cd}, YAML takes the rest of the password for a key.
bool FollowsSecret(const ConfigNode& map, const ConfigNode::Entry& entry) {
  return std::any_of(map.entries.begin(), map.entries.end(), [&](const auto& other) {
    const auto& [key, before] = other;
    const bool is_secret = before.value->is_secret || !before.value->with_credentials.empty() || NamesSecret(key.substr(0, key.find(':')));
    return before.line == entry.line && before.column < entry.column && is_secret;
  });
}

std::string UnknownKey(const ConfigNode& root, const ConfigNode& map, const std::string& key, const ConfigNode::Entry& entry) {
  const std::string unknown = "unknown key " + ShownKey(key);
  if (&map != &root && root.asked.count(key) > 0) return unknown + " (it belongs to the top of the file)";
  if (const std::string below = &map == &root ? Below(root, key) : ""; !below.empty()) return unknown + below;
  const std::string similar = DidYouMean(key, map.asked);
  const bool looks_like_key = entry.value->kind != ConfigNode::kNull && key.find_first_not_of("abcdefghijklmnopqrstuvwxyz_") == key.npos;
  if (!looks_like_key && FollowsSecret(map, entry)) return "unknown key after a password (a password with a comma needs quotes)" + similar;
  const std::size_t colon = key.find(':');
  if (colon != key.npos && map.asked.count(key.substr(0, colon)) > 0) return unknown + " (it needs a space after its colon)";
  return unknown + similar;
}

void FindUnknownKeys(const ConfigNode& node, ConfigDocument& document) {
  for (const auto& item : node.items) FindUnknownKeys(*item, document);
  for (const auto& [key, entry] : node.entries) {
    FindUnknownKeys(*entry.value, document);
    if (!node.handed_out || node.asked.count(key) > 0) continue;
    if (&node == document.root.get() && HoldsAnchors(node, key, *entry.value)) continue;
    // Only the first few errors are shown, and wording one takes a pass over its map.
    const bool worth_wording = document.errors.size() < kMaxWordedErrors;
    document.Add(entry.line, entry.column, worth_wording ? UnknownKey(*document.root, node, key, entry) : "unknown key");
  }
}

// The readers of other keys saw only masked values. A name still serves as a label then, but nothing else can work.
void FindMisplacedCredentials(const ConfigNode& node, const std::string& key, const std::set<std::pair<int, int>>& reported,
                              ConfigDocument& document) {
  if (node.kind != ConfigNode::kMap && reported.contains({node.line, node.column})) return;
  if (!node.with_credentials.empty() && !node.is_secret) {
    if (key == "name" || key.ends_with("site"))
      document.warnings.push_back({node.line, node.column, "warning: " + key + ": its password or token is replaced by ***"});
    else
      document.Add(node.line, node.column, WithoutValue(key) + ": must not contain a password or token, because it may be shown");
  }
  for (const auto& item : node.items) FindMisplacedCredentials(*item, key, reported, document);
  for (const auto& [name, entry] : node.entries)
    if (node.asked.count(name) > 0) FindMisplacedCredentials(*entry.value, name, reported, document);
}

// A login with an empty password is still a login.
bool MayBeEmpty(std::string_view key) { return NamesSecret(key.substr(0, key.rfind("_file"))); }

// A default may page for less than the operator meant. With ${NAME:-}, the file says that the variable may be empty.
void FindEmptyVariables(const ConfigNode& node, const std::set<std::pair<int, int>>& reported, ConfigDocument& document) {
  for (const auto& item : node.items) FindEmptyVariables(*item, reported, document);
  for (const auto& [key, entry] : node.entries) {
    if (!node.asked.contains(key)) continue;
    const ConfigNode& value = *entry.value;
    FindEmptyVariables(value, reported, document);
    if (!value.is_empty_variable || value.is_left_empty || MayBeEmpty(key) || reported.contains({value.line, value.column})) continue;
    document.warnings.push_back({value.line, value.column, "warning: " + key + ": its variable is empty, so the key is ignored"});
  }
}

// Every error and warning passes through here.
std::string WithoutSecrets(const ConfigDocument& document, const ConfigDocument::Error& error) {
  std::string what = error.what;
  for (const auto& [position, hidden] : document.hidden) {
    if (hidden.value.size() >= kShortestSecretBytes) absl::StrReplaceAll({{hidden.value, hidden.shown}}, &what);
    // An error at the value itself may quote only a part of it.
    const std::size_t first = what.find('\'');
    const std::size_t last = what.rfind('\'');
    if (position == std::pair(error.line, error.column) && first < last) what.replace(first + 1, last - first - 1, hidden.shown);
  }
  // Only in quotes, because a password such as "postgres" also occurs in the wording of errors.
  for (const std::string& secret : document.secrets) absl::StrReplaceAll({{"'" + secret + "'", "'***'"}}, &what);
  return Redacted(what);
}

// Returns a value that is no secret. Names and URLs become labels, so they lose what may be one, but stay distinct.
std::string PublicValue(ConfigDocument& document, std::string_view key, const ConfigNode& node) {
  if (key == "user" || key == "database") NotePublicName(node.value);
  if (key != "name" && key != "url") return node.value;
  const std::string& written = node.with_credentials.empty() ? node.value : node.with_credentials;
  const std::string name = RedactedName(node.value);
  if (name == written) return name;
  std::vector<std::string>& alike = document.redacted_names[std::string(key) + name];
  const auto index = static_cast<std::size_t>(std::ranges::find(alike, written) - alike.begin());
  if (index == alike.size()) alike.push_back(written);
  return NumberedName(name, index + 1);
}

std::string Reveal(ConfigNode& node) {
  node.is_secret = true;
  return node.with_credentials.empty() ? node.value : node.with_credentials;
}

absl::StatusOr<bool> ParseBool(const std::string& text) {
  const std::string word = AsciiLower(BareValue(text));
  if (word == "true" || word == "yes" || word == "on") return true;
  if (word == "false" || word == "no" || word == "off") return false;
  return absl::InvalidArgumentError("neither true nor false: " + Shown(text));
}

absl::Status NotWithin(const std::string& text, const std::string& min, const std::string& max) {
  return absl::InvalidArgumentError(
      absl::StrFormat("%s is not within %s and %s", Shown(text), min, max));
}

// One a line, in file order.
std::string Lines(const ConfigDocument& document, std::vector<ConfigDocument::Error> errors) {
  const std::string& file = document.file;
  std::set<std::tuple<int, int, std::string>> seen;  // Each alias repeats the errors of its anchor.
  std::erase_if(errors, [&](const auto& error) { return !seen.emplace(error.line, error.column, error.what).second; });
  std::stable_sort(errors.begin(), errors.end(), [](const auto& a, const auto& b) {
    return std::pair(a.line, a.column) < std::pair(b.line, b.column);
  });
  std::string text;
  for (std::size_t i = 0; i < std::min(errors.size(), kMaxErrors); ++i) {
    const ConfigDocument::Error& error = errors[i];
    if (i > 0) text += '\n';
    text += file;
    if (error.line > 0) text += absl::StrFormat(":%d:%d", error.line, error.column);
    text += ": " + WithoutSecrets(document, error);
  }
  if (errors.size() > kMaxErrors)
    text += absl::StrFormat("\n%s: %s", file, Quantity(errors.size() - kMaxErrors, "more error", "more errors"));
  return text;
}

std::string LinesOfBothFiles(const ConfigDocument& document, std::vector<ConfigDocument::Error> ConfigDocument::*list) {
  const std::string own = Lines(document, document.*list);
  const std::string included = document.included ? LinesOfBothFiles(*document.included, list) : "";
  return own + (own.empty() || included.empty() ? "" : "\n") + included;
}

}  // namespace

Fields::Fields(std::shared_ptr<ConfigDocument> document, std::shared_ptr<ConfigNode> node)
    : document_(std::move(document)), node_(std::move(node)) {
  node_->handed_out = true;
}

Fields Fields::FromText(const std::string& file, std::string_view text, std::string_view list_key) {
  const bool is_json_list = !list_key.empty() && IsJsonFile(file);
  auto document = is_json_list ? ParseJsonList(file, text, list_key) : ParseConfig(file, text, list_key);
  return Fields(document, document->root);
}

Fields Fields::FromFile(const std::string& file) {
  auto text = ReadFile(file, kMaxConfigBytes);
  Fields fields = FromText(file, text.value_or(""));
  fields.document_->is_file = true;
  if (text.ok()) return fields;
  fields.document_->Add(0, 0, std::string(text.status().message()));
  fields.document_->broken = true;
  return fields;
}

Fields Fields::Include(std::string_view key) {
  const std::string name(BareValue(String(key)));
  if (name.empty()) return FromText("", "");
  const std::string file = std::filesystem::path(document_->file).parent_path() / name;
  const auto text = ReadFile(file, kMaxConfigBytes);
  if (!text.ok()) Error(key, Shown(name) + ": " + std::string(text.status().message()));
  Fields included = FromText(file, text.value_or(""));
  document_->included = included.document_;
  return included;
}

ConfigNode* Fields::Find(std::string_view key, int kind, const char* what) {
  if (!Has(key)) return nullptr;
  ConfigNode* node = node_->entries.find(key)->second.value.get();
  if (node->kind == kind) return node;
  Error(key, std::string("must be ") + what);
  return nullptr;
}

// Where the value of `key` is, or who should have it.
std::pair<int, int> Fields::Position(std::string_view key) const {
  auto entry = node_->entries.find(key);
  if (key.empty() || entry == node_->entries.end()) return {node_->line, node_->column};
  const auto& value = *entry->second.value;
  if (value.kind == ConfigNode::kNull) return {entry->second.line, entry->second.column};
  return {value.line, value.column};
}

bool Fields::Has(std::string_view key) const {
  node_->asked.emplace(key);
  auto entry = node_->entries.find(key);
  if (entry == node_->entries.end()) return false;
  const ConfigNode& node = *entry->second.value;
  return node.kind != ConfigNode::kNull && (MayBeEmpty(key) || !node.is_empty_variable);
}

void Fields::AllowEmpty(std::initializer_list<std::string_view> keys) {
  for (const std::string_view key : keys) {
    const auto entry = node_->entries.find(key);
    if (entry == node_->entries.end()) continue;
    ConfigNode& node = *entry->second.value;
    if (std::exchange(node.is_empty_variable, false)) node.value.clear();
  }
}

template <class T, class Parse>
T Fields::Read(std::string_view key, T or_else, Parse&& parse) {
  const ConfigNode* node = Find(key, ConfigNode::kScalar, "a single value");
  if (node == nullptr) return or_else;
  absl::StatusOr<T> value = parse(node->value);
  if (value.ok()) return *std::move(value);
  Error(key, std::string(value.status().message()));
  return or_else;
}

std::vector<std::string> Fields::Keys() const {
  std::vector<std::string> keys;
  for (auto& [key, entry] : node_->entries) keys.push_back(key);
  return keys;
}

bool Fields::LeftOut(std::string_view key) {
  if (Has(key)) return false;
  if (!document_->is_file) return true;
  const bool others = std::any_of(node_->entries.begin(), node_->entries.end(), [&](auto& entry) {
    return entry.second.value->kind != ConfigNode::kNull;
  });
  if (node_->entries.count(key) > 0 || !others)
    Error("", absl::StrFormat("nothing to monitor: %s is empty or missing", Shown(key)));
  else
    Warn("", absl::StrFormat("without %s only the servers on this host are monitored", Shown(key)));
  return true;
}

std::string Fields::String(std::string_view key, std::string_view or_else) {
  const ConfigNode* node = Find(key, ConfigNode::kScalar, "a single value");
  return node != nullptr ? PublicValue(*document_, key, *node) : std::string(or_else);
}

std::string Fields::Confidential(std::string_view key) {
  ConfigNode* node = Find(key, ConfigNode::kScalar, "a single value");
  if (node == nullptr) return "";
  document_->hidden.erase({node->line, node->column});
  return Reveal(*node);
}

std::vector<std::string> Fields::ConfidentialStrings(std::string_view key) {
  if (Strings(key).empty()) return {};  // It reports what is not a list of single values.
  ConfigNode& node = *node_->entries.find(key)->second.value;
  if (node.kind == ConfigNode::kScalar) return {Reveal(node)};
  std::vector<std::string> strings;
  for (const auto& item : node.items)
    if (item->kind == ConfigNode::kScalar) strings.push_back(Reveal(*item));
  return strings;
}

std::string Fields::Required(std::string_view key) {
  if (!Has(key)) {
    bool given = node_->entries.count(key) > 0;
    Error(given ? key : "", given ? "is empty" : "key " + Shown(key) + " is missing");
    return "";
  }
  return Read(key, std::string(), [&](const std::string& text) -> absl::StatusOr<std::string> {
    if (text.empty()) return absl::InvalidArgumentError("is empty");
    return String(key);
  });
}

bool Fields::Bool(std::string_view key, bool or_else) { return Read(key, or_else, ParseBool); }

std::string Fields::Choice(std::string_view key, std::string_view or_else,
                           const std::vector<std::string_view>& words) {
  const std::string chosen = String(key, or_else);
  if (!Has(key)) return chosen;
  for (const std::string_view word : words)
    if (EqualsIgnoringCase(word, BareValue(chosen))) return std::string(word);
  std::string all;
  for (std::size_t i = 0; i < words.size(); ++i)
    all += std::string(i == 0 ? "" : i + 1 == words.size() ? " or " : ", ") + std::string(words[i]);
  Error(key, "not " + all + ": " + Shown(chosen));
  return std::string(or_else);
}

double Fields::Number(std::string_view key, double or_else, double min, double max) {
  return Read(key, or_else, [&](const std::string& text) -> absl::StatusOr<double> {
    auto number = ParseNumber(BareValue(text));
    if (!number.ok() || (*number >= min && *number <= max)) return number;
    return NotWithin(text, absl::StrFormat("%g", min), absl::StrFormat("%g", max));
  });
}

int Fields::Integer(std::string_view key, int or_else, int min, int max) {
  return Read(key, or_else, [&](const std::string& text) -> absl::StatusOr<int> {
    auto number = ParseNumber(BareValue(text));
    if (!number.ok() || BareValue(text).find_first_not_of("-0123456789") != text.npos) {
      return absl::InvalidArgumentError("not a whole number: " + Shown(text));
    }
    if (*number >= min && *number <= max) return static_cast<int>(*number);
    return NotWithin(text, std::to_string(min), std::to_string(max));
  });
}

Duration Fields::Time(std::string_view key, Duration or_else, Duration min, Duration max) {
  return Read(key, or_else, [&](const std::string& text) -> absl::StatusOr<Duration> {
    auto time = ParseDuration(text);
    if (!time.ok() || (*time >= min && *time <= max)) return time;
    return NotWithin(text, DurationText(min), DurationText(max));
  });
}

double Fields::Size(std::string_view key, double or_else, double min, double max) {
  return Read(key, or_else, [&](const std::string& text) -> absl::StatusOr<double> {
    auto bytes = ParseSize(text);
    if (!bytes.ok() || (*bytes >= min && *bytes <= max)) return bytes;
    return NotWithin(text, absl::StrFormat("%.0f", min), absl::StrFormat("%.0f bytes", max));
  });
}

std::vector<std::string> Fields::Strings(std::string_view key) {
  std::vector<std::string> strings;
  if (!Has(key)) return strings;
  const ConfigNode& node = *node_->entries.find(key)->second.value;
  if (node.kind == ConfigNode::kScalar) return {node.value};
  const ConfigNode* list = Find(key, ConfigNode::kList, "a list");
  if (list == nullptr) return strings;
  for (const auto& item : list->items) {
    if (item->kind == ConfigNode::kScalar) {
      strings.push_back(item->value);
    } else {
      document_->Add(item->line, item->column,
                     std::string(key) + ": must be a list of single values");
    }
  }
  return strings;
}

Fields Fields::Map(std::string_view key) {
  if (Find(key, ConfigNode::kMap, "a map") != nullptr) {
    return Fields(document_, node_->entries.find(key)->second.value);
  }
  auto absent = std::make_shared<ConfigNode>();
  absent->kind = ConfigNode::kMap;
  absent->line = node_->line;
  absent->column = node_->column;
  return Fields(document_, absent);
}

std::vector<Fields> Fields::Maps(std::string_view key) {
  std::vector<Fields> maps;
  const ConfigNode* list = Find(key, ConfigNode::kList, "a list of maps");
  if (list == nullptr) return maps;
  for (const auto& item : list->items) {
    if (item->kind == ConfigNode::kMap) {
      maps.push_back(Fields(document_, item));
    } else {
      document_->Add(item->line, item->column, std::string(key) + ": must be a list of maps");
    }
  }
  return maps;
}

Secret Fields::Secret(std::string_view key) {
  std::string file_key = std::string(key) + "_file";
  std::string value = Confidential(key), file(BareValue(String(file_key)));
  NoteSecret(value);
  // A password that is also a key, such as "password", would be revealed by its mask in "did you mean".
  if (value.size() >= kShortestSecretBytes && !node_->asked.contains(value)) document_->secrets.insert(value);
  const auto has_value = [&](std::string_view name) {
    return Has(name) && !node_->entries.find(name)->second.value->is_empty_variable;
  };
  if (!has_value(file_key)) return {value, ""};
  if (has_value(key)) {
    Error(file_key, absl::StrFormat("give %s or %s, not both", key, file_key));
    return {};
  }
  auto secret = ReadSecret(file);
  if (!secret.ok()) {
    // What does not look like a path may be the password itself.
    std::error_code unknown;
    const bool is_path = file.starts_with('/') || file.starts_with('.') || std::filesystem::exists(file, unknown);
    Error(file_key, (is_path ? Shown(file) + ": " : "the file ") + std::string(secret.status().message()));
    return {};
  }
  if (Trim(*secret) != *secret) Warn(file_key, "the secret in this file begins or ends with a blank, which counts as part of it");
  std::error_code ignored;  // a pipe is read only once
  if (!std::filesystem::is_regular_file(file, ignored)) return {*std::move(secret), ""};
  return {"", file};
}

bool Fields::IsLeftEmpty(std::string_view key) const {
  bool is_left_empty = false;
  for (const std::string& name : {std::string(key), std::string(key) + "_file"}) {
    const auto entry = node_->entries.find(name);
    if (entry == node_->entries.end()) continue;
    if (!entry->second.value->value.empty()) return false;
    is_left_empty |= entry->second.value->is_left_empty;
  }
  return is_left_empty;
}

std::string Fields::File(std::string_view key, std::string_view or_else) {
  const std::string file(BareValue(String(key, or_else)));
  if (!Has(key) || file.empty()) return file;
  if (auto read = ReadFile(file, kMaxCertificateBytes); !read.ok())
    Warn(key, Shown(file) + ": " + std::string(read.status().message()));
  return file;
}

void Fields::WarnIfEmpty(std::string_view key, const std::string& what) {
  if (!Has(key) && node_->entries.count(key) > 0) Warn(key, what);
}

void Fields::Warn(std::string_view key, const std::string& what) {
  if (document_->broken) return;  // Its keys only seem to be missing.
  auto [line, column] = Position(key);
  document_->warnings.push_back(
      {line, column, "warning: " + (key.empty() ? "" : std::string(key) + ": ") + what});
}

void Fields::Error(std::string_view key, const std::string& what) {
  auto [line, column] = Position(key);
  document_->Add(line, column, key.empty() ? what : WithoutValue(key) + ": " + what);
}

bool Fields::Once(std::set<std::string>& given, std::string_view key, const std::string& name,
                  std::string_view what) {
  if (name.empty() || given.insert(name).second) return true;
  Error(key, std::string(what) + (what.empty() ? "'" : " '") + name + "' is given twice");
  return false;
}

absl::Status Fields::Finish() {
  for (auto document = document_; document != nullptr; document = document->included) {
    std::set<std::pair<int, int>> reported;
    for (const auto& error : document->errors) reported.emplace(error.line, error.column);
    FindMisplacedCredentials(*document->root, "", reported, *document);
    FindUnknownKeys(*document->root, *document);
    FindEmptyVariables(*document->root, reported, *document);
  }
  const std::string errors = LinesOfBothFiles(*document_, &ConfigDocument::errors);
  return errors.empty() ? absl::OkStatus() : absl::InvalidArgumentError(errors);
}

std::string Fields::Warnings() const { return LinesOfBothFiles(*document_, &ConfigDocument::warnings); }
