#include "exporters/sentinelctl/restore/sql_script.h"

#include <algorithm>
#include <cstdlib>
#include <utility>

#include "absl/strings/ascii.h"
#include "common/dumps/signatures.h"

namespace sentinelctl::restore {
namespace {

constexpr std::size_t kMaxStatementWords = 16;
constexpr std::size_t kMaxStatementBytes = 1 << 30;  // PostgreSQL's own limit
constexpr std::string_view kByteOrderMark = "\xef\xbb\xbf";

bool IsSqlLetter(char c) { return absl::ascii_isalpha(c) || c == '_' || (c & 0x80) != 0; }

std::string_view WithoutLineEnd(std::string_view line) { return line.substr(0, line.find_last_not_of("\r\n") + 1); }

// The $tag$ at the start of `text`, if there is one.
std::optional<std::string> DollarTag(std::string_view text) {
  if (!text.starts_with('$')) return std::nullopt;
  std::size_t end = 1;
  while (end < text.size() && (IsSqlLetter(text[end]) || (end > 1 && absl::ascii_isdigit(text[end])))) ++end;
  if (end == text.size() || text[end] != '$') return std::nullopt;
  return std::string(text.substr(0, end + 1));
}

bool DefinesRoutine(const std::vector<std::string>& words) {
  const std::size_t kind = words.size() > 1 && words[1] == "OR" ? 3 : 1;  // CREATE [OR REPLACE] kind
  return words.size() > kind && words[0] == "CREATE" && (words[kind] == "FUNCTION" || words[kind] == "PROCEDURE");
}

// Both kinds of quotes group an argument, and a doubled quote stands for itself.
std::vector<std::string> MetaCommandWords(std::string_view text) {
  std::vector<std::string> words(1);
  char quote = '\0';
  for (std::size_t i = 0; i < text.size(); ++i) {
    const char c = text[i];
    if (quote == '\0' && absl::ascii_isspace(c)) {
      if (!words.back().empty()) words.emplace_back();
    } else if (quote == '\0' && (c == '"' || c == '\'')) {
      quote = c;
    } else if (c != quote) {
      words.back() += c;
    } else if (i + 1 < text.size() && text[i + 1] == quote) {
      words.back() += text[++i];
    } else {
      quote = '\0';
    }
  }
  if (words.size() > 1 && words.back().empty()) words.pop_back();
  return words;
}

}  // namespace

SqlScript::~SqlScript() { std::free(buffer_); }

bool SqlScript::ReadLine() {
  rest_ = {};
  if (at_end_) return false;
  const ssize_t length = getline(&buffer_, &capacity_, input_);
  if (length > 0) rest_ = {buffer_, static_cast<std::size_t>(length)};
  ++line_;
  if (line_ == 1 && rest_.starts_with(kByteOrderMark)) rest_.remove_prefix(kByteOrderMark.size());
  // A crash can leave zeros in a file. No dump contains them, and libpq would end a statement there.
  if (rest_.find('\0') != rest_.npos || statement_.text.size() > kMaxStatementBytes) {
    damaged_ = true;
    rest_ = {};
  }
  at_end_ = rest_.empty();
  return !at_end_;
}

void SqlScript::Take(std::size_t length) {
  length = std::min(length, rest_.size());
  if (statement_.text.empty()) statement_.line = line_;
  statement_.text += rest_.substr(0, length);
  rest_.remove_prefix(length);
}

void SqlScript::AddWord(std::string word) {
  if (parentheses_ == 0 && statement_.words.size() < kMaxStatementWords) statement_.words.push_back(std::move(word));
}

void SqlScript::TakeQuoted(bool backslash_escapes) {
  const char quote = rest_.front();
  const char special[] = {quote, backslash_escapes ? '\\' : quote, '\0'};
  AddWord("?");
  Take(1);
  while (!rest_.empty() || ReadLine()) {
    Take(rest_.find_first_of(special));
    if (rest_.empty()) continue;
    const bool escaped = rest_[0] == '\\' || (rest_.size() > 1 && rest_[1] == quote);
    Take(escaped ? 2 : 1);
    if (!escaped) return;
  }
}

void SqlScript::TakeDollarQuoted(const std::string& tag) {
  AddWord("?");
  Take(tag.size());
  while (!rest_.empty() || ReadLine()) {
    Take(rest_.find(tag));
    if (!rest_.empty()) return Take(tag.size());
  }
}

void SqlScript::TakeBlockComment() {
  long depth = 0;
  do {
    const bool opens = rest_.starts_with("/*");
    const bool closes = rest_.starts_with("*/");
    if (opens) ++depth;
    if (closes) --depth;
    rest_.remove_prefix(opens || closes ? 2 : 1);
  } while (depth > 0 && (!rest_.empty() || ReadLine()));
  if (!statement_.text.empty()) statement_.text += ' ';
}

void SqlScript::TakeLineComment() {
  const std::string_view comment = rest_.substr(0, rest_.find_first_of("\r\n"));
  rest_.remove_prefix(comment.size());
  if (!statement_.text.empty()) return;
  for (const std::string_view title : {kDatabaseDumpLine, kClusterDumpLine}) {
    if (comment == title) ++dumps_begun_;
    if (comment.starts_with(title) && comment.substr(title.size()) == " complete") ++dumps_completed_;
  }
}

void SqlScript::TakeWord() {
  std::string word;
  for (const char c : rest_) {
    if (!IsSqlLetter(c) && !absl::ascii_isdigit(c) && c != '$') break;
    word += absl::ascii_toupper(c);
  }
  Take(word.size());
  if (word == "E" && rest_.starts_with('\'')) return TakeQuoted(true);
  // The body of BEGIN ATOMIC ... END contains semicolons.
  if (parentheses_ == 0 && DefinesRoutine(statement_.words)) {
    if (word == "ATOMIC" && previous_word_ == "BEGIN") ++blocks_;
    if (word == "CASE" && blocks_ > 0) ++blocks_;
    if (word == "END" && blocks_ > 0) --blocks_;
  }
  previous_word_ = word;
  AddWord(std::move(word));
}

ScriptItem SqlScript::TakeMetaCommand() {
  const std::string_view text = WithoutLineEnd(std::exchange(rest_, {}));
  return {true, std::string(text), MetaCommandWords(text.substr(1)), line_};
}

std::optional<ScriptItem> SqlScript::Next(bool standard_strings) {
  while (!rest_.empty() || ReadLine()) {
    const char c = rest_.front();
    if (c == '\\') return TakeMetaCommand();
    if (absl::ascii_isspace(c) && statement_.text.empty()) {
      rest_.remove_prefix(1);
    } else if (rest_.starts_with("--")) {
      TakeLineComment();
    } else if (rest_.starts_with("/*")) {
      TakeBlockComment();
    } else if (c == '\'' || c == '"') {
      TakeQuoted(c == '\'' && !standard_strings);
    } else if (const auto tag = DollarTag(rest_)) {
      TakeDollarQuoted(*tag);
    } else if (IsSqlLetter(c)) {
      TakeWord();
    } else {
      Take(1);
      if (c == '(') ++parentheses_;
      if (c == ')' && parentheses_ > 0) --parentheses_;
      if (c == ';' && parentheses_ == 0 && blocks_ == 0) return std::exchange(statement_, {});
    }
  }
  if (!statement_.text.empty()) damaged_ = true;
  return std::nullopt;
}

std::optional<std::string_view> SqlScript::NextCopyLine() {
  if (!ReadLine()) {
    damaged_ = true;
    return std::nullopt;
  }
  const std::string_view line = std::exchange(rest_, {});
  if (WithoutLineEnd(line) == "\\.") return std::nullopt;
  return line;
}

}  // namespace sentinelctl::restore
