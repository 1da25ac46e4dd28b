#include "exporters/redis-sentinel/verdict/flush.h"

#include <algorithm>
#include <cmath>
#include <functional>
#include <optional>

#include "common/verdict/lost_data.h"

namespace {

constexpr int kDefaultDatabases = 16;
constexpr double kMemoryNoiseBytes = 100'000;
// A cache that has lost less of the keys was not flushed, or has too few to explain what is missing.
constexpr double kTenth = 0.1;

// The keys of one database at both polls, or the sum of several.
struct KeyChange {
  DatabaseNumbers numbers = {};
  double before = 0, after = 0;
};
using KeyChanges = std::vector<KeyChange>;

bool IsHalved(const KeyChange& change) { return change.before > 0 && change.after <= change.before / 2; }

KeyChange SumOf(const KeyChanges& changes, const std::function<bool(const KeyChange&)>& is_wanted = {}) {
  KeyChange sum;
  for (const KeyChange& change : changes) {
    if (is_wanted && !is_wanted(change)) continue;
    sum.numbers.insert(change.numbers.begin(), change.numbers.end());
    sum.before += change.before;
    sum.after += change.after;
  }
  return sum;
}

struct Keyspace {
  KeyChanges all, lasting, caches;  // Only those that were in use count as lasting.
};

Keyspace KeyspaceOf(const Dataset& before, const Info& info, const std::vector<std::string>& transient) {
  DatabaseNumbers known = before.used;
  for (int number = 0; number < kDefaultDatabases; ++number) known.insert(number);  // A cache may never have had a key.
  for (const auto* databases : {&before.databases, &info.databases}) known.merge(NumbersOf(databases->value()));
  Keyspace keys;
  for (const int number : known) {
    keys.all.push_back(
        {{number}, CountKeys(*before.databases, {number}).all, CountKeys(*info.databases, {number}).all});
    const auto was_in_use = [&](const Database& one) { return one.number == number && IsInUse(one); };
    if (IsTransient(transient, std::to_string(number)))
      keys.caches.push_back(keys.all.back());
    else if (std::ranges::any_of(*before.databases, was_in_use))
      keys.lasting.push_back(keys.all.back());
  }
  return keys;
}

// Redis counts a change for each key that is flushed or written. Returns the changes beyond those that the numbers of
// keys show. They are unknown after a snapshot or a restart.
std::optional<double> SpareChanges(const KeyChanges& all, const Dataset& before, const Info& info) {
  const bool is_comparable = before.run_id == info.run_id && before.rdb_last_save_unix == info.rdb_last_save_unix;
  if (!is_comparable || !before.unsaved_changes || info.unsaved_changes < before.unsaved_changes) return {};
  const auto count = [&](Info::Number Info::*counter) { return CountSince(before, info, counter); };
  double spare = count(&Info::unsaved_changes) + count(&Info::expired_keys_total) + count(&Info::evicted_keys_total);
  for (const KeyChange& change : all) spare -= std::abs(change.after - change.before);
  return std::max(0.0, spare);
}

// The memory that the server has freed beyond the share that the caches' missing keys may explain.
enum class Freed { kNothing, kSome, kMuch };
Freed FreedMemory(double missing_share, const Dataset& before, const Info& info) {
  const double expected_bytes = before.memory_bytes * (1 - missing_share);
  const bool has_shrunk = HasShrunk(expected_bytes, MemoryBytes(info));
  const bool is_previous_poll = before.run_id == info.run_id && !before.is_from_state_file;
  if (!is_previous_poll) return has_shrunk ? Freed::kSome : Freed::kNothing;  // Workers have had time to free much.
  if (MemoryBytes(info) >= expected_bytes - kMemoryNoiseBytes) return Freed::kNothing;
  return has_shrunk ? Freed::kMuch : Freed::kSome;
}

// Decides what so many calls of FLUSHDB did to the databases that must last. METHOD.md has the same steps.
Flush AttributeCalls(double calls, const Keyspace& keys, const Dataset& before, const Info& info) {
  // 1. Blame those that were emptied, or else those that may be full again. That takes two changes for each key.
  const std::optional<double> spare = SpareChanges(keys.all, before, info);
  const auto looks_flushed = [&](auto& one) { return IsHalved(one) || spare >= 2 * std::min(one.before, one.after); };
  const auto may_be_flushed = [&](auto& one) { return !spare || looks_flushed(one); };
  const KeyChange emptied = SumOf(keys.lasting, IsHalved);
  const bool is_hidden = emptied.numbers.empty();
  Flush flush{.databases = (is_hidden ? SumOf(keys.lasting, may_be_flushed) : emptied).numbers, .is_hidden = is_hidden};
  const bool are_too_many = static_cast<double>(flush.databases.size()) > calls;
  flush.is_doubtful = is_hidden && are_too_many;
  flush.is_inferred = emptied.before <= kFewKeys || are_too_many;

  // 2. That stands if no cache can have been hit, or if the memory is gone. A refilled cache may have smaller values.
  if (std::ranges::none_of(keys.caches, may_be_flushed)) return flush;
  const double many_keys = emptied.before > kFewKeys ? emptied.before : 0;
  double missing_share = 0;
  Freed needed = is_hidden ? Freed::kMuch : Freed::kSome;
  for (const KeyChange& cache : keys.caches) {
    missing_share = std::max(missing_share, (cache.before - cache.after) / std::max(1.0, cache.before + many_keys));
    if (missing_share >= kTenth || (many_keys == 0 && cache.before > 0 && looks_flushed(cache))) needed = Freed::kMuch;
  }
  const bool are_caches_there = missing_share < (is_hidden ? kTenth : 0.5) && before.objects_to_free <= 0;
  if (are_caches_there && FreedMemory(missing_share, before, info) >= needed) return flush;

  // 3. It is doubtful if the caches do not explain the freed memory, or all calls.
  flush.is_doubtful = true;
  const KeyChange cached = SumOf(keys.caches);
  const Freed freed = FreedMemory(cached.after < cached.before ? 1 - cached.after / cached.before : 0, before, info);
  if (freed != Freed::kNothing && std::ranges::none_of(keys.caches, IsHalved)) return flush;
  const auto explains_call = [&](auto& one) { return looks_flushed(one) && one.before > kTenth * emptied.before; };
  const bool has_further_call = calls > static_cast<double>(std::ranges::count_if(keys.caches, explains_call));
  return has_further_call && (!is_hidden || HasShrunk(before.memory_bytes, MemoryBytes(info))) ? flush : Flush();
}

}  // namespace

