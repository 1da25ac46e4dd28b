// Lists what is wrong while the leader accepts writes, beginning with what affects clients.
#include <algorithm>

#include "absl/strings/str_join.h"
#include "exporters/postgres-ha/verdict/diagnosis/diagnosis.h"
#include "exporters/postgres-ha/verdict/diagnosis/takeover.h"
#include "exporters/postgres-ha/verdict/diagnosis/tickets.h"
#include "exporters/postgres-ha/verdict/routes/haproxy_members.h"

namespace {

// A short queue is named only after this long, because migrations routinely wait for less.
constexpr double kLongLockWaitSeconds = 60;
// An archive_command that hangs reports no failure. PostgresArchiverFailing waits as long.
constexpr double kArchivePatienceSeconds = 300;
constexpr double kSlotLimitRatio = 0.8;
constexpr double kSequenceWarningRatio = 0.9;
constexpr double kWraparoundWarningRatio = 0.5;
// PostgresFailover quotes it for as long.
constexpr Duration kDemotionShownFor = std::chrono::hours(1);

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
  // Starting what is missing on a former leader's site may start that leader, too.
  if (port == nullptr || IsFormerLeadersSite(cluster, cluster.site(port->site))) return {};
  for (auto& session : cluster.routes.sessions)
    if (session.kind == port->kind && session.site == port->site && session.pooler_error)
      return {{&cause::kPoolerLacksServer, "write port", *session.pooler_error}};
  Causes causes = OfWriteProxy(cluster, *port);
  if (const Cause* why = CauseAtPort(*port))
    causes.push_back({why, "write port", port->error.empty() ? port->landed_on.member : port->error});
  if (causes.empty() && port->answer == Answer::kFailing) return {{&cause::kPortDrops, "write port", port->error}};
  const bool is_silent = MetBy(port->answer) == PollOutcome::kSilent;
  if (causes.empty() && is_silent) causes.push_back({&CauseOfSilence(*port), "write port"});
  return causes;
}

// A write port that has never admitted the exporter more likely lacks its role or database than fails its clients.
Causes OfRejectingPort(const ClusterSnapshot& cluster, RouteKind kind) {
  for (auto& session : cluster.routes.sessions) {
    if (session.kind != kind || !session.fresh) continue;
    if (session.answer == Answer::kLookupFailed)
      return {kind == RouteKind::kReadOnly ? Diagnosis{&cause::kReadPortUnresolved, "read port", session.error}
                                           : Diagnosis{&cause::kWritePortUnresolved, "write port", session.error}};
    if (session.state != RouteState::kDenied) continue;
    if (session.answer == Answer::kLimited && cluster.admits_only_superusers) continue;
    if (kind == RouteKind::kReadOnly) return {{&cause::kRouteUnverified, "read port", session.error}};
    return {{cluster.write_port_has_worked ? &cause::kWritePortRejects : &cause::kRouteUnverified, "write port",
             session.error}};
  }
  return {};
}

// A proxy needs switch_time to find a new leader, and may need longer to drop the old one.
bool IsRouteSwitching(const ClusterSnapshot& cluster) {
  const auto& outages = cluster.postgres.outages();
  return !outages.empty() && cluster.now.unix_seconds - outages.back().end_unix_seconds <
                                 2 * Seconds(cluster.leading_site().route_switch_time);
}

Causes OfPort(const ClusterSnapshot& cluster, RouteKind kind) {
  const auto service = cluster.routes.services.find(kind);
  if (service == cluster.routes.services.end()) return {};
  const Headline port = service->second.Summary(cluster.now);
  const auto lacks_replica = [&](auto& session) {
    return session.kind == kind && session.lacks_replica &&
           (session.site == cluster.leading_site_name || cluster.leading_site().routes.empty());
  };
  if (!port.up && std::ranges::any_of(cluster.routes.sessions, lacks_replica))
    return {{&cause::kReadPortLacksReplica, "read port"}};
  if (!port.up) return OfRejectingPort(cluster, kind);
  if (*port.up) return {};
  const Diagnosis::Since since{port.down_unix_seconds};
  if (kind == RouteKind::kReadOnly) return {{&cause::kReadPortFails, "read port", since}};
  Causes causes = {{&cause::kWritePortFails, "write port", since}};
  if (!IsRouteSwitching(cluster)) Append(causes, OfWritePort(cluster));
  if (causes.back().cause == &cause::kPortLeadsAstray)
    for (auto& found : causes) found.judged_as = &cause::kPortLeadsAstray;
  return causes;
}

