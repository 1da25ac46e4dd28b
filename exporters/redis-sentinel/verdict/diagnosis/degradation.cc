// The faults of servers that respond and replicate.
#include <algorithm>

#include "exporters/redis-sentinel/verdict/diagnosis/diagnosis.h"
#include "exporters/redis-sentinel/verdict/diagnosis/tickets.h"

namespace {

bool LacksPersistence(const Info& info, const std::string& promised) {
  constexpr long long kSnapshotPatienceSeconds = 7200;
  if (IsNeverPromoted(info)) return false;
  const bool lacks_aof = info.aof_enabled == false;
  const bool lacks_snapshot =
      info.unsaved_changes > 0 && info.server_time_microseconds && info.rdb_last_save_unix &&
      *info.server_time_microseconds / 1'000'000 - *info.rdb_last_save_unix > kSnapshotPatienceSeconds;
  return (promised == "aof" && lacks_aof) || (promised == "rdb" && lacks_snapshot) ||
         (promised == "any" && lacks_aof && lacks_snapshot);
}

const Cause* CauseOfRejections(const Rejections& rejections, const Cause& many, const Cause& few, Instant now) {
  if (!rejections.Persist(now)) return nullptr;
  return rejections.AreHarmful(now) ? &many : &few;
}

std::vector<const Cause*> FaultsOfMaster(const SetSnapshot& set, const WatchedNode& node) {
  constexpr double kAdvisableBacklogSeconds = 60;
  std::vector<const Cause*> causes;
  const bool rejects_sentinels = set.quorum && set.quorum->obstacle == &kSentinelsRejected;
  if (!rejects_sentinels)
    causes.push_back(CauseOfRejections(node.RejectedClients(set.nodes.now.at), kRejectsManyClients, kRejectsSomeClients,
                                       set.nodes.now.at));
  const std::optional<double> backlog = BacklogSeconds(node);
  if (backlog && *backlog >= set.options.objectives.backlog_seconds && *backlog < kAdvisableBacklogSeconds)
    causes.push_back(&kShortBacklog);
  return causes;
}

// Some of the entries may be null.
std::vector<const Cause*> FaultsOfNode(const SetSnapshot& set, const std::string& name, const Info& info) {
  const WatchedNode& node = set.nodes.all.at(name);
  const Instant now = set.nodes.now.at;
  const bool is_replica = info.role == Role::kReplica;
  std::vector<const Cause*> causes;
  if (name == set.nodes.announced) causes = FaultsOfMaster(set, node);
  causes.push_back(is_replica ? CauseOfRejections(node.rejected_writes, kWritesToReplica, kSomeWritesToReplica, now)
                              : CauseOfRejections(node.rejected_writes, kRejectsManyWrites, kRejectsSomeWrites, now));
  if (is_replica && info.replica_read_only == false)
    causes.push_back(node.local_writes.AreHarmful(now) ? &kWritesStayOnReplica : &kWritableReplica);
  if (IsInLoop(set.nodes, name)) causes.push_back(&kReplicationLoop);
  if (LacksPersistence(info, set.options.persistence)) causes.push_back(&kPersistenceOff);
  return causes;
}

// The canary may prove that the master is up, while INFO keeps failing at each of its addresses.
std::optional<std::string> LastingErrorOfMaster(const SetSnapshot& set) {
  constexpr Duration kLongSilence = std::chrono::seconds(15);
  const WatchedNodes& nodes = set.nodes;
  const bool responds = std::ranges::any_of(nodes.all, [&](auto& entry) {
    return nodes.Answer(entry.first) != nullptr && IsSame(nodes.all, entry.first, nodes.announced);
  });
  if (responds || !set.options.redis_nodes || !nodes.all.contains(nodes.announced)) return {};
  const WatchedNode& master = nodes.all.at(nodes.announced);
  if (nodes.now.at - (master.silence ? master.silence->first : master.end) < kLongSilence) return {};
  return master.silence ? std::string(master.last.value().status.message()) : "no poll has ended";
}

// With Sentinel, this is an obstacle to the failover instead.
bool HasLostAllReplicas(const SetSnapshot& set) {
  const Info* master = set.nodes.Answer(set.nodes.announced);
  if (!set.options.standalone() || master == nullptr || master->connected_replicas != 0) return false;
  const std::vector<std::string> members = MemberNodes(set);
  const auto is_connected = [&](const std::string& name) {
    const Info* info = set.nodes.Answer(name);
    return info != nullptr && info->link_up == true;
  };
  return members.size() > 1 && std::ranges::none_of(members, is_connected);
}

void AddMissingServers(const SetSnapshot& set, std::vector<Found>& faults) {
  const std::string& master = set.nodes.announced;
  const int expected_sentinels = set.options.expected_sentinels;
  if (set.options.redis_nodes && std::ssize(MemberNodes(set)) <= set.options.expected_replicas)
    faults.push_back({&kFewerReplicas, master});
  if (HasLostAllReplicas(set)) faults.push_back({&kNoReplicaLeft, master});
  if (set.views.empty() || !set.quorum) return;
  for (auto& replica : UnknownReplicas(set)) faults.push_back({&kUnlistedReplica, replica});
  if (std::ssize(set.expected_sentinels) < expected_sentinels) faults.push_back({&kFewerSentinels, master});
  if (set.quorum->reachable >= set.quorum->known) return;
  const bool is_surplus = expected_sentinels > 0 && set.quorum->reachable >= expected_sentinels;
  for (auto& sentinel : set.expected_sentinels)
    if (std::ranges::count(set.views, sentinel, &SentinelView::sentinel) == 0)
      faults.push_back({is_surplus ? &kGhostSentinel : &kSentinelMissing, sentinel});
}

void AddFaultsOfSentinels(const SetSnapshot& set, std::vector<Found>& faults) {
  for (auto& found : set.sentinel_faults)
    if (std::ranges::count(set.views, found.who, &SentinelView::sentinel) > 0) faults.push_back(found);
  for (auto& master : set.announced_masters)
    if (set.announced_masters.size() > 1 && master != set.nodes.announced && !set.rival_masters.contains(master) &&
        LoopbackAnnouncers(set).empty())
      faults.push_back({&kAlsoAnnounced, master});
}

}  // namespace

