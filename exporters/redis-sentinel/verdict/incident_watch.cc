#include "exporters/redis-sentinel/verdict/set_parts.h"

#include <algorithm>
#include <cstdlib>
#include <map>

#include "exporters/redis-sentinel/causes.h"
#include "exporters/redis-sentinel/verdict/departure.h"

namespace {

// With rarer polls, clients may have deleted many keys between the last one and a shutdown.
constexpr Duration kLastPollWithin = std::chrono::seconds(20);

const std::map<std::string_view, std::string_view> kKindByEvent = {
    {"-failover-abort-not-elected", "failover_not_elected"},
    {"-failover-abort-no-good-slave", "failover_no_good_replica"},
    {"-failover-abort-slave-timeout", "failover_replica_timeout"},
    {"+failover-end-for-timeout", "reconfiguration_timeout"},
};

// Since Redis 7, a master that loads a snapshot reports up to which offset it still has its former history.
std::optional<Loss> LostInRestart(const NodeLook& look, const WatchedNode& node) {
  Departure former_process(look.node, node.marks);
  former_process.Failed(node.refused);
  if (!former_process.Succeeded(*look.info)) return {};
  const auto writes = former_process.writes();
  return writes && writes->low > 0 ? std::optional(former_process.loss()) : std::nullopt;
}

// Clients may have made as many more between the last poll and a shutdown.
long long ChangesInLastSeconds(const std::deque<WriteMark>& marks) {
  constexpr Duration kLastSeconds = std::chrono::seconds(2);
  const WriteMark* earlier = &marks.front();
  for (const WriteMark& mark : marks)
    if (marks.back().end - mark.end >= kLastSeconds) earlier = &mark;
  return marks.back().changes.value_or(0) - earlier->changes.value_or(0);
}

// The snapshot of a server without replicas has no such offset. But a clean shutdown saves all keys, so a file that
// lacks many of them is older. `marks` are those of the former process.
bool HasLoadedOlderSnapshot(const Dataset& before, const WriteMarks& marks, const Info& info) {
  constexpr long long kMinMissingKeys = 10, kKeysPerMissingKey = 10;
  const bool was_watched = marks.replication_id == before.replication_id && marks.marks.size() >= 2;
  if (!was_watched || before.run_id == info.run_id || info.aof_enabled != false || !info.loaded_keys || !info.databases)
    return false;
  const long long permanent_before = before.keys - before.expiring_keys;
  long long permanent = 0;
  for (const Database& database : *info.databases)
    permanent += database.keys - std::min(database.expires, database.keys);
  // Keys may have expired just before the shutdown, and clients may have deleted some since the start.
  const long long missing = std::min(permanent_before - permanent, before.keys - *info.loaded_keys);
  return missing >= std::max(kMinMissingKeys, permanent_before / kKeysPerMissingKey) &&
         missing / 2 > ChangesInLastSeconds(marks.marks) && marks.marks.back().unsaved_changes >= missing;
}

const NodeSettings* CurrentSettings(const NodeLook& look, const WatchedNode& node, Instant at) {
  return look.settings ? &*look.settings : node.settings.At(at);
}

}  // namespace

IncidentWatch::IncidentWatch() : incidents_(IncidentKinds()) {}

void IncidentWatch::Configure(const DeploymentOptions& options) {
  declared_ = DeclaredDurability(options.persistence);
  expects_replicas_ = options.expected_replicas > 0;
  if (declared_ == Durability::kCache) ForgetDataset();
  DropSettledLosses();
}

// The tickets ask the operator to set or correct the key `persistence`, so that ends them.
void IncidentWatch::DropSettledLosses() {
  if (declared_) losses_.Forget(kUndeclaredLoss);
  if (declared_ == Durability::kCache) losses_.Forget(kLostData);
  if (declared_ == Durability::kDeclared) return;
  losses_.Forget(kFlushed);
  losses_.Forget(kEvicted);
}

