#include "exporters/redis-sentinel/verdict/dataset_watch.h"

#include <algorithm>
#include <cstdint>
#include <span>

#include "common/verdict/lost_data.h"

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

// An append-only file only grows until it is rewritten. So one that is no smaller has come back whole.
bool HasLoadedWholeFile(const Dataset& before, const Info& info) {
  return info.run_id != before.run_id && before.aof_size_bytes > 0 && info.aof_size_bytes >= before.aof_size_bytes &&
         info.aof_base_bytes > 0;
}

// A server that is older than the last poll may have been prepared by copying the keys.
bool HasStartedWithoutFile(const Dataset& before, const Info& info, Duration since_last_poll) {
  return info.run_id != before.run_id && info.aof_base_bytes == 0 && info.uptime && *info.uptime <= since_last_poll + 1s;
}

// A master counts the keys that expire, and since Redis 7 also those that it skips while it loads. A replica does not.
long long PossiblyExpired(const Dataset& before, const Info& info, bool was_away) {
  if (info.role == Role::kReplica || (was_away && !info.expired_keys_at_load)) return before.expiring_keys;
  if (info.run_id == before.run_id && !was_away) return 0;
  const long long at_load = std::min(before.expiring_keys, info.expired_keys_at_load.value_or(0));
  return at_load + std::min(before.expiring_keys - at_load, info.expired_keys_total.value_or(0));
}

// CONFIG RESETSTAT starts the count again.
bool WasCalled(Info::Number calls_before, Info::Number calls) { return calls_before && calls > 0 && calls != calls_before; }

}  // namespace

DatabaseNumbers NumbersOf(const std::vector<Database>& databases) {
  DatabaseNumbers numbers;
  for (const Database& database : databases) numbers.insert(database.number);
  return numbers;
}

JsonValue ToJson(const DatabaseNumbers& numbers) {
  return numbers.size() > kMaxSavedDatabases ? JsonArray() : JsonArray(numbers.begin(), numbers.end());
}

DatabaseNumbers ReadDatabaseNumbers(JsonView saved) {
  DatabaseNumbers numbers;
  for (JsonView number : saved.Items()) numbers.insert(static_cast<int>(number.Integer().value_or(0)));
  return numbers;
}

std::vector<Database> WithoutTransient(std::vector<Database> databases, const std::vector<std::string>& transient) {
  std::erase_if(databases, [&](const Database& one) { return IsTransient(transient, std::to_string(one.number)); });
  return databases;
}

bool IsInUse(const Database& database) {
  constexpr long long kMaxCanaries = 2;
  return database.keys > std::min(database.expires, kMaxCanaries);
}

KeyCount CountKeys(const std::vector<Database>& databases, const DatabaseNumbers& numbers) {
  KeyCount count;
  for (const Database& database : databases) {
    if (!numbers.empty() && !numbers.contains(database.number)) continue;
    count.all += static_cast<double>(database.keys);
    count.permanent += static_cast<double>(database.keys - std::min(database.expires, database.keys));
  }
  return count;
}

JsonValue ToJson(const KeyCount& count) { return JsonObject{{"keys", count.all}, {"permanent", count.permanent}}; }

KeyCount ReadKeyCount(JsonView saved) { return {saved["keys"].Number().value_or(0), saved["permanent"].Number().value_or(0)}; }

JsonValue ToJson(const Dataset& dataset) {
  JsonObject saved{{"run_id", dataset.run_id},
                   {"replication_id", dataset.replication_id},
                   {"offset_bytes", dataset.offset_bytes},
                   {"keys", dataset.keys},
                   {"expiring_keys", dataset.expiring_keys},
                   {"expiring_fields", dataset.keys_with_expiring_fields},
                   {"aof_size", dataset.aof_size_bytes},
                   {"used", ToJson(dataset.used)},
                   {"removed_keys", dataset.removed_keys},
                   {"baseline", ToJson(dataset.baseline)}};
  if (dataset.evicted_keys_total) saved.emplace_back("evicted_keys", *dataset.evicted_keys_total);
  JsonArray databases;
  for (auto& database : std::span(dataset.databases).first(std::min(dataset.databases.size(), kMaxSavedDatabases)))
    databases.push_back(JsonObject{{"number", database.number}, {"keys", database.keys}, {"expires", database.expires}});
  saved.emplace_back("flushes", dataset.flushes_total);
  saved.emplace_back("full_flushes", dataset.full_flushes_total);
  saved.emplace_back("databases", databases);
  return saved;
}

