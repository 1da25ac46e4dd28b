# Evidence on Pi-holes, by their API: dead, denied, out of seats, without lists.
rule_files: [../../alerts/pihole.yml, addresses.rules]
evaluation_interval: 15s
tests:
  - name: "PiholeApiDead: a fires after 5 minutes; b another observer is answered, c for less, d
      denied, e missing, f a leftover are quiet; resolves"
    interval: 15s
    input_series:
      - series: 'pihole_state{pihole="a",state="api_dead_dns_alive",instance="x"}'
        values: 1x30 0x40
      - series: 'pihole_state{pihole="a",state="api_dead_dns_alive",instance="y"}'
        values: 1x30 0x40
      - {series: 'pihole_state{pihole="b",state="api_dead_dns_alive",instance="x"}', values: 1x70}
      - {series: 'pihole_state{pihole="b",state="api_dead_dns_alive",instance="y"}', values: 0x70}
      - series: 'pihole_state{pihole="c",state="api_dead_dns_alive",instance="x"}'
        values: 1x19 0x51
      - {series: 'pihole_state{pihole="d",state="api_denied",instance="x"}', values: 1x70}
      - {series: 'pihole_dns_up{pihole="e",instance="x"}', values: 1x70}
      - series: 'pihole_state{pihole="f",state="api_dead_dns_alive",instance="x"}'
        values: 1x10 _x60
    alert_rule_test:
      - {eval_time: 285s, alertname: PiholeApiDead}
      - eval_time: 300s
        alertname: PiholeApiDead
        exp_alerts:
          - exp_labels: {pihole: a, state: api_dead_dns_alive, severity: warning, priority: P2,
                         component: dns, site: all}
            exp_annotations:
              summary: "a: DNS is up, but its API fails"
      - {eval_time: 11m, alertname: PiholeApiDead}
    promql_expr_test:
      - eval_time: 330s
        expr: 'count by (pihole) (ALERTS{alertname="PiholeApiDead",alertstate="firing"})'
        exp_samples: [{labels: '{pihole="a"}', value: 1}]

  - name: "PiholeApiDenied: a fires after 15 minutes and says why; b another observer is let in, c
      for less, d dead, e missing, f a leftover are quiet; resolves"
    interval: 15s
    input_series:
      - {series: 'pihole_state{pihole="a",state="api_denied",instance="x"}', values: 1x70 0x40}
      - {series: 'pihole_api_state{pihole="a",state="auth_failed",instance="x"}', values: 1x70 0x40}
      - {series: 'pihole_api_state{pihole="a",state="ok",instance="x"}', values: 0x70 1x40}
      - {series: 'pihole_state{pihole="b",state="api_denied",instance="x"}', values: 1x110}
      - {series: 'pihole_state{pihole="b",state="api_denied",instance="y"}', values: 0x110}
      - {series: 'pihole_state{pihole="c",state="api_denied",instance="x"}', values: 1x59 0x51}
      - {series: 'pihole_state{pihole="d",state="api_dead_dns_alive",instance="x"}', values: 1x110}
      - {series: 'pihole_dns_up{pihole="e",instance="x"}', values: 1x110}
      - {series: 'pihole_state{pihole="f",state="api_denied",instance="x"}', values: 1x50 _x60}
    alert_rule_test:
      - {eval_time: 885s, alertname: PiholeApiDenied}
      - eval_time: 900s
        alertname: PiholeApiDenied
        exp_alerts:
          - exp_labels: {pihole: a, state: api_denied, severity: warning, priority: P2, component:
                         dns, site: all}
            exp_annotations:
              summary: "a: its API refuses the login, auth_failed"
      - {eval_time: 21m, alertname: PiholeApiDenied}
    promql_expr_test:
      - eval_time: 960s
        expr: 'count by (pihole) (ALERTS{alertname="PiholeApiDenied",alertstate="firing"})'
        exp_samples: [{labels: '{pihole="a"}', value: 1}]

  - name: "PiholeSeatsLow: a fires after half an hour, by either of two observers; b boundary, c
      expired ones, d for less, e missing limit are quiet; resolves"
    interval: 15s
    input_series:
      - {series: 'pihole_seats_objective_ratio{instance="x"}', values: 0.75x200}
      - {series: 'pihole_api_sessions{pihole="a",state="valid",instance="x"}', values: 13x130 3x70}
      - {series: 'pihole_api_sessions{pihole="a",state="valid",instance="y"}', values: 12x200}
      - {series: 'pihole_api_sessions_max{pihole="a",instance="x"}', values: 16x200}
      - {series: 'pihole_api_sessions_max{pihole="a",instance="y"}', values: 16x200}
      - {series: 'pihole_api_sessions{pihole="b",state="valid",instance="x"}', values: 12x200}
      - {series: 'pihole_api_sessions_max{pihole="b",instance="x"}', values: 16x200}
      - {series: 'pihole_api_sessions{pihole="c",state="valid",instance="x"}', values: 2x200}
      - {series: 'pihole_api_sessions{pihole="c",state="expired",instance="x"}', values: 14x200}
      - {series: 'pihole_api_sessions_max{pihole="c",instance="x"}', values: 16x200}
      - {series: 'pihole_api_sessions{pihole="d",state="valid",instance="x"}', values: 16x119 1x81}
      - {series: 'pihole_api_sessions_max{pihole="d",instance="x"}', values: 16x200}
      - {series: 'pihole_api_sessions{pihole="e",state="valid",instance="x"}', values: 16x200}
    alert_rule_test:
      - {eval_time: 1785s, alertname: PiholeSeatsLow}
      - eval_time: 1800s
        alertname: PiholeSeatsLow
        exp_alerts:
          - exp_labels: {pihole: a, severity: warning, priority: P2, component: dns, site: all}
            exp_annotations:
              summary: "a: 13 API sessions are in use"
      - {eval_time: 40m, alertname: PiholeSeatsLow}
    promql_expr_test:
      - eval_time: 1860s
        expr: 'count by (pihole) (ALERTS{alertname="PiholeSeatsLow",alertstate="firing"})'
        exp_samples: [{labels: '{pihole="a"}', value: 1}]

  - name: "PiholeGravityUnreadable: a fires after 5 minutes; b another observer is told otherwise, c
      for less, d missing are quiet; resolves"
    interval: 15s
    input_series:
      - {series: 'pihole_gravity_up{pihole="a",instance="x"}', values: 0x30 1x40}
      - {series: 'pihole_gravity_up{pihole="a",instance="y"}', values: 0x30 1x40}
      - {series: 'pihole_gravity_up{pihole="b",instance="x"}', values: 0x70}
      - {series: 'pihole_gravity_up{pihole="b",instance="y"}', values: 1x70}
      - {series: 'pihole_gravity_up{pihole="c",instance="x"}', values: 0x19 1x51}
      - {series: 'pihole_api_up{pihole="d"}', values: 0x70}
    alert_rule_test:
      - {eval_time: 285s, alertname: PiholeGravityUnreadable}
      - eval_time: 300s
        alertname: PiholeGravityUnreadable
        exp_alerts:
          - exp_labels: {pihole: a, severity: warning, priority: P2, component: dns, site: all}
            exp_annotations:
              summary: "a: its list database cannot be read"
      - {eval_time: 11m, alertname: PiholeGravityUnreadable}
    promql_expr_test:
      - eval_time: 330s
        expr: 'count by (pihole) (ALERTS{alertname="PiholeGravityUnreadable",alertstate="firing"})'
        exp_samples: [{labels: '{pihole="a"}', value: 1}]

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

  - name: "PiholeApiDead: only a path that a verdict needs keeps failing; b fails once, and its sensors do not matter"
    interval: 1m
    input_series:
      - {series: 'pihole_state{pihole="a",state="ok",instance="x"}', values: 1x40}
      - {series: 'pihole_state{pihole="b",state="ok",instance="x"}', values: 1x40}
      - {series: 'pihole_api_endpoint_up{pihole="a",path="/api/stats/summary",instance="x"}', values: 1x3 0x36}
      - {series: 'pihole_api_endpoint_up{pihole="b",path="/api/config",instance="x"}', values: 1x3 0x9 1x26}
      - {series: 'pihole_api_endpoint_up{pihole="b",path="/api/info/sensors",instance="x"}', values: 0x40}
    alert_rule_test:
      - {eval_time: 15m, alertname: PiholeApiDead}
      - eval_time: 30m
        alertname: PiholeApiDead
        exp_alerts:
          - exp_labels: {pihole: a, path: /api/stats/summary, severity: warning, priority: P2, component: dns, site: all}
            exp_annotations:
              summary: "a: DNS is up, but its API fails for /api/stats/summary"
