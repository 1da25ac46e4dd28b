#include "exporters/backup-status/eyes/last_commits.h"

#include <algorithm>
#include <utility>

#include "exporters/backup-status/eyes/wal_segment.h"

namespace {

constexpr std::size_t kMaxDatedEnds = 16;
// A quiet server also fills segments that have only checkpoints, or the marks of a base backup.
constexpr std::uint64_t kSegmentsSearched = 64, kSegmentsDownloaded = 4;

// Returns the segments without a successor on their timeline, the latest first.
std::vector<SegmentId> LatestEndsOf(const WalArchive& archive) {
  std::vector<SegmentId> ends;
  for (auto timeline = archive.segments.rbegin(); timeline != archive.segments.rend(); ++timeline) {
    std::optional<std::uint64_t> later;
    for (auto segment = timeline->second.rbegin(); segment != timeline->second.rend(); ++segment)
      if (std::exchange(later, segment->first) != segment->first + 1 && ends.size() < kMaxDatedEnds)
        ends.emplace_back(timeline->first, segment->first);
  }
  return ends;
}

}  // namespace

std::map<SegmentId, double> LastCommits::Of(const WalArchive& archive, const std::vector<const ArchivedFile*>& whole,
                                            const Deadline& deadline) {
  std::vector<SegmentId> ends = LatestEndsOf(archive);
  // The end of the archive is new at each poll, and must not use up the time of the others.
  if (!ends.empty()) std::rotate(ends.begin(), ends.begin() + 1, ends.end());
  if (spares_downloads_)
    std::erase_if(ends, [&](const SegmentId& end) {
      const auto& [number, archived] = *archive.segments.at(end.first).rbegin();
      return end.second == number && (end.first == archive.segments.rbegin()->first || archived >= archive.newest);
    });
  const std::uint64_t searched = spares_downloads_ ? kSegmentsDownloaded : kSegmentsSearched;
  std::map<SegmentId, const ArchivedFile*> files;
  for (const auto& [timeline, last] : ends)
    for (std::uint64_t back = 0; back < searched; ++back) files[{timeline, last - back}] = nullptr;
  for (const ArchivedFile* file : whole)
    if (const auto wanted = files.find({file->wal.timeline, file->wal.Number(archive.segment_bytes)});
        wanted != files.end())
      wanted->second = file;

  const Deadline last_start = deadline.AtMost(std::chrono::seconds(1));
  const auto earlier = std::exchange(known_, {});
  // Returns null if the file could not be read.
  const auto commit_in = [&](const ArchivedFile* file) -> const std::optional<double>* {
    if (file == nullptr) return nullptr;
    if (const auto known = earlier.find(file->fingerprint); known != earlier.end())
      return &known_.insert(*known).first->second;
    if (last_start.Over()) return nullptr;
    const auto commit = ReadLastCommit(source_, file->Listed(), deadline);
    return commit.ok() ? &known_.emplace(file->fingerprint, *commit).first->second : nullptr;
  };
  std::map<SegmentId, double> commits;
  for (const SegmentId& end : ends)
    for (std::uint64_t back = 0; back < searched && !commits.contains(end); ++back) {
      const std::optional<double>* commit = commit_in(files.at({end.first, end.second - back}));
      if (commit == nullptr) break;
      if (*commit) commits.emplace(end, **commit);
    }
  return commits;
}
