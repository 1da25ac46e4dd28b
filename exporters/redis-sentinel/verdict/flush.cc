#include "exporters/redis-sentinel/verdict/flush.h"

#include <algorithm>
#include <cmath>
#include <optional>

#include "common/verdict/lost_data.h"

namespace {

constexpr int kDefaultDatabases = 16;
// Workers, expiry and UNLINK remove so many keys in a moment.
constexpr double kFewKeys = 100;

// The keys of one database at both polls.
struct KeyChange {
  int number = 0;
  double before = 0, after = 0;
};
using KeyChanges = std::vector<KeyChange>;

KeyChange ChangeOf(int number, const Dataset& before, const Info& info) {
  return {number, CountKeys(*before.databases, {number}).all, CountKeys(info.databases.value(), {number}).all};
}

bool IsHalved(const KeyChange& change) { return change.before > 0 && change.after <= change.before / 2; }

template <class Predicate>
KeyChanges Those(KeyChanges changes, Predicate is_wanted) {
  std::erase_if(changes, [&](const KeyChange& change) { return !is_wanted(change); });
  return changes;
}

KeyChange SumOf(const KeyChanges& changes) {
  KeyChange sum;
  for (const KeyChange& change : changes) {
    sum.before += change.before;
    sum.after += change.after;
  }
  return sum;
}

DatabaseNumbers NumbersIn(const KeyChanges& changes) {
  DatabaseNumbers numbers;
  for (const KeyChange& change : changes) numbers.insert(change.number);
  return numbers;
}

// Redis counts a change for each key that is flushed or written. Returns the changes beyond those that the numbers of
// keys show. They are unknown after a snapshot or a restart.
std::optional<double> SpareChanges(const Dataset& before, const Info& info) {
  const bool is_comparable = before.run_id == info.run_id && before.rdb_last_save_unix == info.rdb_last_save_unix;
  if (!is_comparable || !before.unsaved_changes || info.unsaved_changes < before.unsaved_changes) return {};
  double spare = 0;
  for (const auto counter : {&Info::unsaved_changes, &Info::expired_keys_total, &Info::evicted_keys_total})
    spare += CountSince(before, info, counter);
  DatabaseNumbers numbers = NumbersOf(*before.databases);
  numbers.merge(NumbersOf(info.databases.value()));
  for (const int number : numbers) {
    const KeyChange change = ChangeOf(number, before, info);
    spare -= std::abs(change.after - change.before);
  }
  return std::max(0.0, spare);
}

// Since 7.4, Redis counts a flush only once its keys are freed, and never if the client has left by then.
bool IsFreeingDatabase(const Info& info, double emptied_keys) {
  const auto to_free = static_cast<double>(info.objects_to_free.value_or(0));
  return to_free > kFewKeys && to_free >= emptied_keys / 2;
}

// Decides which of the databases that must last were hit by so many calls of FLUSHDB.
Flush AttributeCalls(double calls, const KeyChanges& lasting, const KeyChanges& caches, const Dataset& before,
                     const Info& info) {
  constexpr double kMaxDrainedPerFlushedKey = 10;
  constexpr double kMemoryNoiseBytes = 100'000;
  constexpr double kIntactCacheShare = 0.9;
  const std::optional<double> spare = SpareChanges(before, info);
  const auto may_be_flushed = [&](const KeyChange& change) {
    return IsHalved(change) || !spare || *spare >= 2 * std::min(change.before, change.after);
  };
  const KeyChanges emptied_caches = Those(caches, IsHalved);
  // If clients write enough to refill any of the databases, only the memory shows that a long queue is gone.
  const KeyChange cached = SumOf(caches);
  const double kept_share = cached.after < cached.before ? cached.after / cached.before : 1;
  const bool is_previous_poll = before.run_id == info.run_id && !before.is_from_state_file;
  const double expected_bytes = before.memory_bytes * kept_share;
  const bool has_shrunk = HasShrunk(expected_bytes, MemoryBytes(info));
  const bool has_freed = is_previous_poll ? MemoryBytes(info) < expected_bytes - kMemoryNoiseBytes : has_shrunk;
  const bool has_lost_memory = emptied_caches.empty() && has_freed;

  if (const KeyChanges emptied = Those(lasting, IsHalved); !emptied.empty()) {
    // Workers may have drained a queue while a cache was flushed.
    const KeyChanges flushed = spare && !has_lost_memory ? Those(caches, may_be_flushed) : emptied_caches;
    const bool is_drained = calls <= std::ranges::count_if(flushed, &KeyChange::before) &&
                            SumOf(emptied).before <= kMaxDrainedPerFlushedKey * SumOf(flushed).before;
    return is_drained ? Flush() : Flush{.databases = NumbersIn(emptied)};
  }
  const KeyChanges refilled = Those(lasting, may_be_flushed);
  // Workers can free a little memory in a moment, and a cache may have lost only its large keys.
  const bool proves_loss = has_lost_memory && is_previous_poll && has_shrunk && kept_share > kIntactCacheShare;
  if (proves_loss || std::ranges::none_of(caches, may_be_flushed))
    return {.databases = NumbersIn(refilled), .is_hidden = true, .is_doubtful = std::ssize(refilled) > calls};
  // A further call has either hit the cache again, or the queue beside it.
  const bool has_further_call = !emptied_caches.empty() && calls > std::ssize(emptied_caches) && is_previous_poll &&
                                HasShrunk(before.memory_bytes, MemoryBytes(info));
  if (!has_lost_memory && !has_further_call) return {};
  return {.databases = NumbersIn(refilled), .is_hidden = true, .is_doubtful = true};
}

}  // namespace

