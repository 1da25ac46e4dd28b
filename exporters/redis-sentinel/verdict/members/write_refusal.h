#pragma once
#include <algorithm>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "common/deadline.h"
#include "common/verdict/cause.h"
#include "common/verdict/proof.h"
#include "exporters/redis-sentinel/info.h"

// Determines, without writing, why a node refuses or blocks every write. INFO shows most causes directly, but not
// these:
// - A failed RDB save stops writes by default (stop-writes-on-bgsave-error). PING is then refused as well, so the
//   response to the exporter's or the Sentinels' PING decides.
// - INFO counts the replicas that satisfy min-replicas-to-write, but does not show how many are required. The
//   setting does if it can be read. Otherwise refused writes reveal that the current number is too low.
// - A full job queue hovers around maxmemory, because each consumed job frees a little. The count of OOM errors shows
//   that writes are rejected.
// - INFO does not show whether a node in cluster mode serves any slot, and later versions or modules may have reasons
//   of their own. Rising error counts reveal these, if no write is accepted at the same time.

// A node's latest response to the PING of one Sentinel.
struct PingResponse {
  Instant at;
  bool refused = false;
};

// Why a node with this INFO refuses writes whenever it is the master: one of kWriteRefusals, or null.
const Cause* RefusalIn(const Info& info);

// Tracks the responses of one node.
class WriteRefusal {
 public:
  using Pings = std::function<std::vector<PingResponse>()>;
  // Takes a response to INFO. `ping` is the result of the exporter's PING, if it sent one. `required_replicas` is
  // min-replicas-to-write, if the same poll has read it. An earlier value may have been lowered since.
  PollOutcome Step(const Info& info, const std::optional<absl::Status>& ping, const Pings& pings, Instant begin,
                   Instant end, std::optional<int> required_replicas = {});
  // One of kWriteRefusals as of the latest response. Null if writes are accepted, or if that is unknown.
  const Cause* reason() const { return reason_; }
  // The code with which the node has been rejecting commands while it accepted no write, or "".
  const std::string& unfamiliar_error() const { return unfamiliar_error_; }
  // The least value that min-replicas-to-write can have, if it is in force.
  int required_replicas() const { return static_cast<int>(std::min<long long>(too_few_, INT32_MAX - 1)) + 1; }
  // Attempt::last_ok for a refusal. Too few replicas become visible only when a client writes, so earlier polls may
  // have looked healthy although writes were already refused.
  Instant last_ok() const;

 private:
  PollOutcome AfterFailedSave(const std::optional<absl::Status>& ping, const Pings& pings) const;
  bool HasTooFewReplicas(const Info& info, std::optional<int> required);
  bool RejectsWritesForMemory(const Info& info, Instant at);
  bool HasWrittenSinceLastPoll(const Info& info) const;
  void TrackErrors(const Info& info, Instant at);

  struct ErrorRun {
    std::string code;
    Instant first, last;
    int polls;  // That saw the count rise.
  };

  const Cause* reason_ = nullptr;
  std::optional<ErrorRun> errors_;      // Unfamiliar errors since the last accepted write.
  std::string unfamiliar_error_;        // Their code, once they have persisted.
  bool has_written_ = false;            // This process has been seen to accept a write, and no such error has followed.
  std::optional<Instant> save_failed_;  // The end of the first of the consecutive polls that reported a failed save.
  std::optional<Instant> rejected_for_memory_;
  std::optional<Info> last_;
  std::optional<Instant> last_begin_;
  long long too_few_ = 0;                   // Writes are refused with this many good replicas.
  std::map<long long, Instant> seen_with_;  // The start of the latest poll, by the number of good replicas.
  std::optional<Instant> took_writes_;      // Writes were accepted at this time or later.
};
