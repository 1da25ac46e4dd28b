# Exporters that use one name. The backups of x have a fault, and those of y are healthy.
rule_files: [../../alerts/backup-status.yml, addresses.rules]
evaluation_interval: 15s
tests:
  - name: "The pages on a backup fire beside a healthy namesake; in h, x cannot ask the idle server whose archive y sees too"
    interval: 15s
    input_series:
      - {series: 'backup_last_run_success{backup="a",instance="x"}', values: 0x20}
      - {series: 'backup_last_run_success{backup="a",instance="y"}', values: 1x20}
      - {series: 'backup_restorable{backup="b",instance="x"}', values: 0x20}
      - {series: 'backup_restorable{backup="b",instance="y"}', values: 1x20}
      - {series: 'backup_deadline_timestamp_seconds{backup="c",instance="x"}', values: 1x20}
      - {series: 'backup_deadline_timestamp_seconds{backup="c",instance="y"}', values: 9000x20}
      - {series: 'backup_last_success_timestamp_seconds{backup="c",instance="x"}', values: 0x20}
      - {series: 'backup_last_success_timestamp_seconds{backup="c",instance="y"}', values: 0x20}
      - {series: 'backup_deadline_timestamp_seconds{backup="d",instance="x"}', values: 1x20}
      - {series: 'backup_deadline_timestamp_seconds{backup="d",instance="y"}', values: 9000x20}
      - {series: 'backup_last_success_timestamp_seconds{backup="d",instance="y"}', values: 0x20}
      - {series: 'backup_wal_newest_timestamp_seconds{backup="e",instance="x"}', values: 0x20}
      - {series: 'backup_wal_newest_timestamp_seconds{backup="e",instance="y"}', values: 290x20}
      - {series: 'backup_wal_age_objective_seconds{backup="e",instance="x"}', values: 60x20}
      - {series: 'backup_wal_age_objective_seconds{backup="e",instance="y"}', values: 9000x20}
      - {series: 'backup_wal_newest_timestamp_seconds{backup="f",instance="x"}', values: 0x20}
      - {series: 'backup_wal_newest_timestamp_seconds{backup="f",instance="y"}', values: 5x20}
      - {series: 'backup_wal_age_objective_seconds{backup="f",instance="x"}', values: 60x20}
      - {series: 'backup_wal_age_objective_seconds{backup="f",instance="y"}', values: 60x20}
      - {series: 'backup_wal_caught_up{backup="f",instance="y"}', values: 1x20}
      - {series: 'backup_wal_newest_timestamp_seconds{backup="g",instance="x"}', values: -900x20}
      - {series: 'backup_wal_newest_timestamp_seconds{backup="g",instance="y"}', values: -900x20}
      - {series: 'backup_wal_unarchived_segments{backup="g",instance="x"}', values: 3x20}
      - {series: 'backup_wal_unarchived_segments{backup="g",instance="y"}', values: 0x20}
      - {series: 'backup_wal_newest_timestamp_seconds{backup="h",instance="x"}', values: 0x20}
      - {series: 'backup_wal_newest_timestamp_seconds{backup="h",instance="y"}', values: 0x20}
      - {series: 'backup_wal_age_objective_seconds{backup="h",instance="x"}', values: 60x20}
      - {series: 'backup_wal_age_objective_seconds{backup="h",instance="y"}', values: 60x20}
      - {series: 'backup_wal_caught_up{backup="h",instance="y"}', values: 1x20}
    promql_expr_test:
      - eval_time: 5m
        expr: 'count by (alertname, backup, drill) (ALERTS{alertname=~"BackupFailed|BackupNoneLeft|BackupMissed|BackupNeverSucceeded|BackupWalOld",alertstate="firing"})'
        exp_samples:
          - {labels: '{alertname="BackupFailed",backup="a"}', value: 1}
          - {labels: '{alertname="BackupNoneLeft",backup="b"}', value: 1}
          - {labels: '{alertname="BackupMissed",backup="c"}', value: 1}
          - {labels: '{alertname="BackupNeverSucceeded",backup="d"}', value: 1}
          - {labels: '{alertname="BackupWalOld",backup="e"}', value: 1}
          - {labels: '{alertname="BackupWalOld",backup="f"}', value: 1}
          - {labels: '{alertname="BackupWalOld",backup="g"}', value: 1}

  - name: "BackupFailed: names the exporter that sees the fault"
    interval: 15s
    input_series:
      - {series: 'backup_last_run_success{backup="a",instance="x"}', values: 0x4}
      - {series: 'backup_last_run_success{backup="a",instance="y"}', values: 1x4}
      - {series: 'backup_retention_objective_seconds{backup="a",instance="x"}', values: 1x4}
      - {series: 'backup_retention_objective_seconds{backup="a",instance="y"}', values: 1x4}
      - {series: 'ha_cause_level_info{service="backup",scope="a",cause_level="danger",instance="x"}', values: 1x4}
    alert_rule_test:
      - eval_time: 1m
        alertname: BackupFailed
        exp_alerts:
          - exp_labels: {severity: critical, priority: P1, component: backup, site: all, backup: a}
            exp_annotations:
              summary: "a: the last backup failed; seen by x"
