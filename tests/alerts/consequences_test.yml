# Alerts that do not begin while the alert on their cause fires, and those on the parts of a lost site.
rule_files: [../../alerts/site-probe.yml, ../../alerts/postgres-ha.yml, ../../alerts/redis-sentinel.yml, ../../alerts/backup-status.yml, addresses.rules]
evaluation_interval: 15s
tests:
  - name: "PostgresHungPostmaster: waits for the page on the leader, and then fires only in b, whose fault remains"
    interval: 15s
    input_series:
      - {series: 'postgres_ha_canary_up{pg_cluster="p",target_site="s",member="m",env="a"}', values: 0x15 1x30}
      - {series: 'postgres_ha_canary_up{pg_cluster="p",target_site="s",member="m",env="b"}', values: 0x45}
      - {series: 'postgres_ha_canary_session_duration_seconds{pg_cluster="p",target_site="s",member="m",env="a"}', values: 1x45}
      - {series: 'postgres_ha_canary_session_duration_seconds{pg_cluster="p",target_site="s",member="m",env="b"}', values: 1x45}
      - {series: 'postgres_ha_member_up{pg_cluster="p",target_site="s",member="m",env="a"}', values: 1x45}
      - {series: 'postgres_ha_member_up{pg_cluster="p",target_site="s",member="m",env="b"}', values: 1x45}
      - {series: 'ALERTS{alertname="PostgresNoLeader",alertstate="firing",pg_cluster="p",env="a"}', values: 1x19 stale}
      - {series: 'ALERTS{alertname="PostgresNoLeader",alertstate="firing",pg_cluster="p",env="b"}', values: 1x19 stale}
    promql_expr_test:
      - eval_time: 4m
        expr: 'count by (env) (ALERTS{alertname="PostgresHungPostmaster",alertstate="firing"})'
      - eval_time: 7m
        expr: 'count by (env) (ALERTS{alertname="PostgresHungPostmaster",alertstate="firing"})'
        exp_samples: [{labels: '{env="b"}', value: 1}]

  - name: "PostgresRpoAtRisk: quiet in a, whose last standby has already paged"
    interval: 15s
    input_series:
      - {series: 'postgres_ha_prospective_loss_seconds{pg_cluster="p",target_site="s",member="m",env="a"}', values: 400x20}
      - {series: 'postgres_ha_prospective_loss_seconds{pg_cluster="p",target_site="s",member="m",env="b"}', values: 400x20}
      - {series: 'ha_rpo_objective_seconds{service="postgres",scope="p",env="a"}', values: 300x20}
      - {series: 'ha_rpo_objective_seconds{service="postgres",scope="p",env="b"}', values: 300x20}
      - {series: 'ALERTS{alertname="PostgresNoFailoverCandidate",alertstate="firing",pg_cluster="p",target_site="s",env="a"}', values: 1x20}
    promql_expr_test:
      - eval_time: 3m
        expr: 'count by (env) (ALERTS{alertname="PostgresRpoAtRisk",alertstate="firing"})'
        exp_samples: [{labels: '{env="b"}', value: 1}]

  - name: "SiteDown: a site with errors waits for the page on its PostgreSQL; a recovers before that ends, and b does not"
    interval: 15s
    input_series:
      - {series: 'site_info{target_site="s",role="preferred",env="a"}', values: 1x40}
      - {series: 'site_info{target_site="s",role="preferred",env="b"}', values: 1x40}
      - {series: 'site_down_objective_seconds{env="a"}', values: 15x40}
      - {series: 'site_down_objective_seconds{env="b"}', values: 15x40}
      - {series: 'site_http_status_code{target_site="s",check="public",env="a"}', values: 503x40}
      - {series: 'site_http_status_code{target_site="s",check="public",env="b"}', values: 503x40}
      - {series: 'ha_service_up{service="site",scope="t",env="a"}', values: 1x40}
      - {series: 'ha_service_up{service="site",scope="t",env="b"}', values: 1x40}
      - {series: 'ha_service_up{service="site",scope="s",env="a"}', values: 0x15 1x25}
      - {series: 'ha_open_outage_seconds{service="site",scope="s",env="a"}', values: 0+15x15 stale}
      - {series: 'ha_service_up{service="site",scope="s",env="b"}', values: 0x40}
      - {series: 'ha_open_outage_seconds{service="site",scope="s",env="b"}', values: 0+15x40}
      - {series: 'ALERTS{alertname="PostgresNoLeader",alertstate="firing",scope="p",env="a"}', values: 1x19 stale}
      - {series: 'ha_rto_objective_seconds{service="site",scope="all",env="a"}', values: 120x40}
      - {series: 'ha_service_up{service="postgres",scope="p",env="a"}', values: 1 0x10 1x28}
      - {series: 'ha_open_outage_seconds{service="postgres",scope="p",env="a"}', values: 0+15x11 stale}
      - {series: 'ha_rto_objective_seconds{service="site",scope="all",env="b"}', values: 120x40}
      - {series: 'ha_service_up{service="postgres",scope="p",env="b"}', values: 1 0x10 1x28}
      - {series: 'ha_open_outage_seconds{service="postgres",scope="p",env="b"}', values: 0+15x11 stale}
      - {series: 'ALERTS{alertname="PostgresNoLeader",alertstate="firing",scope="p",env="b"}', values: 1x19 stale}
    promql_expr_test:
      - eval_time: 4m
        expr: 'count by (env) (ALERTS{alertname="SiteDown",alertstate="firing"})'
      - eval_time: 5m
        expr: 'count by (env) (ALERTS{alertname="SiteDown",alertstate="firing"})'
        exp_samples: [{labels: '{env="b"}', value: 1}]
      - {eval_time: 9m, expr: site:database_failed_timestamp_seconds}  # The date ends with its outage.

  - name: "SiteFailoverOverdue: the PostgreSQL of a has failed with the site, and that of b was never seen up, as after a power cut"
    interval: 15s
    input_series:
      - {series: 'ha_service_up{service="site",scope="t",env="a"}', values: 1x40}
      - {series: 'ha_service_up{service="site",scope="s",env="a"}', values: 0x40}
      - {series: 'ha_open_outage_seconds{service="site",scope="s",env="a"}', values: 0+15x40}
      - {series: 'site_failover_expected_timestamp_seconds{target_site="s",env="a"}', values: 120x40}
      - {series: 'site_failover_overdue_objective_seconds{env="a"}', values: 60x40}
      - {series: 'ha_service_up{service="postgres",scope="db",env="a"}', values: 1 0x39}
      - {series: 'ha_open_outage_seconds{service="postgres",scope="db",env="a"}', values: 0+15x40}
      - {series: 'ALERTS{alertname="PostgresNoLeader",alertstate="firing",scope="db",env="a"}', values: 1x40}
      - {series: 'ha_service_up{service="site",scope="t",env="b"}', values: 1x40}
      - {series: 'ha_service_up{service="site",scope="s",env="b"}', values: 0x40}
      - {series: 'ha_open_outage_seconds{service="site",scope="s",env="b"}', values: 0+15x40}
      - {series: 'site_failover_expected_timestamp_seconds{target_site="s",env="b"}', values: 120x40}
      - {series: 'site_failover_overdue_objective_seconds{env="b"}', values: 60x40}
      - {series: 'ha_service_up{service="postgres",scope="db",env="b"}', values: 0x40}
      - {series: 'ha_open_outage_seconds{service="postgres",scope="db",env="b"}', values: 0+15x40}
      - {series: 'ALERTS{alertname="PostgresNoLeader",alertstate="firing",scope="db",env="b"}', values: 1x40}
    promql_expr_test:
      - eval_time: 9m
        expr: 'count by (env) (ALERTS{alertname="SiteFailoverOverdue",alertstate="firing"})'
        exp_samples: [{labels: '{env="b"}', value: 1}]

  - name: "SiteDown: a PostgreSQL that has paged since long before the site failed is no excuse"
    interval: 15s
    input_series:
      - {series: 'site_info{target_site="s",role="preferred"}', values: 1x40}
      - {series: 'site_down_objective_seconds', values: 15x40}
      - {series: 'ha_rto_objective_seconds{service="site",scope="all"}', values: 120x40}
      - {series: 'site_http_status_code{target_site="s",check="public"}', values: 200x19 503x24}
      - {series: 'ha_service_up{service="site",scope="t"}', values: 1x40}
      - {series: 'ha_service_up{service="site",scope="s"}', values: 1x19 0x24}
      - {series: 'ha_open_outage_seconds{service="site",scope="s"}', values: _x20 0+15x24}
      - {series: 'ALERTS{alertname="PostgresNoLeader",alertstate="firing",pg_cluster="p"}', values: 1x40}
      - {series: 'ALERTS_FOR_STATE{alertname="PostgresNoLeader",pg_cluster="p"}', values: 0x40}
    promql_expr_test:
      - eval_time: 7m
        expr: 'count(ALERTS{alertname="SiteDown",alertstate="firing"})'
        exp_samples: [{labels: '{}', value: 1}]

  - name: "PostgresNobodyLooking: fires only when the wait for a site's failover ends"
    interval: 15s
    input_series:
      - {series: 'ha_look_interval_seconds{service="postgres",scope="p"}', values: 1x30}
      - {series: 'ALERTS{alertname="SiteFailoverAwaited",alertstate="firing",target_site="s"}', values: 1x24 stale}
      - {series: 'ALERTS_FOR_STATE{alertname="SiteFailoverAwaited",target_site="s"}', values: 0x24 stale}
      - {series: 'ha_open_outage_seconds{service="site",scope="s"}', values: 0+15x30}
      - {series: 'ha_rto_objective_seconds{service="site",scope="s"}', values: 300x30}
    promql_expr_test:
      - eval_time: 345s
        expr: 'count(ALERTS{alertname="PostgresNobodyLooking",alertstate="firing"})'
      - eval_time: 6m
        expr: 'count(ALERTS{alertname="PostgresNobodyLooking",alertstate="firing"})'
        exp_samples: [{labels: '{}', value: 1}]

  - name: "PostgresNobodyLooking: does not wait for a site from which no failover is expected"
    interval: 15s
    input_series:
      - {series: 'ha_look_interval_seconds{service="postgres",scope="p"}', values: 1x10}
      - {series: 'ha_open_outage_seconds{service="site",scope="s"}', values: 0+15x10}
      - {series: 'ha_rto_objective_seconds{service="site",scope="s"}', values: 300x10}
    promql_expr_test:
      - eval_time: 2m
        expr: 'count(ALERTS{alertname="PostgresNobodyLooking",alertstate="firing"})'
        exp_samples: [{labels: '{}', value: 1}]

  - name: "RedisNobodyLooking: fires only when the wait for a site's failover ends"
    interval: 15s
    input_series:
      - {series: 'ha_look_interval_seconds{service="redis",scope="r"}', values: 1x30}
      - {series: 'ALERTS{alertname="SiteFailoverAwaited",alertstate="firing",target_site="s"}', values: 1x24 stale}
      - {series: 'ALERTS_FOR_STATE{alertname="SiteFailoverAwaited",target_site="s"}', values: 0x24 stale}
      - {series: 'ha_open_outage_seconds{service="site",scope="s"}', values: 0+15x30}
      - {series: 'ha_rto_objective_seconds{service="site",scope="s"}', values: 300x30}
    promql_expr_test:
      - eval_time: 345s
        expr: 'count(ALERTS{alertname="RedisNobodyLooking",alertstate="firing"})'
      - eval_time: 6m
        expr: 'count(ALERTS{alertname="RedisNobodyLooking",alertstate="firing"})'
        exp_samples: [{labels: '{}', value: 1}]

  - name: "RedisNoSentinelAnswers: fires only when the wait for a site's failover ends"
    interval: 15s
    input_series:
      - {series: 'redis_sentinel_answering_sentinels{deployment="d"}', values: 0x30}
      - {series: 'ALERTS{alertname="SiteFailoverAwaited",alertstate="firing",target_site="s"}', values: 1x24 stale}
      - {series: 'ALERTS_FOR_STATE{alertname="SiteFailoverAwaited",target_site="s"}', values: 0x24 stale}
      - {series: 'ha_open_outage_seconds{service="site",scope="s"}', values: 0+15x30}
      - {series: 'ha_rto_objective_seconds{service="site",scope="s"}', values: 300x30}
    promql_expr_test:
      - eval_time: 345s
        expr: 'count(ALERTS{alertname="RedisNoSentinelAnswers",alertstate="firing"})'
      - eval_time: 6m
        expr: 'count(ALERTS{alertname="RedisNoSentinelAnswers",alertstate="firing"})'
        exp_samples: [{labels: '{}', value: 1}]

  - name: "PostgresExporterDown: quiet on the lost standby site of a; in b that site is only unready"
    interval: 15s
    input_series:
      - {series: 'site_observer_info{target_site="t",instance="h2:10065",env="a"}', values: 1x3 stale}
      - {series: 'site_observer_info{target_site="t",instance="h2:10065",env="b"}', values: 1x40}
      - {series: 'up{job="postgres-ha",instance="h1:10061",env="a"}', values: 1x40}
      - {series: 'up{job="postgres-ha",instance="h1:10061",env="b"}', values: 1x40}
      - {series: 'up{job="postgres-ha",instance="h2:10061",env="a"}', values: 1x3 0x37}
      - {series: 'up{job="postgres-ha",instance="h2:10061",env="b"}', values: 1x3 0x37}
      - {series: 'ALERTS{alertname="SiteStandbyNotReady",alertstate="firing",target_site="t",env="a"}', values: _x5 1x35}
      - {series: 'ALERTS{alertname="SiteStandbyNotReady",alertstate="firing",target_site="t",env="b"}', values: _x5 1x35}
    promql_expr_test:
      - eval_time: 8m
        expr: 'count by (env) (ALERTS{alertname="PostgresExporterDown",alertstate="firing"})'
        exp_samples: [{labels: '{env="b"}', value: 1}]

  - name: "SiteVpnDown: quiet while nothing on the site of a responds; in b one check passes"
    interval: 15s
    input_series:
      - {series: 'site_check_failure_info{target_site="t",check="public",reason="connect_timeout",env="a"}', values: 1x70}
      - {series: 'site_check_failure_info{target_site="t",check="public",reason="connect_timeout",env="b"}', values: 1x70}
      - {series: 'site_check_up{target_site="t",check="public",env="a"}', values: 0x70}
      - {series: 'site_check_up{target_site="t",check="backend",env="b"}', values: 1x70}
      - {series: 'site_wireguard_up{peer="t",env="a"}', values: 0x70}
      - {series: 'site_wireguard_up{peer="t",env="b"}', values: 0x70}
      - {series: 'ha_open_outage_seconds{service="site",scope="t",env="a"}', values: 0+15x70}
      - {series: 'ha_service_up{service="site",scope="t",env="a"}', values: 0x70}
      - {series: 'ha_service_up{service="site",scope="s",env="a"}', values: 1x70}
      - {series: 'site_wireguard_handshake_timestamp_seconds{peer="t",env="a"}', values: -60x70}
      - {series: 'site_wireguard_handshake_timestamp_seconds{peer="t",env="b"}', values: -60x70}
    promql_expr_test:
      - eval_time: 3m
        expr: 'group by (env) (ALERTS{alertname=~"SiteLost|SiteStandbyNotReady"})'
        exp_samples: [{labels: '{env="a"}', value: 1}]
      - eval_time: 3m
        expr: 'count by (env) (ALERTS{alertname="SiteVpnDown",alertstate="firing"})'
        exp_samples: [{labels: '{env="b"}', value: 1}]

  - name: "BackupCopiesLate: quiet while nothing on the site of a responds; in b one check passes"
    interval: 15s
    input_series:
      - {series: 'site_check_failure_info{target_site="t",check="public",reason="connect_timeout",env="a"}', values: 1x70}
      - {series: 'site_check_failure_info{target_site="t",check="public",reason="connect_timeout",env="b"}', values: 1x70}
      - {series: 'site_check_up{target_site="t",check="public",env="a"}', values: 0x70}
      - {series: 'site_check_up{target_site="t",check="backend",env="b"}', values: 1x70}
      - {series: 'backup_condition{condition="BackupCopiesLate",backup="d",place="nas",target_site="t",env="a"}', values: 1x70}
      - {series: 'backup_condition{condition="BackupCopiesLate",backup="d",place="nas",target_site="t",env="b"}', values: 1x70}
    promql_expr_test:
      - eval_time: 6m
        expr: 'count by (env) (ALERTS{alertname="BackupCopiesLate",alertstate="firing"})'
        exp_samples: [{labels: '{env="b"}', value: 1}]

  - name: "BackupPlaceUnreadable: quiet while nothing on the site of a responds; in b one check passes"
    interval: 15s
    input_series:
      - {series: 'site_check_failure_info{target_site="t",check="public",reason="connect_timeout",env="a"}', values: 1x70}
      - {series: 'site_check_failure_info{target_site="t",check="public",reason="connect_timeout",env="b"}', values: 1x70}
      - {series: 'site_check_up{target_site="t",check="public",env="a"}', values: 0x70}
      - {series: 'site_check_up{target_site="t",check="backend",env="b"}', values: 1x70}
      - {series: 'backup_condition{condition="BackupPlaceUnreadable",backup="d",place="nas",target_site="t",env="a"}', values: 0x70}
      - {series: 'backup_condition{condition="BackupPlaceUnreadable",backup="d",place="nas",target_site="t",env="b"}', values: 0x70}
    promql_expr_test:
      - eval_time: 16m
        expr: 'count by (env) (ALERTS{alertname="BackupPlaceUnreadable",alertstate="firing"})'
        exp_samples: [{labels: '{env="b"}', value: 1}]

  - name: "SiteNeedsAttention and SiteDependencyDown: quiet in a, whose database pages"
    interval: 1m
    input_series:
      - {series: 'ha_cause_level_info{service="site",scope="s",cause_level="outage",cause_alert="SiteDown",env="a"}', values: 1x15}
      - {series: 'ha_cause_level_info{service="site",scope="s",cause_level="outage",cause_alert="SiteDown",env="b"}', values: 1x15}
      - {series: 'site_dependency_up{target_site="t",check="backend",dependency="database",env="a"}', values: 0x15}
      - {series: 'site_dependency_up{target_site="t",check="backend",dependency="database",env="c"}', values: 0x15}
      - {series: 'ha_open_outage_seconds{service="postgres",env="a"}', values: 0+60x15}
      - {series: 'ALERTS{alertname="PostgresNoLeader",alertstate="firing",env="a"}', values: 1x15}
      - {series: 'ALERTS_FOR_STATE{alertname="PostgresNoLeader",env="a"}', values: 0x15}
    promql_expr_test:
      - eval_time: 12m
        expr: 'count by (env) (ALERTS{alertname=~"SiteNeedsAttention|SiteDependencyDown",alertstate="firing"})'
        exp_samples: [{labels: '{env="b"}', value: 1}, {labels: '{env="c"}', value: 1}]

  - name: "SiteVpnDown: fires although the public check times out, if that has no result (a) or is of the exporter's own site (b)"
    interval: 15s
    input_series:
      - {series: 'site_check_failure_info{target_site="t",check="public",reason="connect_timeout",env="a"}', values: 1x20}
      - {series: 'site_check_failure_info{target_site="t",check="public",reason="connect_timeout",env="b"}', values: 1x20}
      - {series: 'site_wireguard_up{peer="s",env="a"}', values: 0x20}
      - {series: 'site_wireguard_up{peer="s",env="b"}', values: 0x20}
      - {series: 'site_check_up{target_site="t",check="public",env="b"}', values: 0x20}
      - {series: 'site_observer_info{target_site="t",env="b"}', values: 1x20}
    promql_expr_test:
      - eval_time: 3m
        expr: 'count by (env) (ALERTS{alertname="SiteVpnDown",alertstate="firing"})'
        exp_samples: [{labels: '{env="a"}', value: 1}, {labels: '{env="b"}', value: 1}]
