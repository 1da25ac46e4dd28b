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

  - name: "BackupCopiesLate: a fires after 5 min with what an observer counts; b on its way, c missing
      are quiet; resolves"
    interval: 15s
    input_series:
      - series: 'backup_copies{backup="a",place="v",target_site="cloud",state="late",instance="x"}'
        values: 0x3 2x30 0x40
      - series: 'backup_copies{backup="a",place="v",target_site="cloud",state="different",instance="x"}'
        values: 0x3 1x30 0x40
      - series: 'backup_copies{backup="a",place="v",target_site="cloud",state="late",instance="y"}'
        values: 0x3 2x30 0x40
      - {series: 'backup_copies{backup="b",place="v",target_site="cloud",state="missing"}', values: 4x74}
      - {series: 'backup_place_files{backup="c",place="v",target_site="cloud"}', values: 4x74}
    alert_rule_test:
      - {eval_time: 345s, alertname: BackupCopiesLate}
      - eval_time: 360s
        alertname: BackupCopiesLate
        exp_alerts:
          - exp_labels: {backup: a, place: v, target_site: cloud, severity: warning, priority: P2,
                         component: backup, site: cloud}
            exp_annotations:
              summary: "a: 3 backups are missing or different in v"
      - {eval_time: 15m, alertname: BackupCopiesLate}

  - name: "BackupPlaceUnreadable: a fires after 15 min, with the word for it; b that is
      read, c missing are quiet; resolves"
    interval: 15s
    input_series:
      - series: 'backup_place_state{backup="a",place="d",target_site="onprem",state="ok",instance="x"}'
        values: 1x3 0x70 1x40
      - series: 'backup_place_state{backup="a",place="d",target_site="onprem",state="denied",instance="x"}'
        values: 0x3 1x70 0x40
      - series: 'backup_place_state{backup="b",place="d",target_site="onprem",state="ok",instance="y"}'
        values: 1x114
      - {series: 'backup_place_files{backup="c",place="d",target_site="onprem"}', values: 1x114}
    alert_rule_test:
      - {eval_time: 945s, alertname: BackupPlaceUnreadable}
      - eval_time: 960s
        alertname: BackupPlaceUnreadable
        exp_alerts:
          - exp_labels: {backup: a, place: d, target_site: onprem, severity: warning, priority: P2,
                         component: backup, site: onprem}
            exp_annotations:
              summary: "a: cannot read d, denied"
      - {eval_time: 25m, alertname: BackupPlaceUnreadable}

  - name: "BackupPlaceUnreadable: pgBackRest and the archive of WAL fire, each by itself; b is quiet; resolves"
    interval: 15s
    input_series:
      - {series: 'backup_pgbackrest_state{backup="a",state="ok"}', values: 0x70 1x40}
      - {series: 'backup_wal_state{backup="a",state="ok"}', values: 0x70 1x40}
      - {series: 'backup_pgbackrest_state{backup="b",state="ok"}', values: 1x110}
      - {series: 'backup_wal_state{backup="b",state="ok"}', values: 1x110}
    alert_rule_test:
      - eval_time: 960s
        alertname: BackupPlaceUnreadable
        exp_alerts:
          - exp_labels: {backup: a, place: pgBackRest, target_site: all, severity: warning, priority: P2, component: backup, site: all}
            exp_annotations:
              summary: "a: cannot read pgBackRest"
          - exp_labels: {backup: a, place: the WAL archive, target_site: all, severity: warning, priority: P2, component: backup, site: all}
            exp_annotations:
              summary: "a: cannot read the WAL archive"
      - {eval_time: 25m, alertname: BackupPlaceUnreadable}

  - name: "BackupPlaceUnreadable: an empty WAL archive names that cause, and another place of that backup keeps its own"
    interval: 15s
    input_series:
      - {series: 'backup_wal_state{backup="a",state="ok"}', values: 0x70}
      - {series: 'backup_wal_state{backup="a",state="not_found"}', values: 1x70}
      - {series: 'backup_pgbackrest_state{backup="a",state="ok"}', values: 0x70}
      - {series: 'backup_wal_state{backup="b",state="ok"}', values: 0x70}
      - {series: 'backup_wal_state{backup="b",state="not_found"}', values: 0x70}
    alert_rule_test:
      - eval_time: 960s
        alertname: BackupPlaceUnreadable
        exp_alerts:
          - exp_labels: {backup: a, place: the WAL archive, target_site: all, severity: warning, priority: P2, component: backup, site: all}
            exp_annotations:
              summary: "a: the WAL archive is empty or does not exist"
              description: >-
                No recovery can go beyond a base backup. The primary does not archive, or writes to another place than the
                exporter reads. Check pg_stat_archiver.
          - exp_labels: {backup: a, place: pgBackRest, target_site: all, severity: warning, priority: P2, component: backup, site: all}
            exp_annotations:
              summary: "a: cannot read pgBackRest"
          - exp_labels: {backup: b, place: the WAL archive, target_site: all, severity: warning, priority: P2, component: backup, site: all}
            exp_annotations:
              summary: "b: cannot read the WAL archive"

  - name: "BackupDiskRoom: a fires after 15 min with what an observer measured; b with room, c missing
      are quiet; resolves"
    interval: 15s
    input_series:
      - series: 'backup_place_free_bytes{backup="a",place="d",target_site="onprem",instance="x"}'
        values: 4096x3 1024x70 4096x40
      - {series: 'backup_next_file_bytes{backup="a",instance="x"}', values: 2048x114}
      - {series: 'backup_next_file_bytes{backup="a",instance="y"}', values: 1024x114}
      - {series: 'backup_place_free_bytes{backup="b",place="d",target_site="onprem"}', values: 2048x114}
      - {series: 'backup_next_file_bytes{backup="b"}', values: 2048x114}
      - {series: 'backup_next_file_bytes{backup="c"}', values: 2048x114}
    alert_rule_test:
      - {eval_time: 945s, alertname: BackupDiskRoom}
      - eval_time: 960s
        alertname: BackupDiskRoom
        exp_alerts:
          - exp_labels: {backup: a, place: d, target_site: onprem, severity: warning, priority: P2,
                         component: backup, site: onprem}
            exp_annotations:
              summary: "a: only 1kiB free in d, the next backup needs more"
      - {eval_time: 25m, alertname: BackupDiskRoom}

  - name: "BackupDrillFailed: a fires after a minute; b that worked, c missing are
      quiet; resolves"
    interval: 15s
    input_series:
      - {series: 'backup_drill_success{drill="a",instance="x"}', values: 1x3 0x20 1x40}
      - series: 'ha_cause_level_info{service="backup",scope="a",cause="drill_failed",is="the job ended with exit status 3 at 2027-01-05 02:30:12 UTC; see the job''s own log",cause_level="defect",cause_alert="BackupDrillFailed"}'
        values: _x4 1x20
      - {series: 'backup_drill_success{drill="b",instance="y"}', values: 1x64}
      - {series: 'backup_drill_age_objective_seconds{drill="c"}', values: 9000x64}
    alert_rule_test:
      - {eval_time: 105s, alertname: BackupDrillFailed}
      - eval_time: 120s
        alertname: BackupDrillFailed
        exp_alerts:
          - exp_labels: {drill: a, severity: warning, priority: P2, component: backup, site: all}
            exp_annotations:
              summary: "a: the last drill failed; the job ended with exit status 3 at 2027-01-05 02:30:12 UTC; see the job's own log"
      - {eval_time: 10m, alertname: BackupDrillFailed}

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

  - name: "BackupUnreadable: a fires after 15 min; b that is readable, c missing are quiet; resolves"
    interval: 15s
    input_series:
      - {series: 'backup_newest_file_state{backup="a",state="unreadable"}', values: 1x70 0x40}
      - {series: 'backup_newest_file_state{backup="b",state="unreadable",instance="y"}', values: 0x110}
      - {series: 'backup_newest_file_state{backup="c",state="valid"}', values: 1x110}
    alert_rule_test:
      - {eval_time: 885s, alertname: BackupUnreadable}
      - eval_time: 900s
        alertname: BackupUnreadable
        exp_alerts:
          - exp_labels: {backup: a, severity: warning, priority: P2, component: backup, site: all}
            exp_annotations:
              summary: "a: the exporter cannot read the newest backup"
      - {eval_time: 25m, alertname: BackupUnreadable}

  - name: "BackupRetention: a fires after an hour; b far enough, c at its objective, d without
      `retention`, e missing are quiet; resolves"
    interval: 1m
    input_series:
      - {series: 'backup_retained_seconds{backup="a"}', values: 86400x70 172800x20}
      - {series: 'backup_retention_objective_seconds{backup="a"}', values: 172800x90}
      - {series: 'backup_retained_seconds{backup="b"}', values: 172800x90}
      - {series: 'backup_retention_objective_seconds{backup="b"}', values: 172800x90}
      - {series: 'backup_retained_seconds{backup="c"}', values: 172800x90}
      - {series: 'backup_retention_objective_seconds{backup="c"}', values: 172800x90}
      - {series: 'backup_retention_objective_seconds{backup="d"}', values: 172800x90}
    alert_rule_test:
      - {eval_time: 59m, alertname: BackupRetention}
      - eval_time: 60m
        alertname: BackupRetention
        exp_alerts:
          - exp_labels: {backup: a, severity: warning, priority: P2, component: backup, site: all}
            exp_annotations:
              summary: "a: the backups reach back only 1d 0h 0m 0s"
      - {eval_time: 80m, alertname: BackupRetention}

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

  - name: "BackupDrillObjective: a too slow and b with data too old fire after a minute; c within both, d without
      objectives,  f missing are quiet; resolves"
    interval: 15s
    input_series:
      - {series: 'backup_drill_restore_seconds{drill="a"}', values: 3600x20 60x20}
      - {series: 'backup_drill_restore_objective_seconds{drill="a"}', values: 1800x40}
      - {series: 'backup_drill_lost_seconds{drill="b"}', values: 7200x20 60x20}
      - {series: 'backup_drill_lost_objective_seconds{drill="b"}', values: 3600x40}
      - {series: 'backup_drill_restore_seconds{drill="c"}', values: 1800x40}
      - {series: 'backup_drill_restore_objective_seconds{drill="c"}', values: 1800x40}
      - {series: 'backup_drill_restore_seconds{drill="d"}', values: 9000x40}
      - {series: 'backup_drill_restore_objective_seconds{drill="f"}', values: 1800x40}
    alert_rule_test:
      - {eval_time: 45s, alertname: BackupDrillObjective}
      - eval_time: 60s
        alertname: BackupDrillObjective
        exp_alerts:
          - exp_labels: {drill: a, severity: warning, priority: P2, component: backup, site: all}
            exp_annotations:
              summary: "a: the last drill exceeded its RTO or RPO, with 1h 0m 0s"
          - exp_labels: {drill: b, severity: warning, priority: P2, component: backup, site: all}
            exp_annotations:
              summary: "b: the last drill exceeded its RTO or RPO, with 2h 0m 0s"
      - {eval_time: 9m, alertname: BackupDrillObjective}

  - name: "BackupPlaceUnreadable: an empty second repository gives only the ticket for copies"
    interval: 15s
    input_series:
      - {series: 'backup_pgbackrest_state{backup="a",state="ok"}', values: 0x80}
      - {series: 'backup_pgbackrest_state{backup="a",state="not_found"}', values: 1x80}
      - {series: 'backup_copies{backup="a",place="pgBackRest repo2",target_site="all",state="late"}', values: 1x80}
    alert_rule_test:
      - {eval_time: 18m, alertname: BackupPlaceUnreadable}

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
