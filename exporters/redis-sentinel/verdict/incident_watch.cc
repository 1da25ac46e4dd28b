#include "exporters/redis-sentinel/verdict/set_parts.h"

#include <algorithm>
#include <cstdlib>
#include <map>
#include <utility>

#include "exporters/redis-sentinel/causes.h"
#include "exporters/redis-sentinel/verdict/data/departure.h"
#include "exporters/redis-sentinel/verdict/data/flush.h"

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
  const long long permanent_before = before.keys - before.expiring_keys - before.keys_with_expiring_fields;
  const auto permanent = static_cast<long long>(CountKeys(*info.databases).permanent);
  // Keys may have expired just before the shutdown, and clients may have deleted some since the start.
  const long long missing = std::min(permanent_before - permanent, before.keys - *info.loaded_keys);
  return missing >= std::max(kMinMissingKeys, permanent_before / kKeysPerMissingKey) &&
         missing / 2 > ChangesInLastSeconds(marks.marks) && marks.marks.back().unsaved_changes >= missing;
}

const NodeSettings* CurrentSettings(const NodeLook& look, const WatchedNode& node, Instant at) {
  return look.settings ? &*look.settings : node.settings.At(at);
}

// Whether the node shows the data that clients have. A replica stands in for a master that the exporter never reaches.
bool ShowsServedData(const NodeLook& look, const Membership& members) {
  const Info& info = look.info.value();
  if (info.loading == true || info.async_loading == true || info.sync_in_progress == true) return false;
  if (look.node == members.master()) return IsLoadedMaster(info);
  const WatchedNode& master = members.nodes.Of(members.master());
  const bool follows_master = info.link_up == true && info.master && members.IsMaster(*info.master);
  return follows_master && master.last && master.answered == Instant();
}

}  // namespace

IncidentWatch::IncidentWatch() : incidents_(IncidentKinds()) {}

void IncidentWatch::Configure(const DeploymentOptions& options) {
  losses_.Configure(options);
  transient_ = options.transient;
  expects_replicas_ = options.expected_replicas > 0;
  has_canary_ = options.canary.interval > Duration::zero();
}

void IncidentWatch::ForgetDataset() {
  served_ = before_freeing_ = std::nullopt;
  missed_ = {};
}

bool IncidentWatch::ObserveNode(const NodeLook& look, WatchedNode& node, const Membership& members, Instant at,
                                const Now& now) {
  losses_.DropEnded(now.unix_seconds);
  const bool is_master = look.node == members.master();
  // If the master has been down since the start, only the state file can tell it from a server that takes its address.
  if (is_master && !look.info && node.run_id.empty() && !node.lineage.keys && served_) {
    node.lineage.keys = served_->keys;
    node.lineage.last_seen = at;
  }
  lost_in_change_ = 0;
  missed_.ObserveNode(look, node);
  if (!look.info) return false;
  const Info& info = *look.info;
  const bool restarted = is_master && HasRestarted(node, info);
  if (restarted) incidents_.Happened("restart", look.node, now.Unix(at));

  const bool is_serving = ShowsServedData(look, members);
  const bool has_replicas = expects_replicas_ || members.nodes.all().size() > 1 || info.connected_replicas > 0;
  const Durability observed = ObservedDurability(info, CurrentSettings(look, node, at), has_replicas);
  // Otherwise a loss is judged by the set-up before it, because the server may have lost its configuration, too.
  if (is_serving && !observed_) observed_ = observed;

  const bool in_use = info.role == Role::kReplica ? info.link_up == true : is_serving;
  const bool has_moved = is_master && !served_at_.empty() && served_at_ != look.node;
  std::optional<Removal> reset = node.dataset.Step(info, in_use, {at, now.Unix(at)}, served_, transient_, has_moved);
  const bool lost_keys = reset == Removal::kReset;
  const std::optional<Loss> lost_writes = restarted && !lost_keys ? LostInRestart(look, node) : std::nullopt;
  const bool is_older = is_serving && !has_replicas && served_ && members.nodes.stale_after() <= kLastPollWithin &&
                        HasLoadedOlderSnapshot(*served_, node.marks, info);
  // An operator who restores a snapshot returns to older data on purpose.
  const bool is_repair =
      is_serving && info.databases && served_ && losses_.DropRepaired(*served_, info, now.unix_seconds);
  if ((lost_writes || is_older) && !is_repair && !lost_keys) reset = Removal::kOlderData;
  const Cause* cause = reset ? CauseOfRemoval(*reset, durability()) : nullptr;
  if (cause == &kLostData) node.dataset.CountReset();
  if (cause != nullptr) {
    incidents_.Happened(reset == Removal::kOlderData ? "older_data" : "dataset_reset", look.node, now.Unix(at));
    if (lost_writes) incidents_.Lost("older_data", *lost_writes);
  }
  if (is_master && is_serving) {
    const double writes = missed_.ObserveMaster(look.node, info, at);
    served_at_ = look.node;
    const bool is_reported = lost_keys || (reset == Removal::kOlderData && !has_moved);
    if (writes > 0 && !is_repair && !is_reported) {
      const Removal removal = missed_.may_be_copy() ? Removal::kPossibleReset : Removal::kStaleMaster;
      RecordLoss({.removal = removal, .node = look.node, .noticed = now.unix_seconds, .writes = writes}, now);
      if (has_moved && !missed_.may_be_copy()) lost_in_change_ = writes;
    }
  }
  const bool has_size = is_serving && info.databases && node.dataset.last();
  if (has_size && served_)
    CompareWithServed(look, node.dataset, reset, now);
  else if (is_master && reset)
    RecordLoss({.removal = *reset, .node = look.node, .noticed = now.unix_seconds}, now);
  if (has_size) RecordServed(*node.dataset.last(), observed);
  return restarted || cause != nullptr;
}

