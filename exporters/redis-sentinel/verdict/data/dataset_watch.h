#pragma once
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "common/deadline.h"
#include "exporters/redis-sentinel/verdict/data/durability.h"

using DatabaseNumbers = std::set<int>;
DatabaseNumbers NumbersOf(const std::vector<Database>& databases);
using TransientList = std::vector<std::string>;  // The patterns of the key `transient`.
std::vector<Database> WithoutTransient(std::vector<Database> databases, const TransientList& transient);

struct KeyCount {
  double all = 0;
  double permanent = 0;  // Those without an expiry.
  double expiring() const { return all - permanent; }
};
// Without `numbers`, all databases count.
KeyCount CountKeys(const std::vector<Database>& databases, const DatabaseNumbers& numbers = {});
JsonValue ToJson(const KeyCount& count);
KeyCount ReadKeyCount(JsonView saved);

// A poll of a node's data, which always has its offset and its databases. The state file keeps only some fields.
struct Dataset : Info {
  long long keys = 0, expiring_keys = 0, keys_with_expiring_fields = 0;
  double memory_bytes = 0;
  std::optional<double> polled_unix_seconds = {};
  // The rest is kept only for the data that clients have.
  bool is_from_state_file = false;  // Clients may have done anything since then.
  // Restarts and evictions have removed so many keys since the data had the size `baseline`, so that steps add up.
  double removed_keys = 0;
  KeyCount baseline = {};  // Without the transient databases.
};

// Whether this is another process, which is younger than the poll `before`.
bool HasStartedSince(const Dataset& before, const Info& info, double now_unix_seconds);
// The growth of a counter since `before`. Each process counts from its own start, so it is 0 for another one.
double CountSince(const Dataset& before, const Info& info, Info::Number Info::*counter);
// Whether a file or another server has replaced the data since `before`.
bool HasLoadedOtherData(const Dataset& before, const Info& info);

inline double AsDouble(Info::Number number) { return static_cast<double>(number.value_or(0)); }
double MemoryBytes(const Info& info);
// The former memory, less the part that the caches' missing keys or an earlier flush may have freed.
double ExpectedMemoryBytes(const Dataset& before, const Info& info, const TransientList& transient);
// An empty server uses about 1 MB, so a quarter is more than the buffers of a few clients.
constexpr bool HasShrunk(double earlier_bytes, double bytes) { return bytes < 0.75 * earlier_bytes; }
constexpr double kFewKeys = 100;  // Clients and expiry add or remove so many keys in a moment.

constexpr std::size_t kMaxSavedDatabases = 16;  // As many as a server has by default.
JsonValue ToJson(const Dataset& dataset);
std::optional<Dataset> ReadDataset(JsonView saved);

// Whether a node lost its data: a new process, another history or an offset that went back, and of
// the keys half or more are gone with it. A master without persistence that is restarted at once
// comes back empty, its Sentinels think nothing of it, and its replicas follow it. A restart that
// brings the data back is none, nor is a FLUSHALL: see FindFlush(). Keys that may have
// expired are not lost. A new process that has loaded nothing has lost all keys, however many it has by now.
class DatasetWatch {
 public:
  // A look that answered, at `at`. Judged is only a node `in_use`: the master that clients are sent
  // to, and a replica that follows. One that is away, or loads, may be empty for the moment.
  // A master that has not been in use for two minutes is compared with `last_served`, the data that
  // clients last had at any address. Returns kReset or kPossibleReset if it lost its data.
  // `has_moved`: clients had another address until now.
  std::optional<Removal> Step(const Info& info, bool in_use, const Now& at, const std::optional<Dataset>& last_served = {},
                              const TransientList& transient = {}, bool has_moved = false);
  bool started_empty() const { return started_empty_; }  // In the last step.
  long long missing_keys() const { return missing_keys_; }  // Those that the last step found gone, however few.
  void CountReset() { ++resets_; }  // Only those that page are counted.
  double resets() const { return resets_; }
  const std::optional<Dataset>& last() const { return last_; }

 private:
  std::optional<Dataset> last_;  // when it was in use
  Instant last_at_{};
  long long missing_keys_ = 0;
  bool started_empty_ = false;
  double resets_ = 0;
};
