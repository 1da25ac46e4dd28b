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

DatabaseMask BitOf(const Database& database) { return 1U << (static_cast<unsigned>(database.number) % 32); }

// CONFIG RESETSTAT starts the count again.
bool WasCalled(Info::Number calls_before, Info::Number calls) { return calls_before && calls > 0 && calls != calls_before; }

}  // namespace

DatabaseMask MaskOf(const std::vector<Database>& databases) {
  DatabaseMask mask = 0;
  for (const Database& database : databases) mask |= BitOf(database);
  return mask;
}

KeyCount CountKeys(const std::vector<Database>& databases, DatabaseMask mask) {
  KeyCount count;
  for (const Database& database : databases) {
    if ((mask & BitOf(database)) == 0) continue;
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
                   {"expiring_keys", dataset.expiring_keys}};
  if (dataset.evicted_keys_total) saved.emplace_back("evicted_keys", *dataset.evicted_keys_total);
  if (dataset.removed_keys > 0) {
    saved.emplace_back("removed_keys", dataset.removed_keys);
    saved.emplace_back("baseline", ToJson(dataset.baseline));
  }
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
  dataset.flushes_total = saved["flushes"].Integer();
  dataset.full_flushes_total = saved["full_flushes"].Integer();
  dataset.removed_keys = saved["removed_keys"].Number().value_or(0);
  const KeyCount size{static_cast<double>(dataset.keys), static_cast<double>(dataset.keys - dataset.expiring_keys)};
  dataset.baseline = dataset.removed_keys > 0 ? ReadKeyCount(saved["baseline"]) : size;
  dataset.evicted_keys_total = saved["evicted_keys"].Integer();
  for (JsonView database : saved["databases"].Items()) {
    if (dataset.databases.size() == kMaxSavedDatabases) break;
    auto field = [&](const char* key) { return std::clamp<long long>(database[key].Integer().value_or(0), 0, INT32_MAX); };
    dataset.databases.push_back({.number = static_cast<int>(field("number")), .keys = field("keys"), .expires = field("expires")});
  }
  return dataset;
}

std::optional<Flush> FindFlush(const Dataset& before, const Info& info) {
  constexpr double kMaxCanaries = 2;
  // Without a flush, workers may have drained a queue.
  if (!WasCalled(before.flushes_total, info.flushes_total) || !info.databases) return {};
  const bool flushed_all = WasCalled(before.full_flushes_total, info.full_flushes_total);
  const bool may_be_recreated = flushed_all && before.run_id == info.run_id && before.keys <= kMaxQueueKeys;
  std::vector<Database> emptied, others;
  for (auto& database : before.databases) {
    const auto found = std::ranges::find(*info.databases, database.number, &Database::number);
    const bool is_kept = !may_be_recreated && found != info.databases->end() && found->keys > database.keys / 2;
    (is_kept ? others : emptied).push_back(database);
  }
  const KeyCount lost = CountKeys(emptied), kept = CountKeys(others);
  const bool took_all = flushed_all || (kept.permanent == 0 && kept.all <= kMaxCanaries);
  const bool took_store = lost.permanent > lost.all / 10 && lost.permanent >= kept.permanent / 2;
  if (!took_store && lost.all <= kept.all / 10) return {};
  // A queue beside a cache looks like a small cache beside sessions, but it is usually in the first database.
  const bool took_few = lost.all <= kMaxQueueKeys && lost.all <= kept.all / 50;
  if (took_few && emptied.front().number != 0) return {};
  if (took_all || took_store) return Flush{.databases = MaskOf(emptied), .may_be_cache = took_few};
  const bool mostly_expired = lost.permanent <= lost.all / 2;
  const bool may_keep_data = kept.permanent > 0 || kept.all >= lost.all / 100;
  const bool real_data_remains = kept.all >= lost.all || (may_keep_data && kept.permanent >= lost.permanent);
  if (mostly_expired && real_data_remains) return {};
  return Flush{.databases = MaskOf(emptied), .may_be_cache = true};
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
  last_ = {info.run_id, info.replication_id, *info.offset_bytes, *keys};
  for (auto& database : *info.databases) last_->expiring_keys += std::min(database.expires, database.keys);
  last_at_ = at;
  if (!before || before->keys == 0 || (was_away && info.role == Role::kReplica) || Continues(*before, info)) return false;
  // Workers may drain a queue between the restart and this poll. Of an append-only file, Redis counts only the base.
  const long long loaded = info.run_id == before->run_id || info.aof_enabled == true ? 0 : info.loaded_keys.value_or(0);
  const long long expected = before->keys - PossiblyExpired(*before, info, was_away);
  missing_keys_ = expected - std::min(expected, std::max(*keys, loaded));
  // A count from the state file may be a quarter too high.
  return expected > before->keys / 4 && std::max(*keys, loaded) <= expected / 2;
}
