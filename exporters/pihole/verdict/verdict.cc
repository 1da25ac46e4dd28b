// What comes in: looks over DNS, polls of the API, seats.
#include "common/text/strings.h"
#include "exporters/pihole/verdict/verdict.h"

#include <algorithm>
#include <cmath>
#include <utility>

#include "common/endpoint/host_port.h"
#include "exporters/pihole/verdict/dns_pace.h"
#include "exporters/pihole/verdict/judge_look.h"

namespace {

constexpr std::size_t kMaxSid = 256;
// Pi-holes download the same lists on different days, so their sizes differ by a few per cent.
constexpr double kCompleteListsRatio = 0.8;
// PiholesDown pages for this many Pi-holes, even while another one works.
constexpr std::size_t kSeveral = 2;
constexpr std::size_t kKeptSeveralDown = 60;  // The most outages that ten minutes hold.
// Like the eye, the verdict expects for a day that lists which have blocked ads still do. It saves that once an hour.
constexpr double kExpectsAdsSeconds = 86'400, kSavesAdsSeconds = 3600;

ServiceOptions ToServiceOptions(const PiholesOptions& all, const std::string& scope,
                                const std::string& essence, const std::string& runbook) {
  ServiceOptions s;
  s.service = "dns";
  s.scope = scope;
  s.essence = essence;
  s.outage_runbook = runbook;
  s.rto_objective_seconds = all.objectives.rto_seconds;
  s.look_interval_seconds = Seconds(all.intervals.dns);
  s.patience_seconds = Seconds(HoldsFor(all.intervals.dns, DnsLookDeadline(all.probes)));
  s.fall = s.rise = 2;
  s.has_holder = false;
  s.rpo_objective_seconds = -1;
  return s;
}

ServiceOptions OfOne(const PiholesOptions& all, const std::string& name) {
  ServiceOptions one = ToServiceOptions(all, name, "filtered DNS", "PiholeDown");
  one.downtime_causes = {.lasting = &kFailsRepeatedly};
  return one;
}
ServiceOptions OfRoute(const PiholesOptions& all, const std::string& name) {
  ServiceOptions route = ToServiceOptions(all, name, "filtered DNS at this address", "PiholesDown");
  route.service = "dns_route";
  route.has_holder = true;
  route.downtime_causes = {&kFailsRepeatedly, &kDnsOftenDown};
  return route;
}
ServiceOptions OfAll(const PiholesOptions& all) {
  const char* essence = all.piholes.size() == 1 ? "filtered DNS" : "filtered DNS from any Pi-hole";
  ServiceOptions any = ToServiceOptions(all, "all", essence, "PiholesDown");
  // Each Pi-hole has its own ticket, and each route its own page.
  if (all.routes.empty()) any.downtime_causes = {.often = &kDnsOftenDown};
  return any;
}

// systemd restarts a crashed FTL before two polls have confirmed that its shared address has moved.
bool HasJustRecovered(const Service& service, const Now& now) {
  return !service.outages().empty() &&
         now.unix_seconds - service.outages().back().end_unix_seconds < Seconds(HoldsFor(kHolderInterval));
}

}  // namespace

Piholes::Piholes(PiholesOptions options, std::string installation)
    : all_(OfAll(options)), installation_(std::move(installation)) {
  Configure(std::move(options));
}

Piholes::Watched Piholes::Configured(const PiholeOptions& o, bool is_route) {
  const ServiceOptions service = is_route ? OfRoute(options_, o.name) : OfOne(options_, o.name);
  auto known = (is_route ? routes_ : piholes_).extract(o.name);
  Watched watched = known ? std::move(known.mapped()) : Watched{Service(service), {}, {}, {}, false, "", {}, 0, {}};
  watched.service.Configure(service);
  const std::string address = ToText(HostPort{o.dns.host, o.dns.port});
  if (address != watched.address) watched.has_resolved = false;
  if (address != watched.address) watched.blocked_ads_unix_seconds = 0;
  if (address != watched.address) watched.addresses.clear();
  watched.address = address;
  watched.dns.Configure(options_.probes, options_.intervals.chaos);
  watched.degradation.Configure(options_.probes, options_.intervals.dns);
  watched.warnings.Configure(options_);
  watched.upstreams.Keep(o.upstreams);
  watched.api.Configure(o.api.mode != ApiMode::kOff, options_.intervals.fast);
  if (is_route && !watched.route) watched.route.emplace();
  return watched;
}

