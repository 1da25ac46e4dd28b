#include "exporters/postgres-ha/verdict/routes/routes.h"

#include "exporters/postgres-ha/causes.h"

#include <algorithm>

using namespace std::chrono_literals;

namespace {

// After a change of state the time between two looks is shared between the two states, the new one
// getting this much at most: a change makes the looks come quickly.
constexpr Duration kNewShare = 250ms;
// So many in a row make it sure that it is mended since: fewer may be luck.
constexpr int kSure = 7;
constexpr int kDistantRise = 3;
// After a longer pause between two new sessions, the open one dates the end of an outage better than they do.
constexpr Duration kLongPause = 500ms;
// A load balancer that has sent no session to a member for this long has taken it out. The rules assume the same.
constexpr Duration kReachedFor = std::chrono::minutes(10);
// How long new sessions may time out on a busy server before that counts as a failure. The canary waits as long.
constexpr Duration kSlowLogins = 5s;

bool HasRoute(const SiteOptions& site, RouteKind kind) {
  return std::any_of(site.routes.begin(), site.routes.end(),
                     [&](auto& route) { return route.kind == kind; });
}

ServiceOptions ToServiceOptions(const DataSetOptions& o, RouteKind kind) {
  ServiceOptions s;
  s.service = kind == RouteKind::kReadWrite ? "postgres_rw" : "postgres_ro";
  s.scope = o.name;
  s.essence = kind == RouteKind::kReadWrite ? "working write port" : "working read port";
  s.outage_runbook = kind == RouteKind::kReadWrite ? "PostgresWriteRouteDown" : "PostgresReadRouteDown";
  s.downtime_causes = kind == RouteKind::kReadWrite
                          ? DowntimeCauses{&cause::kWritePortFailsOften, &cause::kWritePortOftenDown}
                          : DowntimeCauses{.lasting = &cause::kReadPortFailsOften};
  s.rto_objective_seconds = o.rto_objective_seconds;
  Duration interval = o.sites.front().route_interval;
  s.look_interval_seconds = Seconds(interval);
  s.patience_seconds = Seconds(HoldsFor(interval, LongestLookDeadline(o)));
  s.rise = kRouteRise;
  s.sure = kSure;
  s.has_holder = false;
  return s;
}

std::vector<const Member*> MembersOnSite(const std::string& site, const Members& members) {
  std::vector<const Member*> found;
  for (auto& [id, member] : members)
    if (id.site == site) found.push_back(&member);
  return found;
}

}  // namespace

bool HasOnlyItsLeader(const std::string& site, const DataSetOptions& options, const Members& members) {
  const std::vector<const Member*> own = MembersOnSite(site, members);
  if (own.size() != 1) return false;
  const Member& member = *own.at(0);
  const bool was_promoted = member.patroni.entry && member.Writable() && site != options.sites.front().name;
  return IsStandbyLeader(member) || was_promoted;
}

std::string_view RouteLabel(RouteKind kind) {
  return kind == RouteKind::kReadWrite ? "rw" : "ro";
}

std::string_view SessionLabel(bool fresh) { return fresh ? "fresh" : "kept"; }

bool LandsRight(RouteKind kind, bool accepts_primary, const SqlLook& landed) {
  return kind == RouteKind::kReadWrite ? landed.Writable() : landed.in_recovery || accepts_primary;
}

std::string RouteEyeName(const std::string& site, RouteKind kind, bool fresh) {
  return "route " + site + "/" + std::string(RouteLabel(kind)) + " " +
         std::string(SessionLabel(fresh));
}

void Routes::Configure(const DataSetOptions& options) {
  options_ = options;
  std::map<Key, RoutePolls> kept;
  for (auto& site : options_.sites)
    for (auto& route : site.routes)
      for (bool fresh : {true, false}) {
        Key key(site.name, route.kind, fresh);
        kept[key] = watched_[key];
      }
  watched_ = std::move(kept);
  for (RouteKind kind : {RouteKind::kReadWrite, RouteKind::kReadOnly}) {
    bool wanted = std::any_of(options_.sites.begin(), options_.sites.end(),
                              [&](auto& site) { return HasRoute(site, kind); });
    if (!wanted) judged_.erase(kind);
    else judged_.try_emplace(kind, Judged{Service(ToServiceOptions(options_, kind)), {}})
             .first->second.service.Configure(ToServiceOptions(options_, kind));
  }
}

