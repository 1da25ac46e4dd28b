#include "exporters/redis-sentinel/verdict/members/membership.h"

#include <algorithm>
#include <cmath>
#include <tuple>
#include <utility>

#include "common/system/errors.h"

using namespace std::chrono_literals;

namespace {

constexpr std::size_t kMaxNodes = 200, kMaxReplicationIds = 100;
// The state file must stay small even with 200 masters.
constexpr std::size_t kMaxSavedNodes = 6;
constexpr long long kMaxKeys = 1LL << 50;

// The run ID that a Sentinel reports takes precedence, because 127.0.0.1 leads the exporter to a different server.
const std::string& RunIdOf(const NodesByName& nodes, const std::string& name) {
  static const std::string kUnknown;
  auto node = nodes.find(name);
  if (node == nodes.end()) return kUnknown;
  return node->second.reported_run_id.empty() ? node->second.run_id : node->second.reported_run_id;
}

// Whether a newly found process holds a different data set. A former master may come back without its replication ID.
// It then has the keys of its last snapshot, or none, plus what clients have written since it started. A tenth more
// keys indicate a different server. So do a tenth fewer, if the process was already running while ours still was.
bool HasOtherKeys(long long keys, long long ours, const Info& info, const Lineage& lineage, Instant at) {
  const long long loaded = keys - std::min(keys, info.unsaved_changes.value_or(0));
  const bool ran_before = lineage.keys && info.uptime && at - *info.uptime < lineage.last_seen - 1s;
  return 10 * (loaded - ours) > ours || (ran_before && keys > 0 && 10 * (ours - keys) > ours);
}

void RecordPartners(const Info& info, std::set<std::string>& partners) {
  if (partners.size() > kMaxNodes) partners.clear();
  if (info.link_up == true && info.master) partners.insert(ToText(*info.master));
  if (!info.replicas) return;
  for (auto& replica : *info.replicas) partners.insert(ToText(replica.address));
}

}  // namespace

bool IsKnownAddress(const NodesByName& nodes, const std::string& address) {
  return nodes.contains(address) ||
         std::ranges::any_of(nodes, [&](auto& item) { return item.second.lineage.partners.contains(address); });
}

bool IsSame(const NodesByName& nodes, const std::string& node, const std::string& other) {
  if (node == other) return true;
  const std::string& run_id = RunIdOf(nodes, node);
  return !run_id.empty() && run_id == RunIdOf(nodes, other);
}

bool IsKnown(const NodesByName& nodes, const std::string& node) { return !RunIdOf(nodes, node).empty(); }

bool IsForeign(const NodesByName& nodes, const std::string& name) {
  auto node = nodes.find(name);
  if (node == nodes.end() || node->second.info() == nullptr) return false;
  const Info& info = *node->second.info();
  const Lineage& lineage = node->second.lineage;
  if (info.role == Role::kReplica) return lineage.replaced;
  // Calling a second master foreign would hide a split brain, so at an address of the set that needs evidence.
  const bool is_our_address = lineage.was_announced || lineage.is_listed;
  return info.role == Role::kMaster && lineage.run_id != info.run_id && (!is_our_address || lineage.replaced);
}

void NodeRegistry::Configure(const DeploymentOptions& options) {
  stale_after_ = HoldsFor(options.look_interval, options.look_deadline);
  slow_after_ = options.query_timeout.limit / 4;
  forget_after_ = options.forget_after;
  forget_last_replica_after_ = options.forget_last_replica_after;
  has_sentinels_ = !options.standalone();
  // The canary increments its key, and renews its expiry.
  canary_writes_per_second_ = options.canary.interval > Duration::zero() ? 2 / Seconds(options.canary.interval) : 0;
  if (options.redis_nodes) return;
  // No later poll would correct the last one.
  for (auto& [name, node] : nodes_) {
    WatchedNode polled = std::exchange(node, {});
    node.listed = polled.listed;
    node.reported_run_id = std::move(polled.reported_run_id);
    node.lineage = std::move(polled.lineage);
  }
}

void NodeRegistry::ForgetReached() {
  for (auto& [name, node] : nodes_) node.reached = false;
}

