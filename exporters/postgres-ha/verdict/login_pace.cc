#include "exporters/postgres-ha/verdict/login_pace.h"

#include <algorithm>

#include "exporters/postgres-ha/verdict/routes.h"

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
constexpr Duration kFullnessHolds = 5s;  // The polls count the sessions every 2 s.

// One outage is often followed by another, whose start is only known to within the time since the last login.
constexpr Duration kAftermath = 2min;
constexpr Duration kRefusalsRecurWithin = 1min;

bool LacksResources(Answer answer) { return answer == Answer::kFull || answer == Answer::kFailing; }

}  // namespace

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
  if (!landed.name.empty()) record.member = landed;
  ObserveDelay(record.member, look.landed, time.end);
  if (IsSlow(record.member, time.end)) record.aftermath_until = Instant::min();
  if (look.fresh) {
    record.fails = !works;
    const Duration allowance = kPauseAfterChange + 2 * (time.end - time.begin);
    if (look.by_application) record.covered_until = time.begin + kApplicationInterval + allowance;
    if (works) record.successes_wanted = record.stalled && !is_down ? 0 : std::max(0, record.successes_wanted - 1);
    if (record.successes_wanted == 0) record.wrong_since.reset();
  }
  // The open session only tells when to begin, because it may fail for reasons of its own.
  const bool is_news = look.fresh || std::exchange(record.kept_works, works);
  if (works || !is_news) return;

  const Answer answer = look.landed.answer;
  record.stalled = IsTimeout(answer) || look.landed.commits_hang;
  const bool is_wrong = answer == Answer::kAnswered && !record.stalled;
  if (is_wrong && !record.wrong_since) record.wrong_since = time.begin;
  if (!is_wrong && look.fresh) record.wrong_since.reset();
  if (is_down && !record.stalled) record.aftermath_until = time.end + kAftermath;
  if (LacksResources(answer)) record.aftermath_until = Instant::min();
  const bool may_be_mixed = is_down || is_wrong || (look.fresh && !IsRefusal(MetBy(answer)));
  record.successes_wanted = std::max(record.successes_wanted, may_be_mixed ? kRouteRise : 1);
}

void LoginPace::ObserveNewLeader(Instant now) {
  for (auto& [route, record] : routes_) {
    record.successes_wanted = kRouteRise;
    record.stalled = false;
    record.aftermath_until = now + kAftermath;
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
  const bool awaits_failover = situation.failed_leader && !IsSlow(*situation.failed_leader, now);
  const bool is_in_transition = record.wrong_since && now - *record.wrong_since < kRouteTransition;
  if (situation.has_changed && is_in_transition) return after(kPauseWhileMixed);
  if (situation.has_changed && (record.successes_wanted > 0 || awaits_failover)) return after(kPauseAfterChange);
  const bool stays_wrong = record.wrong_since && !is_in_transition;
  if (record.fails && !stays_wrong) return after(kPauseWhileFailing);
  const bool is_in_aftermath = !record.fails && now < record.aftermath_until;
  if (is_in_aftermath && now >= RecordOf(record.member).may_refuse_until) return after(kPauseAfterChange);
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