void Piholes::Configure(PiholesOptions options) {
  const auto same_address = [](auto& a, auto& b) { return a.name == b.name && a.dns == b.dns; };
  if (!std::ranges::equal(options.piholes, options_.piholes, same_address)) duplicates_.clear();
  options_ = std::move(options);
  std::map<std::string, Watched> piholes, routes;
  std::set<std::string> eyes, route_eyes;
  for (auto& o : options_.piholes) {
    piholes.emplace(o.name, Configured(o, false));
    eyes.insert(o.name);
  }
  for (auto& o : options_.routes) {
    routes.emplace(o.name, Configured(o, true)).first->second.route->Keep(eyes);
    route_eyes.insert(o.name);
  }
  piholes_ = std::move(piholes);
  routes_ = std::move(routes);
  std::erase_if(seats_, [&](auto& seat) { return !piholes_.count(seat.first); });
  drift_.Keep(eyes, options_.drift);
  all_.Configure(OfAll(options_));
  if (piholes_.size() <= kSeveral) several_down_ = {};
  several_down_.Configure(options_.intervals.dns, FromSeconds(all_.options().patience_seconds));
  sweep_.SetCandidates(routes_.empty() ? eyes : route_eyes);
  ++targets_revision_;
}

Piholes::Watched* Piholes::Find(const std::string& pihole) {
  for (auto* all : {&piholes_, &routes_})
    if (auto found = all->find(pihole); found != all->end()) return &found->second;
  return nullptr;
}

const Piholes::Watched* Piholes::HolderOf(const Watched& route, Instant now) const {
  const auto holder = piholes_.find(route.route ? route.route->holder(now) : "");
  return holder == piholes_.end() ? nullptr : &holder->second;
}

void Piholes::Step(const IdentityLook& look, const Now& now) {
  for (auto& [name, sent] : look.sent)
    if (Watched* watched = Find(name)) watched->dns.CountSent(sent);
  for (auto& pair : look.same) {
    const bool confirmed = std::ranges::count(same_server_, pair) > 0;
    if (confirmed && piholes_.contains(pair.first) && piholes_.contains(pair.second))
      duplicates_.insert({pair.first, pair.second});
  }
  same_server_ = look.same;
  for (auto& [name, watched] : routes_) {
    std::vector<std::string> holders;
    for (auto& [pihole, address] : look.same)
      if (address == name && piholes_.contains(pihole)) holders.push_back(pihole);
    const auto state_of = [&](const std::string& pihole) { return state(pihole, now.at); };
    const Watched* last_holder = Find(watched.service.last_holder());
    const bool holder_failed = last_holder != nullptr && HasJustRecovered(last_holder->service, now);
    watched.route->Observe(holders.size() == 1 ? holders.front() : "", holder_failed, state_of, watched.service, now);
  }
}

void Piholes::Step(const PiholeEvidence& e, const Now& now) {
  // The first evidence makes the name of the installation last.
  if (!saved_) ++own_saved_revision_;
  saved_ = true;
  if (auto* identity = std::get_if<IdentityLook>(&e.seen)) return Step(*identity, now);
  Watched* watched = Find(e.pihole);
  if (watched == nullptr || (watched->route && !std::holds_alternative<DnsLook>(e.seen))) return;
  if (auto* dns = std::get_if<DnsLook>(&e.seen)) {
    Step(e, *dns, *watched, now);
  } else if (auto* api = std::get_if<ApiLook>(&e.seen)) {
    std::optional<Instant>& failure = watched->unconfirmed_api_failure;
    if (api->state == ApiState::kOk || watched->polled > failure) failure.reset();
    if (api->state != ApiState::kOk && watched->api.state(now.at) == ApiState::kOk) failure = e.end;
    watched->api.Step(*api, e.end, now);
    watched->cache.Step(api->snapshot->replies);
    drift_.Step(e.pihole, api->snapshot->config, options_.drift.reference, now);
    drift_.StepSettings(e.pihole, api->snapshot->settings, now);
    watched->warnings.Observe(*api->snapshot, e.end);
    const Tri incomplete = HasIncompleteLists(e.pihole, now.at);
    if (!incomplete.IsUnknown() && incomplete.IsYes() != watched->lists_incomplete_since.has_value()) {
      watched->lists_incomplete_since = incomplete.IsYes() ? std::optional(now.at) : std::nullopt;
      ++own_saved_revision_;
    }
    NoteState(*watched, now);
  } else if (auto* upstream = std::get_if<UpstreamLook>(&e.seen)) {
    watched->upstreams.Observe(upstream->upstream, upstream->resolves, e.end, options_.intervals.dns);
  } else if (auto* seat = std::get_if<SeatLook>(&e.seen)) {
    auto kept = seats_.find(e.pihole);
    const bool same_url = kept != seats_.end() && kept->second.url == seat->url;
    // An eye that leaves gave back its own, not that of the one that follows it.
    if (seat->sid.empty() ? !same_url : same_url && kept->second.sid == seat->sid) return;
    seats_[e.pihole] = {seat->url, seat->sid};
    ++own_saved_revision_;
  }
}

