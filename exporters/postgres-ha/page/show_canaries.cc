// The metrics of the canary sessions and the heartbeats.
#include "common/metric_table.h"
#include "exporters/postgres-ha/page/show_parts.h"

namespace {

const Metric kCanaryInterval("postgres_ha_canary_interval_seconds", Type::kGauge,
                             "How often a new connection to each member is opened.", "pg_cluster");
const Metric kCommit("postgres_ha_heartbeat_commit_duration_seconds", Type::kGauge,
                     "How long the last heartbeat took to commit on the leader.", "pg_cluster", "member");
const Metric kCommitted("postgres_ha_heartbeat_commit_timestamp_seconds", Type::kGauge,
                        "When the last heartbeat was committed.", "pg_cluster", "member");
const Metric kFailed("postgres_ha_heartbeat_failures_total", Type::kCounter,
                     "Heartbeats that were not committed in time although the member accepted writes.", "pg_cluster",
                     "member");

const MetricTable<CanaryStatus, 3> kCanary(
    {"pg_cluster", "target_site", "member"},
    {{"postgres_ha_canary_up", Type::kGauge,
      "Whether the last new connection to the member succeeded. It is also 0 while one hangs, because the postmaster "
      "may hang while open connections work. Absent if the member rejects the exporter or is unreachable from it, "
      "which need not affect clients.",
      &CanaryStatus::up},
     {"postgres_ha_canary_session_duration_seconds", Type::kGauge,
      "How long the last new connection took, from connecting to the result of a query. For a pending connection, how "
      "long it has waited.",
      &CanaryStatus::session_seconds}});

}  // namespace

void ShowCanaries(const ClusterSnapshot& cluster, Samples& out) {
  const std::string& name = cluster.options.name;
  const Duration interval = cluster.sites.at(0).canary_interval;
  if (interval == Duration::zero()) return;
  out.Add(kCanaryInterval, {name}, Seconds(interval));
  for (auto& m : cluster.members) {
    if (!m.responds || m.server.foreign) continue;  // Other series already report these members.
    const CanaryStatus& canary = m.canary;
    kCanary.Add(out, {name, m.id.site, m.label}, canary);
    if (canary.heartbeat_failures) out.Add(kFailed, {name, m.label}, *canary.heartbeat_failures);
    if (canary.committed) out.Add(kCommitted, {name, m.label}, cluster.now.Unix(*canary.committed));
    if (canary.commit_seconds && m.Writable()) out.Add(kCommit, {name, m.label}, *canary.commit_seconds);
  }
}
