#include "exporters/redis-sentinel/causes.h"

namespace {

// Alerts and their runbooks.
constexpr char kWritesRefused[] = "RedisWritesRefused";
constexpr char kNoMaster[] = "RedisNoMaster";
constexpr char kFailoverNotPossible[] = "RedisFailoverNotPossible";
constexpr char kNobodyLooking[] = "RedisNobodyLooking";
constexpr char kWriteRouteDown[] = "RedisWriteRouteDown";
constexpr char kReplicaMissing[] = "RedisReplicaMissing";
constexpr char kReplicaListWrong[] = "RedisReplicaListWrong";
constexpr char kNeedsAttention[] = "RedisNeedsAttention";

}  // namespace

const Cause kNotRunning{
    "not_running", "the connection is refused",
    "Check its data files before you start it, because its replicas copy whatever it loads. The runbook says how.",
    kNoMaster, FaultLevel::kOutage};
const Cause kOnlyServerNotRunning{"not_running", "the connection is refused",
                                  "Start Redis there. If it already runs, check bind, port and the firewall.",
                                  kNoMaster, FaultLevel::kOutage};
const Cause kMasterUnresponsive{"silent", "it does not respond (see query_timeout)",
                                "Check from its console or from a client's host, and promote nothing before that. Its "
                                "machine may have failed, or only the link to it. If it is only slow, raise "
                                "query_timeout (SENTINEL_QUERY_TIMEOUT).",
                                kNoMaster, FaultLevel::kOutage};
const Cause kIsReplica{"is_replica", "it should be the master, but it is a replica", "", kNoMaster,
                       FaultLevel::kOutage};
const Cause kUnknownMaster{
    "replica_of_unknown_host", "it has become a replica of an unknown host",
    "Read its log, which names the client that ran REPLICAOF. If that host is not yours, treat it as a break-in.",
    kNoMaster, FaultLevel::kOutage};

const Cause kBusy{"busy", "a script or a module command blocks it",
                  "Run `SCRIPT KILL` or `FUNCTION KILL` there, or wait for the script.", kNoMaster,
                  FaultLevel::kOutage};
const Cause kServerError{"server_error", "it responds with an error of its own", "Act on that error, and read its log.",
                         kNoMaster, FaultLevel::kOutage};
const Cause kNameUnresolved{"name_unresolved", "its name does not resolve",
                            "Check whether its host or container runs, and look up its name.", kNoMaster,
                            FaultLevel::kOutage};
const Cause kEmptied{
    "emptied",
    "it has lost at least half of its keys, and another node still has them",
    "Do not make it a master, and restart no node. Save the data of the others, as the runbook describes.",
    "RedisDatasetReset",
    FaultLevel::kOutage,
    kNoMaster};

const Cause kExpiredCertificate{"certificate_expired", "its TLS certificate has expired, so new clients reject it",
                                "Renew the certificate, and load it with `CONFIG SET tls-cert-file FILE`.", kNoMaster,
                                FaultLevel::kOutage};
const Cause kNotAccepting{
    "not_accepting",
    "it accepts no new connections: it is out of file descriptors, bind changed, or a firewall blocks them",
    "Read its log, and try `redis-cli` from a client's host.", kNoMaster, FaultLevel::kOutage};
const Cause kDeniesClients{"protected_mode", "it is in protected mode, and refuses all clients from other hosts",
                           "Give it a password from its own host, and give that to its clients.", kNoMaster,
                           FaultLevel::kOutage};
const Cause kApplicationRejected{
    "application_rejected",
    "it rejects the application's user or password",
    "Run `ACL LOG` there, which names the users and their addresses. Users are not replicated.",
    "RedisClientsRefused",
    FaultLevel::kOutage,
    kNoMaster};
const Cause kApplicationFails{
    "application_fails",
    "the application's command fails there",
    "Run `ACL LOG` there, which names the users and their addresses. Then run the command as the application.",
    "RedisClientsRefused",
    FaultLevel::kOutage,
    kNoMaster};
const Cause kNewClientUnchecked{
    "new_client_unchecked",
    "the exporter's login fails on a new connection, so it is unknown whether clients can connect",
    "Correct the exporter's password, certificate or rights.", kNobodyLooking, FaultLevel::kDanger};