WatchedNode& NodeRegistry::Add(const std::string& name) {
  WatchedNode& node = nodes_[name];
  if (auto recalled = recalled_.extract(name)) node.lineage = std::move(recalled.mapped());
  return node;
}

void NodeRegistry::List(const HostPort& address, const std::string& run_id, Instant at) {
  if (address.port == 0 && !IsUnixSocket(address.host)) return;
  const std::string name = ToText(address);
  if (nodes_.size() >= kMaxNodes && !nodes_.contains(name)) return;
  WatchedNode& node = Add(name);
  node.listed = at;
  node.lineage.is_listed = has_sentinels_;
  if (!run_id.empty()) node.reported_run_id = run_id;
}

void NodeRegistry::MarkReplaced(const std::set<std::string>& expected) {
  for (auto& [name, node] : nodes_) node.was_replaced = !expected.contains(name) && node.info() == nullptr;
}

bool NodeRegistry::IsForgotten(const WatchedNode& node, const std::string& master, Instant now) const {
  const Info* of_master = Of(master).info();
  const bool has_other_replica = of_master != nullptr && of_master->connected_replicas > 0;
  const bool was_detached = node.info() != nullptr && node.info()->link_up != false;
  const bool is_missed = !has_sentinels_ && !has_other_replica && !was_detached;
  return now - node.listed > std::max(forget_after_, is_missed ? forget_last_replica_after_ : Duration());
}

std::vector<std::string> NodeRegistry::DropUnlisted(const std::string& master, Instant now) {
  std::vector<std::string> dropped;
  for (auto& [name, node] : nodes_)
    if (name != master && (node.was_replaced || IsForgotten(node, master, now))) dropped.push_back(name);
  for (auto& name : dropped) nodes_.erase(name);
  return dropped;
}

std::set<std::string> NodeRegistry::Names(const std::string& master, Instant now) const {
  std::set<std::string> names;
  for (auto& [name, node] : nodes_)
    if (name == master || !IsForgotten(node, master, now)) names.insert(name);
  return names;
}

WatchedNode* NodeRegistry::Find(const std::string& name) {
  auto node = nodes_.find(name);
  return node == nodes_.end() ? nullptr : &node->second;
}

const WatchedNode& NodeRegistry::Of(const std::string& name) const {
  static const WatchedNode kUnknown;
  auto node = nodes_.find(name);
  return node == nodes_.end() ? kUnknown : node->second;
}

void NodeRegistry::Observe(const RedisEvidence& e, const NodeLook& look, Result result, Standing standing) {
  WatchedNode& node = nodes_.at(look.node);
  if (look.info) CountRejections(look, standing, e.end, node);
  if (node.last && node.last->is_distant != look.is_distant) node.quickest_poll.reset();
  node.last = look;
  if (node.result != Result::kOk) node.writable_since = e.end;
  node.result = result;
  node.begin = e.begin;
  node.end = e.end;
  // The quickest poll shows the distance, and a long response needs a second round trip.
  const Duration took = e.end - e.begin;
  if (look.info) node.quickest_poll = std::min(took, node.quickest_poll.value_or(took));
  if (took > slow_after_ + 2 * node.quickest_poll.value_or(Duration())) node.slow = e.end;
  if (look.renames) node.renames = *look.renames && !renames_work_;
  if (!look.info) {
    node.silence = {node.silence ? node.silence->first : e.begin, e.begin};
    // A refused connection means that the process is gone. A firewall can refuse too, so any response withdraws this.
    if (!node.refused && IsRefused(look.status)) node.refused = e.end;
    return;
  }
  const Info& info = *look.info;
  node.answered = e.end;
  node.refused.reset();
  node.silence.reset();
  node.clients = info.connected_clients.value_or(0);
  node.busy_errors = info.busy_errors_total;
  node.rejected_connections.Observe(info.rejected_connections_total.value_or(0), e.end);
  // A replica begins each attempt without a password, whether it has a wrong one or none.
  node.rejected_logins.Observe(ErrorCount(info, "NOAUTH"), e.end);
  node.full_copies.Observe(info.full_syncs_total.value_or(0), e.end);
  if (HasRestarted(node, info)) {
    node.settings.Forget();
    node.was_diskless = false;
  }
  if (look.settings && look.settings->loads_diskless == true) node.was_diskless = true;
  if (look.settings) node.settings.See(*look.settings, e.end, kSettingsInterval + stale_after_);
  // The Sentinels will report the new run ID as well.
  if (HasRestarted(node, info) && !IsLoopback(look.node)) node.reported_run_id = info.run_id;
  if (info.uptime && info.run_id != node.run_id)
    node.restarts.Observe(Seconds(e.end - Instant()) - static_cast<double>(info.uptime->count()), e.end);
  if (!info.run_id.empty()) node.run_id = info.run_id;
  auto identity = [&lineage = node.lineage] {
    return std::tuple(lineage.run_id, lineage.compared_run_id, lineage.was_announced);
  };
  const auto identity_before = identity();
  TraceLineage(info, standing, e.end, node.lineage);
  revision_ += identity() != identity_before;
  if (!IsLoadedMaster(info)) return node.master_since.reset();
  if (!node.master_since) node.master_since = e.end;
  Remember(info, e.begin, e.end, node.marks);
  node.pace.Step(info, e.end);
}

