# What a loss of Redis data raises depends on whether the data is meant to last.
rule_files: [../../alerts/redis-sentinel.yml, addresses.rules]
evaluation_interval: 15s
tests:
  - name: "RedisMemoryNearLimit: a and b are full and evict, but only a is declared to last; c has evicted in a burst"
    interval: 15s
    input_series:
      - {series: 'redis_sentinel_node_up{master_name="a",node="a"}', values: 1x40}
      - {series: 'redis_sentinel_memory_objective_ratio{master_name="a"}', values: 0.9x40}
      - {series: 'redis_sentinel_node_memory_used_bytes{node="a"}', values: 99x40}
      - {series: 'redis_sentinel_node_memory_max_bytes{node="a"}', values: 100x40}
      - {series: 'redis_sentinel_node_memory_evicts{node="a"}', values: 1x40}
      - {series: 'redis_sentinel_expected_persistence{master_name="a",kind="aof"}', values: 1x40}
      - {series: 'redis_sentinel_node_up{master_name="b",node="b"}', values: 1x40}
      - {series: 'redis_sentinel_memory_objective_ratio{master_name="b"}', values: 0.9x40}
      - {series: 'redis_sentinel_node_memory_used_bytes{node="b"}', values: 99x40}
      - {series: 'redis_sentinel_node_memory_max_bytes{node="b"}', values: 100x40}
      - {series: 'redis_sentinel_node_memory_evicts{node="b"}', values: 1x40}
      - {series: 'redis_sentinel_expected_persistence{master_name="b",kind="aof"}', values: 0x40}
      - {series: 'redis_sentinel_node_up{master_name="c",node="c"}', values: 1x40}
      - {series: 'redis_sentinel_memory_objective_ratio{master_name="c"}', values: 0.9x40}
      - {series: 'redis_sentinel_node_memory_used_bytes{node="c"}', values: 40x40}
      - {series: 'redis_sentinel_node_memory_max_bytes{node="c"}', values: 100x40}
      - {series: 'redis_sentinel_node_memory_evicts{node="c"}', values: 1x40}
      - {series: 'redis_sentinel_expected_persistence{master_name="c",kind="aof"}', values: 1x40}
      - {series: 'redis_sentinel_expected_persistence{master_name="b",kind="none"}', values: 1x40}
      - {series: 'ha_cause_info{service="redis",scope="c",who="c",cause="evicted"}', values: 1x40}
    promql_expr_test:
      - eval_time: 7m
        expr: 'count by (node) (ALERTS{alertname="RedisMemoryNearLimit",alertstate="firing"})'
        exp_samples: [{labels: '{node="a"}', value: 1}, {labels: '{node="c"}', value: 1}]

  - name: "RedisDatasetReset: a restarted exporter remembers the loss of a; that of b is a ticket, also beside a missing replica"
    interval: 15s
    input_series:
      - {series: 'redis_sentinel_dataset_resets_total{master_name="a",node="a"}', values: 0x60}
      - {series: 'ha_cause_info{service="redis",scope="a",who="a",cause="lost_data"}', values: 1x60}
      - {series: 'ha_cause_info{service="redis",scope="b",who="b",cause="flushed"}', values: 1x60}
      - series: 'ha_cause_level_info{service="redis",scope="b",who="b",cause="flushed",cause_level="defect",cause_alert="RedisNeedsAttention"}'
        values: 1x60
      - {series: 'ha_service_up{service="redis",scope="b"}', values: 1x60}
      - {series: 'redis_sentinel_node_up{master_name="b",node="b"}', values: 1x60}
      - {series: 'redis_sentinel_known_replicas{master_name="b"}', values: 1x60}
    promql_expr_test:
      - eval_time: 13m
        expr: 'count by (alertname, master_name) (ALERTS{alertname=~"RedisDatasetReset|RedisNeedsAttention|RedisReplicaMissing",alertstate="firing"})'
        exp_samples:
          - {labels: '{alertname="RedisDatasetReset",master_name="a"}', value: 1}
          - {labels: '{alertname="RedisNeedsAttention",master_name="b"}', value: 1}
          - {labels: '{alertname="RedisReplicaMissing",master_name="b"}', value: 1}

  - name: "RedisReadOnlyErrors: replica a keeps accepting the writes; b did so for less than a minute"
    interval: 15s
    input_series:
      - {series: 'redis_sentinel_replication_local_writes_total{master_name="m",node="a"}', values: 0+50x40}
      - {series: 'ha_cause_info{service="redis",scope="m",who="a",cause="writes_stay_on_replica"}', values: 1x40}
      - {series: 'redis_sentinel_replication_local_writes_total{master_name="m",node="b"}', values: 0 50x40}
    promql_expr_test:
      - eval_time: 5m
        expr: 'count by (node) (ALERTS{alertname="RedisReadOnlyErrors",alertstate="firing"})'
        exp_samples: [{labels: '{node="a"}', value: 1}]