const Cause kUnwatched{
    "unwatched", "the exporter cannot watch all of it",
    "Act on the error that the status page quotes. A right that you grant counts from the exporter's next start.",
    kNeedsAttention, FaultLevel::kDefect};
const Cause kNameLost{"unwatched",
                      "this name no longer resolves, so new clients may fail, and new servers are not found",
                      "Look it up on the exporter's host. If it is gone for good, remove it from the configuration.",
                      kNeedsAttention, FaultLevel::kDefect};

const Cause kRouteRefused{"route_refused", "it refuses connections",
                          "Check that the proxy runs or the Service has an endpoint, and check the firewall.",
                          kWriteRouteDown, FaultLevel::kOutage};
const Cause kRouteSilent{"route_silent", "it gives no response, or its name does not resolve",
                         "Check the proxy's health checks, or the Service's endpoints.", kWriteRouteDown,
                         FaultLevel::kOutage};
const Cause kRouteRejects{"route_rejects", "it responds with an error of the proxy, or of the server behind it", "",
                          kWriteRouteDown, FaultLevel::kOutage};
const Cause kRouteToReplica{"route_to_replica", "it sends clients to a replica, where writes fail",
                            "Make the proxy or Service select only the master.", kWriteRouteDown, FaultLevel::kOutage};
const Cause kRouteToOtherMaster{
    "route_to_other_master", "it sends clients to a server other than the master, where their writes are lost",
    "Make the proxy or Service select only the master.", kWriteRouteDown, FaultLevel::kOutage};

const Cause kExporterRejected{"refuses_exporter", "it rejects the exporter's login or command",
                              "Correct the exporter's user or password for Redis.", kNobodyLooking,
                              FaultLevel::kDanger};
const Cause kPathBlocked{
    "way_closed",
    "it responds to most Sentinels but not to the exporter, so the path is blocked or slower than query_timeout",
    "Check the firewall, or raise query_timeout (SENTINEL_QUERY_TIMEOUT).", kNobodyLooking, FaultLevel::kDanger};
const Cause kResolverFails{"lookup_fails", "the lookup of its name fails, and no address is known",
                           "Check DNS on the exporter's host.", kNobodyLooking, FaultLevel::kDanger};
const Cause kNotMonitored{
    "not_monitored", "none of the responding Sentinels monitors it",
    "Find out whether it was retired. If not, the runbook says how to add it to the Sentinels again.", kNoMaster,
    FaultLevel::kOutage};

const Cause kUnclear{"unclear", "the exporter cannot tell from this version's INFO whether it accepts writes", "",
                     kNobodyLooking, FaultLevel::kDanger};

const Cause kUnfamiliarErrors{"unfamiliar_errors",
                              "it returns an error that the exporter does not know, and has accepted no write since",
                              "Try a write. The canary (SENTINEL_CANARY_ENABLED=true) would settle this automatically.",
                              kNobodyLooking, FaultLevel::kDanger};
const Cause kClusterMode{"cluster_mode", "it is in cluster mode, where INFO does not show whether writes are accepted",
                         "Enable the canary (SENTINEL_CANARY_ENABLED=true), which settles this.", kNobodyLooking,
                         FaultLevel::kDanger};

const Cause kSecondMaster{"second_master", "it accepts writes, although another node is the master", "",
                          "RedisSplitBrain", FaultLevel::kOutage};

const Cause kRivalMaster{
    "rival_master", "some configured Sentinels announce it as the master, and the others announce an unrelated one", "",
    "RedisSplitBrain", FaultLevel::kOutage};

const Cause kUnannouncedMaster{
    "works_elsewhere", "it accepts writes, but the Sentinels send clients to an address that does not respond",
    "Check the announced master from its console, and compare the nodes' data. Then follow the runbook.", kNoMaster,
    FaultLevel::kOutage};

const Cause kLoopbackAnnounced{"loopback_announced",
                               "it sends clients to a loopback address, so those on other hosts fail",
                               "Check that the master is up and that the other Sentinels agree on it. Then repeat "
                               "`SENTINEL MONITOR` there with its real address, as the runbook describes.",
                               "RedisSentinelsDisagree", FaultLevel::kDanger};
