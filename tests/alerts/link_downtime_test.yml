# Which part of an outage counts towards the RTO if the link to the leader's site was down. The RTO is 120 s unless a test says
# otherwise.
rule_files: [../../alerts/site-probe.yml, ../../alerts/postgres-ha.yml, addresses.rules]
evaluation_interval: 15s
tests:
  - name: "PostgresRtoMissed: quiet if the site is lost behind a broken link, and the standby is promoted 105 s after that"
    interval: 15s
    input_series:
      - {series: 'ha_service_up{service="postgres",scope="db",env="a"}', values: 1x3 0x18 1x21}
      - {series: 'ha_open_outage_seconds{service="postgres",scope="db",env="a"}', values: _x4 0+15x18 stale}
      - {series: 'ha_open_outage_start_timestamp_seconds{service="postgres",scope="db",env="a"}', values: _x4 60x18 stale}
      - {series: 'ha_rto_objective_seconds{service="postgres",scope="db",env="a"}', values: 120x44}
      - {series: 'ha_last_outage_low_seconds{service="postgres",scope="db",env="a"}', values: _x23 285x21}
      - {series: 'ha_last_outage_end_timestamp_seconds{service="postgres",scope="db",env="a"}', values: _x23 345x21}
      - {series: 'ha_cause_info{service="postgres",scope="db",who="home",cause="site_silent",env="a"}', values: _x4 1x18 stale}
      - {series: 'postgres_ha_member_state{pg_cluster="db",target_site="home",state="timeout",env="a"}', values: _x4 1x18 stale}
      - {series: 'ha_service_up{service="site",scope="home",env="a"}', values: 1x15 0x28}
      - {series: 'ha_open_outage_seconds{service="site",scope="home",env="a"}', values: _x16 0+15x28}
      - {series: 'ha_open_outage_start_timestamp_seconds{service="site",scope="home",env="a"}', values: _x16 240x28}
      - {series: 'site_check_last_success_timestamp_seconds{target_site="home",check="public",env="a"}', values: 0+15x15 225x28}
    promql_expr_test:
      - eval_time: 3m
        expr: 'group by (env) (ALERTS{alertname="SiteLinkDown",alertstate="firing"})'
        exp_samples: [{labels: '{env="a"}', value: 1}]
      - {eval_time: 10m, expr: 'max_over_time(ALERTS{alertname="PostgresRtoMissed",alertstate="firing"}[600s])'}

  - name: "PostgresRtoMissed: counts from the loss of the site, also if site-probe needs a minute to notice it"
    interval: 15s
    input_series:
      - {series: 'ha_service_up{service="postgres",scope="db",env="a"}', values: 1x3 0x20 1x19}
      - {series: 'ha_open_outage_seconds{service="postgres",scope="db",env="a"}', values: _x4 0+15x20 stale}
      - {series: 'ha_open_outage_start_timestamp_seconds{service="postgres",scope="db",env="a"}', values: _x4 60x20 stale}
      - {series: 'ha_rto_objective_seconds{service="postgres",scope="db",env="a"}', values: 120x44}
      - {series: 'ha_last_outage_low_seconds{service="postgres",scope="db",env="a"}', values: _x25 315x19}
      - {series: 'ha_last_outage_end_timestamp_seconds{service="postgres",scope="db",env="a"}', values: _x25 375x19}
      - {series: 'ha_cause_info{service="postgres",scope="db",who="home",cause="site_silent",env="a"}', values: _x4 1x20 stale}
      - {series: 'postgres_ha_member_state{pg_cluster="db",target_site="home",state="timeout",env="a"}', values: _x4 1x20 stale}
      - {series: 'ha_service_up{service="site",scope="home",env="a"}', values: 1x19 0x24}
      - {series: 'ha_open_outage_seconds{service="site",scope="home",env="a"}', values: _x20 60+15x24}
      - {series: 'ha_open_outage_start_timestamp_seconds{service="site",scope="home",env="a"}', values: _x20 240x24}
      - {series: 'site_check_last_success_timestamp_seconds{target_site="home",check="public",env="a"}', values: 0+15x15 225x28}
    promql_expr_test:
      - eval_time: 3m
        expr: 'group by (env) (ALERTS{alertname="SiteLinkDown",alertstate="firing"})'
        exp_samples: [{labels: '{env="a"}', value: 1}]
      - eval_time: 9m
        expr: 'group by (env) (ALERTS{alertname="PostgresRtoMissed",alertstate="firing"})'
        exp_samples: [{labels: '{env="a"}', value: 1}]

  - name: "PostgresRtoMissed: the site behind a broken link is not lost if the other site fails (a), or if only one exporter sees it
      down (b)"
    interval: 15s
    input_series:
      - {series: 'ha_service_up{service="postgres",scope="db",env="a"}', values: 1x3 0x23 1x16}
      - {series: 'ha_open_outage_seconds{service="postgres",scope="db",env="a"}', values: _x4 0+15x23 stale}
      - {series: 'ha_open_outage_start_timestamp_seconds{service="postgres",scope="db",env="a"}', values: _x4 60x23 stale}
      - {series: 'ha_rto_objective_seconds{service="postgres",scope="db",env="a"}', values: 120x44}
      - {series: 'ha_last_outage_low_seconds{service="postgres",scope="db",env="a"}', values: _x28 360x16}
      - {series: 'ha_last_outage_end_timestamp_seconds{service="postgres",scope="db",env="a"}', values: _x28 420x16}
      - {series: 'ha_cause_info{service="postgres",scope="db",who="home",cause="site_silent",env="a"}', values: _x4 1x23 stale}
      - {series: 'postgres_ha_member_state{pg_cluster="db",target_site="home",state="timeout",env="a"}', values: _x4 1x23 stale}
      - {series: 'ha_service_up{service="site",scope="home",env="a"}', values: 1x44}
      - {series: 'site_check_last_success_timestamp_seconds{target_site="home",check="public",env="a"}', values: 0+15x44}
      - {series: 'ha_service_up{service="site",scope="cloud",env="a"}', values: 1x17 0x26}
      - {series: 'ha_open_outage_seconds{service="site",scope="cloud",env="a"}', values: _x18 0+15x26}
      - {series: 'ha_open_outage_start_timestamp_seconds{service="site",scope="cloud",env="a"}', values: _x18 270x26}
      - {series: 'ha_service_up{service="postgres",scope="db",env="b"}', values: 1x3 0x23 1x16}
      - {series: 'ha_open_outage_seconds{service="postgres",scope="db",env="b"}', values: _x4 0+15x23 stale}
      - {series: 'ha_open_outage_start_timestamp_seconds{service="postgres",scope="db",env="b"}', values: _x4 60x23 stale}
      - {series: 'ha_rto_objective_seconds{service="postgres",scope="db",env="b"}', values: 120x44}
      - {series: 'ha_last_outage_low_seconds{service="postgres",scope="db",env="b"}', values: _x28 360x16}
      - {series: 'ha_last_outage_end_timestamp_seconds{service="postgres",scope="db",env="b"}', values: _x28 420x16}
      - {series: 'ha_cause_info{service="postgres",scope="db",who="home",cause="site_silent",env="b"}', values: _x4 1x23 stale}
      - {series: 'postgres_ha_member_state{pg_cluster="db",target_site="home",state="timeout",env="b"}', values: _x4 1x23 stale}
      - {series: 'ha_service_up{service="site",scope="home",env="b"}', values: 1x44}
      - {series: 'site_check_last_success_timestamp_seconds{target_site="home",check="public",env="b"}', values: 0+15x44}
      - {series: 'ha_service_up{service="site",scope="home",instance="x",env="b"}', values: 1x17 0x26}
      - {series: 'ha_open_outage_seconds{service="site",scope="home",instance="x",env="b"}', values: _x18 0+15x26}
      - {series: 'ha_open_outage_start_timestamp_seconds{service="site",scope="home",instance="x",env="b"}', values: _x18 270x26}
    promql_expr_test:
      - eval_time: 3m
        expr: 'group by (env) (ALERTS{alertname="SiteLinkDown",alertstate="firing"})'
        exp_samples: [{labels: '{env="a"}', value: 1}, {labels: '{env="b"}', value: 1}]
      - {eval_time: 10m, expr: 'max_over_time(ALERTS{alertname="PostgresRtoMissed",alertstate="firing"}[600s])'}

  - name: "PostgresRtoMissed: an outage counts against an RTO of 20 s if it ends before SiteLinkDown could explain it"
    interval: 15s
    input_series:
      - {series: 'ha_service_up{service="postgres",scope="db",env="a"}', values: 1x3 0x1 1x18}
      - {series: 'ha_open_outage_seconds{service="postgres",scope="db",env="a"}', values: _x4 0+15x1 stale}
      - {series: 'ha_open_outage_start_timestamp_seconds{service="postgres",scope="db",env="a"}', values: _x4 60x1 stale}
      - {series: 'ha_rto_objective_seconds{service="postgres",scope="db",env="a"}', values: 20x24}
      - {series: 'ha_last_outage_low_seconds{service="postgres",scope="db",env="a"}', values: _x6 30x18}
      - {series: 'ha_last_outage_end_timestamp_seconds{service="postgres",scope="db",env="a"}', values: _x6 90x18}
      - {series: 'ha_cause_info{service="postgres",scope="db",who="home",cause="site_silent",env="a"}', values: _x4 1x1 stale}
      - {series: 'postgres_ha_member_state{pg_cluster="db",target_site="home",state="timeout",env="a"}', values: _x4 1x1 stale}
      - {series: 'ha_service_up{service="site",scope="home",env="a"}', values: 1x24}
      - {series: 'site_check_last_success_timestamp_seconds{target_site="home",check="public",env="a"}', values: 0+15x24}
    promql_expr_test:
      - {eval_time: 5m, expr: 'max_over_time(ALERTS{alertname="SiteLinkDown",alertstate="firing"}[300s])'}
      - eval_time: 4m
        expr: 'group by (env) (ALERTS{alertname="PostgresRtoMissed",alertstate="firing"})'
        exp_samples: [{labels: '{env="a"}', value: 1}]

  - name: "PostgresRtoMissed: quiet if only the exporter beyond a broken link saw the outage (a); fires if the link was up (b), that
      exporter is the only one (c), or this Prometheus saw the outage (d)"
    interval: 15s
    input_series:
      - {series: 'ha_rto_objective_seconds{service="postgres",scope="db",env="a"}', values: 120x32}
      - {series: 'ha_last_outage_low_seconds{service="postgres",scope="db",instance="far",env="a"}', values: _x16 200x16}
      - {series: 'ha_last_outage_end_timestamp_seconds{service="postgres",scope="db",instance="far",env="a"}', values: _x16 240x16}
      - {series: 'ha_look_interval_seconds{service="postgres",scope="db",instance="near",env="a"}', values: 1x32}
      - {series: 'ha_look_interval_seconds{service="postgres",scope="db",instance="far",env="a"}', values: 1x32}
      - {series: 'ALERTS{alertname="SiteLinkDown",alertstate="firing",target_site="home",env="a"}', values: _x4 1x11 stale}
      - {series: 'ha_rto_objective_seconds{service="postgres",scope="db",env="b"}', values: 120x32}
      - {series: 'ha_last_outage_low_seconds{service="postgres",scope="db",instance="far",env="b"}', values: _x16 200x16}
      - {series: 'ha_last_outage_end_timestamp_seconds{service="postgres",scope="db",instance="far",env="b"}', values: _x16 240x16}
      - {series: 'ha_look_interval_seconds{service="postgres",scope="db",instance="near",env="b"}', values: 1x32}
      - {series: 'ha_look_interval_seconds{service="postgres",scope="db",instance="far",env="b"}', values: 1x32}
      - {series: 'ha_rto_objective_seconds{service="postgres",scope="db",env="c"}', values: 120x32}
      - {series: 'ha_last_outage_low_seconds{service="postgres",scope="db",instance="far",env="c"}', values: _x16 200x16}
      - {series: 'ha_last_outage_end_timestamp_seconds{service="postgres",scope="db",instance="far",env="c"}', values: _x16 240x16}
      - {series: 'ha_look_interval_seconds{service="postgres",scope="db",instance="far",env="c"}', values: 1x32}
      - {series: 'ALERTS{alertname="SiteLinkDown",alertstate="firing",target_site="home",env="c"}', values: _x4 1x11 stale}
      - {series: 'ha_rto_objective_seconds{service="postgres",scope="db",env="d"}', values: 120x32}
      - {series: 'ha_last_outage_low_seconds{service="postgres",scope="db",instance="far",env="d"}', values: _x16 200x16}
      - {series: 'ha_last_outage_end_timestamp_seconds{service="postgres",scope="db",instance="far",env="d"}', values: _x16 240x16}
      - {series: 'ha_look_interval_seconds{service="postgres",scope="db",instance="near",env="d"}', values: 1x32}
      - {series: 'ha_look_interval_seconds{service="postgres",scope="db",instance="far",env="d"}', values: 1x32}
      - {series: 'ALERTS{alertname="SiteLinkDown",alertstate="firing",target_site="home",env="d"}', values: _x4 1x11 stale}
      - {series: 'ha_open_outage_seconds{service="postgres",scope="db",instance="near",env="d"}', values: _x3 5+15x12 stale}
    promql_expr_test:
      - eval_time: 7m
        expr: 'group by (env) (ALERTS{alertname="PostgresRtoMissed",alertstate="firing"})'
        exp_samples: [{labels: '{env="b"}', value: 1}, {labels: '{env="c"}', value: 1}, {labels: '{env="d"}', value: 1}]
