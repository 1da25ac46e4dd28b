# Alerts on backups: runs, files, copies, WAL, and whether anybody looks.
rule_files: [../../alerts/backup-status.yml, addresses.rules]
evaluation_interval: 15s
tests:
  - name: "BackupFailed: a fires at once, with the word for its file; b well, c
      missing are quiet; resolves"
    interval: 15s
    input_series:
      - {series: 'backup_last_run_success{backup="a",instance="x"}', values: 1x3 0x20 1x40}
      - series: 'backup_newest_file_state{backup="a",state="incomplete",instance="x"}'
        values: 0x3 1x20 0x40
      - {series: 'backup_newest_file_state{backup="a",state="valid",instance="x"}', values: 1x3 0x20 1x40}
      - {series: 'backup_last_run_success{backup="b",instance="y"}', values: 1x64}
      - {series: 'backup_retention_objective_seconds{backup="c"}', values: 1x64}
    alert_rule_test:
      - {eval_time: 45s, alertname: BackupFailed}
      - eval_time: 60s
        alertname: BackupFailed
        exp_alerts:
          - exp_labels: {backup: a, severity: critical, priority: P1, component: backup, site: all}
            exp_annotations:
              summary: "a: the last backup failed, the newest file is incomplete"
      - {eval_time: 8m, alertname: BackupFailed}

  - name: "BackupFailed: the job's failure is named beside a valid file, about which nothing is claimed, and beside an empty one"
    interval: 15s
    input_series:
      - {series: 'backup_last_run_success{backup="a"}', values: 0x10}
      - {series: 'backup_newest_file_state{backup="a",state="valid"}', values: 1x4 0x5}
      - {series: 'backup_newest_file_state{backup="a",state="empty"}', values: 0x4 1x5}
      - series: 'ha_cause_level_info{service="backup",scope="a",cause="run_failed",is="the job ended with exit status 3 at 2027-01-05 02:30:12 UTC; see the job''s own log",cause_level="danger",cause_alert="BackupFailed"}'
        values: 1x10
    alert_rule_test:
      - eval_time: 60s
        alertname: BackupFailed
        exp_alerts:
          - exp_labels: {backup: a, severity: critical, priority: P1, component: backup, site: all}
            exp_annotations:
              summary: "a: the last backup failed; the job ended with exit status 3 at 2027-01-05 02:30:12 UTC; see the job's own log"
      - eval_time: 120s
        alertname: BackupFailed
        exp_alerts:
          - exp_labels: {backup: a, severity: critical, priority: P1, component: backup, site: all}
            exp_annotations:
              summary: "a: the last backup failed, the newest file is empty; the job ended with exit status 3 at 2027-01-05 02:30:12 UTC; see the job's own log"

  - name: "BackupFailed: a collapse has both sizes, and the general cause adds nothing"
    interval: 15s
    input_series:
      - {series: 'backup_last_run_success{backup="a"}', values: 0x10}
      - {series: 'backup_newest_file_state{backup="a",state="too_small"}', values: 1x10}
      - series: 'ha_cause_level_info{service="backup",scope="a",cause="too_small",is="it has shrunk from 2.2 MB to 390 B",cause_level="danger",cause_alert="BackupFailed"}'
        values: 1x10
      - {series: 'backup_last_run_success{backup="b"}', values: 0x10}
      - series: 'ha_cause_level_info{service="backup",scope="b",cause="run_failed",is="the last run failed",cause_level="danger",cause_alert="BackupFailed"}'
        values: 1x10
    alert_rule_test:
      - eval_time: 60s
        alertname: BackupFailed
        exp_alerts:
          - exp_labels: {backup: a, severity: critical, priority: P1, component: backup, site: all}
            exp_annotations:
              summary: "a: the last backup failed, the newest file is too_small; it has shrunk from 2.2 MB to 390 B"
          - exp_labels: {backup: b, severity: critical, priority: P1, component: backup, site: all}
            exp_annotations:
              summary: "b: the last backup failed"

  - name: "BackupFailed: the databases that the exporter names page beside the open alert, which outlasts them"
    interval: 15s
    input_series:
      - {series: 'backup_last_run_success{backup="a"}', values: 0x40 1x20}
      - series: 'ha_cause_level_info{service="backup",scope="a",cause="run_failed",is="the last run failed",cause_alert="BackupFailed"}'
        values: 1x40 stale
      - series: 'ha_cause_level_info{service="backup",scope="a",who="database crm",is="it has shrunk from 9 MB to 1 kB",cause_alert="BackupFailed"}'
        values: _x8 1x16 stale
      - series: 'ha_cause_level_info{service="backup",scope="a",who="database shop",is="it has shrunk from 2 MB to 2 kB",cause_alert="BackupFailed"}'
        values: _x8 1x16 stale
    alert_rule_test:
      - eval_time: 1m
        alertname: BackupFailed
        exp_alerts:
          - &failed_run
            exp_labels: {backup: a, severity: critical, priority: P1, component: backup, site: all}
            exp_annotations: {summary: "a: the last backup failed"}
      - eval_time: 4m
        alertname: BackupFailed
        exp_alerts:
          - *failed_run
          - exp_labels: {backup: a, who: database crm, severity: critical, priority: P1, component: backup, site: all}
            exp_annotations: {summary: "a: the last backup failed; database crm: it has shrunk from 9 MB to 1 kB"}
          - exp_labels: {backup: a, who: database shop, severity: critical, priority: P1, component: backup, site: all}
            exp_annotations: {summary: "a: the last backup failed; database shop: it has shrunk from 2 MB to 2 kB"}
      - {eval_time: 9m, alertname: BackupFailed, exp_alerts: [*failed_run]}
      - {eval_time: 13m, alertname: BackupFailed}

  - name: "BackupMissed: a fires after a minute; b on time, c failed, d that never
      worked, e missing are quiet; resolves"
    interval: 15s
    input_series:
      - {series: 'backup_deadline_timestamp_seconds{backup="a",instance="x"}', values: 60x20 9000x40}
      - {series: 'backup_last_success_timestamp_seconds{backup="a",instance="x"}', values: 1x60}
      - {series: 'backup_last_run_success{backup="a",instance="x"}', values: 1x60}
      - {series: 'backup_deadline_timestamp_seconds{backup="b",instance="y"}', values: 9000x60}
      - {series: 'backup_last_success_timestamp_seconds{backup="b",instance="y"}', values: 1x60}
      - {series: 'backup_deadline_timestamp_seconds{backup="c"}', values: 60x60}
      - {series: 'backup_last_success_timestamp_seconds{backup="c"}', values: 1x60}
      - {series: 'backup_last_run_success{backup="c"}', values: 0x60}
      - {series: 'backup_deadline_timestamp_seconds{backup="d"}', values: 60x60}
      - {series: 'backup_last_success_timestamp_seconds{backup="e"}', values: 1x60}
    alert_rule_test:
      - {eval_time: 60s, alertname: BackupMissed}
      - {eval_time: 120s, alertname: BackupMissed}
      - eval_time: 135s
        alertname: BackupMissed
        exp_alerts:
          - exp_labels: {backup: a, severity: critical, priority: P1, component: backup, site: all}
            exp_annotations:
              summary: "a: the backup is overdue by 1m 15s"
      - {eval_time: 10m, alertname: BackupMissed}

  - name: "BackupNeverSucceeded: a fires after a minute; b that worked once, c failed, d on
      time, e missing are quiet; resolves"
    interval: 15s
    input_series:
      - {series: 'backup_deadline_timestamp_seconds{backup="a"}', values: 60x60}
      - {series: 'backup_last_success_timestamp_seconds{backup="a"}', values: _x21 300x39}
      - {series: 'backup_deadline_timestamp_seconds{backup="b"}', values: 60x60}
      - {series: 'backup_last_success_timestamp_seconds{backup="b"}', values: 1x60}
      - {series: 'backup_deadline_timestamp_seconds{backup="c"}', values: 60x60}
      - {series: 'backup_last_run_success{backup="c"}', values: 0x60}
      - {series: 'backup_deadline_timestamp_seconds{backup="d",instance="y"}', values: 9000x60}
      - {series: 'backup_retention_objective_seconds{backup="e"}', values: 1x60}
    alert_rule_test:
      - {eval_time: 120s, alertname: BackupNeverSucceeded}
      - eval_time: 135s
        alertname: BackupNeverSucceeded
        exp_alerts:
          - exp_labels: {backup: a, severity: critical, priority: P1, component: backup, site: all}
            exp_annotations:
              summary: "a: no valid backup yet, the first is overdue by 1m 15s"
      - {eval_time: 10m, alertname: BackupNeverSucceeded}

  - name: "BackupWalGap: a fires after 5 min, though an observer does not see it; b whole, c missing,
      d without any backup that could be restored are quiet; resolves"
    interval: 15s
    input_series:
      - {series: 'backup_wal_missing_segments{backup="a",instance="x"}', values: 0x3 118x30 0x40}
      - {series: 'backup_wal_missing_segments{backup="a",instance="y"}', values: 0x74}
      - {series: 'backup_wal_missing_segments{backup="b"}', values: 0x74}
      - {series: 'backup_wal_age_objective_seconds{backup="c"}', values: 600x74}
      - {series: 'backup_wal_missing_segments{backup="d"}', values: 9x74}
      - {series: 'backup_restorable{backup="d"}', values: 0x74}
    alert_rule_test:
      - {eval_time: 345s, alertname: BackupWalGap}
      - eval_time: 360s
        alertname: BackupWalGap
        exp_alerts:
          - exp_labels: {backup: a, severity: critical, priority: P1, component: backup, site: all}
            exp_annotations:
              summary: "a: 118 segments are missing from the WAL archive"
      - {eval_time: 15m, alertname: BackupWalGap}

  - name: "BackupWalOld: a fires 2 min after its objective; b fresh, c without an
      objective, d missing, e idle are quiet; resolves"
    interval: 15s
    input_series:
      - {series: 'backup_wal_newest_timestamp_seconds{backup="a",instance="x"}', values: 0x60 900x40}
      - {series: 'backup_wal_age_objective_seconds{backup="a",instance="x"}', values: 300x100}
      - {series: 'backup_wal_age_objective_seconds{backup="a",instance="y"}', values: 300x100}
      - {series: 'backup_wal_newest_timestamp_seconds{backup="b",instance="y"}', values: 0+15x100}
      - {series: 'backup_wal_age_objective_seconds{backup="b",instance="y"}', values: 300x100}
      - {series: 'backup_wal_newest_timestamp_seconds{backup="c"}', values: 0x100}
      - {series: 'backup_wal_age_objective_seconds{backup="d"}', values: 300x100}
      - {series: 'backup_wal_caught_up{backup="a",instance="x"}', values: 0x100}
      - {series: 'backup_wal_caught_up{backup="e"}', values: 1x100}
      - {series: 'backup_wal_newest_timestamp_seconds{backup="e"}', values: 0x100}
      - {series: 'backup_wal_age_objective_seconds{backup="e"}', values: 300x100}
    alert_rule_test:
      - {eval_time: 300s, alertname: BackupWalOld}
      - {eval_time: 420s, alertname: BackupWalOld}
      - eval_time: 435s
        alertname: BackupWalOld
        exp_alerts:
          - exp_labels: {backup: a, severity: critical, priority: P1, component: backup, site: all}
            exp_annotations:
              summary: "a: the newest archived WAL is 7m 15s old"
      - {eval_time: 19m, alertname: BackupWalOld}

  - name: "BackupNoExporter: fires after 15 min; one of two observers is enough to be quiet; resolves"
    interval: 15s
    input_series:
      - {series: 'up{job="backup-status",instance="a"}', values: 1x3 0x70 1x40}
      - {series: 'up{job="backup-status",instance="b"}', values: 0x114}
    alert_rule_test:
      - {eval_time: 945s, alertname: BackupNoExporter}
      - eval_time: 960s
        alertname: BackupNoExporter
        exp_alerts:
          - exp_labels: {job: backup-status, severity: warning, priority: P2, component: backup, site:
                         all}
            exp_annotations:
              summary: "backup-status: no exporter responds"
      - {eval_time: 25m, alertname: BackupNoExporter}

  - name: "BackupNoExporter: also if the job is missing"
    interval: 15s
    input_series:
      - {series: 'up{job="pihole",instance="a"}', values: 1x114}
    alert_rule_test:
      - {eval_time: 885s, alertname: BackupNoExporter}
      - eval_time: 900s
        alertname: BackupNoExporter
        exp_alerts:
          - exp_labels: {job: backup-status, severity: warning, priority: P2, component: backup, site:
                         all}
            exp_annotations:
              summary: "backup-status: no exporter responds"

  - name: "BackupReloadFailed: fires after a minute, for the observer that it is; b taken, c missing, d
      another job are quiet; resolves"
    interval: 15s
    input_series:
      - {series: 'backup_retention_objective_seconds{job="backup-status",instance="a"}', values: 3x80}
      - {series: 'backup_retention_objective_seconds{job="backup-status",instance="b"}', values: 3x80}
      - {series: 'backup_retention_objective_seconds{job="backup-status",instance="c"}', values: 3x80}
      - series: 'sentinel_exporter_config_last_reload_successful{job="backup-status",instance="a"}'
        values: 0x8 1x40
      - series: 'sentinel_exporter_config_last_reload_successful{job="backup-status",instance="b"}'
        values: 1x48
      - {series: 'up{job="backup-status",instance="c"}', values: 1x48}
      - {series: 'sentinel_exporter_config_last_reload_successful{job="pihole",instance="d"}', values: 0x48}
    alert_rule_test:
      - {eval_time: 45s, alertname: BackupReloadFailed}
      - eval_time: 60s
        alertname: BackupReloadFailed
        exp_alerts:
          - exp_labels: {job: backup-status, instance: a, severity: warning, priority: P2, component:
                         backup, site: all}
            exp_annotations:
              summary: "a: the exporter rejected its new configuration"
      - {eval_time: 8m, alertname: BackupReloadFailed}

  - name: "BackupNoneLeft: a fires after a minute; b that is found, e missing, g whose
      first is overdue are quiet; c that never had one, d whose job fails and f that nobody could check fire, too; resolves"
    interval: 15s
    input_series:
      - {series: 'backup_restorable{backup="a"}', values: 1x3 0x40 1x40}
      - {series: 'backup_restorable{backup="f"}', values: 1x3 0x40 1x40}
      - {series: 'backup_last_run_timestamp_seconds{backup="f"}', values: 1x84}
      - {series: 'backup_deadline_timestamp_seconds{backup="f"}', values: 60x84}
      - {series: 'backup_last_success_timestamp_seconds{backup="a"}', values: 1x84}
      - {series: 'backup_deadline_timestamp_seconds{backup="a"}', values: 60x84}
      - {series: 'backup_restorable{backup="b",instance="y"}', values: 1x84}
      - {series: 'backup_last_success_timestamp_seconds{backup="b"}', values: 1x84}
      - {series: 'backup_restorable{backup="c"}', values: 1x3 0x40 1x40}
      - {series: 'backup_deadline_timestamp_seconds{backup="c"}', values: 9000x84}
      - {series: 'backup_restorable{backup="g"}', values: 0x12 1x71}
      - {series: 'backup_deadline_timestamp_seconds{backup="g"}', values: 1x12 9000x71}
      - {series: 'backup_restorable{backup="d"}', values: 1x3 0x40 1x40}
      - {series: 'backup_last_success_timestamp_seconds{backup="d"}', values: 1x84}
      - {series: 'backup_last_run_success{backup="d"}', values: 0x84}
      - {series: 'backup_last_success_timestamp_seconds{backup="e"}', values: 1x84}
    alert_rule_test:
      - {eval_time: 105s, alertname: BackupNoneLeft}
      - eval_time: 120s
        alertname: BackupNoneLeft
        exp_alerts:
          - exp_labels: {backup: a, severity: critical, priority: P1, component: backup, site: all}
            exp_annotations:
              summary: "a: no valid backup is left in any place"
          - exp_labels: {backup: c, severity: critical, priority: P1, component: backup, site: all}
            exp_annotations:
              summary: "c: no valid backup is left in any place"
          - exp_labels: {backup: d, severity: critical, priority: P1, component: backup, site: all}
            exp_annotations:
              summary: "d: no valid backup is left in any place"
          - exp_labels: {backup: f, severity: critical, priority: P1, component: backup, site: all}
            exp_annotations:
              summary: "f: no valid backup is left in any place"
      - {eval_time: 8m, alertname: BackupMissed}
      - {eval_time: 8m, alertname: BackupNeverSucceeded}
      - {eval_time: 15m, alertname: BackupNoneLeft}

  - name: "BackupWalOld: a fires when the server waits with segments that nobody archives; b busy, c idle are quiet"
    interval: 15s
    input_series:
      - {series: 'backup_wal_newest_timestamp_seconds{backup="a"}', values: 0x100}
      - {series: 'backup_wal_unarchived_segments{backup="a"}', values: 0x40 8x60}
      - {series: 'backup_wal_newest_timestamp_seconds{backup="b"}', values: 0+15x100}
      - {series: 'backup_wal_unarchived_segments{backup="b"}', values: 8x100}
      - {series: 'backup_wal_newest_timestamp_seconds{backup="c"}', values: 0x100}
      - {series: 'backup_wal_unarchived_segments{backup="c"}', values: 0x100}
    alert_rule_test:
      - {eval_time: 15m, alertname: BackupWalOld}
      - eval_time: 20m
        alertname: BackupWalOld
        exp_alerts:
          - exp_labels: {backup: a, severity: critical, priority: P1, component: backup, site: all}
            exp_annotations:
              summary: "a: the newest archived WAL is 20m 0s old"

  - name: "ServiceNameConflict: two hosts call their backups a; b is one folder that is copied with a delay, and c has two places"
    interval: 15s
    input_series:
      - {series: 'backup_place_bytes{backup="a",place="disk",instance="x"}', values: 100x5800}
      - {series: 'backup_place_bytes{backup="a",place="disk",instance="y"}', values: 900x5800}
      - {series: 'backup_place_bytes{backup="b",place="disk",instance="x"}', values: 100x4000 200x1800}
      - {series: 'backup_place_bytes{backup="b",place="disk",instance="y"}', values: 100x5800}
      - {series: 'backup_place_bytes{backup="c",place="disk",instance="x"}', values: 100x5800}
      - {series: 'backup_place_bytes{backup="c",place="cloud",instance="y"}', values: 900x5800}
    promql_expr_test:
      - eval_time: 1448m
        expr: 'count by (backup) (ALERTS{alertname="ServiceNameConflict",alertstate="firing"})'
        exp_samples: [{labels: '{backup="a"}', value: 1}]

  - name: "BackupDataMayBeLost: one ticket at once for two observers, with both sizes; b has another fault; resolves"
    interval: 15s
    input_series:
      - series: 'ha_cause_level_info{service="backup",scope="a",cause="shrunk",cause_alert="BackupDataMayBeLost",instance="x"}'
        values: _x4 1x8 stale
      - series: 'ha_cause_level_info{service="backup",scope="a",cause="shrunk",cause_alert="BackupDataMayBeLost",instance="y"}'
        values: _x4 1x8
      - {series: 'ha_cause_info{service="backup",scope="a",cause="shrunk",is="a backup has shrunk from 9 MB to 2 MB"}', values: _x4 1x8}
      - {series: 'ha_cause_info{service="backup",scope="a",cause="no_space",is="the next backup will not fit"}', values: 1x30}
      - {series: 'ha_cause_level_info{service="backup",scope="b",cause="too_small",cause_alert="BackupFailed"}', values: 1x30}
    alert_rule_test:
      - {eval_time: 45s, alertname: BackupDataMayBeLost}
      - eval_time: 1m
        alertname: BackupDataMayBeLost
        exp_alerts:
          - exp_labels: {scope: a, backup: a, severity: warning, priority: P2, component: backup, site: all}
            exp_annotations:
              summary: "a: data may be lost; a backup has shrunk from 9 MB to 2 MB"
      - {eval_time: 7m, alertname: BackupDataMayBeLost}

  - name: "BackupDataMayBeLost: names the databases that are no longer dumped, without a page; resolves"
    interval: 15s
    input_series:
      - series: 'ha_cause_level_info{service="backup",scope="a",cause="not_dumped",cause_alert="BackupDataMayBeLost"}'
        values: _x4 1x8 stale
      - {series: 'ha_cause_info{service="backup",scope="a",cause="not_dumped",is="t2 and t5 are no longer dumped"}', values: _x4 1x8}
      - {series: 'backup_last_run_success{backup="a"}', values: 1x30}
    alert_rule_test:
      - eval_time: 1m
        alertname: BackupDataMayBeLost
        exp_alerts:
          - exp_labels: {scope: a, backup: a, severity: warning, priority: P2, component: backup, site: all}
            exp_annotations:
              summary: "a: data may be lost; t2 and t5 are no longer dumped"
      - {eval_time: 2m, alertname: BackupFailed}
      - {eval_time: 7m, alertname: BackupDataMayBeLost}
