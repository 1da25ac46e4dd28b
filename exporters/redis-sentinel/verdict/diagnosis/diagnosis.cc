#include "exporters/redis-sentinel/verdict/diagnosis/diagnosis.h"

#include <algorithm>

#include "common/system/network_fault.h"
#include "exporters/redis-sentinel/answer_error.h"
#include "exporters/redis-sentinel/verdict/failover/eligibility.h"

namespace {

// A promoted replica is announced within this time.
constexpr Duration kAnnouncedWithin = std::chrono::seconds(10);
// A counter that has risen in so many polls shows a lasting fault.
constexpr int kRepeated = 3;

// Why a node that responds does not let the exporter in, or null.
const Cause* WhyRejected(const absl::Status& status) {
  if (IsInProtectedMode(status)) return &kProtectedMode;
  return absl::IsUnauthenticated(status) || absl::IsPermissionDenied(status) ? &kExporterRejected : nullptr;
}

// The announced master, or null if it has not been polled yet.
const WatchedNode* PolledMaster(const WatchedNodes& nodes) {
  auto node = nodes.all.find(nodes.announced);
  return node != nodes.all.end() && node->second.last ? &node->second : nullptr;
}

// Why a replica is not connected, as far as the master's counters show it.
const Cause* WhyNotReplicating(const WatchedNodes& nodes, const std::string& name) {
  // A replica that has never been seen connected may know the master under another name.
  if (UnknownMasterOf(nodes, name) && !nodes.all.at(name).lineage.partners.empty()) return &kUnknownMaster;
  const WatchedNode* master = PolledMaster(nodes);
  if (master == nullptr) return &kNotReplicating;
  if (IsCopying(nodes, name))
    return master->full_copies.Rises(nodes.now.at) >= kRepeated ? &kRepeatedFullCopies : &kNotReplicating;
  return master->rejected_logins.Rises(nodes.now.at) >= kRepeated ? &kReplicaRejected : &kNotReplicating;
}

// Whether most of the responding Sentinels list the node as a replica that is down.
bool IsDownForSentinels(const SetSnapshot& set, const std::string& name) {
  auto is_down = [&](const Instance& replica) { return replica.flags.s_down && ToText(replica.address) == name; };
  auto finds_down = [&](const SentinelView* view) { return std::ranges::any_of(view->reported.replicas, is_down); };
  return 2 * std::ranges::count_if(set.views, finds_down) > std::ssize(set.views);
}

// What is wrong with a node while the master is up.
const Cause* WhyDegraded(const SetSnapshot& set, const std::string& name) {
  const WatchedNodes& nodes = set.nodes;
  // A Sentinel's loopback address for the master leads the exporter to its own host.
  if (name != nodes.announced && IsLoopback(name) && IsSame(nodes.all, name, nodes.announced) &&
      !IsLoopback(nodes.announced))
    return nullptr;
  const WatchedNode& node = nodes.all.at(name);
  if (IsForeign(nodes.all, name)) return &kForeignServer;
  if (node.last && IsInProtectedMode(node.last->status)) return &kProtectedMode;
  if (const Cause* cause = node.last ? CauseForAllClients(node.last->status) : nullptr) return cause;
  if (const Cause* cause = node.last ? WhyRejected(node.last->status) : nullptr)
    return absl::IsUnauthenticated(node.last->status) && cause == &kExporterRejected && IsDownForSentinels(set, name)
               ? &kOtherPassword
               : cause;
  if (node.last && IsBusy(node.last->status)) return &kBusy;
  if (node.last && OutcomeOf(node.last->status) == PollOutcome::kRefusingWork) return &kServerError;
  if (KeepsAcknowledging(nodes, name)) return &kReplicaUnreached;
  if (node.last && IsFailedLookup(node.last->status)) return &kResolverFails;
  if (node.last && !node.last->info) return name == nodes.announced ? &kRespondsSlowly : &kNodeUnresponsive;
  const Info* info = nodes.Answer(name);
  if (info == nullptr) return nullptr;
  if (const Cause* unfit = WhyUnfit(*info)) return unfit;
  return info->role == Role::kReplica && info->link_up == false ? WhyNotReplicating(nodes, name) : nullptr;
}

const Cause* WhyUnknown(const SetSnapshot& set) {
  const WatchedNode* master = PolledMaster(set.nodes);
  if (master == nullptr) return nullptr;
  const NodeLook& poll = *master->last;
  if (const Cause* cause = WhyRejected(poll.status)) return cause;
  if (IsFailedLookup(poll.status)) return &kResolverFails;
  if (poll.info && !poll.info->unclear.empty()) return &kUnclear;
  if (poll.info && !master->refusal.unfamiliar_error().empty()) return &kUnfamiliarErrors;
  if (poll.info && poll.info->cluster_enabled == true) return &kClusterMode;
  return set.path_blocked ? &kPathBlocked : nullptr;
}

// A duplicate entry without an address becomes a duplicate line in the Sentinel's configuration file, which stops its
// next start. One with another address is reconfigured after a failover, although it may be the new master.
std::optional<std::string> ListedTwice(const SentinelViews& views) {
  for (auto* view : views)
    for (auto& duplicate : view->reported.replicas)
      for (auto& replica : view->reported.replicas) {
        const bool same_server = !replica.run_id.empty() && duplicate.run_id == replica.run_id;
        if (&duplicate != &replica && replica.address.port != 0 && same_server) return ToText(replica.address);
      }
  return {};
}

bool WasJustPromoted(const WatchedNode& node, Instant now) {
  return !node.master_since || now - *node.master_since < kAnnouncedWithin;
}

// The only writable master, if clients are sent to an address that does not respond.
std::optional<std::string> UnannouncedMaster(const WatchedNodes& nodes) {
  if (nodes.Answer(nodes.announced) != nullptr) return {};
  std::optional<std::string> only;
  for (auto& [name, node] : nodes.all) {
    if (node.result != Result::kOk || nodes.Answer(name) == nullptr || IsForeign(nodes.all, name)) continue;
    if (WasJustPromoted(node, nodes.now.at) || (only && !IsSame(nodes.all, name, *only))) return {};
    only = name;
  }
  return only;
}

// A master that has never been seen up may have replicas that only it could have reported.
bool IsOnlyServer(const SetSnapshot& set) {
  const WatchedNode* master = PolledMaster(set.nodes);
  return master != nullptr && set.service.last_holder() == set.nodes.announced && set.nodes.all.size() == 1 &&
         set.options.expected_replicas == 0 && master->lineage.partners.empty();
}

// The fault as which a cause counts while clients are served nevertheless. Null if it keeps its own level.
const Cause* FaultWhileUp(const Cause* cause) {
  constexpr std::pair<const Cause*, const Cause*> kFaults[] = {{&kAofUnwritable, &kAofFails},
                                                               {&kNotMonitored, &kNoFailover},
                                                               {&kOutOfMemory, &kMemoryNearLimit},
                                                               {&kSnapshotFailed, &kRewriteFailed},
                                                               {&kTooManyClients, &kClientsNearLimit},
                                                               {&kUnknownMaster, &kFewerReplicas},
                                                               {&kBusy, &kFewerReplicas},
                                                               {&kExporterRejected, &kFewerReplicas},
                                                               {&kResolverFails, &kFewerReplicas},
                                                               {&kExpiredCertificate, &kLesserFault},
                                                               {&kNotAccepting, &kLesserFault},
                                                               {&kServerError, &kLesserFault},
                                                               {&kDeniesClients, &kLesserFault},
                                                               {&kApplicationRejected, &kLesserFault},
                                                               {&kApplicationFails, &kLesserFault},
                                                               {&kNewClientUnchecked, &kLesserFault}};
  for (auto [why, fault] : kFaults)
    if (why == cause) return fault;
  return nullptr;
}

// Likewise while it is unknown whether they are.
const Cause* FaultWhileUnknown(const Cause* cause) {
  return cause == &kNotMonitored || cause == &kProtectedMode ? &kStateUnknown : nullptr;
}

}  // namespace

