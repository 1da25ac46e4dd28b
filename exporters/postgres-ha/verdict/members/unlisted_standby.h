#pragma once
#include <optional>

#include "common/deadline.h"
#include "common/json.h"
#include "common/text/json_writer.h"
#include "exporters/postgres-ha/verdict/members/membership.h"

// How many physical standbys the server streams to. The result is absent if there are only senders whose positions the
// exporter's role may not see, because pg_basebackup and pg_receivewal then look like standbys.
std::optional<int> StreamingStandbys(const Activity& activity);

// Remembers that the only member has streamed to a standby for a long time, so that the loss of that standby is
// noticed. It is forgotten after `forget_standby_after`.
class UnlistedStandby {
 public:
  // Call it after each poll of the leader that has read its activity.
  void Observe(const Membership& members, const Activity& leader, const Now& now);
  bool is_expected() const { return state_.is_expected; }

  int revision() const { return revision_; }  // Grows when Save() changes.
  JsonValue Save() const;
  void Restore(JsonView saved);

 private:
  struct State {
    bool is_expected = false;
    std::optional<double> streams_since_unix_seconds = {};  // Only until it is expected.
    std::optional<double> gone_unix_seconds = {};
    bool operator==(const State&) const = default;
  };

  State state_;
  bool has_listed_standbys_ = false;
  int revision_ = 0;
};
