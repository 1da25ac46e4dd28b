# Evidence on what the Redis nodes say of themselves.
rule_files: [../../alerts/redis-sentinel.yml, addresses.rules]
evaluation_interval: 15s
tests:
  - name: "RedisAofWriteFailing: fires after 90 s, with the name of its replication set; b another
      observer sees it well, c for one scrape, d missing, e leftovers, f an old error of an AOF
      that is off are quiet; resolves"
    interval: 15s
    input_series:
      - {series: 'redis_sentinel_node_up{master_name="m",node="a",instance="x"}', values: 1x60}
      - {series: 'redis_sentinel_node_up{master_name="m",node="a",instance="y"}', values: 1x60}
      - series: 'redis_sentinel_persistence_aof_write_ok{node="a",instance="x"}'
        values: 0x8 1x40
      - series: 'redis_sentinel_persistence_aof_write_ok{node="a",instance="y"}'
        values: 0x8 1x40
      - {series: 'redis_sentinel_node_up{master_name="m",node="b",instance="x"}', values: 1x60}
      - {series: 'redis_sentinel_node_up{master_name="m",node="b",instance="y"}', values: 1x60}
      - {series: 'redis_sentinel_persistence_aof_write_ok{node="b",instance="x"}', values: 0x45}
      - {series: 'redis_sentinel_persistence_aof_write_ok{node="b",instance="y"}', values: 1x45}
      - {series: 'redis_sentinel_node_up{master_name="m",node="c"}', values: 1x60}
      - {series: 'redis_sentinel_persistence_aof_write_ok{node="c"}', values: 0x1 1x40}
      - {series: 'redis_sentinel_node_up{master_name="m",node="d"}', values: 1x60}
      - {series: 'redis_sentinel_node_up{master_name="m",node="e"}', values: 1x60}
      - {series: 'redis_sentinel_persistence_aof_write_ok{node="e"}', values: 0 _x48}
      - {series: 'redis_sentinel_node_up{master_name="m",node="f"}', values: 1x60}
      - {series: 'redis_sentinel_persistence_aof_write_ok{node="f"}', values: 0x45}
      - {series: 'redis_sentinel_persistence_aof_enabled{node="f"}', values: 0x45}
      - {series: 'redis_sentinel_persistence_aof_enabled{node="a"}', values: 1x45}
    alert_rule_test:
      - {eval_time: 75s, alertname: RedisAofWriteFailing}
      - eval_time: 90s
        alertname: RedisAofWriteFailing
        exp_alerts:
          - exp_labels: {master_name: m, node: a, severity: critical, priority: P1,
                         component: redis, site: all}
            exp_annotations:
              summary: "m/a: cannot write its append-only file"
      - {eval_time: 5m, alertname: RedisAofWriteFailing}
    promql_expr_test:
      - eval_time: 105s
        expr: 'count by (node) (ALERTS{alertname="RedisAofWriteFailing",alertstate="firing"})'
        exp_samples: [{labels: '{node="a"}', value: 1}]
      - eval_time: 3m
        expr: 'count by (node) (ALERTS{alertname="RedisAofWriteFailing",alertstate="firing"})'
        exp_samples: [{labels: '{node="a"}', value: 1}]

  - name: "RedisWritesRefused: fires when it lasts for 4 min, for two observers once; b a handful
      in a failover, c errors that have alerts of their own, d long ago, e missing are quiet; resolves"
    interval: 15s
    input_series:
      - {series: 'redis_sentinel_node_up{master_name="m",node="a",instance="x"}', values: 1x60}
      - {series: 'redis_sentinel_node_up{master_name="m",node="a",instance="y"}', values: 1x60}
      - series: 'redis_sentinel_node_errors_total{node="a",error="OOM",instance="x"}'
        values: 0x2 30+30x20 630x40
      - series: 'redis_sentinel_node_errors_total{node="a",error="OOM",instance="y"}'
        values: 0x2 30+30x20 630x40
      - {series: 'redis_sentinel_node_up{master_name="m",node="b"}', values: 1x60}
      - series: 'redis_sentinel_node_errors_total{node="b",error="NOREPLICAS"}'
        values: 0x2 50x60
      - {series: 'redis_sentinel_node_up{master_name="m",node="c"}', values: 1x60}
      - {series: 'redis_sentinel_node_errors_total{node="c",error="ERR"}', values: 0+30x60}
      - {series: 'redis_sentinel_node_errors_total{node="c",error="READONLY"}', values: 0+30x60}
      - {series: 'redis_sentinel_node_errors_total{node="c",error="MISCONF"}', values: 0+30x60}
      - {series: 'redis_sentinel_node_up{master_name="m",node="d"}', values: 1x60}
      - {series: 'redis_sentinel_node_errors_total{node="d",error="OOM"}', values: 99x60}
      - {series: 'redis_sentinel_node_up{master_name="m",node="e"}', values: 1x60}
    alert_rule_test:
      - {eval_time: 270s, alertname: RedisWritesRefused}
      - eval_time: 285s
        alertname: RedisWritesRefused
        exp_alerts:
          - exp_labels: {master_name: m, node: a, error: OOM, severity: critical,
                         priority: P1, component: redis, site: all}
            exp_annotations:
              summary: "m/a: refused writes with OOM 360 times in the last three minutes"
      - {eval_time: 11m, alertname: RedisWritesRefused}

  - name: "RedisReadOnlyErrors: fires when clients stay on the old master for 4 min, for two
      observers once; b the usual ones after a failover, c other errors, d missing are quiet;
      resolves"
    interval: 15s
    input_series:
      - {series: 'redis_sentinel_node_up{master_name="m",node="a",instance="x"}', values: 1x60}
      - {series: 'redis_sentinel_node_up{master_name="m",node="a",instance="y"}', values: 1x60}
      - series: 'redis_sentinel_node_errors_total{node="a",error="READONLY",instance="x"}'
        values: 0x2 15+15x20 315x40
      - series: 'redis_sentinel_node_errors_total{node="a",error="READONLY",instance="y"}'
        values: 0x2 15+15x20 315x40
      - {series: 'redis_sentinel_node_up{master_name="m",node="b"}', values: 1x60}
      - series: 'redis_sentinel_node_errors_total{node="b",error="READONLY"}'
        values: 0x2 30 60x60
      - {series: 'redis_sentinel_node_up{master_name="m",node="c"}', values: 1x60}
      - {series: 'redis_sentinel_node_errors_total{node="c",error="MISCONF"}', values: 0+30x60}
      - {series: 'redis_sentinel_node_up{master_name="m",node="d"}', values: 1x60}
    alert_rule_test:
      - {eval_time: 270s, alertname: RedisReadOnlyErrors}
      - eval_time: 285s
        alertname: RedisReadOnlyErrors
        exp_alerts:
          - exp_labels: {master_name: m, node: a, error: READONLY, severity: critical,
                         priority: P1, component: redis, site: all}
            exp_annotations:
              summary: >-
                m/a: clients tried to write to this replica 180 times in the last three minutes
      - {eval_time: 11m, alertname: RedisReadOnlyErrors}

  - name: "RedisClientsRefused: fires when the master has refused clients for 2 min, for two observers once; b a
      health check, c a replica, d missing, e whose replica cannot follow are quiet; resolves"
    interval: 15s
    input_series:
      - {series: 'redis_sentinel_node_up{master_name="m",node="a",instance="x"}', values: 1x60}
      - {series: 'redis_sentinel_node_up{master_name="m",node="a",instance="y"}', values: 1x60}
      - {series: 'ha_active{service="redis",scope="m",holder="a",instance="x"}', values: 1x60}
      - {series: 'ha_active{service="redis",scope="m",holder="a",instance="y"}', values: 1x60}
      - {series: 'ha_active{service="redis",scope="m",holder="c",instance="x"}', values: 0x60}
      - series: 'redis_sentinel_node_errors_total{node="a",error="WRONGPASS",instance="x"}'
        values: 0x14 15+15x20 315x40
      - series: 'redis_sentinel_node_errors_total{node="a",error="WRONGPASS",instance="y"}'
        values: 0x14 15+15x20 315x40
      - {series: 'redis_sentinel_rejections_harmful{master_name="m",node="a",kind="clients",instance="x"}', values: 1x60}
      - {series: 'redis_sentinel_rejections_harmful{master_name="m",node="c",kind="clients"}', values: 1x60}
      - {series: 'redis_sentinel_node_up{master_name="n",node="b"}', values: 1x60}
      - {series: 'ha_active{service="redis",scope="n",holder="b"}', values: 1x60}
      - {series: 'redis_sentinel_node_errors_total{node="b",error="NOAUTH"}', values: 0+1x60}
      - {series: 'redis_sentinel_rejections_harmful{master_name="n",node="b",kind="clients"}', values: 0x60}
      - {series: 'redis_sentinel_node_up{master_name="m",node="c"}', values: 1x60}
      - {series: 'redis_sentinel_node_errors_total{node="c",error="NOPERM"}', values: 0+30x60}
      - {series: 'redis_sentinel_node_up{master_name="m",node="d"}', values: 1x60}
      - {series: 'redis_sentinel_node_up{master_name="o",node="e"}', values: 1x60}
      - {series: 'ha_active{service="redis",scope="o",holder="e"}', values: 1x60}
      - {series: 'redis_sentinel_node_errors_total{node="e",error="NOAUTH"}', values: 0+30x60}
      - {series: 'redis_sentinel_rejections_harmful{master_name="o",node="e",kind="clients"}', values: 0x60}
      - {series: 'redis_sentinel_replication_link_up{master_name="o",node="f"}', values: 0x60}
    alert_rule_test:
      - {eval_time: 345s, alertname: RedisClientsRefused}
      - eval_time: 465s
        alertname: RedisClientsRefused
        exp_alerts:
          - exp_labels: {master_name: m, node: a, error: WRONGPASS, severity: critical,
                         priority: P1, component: redis, site: all}
            exp_annotations:
              summary: >-
                m/a: the master refused clients with WRONGPASS 180 times in the last three minutes
      - {eval_time: 16m, alertname: RedisClientsRefused}

  - name: "RedisCanaryFailing: fires when it failed for a minute of three; b another observer can
      write, c for a moment, d no master at all, e missing, f an observer that does not see the master
      either are quiet; resolves"
    interval: 15s
    input_series:
      - {series: 'ha_service_up{service="redis",scope="a",instance="x"}', values: 1x60}
      - {series: 'ha_service_up{service="redis",scope="a",instance="y"}', values: 1x60}
      - {series: 'ha_service_up{service="redis",scope="b",instance="x"}', values: 1x60}
      - {series: 'ha_service_up{service="redis",scope="b",instance="y"}', values: 1x60}
      - {series: 'ha_service_up{service="redis",scope="f",instance="x"}', values: 0x60}
      - {series: 'ha_service_up{service="redis",scope="f",instance="y"}', values: 1x60}
      - series: 'redis_sentinel_canary_unavailable_seconds_total{master_name="f",instance="x"}'
        values: 0+15x60
      - {series: 'ha_service_up{service="redis",scope="c"}', values: 1x60}
      - {series: 'ha_service_up{service="redis",scope="d"}', values: 0x60}
      - {series: 'ha_service_up{service="redis",scope="e"}', values: 1x60}
      - series: 'redis_sentinel_canary_unavailable_seconds_total{master_name="a",instance="x"}'
        values: 0 0+15x12 180x40
      - series: 'redis_sentinel_canary_unavailable_seconds_total{master_name="a",instance="y"}'
        values: 0 0+15x12 180x40
      - series: 'redis_sentinel_canary_unavailable_seconds_total{master_name="b",instance="x"}'
        values: 0+15x60
      - series: 'redis_sentinel_canary_unavailable_seconds_total{master_name="b",instance="y"}'
        values: 0x60
      - series: 'redis_sentinel_canary_unavailable_seconds_total{master_name="c"}'
        values: 0 30x60
      - series: 'redis_sentinel_canary_unavailable_seconds_total{master_name="d"}'
        values: 0+15x60
    alert_rule_test:
      - {eval_time: 75s, alertname: RedisCanaryFailing}
      - eval_time: 90s
        alertname: RedisCanaryFailing
        exp_alerts:
          - exp_labels: {master_name: a, severity: critical, priority: P1, component: redis,
                         site: all}
            exp_annotations:
              summary: >-
                a: the master looks healthy, but test writes failed for 1m 15s of the last three
                minutes
      - {eval_time: 8m, alertname: RedisCanaryFailing}

  - name: "RedisPersistenceOff: no append-only file (a), no snapshot for hours (b), neither (c)
      fire after 5 min, as promised, for two observers once; d another promise, e a recent
      snapshot, f nothing to save, g nothing promised, h missing are quiet; resolves"
    interval: 15s
    input_series:
      - {series: 'redis_sentinel_node_up{master_name="a",node="na"}', values: 1x60}
      - {series: 'redis_sentinel_node_up{master_name="b",node="nb"}', values: 1x60}
      - {series: 'redis_sentinel_node_up{master_name="c",node="nc"}', values: 1x60}
      - {series: 'redis_sentinel_node_up{master_name="d",node="nd"}', values: 1x60}
      - {series: 'redis_sentinel_node_up{master_name="e",node="ne"}', values: 1x60}
      - {series: 'redis_sentinel_node_up{master_name="f",node="nf"}', values: 1x60}
      - {series: 'redis_sentinel_node_up{master_name="g",node="ng"}', values: 1x60}
      - {series: 'redis_sentinel_node_up{master_name="h",node="nh"}', values: 1x60}
      - {series: 'redis_sentinel_node_up{master_name="a",node="na",instance="x"}', values: 1x60}
      - series: 'redis_sentinel_expected_persistence{master_name="a",kind="aof",instance="x"}'
        values: 1x60
      - series: 'redis_sentinel_expected_persistence{master_name="a",kind="aof",instance="y"}'
        values: 1x60
      - series: 'redis_sentinel_expected_persistence{master_name="a",kind="any",instance="x"}'
        values: 0x60
      - series: 'redis_sentinel_persistence_aof_enabled{node="na",instance="x"}'
        values: 0x25 1x40
      - series: 'redis_sentinel_persistence_aof_enabled{node="na",instance="y"}'
        values: 0x25 1x40
      - {series: 'redis_sentinel_expected_persistence{master_name="b",kind="rdb"}', values: 1x60}
      - {series: 'redis_sentinel_persistence_aof_enabled{node="nb"}', values: 1x60}
      - {series: 'redis_sentinel_persistence_unsaved_changes{node="nb"}', values: 9x25 0x40}
      - series: 'redis_sentinel_persistence_rdb_last_save_timestamp_seconds{node="nb"}'
        values: -9000x60
      - {series: 'redis_sentinel_expected_persistence{master_name="c",kind="any"}', values: 1x60}
      - {series: 'redis_sentinel_persistence_aof_enabled{node="nc"}', values: 0x60}
      - {series: 'redis_sentinel_persistence_unsaved_changes{node="nc"}', values: 9x60}
      - series: 'redis_sentinel_persistence_rdb_last_save_timestamp_seconds{node="nc"}'
        values: -9000x25 300x40
      - {series: 'redis_sentinel_expected_persistence{master_name="d",kind="any"}', values: 1x60}
      - {series: 'redis_sentinel_persistence_aof_enabled{node="nd"}', values: 1x60}
      - {series: 'redis_sentinel_persistence_unsaved_changes{node="nd"}', values: 9x60}
      - series: 'redis_sentinel_persistence_rdb_last_save_timestamp_seconds{node="nd"}'
        values: -9000x60
      - {series: 'redis_sentinel_expected_persistence{master_name="e",kind="any"}', values: 1x60}
      - {series: 'redis_sentinel_persistence_aof_enabled{node="ne"}', values: 0x60}
      - {series: 'redis_sentinel_persistence_unsaved_changes{node="ne"}', values: 9x60}
      - series: 'redis_sentinel_persistence_rdb_last_save_timestamp_seconds{node="ne"}'
        values: -6000x60
      - {series: 'redis_sentinel_expected_persistence{master_name="f",kind="rdb"}', values: 1x60}
      - {series: 'redis_sentinel_persistence_aof_enabled{node="nf"}', values: 0x60}
      - {series: 'redis_sentinel_persistence_unsaved_changes{node="nf"}', values: 0x60}
      - series: 'redis_sentinel_persistence_rdb_last_save_timestamp_seconds{node="nf"}'
        values: -9000x60
      - {series: 'redis_sentinel_expected_persistence{master_name="g",kind="none"}', values: 1x60}
      - {series: 'redis_sentinel_expected_persistence{master_name="g",kind="aof"}', values: 0x60}
      - {series: 'redis_sentinel_persistence_aof_enabled{node="ng"}', values: 0x60}
      - {series: 'redis_sentinel_persistence_unsaved_changes{node="ng"}', values: 9x60}
      - series: 'redis_sentinel_persistence_rdb_last_save_timestamp_seconds{node="ng"}'
        values: -9000x60
      - {series: 'redis_sentinel_expected_persistence{master_name="h",kind="aof"}', values: 1x60}
    alert_rule_test:
      - {eval_time: 285s, alertname: RedisPersistenceOff}
      - eval_time: 300s
        alertname: RedisPersistenceOff
        exp_alerts:
          - exp_labels: {master_name: a, node: na, kind: aof, severity: critical, priority: P1,
                         component: redis, site: all}
            exp_annotations:
              summary: "a/na: does not save its data (expected persistence: aof)"
          - exp_labels: {master_name: b, node: nb, kind: rdb, severity: critical, priority: P1,
                         component: redis, site: all}
            exp_annotations:
              summary: "b/nb: does not save its data (expected persistence: rdb)"
          - exp_labels: {master_name: c, node: nc, kind: any, severity: critical, priority: P1,
                         component: redis, site: all}
            exp_annotations:
              summary: "c/nc: does not save its data (expected persistence: any)"
      - {eval_time: 10m, alertname: RedisPersistenceOff}

  - name: "RedisPersistenceOff: replica b is never promoted, and needs no persistence"
    interval: 15s
    input_series:
      - {series: 'redis_sentinel_expected_persistence{master_name="m",kind="aof"}', values: 1x20}
      - {series: 'redis_sentinel_node_up{master_name="m",node="a"}', values: 1x20}
      - {series: 'redis_sentinel_persistence_aof_enabled{node="a"}', values: 0x20}
      - {series: 'redis_sentinel_node_replica_priority{node="a"}', values: 100x20}
      - {series: 'redis_sentinel_node_up{master_name="m",node="b"}', values: 1x20}
      - {series: 'redis_sentinel_persistence_aof_enabled{node="b"}', values: 0x20}
      - {series: 'redis_sentinel_node_replica_priority{node="b"}', values: 0x20}
    promql_expr_test:
      - eval_time: 2m
        expr: 'count by (node) (ALERTS{alertname="RedisPersistenceOff"})'
        exp_samples: [{labels: '{node="a"}', value: 1}]

  - name: "RedisAofWriteFailing, RedisPersistenceOff: a healthy node with the same address on another site hides nothing"
    interval: 15s
    input_series:
      - {series: 'redis_sentinel_node_up{master_name="a",node="n",instance="a"}', values: 1x20}
      - {series: 'redis_sentinel_expected_persistence{master_name="a",kind="aof",instance="a"}', values: 1x20}
      - {series: 'redis_sentinel_persistence_aof_enabled{node="n",instance="a"}', values: 1x20}
      - {series: 'redis_sentinel_persistence_aof_write_ok{node="n",instance="a"}', values: 0x20}
      - {series: 'redis_sentinel_node_up{master_name="b",node="n",instance="b"}', values: 1x20}
      - {series: 'redis_sentinel_expected_persistence{master_name="b",kind="aof",instance="b"}', values: 1x20}
      - {series: 'redis_sentinel_persistence_aof_enabled{node="n",instance="b"}', values: 0x20}
      - {series: 'redis_sentinel_persistence_aof_write_ok{node="n",instance="b"}', values: 1x20}
    promql_expr_test:
      - eval_time: 2m
        expr: 'count by (alertname, master_name) (ALERTS{alertname=~"RedisAofWriteFailing|RedisPersistenceOff"})'
        exp_samples:
          - {labels: '{alertname="RedisAofWriteFailing",master_name="a"}', value: 1}
          - {labels: '{alertname="RedisPersistenceOff",master_name="b"}', value: 1}
