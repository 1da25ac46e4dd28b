// The status page of a data set.
#include <algorithm>
#include <set>

#include "common/endpoint/host_port.h"
#include "common/forecast/next_failure.h"
#include "common/verdict/failed_machines.h"
#include "common/verdict/words.h"
#include "exporters/postgres-ha/forecast/forecast.h"
#include "exporters/postgres-ha/page/page.h"
#include "exporters/postgres-ha/verdict/availability/clients.h"
#include "exporters/postgres-ha/verdict/diagnosis/plain_standbys.h"
#include "exporters/postgres-ha/verdict/diagnosis/promotion.h"
#include "exporters/postgres-ha/verdict/diagnosis/takeover.h"

namespace {

// The table

constexpr char kNotChecked[] = "Not checked recently";

ReportCell MemberStateCell(const ClusterSnapshot& cluster, const MemberSnapshot& m) {
  const auto& entry = m.patroni.entry;
  if (!m.Fresh(cluster.now.at))
    return {m.listed ? "According to Patroni: " + entry->role + ", " + entry->state : kNotChecked};
  if (m.retired) return {"Shut down, and no longer listed by Patroni"};
  if (const Cause* cause = CauseOfFailedPoll(m)) return {Capitalised(std::string(cause->is)), true};
  if (m.server.foreign) return {"Belongs to another cluster", true};
  if (!m.alias_of.empty()) return {"Alias of " + m.alias_of};
  if (m.sql->in_recovery) {
    if (m.lag.diverged_bytes > 0) return {"Replica, diverged from the leader", true};
    const bool is_said_to_stream = m.listed && entry->state == "streaming" && !IsDisconnected(cluster, m);
    if (m.HasReceiver(cluster.now.at) || is_said_to_stream) return {"Replica, streaming"};
    return {m.sql->archive_fed ? "Replica, fed from an archive" : "Replica"};
  }
  if (m.refusal) return {"Leader, accepts no writes: " + std::string(m.refusal->is), true};
  if (m.id != cluster.last_leader) return {"Accepts writes, but is not the leader", true};
  return {"Leader, writable"};
}

ReportCell LagCell(const MemberSnapshot& m) {
  const auto lag = m.lag.replay_seconds;
  const char* without_figure = m.RespondsAsStandby() && m.IsDistinct() ? "unknown" : "";
  return {lag ? RoundedInWords(*lag) : without_figure, m.lags,
          m.server.replay_delay_seconds > 0 ? "delayed by " + RoundedInWords(m.server.replay_delay_seconds) : ""};
}

bool IsKnownToFollow(const MemberSnapshot& m) { return !m.lag.may_have_unknown_fork && !(m.lag.diverged_bytes > 0); }

ReportCell CandidateCell(const MemberSnapshot& m) {
  if (!m.prospect) return {""};
  if (m.prospect->promoted.IsUnknown()) return {"unknown"};
  if (m.prospect->promoted.IsYes())
    return {IsKnownToFollow(m) ? "yes" : "yes, but it is not known to have the leader's history"};
  const Cause* why = m.prospect->why_not;
  if (why == &cause::kNoManager) return {"only manually"};
  const bool by_design = why == &cause::kOtherSite || why == &cause::kUnlisted;
  return {"no: " + std::string(why->is), !by_design};
}

ReportCell RouteCell(const RoutesStatus& routes, const std::string& site, RouteKind kind) {
  auto s = std::find_if(routes.sessions.begin(), routes.sessions.end(),
                        [&](auto& session) { return session.site == site && session.kind == kind && session.fresh; });
  if (s == routes.sessions.end() || !s->current) return {kNotChecked};
  if (s->landed_on.kind == Landing::Kind::kForeign) return {"Reaches a server of another cluster", true};
  const std::string& member = s->landed_on.member;
  const std::string leads = "Reaches " + (member.empty() ? "a server of the cluster" : member);
  if (s->right) return {leads};
  if (s->state == RouteState::kWrongRole)
    return {leads + (kind == RouteKind::kReadWrite ? ", which accepts no writes" : ", which is not a replica"), true};
  return {s->error.empty() ? std::string(kRouteStateNames.at(*s->state)) : s->error, true};
}

ReportCell EtcdCell(const EtcdHealth& etcd) {
  if (!etcd.ill.empty()) return {"Not healthy: " + Joined(etcd.ill), true};
  if (!etcd.unseen.empty()) return {std::string(kNotChecked) + ": " + Joined(etcd.unseen)};
  if (etcd.all.size() == 1) return {"1 member is healthy"};
  return {"All " + std::to_string(etcd.all.size()) + " members are healthy"};
}

ReportCell PoolerCell(const ClientsStatus& clients, const std::string& address) {
  const auto found = std::ranges::find(clients.poolers, address, &PoolerLook::address);
  if (found == clients.poolers.end()) return {kNotChecked};
  const PoolerLook& pooler = *found;
  if (pooler.error) return {*pooler.error, true};
  int waiting = 0;
  for (auto& pool : pooler.waiting_pools) waiting += pool.waiting;
  const std::string bound = pooler.waiting_pools.size() < PoolerLook::kMaxWaitingPools ? "" : "at least ";
  return {waiting == 0 ? "No client waits" : "Waiting clients: " + bound + std::to_string(waiting)};
}

ReportCell ApplicationCell(const ClusterSnapshot& cluster) {
  const std::optional<ApplicationLook>& check = cluster.clients.application;
  if (!cluster.checks_application) return {"Not checked while the leader or its write port is unavailable"};
  if (!check) return {kNotChecked};
  if (check->result == ApplicationLook::Result::kWaitsItsTurn) return {"Logs in, and meets a lock queue that moves"};
  return CauseOf(*check) == nullptr ? ReportCell{"Logs in, and its statement succeeds"}
                                    : ReportCell{check->error, true};
}

std::string PortName(RouteKind kind) { return kind == RouteKind::kReadWrite ? "Write port" : "Read port"; }

ReportTable ComponentTable(const ClusterSnapshot& cluster) {
  const bool has_etcd = std::ranges::any_of(cluster.sites, [](auto& site) { return !site.own_etcd.all.empty(); });
  ReportTable table{has_etcd ? "Members, ports and etcd" : "Members and ports",
                    {"Name", "State", "Lag", "Failover candidate"},
                    {},
                    ""};
  for (auto* m : cluster.MembersInSiteOrder())
    table.rows.push_back({{m->label, false, m->id.site}, MemberStateCell(cluster, *m), LagCell(*m), CandidateCell(*m)});
  if (cluster.IsSingleServer()) {
    table.columns.resize(2);
    for (auto& row : table.rows) row.resize(2);
  }
  for (auto& site : cluster.sites)
    for (auto& route : site.routes)
      table.rows.push_back({{PortName(route.kind), false, ToText({route.host, route.port})},
                            RouteCell(cluster.routes, site.name, route.kind)});
  for (auto& site : cluster.sites)
    if (!site.own_etcd.all.empty()) table.rows.push_back({{"etcd", false, site.name}, EtcdCell(site.own_etcd)});
  std::set<std::string> poolers;  // Several sites may name the same one.
  for (auto& site : cluster.sites)
    for (auto& console : site.poolers) poolers.insert(ToText({console.host, console.port}));
  for (auto& address : poolers)
    table.rows.push_back({{"PgBouncer", false, address}, PoolerCell(cluster.clients, address)});
  if (auto& application = cluster.options.application)
    table.rows.push_back({{"Application", false, application->connection.user}, ApplicationCell(cluster)});
  const bool has_pooler = std::ranges::any_of(cluster.routes.sessions, &RoutePolls::pooled);
  if (has_pooler && poolers.empty())
    table.note = "A port leads through PgBouncer, whose pools are not monitored. Set the key pgbouncer.";
  if (std::ranges::any_of(cluster.members, [](auto& member) { return member.canary.disk_untested; }))
    table.note += std::string(table.note.empty() ? "" : " ") +
                  "A full disk is not noticed, because the exporter's temp_file_limit is below 64 kB.";
  return table;
}

// The card "Is it up?"

std::string TitleOf(const ClusterSnapshot& cluster) { return "PostgreSQL cluster " + cluster.options.name; }

ReportCard UnknownCard(const ClusterSnapshot& cluster, const std::vector<Found>& causes) {
  if (cluster.FollowsLeaderElsewhere()) {
    ReportCard card =
        CardOf(TitleOf(cluster), true, "That leader is not in the configuration, so nothing is known about writes.",
               causes, "PostgresStandbyMissing");
    card.title = TitleOf(cluster) + " follows a leader elsewhere";
    return card;
  }
  const char* lead = cluster.leads_elsewhere ? "The exporter monitors only standbys, and cannot query any of them."
                                             : "The exporter would not notice a failure.";
  ReportCard card = CardOf(TitleOf(cluster), Tri(), lead, causes, "PostgresNobodyLooking");
  for (auto& m : cluster.members)
    if (m.reported_leader.IsYes())
      card.rows.emplace_back("According to Patroni",
                             m.label + " is the running leader. That does not prove that it accepts writes.");
  return card;
}

ReportCard UpCard(const ClusterSnapshot& cluster, const std::vector<Found>& causes) {
  const std::string& holder = cluster.state.holder;
  std::string lead = holder.empty()
                         ? "Writes are accepted through the write port, by a server that is not reachable at any "
                           "member's address."
                         : holder + " is the leader and accepts writes.";
  // The configuration check prints only this sentence of a cluster that is up.
  for (auto& c : causes)
    if (c.cause->name == cause::kForeign.name) lead += " Not part of this cluster: " + c.who + ".";
  ReportCard card = CardOf(TitleOf(cluster), true, lead, causes, "PostgresStandbyMissing");
  if (!causes.empty() && causes.at(0).cause->name == cause::kWritePortFails.name)
    card.title = TitleOf(cluster) + " is up, but clients do not reach the leader";
  else if (std::ranges::any_of(cluster.clients.blockages, &Blockage::IsOutage))
    card.title = TitleOf(cluster) + " is up, but clients wait or fail";
  return card;
}

ReportCard DownCard(const ClusterSnapshot& cluster, const std::vector<Found>& causes) {
  const std::string lead = "No member has accepted writes " + ForSince(cluster.state, cluster.now) + ".";
  ReportCard card = CardOf(TitleOf(cluster), false, lead, causes, "PostgresNoLeader");
  if (std::ranges::any_of(causes, [](auto& found) { return found.cause->name == cause::kManualOnly.name; }))
    card.runbook = cause::kManualOnly.alert;
  if (cluster.IsSingleServer() && std::ranges::all_of(causes, [](auto& found) { return found.cause->do_now.empty(); }))
    card.rows.emplace_back("Do now", "Check on its machine whether PostgreSQL runs, and read its log.");
  auto reads = cluster.routes.services.find(RouteKind::kReadOnly);
  // An outage of the port begins only after several failures, but the card must agree with the port's row.
  const bool has_just_read = std::ranges::any_of(cluster.routes.sessions, [](auto& session) {
    return session.kind == RouteKind::kReadOnly && session.fresh && session.current && session.right;
  });
  if (has_just_read && reads != cluster.routes.services.end() && reads->second.Summary(cluster.now).up == true)
    card.rows.emplace_back("Still available", "Reads, through the read port.");
  return card;
}

ReportCard SplitBrainCard(const ClusterSnapshot& cluster, const std::vector<Found>& causes) {
  std::vector<std::string> writers;
  for (auto& m : cluster.members)
    if (m.TakesWrites() && m.IsDistinct()) writers.push_back(m.label);
  const std::string lead = Joined(writers) + " accept writes. The writes to one of them will be lost.";
  ReportCard card = CardOf(TitleOf(cluster), false, lead, causes, "PostgresSplitBrain");
  card.title = TitleOf(cluster) + " has two leaders";
  return card;
}

// Each service exports these causes itself.
std::vector<Found> RepeatedOutagesOf(const ClusterSnapshot& cluster) {
  std::vector<const Service*> services = {&cluster.postgres};
  for (auto& [kind, port] : cluster.routes.services) services.push_back(&port);
  if (cluster.client_outages) services.push_back(&*cluster.client_outages);
  std::vector<Found> causes;
  for (const Service* service : services)
    if (auto found = service->RepeatedOutages(cluster.now)) causes.push_back(*std::move(found));
  return causes;
}

ReportCard NowCard(const ClusterSnapshot& cluster) {
  std::vector<Found> causes = Explain(CausesOf(cluster), cluster.now);
  std::ranges::move(RepeatedOutagesOf(cluster), std::back_inserter(causes));
  const Headline& state = cluster.state;
  ReportCard card = state.up == false   ? DownCard(cluster, causes)
                    : state.split_brain ? SplitBrainCard(cluster, causes)
                    : state.up == true  ? UpCard(cluster, causes)
                                        : UnknownCard(cluster, causes);
  if (const std::string change = cluster.postgres.RecentChange(cluster.now); !change.empty())
    card.rows.emplace_back("Last change", change);
  return card;
}

// The card "Would it survive the next failure?"

struct Candidates {
  const MemberSnapshot* first = nullptr;  // The first member that would be promoted automatically.
  bool unknown = false;
  std::vector<std::pair<std::string, std::string>> rows;  // One for each standby of the leader's site.
};

Candidates CandidatesOf(const ClusterSnapshot& cluster) {
  Candidates candidates;
  candidates.unknown = cluster.members.empty();
  for (auto& m : cluster.members) {
    if (!m.prospect) continue;
    if (m.prospect->promoted.IsYes() && candidates.first == nullptr) candidates.first = &m;
    candidates.unknown = candidates.unknown || m.prospect->promoted.IsUnknown();
    if (m.id.site == cluster.leading_site_name)
      candidates.rows.emplace_back(m.label, Capitalised(CandidateCell(m).text) + ".");
  }
  return candidates;
}

std::string LossSentence(const ExpectedLoss& loss, const Now& now) { return Capitalised(InWords(loss, now)) + "."; }

// The runbook explains how to restore a standby, so it does not apply to a single server.
std::string NoCandidateRunbook(const ClusterSnapshot& cluster) {
  return cluster.members.size() > 1 ? "PostgresNoFailoverCandidate" : "";
}

SurvivalCard NextCardWhileUp(const ClusterSnapshot& cluster, const std::vector<Forecast>& forecasts) {
  const std::string& leader = cluster.leader()->label;
  const auto loss_of = [&](const Forecast& forecast) { return LossSentence({forecast.lost_seconds}, cluster.now); };
  SurvivalCard card = NextFailure(forecasts, leader, "PostgreSQL on " + leader, loss_of);
  if (const Candidates candidates = CandidatesOf(cluster); candidates.first == nullptr) {
    card.rows.insert(card.rows.end(), candidates.rows.begin(), candidates.rows.end());
    if (!candidates.unknown) card.runbook = NoCandidateRunbook(cluster);
  }
  for (const Forecast& forecast : forecasts)
    if (forecast.by == "site" && forecast.gone == cluster.leading_site_name && forecast.after == After::kByHand)
      card.rows.emplace_back("If site " + forecast.gone + " fails", forecast.why + " " + loss_of(forecast));
  return card;
}

// During an outage, the card says which member could be promoted now. That is no promise for a further failure.
SurvivalCard NextCardWhileDown(const ClusterSnapshot& cluster, const std::vector<Forecast>& forecasts) {
  const Survival survival = forecasts.empty() ? Survival::kUnknown : SurvivalAfter(forecasts.at(0).after);
  if (auto* promoted = MemberBeingPromoted(cluster))
    return CardTitled(survival, promoted->label + " is being promoted");
  const Candidates candidates = CandidatesOf(cluster);
  const MemberSnapshot* best = candidates.first;
  if (best == nullptr && cluster.needs_operator)
    return CardTitled(survival, "No member can be promoted", candidates.rows, NoCandidateRunbook(cluster));
  if (best == nullptr || IsPromotionOverdue(cluster))
    return CardTitled(survival, "It is unknown which member can be promoted", candidates.rows);

  const Tri commits = OutlookForCommits(cluster, *best).continues;
  const EtcdHealth& store = cluster.leading_site().store;
  std::string title = best->label + " can be promoted";
  if (commits.IsNo())
    title += ", but commits would then hang";
  else if (commits.IsUnknown())
    title += ", but it is unknown whether commits would succeed";
  else if (!IsKnownToFollow(*best) || best->canary.failure || (!store.all.empty() && !store.quorum))
    title += ", but it is unknown whether that would end the outage";
  return CardTitled(survival, title, {{"Data", LossSentence(LossIfPromoted(cluster, *best), cluster.now)}});
}

// Servers that are not set up to survive the loss of the leader's machine are complete as they are, so that is no
// warning. The forecasts still say what each failure would do.
bool IsNextFailureJudged(const ClusterSnapshot& cluster) {
  if (cluster.has_patroni) return true;
  if (cluster.IsSingleServer()) return false;
  const auto breaks_failover = [](const ServerComparison& comparison) {
    return std::ranges::count(comparison.differences, DifferenceEffect::kBreaking, &Difference::effect) > 0;
  };
  if (cluster.state.up == true && std::ranges::any_of(ComparisonsOf(cluster), breaks_failover)) return true;
  if (!cluster.HasFailoverManager()) return false;
  return cluster.state.up == false || cluster.ServerCount() > 2 || cluster.leading_site().demotes_old_leader;
}

SurvivalCard NextCard(const ClusterSnapshot& cluster, const std::vector<Forecast>& forecasts) {
  if (cluster.state.split_brain) return {};  // A forecast would only distract from the split brain.
  if (!IsNextFailureJudged(cluster)) return {};
  if (cluster.state.up == false) return NextCardWhileDown(cluster, forecasts);
  const bool leader_works = cluster.state.up == true && cluster.leader() != nullptr;
  return leader_works ? NextCardWhileUp(cluster, forecasts) : CardFor(Survival::kUnknown);
}

}  // namespace