RouteState Routes::StateOf(const std::string& site, const RouteLook& look, const Landing& landed_on) const {
  switch (look.landed.answer) {
    case Answer::kAnswered: break;
    case Answer::kRefused: return RouteState::kRefused;
    case Answer::kTimeout:
    case Answer::kNoHandshake: return RouteState::kTimeout;
    case Answer::kBadCertificate:
    case Answer::kFull:
    case Answer::kFailing: return RouteState::kRefused;
    case Answer::kDenied:
    case Answer::kDistrusted:
    case Answer::kLimited:
    case Answer::kBroken: return RouteState::kDenied;
    default: return RouteState::kOther;
  }
  if (landed_on.kind == Landing::Kind::kForeign) return RouteState::kWrongRole;
  bool accepts = std::any_of(options_.sites.begin(), options_.sites.end(), [&](auto& s) {
    return s.name == site && s.read_only_accepts_primary;
  });
  return LandsRight(look.route, accepts, look.landed) ? RouteState::kOk : RouteState::kWrongRole;
}

// A standby site's write port may lead to its standby leader, unless clients have no other port to write through.
bool Routes::AwaitsPromotion(const std::string& site, const Landing& landed_on, const std::string& leading) const {
  if (landed_on.standby_leader_of != site) return false;
  return options_.sites.size() == 1 || !Candidates(RouteKind::kReadWrite, leading).contains(RouteEyeName(site, RouteKind::kReadWrite, true));
}

// Only a new session proves what a client meets that connects now.
Result Routes::ProvenBy(const RouteLook& look, bool right) {
  const SqlLook& landed = look.landed;
  bool works = right && (look.route == RouteKind::kReadOnly || MetBy(landed) == PollOutcome::kWorking);
  if (!look.fresh) return works ? Result::kLikely : Result::kVoid;
  // The port is where clients are sent: nobody knows better than who tries it.
  if (landed.answer != Answer::kAnswered) return Classify(MetBy(landed.answer), {.reached = true});
  return works ? Result::kOk : Result::kFail;
}

void Routes::Account(RoutePolls& w, RouteState state, const Evidence& e) const {
  if (w.state && e.end > w.end) {
    Duration gap = std::min(e.end - w.end, HoldsFor(options_.sites.front().route_interval, 2s));
    Duration share = std::min(gap / 2, kNewShare);
    w.state_seconds[*w.state] += Seconds(gap - share);
    w.state_seconds[state] += Seconds(share);
  }
  w.state = state;
  w.end = e.end;
  w.seconds = Seconds(e.end - e.begin);
}

// The routes of the site that leads, or all where that one has none.
std::set<std::string> Routes::Candidates(RouteKind kind, const std::string& leading) const {
  std::set<std::string> all, there;
  for (auto& site : options_.sites) {
    if (!HasRoute(site, kind)) continue;
    all.insert(RouteEyeName(site.name, kind, true));
    if (site.name == leading) there.insert(RouteEyeName(site.name, kind, true));
  }
  return there.empty() ? all : there;
}

RouteLook Routes::Judge(const std::string& site, RouteLook look, Instant at) {
  auto fresh = watched_.find({site, look.route, true}), kept = watched_.find({site, look.route, false});
  if (!look.fresh || fresh == watched_.end() || kept == watched_.end()) return look;
  const bool beside = kept->second.state == RouteState::kOk && at - kept->second.end < 1s && !kept->second.yields_to_pool;
  fresh->second.has_room |= look.landed.answer == Answer::kAnswered && beside;
  if (look.landed.waits_for_pool && !fresh->second.has_room) look.landed.answer = Answer::kLimited;
  return look;
}