DnsLook Piholes::Judged(const DnsLook& look, Watched& watched, const Now& now) {
  DnsLook judged = look;
  const double ads_age_seconds = std::abs(now.unix_seconds - watched.blocked_ads_unix_seconds);
  const bool blocks_ads = look.should_block_ads && ProvenBy(options_.probes, look.probes).blocked == ProbeOutcome::kPassed;
  if (blocks_ads && ads_age_seconds > kSavesAdsSeconds) {
    watched.blocked_ads_unix_seconds = now.unix_seconds;
    ++own_saved_revision_;
  }
  // The API says so: no ad needs to be on the lists. Or an earlier eye has found ads on them.
  for (auto& seen : judged.probes)
    if (seen.outcome == ProbeOutcome::kUnlisted && (watched.api.BlocksNothing(now.at) || ads_age_seconds < kExpectsAdsSeconds))
      seen.outcome = ProbeOutcome::kNotBlocked;
  // The eye has tried other well-known names. A Pi-hole that has never resolved one may allow only a few on purpose.
  if (const auto resolve = ProvenBy(options_.probes, look.probes).resolve) {
    if (!watched.has_resolved && resolve == ProbeOutcome::kPassed) {
      watched.has_resolved = true;
      ++own_saved_revision_;
    }
    watched.blocks_everything = watched.has_resolved && resolve == ProbeOutcome::kBlocked;
  }
  for (auto& seen : judged.probes)
    if (watched.blocks_everything && seen.outcome == ProbeOutcome::kBlocked)
      seen.outcome = ProbeOutcome::kUnexpectedAnswer;
  watched.unsent = std::all_of(look.probes.begin(), look.probes.end(),
                               [](auto& seen) { return seen.unsent; });
  if (!watched.unsent || !std::all_of(piholes_.begin(), piholes_.end(), [](auto& p) { return p.second.unsent; }))
    return judged;
  for (auto& seen : judged.probes) seen.outcome = ProbeOutcome::kLocalError;
  for (auto* all : {&piholes_, &routes_}) {
    for (auto& [name, each] : *all) {
      each.dns.ForgetUnsent();  // the first of them to notice was taken for down
      NoteState(each, now);
    }
  }
  return judged;
}

