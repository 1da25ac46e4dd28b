// The metrics of replication lag, and of what a failover would lose.
#include "common/metric_table.h"
#include "exporters/postgres-ha/page/show_parts.h"

namespace {

const Metric kLagBytes("postgres_ha_replication_lag_bytes", Type::kGauge,
                       "WAL of the leader that the standby has not received, or not replayed.", "pg_cluster",
                       "target_site", "member", "stage");
const Metric kSiteProspect("postgres_ha_site_prospective_loss_seconds", Type::kGauge,
                           "Writes that would be lost if the leader failed now and the best standby of this site were "
                           "promoted, in seconds.",
                           "pg_cluster", "target_site");
const Metric kDiverged("postgres_ha_member_diverged", Type::kGauge,
                       "Whether the member has WAL that is not in the leader's history. It cannot "
                       "follow the leader without losing it. 0: no such WAL was found.",
                       "pg_cluster", "target_site", "member");

const MetricTable<ReplicationLag, 3> kLag(
    {"pg_cluster", "target_site", "member"},
    {{"postgres_ha_replication_lag_seconds", Type::kGauge,
      "How long the standby has been behind the leader; 0 if it has replayed everything. It keeps growing while the "
      "standby or the link is dead. If the standby was behind already when the exporter started, the true lag may be "
      "larger.",
      &ReplicationLag::replay_seconds},
     {"postgres_ha_prospective_loss_seconds", Type::kGauge,
      "Writes that would be lost if the leader failed now and this standby were promoted, in seconds. These are the "
      "writes that it has not received.",
      &ReplicationLag::loss_seconds},
     {"postgres_ha_prospective_loss_bytes", Type::kGauge,
      "WAL that would be lost if the leader failed now and this standby were promoted.", &ReplicationLag::loss_bytes},
     {"postgres_ha_member_ahead_bytes", Type::kGauge,
      "WAL that a diverged member has beyond the point where the histories diverged, as far as positions show. It may "
      "be the only copy of acknowledged commits.",
      &ReplicationLag::diverged_bytes}});

}  // namespace

void ShowLag(const ClusterSnapshot& snapshot, Samples& out) {
  const std::string& cluster = snapshot.options.name;
  for (auto& m : snapshot.members) {
    const ReplicationLag& lag = m.lag;
    const std::array<std::string_view, 3> labels = {cluster, m.id.site, m.label};
    kLag.Add(out, labels, lag);
    if (lag.replay_bytes) out.Add(kLagBytes, {cluster, m.id.site, m.label, "replay"}, *lag.replay_bytes);
    if (lag.receive_bytes) out.Add(kLagBytes, {cluster, m.id.site, m.label, "receive"}, *lag.receive_bytes);
    if (lag.diverged_bytes) out.Add(kDiverged, labels, *lag.diverged_bytes > 0);
  }
  for (auto& site : snapshot.sites)
    if (const auto seconds = LeastLossOn(snapshot, site.name)) out.Add(kSiteProspect, {cluster, site.name}, *seconds);
}
