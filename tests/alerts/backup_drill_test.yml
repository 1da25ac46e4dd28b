# What is told after hours: drills that nobody runs any more, and backups that nothing reads.
rule_files: [../../alerts/backup-status.yml, addresses.rules]
evaluation_interval: 5m
tests:
  - name: "BackupDrillOverdue: a fires an hour after its objective; b that worked
      is quiet; resolves"
    interval: 5m
    input_series:
      - series: 'backup_drill_last_success_timestamp_seconds{drill="a",instance="x"}'
        values: 0x40 12000x20
      - {series: 'backup_drill_age_objective_seconds{drill="a",instance="x"}', values: 3600x60}
      - {series: 'backup_drill_last_success_timestamp_seconds{drill="b",instance="y"}', values: 0+300x60}
      - {series: 'backup_drill_age_objective_seconds{drill="b",instance="y"}', values: 3600x60}
    alert_rule_test:
      - {eval_time: 60m, alertname: BackupDrillOverdue}
      - {eval_time: 120m, alertname: BackupDrillOverdue}
      - eval_time: 125m
        alertname: BackupDrillOverdue
        exp_alerts:
          - exp_labels: {drill: a, severity: warning, priority: P2, component: backup, site: all}
            exp_annotations:
              summary: "a: no successful drill for 2h 5m 0s"
      - {eval_time: 225m, alertname: BackupDrillOverdue}

  - name: "BackupDrillOverdue: also if none ever worked: the time of it is missing"
    interval: 5m
    input_series:
      - {series: 'backup_drill_age_objective_seconds{drill="a"}', values: 3600x60}
    alert_rule_test:
      - {eval_time: 55m, alertname: BackupDrillOverdue}
      - eval_time: 60m
        alertname: BackupDrillOverdue
        exp_alerts:
          - exp_labels: {drill: a, severity: warning, priority: P2, component: backup, site: all}
            exp_annotations:
              summary: "a: no successful drill for 1h 0m 0s"

  - name: "BackupUnchecked: a, unchecked and written by turns, fires after a day; b that was read, c that was
      read once a day, d missing are quiet; resolves"
    interval: 5m
    input_series:
      - {series: 'backup_newest_file_state{backup="a",state="unchecked"}', values: 1x140 0x4 1x180 0x12}
      - {series: 'backup_newest_file_state{backup="a",state="writing"}', values: 0x140 1x4 0x180 0x12}
      - {series: 'backup_newest_file_state{backup="b",state="unchecked",instance="y"}', values: 0x340}
      - {series: 'backup_newest_file_state{backup="c",state="unchecked"}', values: 1x140 0x4 1x195}
      - {series: 'backup_newest_file_state{backup="d",state="valid"}', values: 1x340}
    alert_rule_test:
      - {eval_time: 1435m, alertname: BackupUnchecked}
      - eval_time: 1440m
        alertname: BackupUnchecked
        exp_alerts:
          - exp_labels: {backup: a, severity: warning, priority: P2, component: backup, site: all}
            exp_annotations:
              summary: "a: no backup has been verified for a day"
      - {eval_time: 1680m, alertname: BackupUnchecked}
