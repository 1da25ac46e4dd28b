# A host that has just returned, and one that has lost its own network.
rule_files: [../../alerts/site-probe.yml, ../../alerts/postgres-ha.yml, ../../alerts/redis-sentinel.yml, ../../alerts/pihole.yml, addresses.rules]
evaluation_interval: 15s
tests:
  - name: "PostgresNoLeader: after a boot the leader of a starts in time, and that of b does not"
    interval: 15s
    input_series:
      - {series: 'ha_service_up{service="postgres",scope="db",env="a"}', values: _x8 0x2 1x30}
      - {series: 'ha_open_outage_seconds{service="postgres",scope="db",env="a"}', values: _x8 130+15x2 stale}
      - {series: 'ha_service_up{service="postgres",scope="db",env="b"}', values: _x8 0x20 1x30}
      - {series: 'ha_open_outage_seconds{service="postgres",scope="db",env="b"}', values: _x8 130+15x20 stale}
      - {series: 'ha_rto_objective_seconds{service="postgres",scope="db",env="a"}', values: 120x60}
      - {series: 'ha_rto_objective_seconds{service="postgres",scope="db",env="b"}', values: 120x60}
    promql_expr_test:
      - eval_time: 150s
        expr: 'count by (env) (ALERTS{alertname="PostgresNoLeader",alertstate="firing"})'
      - eval_time: 4m
        expr: 'count by (env) (ALERTS{alertname="PostgresNoLeader",alertstate="firing"})'
        exp_samples:
          - {labels: '{env="b"}', value: 1}

  - name: "PostgresNoLeader: a page that has begun continues after a gap in the scrapes"
    interval: 15s
    input_series:
      - {series: 'ha_rto_objective_seconds{service="postgres",scope="db",env="a"}', values: 120x60}
      - {series: 'ha_service_up{service="postgres",scope="db",env="a"}', values: 0x8 _x10 0x20}
      - {series: 'ha_open_outage_seconds{service="postgres",scope="db",env="a"}', values: 0+15x8 _x10 285+15x20}
    promql_expr_test:
      - eval_time: 330s
        expr: 'count by (env) (ALERTS{alertname="PostgresNoLeader",alertstate="firing"})'
        exp_samples:
          - {labels: '{env="a"}', value: 1}

  - name: "PostgresNoLeader: two exporters that are scraped in turn, each once a minute, do not hold it back"
    interval: 15s
    input_series:
      - {series: 'ha_rto_objective_seconds{service="postgres",scope="db",env="a"}', values: 120x60}
      - {series: 'ha_service_up{service="postgres",scope="db",env="a"}', values: 0x60}
      - {series: 'ha_cause_info{service="postgres",scope="db",cause="shut_down",env="a"}', values: 1x60}
      - {series: 'ha_open_outage_seconds{service="postgres",scope="db",instance="x",env="a"}', values: 0 _x3 60 _x3 120 _x3 180 _x3 240 _x3 300 _x3 360}
      - {series: 'ha_open_outage_seconds{service="postgres",scope="db",instance="y",env="a"}', values: _x2 30 _x3 90 _x3 150 _x3 210 _x3 270 _x3 330 _x3 390}
    promql_expr_test:
      - eval_time: 4m
        expr: 'count by (env) (ALERTS{alertname="PostgresNoLeader",alertstate="firing"})'
        exp_samples:
          - {labels: '{env="a"}', value: 1}

  - name: "RedisNoMaster: after a boot the master of a starts in time, and that of b does not"
    interval: 15s
    input_series:
      - {series: 'ha_service_up{service="redis",scope="m",env="a"}', values: _x8 0x2 1x30}
      - {series: 'ha_open_outage_seconds{service="redis",scope="m",env="a"}', values: _x8 130+15x2 stale}
      - {series: 'ha_service_up{service="redis",scope="m",env="b"}', values: _x8 0x20 1x30}
      - {series: 'ha_open_outage_seconds{service="redis",scope="m",env="b"}', values: _x8 130+15x20 stale}
      - {series: 'ha_rto_objective_seconds{service="redis",scope="m",env="a"}', values: 10x60}
      - {series: 'ha_rto_objective_seconds{service="redis",scope="m",env="b"}', values: 10x60}
    promql_expr_test:
      - eval_time: 150s
        expr: 'count by (env) (ALERTS{alertname="RedisNoMaster",alertstate="firing"})'
      - eval_time: 4m
        expr: 'count by (env) (ALERTS{alertname="RedisNoMaster",alertstate="firing"})'
        exp_samples:
          - {labels: '{env="b"}', value: 1}

  - name: "SiteDown: after a boot the site of a starts in time, and that of b does not"
    interval: 15s
    input_series:
      - {series: 'site_down_objective_seconds{env="a"}', values: 90x60}
      - {series: 'site_down_objective_seconds{env="b"}', values: 90x60}
      - {series: 'ha_active{service="site",scope="all",holder="home",env="a"}', values: 1x60}
      - {series: 'ha_active{service="site",scope="all",holder="home",env="b"}', values: 1x60}
      - {series: 'ha_service_up{service="site",scope="cloud",env="a"}', values: 1x60}
      - {series: 'ha_service_up{service="site",scope="cloud",env="b"}', values: 1x60}
      - {series: 'ha_service_up{service="site",scope="home",env="a"}', values: _x8 0x2 1x30}
      - {series: 'ha_open_outage_seconds{service="site",scope="home",env="a"}', values: _x8 130+15x2 stale}
      - {series: 'ha_service_up{service="site",scope="home",env="b"}', values: _x8 0x20 1x30}
      - {series: 'ha_open_outage_seconds{service="site",scope="home",env="b"}', values: _x8 130+15x20 stale}
    promql_expr_test:
      - eval_time: 150s
        expr: 'count by (env) (ALERTS{alertname="SiteDown",alertstate="firing"})'
      - eval_time: 4m
        expr: 'count by (env) (ALERTS{alertname="SiteDown",alertstate="firing"})'
        exp_samples:
          - {labels: '{env="b"}', value: 1}

  - name: "SitesDown: after a boot the only site of a starts in time, and that of b does not"
    interval: 15s
    input_series:
      - {series: 'site_down_objective_seconds{env="a"}', values: 90x60}
      - {series: 'site_down_objective_seconds{env="b"}', values: 90x60}
      - {series: 'ha_service_up{service="site",scope="home",env="a"}', values: _x8 0x2 1x30}
      - {series: 'ha_open_outage_seconds{service="site",scope="home",env="a"}', values: _x8 130+15x2 stale}
      - {series: 'ha_service_up{service="site",scope="home",env="b"}', values: _x8 0x20 1x30}
      - {series: 'ha_open_outage_seconds{service="site",scope="home",env="b"}', values: _x8 130+15x20 stale}
    promql_expr_test:
      - eval_time: 150s
        expr: 'count by (env) (ALERTS{alertname="SitesDown",alertstate="firing"})'
      - eval_time: 4m
        expr: 'count by (env) (ALERTS{alertname="SitesDown",alertstate="firing"})'
        exp_samples:
          - {labels: '{env="b"}', value: 1}

  - name: "SiteFailoverOverdue: after a boot the site of a starts in time, and that of b does not"
    interval: 15s
    input_series:
      - {series: 'site_down_objective_seconds{env="a"}', values: 90x60}
      - {series: 'site_down_objective_seconds{env="b"}', values: 90x60}
      - {series: 'ha_active{service="site",scope="all",holder="home",env="a"}', values: 1x60}
      - {series: 'ha_active{service="site",scope="all",holder="home",env="b"}', values: 1x60}
      - {series: 'ha_service_up{service="site",scope="cloud",env="a"}', values: 1x60}
      - {series: 'ha_service_up{service="site",scope="cloud",env="b"}', values: 1x60}
      - {series: 'ha_service_up{service="site",scope="home",env="a"}', values: _x8 0x2 1x30}
      - {series: 'ha_open_outage_seconds{service="site",scope="home",env="a"}', values: _x8 130+15x2 stale}
      - {series: 'ha_service_up{service="site",scope="home",env="b"}', values: _x8 0x20 1x30}
      - {series: 'ha_open_outage_seconds{service="site",scope="home",env="b"}', values: _x8 130+15x20 stale}
      - {series: 'site_failover_overdue_objective_seconds{env="a"}', values: 10x60}
      - {series: 'site_failover_overdue_objective_seconds{env="b"}', values: 10x60}
      - {series: 'site_failover_expected_timestamp_seconds{target_site="home",env="a"}', values: _x8 90x2 stale}
      - {series: 'site_failover_expected_timestamp_seconds{target_site="home",env="b"}', values: _x8 90x20}
    promql_expr_test:
      - eval_time: 150s
        expr: 'count by (env) (ALERTS{alertname="SiteFailoverOverdue",alertstate="firing"})'
      - eval_time: 4m
        expr: 'count by (env) (ALERTS{alertname="SiteFailoverOverdue",alertstate="firing"})'
        exp_samples:
          - {labels: '{env="b"}', value: 1}

  - name: "SiteDown: a Prometheus that starts after DNS has moved still knows which site has failed"
    interval: 15s
    input_series:
      - {series: 'site_down_objective_seconds{env="a"}', values: 90x60}
      - {series: 'ha_active{service="site",scope="all",holder="cloud",env="a"}', values: 1x60}
      - {series: 'ha_service_up{service="site",scope="cloud",env="a"}', values: 1x60}
      - {series: 'ha_service_up{service="site",scope="home",env="a"}', values: 0x60}
      - {series: 'ha_open_outage_seconds{service="site",scope="home",env="a"}', values: 600+15x60}
      - {series: 'ha_cause_level_info{service="site",scope="home",cause_alert="SiteDown",env="a"}', values: 1x60}
    promql_expr_test:
      - eval_time: 6m
        expr: 'count by (env, alertname) (ALERTS{alertname=~"SiteDown|SiteStandbyNotReady",alertstate="firing"})'
        exp_samples:
          - {labels: '{env="a",alertname="SiteDown"}', value: 1}

  - name: "PostgresPromoteByHand: a Prometheus that starts while the link is down waits for SiteLinkDown"
    interval: 15s
    input_series:
      - {series: 'ha_service_up{service="postgres",scope="db",env="a"}', values: 0x60}
      - {series: 'ha_open_outage_seconds{service="postgres",scope="db",env="a"}', values: 600+15x60}
      - {series: 'ha_rto_objective_seconds{service="postgres",scope="db",env="a"}', values: 120x60}
      - {series: 'postgres_ha_member_up{pg_cluster="db",target_site="home",env="a"}', values: 0x60}
      - {series: 'ha_cause_info{service="postgres",scope="db",who="pgc1",cause="only_by_hand",env="a"}', values: 1x60}
      - {series: 'ha_cause_info{service="postgres",scope="db",who="home",cause="site_silent",env="a"}', values: 1x60}
      - {series: 'ha_service_up{service="site",scope="home",env="a"}', values: _x2 1x58}
      - {series: 'site_check_last_success_timestamp_seconds{target_site="home",check="public",env="a"}', values: _x2 25+15x58}
      - {series: 'site_check_failure_info{target_site="home",check="backend",reason="connect_timeout",env="a"}', values: _x2 1x58}
    promql_expr_test:
      - eval_time: 2m
        expr: 'count by (env, alertname) (ALERTS{alertname=~"PostgresPromoteByHand|PostgresNoLeader|SiteLinkDown",alertstate="firing"})'
        exp_samples:
          - {labels: '{env="a",alertname="SiteLinkDown"}', value: 1}

  - name: "PostgresWeakened: a forecast from before a power failure does not count for the leader that has taken over meanwhile"
    interval: 15s
    input_series:
      - {series: 'ha_service_up{service="postgres",scope="db",env="a"}', values: 1 _x12 1x40}
      - {series: 'ha_active{service="postgres",scope="db",holder="pg1",env="a"}', values: 1 _x12 0x40}
      - {series: 'ha_active{service="postgres",scope="db",holder="pgc1",env="a"}', values: 0 _x12 1x40}
      - {series: 'ha_without{service="postgres",scope="db",by="site",gone="cloud",after="works",env="a"}', values: 1}
      - {series: 'ha_without{service="postgres",scope="db",by="site",gone="cloud",after="by_hand",env="a"}', values: _x13 1x40}
    promql_expr_test:
      - eval_time: 10m
        expr: 'count by (env) (ALERTS{alertname="PostgresWeakened",alertstate="firing"})'

  - name: "Pages on what the Internet carries: quiet in a, which has lost its own network, but not in b, which has lost another site"
    interval: 15s
    input_series:
      - {series: 'ALERTS{alertname="SiteLost",alertstate="firing",others="unknown",env="a"}', values: 1x60}
      - {series: 'ALERTS_FOR_STATE{alertname="SiteLost",others="unknown",env="a"}', values: 0x60}
      - {series: 'ALERTS{alertname="SiteLost",alertstate="firing",others="work",env="b"}', values: 1x60}
      - {series: 'ALERTS_FOR_STATE{alertname="SiteLost",others="work",env="b"}', values: 0x60}
      - {series: 'ha_look_interval_seconds{service="site",scope="cloud",env="a"}', values: 5x60}
      - {series: 'ha_look_interval_seconds{service="site",scope="cloud",env="b"}', values: 5x60}
      - {series: 'ha_look_interval_seconds{service="postgres",scope="db",env="a"}', values: 1x60}
      - {series: 'ha_look_interval_seconds{service="postgres",scope="db",env="b"}', values: 1x60}
      - {series: 'pihole_state{pihole="1",state="upstream_dead",env="a"}', values: 1x60}
      - {series: 'pihole_state{pihole="1",state="upstream_dead",env="b"}', values: 1x60}
      - {series: 'pihole_state{pihole="2",state="upstream_dead",env="a"}', values: 1x60}
      - {series: 'pihole_state{pihole="2",state="upstream_dead",env="b"}', values: 1x60}
    promql_expr_test:
      - eval_time: 3m
        expr: 'count by (env, alertname) (ALERTS{alertname=~"SiteNobodyLooking|PostgresNobodyLooking|PiholesDown",alertstate="firing"})'
        exp_samples:
          - {labels: '{env="b",alertname="SiteNobodyLooking"}', value: 1}
          - {labels: '{env="b",alertname="PostgresNobodyLooking"}', value: 1}
          - {labels: '{env="b",alertname="PiholesDown"}', value: 1}

  - name: "SiteNobodyLooking: without another Prometheus, a host that has lost its own network still pages"
    interval: 15s
    input_series:
      - {series: 'ha_look_interval_seconds{service="site",scope="cloud",env="a"}', values: 5x60}
      - {series: 'site_info{target_site="cloud",role="standby",env="a"}', values: 1x60}
      - {series: 'site_anchor_up{anchor="r",env="a"}', values: 1 0x60}
      - {series: 'ha_cause_info{service="site",scope="cloud",who="cloud",cause="own_network_fails",env="a"}', values: 1x60}
    promql_expr_test:
      - eval_time: 3m
        expr: 'count by (env, alertname) (ALERTS{alertname=~"SiteNobodyLooking|SiteLost",alertstate="firing"})'
        exp_samples:
          - {labels: '{env="a",alertname="SiteNobodyLooking"}', value: 1}
