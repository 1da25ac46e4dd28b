# Data that is missing from the leader, and targets that deny the exporter.
rule_files: [../../alerts/postgres-ha.yml, addresses.rules]
evaluation_interval: 1m
tests:
  - name: "PostgresDataLost: a pages for as long as its cause lasts; b an upgrade that runs, c a ticket, d leftovers are quiet"
    interval: 1m
    input_series:
      - series: 'ha_cause_level_info{service="postgres",scope="a",who="m",cause="new_cluster",is="is new",cause_level="danger",cause_alert="PostgresDataLost"}'
        values: 1x90 stale
      - series: 'ha_cause_level_info{service="postgres",scope="b",who="m",cause="upgrade_running",cause_level="note"}'
        values: 1x100
      - series: 'ha_cause_level_info{service="postgres",scope="c",who="m",cause="size_collapsed",cause_level="defect",cause_alert="PostgresNeedsAttention"}'
        values: 1x100
      - series: 'ha_cause_level_info{service="postgres",scope="d",who="m",cause="new_cluster",cause_level="danger",cause_alert="PostgresDataLost"}'
        values: _x81 1
    alert_rule_test:
      - eval_time: 2m
        alertname: PostgresDataLost
        exp_alerts: &missing
          - exp_labels: {pg_cluster: a, kind: new_cluster, site: all, severity: critical, priority: P1, component: postgres}
            exp_annotations: {summary: "a: data is missing; m: is new"}
      - {eval_time: 90m, alertname: PostgresDataLost, exp_alerts: *missing}
      - {eval_time: 100m, alertname: PostgresDataLost}

  - name: "PostgresDataLost: each database has its own alert, which continues while the cause's words change"
    interval: 1m
    input_series:
      - series: 'ha_cause_level_info{service="postgres",scope="a",who="database shop",cause="size_collapsed",is="is gone",cause_alert="PostgresDataLost"}'
        values: 1x5 stale
      - series: 'ha_cause_level_info{service="postgres",scope="a",who="database shop",cause="size_collapsed",is="is empty",cause_alert="PostgresDataLost"}'
        values: _x5 1x20
      - series: 'ha_cause_level_info{service="postgres",scope="a",who="database crm''s",cause="size_collapsed",is="is gone",cause_alert="PostgresDataLost"}'
        values: _x10 1x10
    alert_rule_test:
      - eval_time: 15m
        alertname: PostgresDataLost
        exp_alerts:
          - exp_labels: {pg_cluster: a, kind: size_collapsed, who: database shop, site: all, severity: critical, priority: P1, component: postgres}
            exp_annotations: {summary: "a: data is missing; database shop: is empty"}
          - exp_labels: {pg_cluster: a, kind: size_collapsed, who: "database crm's", site: all, severity: critical, priority: P1, component: postgres}
            exp_annotations: {summary: "a: data is missing; database crm's: is gone"}
    promql_expr_test:
      - eval_time: 15m
        expr: 'max by (who) (ALERTS_FOR_STATE{alertname="PostgresDataLost",who="database shop"}) < bool 300'
        exp_samples: [{labels: '{who="database shop"}', value: 1}]

  - name: "PostgresDataLost: an older copy ends with its cause (a); lost writes page once (c)"
    interval: 1m
    input_series:
      - {series: 'postgres_ha_last_incident_lost_low_bytes{pg_cluster="a",kind="older_data"}', values: 900x20}
      - {series: 'postgres_ha_last_incident_timestamp_seconds{pg_cluster="a",kind="older_data"}', values: 0x20}
      - {series: 'ha_cause_level_info{service="postgres",scope="a",cause="older_data",cause_alert="PostgresDataLost"}', values: 1x5 stale}
      - {series: 'ha_last_failover_lost_low_bytes{service="postgres",scope="c"}', values: 900x20}
      - {series: 'ha_last_failover_timestamp_seconds{service="postgres",scope="c"}', values: 0x20}
      - {series: 'ha_cause_level_info{service="postgres",scope="c",cause="writes_lost",cause_alert="PostgresDataLost"}', values: 1x20}
    promql_expr_test:
      - eval_time: 5m
        expr: &pages 'count by (pg_cluster) (ALERTS{alertname="PostgresDataLost"})'
        exp_samples: [{labels: '{pg_cluster="a"}', value: 1}, {labels: '{pg_cluster="c"}', value: 1}]
      - {eval_time: 8m, expr: *pages, exp_samples: &events [{labels: '{pg_cluster="c"}', value: 1}]}
      - {eval_time: 15m, expr: *pages, exp_samples: *events}

  - name: "PostgresDataMayBeLost: begins and ends with its cause, once for two exporters"
    interval: 1m
    input_series:
      - series: 'ha_cause_level_info{service="postgres",scope="a",who="database d",is="is gone",cause_alert="PostgresDataMayBeLost",instance="x"}'
        values: _x2 1x5 stale
      - series: 'ha_cause_level_info{service="postgres",scope="a",who="database d",is="is gone",cause_alert="PostgresDataMayBeLost",instance="y"}'
        values: _x2 1x3
    alert_rule_test:
      - {eval_time: 1m, alertname: PostgresDataMayBeLost}
      - eval_time: 2m
        alertname: PostgresDataMayBeLost
        exp_alerts:
          - exp_labels: {pg_cluster: a, scope: a, site: all, severity: warning, priority: P2, component: postgres}
            exp_annotations: {summary: "a: data may be lost; database d: is gone"}
      - {eval_time: 10m, alertname: PostgresDataMayBeLost}

  - name: "PostgresNobodyLooking: leaves the exporter's lost database (a) to PostgresDataLost, but no other rejection (b)"
    interval: 1m
    input_series:
      - {series: 'ha_look_interval_seconds{service="postgres",scope="a"}', values: 1x10}
      - {series: 'ha_look_interval_seconds{service="postgres",scope="b"}', values: 1x10}
      - {series: 'ha_cause_level_info{service="postgres",scope="a",cause="size_collapsed",cause_alert="PostgresDataLost"}', values: 1x10}
      - {series: 'ha_cause_level_info{service="postgres",scope="b",cause="size_collapsed",cause_alert="PostgresDataLost"}', values: 1x10}
      - {series: 'ha_cause_level_info{service="postgres",scope="b",cause="denied",cause_alert="PostgresNobodyLooking"}', values: 1x10}
    promql_expr_test:
      - eval_time: 5m
        expr: 'count by (pg_cluster) (ALERTS{alertname="PostgresNobodyLooking",alertstate="firing"})'
        exp_samples: [{labels: '{pg_cluster="b"}', value: 1}]

  - name: "PostgresNobodyLooking: leaves a role that is gone (a) to PostgresDataLost, but not one that only may be (b)"
    interval: 1m
    input_series:
      - {series: 'ha_look_interval_seconds{service="postgres",scope="a"}', values: 1x10}
      - {series: 'ha_look_interval_seconds{service="postgres",scope="b"}', values: 1x10}
      - {series: 'ha_cause_level_info{service="postgres",scope="a",cause="role_gone",cause_alert="PostgresDataLost"}', values: 1x10}
      - {series: 'ha_cause_level_info{service="postgres",scope="b",cause="denied",cause_alert="PostgresNobodyLooking"}', values: 1x10}
    promql_expr_test:
      - eval_time: 5m
        expr: 'count by (alertname, pg_cluster) (ALERTS{alertname=~"PostgresDataLost|PostgresNobodyLooking",alertstate="firing"})'
        exp_samples:
          - {labels: '{alertname="PostgresDataLost",pg_cluster="a"}', value: 1}
          - {labels: '{alertname="PostgresNobodyLooking",pg_cluster="b"}', value: 1}
