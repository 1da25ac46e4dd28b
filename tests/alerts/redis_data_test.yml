# What a loss of Redis data raises depends on whether the data is meant to last.
rule_files: [../../alerts/redis-sentinel.yml, addresses.rules]
evaluation_interval: 15s
tests:
  - name: "RedisWritesLost: no scrape has shown the change that lost the writes of a; the loss of b is paged once, to its end"
    interval: 1m
    input_series:
      - {series: 'ha_last_failover_info{service="redis",scope="a",from="m2",to="m1",kind="switchover"}', values: 1x70}
      - {series: 'ha_last_failover_timestamp_seconds{service="redis",scope="a"}', values: 0x70}
      - {series: 'redis_sentinel_last_failover_lost_low_writes{master_name="a"}', values: 0x70}
      - {series: 'redis_sentinel_recent_lost_writes{master_name="a",kind="failover"}', values: 148x20 stale _ _ 148x16 0x30}
      - {series: 'ha_last_failover_info{service="redis",scope="b",from="m1",to="m2",kind="failover"}', values: _x9 1x60}
      - {series: 'ha_last_failover_timestamp_seconds{service="redis",scope="b"}', values: _x9 0x60}
      - {series: 'redis_sentinel_last_failover_lost_low_writes{master_name="b"}', values: _x9 7x60}
      - {series: 'redis_sentinel_recent_lost_writes{master_name="b",kind="failover"}', values: 0x8 7x52 0x8}
    alert_rule_test:
      - eval_time: 1m
        alertname: RedisWritesLost
        exp_alerts:
          - exp_labels: {scope: a, master_name: a, kind: failover, severity: critical, priority: P1, component: redis, site: all}
            exp_annotations: {summary: "a: at least 148 writes were lost in a change or restart of the master"}
      - {eval_time: 65m, alertname: RedisWritesLost}
    promql_expr_test:
      - eval_time: 23m
        expr: 'count by (scope) (ALERTS{alertname="RedisWritesLost",scope="a"})'
        exp_samples: [{labels: '{scope="a"}', value: 1}]
      - eval_time: 65m
        expr: 'count by (scope) (max_over_time(ALERTS{alertname="RedisWritesLost"}[65m]))'
        exp_samples: [{labels: '{scope="a"}', value: 1}, {labels: '{scope="b"}', value: 1}]

  - name: "RedisDatasetReset: a restarted exporter remembers the loss of a; that of b is a ticket, also beside a missing replica"
    interval: 15s
    input_series:
      - {series: 'redis_sentinel_dataset_resets_total{master_name="a",node="a"}', values: 0x60}
      - {series: 'ha_cause_level_info{service="redis",scope="a",who="a",cause="lost_data",cause_alert="RedisDatasetReset"}', values: 1x60}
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

  - name: "RedisDatasetReset: it begins and ends with its cause, whatever the counter and a failover say"
    interval: 15s
    input_series:
      - {series: 'redis_sentinel_recent_lost_writes{master_name="a",kind="failover"}', values: 5x10 stale}
      - {series: 'redis_sentinel_dataset_resets_total{master_name="a",node="n"}', values: 0 1x9 stale}
      - {series: 'redis_sentinel_last_failover_lost_low_writes{master_name="a"}', values: 5x10 stale}
      - {series: 'ha_last_failover_timestamp_seconds{service="redis",scope="a"}', values: 0x10 stale}
      - {series: 'ha_cause_level_info{service="redis",scope="a",who="n",is="0 of 9 keys were left",cause_alert="RedisDatasetReset"}', values: _ 1x4 stale}
      - {series: 'ha_cause_level_info{service="redis",scope="b",who="n",is="1 of 9 keys were left",cause_alert="RedisDataMayBeLost"}', values: _ 1x4 stale}
    alert_rule_test:
      - {eval_time: 0s, alertname: RedisDatasetReset}
      - eval_time: 15s
        alertname: RedisDatasetReset
        exp_alerts:
          - exp_labels: {master_name: a, node: "n", severity: critical, priority: P1, component: redis, site: all}
            exp_annotations: {summary: "a/n: lost data; 0 of 9 keys were left"}
      - {eval_time: 150s, alertname: RedisDatasetReset}
      - {eval_time: 4m, alertname: RedisDatasetReset}

  - name: "RedisDatasetReset: a later loss pages beside the open one, once for two exporters, and ends by itself"
    interval: 15s
    input_series:
      - series: 'ha_cause_level_info{service="redis",scope="a",who="n",cause="lost_data",is="0 of 90 keys were left",cause_alert="RedisDatasetReset"}'
        values: 1x40
      - series: 'ha_cause_level_info{service="redis",scope="a",who="n",cause="lost_again",is="0 of 7 keys were left",cause_alert="RedisDatasetReset"}'
        values: _x8 1x8 stale
      - series: >-
          ha_cause_level_info{service="redis",scope="a",who="n",cause="lost_again",is="0 of 7 keys were left",cause_alert="RedisDatasetReset",instance="y"}
        values: _x9 1x7 stale
    alert_rule_test:
      - eval_time: 3m
        alertname: RedisDatasetReset
        exp_alerts:
          - &first_loss
            exp_labels: {master_name: a, node: "n", severity: critical, priority: P1, component: redis, site: all}
            exp_annotations: {summary: "a/n: lost data; 0 of 90 keys were left"}
          - exp_labels: {master_name: a, node: "n", kind: lost_again, severity: critical, priority: P1, component: redis, site: all}
            exp_annotations: {summary: "a/n: lost data again; 0 of 7 keys were left"}
      - {eval_time: 7m, alertname: RedisDatasetReset, exp_alerts: [*first_loss]}

  - name: "RedisWritesLost: a is a cache, also while its exporter is down; the canary's loss of b lasts as long as the exporter says"
    interval: 1m
    input_series:
      - {series: 'ha_last_failover_info{service="redis",scope="a",from="m1",to="m2",kind="switchover"}', values: 1x9 stale}
      - {series: 'ha_last_failover_timestamp_seconds{service="redis",scope="a"}', values: 0x9 stale}
      - {series: 'redis_sentinel_last_failover_lost_low_writes{master_name="a"}', values: 7x9 stale}
      - {series: 'redis_sentinel_recent_lost_writes{master_name="a",kind="failover"}', values: 0x9 stale}
      - {series: 'redis_sentinel_recent_lost_writes{master_name="b",kind="failover"}', values: 0x30}
      - {series: 'redis_sentinel_recent_lost_writes{master_name="b",kind="canary"}', values: 3x20 0x9}
    alert_rule_test:
      - {eval_time: 22m, alertname: RedisWritesLost}
    promql_expr_test:
      - eval_time: 20m
        expr: 'count by (scope) (max_over_time(ALERTS{alertname="RedisWritesLost"}[20m]))'
        exp_samples: [{labels: '{scope="b"}', value: 1}]

  - name: "RedisDatasetReset, RedisDataMayBeLost and RedisWritesLost: they outlast one failed scrape"
    interval: 1m
    input_series:
      - {series: 'ha_cause_level_info{service="redis",scope="a",who="n",cause_alert="RedisDatasetReset"}', values: 1 1 stale 1}
      - {series: 'redis_sentinel_condition{condition="RedisDataMayBeLost",master_name="b",node="n"}', values: 1 1 stale 1}
      - {series: 'redis_sentinel_recent_lost_writes{master_name="c",kind="canary"}', values: 3 3 stale 3}
    promql_expr_test:
      - eval_time: 165s
        expr: 'count by (alertname) (ALERTS{alertname=~"RedisDatasetReset|RedisDataMayBeLost|RedisWritesLost",alertstate="firing"})'
        exp_samples:
          - {labels: '{alertname="RedisDatasetReset"}', value: 1}
          - {labels: '{alertname="RedisDataMayBeLost"}', value: 1}
          - {labels: '{alertname="RedisWritesLost"}', value: 1}
