#pragma once
#include <optional>
#include <string>

#include "exporters/postgres-ha/eyes/connection.h"

// Replaces a lasting session that would be in an operator's way.
//
// A session in the application's database makes DROP DATABASE and similar commands fail, so it moves to `postgres`.
// A session through a proxy keeps a reload or a drain from finishing, so it is renewed each minute.
//
// The old session ends only once the new one has reached the same server. A pooler may send `postgres` elsewhere, and
// a server that refuses logins can only be watched through an old session.
class SessionRenewal {
 public:
  // A route may lead to any server, and through a proxy that cannot be recognised.
  SessionRenewal(ConnectionOptions options, bool is_route);

  // Call it after each poll that `kept` has answered, with the start time of its server. A slow login continues at the
  // next call.
  void Step(Connection& kept, double start_unix_seconds, const Deadline& deadline);
  // Ends a login that is under way, because the server that it has reached may no longer be the right one.
  void Cancel() { successor_.Close(); }
  // Whether `kept` is in the application's database only until the first attempt to move it has ended.
  bool IsLeaving(const Connection& kept) const { return kept.may_use_fallback() && !confinement_; }
  // Why the session stays in the application's database, if an attempt to move it has failed.
  const std::optional<std::string>& confinement() const { return confinement_; }

 private:
  bool IsDue(const Connection& kept) const;
  bool HoldsUpProxy(const Connection& kept) const;
  absl::Status Verify(double start_unix_seconds, const Deadline& deadline);
  void Postpone(const absl::Status& failure, Answer answer);

  const bool is_route_;
  Connection successor_;
  std::optional<std::string> confinement_;
  Instant begun_at_, retry_at_ = Instant::min();
  Duration retry_pause_{};
};
