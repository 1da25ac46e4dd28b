# The clocks of exporters are wrong, and nobody is paged for it, nor is an outage missed. Every file of rules has the
# same expressions (alerts/src/rule_sources/common.py).
rule_files: [../../alerts/redis-sentinel.yml]
evaluation_interval: 15s
tests:
  - name: "RedisNoMaster: fires though one of two observers is 5 minutes ahead"
    interval: 15s
    input_series:
      - {series: 'ha_service_up{service="redis",scope="a",job="redis-sentinel",instance="x"}', values: 1x3 0x40}
      - {series: 'ha_service_up{service="redis",scope="a",job="redis-sentinel",instance="y"}', values: 1x3 0x40}
      - {series: 'ha_rto_objective_seconds{service="redis",scope="a",job="redis-sentinel",instance="x"}', values: 10x44}
      - series: 'ha_open_outage_start_timestamp_seconds{service="redis",scope="a",job="redis-sentinel",instance="x"}'
        values: _x4 360x40
      - {series: 'ha_open_outage_seconds{service="redis",scope="a",job="redis-sentinel",instance="x"}', values: _x4 1+15x40}
      - series: 'ha_open_outage_start_timestamp_seconds{service="redis",scope="a",job="redis-sentinel",instance="y"}'
        values: _x4 60x40
      - {series: 'ha_open_outage_seconds{service="redis",scope="a",job="redis-sentinel",instance="y"}', values: _x4 1+15x40}
      - {series: 'sentinel_exporter_time_seconds{job="redis-sentinel",instance="x"}', values: 300+15x44}
    promql_expr_test:
      - {eval_time: 75s, expr: 'ALERTS{alertname="RedisNoMaster",alertstate="firing"}'}
      - eval_time: 90s
        expr: 'count by (scope) (ALERTS{alertname="RedisNoMaster",alertstate="firing"})'
        exp_samples: [{labels: '{scope="a"}', value: 1}]

  - name: "RedisFailover: a tells of it for an hour, though the observer's clock is two hours behind, b ahead"
    interval: 1m
    input_series:
      - {series: 'sentinel_exporter_time_seconds{job="redis-sentinel",instance="x"}', values: -7200+60x100}
      - {series: 'sentinel_exporter_time_seconds{job="redis-sentinel",instance="y"}', values: 7200+60x100}
      - series: 'ha_last_failover_timestamp_seconds{service="redis",scope="a",job="redis-sentinel",instance="x"}'
        values: -7080x100
      - series: 'ha_last_failover_info{service="redis",scope="a",from="m1",to="m2",kind="failover",job="redis-sentinel",instance="x"}'
        values: 1x100
      - series: 'ha_last_failover_timestamp_seconds{service="redis",scope="b",job="redis-sentinel",instance="y"}'
        values: 7320x100
      - series: 'ha_last_failover_info{service="redis",scope="b",from="m1",to="m2",kind="failover",job="redis-sentinel",instance="y"}'
        values: 1x100
    promql_expr_test:
      - eval_time: 10m
        expr: 'count by (scope) (ALERTS{alertname="RedisFailover",alertstate="firing"})'
        exp_samples: [{labels: '{scope="a"}', value: 1}, {labels: '{scope="b"}', value: 1}]
      - {eval_time: 66m, expr: 'ALERTS{alertname="RedisFailover",alertstate="firing"}'}