std::optional<Dataset> ReadDataset(JsonView saved) {
  if (!saved.IsObject()) return {};
  auto text = [&](const char* key) { return std::string(saved[key].String().value_or("")); };
  auto count = [&](const char* key) { return std::max(0LL, saved[key].Integer().value_or(0)); };
  Dataset dataset{text("run_id"), text("replication_id"), count("offset_bytes"), count("keys"), count("expiring_keys")};
  dataset.keys_with_expiring_fields = std::min(dataset.keys, count("expiring_fields"));
  dataset.aof_size_bytes = saved["aof_size"].Integer();
  dataset.used = ReadDatabaseNumbers(saved["used"]);
  dataset.flushes_total = saved["flushes"].Integer();
  dataset.full_flushes_total = saved["full_flushes"].Integer();
  dataset.removed_keys = saved["removed_keys"].Number().value_or(0);
  const KeyCount size{static_cast<double>(dataset.keys), static_cast<double>(dataset.keys - dataset.expiring_keys)};
  dataset.baseline = saved["baseline"].IsObject() ? ReadKeyCount(saved["baseline"]) : size;
  dataset.evicted_keys_total = saved["evicted_keys"].Integer();
  for (JsonView database : saved["databases"].Items()) {
    if (dataset.databases.size() == kMaxSavedDatabases) break;
    auto field = [&](const char* key) { return std::clamp<long long>(database[key].Integer().value_or(0), 0, INT32_MAX); };
    dataset.databases.push_back({.number = static_cast<int>(field("number")), .keys = field("keys"), .expires = field("expires")});
  }
  return dataset;
}

bool HasFlushedAll(const Dataset& before, const Info& info) {
  return WasCalled(before.full_flushes_total, info.full_flushes_total);
}

DatabaseNumbers FindFlush(const Dataset& before, const Info& info, const std::vector<std::string>& transient) {
  const bool flushed_all = HasFlushedAll(before, info);
  const bool has_few_keys = CountKeys(WithoutTransient(before.databases, transient)).all <= kMaxQueueKeys;
  const bool may_be_recreated = flushed_all && before.run_id == info.run_id && has_few_keys;
  std::vector<Database> emptied = before.databases;
  std::erase_if(emptied, [&](const Database& database) {
    const bool is_kept = 2 * CountKeys(info.databases.value(), {database.number}).all > static_cast<double>(database.keys);
    return !IsInUse(database) || (is_kept && !may_be_recreated);
  });
  // Since 7.4, Redis counts a flush only once its keys are freed, and never if the client has left by then.
  const auto to_free = static_cast<double>(info.objects_to_free.value_or(0));
  const bool is_being_freed = to_free > kMaxQueueKeys && to_free >= CountKeys(emptied).all / 2;
  // Without a flush, workers may have drained a queue.
  if (!WasCalled(before.flushes_total, info.flushes_total) && !is_being_freed) return {};
  // Redis does not say which database was flushed. If the transient ones explain all calls, a queue was drained.
  const std::vector<Database> lost = WithoutTransient(emptied, transient);
  const long long calls = info.flushes_total.value_or(0) - before.flushes_total.value_or(0);
  const bool is_explained = !flushed_all && calls > 0 && calls <= std::ssize(emptied) - std::ssize(lost) &&
                            CountKeys(lost).all <= kMaxQueueKeys;
  return is_explained ? DatabaseNumbers() : NumbersOf(lost);
}

long long EvictedKeys(const Dataset& before, const Info& info) {
  const bool has_evicted = before.run_id == info.run_id && before.evicted_keys_total >= 0 && info.evicted_keys_total > before.evicted_keys_total;
  return has_evicted ? *info.evicted_keys_total - *before.evicted_keys_total : 0;
}

bool DatasetWatch::Step(const Info& info, bool in_use, Instant at, const std::optional<Dataset>& last_served) {
  missing_keys_ = 0;
  bool loads = info.loading.value_or(false) || info.async_loading.value_or(false) ||
               info.sync_in_progress.value_or(false);
  const auto keys = KeysOf(info);
  if (!in_use || loads || !keys || !info.offset_bytes) return false;
  const bool was_away = !last_ || at - last_at_ > kAwayAtMost;
  const std::optional<Dataset> before = was_away ? last_served : last_;
  const Duration since_last_poll = last_ ? at - last_at_ : Duration::min();
  last_ = {.run_id = info.run_id,
           .replication_id = info.replication_id,
           .offset_bytes = *info.offset_bytes,
           .keys = *keys,
           .aof_size_bytes = info.aof_size_bytes,
           .aof_base_bytes = info.aof_base_bytes};
  for (auto& database : *info.databases) {
    last_->expiring_keys += std::min(database.expires, database.keys);
    last_->keys_with_expiring_fields += std::min(database.with_expiring_fields, database.keys);
  }
  last_at_ = at;
  if (!before || before->keys == 0 || (was_away && info.role == Role::kReplica)) return false;
  if (Continues(*before, info) || HasLoadedWholeFile(*before, info)) return false;
  // Workers may drain a queue between the restart and this poll. Of an append-only file, Redis counts only the base.
  const long long loaded = info.run_id == before->run_id || info.aof_enabled == true ? 0 : info.loaded_keys.value_or(0);
  // They also recreate its keys at once.
  const bool is_new = info.role == Role::kMaster && HasStartedWithoutFile(*before, info, since_last_poll);
  const long long kept = is_new ? 0 : std::max(*keys, loaded);
  const long long unexpired = before->keys - PossiblyExpired(*before, info, was_away);
  const long long expected = is_new ? unexpired : unexpired - std::min(unexpired, before->keys_with_expiring_fields);
  missing_keys_ = expected - std::min(expected, kept);
  // A count from the state file may be a quarter too high.
  return expected > before->keys / 4 && kept <= expected / 2;
}
