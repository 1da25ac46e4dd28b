#include "exporters/redis-sentinel/page/show_parts.h"

#include <algorithm>

#include "common/metric_table.h"
#include "exporters/redis-sentinel/causes.h"
#include "exporters/redis-sentinel/verdict/failover/failover_phases.h"

namespace {

const MetricTable<QuorumState, 1> kQuorumState(
    {"master_name"},
    {
        {"redis_sentinel_known_sentinels", Type::kGauge,
         "Sentinels, according to the one that knows the most. A removed Sentinel still counts towards "
         "the majority until SENTINEL RESET.",
         [](const QuorumState& quorum) { return quorum.reachable > 0 ? std::optional(quorum.known) : std::nullopt; }},
        {"redis_sentinel_reachable_sentinels", Type::kGauge, "Sentinels that respond and monitor this master.",
         &QuorumState::reachable},
        {"redis_sentinel_eligible_replicas", Type::kGauge,
         "Replicas that a Sentinel would promote, according to the Sentinel that finds the "
         "fewest. Absent: unknown, because some are hidden (replica-announced no).",
         &QuorumState::eligible_replicas},
    });
const Metric kReplicas(
    "redis_sentinel_known_replicas", Type::kGauge,
    "Replicas, according to the Sentinel that lists the most. The old addresses of replicas that "
    "have moved or were replaced do not count. Without Sentinel: the other configured or discovered nodes.",
    "master_name");
const Metric kPossible("redis_sentinel_failover_possible", Type::kGauge,
                       "Whether the Sentinels could fail the master over now. That needs a quorum and a majority "
                       "outside TILT, and a synchronized replica that they would promote. It is 0 during the pause "
                       "after a failed attempt, and after a promotion that timed out on a healthy replica. SENTINEL "
                       "CKQUORUM checks only quorum and majority. Absent: unknown, or the deployment has no Sentinel.",
                       "master_name");
const Metric kBlocked("redis_sentinel_failover_blocked", Type::kStateSet,
                      "Why no failover is possible: the first reason that applies.", "master_name", "reason");

const MetricTable<ChangeFigures, 1> kLastChange(
    {"master_name"},
    {
        {"redis_sentinel_last_failover_lost_writes", Type::kGauge,
         "Key changes that the old master accepted and the new one lacks, in the last change of master. "
         "Absent: unknown.",
         &ChangeFigures::lost_writes},
        {"redis_sentinel_last_failover_lost_low_writes", Type::kGauge,
         "Lower bound of redis_sentinel_last_failover_lost_writes.", &ChangeFigures::lost_low_writes},
        {"redis_sentinel_last_failover_lost_high_writes", Type::kGauge,
         "Upper bound of redis_sentinel_last_failover_lost_writes. Absent: unknown.", &ChangeFigures::lost_high_writes},
        {"redis_sentinel_last_failover_unreachable_low_seconds", Type::kGauge,
         "Lower bound of how long the Sentinels had not reached the old master when they "
         "announced the new one, in the last failover. Clients on their side of a network "
         "partition had an outage of that length, even if the exporter still reached the "
         "master.",
         &ChangeFigures::unreachable_low_seconds},
        {"redis_sentinel_last_failover_unreachable_high_seconds", Type::kGauge,
         "Upper bound of how long the Sentinels had not reached the old master in the last "
         "failover.",
         &ChangeFigures::unreachable_high_seconds},
    });
const Metric kPhase("redis_sentinel_last_failover_phase_seconds", Type::kGauge,
                    "Phases of the last change of master, from the Sentinels' events: detect (from the failure to "
                    "+sdown), agree (to +odown), elect (to +elected-leader), promote (until the replica is "
                    "instructed to become master), announce (until clients are sent to it). After these: "
                    "reconfigure (to +failover-end) and demote (until the old master is a replica). Absent: no "
                    "event was received in time. A manual failover has no detect or agree phase.",
                    "master_name", "phase");
const Metric kLongestSplitBrain("redis_sentinel_split_brain_longest_seconds", Type::kGauge,
                                "The longest single split brain that has lasted into the last five minutes, or 0.",
                                "master_name");
const Metric kDivergedBytes("redis_sentinel_split_brain_diverged_bytes", Type::kGauge,
                            "During a split brain: the data that the old master has written so far and that will "
                            "be discarded, including pings.",
                            "master_name", "node");
const Metric kDivergedWrites("redis_sentinel_split_brain_diverged_writes", Type::kGauge,
                             "During a split brain: the writes that the old master has accepted so far and that "
                             "will be discarded. A lower bound if that master was restarted or has returned. "
                             "Absent: unknown.",
                             "master_name", "node");

void ExportQuorum(const QuorumState& quorum, const std::string& name, Samples& out) {
  kQuorumState.Add(out, {name}, quorum);
  if (!quorum.failover_possible.IsUnknown()) {
    out.Add(kPossible, {name}, quorum.failover_possible.IsYes());
    for (auto* obstacle : kFailoverObstacles) out.Add(kBlocked, {name, obstacle->name}, obstacle == quorum.obstacle);
  }
  if (quorum.reachable > 0) out.Add(kReplicas, {name}, quorum.replicas);
}

void ExportDivergence(const Departure& former, const std::string& name, Samples& out) {
  if (former.returned()) out.Add(kDivergedWrites, {name, former.node()}, former.returned_writes());
  if (!former.known() || !former.exact()) return;
  if (const auto bytes = former.loss().bytes) out.Add(kDivergedBytes, {name, former.node()}, *bytes);
  if (const auto writes = former.writes(); writes && writes->best)
    out.Add(kDivergedWrites, {name, former.node()}, *writes->best);
}

}  // namespace

void ExportChange(const ChangeFigures& figures, const std::string& master_name, Samples& out) {
  kLastChange.Add(out, {master_name}, figures);
  for (auto phase : kFailoverPhases)
    if (auto known = figures.phase_seconds.find(std::string(phase)); known != figures.phase_seconds.end())
      out.Add(kPhase, {master_name, phase}, known->second);
}

void ExportFailovers(const SetSnapshot& set, Samples& out) {
  const std::string& name = set.nodes.master_name;
  if (set.quorum) ExportQuorum(*set.quorum, name, out);
  auto is_replica = [&](auto& node) { return !IsSame(set.nodes.all, node, set.nodes.announced); };
  if (set.options.standalone() && !set.nodes.announced.empty())
    out.Add(kReplicas, {name}, static_cast<double>(std::ranges::count_if(set.node_names, is_replica)));
  ExportChange(set.last_change, name, out);
  out.Add(kLongestSplitBrain, {name}, set.longest_split_brain_seconds);
  if (set.diverging_master != nullptr) ExportDivergence(*set.diverging_master, name, out);
}
