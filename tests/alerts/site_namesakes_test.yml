# Exporters that use one name. Their targets differ in the environment `other`, and are equal in `same`, where x has a broken path.
rule_files: [../../alerts/site-probe.yml, addresses.rules]
evaluation_interval: 15s
tests:
  - name: "SiteCheckDown: a namesake fails, and is repaired"
    interval: 15s
    input_series:
      - {series: 'site_target_info{service="site_check",scope="none/web",target_site="none",check="web",fingerprint="1",instance="x",env="other"}', values: 1x24}
      - {series: 'site_target_info{service="site_check",scope="none/web",target_site="none",check="web",fingerprint="2",instance="y",env="other"}', values: 1x24}
      - {series: 'site_check_up{target_site="none",check="web",instance="x",env="other"}', values: 0x10 1x14}
      - {series: 'site_check_up{target_site="none",check="web",instance="y",env="other"}', values: 1x24}
      - {series: 'site_check_pages{target_site="none",check="web",instance="x",env="other"}', values: 1x24}
      - {series: 'site_check_pages{target_site="none",check="web",instance="y",env="other"}', values: 1x24}
      - {series: 'site_target_info{service="site_check",scope="none/web",target_site="none",check="web",fingerprint="1",instance="x",env="same"}', values: 1x24}
      - {series: 'site_target_info{service="site_check",scope="none/web",target_site="none",check="web",fingerprint="1",instance="y",env="same"}', values: 1x24}
      - {series: 'site_check_up{target_site="none",check="web",instance="x",env="same"}', values: 0x10 1x14}
      - {series: 'site_check_up{target_site="none",check="web",instance="y",env="same"}', values: 1x24}
      - {series: 'site_check_pages{target_site="none",check="web",instance="x",env="same"}', values: 1x24}
      - {series: 'site_check_pages{target_site="none",check="web",instance="y",env="same"}', values: 1x24}
    promql_expr_test:
      - eval_time: 2m
        expr: 'count by (env) (ALERTS{alertname=~"SiteCheckDown",alertstate="firing"})'
        exp_samples:
          - {labels: '{env="other"}', value: 1}
      - eval_time: 6m
        expr: 'count by (env) (ALERTS{alertname=~"SiteCheckDown",alertstate="firing"})'
        exp_samples: []
    alert_rule_test:
      - eval_time: 2m
        alertname: SiteCheckDown
        exp_alerts:
          - exp_labels: {severity: critical, priority: P1, component: site, site: none, target_site: none, check: web, env: other,
                         exporter_env: other}
            exp_annotations:
              summary: "web fails; seen by x"

  - name: "SiteCheckDown: two exporters with the same target overrule each other beside a third with a namesake"
    interval: 15s
    input_series:
      - {series: 'site_target_info{target_site="none",check="web",fingerprint="1",instance="x"}', values: 1x10}
      - {series: 'site_check_up{target_site="none",check="web",instance="x"}', values: 0x10}
      - {series: 'site_check_pages{target_site="none",check="web",instance="x"}', values: 1x10}
      - {series: 'site_target_info{target_site="none",check="web",fingerprint="1",instance="y"}', values: 1x10}
      - {series: 'site_check_up{target_site="none",check="web",instance="y"}', values: 1x10}
      - {series: 'site_check_pages{target_site="none",check="web",instance="y"}', values: 1x10}
      - {series: 'site_target_info{target_site="none",check="web",fingerprint="2",instance="z"}', values: 1x10}
      - {series: 'site_check_up{target_site="none",check="web",instance="z"}', values: 1x10}
      - {series: 'site_check_pages{target_site="none",check="web",instance="z"}', values: 1x10}
    promql_expr_test:
      - eval_time: 150s
        expr: 'count by (check) (ALERTS{alertname=~"SiteCheckDown",alertstate="firing"})'
        exp_samples: []

  - name: "SiteCheckDown: a namesake fails a third of the time"
    interval: 15s
    input_series:
      - {series: 'site_target_info{service="site_check",scope="none/web",target_site="none",check="web",fingerprint="1",instance="x",env="other"}', values: 1x8}
      - {series: 'site_target_info{service="site_check",scope="none/web",target_site="none",check="web",fingerprint="2",instance="y",env="other"}', values: 1x8}
      - {series: 'site_check_pages{target_site="none",check="web",instance="x",env="other"}', values: 1x8}
      - {series: 'site_check_pages{target_site="none",check="web",instance="y",env="other"}', values: 1x8}
      - {series: 'ha_downtime_ratio{service="site_check",scope="none/web",instance="x",env="other"}', values: 0.3x8}
      - {series: 'ha_since_last_failure_seconds{service="site_check",scope="none/web",instance="x",env="other"}', values: 10x8}
      - {series: 'ha_cause_level_info{service="site_check",scope="none/web",cause_alert="SiteCheckDown",instance="x",env="other"}', values: 1x8}
      - {series: 'ha_downtime_ratio{service="site_check",scope="none/web",instance="y",env="other"}', values: 0x8}
      - {series: 'site_target_info{service="site_check",scope="none/web",target_site="none",check="web",fingerprint="1",instance="x",env="same"}', values: 1x8}
      - {series: 'site_target_info{service="site_check",scope="none/web",target_site="none",check="web",fingerprint="1",instance="y",env="same"}', values: 1x8}
      - {series: 'site_check_pages{target_site="none",check="web",instance="x",env="same"}', values: 1x8}
      - {series: 'site_check_pages{target_site="none",check="web",instance="y",env="same"}', values: 1x8}
      - {series: 'ha_downtime_ratio{service="site_check",scope="none/web",instance="x",env="same"}', values: 0.3x8}
      - {series: 'ha_since_last_failure_seconds{service="site_check",scope="none/web",instance="x",env="same"}', values: 10x8}
      - {series: 'ha_cause_level_info{service="site_check",scope="none/web",cause_alert="SiteCheckDown",instance="x",env="same"}', values: 1x8}
      - {series: 'ha_downtime_ratio{service="site_check",scope="none/web",instance="y",env="same"}', values: 0x8}
    promql_expr_test:
      - eval_time: 2m
        expr: 'count by (env) (ALERTS{alertname=~"SiteCheckDown",alertstate="firing"})'
        exp_samples:
          - {labels: '{env="other"}', value: 1}

  - name: "SiteDependencyDown: a namesake fails, and only the other one would page"
    interval: 15s
    input_series:
      - {series: 'site_target_info{service="site_check",scope="none/web",target_site="none",check="web",fingerprint="1",instance="x",env="other"}', values: 1x8}
      - {series: 'site_target_info{service="site_check",scope="none/web",target_site="none",check="web",fingerprint="2",instance="y",env="other"}', values: 1x8}
      - {series: 'site_check_up{target_site="none",check="web",instance="x",env="other"}', values: 0x8}
      - {series: 'site_check_up{target_site="none",check="web",instance="y",env="other"}', values: 1x8}
      - {series: 'site_check_pages{target_site="none",check="web",instance="y",env="other"}', values: 1x8}
      - {series: 'site_target_info{service="site_check",scope="none/web",target_site="none",check="web",fingerprint="1",instance="x",env="same"}', values: 1x8}
      - {series: 'site_target_info{service="site_check",scope="none/web",target_site="none",check="web",fingerprint="1",instance="y",env="same"}', values: 1x8}
      - {series: 'site_check_up{target_site="none",check="web",instance="x",env="same"}', values: 0x8}
      - {series: 'site_check_up{target_site="none",check="web",instance="y",env="same"}', values: 1x8}
      - {series: 'site_check_pages{target_site="none",check="web",instance="y",env="same"}', values: 1x8}
    promql_expr_test:
      - eval_time: 2m
        expr: 'count by (env) (ALERTS{alertname=~"SiteDependencyDown",alertstate="firing"})'
        exp_samples:
          - {labels: '{env="other"}', value: 1}

  - name: "SiteDependencyDown: the dependency of a namesake fails"
    interval: 15s
    input_series:
      - {series: 'site_target_info{service="site_check",scope="none/web",target_site="none",check="web",fingerprint="1",instance="x",env="other"}', values: 1x8}
      - {series: 'site_target_info{service="site_check",scope="none/web",target_site="none",check="web",fingerprint="2",instance="y",env="other"}', values: 1x8}
      - {series: 'site_dependency_up{target_site="none",check="web",dependency="db",instance="x",env="other"}', values: 0x8}
      - {series: 'site_dependency_up{target_site="none",check="web",dependency="db",instance="y",env="other"}', values: 1x8}
      - {series: 'site_target_info{service="site_check",scope="none/web",target_site="none",check="web",fingerprint="1",instance="x",env="same"}', values: 1x8}
      - {series: 'site_target_info{service="site_check",scope="none/web",target_site="none",check="web",fingerprint="1",instance="y",env="same"}', values: 1x8}
      - {series: 'site_dependency_up{target_site="none",check="web",dependency="db",instance="x",env="same"}', values: 0x8}
      - {series: 'site_dependency_up{target_site="none",check="web",dependency="db",instance="y",env="same"}', values: 1x8}
    promql_expr_test:
      - eval_time: 2m
        expr: 'count by (env) (ALERTS{alertname=~"SiteDependencyDown",alertstate="firing"})'
        exp_samples:
          - {labels: '{env="other"}', value: 1}

  - name: "SiteCheckFailsOften: a namesake has single failures"
    interval: 15s
    input_series:
      - {series: 'site_target_info{service="site_check",scope="none/web",target_site="none",check="web",fingerprint="1",instance="x",env="other"}', values: 1x8}
      - {series: 'site_target_info{service="site_check",scope="none/web",target_site="none",check="web",fingerprint="2",instance="y",env="other"}', values: 1x8}
      - {series: 'site_check_failure_low_ratio{target_site="none",check="web",instance="x",env="other"}', values: 0.1x8}
      - {series: 'site_check_failure_low_ratio{target_site="none",check="web",instance="y",env="other"}', values: 0x8}
      - {series: 'ha_recent_outages{service="site_check",scope="none/web",instance="x",env="other"}', values: 0x8}
      - {series: 'ha_downtime_ratio{service="site_check",scope="none/web",instance="x",env="other"}', values: 0.3x8}
      - {series: 'ha_since_last_failure_seconds{service="site_check",scope="none/web",instance="x",env="other"}', values: 10x8}
      - {series: 'ha_cause_level_info{service="site_check",scope="none/web",cause_alert="SiteCheckFailsOften",instance="x",env="other"}', values: 1x8}
      - {series: 'ha_downtime_ratio{service="site_check",scope="none/web",instance="y",env="other"}', values: 0x8}
      - {series: 'site_target_info{service="site_check",scope="none/web",target_site="none",check="web",fingerprint="1",instance="x",env="same"}', values: 1x8}
      - {series: 'site_target_info{service="site_check",scope="none/web",target_site="none",check="web",fingerprint="1",instance="y",env="same"}', values: 1x8}
      - {series: 'site_check_failure_low_ratio{target_site="none",check="web",instance="x",env="same"}', values: 0.1x8}
      - {series: 'site_check_failure_low_ratio{target_site="none",check="web",instance="y",env="same"}', values: 0x8}
      - {series: 'ha_recent_outages{service="site_check",scope="none/web",instance="x",env="same"}', values: 0x8}
      - {series: 'ha_downtime_ratio{service="site_check",scope="none/web",instance="x",env="same"}', values: 0.3x8}
      - {series: 'ha_since_last_failure_seconds{service="site_check",scope="none/web",instance="x",env="same"}', values: 10x8}
      - {series: 'ha_cause_level_info{service="site_check",scope="none/web",cause_alert="SiteCheckFailsOften",instance="x",env="same"}', values: 1x8}
      - {series: 'ha_downtime_ratio{service="site_check",scope="none/web",instance="y",env="same"}', values: 0x8}
    promql_expr_test:
      - eval_time: 2m
        expr: 'count by (env) (ALERTS{alertname=~"SiteCheckFailsOften",alertstate="firing"})'
        exp_samples:
          - {labels: '{env="other"}', value: 1}

  - name: "SiteSlow: a namesake is slow"
    interval: 15s
    input_series:
      - {series: 'site_target_info{service="site_check",scope="none/web",target_site="none",check="web",fingerprint="1",instance="x",env="other"}', values: 1x20}
      - {series: 'site_target_info{service="site_check",scope="none/web",target_site="none",check="web",fingerprint="2",instance="y",env="other"}', values: 1x20}
      - {series: 'site_check_cause_info{target_site="none",check="web",cause="slow",instance="x",env="other"}', values: 1x20}
      - {series: 'site_check_up{target_site="none",check="web",instance="x",env="other"}', values: 1x20}
      - {series: 'site_check_up{target_site="none",check="web",instance="y",env="other"}', values: 1x20}
      - {series: 'site_target_info{service="site_check",scope="none/web",target_site="none",check="web",fingerprint="1",instance="x",env="same"}', values: 1x20}
      - {series: 'site_target_info{service="site_check",scope="none/web",target_site="none",check="web",fingerprint="1",instance="y",env="same"}', values: 1x20}
      - {series: 'site_check_cause_info{target_site="none",check="web",cause="slow",instance="x",env="same"}', values: 1x20}
      - {series: 'site_check_up{target_site="none",check="web",instance="x",env="same"}', values: 1x20}
      - {series: 'site_check_up{target_site="none",check="web",instance="y",env="same"}', values: 1x20}
    promql_expr_test:
      - eval_time: 5m
        expr: 'count by (env) (ALERTS{alertname=~"SiteSlow",alertstate="firing"})'
        exp_samples:
          - {labels: '{env="other"}', value: 1}

  - name: "SiteNobodyLooking: a namesake that would page has no result"
    interval: 15s
    input_series:
      - {series: 'site_target_info{service="site_check",scope="none/web",target_site="none",check="web",fingerprint="1",instance="x",env="other"}', values: 1x8}
      - {series: 'site_target_info{service="site_check",scope="none/web",target_site="none",check="web",fingerprint="2",instance="y",env="other"}', values: 1x8}
      - {series: 'site_check_cause_info{target_site="none",check="web",is="denied",instance="x",env="other"}', values: 1x8}
      - {series: 'site_check_up{target_site="none",check="web",instance="y",env="other"}', values: 1x8}
      - {series: 'site_check_pages{target_site="none",check="web",instance="x",env="other"}', values: 1x8}
      - {series: 'site_check_pages{target_site="none",check="web",instance="y",env="other"}', values: 1x8}
      - {series: 'site_target_info{service="site_check",scope="none/web",target_site="none",check="web",fingerprint="1",instance="x",env="same"}', values: 1x8}
      - {series: 'site_target_info{service="site_check",scope="none/web",target_site="none",check="web",fingerprint="1",instance="y",env="same"}', values: 1x8}
      - {series: 'site_check_cause_info{target_site="none",check="web",is="denied",instance="x",env="same"}', values: 1x8}
      - {series: 'site_check_up{target_site="none",check="web",instance="y",env="same"}', values: 1x8}
      - {series: 'site_check_pages{target_site="none",check="web",instance="x",env="same"}', values: 1x8}
      - {series: 'site_check_pages{target_site="none",check="web",instance="y",env="same"}', values: 1x8}
    promql_expr_test:
      - eval_time: 90s
        expr: 'count by (env) (ALERTS{alertname=~"SiteNobodyLooking",alertstate="firing"})'
        exp_samples:
          - {labels: '{env="other"}', value: 1}

  - name: "SiteCheckUnknown: a namesake has no result"
    interval: 15s
    input_series:
      - {series: 'site_target_info{service="site_check",scope="none/web",target_site="none",check="web",fingerprint="1",instance="x",env="other"}', values: 1x240}
      - {series: 'site_target_info{service="site_check",scope="none/web",target_site="none",check="web",fingerprint="2",instance="y",env="other"}', values: 1x240}
      - {series: 'site_check_failure_info{target_site="none",check="web",reason="status",instance="x",env="other"}', values: 1x240}
      - {series: 'site_check_up{target_site="none",check="web",instance="y",env="other"}', values: 1x240}
      - {series: 'site_target_info{service="site_check",scope="none/web",target_site="none",check="web",fingerprint="1",instance="x",env="same"}', values: 1x240}
      - {series: 'site_target_info{service="site_check",scope="none/web",target_site="none",check="web",fingerprint="1",instance="y",env="same"}', values: 1x240}
      - {series: 'site_check_failure_info{target_site="none",check="web",reason="status",instance="x",env="same"}', values: 1x240}
      - {series: 'site_check_up{target_site="none",check="web",instance="y",env="same"}', values: 1x240}
    promql_expr_test:
      - eval_time: 1h
        expr: 'count by (env) (ALERTS{alertname=~"SiteCheckUnknown",alertstate="firing"})'
        exp_samples:
          - {labels: '{env="other"}', value: 1}

  - name: "SiteClientsNotServed: the clients of a resolver with the same name are not served"
    interval: 15s
    input_series:
      - {series: 'site_target_info{service="site_path",scope="lan",fingerprint="1",instance="x",env="other"}', values: 1x8}
      - {series: 'site_target_info{service="site_path",scope="lan",fingerprint="2",instance="y",env="other"}', values: 1x8}
      - {series: 'ha_service_up{service="site_path",scope="lan",instance="x",env="other"}', values: 0x8}
      - {series: 'ha_service_up{service="site_path",scope="lan",instance="y",env="other"}', values: 1x8}
      - {series: 'site_target_info{service="site_path",scope="lan",fingerprint="1",instance="x",env="same"}', values: 1x8}
      - {series: 'site_target_info{service="site_path",scope="lan",fingerprint="1",instance="y",env="same"}', values: 1x8}
      - {series: 'ha_service_up{service="site_path",scope="lan",instance="x",env="same"}', values: 0x8}
      - {series: 'ha_service_up{service="site_path",scope="lan",instance="y",env="same"}', values: 1x8}
    promql_expr_test:
      - eval_time: 2m
        expr: 'count by (env) (ALERTS{alertname=~"SiteClientsNotServed",alertstate="firing"})'
        exp_samples:
          - {labels: '{env="other"}', value: 1}

  - name: "ServiceNameConflict: two public names, and no resolver"
    interval: 15s
    input_series:
      - {series: 'site_target_info{service="site",scope="all",fingerprint="1",instance="x",env="other"}', values: 1x20}
      - {series: 'site_target_info{service="site",scope="all",fingerprint="2",instance="y",env="other"}', values: 1x20}
      - {series: 'site_target_info{service="site",scope="all",fingerprint="1",instance="x",env="same"}', values: 1x20}
      - {series: 'site_target_info{service="site",scope="all",fingerprint="1",instance="y",env="same"}', values: 1x20}
    promql_expr_test:
      - eval_time: 5m
        expr: 'count by (env) (ALERTS{alertname=~"ServiceNameConflict",alertstate="firing"})'
        exp_samples:
          - {labels: '{env="other"}', value: 1}

  - name: "SiteVpnDown: another exporter's tunnel proves nothing"
    interval: 15s
    input_series:
      - {series: 'site_wireguard_up{peer="a",instance="x"}', values: 0x8}
      - {series: 'site_wireguard_up{peer="a",instance="y"}', values: 1x8}
    promql_expr_test:
      - eval_time: 2m
        expr: 'count by (alertname) (ALERTS{alertname="SiteVpnDown",alertstate="firing"})'
        exp_samples:
          - {labels: '{alertname="SiteVpnDown"}', value: 1}

  - name: "SiteVpnDown: a healthy namesake does not hide a tunnel that keeps failing"
    interval: 15s
    input_series:
      - {series: 'site_target_info{service="site_check",scope="tunnel to a",fingerprint="1",instance="x"}', values: 1x12}
      - {series: 'site_target_info{service="site_check",scope="tunnel to a",fingerprint="2",instance="y"}', values: 1x12}
      - {series: 'ha_downtime_ratio{service="site_check",scope="tunnel to a",instance="x"}', values: 0.4x12}
      - {series: 'ha_downtime_ratio{service="site_check",scope="tunnel to a",instance="y"}', values: 0x12}
      - {series: 'ha_recent_outages{service="site_check",scope="tunnel to a",instance="x"}', values: 6x12}
      - {series: 'ha_since_last_failure_seconds{service="site_check",scope="tunnel to a",instance="x"}', values: 10x12}
      - {series: 'ha_cause_level_info{service="site_check",scope="tunnel to a",cause_alert="SiteVpnDown",instance="x"}', values: 1x12}
    promql_expr_test:
      - eval_time: 3m
        expr: 'count by (peer) (ALERTS{alertname="SiteVpnDown",alertstate="firing"})'
        exp_samples: [{labels: '{peer="a"}', value: 1}]
