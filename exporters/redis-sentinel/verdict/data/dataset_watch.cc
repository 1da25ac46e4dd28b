#include "exporters/redis-sentinel/verdict/data/dataset_watch.h"

#include <algorithm>
#include <cstdint>
#include <span>

#include "common/verdict/lost_data.h"

using namespace std::chrono_literals;

namespace {

constexpr Duration kAwayAtMost = 2min;
constexpr double kEmptyBaseBytes = 1024;
constexpr std::pair<const char*, Info::Number Info::*> kSavedNumbers[] = {
    {"offset_bytes", &Info::offset_bytes}, {"aof_size", &Info::aof_size_bytes}, {"aof_base", &Info::aof_base_bytes},
    {"flushes", &Info::flushes_total}, {"full_flushes", &Info::full_flushes_total},
    {"evicted_keys", &Info::evicted_keys_total}, {"restored", &Info::restored_keys_total},
    {"objects_to_free", &Info::objects_to_free}};

// Whether the node has all writes up to `before`, so that only clients and expiry can have removed keys.
bool Continues(const Dataset& before, const Info& info) {
  // A master's history gets a new ID when its first replica connects.
  if (info.run_id == before.run_id && info.replication_input_bytes_total == 0) return true;
  if (before.replication_id.empty()) return info.run_id == before.run_id;
  if (info.replication_id == before.replication_id) return info.offset_bytes >= before.offset_bytes;
  return info.second_replication_id == before.replication_id && info.second_offset_bytes > before.offset_bytes;
}

// An append-only file only grows until it is rewritten.
bool HasLoadedNoSmallerFile(const Dataset& before, const Info& info) {
  return info.run_id != before.run_id && before.aof_size_bytes > 0 && info.aof_size_bytes >= before.aof_size_bytes;
}

// Whether clients can have written the difference, either since the restart or just before it.
bool HasFileOfPolledSize(const Dataset& before, const Info& info) {
  const double unpolled_bytes = 32 * 1024 + AsDouble(before.aof_size_bytes) / 100;
  const double growth_bytes = AsDouble(info.aof_size_bytes) - AsDouble(before.aof_size_bytes);
  return HasLoadedNoSmallerFile(before, info) && growth_bytes <= unpolled_bytes + 2 * AsDouble(info.net_input_bytes_total);
}

// A copy from before a rewrite is often larger than the file, but it has another base. Until a restart, Redis adds the
// writes during the last rewrite to the base. Before the first rewrite, it reports 0.
bool SeemsToContinueFile(const Dataset& before, const Info& info) {
  const double base = AsDouble(info.aof_base_bytes), former = AsDouble(before.aof_base_bytes);
  const bool has_same_base = before.aof_base_bytes == 0 ? base < kEmptyBaseBytes : base <= former && base >= 0.9 * former;
  return base > 0 && ((has_same_base && HasLoadedNoSmallerFile(before, info)) || HasFileOfPolledSize(before, info));
}

// Before Redis 7, a server does not say what it has loaded.
bool HasLoadedNoKeys(const Dataset& before, const Info& info) {
  if (info.aof_enabled != true) return info.loaded_keys == 0 && info.expired_keys_at_load == 0;
  // With aof-use-rdb-preamble no, a file that was never rewritten has an empty base, too.
  const bool may_be_former_file = before.aof_base_bytes <= 0 && HasLoadedNoSmallerFile(before, info);
  return info.aof_base_bytes == 0 && !may_be_former_file;
}

// Whether all keys of the process were written by clients.
bool HasLoadedNothing(const Dataset& before, const Info& info) {
  return info.role == Role::kMaster && info.replication_input_bytes_total <= 0 && HasLoadedNoKeys(before, info);
}

// Clients write the few keys of a queue again at once, so only the memory shows that such a server was empty.
bool LacksMemory(const Dataset& before, const Info& info) {
  const bool is_blank = (info.aof_base_bytes > 0 && info.aof_base_bytes < kEmptyBaseBytes) || HasLoadedNoKeys(before, info);
  return is_blank && info.restored_keys_total <= 0 && HasShrunk(before.memory_bytes, MemoryBytes(info));
}

// Judges a master that does not continue the former one's history. `is_other_server`: it is not the former one after a
// restart in place. Sizes do not tell a copy from stale data, so the operator has to. `lacks_keys` counts all databases.
std::optional<Removal> JudgeStranger(const Dataset& before, const Info& info, TransientList transient, bool lacks_keys,
                                     bool is_other_server) {
  if (CountKeys(WithoutTransient(*before.databases, transient)).all == 0) transient.clear();
  const double had = CountKeys(WithoutTransient(*before.databases, transient)).all;
  const double has = CountKeys(WithoutTransient(*info.databases, transient)).all;
  const bool lacks_memory = LacksMemory(before, info);
  const bool is_smaller = HasShrunk(had, has) || HasShrunk(before.memory_bytes, MemoryBytes(info));
  if (!lacks_keys && !lacks_memory && !(is_other_server && is_smaller)) return {};

  const bool lacks_most = lacks_memory && !IsBack(MemoryBytes(info), ExpectedMemoryBytes(before, info, transient));
  const bool may_be_copy = info.restored_keys_total > 0 || (has > kFewKeys && !HasShrunk(had, has)) ||
                           SeemsToContinueFile(before, info);
  const bool is_proven = !may_be_copy && (lacks_most || (has <= had / 2 && (lacks_keys || lacks_memory)));
  return is_proven ? Removal::kReset : Removal::kPossibleReset;
}

// A master counts the keys that expire, and since Redis 7 also those that it skips while it loads. A replica does not.
long long PossiblyExpired(const Dataset& before, const Info& info, bool was_away) {
  if (info.role == Role::kReplica || (was_away && !info.expired_keys_at_load)) return before.expiring_keys;
  if (info.run_id == before.run_id && !was_away) return 0;
  const long long at_load = std::min(before.expiring_keys, info.expired_keys_at_load.value_or(0));
  return at_load + std::min(before.expiring_keys - at_load, info.expired_keys_total.value_or(0));
}

}  // namespace

