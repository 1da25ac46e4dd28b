# Evidence on etcd, HAProxy and sessions.
rule_files: [../../alerts/postgres-ha.yml, addresses.rules]
evaluation_interval: 15s
tests:
  - name: "PostgresDcsWithoutQuorum: a fires after 90 s; b one healthy (boundary), c two observers,
      d missing, e a leftover are quiet; resolves"
    interval: 15s
    input_series:
      - {series: 'postgres_ha_etcd_up{pg_cluster="a",target_site="s",endpoint="1"}', values: 1x40}
      - series: 'postgres_ha_etcd_healthy{pg_cluster="a",target_site="s",endpoint="1"}'
        values: 0x8 1x40
      - {series: 'postgres_ha_etcd_up{pg_cluster="a",target_site="s",endpoint="2"}', values: 0x40}
      - {series: 'postgres_ha_etcd_endpoints{pg_cluster="a",target_site="s"}', values: 2x40}
      - {series: 'postgres_ha_etcd_up{pg_cluster="b",target_site="s",endpoint="1"}', values: 1x40}
      - series: 'postgres_ha_etcd_healthy{pg_cluster="b",target_site="s",endpoint="1"}'
        values: 1x40
      - {series: 'postgres_ha_etcd_up{pg_cluster="b",target_site="s",endpoint="2"}', values: 0x40}
      - series: 'postgres_ha_etcd_up{pg_cluster="c",target_site="s",endpoint="1",instance="x"}'
        values: 0x40
      - series: 'postgres_ha_etcd_up{pg_cluster="c",target_site="s",endpoint="1",instance="y"}'
        values: 1x40
      - series: 'postgres_ha_etcd_healthy{pg_cluster="c",target_site="s",endpoint="1",instance="y"}'
        values: 1x40
      - {series: 'postgres_ha_etcd_endpoints{pg_cluster="d",target_site="s"}', values: 3x40}
      - {series: 'postgres_ha_etcd_up{pg_cluster="e",target_site="s",endpoint="1"}', values: 0 _x40}
    alert_rule_test:
      - {eval_time: 75s, alertname: PostgresDcsWithoutQuorum}
      - eval_time: 90s
        alertname: PostgresDcsWithoutQuorum
        exp_alerts:
          - exp_labels: {pg_cluster: a, target_site: s, site: s, severity: critical, priority: P1,
                         component: postgres}
            exp_annotations:
              summary: "a: etcd on site s has no quorum"
      - {eval_time: 5m, alertname: PostgresDcsWithoutQuorum}

  - name: "PostgresDcsMemberDown: a fires after five minutes; b all healthy (boundary), c two observers,
      d missing, e none healthy are quiet; resolves"
    interval: 15s
    input_series:
      - {series: 'postgres_ha_etcd_up{pg_cluster="a",target_site="s",endpoint="1"}', values: 1x80}
      - series: 'postgres_ha_etcd_healthy{pg_cluster="a",target_site="s",endpoint="1"}'
        values: 1x80
      - series: 'postgres_ha_etcd_up{pg_cluster="a",target_site="s",endpoint="2"}'
        values: 0x22 1x80
      - series: 'postgres_ha_etcd_healthy{pg_cluster="a",target_site="s",endpoint="2"}'
        values: _x22 1x80
      - series: 'postgres_ha_etcd_endpoints{pg_cluster="a",target_site="s",instance="x"}'
        values: 2x80
      - series: 'postgres_ha_etcd_endpoints{pg_cluster="a",target_site="s",instance="y"}'
        values: 2x80
      - {series: 'postgres_ha_etcd_up{pg_cluster="b",target_site="s",endpoint="1"}', values: 1x80}
      - {series: 'postgres_ha_etcd_endpoints{pg_cluster="b",target_site="s"}', values: 1x80}
      - series: 'postgres_ha_etcd_up{pg_cluster="c",target_site="s",endpoint="1",instance="x"}'
        values: 0x80
      - series: 'postgres_ha_etcd_up{pg_cluster="c",target_site="s",endpoint="1",instance="y"}'
        values: 1x80
      - series: 'postgres_ha_etcd_up{pg_cluster="c",target_site="s",endpoint="2",instance="y"}'
        values: 1x80
      - {series: 'postgres_ha_etcd_endpoints{pg_cluster="c",target_site="s"}', values: 2x80}
      - {series: 'postgres_ha_etcd_endpoints{pg_cluster="d",target_site="s"}', values: 3x80}
      - {series: 'postgres_ha_etcd_up{pg_cluster="e",target_site="s",endpoint="1"}', values: 0x80}
      - {series: 'postgres_ha_etcd_endpoints{pg_cluster="e",target_site="s"}', values: 1x80}
    alert_rule_test:
      - {eval_time: 285s, alertname: PostgresDcsMemberDown}
      - eval_time: 5m
        alertname: PostgresDcsMemberDown
        exp_alerts:
          - exp_labels: {pg_cluster: a, target_site: s, site: s, severity: warning, priority: P2,
                         component: postgres}
            exp_annotations:
              summary: "a: 1 etcd member is unhealthy on site s"
      - {eval_time: 8m, alertname: PostgresDcsMemberDown}

  - name: "PostgresDcsWithoutQuorum: quiet while etcd answers no observer, but Patroni (a); not if Patroni
      lost it, too (b), or if one answers and cannot commit (c)"
    interval: 15s
    input_series:
      - {series: 'postgres_ha_etcd_up{pg_cluster="a",target_site="s",endpoint="1"}', values: 0x40}
      - series: 'postgres_ha_patroni_dcs_last_seen_timestamp_seconds{pg_cluster="a",target_site="s",member="m"}'
        values: -10+15x40
      - {series: 'postgres_ha_etcd_up{pg_cluster="b",target_site="s",endpoint="1"}', values: 0x40}
      - series: 'postgres_ha_patroni_dcs_last_seen_timestamp_seconds{pg_cluster="b",target_site="s",member="m"}'
        values: -10x40
      - {series: 'postgres_ha_etcd_up{pg_cluster="c",target_site="s",endpoint="1"}', values: 1x40}
      - {series: 'postgres_ha_etcd_healthy{pg_cluster="c",target_site="s",endpoint="1"}', values: 0x40}
      - series: 'postgres_ha_patroni_dcs_last_seen_timestamp_seconds{pg_cluster="c",target_site="s",member="m"}'
        values: -10+15x40
    promql_expr_test:
      - eval_time: 5m
        expr: 'count by (pg_cluster) (ALERTS{alertname="PostgresDcsWithoutQuorum",alertstate="firing"})'
        exp_samples: [{labels: '{pg_cluster="b"}', value: 1}, {labels: '{pg_cluster="c"}', value: 1}]
