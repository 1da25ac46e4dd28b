#include "exporters/redis-sentinel/page/show_parts.h"

#include "exporters/redis-sentinel/verdict/diagnosis.h"

using namespace std::chrono_literals;

namespace {

// Sentinels greet each other every 2 s.
constexpr Duration kNoHello = 30s;

const Metric kGhostSentinels("redis_sentinel_ghost_sentinels", Type::kGauge,
                             "Sentinels that have probably been removed permanently. They do not respond, and the "
                             "others consider them down or have had no message from them for 30 s. They count "
                             "towards the majority until SENTINEL RESET.",
                             "master_name");
const Metric kGhostReplicas("redis_sentinel_ghost_replicas", Type::kGauge,
                            "Listed replicas that have probably been removed permanently. They do not respond, "
                            "every Sentinel that lists them considers them down or has never reached them, and "
                            "the master does not list them.",
                            "master_name");
const Metric kUnknownReplicas("redis_sentinel_unknown_replicas", Type::kGauge,
                              "Replicas that are connected to the master but not listed by any Sentinel. Either the "
                              "Sentinels do not know them, or they have replica-announced no and may still be promoted.",
                              "master_name");
const Metric kLoop("redis_sentinel_replication_loop", Type::kGauge,
                   "Whether some replicas follow each other in a loop, so that none of them has a "
                   "master.",
                   "master_name");

// By address, whether all who list it find it gone.
using Gone = std::map<std::string, bool>;
void Vote(Gone& all, const Instance& instance, bool gone) {
  bool& so_far = all.try_emplace(ToText(instance.address), true).first->second;
  so_far = so_far && gone;
}

}  // namespace

void ShowLists(const SetSnapshot& set, Samples& out) {
  const WatchedNodes& nodes = set.nodes;
  const SentinelViews& views = set.views;
  if (views.empty()) return;
  Gone sentinels, replicas;
  for (auto* view : views) {
    for (auto& s : view->reported.sentinels)
      Vote(sentinels, s, s.flags.s_down || s.hello_age > kNoHello);
    for (auto& r : view->reported.replicas)
      Vote(replicas, r, r.flags.s_down || r.run_id.empty());
  }
  const Info* master = nodes.Answer(nodes.announced);
  if (master != nullptr && master->replicas)
    for (auto& attached : *master->replicas) replicas.erase(ToText(attached.address));
  for (auto* view : views) sentinels.erase(view->sentinel);
  std::erase_if(replicas, [&](auto& r) { return nodes.Answer(r.first) != nullptr; });
  auto count = [](const Gone& all) {
    double gone = 0;
    for (auto& [address, is_gone] : all) gone += is_gone;
    return gone;
  };
  out.Add(kGhostSentinels, {nodes.master_name}, count(sentinels));
  out.Add(kGhostReplicas, {nodes.master_name}, count(replicas));
  if (master != nullptr && master->replicas)
    out.Add(kUnknownReplicas, {nodes.master_name}, static_cast<double>(UnknownReplicas(set).size()));
}

void ShowLoop(const WatchedNodes& nodes, Samples& out) {
  bool known = false, loop = false;
  for (auto& [name, node] : nodes.all) {
    known = known || nodes.Answer(name) != nullptr;
    loop = loop || IsInLoop(nodes, name);
  }
  if (known) out.Add(kLoop, {nodes.master_name}, loop);
}
