#include "exporters/postgres-ha/verdict/diagnosis/promotion.h"

#include <algorithm>
#include <cmath>
#include <limits>
#include <tuple>

#include "exporters/postgres-ha/synchronous_standbys.h"

namespace {

// A healthy standby is never this far behind while the leader writes little, and never stands still for this long.
constexpr double kStandstillSeconds = 2;

// Whether the member's Patroni runs. A stopped one remains listed until its key expires.
Tri HasRunningPatroni(const ClusterSnapshot& cluster, const MemberSnapshot& m) {
  const SiteSnapshot& site = cluster.leading_site();
  if (!m.patroni.entry || !site.SharesClusterWith(m.id.site)) return false;
  const double ttl =
      site.reported.config.value_or(PatroniConfig()).ttl_seconds.value_or(PatroniConfig::kDefaultTtlSeconds);
  const auto silent_since = m.patroni.silent_since;
  return silent_since && Seconds(m.patroni.listed_at - *silent_since) <= ttl ? Tri() : Tri(true);
}

bool ManagesSynchronousStandbys(const SiteSnapshot& site) {
  const PatroniConfig* config = site.reported.settings();
  return site.manages_synchronous_standbys || (config && config->synchronous_mode == true);
}

// The settings of the current leader. A standby does not report them, and is assumed to have the same.
CommitWaiters CommitSettings(const ClusterSnapshot& cluster) {
  const CommitWaiters* last = cluster.leader() ? cluster.leader()->writes.commits.Last() : nullptr;
  return last ? *last : CommitWaiters();
}

// Whether the member could go on confirming the commits of another.
Tri CanConfirm(const MemberSnapshot& m, Instant now) {
  if (!m.responds) return m.reported_running.IsYes() ? Tri() : Tri(false);
  if (!m.sql->in_recovery) return false;
  const bool streams =
      m.sql->receiving_timeline || IsStreamedTo(m, now) || (m.patroni.entry && m.patroni.entry->state == "streaming");
  return streams ? Tri(true) : Tri();
}

bool ReplaysLate(const MemberSnapshot& m) {
  return m.server.replay_delay_seconds > 0 || m.lag.replay_seconds > kStandstillSeconds;
}

// Whether at least `required` of the standbys that remain beside `leader` satisfy `confirms`.
Tri EnoughRemain(const ClusterSnapshot& cluster, const MemberSnapshot& leader, const FailedSet& failed, int required,
                 const std::function<Tri(const MemberSnapshot&)>& confirms) {
  int certain = 0;
  int possible = 0;
  for (auto& m : cluster.members) {
    if (m.id == leader.id || m.id == cluster.last_leader || failed.Has(m.label) || !m.IsDistinct()) continue;
    // A standby connects to a new leader only after it has replayed all that it has received.
    const Tri connects = leader.id != cluster.last_leader && ReplaysLate(m) ? Tri() : Tri(true);
    const Tri result = Both(Both(CanConfirm(m, cluster.now.at), connects), confirms(m));
    certain += result.IsYes();
    possible += !result.IsNo();
  }
  return certain >= required ? Tri(true) : possible < required ? Tri(false) : Tri();
}

// Whether the synchronous_standby_names of `leader`, as it is now, can still be satisfied.
Tri SettingIsSatisfied(const ClusterSnapshot& cluster, const MemberSnapshot& leader, const FailedSet& failed) {
  const auto setting = ParseSynchronousStandbys(leader.server.synchronous_standby_names);
  if (!setting) return {};
  const bool is_promoted = leader.id != cluster.last_leader;
  return EnoughRemain(cluster, leader, failed, setting->required, [&](const MemberSnapshot& m) -> Tri {
    // Patroni uses the member's name as application_name. Otherwise only the leader's list of senders proves that.
    const bool direct = IsStreamedTo(m, cluster.now.at);
    if ((direct || m.patroni.entry) && !setting->Matches(m.id.name)) return false;
    const bool follows_new_leader = HasRunningPatroni(cluster, m).IsYes();
    return direct && (!is_promoted || follows_new_leader) ? Tri(true) : Tri();
  });
}

// Whether the leader's commits may now be waiting for one of the members in `failed`. With the method FIRST, those are
// the streaming standbys that come first in the list. With ANY, each may be the one that responds in time.
bool LosesSynchronousStandby(const ClusterSnapshot& cluster, const SynchronousStandbys& setting,
                             const FailedSet& failed) {
  std::vector<std::pair<std::size_t, bool>> ranked;  // Among equal priorities, a failed standby sorts first.
  for (auto& m : cluster.members)
    if (const auto priority = setting.PriorityOf(m.id.name); priority && IsStreamedTo(m, cluster.now.at))
      ranked.emplace_back(*priority, !failed.Has(m.label));
  std::sort(ranked.begin(), ranked.end());
  if (!setting.quorum && std::ssize(ranked) > setting.required)
    ranked.resize(static_cast<std::size_t>(setting.required));
  return std::any_of(ranked.begin(), ranked.end(), [](auto& entry) { return !entry.second; });
}

double LoopSeconds(const SiteSnapshot& site) {
  const PatroniConfig* config = site.reported.settings();
  return config ? config->loop_wait_seconds.value_or(PatroniConfig::kDefaultLoopWaitSeconds) : 0;
}

// A standby follows a new leader in its Patroni's next loop. Its first attempt may come before its slot exists there.
double ReconnectSeconds(const ClusterSnapshot& cluster) {
  return LoopSeconds(cluster.leading_site()) + CommitSettings(cluster).retry_interval_seconds;
}

CommitOutlook OutlookWithoutManager(const ClusterSnapshot& cluster, const MemberSnapshot& leader,
                                    const FailedSet& failed) {
  const Tri satisfied = SettingIsSatisfied(cluster, leader, failed);
  const auto setting = ParseSynchronousStandbys(leader.server.synchronous_standby_names);
  if (!setting || setting->required == 0) return {satisfied};
  if (leader.id != cluster.last_leader) return {satisfied, ReconnectSeconds(cluster)};
  // The leader moves on to the next standby of a priority list only when its connection to the failed one times out.
  const bool awaits_timeout = !setting->quorum && LosesSynchronousStandby(cluster, *setting, failed);
  return {satisfied, awaits_timeout ? SenderTimeoutSeconds(cluster) : 0};
}

// Whether one of `choices` is sure to have each commit that the leader has confirmed. That is so if too few other
// standbys can confirm one. These include the leader's streams to what is no member, such as pg_receivewal.
bool HaveEveryCommit(const ClusterSnapshot& cluster, const std::vector<const MemberSnapshot*>& choices) {
  const MemberSnapshot* leader = cluster.leader();
  const CommitWaiters* commits = leader ? leader->writes.commits.Last() : nullptr;
  if (commits == nullptr || commits->ignore_standbys) return false;
  const auto setting = ParseSynchronousStandbys(leader->server.synchronous_standby_names);
  if (!setting) return false;
  const auto may_confirm = [&](auto& m) { return &m != leader && m.IsDistinct() && setting->Matches(m.id.name); };
  const auto members = std::ranges::count_if(cluster.members, may_confirm);
  const auto streams = std::ranges::count_if(commits->standbys, [&](auto& name) { return setting->Matches(name); });
  const auto chosen = std::ranges::count_if(choices, [&](const MemberSnapshot* m) {
    return may_confirm(*m) && (IsStreamedTo(*m, cluster.now.at) || m->HasReceiver(cluster.now.at));
  });
  return chosen > 0 && std::max(members, streams) - chosen < setting->required;
}

}  // namespace