DatabaseNumbers NumbersOf(const std::vector<Database>& databases) {
  DatabaseNumbers numbers;
  for (const Database& database : databases) numbers.insert(database.number);
  return numbers;
}

std::vector<Database> WithoutTransient(std::vector<Database> databases, const TransientList& transient) {
  std::erase_if(databases, [&](const Database& one) { return IsTransient(transient, std::to_string(one.number)); });
  return databases;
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
  JsonArray databases;
  for (auto& database : std::span(*dataset.databases).first(std::min(dataset.databases->size(), kMaxSavedDatabases)))
    databases.push_back(JsonObject{{"number", database.number}, {"keys", database.keys}, {"expires", database.expires}});
  JsonObject saved{{"run_id", dataset.run_id},
                   {"replication_id", dataset.replication_id},
                   {"keys", dataset.keys},
                   {"expiring_keys", dataset.expiring_keys},
                   {"expiring_fields", dataset.keys_with_expiring_fields},
                   {"memory", dataset.memory_bytes},
                   {"polled", dataset.polled_unix_seconds},
                   {"removed_keys", dataset.removed_keys},
                   {"baseline", ToJson(dataset.baseline)},
                   {"databases", databases}};
  for (const auto& [key, number] : kSavedNumbers) saved.emplace_back(key, dataset.*number);
  return saved;
}

std::optional<Dataset> ReadDataset(JsonView saved) {
  if (!saved.IsObject()) return {};
  auto count = [&](const char* key) { return std::max(0LL, saved[key].Integer().value_or(0)); };
  Dataset dataset{Info(), count("keys"), count("expiring_keys"), std::min(count("keys"), count("expiring_fields"))};
  for (const auto& [key, number] : kSavedNumbers)
    if (saved[key].Integer() >= 0) dataset.*number = count(key);
  dataset.run_id = saved["run_id"].String().value_or("");
  dataset.replication_id = saved["replication_id"].String().value_or("");
  dataset.is_from_state_file = true;
  dataset.memory_bytes = saved["memory"].Number().value_or(0);
  dataset.polled_unix_seconds = saved["polled"].Number();
  dataset.removed_keys = saved["removed_keys"].Number().value_or(0);
  const KeyCount size{static_cast<double>(dataset.keys), static_cast<double>(dataset.keys - dataset.expiring_keys)};
  dataset.baseline = saved["baseline"].IsObject() ? ReadKeyCount(saved["baseline"]) : size;
  std::vector<Database>& databases = dataset.databases.emplace();
  for (JsonView database : saved["databases"].Items()) {
    if (databases.size() == kMaxSavedDatabases) break;
    auto field = [&](const char* key) { return std::clamp<long long>(database[key].Integer().value_or(0), 0, INT32_MAX); };
    databases.push_back({.number = static_cast<int>(field("number")), .keys = field("keys"), .expires = field("expires")});
  }
  return dataset;
}

bool HasStartedSince(const Dataset& before, const Info& info, double now_unix_seconds) {
  return info.run_id != before.run_id && info.uptime && before.polled_unix_seconds &&
         Seconds(*info.uptime) <= now_unix_seconds - *before.polled_unix_seconds + 1;
}

