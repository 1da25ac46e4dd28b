# Clients that are not served though their site works, and sites that serve only a part of them.
rule_files: [../../alerts/site-probe.yml, addresses.rules]
evaluation_interval: 15s
tests:
  - name: "SiteUnreachable: fires 45 s after the name is gone for all, and says what DNS answers; resolves"
    interval: 15s
    input_series:
      - {series: 'ha_service_up{service="site_path",scope="a",instance="x"}', values: 1x3 0x20 1x30}
      - {series: 'ha_service_up{service="site_path",scope="b",instance="x"}', values: 1x3 0x20 1x30}
      - {series: 'ha_service_up{service="site",scope="home",instance="x"}', values: 1x60}
      - series: 'ha_cause_info{service="site",scope="all",who="a",cause="name_gone",is="says that the public name does not exist",instance="x"}'
        values: _x4 1x20 stale
    alert_rule_test:
      - {eval_time: 90s, alertname: SiteUnreachable}
      - eval_time: 105s
        alertname: SiteUnreachable
        exp_alerts:
          - exp_labels: {severity: critical, priority: P0, component: site, site: all}
            exp_annotations:
              summary: "No client reaches the public service. a: says that the public name does not exist"
      - {eval_time: 10m, alertname: SiteUnreachable}
      - {eval_time: 4m, alertname: SiteClientsNotServed}

  - name: "SiteUnreachable: quiet while the site is down to which users go, and if another observer sees clients served, or
      sees nothing (missing)"
    interval: 15s
    input_series:
      - {series: 'site_down_objective_seconds{instance="x"}', values: 15x60}
      - {series: 'ha_service_up{service="site_path",scope="a",instance="x"}', values: 0x60}
      - {series: 'ha_service_up{service="site",scope="home",instance="x"}', values: 0x30 1x30}
      - {series: 'ha_service_up{service="site",scope="cloud",instance="x"}', values: 1x60}
      - {series: 'ha_active{service="site",scope="all",holder="home",instance="x"}', values: 1x60}
      - {series: 'ha_open_outage_seconds{service="site",scope="home",instance="x"}', values: 0+15x30 stale}
      - {series: 'ha_service_up{service="site_path",scope="a",instance="y"}', values: _x30 1x30}
      - {series: 'ha_open_outage_seconds{service="site_path",scope="a",instance="x"}', values: 0+15x60}
    alert_rule_test:
      - {eval_time: 5m, alertname: SiteUnreachable}
      - {eval_time: 14m, alertname: SiteUnreachable}

  - name: "SiteClientsNotServed: fires after two minutes for the resolver that leads astray; b is served, as another
      observer sees, and c missing; resolves"
    interval: 15s
    input_series:
      - {series: 'ha_service_up{service="site_path",scope="a",instance="x"}', values: 1x3 0x20 1x30}
      - {series: 'ha_service_up{service="site_path",scope="b",instance="x"}', values: 0x60}
      - {series: 'ha_service_up{service="site_path",scope="b",instance="y"}', values: 1x60}
      - series: 'ha_cause_info{service="site",scope="all",who="a",cause="name_gone",is="says that the public name does not exist",instance="x"}'
        values: _x4 1x20 stale
    alert_rule_test:
      - {eval_time: 165s, alertname: SiteClientsNotServed}
      - eval_time: 180s
        alertname: SiteClientsNotServed
        exp_alerts:
          - exp_labels: {scope: a, severity: critical, priority: P1, component: site, site: all}
            exp_annotations:
              summary: "a: clients of this resolver are not served: it says that the public name does not exist"
      - {eval_time: 10m, alertname: SiteClientsNotServed}
      - {eval_time: 4m, alertname: SiteUnreachable}

  - name: "SiteResolverDown: fires after five minutes for one that is silent while another serves; SiteClientsNotServed does not.
      b is silent to one observer only, c leads astray, d is missing; resolves"
    interval: 15s
    input_series:
      - {series: 'ha_service_up{service="site_path",scope="a",instance="x"}', values: 1x3 0x30 1x30}
      - {series: 'ha_service_up{service="site_path",scope="b",instance="x"}', values: 0x60}
      - {series: 'ha_service_up{service="site_path",scope="b",instance="y"}', values: 1x60}
      - {series: 'ha_service_up{service="site_path",scope="c",instance="x"}', values: 0x60}
      - series: 'ha_cause_info{service="site",scope="all",who="a",cause="resolver_silent",is="does not answer",instance="x"}'
        values: _x4 1x30 stale
      - series: 'ha_cause_info{service="site",scope="all",who="b",cause="resolver_silent",is="does not answer",instance="x"}'
        values: 1x60
      - series: 'ha_cause_info{service="site",scope="all",who="c",cause="name_gone",is="says that the public name does not exist",instance="x"}'
        values: 1x60
    alert_rule_test:
      - {eval_time: 345s, alertname: SiteResolverDown}
      - eval_time: 360s
        alertname: SiteResolverDown
        exp_alerts:
          - exp_labels: {scope: a, severity: warning, priority: P2, component: site, site: all}
            exp_annotations:
              summary: "a: this resolver does not answer, and others serve their clients"
      - {eval_time: 14m, alertname: SiteResolverDown}
    promql_expr_test:
      - eval_time: 6m
        expr: 'count by (scope) (ALERTS{alertname="SiteClientsNotServed",alertstate="firing"})'
        exp_samples: [{labels: '{scope="c"}', value: 1}]

  - name: "SiteResolverDown: quiet where nobody serves"
    interval: 15s
    input_series:
      - {series: 'ha_service_up{service="site_path",scope="a",instance="x"}', values: 0x60}
      - {series: 'ha_service_up{service="site_path",scope="b",instance="x"}', values: 0x60}
      - series: 'ha_cause_info{service="site",scope="all",who="a",cause="resolver_silent",is="does not answer",instance="x"}'
        values: 1x60
    alert_rule_test:
      - {eval_time: 10m, alertname: SiteResolverDown}

  - name: "SiteAddressDown: fires after two minutes for one of two addresses; not if another observer reaches it, nor
      once the site is down; missing is quiet"
    interval: 15s
    input_series:
      - {series: 'site_address_up{target_site="home",address="10.0.0.1",instance="x"}', values: 1x60}
      - {series: 'site_address_up{target_site="home",address="10.0.0.2",instance="x"}', values: 1x3 0x20 1x30}
      - {series: 'site_address_up{target_site="b",address="10.0.0.3",instance="x"}', values: 0x60}
      - {series: 'site_address_up{target_site="b",address="10.0.0.3",instance="y"}', values: 1x60}
      - {series: 'site_address_up{target_site="c",address="10.0.0.4",instance="x"}', values: 0x60}
      - {series: 'ha_service_up{service="site",scope="c",instance="x"}', values: 0x60}
    alert_rule_test:
      - {eval_time: 165s, alertname: SiteAddressDown}
      - eval_time: 180s
        alertname: SiteAddressDown
        exp_alerts:
          - exp_labels: {target_site: home, address: 10.0.0.2, severity: critical, priority: P1, component: site, site: home}
            exp_annotations:
              summary: "home: its address 10.0.0.2 does not serve users, and another one does"
      - {eval_time: 10m, alertname: SiteAddressDown}

  - name: "SiteRequestsFail: fires after 45 s above 5 %, by the observer that sees the fewest; at 5 %, missing,
      and for a site whose outage has paged it is quiet"
    interval: 15s
    input_series:
      - {series: 'site_failure_low_ratio{target_site="home",instance="x"}', values: 0x3 0.25x20 0x30}
      - {series: 'site_failure_low_ratio{target_site="home",instance="y"}', values: 0x3 0.2x20 0x30}
      - {series: 'site_failure_low_ratio{target_site="b",instance="x"}', values: 0.05x60}
      - {series: 'site_failure_low_ratio{target_site="c",instance="x"}', values: 0.5x60}
      - {series: 'site_failure_low_ratio{target_site="c",instance="y"}', values: 0x60}
      - {series: 'site_failure_low_ratio{target_site="d",instance="x"}', values: 0.5x60}
      - {series: 'ALERTS{alertname="SiteDown",alertstate="firing",target_site="d"}', values: 1x60}
      - {series: 'ha_downtime_ratio{service="site_check",scope="home/public",instance="x"}', values: 0x3 0.25x20 0x30}
      - {series: 'ha_downtime_ratio{service="site_check",scope="home/public",instance="y"}', values: 0x3 0.2x20 0x30}
      - {series: 'ha_downtime_ratio{service="site_check",scope="b/public",instance="x"}', values: 0.1x60}
      - {series: 'ha_downtime_ratio{service="site_check",scope="c/public",instance="x"}', values: 0.6x60}
      - {series: 'ha_downtime_ratio{service="site_check",scope="d/public",instance="x"}', values: 0.6x60}
    alert_rule_test:
      - {eval_time: 90s, alertname: SiteRequestsFail}
      - eval_time: 105s
        alertname: SiteRequestsFail
        exp_alerts:
          - exp_labels: {target_site: home, severity: critical, priority: P1, component: site, site: home}
            exp_annotations:
              summary: "home: 20% of the recent requests have failed, and others were served"
      - {eval_time: 10m, alertname: SiteRequestsFail}

  - name: "SiteSlow: fires after five minutes above the objective, if no observer gets answers sooner; missing, a site
      that is down, and one that is only far away are quiet"
    interval: 15s
    input_series:
      - {series: 'site_slow_objective_seconds{instance="x"}', values: 2x60}
      - {series: 'site_check_duration_seconds{target_site="home",check="public",instance="x"}', values: 0x3 3x30 0x30}
      - {series: 'site_check_duration_seconds{target_site="b",check="public",instance="x"}', values: 3x60}
      - {series: 'site_check_duration_seconds{target_site="b",check="public",instance="y"}', values: 2x60}
      - {series: 'site_check_duration_seconds{target_site="c",check="public",instance="x"}', values: 3x60}
      - {series: 'site_check_duration_seconds{target_site="far",check="public",instance="x"}', values: 3x60}
      - {series: 'ha_cause_info{service="site",scope="home",cause="slow",instance="x"}', values: _x4 1x30 stale}
      - {series: 'ha_cause_info{service="site",scope="b",cause="slow",instance="x"}', values: 1x60}
      - {series: 'ha_cause_info{service="site",scope="c",cause="slow",instance="x"}', values: 1x60}
      - {series: 'ha_service_up{service="site",scope="c",instance="x"}', values: 0x60}
    alert_rule_test:
      - {eval_time: 345s, alertname: SiteSlow}
      - eval_time: 360s
        alertname: SiteSlow
        exp_alerts:
          - exp_labels: {target_site: home, severity: warning, priority: P2, component: site, site: home}
            exp_annotations:
              summary: "home: users wait 3s for a response"
      - {eval_time: 14m, alertname: SiteSlow}

  - name: "SiteSlow: fires after five minutes for a slow check, also across one failure and beside an exporter for which it fails; b is
      fast for another exporter, c belongs to a site that is down, and d has another cause"
    interval: 15s
    input_series:
      - {series: 'site_check_cause_info{target_site="none",check="web",cause="slow",is="it takes long",instance="x"}', values: _x4 1x30 stale}
      - {series: 'site_check_up{target_site="none",check="web",instance="x"}', values: 1x10 0 1x50}
      - {series: 'site_check_up{target_site="none",check="web",instance="y"}', values: 0x60}
      - {series: 'site_check_cause_info{target_site="home",check="b",cause="slow",instance="x"}', values: 1x60}
      - {series: 'site_check_up{target_site="home",check="b",instance="x"}', values: 1x60}
      - {series: 'site_check_up{target_site="home",check="b",instance="y"}', values: 1x60}
      - {series: 'site_check_cause_info{target_site="cloud",check="c",cause="slow",instance="x"}', values: 1x60}
      - {series: 'ha_service_up{service="site",scope="cloud",instance="x"}', values: 0x60}
      - {series: 'site_check_cause_info{target_site="none",check="d",cause="status",instance="x"}', values: 1x60}
    alert_rule_test:
      - {eval_time: 345s, alertname: SiteSlow}
      - eval_time: 360s
        alertname: SiteSlow
        exp_alerts:
          - exp_labels: {target_site: none, check: web, severity: warning, priority: P2, component: site, site: none}
            exp_annotations:
              summary: "web is slow: it takes long"
      - {eval_time: 15m, alertname: SiteSlow}

  - name: "SiteVpnUnwatched: fires after five minutes for the observer whose file is old; b reads its own, c has none (missing)"
    interval: 15s
    input_series:
      - {series: 'site_wireguard_source_up{job="site-probe",instance="x"}', values: 1x3 0x30 1x30}
      - {series: 'site_wireguard_source_up{job="site-probe",instance="b"}', values: 1x60}
    alert_rule_test:
      - {eval_time: 345s, alertname: SiteVpnUnwatched}
      - eval_time: 360s
        alertname: SiteVpnUnwatched
        exp_alerts:
          - exp_labels: {job: site-probe, instance: x, severity: warning, priority: P2, component: site, site: all}
            exp_annotations:
              summary: "x: the state of its VPN tunnels is no longer updated"
      - {eval_time: 14m, alertname: SiteVpnUnwatched}

  - name: "SiteCheckUnknown: fires after an hour for a check that proves nothing; b is known to another observer, c fails, and
      public has an alert of its own; missing is quiet"
    interval: 1m
    input_series:
      - {series: 'site_check_failure_info{target_site="home",check="app",reason="denied",instance="x"}', values: _x3 1x80 _x40}
      - {series: 'site_check_failure_info{target_site="home",check="b",reason="denied",instance="x"}', values: 1x120}
      - {series: 'site_check_up{target_site="home",check="b",instance="y"}', values: 1x120}
      - {series: 'site_check_failure_info{target_site="home",check="c",reason="status",instance="x"}', values: 1x120}
      - {series: 'site_check_up{target_site="home",check="c",instance="x"}', values: 0x120}
      - {series: 'site_check_failure_info{target_site="home",check="public",reason="denied",instance="x"}', values: 1x120}
    alert_rule_test:
      - {eval_time: 62m, alertname: SiteCheckUnknown}
      - eval_time: 64m
        alertname: SiteCheckUnknown
        exp_alerts:
          - exp_labels: {target_site: home, check: app, reason: denied, severity: warning, priority: P2, component: site, site: home}
            exp_annotations:
              summary: "home: the result of check app is unknown (denied)"
      - {eval_time: 110m, alertname: SiteCheckUnknown}
