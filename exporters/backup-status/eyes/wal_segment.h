#pragma once
#include <cstdint>
#include <optional>

#include "exporters/backup-status/eyes/source.h"
#include "exporters/backup-status/wal_chain.h"

// Reads single segments of a WAL archive, which may be plain, compressed or encrypted.

// What the first page of a segment says. Both are 0 if it is not WAL, or is encrypted.
struct SegmentHeader {
  std::uint64_t system_id = 0;
  std::uint64_t segment_bytes = 0;
};
absl::StatusOr<SegmentHeader> ReadSegmentHeader(Source& source, const BackupFile& segment, const Deadline& deadline);

// Returns when the last transaction in a whole segment ended, or nothing if there is none.
absl::StatusOr<std::optional<double>> ReadLastCommit(Source& source, const BackupFile& segment,
                                                     const Deadline& deadline);

// Decides whether a segment is cut off or corrupt. A gzip file that ends with the right size is whole. With
// `spares_downloads`, so is another compressed file with the proper end of its format. All others are decompressed.
absl::StatusOr<SegmentState> CheckSegment(Source& source, const BackupFile& segment, std::uint64_t segment_bytes,
                                          bool spares_downloads, const Deadline& deadline);
