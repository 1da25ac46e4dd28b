#include "exporters/postgres-ha/verdict/diagnosis/diagnosis.h"

#include <algorithm>
#include <cmath>

#include "absl/strings/match.h"
#include "common/utf8.h"
#include "exporters/postgres-ha/verdict/diagnosis/plain_standbys.h"
#include "exporters/postgres-ha/verdict/diagnosis/promotion.h"
#include "exporters/postgres-ha/verdict/diagnosis/takeover.h"

namespace {

// Names the members that accept writes. The operator has to decide whose data to keep.
Causes OfSplitBrain(const ClusterSnapshot& cluster) {
  Causes reported_leaders;
  Causes others;
  for (auto& m : cluster.members)
    if (m.TakesWrites() && m.IsDistinct())
      (m.reported_leader.IsYes() ? reported_leaders : others).push_back({&cause::kTwoLeaders, m.label});
  if (reported_leaders.size() == 1 && !others.empty()) {
    for (auto& other : others) other.cause = &cause::kBesideLeader;
    return others;
  }
  Append(reported_leaders, others);
  if (reported_leaders.empty()) return {{&cause::kTwoLeaders}};
  return reported_leaders;
}

// Raises the causes that are less severe than the fault that they explain.
Causes Explaining(const Cause& fault, Causes causes) {
  for (auto& found : causes)
    if (found.cause->level < fault.level) found.judged_as = &fault;
  return causes;
}

bool AnyRespondsOnLeadingSite(const ClusterSnapshot& cluster) {
  return std::ranges::any_of(cluster.members,
                             [&](auto& m) { return m.id.site == cluster.leading_site_name && m.responds; });
}

const MemberSnapshot* FirstWithPromotion(const ClusterSnapshot& cluster, Tri promoted) {
  auto found = std::ranges::find_if(cluster.members, [&](auto& m) { return WouldBePromoted(m) == promoted; });
  return found == cluster.members.end() ? nullptr : &*found;
}

Causes OfCommitsAfterPromotion(const ClusterSnapshot& cluster, const MemberSnapshot& m) {
  const bool would_hang =
      cluster.leading_site().SharesClusterWith(m.id.site) && OutlookForCommits(cluster, m).continues.IsNo();
  if (!would_hang) return {};
  return {{&cause::kAloneAfterwards, m.label}};
}

// Names the member to promote manually, or else why each member is not eligible.
Causes OfRuledOutFailover(const ClusterSnapshot& cluster) {
  if (!HasPromotionQuorum(cluster) && !cluster.leading_site().paused())
    if (auto* best = BestForManualPromotion(cluster, [](auto&) { return true; }))
      return {{&cause::kNoPromotionQuorum}, {&cause::kManualOnly, best->label, LossIfPromoted(cluster, *best)}};
  if (auto* remote = BestOnOtherSite(cluster))
    return {{&cause::kManualOnly, remote->label, LossIfPromoted(cluster, *remote)}};
  Causes causes = {{&cause::kNoEligibleMember}};
  for (auto& m : cluster.members) {
    const Cause* why_not = m.prospect && m.responds ? m.prospect->why_not : nullptr;
    if (why_not != nullptr && why_not != &cause::kPaused) causes.push_back({why_not, m.label});
    Append(causes, OfLowerLimits(cluster, m));
  }
  return causes;
}

// Without a failover manager there is nothing to wait for, and repairing the leader is as good a remedy as any.
Causes OfManualFailover(const ClusterSnapshot& cluster) {
  if (!cluster.needs_operator) return {{&cause::kMayRecover}};
  const auto is_local = [&](const MemberSnapshot& m) { return m.id.site == cluster.leading_site_name; };
  if (auto* local = BestForManualPromotion(cluster, is_local))
    return {{&cause::kCanReplaceLeader, local->label, LossIfPromoted(cluster, *local)}};
  Causes causes = OfRuledOutFailover(cluster);
  if (causes.at(0).cause == &cause::kNoEligibleMember) causes.at(0).cause = &cause::kNoStandbyLeft;
  return causes;
}

// States which member will be promoted, or could be promoted manually.
Causes OfPendingFailover(const ClusterSnapshot& cluster) {
  if (!cluster.HasFailoverManager()) return OfManualFailover(cluster);
  if (auto* promoted = MemberBeingPromoted(cluster)) {
    Causes causes = OfCommitsAfterPromotion(cluster, *promoted);
    causes.push_back({&cause::kBeingPromoted, promoted->label});
    return causes;
  }
  const SiteSnapshot& site = cluster.leading_site();
  const bool overdue = IsPromotionOverdue(cluster);
  const MemberSnapshot* holder = LockHolder(cluster);
  // A lock that outlasts the failover time is being renewed, so the store works.
  if (overdue && holder != nullptr) return {{&cause::kHoldsLock, holder->label}};
  const bool store_unmonitored = site.store.all.empty() && !site.patroni.empty();
  Causes causes;
  if (overdue && store_unmonitored && AnyRespondsOnLeadingSite(cluster)) causes.push_back({&cause::kEtcdNotWatched});
  if (auto* candidate = FirstWithPromotion(cluster, true)) {
    Append(causes, OfCommitsAfterPromotion(cluster, *candidate));
    const bool by_patroni = candidate->patroni.entry.has_value();
    const Cause* pending = by_patroni ? &cause::kAboutToTakeOver : &cause::kManagerCanPromote;
    const Cause* late = by_patroni ? &cause::kNotTakenOver : &cause::kManagerOverdue;
    causes.push_back({overdue ? late : pending, candidate->label});
  } else if (cluster.needs_operator) {
    Append(causes, OfRuledOutFailover(cluster));
  } else if (holder != nullptr) {
    causes.push_back({&cause::kHoldsLock, holder->label});
  } else if (causes.empty() && !site.paused()) {
    causes.push_back({FirstWithPromotion(cluster, Tri()) ? &cause::kSuccessorUnknown : &cause::kMayRecover});
  }
  return causes;
}

// Names the standbys that may be the reason why commits wait.
Causes OfStalledStandbys(const ClusterSnapshot& cluster) {
  Causes causes = OfFailedPolls(cluster, PollFailure::kAffectsClients);
  for (auto& m : cluster.members) {
    const Causes limits = OfLowerLimits(cluster, m);
    Append(causes, limits);
    const ServerHealth* health = m.health.At(cluster.now.at);
    if (limits.empty() && m.responds && health != nullptr && health->replay_paused)
      causes.push_back({&CauseOfPause(cluster, m, false), m.label});
    if (m.retired && m.sql && m.sql->answer != Answer::kAnswered)
      causes.push_back({CauseOfFailedPoll(m), m.label});
    else if (m.lag.diverged_bytes > 0)
      causes.push_back({&cause::kHistoryDiverged, m.label});
    else if (limits.empty() && m.IsDistinct() && IsDisconnected(cluster, m))
      causes.push_back({&cause::kNotConnected, m.label});
    else if (m.lags && m.responds && std::ranges::count(causes, m.label, &Diagnosis::who) == 0)
      causes.push_back({&cause::kDataOld, m.label, Diagnosis::Lag{m.lag.replay_seconds.value()}});
  }
  return causes;
}

Causes OfRefusedWrites(const ClusterSnapshot& cluster) {
  Causes causes;
  for (auto& m : cluster.members) {
    if (m.refusal == nullptr || m.server.foreign) continue;
    // The sessions that wait for a lock may be what has used up the connections.
    const auto queue = cluster.clients.lock_queues.find(m.id);
    if (m.refusal == &cause::kNoSessionLeft && queue != cluster.clients.lock_queues.end() &&
        queue->second.waiting >= cluster.options.objectives.lock_queue_sessions)
      causes.push_back({&cause::kLockQueue, m.label, queue->second});
    const bool is_rejection = m.refusal == &cause::kNewSessionsRefused || m.refusal == &cause::kNewSessionsDropped ||
                              m.refusal == &cause::kDatabaseClosed;
    const bool quote = is_rejection && m.canary.failure && !IsTimeout(m.canary.failure->answer);
    causes.push_back({m.refusal, m.label, quote ? m.canary.failure->error : ""});
    if (m.refusal == &cause::kDiskFull) causes.back().detail = m.canary.disk_error;
    if (m.refusal == &cause::kDatabaseDamaged) causes.back().detail = m.canary.damage;
    if (m.refusal == &cause::kReadOnly && !m.sql->read_only) causes.back().detail = "in the application's database";
    if (m.refusal != &cause::kCommitsUnconfirmed && m.refusal != &cause::kFewSynchronous) continue;
    // The setting also names a standby that is no monitored member, as beside a drop-in.
    if (const std::string& names = m.server.synchronous_standby_names; !names.empty())
      causes.back().detail = "it requires " + names;
    Append(causes, OfStalledStandbys(cluster));
  }
  return causes;
}

// Another site must respond, because the fault is otherwise more likely the exporter's own.
Causes OfSilentLeadingSite(const ClusterSnapshot& cluster) {
  const SiteSnapshot& site = cluster.leading_site();
  const bool another_responds =
      std::ranges::any_of(cluster.members, [&](auto& m) { return m.id.site != site.name && m.responds; });
  if (!another_responds || !IsSilent(cluster, site)) return {};
  return {{&cause::kSiteSilent, site.name}};
}

// A refused connection remains a cause, because it shows that the member's machine may be up.
Causes WithoutSilentMembers(const ClusterSnapshot& cluster, Causes causes) {
  for (auto& m : cluster.members)
    if (m.id.site == cluster.leading_site_name && m.sql && m.sql->answer != Answer::kRefused)
      std::erase_if(causes, [&](const Diagnosis& found) { return found.who == m.label; });
  return causes;
}

// Patroni elects a leader as soon as its store works again, whatever another site has done meanwhile.
Causes OfLeadersStore(const ClusterSnapshot& cluster) {
  Causes causes = OfStoreOutage(cluster.leading_site().store);
  return OtherSitesAreStandbys(cluster) ? causes : WithoutAdviceToStart(std::move(causes));
}

// A new leader is seen a few polls before the outage ends.
Causes OfResumedWrites(const ClusterSnapshot& cluster) {
  for (auto& m : cluster.members)
    if (m.responds && m.TakesWrites() && m.IsDistinct()) return {{&cause::kWritesResume, m.label}};
  return {};
}

// Judges from the outside in: the site, its store, and then the members.
Causes OfMissingLeader(const ClusterSnapshot& cluster) {
  const SiteSnapshot& site = cluster.leading_site();
  Causes causes = OfSilentLeadingSite(cluster);
  const bool is_silent = !causes.empty();
  const bool cluster_remains = !is_silent || site.cluster_sites.size() > 1;
  if (cluster_remains && MemberBeingPromoted(cluster) == nullptr) {
    if (const Causes of_store = OfLeadersStore(cluster); !of_store.empty()) {
      Append(causes, of_store);
      return causes;
    }
    if (site.paused()) causes.push_back({&cause::kPaused});
  }
  const Causes failed_polls = OfFailedPolls(cluster, PollFailure::kAffectsClients);
  Append(causes, is_silent ? WithoutSilentMembers(cluster, failed_polls) : failed_polls);
  if (auto* leader = cluster.leader(); leader != nullptr && leader->stop.shut_down)
    causes.push_back({cluster.demotion ? &cause::kDemoted : &cause::kShutDown, leader->label});
  Causes outlook = OfResumedWrites(cluster);
  const auto standby = std::ranges::find_if(cluster.members, &MemberSnapshot::RespondsAsStandby);
  if (outlook.empty() && cluster.IsSingleServer() && standby != cluster.members.end())
    outlook.push_back({&cause::kRunsAsStandby, standby->label});
  if (outlook.empty()) {
    if (causes.empty()) causes.push_back({&cause::kNoLeader});
    if (!cluster.IsSingleServer()) outlook = OfPendingFailover(cluster);
  }
  Append(causes, outlook);
  Append(causes, OfFailedPolls(cluster, PollFailure::kRejectsExporter));
  return causes;
}

Causes OfOutage(const ClusterSnapshot& cluster) {
  const Causes refusals = OfRefusedWrites(cluster);
  Causes causes = refusals.empty() ? OfMissingLeader(cluster) : OfSilentLeadingSite(cluster);
  Append(causes, refusals);
  if (MemberBeingPromoted(cluster) == nullptr) Append(causes, OfFormerLeadersSites(cluster));
  return causes;
}

Causes OfStandbyCluster(const ClusterSnapshot& cluster) {
  Causes causes = OfServers(cluster);
  for (auto& found : causes)
    if (found.ToFound().fault().alert == cause::kFewMembers.alert)
      found.judged_as = &cause::kFewMembersOfStandbyCluster;
  return causes;
}

// The cause also lasts through each restart, or its ticket would begin to wait anew. Restarts that cost much time have
// an alert of their own.
Causes OfRestarts(const ClusterSnapshot& cluster) {
  Causes causes;
  for (auto& m : cluster.members)
    if (m.IsDistinct() && m.restarts.KeepHappening(cluster.now.at) && !cluster.postgres.RepeatedOutages(cluster.now))
      causes.push_back({&cause::kRestarting, m.label});
  return causes;
}

Causes OfState(const ClusterSnapshot& cluster) {
  if (cluster.state.up == false) return Explaining(cause::kNoLeader, OfOutage(cluster));
  if (cluster.state.split_brain) return OfSplitBrain(cluster);
  if (cluster.state.up == true) return OfDegradation(cluster);
  if (cluster.FollowsLeaderElsewhere()) return OfStandbyCluster(cluster);
  Causes causes = OfSilentLeadingSite(cluster);
  for (auto& found : causes) found.judged_as = &cause::kAmbiguousIdentity;  // No outage is proven.
  Append(causes, OfUnmonitoredSites(cluster));
  for (auto& m : cluster.members) {
    if (m.responds && m.Writable() && !cluster.identified) causes.push_back({&cause::kAmbiguousIdentity, m.label});
    if (m.responds && m.server.foreign) causes.push_back({&cause::kForeign, m.label});
  }
  Append(causes, OfFailedPolls(cluster, PollFailure::kRejectsExporter));
  Append(causes, OfFailedPolls(cluster, PollFailure::kAffectsClients));
  Append(causes, OfBlindSpots(cluster));
  if (causes.empty()) causes.push_back({&cause::kNoResult});
  // Each of these leaves the exporter as blind as an ambiguous identity does.
  return Explaining(cause::kAmbiguousIdentity, causes);
}

// Only English messages are understood. The advice for any rejected login names the database too.
bool ConcernsDatabase(const std::string& error) {
  return absl::StrContains(error, "permission denied for database") || absl::StrContains(error, "no such database") ||
         LacksDatabase(error);
}

// Process IDs and the names of temporary files would give each error a series of its own.
std::string WithoutLongNumbers(std::string_view text) {
  constexpr std::size_t kMostDigits = 3;  // IPv4 addresses stay whole.
  std::string stable;
  for (std::size_t at = 0; at < text.size();) {
    const std::size_t digits = std::min(text.find_first_not_of("0123456789", at), text.size()) - at;
    const std::size_t length = std::max<std::size_t>(digits, 1);
    stable += digits > kMostDigits ? "N" : text.substr(at, length);
    at += length;
  }
  return stable;
}

}  // namespace

