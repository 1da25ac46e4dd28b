#include "exporters/postgres-ha/causes.h"

#include <array>

namespace cause {

// The fields are the name, the text after "pg1: ", the advice, the runbook, the level, and the alert if it has another
// name than the runbook. Each function here makes one kind of cause, and fills in the fields that its causes share.

namespace {

using Text = std::string_view;

constexpr char kTicket[] = "PostgresNeedsAttention";
constexpr char kCandidate[] = "PostgresNoFailoverCandidate";
constexpr char kFindClients[] =
    "Find the clients that hold the connections. End idle sessions, as the runbook describes.";
constexpr char kCheckLeader[] = "Check the leader at its console, and read its log. Then follow the runbook.";

Cause RefusedWrites(Text name, Text is, Text advice, Text runbook = "PostgresNoLeader") {
  return {name, is, advice, runbook, FaultLevel::kOutage, "PostgresNoLeader"};
}
Cause MissingLeader(Text name, Text is, Text advice = "") {
  return {name, is, advice, "", FaultLevel::kOutage, "PostgresNoLeader"};
}
Cause MissingCandidate(Text name, Text is, Text advice = "") {
  return {name, is, advice, kCandidate, FaultLevel::kDanger};
}
Cause ClientFault(Text name, Text is, Text advice) {
  return {name, is, advice, "PostgresClientsBlocked", FaultLevel::kOutage};
}
Cause FailedWritePort(Text name, Text is, Text advice) {
  return {name, is, advice, "PostgresWriteRouteDown", FaultLevel::kOutage};
}
Cause Lag(Text is, Text advice) { return {"data_old", is, advice, "PostgresReplicationLag", FaultLevel::kDanger}; }
Cause Ticket(Text name, Text is, Text advice, Text runbook) {
  return {name, is, advice, runbook, FaultLevel::kDefect, kTicket};
}
Cause FailedPoll(Text name, Text is, Text advice = "", Text runbook = "") {
  return {name, is, advice, runbook, FaultLevel::kDefect, "PostgresStandbyMissing"};
}

}  // namespace

const Cause kReadOnly = RefusedWrites("read_only", "default_transaction_read_only is on",
                                      "Find out who set it. It may fence a former leader, or protect a full disk.");
const Cause kFewSynchronous = RefusedWrites(
    "synchronous_standby",
    "commits wait for a synchronous standby, and too few are streaming (synchronous_standby_names)",
    "Check that standby at its console, and repair it. If it was promoted, this server must not accept writes again.");
const Cause kNoTransactionIds = RefusedWrites(
    "transaction_ids", "it assigns no transaction IDs until every database has been vacuumed (wraparound)",
    "Find the transaction or slot that holds VACUUM back. The runbook has the queries.");
const Cause kDiskFull = RefusedWrites("disk_full", "it cannot write a file, most often because its disk is full",
                                      "Free space on that disk, but delete nothing in the data directory.");
const Cause kCommitsHang = RefusedWrites("commits", "commits hang or fail",
                                         "Read `wait_event` in `pg_stat_activity`. SyncRep is a synchronous standby, "
                                         "and WALSync and WALWrite are the disk.");
const Cause kNewSessionsHang =
    RefusedWrites("new_sessions", "new sessions hang",
                  "Try a new session on that server itself. Then follow the runbook.", "PostgresHungPostmaster");

constexpr char kOwnError[] = "refuses sessions with an error of its own";
constexpr char kActOnError[] = "Act on that error, and read its log. Delete nothing in the data directory.";
const Cause kNewSessionsRefused = RefusedWrites("new_sessions", kOwnError, kActOnError);
const Cause kNewSessionsDropped = RefusedWrites("new_sessions", "new sessions break off",
                                                "Read its log, and that of any pooler or proxy in front of it.");
const Cause kDatabaseClosed =
    RefusedWrites("new_sessions", "the application's database has CONNECTION LIMIT 0",
                  "Find out who set that limit. It may keep clients away from a migration or a restore.");
const Cause kNoSessionLeft = RefusedWrites("new_sessions", "has reached max_connections, or its pooler's limit",
                                           kFindClients, "PostgresConnectionsNearLimit");
const Cause kCertificateExpired =
    RefusedWrites("new_sessions", "its TLS certificate has expired, so clients that verify it cannot connect",
                  "Install a new certificate, and run `select pg_reload_conf()`. No restart is needed.");
const Cause kDatabaseDamaged =
    RefusedWrites("new_sessions", "a new session finds the application's database damaged",
                  "Read in its log which file is damaged, check its disk, and keep the older backups.");
const Cause kCommitsUnconfirmed = RefusedWrites(
    "commits", "commits wait for a synchronous standby that no longer confirms them",
    "Check that standby at its console, and repair it. If it was promoted, this server must not accept writes again.");
const std::vector<const Cause*> kWriteRefusals = {&kReadOnly, &kFewSynchronous, &kNoTransactionIds,
                                                  &kDiskFull, &kCommitsHang,    &kNewSessionsHang};

const Cause kTwoLeaders{
    "two_leaders", "accepts writes at the same time as another member",
    "Check that both still accept writes. Then block clients from one of them. The runbook explains how to choose.",
    "PostgresSplitBrain", FaultLevel::kOutage};
const Cause kBesideLeader{"beside_leader", "accepts writes, although Patroni reports another member as the leader",
                          "Check that both still accept writes. Then block clients from that member. The runbook "
                          "explains how to save its writes.",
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
    "Check whether etcd has raised an alarm (`etcdctl endpoint status`), as it does when its database is full.",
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

const Cause kNoLeader = MissingLeader("no_leader", "no member is the leader");
const Cause kShutDown = MissingLeader("shut_down", "was the leader, and was shut down cleanly");
const Cause kDemoted{"demoted", "stepped down as the leader while Patroni's store was failing", "", "PostgresFailover",
                     FaultLevel::kNote};
const Cause kAboutToTakeOver =
    MissingLeader("about_to_take_over", "Patroni can promote it", "Wait for the automatic failover.");
const Cause kBeingPromoted = MissingLeader("about_to_take_over", "Patroni is promoting it",
                                           "Wait, and leave the other members as they are. If it takes long, read that "
                                           "member's log: replay or a pre_promote script may delay it.");
const Cause kWritesResume =
    MissingLeader("about_to_take_over", "accepts writes, but not yet for long enough to end the outage");
const Cause kHoldsLock =
    MissingLeader("successor_unknown", "still holds the leader lock, so it may be running or restarting",
                  "Check that member's log and disk, and leave the others as they are while it holds the lock. If its "
                  "PostgreSQL cannot start, stopping Patroni there releases the lock.");
const Cause kMayRecover =
    MissingLeader("successor_unknown", "a member may still become the leader without an operator", kCheckLeader);
const Cause kAloneAfterwards{"alone_afterwards",
                             "once it is promoted, commits will wait for a synchronous standby, and none is left",
                             "Start another member.", "PostgresNoLeader", FaultLevel::kOutage};
const Cause kNotTakenOver =
    MissingLeader("not_taken_over", "Patroni should have promoted it by now, and the reason for the delay is unknown",
                  "Read in Patroni's log there why it does not take the lock. Possible causes are the store, a lock "
                  "that is still held, a watchdog, or a "
                  "pre_promote script.");
const Cause kManualOnly{"only_by_hand",
                        "there is no automatic failover; this member can be promoted manually",
                        "Make sure, on its console or through its provider, that the old leader is off and stays off. "
                        "Only then promote that member, as the runbook describes.",
                        "",
                        FaultLevel::kOutage,
                        "PostgresPromoteByHand"};
const Cause kNoEligibleMember =
    MissingLeader("nobody_takes_over", "no member is known to be eligible for automatic failover", kCheckLeader);
const Cause kSuccessorUnknown =
    MissingLeader("successor_unknown", "it is unknown whether there is an automatic failover", kCheckLeader);
const Cause kNoPromotionQuorum{"no_promotion_quorum",
                               "too few quorum standbys are reachable to prove that a candidate has every commit",
                               "Start the missing standbys.", "PostgresNoLeader", FaultLevel::kOutage};
const Cause kSiteSilent =
    MissingLeader("site_silent", "nothing responds on the leader's site, so either the site or the link to it is down",
                  "First check that site by another path than this link: its public address, its console or its "
                  "provider. If only the link is down, the leader still accepts writes. Before any manual promotion, "
                  "the old leader must be off and stay off.");
const Cause kFormerLeadersSite{
    "former_leader_site", "another site has the leader, and this one is not known to have been made a standby",
    "Keep the former leader's PostgreSQL and any failover manager there stopped, also after a reboot, until its site "
    "has been made a standby (procedures/site-lost.md). Otherwise there will be two leaders.",
    "PostgresStandbyMissing", FaultLevel::kDefect};
const Cause kEtcdNotWatched = MissingLeader("etcd_not_watched",
                                            "the state of Patroni's store (etcd, Consul, ZooKeeper or Kubernetes) is "
                                            "unknown, because no etcd is configured in the exporter",
                                            "Check that store first. Patroni cannot promote a member without it.");

const Cause kManagerCanPromote =
    MissingLeader("about_to_take_over", "the failover manager can promote it", "Wait for the automatic failover.");
const Cause kManagerOverdue =
    MissingLeader("not_taken_over", "the failover manager has not promoted it within failover_time",
                  "Check whether the manager runs, is paused, or lacks its witness or monitor.");

const Cause kCanReplaceLeader = MissingLeader(
    "nobody_takes_over", "no failover manager is configured, so only an operator can make it the leader",
    "Check the leader at its console, and read its log. The runbook says when to repair it and when to replace it.");
const Cause kNoStandbyLeft =
    MissingLeader("nobody_takes_over", "no standby is ready to replace the leader", kCheckLeader);
const Cause kRunsAsStandby =
    MissingLeader("no_leader", "runs as a standby, so it accepts no writes",
                  "Read in its log why it is in recovery. If another server has replaced it, follow the runbook.");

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
const Cause kOlderSuccessor{
    "older_data", "lacks writes that the previous leader had",
    "Call the data's owner. Leave the previous leader's volume, the standbys and the backups as "
    "they are: one of them may be the last copy.",
    kDataLost, FaultLevel::kDanger};
const Cause kArriving{"upgrade_running", "has a new system identifier, and its data has yet to arrive", "", kDataLost,
                      FaultLevel::kNote};
const Cause kUpgradeEmpty{"empty_upgrade", "has a new major version, but the data has not arrived", kKeepPreviousData,
                          kDataLost, FaultLevel::kDanger};
constexpr char kMayBeLost[] = "PostgresDataMayBeLost";
constexpr char kCheckData[] =
    "Copy the last backup from before the change to where no clean-up removes it. Ask the data's owner whether "
    "anything is missing. Until then, leave the previous volume, the standbys and the "
    "backups as they are: one of them may be the last copy.";
const Cause kRestoreUnproven{"upgrade_unverified",
                             "has a new system identifier, and its size does not show that all data has arrived",
                             kCheckData, kMayBeLost, FaultLevel::kDefect};
const Cause kRestored{"restored", "has a new system identifier, and data that may come from an old dump", kCheckData,
                      kMayBeLost, FaultLevel::kDefect};
// They share a label, so that the alert continues while the operator creates the database and its tables again.
constexpr char kKeepBackups[] =
    "Unless that is intended, stop the backup job with its clean-up. Then follow the runbook to get the data back.";
const Cause kDatabaseGone{"size_collapsed", "no longer exists", kKeepBackups, kDataLost, FaultLevel::kDanger};
const Cause kTablesGone{"size_collapsed", "has lost all its tables", kKeepBackups, kDataLost, FaultLevel::kDanger};
const Cause kCollapsed{"size_collapsed", "has lost nearly all of its data", kKeepBackups, kDataLost,
                       FaultLevel::kDanger};
const Cause kHalved{"size_collapsed", "has less than half of its data", kKeepBackups, kDataLost, FaultLevel::kDanger};
const Cause kMoreDatabasesLost{"size_collapsed", "more than three databases are gone or nearly empty", kKeepBackups,
                               kDataLost, FaultLevel::kDanger};
const Cause kWritesLost{"writes_lost", "WAL was lost in a change of leader within the last hour", "", kDataLost,
                        FaultLevel::kDanger};
const Cause kAcceptanceAhead =
    Ticket("acceptance_ahead", "accept_data_loss lies in the future, so it accepts nothing",
           "Remove accept_data_loss or SENTINEL_ACCEPT_DATA_LOSS. After a loss, the status page gives the time to set.",
           kDataLost);
const Cause kChecksumFailures =
    Ticket("checksum_failures", "has read damaged data pages, whose checksums are wrong",
           "Read in its log which files are damaged, check its disk, and keep the older backups.", kDataLost);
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

const Cause kOtherSite{"other_site", "it is on another site, so it can only be promoted manually", "", kCandidate,
                       FaultLevel::kNote};
const Cause kUnlisted = MissingCandidate("unlisted", "Patroni does not list it, so it can only be promoted manually");
const Cause kNoReplica = MissingCandidate("no_replica", "Patroni does not list it as a replica");
const Cause kNotRunning = MissingCandidate("not_running", "Patroni reports that it is not running");
const Cause kNoFailoverTag = MissingCandidate("nofailover", "it has the tag nofailover");
const Cause kNoWatchdog = MissingCandidate("no_watchdog", "its Patroni requires a watchdog, but has none");
const Cause kPatroniSilent =
    MissingCandidate("patroni_silent", "its Patroni does not respond, so it can only be promoted manually");
const Cause kNoResponse = MissingCandidate("no_answer", "it does not respond");
const Cause kNoStandby = MissingCandidate("no_standby", "it is a primary, not a standby");
const Cause kLowerLimits = MissingCandidate(
    "lower_limits", "it cannot be promoted, because max_connections or a similar limit is lower than on the leader");
const Cause kNotSynchronous = MissingCandidate("not_synchronous", "it is not a synchronous standby");
const Cause kTooFarBehind = MissingCandidate("too_far_behind", "it is too far behind");
const Cause kNotConnected = MissingCandidate("not_connected", "it is not connected to its upstream server",
                                             "Read its log. Possible causes are the network, the replication password, "
                                             "pg_hba.conf, a missing slot, or WAL that was removed.");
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
const Cause kAlwaysReadOnly{"read_only_database",
                            "the application's database is read-only, and was never seen writable", "",
                            "PostgresNoLeader", FaultLevel::kNote};
const Cause kReadOnlyWithExemption =
    Ticket("read_only_database", "the application's database is read-only, except for some roles",
           "Check that the application's role is exempt. With the key application, the exporter checks that.",
           "PostgresNoLeader");
const Cause kOnlySuperusers =
    Ticket("logins_refused", "has CONNECTION LIMIT 0, so it admits only superusers",
           "Check that the application is a superuser, or raise that limit.", "PostgresNoLeader");
const Cause kDataOld = Lag("its replication lag exceeds the objective", "");
const Cause kWritePortFails = FailedWritePort("write_port_astray", "does not reach the leader", "");
const Cause kReadPortFails{"read_port_astray", "does not reach a replica", "", "PostgresReadRouteDown",
                           FaultLevel::kDefect};

const Cause kLockQueue = ClientFault(
    "lock_queue", "sessions queue behind a lock",
    "If the blocker is idle in transaction, end its session (pg_terminate_backend). Otherwise call its owner.");
const Cause kPoolExhausted =
    ClientFault("pool_exhausted", "clients wait in PgBouncer for a server connection",
                "Find out what holds the connections of that pool, and whether PgBouncer is paused or cannot log in.");
const Cause kStillBlocked =
    ClientFault("still_blocked", "clients were blocked when the exporter stopped, and may still be", "");
const Cause kSlowLockQueue{"lock_queue", "sessions wait for their turn at a lock", "", "PostgresClientsBlocked",
                           FaultLevel::kNote};
const Cause kSlowPool{"pool_exhausted", "clients wait for their turn in PgBouncer", "", "PostgresClientsBlocked",
                      FaultLevel::kNote};
const Cause kOnlyReservedLeft = ClientFault("new_sessions", "has reached max_connections", kFindClients);
const Cause kTlsDistrusted = ClientFault(
    "new_sessions", "its TLS certificate is no longer trusted or TLS is off, and no other client is seen to log in",
    "Restore its certificate and chain. If the clients trust its new CA, add that to the exporter's sslrootcert "
    "(PGSSLROOTCERT).");
const Cause kApplicationCannotConnect = ClientFault("application", "the application gets no connection",
                                                    "Check the connection limits of its role, database and pool.");
const Cause kApplicationRejected = ClientFault("application", "the application's login is rejected",
                                               "Check its password, VALID UNTIL, its database and pg_hba.conf. If its "
                                               "password was changed, give the exporter the new one.");
const Cause kApplicationTimesOut = ClientFault("application", "the application's connection or statement times out",
                                               "Look for a full pool, a lock, or an overloaded server.");
const Cause kApplicationLockedOut = ClientFault(
    "application", "the application's statement times out while a lock blocks sessions",
    "If the blocker is idle in transaction, end its session (pg_terminate_backend). Otherwise call its owner.");
const Cause kApplicationStatementFails =
    ClientFault("application", "the application's statement fails", "Check its privileges and the last migration.");
const Cause kApplicationReadOnly =
    ClientFault("application", "the application's transactions are read-only",
                "Find out who set default_transaction_read_only for its role or its database.");
const Cause kSequenceExhausted = ClientFault("application", "a sequence has no value left, so inserts fail",
                                             "Call the database's owner. The runbook has two remedies.");

const Cause kProxySilent = FailedWritePort("proxy_silent", "this HAProxy does not respond",
                                           "Start HAProxy, or repair the network path to it.");
const Cause kProxyDisabledLeader = FailedWritePort("proxy_disabled", "it is disabled in HAProxy's write proxy",
                                                   "Find out who disabled that server in HAProxy, then enable it.");
const Cause kProxyCheckFails =
    FailedWritePort("proxy_check", "HAProxy's health check of it fails, although it accepts writes",
                    "Check that the service which HAProxy's check queries there runs and responds.");
const Cause kProxyFull =
    FailedWritePort("proxy_full", "HAProxy has reached its maxconn for it", "Raise maxconn, or end idle sessions.");
const Cause kBehindProxyFails = FailedWritePort("behind_proxy",
                                                "HAProxy's check passes, but its connections fail: a pooler such as "
                                                "PgBouncer is down or hangs, or the port is blocked",
                                                "Check what listens at the address to which HAProxy sends clients.");
const Cause kPortLeadsAstray{"wrong_role",
                             "leads to a server that accepts no writes for this cluster",
                             "Point the proxy, virtual address or name at the leader.",
                             "PostgresWriteRouteDown",
                             FaultLevel::kOutage,
                             "PostgresWriteRouteReadOnly"};
const Cause kPortClosed = FailedWritePort(
    "refused", "refuses connections: its proxy or pooler is stopped, the address has moved, or a firewall rejects them",
    "Start its proxy or pooler. If the address is a former leader's, keep that stopped, and point the clients at the "
    "leader.");
const Cause kPortFull =
    FailedWritePort("full", "has no connection left (max_client_conn of a pooler, or max_connections)",
                    "End idle client connections, or raise the pooler's limit.");
const Cause kPortCertificate =
    FailedWritePort("certificate_invalid", "its TLS certificate has expired, or is not for its name",
                    "Install a valid certificate on the pooler or server behind it.");
const Cause kPortUnreachable =
    FailedWritePort("unreachable", "its name does not resolve, or there is no route to its address",
                    "Check its DNS record, and which machine holds the virtual address.");
const Cause kPoolerLacksServer =
    FailedWritePort("behind_proxy", "PgBouncer cannot connect to its server, or log in there",
                    "Read PgBouncer's log. Check its server's address, its passwords and pg_hba.conf.");
const Cause kPoolerStalls = FailedWritePort(
    "behind_proxy", "PgBouncer provides no server: it is paused or hangs, its pool is full, or it cannot log in",
    "Run `SHOW POOLS` and `SHOW DATABASES` on its console, and read its log.");
const Cause kPortSilent = FailedWritePort(
    "unreachable", "does not respond: its machine is down, its proxy hangs, or a firewall drops the packets",
    "Check the machine that has this address.");
const Cause kPortDrops = FailedWritePort("behind_proxy", "closes or fails each connection",
                                         "Check the proxy's health checks, and the addresses of its servers.");

const Cause kNotStreaming = Lag("it lags because it is not connected to its upstream server", kNotConnected.do_now);
const Cause kReceivesLate = Lag("it lags because WAL does not reach it, or too slowly",
                                "Check the network between the servers, and the rate of writes.");
const Cause kReplayBlocked =
    Lag("it lags because a query on it blocks replay (max_standby_streaming_delay)", "Wait for that query, or end it.");
const Cause kReplayPaused =
    Lag("it lags because replay is paused", "Run `pg_wal_replay_resume()` there, unless a dump still needs the pause.");
const Cause kReplaySlow = Lag("it receives WAL in time, but replays it late", "");
const Cause kReplayPausedSafely =
    Ticket("replay_paused", "its replay is paused, while WAL still arrives",
           "Run `pg_wal_replay_resume()` there when the dump or other work is done.", "PostgresReplicationLag");
constexpr char kCheckPause[] =
    "Read in its log why replay has paused, and leave it paused until then. Continuing shuts the server down after "
    "insufficient parameter settings, and promotes it at a recovery target.";
const Cause kReplayPausedUnverified = Lag(kReplayPaused.is, kCheckPause);
const Cause kReplayPausedSafelyUnverified =
    Ticket("replay_paused", kReplayPausedSafely.is, kCheckPause, "PostgresReplicationLag");

constexpr char kRaiseLimits[] =
    "Raise each of these settings there to the leader's value, and then restart that standby. It cannot continue "
    "without a restart.";
const std::array kStoppedByLimit = {
    Lag("its replay has stopped, because max_connections is lower than on the leader", kRaiseLimits),
    Lag("its replay has stopped, because max_worker_processes is lower than on the leader", kRaiseLimits),
    Lag("its replay has stopped, because max_wal_senders is lower than on the leader", kRaiseLimits),
    Lag("its replay has stopped, because max_prepared_transactions is lower than on the leader", kRaiseLimits),
    Lag("its replay has stopped, because max_locks_per_transaction is lower than on the leader", kRaiseLimits),
};

const Cause& OfLowerLimit(std::size_t index) {
  return index < kStoppedByLimit.size() ? kStoppedByLimit[index] : kLowerLimits;
}

const Cause kFedFromArchive{"data_old", "it lags because it is fed from an archive", "", "PostgresReplicationLag",
                            FaultLevel::kNote};

const Cause kLookupFails =
    Ticket("lookup_fails", "the lookup of this name keeps failing, so new servers are not monitored",
           "Check DNS on the exporter's host. The log has the error.", "PostgresDetailsHidden");
constexpr char kUnresolved[] = "the lookup of its name fails, so the exporter cannot poll it";
constexpr char kCheckResolver[] = "Check DNS on the exporter's host, and whether the clients can resolve that name.";
const Cause kWritePortUnresolved{"lookup_fails", kUnresolved, kCheckResolver, "PostgresNobodyLooking",
                                 FaultLevel::kDanger};
const Cause kReadPortUnresolved = Ticket("route_unverified", kUnresolved, kCheckResolver, "PostgresNobodyLooking");
const Cause kTargetUnresolved = Ticket("lookup_fails", kUnresolved, kCheckResolver, "PostgresTargetSilent");
const Cause kTargetRejects =
    Ticket("target_unverified", "the exporter cannot read its state",
           "Correct its URL, user or certificates in the exporter's configuration.", "PostgresTargetSilent");
const Cause kNewSessionsUnknown = Ticket(
    "new_sessions_unknown", "the exporter's open session works, but its new connections do not get there",
    "Check DNS, firewalls and connection tracking, and whether other clients can connect.", "PostgresDetailsHidden");
const Cause kRowsUncounted = Ticket("data_unverified", "the exporter cannot count its rows, so a loss may go unnoticed",
                                    "Act on that error. The runbook has the usual remedies.", "PostgresDetailsHidden");
const Cause kSizeUnmeasured =
    Ticket("data_unverified", "the exporter cannot measure the size, so a loss may go unnoticed", kRowsUncounted.do_now,
           "PostgresDetailsHidden");
const Cause kQueriesFail = Ticket("query_unverified", "a query keeps failing, so its subject is not monitored",
                                  kRowsUncounted.do_now, "PostgresDetailsHidden");
const Cause kReadPortLacksReplica{
    "route_unverified", "serves no reads, and its site has no replica; the check /read-only admits the leader", "", "",
    FaultLevel::kNote};
const Cause kRouteUnverified =
    Ticket("route_unverified", "rejects the exporter, so it is not checked",
           "Correct the key database, or admit the exporter's role there.", "PostgresNobodyLooking");
const Cause kWritePortRejects{"write_port_denied", "no longer admits the exporter",
                              "Check whether other clients can still connect there.", "PostgresNobodyLooking",
                              FaultLevel::kDanger};
const Cause kEtcdUnreachable = Ticket("etcd_unreachable", "etcd does not respond to the exporter",
                                      "Check etcd, and the exporter's access to it.", "PostgresDcsWithoutQuorum");
const Cause kDetailsHidden{"details_hidden", "hides its sessions and its replication from the exporter",
                           "Grant pg_monitor to the exporter's role.", "PostgresDetailsHidden", FaultLevel::kDefect};
const Cause kDetailsUnreadable{"details_hidden", "the query for its sessions fails or takes too long", "",
                               "PostgresDetailsHidden", FaultLevel::kDefect};
const Cause kDetailsNotShown{"details_hidden",
                             "without pg_monitor, its connections, locks, open transactions and replication details "
                             "are not monitored",
                             "", "PostgresDetailsHidden", FaultLevel::kNote};
const Cause kWalHidden{"wal_hidden", "rejects functions that show its WAL, so lag and data loss may be unknown", "",
                       "PostgresLagUnknown", FaultLevel::kNote};
const Cause kLagHidden{"lag_hidden", "its lag cannot be measured, because it or the leader rejects those functions", "",
                       "PostgresLagUnknown", FaultLevel::kNote};
const Cause kTargetSilent{"target_silent", "does not respond to the exporter", "", "PostgresTargetSilent",
                          FaultLevel::kDefect};
const Cause kPoolerUnreadable{"pooler_unreadable", "the exporter cannot read this PgBouncer's pools",
                              "Check that it runs, and that stats_users lists the exporter's user.",
                              "PostgresTargetSilent", FaultLevel::kDefect};
const Cause kApplicationUnverified = Ticket(
    "application_unverified", "the check with the application's identity has not yet succeeded",
    "Correct the key application. If it is right, the application fails in the same way.", "PostgresTargetSilent");

const Cause kLoginLimit{"logins_refused", "has reached its CONNECTION LIMIT, so further logins fail",
                        "End idle sessions, or raise that limit.", "PostgresConnectionsNearLimit", FaultLevel::kDefect};
const Cause kLoginsDisabled =
    Ticket("logins_refused", "has open sessions, but new logins are disabled",
           "Allow them again (LOGIN, ALLOW_CONNECTIONS), unless that is intended.", "PostgresConnectionsNearLimit");
const Cause kPasswordExpired = Ticket("logins_refused", "has open sessions, but its password has expired",
                                      "Extend its VALID UNTIL.", "PostgresConnectionsNearLimit");
const Cause kLongLockWait{"lock_wait", "a transaction has kept other sessions waiting for more than a minute", "",
                          "PostgresOldTransaction", FaultLevel::kDefect};
const Cause kArchivingFails{"archiving_fails", "archiving of WAL fails or hangs",
                            "Read the error of archive_command in the server's log.", "PostgresArchiverFailing",
                            FaultLevel::kDanger};
const Cause kSlotRetains{"slot_retains", "retains more WAL than the objective allows, or nearly max_slot_wal_keep_size",
                         "", "PostgresSlotRetention", FaultLevel::kDefect};
const Cause kSlotUnusable = Ticket(
    "slot_lost", "is lost, so its reader cannot continue",
    "Drop the slot, which retains nothing. The runbook says how to set up its reader again.", "PostgresSlotRetention");
const Cause kSequenceRunsOut{
    "sequence_runs_out", "has used more than 90% of its values",
    "Plan to change the column and its sequence to bigint, which locks the table while it is rewritten.",
    "PostgresSequenceRunningOut", FaultLevel::kDefect};

const Cause kArchivingSlow =
    Ticket("archiving_slow", "archives WAL more slowly than it writes it",
           "Watch the free space of pg_wal, and archive in parallel.", "PostgresArchiverFailing");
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

const Cause kNoCandidate = MissingCandidate("no_candidate", "no standby is ready to be promoted");
const Cause kStandbyGone =
    MissingCandidate("standby_gone", "no longer streams to a standby",
                     "Check that standby, and read its log. If it was removed on purpose, set expected_members "
                     "(SENTINEL_EXPECTED_MEMBERS) to 1.");
const Cause kWithoutUpstream =
    Ticket("few_members", kNotConnected.is, "Check that the server which it follows is up, and read the standby's log.",
           "PostgresStandbyMissing");
const Cause kSiteWithoutStandby{"site_without_standby", "none of its members follows the leader", "",
                                "PostgresSiteWithoutStandby", FaultLevel::kDanger};
const Cause kRpoAtRisk{"rpo_at_risk", "its best standby lacks more writes than the recovery point objective allows", "",
                       "PostgresRpoAtRisk", FaultLevel::kDanger};
const Cause kHistoryDiverged{"diverged", "has WAL that the leader never had",
                             "Pause any failover manager, and save its writes before it is rewound.",
                             "PostgresMemberDiverged", FaultLevel::kDanger};
const Cause kStandbyHangs{"new_sessions", "new sessions hang, while the exporter's open session works", "",
                          "PostgresHungPostmaster", FaultLevel::kDanger};
const Cause kStandbyRefuses{"new_sessions", "refuses new sessions", "", "PostgresSessionsRefused", FaultLevel::kDanger};
const Cause kFewMembers{"few_members", "fewer of its members follow the leader than expected", "",
                        "PostgresStandbyMissing", FaultLevel::kDefect};
// PostgresStandbyMissing needs a leader that some exporter sees.
const Cause kFewMembersOfStandbyCluster = Ticket("few_members", kFewMembers.is, "", "PostgresStandbyMissing");
const Cause kCommitsWouldWait =
    Ticket("alone_afterwards",
           "after a failover to it, commits would wait for a synchronous standby, and too few would remain",
           "Add a standby, or require fewer synchronous standbys.", "PostgresWeakened");
const Cause kCommitsWouldWaitInPair{"alone_afterwards", kCommitsWouldWait.is, "", "PostgresNoLeader",
                                    FaultLevel::kNote};
const Cause kProxyMismatch{"proxy_mismatch", "HAProxy's view of it contradicts its role", "", "PostgresHaproxyMismatch",
                           FaultLevel::kDefect};

constexpr char kCompareOutages[] =
    "Look for what the outages on the status page have in common, and read the server's log at those times.";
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
const Cause kDatabaseDenied = FailedPoll("denied", "does not admit the exporter to its database",
                                         "Set the key database, or the database in DATA_SOURCE_NAME or "
                                         "DATA_SOURCE_URI, to one that the exporter's role may connect to.",
                                         "PostgresNobodyLooking");

namespace {

const Cause kPollRefused =
    FailedPoll("refused", "refuses connections: PostgreSQL is stopped, does not listen there, or is behind a firewall");
const Cause kPollSilent =
    FailedPoll("silent", "does not respond in time (see query_timeout or SENTINEL_QUERY_TIMEOUT)");
const Cause kPollUnreachable = FailedPoll("unreachable", "cannot be reached from the exporter");
const Cause kPollStarting =
    FailedPoll("starting", "accepts no connections: it is starting or stopping, or hot_standby is off");
const Cause kPollFull = FailedPoll("full", "has reached max_connections, or its pooler's limit", kFindClients,
                                   "PostgresConnectionsNearLimit");
const Cause kPollFailing = FailedPoll("failing", kOwnError, kActOnError);
const Cause kPollDenied = FailedPoll("denied", "rejects the exporter's login",
                                     "Correct the exporter's user, password, database or certificates, or its entry in "
                                     "pg_hba.conf. If these have not changed, check whether other clients can connect.",
                                     "PostgresNobodyLooking");
const Cause kPollDistrusted =
    FailedPoll("denied", "the exporter no longer trusts its TLS certificate, or it offers no TLS",
               "Check its certificate. If it has a new CA on purpose, add that to sslrootcert (PGSSLROOTCERT).",
               "PostgresNobodyLooking");
const Cause kPollExpired = FailedPoll("new_sessions", kCertificateExpired.is, kCertificateExpired.do_now);
const Cause kPollLimited =
    FailedPoll("limited", "has no connection left for the exporter's user",
               "Raise the connection limit of the exporter's role or database.", "PostgresNobodyLooking");
const Cause kPollBroken =
    FailedPoll("broken", "returns a response that the exporter does not understand", "", "PostgresNobodyLooking");
const Cause kPollUnresolved = FailedPoll("lookup_fails", kUnresolved, kCheckResolver, "PostgresNobodyLooking");
const Cause kPollImpossible =
    FailedPoll("exporter", "the exporter lacks the file descriptors, memory or address that it needs to poll it", "",
               "PostgresNobodyLooking");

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
    case Answer::kLookupFailed:
      return &kPollUnresolved;
    case Answer::kLocalError:
      break;
  }
  return &kPollImpossible;
}

}  // namespace cause
