# Checks with labels of their own. Their exporters have env="prod", unless a test says otherwise.
rule_files: [../../alerts/site-probe.yml, addresses.rules]
evaluation_interval: 15s
tests:
  - name: "SiteCheckDown: a check's labels override the exporter's, each namesake keeps its own, and the summary finds the cause"
    interval: 15s
    input_series:
      - {series: 'site_target_info{target_site="none",check="web",fingerprint="1",check_env="staging",check_os="a",instance="x",env="prod",team="ops"}', values: 1x9}
      - {series: 'site_check_up{target_site="none",check="web",instance="x",env="prod",team="ops"}', values: 0x9}
      - {series: 'site_check_pages{target_site="none",check="web",instance="x",env="prod",team="ops"}', values: 1x9}
      - {series: 'site_check_cause_info{target_site="none",check="web",is="refuses",instance="x",env="prod",team="ops"}', values: 1x9}
      # A second observer of that target.
      - {series: 'site_target_info{target_site="none",check="web",fingerprint="1",check_env="staging",check_os="b",instance="y",env="prod",team="ops"}', values: 1x9}
      - {series: 'site_check_up{target_site="none",check="web",instance="y",env="prod",team="ops"}', values: 0x9}
      - {series: 'site_check_pages{target_site="none",check="web",instance="y",env="prod",team="ops"}', values: 1x9}
      # A namesake without labels.
      - {series: 'site_target_info{target_site="none",check="web",fingerprint="2",instance="z",env="prod",team="ops"}', values: 1x9}
      - {series: 'site_check_up{target_site="none",check="web",instance="z",env="prod",team="ops"}', values: 0x9}
      - {series: 'site_check_pages{target_site="none",check="web",instance="z",env="prod",team="ops"}', values: 1x9}
      # An exporter without labels, whose check has the same ones in the end.
      - {series: 'site_target_info{target_site="none",check="web",fingerprint="3",check_env="staging",check_team="ops",instance="w"}', values: 1x9}
      - {series: 'site_check_up{target_site="none",check="web",instance="w"}', values: 0x9}
      - {series: 'site_check_pages{target_site="none",check="web",instance="w"}', values: 1x9}
    alert_rule_test:
      - eval_time: 2m
        alertname: SiteCheckDown
        exp_alerts:
          - exp_labels: {severity: critical, priority: P1, component: site, site: none, target_site: none, check: web,
                         env: staging, team: ops, labels_from: check, check_env: staging, exporter_env: prod, exporter_team: ops}
            exp_annotations: {summary: "web fails: refuses"}
          - exp_labels: {severity: critical, priority: P1, component: site, site: none, target_site: none, check: web,
                         env: prod, team: ops, exporter_env: prod, exporter_team: ops}
            exp_annotations: {summary: "web fails: refuses"}
          - exp_labels: {severity: critical, priority: P1, component: site, site: none, target_site: none, check: web,
                         env: staging, team: ops, labels_from: check, check_env: staging, check_team: ops}
            exp_annotations: {summary: "web fails"}

  - name: "SiteCheckDown, SiteDependencyDown: an exporter overrules another also if only that one has labels for the target"
    interval: 15s
    input_series:
      - {series: 'site_target_info{target_site="none",check="web",fingerprint="1",check_env="staging",instance="x"}', values: 1x2}
      - {series: 'site_target_info{target_site="none",check="web",fingerprint="1",instance="y"}', values: 1x2}
      - {series: 'site_check_pages{target_site="none",check="web",instance="x"}', values: 1x2}
      - {series: 'site_check_up{target_site="none",check="web",instance="x"}', values: 0x2}
      - {series: 'site_check_up{target_site="none",check="web",instance="y"}', values: 1x2}
      - {series: 'site_target_info{target_site="none",check="api",fingerprint="2",check_env="staging",instance="x"}', values: 1x2}
      - {series: 'site_target_info{target_site="none",check="api",fingerprint="2",instance="y"}', values: 1x2}
      - {series: 'site_check_up{target_site="none",check="api",instance="x"}', values: 0x2}
      - {series: 'site_check_up{target_site="none",check="api",instance="y"}', values: 1x2}
      - {series: 'site_dependency_up{target_site="none",check="api",dependency="db",instance="x"}', values: 0x2}
      - {series: 'site_dependency_up{target_site="none",check="api",dependency="db",instance="y"}', values: 1x2}
    promql_expr_test:
      - {eval_time: 30s, expr: 'ALERTS{alertname=~"SiteCheckDown|SiteDependencyDown"}', exp_samples: []}

  - name: "SiteCheckDown: its exporter's lost site holds it back unless it fires already, and a site of the check's environment does not"
    interval: 15s
    input_series:
      - {series: 'ALERTS{alertname="SiteLinkDown",alertstate="firing",target_site="home",env="prod"}', values: 1x20}
      - {series: 'ALERTS{alertname="SiteLinkDown",alertstate="firing",target_site="later",env="prod"}', values: _x9 1x11}
      - {series: 'ALERTS{alertname="SiteLinkDown",alertstate="firing",target_site="cloud",env="staging"}', values: 1x20}
      - {series: 'site_target_info{target_site="home",check="web",check_env="staging",env="prod"}', values: 1x20}
      - {series: 'site_check_up{target_site="home",check="web",env="prod"}', values: 0x20}
      - {series: 'site_check_pages{target_site="home",check="web",env="prod"}', values: 1x20}
      - {series: 'site_target_info{target_site="later",check="web",check_env="staging",env="prod"}', values: 1x20}
      - {series: 'site_check_up{target_site="later",check="web",env="prod"}', values: 0x20}
      - {series: 'site_check_pages{target_site="later",check="web",env="prod"}', values: 1x20}
      - {series: 'site_target_info{target_site="cloud",check="web",check_env="staging",env="prod"}', values: 1x20}
      - {series: 'site_check_up{target_site="cloud",check="web",env="prod"}', values: 0x20}
      - {series: 'site_check_pages{target_site="cloud",check="web",env="prod"}', values: 1x20}
    promql_expr_test:
      - eval_time: 5m
        expr: 'count by (env, site) (ALERTS{alertname="SiteCheckDown"})'
        exp_samples: [{labels: '{env="staging",site="later"}', value: 1}, {labels: '{env="staging",site="cloud"}', value: 1}]

  - name: "Each other alert on a check has its labels, and SiteNeedsAttention knows that these faults are reported"
    interval: 15s
    input_series:
      - {series: 'site_target_info{scope="none/a",target_site="none",check="a",check_env="a",env="prod"}', values: 1x48}
      - {series: 'site_check_up{target_site="none",check="a",env="prod"}', values: 0x48}
      - {series: 'site_dependency_up{target_site="none",check="a",dependency="db",env="prod"}', values: 0x48}
      - {series: 'site_check_cause_info{target_site="none",check="a",cause="slow",env="prod"}', values: 1x48}
      - {series: 'ha_cause_level_info{service="site_check",scope="checks",who="a",cause_alert="SiteDependencyDown",env="prod"}', values: 1x48}
      - {series: 'site_target_info{scope="none/b",target_site="none",check="b",check_env="b",env="prod"}', values: 1x48}
      - {series: 'ha_downtime_ratio{service="site_check",scope="none/b",env="prod"}', values: 0.1x48}
      - {series: 'ha_since_last_failure_seconds{service="site_check",scope="none/b",env="prod"}', values: 10x4 100x43}
      - {series: 'ha_cause_level_info{service="site_check",scope="none/b",cause_alert="SiteCheckFailsOften",env="prod"}', values: 1x48}
      - {series: 'site_target_info{scope="none/c",target_site="none",check="c",check_env="c",env="prod"}', values: 1x48}
      - {series: 'site_check_pages{target_site="none",check="c",env="prod"}', values: 1x48}
      - {series: 'site_check_failure_info{target_site="none",check="c",reason="denied",env="prod"}', values: 1x48}
      - {series: 'site_check_cause_info{target_site="none",check="c",is="rejects the exporter",env="prod"}', values: 1x48}
      - {series: 'site_check_pages{target_site="none",check="b",env="prod"}', values: 1x48}
      - {series: 'site_check_cause_info{target_site="none",check="b",is="has no result",env="prod"}', values: 1x48}
      - {series: 'site_target_info{scope="tunnel to d",check_env="d",env="prod"}', values: 1x48}
      - {series: 'site_wireguard_up{peer="d",env="prod"}', values: 0x48}
      # This fault raises no alert of its own, and begins long after the page.
      - {series: 'site_target_info{scope="none/e",target_site="none",check="e",check_env="e",env="prod"}', values: 1x48}
      - {series: 'ha_cause_level_info{service="site_check",scope="checks",who="e",cause_alert="SiteCheckDown",env="prod"}', values: _x24 1x24}
    promql_expr_test:
      - eval_time: 12m
        expr: >-
          count by (alertname, env, dependency) (ALERTS{exporter_env="prod",
          alertname=~"SiteDependencyDown|SiteSlow|SiteCheckFailsOften|SiteCheckUnknown|SiteVpnDown|SiteNeedsAttention"})
        exp_samples:
          - {labels: '{alertname="SiteDependencyDown",env="a"}', value: 1}
          - {labels: '{alertname="SiteDependencyDown",env="a",dependency="db"}', value: 1}
          - {labels: '{alertname="SiteSlow",env="a"}', value: 1}
          - {labels: '{alertname="SiteCheckFailsOften",env="b"}', value: 1}
          - {labels: '{alertname="SiteCheckUnknown",env="c"}', value: 1}
          - {labels: '{alertname="SiteVpnDown",env="d"}', value: 1}
          - {labels: '{alertname="SiteNeedsAttention",env="e"}', value: 1}
    alert_rule_test:
      - eval_time: 2m
        alertname: SiteNobodyLooking
        exp_alerts:
          - exp_labels: {severity: critical, priority: P1, component: site, site: all, scope: none,
                         env: b, labels_from: check, check_env: b, exporter_env: prod}
            exp_annotations: {summary: "Checks that page have no result, such as b: has no result"}
          - exp_labels: {severity: critical, priority: P1, component: site, site: all, scope: none,
                         env: c, labels_from: check, check_env: c, exporter_env: prod}
            exp_annotations: {summary: "Checks that page have no result, such as c: rejects the exporter"}

  - name: "SiteNeedsAttention: a site's fault does not get the labels of a tunnel's check"
    interval: 15s
    input_series:
      - {series: 'site_target_info{scope="tunnel to d",check_env="d",env="prod"}', values: 1x48}
      - {series: 'ha_cause_level_info{service="site",scope="home",cause_alert="SiteFailoverOverdue",env="prod"}', values: 1x48}
    promql_expr_test:
      - {eval_time: 12m, expr: 'count by (env) (ALERTS{alertname="SiteNeedsAttention"})', exp_samples: [{labels: '{env="prod"}', value: 1}]}

  - name: "SiteCheckDown: the alerts of the last release in two environments, which lack the exporter's labels, fail no rule"
    interval: 15s
    input_series:
      - {series: 'ALERTS{alertname="SiteCheckDown",alertstate="firing",target_site="none",check="web",env="a"}', values: 1x20}
      - {series: 'ALERTS{alertname="SiteCheckDown",alertstate="firing",target_site="none",check="web",env="b"}', values: 1x20}
      - {series: 'site_check_up{target_site="none",check="api",env="a"}', values: 0x20}
      - {series: 'site_check_pages{target_site="none",check="api",env="a"}', values: 1x20}
    promql_expr_test:
      - {eval_time: 4m, expr: 'count(ALERTS{alertname="SiteCheckDown",check="api"})', exp_samples: [{labels: '{}', value: 1}]}

  - name: "SiteCertificateExpiring: each set of labels has a ticket, which lists only its own checks"
    interval: 15s
    input_series:
      - {series: 'site_target_info{target_site="none",check="a",check_team="shop"}', values: 1x20}
      - {series: 'site_certificate_warning_timestamp_seconds{target_site="none",check="a"}', values: -1x20}
      - {series: 'site_certificate_chain_expiry_timestamp_seconds{target_site="none",check="a"}', values: 3900x20}
      - {series: 'site_certificate_warning_timestamp_seconds{target_site="none",check="b"}', values: -1x20}
      - {series: 'site_certificate_chain_expiry_timestamp_seconds{target_site="none",check="b"}', values: 0x20}
    alert_rule_test:
      - eval_time: 5m
        alertname: SiteCertificateExpiring
        exp_alerts:
          - exp_labels: {severity: warning, priority: P2, component: site, site: none, target_site: none,
                         team: shop, labels_from: check, check_team: shop}
            exp_annotations: {summary: "a certificate expires in 1h 0m 0s; checks: a"}
          - exp_labels: {severity: warning, priority: P2, component: site, site: none, target_site: none}
            exp_annotations: {summary: "a certificate has expired; checks: b"}
