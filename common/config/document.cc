
#include <algorithm>
#include <deque>
#include <list>
#include <sstream>
#include <utility>

#include "yaml-cpp/eventhandler.h"
#include "yaml-cpp/exceptions.h"
#include "yaml-cpp/parser.h"

#include "common/config/document.h"
#include "common/text/redact.h"
#include "common/text/strings.h"
#include "common/text/typed_value.h"
#include "common/utf8.h"

namespace {

constexpr std::size_t kMaxYamlDepth = 32;
constexpr std::size_t kMaxFileBytes = 1 << 20;
// What aliases may add to a file. A few lines of them could otherwise fill the memory.
constexpr std::size_t kMaxCopiedValues = 200'000;
constexpr std::size_t kMaxCopiedBytes = 16 << 20;
constexpr char kBadAnchor[] = "an anchor or alias is incomplete or unknown (a value that begins with & or * needs quotes)";
// yaml-cpp turns these two into single bytes of Latin-1.
constexpr char kLatinEscape[] = R"(the escapes \_ and \N are not supported: write \u00a0 and \u0085)";
constexpr std::string_view kByteOrderMark = "\xEF\xBB\xBF";
constexpr std::string_view kStandardTag = "tag:yaml.org,2002:";

using config_internal::Hint;

// Whether a tag only names the type that the value has anyway, as PyYAML and Ansible write them.
bool IsHarmlessTag(std::string_view tag) {
  // "?" and "!" are what the parser reports for plain and for quoted scalars.
  if (tag.empty() || tag == "?" || tag == "!" || tag == "!unsafe") return true;
  constexpr std::string_view kTypes[] = {"str", "int", "float", "bool", "null", "map", "seq", "python/unicode", "python/tuple"};
  return tag.starts_with(kStandardTag) && std::count(std::begin(kTypes), std::end(kTypes), tag.substr(kStandardTag.size())) > 0;
}

// As some editors write them for " and '.
bool IsInTypographicQuotes(std::string_view text) {
  constexpr std::string_view kQuotes[] = {"\u201c", "\u201d", "\u201e", "\u2018", "\u2019", "\u201a", "\u00ab", "\u00bb"};
  auto any = [&](auto matches) { return std::any_of(std::begin(kQuotes), std::end(kQuotes), matches); };
  return any([&](auto quote) { return text.starts_with(quote); }) && any([&](auto quote) { return text.ends_with(quote); });
}

// An error whose message says all, so that it needs no hint.
struct ExplainedError : YAML::ParserException {
  using ParserException::ParserException;
};

// Builds the tree from the parser's events. Refuses by throwing the parser's own exception, which
// ends the parse: this is also what bounds the parser's recursion.
class YamlBuilder : public YAML::EventHandler {
 public:
  YamlBuilder(ConfigDocument& document, const std::vector<std::string_view>& lines, bool is_utf8)
      : document_(document), lines_(lines), is_utf8_(is_utf8) {}

  void OnDocumentStart(const YAML::Mark& mark) override {
    document_start_ = mark;
    // The parser makes no progress on some stray characters, and reports empty documents without end.
    if (++documents_ > lines_.size()) Refuse(mark, "one document per file");
  }
  void OnDocumentEnd() override {
    if (document_.is_foreign) return anchors_.clear();
    for (const auto& [id, node] : anchors_)
      if (node->kind == ConfigNode::kScalar && !node->has_alias)
        document_.warnings.push_back({node->line, node->column, "warning: an anchor is never used (a value that begins with & needs quotes)"});
    anchors_.clear();
  }
  void OnAlias(const YAML::Mark& mark, YAML::anchor_t anchor) override {
    const auto original = anchors_.find(anchor);
    if (KeyExpected() || original == anchors_.end()) throw ExplainedError(mark, kBadAnchor);
    if (std::any_of(open_.begin(), open_.end(), [&](const Level& level) { return level.node == original->second; }))
      throw ExplainedError(mark, "an alias is not allowed inside its own anchor");
    original->second->has_alias = true;
    Put(Copy(mark, *original->second, open_.size()));
  }
  void OnNull(const YAML::Mark& mark, YAML::anchor_t anchor) override {
    if (anchor != YAML::NullAnchor) throw ExplainedError(mark, kBadAnchor);
    if (KeyExpected()) Refuse(mark, "a key is missing");
    if (!open_.empty()) Put(NewNode(mark, ConfigNode::kNull, "", anchor));  // An empty document does not count.
  }

