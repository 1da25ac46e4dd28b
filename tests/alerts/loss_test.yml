# Evidence on what would be lost, on histories that part, and on servers that only seem well.
rule_files: [../../alerts/postgres-ha.yml, addresses.rules]
evaluation_interval: 15s
tests:
  - name: "PostgresRpoAtRisk: a fires after 90 s; b boundary, c the better of two members, d two
      observers of which one does not see the member, e missing objective are quiet; resolves"
    interval: 15s
    input_series:
      - series: 'ha_rpo_objective_seconds{service="postgres",scope="p",instance="x"}'
        values: 300x40
      - series: 'ha_rpo_objective_seconds{service="postgres",scope="p",instance="y"}'
        values: 300x40
      - series: 'postgres_ha_prospective_loss_seconds{pg_cluster="p",target_site="a",member="m"}'
        values: 301x8 0x40
      - series: 'postgres_ha_member_up{pg_cluster="p",target_site="a",member="m"}'
        values: 0x8 1x40
      - series: 'postgres_ha_prospective_loss_seconds{pg_cluster="p",target_site="b",member="m"}'
        values: 300x40
      - series: 'postgres_ha_prospective_loss_seconds{pg_cluster="p",target_site="c",member="m1"}'
        values: 999x40
      - series: 'postgres_ha_prospective_loss_seconds{pg_cluster="p",target_site="c",member="m2"}'
        values: 0x40
      - {series: 'postgres_ha_member_up{pg_cluster="p",target_site="c",member="m1"}', values: 1x40}
      - series: 'postgres_ha_prospective_loss_seconds{pg_cluster="p",target_site="d",member="m",instance="x"}'
        values: 999x40
      - series: 'postgres_ha_member_up{pg_cluster="p",target_site="d",member="m",instance="x"}'
        values: 0x40
      - series: 'postgres_ha_prospective_loss_seconds{pg_cluster="p",target_site="d",member="m",instance="y"}'
        values: 2x40
      - series: 'postgres_ha_member_up{pg_cluster="p",target_site="d",member="m",instance="y"}'
        values: 1x40
      - series: 'postgres_ha_prospective_loss_seconds{pg_cluster="q",target_site="e",member="m"}'
        values: 999x40
    alert_rule_test:
      - {eval_time: 75s, alertname: PostgresRpoAtRisk}
      - eval_time: 90s
        alertname: PostgresRpoAtRisk
        exp_alerts:
          - exp_labels: {pg_cluster: p, target_site: a, site: a, severity: critical, priority: P1,
                         component: postgres}
            exp_annotations:
              summary: "p: a failover to site a now would lose 5m 1s of writes"
      - {eval_time: 5m, alertname: PostgresRpoAtRisk}

  - name: "PostgresRpoAtRisk and PostgresReplicationLag: neither begins while the cluster has no leader (a)"
    interval: 15s
    input_series:
      - {series: 'ALERTS{alertname="PostgresNoLeader",alertstate="firing",pg_cluster="a"}', values: 1x20}
      - {series: 'ha_rpo_objective_seconds{service="postgres",scope="a"}', values: 300x20}
      - {series: 'postgres_ha_replication_lag_objective_seconds{pg_cluster="a"}', values: 10x20}
      - {series: 'postgres_ha_member_up{pg_cluster="a",target_site="s",member="m"}', values: 1x20}
      - {series: 'postgres_ha_prospective_loss_seconds{pg_cluster="a",target_site="s",member="m"}', values: 999x20}
      - {series: 'postgres_ha_replication_lag_seconds{pg_cluster="a",target_site="s",member="m"}', values: 999x20}
      - {series: 'ha_rpo_objective_seconds{service="postgres",scope="b"}', values: 300x20}
      - {series: 'postgres_ha_replication_lag_objective_seconds{pg_cluster="b"}', values: 10x20}
      - {series: 'postgres_ha_member_up{pg_cluster="b",target_site="s",member="m"}', values: 1x20}
      - {series: 'postgres_ha_prospective_loss_seconds{pg_cluster="b",target_site="s",member="m"}', values: 999x20}
      - {series: 'postgres_ha_replication_lag_seconds{pg_cluster="b",target_site="s",member="m"}', values: 999x20}
    promql_expr_test:
      - eval_time: 1m
        expr: 'group by (alertname, pg_cluster) (ALERTS{alertname=~"PostgresRpoAtRisk|PostgresReplicationLag"})'
        exp_samples:
          - {labels: '{alertname="PostgresRpoAtRisk",pg_cluster="b"}', value: 1}
          - {labels: '{alertname="PostgresReplicationLag",pg_cluster="b"}', value: 1}

  - name: "PostgresRpoAtRisk: of two observers that see the member the larger loss (a); leftovers of one
      are no evidence (b)"
    interval: 15s
    input_series:
      - {series: 'ha_rpo_objective_seconds{service="postgres",scope="p"}', values: 300x40}
      - series: 'postgres_ha_prospective_loss_seconds{pg_cluster="p",target_site="a",member="m",instance="x"}'
        values: 400x40
      - series: 'postgres_ha_prospective_loss_seconds{pg_cluster="p",target_site="a",member="m",instance="y"}'
        values: 2x40
      - series: 'postgres_ha_prospective_loss_seconds{pg_cluster="p",target_site="b",member="m",instance="x"}'
        values: 400 _x40
    promql_expr_test:
      - eval_time: 2m
        expr: 'count by (target_site) (ALERTS{alertname="PostgresRpoAtRisk",alertstate="firing"})'
        exp_samples: [{labels: '{target_site="a"}', value: 1}]

  - name: "PostgresMemberDiverged: a fires after 90 s, as one of two observers proves; b none proven
      (boundary), c missing proof are quiet; resolves"
    interval: 15s
    input_series:
      - series: 'postgres_ha_member_diverged{pg_cluster="p",target_site="s",member="a",instance="x"}'
        values: 1x8 0x40
      - series: 'postgres_ha_member_ahead_bytes{pg_cluster="p",target_site="s",member="a",instance="x"}'
        values: 2048x8 0x40
      - series: 'postgres_ha_member_diverged{pg_cluster="p",target_site="s",member="a",instance="y"}'
        values: 0x40
      - series: 'postgres_ha_member_ahead_bytes{pg_cluster="p",target_site="s",member="a",instance="y"}'
        values: 0x40
      - series: 'postgres_ha_member_diverged{pg_cluster="p",target_site="s",member="b"}'
        values: 0x40
      - series: 'postgres_ha_member_ahead_bytes{pg_cluster="p",target_site="s",member="b"}'
        values: 0x40
      - series: 'postgres_ha_member_ahead_bytes{pg_cluster="p",target_site="s",member="c"}'
        values: 2048x40
    alert_rule_test:
      - {eval_time: 75s, alertname: PostgresMemberDiverged}
      - eval_time: 90s
        alertname: PostgresMemberDiverged
        exp_alerts:
          - exp_labels: {pg_cluster: p, target_site: s, site: s, member: a, severity: critical,
                         priority: P1, component: postgres}
            exp_annotations:
              summary: "p/a: has 2kiB of WAL that the leader never had"
      - {eval_time: 5m, alertname: PostgresMemberDiverged}

  - name: "PostgresMemberDiverged: a leftover is no evidence after 90 s"
    interval: 15s
    input_series:
      - series: 'postgres_ha_member_diverged{pg_cluster="p",target_site="s",member="a"}'
        values: 1 _x40
      - series: 'postgres_ha_member_ahead_bytes{pg_cluster="p",target_site="s",member="a"}'
        values: 1 _x40
    alert_rule_test:
      - {eval_time: 195s, alertname: PostgresMemberDiverged}

  - name: "PostgresHungPostmaster: a fires after 90 s; b the member is down, c two observers, d
      missing canary, e a leftover are quiet; resolves"
    interval: 15s
    input_series:
      - series: 'postgres_ha_canary_up{pg_cluster="p",target_site="s",member="a"}'
        values: 0x8 1x40
      - series: 'postgres_ha_canary_session_duration_seconds{pg_cluster="p",target_site="s",member="a"}'
        values: 15+15x8 0.01x40
      - {series: 'postgres_ha_member_up{pg_cluster="p",target_site="s",member="a"}', values: 1x40}
      - {series: 'postgres_ha_canary_up{pg_cluster="p",target_site="s",member="b"}', values: 0x40}
      - series: 'postgres_ha_canary_session_duration_seconds{pg_cluster="p",target_site="s",member="b"}'
        values: 15x40
      - {series: 'postgres_ha_member_up{pg_cluster="p",target_site="s",member="b"}', values: 0x40}
      - series: 'postgres_ha_canary_up{pg_cluster="p",target_site="s",member="c",instance="x"}'
        values: 0x40
      - series: 'postgres_ha_canary_up{pg_cluster="p",target_site="s",member="c",instance="y"}'
        values: 1x40
      - series: 'postgres_ha_canary_session_duration_seconds{pg_cluster="p",target_site="s",member="c"}'
        values: 15x40
      - {series: 'postgres_ha_member_up{pg_cluster="p",target_site="s",member="c"}', values: 1x40}
      - {series: 'postgres_ha_member_up{pg_cluster="p",target_site="s",member="d"}', values: 1x40}
      - {series: 'postgres_ha_canary_up{pg_cluster="p",target_site="s",member="e"}', values: 0 _x40}
      - series: 'postgres_ha_canary_session_duration_seconds{pg_cluster="p",target_site="s",member="e"}'
        values: 15x40
      - {series: 'postgres_ha_member_up{pg_cluster="p",target_site="s",member="e"}', values: 1x40}
    alert_rule_test:
      - {eval_time: 75s, alertname: PostgresHungPostmaster}
      - eval_time: 90s
        alertname: PostgresHungPostmaster
        exp_alerts:
          - exp_labels: {pg_cluster: p, target_site: s, site: s, member: a, severity: critical,
                         priority: P1, component: postgres}
            exp_annotations:
              summary: "p/a: new sessions fail"
      - {eval_time: 5m, alertname: PostgresHungPostmaster}

  - name: "PostgresRpoAtRisk: quiet if another observer sees the standby stream that this one does not see"
    interval: 15s
    input_series:
      - {series: 'ha_rpo_objective_seconds{service="postgres",scope="p"}', values: 300x40}
      - series: 'postgres_ha_prospective_loss_seconds{pg_cluster="p",target_site="a",member="m",instance="x"}'
        values: 400x40
      - series: 'postgres_ha_member_up{pg_cluster="p",target_site="a",member="m",instance="x"}'
        values: 0x40
      - series: 'postgres_ha_replication_receiver_streaming{pg_cluster="p",target_site="a",member="m",instance="y"}'
        values: 1x40
    alert_rule_test:
      - {eval_time: 5m, alertname: PostgresRpoAtRisk}
