# Evidence on who takes writes, and on the way there.
rule_files: [../../alerts/postgres-ha.yml, addresses.rules]
evaluation_interval: 15s
tests:
  - name: "PostgresNoLeader: a fires 15 s after ttl + loop_wait; b boundary, c two observers of one
      scope, d missing verdict, e leftovers of a dead site are quiet; resolves"
    interval: 15s
    input_series:
      - {series: 'postgres_ha_patroni_ttl_seconds{pg_cluster="a",target_site="s"}', values: 30x40}
      - series: 'postgres_ha_patroni_loop_wait_seconds{pg_cluster="a",target_site="s"}'
        values: 10x40
      - {series: 'postgres_ha_patroni_ttl_seconds{pg_cluster="b",target_site="s"}', values: 30x40}
      - series: 'postgres_ha_patroni_loop_wait_seconds{pg_cluster="b",target_site="s"}'
        values: 10x40
      - {series: 'ha_rto_objective_seconds{service="postgres",scope="a"}', values: 120x40}
      - {series: 'ha_service_up{service="postgres",scope="a"}', values: 0x12 1x40}
      - series: 'ha_open_outage_seconds{service="postgres",scope="a"}'
        values: 0+15x12 stale
      - {series: 'ha_service_up{service="postgres",scope="b"}', values: 0x4 1x40}
      - series: 'ha_open_outage_seconds{service="postgres",scope="b"}'
        values: -5+15x4 stale
      - {series: 'ha_rto_objective_seconds{service="postgres",scope="c"}', values: 120x40}
      - {series: 'ha_service_up{service="postgres",scope="c",instance="x"}', values: 0x40}
      - series: 'ha_open_outage_seconds{service="postgres",scope="c",instance="x"}'
        values: 0+15x40
      - {series: 'ha_service_up{service="postgres",scope="c",instance="y"}', values: 1x40}
      - {series: 'ha_rto_objective_seconds{service="postgres",scope="d"}', values: 120x40}
      - series: 'ha_open_outage_seconds{service="postgres",scope="d"}'
        values: 0+15x40
      - {series: 'postgres_ha_patroni_ttl_seconds{pg_cluster="e",target_site="s"}', values: 30x40}
      - series: 'postgres_ha_patroni_loop_wait_seconds{pg_cluster="e",target_site="s"}'
        values: 10x40
      - {series: 'ha_service_up{service="postgres",scope="e"}', values: 0x2 _x40}
      - series: 'ha_open_outage_seconds{service="postgres",scope="e"}'
        values: -30+15x2 _x40
    alert_rule_test:
      - {eval_time: 45s, alertname: PostgresNoLeader}
      - eval_time: 60s
        alertname: PostgresNoLeader
        exp_alerts:
          - exp_labels: {service: postgres, scope: a, pg_cluster: a, site: all, severity: critical,
                         priority: P0, component: postgres}
            exp_annotations:
              summary: "a: no writable member for 1m 0s"
      - {eval_time: 330s, alertname: PostgresNoLeader}
    promql_expr_test:
      - eval_time: 105s
        expr: 'count by (scope) (ALERTS{alertname="PostgresNoLeader",alertstate="firing"})'
        exp_samples: [{labels: '{scope="a"}', value: 1}]
      - eval_time: 5m
        expr: 'count by (scope) (ALERTS{alertname="PostgresNoLeader",alertstate="firing"})'
        exp_samples: [{labels: '{scope="a"}', value: 1}]

  - name: "PostgresNoLeader: a configured failover time replaces Patroni's"
    interval: 15s
    input_series:
      - {series: 'postgres_ha_failover_time_seconds{pg_cluster="a"}', values: 120x40}
      - {series: 'postgres_ha_patroni_ttl_seconds{pg_cluster="a",target_site="s"}', values: 30x40}
      - {series: 'postgres_ha_patroni_loop_wait_seconds{pg_cluster="a",target_site="s"}', values: 10x40}
      - {series: 'ha_service_up{service="postgres",scope="a"}', values: 0x40}
      - {series: 'ha_open_outage_seconds{service="postgres",scope="a"}', values: 0+15x40}
    promql_expr_test:
      - {eval_time: 135s, expr: 'ALERTS{alertname="PostgresNoLeader"}'}
      - eval_time: 150s
        expr: 'count by (scope) (ALERTS{alertname="PostgresNoLeader",alertstate="firing"})'
        exp_samples: [{labels: '{scope="a"}', value: 1}]

  - name: "PostgresNoLeader: says why, once for two observers, of this data set"
    interval: 15s
    input_series:
      - {series: 'ha_rto_objective_seconds{service="postgres",scope="a"}', values: 120x40}
      - {series: 'ha_service_up{service="postgres",scope="a"}', values: 0x40}
      - series: 'ha_open_outage_seconds{service="postgres",scope="a"}'
        values: 0+15x40
      - series: 'ha_cause_info{service="postgres",scope="b",who="pg0",cause="x",is="is another one"}'
        values: 1x40
      - series: 'ha_cause_info{service="postgres",scope="a",who="pg1",cause="refused",is="is stopped",instance="x"}'
        values: 1x40
      - series: 'ha_cause_info{service="postgres",scope="a",who="pg1",cause="refused",is="is stopped",instance="y"}'
        values: 1x40
      - series: 'ha_cause_info{service="postgres",scope="a",who="",cause="successor_unknown",is="no successor",instance="y"}'
        values: 1x40
      - {series: 'ha_cause_info{service="postgres",scope="a",who="cloud",cause="data_old",is="lags"}', values: 1x40}
      - {series: 'ha_cause_info{service="postgres",scope="a",who="dr",cause="silent",is="is silent"}', values: 1x40}
      - {series: 'postgres_ha_lock_blocker_pid{pg_cluster="a",member="cloud"}', values: 7x40}
    alert_rule_test:
      - eval_time: 60s
        alertname: PostgresNoLeader
        exp_alerts:
          - exp_labels: {service: postgres, scope: a, pg_cluster: a, site: all, severity: critical,
                         priority: P0, component: postgres}
            exp_annotations:
              summary: "a: no writable member for 1m 0s; pg1: is stopped"
              description: >-
                All writes fail, and the time that is allowed for a recovery has passed; no successor; cloud: lags; dr: is
                silent; pg1: is stopped. Fix the cause that the summary names. Without one, read PostgreSQL's log.

  - name: "PostgresNoLeader: without Patroni nobody is waited for; the leftover verdict of a dead
      observer hides nothing; of two observers' beginnings the later counts"
    interval: 15s
    input_series:
      - {series: 'ha_rto_objective_seconds{service="postgres",scope="a"}', values: 120x40}
      - {series: 'ha_service_up{service="postgres",scope="a"}', values: 0x40}
      - series: 'ha_open_outage_seconds{service="postgres",scope="a"}'
        values: 0+15x40
      - {series: 'ha_rto_objective_seconds{service="postgres",scope="d"}', values: 120x40}
      - {series: 'ha_service_up{service="postgres",scope="d",instance="x"}', values: 0x40}
      - series: 'ha_open_outage_seconds{service="postgres",scope="d",instance="x"}'
        values: 0+15x40
      - {series: 'ha_service_up{service="postgres",scope="d",instance="y"}', values: 1x4 _x40}
      - {series: 'postgres_ha_patroni_ttl_seconds{pg_cluster="e",target_site="s"}', values: 30x40}
      - series: 'postgres_ha_patroni_loop_wait_seconds{pg_cluster="e",target_site="s"}'
        values: 10x40
      - {series: 'ha_service_up{service="postgres",scope="e",instance="x"}', values: 0x40}
      - {series: 'ha_service_up{service="postgres",scope="e",instance="y"}', values: 0x40}
      - series: 'ha_open_outage_seconds{service="postgres",scope="e",instance="x"}'
        values: 0+15x40
      - series: 'ha_open_outage_seconds{service="postgres",scope="e",instance="y"}'
        values: -60+15x40
    promql_expr_test:
      - eval_time: 15s
        expr: 'count by (scope) (ALERTS{alertname="PostgresNoLeader",alertstate="firing"})'
      - eval_time: 30s
        expr: 'count by (scope) (ALERTS{alertname="PostgresNoLeader",alertstate="firing"})'
        exp_samples: [{labels: '{scope="a"}', value: 1}]
      - eval_time: 90s
        expr: 'count by (scope) (ALERTS{alertname="PostgresNoLeader",alertstate="firing"})'
        exp_samples: [{labels: '{scope="a"}', value: 1}]
      - eval_time: 135s
        expr: 'count by (scope) (ALERTS{alertname="PostgresNoLeader",alertstate="firing",scope!="e"})'
        exp_samples: [{labels: '{scope="a"}', value: 1}]
      - eval_time: 150s
        expr: 'count by (scope) (ALERTS{alertname="PostgresNoLeader",alertstate="firing",scope!="e"})'
        exp_samples: [{labels: '{scope="a"}', value: 1}, {labels: '{scope="d"}', value: 1}]
      - eval_time: 120s
        expr: 'count by (scope) (ALERTS{alertname="PostgresNoLeader",alertstate="firing",scope="e"})'
        exp_samples: [{labels: '{scope="e"}', value: 1}]
      - eval_time: 105s
        expr: 'count by (scope) (ALERTS{alertname="PostgresNoLeader",alertstate="firing",scope="e"})'

  - name: "PostgresSplitBrain: fires on 7 s between two scrapes, seen by one of two observers; old
      seconds of a long-lived process are quiet, and missing ones; resolves"
    interval: 15s
    input_series:
      - series: 'ha_split_brain_seconds_total{service="postgres",scope="a",job="postgres-ha",instance="x"}'
        values: 0x2 7x60
      - series: 'ha_split_brain_seconds_total{service="postgres",scope="a",job="postgres-ha",instance="y"}'
        values: 0x60
      - series: 'ha_split_brain{service="postgres",scope="a",job="postgres-ha",instance="x"}'
        values: 0x60
      - series: 'ha_split_brain_seconds_total{service="postgres",scope="b",job="postgres-ha",instance="x"}'
        values: 11x60
      - series: 'ha_split_brain{service="postgres",scope="c",job="postgres-ha",instance="x"}'
        values: 0x60
      - {series: 'sentinel_exporter_start_time_seconds{job="postgres-ha",instance="x"}', values: -9000x60}
      - {series: 'sentinel_exporter_time_seconds{job="postgres-ha",instance="x"}', values: 0+15x60}
    alert_rule_test:
      - {eval_time: 30s, alertname: PostgresSplitBrain}
      - eval_time: 45s
        alertname: PostgresSplitBrain
        exp_alerts:
          - exp_labels: {service: postgres, scope: a, pg_cluster: a, site: all, severity: critical,
                         priority: P0, component: postgres}
            exp_annotations:
              summary: >-
                a: two members accepted writes at the same time, for at least 7s of the last five
                minutes
      - {eval_time: 8m, alertname: PostgresSplitBrain}

  - name: "PostgresSplitBrain: a process that is younger than the seconds it counted, and one that
      restarted; the gauge alone; a leftover gauge is quiet"
    interval: 15s
    input_series:
      - series: 'ha_split_brain_seconds_total{service="postgres",scope="a",job="postgres-ha",instance="x"}'
        values: 11x60
      - {series: 'sentinel_exporter_start_time_seconds{job="postgres-ha",instance="x"}', values: -20x60}
      - {series: 'sentinel_exporter_time_seconds{job="postgres-ha",instance="x"}', values: 0+15x60}
      - series: 'ha_split_brain_seconds_total{service="postgres",scope="b",job="postgres-ha",instance="y"}'
        values: 9x2 4x60
      - {series: 'sentinel_exporter_start_time_seconds{job="postgres-ha",instance="y"}', values: -9000x2 30x60}
      - {series: 'sentinel_exporter_time_seconds{job="postgres-ha",instance="y"}', values: 0+15x63}
      - series: 'ha_split_brain{service="postgres",scope="c",job="postgres-ha",instance="y"}'
        values: 0 0 1x4 0x60
      - series: 'ha_split_brain{service="postgres",scope="d",job="postgres-ha",instance="y"}'
        values: 0 1x3 _x60
    promql_expr_test:
      - eval_time: 0s
        expr: 'count by (scope) (ALERTS{alertname="PostgresSplitBrain",alertstate="firing"})'
        exp_samples: [{labels: '{scope="a"}', value: 1}]
      - eval_time: 75s
        expr: 'count by (scope) (ALERTS{alertname="PostgresSplitBrain",alertstate="firing"})'
        exp_samples:
          - {labels: '{scope="a"}', value: 1}
          - {labels: '{scope="b"}', value: 1}
          - {labels: '{scope="c"}', value: 1}
          - {labels: '{scope="d"}', value: 1}
      - eval_time: 270s
        expr: 'count by (scope) (ALERTS{alertname="PostgresSplitBrain",alertstate="firing"})'
        exp_samples:
          - {labels: '{scope="a"}', value: 1}
          - {labels: '{scope="b"}', value: 1}
      - eval_time: 12m
        expr: 'count by (scope) (ALERTS{alertname="PostgresSplitBrain",alertstate="firing"})'

  - name: "PostgresSplitBrainOver: a is over, which is no emergency; b may go on, as one member is silent; c goes on,
      as one of two observers sees; d the number of writers is missing"
    interval: 15s
    input_series:
      - {series: 'ha_split_brain_seconds_total{service="postgres",scope="a"}', values: 0x2 0.4x60}
      - {series: 'postgres_ha_writable_members{pg_cluster="a"}', values: 1x60}
      - {series: 'postgres_ha_member_state{pg_cluster="a",member="pg1",state="refused"}', values: 1x60}
      - {series: 'postgres_ha_member_state{pg_cluster="a",member="pg1",state="timeout"}', values: 0x60}
      - {series: 'ha_split_brain_seconds_total{service="postgres",scope="b"}', values: 0x2 0.4x60}
      - {series: 'postgres_ha_writable_members{pg_cluster="b"}', values: 1x60}
      - {series: 'postgres_ha_member_state{pg_cluster="b",member="pg1",state="timeout"}', values: 1x60}
      - {series: 'ha_split_brain_seconds_total{service="postgres",scope="c"}', values: 0+1x60}
      - {series: 'postgres_ha_writable_members{pg_cluster="c",instance="x"}', values: 2x60}
      - {series: 'postgres_ha_writable_members{pg_cluster="c",instance="y"}', values: 1x60}
      - {series: 'ha_split_brain_seconds_total{service="postgres",scope="d"}', values: 0+1x60}
    alert_rule_test:
      - {eval_time: 30s, alertname: PostgresSplitBrainOver}
      - eval_time: 45s
        alertname: PostgresSplitBrainOver
        exp_alerts:
          - exp_labels: {service: postgres, scope: a, pg_cluster: a, site: all, severity: warning,
                         priority: P2, component: postgres}
            exp_annotations:
              summary: "a: two members accepted writes at the same time, for at least 400ms; only one does now"
      - {eval_time: 9m, alertname: PostgresSplitBrainOver}
    promql_expr_test:
      - eval_time: 1m
        expr: 'count by (scope) (ALERTS{alertname="PostgresSplitBrain",alertstate="firing"})'
        exp_samples: [{labels: '{scope="b"}', value: 1}, {labels: '{scope="c"}', value: 1}, {labels: '{scope="d"}', value: 1}]

  - name: "PostgresPromoteByHand: a at once, without a figure for its loss; b somebody takes over, as another observer knows; c it
      works; d the cause is missing"
    interval: 15s
    input_series:
      - {series: 'ha_service_up{service="postgres",scope="a"}', values: 1x4 0x20 1x40}
      - {series: 'ha_open_outage_seconds{service="postgres",scope="a"}', values: _x4 0+15x20 stale}
      - {series: 'ha_cause_info{service="postgres",scope="a",who="pgc1",cause="only_by_hand",is="by hand"}', values: _x4 1x20 stale}
      - {series: 'postgres_ha_prospective_loss_seconds{pg_cluster="a",target_site="c",member="pgc1"}', values: 2x3 2+15x20}
      - {series: 'ha_service_up{service="postgres",scope="b"}', values: 0x20}
      - {series: 'ha_open_outage_seconds{service="postgres",scope="b"}', values: 0+15x20}
      - {series: 'ha_cause_info{service="postgres",scope="b",who="pgc1",cause="only_by_hand",instance="x"}', values: 1x20}
      - {series: 'ha_cause_info{service="postgres",scope="b",who="pg2",cause="about_to_take_over",instance="y"}', values: 1x20}
      - {series: 'ha_service_up{service="postgres",scope="c"}', values: 1x20}
      - {series: 'ha_cause_info{service="postgres",scope="c",who="pgc1",cause="only_by_hand"}', values: 1x20}
      - {series: 'ha_service_up{service="postgres",scope="d"}', values: 0x20}
      - {series: 'ha_open_outage_seconds{service="postgres",scope="d"}', values: 0+15x20}
    alert_rule_test:
      - {eval_time: 75s, alertname: PostgresPromoteByHand}
      - eval_time: 105s
        alertname: PostgresPromoteByHand
        exp_alerts:
          - exp_labels: {service: postgres, scope: a, pg_cluster: a, site: all, severity: critical,
                         priority: P0, component: postgres}
            exp_annotations:
              summary: "a: writes fail and there is no automatic failover; promote pgc1 once the old leader is off, which loses all writes that have not reached it"
      - {eval_time: 10m, alertname: PostgresPromoteByHand}

  - name: "PostgresWriteRouteDown: a fires after 30 s; b no leader, c two observers, d missing route,
      e wrong role are quiet; resolves"
    interval: 15s
    input_series:
      - {series: 'ha_service_up{service="postgres",scope="a"}', values: 1x40}
      - {series: 'ha_service_up{service="postgres_rw",scope="a"}', values: 1 0x8 1x40}
      - series: 'ha_open_outage_seconds{service="postgres_rw",scope="a"}'
        values: _ 10+15x8 stale
      - series: 'postgres_ha_route_state_seconds_total{pg_cluster="a",target_site="s",route="rw",session="fresh",state="wrong_role"}'
        values: 4x40
      - series: 'postgres_ha_route_state_seconds_total{pg_cluster="a",target_site="s",route="ro",session="fresh",state="wrong_role"}'
        values: 0+15x40
      - {series: 'ha_service_up{service="postgres",scope="b"}', values: 0x40}
      - {series: 'ha_service_up{service="postgres_rw",scope="b"}', values: 0x40}
      - series: 'ha_open_outage_seconds{service="postgres_rw",scope="b"}'
        values: 0+15x40
      - {series: 'ha_service_up{service="postgres",scope="c"}', values: 1x40}
      - {series: 'ha_service_up{service="postgres_rw",scope="c",instance="x"}', values: 0x40}
      - {series: 'ha_service_up{service="postgres_rw",scope="c",instance="y"}', values: 1x40}
      - series: 'ha_open_outage_seconds{service="postgres_rw",scope="c",instance="x"}'
        values: 0+15x40
      - {series: 'ha_service_up{service="postgres",scope="d"}', values: 1x40}
      - {series: 'ha_service_up{service="postgres",scope="e"}', values: 1x40}
      - {series: 'ha_service_up{service="postgres_rw",scope="e"}', values: 0x8 1x40}
      - series: 'ha_open_outage_seconds{service="postgres_rw",scope="e"}'
        values: 0+15x8 stale
      - series: 'postgres_ha_route_state_seconds_total{pg_cluster="e",target_site="s",route="rw",session="fresh",state="wrong_role"}'
        values: 0+5x8 40x40
    alert_rule_test:
      - {eval_time: 30s, alertname: PostgresWriteRouteDown}
      - eval_time: 45s
        alertname: PostgresWriteRouteDown
        exp_alerts:
          - exp_labels: {service: postgres_rw, scope: a, pg_cluster: a, site: all,
                         severity: critical, priority: P0, component: postgres}
            exp_annotations:
              summary: "a: clients have been unable to reach the leader for 40s"
      - {eval_time: 5m, alertname: PostgresWriteRouteDown}
      - {eval_time: 30s, alertname: PostgresWriteRouteReadOnly}

  - name: "PostgresWriteRouteReadOnly: short outages add up (a); b too little, c one outage that is over, d
      the leader failed too are quiet; resolves"
    interval: 1m
    input_series:
      - {series: 'ha_service_up{service="postgres",scope="a"}', values: 1x60}
      - {series: 'ha_unavailable_seconds_total{service="postgres",scope="a"}', values: 0x60}
      - {series: 'ha_unavailable_seconds_total{service="postgres_rw",scope="a"}', values: 0+45x5 225x20}
      - {series: 'ha_outages_total{service="postgres_rw",scope="a"}', values: 0+2x5 10x20}
      - series: 'postgres_ha_route_state_seconds_total{pg_cluster="a",target_site="s",route="rw",session="fresh",state="wrong_role"}'
        values: 0+45x5 225x20
      - {series: 'ha_service_up{service="postgres",scope="b"}', values: 1x60}
      - {series: 'ha_unavailable_seconds_total{service="postgres",scope="b"}', values: 0x60}
      - {series: 'ha_unavailable_seconds_total{service="postgres_rw",scope="b"}', values: 0+15x5 75x20}
      - {series: 'ha_outages_total{service="postgres_rw",scope="b"}', values: 0+2x5 10x20}
      - series: 'postgres_ha_route_state_seconds_total{pg_cluster="b",target_site="s",route="rw",session="fresh",state="wrong_role"}'
        values: 0+15x5 75x20
      - {series: 'ha_service_up{service="postgres",scope="c"}', values: 1x60}
      - {series: 'ha_unavailable_seconds_total{service="postgres",scope="c"}', values: 0x60}
      - {series: 'ha_unavailable_seconds_total{service="postgres_rw",scope="c"}', values: 0 45 90x20}
      - {series: 'ha_outages_total{service="postgres_rw",scope="c"}', values: 0 1x20}
      - series: 'postgres_ha_route_state_seconds_total{pg_cluster="c",target_site="s",route="rw",session="fresh",state="wrong_role"}'
        values: 0 45 90x20
      - {series: 'ha_service_up{service="postgres",scope="d"}', values: 1x60}
      - {series: 'ha_unavailable_seconds_total{service="postgres",scope="d"}', values: 0+5x5 25x20}
      - {series: 'ha_unavailable_seconds_total{service="postgres_rw",scope="d"}', values: 0+45x5 225x20}
      - {series: 'ha_outages_total{service="postgres_rw",scope="d"}', values: 0+2x5 10x20}
      - series: 'postgres_ha_route_state_seconds_total{pg_cluster="d",target_site="s",route="rw",session="fresh",state="wrong_role"}'
        values: 0+45x5 225x20
    alert_rule_test:
      - {eval_time: 1m, alertname: PostgresWriteRouteReadOnly}
      - {eval_time: 12m, alertname: PostgresWriteRouteReadOnly}
    promql_expr_test:
      - eval_time: 3m
        expr: 'count by (scope) (ALERTS{alertname="PostgresWriteRouteReadOnly",alertstate="firing"})'
        exp_samples: [{labels: '{scope="a"}', value: 1}]

  - name: "PostgresWriteRouteReadOnly: a fires after 30 s; b wrong role long ago, c two observers, d
      missing counter, e no leader are quiet; resolves"
    interval: 15s
    input_series:
      - {series: 'ha_service_up{service="postgres",scope="a"}', values: 1x40}
      - {series: 'ha_service_up{service="postgres_rw",scope="a"}', values: 0x8 1x40}
      - series: 'ha_open_outage_seconds{service="postgres_rw",scope="a"}'
        values: 0+15x8 stale
      - series: 'postgres_ha_route_state_seconds_total{pg_cluster="a",target_site="s",route="rw",session="fresh",state="wrong_role"}'
        values: 0+5x8 40x40
      - {series: 'ha_service_up{service="postgres",scope="b"}', values: 1x40}
      - {series: 'ha_service_up{service="postgres_rw",scope="b"}', values: 0x8 1x40}
      - series: 'ha_open_outage_seconds{service="postgres_rw",scope="b"}'
        values: 0+15x8 stale
      - series: 'postgres_ha_route_state_seconds_total{pg_cluster="b",target_site="s",route="rw",session="fresh",state="wrong_role"}'
        values: 30x40
      - {series: 'ha_service_up{service="postgres",scope="c"}', values: 1x40}
      - {series: 'ha_service_up{service="postgres_rw",scope="c",instance="x"}', values: 0x40}
      - {series: 'ha_service_up{service="postgres_rw",scope="c",instance="y"}', values: 1x40}
      - series: 'ha_open_outage_seconds{service="postgres_rw",scope="c",instance="x"}'
        values: 0+15x40
      - series: 'postgres_ha_route_state_seconds_total{pg_cluster="c",target_site="s",route="rw",session="fresh",state="wrong_role"}'
        values: 0+5x40
      - {series: 'ha_service_up{service="postgres",scope="d"}', values: 1x40}
      - {series: 'ha_service_up{service="postgres_rw",scope="d"}', values: 0x8 1x40}
      - series: 'ha_open_outage_seconds{service="postgres_rw",scope="d"}'
        values: 0+15x8 stale
      - {series: 'ha_service_up{service="postgres",scope="e"}', values: 0x40}
      - {series: 'ha_service_up{service="postgres_rw",scope="e"}', values: 0x40}
      - series: 'ha_open_outage_seconds{service="postgres_rw",scope="e"}'
        values: 0+15x40
      - series: 'postgres_ha_route_state_seconds_total{pg_cluster="e",target_site="s",route="rw",session="fresh",state="wrong_role"}'
        values: 0+5x40
    alert_rule_test:
      - {eval_time: 30s, alertname: PostgresWriteRouteReadOnly}
      - eval_time: 45s
        alertname: PostgresWriteRouteReadOnly
        exp_alerts:
          - exp_labels: {service: postgres_rw, scope: a, pg_cluster: a, site: all,
                         severity: critical, priority: P0, component: postgres}
            exp_annotations:
              summary: "a: the write port has led to a read-only member for 45s"
      - {eval_time: 5m, alertname: PostgresWriteRouteReadOnly}
    promql_expr_test:
      - eval_time: 45s
        expr: 'count by (scope) (ALERTS{alertname="PostgresWriteRouteDown",alertstate="firing"})'
        exp_samples: [{labels: '{scope="b"}', value: 1}, {labels: '{scope="d"}', value: 1}]
      - eval_time: 105s
        expr: 'count by (scope) (ALERTS{alertname="PostgresWriteRouteDown",alertstate="firing"})'
        exp_samples: [{labels: '{scope="b"}', value: 1}, {labels: '{scope="d"}', value: 1}]

  - name: "PostgresReadRouteDown: a fires after 90 s; b no leader, c two observers, d missing route
      are quiet; resolves"
    interval: 15s
    input_series:
      - {series: 'ha_service_up{service="postgres",scope="a"}', values: 1x40}
      - {series: 'ha_service_up{service="postgres_ro",scope="a"}', values: 0x8 1x40}
      - {series: 'postgres_ha_route_state_seconds_total{pg_cluster="a",target_site="cloud",route="ro"}', values: 0x40}
      - {series: 'postgres_ha_route_state_seconds_total{pg_cluster="a",target_site="home",route="ro"}', values: 0x40}
      - {series: 'postgres_ha_member_writable{pg_cluster="a",target_site="home",member="m"}', values: 1x40}
      - series: 'ha_open_outage_seconds{service="postgres_ro",scope="a"}'
        values: 0+15x8 stale
      - {series: 'ha_service_up{service="postgres",scope="b"}', values: 0x40}
      - {series: 'ha_service_up{service="postgres_ro",scope="b"}', values: 0x40}
      - series: 'ha_open_outage_seconds{service="postgres_ro",scope="b"}'
        values: 0+15x40
      - {series: 'ha_service_up{service="postgres",scope="c"}', values: 1x40}
      - {series: 'ha_service_up{service="postgres_ro",scope="c",instance="x"}', values: 0x40}
      - {series: 'ha_service_up{service="postgres_ro",scope="c",instance="y"}', values: 1x40}
      - series: 'ha_open_outage_seconds{service="postgres_ro",scope="c",instance="x"}'
        values: 0+15x40
      - {series: 'ha_service_up{service="postgres",scope="d"}', values: 1x40}
    alert_rule_test:
      - {eval_time: 75s, alertname: PostgresReadRouteDown}
      - eval_time: 90s
        alertname: PostgresReadRouteDown
        exp_alerts:
          - exp_labels: {service: postgres_ro, scope: a, pg_cluster: a, site: all,
                         severity: warning, priority: P2, component: postgres}
            exp_annotations:
              summary: "a: the read port on site home has not led to a standby for 1m 30s"
      - {eval_time: 6m, alertname: PostgresReadRouteDown}

  - name: "PostgresRtoMissed: a minute in which another observer was not yet scraped is not remembered"
    interval: 1m
    input_series:
      - {series: 'ha_rto_objective_seconds{service="postgres",scope="a"}', values: 120x80}
      - {series: 'ha_last_outage_low_seconds{service="postgres",scope="a",instance="x"}', values: _ 130x80}
      - series: 'ha_last_outage_end_timestamp_seconds{service="postgres",scope="a",instance="x"}'
        values: _ 30x80
      - {series: 'ha_last_outage_low_seconds{service="postgres",scope="a",instance="y"}', values: _x2 24x80}
      - series: 'ha_last_outage_end_timestamp_seconds{service="postgres",scope="a",instance="y"}'
        values: _x2 30x80
      - {series: 'ha_last_outage_high_seconds{service="postgres",scope="a",instance="y"}', values: _x2 25x80}
    promql_expr_test:
      - {eval_time: 5m, expr: 'ALERTS{alertname="PostgresRtoMissed",alertstate="firing"}'}

  - name: "PostgresSplitBrain: the seconds are those that were counted, also at one scrape a minute"
    interval: 1m
    input_series:
      - series: 'ha_split_brain_seconds_total{service="postgres",scope="a",job="postgres-ha",instance="x"}'
        values: 90x4 97x9
    alert_rule_test:
      - eval_time: 315s
        alertname: PostgresSplitBrain
        exp_alerts:
          - exp_labels: {service: postgres, scope: a, pg_cluster: a, site: all, severity: critical,
                         priority: P0, component: postgres}
            exp_annotations:
              summary: >-
                a: two members accepted writes at the same time, for at least 7s of the last five
                minutes

  - name: "PostgresWriteRouteDown: quiet: a the leader has just come back, and HAProxy still looks for it;
      b an observer that does not see the leader either, though another one does"
    interval: 15s
    input_series:
      - {series: 'ha_service_up{service="postgres",scope="a",instance="x"}', values: 0x3 1x40}
      - series: 'ha_last_outage_end_timestamp_seconds{service="postgres",scope="a",instance="x"}'
        values: -9000x3 50x40
      - {series: 'ha_service_up{service="postgres_rw",scope="a",instance="x"}', values: 0x4 1x40}
      - series: 'ha_open_outage_seconds{service="postgres_rw",scope="a",instance="x"}'
        values: 0+15x4 stale
      - {series: 'ha_service_up{service="postgres",scope="b",instance="x"}', values: 0x40}
      - {series: 'ha_service_up{service="postgres",scope="b",instance="y"}', values: 1x40}
      - {series: 'ha_service_up{service="postgres_rw",scope="b",instance="x"}', values: 0x40}
      - series: 'ha_open_outage_seconds{service="postgres_rw",scope="b",instance="x"}'
        values: 0+15x40
      - {series: 'ha_rto_objective_seconds{service="postgres",scope="a"}', values: 120x40}
    promql_expr_test:
      - {eval_time: 60s, expr: 'ALERTS{alertname="PostgresWriteRouteDown",alertstate="firing"}'}
      - {eval_time: 90s, expr: 'ALERTS{alertname="PostgresWriteRouteDown",alertstate="firing"}'}
      - {eval_time: 5m, expr: 'ALERTS{alertname="PostgresWriteRouteDown",alertstate="firing"}'}

