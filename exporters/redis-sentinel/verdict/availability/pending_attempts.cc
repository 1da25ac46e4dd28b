#include "exporters/redis-sentinel/verdict/availability/availability.h"

#include <algorithm>
#include <utility>

void PendingAttempts::AddUnanswered(Attempt failed, bool refused, Instant lookup_begin) {
  last_unanswered_ = failed.begin;
  failed.begin = std::min(failed.begin, lookup_begin);
  queue_.push_back({failed, *last_unanswered_, true, refused});
}

bool PendingAttempts::needs_corroboration() const { return std::ranges::any_of(queue_, &Entry::unanswered); }

// If the same process responds after a brief silence, it was slow, which is a short failure at most. After a longer
// silence, the Sentinels show whether it was down or kept responding to them.
void PendingAttempts::Recovered(const Corroboration& others, Instant at, bool same_process, bool outage_open) {
  const bool was_down = std::exchange(down_since_, std::nullopt).has_value();
  const auto first = std::ranges::find_if(queue_, &Entry::unanswered);
  if (first == queue_.end()) return;
  // Other observers may have received their response earlier.
  const Instant silence_end = others.last_response > first->polled ? std::min(at, *others.last_response) : at;
  const bool slow = same_process && !was_down && silence_end - first->polled < kSlowResponse;
  const bool proven = !same_process || was_down || others.observers == 0;
  if (slow) {
    auto is_unanswered = [](const Entry& entry) { return entry.unanswered; };
    queue_.erase(std::remove_if(outage_open ? first : std::next(first), queue_.end(), is_unanswered), queue_.end());
  }
  for (Entry& entry : queue_) {
    if (slow && entry.unanswered) entry.merely_slow = true;
    if (slow || proven) entry.unanswered = false;
    if (!entry.recovered) entry.recovered = at;
  }
}

// Unknown means that the entry has to wait.
Tri PendingAttempts::IsOwnTrouble(const Entry& entry, const Corroboration& others, Instant now, bool flush) const {
  if (!entry.unanswered) return false;
  if (others.unlisted) return true;
  if (others.unreachable || (entry.refused && others.disconnected)) return false;
  if (others.observers == 0) {
    // Whatever slows the master may slow the Sentinels too, so their silence is no reason to judge it sooner.
    const bool may_be_slow = !entry.refused && !flush && !down_since_ && now - entry.polled < kSlowResponse;
    return may_be_slow ? Tri() : Tri(false);
  }
  const bool outage_continues = down_since_ && others.last_response <= down_since_;
  if (outage_continues) return false;
  const bool responded_since = others.last_response > entry.polled;
  // The master responded to the others between two of the exporter's unanswered polls.
  if (responded_since && last_unanswered_ > others.last_response) return true;
  if (entry.recovered) {
    if (others.polled < entry.recovered && now - *entry.recovered < kMaxDelay) return {};
    const bool steady = others.steady_since && *others.steady_since < entry.polled + kSlowResponse;
    return steady && others.last_response > *entry.recovered - kSlowResponse;
  }
  // A timeout just before a switchover, which no other observer noticed.
  if (flush && !entry.refused && now - entry.polled < kSlowResponse) return true;
  if (!flush && now - entry.attempt.end < kMaxDelay) return {};
  return responded_since || path_blocked(now);
}

std::vector<PendingAttempts::Released> PendingAttempts::Release(const Corroboration& others, Instant now, bool flush) {
  std::vector<Released> released;
  for (; !queue_.empty(); queue_.pop_front()) {
    const Entry& entry = queue_.front();
    const Tri own_trouble = IsOwnTrouble(entry, others, now, flush);
    if (own_trouble.IsUnknown()) break;
    if (own_trouble.IsYes()) {
      last_dismissed_ = now;
      down_since_.reset();
      continue;
    }
    if (entry.unanswered && !down_since_) down_since_ = entry.polled;
    released.push_back({entry.attempt, entry.merely_slow});
  }
  return released;
}