void Piholes::Step(const PiholeEvidence& e, const DnsLook& seen, Watched& watched,
                   const Now& now) {
  if (seen.is_spot_check) {
    watched.dns.CountSent(seen.chaos_sent);
    return Record(e.pihole, {Result::kVoid, e.begin, e.end}, ResolvingOf(watched, now.at), watched, now);
  }
  const DnsLook look = Judged(seen, watched, now);
  watched.error = std::string(look.status.message());
  watched.lookup_failed = std::ranges::any_of(look.probes, &ProbeSeen::lookup_failed);
  NoteAddresses(look.addresses, watched);
  const auto blocking = watched.api.blocking(now.at);
  const bool called_healthy = blocking == Blocking::kEnabled || blocking == Blocking::kDisabled;
  const Result proven = watched.dns.Step(look, e.begin, e.end, now, called_healthy);
  if (look.chaos)
    watched.cache.Step(*look.chaos, e.end, options_.intervals.chaos,
                       watched.api.snapshot().replies);
  if (look.chaos && look.chaos->upstreams)
    watched.upstreams.Observe(*look.chaos->upstreams, e.end, options_.intervals.chaos);
  watched.polled = e.end;
  watched.degradation.Observe(look, e.begin, e.end);
  if (watched.dns.Known(now.at).blocked == ProbeOutcome::kNotBlocked) watched.passed_ads = e.end;
  Attempt attempt = AsClientsMeetIt({proven, e.begin, e.end}, watched, now);
  const auto is_local_error = [](const ProbeSeen& probe) { return probe.outcome == ProbeOutcome::kLocalError; };
  const bool was_sent = !std::ranges::all_of(look.probes, is_local_error);
  const bool serves = was_sent && attempt.result != Result::kFail && watched.Resolves(now.at).IsYes();
  if (serves && IsSwitchedOff(watched, now.at)) attempt = WhileSwitchedOff(attempt, watched);
  Record(e.pihole, attempt, was_sent ? ResolvingOf(watched, now.at) : Result::kVoid, watched, now);
  watched.service.Looked(e.end);
  NoteState(watched, now);
  const auto hurries = [&](auto& item) { return item.second.dns.Hurries(now.at); };
  troubled_ = std::ranges::any_of(piholes_, hurries) || std::ranges::any_of(routes_, hurries);
}

Result Piholes::ResolvingOf(const Watched& watched, Instant now) const {
  const Tri resolves = watched.Resolves(now);
  if (resolves.IsNo() || StateOfWatched(watched, now) == PiholeState::kUpstreamDead) return Result::kFail;
  return resolves.IsYes() ? Result::kOk : Result::kVoid;
}

// The others count with their last result. A sweep would miss the outages that end before a Pi-hole which has long been
// down is polled again.
Result Piholes::ResolvingOf(const std::map<std::string, Watched>& group, std::size_t count, Result polled,
                            Instant now) const {
  if (polled == Result::kVoid) return polled;
  const auto fails = [&](auto& member) { return ResolvingOf(member.second, now) == Result::kFail; };
  if (std::cmp_greater_equal(std::ranges::count_if(group, fails), count)) return Result::kFail;
  return polled == Result::kOk ? polled : Result::kVoid;
}

void Piholes::Record(const std::string& name, const Attempt& attempt, Result resolving, Watched& watched,
                     const Now& now) {
  watched.service.Attempted(attempt, now, resolving);
  if (!watched.route && piholes_.size() > kSeveral)
    several_down_.Add({ResolvingOf(piholes_, kSeveral, resolving, now.at), attempt.begin, attempt.end});
  if (!routes_.empty() && !watched.route) return;
  const auto& facing = routes_.empty() ? piholes_ : routes_;
  all_.Attempted({Result::kVoid, attempt.begin, attempt.end}, now, ResolvingOf(facing, facing.size(), resolving, now.at));
  if (const std::optional<Attempt> of_all = sweep_.Add(name, attempt)) {
    all_.Attempted(*of_all, now, Result::kVoid);
    all_.Looked(of_all->end);
  }
}

Attempt Piholes::AsClientsMeetIt(Attempt attempt, Watched& watched, const Now& now) {
  // The router is refused at a shared address, too, and only the API of its holder shows that.
  if (watched.route) {
    const Watched* holder = HolderOf(watched, now.at);
    watched.warnings = holder != nullptr ? holder->warnings : WarningTracker();
  }
  if (watched.warnings.RefusedRouters(now.at).empty()) return attempt;
  attempt.result = Result::kFail;
  // The probes passed until the message was read.
  attempt.last_ok = attempt.begin - options_.intervals.slow - options_.intervals.fast - options_.intervals.dns;
  return attempt;
}

bool Piholes::IsSwitchedOff(const Watched& watched, Instant now) const {
  if (!watched.route) return StateOfWatched(watched, now) == PiholeState::kBlockingOff;
  if (const Watched* holder = HolderOf(watched, now)) return IsSwitchedOff(*holder, now);
  const auto is_off = [&](auto& pihole) { return IsSwitchedOff(pihole.second, now); };
  const auto cannot_block = [&](auto& pihole) { return is_off(pihole) || pihole.second.Resolves(now).IsNo(); };
  return std::ranges::any_of(piholes_, is_off) && std::ranges::all_of(piholes_, cannot_block);
}

