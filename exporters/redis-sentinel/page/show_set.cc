// How the verdict on a replication set shows itself on the page.
#include "exporters/redis-sentinel/page/page.h"

#include <algorithm>

#include "common/verdict/failed_machines.h"
#include "common/verdict/present_causes.h"
#include "exporters/redis-sentinel/page/show_parts.h"
#include "exporters/redis-sentinel/forecast/forecast.h"
#include "exporters/redis-sentinel/verdict/diagnosis/diagnosis.h"

namespace {

const Metric kIncidents("redis_sentinel_incidents_total", Type::kCounter,
                        "Incidents other than a change of master. restart: the master restarted before a failover "
                        "began. failover_not_elected, failover_no_good_replica, failover_replica_timeout, "
                        "failover_aborted (any other reason): a failover was aborted. reconfiguration_timeout: "
                        "some replicas did not follow the new master in time.",
                        "master_name", "kind");
const Metric kUp("redis_sentinel_node_up", Type::kGauge,
                 "Whether the node responds to INFO in time. Also 0 if it rejects the login.",
                 "master_name", "node");
const Metric kMaster("redis_sentinel_node_is_master", Type::kGauge,
                     "Whether the node reports the role master. If several do, see ha_split_brain.",
                     "master_name", "node");
const Metric kRefusing("redis_sentinel_writes_refused", Type::kStateSet,
                       "Why a master that responds rejects or blocks every write. It is loading its data "
                       "(loading), cannot write the AOF (aof) or a snapshot (rdb), is out of memory (memory), has "
                       "fewer replicas than min-replicas-to-write (replicas), is waiting in FAILOVER (failover) "
                       "or SHUTDOWN (shutdown), has paused its clients (paused), or is in cluster mode without "
                       "slots (cluster). canary: only the canary's write detected the failure. All 0: it accepts "
                       "writes.",
                       "master_name", "reason");
const Metric kClientsChecked("redis_sentinel_new_clients_checked", Type::kGauge,
                             "Whether the exporter can tell if the master serves new clients. 0: its old session works, but "
                             "its login or the application's password file fails on a new one.",
                             "master_name");
const Metric kResets("redis_sentinel_dataset_resets_total", Type::kCounter,
                     "How often the node lost data that was in use. After a restart, or a change or rewind of its "
                     "replication history, it lacked at least half of its keys, or the writes since its last "
                     "snapshot. A cache is not counted, nor is a single server with only snapshots and without the "
                     "key persistence.",
                     "master_name", "node");
const Metric kRecentLostWrites("redis_sentinel_recent_lost_writes", Type::kGauge,
                               "A lower bound of the confirmed writes in the latest loss of the last hour. failover: in a "
                               "change of master. canary: only the canary has noticed it. 0 for a cache, and once the "
                               "loss is accepted.",
                               "master_name", "kind");
const Metric kHarmful("redis_sentinel_rejections_harmful", Type::kGauge,
                      "Whether the node rejects a third or more of the work. clients: requests to the master that fail "
                      "with WRONGPASS, NOAUTH or NOPERM. writes: those that fail with OOM, NOREPLICAS or READONLY.",
                      "master_name", "node", "kind");

// `looked_at`: whether the exporter looks at nodes at all.
void ShowNodes(const WatchedNodes& nodes, bool looked_at, Samples& out) {
  for (auto& [name, node] : nodes.all) {
    if (looked_at) out.Add(kResets, {nodes.master_name, name}, node.dataset.resets());
    if (!node.last || nodes.now.at - node.end > nodes.patience) continue;
    out.Add(kHarmful, {nodes.master_name, name, "clients"}, node.RejectedClients(nodes.now.at).AreHarmful(nodes.now.at));
    out.Add(kHarmful, {nodes.master_name, name, "writes"}, node.rejected_writes.AreHarmful(nodes.now.at));
    out.Add(kUp, {nodes.master_name, name}, node.last->info.has_value());
    if (node.last->info && node.last->info->role)
      out.Add(kMaster, {nodes.master_name, name}, node.last->info->role == Role::kMaster);
  }
}

void ShowRefusal(const WatchedNodes& nodes, Samples& out) {
  const Info* master = nodes.Answer(nodes.announced);
  if (master == nullptr || master->role != Role::kMaster) return;
  const WatchedNode& node = nodes.all.at(nodes.announced);
  const Cause* reason = node.refusal.reason();
  if (reason == nullptr && node.result == Result::kVoid) return;
  if (reason == nullptr && nodes.writes_fail) reason = &kCanaryFails;
  for (auto* refusal : kWriteRefusals) out.Add(kRefusing, {nodes.master_name, refusal->name}, refusal == reason);
}

// A fault has not ended only because its server is silent.
void NoteMissingEvidence(const SetSnapshot& set, Samples& out) {
  const auto note = [&](const std::string& who, const Cause& cause) {
    NoteUnobserved({.scope = set.nodes.master_name, .who = who, .alert = std::string(cause.alert)}, out);
  };
  for (auto& name : MemberNodes(set))
    if (set.options.redis_nodes && set.nodes.Answer(name) == nullptr)
      for (auto* cause : {&kAofFails, &kPersistenceOff, &kReplicationLoop, &kWritesToReplica, &kRejectsManyWrites}) note(name, *cause);
  if (set.options.standalone()) return;
  if (set.views.empty() || !set.quorum || set.quorum->failover_possible.IsUnknown()) note("", kNoQuorum);
  if (set.views.empty()) note("", kAlsoAnnounced);
}

}  // namespace

