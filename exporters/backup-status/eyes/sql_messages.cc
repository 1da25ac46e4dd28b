#include "exporters/backup-status/eyes/format_checks.h"

#include <algorithm>

namespace {

constexpr std::size_t kMaxLine = 1 << 20;
constexpr std::string_view kName = "pg_dump";
constexpr std::string_view kValues = " VALUES (";

// The words that begin a statement, or may follow a semicolon within one.
constexpr std::string_view kWords[] = {
    "ABORT",  "ALTER",   "ANALYZE",  "BEGIN",      "CALL",      "CHECKPOINT", "CLOSE",   "CLUSTER", "COMMENT",
    "COMMIT", "COPY",    "CREATE",   "DEALLOCATE", "DECLARE",   "DELETE",     "DISCARD", "DO",      "DROP",
    "END",    "EXECUTE", "EXPLAIN",  "FETCH",      "GRANT",     "IMPORT",     "INSERT",  "LISTEN",  "LOAD",
    "LOCK",   "MERGE",   "MOVE",     "NOTIFY",     "PREPARE",   "REASSIGN",   "REFRESH", "REINDEX", "RELEASE",
    "RESET",  "RETURN",  "REVOKE",   "ROLLBACK",   "SAVEPOINT", "SECURITY",   "SELECT",  "SET",     "SHOW",
    "START",  "TABLE",   "TRUNCATE", "UNLISTEN",   "UPDATE",    "VACUUM",     "VALUES",  "WITH"};

bool BeginsStatement(std::string_view line) {
  std::string word;
  for (char c : line.substr(0, 12)) {
    const char upper = c >= 'a' && c <= 'z' ? static_cast<char>(c - 'a' + 'A') : c;
    if (upper < 'A' || upper > 'Z') break;
    word += upper;
  }
  return word.empty() || std::binary_search(std::begin(kWords), std::end(kWords), std::string_view(word));
}

}  // namespace

std::size_t SqlMessages::Search(std::string_view text) {
  const std::size_t all = text.size();
  for (bool more = true; more && !found_ && !text.empty();) {
    const bool is_row = in_rows_;
    const std::size_t before = text.size();
    more = is_row ? SkipRows(text) : SkipLine(text);
    if (is_row) data_bytes_ += before - text.size();
  }
  return found_ ? all : all - text.size();
}

// Skips to the end of the rows, a line with only "\.". Returns false if that has not arrived yet.
bool SqlMessages::SkipRows(std::string_view& text) {
  constexpr std::size_t kEnd = 4;  // with the line breaks around it
  for (std::size_t at = text.find('\n'); at != text.npos; at = text.find('\n', at + 1)) {
    if (text.size() - at < kEnd) {
      text.remove_prefix(at);
      return false;
    }
    if (text[at + 1] != '\\' || text[at + 2] != '.' || (text[at + 3] != '\n' && text[at + 3] != '\r')) continue;
    text.remove_prefix(at + 3);
    end_marker_bytes_ += 3;
    in_rows_ = false;
    return true;
  }
  text = {};
  return false;
}

bool SqlMessages::SkipLine(std::string_view& text) {
  const std::size_t end = text.find('\n');
  if (end == text.npos && text.size() < kMaxLine) return false;
  std::string_view line = text.substr(0, end);
  if (end != text.npos && line.ends_with('\r')) line.remove_suffix(1);
  Line(line);
  continues_line_ = end == text.npos;
  // The line break is kept before the rows, because the end marker may follow at once.
  text.remove_prefix(continues_line_ ? text.size() : in_rows_ ? end : end + 1);
  return true;
}

void SqlMessages::Finish(std::string_view rest) {
  if (!in_rows_ && !found_) Line(rest);
}

void SqlMessages::Line(std::string_view line) {
  const bool begins = !continues_line_;
  continues_line_ = false;
  if (quote_.empty() && begins && !in_statement_) {
    line.remove_prefix(std::min(line.find_first_not_of(" \t"), line.size()));
    if (line.starts_with("--") || line.starts_with("\\")) return;
    found_ = found_ || !BeginsStatement(line);
    is_copy_ = line.starts_with("COPY ");
    is_insert_ = line.starts_with("INSERT ");
    if (const std::size_t values = is_insert_ ? line.find(kValues) : line.npos; values != line.npos)
      data_bytes_ += line.size() - values - kValues.size();
    if (line.starts_with("SELECT pg_catalog.lowrite(")) data_bytes_ += line.size() / 2;  // It is hexadecimal.
  } else if (is_insert_) {
    data_bytes_ += line.size();
  }
  Lex(line);
  in_rows_ = is_copy_ && quote_.empty() && !in_statement_ && line.ends_with(" FROM stdin;");
}

// Tracks SQL quoting, also across lines.
void SqlMessages::Lex(std::string_view line) {
  for (std::size_t at = 0; at < line.size();) {
    if (!quote_.empty()) {
      at = line.find(quote_, at);
      if (at == line.npos) return;
      at += quote_.size();
      quote_.clear();
      continue;
    }
    const std::size_t begin = at;
    at = std::min(line.find_first_of("'\"$-/", at), line.size());
    Plain(line.substr(begin, at - begin));
    if (at == line.size()) return;
    const std::string_view rest = line.substr(at);
    if (rest.starts_with("--")) return;
    if (rest.starts_with("/*")) {
      quote_ = "*/";
      at += 2;
      continue;
    }
    in_statement_ = true;
    if (line[at] == '$') {
      const std::size_t end =
          line.find_first_not_of("abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ_0123456789", at + 1);
      const bool tag = end != line.npos && line[end] == '$' && (line[at + 1] < '0' || line[at + 1] > '9');
      if (tag) quote_ = line.substr(at, end + 1 - at);
      at = tag ? end + 1 : at + 1;
    } else if (line[at] == '-' || line[at] == '/') {
      ++at;
    } else {
      quote_ = line[at++];
    }
  }
}

// A message appears wherever the output happened to be, even in the middle of a statement.
void SqlMessages::Plain(std::string_view text) {
  const std::size_t end = text.rfind(';'), last = text.find_last_not_of(" \t");
  if (last != text.npos) in_statement_ = end == text.npos || end < last;
  const std::size_t name = text.size() < kName.size() ? text.npos : text.find(kName);
  if (name == text.npos) return;
  text.remove_prefix(name + kName.size());
  found_ = found_ || text.starts_with(": ") || text.starts_with("all: ");
}