// `node` still holds the previous poll.
void NodeRegistry::CountRejections(const NodeLook& look, Standing standing, Instant at, WatchedNode& node) {
  const Info& info = look.info.value();
  const bool is_master = standing != Standing::kNotAnnounced;
  if (is_master && node.info() != nullptr)
    work_.Add(*node.info(), info, canary_writes_per_second_ * Seconds(at - node.end));
  const long long writes = ErrorCount(info, "OOM") + ErrorCount(info, "NOREPLICAS") + ErrorCount(info, "READONLY");
  node.rejected_writes.Observe(writes, work_.writes(), 0, at);

  if (!is_master) node.rejected_clients = node.denied_writes = {};
  if (!is_master || (DeniedCommands(info) > 0 && !look.rejected)) return;
  const RejectedCalls calls = look.rejected.value_or(RejectedCalls());
  node.denied_writes.Observe(std::min(calls.writes - writes, ErrorCount(info, "NOPERM")), work_.writes(), 0, at);
  // A replica with a wrong password logs in about once a second, and has a cause of its own.
  constexpr double kLoginsPerReplica = 1.5;
  const auto disconnected = std::ranges::count_if(
      nodes_, [](auto& entry) { return entry.second.info() != nullptr && entry.second.info()->link_up == false; });
  const long long requests = ErrorCount(info, "WRONGPASS") + DeniedCommands(info) - calls.housekeeping -
                             node.early_greetings.Count(info, calls);
  node.rejected_clients.Observe(requests, work_.reads() + work_.writes(),
                                kLoginsPerReplica * static_cast<double>(disconnected), at);
}

