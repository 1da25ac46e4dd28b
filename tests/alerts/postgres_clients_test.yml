# Clients that wait or fail while the leader is up, and checks that cannot be made.
rule_files: [../../alerts/postgres-ha.yml, addresses.rules]
evaluation_interval: 15s
tests:
  - name: "PostgresClientsBlocked: a fires at 60 s for one of two observers; b 59 s (boundary) and c missing are quiet; resolves"
    interval: 15s
    input_series:
      - series: 'postgres_ha_clients_blocked_seconds{pg_cluster="a",instance="x"}'
        values: 0x7 60x7 0x40
      - series: 'postgres_ha_clients_blocked_seconds{pg_cluster="a",instance="y"}'
        values: 0x60
      - series: 'postgres_ha_clients_blocked_seconds{pg_cluster="b"}'
        values: 59x60
      - series: 'postgres_ha_leader_elsewhere{pg_cluster="c"}'
        values: 0x60
      - series: 'ha_cause_info{service="postgres",scope="a",who="m",cause="lock_queue",is="sessions queue behind a lock"}'
        values: 1x80
      - series: 'ha_cause_info{service="postgres",scope="a",who="n",cause="data_old",is="it lags"}'
        values: 1x80
      - series: 'postgres_ha_lock_blocker_pid{pg_cluster="a",target_site="s",member="m",application="psql",state="idle in transaction"}'
        values: 1234567x80
      - series: 'postgres_ha_lock_blocker_transaction_seconds{pg_cluster="a",target_site="s",member="m",application="psql",state="idle in transaction"}'
        values: 95x80
    alert_rule_test:
      - {eval_time: 105s, alertname: PostgresClientsBlocked}
      - eval_time: 2m
        alertname: PostgresClientsBlocked
        exp_alerts:
          - exp_labels: {pg_cluster: a, site: all, severity: critical, priority: P0, component: postgres}
            exp_annotations:
              summary: >-
                a: clients have waited or failed for 1m 0s; pid 1234567 of psql, idle in transaction, holds a lock (1m 35s old)
              description: >-
                The leader accepts writes, but clients queue behind a lock, get no connection, or fail with the application's
                identity; m: sessions queue behind a lock; n: it lags. The exporter's status page shows the details and what
                to do.
      - {eval_time: 7m, alertname: PostgresClientsBlocked}

  - name: "PostgresClientsBlocked: the last sample of a dead exporter expires"
    interval: 15s
    input_series:
      - series: 'postgres_ha_clients_blocked_seconds{pg_cluster="d"}'
        values: 90 _x40
    alert_rule_test:
      - {eval_time: 4m, alertname: PostgresClientsBlocked}

  - name: "PostgresOldTransaction: a young transaction keeps a session waiting"
    interval: 15s
    input_series:
      - series: 'postgres_ha_lock_blocker_pid{pg_cluster="a",target_site="s",member="m",application="psql",state="idle in transaction"}'
        values: 1234567x80
      - series: 'postgres_ha_lock_blocker_transaction_seconds{pg_cluster="a",target_site="s",member="m",application="psql",state="idle in transaction"}'
        values: 95x80
    alert_rule_test:
      - eval_time: 6m
        alertname: PostgresOldTransaction
        exp_alerts:
          - exp_labels: {pg_cluster: a, target_site: s, member: m, site: s, severity: warning, priority: P2, component: postgres}
            exp_annotations:
              summary: >-
                a/m: a transaction has been open for 1m 35s; pid 1234567 of psql, idle in transaction, holds a lock (1m 35s
                old)

  - name: "PostgresSlotRetention: a slot near a limit that is below the objective"
    interval: 1m
    input_series:
      - {series: 'postgres_ha_slot_retained_bytes{pg_cluster="a",target_site="s",member="m",slot="near"}', values: 801x20}
      - {series: 'postgres_ha_slot_safe_bytes{pg_cluster="a",target_site="s",member="m",slot="near"}', values: 199x20}
      - {series: 'postgres_ha_slot_retained_bytes{pg_cluster="a",target_site="s",member="m",slot="far"}', values: 800x20}
      - {series: 'postgres_ha_slot_safe_bytes{pg_cluster="a",target_site="s",member="m",slot="far"}', values: 200x20}
    promql_expr_test:
      - eval_time: 11m
        expr: 'count by (slot) (ALERTS{alertname="PostgresSlotRetention",alertstate="firing"})'
        exp_samples: [{labels: '{slot="near"}', value: 1}]

  - name: "PostgresArchiverFailing: without any success, the oldest waiting file gives the duration"
    interval: 15s
    input_series:
      - series: 'postgres_ha_member_writable{pg_cluster="a",target_site="s",member="m"}'
        values: 1x80
      - series: 'postgres_ha_archiver_enabled{pg_cluster="a",target_site="s",member="m"}'
        values: 1x80
      - series: 'postgres_ha_archiver_last_failure_timestamp_seconds{pg_cluster="a",target_site="s",member="m"}'
        values: 0+15x80
      - series: 'postgres_ha_archiver_waiting_seconds{pg_cluster="a",target_site="s",member="m"}'
        values: 0+15x80
    alert_rule_test:
      - eval_time: 6m
        alertname: PostgresArchiverFailing
        exp_alerts:
          - exp_labels: {pg_cluster: a, target_site: s, member: m, site: s, severity: critical, priority: P1, component: postgres}
            exp_annotations:
              summary: >-
                a/m: no WAL archived for 6m 0s

  - name: "PostgresStandbyMissing: two clusters that lose the same machine get its label"
    interval: 15s
    input_series:
      - {series: 'ha_service_up{service="postgres",scope="a"}', values: 1x20}
      - {series: 'postgres_ha_expected_members{pg_cluster="a",target_site="s"}', values: 2x20}
      - {series: 'postgres_ha_member_up{pg_cluster="a",target_site="s",member="m"}', values: 1x20}
      - {series: 'ha_failed_machine_info{service="postgres",scope="a",failed_machine="db2"}', values: 1x20}
      - {series: 'ha_service_up{service="postgres",scope="b"}', values: 1x20}
      - {series: 'postgres_ha_expected_members{pg_cluster="b",target_site="s"}', values: 2x20}
      - {series: 'postgres_ha_member_up{pg_cluster="b",target_site="s",member="m"}', values: 1x20}
      - {series: 'ha_failed_machine_info{service="postgres",scope="b",failed_machine="db2"}', values: 1x20}
    promql_expr_test:
      - expr: count by (pg_cluster) (ALERTS{alertname="PostgresStandbyMissing",alertstate="firing",failed_machine="db2"})
        eval_time: 4m
        exp_samples: [{labels: '{pg_cluster="a"}', value: 1}, {labels: '{pg_cluster="b"}', value: 1}]

  - name: "PostgresWriteRouteDown: a port that led to a standby only for a moment is down"
    interval: 15s
    input_series:
      - {series: 'ha_service_up{service="postgres",scope="a"}', values: 1x20}
      - {series: 'ha_service_up{service="postgres_rw",scope="a"}', values: 1 0x20}
      - {series: 'ha_open_outage_seconds{service="postgres_rw",scope="a"}', values: _ 0+15x20}
      - series: 'postgres_ha_route_state_seconds_total{pg_cluster="a",route="rw",session="fresh",state="wrong_role"}'
        values: 0x4 2x20
      - series: 'postgres_ha_route_state_seconds_total{pg_cluster="a",route="rw",session="fresh",state="other"}'
        values: 0 0+15x20
    alert_rule_test:
      - {eval_time: 150s, alertname: PostgresWriteRouteReadOnly}
    promql_expr_test:
      - expr: count by (pg_cluster) (ALERTS{alertname="PostgresWriteRouteDown",alertstate="firing"})
        eval_time: 150s
        exp_samples: [{labels: '{pg_cluster="a"}', value: 1}]

  - name: "PostgresSiteNotMonitored: a fires once for two observers after three minutes (boundary), in place of
      PostgresSiteWithoutStandby; b missing is quiet; resolves"
    interval: 15s
    input_series:
      - series: 'ha_cause_info{service="postgres",scope="a",who="site s",cause="site_not_monitored",is="has none",instance="x"}'
        values: 1x20 stale
      - series: 'ha_cause_level_info{service="postgres",scope="a",who="site s",cause="site_not_monitored",is="has none",instance="y",cause_alert="PostgresSiteNotMonitored"}'
        values: 1x20 stale
      - {series: 'ha_service_up{service="postgres",scope="a"}', values: 1x40}
      - {series: 'ha_service_up{service="postgres",scope="b"}', values: 1x40}
      - {series: 'postgres_ha_expected_members{pg_cluster="a",target_site="s"}', values: 1x20 stale}
    alert_rule_test:
      - {eval_time: 165s, alertname: PostgresSiteNotMonitored}
      - {eval_time: 3m, alertname: PostgresSiteWithoutStandby}
      - eval_time: 3m
        alertname: PostgresSiteNotMonitored
        exp_alerts:
          - exp_labels: {pg_cluster: a, target_site: s, site: s, severity: critical, priority: P1, component: postgres}
            exp_annotations:
              summary: "a: an exporter cannot poll the servers of site s; site s: has none"
      - {eval_time: 9m, alertname: PostgresSiteNotMonitored}

  - name: "PostgresSequenceRunningOut: a fires at the boundary, once for two observers; b is quiet; resolves when missing"
    interval: 15s
    input_series:
      - {series: 'postgres_ha_sequence_used_ratio{pg_cluster="a",sequence="ids",instance="x"}', values: 0.9x40}
      - {series: 'postgres_ha_sequence_used_ratio{pg_cluster="a",sequence="ids",instance="y"}', values: 0.9x40}
      - {series: 'postgres_ha_sequence_used_ratio{pg_cluster="b",sequence="ids"}', values: 0.89x40}
    alert_rule_test:
      - {eval_time: 1m, alertname: PostgresSequenceRunningOut}
      - eval_time: 6m
        alertname: PostgresSequenceRunningOut
        exp_alerts:
          - exp_labels: {pg_cluster: a, sequence: ids, site: all, severity: warning, priority: P2, component: postgres}
            exp_annotations:
              summary: "a: sequence ids has used 90% of its values"
      - {eval_time: 20m, alertname: PostgresSequenceRunningOut}

  - name: "PostgresDcsAlarm: a fires once for two observers; b without an alarm (boundary) is quiet; resolves when missing"
    interval: 15s
    input_series:
      - {series: 'postgres_ha_etcd_up{pg_cluster="a",target_site="s",endpoint="e",instance="x"}', values: 1x40}
      - {series: 'postgres_ha_etcd_healthy{pg_cluster="a",target_site="s",endpoint="e",instance="x"}', values: 0x40}
      - {series: 'postgres_ha_etcd_alarms{pg_cluster="a",target_site="s",endpoint="e",instance="x"}', values: 1x40}
      - {series: 'postgres_ha_etcd_up{pg_cluster="a",target_site="s",endpoint="e",instance="y"}', values: 1x40}
      - {series: 'postgres_ha_etcd_healthy{pg_cluster="a",target_site="s",endpoint="e",instance="y"}', values: 0x40}
      - {series: 'postgres_ha_etcd_alarms{pg_cluster="a",target_site="s",endpoint="e",instance="y"}', values: 1x40}
      - {series: 'postgres_ha_etcd_up{pg_cluster="b",target_site="s",endpoint="e"}', values: 1x40}
      - {series: 'postgres_ha_etcd_healthy{pg_cluster="b",target_site="s",endpoint="e"}', values: 0x40}
      - {series: 'postgres_ha_etcd_alarms{pg_cluster="b",target_site="s",endpoint="e"}', values: 0x40}
    alert_rule_test:
      - {eval_time: 1m, alertname: PostgresDcsAlarm}
      - eval_time: 6m
        alertname: PostgresDcsAlarm
        exp_alerts:
          - exp_labels: {pg_cluster: a, target_site: s, site: s, severity: critical, priority: P1, component: postgres}
            exp_annotations:
              summary: "a: etcd has raised an alarm and accepts no writes on site s"
      - {eval_time: 20m, alertname: PostgresDcsAlarm}
    promql_expr_test:
      - eval_time: 6m
        expr: 'count by (pg_cluster) (ALERTS{alertname="PostgresDcsWithoutQuorum",alertstate="firing"})'
        exp_samples: [{labels: '{pg_cluster="b"}', value: 1}]

  - name: "PostgresSessionsRefused: a fires once for two observers; b hangs (boundary) and is quiet; resolves when missing"
    interval: 15s
    input_series:
      - series: 'ha_cause_level_info{service="postgres",scope="a",who="m",cause="full",is="is full",cause_level="danger",cause_alert="PostgresSessionsRefused"}'
        values: 1x40
      - {series: 'postgres_ha_canary_up{pg_cluster="a",target_site="s",member="m",instance="y"}', values: 0x40}
      - {series: 'postgres_ha_canary_up{pg_cluster="a",target_site="s",member="m"}', values: 0x40}
      - {series: 'postgres_ha_member_up{pg_cluster="a",target_site="s",member="m"}', values: 1x40}
      - {series: 'postgres_ha_canary_session_duration_seconds{pg_cluster="a",target_site="s",member="m"}', values: 1x40}
      - {series: 'postgres_ha_canary_up{pg_cluster="b",target_site="s",member="m"}', values: 0x40}
      - {series: 'postgres_ha_member_up{pg_cluster="b",target_site="s",member="m"}', values: 1x40}
      - {series: 'postgres_ha_canary_session_duration_seconds{pg_cluster="b",target_site="s",member="m"}', values: 1x40}
    alert_rule_test:
      - {eval_time: 1m, alertname: PostgresSessionsRefused}
      - eval_time: 6m
        alertname: PostgresSessionsRefused
        exp_alerts:
          - exp_labels: {pg_cluster: a, target_site: s, member: m, site: s, severity: critical, priority: P1, component: postgres}
            exp_annotations:
              summary: "a/m: this standby refuses new sessions; is full"
      - {eval_time: 20m, alertname: PostgresSessionsRefused}
    promql_expr_test:
      - eval_time: 6m
        expr: 'count by (pg_cluster) (ALERTS{alertname="PostgresHungPostmaster",alertstate="firing"})'
        exp_samples: [{labels: '{pg_cluster="b"}', value: 1}]

  - name: "PostgresReplicationLag: a is paused without harm; b has never streamed, although it should; c inherits its lag"
    interval: 15s
    input_series:
      - {series: 'ha_cause_level_info{service="postgres",scope="c",who="m",cause="data_old",cause_level="note"}', values: 1x40}
      - {series: 'postgres_ha_replication_lag_seconds{pg_cluster="c",target_site="s",member="m"}', values: 99x40}
      - {series: 'postgres_ha_member_up{pg_cluster="c",target_site="s",member="m"}', values: 1x40}
      - {series: 'postgres_ha_replication_lag_objective_seconds{pg_cluster="c"}', values: 10x40}
      - series: 'ha_cause_level_info{service="postgres",scope="a",who="m",cause="replay_paused",cause_level="defect",cause_alert="PostgresNeedsAttention"}'
        values: 1x40
      - series: 'ha_cause_level_info{service="postgres",scope="b",who="m",cause="data_old",cause_level="danger",cause_alert="PostgresReplicationLag"}'
        values: 1x40
      - {series: 'postgres_ha_replication_receiver_streaming{pg_cluster="b",target_site="s",member="m"}', values: 0x40}
      - {series: 'postgres_ha_replication_lag_seconds{pg_cluster="a",target_site="s",member="m"}', values: 99x40}
      - {series: 'postgres_ha_member_up{pg_cluster="a",target_site="s",member="m"}', values: 1x40}
      - {series: 'postgres_ha_replication_lag_objective_seconds{pg_cluster="a"}', values: 10x40}
      - {series: 'postgres_ha_replication_lag_seconds{pg_cluster="b",target_site="s",member="m"}', values: 99x40}
      - {series: 'postgres_ha_member_up{pg_cluster="b",target_site="s",member="m"}', values: 1x40}
      - {series: 'postgres_ha_replication_lag_objective_seconds{pg_cluster="b"}', values: 10x40}
    promql_expr_test:
      - eval_time: 6m
        expr: 'count by (pg_cluster) (ALERTS{alertname="PostgresReplicationLag",alertstate="firing"})'
        exp_samples: [{labels: '{pg_cluster="b"}', value: 1}]

  - name: "PostgresArchiverFailing: a works on its backlog, and b hangs"
    interval: 15s
    input_series:
      - series: 'ha_cause_level_info{service="postgres",scope="a",who="m",cause="archiving_slow",cause_level="defect",cause_alert="PostgresNeedsAttention"}'
        values: 1x40
      - {series: 'postgres_ha_archiver_waiting_seconds{pg_cluster="a",target_site="s",member="m"}', values: 400x40}
      - {series: 'postgres_ha_member_writable{pg_cluster="a",target_site="s",member="m"}', values: 1x40}
      - {series: 'postgres_ha_archiver_enabled{pg_cluster="a",target_site="s",member="m"}', values: 1x40}
      - {series: 'postgres_ha_archiver_waiting_seconds{pg_cluster="b",target_site="s",member="m"}', values: 400x40}
      - {series: 'postgres_ha_member_writable{pg_cluster="b",target_site="s",member="m"}', values: 1x40}
      - {series: 'postgres_ha_archiver_enabled{pg_cluster="b",target_site="s",member="m"}', values: 1x40}
    promql_expr_test:
      - eval_time: 6m
        expr: 'count by (pg_cluster) (ALERTS{alertname="PostgresArchiverFailing",alertstate="firing"})'
        exp_samples: [{labels: '{pg_cluster="b"}', value: 1}]

  - name: "PostgresNobodyLooking: the write port of a has never admitted the exporter, and that of b has"
    interval: 15s
    input_series:
      - {series: 'ha_look_interval_seconds{service="postgres_rw",scope="a"}', values: 5x40}
      - {series: 'ha_cause_info{service="postgres",scope="a",who="write port",cause="route_unverified"}', values: 1x40}
      - {series: 'ha_look_interval_seconds{service="postgres_rw",scope="b"}', values: 5x40}
      - {series: 'ha_cause_info{service="postgres",scope="b",who="write port",cause="write_port_denied"}', values: 1x40}
    promql_expr_test:
      - eval_time: 6m
        expr: 'count by (pg_cluster) (ALERTS{alertname="PostgresNobodyLooking",alertstate="firing"})'
        exp_samples: [{labels: '{pg_cluster="b"}', value: 1}]
