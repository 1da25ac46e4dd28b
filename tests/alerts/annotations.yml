# The dashboard and the description that the tests expect of each alert. {NAME} in a dashboard is the label NAME.
# test_rules adds them, and the other links, to the files *_test.yml before promtool runs them. A test states such an
# annotation only if it differs, as a description that quotes a cause does. One that always differs is left out here.

# ---- alerts/backup-status.yml
BackupCopiesLate:
  dashboard: sentinel-component-health
  description: >-
    Backups have not been copied for longer than max_lag, or the copy has another size. If the original is lost, no
    backup of that time is left.
BackupDiskRoom:
  dashboard: sentinel-component-health
  description: The next run will probably fail for lack of space.
BackupDrillFailed:
  dashboard: sentinel-component-health
  description: >-
    The restore or failover that it tests would not have worked in an emergency, either. The exporter's status page
    shows the reason.
BackupDrillObjective:
  dashboard: sentinel-component-health
  description: >-
    The drill succeeded, but in an emergency the data might be restored too late, or be too old. See `rto` and `rpo` of
    the drill.
BackupDrillOverdue:
  dashboard: sentinel-component-health
  description: The last successful drill is older than the objective allows. Run the drill.
BackupFailed:
  dashboard: sentinel-ha-overview
  description: >-
    The last run ended with an error, was killed, or left a file that would not restore. Older backups may be good. The
    exporter's status page shows the reason, and what to do.
BackupMissed:
  dashboard: sentinel-ha-overview
  description: >-
    A backup was due, and its grace period is over. The run did not start, is still running, writes its file to another
    place, or has copied old data. Unless it is running, start it manually.
BackupNeverSucceeded:
  dashboard: sentinel-ha-overview
  description: >-
    The exporter has not found a single file that would restore. Often its configuration names the wrong folder or the
    wrong pattern for file names. Compare the folder with files.names.
BackupNeedsAttention:
  dashboard: sentinel-ha-overview?var-scope={scope}
  description: >-
    A fault that no other alert reports persists, or several faults alternate. The status page says what to do.
BackupNoExporter:
  dashboard: sentinel-ha-overview
  description: >-
    Prometheus cannot scrape any exporter of this kind, or has no target for it. The backups are not monitored, and no
    other alert of this rule file can fire. Start the exporter, which also serves the runbook.
BackupNoneLeft:
  dashboard: sentinel-ha-overview
  description: >-
    No storage location has a backup that would restore. None was made yet, the disk is not mounted, or the backups or
    the WAL that they need were deleted. If the database is lost now, its data cannot be restored. Check the mount, and
    that the database has its data. Only then make a full backup, which may expire older ones.
BackupPlaceUnreadable:
  dashboard: sentinel-component-health
  description: It is unknown which backups exist there. They may be intact.
BackupReloadFailed:
  dashboard: sentinel-ha-overview
  description: The exporter keeps running with the old configuration. Its log names file, line and key.
BackupRetention:
  dashboard: sentinel-component-health
  description: >-
    They should reach back as far as `retention` specifies. A clean-up deletes them too early, or older backups were
    broken.
BackupUnchecked:
  dashboard: sentinel-component-health
  description: >-
    The newest file is still being written, or is waiting to be read. Possible causes are a read that hangs, a
    `max_read_rate` that is too low, and a file that is written continuously.
BackupUnreadable:
  dashboard: sentinel-component-health
  description: The file exists but has not been verified. The exporter's status page shows the cause.
BackupWalGap:
  dashboard: sentinel-ha-overview
  description: >-
    Point-in-time recovery ends at the first gap, without an error. A timeline that recovery would not follow counts as
    a gap. The exporter's status page shows what is missing.
BackupWalOld:
  dashboard: sentinel-ha-overview
  description: >-
    Whatever was written since then would be lost with the server. The archive command fails or hangs, or
    archive_timeout is not set. Look at pg_stat_archiver and the log of the primary.

# ---- alerts/global/sentinel.yml
SiteMetricsStale:
  dashboard: sentinel-ha-overview
  description: >-
    Its Prometheus has stopped, or cannot reach this store. The site may be healthy and still send its own alerts. Rules
    that need the metrics of both sites cannot fire.
SitesDisagreeOnLeader:
  dashboard: sentinel-failover?var-scope={scope}
  description: >-
    Exporters on different sites see different leaders accept writes, and have done so for more than a minute. What one
    side writes will be lost. Fence one side first, and choose later which data to keep.

# ---- alerts/month.yml
MonthBudgetBurning:
  dashboard: sentinel-failover?var-scope={scope}
  description: >-
    At the rate of the last three days, the service will miss its availability target for this month. The dashboard and
    `sentinelctl month` list the outages. Fix the recurring failure before you make other risky changes.

# ---- alerts/nodes.yml
NodeClockOffset:
  dashboard: sentinel-component-health
  description: >-
    The alert rules compensate for the offset. But the times that these exporters report are wrong, and so are logs,
    schedules and token lifetimes. Check the time synchronisation of both machines.
NodeDiskNearLimit:
  dashboard: sentinel-component-health
  description: >-
    When the disk is full, PostgreSQL stops, Redis refuses writes, and backups fail. Find out what has grown before you
    delete anything.
