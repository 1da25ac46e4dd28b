# sentinel-rules wrote this file. Change its settings instead of editing the file: see alerts/README.md.
apiVersion: monitoring.coreos.com/v1alpha1
kind: AlertmanagerConfig
metadata:
  name: sentinel-inhibit-rules
spec:
  inhibitRules:
    # A lost site takes all its servers with it.
    - sourceMatch:
        - {name: alertname, matchType: "=", value: "SiteLost"}
      targetMatch:
        - {name: alertname, matchType: "=~", value: "(Postgres|Redis|Backup|SiteCheck).+"}
        - {name: alertname, matchType: "!~", value: ".+DataMayBeLost"}
        - {name: priority, matchType: "=", value: "P2"}
        - {name: component, matchType: "=~", value: "postgres|redis|dns|backup|site"}
        - {name: labels_from, matchType: "=", value: ""}
      equal: ["namespace", "env", "environment", "team", "site"]
    # The same for a check with labels of its own.
    - sourceMatch:
        - {name: alertname, matchType: "=", value: "SiteLost"}
      targetMatch:
        - {name: alertname, matchType: "=~", value: "(SiteCheck).+"}
        - {name: alertname, matchType: "!~", value: ".+DataMayBeLost"}
        - {name: priority, matchType: "=", value: "P2"}
        - {name: component, matchType: "=~", value: "postgres|redis|dns|backup|site"}
        - {name: labels_from, matchType: "=", value: "check"}
      equal: ["exporter_namespace", "exporter_env", "exporter_environment", "exporter_team", "site"]
    # The Prometheus on a site that returns in parts does not know that the site was lost.
    - sourceMatch:
        - {name: alertname, matchType: "=", value: "SiteLost"}
        - {name: pg_cluster, matchType: "!=", value: ""}
      targetMatch:
        - {name: alertname, matchType: "=", value: "PostgresWeakened"}
      equal: ["namespace", "env", "environment", "team", "pg_cluster"]
    - sourceMatch:
        - {name: alertname, matchType: "=", value: "SiteLost"}
        - {name: master_name, matchType: "!=", value: ""}
      targetMatch:
        - {name: alertname, matchType: "=~", value: "RedisWeakened|RedisSentinelMissing|RedisReplicaMissing"}
      equal: ["namespace", "env", "environment", "team", "master_name"]
    - sourceMatch:
        - {name: alertname, matchType: "=", value: "SiteLost"}
        - {name: others, matchType: "=", value: "fail"}
        - {name: pg_cluster, matchType: "!=", value: ""}
      targetMatch:
        - {name: alertname, matchType: "=~", value: "Postgres.+"}
        - {name: alertname, matchType: "!~", value: ".+DataMayBeLost"}
        - {name: priority, matchType: "=", value: "P2"}
        - {name: component, matchType: "=", value: "postgres"}
      equal: ["namespace", "env", "environment", "team", "pg_cluster"]
    - sourceMatch:
        - {name: alertname, matchType: "=", value: "SiteLost"}
        - {name: others, matchType: "=", value: "fail"}
        - {name: master_name, matchType: "!=", value: ""}
      targetMatch:
        - {name: alertname, matchType: "=~", value: "Redis.+"}
        - {name: alertname, matchType: "!~", value: ".+DataMayBeLost"}
        - {name: priority, matchType: "=", value: "P2"}
        - {name: component, matchType: "=", value: "redis"}
      equal: ["namespace", "env", "environment", "team", "master_name"]
    # A Redis that was lost with its whole site has nothing left to repair.
    - sourceMatch:
        - {name: alertname, matchType: "=", value: "RedisLostWithSite"}
      targetMatch:
        - {name: alertname, matchType: "=~", value: "Redis.+"}
        - {name: alertname, matchType: "!~", value: ".+DataMayBeLost"}
        - {name: priority, matchType: "=", value: "P2"}
        - {name: component, matchType: "=", value: "redis"}
      equal: ["namespace", "env", "environment", "team", "master_name"]
    # A broken link hides all servers of the other site. What is measured at its public address still counts.
    - sourceMatch:
        - {name: alertname, matchType: "=", value: "SiteLinkDown"}
      targetMatch:
        - {name: alertname, matchType: "=~", value: "(Postgres|Backup|SiteCheck|SiteDependency).+"}
        - {name: alertname, matchType: "!~", value: ".+DataMayBeLost"}
        - {name: priority, matchType: "=", value: "P2"}
        - {name: component, matchType: "=~", value: "postgres|redis|dns|backup|site"}
        - {name: labels_from, matchType: "=", value: ""}
      equal: ["namespace", "env", "environment", "team", "site"]
    # The same for a check with labels of its own.
    - sourceMatch:
        - {name: alertname, matchType: "=", value: "SiteLinkDown"}
      targetMatch:
        - {name: alertname, matchType: "=~", value: "(SiteCheck|SiteDependency).+"}
        - {name: alertname, matchType: "!~", value: ".+DataMayBeLost"}
        - {name: priority, matchType: "=", value: "P2"}
        - {name: component, matchType: "=~", value: "postgres|redis|dns|backup|site"}
        - {name: labels_from, matchType: "=", value: "check"}
      equal: ["exporter_namespace", "exporter_env", "exporter_environment", "exporter_team", "site"]
    - sourceMatch:
        - {name: alertname, matchType: "=", value: "RedisBehindLink"}
      targetMatch:
        - {name: alertname, matchType: "=~", value: "RedisRtoMissed|RedisReplicationLag"}
      equal: ["namespace", "env", "environment", "team", "master_name"]
    - sourceMatch:
        - {name: alertname, matchType: "=", value: "SiteDown"}
      targetMatch:
        - {name: alertname, matchType: "=~", value: "Site.+"}
        - {name: alertname, matchType: "!~", value: "SiteCertificateExpiring|SiteProviderCheckMisleads|SiteFailoverUnexpected"}
        - {name: priority, matchType: "=", value: "P2"}
        - {name: component, matchType: "=~", value: "postgres|redis|dns|backup|site"}
        - {name: labels_from, matchType: "=", value: ""}
      equal: ["namespace", "env", "environment", "team", "site"]
    # The same for a check with labels of its own.
    - sourceMatch:
        - {name: alertname, matchType: "=", value: "SiteDown"}
      targetMatch:
        - {name: alertname, matchType: "=~", value: "Site.+"}
        - {name: alertname, matchType: "!~", value: "SiteCertificateExpiring|SiteProviderCheckMisleads|SiteFailoverUnexpected"}
        - {name: priority, matchType: "=", value: "P2"}
        - {name: component, matchType: "=~", value: "postgres|redis|dns|backup|site"}
        - {name: labels_from, matchType: "=", value: "check"}
      equal: ["exporter_namespace", "exporter_env", "exporter_environment", "exporter_team", "site"]
    - sourceMatch:
        - {name: alertname, matchType: "=", value: "PiholesOftenDown"}
      targetMatch:
        - {name: alertname, matchType: "=~", value: "PiholeNeedsAttention|PiholeDegraded"}
      equal: ["namespace", "env", "environment", "team", "component"]
    # Each Pi-hole that does not resolve is a part of that page.
    - sourceMatch:
        - {name: alertname, matchType: "=", value: "PiholesDown"}
      targetMatch:
        - {name: alertname, matchType: "=~", value: "PiholeDown|PiholeUpstreamDead|PiholeDnsEngineFailed|PiholeRtoMissed"}
      equal: ["namespace", "env", "environment", "team", "component"]
    # An outage or a split brain covers the tickets of the same service.
    - sourceMatch:
        - {name: alertname, matchType: "=~", value: "PostgresNoLeader|PostgresPromoteByHand|PostgresWriteRouteDown|PostgresWriteRouteReadOnly|RedisNoMaster|RedisWriteRouteDown|PostgresSplitBrain|RedisSplitBrain"}
      targetMatch:
        - {name: alertname, matchType: "=~", value: "(Postgres|Redis).+"}
        - {name: alertname, matchType: "!~", value: ".+DataMayBeLost"}
        - {name: priority, matchType: "=", value: "P2"}
      equal: ["namespace", "env", "environment", "team", "component", "pg_cluster", "master_name"]
    - sourceMatch:
        - {name: alertname, matchType: "=", value: "PostgresClientsBlocked"}
      targetMatch:
        - {name: alertname, matchType: "=~", value: "PostgresOldTransaction|PostgresConnectionsNearLimit|PostgresPoolNearLimit|PostgresSequenceRunningOut"}
      equal: ["namespace", "env", "environment", "team", "pg_cluster"]
    - sourceMatch:
        - {name: alertname, matchType: "=", value: "PostgresSiteNotMonitored"}
      targetMatch:
        - {name: alertname, matchType: "=", value: "PostgresLagUnknown"}
      equal: ["namespace", "env", "environment", "team", "pg_cluster"]
    # A diverged member no longer counts as a standby.
    - sourceMatch:
        - {name: alertname, matchType: "=", value: "PostgresMemberDiverged"}
      targetMatch:
        - {name: alertname, matchType: "=", value: "PostgresStandbyMissing"}
      equal: ["namespace", "env", "environment", "team", "pg_cluster", "site"]
    # The alert on a failed part already explains the lost redundancy.
    - sourceMatch:
        - {name: alertname, matchType: "=~", value: "PostgresNoFailoverCandidate|PostgresStandbyMissing|PostgresSiteWithoutStandby|PostgresDcsWithoutQuorum|PostgresDcsAlarm|PostgresDcsMemberDown"}
      targetMatch:
        - {name: alertname, matchType: "=", value: "PostgresWeakened"}
      equal: ["namespace", "env", "environment", "team", "pg_cluster"]
    - sourceMatch:
        - {name: alertname, matchType: "=~", value: "RedisFailoverNotPossible|RedisSentinelMissing|RedisReplicaMissing"}
      targetMatch:
        - {name: alertname, matchType: "=", value: "RedisWeakened"}
      equal: ["namespace", "env", "environment", "team", "master_name"]
