# Redis as its clients meet it: their address, new connections, and limits.
rule_files: [../../alerts/redis-sentinel.yml, addresses.rules]
evaluation_interval: 15s
tests:
  - name: "RedisWriteRouteDown: a fires and resolves; quiet are b at the boundary, c with another observer that gets through,
      d whose master is down, e whose master has just come back, f whose verdict is missing"
    interval: 15s
    input_series:
      - {series: 'ha_service_up{service="redis",scope="a"}', values: 1x40}
      - {series: 'ha_service_up{service="redis_rw",scope="a"}', values: 0x8 1x40}
      - {series: 'ha_open_outage_seconds{service="redis_rw",scope="a"}', values: 0+15x8 stale}
      - series: 'ha_cause_info{service="redis_rw",scope="a",who="proxy:6379",cause="route_to_replica",is="it leads astray"}'
        values: 1x8 stale
      - {series: 'ha_service_up{service="redis_rw",scope="b"}', values: 0x3 1x40}
      - {series: 'ha_open_outage_seconds{service="redis_rw",scope="b"}', values: 30x3 stale}
      - {series: 'ha_service_up{service="redis_rw",scope="c",instance="x"}', values: 0x40}
      - {series: 'ha_open_outage_seconds{service="redis_rw",scope="c",instance="x"}', values: 0+15x40}
      - {series: 'ha_service_up{service="redis_rw",scope="c",instance="y"}', values: 1x40}
      - {series: 'ha_service_up{service="redis",scope="d"}', values: 0x40}
      - {series: 'ha_service_up{service="redis_rw",scope="d"}', values: 0x40}
      - {series: 'ha_open_outage_seconds{service="redis_rw",scope="d"}', values: 0+15x40}
      - {series: 'ha_service_up{service="redis",scope="e"}', values: 0x1 1x40}
      - {series: 'ha_last_outage_end_timestamp_seconds{service="redis",scope="e"}', values: _ _ 25x40}
      - {series: 'ha_service_up{service="redis_rw",scope="e"}', values: 0x3 1x40}
      - {series: 'ha_open_outage_seconds{service="redis_rw",scope="e"}', values: 100+15x3 stale}
      - {series: 'ha_service_up{service="redis_rw",scope="f"}', values: 0 _x40}
      - {series: 'ha_open_outage_seconds{service="redis_rw",scope="f"}', values: _x8 100x40}
    alert_rule_test:
      - {eval_time: 30s, alertname: RedisWriteRouteDown}
      - eval_time: 45s
        alertname: RedisWriteRouteDown
        exp_alerts:
          - exp_labels: {service: redis_rw, scope: a, severity: critical, priority: P0, component: redis, site: all, master_name: a}
            exp_annotations:
              summary: "a: clients have been unable to reach the master for 45s"
              description: >-
                The master is not down, but new connections fail at the address that clients use; proxy:6379: it leads astray.
                Repair that route, or point the clients at the master.
      - {eval_time: 300s, alertname: RedisWriteRouteDown}

  - name: "RedisNoMaster: says that it is new clients that fail"
    interval: 15s
    input_series:
      - {series: 'ha_rto_objective_seconds{service="redis",scope="a"}', values: 10x40}
      - {series: 'ha_service_up{service="redis",scope="a"}', values: 0x40}
      - {series: 'ha_open_outage_seconds{service="redis",scope="a"}', values: 0+15x40}
      - {series: 'ha_cause_info{service="redis",scope="a",who="n1",cause="no_room",is="it is full"}', values: 1x40}
    alert_rule_test:
      - eval_time: 60s
        alertname: RedisNoMaster
        exp_alerts:
          - exp_labels: {service: redis, scope: a, severity: critical, priority: P0, component: redis, site: all, master_name: a}
            exp_annotations:
              summary: "a: new clients have failed for 1m 0s"
              description: "n1: it is full. This has lasted longer than the objective allows.
                Read the runbook before
                you start or promote a server: replicas copy whatever their master loads."

  - name: "RedisFailoverNotPossible: names a replica with another password"
    interval: 15s
    input_series:
      - {series: 'redis_sentinel_failover_possible{master_name="a"}', values: 0x10}
      - {series: 'redis_sentinel_failover_blocked{master_name="a",reason="no_eligible_replica"}', values: 1x10}
      - series: 'ha_cause_level_info{service="redis",scope="a",who="n2",is="it is locked",cause_alert="RedisReplicaMissing"}'
        values: 1x10
    alert_rule_test:
      - eval_time: 90s
        alertname: RedisFailoverNotPossible
        exp_alerts:
          - exp_labels: {master_name: a, severity: critical, priority: P1, component: redis, site: all}
            exp_annotations:
              summary: "a: the Sentinels cannot fail over safely: no_eligible_replica"
              description: >-
                If the master failed now, no replica with the data would be promoted, whatever SENTINEL CKQUORUM reports; n2: it is locked.
                Fix that before any work on the master.

  - name: "RedisNoMaster: a master that the Sentinels have forgotten fails new clients"
    interval: 15s
    input_series:
      - {series: 'ha_rto_objective_seconds{service="redis",scope="a"}', values: 10x10}
      - {series: 'ha_service_up{service="redis",scope="a"}', values: 0x10}
      - {series: 'ha_open_outage_seconds{service="redis",scope="a"}', values: 0+15x10}
      - {series: 'ha_cause_info{service="redis",scope="a",who="n1",cause="not_monitored",is="it is forgotten"}', values: 1x10}
    alert_rule_test:
      - eval_time: 30s
        alertname: RedisNoMaster
        exp_alerts:
          - exp_labels: {service: redis, scope: a, severity: critical, priority: P0, component: redis, site: all, master_name: a}
            exp_annotations:
              summary: "a: new clients have failed for 30s"
              description: "n1: it is forgotten. This has lasted longer than the objective allows.
                Read the runbook
                before you start or promote a server: replicas copy whatever their master loads."

  - name: "RedisNobodyLooking: a has an unknown route, b unchecked new clients, d too many masters;
      c is checked by another observer"
    interval: 15s
    input_series:
      - {series: 'redis_sentinel_unwatched_masters{deployment="c"}', values: 0x20}
      - {series: 'redis_sentinel_unwatched_masters{deployment="d"}', values: 5x20}
      - {series: 'ha_service_up{service="redis",scope="a"}', values: 1x20}
      - {series: 'ha_look_interval_seconds{service="redis_rw",scope="a"}', values: 1x20}
      - {series: 'ha_service_up{service="redis",scope="b"}', values: 1x20}
      - {series: 'ha_look_interval_seconds{service="redis",scope="b"}', values: 1x20}
      - {series: 'redis_sentinel_new_clients_checked{master_name="b"}', values: 0x20}
      - {series: 'ha_service_up{service="redis",scope="c"}', values: 1x20}
      - {series: 'ha_look_interval_seconds{service="redis",scope="c"}', values: 1x20}
      - {series: 'ha_service_up{service="redis_rw",scope="c"}', values: 1x20}
      - {series: 'ha_look_interval_seconds{service="redis_rw",scope="c"}', values: 1x20}
      - {series: 'redis_sentinel_new_clients_checked{master_name="c",instance="x"}', values: 0x20}
      - {series: 'redis_sentinel_new_clients_checked{master_name="c",instance="y"}', values: 1x20}
    promql_expr_test:
      - eval_time: 120s
        expr: 'count by (service, scope) (ALERTS{alertname="RedisNobodyLooking",alertstate="firing"})'
        exp_samples: [{labels: '{service="redis_rw",scope="a"}', value: 1}, {labels: '{service="redis",scope="b"}', value: 1},
                      {labels: '{scope="d"}', value: 1}]

  - name: "RedisClientsNearLimit: a Sentinel has no master that its link could select"
    interval: 15s
    input_series:
      - {series: 'redis_sentinel_condition{condition="RedisClientsNearLimit",deployment="d",sentinel="s"}', values: 0.95x20}
    alert_rule_test:
      - eval_time: 5m
        alertname: RedisClientsNearLimit
        exp_alerts:
          - exp_labels: {deployment: d, sentinel: s, severity: warning, priority: P2, component: redis, site: all}
            exp_annotations:
              summary: "Sentinel s: 95% of the allowed clients are connected (deployment d)"
              dashboard_url: "http://grafana/d/sentinel-component-health?var-scope="

  - name: "Sentinels that cannot log in page once, although they have never learned of a replica"
    interval: 15s
    input_series:
      - {series: 'redis_sentinel_failover_possible{master_name="a"}', values: 0x30}
      - {series: 'redis_sentinel_failover_blocked{master_name="a",reason="sentinels_rejected"}', values: 1x30}
      - {series: 'redis_sentinel_known_replicas{master_name="a"}', values: 0x30}
      - {series: 'redis_sentinel_node_up{master_name="a",node="n1"}', values: 1x30}
      - {series: 'ha_active{service="redis",scope="a",holder="n1"}', values: 1x30}
      - {series: 'redis_sentinel_node_errors_total{node="n1",error="NOAUTH"}', values: 0x12 100+100x18}
      - {series: 'redis_sentinel_rejections_harmful{master_name="a",node="n1",kind="clients"}', values: 0x12 1x18}
    promql_expr_test:
      - eval_time: 420s
        expr: 'count by (alertname) (ALERTS{alertname=~"RedisFailoverNotPossible|RedisClientsRefused"})'
        exp_samples: [{labels: '{alertname="RedisFailoverNotPossible"}', value: 1}]

  - name: "a and b share a failed machine, which their alerts keep after its return; c has failed alone"
    interval: 15s
    input_series:
      - {series: 'redis_sentinel_failover_possible{master_name="a"}', values: 0x30}
      - {series: 'ha_failed_machine_info{service="redis",scope="a",failed_machine="db1"}', values: 1x4 stale}
      - {series: 'redis_sentinel_failover_possible{master_name="b"}', values: 0x30}
      - {series: 'ha_failed_machine_info{service="redis",scope="b",failed_machine="db1"}', values: 1x4 stale}
      - {series: 'redis_sentinel_failover_possible{master_name="c"}', values: 0x30}
      - {series: 'ha_failed_machine_info{service="redis",scope="c",failed_machine="db2"}', values: 1x4 stale}
    promql_expr_test:
      - eval_time: 180s
        expr: 'count by (master_name, failed_machine) (ALERTS{alertname="RedisFailoverNotPossible",alertstate="firing"})'
        exp_samples:
          - {labels: '{master_name="a",failed_machine="db1"}', value: 1}
          - {labels: '{master_name="b",failed_machine="db1"}', value: 1}
          - {labels: '{master_name="c"}', value: 1}

  - name: "RedisClientsRefused: the only client retries every 10 s, and gets two errors each time"
    interval: 15s
    input_series:
      - {series: 'ha_active{service="redis",scope="a",holder="n"}', values: 1x40}
      - {series: 'redis_sentinel_node_up{master_name="a",node="n"}', values: 1x40}
      - {series: 'redis_sentinel_rejections_harmful{master_name="a",node="n",kind="clients"}', values: 1x40}
      - {series: 'redis_sentinel_node_errors_total{node="n",error="WRONGPASS"}', values: 0+1.5x40}
      - {series: 'redis_sentinel_node_errors_total{node="n",error="NOAUTH"}', values: 0+1.5x40}
    promql_expr_test:
      - eval_time: 8m
        expr: 'group by (master_name) (ALERTS{alertname="RedisClientsRefused",alertstate="firing"})'
        exp_samples:
          - {labels: '{master_name="a"}', value: 1}

  - name: "RedisClientsRefused: the errors of a have stopped before it would fire, and those of b return every minute"
    interval: 15s
    input_series:
      - {series: 'ha_active{service="redis",scope="m",holder="n",env="a"}', values: 1x60}
      - {series: 'ha_active{service="redis",scope="m",holder="n",env="b"}', values: 1x60}
      - {series: 'redis_sentinel_node_up{master_name="m",node="n",env="a"}', values: 1x60}
      - {series: 'redis_sentinel_node_up{master_name="m",node="n",env="b"}', values: 1x60}
      - {series: 'redis_sentinel_rejections_harmful{master_name="m",node="n",kind="clients",env="a"}', values: 1x60}
      - {series: 'redis_sentinel_rejections_harmful{master_name="m",node="n",kind="clients",env="b"}', values: 1x60}
      - {series: 'redis_sentinel_node_errors_total{node="n",error="WRONGPASS",env="a"}', values: 0+100x5 500x40}
      - {series: 'redis_sentinel_node_errors_total{node="n",error="WRONGPASS",env="b"}', values: 0x3 100x3 200x3 300x3 400x3 500x3 600x3 700x3 800x3 900x3 1000x3 1100x3}
    promql_expr_test:
      - eval_time: 150s
        expr: 'count by (env) (ALERTS{alertname="RedisClientsRefused",alertstate="firing",env="a"})'
      - eval_time: 8m
        expr: 'count by (env) (ALERTS{alertname="RedisClientsRefused",alertstate="firing"})'
        exp_samples:
          - {labels: '{env="b"}', value: 1}

  - name: "RedisWritesRefused: the errors of a have stopped before it would fire, and those of b return every minute"
    interval: 15s
    input_series:
      - {series: 'ha_active{service="redis",scope="m",holder="n",env="a"}', values: 1x60}
      - {series: 'ha_active{service="redis",scope="m",holder="n",env="b"}', values: 1x60}
      - {series: 'redis_sentinel_node_up{master_name="m",node="n",env="a"}', values: 1x60}
      - {series: 'redis_sentinel_node_up{master_name="m",node="n",env="b"}', values: 1x60}
      - {series: 'redis_sentinel_rejections_harmful{master_name="m",node="n",kind="writes",env="a"}', values: 1x60}
      - {series: 'redis_sentinel_rejections_harmful{master_name="m",node="n",kind="writes",env="b"}', values: 1x60}
      - {series: 'redis_sentinel_node_errors_total{node="n",error="OOM",env="a"}', values: 0+100x13 1300x40}
      - {series: 'redis_sentinel_node_errors_total{node="n",error="OOM",env="b"}', values: 0x3 100x3 200x3 300x3 400x3 500x3 600x3 700x3 800x3 900x3 1000x3 1100x3}
    promql_expr_test:
      - eval_time: 270s
        expr: 'count by (env) (ALERTS{alertname="RedisWritesRefused",alertstate="firing",env="a"})'
      - eval_time: 8m
        expr: 'count by (env) (ALERTS{alertname="RedisWritesRefused",alertstate="firing"})'
        exp_samples:
          - {labels: '{env="b"}', value: 1}

  - name: "RedisReadOnlyErrors: the errors of a have stopped before it would fire, and those of b return every minute"
    interval: 15s
    input_series:
      - {series: 'ha_active{service="redis",scope="m",holder="n",env="a"}', values: 1x60}
      - {series: 'ha_active{service="redis",scope="m",holder="n",env="b"}', values: 1x60}
      - {series: 'redis_sentinel_node_up{master_name="m",node="n",env="a"}', values: 1x60}
      - {series: 'redis_sentinel_node_up{master_name="m",node="n",env="b"}', values: 1x60}
      - {series: 'redis_sentinel_rejections_harmful{master_name="m",node="n",kind="writes",env="a"}', values: 1x60}
      - {series: 'redis_sentinel_rejections_harmful{master_name="m",node="n",kind="writes",env="b"}', values: 1x60}
      - {series: 'redis_sentinel_node_errors_total{node="n",error="READONLY",env="a"}', values: 0+100x13 1300x40}
      - {series: 'redis_sentinel_node_errors_total{node="n",error="READONLY",env="b"}', values: 0x3 100x3 200x3 300x3 400x3 500x3 600x3 700x3 800x3 900x3 1000x3 1100x3}
    promql_expr_test:
      - eval_time: 270s
        expr: 'count by (env) (ALERTS{alertname="RedisReadOnlyErrors",alertstate="firing",env="a"})'
      - eval_time: 8m
        expr: 'count by (env) (ALERTS{alertname="RedisReadOnlyErrors",alertstate="firing"})'
        exp_samples:
          - {labels: '{env="b"}', value: 1}
