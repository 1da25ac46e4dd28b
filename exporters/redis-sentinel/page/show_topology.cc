#include "exporters/redis-sentinel/page/show_parts.h"

#include "exporters/redis-sentinel/verdict/diagnosis/diagnosis.h"
#include "exporters/redis-sentinel/verdict/diagnosis/tickets.h"

namespace {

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

}  // namespace

void ShowLists(const SetSnapshot& set, Samples& out) {
  const WatchedNodes& nodes = set.nodes;
  if (set.views.empty()) return;
  const Ghosts ghosts = GhostsOf(set);
  out.Add(kGhostSentinels, {nodes.master_name}, static_cast<double>(ghosts.sentinels.size()));
  out.Add(kGhostReplicas, {nodes.master_name}, static_cast<double>(ghosts.replicas.size()));
  const Info* master = nodes.Answer(nodes.announced);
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
