#include "exporters/pihole/causes.h"

#include <algorithm>
#include <iterator>
#include <utility>

#include "exporters/pihole/verdict/judge_look.h"

namespace {

constexpr char kWaits[] = "wait for a timeout on each query that they send there.";
constexpr char kAds[] = "get ads, trackers and malware.";
constexpr char kNewAds[] = "may get new ads, trackers and malware.";
constexpr char kUnaffected[] = "are not affected. Only statistics are missing.";
constexpr char kFromCache[] = "get only the names that are in its cache.";
constexpr char kMaybeUnaffected[] = "may not be affected.";
constexpr char kUnaffectedYet[] = "are not affected yet.";
constexpr char kCompareOutages[] =
    "Look for what the outages on the status page have in common, and read the server's log at those times. If FTL.log "
    "shows that it starts anew each time, "
    "look for a crash report or a lack of memory. Otherwise check the load of its machine and its network.";
constexpr char kKillIfHung[] =
    "Check that its machine is up, and check the firewall. On a Pi-hole, run `dig pi.hole @127.0.0.1` there. If that "
    "fails too, kill pihole-FTL, and start it again. Otherwise check dns.listeningMode.";

enum Row {
  kInconclusive,
  kLookupFailed,
  kNoAdsListed,
  kAdsUnanswered,
  kAllNamesBlocked,
  kNeverResponded,
  kRefusesExporter,  // Up to here, the state is unknown.
  kClientLimited,
  kFewSessionsLeft,
  kListFails,
  kListsOld,
  kSettingsDiffer,
  kApiPathFails,
  kOtherServerResponds,
  kApiFails,
  kApiClosed,
  kApiSilent,
  kApiBusy,
  kApiDenied,
  kLowSpace,
  kRestarting,
  kProbeFails,
  kListsNotLoaded,
  kNetworkIgnored,
  kLocalNameFails,
  kSlow,
  kQueriesFail,
  kTooManyQueries,
  kQueriesRefused,
  kListsEmpty,
  kListsUnreadable,
  kGroupOff,
  kNotBlocking,
  kSwitchedOff,
  kUpstreamRefuses,
  kUpstreamFails,
  kSameAddress,
  kWrongAnswer,
  kUpstreamSilent,
  kFailsOften,
  kBlocksEverything,
  kRouterLimited,
  kIgnoresExporter,
  kEngineDead,
  kEngineFailed,
  kHung,
  kStopped,
  kNotFound,
  kHostDown,
  kDnsFails,
  kDnsDead,
  kRouteUnfiltered,
  kOftenDown,
  kRouteWithoutPihole,
  kRouteStuck,
  kRows,
};

// The worst comes last. The fault of one Pi-hole is a defect, because clients use another one.
const PiholeCause kCauses[] = {
    {{"inconclusive", "no recent poll has been conclusive",
      "Read the exporter's log, and check the network and the resources of its own machine.", "PiholeNobodyLooking",
      FaultLevel::kDefect, "PiholeNeedsAttention"},
     kMaybeUnaffected},
    {{"lookup_failed", "the exporter's resolver fails to look up its name",
      "Check the resolver of the exporter's machine, which may be one of the Pi-holes. Give the Pi-hole's address "
      "instead of its name (dns or SENTINEL_DNS).",
      "PiholeNobodyLooking", FaultLevel::kDefect, "PiholeNeedsAttention"},
     kMaybeUnaffected},
    {{"no_ads_listed", "it resolves names, but blocks none of the well-known ad domains, which may not be on its lists",
      "In the exporter's configuration, set the query of the probe 'blocked' to a name on its lists "
      "(SENTINEL_PROBES_BLOCKED_QUERY).",
      "PiholeBlockingUnknown", FaultLevel::kDefect},
     kMaybeUnaffected},
    {{"ads_unanswered", "it resolves names, but its responses do not show whether it blocks ads",
      "In the exporter's configuration, set blocked_as of the probe 'blocked' to its blocking mode "
      "(SENTINEL_PROBES_BLOCKED_AS).",
      "PiholeBlockingUnknown", FaultLevel::kDefect},
     kMaybeUnaffected},
    {{"all_names_blocked", "it blocks every name that the exporter queries",
      "In the exporter's configuration, set the query of the probe 'resolve' to a name that it allows "
      "(SENTINEL_PROBES_RESOLVE_QUERY).",
      "PiholeNobodyLooking", FaultLevel::kDefect, "PiholeNeedsAttention"},
     kMaybeUnaffected},
    {{"never_responded", "its DNS server has never responded to the exporter, although its API reports that it is up",
      "Check that dns.listeningMode and dns.interface include this network, and that no firewall blocks port 53. If "
      "this address is a reverse proxy, give the Pi-hole's own one as dns (SENTINEL_DNS).",
      "PiholeNobodyLooking", FaultLevel::kDefect, "PiholeNeedsAttention"},
     kMaybeUnaffected},
    {{"refuses_exporter", "it refuses the exporter's queries, but may serve other clients",
      "Allow queries from the exporter's address, or raise dns.rateLimit.", "PiholeNobodyLooking", FaultLevel::kDefect,
      "PiholeNeedsAttention"},
     kMaybeUnaffected},
    {{"client_rate_limited", "it refuses the queries of a client that exceeds dns.rateLimit",
      "Find out why that client sends so many queries. If it forwards for others, list it under the key routers "
      "(SENTINEL_ROUTERS).",
      "PiholeDegraded", FaultLevel::kNote},
     "are served, except for that one."},
    {{"few_sessions_left", "most of its API sessions are in use", "Find the client that logs in again and again.",
      "PiholeSeatsLow", FaultLevel::kDefect},
     kUnaffectedYet},
    {{"list_fails", "one of its lists cannot be downloaded",
      "Run `pihole -g` on that Pi-hole, and replace a list that is gone.", "PiholeListFailing", FaultLevel::kDefect},
     kNewAds},
    {{"lists_old", "its lists have not been updated in time", "Run `pihole -g` on that Pi-hole.", "PiholeGravityStale",
      FaultLevel::kDefect},
     kNewAds},
    {{"settings_differ", "it differs from the reference",
      "Check that the reference is right, because a sync overwrites the others. Then run the sync, followed by "
      "`pihole -g` on the others, or list an intended difference under accept_differences "
      "(SENTINEL_ACCEPT_DIFFERENCES).",
      "PiholeConfigDrift", FaultLevel::kDefect},
     "may get other responses than from the reference."},
    {{"api_path_fails", "a part of its API fails, so not everything is watched",
      "Check FTL.log, and any proxy in front of its API.", "PiholeApiDead", FaultLevel::kDefect},
     kMaybeUnaffected},
    {{"other_server_responds", "its DNS engine has failed, and another program responds in its place",
      "Find out which program holds its port 53.", "PiholeDnsEngineFailed", FaultLevel::kDefect},
     kMaybeUnaffected},
    {{"api_fails", "its API returns an error",
      "Read FTL.log and the log of any proxy, and check that its URL leads to the Pi-hole (SENTINEL_API_URL).",
      "PiholeApiDead", FaultLevel::kDefect},
     kUnaffected},
    {{"api_closed", "no connection to its API succeeds",
      "Check that its URL matches webserver.port and that no firewall blocks it. Then read webserver.log.",
      "PiholeApiDead", FaultLevel::kDefect},
     kUnaffected},
    {{"api_silent", "its API does not respond in time",
      "Check its load, and read webserver.log. If the API is only slow, raise api.timeout (SENTINEL_API_TIMEOUT).",
      "PiholeApiDead", FaultLevel::kDefect},
     kUnaffected},
    {{"api_denied", "its API refuses every new login", "Find the client that logs in again and again.",
      "PiholeApiDenied", FaultLevel::kDefect},
     kUnaffected},
    {{"api_denied", "its API rejects the exporter",
      "Correct its URL, password or certificate in the exporter's configuration. "
      "The variables are SENTINEL_API_URL, PIHOLE_PASSWORD and SENTINEL_API_TLS_CA_FILE.",
      "PiholeApiDenied", FaultLevel::kDefect},
     kUnaffected},
    {{"low_space", "it warns that its disk or its shared memory is nearly full",
      "Free some space, then dismiss the message in its web interface.", "PiholeDegraded", FaultLevel::kDefect},
     kUnaffectedYet},
    {{"restarting", "it keeps restarting",
      "Read in FTL.log why it stops. Look for a crash, a lack of memory, a failing health check or a frequent sync.",
      "PiholeNeedsAttention", FaultLevel::kDefect},
     "get no response from it during each restart."},
    {{"probe_fails", "an optional probe keeps failing",
      "Check whether that name still exists and whether the probe expects the right response.", "PiholeDegraded",
      FaultLevel::kDefect},
     "may not be able to resolve that name."},
    {{"lists_not_loaded",
      "some of its lists were never downloaded, or it has far fewer names than a Pi-hole with the same lists",
      "Run `pihole -g` on that Pi-hole, and after each sync.", "PiholeDegraded", FaultLevel::kDefect},
     "get the ads, trackers and malware of those lists."},
    {{"network_ignored", "it has ignored a client in another private network",
      "If it should serve that network, change dns.listeningMode. Then dismiss the message in its web interface.",
      "PiholeDegraded", FaultLevel::kDefect},
     "in that network get no response."},
    {{"local_name_fails", "it resolves public names, but not a local one",
      "Check its local DNS records (dns.hosts), its conditional forwarding (dns.revServers) and the last sync.",
      "PiholeDegraded", FaultLevel::kDefect},
     "cannot reach local hosts by name."},
    {{"slow", "it resolves new names more slowly than the timeout of the probes",
      "Check the load on the internet connection, on its upstreams and on the Pi-hole itself.", "PiholeDegraded",
      FaultLevel::kDefect},
     "wait seconds for each name that is not cached."},
    {{"queries_fail", "some queries fail while others succeed",
      "Check each upstream, the internet connection for packet loss, and its query log for DNSSEC errors.",
      "PiholeDegraded", FaultLevel::kDefect},
     "get sporadic errors."},
    {{"too_many_queries", "it keeps refusing queries because too many wait for an upstream",
      "Check its upstreams, and whether conditional forwarding forms a loop with the router.", "PiholeDegraded",
      FaultLevel::kDefect},
     "get sporadic errors."},
    {{"queries_refused", "it keeps refusing the queries of the exporter or a router, and serves them in between",
      "Raise its rate limit (dns.rateLimit.count on a Pi-hole), which all clients behind one router or NAT share.",
      "PiholeDegraded", FaultLevel::kDefect},
     "get errors if they share that address."},
    {{"lists_empty", "its lists are empty", "Run `pihole -g` on that Pi-hole.", "PiholeFilteringBroken",
      FaultLevel::kDefect},
     kAds},
    {{"lists_unreadable", "it cannot read its lists",
      "Stop any sync from it. If gravity.db is missing, copy the newest backup there. Then run `pihole -g` and "
      "`pihole reloadlists`.",
      "PiholeGravityUnreadable", FaultLevel::kDefect},
     kAds},
    {{"default_group_off", "its group Default is disabled",
      "Find out why that group was disabled, then enable it again.", "PiholeFilteringBroken", FaultLevel::kDefect},
     kAds},
    {{"not_blocking", "it resolves names, but does not block ads",
      "Check its lists. On a Pi-hole, restore gravity.db from the newest backup if it is missing. Then run `pihole -g` "
      "and `pihole reloadlists`.",
      "PiholeFilteringBroken", FaultLevel::kDefect},
     kAds},
    {{"blocking_off", "blocking is disabled", "Find out why it was disabled, then run `pihole enable` on that Pi-hole.",
      "PiholeBlockingOff", FaultLevel::kDefect},
     kAds},
    {{"upstream_refuses", "it refuses new names",
      "Check that it has an upstream (dns.upstreams on a Pi-hole) and a route there, and that the upstream allows its "
      "address.",
      "PiholeUpstreamDead", FaultLevel::kDefect},
     kFromCache},
    {{"upstream_fails", "new names fail with SERVFAIL",
      "Check its clock and its query log, then the upstream. Either its upstream fails, or its own DNSSEC validation "
      "does, often because its clock is wrong.",
      "PiholeUpstreamDead", FaultLevel::kDefect},
     kFromCache},
    {{"same_address", "names get an unexpected response, such as the same address for all",
      "Check the internet connection, because some routers respond like that while they are offline. If a probe "
      "expects a certain address, check that record instead.",
      "PiholeUpstreamDead", FaultLevel::kDefect},
     kFromCache},
    {{"wrong_answer", "a name that must resolve gets no valid address",
      "Check whether the probe's name still exists, and whether a local record or the upstream hides it.",
      "PiholeUpstreamDead", FaultLevel::kDefect},
     "may not be able to resolve other names either."},
    {{"upstream_silent", "its upstream does not respond",
      "Check the internet connection and the upstream, or configure another one.", "PiholeUpstreamDead",
      FaultLevel::kDefect},
     kFromCache},
    {{"fails_often", "it fails to resolve names repeatedly", kCompareOutages, "ServiceFailsOften", FaultLevel::kDefect},
     "get frequent errors."},
    {{"blocks_everything", "it blocks well-known names that it used to resolve",
      "Open its web interface by its IP address, search its lists for google.com, and disable what matches.",
      "PiholeDown", FaultLevel::kDefect},
     "have no DNS."},
    {{"router_rate_limited", "it refuses all queries of the router, which exceeds dns.rateLimit",
      "Raise dns.rateLimit.count, or set it to 0. Then look for a forwarding loop or a noisy client behind the router.",
      "PiholeDown", FaultLevel::kDefect},
     "get no DNS from it through that router."},
    {{"ignores_network", "its DNS server does not respond, and it warns that it ignores another network",
      "If the exporter and your clients are in that network, change dns.listeningMode.", "PiholeDown",
      FaultLevel::kDefect},
     kWaits},
    {{"dns_engine_dead", "its DNS server is silent or fails, although its API responds",
      "Look for CRIT in FTL.log. If there is none, it may ignore this network (dns.listeningMode), a firewall may "
      "block port 53, or another process may hold that port.",
      "PiholeDnsEngineFailed", FaultLevel::kDefect, "PiholeDown"},
     kWaits},
    {{"dns_engine_dead", "its API reports that its DNS server has failed to start",
      "Look for CRIT in FTL.log. That line names a missing interface, a port that another process holds, or a wrong "
      "setting. Once that is corrected, restart pihole-FTL.",
      "PiholeDnsEngineFailed", FaultLevel::kDefect, "PiholeDown"},
     kWaits},
    {{"hung", "it accepts connections, but never responds", kKillIfHung, "PiholeDown", FaultLevel::kDefect}, kWaits},
    {{"stopped", "its DNS port is closed",
      "Start its DNS server (pihole-FTL on a Pi-hole). If it is running, read its log, and check the firewall.",
      "PiholeDown", FaultLevel::kDefect},
     kWaits},
    {{"not_found", "it is unreachable: its name does not resolve, or there is no route to it",
      "Check its address in the exporter's configuration (dns or SENTINEL_DNS), then its network.", "PiholeDown",
      FaultLevel::kDefect},
     kWaits},
    {{"host_down", "neither its DNS server nor its API is reachable", "Check its power, its network and its firewall.",
      "PiholeDown", FaultLevel::kDefect},
     kWaits},
    {{"dns_fails", "it returns an error for every query",
      "Check which program listens on its port 53, and read its log.", "PiholeDown", FaultLevel::kDefect},
     kWaits},
    {{"dns_dead", "its DNS server does not respond", kKillIfHung, "PiholeDown", FaultLevel::kDefect}, kWaits},
    {{"route_not_blocking", "this address resolves names, but does not block ads",
      "Check the Pi-hole that holds it, and whether another resolver responds there.", "PiholeFilteringBroken",
      FaultLevel::kDefect},
     kAds},
    {{"often_down", "clients are without DNS again and again", kCompareOutages, "PiholesOftenDown",
      FaultLevel::kOutage},
     "get frequent errors."},
    {{"route_without_pihole", "this address does not resolve names, and no Pi-hole does", "Repair one of the Pi-holes.",
      "PiholesDown", FaultLevel::kOutage},
     "have no DNS."},
    {{"route_astray", "this address does not resolve names, although a Pi-hole does",
      "Find out which machine holds it. If that Pi-hole has failed, stop keepalived there. If none holds it, start "
      "keepalived. Otherwise check that dns.listeningMode includes the address.",
      "PiholesDown", FaultLevel::kOutage},
     "have no DNS."},
};
static_assert(std::size(kCauses) == kRows);

const Cause kSeveralDown{"several_down", "several Pi-holes do not resolve names", "", "PiholesDown",
                         FaultLevel::kDanger};
const Cause kPaused{"blocking_off", "blocking is disabled, within its objective", "", "", FaultLevel::kNote};

Row OfUnknown(const CauseFacts& f) {
  if (f.lookup_failed) return kLookupFailed;
  if (f.degradation.queries_refused) return kQueriesRefused;
  if (f.refuses_us) return kRefusesExporter;
  if (!f.known.resolve) return f.was_polled ? kInconclusive : kRows;
  if (f.known.resolve != ProbeOutcome::kPassed) return kAllNamesBlocked;
  return f.known.blocked == ProbeOutcome::kUnlisted ? kNoAdsListed : kAdsUnanswered;
}

Row OfUpstream(const CauseFacts& f) {
  switch (f.upstream) {
    case ProbeOutcome::kRefused:
      return kUpstreamRefuses;
    case ProbeOutcome::kServfail:
      return kUpstreamFails;
    case ProbeOutcome::kUnexpectedAnswer:
      return kSameAddress;
    case ProbeOutcome::kNxdomain:
    case ProbeOutcome::kNodata:
    case ProbeOutcome::kMalformed:
      return kWrongAnswer;
    default:
      return kUpstreamSilent;
  }
}

// Returns kRows if the state is no fault of DNS.
Row RowOf(const CauseFacts& f) {
  if (!f.state) return OfUnknown(f);
  if (f.blocks_everything) return kBlocksEverything;
  switch (*f.state) {
    case PiholeState::kRateLimited:
      return kRouterLimited;
    case PiholeState::kOk:
    case PiholeState::kApiDeadDnsAlive:
    case PiholeState::kApiDenied:
      return kRows;
    case PiholeState::kFilteringBroken:
      if (f.lists_unreadable) return kListsUnreadable;
      if (f.lists_empty) return kListsEmpty;
      return f.default_group_off ? kGroupOff : kNotBlocking;
    case PiholeState::kBlockingOff:
      return f.resolves.IsNo() ? OfUpstream(f) : kSwitchedOff;
    case PiholeState::kUpstreamDead:
      return OfUpstream(f);
    case PiholeState::kDnsDeadApiAlive:
      if (f.never_responded) return kNeverResponded;
      if (f.known.blocking == Blocking::kFailure) return f.resolves.IsNo() ? kEngineFailed : kOtherServerResponds;
      return f.degradation.ignored_clients.empty() ? kEngineDead : kIgnoresExporter;
    case PiholeState::kHung:
      return kHung;
    case PiholeState::kStopped:
      return kStopped;
    case PiholeState::kHostDown:
      return f.unsent ? kNotFound : kHostDown;
    case PiholeState::kDnsDead:
      return f.known.answered ? kDnsFails : kDnsDead;
  }
  return kRows;
}

Diagnosis OfState(Row row, const CauseFacts& f) {
  Diagnosis diagnosis{&kCauses[row]};
  if (f.state == PiholeState::kUpstreamDead) diagnosis.subjects = f.upstreams;
  if (f.state == PiholeState::kRateLimited) diagnosis.subjects = f.refused_routers;
  if (row == kSwitchedOff && f.is_paused) diagnosis.judged_as = &kPaused;
  // PiholeUpstreamDead reads the state, which remains blocking_off.
  if (f.state == PiholeState::kBlockingOff && row != kSwitchedOff) diagnosis.judged_as = &kCauses[kDnsFails];
  return diagnosis;
}

// The API runs in the same process as DNS. It fails in each crash or freeze, and is polled at other moments.
bool FailsWithProcess(ApiState api) {
  using enum ApiState;
  constexpr ApiState kStates[] = {kUnreachable, kNoConnection, kTimeout, kHttpError, kBadResponse, kSessionRejected};
  return std::ranges::count(kStates, api) > 0;
}

std::optional<Diagnosis> OfApi(const CauseFacts& f) {
  if (!f.known.api || (f.may_have_crashed && FailsWithProcess(*f.known.api))) return std::nullopt;
  const bool is_busy = f.known.api == ApiState::kSeatsExhausted || f.known.api == ApiState::kRateLimited;
  if (f.state == PiholeState::kApiDenied)
    return Diagnosis{.cause = &kCauses[is_busy ? kApiBusy : kApiDenied], .api_error = f.known.api};
  if (f.state != PiholeState::kApiDeadDnsAlive) return std::nullopt;
  if (f.known.api == ApiState::kTimeout) return Diagnosis{&kCauses[kApiSilent]};
  const bool is_closed = f.known.api == ApiState::kUnreachable || f.known.api == ApiState::kNoConnection;
  return Diagnosis{.cause = &kCauses[is_closed ? kApiClosed : kApiFails], .detail = f.api_error};
}

}  // namespace

