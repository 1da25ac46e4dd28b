#include "exporters/redis-sentinel/causes.h"

namespace {

// Runbooks.
constexpr char kWritesRefused[] = "RedisWritesRefused";
constexpr char kNoMaster[] = "RedisNoMaster";
constexpr char kFailoverNotPossible[] = "RedisFailoverNotPossible";
constexpr char kNobodyLooking[] = "RedisNobodyLooking";
constexpr char kWriteRouteDown[] = "RedisWriteRouteDown";
constexpr char kReplicaMissing[] = "RedisReplicaMissing";
constexpr char kReplicaListWrong[] = "RedisReplicaListWrong";

}  // namespace

constexpr Cause kNotRunning{"not_running", "the connection is refused, so Redis is not running", "Start Redis there.",
                            kNoMaster};
constexpr Cause kMasterUnresponsive{"silent", "it does not respond", "", kNoMaster};
constexpr Cause kIsReplica{"is_replica", "it should be the master, but it is a replica", "", kNoMaster};

constexpr Cause kBusy{"busy", "a script or a module command blocks it",
                      "Run SCRIPT KILL or FUNCTION KILL there, or wait for the script.", kNoMaster};
constexpr Cause kNameUnresolved{"name_unresolved", "its name does not resolve",
                                "Start its host or container, or restore its DNS record.", kNoMaster};
constexpr Cause kEmptied{"emptied", "it has lost at least half of its keys, and another node still has them",
                         "Do not make it a master. Save the data of the node with the most keys, and promote that one.",
                         "RedisDatasetReset"};

constexpr Cause kExpiredCertificate{"certificate_expired", "its TLS certificate has expired, so new clients reject it",
                                    "Renew the certificate, and load it with CONFIG SET tls-cert-file.", kNoMaster};
constexpr Cause kNotAccepting{
    "not_accepting",
    "it accepts no new connections: it is out of file descriptors, bind changed, or a firewall blocks them",
    "Read its log, and try redis-cli from a client's host.", kNoMaster};
constexpr Cause kApplicationRejected{"application_rejected", "it rejects the application's user or password",
                                     "Check ACL LOG there. Users are not replicated.", "RedisClientsRefused"};
constexpr Cause kApplicationFails{"application_fails", "the application's command fails there",
                                  "Check ACL LOG there, and run the command as the application.",
                                  "RedisClientsRefused"};
constexpr Cause kNewClientUnchecked{
    "new_client_unchecked",
    "the exporter's login fails on a new connection, so it is unknown whether clients can connect",
    "Correct the exporter's password, certificate or rights.", kNobodyLooking};

constexpr Cause kRouteRefused{"route_refused",
                              "the connection is refused, so no proxy is running or the Service has no endpoint",
                              "Start the proxy, or check the Service's selector.", kWriteRouteDown};
constexpr Cause kRouteSilent{"route_silent", "no server responds behind it, or its name does not resolve",
                             "Check the proxy's health checks, or the Service's endpoints.", kWriteRouteDown};
constexpr Cause kRouteRejects{"route_rejects", "the server behind it is loading, busy or cut off from its master", "",
                              kWriteRouteDown};
constexpr Cause kRouteToReplica{"route_to_replica", "it sends clients to a replica, where writes fail",
                                "Make the proxy or Service select only the master.", kWriteRouteDown};
constexpr Cause kRouteToOtherMaster{"route_to_other_master",
                                    "it sends clients to a server other than the master, where their writes are lost",
                                    "Remove that server from the proxy or Service.", kWriteRouteDown};

constexpr Cause kExporterRejected{"refuses_exporter", "it rejects the exporter's login or command",
                                  "Correct the exporter's user or password for Redis.", kNobodyLooking};
constexpr Cause kPathBlocked{
    "way_closed",
    "it responds to most Sentinels but not to the exporter, so the path is blocked or slower than query_timeout", "",
    kNobodyLooking};
constexpr Cause kNotMonitored{"not_monitored", "none of the responding Sentinels monitors it",
                              "Run SENTINEL MONITOR on each Sentinel. If it is retired, stop its servers.", kNoMaster};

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

