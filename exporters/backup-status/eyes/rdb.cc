#include "exporters/backup-status/eyes/format_checks.h"

#include <array>

#include "common/text/strings.h"
#include "exporters/backup-status/eyes/little_endian.h"

namespace {

constexpr std::size_t kRdbHeaderBytes = 9;  // "REDIS0011" or "VALKEY080"
constexpr std::size_t kRdbHeadBytes = 256;  // Enough for the fields before the time.
constexpr std::size_t kCrcBytes = 8;
// `redis-cli --rdb -` cannot remove the random delimiter that ends a diskless transfer.
constexpr std::size_t kDelimiterBytes = 40;
constexpr std::size_t kRdbTailBytes = 1 + kCrcBytes + kDelimiterBytes;

// CRC-64 with the Jones polynomial, reflected.
constexpr std::array<std::uint64_t, 256> kCrc64Table = [] {
  std::array<std::uint64_t, 256> table{};
  for (std::size_t i = 0; i < table.size(); ++i) {
    table[i] = i;
    for (int bit = 0; bit < 8; ++bit) table[i] = (table[i] >> 1) ^ ((table[i] & 1) != 0 ? 0x95AC9329AC4BC9B5 : 0);
  }
  return table;
}();

std::uint64_t Crc64(std::uint64_t crc, std::string_view bytes) {
  for (char byte : bytes) crc = kCrc64Table[(crc ^ static_cast<unsigned char>(byte)) & 0xFF] ^ (crc >> 8);
  return crc;
}

// The auxiliary field ctime has the time of the snapshot, as a 32-bit integer or, from 2038 on, as a text.
std::optional<double> SnapshotTime(std::string_view head) {
  constexpr std::string_view kField =
      "\xFA\x05"
      "ctime";
  const std::size_t at = head.find(kField);
  const std::string_view value = at == head.npos ? "" : head.substr(at + kField.size());
  if (value.size() > 4 && value[0] == '\xC2') return static_cast<double>(LittleEndian(value, 1, 4));
  if (value.size() > 10 && value[0] == 10) return ParseExact<std::uint64_t>(value.substr(1, 10));
  return std::nullopt;
}

// Whether the end of the file follows its auxiliary fields, each of which is a mark, a name and a value.
bool HasNoKeys(std::string_view head) {
  constexpr unsigned char kShortTexts = 0x40, kInt8 = 0xC0, kInt32 = 0xC2;
  std::size_t at = kRdbHeaderBytes;
  while (at < head.size() && head[at] == '\xFA') {
    ++at;
    for (int part = 0; part < 2 && at < head.size(); ++part) {
      const auto first = static_cast<unsigned char>(head[at]);
      if (first >= kShortTexts && (first < kInt8 || first > kInt32)) return false;
      at += 1 + (first < kShortTexts ? first : 1U << (first - kInt8));
    }
  }
  return at < head.size() && head[at] == '\xFF';
}

}  // namespace

void RdbCheck::Add(std::string_view piece) {
  bytes_ += static_cast<std::int64_t>(piece.size());
  head_ += piece.substr(0, kRdbHeadBytes - head_.size());
  tail_ += piece;
  const std::size_t done = tail_.size() - std::min(tail_.size(), kRdbTailBytes);
  crc_ = Crc64(crc_, std::string_view(tail_).substr(0, done));
  tail_.erase(0, done);
}

Finding RdbCheck::Finish() const {
  std::string_view tail = tail_;
  const bool has_delimiter =
      tail.size() == kRdbTailBytes && tail.find_first_not_of("0123456789abcdef", 1 + kCrcBytes) == tail.npos;
  if (has_delimiter) tail.remove_suffix(kDelimiterBytes);
  const Finding valid{.state = FileState::kValid,
                      .contents_bytes = bytes_,
                      .data_time = SnapshotTime(head_),
                      .has_no_data = HasNoKeys(head_)};
  Finding no_checksum = valid;
  no_checksum.state = FileState::kNotCheckable;
  no_checksum.note = "an RDB file without a checksum";
  // The checksum was introduced with version 5.
  if (head_.size() >= kRdbHeaderBytes && head_ < "REDIS0005" && tail.ends_with('\xFF')) return no_checksum;
  const bool has_end = tail.size() > kCrcBytes && tail[tail.size() - kCrcBytes - 1] == '\xFF';
  if (has_end) {
    const std::uint64_t stored = LittleEndian(tail, tail.size() - kCrcBytes, kCrcBytes);
    if (stored == 0) return no_checksum;  // rdbchecksum no
    if (stored == Crc64(crc_, tail.substr(0, tail.size() - kCrcBytes))) return valid;
  }
  // An append-only file may begin as an RDB file, and continues with commands.
  if (tail.ends_with("\r\n")) return {FileState::kNotCheckable, bytes_, {}, "a Redis append-only file"};
  if (has_end) return {FileState::kCorrupt, bytes_, {}, "the checksum of the RDB file is wrong"};
  return {FileState::kTruncated, bytes_, {}, "the RDB file has no end"};
}