const Cause kRespondsSlowly{"slow", "it responds slowly", "", kNobodyLooking, FaultLevel::kNote};
const Cause kTooManyClients{"no_room",
                            "it has reached maxclients and refuses new connections",
                            "Check `CLIENT LIST` for the source of the connections, or raise maxclients.",
                            "RedisClientsNearLimit",
                            FaultLevel::kOutage,
                            kNoMaster};
const Cause kForeignServer{
    "foreign",
    "it holds a different data set, so its address was reused or it belongs to another deployment",
    "",
    kReplicaListWrong,
    FaultLevel::kDefect,
    kNeedsAttention};
const Cause kNodeUnresponsive{"node_silent", "it does not respond", "", kReplicaMissing, FaultLevel::kDefect};
const Cause kReplicaUnreached{"replica_unreached",
                              "the exporter cannot reach it, but it keeps acknowledging the master's writes",
                              "Check the path from the exporter to it, and the key address_map (SENTINEL_ADDRESS_MAP).",
                              kReplicaMissing, FaultLevel::kDefect};
const Cause kProtectedMode{"protected_mode", "it is in protected mode, and refuses all clients from other hosts", "",
                           kReplicaMissing, FaultLevel::kDefect};
const Cause kOtherPassword{
    "other_password",
    "it rejects the exporter's login, and the Sentinels consider it down, so its password may differ from the master's",
    "Give it the master's requirepass and ACL users. The Sentinels use one login for all nodes.",
    kFailoverNotPossible,
    FaultLevel::kDefect,
    kReplicaMissing};
const Cause kNotReplicating{"not_following", "it is not connected to the master", "", kReplicaMissing,
                            FaultLevel::kDefect};
const Cause kReplicaRejected{
    "replica_rejected", "it is not connected to the master, which is rejecting logins, so its masterauth may be wrong",
    "Check masterauth and masteruser there.", kReplicaMissing, FaultLevel::kDefect};
const Cause kRepeatedFullCopies{
    "repeated_full_copies",
    "its full copies keep starting over: client-output-buffer-limit or repl-timeout may be too low",
    "Read the master's log, which names the limit.", kReplicaMissing, FaultLevel::kDefect};
const Cause kWritesToReplica{"writes_to_replica", "it is a replica, and clients keep trying to write to it",
                             "Point those clients at the master.", "RedisReadOnlyErrors", FaultLevel::kDanger};
const Cause kWritesStayOnReplica{
    "writes_stay_on_replica", "it is a replica, and accepts a third or more of all writes, which reach no other node",
    "Run `SAVE` there, and copy its dump.rdb elsewhere. Then point those clients at the master.", "RedisReadOnlyErrors",
    FaultLevel::kDanger};
const Cause kWritableReplica{"writable_replica",
                             "it is a replica but accepts writes, which never reach the master",
                             "Run `CONFIG SET replica-read-only yes` there.",
                             kReplicaMissing,
                             FaultLevel::kDefect,
                             kNeedsAttention};
const Cause kStaleEntry{"stale_entry",
                        "the Sentinels still list this address, but the replica has moved or was replaced",
                        "Check that this server is gone for good. The runbook then says how to remove its entry.",
                        kReplicaListWrong, FaultLevel::kDefect};
const Cause kGhostReplica{"stale_entry", "the Sentinels still list this replica, but cannot reach it", "",
                          kReplicaListWrong, FaultLevel::kDefect};
constexpr char kCopyDataNow[] =
    "Copy its data directory now, before a snapshot or a rewrite replaces the old files. If the whole server is a "
    "cache, set persistence: none (SENTINEL_PERSISTENCE=none).";
const Cause kLostData{"lost_data", "it has lost data", kCopyDataNow, "RedisDatasetReset", FaultLevel::kDanger};
const Cause kLostAgain{"lost_again", "it has lost data again", kCopyDataNow, "RedisDatasetReset", FaultLevel::kDanger};
const Cause kFlushed{"flushed", "a client has flushed its data", kCopyDataNow, "RedisDatasetReset",
                     FaultLevel::kDanger};
