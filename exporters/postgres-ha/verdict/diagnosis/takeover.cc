#include "exporters/postgres-ha/verdict/diagnosis/takeover.h"

#include <algorithm>
#include <functional>

#include "common/endpoint/host_port.h"
#include "common/endpoint/machines.h"
namespace {

// A standby that has received WAL within this time has an upstream server that still writes.
constexpr Duration kWalProvesLeaderFor = std::chrono::seconds(5);

template <class Predicate>
bool AnyOnSite(const ClusterSnapshot& cluster, const SiteSnapshot& site, Predicate has_property) {
  return std::ranges::any_of(cluster.members, [&](const MemberSnapshot& m) {
    return m.id.site == site.name && !m.retired && m.IsDistinct() && has_property(m);
  });
}

bool AnyEtcdResponds(const EtcdHealth& etcd) { return std::ranges::any_of(etcd.looks, &EtcdLook::answered); }

// An etcd that spans sites has members elsewhere, which the site's entry may name too.
bool RunsOnSite(const ClusterSnapshot& cluster, const SiteSnapshot& site, const std::string& endpoint) {
  if (site.cluster_sites.size() == 1) return true;
  const auto address = ParseHostPort(endpoint);
  const std::string machine = address.ok() ? MachineOf(address->host) : "localhost";
  for (auto& m : cluster.members)
    if (machine != "localhost" && MachineOf(m.address.host) == machine) return m.id.site == site.name;
  return std::ranges::none_of(cluster.sites, [&](const SiteSnapshot& other) {
    return other.name != site.name && std::ranges::count(other.own_etcd.all, endpoint) > 0;
  });
}

bool FailsWithoutResponse(const MemberSnapshot& m) {
  if (!m.sql) return false;
  const PollOutcome outcome = MetBy(m.sql->answer);
  return outcome == PollOutcome::kClosed || outcome == PollOutcome::kSilent || m.sql->answer == Answer::kNoNetwork;
}

bool OwnPatroniResponds(const ClusterSnapshot& cluster, const MemberSnapshot& m) {
  const bool* alive = m.patroni.alive.At(cluster.now.at);
  return alive != nullptr && *alive;
}

// A list says nothing about the present once all Patronis that could correct it have stopped responding.
bool IsListedNow(const ClusterSnapshot& cluster, const MemberSnapshot& m) {
  return m.listed && std::ranges::any_of(cluster.site(m.id.site).cluster_sites, [&](const std::string& site) {
           return cluster.site(site).reported.responds.IsYes();
         });
}

bool HoldsLock(const ClusterSnapshot& cluster, const MemberSnapshot& m) {
  if (IsListedNow(cluster, m) && Leads(*m.patroni.entry).IsYes()) return true;
  // A machine that refuses connections is up, so its servers are seen to have stopped, and have only left a lock
  // behind.
  if (m.sql && m.sql->answer == Answer::kRefused && m.patroni.silent_since) return false;
  // The watch does not notice for a long time that its etcd has gone.
  const SiteSnapshot& site = cluster.leading_site();
  return site.SharesClusterWith(m.id.site) && site.lock_holder == m.id.name && AnyEtcdResponds(site.store);
}

// The label comes from the state file, if this process has not seen a leader.
bool WasLastLeader(const ClusterSnapshot& cluster, const MemberSnapshot& m) {
  return m.id == cluster.last_leader || m.label == cluster.postgres.last_holder();
}

// These pass without a change of configuration, or with the one command that the status page names for them.
bool IsPassingObstacle(const Cause* why_not) {
  return why_not == &cause::kNotRunning || why_not == &cause::kNoReplica || why_not == &cause::kUnlisted ||
         why_not == &cause::kNoResponse || why_not == &cause::kPaused;
}

// Whether a member of the leader's Patroni cluster is seen to be down or ineligible.
bool CannotLeadByItself(const ClusterSnapshot& cluster, const MemberSnapshot& m) {
  // Its entry in the store expires after its Patroni has stopped, also if the exporter cannot reach that Patroni.
  const bool is_managed = OwnPatroniResponds(cluster, m) || IsListedNow(cluster, m);
  if (is_managed && m.patroni.entry && m.patroni.entry->nofailover) return true;
  if (!m.responds) return !is_managed && (FailsWithoutResponse(m) || m.address.host.empty());
  if (!m.sql->in_recovery || !m.prospect || !m.prospect->promoted.IsNo()) return false;
  // Patroni lets the last leader run for election, although it is no synchronous standby.
  return !is_managed || (!WasLastLeader(cluster, m) && !IsPassingObstacle(m.prospect->why_not));
}

bool StillReceivesWal(const ClusterSnapshot& cluster, const MemberSnapshot& m) {
  return m.RespondsAsStandby() && m.sql->receiving_timeline && m.wal.advanced_at &&
         cluster.now.at - *m.wal.advanced_at < kWalProvesLeaderFor;
}

bool IsConfiguredToLead(const SiteSnapshot& site) {
  return site.reported.config && site.reported.config->standby_cluster == false;
}

bool IsOutsideLeadersCluster(const ClusterSnapshot& cluster, const SiteSnapshot& site) {
  return !cluster.leading_site().SharesClusterWith(site.name);
}

// A former leader that Patroni has demoted is in recovery too, but has no upstream server.
bool HasUpstream(const ClusterSnapshot& cluster, const MemberSnapshot& m) {
  if (!m.responds) return m.lag.is_fed_unseen;
  return m.HasReceiver(cluster.now.at) || m.sql->archive_fed;
}

bool IsSetUpAsStandby(const ClusterSnapshot& cluster, const SiteSnapshot& site) {
  if (IsConfiguredToLead(site)) return false;
  if (site.standby_cluster || (site.reported.config && site.reported.config->standby_cluster == true)) return true;
  const auto was_no_standby = [](const MemberSnapshot& m) { return m.sql && !m.sql->in_recovery && !m.wal.replayed; };
  if (site.patroni.empty() && !AnyOnSite(cluster, site, was_no_standby)) return true;
  const auto lacks_upstream = [&](const MemberSnapshot& m) { return m.sql && !HasUpstream(cluster, m); };
  const auto has_upstream = [&](const MemberSnapshot& m) { return HasUpstream(cluster, m); };
  return (!IsSilent(cluster, site) || AnyOnSite(cluster, site, has_upstream)) &&
         !AnyOnSite(cluster, site, lacks_upstream);
}

// While no known member leads, a site whose Patroni runs or is set up to lead may be the one that is taking over.
bool IsLedFromElsewhere(const ClusterSnapshot& cluster, const SiteSnapshot& site) {
  if (cluster.state.up == true) return !cluster.state.holder.empty();
  return !cluster.postgres.last_holder().empty() && !site.reported.responds.IsYes() && !IsConfiguredToLead(site);
}

}  // namespace

