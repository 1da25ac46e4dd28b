#include "exporters/backup-status/eyes/kinds.h"

#include <algorithm>
#include <span>
#include <vector>

#include "absl/strings/ascii.h"
#include "common/dumps/known_errors.h"
#include "common/dumps/names.h"
#include "common/dumps/signatures.h"
#include "common/text/strings.h"
#include "common/utf8.h"

using namespace std::string_view_literals;

namespace {

struct Magic {
  std::string_view begin;
  FileState state;
  std::string_view what;
};

constexpr std::size_t kFewWords = 1024;  // An error message is shorter than this.
constexpr FileState kNone = FileState::kWrongFormat, kOther = FileState::kNotCheckable;
constexpr Magic kMagics[] = {
    {"<!doctype html", kNone, "a web page"},
    {"<html", kNone, "a web page"},
    {"<?xml", kNone, "an XML response"},
    {"<error", kNone, "an XML response"},
    {"version https://git-lfs", kNone, "a Git LFS pointer, not the file itself"},
    {"\xff\xfe"sv, kNone, "saved as UTF-16, which psql cannot read"},
    {"\xfe\xff"sv, kNone, "saved as UTF-16, which psql cannot read"},
    {"pk\x07\x08"sv, kOther, "a part of a split ZIP archive"},
    {"7z\xbc\xaf\x27\x1c"sv, kOther, "a 7z archive"},
    {"rar!", kOther, "a RAR archive"},
    {"\x5d\x00\x00"sv, kOther, "compressed by lzma"},
    {"lzip\x01", kOther, "compressed by lzip"},
    {"\x89LZO\x00"sv, kOther, "compressed by lzop"},
    {"lrzi", kOther, "compressed by lrzip"},
    {"\x1f\x9d"sv, kOther, "compressed by compress"},
    {"sqlite format 3", kOther, "an SQLite database"},
    {"-- mysql dump", kOther, "a MySQL dump"},
    {"-- mariadb dump", kOther, "a MariaDB dump"},
    {"/*m!999999", kOther, "a MariaDB dump"},
    {"/*!", kOther, "a MySQL dump"},
    {"pragma foreign_keys", kOther, "an SQLite dump"},
    {"\x6d\xe2\x99\x81"sv, kOther, "a mongodump archive"},
};

constexpr std::string_view kSql[] = {"--",   "/*",    "\\",     "set ",    "begin",  "create ", "insert ",   "drop ",
                                     "use ", "copy ", "alter ", "select ", "grant ", "start ",  "truncate ", "delete "};

bool BeginsWithAny(std::string_view text, std::span<const std::string_view> words) {
  return std::ranges::any_of(words, [&](auto& word) { return text.starts_with(word); });
}

// The texts that promise a dump or an archive, wherever they stand in a name.
std::vector<std::string_view> DumpWords() {
  std::vector<std::string_view> words = {".tar", ".tgz", "pg_dump"};
  for (const DumpEnding& ending : kDumpEndings)
    if (ending.is_specific) words.push_back(ending.text);
  return words;
}
const std::vector<std::string_view> kDumpWords = DumpWords();

// Whether the name suggests a PostgreSQL dump: "orders.sql", "pg_orders.dump".
bool PromisesDump(std::string_view name) {
  const std::string last = AsciiLower(BaseName(name));
  return std::ranges::any_of(kDumpWords, [&](auto word) { return last.find(word) != last.npos; });
}

// Whether the name suggests a transformed dump: "orders.sql.br", "orders.dump.enc".
bool PromisesOther(std::string_view name) {
  const std::string last = AsciiLower(BaseName(name));
  const std::size_t dot = last.rfind('.');
  return dot != last.npos && last.find_first_not_of("0123456789_-", dot + 1) != last.npos &&
         !BeginsWithAny(std::string_view(last).substr(dot), kDumpWords);
}

// Recognises the output of `base64`, and of encryption for mail.
bool IsBase64(std::string_view line) {
  auto is_digit = [](unsigned char c) { return absl::ascii_isalnum(c) || c == '+' || c == '/' || c == '='; };
  return line.size() >= 60 && std::ranges::all_of(line, is_digit);
}

std::string FirstLine(std::string_view head) {
  head.remove_prefix(std::min(head.find_first_not_of(" \t\r\n"), head.size()));
  return std::string(head.substr(0, head.find_first_of("\r\n")));
}

}  // namespace

std::optional<Piece> PieceOf(std::string_view name, bool any) {
  auto count_last = [&](std::string_view of) { return name.size() - (name.find_last_not_of(of) + 1); };
  const std::size_t digits = count_last("0123456789");
  const std::size_t letters = count_last("abcdefghijklmnopqrstuvwxyz");
  if (digits == 1 || digits > 4 || (digits == 0 && letters < 2)) return std::nullopt;
  const std::string_view ending = name.substr(name.size() - (digits > 0 ? digits : 2));
  for (std::string_view other : {"gz", "xz", "br", "lz", "zz", "ip", "sh", "py", "db"})
    if (ending == other) return std::nullopt;
  auto cut = [&name](std::string_view end) {
    const bool has = name.ends_with(end);
    if (has) name.remove_suffix(end.size());
    return has;
  };
  cut(ending);
  bool apart = cut(".");
  const bool dashed = !apart && (cut("-") || cut("_"));
  for (std::string_view word : {"part", "split", "chunk", "piece"})
    if (cut(word)) apart = cut(".") || cut("-") || cut("_") || true;
  const bool behind_dump = BeginsWithAny(name.substr(std::min(name.size(), name.rfind('.'))), kDumpWords) ||
                           WithoutCompression(name) != name;
  if (PromisesDump(name) && (apart || (!dashed && behind_dump) || (any && dashed)))
    return Piece{std::string(name), std::string(ending)};
  const bool is_bare = digits == 0 && !apart && !dashed && ending[0] == 'a' &&
                       name.find('.', name.rfind('/') + 1) == name.npos;  // npos + 1 is 0
  return any && is_bare ? std::optional(Piece{std::string(name), std::string(ending)}) : std::nullopt;
}

Finding KindOf(std::string_view name, std::string_view head, Contents wanted) {
  const bool is_short = head.size() < kFewWords;
  head = head.substr(0, 512);
  const std::string line = FirstLine(head), begin = AsciiLower(line);
  for (auto& [magic, state, what] : kMagics)
    if (begin.starts_with(magic) || head.starts_with(magic)) return {state, 0, {}, std::string(what)};
  if (const auto program = EncryptionOf(head))
    return {.state = kOther, .note = "encrypted by " + std::string(*program), .kind = FindingKind::kEncrypted};
  const bool text = IsText(head);
  if (IsErrorMessage(head))
    return {.state = kNone, .note = "an error message" + KnownErrorIn(head), .kind = FindingKind::kErrorOutput};
  if (text && IsBase64(line)) return {kOther, 0, {}, "in base64"};
  if (!text && PromisesOther(name)) return {kOther, 0, {}, "in an unknown format"};
  // A PostgreSQL dump is required, so this is at best a fragment of one.
  if (wanted == Contents::kPgDump) return {FileState::kIncomplete, 0, {}, "it does not begin like a PostgreSQL dump"};
  if (text && BeginsWithAny(begin, kSql)) return {kOther, 0, {}, "SQL that pg_dump did not write"};
  if (PromisesDump(name) || (text && wanted == Contents::kNamed && is_short && !PromisesOther(name)))
    return {kNone, 0, {}, text ? "text, not a dump" : "not a dump"};
  return {kOther, 0, {}, "in an unknown format"};
}