// The error of the application's statement may quote a row, so it stays on the status page.
Found Quoting(const Diagnosis& found) {
  constexpr std::size_t kMaxQuotedBytes = 160;
  const auto quoted = {&cause::kNewSessionsRefused, &cause::kNewSessionsDropped,       &cause::kDatabaseDamaged,
                       &cause::kDiskFull,           &cause::kApplicationCannotConnect, &cause::kApplicationRejected,
                       &cause::kWritePortRejects,   &cause::kPoolerLacksServer,        &cause::kPortDrops,
                       cause::Of(Answer::kFailing), cause::Of(Answer::kDenied),        &cause::kDatabaseDenied,
                       &cause::kLoginLost};
  Found result = found.ToFound();
  const auto* error = std::get_if<std::string>(&found.detail);
  if (error == nullptr || error->empty() || std::ranges::count(quoted, found.cause) == 0) return result;
  std::string_view words = *error;
  for (const std::string_view more : {" DETAIL:", " HINT:", " CONTEXT:"}) words = words.substr(0, words.find(more));
  result.wording = std::string(found.cause->is) + " (" + Abbreviate(WithoutLongNumbers(words), kMaxQuotedBytes) + ")";
  return result;
}

Causes OfStoreOutage(const EtcdHealth& etcd) {
  Causes causes;
  if (!etcd.all.empty() && etcd.silent.size() == etcd.all.size())
    causes.push_back({&cause::kEtcdSilent});
  else if (etcd.stuck)
    causes.push_back({&cause::kEtcdStuck});
  else if (etcd.quorum == false)
    causes.push_back({&cause::kEtcdWithoutMajority});
  else
    return {};
  for (auto& endpoint : etcd.silent) causes.push_back({&cause::kEtcdMemberSilent, endpoint});
  return causes;
}

