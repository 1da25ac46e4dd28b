# Alerts on backups and drills. Load this file only if you run backup-status-exporter: without it, BackupNoExporter fires.
# README.md explains the conventions, and runbooks/ALERT.md what to do.
#
# - The worst result among the exporters counts, because one name may stand for different storage. An exporter that cannot reach
#   the storage has no result.
#
# sentinel-rules wrote this file. Change its settings instead of editing the file: see alerts/README.md.
groups:
  - name: backup-status
    interval: 15s
    rules:
      # Whether the last run succeeded. Backup scripts often write a series of this name for node_exporter or a Pushgateway.
      # Those are left out.
      - record: backup:last_run_success
        expr: >-
          min by (namespace, env, environment, team, backup) (
            backup_last_run_success{backup!=""}
            unless on (namespace, env, environment, team, job, instance) (
              (up == 1 or push_time_seconds)
              unless on (namespace, env, environment, team, job, instance) (
                backup_retention_objective_seconds or backup_deadline_timestamp_seconds
              )
            )
          )

      # The newest good backup grows older with each such run, and the rotation may delete it.
      - alert: BackupFailed
        expr: >-
          (backup:last_run_success and present_over_time(backup:last_run_success[89s])) == 0
          or group by (namespace, env, environment, team, backup, who) (
            label_replace(
              ha_cause_level_info{cause_alert="BackupFailed",who!="",exported_service=""},
              "backup", "$1", "scope", "(.+)"
            )
          )
        keep_firing_for: 1m
        labels:
          severity: critical
          priority: P1
          component: backup
          site: all
        annotations:
          summary: >-
            {{ $labels.backup }}: the last backup failed{{ range printf "max by (state)
            (backup_newest_file_state{backup=%q,state!='valid',namespace=%q,env=%q,environment=%q,team=%q}) == 1"
            $labels.backup $labels.namespace $labels.env $labels.environment $labels.team | query }}, the newest file is {{
            .Labels.state }}{{ end }}{{ range printf "topk(1,
            ha_cause_level_info{scope=%q,who=%q,cause_alert='BackupFailed',is!='the last run
            failed',namespace=%q,env=%q,environment=%q,team=%q,exported_service=''})" $labels.backup $labels.who
            $labels.namespace $labels.env $labels.environment $labels.team | query }}; {{ with .Labels.who }}{{ . }}: {{ end
            }}{{ .Labels.is }}{{ end }}{{ with printf "group by (instance)
            (ha_cause_level_info{service='backup',scope=%q,cause_level=~'danger|outage',namespace=%q,env=%q,environment=%q,team=%q,exported_service=''}
            and on () count(backup_retention_objective_seconds{backup=%q,namespace=%q,env=%q,environment=%q,team=%q}) > 1)"
            $labels.backup $labels.namespace $labels.env $labels.environment $labels.team $labels.backup $labels.namespace
            $labels.env $labels.environment $labels.team | query | sortByLabel "instance" }}; seen by {{ first . | label
            "instance" }}{{ end }}
          description: >-
            The last run ended with an error, was killed, or left a file that is broken or nearly empty. Older backups may be
            good. The exporter's status page says what to do. If a database was emptied on purpose, it has the values for
            accept_sizes_until (this time) and transient (for good).{{ with query "sentinel:links{runbooks!=''}" }} {{ first
            . | label "runbooks" }}runbooks/BackupFailed.md{{ end }}
          runbook_url: >-
            {{ with query "sentinel:links{runbooks!=''}" }}{{ first . | label "runbooks" }}runbooks/BackupFailed.md{{ end }}
          dashboard_url: >-
            {{ with query "sentinel:links{dashboards!=''}" }}{{ first . | label "dashboards" }}/d/sentinel-ha-overview{{ end }}
          status_url: >-
            {{ with query "sentinel:links{status!=''}" }}{{ first . | label "status" }}{{ end }}

      # It does not wait, because the next rotation may delete the last full backup.
      - alert: BackupDataMayBeLost
        expr: >-
          label_replace(
            group by (namespace, env, environment, team, scope) (
              ha_cause_level_info{cause_alert="BackupDataMayBeLost",exported_service=""}
              and present_over_time(ha_cause_level_info[89s])
            ),
            "backup", "$1", "scope", "(.+)"
          )
        keep_firing_for: 1m
        labels:
          severity: warning
          priority: P2
          component: backup
          site: all
        annotations:
          summary: >-
            {{ $labels.scope }}: data may be lost{{ with printf "group by (cause, who, is)
            (ha_cause_info{service='backup',scope=%q,cause=~'not_dumped|shrunk',namespace=%q,env=%q,environment=%q,team=%q,exported_service=''})"
            $labels.scope $labels.namespace $labels.env $labels.environment $labels.team | query | sortByLabel "who" |
            sortByLabel "cause" }}{{ with first . }}; {{ with .Labels.who }}{{ . }}: {{ end }}{{ .Labels.is }}{{ end }}{{ end
            }}
          description: >-
            Check that the database has its data. If it does not, stop the backup job and its clean-up. If it was emptied,
            dropped or renamed on purpose, the status page has the values for accept_sizes_until or
            SENTINEL_ACCEPT_SIZES_UNTIL (this time), and for transient or SENTINEL_TRANSIENT (for good).
          runbook_url: >-
            {{ with query "sentinel:links{runbooks!=''}" }}{{ first . | label "runbooks" }}runbooks/BackupDataMayBeLost.md{{ end }}
          dashboard_url: >-
            {{ with query "sentinel:links{dashboards!=''}" }}{{ first . | label "dashboards" }}/d/sentinel-ha-overview{{ end }}
          status_url: >-
            {{ with query "sentinel:links{status!=''}" }}{{ first . | label "status" }}{{ end }}

      # There is nothing to restore, so it pages beside BackupFailed. BackupNeverSucceeded takes precedence.
      - alert: BackupNoneLeft
        expr: >-
          min by (namespace, env, environment, team, backup) (backup_restorable) == 0
          unless (
            (
              time()
              - min by (namespace, env, environment, team, backup) (
                backup_deadline_timestamp_seconds
                unless (backup_last_success_timestamp_seconds or backup_last_run_timestamp_seconds)
              )
            ) > 0
          )
        for: 1m
        keep_firing_for: 2m
        labels:
          severity: critical
          priority: P1
          component: backup
          site: all
        annotations:
          summary: >-
            {{ $labels.backup }}: no valid backup is left in any place{{ with printf "group by (instance)
            (ha_cause_level_info{service='backup',scope=%q,cause_level=~'danger|outage',namespace=%q,env=%q,environment=%q,team=%q,exported_service=''}
            and on () count(backup_retention_objective_seconds{backup=%q,namespace=%q,env=%q,environment=%q,team=%q}) > 1)"
            $labels.backup $labels.namespace $labels.env $labels.environment $labels.team $labels.backup $labels.namespace
            $labels.env $labels.environment $labels.team | query | sortByLabel "instance" }}; seen by {{ first . | label
            "instance" }}{{ end }}
          description: >-
            No storage location has a backup that would restore. None was made yet, the disk is not mounted, or the backups
            or the WAL that they need were deleted. If the database is lost now, its data cannot be restored. Check the
            mount, and that the database has its data. Only then make a full backup, which may expire older ones.{{ with
            query "sentinel:links{runbooks!=''}" }} {{ first . | label "runbooks" }}runbooks/BackupNoneLeft.md{{ end }}
          runbook_url: >-
            {{ with query "sentinel:links{runbooks!=''}" }}{{ first . | label "runbooks" }}runbooks/BackupNoneLeft.md{{ end }}
          dashboard_url: >-
            {{ with query "sentinel:links{dashboards!=''}" }}{{ first . | label "dashboards" }}/d/sentinel-ha-overview{{ end }}
          status_url: >-
            {{ with query "sentinel:links{status!=''}" }}{{ first . | label "status" }}{{ end }}

      # A restore would lose more than planned. BackupFailed and BackupNoneLeft take precedence, so that one backup pages
      # once.
      - alert: BackupMissed
        expr: >-
          (
            (
              time()
              - min by (namespace, env, environment, team, backup) (
                backup_deadline_timestamp_seconds
                and (backup_last_success_timestamp_seconds or backup_last_run_timestamp_seconds)
              )
            ) > 0
          )
          unless backup:last_run_success == 0
          unless on (namespace, env, environment, team, backup) backup_restorable == 0
        for: 1m
        keep_firing_for: 2m
        labels:
          severity: critical
          priority: P1
          component: backup
          site: all
        annotations:
          summary: >-
            {{ $labels.backup }}: the backup is overdue by {{ $value | humanizeDuration }}{{ with printf "group by (instance)
            (ha_cause_level_info{service='backup',scope=%q,cause_level=~'danger|outage',namespace=%q,env=%q,environment=%q,team=%q,exported_service=''}
            and on () count(backup_retention_objective_seconds{backup=%q,namespace=%q,env=%q,environment=%q,team=%q}) > 1)"
            $labels.backup $labels.namespace $labels.env $labels.environment $labels.team $labels.backup $labels.namespace
            $labels.env $labels.environment $labels.team | query | sortByLabel "instance" }}; seen by {{ first . | label
            "instance" }}{{ end }}
          description: >-
            A backup was due, and its grace period is over. The run did not start, is still running, writes its file to
            another place, has copied old data, or dumps no database with data. Check that the database has its data. If it
            does not, stop the backup job, because new backups would expire the good ones. Otherwise start the job, unless it
            is running.{{ with query "sentinel:links{runbooks!=''}" }} {{ first . | label "runbooks"
            }}runbooks/BackupMissed.md{{ end }}
          runbook_url: >-
            {{ with query "sentinel:links{runbooks!=''}" }}{{ first . | label "runbooks" }}runbooks/BackupMissed.md{{ end }}
          dashboard_url: >-
            {{ with query "sentinel:links{dashboards!=''}" }}{{ first . | label "dashboards" }}/d/sentinel-ha-overview{{ end }}
          status_url: >-
            {{ with query "sentinel:links{status!=''}" }}{{ first . | label "status" }}{{ end }}

      # There is nothing to restore. BackupFailed takes precedence if a run has reported its failure.
      - alert: BackupNeverSucceeded
        expr: >-
          (
            (
              time()
              - min by (namespace, env, environment, team, backup) (
                backup_deadline_timestamp_seconds
                unless (backup_last_success_timestamp_seconds or backup_last_run_timestamp_seconds)
              )
            ) > 0
          )
          unless backup:last_run_success == 0
        for: 1m
        keep_firing_for: 2m
        labels:
          severity: critical
          priority: P1
          component: backup
          site: all
        annotations:
          summary: >-
            {{ $labels.backup }}: no valid backup yet, the first is overdue by {{ $value | humanizeDuration }}{{ with printf
            "group by (instance)
            (ha_cause_level_info{service='backup',scope=%q,cause_level=~'danger|outage',namespace=%q,env=%q,environment=%q,team=%q,exported_service=''}
            and on () count(backup_retention_objective_seconds{backup=%q,namespace=%q,env=%q,environment=%q,team=%q}) > 1)"
            $labels.backup $labels.namespace $labels.env $labels.environment $labels.team $labels.backup $labels.namespace
            $labels.env $labels.environment $labels.team | query | sortByLabel "instance" }}; seen by {{ first . | label
            "instance" }}{{ end }}
          description: >-
            The exporter has not found a single file that would restore. Often its configuration names the wrong folder or
            the wrong pattern for file names. Compare the folder with files.names.{{ with query
            "sentinel:links{runbooks!=''}" }} {{ first . | label "runbooks" }}runbooks/BackupNeverSucceeded.md{{ end }}
          runbook_url: >-
            {{ with query "sentinel:links{runbooks!=''}" }}{{ first . | label "runbooks" }}runbooks/BackupNeverSucceeded.md{{ end }}
          dashboard_url: >-
            {{ with query "sentinel:links{dashboards!=''}" }}{{ first . | label "dashboards" }}/d/sentinel-ha-overview{{ end }}
          status_url: >-
            {{ with query "sentinel:links{status!=''}" }}{{ first . | label "status" }}{{ end }}

      # A restore cannot get past the gap. BackupNoneLeft takes precedence if no backup has the WAL that it needs.
      - alert: BackupWalGap
        expr: >-
          max by (namespace, env, environment, team, backup) (backup_wal_missing_segments) > 0
          unless on (namespace, env, environment, team, backup) backup_restorable == 0
        for: 5m
        keep_firing_for: 2m
        labels:
          severity: critical
          priority: P1
          component: backup
          site: all
        annotations:
          summary: >-
            {{ $labels.backup }}: {{ $value }} {{ if eq $value 1.0 }}segment is{{ else }}segments are{{ end }} missing from
            the WAL archive{{ with printf "group by (instance)
            (ha_cause_level_info{service='backup',scope=%q,cause_level=~'danger|outage',namespace=%q,env=%q,environment=%q,team=%q,exported_service=''}
            and on () count(backup_retention_objective_seconds{backup=%q,namespace=%q,env=%q,environment=%q,team=%q}) > 1)"
            $labels.backup $labels.namespace $labels.env $labels.environment $labels.team $labels.backup $labels.namespace
            $labels.env $labels.environment $labels.team | query | sortByLabel "instance" }}; seen by {{ first . | label
            "instance" }}{{ end }}
          description: >-
            Point-in-time recovery ends at the first gap, without an error. A timeline that recovery would not follow counts
            as a gap. The exporter's status page shows what is missing.{{ with query "sentinel:links{runbooks!=''}" }} {{
            first . | label "runbooks" }}runbooks/BackupWalGap.md{{ end }}
          runbook_url: >-
            {{ with query "sentinel:links{runbooks!=''}" }}{{ first . | label "runbooks" }}runbooks/BackupWalGap.md{{ end }}
          dashboard_url: >-
            {{ with query "sentinel:links{dashboards!=''}" }}{{ first . | label "dashboards" }}/d/sentinel-ha-overview{{ end }}
          status_url: >-
            {{ with query "sentinel:links{status!=''}" }}{{ first . | label "status" }}{{ end }}

      # A restore would end at that segment. An idle server archives nothing, even with archive_timeout. An exporter that
      # cannot ask the server takes the word of one that sees the same newest segment. Thresholds: backup:wal_wait_seconds =
      # 900, backup:wal_waiting_segments = 2.
      - alert: BackupWalOld
        expr: >-
          max by (namespace, env, environment, team, backup) (
            (
              time() - backup_wal_newest_timestamp_seconds > backup_wal_age_objective_seconds
              unless backup_wal_caught_up == 1
              unless (
                backup_wal_newest_timestamp_seconds
                == on (namespace, env, environment, team, backup) group_left ()
                  max by (namespace, env, environment, team, backup) (
                    backup_wal_newest_timestamp_seconds and backup_wal_caught_up == 1
                  )
              )
            )
            or (time() - backup_wal_newest_timestamp_seconds > 900 and backup_wal_unarchived_segments > 2)
          )
          unless (
            (
              abs(
                time() - (time() - min by (namespace, env, environment, team, backup) (backup_wal_newest_timestamp_seconds))
                - on (namespace, env, environment, team) group_left () max by (namespace, env, environment, team) (
                  (
                    time() - last_over_time(ha_open_outage_seconds{service=~"postgres|postgres_rw",exported_service=""}[3m])
                    and on (namespace, env, environment, team, scope)
                      ALERTS{alertname=~"Postgres(NoLeader|PromoteByHand)",alertstate="firing"}
                  )
                  or (
                    postgres_ha_archiver_last_success_timestamp_seconds
                    and on (namespace, env, environment, team, pg_cluster, member)
                      ALERTS{alertname="PostgresArchiverFailing",alertstate="firing"}
                  )
                  or (
                    min_over_time(ALERTS_FOR_STATE{alertname="SiteLost",others="unknown"}[10m])
                    and ignoring (alertstate) ALERTS{alertname="SiteLost",others="unknown"}
                  )
                )
              ) < 240
            )
            unless on (namespace, env, environment, team, backup) ALERTS{alertname="BackupWalOld",alertstate="firing"}
          )
        for: 2m
        keep_firing_for: 1m
        labels:
          severity: critical
          priority: P1
          component: backup
          site: all
        annotations:
          summary: >-
            {{ $labels.backup }}: the newest archived WAL is {{ $value | humanizeDuration }} old{{ with printf "group by
            (instance)
            (ha_cause_level_info{service='backup',scope=%q,cause_level=~'danger|outage',namespace=%q,env=%q,environment=%q,team=%q,exported_service=''}
            and on () count(backup_retention_objective_seconds{backup=%q,namespace=%q,env=%q,environment=%q,team=%q}) > 1)"
            $labels.backup $labels.namespace $labels.env $labels.environment $labels.team $labels.backup $labels.namespace
            $labels.env $labels.environment $labels.team | query | sortByLabel "instance" }}; seen by {{ first . | label
            "instance" }}{{ end }}
          description: >-
            Whatever was written since then would be lost with the server. The archive command fails or hangs, or
            archive_timeout is not set. Look at pg_stat_archiver and the log of the primary.{{ with query
            "sentinel:links{runbooks!=''}" }} {{ first . | label "runbooks" }}runbooks/BackupWalOld.md{{ end }}
          runbook_url: >-
            {{ with query "sentinel:links{runbooks!=''}" }}{{ first . | label "runbooks" }}runbooks/BackupWalOld.md{{ end }}
          dashboard_url: >-
            {{ with query "sentinel:links{dashboards!=''}" }}{{ first . | label "dashboards" }}/d/sentinel-ha-overview{{ end }}
          status_url: >-
            {{ with query "sentinel:links{status!=''}" }}{{ first . | label "status" }}{{ end }}

  - name: backup-status-tickets
    interval: 30s
    rules:
      - alert: BackupDrillFailed
        expr: >-
          max by (namespace, env, environment, team, drill) (
            backup_condition{condition="BackupDrillFailed"} and present_over_time(backup_condition[89s])
          )
        for: 1m
        keep_firing_for: 2m
        labels:
          severity: warning
          priority: P2
          component: backup
          site: all
        annotations:
          summary: >-
            {{ $labels.drill }}: the last drill failed{{ range printf "topk(1,
            ha_cause_level_info{scope=%q,who=%q,cause='drill_failed',namespace=%q,env=%q,environment=%q,team=%q,exported_service=''})"
            $labels.drill $labels.who $labels.namespace $labels.env $labels.environment $labels.team | query }}; {{ with
            .Labels.who }}{{ . }}: {{ end }}{{ .Labels.is }}{{ end }}
          description: >-
            The restore or failover that it tests would not have worked in an emergency, either. The exporter's status page
            shows the drill's reason.
          runbook_url: >-
            {{ with query "sentinel:links{runbooks!=''}" }}{{ first . | label "runbooks" }}runbooks/BackupDrillFailed.md{{ end }}
          dashboard_url: >-
            {{ with query "sentinel:links{dashboards!=''}" }}{{ first . | label "dashboards" }}/d/sentinel-component-health{{ end }}
          status_url: >-
            {{ with query "sentinel:links{status!=''}" }}{{ first . | label "status" }}{{ end }}

      - alert: BackupDrillObjective
        expr: >-
          max by (namespace, env, environment, team, drill) (
            backup_condition{condition="BackupDrillObjective"} and present_over_time(backup_condition[89s])
          )
        for: 1m
        keep_firing_for: 2m
        labels:
          severity: warning
          priority: P2
          component: backup
          site: all
        annotations:
          summary: "{{ $labels.drill }}: the last drill exceeded its RTO or RPO, with {{ $value | humanizeDuration }}"
          description: >-
            The drill succeeded, but in an emergency the data might be restored too late, or be too old. See `rto` and `rpo`
            of the drill.
          runbook_url: >-
            {{ with query "sentinel:links{runbooks!=''}" }}{{ first . | label "runbooks" }}runbooks/BackupDrillObjective.md{{ end }}
          dashboard_url: >-
            {{ with query "sentinel:links{dashboards!=''}" }}{{ first . | label "dashboards" }}/d/sentinel-component-health{{ end }}
          status_url: >-
            {{ with query "sentinel:links{status!=''}" }}{{ first . | label "status" }}{{ end }}

      - alert: BackupReloadFailed
        expr: >-
          max by (namespace, env, environment, team, job, instance) (sentinel_exporter_config_last_reload_successful) == 0
          and on (namespace, env, environment, team, job, instance) (
            backup_retention_objective_seconds or backup_drill_age_objective_seconds
          )
        for: 1m
        keep_firing_for: 2m
        labels:
          severity: warning
          priority: P2
          component: backup
          site: all
        annotations:
          summary: "{{ $labels.instance }}: the exporter rejected its new configuration"
          description: The exporter keeps running with the old configuration. Its log names file, line and key.
          runbook_url: >-
            {{ with query "sentinel:links{runbooks!=''}" }}{{ first . | label "runbooks" }}runbooks/BackupReloadFailed.md{{ end }}
          dashboard_url: >-
            {{ with query "sentinel:links{dashboards!=''}" }}{{ first . | label "dashboards" }}/d/sentinel-ha-overview{{ end }}
          status_url: >-
            {{ with query "sentinel:links{status!=''}" }}{{ first . | label "status" }}{{ end }}

      - alert: ExporterInternalErrors
        expr: >-
          (
            sum by (namespace, env, environment, team, job, instance) (increase(sentinel_exporter_internal_errors_total[5m]))
            > 0
          )
          and on (namespace, env, environment, team, job, instance) (
            backup_retention_objective_seconds or backup_drill_age_objective_seconds
          )
        for: 1m
        keep_firing_for: 2m
        labels:
          severity: warning
          priority: P2
          component: backup
          site: all
        annotations:
          summary: "{{ $labels.instance }}: the exporter has internal errors"
          description: >-
            A bug makes a poll, forecast or request fail, which can hide a fault. The exporter's log has the details.
          runbook_url: >-
            {{ with query "sentinel:links{runbooks!=''}" }}{{ first . | label "runbooks" }}runbooks/ExporterInternalErrors.md{{ end }}
          dashboard_url: >-
            {{ with query "sentinel:links{dashboards!=''}" }}{{ first . | label "dashboards" }}/d/sentinel-ha-overview{{ end }}
          status_url: >-
            {{ with query "sentinel:links{status!=''}" }}{{ first . | label "status" }}{{ end }}

      - alert: ExporterSamplesDropped
        expr: >-
          (
            sum by (namespace, env, environment, team, job, instance) (
              increase(sentinel_exporter_collector_samples_dropped_total[5m])
            ) > 0
          )
          and on (namespace, env, environment, team, job, instance) (
            backup_retention_objective_seconds or backup_drill_age_objective_seconds
          )
        for: 1m
        keep_firing_for: 2m
        labels:
          severity: warning
          priority: P2
          component: backup
          site: all
        annotations:
          summary: "{{ $labels.instance }}: the exporter drops samples that exceed its limit"
          description: Alerts that need the dropped series cannot fire. The exporter's status page names their source.
          runbook_url: >-
            {{ with query "sentinel:links{runbooks!=''}" }}{{ first . | label "runbooks" }}runbooks/ExporterSamplesDropped.md{{ end }}
          dashboard_url: >-
            {{ with query "sentinel:links{dashboards!=''}" }}{{ first . | label "dashboards" }}/d/sentinel-ha-overview{{ end }}
          status_url: >-
            {{ with query "sentinel:links{status!=''}" }}{{ first . | label "status" }}{{ end }}

  - name: backup-status-slow
    interval: 1m
    rules:
      - record: backup:silent_sites
        expr: >-
          group by (namespace, env, environment, team, target_site) (
            site_check_failure_info{check="public",reason=~"connect_timeout|unreachable"}
            and on (namespace, env, environment, team, target_site) (
              max by (namespace, env, environment, team, target_site) (site_check_up) == 0
            )
            unless on (namespace, env, environment, team, job, instance, target_site) site_observer_info
          )

      - alert: BackupCopiesLate
        expr: >-
          max by (namespace, env, environment, team, backup, place, target_site) (
            backup_condition{condition="BackupCopiesLate"}
          )
          unless on (namespace, env, environment, team, target_site) (
            backup:silent_sites
            or (
              ALERTS{alertname=~"SiteLost|SiteLinkDown",alertstate="firing"}
              unless on (namespace, env, environment, team, target_site)
                ALERTS{alertname="BackupCopiesLate",alertstate="firing"}
            )
          )
        for: 5m
        keep_firing_for: 1m
        labels:
          severity: warning
          priority: P2
          component: backup
          site: "{{ $labels.target_site }}"
        annotations:
          summary: >-
            {{ $labels.backup }}: {{ $value }} {{ if eq $value 1.0 }}backup is{{ else }}backups are{{ end }} missing or
            different in {{ $labels.place }}
          description: >-
            Backups have not been copied for longer than max_lag, or the copy has another size. If the original is lost, no
            backup of that time is left.
          runbook_url: >-
            {{ with query "sentinel:links{runbooks!=''}" }}{{ first . | label "runbooks" }}runbooks/BackupCopiesLate.md{{ end }}
          dashboard_url: >-
            {{ with query "sentinel:links{dashboards!=''}" }}{{ first . | label "dashboards" }}/d/sentinel-component-health{{ end }}
          status_url: >-
            {{ with query "sentinel:links{status!=''}" }}{{ first . | label "status" }}{{ end }}

      - alert: BackupUnreadable
        expr: max by (namespace, env, environment, team, backup) (backup_condition{condition="BackupUnreadable"})
        for: 15m
        keep_firing_for: 2m
        labels:
          severity: warning
          priority: P2
          component: backup
          site: all
        annotations:
          summary: "{{ $labels.backup }}: the exporter cannot read the newest backup"
          description: The file exists but has not been verified. The exporter's status page shows the cause.
          runbook_url: >-
            {{ with query "sentinel:links{runbooks!=''}" }}{{ first . | label "runbooks" }}runbooks/BackupUnreadable.md{{ end }}
          dashboard_url: >-
            {{ with query "sentinel:links{dashboards!=''}" }}{{ first . | label "dashboards" }}/d/sentinel-component-health{{ end }}
          status_url: >-
            {{ with query "sentinel:links{status!=''}" }}{{ first . | label "status" }}{{ end }}

      - alert: BackupUnchecked
        expr: max by (namespace, env, environment, team, backup) (backup_condition{condition="BackupUnchecked"})
        for: 1d
        keep_firing_for: 2m
        labels:
          severity: warning
          priority: P2
          component: backup
          site: all
        annotations:
          summary: "{{ $labels.backup }}: no backup has been verified for a day"
          description: >-
            The newest file is still being written, or is waiting to be read. Possible causes are a read that hangs, a
            `max_read_rate` that is too low, and a file that is written continuously.
          runbook_url: >-
            {{ with query "sentinel:links{runbooks!=''}" }}{{ first . | label "runbooks" }}runbooks/BackupUnchecked.md{{ end }}
          dashboard_url: >-
            {{ with query "sentinel:links{dashboards!=''}" }}{{ first . | label "dashboards" }}/d/sentinel-component-health{{ end }}
          status_url: >-
            {{ with query "sentinel:links{status!=''}" }}{{ first . | label "status" }}{{ end }}

      - alert: BackupRetention
        expr: max by (namespace, env, environment, team, backup) (backup_condition{condition="BackupRetention"})
        for: 1h
        keep_firing_for: 2m
        labels:
          severity: warning
          priority: P2
          component: backup
          site: all
        annotations:
          summary: "{{ $labels.backup }}: the backups reach back only {{ $value | humanizeDuration }}"
          description: >-
            They should reach back as far as `retention` specifies. A clean-up deletes them too early, or older backups were
            broken.
          runbook_url: >-
            {{ with query "sentinel:links{runbooks!=''}" }}{{ first . | label "runbooks" }}runbooks/BackupRetention.md{{ end }}
          dashboard_url: >-
            {{ with query "sentinel:links{dashboards!=''}" }}{{ first . | label "dashboards" }}/d/sentinel-component-health{{ end }}
          status_url: >-
            {{ with query "sentinel:links{status!=''}" }}{{ first . | label "status" }}{{ end }}

      # BackupCopiesLate reports an empty repository of pgBackRest beside others.
      - alert: BackupPlaceUnreadable
        expr: >-
          max by (namespace, env, environment, team, backup, place, target_site) (
            backup_condition{condition="BackupPlaceUnreadable"}
          )
          unless on (namespace, env, environment, team, target_site) (
            backup:silent_sites
            or (
              ALERTS{alertname=~"SiteLost|SiteLinkDown",alertstate="firing"}
              unless on (namespace, env, environment, team, target_site)
                ALERTS{alertname="BackupPlaceUnreadable",alertstate="firing"}
            )
          )
        for: 15m
        keep_firing_for: 1m
        labels:
          severity: warning
          priority: P2
          component: backup
          site: "{{ $labels.target_site }}"
        annotations:
          summary: >-
            {{ $labels.backup }}: {{ if and (eq $labels.place "the WAL archive") (printf
            "backup_wal_state{backup=%q,state='not_found',namespace=%q,env=%q,environment=%q,team=%q} == 1" $labels.backup
            $labels.namespace $labels.env $labels.environment $labels.team | query) }}the WAL archive is empty or does not
            exist{{ else }}cannot read {{$labels.place}}{{ range printf "max by (state)
            (backup_place_state{state!='ok',backup=%q,place=%q,namespace=%q,env=%q,environment=%q,team=%q}) == 1"
            $labels.backup $labels.place $labels.namespace $labels.env $labels.environment $labels.team | query }}, {{
            .Labels.state }}{{ end }}{{ end }}
          description: >-
            {{ if and (eq $labels.place "the WAL archive") (printf
            "backup_wal_state{backup=%q,state='not_found',namespace=%q,env=%q,environment=%q,team=%q} == 1" $labels.backup
            $labels.namespace $labels.env $labels.environment $labels.team | query) }}No recovery can go beyond a base
            backup. The primary does not archive, or writes to another place than the exporter reads. Check
            pg_stat_archiver.{{ else }}It is unknown which backups exist there. They may be intact.{{ end }}
          runbook_url: >-
            {{ with query "sentinel:links{runbooks!=''}" }}{{ first . | label "runbooks" }}runbooks/BackupPlaceUnreadable.md{{ end }}
          dashboard_url: >-
            {{ with query "sentinel:links{dashboards!=''}" }}{{ first . | label "dashboards" }}/d/sentinel-component-health{{ end }}
          status_url: >-
            {{ with query "sentinel:links{status!=''}" }}{{ first . | label "status" }}{{ end }}

      - alert: BackupDiskRoom
        expr: >-
          max by (namespace, env, environment, team, backup, place, target_site) (
            backup_condition{condition="BackupDiskRoom"}
          )
        for: 15m
        keep_firing_for: 1m
        labels:
          severity: warning
          priority: P2
          component: backup
          site: "{{ $labels.target_site }}"
        annotations:
          summary: >-
            {{ $labels.backup }}: only {{ $value | humanize1024 }}B free in {{ $labels.place }}, the next backup needs more
          description: The next run will probably fail for lack of space.
          runbook_url: >-
            {{ with query "sentinel:links{runbooks!=''}" }}{{ first . | label "runbooks" }}runbooks/BackupDiskRoom.md{{ end }}
          dashboard_url: >-
            {{ with query "sentinel:links{dashboards!=''}" }}{{ first . | label "dashboards" }}/d/sentinel-component-health{{ end }}
          status_url: >-
            {{ with query "sentinel:links{status!=''}" }}{{ first . | label "status" }}{{ end }}

      - alert: BackupDrillOverdue
        expr: max by (namespace, env, environment, team, drill) (backup_condition{condition="BackupDrillOverdue"})
        for: 1h
        keep_firing_for: 2m
        labels:
          severity: warning
          priority: P2
          component: backup
          site: all
        annotations:
          summary: "{{ $labels.drill }}: no successful drill for {{ $value | humanizeDuration }}"
          description: The last successful drill is older than the objective allows. Run the drill.
          runbook_url: >-
            {{ with query "sentinel:links{runbooks!=''}" }}{{ first . | label "runbooks" }}runbooks/BackupDrillOverdue.md{{ end }}
          dashboard_url: >-
            {{ with query "sentinel:links{dashboards!=''}" }}{{ first . | label "dashboards" }}/d/sentinel-component-health{{ end }}
          status_url: >-
            {{ with query "sentinel:links{status!=''}" }}{{ first . | label "status" }}{{ end }}

      # The exporters on a site that is lost or cut off. The alert on that site covers them for a day.
      - record: backup:exporters_out_of_reach
        expr: >-
          count by (namespace, env, environment, team, job, instance) (
            label_replace(up{job="backup-status"}, "exporter_host", "$1", "instance", "(.+):[0-9]+")
            and on (namespace, env, environment, team, exporter_host) (
              label_replace(last_over_time(site_observer_info[1d]), "exporter_host", "$1", "instance", "(.+):[0-9]+")
              and on (namespace, env, environment, team, target_site)
                ALERTS{alertname=~"SiteLost|SiteLinkDown|SiteStandbyNotReady"}
              unless on (namespace, env, environment, team, target_site) (
                site_observer_info and present_over_time(site_observer_info[89s])
              )
            )
          )

      # Without an exporter, an outage would go unnoticed. The rule reads backup_retention_objective_seconds or
      # backup_drill_age_objective_seconds only to recognise the exporter, so another program in this job does not replace
      # it. An environment needs an exporter if it has a target in this job, or had an exporter in any job within the last
      # day. If the same job and instance now respond with other environment labels, the exporter was only relabelled, and
      # the old environment does not page. It does page if a target with that job and instance is down, or if several
      # environments have used that address at once. Thresholds: backup:shared_address_seconds = 900.
      - alert: BackupNoExporter
        expr: >-
          label_replace(
            (
              group by (namespace, env, environment, team) (
                (
                  last_over_time(backup_retention_objective_seconds[1d])
                  or last_over_time(backup_drill_age_objective_seconds[1d])
                )
                unless on (job, instance) (
                  (backup_retention_objective_seconds or backup_drill_age_objective_seconds)
                  unless on (job, instance) (
                    up == 0
                    or (
                      (
                        300
                        * count_over_time(
                          (count by (job, instance) (group by (namespace, env, environment, team, job, instance) (backup_retention_objective_seconds)) > 1)[1d:5m]
                        )
                      ) > 900
                    )
                  )
                )
              )
              unless on (namespace, env, environment, team) (
                backup_retention_objective_seconds or backup_drill_age_objective_seconds
                or (
                  sentinel_exporter_build_info{job="backup-status"}
                  and on (namespace, env, environment, team, job, instance) (
                    last_over_time(backup_retention_objective_seconds[1d])
                    or last_over_time(backup_drill_age_objective_seconds[1d])
                  )
                )
              )
            )
            or (
              group by (namespace, env, environment, team) (up{job="backup-status"})
              unless on (namespace, env, environment, team) (
                up{job="backup-status"} == 1 or backup_retention_objective_seconds or backup_drill_age_objective_seconds
              )
            )
            or (
              absent(up{job="backup-status"})
              unless on () (
                last_over_time(backup_retention_objective_seconds[1d])
                or last_over_time(backup_drill_age_objective_seconds[1d])
              )
            ),
            "job", "backup-status", "", ""
          )
          unless (
            (
              count by (namespace, env, environment, team, job) (backup:exporters_out_of_reach)
              == count by (namespace, env, environment, team, job) (up{job="backup-status"})
            )
            unless on (namespace, env, environment, team, job) ALERTS{alertname="BackupNoExporter",alertstate="firing"}
          )
        for: 15m
        keep_firing_for: 2m
        labels:
          severity: warning
          priority: P2
          component: backup
          site: all
          job: backup-status
        annotations:
          summary: "backup-status: no exporter responds"
          description: >-
            Prometheus cannot scrape any exporter of this kind, or has no target for it. The backups are not monitored, and
            no other alert of this rule file can fire. Start the exporter, which also serves the runbook.
          runbook_url: >-
            {{ with query "sentinel:links{runbooks!=''}" }}{{ first . | label "runbooks" }}runbooks/BackupNoExporter.md{{ end }}
          dashboard_url: >-
            {{ with query "sentinel:links{dashboards!=''}" }}{{ first . | label "dashboards" }}/d/sentinel-ha-overview{{ end }}
          status_url: >-
            {{ with query "sentinel:links{status!=''}" }}{{ first . | label "status" }}{{ end }}

      # An alert that begins to wait again and again may never fire, so it does not count.
      - record: backup:active_alerts
        expr: >-
          group by (namespace, env, environment, team, scope, cause_alert, alertstate, severity) (
            label_join(
              label_replace(
                (
                  ALERTS{component="backup",alertname!="BackupNeedsAttention"}
                  unless ignoring (alertstate) (
                    changes(ALERTS_FOR_STATE{component="backup",alertname!="BackupNeedsAttention"}[8m]) > 0
                  )
                )
                or ALERTS{component="backup",alertname!="BackupNeedsAttention",alertstate="firing"},
                "scope", "$1", "backup", "(.+)"
              ),
              "cause_alert", "", "alertname"
            )
          )

      # When the fault began, also if its alert is held back.
      - record: backup:cause_since_timestamp_seconds
        expr: >-
          time() + 1e9
          - (
            sum without (is_mark) (
              label_replace(
                (
                  0
                  * group by (namespace, env, environment, team, scope, cause_alert) (
                    ha_cause_level_info{service=~"backup",cause_level!="note",exported_service=""}
                  )
                ) + 1e9,
                "is_mark", "yes", "", ""
              )
              or time() - last_over_time(backup:cause_since_timestamp_seconds[2m])
            ) >= 1e9
          )

      # A service that alternates between faults always has one, but each ends before its own alert fires. Any other fault
      # counts if neither its own alert is on its way, nor another one of its service fires. An outage within its objective
      # is no fault yet, nor is a blind exporter beside one that sees the service. A fault that began together with a page on
      # a whole site or exporter belongs to that page.
      - alert: BackupNeedsAttention
        expr: >-
          label_replace(
            group by (namespace, env, environment, team, scope) (
              ha_cause_level_info{cause_alert="BackupNeedsAttention",exported_service=""}
              and present_over_time(ha_cause_level_info[89s])
            )
            or (
              group by (namespace, env, environment, team, scope) (
                last_over_time(ha_cause_level_info{service=~"backup",cause_level!="note",exported_service=""}[8m])
                unless on (namespace, env, environment, team, scope, cause_alert) (
                  (
                    ha_cause_level_info{service=~"backup",cause_level!="note",exported_service=""}
                    and present_over_time(ha_cause_level_info[89s])
                  )
                  or label_join(
                    label_replace(
                      ALERTS{component="backup",alertstate="firing",alertname!="BackupNeedsAttention"},
                      "scope", "$1", "backup", "(.+)"
                    ),
                    "cause_alert", "", "alertname"
                  )
                )
              )
              and on (namespace, env, environment, team, scope) (
                ha_cause_level_info{service=~"backup",cause_level!="note",exported_service=""}
                and present_over_time(ha_cause_level_info[89s])
                unless on (namespace, env, environment, team, scope, cause_alert) label_join(
                  label_replace(
                    ALERTS{component="backup",alertstate="firing",alertname!="BackupNeedsAttention"},
                    "scope", "$1", "backup", "(.+)"
                  ),
                  "cause_alert", "", "alertname"
                )
              )
              unless on (namespace, env, environment, team, scope) label_replace(
                ALERTS{component="backup",alertstate="firing",severity="critical"},
                "scope", "$1", "backup", "(.+)"
              )
            )
            or (
              group by (namespace, env, environment, team, scope) (
                ha_cause_level_info{service=~"backup",cause_level!="note",cause_alert!~"BackupNeedsAttention",exported_service=""}
                and present_over_time(ha_cause_level_info[89s])
                unless (
                  ha_cause_level_info{cause_alert=~"BackupCopiesLate|BackupPlaceUnreadable",exported_service=""}
                  and on (namespace, env, environment, team, scope) label_join(
                    backup_place_state{state="ok"}
                    and on (namespace, env, environment, team, target_site) (
                      backup:silent_sites or ALERTS{alertname=~"SiteLost|SiteLinkDown"}
                    ),
                    "scope", "", "backup"
                  )
                )
                unless on (namespace, env, environment, team, cause_alert) backup:active_alerts{scope=""}
                unless on (namespace, env, environment, team, scope, cause_alert) (
                  backup:active_alerts
                  or (
                    abs(
                      backup:cause_since_timestamp_seconds
                      - on (namespace, env, environment, team) group_left () max by (namespace, env, environment, team) (
                        (
                          min_over_time(ALERTS_FOR_STATE{alertname=~"SiteDown|SitesDown|SiteLost|SiteLinkDown"}[30m])
                          and ignoring (alertstate)
                            ALERTS{alertname=~"SiteDown|SitesDown|SiteLost|SiteLinkDown",alertstate="firing"}
                        )
                        or (
                          min_over_time(ALERTS_FOR_STATE{component="backup",severity="critical",backup=""}[30m])
                          and ignoring (alertstate)
                            ALERTS{component="backup",severity="critical",backup="",alertstate="firing"}
                        )
                      )
                    ) < 240
                  )
                  or (
                    ha_cause_level_info{service=~"backup",cause_alert=~".+(NobodyLooking|NotMonitored)",exported_service=""}
                    and on (namespace, env, environment, team, scope) (
                      ha_service_up{service=~"backup",exported_service=""}
                      unless on (namespace, env, environment, team, job, instance, scope)
                        ha_cause_level_info{service=~"backup",cause_alert=~".+(NobodyLooking|NotMonitored)",exported_service=""}
                    )
                  )
                )
              )
              unless on (namespace, env, environment, team, scope) (
                ha_open_outage_seconds{service=~"backup",exported_service=""} < ha_rto_objective_seconds{exported_service=""}
                or (
                  backup:active_alerts{alertstate="firing",severity!="info",cause_alert!~".+(Failover|FailoverAborted|FailoverUnexpected|RtoMissed|SplitBrainOver|LeaderCrashing|NodeRestarting)"}
                  unless on (namespace, env, environment, team, scope) label_replace(
                    ALERTS{alertname="BackupNeedsAttention",alertstate="firing"},
                    "scope", "$1", "backup", "(.+)"
                  )
                )
              )
            ),
            "backup", "$1", "scope", "(.+)"
          )
        for: 10m
        keep_firing_for: 2m
        labels:
          severity: warning
          priority: P2
          component: backup
          site: all
        annotations:
          summary: >-
            {{ $labels.scope }}: needs attention{{ with printf "group by (cause, who, is)
            (last_over_time(ha_cause_level_info{service=~'backup',cause_level!='note',scope=%q,namespace=%q,env=%q,environment=%q,team=%q,exported_service=''}[8m]))"
            $labels.scope $labels.namespace $labels.env $labels.environment $labels.team | query | sortByLabel "who" |
            sortByLabel "cause" }}{{ with first . }}; {{ with .Labels.who }}{{ . }}: {{ end }}{{ .Labels.is }}{{ end }}{{ end
            }}
          description: >-
            A fault that no other alert reports persists, or several faults alternate. The status page lists them, and says
            what to do.
          runbook_url: >-
            {{ with query "sentinel:links{runbooks!=''}" }}{{ first . | label "runbooks" }}runbooks/BackupNeedsAttention.md{{ end }}
          dashboard_url: >-
            {{ with query "sentinel:links{dashboards!=''}" }}{{ first . | label "dashboards" }}/d/sentinel-ha-overview{{ end }}
          status_url: >-
            {{ with query "sentinel:links{status!=''}" }}{{ first . | label "status" }}{{ end }}

      # The remaining time is that at the last handshake, so a connection that outlives a renewal raises no alert.
      # Thresholds: backup:certificate_warning_seconds = 1209600, backup:certificate_warning_ratio = 0.16.
      - alert: ServerCertificateExpiring
        expr: >-
          min by (namespace, env, environment, team, tls_server) (
            sentinel_exporter_certificate_remaining_seconds < 1209600
            and sentinel_exporter_certificate_remaining_seconds < sentinel_exporter_certificate_validity_seconds * 0.16
            and on (namespace, env, environment, team, job, instance) (
              backup_retention_objective_seconds or backup_drill_age_objective_seconds
            )
          )
        for: 5m
        keep_firing_for: 2m
        labels:
          severity: warning
          priority: P2
          component: backup
          site: all
        annotations:
          summary: >-
            {{ $labels.tls_server }}: its TLS certificate {{ if lt $value 0.0 }}has expired{{ else }}expires in {{ $value |
            humanizeDuration }}{{ end }}
          description: >-
            After the expiry, clients that verify this server cannot open new connections. Renew its certificate, or the one
            in its chain that expires first, and reload the server.
          runbook_url: >-
            {{ with query "sentinel:links{runbooks!=''}" }}{{ first . | label "runbooks" }}runbooks/ServerCertificateExpiring.md{{ end }}
          dashboard_url: >-
            {{ with query "sentinel:links{dashboards!=''}" }}{{ first . | label "dashboards" }}/d/sentinel-component-health{{ end }}
          status_url: >-
            {{ with query "sentinel:links{status!=''}" }}{{ first . | label "status" }}{{ end }}

      # Rules that do not find the exporter's labels can miss an outage.
      - alert: ExporterLabelsRenamed
        expr: >-
          group by (namespace, env, environment, team, job) (
            ha_look_interval_seconds{exported_service=~"backup"}
            or ha_look_interval_seconds{service=~"backup",exported_scope!="",exported_service=""}
            or backup_place_state{exported_place!=""}
            or backup_place_state{exported_target_site!=""}
            or backup_place_state{exported_state!=""}
            or ha_cause_level_info{service="backup",exported_scope!="",exported_service=""}
            or backup_condition{exported_condition!=""}
            or backup_retention_objective_seconds{exported_backup!=""}
            or backup_drill_age_objective_seconds{exported_drill!=""}
          )
        for: 1m
        keep_firing_for: 2m
        labels:
          severity: critical
          priority: P1
          component: backup
          site: all
        annotations:
          summary: "{{ $labels.job }}: Prometheus renames the exporter's labels to exported_*; set honor_labels: true"
          description: >-
            The target has a label that the exporter also uses, usually `service` or `endpoint`. Dashboards and reports are
            incomplete, and alerts may be late or missing. Set `honor_labels: true` in the scrape configuration, or
            `honorLabels: true` in the ServiceMonitor or PodMonitor. If the platform overrides that setting, drop the
            target's labels instead: `relabelings: [{action: labeldrop, regex: service|endpoint}]`. Add each other label that
            has become `exported_*` to that regex.{{ with query "sentinel:links{runbooks!=''}" }} {{ first . | label
            "runbooks" }}runbooks/ExporterLabelsRenamed.md{{ end }}
          runbook_url: >-
            {{ with query "sentinel:links{runbooks!=''}" }}{{ first . | label "runbooks" }}runbooks/ExporterLabelsRenamed.md{{ end }}
          dashboard_url: >-
            {{ with query "sentinel:links{dashboards!=''}" }}{{ first . | label "dashboards" }}/d/sentinel-ha-overview{{ end }}
          status_url: >-
            {{ with query "sentinel:links{status!=''}" }}{{ first . | label "status" }}{{ end }}

      # Exporters of one backup location find the same size at some time of a day, even if one of them sees a delayed copy.
      - alert: ServiceNameConflict
        expr: >-
          group by (namespace, env, environment, team, backup) (
            max by (namespace, env, environment, team, backup, place, target_site) (
              min_over_time(backup_place_bytes[1d]) and (backup_place_bytes and backup_place_bytes offset 1d)
            )
            > min by (namespace, env, environment, team, backup, place, target_site) (
              max_over_time(backup_place_bytes[1d]) and (backup_place_bytes and backup_place_bytes offset 1d)
            )
          )
        for: 5m
        keep_firing_for: 2m
        labels:
          severity: critical
          priority: P1
          component: backup
          site: all
        annotations:
          summary: "{{ $labels.backup }}: exporters use this name for different servers"
          description: >-
            The rules treat exporters with the same name as observers of one service, so a healthy service hides an outage of
            the other one. Give the targets different values of a kept label, such as `env`, or give the services different
            names.{{ with query "sentinel:links{runbooks!=''}" }} {{ first . | label "runbooks"
            }}runbooks/ServiceNameConflict.md{{ end }}
          runbook_url: >-
            {{ with query "sentinel:links{runbooks!=''}" }}{{ first . | label "runbooks" }}runbooks/ServiceNameConflict.md{{ end }}
          dashboard_url: >-
            {{ with query "sentinel:links{dashboards!=''}" }}{{ first . | label "dashboards" }}/d/sentinel-ha-overview{{ end }}
          status_url: >-
            {{ with query "sentinel:links{status!=''}" }}{{ first . | label "status" }}{{ end }}

  # These rules normally record nothing. If Prometheus has renamed the label `service` to `exported_service`, they record
  # corrected copies of the shared series, so that all alerts still work. ExporterLabelsRenamed fires meanwhile.
  - name: backup-status-renamed-labels
    interval: 15s
    rules:
      - record: ha_active
        expr: >-
          max without (exported_service) (
            label_join(
              ha_active{exported_service=~"backup"} and present_over_time(ha_active{exported_service!=""}[89s]),
              "service", "", "exported_service"
            )
          )

      - record: ha_cause_info
        expr: >-
          max without (exported_service) (
            label_join(
              ha_cause_info{exported_service=~"backup"} and present_over_time(ha_cause_info{exported_service!=""}[89s]),
              "service", "", "exported_service"
            )
          )

      - record: ha_cause_level_info
        expr: >-
          max without (exported_service) (
            label_join(
              ha_cause_level_info{exported_service=~"backup"}
              and present_over_time(ha_cause_level_info{exported_service!=""}[89s]),
              "service", "", "exported_service"
            )
          )

      - record: ha_failovers_total
        expr: >-
          max without (exported_service) (
            label_join(
              ha_failovers_total{exported_service=~"backup"}
              and present_over_time(ha_failovers_total{exported_service!=""}[89s]),
              "service", "", "exported_service"
            )
          )

      - record: ha_look_interval_seconds
        expr: >-
          max without (exported_service) (
            label_join(
              ha_look_interval_seconds{exported_service=~"backup"}
              and present_over_time(ha_look_interval_seconds{exported_service!=""}[89s]),
              "service", "", "exported_service"
            )
          )

      - record: ha_open_outage_seconds
        expr: >-
          max without (exported_service) (
            label_join(
              ha_open_outage_seconds{exported_service=~"backup"}
              and present_over_time(ha_open_outage_seconds{exported_service!=""}[89s]),
              "service", "", "exported_service"
            )
          )

      - record: ha_rto_objective_seconds
        expr: >-
          max without (exported_service) (
            label_join(ha_rto_objective_seconds{exported_service=~"backup"}, "service", "", "exported_service")
          )

      - record: ha_service_up
        expr: >-
          max without (exported_service) (
            label_join(
              ha_service_up{exported_service=~"backup"} and present_over_time(ha_service_up{exported_service!=""}[89s]),
              "service", "", "exported_service"
            )
          )

      - record: ha_unavailable_seconds_total
        expr: >-
          max without (exported_service) (
            label_join(
              ha_unavailable_seconds_total{exported_service=~"backup"}
              and present_over_time(ha_unavailable_seconds_total{exported_service!=""}[89s]),
              "service", "", "exported_service"
            )
          )
