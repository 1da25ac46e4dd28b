#include "exporters/redis-sentinel/verdict/recent_losses.h"

#include <algorithm>
#include <cmath>

#include "exporters/redis-sentinel/causes.h"

namespace {

constexpr std::size_t kMaxRecentLosses = 8;  // The state file must stay small even with 200 masters.

// RedisDatasetReset pages at once, but a ticket first waits for up to ten minutes.
Duration ShownFor(const Cause& cause) { return std::chrono::minutes(&cause == &kLostData ? 5 : 60); }

}  // namespace

void RecentLosses::Add(const Cause& cause, const std::string& node, Instant at) {
  std::erase_if(entries_, [&](const Entry& entry) {
    return at - entry.at >= ShownFor(*entry.cause) || (entry.cause == &cause && entry.node == node);
  });
  if (entries_.size() == kMaxRecentLosses) entries_.erase(entries_.begin());
  entries_.push_back({.cause = &cause, .node = node, .at = at});
}

void RecentLosses::Forget(const Cause& cause) {
  std::erase_if(entries_, [&](const Entry& entry) { return entry.cause == &cause; });
}

std::vector<Found> RecentLosses::At(Instant now, const std::string& master) const {
  std::vector<Found> losses;
  for (const Entry& entry : entries_) {
    const std::string& node = entry.node.empty() ? master : entry.node;
    const auto is_same = [&](const Found& found) { return found.cause == entry.cause && found.who == node; };
    if (now - entry.at < ShownFor(*entry.cause) && !node.empty() && std::ranges::none_of(losses, is_same))
      losses.push_back({.cause = entry.cause, .who = node});
  }
  return losses;
}

JsonValue RecentLosses::Save(const Now& now) const {
  JsonArray saved;
  for (const Entry& entry : entries_)
    if (now.at - entry.at < ShownFor(*entry.cause))
      saved.push_back(
          JsonObject{{"cause", entry.cause->name}, {"node", entry.node}, {"unix_seconds", now.Unix(entry.at)}});
  return saved;
}

void RecentLosses::Restore(JsonView saved, const Now& now) {
  for (JsonView entry : saved.Items())
    for (const Cause* cause : {&kLostData, &kUndeclaredLoss, &kFlushed, &kEvicted})
      if (entry["cause"].String() == cause->name)
        Recall(*cause, std::string(entry["node"].String().value_or("")), entry["unix_seconds"], now);
}

void RecentLosses::Recall(const Cause& cause, const std::string& node, JsonView unix_seconds, const Now& now) {
  constexpr std::size_t kMaxNodeBytes = 300;
  const std::optional<double> lost = unix_seconds.Number();
  if (lost && std::abs(now.unix_seconds - *lost) < Seconds(ShownFor(cause)) && node.size() <= kMaxNodeBytes)
    Add(cause, node, now.AtUnix(std::min(*lost, now.unix_seconds)));
}
