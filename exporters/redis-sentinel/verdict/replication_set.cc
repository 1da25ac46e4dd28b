#include "exporters/redis-sentinel/verdict/replication_set.h"

#include <algorithm>

#include "common/system/errors.h"
#include "exporters/redis-sentinel/answer_error.h"
#include "exporters/redis-sentinel/causes.h"
#include "exporters/redis-sentinel/verdict/diagnosis/diagnosis.h"
#include "exporters/redis-sentinel/verdict/diagnosis/tickets.h"

namespace {

constexpr std::size_t kMaxSavedSecondMasters = 4;

bool HasReached(PollOutcome outcome) { return !IsUnanswered(outcome) && outcome != PollOutcome::kLocalError; }

SentinelRegistry::Absence AbsenceIn(const SentinelLook& look) {
  using enum SentinelRegistry::Absence;
  if (look.status.ok()) return look.unwatched == 0 ? kNotMonitoring : kUnknown;
  return IsUnanswered(OutcomeOf(look.status)) ? kUnreachable : kUnknown;
}

NodeRegistry::Standing StandingOf(const Membership& members, const std::string& node, Instant now) {
  using enum NodeRegistry::Standing;
  if (node != members.master()) return kNotAnnounced;
  return members.standalone || !members.sentinels.Fresh(now).empty() ? kAnnounced : kAnnouncedUnconfirmed;
}

std::set<std::string> SeedsOf(const DeploymentOptions& options) {
  std::set<std::string> names;
  for (auto& sentinel : options.sentinels) names.insert(ToText(sentinel));
  for (auto& server : options.servers) names.insert(ToText(server));
  return names;
}

// A silence may turn out to be a script, so it is named only once it has ended or lasted. Redis admits to a script only
// after busy-reply-threshold, when the Sentinels may already have replaced it. They then kill the script at once, so only
// the count of its replies may remain. `node` still holds the previous poll.
const Cause* WhyMasterWasSilent(const WatchedNode& node, const NodeLook& look, Instant at) {
  constexpr Duration kAdmitsScriptWithin = std::chrono::seconds(30);
  if (!node.master_since || !node.silence) return nullptr;
  const bool counted_busy = look.info && !HasRestarted(node, *look.info) && look.info->busy_errors_total > node.busy_errors;
  if (counted_busy || IsBusy(look.status)) return &kBusy;
  const bool has_died = IsRefused(look.status) && !node.refused;
  const bool is_settled = look.info || has_died || at - node.silence->first > kAdmitsScriptWithin;
  if (!is_settled || !IsUnanswered(OutcomeOf(node.last->status))) return nullptr;
  return node.refused ? &kNotRunning : &kMasterUnresponsive;
}

}  // namespace

ReplicationSet::ReplicationSet(const DeploymentOptions& options, const std::string& scope)
    : availability_(options, scope) {
  Configure(options);
}

void ReplicationSet::Configure(const DeploymentOptions& options) {
  // Without Sentinels, nothing else would make the set let go of a master that is no longer configured.
  auto is_kept = [&](auto& server) { return std::ranges::count(options.servers, server) > 0; };
  if (options.standalone() != members_.standalone || !std::ranges::all_of(options_.servers, is_kept)) {
    members_ = {};
    split_brain_ = {};
  }
  if (options_.redis_nodes && !options.redis_nodes) split_brain_ = {};  // Only polls of the nodes would end its proof.
  options_ = options;
  if (!HasSameSeeds()) incidents_.ForgetDataset();
  members_.standalone = options.standalone();
  for (auto& server : options.servers)
    if (!members_.names.Of(server).IsExpanded()) members_.nodes.List(server, "", {});
  members_.nodes.ForgetReached();  // A new address_map may lead somewhere else.
  ConfigureParts(options);
}

void ReplicationSet::ConfigureParts(const DeploymentOptions& options) {
  options_ = options;
  members_.nodes.Configure(options);
  members_.sentinels.Configure(options);
  availability_.Configure(options);
  history_.Configure(options);
  incidents_.Configure(options);
  ConfigureRoute();
  clients_.Configure(options, route_.has_value());
}

