#include "exporters/redis-sentinel/verdict/data/departure.h"

#include <algorithm>

namespace {

constexpr Duration kMaxUnseenForEstimate = std::chrono::seconds(5);

// Changes between two marks; none if they were not counted.
std::optional<double> Between(const std::optional<WriteMark>& from,
                              const std::optional<WriteMark>& to) {
  if (!from || !to || !from->changes || !to->changes) return {};
  return static_cast<double>(*to->changes - *from->changes);
}

}  // namespace

Departure::Departure(std::string node, WriteMarks written)
    : node_(std::move(node)), written_(std::move(written)) {}

bool Departure::Succeeded(const Info& successor) {
  successor_is_master_ = successor.role == Role::kMaster;
  successor_run_id_ = successor.run_id;
  if (fork_ || !successor.second_offset_bytes || written_.replication_id.empty() ||
      successor.second_replication_id != written_.replication_id)
    return false;
  fork_ = *successor.second_offset_bytes - 1;
  for (auto& mark : written_.marks) Take(mark);
  written_.marks.clear();
  return true;
}

void Departure::Take(const WriteMark& mark) {
  constexpr Duration kOfLate = std::chrono::minutes(1);
  if (mark.offset_bytes <= *fork_) {
    if (!oldest_ || mark.begin - oldest_->begin > kOfLate) oldest_ = before_ ? *before_ : mark;
    before_ = mark;
  } else if (!after_) after_ = mark;
  else if (mark.changes > last_->changes) {
    if (!first_rise_) first_rise_ = mark.end;
    last_rise_ = last_->begin;
  }
  last_ = mark;
}

void Departure::CameBack(const WriteMark& mark) {
  if (double more = Between(returned_, mark).value_or(0); more > 0) {
    returned_writes_ += more;
    returned_rise_ = returned_rise_.value_or(mark.end);
    returned_seconds_ = std::max(0.0, Seconds(returned_->begin - *returned_rise_));
  }
  has_uncounted_return_ = has_uncounted_return_ || !mark.changes;
  returned_ = mark;
}

void Departure::CountUnrelated(const Info& info, Instant begin, Instant end) {
  if (fork_ || !successor_is_master_ || info.loading.value_or(false)) return;
  const WriteMark mark = MarkOf(info, begin, end, unrelated_ ? &*unrelated_ : nullptr);
  unrelated_writes_ += std::max(0.0, Between(unrelated_, mark).value_or(0));
  unrelated_ = mark;
}

bool Departure::Answered(const Info& info, Instant begin, Instant end) {
  if (!info.role) return false;
  silent_ = is_hidden_ = false;
  // A name or a proxy may lead to the successor by now.
  const bool is_successor = !info.run_id.empty() && info.run_id == successor_run_id_;
  const bool master = info.role == Role::kMaster && !is_successor;
  if (!over_ && master && info.replication_id == written_.replication_id) {
    gone_.reset();
    CountUnrelated(info, begin, end);
    if (!fork_) Remember(info, begin, end, written_);
    else if (info.offset_bytes) Take(MarkOf(info, begin, end, last_ ? &*last_ : nullptr));
    return false;
  }
  const bool ended = !over_ || (returned_ && !master);
  over_ = true;
  if (!gone_) gone_ = end;
  if (!master) returned_.reset();
  else if (!info.loading.value_or(false))
    CameBack(MarkOf(info, begin, end, returned_ ? &*returned_ : nullptr));
  return ended;
}

void Departure::Failed(std::optional<Instant> refused, bool responds) {
  silent_ = true;
  is_hidden_ = returned_ ? !refused : responds && !over_;
  if (refused && !gone_) gone_ = refused;
}

Loss Departure::loss() const {
  Loss loss;
  if (!fork_ || !last_) return loss;
  double bytes = std::max(0.0, static_cast<double>(last_->offset_bytes - *fork_));
  loss.low_bytes = bytes;
  if (exact()) loss.bytes = loss.high_bytes = bytes;
  auto lost = writes();
  loss.low_seconds = 0;
  if (lost && first_rise_) loss.low_seconds = std::max(0.0, Seconds(*last_rise_ - *first_rise_));
  loss.low_seconds = std::max(*loss.low_seconds, returned_seconds_);
  // Until when it may have written what the successor lacks, and since when.
  std::optional<Instant> until = gone_;
  if (exact()) until = last_->end;
  std::optional<Instant> since;
  if (before_) since = before_->begin;
  if (lost && lost->high == 0.0 && exact()) since = until;
  if (until && since && !hides_writes())
    loss.high_seconds = std::max(*loss.low_seconds, Seconds(*until - *since));
  if (!loss.high_seconds) return loss;
  // A master that was out of reach may have written all the time, or not at all.
  if (*until - last_->end > kMaxUnseenForEstimate) return loss;
  // Where no lost write was seen there may be none.
  loss.seconds = after_ || returned_writes_ > 0 ? (*loss.low_seconds + *loss.high_seconds) / 2 : *loss.low_seconds;
  // So long it took to write as much before: nothing if nothing was written.
  if (lost && lost->best)
    if (auto pace = PerSecond(); *lost->best == 0 || pace)
      loss.seconds = std::clamp(*lost->best == 0 ? 0 : *lost->best / *pace, *loss.low_seconds,
                                *loss.high_seconds);
  return loss;
}

// Before the fork; if nothing was written or seen then, after it.
std::optional<double> Departure::PerSecond() const {
  for (auto& [from, to] : {std::pair(oldest_, before_), std::pair(after_, last_)})
    if (auto changes = Between(from, to).value_or(0); changes > 0)
      return changes / std::max(1e-3, Seconds(to->begin - from->begin));
  return {};
}

std::optional<Departure::Writes> Departure::writes() const {
  if (!fork_ && known()) return Writes{unrelated_writes_ + returned_writes_, {}, {}};
  auto since_fork = after_ ? Between(after_, last_) : std::optional(0.0);
  if (!last_ || !last_->changes || !since_fork)
    return returned_writes_ > 0 ? std::optional(Writes{returned_writes_, {}, {}}) : std::nullopt;
  Writes writes;
  writes.low = *since_fork + returned_writes_;
  if (!after_) {
    if (exact()) writes.best = writes.high = 0;
    return writes;
  }
  auto since_before = Between(before_, last_);
  if (!since_before) {  // it is older than all that was seen
    writes.best = writes.low + WritesPerByte() * static_cast<double>(after_->offset_bytes - *fork_);
    return writes;
  }
  const double most = std::max(writes.low, *since_before + returned_writes_);
  if (exact() && before_->saves == last_->saves) writes.high = most;
  const double kept = WritesPerByte() * static_cast<double>(*fork_ - before_->offset_bytes);
  writes.best = std::clamp(*since_before + returned_writes_ - kept, writes.low, most);
  return writes;
}

// By what a write took of the stream until then. Around the fork it took more: while a master is
// frozen the Sentinels' hellos pile up, and are written at once.
double Departure::WritesPerByte() const {
  for (auto& [from, to] :
       {std::pair(oldest_, before_), std::pair(before_, after_), std::pair(after_, last_)})
    if (auto changes = Between(from, to).value_or(0); changes > 0)
      return changes / static_cast<double>(std::max(1LL, to->offset_bytes - from->offset_bytes));
  return 0;
}