Causes OfBlockedClients(const ClusterSnapshot& cluster) {
  Causes causes;
  for (auto& blockage : cluster.clients.blockages)
    std::visit([&](auto& detail) { causes.push_back({blockage.cause, blockage.who, detail}); }, blockage.detail);
  return causes;
}

// Only a database that has become read-only raises the ticket, but a read-only server always does.
Causes OfReadOnlyDefault(const ClusterSnapshot& cluster, const MemberSnapshot& m) {
  if (!m.responds || !m.TakesWrites()) return {};
  const bool is_by_design = m.canary.is_read_only && !cluster.database_was_writable;
  const std::string& role = !m.sql->exempt_role.empty() || is_by_design ? m.sql->exempt_role : m.canary.exempt_role;
  if (!role.empty()) return {{&cause::kReadOnlyWithExemption, m.label, "such as " + role}};
  if (is_by_design) return {{&cause::kAlwaysReadOnly, m.label}};
  return {};
}

Causes OfExceededLimits(const ClusterSnapshot& cluster, const MemberSnapshot& m, const ServerHealth& health) {
  const Objectives& objectives = cluster.options.objectives;
  const double server_now = cluster.now.unix_seconds + m.sql->clock_offset_seconds.value_or(0);
  Causes causes;
  if (m.id == cluster.last_leader &&
      (health.archiving_fails || health.archive_wait_seconds > kArchivePatienceSeconds)) {
    const bool progresses =
        !health.archiving_fails && health.archived_unix_seconds > server_now - kArchivePatienceSeconds;
    causes.push_back({progresses ? &cause::kArchivingSlow : &cause::kArchivingFails, m.label});
  }
  if (server_now - health.oldest_transaction_unix_seconds.value_or(server_now) > objectives.transaction_seconds)
    causes.push_back({&cause::kOldTransaction, m.label});
  if (health.wraparound_ratio > kWraparoundWarningRatio) causes.push_back({&cause::kWraparoundNear, m.label});
  return causes;
}

Causes OfServerHealth(const ClusterSnapshot& cluster, const MemberSnapshot& m) {
  Causes causes;
  const auto queue = cluster.clients.lock_queues.find(m.id);
  const bool is_named = std::ranges::any_of(cluster.clients.blockages, [&](auto& blockage) {
    return std::holds_alternative<StandingQueue>(blockage.detail) && m.id == cluster.last_leader;
  });
  if (queue != cluster.clients.lock_queues.end() && queue->second.seconds >= kLongLockWaitSeconds && !is_named)
    causes.push_back({&cause::kLongLockWait, m.label, queue->second});
  const ServerHealth* health = m.health.At(cluster.now.at);
  if (health == nullptr) return causes;
  Append(causes, OfDamagedPages(cluster, m, *health));
  Append(causes, OfExceededLimits(cluster, m, *health));
  for (auto& slot : health->slots) {
    const bool is_near_limit =
        slot.safe_bytes && slot.retained_bytes > kSlotLimitRatio * (slot.retained_bytes + *slot.safe_bytes);
    if (slot.lost || is_near_limit || slot.retained_bytes > cluster.options.objectives.slot_retained_bytes)
      causes.push_back(
          {slot.lost ? &cause::kSlotUnusable : &cause::kSlotRetains, "slot " + slot.name + " on " + m.label});
  }
  return causes;
}

Causes OfFailedQueries(const std::string& who, const std::map<std::string, std::string>& errors) {
  if (errors.empty()) return {};
  return {{&cause::kQueriesFail, who, absl::StrJoin(errors, "; ", absl::PairFormatter(": "))}};
}