NodeMemoryNearLimit:
  dashboard: sentinel-component-health
  description: Caches are not counted. When nothing is left, the kernel kills a process, often the database.
NodeMetricsMissing:
  dashboard: sentinel-component-health
  description: >-
    Prometheus has no series of node_exporter for the suite's machines, so a full disk would raise no alert. Start
    node_exporter, or choose the machines with the setting node_selector.
ConfigurationUnmatched:
  dashboard: sentinel-component-health
  description: >-
    A server may be unmonitored, and sentinelctl whatif cannot tell what a failure would affect. Correct the keys
    machines or sites. The exporter's --check-config=connect names the remedy.
NodeStateNotSaved:
  dashboard: sentinel-component-health
  description: >-
    A restart would lose the recorded outages, failovers and data losses. The directory in --state.dir is not writable,
    or the disk is full.

# ---- alerts/pihole.yml
PiholeApiDead:
  dashboard: sentinel-component-health
  description: >-
    DNS resolves and blocks. If the API was never reached, check the port in its URL. If it accepts connections and does
    not respond, it is overloaded or has hit a known fault of FTL's web server after simultaneous requests to two of its
    ports. Only a restart of pihole-FTL fixes that fault. Details and drift of this Pi-hole are not monitored.
PiholeApiDenied:
  dashboard: sentinel-component-health
  description: >-
    DNS is up. The password is wrong (a full sync copies that of the primary), all API sessions are in use, a second
    factor is required, or a certificate, a redirect or another web server prevents the login. Details and drift of this
    Pi-hole are not monitored.
PiholeBlockingOff:
  dashboard: sentinel-component-health
  description: >-
    Blocking was switched off, with or without a timer, and has stayed off for longer than the objective allows.
PiholeBlockingUnknown:
  dashboard: sentinel-component-health
  description: >-
    The well-known advertising domains may be on none of its lists, or its responses for them are inconclusive.
    Configure the exporter with a name that is on its lists.
PiholeConfigDrift:
  dashboard: sentinel-component-health
  description: >-
    Clients may get other responses from this Pi-hole than from the reference. Check that the reference is right before
    you run the sync, or list an intended difference under accept_differences.
PiholeDegraded:
  dashboard: sentinel-component-health
  description: >-
    The Pi-hole is up, but has a fault that its clients may notice. The status page says what to do.
PiholeDnsEngineFailed:
  dashboard: sentinel-component-health
  description: >-
    FTL runs and its API responds, but it does not serve DNS: another process holds port 53, or a line in its
    configuration is wrong. If names still resolve there, that other process resolves them, with lists that are not
    monitored.
PiholeDown:
  dashboard: sentinel-component-health
  description: >-
    The mandatory DNS probes fail. Clients that query this Pi-hole wait for a timeout. stopped: start
    pihole-FTL. hung: it accepts connections and does not respond. host_down: the machine or its network is down.
    dns_dead_api_alive: its DNS engine has failed, often because another process holds port 53, or it rejects the
    exporter.
PiholeExporterDown:
  dashboard: sentinel-ha-overview
  description: Another exporter still monitors the service, but only from its own site.
PiholeFilteringBroken:
  dashboard: sentinel-component-health
  description: >-
    Blocking is on, but names on its own lists get their real address: the gravity database cannot be read, is empty, or
    was updated and not loaded.
PiholeGravityStale:
  dashboard: sentinel-component-health
  description: The weekly update of the lists did not run, or failed as a whole.
PiholeGravityUnreadable:
  dashboard: sentinel-component-health
  description: >-
    FTL reports a negative number of blocked domains: gravity.db is damaged, missing or locked. New domains are not
    blocked, and after a restart none are.
PiholeListFailing:
  dashboard: sentinel-component-health
  description: For two days at least one enabled list has failed to download. Pi-hole uses its old copy, or nothing.
PiholeNeedsAttention:
  dashboard: sentinel-ha-overview?var-scope={scope}
  description: >-
    A fault that no other alert reports persists, or several faults alternate. The status page says what to do.
PiholeNoExporter:
  dashboard: sentinel-ha-overview
  description: >-
    Prometheus cannot scrape any exporter of this kind, or has no target for it. The Pi-holes are not monitored, and no
    other alert of this rule file can fire. Start the exporter, which also serves the runbook.
PiholeNobodyLooking:
  dashboard: sentinel-ha-overview
  description: >-
    The Pi-holes may be healthy, but their failure would raise no alert. The status page says what the exporter has
    observed.
PiholeReloadFailed:
  dashboard: sentinel-ha-overview
  description: The exporter keeps running with the old configuration. Its log names file, line and key.
PiholeRtoMissed:
  dashboard: sentinel-failover
  description: >-
    An outage that is ongoing, or ended within the last hour, exceeded the recovery time objective of DNS, and no name
    resolved for longer than that objective. If it is ongoing, follow PiholesDown. This alert is for reporting.
PiholeSeatsLow:
  dashboard: sentinel-component-health
  description: >-
    When all sessions are in use, every login fails, including that of the admin page. Usually a client logs in
    repeatedly instead of keeping its session.
