#include "exporters/postgres-ha/verdict/routes/login_pace.h"

#include <algorithm>
#include <utility>

#include "exporters/postgres-ha/verdict/routes/routes.h"

using namespace std::chrono_literals;

namespace {

// A server is slow after so many stalls within the window. Responses that come close together are of one stall.
constexpr std::size_t kStallsOfSlowServer = 3;
constexpr Duration kStallWindow = 1min;
constexpr Duration kBetweenStalls = 2s;

// The shorter a pause between logins is, the narrower are the bounds of an outage, and the more the server has to work.
constexpr Duration kPauseWhileMixed = 50ms;
constexpr Duration kPauseAfterChange = 250ms;
constexpr Duration kPauseWhileFailing = 1s;
constexpr Duration kPauseWhileRefused = 2s;
constexpr Duration kPauseWhileUnsettled = 5s;
constexpr Duration kFullnessHolds = 5s;  // The polls count the sessions every 2 s.
constexpr Duration kRefusalsRecurWithin = 1min;

// A route may confirm two recoveries quickly within the window.
constexpr std::size_t kQuickLogins = 2 * static_cast<std::size_t>(kRouteRise);
constexpr Duration kQuickLoginsWindow = 2min;
// A write route that has led to a standby for longer than this waits for an operator, not for a proxy or DNS.
constexpr Duration kLongestRerouting = 2min;

bool LacksResources(Answer answer) { return answer == Answer::kFull || answer == Answer::kFailing; }

}  // namespace

bool LoginPace::RouteRecord::Flaps(Instant now) const {
  return !is_partial && quick_logins.size() == kQuickLogins && now - quick_logins.front() < kQuickLoginsWindow;
}

void LoginPace::RouteRecord::CountLogin(bool works, Instant begin) {
  const bool is_quick = begin < std::exchange(last_login, begin) + kPauseWhileFailing;
  if (!works) return;
  worked_at = begin;
  if (is_quick) quick_logins.push_back(begin);
  if (quick_logins.size() > kQuickLogins) quick_logins.pop_front();
}

// That server works. Behind a read route it is the leader, to which the application is reconnecting. Behind a write
// route that has never worked it is usually the leader of a standby site, and the route is meant to lead there.
std::optional<Duration> LoginPace::RouteRecord::PauseWhileWrong(RouteKind kind, Instant now) const {
  const Instant since = wrong_since.value_or(now);
  const bool stops_writes = kind == RouteKind::kReadWrite && worked_at;
  if (stops_writes && now - std::max(since, *worked_at) < kLongestRerouting) return kPauseAfterChange;
  return now - since < kRouteTransition ? std::optional(kPauseWhileFailing) : std::nullopt;
}

const LoginPace::ServerRecord& LoginPace::RecordOf(const MemberId& member) const {
  static const ServerRecord unknown;
  const auto found = servers_.find(member);
  return found == servers_.end() ? unknown : found->second;
}

void LoginPace::KeepOnly(const Members& members) {
  std::erase_if(servers_, [&](auto& item) { return !members.contains(item.first); });
}

void LoginPace::ObservePoll(const MemberId& member, const SqlLook& look, Instant end) {
  const bool is_full = look.answer == Answer::kFull || (look.activity && look.activity->slots_exhausted);
  if (is_full || look.activity) servers_[member].seen_full_until = is_full ? end + kFullnessHolds : Instant::min();
  ObserveDelay(member, look, end);
}

void LoginPace::ObserveDelay(const MemberId& member, const SqlLook& look, Instant end) {
  if (!look.responded_late) return;
  std::deque<Instant>& late = servers_[member].late_responses;
  if (late.empty() || end - late.back() >= kBetweenStalls) late.push_back(end);
  if (late.size() > kStallsOfSlowServer) late.pop_front();
}

void LoginPace::ObserveCanary(const MemberId& member, Answer answer, Instant end) {
  ServerRecord& server = servers_[member];
  server.last_canary = end;
  server.heartbeat_hangs = false;
  server.full_until = answer == Answer::kFull ? end + 2 * kPauseWhileRefused : Instant::min();
  if (LacksResources(answer)) server.may_refuse_until = end + kRefusalsRecurWithin;
}

void LoginPace::ObserveHeartbeat(const MemberId& member, const HeartbeatLook& look) {
  servers_[member].heartbeat_hangs = !look.committed && look.answer == Answer::kTimeout;
}

