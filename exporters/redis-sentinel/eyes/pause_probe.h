#pragma once
#include <optional>

#include "exporters/redis-sentinel/eyes/connection.h"
#include "exporters/redis-sentinel/info.h"

// Finds CLIENT PAUSE WRITE on a master whose INFO does not report it. A paused client counts as blocked without a
// timeout, but so does an idle worker in BLPOP. Redis also holds PFCOUNT back during a pause, although that changes
// nothing for an absent key. So the probe sends it, on a connection of its own, when further clients have begun to wait
// and no write has followed.
class PauseProbe {
 public:
  explicit PauseProbe(const RedisConnectionOptions& options)
      : connection_(options), has_all_rights_(IsDefaultUser(options)) {}

  // Takes each response of the node, and returns whether its writes are paused. An error means that they may be, and
  // that the probe has been failing for a while. An exporter that starts in an incident needs no waiting client.
  absl::StatusOr<bool> Step(const Info& info, bool is_incident, const Deadline& deadline);

 private:
  void Send(const Deadline& deadline);
  bool IsHeldBack();
  void End(absl::Status failure);

  RedisConnection connection_;
  const bool has_all_rights_;
  Info::Number unsaved_changes_;  // This and the next are of the previous response.
  long long waiting_ = 0;
  // So many clients were waiting while writes were possible. Absent until that has been seen.
  std::optional<long long> harmless_;
  std::optional<Instant> suspected_since_;
  std::optional<Instant> sent_;  // While PFCOUNT has no reply.
  absl::Status failure_;
  Instant retry_at_ = Instant::min();
};