std::vector<Found> ExportedCausesOf(const SetSnapshot& set) {
  std::vector<Found> causes = CausesWithObstacles(set);
  const FaultLevel worst = WorstLevel(causes);
  if (set.headline.up == false && worst < FaultLevel::kOutage) causes.push_back({&kUnexplainedOutage, set.nodes.announced});
  if (!set.headline.up && worst < FaultLevel::kDanger) causes.push_back({&kUnconfirmed, set.nodes.announced});
  std::ranges::move(set.losses.Causes(set.nodes.announced, set.nodes.now.unix_seconds), std::back_inserter(causes));
  for (Found& found : causes) found.wording = TextOf(set.nodes, found);
  return causes;
}

void ShowSet(const SetSnapshot& set, Samples& out) {
  const WatchedNodes& nodes = set.nodes;
  const std::string& name = nodes.master_name;
  set.service.Show(nodes.now, {set.node_names.begin(), set.node_names.end()}, out);
  ShowRedisObjectives(set.options, name, out);
  for (auto& [kind, incident] : set.incidents.by_kind()) out.Add(kIncidents, {name, kind}, incident.count);
  ExportFailovers(set, out);
  const auto lost_in = [&](Removal removal) { return set.losses.LostWrites(removal, nodes.now.unix_seconds); };
  out.Add(kRecentLostWrites, {name, "failover"}, std::max(lost_in(Removal::kFailover), lost_in(Removal::kStaleMaster)));
  out.Add(kRecentLostWrites, {name, "canary"}, lost_in(Removal::kCanary));
  ShowNodes(nodes, set.options.redis_nodes, out);
  ShowRefusal(nodes, out);
  auto is_unchecked = [&](auto& trouble) { return trouble.found.cause == &kNewClientUnchecked && trouble.found.who == nodes.announced; };
  if (nodes.Answer(nodes.announced) != nullptr) out.Add(kClientsChecked, {name}, std::ranges::none_of(set.client_troubles, is_unchecked));
  ShowReplicas(set, out);
  ShowMaster(nodes, out);
  ShowLists(set, out);
  ShowLoop(nodes, out);
  ExportViews(set, out);
  ShowCauses("redis", name, ExportedCausesOf(set), out);
  NoteMissingEvidence(set, out);
  if (set.route != nullptr) {
    set.route->service().Show(nodes.now, {}, out);
    ShowCauses(set.route->service().options().service, name, CausesOfRoute(set), out);
  }
  ShowFailedMachines("redis", name, FailedMachinesOf(set), out);
  ShowDifferences("redis", name, ComparisonsOf(set), out);
  ShowForecasts(ForecastsOf(set), out);
}