PiholesOftenDown:
  dashboard: sentinel-failover
  description: >-
    Outages keep recurring. Each may be short, but together they take about a quarter of the time or more. The status
    page lists them, with their causes where they are known.
PiholeUpstreamDead:
  dashboard: sentinel-component-health
  description: >-
    Local and cached names still resolve, for an hour at most. Other names do not. The API may still report "enabled".
PiholesDown:
  dashboard: sentinel-ha-overview
  description: >-
    Each Pi-hole that is named here does not respond or cannot reach its upstream. Clients wait seconds for
    every name, or get no response. If every upstream is down, check the internet connection first.

# ---- alerts/postgres-ha.yml
PostgresArchiverFailing:
  dashboard: sentinel-component-health?var-scope={pg_cluster}
  description: >-
    Attempts to archive WAL fail or hang, and none has succeeded since. Restores cannot go beyond that point, and pg_wal
    grows until the disk is full, which stops the leader.
    Fix the error in PostgreSQL's log, and delete nothing in pg_wal.
PostgresClientsBlocked:
  dashboard: sentinel-component-health?var-scope={pg_cluster}
  description: >-
    The leader accepts writes, but clients queue behind a lock, get no connection, or fail with the application's
    identity. The exporter's status page shows the details and what to do.
PostgresClockOffset:
  dashboard: sentinel-component-health?var-scope={pg_cluster}
  description: >-
    Timestamps of this server are wrong, which breaks schedules, token lifetimes and comparisons of logs. Check its time
    synchronisation. If all members are off, check the exporter's.
PostgresConnectionsNearLimit:
  dashboard: sentinel-component-health?var-scope={pg_cluster}
  description: >-
    Reserved connections do not count. At 100 % clients get "too many clients". Find out which application holds them,
    and in which state.
PostgresDataLost:
  dashboard: sentinel-failover?var-scope={pg_cluster}
  description: >-
    Commits that were confirmed to clients are missing from the leader's history. A former leader or a standby may have
    the only copy. Do not start, rewind or clone it before you have saved its data, as the runbook describes.
PostgresDcsAlarm:
  dashboard: sentinel-component-health?var-scope={pg_cluster}
  description: >-
    No member can be promoted until the alarm is disarmed. `etcdctl alarm list` names it. For NOSPACE, compact and
    defragment etcd first.
PostgresDcsMemberDown:
  dashboard: sentinel-component-health?var-scope={pg_cluster}
  description: >-
    etcd still has a quorum, but fewer healthy members than configured. Of three, one more failure makes Patroni's
    leader step down. Bring the member back before you change anything else.
PostgresDcsWithoutQuorum:
  dashboard: sentinel-component-health?var-scope={pg_cluster}
  description: >-
    No etcd member can commit: a majority is down, or none responds. Unless failsafe_mode is on, Patroni's leader steps
    down after about ttl seconds. No member can be promoted until etcd is back. The status page and the runbook say what
    to start.
PostgresDetailsHidden:
  dashboard: sentinel-component-health?var-scope={pg_cluster}
  description: >-
    Leader, outages and lag are monitored, but some alerts cannot fire for this member. The status page shows the error.
PostgresExporterDown:
  dashboard: sentinel-ha-overview
  description: >-
    Another exporter still monitors the service, but only from its own site. The view of clients on this exporter's site
    is missing, and so is the state of the link from there.
PostgresFailover:
  dashboard: sentinel-failover?var-scope={scope}
  description: >-
    The leader has changed, and no planned switchover was observed. Find out why, and whether the old leader follows the
    new one.
PostgresFailoverPaused:
  dashboard: sentinel-component-health?var-scope={pg_cluster}
  description: >-
    While Patroni is paused, it promotes no standby if the leader fails. It may not have been resumed after maintenance.
    The runbook says what to check first, because resuming rewinds a member that has diverged.
PostgresHaproxyMismatch:
  dashboard: sentinel-component-health?var-scope={pg_cluster}
  description: >-
    HAProxy sends sessions to a member with the wrong role, or none to a member with the right one. Its health check has
    disagreed with SQL for more than a minute.
PostgresHungPostmaster:
  dashboard: sentinel-component-health?var-scope={pg_cluster}
  description: >-
    The server responds to existing sessions but accepts no new ones. A health check that keeps its session does not
    notice this. Try to
    open a new session yourself.
PostgresLagUnknown:
  dashboard: sentinel-component-health?var-scope={pg_cluster}
  description: >-
    No exporter reaches both the leader and this standby, or the standby belongs to another cluster. Its lag is unknown,
    and so is the data loss of a failover to it.
PostgresLeaderCrashing:
  dashboard: sentinel-failover?var-scope={scope}
  description: >-
    Each crash ended all sessions and their open transactions. PostgreSQL's log names the process that died.
PostgresMemberDiverged:
  dashboard: sentinel-failover?var-scope={pg_cluster}
  description: >-
    Its history has diverged from the leader's. It cannot follow the leader without discarding that WAL, which may be
    the only copy of acknowledged commits. Pause any failover manager, and copy the rows before the member is rewound.
PostgresNeedsAttention:
  dashboard: sentinel-ha-overview?var-scope={scope}
  description: >-
    A fault that no other alert reports persists, or several faults alternate. The status page says what to do.
