# Faults that come and go. Each must raise its alert although its signs alternate, and must not end when chance takes it below its threshold.
# ALERTS_FOR_STATE is the time at which an alert became pending, so an early one shows that it has never ended.
rule_files: [../../alerts/postgres-ha.yml, ../../alerts/redis-sentinel.yml, ../../alerts/site-probe.yml, addresses.rules]
evaluation_interval: 15s
tests:
  - name: "SiteRequestsFail: a stays open while its bound dips; b is repaired; c keeps only rare errors; d was never proven"
    interval: 15s
    input_series:
      - {series: 'ha_downtime_ratio{service="site_check",scope="a/public"}', values: 0.12x100}
      - {series: 'ha_since_last_failure_seconds{service="site_check",scope="a/public"}', values: 10+15x19 10+15x19 10+15x19 10+15x19 10+15x19}
      - {series: 'site_failure_low_ratio{target_site="a"}', values: 0.06x11 0x88}
      - {series: 'ha_downtime_ratio{service="site_check",scope="b/public"}', values: 0.2x100}
      - {series: 'ha_since_last_failure_seconds{service="site_check",scope="b/public"}', values: 10x19 25+15x80}
      - {series: 'site_failure_low_ratio{target_site="b"}', values: 0.1x23 0x76}
      - {series: 'ha_downtime_ratio{service="site_check",scope="c/public"}', values: 0.12x19 0.02x80}
      - {series: 'ha_since_last_failure_seconds{service="site_check",scope="c/public"}', values: 10x100}
      - {series: 'site_failure_low_ratio{target_site="c"}', values: 0.06x11 0x88}
      - {series: 'ha_downtime_ratio{service="site_check",scope="d/public"}', values: 0.06x100}
      - {series: 'ha_since_last_failure_seconds{service="site_check",scope="d/public"}', values: 10x100}
      - {series: 'site_failure_low_ratio{target_site="d"}', values: 0 0.06x1 0.04x97}
    promql_expr_test:
      - eval_time: 4m
        expr: 'count by (target_site) (ALERTS{alertname="SiteRequestsFail",alertstate="firing"})'
        exp_samples: [{labels: '{target_site="a"}', value: 1}, {labels: '{target_site="b"}', value: 1}, {labels: '{target_site="c"}', value: 1}]
      - eval_time: 11m
        expr: 'count by (target_site) (ALERTS{alertname="SiteRequestsFail",alertstate="firing"})'
        exp_samples: [{labels: '{target_site="a"}', value: 1}, {labels: '{target_site="b"}', value: 1}]
      - eval_time: 14m
        expr: 'count by (target_site) (ALERTS_FOR_STATE{alertname="SiteRequestsFail"} <= 0)'
        exp_samples: [{labels: '{target_site="a"}', value: 1}]
      - eval_time: 24m
        expr: 'count by (target_site) (ALERTS_FOR_STATE{alertname="SiteRequestsFail"} <= 0)'
        exp_samples: [{labels: '{target_site="a"}', value: 1}]

  - name: "SiteRequestsFail: runs of failures that count as short outages do not delay it"
    interval: 15s
    input_series:
      - {series: 'ha_downtime_ratio{service="site_check",scope="a/public"}', values: 0.5x20}
      - {series: 'ha_since_last_failure_seconds{service="site_check",scope="a/public"}', values: 2x20}
      - {series: 'site_failure_low_ratio{target_site="a"}', values: 0.2x20}
      - {series: 'ha_service_up{service="site",scope="a"}', values: 1 0 1 0 1 0 1 0 1 0 1 0 1 0 1 0 1 0 1 0}
    promql_expr_test:
      - eval_time: 2m
        expr: 'count by (target_site) (ALERTS{alertname="SiteRequestsFail",alertstate="firing"})'
        exp_samples: [{labels: '{target_site="a"}', value: 1}]

  - name: "SiteDown: quiet for a, which serves a proven share; b then stops serving; the share of c is not proven to one exporter"
    interval: 15s
    input_series:
      - {series: 'sentinel_exporter_time_seconds{env="a"}', values: 0+15x40}
      - {series: 'site_info{target_site="s",role="preferred",env="a"}', values: 1x40}
      - {series: 'site_down_objective_seconds{env="a"}', values: 15x40}
      - {series: 'site_http_status_code{target_site="s",check="public",env="a"}', values: 502x40}
      - {series: 'ha_service_up{service="site",scope="t",env="a"}', values: 1x40}
      - {series: 'ha_service_up{service="site",scope="s",env="a"}', values: 0x40}
      - {series: 'ha_open_outage_seconds{service="site",scope="s",env="a"}', values: 0+15x40}
      - {series: 'site_check_last_success_timestamp_seconds{target_site="s",check="public",env="a"}', values: 0+15x40}
      - {series: 'site_failure_low_ratio{target_site="s",env="a"}', values: 0.2x40}
      - {series: 'sentinel_exporter_time_seconds{env="b"}', values: 0+15x40}
      - {series: 'site_info{target_site="s",role="preferred",env="b"}', values: 1x40}
      - {series: 'site_down_objective_seconds{env="b"}', values: 15x40}
      - {series: 'site_http_status_code{target_site="s",check="public",env="b"}', values: 502x40}
      - {series: 'ha_service_up{service="site",scope="t",env="b"}', values: 1x40}
      - {series: 'ha_service_up{service="site",scope="s",env="b"}', values: 0x40}
      - {series: 'ha_open_outage_seconds{service="site",scope="s",env="b"}', values: 0+15x40}
      - {series: 'site_check_last_success_timestamp_seconds{target_site="s",check="public",env="b"}', values: 0+15x16 240x23}
      - {series: 'site_failure_low_ratio{target_site="s",env="b"}', values: 0.2x40}
      - {series: 'sentinel_exporter_time_seconds{env="c"}', values: 0+15x40}
      - {series: 'site_info{target_site="s",role="preferred",env="c"}', values: 1x40}
      - {series: 'site_down_objective_seconds{env="c"}', values: 15x40}
      - {series: 'site_http_status_code{target_site="s",check="public",env="c"}', values: 502x40}
      - {series: 'ha_service_up{service="site",scope="t",env="c"}', values: 1x40}
      - {series: 'ha_service_up{service="site",scope="s",env="c"}', values: 0x40}
      - {series: 'ha_open_outage_seconds{service="site",scope="s",env="c"}', values: 0+15x40}
      - {series: 'site_check_last_success_timestamp_seconds{target_site="s",check="public",env="c"}', values: 0+15x40}
      - {series: 'site_failure_low_ratio{target_site="s",env="c"}', values: 0.2x40}
      - {series: 'site_failure_low_ratio{target_site="s",instance="y",env="c"}', values: 0x40}
    promql_expr_test:
      - eval_time: 3m
        expr: 'count by (env) (ALERTS{alertname="SiteDown",alertstate="firing"})'
        exp_samples: [{labels: '{env="c"}', value: 1}]
      - eval_time: 6m
        expr: 'count by (env) (ALERTS{alertname="SiteDown",alertstate="firing"})'
        exp_samples: [{labels: '{env="b"}', value: 1}, {labels: '{env="c"}', value: 1}]

  - name: "SiteUnreachable: quiet in a, whose clients reach a site that serves a share, still unproven; those of b are sent elsewhere;
      those of c get its one dead address; those of d stay with a site that served a share, and then stopped"
    interval: 15s
    input_series:
      - {series: 'sentinel_exporter_time_seconds{env="a"}', values: 0+15x20}
      - {series: 'site_check_last_success_timestamp_seconds{target_site="s",check="public",env="a"}', values: 0+15x20}
      - {series: 'ha_recent_outages{service="site_check",scope="s/public",env="a"}', values: 2x20}
      - {series: 'ha_service_up{service="site",scope="s",env="a"}', values: 1x20}
      - {series: 'ha_service_up{service="site_path",scope="r",env="a"}', values: 0x20}
      - {series: 'ha_open_outage_seconds{service="site_path",scope="r",env="a"}', values: 0+15x20}
      - {series: 'site_dns_active{resolver="r",target_site="s",env="a"}', values: 1x20}
      - {series: 'sentinel_exporter_time_seconds{env="b"}', values: 0+15x20}
      - {series: 'site_check_last_success_timestamp_seconds{target_site="s",check="public",env="b"}', values: 0+15x20}
      - {series: 'ha_recent_outages{service="site_check",scope="s/public",env="b"}', values: 2x20}
      - {series: 'ha_service_up{service="site",scope="s",env="b"}', values: 1x20}
      - {series: 'ha_service_up{service="site_path",scope="r",env="b"}', values: 0x20}
      - {series: 'ha_open_outage_seconds{service="site_path",scope="r",env="b"}', values: 0+15x20}
      - {series: 'site_dns_active{resolver="r",target_site="foreign",env="b"}', values: 1x20}
      - {series: 'sentinel_exporter_time_seconds{env="c"}', values: 0+15x20}
      - {series: 'site_check_last_success_timestamp_seconds{target_site="s",check="public",env="c"}', values: 0+15x20}
      - {series: 'ha_recent_outages{service="site_check",scope="s/public",env="c"}', values: 1x20}
      - {series: 'ha_service_up{service="site",scope="s",env="c"}', values: 1x20}
      - {series: 'ha_service_up{service="site_path",scope="r",env="c"}', values: 0x20}
      - {series: 'ha_open_outage_seconds{service="site_path",scope="r",env="c"}', values: 0+15x20}
      - {series: 'site_dns_active{resolver="r",target_site="s",env="c"}', values: 1x20}
      - {series: 'sentinel_exporter_time_seconds{env="d"}', values: 0+15x20}
      - {series: 'site_check_last_success_timestamp_seconds{target_site="s",check="public",env="d"}', values: 0x20}
      - {series: 'ha_recent_outages{service="site_check",scope="s/public",env="d"}', values: 2x20}
      - {series: 'ha_service_up{service="site",scope="t",env="d"}', values: 1x20}
      - {series: 'ha_service_up{service="site_path",scope="r",env="d"}', values: 0x20}
      - {series: 'ha_open_outage_seconds{service="site_path",scope="r",env="d"}', values: 0+15x20}
      - {series: 'site_dns_active{resolver="r",target_site="s",env="d"}', values: 1x20}
    promql_expr_test:
      - eval_time: 4m
        expr: 'count by (env) (ALERTS{alertname="SiteUnreachable",alertstate="firing"})'
        exp_samples: [{labels: '{env="b"}', value: 1}, {labels: '{env="c"}', value: 1}, {labels: '{env="d"}', value: 1}]

  - name: "SiteClientsNotServed: quiet in a, whose clients reach a site that serves a share; those of b are sent elsewhere"
    interval: 15s
    input_series:
      - {series: 'sentinel_exporter_time_seconds{env="a"}', values: 0+15x20}
      - {series: 'site_check_last_success_timestamp_seconds{target_site="s",check="public",env="a"}', values: 0+15x20}
      - {series: 'ha_recent_outages{service="site_check",scope="s/public",env="a"}', values: 2x20}
      - {series: 'ha_service_up{service="site",scope="s",env="a"}', values: 1x20}
      - {series: 'ha_service_up{service="site_path",scope="r",env="a"}', values: 0x20}
      - {series: 'ha_open_outage_seconds{service="site_path",scope="r",env="a"}', values: 0+15x20}
      - {series: 'ha_service_up{service="site_path",scope="q",env="a"}', values: 1x20}
      - {series: 'site_dns_active{resolver="r",target_site="s",env="a"}', values: 1x20}
      - {series: 'sentinel_exporter_time_seconds{env="b"}', values: 0+15x20}
      - {series: 'site_check_last_success_timestamp_seconds{target_site="s",check="public",env="b"}', values: 0+15x20}
      - {series: 'ha_recent_outages{service="site_check",scope="s/public",env="b"}', values: 2x20}
      - {series: 'ha_service_up{service="site",scope="s",env="b"}', values: 1x20}
      - {series: 'ha_service_up{service="site_path",scope="r",env="b"}', values: 0x20}
      - {series: 'ha_open_outage_seconds{service="site_path",scope="r",env="b"}', values: 0+15x20}
      - {series: 'ha_service_up{service="site_path",scope="q",env="b"}', values: 1x20}
      - {series: 'site_dns_active{resolver="r",target_site="foreign",env="b"}', values: 1x20}
    promql_expr_test:
      - eval_time: 4m
        expr: 'count by (env) (ALERTS{alertname="SiteClientsNotServed",alertstate="firing"})'
        exp_samples: [{labels: '{env="b"}', value: 1}]

  - name: "SiteStandbyNotReady: quiet for a, whose provider's check fails with its other requests; in b only that check fails"
    interval: 15s
    input_series:
      - {series: 'sentinel_exporter_time_seconds{env="a"}', values: 0+15x20}
      - {series: 'site_check_last_success_timestamp_seconds{target_site="s",check="public",env="a"}', values: 0+15x20}
      - {series: 'ha_downtime_ratio{service="site_check",scope="s/provider",env="a"}', values: 0.3x20}
      - {series: 'ha_cause_level_info{service="site_check",scope="s/provider",cause_alert="SiteStandbyNotReady",env="a"}', values: 1x20}
      - {series: 'site_failure_low_ratio{target_site="s",env="a"}', values: 0.2x20}
      - {series: 'sentinel_exporter_time_seconds{env="b"}', values: 0+15x20}
      - {series: 'site_check_last_success_timestamp_seconds{target_site="s",check="public",env="b"}', values: 0+15x20}
      - {series: 'ha_downtime_ratio{service="site_check",scope="s/provider",env="b"}', values: 0.3x20}
      - {series: 'ha_cause_level_info{service="site_check",scope="s/provider",cause_alert="SiteStandbyNotReady",env="b"}', values: 1x20}
      - {series: 'site_failure_low_ratio{target_site="s",env="b"}', values: 0x20}
    promql_expr_test:
      - eval_time: 4m
        expr: 'count by (env) (ALERTS{alertname="SiteStandbyNotReady",alertstate="firing"})'
        exp_samples: [{labels: '{env="b"}', value: 1}]

  - name: "SiteOftenDown: quiet in a, whose active site has paged; in b only the standby has"
    interval: 15s
    input_series:
      - {series: 'ha_downtime_ratio{service="site",scope="all",env="a"}', values: 0.4x20}
      - {series: 'ha_since_last_failure_seconds{service="site",scope="all",env="a"}', values: 2x20}
      - {series: 'ha_cause_level_info{service="site",scope="all",cause_alert="SiteOftenDown",env="a"}', values: _x10 1x10}
      - {series: 'ha_active{service="site",scope="all",holder="s",env="a"}', values: 1x20}
      - {series: 'ALERTS{alertname="SiteRequestsFail",alertstate="firing",target_site="s",env="a"}', values: 1x20}
      - {series: 'ha_downtime_ratio{service="site",scope="all",env="b"}', values: 0.4x20}
      - {series: 'ha_since_last_failure_seconds{service="site",scope="all",env="b"}', values: 2x20}
      - {series: 'ha_cause_level_info{service="site",scope="all",cause_alert="SiteOftenDown",env="b"}', values: _x10 1x10}
      - {series: 'ha_active{service="site",scope="all",holder="s",env="b"}', values: 1x20}
      - {series: 'ALERTS{alertname="SiteRequestsFail",alertstate="firing",target_site="t",env="b"}', values: 1x20}
    promql_expr_test:
      - eval_time: 4m
        expr: 'count by (env) (ALERTS{alertname="SiteOftenDown",alertstate="firing"})'
        exp_samples: [{labels: '{env="b"}', value: 1}]

  - name: "SiteCheckDown and SiteAddressDown: short outages of site a hide no lasting fault; the check of b fails only with its site"
    interval: 15s
    input_series:
      - {series: 'ha_service_up{service="site",scope="a"}', values: 1x3 0 0 1x3 0 0 1x3 0 0 1x3 0 0 1x3 0 0 1x3 0 0 1x3 0 0 1x3 0 0}
      - series: 'ha_open_outage_seconds{service="site",scope="a"}'
        values: _x4 10 25 stale _x3 10 25 stale _x3 10 25 stale _x3 10 25 stale _x3 10 25 stale _x3 10 25 stale _x3 10 25 stale _x3 10 25
      - {series: 'ha_service_up{service="site",scope="b"}', values: 1x3 0 0 1x3 0 0 1x3 0 0 1x3 0 0 1x3 0 0 1x3 0 0 1x3 0 0 1x3 0 0}
      - series: 'ha_open_outage_seconds{service="site",scope="b"}'
        values: _x4 10 25 stale _x3 10 25 stale _x3 10 25 stale _x3 10 25 stale _x3 10 25 stale _x3 10 25 stale _x3 10 25 stale _x3 10 25
      - {series: 'site_check_pages{target_site="a",check="c"}', values: 1x47}
      - {series: 'site_check_pages{target_site="b",check="c"}', values: 1x47}
      - {series: 'site_check_up{target_site="a",check="c"}', values: 0x47}
      - {series: 'site_check_up{target_site="b",check="c"}', values: 1x3 0 0 1x3 0 0 1x3 0 0 1x3 0 0 1x3 0 0 1x3 0 0 1x3 0 0 1x3 0 0}
      - {series: 'site_address_up{target_site="a",address="x"}', values: 0x47}
      - {series: 'site_address_up{target_site="b",address="x"}', values: 1x3 0 0 1x3 0 0 1x3 0 0 1x3 0 0 1x3 0 0 1x3 0 0 1x3 0 0 1x3 0 0}
    promql_expr_test:
      - eval_time: 4m
        expr: 'count by (target_site) (ALERTS{alertname="SiteCheckDown",alertstate="firing"})'
        exp_samples: [{labels: '{target_site="a"}', value: 1}]
      - eval_time: 4m
        expr: 'count by (target_site) (ALERTS{alertname="SiteAddressDown",alertstate="firing"})'
        exp_samples: [{labels: '{target_site="a"}', value: 1}]

  - name: "SiteClientsNotServed: short outages of all clients do not hide that of resolver a"
    interval: 15s
    input_series:
      - {series: 'ha_service_up{service="site_path",scope="a"}', values: 0x47}
      - {series: 'ha_open_outage_seconds{service="site_path",scope="a"}', values: 0+15x47}
      - {series: 'ha_service_up{service="site_path",scope="b"}', values: 1x3 0 0 1x3 0 0 1x3 0 0 1x3 0 0 1x3 0 0 1x3 0 0 1x3 0 0 1x3 0 0}
      - series: 'ha_open_outage_seconds{service="site_path",scope="b"}'
        values: _x4 10 25 stale _x3 10 25 stale _x3 10 25 stale _x3 10 25 stale _x3 10 25 stale _x3 10 25 stale _x3 10 25 stale _x3 10 25
    promql_expr_test:
      - eval_time: 4m
        expr: 'count by (scope) (ALERTS{alertname="SiteClientsNotServed",alertstate="firing"})'
        exp_samples: [{labels: '{scope="a"}', value: 1}]

  - name: "SiteCheckDown: the server of a alternates between errors and rejections, and that of b between successes and rejections; c is out of reach"
    interval: 15s
    input_series:
      - {series: 'site_check_pages{target_site="none",check="a"}', values: 1x24}
      - {series: 'site_check_up{target_site="none",check="a"}', values: 0 0 stale _ 0 0 stale _ 0 0 stale _ 0 0 stale _ 0 0 stale _ 0 0 stale _}
      - series: 'site_http_status_code{target_site="none",check="a"}'
        values: 503 503 429 429 503 503 429 429 503 503 429 429 503 503 429 429 503 503 429 429 503 503 429 429
      - {series: 'site_check_pages{target_site="none",check="b"}', values: 1x24}
      - {series: 'site_check_up{target_site="none",check="b"}', values: 1 1 stale _ 1 1 stale _ 1 1 stale _ 1 1 stale _ 1 1 stale _ 1 1 stale _}
      - series: 'site_http_status_code{target_site="none",check="b"}'
        values: 200 200 429 429 200 200 429 429 200 200 429 429 200 200 429 429 200 200 429 429 200 200 429 429
      - {series: 'site_check_pages{target_site="none",check="c"}', values: 1x24}
      - {series: 'site_check_up{target_site="none",check="c"}', values: 0x3 stale}
    promql_expr_test:
      - eval_time: 150s
        expr: 'count by (check) (ALERTS{alertname="SiteCheckDown",alertstate="firing"})'
        exp_samples: [{labels: '{check="a"}', value: 1}]

  - name: "PostgresSessionsRefused: the sessions of a are refused and hang in turn; b refuses them while it shuts down"
    interval: 15s
    input_series:
      - series: 'ha_cause_level_info{service="postgres",scope="a",who="m",cause_alert="PostgresSessionsRefused"}'
        values: 1 1 stale _ 1 1 stale _ 1 1 stale _ 1 1 stale _ 1 1 stale _ 1 1 stale _
      - {series: 'postgres_ha_canary_up{pg_cluster="a",target_site="s",member="m"}', values: 0x24}
      - {series: 'postgres_ha_member_up{pg_cluster="a",target_site="s",member="m"}', values: 1x24}
      - {series: 'ha_cause_level_info{service="postgres",scope="b",who="m",cause_alert="PostgresSessionsRefused"}', values: 1x3 stale}
      - {series: 'postgres_ha_canary_up{pg_cluster="b",target_site="s",member="m"}', values: 0x24}
      - {series: 'postgres_ha_member_up{pg_cluster="b",target_site="s",member="m"}', values: 1x3 0x20}
    promql_expr_test:
      - eval_time: 2m
        expr: 'count by (pg_cluster) (ALERTS{alertname="PostgresSessionsRefused",alertstate="firing"})'
        exp_samples: [{labels: '{pg_cluster="a"}', value: 1}]

  - name: "PostgresClientsBlocked: a stays open just below the threshold; b ends below half of it; c never reaches it"
    interval: 15s
    input_series:
      - {series: 'postgres_ha_clients_blocked_seconds{pg_cluster="a"}', values: 60x3 45x30}
      - {series: 'postgres_ha_clients_blocked_seconds{pg_cluster="b"}', values: 60x3 29x30}
      - {series: 'postgres_ha_clients_blocked_seconds{pg_cluster="c"}', values: 45x34}
    promql_expr_test:
      - eval_time: 8m
        expr: 'count by (pg_cluster) (ALERTS_FOR_STATE{alertname="PostgresClientsBlocked"} <= 0)'
        exp_samples: [{labels: '{pg_cluster="a"}', value: 1}]

  - name: "RedisCanaryFailing: a stays open just below the threshold; b ends below half of it; c never reaches it"
    interval: 15s
    input_series:
      - {series: 'ha_service_up{service="redis",scope="a"}', values: 1x53}
      - {series: 'redis_sentinel_canary_unavailable_seconds_total{master_name="a"}', values: 0+8x12 100+4x40}
      - {series: 'ha_service_up{service="redis",scope="b"}', values: 1x53}
      - {series: 'redis_sentinel_canary_unavailable_seconds_total{master_name="b"}', values: 0+8x12 98+2x40}
      - {series: 'ha_service_up{service="redis",scope="c"}', values: 1x53}
      - {series: 'redis_sentinel_canary_unavailable_seconds_total{master_name="c"}', values: 0+4x53}
    promql_expr_test:
      - eval_time: 12m
        expr: 'count by (master_name) (ALERTS_FOR_STATE{alertname="RedisCanaryFailing"} <= 180)'
        exp_samples: [{labels: '{master_name="a"}', value: 1}]

  - name: "PostgresReplicationLag: a swings around the objective; b has caught up; c stays below it; d has only short peaks"
    interval: 15s
    input_series:
      - {series: 'postgres_ha_replication_lag_seconds{pg_cluster="a",target_site="s",member="m"}', values: 12x7 8x11 12x7 8x11 12x7 8x11}
      - {series: 'postgres_ha_member_up{pg_cluster="a",target_site="s",member="m"}', values: 1x60}
      - {series: 'postgres_ha_replication_lag_objective_seconds{pg_cluster="a"}', values: 10x60}
      - {series: 'postgres_ha_replication_lag_seconds{pg_cluster="b",target_site="s",member="m"}', values: 12x7 4x51}
      - {series: 'postgres_ha_member_up{pg_cluster="b",target_site="s",member="m"}', values: 1x60}
      - {series: 'postgres_ha_replication_lag_objective_seconds{pg_cluster="b"}', values: 10x60}
      - {series: 'postgres_ha_replication_lag_seconds{pg_cluster="c",target_site="s",member="m"}', values: 12x7 8x51}
      - {series: 'postgres_ha_member_up{pg_cluster="c",target_site="s",member="m"}', values: 1x60}
      - {series: 'postgres_ha_replication_lag_objective_seconds{pg_cluster="c"}', values: 10x60}
      - {series: 'postgres_ha_replication_lag_seconds{pg_cluster="d",target_site="s",member="m"}', values: 12x1 8x17 12x1 8x17 12x1 8x17}
      - {series: 'postgres_ha_member_up{pg_cluster="d",target_site="s",member="m"}', values: 1x60}
      - {series: 'postgres_ha_replication_lag_objective_seconds{pg_cluster="d"}', values: 10x60}
    promql_expr_test:
      - eval_time: 4m
        expr: 'count by (pg_cluster) (ALERTS{alertname="PostgresReplicationLag",alertstate="firing"})'
        exp_samples: [{labels: '{pg_cluster="a"}', value: 1}, {labels: '{pg_cluster="c"}', value: 1}]
      - eval_time: 14m
        expr: 'count by (pg_cluster) (ALERTS_FOR_STATE{alertname="PostgresReplicationLag"} <= 0)'
        exp_samples: [{labels: '{pg_cluster="a"}', value: 1}]

  - name: "PostgresRpoAtRisk: a swings around the objective; b has caught up; c stays below it; d has only short peaks"
    interval: 15s
    input_series:
      - {series: 'postgres_ha_prospective_loss_seconds{pg_cluster="a",target_site="s",member="m"}', values: 360x7 240x11 360x7 240x11 360x7 240x11}
      - {series: 'postgres_ha_member_up{pg_cluster="a",target_site="s",member="m"}', values: 1x60}
      - {series: 'ha_rpo_objective_seconds{service="postgres",scope="a"}', values: 300x60}
      - {series: 'postgres_ha_prospective_loss_seconds{pg_cluster="b",target_site="s",member="m"}', values: 360x7 120x51}
      - {series: 'postgres_ha_member_up{pg_cluster="b",target_site="s",member="m"}', values: 1x60}
      - {series: 'ha_rpo_objective_seconds{service="postgres",scope="b"}', values: 300x60}
      - {series: 'postgres_ha_prospective_loss_seconds{pg_cluster="c",target_site="s",member="m"}', values: 360x7 240x51}
      - {series: 'postgres_ha_member_up{pg_cluster="c",target_site="s",member="m"}', values: 1x60}
      - {series: 'ha_rpo_objective_seconds{service="postgres",scope="c"}', values: 300x60}
      - {series: 'postgres_ha_prospective_loss_seconds{pg_cluster="d",target_site="s",member="m"}', values: 360x1 240x17 360x1 240x17 360x1 240x17}
      - {series: 'postgres_ha_member_up{pg_cluster="d",target_site="s",member="m"}', values: 1x60}
      - {series: 'ha_rpo_objective_seconds{service="postgres",scope="d"}', values: 300x60}
    promql_expr_test:
      - eval_time: 4m
        expr: 'count by (pg_cluster) (ALERTS{alertname="PostgresRpoAtRisk",alertstate="firing"})'
        exp_samples: [{labels: '{pg_cluster="a"}', value: 1}, {labels: '{pg_cluster="c"}', value: 1}]
      - eval_time: 14m
        expr: 'count by (pg_cluster) (ALERTS_FOR_STATE{alertname="PostgresRpoAtRisk"} <= 0)'
        exp_samples: [{labels: '{pg_cluster="a"}', value: 1}]

  - name: "RedisWritesRefused: the share of a swings around a third; that of b stays below it; that of c has only short peaks"
    interval: 15s
    input_series:
      - {series: 'ha_active{service="redis",scope="a",holder="a1"}', values: 1x71}
      - {series: 'redis_sentinel_node_up{master_name="a",node="a1"}', values: 1x71}
      - {series: 'redis_sentinel_node_errors_total{node="a1",error="OOM"}', values: 0+100x71}
      - {series: 'redis_sentinel_rejections_harmful{master_name="a",node="a1",kind="writes"}', values: 1x23 0x11 1x3 0x11 1x3 0x11 1x3}
      - {series: 'ha_active{service="redis",scope="b",holder="b1"}', values: 1x71}
      - {series: 'redis_sentinel_node_up{master_name="b",node="b1"}', values: 1x71}
      - {series: 'redis_sentinel_node_errors_total{node="b1",error="OOM"}', values: 0+100x71}
      - {series: 'redis_sentinel_rejections_harmful{master_name="b",node="b1",kind="writes"}', values: 1x23 0x47}
      - {series: 'ha_active{service="redis",scope="c",holder="c1"}', values: 1x71}
      - {series: 'redis_sentinel_node_up{master_name="c",node="c1"}', values: 1x71}
      - {series: 'redis_sentinel_node_errors_total{node="c1",error="OOM"}', values: 0+100x71}
      - {series: 'redis_sentinel_rejections_harmful{master_name="c",node="c1",kind="writes"}', values: 1x3 0x11 1x3 0x11 1x3 0x11 1x3 0x11 1x3 0x11}
    promql_expr_test:
      - eval_time: 345s
        expr: 'count by (master_name) (ALERTS{alertname="RedisWritesRefused",alertstate="firing"})'
        exp_samples: [{labels: '{master_name="a"}', value: 1}, {labels: '{master_name="b"}', value: 1}]
      - eval_time: 16m
        expr: 'count by (master_name) (ALERTS_FOR_STATE{alertname="RedisWritesRefused"} <= 60)'
        exp_samples: [{labels: '{master_name="a"}', value: 1}]

  - name: "RedisReadOnlyErrors: the share of a swings around a third; that of b stays below it; that of c has only short peaks"
    interval: 15s
    input_series:
      - {series: 'ha_active{service="redis",scope="a",holder="a1"}', values: 1x71}
      - {series: 'redis_sentinel_node_up{master_name="a",node="a1"}', values: 1x71}
      - {series: 'redis_sentinel_node_errors_total{node="a1",error="READONLY"}', values: 0+100x71}
      - {series: 'redis_sentinel_rejections_harmful{master_name="a",node="a1",kind="writes"}', values: 1x23 0x11 1x3 0x11 1x3 0x11 1x3}
      - {series: 'ha_active{service="redis",scope="b",holder="b1"}', values: 1x71}
      - {series: 'redis_sentinel_node_up{master_name="b",node="b1"}', values: 1x71}
      - {series: 'redis_sentinel_node_errors_total{node="b1",error="READONLY"}', values: 0+100x71}
      - {series: 'redis_sentinel_rejections_harmful{master_name="b",node="b1",kind="writes"}', values: 1x23 0x47}
      - {series: 'ha_active{service="redis",scope="c",holder="c1"}', values: 1x71}
      - {series: 'redis_sentinel_node_up{master_name="c",node="c1"}', values: 1x71}
      - {series: 'redis_sentinel_node_errors_total{node="c1",error="READONLY"}', values: 0+100x71}
      - {series: 'redis_sentinel_rejections_harmful{master_name="c",node="c1",kind="writes"}', values: 1x3 0x11 1x3 0x11 1x3 0x11 1x3 0x11 1x3 0x11}
    promql_expr_test:
      - eval_time: 345s
        expr: 'count by (master_name) (ALERTS{alertname="RedisReadOnlyErrors",alertstate="firing"})'
        exp_samples: [{labels: '{master_name="a"}', value: 1}, {labels: '{master_name="b"}', value: 1}]
      - eval_time: 16m
        expr: 'count by (master_name) (ALERTS_FOR_STATE{alertname="RedisReadOnlyErrors"} <= 60)'
        exp_samples: [{labels: '{master_name="a"}', value: 1}]

  - name: "RedisClientsRefused: the share of a swings around a third; that of b stays below it; that of c has only short peaks"
    interval: 15s
    input_series:
      - {series: 'ha_active{service="redis",scope="a",holder="a1"}', values: 1x71}
      - {series: 'redis_sentinel_node_up{master_name="a",node="a1"}', values: 1x71}
      - {series: 'redis_sentinel_node_errors_total{node="a1",error="WRONGPASS"}', values: 0+100x71}
      - {series: 'redis_sentinel_rejections_harmful{master_name="a",node="a1",kind="clients"}', values: 1x23 0x11 1x3 0x11 1x3 0x11 1x3}
      - {series: 'ha_active{service="redis",scope="b",holder="b1"}', values: 1x71}
      - {series: 'redis_sentinel_node_up{master_name="b",node="b1"}', values: 1x71}
      - {series: 'redis_sentinel_node_errors_total{node="b1",error="WRONGPASS"}', values: 0+100x71}
      - {series: 'redis_sentinel_rejections_harmful{master_name="b",node="b1",kind="clients"}', values: 1x23 0x47}
      - {series: 'ha_active{service="redis",scope="c",holder="c1"}', values: 1x71}
      - {series: 'redis_sentinel_node_up{master_name="c",node="c1"}', values: 1x71}
      - {series: 'redis_sentinel_node_errors_total{node="c1",error="WRONGPASS"}', values: 0+100x71}
      - {series: 'redis_sentinel_rejections_harmful{master_name="c",node="c1",kind="clients"}', values: 1x3 0x11 1x3 0x11 1x3 0x11 1x3 0x11 1x3 0x11}
    promql_expr_test:
      - eval_time: 345s
        expr: 'count by (master_name) (ALERTS{alertname="RedisClientsRefused",alertstate="firing"})'
        exp_samples: [{labels: '{master_name="a"}', value: 1}, {labels: '{master_name="b"}', value: 1}]
      - eval_time: 16m
        expr: 'count by (master_name) (ALERTS_FOR_STATE{alertname="RedisClientsRefused"} <= 60)'
        exp_samples: [{labels: '{master_name="a"}', value: 1}]

  - name: "SiteSlow: a responds in time now and then; b is repaired; c is slow only now and then"
    interval: 15s
    input_series:
      - {series: 'site_check_cause_info{target_site="none",check="a",cause="slow"}', values: 1x27 stale _x11 1x3 stale _x11 1x3 stale}
      - {series: 'site_check_cause_info{target_site="none",check="b",cause="slow"}', values: 1x27 stale}
      - {series: 'site_check_cause_info{target_site="none",check="c",cause="slow"}', values: 1x3 stale _x11 1x3 stale _x11 1x3 stale _x11 1x3 stale}
    promql_expr_test:
      - eval_time: 6m
        expr: 'count by (check) (ALERTS{alertname="SiteSlow",alertstate="firing"})'
        exp_samples: [{labels: '{check="a"}', value: 1}, {labels: '{check="b"}', value: 1}]
      - eval_time: 16m
        expr: 'count by (check) (ALERTS_FOR_STATE{alertname="SiteSlow"} <= 60)'
        exp_samples: [{labels: '{check="a"}', value: 1}]

  - name: "PostgresWriteRouteReadOnly: a leads to a standby for a third of the time, and then a little less; b is repaired; c is always below"
    interval: 15s
    input_series:
      - {series: 'ha_service_up{service="postgres",scope="a"}', values: 1x63}
      - {series: 'ha_unavailable_seconds_total{service="postgres",scope="a"}', values: 0x63}
      - {series: 'ha_unavailable_seconds_total{service="postgres_rw",scope="a"}', values: 0+6x15 94+4x47}
      - {series: 'ha_outages_total{service="postgres_rw",scope="a"}', values: 0+1x63}
      - {series: 'postgres_ha_route_state_seconds_total{pg_cluster="a",route="rw",session="fresh",state="wrong_role"}', values: 0+6x15 94+4x47}
      - {series: 'ha_service_up{service="postgres",scope="b"}', values: 1x63}
      - {series: 'ha_unavailable_seconds_total{service="postgres",scope="b"}', values: 0x63}
      - {series: 'ha_unavailable_seconds_total{service="postgres_rw",scope="b"}', values: 0+6x15 90x47}
      - {series: 'ha_outages_total{service="postgres_rw",scope="b"}', values: 0+1x15 15x47}
      - {series: 'postgres_ha_route_state_seconds_total{pg_cluster="b",route="rw",session="fresh",state="wrong_role"}', values: 0+6x15 90x47}
      - {series: 'ha_service_up{service="postgres",scope="c"}', values: 1x63}
      - {series: 'ha_unavailable_seconds_total{service="postgres",scope="c"}', values: 0x63}
      - {series: 'ha_unavailable_seconds_total{service="postgres_rw",scope="c"}', values: 0+4x63}
      - {series: 'ha_outages_total{service="postgres_rw",scope="c"}', values: 0+1x63}
      - {series: 'postgres_ha_route_state_seconds_total{pg_cluster="c",route="rw",session="fresh",state="wrong_role"}', values: 0+4x63}
    promql_expr_test:
      - eval_time: 225s
        expr: 'count by (scope) (ALERTS{alertname="PostgresWriteRouteReadOnly",alertstate="firing"})'
        exp_samples: [{labels: '{scope="a"}', value: 1}, {labels: '{scope="b"}', value: 1}]
      - eval_time: 14m
        expr: 'count by (scope) (ALERTS{alertname="PostgresWriteRouteReadOnly",alertstate="firing"})'
        exp_samples: [{labels: '{scope="a"}', value: 1}]
