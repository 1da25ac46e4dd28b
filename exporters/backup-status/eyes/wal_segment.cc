#include "exporters/backup-status/eyes/wal_segment.h"

#include <algorithm>
#include <utility>

#include "exporters/backup-status/eyes/commit_scanner.h"
#include "exporters/backup-status/eyes/decoder.h"
#include "exporters/backup-status/eyes/little_endian.h"

namespace {

constexpr std::size_t kWalHeaderBytes = 40;
constexpr std::int64_t kSegmentEndBytes = 256;
constexpr std::size_t kZstdHeaderBytes = 3, kZstdChecksumBytes = 4, kZstdMaxBlockBytes = 128 << 10;
constexpr std::int64_t kTwoZstdBlocksBytes = 2 * (kZstdHeaderBytes + kZstdMaxBlockBytes) + kZstdChecksumBytes;

// The first page of a segment has a long header. An encrypted segment fails the checks of its constant fields.
SegmentHeader ParseSegmentHeader(std::string_view page) {
  constexpr std::uint64_t kLongHeaderFlag = 2;
  if (page.size() < kWalHeaderBytes) return {};
  const bool is_long =
      (LittleEndian(page, 0, 2) & 0xFE00) == 0xD000 && (LittleEndian(page, 2, 2) & kLongHeaderFlag) != 0;
  const std::uint64_t bytes = LittleEndian(page, 32, 4);
  return is_long && IsSegmentSize(bytes) ? SegmentHeader{LittleEndian(page, 24, 8), bytes} : SegmentHeader();
}

bool HasOnlyZeros(std::string_view bytes) { return bytes.find_first_not_of('\0') == bytes.npos; }

// Calls take(piece) for the bytes from `offset` on, until that returns false.
template <class Take>
absl::Status ReadSegmentFrom(Source& source, const BackupFile& segment, std::int64_t offset, const Deadline& deadline,
                             Take take) {
  std::string buffer(static_cast<std::size_t>(std::min<std::int64_t>(segment.bytes - offset, 256 << 10)), '\0');
  while (offset < segment.bytes) {
    if (deadline.Over()) return absl::DeadlineExceededError(segment.name + ": could not be read in time");
    const auto got = source.Read(segment, offset, buffer.data(), buffer.size(), deadline);
    if (!got.ok()) return got.status();
    if (*got == 0) return absl::AbortedError(segment.name + ": was changed while it was read");
    if (!take(std::string_view(buffer.data(), *got))) break;
    offset += static_cast<std::int64_t>(*got);
  }
  return absl::OkStatus();
}

absl::StatusOr<std::string> ReadSegmentEnd(Source& source, const BackupFile& segment, std::int64_t bytes,
                                           const Deadline& deadline) {
  std::string end;
  const auto append = [&](std::string_view piece) {
    end += piece;
    return true;
  };
  const std::int64_t offset = std::max<std::int64_t>(segment.bytes - bytes, 0);
  if (auto status = ReadSegmentFrom(source, segment, offset, deadline, append); !status.ok()) return status;
  return end;
}

// Returns where a block of zstd ends, if the bytes at `at` could be its header (RFC 8878, 3.1.1.2).
std::optional<std::size_t> EndOfZstdBlock(std::string_view bytes, std::size_t at, bool is_last) {
  constexpr std::uint64_t kRepeatsOneByte = 1, kReserved = 3;
  if (at + kZstdHeaderBytes > bytes.size()) return std::nullopt;
  const std::uint64_t header = LittleEndian(bytes, at, kZstdHeaderBytes);
  const std::uint64_t type = (header >> 1) & 3, size = header >> 3;
  if (((header & 1) != 0) != is_last || type == kReserved || size > kZstdMaxBlockBytes) return std::nullopt;
  return at + kZstdHeaderBytes + (type == kRepeatsOneByte ? 1 : size);
}

// zstd has no end mark. One header could fit by chance, so the last block must follow another.
bool HasZstdEnd(std::string_view end) {
  for (std::size_t at = 0; at < end.size(); ++at) {
    const auto last = EndOfZstdBlock(end, at, /*is_last=*/false);
    const auto after = last ? EndOfZstdBlock(end, *last, /*is_last=*/true) : std::nullopt;
    if (after == end.size() || after == end.size() - kZstdChecksumBytes) return true;
  }
  return false;
}

// The mark is followed by a checksum of 32 bits, and by the bits that fill the last byte.
bool HasBzip2End(std::string_view end) {
  constexpr std::uint64_t kMark = 0x1772'4538'5090, kMask = 0xFFFF'FFFF'FFFF;
  std::uint64_t bits = 0;
  for (const char byte : end.substr(end.size() - 11, 7)) bits = bits << 8 | static_cast<unsigned char>(byte);
  for (int padding = 0; padding < 8; ++padding)
    if (((bits >> padding) & kMask) == kMark) return true;
  return false;
}

// The mark is a block size of zero, which a checksum may follow. A crash can fill the rest of a file with zeros, and a
// block of zeros ends with five literal ones.
bool HasLz4End(std::string_view end) {
  if (HasOnlyZeros(end) || end.ends_with(std::string_view("\x50\0\0\0\0\0", 6))) return false;
  return LittleEndian(end, end.size() - 4, 4) == 0 || LittleEndian(end, end.size() - 8, 4) == 0;
}

// `end` has at least kSegmentEndBytes.
bool HasEndOf(Compression compression, std::string_view end) {
  switch (compression) {
    case Compression::kZstd:
      return HasZstdEnd(end);
    case Compression::kBzip2:
      return HasBzip2End(end);
    case Compression::kLz4:
      return HasLz4End(end);
    case Compression::kXz:
      return end.ends_with("YZ") && end[end.size() - 4] == '\0';
    default:
      return false;
  }
}

bool HasOpaqueEnding(std::string_view name) {
  constexpr std::string_view kEndings[] = {".br", ".lzma", ".lzo", ".snappy", ".gpg", ".pgp", ".age", ".enc"};
  return std::ranges::any_of(kEndings, [&](std::string_view ending) { return name.ends_with(ending); });
}

SegmentState StateOfUncompressed(const BackupFile& segment, std::string_view head) {
  if (HasOnlyZeros(head)) return SegmentState::kBroken;
  const std::uint64_t expected_bytes = ParseSegmentHeader(head).segment_bytes;
  if (expected_bytes == 0) return SegmentState::kOpaque;
  return static_cast<std::uint64_t>(segment.bytes) < expected_bytes ? SegmentState::kBroken : SegmentState::kWhole;
}

absl::StatusOr<SegmentState> DecompressSegment(Source& source, const BackupFile& segment, Decoder& decoder,
                                               const Deadline& deadline) {
  std::string header;
  std::uint64_t decoded_bytes = 0;
  const auto count = [&](std::string_view piece) {
    header += piece.substr(0, kWalHeaderBytes - header.size());
    decoded_bytes += piece.size();
  };
  FileState state = FileState::kValid;
  const auto decode = [&](std::string_view piece) {
    state = decoder.Add(piece, count);
    return state == FileState::kValid;
  };
  if (auto status = ReadSegmentFrom(source, segment, 0, deadline, decode); !status.ok()) return status;
  if (state == FileState::kUnreadable)
    return absl::ResourceExhaustedError(segment.name + ": could not be decompressed");
  if (state == FileState::kValid && (!decoder.complete() || HasOnlyZeros(header))) return SegmentState::kBroken;
  // An encrypted file may begin like a compressed one by chance, so an error counts only behind the header of WAL.
  const std::uint64_t expected_bytes = ParseSegmentHeader(header).segment_bytes;
  if (expected_bytes == 0) return SegmentState::kOpaque;
  return state == FileState::kCorrupt || decoded_bytes < expected_bytes ? SegmentState::kBroken : SegmentState::kWhole;
}

}  // namespace

