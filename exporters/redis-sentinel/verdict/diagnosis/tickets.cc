#include "exporters/redis-sentinel/verdict/diagnosis/tickets.h"

#include <algorithm>
#include <map>

#include "exporters/redis-sentinel/verdict/diagnosis/diagnosis.h"

namespace {

std::optional<double> ShareOf(Info::Number used, Info::Number limit) {
  if (!used || !limit || *limit <= 0) return {};
  return static_cast<double>(*used) / static_cast<double>(*limit);
}

std::optional<double> ShareOfMemory(const Info& info) { return ShareOf(info.memory_used_bytes, info.memory_max_bytes); }

// Whether most keys belong to transient databases, and the policy may evict them.
bool EvictsMostlyTransientKeys(const Info& info, const std::vector<std::string>& transient) {
  if (!info.databases) return false;
  const KeyCount all = CountKeys(*info.databases), lasting = CountKeys(WithoutTransient(*info.databases, transient));
  const double spared = info.memory_policy.starts_with("allkeys-") ? 0 : all.permanent - lasting.permanent;
  return all.all - lasting.all - spared > all.all / 2;
}

// A cache that evicts keys is meant to be full.
bool MayEvict(const SetSnapshot& set, const Info& info) {
  return EvictsKeys(info) && (CauseOfRemoval(Removal::kEviction, set.durability) == nullptr ||
                              EvictsMostlyTransientKeys(info, set.options.transient));
}

void JudgeLimits(const SetSnapshot& set, const std::string& name, const Info& info, Tickets& tickets) {
  const WatchedNode& node = set.nodes.all.at(name);
  const RedisObjectives& objectives = set.options.objectives;
  const Instant now = set.nodes.now.at;
  const TargetLabels labels = {{"node", name}};
  const auto lag = LagOf(node, set.nodes);
  if (lag && node.lag_excess.Holds(lag->bytes, objectives.replication_lag_bytes, now)) {
    Found found{&kReplicaLags, name};
    if (lag->bytes <= objectives.replication_lag_bytes)
      found.wording = "it was further behind than objectives.replication_lag allows within the last five minutes";
    tickets.Add(std::move(found), labels, lag->bytes);
  }
  const auto memory = ShareOfMemory(info);
  if (memory && node.memory_excess.Holds(*memory, objectives.memory_ratio, now) && !MayEvict(set, info))
    tickets.Add({WhyUnfit(info) == &kOutOfMemory ? &kOutOfMemory : &kMemoryNearLimit, name, &kMemoryNearLimit}, labels,
                *memory);
  const auto clients = ShareOfClients(info);
  const bool is_crowded = clients && node.clients_excess.Holds(*clients, objectives.clients_ratio, now);
  if (auto found = CrowdingOf(name, info, is_crowded, node.rejected_connections.Rises(now), labels))
    tickets.found.push_back(*std::move(found));
}

void JudgeSnapshots(const std::string& name, const Info& info, Tickets& tickets) {
  const TargetLabels labels = {{"node", name}};
  if (info.rdb_ok) tickets.checked.push_back({kRewriteFailed.alert, labels});
  if (info.rdb_ok == false) tickets.Add({&kSnapshotFailed, name, &kRewriteFailed}, labels);
  if (info.aof_enabled == true && info.aof_rewrite_ok == false) tickets.Add({&kRewriteFailed, name}, labels);
}

void JudgeBacklog(const SetSnapshot& set, Tickets& tickets) {
  const std::string& name = set.nodes.announced;
  const Info* master = set.nodes.Answer(name);
  if (master == nullptr || master->role != Role::kMaster) return;
  const std::optional<double> seconds = BacklogSeconds(set.nodes.all.at(name));
  if (!seconds) return;
  tickets.checked.push_back({kBacklogBelowObjective.alert, {}});
  if (*seconds < set.options.objectives.backlog_seconds) tickets.Add({&kBacklogBelowObjective, name}, {}, *seconds);
}

bool LacksSentinels(const SetSnapshot& set, const QuorumState& quorum) {
  return quorum.reachable < (set.options.expected_sentinels > 0 ? set.options.expected_sentinels : quorum.known);
}

// False while no node responds, because that is then unknown.
bool LacksReplicas(const SetSnapshot& set, const QuorumState& quorum) {
  const auto responds = [&](auto& name) { return set.nodes.Answer(name) != nullptr; };
  const auto follows = [&](auto& name) {
    return responds(name) ? set.nodes.Answer(name)->link_up == true : KeepsAcknowledging(set.nodes, name);
  };
  const int expected = set.options.expected_replicas > 0 ? set.options.expected_replicas : quorum.replicas;
  return std::ranges::any_of(set.node_names, responds) && std::ranges::count_if(MemberNodes(set), follows) < expected;
}

// A server that is still expected is reported as missing instead.
void JudgeLists(const SetSnapshot& set, const QuorumState& quorum, Tickets& tickets) {
  const auto add_each = [&](const auto& servers, const Cause& cause, const TargetLabels& labels) {
    for (const std::string& name : servers) tickets.Add({&cause, name}, labels, static_cast<double>(servers.size()));
  };
  const Ghosts ghosts = GhostsOf(set);
  if (!LacksSentinels(set, quorum)) add_each(ghosts.sentinels, kGhostSentinel, {});
  if (LacksReplicas(set, quorum)) return;
  add_each(ghosts.replicas, kGhostReplica, {{"kind", "ghost"}});
  add_each(UnknownReplicas(set), kUnlistedReplica, {{"kind", "unknown"}});
}

}  // namespace