  void OnScalar(const YAML::Mark& mark, const std::string& tag, YAML::anchor_t anchor,
                const std::string& parsed) override {
    std::string value = parsed;
    if (!IsUtf8(value))
      document_.Add(mark.line + 1, mark.column + 1, is_utf8_ ? kLatinEscape : "not UTF-8: save the file in that encoding");
    const bool in_brackets = !open_.empty() && open_.back().in_brackets;
    if (tag == "!" && !in_brackets && !document_.is_foreign && config_internal::HasOpenQuote(lines_, mark.line + 1, mark.column))
      Refuse(mark, "illegal value");
    if (tag == "?" && !document_.is_foreign && IsInTypographicQuotes(value))
      document_.warnings.push_back({mark.line + 1, mark.column + 1, "warning: typographic quotes are part of the value: write \" or ' instead"});
    if (KeyExpected()) return Key(mark, value);
    if (tag.ends_with(":null")) return Put(NewNode(mark, ConfigNode::kNull, tag, anchor));
    if (BeginsBlock(mark) && value.ends_with('\n') && value.find('\n') == value.size() - 1) value.pop_back();
    auto node = NewNode(mark, ConfigNode::kScalar, tag, anchor);
    if (document_.is_foreign) node->value = value;
    else SetValue(*node, value);
    Put(node);
  }

  void OnSequenceStart(const YAML::Mark& mark, const std::string& tag, YAML::anchor_t anchor,
                       YAML::EmitterStyle::value style) override {
    Open(mark, NewNode(mark, ConfigNode::kList, tag, anchor), style);
  }
  void OnMapStart(const YAML::Mark& mark, const std::string& tag, YAML::anchor_t anchor,
                  YAML::EmitterStyle::value style) override {
    Open(mark, NewNode(mark, ConfigNode::kMap, tag, anchor), style);
  }
  void OnSequenceEnd() override { open_.pop_back(); }
  void OnMapEnd() override {
    Level& level = open_.back();
    for (const ConfigNode::Entry& merged : level.merged) {
      if (merged.value->kind != ConfigNode::kList) Merge(*merged.value, *level.node);
      for (const auto& item : merged.value->items) Merge(*item, *level.node);
    }
    const std::size_t earlier_errors = level.earlier_errors;
    open_.pop_back();
    // The other variables of an item that is left out need no value.
    if (DropIncompleteItem()) document_.errors.resize(earlier_errors);
  }

 private:
  struct Level {
    std::shared_ptr<ConfigNode> node;
    bool in_brackets = false;
    std::size_t earlier_errors = 0;  // of the document, when this level began
    bool value_expected = false;  // in a map: its key was read
    ConfigNode::Entry* entry = nullptr;  // where the value goes, null if the key is a duplicate
    std::list<ConfigNode::Entry> merged = {};  // the values of the key "<<"
  };

  [[noreturn]] static void Refuse(const YAML::Mark& mark, const std::string& what) {
    throw YAML::ParserException(mark, what);
  }

  // Whether the value is written below "|" or ">", which add a line feed that nobody means in a single line.
  bool BeginsBlock(const YAML::Mark& mark) const {
    if (mark.line >= static_cast<int>(lines_.size())) return false;
    const std::string_view line = lines_[mark.line];
    const auto column = static_cast<std::size_t>(mark.column);
    return column < line.size() && (line[column] == '|' || line[column] == '>');
  }

  bool KeyExpected() const {
    return !open_.empty() && open_.back().node->kind == ConfigNode::kMap &&
           !open_.back().value_expected;
  }

  std::shared_ptr<ConfigNode> NewNode(const YAML::Mark& mark, ConfigNode::Kind kind, const std::string& tag,
                                      YAML::anchor_t anchor) {
    if (!IsHarmlessTag(tag)) throw ExplainedError(mark, "this tag is not allowed (a value that begins with ! needs quotes)");
    auto node = std::make_shared<ConfigNode>();
    node->kind = kind;
    node->line = mark.line + 1;
    node->column = mark.column + 1;
    if (anchor != YAML::NullAnchor) anchors_[anchor] = node;
    return node;
  }

