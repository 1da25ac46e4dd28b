# Evidence on Pi-holes, over DNS: who does not resolve, or does not block.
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

  - name: "PiholeDown: a fires after 90 s and says how; b seen well by another observer, c for
      less, d missing, e its upstream is dead, f a leftover are quiet; resolves"
    interval: 15s
    input_series:
      - {series: 'pihole_dns_up{pihole="a",instance="x"}', values: 0x8 1x40}
      - {series: 'pihole_state{pihole="a",state="stopped",instance="x"}', values: 1x8 0x40}
      - {series: 'pihole_state{pihole="a",state="hung",instance="x"}', values: 0x48}
      - {series: 'pihole_dns_up{pihole="b",instance="x"}', values: 0x48}
      - {series: 'pihole_dns_up{pihole="b",instance="y"}', values: 1x48}
      - {series: 'pihole_dns_up{pihole="c",instance="x"}', values: 0x3 1x45}
      - {series: 'pihole_state{pihole="d",state="stopped",instance="x"}', values: 1x48}
      - {series: 'pihole_dns_up{pihole="e",instance="x"}', values: 0x48}
      - {series: 'pihole_state{pihole="e",state="upstream_dead",instance="x"}', values: 1x48}
      - {series: 'pihole_dns_up{pihole="f",instance="x"}', values: 0 _x47}
    alert_rule_test:
      - {eval_time: 75s, alertname: PiholeDown}
      - eval_time: 90s
        alertname: PiholeDown
        exp_alerts:
          - exp_labels: {pihole: a, severity: warning, priority: P2, component: dns, site: all}
            exp_annotations:
              summary: "a: does not resolve names, stopped"
      - {eval_time: 300s, alertname: PiholeDown}
    promql_expr_test:
      - eval_time: 120s
        expr: 'count by (pihole) (ALERTS{alertname="PiholeDown",alertstate="firing"})'
        exp_samples: [{labels: '{pihole="a"}', value: 1}]

  - name: "PiholeUpstreamDead: a fires after two minutes; b another observer sees it well, c for
      less, d missing, e a leftover are quiet; resolves"
    interval: 15s
    input_series:
      - {series: 'pihole_state{pihole="a",state="upstream_dead",instance="x"}', values: 1x12 0x40}
      - {series: 'pihole_state{pihole="a",state="upstream_dead",instance="y"}', values: 1x12 0x40}
      - {series: 'pihole_state{pihole="b",state="upstream_dead",instance="x"}', values: 1x52}
      - {series: 'pihole_state{pihole="b",state="upstream_dead",instance="y"}', values: 0x52}
      - {series: 'pihole_state{pihole="c",state="upstream_dead",instance="x"}', values: 1x7 0x45}
      - {series: 'pihole_dns_up{pihole="d",instance="x"}', values: 0x52}
      - {series: 'pihole_state{pihole="e",state="upstream_dead",instance="x"}', values: 1x2 _x50}
      - {series: 'pihole_state{pihole="f",state="hung",instance="x"}', values: 1x52}
    alert_rule_test:
      - {eval_time: 105s, alertname: PiholeUpstreamDead}
      - eval_time: 120s
        alertname: PiholeUpstreamDead
        exp_alerts:
          - exp_labels: {pihole: a, state: upstream_dead, severity: warning, priority: P2, component:
                         dns, site: all}
            exp_annotations:
              summary: "a: new names do not resolve"
      - {eval_time: 400s, alertname: PiholeUpstreamDead}
    promql_expr_test:
      - eval_time: 150s
        expr: 'count by (pihole) (ALERTS{alertname="PiholeUpstreamDead",alertstate="firing"})'
        exp_samples: [{labels: '{pihole="a"}', value: 1}]

  - name: "PiholeFilteringBroken: a fires after 15 minutes; b another observer sees it block, c for
      less, d switched off as one of two knows, e missing, f a leftover, g does not resolve, h its
      upstream is dead are quiet; resolves"
    interval: 15s
    input_series:
      - {series: 'pihole_dns_up{pihole="a",instance="x"}', values: 1x110}
      - {series: 'pihole_dns_up{pihole="a",instance="y"}', values: 1x110}
      - series: 'ha_service_up{service="dns",scope="a",instance="x"}'
        values: 0x70 1x40
      - series: 'ha_service_up{service="dns",scope="a",instance="y"}'
        values: 0x70 1x40
      - {series: 'pihole_state{pihole="a",state="filtering_broken",instance="x"}', values: 1x70 0x40}
      - {series: 'pihole_state{pihole="a",state="blocking_off",instance="x"}', values: 0x110}
      - {series: 'pihole_dns_up{pihole="b",instance="x"}', values: 1x110}
      - {series: 'ha_service_up{service="dns",scope="b",instance="x"}', values: 0x110}
      - {series: 'ha_service_up{service="dns",scope="b",instance="y"}', values: 1x110}
      - {series: 'pihole_dns_up{pihole="c",instance="x"}', values: 1x110}
      - series: 'ha_service_up{service="dns",scope="c",instance="x"}'
        values: 0x59 1x51
      - {series: 'pihole_dns_up{pihole="d",instance="x"}', values: 1x110}
      - {series: 'ha_service_up{service="dns",scope="d",instance="x"}', values: 0x110}
      - {series: 'pihole_state{pihole="d",state="blocking_off",instance="x"}', values: 1x110}
      - {series: 'pihole_state{pihole="d",state="blocking_off",instance="y"}', values: 0x110}
      - {series: 'pihole_dns_up{pihole="e",instance="x"}', values: 1x110}
      - {series: 'pihole_dns_up{pihole="f",instance="x"}', values: 1x50 _x60}
      - series: 'ha_service_up{service="dns",scope="f",instance="x"}'
        values: 0x50 _x60
      - {series: 'pihole_dns_up{pihole="g",instance="x"}', values: 0x110}
      - {series: 'ha_service_up{service="dns",scope="g",instance="x"}', values: 0x110}
      - {series: 'pihole_dns_up{pihole="h",instance="x"}', values: 1x110}
      - {series: 'ha_service_up{service="dns",scope="h",instance="x"}', values: 0x110}
      - {series: 'pihole_state{pihole="h",state="upstream_dead",instance="x"}', values: 1x110}
    alert_rule_test:
      - {eval_time: 885s, alertname: PiholeFilteringBroken}
      - eval_time: 900s
        alertname: PiholeFilteringBroken
        exp_alerts:
          - exp_labels: {pihole: a, severity: warning, priority: P2, component: dns, site: all}
            exp_annotations:
              summary: "a: filtering fails"
      - {eval_time: 21m, alertname: PiholeFilteringBroken}
    promql_expr_test:
      - eval_time: 960s
        expr: 'count by (pihole) (ALERTS{alertname="PiholeFilteringBroken",alertstate="firing"})'
        exp_samples: [{labels: '{pihole="a"}', value: 1}]

  - name: "PiholeBlockingOff: a fires after the objective, of two observers by the one that has seen
      it longest; b boundary, d well for long, e missing, f a
      leftover are quiet; resolves"
    interval: 15s
    input_series:
      - {series: 'pihole_blocking_off_objective_seconds{instance="x"}', values: 120x80}
      - {series: 'pihole_blocking_off_objective_seconds{instance="y"}', values: 120x80}
      - {series: 'pihole_state{pihole="a",state="blocking_off",instance="x"}', values: 1x20 0x60}
      - {series: 'pihole_state{pihole="a",state="blocking_off",instance="y"}', values: 1x20 0x60}
      - series: 'pihole_state_since_timestamp_seconds{pihole="a",instance="x"}'
        values: 15x20 315x60
      - series: 'pihole_state_since_timestamp_seconds{pihole="a",instance="y"}'
        values: 90x20 315x60
      - {series: 'pihole_state{pihole="b",state="blocking_off",instance="x"}', values: 1x8 0x72}
      - series: 'pihole_state_since_timestamp_seconds{pihole="b",instance="x"}'
        values: 0x8 135x72
      - {series: 'pihole_state{pihole="d",state="blocking_off",instance="x"}', values: 0x80}
      - {series: 'pihole_state_since_timestamp_seconds{pihole="d",instance="x"}', values: 0x80}
      - {series: 'pihole_state{pihole="e",state="blocking_off",instance="x"}', values: 1x80}
      - {series: 'pihole_state{pihole="f",state="blocking_off",instance="x"}', values: 1x2 _x78}
      - {series: 'pihole_state_since_timestamp_seconds{pihole="f",instance="x"}', values: 0x80}
    alert_rule_test:
      - {eval_time: 135s, alertname: PiholeBlockingOff}
      - eval_time: 150s
        alertname: PiholeBlockingOff
        exp_alerts:
          - exp_labels: {pihole: a, severity: warning, priority: P2, component: dns, site: all}
            exp_annotations:
              summary: "a: blocking has been off for 2m 15s"
      - {eval_time: 500s, alertname: PiholeBlockingOff}
    promql_expr_test:
      - eval_time: 150s
        expr: 'count by (pihole) (ALERTS{alertname="PiholeBlockingOff",alertstate="firing"})'
        exp_samples: [{labels: '{pihole="a"}', value: 1}]
      - eval_time: 300s
        expr: 'count by (pihole) (ALERTS{alertname="PiholeBlockingOff",alertstate="firing"})'
        exp_samples: [{labels: '{pihole="a"}', value: 1}]

  - name: "PiholeBlockingOff: only x may read the API, and y sees the ads that the upstream blocks; a fires and
      resolves, and the short pause of b is quiet"
    interval: 15s
    input_series:
      - {series: 'pihole_blocking_off_objective_seconds{instance="x"}', values: 120x40}
      - {series: 'pihole_state{pihole="a",state="blocking_off",instance="x"}', values: 1x20 0x20}
      - {series: 'pihole_state_since_timestamp_seconds{pihole="a",instance="x"}', values: 0x20 315x20}
      - {series: 'ha_service_up{service="dns",scope="a",instance="x"}', values: 0x20 1x20}
      - {series: 'pihole_state{pihole="a",state="blocking_off",instance="y"}', values: 0x40}
      - {series: 'pihole_state_since_timestamp_seconds{pihole="a",instance="y"}', values: 0x40}
      - {series: 'ha_service_up{service="dns",scope="a",instance="y"}', values: 1x40}
      - {series: 'pihole_state{pihole="b",state="blocking_off",instance="x"}', values: 0x11 1x7 0x21}
      - {series: 'pihole_state_since_timestamp_seconds{pihole="b",instance="x"}', values: 0x11 180x7 300x21}
      - {series: 'ha_service_up{service="dns",scope="b",instance="x"}', values: 1x11 0x7 1x21}
      - {series: 'ha_service_up{service="dns",scope="b",instance="y"}', values: 1x40}
    promql_expr_test:
      - eval_time: 300s
        expr: 'count by (pihole) (ALERTS{alertname="PiholeBlockingOff",alertstate="firing"})'
        exp_samples: [{labels: '{pihole="a"}', value: 1}]
      - eval_time: 540s
        expr: 'count by (pihole) (ALERTS{alertname="PiholeBlockingOff",alertstate="firing"})'
        exp_samples: []

  - name: "PiholeBlockingOff: of two observers only x may read the API, the other one sees that a does
      not block, since longer; so does not PiholeFilteringBroken"
    interval: 15s
    input_series:
      - {series: 'pihole_blocking_off_objective_seconds{instance="x"}', values: 900x110}
      - {series: 'pihole_dns_up{pihole="a",instance="x"}', values: 1x110}
      - {series: 'pihole_dns_up{pihole="a",instance="y"}', values: 1x110}
      - {series: 'ha_service_up{service="dns",scope="a",instance="x"}', values: 0x110}
      - {series: 'ha_service_up{service="dns",scope="a",instance="y"}', values: 0x110}
      - {series: 'pihole_state{pihole="a",state="blocking_off",instance="x"}', values: 1x110}
      - {series: 'pihole_state{pihole="a",state="filtering_broken",instance="x"}', values: 0x110}
      - {series: 'pihole_state_since_timestamp_seconds{pihole="a",instance="x"}', values: 30x110}
      - {series: 'pihole_state{pihole="a",state="blocking_off",instance="y"}', values: 0x110}
      - {series: 'pihole_state{pihole="a",state="filtering_broken",instance="y"}', values: 1x110}
      - {series: 'pihole_state_since_timestamp_seconds{pihole="a",instance="y"}', values: 0x110}
    promql_expr_test:
      - eval_time: 915s
        expr: 'count by (alertname, pihole) (ALERTS{alertname!="PiholeNoExporter",alertstate="firing"})'
        exp_samples: []
      - eval_time: 960s
        expr: 'count by (alertname, pihole) (ALERTS{alertname!="PiholeNoExporter",alertstate="firing"})'
        exp_samples: [{labels: '{alertname="PiholeBlockingOff",pihole="a"}', value: 1}]

  - name: "PiholeBlockingOff: of two observers only y may read the API, the other one sees that a does
      not block, since longer; so does not PiholeFilteringBroken"
    interval: 15s
    input_series:
      - {series: 'pihole_blocking_off_objective_seconds{instance="y"}', values: 900x110}
      - {series: 'pihole_dns_up{pihole="a",instance="x"}', values: 1x110}
      - {series: 'pihole_dns_up{pihole="a",instance="y"}', values: 1x110}
      - {series: 'ha_service_up{service="dns",scope="a",instance="x"}', values: 0x110}
      - {series: 'ha_service_up{service="dns",scope="a",instance="y"}', values: 0x110}
      - {series: 'pihole_state{pihole="a",state="blocking_off",instance="y"}', values: 1x110}
      - {series: 'pihole_state{pihole="a",state="filtering_broken",instance="y"}', values: 0x110}
      - {series: 'pihole_state_since_timestamp_seconds{pihole="a",instance="y"}', values: 30x110}
      - {series: 'pihole_state{pihole="a",state="blocking_off",instance="x"}', values: 0x110}
      - {series: 'pihole_state{pihole="a",state="filtering_broken",instance="x"}', values: 1x110}
      - {series: 'pihole_state_since_timestamp_seconds{pihole="a",instance="x"}', values: 0x110}
    promql_expr_test:
      - eval_time: 915s
        expr: 'count by (alertname, pihole) (ALERTS{alertname!="PiholeNoExporter",alertstate="firing"})'
        exp_samples: []
      - eval_time: 960s
        expr: 'count by (alertname, pihole) (ALERTS{alertname!="PiholeNoExporter",alertstate="firing"})'
        exp_samples: [{labels: '{alertname="PiholeBlockingOff",pihole="a"}', value: 1}]

  - name: "PiholeFilteringBroken: though another observer cannot tell its upstream from dead; and one
      that knew blocking was off is gone"
    interval: 15s
    input_series:
      - {series: 'pihole_dns_up{pihole="a",instance="x"}', values: 1x110}
      - {series: 'ha_service_up{service="dns",scope="a",instance="x"}', values: 0x110}
      - {series: 'ha_service_up{service="dns",scope="a",instance="y"}', values: 0x110}
      - {series: 'pihole_state{pihole="a",state="upstream_dead",instance="x"}', values: 0x110}
      - {series: 'pihole_state{pihole="a",state="upstream_dead",instance="y"}', values: 1x110}
      - {series: 'pihole_dns_up{pihole="b",instance="x"}', values: 1x110}
      - {series: 'ha_service_up{service="dns",scope="b",instance="x"}', values: 0x110}
      - {series: 'pihole_state{pihole="b",state="blocking_off",instance="y"}', values: 1x44 _x66}
    promql_expr_test:
      - eval_time: 900s
        expr: 'count by (pihole) (ALERTS{alertname="PiholeFilteringBroken",alertstate="firing"})'
        exp_samples: [{labels: '{pihole="a"}', value: 1}]
      - eval_time: 1650s
        expr: 'count by (pihole) (ALERTS{alertname="PiholeFilteringBroken",alertstate="firing"})'
        exp_samples:
          - {labels: '{pihole="a"}', value: 1}
          - {labels: '{pihole="b"}', value: 1}

  - name: "PiholeDegraded: a fires after three minutes and resolves; b is healthy for another observer, c is down, and the sample of d
      is old, or missing"
    interval: 15s
    input_series:
      - {series: 'pihole_degraded{pihole="a",reason="slow"}', values: 1x20 0x40}
      - {series: 'pihole_degraded{pihole="b",reason="slow",instance="x"}', values: 1x60}
      - {series: 'pihole_degraded{pihole="b",reason="slow",instance="y"}', values: 0x60}
      - {series: 'pihole_degraded{pihole="c",reason="queries_fail"}', values: 1x60}
      - {series: 'pihole_dns_up{pihole="c"}', values: 0x60}
      - {series: 'pihole_degraded{pihole="d",reason="slow"}', values: 1 _x60}
    alert_rule_test:
      - {eval_time: 165s, alertname: PiholeDegraded}
      - eval_time: 3m
        alertname: PiholeDegraded
        exp_alerts:
          - exp_labels: {pihole: a, reason: slow, site: all, severity: warning, priority: P2, component: dns}
            exp_annotations:
              summary: "a: resolves and blocks, but is degraded (slow)"
      - {eval_time: 9m, alertname: PiholeDegraded}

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
      - {series: 'pihole_dns_up{pihole="a"}', values: 0x80}
      - {series: 'pihole_blocking_state{pihole="a",state="failure"}', values: 1x80}
      - {series: 'pihole_dns_up{pihole="b"}', values: 1x80}
      - {series: 'pihole_gravity_up{pihole="b"}', values: 0x80}
      - {series: 'ha_service_up{service="dns",scope="b"}', values: 0x80}
    promql_expr_test:
      - eval_time: 18m
        expr: 'group by (alertname) (ALERTS{alertname=~"PiholeDown|PiholeDnsEngineFailed|PiholeGravityUnreadable|PiholeFilteringBroken"})'
        exp_samples:
          - {labels: '{alertname="PiholeDown"}', value: 1}
          - {labels: '{alertname="PiholeGravityUnreadable"}', value: 1}