const PiholeCause& kFailsRepeatedly = kCauses[kFailsOften];
const PiholeCause& kDnsOftenDown = kCauses[kOftenDown];
const PiholeCause& kAdsPass = kCauses[kNotBlocking];
const PiholeCause& kBlockingDisabled = kCauses[kSwitchedOff];
const PiholeCause& kBlockingUnknown = kCauses[kAdsUnanswered];
const Cause kNoDns{"no_dns", "clients have no address at which names resolve", "", "PiholesDown", FaultLevel::kOutage};
const Cause kSeveralOftenDown{"several_often_down", "two or more Pi-holes fail at the same time, again and again", "",
                              "PiholesOftenDown", FaultLevel::kDanger};
const Cause kOutageUnnoticed{"outage_unnoticed", "the exporter would not notice an outage", "", "PiholeNobodyLooking",
                             FaultLevel::kDanger};

int PiholeCause::rank() const { return static_cast<int>(this - kCauses); }
bool PiholeCause::is_known() const { return rank() > kRefusesExporter; }

bool PiholeCause::spares_clients() const {
  return client_impact == kUnaffected || client_impact == kUnaffectedYet || client_impact == kMaybeUnaffected;
}

const PiholeCause* CauseOf(const std::vector<ProbeOptions>& probes, const std::vector<ProbeSeen>& look) {
  CauseFacts facts;
  const Proven proven = ProvenBy(probes, look);
  facts.known.resolve = proven.resolve;
  facts.known.blocked = proven.blocked;
  for (auto& seen : look) facts.refuses_us = facts.refuses_us || seen.refuses_us;
  const bool fails = proven.resolve && IsFailure(*proven.resolve);
  if (fails) {
    facts.upstream = *proven.resolve;
    facts.state = PiholeState::kUpstreamDead;
  } else if (proven.blocked == ProbeOutcome::kNotBlocked) {
    facts.state = PiholeState::kFilteringBroken;
  } else if (proven.resolve == ProbeOutcome::kPassed && proven.blocked == ProbeOutcome::kPassed) {
    return nullptr;
  }
  const Row row = RowOf(facts);
  return row == kRows ? nullptr : &kCauses[row];
}