PostgresNoExporter:
  dashboard: sentinel-ha-overview
  description: >-
    Prometheus cannot scrape any exporter of this kind, or has no target for it. PostgreSQL is not monitored, and no
    other alert of this rule file can fire. Start the exporter, which also serves the runbook.
PostgresNoFailoverCandidate:
  dashboard: sentinel-failover?var-scope={pg_cluster}
  description: >-
    The cluster is up, but if the leader failed now, no standby on its site could replace it. Each is down,
    disconnected, too far behind, or not eligible. The status page shows the reason.
PostgresNoLeader:
  dashboard: sentinel-failover?var-scope={scope}
  description: >-
    All writes fail, and the time that is allowed for a recovery has passed. Fix the cause that the summary names.
    Without one, read PostgreSQL's log.
PostgresNobodyLooking:
  dashboard: sentinel-ha-overview?var-scope={scope}
  description: >-
    The exporter runs, but would not notice a failure. The database may be healthy. The status page shows the error.
    Check the exporter's password, pg_hba.conf and the network.
PostgresOftenDown:
  dashboard: sentinel-failover?var-scope={scope}
  description: >-
    Outages keep recurring. Each may be short, but together they take about a quarter of the time or more. The status
    page lists them, with their causes where they are known.
PostgresOldTransaction:
  dashboard: sentinel-component-health?var-scope={pg_cluster}
  description: >-
    While it is open, VACUUM removes no row that has died since, tables bloat, and its locks remain. Usually a session
    is idle in transaction, or a prepared transaction was never committed. Find its owner before you end it.
PostgresPendingRestart:
  dashboard: sentinel-component-health?var-scope={pg_cluster}
  description: >-
    A changed setting takes effect only after a restart, so members may run with different settings. The runbook has the
    order of the restarts.
PostgresPoolNearLimit:
  dashboard: sentinel-component-health?var-scope={pg_cluster}
  description: >-
    When the pool is full, requests wait for a session. Look for sessions that are idle in transaction or wait for a
    lock before you enlarge the pool.
PostgresPromoteByHand:
  dashboard: sentinel-failover?var-scope={scope}
  description: >-
    Only a manual failover can help. A leader that does not respond may still accept writes, so first confirm at its
    console or its provider that it is off and stays off. Then promote the other site as the runbook describes.
PostgresReadRouteDown:
  dashboard: sentinel-component-health?var-scope={scope}
  description: >-
    New sessions through the read port fail or reach the primary. Writes are unaffected. Usually no standby is healthy:
    check for a missing standby first, then check HAProxy.
PostgresReloadFailed:
  dashboard: sentinel-ha-overview
  description: The exporter keeps running with the old configuration. Its log names file, line and key.
PostgresReplicationLag:
  dashboard: sentinel-component-health?var-scope={pg_cluster}
PostgresRpoAtRisk:
  dashboard: sentinel-failover?var-scope={pg_cluster}
  description: >-
    The best standby of this site lacks more of what the leader wrote than the recovery point objective allows. Nothing
    is lost yet. Do not fail over to this site unless the leader is gone for good. Repair the replication stream first.
PostgresRtoMissed:
  dashboard: sentinel-failover?var-scope={scope}
  description: >-
    An outage that is ongoing, or ended within the last hour, exceeded the recovery time objective. If it is ongoing,
    follow PostgresNoLeader or the alert on the route. This alert is for reporting.
PostgresSequenceRunningOut:
  dashboard: sentinel-component-health?var-scope={pg_cluster}
  description: >-
    Inserts fail at 100%. Plan to change the column and its sequence to bigint, which locks the table while it is
    rewritten.
PostgresSessionsRefused:
  dashboard: sentinel-component-health?var-scope={pg_cluster}
  description: >-
    Its open sessions work, so a health check that keeps its session does not notice this. New readers fail, and so
    would all clients after
    a failover to it. Read the error in its log.
PostgresSiteNotMonitored:
  dashboard: sentinel-component-health?var-scope={pg_cluster}
  description: >-
    Their lag or failure may go unnoticed. Each server needs an address that no other site uses, and that the exporters
    of all sites can reach. The status page says what to do.
PostgresSiteWithoutStandby:
  dashboard: sentinel-component-health?var-scope={pg_cluster}
  description: >-
    The leader on the other site is up, but no member on this site responds, follows it and shares its history. If the
    leader's site were lost now, all writes since then would be lost with it. Check the link between the sites, then the
    members on this site.
PostgresSlotRetention:
  dashboard: sentinel-component-health?var-scope={pg_cluster}
  description: >-
    The reader of this slot has stopped, or is too slow. pg_wal grows until the disk is full, or until the slot reaches
    its limit and is dropped; its standby must then be rebuilt.
PostgresSplitBrain:
  dashboard: sentinel-failover?var-scope={scope}
  description: >-
    SQL polls prove it: one member accepted writes, then the other, then the first again, in the same cluster. Their
    histories have diverged, and the commits of one side will be lost. The runbook explains which side to fence, and how
    to save its data.
PostgresSplitBrainOver:
  dashboard: sentinel-failover?var-scope={scope}
  description: >-
    No member needs to be fenced any more. Writes that the other member accepted are lost unless they reached the
    leader. PostgresDataLost reports how much. Find out why that member was not stopped in time.
