#include "common/dumps/wal_names.h"

#include <algorithm>
#include <charconv>
#include <cstdio>

#include "absl/strings/str_format.h"
#include "common/text/strings.h"

namespace {

// Parses eight upper-case hexadecimal digits at `at`.
std::optional<std::uint32_t> Eight(std::string_view text, std::size_t at) {
  if (text.size() < at + 8) return std::nullopt;
  const std::string_view digits = text.substr(at, 8);
  if (digits.find_first_not_of("0123456789ABCDEF") != digits.npos) return std::nullopt;
  std::uint32_t value = 0;
  std::from_chars(digits.data(), digits.data() + 8, value, 16);
  return value;
}

// Whether `endings` consists only of those that archivers add when they compress or encrypt, such as ".gz.gpg". Any
// other ending may mark a file that is still being written.
bool IsArchiveEnding(std::string_view endings) {
  constexpr std::string_view kKnown[] = {"gz",  "gzip", "lz4",   "zst",       "zstd", "bz2",    "bzip2",
                                         "xz",  "br",   "lzma",  "lzo",       "lz",   "snappy", "sz",
                                         "zip", "7z",   "Z",     "gpg",       "pgp",  "asc",    "age",
                                         "enc", "aes",  "crypt", "encrypted", "p7m",  "cms",    "smime"};
  if (endings.empty()) return true;
  if (endings[0] != '.') return false;
  for (std::string_view ending : Split(endings.substr(1), '.'))
    if (std::find(std::begin(kKnown), std::end(kKnown), ending) == std::end(kKnown)) return false;
  return true;
}

}  // namespace

std::optional<WalFile> ParseWalName(std::string_view name) {
  name.remove_prefix(name.rfind('/') + 1);  // npos + 1 is 0
  auto timeline = Eight(name, 0);
  if (!timeline) return std::nullopt;
  if (name.substr(8).starts_with(".history") && IsArchiveEnding(name.substr(16)))
    return WalFile{WalFile::kHistory, *timeline, 0, 0};
  auto log = Eight(name, 8), segment = Eight(name, 16);
  if (!log || !segment) return std::nullopt;
  std::string_view rest = name.substr(24);
  if (rest.size() >= 16 && rest[0] == '.' && Eight(rest, 1) && rest.substr(9).starts_with(".backup"))
    return WalFile{WalFile::kBackup, *timeline, *log, *segment};
  if (rest.size() >= 41 && rest[0] == '-' && rest.substr(1, 40).find_first_not_of("0123456789abcdef") == rest.npos)
    rest.remove_prefix(41);
  if (!IsArchiveEnding(rest)) return std::nullopt;
  return WalFile{WalFile::kSegment, *timeline, *log, *segment};
}

bool IsSegmentName(std::string_view name) {
  return name.size() == 24 && name.find_first_not_of("0123456789ABCDEF") == name.npos;
}

std::string WalName(std::uint32_t timeline, std::uint64_t number, std::uint64_t segment_bytes) {
  const std::uint64_t in_log = (std::uint64_t{1} << 32) / segment_bytes;
  return absl::StrFormat("%08X%08X%08X", timeline, number / in_log, number % in_log);
}

std::string HistoryName(std::uint32_t timeline) { return absl::StrFormat("%08X.history", timeline); }

std::optional<std::uint64_t> ParseLsn(std::string_view text) {
  unsigned high = 0;
  unsigned low = 0;
  if (std::sscanf(std::string(text.substr(0, 20)).c_str(), "%8X/%8X", &high, &low) != 2) return std::nullopt;
  return (std::uint64_t{high} << 32) + low;
}

std::uint64_t SegmentBytesOf(std::uint64_t lsn, std::string_view name) {
  const auto wal = ParseWalName(name);
  for (int bits : {24, 25, 26, 27, 28, 29, 30, 23, 22, 21, 20})
    if (const std::uint64_t bytes = std::uint64_t{1} << bits; wal && wal->Number(bytes) == lsn / bytes) return bytes;
  return 0;
}

std::string LastSegment(std::string_view first, std::uint64_t begin, std::uint64_t end) {
  const std::uint64_t bytes = SegmentBytesOf(begin, first);
  if (bytes == 0 || end <= begin) return std::string(first);
  return WalName(ParseWalName(first)->timeline, (end - 1) / bytes, bytes);
}

std::vector<WalBranch> ParseWalHistory(std::string_view text) {
  std::vector<WalBranch> branches;
  for (const std::string_view line : Split(text, '\n')) {
    unsigned parent = 0, high = 0, low = 0;
    if (std::sscanf(std::string(line).c_str(), "%u %X/%X", &parent, &high, &low) == 3)
      branches.push_back({parent, (std::uint64_t{high} << 32) + low});
  }
  return branches;
}