const Cause* WhyDown(const WatchedNodes& nodes) {
  const WatchedNode* master = PolledMaster(nodes);
  if (master == nullptr) return nullptr;
  const NodeLook& poll = *master->last;
  if (const Cause* cause = CauseForAllClients(poll.status)) return cause;
  if (const Cause* cause = WhyRejected(poll.status)) return cause;
  if (IsBusy(poll.status)) return &kBusy;
  if (OutcomeOf(poll.status) == PollOutcome::kRefusingWork) return &kServerError;
  if (const NetworkFault fault = NetworkFaultOf(poll.status);
      fault == NetworkFault::kNoSuchName || fault == NetworkFault::kLookupFailed)
    return &kNameUnresolved;
  if (!poll.info) return master->refused ? &kNotRunning : &kMasterUnresponsive;
  if (UnknownMasterOf(nodes, nodes.announced)) return &kUnknownMaster;
  if (const Cause* refusal = master->refusal.reason()) return refusal;
  if (poll.info->role == Role::kReplica) return &kIsReplica;
  return nodes.writes_fail ? &kCanaryFails : nullptr;
}

std::optional<std::string> UnknownMasterOf(const WatchedNodes& nodes, const std::string& name) {
  const Info* info = nodes.Answer(name);
  if (info == nullptr || info->role != Role::kReplica || !info->master) return {};
  const std::string address = ToText(*info->master);
  return IsKnownAddress(nodes.all, address) ? std::nullopt : std::optional(address);
}

