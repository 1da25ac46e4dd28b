#include "exporters/redis-sentinel/verdict/data/flush.h"

#include <algorithm>
#include <cmath>

#include "common/verdict/lost_data.h"

Flush FindFlush(const Dataset& before, const Info& info, const TransientList& transient, bool has_canary,
                double now_unix_seconds) {
  constexpr long long kMaxCanaries = 2;  // They are in database 0, and each of two exporters has its own.
  const bool is_new = HasStartedSince(before, info, now_unix_seconds);
  const auto calls_of = [&](Info::Number Info::*counter) {
    return is_new ? AsDouble(info.*counter) : CountSince(before, info, counter);
  };
  // Redis counts a change for each key that is flushed or written. A snapshot or a restart resets that count.
  const bool has_count = before.run_id == info.run_id && before.rdb_last_save_unix == info.rdb_last_save_unix &&
                         before.unsaved_changes && info.unsaved_changes >= before.unsaved_changes;
  double changes = has_count ? CountSince(before, info, &Info::unsaved_changes) : HUGE_VAL;

  DatabaseNumbers lasting, emptied;
  double cleared_caches = 0, cleared_keys = 0, emptied_keys = 0;
  bool has_cache = false, may_have_refilled_cache = false;
  for (const Database& database : *before.databases) {
    const double had = AsDouble(database.keys), has = CountKeys(*info.databases, {database.number}).all;
    const bool is_emptied = had > 0 && has <= had / 2;
    const long long canaries = has_canary && database.number == 0 ? std::min(database.expires, kMaxCanaries) : 0;
    if (IsTransient(transient, std::to_string(database.number))) {
      has_cache |= had > 0;
      may_have_refilled_cache |= had > kFewKeys && changes >= had + has;
      if (!is_emptied) continue;
      ++cleared_caches;
      cleared_keys += had;
      changes -= had + has;
    } else if (database.keys > canaries) {
      lasting.insert(database.number);
      if (!is_emptied) continue;
      emptied.insert(database.number);
      emptied_keys += had;
    }
  }
  if (calls_of(&Info::full_flushes_total) > 0) return {.databases = lasting, .is_proven = true};

  // Since 7.4, Redis counts a flush only once its keys are freed, and never if the client has left by then.
  const double to_free = AsDouble(info.objects_to_free) - AsDouble(before.objects_to_free) - cleared_keys;
  const bool is_freeing_database = !emptied.empty() && to_free > kFewKeys && to_free >= emptied_keys / 2;
  const double calls = std::max(calls_of(&Info::flushes_total), is_freeing_database ? 1.0 : 0.0);
  // Another server's calls may be of any age.
  if (calls == 0 && before.run_id != info.run_id && info.flushes_total > 0)
    return {.databases = emptied, .is_inferred = true};
  if (calls == 0) return {.may_follow = emptied_keys + cleared_keys > 0 && info.objects_to_free > 0};

  // The few keys of a cache also come and go without a flush, so they explain no call that has freed much memory.
  const bool is_unexplained = calls > cleared_caches || (has_count && cleared_keys <= kFewKeys &&
                                                         HasShrunk(before.memory_bytes, MemoryBytes(info)));
  // Unless one is empty, any database may have been hit that clients can have filled again.
  DatabaseNumbers hit = emptied;
  for (const int number : lasting)
    if (emptied.empty() && is_unexplained && changes >= CountKeys(*before.databases, {number}).all) hit.insert(number);

  // While the exporter was stopped, a cache may have been cleared and filled again.
  const bool was_watched = before.run_id == info.run_id && !before.is_from_state_file;
  const bool is_not_of_cache = (cleared_caches == 0 || is_freeing_database) && (was_watched || transient.empty());
  const bool shows_in_keys = emptied_keys > kFewKeys;
  const bool shows_in_memory = before.run_id == info.run_id && !may_have_refilled_cache &&
                               HasShrunk(ExpectedMemoryBytes(before, info, transient), MemoryBytes(info));
  const bool is_seen = emptied.empty() ? !has_cache && lasting.size() == 1 : emptied == lasting;
  return {.databases = hit,
          .is_proven = is_seen && is_not_of_cache && (shows_in_keys || shows_in_memory),
          .is_inferred = !shows_in_keys || !is_not_of_cache || static_cast<double>(hit.size()) > calls};
}
