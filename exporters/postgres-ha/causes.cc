#include "exporters/postgres-ha/causes.h"

#include <array>

namespace cause {

// The fields are the name, the text after "pg1: ", the advice, the runbook, the level, and the alert if it has another
// name than the runbook.

constexpr char kTicket[] = "PostgresNeedsAttention";

const Cause kReadOnly{"read_only", "default_transaction_read_only is on",
                      "Find out who set it. It may fence a former leader, or protect a full disk.", "PostgresNoLeader",
                      FaultLevel::kOutage};
const Cause kFewSynchronous{
    "synchronous_standby",
    "commits wait for a synchronous standby, and too few are streaming "
    "(synchronous_standby_names)",
    "Check that standby at its console, and repair it. If it was promoted, this server must not accept writes again.",
    "PostgresNoLeader", FaultLevel::kOutage};
const Cause kNoTransactionIds{
    "transaction_ids", "it assigns no transaction IDs until every database has been vacuumed (wraparound)",
    "Follow the runbook to find out what holds VACUUM back.", "PostgresNoLeader", FaultLevel::kOutage};
const Cause kDiskFull{"disk_full", "it cannot write a file, most often because its disk is full",
                      "Free space on that disk, but delete nothing in the data directory.", "PostgresNoLeader",
                      FaultLevel::kOutage};
const Cause kCommitsHang{
    "commits", "commits hang or fail",
    "Follow the runbook to find out whether commits wait for a synchronous standby or for the WAL disk.",
    "PostgresNoLeader", FaultLevel::kOutage};
const Cause kNewSessionsFail{"new_sessions",
                             "new sessions hang or are refused, while open sessions work",
                             "Follow the runbook to find out what blocks them.",
                             "PostgresHungPostmaster",
                             FaultLevel::kOutage,
                             "PostgresNoLeader"};

const Cause kNoSessionLeft{"new_sessions",
                           "has reached max_connections, or its pooler's limit",
                           "End idle sessions, as the runbook describes.",
                           "PostgresConnectionsNearLimit",
                           FaultLevel::kOutage,
                           "PostgresNoLeader"};
const Cause kCertificateExpired{"new_sessions",
                                "its TLS certificate has expired, so clients that verify it cannot connect",
                                "Install a new certificate, and run pg_reload_conf(). No restart is needed.",
                                "PostgresNoLeader", FaultLevel::kOutage};
const Cause kCommitsUnconfirmed{
    "commits", "commits wait for a synchronous standby that no longer confirms them",
    "Check that standby at its console, and repair it. If it was promoted, this server must not accept writes again.",
    "PostgresNoLeader", FaultLevel::kOutage};
const std::vector<const Cause*> kWriteRefusals = {&kReadOnly, &kFewSynchronous, &kNoTransactionIds,
                                                  &kDiskFull, &kCommitsHang,    &kNewSessionsFail};

const Cause kTwoLeaders{"two_leaders", "accepts writes at the same time as another member",
                        "First block clients from one of them. The runbook explains how to choose.",
                        "PostgresSplitBrain", FaultLevel::kOutage};
const Cause kBesideLeader{"beside_leader", "accepts writes, although Patroni reports another member as the leader",
                          "Block clients from that member. The runbook explains how to save its writes.",
                          "PostgresSplitBrain", FaultLevel::kOutage};

const Cause kEtcdSilent{"etcd_silent", "etcd does not respond, and Patroni cannot keep a leader without it",
                        "Start etcd, or repair the network path to it.", "PostgresDcsWithoutQuorum",
                        FaultLevel::kDanger};
const Cause kEtcdWithoutMajority{"etcd_without_majority",
                                 "etcd has lost its majority, and Patroni cannot keep a leader without it",
                                 "Start the etcd members that do not respond, or repair the network between them.",
                                 "PostgresDcsWithoutQuorum", FaultLevel::kDanger};
constexpr char kCheckOtherSite[] =
    "First check, on its console or through its provider, whether the other site has been promoted. If so, keep this "
    "site's Patroni stopped until it has been made a standby (procedures/site-lost.md).";
const Cause kEtcdSilentUnverified{"etcd_silent", kEtcdSilent.is, kCheckOtherSite, "PostgresDcsWithoutQuorum",
                                  FaultLevel::kDanger};
const Cause kEtcdWithoutMajorityUnverified{"etcd_without_majority", kEtcdWithoutMajority.is, kCheckOtherSite,
                                           "PostgresDcsWithoutQuorum", FaultLevel::kDanger};
const Cause kEtcdStuck{
    "etcd_stuck",
    "etcd responds but accepts no writes, so Patroni cannot promote a member",
    "Check whether etcd has raised an alarm (etcdctl endpoint status), as it does when its database is full.",
    "PostgresDcsWithoutQuorum",
    FaultLevel::kDanger,
    "PostgresDcsAlarm"};
const Cause kEtcdMemberSilent{"etcd_member_silent", "this etcd member does not respond", "", "PostgresDcsMemberDown",
                              FaultLevel::kDefect};
const Cause kEtcdMemberUnhealthy{"etcd_member_ill", "this etcd member is not healthy", "", "PostgresDcsMemberDown",
                                 FaultLevel::kDefect};
const Cause kPaused{"paused", "Patroni is paused, so it promotes no member",
                    "Find out who paused it. The runbook says what to check before it is resumed.",
                    "PostgresFailoverPaused", FaultLevel::kDefect};

const Cause kNoLeader{"no_leader", "no member is the leader", "", "", FaultLevel::kOutage, "PostgresNoLeader"};
const Cause kShutDown{"shut_down",       "was the leader, and was shut down cleanly", "", "", FaultLevel::kOutage,
                      "PostgresNoLeader"};
const Cause kDemoted{"demoted", "stepped down as the leader while Patroni's store was failing", "", "PostgresFailover",
                     FaultLevel::kNote};
const Cause kAboutToTakeOver{"about_to_take_over", "Patroni can promote it", "Wait for the automatic failover.", "",
                             FaultLevel::kOutage,  "PostgresNoLeader"};
const Cause kBeingPromoted{"about_to_take_over",
                           "Patroni is promoting it",
                           "Wait, and leave the other members as they are. If it takes long, read that member's log: "
                           "replay or a pre_promote script may delay it.",
                           "",
                           FaultLevel::kOutage,
                           "PostgresNoLeader"};
const Cause kWritesResume{
    "about_to_take_over", "accepts writes, but not yet for long enough to end the outage", "", "", FaultLevel::kOutage,
    "PostgresNoLeader"};
const Cause kHoldsLock{
    "successor_unknown",
    "still holds the leader lock, so it may be running or restarting",
    "Check that member's log and disk, and leave the others as they are while it holds the lock. If its "
    "PostgreSQL cannot start, stopping Patroni there releases the lock.",
    "",
    FaultLevel::kOutage,
    "PostgresNoLeader"};
const Cause kMayRecover{"successor_unknown",   "a member may still become the leader without an operator",
                        "Follow the runbook.", "",
                        FaultLevel::kOutage,   "PostgresNoLeader"};
const Cause kAloneAfterwards{"alone_afterwards",
                             "once it is promoted, commits will wait for a synchronous standby, and none is left",
                             "Start another member.", "PostgresNoLeader", FaultLevel::kOutage};
const Cause kNotTakenOver{"not_taken_over",
                          "Patroni should have promoted it by now, and the reason for the delay is "
                          "unknown",
                          "Follow the runbook. Possible causes are the store, a lock that is still held, a watchdog, "
                          "or a pre_promote script.",
                          "",
                          FaultLevel::kOutage,
                          "PostgresNoLeader"};
const Cause kManualOnly{"only_by_hand",
                        "there is no automatic failover; this member can be promoted manually",
                        "Make sure, on its console or through its provider, that the old leader is off and stays off. "
                        "Only then promote that member, as the runbook describes.",
                        "",
                        FaultLevel::kOutage,
                        "PostgresPromoteByHand"};
const Cause kNoEligibleMember{"nobody_takes_over",   "no member is known to be eligible for automatic failover",
                              "Follow the runbook.", "",
                              FaultLevel::kOutage,   "PostgresNoLeader"};
const Cause kSuccessorUnknown{"successor_unknown",   "it is unknown whether there is an automatic failover",
                              "Follow the runbook.", "",
                              FaultLevel::kOutage,   "PostgresNoLeader"};
const Cause kNoPromotionQuorum{"no_promotion_quorum",
                               "too few quorum standbys are reachable to prove that a candidate has every commit",
                               "Start the missing standbys.", "PostgresNoLeader", FaultLevel::kOutage};
const Cause kSiteSilent{"site_silent",
                        "nothing responds on the leader's site, so either the site or the link to it is down",
                        "First check that site by another path than this link: its public address, its console or its "
                        "provider. If only the link is down, the leader still accepts writes. Before any manual "
                        "promotion, the old leader must be off and stay off.",
                        "",
                        FaultLevel::kOutage,
                        "PostgresNoLeader"};
const Cause kFormerLeadersSite{
    "former_leader_site", "another site has the leader, and this one is not known to have been made a standby",
    "Keep the former leader's PostgreSQL and any failover manager there stopped, also after a reboot, until its site "
    "has been made a standby (procedures/site-lost.md). Otherwise there will be two leaders.",
    "PostgresStandbyMissing", FaultLevel::kDefect};
const Cause kEtcdNotWatched{
    "etcd_not_watched",
    "the state of Patroni's store (etcd, Consul, ZooKeeper or Kubernetes) is unknown, because no etcd is configured in "
    "the exporter",
    "Check that store first. Patroni cannot promote a member without it.",
    "",
    FaultLevel::kOutage,
    "PostgresNoLeader"};

const Cause kManagerCanPromote{"about_to_take_over",
                               "the failover manager can promote it",
                               "Wait for the automatic failover.",
                               "",
                               FaultLevel::kOutage,
                               "PostgresNoLeader"};
const Cause kManagerOverdue{"not_taken_over",
                            "the failover manager has not promoted it within failover_time",
                            "Check whether the manager runs, is paused, or lacks its witness or monitor.",
                            "",
                            FaultLevel::kOutage,
                            "PostgresNoLeader"};

const Cause kCanReplaceLeader{"nobody_takes_over",
                              "no failover manager is configured, so only an operator can make it the leader",
                              "Follow the runbook, which says when to repair the leader and when to replace it.",
                              "",
                              FaultLevel::kOutage,
                              "PostgresNoLeader"};
const Cause kNoStandbyLeft{"nobody_takes_over",   "no standby is ready to replace the leader",
                           "Follow the runbook.", "",
                           FaultLevel::kOutage,   "PostgresNoLeader"};
const Cause kRunsAsStandby{"no_leader",
                           "runs as a standby, so it accepts no writes",
                           "Read in its log why it is in recovery. If another server has replaced it, follow the "
                           "runbook.",
                           "",
                           FaultLevel::kOutage,
                           "PostgresNoLeader"};

const Cause kForeign{"foreign", "belongs to another cluster and is ignored",
                     "Change neither server until you know which has the application's data: this one may be the last "
                     "copy. If it is a witness or a logical subscriber, remove it from members.",
                     "PostgresStandbyMissing", FaultLevel::kDefect};
const Cause kAmbiguousIdentity{
    "ambiguous_identity", "accepts writes, but no other member identifies it as the leader of this cluster",
    "Remove the servers of other clusters from members, or restore access to a standby or the failover manager.",
    "PostgresNobodyLooking", FaultLevel::kDanger};

constexpr char kDataLost[] = "PostgresDataLost";
constexpr char kKeepPreviousData[] =
    "Check which volume is mounted as its data directory, and call the data's owner. Leave the previous volume, the "
    "standbys and the backups as they are: one of them may be the last copy.";
const Cause kNewCluster{"new_cluster", "has a new system identifier, and the data has not been seen to arrive",
                        kKeepPreviousData, kDataLost, FaultLevel::kDanger};
const Cause kOlderCopy{"older_data", "came back with older data than it had", kKeepPreviousData, kDataLost,
                       FaultLevel::kDanger};
const Cause kArriving{"upgrade_running", "has a new system identifier, and its data has yet to arrive", "", kDataLost,
                      FaultLevel::kNote};
const Cause kUpgradeEmpty{"empty_upgrade", "has a new major version, but the data has not arrived", kKeepPreviousData,
                          kDataLost, FaultLevel::kDanger};
constexpr char kMayBeLost[] = "PostgresDataMayBeLost";
constexpr char kCheckData[] =
    "Ask the data's owner whether anything is missing. Until then, leave the previous volume, the standbys and the "
    "backups as they are: one of them may be the last copy.";
const Cause kRestoreUnproven{"upgrade_unverified",
                             "has a new system identifier, and its size does not show that all data has arrived",
                             kCheckData, kMayBeLost, FaultLevel::kDefect};
const Cause kRestored{"restored", "has a new system identifier, and data that may come from an old dump", kCheckData,
                      kMayBeLost, FaultLevel::kDefect};
// They share a label, so that the alert continues while the operator creates the database and its tables again.
constexpr char kKeepBackups[] =
    "Unless that is intended, stop the backup job with its clean-up, and follow the runbook to get the data back.";
const Cause kDatabaseGone{"size_collapsed", "no longer exists", kKeepBackups, kDataLost, FaultLevel::kDanger};
const Cause kTablesGone{"size_collapsed", "has lost all its tables", kKeepBackups, kDataLost, FaultLevel::kDanger};
const Cause kCollapsed{"size_collapsed", "has lost nearly all of its data", kKeepBackups, kDataLost,
                       FaultLevel::kDanger};
const Cause kMoreDatabasesLost{"size_collapsed", "more than three databases are gone or nearly empty", kKeepBackups,
                               kDataLost, FaultLevel::kDanger};
const Cause kWritesLost{"writes_lost", "WAL was lost in a change of leader within the last hour", "", kDataLost,
                        FaultLevel::kDanger};
const Cause kAcceptanceAhead{
    "acceptance_ahead",
    "accept_data_loss lies in the future, so it accepts nothing",
    "Remove accept_data_loss or SENTINEL_ACCEPT_DATA_LOSS. After a loss, this page gives the time to set.",
    kDataLost,
    FaultLevel::kDefect,
    kTicket};
const Cause kChecksumFailures{"checksum_failures",
                              "has read damaged pages, whose checksums are wrong",
                              "Read in its log which files are damaged, check its disk, and keep the older backups.",
                              kDataLost,
                              FaultLevel::kDefect,
                              kTicket};
const Cause kLoginLost{
    "denied", "rejects a login that has worked: its password or rights have changed, or it is gone with the data",
    "Unless its password or pg_hba.conf has changed, check at once whether the server still has the application's "
    "data.",
    "PostgresNobodyLooking", FaultLevel::kDanger};
const Cause kNoResult{"no_result", "no recent poll shows whether a member accepts writes", "", "PostgresNobodyLooking",
                      FaultLevel::kDanger};

constexpr char kNotMonitored[] = "PostgresSiteNotMonitored";
const Cause kSharedAddresses{"site_not_monitored", "its Patroni announces the same addresses as that of another site",
                             "Give each server a postgresql.connect_address and a restapi.connect_address that both "
                             "sites can reach, or list this site's servers in members under their names in Patroni.",
                             kNotMonitored, FaultLevel::kDanger};
const Cause kSiteWithoutMember{"site_not_monitored", "has no member of its own",
                               "Give each server an address that no other site uses, and list it in the entry of its "
                               "site.",
                               kNotMonitored, FaultLevel::kDanger};
const Cause kSiteUndiscovered{"site_not_monitored", "its Patroni has not responded, so its members are unknown",
                              "Check that site, the link to it, and the key patroni.", kNotMonitored,
                              FaultLevel::kDanger};

constexpr char kCandidate[] = "PostgresNoFailoverCandidate";
const Cause kOtherSite{"other_site", "it is on another site, so it can only be promoted manually", "", kCandidate,
                       FaultLevel::kNote};
const Cause kUnlisted{"unlisted", "Patroni does not list it, so it can only be promoted manually", "", kCandidate,
                      FaultLevel::kDanger};
const Cause kNoReplica{"no_replica", "Patroni does not list it as a replica", "", kCandidate, FaultLevel::kDanger};
const Cause kNotRunning{"not_running", "Patroni reports that it is not running", "", kCandidate, FaultLevel::kDanger};
const Cause kNoFailoverTag{"nofailover", "it has the tag nofailover", "", kCandidate, FaultLevel::kDanger};
const Cause kNoWatchdog{"no_watchdog", "its Patroni requires a watchdog, but has none", "", kCandidate,
                        FaultLevel::kDanger};
const Cause kPatroniSilent{"patroni_silent", "its Patroni does not respond, so it can only be promoted manually", "",
                           kCandidate, FaultLevel::kDanger};
const Cause kNoResponse{"no_answer", "it does not respond", "", kCandidate, FaultLevel::kDanger};
const Cause kNoStandby{"no_standby", "it is a primary, not a standby", "", kCandidate, FaultLevel::kDanger};
const Cause kLowerLimits{"lower_limits",
                         "it cannot be promoted, because max_connections or a similar limit is lower than on the "
                         "leader",
                         "", kCandidate, FaultLevel::kDanger};
const Cause kNotSynchronous{"not_synchronous", "it is not a synchronous standby", "", kCandidate, FaultLevel::kDanger};
const Cause kTooFarBehind{"too_far_behind", "it is too far behind", "", kCandidate, FaultLevel::kDanger};
const Cause kNotConnected{"not_connected", "it is not connected to its upstream server",
                          "Read its log. Possible causes are the network, the replication password, pg_hba.conf, a "
                          "missing slot, or WAL that was removed.",
                          kCandidate, FaultLevel::kDanger};
const Cause kNoManager{"no_manager", "no failover manager is configured", "", kCandidate, FaultLevel::kNote};

bool ConcernsCandidate(const Cause& why) { return why.runbook == kCandidate; }

const Cause kDirectPathFails{"own_way_fails",
                             "it is up, but the exporter cannot reach it directly",
                             "",
                             "PostgresNobodyLooking",
                             FaultLevel::kDefect,
                             "PostgresDetailsHidden"};
const Cause kReadOnlyHidden{
    "read_only_hidden", "the exporter's role is read-only, which hides whether the whole server is",
    "Reset default_transaction_read_only for the exporter's role.", "PostgresNobodyLooking", FaultLevel::kNote};
const Cause kDataOld{"data_old", "its replication lag exceeds the objective", "", "PostgresReplicationLag",
                     FaultLevel::kDanger};
const Cause kWritePortFails{"write_port_astray", "does not reach the leader", "", "PostgresWriteRouteDown",
                            FaultLevel::kOutage};
const Cause kReadPortFails{"read_port_astray", "does not reach a replica", "", "PostgresReadRouteDown",
                           FaultLevel::kDefect};

const Cause kLockQueue{
    "lock_queue", "sessions queue behind a lock",
    "If the blocker is idle in transaction, end its session (pg_terminate_backend). Otherwise call its owner.",
    "PostgresClientsBlocked", FaultLevel::kOutage};
const Cause kPoolExhausted{
    "pool_exhausted", "clients wait in PgBouncer for a server connection",
    "Find out what holds the connections of that pool, and whether PgBouncer is paused or cannot log in.",
    "PostgresClientsBlocked", FaultLevel::kOutage};
const Cause kStillBlocked{"still_blocked", "clients were blocked when the exporter stopped, and may still be", "",
                          "PostgresClientsBlocked", FaultLevel::kOutage};
const Cause kSlowLockQueue{"lock_queue", "sessions wait for their turn at a lock", "", "PostgresClientsBlocked",
                           FaultLevel::kNote};
const Cause kSlowPool{"pool_exhausted", "clients wait for their turn in PgBouncer", "", "PostgresClientsBlocked",
                      FaultLevel::kNote};
const Cause kOnlyReservedLeft{"new_sessions", "has reached max_connections",
                              "End idle sessions, as the runbook describes.", "PostgresClientsBlocked",
                              FaultLevel::kOutage};
const Cause kTlsDistrusted{
    "new_sessions", "its TLS certificate is no longer trusted or TLS is off, and no other client is seen to log in",
    "Restore its certificate and chain. If the clients trust its new CA, add that to the exporter's sslrootcert "
    "(PGSSLROOTCERT).",
    "PostgresClientsBlocked", FaultLevel::kOutage};
const Cause kApplicationCannotConnect{"application", "the application gets no connection",
                                      "Check the connection limits of its role, database and pool.",
                                      "PostgresClientsBlocked", FaultLevel::kOutage};
const Cause kApplicationRejected{"application", "the application's login is rejected",
                                 "Check its password, VALID UNTIL, its database and pg_hba.conf. If its password was "
                                 "changed, give the exporter the new one.",
                                 "PostgresClientsBlocked", FaultLevel::kOutage};
const Cause kApplicationTimesOut{"application", "the application's connection or statement times out",
                                 "Look for a full pool, a lock, or an overloaded server.", "PostgresClientsBlocked",
                                 FaultLevel::kOutage};
const Cause kApplicationLockedOut{
    "application", "the application's statement times out while a lock blocks sessions",
    "If the blocker is idle in transaction, end its session (pg_terminate_backend). Otherwise call its owner.",
    "PostgresClientsBlocked", FaultLevel::kOutage};
const Cause kApplicationStatementFails{"application", "the application's statement fails",
                                       "Check its privileges and the last migration.", "PostgresClientsBlocked",
                                       FaultLevel::kOutage};
const Cause kApplicationReadOnly{"application", "the application's transactions are read-only",
                                 "Find out who set default_transaction_read_only for its role or its database.",
                                 "PostgresClientsBlocked", FaultLevel::kOutage};
const Cause kSequenceExhausted{"application", "a sequence has no value left, so inserts fail",
                               "Call the database's owner. The runbook has two remedies.", "PostgresClientsBlocked",
                               FaultLevel::kOutage};

const Cause kProxySilent{"proxy_silent", "this HAProxy does not respond",
                         "Start HAProxy, or repair the network path to it.", "PostgresWriteRouteDown",
                         FaultLevel::kOutage};
const Cause kProxyDisabledLeader{"proxy_disabled", "it is disabled in HAProxy's write proxy",
                                 "Find out who disabled that server in HAProxy, then enable it.",
                                 "PostgresWriteRouteDown", FaultLevel::kOutage};
const Cause kProxyCheckFails{"proxy_check", "HAProxy's health check of it fails, although it accepts writes",
                             "Check that the service which HAProxy's check queries there runs and responds.",
                             "PostgresWriteRouteDown", FaultLevel::kOutage};
const Cause kProxyFull{"proxy_full", "HAProxy has reached its maxconn for it", "Raise maxconn, or end idle sessions.",
                       "PostgresWriteRouteDown", FaultLevel::kOutage};
const Cause kBehindProxyFails{"behind_proxy",
                              "HAProxy's check passes, but its connections fail: a pooler such as PgBouncer is down or "
                              "hangs, or the port is blocked",
                              "Check what listens at the address to which HAProxy sends clients.",
                              "PostgresWriteRouteDown", FaultLevel::kOutage};
const Cause kPortLeadsAstray{"wrong_role",
                             "leads to a server that accepts no writes for this cluster",
                             "Point the proxy, virtual address or name at the leader.",
                             "PostgresWriteRouteDown",
                             FaultLevel::kOutage,
                             "PostgresWriteRouteReadOnly"};
const Cause kPortClosed{"refused",
                        "refuses connections: its proxy or pooler is stopped, the address has moved, or a firewall "
                        "rejects them",
                        "Start its proxy or pooler. If the address is a former leader's, keep that stopped, and point "
                        "the clients at the leader.",
                        "PostgresWriteRouteDown", FaultLevel::kOutage};
const Cause kPortFull{"full", "has no connection left (max_client_conn of a pooler, or max_connections)",
                      "End idle client connections, or raise the pooler's limit.", "PostgresWriteRouteDown",
                      FaultLevel::kOutage};
const Cause kPortCertificate{"certificate_invalid", "its TLS certificate has expired, or is not for its name",
                             "Install a valid certificate on the pooler or server behind it.", "PostgresWriteRouteDown",
                             FaultLevel::kOutage};
const Cause kPortUnreachable{"unreachable", "its name does not resolve, or there is no route to its address",
                             "Check its DNS record, and which machine holds the virtual address.",
                             "PostgresWriteRouteDown", FaultLevel::kOutage};
const Cause kPoolerLacksServer{"behind_proxy", "PgBouncer cannot connect to its server, or log in there",
                               "Read PgBouncer's log. Check its server's address, its passwords and pg_hba.conf.",
                               "PostgresWriteRouteDown", FaultLevel::kOutage};
const Cause kPoolerStalls{"behind_proxy",
                          "PgBouncer provides no server: it is paused or hangs, its pool is full, or it cannot log in",
                          "Run SHOW POOLS and SHOW DATABASES on its console, and read its log.",
                          "PostgresWriteRouteDown", FaultLevel::kOutage};
const Cause kPortSilent{"unreachable",
                        "does not respond: its machine is down, its proxy hangs, or a firewall drops the packets",
                        "Check the machine that has this address.", "PostgresWriteRouteDown", FaultLevel::kOutage};
const Cause kPortDrops{"behind_proxy", "closes or fails each connection",
                       "Check the proxy's health checks, and the addresses of its servers.", "PostgresWriteRouteDown",
                       FaultLevel::kOutage};

const Cause kNotStreaming{"data_old", "it lags because it is not connected to its upstream server",
                          kNotConnected.do_now, "PostgresReplicationLag", FaultLevel::kDanger};
const Cause kReceivesLate{"data_old", "it lags because WAL does not reach it, or too slowly",
                          "Check the network between the servers, and the rate of writes.", "PostgresReplicationLag",
                          FaultLevel::kDanger};
const Cause kReplayBlocked{"data_old", "it lags because a query on it blocks replay (max_standby_streaming_delay)",
                           "Wait for that query, or end it.", "PostgresReplicationLag", FaultLevel::kDanger};
const Cause kReplayPaused{"data_old", "it lags because replay is paused",
                          "Run pg_wal_replay_resume() there, unless a dump still needs the pause.",
                          "PostgresReplicationLag", FaultLevel::kDanger};
const Cause kReplaySlow{"data_old", "it receives WAL in time, but replays it late", "", "PostgresReplicationLag",
                        FaultLevel::kDanger};
const Cause kReplayPausedSafely{"replay_paused",
                                "its replay is paused, while WAL still arrives",
                                "Run pg_wal_replay_resume() there when the dump or other work is done.",
                                "PostgresReplicationLag",
                                FaultLevel::kDefect,
                                kTicket};
constexpr char kCheckPause[] =
    "Read in its log why replay has paused, and leave it paused until then. Continuing shuts the server down after "
    "insufficient parameter settings, and promotes it at a recovery target.";
const Cause kReplayPausedUnverified{"data_old", kReplayPaused.is, kCheckPause, "PostgresReplicationLag",
                                    FaultLevel::kDanger};
const Cause kReplayPausedSafelyUnverified{"replay_paused",          kReplayPausedSafely.is, kCheckPause,
                                          "PostgresReplicationLag", FaultLevel::kDefect,    kTicket};

namespace {

Cause StoppedReplay(std::string_view is) {
  return {"data_old", is,
          "Raise each of these settings there to the leader's value, and then restart that standby. It cannot "
          "continue without a restart.",
          "PostgresReplicationLag", FaultLevel::kDanger};
}

const std::array kStoppedByLimit = {
    StoppedReplay("its replay has stopped, because max_connections is lower than on the leader"),
    StoppedReplay("its replay has stopped, because max_worker_processes is lower than on the leader"),
    StoppedReplay("its replay has stopped, because max_wal_senders is lower than on the leader"),
    StoppedReplay("its replay has stopped, because max_prepared_transactions is lower than on the leader"),
    StoppedReplay("its replay has stopped, because max_locks_per_transaction is lower than on the leader"),
};

}  // namespace

const Cause& OfLowerLimit(std::size_t index) {
  return index < kStoppedByLimit.size() ? kStoppedByLimit[index] : kLowerLimits;
}

const Cause kFedFromArchive{"data_old", "it lags because it is fed from an archive", "", "PostgresReplicationLag",
                            FaultLevel::kNote};

const Cause kNewSessionsUnknown{"new_sessions_unknown",
                                "the exporter's open session works, but its new connections do not get there",
                                "Check DNS, firewalls and connection tracking, and whether other clients can connect.",
                                "PostgresDetailsHidden",
                                FaultLevel::kDefect,
                                kTicket};
const Cause kReadPortLacksReplica{
    "route_unverified", "serves no reads, and its site has no replica; the check /read-only admits the leader", "", "",
    FaultLevel::kNote};
const Cause kRouteUnverified{"route_unverified",
                             "rejects the exporter, so it is not checked",
                             "Correct the key database, or admit the exporter's role there.",
                             "PostgresNobodyLooking",
                             FaultLevel::kDefect,
                             kTicket};
const Cause kWritePortRejects{"write_port_denied", "no longer admits the exporter",
                              "Check whether other clients can still connect there.", "PostgresNobodyLooking",
                              FaultLevel::kDanger};
const Cause kEtcdUnreachable{"etcd_unreachable",
                             "etcd does not respond to the exporter",
                             "Check etcd, and the exporter's access to it.",
                             "PostgresDcsWithoutQuorum",
                             FaultLevel::kDefect,
                             kTicket};
const Cause kDetailsHidden{"details_hidden", "hides its sessions and its replication from the exporter",
                           "Grant pg_monitor to the exporter's role.", "PostgresDetailsHidden", FaultLevel::kDefect};
const Cause kDetailsNotShown{"details_hidden",
                             "without pg_monitor, its connections, locks, open transactions and replication details "
                             "are not monitored",
                             "", "PostgresDetailsHidden", FaultLevel::kNote};
const Cause kTargetSilent{"target_silent", "does not respond to the exporter", "", "PostgresTargetSilent",
                          FaultLevel::kDefect};
const Cause kPoolerUnreadable{"pooler_unreadable", "the exporter cannot read this PgBouncer's pools",
                              "Check that it runs, and that stats_users lists the exporter's user.",
                              "PostgresTargetSilent", FaultLevel::kDefect};
const Cause kApplicationUnverified{
    "application_unverified",
    "the check with the application's identity has not yet succeeded",
    "Correct the key application. If it is right, the application fails in the same way.",
    "PostgresTargetSilent",
    FaultLevel::kDefect,
    kTicket};

const Cause kLoginLimit{"logins_refused", "has reached its CONNECTION LIMIT, so further logins fail",
                        "End idle sessions, or raise that limit.", "PostgresConnectionsNearLimit", FaultLevel::kDefect};
const Cause kLoginsDisabled{"logins_refused",
                            "has open sessions, but new logins are disabled",
                            "Allow them again (LOGIN, ALLOW_CONNECTIONS), unless that is intended.",
                            "PostgresConnectionsNearLimit",
                            FaultLevel::kDefect,
                            kTicket};
const Cause kPasswordExpired{"logins_refused",          "has open sessions, but its password has expired",
                             "Extend its VALID UNTIL.", "PostgresConnectionsNearLimit",
                             FaultLevel::kDefect,       kTicket};
const Cause kLongLockWait{"lock_wait", "a transaction has kept other sessions waiting for more than a minute", "",
                          "PostgresOldTransaction", FaultLevel::kDefect};
const Cause kArchivingFails{"archiving_fails", "archiving of WAL fails or hangs",
                            "Read the error of archive_command in the server's log.", "PostgresArchiverFailing",
                            FaultLevel::kDanger};
const Cause kSlotRetains{"slot_retains", "retains more WAL than the objective allows, or nearly max_slot_wal_keep_size",
                         "", "PostgresSlotRetention", FaultLevel::kDefect};
const Cause kSlotUnusable{"slot_lost",
                          "is lost, so its reader cannot continue",
                          "Drop the slot, which retains nothing. The runbook says how to set up its reader again.",
                          "PostgresSlotRetention",
                          FaultLevel::kDefect,
                          kTicket};
const Cause kSequenceRunsOut{
    "sequence_runs_out", "has used more than 90% of its values",
    "Plan to change the column and its sequence to bigint, which locks the table while it is rewritten.",
    "PostgresSequenceRunningOut", FaultLevel::kDefect};

const Cause kArchivingSlow{"archiving_slow",
                           "archives WAL more slowly than it writes it",
                           "Watch the free space of pg_wal, and archive in parallel.",
                           "PostgresArchiverFailing",
                           FaultLevel::kDefect,
                           kTicket};
const Cause kManyConnections{"many_connections", "uses more of its connections than the objective allows", "",
                             "PostgresConnectionsNearLimit", FaultLevel::kDefect};
const Cause kPoolNearLimit{"pool_near_limit", "uses more of its pool than the objective allows", "",
                           "PostgresPoolNearLimit", FaultLevel::kDefect};
const Cause kOldTransaction{"old_transaction", "has a transaction that is older than the objective allows", "",
                            "PostgresOldTransaction", FaultLevel::kDefect};
const Cause kWraparoundNear{"wraparound_near", "is running out of transaction or multixact IDs", "",
                            "PostgresWraparoundApproaching", FaultLevel::kDefect};
const Cause kClockWrong{"clock_offset", "its clock differs from the exporter's by more than the objective allows", "",
                        "PostgresClockOffset", FaultLevel::kDefect};

const Cause kNoCandidate{"no_candidate", "no standby is ready to be promoted", "", kCandidate, FaultLevel::kDanger};
const Cause kStandbyGone{"standby_gone", "no longer streams to a standby",
                         "Check that standby, and read its log. If it was removed on purpose, silence the alert for "
                         "a day, or set expected_members (SENTINEL_EXPECTED_MEMBERS) to 1.",
                         kCandidate, FaultLevel::kDanger};
const Cause kWithoutUpstream{"few_members",
                             kNotConnected.is,
                             "Check that the server which it follows is up, and read the standby's log.",
                             "PostgresStandbyMissing",
                             FaultLevel::kDefect,
                             kTicket};
const Cause kSiteWithoutStandby{"site_without_standby", "none of its members follows the leader", "",
                                "PostgresSiteWithoutStandby", FaultLevel::kDanger};
const Cause kRpoAtRisk{"rpo_at_risk", "its best standby lacks more writes than the recovery point objective allows", "",
                       "PostgresRpoAtRisk", FaultLevel::kDanger};
const Cause kHistoryDiverged{"diverged", "has WAL that the leader never had",
                             "Pause any failover manager, and save its writes before it is rewound.",
                             "PostgresMemberDiverged", FaultLevel::kDanger};
const Cause kStandbyHangs{"new_sessions", "new sessions hang, while open sessions work", "", "PostgresHungPostmaster",
                          FaultLevel::kDanger};
const Cause kStandbyRefuses{"new_sessions", "refuses new sessions, while open sessions work", "",
                            "PostgresSessionsRefused", FaultLevel::kDanger};
const Cause kFewMembers{"few_members", "fewer of its members follow the leader than expected", "",
                        "PostgresStandbyMissing", FaultLevel::kDefect};
// PostgresStandbyMissing needs a leader that some exporter sees.
const Cause kFewMembersOfStandbyCluster{"few_members",       kFewMembers.is, "", "PostgresStandbyMissing",
                                        FaultLevel::kDefect, kTicket};
const Cause kCommitsWouldWait{
    "alone_afterwards",
    "after a failover to it, commits would wait for a synchronous standby, and too few would remain",
    "Add a standby, or require fewer synchronous standbys, as the runbook describes.",
    "PostgresWeakened",
    FaultLevel::kDefect,
    kTicket};
const Cause kCommitsWouldWaitInPair{"alone_afterwards", kCommitsWouldWait.is, "", "PostgresNoLeader",
                                    FaultLevel::kNote};
const Cause kProxyMismatch{"proxy_mismatch", "HAProxy's view of it contradicts its role", "", "PostgresHaproxyMismatch",
                           FaultLevel::kDefect};

constexpr char kCompareOutages[] =
    "Look for what the outages on this page have in common, and read the server's log at those times.";
const Cause kOftenDown{"often_down", "writes fail again and again", kCompareOutages, "PostgresOftenDown",
                       FaultLevel::kOutage};
const Cause kFailsOften{"fails_often", "writes fail now and then", kCompareOutages, "ServiceFailsOften",
                        FaultLevel::kDefect};
const Cause kRestarting{"restarting", "it keeps restarting",
                        "Read in its log why it stops. Look for a crash, a lack of memory or a failing liveness probe.",
                        kTicket, FaultLevel::kDefect};
const Cause kWritePortOftenDown{"write_port_often_down", "the write port fails again and again", kCompareOutages,
                                "PostgresOftenDown", FaultLevel::kOutage};
const Cause kWritePortFailsOften{"write_port_fails_often", "the write port fails now and then", kCompareOutages,
                                 "ServiceFailsOften", FaultLevel::kDefect};
const Cause kReadPortFailsOften{"read_port_fails_often", "the read port fails repeatedly", kCompareOutages,
                                "ServiceFailsOften", FaultLevel::kDefect};
const Cause kClientsOftenFail{"clients_often_fail", "clients wait or fail again and again", kCompareOutages,
                              "PostgresOftenDown", FaultLevel::kOutage};
const Cause kClientsSometimesFail{"clients_sometimes_fail", "clients wait or fail now and then", kCompareOutages,
                                  "ServiceFailsOften", FaultLevel::kDefect};

const Cause kBeingCloned{"creating_replica", "Patroni is copying the leader's data to it (creating replica)",
                         "Wait for the copy. If it fails again and again, read Patroni's log there.",
                         "PostgresStandbyMissing", FaultLevel::kDefect};
const Cause kDatabaseDenied{
    "denied",
    "does not admit the exporter to its database",
    "Set the key database, or the database in DATA_SOURCE_NAME or DATA_SOURCE_URI, to one that the "
    "exporter's role may connect to.",
    "PostgresNobodyLooking",
    FaultLevel::kDefect,
    "PostgresStandbyMissing"};

namespace {

const Cause kPollRefused{"refused",
                         "refuses connections: PostgreSQL is stopped, does not listen there, or is behind a firewall",
                         "",
                         "",
                         FaultLevel::kDefect,
                         "PostgresStandbyMissing"};
const Cause kPollSilent{"silent",
                        "does not respond in time (see query_timeout or SENTINEL_QUERY_TIMEOUT)",
                        "",
                        "",
                        FaultLevel::kDefect,
                        "PostgresStandbyMissing"};
const Cause kPollUnreachable{
    "unreachable", "cannot be reached from the exporter", "", "", FaultLevel::kDefect, "PostgresStandbyMissing"};
const Cause kPollStarting{"starting",
                          "accepts no connections: it is starting or stopping, or hot_standby is off",
                          "",
                          "",
                          FaultLevel::kDefect,
                          "PostgresStandbyMissing"};
const Cause kPollFull{"full",
                      "has reached max_connections, or its pooler's limit",
                      "End idle sessions, as the runbook describes.",
                      "PostgresConnectionsNearLimit",
                      FaultLevel::kDefect,
                      "PostgresStandbyMissing"};
const Cause kPollFailing{"failing",
                         "refuses sessions with an error of its own",
                         "Act on that error, and read its log. Delete nothing in the data directory.",
                         "",
                         FaultLevel::kDefect,
                         "PostgresStandbyMissing"};
const Cause kPollDenied{"denied",
                        "rejects the exporter's login",
                        "Correct the exporter's user, password, database or certificates, or its entry in "
                        "pg_hba.conf. If these have not changed, check whether other clients can connect.",
                        "PostgresNobodyLooking",
                        FaultLevel::kDefect,
                        "PostgresStandbyMissing"};
const Cause kPollDistrusted{
    "denied",
    "the exporter no longer trusts its TLS certificate, or it offers no TLS",
    "Check its certificate. If it has a new CA on purpose, add that to sslrootcert (PGSSLROOTCERT).",
    "PostgresNobodyLooking",
    FaultLevel::kDefect,
    "PostgresStandbyMissing"};
const Cause kPollExpired{"new_sessions",      kCertificateExpired.is,  kCertificateExpired.do_now, "",
                         FaultLevel::kDefect, "PostgresStandbyMissing"};
const Cause kPollLimited{"limited",
                         "has no connection left for the exporter's user",
                         "Raise the connection limit of the exporter's role or database.",
                         "PostgresNobodyLooking",
                         FaultLevel::kDefect,
                         "PostgresStandbyMissing"};
const Cause kPollBroken{"broken",
                        "returns a response that the exporter does not understand",
                        "",
                        "PostgresNobodyLooking",
                        FaultLevel::kDefect,
                        "PostgresStandbyMissing"};
const Cause kPollImpossible{"exporter",
                            "the exporter lacks the file descriptors, memory or address that it needs to "
                            "poll it",
                            "",
                            "PostgresNobodyLooking",
                            FaultLevel::kDefect,
                            "PostgresStandbyMissing"};

}  // namespace

const Cause* Of(Answer answer) {
  switch (answer) {
    case Answer::kAnswered:
      return nullptr;
    case Answer::kRefused:
      return &kPollRefused;
    case Answer::kTimeout:
    case Answer::kNoHandshake:
      return &kPollSilent;
    case Answer::kUnreachable:
    case Answer::kNoWay:
    case Answer::kNoNetwork:
      return &kPollUnreachable;
    case Answer::kStarting:
      return &kPollStarting;
    case Answer::kFull:
      return &kPollFull;
    case Answer::kFailing:
      return &kPollFailing;
    case Answer::kBadCertificate:
      return &kPollExpired;
    case Answer::kDenied:
      return &kPollDenied;
    case Answer::kDistrusted:
      return &kPollDistrusted;
    case Answer::kLimited:
      return &kPollLimited;
    case Answer::kBroken:
      return &kPollBroken;
    case Answer::kLocalError:
      break;
  }
  return &kPollImpossible;
}

}  // namespace cause
