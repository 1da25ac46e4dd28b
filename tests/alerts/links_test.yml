# An alert has the links whose addresses alerts/links.yml has.
rule_files: [../../alerts/site-probe.yml]
evaluation_interval: 15s
tests:
  - name: "SiteNoExporter: with the links that are set"
    interval: 15s
    input_series:
      - series: 'sentinel:links{runbooks="https://git.example.org/alerts/",dashboards="https://grafana.example.org",status="https://status.example.org"}'
        values: 1x20
    alert_rule_test:
      - eval_time: 2m
        alertname: SiteNoExporter
        exp_alerts:
          - exp_labels: {severity: critical, priority: P1, component: site, site: all, job: site-probe}
            exp_annotations:
              summary: "site-probe: no exporter responds"
              runbook_url: "https://git.example.org/alerts/runbooks/SiteNoExporter.md"
              dashboard_url: "https://grafana.example.org/d/sentinel-ha-overview"
              status_url: "https://status.example.org"
  - name: "SiteNoExporter: a link without an address is empty"
    interval: 15s
    input_series:
      - series: 'sentinel:links{runbooks="https://git.example.org/alerts/"}'
        values: 1x20
    alert_rule_test:
      - eval_time: 2m
        alertname: SiteNoExporter
        exp_alerts:
          - exp_labels: {severity: critical, priority: P1, component: site, site: all, job: site-probe}
            exp_annotations:
              summary: "site-probe: no exporter responds"
              runbook_url: "https://git.example.org/alerts/runbooks/SiteNoExporter.md"
              dashboard_url: ""
              status_url: ""