const Cause kUndeclaredLoss{"undeclared_loss", "it has lost data that may have been a cache", kCopyDataNow,
                            "RedisDataMayBeLost", FaultLevel::kDefect};
const Cause kUnclearFlush{"flushed", "a client has flushed data that may have been a cache", kCopyDataNow,
                          "RedisDataMayBeLost", FaultLevel::kDefect};
const Cause kWritesLost{"writes_lost", "confirmed writes were lost within the last hour",
                        "If a former master is stopped, copy its data directory before it starts.", "RedisWritesLost",
                        FaultLevel::kDanger};
const Cause kAcceptanceAhead{"acceptance_ahead", "accept_data_loss lies in the future, so it accepts nothing",
                             "Remove accept_data_loss (SENTINEL_ACCEPT_DATA_LOSS). After a loss, the status page gives "
                             "the time that accepts it.",
                             kNeedsAttention, FaultLevel::kDefect};
const Cause kEvicted{"evicted", "it evicted keys in the last hour that must last according to the key persistence",
                     "Raise maxmemory if its host has the memory. If it also holds a cache, give that its own server.",
                     "RedisDataMayBeLost", FaultLevel::kDefect};
const Cause kListedTwice{
    "listed_twice",
    "a Sentinel lists it twice, so a failover may make it a replica of itself and that Sentinel may fail to restart",
    "Check that all servers are up. The runbook then says how to remove the second entry.",
    kReplicaListWrong,
    FaultLevel::kDefect,
    kNeedsAttention};

const Cause kLoadingData{"loading",
                         "it is still loading its data",
                         "Wait. INFO persistence shows the remaining time.",
                         kWritesRefused,
                         FaultLevel::kOutage,
                         kNoMaster};
const Cause kAofUnwritable{"aof",
                           "it cannot write its append-only file, most often because the disk is full",
                           "Free space on its disk, but delete no `.aof`, `.rdb` or `.manifest` file.",
                           "RedisAofWriteFailing",
                           FaultLevel::kOutage,
                           kNoMaster};
const Cause kOutOfMemory{"memory",
                         "it has reached maxmemory and cannot evict any key",
                         "Raise maxmemory if its host has the memory, and find out what has grown.",
                         "RedisMemoryNearLimit",
                         FaultLevel::kOutage,
                         kNoMaster};
const Cause kClientsPaused{"paused",
                           "its clients are paused",
                           "Check whether a switchover or an upgrade has paused them, and let that finish.",
                           kWritesRefused,
                           FaultLevel::kOutage,
                           kNoMaster};
const Cause kInFailoverCommand{"failover",
                               "it is waiting for a FAILOVER command to finish",
                               "Wait. If it does not end, run `ROLE` on each replica, and follow the runbook.",
                               kWritesRefused,
                               FaultLevel::kOutage,
                               kNoMaster};
const Cause kShuttingDown{"shutdown",
                          "it is waiting for its replicas before it shuts down",
                          "Wait. That takes at most shutdown-timeout, by default 10 s.",
                          kWritesRefused,
                          FaultLevel::kOutage,
                          kNoMaster};
const Cause kTooFewReplicas{"replicas",
                            "it has fewer replicas than min-replicas-to-write requires",
                            "Find out why its replicas are not connected. One of them may have been promoted.",
                            kWritesRefused,
                            FaultLevel::kOutage,
                            kNoMaster};
const Cause kSnapshotFailed{"rdb",
                            "it could not save its data to disk (RDB)",
                            "Read in its log whether space, permissions or memory are lacking. Then run `BGSAVE`.",
                            "RedisRdbFailing",
                            FaultLevel::kOutage,
                            kNoMaster};
const Cause kClusterDown{
    "cluster",
    "it is in cluster mode and rejects commands with CLUSTERDOWN",
    "Run `CLUSTER INFO` there. If it belongs to no Redis Cluster, find out why it is in cluster mode.",
    kWritesRefused,
    FaultLevel::kOutage,
    kNoMaster};
