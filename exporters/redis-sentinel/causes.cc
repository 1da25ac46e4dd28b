#include "exporters/redis-sentinel/causes.h"

namespace {

// Runbooks.
constexpr char kWritesRefused[] = "RedisWritesRefused";
constexpr char kNoMaster[] = "RedisNoMaster";
constexpr char kFailoverNotPossible[] = "RedisFailoverNotPossible";
constexpr char kNobodyLooking[] = "RedisNobodyLooking";
constexpr char kReplicaMissing[] = "RedisReplicaMissing";
constexpr char kReplicaListWrong[] = "RedisReplicaListWrong";

constexpr Cause kRefusalCauses[] = {
    {"loading", "it is still loading its data", "Wait. INFO persistence shows the remaining time.", kWritesRefused},
    {"aof", "it cannot write its append-only file, most often because the disk is full", "Free space on its disk.",
     "RedisAofWriteFailing"},
    {"memory", "it has reached maxmemory and cannot evict any key", "Raise maxmemory, or delete keys.",
     "RedisMemoryNearLimit"},
    {"paused", "its clients are paused", "Run CLIENT UNPAUSE there.", kWritesRefused},
    {"failover", "it is waiting for a FAILOVER command to finish", "Run FAILOVER ABORT there if it does not end.",
     kWritesRefused},
    {"shutdown", "it is waiting for its replicas before it shuts down", "Start it again, or promote a replica.",
     kWritesRefused},
    {"replicas", "it has fewer replicas than min-replicas-to-write requires", "Start the missing replicas.",
     kWritesRefused},
    {"rdb", "it could not save its data to disk (RDB)", "Free space on its disk, then run BGSAVE there.",
     "RedisRdbFailing"},
    {"cluster", "it is in cluster mode and rejects commands with CLUSTERDOWN", "Restart it with cluster-enabled no.",
     kWritesRefused},
    {"canary", "it responds, but the canary's writes fail", "Read the log of the node.", kWritesRefused},
};

constexpr Cause kObstacles[] = {
    {"no_sentinel", "no Sentinel responds", "", "RedisNoSentinelAnswers"},
    {"no_quorum", "fewer Sentinels respond than the quorum requires", "", kFailoverNotPossible},
    {"no_majority", "only a minority of the Sentinels responds", "", kFailoverNotPossible},
    {"tilt", "the Sentinels are in TILT: their clocks jumped, or they were frozen", "Wait. TILT ends after 30 s.",
     kFailoverNotPossible},
    {"disagreement", "the Sentinels disagree on which node is the master", "", "RedisSentinelsDisagree"},
    {"no_eligible_replica", "no replica is eligible for promotion", "", kFailoverNotPossible},
    {"unsynced_replica",
     "the replica that would be promoted has not completed its synchronization, so it may lack some or all data", "",
     kFailoverNotPossible},
    {"pause", "the last attempt failed, and the Sentinels wait for twice failover-timeout before the next",
     "Run SENTINEL FAILOVER on one Sentinel, which is not delayed.", "RedisFailoverAborted"},
    {"not_promoted",
     "the last promotion timed out although the replica was healthy, so the Sentinels' user may lack a right", "",
     kFailoverNotPossible},
    {"overdue",
     "the failover is overdue, so the Sentinels may lack the right to query each other or to promote a replica", "",
     kFailoverNotPossible},
};

}  // namespace

constexpr Cause kNotRunning{"not_running", "the connection is refused, so Redis is not running", "Start Redis there.",
                            kNoMaster};
constexpr Cause kMasterUnresponsive{"silent", "it does not respond", "", kNoMaster};
constexpr Cause kIsReplica{"is_replica", "it should be the master, but it is a replica", "", kNoMaster};

constexpr Cause kRejectsExporter{"refuses_exporter", "it rejects the exporter's login or command",
                                 "Correct the exporter's user or password for Redis.", kNobodyLooking};
constexpr Cause kPathBlocked{
    "way_closed",
    "it responds to most Sentinels but not to the exporter, so the path is blocked or slower than query_timeout", "",
    kNobodyLooking};