Causes WithoutAdviceToStart(Causes of_store) {
  for (auto& found : of_store) {
    if (found.cause == &cause::kEtcdSilent) found.cause = &cause::kEtcdSilentUnverified;
    if (found.cause == &cause::kEtcdWithoutMajority) found.cause = &cause::kEtcdWithoutMajorityUnverified;
  }
  return of_store;
}

Causes OfFormerLeadersSites(const ClusterSnapshot& cluster) {
  Causes causes;
  for (auto& site : cluster.sites) {
    if (!IsFormerLeadersSite(cluster, site) || site.expected_members == 0) continue;
    causes.push_back({.cause = &cause::kFormerLeadersSite, .who = site.name, .judged_as = site.unmonitored});
  }
  return causes;
}

const Cause* CauseOfFailedPoll(const MemberSnapshot& member) {
  const Answer answer = member.sql.value().answer;
  const bool is_being_cloned = member.listed && member.patroni.entry->state == "creating replica";
  return is_being_cloned && answer != Answer::kAnswered ? &cause::kBeingCloned : cause::Of(answer);
}

Causes OfFailedPolls(const ClusterSnapshot& cluster, PollFailure kind) {
  Causes causes;
  for (auto* m : cluster.MembersInSiteOrder()) {
    if (!m->sql || m->sql->answer == Answer::kAnswered || m->retired) continue;
    const Answer answer = m->sql->answer;
    const bool rejected = IsRefusal(MetBy(answer));
    if (rejected != (kind == PollFailure::kRejectsExporter)) continue;
    // These errors have many forms, and the original message is the most informative.
    const bool quote = rejected || answer == Answer::kUnreachable || answer == Answer::kNoWay ||
                       answer == Answer::kFailing || answer == Answer::kLookupFailed;
    causes.push_back({CauseOfFailedPoll(*m), m->label, quote ? m->sql->error : ""});
  }
  return causes;
}