// A server belongs to the set if clients are sent to it, or if it shares the history of the data that they wrote.
void NodeRegistry::TraceLineage(const Info& info, Standing standing, Instant at, Lineage& lineage) {
  const auto keys = KeysOf(info);
  const bool prefers_master = master_keys_ && (!lineage.keys || lineage.is_recalled);
  const std::optional<long long> ours = prefers_master ? master_keys_ : lineage.keys;
  const bool awaits_master = lineage.is_recalled && !master_keys_ && standing == Standing::kNotAnnounced;
  if (lineage.compared_run_id != info.run_id && ours && !awaits_master && !info.loading.value_or(false)) {
    lineage.compared_run_id = info.run_id;
    lineage.other_keys = keys && HasOtherKeys(*keys, *ours, info, lineage, at);
  }
  const bool restarted = !lineage.run_id.empty() && lineage.run_id != info.run_id;
  // Without a responding Sentinel, nothing confirms that clients are still sent to this address.
  const bool doubtful = standing == Standing::kAnnouncedUnconfirmed && restarted && lineage.other_keys;
  const bool serves_clients = info.role == Role::kMaster && standing != Standing::kNotAnnounced && !doubtful;
  if (serves_clients) {
    lineage.was_announced = true;
    if (!info.loading.value_or(false)) master_keys_ = keys;
    // The second ID is that of its predecessor, which this process may never have seen as the master.
    RecallHistory(info.second_replication_id, at);
    RecallHistory(info.replication_id, at);
  }
  while (replication_ids_.size() > kMaxReplicationIds)
    replication_ids_.erase(std::ranges::min_element(replication_ids_, {}, [](auto& entry) { return entry.second; }));
  const bool descends = replication_ids_.contains(info.second_replication_id);
  // A new process that loaded old data has a second replication ID without having been promoted.
  const bool shares_history =
      replication_ids_.contains(info.replication_id) || (descends && (!restarted || lineage.is_recalled));
  if (serves_clients || shares_history) {
    lineage.run_id = info.run_id;
    lineage.keys = keys;
    lineage.last_seen = at;
    lineage.is_recalled = false;
    RecordPartners(info, lineage.partners);
  }
  if (info.role != Role::kReplica) {
    lineage.replaced = lineage.run_id != info.run_id && lineage.other_keys && !descends;
    return;
  }
  // Two deployments may list one replica. It is foreign if it has the data of a master that no Sentinel here knows.
  // That takes two polls in a row, because its master may have begun a new history that has not been polled yet.
  const bool follows_unlisted = info.link_up == true && info.master && !nodes_.contains(ToText(*info.master));
  const bool other_history = !info.replication_id.empty() && !replication_ids_.empty() && !shares_history;
  lineage.replaced = follows_unlisted && other_history && lineage.run_id.empty();
  if (follows_unlisted && other_history) lineage.run_id.clear();
}

void NodeRegistry::MarkAnnounced(const std::string& name, bool promoted) {
  WatchedNode& master = Add(name);
  master.lineage.was_announced = true;
  if (promoted && master.renames) TrustRenames();
}

void NodeRegistry::RecallHistory(const std::string& replication_id, Instant at) {
  if (!replication_id.empty()) replication_ids_[replication_id] = at;
}

void NodeRegistry::TrustRenames() {
  renames_work_ = true;
  for (auto& [other, node] : nodes_) node.renames = false;
}

JsonValue NodeRegistry::Save(const Now& now) const {
  JsonObject saved;
  auto add = [&](const std::string& name, const Lineage& lineage) {
    if (saved.size() == kMaxSavedNodes || lineage.run_id.empty() || !lineage.keys) return;
    JsonObject entry = {{"run_id", lineage.run_id},
                        {"keys", *lineage.keys},
                        {"seen_unix_seconds", std::floor(now.Unix(lineage.last_seen))},
                        {"announced", lineage.was_announced}};
    if (lineage.compared_run_id != lineage.run_id) {
      entry.emplace_back("compared_run_id", lineage.compared_run_id);
      entry.emplace_back("other_keys", lineage.other_keys);
    }
    saved.emplace_back(name, std::move(entry));
  };
  for (auto& [name, node] : nodes_) add(name, node.lineage);
  for (auto& [name, lineage] : recalled_) add(name, lineage);
  return saved;
}

void NodeRegistry::Restore(JsonView saved, const Now& now) {
  for (auto& [name, entry] : saved.Members()) {
    if (recalled_.size() == kMaxSavedNodes) break;
    Lineage& lineage = recalled_[std::string(name)];
    lineage.is_recalled = true;
    lineage.was_announced = entry["announced"].Bool() == true;
    lineage.run_id = entry["run_id"].String().value_or("");
    lineage.keys = std::clamp(entry["keys"].Integer().value_or(0), 0LL, kMaxKeys);
    const double seen = entry["seen_unix_seconds"].Number().value_or(0);
    lineage.last_seen = now.AtUnix(std::min(std::max(seen, 0.0), now.unix_seconds));
    lineage.compared_run_id = entry["compared_run_id"].String().value_or(lineage.run_id);
    lineage.other_keys = entry["other_keys"].Bool() == true;
  }
  for (auto& [name, node] : nodes_) Add(name);
}