Flush FindFlush(const Dataset& before, const Info& info, const std::vector<std::string>& transient,
                double now_unix_seconds) {
  KeyChanges lasting, caches;
  for (const Database& database : WithoutTransient(*before.databases, transient))
    if (IsInUse(database)) lasting.push_back(ChangeOf(database.number, before, info));
  DatabaseNumbers known = before.used;
  for (int number = 0; number < kDefaultDatabases; ++number) known.insert(number);  // A cache may never have had a key.
  known.merge(NumbersOf(*before.databases));
  known.merge(NumbersOf(info.databases.value()));
  for (const int number : known)
    if (IsTransient(transient, std::to_string(number))) caches.push_back(ChangeOf(number, before, info));
  const KeyChanges emptied = Those(lasting, IsHalved);

  const bool is_new = HasStartedSince(before, info, now_unix_seconds);
  const auto calls_of = [&](Info::Number Info::*counter) {
    return is_new ? static_cast<double>((info.*counter).value_or(0)) : CountSince(before, info, counter);
  };
  if (calls_of(&Info::full_flushes_total) > 0) return {.databases = NumbersIn(lasting), .is_of_all = true};
  if (const double calls = calls_of(&Info::flushes_total); calls > 0)
    return AttributeCalls(calls, lasting, caches, before, info);

  const double emptied_keys = SumOf(emptied).before + SumOf(Those(caches, IsHalved)).before;
  Flush flush;
  if (!emptied.empty() && IsFreeingDatabase(info, emptied_keys))
    flush = AttributeCalls(1, lasting, caches, before, info);
  // The calls that another server has counted may be of any age.
  const bool lacks_much = SumOf(emptied).before > kFewKeys || HasShrunk(before.memory_bytes, MemoryBytes(info));
  if (flush.databases.empty() && before.run_id != info.run_id && info.flushes_total > 0 && lacks_much)
    flush = {.databases = NumbersIn(emptied), .is_doubtful = true};
  flush.may_follow = flush.databases.empty() && emptied_keys > 0 && info.objects_to_free > 0;
  return flush;
}