void Routes::ObserveReadPort(const std::string& site, const RouteLook& look, const Members& members,
                             const std::string& leading) {
  const auto watched = watched_.find({site, look.route, look.fresh});
  if (look.route != RouteKind::kReadOnly || watched == watched_.end()) return;
  RoutePolls& w = watched->second;
  // An earlier process would have closed the outage if the port had merely lacked a replica.
  if (!w.state && site == leading && judged_.at(look.route).service.open_outage()) w.has_served = true;
  // Clients may depend on a port of the leading site that has worked.
  const bool is_in_use = w.has_served && site == leading;
  // The member has no role for a moment while it is promoted or demoted.
  const bool is_unchanged = w.lacks_replica && MembersOnSite(site, members).size() <= 1;
  w.lacks_replica = look.landed.answer == Answer::kUnreachable && !is_in_use &&
                    (is_unchanged || HasOnlyItsLeader(site, options_, members));
  w.has_served = look.landed.answer == Answer::kAnswered || (w.has_served && !w.lacks_replica);
}

// Whether a new session timed out, but not for long yet, and the open session shows that the route works.
bool Routes::IsMerelySlow(const Evidence& e, const RouteLook& look) const {
  const auto since = watched_.at({e.member.site, look.route, look.fresh}).timing_out_since;
  const RoutePolls& kept = watched_.at({e.member.site, look.route, false});
  return look.fresh && since && e.end - *since < kSlowLogins && kept.right && e.end - kept.end < kSlowLogins;
}

bool Routes::Step(const Evidence& e, const RouteLook& look, const Landing& landed_on,
                  const std::string& leading, const Now& now, bool server_is_slow) {
  auto watched = watched_.find({e.member.site, look.route, look.fresh});
  auto judged = judged_.find(look.route);
  if (watched == watched_.end() || judged == judged_.end()) return false;
  if (look.landed.answer == Answer::kLocalError) return false;
  RoutePolls& w = watched->second;
  const bool awaits_promotion = look.route == RouteKind::kReadWrite && AwaitsPromotion(e.member.site, landed_on, leading);
  const RouteState state = awaits_promotion ? RouteState::kOk : StateOf(e.member.site, look, landed_on);
  bool right = state == RouteState::kOk, edge = w.state && right != w.right;
  const Instant previous_end = w.state ? w.end : e.begin;
  Account(w, state, e);
  w.right = right;
  w.right_since = right ? std::min(w.right_since, e.begin) : Instant::max();
  const Result proven = ProvenBy(look, right);
  w.works = proven == Result::kOk || proven == Result::kLikely;
  w.works_since = w.works ? std::min(w.works_since, e.begin) : Instant::max();
  if (!look.fresh && look.route == RouteKind::kReadWrite) kept_writers_[e.member.site] = {e.begin, look.landed};
  w.landed_on = landed_on;
  w.answer = look.landed.answer;
  if (look.landed.pooler_lacks_server) w.pooler_error = look.landed.error;
  if (look.landed.answer == Answer::kAnswered) w.pooler_error.reset();
  w.client_address = look.landed.client_address;
  w.yields_to_pool = look.landed.yields_to_pool;
  if (look.landed.answer == Answer::kAnswered) w.is_confined = look.landed.IsConfined();
  w.pooled = look.landed.pooled;
  w.error = look.landed.error;
  if (look.fresh && landed_on.kind != Landing::Kind::kUnknown)
    ++(landed_on.kind == Landing::Kind::kMember ? w.sessions[landed_on.member] : w.other_sessions);
  if (look.fresh && landed_on.kind == Landing::Kind::kMember) w.reached[landed_on.member] = e.end;
  std::erase_if(w.reached, [&](auto& item) { return e.end - item.second > kReachedFor; });
  w.timing_out_since = state == RouteState::kTimeout ? std::optional(w.timing_out_since.value_or(e.begin)) : std::nullopt;
  if (IsMerelySlow(e, look)) return edge;

  auto& [service, sweep, window] = judged->second;
  auto candidates = Candidates(look.route, leading);
  // A standby site's port for reading always lands on a standby: it proves nothing for the others.
  std::string proof = RouteEyeName(e.member.site, look.route, true);
  if (look.route == RouteKind::kReadOnly && !candidates.count(proof)) return edge;
  if (w.lacks_replica && candidates.size() == 1) {
    service.LoseSight(now);
    return edge;
  }
  sweep.SetCandidates(std::move(candidates));
  Attempt attempt = AttemptBy(proven, look.landed, e);
  const Instant kept_works_since = watched_.at({e.member.site, look.route, false}).works_since;
  if (look.fresh && e.begin - previous_end > kLongPause && kept_works_since > previous_end)
    attempt.likely = std::min(attempt.likely, kept_works_since);
  auto whole = sweep.Add(e.eye, attempt);
  if (!whole) return edge;
  if (whole->result != Result::kLikely) service.Looked(e.end);
  ServiceOptions debounce = ToServiceOptions(options_, look.route);
  // Ten logins at a distant server, or at the normal interval, would keep the outage open for so long that it pages.
  const Duration per_login = e.end - std::min(e.begin, previous_end);
  if (look.fresh && per_login > Duration::zero())
    debounce.rise = static_cast<int>(std::clamp<long>(kRouteTransition / per_login, kDistantRise, kRouteRise));
  if (server_is_slow) debounce.rise = 1;
  service.Configure(std::move(debounce));
  // Sessions that reach either server after a switchover are covered by kRouteRise.
  auto event = service.Attempted(state == RouteState::kWrongRole ? *whole : window.Merge(*whole), now);
  return edge || event.opened || event.closed;
}

