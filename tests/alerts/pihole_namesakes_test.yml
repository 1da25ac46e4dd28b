# Exporters that use one name. x and y watch different targets, unless their fingerprints are equal.
rule_files: [../../alerts/pihole.yml, addresses.rules]
evaluation_interval: 15s
tests:
  - name: "PiholesDown, PiholeDown: a namesake fails; it pages if it is its exporter's only way to DNS; a broken path is quiet; resolves"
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
      - eval_time: 90s
        expr: 'count by (env) (ALERTS{alertname=~"PiholeDown",alertstate="firing"})'
        exp_samples:
          - {labels: '{env="alone"}', value: 1}
          - {labels: '{env="one_of_two"}', value: 1}
          - {labels: '{env="routed"}', value: 1}
      - eval_time: 5m
        expr: 'count by (env) (ALERTS{alertname=~"PiholesDown|PiholeDown",alertstate="firing"})'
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

  - name: "The tickets on a Pi-hole fire beside a healthy namesake"
    interval: 15s
    input_series:
      - {series: 'pihole_target_info{scope="a",pihole="a",fingerprint="1",instance="x"}', values: 1x244}
      - {series: 'pihole_target_info{scope="a",pihole="a",fingerprint="2",instance="y"}', values: 1x244}
      - {series: 'pihole_state{state="upstream_dead",pihole="a",instance="x"}', values: 1x244}
      - {series: 'pihole_state{state="upstream_dead",pihole="a",instance="y"}', values: 0x244}
      - {series: 'pihole_target_info{scope="b",pihole="b",fingerprint="1",instance="x"}', values: 1x244}
      - {series: 'pihole_target_info{scope="b",pihole="b",fingerprint="2",instance="y"}', values: 1x244}
      - {series: 'pihole_state{state="api_denied",pihole="b",instance="x"}', values: 1x244}
      - {series: 'pihole_state{state="api_denied",pihole="b",instance="y"}', values: 0x244}
      - {series: 'pihole_target_info{scope="c",pihole="c",fingerprint="1",instance="x"}', values: 1x244}
      - {series: 'pihole_target_info{scope="c",pihole="c",fingerprint="2",instance="y"}', values: 1x244}
      - {series: 'pihole_state{state="api_dead_dns_alive",pihole="c",instance="x"}', values: 1x244}
      - {series: 'pihole_state{state="api_dead_dns_alive",pihole="c",instance="y"}', values: 0x244}
      - {series: 'pihole_target_info{scope="d",pihole="d",fingerprint="1",instance="x"}', values: 1x244}
      - {series: 'pihole_target_info{scope="d",pihole="d",fingerprint="2",instance="y"}', values: 1x244}
      - {series: 'pihole_degraded{reason="slow",pihole="d",instance="x"}', values: 1x244}
      - {series: 'pihole_degraded{reason="slow",pihole="d",instance="y"}', values: 0x244}
      - {series: 'pihole_target_info{scope="e",pihole="e",fingerprint="1",instance="x"}', values: 1x244}
      - {series: 'pihole_target_info{scope="e",pihole="e",fingerprint="2",instance="y"}', values: 1x244}
      - {series: 'pihole_gravity_up{pihole="e",instance="x"}', values: 0x244}
      - {series: 'pihole_gravity_up{pihole="e",instance="y"}', values: 1x244}
      - {series: 'pihole_target_info{scope="f",pihole="f",fingerprint="1",instance="x"}', values: 1x244}
      - {series: 'pihole_target_info{scope="f",pihole="f",fingerprint="2",instance="y"}', values: 1x244}
      - {series: 'pihole_gravity_last_update_timestamp_seconds{pihole="f",instance="x"}', values: -9000x244}
      - {series: 'pihole_gravity_last_update_timestamp_seconds{pihole="f",instance="y"}', values: 0x244}
      - {series: 'pihole_target_info{scope="g",pihole="g",fingerprint="1",instance="x"}', values: 1x244}
      - {series: 'pihole_target_info{scope="g",pihole="g",fingerprint="2",instance="y"}', values: 1x244}
      - {series: 'pihole_dns_up{pihole="g",instance="x"}', values: 1x244}
      - {series: 'pihole_dns_up{pihole="g",instance="y"}', values: 1x244}
      - {series: 'pihole_target_info{scope="h",pihole="h",fingerprint="1",instance="x"}', values: 1x244}
      - {series: 'pihole_target_info{scope="h",pihole="h",fingerprint="2",instance="y"}', values: 1x244}
      - {series: 'pihole_dns_up{pihole="h",instance="x"}', values: 1x244}
      - {series: 'pihole_dns_up{pihole="h",instance="y"}', values: 1x244}
      - {series: 'ha_service_up{service="dns",scope="g",instance="x"}', values: 0x244}
      - {series: 'ha_service_up{service="dns",scope="g",instance="y"}', values: 1x244}
      - {series: 'ha_service_up{service="dns",scope="h",instance="y"}', values: 1x244}
      - {series: 'pihole_gravity_age_objective_seconds', values: 8000x244}
    promql_expr_test:
      - eval_time: 61m
        expr: 'count by (alertname, pihole) (ALERTS{alertname=~"PiholeUpstreamDead|PiholeApiDenied|PiholeApiDead|PiholeDegraded|PiholeGravityUnreadable|PiholeGravityStale|PiholeFilteringBroken|PiholeBlockingUnknown",alertstate="firing"})'
        exp_samples:
          - {labels: '{alertname="PiholeUpstreamDead",pihole="a"}', value: 1}
          - {labels: '{alertname="PiholeApiDenied",pihole="b"}', value: 1}
          - {labels: '{alertname="PiholeApiDead",pihole="c"}', value: 1}
          - {labels: '{alertname="PiholeDegraded",pihole="d"}', value: 1}
          - {labels: '{alertname="PiholeGravityUnreadable",pihole="e"}', value: 1}
          - {labels: '{alertname="PiholeGravityStale",pihole="f"}', value: 1}
          - {labels: '{alertname="PiholeFilteringBroken",pihole="g"}', value: 1}
          - {labels: '{alertname="PiholeBlockingUnknown",pihole="h"}', value: 1}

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

  - name: "PiholesDown, PiholeDown: one Pi-hole of a pair, which two exporters know by different addresses, is only a ticket"
    interval: 15s
    input_series:
      - {series: 'pihole_target_info{scope="a",pihole="a",fingerprint="1",instance="x"}', values: 1x12}
      - {series: 'pihole_dns_up{pihole="a",instance="x"}', values: 0x12}
      - {series: 'pihole_state{pihole="a",state="stopped",instance="x"}', values: 1x12}
      - {series: 'pihole_dns_up{pihole="b",instance="x"}', values: 1x12}
      - {series: 'pihole_configured{instance="x"}', values: 2x12}
      - {series: 'pihole_target_info{scope="a",pihole="a",fingerprint="2",instance="y"}', values: 1x12}
      - {series: 'pihole_dns_up{pihole="a",instance="y"}', values: 0x12}
      - {series: 'pihole_state{pihole="a",state="stopped",instance="y"}', values: 1x12}
      - {series: 'pihole_dns_up{pihole="b",instance="y"}', values: 1x12}
      - {series: 'pihole_configured{instance="y"}', values: 2x12}
    alert_rule_test:
      - {eval_time: 3m, alertname: PiholesDown}
      - eval_time: 3m
        alertname: PiholeDown
        exp_alerts:
          - exp_labels: {pihole: a, severity: warning, priority: P2, component: dns, site: all}
            exp_annotations:
              summary: "a: does not resolve names, stopped"