constexpr Cause kRivalMaster{
    "rival_master", "some configured Sentinels announce it as the master, and the others announce an unrelated one", "",
    "RedisSplitBrain"};

constexpr Cause kUnannouncedMaster{
    "works_elsewhere", "it accepts writes, but the Sentinels send clients to an address that does not respond",
    "Point the Sentinels at it with SENTINEL REMOVE and MONITOR, as the runbook describes.", kNoMaster};

constexpr Cause kLoopbackAnnounced{
    "loopback_announced", "it sends clients to a loopback address, so those on other hosts fail",
    "Run SENTINEL REMOVE there, then SENTINEL MONITOR with the master's real address and its other settings.",
    "RedisSentinelsDisagree"};
constexpr Cause kRespondsSlowly{"slow", "it responds slowly", "", kNobodyLooking};
constexpr Cause kTooManyClients{"no_room", "it has reached maxclients and refuses new connections",
                                "Check CLIENT LIST for their source, or raise maxclients.", "RedisClientsNearLimit"};
constexpr Cause kForeignServer{
    "foreign", "it holds a different data set, so its address was reused or it belongs to another deployment", "",
    kReplicaListWrong};
constexpr Cause kNodeUnresponsive{"node_silent", "it does not respond", "", kReplicaMissing};
constexpr Cause kProtectedMode{"protected_mode", "it is in protected mode, and refuses all clients from other hosts",
                               "Set a password there, or run CONFIG SET protected-mode no.", kReplicaMissing};
constexpr Cause kOtherPassword{
    "other_password",
    "it rejects the exporter's login, and the Sentinels consider it down, so its password may differ from the master's",
    "Give it the master's requirepass and ACL users. The Sentinels use one login for all nodes.", kFailoverNotPossible};
constexpr Cause kNotReplicating{"not_following", "it is not connected to the master", "", kReplicaMissing};
constexpr Cause kReplicaRejected{
    "replica_rejected", "it is not connected to the master, which is rejecting logins, so its masterauth may be wrong",
    "Check masterauth and masteruser there.", kReplicaMissing};
constexpr Cause kRepeatedFullCopies{
    "repeated_full_copies",
    "its full copies keep starting over: client-output-buffer-limit or repl-timeout may be too low",
    "Read the master's log, which names the limit.", kReplicaMissing};
constexpr Cause kWritesToReplica{"writes_to_replica", "it is a replica, and clients keep trying to write to it",
                                 "Point those clients at the master.", "RedisReadOnlyErrors"};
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

constexpr Cause kLoadingData{"loading", "it is still loading its data",
                             "Wait. INFO persistence shows the remaining time.", kWritesRefused};
constexpr Cause kAofUnwritable{"aof", "it cannot write its append-only file, most often because the disk is full",
                               "Free space on its disk.", "RedisAofWriteFailing"};
constexpr Cause kOutOfMemory{"memory", "it has reached maxmemory and cannot evict any key",
                             "Raise maxmemory, or delete keys.", "RedisMemoryNearLimit"};
constexpr Cause kClientsPaused{"paused", "its clients are paused", "Run CLIENT UNPAUSE there.", kWritesRefused};
constexpr Cause kInFailoverCommand{"failover", "it is waiting for a FAILOVER command to finish",
                                   "Run FAILOVER ABORT there if it does not end.", kWritesRefused};
constexpr Cause kShuttingDown{"shutdown", "it is waiting for its replicas before it shuts down",
                              "Start it again, or promote a replica.", kWritesRefused};
constexpr Cause kTooFewReplicas{"replicas", "it has fewer replicas than min-replicas-to-write requires",
                                "Start the missing replicas.", kWritesRefused};
constexpr Cause kSnapshotFailed{"rdb", "it could not save its data to disk (RDB)",
                                "Free space on its disk, then run BGSAVE there.", "RedisRdbFailing"};
constexpr Cause kClusterDown{"cluster", "it is in cluster mode and rejects commands with CLUSTERDOWN",
                             "Restart it with cluster-enabled no.", kWritesRefused};
constexpr Cause kCanaryFails{"canary", "it responds, but the canary's writes fail", "Read the log of the node.",
                             kWritesRefused};
