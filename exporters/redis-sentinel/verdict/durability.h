#pragma once
#include <optional>
#include <string>

#include "common/json.h"
#include "common/text/json_writer.h"
#include "common/verdict/cause.h"
#include "exporters/redis-sentinel/info.h"
#include "exporters/redis-sentinel/node_settings.h"

// Whether the data of a replication set is meant to last. That alone decides what a loss of it raises.
enum class Durability {
  kCache,     // The key `persistence` is none, or it is a single server that saves nothing.
  kUnknown,   // It is a single server with snapshots, which Redis also makes of a cache by default.
  kPresumed,  // It has an append-only file or replicas.
  kDeclared,  // The key `persistence` says that it must last.
};

// What the master's own set-up suggests. `settings` is null if the exporter could not read them.
Durability ObservedDurability(const Info& master, const NodeSettings* settings, bool has_replicas);
// What the key `persistence` says. Absent if it is not configured.
std::optional<Durability> DeclaredDurability(const std::string& persistence);

JsonValue ToJson(Durability observed);
std::optional<Durability> ReadObservedDurability(JsonView saved);

// The ways in which data vanishes.
enum class Removal {
  kReset,  // A restart, a full copy or a failover has left less data.
  kFlush,
  kEviction,
};

// Returns null if that is normal for such data.
const Cause* CauseOfRemoval(Removal removal, Durability durability);
