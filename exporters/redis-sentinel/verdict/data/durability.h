#pragma once
#include <optional>
#include <string_view>

#include "common/json.h"
#include "common/text/json_writer.h"
#include "common/verdict/cause.h"
#include "exporters/redis-sentinel/info.h"
#include "exporters/redis-sentinel/node_settings.h"
#include "exporters/redis-sentinel/options.h"

// Whether the data of a replication set is meant to last. That alone decides what a loss of it raises.
enum class Durability {
  kCache,     // The user says so, or it has no append-only file and evicts any key, or is alone and saves nothing.
  kUnknown,   // It is a single server with snapshots, which Redis also makes of a cache by default.
  kPresumed,  // It has an append-only file or replicas.
  kDeclared,  // The key `persistence` says that it must last.
};

// What the master's own set-up suggests. `settings` is null if the exporter could not read them.
Durability ObservedDurability(const Info& master, const NodeSettings* settings, bool has_replicas);
// What the keys `persistence` and `transient` say of the whole server, if anything.
std::optional<Durability> DeclaredDurability(const DeploymentOptions& options);

JsonValue ToJson(Durability observed);
std::optional<Durability> ReadObservedDurability(JsonView saved);

// The ways in which data vanishes.
enum class Removal {
  kReset,          // A restart, a full copy or a failover has left at most half of the keys.
  kPossibleReset,  // Another server lacks a quarter of the keys or of the memory. It may be a copy.
  kOlderData,      // A restart has lost the writes since the last snapshot.
  kFlush,
  kPartialFlush,  // It may have hit only a cache, or an unused database.
  kMassEviction,
  kPossibleEviction,  // Half of the keys have gone while Redis evicted, but it may have taken only cached ones.
  kEviction,
  kFailover,     // The new master lacks writes that the former one had confirmed.
  kStaleMaster,  // A former member has returned as the master, without the writes since it left.
  kCanary,       // The canary's counter has gone back.
};

// What a removal raises. A cause is null if that is normal for such data, as everything is for a cache.
struct RemovalRule {
  Removal removal;
  std::string_view name;      // In the state file.
  std::string_view occasion;  // Follows "after".
  const Cause *if_unknown, *if_presumed, *if_declared;
};

const RemovalRule& RuleOf(Removal removal);
std::optional<Removal> ReadRemoval(JsonView saved);
const Cause* CauseOfRemoval(Removal removal, Durability durability);
