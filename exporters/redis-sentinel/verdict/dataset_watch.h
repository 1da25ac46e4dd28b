#pragma once
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "common/deadline.h"
#include "common/json.h"
#include "common/text/json_writer.h"
#include "exporters/redis-sentinel/info.h"

using DatabaseNumbers = std::set<int>;
DatabaseNumbers NumbersOf(const std::vector<Database>& databases);
JsonValue ToJson(const DatabaseNumbers& numbers);
DatabaseNumbers ReadDatabaseNumbers(JsonView saved);

std::vector<Database> WithoutTransient(std::vector<Database> databases, const std::vector<std::string>& transient);
// Whether it holds more than the keys of canaries.
bool IsInUse(const Database& database);

// A job queue has at most so many keys, however long it is. Clients recreate them at once, but not the jobs.
inline constexpr int kMaxQueueKeys = 100;

struct KeyCount {
  double all = 0;
  double permanent = 0;  // Those without an expiry.
};
// Without `numbers`, all databases count.
KeyCount CountKeys(const std::vector<Database>& databases, const DatabaseNumbers& numbers = {});
JsonValue ToJson(const KeyCount& count);
KeyCount ReadKeyCount(JsonView saved);

// The size of a node's data, and its place in the replication history.
struct Dataset {
  std::string run_id, replication_id;
  long long offset_bytes = 0;
  long long keys = 0;
  long long expiring_keys = 0;
  long long keys_with_expiring_fields = 0;
  Info::Number aof_size_bytes = {}, aof_base_bytes = {};
  // These are kept only for the data that clients have.
  std::vector<Database> databases = {};
  DatabaseNumbers used = {};  // Those that have been seen in use since their last flush.
  Info::Number flushes_total = {}, full_flushes_total = {}, evicted_keys_total = {};
  // Restarts and evictions have removed so many keys since the data had the size `baseline`, so that steps add up.
  double removed_keys = 0;
  KeyCount baseline = {};  // Without the transient databases.
};

bool HasFlushedAll(const Dataset& before, const Info& info);
// The databases that a client has flushed since `before`, without the transient ones.
DatabaseNumbers FindFlush(const Dataset& before, const Info& info, const std::vector<std::string>& transient);
long long EvictedKeys(const Dataset& before, const Info& info);

JsonValue ToJson(const Dataset& dataset);
std::optional<Dataset> ReadDataset(JsonView saved);

// Whether a node lost its data: a new process, another history or an offset that went back, and of
// the keys half or more are gone with it. A master without persistence that is restarted at once
// comes back empty, its Sentinels think nothing of it, and its replicas follow it. A restart that
// brings the data back is none, nor is a FLUSHALL: see FindFlush(). Keys that may have
// expired are not lost. Where the append-only file shows what the new process has loaded, that decides.
class DatasetWatch {
 public:
  // A look that answered, at `at`. Judged is only a node `in_use`: the master that clients are sent
  // to, and a replica that follows. One that is away, or loads, may be empty for the moment.
  // A master that has not been in use for two minutes is compared with `last_served`, the data that
  // clients last had at any address. Returns whether it lost its data.
  bool Step(const Info& info, bool in_use, Instant at, const std::optional<Dataset>& last_served = {});
  long long missing_keys() const { return missing_keys_; }  // Those that the last step found gone, however few.
  void CountReset() { ++resets_; }  // Only those that page are counted.
  double resets() const { return resets_; }
  const std::optional<Dataset>& last() const { return last_; }

 private:
  std::optional<Dataset> last_;  // when it was in use
  Instant last_at_{};
  long long missing_keys_ = 0;
  double resets_ = 0;
};
