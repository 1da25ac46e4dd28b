# Events: what happened to DNS, and was it longer than it may be?
rule_files: [../../alerts/pihole.yml, addresses.rules]
evaluation_interval: 15s
tests:
  - name: "PiholeRtoMissed: an open outage fires after the objective, since the later of two
      observers' beginnings; one Pi-hole alone, another service and a missing verdict do not
      count; resolves"
    interval: 15s
    input_series:
      - series: 'ha_rto_objective_seconds{service="dns",scope="all",job="pihole",instance="x"}'
        values: 300x60
      - series: 'ha_service_up{service="dns",scope="all",job="pihole",instance="x"}'
        values: 0x30 1x30
      - series: 'ha_service_up{service="dns",scope="all",job="pihole",instance="y"}'
        values: 0x30 1x30
      - series: 'ha_open_outage_seconds{service="dns",scope="all",job="pihole",instance="x"}'
        values: 0+15x30 stale
      - series: 'ha_open_outage_seconds{service="dns",scope="all",job="pihole",instance="y"}'
        values: -30+15x30 stale
      - {series: 'pihole_resolving{job="pihole",instance="x"}', values: 0x30 3x30}
      - {series: 'pihole_resolving{job="pihole",instance="y"}', values: 0x30 3x30}
      - series: 'ha_rto_objective_seconds{service="dns",scope="a",job="pihole",instance="x"}'
        values: 300x60
      - {series: 'ha_service_up{service="dns",scope="a",job="pihole",instance="x"}', values: 0x60}
      - series: 'ha_open_outage_seconds{service="dns",scope="a",job="pihole",instance="x"}'
        values: 0+15x60
      - series: 'ha_rto_objective_seconds{service="redis",scope="all",job="pihole",instance="x"}'
        values: 3x60
      - series: 'ha_service_up{service="redis",scope="all",job="pihole",instance="x"}'
        values: 0x60
      - series: 'ha_open_outage_seconds{service="redis",scope="all",job="pihole",instance="x"}'
        values: 0+15x60
    alert_rule_test:
      - {eval_time: 330s, alertname: PiholeRtoMissed}
      - eval_time: 345s
        alertname: PiholeRtoMissed
        exp_alerts:
          - exp_labels: {service: dns, scope: all, severity: warning, priority: P2, component: dns,
                         site: all}
            exp_annotations:
              summary: "dns: down for at least 5m 15s, longer than the objective"
      - {eval_time: 11m, alertname: PiholeRtoMissed}
    promql_expr_test:
      - eval_time: 6m
        expr: 'count by (scope) (ALERTS{alertname="PiholeRtoMissed",alertstate="firing"})'
        exp_samples: [{labels: '{scope="all"}', value: 1}]

  - name: "PiholeRtoMissed: quiet if another observer sees one work; no verdict is missing there"
    interval: 15s
    input_series:
      - series: 'ha_rto_objective_seconds{service="dns",scope="all",job="pihole",instance="x"}'
        values: 300x60
      - {series: 'ha_service_up{service="dns",scope="all",job="pihole",instance="x"}', values: 0x60}
      - {series: 'ha_service_up{service="dns",scope="all",job="pihole",instance="y"}', values: 1x60}
      - series: 'ha_open_outage_seconds{service="dns",scope="all",job="pihole",instance="x"}'
        values: 0+15x60
      - {series: 'pihole_resolving{job="pihole",instance="x"}', values: 0x60}
    promql_expr_test:
      - eval_time: 10m
        expr: 'count by (scope) (ALERTS{alertname="PiholeRtoMissed",alertstate="firing"})'
        exp_samples: []

  - name: "PiholeRtoMissed: an outage just above the objective, of which 20 scrapes saw something"
    interval: 15s
    input_series:
      - {series: 'pihole_resolving{job="pihole",instance="x"}', values: 2x19 0x19 2x60}
      - series: 'ha_rto_objective_seconds{service="dns",scope="all",job="pihole",instance="x"}'
        values: 300x120
      - series: 'ha_service_up{service="dns",scope="all",job="pihole",instance="x"}'
        values: 1x19 0x19 1x60
      - series: 'ha_last_outage_low_seconds{service="dns",scope="all",job="pihole",instance="x"}'
        values: _x40 310x60
      - series: 'ha_last_outage_end_timestamp_seconds{service="dns",scope="all",job="pihole",instance="x"}'
        values: _x40 598x60
    promql_expr_test:
      - eval_time: 12m
        expr: 'count by (scope) (ALERTS{alertname="PiholeRtoMissed",alertstate="firing"})'
        exp_samples: [{labels: '{scope="all"}', value: 1}]

  - name: "PiholeRtoMissed: an outage that is over stays for an hour, by the shorter report of two
      observers; boundary; resolves"
    interval: 1m
    input_series:
      - series: 'ha_rto_objective_seconds{service="dns",scope="all",job="pihole",instance="x"}'
        values: 300x100
      - series: 'ha_service_up{service="dns",scope="all",job="pihole",instance="x"}'
        values: 0x6 1x93
      - series: 'ha_open_outage_seconds{service="dns",scope="all",job="pihole",instance="x"}'
        values: -60+60x6 stale
      - {series: 'pihole_resolving{job="pihole",instance="x"}', values: 0x6 3x93}
      - series: 'ha_last_outage_low_seconds{service="dns",scope="all",job="pihole",instance="x"}'
        values: _x7 300 400x92
      - series: 'ha_last_outage_end_timestamp_seconds{service="dns",scope="all",job="pihole",instance="x"}'
        values: _x7 420x93
      - series: 'ha_last_outage_low_seconds{service="dns",scope="all",job="pihole",instance="y"}'
        values: _x8 390x92
      - series: 'ha_last_outage_end_timestamp_seconds{service="dns",scope="all",job="pihole",instance="y"}'
        values: _x8 420x92
      - {series: 'ha_last_outage_high_seconds{service="dns",scope="all",job="pihole",instance="y"}', values: _x8 391x92}
    alert_rule_test:
      - {eval_time: 7m, alertname: PiholeRtoMissed}
      - eval_time: 8m
        alertname: PiholeRtoMissed
        exp_alerts:
          - exp_labels: {service: dns, scope: all, severity: warning, priority: P2, component: dns,
                         site: all}
            exp_annotations:
              summary: "dns: down for at least 6m 30s, longer than the objective"
      - {eval_time: 71m, alertname: PiholeRtoMissed}
    promql_expr_test:
      - eval_time: 66m
        expr: 'count by (scope) (ALERTS{alertname="PiholeRtoMissed",alertstate="firing"})'
        exp_samples: [{labels: '{scope="all"}', value: 1}]

  - name: "PiholeRtoMissed: quiet if another observer has looked since before it and knows of no
      outage"
    interval: 15s
    input_series:
      - series: 'ha_rto_objective_seconds{service="dns",scope="all",job="pihole",instance="x"}'
        values: 300x30
      - {series: 'ha_service_up{service="dns",scope="all",job="pihole",instance="x"}', values: 1x30}
      - series: 'ha_last_outage_low_seconds{service="dns",scope="all",job="pihole",instance="x"}'
        values: 400x30
      - series: 'ha_last_outage_end_timestamp_seconds{service="dns",scope="all",job="pihole",instance="x"}'
        values: 0x30
      - series: 'ha_last_outage_start_timestamp_seconds{service="dns",scope="all",job="pihole",instance="x"}'
        values: -400x30
      - series: 'ha_look_interval_seconds{service="dns",scope="all",job="pihole",instance="y"}'
        values: 15x30
      - {series: 'sentinel_exporter_start_time_seconds{job="pihole",instance="y"}', values: -9000x30}
      - {series: 'sentinel_exporter_time_seconds{job="pihole",instance="y"}', values: 0+15x30}
      - {series: 'pihole_resolving{job="pihole",instance="x"}', values: 0x25 3x5}
      - {series: 'ha_service_up{service="dns",scope="all",job="pihole",instance="y"}', values: 1x30}
    promql_expr_test:
      - eval_time: 330s
        expr: 'count by (scope) (ALERTS{alertname="PiholeRtoMissed",alertstate="firing"})'
        exp_samples: []
      - eval_time: 7m
        expr: 'count by (scope) (ALERTS{alertname="PiholeRtoMissed",alertstate="firing"})'
        exp_samples: []

  - name: "PiholeRtoMissed: an exporter that was blind shortens no outage. It saw the end only (a), was restarted (b), saw
      nothing (c), or returns while the outage lasts (d)"
    interval: 1m
    input_series:
      - {series: 'ha_rto_objective_seconds{service="dns",scope="all",env="a",instance="x"}', values: 300x10}
      - {series: 'pihole_resolving{env="a",instance="x"}', values: 0x10}
      - {series: 'ha_rto_objective_seconds{service="dns",scope="all",env="b",instance="x"}', values: 300x10}
      - {series: 'pihole_resolving{env="b",instance="x"}', values: 0x10}
      - {series: 'ha_rto_objective_seconds{service="dns",scope="all",env="c",instance="x"}', values: 300x10}
      - {series: 'pihole_resolving{env="c",instance="x"}', values: 0x10}
      - {series: 'ha_rto_objective_seconds{service="dns",scope="all",env="d",instance="x"}', values: 300x10}
      - {series: 'pihole_resolving{env="d",instance="x"}', values: 0x10}
      - {series: 'ha_last_outage_low_seconds{service="dns",scope="all",env="a",instance="x"}', values: _x6 328x4}
      - {series: 'ha_last_outage_high_seconds{service="dns",scope="all",env="a",instance="x"}', values: _x6 340x4}
      - {series: 'ha_last_outage_end_timestamp_seconds{service="dns",scope="all",env="a",instance="x"}', values: _x6 335x4}
      - {series: 'ha_last_outage_low_seconds{service="dns",scope="all",env="a",instance="y"}', values: _x6 90x4}
      - {series: 'ha_last_outage_high_seconds{service="dns",scope="all",env="a",instance="y"}', values: _x6 326x4}
      - {series: 'ha_last_outage_end_timestamp_seconds{service="dns",scope="all",env="a",instance="y"}', values: _x6 335x4}
      - {series: 'ha_last_outage_low_seconds{service="dns",scope="all",env="b",instance="x"}', values: _x6 328x4}
      - {series: 'ha_last_outage_high_seconds{service="dns",scope="all",env="b",instance="x"}', values: _x6 340x4}
      - {series: 'ha_last_outage_end_timestamp_seconds{service="dns",scope="all",env="b",instance="x"}', values: _x6 335x4}
      - {series: 'ha_last_outage_low_seconds{service="dns",scope="all",env="b",instance="y"}', values: _x6 113x4}
      - {series: 'ha_last_outage_end_timestamp_seconds{service="dns",scope="all",env="b",instance="y"}', values: _x6 335x4}
      - {series: 'ha_last_outage_low_seconds{service="dns",scope="all",env="c",instance="x"}', values: _x6 328x4}
      - {series: 'ha_last_outage_high_seconds{service="dns",scope="all",env="c",instance="x"}', values: _x6 340x4}
      - {series: 'ha_last_outage_end_timestamp_seconds{service="dns",scope="all",env="c",instance="x"}', values: _x6 335x4}
      - {series: 'ha_last_outage_low_seconds{service="dns",scope="all",env="c",instance="y"}', values: _x6 19x4}
      - {series: 'ha_last_outage_high_seconds{service="dns",scope="all",env="c",instance="y"}', values: _x6 25x4}
      - {series: 'ha_last_outage_end_timestamp_seconds{service="dns",scope="all",env="c",instance="y"}', values: _x6 -600x4}
      - {series: 'ha_look_interval_seconds{service="dns",scope="all",env="c",instance="y"}', values: 1x10}
      - {series: 'ha_service_up{service="dns",scope="all",env="c",instance="y"}', values: 1 stale _x4 1x4}
      - {series: 'sentinel_exporter_start_time_seconds{env="c",instance="y"}', values: -9000x10}
      - {series: 'ha_service_up{service="dns",scope="all",env="d",instance="x"}', values: 0x10}
      - {series: 'ha_open_outage_seconds{service="dns",scope="all",env="d",instance="x"}', values: 0+60x10}
      - {series: 'ha_service_up{service="dns",scope="all",env="d",instance="y"}', values: _x4 0x6}
      - {series: 'ha_open_outage_seconds{service="dns",scope="all",env="d",instance="y"}', values: _x4 0+60x6}
    promql_expr_test:
      - eval_time: 7m
        expr: 'group by (env) (ALERTS{alertname="PiholeRtoMissed",alertstate="firing"})'
        exp_samples: [{labels: '{env="a"}', value: 1}, {labels: '{env="b"}', value: 1},
                      {labels: '{env="c"}', value: 1}, {labels: '{env="d"}', value: 1}]

  - name: "PiholeRtoMissed: but not because of an observer that is too young to know"
    interval: 15s
    input_series:
      - series: 'ha_rto_objective_seconds{service="dns",scope="all",job="pihole",instance="x"}'
        values: 300x30
      - {series: 'ha_service_up{service="dns",scope="all",job="pihole",instance="x"}', values: 1x30}
      - series: 'ha_last_outage_low_seconds{service="dns",scope="all",job="pihole",instance="x"}'
        values: 400x30
      - series: 'ha_last_outage_end_timestamp_seconds{service="dns",scope="all",job="pihole",instance="x"}'
        values: 0x30
      - series: 'ha_last_outage_start_timestamp_seconds{service="dns",scope="all",job="pihole",instance="x"}'
        values: -400x30
      - series: 'ha_look_interval_seconds{service="dns",scope="all",job="pihole",instance="y"}'
        values: 15x30
      - {series: 'sentinel_exporter_start_time_seconds{job="pihole",instance="y"}', values: -100x30}
      - {series: 'sentinel_exporter_time_seconds{job="pihole",instance="y"}', values: 0+15x30}
      - {series: 'pihole_resolving{job="pihole",instance="x"}', values: 0x25 3x5}
      - {series: 'ha_service_up{service="dns",scope="all",job="pihole",instance="y"}', values: 1x30}
    promql_expr_test:
      - eval_time: 330s
        expr: 'count by (scope) (ALERTS{alertname="PiholeRtoMissed",alertstate="firing"})'
        exp_samples: [{labels: '{scope="all"}', value: 1}]

  - name: "PiholeRtoMissed: quiet while names resolve, though blocking is off everywhere, until it is
      back, and after a minute without any"
    interval: 15s
    input_series:
      - series: 'ha_rto_objective_seconds{service="dns",scope="all",job="pihole",instance="x"}'
        values: 300x160
      - series: 'ha_service_up{service="dns",scope="all",job="pihole",instance="x"}'
        values: 0x120 1x40
      - series: 'ha_open_outage_seconds{service="dns",scope="all",job="pihole",instance="x"}'
        values: 0+15x120 stale
      - series: 'ha_last_outage_low_seconds{service="dns",scope="all",job="pihole",instance="x"}'
        values: _x121 1800x40
      - series: 'ha_last_outage_end_timestamp_seconds{service="dns",scope="all",job="pihole",instance="x"}'
        values: _x121 1800x40
      - {series: 'pihole_resolving{job="pihole",instance="x"}', values: 3x100 0x3 3x56}
      - {series: 'pihole_resolving{job="pihole",instance="y"}', values: 0 _x160}
    promql_expr_test:
      - eval_time: 26m
        expr: 'count by (scope) (ALERTS{alertname="PiholeRtoMissed",alertstate="firing"})'
        exp_samples: []
      - eval_time: 35m
        expr: 'count by (scope) (ALERTS{alertname="PiholeRtoMissed",alertstate="firing"})'
        exp_samples: []

  - name: "PiholeRtoMissed: quiet if they resolve for another observer"
    interval: 15s
    input_series:
      - series: 'ha_rto_objective_seconds{service="dns",scope="all",job="pihole",instance="x"}'
        values: 300x60
      - {series: 'ha_service_up{service="dns",scope="all",job="pihole",instance="x"}', values: 0x60}
      - {series: 'ha_service_up{service="dns",scope="all",job="pihole",instance="y"}', values: 0x60}
      - series: 'ha_open_outage_seconds{service="dns",scope="all",job="pihole",instance="x"}'
        values: 0+15x60
      - {series: 'pihole_resolving{job="pihole",instance="x"}', values: 0x60}
      - {series: 'pihole_resolving{job="pihole",instance="y"}', values: 1x60}
    promql_expr_test:
      - eval_time: 10m
        expr: 'count by (scope) (ALERTS{alertname="PiholeRtoMissed",alertstate="firing"})'
        exp_samples: []

  - name: "PiholeRtoMissed: who saw one resolve and is gone is not heard"
    interval: 15s
    input_series:
      - series: 'ha_rto_objective_seconds{service="dns",scope="all",job="pihole",instance="x"}'
        values: 300x60
      - {series: 'ha_service_up{service="dns",scope="all",job="pihole",instance="x"}', values: 0x60}
      - series: 'ha_open_outage_seconds{service="dns",scope="all",job="pihole",instance="x"}'
        values: 0+15x60
      - {series: 'pihole_resolving{job="pihole",instance="x"}', values: 0x60}
      - {series: 'pihole_resolving{job="pihole",instance="y"}', values: 1 _x60}
    promql_expr_test:
      - eval_time: 390s
        expr: 'count by (scope) (ALERTS{alertname="PiholeRtoMissed",alertstate="firing"})'
        exp_samples: [{labels: '{scope="all"}', value: 1}]

  - name: "PiholeRtoMissed: an outage that is over stays for an hour, though a short one follows"
    interval: 1m
    input_series:
      - {series: 'ha_rto_objective_seconds{service="dns",scope="all"}', values: 300x100}
      - {series: 'pihole_resolving{job="pihole",instance="x"}', values: 0x6 3x93}
      - {series: 'ha_last_outage_low_seconds{service="dns",scope="all"}', values: _x7 400x13 3x80}
      - {series: 'ha_last_outage_end_timestamp_seconds{service="dns",scope="all"}', values: _x7 420x13 1260x80}
    promql_expr_test:
      - eval_time: 66m
        expr: 'count by (scope) (ALERTS{alertname="PiholeRtoMissed",alertstate="firing"})'
        exp_samples: [{labels: '{scope="all"}', value: 1}]
      - {eval_time: 71m, expr: 'ALERTS{alertname="PiholeRtoMissed",alertstate="firing"}'}
