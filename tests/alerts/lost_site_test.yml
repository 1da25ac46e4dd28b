# A short break pages nobody, and a lost site pages with its databases at once. The site's objective is 90 s.
rule_files: [../../alerts/site-probe.yml, ../../alerts/postgres-ha.yml, ../../alerts/redis-sentinel.yml, addresses.rules]
evaluation_interval: 15s
tests:
  - name: "A break of 60 s raises no page on PostgreSQL or Redis"
    interval: 15s
    input_series:
      - {series: 'site_down_objective_seconds{env="a"}', values: 90x60}
      - {series: 'ha_active{service="site",scope="all",holder="home",env="a"}', values: 1x60}
      - {series: 'ha_service_up{service="site",scope="cloud",env="a"}', values: 1x60}
      - {series: 'ha_service_up{service="site",scope="home",env="a"}', values: 0x4 1x56}
      - {series: 'ha_open_outage_seconds{service="site",scope="home",env="a"}', values: 0+15x4 stale}
      - {series: 'ha_service_up{service="postgres",scope="db",env="a"}', values: 0x4 1x56}
      - {series: 'ha_open_outage_seconds{service="postgres",scope="db",env="a"}', values: 0+15x4 stale}
      - {series: 'ha_rto_objective_seconds{service="postgres",scope="db",env="a"}', values: 120x60}
      - {series: 'postgres_ha_member_up{pg_cluster="db",target_site="home",env="a"}', values: 0x4 1x56}
      - {series: 'ha_cause_info{service="postgres",scope="db",who="pgc1",cause="only_by_hand",env="a"}', values: 1x4 stale}
      - {series: 'ha_service_up{service="redis",scope="m",env="a"}', values: 0x4 1x56}
      - {series: 'ha_open_outage_seconds{service="redis",scope="m",env="a"}', values: 0+15x4 stale}
      - {series: 'ha_rto_objective_seconds{service="redis",scope="m",env="a"}', values: 10x60}
      - {series: 'ha_active{service="redis",scope="m",holder="1",env="a"}', values: 1x60}
      - {series: 'ha_holder_info{service="redis",scope="m",holder="1",target_site="home",env="a"}', values: 1x60}
      - {series: 'ha_holder_info{service="redis",scope="m",holder="2",target_site="cloud",env="a"}', values: 1x60}
    promql_expr_test:
      - eval_time: 1m
        expr: 'count by (env) (ALERTS{alertname=~"SiteDown|PostgresPromoteByHand|PostgresNoLeader|RedisNoMaster",alertstate="firing"})'
      - eval_time: 2m
        expr: 'count by (env) (ALERTS{alertname=~"SiteDown|PostgresPromoteByHand|PostgresNoLeader|RedisNoMaster",alertstate="firing"})'

  - name: "PostgresPromoteByHand: begins with SiteDown, and ends with it although the leader returns first"
    interval: 15s
    input_series:
      - {series: 'site_down_objective_seconds{env="a"}', values: 90x60}
      - {series: 'ha_active{service="site",scope="all",holder="home",env="a"}', values: 1x60}
      - {series: 'ha_service_up{service="site",scope="cloud",env="a"}', values: 1x60}
      - {series: 'ha_service_up{service="site",scope="home",env="a"}', values: 0x18 1x42}
      - {series: 'ha_open_outage_seconds{service="site",scope="home",env="a"}', values: 0+15x18 stale}
      - {series: 'ha_service_up{service="postgres",scope="db",env="a"}', values: 0x16 1x44}
      - {series: 'ha_open_outage_seconds{service="postgres",scope="db",env="a"}', values: 0+15x16 stale}
      - {series: 'ha_rto_objective_seconds{service="postgres",scope="db",env="a"}', values: 120x60}
      - {series: 'postgres_ha_member_up{pg_cluster="db",target_site="home",env="a"}', values: 0x16 1x44}
      - {series: 'ha_cause_info{service="postgres",scope="db",who="pgc1",cause="only_by_hand",env="a"}', values: 1x16 stale}
    alert_rule_test:
      - eval_time: 2m
        alertname: PostgresPromoteByHand
        exp_alerts:
          - exp_labels: {env: a, service: postgres, scope: db, pg_cluster: db, target_site: home, site: all, severity: critical,
                         priority: P0, component: postgres}
            exp_annotations:
              summary: "db: writes fail and there is no automatic failover; promote pgc1 once the old leader is off, which loses all writes that have not reached it"
    promql_expr_test:
      - eval_time: 90s
        expr: 'count by (env, alertname, target_site) (ALERTS{alertname=~"SiteDown|PostgresPromoteByHand|PostgresNoLeader",alertstate="firing"})'
      - eval_time: 105s
        expr: 'count by (env, alertname, target_site) (ALERTS{alertname=~"SiteDown|PostgresPromoteByHand|PostgresNoLeader",alertstate="firing"})'
        exp_samples:
          - {labels: '{env="a",alertname="SiteDown",target_site="home"}', value: 1}
          - {labels: '{env="a",alertname="PostgresPromoteByHand",target_site="home"}', value: 1}
      - eval_time: 390s
        expr: 'count by (env, alertname, target_site) (ALERTS{alertname=~"SiteDown|PostgresPromoteByHand|PostgresNoLeader",alertstate="firing"})'
        exp_samples:
          - {labels: '{env="a",alertname="SiteDown",target_site="home"}', value: 1}
          - {labels: '{env="a",alertname="PostgresPromoteByHand",target_site="home"}', value: 1}
      - eval_time: 8m
        expr: 'count by (env, alertname, target_site) (ALERTS{alertname=~"SiteDown|PostgresPromoteByHand|PostgresNoLeader",alertstate="firing"})'
      - eval_time: 8m
        expr: 'sum(count_over_time(ALERTS{alertname="PostgresPromoteByHand"}[8m])) != sum(count_over_time(ALERTS{alertname="SiteDown"}[8m]))'

  - name: "PostgresPromoteByHand: a clean shutdown is no reason to wait beyond SiteDown, and a promotion ends it while the site stays
      down"
    interval: 15s
    input_series:
      - {series: 'site_down_objective_seconds{env="a"}', values: 90x60}
      - {series: 'ha_active{service="site",scope="all",holder="home",env="a"}', values: 1x60}
      - {series: 'ha_service_up{service="site",scope="cloud",env="a"}', values: 1x60}
      - {series: 'ha_service_up{service="site",scope="home",env="a"}', values: 0x60}
      - {series: 'ha_open_outage_seconds{service="site",scope="home",env="a"}', values: 0+15x60}
      - {series: 'ha_service_up{service="postgres",scope="db",env="a"}', values: 0x12 1x48}
      - {series: 'ha_open_outage_seconds{service="postgres",scope="db",env="a"}', values: 0+15x12 stale}
      - {series: 'ha_rto_objective_seconds{service="postgres",scope="db",env="a"}', values: 120x60}
      - {series: 'postgres_ha_member_up{pg_cluster="db",target_site="home",env="a"}', values: 0x12 1x48}
      - {series: 'ha_cause_info{service="postgres",scope="db",who="pgc1",cause="only_by_hand",env="a"}', values: 1x12 stale}
      - {series: 'ha_cause_info{service="postgres",scope="db",cause="shut_down",env="a"}', values: 1x12 stale}
    promql_expr_test:
      - eval_time: 105s
        expr: 'count by (env, alertname, target_site) (ALERTS{alertname=~"SiteDown|PostgresPromoteByHand|PostgresNoLeader",alertstate="firing"})'
        exp_samples:
          - {labels: '{env="a",alertname="SiteDown",target_site="home"}', value: 1}
          - {labels: '{env="a",alertname="PostgresPromoteByHand",target_site="home"}', value: 1}
      - eval_time: 5m
        expr: 'count by (env, alertname, target_site) (ALERTS{alertname=~"SiteDown|PostgresPromoteByHand|PostgresNoLeader",alertstate="firing"})'
        exp_samples:
          - {labels: '{env="a",alertname="SiteDown",target_site="home"}', value: 1}
          - {labels: '{env="a",alertname="PostgresPromoteByHand",target_site="home"}', value: 1}
      - eval_time: 6m
        expr: 'count by (env, alertname, target_site) (ALERTS{alertname=~"SiteDown|PostgresPromoteByHand|PostgresNoLeader",alertstate="firing"})'
        exp_samples:
          - {labels: '{env="a",alertname="SiteDown",target_site="home"}', value: 1}

  - name: "PostgresPromoteByHand: pages again if the site returns, and its database does not"
    interval: 15s
    input_series:
      - {series: 'site_down_objective_seconds{env="a"}', values: 90x60}
      - {series: 'ha_active{service="site",scope="all",holder="home",env="a"}', values: 1x60}
      - {series: 'ha_service_up{service="site",scope="cloud",env="a"}', values: 1x60}
      - {series: 'ha_service_up{service="site",scope="home",env="a"}', values: 0x12 1x48}
      - {series: 'ha_open_outage_seconds{service="site",scope="home",env="a"}', values: 0+15x12 stale}
      - {series: 'ha_service_up{service="postgres",scope="db",env="a"}', values: 0x60}
      - {series: 'ha_open_outage_seconds{service="postgres",scope="db",env="a"}', values: 0+15x60}
      - {series: 'ha_rto_objective_seconds{service="postgres",scope="db",env="a"}', values: 120x60}
      - {series: 'postgres_ha_member_up{pg_cluster="db",target_site="home",env="a"}', values: 0x60}
      - {series: 'ha_cause_info{service="postgres",scope="db",who="pgc1",cause="only_by_hand",env="a"}', values: 1x60}
    promql_expr_test:
      - eval_time: 4m
        expr: 'count by (env, alertname, target_site) (ALERTS{alertname=~"SiteDown|PostgresPromoteByHand|PostgresNoLeader",alertstate="firing"})'
        exp_samples:
          - {labels: '{env="a",alertname="SiteDown",target_site="home"}', value: 1}
          - {labels: '{env="a",alertname="PostgresPromoteByHand",target_site="home"}', value: 1}
      - eval_time: 6m
        expr: 'count by (env, alertname, target_site) (ALERTS{alertname=~"SiteDown|PostgresPromoteByHand|PostgresNoLeader",alertstate="firing"})'
        exp_samples:
          - {labels: '{env="a",alertname="PostgresPromoteByHand"}', value: 1}

  - name: "PostgresPromoteByHand: does not wait if the site responds with errors"
    interval: 15s
    input_series:
      - {series: 'site_down_objective_seconds{env="a"}', values: 90x60}
      - {series: 'ha_active{service="site",scope="all",holder="home",env="a"}', values: 1x60}
      - {series: 'ha_service_up{service="site",scope="cloud",env="a"}', values: 1x60}
      - {series: 'ha_service_up{service="site",scope="home",env="a"}', values: 0x60}
      - {series: 'ha_open_outage_seconds{service="site",scope="home",env="a"}', values: 0+15x60}
      - {series: 'ha_service_up{service="postgres",scope="db",env="a"}', values: 1 0x59}
      - {series: 'ha_open_outage_seconds{service="postgres",scope="db",env="a"}', values: 0+15x60}
      - {series: 'ha_rto_objective_seconds{service="postgres",scope="db",env="a"}', values: 120x60}
      - {series: 'postgres_ha_member_up{pg_cluster="db",target_site="home",env="a"}', values: 0x60}
      - {series: 'ha_cause_info{service="postgres",scope="db",who="pgc1",cause="only_by_hand",env="a"}', values: 1x60}
      - {series: 'site_http_status_code{target_site="home",check="public",env="a"}', values: 503x60}
      - {series: 'ha_rto_objective_seconds{service="site",scope="all",env="a"}', values: 300x60}
    promql_expr_test:
      - eval_time: 30s
        expr: 'count by (env, alertname, target_site) (ALERTS{alertname=~"SiteDown|PostgresPromoteByHand|PostgresNoLeader",alertstate="firing"})'
        exp_samples:
          - {labels: '{env="a",alertname="PostgresPromoteByHand"}', value: 1}
      - eval_time: 4m
        expr: 'count by (env, alertname, target_site) (ALERTS{alertname=~"SiteDown|PostgresPromoteByHand|PostgresNoLeader",alertstate="firing"})'
        exp_samples:
          - {labels: '{env="a",alertname="PostgresPromoteByHand"}', value: 1}

  - name: "PostgresPromoteByHand: pages by itself after the objective if the leader's site is not the active one"
    interval: 15s
    input_series:
      - {series: 'site_down_objective_seconds{env="a"}', values: 90x60}
      - {series: 'ha_active{service="site",scope="all",holder="cloud",env="a"}', values: 1x60}
      - {series: 'ha_service_up{service="site",scope="cloud",env="a"}', values: 1x60}
      - {series: 'ha_service_up{service="site",scope="home",env="a"}', values: 0x60}
      - {series: 'ha_open_outage_seconds{service="site",scope="home",env="a"}', values: 0+15x60}
      - {series: 'ha_service_up{service="postgres",scope="db",env="a"}', values: 0x60}
      - {series: 'ha_open_outage_seconds{service="postgres",scope="db",env="a"}', values: 0+15x60}
      - {series: 'ha_rto_objective_seconds{service="postgres",scope="db",env="a"}', values: 120x60}
      - {series: 'postgres_ha_member_up{pg_cluster="db",target_site="home",env="a"}', values: 0x60}
      - {series: 'ha_cause_info{service="postgres",scope="db",who="pgc1",cause="only_by_hand",env="a"}', values: 1x60}
    promql_expr_test:
      - eval_time: 90s
        expr: 'count by (env, alertname, target_site) (ALERTS{alertname=~"SiteDown|PostgresPromoteByHand|PostgresNoLeader",alertstate="firing"})'
      - eval_time: 2m
        expr: 'count by (env, alertname, target_site) (ALERTS{alertname=~"SiteDown|PostgresPromoteByHand|PostgresNoLeader",alertstate="firing"})'
        exp_samples:
          - {labels: '{env="a",alertname="PostgresPromoteByHand"}', value: 1}

  - name: "PostgresNoLeader: a standby site that has long been down does not delay it"
    interval: 15s
    input_series:
      - {series: 'site_down_objective_seconds{env="a"}', values: 90x60}
      - {series: 'ha_active{service="site",scope="all",holder="cloud",env="a"}', values: 1x60}
      - {series: 'ha_service_up{service="site",scope="cloud",env="a"}', values: 1x60}
      - {series: 'ha_service_up{service="site",scope="home",env="a"}', values: 0x60}
      - {series: 'ha_open_outage_seconds{service="site",scope="home",env="a"}', values: 0+15x60}
      - {series: 'postgres_ha_member_up{pg_cluster="db",target_site="home",env="a"}', values: 0x60}
      - {series: 'ha_rto_objective_seconds{service="postgres",scope="db",env="a"}', values: 120x60}
      - {series: 'ha_service_up{service="postgres",scope="db",env="a"}', values: 1x19 0x40}
      - {series: 'ha_open_outage_seconds{service="postgres",scope="db",env="a"}', values: _x20 0+15x40}
    promql_expr_test:
      - eval_time: 330s
        expr: 'count by (env) (ALERTS{alertname="PostgresNoLeader",alertstate="firing"})'
        exp_samples:
          - {labels: '{env="a"}', value: 1}

  - name: "PostgresNoLeader: pages while the standby is lost, and the state of the active site is unknown"
    interval: 15s
    input_series:
      - {series: 'ha_service_up{service="postgres",scope="db",env="a"}', values: 0x60}
      - {series: 'ha_open_outage_seconds{service="postgres",scope="db",env="a"}', values: 0+15x60}
      - {series: 'ha_rto_objective_seconds{service="postgres",scope="db",env="a"}', values: 120x60}
      - {series: 'ALERTS{alertname="SiteLost",alertstate="firing",others="fail",target_site="cloud",pg_cluster="db",env="a"}', values: 1x60}
    promql_expr_test:
      - eval_time: 30s
        expr: 'count by (env) (ALERTS{alertname="PostgresNoLeader",alertstate="firing"})'
        exp_samples:
          - {labels: '{env="a"}', value: 1}

  - name: "RedisNoMaster: a master that fails long after the site has its own page"
    interval: 15s
    input_series:
      - {series: 'site_down_objective_seconds{env="a"}', values: 90x60}
      - {series: 'ha_active{service="site",scope="all",holder="home",env="a"}', values: 1x60}
      - {series: 'ha_service_up{service="site",scope="cloud",env="a"}', values: 1x60}
      - {series: 'ha_service_up{service="site",scope="home",env="a"}', values: 0x60}
      - {series: 'ha_open_outage_seconds{service="site",scope="home",env="a"}', values: 0+15x60}
      - {series: 'ha_rto_objective_seconds{service="redis",scope="m",env="a"}', values: 10x60}
      - {series: 'ha_active{service="redis",scope="m",holder="1",env="a"}', values: 1x60}
      - {series: 'ha_holder_info{service="redis",scope="m",holder="1",target_site="home",env="a"}', values: 1x60}
      - {series: 'ha_holder_info{service="redis",scope="m",holder="2",target_site="cloud",env="a"}', values: 1x60}
      - {series: 'ha_service_up{service="redis",scope="m",env="a"}', values: 1x19 0x40}
      - {series: 'ha_open_outage_seconds{service="redis",scope="m",env="a"}', values: _x20 0+15x40}
    promql_expr_test:
      - eval_time: 330s
        expr: 'count by (env, alertname, target_site) (ALERTS{alertname=~"SiteDown|RedisNoMaster",alertstate="firing"})'
        exp_samples:
          - {labels: '{env="a",alertname="SiteDown",target_site="home"}', value: 1}
          - {labels: '{env="a",alertname="RedisNoMaster"}', value: 1}

  - name: "RedisFailoverNotPossible: a has lost its failover with the site, and b only later"
    interval: 15s
    input_series:
      - {series: 'ALERTS{alertname="SiteLost",alertstate="firing",target_site="cloud",master_name="m",env="a"}', values: _x3 1x60}
      - {series: 'ALERTS_FOR_STATE{alertname="SiteLost",target_site="cloud",master_name="m",env="a"}', values: _x3 45x60}
      - {series: 'ALERTS{alertname="SiteLost",alertstate="firing",target_site="cloud",master_name="m",env="b"}', values: _x3 1x60}
      - {series: 'ALERTS_FOR_STATE{alertname="SiteLost",target_site="cloud",master_name="m",env="b"}', values: _x3 45x60}
      - {series: 'redis_sentinel_failover_possible{master_name="m",env="a"}', values: 1x2 0x60}
      - {series: 'redis_sentinel_failover_possible{master_name="m",env="b"}', values: 1x19 0x40}
      - {series: 'ha_service_up{service="redis",scope="m",env="a"}', values: 1x60}
      - {series: 'ha_service_up{service="redis",scope="m",env="b"}', values: 1x60}
    promql_expr_test:
      - eval_time: 4m
        expr: 'count by (env) (ALERTS{alertname="RedisFailoverNotPossible",alertstate="firing"})'
      - eval_time: 7m
        expr: 'count by (env) (ALERTS{alertname="RedisFailoverNotPossible",alertstate="firing"})'
        exp_samples:
          - {labels: '{env="b"}', value: 1}
      - eval_time: 14m
        expr: 'count by (env) (ALERTS{alertname="RedisFailoverNotPossible",alertstate="firing"})'
        exp_samples:
          - {labels: '{env="b"}', value: 1}

  - name: "PostgresReplicationLag: the standby of a catches up after a broken link, and that of b does not"
    interval: 15s
    input_series:
      - {series: 'ALERTS{alertname="SiteLinkDown",alertstate="firing",target_site="cloud",env="a"}', values: 1x11 stale}
      - {series: 'ALERTS{alertname="SiteLinkDown",alertstate="firing",target_site="cloud",env="b"}', values: 1x11 stale}
      - {series: 'postgres_ha_replication_lag_objective_seconds{pg_cluster="db",env="a"}', values: 10x60}
      - {series: 'postgres_ha_replication_lag_objective_seconds{pg_cluster="db",env="b"}', values: 10x60}
      - {series: 'postgres_ha_member_up{pg_cluster="db",target_site="cloud",member="c",env="a"}', values: 1x60}
      - {series: 'postgres_ha_member_up{pg_cluster="db",target_site="cloud",member="c",env="b"}', values: 1x60}
      - {series: 'postgres_ha_replication_lag_seconds{pg_cluster="db",target_site="cloud",member="c",env="a"}', values: 300x8 0x50}
      - {series: 'postgres_ha_replication_lag_seconds{pg_cluster="db",target_site="cloud",member="c",env="b"}', values: 300x60}
    promql_expr_test:
      - eval_time: 2m
        expr: 'count by (env) (ALERTS{alertname="PostgresReplicationLag",alertstate="firing"})'
      - eval_time: 5m
        expr: 'count by (env) (ALERTS{alertname="PostgresReplicationLag",alertstate="firing"})'
        exp_samples:
          - {labels: '{env="b"}', value: 1}

  - name: "PostgresNoLeader: SitesDown is the only page if no site is left"
    interval: 15s
    input_series:
      - {series: 'site_down_objective_seconds{env="a"}', values: 90x60}
      - {series: 'ha_service_up{service="site",scope="home",env="a"}', values: 0x60}
      - {series: 'ha_open_outage_seconds{service="site",scope="home",env="a"}', values: 0+15x60}
      - {series: 'ha_service_up{service="postgres",scope="db",env="a"}', values: 0x60}
      - {series: 'ha_open_outage_seconds{service="postgres",scope="db",env="a"}', values: 0+15x60}
      - {series: 'ha_rto_objective_seconds{service="postgres",scope="db",env="a"}', values: 120x60}
      - {series: 'postgres_ha_member_state{pg_cluster="db",target_site="home",state="timeout",env="a"}', values: 1x60}
      - {series: 'postgres_ha_member_up{pg_cluster="db",target_site="home",env="a"}', values: 0x60}
    promql_expr_test:
      - eval_time: 4m
        expr: 'count by (env, alertname) (ALERTS{alertname=~"SitesDown|PostgresNoLeader",alertstate="firing"})'
        exp_samples:
          - {labels: '{env="a",alertname="SitesDown"}', value: 1}
      - {eval_time: 4m, expr: 'ALERTS{alertname="SiteLost",others="work"}'}

  - name: "RedisNoMaster: begins and ends with SiteDown if a replica on the other site is not promoted"
    interval: 15s
    input_series:
      - {series: 'site_down_objective_seconds{env="a"}', values: 90x60}
      - {series: 'ha_active{service="site",scope="all",holder="home",env="a"}', values: 1x60}
      - {series: 'ha_service_up{service="site",scope="cloud",env="a"}', values: 1x60}
      - {series: 'ha_service_up{service="site",scope="home",env="a"}', values: 0x18 1x42}
      - {series: 'ha_open_outage_seconds{service="site",scope="home",env="a"}', values: 0+15x18 stale}
      - {series: 'ha_service_up{service="redis",scope="m",env="a"}', values: 0x16 1x44}
      - {series: 'ha_open_outage_seconds{service="redis",scope="m",env="a"}', values: 0+15x16 stale}
      - {series: 'ha_rto_objective_seconds{service="redis",scope="m",env="a"}', values: 10x60}
      - {series: 'ha_active{service="redis",scope="m",holder="1",env="a"}', values: 1x60}
      - {series: 'ha_holder_info{service="redis",scope="m",holder="1",target_site="home",env="a"}', values: 1x60}
      - {series: 'ha_holder_info{service="redis",scope="m",holder="2",target_site="cloud",env="a"}', values: 1x60}
    promql_expr_test:
      - eval_time: 90s
        expr: 'count by (env, alertname, target_site) (ALERTS{alertname=~"SiteDown|RedisNoMaster",alertstate="firing"})'
      - eval_time: 105s
        expr: 'count by (env, alertname, target_site) (ALERTS{alertname=~"SiteDown|RedisNoMaster",alertstate="firing"})'
        exp_samples:
          - {labels: '{env="a",alertname="SiteDown",target_site="home"}', value: 1}
          - {labels: '{env="a",alertname="RedisNoMaster",target_site="home"}', value: 1}
      - eval_time: 390s
        expr: 'count by (env, alertname, target_site) (ALERTS{alertname=~"SiteDown|RedisNoMaster",alertstate="firing"})'
        exp_samples:
          - {labels: '{env="a",alertname="SiteDown",target_site="home"}', value: 1}
          - {labels: '{env="a",alertname="RedisNoMaster",target_site="home"}', value: 1}
      - eval_time: 8m
        expr: 'count by (env, alertname, target_site) (ALERTS{alertname=~"SiteDown|RedisNoMaster",alertstate="firing"})'
      - eval_time: 8m
        expr: 'sum(count_over_time(ALERTS{alertname="RedisNoMaster"}[8m])) != sum(count_over_time(ALERTS{alertname="SiteDown"}[8m]))'

  - name: "PostgresPromoteByHand and RedisNoMaster: each fires once, by itself, if SiteDown is seen late, as under vmalert"
    interval: 15s
    input_series:
      - {series: 'ALERTS{alertname="SiteDown",alertstate="firing",target_site="home",env="a"}', values: 1x1}
      - {series: 'ha_open_outage_seconds{service="site",scope="home",env="a"}', values: 0+15x10}
      - {series: 'ha_service_up{service="postgres",scope="db",env="a"}', values: 0x10}
      - {series: 'ha_open_outage_seconds{service="postgres",scope="db",env="a"}', values: 0+15x10}
      - {series: 'ha_rto_objective_seconds{service="postgres",scope="db",env="a"}', values: 120x10}
      - {series: 'postgres_ha_member_up{pg_cluster="db",target_site="home",env="a"}', values: 0x10}
      - {series: 'ha_cause_info{service="postgres",scope="db",who="pgc1",cause="only_by_hand",env="a"}', values: 1x10}
      - {series: 'ha_service_up{service="redis",scope="m",env="a"}', values: 0x10}
      - {series: 'ha_open_outage_seconds{service="redis",scope="m",env="a"}', values: 0+15x10}
      - {series: 'ha_rto_objective_seconds{service="redis",scope="m",env="a"}', values: 10x10}
      - {series: 'ha_holder_info{service="redis",scope="m",holder="1",target_site="home",env="a"}', values: 1x10}
      - {series: 'ha_holder_info{service="redis",scope="m",holder="2",target_site="cloud",env="a"}', values: 1x10}
    promql_expr_test:
      - eval_time: 90s
        expr: 'count by (env, alertname, target_site) (ALERTS{alertname=~"PostgresPromoteByHand|RedisNoMaster",alertstate="firing"})'
        exp_samples:
          - {labels: '{env="a",alertname="PostgresPromoteByHand"}', value: 1}
          - {labels: '{env="a",alertname="RedisNoMaster"}', value: 1}

  - name: "PostgresPromoteByHand: a SiteDown that is seen late ends the wait after a clean shutdown, but only on its own site"
    interval: 15s
    input_series:
      - {series: 'ALERTS{alertname="SiteDown",alertstate="firing",target_site="home",env="a"}', values: 1x1}
      - {series: 'ha_service_up{service="site",scope="home",env="a"}', values: 0x10}
      - {series: 'ha_service_up{service="site",scope="cloud",env="a"}', values: 0x10}
      - {series: 'site_http_status_code{check="public",target_site="home",env="a"}', values: 503x10}
      - {series: 'site_http_status_code{check="public",target_site="cloud",env="a"}', values: 503x10}
      - {series: 'ha_service_up{service="postgres",scope="lost",env="a"}', values: 0x10}
      - {series: 'ha_open_outage_seconds{service="postgres",scope="lost",env="a"}', values: 0+15x10}
      - {series: 'ha_rto_objective_seconds{service="postgres",scope="lost",env="a"}', values: 300x10}
      - {series: 'postgres_ha_member_up{pg_cluster="lost",target_site="home",env="a"}', values: 0x10}
      - {series: 'ha_cause_info{service="postgres",scope="lost",cause="only_by_hand",env="a"}', values: 1x10}
      - {series: 'ha_cause_info{service="postgres",scope="lost",cause="shut_down",env="a"}', values: 1x10}
      - {series: 'ha_service_up{service="postgres",scope="restarted",env="a"}', values: 0x10}
      - {series: 'ha_open_outage_seconds{service="postgres",scope="restarted",env="a"}', values: 0+15x10}
      - {series: 'ha_rto_objective_seconds{service="postgres",scope="restarted",env="a"}', values: 300x10}
      - {series: 'postgres_ha_member_up{pg_cluster="restarted",target_site="cloud",env="a"}', values: 0x10}
      - {series: 'ha_cause_info{service="postgres",scope="restarted",cause="only_by_hand",env="a"}', values: 1x10}
      - {series: 'ha_cause_info{service="postgres",scope="restarted",cause="shut_down",env="a"}', values: 1x10}
    promql_expr_test:
      - eval_time: 90s
        expr: 'count by (env, scope, target_site) (ALERTS{alertname="PostgresPromoteByHand",alertstate="firing"})'
        exp_samples:
          - {labels: '{env="a",scope="lost"}', value: 1}

  - name: "PostgresPromoteByHand: a clean restart raises no page while SiteDown still fires for a site that has returned"
    interval: 15s
    input_series:
      - {series: 'site_down_objective_seconds{env="a"}', values: 90x60}
      - {series: 'ha_active{service="site",scope="all",holder="home",env="a"}', values: 1x60}
      - {series: 'ha_service_up{service="site",scope="cloud",env="a"}', values: 1x60}
      - {series: 'ha_service_up{service="site",scope="home",env="a"}', values: 0x11 1x48}
      - {series: 'ha_open_outage_seconds{service="site",scope="home",env="a"}', values: 0+15x11 stale}
      - {series: 'ha_service_up{service="postgres",scope="db",env="a"}', values: 1x13 0x4 1x41}
      - {series: 'postgres_ha_member_up{pg_cluster="db",target_site="home",env="a"}', values: 1x13 0x4 1x41}
      - {series: 'ha_open_outage_seconds{service="postgres",scope="db",env="a"}', values: _x14 0+15x4 stale}
      - {series: 'ha_rto_objective_seconds{service="postgres",scope="db",env="a"}', values: 120x60}
      - {series: 'ha_cause_info{service="postgres",scope="db",cause="only_by_hand",env="a"}', values: _x14 1x4 stale}
      - {series: 'ha_cause_info{service="postgres",scope="db",cause="shut_down",env="a"}', values: _x14 1x4 stale}
    promql_expr_test:
      - eval_time: 270s
        expr: 'count by (env, alertname, target_site) (ALERTS{alertname=~"SiteDown|PostgresPromoteByHand",alertstate="firing"})'
        exp_samples:
          - {labels: '{env="a",alertname="SiteDown",target_site="home"}', value: 1}

  - name: "PostgresPromoteByHand: a database that stays down after its site's reboot pages again only after its RTO"
    interval: 15s
    input_series:
      - {series: 'site_down_objective_seconds{env="a"}', values: 90x60}
      - {series: 'ha_active{service="site",scope="all",holder="home",env="a"}', values: 1x60}
      - {series: 'ha_service_up{service="site",scope="cloud",env="a"}', values: 1x60}
      - {series: 'ha_service_up{service="site",scope="home",env="a"}', values: 0x11 1x48}
      - {series: 'ha_open_outage_seconds{service="site",scope="home",env="a"}', values: 0+15x11 stale}
      - {series: 'ha_service_up{service="postgres",scope="db",env="a"}', values: 0x60}
      - {series: 'postgres_ha_member_up{pg_cluster="db",target_site="home",env="a"}', values: 0x60}
      - {series: 'ha_open_outage_seconds{service="postgres",scope="db",env="a"}', values: 0+15x60}
      - {series: 'ha_rto_objective_seconds{service="postgres",scope="db",env="a"}', values: 600x60}
      - {series: 'ha_cause_info{service="postgres",scope="db",cause="only_by_hand",env="a"}', values: 1x60}
      - {series: 'ha_cause_info{service="postgres",scope="db",cause="shut_down",env="a"}', values: 1x60}
    promql_expr_test:
      - eval_time: 6m
        expr: 'count by (env, alertname, target_site) (ALERTS{alertname=~"SiteDown|PostgresPromoteByHand",alertstate="firing"})'
      - eval_time: 12m
        expr: 'count by (env, alertname, target_site) (ALERTS{alertname=~"SiteDown|PostgresPromoteByHand",alertstate="firing"})'
        exp_samples:
          - {labels: '{env="a",alertname="PostgresPromoteByHand"}', value: 1}

  - name: "A short break raises no page while the last good response to the site's own exporter remains"
    interval: 15s
    input_series:
      - {series: 'site_down_objective_seconds{env="a"}', values: 90x60}
      - {series: 'ha_active{service="site",scope="all",holder="home",env="a"}', values: 1x60}
      - {series: 'ha_service_up{service="site",scope="cloud",env="a"}', values: 1x60}
      - {series: 'ha_service_up{service="site",scope="home",env="a"}', values: 0x4 1x56}
      - {series: 'ha_open_outage_seconds{service="site",scope="home",env="a"}', values: 0+15x4 stale}
      - {series: 'ha_service_up{service="postgres",scope="db",env="a"}', values: 0x4 1x56}
      - {series: 'ha_open_outage_seconds{service="postgres",scope="db",env="a"}', values: 0+15x4 stale}
      - {series: 'ha_rto_objective_seconds{service="postgres",scope="db",env="a"}', values: 120x60}
      - {series: 'postgres_ha_member_up{pg_cluster="db",target_site="home",env="a"}', values: 0x4 1x56}
      - {series: 'ha_cause_info{service="postgres",scope="db",who="pgc1",cause="only_by_hand",env="a"}', values: 1x4 stale}
      - {series: 'ha_service_up{service="redis",scope="m",env="a"}', values: 0x4 1x56}
      - {series: 'ha_open_outage_seconds{service="redis",scope="m",env="a"}', values: 0+15x4 stale}
      - {series: 'ha_rto_objective_seconds{service="redis",scope="m",env="a"}', values: 10x60}
      - {series: 'ha_active{service="redis",scope="m",holder="1",env="a"}', values: 1x60}
      - {series: 'ha_holder_info{service="redis",scope="m",holder="1",target_site="home",env="a"}', values: 1x60}
      - {series: 'ha_holder_info{service="redis",scope="m",holder="2",target_site="cloud",env="a"}', values: 1x60}
      - {series: 'site_observer_info{target_site="home",instance="home",env="a"}', values: 1x4 stale}
      - {series: 'site_http_status_code{check="public",target_site="home",instance="home",env="a"}', values: 200x4 stale}
      - {series: 'site_check_up{check="public",target_site="home",instance="home",env="a"}', values: 1x4 stale}
    promql_expr_test:
      - eval_time: 1m
        expr: 'count by (env, alertname) (ALERTS{alertname=~"PostgresPromoteByHand|RedisNoMaster",alertstate="firing"})'

  - name: "The databases do not wait for SiteDown if the site responds to its own exporter with an error"
    interval: 15s
    input_series:
      - {series: 'site_down_objective_seconds{env="a"}', values: 90x60}
      - {series: 'ha_active{service="site",scope="all",holder="home",env="a"}', values: 1x60}
      - {series: 'ha_service_up{service="site",scope="cloud",env="a"}', values: 1x60}
      - {series: 'ha_service_up{service="site",scope="home",env="a"}', values: 0x4 1x56}
      - {series: 'ha_open_outage_seconds{service="site",scope="home",env="a"}', values: 0+15x4 stale}
      - {series: 'ha_service_up{service="postgres",scope="db",env="a"}', values: 0x4 1x56}
      - {series: 'ha_open_outage_seconds{service="postgres",scope="db",env="a"}', values: 0+15x4 stale}
      - {series: 'ha_rto_objective_seconds{service="postgres",scope="db",env="a"}', values: 120x60}
      - {series: 'postgres_ha_member_up{pg_cluster="db",target_site="home",env="a"}', values: 0x4 1x56}
      - {series: 'ha_cause_info{service="postgres",scope="db",who="pgc1",cause="only_by_hand",env="a"}', values: 1x4 stale}
      - {series: 'ha_service_up{service="redis",scope="m",env="a"}', values: 0x4 1x56}
      - {series: 'ha_open_outage_seconds{service="redis",scope="m",env="a"}', values: 0+15x4 stale}
      - {series: 'ha_rto_objective_seconds{service="redis",scope="m",env="a"}', values: 10x60}
      - {series: 'ha_active{service="redis",scope="m",holder="1",env="a"}', values: 1x60}
      - {series: 'ha_holder_info{service="redis",scope="m",holder="1",target_site="home",env="a"}', values: 1x60}
      - {series: 'ha_holder_info{service="redis",scope="m",holder="2",target_site="cloud",env="a"}', values: 1x60}
      - {series: 'site_observer_info{target_site="home",instance="home",env="a"}', values: 1x4 stale}
      - {series: 'site_http_status_code{check="public",target_site="home",instance="home",env="a"}', values: 503x4 stale}
      - {series: 'site_check_up{check="public",target_site="home",instance="home",env="a"}', values: 0x4 stale}
    promql_expr_test:
      - eval_time: 1m
        expr: 'count by (env, alertname) (ALERTS{alertname=~"PostgresPromoteByHand|RedisNoMaster",alertstate="firing"})'
        exp_samples:
          - {labels: '{env="a",alertname="PostgresPromoteByHand"}', value: 1}
          - {labels: '{env="a",alertname="RedisNoMaster"}', value: 1}

  - name: "RedisNoMaster: a Redis that is lost with its only site raises no page while that good response remains"
    interval: 15s
    input_series:
      - {series: 'site_down_objective_seconds{env="a"}', values: 15x60}
      - {series: 'ha_active{service="site",scope="all",holder="home",env="a"}', values: 1x60}
      - {series: 'ha_service_up{service="site",scope="cloud",env="a"}', values: 1x60}
      - {series: 'ha_service_up{service="site",scope="home",env="a"}', values: 0x4 1x56}
      - {series: 'ha_open_outage_seconds{service="site",scope="home",env="a"}', values: 0+15x4 stale}
      - {series: 'ha_service_up{service="redis",scope="m",env="a"}', values: 0x4 1x56}
      - {series: 'ha_open_outage_seconds{service="redis",scope="m",env="a"}', values: 0+15x4 stale}
      - {series: 'ha_rto_objective_seconds{service="redis",scope="m",env="a"}', values: 10x60}
      - {series: 'ha_active{service="redis",scope="m",holder="1",env="a"}', values: 1x60}
      - {series: 'ha_holder_info{service="redis",scope="m",holder="1",target_site="home",env="a"}', values: 1x60}
      - {series: 'site_observer_info{target_site="home",instance="home",env="a"}', values: 1x3 stale}
      - {series: 'site_http_status_code{check="public",target_site="home",instance="home",env="a"}', values: 200x3 stale}
      - {series: 'site_check_up{check="public",target_site="home",instance="home",env="a"}', values: 1x3 stale}
    promql_expr_test:
      - eval_time: 1m
        expr: 'count_over_time(ALERTS{alertname="RedisNoMaster",alertstate="firing"}[2m])'

  - name: "RedisNoMaster pages if its only site is down from outside, but keeps passing its own exporter's check"
    interval: 15s
    input_series:
      - {series: 'site_down_objective_seconds{env="a"}', values: 90x60}
      - {series: 'ha_active{service="site",scope="all",holder="home",env="a"}', values: 1x60}
      - {series: 'ha_service_up{service="site",scope="cloud",env="a"}', values: 1x60}
      - {series: 'ha_service_up{service="site",scope="home",env="a"}', values: 0x60}
      - {series: 'ha_open_outage_seconds{service="site",scope="home",env="a"}', values: 0+15x60}
      - {series: 'ha_service_up{service="redis",scope="m",env="a"}', values: 0x60}
      - {series: 'ha_open_outage_seconds{service="redis",scope="m",env="a"}', values: 0+15x60}
      - {series: 'ha_rto_objective_seconds{service="redis",scope="m",env="a"}', values: 10x60}
      - {series: 'ha_active{service="redis",scope="m",holder="1",env="a"}', values: 1x60}
      - {series: 'ha_holder_info{service="redis",scope="m",holder="1",target_site="home",env="a"}', values: 1x60}
      - {series: 'site_observer_info{target_site="home",instance="home",env="a"}', values: 1x60}
      - {series: 'site_http_status_code{check="public",target_site="home",instance="home",env="a"}', values: 200x60}
      - {series: 'site_check_up{check="public",target_site="home",instance="home",env="a"}', values: 1x60}
    promql_expr_test:
      - eval_time: 2m
        expr: 'count by (env, alertname) (ALERTS{alertname="RedisNoMaster",alertstate="firing"})'
        exp_samples:
          - {labels: '{env="a",alertname="RedisNoMaster"}', value: 1}
