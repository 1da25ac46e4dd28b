# For each alert that pages, the most ordinary healthy system that comes close to its condition. Each key is a file below
# tests/, and the name of a case in it.
scenarios/alerts/routine_setups.py:
  pg_routine_reboot: [PostgresNoLeader, PostgresPromoteByHand]
  pg_routine_switchover_and_back:
    [PostgresWriteRouteReadOnly, PostgresDataLost, PostgresMemberDiverged, PostgresDcsAlarm]
  pg_routine_bulk_load: [PostgresNoFailoverCandidate, PostgresArchiverFailing]
  pg_routine_slow_logins: [PostgresHungPostmaster, PostgresSessionsRefused]
  redis_routine_rewrites: [RedisAofWriteFailing, RedisPersistenceOff, RedisReplicationLoop, RedisCanaryFailing]
  site_routine_deployment: [SiteDown, SitesDown, SiteAddressDown, SiteStandbyNotReady]
  # One function writes all NoExporter rules.
  site_routine_rare_errors: [SiteRequestsFail, SiteNoExporter, PostgresNoExporter, RedisNoExporter, PiholeNoExporter]
scenarios/alerts/demo_setups.py:
  patroni-etcd-hidden: [PostgresDcsWithoutQuorum]
  patroni-spans-sites: [PostgresSiteNotMonitored]
scenarios/alerts/postgres_setups.py:
  pg-two-names: [PostgresSplitBrain]
  pg-archive-fed: [PostgresRpoAtRisk, PostgresSiteWithoutStandby]
  pg-standby-only: [PostgresNobodyLooking]
scenarios/alerts/postgres_incidents.py:
  pg_healthy_batch_workers: [PostgresClientsBlocked]
  pg_healthy_replay_paused: [PostgresReplicationLag]
  pg_incident_proxy_off: [PostgresWriteRouteDown]
scenarios/alerts/redis_setups.py:
  redis-switchover: [RedisSplitBrain, RedisSentinelsDisagree, RedisWritesLost]
  redis-alone: [RedisFailoverNotPossible]
  redis-sentinel-killed: [RedisNoSentinelAnswers]
scenarios/alerts/redis_incidents.py:
  redis_healthy_default_failover: [RedisNoMaster]
  redis_healthy_failover_behind_proxy: [RedisWriteRouteDown]
  redis_healthy_managed: [RedisNobodyLooking]
scenarios/alerts/redis_busy_setups.py:
  redis_busy_stray_clients: [RedisWritesRefused, RedisReadOnlyErrors, RedisClientsRefused]
  redis_busy_keys_expire_in_a_restart: [RedisDatasetReset]
scenarios/alerts/dns_incidents.py:
  dns_healthy_address_moves: [PiholesDown]
  dns_healthy_replica_ignores_exporter: [PiholeNobodyLooking]
scenarios/alerts/site_advice.py:
  site_advice_link_restarts: [SiteLinkDown]
scenarios/alerts/site_repeated_incidents.py:
  site_healthy_check_three_restarts: [SiteCheckDown]
scenarios/alerts/site_incidents.py:
  site_incident_secondary_late: [SiteUnreachable, SiteClientsNotServed]
  site_healthy_slow_page: [SiteCheckDown]
  site_healthy_provider_url_closed: [SiteFailoverOverdue]
  site_healthy_login_required: [SiteNobodyLooking]

# These take hours, so they run on the simulated clock.
common/downtime_test.cc:
  JudgesEachSeededPatternAtEveryMoment: [PostgresOftenDown, RedisOftenDown, PiholesOftenDown, SiteOftenDown]
exporters/backup-status/healthy_test.cc:
  IsNotMissedWhileItsFileGrows: [BackupMissed]
  IsNotOverdueWhileItsFileGrows: [BackupNeverSucceeded]
  IsNeitherLostNorAMissingDatabase: [BackupFailed, BackupNoneLeft]
  HasNoOldWalIfEveryWriteIsArchived: [BackupWalOld]
exporters/backup-status/pgbackrest_test.cc:
  AnExpireIsNoGapWhileTheBackupsCannotBeListed: [BackupWalGap]

# These depend on Prometheus alone.
alerts/global_test.yml:
  a failover of which one observer hears late: [SitesDisagreeOnLeader]
  of which another observer still tells: [SiteMetricsStale]
alerts/installation_test.yml:
  two observers of one cluster: [ServiceNameConflict]
  not for target labels that the rules of that exporter do not use: [ExporterLabelsRenamed]