PostgresStandbyMissing:
  dashboard: sentinel-component-health?var-scope={pg_cluster}
  description: >-
    Fewer members than expected respond, follow the leader and share its history. Find
    out which member is missing, and why it does not follow.
PostgresTargetSilent:
  dashboard: sentinel-component-health
  description: The exporter's status page shows the error.
PostgresTimelineWentBack:
  dashboard: sentinel-failover?var-scope={pg_cluster}
  description: >-
    An older history continues, as when a frozen leader comes back after it was replaced. Everything written in between
    was discarded. The member that led in between may still hold it. Copy that member's data before it is rewound, as
    the runbook describes.
PostgresWeakened:
  dashboard: sentinel-failover?var-scope={scope}
  description: >-
    The service is up. But if one of these parts failed now, it would be down or need a manual failover. That is new, or
    a successor differs from the active server. The status page shows the reason.
PostgresWraparoundApproaching:
  dashboard: sentinel-component-health?var-scope={pg_cluster}
  description: >-
    VACUUM does not freeze old rows fast enough, or cannot. The server stops accepting writes just before 100%. Look for
    an old transaction or an abandoned replication slot, then vacuum the oldest tables.
PostgresWriteRouteDown:
  dashboard: sentinel-failover?var-scope={scope}
  description: >-
    A member accepts writes, but new sessions through the write port fail. The database is up, and the route to it is
    down. Check the proxy or pooler at that port.
PostgresWriteRouteReadOnly:
  dashboard: sentinel-failover?var-scope={scope}
  description: >-
    A member accepts writes, but new sessions through the write port reach one that does not: clients get "read-only
    transaction". A few seconds of this are normal after a change of leader; this has lasted longer. Compare the server
    to which that port leads with the leader on the status page.

# ---- alerts/redis-sentinel.yml
RedisAofWriteFailing:
  dashboard: sentinel-component-health?var-scope={master_name}
  description: >-
    The node refuses writes and even PING. Usually the
    disk is full. A replica would lose in a restart what it has received since. Free space on the disk that CONFIG GET
    dir names, but delete none of its data files.
RedisBacklogTooSmall:
  dashboard: sentinel-component-health?var-scope={master_name}
  description: >-
    At the current write rate, the master's backlog covers less time than the objective requires. A replica that is
    disconnected for longer needs a full resynchronisation, which puts load on the master.
RedisCanaryFailing:
  dashboard: sentinel-failover?var-scope={master_name}
  description: >-
    The exporter's canary writes as a client does, and fails, although the node reports that it is a writable master.
    Clients have the same problem: writes are refused, the master's address cannot be reached, or the
    master hangs for moments. Try a write from an application's host.
RedisClientsNearLimit:
  dashboard: sentinel-component-health?var-scope={master_name}
  description: >-
    At maxclients, new connections are refused, including those of health checks and of this
    exporter.
RedisClientsRefused:
  dashboard: sentinel-failover?var-scope={master_name}
  description: >-
    That is a large share of its work. ACL LOG on the master names the users and their addresses.
RedisConfigMismatch:
  dashboard: sentinel-component-health?var-scope={master_name}
  description: >-
    SENTINEL SET changes only one Sentinel. In a failover, the settings of the Sentinel that leads it apply. If the key
    is epoch, one Sentinel has missed the last failover. If it is deployment, some configured Sentinels know nothing of
    the others: they started apart, or belong to another deployment.
RedisDatasetReset:
  dashboard: sentinel-failover?var-scope={master_name}
  description: >-
    At least half of its keys are gone, or the writes since its last snapshot. It restarted with older data or none, it
    copied a master that did, or a replica without the data was promoted. If a node still has the data, run SAVE
    there and copy its dump.rdb elsewhere. Do not stop or restart it.
RedisDownAfterTooLong:
  dashboard: sentinel-failover?var-scope={master_name}
  description: >-
    A failover takes a second or two longer than down-after-milliseconds, so the recovery time objective cannot be met.
    Lower the value on every Sentinel, or raise the objective.
RedisEventsUnheard:
  dashboard: sentinel-component-health
  description: >-
    It responds to queries, but the exporter may not subscribe, or its events do not arrive. Without the events of any
    Sentinel, failovers are timed by polling alone, and a SENTINEL FAILOVER may be reported as a failure.
RedisExporterDown:
  dashboard: sentinel-ha-overview
  description: >-
    Another exporter still monitors the service, but only from its own site. The view of clients on this exporter's site
    is missing, and so is the state of the link from there.
RedisFailover:
  dashboard: sentinel-failover?var-scope={scope}
  description: >-
    A replica was promoted. Check that the former master follows the new one.
RedisFailoverAborted:
  dashboard: sentinel-failover?var-scope={master_name}
  description: >-
    They began a failover and could not finish it: there were too few votes, no replica was eligible, or the replica did
    not become a master in time. They try again after twice the failover-timeout.
RedisFailoverNotPossible:
  dashboard: sentinel-failover?var-scope={master_name}
  description: >-
    If the master failed now, no replica would be promoted, whatever SENTINEL CKQUORUM reports.
    Fix that before any work on the master.
