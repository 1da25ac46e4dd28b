#pragma once
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "common/dumps/wal_names.h"

// Finds gaps in the WAL archive. One missing segment ends every recovery there, and PostgreSQL then reports success.
// Times are Unix seconds.

struct BaseBackup {
  std::uint32_t timeline = 0;
  std::uint64_t number = 0;  // Of the segment in which it begins.
  double complete = 0;
  bool restorable = true;   // False if it lacks the WAL that it needs to become consistent.
  bool is_foreign = false;  // It is of another cluster than the WAL, so equal segment numbers mean nothing.
  std::uint64_t last = 0;   // The number of the segment in which it ends, or 0 if that is unknown.
};

using SegmentId = std::pair<std::uint32_t, std::uint64_t>;  // The timeline and the number.

// From worst to best.
enum class SegmentState {
  kBroken,   // It is empty, cut off or corrupt.
  kPending,  // It has yet to be checked.
  kOpaque,   // It cannot be checked: it is private, encrypted, or in an unknown format.
  kWhole,
};

struct SegmentFile {
  SegmentState state = SegmentState::kPending;
  double archived = 0;
};

struct WalArchive {
  std::uint64_t segment_bytes = 16 << 20;
  // For each timeline, the numbers of its segments and the times at which they were archived.
  std::map<std::uint32_t, std::map<std::uint64_t, double>> segments;
  std::map<std::uint32_t, WalBranch> branches;  // By timeline, for the history files that could be read.
  std::set<std::uint32_t> opaque_histories;     // The timelines of the others, which may be compressed or encrypted.
  std::vector<BaseBackup> backups;              // From the backup history files.
  std::optional<std::uint64_t> written;         // The number of the segment that the server is writing.
  std::uint64_t system_id = 0;            // In the header of the segment that was archived last, or 0 if it is unknown.
  double newest = 0;                      // When that was.
  std::uint64_t server_system_id = 0;     // According to the server, or 0.
  bool switches_in_time = false;          // The server is a primary whose archive_timeout is within wal.max_age.
  std::optional<double> archive_timeout;  // In seconds. Unknown unless the server is a primary.
  bool is_only_listed = false;            // The exporter may not read its files.
  bool has_server = false;                // One is configured, even if it does not respond.
  // The segments that are not known to be whole. The broken ones are not in `segments`.
  std::map<SegmentId, SegmentFile> doubts;
  // For some segments that have no successor: when the last transaction up to their end was committed.
  std::map<SegmentId, double> last_commits;
  std::set<std::uint64_t> checked_groups;  // What a restart need not check again. See eyes/wal_eye.h.

  // Of several files with the same segment, the best one counts.
  void Add(const SegmentId& id, const SegmentFile& file);
  bool Has(const SegmentId& id) const {
    return segments.contains(id.first) && segments.at(id.first).contains(id.second);
  }
  bool IsBroken(const SegmentId& id) const {
    return doubts.contains(id) && doubts.at(id).state == SegmentState::kBroken;
  }
};

// The segments of one timeline on the path to the newest segment. Numbers only grow along that path.
struct WalSpan {
  std::uint32_t timeline;
  std::uint64_t first;
  std::uint64_t last;
};
using WalPath = std::vector<WalSpan>;  // Oldest first.
// Returns 0 for a number beyond the path.
std::uint32_t TimelineAt(const WalPath& path, std::uint64_t number);

struct WalChain {
  WalPath path;
  std::uint32_t timeline = 0;               // Of the newest segment.
  double newest = 0;                        // When the newest segment was archived.
  std::optional<std::uint64_t> unarchived;  // Segments that the server has filled since.
  // No segment waits, and a write would soon complete one. An old archive then only shows that the server is idle.
  std::optional<bool> caught_up;
  // The segments that are missing after the start of the newest base backup or, without one, of the archive.
  std::uint64_t missing = 0;
  std::string first_missing;
  bool has_base = false;  // A restorable base backup leads to the newest segment's timeline.
  // When the oldest base backup was complete from which a recovery reaches the newest segment.
  std::optional<double> window_start;
  // Set if segments count as missing only because this base backup, the newest, does not lead to the newest segment.
  std::optional<BaseBackup> stranded;
  // Set if a recovery would follow this timeline, although later segments or backups are on an earlier one.
  std::optional<std::uint32_t> dead_end;
  std::optional<std::uint32_t> overtaking;  // That earlier timeline, if the path leaves it.
  // `first_missing` is a history file, without which a recovery stays on an earlier timeline.
  bool lacks_history = false;
  bool is_first_missing_broken = false;  // Its file exists.
  // The segments that a recovery needs, and that have not been checked.
  std::uint64_t pending = 0;
  std::uint64_t opaque = 0;
};

// Which segments have disappeared between two listings.
enum class WalLoss { kNone, kOldest, kOnlyLater };
WalLoss LossBetween(const WalArchive& before, const WalArchive& after);

// Follows the timelines back from the newest segment. Archivers work in parallel, so a gap does not count until the
// segment after it is `grace` seconds old. Returns nothing for an empty archive.
std::optional<WalChain> FollowWal(const WalArchive& archive, const std::vector<BaseBackup>& backups, double grace,
                                  double now);

// PostgreSQL requests the history files after the backup's timeline in turn, and stops at the first that is absent.
// Returns the timeline that it then follows, which is at most `newest`.
std::uint32_t LastTimelineWithHistory(const BaseBackup& base, const WalArchive& archive, std::uint32_t newest);

// A history file alone is enough to fail the recovery of a backup that was made after the branch.
bool IsAfterStrayBranch(const BaseBackup& base, const WalArchive& archive, std::uint32_t newest);

// Whether a segment from `first` to `last` is missing, although the backup was `complete`, or the archive had moved
// past them, before `settled`.
bool LacksSegments(const WalArchive& archive, const std::string& first, const std::string& last, double complete,
                   double settled);

// For a backup whose last segment is unknown: whether the archive has a gap after `first` that may lie within the WAL
// of the backup. All of that was archived by the time `complete`.
bool MayLackSegments(const WalArchive& archive, const std::string& first, double complete, double settled);

// Returns when the archive had clearly moved past the segment `last`, infinity if it has not yet, or nothing if the
// archive does not reach that far.
std::optional<double> TimeOfPassing(const WalArchive& archive, const std::string& last);