bool IsInLoop(const WatchedNodes& nodes, std::string name) {
  for (std::set<std::string> passed; passed.insert(name).second;) {
    const Info* info = nodes.Answer(name);
    if (info == nullptr || info->role != Role::kReplica || !info->master) return false;
    name = ToText(*info->master);
  }
  return true;
}

std::vector<std::string> UnlistedReplicas(const Info& master, const SentinelViews& views) {
  std::vector<std::string> unlisted;
  if (!master.replicas) return unlisted;
  for (auto& replica : *master.replicas) {
    auto lists_it = [&](auto* view) {
      return std::ranges::count(view->reported.replicas, replica.address, &Instance::address) > 0;
    };
    if (std::ranges::none_of(views, lists_it)) unlisted.push_back(ToText(replica.address));
  }
  return unlisted;
}

std::vector<std::string> UnknownReplicas(const SetSnapshot& set) {
  const Info* master = set.nodes.Answer(set.nodes.announced);
  if (master == nullptr) return {};
  std::vector<std::string> unknown = UnlistedReplicas(*master, set.views);
  std::erase_if(unknown, [&](const std::string& name) { return set.hidden_replicas.contains(name); });
  return unknown;
}

std::vector<Mismatch> MismatchesOf(const SetSnapshot& set) {
  if (set.views.empty()) return {};
  auto differs = [&](auto setting) {
    return std::ranges::any_of(set.views, [&](auto* view) {
      return view->reported.master.*setting != set.views.at(0)->reported.master.*setting;
    });
  };
  return {{"quorum", differs(&MonitoredMaster::quorum)},
          {"down_after", differs(&MonitoredMaster::down_after)},
          {"failover_timeout", differs(&MonitoredMaster::failover_timeout)},
          {"parallel_syncs", differs(&MonitoredMaster::parallel_syncs)},
          {"epoch", differs(&MonitoredMaster::config_epoch)},
          {"deployment", set.has_foreign_sentinels}};
}

std::vector<Found> UnwatchedOf(const SetSnapshot& set) {
  std::vector<Found> causes;
  const auto add = [&](const std::string& server, FailedMeasurements failed) {
    failed.merge(set.clients.Unmeasured(server, set.nodes.now.at));
    if (server == set.nodes.announced && !set.canary_rejection.empty())
      failed["writes with the canary"] = set.canary_rejection;
    if (failed.empty()) return;
    Found& found = causes.emplace_back(Found{&kUnwatched, server});
    for (auto& [subject, error] : failed) {
      found.wording += (found.wording.empty() ? "the exporter cannot watch " : ", or ") + subject;
      found.detail += (found.detail.empty() ? "" : "; ") + error;
    }
  };
  for (auto& name : MemberNodes(set))
    if (set.nodes.Answer(name) != nullptr) add(name, set.nodes.all.at(name).last->failed);
  if (const auto error = LastingErrorOfMaster(set)) add(set.nodes.announced, {{"its data and replicas", *error}});
  for (auto* view : set.views) add(view->sentinel, view->failed);
  for (auto& name : set.unresolvable) {
    // A stopped container loses its name, and is reported as missing.
    const bool is_missing = set.node_names.contains(name)
                                ? set.nodes.Answer(name) == nullptr
                                : set.expected_sentinels.contains(name) && !set.responding_sentinels.contains(name);
    if (!is_missing) causes.push_back({&kNameLost, name});
  }
  return causes;
}

std::vector<Found> DegradationsOf(const SetSnapshot& set) {
  std::vector<Found> faults;
  for (auto& name : MemberNodes(set))
    if (const Info* info = set.nodes.Answer(name))
      for (const Cause* cause : FaultsOfNode(set, name, *info)) {
        const bool is_intended = cause == &kWritableReplica && IsNeverPromoted(*info);
        if (cause != nullptr) faults.push_back({cause, name, is_intended ? &kIntended : nullptr});
      }
  if (set.canary_failed_for > std::chrono::minutes(1)) faults.push_back({&kCanaryOftenFails, set.nodes.announced});
  std::ranges::move(TicketsOf(set).found, std::back_inserter(faults));
  AddMissingServers(set, faults);
  AddFaultsOfSentinels(set, faults);
  return faults;
}
