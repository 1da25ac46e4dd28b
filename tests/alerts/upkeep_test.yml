# Evidence on what is to be put in order before it breaks something.
rule_files: [../../alerts/postgres-ha.yml, addresses.rules]
evaluation_interval: 1m
tests:
  - name: "PostgresArchiverFailing: a fires after five minutes, as two observers say; b last success as
      new as the last failure (boundary), c a standby, d archiving off, e missing times are quiet, f
      never archived fires; resolves"
    interval: 1m
    input_series:
      - series: 'postgres_ha_archiver_enabled{pg_cluster="p",target_site="s",member="a",instance="x"}'
        values: 1x20
      - series: 'postgres_ha_archiver_enabled{pg_cluster="p",target_site="s",member="a",instance="y"}'
        values: 1x20
      - series: 'postgres_ha_member_writable{pg_cluster="p",target_site="s",member="a"}'
        values: 1x20
      - series: 'postgres_ha_archiver_last_success_timestamp_seconds{pg_cluster="p",target_site="s",member="a",instance="x"}'
        values: -60x7 480x20
      - series: 'postgres_ha_archiver_last_success_timestamp_seconds{pg_cluster="p",target_site="s",member="a",instance="y"}'
        values: -60x7 480x20
      - series: 'postgres_ha_archiver_last_failure_timestamp_seconds{pg_cluster="p",target_site="s",member="a",instance="x"}'
        values: 0x20
      - series: 'postgres_ha_archiver_enabled{pg_cluster="p",target_site="s",member="b"}'
        values: 1x20
      - series: 'postgres_ha_member_writable{pg_cluster="p",target_site="s",member="b"}'
        values: 1x20
      - series: 'postgres_ha_archiver_last_success_timestamp_seconds{pg_cluster="p",target_site="s",member="b"}'
        values: 0x20
      - series: 'postgres_ha_archiver_last_failure_timestamp_seconds{pg_cluster="p",target_site="s",member="b"}'
        values: 0x20
      - series: 'postgres_ha_archiver_enabled{pg_cluster="p",target_site="s",member="c"}'
        values: 1x20
      - series: 'postgres_ha_member_writable{pg_cluster="p",target_site="s",member="c"}'
        values: 0x20
      - series: 'postgres_ha_archiver_last_failure_timestamp_seconds{pg_cluster="p",target_site="s",member="c"}'
        values: 0x20
      - series: 'postgres_ha_archiver_enabled{pg_cluster="p",target_site="s",member="d"}'
        values: 0x20
      - series: 'postgres_ha_member_writable{pg_cluster="p",target_site="s",member="d"}'
        values: 1x20
      - series: 'postgres_ha_archiver_last_failure_timestamp_seconds{pg_cluster="p",target_site="s",member="d"}'
        values: 0x20
      - series: 'postgres_ha_archiver_enabled{pg_cluster="p",target_site="s",member="e"}'
        values: 1x20
      - series: 'postgres_ha_member_writable{pg_cluster="p",target_site="s",member="e"}'
        values: 1x20
      - series: 'postgres_ha_archiver_enabled{pg_cluster="p",target_site="s",member="f"}'
        values: 1x20
      - series: 'postgres_ha_member_writable{pg_cluster="p",target_site="s",member="f"}'
        values: 0x7 1x20
      - series: 'postgres_ha_archiver_last_failure_timestamp_seconds{pg_cluster="p",target_site="s",member="f"}'
        values: 0x20
    alert_rule_test:
      - {eval_time: 4m, alertname: PostgresArchiverFailing}
      - eval_time: 5m
        alertname: PostgresArchiverFailing
        exp_alerts:
          - exp_labels: {pg_cluster: p, target_site: s, site: s, member: a, severity: critical,
                         priority: P1, component: postgres}
            exp_annotations:
              summary: "p/a: no WAL archived for 6m 0s"
      - {eval_time: 12m, alertname: PostgresArchiverFailing}
    promql_expr_test:
      - eval_time: 15m
        expr: 'count by (member) (ALERTS{alertname="PostgresArchiverFailing",alertstate="firing"})'
        exp_samples: [{labels: '{member="f"}', value: 1}]

  - name: "PostgresArchiverFailing: a command that hangs fails never, and files wait; a waits for more than
      five minutes, b for five (boundary), c is a standby"
    interval: 1m
    input_series:
      - series: 'postgres_ha_archiver_enabled{pg_cluster="p",target_site="s",member="a"}'
        values: 1x20
      - series: 'postgres_ha_archiver_enabled{pg_cluster="p",target_site="s",member="b"}'
        values: 1x20
      - series: 'postgres_ha_archiver_enabled{pg_cluster="p",target_site="s",member="c"}'
        values: 1x20
      - series: 'postgres_ha_member_writable{pg_cluster="p",target_site="s",member="a"}'
        values: 1x20
      - series: 'postgres_ha_member_writable{pg_cluster="p",target_site="s",member="b"}'
        values: 1x20
      - series: 'postgres_ha_member_writable{pg_cluster="p",target_site="s",member="c"}'
        values: 0x20
      - series: 'postgres_ha_archiver_waiting_seconds{pg_cluster="p",target_site="s",member="a"}'
        values: 0+60x20
      - series: 'postgres_ha_archiver_waiting_seconds{pg_cluster="p",target_site="s",member="b"}'
        values: 300x20
      - series: 'postgres_ha_archiver_waiting_seconds{pg_cluster="p",target_site="s",member="c"}'
        values: 900x20
    promql_expr_test:
      - eval_time: 10m
        expr: 'count by (member) (ALERTS{alertname="PostgresArchiverFailing",alertstate="firing"})'
        exp_samples: []
      - eval_time: 11m
        expr: 'count by (member) (ALERTS{alertname="PostgresArchiverFailing",alertstate="firing"})'
        exp_samples: [{labels: '{member="a"}', value: 1}]

  - name: "PostgresSlotRetention: a fires after ten minutes; b boundary, c two observers, d missing
      objective are quiet; resolves"
    interval: 1m
    input_series:
      - series: 'postgres_ha_slot_retained_objective_bytes{pg_cluster="p",instance="x"}'
        values: 2147483648x20
      - series: 'postgres_ha_slot_retained_objective_bytes{pg_cluster="p",instance="y"}'
        values: 2147483648x20
      - series: 'postgres_ha_slot_retained_bytes{pg_cluster="p",target_site="s",member="m",slot="a"}'
        values: 3221225472x12 0x20
      - series: 'postgres_ha_slot_retained_bytes{pg_cluster="p",target_site="s",member="m",slot="b"}'
        values: 2147483648x20
      - series: 'postgres_ha_slot_retained_bytes{pg_cluster="p",target_site="s",member="m",slot="c",instance="x"}'
        values: 1500000000x20
      - series: 'postgres_ha_slot_retained_bytes{pg_cluster="p",target_site="s",member="m",slot="c",instance="y"}'
        values: 1500000000x20
      - series: 'postgres_ha_slot_retained_bytes{pg_cluster="q",target_site="s",member="m",slot="d"}'
        values: 3221225472x20
    alert_rule_test:
      - {eval_time: 9m, alertname: PostgresSlotRetention}
      - eval_time: 10m
        alertname: PostgresSlotRetention
        exp_alerts:
          - exp_labels: {pg_cluster: p, target_site: s, site: s, member: m, slot: a,
                         severity: warning, priority: P2, component: postgres}
            exp_annotations:
              summary: "p/m: slot a holds back 3GiB of WAL"
      - {eval_time: 16m, alertname: PostgresSlotRetention}

  - name: "PostgresOldTransaction: a fires after five minutes; b an hour exactly (boundary), c two observers, of
      which one has an old sample, d missing objective are quiet; resolves"
    interval: 1m
    input_series:
      - series: 'postgres_ha_oldest_transaction_objective_seconds{pg_cluster="p",instance="x"}'
        values: 3600x20
      - series: 'postgres_ha_oldest_transaction_objective_seconds{pg_cluster="p",instance="y"}'
        values: 3600x20
      - series: 'postgres_ha_oldest_transaction_start_timestamp_seconds{pg_cluster="p",target_site="s",member="a"}'
        values: -3601x7 480x20
      - series: 'postgres_ha_oldest_transaction_start_timestamp_seconds{pg_cluster="p",target_site="s",member="b"}'
        values: -3600+60x20
      - series: 'postgres_ha_oldest_transaction_start_timestamp_seconds{pg_cluster="p",target_site="s",member="c",instance="x"}'
        values: -9000x20
      - series: 'postgres_ha_oldest_transaction_start_timestamp_seconds{pg_cluster="p",target_site="s",member="c",instance="y"}'
        values: -5x20
      - series: 'postgres_ha_oldest_transaction_start_timestamp_seconds{pg_cluster="q",target_site="s",member="d"}'
        values: -9000x20
    alert_rule_test:
      - {eval_time: 4m, alertname: PostgresOldTransaction}
      - eval_time: 5m
        alertname: PostgresOldTransaction
        exp_alerts:
          - exp_labels: {pg_cluster: p, target_site: s, site: s, member: a, severity: warning,
                         priority: P2, component: postgres}
            exp_annotations:
              summary: "p/a: a transaction has been open for 1h 5m 1s"
      - {eval_time: 11m, alertname: PostgresOldTransaction}

  - name: "PostgresOldTransaction: a prepared one that is older than the open one, by two observers; one
      without any open one, too"
    interval: 1m
    input_series:
      - series: 'postgres_ha_oldest_transaction_objective_seconds{pg_cluster="p"}'
        values: 3600x20
      - series: 'postgres_ha_oldest_transaction_start_timestamp_seconds{pg_cluster="p",target_site="s",member="a"}'
        values: 0x20
      - series: 'postgres_ha_oldest_prepared_transaction_start_timestamp_seconds{pg_cluster="p",target_site="s",member="a",instance="x"}'
        values: -3601x20
      - series: 'postgres_ha_oldest_prepared_transaction_start_timestamp_seconds{pg_cluster="p",target_site="s",member="a",instance="y"}'
        values: -3601x20
      - series: 'postgres_ha_oldest_prepared_transaction_start_timestamp_seconds{pg_cluster="p",target_site="s",member="b"}'
        values: -3601x20
    promql_expr_test:
      - eval_time: 6m
        expr: 'count by (member) (ALERTS{alertname="PostgresOldTransaction",alertstate="firing"})'
        exp_samples: [{labels: '{member="a"}', value: 1}, {labels: '{member="b"}', value: 1}]

  - name: "PostgresWraparoundApproaching: a fires once for two observers, and b for multixacts alone; c at the boundary,
      d below its own high autovacuum_freeze_max_age, and e with a missing age are quiet; resolves"
    interval: 1m
    input_series:
      - series: 'postgres_ha_wraparound_used_ratio{pg_cluster="p",target_site="s",member="a",kind="transaction",instance="x"}'
        values: 0.6x7 0.01x20
      - series: 'postgres_ha_wraparound_vacuum_ratio{pg_cluster="p",target_site="s",member="a",kind="transaction",instance="x"}'
        values: 0.125x20
      - series: 'postgres_ha_wraparound_used_ratio{pg_cluster="p",target_site="s",member="a",kind="transaction",instance="y"}'
        values: 0.6x7 0.01x20
      - series: 'postgres_ha_wraparound_vacuum_ratio{pg_cluster="p",target_site="s",member="a",kind="transaction",instance="y"}'
        values: 0.125x20
      - series: 'postgres_ha_wraparound_used_ratio{pg_cluster="p",target_site="s",member="b",kind="transaction",instance="x"}'
        values: 0.1x20
      - series: 'postgres_ha_wraparound_vacuum_ratio{pg_cluster="p",target_site="s",member="b",kind="transaction",instance="x"}'
        values: 0.125x20
      - series: 'postgres_ha_wraparound_used_ratio{pg_cluster="p",target_site="s",member="b",kind="multixact",instance="x"}'
        values: 0.7x7 0.01x20
      - series: 'postgres_ha_wraparound_vacuum_ratio{pg_cluster="p",target_site="s",member="b",kind="multixact",instance="x"}'
        values: 0.25x20
      - series: 'postgres_ha_wraparound_used_ratio{pg_cluster="p",target_site="s",member="c",kind="transaction",instance="x"}'
        values: 0.5625x20
      - series: 'postgres_ha_wraparound_vacuum_ratio{pg_cluster="p",target_site="s",member="c",kind="transaction",instance="x"}'
        values: 0.125x20
      - series: 'postgres_ha_wraparound_used_ratio{pg_cluster="p",target_site="s",member="d",kind="transaction",instance="x"}'
        values: 0.8x20
      - series: 'postgres_ha_wraparound_vacuum_ratio{pg_cluster="p",target_site="s",member="d",kind="transaction",instance="x"}'
        values: 0.75x20
      - series: 'postgres_ha_wraparound_vacuum_ratio{pg_cluster="p",target_site="s",member="e",kind="transaction",instance="x"}'
        values: 0.125x20
    alert_rule_test:
      - {eval_time: 4m, alertname: PostgresWraparoundApproaching}
      - eval_time: 6m
        alertname: PostgresWraparoundApproaching
        exp_alerts:
          - exp_labels: {pg_cluster: p, target_site: s, site: s, member: a, kind: transaction, severity: warning,
                         priority: P2, component: postgres}
            exp_annotations:
              summary: "p/a: 60% of the transaction IDs are used"
          - exp_labels: {pg_cluster: p, target_site: s, site: s, member: b, kind: multixact, severity: warning,
                         priority: P2, component: postgres}
            exp_annotations:
              summary: "p/b: 70% of the multixact IDs are used"
      - {eval_time: 11m, alertname: PostgresWraparoundApproaching}

  - name: "PostgresPendingRestart: a fires after fifteen minutes, for two observers once; b restarted in
      time (boundary), c missing are quiet; resolves"
    interval: 1m
    input_series:
      - series: 'postgres_ha_patroni_pending_restart{pg_cluster="p",target_site="s",member="a",instance="x"}'
        values: 1x17 0x20
      - series: 'postgres_ha_patroni_pending_restart{pg_cluster="p",target_site="s",member="a",instance="y"}'
        values: 1x17 0x20
      - series: 'postgres_ha_patroni_pending_restart{pg_cluster="p",target_site="s",member="b"}'
        values: 1x14 0x20
      - series: 'postgres_ha_patroni_running{pg_cluster="p",target_site="s",member="c"}'
        values: 1x30
    alert_rule_test:
      - {eval_time: 14m, alertname: PostgresPendingRestart}
      - eval_time: 15m
        alertname: PostgresPendingRestart
        exp_alerts:
          - exp_labels: {pg_cluster: p, target_site: s, site: s, member: a, severity: info,
                         priority: P3, component: postgres}
            exp_annotations:
              summary: "p/a: a restart is pending"
      - {eval_time: 21m, alertname: PostgresPendingRestart}
