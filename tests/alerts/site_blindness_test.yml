# Blindness: nobody can tell how the sites are.
rule_files: [../../alerts/site-probe.yml, addresses.rules]
evaluation_interval: 15s
tests:
  - name: "SiteNobodyLooking: fires after 90 s without a verdict (missing); b one of two observers has
      one, c down are quiet; resolves"
    interval: 15s
    input_series:
      - {series: 'ha_look_interval_seconds{service="site",scope="home",instance="x"}', values: 5x60}
      - {series: 'ha_service_up{service="site",scope="home",instance="x"}', values: _x20 1x40}
      - {series: 'ha_look_interval_seconds{service="site",scope="b",instance="x"}', values: 5x60}
      - {series: 'ha_service_up{service="site",scope="b",instance="y"}', values: 1x60}
      - {series: 'ha_look_interval_seconds{service="site",scope="c",instance="x"}', values: 5x60}
      - {series: 'ha_service_up{service="site",scope="c",instance="x"}', values: 0x60}
    alert_rule_test:
      - {eval_time: 75s, alertname: SiteNobodyLooking}
      - eval_time: 90s
        alertname: SiteNobodyLooking
        exp_alerts:
          - exp_labels: {scope: home, severity: critical, priority: P1, component: site, site: all}
            exp_annotations:
              summary: "home: it is unknown whether the site serves users"
      - {eval_time: 10m, alertname: SiteNobodyLooking}
    promql_expr_test:
      - eval_time: 120s
        expr: 'count by (scope) (ALERTS{alertname="SiteNobodyLooking",alertstate="firing"})'
        exp_samples: [{labels: '{scope="home"}', value: 1}]

  - name: "SiteNoExporter: fires after 90 s, if down or missing; one of two observers is enough to be
      quiet; resolves"
    interval: 15s
    input_series:
      - {series: 'up{job="site-probe",instance="a"}', values: 1x3 0x8 1x40}
      - {series: 'up{job="site-probe",instance="b"}', values: 0x60}
      - {series: 'up{job="pihole",instance="a"}', values: 1x60}
    alert_rule_test:
      - {eval_time: 135s, alertname: SiteNoExporter}
      - eval_time: 150s
        alertname: SiteNoExporter
        exp_alerts:
          - exp_labels: {severity: critical, priority: P1, component: site, job: site-probe, site:
                         all}
            exp_annotations:
              summary: "site-probe: no exporter responds"
      - {eval_time: 6m, alertname: SiteNoExporter}

  - name: "SiteExporterDown: fires after 5 min, if another observer answers; all down, or missing, are
      quiet; resolves"
    interval: 15s
    input_series:
      - {series: 'up{job="site-probe",instance="a"}', values: 0x24 1x15 0x60}
      - {series: 'up{job="site-probe",instance="b"}', values: 1x40 0x60}
      - {series: 'up{job="pihole",instance="c"}', values: 0x60}
    alert_rule_test:
      - {eval_time: 285s, alertname: SiteExporterDown}
      - eval_time: 300s
        alertname: SiteExporterDown
        exp_alerts:
          - exp_labels: {job: site-probe, instance: a, severity: warning, priority: P2, component:
                         site, site: all}
            exp_annotations:
              summary: "a: the exporter does not respond"
      - {eval_time: 9m, alertname: SiteExporterDown}
    promql_expr_test:
      - eval_time: 17m
        expr: 'count by (instance) (ALERTS{alertname="SiteExporterDown",alertstate="firing"})'
        exp_samples: []

  - name: "ExporterSamplesDropped: fires while samples are dropped; observer b dropped some long ago,
      d is missing, c is another exporter"
    interval: 15s
    input_series:
      - {series: 'site_down_objective_seconds{job="site-probe",instance="a"}', values: 3x80}
      - {series: 'site_down_objective_seconds{job="site-probe",instance="b"}', values: 3x80}
      - series: 'sentinel_exporter_collector_samples_dropped_total{job="site-probe",instance="a",collector="verdict"}'
        values: 10+10x20 210x60
      - series: 'sentinel_exporter_collector_samples_dropped_total{job="site-probe",instance="b",collector="verdict"}'
        values: 10x80
      - {series: 'sentinel_exporter_collector_samples_dropped_total{job="pihole",instance="c"}', values: 10+10x80}
    alert_rule_test:
      - {eval_time: 45s, alertname: ExporterSamplesDropped}
      - {eval_time: 3m, alertname: SiteReloadFailed}
      - eval_time: 3m
        alertname: ExporterSamplesDropped
        exp_alerts:
          - exp_labels: {job: site-probe, instance: a, severity: warning, priority: P2, component: site, site: all}
            exp_annotations:
              summary: "a: the exporter drops samples that exceed its limit"
      - {eval_time: 12m, alertname: ExporterSamplesDropped}

  - name: "SiteReloadFailed: fires after a minute, for the observer that it is; b taken, c missing, d
      another job are quiet; resolves"
    interval: 15s
    input_series:
      - {series: 'site_down_objective_seconds{job="site-probe",instance="a"}', values: 3x80}
      - {series: 'site_down_objective_seconds{job="site-probe",instance="b"}', values: 3x80}
      - {series: 'site_down_objective_seconds{job="site-probe",instance="c"}', values: 3x80}
      - series: 'sentinel_exporter_config_last_reload_successful{job="site-probe",instance="a"}'
        values: 0x8 1x40
      - series: 'sentinel_exporter_config_last_reload_successful{job="site-probe",instance="b"}'
        values: 1x48
      - {series: 'sentinel_exporter_config_last_reload_successful{job="pihole",instance="d"}', values: 0x48}
    alert_rule_test:
      - {eval_time: 45s, alertname: SiteReloadFailed}
      - eval_time: 60s
        alertname: SiteReloadFailed
        exp_alerts:
          - exp_labels: {job: site-probe, instance: a, severity: warning, priority: P2, component:
                         site, site: all}
            exp_annotations:
              summary: "a: the exporter rejected its new configuration"
      - {eval_time: 5m, alertname: SiteReloadFailed}
    promql_expr_test:
      - eval_time: 90s
        expr: 'count by (instance) (ALERTS{alertname="SiteReloadFailed",alertstate="firing"})'
        exp_samples: [{labels: '{instance="a"}', value: 1}]
