# Evidence on what belongs to a site: certificates, dependencies, tunnels.
rule_files: [../../alerts/site-probe.yml, addresses.rules]
evaluation_interval: 15s
tests:
  - name: "SiteCertificateExpiring: fires after 5 min; b valid for longer, c the provider's check, d
      missing, for each observer; resolves"
    interval: 15s
    input_series:
      - series: 'site_certificate_warning_timestamp_seconds{target_site="home",check="public",instance="x"}'
        values: -78900x24 813600x40
      - series: 'site_certificate_warning_timestamp_seconds{target_site="home",check="public",instance="y"}'
        values: -78900x24 813600x40
      - series: 'site_certificate_warning_timestamp_seconds{target_site="b",check="public",instance="x"}'
        values: 813600x60
      - series: 'site_certificate_chain_expiry_timestamp_seconds{target_site="home",check="public",instance="x"}'
        values: 7500x24 900000x40
      - series: 'site_certificate_chain_expiry_timestamp_seconds{target_site="home",check="public",instance="y"}'
        values: 7500x24 900000x40
      - series: 'site_certificate_chain_expiry_timestamp_seconds{target_site="b",check="public",instance="x"}'
        values: 900000x60
      - series: 'site_certificate_chain_expiry_timestamp_seconds{target_site="c",check="provider",instance="x"}'
        values: 7500x60
    alert_rule_test:
      - {eval_time: 285s, alertname: SiteCertificateExpiring}
      - eval_time: 300s
        alertname: SiteCertificateExpiring
        exp_alerts:
          - exp_labels: {target_site: home, severity: warning, priority: P2, component: site, site:
                         home}
            exp_annotations:
              summary: "home: a certificate expires in 2h 0m 0s; checks: public"
      - {eval_time: 10m, alertname: SiteCertificateExpiring}
    promql_expr_test:
      - eval_time: 300s
        expr: 'count by (target_site) (ALERTS{alertname="SiteCertificateExpiring",alertstate="firing"})'
        exp_samples: [{labels: '{target_site="home"}', value: 1}]

  - name: "SiteCertificateExpiring: one that has expired, for each observer; missing before"
    interval: 15s
    input_series:
      - series: 'site_certificate_warning_timestamp_seconds{target_site="home",check="public",instance="x"}'
        values: _x4 -86390x24 813600x40
      - series: 'site_certificate_chain_expiry_timestamp_seconds{target_site="home",check="public",instance="x"}'
        values: _x4 10x24 900000x40
    alert_rule_test:
      - {eval_time: 345s, alertname: SiteCertificateExpiring}
      - eval_time: 360s
        alertname: SiteCertificateExpiring
        exp_alerts:
          - exp_labels: {target_site: home, severity: warning, priority: P2, component: site, site:
                         home}
            exp_annotations:
              summary: "home: a certificate has expired; checks: public"
      - {eval_time: 12m, alertname: SiteCertificateExpiring}

  - name: "SiteDependencyDown: a dependency; those that another observer sees, of a dead site, or
      missing, are quiet; resolves"
    interval: 15s
    input_series:
      - {series: 'ha_service_up{service="site",scope="home",instance="x"}', values: 1x60}
      - series: 'site_dependency_up{target_site="home",check="backend",dependency="redis",instance="x"}'
        values: 0x16 1x40
      - series: 'site_dependency_up{target_site="home",check="backend",dependency="database",instance="x"}'
        values: 1x60
      - series: 'site_dependency_up{target_site="home",check="backend",dependency="ollama",instance="x"}'
        values: 0x60
      - series: 'site_dependency_up{target_site="home",check="backend",dependency="ollama",instance="y"}'
        values: 1x60
      - {series: 'ha_service_up{service="site",scope="b",instance="x"}', values: 0x60}
      - series: 'site_dependency_up{target_site="b",check="backend",dependency="redis",instance="x"}'
        values: 0x60
    alert_rule_test:
      - {eval_time: 105s, alertname: SiteDependencyDown}
      - eval_time: 120s
        alertname: SiteDependencyDown
        exp_alerts:
          - exp_labels: {target_site: home, check: backend, dependency: redis, severity: warning,
                         priority: P2, component: site, site: home}
            exp_annotations:
              summary: "home: backend fails, redis is down"
      - {eval_time: 10m, alertname: SiteDependencyDown}
    promql_expr_test:
      - eval_time: 120s
        expr: 'count by (dependency) (ALERTS{alertname="SiteDependencyDown",alertstate="firing"})'
        exp_samples: [{labels: '{dependency="redis"}', value: 1}]

  - name: "SiteDependencyDown: a check; the exporter's own two are none; another observer, or missing"
    interval: 15s
    input_series:
      - {series: 'ha_service_up{service="site",scope="home",instance="x"}', values: 1x60}
      - {series: 'site_check_up{target_site="home",check="grafana",instance="x"}', values: 0x16 1x40}
      - {series: 'site_check_up{target_site="home",check="public",instance="x"}', values: 0x60}
      - {series: 'site_check_up{target_site="home",check="provider",instance="x"}', values: 0x60}
      - {series: 'site_check_up{target_site="home",check="loki",instance="x"}', values: 0x60}
      - {series: 'site_check_up{target_site="home",check="loki",instance="y"}', values: 1x60}
    alert_rule_test:
      - {eval_time: 105s, alertname: SiteDependencyDown}
      - eval_time: 120s
        alertname: SiteDependencyDown
        exp_alerts:
          - exp_labels: {target_site: home, check: grafana, severity: warning, priority: P2,
                         component: site, site: home}
            exp_annotations:
              summary: "home: grafana fails"
      - {eval_time: 10m, alertname: SiteDependencyDown}
    promql_expr_test:
      - eval_time: 120s
        expr: 'count by (check) (ALERTS{alertname="SiteDependencyDown",alertstate="firing"})'
        exp_samples: [{labels: '{check="grafana"}', value: 1}]

  - name: "SiteVpnDown: fires after 90 s; b up, c idle and missing are quiet;
      resolves"
    interval: 15s
    input_series:
      - {series: 'site_wireguard_up{peer="cloud",instance="x"}', values: 0x12 1x40}
      - {series: 'site_wireguard_up{peer="b",instance="y"}', values: 1x60}
    alert_rule_test:
      - {eval_time: 75s, alertname: SiteVpnDown}
      - eval_time: 90s
        alertname: SiteVpnDown
        exp_alerts:
          - exp_labels: {peer: cloud, severity: warning, priority: P2, component: site, site: all}
            exp_annotations:
              summary: "cloud: the VPN tunnel to this peer is down"
      - {eval_time: 8m, alertname: SiteVpnDown}
    promql_expr_test:
      - eval_time: 120s
        expr: 'count by (peer) (ALERTS{alertname="SiteVpnDown",alertstate="firing"})'
        exp_samples: [{labels: '{peer="cloud"}', value: 1}]

  - name: "SiteCertificateExpiring: two checks without a site are overdue; the certificate of b is short-lived, and not yet overdue"
    interval: 15s
    input_series:
      - {series: 'site_certificate_objective_seconds', values: 1209600x40}
      - {series: 'site_certificate_chain_expiry_timestamp_seconds{target_site="none",check="mail"}', values: 259500x40}
      - {series: 'site_certificate_warning_timestamp_seconds{target_site="none",check="mail"}', values: -100x40}
      - {series: 'site_certificate_chain_expiry_timestamp_seconds{target_site="none",check="wiki"}', values: 432300x40}
      - {series: 'site_certificate_warning_timestamp_seconds{target_site="none",check="wiki"}', values: -100x40}
      - {series: 'site_certificate_chain_expiry_timestamp_seconds{target_site="b",check="public"}', values: 432000x40}
      - {series: 'site_certificate_warning_timestamp_seconds{target_site="b",check="public"}', values: 259200x40}
    alert_rule_test:
      - eval_time: 5m
        alertname: SiteCertificateExpiring
        exp_alerts:
          - exp_labels: {target_site: none, site: none, severity: warning, priority: P2, component: site}
            exp_annotations:
              summary: "a certificate expires in 3d 0h 0m 0s; checks: mail, wiki"