Tri WouldBePromoted(const MemberSnapshot& member) { return member.prospect ? member.prospect->promoted : Tri(false); }

// Patroni's leader lock has to expire, and its loop has to notice that.
double FailoverSeconds(const SiteSnapshot& site) {
  if (site.failover_time) return Seconds(*site.failover_time);
  const PatroniConfig config = site.reported.config.value_or(PatroniConfig());
  return config.ttl_seconds.value_or(PatroniConfig::kDefaultTtlSeconds) +
         config.loop_wait_seconds.value_or(PatroniConfig::kDefaultLoopWaitSeconds) + config.race_backoff_seconds;
}

bool IsPromotionOverdue(const ClusterSnapshot& cluster) {
  constexpr double kMarginSeconds = 15;
  const double allowed = FailoverSeconds(cluster.leading_site()) + kMarginSeconds;
  return cluster.state.up == false && cluster.now.unix_seconds - cluster.state.down_unix_seconds > allowed;
}

const MemberSnapshot* BestForManualPromotion(const ClusterSnapshot& cluster,
                                             const std::function<bool(const MemberSnapshot&)>& available) {
  auto whole_seconds = [](bool has_all, std::optional<double> lag) {
    return has_all ? 0 : std::floor(lag.value_or(std::numeric_limits<double>::max()));
  };
  auto rank = [&](const MemberSnapshot& m) {
    const bool remote = m.id.site != cluster.leading_site_name;
    const bool cascaded = remote && cluster.site(m.id.site).standby_cluster && m.patroni.entry &&
                          m.patroni.entry->role != "standby_leader";
    // An exporter that has never seen the leader can still compare the standbys.
    const long long furthest = cluster.leader() == nullptr ? m.wal.furthest().value_or(0) : 0;
    const int timeline = cluster.leader() == nullptr ? m.wal.least_timeline.value_or(0) : 0;
    return std::tuple(cascaded, whole_seconds(m.lag.received_all_seen, m.lag.loss_seconds), -timeline, -furthest,
                      whole_seconds(m.lag.replayed_all_seen, m.lag.replay_seconds), remote);
  };
  const MemberSnapshot* best = nullptr;
  for (auto& m : cluster.members) {
    const bool is_standby = m.id != cluster.last_leader && m.RespondsAsStandby() && m.IsDistinct();
    // A promotion shuts down a standby whose replay has stopped at a higher limit.
    if (cluster.leader() != nullptr && !LowerLimits(m, *cluster.leader()).empty()) continue;
    if (is_standby && available(m) && (best == nullptr || rank(m) < rank(*best))) best = &m;
  }
  return best;
}