const Cause kCanaryFails{"canary",
                         "it responds, but the canary's writes fail",
                         "Read the log of the node.",
                         kWritesRefused,
                         FaultLevel::kOutage,
                         kNoMaster};
const std::vector<const Cause*> kWriteRefusals = {
    &kLoadingData,  &kAofUnwritable,  &kOutOfMemory,    &kClientsPaused, &kInFailoverCommand,
    &kShuttingDown, &kTooFewReplicas, &kSnapshotFailed, &kClusterDown,   &kCanaryFails};

const Cause kNoSentinel{"no_sentinel", "no Sentinel responds", "", "RedisNoSentinelAnswers", FaultLevel::kDanger};
const Cause kNoQuorum{"no_quorum", "fewer Sentinels respond than the quorum requires", "", kFailoverNotPossible,
                      FaultLevel::kDanger};
const Cause kNoMajority{"no_majority", "only a minority of the Sentinels responds", "", kFailoverNotPossible,
                        FaultLevel::kDanger};
const Cause kSentinelsRejected{
    "sentinels_rejected",
    "the master rejects the Sentinels, so they consider it down: their auth-pass or auth-user may be wrong",
    "Run `SENTINEL SET MASTER_NAME auth-pass PASSWORD` on each Sentinel.", kFailoverNotPossible, FaultLevel::kDanger};
const Cause kSentinelsCutOff{
    "sentinels_cut_off", "the Sentinels cannot reach the master, although it accepts writes, so they consider it down",
    "Check the path from the Sentinels to the master's address.", kFailoverNotPossible, FaultLevel::kDanger};
const Cause kSentinelsUnacquainted{
    "sentinels_unacquainted",
    "the Sentinels respond, but do not know each other: they have the same myid, or may not publish on the master",
    "Compare `SENTINEL MYID` on all Sentinels.", kFailoverNotPossible, FaultLevel::kDanger};
const Cause kSentinelsApart{
    "sentinels_apart",
    "the Sentinels respond, but cannot reach each other: check their announced addresses and sentinel-pass", "",
    kFailoverNotPossible, FaultLevel::kDanger};
const Cause kSentinelsInTilt{
    "tilt", "the Sentinels are in TILT: their clocks jumped, they were frozen, or a name lookup blocks them",
    "Wait, because TILT ends after 30 s. If it returns, make every host name resolve that the Sentinels know.",
    kFailoverNotPossible, FaultLevel::kDanger};
const Cause kSentinelsDisagree{"disagreement",
                               "the Sentinels disagree on which node is the master",
                               "",
                               "RedisSentinelsDisagree",
                               FaultLevel::kDanger,
                               kFailoverNotPossible};
const Cause kNoEligibleReplica{"no_eligible_replica",
                               "no replica is eligible for promotion, or too few Sentinels know one", "",
                               kFailoverNotPossible, FaultLevel::kDanger};
const Cause kUnsyncedReplica{
    "unsynced_replica",
    "the replica that would be promoted has not completed its synchronization, so it may lack some or all data",
    "If the master is down and that replica lacks the data, run `CONFIG SET replica-priority 0` there at once. "
    "Otherwise wait for its synchronization, or repair it.",
    kFailoverNotPossible, FaultLevel::kDanger};
const Cause kFailoverPaused{
    "pause", "the last attempt failed, and the Sentinels wait for twice failover-timeout before the next",
    "Read in the Sentinels' logs why the attempt failed.", "RedisFailoverAborted", FaultLevel::kDefect};
const Cause kCommandsRenamed{
    "commands_renamed",
    "the promotion fails, and the replica has renamed SLAVEOF, CONFIG or CLIENT: the Sentinels may lack the new name",
    "Run `SENTINEL SET MASTER_NAME rename-command COMMAND NEW_NAME` on each Sentinel.", kFailoverNotPossible,
    FaultLevel::kDanger};
const Cause kNotPromoted{
    "not_promoted",
    "the last promotion timed out although the replica was healthy, so the Sentinels' user may lack a right", "",
    kFailoverNotPossible, FaultLevel::kDanger};
