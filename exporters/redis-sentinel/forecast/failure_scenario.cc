#include "exporters/redis-sentinel/forecast/failure_scenario.h"

#include <algorithm>

bool Scenario::KeepsReplicating(const std::string& node) const {
  const Info* info = set.nodes.Answer(node);
  return info != nullptr && info->role == Role::kReplica && info->link_up == true && !Fails(node) &&
         !IsForeign(set.nodes.all, node);
}

SentinelViews Scenario::RemainingViews() const {
  SentinelViews views = set.views;
  std::erase_if(views, [&](auto* view) { return failed.sentinels.contains(view->sentinel); });
  return views;
}

std::optional<Instant> Scenario::ViewsPolled() const {
  std::optional<Instant> oldest;
  for (auto* view : set.views) oldest = std::min(oldest.value_or(view->end), view->end);
  return oldest;
}

bool Scenario::HadFailover() const {
  return std::ranges::any_of(set.views, [](auto* view) { return view->reported.master.config_epoch > 0; });
}

const Cause* Scenario::NewClientTrouble(const std::string& server) const {
  for (auto& trouble : set.client_troubles)
    if (trouble.found.who == server) return trouble.found.cause;
  return nullptr;
}

NodeSettings Scenario::SettingsOf(const std::string& node) const {
  const NodeSettings* settings = set.nodes.all.at(node).settings.At(set.nodes.now.at);
  return settings != nullptr ? *settings : NodeSettings();
}

std::optional<int> Scenario::RequiredReplicas(const std::string& node) const {
  // INFO counts the good replicas only while both min-replicas-to-write and min-replicas-max-lag are positive.
  if (!InfoOf(node).good_replicas) return 0;
  const int required = SettingsOf(node).min_replicas_to_write.value_or(set.options.min_replicas_to_write);
  return required > 0 ? std::optional(required) : std::nullopt;
}
