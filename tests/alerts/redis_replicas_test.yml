# Evidence on the replicas of a Redis master, and on what the Sentinels list.
rule_files: [../../alerts/redis-sentinel.yml, addresses.rules]
evaluation_interval: 15s
tests:
  - name: "RedisGhostSentinel: fires after 10 min, by the observer that sees it; b and e one that
      should be there is missing, c for less, d missing are quiet; resolves"
    interval: 15s
    input_series:
      - {series: 'redis_sentinel_expected_sentinels{master_name="a"}', values: 3x80}
      - {series: 'redis_sentinel_known_sentinels{master_name="a"}', values: 4x80}
      - {series: 'redis_sentinel_reachable_sentinels{master_name="a"}', values: 3x80}
      - {series: 'redis_sentinel_ghost_sentinels{master_name="a",instance="x"}', values: 1x45 0x35}
      - {series: 'redis_sentinel_ghost_sentinels{master_name="a",instance="y"}', values: 0x80}
      - {series: 'redis_sentinel_expected_sentinels{master_name="b"}', values: 4x80}
      - {series: 'redis_sentinel_known_sentinels{master_name="b"}', values: 4x80}
      - {series: 'redis_sentinel_reachable_sentinels{master_name="b"}', values: 3x80}
      - {series: 'redis_sentinel_ghost_sentinels{master_name="b"}', values: 1x80}
      - {series: 'redis_sentinel_ghost_sentinels{master_name="c"}', values: 1x39 0x40}
      - {series: 'redis_sentinel_known_sentinels{master_name="d"}', values: 3x80}
      - {series: 'redis_sentinel_known_sentinels{master_name="e"}', values: 4x80}
      - {series: 'redis_sentinel_reachable_sentinels{master_name="e"}', values: 3x80}
      - {series: 'redis_sentinel_ghost_sentinels{master_name="e"}', values: 1x45 0x35}
    alert_rule_test:
      - {eval_time: 585s, alertname: RedisGhostSentinel}
      - eval_time: 600s
        alertname: RedisGhostSentinel
        exp_alerts:
          - exp_labels: {master_name: a, severity: warning, priority: P2, component: redis,
                         site: all}
            exp_annotations:
              summary: "a: 1 Sentinel is unreachable, but still listed"
      - {eval_time: 15m, alertname: RedisGhostSentinel}

  - name: "RedisReplicaListWrong: ghosts and unknown ones fire after 10 min, seen by one of two
      observers; b and e one that should be there is
      missing, c for less, d missing are quiet; resolves"
    interval: 15s
    input_series:
      - {series: 'redis_sentinel_expected_replicas{master_name="a"}', values: 2x80}
      - {series: 'redis_sentinel_known_replicas{master_name="a"}', values: 3x80}
      - {series: 'redis_sentinel_replication_link_up{master_name="a",node="r2"}', values: 1x80}
      - {series: 'redis_sentinel_replication_link_up{master_name="a",node="r3"}', values: 1x80}
      - {series: 'redis_sentinel_ghost_replicas{master_name="a",instance="x"}', values: 1x45 0x35}
      - {series: 'redis_sentinel_ghost_replicas{master_name="a",instance="y"}', values: 0x80}
      - {series: 'redis_sentinel_unknown_replicas{master_name="a"}', values: 2x45 0x35}
      - {series: 'redis_sentinel_expected_replicas{master_name="b"}', values: 3x80}
      - {series: 'redis_sentinel_known_replicas{master_name="b"}', values: 3x80}
      - {series: 'redis_sentinel_replication_link_up{master_name="b",node="r2"}', values: 1x80}
      - {series: 'redis_sentinel_replication_link_up{master_name="b",node="r3"}', values: 1x80}
      - {series: 'redis_sentinel_ghost_replicas{master_name="b"}', values: 1x80}
      - {series: 'redis_sentinel_unknown_replicas{master_name="c"}', values: 1x39 0x40}
      - {series: 'redis_sentinel_ghost_replicas{master_name="c"}', values: 0x80}
      - {series: 'redis_sentinel_known_replicas{master_name="d"}', values: 0x80}
      - {series: 'redis_sentinel_known_replicas{master_name="e"}', values: 2x80}
      - {series: 'redis_sentinel_replication_link_up{master_name="e",node="r2"}', values: 1x80}
      - {series: 'redis_sentinel_ghost_replicas{master_name="e"}', values: 1x45 0x35}
    alert_rule_test:
      - {eval_time: 585s, alertname: RedisReplicaListWrong}
      - eval_time: 600s
        alertname: RedisReplicaListWrong
        exp_alerts:
          - exp_labels: {master_name: a, kind: ghost, severity: warning, priority: P2,
                         component: redis, site: all}
            exp_annotations:
              summary: "a: 1 ghost replica"
          - exp_labels: {master_name: a, kind: unknown, severity: warning, priority: P2,
                         component: redis, site: all}
            exp_annotations:
              summary: "a: 2 unknown replicas"
      - {eval_time: 15m, alertname: RedisReplicaListWrong}

  - name: "RedisReplicationLoop: fires after 90 s, seen by one of two observers; b for less, c
      missing, d leftovers are quiet; resolves"
    interval: 15s
    input_series:
      - {series: 'redis_sentinel_replication_loop{master_name="a",instance="x"}', values: 1x8 0x40}
      - {series: 'redis_sentinel_replication_loop{master_name="a",instance="y"}', values: 0x48}
      - {series: 'redis_sentinel_replication_loop{master_name="b"}', values: 1x3 0x40}
      - {series: 'redis_sentinel_known_replicas{master_name="c"}', values: 2x48}
      - {series: 'redis_sentinel_replication_loop{master_name="d"}', values: 1 _x48}
    alert_rule_test:
      - {eval_time: 75s, alertname: RedisReplicationLoop}
      - eval_time: 90s
        alertname: RedisReplicationLoop
        exp_alerts:
          - exp_labels: {master_name: a, severity: critical, priority: P1, component: redis,
                         site: all}
            exp_annotations:
              summary: "a: replication loop: some replicas follow each other instead of the master"
      - {eval_time: 5m, alertname: RedisReplicationLoop}
    promql_expr_test:
      - eval_time: 105s
        expr: 'count by (master_name) (ALERTS{alertname="RedisReplicationLoop",alertstate="firing"})'
        exp_samples: [{labels: '{master_name="a"}', value: 1}]

  - name: "RedisReplicationLag: fires after 90 s, by the observer that sees most; b boundary, c
      for less, d missing objective, e leftovers are quiet; resolves"
    interval: 15s
    input_series:
      - series: 'redis_sentinel_replication_lag_objective_bytes{master_name="a",instance="x"}'
        values: 1048576x48
      - series: 'redis_sentinel_replication_lag_objective_bytes{master_name="b",instance="x"}'
        values: 1048576x48
      - series: 'redis_sentinel_replication_lag_objective_bytes{master_name="c",instance="x"}'
        values: 1048576x48
      - series: 'redis_sentinel_replication_lag_objective_bytes{master_name="e",instance="x"}'
        values: 1048576x48
      - series: 'redis_sentinel_replication_lag_objective_bytes{master_name="a",instance="y"}'
        values: 1048576x48
      - series: 'redis_sentinel_replication_lag_bytes{master_name="a",node="r2",instance="x"}'
        values: 2097152x8 0x40
      - series: 'redis_sentinel_replication_lag_bytes{master_name="a",node="r2",instance="y"}'
        values: 0x48
      - series: 'redis_sentinel_replication_lag_bytes{master_name="a",node="r3",instance="x"}'
        values: 0x48
      - series: 'redis_sentinel_replication_lag_bytes{master_name="b",node="r2"}'
        values: 1048576x48
      - series: 'redis_sentinel_replication_lag_bytes{master_name="c",node="r2"}'
        values: 2097152x3 0x40
      - series: 'redis_sentinel_replication_lag_bytes{master_name="d",node="r2"}'
        values: 2097152x48
      - series: 'redis_sentinel_replication_lag_bytes{master_name="e",node="r2"}'
        values: 2097152 _x48
    alert_rule_test:
      - {eval_time: 75s, alertname: RedisReplicationLag}
      - eval_time: 90s
        alertname: RedisReplicationLag
        exp_alerts:
          - exp_labels: {master_name: a, node: r2, severity: warning, priority: P2,
                         component: redis, site: all}
            exp_annotations:
              summary: "a/r2: 2MiB behind its master"
      - {eval_time: 5m, alertname: RedisReplicationLag}
    promql_expr_test:
      - eval_time: 105s
        expr: 'count by (master_name) (ALERTS{alertname="RedisReplicationLag",alertstate="firing"})'
        exp_samples: [{labels: '{master_name="a"}', value: 1}]

  - name: "RedisBacklogTooSmall: fires after 15 min, unless an observer sees more; b boundary, c
      another of two observers, d for less, e missing are quiet; resolves"
    interval: 15s
    input_series:
      - series: 'redis_sentinel_replication_backlog_objective_seconds{master_name="a"}'
        values: 60x90
      - series: 'redis_sentinel_replication_backlog_objective_seconds{master_name="b"}'
        values: 60x90
      - series: 'redis_sentinel_replication_backlog_objective_seconds{master_name="c"}'
        values: 60x90
      - series: 'redis_sentinel_replication_backlog_objective_seconds{master_name="d"}'
        values: 60x90
      - series: 'redis_sentinel_replication_backlog_objective_seconds{master_name="e"}'
        values: 60x90
      - series: 'redis_sentinel_replication_backlog_headroom_seconds{master_name="a"}'
        values: 30x65 90x25
      - series: 'redis_sentinel_replication_backlog_headroom_seconds{master_name="b"}'
        values: 60x90
      - series: 'redis_sentinel_replication_backlog_headroom_seconds{master_name="c",instance="x"}'
        values: 30x90
      - series: 'redis_sentinel_replication_backlog_headroom_seconds{master_name="c",instance="y"}'
        values: 90x90
      - series: 'redis_sentinel_replication_backlog_headroom_seconds{master_name="d"}'
        values: 30x59 90x30
    alert_rule_test:
      - {eval_time: 885s, alertname: RedisBacklogTooSmall}
      - eval_time: 900s
        alertname: RedisBacklogTooSmall
        exp_alerts:
          - exp_labels: {master_name: a, severity: warning, priority: P2, component: redis,
                         site: all}
            exp_annotations:
              summary: "a: a replica can be disconnected for only 30s"
      - {eval_time: 20m, alertname: RedisBacklogTooSmall}

  - name: "RedisReplicaMissing: also for a replica beyond the expected number that has lost its link"
    interval: 15s
    input_series:
      - {series: 'ha_service_up{service="redis",scope="a"}', values: 1x20}
      - {series: 'redis_sentinel_expected_replicas{master_name="a"}', values: 1x20}
      - {series: 'redis_sentinel_replication_link_up{master_name="a",node="n1"}', values: 1x20}
      - {series: 'redis_sentinel_replication_link_up{master_name="a",node="n2"}', values: 0x20}
    promql_expr_test:
      - eval_time: 4m
        expr: 'group by (master_name) (ALERTS{alertname="RedisReplicaMissing",alertstate="firing"})'
        exp_samples:
          - {labels: '{master_name="a"}', value: 1}

  - name: "RedisReplicaMissing: says that a plain pair has lost its only replica"
    interval: 15s
    input_series:
      - {series: 'ha_service_up{service="redis",scope="a"}', values: 1x20}
      - {series: 'redis_sentinel_known_replicas{master_name="a"}', values: 1x20}
      - {series: 'redis_sentinel_node_up{master_name="a",node="n1"}', values: 1x20}
      - {series: 'ha_cause_info{service="redis",scope="a",cause="no_replica_left",who="n1",is="it has no replica left"}', values: 1x20}
    alert_rule_test:
      - eval_time: 4m
        alertname: RedisReplicaMissing
        exp_alerts:
          - exp_labels: {severity: warning, priority: P2, component: redis, site: all, master_name: a}
            exp_annotations:
              summary: "a: 1 replica is missing; n1: it has no replica left"
              description: >-
                Fewer replicas than expected respond and are connected to the master; n1: it has no replica left. Find out which
                one is missing, and whether it is down, is loading its data, or cannot replicate.

  - name: "RedisSentinelMissing: also for a master that is alone on purpose"
    interval: 15s
    input_series:
      - {series: 'redis_sentinel_known_replicas{master_name="a"}', values: 0x20}
      - {series: 'redis_sentinel_failover_possible{master_name="a"}', values: 0x20}
      - {series: 'redis_sentinel_known_sentinels{master_name="a"}', values: 3x20}
      - {series: 'redis_sentinel_reachable_sentinels{master_name="a"}', values: 2x20}
    promql_expr_test:
      - eval_time: 4m
        expr: 'group by (master_name) (ALERTS{alertname="RedisSentinelMissing",alertstate="firing"})'
        exp_samples:
          - {labels: '{master_name="a"}', value: 1}

  - name: "RedisReplicaMissing: one that is gone and one that has lost its link are two"
    interval: 15s
    input_series:
      - {series: 'redis_sentinel_expected_replicas{master_name="a"}', values: 3x20}
      - {series: 'redis_sentinel_replication_link_up{master_name="a",node="n1"}', values: 1x20}
      - {series: 'redis_sentinel_replication_link_up{master_name="a",node="n2"}', values: 0x20}
      - {series: 'ha_service_up{service="redis",scope="a"}', values: 1x20}
    alert_rule_test:
      - eval_time: 4m
        alertname: RedisReplicaMissing
        exp_alerts:
          - exp_labels: {master_name: a, severity: warning, priority: P2, component: redis, site: all}
            exp_annotations:
              summary: "a: 2 replicas are missing"
