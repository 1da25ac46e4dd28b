#pragma once
// The WAL of a recovery: how the server receives it, and which timeline it has followed.
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"
#include "common/dumps/wal_names.h"
#include "exporters/sentinelctl/restore/physical_backup.h"

namespace sentinelctl::restore {

struct Segment {
  std::uint32_t timeline = 0;  // 0 stands for no segment
  std::uint64_t number = 0;    // since the start of the WAL
  bool operator==(const Segment&) const = default;
};

// What is needed to read the WAL of a cluster.
struct WalFormat {
  std::string programs;
  std::uint64_t segment_bytes = 0;

  // `name` is that of a segment.
  Segment Parse(std::string_view name) const;
  std::string Name(const Segment& segment) const;
};

struct WalRecords {
  std::string text;       // the last megabyte, with times in UTC
  bool is_whole = false;  // valid WAL reaches to the end of the last segment
};

// Lists the records of one resource manager in segments of the input folder.
absl::StatusOr<WalRecords> DumpWal(const Workspace& workspace, const WalFormat& format, const std::string& manager,
                                   const std::string& first, const std::string& last);

// A line of a history file: where a timeline was left for the next one.
struct Fork {
  std::uint32_t from = 0;
  std::uint32_t to = 0;
  std::uint64_t lsn = 0;
};

// Returns the forks that lead to `timeline`, oldest first, or none if the archive lacks its history file.
absl::StatusOr<std::vector<Fork>> FetchForks(const Workspace& workspace, const WalArchive& archive,
                                             std::uint32_t timeline);

// The way that a recovery has taken.
struct RecoveredPath {
  std::uint32_t first_timeline = 0;
  std::uint32_t last_timeline = 0;  // that of the last segment
  std::uint64_t last_lsn = 0;
  double until = 0;  // the time of the restored data
};

// Recovery follows the highest timeline, even if that is a dead end from a test restore. This fails if a timeline that
// recovery has left or passed by has a commit that is newer than the restored data. The commits that a real failover
// has lost are older than those of the new primary.
absl::Status CheckOtherTimelines(const Workspace& workspace, const WalArchive& archive, const WalFormat& format,
                                 const RecoveredPath& path);

// Serves the scratch server's requests for WAL files: from the archive, or else from those that came with the backup.
//
// Replaying CREATE TABLESPACE writes to the location that the record names, which is the real server's. Bubblewrap can
// mount a scratch folder there. Without it, the feed inspects each segment and refuses one that has such a record.
class WalFeed {
 public:
  WalFeed(const Workspace& workspace, WalArchive archive, WalFormat format)
      : workspace_(workspace), archive_(std::move(archive)), format_(std::move(format)) {}

  // Takes the segments that came with an online backup, so that the server reads no WAL by itself.
  absl::Status TakeBundledSegments() const;
  // A ScratchServer::WalSource.
  absl::StatusOr<bool> Fetch(const std::string& name);

  // Call it after recovery has run out of WAL. It fails if the archive continues beyond that point, or had nothing for
  // this backup, and prints what it cannot rule out. From then on, the feed serves no later segment, so that another
  // recovery ends at the same point. `ended_at_unwritten` says that recovery met empty space, and not a wrong record.
  absl::Status ConfirmEnd(bool ended_at_unwritten);
  // The first segment that recovery needed and did not get.
  std::optional<std::string> MissingSegment() const;

  // The timeline of the furthest segment, if recovery has taken the newest one and not one that the user has chosen.
  std::optional<std::uint32_t> DefaultTimeline() const;

 private:
  absl::StatusOr<bool> FetchHistory(std::uint32_t timeline);
  absl::Status Inspect(const Segment& segment);
  bool LiesAhead(const Segment& segment) const;
  absl::StatusOr<std::vector<std::string>> LikelyLaterSegments() const;
  absl::StatusOr<std::optional<Segment>> FindLaterSegment() const;
  absl::Status ExplainGap(const Segment& later) const;
  absl::Status CheckLastSegment(bool ended_at_unwritten) const;

  const Workspace& workspace_;
  WalArchive archive_;
  WalFormat format_;
  Segment previous_;                   // is kept, because a record may begin in it
  Segment last_requested_;             // the furthest one, on the newest timeline
  Segment last_served_;                // the furthest one
  Segment first_bypassed_;             // it was absent, and the server took that of an older timeline
  std::uint32_t target_timeline_ = 0;  // the highest whose history the server has read
  bool seeks_newest_timeline_ = false;
  bool archive_has_served_ = false;
  bool last_is_archived_ = false;
  bool has_ended_ = false;
};

}  // namespace sentinelctl::restore