RedisGhostSentinel:
  dashboard: sentinel-component-health?var-scope={master_name}
  description: >-
    All expected Sentinels respond, but they still list others. Sentinels never forget
    each other, and each one counts towards the majority that a failover needs.
RedisMemoryNearLimit:
  dashboard: sentinel-component-health?var-scope={master_name}
  description: >-
    At the limit, maxmemory-policy decides: keys are evicted, or writes are refused (noeviction, OOM). Find out what has
    grown, or raise maxmemory while the host has memory left.
RedisNeedsAttention:
  dashboard: sentinel-ha-overview?var-scope={scope}
  description: >-
    A fault that no other alert reports persists, or several faults alternate. The status page says what to do.
RedisNoExporter:
  dashboard: sentinel-ha-overview
  description: >-
    Prometheus cannot scrape any exporter of this kind, or has no target for it. Redis is not monitored, and no other
    alert of this rule file can fire. Start the exporter, which also serves the runbook.
RedisBehindLink:
  dashboard: sentinel-failover?var-scope={master_name}
  description: Alertmanager holds back the alerts on its missing servers and on its failover. SiteLinkDown reports the link.
RedisLostWithSite:
  dashboard: sentinel-failover?var-scope={master_name}
  description: Alertmanager holds back the alerts on this master and its Sentinels. The alert on the site reports the loss.
RedisNoMaster:
  dashboard: sentinel-failover?var-scope={scope}
  description: >-
    This has lasted longer than the objective allows. Check the master from its console or from a client's
    host, because only the link to it may have failed. Read the runbook before you start or promote a server: replicas
    copy whatever their master loads.
RedisNoSentinelAnswers:
  dashboard: sentinel-ha-overview
  description: >-
    The exporter runs, but every Sentinel of this deployment rejects it or does not respond. Masters, their addresses
    and failovers are unknown. Either all Sentinels are down, or the exporter's password, its rights or the network are
    wrong. Try a Sentinel from the exporter's host.
RedisNobodyLooking:
  dashboard: sentinel-ha-overview?var-scope={scope}
  description: >-
    The exporter runs, but would not notice a failure. Redis may be healthy. The exporter's status page shows the
    reason.
RedisNodeRestarting:
  dashboard: sentinel-component-health?var-scope={master_name}
  description: >-
    Each restart ended all its connections. Its log, or the kernel's, shows why it stops.
RedisOftenDown:
  dashboard: sentinel-failover?var-scope={scope}
  description: >-
    Outages keep recurring. Each may be short, but together they take about a quarter of the time or more. The status
    page lists them, with their causes where they are known.
RedisPersistenceOff:
  dashboard: sentinel-component-health?var-scope={master_name}
  description: >-
    The exporter's configuration says that the data must survive a restart. This node writes no append-only file, or has
    saved no snapshot for hours. If a master restarts empty, its replicas become empty, too.
    Switch it on with CONFIG SET, without a restart, or tell the exporter that this is a cache.
RedisRdbFailing:
  dashboard: sentinel-component-health?var-scope={master_name}
  description: >-
    The last RDB save or AOF rewrite failed: the disk is full, or there was not enough memory to fork. With
    stop-writes-on-bgsave-error the master will refuse writes, and full copies for replicas may fail as well.
RedisReadOnlyErrors:
  dashboard: sentinel-failover?var-scope={master_name}
  description: >-
    They failed, and are a large share of all writes. CLIENT LIST on this replica shows the clients. Point them at the
    master.
RedisReloadFailed:
  dashboard: sentinel-ha-overview
  description: The exporter keeps running with the old configuration. Its log names file, line and key.
RedisReplicaListWrong:
  dashboard: sentinel-component-health?var-scope={master_name}
  description: >-
    ghost: the Sentinels list this replica, but it is gone. Whatever Redis gets its address next is made a replica and
    loses its data. unknown: this replica follows the master, but no Sentinel lists it. A failover neither promotes nor
    reconfigures it, unless it is unlisted because of replica-announced no.
RedisReplicaMissing:
  dashboard: sentinel-component-health?var-scope={master_name}
  description: >-
    Fewer replicas than expected respond and are connected to the master. Find out which one is missing, and whether it
    is down, is loading its data, or cannot replicate.
RedisReplicationLag:
  dashboard: sentinel-component-health?var-scope={master_name}
  description: >-
    This is more than the objective allows, and has lasted for more than a minute. Reads from this replica are outdated,
    and if it were promoted now, that much would be lost. Check whether the link or the node is too slow.
RedisReplicationLoop:
  dashboard: sentinel-component-health?var-scope={master_name}
  description: >-
    What clients write to the master does not reach these replicas. If one of them is promoted, those writes are lost.
    Compare their keys with the master's first, because a new master replaces their data.
RedisRtoMissed:
  dashboard: sentinel-failover?var-scope={scope}
  description: >-
    An outage that is ongoing, or ended within the last hour, exceeded the recovery time objective. If it is ongoing,
    follow RedisNoMaster. This alert is for reporting.
RedisSentinelMissing:
  dashboard: sentinel-component-health?var-scope={master_name}
  description: >-
    The others can still fail over, but perhaps not if one more is lost. Check whether the Sentinel is down, cut off, or
    no longer monitors this master.
