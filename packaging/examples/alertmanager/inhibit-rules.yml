# Add these rules to your alertmanager.yml.
# sentinel-rules wrote this file. Change its settings instead of editing the file: see alerts/README.md.
inhibit_rules:
  # A lost site takes all its servers with it.
  - source_matchers: ['alertname="SiteLost"']
    target_matchers: ['alertname=~"(Postgres|Redis|Backup|SiteCheck).+"', 'alertname!~".+DataMayBeLost"', 'priority="P2"', 'component=~"postgres|redis|dns|backup|site"', 'labels_from=""']
    equal: ["namespace", "env", "environment", "team", "site"]
  # The same for a check with labels of its own.
  - source_matchers: ['alertname="SiteLost"']
    target_matchers: ['alertname=~"(SiteCheck).+"', 'alertname!~".+DataMayBeLost"', 'priority="P2"', 'component=~"postgres|redis|dns|backup|site"', 'labels_from="check"']
    equal: ["exporter_namespace", "exporter_env", "exporter_environment", "exporter_team", "site"]
  # The Prometheus on a site that returns in parts does not know that the site was lost.
  - source_matchers: ['alertname="SiteLost"', 'pg_cluster!=""']
    target_matchers: ['alertname="PostgresWeakened"']
    equal: ["namespace", "env", "environment", "team", "pg_cluster"]
  - source_matchers: ['alertname="SiteLost"', 'master_name!=""']
    target_matchers: ['alertname=~"RedisWeakened|RedisSentinelMissing|RedisReplicaMissing"']
    equal: ["namespace", "env", "environment", "team", "master_name"]
  - source_matchers: ['alertname="SiteLost"', 'others="fail"', 'pg_cluster!=""']
    target_matchers: ['alertname=~"Postgres.+"', 'alertname!~".+DataMayBeLost"', 'priority="P2"', 'component="postgres"']
    equal: ["namespace", "env", "environment", "team", "pg_cluster"]
  - source_matchers: ['alertname="SiteLost"', 'others="fail"', 'master_name!=""']
    target_matchers: ['alertname=~"Redis.+"', 'alertname!~".+DataMayBeLost"', 'priority="P2"', 'component="redis"']
    equal: ["namespace", "env", "environment", "team", "master_name"]
  # A Redis that was lost with its whole site has nothing left to repair.
  - source_matchers: ['alertname="RedisLostWithSite"']
    target_matchers: ['alertname=~"Redis.+"', 'alertname!~".+DataMayBeLost"', 'priority="P2"', 'component="redis"']
    equal: ["namespace", "env", "environment", "team", "master_name"]
  # A broken link hides all servers of the other site. What is measured at its public address still counts.
  - source_matchers: ['alertname="SiteLinkDown"']
    target_matchers: ['alertname=~"(Postgres|Backup|SiteCheck|SiteDependency).+"', 'alertname!~".+DataMayBeLost"', 'priority="P2"', 'component=~"postgres|redis|dns|backup|site"', 'labels_from=""']
    equal: ["namespace", "env", "environment", "team", "site"]
  # The same for a check with labels of its own.
  - source_matchers: ['alertname="SiteLinkDown"']
    target_matchers: ['alertname=~"(SiteCheck|SiteDependency).+"', 'alertname!~".+DataMayBeLost"', 'priority="P2"', 'component=~"postgres|redis|dns|backup|site"', 'labels_from="check"']
    equal: ["exporter_namespace", "exporter_env", "exporter_environment", "exporter_team", "site"]
  - source_matchers: ['alertname="RedisBehindLink"']
    target_matchers: ['alertname=~"RedisRtoMissed|RedisReplicationLag"']
    equal: ["namespace", "env", "environment", "team", "master_name"]
  - source_matchers: ['alertname="SiteDown"']
    target_matchers: ['alertname=~"Site.+"', 'alertname!~"SiteCertificateExpiring|SiteProviderCheckMisleads|SiteFailoverUnexpected"', 'priority="P2"', 'component=~"postgres|redis|dns|backup|site"', 'labels_from=""']
    equal: ["namespace", "env", "environment", "team", "site"]
  # The same for a check with labels of its own.
  - source_matchers: ['alertname="SiteDown"']
    target_matchers: ['alertname=~"Site.+"', 'alertname!~"SiteCertificateExpiring|SiteProviderCheckMisleads|SiteFailoverUnexpected"', 'priority="P2"', 'component=~"postgres|redis|dns|backup|site"', 'labels_from="check"']
    equal: ["exporter_namespace", "exporter_env", "exporter_environment", "exporter_team", "site"]
  - source_matchers: ['alertname="PiholesOftenDown"']
    target_matchers: ['alertname=~"PiholeNeedsAttention|PiholeDegraded"']
    equal: ["namespace", "env", "environment", "team", "component"]
  # Each Pi-hole that does not resolve is a part of that page.
  - source_matchers: ['alertname="PiholesDown"']
    target_matchers: ['alertname=~"PiholeDown|PiholeUpstreamDead|PiholeDnsEngineFailed|PiholeRtoMissed"']
    equal: ["namespace", "env", "environment", "team", "component"]
  # An outage or a split brain covers the tickets of the same service.
  - source_matchers: ['alertname=~"PostgresNoLeader|PostgresPromoteByHand|PostgresWriteRouteDown|PostgresWriteRouteReadOnly|RedisNoMaster|RedisWriteRouteDown|PostgresSplitBrain|RedisSplitBrain"']
    target_matchers: ['alertname=~"(Postgres|Redis).+"', 'alertname!~".+DataMayBeLost"', 'priority="P2"']
    equal: ["namespace", "env", "environment", "team", "component", "pg_cluster", "master_name"]
  - source_matchers: ['alertname="PostgresClientsBlocked"']
    target_matchers: ['alertname=~"PostgresOldTransaction|PostgresConnectionsNearLimit|PostgresPoolNearLimit|PostgresSequenceRunningOut"']
    equal: ["namespace", "env", "environment", "team", "pg_cluster"]
  - source_matchers: ['alertname="PostgresSiteNotMonitored"']
    target_matchers: ['alertname="PostgresLagUnknown"']
    equal: ["namespace", "env", "environment", "team", "pg_cluster"]
  # A diverged member no longer counts as a standby.
  - source_matchers: ['alertname="PostgresMemberDiverged"']
    target_matchers: ['alertname="PostgresStandbyMissing"']
    equal: ["namespace", "env", "environment", "team", "pg_cluster", "site"]
  # The alert on a failed part already explains the lost redundancy.
  - source_matchers: ['alertname=~"PostgresNoFailoverCandidate|PostgresStandbyMissing|PostgresSiteWithoutStandby|PostgresDcsWithoutQuorum|PostgresDcsAlarm|PostgresDcsMemberDown"']
    target_matchers: ['alertname="PostgresWeakened"']
    equal: ["namespace", "env", "environment", "team", "pg_cluster"]
  - source_matchers: ['alertname=~"RedisFailoverNotPossible|RedisSentinelMissing|RedisReplicaMissing"']
    target_matchers: ['alertname="RedisWeakened"']
    equal: ["namespace", "env", "environment", "team", "master_name"]
