// Diagnoses the Pi-holes at one moment, from what verdict.cc has collected.
#include <algorithm>

#include "exporters/pihole/verdict/verdict.h"

namespace {

// It outlasts the pause after a login that a crash has interrupted.
constexpr Duration kApiRecovery = std::chrono::seconds(90);

// The paths of the API that an alert depends on, and what each shows.
constexpr std::pair<const char*, const char*> kPathsOfAlerts[] = {
    {"/api/dns/blocking", "disabled blocking"},
    {"/api/stats/summary", "the age of the lists"},
    {"/api/info/ftl", "restarts"},
    {"/api/info/messages", "warnings"},
    {"/api/auth/sessions", "sessions"},
    {"/api/lists", "lists"},
    {"/api/config", "settings"},
    {"/api/groups", "groups"},
    {"/api/clients", "the groups of clients"},
    {"/api/domains", "domains"},
    {"/api/stats/top_clients", "rate-limited routers"},
    {"/api/info/client", "rate-limited routers"},
    {"/api/queries", "rate-limited routers"},
};

bool IsApiUnseen(const ApiFacts& api, Instant now) {
  constexpr const char* kPathsOfForecasts[] = {"/api/dns/blocking", "/api/stats/summary", "/api/info/messages",
                                               "/api/lists",        "/api/config",        "/api/groups",
                                               "/api/clients",      "/api/domains"};
  const auto fails = [&](const char* path) {
    const auto& paths = api.snapshot().paths;
    const bool* succeeds = paths.contains(path) ? paths.at(path).Fresh(now) : nullptr;
    return succeeds != nullptr && !*succeeds;
  };
  const std::optional<ApiState> state = api.state(now);
  return state != ApiState::kDisabled && (state != ApiState::kOk || std::ranges::any_of(kPathsOfForecasts, fails));
}

Resolving CountResolving(const auto& snapshots) {
  Resolving count;
  for (const PiholeSnapshot& each : snapshots) {
    if (each.fails_to_resolve())
      ++count.no;
    else if (each.resolves.IsYes())
      ++count.yes;
    else
      ++count.unknown;
  }
  return count;
}

BehindRoute BehindRouteOf(const std::vector<PiholeSnapshot>& piholes) {
  BehindRoute behind;
  for (const PiholeSnapshot& pihole : piholes) {
    behind.a_pihole_resolves = behind.a_pihole_resolves || pihole.resolves.IsYes();
    if (!pihole.passes_ads || pihole.diagnoses.empty()) continue;
    const Cause& fault = pihole.diagnoses.at(0).fault();
    if (behind.unfiltered == nullptr || fault.level > behind.unfiltered->level) behind.unfiltered = &fault;
  }
  return behind;
}

std::optional<Diagnosis> RepeatedOutagesOf(const Service& service, const Now& now) {
  const std::optional<Found> found = service.RepeatedOutages(now);
  if (!found) return std::nullopt;
  return Diagnosis{.cause = found->cause == &kDnsOftenDown ? &kDnsOftenDown : &kFailsRepeatedly,
                   .detail = found->detail};
}

}  // namespace

CauseFacts Piholes::CauseFactsOf(const Watched& watched, const Now& now) const {
  const Instant at = now.at;
  CauseFacts facts;
  facts.state = StateOfWatched(watched, at);
  facts.known = watched.dns.Known(at);
  facts.known.api = watched.api.state(at);
  facts.known.blocking = watched.api.blocking(at);
  facts.resolves = watched.Resolves(at);
  facts.upstream = watched.dns.Upstream(at);
  facts.upstreams = watched.dns.upstreams();
  facts.refused_routers = watched.warnings.RefusedRouters(at);
  facts.was_polled = watched.polled || watched.service.open_outage();  // An earlier process has seen that outage.
  facts.lookup_failed = watched.lookup_failed;
  facts.unsent = watched.unsent;
  facts.refuses_us = watched.dns.refuses_us();
  facts.never_responded = !facts.known.answered && watched.dns.Resolves(at).IsUnknown();
  facts.api_error = watched.api.error();
  const Duration state_age = FromSeconds(now.unix_seconds - watched.state_since_unix_seconds);
  const bool is_recovering = watched.service.RecentDowntime(now).outages > 0 &&
                             state_age < std::max(kApiRecovery, HoldsFor(options_.intervals.fast));
  facts.may_have_crashed = is_recovering || watched.unconfirmed_api_failure;
  facts.lists_empty = watched.api.ListsAreEmpty(at);
  facts.lists_unreadable = watched.api.ListsAreUnreadable(at);
  facts.default_group_off = watched.api.DefaultGroupIsOff(at);
  facts.is_paused = now.unix_seconds - watched.blocking_off_unix_seconds.value_or(now.unix_seconds) <=
                    options_.objectives.blocking_off_seconds;
  facts.degradation = DegradationOf(watched, at);
  // Restarts that cost much time have an alert of their own.
  facts.keeps_restarting = watched.api.restarts().KeepHappening(at) && !watched.service.RepeatedOutages(now);
  facts.blocks_everything = watched.blocks_everything;
  return facts;
}