RedisSentinelTilt:
  dashboard: sentinel-component-health
  description: >-
    Its process was paused for two seconds, or its clock jumped. For 30 s it takes no part in failovers. Its host may be
    overloaded, may have been suspended, or may set its clock in steps.
RedisSentinelsDisagree:
  dashboard: sentinel-failover?var-scope={master_name}
  description: >-
    In a failover they disagree for a second or two; this has lasted longer. Clients write to the master that their
    Sentinel names, and the writes of one side will be lost. The Sentinels are cut off from each other, or were
    configured separately. If one only names a loopback address, its clients fail instead.
    Compare SENTINEL MASTER on each. If both masters accept writes, follow RedisSplitBrain first.
RedisSplitBrain:
  dashboard: sentinel-failover?var-scope={scope}
  description: >-
    This is longer than an orderly change of master takes. The network may be partitioned, or a former master
    may have returned. Writes to the second master will be lost. The runbook explains how to stop and save them.
RedisWeakened:
  dashboard: sentinel-failover?var-scope={scope}
  description: >-
    The service is up. But if one of these parts failed now, it would be down or need a manual failover. That is new, or
    a successor differs from the active server. The status page shows the reason.
RedisWriteRouteDown:
  dashboard: sentinel-failover?var-scope={scope}
RedisWritesLost:
  dashboard: sentinel-failover?var-scope={scope}
  description: >-
    Writes that were confirmed to clients are gone. A switchover on a busy master does this unless its writes
    are stopped first, as the runbook describes. Test writes are those of the exporter's canary: they
    are also lost if the data set is reset, or if a restart loses the last second.
RedisWritesRefused:
  dashboard: sentinel-component-health?var-scope={master_name}
  description: >-
    OOM: it has reached its memory limit and may not evict anything. NOREPLICAS: fewer replicas follow it than
    min-replicas-to-write requires. Find out what has grown, or why the replicas are not connected.

# ---- alerts/site-probe.yml
SiteAddressDown:
  dashboard: sentinel-failover
  description: >-
    DNS sends users to all addresses of a site in turn. Users who get this address see an error. Remove it from DNS, or
    repair the server behind it.
SiteAnchorDown:
  dashboard: sentinel-component-health
  description: >-
    The exporter uses reference addresses (anchors) to distinguish a site outage from a failure of its own network. With
    one fewer, that distinction is less reliable. Configure an address that always responds.
SiteCertificateExpiring:
  dashboard: sentinel-component-health
  description: >-
    A certificate that was seen in the last ten minutes, or another one in its chain, is overdue for renewal. It may be
    on only one address or one server of a pool. On a standby site, renewal often fails because the name does not point
    there.
SiteCheckDown:
  dashboard: sentinel-component-health
  description: A check that is marked to page fails for every exporter that can judge it.
    Try the target from another network, and look at its last change.
SiteCheckFailsOften:
  dashboard: sentinel-component-health
  description: >-
    The check fails repeatedly while other attempts pass. One server of a pool may be broken, or a limit may have been
    reached. site_check_failures_total shows the reasons.
SiteCheckUnknown:
  dashboard: sentinel-component-health
  description: >-
    The response is inconclusive: the server rejects the exporter, does not report the state of a dependency, or its
    name cannot be resolved. A failure of this check would raise no alert.
SiteClientsNotServed:
  dashboard: sentinel-failover
  description: >-
    Clients of other resolvers are served. This resolver returns another address for the public name, or none, so its
    clients cannot reach the service. Look for a local record or a blocklist entry, and empty its cache.
SiteDependencyDown:
  dashboard: sentinel-component-health
  description: A check, or a dependency that it reports, fails. site_check_failure_info shows the reason.
SiteDown:
  dashboard: sentinel-ha-overview
  description: >-
    Users were sent to this site when it stopped serving the public name. If another site is up, the DNS provider should
    fail over, and users follow as their caches expire. The alert lasts until this site is up again.
    Check that DNS moves the users, and that the database accepts writes.
SiteExporterDown:
  dashboard: sentinel-ha-overview
  description: Another exporter still monitors the service, but only from its own location.
SiteFailoverAwaited:
  dashboard: sentinel-failover
  description: >-
    Nothing on this site responds. Alertmanager holds back alerts on the write port and on servers in an unknown state,
    because the failover may still complete in time. SiteDown reports the loss.
SiteFailoverOverdue:
  dashboard: sentinel-failover
  description: >-
    According to its own settings, the provider should have failed over. Its health check is disabled, is inverted, or
    checks something else. The runbook says when to move DNS manually.
SiteFailoverUnexpected:
  dashboard: sentinel-failover
  description: >-
    Within the last hour the public name moved to this site, although the previous site passed the DNS provider's check.
    The record was changed manually, or the provider gets other results than the exporter.
SiteLinkDown:
  dashboard: sentinel-failover
  description: >-
    The site responds at its public address, but its servers do not respond from here. A promotion would create a second
    leader. Replication between the sites has stopped. Check the tunnel from both ends.
    If SiteDown fires for this site, this no longer applies.
