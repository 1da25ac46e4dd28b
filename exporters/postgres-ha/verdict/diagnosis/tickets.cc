#include "exporters/postgres-ha/verdict/diagnosis/tickets.h"

#include <algorithm>
#include <cmath>

#include "common/endpoint/url.h"

namespace {

TargetLabels SubjectOf(const ClusterSnapshot& cluster, const std::string& site, TargetLabels more = {}) {
  more.emplace_back("pg_cluster", cluster.options.name);
  more.emplace_back("target_site", site);
  return more;
}

TargetLabels SubjectOf(const ClusterSnapshot& cluster, const MemberSnapshot& m, TargetLabels more = {}) {
  more.emplace_back("member", m.label);
  return SubjectOf(cluster, m.id.site, std::move(more));
}

// These are the labels of the target in the exporter's own metrics.
TargetLabels TargetSubject(const ClusterSnapshot& cluster, const std::string& collector, const std::string& name) {
  return {{"collector", collector}, {"target", cluster.options.name + "/" + name}};
}

Diagnosis WithCondition(const Cause& cause, std::string who, TargetLabels subject, double value = 1) {
  return {.cause = &cause, .who = std::move(who), .condition = TicketCondition{std::move(subject), value}};
}

bool HasRespondingMember(const ClusterSnapshot& cluster, const SiteSnapshot& site) {
  return std::ranges::any_of(cluster.members, [&](auto& m) { return m.id.site == site.name && m.responds; });
}

// Other alerts report such a site, and its proxies and poolers may have failed with it.
bool LacksItsMembers(const ClusterSnapshot& cluster, const SiteSnapshot& site) {
  const auto is_expected = [&](auto& m) { return m.id.site == site.name && !m.retired; };
  const bool expects_any =
      site.expected_members ? *site.expected_members > 0 : std::ranges::any_of(cluster.members, is_expected);
  return expects_any && !HasRespondingMember(cluster, site);
}

bool HasSilentPatroni(const MemberSnapshot& m, Instant now) {
  if (!m.patroni.has_responded) return m.patroni.alive.At(now) != nullptr;
  return m.patroni.silent_since && now - *m.patroni.silent_since > kPatroniFresh;
}

void JudgePatronis(const ClusterSnapshot& cluster, Tickets& tickets) {
  Append(tickets.causes, OfSilentSeeds(cluster));
  for (auto& m : cluster.members) {
    const TargetLabels subject = TargetSubject(cluster, "patroni", m.label);
    if (const bool* alive = m.patroni.alive.At(cluster.now.at); alive != nullptr && *alive)
      tickets.checked.push_back({cause::kTargetSilent.alert, subject});
    if (m.responds && HasSilentPatroni(m, cluster.now.at))
      tickets.causes.push_back(WithCondition(cause::kTargetSilent, "Patroni of " + m.label, subject));
  }
}

void JudgeWatch(const ClusterSnapshot& cluster, const SiteSnapshot& site, Tickets& tickets) {
  const TargetLabels subject = TargetSubject(cluster, "etcd_watch", site.name);
  if (site.etcd.watch && site.lock_holder) tickets.checked.push_back({cause::kTargetSilent.alert, subject});
  if (site.watch_is_lost && site.own_etcd.quorum == true)
    tickets.causes.push_back(WithCondition(cause::kTargetSilent, "etcd's watch on site " + site.name, subject));
}

void JudgeHaproxy(const ClusterSnapshot& cluster, const HaproxyStatus& haproxy, Tickets& tickets) {
  const SiteSnapshot& site = cluster.site(haproxy.site);
  const auto options = std::ranges::find(site.haproxies, haproxy.name, &HaproxyOptions::name);
  const TargetLabels subject = TargetSubject(cluster, "haproxy", options->url);
  if (haproxy.responded) {
    tickets.checked.push_back({cause::kTargetSilent.alert, subject});
  } else {
    tickets.causes.push_back(WithCondition(cause::kTargetSilent, "HAProxy " + haproxy.name, subject));
    if (LacksItsMembers(cluster, site)) tickets.causes.back().condition.reset();
  }
  for (auto& server : haproxy.servers) {
    if (server.mismatch != true) continue;
    const TargetLabels labels = {
        {"haproxy", haproxy.name}, {"proxy", server.proxy}, {"server", server.server}, {"member", server.member}};
    tickets.causes.push_back(
        WithCondition(cause::kProxyMismatch, server.member, SubjectOf(cluster, site.name, labels)));
  }
}

void JudgePooler(const ClusterSnapshot& cluster, const PoolerLook& pooler, Tickets& tickets) {
  const TargetLabels subject = TargetSubject(cluster, "pgbouncer", pooler.address);
  if (!pooler.error) return tickets.checked.push_back({cause::kPoolerUnreadable.alert, subject});
  Diagnosis& found = tickets.causes.emplace_back(WithCondition(cause::kPoolerUnreadable, pooler.address, subject));
  found.detail = *pooler.error;
  if (std::ranges::any_of(cluster.sites, [&](auto& site) { return LacksItsMembers(cluster, site); }))
    found.condition.reset();
}

void JudgeDetails(const ClusterSnapshot& cluster, const MemberSnapshot& m, Tickets& tickets) {
  const ServerHealth* health = m.health.At(cluster.now.at);
  const TargetLabels subject = SubjectOf(cluster, m);
  if (health != nullptr && !m.sql->lacks_details) tickets.checked.push_back({cause::kDetailsHidden.alert, subject});
  // A provider may grant only one role, while the operator of a Patroni cluster can grant pg_monitor.
  if (health != nullptr && health->lacks_pg_monitor)
    tickets.causes.push_back(
        WithCondition(cluster.has_patroni ? cause::kDetailsHidden : cause::kDetailsNotShown, m.label, subject));
  else if (health != nullptr ? health->lacks_sessions : m.sql->lacks_details)
    tickets.causes.push_back(WithCondition(cause::kDetailsUnreadable, m.label, subject));
  else if (m.sql->lacks_details)
    tickets.tentative.push_back(WithCondition(cause::kDetailsUnreadable, m.label, subject));
}

const Cause& CauseOfBarrier(LoginBarrier::Reason reason) {
  if (reason == LoginBarrier::Reason::kDisabled) return cause::kLoginsDisabled;
  return reason == LoginBarrier::Reason::kPasswordExpired ? cause::kPasswordExpired : cause::kLoginLimit;
}

void JudgeBarriers(const ClusterSnapshot& cluster, const MemberSnapshot& leader, const ServerHealth& health,
                   Tickets& tickets) {
  const bool knows_ratio = !health.lacks_pg_monitor && !health.lacks_sessions;
  for (auto& barrier : health.barriers) {
    if (cluster.admits_only_superusers && barrier.subject == ApplicationsDatabase(cluster)) continue;
    Diagnosis found{&CauseOfBarrier(barrier.reason), barrier.subject};
    // The ticket quotes the ratio, and an outage that the limit causes has its own page.
    if (found.cause == &cause::kLoginLimit && knows_ratio && cluster.state.up == true)
      found.condition = TicketCondition{SubjectOf(cluster, leader), health.connections_ratio};
    tickets.causes.push_back(std::move(found));
  }
}

void JudgeConnections(const ClusterSnapshot& cluster, const MemberSnapshot& m, const ServerHealth& health,
                      Tickets& tickets) {
  const Objectives& objectives = cluster.options.objectives;
  if (m.connections.Holds(health.connections_ratio, objectives.connections_ratio, cluster.now.at))
    tickets.causes.push_back(
        WithCondition(cause::kManyConnections, m.label, SubjectOf(cluster, m), health.connections_ratio));
  const std::optional<double> limit = objectives.PoolSessions();
  if (!limit) return;
  for (auto& [application, sessions] : health.application_sessions) {
    const auto pool = m.pools.find(application);
    if (pool == m.pools.end() ? sessions > *limit : pool->second.Holds(sessions, *limit, cluster.now.at))
      tickets.causes.push_back(WithCondition(cause::kPoolNearLimit, application + " on " + m.label,
                                             SubjectOf(cluster, m, {{"application", application}}), sessions));
  }
}

// An exporter with a wrong clock finds an offset on every member, so another one may overrule it.
void JudgeClock(const ClusterSnapshot& cluster, const MemberSnapshot& m, Tickets& tickets) {
  if (!m.sql->clock_offset_seconds) return;
  const double seconds = std::abs(*m.sql->clock_offset_seconds);
  tickets.checked.push_back({cause::kClockWrong.alert, SubjectOf(cluster, m)});
  if (seconds > cluster.options.objectives.clock_offset_seconds)
    tickets.causes.push_back(WithCondition(cause::kClockWrong, m.label, SubjectOf(cluster, m), seconds));
}

}  // namespace

