# A lost site, a broken link to it, and a failed part of it.
rule_files: [../../alerts/site-probe.yml, ../../alerts/postgres-ha.yml, ../../alerts/redis-sentinel.yml, addresses.rules]
evaluation_interval: 15s
tests:
  - name: "SiteLinkDown: nothing arrives from a, nor from b without own checks; quiet: c is lost, another observer reaches d, in e a
      second check passes, f responds with errors, g refuses, the servers of h are missing; resolves"
    interval: 15s
    input_series:
      - {series: 'ha_service_up{service="site",scope="home",env="a"}', values: 1x60}
      - {series: 'site_check_last_success_timestamp_seconds{target_site="home",check="public",env="a"}', values: 0+15x60}
      - {series: 'postgres_ha_member_up{target_site="home",env="a"}', values: 0x60}
      - {series: 'site_check_last_success_timestamp_seconds{target_site="home",check="backend",env="a"}', values: 0+15x3 45x16 315+15x39}
      - {series: 'site_check_failure_info{target_site="home",check="backend",reason="connect_timeout",env="a"}', values: _x4 1x16 stale}
      - {series: 'ha_service_up{service="site",scope="home",env="b"}', values: 1x60}
      - {series: 'site_check_last_success_timestamp_seconds{target_site="home",check="public",env="b"}', values: 0+15x60}
      - {series: 'postgres_ha_member_state{target_site="home",state="timeout",env="b"}', values: _x4 1x16 stale}
      - {series: 'ha_cause_info{service="postgres",scope="db",who="home",cause="site_silent",env="b"}', values: _x4 1x16 stale}
      - {series: 'ha_service_up{service="site",scope="home",env="c"}', values: 1x11 0x49}
      - {series: 'site_check_last_success_timestamp_seconds{target_site="home",check="public",env="c"}', values: 0+15x3 45x57}
      - {series: 'postgres_ha_member_up{target_site="home",env="c"}', values: 0x60}
      - {series: 'site_check_last_success_timestamp_seconds{target_site="home",check="backend",env="c"}', values: 0+15x3 45x16 315+15x39}
      - {series: 'site_check_failure_info{target_site="home",check="backend",reason="connect_timeout",env="c"}', values: _x4 1x16 stale}
      - {series: 'ha_service_up{service="site",scope="home",env="d"}', values: 1x60}
      - {series: 'site_check_last_success_timestamp_seconds{target_site="home",check="public",env="d"}', values: 0+15x60}
      - {series: 'postgres_ha_member_up{target_site="home",env="d"}', values: 0x60}
      - {series: 'site_check_last_success_timestamp_seconds{target_site="home",check="backend",env="d"}', values: 0+15x3 45x16 315+15x39}
      - {series: 'site_check_failure_info{target_site="home",check="backend",reason="connect_timeout",env="d"}', values: _x4 1x16 stale}
      - {series: 'postgres_ha_member_state{target_site="home",state="primary",env="d"}', values: 1x60}
      - {series: 'ha_service_up{service="site",scope="home",env="e"}', values: 1x60}
      - {series: 'site_check_last_success_timestamp_seconds{target_site="home",check="public",env="e"}', values: 0+15x60}
      - {series: 'postgres_ha_member_up{target_site="home",env="e"}', values: 0x60}
      - {series: 'site_check_last_success_timestamp_seconds{target_site="home",check="database",env="e"}', values: 0+15x3 45x16 315+15x39}
      - {series: 'site_check_failure_info{target_site="home",check="database",reason="connect_timeout",env="e"}', values: _x4 1x16 stale}
      - {series: 'site_check_last_success_timestamp_seconds{target_site="home",check="backend",env="e"}', values: 0+15x60}
      - {series: 'ha_service_up{service="site",scope="home",env="f"}', values: 1x60}
      - {series: 'site_check_last_success_timestamp_seconds{target_site="home",check="public",env="f"}', values: 0+15x60}
      - {series: 'postgres_ha_member_up{target_site="home",env="f"}', values: 0x60}
      - {series: 'site_check_last_success_timestamp_seconds{target_site="home",check="database",env="f"}', values: 0+15x3 45x16 315+15x39}
      - {series: 'site_check_failure_info{target_site="home",check="database",reason="connect_timeout",env="f"}', values: _x4 1x16 stale}
      - {series: 'site_check_last_success_timestamp_seconds{target_site="home",check="backend",env="f"}', values: 0+15x3 45x16 315+15x39}
      - {series: 'site_check_failure_info{target_site="home",check="backend",reason="status",env="f"}', values: _x4 1x16 stale}
      - {series: 'ha_service_up{service="site",scope="home",env="g"}', values: 1x60}
      - {series: 'site_check_last_success_timestamp_seconds{target_site="home",check="public",env="g"}', values: 0+15x60}
      - {series: 'postgres_ha_member_state{target_site="home",state="refused",env="g"}', values: _x4 1x16 stale}
      - {series: 'ha_cause_info{service="postgres",scope="db",who="home",cause="site_silent",env="g"}', values: _x4 1x16 stale}
      - {series: 'ha_service_up{service="site",scope="home",env="h"}', values: 1x60}
      - {series: 'site_check_last_success_timestamp_seconds{target_site="home",check="public",env="h"}', values: 0+15x60}
      - {series: 'site_check_last_success_timestamp_seconds{target_site="home",check="backend",env="h"}', values: 0+15x3 45x16 315+15x39}
      - {series: 'site_check_failure_info{target_site="home",check="backend",reason="connect_timeout",env="h"}', values: _x4 1x16 stale}
    alert_rule_test:
      - {eval_time: 90s, alertname: SiteLinkDown}
      - eval_time: 150s
        alertname: SiteLinkDown
        exp_alerts:
          - exp_labels: {env: a, exporter_env: a, target_site: home, site: home, severity: critical, priority: P1, component: site}
            exp_annotations:
              summary: "home: the link to this site is down, and the site still serves its users; do not promote"
          - exp_labels: {env: b, exporter_env: b, target_site: home, site: home, severity: critical, priority: P1, component: site}
            exp_annotations:
              summary: "home: the link to this site is down, and the site still serves its users; do not promote"
      - {eval_time: 9m, alertname: SiteLinkDown}

  - name: "PostgresPromoteByHand, PostgresNoLeader and PostgresRtoMissed: quiet behind the broken link of a, also after it has returned
      and during a later, short outage; b is lost, c has lost only its database, and d is lost while its link is down"
    interval: 15s
    input_series:
      - {series: 'ha_service_up{service="postgres",scope="db",env="a"}', values: 1x3 0x16 1x18 0x3 1x10}
      - {series: 'ha_open_outage_seconds{service="postgres",scope="db",env="a"}', values: _x4 10+15x16 stale _x18 5+15x3 stale}
      - {series: 'ha_open_outage_start_timestamp_seconds{service="postgres",scope="db",env="a"}', values: _x4 50x16 stale}
      - {series: 'ha_cause_info{service="postgres",scope="db",who="home",cause="site_silent",env="a"}', values: _x4 1x16 stale}
      - {series: 'postgres_ha_member_up{target_site="home",env="a"}', values: 0x60}
      - {series: 'ha_cause_info{service="postgres",scope="db",who="pgc1",cause="only_by_hand",env="a"}', values: _x4 1x16 stale}
      - {series: 'ha_rto_objective_seconds{service="postgres",scope="db",env="a"}', values: 120x60}
      - {series: 'ha_service_up{service="site",scope="home",env="a"}', values: 1x60}
      - {series: 'site_check_last_success_timestamp_seconds{target_site="home",check="public",env="a"}', values: 0+15x60}
      - {series: 'site_check_last_success_timestamp_seconds{target_site="home",check="backend",env="a"}', values: 0+15x3 45x16 315+15x39}
      - {series: 'site_check_failure_info{target_site="home",check="backend",reason="connect_timeout",env="a"}', values: _x6 1x14 stale}
      - {series: 'ha_last_outage_low_seconds{service="postgres",scope="db",env="a"}', values: _x21 260x30}
      - {series: 'ha_last_outage_end_timestamp_seconds{service="postgres",scope="db",env="a"}', values: _x21 310x30}
      - {series: 'ha_service_up{service="postgres",scope="db",env="b"}', values: 1x3 0x16 1x30}
      - {series: 'ha_open_outage_seconds{service="postgres",scope="db",env="b"}', values: _x4 10+15x16 stale}
      - {series: 'ha_open_outage_start_timestamp_seconds{service="postgres",scope="db",env="b"}', values: _x4 50x16 stale}
      - {series: 'ha_cause_info{service="postgres",scope="db",who="home",cause="site_silent",env="b"}', values: _x4 1x16 stale}
      - {series: 'postgres_ha_member_up{target_site="home",env="b"}', values: 0x60}
      - {series: 'ha_cause_info{service="postgres",scope="db",who="pgc1",cause="only_by_hand",env="b"}', values: _x4 1x16 stale}
      - {series: 'ha_rto_objective_seconds{service="postgres",scope="db",env="b"}', values: 120x60}
      - {series: 'ha_service_up{service="site",scope="home",env="b"}', values: 1x4 0x56}
      - {series: 'site_check_last_success_timestamp_seconds{target_site="home",check="backend",env="b"}', values: 0+15x3 45x16 315+15x39}
      - {series: 'site_check_failure_info{target_site="home",check="backend",reason="connect_timeout",env="b"}', values: _x4 1x16 stale}
      - {series: 'ha_last_outage_low_seconds{service="postgres",scope="db",env="b"}', values: _x21 260x30}
      - {series: 'ha_last_outage_end_timestamp_seconds{service="postgres",scope="db",env="b"}', values: _x21 310x30}
      - {series: 'ha_service_up{service="postgres",scope="db",env="c"}', values: 1x3 0x16 1x30}
      - {series: 'ha_open_outage_seconds{service="postgres",scope="db",env="c"}', values: _x4 10+15x16 stale}
      - {series: 'ha_open_outage_start_timestamp_seconds{service="postgres",scope="db",env="c"}', values: _x4 50x16 stale}
      - {series: 'ha_cause_info{service="postgres",scope="db",who="home",cause="site_silent",env="c"}', values: _x4 1x16 stale}
      - {series: 'postgres_ha_member_up{target_site="home",env="c"}', values: 0x60}
      - {series: 'ha_cause_info{service="postgres",scope="db",who="pgc1",cause="only_by_hand",env="c"}', values: _x4 1x16 stale}
      - {series: 'ha_rto_objective_seconds{service="postgres",scope="db",env="c"}', values: 120x60}
      - {series: 'ha_service_up{service="site",scope="home",env="c"}', values: 1x60}
      - {series: 'site_check_last_success_timestamp_seconds{target_site="home",check="public",env="c"}', values: 0+15x60}
      - {series: 'site_check_last_success_timestamp_seconds{target_site="home",check="backend",env="c"}', values: 0+15x60}
      - {series: 'ha_last_outage_low_seconds{service="postgres",scope="db",env="c"}', values: _x21 260x30}
      - {series: 'ha_last_outage_end_timestamp_seconds{service="postgres",scope="db",env="c"}', values: _x21 310x30}
      - {series: 'ha_service_up{service="postgres",scope="db",env="d"}', values: 1x3 0x24 1x22}
      - {series: 'ha_open_outage_seconds{service="postgres",scope="db",env="d"}', values: _x4 10+15x24 stale}
      - {series: 'ha_open_outage_start_timestamp_seconds{service="postgres",scope="db",env="d"}', values: _x4 50x24 stale}
      - {series: 'ha_cause_info{service="postgres",scope="db",who="home",cause="site_silent",env="d"}', values: _x4 1x24 stale}
      - {series: 'postgres_ha_member_up{target_site="home",env="d"}', values: 0x60}
      - {series: 'ha_cause_info{service="postgres",scope="db",who="pgc1",cause="only_by_hand",env="d"}', values: _x4 1x24 stale}
      - {series: 'ha_rto_objective_seconds{service="postgres",scope="db",env="d"}', values: 120x60}
      - {series: 'ha_service_up{service="site",scope="home",env="d"}', values: 1x13 0x47}
      - {series: 'site_check_last_success_timestamp_seconds{target_site="home",check="public",env="d"}', values: 0+15x13 195x47}
      - {series: 'site_check_last_success_timestamp_seconds{target_site="home",check="backend",env="d"}', values: 0+15x3 45x16 315+15x39}
      - {series: 'site_check_failure_info{target_site="home",check="backend",reason="connect_timeout",env="d"}', values: _x4 1x16 stale}
      - {series: 'ha_last_outage_low_seconds{service="postgres",scope="db",env="d"}', values: _x29 380x22}
      - {series: 'ha_last_outage_end_timestamp_seconds{service="postgres",scope="db",env="d"}', values: _x29 430x22}
    promql_expr_test:
      - eval_time: 75s
        expr: 'count by (env) (ALERTS{alertname="PostgresPromoteByHand",alertstate="firing"})'
        exp_samples: [{labels: '{env="b"}', value: 1}, {labels: '{env="c"}', value: 1}]
      - eval_time: 3m
        expr: 'count by (env) (ALERTS{alertname="PostgresPromoteByHand",alertstate="firing"})'
        exp_samples: [{labels: '{env="b"}', value: 1}, {labels: '{env="c"}', value: 1}]
      - eval_time: 3m
        expr: 'count by (env) (ALERTS{alertname="PostgresNoLeader",alertstate="firing"})'
      - eval_time: 4m
        expr: 'count by (env) (ALERTS{alertname="PostgresPromoteByHand",alertstate="firing"})'
        exp_samples: [{labels: '{env="b"}', value: 1}, {labels: '{env="c"}', value: 1}, {labels: '{env="d"}', value: 1}]
      - eval_time: 330s
        expr: 'count by (env) (ALERTS{alertname="PostgresNoLeader",alertstate="firing"})'
      - {eval_time: 6m, expr: 'ALERTS{alertname="PostgresRtoMissed",env="a"}'}
      - {eval_time: 11m, expr: 'ALERTS{alertname="PostgresRtoMissed",env="a"}'}
      - eval_time: 11m
        expr: 'count by (env) (ALERTS{alertname="PostgresRtoMissed",alertstate="firing"})'
        exp_samples: [{labels: '{env="b"}', value: 1}, {labels: '{env="c"}', value: 1}, {labels: '{env="d"}', value: 1}]
      - eval_time: 6m
        expr: 'count by (env) (ALERTS{alertname="SiteLinkDown",alertstate="firing"})'
        exp_samples: [{labels: '{env="a"}', value: 1}, {labels: '{env="d"}', value: 1}]

  - name: "PostgresPromoteByHand: names the link and the first check if it is unknown whether the site is down, and fires after all if
      SiteLinkDown is missing"
    interval: 15s
    input_series:
      - {series: 'ha_service_up{service="postgres",scope="db",env="a"}', values: 1x3 0x16 1x30}
      - {series: 'ha_open_outage_seconds{service="postgres",scope="db",env="a"}', values: _x4 10+15x16 stale}
      - {series: 'ha_open_outage_start_timestamp_seconds{service="postgres",scope="db",env="a"}', values: _x4 50x16 stale}
      - {series: 'ha_cause_info{service="postgres",scope="db",who="home",cause="site_silent",env="a"}', values: _x4 1x16 stale}
      - {series: 'postgres_ha_member_up{target_site="home",env="a"}', values: 0x60}
      - {series: 'ha_cause_info{service="postgres",scope="db",who="pgc1",cause="only_by_hand",env="a"}', values: _x4 1x16 stale}
      - {series: 'ha_rto_objective_seconds{service="postgres",scope="db",env="a"}', values: 120x60}
      - {series: 'ha_service_up{service="site",scope="home",env="a"}', values: 1x60}
      - {series: 'site_check_last_success_timestamp_seconds{target_site="home",check="backend",env="a"}', values: 0+15x3 45x16 315+15x39}
      - {series: 'site_check_failure_info{target_site="home",check="backend",reason="connect_timeout",env="a"}', values: _x4 1x16 stale}
    alert_rule_test:
      - {eval_time: 210s, alertname: PostgresPromoteByHand}
      - eval_time: 255s
        alertname: PostgresPromoteByHand
        exp_alerts:
          - exp_labels: {env: a, service: postgres, scope: db, pg_cluster: db, site: all, severity: critical, priority: P0,
                         component: postgres}
            exp_annotations:
              summary: "db: site home or the link to it is down; check by another path that its leader is off before you promote pgc1"

  - name: "PostgresPromoteByHand: quiet if the link's return is scraped before the outage's end: the check of a passes again, and the
      exporter beyond the link of c responds again; the last timeout of b is long past"
    interval: 15s
    input_series:
      - {series: 'ha_service_up{service="postgres",scope="db",env="a"}', values: 1x3 0x1 1x10}
      - {series: 'ha_open_outage_seconds{service="postgres",scope="db",env="a"}', values: _x4 10+15x1 stale}
      - {series: 'ha_open_outage_start_timestamp_seconds{service="postgres",scope="db",env="a"}', values: _x4 50x1 stale}
      - {series: 'ha_cause_info{service="postgres",scope="db",who="home",cause="site_silent",env="a"}', values: _x4 1x1 stale}
      - {series: 'ha_cause_info{service="postgres",scope="db",who="pgc1",cause="only_by_hand",env="a"}', values: _x4 1x1 stale}
      - {series: 'postgres_ha_member_up{target_site="home",env="a"}', values: 0x20}
      - {series: 'ha_service_up{service="site",scope="home",env="a"}', values: 1x20}
      - {series: 'site_check_last_success_timestamp_seconds{target_site="home",check="backend",env="a"}', values: 0+15x3 45 74+15x10}
      - {series: 'site_check_failures_total{target_site="home",check="backend",reason="connect_timeout",env="a"}', values: _x5 1x10}
      - {series: 'ha_service_up{service="postgres",scope="db",env="b"}', values: 1x3 0x4 1x10}
      - {series: 'ha_open_outage_seconds{service="postgres",scope="db",env="b"}', values: _x4 10+15x4 stale}
      - {series: 'ha_open_outage_start_timestamp_seconds{service="postgres",scope="db",env="b"}', values: _x4 50x4 stale}
      - {series: 'ha_cause_info{service="postgres",scope="db",who="home",cause="site_silent",env="b"}', values: _x4 1x4 stale}
      - {series: 'ha_cause_info{service="postgres",scope="db",who="pgc1",cause="only_by_hand",env="b"}', values: _x4 1x4 stale}
      - {series: 'postgres_ha_member_up{target_site="home",env="b"}', values: 0x20}
      - {series: 'ha_service_up{service="site",scope="home",env="b"}', values: 1x20}
      - {series: 'site_check_last_success_timestamp_seconds{target_site="home",check="backend",env="b"}', values: 0+15x3 45 74+15x10}
      - {series: 'site_check_failures_total{target_site="home",check="backend",reason="connect_timeout",env="b"}', values: 1x20}
      - {series: 'ha_service_up{service="postgres",scope="db",env="c"}', values: 1x3 0x4 1x10}
      - {series: 'ha_open_outage_seconds{service="postgres",scope="db",env="c"}', values: _x4 10+15x4 stale}
      - {series: 'ha_open_outage_start_timestamp_seconds{service="postgres",scope="db",env="c"}', values: _x4 50x4 stale}
      - {series: 'ha_cause_info{service="postgres",scope="db",who="home",cause="site_silent",env="c"}', values: _x4 1x4 stale}
      - {series: 'ha_cause_info{service="postgres",scope="db",who="pgc1",cause="only_by_hand",env="c"}', values: _x4 1x4 stale}
      - {series: 'postgres_ha_member_up{target_site="home",env="c"}', values: 0x20}
      - {series: 'ha_service_up{service="site",scope="home",env="c"}', values: 1x20}
      - {series: 'site_check_last_success_timestamp_seconds{target_site="home",check="public",env="c"}', values: 0+15x20}
      - {series: 'site_check_last_success_timestamp_seconds{target_site="home",check="backend",env="c"}', values: 0+15x3 45x4 134+15x10}
      - {series: 'site_check_failure_info{target_site="home",check="backend",reason="connect_timeout",env="c"}', values: _x4 1x4 stale}
      - {series: 'site_observer_info{target_site="home",instance="home",env="c"}', values: 1x3 stale _x3 1x10}
    alert_rule_test:
      - eval_time: 150s
        alertname: PostgresPromoteByHand
        exp_alerts:
          - exp_labels: {env: b, service: postgres, scope: db, pg_cluster: db, site: all, severity: critical, priority: P0,
                         component: postgres}
            exp_annotations:
              summary: "db: site home or the link to it is down; check by another path that its leader is off before you promote pgc1"

  - name: "A lost site whose checks pass again before its database has returned is not behind a broken link"
    interval: 15s
    input_series:
      - {series: 'ha_service_up{service="postgres",scope="db",env="a"}', values: 1x3 0x9 1x16}
      - {series: 'ha_open_outage_seconds{service="postgres",scope="db",env="a"}', values: _x4 10+15x9 stale}
      - {series: 'ha_open_outage_start_timestamp_seconds{service="postgres",scope="db",env="a"}', values: _x4 50x9 stale}
      - {series: 'ha_cause_info{service="postgres",scope="db",who="home",cause="site_silent",env="a"}', values: _x4 1x9 stale}
      - {series: 'ha_cause_info{service="postgres",scope="db",who="pgc1",cause="only_by_hand",env="a"}', values: _x4 1x9 stale}
      - {series: 'postgres_ha_member_up{target_site="home",env="a"}', values: 0x20}
      - {series: 'ha_service_up{service="site",scope="home",env="a"}', values: 1x5 0x5 1x10}
      - {series: 'site_check_last_success_timestamp_seconds{target_site="home",check="public",env="a"}', values: 0+15x3 45x7 180+15x10}
      - {series: 'site_check_last_success_timestamp_seconds{target_site="home",check="backend",env="a"}', values: 0+15x3 45x7 180+15x10}
      - {series: 'site_check_failure_info{target_site="home",check="backend",reason="connect_timeout",env="a"}', values: _x4 1x7 stale}
      - {series: 'site_check_failures_total{target_site="home",check="backend",reason="connect_timeout",env="a"}', values: _x4 1+1x7 8x10}
    promql_expr_test:
      - {eval_time: 195s, expr: 'postgres:behind_link'}

  - name: "RedisNoMaster: quiet: a is behind a broken link, b was lost with its whole site; the master of c was on this side of the link,
      d has a replica to promote, the site of e responds, so does a server of f, g has no other site, and a check of h passes"
    interval: 15s
    input_series:
      - {series: 'ha_service_up{service="redis",scope="db",env="a"}', values: 1x3 0x16 1x30}
      - {series: 'ha_open_outage_seconds{service="redis",scope="db",env="a"}', values: _x4 10+15x16 stale}
      - {series: 'ha_open_outage_start_timestamp_seconds{service="redis",scope="db",env="a"}', values: _x4 50x16 stale}
      - {series: 'ha_rto_objective_seconds{service="redis",scope="db",env="a"}', values: 10x60}
      - {series: 'ha_holder_info{service="redis",scope="db",holder="r1",target_site="home",env="a"}', values: 1x60}
      - {series: 'ha_holder_info{service="redis",scope="db",holder="r2",target_site="cloud",env="a"}', values: 1x60}
      - {series: 'ha_active{service="redis",scope="db",holder="r1",env="a"}', values: 1x3 0x16}
      - {series: 'ha_look_interval_seconds{service="redis",scope="db",env="a"}', values: 1x60}
      - {series: 'redis_sentinel_node_site_info{master_name="db",node="r1",target_site="home",env="a"}', values: 1x60}
      - {series: 'ha_service_up{service="site",scope="home",env="a"}', values: 1x60}
      - {series: 'site_check_last_success_timestamp_seconds{target_site="home",check="public",env="a"}', values: 0+15x60}
      - {series: 'site_check_last_success_timestamp_seconds{target_site="home",check="backend",env="a"}', values: 0+15x3 45x16 315+15x39}
      - {series: 'site_check_failure_info{target_site="home",check="backend",reason="connect_timeout",env="a"}', values: _x4 1x16 stale}
      - {series: 'ha_service_up{service="redis",scope="db",env="b"}', values: 1x3 0x16 1x30}
      - {series: 'ha_open_outage_seconds{service="redis",scope="db",env="b"}', values: _x4 10+15x16 stale}
      - {series: 'ha_open_outage_start_timestamp_seconds{service="redis",scope="db",env="b"}', values: _x4 50x16 stale}
      - {series: 'ha_rto_objective_seconds{service="redis",scope="db",env="b"}', values: 10x60}
      - {series: 'ha_holder_info{service="redis",scope="db",holder="r1",target_site="home",env="b"}', values: 1x60}
      - {series: 'ha_service_up{service="site",scope="home",env="b"}', values: 1x3 0x57}
      - {series: 'ha_service_up{service="site",scope="cloud",env="b"}', values: 1x60}
      - {series: 'ha_service_up{service="redis",scope="db",env="c"}', values: 1x3 0x16 1x30}
      - {series: 'ha_open_outage_seconds{service="redis",scope="db",env="c"}', values: _x4 10+15x16 stale}
      - {series: 'ha_open_outage_start_timestamp_seconds{service="redis",scope="db",env="c"}', values: _x4 50x16 stale}
      - {series: 'ha_rto_objective_seconds{service="redis",scope="db",env="c"}', values: 10x60}
      - {series: 'ha_holder_info{service="redis",scope="db",holder="r1",target_site="home",env="c"}', values: 1x60}
      - {series: 'ha_holder_info{service="redis",scope="db",holder="r2",target_site="cloud",env="c"}', values: 1x60}
      - {series: 'ha_active{service="redis",scope="db",holder="r2",env="c"}', values: 1x3 0x16}
      - {series: 'ha_look_interval_seconds{service="redis",scope="db",env="c"}', values: 1x60}
      - {series: 'redis_sentinel_node_site_info{master_name="db",node="r1",target_site="home",env="c"}', values: 1x60}
      - {series: 'ha_service_up{service="site",scope="home",env="c"}', values: 1x60}
      - {series: 'site_check_last_success_timestamp_seconds{target_site="home",check="public",env="c"}', values: 0+15x60}
      - {series: 'site_check_last_success_timestamp_seconds{target_site="home",check="backend",env="c"}', values: 0+15x3 45x16 315+15x39}
      - {series: 'site_check_failure_info{target_site="home",check="backend",reason="connect_timeout",env="c"}', values: _x4 1x16 stale}
      - {series: 'ha_service_up{service="redis",scope="db",env="d"}', values: 1x3 0x16 1x30}
      - {series: 'ha_open_outage_seconds{service="redis",scope="db",env="d"}', values: _x4 10+15x16 stale}
      - {series: 'ha_open_outage_start_timestamp_seconds{service="redis",scope="db",env="d"}', values: _x4 50x16 stale}
      - {series: 'ha_rto_objective_seconds{service="redis",scope="db",env="d"}', values: 10x60}
      - {series: 'ha_holder_info{service="redis",scope="db",holder="r1",target_site="home",env="d"}', values: 1x60}
      - {series: 'ha_holder_info{service="redis",scope="db",holder="r2",target_site="cloud",env="d"}', values: 1x60}
      - {series: 'ha_service_up{service="site",scope="home",env="d"}', values: 1x3 0x57}
      - {series: 'ha_service_up{service="site",scope="cloud",env="d"}', values: 1x60}
      - {series: 'ha_service_up{service="redis",scope="db",env="e"}', values: 1x3 0x16 1x30}
      - {series: 'ha_open_outage_seconds{service="redis",scope="db",env="e"}', values: _x4 10+15x16 stale}
      - {series: 'ha_open_outage_start_timestamp_seconds{service="redis",scope="db",env="e"}', values: _x4 50x16 stale}
      - {series: 'ha_rto_objective_seconds{service="redis",scope="db",env="e"}', values: 10x60}
      - {series: 'ha_holder_info{service="redis",scope="db",holder="r1",target_site="home",env="e"}', values: 1x60}
      - {series: 'ha_service_up{service="site",scope="home",env="e"}', values: 1x3 0x57}
      - {series: 'ha_service_up{service="site",scope="cloud",env="e"}', values: 1x60}
      - {series: 'site_http_status_code{target_site="home",check="public",env="e"}', values: 503x60}
      - {series: 'ha_service_up{service="redis",scope="db",env="f"}', values: 1x3 0x16 1x30}
      - {series: 'ha_open_outage_seconds{service="redis",scope="db",env="f"}', values: _x4 10+15x16 stale}
      - {series: 'ha_open_outage_start_timestamp_seconds{service="redis",scope="db",env="f"}', values: _x4 50x16 stale}
      - {series: 'ha_rto_objective_seconds{service="redis",scope="db",env="f"}', values: 10x60}
      - {series: 'ha_holder_info{service="redis",scope="db",holder="r1",target_site="home",env="f"}', values: 1x60}
      - {series: 'ha_service_up{service="site",scope="home",env="f"}', values: 1x3 0x57}
      - {series: 'ha_service_up{service="site",scope="cloud",env="f"}', values: 1x60}
      - {series: 'postgres_ha_member_state{target_site="home",state="primary",env="f"}', values: 1x60}
      - {series: 'ha_service_up{service="redis",scope="db",env="g"}', values: 1x3 0x16 1x30}
      - {series: 'ha_open_outage_seconds{service="redis",scope="db",env="g"}', values: _x4 10+15x16 stale}
      - {series: 'ha_open_outage_start_timestamp_seconds{service="redis",scope="db",env="g"}', values: _x4 50x16 stale}
      - {series: 'ha_rto_objective_seconds{service="redis",scope="db",env="g"}', values: 10x60}
      - {series: 'ha_holder_info{service="redis",scope="db",holder="r1",target_site="home",env="g"}', values: 1x60}
      - {series: 'ha_service_up{service="site",scope="home",env="g"}', values: 1x3 0x57}
      - {series: 'ha_service_up{service="redis",scope="db",env="h"}', values: 1x3 0x16 1x30}
      - {series: 'ha_open_outage_seconds{service="redis",scope="db",env="h"}', values: _x4 10+15x16 stale}
      - {series: 'ha_open_outage_start_timestamp_seconds{service="redis",scope="db",env="h"}', values: _x4 50x16 stale}
      - {series: 'ha_rto_objective_seconds{service="redis",scope="db",env="h"}', values: 10x60}
      - {series: 'ha_holder_info{service="redis",scope="db",holder="r1",target_site="home",env="h"}', values: 1x60}
      - {series: 'ha_service_up{service="site",scope="home",env="h"}', values: 1x3 0x57}
      - {series: 'ha_service_up{service="site",scope="cloud",env="h"}', values: 1x60}
      - {series: 'site_check_up{target_site="home",check="wiki",env="h"}', values: 1x60}
    promql_expr_test:
      - eval_time: 90s
        expr: 'count by (env) (ALERTS{alertname="RedisNoMaster",alertstate="firing"})'
        exp_samples: [{labels: '{env="c"}', value: 1}, {labels: '{env="d"}', value: 1}, {labels: '{env="e"}', value: 1}, {labels: '{env="g"}', value: 1}]
      - eval_time: 5m
        expr: 'count by (env) (ALERTS{alertname="RedisNoMaster",alertstate="firing"})'
        exp_samples: [{labels: '{env="c"}', value: 1}, {labels: '{env="d"}', value: 1}, {labels: '{env="e"}', value: 1}, {labels: '{env="f"}', value: 1}, {labels: '{env="g"}', value: 1}, {labels: '{env="h"}', value: 1}]
      - eval_time: 5m
        expr: 'count by (env) (ALERTS{alertname="SiteLinkDown",alertstate="firing"})'
        exp_samples: [{labels: '{env="a"}', value: 1}, {labels: '{env="c"}', value: 1}]

  - name: "PostgresNoExporter and PostgresExporterDown: quiet for an exporter on the lost site of a, or behind the link of b and c; d has
      also lost the one on the other site, and e only that one"
    interval: 15s
    input_series:
      - {series: 'site_observer_info{target_site="home",instance="h1:10065",env="a"}', values: 1x3 stale}
      - {series: 'up{job="postgres-ha",instance="h1:10061",env="a"}', values: 1x3 0x57}
      - {series: 'ALERTS{alertname="SiteLost",alertstate="firing",target_site="home",env="a"}', values: _x5 1x55}
      - {series: 'site_observer_info{target_site="home",instance="h1:10065",env="b"}', values: 1x3 stale}
      - {series: 'up{job="postgres-ha",instance="h1:10061",env="b"}', values: 1x3 0x57}
      - {series: 'ALERTS{alertname="SiteLinkDown",alertstate="firing",target_site="home",env="b"}', values: _x5 1x55}
      - {series: 'site_observer_info{target_site="home",instance="h1:10065",env="c"}', values: 1x3 stale}
      - {series: 'up{job="postgres-ha",instance="h1:10061",env="c"}', values: 1x3 0x57}
      - {series: 'up{job="postgres-ha",instance="h2:10061",env="c"}', values: 1x60}
      - {series: 'ALERTS{alertname="SiteLinkDown",alertstate="firing",target_site="home",env="c"}', values: _x5 1x55}
      - {series: 'site_observer_info{target_site="home",instance="h1:10065",env="d"}', values: 1x3 stale}
      - {series: 'up{job="postgres-ha",instance="h1:10061",env="d"}', values: 1x3 0x57}
      - {series: 'up{job="postgres-ha",instance="h2:10061",env="d"}', values: 1x3 0x57}
      - {series: 'ALERTS{alertname="SiteLost",alertstate="firing",target_site="home",env="d"}', values: _x5 1x55}
      - {series: 'site_observer_info{target_site="home",instance="h1:10065",env="e"}', values: 1x3 stale}
      - {series: 'up{job="postgres-ha",instance="h1:10061",env="e"}', values: 1x60}
      - {series: 'up{job="postgres-ha",instance="h2:10061",env="e"}', values: 1x3 0x57}
      - {series: 'ALERTS{alertname="SiteLost",alertstate="firing",target_site="home",env="e"}', values: _x5 1x55}
      - {series: 'postgres_ha_replication_lag_objective_seconds{job="postgres-ha",instance="h2:10061",env="c"}', values: 10x60}
    promql_expr_test:
      - eval_time: 8m
        expr: 'count by (env) (ALERTS{alertname="PostgresNoExporter",alertstate="firing"})'
        exp_samples: [{labels: '{env="d"}', value: 1}]
      - eval_time: 8m
        expr: 'count by (env) (ALERTS{alertname="PostgresExporterDown",alertstate="firing"})'
        exp_samples: [{labels: '{env="e"}', value: 1}]

  - name: "RedisLostWithSite: a is lost with its site, and RedisNoMaster stays quiet while it returns after its web server; another
      observer sees b up, and the site of c is missing; resolves"
    interval: 15s
    input_series:
      - {series: 'ha_service_up{service="site",scope="home"}', values: 1x3 0x15 1x40}
      - {series: 'ha_service_up{service="site",scope="cloud"}', values: 1x60}
      - {series: 'ha_service_up{service="redis",scope="a"}', values: 1x3 0x16 1x40}
      - {series: 'ha_open_outage_seconds{service="redis",scope="a"}', values: _x4 10+15x16 stale}
      - {series: 'ha_rto_objective_seconds{service="redis",scope="a"}', values: 10x60}
      - {series: 'ha_holder_info{service="redis",scope="a",holder="r1",target_site="home"}', values: 1x60}
      - {series: 'redis_sentinel_deployment_info{master_name="a",deployment="main"}', values: 1x60}
      - {series: 'ha_service_up{service="redis",scope="b",instance="x"}', values: 0x60}
      - {series: 'ha_service_up{service="redis",scope="b",instance="y"}', values: 1x60}
      - {series: 'ha_holder_info{service="redis",scope="b",holder="r1",target_site="home"}', values: 1x60}
      - {series: 'redis_sentinel_deployment_info{master_name="b",deployment="main"}', values: 1x60}
      - {series: 'ha_service_up{service="redis",scope="c"}', values: 0x60}
      - {series: 'redis_sentinel_deployment_info{master_name="c",deployment="main"}', values: 1x60}
    alert_rule_test:
      - {eval_time: 45s, alertname: RedisLostWithSite}
      - eval_time: 2m
        alertname: RedisLostWithSite
        exp_alerts:
          - exp_labels: {master_name: a, deployment: main, target_site: home, site: home, severity: none, priority: none,
                         component: redis}
            exp_annotations:
              summary: "a: all its nodes are on site home, which is down (deployment main)"
      - {eval_time: 6m, alertname: RedisNoMaster}
      - {eval_time: 9m, alertname: RedisLostWithSite}

  - name: "SiteLinkDown: not for a, whose own exporter is reached, nor for the refusal of b; c also refuses the scrapes of its exporter; in d,
      site-probe restarts during the cut"
    interval: 15s
    input_series:
      - {series: 'ha_service_up{service="site",scope="home",env="a"}', values: 1x60}
      - {series: 'site_check_last_success_timestamp_seconds{target_site="home",check="public",env="a"}', values: 0+15x60}
      - {series: 'site_check_failure_info{target_site="home",check="own",reason="connect_timeout",env="a"}', values: _x4 1x56}
      - {series: 'postgres_ha_member_up{target_site="home",env="a"}', values: 0x60}
      - {series: 'ha_service_up{service="postgres",scope="db",env="a"}', values: 1x3 0x57}
      - {series: 'ha_open_outage_seconds{service="postgres",scope="db",env="a"}', values: _x4 10+15x56}
      - {series: 'ha_cause_info{service="postgres",scope="db",who="home",cause="site_silent",env="a"}', values: _x4 1x56}
      - {series: 'ha_cause_info{service="postgres",scope="db",cause="only_by_hand",env="a"}', values: _x4 1x56}
      - {series: 'site_observer_info{target_site="home",instance="inside",env="a"}', values: 1x60}
      - {series: 'ha_service_up{service="site",scope="home",env="b"}', values: 1x60}
      - {series: 'site_check_last_success_timestamp_seconds{target_site="home",check="public",env="b"}', values: 0+15x60}
      - {series: 'site_check_failure_info{target_site="home",check="own",reason="connect_refused",env="b"}', values: _x4 1x56}
      - {series: 'postgres_ha_member_up{target_site="home",env="b"}', values: 0x60}
      - {series: 'ha_service_up{service="postgres",scope="db",env="b"}', values: 1x3 0x57}
      - {series: 'ha_open_outage_seconds{service="postgres",scope="db",env="b"}', values: _x4 10+15x56}
      - {series: 'ha_cause_info{service="postgres",scope="db",who="home",cause="site_silent",env="b"}', values: _x4 1x56}
      - {series: 'ha_cause_info{service="postgres",scope="db",cause="only_by_hand",env="b"}', values: _x4 1x56}
      - {series: 'ha_service_up{service="site",scope="home",env="c"}', values: 1x60}
      - {series: 'site_check_last_success_timestamp_seconds{target_site="home",check="public",env="c"}', values: 0+15x60}
      - {series: 'site_check_failure_info{target_site="home",check="own",reason="connect_refused",env="c"}', values: _x4 1x56}
      - {series: 'postgres_ha_member_up{target_site="home",env="c"}', values: 0x60}
      - {series: 'ha_service_up{service="postgres",scope="db",env="c"}', values: 1x3 0x57}
      - {series: 'ha_open_outage_seconds{service="postgres",scope="db",env="c"}', values: _x4 10+15x56}
      - {series: 'ha_cause_info{service="postgres",scope="db",who="home",cause="site_silent",env="c"}', values: _x4 1x56}
      - {series: 'ha_cause_info{service="postgres",scope="db",cause="only_by_hand",env="c"}', values: _x4 1x56}
      - {series: 'site_observer_info{target_site="home",instance="inside",env="c"}', values: 1x3 stale}
      - {series: 'ha_service_up{service="site",scope="home",env="d"}', values: 1x19 stale _ 1x38}
      - {series: 'site_check_last_success_timestamp_seconds{target_site="home",check="public",env="d"}', values: 0+15x60}
      - {series: 'site_check_failure_info{target_site="home",check="own",reason="connect_timeout",env="d"}', values: _x4 1x56}
      - {series: 'postgres_ha_member_up{target_site="home",env="d"}', values: 0x60}
      - {series: 'ha_service_up{service="postgres",scope="db",env="d"}', values: 1x3 0x57}
      - {series: 'ha_open_outage_seconds{service="postgres",scope="db",env="d"}', values: _x4 10+15x56}
      - {series: 'ha_cause_info{service="postgres",scope="db",who="home",cause="site_silent",env="d"}', values: _x4 1x56}
      - {series: 'ha_cause_info{service="postgres",scope="db",cause="only_by_hand",env="d"}', values: _x4 1x56}
    promql_expr_test:
      - eval_time: 6m
        expr: 'count by (env) (ALERTS{alertname="SiteLinkDown",alertstate="firing"})'
        exp_samples: [{labels: '{env="c"}', value: 1}, {labels: '{env="d"}', value: 1}]
      - eval_time: 6m
        expr: 'count by (env) (ALERTS{alertname="PostgresPromoteByHand",alertstate="firing"})'
        exp_samples: [{labels: '{env="a"}', value: 1}, {labels: '{env="b"}', value: 1}]

  - name: "PostgresReplicationLag and PostgresNobodyLooking: quiet while the leader of a is behind a broken link; b has both on this side"
    interval: 15s
    input_series:
      - {series: 'ALERTS{alertname="SiteLinkDown",alertstate="firing",target_site="home"}', values: 1x30}
      - {series: 'ha_cause_info{service="postgres",scope="a",who="home",cause="site_silent"}', values: 1x30}
      - {series: 'ha_look_interval_seconds{service="postgres",scope="a"}', values: 1x30}
      - {series: 'postgres_ha_member_up{pg_cluster="a",target_site="cloud",member="m"}', values: 1x30}
      - {series: 'postgres_ha_replication_lag_seconds{pg_cluster="a",target_site="cloud",member="m"}', values: 60x30}
      - {series: 'postgres_ha_replication_lag_objective_seconds{pg_cluster="a"}', values: 10x30}
      - {series: 'ha_look_interval_seconds{service="postgres",scope="b"}', values: 1x30}
      - {series: 'postgres_ha_member_up{pg_cluster="b",target_site="cloud",member="m"}', values: 1x30}
      - {series: 'postgres_ha_replication_lag_seconds{pg_cluster="b",target_site="cloud",member="m"}', values: 60x30}
      - {series: 'postgres_ha_replication_lag_objective_seconds{pg_cluster="b"}', values: 10x30}
    promql_expr_test:
      - eval_time: 4m
        expr: 'count by (pg_cluster) (ALERTS{alertname="PostgresReplicationLag",alertstate="firing"})'
        exp_samples: [{labels: '{pg_cluster="b"}', value: 1}]
      - eval_time: 4m
        expr: 'count by (pg_cluster) (ALERTS{alertname="PostgresNobodyLooking",alertstate="firing"})'
        exp_samples: [{labels: '{pg_cluster="b"}', value: 1}]

  - name: "RedisBehindLink: a has a node beyond the link, as one observer knows; b has none, and the site of c is missing; resolves"
    interval: 15s
    input_series:
      - {series: 'ALERTS{alertname="SiteLinkDown",alertstate="firing",target_site="home"}', values: _x4 1x8 stale}
      - {series: 'redis_sentinel_deployment_info{master_name="a",deployment="main"}', values: 1x30}
      - {series: 'redis_sentinel_node_site_info{master_name="a",node="r1",target_site="home"}', values: 1x30}
      - {series: 'redis_sentinel_deployment_info{master_name="b",deployment="main"}', values: 1x30}
      - {series: 'redis_sentinel_node_site_info{master_name="b",node="r1",target_site="cloud"}', values: 1x30}
      - {series: 'redis_sentinel_deployment_info{master_name="c",deployment="main"}', values: 1x30}
    alert_rule_test:
      - {eval_time: 45s, alertname: RedisBehindLink}
      - eval_time: 2m
        alertname: RedisBehindLink
        exp_alerts:
          - exp_labels: {master_name: a, deployment: main, site: all, severity: none, priority: none, component: redis}
            exp_annotations:
              summary: "a: some of its nodes are behind a broken link (deployment main)"
      - {eval_time: 6m, alertname: RedisBehindLink}
