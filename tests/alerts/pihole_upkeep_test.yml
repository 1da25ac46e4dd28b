# Evidence on Pi-holes over days: lists that are old, and Pi-holes that are not alike.
rule_files: [../../alerts/pihole.yml, addresses.rules]
evaluation_interval: 5m
tests:
  - name: "PiholeGravityStale: a fires an hour after the objective; b boundary, c renewed as another
      observer knows, d missing are quiet; resolves"
    interval: 5m
    input_series:
      - {series: 'pihole_gravity_age_objective_seconds{instance="x"}', values: 3600x60}
      - {series: 'pihole_gravity_age_objective_seconds{instance="y"}', values: 3600x60}
      - series: 'pihole_gravity_last_update_timestamp_seconds{pihole="a",instance="x"}'
        values: 0x30 9000x30
      - series: 'pihole_gravity_last_update_timestamp_seconds{pihole="b",instance="x"}'
        values: 0x24 7200x36
      - series: 'pihole_gravity_last_update_timestamp_seconds{pihole="c",instance="x"}'
        values: 0x60
      - series: 'pihole_gravity_last_update_timestamp_seconds{pihole="c",instance="y"}'
        values: 0+300x60
      - {series: 'pihole_gravity_up{pihole="d"}', values: 1x60}
      - {series: 'pihole_gravity_last_update_timestamp_seconds{job="ftl",instance="other"}', values: 0x60}
    alert_rule_test:
      - {eval_time: 120m, alertname: PiholeGravityStale}
      - eval_time: 125m
        alertname: PiholeGravityStale
        exp_alerts:
          - exp_labels: {pihole: a, severity: warning, priority: P2, component: dns, site: all}
            exp_annotations:
              summary: "a: its lists were last updated 2h 5m 0s ago"
      - {eval_time: 170m, alertname: PiholeGravityStale}
    promql_expr_test:
      - eval_time: 130m
        expr: 'count by (pihole) (ALERTS{alertname="PiholeGravityStale",alertstate="firing"})'
        exp_samples: [{labels: '{pihole="a"}', value: 1}]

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

  - name: "PiholeConfigDrift: a fires after the objective, for each of two components, by the
      observer that has seen it longest; b boundary, c for less, d missing are quiet; resolves"
    interval: 5m
    input_series:
      - {series: 'pihole_drift_objective_seconds{instance="x"}', values: 2700x60}
      - {series: 'pihole_drift_objective_seconds{instance="y"}', values: 2700x60}
      - series: 'pihole_config_drift_since_timestamp_seconds{pihole="a",component="lists",reference="r",instance="x"}'
        values: 300x20 stale
      - series: 'pihole_config_drift_since_timestamp_seconds{pihole="a",component="lists",reference="r",instance="y"}'
        values: 1500x20 stale
      - series: 'pihole_config_drift_since_timestamp_seconds{pihole="a",component="clients",reference="r",instance="x"}'
        values: 600x20 stale
      - series: 'pihole_config_drift_since_timestamp_seconds{pihole="b",component="lists",reference="r",instance="x"}'
        values: 0x9 stale
      - series: 'pihole_config_drift_since_timestamp_seconds{pihole="c",component="lists",reference="r",instance="x"}'
        values: 0x3 1200x11 stale
      - series: 'pihole_config_drift_items{pihole="d",component="lists",reference="r"}'
        values: 3x60
    alert_rule_test:
      - {eval_time: 50m, alertname: PiholeConfigDrift}
      - eval_time: 55m
        alertname: PiholeConfigDrift
        exp_alerts:
          - exp_labels: {pihole: a, settings: lists, reference: r, severity: warning, priority: P2,
                         component: dns, site: all}
            exp_annotations:
              summary: "a: lists have differed from those of r for 50m 0s"
      - {eval_time: 115m, alertname: PiholeConfigDrift}
    promql_expr_test:
      - eval_time: 60m
        expr: 'count by (settings) (ALERTS{alertname="PiholeConfigDrift",alertstate="firing"})'
        exp_samples: [{labels: '{settings="clients"}', value: 1}, {labels: '{settings="lists"}', value: 1}]

  - name: "PiholeConfigDrift: each alert names only its own settings; a difference that affects only the forecast is quiet"
    interval: 1m
    input_series:
      - {series: 'pihole_drift_objective_seconds{instance="x"}', values: 600x60}
      - series: 'pihole_config_drift_since_timestamp_seconds{pihole="a",component="dns_settings",reference="r",instance="x"}'
        values: 0x20 stale
      - series: 'pihole_config_drift_since_timestamp_seconds{pihole="a",component="groups",reference="r",instance="x"}'
        values: 0x20 stale
      - {series: 'ha_cause_level_info{service="dns",scope="a",who="clients and groups",cause_alert="PiholeConfigDrift"}', values: 1x20 stale}
      - {series: 'ha_cause_level_info{service="dns",scope="a",who="dns.revServers",cause_alert="PiholeConfigDrift"}', values: 1x20 stale}
      - {series: 'ha_difference_info{service="dns",successor="b",setting="dns.listeningMode",effect="breaking"}', values: 1x60}
    alert_rule_test:
      - {eval_time: 9m, alertname: PiholeConfigDrift}
      - eval_time: 15m
        alertname: PiholeConfigDrift
        exp_alerts:
          - exp_labels: {pihole: a, settings: dns_settings, reference: r, severity: warning, priority: P2, component: dns, site: all}
            exp_annotations:
              summary: "a: dns_settings have differed from those of r for 15m 0s: dns.revServers"
          - exp_labels: {pihole: a, settings: groups, reference: r, severity: warning, priority: P2, component: dns, site: all}
            exp_annotations:
              summary: "a: groups have differed from those of r for 15m 0s"
      - {eval_time: 35m, alertname: PiholeConfigDrift}

  - name: "PiholeDegraded: it names an ignored client; a limited one is quiet"
    interval: 1m
    input_series:
      - {series: 'pihole_degraded{pihole="a",reason="network_ignored"}', values: 1x10}
      - series: 'ha_cause_level_info{service="dns",scope="a",who="10.0.5.7",cause="network_ignored",is="it has ignored a client",cause_alert="PiholeDegraded"}'
        values: 1x10
      - {series: 'ha_cause_level_info{service="dns",scope="a",cause="slow",is="it is not quoted",cause_alert="PiholeDegraded"}', values: 1x10}
      - {series: 'pihole_degraded{pihole="b",reason="client_rate_limited"}', values: 1x10}
    alert_rule_test:
      - eval_time: 10m
        alertname: PiholeDegraded
        exp_alerts:
          - exp_labels: {pihole: a, reason: network_ignored, severity: warning, priority: P2, component: dns, site: all}
            exp_annotations:
              summary: "a: resolves and blocks, but is degraded (network_ignored): it has ignored a client (10.0.5.7)"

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

  - name: "PiholeFilteringBroken: only an optional probe of a is not blocked; b is healthy"
    interval: 1m
    input_series:
      - {series: 'pihole_state{pihole="a",state="filtering_broken"}', values: 1x20}
      - {series: 'ha_service_up{service="dns",scope="a"}', values: 1x20}
      - {series: 'pihole_state{pihole="b",state="filtering_broken"}', values: 0x20}
      - {series: 'pihole_state{pihole="b",state="ok"}', values: 1x20}
    promql_expr_test:
      - eval_time: 20m
        expr: 'count by (pihole) (ALERTS{alertname="PiholeFilteringBroken",alertstate="firing"})'
        exp_samples: [{labels: '{pihole="a"}', value: 1}]
