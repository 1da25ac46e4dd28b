#include "exporters/redis-sentinel/verdict/data/durability.h"

#include <algorithm>
#include <string_view>
#include <utility>

#include "exporters/redis-sentinel/causes.h"

namespace {

constexpr std::pair<Durability, std::string_view> kObservedNames[] = {
    {Durability::kCache, "cache"}, {Durability::kUnknown, "unknown"}, {Durability::kPresumed, "presumed"}};

// A client asks for a flush, and the operator has allowed evictions. So these page only on the operator's word.
constexpr RemovalRule kRemovalRules[] = {
    {Removal::kReset, "lost_data", "a restart or a change of master", &kUndeclaredLoss, &kLostData, &kLostData},
    {Removal::kPossibleReset, "may_be_empty", "a change of server", &kUndeclaredLoss, &kUndeclaredLoss,
     &kUndeclaredLoss},
    {Removal::kOlderData, "older_data", "a restart from an older snapshot", &kUndeclaredLoss, &kLostData, &kLostData},
    {Removal::kFlush, "data_flushed", "FLUSHDB or FLUSHALL", &kUnclearFlush, &kUnclearFlush, &kFlushed},
    {Removal::kPartialFlush, "flushed", "the flush of a database", &kUnclearFlush, &kUnclearFlush, &kUnclearFlush},
    {Removal::kMassEviction, "most_evicted", "evictions at maxmemory", &kUndeclaredLoss, &kUndeclaredLoss, &kLostData},
    {Removal::kPossibleEviction, "may_be_evicted", "evictions", &kUndeclaredLoss, &kUndeclaredLoss, &kUndeclaredLoss},
    {Removal::kEviction, "evicted", "evictions at maxmemory", nullptr, nullptr, &kEvicted},
    {Removal::kFailover, "writes_lost", "a change of master", &kWritesLost, &kWritesLost, &kWritesLost},
    {Removal::kStaleMaster, "stale_master", "the return of a former member", &kWritesLost, &kWritesLost, &kWritesLost},
    {Removal::kCanary, "canary", "a restart or a change of master", &kUndeclaredLoss, &kWritesLost, &kWritesLost}};

}  // namespace

Durability ObservedDurability(const Info& master, const NodeSettings* settings, bool has_replicas) {
  const bool is_alone_without_snapshots = !has_replicas && settings != nullptr && settings->saves_snapshots == false;
  const bool evicts_any_key = master.memory_policy.starts_with("allkeys-");
  if (master.aof_enabled == false && (evicts_any_key || is_alone_without_snapshots)) return Durability::kCache;
  return has_replicas || master.aof_enabled == true ? Durability::kPresumed : Durability::kUnknown;
}

std::optional<Durability> DeclaredDurability(const DeploymentOptions& options) {
  if (!options.persistence.empty()) return options.persistence == "none" ? Durability::kCache : Durability::kDeclared;
  return std::ranges::count(options.transient, "*") > 0 ? std::optional(Durability::kCache) : std::nullopt;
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

const RemovalRule& RuleOf(Removal removal) { return *std::ranges::find(kRemovalRules, removal, &RemovalRule::removal); }

std::optional<Removal> ReadRemoval(JsonView saved) {
  for (const RemovalRule& rule : kRemovalRules)
    if (saved.String() == rule.name) return rule.removal;
  return {};
}

const Cause* CauseOfRemoval(Removal removal, Durability durability) {
  const RemovalRule& rule = RuleOf(removal);
  if (durability == Durability::kCache) return nullptr;
  if (durability == Durability::kUnknown) return rule.if_unknown;
  return durability == Durability::kPresumed ? rule.if_presumed : rule.if_declared;
}