Attempt Piholes::WhileSwitchedOff(Attempt attempt, const Watched& watched) const {
  const Duration api_delay = options_.intervals.fast + options_.intervals.dns;
  // If ads have only just stopped passing, blocking is probably enabled again, and the API's next poll decides.
  const bool may_have_ended = watched.passed_ads && attempt.begin - *watched.passed_ads < api_delay;
  attempt.result = may_have_ended ? Result::kVoid : Result::kFail;
  attempt.last_ok = attempt.begin - api_delay;  // The probes passed until the API was read.
  return attempt;
}

Tri Piholes::Watched::Resolves(Instant now) const {
  return warnings.RefusedRouters(now).empty() ? dns.Resolves(now) : Tri(false);
}

Tri Piholes::HasIncompleteLists(const std::string& pihole, Instant now) const {
  const auto domains_of = [&](const Watched& watched) {
    const QuerySummary* summary = watched.api.snapshot().summary.Fresh(now);
    return summary != nullptr ? summary->gravity_domains : std::nullopt;
  };
  const auto lists_of = [&](const std::string& name) -> std::optional<uint64_t> {
    const ConfigItems* items = drift_.Fresh(name, now);
    return items != nullptr && items->contains("lists") ? std::optional(items->at("lists").fingerprint) : std::nullopt;
  };
  const Watched& watched = piholes_.at(pihole);
  if (watched.api.HasUnloadedList(now)) return true;
  const std::optional<double> own = domains_of(watched);
  const bool has_fewer = own && lists_of(pihole) && std::ranges::any_of(piholes_, [&](auto& other) {
    return lists_of(other.first) == lists_of(pihole) && *own < kCompleteListsRatio * domains_of(other.second).value_or(0);
  });
  // After a restart, the Pi-hole with more names may be the last to respond.
  const bool all_polled = std::ranges::all_of(piholes_, [&](auto& other) { return other.second.api.state(now).has_value(); });
  const bool sees_own = watched.api.state(now) == ApiState::kDisabled || watched.api.snapshot().summary.Fresh(now);
  return has_fewer || (all_polled && sees_own) ? Tri(has_fewer) : Tri();
}

Degradation Piholes::DegradationOf(const Watched& watched, Instant now) const {
  Degradation degradation =
      watched.degradation.At(now, watched.dns.Resolves(now).IsYes(), watched.upstreams.KeepsFailing(now));
  watched.warnings.AddTo(degradation, now);
  // A sync or an operator adds a list some time before gravity runs.
  const std::optional<Instant>& since = watched.lists_incomplete_since;
  degradation.lists_not_loaded = since && Seconds(now - *since) >= options_.objectives.drift_seconds;
  return degradation;
}

std::optional<PiholeState> Piholes::StateOfWatched(const Watched& watched, Instant now) const {
  StateFacts facts = watched.dns.Known(now);
  // What the API said before the silence says nothing about it.
  auto silent = watched.dns.silent_since();
  if (!silent || watched.api.LookedSince(*silent)) facts.api = watched.api.state(now);
  facts.blocking = watched.api.blocking(now);
  // A route has no API of its own, and its probes may be blocked by an upstream.
  if (watched.route && IsSwitchedOff(watched, now)) facts.blocked = ProbeOutcome::kNotBlocked;
  facts.unsent = watched.unsent;
  facts.useful = facts.useful && !watched.blocks_everything;  // Its upstream is not to blame.
  if (watched.dns.Resolves(now).IsNo() || !watched.Resolves(now).IsNo()) return StateOf(facts);
  return PiholeState::kRateLimited;
}

void Piholes::NoteAddresses(std::vector<std::string> addresses, Watched& watched) {
  std::ranges::sort(addresses);
  if (addresses.empty() || addresses == watched.addresses) return;
  watched.addresses = std::move(addresses);
  ++own_saved_revision_;
}

