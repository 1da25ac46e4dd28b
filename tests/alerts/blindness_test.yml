# Blindness: nobody can tell.
rule_files: [../../alerts/postgres-ha.yml, addresses.rules]
evaluation_interval: 15s
tests:
  - name: "PostgresNobodyLooking: a fires 90 s after the verdict went; b two observers of which one
      is blind, c seen down, d missing inventory are quiet; resolves"
    interval: 15s
    input_series:
      - series: 'ha_look_interval_seconds{service="postgres",scope="a",instance="x"}'
        values: 0.25x60
      - series: 'ha_look_interval_seconds{service="postgres",scope="a",instance="y"}'
        values: 0.25x60
      - series: 'ha_service_up{service="postgres",scope="a",instance="x"}'
        values: 1x4 stale _x9 1x40
      - series: 'ha_look_interval_seconds{service="postgres",scope="b",instance="x"}'
        values: 0.25x60
      - series: 'ha_look_interval_seconds{service="postgres",scope="b",instance="y"}'
        values: 0.25x60
      - {series: 'ha_service_up{service="postgres",scope="b",instance="y"}', values: 1x60}
      - {series: 'ha_look_interval_seconds{service="postgres_rw",scope="c"}', values: 5x60}
      - {series: 'ha_service_up{service="postgres_rw",scope="c"}', values: 0x60}
      - {series: 'ha_service_up{service="postgres",scope="d"}', values: 1x10 stale}
      - series: 'postgres_ha_member_state{pg_cluster="a",target_site="s",member="m",state="denied",instance="x"}'
        values: 0x4 1x60
      - series: 'postgres_ha_member_state{pg_cluster="a",target_site="s",member="m",state="denied",instance="y"}'
        values: 0x4 1x60
      - series: 'postgres_ha_member_state{pg_cluster="a",target_site="s",member="n",state="denied",instance="x"}'
        values: 0x4 1x60
      - series: 'postgres_ha_member_state{pg_cluster="a",target_site="s",member="o",state="standby",instance="x"}'
        values: 1x60
      - series: 'postgres_ha_member_state{pg_cluster="b",target_site="s",member="m",state="timeout",instance="x"}'
        values: 1x60
    alert_rule_test:
      - {eval_time: 150s, alertname: PostgresNobodyLooking}
      - eval_time: 165s
        alertname: PostgresNobodyLooking
        exp_alerts:
          - exp_labels: {scope: a, pg_cluster: a, site: all, severity: critical,
                         priority: P1, component: postgres}
            exp_annotations:
              summary: "a: unknown state of postgres; 2 members denied"
      - {eval_time: 6m, alertname: PostgresNobodyLooking}

  - name: "PostgresNobodyLooking: a leftover verdict is none; the verdict on the database is none on the
      route"
    interval: 15s
    input_series:
      - {series: 'ha_look_interval_seconds{service="postgres",scope="a"}', values: 0.25x60}
      - {series: 'ha_service_up{service="postgres",scope="a"}', values: 1 _x60}
      - {series: 'ha_look_interval_seconds{service="postgres_rw",scope="b"}', values: 5x60}
      - {series: 'ha_look_interval_seconds{service="postgres",scope="b"}', values: 0.25x60}
      - {series: 'ha_service_up{service="postgres",scope="b"}', values: 1x60}
    promql_expr_test:
      - eval_time: 3m
        expr: 'count by (scope, service) (postgres:without_verdict)'
        exp_samples:
          - {labels: '{scope="a",service="postgres"}', value: 1}
          - {labels: '{scope="b",service="postgres_rw"}', value: 1}
      - eval_time: 3m
        expr: 'count by (scope) (ALERTS{alertname="PostgresNobodyLooking",alertstate="firing"})'
        exp_samples:
          - {labels: '{scope="a"}', value: 1}
          - {labels: '{scope="b"}', value: 1}

  - name: "PostgresNobodyLooking: a follows a leader that others watch, which is no blindness but on the
      route; b does, too, and no member answers; of c the leader refuses us"
    interval: 15s
    input_series:
      - {series: 'ha_look_interval_seconds{service="postgres",scope="a"}', values: 0.25x60}
      - {series: 'ha_look_interval_seconds{service="postgres_ro",scope="a"}', values: 5x60}
      - {series: 'postgres_ha_leader_elsewhere{pg_cluster="a"}', values: 1x60}
      - {series: 'postgres_ha_member_up{pg_cluster="a",target_site="s",member="m"}', values: 1x60}
      - {series: 'postgres_ha_member_up{pg_cluster="a",target_site="s",member="n"}', values: 0x60}
      - {series: 'ha_look_interval_seconds{service="postgres",scope="b"}', values: 0.25x60}
      - {series: 'postgres_ha_leader_elsewhere{pg_cluster="b"}', values: 1x60}
      - {series: 'postgres_ha_member_up{pg_cluster="b",target_site="s",member="m"}', values: 0x60}
      - {series: 'ha_look_interval_seconds{service="postgres",scope="c"}', values: 0.25x60}
      - {series: 'postgres_ha_leader_elsewhere{pg_cluster="c"}', values: 0x60}
      - {series: 'postgres_ha_member_up{pg_cluster="c",target_site="s",member="m"}', values: 1x60}
    promql_expr_test:
      - eval_time: 3m
        expr: 'count by (scope, service) (postgres:without_verdict)'
        exp_samples:
          - {labels: '{scope="a",service="postgres_ro"}', value: 1}
          - {labels: '{scope="b",service="postgres"}', value: 1}
          - {labels: '{scope="c",service="postgres"}', value: 1}
      - eval_time: 3m
        expr: 'count by (scope) (ALERTS{alertname="PostgresNobodyLooking",alertstate="firing"})'
        exp_samples:
          - {labels: '{scope="a"}', value: 1}
          - {labels: '{scope="b"}', value: 1}
          - {labels: '{scope="c"}', value: 1}

  - name: "PostgresNoExporter: fires 90 s after the last of two observers is gone, not after the
      first; resolves"
    interval: 15s
    input_series:
      - {series: 'up{job="postgres-ha",instance="x"}', values: 0x60}
      - {series: 'up{job="postgres-ha",instance="y"}', values: 1x8 0x9 1x60}
    alert_rule_test:
      - {eval_time: 210s, alertname: PostgresNoExporter}
      - eval_time: 225s
        alertname: PostgresNoExporter
        exp_alerts:
          - exp_labels: {job: postgres-ha, site: all, severity: critical, priority: P1,
                         component: postgres}
            exp_annotations:
              summary: "postgres-ha: no exporter responds"
      - {eval_time: 8m, alertname: PostgresNoExporter}

  - name: "PostgresNoExporter: fires when all of them are missing, whatever else is up"
    interval: 15s
    input_series:
      - {series: 'up{job="node",instance="x"}', values: 1x60}
    promql_expr_test:
      - {eval_time: 75s, expr: 'count (ALERTS{alertname="PostgresNoExporter",alertstate="firing"})'}
      - eval_time: 90s
        expr: 'count (ALERTS{alertname="PostgresNoExporter",alertstate="firing"})'
        exp_samples: [{labels: '{}', value: 1}]

  - name: "PostgresExporterDown: one of two observers, after five minutes; another job's, and missing
      ones are quiet; resolves"
    interval: 15s
    input_series:
      - {series: 'up{job="postgres-ha",instance="x"}', values: 0x22 1x60}
      - {series: 'up{job="postgres-ha",instance="y"}', values: 1x80}
      - {series: 'up{job="node",instance="x"}', values: 0x80}
      - {series: 'up{job="node",instance="y"}', values: 1x80}
    alert_rule_test:
      - {eval_time: 285s, alertname: PostgresExporterDown}
      - eval_time: 5m
        alertname: PostgresExporterDown
        exp_alerts:
          - exp_labels: {job: postgres-ha, instance: x, site: all, severity: warning, priority: P2,
                         component: postgres}
            exp_annotations:
              summary: "x: the exporter does not respond"
      - {eval_time: 8m, alertname: PostgresExporterDown}
      - {eval_time: 8m, alertname: PostgresNoExporter}

  - name: "PostgresExporterDown: not when it is the only one"
    interval: 15s
    input_series:
      - {series: 'up{job="postgres-ha",instance="x"}', values: 0x60}
    alert_rule_test:
      - {eval_time: 10m, alertname: PostgresExporterDown}

  - name: "PostgresReloadFailed: one of two observers, after a minute; of another exporter, and missing,
      are quiet; resolves"
    interval: 15s
    input_series:
      - {series: 'postgres_ha_replication_lag_objective_seconds{job="postgres-ha",instance="x"}', values: 3x80}
      - {series: 'postgres_ha_replication_lag_objective_seconds{job="postgres-ha",instance="y"}', values: 3x80}
      - series: 'sentinel_exporter_config_last_reload_successful{job="postgres-ha",instance="x"}'
        values: 0x8 1x60
      - series: 'sentinel_exporter_config_last_reload_successful{job="postgres-ha",instance="y"}'
        values: 1x60
      - series: 'sentinel_exporter_config_last_reload_successful{job="pihole",instance="z"}'
        values: 0x60
    alert_rule_test:
      - {eval_time: 45s, alertname: PostgresReloadFailed}
      - eval_time: 60s
        alertname: PostgresReloadFailed
        exp_alerts:
          - exp_labels: {job: postgres-ha, instance: x, site: all, severity: warning, priority: P2,
                         component: postgres}
            exp_annotations:
              summary: "x: the exporter rejected its new configuration"
      - {eval_time: 5m, alertname: PostgresReloadFailed}

  - name: "PostgresLagUnknown: a fires after five minutes; b lag 0 (boundary), c two observers, d the
      primary, e no leader, f a member that is down are quiet, and missing state is; resolves"
    interval: 15s
    input_series:
      - {series: 'ha_service_up{service="postgres",scope="p"}', values: 1x80}
      - {series: 'postgres_ha_member_up{pg_cluster="p",target_site="s",member="a"}', values: 1x80}
      - series: 'postgres_ha_member_state{pg_cluster="p",target_site="s",member="a",state="standby"}'
        values: 1x80
      - series: 'postgres_ha_replication_lag_seconds{pg_cluster="p",target_site="s",member="a"}'
        values: _x22 0x60
      - {series: 'postgres_ha_member_up{pg_cluster="p",target_site="s",member="b"}', values: 1x80}
      - series: 'postgres_ha_member_state{pg_cluster="p",target_site="s",member="b",state="standby"}'
        values: 1x80
      - series: 'postgres_ha_replication_lag_seconds{pg_cluster="p",target_site="s",member="b"}'
        values: 0x80
      - series: 'postgres_ha_member_up{pg_cluster="p",target_site="s",member="c",instance="x"}'
        values: 1x80
      - series: 'postgres_ha_member_state{pg_cluster="p",target_site="s",member="c",state="standby",instance="x"}'
        values: 1x80
      - series: 'postgres_ha_member_up{pg_cluster="p",target_site="s",member="c",instance="y"}'
        values: 1x80
      - series: 'postgres_ha_replication_lag_seconds{pg_cluster="p",target_site="s",member="c",instance="y"}'
        values: 0x80
      - {series: 'postgres_ha_member_up{pg_cluster="p",target_site="s",member="d"}', values: 1x80}
      - series: 'postgres_ha_member_state{pg_cluster="p",target_site="s",member="d",state="standby"}'
        values: 0x80
      - {series: 'ha_service_up{service="postgres",scope="q"}', values: 0x80}
      - {series: 'postgres_ha_member_up{pg_cluster="q",target_site="s",member="e"}', values: 1x80}
      - series: 'postgres_ha_member_state{pg_cluster="q",target_site="s",member="e",state="standby"}'
        values: 1x80
      - {series: 'postgres_ha_member_up{pg_cluster="p",target_site="s",member="f"}', values: 0x80}
      - series: 'postgres_ha_member_state{pg_cluster="p",target_site="s",member="f",state="standby"}'
        values: 1x80
    alert_rule_test:
      - {eval_time: 285s, alertname: PostgresLagUnknown}
      - eval_time: 5m
        alertname: PostgresLagUnknown
        exp_alerts:
          - exp_labels: {pg_cluster: p, target_site: s, site: s, member: a, severity: warning,
                         priority: P2, component: postgres}
            exp_annotations:
              summary: "p/a: the lag of this standby is unknown"
      - {eval_time: 8m, alertname: PostgresLagUnknown}

  - name: "PostgresNobodyLooking: quiet if the state became known while Prometheus restarted"
    interval: 15s
    input_series:
      - {series: 'postgres:without_verdict{service="postgres",scope="a"}', values: 1 _x20}
    alert_rule_test:
      - {eval_time: 3m, alertname: PostgresNobodyLooking}
