#include "exporters/redis-sentinel/verdict/durability.h"

#include <string_view>
#include <utility>

#include "exporters/redis-sentinel/causes.h"

namespace {

constexpr std::pair<Durability, std::string_view> kObservedNames[] = {
    {Durability::kCache, "cache"}, {Durability::kUnknown, "unknown"}, {Durability::kPresumed, "presumed"}};

}  // namespace

Durability ObservedDurability(const Info& master, const NodeSettings* settings, bool has_replicas) {
  if (has_replicas || master.aof_enabled == true) return Durability::kPresumed;
  const bool saves_nothing = master.aof_enabled == false && settings != nullptr && settings->saves_snapshots == false;
  return saves_nothing ? Durability::kCache : Durability::kUnknown;
}

std::optional<Durability> DeclaredDurability(const std::string& persistence) {
  if (persistence.empty()) return {};
  return persistence == "none" ? Durability::kCache : Durability::kDeclared;
}

JsonValue ToJson(Durability observed) {
  for (auto [durability, name] : kObservedNames)
    if (durability == observed) return name;
  return nullptr;
}

std::optional<Durability> ReadObservedDurability(JsonView saved) {
  for (auto [durability, name] : kObservedNames)
    if (saved.String() == name) return durability;
  return {};
}

const Cause* CauseOfRemoval(Removal removal, Durability durability) {
  switch (removal) {
    case Removal::kReset:
      if (durability == Durability::kCache) return nullptr;
      return durability == Durability::kUnknown ? &kUndeclaredLoss : &kLostData;
    // Many caches have replicas or an append-only file, so only the operator's word makes these two a fault.
    case Removal::kFlush:
      return durability == Durability::kDeclared ? &kFlushed : nullptr;
    case Removal::kEviction:
      return durability == Durability::kDeclared ? &kEvicted : nullptr;
  }
  return nullptr;
}
