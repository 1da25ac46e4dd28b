#include "exporters/redis-sentinel/page/show_parts.h"

#include "common/metric_table.h"
#include "exporters/redis-sentinel/verdict/diagnosis/diagnosis.h"

namespace {

const Metric kLink("redis_sentinel_replication_link_up", Type::kGauge,
                   "Whether the replica is connected to this master.", "master_name", "node");
const Metric kLinkDown("redis_sentinel_replication_link_down_timestamp_seconds", Type::kGauge,
                       "When the replica lost the connection to its master, to the second. Absent: it is "
                       "connected.",
                       "master_name", "node");
const Metric kLastIo("redis_sentinel_replication_last_io_timestamp_seconds", Type::kGauge,
                     "When the replica last received data from its master, to the second. Absent: it is not "
                     "connected.",
                     "master_name", "node");
const Metric kAcknowledged("redis_sentinel_replication_acknowledged_timestamp_seconds",
                           Type::kGauge,
                           "When the replica last acknowledged data, to the second, as reported by the master.",
                           "master_name", "node");
const Metric kSync("redis_sentinel_replication_sync_in_progress", Type::kGauge,
                   "Whether the replica is in a full resync.", "master_name", "node");
const MetricTable<ReplicaLag, 2> kLag({"master_name", "node"}, {
    {"redis_sentinel_replication_lag_bytes", Type::kGauge,
     "Lower bound of the data that the master had written and the replica had not received at the "
     "last poll.",
     &ReplicaLag::bytes},
    {"redis_sentinel_replication_lag_seconds", Type::kGauge,
     "Lower bound of the age of the oldest write that the replica had not received at the "
     "last poll.",
     &ReplicaLag::seconds},
});
const Metric kLocalWrites("redis_sentinel_replication_local_writes_total", Type::kCounter,
                          "Changes that clients made on a writable replica, while they were a third or more of all "
                          "changes. They reach no other node.",
                          "master_name", "node");
const Metric kHeadroom("redis_sentinel_replication_backlog_headroom_seconds", Type::kGauge,
                       "How long a replica may be disconnected without a full resync: the size of the "
                       "master's backlog divided by its write rate of about the last minute.",
                       "master_name");

}  // namespace

void ShowReplicas(const SetSnapshot& set, Samples& out) {
  const WatchedNodes& nodes = set.nodes;
  for (auto& [name, replica] : nodes.all) {
    const Info* info = nodes.Answer(name);
    if (info == nullptr || info->role != Role::kReplica) continue;
    const std::array<std::string_view, 2> labels = {nodes.master_name, name};
    auto since = [&, seen = replica.end](const Metric<2>& metric, const Info::Seconds& age) {
      if (age) out.Add(metric, labels, nodes.now.Unix(seen) - static_cast<double>(age->count()));
    };
    if (info->link_up) out.Add(kLink, labels, *info->link_up && !IsForeign(nodes.all, name));
    if (info->sync_in_progress) out.Add(kSync, labels, *info->sync_in_progress);
    out.Add(kLocalWrites, labels, replica.local_writes.total());
    since(kLastIo, info->last_io);
    since(kLinkDown, info->link_down);
    if (auto lag = LagOf(replica, nodes)) kLag.Add(out, labels, *lag);
  }
  for (auto& name : set.node_names)
    if (IsVouchedFor(set, name)) out.Add(kLink, {nodes.master_name, name}, 1);
}

void ShowMaster(const WatchedNodes& nodes, Samples& out) {
  const Info* info = nodes.Answer(nodes.announced);
  if (info == nullptr || info->role != Role::kMaster) return;
  const WatchedNode& node = nodes.all.at(nodes.announced);
  if (info->replicas)
    for (auto& replica : *info->replicas)
      if (std::string name = ToText(replica.address); replica.lag_seconds && nodes.all.count(name))
        out.Add(kAcknowledged, {nodes.master_name, name},
                nodes.now.Unix(node.end) - static_cast<double>(*replica.lag_seconds));
  if (const auto seconds = BacklogSeconds(node)) out.Add(kHeadroom, {nodes.master_name}, *seconds);
}