  void SetValue(ConfigNode& node, const std::string& written) {
    auto expanded = config_internal::Expand(written);
    if (absl::IsNotFound(expanded.status())) {
      node.kind = ConfigNode::kNull;
      const std::string secret = config_internal::MissingSecretIn(written);
      node.lacks_secret = !secret.empty();
      node.missing_variable = node.lacks_secret ? secret : std::string(expanded.status().message());
      node.is_only_variable = written == "${?" + node.missing_variable + "}";
      return;
    }
    if (!expanded.ok()) return document_.Add(node.line, node.column, std::string(expanded.status().message()));
    node.value = *std::move(expanded);
    node.is_left_empty = node.value.empty() && written.ends_with(":-}");
    node.is_empty_variable = node.value != written && BareValue(node.value).empty();
    if (HoldsCredentials(node.value)) node.with_credentials = std::exchange(node.value, Redacted(node.value));
    const std::string variable = config_internal::SecretVariableIn(written);
    const std::string shown = variable.empty() ? RedactedValue(node.value) : "${" + variable + "}";
    if (shown != node.value) document_.hidden[{node.line, node.column}] = {node.value, config_internal::Printable(shown)};
  }

  // Each use of an anchor gets nodes of its own, because a node records which of its keys were read.
  std::shared_ptr<ConfigNode> Copy(const YAML::Mark& alias, const ConfigNode& original, std::size_t depth) {
    if (depth > kMaxYamlDepth) Refuse(alias, "nested deeper than " + std::to_string(kMaxYamlDepth));
    copied_bytes_ += original.value.size() + original.with_credentials.size() + original.missing_variable.size();
    for (const auto& [key, entry] : original.entries) copied_bytes_ += key.size();
    if (++copied_values_ > kMaxCopiedValues || copied_bytes_ > kMaxCopiedBytes)
      throw ExplainedError(alias, "aliases that expand to more than 200000 values or 16 MiB are not allowed");
    auto copy = std::make_shared<ConfigNode>(original);
    copy->has_alias = false;
    for (auto& item : copy->items) item = Copy(alias, *item, depth + 1);
    for (auto& [key, entry] : copy->entries) entry.value = Copy(alias, *entry.value, depth + 1);
    return copy;
  }

  // A key that the map has already keeps its value.
  void Merge(const ConfigNode& from, ConfigNode& map) {
    if (from.kind != ConfigNode::kMap) document_.Add(from.line, from.column, "<<: must be a map or a list of maps");
    map.entries.insert(from.entries.begin(), from.entries.end());
  }

  void Key(const YAML::Mark& mark, const std::string& key) {
    Level& level = open_.back();
    level.value_expected = true;
    const ConfigNode::Entry entry{mark.line + 1, mark.column + 1, nullptr};
    if (key == "<<") {
      level.entry = &level.merged.emplace_back(entry);
      return;
    }
    if (document_.is_foreign && level.node->entries.erase(key) > 0)
      document_.warnings.push_back({entry.line, entry.column, "key " + config_internal::ShownKey(key) + " is given twice, and only the last counts"});
    auto [at, added] = level.node->entries.try_emplace(document_.is_foreign ? key : Redacted(key), entry);
    if (!added) document_.Add(entry.line, entry.column, "key " + config_internal::ShownKey(key) + " is given twice");
    level.entry = added ? &at->second : nullptr;
  }

  void Open(const YAML::Mark& mark, std::shared_ptr<ConfigNode> node, YAML::EmitterStyle::value style) {
    if (KeyExpected()) Refuse(mark, "a key must be a single value");
    if (open_.size() == kMaxYamlDepth) Refuse(mark, "nested deeper than " + std::to_string(kMaxYamlDepth));
    Put(node);
    open_.push_back({.node = std::move(node), .in_brackets = style == YAML::EmitterStyle::Flow, .earlier_errors = document_.errors.size()});
  }

  // If a list is being read and its last item lacks an optional variable, removes that item and returns true.
  bool DropIncompleteItem() {
    if (open_.empty()) return false;
    ConfigNode& list = *open_.back().node;
    auto omission = list.items.empty() ? std::nullopt : config_internal::OmissionOf(document_, *list.items.back());
    if (!omission) return false;
    if (!list.omitted) list.omitted = std::make_shared<std::vector<ConfigOmission>>();
    list.omitted->push_back(*std::move(omission));
    list.items.pop_back();
    return true;
  }

  void Put(std::shared_ptr<ConfigNode> node) {
    if (open_.empty()) {
      if (document_.root->kind == ConfigNode::kNull) document_.root = std::move(node);
      else if (document_.is_foreign) document_.warnings.push_back({document_start_.line + 1, 1, "only the first document counts"});
      else Refuse(document_start_, "one document per file");
    } else if (Level& level = open_.back(); level.node->kind == ConfigNode::kList) {
      level.node->items.push_back(std::move(node));
      DropIncompleteItem();
    } else {
      if (level.entry != nullptr) level.entry->value = std::move(node);
      level.value_expected = false;
    }
  }

