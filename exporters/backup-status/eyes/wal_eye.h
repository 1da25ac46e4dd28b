#pragma once
#include <deque>
#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <unordered_map>

#include "common/scrape/scrape.h"
#include "exporters/backup-status/evidence.h"
#include "exporters/backup-status/eyes/last_commits.h"
#include "exporters/backup-status/eyes/source.h"
#include "exporters/backup-status/eyes/wal_segment.h"

// Lists the WAL archive of one backup, including all its subfolders.
//
// Checking a large archive in S3 takes hours, so the results outlast a restart. A group of up to 256 consecutive
// segments with the same result is saved as one digest of that result and of their names, sizes and ETags.
class WalEye : public Collector {
 public:
  using SavedGroups = std::function<std::set<std::uint64_t>()>;  // Returns an earlier WalArchive::checked_groups.
  WalEye(std::shared_ptr<EyeBoard<BackupEvidence>> board, const WalOptions& options, SavedGroups saved = nullptr);
  Next Look(const Deadline& deadline) override;

 private:
  absl::StatusOr<WalArchive> Read(const Deadline& deadline);
  // Returns the server's WAL position in bytes, and records its settings and system identifier.
  absl::StatusOr<std::uint64_t> QueryServer(const Deadline& deadline);

  SegmentHeader HeaderOf(const BackupFile& segment, const Deadline& deadline);
  // Adds to `checks_` for a part of the interval, beginning with the newest of `segments`.
  void CheckSegments(std::vector<BackupFile> segments, std::uint64_t segment_bytes, const Deadline& deadline);

  void AdoptCheckedGroups(const std::vector<ArchivedFile>& files, const std::set<std::uint64_t>& saved);
  std::set<std::uint64_t> CheckedGroups(const std::vector<ArchivedFile>& files) const;

  struct SegmentCheck {
    SegmentState state = SegmentState::kPending;
    int failures = 0;  // Of the attempts to read it, unless one has succeeded since.

    bool is_due() const { return state == SegmentState::kPending || failures > 0; }
  };

  const std::shared_ptr<EyeBoard<BackupEvidence>> board_;
  const WalOptions options_;
  const std::unique_ptr<Source> source_;
  SavedGroups saved_groups_;  // Null after the first listing.
  LastCommits last_commits_;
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
