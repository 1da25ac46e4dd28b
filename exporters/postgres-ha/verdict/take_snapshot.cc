#include "exporters/postgres-ha/verdict/diagnosis/snapshot.h"

#include <algorithm>

#include "exporters/postgres-ha/verdict/diagnosis/plain_standbys.h"
#include "exporters/postgres-ha/verdict/diagnosis/promotion.h"
#include "exporters/postgres-ha/verdict/diagnosis/takeover.h"
#include "exporters/postgres-ha/verdict/verdict.h"

namespace {

// An election begins when the lock is free, and its winner shows within two polls of Patroni.
constexpr Duration kElectionShowsWithin = std::chrono::seconds(5);

std::optional<Prospect> ProspectOf(const MemberSnapshot& m, const ClusterSnapshot& cluster, const Membership& members,
                                   const Roles& roles, const WalRing& written) {
  const bool leads = (m.id == cluster.last_leader && m.Writable()) || m.reported_leader.IsYes();
  if (leads || !m.IsDistinct() || m.retired) return std::nullopt;
  if (!cluster.leading_site().SharesClusterWith(m.id.site)) return Prospect{false, &cause::kOtherSite};

  const SiteSnapshot& site = cluster.site(m.id.site);
  const PatroniLists& lists = members.lists();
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
  } else if (m.RespondsAsStandby() && HasLowerLimits(members.all(), m)) {
    return Prospect{false, &cause::kLowerLimits};
  } else if (!cluster.has_patroni || site.failover_time) {
    if (const auto prospect = ProspectBySql(cluster, m)) return prospect;
  }
  return ProspectBy(members.all(), roles, m.id, site.reported.settings(), written, cluster.now);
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

SiteSnapshot DataSet::SnapshotOfSite(const SiteOptions& options, const Roles& roles, const Now& now) const {
  SiteSnapshot site;
  static_cast<SiteOptions&>(site) = options;
  site.reported = patroni_.At(site.name, now.at);
  const std::vector<const SiteOptions*> cluster = members_.SitesOfCluster(site.name);
  for (auto* other : cluster) site.cluster_sites.push_back(other->name);
  site.standby_cluster = members_.lists().IsStandbyCluster(site.name);
  site.awaits_list = !site.patroni.empty() && !members_.lists().HasList(site.name);
  if (auto* lock = history_.LockOf(site.name); lock != nullptr && lock->connected()) site.lock_holder = lock->holder();
  site.watch_is_lost = site.etcd.watch && history_.LockOf(site.name) != nullptr && !site.lock_holder;
  if (site.reported.state)
    site.failover_candidates =
        FailoverCandidates(members_.all(), roles, site.name, site.reported.settings(), history_.wal().written, now);
  site.own_etcd = etcd_.HealthOf({&options}, now);
  site.store = etcd_.HealthOf(cluster, now);
  for (auto* other : cluster)
    for (auto& server : other->store_servers.value_or(std::vector<HostPort>()))
      site.store_servers_up[ToText(server)] = etcd_.Accepts(ToText(server), now.at);
  site.store_polled = etcd_.OldestPoll(now.at);
  return site;
}

MemberSnapshot DataSet::SnapshotOfMember(const MemberId& id, const Now& now) const {
  MemberSnapshot m;
  static_cast<Member&>(m) = members_.all().at(id);
  m.id = id;
  m.label = LabelOf(members_.all(), id);
  m.responds = m.Answers(now.at);
  m.retired = members_.IsRetired(id, history_.leader(), now.at);
  if (members_.IsAlias(id, now.at))
    for (auto& other : members_.OtherNames(id))
      if (members_.all().at(other).Answers(now.at) && !members_.IsAlias(other, now.at))
        m.alias_of = LabelOf(members_.all(), other);
  m.listed = members_.lists().Contains(id, m, now.at).IsYes();
  m.reported_leader = members_.lists().IsLeader(id, m, now.at);
  m.reported_running = members_.lists().IsRunning(id, m);
  if (m.sql && m.sql->answer == Answer::kAnswered && !m.sql->in_recovery)
    m.refusal = write_checks_.RefusalOf(members_, id, now.at);
  m.lag = stuck_standbys_.Lag(id, members_.all(), history_, now.at);
  m.lags = m.lag.replay_seconds > members_.options().objectives.replication_lag_seconds + m.server.replay_delay_seconds;
  m.canary = write_checks_.canaries.StatusOf(id, members_.options().sites.front(), now.at);
  m.store_contact_unix_seconds = patroni_.StoreContactOf(id, now.at);
  return m;
}

ClusterSnapshot DataSet::Snapshot(const Now& now) const {
  const std::string& leading_site = LeadingSite().name;
  const Roles roles = RolesAt(members_.all(), now.at);
  ClusterSnapshot cluster{now, options(), postgres()};
  cluster.leads_elsewhere = availability_.LeadsElsewhere(members_, now.at);
  cluster.identified = members_.identity().decided();
  cluster.last_leader = history_.leader();
  cluster.leading_site_name = leading_site;
  for (auto& site : options().sites) cluster.sites.push_back(SnapshotOfSite(site, roles, now));
  cluster.has_patroni = !members_.lists().empty() ||
                        std::ranges::any_of(options().sites, [](auto& site) { return !site.patroni.empty(); });
  cluster.expects_unlisted_standby = unlisted_standby_.is_expected();
  for (auto& [id, member] : members_.all()) cluster.members.push_back(SnapshotOfMember(id, now));
  for (auto& m : cluster.members) m.prospect = ProspectOf(m, cluster, members_, roles, history_.wal().written);
  for (auto& site : cluster.sites) {
    site.unmonitored = WhyUnmonitored(site, cluster, members_);
    if (!cluster.has_patroni && site.name == leading_site) site.failover_candidates = CandidatesBySql(cluster);
  }
  if (!HasPromotionQuorum(cluster)) DisqualifyCandidates(cluster, cause::kNoPromotionQuorum);
  cluster.routes = routes_.Status(now.at);
  cluster.haproxies = haproxy_.Status(options(), members_.all(), roles, now.at);
  for (auto& [eye, seen] : blind_looks_)
    if (const BlindLook* look = seen.At(now.at)) cluster.blind_looks.push_back(*look);
  cluster.demotion = history_.demotion();
  cluster.incidents = history_.incidents();
  cluster.failover_phases = PhasesOfLastFailover(cluster.postgres, routes_.service(RouteKind::kReadWrite),
                                                 history_.LockOf(leading_site), cluster.last_leader.name, now);
  cluster.clients = clients_.Status(now.at);
  cluster.checks_application = AddressForClients(now.at).has_value();
  if (!cluster.checks_application) cluster.clients.application.reset();
  if (auto blockage = client_outages_.RestoredBlockage(now); blockage && cluster.state.up == true)
    cluster.clients.blockages.push_back(*std::move(blockage));
  cluster.data = data_.Status(now);
  cluster.login_has_worked = login_.has_worked();
  cluster.database_was_writable = writable_database_.has_worked();
  cluster.admits_only_superusers = limit_.admits_clients();
  cluster.unresolvable = members_.names().Unresolvable(now.at);
  cluster.watched_since_unix_seconds = watched_since_unix_seconds_.value_or(now.unix_seconds);
  for (auto& [address, backend] : backends_.all()) cluster.backends.push_back(backend);
  cluster.write_port_has_worked = write_port_.has_worked();
  if (!cluster.leads_elsewhere) cluster.client_outages = client_outages_.service();
  cluster.outage_causes = outage_.causes();
  cluster.needs_operator = failover_ruled_out_since_ && now.at - *failover_ruled_out_since_ >= kElectionShowsWithin &&
                           IsFailoverRuledOut(cluster);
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
