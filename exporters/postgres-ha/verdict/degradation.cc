// Lists what is wrong while the leader accepts writes, beginning with what affects clients.
#include <algorithm>

#include "exporters/postgres-ha/verdict/diagnosis.h"
#include "exporters/postgres-ha/verdict/haproxy_members.h"

namespace {

// A short queue is named only after this long, because migrations routinely wait for less.
constexpr double kLongLockWaitSeconds = 60;
// An archive_command that hangs reports no failure. PostgresArchiverFailing waits as long.
constexpr double kArchivePatienceSeconds = 300;
constexpr double kSlotLimitRatio = 0.8;
constexpr double kSequenceWarningRatio = 0.9;

// What HAProxy reports about the leader explains most failures of the write port.
Causes OfWriteProxy(const ClusterSnapshot& cluster, const RoutesStatus::Session& port) {
  Causes causes;
  const auto add = [&](const Cause& why, const std::string& who, const std::string& detail) {
    if (std::ranges::count(causes, &why, &Diagnosis::cause) == 0) causes.push_back({&why, who, detail});
  };
  for (auto& haproxy : cluster.haproxies) {
    if (haproxy.site != port.site) continue;
    if (!haproxy.responded) add(cause::kProxySilent, haproxy.name, "");
    for (auto& server : haproxy.servers) {
      if (!server.for_writes || server.member.empty() || server.member != cluster.state.holder) continue;
      if (IsDisabled(server))
        add(cause::kProxyDisabledLeader, server.member, server.status);
      else if (server.up.IsNo())
        add(cause::kProxyCheckFails, server.member, server.check_status);
      else if (server.session_limit && server.sessions >= server.session_limit)
        add(cause::kProxyFull, server.member, "");
      else if (port.answer == Answer::kUnreachable || port.answer == Answer::kTimeout)
        add(cause::kBehindProxyFails, server.member, server.address);
    }
  }
  return causes;
}

const Cause* CauseAtPort(const RoutesStatus::Session& port) {
  if (port.state == RouteState::kWrongRole) return &cause::kPortLeadsAstray;
  switch (port.answer) {
    case Answer::kRefused:
      return &cause::kPortClosed;
    case Answer::kFull:
      return &cause::kPortFull;
    case Answer::kBadCertificate:
      return &cause::kPortCertificate;
    case Answer::kNoWay:
      return &cause::kPortUnreachable;
    default:
      return nullptr;
  }
}

// What the way of failing says, if nothing else explains it.
const Cause& CauseOfSilence(const RoutesStatus::Session& port) {
  if (!IsTimeout(port.answer)) return cause::kPortDrops;
  return port.pooled && port.answer == Answer::kTimeout ? cause::kPoolerStalls : cause::kPortSilent;
}

Causes OfWritePort(const ClusterSnapshot& cluster) {
  const RoutesStatus::Session* port = nullptr;
  for (auto& session : cluster.routes.sessions) {
    const bool fails = session.kind == RouteKind::kReadWrite && session.fresh && session.current && !session.right;
    if (fails && (port == nullptr || session.site == cluster.leading_site_name)) port = &session;
  }
  if (port == nullptr) return {};
  for (auto& session : cluster.routes.sessions)
    if (session.kind == port->kind && session.site == port->site && session.pooler_error)
      return {{&cause::kPoolerLacksServer, "write port", *session.pooler_error}};
  Causes causes = OfWriteProxy(cluster, *port);
  if (const Cause* why = CauseAtPort(*port))
    causes.push_back({why, "write port", port->error.empty() ? port->landed_on.member : port->error});
  const bool is_silent = MetBy(port->answer) == PollOutcome::kSilent;
  if (causes.empty() && is_silent) causes.push_back({&CauseOfSilence(*port), "write port"});
  return causes;
}

Causes OfPort(const ClusterSnapshot& cluster, RouteKind kind) {
  const auto service = cluster.routes.services.find(kind);
  if (service == cluster.routes.services.end()) return {};
  const Headline port = service->second.Summary(cluster.now);
  if (port.up != false) return {};
  const Diagnosis::Since since{port.down_unix_seconds};
  if (kind == RouteKind::kReadOnly) return {{&cause::kReadPortFails, "read port", since}};
  Causes causes = {{&cause::kWritePortFails, "write port", since}};
  Append(causes, OfWritePort(cluster));
  return causes;
}

Causes OfBlockedClients(const ClusterSnapshot& cluster) {
  Causes causes;
  for (auto& blockage : cluster.clients.blockages)
    std::visit([&](auto& detail) { causes.push_back({blockage.cause, blockage.who, detail}); }, blockage.detail);
  return causes;
}

const Cause& CauseOfLag(const ClusterSnapshot& cluster, const MemberSnapshot& m) {
  const Activity* activity = m.activity.At(cluster.now.at);
  const ServerHealth* health = m.health.At(cluster.now.at);
  if (!m.responds || activity == nullptr || m.sql->archive_fed) return cause::kDataOld;
  if (health != nullptr && health->replay_paused) return cause::kReplayPaused;
  if (activity->replay_conflict) return cause::kReplayBlocked;
  const bool lacks_wal = m.lag.loss_seconds > cluster.options.objectives.replication_lag_seconds;
  if (!lacks_wal) return cause::kReplaySlow;
  return activity->has_receiver ? cause::kReceivesLate : cause::kNotStreaming;
}

const Cause& CauseOfBarrier(LoginBarrier::Reason reason) {
  if (reason == LoginBarrier::Reason::kDisabled) return cause::kLoginsDisabled;
  return reason == LoginBarrier::Reason::kPasswordExpired ? cause::kPasswordExpired : cause::kLoginLimit;
}

Causes OfServerHealth(const ClusterSnapshot& cluster, const MemberSnapshot& m) {
  Causes causes;
  const auto queue = cluster.clients.lock_queues.find(m.id);
  const bool is_named = std::ranges::any_of(cluster.clients.blockages, [&](auto& blockage) {
    return blockage.cause == &cause::kLockQueue && blockage.who == m.label;
  });
  if (queue != cluster.clients.lock_queues.end() && queue->second.seconds >= kLongLockWaitSeconds && !is_named)
    causes.push_back({&cause::kLongLockWait, m.label, queue->second});
  const ServerHealth* health = m.health.At(cluster.now.at);
  if (health == nullptr) return causes;
  if (m.id == cluster.last_leader) {
    for (auto& barrier : health->barriers) causes.push_back({&CauseOfBarrier(barrier.reason), barrier.subject});
    if (health->archiving_fails || health->archive_wait_seconds > kArchivePatienceSeconds)
      causes.push_back({&cause::kArchivingFails, m.label});
  }
  for (auto& slot : health->slots) {
    const bool is_near_limit =
        slot.safe_bytes && slot.retained_bytes > kSlotLimitRatio * (slot.retained_bytes + *slot.safe_bytes);
    if (slot.lost || is_near_limit || slot.retained_bytes > cluster.options.objectives.slot_retained_bytes)
      causes.push_back(
          {slot.lost ? &cause::kSlotUnusable : &cause::kSlotRetains, "slot " + slot.name + " on " + m.label});
  }
  return causes;
}

// The checks that fail in a way that proves nothing about other clients.
Causes OfImpossibleChecks(const ClusterSnapshot& cluster) {
  Causes causes;
  for (auto& m : cluster.members) {
    if (!m.responds || !m.canary.failure || m.canary.up == false) continue;
    const Answer answer = m.canary.failure->answer;
    causes.push_back(
        {IsRefusal(MetBy(answer)) ? cause::Of(answer) : &cause::kNewSessionsUnknown, m.label, m.canary.failure->error});
  }
  for (auto& pooler : cluster.clients.poolers)
    if (pooler.error) causes.push_back({&cause::kPoolerUnreadable, pooler.address, *pooler.error});
  if (auto& application = cluster.clients.application; application) {
    if (CauseOf(*application) == &cause::kApplicationUnverified)
      causes.push_back({&cause::kApplicationUnverified, "", application->error});
  }
  return causes;
}

// Names the standbys that refuse new sessions, and why none can be promoted.
Causes OfStandbys(const ClusterSnapshot& cluster) {
  Causes causes;
  const SiteSnapshot& site = cluster.leading_site();
  for (auto& m : cluster.members) {
    if (!m.RespondsAsStandby()) continue;
    if (m.canary.up == false && m.canary.failure && !IsTimeout(m.canary.failure->answer))
      causes.push_back({cause::Of(m.canary.failure->answer), m.label});
    const Cause* why_not = m.prospect && m.patroni.entry && m.id.site == site.name ? m.prospect->why_not : nullptr;
    if (why_not != nullptr && site.failover_candidates == 0 && cause::ConcernsCandidate(*why_not))
      causes.push_back({why_not, m.label});
  }
  return causes;
}

Causes OfStores(const ClusterSnapshot& cluster) {
  Causes causes;
  for (auto& site : cluster.sites) {
    if (site.cluster_sites.front() != site.name) continue;  // A shared store is reported once.
    if (site.store.stuck)
      causes.push_back({&cause::kEtcdStuck});
    else
      for (auto& endpoint : site.store.ill) causes.push_back({&cause::kEtcdMemberUnhealthy, endpoint});
  }
  return causes;
}

}  // namespace