void ReplicationSet::FollowNames(const ServerNames& names, Instant at) {
  if (!members_.standalone) return;
  // What was observed under such a name may describe any of its servers.
  const auto was_one_node = [&](auto& server) {
    return names.Of(server).IsExpanded() && members_.nodes.all().contains(ToText(server));
  };
  if (std::ranges::any_of(options_.servers, was_one_node)) {
    members_ = {.standalone = true};
    members_.nodes.Configure(options_);
    members_.sentinels.Configure(options_);
    split_brain_ = {};
  }
  members_.names = names;
  ListServers(options_, service().last_holder(), at, members_);
}

void ReplicationSet::ConfigureRoute() {
  const ServiceOptions& master = service().options();
  const auto route = std::ranges::find_if(options_.routes, [&](auto& entry) { return options_.prefix + entry.first == master.scope; });
  if (route == options_.routes.end())
    route_.reset();
  else if (route_)
    route_->Configure(master, options_, route->second);
  else
    route_.emplace(master, options_, route->second);
}

void ReplicationSet::Step(const RedisEvidence& e, const NodeLook& look, const Now& now) {
  members_.hidden.Observe(look, announced(), members_.sentinels, e.end);
  WatchedNode* node = members_.nodes.Find(look.node);
  if (node == nullptr || !options_.redis_nodes) return;  // A poll may end just after a reload.
  const bool is_master = look.node == announced();
  auto pings = [&] { return PingsOf(members_, look.node, e.end); };
  std::optional<int> required_replicas = look.settings ? look.settings->min_replicas_to_write : std::nullopt;
  if (is_master && look.info && std::exchange(is_refusal_restored_, false) && look.info->run_id == refusal_.run_id) {
    required_replicas = required_replicas.value_or(refusal_.required_replicas);
    availability_.AwaitAllChecks(e.end);
  }
  PollOutcome outcome = look.info ? node->refusal.Step(*look.info, look.ping, pings, e.begin, e.end, required_replicas)
                                  : OutcomeOfError(members_, look.node, look.status, e);
  if (DeniesFormerClients(look.node, look.status)) outcome = PollOutcome::kRefusingWork;
  // A failed lookup begins no outage, and ends none. Sentinels know more, see ClassifyPoll().
  if (members_.standalone && IsFailedLookup(look.status) && !service().open_outage()) outcome = PollOutcome::kLocalError;
  node->reached = node->reached || HasReached(outcome);
  const Result result = ClassifyPoll(members_, look.node, outcome, e.end);

  // These compare the poll with the previous one, so they come before the registry records it.
  const bool master_stopped = is_master && node->result == Result::kOk && result != Result::kOk;
  const bool same_process = !look.info || !HasRestarted(*node, *look.info);
  const bool was_frozen = look.info && SplitBrainWatch::WasFrozen(*node, *look.info, e.end);
  if (const Cause* cause = WhyMasterWasSilent(*node, look, e.end)) ExplainOutage({cause, look.node}, node->silence->first, now);
  if (incidents_.ObserveNode(look, *node, members_, e.end, now)) availability_.NoteTrouble(e.end);
  members_.nodes.Observe(e, look, result, StandingOf(members_, look.node, e.end));
  if (look.info)
    node->local_writes.Observe(*look.info, NodesAt(now).Answer(announced()), members_.nodes.canary_writes_per_second(), e.end);
  ObserveLimits(NodesAt(now), options_.objectives, *node);

  const bool was_split = split_brain_.proven();
  split_brain_.Observe(members_.nodes.all(), look.node, was_frozen, service());
  split_brain_revision_ += split_brain_.proven() != was_split;
  RecordSplitBrain(now);
  if (split_brain_.proven()) availability_.PollFast(e.end);
  if (is_master) history_.ObserveSuccessor(look, e.end, service());
  history_.ObserveLostWrites(look.node, incidents_.lost_in_change(), service());
  if (split_brain_.proven()) history_.ResumeLoss(members_, service());
  history_.ObserveNode(e, *node, service());
  if (!service().failovers().empty())
    incidents_.ObserveChange(service().failovers().back(), history_.Figures().lost_low_writes.value_or(0), now);
  availability_.ObserveNode(e, look, outcome, same_process, ContextAt(now));
  if (is_master && result == Result::kFail) {
    last_failure_ = {{WhyDown(NodesAt(now)), look.node}};
    if (last_failure_.front().cause != &kMasterUnresponsive) ExplainOutage(last_failure_.front(), e.end, now);
  }
  if (is_master && clients_.CannotFindMaster(members_, e.end)) CountFailedClient({Result::kFail, e.begin, e.end}, now);
  if (master_stopped && !availability_.path_blocked(e.end)) availability_.NoteTrouble(e.end);
  if (is_master) RecordRefusal(*node);
  if (members_.standalone) FollowRoles(e.end, now);
}

