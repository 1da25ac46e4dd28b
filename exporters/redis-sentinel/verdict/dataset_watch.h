#pragma once
#include <optional>
#include <string>
#include <vector>

#include "common/deadline.h"
#include "common/json.h"
#include "common/text/json_writer.h"
#include "exporters/redis-sentinel/info.h"

// The size of a node's data, and its place in the replication history.
struct Dataset {
  std::string run_id, replication_id;
  long long offset_bytes = 0;
  long long keys = 0;
  long long expiring_keys = 0;
  // These are kept only where flushes and evictions are faults.
  std::vector<Database> databases = {};
  Info::Number flushes_total = {}, evicted_keys_total = {};
};

// Whether a client has flushed a database since `before`, other than a cache beside the real data. Such a cache has mostly
// keys that expire, and the remaining databases have at least as many keys without an expiry.
bool WasFlushed(const Dataset& before, const Info& info);
bool HasEvicted(const Dataset& before, const Info& info);

JsonValue ToJson(const Dataset& dataset);
std::optional<Dataset> ReadDataset(JsonView saved);

// Whether a node lost its data: a new process, another history or an offset that went back, and of
// the keys half or more are gone with it. A master without persistence that is restarted at once
// comes back empty, its Sentinels think nothing of it, and its replicas follow it. A restart that
// brings the data back is none, nor is a FLUSHALL: see WasFlushed(). Keys that may have
// expired are not lost.
class DatasetWatch {
 public:
  // A look that answered, at `at`. Judged is only a node `in_use`: the master that clients are sent
  // to, and a replica that follows. One that is away, or loads, may be empty for the moment.
  // A master that has not been in use for two minutes is compared with `last_served`, the data that
  // clients last had at any address. Returns whether it lost its data.
  bool Step(const Info& info, bool in_use, Instant at, const std::optional<Dataset>& last_served = {});
  void CountReset() { ++resets_; }  // Only those that page are counted.
  double resets() const { return resets_; }
  const std::optional<Dataset>& last() const { return last_; }

 private:
  std::optional<Dataset> last_;  // when it was in use
  Instant last_at_{};
  double resets_ = 0;
};
