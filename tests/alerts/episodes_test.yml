# Harmless episodes do not add up, and a failure that has ended is not reported as lasting.
rule_files: [../../alerts/redis-sentinel.yml, ../../alerts/pihole.yml]
evaluation_interval: 15s
tests:
  - name: "RedisSplitBrain: three old masters return during a rolling restart (a); one episode of b lasts longer, and is only proven
      for a part of each scrape interval"
    interval: 15s
    input_series:
      - {series: 'ha_split_brain_seconds_total{service="redis",scope="a"}', values: 0x3 4 10.2x3 20.4x2 28 30.6x30}
      - {series: 'ha_split_brain{service="redis",scope="a"}', values: 0x3 1 0x6 1 0x30}
      - {series: 'redis_sentinel_split_brain_longest_seconds{master_name="a"}', values: 0x3 4 10.2x40}
      - {series: 'ha_split_brain_seconds_total{service="redis",scope="b"}', values: 50x3 54+8x8 120x30}
      - {series: 'ha_split_brain{service="redis",scope="b"}', values: 0x3 1x8 0x30}
      - {series: 'redis_sentinel_split_brain_longest_seconds{master_name="b"}', values: 0x3 4+8x8 70x30}
      # The longest episode is an earlier one.
      - {series: 'redis_sentinel_split_brain_longest_seconds{master_name="c"}', values: 70x45}
      - {series: 'ha_split_brain_seconds_total{service="redis",scope="c"}', values: 0x3 4 10.2x7 14.2 20.4x7 24.4 30.6x20}
      - {series: 'ha_split_brain{service="redis",scope="c"}', values: 0x3 1 0x7 1 0x7 1 0x20}
    promql_expr_test:
      - eval_time: 8m
        expr: 'count by (scope) (max_over_time(ALERTS{alertname="RedisSplitBrain"}[8m]))'
        exp_samples: [{labels: '{scope="b"}', value: 1}]

  - name: "RedisReadOnlyErrors, RedisWritesRefused, RedisClientsRefused: bursts two and a half minutes apart"
    interval: 15s
    input_series:
      - {series: 'redis_sentinel_node_up{master_name="m",node="a"}', values: 1x60}
      - {series: 'ha_active{service="redis",scope="m",holder="a"}', values: 1x60}
      - {series: 'redis_sentinel_node_errors_total{node="a",error="READONLY"}', values: 0x9 90x9 180x9 270x30}
      - {series: 'redis_sentinel_node_errors_total{node="a",error="NOREPLICAS"}', values: 0x9 90x9 180x9 270x30}
      - {series: 'redis_sentinel_node_errors_total{node="a",error="WRONGPASS"}', values: 0x9 900x50}
      - {series: 'redis_sentinel_rejections_harmful{master_name="m",node="a",kind="clients"}', values: 1x60}
    promql_expr_test:
      - eval_time: 14m
        expr: 'max_over_time(ALERTS{alertname=~"RedisReadOnlyErrors|RedisWritesRefused|RedisClientsRefused",alertstate="firing"}[14m])'

  - name: "RedisCanaryFailing: three failovers within three minutes are no failing master"
    interval: 15s
    input_series:
      - {series: 'ha_service_up{service="redis",scope="a"}', values: 1x60}
      - {series: 'ha_unavailable_seconds_total{service="redis",scope="a"}', values: 0x15 25x3 50x3 75x30}
      - {series: 'redis_sentinel_canary_unavailable_seconds_total{master_name="a"}', values: 0x15 26x3 52x3 78x30}
    promql_expr_test:
      - {eval_time: 12m, expr: 'max_over_time(ALERTS{alertname="RedisCanaryFailing"}[12m])'}

  - name: "PiholeRtoMissed: while blocking is off, three outages that are each within the objective"
    interval: 15s
    input_series:
      - {series: 'ha_rto_objective_seconds{service="dns",scope="all"}', values: 300x100}
      - {series: 'ha_service_up{service="dns",scope="all"}', values: 0x100}
      - {series: 'ha_open_outage_seconds{service="dns",scope="all"}', values: 0+15x100}
      - {series: 'pihole_resolving', values: 3x7 0x11 3x11 0x11 3x11 0x11 3x30}
    promql_expr_test:
      - {eval_time: 22m, expr: 'max_over_time(ALERTS{alertname="PiholeRtoMissed"}[22m])'}

  - name: "RedisClientsRefused, RedisReadOnlyErrors, RedisWritesRefused: steady errors page only where their share is large"
    interval: 15s
    input_series:
      - {series: 'redis_sentinel_node_up{master_name="a",node="a"}', values: 1x40}
      - {series: 'ha_active{service="redis",scope="a",holder="a"}', values: 1x40}
      - {series: 'redis_sentinel_node_errors_total{node="a",error="NOAUTH"}', values: 0+15x40}
      - {series: 'redis_sentinel_node_errors_total{node="a",error="OOM"}', values: 0+15x40}
      - {series: 'redis_sentinel_node_errors_total{node="a",error="READONLY"}', values: 0+15x40}
      - {series: 'redis_sentinel_rejections_harmful{master_name="a",node="a",kind="clients"}', values: 1x40}
      - {series: 'redis_sentinel_rejections_harmful{master_name="a",node="a",kind="writes"}', values: 0x40}
      - {series: 'redis_sentinel_node_up{master_name="b",node="b"}', values: 1x40}
      - {series: 'ha_active{service="redis",scope="b",holder="b"}', values: 1x40}
      - {series: 'redis_sentinel_node_errors_total{node="b",error="NOAUTH"}', values: 0+15x40}
      - {series: 'redis_sentinel_node_errors_total{node="b",error="OOM"}', values: 0+15x40}
      - {series: 'redis_sentinel_node_errors_total{node="b",error="READONLY"}', values: 0+15x40}
      - {series: 'redis_sentinel_rejections_harmful{master_name="b",node="b",kind="clients"}', values: 0x40}
      - {series: 'redis_sentinel_rejections_harmful{master_name="b",node="b",kind="writes"}', values: 1x40}
    promql_expr_test:
      - eval_time: 8m
        expr: 'count by (node) (ALERTS{alertname="RedisClientsRefused",alertstate="firing"})'
        exp_samples: [{labels: '{node="a"}', value: 1}]
      - eval_time: 8m
        expr: 'count by (node) (ALERTS{alertname="RedisReadOnlyErrors",alertstate="firing"})'
        exp_samples: [{labels: '{node="b"}', value: 1}]
      - eval_time: 8m
        expr: 'count by (node) (ALERTS{alertname="RedisWritesRefused",alertstate="firing"})'
        exp_samples: [{labels: '{node="b"}', value: 1}]