Causes OfDegradation(const ClusterSnapshot& cluster) {
  Causes causes = OfPort(cluster, RouteKind::kReadWrite);
  Append(causes, OfBlockedClients(cluster));
  Append(causes, OfPort(cluster, RouteKind::kReadOnly));
  Append(causes, OfUnmonitoredSites(cluster));
  for (auto& m : cluster.members)
    if (m.responds && m.server.foreign) causes.push_back({&cause::kForeign, m.label});
  Append(causes, OfFailedPolls(cluster, PollFailure::kAffectsClients));
  Append(causes, OfFailedPolls(cluster, PollFailure::kRejectsExporter));
  Append(causes, OfImpossibleChecks(cluster));
  for (auto& m : cluster.members)
    if (m.responds && !m.sql->direct_path_error.empty())
      causes.push_back({&cause::kDirectPathFails, m.label, m.sql->direct_path_error});
  for (auto& m : cluster.members)
    if (m.responds && m.Writable() && m.sql->hides_read_only) causes.push_back({&cause::kReadOnlyHidden, m.label});
  for (auto& m : cluster.members)
    if (m.lags && !m.retired)
      causes.push_back({&CauseOfLag(cluster, m), m.label, Diagnosis::Lag{*m.lag.replay_seconds}});
  Append(causes, OfStandbys(cluster));
  Append(causes, OfStores(cluster));
  for (auto& m : cluster.members)
    if (m.responds && m.IsDistinct()) Append(causes, OfServerHealth(cluster, m));
  if (auto& check = cluster.clients.application;
      check && check->sequence && CauseOf(*check) != &cause::kSequenceExhausted)
    if (check->sequence->ratio >= kSequenceWarningRatio)
      causes.push_back({&cause::kSequenceRunsOut, "sequence " + check->sequence->name});
  return causes;
}
