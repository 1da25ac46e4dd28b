# A shared address in front of the Pi-holes.
rule_files: [../../alerts/pihole.yml, addresses.rules]
evaluation_interval: 15s
tests:
  - name: "PiholesDown: a route pages although the Pi-holes resolve, unless another observer is served; resolves"
    interval: 15s
    input_series:
      - {series: 'pihole_dns_up{pihole="a",instance="x"}', values: 1x40}
      - {series: 'pihole_dns_up{pihole="b",instance="x"}', values: 1x40}
      - {series: 'pihole_route_dns_up{route="vip",instance="x"}', values: 0x12 1x28}
      - {series: 'pihole_route_dns_up{route="far",instance="x"}', values: 0x40}
      - {series: 'pihole_route_dns_up{route="far",instance="y"}', values: 1x40}
      - series: 'ha_cause_info{service="dns_route",scope="vip",cause="route_astray",is="it is astray",instance="x"}'
        values: 1x12 stale
    alert_rule_test:
      - {eval_time: 75s, alertname: PiholesDown}
      - eval_time: 2m
        alertname: PiholesDown
        exp_alerts:
          - exp_labels: {severity: critical, priority: P1, component: dns, site: all}
            exp_annotations:
              summary: "DNS: no name resolves at vip, which clients use"
              description: >-
                Its clients have no DNS, whatever the other Pi-holes do. vip: it is astray.
      - {eval_time: 8m, alertname: PiholesDown}

  - name: "PiholeNobodyLooking: a route without a verdict"
    interval: 15s
    input_series:
      - {series: 'pihole_dns_up{pihole="a",instance="x"}', values: 1x80}
      - {series: 'ha_service_up{service="dns",scope="a",instance="x"}', values: 1x80}
      - {series: 'pihole_route_dns_up{route="well",instance="x"}', values: 1x80}
      - {series: 'ha_look_interval_seconds{service="dns_route",scope="vip",instance="x"}', values: 15x80}
      - {series: 'ha_look_interval_seconds{service="dns_route",scope="well",instance="x"}', values: 15x80}
    promql_expr_test:
      - eval_time: 16m
        expr: 'count by (scope) (ALERTS{alertname="PiholeNobodyLooking",alertstate="firing"})'
        exp_samples: [{labels: '{scope="vip"}', value: 1}]

  - name: "PiholeNeedsAttention: the alert on a holder reports its route, too; a cause of a route alone gets the ticket"
    interval: 1m
    input_series:
      - {series: 'pihole_condition{condition="PiholeFilteringBroken",pihole="a",instance="x"}', values: 1x20}
      - {series: 'ha_cause_level_info{service="dns",scope="a",cause_level="defect",cause_alert="PiholeFilteringBroken"}', values: 1x20}
      - {series: 'ha_cause_level_info{service="dns_route",scope="vip",cause_level="defect",cause_alert="PiholeFilteringBroken"}', values: 1x20}
      - {series: 'ha_cause_level_info{service="dns_route",scope="far",cause_level="defect",cause_alert="PiholeBlockingUnknown"}', values: 1x20}
    promql_expr_test:
      - eval_time: 14m
        expr: 'count by (scope) (ALERTS{alertname="PiholeNeedsAttention"})'
        exp_samples: [{labels: '{scope="far"}', value: 1}]
      - eval_time: 14m
        expr: 'count by (pihole) (ALERTS{alertname="PiholeFilteringBroken",alertstate="pending"})'
        exp_samples: [{labels: '{pihole="a"}', value: 1}]

  - name: "PiholesOftenDown: two of three Pi-holes are often down at once, while clients are served"
    interval: 1m
    input_series:
      - {series: 'ha_downtime_ratio{service="dns",scope="all",instance="x"}', values: 0x9}
      - {series: 'ha_downtime_ratio{service="dns_redundancy",scope="all",instance="x"}', values: 0.4x9}
      - {series: 'ha_since_last_failure_seconds{service="dns_redundancy",scope="all",instance="x"}', values: 10x9}
      - series: 'ha_cause_level_info{service="dns_redundancy",scope="all",instance="x",is="two fail",cause_level="danger",cause_alert="PiholesOftenDown"}'
        values: 1x9
    alert_rule_test:
      - eval_time: 5m
        alertname: PiholesOftenDown
        exp_alerts:
          - exp_labels: {scope: all, severity: critical, priority: P1, component: dns, site: all}
            exp_annotations:
              summary: "Several Pi-holes: down for 40% of the time; two fail"