// An application that stops frees the buffers of all its connections at once. Only a server with replicas has a backlog.
double MemoryBytes(const Info& info) {
  const double backlog_bytes = AsDouble(std::min(info.backlog_bytes, info.backlog_size_bytes));
  return AsDouble(CountedMemoryBytes(info)) - AsDouble(info.client_memory_bytes) - backlog_bytes;
}

double ExpectedMemoryBytes(const Dataset& before, const Info& info, const TransientList& transient) {
  double share = before.objects_to_free > 0 ? 0 : 1;
  for (const Database& database : *before.databases)
    if (database.keys > 0 && IsTransient(transient, std::to_string(database.number)))
      share = std::min(share, CountKeys(*info.databases, {database.number}).all / AsDouble(database.keys));
  return before.memory_bytes * share;
}

double CountSince(const Dataset& before, const Info& info, Info::Number Info::*counter) {
  const Info::Number earlier = before.*counter, count = info.*counter;
  if (info.run_id != before.run_id || !earlier) return 0;
  return count < earlier ? AsDouble(count) : AsDouble(count) - AsDouble(earlier);  // CONFIG RESETSTAT starts it again.
}

// An ordinary restart loads what was there before.
bool HasLoadedOtherData(const Dataset& before, const Info& info) {
  const bool is_same_file = before.is_from_state_file ? SeemsToContinueFile(before, info) : HasFileOfPolledSize(before, info);
  return !Continues(before, info) && !HasLoadedNothing(before, info) && !is_same_file;
}

std::optional<Removal> DatasetWatch::Step(const Info& info, bool in_use, const Now& at,
                                          const std::optional<Dataset>& last_served, const TransientList& transient,
                                          bool has_moved) {
  missing_keys_ = 0;
  started_empty_ = false;
  const bool loads = info.loading == true || info.async_loading == true || info.sync_in_progress == true;
  const auto keys = KeysOf(info);
  if (!in_use || loads || !keys || !info.offset_bytes) return {};
  const bool was_away = !last_ || at.at - last_at_ > kAwayAtMost;
  const std::optional<Dataset> before = was_away ? last_served : last_;
  last_ = Dataset{info, *keys, 0, 0, MemoryBytes(info), at.unix_seconds};
  for (auto& database : *info.databases) {
    last_->expiring_keys += std::min(database.expires, database.keys);
    last_->keys_with_expiring_fields += std::min(database.with_expiring_fields, database.keys);
  }
  last_at_ = at.at;
  if (!before || before->keys == 0 || (was_away && info.role == Role::kReplica)) return {};
  if (Continues(*before, info)) return {};
  const bool is_new = HasStartedSince(*before, info, at.unix_seconds);
  const bool is_successor = !before->replication_id.empty() && info.second_replication_id == before->replication_id;
  const bool is_stranger = info.run_id != before->run_id && info.role == Role::kMaster && !is_successor;
  const bool is_other_server = is_stranger && ((info.uptime && !is_new) || info.restored_keys_total > 0);
  if (!is_other_server && SeemsToContinueFile(*before, info)) return {};
  started_empty_ = is_new && !is_other_server && HasLoadedNothing(*before, info);
  // Workers may drain a queue between the restart and this poll. Of an append-only file, Redis counts only the base.
  const long long loaded = info.run_id == before->run_id || info.aof_enabled == true ? 0 : info.loaded_keys.value_or(0);
  const long long kept = started_empty_ ? 0 : std::max(*keys, loaded);
  const long long unexpired = before->keys - (started_empty_ ? 0 : PossiblyExpired(*before, info, was_away));
  // Valkey does not count the hashes whose fields have expired, so its snapshot may seem to have been empty.
  const bool has_new_file = started_empty_ && info.aof_enabled == true;
  const long long expected = has_new_file ? unexpired : unexpired - std::min(unexpired, before->keys_with_expiring_fields);
  missing_keys_ = expected - std::min(expected, kept);
  // A count from the state file may be a quarter too high.
  const bool lacks_keys = expected > before->keys / 4 && kept <= expected / 2;
  const bool keys_decide = !is_stranger || started_empty_ || (is_new && !is_other_server && lacks_keys);
  if (keys_decide) return lacks_keys ? std::optional(Removal::kReset) : std::nullopt;
  const std::optional<Removal> removal =
      JudgeStranger(*before, info, is_new && !is_other_server ? TransientList() : transient, lacks_keys,
                    is_other_server || has_moved);
  started_empty_ = removal && LacksMemory(*before, info);
  return removal;
}