std::string TextOf(const WatchedNodes& nodes, const Found& found) {
  constexpr std::size_t kMaxAddressBytes = 72;
  auto address = found.cause->name == kUnknownMaster.name ? UnknownMasterOf(nodes, found.who) : std::nullopt;
  if (!address) return std::string(found.is());
  // A client has chosen this text, and it reaches notifications.
  if (address->size() > kMaxAddressBytes || !ParseHostPort(*address).ok()) return std::string(found.cause->is);
  return "it has become a replica of " + *address + ", an unknown host";
}

const Cause* WhyUnfit(const Info& info) {
  const Cause* refusal = RefusalIn(info);
  if (refusal == &kAofUnwritable || refusal == &kOutOfMemory) return refusal;
  return info.rdb_ok == false ? &kSnapshotFailed : nullptr;
}

std::optional<Found> UnfitSuccessor(const WatchedNodes& nodes, const MasterView& view) {
  const MonitoredReplica* chosen = ToBePromoted(view.replicas, view.master);
  const Info* info = chosen != nullptr ? nodes.Answer(ToText(chosen->address)) : nullptr;
  const Cause* unfit = info != nullptr ? WhyUnfit(*info) : nullptr;
  return unfit != nullptr ? std::optional(Found{unfit, ToText(chosen->address)}) : std::nullopt;
}

bool IsEmptied(const WatchedNodes& nodes, const std::string& name) {
  const Info* info = nodes.Answer(name);
  if (info == nullptr || info->role != Role::kReplica || info->link_up == true || IsCopying(nodes, name)) return false;
  const std::optional<long long> keys = KeysOf(*info);
  return keys && std::ranges::any_of(nodes.all, [&](auto& entry) {
           const Info* other = nodes.Answer(entry.first);
           const long long other_keys = other != nullptr ? KeysOf(*other).value_or(0) : 0;
           return other_keys > 0 && *keys <= other_keys / 2 && !IsForeign(nodes.all, entry.first);
         });
}

bool IsVouchedFor(const SetSnapshot& set, const std::string& name) {
  const Info* master = set.nodes.Answer(set.nodes.announced);
  if (set.options.servers.size() != 1 || master == nullptr || !master->replicas) return false;
  const auto node = set.nodes.all.find(name);
  if (node == set.nodes.all.end() || node->second.answered != Instant()) return false;
  return std::ranges::any_of(
      *master->replicas, [&](auto& replica) { return ToText(replica.address) == name && !replica.needs_full_copy; });
}

