#include "exporters/backup-status/wal_chain.h"

#include <algorithm>
#include <limits>

namespace {

struct Gap {
  std::uint64_t first;
  std::uint64_t end;  // The number of the next segment that exists.
};

// The current timeline is the highest, unless pg_upgrade has restarted at 1. In that case a lower timeline continues
// after the end of the highest, and lacks the segment just before. An old primary that is still running has that one.
std::uint32_t NewestTimeline(const WalArchive& archive) {
  auto& [highest, its] = *archive.segments.rbegin();
  const std::uint64_t end = its.rbegin()->first;
  double stopped = 0;
  for (auto& [number, time] : its) stopped = std::max(stopped, time);
  for (auto lower = std::next(archive.segments.rbegin()); lower != archive.segments.rend(); ++lower) {
    auto next = lower->second.upper_bound(end);
    if (next != lower->second.end() && next->second > stopped && !lower->second.count(next->first - 1))
      return lower->first;
  }
  return highest;
}

// Returns the ancestors of the newest timeline, oldest first. One may have no segment of its own, because it ended in
// the segment in which it began. The oldest reaches back to 0, so that segments missing at the start are on the path.
WalPath PathTo(const WalArchive& archive, std::uint32_t newest) {
  WalPath path;
  std::uint32_t timeline = newest;
  std::uint64_t last = archive.segments.at(newest).rbegin()->first;
  while (true) {
    const auto segments = archive.segments.find(timeline);
    const auto branch = archive.branches.find(timeline);
    const bool has_history = branch != archive.branches.end() && branch->second.parent < timeline;
    const bool is_oldest = !has_history && (segments == archive.segments.end() || segments == archive.segments.begin());
    // Without its history file, a timeline begins with its first segment and follows the next lower one.
    const std::uint64_t first = is_oldest     ? 0
                                : has_history ? branch->second.position / archive.segment_bytes
                                              : segments->second.begin()->first;
    if (first <= last || path.empty()) path.push_back({timeline, std::min(first, last), last});
    if (first == 0) break;
    timeline = has_history ? branch->second.parent : std::prev(segments)->first;
    last = std::min(last, first - 1);
  }
  std::reverse(path.begin(), path.end());
  return path;
}

// The first gap is the one from 0 to the oldest segment, unless that segment is too recent.
std::vector<Gap> GapsOn(const WalPath& path, const WalArchive& archive, double settled) {
  std::vector<Gap> gaps;
  std::uint64_t next = 0;
  for (const WalSpan& span : path) {
    const auto found = archive.segments.find(span.timeline);
    if (found == archive.segments.end()) continue;
    for (auto s = found->second.lower_bound(span.first); s != found->second.end() && s->first <= span.last; ++s) {
      if (s->first > next && s->second < settled) gaps.push_back({next, s->first});
      next = s->first + 1;
    }
  }
  return gaps;
}

// Records that no recovery reaches the newest segment.
void EndEarly(WalChain& chain) {
  chain.window_start.reset();
  chain.missing = std::max<std::uint64_t>(chain.missing, 1);
}

void FindMissingHistory(const BaseBackup& base, const WalArchive& archive, double settled, WalChain& chain) {
  if (archive.segments.at(chain.timeline).begin()->second >= settled) return;
  const std::uint32_t reached = LastTimelineWithHistory(base, archive, chain.timeline);
  if (reached == chain.timeline) return;
  chain.lacks_history = true;
  chain.first_missing = HistoryName(reached + 1);
  EndEarly(chain);
}

// A promoted test restore leaves a higher timeline, and the real primary then overtakes it on the earlier one.
void FindOvertakingTimeline(const WalPath& path, const WalArchive& archive, double settled, WalChain& chain) {
  for (const auto& [timeline, segments] : archive.segments) {
    if (timeline >= chain.timeline) return;
    const auto overtaking = std::find_if(segments.upper_bound(path.back().last), segments.end(),
                                         [&](auto& segment) { return segment.second > chain.newest; });
    if (overtaking == segments.end() || overtaking->second >= settled) continue;
    chain.dead_end = chain.timeline;
    chain.newest = segments.rbegin()->second;
    chain.unarchived.reset();
    chain.overtaking = chain.overtaking.value_or(timeline);
    EndEarly(chain);
  }
}

void FindStrayHistory(const BaseBackup& base, const WalArchive& archive, WalChain& chain) {
  if (!IsAfterStrayBranch(base, archive, chain.timeline)) return;
  chain.dead_end = chain.timeline + 1;
  chain.missing = std::max<std::uint64_t>(chain.missing, 1);
}

// The segments from `first` on that a recovery needs, and that should have been checked by now.
void CountUnchecked(std::uint64_t first, const WalPath& path, const WalArchive& archive, double settled,
                    WalChain& chain) {
  for (const auto& [id, file] : archive.doubts) {
    const auto& [timeline, number] = id;
    if (number < first || TimelineAt(path, number) != timeline || file.archived >= settled) continue;
    if (file.state == SegmentState::kOpaque) ++chain.opaque;
    if (file.state == SegmentState::kPending) ++chain.pending;
  }
}

// No later segment makes a gap of a broken last one. With a server to query, it counts as unarchived instead.
void FindBrokenEnd(const WalSpan& last, const WalArchive& archive, double settled, WalChain& chain) {
  const auto next = archive.doubts.find({last.timeline, last.last + 1});
  if (archive.has_server || next == archive.doubts.end() || next->second.archived >= settled) return;
  chain.missing = 1;
  chain.first_missing = WalName(last.timeline, last.last + 1, archive.segment_bytes);
}

}  // namespace

