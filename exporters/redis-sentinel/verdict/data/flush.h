#pragma once
#include "exporters/redis-sentinel/verdict/data/dataset_watch.h"

// What clients have flushed between two polls. Redis counts the calls, but does not say which database FLUSHDB emptied.
struct Flush {
  DatabaseNumbers databases = {};  // The lasting ones that may have been hit.
  bool is_proven = false;          // Ordinary work does not look like this.
  bool is_inferred = false;        // The numbers of keys do not show which database was hit.
  bool may_follow = false;         // Keys are still being freed, so compare the next poll with `before` again.
};

Flush FindFlush(const Dataset& before, const Info& info, const TransientList& transient, bool has_canary,
                double now_unix_seconds);
