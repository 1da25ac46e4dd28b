# Evidence on Pi-holes over days: lists that fail, and causes whose alerts stay quiet.
rule_files: [../../alerts/pihole.yml, addresses.rules]
evaluation_interval: 5m
tests:
  - name: "PiholeListFailing: a fires after two days, though a scrape fails and the observers differ;
      b for less, c switched off, d well, e missing are quiet; resolves"
    interval: 5m
    input_series:
      - series: 'pihole_lists{pihole="a",enabled="true",status="failed_cached",type="block",instance="x"}'
        values: 1x300 _x4 1x296 stale
      - series: 'pihole_lists{pihole="a",enabled="true",status="failed_empty",type="block",instance="x"}'
        values: 1x300 _x4 1x296 stale
      - series: 'pihole_lists{pihole="a",enabled="true",status="failed_cached",type="block",instance="y"}'
        values: 1x300 _x4 1x296 stale
      - series: 'pihole_lists{pihole="b",enabled="true",status="failed_cached",type="block",instance="x"}'
        values: 1x569 stale
      - series: 'pihole_lists{pihole="c",enabled="false",status="failed_cached",type="block",instance="x"}'
        values: 1x700
      - series: 'pihole_lists{pihole="d",enabled="true",status="updated",type="block",instance="x"}'
        values: 3x700
      - {series: 'pihole_gravity_up{pihole="e"}', values: 1x700}
    alert_rule_test:
      - {eval_time: 2875m, alertname: PiholeListFailing}
      - eval_time: 2880m
        alertname: PiholeListFailing
        exp_alerts:
          - exp_labels: {pihole: a, severity: warning, priority: P2, component: dns, site: all}
            exp_annotations:
              summary: "a: 2 lists cannot be downloaded"
      - {eval_time: 3070m, alertname: PiholeListFailing}
    promql_expr_test:
      - eval_time: 2890m
        expr: 'count by (pihole) (ALERTS{alertname="PiholeListFailing",alertstate="firing"})'
        exp_samples: [{labels: '{pihole="a"}', value: 1}]

  - name: "PiholeNeedsAttention: it reports overdue drift and disabled blocking if their own alerts stay quiet; a pause is a note"
    interval: 1m
    input_series:
      - {series: 'ha_cause_level_info{service="dns",scope="a",cause_level="defect",cause_alert="PiholeBlockingOff"}', values: 1x20}
      - {series: 'ha_cause_level_info{service="dns",scope="b",cause_level="defect",cause_alert="PiholeConfigDrift"}', values: 1x20}
      - {series: 'ha_cause_level_info{service="dns",scope="c",cause="blocking_off",cause_level="note"}', values: 1x20}
    promql_expr_test:
      - eval_time: 15m
        expr: 'count by (scope) (ALERTS{alertname="PiholeNeedsAttention",alertstate="firing"})'
        exp_samples: [{labels: '{scope="a"}', value: 1}, {labels: '{scope="b"}', value: 1}]