void Piholes::NoteBlockingOff(Watched& watched, const Now& now) {
  const bool is_off = watched.state == PiholeState::kBlockingOff;
  std::optional<double>& since = watched.blocking_off_unix_seconds;
  // Without the API, a blocked ad shows the end only if ads have passed meanwhile. Otherwise the upstream may block it.
  const bool ads_have_passed = since && watched.passed_ads && now.Unix(*watched.passed_ads) >= *since;
  const bool blocks_again = watched.dns.Known(now.at).blocked == ProbeOutcome::kPassed &&
                            (ads_have_passed || watched.api.TimerHasEnded(now.at));
  const std::optional<Blocking> blocking = watched.api.blocking(now.at);
  const bool is_on = blocking == Blocking::kEnabled || (blocking != Blocking::kDisabled && blocks_again);
  if (is_off == since.has_value() || (!is_off && !is_on)) return;
  since = is_off ? std::optional(now.unix_seconds) : std::nullopt;
  ++own_saved_revision_;
}

void Piholes::NoteState(Watched& watched, const Now& now) {
  auto state = StateOfWatched(watched, now.at);
  const bool same = state == watched.state;
  watched.state = state;
  NoteBlockingOff(watched, now);
  if (!same) watched.state_since_unix_seconds = now.unix_seconds;
  if (state == PiholeState::kBlockingOff) watched.state_since_unix_seconds = *watched.blocking_off_unix_seconds;
  const std::vector<Diagnosis> all = state ? DiagnosesOf(CauseFactsOf(watched, now)) : std::vector<Diagnosis>();
  const Diagnosis diagnosis = all.empty() ? Diagnosis() : all.at(0);
  const bool has_changed = !same || diagnosis != watched.diagnosis;
  watched.diagnosis = diagnosis;
  if (has_changed && watched.service.open_outage()) ++own_saved_revision_;  // why it goes on
  ExplainOutages(watched, now);
}

std::optional<PiholeState> Piholes::state(const std::string& pihole, Instant now) const {
  auto watched = piholes_.find(pihole);
  return watched == piholes_.end() ? std::nullopt : StateOfWatched(watched->second, now);
}

std::string Piholes::sid(const std::string& pihole) const {
  auto seat = seats_.find(pihole);
  for (auto& o : options_.piholes)
    if (o.name == pihole && seat != seats_.end() && o.api.url == seat->second.url)
      return seat->second.sid;
  return "";
}

bool Piholes::tells_cache(const std::string& pihole, Instant now) const {
  auto watched = piholes_.find(pihole);
  if (watched == piholes_.end()) return false;
  auto* replies = watched->second.api.snapshot().replies.Fresh(now);
  return replies != nullptr && replies->cache_inserted;
}

bool Piholes::blocks_nothing(const std::string& pihole, Instant now) const {
  const auto route = routes_.find(pihole);
  const auto watched = piholes_.find(route == routes_.end() ? pihole : route->second.service.last_holder());
  return watched != piholes_.end() &&
         (watched->second.api.BlocksNothing(now) || watched->second.api.blocking(now) == Blocking::kFailure);
}

std::shared_ptr<const ListedAnswer> Piholes::listed(const std::string& pihole, Instant now) const {
  const auto route = routes_.find(pihole);
  auto watched = piholes_.find(route == routes_.end() ? pihole : route->second.service.last_holder());
  if (watched == piholes_.end()) return nullptr;
  auto& listed = watched->second.api.snapshot().listed;
  return listed.Fresh(now) != nullptr ? listed.value : nullptr;
}

std::vector<const Service*> Piholes::Services() const {
  std::vector<const Service*> services = {&all_};
  for (auto& [name, watched] : piholes_) services.push_back(&watched.service);
  for (auto& [name, watched] : routes_) services.push_back(&watched.service);
  return services;
}

int Piholes::DetailsRevision() const {
  int revision = own_saved_revision_ + drift_.saved_revision() + several_down_.revision();
  for (auto& [name, watched] : routes_) revision += watched.route->saved_revision();
  return revision;
}

