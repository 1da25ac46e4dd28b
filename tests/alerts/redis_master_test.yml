# Evidence on who takes writes in Redis, and on what the Sentinels could do about it.
rule_files: [../../alerts/redis-sentinel.yml, addresses.rules]
evaluation_interval: 15s
tests:
  - name: "RedisNoMaster: a fires 15 s after the objective, since the later of two observers'
      beginnings; b boundary until it is over, c another observer sees it work, d missing
      verdict, e leftovers of a dead site are quiet; resolves"
    interval: 15s
    input_series:
      - {series: 'ha_rto_objective_seconds{service="redis",scope="a"}', values: 10x40}
      - {series: 'redis_sentinel_deployment_info{master_name="a",deployment="shop",instance="x"}', values: 1x40}
      - {series: 'redis_sentinel_deployment_info{master_name="a",deployment="shop",instance="y"}', values: 1x40}
      - {series: 'redis_sentinel_deployment_info{master_name="b",deployment="cache"}', values: 1x40}
      - {series: 'ha_service_up{service="redis",scope="a",instance="x"}', values: 0x8 1x40}
      - {series: 'ha_service_up{service="redis",scope="a",instance="y"}', values: 0x8 1x40}
      - series: 'ha_open_outage_seconds{service="redis",scope="a",instance="x"}'
        values: 0+15x8 stale
      - series: 'ha_open_outage_seconds{service="redis",scope="a",instance="y"}'
        values: -5+15x8 stale
      - {series: 'ha_rto_objective_seconds{service="redis",scope="b"}', values: 10x40}
      - {series: 'ha_service_up{service="redis",scope="b"}', values: 0x1 1x40}
      - series: 'ha_open_outage_seconds{service="redis",scope="b"}'
        values: -5+15x1 stale
      - {series: 'ha_rto_objective_seconds{service="redis",scope="c"}', values: 10x40}
      - {series: 'ha_service_up{service="redis",scope="c",instance="x"}', values: 0x40}
      - series: 'ha_open_outage_seconds{service="redis",scope="c",instance="x"}'
        values: 0+15x40
      - {series: 'ha_service_up{service="redis",scope="c",instance="y"}', values: 1x40}
      - {series: 'ha_rto_objective_seconds{service="redis",scope="d"}', values: 10x40}
      - {series: 'ha_open_outage_seconds{service="redis",scope="d"}', values: 0+15x40}
      - {series: 'ha_rto_objective_seconds{service="redis",scope="e"}', values: 10x40}
      - {series: 'ha_service_up{service="redis",scope="e"}', values: 0x2 _x40}
      - series: 'ha_open_outage_seconds{service="redis",scope="e"}'
        values: -75+15x2 _x40
      - {series: 'ha_service_up{service="postgres",scope="f"}', values: 0x40}
      - series: 'ha_open_outage_seconds{service="postgres",scope="f"}'
        values: 0+15x40
      - {series: 'ha_rto_objective_seconds{service="postgres",scope="f"}', values: 10x40}
    alert_rule_test:
      - {eval_time: 30s, alertname: RedisNoMaster}
      - eval_time: 45s
        alertname: RedisNoMaster
        exp_alerts:
          - exp_labels: {service: redis, scope: a, severity: critical, priority: P0,
                         component: redis, site: all, master_name: a}
            exp_annotations:
              summary: "a: no writable master for 40s (deployment shop)"
      - {eval_time: 300s, alertname: RedisNoMaster}
    promql_expr_test:
      - eval_time: 120s
        expr: 'count by (scope) (ALERTS{alertname="RedisNoMaster",alertstate="firing"})'
        exp_samples: [{labels: '{scope="a"}', value: 1}]

  - name: "RedisNoMaster: says why the master refuses writes, of this data set, now"
    interval: 15s
    input_series:
      - {series: 'ha_rto_objective_seconds{service="redis",scope="a"}', values: 10x40}
      - {series: 'ha_service_up{service="redis",scope="a"}', values: 0x40}
      - {series: 'ha_open_outage_seconds{service="redis",scope="a"}', values: 0+15x40}
      - {series: 'ha_cause_info{service="redis",scope="b",who="n1",cause="aof",is="the disk is full"}', values: 1x40}
      - {series: 'ha_cause_info{service="redis",scope="a",who="n2",cause="rdb",is="it could not save"}', values: 1x40}
      - {series: 'ha_cause_info{service="redis",scope="a",who="",cause="tilt",is="they are in TILT"}', values: 1x40}
      - {series: 'ha_cause_info{service="redis",scope="a",who="",cause="fails_often",is="it is no obstacle"}', values: 1x40}
    alert_rule_test:
      - eval_time: 60s
        alertname: RedisNoMaster
        exp_alerts:
          - exp_labels: {service: redis, scope: a, severity: critical, priority: P0,
                         component: redis, site: all, master_name: a}
            exp_annotations:
              summary: "a: no writable master for 1m 0s"
              description: >-
                n2: it could not save. No failover: they are in TILT. This has lasted longer than the objective allows.
                Read the runbook before you start or promote a server: replicas copy whatever their master loads.

  - name: "RedisNoMaster: an empty replica stops no failover"
    interval: 15s
    input_series:
      - {series: 'ha_rto_objective_seconds{service="redis",scope="a"}', values: 10x40}
      - {series: 'ha_service_up{service="redis",scope="a"}', values: 0x40}
      - {series: 'ha_open_outage_seconds{service="redis",scope="a"}', values: 0+15x40}
      - {series: 'ha_cause_info{service="redis",scope="a",who="",cause="unsynced_replica",is="it is empty"}', values: 1x40}
    alert_rule_test:
      - eval_time: 60s
        alertname: RedisNoMaster
        exp_alerts:
          - exp_labels: {service: redis, scope: a, severity: critical, priority: P0,
                         component: redis, site: all, master_name: a}
            exp_annotations:
              summary: "a: no writable master for 1m 0s"
              description: >-
                Set replica-priority 0 on a replica that lacks the data: it is empty. This has lasted longer than the objective allows.
                Read the runbook before you start or promote a server: replicas copy whatever their master loads.

  - name: "RedisNoMaster: the boundary itself is quiet; a failed scrape changes nothing (b), nor does
      what an observer said before it died (c)"
    interval: 15s
    input_series:
      - {series: 'ha_rto_objective_seconds{service="redis",scope="a"}', values: 45x40}
      - {series: 'ha_service_up{service="redis",scope="a"}', values: 0x3 1x40}
      - series: 'ha_open_outage_seconds{service="redis",scope="a"}'
        values: 0+15x3 stale
      - {series: 'ha_rto_objective_seconds{service="redis",scope="b"}', values: 10x40}
      - {series: 'ha_service_up{service="redis",scope="b"}', values: 0x5 stale 0x20}
      - series: 'ha_open_outage_seconds{service="redis",scope="b"}'
        values: 0+15x5 stale 105+15x20
      - {series: 'ha_rto_objective_seconds{service="redis",scope="c"}', values: 10x40}
      - {series: 'ha_service_up{service="redis",scope="c",instance="x"}', values: 0x40}
      - {series: 'ha_service_up{service="redis",scope="c",instance="y"}', values: 1 _x40}
      - series: 'ha_open_outage_seconds{service="redis",scope="c",instance="x"}'
        values: 0+15x40
    promql_expr_test:
      - eval_time: 60s
        expr: 'count by (scope) (ALERTS{alertname="RedisNoMaster",alertstate="firing"})'
        exp_samples: [{labels: '{scope="b"}', value: 1}]
      - eval_time: 90s
        expr: 'count by (scope) (ALERTS{alertname="RedisNoMaster",alertstate="firing"})'
        exp_samples: [{labels: '{scope="b"}', value: 1}, {labels: '{scope="c"}', value: 1}]
      - eval_time: 105s
        expr: 'count by (scope) (ALERTS{alertname="RedisNoMaster",alertstate="firing"})'
        exp_samples: [{labels: '{scope="b"}', value: 1}, {labels: '{scope="c"}', value: 1}]

  - name: "RedisSplitBrain: fires on more than Sentinel needs to demote, seen by one of two
      observers; b boundary, c old seconds, d two returns one after the other, e a missing
      counter and PostgreSQL's are quiet; resolves"
    interval: 15s
    input_series:
      - series: 'ha_split_brain_seconds_total{service="redis",scope="a",job="redis-sentinel",instance="x"}'
        values: 0x4 15 30x60
      - series: 'ha_split_brain_seconds_total{service="redis",scope="a",job="redis-sentinel",instance="y"}'
        values: 0x66
      - series: 'ha_split_brain_seconds_total{service="redis",scope="b",job="redis-sentinel",instance="x"}'
        values: 0x4 20x60
      - series: 'ha_split_brain_seconds_total{service="redis",scope="c",job="redis-sentinel",instance="x"}'
        values: 99x66
      - series: 'ha_split_brain_seconds_total{service="redis",scope="d",job="redis-sentinel",instance="x"}'
        values: 0x4 11x11 22x50
      - series: 'ha_split_brain{service="redis",scope="e",job="redis-sentinel",instance="x"}'
        values: 0x66
      - series: 'ha_split_brain_seconds_total{service="postgres",scope="p",job="redis-sentinel",instance="x"}'
        values: 0x4 99x60
      - {series: 'sentinel_exporter_start_time_seconds{job="redis-sentinel",instance="x"}', values: -9000x66}
      - {series: 'sentinel_exporter_time_seconds{job="redis-sentinel",instance="x"}', values: 0+15x66}
      - {series: 'sentinel_exporter_start_time_seconds{job="redis-sentinel",instance="y"}', values: -9000x66}
      - {series: 'sentinel_exporter_time_seconds{job="redis-sentinel",instance="y"}', values: 0+15x66}
    alert_rule_test:
      - {eval_time: 75s, alertname: RedisSplitBrain}
      - eval_time: 90s
        alertname: RedisSplitBrain
        exp_alerts:
          - exp_labels: {service: redis, scope: a, severity: critical, priority: P0,
                         component: redis, site: all, master_name: a}
            exp_annotations:
              summary: "a: two masters accepted writes at the same time, for at least 30s"
      - {eval_time: 10m, alertname: RedisSplitBrain}
    promql_expr_test:
      - eval_time: 105s
        expr: 'count by (scope) (ALERTS{alertname="RedisSplitBrain",alertstate="firing"})'
        exp_samples: [{labels: '{scope="a"}', value: 1}]
      - eval_time: 195s
        expr: 'count by (scope) (ALERTS{alertname="RedisSplitBrain",alertstate="firing"})'
        exp_samples: [{labels: '{scope="a"}', value: 1}]

  - name: "RedisSplitBrain: a process that is younger than the seconds it counted; an old one is
      quiet"
    interval: 15s
    input_series:
      - series: 'ha_split_brain_seconds_total{service="redis",scope="a",job="redis-sentinel",instance="x"}'
        values: 31x30
      - series: 'ha_split_brain_seconds_total{service="redis",scope="b",job="redis-sentinel",instance="x"}'
        values: 20x30
      - series: 'ha_split_brain_seconds_total{service="redis",scope="c",job="redis-sentinel",instance="y"}'
        values: 31x30
      - {series: 'sentinel_exporter_start_time_seconds{job="redis-sentinel",instance="x"}', values: -40x30}
      - {series: 'sentinel_exporter_time_seconds{job="redis-sentinel",instance="x"}', values: 0+15x30}
      - {series: 'sentinel_exporter_start_time_seconds{job="redis-sentinel",instance="y"}', values: -400x30}
      - {series: 'sentinel_exporter_time_seconds{job="redis-sentinel",instance="y"}', values: 0+15x30}
    promql_expr_test:
      - eval_time: 0s
        expr: 'count by (scope) (ALERTS{alertname="RedisSplitBrain",alertstate="firing"})'
        exp_samples: [{labels: '{scope="a"}', value: 1}]
      - eval_time: 1m
        expr: 'count by (scope) (ALERTS{alertname="RedisSplitBrain",alertstate="firing"})'
        exp_samples: [{labels: '{scope="a"}', value: 1}]

  - name: "RedisSentinelsDisagree: fires after 90 s, seen by one of two observers; b for two
      scrapes only, c one address, d a missing count, e leftovers are quiet; resolves"
    interval: 15s
    input_series:
      - {series: 'redis_sentinel_master_addresses{master_name="a",instance="x"}', values: 2x8 1x40}
      - {series: 'redis_sentinel_master_addresses{master_name="a",instance="y"}', values: 1x48}
      - {series: 'redis_sentinel_master_addresses{master_name="b"}', values: 2x1 1x40}
      - {series: 'redis_sentinel_master_addresses{master_name="c"}', values: 1x48}
      - {series: 'redis_sentinel_known_sentinels{master_name="d"}', values: 3x48}
      - {series: 'redis_sentinel_master_addresses{master_name="e"}', values: 2 _x48}
    alert_rule_test:
      - {eval_time: 75s, alertname: RedisSentinelsDisagree}
      - eval_time: 90s
        alertname: RedisSentinelsDisagree
        exp_alerts:
          - exp_labels: {master_name: a, severity: critical, priority: P1, component: redis,
                         site: all}
            exp_annotations:
              summary: "a: the Sentinels send clients to 2 different masters"
      - {eval_time: 6m, alertname: RedisSentinelsDisagree}
    promql_expr_test:
      - eval_time: 105s
        expr: 'count by (master_name) (ALERTS{alertname="RedisSentinelsDisagree",alertstate="firing"})'
        exp_samples: [{labels: '{master_name="a"}', value: 1}]
      - eval_time: 210s
        expr: 'count by (master_name) (ALERTS{alertname="RedisSentinelsDisagree",alertstate="firing"})'
        exp_samples: [{labels: '{master_name="a"}', value: 1}]

  - name: "RedisFailoverNotPossible: fires after 90 s with its reason, by the observer that
      sees it; b another observer reaches more Sentinels, c missing, d too short, e leftovers
      are quiet; resolves"
    interval: 15s
    input_series:
      - {series: 'redis_sentinel_failover_possible{master_name="a"}', values: 0x8 1x40}
      - series: 'ha_cause_info{service="redis",scope="a",who="",cause="tilt",is="they are in TILT"}'
        values: 1x8 _x40
      - series: 'redis_sentinel_failover_blocked{master_name="a",reason="tilt"}'
        values: 1x8 0x40
      - series: 'redis_sentinel_failover_blocked{master_name="a",reason="no_eligible_replica"}'
        values: 0x48
      - {series: 'redis_sentinel_failover_blocked{master_name="a",reason="pause"}', values: 0x48}
      - {series: 'redis_sentinel_failover_possible{master_name="b",instance="x"}', values: 0x48}
      - {series: 'redis_sentinel_failover_possible{master_name="b",instance="y"}', values: 1x48}
      - series: 'redis_sentinel_failover_blocked{master_name="b",reason="no_majority",instance="x"}'
        values: 1x48
      - {series: 'redis_sentinel_failover_blocked{master_name="c",reason="tilt"}', values: 1x48}
      - {series: 'redis_sentinel_failover_possible{master_name="d"}', values: 0x3 1x40}
      - {series: 'redis_sentinel_failover_possible{master_name="e"}', values: 0 _x40}
    alert_rule_test:
      - {eval_time: 75s, alertname: RedisFailoverNotPossible}
      - eval_time: 90s
        alertname: RedisFailoverNotPossible
        exp_alerts:
          - exp_labels: {master_name: a, severity: critical, priority: P1, component: redis,
                         site: all}
            exp_annotations:
              summary: "a: the Sentinels cannot fail over safely: they are in TILT"
      - {eval_time: 5m, alertname: RedisFailoverNotPossible}
    promql_expr_test:
      - eval_time: 105s
        expr: 'count by (master_name) (ALERTS{alertname="RedisFailoverNotPossible",alertstate="firing"})'
        exp_samples: [{labels: '{master_name="a"}', value: 1}]
      - eval_time: 150s
        expr: 'count by (master_name) (ALERTS{alertname="RedisFailoverNotPossible",alertstate="firing"})'
        exp_samples: [{labels: '{master_name="a"}', value: 1}]

  - name: "RedisFailoverNotPossible: another reason does not start the 90 s anew; a missing
      reason is not made up"
    interval: 15s
    input_series:
      - {series: 'redis_sentinel_failover_possible{master_name="a"}', values: 0x20}
      - series: 'redis_sentinel_failover_blocked{master_name="a",reason="tilt"}'
        values: 1x2 0x18
      - series: 'redis_sentinel_failover_blocked{master_name="a",reason="no_majority"}'
        values: 0x2 1x18
      - {series: 'redis_sentinel_failover_possible{master_name="b"}', values: _x3 0x20}
    alert_rule_test:
      - eval_time: 90s
        alertname: RedisFailoverNotPossible
        exp_alerts:
          - exp_labels: {master_name: a, severity: critical, priority: P1, component: redis,
                         site: all}
            exp_annotations:
              summary: "a: the Sentinels cannot fail over safely: no_majority"
      - eval_time: 150s
        alertname: RedisFailoverNotPossible
        exp_alerts:
          - exp_labels: {master_name: a, severity: critical, priority: P1, component: redis,
                         site: all}
            exp_annotations:
              summary: "a: the Sentinels cannot fail over safely: no_majority"
          - exp_labels: {master_name: b, severity: critical, priority: P1, component: redis,
                         site: all}
            exp_annotations:
              summary: "b: the Sentinels cannot fail over safely:"

  - name: "RedisFailoverNotPossible: a never had a replica; b should have some; c had one until it was reset; d
      is in the pause after a failed attempt, of which RedisFailoverAborted tells"
    interval: 15s
    input_series:
      - {series: 'redis_sentinel_failover_possible{master_name="a"}', values: 0x40}
      - {series: 'redis_sentinel_known_replicas{master_name="a"}', values: 0x40}
      - {series: 'redis_sentinel_failover_possible{master_name="b"}', values: 0x40}
      - {series: 'redis_sentinel_known_replicas{master_name="b"}', values: 0x40}
      - {series: 'redis_sentinel_expected_replicas{master_name="b"}', values: 2x40}
      - {series: 'redis_sentinel_failover_possible{master_name="c"}', values: 0x40}
      - {series: 'redis_sentinel_known_replicas{master_name="c"}', values: 1x4 0x36}
      - {series: 'redis_sentinel_failover_possible{master_name="d"}', values: 0x40}
      - {series: 'redis_sentinel_failover_blocked{master_name="d",reason="pause"}', values: 1x40}
    promql_expr_test:
      - eval_time: 5m
        expr: 'count by (master_name) (ALERTS{alertname="RedisFailoverNotPossible",alertstate="firing"})'
        exp_samples:
          - {labels: '{master_name="b"}', value: 1}
          - {labels: '{master_name="c"}', value: 1}

  - name: "RedisSentinelMissing: a fewer than expected and b fewer than known fire after 2 min; c
      another observer reaches all, d all there, e no failover possible at all, f missing, g
      leftovers are quiet; resolves"
    interval: 15s
    input_series:
      - {series: 'redis_sentinel_expected_sentinels{master_name="a"}', values: 5x60}
      - {series: 'redis_sentinel_known_sentinels{master_name="a"}', values: 3x60}
      - {series: 'redis_sentinel_reachable_sentinels{master_name="a"}', values: 3x12 5x48}
      - {series: 'redis_sentinel_failover_possible{master_name="a"}', values: 1x60}
      - {series: 'redis_sentinel_known_sentinels{master_name="b"}', values: 3x60}
      - {series: 'redis_sentinel_reachable_sentinels{master_name="b"}', values: 2x12 3x48}
      - {series: 'redis_sentinel_failover_possible{master_name="b"}', values: 1x60}
      - {series: 'redis_sentinel_expected_sentinels{master_name="c",instance="x"}', values: 3x60}
      - {series: 'redis_sentinel_reachable_sentinels{master_name="c",instance="x"}', values: 2x60}
      - {series: 'redis_sentinel_reachable_sentinels{master_name="c",instance="y"}', values: 3x60}
      - {series: 'redis_sentinel_expected_sentinels{master_name="d"}', values: 3x60}
      - {series: 'redis_sentinel_reachable_sentinels{master_name="d"}', values: 3x60}
      - {series: 'redis_sentinel_expected_sentinels{master_name="e"}', values: 3x60}
      - {series: 'redis_sentinel_reachable_sentinels{master_name="e"}', values: 1x60}
      - {series: 'redis_sentinel_failover_possible{master_name="e"}', values: 0x60}
      - {series: 'redis_sentinel_expected_sentinels{master_name="f"}', values: 3x60}
      - {series: 'redis_sentinel_expected_sentinels{master_name="g"}', values: 3x60}
      - {series: 'redis_sentinel_reachable_sentinels{master_name="g"}', values: 2x2 _x60}
    alert_rule_test:
      - {eval_time: 105s, alertname: RedisSentinelMissing}
      - eval_time: 120s
        alertname: RedisSentinelMissing
        exp_alerts:
          - exp_labels: {master_name: a, severity: warning, priority: P2, component: redis,
                         site: all}
            exp_annotations:
              summary: "a: 2 Sentinels are missing"
          - exp_labels: {master_name: b, severity: warning, priority: P2, component: redis,
                         site: all}
            exp_annotations:
              summary: "b: 1 Sentinel is missing"
      - {eval_time: 6m, alertname: RedisSentinelMissing}
    promql_expr_test:
      - eval_time: 150s
        expr: 'count by (master_name) (ALERTS{alertname="RedisSentinelMissing",alertstate="firing"})'
        exp_samples: [{labels: '{master_name="a"}', value: 1}, {labels: '{master_name="b"}', value: 1}]

  - name: "RedisReplicaMissing: a fewer than expected, b fewer than known and c none follow: fire
      after 2 min; d another observer sees the link, e no master, f no failover possible at
      all, g missing, h only Sentinels are asked, i every node denies are quiet; resolves"
    interval: 15s
    input_series:
      - {series: 'redis_sentinel_node_up{master_name="a",node="r1"}', values: 1x60}
      - {series: 'redis_sentinel_node_up{master_name="b",node="r1"}', values: 1x60}
      - {series: 'redis_sentinel_node_up{master_name="c",node="r1"}', values: 1x60}
      - {series: 'redis_sentinel_node_up{master_name="d",node="r1"}', values: 1x60}
      - {series: 'redis_sentinel_node_up{master_name="e",node="r1"}', values: 1x60}
      - {series: 'redis_sentinel_node_up{master_name="f",node="r1"}', values: 1x60}
      - {series: 'ha_service_up{service="redis",scope="a"}', values: 1x60}
      - {series: 'redis_sentinel_failover_possible{master_name="a"}', values: 1x60}
      - {series: 'redis_sentinel_known_replicas{master_name="a"}', values: 2x60}
      - {series: 'ha_service_up{service="redis",scope="b"}', values: 1x60}
      - {series: 'redis_sentinel_failover_possible{master_name="b"}', values: 1x60}
      - {series: 'redis_sentinel_known_replicas{master_name="b"}', values: 2x60}
      - {series: 'ha_service_up{service="redis",scope="c"}', values: 1x60}
      - {series: 'redis_sentinel_failover_possible{master_name="c"}', values: 1x60}
      - {series: 'redis_sentinel_known_replicas{master_name="c"}', values: 2x60}
      - {series: 'ha_service_up{service="redis",scope="d"}', values: 1x60}
      - {series: 'redis_sentinel_failover_possible{master_name="d"}', values: 1x60}
      - {series: 'redis_sentinel_known_replicas{master_name="d"}', values: 2x60}
      - {series: 'ha_service_up{service="redis",scope="e"}', values: 0x60}
      - {series: 'redis_sentinel_failover_possible{master_name="e"}', values: 1x60}
      - {series: 'redis_sentinel_known_replicas{master_name="e"}', values: 2x60}
      - {series: 'ha_service_up{service="redis",scope="f"}', values: 1x60}
      - {series: 'redis_sentinel_failover_possible{master_name="f"}', values: 0x60}
      - {series: 'redis_sentinel_known_replicas{master_name="f"}', values: 2x60}
      - {series: 'ha_service_up{service="redis",scope="h"}', values: 1x60}
      - {series: 'redis_sentinel_failover_possible{master_name="h"}', values: 1x60}
      - {series: 'redis_sentinel_known_replicas{master_name="h"}', values: 2x60}
      - {series: 'ha_service_up{service="redis",scope="i"}', values: 1x60}
      - {series: 'redis_sentinel_failover_possible{master_name="i"}', values: 1x60}
      - {series: 'redis_sentinel_known_replicas{master_name="i"}', values: 2x60}
      - {series: 'redis_sentinel_node_up{master_name="i",node="r1"}', values: 0x60}
      - {series: 'redis_sentinel_expected_replicas{master_name="a"}', values: 3x60}
      - {series: 'redis_sentinel_replication_link_up{master_name="a",node="r2"}', values: 1x60}
      - {series: 'redis_sentinel_replication_link_up{master_name="a",node="r3"}', values: 1x60}
      - series: 'redis_sentinel_replication_link_up{master_name="a",node="r4"}'
        values: 0x12 1x48
      - {series: 'redis_sentinel_replication_link_up{master_name="b",node="r2"}', values: 1x60}
      - series: 'redis_sentinel_replication_link_up{master_name="b",node="r3"}'
        values: 1x2 _x9 1x48
      - series: 'redis_sentinel_replication_link_up{master_name="c",node="r2"}'
        values: 0x12 1x48
      - series: 'redis_sentinel_replication_link_up{master_name="c",node="r3"}'
        values: 0x12 1x48
      - series: 'redis_sentinel_replication_link_up{master_name="d",node="r2",instance="x"}'
        values: 1x60
      - series: 'redis_sentinel_replication_link_up{master_name="d",node="r3",instance="y"}'
        values: 1x60
      - series: 'redis_sentinel_replication_link_up{master_name="d",node="r3",instance="x"}'
        values: 0x60
      - {series: 'redis_sentinel_replication_link_up{master_name="g",node="r3"}', values: 0x60}
    alert_rule_test:
      - {eval_time: 105s, alertname: RedisReplicaMissing}
      - eval_time: 120s
        alertname: RedisReplicaMissing
        exp_alerts:
          - exp_labels: {master_name: a, severity: warning, priority: P2, component: redis,
                         site: all}
            exp_annotations:
              summary: "a: 1 replica is missing"
          - exp_labels: {master_name: c, severity: warning, priority: P2, component: redis,
                         site: all}
            exp_annotations:
              summary: "c: 2 replicas are missing"
      - {eval_time: 7m, alertname: RedisReplicaMissing}
    promql_expr_test:
      - eval_time: 195s
        expr: 'count by (master_name) (ALERTS{alertname="RedisReplicaMissing",alertstate="firing"})'
        exp_samples: [{labels: '{master_name="a"}', value: 1}, {labels: '{master_name="c"}', value: 1}]
      - eval_time: 210s
        expr: 'count by (master_name) (ALERTS{alertname="RedisReplicaMissing",alertstate="firing"})'
        exp_samples: [{labels: '{master_name="a"}', value: 1}, {labels: '{master_name="c"}', value: 1}]

  - name: "RedisReplicaMissing: one that is gone without a word counts once its last sample is old"
    interval: 15s
    input_series:
      - {series: 'ha_service_up{service="redis",scope="a"}', values: 1x60}
      - {series: 'redis_sentinel_known_replicas{master_name="a"}', values: 2x60}
      - {series: 'redis_sentinel_replication_link_up{master_name="a",node="r2"}', values: 1x60}
      - {series: 'redis_sentinel_replication_link_up{master_name="a",node="r3"}', values: 1x4 _x60}
    promql_expr_test:
      - eval_time: 255s
        expr: 'count by (master_name) (ALERTS{alertname="RedisReplicaMissing",alertstate="firing"})'
      - eval_time: 270s
        expr: 'count by (master_name) (ALERTS{alertname="RedisReplicaMissing",alertstate="firing"})'
        exp_samples: [{labels: '{master_name="a"}', value: 1}]

  - name: "RedisDownAfterTooLong: less than two seconds below, by the slowest Sentinel; b two, c
      missing objective are quiet, two observers fire once; resolves"
    interval: 15s
    input_series:
      - {series: 'ha_rto_objective_seconds{service="redis",scope="a",instance="x"}', values: 10x60}
      - {series: 'ha_rto_objective_seconds{service="redis",scope="a",instance="y"}', values: 10x60}
      - series: 'redis_sentinel_view_down_after_seconds{master_name="a",sentinel="s1",instance="x"}'
        values: 8.1x25 5x35
      - series: 'redis_sentinel_view_down_after_seconds{master_name="a",sentinel="s1",instance="y"}'
        values: 8.1x25 5x35
      - series: 'redis_sentinel_view_down_after_seconds{master_name="a",sentinel="s2",instance="x"}'
        values: 5x60
      - {series: 'ha_rto_objective_seconds{service="redis",scope="b"}', values: 10x60}
      - series: 'redis_sentinel_view_down_after_seconds{master_name="b",sentinel="s1"}'
        values: 8x60
      - series: 'redis_sentinel_view_down_after_seconds{master_name="c",sentinel="s1"}'
        values: 30x60
    alert_rule_test:
      - {eval_time: 285s, alertname: RedisDownAfterTooLong}
      - eval_time: 300s
        alertname: RedisDownAfterTooLong
        exp_alerts:
          - exp_labels: {master_name: a, severity: warning, priority: P2, component: redis,
                         site: all}
            exp_annotations:
              summary: "a: Sentinel waits 8.1s before it declares a master down"
      - {eval_time: 10m, alertname: RedisDownAfterTooLong}
