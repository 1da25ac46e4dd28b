#include "exporters/backup-status/eyes/commit_scanner.h"

#include <gtest/gtest.h>

#include <vector>

namespace commit_scanner_test {

constexpr std::size_t kPageBytes = 8192;
constexpr double kYear2000 = 946'684'800;

std::string Bytes(std::uint64_t number, std::size_t size) {
  std::string bytes;
  for (; bytes.size() < size; number >>= 8) bytes += static_cast<char>(number & 0xFF);
  return bytes;
}

std::string Record(int manager, int info, const std::string& body) {
  std::string record =
      Bytes(24 + body.size(), 4) + Bytes(0, 12) + Bytes(info, 1) + Bytes(manager, 1) + Bytes(0, 6) + body;
  record.resize((record.size() + 7) / 8 * 8);
  return record;
}

std::string Transaction(int info, std::uint64_t second, const std::string& origin = "", std::size_t more_bytes = 0) {
  const std::string header = more_bytes == 0 ? "\xFF\x08" : "\xFE" + Bytes(8 + more_bytes, 4);
  return Record(1, info, origin + header + Bytes(second * 1'000'000, 8) + std::string(more_bytes, 'x'));
}

// Two pages, which begin with the last 13 bytes of an earlier record.
std::string SegmentOf(const std::string& records) {
  std::string segment =
      Bytes(0x0002'D110, 4) + Bytes(0, 12) + Bytes(13, 20) + Bytes(kPageBytes, 4) + std::string(16, 'x') + records;
  segment.resize(2 * kPageBytes - 24);
  return segment.insert(kPageBytes, 24, 'h');
}

TEST(CommitScanner, FindsTheLastTransactionThatEndsInTheSegment) {
  const std::string first = Transaction(0, 1);
  const std::string to_page_end = Record(10, 0, std::string(kPageBytes - 56 - first.size() - 24 - 16, 'x'));
  const std::vector<std::tuple<std::string, std::string, std::optional<double>>> cases = {
      {"no transaction", Record(10, 0, "\xFF\x08xxxxxxxx"), std::nullopt},
      {"commit", first + Transaction(0x80, 2), 2},
      {"abort", first + Transaction(0x20, 2), 2},
      {"prepare", first + Transaction(0x10, 2), 1},
      {"replication origin", first + Transaction(0, 2, "\xFDxx"), 2},
      {"across pages", first + to_page_end + Transaction(0, 2), 2},
      {"long", first + Transaction(0, 2, "", kPageBytes), 2},
      {"continued in the next segment", first + Transaction(0, 2, "", 2 * kPageBytes), 1},
      {"old bytes behind a switch", first + Record(0, 0x40, "") + Transaction(0, 2), 1}};
  for (const auto& [name, records, second] : cases)
    for (const std::size_t piece : {std::size_t{7}, 2 * kPageBytes}) {
      const std::string segment = SegmentOf(records);
      CommitScanner scanner;
      for (std::size_t at = 0; at < segment.size(); at += piece)
        scanner.Add(std::string_view(segment).substr(at, piece));
      EXPECT_EQ(scanner.last_commit(), second ? std::optional(kYear2000 + *second) : std::nullopt) << name;
    }
}

TEST(CommitScanner, StopsAtWhatIsNoWal) {
  CommitScanner scanner;
  scanner.Add("Salted__" + SegmentOf(Transaction(0, 1)));
  EXPECT_TRUE(scanner.has_ended());
  EXPECT_EQ(scanner.last_commit(), std::nullopt);
}

}  // namespace commit_scanner_test