std::vector<std::string> FailedMachinesOf(const ClusterSnapshot& cluster) {
  std::vector<ServerOnMachine> servers;
  for (auto& m : cluster.members) {
    if (m.retired || !m.Fresh(cluster.now.at) || m.lag.is_fed_unseen) continue;
    const PollOutcome outcome = MetBy(m.sql.value().answer);
    const bool has_no_route = m.sql->answer == Answer::kNoNetwork && m.poll.conclusive;
    servers.push_back({MachineOf(m.address.host),
                       has_no_route || outcome == PollOutcome::kSilent || outcome == PollOutcome::kClosed});
  }
  return FailedMachines(servers);
}

std::vector<Story> EventsOf(const ClusterSnapshot& cluster) {
  std::vector<Story> events = cluster.postgres.Stories(InWords(Explain(cluster.outage_causes, cluster.now)));
  for (auto& [kind, port] : cluster.routes.services) std::ranges::move(port.Stories(), std::back_inserter(events));
  if (cluster.client_outages) std::ranges::move(cluster.client_outages->Stories(), std::back_inserter(events));
  std::ranges::move(cluster.incidents.Stories(cluster.options.name), std::back_inserter(events));
  for (const Diagnosis& found : OfMissingData(cluster.data)) {
    // FailoverHistory has the event of an older copy, if the exporter saw it come back.
    if (found.cause == &cause::kOlderCopy && cluster.incidents.by_kind().at("older_data").count > 0) continue;
    const std::string text = cluster.options.name + ": " + found.who + " " + std::string(found.cause->is);
    const std::string runbook(found.cause->runbook);
    if (auto* missing = std::get_if<MissingData>(&found.detail))
      events.push_back({missing->since_unix_seconds, text, runbook});
    if (auto* lost = std::get_if<LostDatabase>(&found.detail))
      events.push_back({lost->since_unix_seconds, text, runbook});
  }
  return events;
}

Report Describe(const ClusterSnapshot& cluster) {
  Report report;
  report.name = cluster.options.name;
  report.all = "PostgreSQL clusters";
  report.forecasts = ForecastsOf(cluster);
  report.unmet_objectives = UnmetObjectives(cluster);
  report.failed_machines = FailedMachinesOf(cluster);
  report.now = NowCard(cluster);
  report.next = NextCard(cluster, report.forecasts);
  report.tables = {ComponentTable(cluster)};
  AddDifferencesTable(ComparisonsOf(cluster), report);
  report.strips = {cluster.postgres.Day("Writes", cluster.now)};
  for (auto& [kind, port] : cluster.routes.services) report.strips.push_back(port.Day(PortName(kind), cluster.now));
  // The application also fails during the outages above, which this strip does not count again.
  if (cluster.client_outages)
    if (ReportStrip strip = cluster.client_outages->Day("Blocked clients", cluster.now); !strip.outages.empty())
      report.strips.push_back(std::move(strip));
  report.events = NewestFirst(EventsOf(cluster));
  return report;
}
