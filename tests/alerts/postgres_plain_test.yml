# A single server or a pair without Patroni.
rule_files: [../../alerts/postgres-ha.yml, addresses.rules]
evaluation_interval: 15s
tests:
  - name: "PostgresNoFailoverCandidate: the only member has lost a standby that is not configured"
    interval: 15s
    input_series:
      - {series: 'postgres_ha_patroni_failover_candidates{pg_cluster="a",target_site="local"}', values: 0x20}
      - {series: 'postgres_ha_expected_members{pg_cluster="a",target_site="local"}', values: 1x20}
      - {series: 'postgres_ha_member_writable{pg_cluster="a",target_site="local",member="m"}', values: 1x20}
      - series: 'ha_cause_level_info{service="postgres",scope="a",who="m",cause="standby_gone",is="no longer streams to a standby",
          cause_level="danger",cause_alert="PostgresNoFailoverCandidate"}'
        values: 1x20
    promql_expr_test:
      - eval_time: 3m
        expr: 'count by (pg_cluster) (ALERTS{alertname="PostgresNoFailoverCandidate",alertstate="firing"})'
        exp_samples: [{labels: '{pg_cluster="a"}', value: 1}]

  - name: "PostgresReplicationLag: b fires; a is the last standby and is disconnected, which is another alert"
    interval: 15s
    input_series:
      - {series: 'postgres_ha_replication_lag_objective_seconds{pg_cluster="p"}', values: 10x20}
      - {series: 'postgres_ha_member_up{pg_cluster="p",target_site="s",member="a"}', values: 1x20}
      - {series: 'postgres_ha_replication_lag_seconds{pg_cluster="p",target_site="s",member="a"}', values: 60x20}
      - {series: 'postgres_ha_member_up{pg_cluster="p",target_site="t",member="b"}', values: 1x20}
      - {series: 'postgres_ha_replication_lag_seconds{pg_cluster="p",target_site="t",member="b"}', values: 60x20}
      - series: 'ha_cause_level_info{service="postgres",scope="p",who="a",cause="data_old",cause_level="danger",
          cause_alert="PostgresNoFailoverCandidate"}'
        values: 1x20
    promql_expr_test:
      - eval_time: 3m
        expr: 'count by (member) (ALERTS{alertname="PostgresReplicationLag"})'
        exp_samples: [{labels: '{member="b"}', value: 1}]

  - name: "PostgresLagUnknown: quiet for a standby that has an exporter of its own (a), and not for another (b)"
    interval: 15s
    input_series:
      - {series: 'ha_service_up{service="postgres",scope="p",instance="x"}', values: 1x20}
      - {series: 'postgres_ha_leader_elsewhere{pg_cluster="p",instance="x"}', values: 0x20}
      - {series: 'postgres_ha_member_up{pg_cluster="p",target_site="s",member="b",instance="x"}', values: 1x20}
      - {series: 'postgres_ha_member_state{pg_cluster="p",target_site="s",member="b",state="standby",instance="x"}', values: 1x20}
      - {series: 'postgres_ha_leader_elsewhere{pg_cluster="p",instance="y"}', values: 1x20}
      - {series: 'postgres_ha_member_up{pg_cluster="p",target_site="s",member="a",instance="y"}', values: 1x20}
      - {series: 'postgres_ha_member_state{pg_cluster="p",target_site="s",member="a",state="standby",instance="y"}', values: 1x20}
    promql_expr_test:
      - eval_time: 3m
        expr: 'count by (member) (ALERTS{alertname="PostgresLagUnknown"})'
        exp_samples: [{labels: '{member="b"}', value: 1}]

  - name: "PostgresLagUnknown: quiet while the lag of b is hidden, and for a diverged standby (c), but not for d"
    interval: 15s
    input_series:
      - {series: 'ha_service_up{service="postgres",scope="p"}', values: 1x20}
      - {series: 'postgres_ha_member_up{pg_cluster="p",target_site="s",member="b"}', values: 1x20}
      - {series: 'postgres_ha_member_state{pg_cluster="p",target_site="s",member="b",state="standby"}', values: 1x20}
      - {series: 'ha_cause_level_info{service="postgres",scope="p",cause="lag_hidden",who="b"}', values: 1x4 stale}
      - {series: 'postgres_ha_member_up{pg_cluster="p",target_site="s",member="d"}', values: 1x20}
      - {series: 'postgres_ha_member_state{pg_cluster="p",target_site="s",member="d",state="standby"}', values: 1x20}
      - {series: 'postgres_ha_member_up{pg_cluster="p",target_site="s",member="c"}', values: 1x20}
      - {series: 'postgres_ha_member_state{pg_cluster="p",target_site="s",member="c",state="standby"}', values: 1x20}
      - {series: 'postgres_ha_member_diverged{pg_cluster="p",target_site="s",member="c"}', values: 1x20}
    promql_expr_test:
      - {eval_time: 2m, expr: 'count by (member) (ALERTS{alertname="PostgresLagUnknown"})', exp_samples: [{labels: '{member="d"}', value: 1}]}
      - eval_time: 5m
        expr: 'count by (member) (ALERTS{alertname="PostgresLagUnknown"})'
        exp_samples: [{labels: '{member="b"}', value: 1}, {labels: '{member="d"}', value: 1}]

  - name: "PostgresStandbyMissing: standbys that are not configured count as members; a has enough, b lacks one"
    interval: 15s
    input_series:
      - {series: 'ha_service_up{service="postgres",scope="a"}', values: 1x20}
      - {series: 'postgres_ha_member_up{pg_cluster="a",target_site="s",member="m"}', values: 1x20}
      - {series: 'postgres_ha_patroni_failover_candidates{pg_cluster="a",target_site="s"}', values: 1x20}
      - {series: 'postgres_ha_expected_members{pg_cluster="a",target_site="s"}', values: 2x20}
      - {series: 'ha_service_up{service="postgres",scope="b"}', values: 1x20}
      - {series: 'postgres_ha_member_up{pg_cluster="b",target_site="s",member="m"}', values: 1x20}
      - {series: 'postgres_ha_patroni_failover_candidates{pg_cluster="b",target_site="s"}', values: 1x20}
      - {series: 'postgres_ha_expected_members{pg_cluster="b",target_site="s"}', values: 3x20}
    promql_expr_test:
      - eval_time: 3m
        expr: 'count by (pg_cluster) (ALERTS{alertname="PostgresStandbyMissing"})'
        exp_samples: [{labels: '{pg_cluster="b"}', value: 1}]

  - name: "PostgresNobodyLooking: the only member is a standby that is stopped (a), or that rejects the exporter (b)"
    interval: 15s
    input_series:
      - {series: 'ha_look_interval_seconds{service="postgres",scope="a"}', values: 1x20}
      - {series: 'postgres_ha_leader_elsewhere{pg_cluster="a"}', values: 1x20}
      - {series: 'postgres_ha_member_state{pg_cluster="a",target_site="s",member="m",state="refused"}', values: 1x20}
      - {series: 'ha_look_interval_seconds{service="postgres",scope="b"}', values: 1x20}
      - {series: 'postgres_ha_leader_elsewhere{pg_cluster="b"}', values: 1x20}
      - {series: 'postgres_ha_member_state{pg_cluster="b",target_site="s",member="m",state="denied"}', values: 1x20}
    alert_rule_test:
      - eval_time: 3m
        alertname: PostgresNobodyLooking
        exp_alerts:
          - exp_labels: {scope: a, pg_cluster: a, site: all, severity: critical, priority: P1, component: postgres}
            exp_annotations:
              summary: "a: the standby is down; 1 member refused"
              description: >-
                The exporter monitors only standbys, and none accepts its connections. Check on the standby's machine whether
                PostgreSQL runs, and read its log.
          - exp_labels: {scope: b, pg_cluster: b, site: all, severity: critical, priority: P1, component: postgres}
            exp_annotations:
              summary: "b: unknown state of postgres; 1 member denied"
