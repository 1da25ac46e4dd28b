#include "exporters/postgres-ha/verdict/login_pace.h"

#include <algorithm>

#include "exporters/postgres-ha/verdict/routes.h"

using namespace std::chrono_literals;

namespace {

// A server is slow after so many stalls within the window. Responses that come close together are of one stall.
constexpr std::size_t kStallsOfSlowServer = 3;
constexpr Duration kStallWindow = 1min;
constexpr Duration kBetweenStalls = 2s;

constexpr Duration kPauseWhileMixed = 50ms;
constexpr Duration kPauseAfterChange = 250ms;
constexpr Duration kPauseWhileFailing = 1s;

}  // namespace

void LoginPace::ObservePoll(const MemberId& member, const SqlLook& look, Instant end) {
  if (!look.responded_late) return;
  std::erase_if(late_responses_, [&](auto& item) { return end - item.second.back() > kStallWindow; });
  std::deque<Instant>& late = late_responses_[member];
  if (late.empty() || end - late.back() >= kBetweenStalls) late.push_back(end);
  if (late.size() > kStallsOfSlowServer) late.pop_front();
}

void LoginPace::ObserveRoute(const Route& route, const RouteLook& look, const MemberId& landed, bool works,
                             bool is_down, PollTime time) {
  RouteRecord& record = routes_[route];
  if (!landed.name.empty()) record.member = landed;
  ObservePoll(record.member, look.landed, time.end);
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
  const bool may_be_mixed = is_down || is_wrong || (look.fresh && !IsRefusal(MetBy(answer)));
  record.successes_wanted = std::max(record.successes_wanted, may_be_mixed ? kRouteRise : 1);
}

void LoginPace::ObserveNewLeader() {
  for (auto& [route, record] : routes_) {
    record.successes_wanted = kRouteRise;
    record.stalled = false;
  }
}

bool LoginPace::IsSlow(const MemberId& member, Instant now) const {
  const auto late = late_responses_.find(member);
  return late != late_responses_.end() && late->second.size() == kStallsOfSlowServer &&
         now - late->second.front() <= kStallWindow;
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
  return std::max(regular, record.covered_until);
}