std::uint32_t TimelineAt(const WalPath& path, std::uint64_t number) {
  for (const WalSpan& span : path)
    if (number <= span.last) return span.timeline;
  return 0;
}

std::uint32_t LastTimelineWithHistory(const BaseBackup& base, const WalArchive& archive, std::uint32_t newest) {
  std::uint32_t reached = base.timeline;
  while (reached < newest && (archive.branches.contains(reached + 1) || archive.opaque_histories.contains(reached + 1)))
    ++reached;
  return reached;
}

bool IsAfterStrayBranch(const BaseBackup& base, const WalArchive& archive, std::uint32_t newest) {
  const auto next = archive.branches.find(newest + 1);
  if (next == archive.branches.end() || archive.segments.rbegin()->first > newest) return false;
  return next->second.parent == base.timeline && next->second.position / archive.segment_bytes < base.number;
}

void WalArchive::Add(const SegmentId& id, const SegmentFile& file) {
  const auto doubt = doubts.find(id);
  const bool has_better_file = doubt == doubts.end() ? Has(id) : doubt->second.state > file.state;
  if (has_better_file) return;
  if (file.state != SegmentState::kBroken) segments[id.first][id.second] = file.archived;
  if (file.state == SegmentState::kWhole)
    doubts.erase(id);
  else
    doubts[id] = file;
}

WalLoss LossBetween(const WalArchive& before, const WalArchive& after) {
  WalLoss loss = WalLoss::kOldest;
  for (const auto& [timeline, segments] : before.segments) {
    const auto remaining = after.segments.find(timeline);
    for (const auto& [number, time] : segments) {
      if (remaining == after.segments.end() || !remaining->second.contains(number)) return loss;
      loss = WalLoss::kOnlyLater;
    }
  }
  return WalLoss::kNone;
}