const Cause kFailoverOverdue{
    "overdue",
    "the failover is overdue, so the Sentinels may lack the right to query each other or to promote a replica", "",
    kFailoverNotPossible, FaultLevel::kDanger};
const std::vector<const Cause*> kFailoverObstacles = {&kNoSentinel,        &kNoQuorum,        &kNoMajority,
                                                      &kSentinelsRejected, &kSentinelsCutOff, &kSentinelsUnacquainted,
                                                      &kSentinelsApart,    &kSentinelsInTilt, &kSentinelsDisagree,
                                                      &kNoEligibleReplica, &kUnsyncedReplica, &kFailoverPaused,
                                                      &kCommandsRenamed,   &kNotPromoted,     &kFailoverOverdue,
                                                      &kNotMonitored};

const Cause kRejectsManyClients{
    "many_clients_rejected", "it rejects a third or more of all requests for a wrong password or a missing right",
    "Run `ACL LOG` there, which names the users and their addresses.", "RedisClientsRefused", FaultLevel::kDanger};
const Cause kRejectsSomeClients{"some_clients_rejected",
                                "it keeps rejecting a few requests for a wrong password or a missing right",
                                "Run `ACL LOG` there, which names the users and their addresses.",
                                "RedisClientsRefused",
                                FaultLevel::kDefect,
                                kNeedsAttention};
const Cause kRejectsManyWrites{"many_writes_rejected",
                               "it rejects a third or more of all writes with OOM or NOREPLICAS",
                               "Run `INFO errorstats` there.", kWritesRefused, FaultLevel::kDanger};
const Cause kRejectsSomeWrites{"some_writes_rejected",
                               "it keeps rejecting a few writes with OOM or NOREPLICAS",
                               "Run `INFO errorstats` there.",
                               kWritesRefused,
                               FaultLevel::kDefect,
                               kNeedsAttention};
const Cause kSomeWritesToReplica{"some_writes_to_replica",
                                 "it is a replica, and a few writes keep failing there",
                                 "Point those clients at the master.",
                                 "RedisReadOnlyErrors",
                                 FaultLevel::kDefect,
                                 kNeedsAttention};
const Cause kCanaryOftenFails{"canary_often_fails",
                              "the canary's writes have failed for more than one of the last three minutes", "",
                              "RedisCanaryFailing", FaultLevel::kDanger};
const Cause kRefusedConnections{"refused_connections", "it has repeatedly refused connections in the last minutes", "",
                                "RedisClientsNearLimit", FaultLevel::kDefect};

const Cause kReplicationLoop{
    "replication_loop", "its chain of masters is a loop, so no write reaches it",
    "Compare its keys with the master's, because a new master replaces its data. Then follow the runbook.",
    "RedisReplicationLoop", FaultLevel::kDanger};
const Cause kPersistenceOff{"persistence_off", "it does not save its data as the key persistence requires", "",
                            "RedisPersistenceOff", FaultLevel::kDanger};
const Cause kRewriteFailed{"aof_rewrite_failed", "the last rewrite of its append-only file failed",
                           "Read in its log whether space, permissions or memory are lacking. Then run `BGREWRITEAOF`.",
                           "RedisRdbFailing", FaultLevel::kDefect};
const Cause kReplicaLags{"replica_lags", "it is further behind than objectives.replication_lag allows", "",
                         "RedisReplicationLag", FaultLevel::kDefect};
const Cause kMemoryNearLimit{"memory_near_limit", "it is close to maxmemory",
                             "Raise maxmemory if its host has the memory, and find out what has grown.",
                             "RedisMemoryNearLimit", FaultLevel::kDefect};
const Cause kClientsNearLimit{"clients_near_limit", "it is close to maxclients",
                              "Check `CLIENT LIST` for the source of the connections, or raise maxclients.",
                              "RedisClientsNearLimit", FaultLevel::kDefect};
const Cause kBacklogBelowObjective{"backlog_below_objective",
                                   "its backlog covers less than objectives.replication_backlog",
                                   "Raise repl-backlog-size.", "RedisBacklogTooSmall", FaultLevel::kDefect};
