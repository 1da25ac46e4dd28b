# sentinel-rules wrote this file. Change its settings instead of editing the file: see alerts/README.md.
apiVersion: monitoring.coreos.com/v1alpha1
kind: AlertmanagerConfig
metadata:
  name: sentinel-inhibit-rules
spec:
  inhibitRules:
    # A lost site takes all its servers with it. A missing leader is held back only if no other site works, because an
    # operator has to act on the other site.
    - sourceMatch:
        - {name: alertname, matchType: "=", value: "SiteLost"}
      targetMatch:
        - {name: alertname, matchType: "=~", value: "(Postgres|Redis|Backup|SiteCheck|SiteMetrics).+"}
        - {name: priority, matchType: "=~", value: "P1|P2"}
        - {name: component, matchType: "=~", value: "postgres|redis|dns|backup|site"}
      equal: ["namespace", "env", "environment", "team", "site"]
    # The runbook of SiteDown explains how to save lost writes.
    - sourceMatch:
        - {name: alertname, matchType: "=", value: "SiteLost"}
        - {name: pg_cluster, matchType: "!=", value: ""}
      targetMatch:
        - {name: alertname, matchType: "=~", value: "PostgresDataLost|PostgresWeakened"}
      equal: ["namespace", "env", "environment", "team", "pg_cluster"]
    - sourceMatch:
        - {name: alertname, matchType: "=", value: "SiteLost"}
        - {name: master_name, matchType: "!=", value: ""}
      targetMatch:
        - {name: alertname, matchType: "=~", value: "RedisWritesLost|RedisWeakened|RedisFailoverNotPossible|RedisSentinelMissing|RedisReplicaMissing"}
      equal: ["namespace", "env", "environment", "team", "master_name"]
    # These do not know the site of what they miss.
    - sourceMatch:
        - {name: alertname, matchType: "=~", value: "SiteLost|SiteLinkDown"}
      targetMatch:
        - {name: alertname, matchType: "=~", value: "SiteAnchorDown|NodeMetricsMissing|ConfigurationUnmatched"}
      equal: ["namespace", "env", "environment", "team"]
    - sourceMatch:
        - {name: alertname, matchType: "=", value: "SiteLost"}
        - {name: others, matchType: "=", value: "fail"}
        - {name: pg_cluster, matchType: "!=", value: ""}
      targetMatch:
        - {name: alertname, matchType: "=~", value: "Postgres.+"}
        - {name: component, matchType: "=", value: "postgres"}
      equal: ["namespace", "env", "environment", "team", "pg_cluster"]
    - sourceMatch:
        - {name: alertname, matchType: "=", value: "SiteLost"}
        - {name: others, matchType: "=", value: "fail"}
        - {name: master_name, matchType: "!=", value: ""}
      targetMatch:
        - {name: alertname, matchType: "=~", value: "Redis.+"}
        - {name: component, matchType: "=", value: "redis"}
      equal: ["namespace", "env", "environment", "team", "master_name"]
    # A Redis that was lost with its whole site has nothing left to repair.
    - sourceMatch:
        - {name: alertname, matchType: "=", value: "RedisLostWithSite"}
      targetMatch:
        - {name: alertname, matchType: "=~", value: "Redis.+"}
        - {name: priority, matchType: "=~", value: "P1|P2"}
        - {name: component, matchType: "=", value: "redis"}
      equal: ["namespace", "env", "environment", "team", "master_name"]
    - sourceMatch:
        - {name: alertname, matchType: "=", value: "RedisLostWithSite"}
      targetMatch:
        - {name: alertname, matchType: "=", value: "RedisNoSentinelAnswers"}
      equal: ["namespace", "env", "environment", "team", "deployment"]
    - sourceMatch:
        - {name: alertname, matchType: "=", value: "RedisLostWithSite"}
      targetMatch:
        - {name: alertname, matchType: "=", value: "MonthBudgetBurning"}
        - {name: service, matchType: "=", value: "redis"}
      equal: ["namespace", "env", "environment", "team"]
    # A broken link hides all servers of the other site. What is measured at its public address still counts.
    - sourceMatch:
        - {name: alertname, matchType: "=", value: "SiteLinkDown"}
      targetMatch:
        - {name: alertname, matchType: "=~", value: "(Postgres|Backup|SiteCheck|SiteDependency|SiteMetrics).+"}
        - {name: priority, matchType: "=~", value: "P1|P2"}
        - {name: component, matchType: "=~", value: "postgres|redis|dns|backup|site"}
      equal: ["namespace", "env", "environment", "team", "site"]
    - sourceMatch:
        - {name: alertname, matchType: "=", value: "SiteLinkDown"}
      targetMatch:
        - {name: alertname, matchType: "=~", value: "PostgresWeakened|SiteVpnDown"}
      equal: ["namespace", "env", "environment", "team"]
    - sourceMatch:
        - {name: alertname, matchType: "=", value: "RedisBehindLink"}
      targetMatch:
        - {name: alertname, matchType: "=~", value: "RedisWeakened|RedisRtoMissed|RedisFailoverNotPossible|RedisReplicationLag|RedisNobodyLooking|RedisReplicaMissing|RedisSentinelMissing"}
      equal: ["namespace", "env", "environment", "team", "master_name"]
    - sourceMatch:
        - {name: alertname, matchType: "=", value: "RedisBehindLink"}
      targetMatch:
        - {name: alertname, matchType: "=", value: "RedisNoSentinelAnswers"}
      equal: ["namespace", "env", "environment", "team", "deployment"]
    # The write port, and possibly all servers that an exporter knows, were on the lost site.
    - sourceMatch:
        - {name: alertname, matchType: "=", value: "SiteFailoverAwaited"}
      targetMatch:
        - {name: alertname, matchType: "=~", value: "PostgresWriteRouteDown|PostgresNobodyLooking|RedisWriteRouteDown|RedisNobodyLooking|RedisNoSentinelAnswers"}
      equal: ["namespace", "env", "environment", "team"]
    - sourceMatch:
        - {name: alertname, matchType: "=", value: "SiteDown"}
      targetMatch:
        - {name: alertname, matchType: "=~", value: "Site.+"}
        - {name: priority, matchType: "=~", value: "P1|P2"}
        - {name: alertname, matchType: "!~", value: "SiteFailoverOverdue|SiteCertificateExpiring"}
        - {name: component, matchType: "=~", value: "postgres|redis|dns|backup|site"}
      equal: ["namespace", "env", "environment", "team", "site"]
    # This page names the member to promote.
    - sourceMatch:
        - {name: alertname, matchType: "=", value: "PostgresPromoteByHand"}
      targetMatch:
        - {name: alertname, matchType: "=", value: "PostgresNoLeader"}
      equal: ["namespace", "env", "environment", "team", "pg_cluster"]
    # A site that responds with errors lacks its database or Redis.
    - sourceMatch:
        - {name: alertname, matchType: "=~", value: "PostgresNoLeader|PostgresPromoteByHand|PostgresWriteRouteDown|PostgresWriteRouteReadOnly|RedisNoMaster|RedisWriteRouteDown"}
      targetMatch:
        - {name: alertname, matchType: "=~", value: "SiteDown|SitesDown"}
        - {name: answers, matchType: "=", value: "yes"}
      equal: ["namespace", "env", "environment", "team"]
    - sourceMatch:
        - {name: alertname, matchType: "=~", value: "PostgresNoLeader|PostgresPromoteByHand|PostgresWriteRouteDown|PostgresWriteRouteReadOnly|RedisNoMaster|RedisWriteRouteDown"}
      targetMatch:
        - {name: alertname, matchType: "=~", value: "(Site|MonthBudget).+"}
        - {name: priority, matchType: "=~", value: "P1|P2"}
        - {name: component, matchType: "=~", value: "postgres|redis|dns|backup|site"}
      equal: ["namespace", "env", "environment", "team"]
    # A site fails whenever its database or Redis does.
    - sourceMatch:
        - {name: alertname, matchType: "=~", value: "PostgresNoLeader|PostgresPromoteByHand|PostgresWriteRouteDown|PostgresWriteRouteReadOnly|RedisNoMaster|RedisWriteRouteDown|PostgresOftenDown|RedisOftenDown"}
      targetMatch:
        - {name: alertname, matchType: "=~", value: "SiteOftenDown|SiteRequestsFail"}
      equal: ["namespace", "env", "environment", "team"]
    - sourceMatch:
        - {name: alertname, matchType: "=", value: "PiholesOftenDown"}
      targetMatch:
        - {name: alertname, matchType: "=~", value: "PiholeNeedsAttention|PiholeDegraded"}
      equal: ["namespace", "env", "environment", "team"]
    - sourceMatch:
        - {name: alertname, matchType: "=", value: "SiteOftenDown"}
      targetMatch:
        - {name: alertname, matchType: "=", value: "SiteRequestsFail"}
      equal: ["namespace", "env", "environment", "team"]
    # An outage or a split brain covers the other alerts of the same service.
    - sourceMatch:
        - {name: alertname, matchType: "=~", value: "PostgresNoLeader|PostgresPromoteByHand|PostgresWriteRouteDown|PostgresWriteRouteReadOnly|RedisNoMaster|RedisWriteRouteDown|PostgresSplitBrain|RedisSplitBrain|PiholesDown"}
      targetMatch:
        - {name: alertname, matchType: "=~", value: "(Postgres|Redis|Pihole).+"}
        - {name: priority, matchType: "=~", value: "P1|P2"}
      equal: ["namespace", "env", "environment", "team", "component", "pg_cluster", "master_name"]
    # Blocked clients go on to use up all connections.
    - sourceMatch:
        - {name: alertname, matchType: "=~", value: "PostgresNoLeader|PostgresWriteRouteDown"}
      targetMatch:
        - {name: alertname, matchType: "=", value: "PostgresClientsBlocked"}
      equal: ["namespace", "env", "environment", "team", "pg_cluster"]
    - sourceMatch:
        - {name: alertname, matchType: "=", value: "PostgresClientsBlocked"}
      targetMatch:
        - {name: alertname, matchType: "=~", value: "PostgresOldTransaction|PostgresConnectionsNearLimit|PostgresPoolNearLimit|PostgresSequenceRunningOut"}
      equal: ["namespace", "env", "environment", "team", "pg_cluster"]
    - sourceMatch:
        - {name: alertname, matchType: "=~", value: "PostgresNoLeader|PostgresPromoteByHand|PostgresArchiverFailing"}
      targetMatch:
        - {name: alertname, matchType: "=", value: "BackupWalOld"}
      equal: ["namespace", "env", "environment", "team"]
    - sourceMatch:
        - {name: alertname, matchType: "=", value: "PostgresSiteNotMonitored"}
      targetMatch:
        - {name: alertname, matchType: "=", value: "PostgresLagUnknown"}
      equal: ["namespace", "env", "environment", "team", "pg_cluster"]
    # The failed leader is now a missing standby, and may hold the lost writes.
    - sourceMatch:
        - {name: alertname, matchType: "=", value: "PostgresDataLost"}
        - {name: kind, matchType: "!=", value: "size_collapsed"}
      targetMatch:
        - {name: alertname, matchType: "=~", value: "PostgresNoFailoverCandidate|PostgresMemberDiverged"}
      equal: ["namespace", "env", "environment", "team", "pg_cluster"]
    # A diverged member no longer counts as a standby.
    - sourceMatch:
        - {name: alertname, matchType: "=", value: "PostgresMemberDiverged"}
      targetMatch:
        - {name: alertname, matchType: "=~", value: "PostgresNoFailoverCandidate|PostgresSiteWithoutStandby|PostgresStandbyMissing"}
      equal: ["namespace", "env", "environment", "team", "pg_cluster", "site"]
    # The alert on a failed part already explains the lost redundancy.
    - sourceMatch:
        - {name: alertname, matchType: "=~", value: "PostgresNoFailoverCandidate|PostgresStandbyMissing|PostgresSiteWithoutStandby|PostgresDcs.+"}
      targetMatch:
        - {name: alertname, matchType: "=", value: "PostgresWeakened"}
      equal: ["namespace", "env", "environment", "team", "pg_cluster"]
    - sourceMatch:
        - {name: alertname, matchType: "=~", value: "RedisFailoverNotPossible|RedisSentinelMissing|RedisReplicaMissing"}
      targetMatch:
        - {name: alertname, matchType: "=", value: "RedisWeakened"}
      equal: ["namespace", "env", "environment", "team", "master_name"]
    # A standby is missing or lags.
    - sourceMatch:
        - {name: alertname, matchType: "=", value: "PostgresSiteWithoutStandby"}
      targetMatch:
        - {name: alertname, matchType: "=", value: "PostgresReplicationLag"}
      equal: ["namespace", "env", "environment", "team", "pg_cluster", "site"]
    - sourceMatch:
        - {name: alertname, matchType: "=~", value: "PostgresSiteWithoutStandby|PostgresReplicationLag"}
      targetMatch:
        - {name: alertname, matchType: "=", value: "PostgresRpoAtRisk"}
      equal: ["namespace", "env", "environment", "team", "pg_cluster", "site"]
    - sourceMatch:
        - {name: alertname, matchType: "=", value: "PostgresSiteWithoutStandby"}
      targetMatch:
        - {name: alertname, matchType: "=", value: "SiteStandbyNotReady"}
      equal: ["namespace", "env", "environment", "team", "site"]
    - sourceMatch:
        - {name: alertname, matchType: "=", value: "PostgresSiteWithoutStandby"}
      targetMatch:
        - {name: alertname, matchType: "=", value: "PostgresDcsWithoutQuorum"}
      equal: ["namespace", "env", "environment", "team", "pg_cluster", "site"]
    # An exporter has already proved what the sites' disagreement suggests.
    - sourceMatch:
        - {name: alertname, matchType: "=~", value: "PostgresSplitBrain|RedisSplitBrain"}
      targetMatch:
        - {name: alertname, matchType: "=", value: "SitesDisagreeOnLeader"}
      equal: ["namespace", "env", "environment", "team", "service", "scope"]
    # Sentinels that disagree cannot fail over.
    - sourceMatch:
        - {name: alertname, matchType: "=", value: "RedisSentinelsDisagree"}
      targetMatch:
        - {name: alertname, matchType: "=", value: "RedisFailoverNotPossible"}
      equal: ["namespace", "env", "environment", "team", "master_name"]
