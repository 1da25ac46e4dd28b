#pragma once
#include <algorithm>
#include <deque>
#include <string>

#include "common/deadline.h"
#include "exporters/redis-sentinel/info.h"

// How far a master had written when it was looked at.
struct WriteMark {
  Instant begin, end;
  long long offset_bytes = 0;
  // Changes of keys since the first mark, at least: Redis counts those since the last save to RDB, and
  // what came between the last look before a save began and its begin is not in any count.
  Info::Number changes = {};
  int saves = 0;  // since the first mark
  Info::Number unsaved_changes = {}, rdb_last_save_unix = {};
  Info::Number saving = {};  // unsaved changes when the save began that goes on, at least
};

// The mark of an answer; `before`: the one before it, of the same process, or null.
inline WriteMark MarkOf(const Info& info, Instant begin, Instant end, const WriteMark* before) {
  WriteMark mark{begin, end, info.offset_bytes.value_or(0)};
  mark.unsaved_changes = info.unsaved_changes;
  mark.rdb_last_save_unix = info.rdb_last_save_unix;
  if (!info.unsaved_changes) return mark;
  mark.changes = 0;
  const bool goes_on = before != nullptr && before->changes;
  const bool saved = goes_on && before->rdb_last_save_unix != info.rdb_last_save_unix;
  if (goes_on) {
    // A save takes off what had been changed when it began.
    const long long left = saved ? *before->unsaved_changes -
                                       before->saving.value_or(*before->unsaved_changes)
                                 : *before->unsaved_changes;
    mark.changes = *before->changes + std::max(0LL, *info.unsaved_changes - left);
    mark.saves = before->saves + saved;
  }
  if (info.rdb_saving.value_or(false))
    mark.saving = !goes_on || saved ? 0 : before->saving.value_or(*before->unsaved_changes);
  return mark;
}

// Of one incarnation of its data; the newest last.
struct WriteMarks {
  std::string replication_id;
  std::deque<WriteMark> marks;
};

constexpr std::size_t kMarksKept = 64, kNewestKept = 32;

// Another replication id begins anew. The first mark and the newest ones are kept, and of those between the
// fewer the older they are: what a replica lacks that has been away for hours is told, too.
inline void Remember(const Info& info, Instant begin, Instant end, WriteMarks& all) {
  if (!info.offset_bytes) return;
  if (info.replication_id != all.replication_id) all = {info.replication_id, {}};
  auto& marks = all.marks;
  marks.push_back(MarkOf(info, begin, end, marks.empty() ? nullptr : &marks.back()));
  if (marks.size() <= kMarksKept) return;
  std::size_t least = 1;
  double least_missed = 1;
  for (std::size_t i = 1; i + kNewestKept < marks.size(); ++i) {
    const double missed = Seconds(marks[i + 1].begin - marks[i - 1].begin) /
                          std::max(1e-3, Seconds(end - marks[i - 1].begin));
    if (missed < least_missed) least = i, least_missed = missed;
  }
  marks.erase(marks.begin() + static_cast<std::ptrdiff_t>(least));
}