absl::StatusOr<SegmentHeader> ReadSegmentHeader(Source& source, const BackupFile& segment, const Deadline& deadline) {
  std::string header;
  // Some compressions yield nothing before the end of a large block.
  for (const std::size_t bytes : {128 << 10, 4 << 20}) {
    const auto start = source.ReadStart(segment.name, bytes, deadline);
    if (!start.ok()) return start.status();
    auto keep = [&](std::string_view piece) { header += piece.substr(0, kWalHeaderBytes - header.size()); };
    if (const auto decoder = DecoderFor(segment.name, *start))
      decoder->Add(*start, keep);
    else
      keep(*start);
    if (!header.empty() || start->size() < bytes) break;
  }
  return ParseSegmentHeader(header);
}

absl::StatusOr<std::optional<double>> ReadLastCommit(Source& source, const BackupFile& segment,
                                                     const Deadline& deadline) {
  // Small pieces spare decompressing the zeros behind the last record.
  constexpr std::size_t kPieceBytes = 2048;
  CommitScanner scanner;
  const Decoder::Out scan = [&](std::string_view bytes) { scanner.Add(bytes); };
  std::unique_ptr<Decoder> decoder;
  bool is_first = true;
  const auto take = [&](std::string_view bytes) {
    if (std::exchange(is_first, false)) decoder = DecoderFor(segment.name, bytes);
    if (!decoder) scan(bytes);
    for (std::size_t at = 0; decoder && at < bytes.size() && !scanner.has_ended(); at += kPieceBytes)
      if (decoder->Add(bytes.substr(at, kPieceBytes), scan) != FileState::kValid) return false;
    return !scanner.has_ended();
  };
  if (auto status = ReadSegmentFrom(source, segment, 0, deadline, take); !status.ok()) return status;
  return scanner.last_commit();
}

absl::StatusOr<SegmentState> CheckSegment(Source& source, const BackupFile& segment, std::uint64_t segment_bytes,
                                          bool spares_downloads, const Deadline& deadline) {
  if (spares_downloads && HasOpaqueEnding(segment.name)) return SegmentState::kOpaque;
  auto end = ReadSegmentEnd(source, segment, kSegmentEndBytes, deadline);
  if (!end.ok()) return end.status();
  const bool has_read_all = segment.bytes <= kSegmentEndBytes;
  // Only gzip ends with the size of its contents, so the commonest format needs no second request.
  if (!has_read_all && LittleEndian(*end, end->size() - 4, 4) == segment_bytes) return SegmentState::kWhole;
  const auto head = has_read_all ? end : source.ReadStart(segment.name, kWalHeaderBytes, deadline);
  if (!head.ok()) return head.status();
  const std::optional<Compression> compression = CompressionOf(segment.name, *head);
  if (!compression) return StateOfUncompressed(segment, *head);
  if (spares_downloads && !has_read_all) {
    if (HasEndOf(*compression, *end)) return SegmentState::kWhole;
    if (compression == Compression::kZstd && segment.bytes > kTwoZstdBlocksBytes) {
      end = ReadSegmentEnd(source, segment, kTwoZstdBlocksBytes, deadline);
      if (!end.ok()) return end.status();
      if (HasZstdEnd(*end)) return SegmentState::kWhole;
    }
  }
  return DecompressSegment(source, segment, *DecoderFor(segment.name, *head), deadline);
}
