#pragma once
#include <optional>

#include "exporters/redis-sentinel/verdict/watched.h"

// A lower bound of how far a replica is behind the announced master.
struct ReplicaLag {
  double bytes, seconds;
};
// Absent if the lag is unknown.
std::optional<ReplicaLag> LagOf(const WatchedNode& replica, const WatchedNodes& nodes);

// Whether the replica needs or is loading a full copy of the data. Sentinel would promote it all the same.
bool IsCopying(const WatchedNodes& nodes, const std::string& name);
