#include "exporters/backup-status/wal_reach.h"

#include <algorithm>
#include <map>
#include <set>

namespace {

// Where a recovery can end on the path to the newest segment. The keys are the numbers of segments.
struct WalObstacles {
  std::map<std::uint64_t, bool> absent;  // The first segment of each gap, and whether it is overdue.
  std::set<std::uint64_t> pending;
  std::set<std::uint64_t> unchecked;
};

WalObstacles ObstaclesOn(const WalPath& path, const WalArchive& archive, double settled) {
  WalObstacles obstacles;
  std::uint64_t next = 0;
  for (const WalSpan& span : path) {
    const auto found = archive.segments.find(span.timeline);
    if (found == archive.segments.end()) continue;
    for (auto s = found->second.lower_bound(span.first); s != found->second.end() && s->first <= span.last; ++s) {
      if (s->first > next) obstacles.absent.emplace(next, s->second < settled);
      next = s->first + 1;
    }
  }
  const SegmentId after_last = {path.back().timeline, next};
  obstacles.absent.emplace(next, archive.IsBroken(after_last) && archive.doubts.at(after_last).archived < settled);
  for (const auto& [id, file] : archive.doubts) {
    if (TimelineAt(path, id.second) != id.first || file.state == SegmentState::kBroken) continue;
    obstacles.unchecked.insert(id.second);
    if (file.state == SegmentState::kPending) obstacles.pending.insert(id.second);
  }
  return obstacles;
}

// The number of the first segment on the path that belongs to a later timeline, if there is one.
std::optional<std::uint64_t> FirstSegmentAfter(std::uint32_t timeline, const WalPath& path) {
  const auto later = std::ranges::find_if(path, [&](const WalSpan& span) { return span.timeline > timeline; });
  return later == path.end() ? std::nullopt : std::optional(later->first);
}

std::optional<WalReach> ReachOf(const BaseBackup& base, const WalObstacles& obstacles, const WalArchive& archive,
                                const WalChain& chain, double settled) {
  const WalPath& path = chain.path;
  // After a recovery to a time at which the backup was running, the path leaves its timeline before its end.
  const bool is_on_path = !base.is_foreign && TimelineAt(path, base.number) == base.timeline &&
                          TimelineAt(path, base.last) <= base.timeline;
  if (!is_on_path || !archive.Has({base.timeline, base.number}) || IsAfterStrayBranch(base, archive, chain.timeline))
    return std::nullopt;

  const auto [absent, is_overdue] = *obstacles.absent.upper_bound(base.number);
  std::uint64_t end = absent;
  WalReach reach{.is_cut = is_overdue, .missing = WalName(TimelineAt(path, end), end, archive.segment_bytes)};
  if (end > path.back().last) reach.missing = WalName(chain.timeline, end, archive.segment_bytes);
  const std::uint32_t reached = LastTimelineWithHistory(base, archive, chain.timeline);
  if (const auto first = FirstSegmentAfter(reached, path); first && *first <= end) {
    end = *first;
    reach = {.is_cut = archive.segments.at(chain.timeline).begin()->second < settled,
             .missing = HistoryName(reached + 1)};
  }
  if (const auto first = FirstSegmentAfter(chain.overtaking.value_or(chain.timeline), path); first && *first <= end) {
    end = *first;
    reach = {.is_cut = true};
  }
  if (end <= base.number) return std::nullopt;

  const SegmentId last = {TimelineAt(path, end - 1), end - 1};
  const auto archived_before = [&](std::uint64_t number) {
    return archive.segments.at(TimelineAt(path, number - 1)).at(number - 1);
  };
  reach.is_exact = archive.last_commits.contains(last);
  reach.until = reach.is_exact ? std::min(archive.last_commits.at(last), archived_before(end)) : archived_before(end);
  // A file that is later than the last commit was archived late or copied, so its time says nothing.
  const auto until_segment = [&](std::uint64_t number) -> std::optional<double> {
    if (number >= end) return reach.until;
    if (number == base.number || archived_before(number) > reach.until) return std::nullopt;
    return archived_before(number);
  };
  const auto first_of = [&](const std::set<std::uint64_t>& numbers) {
    const auto first = numbers.lower_bound(base.number);
    return first == numbers.end() ? end : *first;
  };
  reach.until_pending = until_segment(first_of(obstacles.pending));
  reach.until_unchecked = until_segment(std::min(first_of(obstacles.unchecked), reach.is_exact ? end : end - 1));
  return reach;
}

}  // namespace

std::vector<std::optional<WalReach>> ReachesOf(const std::vector<BaseBackup>& backups, const WalArchive& archive,
                                               const WalChain& chain, double settled) {
  const WalObstacles obstacles = ObstaclesOn(chain.path, archive, settled);
  std::vector<std::optional<WalReach>> reaches;
  reaches.reserve(backups.size());
  for (const BaseBackup& base : backups) reaches.push_back(ReachOf(base, obstacles, archive, chain, settled));
  return reaches;
}

std::optional<std::uint32_t> AbandonedTimeline(const WalArchive& archive, const WalChain& chain, std::uint64_t first) {
  std::optional<std::uint32_t> abandoned;
  for (const WalSpan& span : chain.path) {
    const auto found = archive.segments.find(span.timeline);
    if (span.last >= first && found != archive.segments.end() && found->second.rbegin()->first > span.last)
      abandoned = span.timeline;
  }
  return abandoned;
}
