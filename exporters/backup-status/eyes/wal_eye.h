#pragma once
#include <deque>
#include <memory>
#include <optional>
#include <unordered_map>

#include "common/scrape/scrape.h"
#include "exporters/backup-status/evidence.h"
#include "exporters/backup-status/eyes/source.h"

// Lists the WAL archive of one backup, including all its subfolders.
class WalEye : public Collector {
 public:
  WalEye(std::shared_ptr<EyeBoard<BackupEvidence>> board, const WalOptions& options);
  Next Look(const Deadline& deadline) override;

 private:
  absl::StatusOr<WalArchive> Read(const Deadline& deadline);
  // Returns the server's WAL position in bytes, and records its settings and system identifier.
  absl::StatusOr<std::uint64_t> QueryServer(const Deadline& deadline);

  // What the first page of a segment says. Both are 0 if it cannot be read.
  struct Header {
    std::uint64_t system_id = 0;
    std::uint64_t segment_bytes = 0;
  };
  static Header ParseHeader(std::string_view page);
  Header HeaderOf(const BackupFile& segment, const Deadline& deadline);
  // Whether a compressed segment is cut off or corrupt. False for an encrypted one, or an unknown format.
  absl::StatusOr<bool> IsBrokenSegment(const BackupFile& segment, std::uint64_t segment_bytes,
                                       const Deadline& deadline);
  // Adds to `is_broken_` for a short time, beginning with the newest of `segments`.
  void CheckSegments(std::vector<BackupFile> segments, std::uint64_t segment_bytes, const Deadline& deadline);

  const std::shared_ptr<EyeBoard<BackupEvidence>> board_;
  const WalOptions options_;
  const std::unique_ptr<Source> source_;
  std::optional<std::uint64_t> server_bytes_;  // The segment size according to the server.
  std::uint64_t server_system_id_ = 0;
  // The errors of this poll that leave the listing and the server's position usable.
  absl::Status read_status_, system_id_status_;
  bool switches_in_time_ = false;                      // As in WalArchive.
  std::optional<double> archive_timeout_;              // Likewise.
  std::optional<std::uint64_t> written_;               // Likewise, as of the previous poll.
  std::deque<std::pair<BackupFile, Header>> headers_;  // Of the last few segments that were read.
  int cluster_ = 0;                                    // The current cluster, if the archive holds several.
  std::map<std::uint32_t, WalBranch> branches_;        // A cache, because history files never change.
  std::unordered_map<std::size_t, bool> is_broken_;    // The segments that were checked, by FingerprintOf().
};
