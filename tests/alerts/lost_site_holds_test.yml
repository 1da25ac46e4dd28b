# What waits for the page on a lost site, and what does not.
rule_files: [../../alerts/site-probe.yml, ../../alerts/postgres-ha.yml, ../../alerts/redis-sentinel.yml, addresses.rules]
evaluation_interval: 15s
tests:
  - name: "PostgresNoLeader: a short break raises no page if the site's proxy starts first, and responds with errors"
    interval: 15s
    input_series:
      - {series: 'site_down_objective_seconds{env="a"}', values: 90x12}
      - {series: 'ha_active{service="site",scope="all",holder="home",env="a"}', values: 1x12}
      - {series: 'ha_service_up{service="site",scope="cloud",env="a"}', values: 1x12}
      - {series: 'ha_service_up{service="site",scope="home",env="a"}', values: 0x5 1x6}
      - {series: 'ha_open_outage_seconds{service="site",scope="home",env="a"}', values: 0+15x5 stale}
      - {series: 'site_check_up{target_site="home",check="public",env="a"}', values: 0x5 1x6}
      - {series: 'site_http_status_code{target_site="home",check="public",env="a"}', values: _x3 502x2 200x6}
      - {series: 'ha_service_up{service="postgres",scope="db",env="a"}', values: 0x5 1x6}
      - {series: 'ha_open_outage_seconds{service="postgres",scope="db",env="a"}', values: 0+15x5 stale}
      - {series: 'ha_rto_objective_seconds{service="postgres",scope="db",env="a"}', values: 120x12}
      - {series: 'postgres_ha_member_up{pg_cluster="db",target_site="home",env="a"}', values: 0x5 1x6}
    promql_expr_test:
      - eval_time: 30s
        expr: 'group by (env) (ALERTS{alertname="SiteLost",alertstate="firing"})'
        exp_samples: [{labels: '{env="a"}', value: 1}]
      - {eval_time: 2m, expr: 'max_over_time(ALERTS{alertname="PostgresNoLeader",alertstate="firing"}[120s])'}

  - name: "RedisNoMaster: pages if the state of the master's only site is unknown"
    interval: 15s
    input_series:
      - {series: 'ha_service_up{service="redis",scope="m",env="a"}', values: 0x12}
      - {series: 'ha_open_outage_seconds{service="redis",scope="m",env="a"}', values: 0+15x12}
      - {series: 'ha_rto_objective_seconds{service="redis",scope="m",env="a"}', values: 10x12}
      - {series: 'ha_holder_info{service="redis",scope="m",holder="r1",target_site="home",env="a"}', values: 1x12}
      - {series: 'ha_service_up{service="site",scope="cloud",env="a"}', values: 1x12}
    promql_expr_test:
      - eval_time: 1m
        expr: 'group by (env) (ALERTS{alertname="RedisNoMaster",alertstate="firing"})'
        exp_samples: [{labels: '{env="a"}', value: 1}]

  - name: "RedisNoMaster: the Redis of a former leader's site stays lost with it when its etcd is started"
    interval: 15s
    input_series:
      - {series: 'site_down_objective_seconds{env="a"}', values: 90x20}
      - {series: 'ha_active{service="site",scope="all",holder="home",env="a"}', values: 1x3 stale}
      - {series: 'ha_active{service="site",scope="all",holder="cloud",env="a"}', values: _x4 1x16}
      - {series: 'ha_service_up{service="site",scope="cloud",env="a"}', values: 1x20}
      - {series: 'ha_service_up{service="site",scope="home",env="a"}', values: 0x20}
      - {series: 'ha_open_outage_seconds{service="site",scope="home",env="a"}', values: 0+15x20}
      - {series: 'ha_service_up{service="redis",scope="m",env="a"}', values: 0x20}
      - {series: 'ha_open_outage_seconds{service="redis",scope="m",env="a"}', values: 0+15x20}
      - {series: 'ha_rto_objective_seconds{service="redis",scope="m",env="a"}', values: 10x20}
      - {series: 'ha_holder_info{service="redis",scope="m",holder="r1",target_site="home",env="a"}', values: 1x20}
      - {series: 'ha_cause_info{service="postgres",scope="db",who="home",cause="former_leader_site",env="a"}', values: _x4 1x16}
      - {series: 'postgres_ha_etcd_up{pg_cluster="db",target_site="home",env="a"}', values: 0x7 1x12}
    promql_expr_test:
      - eval_time: 4m
        expr: 'group by (env) (ALERTS{alertname="SiteLost",alertstate="firing"})'
        exp_samples: [{labels: '{env="a"}', value: 1}]
      - {eval_time: 4m, expr: 'max_over_time(ALERTS{alertname="RedisNoMaster",alertstate="firing"}[240s])'}

  - name: "PostgresPromoteByHand: does not join SiteDown without a standby to promote (a), before an automatic failover (b), or if
      another exporter sees a leader (c)"
    interval: 15s
    input_series:
      - {series: 'site_down_objective_seconds{env="a"}', values: 90x14}
      - {series: 'ha_active{service="site",scope="all",holder="home",env="a"}', values: 1x14}
      - {series: 'ha_service_up{service="site",scope="cloud",env="a"}', values: 1x14}
      - {series: 'ha_service_up{service="site",scope="home",env="a"}', values: 0x14}
      - {series: 'ha_open_outage_seconds{service="site",scope="home",env="a"}', values: 0+15x14}
      - {series: 'ha_service_up{service="postgres",scope="db",env="a"}', values: 0x14}
      - {series: 'ha_open_outage_seconds{service="postgres",scope="db",env="a"}', values: 0+15x14}
      - {series: 'ha_rto_objective_seconds{service="postgres",scope="db",env="a"}', values: 120x14}
      - {series: 'postgres_ha_member_up{pg_cluster="db",target_site="home",env="a"}', values: 0x14}
      - {series: 'site_down_objective_seconds{env="b"}', values: 90x14}
      - {series: 'ha_active{service="site",scope="all",holder="home",env="b"}', values: 1x14}
      - {series: 'ha_service_up{service="site",scope="cloud",env="b"}', values: 1x14}
      - {series: 'ha_service_up{service="site",scope="home",env="b"}', values: 0x14}
      - {series: 'ha_open_outage_seconds{service="site",scope="home",env="b"}', values: 0+15x14}
      - {series: 'ha_service_up{service="postgres",scope="db",env="b"}', values: 0x14}
      - {series: 'ha_open_outage_seconds{service="postgres",scope="db",env="b"}', values: 0+15x14}
      - {series: 'ha_rto_objective_seconds{service="postgres",scope="db",env="b"}', values: 120x14}
      - {series: 'postgres_ha_member_up{pg_cluster="db",target_site="home",env="b"}', values: 0x14}
      - {series: 'ha_cause_info{service="postgres",scope="db",who="pgc1",cause="only_by_hand",env="b"}', values: 1x14}
      - {series: 'ha_cause_info{service="postgres",scope="db",who="pgc2",cause="about_to_take_over",env="b"}', values: 1x14}
      - {series: 'site_down_objective_seconds{env="c"}', values: 90x14}
      - {series: 'ha_active{service="site",scope="all",holder="home",env="c"}', values: 1x14}
      - {series: 'ha_service_up{service="site",scope="cloud",env="c"}', values: 1x14}
      - {series: 'ha_service_up{service="site",scope="home",env="c"}', values: 0x14}
      - {series: 'ha_open_outage_seconds{service="site",scope="home",env="c"}', values: 0+15x14}
      - {series: 'ha_service_up{service="postgres",scope="db",env="c"}', values: 0x14}
      - {series: 'ha_open_outage_seconds{service="postgres",scope="db",env="c"}', values: 0+15x14}
      - {series: 'ha_rto_objective_seconds{service="postgres",scope="db",env="c"}', values: 120x14}
      - {series: 'postgres_ha_member_up{pg_cluster="db",target_site="home",env="c"}', values: 0x14}
      - {series: 'ha_cause_info{service="postgres",scope="db",who="pgc1",cause="only_by_hand",env="c"}', values: 1x14}
      - {series: 'ha_service_up{service="postgres",scope="db",instance="cloud:10061",env="c"}', values: 1x14}
    promql_expr_test:
      - eval_time: 105s
        expr: 'group by (env) (ALERTS{alertname="SiteDown",alertstate="firing"})'
        exp_samples: [{labels: '{env="a"}', value: 1}, {labels: '{env="b"}', value: 1}, {labels: '{env="c"}', value: 1}]
      - {eval_time: 150s, expr: 'max_over_time(ALERTS{alertname="PostgresPromoteByHand",alertstate="firing"}[150s])'}

  - name: "PostgresPromoteByHand: does not page a second time if the site is lost after its database"
    interval: 15s
    input_series:
      - {series: 'site_down_objective_seconds{env="a"}', values: 90x20}
      - {series: 'ha_active{service="site",scope="all",holder="home",env="a"}', values: 1x20}
      - {series: 'ha_service_up{service="site",scope="cloud",env="a"}', values: 1x20}
      - {series: 'ha_service_up{service="site",scope="home",env="a"}', values: 1x7 0x12}
      - {series: 'ha_open_outage_seconds{service="site",scope="home",env="a"}', values: _x8 0+15x12}
      - {series: 'ha_service_up{service="postgres",scope="db",env="a"}', values: 0x20}
      - {series: 'ha_open_outage_seconds{service="postgres",scope="db",env="a"}', values: 0+15x20}
      - {series: 'ha_rto_objective_seconds{service="postgres",scope="db",env="a"}', values: 120x20}
      - {series: 'postgres_ha_member_up{pg_cluster="db",target_site="home",env="a"}', values: 0x20}
      - {series: 'ha_cause_info{service="postgres",scope="db",who="pgc1",cause="only_by_hand",env="a"}', values: 1x20}
    promql_expr_test:
      - eval_time: 30s
        expr: 'group by (env) (ALERTS{alertname="PostgresPromoteByHand",alertstate="firing"})'
        exp_samples: [{labels: '{env="a"}', value: 1}]
      - eval_time: 225s
        expr: 'group by (env) (ALERTS{alertname="SiteDown",alertstate="firing"})'
        exp_samples: [{labels: '{env="a"}', value: 1}]
      - {eval_time: 5m, expr: 'max_over_time(ALERTS{alertname="PostgresPromoteByHand",target_site="home",alertstate="firing"}[300s])'}

  - name: "PostgresPromoteByHand: ends with SiteDown if the database returns a minute before its site"
    interval: 15s
    input_series:
      - {series: 'site_down_objective_seconds{env="a"}', values: 90x32}
      - {series: 'ha_active{service="site",scope="all",holder="home",env="a"}', values: 1x32}
      - {series: 'ha_service_up{service="site",scope="cloud",env="a"}', values: 1x32}
      - {series: 'ha_service_up{service="site",scope="home",env="a"}', values: 0x19 1x12}
      - {series: 'ha_open_outage_seconds{service="site",scope="home",env="a"}', values: 0+15x19 stale}
      - {series: 'ha_service_up{service="postgres",scope="db",env="a"}', values: 0x15 1x16}
      - {series: 'ha_open_outage_seconds{service="postgres",scope="db",env="a"}', values: 0+15x15 stale}
      - {series: 'ha_rto_objective_seconds{service="postgres",scope="db",env="a"}', values: 120x32}
      - {series: 'postgres_ha_member_up{pg_cluster="db",target_site="home",env="a"}', values: 0x15 1x16}
      - {series: 'ha_cause_info{service="postgres",scope="db",who="pgc1",cause="only_by_hand",env="a"}', values: 1x15 stale}
    promql_expr_test:
      - eval_time: 390s
        expr: 'group by (env) (ALERTS{alertname="SiteDown",alertstate="firing"})'
        exp_samples: [{labels: '{env="a"}', value: 1}]
      - eval_time: 390s
        expr: 'group by (env) (ALERTS{alertname="PostgresPromoteByHand",alertstate="firing"})'
        exp_samples: [{labels: '{env="a"}', value: 1}]
      - {eval_time: 8m, expr: 'ALERTS{alertname=~"SiteDown|PostgresPromoteByHand",alertstate="firing"}'}

  - name: "PostgresNoExporter: pages if all exporters of a machine stop while its site has no alert"
    interval: 15s
    input_series:
      - {series: 'site_observer_info{target_site="home",instance="h1:10065",env="a"}', values: 1x3 stale}
      - {series: 'up{job="postgres-ha",instance="h1:10061",env="a"}', values: 1x3 0x16}
    promql_expr_test:
      - eval_time: 3m
        expr: 'group by (env) (ALERTS{alertname="PostgresNoExporter",alertstate="firing"})'
        exp_samples: [{labels: '{env="a"}', value: 1}]

  - name: "PostgresNobodyLooking: a silent leader is no excuse without SiteLinkDown"
    interval: 15s
    input_series:
      - {series: 'ha_look_interval_seconds{service="postgres",scope="db",env="a"}', values: 1x12}
      - {series: 'ha_cause_info{service="postgres",scope="db",who="home",cause="site_silent",env="a"}', values: 1x12}
    promql_expr_test:
      - eval_time: 2m
        expr: 'group by (env) (ALERTS{alertname="PostgresNobodyLooking",alertstate="firing"})'
        exp_samples: [{labels: '{env="a"}', value: 1}]

  - name: "SiteVpnDown: stays quiet for as long as the site is lost with which the tunnel failed"
    interval: 15s
    input_series:
      - {series: 'ALERTS{alertname="SiteLost",alertstate="firing",target_site="cloud",env="a"}', values: _x2 1x34}
      - {series: 'ALERTS_FOR_STATE{alertname="SiteLost",target_site="cloud",env="a"}', values: _x2 30x34}
      - {series: 'site_wireguard_up{peer="cloud",env="a"}', values: 1x7 0x28}
      - {series: 'site_wireguard_handshake_timestamp_seconds{peer="cloud",env="a"}', values: -60x36}
    promql_expr_test:
      - {eval_time: 8m, expr: 'max_over_time(ALERTS{alertname="SiteVpnDown",alertstate="firing"}[480s])'}

  - name: "PostgresNoLeader: pages if the leader fails long after its site was reported as lost"
    interval: 15s
    input_series:
      - {series: 'site_down_objective_seconds{env="a"}', values: 90x32}
      - {series: 'ha_service_up{service="site",scope="home",env="a"}', values: 0x32}
      - {series: 'ha_open_outage_seconds{service="site",scope="home",env="a"}', values: 0+15x32}
      - {series: 'ALERTS{alertname="SiteLost",alertstate="firing",target_site="home",others="fail",env="a"}', values: 1x32}
      - {series: 'ha_service_up{service="postgres",scope="db",env="a"}', values: 1x23 0x8}
      - {series: 'ha_open_outage_seconds{service="postgres",scope="db",env="a"}', values: _x24 0+15x8}
      - {series: 'ha_rto_objective_seconds{service="postgres",scope="db",env="a"}', values: 120x32}
      - {series: 'postgres_ha_member_up{pg_cluster="db",target_site="home",env="a"}', values: 1x23 0x8}
    promql_expr_test:
      - eval_time: 390s
        expr: 'group by (env) (ALERTS{alertname="PostgresNoLeader",alertstate="firing"})'
        exp_samples: [{labels: '{env="a"}', value: 1}]

  - name: "PostgresNoLeader: SitesDown does not explain the outage if the sites of the members still respond"
    interval: 15s
    input_series:
      - {series: 'ALERTS{alertname="SitesDown",alertstate="firing",answers="yes",env="a"}', values: 1x12}
      - {series: 'ha_open_outage_seconds{service="site",scope="home",env="a"}', values: 0+15x12}
      - {series: 'ha_service_up{service="postgres",scope="db",env="a"}', values: 1x3 0x8}
      - {series: 'ha_open_outage_seconds{service="postgres",scope="db",env="a"}', values: _x4 0+15x8}
      - {series: 'ha_rto_objective_seconds{service="postgres",scope="db",env="a"}', values: 120x12}
      - {series: 'postgres_ha_member_up{pg_cluster="db",target_site="home",env="a"}', values: 1x3 0x8}
      - {series: 'postgres_ha_member_up{pg_cluster="db",target_site="cloud",env="a"}', values: 1x12}
    promql_expr_test:
      - eval_time: 90s
        expr: 'group by (env) (ALERTS{alertname="PostgresNoLeader",alertstate="firing"})'
        exp_samples: [{labels: '{env="a"}', value: 1}]