void ObserveLimits(const WatchedNodes& nodes, const RedisObjectives& objectives, WatchedNode& node) {
  if (node.info() == nullptr) return;
  if (const auto lag = LagOf(node, nodes))
    node.lag_excess.Observe(lag->bytes, objectives.replication_lag_bytes, node.end);
  if (const auto share = ShareOfMemory(*node.info()))
    node.memory_excess.Observe(*share, objectives.memory_ratio, node.end);
  if (const auto share = ShareOfClients(*node.info()))
    node.clients_excess.Observe(*share, objectives.clients_ratio, node.end);
}

std::optional<double> ShareOfClients(const Info& info) { return ShareOf(info.connected_clients, info.max_clients); }

std::optional<Found> CrowdingOf(const std::string& server, const Info& info, bool is_near_limit,
                                int polls_with_rejections, const TargetLabels& labels) {
  const std::optional<double> share = ShareOfClients(info);
  const bool is_full = share && CountedClients(info) >= info.max_clients;
  // Short connections fill the table between two polls. Protected mode is counted as a rejection as well.
  if (!is_full && !is_near_limit && polls_with_rejections < 2) return {};
  const Cause* cause = is_full ? &kTooManyClients : is_near_limit ? &kClientsNearLimit : &kRefusedConnections;
  Found found{cause, server, &kClientsNearLimit};
  // The ticket quotes the share. If INFO lacks maxclients, RedisNeedsAttention reports the cause instead.
  if (share) found.condition = TicketCondition{labels, *share};
  return found;
}

Ghosts GhostsOf(const SetSnapshot& set) {
  constexpr Duration kNoHello = std::chrono::seconds(30);  // Sentinels greet each other every 2 s.
  Ghosts ghosts;
  std::set<std::string> alive;
  for (auto* view : set.views) {
    alive.insert(view->sentinel);
    for (auto& peer : view->reported.sentinels)
      (peer.flags.s_down || peer.hello_age > kNoHello ? ghosts.sentinels : alive).insert(ToText(peer.address));
    for (auto& replica : view->reported.replicas)
      (replica.flags.s_down || replica.run_id.empty() ? ghosts.replicas : alive).insert(ToText(replica.address));
  }
  if (const Info* master = set.nodes.Answer(set.nodes.announced); master != nullptr && master->replicas)
    for (auto& attached : *master->replicas) alive.insert(ToText(attached.address));
  const auto is_alive = [&](auto& name) { return alive.contains(name) || set.nodes.Answer(name) != nullptr; };
  std::erase_if(ghosts.sentinels, is_alive);
  std::erase_if(ghosts.replicas, is_alive);
  return ghosts;
}

Tickets TicketsOf(const SetSnapshot& set) {
  Tickets tickets;
  for (auto& name : MemberNodes(set))
    if (const Info* info = set.nodes.Answer(name)) {
      JudgeSnapshots(name, *info, tickets);
      JudgeLimits(set, name, *info, tickets);
    }
  JudgeBacklog(set, tickets);
  if (set.quorum && !set.views.empty()) JudgeLists(set, *set.quorum, tickets);
  for (auto& [key, differs] : MismatchesOf(set))
    if (differs) tickets.Add({&kSentinelsDiffer, set.nodes.announced}, {{"key", std::string(key)}});
  return tickets;
}
