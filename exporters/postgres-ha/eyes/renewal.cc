#include "exporters/postgres-ha/eyes/renewal.h"

#include <algorithm>
#include <utility>

using namespace std::chrono_literals;

namespace {

constexpr Duration kLongestWaitForSuccessor = 250ms;  // The polls share the thread.
constexpr Duration kGiveUpSuccessor = 10s;
constexpr Duration kFirstRetryPause = 2s, kLongestPauseAtLimit = 1h;

constexpr Statement kPostmasterStart = {"server_start",
                                        "select extract(epoch from pg_catalog.pg_postmaster_start_time())"};

}  // namespace

SessionRenewal::SessionRenewal(ConnectionOptions options, bool is_route)
    : is_route_(is_route), successor_(std::move(options), kGiveUpSuccessor) {}

bool SessionRenewal::IsDue(const Connection& kept) const {
  const bool may_move = kept.may_use_fallback() && !successor_.fallback_refusal();
  return IsLeaving(kept) || (Clock::now() >= retry_at_ && (may_move || HoldsUpProxy(kept)));
}

bool SessionRenewal::HoldsUpProxy(const Connection& kept) const {
  return (is_route_ || kept.is_proxied()) && kept.age() >= kLongestProxiedSession;
}

absl::Status SessionRenewal::Verify(double start_unix_seconds, const Deadline& deadline) {
  const auto responses = successor_.Run({{kPostmasterStart}}, deadline);
  const absl::StatusOr<Rows> start = responses.ok() ? responses->front() : responses.status();
  if (!start.ok()) return start.status();
  const bool is_same_server =
      start->rows.size() == 1 && start->rows[0].size() == 1 && ToNumber(start->rows[0][0]) == start_unix_seconds;
  // Only a pooler can choose the server by the database.
  if (is_same_server || (is_route_ && !successor_.shares_session())) return absl::OkStatus();
  return absl::FailedPreconditionError("a login to " + successor_.database() + " leads to another server");
}

// A load balancer may soon choose the right server, and a busy server may soon respond in time. A refusal costs the
// server a process and a line in its log, and a role's limit may never leave room for a second session.
void SessionRenewal::Postpone(const absl::Status& failure, Answer answer) {
  const bool may_pass = absl::IsFailedPrecondition(failure) || absl::IsDeadlineExceeded(failure);
  const Duration shortest = may_pass || answer == Answer::kLimited ? kFirstRetryPause : kLongestProxiedSession;
  const Duration longest = answer == Answer::kLimited ? kLongestPauseAtLimit : kLongestProxiedSession;
  retry_pause_ = std::clamp(2 * retry_pause_, shortest, longest);
  retry_at_ = Clock::now() + retry_pause_;
}

void SessionRenewal::Step(Connection& kept, double start_unix_seconds, const Deadline& deadline) {
  if (successor_.fd() < 0) {
    if (!IsDue(kept)) return;
    successor_.Imitate(kept);
    successor_.UseFallback(true);
    begun_at_ = Clock::now();
  }
  absl::Status status = successor_.Open(deadline.AtMost(kLongestWaitForSuccessor));
  const bool is_pending = !status.ok() && successor_.fd() >= 0;
  if (is_pending && Clock::now() - begun_at_ < kGiveUpSuccessor) return;
  if (status.ok()) status = Verify(start_unix_seconds, deadline);

  if (status.ok()) {
    confinement_ = successor_.fallback_refusal();
    retry_pause_ = {};
    return kept.Replace(successor_);
  }
  if (kept.may_use_fallback()) confinement_ = ServerWords(std::string(status.message()));
  if (is_pending) return;
  // A proxy that stops, or drains its last server, admits no new client and waits for the old ones.
  const Answer answer = successor_.answer();
  if ((answer == Answer::kRefused || answer == Answer::kUnreachable) && HoldsUpProxy(kept)) kept.Close();
  successor_.Close();
  Postpone(status, answer);
}