  ConfigDocument& document_;
  const std::vector<std::string_view>& lines_;
  const bool is_utf8_;
  std::deque<Level> open_;  // A deque, because `entry` may point into a level.
  std::map<YAML::anchor_t, std::shared_ptr<ConfigNode>> anchors_;
  YAML::Mark document_start_;
  std::size_t documents_ = 0;
  std::size_t copied_values_ = 0;
  std::size_t copied_bytes_ = 0;
};

// yaml-cpp does not end a line there, so a comment would swallow the keys after it.
std::size_t FindLoneCarriageReturn(std::string_view text) {
  if (text.find('\0') != text.npos) return text.npos;  // The bytes of UTF-16 are no characters.
  std::size_t at = text.find('\r');
  while (at != text.npos && text.substr(at, 2) == "\r\n") at = text.find('\r', at + 1);
  return at;
}

// Gives up on the document: `what` is the only error it has.
void Break(ConfigDocument& document, int line, int column, const std::string& what) {
  document.root = std::make_shared<ConfigNode>();
  document.errors = {{line, column, what}};
  document.broken = true;
}

// yaml-cpp names an undefined anchor in its message, and that might be a password without quotes.
std::string Message(const YAML::Exception& e, const std::vector<std::string_view>& lines) {
  if (e.msg.find("anchor") != e.msg.npos || e.msg.find("alias") != e.msg.npos) return kBadAnchor;
  if (e.msg.starts_with(YAML::ErrorMsg::INVALID_UNICODE))
    return R"(an escape such as \ud83d is half of a character: write the character itself, in UTF-8)";
  return config_internal::Printable(e.msg) + Hint(lines, e.mark.line + 1);
}

std::shared_ptr<ConfigDocument> ParseYaml(const std::string& file, std::string_view saved, std::string_view list_key, bool is_foreign) {
  auto document = std::make_shared<ConfigDocument>();
  document->is_foreign = is_foreign;
  document->file = file;
  if (saved.size() > kMaxFileBytes) {
    Break(*document, 0, 0, "larger than " + std::to_string(kMaxFileBytes) + " bytes");
    return document;
  }
  const std::string text(saved.substr(saved.starts_with(kByteOrderMark) ? kByteOrderMark.size() : 0));
  if (const std::size_t at = FindLoneCarriageReturn(text); at != text.npos) {
    const auto line = static_cast<int>(std::count(text.data(), text.data() + at, '\n')) + 1;
    Break(*document, line, 1, "the line ends with a carriage return alone: save the file with LF or CRLF");
    return document;
  }
  const std::vector<std::string_view> lines = Split(text, '\n');
  try {
    std::istringstream stream{text};
    YAML::Parser parser(stream);
    YamlBuilder builder(*document, lines, IsUtf8(text));
    while (parser.HandleNextDocument(builder)) {
    }
  } catch (const ExplainedError& e) {
    Break(*document, e.mark.line + 1, e.mark.column + 1, e.msg);
  } catch (const YAML::Exception& e) {
    Break(*document, e.mark.line + 1, e.mark.column + 1, Message(e, lines));
  } catch (const std::exception& e) {
    Break(*document, 0, 0, e.what());
  }
  if (document->root->kind == ConfigNode::kList && !list_key.empty()) {
    auto map = std::make_shared<ConfigNode>();
    map->kind = ConfigNode::kMap;
    map->entries.emplace(list_key, ConfigNode::Entry{1, 1, document->root});
    document->root = std::move(map);
  }
  if (document->root->kind == ConfigNode::kNull) document->root->kind = ConfigNode::kMap;
  if (document->root->kind != ConfigNode::kMap) {
    const int line = document->root->line;
    Break(*document, line, document->root->column, "not a map (key: value)" + Hint(lines, line));
    document->root->kind = ConfigNode::kMap;
  }
  config_internal::CollectOmissions(*document);
  return document;
}

}  // namespace

std::shared_ptr<ConfigDocument> ParseConfig(const std::string& file, std::string_view text, std::string_view list_key) {
  return ParseYaml(file, text, list_key, /*is_foreign=*/false);
}

std::shared_ptr<ConfigDocument> ParseForeignYaml(const std::string& file, std::string_view text) {
  return ParseYaml(file, text, "", /*is_foreign=*/true);
}