const std::vector<const Cause*> kWriteRefusals = {
    &kLoadingData,  &kAofUnwritable,  &kOutOfMemory,    &kClientsPaused, &kInFailoverCommand,
    &kShuttingDown, &kTooFewReplicas, &kSnapshotFailed, &kClusterDown,   &kCanaryFails};

constexpr Cause kNoSentinel{"no_sentinel", "no Sentinel responds", "", "RedisNoSentinelAnswers"};
constexpr Cause kNoQuorum{"no_quorum", "fewer Sentinels respond than the quorum requires", "", kFailoverNotPossible};
constexpr Cause kNoMajority{"no_majority", "only a minority of the Sentinels responds", "", kFailoverNotPossible};
constexpr Cause kSentinelsRejected{
    "sentinels_rejected",
    "the master rejects the Sentinels, so they consider it down: their auth-pass or auth-user is missing or wrong",
    "Run SENTINEL SET NAME auth-pass PASSWORD on each Sentinel.", kFailoverNotPossible};
constexpr Cause kSentinelsCutOff{
    "sentinels_cut_off", "the Sentinels cannot reach the master, although it accepts writes, so they consider it down",
    "Check the path from the Sentinels to the master's address.", kFailoverNotPossible};
constexpr Cause kSentinelsUnacquainted{
    "sentinels_unacquainted",
    "the Sentinels respond, but do not know each other: they have the same myid, or may not publish on the master",
    "Compare SENTINEL MYID on all Sentinels.", kFailoverNotPossible};
constexpr Cause kSentinelsApart{
    "sentinels_apart",
    "the Sentinels respond, but cannot reach each other: check their announced addresses and sentinel-pass", "",
    kFailoverNotPossible};
constexpr Cause kSentinelsInTilt{
    "tilt", "the Sentinels are in TILT: their clocks jumped, they were frozen, or a name lookup blocks them",
    "TILT ends after 30 s. If it returns, make every host name resolve that the Sentinels know.", kFailoverNotPossible};
constexpr Cause kSentinelsDisagree{"disagreement", "the Sentinels disagree on which node is the master", "",
                                   "RedisSentinelsDisagree"};
constexpr Cause kNoEligibleReplica{"no_eligible_replica",
                                   "no replica is eligible for promotion, or too few Sentinels know one", "",
                                   kFailoverNotPossible};
constexpr Cause kUnsyncedReplica{
    "unsynced_replica",
    "the replica that would be promoted has not completed its synchronization, so it may lack some or all data", "",
    kFailoverNotPossible};
constexpr Cause kFailoverPaused{
    "pause", "the last attempt failed, and the Sentinels wait for twice failover-timeout before the next",
    "Run SENTINEL FAILOVER on one Sentinel, which is not delayed.", "RedisFailoverAborted"};
constexpr Cause kCommandsRenamed{
    "commands_renamed",
    "the promotion fails, and the replica has renamed SLAVEOF, CONFIG or CLIENT: the Sentinels may lack the new name",
    "Run SENTINEL SET NAME rename-command COMMAND NEW_NAME on each Sentinel, or promote a replica manually.",
    kFailoverNotPossible};
constexpr Cause kNotPromoted{
    "not_promoted",
    "the last promotion timed out although the replica was healthy, so the Sentinels' user may lack a right", "",
    kFailoverNotPossible};
constexpr Cause kFailoverOverdue{
    "overdue",
    "the failover is overdue, so the Sentinels may lack the right to query each other or to promote a replica", "",
    kFailoverNotPossible};
const std::vector<const Cause*> kFailoverObstacles = {&kNoSentinel,        &kNoQuorum,        &kNoMajority,
                                                      &kSentinelsRejected, &kSentinelsCutOff, &kSentinelsUnacquainted,
                                                      &kSentinelsApart,    &kSentinelsInTilt, &kSentinelsDisagree,
                                                      &kNoEligibleReplica, &kUnsyncedReplica, &kFailoverPaused,
                                                      &kCommandsRenamed,   &kNotPromoted,     &kFailoverOverdue,
                                                      &kNotMonitored};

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
