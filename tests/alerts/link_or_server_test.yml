# A failed server must not pass for a broken link to its site, nor the link for a failed server.
rule_files: [../../alerts/site-probe.yml, ../../alerts/postgres-ha.yml, ../../alerts/redis-sentinel.yml, addresses.rules]
evaluation_interval: 15s
tests:
  - name: "PostgresNoLeader: pages on a site that serves its users, although its exporter has just started and cannot reach the
      other site"
    interval: 15s
    input_series:
      - {series: 'ha_service_up{service="postgres",scope="db",env="a"}', values: 0x12}
      - {series: 'ha_open_outage_seconds{service="postgres",scope="db",env="a"}', values: 0+15x12}
      - {series: 'ha_rto_objective_seconds{service="postgres",scope="db",env="a"}', values: 120x12}
      - {series: 'sentinel_exporter_time_seconds{env="a"}', values: 0+15x12}
      - {series: 'sentinel_exporter_start_time_seconds{env="a"}', values: 0x12}
      - {series: 'site_observer_info{target_site="home",env="a"}', values: 1x12}
      - {series: 'ha_service_up{service="site",scope="home",env="a"}', values: 1x12}
      - {series: 'ha_service_up{service="site",scope="cloud",env="a"}', values: 1x12}
      - {series: 'site_check_last_success_timestamp_seconds{target_site="cloud",check="public",env="a"}', values: 0+15x12}
      - {series: 'postgres_ha_member_state{pg_cluster="db",target_site="cloud",state="timeout",env="a"}', values: 1x12}
      - {series: 'postgres_ha_member_up{pg_cluster="db",target_site="cloud",env="a"}', values: 0x12}
      - {series: 'site_check_failure_info{target_site="cloud",check="backend",reason="connect_timeout",env="a"}', values: 1x12}
    promql_expr_test:
      - eval_time: 1m
        expr: 'group by (env) (ALERTS{alertname="PostgresNoLeader",alertstate="firing"})'
        exp_samples: [{labels: '{env="a"}', value: 1}]

  - name: "SiteLinkDown: a standby's machine that is off is no broken link"
    interval: 15s
    input_series:
      - {series: 'ha_service_up{service="site",scope="cloud",env="a"}', values: 1x16}
      - {series: 'site_check_last_success_timestamp_seconds{target_site="cloud",check="public",env="a"}', values: 0+15x16}
      - {series: 'postgres_ha_member_state{pg_cluster="db",target_site="cloud",state="timeout",env="a"}', values: _x4 1x12}
      - {series: 'postgres_ha_member_up{pg_cluster="db",target_site="cloud",env="a"}', values: 1x3 0x12}
    promql_expr_test:
      - {eval_time: 3m, expr: 'max_over_time(ALERTS{alertname="SiteLinkDown",alertstate="firing"}[180s])'}

  - name: "PostgresNoLeader: pages at once if the leader's machine is off, and a check of its site passes (a), or gets an error (b),
      or only the check of that machine times out (c)"
    interval: 15s
    input_series:
      - {series: 'ha_service_up{service="postgres",scope="db",env="a"}', values: 1x3 0x12}
      - {series: 'ha_open_outage_seconds{service="postgres",scope="db",env="a"}', values: _x4 10+15x12}
      - {series: 'ha_open_outage_start_timestamp_seconds{service="postgres",scope="db",env="a"}', values: _x4 50x12}
      - {series: 'ha_rto_objective_seconds{service="postgres",scope="db",env="a"}', values: 120x16}
      - {series: 'ha_cause_info{service="postgres",scope="db",who="home",cause="site_silent",env="a"}', values: _x4 1x12}
      - {series: 'postgres_ha_member_up{pg_cluster="db",target_site="home",env="a"}', values: 1x3 0x12}
      - {series: 'ha_service_up{service="site",scope="home",env="a"}', values: 1x16}
      - {series: 'site_check_last_success_timestamp_seconds{target_site="home",check="public",env="a"}', values: 0+15x16}
      - {series: 'postgres_ha_member_state{pg_cluster="db",target_site="home",state="timeout",env="a"}', values: _x4 1x12}
      - {series: 'site_check_up{target_site="home",check="backend",env="a"}', values: 1x16}
      - {series: 'site_check_last_success_timestamp_seconds{target_site="home",check="backend",env="a"}', values: 0+15x16}
      - {series: 'ha_service_up{service="postgres",scope="db",env="b"}', values: 1x3 0x12}
      - {series: 'ha_open_outage_seconds{service="postgres",scope="db",env="b"}', values: _x4 10+15x12}
      - {series: 'ha_open_outage_start_timestamp_seconds{service="postgres",scope="db",env="b"}', values: _x4 50x12}
      - {series: 'ha_rto_objective_seconds{service="postgres",scope="db",env="b"}', values: 120x16}
      - {series: 'ha_cause_info{service="postgres",scope="db",who="home",cause="site_silent",env="b"}', values: _x4 1x12}
      - {series: 'postgres_ha_member_up{pg_cluster="db",target_site="home",env="b"}', values: 1x3 0x12}
      - {series: 'ha_service_up{service="site",scope="home",env="b"}', values: 1x16}
      - {series: 'site_check_last_success_timestamp_seconds{target_site="home",check="public",env="b"}', values: 0+15x16}
      - {series: 'site_check_failure_info{target_site="home",check="ready",reason="status",env="b"}', values: _x4 1x12}
      - {series: 'site_check_last_success_timestamp_seconds{target_site="home",check="ready",env="b"}', values: 0+15x3 45x12}
      - {series: 'ha_service_up{service="postgres",scope="db",env="c"}', values: 1x3 0x12}
      - {series: 'ha_open_outage_seconds{service="postgres",scope="db",env="c"}', values: _x4 10+15x12}
      - {series: 'ha_open_outage_start_timestamp_seconds{service="postgres",scope="db",env="c"}', values: _x4 50x12}
      - {series: 'ha_rto_objective_seconds{service="postgres",scope="db",env="c"}', values: 120x16}
      - {series: 'ha_cause_info{service="postgres",scope="db",who="home",cause="site_silent",env="c"}', values: _x4 1x12}
      - {series: 'postgres_ha_member_up{pg_cluster="db",target_site="home",env="c"}', values: 1x3 0x12}
      - {series: 'ha_service_up{service="site",scope="home",env="c"}', values: 1x16}
      - {series: 'site_check_last_success_timestamp_seconds{target_site="home",check="public",env="c"}', values: 0+15x16}
      - {series: 'site_check_last_success_timestamp_seconds{target_site="home",check="backend",env="c"}', values: 0+15x16}
      - {series: 'site_check_last_success_timestamp_seconds{target_site="home",check="database",env="c"}', values: 0+15x3 45x12}
      - {series: 'site_check_failure_info{target_site="home",check="database",reason="connect_timeout",env="c"}', values: _x4 1x12}
      - {series: 'site_check_failures_total{target_site="home",check="database",reason="connect_timeout",env="c"}', values: 0x3 1+1x12}
    promql_expr_test:
      - eval_time: 90s
        expr: 'group by (env) (ALERTS{alertname="PostgresNoLeader",alertstate="firing"})'
        exp_samples: [{labels: '{env="a"}', value: 1}, {labels: '{env="b"}', value: 1}, {labels: '{env="c"}', value: 1}]
      - {eval_time: 3m, expr: 'max_over_time(ALERTS{alertname="SiteLinkDown",alertstate="firing"}[180s])'}

  - name: "PostgresNoLeader: quiet if the link breaks in the middle of a check (a), or a ping through it gets no reply (b)"
    interval: 15s
    input_series:
      - {series: 'ha_service_up{service="postgres",scope="db",env="a"}', values: 1x3 0x12}
      - {series: 'ha_open_outage_seconds{service="postgres",scope="db",env="a"}', values: _x4 10+15x12}
      - {series: 'ha_open_outage_start_timestamp_seconds{service="postgres",scope="db",env="a"}', values: _x4 50x12}
      - {series: 'ha_rto_objective_seconds{service="postgres",scope="db",env="a"}', values: 120x16}
      - {series: 'ha_cause_info{service="postgres",scope="db",who="home",cause="site_silent",env="a"}', values: _x4 1x12}
      - {series: 'postgres_ha_member_up{pg_cluster="db",target_site="home",env="a"}', values: 1x3 0x12}
      - {series: 'ha_service_up{service="site",scope="home",env="a"}', values: 1x16}
      - {series: 'site_check_last_success_timestamp_seconds{target_site="home",check="public",env="a"}', values: 0+15x16}
      - {series: 'site_check_up{target_site="home",check="backend",env="a"}', values: 1x5 0x10}
      - {series: 'site_check_last_success_timestamp_seconds{target_site="home",check="backend",env="a"}', values: 0+15x3 45x12}
      - {series: 'site_check_failure_info{target_site="home",check="backend",reason="no_answer",env="a"}', values: _x5 1 stale}
      - {series: 'site_check_failure_info{target_site="home",check="backend",reason="connect_timeout",env="a"}', values: _x6 1x10}
      - {series: 'ha_service_up{service="postgres",scope="db",env="b"}', values: 1x3 0x12}
      - {series: 'ha_open_outage_seconds{service="postgres",scope="db",env="b"}', values: _x4 10+15x12}
      - {series: 'ha_open_outage_start_timestamp_seconds{service="postgres",scope="db",env="b"}', values: _x4 50x12}
      - {series: 'ha_rto_objective_seconds{service="postgres",scope="db",env="b"}', values: 120x16}
      - {series: 'ha_cause_info{service="postgres",scope="db",who="home",cause="site_silent",env="b"}', values: _x4 1x12}
      - {series: 'postgres_ha_member_up{pg_cluster="db",target_site="home",env="b"}', values: 1x3 0x12}
      - {series: 'ha_service_up{service="site",scope="home",env="b"}', values: 1x16}
      - {series: 'site_check_last_success_timestamp_seconds{target_site="home",check="public",env="b"}', values: 0+15x16}
      - {series: 'site_check_up{target_site="home",check="backend",env="b"}', values: 1x5 0x10}
      - {series: 'site_check_last_success_timestamp_seconds{target_site="home",check="backend",env="b"}', values: 0+15x3 45x12}
      - {series: 'site_check_failure_info{target_site="home",check="backend",reason="connect_timeout",env="b"}', values: _x5 1x11}
      - {series: 'site_check_failure_info{target_site="home",check="ping",reason="no_reply",env="b"}', values: _x5 1x11}
    promql_expr_test:
      - {eval_time: 3m, expr: 'max_over_time(ALERTS{alertname="PostgresNoLeader",alertstate="firing"}[180s])'}
      - eval_time: 3m
        expr: 'group by (env) (ALERTS{alertname="SiteLinkDown",alertstate="firing"})'
        exp_samples: [{labels: '{env="a"}', value: 1}, {labels: '{env="b"}', value: 1}]

  - name: "PostgresNoLeader: pages if the leader's machine is off, and a check of its site keeps connecting but hangs (a), or passes
      while a ping gets no reply (b)"
    interval: 15s
    input_series:
      - {series: 'ha_service_up{service="postgres",scope="db",env="a"}', values: 1x3 0x12}
      - {series: 'ha_open_outage_seconds{service="postgres",scope="db",env="a"}', values: _x4 10+15x12}
      - {series: 'ha_open_outage_start_timestamp_seconds{service="postgres",scope="db",env="a"}', values: _x4 50x12}
      - {series: 'ha_rto_objective_seconds{service="postgres",scope="db",env="a"}', values: 120x16}
      - {series: 'ha_cause_info{service="postgres",scope="db",who="home",cause="site_silent",env="a"}', values: _x4 1x12}
      - {series: 'postgres_ha_member_up{pg_cluster="db",target_site="home",env="a"}', values: 1x3 0x12}
      - {series: 'ha_service_up{service="site",scope="home",env="a"}', values: 1x16}
      - {series: 'site_check_last_success_timestamp_seconds{target_site="home",check="public",env="a"}', values: 0+15x16}
      - {series: 'site_check_up{target_site="home",check="backend",env="a"}', values: 1x5 0x10}
      - {series: 'site_check_last_success_timestamp_seconds{target_site="home",check="backend",env="a"}', values: 0+15x3 45x12}
      - {series: 'site_check_failure_info{target_site="home",check="backend",reason="no_answer",env="a"}', values: _x5 1x11}
      - {series: 'ha_service_up{service="postgres",scope="db",env="b"}', values: 1x3 0x12}
      - {series: 'ha_open_outage_seconds{service="postgres",scope="db",env="b"}', values: _x4 10+15x12}
      - {series: 'ha_open_outage_start_timestamp_seconds{service="postgres",scope="db",env="b"}', values: _x4 50x12}
      - {series: 'ha_rto_objective_seconds{service="postgres",scope="db",env="b"}', values: 120x16}
      - {series: 'ha_cause_info{service="postgres",scope="db",who="home",cause="site_silent",env="b"}', values: _x4 1x12}
      - {series: 'postgres_ha_member_up{pg_cluster="db",target_site="home",env="b"}', values: 1x3 0x12}
      - {series: 'ha_service_up{service="site",scope="home",env="b"}', values: 1x16}
      - {series: 'site_check_last_success_timestamp_seconds{target_site="home",check="public",env="b"}', values: 0+15x16}
      - {series: 'site_check_up{target_site="home",check="backend",env="b"}', values: 1x16}
      - {series: 'site_check_last_success_timestamp_seconds{target_site="home",check="backend",env="b"}', values: 0+15x16}
      - {series: 'site_check_failure_info{target_site="home",check="ping",reason="no_reply",env="b"}', values: _x5 1x11}
    promql_expr_test:
      - eval_time: 105s
        expr: 'group by (env) (ALERTS{alertname="PostgresNoLeader",alertstate="firing"})'
        exp_samples: [{labels: '{env="a"}', value: 1}, {labels: '{env="b"}', value: 1}]
      - {eval_time: 3m, expr: 'max_over_time(ALERTS{alertname="SiteLinkDown",alertstate="firing"}[180s])'}

  - name: "PostgresNoLeader: quiet behind a broken link, although the Redis beyond it is seen to fail only 30 s later"
    interval: 15s
    input_series:
      - {series: 'ha_service_up{service="postgres",scope="db",env="a"}', values: 1x3 0x12}
      - {series: 'ha_open_outage_seconds{service="postgres",scope="db",env="a"}', values: _x4 10+15x12}
      - {series: 'ha_open_outage_start_timestamp_seconds{service="postgres",scope="db",env="a"}', values: _x4 50x12}
      - {series: 'ha_rto_objective_seconds{service="postgres",scope="db",env="a"}', values: 120x16}
      - {series: 'ha_cause_info{service="postgres",scope="db",who="home",cause="site_silent",env="a"}', values: _x4 1x12}
      - {series: 'postgres_ha_member_up{pg_cluster="db",target_site="home",env="a"}', values: 1x3 0x12}
      - {series: 'ha_service_up{service="site",scope="home",env="a"}', values: 1x16}
      - {series: 'site_check_last_success_timestamp_seconds{target_site="home",check="public",env="a"}', values: 0+15x16}
      - {series: 'postgres_ha_member_state{pg_cluster="db",target_site="home",state="timeout",env="a"}', values: _x4 1x12}
      - {series: 'redis_sentinel_node_site_info{master_name="m",node="r1",target_site="home",env="a"}', values: 1x16}
      - {series: 'redis_sentinel_node_up{master_name="m",node="r1",env="a"}', values: 1x5 0x10}
    promql_expr_test:
      - {eval_time: 3m, expr: 'max_over_time(ALERTS{alertname="PostgresNoLeader",alertstate="firing"}[180s])'}
      - eval_time: 3m
        expr: 'group by (env) (ALERTS{alertname="SiteLinkDown",alertstate="firing"})'
        exp_samples: [{labels: '{env="a"}', value: 1}]

  - name: "PostgresNoLeader: quiet if the leader's site responds again one scrape before the outage ends"
    interval: 15s
    input_series:
      - {series: 'ha_service_up{service="postgres",scope="db",env="a"}', values: 1x3 0x17 1x6}
      - {series: 'ha_open_outage_seconds{service="postgres",scope="db",env="a"}', values: _x4 10+15x17 stale}
      - {series: 'ha_open_outage_start_timestamp_seconds{service="postgres",scope="db",env="a"}', values: _x4 50x17 stale}
      - {series: 'ha_rto_objective_seconds{service="postgres",scope="db",env="a"}', values: 120x28}
      - {series: 'ha_cause_info{service="postgres",scope="db",who="home",cause="site_silent",env="a"}', values: _x4 1x16 stale}
      - {series: 'postgres_ha_member_up{pg_cluster="db",target_site="home",env="a"}', values: 1x3 0x24}
      - {series: 'ha_service_up{service="site",scope="home",env="a"}', values: 1x28}
      - {series: 'site_check_last_success_timestamp_seconds{target_site="home",check="public",env="a"}', values: 0+15x28}
      - {series: 'postgres_ha_member_state{pg_cluster="db",target_site="home",state="timeout",env="a"}', values: _x4 1x16 stale}
      - {series: 'postgres_ha_member_state{pg_cluster="db",target_site="home",state="primary",env="a"}', values: 1x3 stale _x16 1x7}
    promql_expr_test:
      - eval_time: 4m
        expr: 'group by (env) (ALERTS{alertname="SiteLinkDown",alertstate="firing"})'
        exp_samples: [{labels: '{env="a"}', value: 1}]
      - {eval_time: 6m, expr: 'max_over_time(ALERTS{alertname="PostgresNoLeader",alertstate="firing"}[360s])'}

  - name: "PostgresNoLeader: pages as soon as the leader's machine has rebooted without its database"
    interval: 15s
    input_series:
      - {series: 'ha_service_up{service="postgres",scope="db",env="a"}', values: 1x3 0x8}
      - {series: 'ha_open_outage_seconds{service="postgres",scope="db",env="a"}', values: _x4 10+15x8}
      - {series: 'ha_open_outage_start_timestamp_seconds{service="postgres",scope="db",env="a"}', values: _x4 50x8}
      - {series: 'ha_rto_objective_seconds{service="postgres",scope="db",env="a"}', values: 120x12}
      - {series: 'ha_cause_info{service="postgres",scope="db",who="home",cause="site_silent",env="a"}', values: _x4 1x1 stale}
      - {series: 'postgres_ha_member_up{pg_cluster="db",target_site="home",env="a"}', values: 1x3 0x8}
      - {series: 'ha_service_up{service="site",scope="home",env="a"}', values: 1x12}
      - {series: 'site_check_last_success_timestamp_seconds{target_site="home",check="public",env="a"}', values: 0+15x12}
      - {series: 'postgres_ha_member_state{pg_cluster="db",target_site="home",state="timeout",env="a"}', values: _x4 1x1 stale}
      - {series: 'postgres_ha_member_state{pg_cluster="db",target_site="home",state="refused",env="a"}', values: _x6 1x6}
    promql_expr_test:
      - {eval_time: 75s, expr: 'ALERTS{alertname="PostgresNoLeader",alertstate="firing"}'}
      - eval_time: 90s
        expr: 'group by (env) (ALERTS{alertname="PostgresNoLeader",alertstate="firing"})'
        exp_samples: [{labels: '{env="a"}', value: 1}]
      - {eval_time: 2m, expr: 'max_over_time(ALERTS{alertname="SiteLinkDown",alertstate="firing"}[120s])'}

  - name: "RedisNoMaster: does not wait for the next check of the master's site if a replica there responds"
    interval: 15s
    input_series:
      - {series: 'ha_service_up{service="redis",scope="m",env="a"}', values: 1x3 0x8}
      - {series: 'ha_open_outage_seconds{service="redis",scope="m",env="a"}', values: _x4 10+15x8}
      - {series: 'ha_open_outage_start_timestamp_seconds{service="redis",scope="m",env="a"}', values: _x4 50x8}
      - {series: 'ha_rto_objective_seconds{service="redis",scope="m",env="a"}', values: 10x12}
      - {series: 'ha_holder_info{service="redis",scope="m",holder="r1",target_site="home",env="a"}', values: 1x12}
      - {series: 'ha_active{service="redis",scope="m",holder="r1",env="a"}', values: 1x12}
      - {series: 'redis_sentinel_node_site_info{master_name="m",node="r1",target_site="home",env="a"}', values: 1x12}
      - {series: 'redis_sentinel_node_up{master_name="m",node="r1",env="a"}', values: 1x3 0x8}
      - {series: 'redis_sentinel_node_site_info{master_name="m",node="r2",target_site="home",env="a"}', values: 1x12}
      - {series: 'redis_sentinel_node_up{master_name="m",node="r2",env="a"}', values: 1x12}
      - {series: 'ha_service_up{service="site",scope="home",env="a"}', values: 1x12}
      - {series: 'site_check_last_success_timestamp_seconds{target_site="home",check="backend",env="a"}', values: 0x2 45x3 105x5}
    promql_expr_test:
      - eval_time: 90s
        expr: 'group by (env) (ALERTS{alertname="RedisNoMaster",alertstate="firing"})'
        exp_samples: [{labels: '{env="a"}', value: 1}]

  - name: "The site of a master is remembered during its outage (a), but not after it was removed from the configuration (b)"
    interval: 15s
    input_series:
      - {series: 'ha_holder_info{service="redis",scope="m",holder="r1",target_site="home",env="a"}', values: 1x16}
      - {series: 'ha_active{service="redis",scope="m",holder="r1",env="a"}', values: 1x3 stale}
      - {series: 'ha_look_interval_seconds{service="redis",scope="m",env="a"}', values: 1x16}
      - {series: 'ha_holder_info{service="redis",scope="m",holder="r1",target_site="home",env="b"}', values: 1x3 stale}
      - {series: 'ha_active{service="redis",scope="m",holder="r1",env="b"}', values: 1x3 stale}
      - {series: 'ha_look_interval_seconds{service="redis",scope="m",env="b"}', values: 1x3 stale}
    promql_expr_test:
      - eval_time: 3m
        expr: 'group by (env, target_site) (redis:master_site)'
        exp_samples: [{labels: '{env="a",target_site="home"}', value: 1}]
