# Evidence on Pi-holes, over DNS: those that do not resolve.
rule_files: [../../alerts/pihole.yml, addresses.rules]
evaluation_interval: 15s
tests:
  - name: "PiholesDown: fires when two have not resolved for 90 s, for all of two observers;
      resolves"
    interval: 15s
    input_series:
      - {series: 'pihole_dns_up{pihole="a",instance="x"}', values: 0x8 1x40}
      - {series: 'pihole_dns_up{pihole="a",instance="y"}', values: 0x8 1x40}
      - {series: 'pihole_dns_up{pihole="b",instance="x"}', values: 0x8 1x40}
      - {series: 'pihole_dns_up{pihole="c",instance="x"}', values: 1x48}
    alert_rule_test:
      - {eval_time: 75s, alertname: PiholesDown}
      - eval_time: 90s
        alertname: PiholesDown
        exp_alerts:
          - exp_labels: {severity: critical, priority: P1, component: dns, site: all}
            exp_annotations:
              summary: "DNS: no name resolves at a b"
      - {eval_time: 300s, alertname: PiholesDown}

  - name: "PiholesDown: one with a dead upstream counts, whatever it still knows"
    interval: 15s
    input_series:
      - {series: 'pihole_dns_up{pihole="a",instance="x"}', values: 0x48}
      - {series: 'pihole_dns_up{pihole="b",instance="x"}', values: 1x48}
      - {series: 'pihole_state{pihole="b",state="upstream_dead",instance="x"}', values: 1x48}
      - {series: 'pihole_dns_up{pihole="c",instance="x"}', values: 1x48}
      - {series: 'pihole_state{pihole="c",state="upstream_dead",instance="x"}', values: 0x48}
    promql_expr_test:
      - eval_time: 75s
        expr: 'count (ALERTS{alertname="PiholesDown",alertstate="firing"})'
        exp_samples: []
      - eval_time: 90s
        expr: 'count (ALERTS{alertname="PiholesDown",alertstate="firing"})'
        exp_samples: [{labels: '{}', value: 1}]

  - name: "PiholesDown: a single one that is down is all there are"
    interval: 15s
    input_series:
      - {series: 'pihole_dns_up{pihole="a",instance="x"}', values: 0x48}
    promql_expr_test:
      - eval_time: 75s
        expr: 'count (ALERTS{alertname="PiholesDown",alertstate="firing"})'
        exp_samples: []
      - eval_time: 90s
        expr: 'count (ALERTS{alertname="PiholesDown",alertstate="firing"})'
        exp_samples: [{labels: '{}', value: 1}]

  - name: "PiholesDown: quiet: a down; b and c seen well by another observer; d missing; e a leftover
      of a dead exporter; f resolves, but does not block"
    interval: 15s
    input_series:
      - {series: 'pihole_dns_up{pihole="a",instance="x"}', values: 0x48}
      - {series: 'pihole_dns_up{pihole="b",instance="x"}', values: 0x48}
      - {series: 'pihole_dns_up{pihole="b",instance="y"}', values: 1x48}
      - {series: 'pihole_dns_up{pihole="c",instance="x"}', values: 1x48}
      - {series: 'pihole_state{pihole="c",state="upstream_dead",instance="x"}', values: 1x48}
      - {series: 'pihole_state{pihole="c",state="upstream_dead",instance="y"}', values: 0x48}
      - {series: 'pihole_state{pihole="d",state="ok",instance="x"}', values: 1x48}
      - {series: 'pihole_dns_up{pihole="e",instance="x"}', values: 0 _x47}
      - {series: 'pihole_state{pihole="e",state="upstream_dead",instance="x"}', values: 1 _x47}
      - {series: 'pihole_dns_up{pihole="f",instance="x"}', values: 1x48}
      - {series: 'pihole_state{pihole="f",state="filtering_broken",instance="x"}', values: 1x48}
    promql_expr_test:
      - eval_time: 90s
        expr: 'count (ALERTS{alertname="PiholesDown",alertstate="firing"})'
        exp_samples: []
      - eval_time: 165s
        expr: 'count (ALERTS{alertname="PiholesDown",alertstate="firing"})'
        exp_samples: []
      - eval_time: 300s
        expr: 'count (ALERTS{alertname="PiholesDown",alertstate="firing"})'
        exp_samples: []

  - name: "PiholesDown: quiet if the Pi-holes returned while Prometheus restarted"
    interval: 15s
    input_series:
      - {series: 'pihole:not_resolving{pihole="a"}', values: 1 _x20}
      - {series: 'pihole:not_resolving{pihole="b"}', values: 1 _x20}
    alert_rule_test:
      - {eval_time: 3m, alertname: PiholesDown}

  - name: "PiholesDown: for the only Pi-hole of a, but not while the second one of b is unknown"
    interval: 15s
    input_series:
      - {series: 'pihole_configured{env="a"}', values: 1x20}
      - {series: 'pihole_dns_up{env="a",pihole="p"}', values: 0x20}
      - {series: 'pihole_configured{env="b"}', values: 2x20}
      - {series: 'pihole_dns_up{env="b",pihole="p"}', values: 0x20}
    promql_expr_test:
      - eval_time: 4m
        expr: 'group by (env) (ALERTS{alertname="PiholesDown",alertstate="firing"})'
        exp_samples:
          - {labels: '{env="a"}', value: 1}

  - name: "PiholeDown: the failed engine of a and the damaged database of b each give one ticket"
    interval: 15s
    input_series:
      - {series: 'pihole_condition{condition="PiholeDown",pihole="a"}', values: 1x80}
      - {series: 'pihole_blocking_state{pihole="a",state="failure"}', values: 1x80}
      - {series: 'pihole_condition{condition="PiholeGravityUnreadable",pihole="b"}', values: 1x80}
      - {series: 'pihole_condition{condition="PiholeFilteringBroken",pihole="b"}', values: 1x80}
    promql_expr_test:
      - eval_time: 18m
        expr: 'group by (alertname) (ALERTS{alertname=~"PiholeDown|PiholeDnsEngineFailed|PiholeGravityUnreadable|PiholeFilteringBroken"})'
        exp_samples:
          - {labels: '{alertname="PiholeDown"}', value: 1}
          - {labels: '{alertname="PiholeGravityUnreadable"}', value: 1}

  - name: "PiholeDnsEngineFailed: a fires after 5 minutes, though another blocks on its port, and one
      observer is not let in; b for less, c enabled, d missing are quiet; resolves"
    interval: 15s
    input_series:
      - {series: 'pihole_blocking_state{pihole="a",state="failure",instance="x"}', values: 1x30 0x40}
      - {series: 'pihole_blocking_state{pihole="a",state="enabled",instance="x"}', values: 0x30 1x40}
      - {series: 'pihole_state{pihole="a",state="ok",instance="x"}', values: 1x70}
      - {series: 'pihole_state{pihole="a",state="api_denied",instance="y"}', values: 1x70}
      - {series: 'pihole_blocking_state{pihole="b",state="failure",instance="x"}', values: 1x19 0x51}
      - {series: 'pihole_blocking_state{pihole="c",state="failure",instance="x"}', values: 0x70}
      - {series: 'pihole_blocking_state{pihole="c",state="enabled",instance="x"}', values: 1x70}
      - {series: 'pihole_api_up{pihole="d"}', values: 0x70}
    alert_rule_test:
      - {eval_time: 285s, alertname: PiholeDnsEngineFailed}
      - eval_time: 300s
        alertname: PiholeDnsEngineFailed
        exp_alerts:
          - exp_labels: {pihole: a, severity: warning, priority: P2, component: dns, site: all}
            exp_annotations:
              summary: "a: its DNS engine has failed"
      - {eval_time: 11m, alertname: PiholeDnsEngineFailed}