const Cause kShortBacklog{
    "short_backlog",
    "a replica that is disconnected for a minute would need a full copy, which a larger repl-backlog-size avoids", "",
    "RedisBacklogTooSmall", FaultLevel::kNote};

const Cause kFewerReplicas{"fewer_replicas", "it has fewer replicas than expected.replicas", "", kReplicaMissing,
                           FaultLevel::kDefect};
const Cause kNoReplicaLeft{"no_replica_left", "it has no replica left, so new writes reach no other server",
                           "Bring a replica back before any work on this server.", kReplicaMissing,
                           FaultLevel::kDefect};
const Cause kUnlistedReplica{"unlisted_replica", "it follows the master, but no Sentinel lists it", "",
                             kReplicaListWrong, FaultLevel::kDefect};
const Cause kFewerSentinels{"fewer_sentinels", "it has fewer Sentinels than expected.sentinels", "",
                            "RedisSentinelMissing", FaultLevel::kDefect};
const Cause kSentinelMissing{"sentinel_missing", "this Sentinel does not report on the master",
                             "Check on the missing Sentinel's host whether it runs. If not, start it.",
                             "RedisSentinelMissing", FaultLevel::kDefect};
const Cause kGhostSentinel{
    "ghost_sentinel", "this Sentinel does not report on the master, but still counts towards the majority",
    "Check that it is gone for good, and not only cut off. The runbook then says how to remove its entry.",
    "RedisGhostSentinel", FaultLevel::kDefect};
const Cause kSentinelInTilt{"sentinel_in_tilt", "this Sentinel is in TILT, and takes no part in failovers", "",
                            "RedisSentinelTilt", FaultLevel::kDefect};
const Cause kNoEvents{"no_events", "the exporter receives no events from this Sentinel", "", "RedisEventsUnheard",
                      FaultLevel::kDefect};
const Cause kAlsoAnnounced{"also_announced", "some Sentinels send clients to it instead of the master", "",
                           "RedisSentinelsDisagree", FaultLevel::kDanger};
const Cause kSentinelsDiffer{"sentinels_differ", "the Sentinels have different settings or epochs for it",
                             "Compare `SENTINEL MASTER MASTER_NAME` on all Sentinels.", "RedisConfigMismatch",
                             FaultLevel::kDefect};

const Cause kPromotionRenamed{
    "promotion_renamed",
    "it has renamed SLAVEOF, CONFIG or CLIENT, and the Sentinels have not been seen to promote such a node",
    "Remove rename-command. Or add sentinel rename-command, and prove it with `sentinelctl drill`.",
    kFailoverNotPossible,
    FaultLevel::kDefect,
    kNeedsAttention};
const Cause kSentinelsLackRight{"sentinels_lack_right",
                                "the Sentinels' user lacks a right there that a failover needs",
                                "Run `sentinelctl whatif` for the master, which names the remedy.",
                                kFailoverNotPossible,
                                FaultLevel::kDefect,
                                kNeedsAttention};
const Cause kSentinelWouldAbort{
    "sentinel_would_abort",
    "this Sentinel may abort a failover: its failover-timeout is below 2 s, or it simulates a failure",
    "Run `sentinelctl whatif` for the master, which names the remedy.",
    kFailoverNotPossible,
    FaultLevel::kDefect,
    kNeedsAttention};
const Cause kSuccessorLacksUser{"successor_lacks_user",
                                "it may be promoted, but its ACL users or commands differ from the master's",
                                "Make them equal, or list them in accept_differences (SENTINEL_ACCEPT_DIFFERENCES).",
                                kFailoverNotPossible,
                                FaultLevel::kDefect,
                                kNeedsAttention};
const Cause kSuccessorLacksReplicas{"successor_lacks_replicas",
                                    "after its promotion, it would have fewer replicas than its min-replicas-to-write",
                                    "Add a replica, or lower that setting.",
                                    kFailoverNotPossible,
                                    FaultLevel::kDefect,
                                    kNeedsAttention};
const Cause kWrongMasterPassword{"wrong_masterauth",
                                 "the master does not accept its masterauth, so it cannot reconnect",
                                 "Set masterauth to the current password.",
                                 kFailoverNotPossible,
                                 FaultLevel::kDefect,
                                 kNeedsAttention};