bool IsSilent(const ClusterSnapshot& cluster, const SiteSnapshot& site) {
  const auto may_respond = [](const MemberSnapshot& m) { return !m.address.host.empty() && !FailsWithoutResponse(m); };
  const bool etcd_responds = std::ranges::any_of(site.own_etcd.looks, [&](const EtcdLook& look) {
    return look.answered && RunsOnSite(cluster, site, look.endpoint);
  });
  if (AnyOnSite(cluster, site, may_respond) || site.reported.responds.IsYes() || etcd_responds) return false;
  return site.reported.responds.IsNo() || AnyOnSite(cluster, site, FailsWithoutResponse);
}

const MemberSnapshot* LockHolder(const ClusterSnapshot& cluster) {
  const MemberSnapshot* holder = nullptr;
  for (auto& m : cluster.members)
    if (!m.server.foreign && HoldsLock(cluster, m) && (holder == nullptr || !WasLastLeader(cluster, m))) holder = &m;
  return holder;
}

const MemberSnapshot* MemberBeingPromoted(const ClusterSnapshot& cluster) {
  const MemberSnapshot* holder = LockHolder(cluster);
  if (holder == nullptr || WasLastLeader(cluster, *holder)) return nullptr;
  // It was a standby when it last responded, because a member need not respond during its promotion.
  return holder->wal.replayed ? holder : nullptr;
}

bool IsFailoverRuledOut(const ClusterSnapshot& cluster) {
  const bool may_have_unknown_members =
      cluster.leading_site().awaits_list && !IsSilent(cluster, cluster.leading_site());
  if (may_have_unknown_members || LockHolder(cluster) != nullptr) return false;
  const bool other_site_may_lead = std::ranges::any_of(cluster.sites, [&](const SiteSnapshot& site) {
    return IsOutsideLeadersCluster(cluster, site) && IsConfiguredToLead(site) && site.reported.responds.IsYes();
  });
  return !other_site_may_lead && std::ranges::all_of(cluster.members, [&](const MemberSnapshot& m) {
    if (m.retired || !m.IsDistinct()) return true;
    if (StillReceivesWal(cluster, m) || (m.responds && !m.sql->in_recovery)) return false;
    return !cluster.leading_site().SharesClusterWith(m.id.site) || CannotLeadByItself(cluster, m);
  });
}

bool OtherSitesAreStandbys(const ClusterSnapshot& cluster) {
  const auto is_standby = [](const MemberSnapshot& m) { return m.RespondsAsStandby(); };
  return std::ranges::all_of(cluster.sites, [&](const SiteSnapshot& site) {
    if (!IsOutsideLeadersCluster(cluster, site)) return true;
    if (IsConfiguredToLead(site)) return false;
    if (site.standby_cluster && site.reported.state) return true;
    return AnyOnSite(cluster, site, is_standby) && !AnyOnSite(cluster, site, std::not_fn(is_standby));
  });
}

bool MayLeadOnceStarted(const ClusterSnapshot& cluster, const SiteSnapshot& site) {
  return IsOutsideLeadersCluster(cluster, site) && !IsSetUpAsStandby(cluster, site);
}

bool IsFormerLeadersSite(const ClusterSnapshot& cluster, const SiteSnapshot& site) {
  const auto has_led = [](const MemberSnapshot& m) { return m.writes.last_writable.has_value(); };
  if (!IsLedFromElsewhere(cluster, site)) return false;
  // An exporter without a past knows only that the first site normally leads.
  return MayLeadOnceStarted(cluster, site) &&
         (site.name == cluster.sites.at(0).name || IsConfiguredToLead(site) || AnyOnSite(cluster, site, has_led));
}