JsonObject Piholes::SaveDetails(const Now& now) const {
  JsonObject seats;
  for (auto& [pihole, seat] : seats_) seats.emplace_back(pihole, JsonObject{{"url", seat.url}, {"sid", seat.sid}});
  JsonObject details = {{"installation", installation_}, {"seats", seats}, {"drift", drift_.Save()}};
  JsonObject tracked;
  for (auto& [name, watched] : routes_) tracked.emplace_back(name, watched.route->Save());
  if (!tracked.empty()) details.emplace_back("tracked", tracked);
  JsonObject resolved;
  for (auto* all : {&piholes_, &routes_})
    for (auto& [name, watched] : *all)
      if (watched.has_resolved) resolved.emplace_back(name, watched.address);
  details.emplace_back("resolved", resolved);
  JsonObject lookups;
  for (auto* all : {&piholes_, &routes_})
    for (auto& [name, watched] : *all)
      if (!watched.addresses.empty())
        lookups.emplace_back(name, JsonObject{{"server", watched.address},
                                              {"addresses", JsonArray(watched.addresses.begin(), watched.addresses.end())}});
  if (!lookups.empty()) details.emplace_back("lookups", lookups);
  JsonObject blocked_ads;
  for (auto* all : {&piholes_, &routes_})
    for (auto& [name, watched] : *all)
      if (watched.blocked_ads_unix_seconds > 0) blocked_ads.emplace_back(name, watched.blocked_ads_unix_seconds);
  if (!blocked_ads.empty()) details.emplace_back("blocked_ads_at", blocked_ads);
  JsonObject incomplete;
  for (auto& [name, watched] : piholes_)
    if (watched.lists_incomplete_since) incomplete.emplace_back(name, now.Unix(*watched.lists_incomplete_since));
  if (!incomplete.empty()) details.emplace_back("lists_incomplete_since", incomplete);
  JsonObject blocking_off;
  for (auto& [name, watched] : piholes_)
    if (watched.blocking_off_unix_seconds) blocking_off.emplace_back(name, *watched.blocking_off_unix_seconds);
  if (!blocking_off.empty()) details.emplace_back("blocking_off_since", blocking_off);
  if (several_down_.At(now.at).since_failure_seconds)
    details.emplace_back("several_down", several_down_.Save(now.at, kKeptSeveralDown));
  return details;
}

void Piholes::RestoreDetails(JsonView file, const Now& now) {
  auto plain = [](std::optional<std::string_view> text) {
    return text && !text->empty() && text->size() <= kMaxSid && IsVisibleAscii(*text);
  };
  if (auto name = file["installation"].String(); plain(name)) {
    installation_ = *name;
    saved_ = true;
  }
  for (auto& [pihole, seat] : file["seats"].Members()) {
    auto url = seat["url"].String(), sid = seat["sid"].String();
    if (Find(std::string(pihole)) != nullptr && url && plain(sid))
      seats_[std::string(pihole)] = {std::string(*url), std::string(*sid)};
  }
  for (auto& [name, address] : file["resolved"].Members()) {
    Watched* watched = Find(std::string(name));
    if (watched == nullptr || address.String() != watched->address) continue;
    watched->has_resolved = true;
    watched->blocked_ads_unix_seconds = file["blocked_ads_at"][name].Number().value_or(0);
    watched->dns.NoteReached();
  }
  for (auto& [name, lookup] : file["lookups"].Members()) {
    Watched* watched = Find(std::string(name));
    if (watched == nullptr || lookup["server"].String() != watched->address) continue;
    for (const JsonView address : lookup["addresses"].Items())
      if (plain(address.String())) watched->addresses.emplace_back(*address.String());
  }
  for (auto& [name, watched] : piholes_) {
    const double since = file["lists_incomplete_since"][name].Number().value_or(0);
    const bool has_api = watched.api.state(now.at) != ApiState::kDisabled;
    if (has_api && since > 0 && since <= now.unix_seconds) watched.lists_incomplete_since = now.AtUnix(since);
    const double off_since = file["blocking_off_since"][name].Number().value_or(0);
    if (has_api && off_since > 0 && off_since <= now.unix_seconds) watched.blocking_off_unix_seconds = off_since;
  }
  if (const std::optional<Instant> saved_at = SavedAt(file, now); saved_at && piholes_.size() > kSeveral)
    several_down_.Restore(file["several_down"], *saved_at);
  std::set<std::string> names;
  for (auto& [name, watched] : piholes_) names.insert(name);
  drift_.Restore(file["drift"], now);
  drift_.Keep(names, options_.drift);
  for (auto& [name, watched] : routes_) {
    watched.route->Restore(file["tracked"][name]);
    watched.route->Keep(names);
  }
}
