#pragma once
#include <string>
#include <vector>

#include "exporters/redis-sentinel/verdict/dataset_watch.h"

// What clients have flushed between two polls. Redis counts the calls, but does not say which database FLUSHDB emptied.
struct Flush {
  DatabaseNumbers databases = {};  // Without the transient ones.
  bool is_of_all = false;          // The command was FLUSHALL.
  bool is_hidden = false;          // The keys were back by the second poll.
  bool is_inferred = false;        // The numbers of keys do not show which database was hit.
  bool is_doubtful = false;        // Other databases may explain the calls as well.
  bool may_follow = false;         // Keys are still being freed, so compare the next poll with `before` again.
};

Flush FindFlush(const Dataset& before, const Info& info, const std::vector<std::string>& transient,
                double now_unix_seconds);