void IncidentWatch::CompareWithServed(const NodeLook& look, const DatasetWatch& watch, std::optional<Removal> reset,
                                      const Now& now) {
  // The number of keys in a full server also varies with the size of their values.
  constexpr double kMassEvictionShare = 0.8;
  Dataset& before = served_.value();
  const Info& info = look.info.value();
  const std::vector<Database> databases = WithoutTransient(info.databases.value(), transient_);
  const std::vector<Database> former_databases = WithoutTransient(*before.databases, transient_);
  DataLoss loss{.removal = Removal::kEviction, .node = look.node, .noticed = now.unix_seconds};
  const double evicted = CountSince(before, info, &Info::evicted_keys_total);
  // Redis does not say from which database it has evicted.
  const double former_cached_keys = CountKeys(*before.databases).all - CountKeys(former_databases).all;
  const double cached_keys = std::max(former_cached_keys, CountKeys(*info.databases).all - CountKeys(databases).all);
  if (evicted > cached_keys) RecordLoss(loss, now);
  const double missing_keys = reset == Removal::kPossibleReset ? 0 : AsDouble(watch.missing_keys());
  const double decline = before.baseline.all - (watch.started_empty() ? 0 : CountKeys(databases).all);
  // These policies evict only keys with an expiry, so they have not taken the jobs that workers drain meanwhile.
  const double lost_expiring_keys =
      std::max(0.0, CountKeys(former_databases).expiring() - CountKeys(databases).expiring());
  const double lasting_evicted =
      info.memory_policy.starts_with("volatile-") ? std::min(evicted, lost_expiring_keys) : evicted;
  before.removed_keys = std::min(decline, before.removed_keys + missing_keys + lasting_evicted);
  const double half = before.baseline.all / 2;
  const bool has_lost_half = missing_keys + lasting_evicted > 0 && before.removed_keys > half;
  const bool has_cache = cached_keys > 0 || (before.is_from_state_file && !transient_.empty());
  const bool may_be_cached_keys = has_cache && (evicted > 0 || before.evicted_keys_total > 0);
  if (has_lost_half && may_be_cached_keys && missing_keys <= half)
    reset = reset.value_or(Removal::kPossibleEviction);
  else if (has_lost_half && missing_keys > 0)
    reset = Removal::kReset;
  else if (lasting_evicted > 0 && before.removed_keys > before.baseline.all * kMassEvictionShare)
    reset = Removal::kMassEviction;

  if (reset) {
    loss.removal = *reset;
    loss.is_inferred = reset == Removal::kPossibleEviction;
    const bool shows_in_keys = reset != Removal::kOlderData || decline >= before.baseline.all / 10;
    if (decline <= 0 && former_cached_keys > 0) {
      loss.databases = NumbersOf(*before.databases);
      for (const Database& database : former_databases) loss.databases.erase(database.number);
    } else if (shows_in_keys) {
      const bool is_one_step = CountKeys(former_databases).all == before.baseline.all;
      if (is_one_step || loss.is_inferred) loss.databases = NumbersOf(former_databases);
      loss.had = before.baseline;
      loss.left = CountKeys(databases, loss.databases);
      loss.memory_bytes = before.memory_bytes;
    }
    if (reset != Removal::kOlderData) before.removed_keys = 0;
    RecordLoss(loss, now);
  }
  // The baseline follows a decline that is mostly the work of clients and expiry.
  if (before.removed_keys < decline / 2) before.removed_keys = 0;

  const std::optional<Dataset> earlier = std::exchange(before_freeing_, std::nullopt);
  if (!reset || loss.is_inferred) DetectFlush(earlier ? *earlier : before, look, now);
}

