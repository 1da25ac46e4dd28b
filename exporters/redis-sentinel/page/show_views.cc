#include "exporters/redis-sentinel/page/show_parts.h"

#include "common/metric_table.h"
#include "exporters/redis-sentinel/verdict/diagnosis/diagnosis.h"
#include "exporters/redis-sentinel/verdict/failover/eligibility.h"

namespace {

const MetricTable<MonitoredMaster, 2> kMonitoredMaster(
    {"sentinel", "master_name"},
    {
        {"redis_sentinel_view_quorum", Type::kGauge,
         "This Sentinel's quorum: how many Sentinels must consider the master down.", &MonitoredMaster::quorum},
        {"redis_sentinel_view_down_after_seconds", Type::kGauge,
         "How long the master must be unresponsive before this Sentinel considers it down.",
         [](const MonitoredMaster& master) { return Seconds(master.down_after); }},
        {"redis_sentinel_view_failover_timeout_seconds", Type::kGauge,
         "This Sentinel's failover-timeout. After an aborted failover it waits twice as long.",
         [](const MonitoredMaster& master) { return Seconds(master.failover_timeout); }},
        {"redis_sentinel_view_config_epoch", Type::kGauge,
         "The version of the configuration that this Sentinel follows. Each failover "
         "creates a new one.",
         &MonitoredMaster::config_epoch},
    });
const Metric kViewMasterDown("redis_sentinel_view_master_down", Type::kGauge,
                             "Whether this Sentinel considers the master down: subjective (in its own view), "
                             "objective (a quorum agrees), disconnected (it has no connection to the master).",
                             "sentinel", "master_name", "kind");
const Metric kLastOk("redis_sentinel_view_master_last_ok_timestamp_seconds", Type::kGauge,
                     "When this Sentinel last received a valid response to PING from the master.", "sentinel",
                     "master_name");
const MetricTable<QuorumCheck, 2> kQuorumCheck(
    {"sentinel", "master_name"},
    {
        {"redis_sentinel_view_ckquorum_ok", Type::kGauge,
         "Whether SENTINEL CKQUORUM succeeds on this Sentinel. It can succeed even if no failover is "
         "possible: see redis_sentinel_failover_possible.",
         [](const QuorumCheck& check) { return check.quorum && check.majority; }},
        {"redis_sentinel_view_usable_sentinels", Type::kGauge,
         "Sentinels that this one does not consider down, itself included.", &QuorumCheck::usable_sentinels},
    });
const Metric kStep("redis_sentinel_view_failover_state", Type::kStateSet,
                   "The step of the failover that this Sentinel leads, or none.", "sentinel", "master_name", "state");
const MetricTable<SetSnapshot, 1> kAgreement(
    {"master_name"},
    {
        {"redis_sentinel_master_addresses", Type::kGauge,
         "How many different masters the Sentinels announce to clients. More than 1: "
         "they disagree.",
         [](const SetSnapshot& set) {
           return set.views.empty() ? std::nullopt : std::optional(set.announced_masters.size());
         }},
        {"redis_sentinel_master_disagreement_seconds_total", Type::kCounter,
         "Lower bound of how long the Sentinels have announced different masters.", &SetSnapshot::disagreement_seconds},
    });
const Metric kMismatch("redis_sentinel_config_mismatch", Type::kGauge,
                       "Whether the Sentinels differ in this setting or in their configuration epoch. deployment: "
                       "some Sentinels know neither the others nor their nodes, so they started apart or "
                       "belong to another deployment.",
                       "master_name", "key");
const Metric kRefused("redis_sentinel_view_replica_ineligible", Type::kStateSet,
                      "Why this Sentinel would not promote the replica; all 0: it would.", "sentinel", "master_name",
                      "node", "reason");

void ExportEachView(const std::string& master_name, const SentinelViews& views, const Now& now, Samples& out) {
  for (auto* view : views) {
    const std::string& sentinel = view->sentinel;
    const MonitoredMaster& m = view->reported.master;
    kMonitoredMaster.Add(out, {sentinel, master_name}, m);
    out.Add(kViewMasterDown, {sentinel, master_name, "subjective"}, m.flags.s_down);
    out.Add(kViewMasterDown, {sentinel, master_name, "objective"}, m.flags.o_down);
    out.Add(kViewMasterDown, {sentinel, master_name, "disconnected"}, m.flags.disconnected);
    out.Add(kLastOk, {sentinel, master_name}, now.Unix(view->begin - m.last_ok_ping));
    out.AddState(kStep, {sentinel, master_name, ""}, kFailoverStates, m.failover_state);
    for (auto& replica : view->reported.replicas)
      if (replica.address.port != 0)
        out.AddState(kRefused, {sentinel, master_name, ToText(replica.address), ""}, kIneligibleReasons,
                     EligibilityName(EligibilityOf(replica, m)));
    if (view->reported.quorum) kQuorumCheck.Add(out, {sentinel, master_name}, *view->reported.quorum);
  }
}

}  // namespace

void ExportViews(const SetSnapshot& set, Samples& out) {
  const std::string& name = set.nodes.master_name;
  ExportEachView(name, set.views, set.nodes.now, out);
  kAgreement.Add(out, {name}, set);
  for (auto& [key, differs] : MismatchesOf(set)) out.Add(kMismatch, {name, key}, differs);
}
