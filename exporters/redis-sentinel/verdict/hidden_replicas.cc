#include "exporters/redis-sentinel/verdict/hidden_replicas.h"

#include <algorithm>

#include "exporters/redis-sentinel/address.h"
#include "exporters/redis-sentinel/verdict/diagnosis.h"

void HiddenReplicas::Observe(const NodeLook& look, const std::string& master, const SentinelRegistry& sentinels,
                             Instant at) {
  constexpr std::size_t kMaxHiddenReplicas = 16;
  if (!look.info) return;
  if (const auto hidden = is_never_promoted_.find(look.node); hidden != is_never_promoted_.end())
    hidden->second = IsNeverPromoted(*look.info);
  if (look.node != master) return;
  const SentinelViews views = sentinels.Fresh(at);
  if (views.empty()) return;

  const std::vector<std::string> unlisted = UnlistedReplicas(*look.info, views);
  // Only then do the Sentinels log in at all of these addresses, so that the exporter's password reaches no new host.
  const bool all_are_hidden = std::ranges::any_of(views, [&](auto* view) {
    return view->reported.master.replicas - std::ssize(view->reported.replicas) >= std::ssize(unlisted);
  });
  std::map<std::string, bool> attached;
  for (const std::string& name : unlisted) {
    // Another host's loopback address would lead the exporter to its own host.
    const bool is_reachable = !IsLoopback(name) || IsLoopback(master);
    if (all_are_hidden && is_reachable && attached.size() < kMaxHiddenReplicas)
      attached[name] = is_never_promoted_[name];
  }
  is_never_promoted_ = std::move(attached);
}

std::set<std::string> HiddenReplicas::Names() const {
  std::set<std::string> names;
  for (auto& [name, is_never_promoted] : is_never_promoted_) names.insert(name);
  return names;
}

std::set<std::string> HiddenReplicas::NeverPromoted() const {
  std::set<std::string> names;
  for (auto& [name, is_never_promoted] : is_never_promoted_)
    if (is_never_promoted) names.insert(name);
  return names;
}
