# Events of Redis: something happened. They last an hour by the clock of the event.
rule_files: [../../alerts/redis-sentinel.yml, addresses.rules]
evaluation_interval: 1m
tests:
  - name: "RedisFailover: fires at once and for an hour, for two observers once, with the newest of
      what they know (a); b a switchover, c an old one, d missing time are quiet; resolves"
    interval: 1m
    input_series:
      - series: 'ha_last_failover_info{service="redis",scope="a",from="m1",to="m2",kind="failover",instance="x"}'
        values: _ 1x80
      - series: 'ha_last_failover_timestamp_seconds{service="redis",scope="a",instance="x"}'
        values: _ 45x80
      - series: 'ha_last_failover_info{service="redis",scope="a",from="m1",to="m2",kind="failover",instance="y"}'
        values: _ 1x80
      - series: 'ha_last_failover_timestamp_seconds{service="redis",scope="a",instance="y"}'
        values: _ 44x80
      - series: 'ha_last_failover_info{service="redis",scope="a",from="m2",to="m1",kind="unseen",instance="z"}'
        values: _ 1x80
      - series: 'ha_last_failover_timestamp_seconds{service="redis",scope="a",instance="z"}'
        values: _ -600x80
      - series: 'ha_last_failover_info{service="redis",scope="b",from="m1",to="m2",kind="switchover"}'
        values: 1x80
      - {series: 'ha_last_failover_timestamp_seconds{service="redis",scope="b"}', values: 0x80}
      - series: 'ha_last_failover_info{service="redis",scope="c",from="m1",to="m2",kind="failover"}'
        values: 1x80
      - {series: 'ha_last_failover_timestamp_seconds{service="redis",scope="c"}', values: -3600x80}
      - series: 'ha_last_failover_info{service="redis",scope="d",from="m1",to="m2",kind="failover"}'
        values: 1x80
      - series: 'ha_last_failover_info{service="postgres",scope="p",from="m1",to="m2",kind="failover"}'
        values: 1x80
      - {series: 'ha_last_failover_timestamp_seconds{service="postgres",scope="p"}', values: 0x80}
    alert_rule_test:
      - {eval_time: 0m, alertname: RedisFailover}
      - eval_time: 1m
        alertname: RedisFailover
        exp_alerts:
          - exp_labels: {service: redis, scope: a, from: m1, to: m2, kind: failover,
                         severity: warning, priority: P2, component: redis, site: all,
                         master_name: a}
            exp_annotations:
              summary: "a: m2 took over from m1 (failover) at 00:00 UTC"
      - {eval_time: 63m, alertname: RedisFailover}
    promql_expr_test:
      - eval_time: 60m
        expr: 'count by (scope) (ALERTS{alertname="RedisFailover",alertstate="firing"})'
        exp_samples: [{labels: '{scope="a"}', value: 1}]

  - name: "RedisNodeRestarting: the third restart of n1 fires once for two observers, also while it is down, until the
      first is an hour old; n2 restarts only twice, the counter of n3 falls with its exporter's restart, and that of n4 is missing"
    interval: 1m
    input_series:
      - {series: 'redis_sentinel_node_up{master_name="a",node="n1",instance="x"}', values: 1x80}
      - {series: 'redis_sentinel_node_up{master_name="a",node="n2",instance="x"}', values: 1x80}
      - {series: 'redis_sentinel_node_up{master_name="a",node="n3",instance="x"}', values: 1x80}
      - {series: 'redis_sentinel_node_up{master_name="a",node="n4",instance="x"}', values: 1x80}
      - {series: 'redis_sentinel_node_restarts_total{node="n1",instance="x"}', values: 4 4 5 6 7 7 stale _ 7x72}
      - {series: 'redis_sentinel_node_restarts_total{node="n1",instance="y"}', values: 0 0 1 2 3 3 stale _ 3x72}
      - {series: 'redis_sentinel_node_restarts_total{node="n2",instance="x"}', values: 0 1 2x78}
      - {series: 'redis_sentinel_node_restarts_total{node="n3",instance="x"}', values: 9 9 0x78}
    alert_rule_test:
      - {eval_time: 3m, alertname: RedisNodeRestarting}
      - eval_time: 7m
        alertname: RedisNodeRestarting
        exp_alerts:
          - exp_labels: {node: n1, severity: warning, priority: P2, component: redis, site: all,
                         master_name: a}
            exp_annotations:
              summary: "a: n1 restarted 3 times within an hour"
      - {eval_time: 64m, alertname: RedisNodeRestarting}

  - name: "RedisFailover: of two observers one calls it a switchover and the other knows better: a
      the first was later, b earlier; c a wish that came long after a failure does not end its
      alert; d one that nobody calls otherwise, e one that another one did not watch, are quiet, and
      missing here"
    interval: 1m
    input_series:
      - series: 'ha_last_failover_info{service="redis",scope="a",from="m1",to="m2",kind="failover",instance="x"}'
        values: 1x80
      - {series: 'ha_last_failover_timestamp_seconds{service="redis",scope="a",instance="x"}', values: 40x80}
      - series: 'ha_last_failover_info{service="redis",scope="a",from="m1",to="m2",kind="switchover",instance="y"}'
        values: 1x80
      - {series: 'ha_last_failover_timestamp_seconds{service="redis",scope="a",instance="y"}', values: 50x80}
      - series: 'ha_last_failover_info{service="redis",scope="b",from="m1",to="m2",kind="failover",instance="x"}'
        values: 1x80
      - {series: 'ha_last_failover_timestamp_seconds{service="redis",scope="b",instance="x"}', values: 40x80}
      - series: 'ha_last_failover_info{service="redis",scope="b",from="m1",to="m2",kind="switchover",instance="y"}'
        values: 1x80
      - {series: 'ha_last_failover_timestamp_seconds{service="redis",scope="b",instance="y"}', values: 30x80}
      - series: 'ha_last_failover_info{service="redis",scope="c",from="m1",to="m2",kind="failover",instance="x"}'
        values: 1x80
      - {series: 'ha_last_failover_timestamp_seconds{service="redis",scope="c",instance="x"}', values: -261x80}
      - series: 'ha_last_failover_info{service="redis",scope="c",from="m1",to="m2",kind="switchover",instance="y"}'
        values: 1x80
      - {series: 'ha_last_failover_timestamp_seconds{service="redis",scope="c",instance="y"}', values: 40x80}
      - series: 'ha_last_failover_info{service="redis",scope="d",from="m1",to="m2",kind="switchover",instance="x"}'
        values: 1x80
      - {series: 'ha_last_failover_timestamp_seconds{service="redis",scope="d",instance="x"}', values: 40x80}
      - series: 'ha_last_failover_info{service="redis",scope="d",from="m1",to="m2",kind="switchover",instance="y"}'
        values: 1x80
      - {series: 'ha_last_failover_timestamp_seconds{service="redis",scope="d",instance="y"}', values: 41x80}
      - series: 'ha_last_failover_info{service="redis",scope="e",from="m1",to="m2",kind="unseen",instance="x"}'
        values: 1x80
      - {series: 'ha_last_failover_timestamp_seconds{service="redis",scope="e",instance="x"}', values: 50x80}
      - series: 'ha_last_failover_info{service="redis",scope="e",from="m1",to="m2",kind="switchover",instance="y"}'
        values: 1x80
      - {series: 'ha_last_failover_timestamp_seconds{service="redis",scope="e",instance="y"}', values: 40x80}
    promql_expr_test:
      - eval_time: 1m
        expr: 'count by (scope, kind) (ALERTS{alertname="RedisFailover",alertstate="firing"})'
        exp_samples:
          - {labels: '{scope="a",kind="failover"}', value: 1}
          - {labels: '{scope="b",kind="failover"}', value: 1}
          - {labels: '{scope="c",kind="failover"}', value: 1}
      - eval_time: 1m
        expr: 'topk by (scope) (1, redis:changes{scope=~"[a-e]"}) > 0'
        exp_samples:
          - {labels: 'redis:changes{service="redis",scope="a",from="m1",to="m2",kind="failover"}', value: 40}
          - {labels: 'redis:changes{service="redis",scope="b",from="m1",to="m2",kind="failover"}', value: 40}
          - {labels: 'redis:changes{service="redis",scope="c",from="m1",to="m2",kind="switchover"}', value: 40}
          - {labels: 'redis:changes{service="redis",scope="d",from="m1",to="m2",kind="switchover"}', value: 41}
          - {labels: 'redis:changes{service="redis",scope="e",from="m1",to="m2",kind="switchover"}', value: 40}

  - name: "RedisFailover: what one of several observers did not watch: a a wish, by two of them, one
      from unknown and one before it, is quiet; b a failure keeps its name and time; c just so long
      after a wish, d to another master, e that nobody watched is one of its own"
    interval: 1m
    input_series:
      - series: 'ha_last_failover_info{service="redis",scope="a",from="m1",to="m2",kind="switchover",instance="x"}'
        values: 1x80
      - {series: 'ha_last_failover_timestamp_seconds{service="redis",scope="a",instance="x"}', values: 40x80}
      - series: 'ha_last_failover_info{service="redis",scope="a",from="m1",to="m2",kind="unseen",instance="y"}'
        values: 1x80
      - {series: 'ha_last_failover_timestamp_seconds{service="redis",scope="a",instance="y"}', values: 339x80}
      - series: 'ha_last_failover_info{service="redis",scope="a",from="unknown",to="m2",kind="unseen",instance="z"}'
        values: 1x80
      - {series: 'ha_last_failover_timestamp_seconds{service="redis",scope="a",instance="z"}', values: 50x80}
      - series: 'ha_last_failover_info{service="redis",scope="a",from="m3",to="m2",kind="unseen",instance="w"}'
        values: 1x80
      - {series: 'ha_last_failover_timestamp_seconds{service="redis",scope="a",instance="w"}', values: 30x80}
      - series: 'ha_last_failover_info{service="redis",scope="b",from="m1",to="m2",kind="failover",instance="x"}'
        values: 1x80
      - {series: 'ha_last_failover_timestamp_seconds{service="redis",scope="b",instance="x"}', values: 40x80}
      - series: 'ha_last_failover_info{service="redis",scope="b",from="m1",to="m2",kind="unseen",instance="y"}'
        values: 1x80
      - {series: 'ha_last_failover_timestamp_seconds{service="redis",scope="b",instance="y"}', values: 50x80}
      - series: 'ha_last_failover_info{service="redis",scope="b",from="unknown",to="m2",kind="unseen",instance="z"}'
        values: 1x80
      - {series: 'ha_last_failover_timestamp_seconds{service="redis",scope="b",instance="z"}', values: 60x80}
      - series: 'ha_last_failover_info{service="redis",scope="c",from="m1",to="m2",kind="switchover",instance="x"}'
        values: 1x80
      - {series: 'ha_last_failover_timestamp_seconds{service="redis",scope="c",instance="x"}', values: -260x80}
      - series: 'ha_last_failover_info{service="redis",scope="c",from="unknown",to="m2",kind="unseen",instance="y"}'
        values: 1x80
      - {series: 'ha_last_failover_timestamp_seconds{service="redis",scope="c",instance="y"}', values: 40x80}
      - series: 'ha_last_failover_info{service="redis",scope="d",from="m1",to="m2",kind="switchover",instance="x"}'
        values: 1x80
      - {series: 'ha_last_failover_timestamp_seconds{service="redis",scope="d",instance="x"}', values: 40x80}
      - series: 'ha_last_failover_info{service="redis",scope="d",from="m2",to="m1",kind="unseen",instance="y"}'
        values: 1x80
      - {series: 'ha_last_failover_timestamp_seconds{service="redis",scope="d",instance="y"}', values: 50x80}
      - series: 'ha_last_failover_info{service="redis",scope="e",from="m1",to="m2",kind="unseen",instance="x"}'
        values: 1x80
      - {series: 'ha_last_failover_timestamp_seconds{service="redis",scope="e",instance="x"}', values: 40x80}
      - series: 'ha_last_failover_info{service="redis",scope="e",from="unknown",to="m2",kind="unseen",instance="y"}'
        values: 1x80
      - {series: 'ha_last_failover_timestamp_seconds{service="redis",scope="e",instance="y"}', values: 30x80}
    promql_expr_test:
      - eval_time: 6m
        expr: 'count by (scope, from, to, kind) (ALERTS{alertname="RedisFailover",alertstate="firing"})'
        exp_samples:
          - {labels: '{scope="b",from="m1",to="m2",kind="failover"}', value: 1}
          - {labels: '{scope="c",from="unknown",to="m2",kind="unseen"}', value: 1}
          - {labels: '{scope="d",from="m2",to="m1",kind="unseen"}', value: 1}
          - {labels: '{scope="e",from="m1",to="m2",kind="unseen"}', value: 1}
      - eval_time: 6m
        expr: 'topk by (scope) (1, redis:changes{scope=~"[ab]"}) > 0'
        exp_samples:
          - {labels: 'redis:changes{service="redis",scope="a",from="m1",to="m2",kind="switchover"}', value: 40}
          - {labels: 'redis:changes{service="redis",scope="b",from="m1",to="m2",kind="failover"}', value: 40}

  - name: "RedisFailover: a master that was replaced and took over again while nobody watched"
    interval: 1m
    input_series:
      - series: 'ha_last_failover_info{service="redis",scope="a",from="unknown",to="m1",kind="unseen"}'
        values: 1x80
      - {series: 'ha_last_failover_timestamp_seconds{service="redis",scope="a"}', values: 40x80}
    promql_expr_test:
      - eval_time: 1m
        expr: 'count by (from, to, kind) (ALERTS{alertname="RedisFailover",alertstate="firing"})'
        exp_samples: [{labels: '{from="unknown",to="m1",kind="unseen"}', value: 1}]

  - name: "RedisRtoMissed: an exporter that was blind shortens no outage. It saw the end only (a), was restarted (b), saw
      nothing (c), or returns while the outage lasts (d)"
    interval: 1m
    input_series:
      - {series: 'ha_rto_objective_seconds{service="redis",scope="db",env="a",instance="x"}', values: 300x10}
      - {series: 'ha_rto_objective_seconds{service="redis",scope="db",env="b",instance="x"}', values: 300x10}
      - {series: 'ha_rto_objective_seconds{service="redis",scope="db",env="c",instance="x"}', values: 300x10}
      - {series: 'ha_rto_objective_seconds{service="redis",scope="db",env="d",instance="x"}', values: 300x10}
      - {series: 'ha_last_outage_low_seconds{service="redis",scope="db",env="a",instance="x"}', values: _x6 328x4}
      - {series: 'ha_last_outage_high_seconds{service="redis",scope="db",env="a",instance="x"}', values: _x6 340x4}
      - {series: 'ha_last_outage_end_timestamp_seconds{service="redis",scope="db",env="a",instance="x"}', values: _x6 335x4}
      - {series: 'ha_last_outage_low_seconds{service="redis",scope="db",env="a",instance="y"}', values: _x6 90x4}
      - {series: 'ha_last_outage_high_seconds{service="redis",scope="db",env="a",instance="y"}', values: _x6 326x4}
      - {series: 'ha_last_outage_end_timestamp_seconds{service="redis",scope="db",env="a",instance="y"}', values: _x6 335x4}
      - {series: 'ha_last_outage_low_seconds{service="redis",scope="db",env="b",instance="x"}', values: _x6 328x4}
      - {series: 'ha_last_outage_high_seconds{service="redis",scope="db",env="b",instance="x"}', values: _x6 340x4}
      - {series: 'ha_last_outage_end_timestamp_seconds{service="redis",scope="db",env="b",instance="x"}', values: _x6 335x4}
      - {series: 'ha_last_outage_low_seconds{service="redis",scope="db",env="b",instance="y"}', values: _x6 113x4}
      - {series: 'ha_last_outage_end_timestamp_seconds{service="redis",scope="db",env="b",instance="y"}', values: _x6 335x4}
      - {series: 'ha_last_outage_low_seconds{service="redis",scope="db",env="c",instance="x"}', values: _x6 328x4}
      - {series: 'ha_last_outage_high_seconds{service="redis",scope="db",env="c",instance="x"}', values: _x6 340x4}
      - {series: 'ha_last_outage_end_timestamp_seconds{service="redis",scope="db",env="c",instance="x"}', values: _x6 335x4}
      - {series: 'ha_last_outage_low_seconds{service="redis",scope="db",env="c",instance="y"}', values: _x6 19x4}
      - {series: 'ha_last_outage_high_seconds{service="redis",scope="db",env="c",instance="y"}', values: _x6 25x4}
      - {series: 'ha_last_outage_end_timestamp_seconds{service="redis",scope="db",env="c",instance="y"}', values: _x6 -600x4}
      - {series: 'ha_look_interval_seconds{service="redis",scope="db",env="c",instance="y"}', values: 1x10}
      - {series: 'ha_service_up{service="redis",scope="db",env="c",instance="y"}', values: 1 stale _x4 1x4}
      - {series: 'sentinel_exporter_start_time_seconds{env="c",instance="y"}', values: -9000x10}
      - {series: 'ha_service_up{service="redis",scope="db",env="d",instance="x"}', values: 0x10}
      - {series: 'ha_open_outage_seconds{service="redis",scope="db",env="d",instance="x"}', values: 0+60x10}
      - {series: 'ha_service_up{service="redis",scope="db",env="d",instance="y"}', values: _x4 0x6}
      - {series: 'ha_open_outage_seconds{service="redis",scope="db",env="d",instance="y"}', values: _x4 0+60x6}
    promql_expr_test:
      - eval_time: 7m
        expr: 'group by (env) (ALERTS{alertname="RedisRtoMissed",alertstate="firing"})'
        exp_samples: [{labels: '{env="a"}', value: 1}, {labels: '{env="b"}', value: 1},
                      {labels: '{env="c"}', value: 1}, {labels: '{env="d"}', value: 1}]

  - name: "RedisRtoMissed: a closed outage, for an hour; b boundary, c another of two observers saw
      less, d one that looked all the time saw none, e missing objective, f long ago are
      quiet; resolves"
    interval: 1m
    input_series:
      - series: 'ha_rto_objective_seconds{service="redis",scope="a",job="redis-sentinel",instance="x"}'
        values: 10x80
      - series: 'ha_last_outage_low_seconds{service="redis",scope="a",job="redis-sentinel",instance="x"}'
        values: _ 12x80
      - series: 'ha_last_outage_end_timestamp_seconds{service="redis",scope="a",job="redis-sentinel",instance="x"}'
        values: _ 45x80
      - series: 'ha_rto_objective_seconds{service="redis",scope="b",job="redis-sentinel",instance="x"}'
        values: 10x80
      - series: 'ha_last_outage_low_seconds{service="redis",scope="b",job="redis-sentinel",instance="x"}'
        values: 10x80
      - series: 'ha_last_outage_end_timestamp_seconds{service="redis",scope="b",job="redis-sentinel",instance="x"}'
        values: 0x80
      - series: 'ha_rto_objective_seconds{service="redis",scope="c",job="redis-sentinel",instance="x"}'
        values: 10x80
      - series: 'ha_last_outage_low_seconds{service="redis",scope="c",job="redis-sentinel",instance="x"}'
        values: 99x80
      - series: 'ha_last_outage_end_timestamp_seconds{service="redis",scope="c",job="redis-sentinel",instance="x"}'
        values: 0x80
      - series: 'ha_rto_objective_seconds{service="redis",scope="d",job="redis-sentinel",instance="x"}'
        values: 10x80
      - series: 'ha_last_outage_low_seconds{service="redis",scope="d",job="redis-sentinel",instance="x"}'
        values: 99x80
      - series: 'ha_last_outage_end_timestamp_seconds{service="redis",scope="d",job="redis-sentinel",instance="x"}'
        values: 0x80
      - series: 'ha_rto_objective_seconds{service="redis",scope="f",job="redis-sentinel",instance="x"}'
        values: 10x80
      - series: 'ha_last_outage_low_seconds{service="redis",scope="f",job="redis-sentinel",instance="x"}'
        values: 99x80
      - series: 'ha_last_outage_end_timestamp_seconds{service="redis",scope="f",job="redis-sentinel",instance="x"}'
        values: -3600x80
      - series: 'ha_last_outage_low_seconds{service="redis",scope="c",job="redis-sentinel",instance="y"}'
        values: 4x80
      - series: 'ha_last_outage_end_timestamp_seconds{service="redis",scope="c",job="redis-sentinel",instance="y"}'
        values: 0x80
      - series: 'ha_last_outage_start_timestamp_seconds{service="redis",scope="d",job="redis-sentinel",instance="x"}'
        values: -99x80
      - series: 'ha_look_interval_seconds{service="redis",scope="d",job="redis-sentinel",instance="y"}'
        values: 1x80
      - {series: 'sentinel_exporter_start_time_seconds{job="redis-sentinel",instance="y"}', values: -9000x80}
      - {series: 'sentinel_exporter_time_seconds{job="redis-sentinel",instance="y"}', values: 0+60x80}
      - series: 'ha_last_outage_low_seconds{service="redis",scope="e",job="redis-sentinel",instance="x"}'
        values: 99x80
      - series: 'ha_last_outage_end_timestamp_seconds{service="redis",scope="e",job="redis-sentinel",instance="x"}'
        values: 0x80
      - {series: 'ha_last_outage_high_seconds{service="redis",scope="c",job="redis-sentinel",instance="y"}', values: 5x80}
      - {series: 'ha_service_up{service="redis",scope="d",job="redis-sentinel",instance="y"}', values: 1x80}
    alert_rule_test:
      - {eval_time: 0m, alertname: RedisRtoMissed}
      - eval_time: 1m
        alertname: RedisRtoMissed
        exp_alerts:
          - exp_labels: {service: redis, scope: a, severity: warning, priority: P2,
                         component: redis, site: all, master_name: a}
            exp_annotations:
              summary: "a: no writable master for at least 12s, longer than the objective"
      - {eval_time: 63m, alertname: RedisRtoMissed}
    promql_expr_test:
      - eval_time: 60m
        expr: 'count by (scope) (ALERTS{alertname="RedisRtoMissed",alertstate="firing"})'
        exp_samples: [{labels: '{scope="a"}', value: 1}]

  - name: "RedisRtoMissed: a has neither Sentinel nor an objective of its own, and still pages; b has an objective"
    interval: 15s
    input_series:
      - {series: 'redis_sentinel_has_rto{master_name="a"}', values: 0x20}
      - {series: 'redis_sentinel_has_rto{master_name="b"}', values: 1x20}
      - {series: 'ha_rto_objective_seconds{service="redis",scope="a"}', values: 10x20}
      - {series: 'ha_service_up{service="redis",scope="a"}', values: 0x20}
      - {series: 'ha_open_outage_seconds{service="redis",scope="a"}', values: 5+15x20}
      - {series: 'ha_rto_objective_seconds{service="redis",scope="b"}', values: 10x20}
      - {series: 'ha_service_up{service="redis",scope="b"}', values: 0x20}
      - {series: 'ha_open_outage_seconds{service="redis",scope="b"}', values: 5+15x20}
    promql_expr_test:
      - eval_time: 3m
        expr: 'count by (scope) (ALERTS{alertname="RedisRtoMissed"})'
        exp_samples: [{labels: '{scope="b"}', value: 1}]
      - eval_time: 3m
        expr: 'count by (scope) (ALERTS{alertname="RedisNoMaster"})'
        exp_samples: [{labels: '{scope="a"}', value: 1}, {labels: '{scope="b"}', value: 1}]

  - name: "RedisRtoMissed: one that is open; another observer that sees it work is believed, a
      missing verdict is not"
    interval: 1m
    input_series:
      - {series: 'ha_rto_objective_seconds{service="redis",scope="a"}', values: 90x80}
      - {series: 'ha_service_up{service="redis",scope="a"}', values: 0x80}
      - {series: 'ha_open_outage_seconds{service="redis",scope="a"}', values: 0+60x80}
      - {series: 'ha_rto_objective_seconds{service="redis",scope="b"}', values: 90x80}
      - {series: 'ha_service_up{service="redis",scope="b",instance="x"}', values: 0x80}
      - series: 'ha_open_outage_seconds{service="redis",scope="b",instance="x"}'
        values: 0+60x80
      - {series: 'ha_service_up{service="redis",scope="b",instance="y"}', values: 1x80}
      - {series: 'ha_rto_objective_seconds{service="redis",scope="c"}', values: 90x80}
      - {series: 'ha_open_outage_seconds{service="redis",scope="c"}', values: 0+60x80}
    alert_rule_test:
      - {eval_time: 1m, alertname: RedisRtoMissed}
      - eval_time: 2m
        alertname: RedisRtoMissed
        exp_alerts:
          - exp_labels: {service: redis, scope: a, severity: warning, priority: P2,
                         component: redis, site: all, master_name: a}
            exp_annotations:
              summary: "a: no writable master for at least 2m 0s, longer than the objective"

  - name: "RedisWritesLost: knows for an hour what is more than the objective allows, by the higher of two
      observers' low bounds; not b boundary, c long ago, before a small one, d missing loss, e missing objective"
    interval: 1m
    input_series:
      - series: 'ha_rpo_objective_seconds{service="redis",scope="a",instance="x"}'
        values: 300x80
      - series: 'ha_last_failover_timestamp_seconds{service="redis",scope="a",instance="x"}'
        values: 30x80
      - series: 'ha_last_failover_lost_low_seconds{service="redis",scope="a",instance="x"}'
        values: _ 301x80
      - series: 'ha_rpo_objective_seconds{service="redis",scope="b",instance="x"}'
        values: 300x80
      - series: 'ha_last_failover_timestamp_seconds{service="redis",scope="b",instance="x"}'
        values: 0x80
      - series: 'ha_last_failover_lost_low_seconds{service="redis",scope="b",instance="x"}'
        values: 300x80
      - series: 'ha_rpo_objective_seconds{service="redis",scope="c",instance="x"}'
        values: 300x80
      - series: 'ha_last_failover_timestamp_seconds{service="redis",scope="c",instance="x"}'
        values: -3600x5 330x75
      - series: 'ha_last_failover_lost_low_seconds{service="redis",scope="c",instance="x"}'
        values: 999x5 1x75
      - series: 'ha_rpo_objective_seconds{service="redis",scope="d",instance="x"}'
        values: 300x80
      - series: 'ha_last_failover_timestamp_seconds{service="redis",scope="d",instance="x"}'
        values: 0x80
      - series: 'ha_last_failover_lost_low_seconds{service="redis",scope="a",instance="y"}'
        values: _ 20x80
      - series: 'ha_last_failover_timestamp_seconds{service="redis",scope="a",instance="y"}'
        values: 30x80
      - {series: 'ha_last_failover_lost_low_seconds{service="redis",scope="e"}', values: 999x80}
      - {series: 'ha_last_failover_timestamp_seconds{service="redis",scope="e"}', values: 0x80}
    alert_rule_test:
      - {eval_time: 2m, alertname: RedisWritesLost}
    promql_expr_test:
      - {eval_time: 0m, expr: "redis:lost_seconds:missed"}
      - eval_time: 2m
        expr: "redis:lost_seconds:missed"
        exp_samples: [{labels: 'redis:lost_seconds:missed{service="redis",scope="a"}', value: 301}]
      - eval_time: 60m
        expr: "redis:lost_seconds:missed"
        exp_samples: [{labels: 'redis:lost_seconds:missed{service="redis",scope="a"}', value: 301}]
      - {eval_time: 63m, expr: "redis:lost_seconds:missed"}

  - name: "RedisWritesLost: fires for an hour after a SENTINEL FAILOVER, seen by one of two
      observers; b nothing lost, c long ago, d missing loss are quiet; resolves"
    interval: 1m
    input_series:
      - series: 'ha_last_failover_info{service="redis",scope="a",from="m1",to="m2",kind="switchover",instance="x"}'
        values: _ 1x80
      - series: 'ha_last_failover_timestamp_seconds{service="redis",scope="a",instance="x"}'
        values: _ 0x80
      - series: 'redis_sentinel_last_failover_lost_low_writes{master_name="a",instance="x"}'
        values: _ 1090x80
      - series: 'ha_last_failover_info{service="redis",scope="a",from="m1",to="m2",kind="switchover",instance="y"}'
        values: _ 1x80
      - series: 'ha_last_failover_timestamp_seconds{service="redis",scope="a",instance="y"}'
        values: _ 0x80
      - series: 'redis_sentinel_last_failover_lost_low_writes{master_name="a",instance="y"}'
        values: _ 0x80
      - series: 'ha_last_failover_info{service="redis",scope="b",from="m1",to="m2",kind="failover"}'
        values: 1x80
      - {series: 'ha_last_failover_timestamp_seconds{service="redis",scope="b"}', values: 0x80}
      - {series: 'redis_sentinel_last_failover_lost_low_writes{master_name="b"}', values: 0x80}
      - series: 'ha_last_failover_info{service="redis",scope="c",from="m1",to="m2",kind="failover"}'
        values: 1x80
      - {series: 'ha_last_failover_timestamp_seconds{service="redis",scope="c"}', values: -3601x80}
      - {series: 'redis_sentinel_last_failover_lost_low_writes{master_name="c"}', values: 500x80}
      - series: 'ha_last_failover_info{service="redis",scope="d",from="m1",to="m2",kind="failover"}'
        values: 1x80
      - {series: 'ha_last_failover_timestamp_seconds{service="redis",scope="d"}', values: 0x80}
      - series: 'ha_last_failover_info{service="redis",scope="e",from="m1",to="m2",kind="failover"}'
        values: _x2 1x80
      - series: 'ha_last_failover_timestamp_seconds{service="redis",scope="e"}'
        values: _x2 120x80
      - {series: 'redis_sentinel_last_failover_lost_low_writes{master_name="e"}', values: _x2 7x80}
      - {series: 'ha_last_failover_lost_low_seconds{service="redis",scope="e"}', values: _x2 400x80}
      - {series: 'ha_rpo_objective_seconds{service="redis",scope="e"}', values: 300x83}
    alert_rule_test:
      - {eval_time: 0m, alertname: RedisWritesLost}
      - eval_time: 1m
        alertname: RedisWritesLost
        exp_alerts:
          - exp_labels: {scope: a, from: m1, to: m2, kind: switchover, severity: critical,
                         priority: P1, component: redis, site: all, master_name: a}
            exp_annotations:
              summary: "a: at least 1.09k writes were lost when m2 took over from m1 (switchover)"
      - eval_time: 4m
        alertname: RedisWritesLost
        exp_alerts:
          - exp_labels: {scope: a, from: m1, to: m2, kind: switchover, severity: critical,
                         priority: P1, component: redis, site: all, master_name: a}
            exp_annotations:
              summary: "a: at least 1.09k writes were lost when m2 took over from m1 (switchover)"
          - exp_labels: {scope: e, from: m1, to: m2, kind: failover, severity: critical,
                         priority: P1, component: redis, site: all, master_name: e}
            exp_annotations:
              summary: >-
                e: at least 7 writes were lost when m2 took over from m1 (failover), 6m 40s of work and
                more than the objective allows
      - {eval_time: 66m, alertname: RedisWritesLost}
    promql_expr_test:
      - eval_time: 59m
        expr: 'count by (scope) (ALERTS{alertname="RedisWritesLost",alertstate="firing"})'
        exp_samples: [{labels: '{scope="a"}', value: 1}, {labels: '{scope="e"}', value: 1}]

  - name: "RedisWritesLost: fires for five minutes by test writes, seen by one of two observers; b is told once,
      with its change; c an old one, d missing are quiet; resolves"
    interval: 1m
    input_series:
      - series: 'redis_sentinel_canary_lost_writes_total{master_name="a",job="redis-sentinel",instance="x"}'
        values: 0x2 3x20
      - series: 'redis_sentinel_canary_lost_writes_total{master_name="a",job="redis-sentinel",instance="y"}'
        values: 0x22
      - series: 'redis_sentinel_canary_lost_writes_total{master_name="b",job="redis-sentinel",instance="x"}'
        values: 0x2 3x20
      - series: 'ha_last_failover_info{service="redis",scope="b",from="m1",to="m2",kind="failover"}'
        values: 1x80
      - {series: 'ha_last_failover_timestamp_seconds{service="redis",scope="b"}', values: 0x80}
      - {series: 'redis_sentinel_last_failover_lost_low_writes{master_name="b"}', values: 7x80}
      - series: 'redis_sentinel_canary_lost_writes_total{master_name="c",job="redis-sentinel",instance="x"}'
        values: 3x22
      - series: 'redis_sentinel_canary_writes_total{master_name="d",job="redis-sentinel",instance="x"}'
        values: 0+60x22
      - {series: 'sentinel_exporter_start_time_seconds{job="redis-sentinel",instance="x"}', values: -9000x22}
      - {series: 'sentinel_exporter_time_seconds{job="redis-sentinel",instance="x"}', values: 0+60x22}
      - {series: 'sentinel_exporter_start_time_seconds{job="redis-sentinel",instance="y"}', values: -9000x22}
      - {series: 'sentinel_exporter_time_seconds{job="redis-sentinel",instance="y"}', values: 0+60x22}
    alert_rule_test:
      - eval_time: 3m
        alertname: RedisWritesLost
        exp_alerts:
          - exp_labels: {scope: a, master_name: a, severity: critical, priority: P1, component: redis,
                         site: all}
            exp_annotations:
              summary: "a: at least 3 test writes are gone"
          - exp_labels: {scope: b, master_name: b, severity: critical, priority: P1, component: redis,
                         site: all, from: m1, to: m2, kind: failover}
            exp_annotations:
              summary: "b: at least 7 writes were lost when m2 took over from m1 (failover)"
    promql_expr_test:
      - eval_time: 2m
        expr: 'count by (scope) (ALERTS{alertname="RedisWritesLost",alertstate="firing"})'
        exp_samples: [{labels: '{scope="b"}', value: 1}]
      - eval_time: 7m
        expr: 'count by (scope) (ALERTS{alertname="RedisWritesLost",alertstate="firing"})'
        exp_samples: [{labels: '{scope="a"}', value: 1}, {labels: '{scope="b"}', value: 1}]
      - eval_time: 14m
        expr: 'count by (scope) (ALERTS{alertname="RedisWritesLost",alertstate="firing"})'
        exp_samples: [{labels: '{scope="b"}', value: 1}]

  - name: "RedisWritesLost: test writes that a process lost which is younger than what it counted"
    interval: 1m
    input_series:
      - series: 'redis_sentinel_canary_lost_writes_total{master_name="a",job="redis-sentinel",instance="x"}'
        values: 2x22
      - {series: 'sentinel_exporter_start_time_seconds{job="redis-sentinel",instance="x"}', values: -20x22}
      - {series: 'sentinel_exporter_time_seconds{job="redis-sentinel",instance="x"}', values: 0+60x22}
      - series: 'redis_sentinel_canary_lost_writes_total{master_name="b",job="redis-sentinel",instance="y"}'
        values: 2x22
      - {series: 'sentinel_exporter_start_time_seconds{job="redis-sentinel",instance="y"}', values: -301x22}
      - {series: 'sentinel_exporter_time_seconds{job="redis-sentinel",instance="y"}', values: 0+60x22}
    promql_expr_test:
      - eval_time: 0m
        expr: 'count by (scope) (ALERTS{alertname="RedisWritesLost",alertstate="firing"})'
        exp_samples: [{labels: '{scope="a"}', value: 1}]
      - eval_time: 3m
        expr: 'count by (scope) (ALERTS{alertname="RedisWritesLost",alertstate="firing"})'
        exp_samples: [{labels: '{scope="a"}', value: 1}]

  - name: "RedisFailoverAborted: fires for five minutes, seen by one of two observers; b other
      incidents, c an old one, d missing are quiet; resolves"
    interval: 1m
    input_series:
      - series: 'redis_sentinel_incidents_total{master_name="a",kind="failover_no_good_replica",job="redis-sentinel",instance="x"}'
        values: 0x2 1x20
      - series: 'redis_sentinel_incidents_total{master_name="a",kind="failover_no_good_replica",job="redis-sentinel",instance="y"}'
        values: 0x22
      - series: 'redis_sentinel_incidents_total{master_name="b",kind="restart",job="redis-sentinel",instance="x"}'
        values: 0x2 1x20
      - series: 'redis_sentinel_incidents_total{master_name="c",kind="failover_not_elected",job="redis-sentinel",instance="x"}'
        values: 3x22
      - series: 'redis_sentinel_known_sentinels{master_name="d",job="redis-sentinel",instance="x"}'
        values: 3x22
      - {series: 'sentinel_exporter_start_time_seconds{job="redis-sentinel",instance="x"}', values: -9000x22}
      - {series: 'sentinel_exporter_time_seconds{job="redis-sentinel",instance="x"}', values: 0+60x22}
      - {series: 'sentinel_exporter_start_time_seconds{job="redis-sentinel",instance="y"}', values: -9000x22}
      - {series: 'sentinel_exporter_time_seconds{job="redis-sentinel",instance="y"}', values: 0+60x22}
    alert_rule_test:
      - {eval_time: 2m, alertname: RedisFailoverAborted}
      - eval_time: 3m
        alertname: RedisFailoverAborted
        exp_alerts:
          - exp_labels: {master_name: a, kind: failover_no_good_replica, severity: warning,
                         priority: P2, component: redis, site: all}
            exp_annotations:
              summary: "a: the Sentinels aborted a failover because no replica was eligible"
      - {eval_time: 14m, alertname: RedisFailoverAborted}
    promql_expr_test:
      - eval_time: 7m
        expr: 'count by (master_name) (ALERTS{alertname="RedisFailoverAborted",alertstate="firing"})'
        exp_samples: [{labels: '{master_name="a"}', value: 1}]

  - name: "RedisFailoverAborted: a process that is younger than what it counted"
    interval: 1m
    input_series:
      - series: 'redis_sentinel_incidents_total{master_name="a",kind="failover_not_elected",job="redis-sentinel",instance="x"}'
        values: 2x22
      - {series: 'sentinel_exporter_start_time_seconds{job="redis-sentinel",instance="x"}', values: -20x22}
      - {series: 'sentinel_exporter_time_seconds{job="redis-sentinel",instance="x"}', values: 0+60x22}
      - series: 'redis_sentinel_incidents_total{master_name="b",kind="failover_not_elected",job="redis-sentinel",instance="y"}'
        values: 2x22
      - {series: 'sentinel_exporter_start_time_seconds{job="redis-sentinel",instance="y"}', values: -301x22}
      - {series: 'sentinel_exporter_time_seconds{job="redis-sentinel",instance="y"}', values: 0+60x22}
    promql_expr_test:
      - eval_time: 0m
        expr: 'count by (master_name) (ALERTS{alertname="RedisFailoverAborted",alertstate="firing"})'
        exp_samples: [{labels: '{master_name="a"}', value: 1}]
      - eval_time: 3m
        expr: 'count by (master_name) (ALERTS{alertname="RedisFailoverAborted",alertstate="firing"})'
        exp_samples: [{labels: '{master_name="a"}', value: 1}]

  - name: "What happened stays an alert for its hour, though a switchover follows after 14 minutes:
      RedisFailover, RedisWritesLost with the names of its change, and in q more lost than the
      objective allows, and RedisRtoMissed"
    interval: 1m
    input_series:
      - series: 'ha_last_failover_info{service="redis",scope="p",from="m1",to="m2",kind="failover"}'
        values: _ 1x13 stale
      - series: 'ha_last_failover_info{service="redis",scope="p",from="m2",to="m1",kind="switchover"}'
        values: _x15 1x100
      - {series: 'ha_last_failover_timestamp_seconds{service="redis",scope="p"}', values: _ 30x13 870x100}
      - {series: 'redis_sentinel_last_failover_lost_low_writes{master_name="p"}', values: _ 513x13 0x100}
      - {series: 'ha_rpo_objective_seconds{service="redis",scope="q"}', values: 1x115}
      - {series: 'ha_last_failover_timestamp_seconds{service="redis",scope="q"}', values: _ 30x13 870x100}
      - {series: 'ha_last_failover_lost_low_seconds{service="redis",scope="q"}', values: _ 9x13 0x100}
      - {series: 'ha_rto_objective_seconds{service="redis",scope="q"}', values: 10x115}
      - {series: 'ha_last_outage_low_seconds{service="redis",scope="q"}', values: _ 13x13 2x100}
      - {series: 'ha_last_outage_end_timestamp_seconds{service="redis",scope="q"}', values: _ 30x13 870x100}
    alert_rule_test:
      - {eval_time: 64m, alertname: RedisFailover}
      - {eval_time: 64m, alertname: RedisWritesLost}
      - {eval_time: 64m, alertname: RedisRtoMissed}
    promql_expr_test:
      - eval_time: 59m
        expr: 'count by (from) (ALERTS{alertname="RedisFailover",alertstate="firing"})'
        exp_samples: [{labels: '{from="m1"}', value: 1}]
      - eval_time: 59m
        expr: 'count by (from) (ALERTS{alertname="RedisWritesLost",alertstate="firing"})'
        exp_samples: [{labels: '{from="m1"}', value: 1}]
      - eval_time: 59m
        expr: 'count by (scope) (redis:lost_seconds:missed)'
        exp_samples: [{labels: '{scope="q"}', value: 1}]
      - eval_time: 59m
        expr: 'count by (scope) (ALERTS{alertname="RedisRtoMissed",alertstate="firing"})'
        exp_samples: [{labels: '{scope="q"}', value: 1}]

  - name: "RedisWritesLost: of two observers one was not yet scraped after the next change: what it still
      tells of the last one is not told of the next"
    interval: 1m
    input_series:
      - series: 'ha_last_failover_info{service="redis",scope="p",from="m1",to="m2",kind="failover",instance="x"}'
        values: 1x14 stale
      - series: 'ha_last_failover_info{service="redis",scope="p",from="m2",to="m1",kind="switchover",instance="x"}'
        values: _x15 1x80
      - series: 'ha_last_failover_timestamp_seconds{service="redis",scope="p",instance="x"}'
        values: 0x14 870x80
      - series: 'redis_sentinel_last_failover_lost_low_writes{master_name="p",instance="x"}'
        values: 513x14 0x80
      - series: 'ha_last_failover_info{service="redis",scope="p",from="m1",to="m2",kind="failover",instance="y"}'
        values: 1x15 stale
      - series: 'ha_last_failover_info{service="redis",scope="p",from="m2",to="m1",kind="switchover",instance="y"}'
        values: _x16 1x80
      - series: 'ha_last_failover_timestamp_seconds{service="redis",scope="p",instance="y"}'
        values: 0x15 870x80
      - series: 'redis_sentinel_last_failover_lost_low_writes{master_name="p",instance="y"}'
        values: 513x15 0x80
    promql_expr_test:
      - eval_time: 30m
        expr: 'count by (from) (ALERTS{alertname="RedisWritesLost",alertstate="firing"})'
        exp_samples: [{labels: '{from="m1"}', value: 1}]

  - name: "RedisFailover: states the measured downtime and loss of a, and claims no failure of b"
    interval: 15s
    input_series:
      - {series: 'ha_last_failover_info{service="redis",scope="a",from="m1",to="m2",kind="failover"}', values: 1x20}
      - {series: 'ha_last_failover_timestamp_seconds{service="redis",scope="a"}', values: 1x20}
      - {series: 'ha_last_failover_outage_seconds{service="redis",scope="a"}', values: 7x20}
      - {series: 'ha_last_failover_lost_low_seconds{service="redis",scope="a"}', values: 0x20}
      - {series: 'ha_last_failover_lost_high_seconds{service="redis",scope="a"}', values: 2x20}
      - {series: 'ha_last_failover_info{service="redis",scope="b",from="m1",to="m2",kind="unseen"}', values: 1x20}
      - {series: 'ha_last_failover_timestamp_seconds{service="redis",scope="b"}', values: 1x20}
    alert_rule_test:
      - eval_time: 2m
        alertname: RedisFailover
        exp_alerts:
          - exp_labels: {service: redis, scope: a, from: m1, to: m2, kind: failover, severity: warning, priority: P2,
                         component: redis, site: all, master_name: a}
            exp_annotations:
              summary: "a: m2 took over from m1 (failover) at 00:00 UTC"
              description: >-
                A replica was promoted. Downtime: about 7s. Lost writes: at least 0s. At most: 2s. Check that the former
                master follows the new one.
          - exp_labels: {service: redis, scope: b, from: m1, to: m2, kind: unseen, severity: warning, priority: P2,
                         component: redis, site: all, master_name: b}
            exp_annotations:
              summary: "b: m2 took over from m1 (unseen) at 00:00 UTC"
              description: No exporter observed the change, so its cause is unknown.
