# The rules that every exporter has, shown for one of them.
rule_files: [../../alerts/pihole.yml, addresses.rules]
evaluation_interval: 15s
tests:
  - name: "ServerCertificateExpiring: fires once for two observers; b is not due, c is short-lived, d is of another
      exporter, e is missing; resolves"
    interval: 15s
    input_series:
      - {series: 'pihole_drift_objective_seconds{job="pihole",instance="x"}', values: 1x80}
      - {series: 'pihole_drift_objective_seconds{job="pihole",instance="y"}', values: 1x80}
      - {series: 'sentinel_exporter_certificate_remaining_seconds{job="pihole",instance="x",tls_server="a:443"}', values: 864000x40 31536000x40}
      - {series: 'sentinel_exporter_certificate_validity_seconds{job="pihole",instance="x",tls_server="a:443"}', values: 31536000x80}
      - {series: 'sentinel_exporter_certificate_remaining_seconds{job="pihole",instance="y",tls_server="a:443"}', values: 864000x40 31536000x40}
      - {series: 'sentinel_exporter_certificate_validity_seconds{job="pihole",instance="y",tls_server="a:443"}', values: 31536000x80}
      - {series: 'sentinel_exporter_certificate_remaining_seconds{job="pihole",instance="x",tls_server="b:443"}', values: 1209600x80}
      - {series: 'sentinel_exporter_certificate_validity_seconds{job="pihole",instance="x",tls_server="b:443"}', values: 31536000x80}
      - {series: 'sentinel_exporter_certificate_remaining_seconds{job="pihole",instance="x",tls_server="c:443"}', values: 28000x80}
      - {series: 'sentinel_exporter_certificate_validity_seconds{job="pihole",instance="x",tls_server="c:443"}', values: 86400x80}
      - {series: 'sentinel_exporter_certificate_remaining_seconds{job="other",instance="z",tls_server="d:443"}', values: 60x80}
      - {series: 'sentinel_exporter_certificate_validity_seconds{job="other",instance="z",tls_server="d:443"}', values: 86400x80}
    alert_rule_test:
      - {eval_time: 4m, alertname: ServerCertificateExpiring}
      - eval_time: 7m
        alertname: ServerCertificateExpiring
        exp_alerts:
          - exp_labels: {tls_server: "a:443", severity: warning, priority: P2, component: dns, site: all}
            exp_annotations:
              summary: "a:443: its TLS certificate expires in 10d 0h 0m 0s"
      - {eval_time: 16m, alertname: ServerCertificateExpiring}

  - name: "ServerCertificateExpiring: a short-lived certificate that was not renewed"
    interval: 15s
    input_series:
      - {series: 'pihole_drift_objective_seconds{job="pihole",instance="x"}', values: 1x40}
      - {series: 'sentinel_exporter_certificate_remaining_seconds{job="pihole",instance="x",tls_server="c:443"}', values: 13000x20 -60x20}
      - {series: 'sentinel_exporter_certificate_validity_seconds{job="pihole",instance="x",tls_server="c:443"}', values: 86400x40}
    alert_rule_test:
      - eval_time: 7m
        alertname: ServerCertificateExpiring
        exp_alerts:
          - exp_labels: {tls_server: "c:443", severity: warning, priority: P2, component: dns, site: all}
            exp_annotations:
              summary: "c:443: its TLS certificate has expired"

  - name: "ExporterInternalErrors: fires while internal errors recur; observer b had some long ago,
      d is missing; resolves"
    interval: 15s
    input_series:
      - {series: 'pihole_drift_objective_seconds{job="pihole",instance="a"}', values: 1x80}
      - {series: 'pihole_drift_objective_seconds{job="pihole",instance="b"}', values: 1x80}
      - {series: 'sentinel_exporter_internal_errors_total{job="pihole",instance="a"}', values: 0+1x20 20x60}
      - {series: 'sentinel_exporter_internal_errors_total{job="pihole",instance="b"}', values: 7x80}
    alert_rule_test:
      - {eval_time: 45s, alertname: ExporterInternalErrors}
      - {eval_time: 3m, alertname: PiholeReloadFailed}
      - eval_time: 4m
        alertname: ExporterInternalErrors
        exp_alerts:
          - exp_labels: {job: pihole, instance: a, severity: warning, priority: P2, component: dns, site: all}
            exp_annotations:
              summary: "a: the exporter has internal errors"
      - {eval_time: 15m, alertname: ExporterInternalErrors}
