# Evidence on the standbys: do they follow, could they take over, what would it cost.
rule_files: [../../alerts/postgres-ha.yml, addresses.rules]
evaluation_interval: 15s
tests:
  - name: "PostgresReplicationLag: a fires after 90 s; b boundary, c two observers of which one does
      not see the member, d missing objective, e a member nobody sees are quiet; resolves"
    interval: 15s
    input_series:
      - series: 'postgres_ha_replication_lag_objective_seconds{pg_cluster="p",instance="x"}'
        values: 10x40
      - series: 'postgres_ha_replication_lag_objective_seconds{pg_cluster="p",instance="y"}'
        values: 10x40
      - series: 'postgres_ha_replication_lag_seconds{pg_cluster="p",target_site="s",member="a"}'
        values: 10.5x8 0x40
      - {series: 'postgres_ha_member_up{pg_cluster="p",target_site="s",member="a"}', values: 1x40}
      - series: 'postgres_ha_replication_lag_seconds{pg_cluster="p",target_site="s",member="b"}'
        values: 10x40
      - {series: 'postgres_ha_member_up{pg_cluster="p",target_site="s",member="b"}', values: 1x40}
      - series: 'postgres_ha_replication_lag_seconds{pg_cluster="p",target_site="s",member="c",instance="x"}'
        values: 0x40
      - series: 'postgres_ha_member_up{pg_cluster="p",target_site="s",member="c",instance="x"}'
        values: 1x40
      - series: 'postgres_ha_replication_lag_seconds{pg_cluster="p",target_site="s",member="c",instance="y"}'
        values: 0+15x40
      - series: 'postgres_ha_member_up{pg_cluster="p",target_site="s",member="c",instance="y"}'
        values: 0x40
      - series: 'postgres_ha_replication_lag_seconds{pg_cluster="q",target_site="s",member="d"}'
        values: 99x40
      - {series: 'postgres_ha_member_up{pg_cluster="q",target_site="s",member="d"}', values: 1x40}
      - series: 'postgres_ha_replication_lag_seconds{pg_cluster="p",target_site="s",member="e"}'
        values: 0+15x40
      - {series: 'postgres_ha_member_up{pg_cluster="p",target_site="s",member="e"}', values: 0x40}
    alert_rule_test:
      - {eval_time: 75s, alertname: PostgresReplicationLag}
      - eval_time: 90s
        alertname: PostgresReplicationLag
        exp_alerts:
          - exp_labels: {pg_cluster: p, target_site: s, site: s, member: a, severity: critical,
                         priority: P1, component: postgres}
            exp_annotations:
              summary: "p/a: 10.5s behind the leader"
              description: >-
                What this standby on site s has replayed is older than the objective allows. Reads
                from it are outdated, and a failover to it would lose writes or take long. Check
                whether it receives WAL (link, slot) or only replays it too slowly (a long query,
                I/O).
      - {eval_time: 5m, alertname: PostgresReplicationLag}

  - name: "PostgresReplicationLag: the link between the sites is cut: one observer sees the leader and
      lag, the other the member (a); both see both (b); the leftovers of one are no evidence (c)"
    interval: 15s
    input_series:
      - {series: 'postgres_ha_replication_lag_objective_seconds{pg_cluster="p"}', values: 10x40}
      - series: 'postgres_ha_replication_lag_seconds{pg_cluster="p",target_site="s",member="a",instance="x"}'
        values: 0+15x40
      - series: 'postgres_ha_member_up{pg_cluster="p",target_site="s",member="a",instance="x"}'
        values: 0x40
      - series: 'postgres_ha_member_up{pg_cluster="p",target_site="s",member="a",instance="y"}'
        values: 1x40
      - series: 'postgres_ha_replication_lag_seconds{pg_cluster="p",target_site="s",member="b",instance="x"}'
        values: 12x40
      - series: 'postgres_ha_member_up{pg_cluster="p",target_site="s",member="b",instance="x"}'
        values: 1x40
      - series: 'postgres_ha_replication_lag_seconds{pg_cluster="p",target_site="s",member="b",instance="y"}'
        values: 3x40
      - series: 'postgres_ha_member_up{pg_cluster="p",target_site="s",member="b",instance="y"}'
        values: 1x40
      - series: 'postgres_ha_replication_lag_seconds{pg_cluster="p",target_site="s",member="c",instance="x"}'
        values: 12 _x40
      - series: 'postgres_ha_member_up{pg_cluster="p",target_site="s",member="c",instance="x"}'
        values: 1 _x40
      - series: 'postgres_ha_member_up{pg_cluster="p",target_site="s",member="c",instance="y"}'
        values: 1x40
    promql_expr_test:
      - eval_time: 2m
        expr: 'count by (member) (ALERTS{alertname="PostgresReplicationLag",alertstate="firing"})'
        exp_samples: [{labels: '{member="a"}', value: 1}, {labels: '{member="b"}', value: 1}]

  - name: "PostgresNoFailoverCandidate: a fires after two minutes; b two observers, c missing number, d
      one of one expected, e the site that does not lead are quiet; spans: one Patroni with a member on each site,
      one that lags, fires; far: a standby cluster, half: the other site has none, which is another alert, are quiet; a standby is not missing
      then, too; resolves"
    interval: 15s
    input_series:
      - series: 'postgres_ha_patroni_failover_candidates{pg_cluster="a",target_site="s"}'
        values: 0x12 1x40
      - {series: 'postgres_ha_expected_members{pg_cluster="a",target_site="s"}', values: 2x50}
      - series: 'postgres_ha_member_writable{pg_cluster="a",target_site="s",member="m"}'
        values: 1x50
      - {series: 'postgres_ha_member_up{pg_cluster="a",target_site="s",member="m"}', values: 1x50}
      - {series: 'ha_service_up{service="postgres",scope="a"}', values: 1x50}
      - series: 'postgres_ha_patroni_failover_candidates{pg_cluster="no-sites",target_site="local"}'
        values: 0x12 1x40
      - {series: 'postgres_ha_expected_members{pg_cluster="no-sites",target_site="local"}', values: 2x50}
      - {series: 'postgres_ha_member_writable{pg_cluster="no-sites",target_site="local",member="m"}', values: 1x50}
      - {series: 'postgres_ha_member_up{pg_cluster="no-sites",target_site="local",member="m"}', values: 1x50}
      - {series: 'ha_service_up{service="postgres",scope="no-sites"}', values: 1x50}
      - series: 'postgres_ha_patroni_failover_candidates{pg_cluster="b",target_site="s",instance="x"}'
        values: 0x50
      - series: 'postgres_ha_patroni_failover_candidates{pg_cluster="b",target_site="s",instance="y"}'
        values: 1x50
      - {series: 'postgres_ha_expected_members{pg_cluster="b",target_site="s"}', values: 2x50}
      - series: 'postgres_ha_member_writable{pg_cluster="b",target_site="s",member="m"}'
        values: 1x50
      - {series: 'postgres_ha_expected_members{pg_cluster="c",target_site="s"}', values: 2x50}
      - series: 'postgres_ha_member_writable{pg_cluster="c",target_site="s",member="m"}'
        values: 1x50
      - series: 'postgres_ha_patroni_failover_candidates{pg_cluster="d",target_site="s"}'
        values: 0x50
      - {series: 'postgres_ha_expected_members{pg_cluster="d",target_site="s"}', values: 1x50}
      - series: 'postgres_ha_member_writable{pg_cluster="d",target_site="s",member="m"}'
        values: 1x50
      - {series: 'postgres_ha_patroni_failover_candidates{pg_cluster="spans",target_site="s"}', values: 0x12 1x40}
      - {series: 'postgres_ha_patroni_role{pg_cluster="spans",target_site="t",member="n",role="replica"}', values: 1x50}
      - {series: 'postgres_ha_patroni_failover_candidates{pg_cluster="half",target_site="s"}', values: 0x50}
      - {series: 'postgres_ha_patroni_role{pg_cluster="half",target_site="t",member="n",role="replica"}', values: 1x50}
      - {series: 'postgres_ha_expected_members{pg_cluster="half",target_site="s"}', values: 1x50}
      - {series: 'postgres_ha_expected_members{pg_cluster="half",target_site="t"}', values: 1x50}
      - {series: 'postgres_ha_member_writable{pg_cluster="half",target_site="s",member="m"}', values: 1x50}
      - {series: 'postgres_ha_member_up{pg_cluster="half",target_site="s",member="m"}', values: 1x50}
      - {series: 'postgres_ha_member_up{pg_cluster="half",target_site="t",member="n"}', values: 0x50}
      - {series: 'postgres_ha_patroni_failover_candidates{pg_cluster="far",target_site="s"}', values: 0x50}
      - {series: 'postgres_ha_patroni_role{pg_cluster="far",target_site="t",member="n",role="replica"}', values: 1x50}
      - {series: 'postgres_ha_patroni_role{pg_cluster="far",target_site="t",member="o",role="standby_leader"}', values: 1x50}
      - {series: 'postgres_ha_expected_members{pg_cluster="spans",target_site="s"}', values: 1x50}
      - {series: 'postgres_ha_expected_members{pg_cluster="far",target_site="s"}', values: 1x50}
      - {series: 'postgres_ha_member_writable{pg_cluster="spans",target_site="s",member="m"}', values: 1x50}
      - {series: 'postgres_ha_member_writable{pg_cluster="far",target_site="s",member="m"}', values: 1x50}
      - {series: 'postgres_ha_member_up{pg_cluster="spans",target_site="s",member="m"}', values: 1x50}
      - {series: 'postgres_ha_member_up{pg_cluster="far",target_site="s",member="m"}', values: 1x50}
      - series: 'postgres_ha_patroni_failover_candidates{pg_cluster="e",target_site="s"}'
        values: 0x50
      - {series: 'postgres_ha_expected_members{pg_cluster="e",target_site="s"}', values: 2x50}
      - series: 'postgres_ha_member_writable{pg_cluster="e",target_site="s",member="m"}'
        values: 0x50
    alert_rule_test:
      - {eval_time: 105s, alertname: PostgresNoFailoverCandidate}
      - eval_time: 2m
        alertname: PostgresNoFailoverCandidate
        exp_alerts:
          - exp_labels: {pg_cluster: a, target_site: s, site: s, severity: critical, priority: P1,
                         component: postgres}
            exp_annotations:
              summary: "a: no standby on site s can be promoted"
          - exp_labels: {pg_cluster: no-sites, target_site: local, site: local, severity: critical, priority: P1,
                         component: postgres}
            exp_annotations:
              summary: "no-sites: no standby can be promoted"
          - exp_labels: {pg_cluster: spans, target_site: s, site: s, severity: critical, priority: P1,
                         component: postgres}
            exp_annotations:
              summary: "spans: no standby on site s can be promoted"
      - {eval_time: 195s, alertname: PostgresStandbyMissing}
      - {eval_time: 6m, alertname: PostgresNoFailoverCandidate}

  - name: "PostgresStandbyMissing: a fires after two minutes; b all there (boundary), c two observers,
      d missing details are not missing members, e no leader, f none left are quiet; resolves"
    interval: 15s
    input_series:
      - {series: 'ha_service_up{service="postgres",scope="a"}', values: 1x50}
      - {series: 'postgres_ha_expected_members{pg_cluster="a",target_site="s"}', values: 3x50}
      - {series: 'postgres_ha_member_up{pg_cluster="a",target_site="s",member="m1"}', values: 1x50}
      - series: 'postgres_ha_member_up{pg_cluster="a",target_site="s",member="m2"}'
        values: 0x12 1x50
      - {series: 'postgres_ha_member_up{pg_cluster="a",target_site="s",member="m3"}', values: 1x50}
      - {series: 'ha_service_up{service="postgres",scope="b"}', values: 1x50}
      - {series: 'postgres_ha_expected_members{pg_cluster="b",target_site="s"}', values: 2x50}
      - {series: 'postgres_ha_member_up{pg_cluster="b",target_site="s",member="m1"}', values: 1x50}
      - {series: 'postgres_ha_member_up{pg_cluster="b",target_site="s",member="m2"}', values: 1x50}
      - series: 'postgres_ha_replication_receiver_streaming{pg_cluster="b",target_site="s",member="m2"}'
        values: 1x50
      - series: 'postgres_ha_member_diverged{pg_cluster="b",target_site="s",member="m2"}'
        values: 0x50
      - series: 'postgres_ha_member_foreign{pg_cluster="b",target_site="s",member="m2"}'
        values: 0x50
      - {series: 'ha_service_up{service="postgres",scope="c",instance="x"}', values: 1x50}
      - series: 'postgres_ha_expected_members{pg_cluster="c",target_site="s",instance="x"}'
        values: 2x50
      - series: 'postgres_ha_expected_members{pg_cluster="c",target_site="s",instance="y"}'
        values: 2x50
      - series: 'postgres_ha_member_up{pg_cluster="c",target_site="s",member="m1",instance="x"}'
        values: 1x50
      - series: 'postgres_ha_member_up{pg_cluster="c",target_site="s",member="m2",instance="x"}'
        values: 0x50
      - series: 'postgres_ha_member_up{pg_cluster="c",target_site="s",member="m1",instance="y"}'
        values: 1x50
      - series: 'postgres_ha_member_up{pg_cluster="c",target_site="s",member="m2",instance="y"}'
        values: 1x50
      - {series: 'ha_service_up{service="postgres",scope="d"}', values: 1x50}
      - {series: 'postgres_ha_expected_members{pg_cluster="d",target_site="s"}', values: 2x50}
      - {series: 'postgres_ha_member_up{pg_cluster="d",target_site="s",member="m1"}', values: 1x50}
      - {series: 'postgres_ha_member_up{pg_cluster="d",target_site="s",member="m2"}', values: 1x50}
      - {series: 'ha_service_up{service="postgres",scope="e"}', values: 0x50}
      - {series: 'postgres_ha_expected_members{pg_cluster="e",target_site="s"}', values: 2x50}
      - {series: 'postgres_ha_member_up{pg_cluster="e",target_site="s",member="m1"}', values: 1x50}
      - {series: 'ha_service_up{service="postgres",scope="f"}', values: 1x50}
      - {series: 'postgres_ha_expected_members{pg_cluster="f",target_site="s"}', values: 2x50}
      - {series: 'postgres_ha_member_up{pg_cluster="f",target_site="s",member="m1"}', values: 0x50}
    alert_rule_test:
      - {eval_time: 105s, alertname: PostgresStandbyMissing}
      - eval_time: 2m
        alertname: PostgresStandbyMissing
        exp_alerts:
          - exp_labels: {pg_cluster: a, target_site: s, site: s, severity: warning, priority: P2,
                         component: postgres}
            exp_annotations:
              summary: "a: 1 member is missing on site s"
      - {eval_time: 6m, alertname: PostgresStandbyMissing}

  - name: "PostgresStandbyMissing: a does not stream, b diverged (as one of two observers says), c is of
      another data set, d was forgotten, e is a leftover; PostgresSiteWithoutStandby is quiet"
    interval: 15s
    input_series:
      - {series: 'ha_service_up{service="postgres",scope="a"}', values: 1x20}
      - {series: 'postgres_ha_expected_members{pg_cluster="a",target_site="s"}', values: 2x20}
      - {series: 'postgres_ha_member_up{pg_cluster="a",target_site="s",member="m1"}', values: 1x20}
      - {series: 'postgres_ha_member_up{pg_cluster="a",target_site="s",member="m2"}', values: 1x20}
      - series: 'postgres_ha_replication_receiver_streaming{pg_cluster="a",target_site="s",member="m2"}'
        values: 1 0x19
      - {series: 'ha_service_up{service="postgres",scope="b"}', values: 1x20}
      - {series: 'postgres_ha_expected_members{pg_cluster="b",target_site="s"}', values: 2x20}
      - {series: 'postgres_ha_member_up{pg_cluster="b",target_site="s",member="m1"}', values: 1x20}
      - {series: 'postgres_ha_member_up{pg_cluster="b",target_site="s",member="m2"}', values: 1x20}
      - series: 'postgres_ha_member_diverged{pg_cluster="b",target_site="s",member="m2",instance="x"}'
        values: 1x20
      - series: 'postgres_ha_member_diverged{pg_cluster="b",target_site="s",member="m2",instance="y"}'
        values: 0x20
      - {series: 'ha_service_up{service="postgres",scope="c"}', values: 1x20}
      - {series: 'postgres_ha_expected_members{pg_cluster="c",target_site="s"}', values: 2x20}
      - {series: 'postgres_ha_member_up{pg_cluster="c",target_site="s",member="m1"}', values: 1x20}
      - {series: 'postgres_ha_member_up{pg_cluster="c",target_site="s",member="m2"}', values: 1x20}
      - series: 'postgres_ha_member_foreign{pg_cluster="c",target_site="s",member="m2"}'
        values: 1x20
      - {series: 'ha_service_up{service="postgres",scope="d"}', values: 1x20}
      - {series: 'postgres_ha_expected_members{pg_cluster="d",target_site="s"}', values: 2x20}
      - {series: 'postgres_ha_member_up{pg_cluster="d",target_site="s",member="m1"}', values: 1x20}
      - {series: 'ha_service_up{service="postgres",scope="e"}', values: 1x20}
      - {series: 'postgres_ha_expected_members{pg_cluster="e",target_site="s"}', values: 2x20}
      - {series: 'postgres_ha_member_up{pg_cluster="e",target_site="s",member="m1"}', values: 1x20}
      - series: 'postgres_ha_member_up{pg_cluster="e",target_site="s",member="m2"}'
        values: 1 _x20
    alert_rule_test:
      - {eval_time: 4m, alertname: PostgresSiteWithoutStandby}
    promql_expr_test:
      - eval_time: 4m
        expr: 'count by (pg_cluster) (ALERTS{alertname="PostgresStandbyMissing",alertstate="firing"})'
        exp_samples:
          - {labels: '{pg_cluster="a"}', value: 1}
          - {labels: '{pg_cluster="b"}', value: 1}
          - {labels: '{pg_cluster="c"}', value: 1}
          - {labels: '{pg_cluster="d"}', value: 1}
          - {labels: '{pg_cluster="e"}', value: 1}

  - name: "PostgresSiteWithoutStandby: a fires after two minutes; b one left (boundary), c two observers,
      d no leader, e missing inventory are quiet; resolves"
    interval: 15s
    input_series:
      - {series: 'ha_service_up{service="postgres",scope="a"}', values: 1x50}
      - {series: 'postgres_ha_expected_members{pg_cluster="a",target_site="s"}', values: 2x50}
      - {series: 'postgres_ha_expected_members{pg_cluster="a",target_site="cloud"}', values: 1x50}
      - {series: 'postgres_ha_member_up{pg_cluster="a",target_site="s",member="m1"}', values: 1x50}
      - {series: 'postgres_ha_member_up{pg_cluster="a",target_site="s",member="m2"}', values: 1x50}
      - series: 'postgres_ha_member_up{pg_cluster="a",target_site="cloud",member="c1"}'
        values: 1x50
      - series: 'postgres_ha_replication_receiver_streaming{pg_cluster="a",target_site="cloud",member="c1"}'
        values: 1x4 0x12 1x50
      - {series: 'ha_service_up{service="postgres",scope="b"}', values: 1x50}
      - {series: 'postgres_ha_expected_members{pg_cluster="b",target_site="cloud"}', values: 2x50}
      - series: 'postgres_ha_member_up{pg_cluster="b",target_site="cloud",member="c1"}'
        values: 0x50
      - series: 'postgres_ha_member_up{pg_cluster="b",target_site="cloud",member="c2"}'
        values: 1x50
      - {series: 'ha_service_up{service="postgres",scope="c"}', values: 1x50}
      - {series: 'postgres_ha_expected_members{pg_cluster="c",target_site="cloud"}', values: 1x50}
      - series: 'postgres_ha_member_up{pg_cluster="c",target_site="cloud",member="c1",instance="x"}'
        values: 0x50
      - series: 'postgres_ha_member_up{pg_cluster="c",target_site="cloud",member="c1",instance="y"}'
        values: 1x50
      - series: 'postgres_ha_replication_receiver_streaming{pg_cluster="c",target_site="cloud",member="c1",instance="y"}'
        values: 1x50
      - {series: 'ha_service_up{service="postgres",scope="d"}', values: 0x50}
      - {series: 'postgres_ha_expected_members{pg_cluster="d",target_site="cloud"}', values: 1x50}
      - series: 'postgres_ha_member_up{pg_cluster="d",target_site="cloud",member="c1"}'
        values: 0x50
      - {series: 'ha_service_up{service="postgres",scope="e"}', values: 1x50}
      - series: 'postgres_ha_member_up{pg_cluster="e",target_site="cloud",member="c1"}'
        values: 0x50
    alert_rule_test:
      - {eval_time: 165s, alertname: PostgresSiteWithoutStandby}
      - eval_time: 195s
        alertname: PostgresSiteWithoutStandby
        exp_alerts:
          - exp_labels: {pg_cluster: a, target_site: cloud, site: cloud, severity: critical,
                         priority: P1, component: postgres}
            exp_annotations:
              summary: "a: no member on site cloud follows the leader, 1 expected"
      - {eval_time: 7m, alertname: PostgresSiteWithoutStandby}

  - name: "PostgresReplicationLag: a standby that is delayed on purpose (recovery_min_apply_delay) is
      quiet while it lags by no more than that (a); b lags by more, c has a delay of 0"
    interval: 15s
    input_series:
      - {series: 'postgres_ha_replication_lag_objective_seconds{pg_cluster="p"}', values: 10x20}
      - {series: 'postgres_ha_member_up{pg_cluster="p",target_site="s",member="a"}', values: 1x20}
      - {series: 'postgres_ha_member_up{pg_cluster="p",target_site="s",member="b"}', values: 1x20}
      - {series: 'postgres_ha_member_up{pg_cluster="p",target_site="s",member="c"}', values: 1x20}
      - series: 'postgres_ha_replication_lag_seconds{pg_cluster="p",target_site="s",member="a"}'
        values: 3610x20
      - series: 'postgres_ha_replication_lag_seconds{pg_cluster="p",target_site="s",member="b"}'
        values: 3611x20
      - series: 'postgres_ha_replication_lag_seconds{pg_cluster="p",target_site="s",member="c"}'
        values: 11x20
      - {series: 'postgres_ha_replay_delay_seconds{pg_cluster="p",target_site="s",member="a"}', values: 3600x20}
      - {series: 'postgres_ha_replay_delay_seconds{pg_cluster="p",target_site="s",member="b"}', values: 3600x20}
      - {series: 'postgres_ha_replay_delay_seconds{pg_cluster="p",target_site="s",member="c"}', values: 0x20}
    promql_expr_test:
      - eval_time: 4m
        expr: 'count by (member) (ALERTS{alertname="PostgresReplicationLag",alertstate="firing"})'
        exp_samples: [{labels: '{member="b"}', value: 1}, {labels: '{member="c"}', value: 1}]

  - name: "PostgresReplicationLag: a broken standby is quiet only if it has no readers and another one keeps up"
    interval: 15s
    input_series:
      - {series: 'postgres_ha_replication_lag_objective_seconds{pg_cluster="p"}', values: 10x40}
      - {series: 'postgres_ha_replication_lag_seconds{pg_cluster="p",target_site="s",member="good"}', values: 0x40}
      - {series: 'postgres_ha_member_up{pg_cluster="p",target_site="s",member="good"}', values: 1x40}
      - {series: 'postgres_ha_replication_lag_seconds{pg_cluster="p",target_site="s",member="unused"}', values: 99x40}
      - {series: 'postgres_ha_member_up{pg_cluster="p",target_site="s",member="unused"}', values: 1x40}
      - {series: 'postgres_ha_replication_receiver_streaming{pg_cluster="p",target_site="s",member="unused"}', values: 1 0x40}
      - {series: 'postgres_ha_application_connections{pg_cluster="p",target_site="s",member="unused",application="Patroni heartbeat"}', values: 1x40}
      - {series: 'postgres_ha_replication_lag_seconds{pg_cluster="p",target_site="s",member="read"}', values: 99x40}
      - {series: 'postgres_ha_member_up{pg_cluster="p",target_site="s",member="read"}', values: 1x40}
      - {series: 'postgres_ha_replication_receiver_streaming{pg_cluster="p",target_site="s",member="read"}', values: 1 0x40}
      - {series: 'postgres_ha_application_connections{pg_cluster="p",target_site="s",member="read",application="Patroni heartbeat"}', values: 1x40}
      - {series: 'postgres_ha_replication_lag_seconds{pg_cluster="p",target_site="s",member="routed"}', values: 99x40}
      - {series: 'postgres_ha_member_up{pg_cluster="p",target_site="s",member="routed"}', values: 1x40}
      - {series: 'postgres_ha_replication_receiver_streaming{pg_cluster="p",target_site="s",member="routed"}', values: 1 0x40}
      - {series: 'postgres_ha_application_connections{pg_cluster="p",target_site="s",member="routed",application="Patroni heartbeat"}', values: 1x40}
      - {series: 'postgres_ha_replication_lag_seconds{pg_cluster="p",target_site="s",member="hidden"}', values: 99x40}
      - {series: 'postgres_ha_member_up{pg_cluster="p",target_site="s",member="hidden"}', values: 1x40}
      - {series: 'postgres_ha_replication_receiver_streaming{pg_cluster="p",target_site="s",member="hidden"}', values: 1 0x40}
      - {series: 'postgres_ha_replication_lag_seconds{pg_cluster="p",target_site="s",member="slow"}', values: 99x40}
      - {series: 'postgres_ha_member_up{pg_cluster="p",target_site="s",member="slow"}', values: 1x40}
      - {series: 'postgres_ha_replication_receiver_streaming{pg_cluster="p",target_site="s",member="slow"}', values: 1x40}
      - {series: 'postgres_ha_application_connections{pg_cluster="p",target_site="s",member="slow",application="Patroni heartbeat"}', values: 1x40}
      - {series: 'postgres_ha_replication_lag_seconds{pg_cluster="p",target_site="t",member="alone"}', values: 99x40}
      - {series: 'postgres_ha_member_up{pg_cluster="p",target_site="t",member="alone"}', values: 1x40}
      - {series: 'postgres_ha_replication_receiver_streaming{pg_cluster="p",target_site="t",member="alone"}', values: 1 0x40}
      - {series: 'postgres_ha_application_connections{pg_cluster="p",target_site="t",member="alone",application="Patroni heartbeat"}', values: 1x40}
      - {series: 'postgres_ha_application_connections{pg_cluster="p",target_site="s",member="read",application=""}', values: 1 stale}
      - {series: 'postgres_ha_route_sessions_total{pg_cluster="p",target_site="s",member="routed",route="ro"}', values: 0+3x40}
    promql_expr_test:
      - eval_time: 5m
        expr: 'count by (member) (ALERTS{alertname="PostgresReplicationLag",alertstate="firing"})'
        exp_samples:
          - {labels: '{member="read"}', value: 1}
          - {labels: '{member="routed"}', value: 1}
          - {labels: '{member="hidden"}', value: 1}
          - {labels: '{member="slow"}', value: 1}
          - {labels: '{member="alone"}', value: 1}

  - name: "PostgresReplicationLag: also where one scrape a minute comes late"
    interval: 75s
    input_series:
      - {series: 'postgres_ha_replication_lag_objective_seconds{pg_cluster="p"}', values: 10x9}
      - series: 'postgres_ha_replication_lag_seconds{pg_cluster="p",target_site="s",member="a"}'
        values: 60x9
      - {series: 'postgres_ha_member_up{pg_cluster="p",target_site="s",member="a"}', values: 1x9}
    promql_expr_test:
      - eval_time: 90s
        expr: 'count by (member) (ALERTS{alertname="PostgresReplicationLag",alertstate="firing"})'
        exp_samples: [{labels: '{member="a"}', value: 1}]

  - name: "PostgresReplicationLag: quiet if another observer sees the standby stream; the lag is not known
      then"
    interval: 15s
    input_series:
      - {series: 'postgres_ha_replication_lag_objective_seconds{pg_cluster="p"}', values: 10x40}
      - series: 'postgres_ha_replication_lag_seconds{pg_cluster="p",target_site="s",member="a",instance="x"}'
        values: 0+15x40
      - series: 'postgres_ha_member_up{pg_cluster="p",target_site="s",member="a",instance="x"}'
        values: 0x40
      - series: 'postgres_ha_member_up{pg_cluster="p",target_site="s",member="a",instance="y"}'
        values: 1x40
      - series: 'postgres_ha_replication_receiver_streaming{pg_cluster="p",target_site="s",member="a",instance="y"}'
        values: 1x40
    alert_rule_test:
      - {eval_time: 5m, alertname: PostgresReplicationLag}

  - name: "A standby that is fed from the archive (a) follows: PostgresReplicationLag and
      PostgresSiteWithoutStandby are quiet. Not so b, whose stream broke, and c, which led before"
    interval: 15s
    input_series:
      - {series: 'postgres_ha_replication_lag_objective_seconds{pg_cluster="p"}', values: 10x40}
      - {series: 'ha_service_up{service="postgres",scope="p"}', values: 1x40}
      - {series: 'postgres_ha_expected_members{pg_cluster="p",target_site="a"}', values: 1x40}
      - {series: 'postgres_ha_expected_members{pg_cluster="p",target_site="b"}', values: 1x40}
      - {series: 'postgres_ha_expected_members{pg_cluster="p",target_site="c"}', values: 1x40}
      - {series: 'postgres_ha_member_up{pg_cluster="p",target_site="a",member="a"}', values: 1x40}
      - {series: 'postgres_ha_member_up{pg_cluster="p",target_site="b",member="b"}', values: 1x40}
      - {series: 'postgres_ha_member_up{pg_cluster="p",target_site="c",member="c"}', values: 1x40}
      - series: 'postgres_ha_member_writable{pg_cluster="p",target_site="a",member="a"}'
        values: 0x40
      - series: 'postgres_ha_member_writable{pg_cluster="p",target_site="c",member="c"}'
        values: 1x4 0x36
      - series: 'postgres_ha_replication_receiver_streaming{pg_cluster="p",target_site="a",member="a"}'
        values: 0x40
      - series: 'postgres_ha_replication_receiver_streaming{pg_cluster="p",target_site="b",member="b"}'
        values: 1x4 0x36
      - series: 'postgres_ha_replication_receiver_streaming{pg_cluster="p",target_site="c",member="c"}'
        values: _x5 0x36
      - series: 'postgres_ha_replication_lag_seconds{pg_cluster="p",target_site="a",member="a"}'
        values: 0+15x40
      - series: 'postgres_ha_replication_lag_seconds{pg_cluster="p",target_site="b",member="b"}'
        values: 0+15x40
      - series: 'postgres_ha_replication_lag_seconds{pg_cluster="p",target_site="c",member="c"}'
        values: 0+15x40
    promql_expr_test:
      - eval_time: 5m
        expr: 'count by (site) (ALERTS{alertname="PostgresReplicationLag",alertstate="firing"})'
      - eval_time: 5m
        expr: 'count by (site) (ALERTS{alertname="PostgresSiteWithoutStandby",alertstate="firing"})'
        exp_samples: [{labels: '{site="b"}', value: 1}, {labels: '{site="c"}', value: 1}]

  - name: "PostgresReplicationLag: fires for b and c of the previous test if PostgresSiteWithoutStandby is left out"
    interval: 15s
    input_series:
      - {series: 'postgres_ha_replication_lag_objective_seconds{pg_cluster="p"}', values: 10x40}
      - {series: 'ha_service_up{service="postgres",scope="p"}', values: 1x40}
      - {series: 'postgres_ha_expected_members{pg_cluster="p",target_site="a"}', values: 1x40}
      - {series: 'postgres_ha_expected_members{pg_cluster="p",target_site="b"}', values: 1x40}
      - {series: 'postgres_ha_expected_members{pg_cluster="p",target_site="c"}', values: 1x40}
      - {series: 'postgres_ha_member_up{pg_cluster="p",target_site="a",member="a"}', values: 1x40}
      - {series: 'postgres_ha_member_up{pg_cluster="p",target_site="b",member="b"}', values: 1x40}
      - {series: 'postgres_ha_member_up{pg_cluster="p",target_site="c",member="c"}', values: 1x40}
      - series: 'postgres_ha_member_writable{pg_cluster="p",target_site="a",member="a"}'
        values: 0x40
      - series: 'postgres_ha_member_writable{pg_cluster="p",target_site="c",member="c"}'
        values: 1x4 0x36
      - series: 'postgres_ha_replication_receiver_streaming{pg_cluster="p",target_site="a",member="a"}'
        values: 0x40
      - series: 'postgres_ha_replication_receiver_streaming{pg_cluster="p",target_site="b",member="b"}'
        values: 1x4 0x36
      - series: 'postgres_ha_replication_receiver_streaming{pg_cluster="p",target_site="c",member="c"}'
        values: _x5 0x36
      - series: 'postgres_ha_replication_lag_seconds{pg_cluster="p",target_site="a",member="a"}'
        values: 0+15x40
      - series: 'postgres_ha_replication_lag_seconds{pg_cluster="p",target_site="b",member="b"}'
        values: 0+15x40
      - series: 'postgres_ha_replication_lag_seconds{pg_cluster="p",target_site="c",member="c"}'
        values: 0+15x40
    promql_expr_test:
      - eval_time: 5m
        expr: 'count by (site) (ALERTS{alertname="PostgresReplicationLag",alertstate="firing"})'
        exp_samples: [{labels: '{site="b"}', value: 1}, {labels: '{site="c"}', value: 1}]

  - name: "PostgresSiteWithoutStandby: quiet if the leader streams to the member that no observer reaches;
      that one is PostgresStandbyMissing"
    interval: 15s
    input_series:
      - {series: 'ha_service_up{service="postgres",scope="p"}', values: 1x40}
      - {series: 'postgres_ha_expected_members{pg_cluster="p",target_site="cloud"}', values: 1x40}
      - {series: 'postgres_ha_member_up{pg_cluster="p",target_site="cloud",member="c1"}', values: 0x40}
      - series: 'postgres_ha_replication_sender_state{pg_cluster="p",target_site="s",member="m1",standby="c1",state="streaming"}'
        values: 1x40
    alert_rule_test:
      - {eval_time: 5m, alertname: PostgresSiteWithoutStandby}
    promql_expr_test:
      - eval_time: 5m
        expr: 'count by (site) (ALERTS{alertname="PostgresStandbyMissing",alertstate="firing"})'
        exp_samples: [{labels: '{site="cloud"}', value: 1}]

  - name: "PostgresSiteWithoutStandby: quiet if the standby returned while Prometheus restarted"
    interval: 15s
    input_series:
      - {series: 'postgres:sites_without_standby{pg_cluster="a",target_site="cloud"}', values: 1 _x20}
      - {series: 'ha_service_up{service="postgres",scope="a"}', values: 1x20}
      - {series: 'postgres_ha_expected_members{pg_cluster="a",target_site="cloud"}', values: 1x20}
      - {series: 'postgres_ha_member_up{pg_cluster="a",target_site="cloud",member="pg3"}', values: 1x20}
    alert_rule_test:
      - {eval_time: 3m, alertname: PostgresSiteWithoutStandby}

  - name: "PostgresSiteWithoutStandby and PostgresRpoAtRisk: quiet for a, whose exporter cannot reach a standby that is streamed to; the
      exporter of b declares both, and that site had the leader before"
    interval: 15s
    input_series:
      - {series: 'ha_service_up{service="postgres",scope="a"}', values: 1x30}
      - {series: 'ha_rpo_objective_seconds{service="postgres",scope="a"}', values: 300x30}
      - {series: 'postgres_ha_expected_members{pg_cluster="a",target_site="far"}', values: 2x30}
      - {series: 'postgres_ha_member_up{pg_cluster="a",target_site="far",member="m1"}', values: 0x30}
      - {series: 'postgres_ha_prospective_loss_seconds{pg_cluster="a",target_site="far",member="m2"}', values: 400x30}
      - series: 'ha_cause_level_info{service="postgres",scope="a",who="m1",is="expired",cause_alert="PostgresStandbyMissing"}'
        values: 1x30
      - {series: 'ha_service_up{service="postgres",scope="b"}', values: 1x30}
      - {series: 'ha_rpo_objective_seconds{service="postgres",scope="b"}', values: 300x30}
      - {series: 'postgres_ha_expected_members{pg_cluster="b",target_site="far"}', values: 2x30}
      - {series: 'postgres_ha_member_up{pg_cluster="b",target_site="far",member="m1"}', values: 0x30}
      - {series: 'postgres_ha_prospective_loss_seconds{pg_cluster="b",target_site="far",member="m2"}', values: 400x30}
      - series: 'ha_cause_level_info{service="postgres",scope="b",who="m1",is="expired",cause_alert="PostgresStandbyMissing"}'
        values: 1x30
      - {series: 'ha_cause_level_info{service="postgres",scope="b",cause_alert="PostgresRpoAtRisk"}', values: 1x30}
      - {series: 'ha_cause_level_info{service="postgres",scope="b",cause_alert="PostgresSiteWithoutStandby"}', values: 1x30}
    alert_rule_test:
      - eval_time: 5m
        alertname: PostgresSiteWithoutStandby
        exp_alerts:
          - exp_labels: {pg_cluster: b, target_site: far, site: far, severity: critical, priority: P1, component: postgres}
            exp_annotations:
              summary: "b: no member on site far follows the leader, 2 expected"
      - eval_time: 5m
        alertname: PostgresStandbyMissing
        exp_alerts:
          - exp_labels: {pg_cluster: a, target_site: far, site: far, severity: warning, priority: P2, component: postgres}
            exp_annotations:
              summary: "a: 2 members are missing on site far; m1: expired"
    promql_expr_test:
      - eval_time: 5m
        expr: 'count by (pg_cluster) (ALERTS{alertname="PostgresRpoAtRisk",alertstate="firing"})'

  - name: "PostgresRpoAtRisk: fires for b of the previous test if PostgresSiteWithoutStandby is left out"
    interval: 15s
    input_series:
      - {series: 'ha_service_up{service="postgres",scope="a"}', values: 1x30}
      - {series: 'ha_rpo_objective_seconds{service="postgres",scope="a"}', values: 300x30}
      - {series: 'postgres_ha_expected_members{pg_cluster="a",target_site="far"}', values: 2x30}
      - {series: 'postgres_ha_member_up{pg_cluster="a",target_site="far",member="m1"}', values: 0x30}
      - {series: 'postgres_ha_prospective_loss_seconds{pg_cluster="a",target_site="far",member="m2"}', values: 400x30}
      - series: 'ha_cause_level_info{service="postgres",scope="a",who="m1",is="expired",cause_alert="PostgresStandbyMissing"}'
        values: 1x30
      - {series: 'ha_service_up{service="postgres",scope="b"}', values: 1x30}
      - {series: 'ha_rpo_objective_seconds{service="postgres",scope="b"}', values: 300x30}
      - {series: 'postgres_ha_expected_members{pg_cluster="b",target_site="far"}', values: 2x30}
      - {series: 'postgres_ha_member_up{pg_cluster="b",target_site="far",member="m1"}', values: 0x30}
      - {series: 'postgres_ha_prospective_loss_seconds{pg_cluster="b",target_site="far",member="m2"}', values: 400x30}
      - series: 'ha_cause_level_info{service="postgres",scope="b",who="m1",is="expired",cause_alert="PostgresStandbyMissing"}'
        values: 1x30
      - {series: 'ha_cause_level_info{service="postgres",scope="b",cause_alert="PostgresRpoAtRisk"}', values: 1x30}
      - {series: 'ha_cause_level_info{service="postgres",scope="b",cause_alert="PostgresSiteWithoutStandby"}', values: 1x30}
    promql_expr_test:
      - eval_time: 5m
        expr: 'count by (pg_cluster) (ALERTS{alertname="PostgresRpoAtRisk",alertstate="firing"})'
        exp_samples: [{labels: '{pg_cluster="b"}', value: 1}]

