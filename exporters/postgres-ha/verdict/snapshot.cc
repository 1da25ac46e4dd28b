#include "exporters/postgres-ha/verdict/snapshot.h"

#include <algorithm>

#include "exporters/postgres-ha/verdict/availability.h"
#include "exporters/postgres-ha/verdict/plain_standbys.h"
#include "exporters/postgres-ha/verdict/promotion.h"
#include "exporters/postgres-ha/verdict/stuck_standbys.h"
#include "exporters/postgres-ha/verdict/unlisted_standby.h"
#include "exporters/postgres-ha/verdict/write_checks.h"

namespace {

SiteSnapshot SnapshotOfSite(const SnapshotSources& from, const SiteOptions& options, const Roles& roles,
                            const Now& now) {
  SiteSnapshot site;
  static_cast<SiteOptions&>(site) = options;
  site.reported = from.patroni.At(site.name, now.at);
  const std::vector<const SiteOptions*> cluster = from.members.SitesOfCluster(site.name);
  for (auto* other : cluster) site.cluster_sites.push_back(other->name);
  site.standby_cluster = from.members.lists().IsStandbyCluster(site.name);
  site.awaits_list = !site.patroni.empty() && !from.members.lists().HasList(site.name);
  if (auto* lock = from.history.LockOf(site.name); lock != nullptr && lock->connected())
    site.lock_holder = lock->holder();
  site.watch_is_lost = site.etcd.watch && from.history.LockOf(site.name) != nullptr && !site.lock_holder;
  if (site.reported.state)
    site.failover_candidates = FailoverCandidates(from.members.all(), roles, site.name, site.reported.settings(),
                                                  from.history.wal().written, now);
  site.own_etcd = from.etcd.HealthOf({&options}, now);
  site.store = from.etcd.HealthOf(cluster, now);
  for (auto* other : cluster)
    for (auto& server : other->store_servers.value_or(std::vector<HostPort>()))
      site.store_servers_up[ToText(server)] = from.etcd.Accepts(ToText(server), now.at);
  site.store_polled = from.etcd.OldestPoll(now.at);
  return site;
}

std::optional<Prospect> ProspectOf(const MemberSnapshot& m, const ClusterSnapshot& cluster, const SnapshotSources& from,
                                   const Roles& roles) {
  const bool leads = (m.id == cluster.last_leader && m.Writable()) || m.reported_leader.IsYes();
  if (leads || !m.IsDistinct() || m.retired) return std::nullopt;
  if (!cluster.leading_site().SharesClusterWith(m.id.site)) return Prospect{false, &cause::kOtherSite};

  const SiteSnapshot& site = cluster.site(m.id.site);
  const PatroniLists& lists = from.members.lists();
  if (m.patroni.entry) {
    // A working member that drops out of the list has lost its Patroni.
    if (m.responds && lists.Contains(m.id, m, cluster.now.at).IsNo()) {
      const bool patroni_down = m.patroni.alive.Last() && !*m.patroni.alive.Last();
      return Prospect{false, patroni_down ? &cause::kPatroniSilent : &cause::kUnlisted};
    }
    if (site.store.stuck) return Prospect{false, &cause::kEtcdStuck};
    if (site.store.quorum == false) return Prospect{false, &cause::kEtcdWithoutMajority};
    if (site.paused()) return Prospect{false, &cause::kPaused};
  } else if (!lists.empty() && !site.awaits_list) {
    return Prospect{false, &cause::kUnlisted};
  } else if (m.RespondsAsStandby() && HasLowerLimits(from.members.all(), m)) {
    return Prospect{false, &cause::kLowerLimits};
  } else if (!cluster.has_patroni || site.failover_time) {
    if (const auto prospect = ProspectBySql(cluster, m)) return prospect;
  }
  return ProspectBy(from.members.all(), roles, m.id, site.reported.settings(), from.history.wal().written, cluster.now);
}

MemberSnapshot SnapshotOfMember(const SnapshotSources& from, const MemberId& id, const Now& now) {
  const Membership& members = from.members;
  MemberSnapshot m;
  static_cast<Member&>(m) = members.all().at(id);
  m.id = id;
  m.label = LabelOf(members.all(), id);
  m.responds = m.Answers(now.at);
  m.retired = members.IsRetired(id, from.history.leader(), now.at);
  if (members.IsAlias(id, now.at))
    for (auto& other : members.OtherNames(id))
      if (members.all().at(other).Answers(now.at) && !members.IsAlias(other, now.at))
        m.alias_of = LabelOf(members.all(), other);
  m.listed = members.lists().Contains(id, m, now.at).IsYes();
  m.reported_leader = members.lists().IsLeader(id, m, now.at);
  m.reported_running = members.lists().IsRunning(id, m);
  if (m.sql && m.sql->answer == Answer::kAnswered && !m.sql->in_recovery)
    m.refusal = from.write_checks.RefusalOf(members, id, now.at);
  m.lag = from.stuck_standbys.Lag(id, members.all(), from.history, now.at);
  m.lags = m.lag.replay_seconds > members.options().objectives.replication_lag_seconds + m.server.replay_delay_seconds;
  m.canary = from.write_checks.canaries.StatusOf(id, members.options().sites.front(), now.at);
  m.store_contact_unix_seconds = from.patroni.StoreContactOf(id, now.at);
  return m;
}

const Cause* WhyUnmonitored(const SiteSnapshot& site, const ClusterSnapshot& cluster, const Membership& members) {
  const auto any_member = [&](auto has_property) {
    return std::ranges::any_of(cluster.members, [&](auto& m) { return m.id.site == site.name && has_property(m); });
  };
  const bool has_own_member = any_member([](auto& m) { return m.alias_of.empty(); });
  const bool lacks_address = any_member([](auto& m) { return m.address.host.empty(); });
  if (members.HasAmbiguousAddresses(site.name) && (lacks_address || !has_own_member)) return &cause::kSharedAddresses;
  if (has_own_member || cluster.sites.size() == 1) return nullptr;
  return site.reported.state || !site.members.empty() || !cluster.has_patroni ? &cause::kSiteWithoutMember
                                                                              : &cause::kSiteUndiscovered;
}

void DisqualifyCandidates(ClusterSnapshot& cluster, const Cause& why) {
  for (auto& m : cluster.members)
    if (!WouldBePromoted(m).IsNo()) m.prospect = Prospect{false, &why};
  for (auto& site : cluster.sites)
    if (site.failover_candidates && site.SharesClusterWith(cluster.leading_site_name)) site.failover_candidates = 0;
}

}  // namespace

