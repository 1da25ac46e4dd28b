#include "exporters/redis-sentinel/verdict/members/membership.h"

#include <algorithm>

#include "exporters/redis-sentinel/address.h"
#include "exporters/redis-sentinel/verdict/diagnosis/diagnosis.h"

void HiddenReplicas::Observe(const NodeLook& look, const std::string& master, const SentinelRegistry& sentinels,
                             Instant at) {
  constexpr std::size_t kMaxHiddenReplicas = 16;
  if (!look.info) return;
  never_promoted_.erase(look.node);
  if (names_.contains(look.node) && IsNeverPromoted(*look.info)) never_promoted_.insert(look.node);
  if (look.node != master) return;
  const SentinelViews views = sentinels.Fresh(at);
  if (views.empty()) return;

  const std::vector<std::string> unlisted = UnlistedReplicas(*look.info, views);
  // Only then do the Sentinels log in at all of these addresses, so that the exporter's password reaches no new host.
  const bool all_are_hidden = std::ranges::any_of(views, [&](auto* view) {
    return view->reported.master.replicas - std::ssize(view->reported.replicas) >= std::ssize(unlisted);
  });
  names_.clear();
  for (const std::string& name : unlisted) {
    // Another host's loopback address would lead the exporter to its own host.
    const bool is_reachable = !IsLoopback(name) || IsLoopback(master);
    if (all_are_hidden && is_reachable && names_.size() < kMaxHiddenReplicas) names_.insert(name);
  }
  std::erase_if(never_promoted_, [&](const std::string& name) { return !names_.contains(name); });
}
