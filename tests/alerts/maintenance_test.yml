# Routine work within the objective does not page, and an outage beyond it does.
rule_files: [../../alerts/postgres-ha.yml, ../../alerts/site-probe.yml]
evaluation_interval: 15s
tests:
  - name: "PostgresNoLeader, PostgresPromoteByHand: a is rebooted and returns as a standby first, b stays shut down, c has crashed"
    interval: 15s
    input_series:
      - {series: 'ha_rto_objective_seconds{service="postgres",scope="a"}', values: 120x20}
      - {series: 'ha_service_up{service="postgres",scope="a"}', values: 0x7 1x20}
      - {series: 'ha_open_outage_seconds{service="postgres",scope="a"}', values: 0+15x7 stale}
      - {series: 'ha_cause_info{service="postgres",scope="a",cause="shut_down"}', values: 1x5 stale}
      - {series: 'ha_cause_info{service="postgres",scope="a",cause="only_by_hand"}', values: 1x5 stale}
      - {series: 'ha_rto_objective_seconds{service="postgres",scope="b"}', values: 120x20}
      - {series: 'ha_service_up{service="postgres",scope="b"}', values: 0x20}
      - {series: 'ha_open_outage_seconds{service="postgres",scope="b"}', values: 0+15x20}
      - {series: 'ha_cause_info{service="postgres",scope="b",cause="shut_down"}', values: 1x20}
      - {series: 'ha_cause_info{service="postgres",scope="b",cause="only_by_hand"}', values: 1x20}
      - {series: 'ha_rto_objective_seconds{service="postgres",scope="c"}', values: 120x20}
      - {series: 'ha_service_up{service="postgres",scope="c"}', values: 0x20}
      - {series: 'ha_open_outage_seconds{service="postgres",scope="c"}', values: 0+15x20}
    promql_expr_test:
      - eval_time: 120s
        expr: 'count by (scope) (ALERTS{alertname="PostgresNoLeader",alertstate="firing"})'
        exp_samples: [{labels: '{scope="c"}', value: 1}]
      - eval_time: 180s
        expr: 'count by (scope) (ALERTS{alertname="PostgresNoLeader",alertstate="firing"})'
        exp_samples: [{labels: '{scope="c"}', value: 1}]
      - eval_time: 120s
        expr: 'count by (scope) (ALERTS{alertname="PostgresPromoteByHand",alertstate="firing"})'
        exp_samples: []
      - eval_time: 180s
        expr: 'count by (scope) (ALERTS{alertname="PostgresPromoteByHand",alertstate="firing"})'
        exp_samples: [{labels: '{scope="b"}', value: 1}]

  - name: "PostgresNoLeader: the exporter of a was restarted when the outage began, and that of b two minutes earlier"
    interval: 15s
    input_series:
      - {series: 'ha_rto_objective_seconds{service="postgres",scope="a",job="j",instance="a"}', values: 120x32}
      - {series: 'ha_service_up{service="postgres",scope="a",job="j",instance="a"}', values: 1x11 0x20}
      - {series: 'ha_open_outage_seconds{service="postgres",scope="a",job="j",instance="a"}', values: _x12 0+15x20}
      - {series: 'sentinel_exporter_time_seconds{job="j",instance="a"}', values: 0+15x32}
      - {series: 'sentinel_exporter_start_time_seconds{job="j",instance="a"}', values: -900x11 179x20}
      - {series: 'ha_rto_objective_seconds{service="postgres",scope="b",job="j",instance="b"}', values: 120x32}
      - {series: 'ha_service_up{service="postgres",scope="b",job="j",instance="b"}', values: 1x11 0x20}
      - {series: 'ha_open_outage_seconds{service="postgres",scope="b",job="j",instance="b"}', values: _x12 0+15x20}
      - {series: 'sentinel_exporter_time_seconds{job="j",instance="b"}', values: 0+15x32}
      - {series: 'sentinel_exporter_start_time_seconds{job="j",instance="b"}', values: -900x3 59x28}
    promql_expr_test:
      - eval_time: 5m
        expr: 'count by (scope) (ALERTS{alertname="PostgresNoLeader",alertstate="firing"})'
        exp_samples: [{labels: '{scope="b"}', value: 1}]
      - eval_time: 6m
        expr: 'count by (scope) (ALERTS{alertname="PostgresNoLeader",alertstate="firing"})'
        exp_samples: [{labels: '{scope="a"}', value: 1}, {labels: '{scope="b"}', value: 1}]

  - name: "PostgresNoLeader: a restart of Prometheus leaves the last sample of a planned outage without a stale marker"
    interval: 15s
    input_series:
      - {series: 'postgres:planned_outage{scope="a"}', values: 120x4}
      - {series: 'ha_rto_objective_seconds{service="postgres",scope="a"}', values: _x10 120x10}
      - {series: 'ha_service_up{service="postgres",scope="a"}', values: _x10 0x10}
      - {series: 'ha_open_outage_seconds{service="postgres",scope="a"}', values: _x10 150+15x10}
    promql_expr_test:
      - eval_time: 210s
        expr: 'count by (scope) (ALERTS{alertname="PostgresNoLeader",alertstate="firing"})'
        exp_samples: [{labels: '{scope="a"}', value: 1}]

  - name: "PostgresNoLeader: an objective that is shorter than the failover"
    interval: 15s
    input_series:
      - {series: 'postgres_ha_failover_time_seconds{pg_cluster="a"}', values: 600x20}
      - {series: 'ha_rto_objective_seconds{service="postgres",scope="a"}', values: 120x20}
      - {series: 'ha_service_up{service="postgres",scope="a"}', values: 0x20}
      - {series: 'ha_open_outage_seconds{service="postgres",scope="a"}', values: 0+15x20}
    promql_expr_test:
      - eval_time: 120s
        expr: 'count by (scope) (ALERTS{alertname="PostgresNoLeader",alertstate="firing"})'
        exp_samples: []
      - eval_time: 180s
        expr: 'count by (scope) (ALERTS{alertname="PostgresNoLeader",alertstate="firing"})'
        exp_samples: [{labels: '{scope="a"}', value: 1}]

  - name: "SiteDown: home is restarted while it is active, and rebooted a minute later as the standby"
    interval: 15s
    input_series:
      - {series: 'site_down_objective_seconds', values: 15x20}
      - {series: 'ha_active{service="site",scope="all",holder="home"}', values: 1x5 0x15}
      - {series: 'ha_active{service="site",scope="all",holder="cloud"}', values: 0x5 1x15}
      - {series: 'ha_service_up{service="site",scope="cloud"}', values: 1x20}
      - {series: 'ha_service_up{service="site",scope="home"}', values: 1x3 0 1x3 0x5 1x6}
      - {series: 'ha_open_outage_seconds{service="site",scope="home"}', values: _x4 5 stale _x3 5+15x5 stale}
    promql_expr_test:
      - {eval_time: 5m, expr: 'max_over_time(ALERTS{alertname="SiteDown"}[5m])'}

  - name: "SiteDown: after a restart of home, users are moved and home is rebooted between the same two scrapes"
    interval: 15s
    input_series:
      - {series: 'site_down_objective_seconds', values: 15x20}
      - {series: 'ha_active{service="site",scope="all",holder="home"}', values: 1x8 0x12}
      - {series: 'ha_active{service="site",scope="all",holder="cloud"}', values: 0x8 1x12}
      - {series: 'ha_service_up{service="site",scope="cloud"}', values: 1x20}
      - {series: 'ha_service_up{service="site",scope="home"}', values: 1x3 0 1x3 0x5 1x6}
      - {series: 'ha_open_outage_seconds{service="site",scope="home"}', values: _x4 5 stale _x3 5+15x5 stale}
    promql_expr_test:
      - {eval_time: 5m, expr: 'max_over_time(ALERTS{alertname="SiteDown"}[5m])'}

  - name: "SiteDown: the site returns errors while a database is upgraded, has been off for a day, or keeps restarting"
    interval: 15s
    input_series:
      - {series: 'site_down_objective_seconds{env="upgraded"}', values: 15x30}
      - {series: 'ha_rto_objective_seconds{service="site",scope="all",env="upgraded"}', values: 300x30}
      - {series: 'ha_active{service="site",scope="all",holder="home",env="upgraded"}', values: 1x30}
      - {series: 'ha_service_up{service="site",scope="home",env="upgraded"}', values: 0x8 1x30}
      - {series: 'ha_open_outage_seconds{service="site",scope="home",env="upgraded"}', values: 5+15x8 stale}
      - {series: 'site_http_status_code{check="public",target_site="home",env="upgraded"}', values: 503x30}
      - {series: 'ha_rto_objective_seconds{service="postgres",scope="db",env="upgraded"}', values: 120x30}
      - {series: 'ha_open_outage_seconds{service="postgres",scope="db",env="upgraded"}', values: 5+15x7 stale}
      - {series: 'ha_service_up{service="site",scope="cloud",env="upgraded"}', values: 1x30}
      - {series: 'site_down_objective_seconds{env="off"}', values: 15x30}
      - {series: 'ha_rto_objective_seconds{service="site",scope="all",env="off"}', values: 300x30}
      - {series: 'ha_active{service="site",scope="all",holder="home",env="off"}', values: 1x30}
      - {series: 'ha_service_up{service="site",scope="home",env="off"}', values: 0x30 1x30}
      - {series: 'ha_open_outage_seconds{service="site",scope="home",env="off"}', values: 5+15x30 stale}
      - {series: 'site_http_status_code{check="public",target_site="home",env="off"}', values: 503x30}
      - {series: 'ha_rto_objective_seconds{service="postgres",scope="db",env="off"}', values: 120x30}
      - {series: 'ha_open_outage_seconds{service="postgres",scope="db",env="off"}', values: 86400+15x30}
      - {series: 'ha_service_up{service="site",scope="cloud",env="off"}', values: 1x30}
      - {series: 'site_down_objective_seconds{env="restarting"}', values: 15x30}
      - {series: 'ha_rto_objective_seconds{service="site",scope="all",env="restarting"}', values: 300x30}
      - {series: 'ha_active{service="site",scope="all",holder="home",env="restarting"}', values: 1x30}
      - {series: 'ha_service_up{service="site",scope="home",env="restarting"}', values: 0x30 1x30}
      - {series: 'ha_open_outage_seconds{service="site",scope="home",env="restarting"}', values: 5+15x30 stale}
      - {series: 'site_http_status_code{check="public",target_site="home",env="restarting"}', values: 503x30}
      - {series: 'ha_rto_objective_seconds{service="postgres",scope="db",env="restarting"}', values: 120x30}
      - {series: 'ha_open_outage_seconds{service="postgres",scope="db",env="restarting"}', values: 5x30}
      - {series: 'ha_service_up{service="site",scope="cloud",env="restarting"}', values: 1x30}
    promql_expr_test:
      - eval_time: 225s
        expr: 'group by (env) (max_over_time(ALERTS{alertname=~"SiteDown|SitesDown"}[10m]))'
        exp_samples:
          - {labels: '{env="off"}', value: 1}
      - eval_time: 6m
        expr: 'group by (env) (max_over_time(ALERTS{alertname=~"SiteDown|SitesDown"}[10m]))'
        exp_samples:
          - {labels: '{env="off"}', value: 1}
          - {labels: '{env="restarting"}', value: 1}

  - name: "SitesDown: the site returns errors while a database is upgraded, has been off for a day, or keeps restarting"
    interval: 15s
    input_series:
      - {series: 'site_down_objective_seconds{env="upgraded"}', values: 15x30}
      - {series: 'ha_rto_objective_seconds{service="site",scope="all",env="upgraded"}', values: 300x30}
      - {series: 'ha_active{service="site",scope="all",holder="home",env="upgraded"}', values: 1x30}
      - {series: 'ha_service_up{service="site",scope="home",env="upgraded"}', values: 0x8 1x30}
      - {series: 'ha_open_outage_seconds{service="site",scope="home",env="upgraded"}', values: 5+15x8 stale}
      - {series: 'site_http_status_code{check="public",target_site="home",env="upgraded"}', values: 503x30}
      - {series: 'ha_rto_objective_seconds{service="postgres",scope="db",env="upgraded"}', values: 120x30}
      - {series: 'ha_open_outage_seconds{service="postgres",scope="db",env="upgraded"}', values: 5+15x7 stale}
      - {series: 'site_down_objective_seconds{env="off"}', values: 15x30}
      - {series: 'ha_rto_objective_seconds{service="site",scope="all",env="off"}', values: 300x30}
      - {series: 'ha_active{service="site",scope="all",holder="home",env="off"}', values: 1x30}
      - {series: 'ha_service_up{service="site",scope="home",env="off"}', values: 0x30 1x30}
      - {series: 'ha_open_outage_seconds{service="site",scope="home",env="off"}', values: 5+15x30 stale}
      - {series: 'site_http_status_code{check="public",target_site="home",env="off"}', values: 503x30}
      - {series: 'ha_rto_objective_seconds{service="postgres",scope="db",env="off"}', values: 120x30}
      - {series: 'ha_open_outage_seconds{service="postgres",scope="db",env="off"}', values: 86400+15x30}
      - {series: 'site_down_objective_seconds{env="restarting"}', values: 15x30}
      - {series: 'ha_rto_objective_seconds{service="site",scope="all",env="restarting"}', values: 300x30}
      - {series: 'ha_active{service="site",scope="all",holder="home",env="restarting"}', values: 1x30}
      - {series: 'ha_service_up{service="site",scope="home",env="restarting"}', values: 0x30 1x30}
      - {series: 'ha_open_outage_seconds{service="site",scope="home",env="restarting"}', values: 5+15x30 stale}
      - {series: 'site_http_status_code{check="public",target_site="home",env="restarting"}', values: 503x30}
      - {series: 'ha_rto_objective_seconds{service="postgres",scope="db",env="restarting"}', values: 120x30}
      - {series: 'ha_open_outage_seconds{service="postgres",scope="db",env="restarting"}', values: 5x30}
    promql_expr_test:
      - eval_time: 225s
        expr: 'group by (env) (max_over_time(ALERTS{alertname=~"SiteDown|SitesDown"}[10m]))'
        exp_samples:
          - {labels: '{env="off"}', value: 1}
      - eval_time: 6m
        expr: 'group by (env) (max_over_time(ALERTS{alertname=~"SiteDown|SitesDown"}[10m]))'
        exp_samples:
          - {labels: '{env="off"}', value: 1}
          - {labels: '{env="restarting"}', value: 1}