const MemberSnapshot* BestOnOtherSite(const ClusterSnapshot& cluster) {
  return BestForManualPromotion(cluster, [&](auto& m) { return !cluster.leading_site().SharesClusterWith(m.id.site); });
}

// Polls cannot show a lag that is shorter than their interval.
std::optional<double> MostLossSeconds(const ClusterSnapshot& cluster, const MemberSnapshot& standby,
                                      std::vector<const MemberSnapshot*> candidates) {
  const auto seconds = standby.lag.loss_seconds;
  if (!seconds || standby.lag.may_have_unknown_fork) return std::nullopt;
  if (candidates.empty()) candidates = {&standby};
  // Only a manager of synchronous standbys is known to promote a candidate that has every commit.
  const bool has_every_commit =
      ManagesSynchronousStandbys(cluster.leading_site())
          ? HaveEveryCommit(cluster, candidates)
          : std::ranges::all_of(candidates, [&](const MemberSnapshot* m) { return HaveEveryCommit(cluster, {m}); });
  return has_every_commit ? *seconds : std::max(*seconds, Seconds(cluster.leading_site().look_interval));
}

bool HasStoppedReceiving(const MemberSnapshot& standby) {
  const auto advanced_at = standby.wal.advanced_at;
  return standby.lag.loss_seconds > kStandstillSeconds && advanced_at &&
         Seconds(standby.poll.last.end - *advanced_at) > kStandstillSeconds;
}

