# Sites, checks and tunnels that fail again and again. The exporters judge the share.
rule_files: [../../alerts/site-probe.yml, addresses.rules]
evaluation_interval: 15s
tests:
  - name: "SiteCheckDown: repeated outages page with the lower share, also through a long pause; quiet if another observer sees none"
    interval: 15s
    input_series:
      - {series: 'ha_downtime_ratio{service="site_check",scope="none/https://shop/",instance="x"}', values: 0.3x80}
      - {series: 'ha_since_last_failure_seconds{service="site_check",scope="none/https://shop/",instance="x"}', values: 10+15x79}
      - series: 'ha_cause_level_info{service="site_check",scope="none/https://shop/",instance="x",cause_level="defect",cause_alert="SiteCheckDown"}'
        values: 1x40 stale
      - {series: 'ha_downtime_ratio{service="site_check",scope="none/https://shop/",instance="y"}', values: 0.4x80}
      - {series: 'ha_since_last_failure_seconds{service="site_check",scope="none/https://shop/",instance="y"}', values: 10+15x79}
      - series: 'ha_cause_level_info{service="site_check",scope="none/https://shop/",instance="y",cause_level="defect",cause_alert="SiteCheckDown"}'
        values: 1x40 stale
      - {series: 'ha_downtime_ratio{service="site_check",scope="none/b",instance="x"}', values: 0.3x80}
      - {series: 'ha_since_last_failure_seconds{service="site_check",scope="none/b",instance="x"}', values: 10x80}
      - series: 'ha_cause_level_info{service="site_check",scope="none/b",instance="x",cause_level="defect",cause_alert="SiteCheckDown"}'
        values: 1x40 stale
      - {series: 'ha_downtime_ratio{service="site_check",scope="none/b",instance="y"}', values: 0x80}
    alert_rule_test:
      - {eval_time: 90s, alertname: SiteCheckDown}
      - eval_time: 9m
        alertname: SiteCheckDown
        exp_alerts:
          - exp_labels: {target_site: none, check: "https://shop/", site: none, severity: critical, priority: P1, component: site}
            exp_annotations:
              summary: "https://shop/ fails 30% of the time"
      - {eval_time: 14m, alertname: SiteCheckDown}

  - name: "SiteCheckFailsOften: a has the lower share of two observers, and resolves when its cause is missing; b boundary, c is over,
      d is on a site that is down, e has a ticket already, and f has no more outages than the threshold"
    interval: 15s
    input_series:
      - {series: 'ha_downtime_ratio{service="site_check",scope="home/a",instance="x"}', values: 0.2x80}
      - {series: 'ha_since_last_failure_seconds{service="site_check",scope="home/a",instance="x"}', values: 10+15x79}
      - series: 'ha_cause_level_info{service="site_check",scope="home/a",instance="x",cause_level="defect",cause_alert="SiteCheckFailsOften"}'
        values: 1x40 stale
      - {series: 'ha_downtime_ratio{service="site_check",scope="home/a",instance="y"}', values: 0.3x80}
      - {series: 'ha_since_last_failure_seconds{service="site_check",scope="home/a",instance="y"}', values: 10+15x79}
      - series: 'ha_cause_level_info{service="site_check",scope="home/a",instance="y",cause_level="defect",cause_alert="SiteCheckFailsOften"}'
        values: 1x40 stale
      - {series: 'site_check_cause_info{target_site="home",check="a",is="it loses packets"}', values: 1x80}
      - {series: 'ha_downtime_ratio{service="site_check",scope="home/b",instance="x"}', values: 0.05x80}
      - {series: 'ha_since_last_failure_seconds{service="site_check",scope="home/b",instance="x"}', values: 10x80}
      - series: 'ha_cause_level_info{service="site_check",scope="home/b",instance="x",cause_level="defect",cause_alert="SiteCheckFailsOften"}'
        values: 1x40 stale
      - {series: 'ha_downtime_ratio{service="site_check",scope="home/c",instance="x"}', values: 0.3x80}
      - {series: 'ha_since_last_failure_seconds{service="site_check",scope="home/c",instance="x"}', values: 100+15x79}
      - series: 'ha_cause_level_info{service="site_check",scope="home/c",instance="x",cause_level="defect",cause_alert="SiteCheckFailsOften"}'
        values: 1x40 stale
      - {series: 'ha_downtime_ratio{service="site_check",scope="cloud/d",instance="x"}', values: 0.3x80}
      - {series: 'ha_since_last_failure_seconds{service="site_check",scope="cloud/d",instance="x"}', values: 10x80}
      - series: 'ha_cause_level_info{service="site_check",scope="cloud/d",instance="x",cause_level="defect",cause_alert="SiteCheckFailsOften"}'
        values: 1x40 stale
      - {series: 'ha_service_up{service="site",scope="cloud"}', values: 0x80}
      - {series: 'ha_downtime_ratio{service="site_check",scope="home/f",instance="x"}', values: 0.3x80}
      - {series: 'ha_recent_outages{service="site_check",scope="home/f",instance="x"}', values: 0x80}
      - {series: 'ha_since_last_failure_seconds{service="site_check",scope="home/f",instance="x"}', values: 10x80}
      - {series: 'ha_cause_level_info{service="site_check",scope="home/f",instance="x",cause_alert="SiteCheckFailsOften"}', values: 1x80}
      - {series: 'ha_downtime_ratio{service="site_check",scope="home/e",instance="x"}', values: 0.3x80}
      - {series: 'ha_since_last_failure_seconds{service="site_check",scope="home/e",instance="x"}', values: 10x80}
      - series: 'ha_cause_level_info{service="site_check",scope="home/e",instance="x",cause_level="defect",cause_alert="SiteCheckFailsOften"}'
        values: 1x40 stale
      - {series: 'ALERTS{alertstate="firing",alertname="SiteDependencyDown",target_site="home",check="e"}', values: 1x80}
    alert_rule_test:
      - {eval_time: 105s, alertname: SiteCheckFailsOften}
      - eval_time: 2m
        alertname: SiteCheckFailsOften
        exp_alerts:
          - exp_labels: {target_site: home, check: a, site: home, severity: warning, priority: P2, component: site}
            exp_annotations:
              summary: "home: a fails 20% of the time: it loses packets"
      - eval_time: 9m
        alertname: SiteCheckFailsOften
        exp_alerts:
          - exp_labels: {target_site: home, check: a, site: home, severity: warning, priority: P2, component: site}
            exp_annotations:
              summary: "home: a fails 20% of the time: it loses packets"
      - {eval_time: 14m, alertname: SiteCheckFailsOften}

  - name: "SiteCheckFailsOften: single failures count although the threshold for outages is not reached"
    interval: 15s
    input_series:
      - {series: 'ha_downtime_ratio{service="site_check",scope="none/a"}', values: 0.15x20}
      - {series: 'ha_recent_outages{service="site_check",scope="none/a"}', values: 0x20}
      - {series: 'ha_since_last_failure_seconds{service="site_check",scope="none/a"}', values: 10x20}
      - {series: 'ha_cause_level_info{service="site_check",scope="none/a",cause_alert="SiteCheckFailsOften"}', values: 1x20}
      - {series: 'site_check_failure_low_ratio{target_site="none",check="a"}', values: 0.08x20}
    alert_rule_test:
      - eval_time: 3m
        alertname: SiteCheckFailsOften
        exp_alerts:
          - exp_labels: {target_site: none, check: a, site: none, severity: warning, priority: P2, component: site}
            exp_annotations:
              summary: "a fails 15% of the time"

  - name: "SiteDependencyDown: one ticket stays open between long outages"
    interval: 15s
    input_series:
      - {series: 'site_check_up{target_site="none",check="a",instance="x"}', values: 0x10 1x70}
      - {series: 'ha_downtime_ratio{service="site_check",scope="none/a",instance="x"}', values: 0.3x80}
      - {series: 'ha_since_last_failure_seconds{service="site_check",scope="none/a",instance="x"}', values: 0x10 15+15x69}
      - series: 'ha_cause_level_info{service="site_check",scope="none/a",instance="x",cause_level="defect",cause_alert="SiteCheckFailsOften"}'
        values: _x9 1x70
    alert_rule_test:
      - eval_time: 19m
        alertname: SiteDependencyDown
        exp_alerts:
          - exp_labels: {target_site: none, check: a, site: none, severity: warning, priority: P2, component: site}
            exp_annotations:
              summary: "a fails 30% of the time"
      - {eval_time: 19m, alertname: SiteCheckFailsOften}
      - {eval_time: 19m, alertname: SiteNeedsAttention}

  - name: "SiteRequestsFail: repeated outages of a site or of one address, and the measured share of a broken server"
    interval: 15s
    input_series:
      - {series: 'ha_downtime_ratio{service="site",scope="home",instance="x"}', values: 0.3x80}
      - {series: 'ha_since_last_failure_seconds{service="site",scope="home",instance="x"}', values: 10+15x79}
      - series: 'ha_cause_level_info{service="site",scope="home",instance="x",cause_level="defect",cause_alert="SiteRequestsFail"}'
        values: 1x40 stale
      - {series: 'ha_downtime_ratio{service="site_check",scope="cloud/public",instance="x"}', values: 0.3x80}
      - {series: 'ha_since_last_failure_seconds{service="site_check",scope="cloud/public",instance="x"}', values: 10+15x79}
      - series: 'ha_cause_level_info{service="site_check",scope="cloud/public",instance="x",cause_level="defect",cause_alert="SiteRequestsFail"}'
        values: 1x40 stale
      - {series: 'ha_downtime_ratio{service="site_check",scope="pool/public",instance="x"}', values: 0.2x40 0.02x39}
      - {series: 'ha_since_last_failure_seconds{service="site_check",scope="pool/public",instance="x"}', values: 10x80}
      - {series: 'ha_downtime_ratio{service="site_check",scope="pool/public",instance="y"}', values: 0.3x80}
      - {series: 'ha_since_last_failure_seconds{service="site_check",scope="pool/public",instance="y"}', values: 10x80}
      - {series: 'site_failure_low_ratio{target_site="pool"}', values: 0.08x40 0x39}
      - {series: 'ha_downtime_ratio{service="site_check",scope="over/public",instance="x"}', values: 0.3x80}
      - {series: 'ha_since_last_failure_seconds{service="site_check",scope="over/public",instance="x"}', values: 100+15x79}
      - {series: 'site_failure_low_ratio{target_site="over"}', values: 0.08x80}
    alert_rule_test:
      - {eval_time: 30s, alertname: SiteRequestsFail}
      - eval_time: 9m
        alertname: SiteRequestsFail
        exp_alerts:
          - exp_labels: {target_site: home, site: home, severity: critical, priority: P1, component: site}
            exp_annotations:
              summary: "home: 30% of the recent requests have failed, and others were served"
          - exp_labels: {target_site: cloud, site: cloud, severity: critical, priority: P1, component: site}
            exp_annotations:
              summary: "cloud: 30% of the recent requests have failed, and others were served"
          - exp_labels: {target_site: pool, site: pool, severity: critical, priority: P1, component: site}
            exp_annotations:
              summary: "pool: 20% of the recent requests have failed, and others were served"
      - {eval_time: 14m, alertname: SiteRequestsFail}

  - name: "SiteNeedsAttention: one broken server also explains the failures of the public name"
    interval: 15s
    input_series:
      - {series: 'site_failure_low_ratio{target_site="home"}', values: 0.08x80}
      - {series: 'ha_downtime_ratio{service="site_check",scope="home/public",instance="x"}', values: 0.08x80}
      - {series: 'ha_downtime_ratio{service="site",scope="all",instance="x"}', values: 0.3x80}
      - {series: 'ha_since_last_failure_seconds{service="site",scope="all",instance="x"}', values: 10x80}
      - series: 'ha_cause_level_info{service="site",scope="all",instance="x",cause_level="defect",cause_alert="ServiceFailsOften"}'
        values: _x9 1x70
    alert_rule_test:
      - eval_time: 19m
        alertname: SiteRequestsFail
        exp_alerts:
          - exp_labels: {target_site: home, site: home, severity: critical, priority: P1, component: site}
            exp_annotations:
              summary: "home: 8% of the recent requests have failed, and others were served"
      - {eval_time: 19m, alertname: ServiceFailsOften}
      - {eval_time: 19m, alertname: SiteNeedsAttention}

  - name: "ServiceFailsOften: it begins only after an open outage, which may page instead"
    interval: 15s
    input_series:
      - {series: 'ha_downtime_ratio{service="site",scope="all"}', values: 0.1x20}
      - {series: 'ha_since_last_failure_seconds{service="site",scope="all"}', values: 10x20}
      - {series: 'ha_cause_level_info{service="site",scope="all",is="it fails",cause_alert="ServiceFailsOften"}', values: 1x20}
      - {series: 'ha_open_outage_seconds{service="site",scope="all"}', values: 0+15x8 stale}
    alert_rule_test:
      - {eval_time: 2m, alertname: ServiceFailsOften}
      - eval_time: 4m
        alertname: ServiceFailsOften
        exp_alerts:
          - exp_labels: {scope: all, target_site: all, site: all, severity: warning, priority: P2, component: site}
            exp_annotations:
              summary: "The public name: down for 10% of the time; it fails"

  - name: "SiteNeedsAttention: a failed anchor waits for its own alert"
    interval: 15s
    input_series:
      - {series: 'site_condition{condition="SiteAnchorDown",anchor="outside"}', values: 1x80}
      - series: 'ha_cause_level_info{service="site_check",scope="checks",cause_level="defect",cause_alert="SiteAnchorDown"}'
        values: 1x80
    alert_rule_test:
      - {eval_time: 19m, alertname: SiteAnchorDown}
      - {eval_time: 19m, alertname: SiteNeedsAttention}

  - name: "SiteStandbyNotReady: the provider's check fails again and again"
    interval: 15s
    input_series:
      - {series: 'site_info{target_site="cloud",role="standby"}', values: 1x80}
      - {series: 'ha_downtime_ratio{service="site_check",scope="cloud/provider",instance="x"}', values: 0.3x80}
      - {series: 'ha_since_last_failure_seconds{service="site_check",scope="cloud/provider",instance="x"}', values: 10+15x79}
      - series: 'ha_cause_level_info{service="site_check",scope="cloud/provider",instance="x",cause_level="defect",cause_alert="SiteStandbyNotReady"}'
        values: 1x40 stale
    alert_rule_test:
      - eval_time: 9m
        alertname: SiteStandbyNotReady
        exp_alerts:
          - exp_labels: {target_site: cloud, site: cloud, severity: critical, priority: P1, component: site}
            exp_annotations:
              summary: "cloud: the standby site is not ready for a failover"
      - {eval_time: 14m, alertname: SiteStandbyNotReady}

  - name: "SiteVpnDown: one tunnel comes and goes, and another drops large packets"
    interval: 15s
    input_series:
      - {series: 'ha_downtime_ratio{service="site_check",scope="tunnel to far",instance="x"}', values: 0.3x80}
      - {series: 'ha_since_last_failure_seconds{service="site_check",scope="tunnel to far",instance="x"}', values: 10+15x79}
      - series: 'ha_cause_level_info{service="site_check",scope="tunnel to far",instance="x",cause_level="defect",cause_alert="SiteVpnDown"}'
        values: 1x40 stale
      - {series: 'site_wireguard_up{peer="near"}', values: 0x80}
      - {series: 'ha_cause_info{service="site_check",scope="checks",who="near",cause="tunnel_mtu"}', values: 1x80}
    alert_rule_test:
      - eval_time: 9m
        alertname: SiteVpnDown
        exp_alerts:
          - exp_labels: {peer: far, site: all, severity: warning, priority: P2, component: site}
            exp_annotations:
              summary: "far: the VPN tunnel to this peer is down 30% of the time"
          - exp_labels: {peer: near, site: all, severity: warning, priority: P2, component: site}
            exp_annotations:
              summary: "near: the VPN tunnel to this peer is down for large packets, while small ones pass: check its MTU"

  - name: "SiteNeedsAttention: an exporter inside a site cannot judge that site and a check, and another observer can"
    interval: 15s
    input_series:
      - {series: 'site_observer_info{target_site="home",instance="x"}', values: 1x80}
      - series: 'ha_cause_level_info{service="site",scope="home",instance="x",cause_level="danger",cause_alert="SiteNobodyLooking"}'
        values: 1x80
      - {series: 'ha_service_up{service="site",scope="home",instance="y"}', values: 1x80}
      - series: 'ha_cause_level_info{service="site",scope="all",instance="x",cause_level="danger",cause_alert="SiteNobodyLooking"}'
        values: 1x80
      - {series: 'ha_service_up{service="site",scope="all",instance="y"}', values: 1x80}
      - series: 'ha_cause_level_info{service="site_check",scope="checks",instance="x",cause_level="defect",cause_alert="SiteCheckUnknown"}'
        values: 1x80
      - {series: 'site_check_cause_info{target_site="home",check="a",instance="x"}', values: 1x80}
      - {series: 'site_check_up{target_site="home",check="a",instance="y"}', values: 1x80}
    alert_rule_test:
      - {eval_time: 19m, alertname: SiteNeedsAttention}

  - name: "SiteNeedsAttention: a check fails only for one observer"
    interval: 15s
    input_series:
      - series: 'ha_cause_level_info{service="site_check",scope="checks",instance="x",who="a",is="it fails",cause_level="defect",cause_alert="SiteDependencyDown"}'
        values: 1x80
      - {series: 'site_check_up{target_site="none",check="a",instance="x"}', values: 0x80}
      - {series: 'site_check_up{target_site="none",check="a",instance="y"}', values: 1x80}
    alert_rule_test:
      - eval_time: 12m
        alertname: SiteNeedsAttention
        exp_alerts:
          - exp_labels: {scope: checks, target_site: checks, site: all, severity: warning, priority: P2, component: site}
            exp_annotations:
              summary: "checks: needs attention; a: it fails"

  - name: "SiteCheckDown is the only alert of a check's outage, which is longer than the objective of the sites, and of the next one"
    interval: 15s
    input_series:
      - {series: 'site_down_objective_seconds{job="site-probe",instance="x"}', values: 15x200}
      - {series: 'up{job="site-probe",instance="x"}', values: 1x200}
      - {series: 'ha_rto_objective_seconds{service="site",scope="all",job="site-probe",instance="x"}', values: 300x200}
      - {series: 'site_check_pages{target_site="none",check="all",job="site-probe",instance="x"}', values: 1x200}
      - {series: 'site_check_up{target_site="none",check="all",job="site-probe",instance="x"}', values: 0x59 1x59 0x80}
      - series: 'ha_open_outage_seconds{service="site_check",scope="none/all",job="site-probe",instance="x"}'
        values: 0+15x59 stale _x59 0+15x80
      - series: 'ha_open_outage_start_timestamp_seconds{service="site_check",scope="none/all",job="site-probe",instance="x"}'
        values: 0x59 stale _x59 1800x80
      - series: 'ha_last_outage_low_seconds{service="site_check",scope="none/all",job="site-probe",instance="x"}'
        values: _x60 885x140
      - series: 'ha_last_outage_end_timestamp_seconds{service="site_check",scope="none/all",job="site-probe",instance="x"}'
        values: _x60 900x140
    promql_expr_test:
      - expr: >-
          group by (alertname) (last_over_time(
            ALERTS{alertname=~"SiteCheckDown|SiteRtoMissed|SiteOftenDown|ServiceFailsOften|SiteDown|SitesDown|SiteNeedsAttention"}[1h]))
        eval_time: 49m
        exp_samples: [{labels: '{alertname="SiteCheckDown"}', value: 1}]
