#pragma once
#include <deque>
#include <memory>
#include <optional>
#include <unordered_map>

#include "common/scrape/scrape.h"
#include "exporters/backup-status/evidence.h"
#include "exporters/backup-status/eyes/source.h"
#include "exporters/backup-status/eyes/wal_segment.h"

// Lists the WAL archive of one backup, including all its subfolders.
class WalEye : public Collector {
 public:
  WalEye(std::shared_ptr<EyeBoard<BackupEvidence>> board, const WalOptions& options);
  Next Look(const Deadline& deadline) override;

 private:
  absl::StatusOr<WalArchive> Read(const Deadline& deadline);
  // Returns the server's WAL position in bytes, and records its settings and system identifier.
  absl::StatusOr<std::uint64_t> QueryServer(const Deadline& deadline);

  SegmentHeader HeaderOf(const BackupFile& segment, const Deadline& deadline);
  // Adds to `checks_` for a part of the interval, beginning with the newest of `segments`.
  void CheckSegments(std::vector<BackupFile> segments, std::uint64_t segment_bytes, const Deadline& deadline);

  struct SegmentCheck {
    SegmentState state = SegmentState::kPending;
    int failures = 0;  // Of the attempts to read it, unless one has succeeded since.

    bool is_due() const { return state == SegmentState::kPending || failures > 0; }
  };

  const std::shared_ptr<EyeBoard<BackupEvidence>> board_;
  const WalOptions options_;
  const std::unique_ptr<Source> source_;
  std::optional<std::uint64_t> server_bytes_;  // The segment size according to the server.
  std::uint64_t server_system_id_ = 0;
  // The errors of this poll that leave the listing and the server's position usable.
  absl::Status read_status_, check_status_, system_id_status_;
  bool switches_in_time_ = false;                             // As in WalArchive.
  std::optional<double> archive_timeout_;                     // Likewise.
  std::optional<std::uint64_t> written_;                      // Likewise, as of the previous poll.
  std::deque<std::pair<BackupFile, SegmentHeader>> headers_;  // Of the last few segments that were read.
  int cluster_ = 0;                                           // The current cluster, if the archive holds several.
  std::map<std::uint32_t, WalBranch> branches_;               // A cache, because history files never change.
  std::unordered_map<std::size_t, SegmentCheck> checks_;      // Of the listed segments, by FingerprintOf().
  bool has_checked_ = false;
};
