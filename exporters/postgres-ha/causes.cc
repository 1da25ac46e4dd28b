#include "exporters/postgres-ha/causes.h"

namespace cause {

// The fields are the name, the text after "pg1: ", the advice, and the alert whose runbook applies.

const Cause kReadOnly{"read_only", "default_transaction_read_only is on",
                      "Turn default_transaction_read_only off, unless it was set on purpose, or by a provider because "
                      "the disk is full.",
                      "PostgresNoLeader"};
const Cause kFewSynchronous{"synchronous_standby",
                            "commits wait for a synchronous standby, and too few are streaming "
                            "(synchronous_standby_names)",
                            "Start a synchronous standby, or remove it from synchronous_standby_names.",
                            "PostgresNoLeader"};
const Cause kNoTransactionIds{
    "transaction_ids", "it assigns no transaction IDs until every database has been vacuumed (wraparound)",
    "End old and prepared transactions, drop stale slots, then run VACUUM in every database.", "PostgresNoLeader"};
const Cause kDiskFull{"disk_full", "its disk is full", "Free space on that disk.", "PostgresNoLeader"};
const Cause kCommitsHang{
    "commits", "commits hang or fail",
    "Follow the runbook to find out whether commits wait for a synchronous standby or for the WAL disk.",
    "PostgresNoLeader"};
const Cause kNewSessionsFail{"new_sessions", "new sessions hang or are refused, while open sessions work",
                             "Switch over to another member (patronictl switchover), which would accept new sessions.",
                             "PostgresHungPostmaster"};
const Cause kNewSessionsFailAlone{"new_sessions", "new sessions hang or are refused, while open sessions work",
                                  "Follow the runbook to find out what blocks them. No other member can be promoted.",
                                  "PostgresHungPostmaster"};
const Cause kNoSessionLeft{"new_sessions", "has reached max_connections",
                           "End unneeded sessions, or raise max_connections.", "PostgresConnectionsNearLimit"};
const Cause kCertificateExpired{
    "new_sessions", "its TLS certificate has expired, so clients that verify it cannot connect",
    "Install a new certificate, and run pg_reload_conf(). No restart is needed.", "PostgresNoLeader"};
const Cause kCommitsUnconfirmed{"commits", "commits wait for a synchronous standby that no longer confirms them",
                                "Restore that standby, or remove it from synchronous_standby_names.",
                                "PostgresNoLeader"};
const std::vector<const Cause*> kWriteRefusals = {&kReadOnly, &kFewSynchronous, &kNoTransactionIds,
                                                  &kDiskFull, &kCommitsHang,    &kNewSessionsFail};

const Cause kTwoLeaders{"two_leaders", "accepts writes at the same time as another member",
                        "First block clients from one of them. The runbook explains how to choose.",
                        "PostgresSplitBrain"};
const Cause kBesideLeader{"beside_leader", "accepts writes, although Patroni reports another member as the leader",
                          "Block clients from that member. The runbook explains how to save its writes.",
                          "PostgresSplitBrain"};

const Cause kEtcdSilent{"etcd_silent", "etcd does not respond, and Patroni cannot keep a leader without it",
                        "Start etcd, or repair the network path to it. Patroni then elects a leader automatically.",
                        "PostgresDcsWithoutQuorum"};
const Cause kEtcdWithoutMajority{"etcd_without_majority",
                                 "etcd has lost its majority, and Patroni cannot keep a leader without it",
                                 "Start the etcd members that do not respond, or repair the network between them. "
                                 "Patroni then elects a leader automatically.",
                                 "PostgresDcsWithoutQuorum"};
const Cause kEtcdStuck{
    "etcd_stuck", "etcd responds but accepts no writes, so Patroni cannot promote a member",
    "Check whether etcd has raised an alarm (etcdctl endpoint status), as it does when its database is full.",
    "PostgresDcsWithoutQuorum"};
const Cause kEtcdMemberSilent{"etcd_member_silent", "this etcd member does not respond", "", "PostgresDcsMemberDown"};
const Cause kEtcdMemberUnhealthy{"etcd_member_ill", "this etcd member is not healthy", "", "PostgresDcsMemberDown"};
const Cause kPaused{"paused", "Patroni is paused, so it promotes no member", "Run patronictl resume.",
                    "PostgresFailoverPaused"};

const Cause kNoLeader{"no_leader", "no member is the leader", "", ""};
const Cause kShutDown{"shut_down", "was the leader, and was shut down cleanly", "", ""};
const Cause kAboutToTakeOver{"about_to_take_over", "Patroni can promote it", "Wait for the automatic failover.", ""};
const Cause kAloneAfterwards{
    "alone_afterwards",
    "once it is promoted, commits will wait for a synchronous standby, and none is left (synchronous_mode_strict)",
    "Start another member, or turn synchronous_mode_strict off (patronictl edit-config).", "PostgresNoLeader"};
const Cause kNotTakenOver{"not_taken_over",
                          "Patroni should have promoted it by now, and the reason for the delay is "
                          "unknown",
                          "Follow the runbook. Possible causes are the store, a lock that is still held, a watchdog, "
                          "or a pre_promote script.",
                          ""};
const Cause kManualOnly{"only_by_hand", "there is no automatic failover; this member can be promoted manually",
                        "If the leader's site is lost, promote that member as described in the runbook.", ""};
const Cause kNoEligibleMember{"nobody_takes_over", "no member is known to be eligible for automatic failover",
                              "Follow the runbook.", ""};
const Cause kSuccessorUnknown{"successor_unknown", "it is unknown whether there is an automatic failover",
                              "Follow the runbook.", ""};
const Cause kNoPromotionQuorum{
    "no_promotion_quorum", "too few quorum standbys are reachable to prove that a candidate has every commit",
    "Start the missing standbys, or promote one manually and accept that commits may be lost.", "PostgresNoLeader"};
const Cause kSiteSilent{"site_silent", "neither a member nor etcd responds on the leader's site", "", ""};
const Cause kEtcdNotWatched{
    "etcd_not_watched",
    "the state of Patroni's store (etcd, Consul, ZooKeeper or Kubernetes) is unknown, because no etcd is configured in "
    "the exporter",
    "Check that store first. Patroni cannot promote a member without it.", ""};

const Cause kManagerCanPromote{"about_to_take_over", "the failover manager can promote it",
                               "Wait for the automatic failover.", ""};
const Cause kManagerOverdue{"not_taken_over", "the failover manager has not promoted it within failover_time",
                            "Check whether the manager runs, is paused, or lacks its witness or monitor.", ""};

const Cause kForeign{
    "foreign", "belongs to another cluster and is ignored",
    "If it is a witness or a logical subscriber, remove it from members. If it should be a standby, clone it again.",
    "PostgresStandbyMissing"};
const Cause kAmbiguousIdentity{
    "ambiguous_identity",
    "accepts writes, but neither Patroni nor a standby identifies it as the leader of this cluster",
    "Remove the servers of other clusters from members, or restore access to Patroni or to a standby.",
    "PostgresNobodyLooking"};

constexpr char kNotMonitored[] = "PostgresSiteNotMonitored";
const Cause kSharedAddresses{"site_not_monitored", "its Patroni announces the same addresses as that of another site",
                             "Give each server a postgresql.connect_address and a restapi.connect_address that both "
                             "sites can reach, or list this site's servers in members under their names in Patroni.",
                             kNotMonitored};
const Cause kSiteWithoutMember{"site_not_monitored", "has no member of its own",
                               "Give each server an address that no other site uses. If one Patroni cluster spans the "
                               "sites, set the tag site of its members.",
                               kNotMonitored};
const Cause kSiteUndiscovered{"site_not_monitored", "its Patroni has not responded, so its members are unknown",
                              "Check that site, the link to it, and the key patroni.", kNotMonitored};

constexpr char kCandidate[] = "PostgresNoFailoverCandidate";
const Cause kOtherSite{"other_site", "it is on another site, so it can only be promoted manually", "", kCandidate};
const Cause kUnlisted{"unlisted", "Patroni does not list it, so it can only be promoted manually", "", kCandidate};
const Cause kNoReplica{"no_replica", "Patroni does not list it as a replica", "", kCandidate};
const Cause kNotRunning{"not_running", "Patroni reports that it is not running", "", kCandidate};
const Cause kNoFailoverTag{"nofailover", "it has the tag nofailover", "", kCandidate};
const Cause kNoWatchdog{"no_watchdog", "its Patroni requires a watchdog, but has none", "", kCandidate};
const Cause kPatroniSilent{"patroni_silent", "its Patroni does not respond, so it can only be promoted manually", "",
                           kCandidate};
const Cause kNoResponse{"no_answer", "it does not respond", "", kCandidate};
const Cause kNoStandby{"no_standby", "it is a primary, not a standby", "", kCandidate};
const Cause kLowerLimits{"lower_limits",
                         "it cannot be promoted, because max_connections or a similar limit is lower than on the "
                         "leader",
                         "", kCandidate};
const Cause kNotSynchronous{"not_synchronous", "it is not a synchronous standby", "", kCandidate};
const Cause kTooFarBehind{"too_far_behind", "it is too far behind", "", kCandidate};

bool ConcernsCandidate(const Cause& why) { return why.runbook == kCandidate; }

const Cause kDirectPathFails{"own_way_fails", "it is up, but the exporter cannot reach it directly", "",
                             "PostgresNobodyLooking"};
const Cause kReadOnlyHidden{"read_only_hidden",
                            "the exporter's role is read-only, which hides whether the whole server is",
                            "Reset default_transaction_read_only for the exporter's role.", "PostgresNobodyLooking"};
const Cause kDataOld{"data_old", "its replication lag exceeds the objective", "", "PostgresReplicationLag"};
const Cause kWritePortFails{"write_port_astray", "does not reach the leader", "", "PostgresWriteRouteDown"};
const Cause kReadPortFails{"read_port_astray", "does not reach a replica", "", "PostgresReadRouteDown"};

const Cause kLockQueue{"lock_queue", "sessions queue behind a lock",
                       "End the blocking transaction (pg_terminate_backend, or ROLLBACK PREPARED), or cancel the "
                       "migration that waits for it.",
                       "PostgresClientsBlocked"};
const Cause kPoolExhausted{
    "pool_exhausted", "clients wait in PgBouncer for a server connection",
    "Find out what holds the connections of that pool, and whether PgBouncer is paused or cannot log in.",
    "PostgresClientsBlocked"};
const Cause kTlsDistrusted{
    "new_sessions", "its TLS certificate is no longer trusted or TLS is off, and no other client is seen to log in",
    "Restore its certificate and chain. If the clients trust its new CA, add that to the exporter's sslrootcert.",
    "PostgresClientsBlocked"};
const Cause kApplicationCannotConnect{"application", "the application gets no connection",
                                      "Check the connection limits of its role, database and pool.",
                                      "PostgresClientsBlocked"};
const Cause kApplicationRejected{"application", "the application's login is rejected",
                                 "Check its password, VALID UNTIL, its database and pg_hba.conf. If its password was "
                                 "changed, give the exporter the new one.",
                                 "PostgresClientsBlocked"};
const Cause kApplicationTimesOut{"application", "the application's connection or statement times out",
                                 "Look for a full pool, a lock, or an overloaded server.", "PostgresClientsBlocked"};
const Cause kApplicationStatementFails{"application", "the application's statement fails",
                                       "Check its privileges and the last migration.", "PostgresClientsBlocked"};
const Cause kApplicationReadOnly{"application", "the application's transactions are read-only",
                                 "Reset default_transaction_read_only for its role and its database.",
                                 "PostgresClientsBlocked"};
const Cause kSequenceExhausted{
    "application", "a sequence has no value left, so inserts fail",
    "Change the column and its sequence to bigint, or restart the sequence at a negative value.",
    "PostgresClientsBlocked"};

const Cause kProxySilent{"proxy_silent", "this HAProxy does not respond",
                         "Start HAProxy, or repair the network path to it.", "PostgresWriteRouteDown"};
const Cause kProxyDisabledLeader{"proxy_disabled", "it is disabled in HAProxy's write proxy",
                                 "Enable that server in HAProxy.", "PostgresWriteRouteDown"};
const Cause kProxyCheckFails{"proxy_check", "HAProxy's health check of it fails, although it accepts writes",
                             "Check that its Patroni responds to HAProxy's check.", "PostgresWriteRouteDown"};
const Cause kProxyFull{"proxy_full", "HAProxy has reached its maxconn for it",
                       "End unneeded sessions, or raise maxconn.", "PostgresWriteRouteDown"};
const Cause kBehindProxyFails{"behind_proxy",
                              "HAProxy's check passes, but its connections fail: a pooler such as PgBouncer is down or "
                              "hangs, or the port is blocked",
                              "Check what listens at the address to which HAProxy sends clients.",
                              "PostgresWriteRouteDown"};
const Cause kPortLeadsAstray{"wrong_role", "leads to a server that accepts no writes for this cluster",
                             "Point the proxy, virtual address or name at the leader.", "PostgresWriteRouteDown"};
const Cause kPortClosed{"refused", "refuses connections: its proxy or pooler is stopped, or the address has moved",
                        "Start what should listen there.", "PostgresWriteRouteDown"};
const Cause kPortFull{"full", "has no connection left (max_client_conn of a pooler, or max_connections)",
                      "End unneeded client connections, or raise that limit.", "PostgresWriteRouteDown"};
const Cause kPortCertificate{"certificate_invalid", "its TLS certificate has expired, or is not for its name",
                             "Install a valid certificate on the pooler or server behind it.",
                             "PostgresWriteRouteDown"};
const Cause kPortUnreachable{"unreachable", "its name does not resolve, or no host has its address",
                             "Check its DNS record, and which machine holds the virtual address.",
                             "PostgresWriteRouteDown"};
const Cause kPoolerLacksServer{"behind_proxy", "PgBouncer cannot connect to its server, or log in there",
                               "Read PgBouncer's log. Check its server's address, its passwords and pg_hba.conf.",
                               "PostgresWriteRouteDown"};
const Cause kPoolerStalls{
    "behind_proxy", "PgBouncer provides no server: it is paused or hangs, its pool is full, or it cannot log in",
    "Run SHOW POOLS and SHOW DATABASES on its console, and read its log.", "PostgresWriteRouteDown"};
const Cause kPortSilent{"unreachable",
                        "does not respond: its machine is down, its proxy hangs, or a firewall drops the packets",
                        "Check the machine that has this address.", "PostgresWriteRouteDown"};
const Cause kPortDrops{"behind_proxy", "closes each connection: its proxy has no working server",
                       "Check the proxy's health checks, and the addresses of its servers.", "PostgresWriteRouteDown"};

const Cause kNotStreaming{"data_old", "it lags because it is not connected to its upstream server",
                          "Read its log. Possible causes are the network, the replication password, pg_hba.conf, a "
                          "missing slot, or WAL that was removed.",
                          "PostgresReplicationLag"};
const Cause kReceivesLate{"data_old", "it lags because WAL does not reach it, or too slowly",
                          "Check the network between the servers, and the rate of writes.", "PostgresReplicationLag"};
const Cause kReplayBlocked{"data_old", "it lags because a query on it blocks replay (max_standby_streaming_delay)",
                           "Wait for that query, or end it.", "PostgresReplicationLag"};
const Cause kReplayPaused{"data_old", "it lags because replay is paused", "Run pg_wal_replay_resume() there.",
                          "PostgresReplicationLag"};
const Cause kReplaySlow{"data_old", "it receives WAL in time, but replays it late", "", "PostgresReplicationLag"};

const Cause kNewSessionsUnknown{
    "new_sessions_unknown", "the exporter's open session works, but its new connections do not get there",
    "Check DNS, firewalls and connection tracking, and whether other clients can connect.", "PostgresDetailsHidden"};
const Cause kPoolerUnreadable{"pooler_unreadable", "the exporter cannot read this PgBouncer's pools",
                              "Check that it runs, and that stats_users lists the exporter's user.",
                              "PostgresTargetSilent"};
const Cause kApplicationUnverified{
    "application_unverified", "the check with the application's identity has not yet succeeded",
    "Correct the key application. If it is right, the application fails in the same way.", "PostgresTargetSilent"};

const Cause kLoginLimit{"logins_refused", "has reached its CONNECTION LIMIT, so further logins fail",
                        "End unneeded sessions, or raise that limit.", "PostgresConnectionsNearLimit"};
const Cause kLoginsDisabled{"logins_refused", "has open sessions, but new logins are disabled",
                            "Allow them again (LOGIN, ALLOW_CONNECTIONS), unless that is intended.",
                            "PostgresConnectionsNearLimit"};
const Cause kPasswordExpired{"logins_refused", "has open sessions, but its password has expired",
                             "Extend its VALID UNTIL.", "PostgresConnectionsNearLimit"};
const Cause kLongLockWait{"lock_wait", "a transaction has kept other sessions waiting for more than a minute", "",
                          "PostgresOldTransaction"};
const Cause kArchivingFails{"archiving_fails", "archiving of WAL fails or hangs",
                            "Read the error of archive_command in the server's log.", "PostgresArchiverFailing"};
const Cause kSlotRetains{"slot_retains", "retains more WAL than the objective allows, or nearly max_slot_wal_keep_size",
                         "", "PostgresSlotRetention"};
const Cause kSlotUnusable{"slot_lost", "is lost, so its reader cannot continue",
                          "Drop the slot, and set up its standby or subscriber again.", "PostgresSlotRetention"};
const Cause kSequenceRunsOut{"sequence_runs_out", "has used more than 90% of its values",
                             "Change the column and its sequence to bigint.", "PostgresWraparoundApproaching"};

const Cause* Of(Answer answer) {
  static const Cause refused{
      "refused", "refuses connections: PostgreSQL is stopped, does not listen there, or is behind a firewall", "", ""};
  static const Cause silent{"silent", "does not respond in time", "", ""};
  static const Cause unreachable{"unreachable", "cannot be reached from the exporter", "", ""};
  static const Cause starting{"starting", "accepts no connections: it is starting or stopping, or hot_standby is off",
                              "", ""};
  static const Cause full{"full", "has reached max_connections", "End unneeded sessions, or raise max_connections.",
                          "PostgresConnectionsNearLimit"};
  static const Cause failing{"failing",
                             "cannot start a session: it lacks disk space or memory, or its files are damaged",
                             "Read its log. Free disk space or memory on that server.", ""};
  static const Cause denied{"denied", "rejects the exporter's login",
                            "Correct the exporter's user, password or certificates, or its entry in pg_hba.conf. If "
                            "these have not changed, check whether other clients can connect.",
                            "PostgresNobodyLooking"};
  static const Cause distrusted{"denied", "the exporter no longer trusts its TLS certificate, or it offers no TLS",
                                "Check its certificate. If it has a new CA on purpose, add that to sslrootcert.",
                                "PostgresNobodyLooking"};
  static const Cause limited{"limited", "has no connection left for the exporter's user",
                             "Raise the connection limit of the exporter's role or database.", "PostgresNobodyLooking"};
  static const Cause broken{"broken", "returns a response that the exporter does not understand", "",
                            "PostgresNobodyLooking"};
  static const Cause ours{"exporter",
                          "the exporter lacks the file descriptors, memory or address that it needs to "
                          "poll it",
                          "", "PostgresNobodyLooking"};
  switch (answer) {
    case Answer::kAnswered:
      return nullptr;
    case Answer::kRefused:
      return &refused;
    case Answer::kTimeout:
    case Answer::kNoHandshake:
      return &silent;
    case Answer::kUnreachable:
    case Answer::kNoWay:
    case Answer::kNoNetwork:
      return &unreachable;
    case Answer::kStarting:
      return &starting;
    case Answer::kFull:
      return &full;
    case Answer::kFailing:
      return &failing;
    case Answer::kBadCertificate:
      return &kCertificateExpired;
    case Answer::kDenied:
      return &denied;
    case Answer::kDistrusted:
      return &distrusted;
    case Answer::kLimited:
      return &limited;
    case Answer::kBroken:
      return &broken;
    case Answer::kLocalError:
      break;
  }
  return &ours;
}

}  // namespace cause
