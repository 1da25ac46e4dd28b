#include "exporters/backup-status/eyes/commit_scanner.h"

#include <algorithm>
#include <bit>

#include "exporters/backup-status/eyes/little_endian.h"

// The layout is that of PostgreSQL's access/xlog_internal.h, access/xlogrecord.h and access/xact.h.
namespace {

constexpr std::uint64_t kFirstPageHeaderBytes = 40, kPageHeaderBytes = 24, kRecordHeaderBytes = 24;
constexpr std::uint64_t kRecordAlignment = 8;
constexpr std::uint64_t kRecordStartBytes = 48;  // This includes the time of any commit.

std::uint64_t AlignedRecordBytes(std::uint64_t bytes) {
  return (bytes + kRecordAlignment - 1) / kRecordAlignment * kRecordAlignment;
}

// Moves bytes to `to` until it has that size, and returns whether it does.
bool FillFrom(std::string_view& bytes, std::string& to, std::size_t size) {
  const std::size_t taken = std::min(bytes.size(), size - std::min(size, to.size()));
  to += bytes.substr(0, taken);
  bytes.remove_prefix(taken);
  return to.size() >= size;
}

// The data of such a record follows some small headers, and begins with the time.
std::optional<double> TransactionTimeIn(std::string_view record) {
  constexpr std::uint64_t kTopTransaction = 252, kOrigin = 253, kLongData = 254, kShortData = 255;
  constexpr double kYear2000 = 946'684'800;
  const auto has_header = [&](std::size_t at, std::uint64_t id) {
    return at < record.size() && LittleEndian(record, at, 1) == id;
  };
  std::size_t at = kRecordHeaderBytes;
  if (has_header(at, kOrigin)) at += 3;
  if (has_header(at, kTopTransaction)) at += 5;
  if (!has_header(at, kShortData) && !has_header(at, kLongData)) return std::nullopt;
  at += has_header(at, kShortData) ? 2 : 5;
  if (at + 8 > record.size()) return std::nullopt;
  return kYear2000 + static_cast<double>(LittleEndian(record, at, 8)) / 1e6;
}

}  // namespace

void CommitScanner::Add(std::string_view bytes) {
  if (page_bytes_ == 0 && !has_ended_ && FillFrom(bytes, start_, kFirstPageHeaderBytes)) ReadFirstHeader();
  while (!bytes.empty() && !has_ended_) {
    const std::uint64_t offset = position_ % page_bytes_;
    const bool is_header = offset < kPageHeaderBytes;
    const std::string_view piece = bytes.substr(0, (is_header ? kPageHeaderBytes : page_bytes_) - offset);
    if (!is_header) AddRecords(piece);
    position_ += piece.size();
    bytes.remove_prefix(piece.size());
  }
}

void CommitScanner::ReadFirstHeader() {
  constexpr std::uint64_t kSmallestPageBytes = 1024;
  page_bytes_ = LittleEndian(start_, 36, 4);
  has_ended_ = (LittleEndian(start_, 0, 2) & 0xFE00) != 0xD000 || page_bytes_ < kSmallestPageBytes ||
               !std::has_single_bit(page_bytes_);
  bytes_to_skip_ = AlignedRecordBytes(LittleEndian(start_, 16, 4));  // A record may continue from the last segment.
  position_ = kFirstPageHeaderBytes;
  start_.clear();
}

void CommitScanner::AddRecords(std::string_view bytes) {
  while (!bytes.empty() && !has_ended_) {
    if (bytes_to_skip_ > 0) {
      const std::uint64_t skipped = std::min<std::uint64_t>(bytes_to_skip_, bytes.size());
      bytes.remove_prefix(skipped);
      bytes_to_skip_ -= skipped;
    } else {
      if (!FillFrom(bytes, start_, kRecordHeaderBytes)) return;
      if (!FillFrom(bytes, start_, std::min(AlignedRecordBytes(LittleEndian(start_, 0, 4)), kRecordStartBytes))) return;
      ReadRecordStart();
    }
    if (bytes_to_skip_ == 0) last_commit_ = std::max(last_commit_, record_time_);
  }
}

void CommitScanner::ReadRecordStart() {
  constexpr std::uint64_t kXlogManager = 0, kSwitch = 0x40;
  constexpr std::uint64_t kTransactionManager = 1, kOperationMask = 0x70, kPrepare = 0x10, kAbortPrepared = 0x40;
  const std::uint64_t bytes = LittleEndian(start_, 0, 4);
  const std::uint64_t info = LittleEndian(start_, 16, 1) & 0xF0;
  const std::uint64_t manager = LittleEndian(start_, 17, 1);
  has_ended_ = bytes < kRecordHeaderBytes || (manager == kXlogManager && info == kSwitch);
  if (has_ended_) return;
  const std::uint64_t operation = info & kOperationMask;
  const bool ends_transaction = manager == kTransactionManager && operation != kPrepare && operation <= kAbortPrepared;
  record_time_ = ends_transaction ? TransactionTimeIn(start_) : std::nullopt;
  bytes_to_skip_ = AlignedRecordBytes(bytes) - start_.size();
  start_.clear();
}