SiteLost:
  dashboard: sentinel-failover
  description: >-
    Neither the checks of the site nor its database servers get a response. The alerts on the consequences are held
    back. SiteDown or SitesDown reports the loss.
SiteNeedsAttention:
  dashboard: sentinel-ha-overview?var-scope={scope}
  description: >-
    A fault that no other alert reports persists, or several faults alternate. The status page says what to do.
SiteNoExporter:
  dashboard: sentinel-ha-overview
  description: >-
    Prometheus cannot scrape any exporter of this kind, or has no target for it. The sites are not monitored, and no
    other alert of this rule file can fire. Start the exporter, which also serves the runbook.
SiteNobodyLooking:
  dashboard: sentinel-ha-overview
  description: >-
    The service may be healthy, but its failure would raise no alert. The status page says what the exporter has
    observed.
SiteOftenDown:
  dashboard: sentinel-failover
  description: >-
    Outages keep recurring. Each may be short, but together they take about a quarter of the time or more. The status
    page lists them, with their causes where they are known.
SiteProviderCheckMisleads:
  dashboard: sentinel-failover
  description: >-
    The provider will not remove this site from DNS, or will send users back to it too early. The runbook says when to
    move DNS manually. Let the provider check the URL that users need.
SiteReloadFailed:
  dashboard: sentinel-ha-overview
  description: The exporter keeps running with the old configuration. Its log names file, line and key.
SiteRequestsFail:
  dashboard: sentinel-failover
  description: >-
    The site is up, but some users get errors. Check for one broken server behind the load balancer, or for a limit that
    was reached.
SiteResolverDown:
  dashboard: sentinel-failover
  description: >-
    Clients with a second resolver wait slightly longer for each name. Clients with only this one cannot reach the
    service. If it is a Pi-hole, pihole-exporter shows the reason.
SiteResolverStale:
  dashboard: sentinel-failover
  description: >-
    The record points to another site, and the resolver's cache should have expired. The resolver caches responses for
    longer than their TTL, or has its own entry for the name.
SiteRtoMissed:
  dashboard: sentinel-failover
  description: >-
    An outage that is ongoing, or ended within the last hour, exceeded the recovery time objective.
    ha_last_outage_seconds of service site_path shows how long the clients of each resolver were affected. If it is
    ongoing, follow SiteDown. This alert is for reporting.
SiteSlow:
  dashboard: sentinel-failover
  description: >-
    The site still serves the public name, but more slowly than the objective allows. site_check_phase_seconds shows
    which phase takes the time.
SiteStandbyNotReady:
  dashboard: sentinel-failover
  description: >-
    The site does not serve the public URL at its own address, or fails the DNS provider's check. Users are unaffected.
    But if the active site failed now, they would be sent to a site that is down, or the provider would not fail over.
    Repair it before any work on the active site.
SiteUnreachable:
  dashboard: sentinel-ha-overview
  description: >-
    The site that should be active is up, but no resolver sends its clients to an address that serves them. Check the
    DNS record of the public name first.
SiteVpnDown:
  dashboard: sentinel-component-health
  description: >-
    The tunnel does not carry all traffic. Replication and monitoring between the sites stall or stop, and the standby
    falls behind.
SiteVpnUnwatched:
  dashboard: sentinel-component-health
  description: >-
    The exporter reads the state from a file, which is outdated or unreadable. A tunnel without a check of its own may
    be down unnoticed. Check sentinel-wireguard.timer on that host.
SitesDown:
  dashboard: sentinel-ha-overview
  description: >-
    Every site fails, even at its own address. Users get errors, and DNS has nowhere to send them. If the sites failed
    together, check what they share: a deployment, a certificate, the database.

# ---- Several rule files
ExporterInternalErrors:
  dashboard: sentinel-ha-overview
  description: A bug makes a poll, forecast or page fail, which can hide a fault. The exporter's log has the details.
ExporterLabelsRenamed:
  dashboard: sentinel-ha-overview
  description: >-
    The target has a label that the exporter also uses, usually `service` or `endpoint`. Dashboards and reports are
    incomplete, and alerts may be late or missing. Set `honor_labels: true` in the scrape configuration, or
    `honorLabels: true` in the ServiceMonitor or PodMonitor. If the platform overrides that setting, drop the target's
    labels instead: `relabelings: [{action: labeldrop, regex: service|endpoint}]`. Add each other label that has become
    `exported_*` to that regex.
ExporterSamplesDropped:
  dashboard: sentinel-ha-overview
  description: Alerts that need the dropped series cannot fire. The exporter's status page names their source.
ServerCertificateExpiring:
  dashboard: sentinel-component-health
  description: >-
    After the expiry, clients that verify this server cannot open new connections. Renew its certificate, or the one in
    its chain that expires first, and reload the server.
ServiceFailsOften:
  dashboard: sentinel-failover?var-scope={scope}
  description: >-
    Outages keep recurring, and have taken more than a twentieth of the time. The status page lists them, with their
    causes where they are known.
ServiceNameConflict:
  dashboard: sentinel-ha-overview
  description: >-
    The rules treat exporters with the same name as observers of one service, so a healthy service hides an outage of
    the other one. Give the targets different values of a kept label, such as `env`, or give the services different
    names.
