#pragma once
#include <bit>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

// The file names in a WAL archive, as written by PostgreSQL and by archiving tools, for backup-status and the restore
// drill alike.

struct WalFile {
  enum Kind {
    kSegment,  // 000000010000000000000006, optionally with -SHA1 and endings for compression or encryption.
    kHistory,  // 00000002.history: where the timeline began
    kBackup,   // 000000010000000000000006.00000028.backup: a base backup begins in that segment
  } kind;
  std::uint32_t timeline = 0;
  std::uint32_t log = 0, segment = 0;  // The second and third group of eight digits.
  // The number of the segment since the start of the WAL, for segments of that size.
  std::uint64_t Number(std::uint64_t segment_bytes) const {
    return std::uint64_t{log} * ((std::uint64_t{1} << 32) / segment_bytes) + segment;
  }
};
// Returns nothing for any other name. `name` may begin with folders.
std::optional<WalFile> ParseWalName(std::string_view name);

// Whether this is the name of a segment as PostgreSQL writes it, without folders and endings.
bool IsSegmentName(std::string_view name);
// Whether a cluster can have segments of this size.
constexpr bool IsSegmentSize(std::uint64_t bytes) {
  return bytes >= 1 << 20 && bytes <= 1 << 30 && std::has_single_bit(bytes);
}

// Formats a name such as "000000010000000000000006".
std::string WalName(std::uint32_t timeline, std::uint64_t number, std::uint64_t segment_bytes);
std::string HistoryName(std::uint32_t timeline);

// Parses a position in the WAL such as "0/6000028".
std::optional<std::uint64_t> ParseLsn(std::string_view text);
// Returns the size of segments with which the position `lsn` lies in the segment `name`, or 0 if there is none. In the
// first segment of a log several sizes fit, and PostgreSQL's default is preferred.
std::uint64_t SegmentBytesOf(std::uint64_t lsn, std::string_view name);
// Returns the name of the last segment of the WAL from `begin` to `end`. `first` is that of the first.
std::string LastSegment(std::string_view first, std::uint64_t begin, std::uint64_t end);

// Where a timeline branched off, according to a line of a history file: "1\t0/7000000\tno recovery target".
struct WalBranch {
  std::uint32_t parent = 0;
  std::uint64_t position = 0;  // In bytes.
  bool operator==(const WalBranch&) const = default;
};
// Returns the branches that lead to the timeline of the file, oldest first.
std::vector<WalBranch> ParseWalHistory(std::string_view text);