bool KeepsAcknowledging(const WatchedNodes& nodes, const std::string& name) {
  // A replica acknowledges once a second, and the master rounds the age of that to seconds.
  constexpr long long kMaxAgeSeconds = 4, kRoundingSeconds = 1;
  const Info* master = nodes.Answer(nodes.announced);
  const std::optional<Silence>& silence = nodes.all.at(name).silence;
  if (master == nullptr || !master->replicas || !silence) return false;
  const double silent_seconds = Seconds(nodes.all.at(nodes.announced).begin - silence->first);
  return std::ranges::any_of(*master->replicas, [&](const AttachedReplica& replica) {
    const bool is_recent = replica.lag_seconds && *replica.lag_seconds <= kMaxAgeSeconds &&
                           static_cast<double>(*replica.lag_seconds + kRoundingSeconds) < silent_seconds;
    return is_recent && !replica.needs_full_copy && IsSame(nodes.all, ToText(replica.address), name);
  });
}

std::vector<std::string> LoopbackAnnouncers(const SetSnapshot& set) {
  std::vector<std::string> sentinels;
  if (set.nodes.announced.empty() || IsLoopback(set.nodes.announced)) return sentinels;
  for (auto* view : set.views)
    if (view->reported.address && IsLoopback(ToText(*view->reported.address))) sentinels.push_back(view->sentinel);
  return sentinels;
}

std::vector<std::string> OtherMasters(const WatchedNodes& nodes) {
  std::vector<std::string> others;
  for (auto& [name, node] : nodes.all) {
    const bool writable = node.result == Result::kOk && nodes.Answer(name) != nullptr;
    if (writable && !IsSame(nodes.all, name, nodes.announced) && !IsForeign(nodes.all, name)) others.push_back(name);
  }
  return others;
}

bool IsRetired(const SetSnapshot& set, const std::string& name) {
  auto matches = [&](const HostPort& address) { return IsSame(set.nodes.all, ToText(address), name); };
  auto lists_it = [&](const SentinelView* view) {
    const MasterView& reported = view->reported;
    return matches(reported.master.address) || (reported.address && matches(*reported.address)) ||
           std::ranges::any_of(reported.replicas, matches, &Instance::address);
  };
  const bool is_gone = set.nodes.Answer(name) == nullptr || IsForeign(set.nodes.all, name);
  return !set.views.empty() && is_gone && std::ranges::none_of(set.views, lists_it);
}

std::vector<std::string> MemberNodes(const SetSnapshot& set) {
  const std::string& master = set.nodes.announced;
  std::vector<std::string> names;
  for (auto& name : set.node_names) {
    // A server with several addresses is represented by the announced one, or else by the first.
    auto represents_it = [&](auto& other) {
      return name != master && (other == master || other < name) && IsSame(set.nodes.all, name, other);
    };
    const bool is_member =
        !IsRetired(set, name) && !set.stale_entries.contains(name) && !IsForeign(set.nodes.all, name);
    if (is_member && std::ranges::none_of(set.node_names, represents_it)) names.push_back(name);
  }
  return names;
}

std::optional<std::string> RememberedMaster(const SetSnapshot& set) {
  if (!set.node_names.empty() || set.service.last_holder().empty()) return {};
  return set.service.last_holder();
}