void ReplicationSet::RecordRefusal(const WatchedNode& master) {
  const std::optional<Outage>& outage = service().open_outage();
  const bool refuses = outage && !outage->first_ok && master.info() != nullptr && IsLoadedMaster(*master.info());
  if (outage && !refuses) return;
  const Refusal refusal = refuses ? Refusal{master.run_id, master.refusal.required_replicas()} : Refusal();
  refusal_revision_ += std::exchange(refusal_, refusal) != refusal;
}

void ReplicationSet::Step(const RedisEvidence& e, const SentinelLook& look, const MasterView* reported,
                          const Now& now) {
  if (reported != nullptr) {
    ObserveView(e, look, *reported, now);
  } else {
    members_.sentinels.ObserveAbsence(look.sentinel, AbsenceIn(look), e.end);
    if (announced().empty() && members_.sentinels.MasterStaysRemoved(e.end)) RecallMaster(e.end);
    // Without a session, the regular poll is itself a new client.
    const bool fails_clients = IsInProtectedMode(look.status) ? DeniesFormerClients(look.sentinel, look.status)
                                                              : CauseForAllClients(look.status) != nullptr;
    if (fails_clients) ObserveNewClient(e, look.sentinel, look.status, now);
    availability_.Settle(e.end, ContextAt(now));
  }
  split_brain_.ObserveSentinels(members_, e.end, service());
  RecordSplitBrain(now);
}

void ReplicationSet::RecordSplitBrain(const Now& now) {
  std::set<std::string> others = split_brain_.rivals();
  const bool is_split = split_brain_.proven() || !others.empty();
  if (split_brain_.proven())
    for (std::string& name : OtherMasters(NodesAt(now))) others.insert(std::move(name));
  incidents_.ObserveSplitBrain(is_split, announced(), std::move(others), now);
}

// A server that has always been in protected mode may have only local clients. One that was discovered after the
// service had been seen up takes the place of another, as a pod at a new address does.
bool ReplicationSet::DeniesFormerClients(const std::string& server, const absl::Status& status) const {
  if (!IsInProtectedMode(status)) return false;
  const std::string& last_master = service().last_holder();
  const bool is_configured = std::ranges::any_of(options_.servers, [&](auto& other) { return ToText(other) == server; });
  return members_.nodes.Of(server).answered != Instant() || server == last_master || (!last_master.empty() && !is_configured);
}

void ReplicationSet::RecordFoundThrough() {
  const std::set<std::string> seeds = SeedsOf(options_);
  found_through_revision_ += std::exchange(found_through_, seeds) != seeds;
}

// If the operator has taken servers out of the configuration, what is remembered may describe another Redis.
bool ReplicationSet::HasSameSeeds() const {
  return !found_through_.empty() && std::ranges::includes(SeedsOf(options_), found_through_);
}

void ReplicationSet::RecallNode(const HostPort& address, Instant at) {
  if (options_.servers.size() == 1) members_.nodes.List(address, "", at);
}

// After a restart of the exporter, only the state file knows where a master is that the Sentinels have forgotten.
void ReplicationSet::RecallMaster(Instant at) {
  const auto address = ParseHostPort(service().last_holder());
  if (!address.ok() || !HasSameSeeds()) return;
  members_.nodes.List(*address, "", at);
  members_.announcement.Rename(ToText(*address));
}

