# A page waits for another one that reports the same fault of a standby or of DNS.
rule_files: [../../alerts/postgres-ha.yml, ../../alerts/pihole.yml, addresses.rules]
evaluation_interval: 15s
tests:
  - name: "PostgresReplicationLag: quiet in a, where the same standby has already paged as no candidate for a failover"
    interval: 15s
    input_series:
      - {series: 'postgres_ha_replication_lag_seconds{pg_cluster="db",target_site="home",member="pg2",env="a"}', values: 60+15x16}
      - {series: 'postgres_ha_member_up{pg_cluster="db",target_site="home",member="pg2",env="a"}', values: 1x16}
      - {series: 'postgres_ha_replication_lag_objective_seconds{pg_cluster="db",env="a"}', values: 30x16}
      - {series: 'ALERTS{alertname="PostgresNoFailoverCandidate",alertstate="firing",pg_cluster="db",target_site="home",env="a"}', values: 1x16}
      - {series: 'postgres_ha_replication_lag_seconds{pg_cluster="db",target_site="home",member="pg2",env="b"}', values: 60+15x16}
      - {series: 'postgres_ha_member_up{pg_cluster="db",target_site="home",member="pg2",env="b"}', values: 1x16}
      - {series: 'postgres_ha_replication_lag_objective_seconds{pg_cluster="db",env="b"}', values: 30x16}
    promql_expr_test:
      - eval_time: 3m
        expr: 'group by (env) (ALERTS{alertname="PostgresReplicationLag",alertstate="firing"})'
        exp_samples: [{labels: '{env="b"}', value: 1}]

  - name: "PostgresNoFailoverCandidate: quiet if the standby is found to have diverged a minute later (a), or has failed with a loss
      of data (b); c has no such page"
    interval: 15s
    input_series:
      - {series: 'postgres_ha_patroni_failover_candidates{pg_cluster="db",target_site="home",env="a"}', values: 1x1 0x30}
      - {series: 'postgres_ha_member_writable{pg_cluster="db",target_site="home",member="pg1",env="a"}', values: 1x32}
      - {series: 'postgres_ha_expected_members{pg_cluster="db",target_site="home",env="a"}', values: 2x32}
      - {series: 'postgres_ha_member_ahead_bytes{pg_cluster="db",target_site="home",member="pg2",env="a"}', values: _x6 4096x26}
      - {series: 'postgres_ha_member_diverged{pg_cluster="db",target_site="home",member="pg2",env="a"}', values: 0x5 1x26}
      - {series: 'postgres_ha_patroni_failover_candidates{pg_cluster="db",target_site="home",env="b"}', values: 1x1 0x30}
      - {series: 'postgres_ha_member_writable{pg_cluster="db",target_site="home",member="pg1",env="b"}', values: 1x32}
      - {series: 'postgres_ha_expected_members{pg_cluster="db",target_site="home",env="b"}', values: 2x32}
      - {series: 'ALERTS{alertname="PostgresDataLost",alertstate="firing",pg_cluster="db",kind="failover",env="b"}', values: _x2 1x30}
      - {series: 'ALERTS_FOR_STATE{alertname="PostgresDataLost",pg_cluster="db",kind="failover",env="b"}', values: _x2 30x30}
      - {series: 'postgres_ha_patroni_failover_candidates{pg_cluster="db",target_site="home",env="c"}', values: 1x1 0x30}
      - {series: 'postgres_ha_member_writable{pg_cluster="db",target_site="home",member="pg1",env="c"}', values: 1x32}
      - {series: 'postgres_ha_expected_members{pg_cluster="db",target_site="home",env="c"}', values: 2x32}
      - {series: 'ha_service_up{service="postgres",scope="db",env="a"}', values: 1x32}
      - {series: 'ha_service_up{service="postgres",scope="db",env="b"}', values: 1x32}
    promql_expr_test:
      - eval_time: 7m
        expr: 'group by (env) (ALERTS{alertname="PostgresMemberDiverged",alertstate="firing"})'
        exp_samples: [{labels: '{env="a"}', value: 1}]
      - eval_time: 7m
        expr: 'group by (env) (max_over_time(ALERTS{alertname="PostgresNoFailoverCandidate",alertstate="firing"}[7m]))'
        exp_samples: [{labels: '{env="c"}', value: 1}]

  - name: "PostgresRpoAtRisk: a member that streams, but reports no prospective loss, does not vouch for its site"
    interval: 15s
    input_series:
      - {series: 'postgres_ha_prospective_loss_seconds{pg_cluster="db",target_site="cloud",member="pgc1",env="a"}', values: 100+15x12}
      - {series: 'postgres_ha_member_up{pg_cluster="db",target_site="cloud",member="pgc1",env="a"}', values: 1x12}
      - {series: 'postgres_ha_replication_receiver_streaming{pg_cluster="db",target_site="cloud",member="pgc2",env="a"}', values: 1x12}
      - {series: 'ha_rpo_objective_seconds{service="postgres",scope="db",env="a"}', values: 30x12}
    promql_expr_test:
      - eval_time: 2m
        expr: 'group by (env) (ALERTS{alertname="PostgresRpoAtRisk",alertstate="firing"})'
        exp_samples: [{labels: '{env="a"}', value: 1}]

  - name: "PiholesOftenDown: quiet while PiholesDown reports the latest outage, which continues (a) or has just ended (b); c has no
      such page"
    interval: 15s
    input_series:
      - {series: 'ha_service_up{service="dns",scope="all",env="a"}', values: 0x32}
      - {series: 'ha_downtime_ratio{service="dns",scope="all",env="a"}', values: _x24 0.6x8}
      - {series: 'ha_cause_level_info{service="dns",scope="all",cause_level="outage",cause_alert="PiholesOftenDown",env="a"}', values: _x24 1x8}
      - {series: 'ALERTS{alertname="PiholesDown",alertstate="firing",env="a"}', values: _x2 1x30}
      - {series: 'ALERTS_FOR_STATE{alertname="PiholesDown",env="a"}', values: _x2 30x30}
      - {series: 'ha_open_outage_seconds{service="dns",scope="all",env="a"}', values: 0+15x32}
      - {series: 'ha_since_last_failure_seconds{service="dns",scope="all",env="a"}', values: 0x32}
      - {series: 'ha_last_outage_seconds{service="dns",scope="all",env="a"}', values: 20x32}
      - {series: 'ha_service_up{service="dns",scope="all",env="b"}', values: 0x32}
      - {series: 'ha_downtime_ratio{service="dns",scope="all",env="b"}', values: _x24 0.6x8}
      - {series: 'ha_cause_level_info{service="dns",scope="all",cause_level="outage",cause_alert="PiholesOftenDown",env="b"}', values: _x24 1x8}
      - {series: 'ALERTS{alertname="PiholesDown",alertstate="firing",env="b"}', values: _x2 1x30}
      - {series: 'ALERTS_FOR_STATE{alertname="PiholesDown",env="b"}', values: _x2 30x30}
      - {series: 'ha_open_outage_seconds{service="dns",scope="all",env="b"}', values: 0+15x23 stale}
      - {series: 'ha_since_last_failure_seconds{service="dns",scope="all",env="b"}', values: 0x23 0+15x8}
      - {series: 'ha_last_outage_seconds{service="dns",scope="all",env="b"}', values: 20x23 360x8}
      - {series: 'ha_downtime_ratio{service="dns",scope="all",env="c"}', values: _x24 0.6x8}
      - {series: 'ha_cause_level_info{service="dns",scope="all",cause_level="outage",cause_alert="PiholesOftenDown",env="c"}', values: _x24 1x8}
      - {series: 'ha_open_outage_seconds{service="dns",scope="all",env="c"}', values: 0+15x23 stale}
      - {series: 'ha_since_last_failure_seconds{service="dns",scope="all",env="c"}', values: 0x23 0+15x8}
      - {series: 'ha_last_outage_seconds{service="dns",scope="all",env="c"}', values: 20x23 360x8}
    promql_expr_test:
      - eval_time: 7m
        expr: 'group by (env) (ALERTS{alertname="PiholesOftenDown",alertstate="firing"})'
        exp_samples: [{labels: '{env="c"}', value: 1}]

  - name: "PiholesOftenDown: the last failure dates the fault if the exporter reports no length of an outage"
    interval: 15s
    input_series:
      - {series: 'ha_service_up{service="dns",scope="all",env="a"}', values: 0x32}
      - {series: 'ha_downtime_ratio{service="dns",scope="all",env="a"}', values: _x24 0.6x8}
      - {series: 'ha_cause_level_info{service="dns",scope="all",cause_level="outage",cause_alert="PiholesOftenDown",env="a"}', values: _x24 1x8}
      - {series: 'ALERTS{alertname="PiholesDown",alertstate="firing",env="a"}', values: _x20 1x12}
      - {series: 'ALERTS_FOR_STATE{alertname="PiholesDown",env="a"}', values: _x20 300x12}
      - {series: 'ha_since_last_failure_seconds{service="dns",scope="all",env="a"}', values: _x22 0+15x10}
    promql_expr_test:
      - {eval_time: 7m, expr: 'max_over_time(ALERTS{alertname="PiholesOftenDown",alertstate="firing"}[420s])'}
