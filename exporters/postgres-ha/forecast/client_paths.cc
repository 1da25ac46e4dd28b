// The preconditions that concern the ways from the routes to the servers that would serve them after a failure.
#include <algorithm>
#include <set>

#include "exporters/postgres-ha/forecast/failure_scenario.h"

namespace {

constexpr std::string_view kCandidatePath = "candidate_path";
constexpr std::string_view kCandidateAddress = "candidate_address";

struct ProxyEntry {
  const HaproxyStatus& haproxy;
  const HaproxyStatus::Server& server;
};

// The member's entries in all proxies of the site's HAProxies that survive.
std::vector<ProxyEntry> EntriesOf(const Scenario& s, const SiteOptions& site, const MemberSnapshot& member) {
  std::vector<ProxyEntry> entries;
  for (auto& haproxy : s.cluster.haproxies) {
    if (haproxy.site != site.name || s.LosesHaproxy(haproxy.name)) continue;
    for (auto& server : haproxy.servers)
      if (server.member == member.label) entries.push_back({haproxy, server});
  }
  return entries;
}

// Patroni responds to the check of a standby with 503. Any other failure would remain after the promotion.
bool CheckIsBroken(const Scenario& s, const HaproxyServer& server) {
  const std::set<std::string> undelivered = {"L4CON", "L4TOUT", "L6RSP", "L6TOUT", "L7TOUT", "SOCKERR"};
  const bool has_other_status = s.HasPatroni() && server.check_status == "L7STS" && server.declined.IsNo();
  return has_other_status || undelivered.contains(server.check_status);
}

void CheckProxyEntries(const Scenario& s, const SiteOptions& site, const MemberSnapshot& candidate, Checklist& list) {
  for (auto& [haproxy, server] : EntriesOf(s, site, candidate)) {
    if (!server.for_writes) continue;
    const std::string subject = "HAProxy " + haproxy.name;
    if (CheckIsBroken(s, server)) {
      const std::string evidence = subject + " cannot check " + server.member + " (" + server.check_status +
                                   "), so it would send no client there.";
      if (s.HasPatroni()) return list.Failed(kCandidatePath, evidence, s.cluster.now.at, After::kByHand);
      // Other managers may open the port of the check only on the leader.
      return list.Unknown(kCandidatePath, evidence, "Let the check reach every member.");
    }
    if (server.unchecked)
      return list.Unknown(kCandidatePath, subject + " does not check " + server.member + ", so it stays down there.",
                          "Enable its health check.");
    for (auto& present : haproxy.servers) {
      const bool serves_now = present.proxy == server.proxy && present.up.IsYes();
      if (serves_now && server.session_limit && present.sessions > server.session_limit)
        return list.Unknown(kCandidatePath,
                            subject + " allows " + server.member + " fewer sessions than the leader has now.",
                            "Give both the same maxconn.");
    }
    if (server.address.empty())
      list.Assume("HAProxy has the right address of each standby: it shows none without 'stats show-legends'.");
  }
}

// Returns whether the statistics are known of each HAProxy that would serve the clients.
bool HasProxyStatistics(const Scenario& s, const SiteOptions& site) {
  bool any_remains = false, any_responds = false;
  for (auto& haproxy : site.haproxies) {
    if (s.LosesHaproxy(haproxy.name())) continue;
    const auto status = std::ranges::find(s.cluster.haproxies, haproxy.name(), &HaproxyStatus::name);
    if (status == s.cluster.haproxies.end()) return false;
    any_remains = true;
    any_responds |= status->responded;
  }
  return any_responds || !any_remains;
}

const Backend* BackendOf(const Scenario& s, const MemberSnapshot& member, Backend::Kind kind) {
  const auto found = std::ranges::find_if(
      s.cluster.backends, [&](const Backend& backend) { return backend.member == member.id && backend.kind == kind; });
  return found == s.cluster.backends.end() ? nullptr : &*found;
}

bool LeadsThroughPooler(const Scenario& s) {
  return std::ranges::any_of(s.cluster.routes.sessions,
                             [](auto& session) { return session.kind == RouteKind::kReadWrite && session.pooled; });
}

// The same test at the leader tells a fault of the candidate from a firewall or a login rule for the exporter. The
// result is absent while the leader is untested.
std::optional<PollOutcome> OutcomeAtLeader(const Scenario& s, const Backend& like) {
  const Backend* backend = BackendOf(s, *s.cluster.leader(), like.kind);
  if (backend == nullptr) return PollOutcome::kWorking;
  const Backend::Session* session = backend->session.At(s.cluster.now.at);
  return session == nullptr ? std::nullopt : std::optional(MetBy(session->answer));
}

void CheckFailedBackend(const Scenario& s, const Backend& backend, const Backend::Session& session,
                        const std::string& subject, Checklist& list) {
  const PollOutcome outcome = MetBy(session.answer);
  const std::optional<PollOutcome> at_leader = OutcomeAtLeader(s, backend);
  const std::string evidence = subject + ", where a new session fails (" + session.error + ").";
  if (!at_leader) return list.Unknown(kCandidateAddress, evidence, "Wait for twice route_interval.");
  const bool reaches_leader = at_leader == PollOutcome::kWorking || IsRefusal(*at_leader);
  if (reaches_leader && !IsRefusal(outcome) && outcome != PollOutcome::kLocalError)
    return list.Failed(kCandidateAddress, evidence, backend.session.end(), After::kByHand);
  // HAProxy's check shows that the machine is there. Only a pooler can be down while PostgreSQL is up.
  const bool may_lack_pooler = !reaches_leader && (LeadsThroughPooler(s) || backend.kind == Backend::Kind::kPooler);
  if (at_leader == PollOutcome::kWorking)
    return list.Unknown(kCandidateAddress, evidence, "Allow that login there, as it is allowed at the leader.");
  if (may_lack_pooler)
    return list.Unknown(kCandidateAddress, evidence, "Let the exporter connect to the PgBouncer of each member.");
  list.Assume(subject + ", and that works: the exporter's test fails at the leader, too.");
}

void CheckBackend(const Scenario& s, const Backend& backend, const MemberSnapshot& candidate, Checklist& list) {
  const bool as_application = backend.kind == Backend::Kind::kApplication;
  const std::string subject = std::string(as_application ? "The application" : "Clients") + " would reach " +
                              candidate.label + " at " + ToText(backend.address);
  const Backend::Session* session = backend.session.At(s.cluster.now.at);
  if (session == nullptr)
    return list.Unknown(kCandidateAddress, subject + ", which is untested.", "Wait for twice route_interval.");
  if (session->answer != Answer::kAnswered) return CheckFailedBackend(s, backend, *session, subject, list);
  const std::string& reached = session->landed_on.member;
  if (reached == candidate.label || as_application)
    return list.Met(kCandidateAddress, subject + ", where a new session succeeds.", backend.session.end());
  // A PgBouncer in front of a proxy or a virtual address leads to the leader from every machine.
  if (backend.kind == Backend::Kind::kPooler && reached == s.cluster.leader()->label)
    return list.Assume("The PgBouncer at " + ToText(backend.address) + " follows the new leader.");
  list.Unknown(kCandidateAddress, subject + ", which leads to " + (reached.empty() ? "another server" : reached) + ".",
               "Correct that address in HAProxy, or the server in that PgBouncer's configuration.");
}

// HAProxy usually checks only Patroni, and would send clients to a candidate whose PgBouncer is down.
void CheckBackends(const Scenario& s, const MemberSnapshot& candidate, Checklist& list) {
  bool has_backend = false;
  for (auto& backend : s.cluster.backends) {
    if (backend.member != candidate.id) continue;
    has_backend = has_backend || backend.kind != Backend::Kind::kApplication;
    CheckBackend(s, backend, candidate, list);
  }
  const bool reads_poolers =
      !s.cluster.clients.poolers.empty() &&
      std::ranges::all_of(s.cluster.clients.poolers, [](auto& pooler) { return pooler.settings != nullptr; });
  if (LeadsThroughPooler(s) && !reads_poolers)
    list.Assume("Each PgBouncer has the settings of the leader's: the key pgbouncer does not give access to all.");
  if (has_backend) return;
  const bool leader_has_pooler = BackendOf(s, *s.cluster.leader(), Backend::Kind::kPooler) != nullptr;
  if (leader_has_pooler || (LeadsThroughPooler(s) && s.site.poolers.empty()))
    list.Unknown(kCandidateAddress,
                 "Clients connect through PgBouncer, and it is unknown whether one leads to " + candidate.label + ".",
                 "List every PgBouncer in pgbouncer.addresses, with the same host as its member.");
  else if (!s.site.poolers.empty())
    list.Assume("PgBouncer does not run on the leader's machine, and follows the new leader.");
}

// Whether HAProxy would send readers to the member. Without a proxy called `ro_proxy`, each other proxy may be meant.
bool IsOfferedToReaders(const Scenario& s, const SiteOptions& site, const MemberSnapshot& member) {
  const std::vector<ProxyEntry> entries = EntriesOf(s, site, member);
  const bool is_named = std::ranges::any_of(entries, [](auto& entry) { return entry.server.for_reads; });
  return std::ranges::any_of(entries, [&](auto& entry) {
    const HaproxyStatus::Server& server = entry.server;
    return (is_named ? server.for_reads : !server.for_writes) && (server.up.IsYes() || server.spare);
  });
}

// The standbys that serve the read route now.
MemberList ReadersOf(const Scenario& s, const SiteOptions& site) {
  MemberList standbys;
  MemberList offered;
  for (auto& m : s.cluster.members) {
    if (!m.RespondsAsStandby() || !m.IsDistinct() || !s.site.SharesClusterWith(m.id.site)) continue;
    standbys.push_back(&m);
    if (IsOfferedToReaders(s, site, m)) offered.push_back(&m);
  }
  return offered.empty() ? standbys : offered;
}

}  // namespace

