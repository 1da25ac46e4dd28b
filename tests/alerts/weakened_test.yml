# A single failure would take the service down, and would not have before.
rule_files: [../../alerts/postgres-ha.yml, ../../alerts/redis-sentinel.yml, addresses.rules]
evaluation_interval: 15s
tests:
  - name: "PostgresWeakened: a is weaker for five minutes; b for one of two observers only, c
      always was, d is not known now, e is down, f for a moment, g missing details are quiet; resolves"
    interval: 1m
    input_series:
      - {series: 'ha_service_up{service="postgres",scope="a",instance="x"}', values: 1x50}
      - {series: 'ha_without{service="postgres",scope="a",by="machine",gone="m1",after="takes_over",instance="x"}', values: 1x10 stale _x19 1x9}
      - {series: 'ha_without{service="postgres",scope="a",by="machine",gone="m1",after="by_hand",instance="x"}', values: _x11 1x19 stale}
      - {series: 'ha_without{service="postgres",scope="a",by="part",gone="etcd 1",after="works",instance="x"}', values: 1x10 stale _x19 1x9}
      - {series: 'ha_without{service="postgres",scope="a",by="part",gone="etcd 1",after="down",instance="x"}', values: _x11 1x19 stale}
      - {series: 'ha_service_up{service="postgres",scope="b",instance="x"}', values: 1x40}
      - {series: 'ha_without{service="postgres",scope="b",by="part",gone="pg1",after="takes_over",instance="x"}', values: 1x10 stale}
      - {series: 'ha_without{service="postgres",scope="b",by="part",gone="pg1",after="down",instance="x"}', values: _x11 1x29}
      - {series: 'ha_without{service="postgres",scope="b",by="part",gone="pg1",after="takes_over",instance="y"}', values: 1x40}
      - {series: 'ha_service_up{service="postgres",scope="c",instance="x"}', values: 1x40}
      - {series: 'ha_without{service="postgres",scope="c",by="part",gone="pg1",after="down",instance="x"}', values: 1x40}
      - {series: 'ha_service_up{service="postgres",scope="d",instance="x"}', values: 1x40}
      - {series: 'ha_without{service="postgres",scope="d",by="part",gone="pg1",after="works",instance="x"}', values: 1x10 stale}
      - {series: 'ha_without{service="postgres",scope="d",by="part",gone="pg1",after="unknown",instance="x"}', values: _x11 1x29}
      - {series: 'ha_service_up{service="postgres",scope="e",instance="x"}', values: 1x10 0x30}
      - {series: 'ha_without{service="postgres",scope="e",by="part",gone="pg1",after="works",instance="x"}', values: 1x10 stale}
      - {series: 'ha_without{service="postgres",scope="e",by="part",gone="pg1",after="down",instance="x"}', values: _x11 1x29}
      - {series: 'ha_service_up{service="postgres",scope="f",instance="x"}', values: 1x40}
      - {series: 'ha_without{service="postgres",scope="f",by="part",gone="pg1",after="works",instance="x"}', values: 1x10 stale _x4 1x24}
      - {series: 'ha_without{service="postgres",scope="f",by="part",gone="pg1",after="down",instance="x"}', values: _x11 1x3 stale}
      - {series: 'ha_service_up{service="postgres",scope="g",instance="x"}', values: 1x40}
    alert_rule_test:
      - {eval_time: 16m, alertname: PostgresWeakened}
      - eval_time: 19m
        alertname: PostgresWeakened
        exp_alerts:
          - exp_labels: {service: postgres, scope: a, pg_cluster: a, severity: warning, priority: P2, component: postgres, site: all}
            exp_annotations:
              summary: "a: would no longer survive the loss of etcd 1 or m1"
      - {eval_time: 36m, alertname: PostgresWeakened}

  - name: "PostgresWeakened: the successor of a has always had a breaking difference; b has an unknown one, and in c it
      does not affect the leader; resolves"
    interval: 1m
    input_series:
      - {series: 'ha_service_up{service="postgres",scope="a",instance="x"}', values: 1x30}
      - {series: 'ha_active{service="postgres",scope="a",holder="pg1",instance="x"}', values: 1x30}
      - {series: 'ha_without{service="postgres",scope="a",by="part",gone="pg1",after="by_hand",instance="x"}', values: 1x30}
      - {series: 'ha_difference_info{service="postgres",scope="a",effect="breaking",instance="x"}', values: 1x10 stale}
      - {series: 'ha_service_up{service="postgres",scope="b",instance="x"}', values: 1x30}
      - {series: 'ha_active{service="postgres",scope="b",holder="pg1",instance="x"}', values: 1x30}
      - {series: 'ha_without{service="postgres",scope="b",by="part",gone="pg1",after="by_hand",instance="x"}', values: 1x30}
      - {series: 'ha_difference_info{service="postgres",scope="b",effect="unknown",instance="x"}', values: 1x10 stale}
      - {series: 'ha_service_up{service="postgres",scope="c",instance="x"}', values: 1x30}
      - {series: 'ha_active{service="postgres",scope="c",holder="pg1",instance="x"}', values: 1x30}
      - {series: 'ha_without{service="postgres",scope="c",by="part",gone="etcd 1",after="by_hand",instance="x"}', values: 1x30}
      - {series: 'ha_difference_info{service="postgres",scope="c",effect="breaking",instance="x"}', values: 1x10 stale}
    alert_rule_test:
      - eval_time: 8m
        alertname: PostgresWeakened
        exp_alerts:
          - exp_labels: {service: postgres, scope: a, pg_cluster: a, severity: warning, priority: P2, component: postgres, site: all}
            exp_annotations:
              summary: "a: would no longer survive the loss of pg1"
      - {eval_time: 16m, alertname: PostgresWeakened}

  - name: "RedisWeakened: a is weaker for five minutes, as two observers say; b another service, c missing details are quiet;
      resolves"
    interval: 1m
    input_series:
      - {series: 'ha_service_up{service="redis",scope="a",instance="x"}', values: 1x40}
      - {series: 'ha_without{service="redis",scope="a",by="site",gone="home",after="works",instance="x"}', values: 1x10 stale _x19 1x9}
      - {series: 'ha_without{service="redis",scope="a",by="site",gone="home",after="down",instance="x"}', values: _x11 1x19 stale}
      - {series: 'ha_without{service="redis",scope="a",by="site",gone="home",after="down",instance="y"}', values: _x11 1x19 stale}
      - {series: 'ha_service_up{service="redis",scope="c",instance="x"}', values: 1x40}
      - {series: 'ha_service_up{service="redis_write",scope="b",instance="x"}', values: 1x40}
      - {series: 'ha_without{service="redis_write",scope="b",by="site",gone="home",after="works",instance="x"}', values: 1x10 stale}
      - {series: 'ha_without{service="redis_write",scope="b",by="site",gone="home",after="down",instance="x"}', values: _x11 1x29}
    alert_rule_test:
      - {eval_time: 16m, alertname: RedisWeakened}
      - eval_time: 20m
        alertname: RedisWeakened
        exp_alerts:
          - exp_labels: {service: redis, scope: a, master_name: a, severity: warning, priority: P2, component: redis, site: all}
            exp_annotations:
              summary: "a: would no longer survive the loss of home"
      - {eval_time: 36m, alertname: RedisWeakened}

  - name: "RedisWeakened: quiet for a, whose weakness came with another master; b is weaker than it was with the same master"
    interval: 1m
    input_series:
      - {series: 'ha_service_up{service="redis",scope="a"}', values: 1x30}
      - {series: 'ha_active{service="redis",scope="a",holder="r1"}', values: 1x10 0x19}
      - {series: 'ha_active{service="redis",scope="a",holder="r2"}', values: 0x10 1x19}
      - {series: 'ha_without{service="redis",scope="a",by="site",gone="home",after="works"}', values: 1x10 stale}
      - {series: 'ha_without{service="redis",scope="a",by="site",gone="home",after="down"}', values: _x11 1x19}
      - {series: 'ha_service_up{service="redis",scope="b"}', values: 1x30}
      - {series: 'ha_active{service="redis",scope="b",holder="r1"}', values: 1x5 0x4 1x19}
      - {series: 'ha_active{service="redis",scope="b",holder="r2"}', values: 0x5 1x4 0x19}
      - {series: 'ha_without{service="redis",scope="b",by="site",gone="home",after="works"}', values: 1x10 stale}
      - {series: 'ha_without{service="redis",scope="b",by="site",gone="home",after="down"}', values: _x11 1x19}
    promql_expr_test:
      - eval_time: 20m
        expr: 'count by (scope) (ALERTS{alertname="RedisWeakened",alertstate="firing"})'
        exp_samples: [{labels: '{scope="b"}', value: 1}]