Causes OfUnmonitoredSites(const ClusterSnapshot& cluster) {
  Causes causes;
  for (auto& site : cluster.sites)
    if (site.unmonitored != nullptr) causes.push_back({site.unmonitored, "site " + site.name});
  return causes;
}

std::vector<Diagnosis> CausesOf(const ClusterSnapshot& cluster) {
  Causes causes = WithMissingData(cluster, OfState(cluster));
  Append(causes, OfRestarts(cluster));
  for (Diagnosis& found : causes) {
    const auto* error = std::get_if<std::string>(&found.detail);
    if (found.cause == cause::Of(Answer::kDenied) && error != nullptr && ConcernsDatabase(*error))
      found.cause = &cause::kDatabaseDenied;
  }
  return causes;
}

ExpectedLoss LossIfPromoted(const ClusterSnapshot& cluster, const MemberSnapshot& member) {
  // A leader that is out of reach may go on writing, so the time of an outage counts, too.
  if (const auto seconds = MostLossSeconds(cluster, member)) return {.at_most_seconds = std::ceil(*seconds)};
  const MemberSnapshot* leader = cluster.leader();
  if (leader == nullptr || !leader->writes.last_writable || !member.lag.received_all_seen) return {};
  return {.complete_until = leader->writes.last_writable->end};
}

void OutageExplanation::Clear() {
  causes_.clear();
  advised_.clear();
}

void OutageExplanation::Update(std::vector<Diagnosis> causes, bool is_single_server) {
  auto advice = std::find_if(causes.begin(), causes.end(), [](auto& found) { return !found.cause->do_now.empty(); });
  const bool has_new_advice = advice != causes.end() && advised_.insert(advice->cause).second;
  // A single server has no failover whose advice is still to come.
  const bool is_first =
      is_single_server && causes_.empty() && !causes.empty() && causes.at(0).cause != &cause::kWritesResume;
  if (!has_new_advice && !is_first) return;
  causes_ = std::move(causes);
  ++revision_;
}
