#include "exporters/redis-sentinel/page/show_parts.h"

#include "common/metric_table.h"

namespace {

std::optional<int> IfConfigured(int count) { return count > 0 ? std::optional(count) : std::nullopt; }

const MetricTable<RedisObjectives, 1> kObjectives({"master_name"}, {
    {"redis_sentinel_replication_lag_objective_bytes", Type::kGauge, "Objective: the maximum replication lag.",
     &RedisObjectives::replication_lag_bytes},
    {"redis_sentinel_replication_backlog_objective_seconds", Type::kGauge,
     "Objective: the minimum time for which a replica can be disconnected without needing a full "
     "resync.", &RedisObjectives::backlog_seconds},
    {"redis_sentinel_failover_test_objective_seconds", Type::kGauge,
     "Objective: the maximum time since the last failover, after which a failover should be tested.",
     &RedisObjectives::failover_test_seconds},
    {"redis_sentinel_memory_objective_ratio", Type::kGauge,
     "Objective: the maximum share of maxmemory in use on a node.", &RedisObjectives::memory_ratio},
    {"redis_sentinel_clients_objective_ratio", Type::kGauge,
     "Objective: the maximum share of maxclients in use on a node.", &RedisObjectives::clients_ratio},
});
const Metric kPersistence("redis_sentinel_expected_persistence", Type::kStateSet,
                          "The configured way in which data must survive a restart: aof, rdb, any (either of the "
                          "two), or none. Absent: not configured.",
                          "master_name", "kind");
const MetricTable<DeploymentOptions, 1> kExpectedServers({"master_name"}, {
    {"redis_sentinel_expected_sentinels", Type::kGauge,
     "The configured number of Sentinels.",
     [](const DeploymentOptions& options) { return IfConfigured(options.expected_sentinels); }},
    {"redis_sentinel_expected_replicas", Type::kGauge,
     "The configured number of replicas.",
     [](const DeploymentOptions& options) { return IfConfigured(options.expected_replicas); }},
});

}  // namespace

void ShowRedisObjectives(const DeploymentOptions& options, const std::string& name, Samples& out) {
  kObjectives.Add(out, {name}, options.objectives);
  if (!options.persistence.empty())
    out.AddState(kPersistence, {name, ""}, kPersistences, options.persistence);
  kExpectedServers.Add(out, {name}, options);
}