Upkeep Piholes::UpkeepOf(const std::string& pihole, const ApiFacts& facts, const Now& now) const {
  const ApiSnapshot& api = facts.snapshot();
  const PiholeObjectives& objectives = options_.objectives;
  Upkeep upkeep;
  for (const auto& [path, subject] : kPathsOfAlerts) {
    const bool* succeeds = api.paths.contains(path) ? api.paths.at(path).Fresh(now.at) : nullptr;
    if (succeeds != nullptr && *succeeds) upkeep.working_paths.emplace_back(path);
    if (!facts.KeepsFailing(path, now.at)) continue;
    upkeep.failing_paths.emplace_back(path);
    upkeep.unwatched.push_back(std::string(subject) + " at " + path);
  }
  upkeep.drift = drift_.Overdue(pihole, objectives.drift_seconds, now);
  if (const QuerySummary* summary = api.summary.Fresh(now.at); summary != nullptr && summary->gravity_update_unix)
    upkeep.lists_age_seconds = now.unix_seconds - *summary->gravity_update_unix;
  upkeep.lists_old = upkeep.lists_age_seconds > objectives.gravity_age_seconds;
  upkeep.failing_lists = facts.FailingLists(now.at);
  if (api.seats.Fresh(now.at) != nullptr && api.seats_max.Fresh(now.at) != nullptr) {
    upkeep.sessions = api.seats.value->valid;
    upkeep.few_sessions_left = upkeep.sessions > *api.seats_max.value * objectives.seats_ratio;
  }
  return upkeep;
}

PiholeSnapshot Piholes::SnapshotOf(const PiholeOptions& options, const Watched& watched, const Now& now) const {
  CauseFacts facts = CauseFactsOf(watched, now);
  facts.upkeep = UpkeepOf(options.name, watched.api, now);
  const std::optional<PiholeState> state = facts.state;
  const Tri resolves = facts.resolves;
  const bool is_off = IsSwitchedOff(watched, now.at);
  const bool filters = resolves.IsYes() && facts.known.blocked == ProbeOutcome::kPassed && !is_off;
  const bool is_polled =
      watched.polled && Seconds(now.at - *watched.polled) <= watched.service.options().patience_seconds;
  return {
      .name = options.name,
      .dns_server = options.dns,
      .addresses = watched.addresses,
      .service = watched.service,
      .state = state,
      .state_since_unix_seconds =
          state == watched.state ? std::optional(watched.state_since_unix_seconds) : std::nullopt,
      .diagnoses = DiagnosesOf(facts),
      .repeated_outages = RepeatedOutagesOf(watched.service, now),
      .error = is_polled ? watched.error : "",
      .resolves = resolves,
      .filters = filters,
      .passes_ads = resolves.IsYes() && (facts.known.blocked == ProbeOutcome::kNotBlocked || is_off),
      .may_be_disabled = filters && watched.blocking_off_unix_seconds && facts.known.api != ApiState::kDisabled,
      .is_api_unseen = IsApiUnseen(watched.api, now.at),
      .blocking_off_seconds = now.unix_seconds - watched.blocking_off_unix_seconds.value_or(now.unix_seconds),
      .degradation = facts.degradation,
      .upkeep = facts.upkeep,
      .lists_incomplete = watched.lists_incomplete_since.has_value(),
      .polled = watched.polled,
      .upstreams = watched.upstreams.Upstreams(options.upstreams, now.at),
      .dns = watched.dns,
      .api = watched.api,
      .cache = watched.cache,
  };
}

PiholesSnapshot Piholes::Snapshot(const Now& now) const {
  PiholesSnapshot snapshot{
      now, all_, Tri(all_.Summary(now).up), {}, drift_, options_.drift.reference, options_.objectives};
  for (auto& options : options_.piholes)
    snapshot.piholes.push_back(SnapshotOf(options, piholes_.at(options.name), now));
  const BehindRoute behind = BehindRouteOf(snapshot.piholes);
  for (auto& options : options_.routes) {
    const Watched& watched = routes_.at(options.name);
    RouteSnapshot route{SnapshotOf(options, watched, now), *watched.route};
    route.diagnoses = DiagnoseRoute(route.diagnoses, route.state, route.resolves, behind);
    snapshot.routes.push_back(std::move(route));
  }
  const bool has_polled = std::ranges::all_of(snapshot.piholes, [](auto& pihole) { return pihole.polled.has_value(); });
  if (has_polled) snapshot.cause = CauseOfAll(CountResolving(snapshot.piholes), CountResolving(snapshot.routes));
  const auto is_unknown = [](const PiholeSnapshot* each) { return each->resolves.IsUnknown(); };
  if (!has_polled && std::ranges::all_of(snapshot.FacingClients(), is_unknown)) snapshot.cause = &kOutageUnnoticed;
  snapshot.several_down = several_down_.At(now.at);
  const auto pages = [&](const Service* service) {
    const std::optional<Found> fault = service->RepeatedOutages(now);
    return fault && fault->cause == &kDnsOftenDown;
  };
  if (std::ranges::none_of(Services(), pages)) snapshot.several_down_causes.often = &kSeveralOftenDown;
  snapshot.duplicates.assign(duplicates_.begin(), duplicates_.end());
  return snapshot;
}
