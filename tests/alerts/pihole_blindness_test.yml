# Blindness: nobody can tell how the Pi-holes are.
rule_files: [../../alerts/pihole.yml, addresses.rules]
evaluation_interval: 15s
tests:
  - name: "PiholeNobodyLooking: fires after 90 s without a fresh verdict (a missing, b a
      leftover); c one of two observers has one, d looked at and down is quiet; resolves"
    interval: 15s
    input_series:
      - {series: 'ha_look_interval_seconds{service="dns",scope="a",instance="x"}', values: 15x60}
      - {series: 'ha_service_up{service="dns",scope="a",instance="x"}', values: _x20 1x40}
      - {series: 'ha_look_interval_seconds{service="dns",scope="b",instance="x"}', values: 1x60}
      - {series: 'ha_service_up{service="dns",scope="b",instance="x"}', values: 1 _x20 1x40}
      - {series: 'ha_look_interval_seconds{service="dns",scope="c",instance="x"}', values: 1x60}
      - {series: 'ha_look_interval_seconds{service="dns",scope="c",instance="y"}', values: 1x60}
      - {series: 'ha_service_up{service="dns",scope="c",instance="y"}', values: 1x60}
      - {series: 'ha_look_interval_seconds{service="dns",scope="d",instance="x"}', values: 1x60}
      - {series: 'ha_service_up{service="dns",scope="d",instance="x"}', values: 0x60}
      - {series: 'ha_look_interval_seconds{service="redis",scope="p",instance="x"}', values: 1x60}
    alert_rule_test:
      - {eval_time: 75s, alertname: PiholeNobodyLooking}
      - eval_time: 90s
        alertname: PiholeNobodyLooking
        exp_alerts:
          - exp_labels: {service: dns, scope: a, severity: critical, priority: P1, component: dns,
                         site: all}
            exp_annotations:
              summary: "a: the state of DNS is unknown, although an exporter polls it every 15s"
      - {eval_time: 10m, alertname: PiholeNobodyLooking}
    promql_expr_test:
      - eval_time: 165s
        expr: 'count by (scope) (ALERTS{alertname="PiholeNobodyLooking",alertstate="firing"})'
        exp_samples: [{labels: '{scope="a"}', value: 1}]
      - eval_time: 180s
        expr: 'count by (scope) (ALERTS{alertname="PiholeNobodyLooking",alertstate="firing"})'
        exp_samples: [{labels: '{scope="a"}', value: 1}, {labels: '{scope="b"}', value: 1}]

  - name: "PiholeNoExporter: fires after 90 s, if down or missing; one of two observers is enough
      to be quiet; resolves"
    interval: 15s
    input_series:
      - {series: 'up{job="pihole",instance="a"}', values: 1x3 0x8 1x40}
      - {series: 'up{job="pihole",instance="b"}', values: 0x60}
      - {series: 'up{job="postgres-ha",instance="a"}', values: 1x60}
    alert_rule_test:
      - {eval_time: 45s, alertname: PiholeNoExporter}
      - {eval_time: 135s, alertname: PiholeNoExporter}
      - eval_time: 150s
        alertname: PiholeNoExporter
        exp_alerts:
          - exp_labels: {severity: critical, priority: P1, component: dns, site: all, job: pihole}
            exp_annotations:
              summary: "pihole: no exporter responds"
      - {eval_time: 6m, alertname: PiholeNoExporter}

  - name: "PiholeNoExporter: also if no observer was ever there: a missing job"
    interval: 15s
    input_series:
      - {series: 'up{job="redis-sentinel",instance="a"}', values: 1x60}
    alert_rule_test:
      - {eval_time: 75s, alertname: PiholeNoExporter}
      - eval_time: 90s
        alertname: PiholeNoExporter
        exp_alerts:
          - exp_labels: {severity: critical, priority: P1, component: dns, site: all, job: pihole}
            exp_annotations:
              summary: "pihole: no exporter responds"

  - name: "PiholeExporterDown: fires after 5 min, if another observer answers; b missing, and all
      down, are quiet; resolves"
    interval: 15s
    input_series:
      - {series: 'up{job="pihole",instance="a"}', values: 0x24 1x15 0x60}
      - {series: 'up{job="pihole",instance="b"}', values: 1x40 0x60}
      - {series: 'up{job="postgres-ha",instance="c"}', values: 0x100}
    alert_rule_test:
      - {eval_time: 285s, alertname: PiholeExporterDown}
      - eval_time: 300s
        alertname: PiholeExporterDown
        exp_alerts:
          - exp_labels: {job: pihole, instance: a, severity: warning, priority: P2, component: dns,
                         site: all}
            exp_annotations:
              summary: "a: the exporter does not respond"
      - {eval_time: 9m, alertname: PiholeExporterDown}
    promql_expr_test:
      - eval_time: 17m
        expr: 'count by (instance) (ALERTS{alertname="PiholeExporterDown",alertstate="firing"})'
        exp_samples: []

  - name: "PiholeReloadFailed: fires after a minute, for the observer that it is; b taken, c missing,
      d another job are quiet; resolves"
    interval: 15s
    input_series:
      - {series: 'pihole_drift_objective_seconds{job="pihole",instance="a"}', values: 3x80}
      - {series: 'pihole_drift_objective_seconds{job="pihole",instance="b"}', values: 3x80}
      - {series: 'pihole_drift_objective_seconds{job="pihole",instance="c"}', values: 3x80}
      - series: 'sentinel_exporter_config_last_reload_successful{job="pihole",instance="a"}'
        values: 0x8 1x40
      - series: 'sentinel_exporter_config_last_reload_successful{job="pihole",instance="b"}'
        values: 1x48
      - {series: 'up{job="pihole",instance="c"}', values: 1x48}
      - series: 'sentinel_exporter_config_last_reload_successful{job="redis-sentinel",instance="d"}'
        values: 0x48
    alert_rule_test:
      - {eval_time: 45s, alertname: PiholeReloadFailed}
      - eval_time: 60s
        alertname: PiholeReloadFailed
        exp_alerts:
          - exp_labels: {job: pihole, instance: a, severity: warning, priority: P2, component: dns,
                         site: all}
            exp_annotations:
              summary: "a: the exporter rejected its new configuration"
      - {eval_time: 5m, alertname: PiholeReloadFailed}
    promql_expr_test:
      - eval_time: 90s
        expr: 'count by (instance) (ALERTS{alertname="PiholeReloadFailed",alertstate="firing"})'
        exp_samples: [{labels: '{instance="a"}', value: 1}]

  - name: "PiholeNobodyLooking: an unknown Pi-hole pages only once an outage could go unnoticed"
    interval: 1m
    input_series:
      - {series: 'ha_look_interval_seconds{service="dns",scope="a"}', values: 15x20}
      - {series: 'ha_cause_level_info{service="dns",scope="a",is="it refuses",cause_level="defect",cause_alert="PiholeNeedsAttention"}', values: 1x20}
      - {series: 'ha_cause_level_info{service="dns",scope="all",cause_level="danger",cause_alert="PiholeNobodyLooking"}', values: _x10 1x10}
    alert_rule_test:
      - {eval_time: 8m, alertname: PiholeNobodyLooking}
      - eval_time: 14m
        alertname: PiholeNobodyLooking
        exp_alerts:
          - exp_labels: {service: dns, scope: a, severity: critical, priority: P1, component: dns, site: all}
            exp_annotations:
              summary: "a: the state of DNS is unknown, although an exporter polls it every 15s: it refuses"