void ReplicationSet::ObserveView(const RedisEvidence& e, const SentinelLook& look, const MasterView& reported, const Now& now) {
  const SentinelView* view = members_.sentinels.Observe(e, look, reported);
  if (view == nullptr) return;
  RecordFoundThrough();
  if (reported.address) members_.nodes.List(*reported.address, "", e.end);
  members_.nodes.List(reported.master.address, reported.master.run_id, e.end);
  for (auto& replica : reported.replicas) members_.nodes.List(replica.address, replica.run_id, e.end);
  const SentinelViews views = members_.sentinels.Fresh(e.end);
  size_.Observe(views);
  Duration down_after{};
  for (auto* other : views) down_after = std::max<Duration>(down_after, other->reported.master.down_after);
  availability_.FollowDownAfter(options_, down_after);
  ConfigureRoute();  // It has the same objective.

  if (look.info && look.info->uptime) failover_.ObserveSentinelStart(look.sentinel, e.begin - *look.info->uptime);
  if (reported.address) disagreement_.Named(look.sentinel, members_.Destination(*reported.address), e.begin, e.end);
  if (members_.IsMaster(reported.master.address)) {
    availability_.ObservePings(*view, ContextAt(now));
    if (failover_.ObserveView(*view, members_)) availability_.NoteTrouble(e.end);
  }
  FollowMajority(e.end, now);
  availability_.Settle(e.end, ContextAt(now));
  if (!options_.redis_nodes) availability_.ObserveSentinelMajority(e, ContextAt(now));
  for (auto& name : members_.nodes.DropUnlisted(announced(), e.end)) split_brain_.Forget(name);
}

void ReplicationSet::Step(const RedisEvidence& e, const EventLook& look, const Now& now) {
  if (members_.sentinels.IsForeign(look.sentinel)) return;
  const SentinelEvent& event = look.event;
  incidents_.ObserveEvent(event, announced(), now);
  if (failover_.ObserveEvent(e, look, members_)) availability_.NoteTrouble(e.end);
  if (look.late || !event.address) return;  // A late event dates nothing.
  history_.ObserveEvent(event, announced(), e.end);
  if (!AnnouncesMaster(event)) return;
  members_.nodes.List(*event.address, "", e.end);
  ChangeMaster(failover_.ChangeOf(e, event), failover_.state(), now);
}

void ReplicationSet::Step(const RedisEvidence& e, const WriteLook& look, const Now& now) {
  incidents_.ObserveCanary(look, now);
  availability_.ObserveCanary(e, look, ContextAt(now));
}

void ReplicationSet::Step(const RedisEvidence& e, const NewClientLook& look, const Now& now) {
  const bool is_member = members_.nodes.all().contains(look.server) || members_.sentinels.all().contains(look.server);
  if (is_member) ObserveNewClient(e, look.server, look.status, now);
}

void ReplicationSet::ObserveNewClient(const Look& poll, const std::string& server, const absl::Status& status, const Now& now) {
  if (const auto failed = clients_.ObserveServer(poll, server, status, members_)) CountFailedClient(*failed, now);
}

void ReplicationSet::ExplainOutage(const Found& found, Instant failed, const Now& now) {
  if (found.cause != nullptr) service().Explain(now.Unix(failed), found.who + ": " + TextOf(NodesAt(now), found), found.cause);
}

void ReplicationSet::CountFailedClient(const Attempt& attempt, const Now& now) {
  last_failure_ = clients_.Blocking(members_, attempt.end);
  availability_.ObserveFailedClient(attempt, ContextAt(now));
  for (auto& found : last_failure_) ExplainOutage(found, attempt.end, now);
}

void ReplicationSet::Step(const RedisEvidence& e, const ApplicationLook& look, const Now& now) {
  if (const auto failed = clients_.ObserveApplication(e, look, members_)) CountFailedClient(*failed, now);
}

void ReplicationSet::Step(const RedisEvidence& e, const RouteLook& look, const Now& now) {
  const bool master_is_known = service().Known(now) && !availability_.path_blocked(e.end);
  if (route_) route_->Observe(e, look, members_, master_is_known, now);
}

