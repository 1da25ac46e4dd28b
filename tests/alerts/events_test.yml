# Events: something happened. They last an hour by the clock of the event, not by the scrapes.
rule_files: [../../alerts/postgres-ha.yml, addresses.rules]
evaluation_interval: 1m
tests:
  - name: "PostgresFailover: gives no figures if the old leader was out of reach, and may have served its users meanwhile"
    interval: 1m
    input_series:
      - {series: 'ha_last_failover_info{service="postgres",scope="a",from="m1",to="m2",kind="failover"}', values: _ 1x5}
      - {series: 'ha_last_failover_timestamp_seconds{service="postgres",scope="a"}', values: _ 45x5}
      - {series: 'ha_change_timestamp_seconds{service="postgres",scope="a",seq="0",from="m1",to="m2",kind="failover"}', values: _ 45x5}
      - {series: 'ha_change_outage_seconds{service="postgres",scope="a",seq="0"}', values: _ 180x5}
      - {series: 'ha_change_lost_low_seconds{service="postgres",scope="a",seq="0"}', values: _ 0x5}
    alert_rule_test:
      - eval_time: 2m
        alertname: PostgresFailover
        exp_alerts:
          - exp_labels: {service: postgres, scope: a, pg_cluster: a, from: m1, to: m2, kind: failover, site: all, severity: warning,
                         priority: P2, component: postgres}
            exp_annotations:
              summary: "a: m2 took over from m1 (failover) at 00:00 UTC"

  - name: "PostgresFailover: fires at once and for an hour, for two observers once, with the newest of
      what they know (a); b a switchover, c an old one, d missing time are quiet; resolves"
    interval: 1m
    input_series:
      - series: 'ha_last_failover_info{service="postgres",scope="a",from="m1",to="m2",kind="failover",instance="x"}'
        values: _ 1x80
      - series: 'ha_last_failover_timestamp_seconds{service="postgres",scope="a",instance="x"}'
        values: _ 45x80
      - series: 'ha_last_failover_info{service="postgres",scope="a",from="m1",to="m2",kind="failover",instance="y"}'
        values: _ 1x80
      - series: 'ha_last_failover_timestamp_seconds{service="postgres",scope="a",instance="y"}'
        values: _ 44x80
      - series: 'ha_change_timestamp_seconds{service="postgres",scope="a",seq="0",from="m1",to="m2",kind="failover"}'
        values: _ 45x80
      - {series: 'ha_change_outage_seconds{service="postgres",scope="a",seq="0"}', values: _ 12x80}
      - {series: 'ha_change_outage_seconds{service="postgres",scope="a",seq="1"}', values: _ 99x80}
      - {series: 'ha_change_lost_seconds{service="postgres",scope="a",seq="0"}', values: _ 0x80}
      - {series: 'ha_cause_info{service="postgres",scope="a",who="m1",cause="demoted",is="stepped down"}', values: 1x80}
      - series: 'ha_last_failover_info{service="postgres",scope="a",from="m2",to="m1",kind="unseen",instance="z"}'
        values: 1x80
      - series: 'ha_last_failover_timestamp_seconds{service="postgres",scope="a",instance="z"}'
        values: -9000x80
      - series: 'ha_last_failover_info{service="postgres",scope="b",from="m1",to="m2",kind="switchover"}'
        values: 1x80
      - {series: 'ha_last_failover_timestamp_seconds{service="postgres",scope="b"}', values: 0x80}
      - series: 'ha_last_failover_info{service="postgres",scope="c",from="m1",to="m2",kind="failover"}'
        values: 1x80
      - series: 'ha_last_failover_timestamp_seconds{service="postgres",scope="c"}'
        values: -3600x80
      - series: 'ha_last_failover_info{service="postgres",scope="d",from="m1",to="m2",kind="failover"}'
        values: 1x80
    alert_rule_test:
      - {eval_time: 0m, alertname: PostgresFailover}
      - eval_time: 1m
        alertname: PostgresFailover
        exp_alerts:
          - exp_labels: {service: postgres, scope: a, pg_cluster: a, from: m1, to: m2,
                         kind: failover, site: all, severity: warning, priority: P2,
                         component: postgres}
            exp_annotations:
              summary: >-
                a: m2 took over from m1 (failover) at 00:00 UTC; downtime 12s; estimated loss of writes 0s
              description: >-
                The leader has changed, and no planned switchover was observed; m1: stepped down. Find out why, and whether
                the old leader follows the new one.
      - {eval_time: 63m, alertname: PostgresFailover}
    promql_expr_test:
      - eval_time: 60m
        expr: 'count by (scope) (ALERTS{alertname="PostgresFailover",alertstate="firing"})'
        exp_samples: [{labels: '{scope="a"}', value: 1}]

  - name: "PostgresFailover: an exporter that starts after it, and a failed scrape, change nothing"
    interval: 1m
    input_series:
      - series: 'ha_last_failover_info{service="postgres",scope="a",from="m1",to="m2",kind="unseen"}'
        values: _x5 1x2 stale 1x80
      - series: 'ha_last_failover_timestamp_seconds{service="postgres",scope="a"}'
        values: _x5 0x2 stale 0x80
    promql_expr_test:
      - eval_time: 6m
        expr: 'count by (scope) (ALERTS{alertname="PostgresFailover",alertstate="firing"})'
        exp_samples: [{labels: '{scope="a"}', value: 1}]
      - eval_time: 8m
        expr: 'count by (scope) (ALERTS{alertname="PostgresFailover",alertstate="firing"})'
        exp_samples: [{labels: '{scope="a"}', value: 1}]

  - name: "PostgresLeaderCrashing: the third crash within an hour, for two observers once, also during a failed
      scrape (a); b two crashes (boundary), c missing crashes, d old crashes are quiet; resolves"
    interval: 1m
    input_series:
      - series: 'postgres_ha_incidents_total{pg_cluster="a",kind="in_place_recovery",instance="x"}'
        values: 0 1 2 3x6 stale 3x70
      - series: 'postgres_ha_last_incident_timestamp_seconds{pg_cluster="a",kind="in_place_recovery",instance="x"}'
        values: _ 50 110 170x6 stale 170x70
      - series: 'postgres_ha_incidents_total{pg_cluster="a",kind="in_place_recovery",instance="y"}'
        values: 5 6 7 8x6 stale 8x70
      - series: 'postgres_ha_last_incident_timestamp_seconds{pg_cluster="a",kind="in_place_recovery",instance="y"}'
        values: -9000 50 110 170x6 stale 170x70
      - series: 'postgres_ha_incidents_total{pg_cluster="b",kind="in_place_recovery",instance="x"}'
        values: 0 1 2x80
      - series: 'postgres_ha_last_incident_timestamp_seconds{pg_cluster="b",kind="in_place_recovery",instance="x"}'
        values: _ 50 110x80
      - series: 'postgres_ha_incidents_total{pg_cluster="c",kind="restart",instance="x"}'
        values: 0 1 2 3x80
      - series: 'postgres_ha_last_incident_timestamp_seconds{pg_cluster="c",kind="restart",instance="x"}'
        values: _ 50 110 170x80
      - series: 'postgres_ha_incidents_total{pg_cluster="d",kind="in_place_recovery",instance="x"}'
        values: 9 10x80
      - series: 'postgres_ha_last_incident_timestamp_seconds{pg_cluster="d",kind="in_place_recovery",instance="x"}'
        values: -9000 50x80
    alert_rule_test:
      - {eval_time: 2m, alertname: PostgresLeaderCrashing}
      - eval_time: 4m
        alertname: PostgresLeaderCrashing
        exp_alerts:
          - exp_labels: {service: postgres, scope: a, pg_cluster: a, kind: in_place_recovery, site: all,
                         severity: warning, priority: P2, component: postgres}
            exp_annotations:
              summary: "a: the leader crashed 3 times within an hour"
      - {eval_time: 70m, alertname: PostgresLeaderCrashing}
    promql_expr_test:
      - eval_time: 10m
        expr: 'count by (scope) (ALERTS{alertname="PostgresLeaderCrashing",alertstate="firing"})'
        exp_samples: [{labels: '{scope="a"}', value: 1}]

  - name: "PostgresRtoMissed: a closed outage, for an hour; b boundary, c another of two observers saw
      less, d one that looked all the time saw none, e missing objective, f long ago are quiet; resolves"
    interval: 1m
    input_series:
      - series: 'ha_rto_objective_seconds{service="postgres",scope="a",instance="x",job="j"}'
        values: 120x80
      - series: 'ha_last_outage_low_seconds{service="postgres",scope="a",instance="x",job="j"}'
        values: _ 125x80
      - series: 'ha_last_outage_end_timestamp_seconds{service="postgres",scope="a",instance="x",job="j"}'
        values: _ 45x80
      - series: 'ha_rto_objective_seconds{service="postgres",scope="b",instance="x",job="j"}'
        values: 120x80
      - series: 'ha_last_outage_low_seconds{service="postgres",scope="b",instance="x",job="j"}'
        values: 120x80
      - series: 'ha_last_outage_end_timestamp_seconds{service="postgres",scope="b",instance="x",job="j"}'
        values: 0x80
      - series: 'ha_rto_objective_seconds{service="postgres",scope="c",instance="x",job="j"}'
        values: 120x80
      - series: 'ha_last_outage_low_seconds{service="postgres",scope="c",instance="x",job="j"}'
        values: 999x80
      - series: 'ha_last_outage_end_timestamp_seconds{service="postgres",scope="c",instance="x",job="j"}'
        values: 0x80
      - series: 'ha_last_outage_low_seconds{service="postgres",scope="c",instance="y",job="j"}'
        values: 24x80
      - series: 'ha_last_outage_end_timestamp_seconds{service="postgres",scope="c",instance="y",job="j"}'
        values: 0x80
      - series: 'ha_rto_objective_seconds{service="postgres",scope="d",instance="x",job="j"}'
        values: 120x80
      - series: 'ha_last_outage_low_seconds{service="postgres",scope="d",instance="x",job="j"}'
        values: 999x80
      - series: 'ha_last_outage_end_timestamp_seconds{service="postgres",scope="d",instance="x",job="j"}'
        values: 0x80
      - series: 'ha_last_outage_start_timestamp_seconds{service="postgres",scope="d",instance="x",job="j"}'
        values: -999x80
      - series: 'ha_look_interval_seconds{service="postgres",scope="d",instance="y",job="j"}'
        values: 0.25x80
      - {series: 'sentinel_exporter_start_time_seconds{instance="y",job="j"}', values: -9000x80}
      - {series: 'sentinel_exporter_time_seconds{instance="y",job="j"}', values: 0+60x80}
      - series: 'ha_last_outage_low_seconds{service="postgres",scope="e",instance="x",job="j"}'
        values: 999x80
      - series: 'ha_last_outage_end_timestamp_seconds{service="postgres",scope="e",instance="x",job="j"}'
        values: 0x80
      - series: 'ha_rto_objective_seconds{service="postgres",scope="f",instance="x",job="j"}'
        values: 120x80
      - series: 'ha_last_outage_low_seconds{service="postgres",scope="f",instance="x",job="j"}'
        values: 999x80
      - series: 'ha_last_outage_end_timestamp_seconds{service="postgres",scope="f",instance="x",job="j"}'
        values: -3600x80
      - {series: 'ha_last_outage_high_seconds{service="postgres",scope="c",instance="y",job="j"}', values: 25x80}
      - {series: 'ha_service_up{service="postgres",scope="d",instance="y",job="j"}', values: 1x80}
    alert_rule_test:
      - {eval_time: 0m, alertname: PostgresRtoMissed}
      - eval_time: 1m
        alertname: PostgresRtoMissed
        exp_alerts:
          - exp_labels: {scope: a, pg_cluster: a, site: all, severity: warning, priority: P2,
                         component: postgres}
            exp_annotations:
              summary: "a: clients could not write for at least 2m 5s, longer than the objective"
      - {eval_time: 63m, alertname: PostgresRtoMissed}
    promql_expr_test:
      - eval_time: 60m
        expr: 'count by (scope) (ALERTS{alertname="PostgresRtoMissed",alertstate="firing"})'
        exp_samples: [{labels: '{scope="a"}', value: 1}]

  - name: "PostgresRtoMissed: an open outage (a), also of the route, and while a short one follows (b);
      an observer that has just started is no witness (c); the port for reading (d, e) is quiet"
    interval: 1m
    input_series:
      - series: 'ha_rto_objective_seconds{service="postgres_rw",scope="a",instance="x"}'
        values: 120x20
      - series: 'ha_rto_objective_seconds{service="postgres_rw",scope="a",instance="y"}'
        values: 120x20
      - {series: 'ha_service_up{service="postgres_rw",scope="a",instance="x"}', values: 0x20}
      - series: 'ha_open_outage_seconds{service="postgres_rw",scope="a",instance="x"}'
        values: 0+60x20
      - {series: 'ha_rto_objective_seconds{service="postgres",scope="b"}', values: 120x20}
      - {series: 'ha_service_up{service="postgres",scope="b"}', values: 0x20}
      - series: 'ha_open_outage_seconds{service="postgres",scope="b"}'
        values: 0+0x20
      - {series: 'ha_last_outage_low_seconds{service="postgres",scope="b"}', values: 130x20}
      - series: 'ha_last_outage_end_timestamp_seconds{service="postgres",scope="b"}'
        values: -60x20
      - series: 'ha_rto_objective_seconds{service="postgres",scope="c",instance="x"}'
        values: 120x20
      - series: 'ha_last_outage_low_seconds{service="postgres",scope="c",instance="x"}'
        values: 130x20
      - series: 'ha_last_outage_end_timestamp_seconds{service="postgres",scope="c",instance="x"}'
        values: 0x20
      - series: 'ha_look_interval_seconds{service="postgres",scope="c",instance="y"}'
        values: 0.25x20
      - {series: 'sentinel_exporter_start_time_seconds{instance="y"}', values: 0x20}
      - {series: 'ha_rto_objective_seconds{service="postgres_ro",scope="d"}', values: 120x20}
      - {series: 'ha_service_up{service="postgres_ro",scope="d"}', values: 0x20}
      - series: 'ha_open_outage_seconds{service="postgres_ro",scope="d"}'
        values: 0+60x20
      - {series: 'ha_rto_objective_seconds{service="postgres_ro",scope="e"}', values: 120x20}
      - {series: 'ha_last_outage_low_seconds{service="postgres_ro",scope="e"}', values: 130x20}
      - {series: 'ha_last_outage_end_timestamp_seconds{service="postgres_ro",scope="e"}', values: 0x20}
      - {series: 'ha_service_up{service="postgres",scope="c",instance="y"}', values: 1x20}
    promql_expr_test:
      - eval_time: 0m
        expr: 'count by (scope) (ALERTS{alertname="PostgresRtoMissed",alertstate="firing"})'
        exp_samples: [{labels: '{scope="b"}', value: 1}, {labels: '{scope="c"}', value: 1}]
      - eval_time: 2m
        expr: 'count by (scope) (ALERTS{alertname="PostgresRtoMissed",alertstate="firing"})'
        exp_samples: [{labels: '{scope="b"}', value: 1}, {labels: '{scope="c"}', value: 1}]
      - eval_time: 3m
        expr: 'count by (scope) (ALERTS{alertname="PostgresRtoMissed",alertstate="firing"})'
        exp_samples:
          - {labels: '{scope="a"}', value: 1}
          - {labels: '{scope="b"}', value: 1}
          - {labels: '{scope="c"}', value: 1}

  - name: "PostgresRtoMissed: waits while a promotion is asked for. The site of a returns with a working leader, and b is promoted"
    interval: 1m
    input_series:
      - {series: 'ALERTS{alertname="PostgresPromoteByHand",alertstate="firing",scope="a"}', values: 1x6 stale}
      - {series: 'ha_rto_objective_seconds{service="postgres",scope="a"}', values: 120x20}
      - {series: 'ha_service_up{service="postgres",scope="a"}', values: 0x4 1x15}
      - {series: 'ha_open_outage_seconds{service="postgres",scope="a"}', values: 0+60x4 stale}
      - {series: 'ALERTS{alertname="PostgresPromoteByHand",alertstate="firing",scope="b"}', values: 1x6 stale}
      - {series: 'ha_rto_objective_seconds{service="postgres",scope="b"}', values: 120x20}
      - {series: 'ha_service_up{service="postgres",scope="b"}', values: 0x4 1x15}
      - {series: 'ha_open_outage_seconds{service="postgres",scope="b"}', values: 0+60x4 stale}
      - {series: 'ha_last_outage_low_seconds{service="postgres",scope="b"}', values: _x5 280x15}
      - {series: 'ha_last_outage_end_timestamp_seconds{service="postgres",scope="b"}', values: _x5 280x15}
    promql_expr_test:
      - {eval_time: 6m, expr: 'count_over_time(ALERTS{alertname="PostgresRtoMissed"}[1h])', exp_samples: []}
      - eval_time: 15m
        expr: 'group by (scope) (count_over_time(ALERTS{alertname="PostgresRtoMissed"}[1h]))'
        exp_samples: [{labels: '{scope="b"}', value: 1}]

  - name: "PostgresRtoMissed: an exporter that was blind shortens no outage. It saw the end only (a), was restarted (b), saw
      nothing (c), returns while the outage lasts (d), or started as it ended (e)"
    interval: 1m
    input_series:
      - {series: 'ha_rto_objective_seconds{service="postgres",scope="db",env="a",instance="x"}', values: 300x10}
      - {series: 'ha_rto_objective_seconds{service="postgres",scope="db",env="b",instance="x"}', values: 300x10}
      - {series: 'ha_rto_objective_seconds{service="postgres",scope="db",env="c",instance="x"}', values: 300x10}
      - {series: 'ha_rto_objective_seconds{service="postgres",scope="db",env="d",instance="x"}', values: 300x10}
      - {series: 'ha_last_outage_low_seconds{service="postgres",scope="db",env="a",instance="x"}', values: _x6 328x4}
      - {series: 'ha_last_outage_high_seconds{service="postgres",scope="db",env="a",instance="x"}', values: _x6 340x4}
      - {series: 'ha_last_outage_end_timestamp_seconds{service="postgres",scope="db",env="a",instance="x"}', values: _x6 335x4}
      - {series: 'ha_last_outage_low_seconds{service="postgres",scope="db",env="a",instance="y"}', values: _x6 90x4}
      - {series: 'ha_last_outage_high_seconds{service="postgres",scope="db",env="a",instance="y"}', values: _x6 326x4}
      - {series: 'ha_last_outage_end_timestamp_seconds{service="postgres",scope="db",env="a",instance="y"}', values: _x6 335x4}
      - {series: 'ha_last_outage_low_seconds{service="postgres",scope="db",env="b",instance="x"}', values: _x6 328x4}
      - {series: 'ha_last_outage_high_seconds{service="postgres",scope="db",env="b",instance="x"}', values: _x6 340x4}
      - {series: 'ha_last_outage_end_timestamp_seconds{service="postgres",scope="db",env="b",instance="x"}', values: _x6 335x4}
      - {series: 'ha_last_outage_low_seconds{service="postgres",scope="db",env="b",instance="y"}', values: _x6 113x4}
      - {series: 'ha_last_outage_end_timestamp_seconds{service="postgres",scope="db",env="b",instance="y"}', values: _x6 335x4}
      - {series: 'ha_last_outage_low_seconds{service="postgres",scope="db",env="c",instance="x"}', values: _x6 328x4}
      - {series: 'ha_last_outage_high_seconds{service="postgres",scope="db",env="c",instance="x"}', values: _x6 340x4}
      - {series: 'ha_last_outage_end_timestamp_seconds{service="postgres",scope="db",env="c",instance="x"}', values: _x6 335x4}
      - {series: 'ha_last_outage_low_seconds{service="postgres",scope="db",env="c",instance="y"}', values: _x6 19x4}
      - {series: 'ha_last_outage_high_seconds{service="postgres",scope="db",env="c",instance="y"}', values: _x6 25x4}
      - {series: 'ha_last_outage_end_timestamp_seconds{service="postgres",scope="db",env="c",instance="y"}', values: _x6 -600x4}
      - {series: 'ha_look_interval_seconds{service="postgres",scope="db",env="c",instance="y"}', values: 1x10}
      - {series: 'ha_service_up{service="postgres",scope="db",env="c",instance="y"}', values: 1 stale _x4 1x4}
      - {series: 'sentinel_exporter_start_time_seconds{env="c",instance="y"}', values: -9000x10}
      - {series: 'sentinel_exporter_time_seconds{env="c",instance="y"}', values: 0+60x10}
      - {series: 'ha_service_up{service="postgres",scope="db",env="d",instance="x"}', values: 0x10}
      - {series: 'ha_open_outage_seconds{service="postgres",scope="db",env="d",instance="x"}', values: 0+60x10}
      - {series: 'ha_service_up{service="postgres",scope="db",env="d",instance="y"}', values: _x4 0x6}
      - {series: 'ha_open_outage_seconds{service="postgres",scope="db",env="d",instance="y"}', values: _x4 0+60x6}
      - {series: 'ha_rto_objective_seconds{service="postgres",scope="db",env="e",instance="x"}', values: 300x10}
      - {series: 'ha_last_outage_low_seconds{service="postgres",scope="db",env="e",instance="x"}', values: _x6 328x4}
      - {series: 'ha_last_outage_high_seconds{service="postgres",scope="db",env="e",instance="x"}', values: _x6 340x4}
      - {series: 'ha_last_outage_end_timestamp_seconds{service="postgres",scope="db",env="e",instance="x"}', values: _x6 335x4}
      - {series: 'ha_look_interval_seconds{service="postgres",scope="db",env="e",instance="y"}', values: _x6 1x4}
      - {series: 'ha_service_up{service="postgres",scope="db",env="e",instance="y"}', values: _x6 1x4}
      - {series: 'sentinel_exporter_start_time_seconds{env="e",instance="y"}', values: _x6 334x4}
      - {series: 'sentinel_exporter_time_seconds{env="e",instance="y"}', values: _x6 360+60x4}
    promql_expr_test:
      - eval_time: 7m
        expr: 'group by (env) (ALERTS{alertname="PostgresRtoMissed",alertstate="firing"})'
        exp_samples: [{labels: '{env="a"}', value: 1}, {labels: '{env="b"}', value: 1},
                      {labels: '{env="c"}', value: 1}, {labels: '{env="d"}', value: 1}, {labels: '{env="e"}', value: 1}]

  - name: "PostgresRtoMissed: an outage stays acceptable after its witness restarts (a) or is removed (b). The alert fires
      for a later long outage (c), and if the second exporter is merely scraped later (d)"
    interval: 1m
    input_series:
      - {series: 'sentinel_exporter_start_time_seconds{instance="y",job="j"}', values: -9000x4 290x25}
      - {series: 'sentinel_exporter_time_seconds{instance="y",job="j"}', values: 0+60x30}
      - {series: 'ha_rto_objective_seconds{service="postgres",scope="a"}', values: 120x30}
      - {series: 'ha_last_outage_low_seconds{service="postgres",scope="a",instance="x",job="j"}', values: 290x9 stale _x6 290x12}
      - {series: 'ha_last_outage_start_timestamp_seconds{service="postgres",scope="a",instance="x",job="j"}', values: -290x9 stale _x6 -290x12}
      - {series: 'ha_last_outage_end_timestamp_seconds{service="postgres",scope="a",instance="x",job="j"}', values: 0x9 stale _x6 1x12}
      - {series: 'ha_look_interval_seconds{service="postgres",scope="a",instance="y",job="j"}', values: 0.25x30}
      - {series: 'ha_rto_objective_seconds{service="postgres",scope="b"}', values: 120x30}
      - {series: 'ha_last_outage_low_seconds{service="postgres",scope="b",instance="x"}', values: 290x30}
      - {series: 'ha_last_outage_end_timestamp_seconds{service="postgres",scope="b",instance="x"}', values: 0x30}
      - {series: 'ha_last_outage_low_seconds{service="postgres",scope="b",instance="y"}', values: 20x4 stale}
      - {series: 'ha_last_outage_end_timestamp_seconds{service="postgres",scope="b",instance="y"}', values: -270x4 stale}
      - {series: 'ha_rto_objective_seconds{service="postgres",scope="c"}', values: 120x30}
      - {series: 'ha_last_outage_low_seconds{service="postgres",scope="c",instance="x"}', values: 20x2 125x27}
      - {series: 'ha_last_outage_end_timestamp_seconds{service="postgres",scope="c",instance="x"}', values: 0x2 126x27}
      - {series: 'ha_rto_objective_seconds{service="postgres",scope="d"}', values: 120x30}
      - {series: 'ha_last_outage_low_seconds{service="postgres",scope="d",instance="x"}', values: 290x30}
      - {series: 'ha_last_outage_end_timestamp_seconds{service="postgres",scope="d",instance="x"}', values: 0x30}
      - {series: 'ha_last_outage_low_seconds{service="postgres",scope="d",instance="y"}', values: 20 290x29}
      - {series: 'ha_last_outage_end_timestamp_seconds{service="postgres",scope="d",instance="y"}', values: -900 0x29}
      - {series: 'ha_service_up{service="postgres",scope="a",instance="y",job="j"}', values: 1x30}
      - {series: 'ha_last_outage_high_seconds{service="postgres",scope="b",instance="y"}', values: 21x4 stale}
      - {series: 'ha_last_outage_high_seconds{service="postgres",scope="c",instance="x"}', values: 21x2 126x27}
      - {series: 'ha_look_interval_seconds{service="postgres",scope="d",instance="y"}', values: 0.25x30}
      - {series: 'ha_service_up{service="postgres",scope="d",instance="y"}', values: 1x30}
      - {series: 'sentinel_exporter_start_time_seconds{instance="y"}', values: -9000x30}
      - {series: 'sentinel_exporter_time_seconds{instance="y"}', values: 0+60x30}
    promql_expr_test:
      - eval_time: 30m
        expr: 'group by (scope) (last_over_time(ALERTS{alertname="PostgresRtoMissed"}[30m]))'
        exp_samples: [{labels: '{scope="c"}', value: 1}, {labels: '{scope="d"}', value: 1}]

  - name: "PostgresDataLost: tells of more than the objective allows, if one of two observers proves it; b
      boundary, c missing objective, d long ago, before a small one, do not"
    interval: 1m
    input_series:
      - series: 'ha_rpo_objective_seconds{service="postgres",scope="a",instance="x"}'
        values: 300x80
      - series: 'ha_rpo_objective_seconds{service="postgres",scope="a",instance="y"}'
        values: 300x80
      - series: 'ha_last_failover_lost_low_seconds{service="postgres",scope="a",instance="x"}'
        values: _ 310x80
      - series: 'ha_last_failover_lost_low_bytes{service="postgres",scope="a",instance="x"}'
        values: _ 4096x80
      - series: 'ha_last_failover_timestamp_seconds{service="postgres",scope="a",instance="x"}'
        values: _ 45x80
      - series: 'ha_last_failover_lost_low_seconds{service="postgres",scope="a",instance="y"}'
        values: _ 0x80
      - series: 'ha_last_failover_timestamp_seconds{service="postgres",scope="a",instance="y"}'
        values: _ 45x80
      - {series: 'ha_rpo_objective_seconds{service="postgres",scope="b"}', values: 300x80}
      - {series: 'ha_last_failover_lost_low_seconds{service="postgres",scope="b"}', values: 300x80}
      - {series: 'ha_last_failover_timestamp_seconds{service="postgres",scope="b"}', values: 0x80}
      - {series: 'ha_last_failover_lost_low_seconds{service="postgres",scope="c"}', values: 999x80}
      - {series: 'ha_last_failover_timestamp_seconds{service="postgres",scope="c"}', values: 0x80}
      - {series: 'ha_rpo_objective_seconds{service="postgres",scope="d"}', values: 300x80}
      - {series: 'ha_last_failover_lost_low_seconds{service="postgres",scope="d"}', values: 999x5 1x75}
      - series: 'ha_last_failover_timestamp_seconds{service="postgres",scope="d"}'
        values: -3600x5 330x75
    alert_rule_test:
      - eval_time: 1m
        alertname: PostgresDataLost
        exp_alerts:
          - exp_labels: {pg_cluster: a, kind: failover, site: all, severity: critical, priority: P1,
                         component: postgres}
            exp_annotations:
              summary: >-
                a: at least 4kiB of WAL was lost (failover), 5m 10s of writes and more than the
                objective allows
    promql_expr_test:
      - eval_time: 2m
        expr: 'count by (pg_cluster) (postgres:lost_seconds:missed)'
        exp_samples: [{labels: '{pg_cluster="a"}', value: 1}]
      - eval_time: 60m
        expr: 'count by (pg_cluster) (postgres:lost_seconds:missed)'
        exp_samples: [{labels: '{pg_cluster="a"}', value: 1}]
      - {eval_time: 63m, expr: "postgres:lost_seconds:missed"}

  - name: "PostgresDataLost: a failover, proven by one of two observers, for an hour; b nothing proven
      (boundary), c missing bounds are quiet; resolves"
    interval: 1m
    input_series:
      - series: 'ha_rpo_objective_seconds{service="postgres",scope="a",instance="x"}'
        values: 300x80
      - series: 'ha_last_failover_lost_low_seconds{service="postgres",scope="a",instance="x"}'
        values: _ 2x80
      - series: 'ha_last_failover_lost_low_bytes{service="postgres",scope="a",instance="x"}'
        values: _ 4096x80
      - series: 'ha_last_failover_timestamp_seconds{service="postgres",scope="a",instance="x"}'
        values: _ 45x80
      - series: 'ha_last_failover_lost_low_bytes{service="postgres",scope="a",instance="y"}'
        values: _ 0x80
      - series: 'ha_last_failover_timestamp_seconds{service="postgres",scope="a",instance="y"}'
        values: _ 45x80
      - {series: 'ha_last_failover_lost_low_bytes{service="postgres",scope="b"}', values: 0x80}
      - {series: 'ha_last_failover_lost_low_seconds{service="postgres",scope="b"}', values: 1x80}
      - {series: 'ha_last_failover_timestamp_seconds{service="postgres",scope="b"}', values: 0x80}
      - {series: 'ha_last_failover_lost_bytes{service="postgres",scope="c"}', values: 4096x80}
      - {series: 'ha_last_failover_timestamp_seconds{service="postgres",scope="c"}', values: 0x80}
    alert_rule_test:
      - {eval_time: 0m, alertname: PostgresDataLost}
      - eval_time: 1m
        alertname: PostgresDataLost
        exp_alerts:
          - exp_labels: {pg_cluster: a, kind: failover, site: all, severity: critical, priority: P1,
                         component: postgres}
            exp_annotations:
              summary: "a: at least 4kiB of WAL was lost (failover)"
      - {eval_time: 63m, alertname: PostgresDataLost}
    promql_expr_test:
      - eval_time: 60m
        expr: 'count by (pg_cluster) (ALERTS{alertname="PostgresDataLost",alertstate="firing"})'
        exp_samples: [{labels: '{pg_cluster="a"}', value: 1}]

  - name: "PostgresDataLost: with the history that a second leader wrote; of b more than the objective allows"
    interval: 1m
    input_series:
      - {series: 'ha_rpo_objective_seconds{service="postgres",scope="a"}', values: 300x20}
      - {series: 'ha_rpo_objective_seconds{service="postgres",scope="b"}', values: 5x20}
      - series: 'postgres_ha_last_incident_lost_low_bytes{pg_cluster="a",kind="split_brain"}'
        values: 4096x20
      - series: 'postgres_ha_last_incident_lost_low_seconds{pg_cluster="a",kind="split_brain"}'
        values: 11x20
      - series: 'postgres_ha_last_incident_timestamp_seconds{pg_cluster="a",kind="split_brain"}'
        values: 0x20
      - series: 'postgres_ha_last_incident_lost_low_bytes{pg_cluster="b",kind="split_brain"}'
        values: 4096x20
      - series: 'postgres_ha_last_incident_lost_low_seconds{pg_cluster="b",kind="split_brain"}'
        values: 11x20
      - series: 'postgres_ha_last_incident_timestamp_seconds{pg_cluster="b",kind="split_brain"}'
        values: 0x20
      - series: 'postgres_ha_last_incident_lost_low_bytes{pg_cluster="c",kind="split_brain"}'
        values: 4096x20
      - series: 'postgres_ha_last_incident_timestamp_seconds{pg_cluster="c",kind="split_brain"}'
        values: -3600x20
    promql_expr_test:
      - eval_time: 2m
        expr: 'count by (pg_cluster) (ALERTS{alertname="PostgresDataLost",alertstate="firing"})'
        exp_samples: [{labels: '{pg_cluster="a"}', value: 1}, {labels: '{pg_cluster="b"}', value: 1}]
      - eval_time: 2m
        expr: 'count by (pg_cluster) (postgres:lost_seconds:missed)'
        exp_samples: [{labels: '{pg_cluster="b"}', value: 1}]

  - name: "PostgresDataLost on an older timeline: fires at once and for an hour, for two observers once; b another
      kind, c an hour ago (boundary), missing are quiet; resolves"
    interval: 1m
    input_series:
      - series: 'postgres_ha_last_incident_timestamp_seconds{pg_cluster="a",kind="timeline_regression",instance="x"}'
        values: _ 45x80
      - series: 'postgres_ha_last_incident_timestamp_seconds{pg_cluster="a",kind="timeline_regression",instance="y"}'
        values: -9000x80
      - series: 'postgres_ha_last_incident_timestamp_seconds{pg_cluster="b",kind="restart"}'
        values: 0x80
      - series: 'postgres_ha_last_incident_timestamp_seconds{pg_cluster="c",kind="timeline_regression"}'
        values: -3600x80
      - {series: 'postgres_ha_incidents_total{pg_cluster="a",kind="timeline_regression",instance="x"}', values: 0 1x80}
      - {series: 'postgres_ha_incidents_total{pg_cluster="a",kind="timeline_regression",instance="y"}', values: 1x80}
      - {series: 'postgres_ha_incidents_total{pg_cluster="b",kind="restart"}', values: 1x80}
      - {series: 'postgres_ha_incidents_total{pg_cluster="c",kind="timeline_regression"}', values: 1x80}
      - series: 'postgres_ha_incidents_total{pg_cluster="d",kind="timeline_regression"}'
        values: 1x80
    alert_rule_test:
      - {eval_time: 0m, alertname: PostgresDataLost}
      - eval_time: 1m
        alertname: PostgresDataLost
        exp_alerts:
          - exp_labels: {pg_cluster: a, kind: timeline_regression, site: all, severity: critical, priority: P1,
                         component: postgres}
            exp_annotations:
              summary: "a: data is missing: an older timeline became the leader again"
      - {eval_time: 63m, alertname: PostgresDataLost}
    promql_expr_test:
      - eval_time: 60m
        expr: 'count by (pg_cluster) (ALERTS{alertname="PostgresDataLost",alertstate="firing"})'
        exp_samples: [{labels: '{pg_cluster="a"}', value: 1}]

  - name: "PostgresDataLost: a failover to an older timeline and the end of its split brain are one alert; a later failover is another"
    interval: 1m
    input_series:
      - series: 'ha_last_failover_timestamp_seconds{service="postgres",scope="a"}'
        values: _ 44x19 1250x70
      - series: 'ha_last_failover_lost_low_bytes{service="postgres",scope="a"}'
        values: _ 2048x90
      - series: 'postgres_ha_last_incident_timestamp_seconds{pg_cluster="a",kind="timeline_regression"}'
        values: _ 45x3 290x86
      - series: 'postgres_ha_last_incident_lost_low_bytes{pg_cluster="a",kind="timeline_regression"}'
        values: _ 2048x3 0x86
    promql_expr_test:
      - eval_time: 20m
        expr: 'group by (kind) (count_over_time(ALERTS{alertname="PostgresDataLost"}[1h]))'
        exp_samples: [{labels: '{kind="timeline_regression"}', value: 1}]
      - eval_time: 22m
        expr: 'count by (kind) (ALERTS{alertname="PostgresDataLost"})'
        exp_samples: [{labels: '{kind="timeline_regression"}', value: 1}, {labels: '{kind="failover"}', value: 1}]

  - name: "What happened stays an alert for its hour, though a switchover follows after 14 minutes:
      PostgresFailover, PostgresDataLost, which in q is more than the objective allows, and PostgresRtoMissed"
    interval: 1m
    input_series:
      - series: 'ha_last_failover_info{service="postgres",scope="p",from="m1",to="m2",kind="failover"}'
        values: _ 1x13 stale
      - series: 'ha_last_failover_info{service="postgres",scope="p",from="m2",to="m1",kind="switchover"}'
        values: _x15 1x100
      - {series: 'ha_last_failover_timestamp_seconds{service="postgres",scope="p"}', values: _ 30x13 870x100}
      - {series: 'ha_last_failover_lost_low_bytes{service="postgres",scope="p"}', values: _ 4096x13 0x100}
      - {series: 'ha_rpo_objective_seconds{service="postgres",scope="q"}', values: 300x115}
      - {series: 'ha_last_failover_timestamp_seconds{service="postgres",scope="q"}', values: _ 30x13 870x100}
      - {series: 'ha_last_failover_lost_low_bytes{service="postgres",scope="q"}', values: _ 4096x13 0x100}
      - {series: 'ha_last_failover_lost_low_seconds{service="postgres",scope="q"}', values: _ 310x13 0x100}
      - {series: 'ha_rto_objective_seconds{service="postgres",scope="q"}', values: 120x115}
      - {series: 'ha_last_outage_low_seconds{service="postgres",scope="q"}', values: _ 130x13 2x100}
      - series: 'ha_last_outage_end_timestamp_seconds{service="postgres",scope="q"}'
        values: _ 30x13 870x100
    alert_rule_test:
      - {eval_time: 64m, alertname: PostgresFailover}
      - {eval_time: 64m, alertname: PostgresDataLost}
      - {eval_time: 64m, alertname: PostgresRtoMissed}
    promql_expr_test:
      - eval_time: 59m
        expr: 'count by (from) (ALERTS{alertname="PostgresFailover",alertstate="firing"})'
        exp_samples: [{labels: '{from="m1"}', value: 1}]
      - eval_time: 59m
        expr: 'count by (pg_cluster) (ALERTS{alertname="PostgresDataLost",alertstate="firing"})'
        exp_samples: [{labels: '{pg_cluster="p"}', value: 1}, {labels: '{pg_cluster="q"}', value: 1}]
      - eval_time: 59m
        expr: 'count by (pg_cluster) (postgres:lost_seconds:missed)'
        exp_samples: [{labels: '{pg_cluster="q"}', value: 1}]
      - eval_time: 59m
        expr: 'count by (scope) (ALERTS{alertname="PostgresRtoMissed",alertstate="firing"})'
        exp_samples: [{labels: '{scope="q"}', value: 1}]

  - name: "PostgresFailover: quiet for the switchover of a that one exporter missed, but not for a later change of b"
    interval: 15s
    input_series:
      - {series: 'ha_last_failover_info{service="postgres",scope="a",from="pg1",to="pg2",kind="switchover",instance="x"}', values: 1x20}
      - {series: 'ha_last_failover_timestamp_seconds{service="postgres",scope="a",instance="x"}', values: 1x20}
      - {series: 'ha_last_failover_info{service="postgres",scope="a",from="pg1",to="pg2",kind="unseen",instance="y"}', values: 1x20}
      - {series: 'ha_last_failover_timestamp_seconds{service="postgres",scope="a",instance="y"}', values: 20x20}
      - {series: 'ha_last_failover_info{service="postgres",scope="b",from="pg1",to="pg2",kind="switchover",instance="x"}', values: 1x20}
      - {series: 'ha_last_failover_timestamp_seconds{service="postgres",scope="b",instance="x"}', values: 1x20}
      - {series: 'ha_last_failover_info{service="postgres",scope="b",from="pg2",to="pg1",kind="unseen",instance="y"}', values: 1x20}
      - {series: 'ha_last_failover_timestamp_seconds{service="postgres",scope="b",instance="y"}', values: 20x20}
    promql_expr_test:
      - eval_time: 2m
        expr: 'count by (scope) (ALERTS{alertname="PostgresFailover",alertstate="firing"})'
        exp_samples: [{labels: '{scope="b"}', value: 1}]
