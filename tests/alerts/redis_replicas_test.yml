# Evidence on the replicas of a Redis master.
rule_files: [../../alerts/redis-sentinel.yml, addresses.rules]
evaluation_interval: 15s
tests:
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
