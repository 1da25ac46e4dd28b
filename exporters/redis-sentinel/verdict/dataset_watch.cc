#include "exporters/redis-sentinel/verdict/dataset_watch.h"

#include <algorithm>
#include <cstdint>
#include <span>

using namespace std::chrono_literals;

namespace {

constexpr Duration kAwayAtMost = 2min;
constexpr std::size_t kMaxSavedDatabases = 16;  // As many as a server has by default.

// Whether the node has all writes up to `before`, so that only clients and expiry can have removed keys.
bool Continues(const Dataset& before, const Info& info) {
  if (before.replication_id.empty()) return info.run_id == before.run_id;
  if (info.replication_id == before.replication_id) return info.offset_bytes >= before.offset_bytes;
  return info.second_replication_id == before.replication_id && info.second_offset_bytes > before.offset_bytes;
}

// A master counts the keys that expire, and since Redis 7 also those that it skips while it loads. A replica does not.
long long PossiblyExpired(const Dataset& before, const Info& info, bool was_away) {
  if (info.role == Role::kReplica || (was_away && !info.expired_keys_at_load)) return before.expiring_keys;
  if (info.run_id == before.run_id && !was_away) return 0;
  const long long at_load = std::min(before.expiring_keys, info.expired_keys_at_load.value_or(0));
  return at_load + std::min(before.expiring_keys - at_load, info.expired_keys_total.value_or(0));
}

}  // namespace

JsonValue ToJson(const Dataset& dataset) {
  JsonObject saved{{"run_id", dataset.run_id},
                   {"replication_id", dataset.replication_id},
                   {"offset_bytes", dataset.offset_bytes},
                   {"keys", dataset.keys},
                   {"expiring_keys", dataset.expiring_keys}};
  if (dataset.evicted_keys_total) saved.emplace_back("evicted_keys", *dataset.evicted_keys_total);
  if (!dataset.flushes_total) return saved;
  JsonArray databases;
  for (auto& database : std::span(dataset.databases).first(std::min(dataset.databases.size(), kMaxSavedDatabases)))
    databases.push_back(JsonObject{{"number", database.number}, {"keys", database.keys}, {"expires", database.expires}});
  saved.emplace_back("flushes", *dataset.flushes_total);
  saved.emplace_back("databases", databases);
  return saved;
}

std::optional<Dataset> ReadDataset(JsonView saved) {
  if (!saved.IsObject()) return {};
  auto text = [&](const char* key) { return std::string(saved[key].String().value_or("")); };
  auto count = [&](const char* key) { return std::max(0LL, saved[key].Integer().value_or(0)); };
  Dataset dataset{text("run_id"), text("replication_id"), count("offset_bytes"), count("keys"), count("expiring_keys")};
  dataset.flushes_total = saved["flushes"].Integer();
  dataset.evicted_keys_total = saved["evicted_keys"].Integer();
  for (JsonView database : saved["databases"].Items()) {
    if (dataset.databases.size() == kMaxSavedDatabases) break;
    auto field = [&](const char* key) { return std::clamp<long long>(database[key].Integer().value_or(0), 0, INT32_MAX); };
    dataset.databases.push_back({.number = static_cast<int>(field("number")), .keys = field("keys"), .expires = field("expires")});
  }
  return dataset;
}

bool WasFlushed(const Dataset& before, const Info& info) {
  // CONFIG RESETSTAT starts the count again. Without a flush, workers may have drained a queue.
  const bool has_flushed = before.flushes_total && info.flushes_total > 0 && info.flushes_total != before.flushes_total;
  if (before.run_id != info.run_id || !has_flushed || !info.databases) return false;
  bool any_flushed = false, any_kept = false;
  double flushed_permanent = 0, kept_permanent = 0;
  for (auto& database : before.databases) {
    const auto found = std::ranges::find(*info.databases, database.number, &Database::number);
    const bool is_kept = found != info.databases->end() && found->keys > database.keys / 2;
    const long long permanent = database.keys - std::min(database.expires, database.keys);
    if (!is_kept && permanent > database.keys / 2) return true;
    // A cache usually has a database other than the first, and the queue beside it may be empty.
    if (!is_kept && database.number != 0 && permanent <= database.keys / 100) continue;
    if (database.keys > 0) (is_kept ? any_kept : any_flushed) = true;
    (is_kept ? kept_permanent : flushed_permanent) += static_cast<double>(permanent);
  }
  return any_flushed && (!any_kept || flushed_permanent > kept_permanent);
}

bool HasEvicted(const Dataset& before, const Info& info) {
  return before.run_id == info.run_id && before.evicted_keys_total && info.evicted_keys_total > before.evicted_keys_total;
}

bool DatasetWatch::Step(const Info& info, bool in_use, Instant at, const std::optional<Dataset>& last_served) {
  bool loads = info.loading.value_or(false) || info.async_loading.value_or(false) ||
               info.sync_in_progress.value_or(false);
  const auto keys = KeysOf(info);
  if (!in_use || loads || !keys || !info.offset_bytes) return false;
  const bool was_away = !last_ || at - last_at_ > kAwayAtMost;
  const std::optional<Dataset> before = was_away ? last_served : last_;
  last_ = {info.run_id, info.replication_id, *info.offset_bytes, *keys};
  for (auto& database : *info.databases) last_->expiring_keys += std::min(database.expires, database.keys);
  last_at_ = at;
  if (!before || before->keys == 0 || (was_away && info.role == Role::kReplica) || Continues(*before, info)) return false;
  // Workers may drain a queue between the restart and this poll. Of an append-only file, Redis counts only the base.
  const long long loaded = info.run_id == before->run_id || info.aof_enabled == true ? 0 : info.loaded_keys.value_or(0);
  const long long expected = before->keys - PossiblyExpired(*before, info, was_away);
  // A count from the state file may be a quarter too high.
  return expected > before->keys / 4 && std::max(*keys, loaded) <= expected / 2;
}