// The checks that fail in a way that proves nothing about other clients.
Causes OfImpossibleChecks(const ClusterSnapshot& cluster) {
  Causes causes;
  for (auto& m : cluster.members) {
    if (!m.responds || !m.canary.failure || m.canary.up == false) continue;
    if (m.canary.failure->meets_limit && cluster.admits_only_superusers) continue;
    const Answer answer = m.canary.failure->answer;
    causes.push_back({IsRefusal(MetBy(answer)) ? cause::Of(answer) : &cause::kNewSessionsUnknown, m.label,
                      m.canary.failure->error, &cause::kNewSessionsUnknown});
  }
  for (auto& m : cluster.members) {
    std::map<std::string, std::string> errors = m.failed_queries.Lasting(cluster.now.at);
    errors.insert(m.canary.failed_queries.begin(), m.canary.failed_queries.end());
    if (m.responds) Append(causes, OfFailedQueries(m.label, errors));
  }
  Append(causes, OfFailedQueries("the application's check", cluster.clients.failed_queries));
  if (auto& application = cluster.clients.application; application) {
    if (CauseOf(*application) == &cause::kApplicationUnverified)
      causes.push_back({&cause::kApplicationUnverified, "", application->error});
  }
  return causes;
}

void AppendTickets(const ClusterSnapshot& cluster, Causes& causes) {
  const auto port = cluster.routes.services.find(RouteKind::kReadWrite);
  const bool port_is_down = port != cluster.routes.services.end() && port->second.open_outage();
  for (const Diagnosis& found : TicketsOf(cluster).causes) {
    if (found.cause == &cause::kProxyMismatch && port_is_down) continue;  // That outage has its own causes.
    const auto is_same = [&](const Diagnosis& other) { return other.cause == found.cause && other.who == found.who; };
    if (std::ranges::none_of(causes, is_same)) causes.push_back(found);
  }
}

}  // namespace

Causes OfServers(const ClusterSnapshot& cluster) {
  Causes causes = OfFormerLeadersSites(cluster);
  Append(causes, OfUnmonitoredSites(cluster));
  for (auto& m : cluster.members)
    if (m.responds && m.server.foreign) causes.push_back({&cause::kForeign, m.label});
  Append(causes, OfFailedPolls(cluster, PollFailure::kAffectsClients));
  Append(causes, OfFailedPolls(cluster, PollFailure::kRejectsExporter));
  Append(causes, OfImpossibleChecks(cluster));
  Append(causes, OfBlindSpots(cluster));
  for (auto& m : cluster.members)
    if (m.responds && !m.sql->direct_path_error.empty())
      causes.push_back({&cause::kDirectPathFails, m.label, m.sql->direct_path_error});
  for (auto& m : cluster.members)
    if (m.responds && m.Writable() && m.sql->hides_read_only) causes.push_back({&cause::kReadOnlyHidden, m.label});
  for (auto& m : cluster.members) Append(causes, OfReadOnlyDefault(cluster, m));
  if (cluster.admits_only_superusers) causes.push_back({&cause::kOnlySuperusers, ApplicationsDatabase(cluster)});
  Append(causes, OfRedundancy(cluster));
  AppendTickets(cluster, causes);
  for (auto& m : cluster.members)
    if (m.responds && m.IsDistinct()) Append(causes, OfServerHealth(cluster, m));
  return causes;
}

Causes OfDegradation(const ClusterSnapshot& cluster) {
  Causes causes = OfPort(cluster, RouteKind::kReadWrite);
  Append(causes, OfBlockedClients(cluster));
  Append(causes, OfPort(cluster, RouteKind::kReadOnly));
  Append(causes, OfServers(cluster));
  Append(causes, OfUnwatchedData(cluster.data));
  for (auto& name : cluster.unresolvable) causes.push_back({&cause::kLookupFails, name});
  if (auto& check = cluster.clients.application;
      check && check->sequence && CauseOf(*check) != &cause::kSequenceExhausted)
    if (check->sequence->ratio >= kSequenceWarningRatio)
      causes.push_back({&cause::kSequenceRunsOut, "sequence " + check->sequence->name});
  if (cluster.demotion && cluster.now.at - cluster.demotion->at < kDemotionShownFor)
    causes.push_back({&cause::kDemoted, cluster.demotion->member});
  return causes;
}