void IncidentWatch::DetectFlush(const Dataset& before, const NodeLook& look, const Now& now) {
  const Flush flush = FindFlush(before, look.info.value(), transient_, has_canary_, now.unix_seconds);
  if (flush.may_follow) before_freeing_ = before;
  if (flush.databases.empty() || durability() == Durability::kCache) return;
  RecordLoss({.removal = flush.is_proven ? Removal::kFlush : Removal::kPartialFlush,
              .node = look.node,
              .noticed = now.unix_seconds,
              .databases = flush.databases,
              .had = CountKeys(*before.databases, flush.databases),
              .left = CountKeys(look.info->databases.value(), flush.databases),
              .is_inferred = flush.is_inferred,
              .memory_bytes = before.memory_bytes},
             now);
  incidents_.Happened("flush", look.node, now.unix_seconds);
}

void IncidentWatch::ObserveChange(const FailoverFact& change, double lost_writes, const Now& now) {
  if (lost_writes > 0)
    RecordLoss(
        {.removal = Removal::kFailover, .node = change.to, .noticed = change.unix_seconds, .writes = lost_writes}, now);
}

void IncidentWatch::ObserveCanary(const WriteLook& look, const Now& now) {
  losses_.DropEnded(now.unix_seconds);
  if (look.lost_writes > 0)
    RecordLoss(
        {.removal = Removal::kCanary, .node = look.node, .noticed = now.unix_seconds, .writes = look.lost_writes}, now);
}

void IncidentWatch::RecordLoss(DataLoss loss, const Now& now) {
  if (observed_) loss.observed = *observed_;
  losses_.Add(loss, now.unix_seconds);
}

void IncidentWatch::RecordServed(Dataset dataset, Durability observed) {
  dataset.removed_keys = served_ ? std::max(0.0, served_->removed_keys) : 0;
  dataset.baseline =
      dataset.removed_keys > 0 ? served_->baseline : CountKeys(WithoutTransient(*dataset.databases, transient_));
  const bool is_similar = served_ && observed_ == observed && served_->replication_id == dataset.replication_id &&
                          served_->flushes_total == dataset.flushes_total &&
                          NumbersOf(*served_->databases) == NumbersOf(*dataset.databases) &&
                          served_->aof_base_bytes == dataset.aof_base_bytes &&
                          std::abs(dataset.keys - keys_at_revision_) <= keys_at_revision_ / 4;
  observed_ = observed;
  served_ = std::move(dataset);
  if (is_similar) return;
  keys_at_revision_ = served_->keys;
  ++dataset_revision_;
}

JsonValue IncidentWatch::Save() const {
  JsonObject saved;
  if (served_) saved.emplace_back("served", ToJson(*served_));
  if (observed_) saved.emplace_back("durability", ToJson(*observed_));
  saved.emplace_back("missed_writes", missed_.Save());
  losses_.SaveTo(saved);
  return saved;
}

void IncidentWatch::Restore(JsonView saved) {
  served_ = ReadDataset(saved["served"]);
  observed_ = ReadObservedDurability(saved["durability"]);
  missed_.Restore(saved["missed_writes"]);
  losses_.Restore(saved);
}

void IncidentWatch::ObserveSplitBrain(bool is_split, const std::string& master, std::set<std::string> others,
                                      const Now& now) {
  if (std::exchange(is_split_, is_split) == is_split) return;
  if (!is_split) return incidents_.Happened("one_master", master.empty() ? "one server" : master, now.unix_seconds);
  if (!master.empty()) others.insert(master);
  const std::string names = others.size() > 1 ? Joined({others.begin(), others.end()}) : "two masters";
  incidents_.Happened("two_masters", names, now.unix_seconds);
}

void IncidentWatch::ObserveEvent(const SentinelEvent& event, const std::string& master, const Now& now) {
  if (auto known = kKindByEvent.find(event.name); known != kKindByEvent.end())
    incidents_.Happened(known->second, master, now.unix_seconds);
  else if (event.name.starts_with("-failover-abort-"))  // Each version may have reasons of its own.
    incidents_.Happened("failover_aborted", master, now.unix_seconds);
}