Causes OfSilentSeeds(const ClusterSnapshot& cluster) {
  Causes causes;
  for (auto& site : cluster.sites) {
    if (!site.awaits_list || !site.reported.responds.IsNo() || !HasRespondingMember(cluster, site)) continue;
    for (auto& url : site.patroni)
      causes.push_back(WithCondition(cause::kTargetSilent, "Patroni at " + HostPortOf(url),
                                     TargetSubject(cluster, "patroni", HostPortOf(url))));
  }
  return causes;
}

Tickets TicketsOf(const ClusterSnapshot& cluster) {
  Tickets tickets;
  JudgePatronis(cluster, tickets);
  for (auto& site : cluster.sites) {
    JudgeWatch(cluster, site, tickets);
    const std::string who = cluster.sites.size() > 1 ? "site " + site.name : "";
    if (site.paused()) tickets.causes.push_back(WithCondition(cause::kPaused, who, SubjectOf(cluster, site.name)));
  }
  for (auto& haproxy : cluster.haproxies) JudgeHaproxy(cluster, haproxy, tickets);
  for (auto& pooler : cluster.clients.poolers) JudgePooler(cluster, pooler, tickets);
  for (auto& m : cluster.members) {
    if (!m.responds || !m.IsDistinct()) continue;
    JudgeDetails(cluster, m, tickets);
    if (const ServerHealth* health = m.health.At(cluster.now.at)) {
      if (m.id == cluster.last_leader) JudgeBarriers(cluster, m, *health, tickets);
      JudgeConnections(cluster, m, *health, tickets);
    }
    JudgeClock(cluster, m, tickets);
  }
  return tickets;
}