void ReplicationSet::FollowMajority(Instant at, const Now& now) {
  Announcement& announcement = members_.announcement;
  const auto choice = announcement.Choose(members_.sentinels, members_.nodes.all(), at);
  if (!choice) return;
  if (!choice->same_server) {
    MasterChange change{choice->node, choice->not_before, at, std::nullopt, choice->config_epoch > 0};
    change.may_have_moved = announcement.HasSameEpoch(*choice);
    ChangeMaster(change, failover_.state(), now);
  } else if (choice->node != announced()) {
    availability_.RenameMaster(announced(), choice->node);
    announcement.Rename(choice->node);
  }
  if (const auto unseen = announcement.RecordEpoch(*choice, members_.sentinels.stale_after(), at)) {
    history_.RecordUnseenChange(announced(), now.Unix(*unseen), service());
    availability_.NoteTrouble(at);
  }
}

void ReplicationSet::FollowRoles(Instant at, const Now& now) {
  RecordFoundThrough();
  ListServers(options_, service().last_holder(), at, members_);
  for (auto& name : members_.nodes.DropUnlisted(announced(), at)) split_brain_.Forget(name);
  // A name that has turned out to be that of several nodes does not say which of them was the master.
  const bool led_under_name = members_.names.Of(ParseHostPort(service().last_holder()).value_or(HostPort())).IsExpanded();
  const std::string last_holder = led_under_name && announced().empty() ? "" : service().last_holder();
  const auto change = NewMaster(members_, service().open_outage().has_value(), last_holder, at);
  if (change && !last_holder.empty()) {
    // A former master that responds was demoted on purpose.
    FailoverProgress::State progress;
    progress.requested = members_.nodes.Of(announced()).info() != nullptr;
    ChangeMaster(*change, progress, now);
  } else if (change) {
    members_.announcement.Rename(change->to);  // No master has been seen yet, so none is replaced.
  } else if (announced().empty()) {
    members_.announcement.Rename(PresumedMaster(members_.nodes, last_holder).value_or(""));
  }
}

void ReplicationSet::ChangeMaster(const MasterChange& change, const FailoverProgress::State& progress, const Now& now) {
  if (members_.IsMaster(change.to)) return;
  const bool is_first = announced().empty();
  availability_.LeaveMaster(change, ContextAt(now));
  const bool replaced = history_.RecordChange(change, members_, progress, now, service());
  if (replaced || !is_first) availability_.NoteTrouble(change.end);

  members_.announcement.Follow(change.to, replaced, change.end);
  members_.nodes.MarkAnnounced(change.to, replaced);
  if (replaced || !is_first) failover_.MasterChanged();
  if (auto& last_poll = members_.nodes.Of(change.to).last) history_.ObserveSuccessor(*last_poll, change.end, service());
  availability_.EnterMaster(change, is_first, ContextAt(now));
}

WatchedNodes ReplicationSet::NodesAt(const Now& now) const {
  return {service().options().scope, announced(), members_.nodes.all(), members_.nodes.stale_after(), now, availability_.canary_fails(now.at)};
}