const Cause kSuccessorDiffers{"successor_differs",
                              "it may be promoted, but differs from the master in a way that would fail clients",
                              "See the differences on the status page.",
                              kFailoverNotPossible,
                              FaultLevel::kDefect,
                              kNeedsAttention};
const Cause kDownAfterTooLong{"down_after_too_long", "its down-after-milliseconds is too long for objectives.rto",
                              "Find the master's longest stall in `SLOWLOG GET`. Lower that setting, but keep it well "
                              "above that stall, or raise or remove the objective (SENTINEL_OBJECTIVES_RTO).",
                              "RedisDownAfterTooLong", FaultLevel::kDefect};

constexpr char kCompareOutages[] =
    "Look for what the outages on the status page have in common, and read the server's log at those times.";
const Cause kOftenDown{"often_down", "writes fail again and again", kCompareOutages, "RedisOftenDown",
                       FaultLevel::kOutage};
const Cause kFailsOften{"fails_often", "writes fail now and then", kCompareOutages, "ServiceFailsOften",
                        FaultLevel::kDefect};
const Cause kRestarting{"restarting", "it keeps restarting",
                        "Read in its log why it stops. Look for a crash, a lack of memory or a failing liveness probe.",
                        "RedisNodeRestarting", FaultLevel::kDefect};
const Cause kRouteOftenDown{"route_often_down", "the address that clients use fails again and again", kCompareOutages,
                            "RedisOftenDown", FaultLevel::kOutage};
const Cause kRouteFailsOften{"route_fails_often", "the address that clients use fails now and then", kCompareOutages,
                             "ServiceFailsOften", FaultLevel::kDefect};

const Cause kUnexplainedOutage{"unexplained", "it has not yet been seen to accept writes again", "", kNoMaster,
                               FaultLevel::kOutage};
const Cause kUnconfirmed{"unconfirmed", "no poll has shown whether it accepts writes", "", kNobodyLooking,
                         FaultLevel::kDanger};

const Cause kAofFails{"aof_fails", "it cannot write its append-only file", "", "RedisAofWriteFailing",
                      FaultLevel::kDanger};
const Cause kNoFailover{"no_failover", "the Sentinels could not have failed over", "", kFailoverNotPossible,
                        FaultLevel::kDanger};
const Cause kRouteFails{"route_fails", "new connections to the address that clients use have not reached the master",
                        "", kWriteRouteDown, FaultLevel::kOutage};
const Cause kStateUnknown{"state_unknown", "a failure would raise no alert", "", kNobodyLooking, FaultLevel::kDanger};
const Cause kLesserFault{"lesser_fault", "a fault that no other alert reports", "", kNeedsAttention,
                         FaultLevel::kDefect};
const Cause kIntended{"intended", "is intended", "", kNeedsAttention, FaultLevel::kNote};

std::vector<IncidentKind> IncidentKinds() {
  return {
      {"restart", " was restarted, and stayed the master"},
      {"failover_not_elected", " was not failed over: the Sentinels elected no leader", "RedisFailoverAborted"},
      {"failover_no_good_replica", " was not failed over: no replica could be promoted", "RedisFailoverAborted"},
      {"failover_replica_timeout", " was not failed over: the chosen replica was not promoted in time",
       "RedisFailoverAborted"},
      {"failover_aborted", " was not failed over: the Sentinels aborted the attempt, and their log has the reason",
       "RedisFailoverAborted"},
      {"reconfiguration_timeout", " was failed over, but some replicas did not follow the new master in time",
       "RedisFailoverAborted"},
      {"flush", " lost keys to FLUSHDB or FLUSHALL", "RedisDatasetReset", false, false},
      {"two_masters", " accept writes at the same time: SPLIT BRAIN", "RedisSplitBrain", false, false},
      {"one_master", " is the only known master again", "", false, false},
      // These two have a counter for each node instead.
      {"older_data", " lost the writes since its last snapshot", "RedisDatasetReset", true, false},
      {"dataset_reset", " lost at least half of its keys: DATA LOST", "RedisDatasetReset", false, false},
  };
}
