#include "common/verdict/excess.h"

#include <utility>

namespace {

// A dip between two scrapes does not interrupt the waiting time of a ticket. But it postpones the end of that time by a
// multiple of its own length, so that mere bursts never complete it.
constexpr Duration kUnnoticedDip = std::chrono::seconds(20);
constexpr int kDelayPerDip = 4;
// A ticket keeps firing for this long.
constexpr Duration kBridgedDip = std::chrono::minutes(2);
constexpr Duration kExcessEndsAfter = std::chrono::minutes(5);

}  // namespace

bool Excess::HasLasted() const { return episode_ && episode_->last + kUnnoticedDip - episode_->first >= wait_; }

void Excess::Observe(double value, double objective, Instant at) {
  if (episode_ && (episode_->objective != objective || at - episode_->last > kExcessEndsAfter)) episode_.reset();
  if (value > objective) {
    episode_ = {.objective = objective, .first = episode_ ? episode_->first : at, .last = at, .held = at};
  } else if (HasLasted()) {
    if (Holds(value, objective, at)) episode_->held = at;
    if (at - episode_->held > kBridgedDip) episode_.reset();
  } else if (episode_) {
    episode_->first += kDelayPerDip * (at - std::exchange(episode_->held, at));
    if (episode_->first > episode_->last || at - episode_->last > kUnnoticedDip) episode_.reset();
  }
}

bool Excess::Holds(double value, double objective, Instant now) const {
  if (value > objective) return true;
  if (!episode_ || episode_->objective != objective || !HasLasted()) return false;
  return value > end_ratio_ * objective && now - episode_->last <= kExcessEndsAfter;
}