void CheckWaysToCandidates(const Scenario& s, const SiteOptions& site, const MemberList& candidates, Checklist& list) {
  if (!site.routes.empty() && !HasProxyStatistics(s, site))
    list.Unknown(kCandidatePath, "It is unknown whether HAProxy would send clients to the new leader.",
                 "Check the exporter's access to HAProxy's statistics.");
  for (const MemberSnapshot* candidate : candidates) {
    if (!site.routes.empty()) CheckProxyEntries(s, site, *candidate, list);
    CheckBackends(s, *candidate, list);
    if (site.route_hosts && site.haproxies.empty() && candidate->address.port != s.cluster.leader()->address.port)
      list.Assume("The write port follows " + candidate->label + ", although its port differs from the leader's.");
  }
}

// A failover uses up a standby, until the old leader has rejoined.
void CheckReaders(const Scenario& s, const SiteOptions& site, const RouteOptions& route, const MemberList& leaders,
                  Checklist& list) {
  constexpr std::string_view kName = "read_server";
  const std::string port = "the read port " + ToText({route.host, route.port});
  MemberList readers = ReadersOf(s, site);
  if (readers.empty()) return;  // The failure cannot make it worse.
  std::erase_if(readers, [&](auto* reader) { return !s.Survives(*reader); });
  const bool last_is_promoted = readers.size() == 1 && std::ranges::count(leaders, readers.at(0)) > 0;
  if (!readers.empty() && !last_is_promoted)
    list.Met(kName, "A standby remains for " + port + ".", s.cluster.now.at);
  else if (!site.read_only_accepts_primary)
    list.Unknown(
        kName,
        "No standby remains for " + port + (last_is_promoted ? " once " + readers.at(0)->label + " is promoted." : "."),
        "Let that port fall back to the leader, and set routes.ro_accepts_primary.");
  else if (IsOfferedToReaders(s, site, *s.cluster.leader()))
    list.Met(kName, "HAProxy lets " + port + " fall back to the leader.", s.cluster.now.at);
  else
    list.Assume("The leader serves " + port + " while no standby does, as routes.ro_accepts_primary declares.");
}