std::vector<Found> CausesOf(const SetSnapshot& set) {
  std::vector<Found> causes;
  const Tri up(set.headline.up);
  auto add = [&](const Cause* cause, const std::string& node, const Cause* judged_as = nullptr,
                 const std::string& wording = "") {
    if (cause == nullptr) return;
    const bool is_blind = cause == &kNewClientUnchecked && node == set.nodes.announced;
    if (judged_as == nullptr && up.IsYes() && !is_blind) judged_as = FaultWhileUp(cause);
    if (judged_as == nullptr && up.IsUnknown()) judged_as = FaultWhileUnknown(cause);
    if (cause == &kNotRunning && IsOnlyServer(set)) cause = &kOnlyServerNotRunning;
    auto is_same = [&](const Found& found) { return found.cause->name == cause->name && found.who == node; };
    if (std::ranges::none_of(causes, is_same)) causes.push_back({cause, node, judged_as, wording});
  };
  const auto unannounced = up.IsNo() ? UnannouncedMaster(set.nodes) : std::nullopt;
  if (unannounced) add(&kUnannouncedMaster, *unannounced);
  if (up.IsNo() && IsEmptied(set.nodes, set.nodes.announced)) add(&kEmptied, set.nodes.announced);
  if (up.IsNo()) add(WhyDown(set.nodes), set.nodes.announced);
  if (up.IsNo())
    for (auto& found : set.blocking_clients) add(found.cause, found.who);
  if (up.IsNo() && causes.empty())
    for (auto& found : set.last_failure) add(found.cause, found.who);
  if (!up.IsNo() && set.removed) add(&kNotMonitored, set.nodes.announced);
  if (up.IsUnknown() && !set.removed) add(WhyUnknown(set), set.nodes.announced);
  if ((up.IsNo() || set.headline.split_brain) && !unannounced)
    for (auto& other : OtherMasters(set.nodes))
      if (set.headline.split_brain || !WasJustPromoted(set.nodes.all.at(other), set.nodes.now.at))
        add(&kSecondMaster, other);
  for (auto& rival : set.rival_masters) add(&kRivalMaster, rival);
  for (auto& sentinel : LoopbackAnnouncers(set)) add(&kLoopbackAnnounced, sentinel);
  if (up.IsYes())
    for (auto& trouble : set.client_troubles) add(trouble.found.cause, trouble.found.who);
  if (up.IsYes() && set.options.redis_nodes)
    for (auto& name : set.node_names)
      if (!IsRetired(set, name) && !set.stale_entries.contains(name) && !IsVouchedFor(set, name))
        add(WhyDegraded(set, name), name);
  if (up.IsYes())
    for (auto& name : set.stale_entries) add(&kStaleEntry, name);
  if (const auto twice = ListedTwice(set.views)) add(&kListedTwice, *twice);
  if (up.IsYes())
    for (auto& found : DegradationsOf(set)) add(found.cause, found.who, found.judged_as, found.wording);
  if (up.IsYes()) std::ranges::move(UnwatchedOf(set), std::back_inserter(causes));
  // A replica that has just been promoted is no longer eligible, but the failover is about to end.
  const bool is_failing_over = up.IsNo() && std::ranges::any_of(OtherMasters(set.nodes), [&](const std::string& name) {
                                 const WatchedNode& node = set.nodes.all.at(name);
                                 return node.master_since && WasJustPromoted(node, set.nodes.now.at);
                               });
  const Cause* obstacle = set.quorum ? set.quorum->obstacle : nullptr;
  if (obstacle != nullptr && !(is_failing_over && obstacle == &kNoEligibleReplica)) {
    const bool is_alone = set.quorum->replicas == 0 && set.options.expected_replicas == 0 && set.node_names.size() == 1;
    // Sentinels that cannot query the master never learn of its replicas. See also the rule redis:alone.
    const bool hides_replicas = obstacle == &kSentinelsRejected || obstacle == &kSentinelsCutOff;
    const bool is_intended = is_alone && !hides_replicas && obstacle->alert == kNoFailover.alert;
    add(obstacle, "", is_intended ? &kIntended : nullptr);
  }
  if (up.IsYes())
    for (auto& name : MemberNodes(set))
      if (set.nodes.all.contains(name) && set.nodes.all.at(name).restarts.KeepHappening(set.nodes.now.at))
        causes.push_back({&kRestarting, name});
  return causes;
}

std::vector<Found> CausesOfRoute(const SetSnapshot& set) {
  if (set.route == nullptr || set.route->cause() == nullptr) return {};
  const Service& route = set.route->service();
  const Tri up(route.Summary(set.nodes.now).up);
  // A single failure at the start is not an outage yet.
  if (up.IsYes() || (up.IsUnknown() && route.Known(set.nodes.now))) return {};
  return {{set.route->cause(), set.route->address(), up.IsNo() ? &kRouteFails : &kStateUnknown}};
}

std::vector<Found> RecentFaultsOf(const SetSnapshot& set) {
  std::vector<Found> faults;
  for (const Service* service : {&set.service, set.route != nullptr ? &set.route->service() : nullptr})
    if (const auto repeated = service != nullptr ? service->RepeatedOutages(set.nodes.now) : std::nullopt)
      faults.push_back(*repeated);
  std::ranges::move(set.losses.Causes(set.nodes.announced, set.nodes.now.unix_seconds), std::back_inserter(faults));
  return faults;
}