bool Routes::Works(const std::string& site, const RouteLook& look) const {
  const auto watched = watched_.find({site, look.route, look.fresh});
  return watched != watched_.end() && watched->second.works;
}

const RoutePolls& Routes::Kept(const std::string& site, RouteKind kind) const {
  static const RoutePolls unknown;
  const auto watched = watched_.find({site, kind, false});
  return watched == watched_.end() ? unknown : watched->second;
}

std::optional<Evidence> Routes::ConfirmedBy(const ApplicationLook& check, PollTime time) const {
  constexpr RouteKind kWrite = RouteKind::kReadWrite;
  for (auto& site : options_.sites) {
    const auto route = std::ranges::find(site.routes, kWrite, &RouteOptions::kind);
    if (route == site.routes.end() || HostPort{route->host, route->port} != check.address) continue;
    const RoutePolls& fresh = watched_.at({site.name, kWrite, true});
    const RoutePolls& kept = watched_.at({site.name, kWrite, false});
    // Judge() depends on the room in the exporter's own pool, which only its own login can show.
    if (!fresh.works || !fresh.has_room || !kept.works || site.route_interval < kApplicationInterval) continue;
    const auto& [polled, server] = kept_writers_.at(site.name);
    if (check.writable_server != server.start_unix_seconds) continue;
    return Evidence{{RouteEyeName(site.name, kWrite, true), std::min(polled, time.begin), time.end},
                    {site.name, ""},
                    RouteLook{.route = kWrite, .fresh = true, .landed = server, .by_application = true}};
  }
  return std::nullopt;
}

RoutesStatus Routes::Status(Instant now) const {
  RoutesStatus status;
  for (auto& [kind, judged] : judged_) status.services.emplace(kind, judged.service);
  for (auto& [key, polls] : watched_) {
    auto& [site, kind, fresh] = key;
    const Duration patience = fresh ? HoldsFor(options_.sites.front().route_interval, 2s)
                                    : std::max<Duration>(3s, LongestLookDeadline(options_));
    status.sessions.push_back({polls, site, kind, fresh, polls.state && now - polls.end <= patience});
  }
  return status;
}

void Routes::KeepOnly(const Members& members) {
  std::set<std::string> labels;
  for (auto& [id, member] : members) labels.insert(LabelOf(members, id));
  for (auto& [key, polls] : watched_)
    std::erase_if(polls.sessions, [&](auto& item) { return !labels.contains(item.first); });
}

const Service* Routes::service(RouteKind kind) const {
  auto judged = judged_.find(kind);
  return judged == judged_.end() ? nullptr : &judged->second.service;
}
