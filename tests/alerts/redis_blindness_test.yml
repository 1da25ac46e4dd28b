# Blindness: nobody can tell how a Redis master is.
rule_files: [../../alerts/redis-sentinel.yml, addresses.rules]
evaluation_interval: 15s
tests:
  - name: "RedisNobodyLooking: fires after 90 s without a fresh verdict (a missing, b a
      leftover); c one of two observers has one, d looked at and down is quiet; resolves"
    interval: 15s
    input_series:
      - {series: 'ha_look_interval_seconds{service="redis",scope="a"}', values: 1x60}
      - {series: 'ha_service_up{service="redis",scope="a"}', values: _x20 1x40}
      - {series: 'ha_look_interval_seconds{service="redis",scope="b"}', values: 1x60}
      - {series: 'ha_service_up{service="redis",scope="b"}', values: 1 _x20 1x40}
      - {series: 'ha_look_interval_seconds{service="redis",scope="c",instance="x"}', values: 1x60}
      - {series: 'ha_look_interval_seconds{service="redis",scope="c",instance="y"}', values: 1x60}
      - {series: 'ha_service_up{service="redis",scope="c",instance="y"}', values: 1x60}
      - {series: 'ha_look_interval_seconds{service="redis",scope="d"}', values: 1x60}
      - {series: 'ha_service_up{service="redis",scope="d"}', values: 0x60}
      - {series: 'ha_look_interval_seconds{service="postgres",scope="p"}', values: 1x60}
    alert_rule_test:
      - {eval_time: 75s, alertname: RedisNobodyLooking}
      - eval_time: 90s
        alertname: RedisNobodyLooking
        exp_alerts:
          - exp_labels: {service: redis, scope: a, severity: critical, priority: P1,
                         component: redis, site: all, master_name: a}
            exp_annotations:
              summary: "a: the state of the master is unknown, although an exporter polls it every 1s"
      - {eval_time: 10m, alertname: RedisNobodyLooking}
    promql_expr_test:
      - eval_time: 165s
        expr: 'count by (scope) (ALERTS{alertname="RedisNobodyLooking",alertstate="firing"})'
        exp_samples: [{labels: '{scope="a"}', value: 1}]
      - eval_time: 180s
        expr: 'count by (scope) (ALERTS{alertname="RedisNobodyLooking",alertstate="firing"})'
        exp_samples: [{labels: '{scope="a"}', value: 1}, {labels: '{scope="b"}', value: 1}]

  - name: "RedisNoSentinelAnswers: fires after 90 s without one; b one of two observers is
      answered, c one of three Sentinels answers, d missing are quiet; resolves"
    interval: 15s
    input_series:
      - {series: 'redis_sentinel_answering_sentinels{deployment="a",instance="x"}', values: 0x20 3x40}
      - {series: 'redis_sentinel_answering_sentinels{deployment="a",instance="y"}', values: 0x20 3x40}
      - {series: 'redis_sentinel_answering_sentinels{deployment="b",instance="x"}', values: 0x60}
      - {series: 'redis_sentinel_answering_sentinels{deployment="b",instance="y"}', values: 3x60}
      - {series: 'redis_sentinel_answering_sentinels{deployment="c",instance="x"}', values: 1x60}
      - {series: 'ha_look_interval_seconds{service="redis",scope="d",instance="x"}', values: 1x60}
    alert_rule_test:
      - {eval_time: 75s, alertname: RedisNoSentinelAnswers}
      - eval_time: 90s
        alertname: RedisNoSentinelAnswers
        exp_alerts:
          - exp_labels: {deployment: a, severity: critical, priority: P1, component: redis,
                         site: all}
            exp_annotations:
              summary: "a: no Sentinel responds to any exporter"
      - {eval_time: 8m, alertname: RedisNoSentinelAnswers}

  - name: "RedisNoExporter: fires after 90 s, if down or missing; one of two observers is
      enough to be quiet; resolves"
    interval: 15s
    input_series:
      - {series: 'up{job="redis-sentinel",instance="a"}', values: 1x3 0x8 1x40}
      - {series: 'up{job="redis-sentinel",instance="b"}', values: 0x60}
      - {series: 'up{job="postgres-ha",instance="a"}', values: 1x60}
    alert_rule_test:
      - {eval_time: 45s, alertname: RedisNoExporter}
      - {eval_time: 135s, alertname: RedisNoExporter}
      - eval_time: 150s
        alertname: RedisNoExporter
        exp_alerts:
          - exp_labels: {job: redis-sentinel, severity: critical, priority: P1, component: redis,
                         site: all}
            exp_annotations:
              summary: "redis-sentinel: no exporter responds"
      - {eval_time: 6m, alertname: RedisNoExporter}

  - name: "RedisNoExporter: also if no observer was ever there: a missing job"
    interval: 15s
    input_series:
      - {series: 'up{job="postgres-ha",instance="a"}', values: 1x60}
    alert_rule_test:
      - {eval_time: 75s, alertname: RedisNoExporter}
      - eval_time: 90s
        alertname: RedisNoExporter
        exp_alerts:
          - exp_labels: {job: redis-sentinel, severity: critical, priority: P1, component: redis,
                         site: all}
            exp_annotations:
              summary: "redis-sentinel: no exporter responds"

  - name: "RedisExporterDown: fires after 5 min, if another observer answers; b missing, and all
      down, are quiet; resolves"
    interval: 15s
    input_series:
      - {series: 'up{job="redis-sentinel",instance="a"}', values: 0x24 1x15 0x60}
      - {series: 'up{job="redis-sentinel",instance="b"}', values: 1x40 0x60}
      - {series: 'up{job="postgres-ha",instance="c"}', values: 0x100}
    alert_rule_test:
      - {eval_time: 285s, alertname: RedisExporterDown}
      - eval_time: 300s
        alertname: RedisExporterDown
        exp_alerts:
          - exp_labels: {job: redis-sentinel, instance: a, severity: warning, priority: P2,
                         component: redis, site: all}
            exp_annotations:
              summary: "a: the exporter does not respond"
      - {eval_time: 9m, alertname: RedisExporterDown}
      - {eval_time: 17m, alertname: RedisExporterDown}

  - name: "RedisReloadFailed: fires after a minute, for the observer that it is; b taken, c
      missing, d another job are quiet; resolves"
    interval: 15s
    input_series:
      - {series: 'redis_sentinel_answering_sentinels{job="redis-sentinel",instance="a"}', values: 3x80}
      - {series: 'redis_sentinel_answering_sentinels{job="redis-sentinel",instance="b"}', values: 3x80}
      - {series: 'redis_sentinel_answering_sentinels{job="redis-sentinel",instance="c"}', values: 3x80}
      - series: 'sentinel_exporter_config_last_reload_successful{job="redis-sentinel",instance="a"}'
        values: 0x8 1x40
      - series: 'sentinel_exporter_config_last_reload_successful{job="redis-sentinel",instance="b"}'
        values: 1x48
      - {series: 'up{job="redis-sentinel",instance="c"}', values: 1x48}
      - series: 'sentinel_exporter_config_last_reload_successful{job="postgres-ha",instance="d"}'
        values: 0x48
    alert_rule_test:
      - {eval_time: 45s, alertname: RedisReloadFailed}
      - eval_time: 60s
        alertname: RedisReloadFailed
        exp_alerts:
          - exp_labels: {job: redis-sentinel, instance: a, severity: warning, priority: P2,
                         component: redis, site: all}
            exp_annotations:
              summary: "a: the exporter rejected its new configuration"
      - {eval_time: 5m, alertname: RedisReloadFailed}

  - name: "RedisNeedsAttention: an exporter that reaches no Sentinel raises nothing beside one that does"
    interval: 15s
    input_series:
      - {series: 'redis_sentinel_answering_sentinels{deployment="d",instance="x"}', values: 0x60}
      - series: 'ha_cause_level_info{service="redis",scope="d",cause_level="danger",cause_alert="RedisNoSentinelAnswers",instance="x"}'
        values: 1x60
      - {series: 'redis_sentinel_answering_sentinels{deployment="d",instance="y"}', values: 3x60}
    alert_rule_test:
      - {eval_time: 13m, alertname: RedisNeedsAttention}
      - {eval_time: 13m, alertname: RedisNoSentinelAnswers}
