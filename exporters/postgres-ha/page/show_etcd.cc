// The metrics of the etcd members.
#include "common/metric_table.h"
#include "exporters/postgres-ha/page/show_parts.h"

namespace {

const Metric kEtcdUp("postgres_ha_etcd_up", Type::kGauge,
                 "Whether the etcd member responds in time.", "pg_cluster",
                 "target_site", "endpoint");
const Metric kEtcdInfo("postgres_ha_etcd_info", Type::kInfo, "Version of the etcd member.", "pg_cluster",
                   "target_site", "endpoint", "version");

std::optional<double> ApplyLagEntries(const EtcdLook& look) {
  if (!look.raft_index || !look.raft_applied_index) return std::nullopt;
  return std::max(0LL, *look.raft_index - *look.raft_applied_index);
}

const MetricTable<EtcdLook, 3> kEtcdMember({"pg_cluster", "target_site", "endpoint"}, {
    {"postgres_ha_etcd_healthy", Type::kGauge,
     "Whether the member reports in time that it is healthy: it has a quorum, can commit, and knows of no alarm.",
     &EtcdLook::healthy},
    {"postgres_ha_etcd_has_leader", Type::kGauge, "Whether the etcd member has a leader.", &EtcdLook::has_leader},
    {"postgres_ha_etcd_leader", Type::kGauge, "Whether the member is the leader of etcd.", &EtcdLook::is_leader},
    {"postgres_ha_etcd_database_bytes", Type::kGauge,
     "Size of the member's database file; etcd stops writing at its quota, 2 GiB by default.",
     &EtcdLook::database_bytes},
    {"postgres_ha_etcd_database_used_bytes", Type::kGauge,
     "How much of the database file is in use. Defragmenting frees the rest.", &EtcdLook::database_used_bytes},
    {"postgres_ha_etcd_raft_term", Type::kGauge,
     "The raft term of etcd. It grows with every election.", &EtcdLook::raft_term},
    {"postgres_ha_etcd_apply_lag_entries", Type::kGauge,
     "Log entries that the member has committed but not applied.", ApplyLagEntries},
    {"postgres_ha_etcd_alarms", Type::kGauge,
     "Alarms of etcd (no space, corruption), as this member reports them.", &EtcdLook::alarms},
});

const MetricTable<EtcdHealth, 2> kEtcdOfSite({"pg_cluster", "target_site"}, {
    {"postgres_ha_etcd_endpoints", Type::kGauge,
     "How many etcd members are configured.", [](auto& etcd) { return static_cast<double>(etcd.all.size()); }},
    {"postgres_ha_etcd_quorum", Type::kGauge,
     "Whether etcd has a quorum: 1 if a member is healthy, 0 if no responding member is healthy or has a leader.",
     &EtcdHealth::quorum},
});

void ShowEtcdMember(const std::array<std::string_view, 3>& labels, const EtcdLook& look, Samples& out) {
  out.Add(kEtcdUp, labels, look.answered);
  if (!look.answered) return;
  kEtcdMember.Add(out, labels, look);
  if (!look.version.empty()) out.Add(kEtcdInfo, {labels[0], labels[1], labels[2], look.version}, 1);
}

}  // namespace

void ShowEtcd(const std::string& cluster, const std::string& site, const EtcdHealth& etcd, Samples& out) {
  if (etcd.all.empty()) return;
  for (auto& look : etcd.looks) ShowEtcdMember({cluster, site, look.endpoint}, look, out);
  kEtcdOfSite.Add(out, {cluster, site}, etcd);
}