bool IncidentWatch::ObserveNode(const NodeLook& look, WatchedNode& node, const Membership& members, Instant at,
                                const Now& now) {
  const bool is_master = look.node == members.master();
  // If the master has been down since the start, only the state file can tell it from a server that takes its address.
  if (is_master && !look.info && node.run_id.empty() && !node.lineage.keys && served_) {
    node.lineage.keys = served_->keys;
    node.lineage.last_seen = at;
  }
  if (!look.info) return false;
  const Info& info = *look.info;
  const bool restarted = is_master && HasRestarted(node, info);
  if (restarted) incidents_.Happened("restart", look.node, now.Unix(at));
  if (declared_ == Durability::kCache) return restarted;

  const bool is_serving = is_master && IsLoadedMaster(info);
  const bool has_replicas = expects_replicas_ || members.nodes.all().size() > 1 || info.connected_replicas > 0;
  const Durability observed = ObservedDurability(info, CurrentSettings(look, node, at), has_replicas);
  // Otherwise a loss is judged by the set-up before it, because the server may have lost its configuration, too.
  if (is_serving && !observed_) observed_ = observed;

  const bool in_use = info.role == Role::kReplica ? info.link_up == true : is_serving;
  const bool lost_keys = node.dataset.Step(info, in_use, at, served_);
  const std::optional<Loss> lost_writes = restarted && !lost_keys ? LostInRestart(look, node) : std::nullopt;
  const bool is_older = is_serving && !has_replicas && served_ && members.nodes.stale_after() <= kLastPollWithin &&
                        HasLoadedOlderSnapshot(*served_, node.marks, info);
  const bool was_reset = (lost_keys || lost_writes || is_older) && RecordLoss(Removal::kReset, look.node, at);
  if (was_reset) {
    if (CauseOfRemoval(Removal::kReset, durability()) == &kLostData) node.dataset.CountReset();
    incidents_.Happened(lost_keys ? "dataset_reset" : "older_data", look.node, now.Unix(at));
    if (lost_writes) incidents_.Lost("older_data", *lost_writes);
  }
  if (is_serving && served_) {
    if (WasFlushed(*served_, info) && RecordLoss(Removal::kFlush, look.node, at))
      incidents_.Happened("flush", look.node, now.Unix(at));
    if (HasEvicted(*served_, info)) RecordLoss(Removal::kEviction, look.node, at);
  }
  if (is_serving && node.dataset.last()) RecordServed(*node.dataset.last(), info, observed);
  return restarted || was_reset;
}

// With any other durability, the canary's own counter reports the loss.
void IncidentWatch::ObserveCanary(const WriteLook& look, Instant at) {
  if (look.found_loss && durability() == Durability::kUnknown) RecordLoss(Removal::kReset, look.node, at);
}

bool IncidentWatch::RecordLoss(Removal removal, const std::string& node, Instant at) {
  const Cause* cause = CauseOfRemoval(removal, durability());
  if (cause == nullptr) return false;
  losses_.Add(*cause, node, at);
  ++dataset_revision_;
  return true;
}

void IncidentWatch::RecordServed(Dataset dataset, const Info& master, Durability observed) {
  if (durability() == Durability::kDeclared) {
    dataset.databases = master.databases.value_or(std::vector<Database>());
    dataset.flushes_total = master.flushes_total;
    dataset.evicted_keys_total = master.evicted_keys_total;
  }
  const bool is_similar = served_ && observed_ == observed && served_->replication_id == dataset.replication_id &&
                          served_->flushes_total == dataset.flushes_total &&
                          std::abs(dataset.keys - keys_at_revision_) <= keys_at_revision_ / 4;
  observed_ = observed;
  served_ = std::move(dataset);
  if (is_similar) return;
  keys_at_revision_ = served_->keys;
  ++dataset_revision_;
}

JsonValue IncidentWatch::Save(const Now& now) const {
  JsonObject saved;
  if (served_) saved.emplace_back("served", ToJson(*served_));
  if (observed_) saved.emplace_back("durability", ToJson(*observed_));
  saved.emplace_back("losses", losses_.Save(now));
  return saved;
}

void IncidentWatch::Restore(JsonView saved, const Now& now) {
  if (declared_ == Durability::kCache) return;
  served_ = ReadDataset(saved["served"]);
  observed_ = ReadObservedDurability(saved["durability"]);
  losses_.Recall(kLostData, "", saved["lost_unix_seconds"], now);  // Versions up to 0.4 saved only this time.
  losses_.Restore(saved["losses"], now);
  DropSettledLosses();
}

void IncidentWatch::ObserveEvent(const SentinelEvent& event, const std::string& master, const Now& now) {
  if (auto known = kKindByEvent.find(event.name); known != kKindByEvent.end())
    incidents_.Happened(known->second, master, now.unix_seconds);
  else if (event.name.starts_with("-failover-abort-"))  // Each version may have reasons of its own.
    incidents_.Happened("failover_aborted", master, now.unix_seconds);
}
