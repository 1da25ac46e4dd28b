# Each exporter's ticket for the faults that no other alert reports.
rule_files: [../../alerts/postgres-ha.yml, ../../alerts/redis-sentinel.yml, ../../alerts/pihole.yml, ../../alerts/site-probe.yml, ../../alerts/backup-status.yml, addresses.rules]
evaluation_interval: 15s
tests:
  - name: "PostgresNeedsAttention: one ticket for two observers; resolves when the cause is missing"
    interval: 1m
    input_series:
      - series: 'ha_cause_level_info{service="postgres",scope="a",who="n1",is="it is odd",cause_level="defect",cause_alert="PostgresNeedsAttention",instance="x"}'
        values: 1x14 stale
      - series: 'ha_cause_level_info{service="postgres",scope="a",who="n1",is="it is odd",cause_level="defect",cause_alert="PostgresNeedsAttention",instance="y"}'
        values: 1x14
    alert_rule_test:
      - {eval_time: 9m, alertname: PostgresNeedsAttention}
      - eval_time: 11m
        alertname: PostgresNeedsAttention
        exp_alerts:
          - exp_labels: {scope: a, pg_cluster: a, severity: warning, priority: P2, component: postgres, site: all}
            exp_annotations:
              summary: "a: needs attention; n1: it is odd"
      - {eval_time: 19m, alertname: PostgresNeedsAttention}

  - name: "RedisNeedsAttention: one ticket for two observers; resolves when the cause is missing"
    interval: 1m
    input_series:
      - series: 'ha_cause_level_info{service="redis",scope="a",who="n1",is="it is odd",cause_level="defect",cause_alert="RedisNeedsAttention",instance="x"}'
        values: 1x14 stale
      - series: 'ha_cause_level_info{service="redis",scope="a",who="n1",is="it is odd",cause_level="defect",cause_alert="RedisNeedsAttention",instance="y"}'
        values: 1x14
    alert_rule_test:
      - {eval_time: 9m, alertname: RedisNeedsAttention}
      - eval_time: 11m
        alertname: RedisNeedsAttention
        exp_alerts:
          - exp_labels: {scope: a, master_name: a, severity: warning, priority: P2, component: redis, site: all}
            exp_annotations:
              summary: "a: needs attention; n1: it is odd"
      - {eval_time: 19m, alertname: RedisNeedsAttention}

  - name: "PiholeNeedsAttention: one ticket for two observers; resolves when the cause is missing"
    interval: 1m
    input_series:
      - series: 'ha_cause_level_info{service="dns",scope="a",who="n1",is="it is odd",cause_level="defect",cause_alert="PiholeNeedsAttention",instance="x"}'
        values: 1x14 stale
      - series: 'ha_cause_level_info{service="dns",scope="a",who="n1",is="it is odd",cause_level="defect",cause_alert="PiholeNeedsAttention",instance="y"}'
        values: 1x14
    alert_rule_test:
      - {eval_time: 9m, alertname: PiholeNeedsAttention}
      - eval_time: 11m
        alertname: PiholeNeedsAttention
        exp_alerts:
          - exp_labels: {scope: a, pihole: a, severity: warning, priority: P2, component: dns, site: all}
            exp_annotations:
              summary: "a: needs attention; n1: it is odd"
      - {eval_time: 19m, alertname: PiholeNeedsAttention}

  - name: "SiteNeedsAttention: one ticket for two observers; resolves when the cause is missing"
    interval: 1m
    input_series:
      - series: 'ha_cause_level_info{service="site",scope="a",who="n1",is="it is odd",cause_level="defect",cause_alert="SiteNeedsAttention",instance="x"}'
        values: 1x14 stale
      - series: 'ha_cause_level_info{service="site",scope="a",who="n1",is="it is odd",cause_level="defect",cause_alert="SiteNeedsAttention",instance="y"}'
        values: 1x14
    alert_rule_test:
      - {eval_time: 9m, alertname: SiteNeedsAttention}
      - eval_time: 11m
        alertname: SiteNeedsAttention
        exp_alerts:
          - exp_labels: {scope: a, target_site: a, severity: warning, priority: P2, component: site, site: all}
            exp_annotations:
              summary: "a: needs attention; n1: it is odd"
      - {eval_time: 19m, alertname: SiteNeedsAttention}

  - name: "BackupNeedsAttention: one ticket for two observers; resolves when the cause is missing"
    interval: 1m
    input_series:
      - series: 'ha_cause_level_info{service="backup",scope="a",who="n1",is="it is odd",cause_level="defect",cause_alert="BackupNeedsAttention",instance="x"}'
        values: 1x14 stale
      - series: 'ha_cause_level_info{service="backup",scope="a",who="n1",is="it is odd",cause_level="defect",cause_alert="BackupNeedsAttention",instance="y"}'
        values: 1x14
    alert_rule_test:
      - {eval_time: 9m, alertname: BackupNeedsAttention}
      - eval_time: 11m
        alertname: BackupNeedsAttention
        exp_alerts:
          - exp_labels: {scope: a, backup: a, severity: warning, priority: P2, component: backup, site: all}
            exp_annotations:
              summary: "a: needs attention; n1: it is odd"
      - {eval_time: 19m, alertname: BackupNeedsAttention}

  - name: "RedisNeedsAttention: a alternates beside an unrelated ticket; b changes once, c alternates with a note, d has a
      ticket for one of its faults, e pages, and f has a ticket for its obstacle"
    interval: 1m
    input_series:
      - series: 'ha_cause_level_info{service="redis",scope="a",who="n1",is="it is gone",cause_level="defect",cause_alert="Gone",instance="x"}'
        values: 1 1 stale _ 1 1 stale _ 1 1 stale _ 1 1 stale _
      - series: 'ha_cause_level_info{service="redis",scope="a",who="n1",is="it is slow",cause_level="defect",cause_alert="Slow",instance="x"}'
        values: _ _ 1 1 stale _ 1 1 stale _ 1 1 stale _ 1 1 stale _
      - series: 'ha_cause_level_info{service="redis",scope="b",who="n1",is="it is gone",cause_level="defect",cause_alert="Gone",instance="x"}'
        values: 1 1 stale
      - series: 'ha_cause_level_info{service="redis",scope="b",who="n1",is="it is slow",cause_level="defect",cause_alert="Slow",instance="x"}'
        values: _ _ 1x28
      - series: 'ha_cause_level_info{service="redis",scope="c",who="n1",is="it is gone",cause_level="defect",cause_alert="Gone",instance="x"}'
        values: 1 1 stale _ 1 1 stale _ 1 1 stale _ 1 1 stale _
      - series: 'ha_cause_level_info{service="redis",scope="c",who="n1",is="it is small",cause_level="note",cause_alert="",instance="x"}'
        values: _ _ 1 1 stale _ 1 1 stale _ 1 1 stale _ 1 1 stale _
      - series: 'ha_cause_level_info{service="redis",scope="d",who="n1",is="it is gone",cause_level="defect",cause_alert="Gone",instance="x"}'
        values: 1 1 stale _ 1 1 stale _ 1 1 stale _ 1 1 stale _
      - series: 'ha_cause_level_info{service="redis",scope="d",who="n1",is="it is slow",cause_level="defect",cause_alert="Slow",instance="x"}'
        values: _ _ 1 1 stale _ 1 1 stale _ 1 1 stale _ 1 1 stale _
      - series: 'ha_cause_level_info{service="redis",scope="e",who="n1",is="it is gone",cause_level="defect",cause_alert="Gone",instance="x"}'
        values: 1 1 stale _ 1 1 stale _ 1 1 stale _ 1 1 stale _
      - series: 'ha_cause_level_info{service="redis",scope="e",who="n1",is="it is slow",cause_level="defect",cause_alert="Slow",instance="x"}'
        values: _ _ 1 1 stale _ 1 1 stale _ 1 1 stale _ 1 1 stale _
      - series: 'ha_cause_level_info{service="redis",scope="f",who="n1",is="it differs",cause_level="defect",cause_alert="RedisNeedsAttention",instance="x"}'
        values: 1x30
      - series: 'ALERTS{alertname="Slow",alertstate="pending",component="redis",severity="warning",master_name="b"}'
        values: _ _ 1x28
      - series: 'ALERTS{alertname="Other",alertstate="firing",component="redis",severity="warning",master_name="a"}'
        values: 1x30
      - series: 'ALERTS{alertname="Slow",alertstate="firing",component="redis",severity="warning",master_name="d"}'
        values: 1x30
      - series: 'ALERTS{alertname="Down",alertstate="firing",component="redis",severity="critical",master_name="e"}'
        values: 1x30
      - series: 'ALERTS{alertname="RedisWeakened",alertstate="firing",component="redis",severity="warning",master_name="f"}'
        values: 1x30
    alert_rule_test:
      - {eval_time: 11m, alertname: RedisNeedsAttention}
      - eval_time: 13m
        alertname: RedisNeedsAttention
        exp_alerts:
          - exp_labels: {scope: a, master_name: a, severity: warning, priority: P2, component: redis, site: all}
            exp_annotations:
              summary: "a: needs attention; n1: it is gone"
      - {eval_time: 20m, alertname: RedisNeedsAttention}

  - name: "RedisNeedsAttention: a missing replica covers the obstacle of a, but not the rejected clients of b"
    interval: 15s
    input_series:
      - {series: 'ALERTS{alertname="RedisReplicaMissing",alertstate="firing",component="redis",master_name="a"}', values: 1x60}
      - {series: 'ha_cause_level_info{service="redis",scope="a",cause="successor_lacks_replicas",cause_level="defect",cause_alert="RedisNeedsAttention"}', values: 1x60}
      - {series: 'ALERTS{alertname="RedisReplicaMissing",alertstate="firing",component="redis",master_name="b"}', values: 1x60}
      - {series: 'ha_cause_level_info{service="redis",scope="b",cause="some_clients_rejected",cause_level="defect",cause_alert="RedisNeedsAttention"}', values: 1x60}
    promql_expr_test:
      - eval_time: 12m
        expr: 'group by (scope) (ALERTS{alertname="RedisNeedsAttention",alertstate="firing"})'
        exp_samples:
          - {labels: '{scope="b"}', value: 1}

  - name: "PostgresNeedsAttention: the restarts of a are the crashes of its leader, which have a ticket, unlike those of b"
    interval: 15s
    input_series:
      - {series: 'ALERTS{alertname="PostgresLeaderCrashing",alertstate="firing",component="postgres",pg_cluster="a"}', values: 1x60}
      - {series: 'ha_cause_level_info{service="postgres",scope="a",cause="restarting",cause_level="defect",cause_alert="PostgresNeedsAttention"}', values: 1x60}
      - {series: 'ha_cause_level_info{service="postgres",scope="b",cause="restarting",cause_level="defect",cause_alert="PostgresNeedsAttention"}', values: 1x60}
    promql_expr_test:
      - eval_time: 12m
        expr: 'group by (scope) (ALERTS{alertname="PostgresNeedsAttention",alertstate="firing"})'
        exp_samples:
          - {labels: '{scope="b"}', value: 1}

  - name: "PostgresNeedsAttention: a cause whose own alert stays silent, but not a note"
    interval: 1m
    input_series:
      - series: 'ha_cause_level_info{service="postgres",scope="a",who="n1",is="it is odd",cause_level="defect",cause_alert="PostgresTargetSilent",instance="x"}'
        values: 1x30
      - series: 'ha_cause_level_info{service="postgres",scope="b",who="n1",is="it is odd",cause_level="note",cause_alert="",instance="x"}'
        values: 1x30
    alert_rule_test:
      - {eval_time: 9m, alertname: PostgresNeedsAttention}
      - eval_time: 11m
        alertname: PostgresNeedsAttention
        exp_alerts:
          - exp_labels: {scope: a, pg_cluster: a, severity: warning, priority: P2, component: postgres, site: all}
            exp_annotations:
              summary: "a: needs attention; n1: it is odd"

  - name: "RedisNeedsAttention: a cause whose own alert stays silent, but not a note"
    interval: 1m
    input_series:
      - series: 'ha_cause_level_info{service="redis",scope="a",who="n1",is="it is odd",cause_level="defect",cause_alert="RedisRdbFailing",instance="x"}'
        values: 1x30
      - series: 'ha_cause_level_info{service="redis",scope="b",who="n1",is="it is odd",cause_level="note",cause_alert="",instance="x"}'
        values: 1x30
    alert_rule_test:
      - {eval_time: 9m, alertname: RedisNeedsAttention}
      - eval_time: 11m
        alertname: RedisNeedsAttention
        exp_alerts:
          - exp_labels: {scope: a, master_name: a, severity: warning, priority: P2, component: redis, site: all}
            exp_annotations:
              summary: "a: needs attention; n1: it is odd"

  - name: "PiholeNeedsAttention: a cause whose own alert stays silent, but not a note"
    interval: 1m
    input_series:
      - series: 'ha_cause_level_info{service="dns",scope="a",who="n1",is="it is odd",cause_level="defect",cause_alert="PiholeDegraded",instance="x"}'
        values: 1x30
      - series: 'ha_cause_level_info{service="dns",scope="b",who="n1",is="it is odd",cause_level="note",cause_alert="",instance="x"}'
        values: 1x30
    alert_rule_test:
      - {eval_time: 9m, alertname: PiholeNeedsAttention}
      - eval_time: 11m
        alertname: PiholeNeedsAttention
        exp_alerts:
          - exp_labels: {scope: a, pihole: a, severity: warning, priority: P2, component: dns, site: all}
            exp_annotations:
              summary: "a: needs attention; n1: it is odd"

  - name: "SiteNeedsAttention: a cause whose own alert stays silent, but not a note"
    interval: 1m
    input_series:
      - series: 'ha_cause_level_info{service="site_check",scope="a",who="n1",is="it is odd",cause_level="defect",cause_alert="SiteDependencyDown",instance="x"}'
        values: 1x30
      - series: 'ha_cause_level_info{service="site_check",scope="b",who="n1",is="it is odd",cause_level="note",cause_alert="",instance="x"}'
        values: 1x30
    alert_rule_test:
      - {eval_time: 9m, alertname: SiteNeedsAttention}
      - eval_time: 11m
        alertname: SiteNeedsAttention
        exp_alerts:
          - exp_labels: {scope: a, target_site: a, severity: warning, priority: P2, component: site, site: all}
            exp_annotations:
              summary: "a: needs attention; n1: it is odd"

  - name: "BackupNeedsAttention: a cause whose own alert stays silent, but not a note"
    interval: 1m
    input_series:
      - series: 'ha_cause_level_info{service="backup",scope="a",who="n1",is="it is odd",cause_level="defect",cause_alert="BackupDiskRoom",instance="x"}'
        values: 1x30
      - series: 'ha_cause_level_info{service="backup",scope="b",who="n1",is="it is odd",cause_level="note",cause_alert="",instance="x"}'
        values: 1x30
    alert_rule_test:
      - {eval_time: 9m, alertname: BackupNeedsAttention}
      - eval_time: 11m
        alertname: BackupNeedsAttention
        exp_alerts:
          - exp_labels: {scope: a, backup: a, severity: warning, priority: P2, component: backup, site: all}
            exp_annotations:
              summary: "a: needs attention; n1: it is odd"

  - name: "PostgresNeedsAttention: a waits for its own alert, and b has another ticket; c only waits for another one, d has an event, e an alert that keeps restarting"
    interval: 1m
    input_series:
      - series: 'ha_cause_level_info{service="postgres",scope="a",who="n1",is="it is odd",cause_level="defect",cause_alert="PostgresFailoverPaused",instance="x"}'
        values: 1x30
      - series: 'ha_cause_level_info{service="postgres",scope="b",who="n1",is="it is odd",cause_level="defect",cause_alert="PostgresSlotRetention",instance="x"}'
        values: 1x30
      - series: 'ha_cause_level_info{service="postgres",scope="c",who="n1",is="it is odd",cause_level="defect",cause_alert="PostgresSlotRetention",instance="x"}'
        values: 1x30
      - series: 'ha_cause_level_info{service="postgres",scope="d",who="n1",is="it is odd",cause_level="defect",cause_alert="PostgresSlotRetention",instance="x"}'
        values: 1x30
      - series: 'ha_cause_level_info{service="postgres",scope="e",who="n1",is="it is odd",cause_level="defect",cause_alert="PostgresFailoverPaused",instance="x"}'
        values: 1x30
      - series: 'ALERTS{alertname="PostgresFailoverPaused",alertstate="pending",component="postgres",severity="warning",pg_cluster="a"}'
        values: 1x30
      - series: 'ALERTS{alertname="PostgresOldTransaction",alertstate="firing",component="postgres",severity="warning",pg_cluster="b"}'
        values: 1x30
      - series: 'ALERTS{alertname="PostgresFailoverPaused",alertstate="pending",component="postgres",severity="warning",pg_cluster="c"}'
        values: 1x30
      - series: 'ALERTS{alertname="PostgresFailover",alertstate="firing",component="postgres",severity="warning",pg_cluster="d"}'
        values: 1x30
      - series: 'ALERTS{alertname="PostgresFailoverPaused",alertstate="pending",component="postgres",severity="warning",pg_cluster="e"}'
        values: 1x30
      - series: 'ALERTS_FOR_STATE{alertname="PostgresFailoverPaused",component="postgres",severity="warning",pg_cluster="e"}'
        values: 0 60x3 300x3 540x3 780x3
    alert_rule_test:
      - eval_time: 13m
        alertname: PostgresNeedsAttention
        exp_alerts:
          - exp_labels: {scope: c, pg_cluster: c, severity: warning, priority: P2, component: postgres, site: all}
            exp_annotations:
              summary: "c: needs attention; n1: it is odd"
          - exp_labels: {scope: d, pg_cluster: d, severity: warning, priority: P2, component: postgres, site: all}
            exp_annotations:
              summary: "d: needs attention; n1: it is odd"
          - exp_labels: {scope: e, pg_cluster: e, severity: warning, priority: P2, component: postgres, site: all}
            exp_annotations:
              summary: "e: needs attention; n1: it is odd"

  - name: "PostgresNeedsAttention: an alert without a scope reports its own causes only"
    interval: 1m
    input_series:
      - series: 'ha_cause_level_info{service="postgres",scope="a",who="n1",is="it is odd",cause_level="defect",cause_alert="PostgresTargetSilent",instance="x"}'
        values: 1x30
      - series: 'ha_cause_level_info{service="postgres",scope="b",who="n1",is="it is odd",cause_level="defect",cause_alert="PostgresSlotRetention",instance="x"}'
        values: 1x30
      - series: 'ALERTS{alertname="PostgresTargetSilent",alertstate="firing",component="postgres",severity="warning",target="t"}'
        values: 1x30
    alert_rule_test:
      - eval_time: 13m
        alertname: PostgresNeedsAttention
        exp_alerts:
          - exp_labels: {scope: b, pg_cluster: b, severity: warning, priority: P2, component: postgres, site: all}
            exp_annotations:
              summary: "b: needs attention; n1: it is odd"

  - name: "PostgresNeedsAttention: a blind observer beside one that sees a, and an outage of b within its objective"
    interval: 1m
    input_series:
      - series: 'ha_cause_level_info{service="postgres",scope="a",who="n1",is="it is odd",cause_level="danger",cause_alert="PostgresNobodyLooking",instance="x"}'
        values: 1x30
      - series: 'ha_service_up{service="postgres",scope="a",instance="y"}'
        values: 1x30
      - series: 'ha_cause_level_info{service="postgres",scope="b",who="n1",is="it is odd",cause_level="outage",cause_alert="PostgresNoLeader",instance="x"}'
        values: 1x30
      - series: 'ha_open_outage_seconds{service="postgres",scope="b",instance="x"}'
        values: 0+60x30
      - series: 'ha_rto_objective_seconds{service="postgres",scope="b",instance="x"}'
        values: 3600x30
    alert_rule_test:
      - {eval_time: 13m, alertname: PostgresNeedsAttention}

  - name: "PostgresNeedsAttention: not for what a broken link hides"
    interval: 1m
    input_series:
      - series: 'ha_cause_level_info{service="postgres",scope="a",who="n1",is="it is odd",cause_level="defect",cause_alert="PostgresStandbyMissing",instance="x"}'
        values: 1x30
      - series: 'ALERTS{alertname="SiteLinkDown",alertstate="firing",component="site",target_site="cloud"}'
        values: 1x30
      - series: 'ALERTS_FOR_STATE{alertname="SiteLinkDown",component="site",target_site="cloud"}'
        values: 0x30
    alert_rule_test:
      - {eval_time: 13m, alertname: PostgresNeedsAttention}
