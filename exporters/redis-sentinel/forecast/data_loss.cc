// The upper bound of the writes that a failure of the master would lose.
#include <algorithm>
#include <cmath>

#include "common/verdict/words.h"
#include "exporters/redis-sentinel/forecast/failure_scenario.h"

namespace {

constexpr double kSyncedAofLossSeconds = 2;     // With appendfsync everysec, Redis postpones a write for up to 2 s.
constexpr double kUnsyncedAofLossSeconds = 30;  // Linux writes dirty pages after 30 s.
constexpr double kDemotionSeconds = 11;         // Until the Sentinels turn a returning master into a replica.

// The writes that a replica may lack, in seconds. Commits do not wait for it, so one that had all writes of the
// master's last poll may still lack those since.
std::optional<double> LossOf(const Scenario& scenario, const std::string& replica) {
  const auto lag = LagOf(scenario.set.nodes.all.at(replica), scenario.set.nodes);
  if (!lag || !lag->high_seconds) return {};
  const Info::Seconds& disconnected = scenario.InfoOf(replica).link_down;
  return std::max(
      {*lag->high_seconds, Seconds(scenario.set.options.look_interval), disconnected ? Seconds(*disconnected) : 0});
}

// Sentinel takes the connected replica with the highest offset, unless it prefers a disconnected one.
std::optional<double> FailoverLoss(const Scenario& scenario, const NodeNames& candidates) {
  std::optional<double> connected, disconnected;
  for (auto& name : candidates) {
    const auto loss = LossOf(scenario, name);
    if (!loss) return {};
    if (scenario.KeepsReplicating(name))
      connected = std::min(connected.value_or(*loss), *loss);
    else
      disconnected = std::max(disconnected, loss);
  }
  return std::max(connected, disconnected);
}

// A node that loaded a full copy without writing it to disk may have an unrelated snapshot, or none. Its snapshot
// counts only if it was saved while the node was known to be the master.
std::optional<double> SnapshotAgeSeconds(const Scenario& scenario, const std::string& name) {
  const Info& master = scenario.InfoOf(name);
  if (!master.server_time_microseconds || !master.rdb_last_save_unix) return {};
  // Both times are from the node's own clock.
  const double age = std::floor(static_cast<double>(*master.server_time_microseconds) / 1e6) -
                     static_cast<double>(*master.rdb_last_save_unix);
  const WatchedNode& node = scenario.set.nodes.all.at(name);
  const bool saved_as_master = node.master_since && age + 1 < Seconds(scenario.Polled(name) - *node.master_since);
  return !node.was_diskless || saved_as_master ? std::optional(age) : std::nullopt;
}

// A master that returns within down-after keeps its role, and the replicas copy whatever it loaded from disk. Returns
// the writes that this would lose after a crash, in seconds.
std::optional<double> CheckQuickReboot(const Scenario& scenario, Checklist& list) {
  const std::string& name = scenario.set.nodes.announced;
  const Info& master = scenario.InfoOf(name);
  const NodeSettings settings = scenario.SettingsOf(name);
  const std::string& promised = scenario.set.options.persistence;
  auto met = [&](const std::string& evidence, double loss_seconds) {
    list.Met(kQuickReboot, evidence, scenario.Polled(name));
    return loss_seconds;
  };
  if (master.has_config_file == false && scenario.HadFailover()) {
    list.Unknown(kQuickReboot, name + " has no configuration file, so it may restart as a replica of its own replica.",
                 "Start it with a configuration file that it can rewrite, or switch over first.");
    return {};
  }
  if (scenario.set.durability == Durability::kCache)
    return met("The data is a cache, so the master may restart empty.", 0);
  // The first rewrite creates the file, after a full copy or after the setting was switched on.
  if (master.aof_enabled == true && (master.aof_rewriting == true || master.aof_rewrite_ok == false)) {
    list.Unknown(kQuickReboot, "The append-only file of " + name + " is being rewritten, or its last rewrite failed.",
                 "Wait for the rewrite to end. After a failure, read its log and run BGREWRITEAOF.");
    return {};
  }
  if (master.aof_enabled == true && settings.syncs_aof == true)
    return met("The master would reload its append-only file.", kSyncedAofLossSeconds);
  if (master.aof_enabled == true)
    return met(
        "The master would reload its append-only file. With appendfsync no, a crash costs 30 s of writes; "
        "read_settings: true checks that setting.",
        kUnsyncedAofLossSeconds);
  if (settings.saves_snapshots == false) {
    list.Failed(kQuickReboot,
                name +
                    " has no persistence. If it restarts before the failover, the replicas copy its empty data set. "
                    "Switch over first, or set persistence: none for a cache (SENTINEL_PERSISTENCE).",
                scenario.Polled(name), After::kByHand);
  } else if (!settings.saves_snapshots && promised != "rdb" && promised != "any") {
    list.Unknown(kQuickReboot, name + " has no append-only file, so a restart may empty it and its replicas.",
                 "Set persistence to rdb or none (SENTINEL_PERSISTENCE), or grant the exporter +config|get and set "
                 "read_settings: true (SENTINEL_READ_SETTINGS).");
  } else if (const std::optional<double> age = SnapshotAgeSeconds(scenario, name); !age) {
    list.Unknown(kQuickReboot, "The age of the snapshot on " + name + " is unknown.", "Run BGSAVE on it.");
  } else {
    const double loss = master.unsaved_changes == 0 ? 0 : std::max(1.0, *age);
    return met("The master would reload its snapshot. A crash costs the last " + RoundedInWords(loss) +
                   " of writes; BGSAVE or appendonly yes reduces that.",
               loss);
  }
  return {};
}

// A master that returns just after the promotion is writable until it is demoted, and the Sentinel on its machine
// announces it at first. Returns the writes that this would lose, in seconds.
double CheckFormerMaster(const Scenario& scenario, Checklist& list) {
  const std::string& name = scenario.set.nodes.announced;
  if (scenario.set.options.standalone()) return 0;  // No Sentinel sends clients there.
  // With min-replicas-to-write, it accepts writes only until the Sentinels have reconfigured the other replicas.
  if (scenario.InfoOf(name).good_replicas) return kReconnectSeconds;
  if (scenario.set.durability == Durability::kCache) return 0;
  list.Met("former_master",
           "If " + name + " returns during the failover, it accepts and then discards up to " +
               RoundedInWords(kDemotionSeconds) + " of writes; min-replicas-to-write 1 reduces that.",
           scenario.Polled(name));
  return kDemotionSeconds;
}

std::string WhyLossIsLarge(const Scenario& scenario, double reboot_seconds, double failover_seconds) {
  const double objective = scenario.set.options.rpo_objective_seconds;
  if (failover_seconds > objective) return "The replica that would be promoted is behind: let it catch up first.";
  if (reboot_seconds <= objective)
    return "A master that returns during the failover discards its writes: switch over first.";
  if (scenario.MasterInfo().aof_enabled == true)
    return "A crash would lose the writes since the last fsync: switch over first.";
  return "A crash would lose the writes since the last snapshot: run BGSAVE on the master first.";
}

}  // namespace

LossBound CheckDataLoss(const Scenario& scenario, const NodeNames& candidates, Checklist& list) {
  if (scenario.set.nodes.Answer(scenario.set.nodes.announced) == nullptr) return {};
  const std::optional<double> reboot = CheckQuickReboot(scenario, list);
  const std::optional<double> failover = FailoverLoss(scenario, candidates);
  const double former_master = CheckFormerMaster(scenario, list);
  if (!reboot || !failover) return {};
  const double seconds = std::max({*reboot, *failover, former_master});
  if (seconds <= scenario.set.options.rpo_objective_seconds) return {.seconds = seconds};
  return {.seconds = seconds, .excess = " " + WhyLossIsLarge(scenario, *reboot, *failover)};
}
