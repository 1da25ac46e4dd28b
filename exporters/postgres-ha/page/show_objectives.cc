#include "exporters/postgres-ha/page/show_parts.h"

#include "common/metric_table.h"

namespace {

const Metric kFailoverTime("postgres_ha_failover_time_seconds", Type::kGauge,
                           "How long the cluster's failover manager may take to restore writes, as "
                           "configured with failover_time.",
                           "pg_cluster");
const Metric kExpectedMembers("postgres_ha_expected_members", Type::kGauge,
                              "How many members the site should have: as configured, or as many as are known "
                              "(configured, listed by Patroni, seen within forget_after). A member that was shut down "
                              "and is no longer listed by Patroni is not expected while that cluster has another "
                              "standby.",
                              "pg_cluster", "target_site");

const MetricTable<Objectives, 1> kObjectives({"pg_cluster"}, {
    {"postgres_ha_replication_lag_objective_seconds", Type::kGauge,
     "Objective: how far a standby may be behind.", &Objectives::replication_lag_seconds},
    {"postgres_ha_connections_objective_ratio", Type::kGauge,
     "Objective: which share of max_connections, without the reserved ones, may be in use.",
     &Objectives::connections_ratio},
    {"postgres_ha_application_connection_limit", Type::kGauge,
     "Objective: how many sessions one application may open. Absent if none is configured.",
     &Objectives::application_connections},
    {"postgres_ha_slot_retained_objective_bytes", Type::kGauge,
     "Objective: how much WAL a slot may retain.", &Objectives::slot_retained_bytes},
    {"postgres_ha_oldest_transaction_objective_seconds", Type::kGauge,
     "Objective: how long a transaction may be open.", &Objectives::transaction_seconds},
    {"postgres_ha_clock_offset_objective_seconds", Type::kGauge,
     "Objective: how far a server's clock may be from the exporter's.", &Objectives::clock_offset_seconds},
});

}  // namespace

void ShowObjectives(const ClusterSnapshot& cluster, Samples& out) {
  const DataSetOptions& options = cluster.options;
  kObjectives.Add(out, {options.name}, options.objectives);
  std::optional<Duration> failover_time;
  for (auto& site : options.sites) {
    failover_time = std::max(failover_time, site.failover_time);
    const auto known = std::ranges::count_if(cluster.members, [&](auto& m) { return m.id.site == site.name && !m.retired; });
    out.Add(kExpectedMembers, {options.name, site.name}, site.expected_members.value_or(static_cast<int>(known)));
  }
  if (failover_time) out.Add(kFailoverTime, {options.name}, Seconds(*failover_time));
}
