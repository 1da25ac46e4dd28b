#include "exporters/postgres-ha/verdict/failover/leader_loss.h"

#include <algorithm>

namespace {

// Beyond twice its busiest pace: a page or two in full, as after a checkpoint.
constexpr long long kMoreBytes = 16 << 10;

// Two sites may each report a history of 1,000.
constexpr std::size_t kMaxTimelines = 2000;

void KeepNewest(std::map<int, Range>& ends) {
  while (ends.size() > kMaxTimelines) ends.erase(ends.begin());
}

Instant Middle(Instant a, Instant b) { return a + (b - a) / 2; }

double Positive(Duration d) { return std::max(0.0, Seconds(d)); }

// When the old leader stopped, best estimate: an eye that loses its session looks again at once.
Instant Stopped(const FormerLeader& d) {
  return d.silent ? Middle(d.last_end, d.stopped_begin) : d.stopped_begin;
}

// How many bytes it wrote after it was last seen: best estimate, and at most.
std::pair<double, double> Unseen(const FormerLeader& d) {
  double rate = d.written.WorksUntilLast() ? d.written.BytesPerSecond() : 0;
  double most = 2 * d.written.BusiestBytesPerSecond() * Positive(d.stopped_end - d.last_begin);
  return {rate * Positive(Stopped(d) - Middle(d.last_begin, d.last_end)), most + kMoreBytes};
}

void SetBytes(const FormerLeader& d, Range fork, long long position, Loss& loss) {
  auto [unseen, at_most] = Unseen(d);
  auto beyond = [&](long long at, double more) {
    return std::max(0.0, static_cast<double>(position - at) + more);
  };
  auto idle = [&](long long at) { return static_cast<double>(d.written.IdleBeyond(at)); };
  loss.low_bytes = beyond(fork.high, -idle(fork.high));
  loss.bytes = position > fork.middle() ? beyond(fork.middle(), unseen - idle(fork.middle())) : 0;
  loss.high_bytes = beyond(fork.low, at_most);
}

void SetSeconds(const FormerLeader& d, Range fork, Loss& loss) {
  // Positions were read some time within their looks.
  Duration slack = d.last_end - d.last_begin;
  auto last = d.written.LastWork();
  Instant last_write = d.written.WorksUntilLast() || !last ? Stopped(d)
                                                            : Middle(last->first, last->second);
  loss.low_seconds = loss.seconds = 0;
  if (auto passed = d.written.FirstWork(fork.high); passed && last)
    loss.low_seconds = Positive(last->first - passed->second - slack);
  if (auto passed = d.written.FirstWork(fork.middle()))
    loss.seconds = Positive(last_write - Middle(passed->first, passed->second));
  // What was lost first was written with the last look at the earliest, if no look saw more.
  auto earliest = d.written.Passed(fork.low);
  double high = Positive(d.stopped_end - (earliest ? earliest->first - slack : d.last_begin));
  loss.seconds = std::clamp(*loss.seconds, *loss.low_seconds, std::max(*loss.low_seconds, high));
  // Unless nobody watched when the first lost byte was written.
  if (!d.written.BeginsBeyond(fork.low) || d.whole) loss.high_seconds = high;
}

}  // namespace

void TimelineEnds::Saw(int timeline, Range end) {
  seen_[timeline] = end;
  learnt_.erase(timeline);
  KeepNewest(seen_);
}

void TimelineEnds::Learn(const std::vector<Promotion>& history) {
  for (auto& line : history) {
    auto seen = seen_.find(line.ended_timeline);
    long long at = line.switch_position;
    if (seen == seen_.end() || (seen->second.low <= at && at <= seen->second.high))
      learnt_[line.ended_timeline] = {at, at};
  }
  KeepNewest(learnt_);
}

std::optional<Range> TimelineEnds::Of(int timeline) const {
  if (auto found = learnt_.find(timeline); found != learnt_.end()) return found->second;
  if (auto found = seen_.find(timeline); found != seen_.end()) return found->second;
  return std::nullopt;
}

Loss LossOf(const FormerLeader& d, Range fork) {
  Loss loss;
  auto position = d.written.last_position();
  if (!position) return loss;
  SetBytes(d, fork, *position, loss);
  SetSeconds(d, fork, loss);
  if (d.was_out_of_sight) loss.seconds = loss.bytes = std::nullopt;
  if (d.goodbye && *position <= fork.high) loss.seconds = loss.low_seconds = loss.bytes = loss.low_bytes = 0;
  if (d.goodbye && *position <= fork.low) loss.high_seconds = loss.high_bytes = 0;
  return loss;
}
