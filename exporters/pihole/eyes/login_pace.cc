#include "exporters/pihole/eyes/login_pace.h"

#include <algorithm>
#include <utility>

using namespace std::chrono_literals;

namespace {

constexpr Duration kFirst = 60s, kLast = 24min;  // a quarter more by chance: 30 min
constexpr Duration kSeatsExhausted = 60s, kRateLimited = 10s, kLastWhileBusy = 4min;
constexpr Duration kSeatLife = 30min;  // webserver.session.timeout
constexpr std::size_t kMaxSeats = 12;  // of the 16 of webserver.api.max_sessions

Duration Longer(Duration d, double chance) {
  return d + FromSeconds(Seconds(d) / 4 * std::clamp(chance, 0.0, 1.0));
}

}  // namespace

Instant LoginPace::next() const {
  return seats_.size() < kMaxSeats ? not_before_ : std::max(not_before_, seats_.front() + kSeatLife);
}

void LoginPace::TookASeat(Instant now) {
  seats_.push_back(now);
  if (seats_.size() > kMaxSeats) seats_.pop_front();
}

void LoginPace::Accepted(Instant now) {
  Renew();
  TookASeat(now);
}

void LoginPace::Failed(ApiState why, Instant now, double chance) {
  if (why == ApiState::kTimeout) TookASeat(now);
  // Such a login succeeds and takes a seat, so the count of failures in a row never grows.
  if (why == ApiState::kSessionRejected && std::exchange(session_rejected_, true)) failed_ = 10;
  const Duration first_while_busy = why == ApiState::kSeatsExhausted ? kSeatsExhausted : kRateLimited;
  const bool is_busy = why == ApiState::kSeatsExhausted || why == ApiState::kRateLimited;
  int& failed = is_busy ? failed_while_busy_ : failed_;
  const Duration wait = is_busy ? std::min(kLastWhileBusy, first_while_busy * (1 << failed))
                                : std::min(kLast, kFirst * (1 << failed));
  failed = std::min(failed + 1, 10);
  not_before_ = now + Longer(wait, chance);
}

void LoginPace::ForgetEarlierSeats() {
  while (seats_.size() > 1) seats_.pop_front();
}

void LoginPace::Renew() {
  failed_ = failed_while_busy_ = 0;
  not_before_ = Instant::min();
}