ClusterSnapshot TakeSnapshot(const SnapshotSources& from, const std::string& leading_site, const Now& now) {
  const DataSetOptions& options = from.members.options();
  const Roles roles = RolesAt(from.members.all(), now.at);
  ClusterSnapshot cluster{now, options, from.availability.service()};
  cluster.leads_elsewhere = from.availability.LeadsElsewhere(from.members, now.at);
  cluster.identified = from.members.identity().decided();
  cluster.last_leader = from.history.leader();
  cluster.leading_site_name = leading_site;
  for (auto& site : options.sites) cluster.sites.push_back(SnapshotOfSite(from, site, roles, now));
  cluster.has_patroni = !from.members.lists().empty() ||
                        std::ranges::any_of(options.sites, [](auto& site) { return !site.patroni.empty(); });
  cluster.expects_unlisted_standby = from.unlisted_standby.is_expected();
  for (auto& [id, member] : from.members.all()) cluster.members.push_back(SnapshotOfMember(from, id, now));
  for (auto& m : cluster.members) m.prospect = ProspectOf(m, cluster, from, roles);
  for (auto& site : cluster.sites) {
    site.unmonitored = WhyUnmonitored(site, cluster, from.members);
    if (!cluster.has_patroni && site.name == leading_site) site.failover_candidates = CandidatesBySql(cluster);
  }
  if (!HasPromotionQuorum(cluster)) DisqualifyCandidates(cluster, cause::kNoPromotionQuorum);
  cluster.routes = from.routes.Status(now.at);
  cluster.haproxies = from.haproxy.Status(options, from.members.all(), roles, now.at);
  cluster.demotion = from.history.demotion();
  cluster.incidents = from.history.incidents();
  cluster.failover_phases = PhasesOfLastFailover(cluster.postgres, from.routes.service(RouteKind::kReadWrite),
                                                 from.history.LockOf(leading_site), cluster.last_leader.name, now);
  return cluster;
}

bool SiteSnapshot::SharesClusterWith(const std::string& site) const {
  return std::find(cluster_sites.begin(), cluster_sites.end(), site) != cluster_sites.end();
}

const MemberSnapshot* ClusterSnapshot::leader() const {
  auto found = std::find_if(members.begin(), members.end(), [&](auto& m) { return m.id == last_leader; });
  return found == members.end() ? nullptr : &*found;
}

int ClusterSnapshot::ServerCount() const {
  int count = 0;
  for (auto m = members.begin(); m != members.end(); ++m)
    count += std::none_of(members.begin(), m, [&](auto& earlier) { return IsSameServer(earlier, *m); });
  return count;
}

bool ClusterSnapshot::FollowsLeaderElsewhere() const {
  return leads_elsewhere && std::ranges::any_of(members, &MemberSnapshot::responds);
}

const SiteSnapshot& ClusterSnapshot::site(const std::string& name) const {
  return sites.at(static_cast<std::size_t>(std::ranges::find(sites, name, &SiteSnapshot::name) - sites.begin()));
}

std::vector<const MemberSnapshot*> ClusterSnapshot::MembersInSiteOrder() const {
  std::vector<const MemberSnapshot*> ordered;
  for (auto& s : sites)
    for (auto& m : members)
      if (m.id.site == s.name) ordered.push_back(&m);
  return ordered;
}