void LoginPace::ObserveRoute(const Route& route, const RouteLook& look, const MemberId& landed, bool works,
                             bool is_down, PollTime time) {
  RouteRecord& record = routes_[route];
  if (!landed.name.empty() && std::exchange(record.member, landed) != landed) record.quick_logins.clear();
  ObserveDelay(record.member, look.landed, time.end);
  if (look.fresh) {
    record.fails = !works;
    record.kept_has_news = false;
    if (!look.by_application) record.CountLogin(works, time.begin);
    const Duration allowance = kPauseAfterChange + 2 * (time.end - time.begin);
    if (look.by_application) record.covered_until = time.begin + kApplicationInterval + allowance;
    if (works) record.successes_wanted = record.stalled && !is_down ? 0 : std::max(0, record.successes_wanted - 1);
    if (record.successes_wanted == 0) {
      record.wrong_since.reset();
      record.is_partial = false;
    }
  } else if (works != record.kept_works) {
    record.kept_has_news = works == record.fails;
  }
  // The open session only tells when to begin, because it may fail for reasons of its own.
  const bool is_news = look.fresh || std::exchange(record.kept_works, works);
  if (works || !is_news) return;

  const Answer answer = look.landed.answer;
  record.stalled = IsTimeout(answer) || look.landed.commits_hang;
  const bool is_wrong = answer == Answer::kAnswered && !record.stalled;
  if (is_wrong && !record.wrong_since) record.wrong_since = time.begin;
  if (!is_wrong && look.fresh) record.wrong_since.reset();
  record.is_partial = is_wrong || (record.kept_works && !record.stalled && !LacksResources(answer));
  const bool may_be_mixed = is_down || is_wrong || (look.fresh && !IsRefusal(MetBy(answer)));
  record.successes_wanted = std::max(record.successes_wanted, may_be_mixed ? kRouteRise : 1);
}

void LoginPace::ObserveNewLeader(Instant now) {
  for (auto& [route, record] : routes_) {
    record.stalled = false;
    if (route.second == RouteKind::kReadWrite && !record.Flaps(now)) record.successes_wanted = kRouteRise;
  }
}

bool LoginPace::IsSlow(const MemberId& member, Instant now) const {
  const std::deque<Instant>& late = RecordOf(member).late_responses;
  return late.size() == kStallsOfSlowServer && now - late.front() <= kStallWindow;
}

// A write route that fails may still be recorded with a former leader.
bool LoginPace::IsSeenFull(const Route& route, const MemberId& leader, Instant now) const {
  if (route.second == RouteKind::kReadWrite) return IsSeenFull(leader, now);
  return routes_.contains(route) && IsSeenFull(routes_.at(route).member, now);
}

bool LoginPace::IsMerelySlow(const Route& route, Instant now) const {
  const auto found = routes_.find(route);
  if (found == routes_.end()) return false;
  const RouteRecord& record = found->second;
  return IsSlow(record.member, now) && (record.stalled || record.successes_wanted == 0);
}

Instant LoginPace::NextLogin(const Route& route, Instant last, const Situation& situation, Instant now) const {
  const Instant regular = last + situation.interval;
  const auto found = routes_.find(route);
  if (found == routes_.end()) return regular;
  const RouteRecord& record = found->second;
  if (IsMerelySlow(route, now)) return std::max(regular, record.covered_until + kApplicationInterval);

  const auto after = [&](Duration pause) { return std::min(regular, last + pause); };
  if (record.kept_has_news) return after(kPauseAfterChange);
  if (record.fails && record.wrong_since)
    return after(record.PauseWhileWrong(route.second, now).value_or(situation.interval));
  // The canary decides when a server that keeps running out of slots works again, and the open session reports that.
  if (record.fails && record.stalled && now < RecordOf(record.member).may_refuse_until)
    return after(kPauseWhileUnsettled);
  if (record.fails) return after(situation.has_changed ? kPauseAfterChange : kPauseWhileFailing);

  const bool is_unconfirmed = record.successes_wanted > 0;
  if (is_unconfirmed && situation.has_changed && !record.Flaps(now)) {
    const bool is_in_transition = record.wrong_since && now - *record.wrong_since < kRouteTransition;
    return after(is_in_transition && route.second == RouteKind::kReadWrite ? kPauseWhileMixed : kPauseAfterChange);
  }
  if (is_unconfirmed || situation.failed_leader) return after(kPauseWhileUnsettled);
  return std::max(regular, record.covered_until);
}

Instant LoginPace::NextLogin(const Request& request, Instant now) const {
  const ServerRecord& server = RecordOf(request.member);
  const Instant regular = request.last + request.interval;
  switch (request.check) {
    case Check::kCanary: {
      const bool measures_outage = request.has_failed || request.last < server.may_refuse_until;
      return measures_outage ? std::min(regular, request.last + kPauseWhileRefused) : regular;
    }
    case Check::kShutdown: {
      const bool canary_suffices =
          request.interval > 0s && request.interval <= kLongestHoldUp && !server.heartbeat_hangs;
      return canary_suffices ? Instant::max() : std::max(request.last, server.last_canary) + kLongestHoldUp;
    }
    case Check::kBackend:
    case Check::kStatistics:
      return now < server.full_until ? Instant::max() : regular;
    case Check::kApplication:
      break;
  }
  return regular;
}
