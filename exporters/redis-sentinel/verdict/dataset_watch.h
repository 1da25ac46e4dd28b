#pragma once
#include <optional>
#include <string>

#include "common/deadline.h"
#include "common/json.h"
#include "common/text/json_writer.h"
#include "exporters/redis-sentinel/info.h"

// As long as RedisDatasetReset fires.
constexpr Duration kShowDataLossFor = std::chrono::minutes(5);

// The size of a node's data, and its place in the replication history.
struct Dataset {
  std::string run_id, replication_id;
  long long offset_bytes = 0;
  long long keys = 0;
  long long expiring_keys = 0;
};

JsonValue ToJson(const Dataset& dataset);
std::optional<Dataset> ReadDataset(JsonView saved);

// Whether a node lost its data: a new process, another history or an offset that went back, and of
// the keys half or more are gone with it. A master without persistence that is restarted at once
// comes back empty, its Sentinels think nothing of it, and its replicas follow it. A restart that
// brings the data back is none, nor is a FLUSHALL: that is what a client wanted. Keys that may have
// expired are not lost.
class DatasetWatch {
 public:
  // A look that answered, at `at`. Judged is only a node `in_use`: the master that clients are sent
  // to, and a replica that follows. One that is away, or loads, may be empty for the moment.
  // A master that has not been in use for two minutes is compared with `last_served`, the data that
  // clients last had at any address. Returns whether it lost its data.
  bool Step(const Info& info, bool in_use, Instant at, const std::optional<Dataset>& last_served = {});
  // A part of them, as a look at its history shows.
  void WentBack() { ++resets_; }
  double resets() const { return resets_; }
  const std::optional<Dataset>& last() const { return last_; }

 private:
  std::optional<Dataset> last_;  // when it was in use
  Instant last_at_{};
  double resets_ = 0;
};