std::optional<WalChain> FollowWal(const WalArchive& archive, const std::vector<BaseBackup>& backups, double grace,
                                  double now) {
  if (archive.segments.empty()) return std::nullopt;
  const WalPath path = PathTo(archive, NewestTimeline(archive));
  const std::vector<Gap> gaps = GapsOn(path, archive, now - grace);

  WalChain chain;
  chain.path = path;
  chain.timeline = path.back().timeline;
  for (auto& [number, time] : archive.segments.at(chain.timeline)) chain.newest = std::max(chain.newest, time);
  if (archive.written) {
    const std::uint64_t next = path.back().last + 1;
    chain.unarchived = *archive.written - std::min(*archive.written, next);
    chain.caught_up = archive.switches_in_time && *archive.written == next;
  }

  const BaseBackup* base = nullptr;
  const BaseBackup* stranded = nullptr;  // On a timeline that was abandoned, replaced by pg_upgrade, or deleted.
  bool any_is_ahead = false;             // Its first segment has not been archived yet.
  for (const BaseBackup& backup : backups) {
    if (!backup.is_foreign && backup.number > path.back().last && backup.timeline >= chain.timeline) {
      any_is_ahead = true;
    } else if (backup.is_foreign || TimelineAt(path, backup.number) != backup.timeline) {
      if (stranded == nullptr || backup.number > stranded->number) stranded = &backup;
    } else {
      if (base == nullptr || std::pair(backup.restorable, backup.number) > std::pair(base->restorable, base->number))
        base = &backup;
      if (backup.restorable && (gaps.empty() || backup.number >= gaps.back().end))
        chain.window_start = std::min(chain.window_start.value_or(backup.complete), backup.complete);
    }
  }
  chain.has_base = base != nullptr && base->restorable;
  if (any_is_ahead && base == nullptr) stranded = nullptr;

  const BaseBackup* start = base != nullptr ? base : stranded;
  for (const Gap& gap : gaps) {
    // Segments before the oldest one are missing only if a base backup needs them.
    const std::uint64_t first = start != nullptr ? std::max(gap.first, start->number)
                                : gap.first > 0  ? gap.first
                                                 : gap.end;
    if (first >= gap.end) continue;
    if (chain.missing == 0) chain.first_missing = WalName(TimelineAt(path, first), first, archive.segment_bytes);
    chain.missing += gap.end - first;
  }
  // Nothing connects the only base backups with the newest segment. Or the highest timeline is a dead end, as a test
  // restore leaves it: the newest backup was made after its last segment, and a recovery would follow it and fail.
  const bool is_dead_end = stranded != nullptr && base != nullptr && !stranded->is_foreign &&
                           stranded->timeline < chain.timeline &&
                           stranded->complete > std::max(chain.newest, base->complete);
  if (stranded != nullptr && (base == nullptr || is_dead_end)) {
    const auto own = archive.segments.find(stranded->timeline);
    if (stranded->is_foreign || (own != archive.segments.end() && own->second.contains(stranded->number)))
      chain.stranded = *stranded;
    chain.missing = std::max<std::uint64_t>(chain.missing, 1);
    chain.first_missing = WalName(stranded->timeline, stranded->number, archive.segment_bytes);
    if (is_dead_end) chain.overtaking = stranded->timeline;
  }
  if (base != nullptr && chain.missing == 0) FindMissingHistory(*base, archive, now - grace, chain);
  if (base != nullptr) FindStrayHistory(*base, archive, chain);
  FindOvertakingTimeline(path, archive, now - grace, chain);
  if (chain.missing == 0 && !any_is_ahead) FindBrokenEnd(path.back(), archive, now - grace, chain);
  if (const auto first = ParseWalName(chain.first_missing); first && first->kind == WalFile::kSegment)
    chain.is_first_missing_broken = archive.IsBroken({first->timeline, first->Number(archive.segment_bytes)});
  CountUnchecked(start != nullptr ? start->number : 0, path, archive, now - grace, chain);
  return chain;
}

bool LacksSegments(const WalArchive& archive, const std::string& first, const std::string& last, double complete,
                   double settled) {
  const auto from = ParseWalName(first);
  const auto to = ParseWalName(last);
  if (!from || !to || from->timeline != to->timeline) return false;
  const std::uint64_t begin = from->Number(archive.segment_bytes);
  const std::uint64_t end = to->Number(archive.segment_bytes);
  bool is_overdue = complete < settled;
  std::uint64_t present = 0;
  for (auto& [timeline, segments] : archive.segments) {
    const auto later = segments.upper_bound(end);
    is_overdue |= later != segments.end() && later->second < settled;
    if (timeline == from->timeline && begin <= end)
      present = static_cast<std::uint64_t>(std::distance(segments.lower_bound(begin), later));
  }
  return is_overdue && begin <= end && present <= end - begin;
}

bool MayLackSegments(const WalArchive& archive, const std::string& first, double complete, double settled) {
  const auto from = ParseWalName(first);
  const auto timeline = from ? archive.segments.find(from->timeline) : archive.segments.end();
  if (timeline == archive.segments.end()) return false;
  const auto& segments = timeline->second;
  for (auto segment = segments.find(from->Number(archive.segment_bytes)); segment != segments.end(); ++segment) {
    const auto next = std::next(segment);
    if (segment->second > complete || next == segments.end()) break;
    if (next->first > segment->first + 1) return next->second < settled;
  }
  return false;
}

std::optional<double> TimeOfPassing(const WalArchive& archive, const std::string& last) {
  const auto end = ParseWalName(last);
  if (!end) return std::nullopt;
  const std::uint64_t number = end->Number(archive.segment_bytes);
  std::optional<double> passed;
  for (auto timeline = archive.segments.lower_bound(end->timeline); timeline != archive.segments.end(); ++timeline) {
    const auto& segments = timeline->second;
    if (segments.empty() || segments.rbegin()->first + 1 < number) continue;
    // A primary that has become quiet may still fill the next segment, with its last checkpoint.
    const auto later = segments.upper_bound(number + 1);
    const double time = later == segments.end() ? std::numeric_limits<double>::infinity() : later->second;
    passed = std::min(passed.value_or(time), time);
  }
  return passed;
}