std::vector<Diagnosis> DiagnosesOf(const CauseFacts& facts) {
  std::vector<Diagnosis> all;
  const Row of_state = RowOf(facts);
  if (of_state != kRows) all.push_back(OfState(of_state, facts));
  if (facts.keeps_restarting) all.push_back({&kCauses[kRestarting]});

  const auto add_if = [&](bool applies, Row row) {
    if (applies && row != of_state) all.push_back({&kCauses[row]});
  };
  const auto add_for = [&](const std::vector<std::string>& subjects, Row row) {
    if (!subjects.empty()) all.push_back({.cause = &kCauses[row], .subjects = subjects});
  };
  const Degradation& degradation = facts.degradation;
  const Upkeep& upkeep = facts.upkeep;
  const bool may_serve = !facts.resolves.IsNo() && facts.state != PiholeState::kUpstreamDead;
  add_if(facts.state == PiholeState::kBlockingOff && !facts.is_paused, kSwitchedOff);
  add_if(facts.lists_unreadable, kListsUnreadable);
  if (may_serve) {
    add_if(degradation.queries_refused, kQueriesRefused);
    add_if(degradation.too_many_queries, kTooManyQueries);
    add_if(degradation.queries_fail, kQueriesFail);
    add_if(degradation.slow, kSlow);
    add_for(degradation.local_names, kLocalNameFails);
    add_for(degradation.ignored_clients, kNetworkIgnored);
    if (degradation.lists_not_loaded)
      all.push_back({.cause = &kCauses[kListsNotLoaded],
                     .detail = facts.known.api == ApiState::kOk ? "" : "when its API last responded"});
    add_for(degradation.other_names, kProbeFails);
    add_if(degradation.low_space, kLowSpace);
    if (std::optional<Diagnosis> of_api = OfApi(facts)) all.push_back(std::move(*of_api));
    add_if(facts.known.blocking == Blocking::kFailure && facts.known.answered, kOtherServerResponds);
  }
  if (!upkeep.unwatched.empty() && facts.state == PiholeState::kOk)
    all.push_back({.cause = &kCauses[kApiPathFails], .detail = Joined(upkeep.unwatched)});
  add_for(upkeep.drift, kSettingsDiffer);
  add_if(upkeep.lists_old, kListsOld);
  if (!upkeep.failing_lists.empty())
    all.push_back({.cause = &kCauses[kListFails], .detail = Joined(upkeep.failing_lists)});
  add_if(upkeep.few_sessions_left, kFewSessionsLeft);
  if (may_serve) add_for(degradation.limited_clients, kClientLimited);
  return all;
}

