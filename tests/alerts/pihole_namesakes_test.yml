# Exporters that use one name. x and y watch different targets, unless their fingerprints are equal.
rule_files: [../../alerts/pihole.yml, addresses.rules]
evaluation_interval: 15s
tests:
  - name: "PiholesDown: a namesake fails; it pages if it is its exporter's only way to DNS; a broken path is quiet; resolves"
    interval: 15s
    input_series:
      - {series: 'pihole_target_info{scope="a",pihole="a",fingerprint="1",instance="x",env="alone"}', values: 1x20}
      - {series: 'pihole_target_info{scope="a",pihole="a",fingerprint="2",instance="y",env="alone"}', values: 1x20}
      - {series: 'pihole_dns_up{pihole="a",instance="x",env="alone"}', values: 0x8 1x12}
      - {series: 'pihole_dns_up{pihole="a",instance="y",env="alone"}', values: 1x20}
      - {series: 'pihole_configured{instance="x",env="alone"}', values: 1x20}
      - {series: 'pihole_target_info{scope="a",pihole="a",fingerprint="1",instance="x",env="one_of_two"}', values: 1x20}
      - {series: 'pihole_target_info{scope="a",pihole="a",fingerprint="2",instance="y",env="one_of_two"}', values: 1x20}
      - {series: 'pihole_dns_up{pihole="a",instance="x",env="one_of_two"}', values: 0x8 1x12}
      - {series: 'pihole_dns_up{pihole="a",instance="y",env="one_of_two"}', values: 1x20}
      - {series: 'pihole_configured{instance="x",env="one_of_two"}', values: 2x20}
      - {series: 'pihole_target_info{scope="a",pihole="a",fingerprint="1",instance="x",env="same"}', values: 1x20}
      - {series: 'pihole_target_info{scope="a",pihole="a",fingerprint="1",instance="y",env="same"}', values: 1x20}
      - {series: 'pihole_dns_up{pihole="a",instance="x",env="same"}', values: 0x8 1x12}
      - {series: 'pihole_dns_up{pihole="a",instance="y",env="same"}', values: 1x20}
      - {series: 'pihole_configured{instance="x",env="same"}', values: 1x20}
      - {series: 'pihole_target_info{scope="a",pihole="a",fingerprint="1",instance="x",env="routed"}', values: 1x20}
      - {series: 'pihole_target_info{scope="a",pihole="a",fingerprint="2",instance="y",env="routed"}', values: 1x20}
      - {series: 'pihole_dns_up{pihole="a",instance="x",env="routed"}', values: 0x8 1x12}
      - {series: 'pihole_dns_up{pihole="a",instance="y",env="routed"}', values: 1x20}
      - {series: 'pihole_configured{instance="x",env="routed"}', values: 1x20}
      - {series: 'pihole_route_dns_up{route="vip",instance="x",env="routed"}', values: 1x20}
    promql_expr_test:
      - eval_time: 90s
        expr: 'count by (env) (ALERTS{alertname=~"PiholesDown",alertstate="firing"})'
        exp_samples:
          - {labels: '{env="alone"}', value: 1}
      - eval_time: 5m
        expr: 'count by (env) (ALERTS{alertname=~"PiholesDown",alertstate="firing"})'
        exp_samples: []

  - name: "PiholesDown: names the exporter that sees the fault"
    interval: 15s
    input_series:
      - {series: 'pihole_target_info{scope="a",pihole="a",fingerprint="1",instance="x"}', values: 1x8}
      - {series: 'pihole_target_info{scope="a",pihole="a",fingerprint="2",instance="y"}', values: 1x8}
      - {series: 'pihole_dns_up{pihole="a",instance="x"}', values: 1x8}
      - {series: 'pihole_dns_up{pihole="a",instance="y"}', values: 0x8}
      - {series: 'pihole_resolving{instance="x"}', values: 1x8}
      - {series: 'pihole_resolving{instance="y"}', values: 0x8}
      - {series: 'pihole_configured{instance="y"}', values: 1x8}
    alert_rule_test:
      - eval_time: 90s
        alertname: PiholesDown
        exp_alerts:
          - exp_labels: {severity: critical, priority: P1, component: dns, site: all}
            exp_annotations:
              summary: "DNS: no name resolves at a; seen by y"

  - name: "PiholesDown: both Pi-holes of one of two equally named pairs fail, which is one page"
    interval: 15s
    input_series:
      - {series: 'pihole_target_info{scope="a",pihole="a",fingerprint="1",instance="x"}', values: 1x20}
      - {series: 'pihole_target_info{scope="a",pihole="a",fingerprint="2",instance="y"}', values: 1x20}
      - {series: 'pihole_dns_up{pihole="a",instance="x"}', values: 0x20}
      - {series: 'pihole_dns_up{pihole="a",instance="y"}', values: 1x20}
      - {series: 'pihole_target_info{scope="b",pihole="b",fingerprint="1",instance="x"}', values: 1x20}
      - {series: 'pihole_target_info{scope="b",pihole="b",fingerprint="2",instance="y"}', values: 1x20}
      - {series: 'pihole_dns_up{pihole="b",instance="x"}', values: 0x20}
      - {series: 'pihole_dns_up{pihole="b",instance="y"}', values: 1x20}
      - {series: 'pihole_resolving{instance="y"}', values: 2x20}
    promql_expr_test:
      - eval_time: 5m
        expr: 'count by (further) (ALERTS{alertname=~"PiholesDown",alertstate="firing"})'
        exp_samples:
          - {labels: '{}', value: 1}

  - name: "PiholesDown: a shared address beside a namesake"
    interval: 15s
    input_series:
      - {series: 'pihole_target_info{scope="vip",route="vip",fingerprint="1",instance="x",env="other"}', values: 1x8}
      - {series: 'pihole_target_info{scope="vip",route="vip",fingerprint="2",instance="y",env="other"}', values: 1x8}
      - {series: 'pihole_route_dns_up{route="vip",instance="x",env="other"}', values: 0x8}
      - {series: 'pihole_route_dns_up{route="vip",instance="y",env="other"}', values: 1x8}
      - {series: 'pihole_target_info{scope="vip",route="vip",fingerprint="1",instance="x",env="same"}', values: 1x8}
      - {series: 'pihole_target_info{scope="vip",route="vip",fingerprint="1",instance="y",env="same"}', values: 1x8}
      - {series: 'pihole_route_dns_up{route="vip",instance="x",env="same"}', values: 0x8}
      - {series: 'pihole_route_dns_up{route="vip",instance="y",env="same"}', values: 1x8}
    promql_expr_test:
      - eval_time: 90s
        expr: 'count by (env) (ALERTS{alertname=~"PiholesDown",alertstate="firing"})'
        exp_samples:
          - {labels: '{env="other"}', value: 1}

  - name: "PiholeNobodyLooking: the state of a namesake is unknown"
    interval: 15s
    input_series:
      - {series: 'pihole_target_info{scope="a",pihole="a",fingerprint="1",instance="x",env="other"}', values: 1x8}
      - {series: 'pihole_target_info{scope="a",pihole="a",fingerprint="2",instance="y",env="other"}', values: 1x8}
      - {series: 'ha_look_interval_seconds{service="dns",scope="a",instance="x",env="other"}', values: 15x8}
      - {series: 'ha_service_up{service="dns",scope="a",instance="y",env="other"}', values: 1x8}
      - {series: 'pihole_dns_up{pihole="a",instance="y",env="other"}', values: 1x8}
      - {series: 'pihole_target_info{scope="a",pihole="a",fingerprint="1",instance="x",env="same"}', values: 1x8}
      - {series: 'pihole_target_info{scope="a",pihole="a",fingerprint="1",instance="y",env="same"}', values: 1x8}
      - {series: 'ha_look_interval_seconds{service="dns",scope="a",instance="x",env="same"}', values: 15x8}
      - {series: 'ha_service_up{service="dns",scope="a",instance="y",env="same"}', values: 1x8}
      - {series: 'pihole_dns_up{pihole="a",instance="y",env="same"}', values: 1x8}
    promql_expr_test:
      - eval_time: 90s
        expr: 'count by (env) (ALERTS{alertname=~"PiholeNobodyLooking",alertstate="firing"})'
        exp_samples:
          - {labels: '{env="other"}', value: 1}

  - name: "PiholesOftenDown: an exporter with other Pi-holes does not overrule it"
    interval: 15s
    input_series:
      - {series: 'pihole_target_info{scope="all",fingerprint="1",instance="x",env="other"}', values: 1x8}
      - {series: 'pihole_target_info{scope="all",fingerprint="2",instance="y",env="other"}', values: 1x8}
      - {series: 'ha_downtime_ratio{service="dns",scope="all",instance="x",env="other"}', values: 0.3x8}
      - {series: 'ha_since_last_failure_seconds{service="dns",scope="all",instance="x",env="other"}', values: 10x8}
      - {series: 'ha_cause_level_info{service="dns",scope="all",cause_alert="PiholesOftenDown",instance="x",env="other"}', values: 1x8}
      - {series: 'ha_downtime_ratio{service="dns",scope="all",instance="y",env="other"}', values: 0x8}
      - {series: 'pihole_target_info{scope="all",fingerprint="1",instance="x",env="same"}', values: 1x8}
      - {series: 'pihole_target_info{scope="all",fingerprint="1",instance="y",env="same"}', values: 1x8}
      - {series: 'ha_downtime_ratio{service="dns",scope="all",instance="x",env="same"}', values: 0.3x8}
      - {series: 'ha_since_last_failure_seconds{service="dns",scope="all",instance="x",env="same"}', values: 10x8}
      - {series: 'ha_cause_level_info{service="dns",scope="all",cause_alert="PiholesOftenDown",instance="x",env="same"}', values: 1x8}
      - {series: 'ha_downtime_ratio{service="dns",scope="all",instance="y",env="same"}', values: 0x8}
    promql_expr_test:
      - eval_time: 1m
        expr: 'count by (env) (ALERTS{alertname=~"PiholesOftenDown",alertstate="firing"})'
        exp_samples:
          - {labels: '{env="other"}', value: 1}

  - name: "PiholesDown: quiet for one Pi-hole of a pair, which two exporters know by different addresses"
    interval: 15s
    input_series:
      - {series: 'pihole_target_info{scope="a",pihole="a",fingerprint="1",instance="x"}', values: 1x12}
      - {series: 'pihole_dns_up{pihole="a",instance="x"}', values: 0x12}
      - {series: 'pihole_dns_up{pihole="b",instance="x"}', values: 1x12}
      - {series: 'pihole_configured{instance="x"}', values: 2x12}
      - {series: 'pihole_target_info{scope="a",pihole="a",fingerprint="2",instance="y"}', values: 1x12}
      - {series: 'pihole_dns_up{pihole="a",instance="y"}', values: 0x12}
      - {series: 'pihole_dns_up{pihole="b",instance="y"}', values: 1x12}
      - {series: 'pihole_configured{instance="y"}', values: 2x12}
    alert_rule_test:
      - {eval_time: 3m, alertname: PiholesDown}