double SenderTimeoutSeconds(const ClusterSnapshot& cluster) {
  constexpr double kTcpTimeoutSeconds = 925;  // When Linux gives up by default.
  const double seconds = CommitSettings(cluster).sender_timeout_seconds;
  return seconds > 0 ? seconds : kTcpTimeoutSeconds;
}

CommitOutlook OutlookForCommits(const ClusterSnapshot& cluster, const MemberSnapshot& leader, const FailedSet& failed) {
  const SiteSnapshot& site = cluster.leading_site();
  const PatroniConfig* config = site.reported.settings();
  if (!ManagesSynchronousStandbys(site))
    return config && !config->synchronous_mode ? CommitOutlook() : OutlookWithoutManager(cluster, leader, failed);
  // A manager writes a new setting as part of a promotion.
  const bool is_promoted = leader.id != cluster.last_leader;
  const bool stalls = !is_promoted && !SettingIsSatisfied(cluster, leader, failed).IsYes();
  // Patroni drops a standby in the first loop after its member key has expired, and may need another to choose one.
  const double stall_seconds = stalls ? FailoverSeconds(site) + LoopSeconds(site) : 0;
  if (!config || !config->synchronous_strict) return {true, stall_seconds};
  // In strict mode Patroni needs one of its own members as a replacement.
  const Tri replaceable = EnoughRemain(cluster, leader, failed, 1, [&](const MemberSnapshot& m) -> Tri {
    const Tri managed = HasRunningPatroni(cluster, m);
    if (managed.IsNo() || m.patroni.entry->nosync) return false;
    // Patroni may refuse these, depending on its version.
    const bool uncertain =
        m.patroni.entry->cascades || (m.patroni.entry->nofailover && m.patroni.entry->role == "replica");
    return uncertain ? Tri() : managed;
  });
  return {replaceable, is_promoted ? ReconnectSeconds(cluster) : stall_seconds};
}

const MemberSnapshot* SlowReplacement(const ClusterSnapshot& cluster, const MemberSnapshot& leader,
                                      const FailedSet& failed) {
  const auto setting = ParseSynchronousStandbys(leader.server.synchronous_standby_names);
  const bool is_promoted = leader.id != cluster.last_leader;
  if (!setting || (!is_promoted && !LosesSynchronousStandby(cluster, *setting, failed))) return nullptr;
  const bool managed = ManagesSynchronousStandbys(cluster.leading_site());
  for (auto& m : cluster.members) {
    if (m.id == leader.id || failed.Has(m.label) || !m.IsDistinct() || !m.responds) continue;
    const bool has_tag_nosync = m.patroni.entry && m.patroni.entry->nosync;
    const bool may_be_chosen =
        managed ? cluster.leading_site().SharesClusterWith(m.id.site) && !has_tag_nosync : setting->Matches(m.id.name);
    const bool is_slow = HasStoppedReceiving(m) || (CommitSettings(cluster).wait_for_replay && ReplaysLate(m));
    if (may_be_chosen && is_slow) return &m;
  }
  return nullptr;
}

// A commit is on `required` of the named standbys, so any larger group than the remaining ones includes one that has
// it.
bool HasPromotionQuorum(const ClusterSnapshot& cluster, const FailedSet& failed) {
  const PatroniConfig* config = cluster.leading_site().reported.settings();
  if (config == nullptr || config->synchronous_mode != true || cluster.leader() == nullptr) return true;
  const auto setting = ParseSynchronousStandbys(cluster.leader()->server.synchronous_standby_names);
  if (!setting || !setting->quorum) return true;
  const auto remaining = std::count_if(cluster.members.begin(), cluster.members.end(), [&](auto& m) {
    const bool may_run = m.responds || !m.sql || IsRefusal(MetBy(*m.sql));
    return m.id != cluster.last_leader && setting->Matches(m.id.name) && !failed.Has(m.label) && may_run;
  });
  return remaining > std::ssize(setting->names) - setting->required;
}
