#include "exporters/redis-sentinel/verdict/set_parts.h"

#include <algorithm>
#include <vector>

namespace {

// Counts the servers among the entries that `include` accepts. An entry without a run ID counts as one.
template <class Predicate>
int CountServers(const MasterView& view, Predicate include) {
  std::set<std::string> servers;
  auto add = [&](const Instance& entry) {
    if (include(entry)) servers.insert(entry.run_id.empty() ? ToText(entry.address) : entry.run_id);
  };
  add(view.master);
  std::ranges::for_each(view.replicas, add);
  return static_cast<int>(servers.size());
}

int MostListed(const SentinelViews& views) {
  int most = 0;
  for (auto* view : views) most = std::max(most, CountServers(view->reported, [](auto&) { return true; }));
  return most;
}

bool IsUp(const Instance& entry) {
  return IsFoundUp(entry) && !entry.run_id.empty() && entry.last_ok_ping < kSlowResponse;
}

}  // namespace

void SetSize::Observe(const SentinelViews& views) {
  if (views.empty()) return;
  const int listed = MostListed(views);
  int servers = std::min(servers_.value_or(listed), listed);
  for (auto* view : views) servers = std::max(servers, CountServers(view->reported, IsUp));
  revision_ += servers != servers_;
  servers_ = servers;
}

std::set<std::string> SetSize::StaleEntries(const Membership& members, int expected_replicas, Instant now) const {
  const SentinelViews views = members.sentinels.Fresh(now);
  const int listed = MostListed(views);
  const int surplus = listed - (expected_replicas > 0 ? expected_replicas + 1 : servers_.value_or(listed));
  if (surplus <= 0) return {};
  std::set<std::string> down, up;
  for (auto* view : views)
    for (auto& replica : view->reported.replicas)
      if (replica.address.port != 0) (replica.flags.s_down ? down : up).insert(ToText(replica.address));
  std::vector<std::string> stale;
  for (auto& name : down)
    if (!up.contains(name) && members.nodes.Of(name).info() == nullptr) stale.push_back(name);
  std::ranges::stable_sort(stale, {}, [&](auto& name) { return members.nodes.Of(name).answered; });
  return {stale.begin(), stale.begin() + std::min<std::ptrdiff_t>(surplus, std::ssize(stale))};
}

void SetSize::Restore(JsonView saved) {
  constexpr double kMaxServers = 1000;
  const double servers = saved.Number().value_or(0);
  if (servers >= 1 && servers <= kMaxServers) servers_ = static_cast<int>(servers);
}
