// Lists what is wrong with the standbys and the failover while the leader accepts writes.
#include <algorithm>

#include "exporters/postgres-ha/verdict/diagnosis/diagnosis.h"
#include "exporters/postgres-ha/verdict/diagnosis/plain_standbys.h"
#include "exporters/postgres-ha/verdict/diagnosis/promotion.h"
#include "exporters/postgres-ha/verdict/diagnosis/takeover.h"

namespace {

// Patroni reports its contact with the store once in each loop.
constexpr double kStoreContactHoldsSeconds = 120;

// HAProxy may have taken the member out of its read proxy since the exporter's sessions reached it.
bool ServesReadRoute(const ClusterSnapshot& cluster, const MemberSnapshot& m) {
  bool is_taken_out = false;
  for (auto& haproxy : cluster.haproxies) {
    for (auto& server : haproxy.servers) {
      if (!server.for_reads || server.member != m.label) continue;
      if (!server.up.IsNo() && !server.spare) return true;
      is_taken_out = server.up.IsNo();
    }
  }
  return !is_taken_out && std::ranges::any_of(cluster.routes.sessions, [&](auto& route) {
    return route.kind == RouteKind::kReadOnly && route.reached.contains(m.label);
  });
}

// Whether the standby keeps up with a member that reads the archive and may be its upstream server.
bool InheritsLagOfArchive(const ClusterSnapshot& cluster, const MemberSnapshot& m) {
  const double allowed_seconds = cluster.options.objectives.replication_lag_seconds + m.server.replay_delay_seconds;
  return m.HasReceiver(cluster.now.at) && std::ranges::any_of(cluster.members, [&](const MemberSnapshot& source) {
           const Activity* activity = source.activity.At(cluster.now.at);
           if (!source.responds || !source.sql->archive_fed || activity == nullptr) return false;
           const auto may_lead_there = [&](auto& sender) {
             return source.id.site == m.id.site || sender.name == m.id.name;
           };
           return std::ranges::any_of(activity->senders, may_lead_there) &&
                  m.lag.replay_seconds <= source.lag.replay_seconds.value_or(0) + allowed_seconds;
         });
}

const Cause& CauseOfLag(const ClusterSnapshot& cluster, const MemberSnapshot& m) {
  const Activity* activity = m.activity.At(cluster.now.at);
  const ServerHealth* health = m.health.At(cluster.now.at);
  if (m.responds && (m.sql->archive_fed || InheritsLagOfArchive(cluster, m))) return cause::kFedFromArchive;
  if (!m.responds || activity == nullptr) return cause::kDataOld;
  const bool lacks_wal = m.lag.loss_seconds > cluster.options.objectives.replication_lag_seconds;
  if (health != nullptr && health->replay_paused) {
    const bool is_harmless = activity->has_receiver && !lacks_wal && !ServesReadRoute(cluster, m);
    return CauseOfPause(cluster, m, is_harmless);
  }
  if (activity->replay_conflict) return cause::kReplayBlocked;
  if (!lacks_wal) return cause::kReplaySlow;
  if (m.sql->hides_receiver) return cause::kDataOld;
  return activity->has_receiver ? cause::kReceivesLate : cause::kNotStreaming;
}

// A broken standby without readers does no more harm than a stopped one, while another on its site keeps up.
bool IsBrokenSpare(const ClusterSnapshot& cluster, const MemberSnapshot& m) {
  const ServerHealth* health = m.health.At(cluster.now.at);
  const bool has_readers = health == nullptr || health->has_clients || ServesReadRoute(cluster, m);
  return IsDisconnected(cluster, m) && !has_readers && std::ranges::any_of(cluster.members, [&](auto& other) {
           return other.id.site == m.id.site && other.RespondsAsStandby() && !other.lags;
         });
}

// A lower limit explains the lag, whatever else the standby reports.
Causes OfLag(const ClusterSnapshot& cluster, const MemberSnapshot& m) {
  Causes causes = OfLowerLimits(cluster, m);
  const SiteSnapshot& site = cluster.leading_site();
  const bool is_unfit = !causes.empty() || (m.prospect && m.prospect->why_not == &cause::kNotConnected);
  const bool was_last_candidate = is_unfit && site.failover_candidates == 0 && site.SharesClusterWith(m.id.site);
  if (causes.empty()) causes.push_back({&CauseOfLag(cluster, m), m.label, Diagnosis::Lag{*m.lag.replay_seconds}});
  const bool is_only_missing = !m.responds || IsBrokenSpare(cluster, m);
  for (auto& found : causes)
    found.judged_as = was_last_candidate ? &cause::kNoCandidate : is_only_missing ? &cause::kFewMembers : nullptr;
  return causes;
}

Causes OfStandby(const ClusterSnapshot& cluster, const MemberSnapshot& m) {
  Causes causes;
  if (m.lag.diverged_bytes > 0)
    causes.push_back({&cause::kHistoryDiverged, m.label});
  else if (m.lags)
    causes = OfLag(cluster, m);
  if (m.RespondsAsStandby() && m.canary.up == false && m.canary.failure) {
    if (const Answer answer = m.canary.failure->answer; IsTimeout(answer))
      causes.push_back({&cause::kStandbyHangs, m.label});
    else
      causes.push_back({cause::Of(answer), m.label, answer == Answer::kFailing ? m.canary.failure->error : "",
                        &cause::kStandbyRefuses});
  }
  return causes;
}

Causes OfMissingCandidates(const ClusterSnapshot& cluster) {
  const SiteSnapshot& site = cluster.leading_site();
  if (site.failover_candidates != 0) return {};
  if (cluster.IsSingleServer()) return {{&cause::kStandbyGone, cluster.state.holder}};
  Causes causes;
  bool expects_standby = site.expected_members > 1;
  for (auto& m : cluster.members) {
    if (!m.prospect || !site.SharesClusterWith(m.id.site)) continue;
    expects_standby = true;
    const Cause* why_not = m.prospect->why_not;
    const bool has_diverged = m.lag.diverged_bytes > 0;
    if (m.RespondsAsStandby() && !has_diverged && why_not != nullptr && cause::ConcernsCandidate(*why_not))
      causes.push_back({why_not, m.label});
  }
  if (causes.empty() && expects_standby) causes.push_back({&cause::kNoCandidate});
  return site.expected_members == 1 && site.cluster_sites.size() == 1 ? Causes() : causes;
}

Causes OfSuccessors(const ClusterSnapshot& cluster) {
  // That is in the nature of a synchronous pair, unless Patroni is there to end the wait.
  const bool is_plain_pair = !cluster.has_patroni && cluster.ServerCount() == 2;
  Causes causes;
  for (auto& m : cluster.members)
    if (WouldBePromoted(m).IsYes() && OutlookForCommits(cluster, m).continues.IsNo())
      causes.push_back({is_plain_pair ? &cause::kCommitsWouldWaitInPair : &cause::kCommitsWouldWait, m.label});
  return causes;
}

// Whether a member of the site follows the leader, as far as is known.
bool HasFollower(const ClusterSnapshot& cluster, const SiteSnapshot& site) {
  return std::ranges::any_of(cluster.members, [&](const MemberSnapshot& m) {
    if (m.id.site != site.name || m.retired) return false;
    const bool is_broken = IsDisconnected(cluster, m) || m.server.foreign || m.lag.diverged_bytes > 0;
    return m.responds ? !is_broken : !m.sql || IsStreamedTo(m, cluster.now.at) || m.lag.is_fed_unseen;
  });
}

Causes OfSite(const ClusterSnapshot& cluster, const SiteSnapshot& site) {
  // Each of these has a cause of its own.
  if (site.unmonitored != nullptr || IsFormerLeadersSite(cluster, site)) return {};
  int known = 0;
  bool has_idle_disconnected = false;  // Without writes, no lag reveals it.
  for (auto& m : cluster.members) {
    if (m.id.site != site.name || m.retired) continue;
    ++known;
    has_idle_disconnected |= IsDisconnected(cluster, m) && !m.lags;
  }
  if (cluster.members.size() == 1) known += site.failover_candidates.value_or(0);  // These are unlisted standbys.
  const std::string who = cluster.sites.size() > 1 ? "site " + site.name : "";
  Causes causes;
  const bool is_standby_site = cluster.state.up == true && site.name != cluster.leading_site_name;
  if (!HasFollower(cluster, site) && is_standby_site && site.expected_members.value_or(known) > 0)
    causes.push_back({&cause::kSiteWithoutStandby, who});
  else if (has_idle_disconnected && cluster.IsSingleServer())
    causes.push_back({&cause::kWithoutUpstream, cluster.members.at(0).label});
  else if (site.expected_members > known || has_idle_disconnected)
    causes.push_back({&cause::kFewMembers, who});
  if (LeastLossOn(cluster, site.name) > cluster.options.rpo_objective_seconds)
    causes.push_back({&cause::kRpoAtRisk, who});
  return causes;
}

Causes OfStore(const ClusterSnapshot& cluster, const SiteSnapshot& site) {
  // The parts of a silent site are no causes of their own, and a former leader must not get its store back.
  if ((site.cluster_sites.size() == 1 && IsSilent(cluster, site)) || IsFormerLeadersSite(cluster, site)) return {};
  Causes causes = OfStoreOutage(site.store);
  if (causes.empty()) {
    for (auto& endpoint : site.store.ill) causes.push_back({&cause::kEtcdMemberUnhealthy, endpoint});
    return causes;
  }
  const bool serves_patroni = std::ranges::any_of(cluster.members, [&](auto& m) {
    if (!m.responds || !site.SharesClusterWith(m.id.site)) return false;
    const double server_now = cluster.now.unix_seconds + m.sql->clock_offset_seconds.value_or(0);
    return m.store_contact_unix_seconds > server_now - kStoreContactHoldsSeconds;
  });
  if (causes.front().cause == &cause::kEtcdSilent && serves_patroni) return {{&cause::kEtcdUnreachable}};
  const bool has_alarm = std::ranges::any_of(site.store.looks, [](auto& look) { return look.alarms > 0; });
  for (auto& found : causes) found.judged_as = has_alarm ? &cause::kEtcdStuck : &cause::kEtcdWithoutMajority;
  return MayLeadOnceStarted(cluster, site) ? WithoutAdviceToStart(std::move(causes)) : causes;
}

}  // namespace

Causes OfRedundancy(const ClusterSnapshot& cluster) {
  Causes causes;
  for (auto& m : cluster.members)
    if (!m.retired) Append(causes, OfStandby(cluster, m));
  if (cluster.state.up == true) {
    Append(causes, OfMissingCandidates(cluster));
    Append(causes, OfSuccessors(cluster));
  }
  for (auto& site : cluster.sites) {
    Append(causes, OfSite(cluster, site));
    // A shared store is reported once.
    if (site.cluster_sites.front() == site.name) Append(causes, OfStore(cluster, site));
  }
  return causes;
}