SetSnapshot ReplicationSet::Snapshot(const Now& now) const {
  const SentinelRegistry& sentinels = members_.sentinels;
  const std::optional<Departure>& former_master = history_.former_master();
  SetSnapshot set{
      .options = options_,
      .service = service(),
      .incidents = incidents_.incidents(),
      .headline = service().Summary(now),
      .nodes = NodesAt(now),
      .node_names = members_.nodes.Names(announced(), now.at),
      .stale_entries = size_.StaleEntries(members_, options_.expected_replicas, now.at),
      .hidden_replicas = members_.hidden.NeverPromoted(),
      .path_blocked = availability_.path_blocked(now.at),
      .canary_failed_for = availability_.CanaryFailedFor(now.at),
      .canary_rejection = availability_.CanaryRejection(now.at),
      .blocking_clients = clients_.Blocking(members_, now.at),
      .last_failure = availability_.intermittent() ? last_failure_ : std::vector<Found>(),
      .client_troubles = clients_.Troubles(now.at),
      .clients = clients_,
      .route = route_ ? &*route_ : nullptr,
      .views = sentinels.Fresh(now.at),
      .expected_sentinels = sentinels.Expected(now.at),
      .disagreement_seconds = disagreement_.seconds(),
      .has_foreign_sentinels = !sentinels.ForeignMasters(now.at).empty(),
      .rival_masters = split_brain_.rivals(),
      .removed = sentinels.MasterRemoved(now.at),
      .promotion_failed = failover_.state().promotion_failed,
      .durability = incidents_.durability(),
      .losses = incidents_.losses(),
      .last_change = history_.Figures(),
      .diverging_master = former_master && split_brain_.proven() ? &*former_master : nullptr,
      .longest_split_brain_seconds = split_brain_.LongestEpisodeSeconds(now.at),
  };
  for (auto* view : set.views) {
    if (failover_.pause().IsPaused(*view, now.at)) set.paused_sentinels.insert(view->sentinel);
    if (view->reported.address) set.announced_masters.insert(members_.Destination(*view->reported.address));
  }
  for (auto& [sentinel, view] : sentinels.all())
    if (!view.unreachable) set.responding_sentinels.insert(sentinel);
  set.announced_masters.insert(set.rival_masters.begin(), set.rival_masters.end());
  // A Sentinel that did not respond is missing. One that has not been polled yet is unknown.
  if (!set.removed && (!set.views.empty() || sentinels.AnyAbsent(now.at))) set.quorum = QuorumOf(set);
  // Without a route this is an outage. With one, clients are served until the master fails.
  if (route_ && members_.IsMasterOrphaned(now.at)) set.quorum = QuorumState{.failover_possible = false, .obstacle = &kNotMonitored};
  return set;
}

JsonObject ReplicationSet::Save(const Now& now) const {
  std::vector<std::string> second_masters = split_brain_.proven() ? OtherMasters(NodesAt(now)) : std::vector<std::string>();
  second_masters.resize(std::min(second_masters.size(), kMaxSavedSecondMasters));
  return {{"change", history_.Save()},
          {"told", members_.announcement.Save()},
          {"servers", size_.Save()},
          {"data", incidents_.Save()},
          {"nodes", members_.nodes.Save(now)},
          {"second_masters", JsonArray(second_masters.begin(), second_masters.end())},
          {"refusal", JsonObject{{"run_id", refusal_.run_id}, {"required_replicas", refusal_.required_replicas}}},
          {"renames_work", members_.nodes.renames_work()},
          {"promotion_failed", failover_.state().promotion_failed},
          {"found_through", JsonArray(found_through_.begin(), found_through_.end())}};
}

void ReplicationSet::Restore(JsonView saved, const Now& now) {
  history_.Restore(saved["change"]);
  members_.announcement.Restore(saved["told"]);
  size_.Restore(saved["servers"]);
  for (JsonView sentinel : saved["found_through"].Items()) found_through_.emplace(sentinel.String().value_or(""));
  incidents_.Restore(saved["data"]);
  const long long required_replicas = saved["refusal"]["required_replicas"].Integer().value_or(0);
  refusal_ = {std::string(saved["refusal"]["run_id"].String().value_or("")),
              static_cast<int>(std::clamp<long long>(required_replicas, 0, INT32_MAX - 1))};
  is_refusal_restored_ = !refusal_.run_id.empty();
  if (!HasSameSeeds()) return incidents_.ForgetDataset();
  members_.nodes.Restore(saved["nodes"], now);
  // Sentinels that were reset or recreated since do not list them.
  std::size_t second_masters = 0;
  for (JsonView name : saved["second_masters"].Items())
    if (const auto address = ParseHostPort(name.String().value_or("")); address.ok() && ++second_masters <= kMaxSavedSecondMasters)
      members_.nodes.List(*address, "", now.at);
  if (const auto& served = incidents_.served()) members_.nodes.RecallHistory(served->replication_id, now.at);
  if (saved["renames_work"].Bool() == true) members_.nodes.TrustRenames();
  if (saved["promotion_failed"].Bool() == true) failover_.RecallFailedPromotion();
}

int ReplicationSet::saved_revision() const {
  return history_.revision() + members_.announcement.revision() + incidents_.incidents().revision() + size_.revision() +
         found_through_revision_ + split_brain_revision_ + refusal_revision_ + members_.nodes.revision();
}
