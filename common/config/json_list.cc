#include "common/config/json_list.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "absl/strings/strip.h"
#include "common/json.h"
#include "common/text/redact.h"
#include "common/text/strings.h"
#include "common/utf8.h"

namespace {

constexpr std::string_view kReplacementEscape = "\\ufffd";

// Whether the text begins with the escape of a surrogate whose second digit is one of `digits`.
bool BeginsWithSurrogate(std::string_view text, std::string_view digits) {
  if (text.size() < kReplacementEscape.size() || !text.starts_with("\\u")) return false;
  const std::string hex = AsciiLower(text.substr(2, 4));
  return hex[0] == 'd' && digits.find(hex[1]) != digits.npos && hex.find_first_not_of("0123456789abcdef") == hex.npos;
}

struct RepairedText {
  std::string text;
  std::optional<std::size_t> first_bad_byte;
};

// The JSON library would refuse a whole file for one broken character in one label.
RepairedText WithWholeCharacters(std::string_view text) {
  constexpr std::string_view kHigh = "89ab", kLow = "cdef";
  constexpr std::size_t kEscapeBytes = kReplacementEscape.size();
  RepairedText repaired;
  while (!text.empty()) {
    std::size_t length = text.starts_with("\\\\") ? 2 : Utf8Length(text);
    if (length == 0) {
      if (!repaired.first_bad_byte) repaired.first_bad_byte = repaired.text.size();
      length = 1;
      repaired.text += kReplacement;
    } else if (BeginsWithSurrogate(text, kHigh) && BeginsWithSurrogate(text.substr(kEscapeBytes), kLow)) {
      length = 2 * kEscapeBytes;
      repaired.text += text.substr(0, length);
    } else if (BeginsWithSurrogate(text, kHigh) || BeginsWithSurrogate(text, kLow)) {
      length = kEscapeBytes;
      repaired.text += kReplacementEscape;
    } else {
      repaired.text += text.substr(0, length);
    }
    text.remove_prefix(length);
  }
  return repaired;
}

// Turns the values of the JSON library into nodes. They have no positions, so this follows them through the text.
class JsonTreeBuilder {
 public:
  JsonTreeBuilder(ConfigDocument& document, std::string_view text) : document_(document), text_(text) {
    for (std::size_t i = 0; i < text.size(); ++i)
      if (text[i] == '\n') line_offsets_.push_back(i + 1);
  }

  // Returns the line and the column.
  std::pair<int, int> PositionOf(std::size_t offset) const {
    const auto next_line = std::ranges::upper_bound(line_offsets_, offset);
    return {static_cast<int>(next_line - line_offsets_.begin()), static_cast<int>(offset - *std::prev(next_line)) + 1};
  }

  // `value` must be the next one in the text.
  std::shared_ptr<ConfigNode> Build(JsonView value, int depth = 0) {
    const Token token = NextToken();
    auto node = std::make_shared<ConfigNode>();
    node->line = token.line;
    node->column = token.column;
    if (value.IsArray()) {
      node->kind = ConfigNode::kList;
      for (const JsonView item : value.Items()) node->items.push_back(Build(item, depth + 1));
    } else if (value.IsObject()) {
      node->kind = ConfigNode::kMap;
      const bool is_item = depth == 1;
      for (const auto& [name, member] : value.Members()) {
        const Token key = NextToken();
        const std::string shown = Redacted(name);
        node->entries[is_item ? AsciiLower(shown) : shown] = {key.line, key.column, Build(member, depth + 1)};
      }
    } else if (token.text != "null") {
      SetScalar(*node, value.String().value_or(token.text));
    }
    return node;
  }

 private:
  // A key, a scalar, or an opening bracket.
  struct Token {
    std::string_view text;
    int line, column;
  };

  // The library has accepted the text, so each string ends.
  Token NextToken() {
    constexpr std::string_view kBetweenTokens = " \t\r\n,:]}";
    const std::size_t begin = text_.find_first_not_of(kBetweenTokens, offset_);
    offset_ = begin + 1;
    if (text_.at(begin) == '"') {
      while (text_.at(offset_) != '"') offset_ += text_[offset_] == '\\' ? 2 : 1;
      ++offset_;
    } else if (text_[begin] != '[' && text_[begin] != '{') {
      offset_ = std::min(text_.find_first_of(kBetweenTokens, begin), text_.size());
    }
    const auto [line, column] = PositionOf(begin);
    return {text_.substr(begin, offset_ - begin), line, column};
  }

  void SetScalar(ConfigNode& node, std::string_view value) {
    node.kind = ConfigNode::kScalar;
    node.value = value;
    if (HoldsCredentials(value)) node.with_credentials = std::exchange(node.value, Redacted(value));
    if (const std::string shown = RedactedValue(node.value); shown != node.value)
      document_.hidden[{node.line, node.column}] = {node.value, config_internal::Printable(shown)};
  }

  ConfigDocument& document_;
  const std::string_view text_;
  std::vector<std::size_t> line_offsets_ = {0};
  std::size_t offset_ = 0;
};

// Splits an error of Json::Parse(), such as "not JSON at byte 7: Invalid value.".
std::pair<std::size_t, std::string> OffsetAndReason(const absl::Status& error) {
  const std::string message(absl::StripPrefix(error.message(), "not JSON at byte "));
  const std::size_t colon = message.find(':');
  return {ParseExact<std::size_t>(message.substr(0, colon)).value_or(0), std::string(Trim(message.substr(colon + 1)))};
}

}  // namespace

bool IsJsonFile(std::string_view file) { return AsciiLower(file).ends_with(".json"); }

std::shared_ptr<ConfigDocument> ParseJsonList(const std::string& file, std::string_view text,
                                              std::string_view list_key) {
  auto document = std::make_shared<ConfigDocument>();
  document->file = file;
  document->root->kind = ConfigNode::kMap;
  constexpr std::string_view kUtf8Mark = "\xEF\xBB\xBF";
  const RepairedText repaired = WithWholeCharacters(text.substr(text.starts_with(kUtf8Mark) ? kUtf8Mark.size() : 0));
  JsonTreeBuilder builder(*document, repaired.text);
  const auto add_error = [&](std::size_t offset, const std::string& what) {
    const auto [line, column] = builder.PositionOf(offset);
    document->Add(line, column, what);
  };
  if (repaired.first_bad_byte) add_error(*repaired.first_bad_byte, "not UTF-8: save the file in that encoding");

  const auto json = Json::Parse(repaired.text);
  if (!json.ok()) {
    const auto [offset, reason] = OffsetAndReason(json.status());
    add_error(offset, "not JSON: " + reason);
  } else if (json->view().exists() && !json->view().IsArray()) {
    add_error(repaired.text.find_first_not_of(kWhitespace), "not a list: put [ and ] around it");
  } else {
    document->root->entries.emplace(list_key, ConfigNode::Entry{1, 1, builder.Build(json->view())});
  }
  document->broken = document->root->entries.empty();
  return document;
}