Flush FindFlush(const Dataset& before, const Info& info, const std::vector<std::string>& transient,
                double now_unix_seconds) {
  const Keyspace keys = KeyspaceOf(before, info, transient);
  const bool is_new = HasStartedSince(before, info, now_unix_seconds);
  const auto calls_of = [&](Info::Number Info::*counter) {
    return is_new ? static_cast<double>((info.*counter).value_or(0)) : CountSince(before, info, counter);
  };
  const KeyChange lasting = SumOf(keys.lasting), emptied = SumOf(keys.lasting, IsHalved);
  if (calls_of(&Info::full_flushes_total) > 0) return {.databases = lasting.numbers, .is_of_all = true};

  // Since 7.4, Redis counts a flush only once its keys are freed, and never if the client has left by then.
  const double emptied_keys = emptied.before + SumOf(keys.caches, IsHalved).before;
  const auto to_free = static_cast<double>(info.objects_to_free.value_or(0));
  const bool is_freeing_database = emptied.before > 0 && to_free > kFewKeys && to_free >= emptied_keys / 2;
  const double calls = std::max(calls_of(&Info::flushes_total), is_freeing_database ? 1.0 : 0.0);
  Flush flush = calls > 0 ? AttributeCalls(calls, keys, before, info) : Flush{.is_doubtful = true};
  // Another server's calls may be of any age.
  if (calls == 0 && before.run_id != info.run_id && info.flushes_total > 0) flush.databases = emptied.numbers;
  flush.may_follow = flush.databases.empty() && calls_of(&Info::flushes_total) == 0 && emptied_keys > 0 && to_free > 0;
  return flush;
}