constexpr Cause kNotMonitored{"not_monitored", "none of the responding Sentinels monitors it", "", kNobodyLooking};

constexpr Cause kUnclear{"unclear", "the exporter cannot tell from this version's INFO whether it accepts writes", "",
                         kNobodyLooking};

constexpr Cause kUnfamiliarErrors{
    "unfamiliar_errors", "it returns an error that the exporter does not know, and has accepted no write since",
    "Try a write. The canary would settle this automatically.", kNobodyLooking};
constexpr Cause kClusterMode{"cluster_mode",
                             "it is in cluster mode, where INFO does not show whether writes are accepted",
                             "Restart it with cluster-enabled no, or enable the canary.", kNobodyLooking};

constexpr Cause kSecondMaster{"second_master", "it accepts writes, although another node is the master", "",
                              "RedisSplitBrain"};

constexpr Cause kUnannouncedMaster{
    "works_elsewhere", "it accepts writes, but the Sentinels send clients to an address that does not respond",
    "Point the Sentinels at it with SENTINEL REMOVE and MONITOR, as the runbook describes.", kNoMaster};

constexpr Cause kRespondsSlowly{"slow", "it responds slowly", "", kNobodyLooking};
constexpr Cause kTooManyClients{"no_room", "it has reached maxclients and refuses new connections",
                                "Check CLIENT LIST for their source, or raise maxclients.", "RedisClientsNearLimit"};
constexpr Cause kForeignServer{
    "foreign", "it holds a different data set, so its address was reused or it belongs to another deployment", "",
    kReplicaListWrong};
constexpr Cause kNodeUnresponsive{"node_silent", "it does not respond", "", kReplicaMissing};
constexpr Cause kNotReplicating{"not_following", "it is not connected to the master", "", kReplicaMissing};
constexpr Cause kWritableReplica{"writable_replica", "it is a replica but accepts writes, which never reach the master",
                                 "Run CONFIG SET replica-read-only yes there.", kReplicaMissing};
constexpr Cause kStaleEntry{"stale_entry",
                            "the Sentinels still list this address, but the replica has moved or was replaced",
                            "Run SENTINEL RESET on one Sentinel after the other.", kReplicaListWrong};
constexpr Cause kLostData{"lost_data", "it lost data in the last five minutes", "", "RedisDatasetReset"};
constexpr Cause kListedTwice{
    "listed_twice",
    "a Sentinel lists it twice, so a failover may make it a replica of itself and that Sentinel may fail to restart",
    "Run SENTINEL RESET on one Sentinel after the other.", kReplicaListWrong};

const Cause* FindCause(std::span<const Cause> causes, std::string_view name) {
  for (auto& cause : causes)
    if (cause.name == name) return &cause;
  return nullptr;
}

const Cause* CauseOfRefusal(std::string_view reason) { return FindCause(kRefusalCauses, reason); }

std::span<const Cause> FailoverObstacles() { return kObstacles; }

std::vector<IncidentKind> IncidentKinds() {
  return {
      {"restart", " was restarted, without a failover"},
      {"failover_not_elected", " was not failed over: the Sentinels elected no leader", "RedisFailoverAborted"},
      {"failover_no_good_replica", " was not failed over: no replica could be promoted", "RedisFailoverAborted"},
      {"failover_replica_timeout", " was not failed over: the chosen replica was not promoted in time",
       "RedisFailoverAborted"},
      {"failover_aborted", " was not failed over: the Sentinels aborted the attempt, and their log has the reason",
       "RedisFailoverAborted"},
      {"reconfiguration_timeout", " was failed over, but some replicas did not follow the new master in time",
       "RedisFailoverAborted"},
      // These two have a counter for each node instead.
      {"older_data", " lost the writes since its last snapshot", "RedisDatasetReset", true, false},
      {"dataset_reset", " lost at least half of its keys: DATA LOST", "RedisDatasetReset", false, false},
  };
}