const Cause* CauseOfAll(const Resolving& piholes, const Resolving& routes) {
  if (routes.no > 0 || (piholes.no > 0 && piholes.yes + piholes.unknown == 0)) return &kNoDns;
  if (piholes.no > 1) return &kSeveralDown;
  // An unknown state pages only where a failure would.
  const bool may_be_down = routes.unknown > 0 || piholes.yes == 0 || piholes.no + piholes.unknown > 1;
  return may_be_down ? &kOutageUnnoticed : nullptr;
}

std::vector<Diagnosis> DiagnoseRoute(std::vector<Diagnosis> as_pihole, std::optional<PiholeState> state, Tri resolves,
                                     const BehindRoute& piholes) {
  // The holder's own polls report what degrades it.
  if (as_pihole.size() > 1) as_pihole.resize(1);
  if (!state || state == PiholeState::kRateLimited) return as_pihole;
  if (resolves.IsNo()) return {Diagnosis{&kCauses[piholes.a_pihole_resolves ? kRouteStuck : kRouteWithoutPihole]}};
  if (state != PiholeState::kFilteringBroken) return {};
  return {Diagnosis{.cause = &kCauses[kRouteUnfiltered], .judged_as = piholes.unfiltered}};
}

std::string Explain(const Diagnosis& diagnosis) {
  std::string text(diagnosis.cause->is);
  if (diagnosis.api_error) text += ": " + std::string(ApiStateWords(*diagnosis.api_error));
  if (!diagnosis.subjects.empty()) text += " (" + Joined(diagnosis.subjects) + ")";
  if (!diagnosis.detail.empty()) text += " (" + diagnosis.detail + ")";
  return text;
}
