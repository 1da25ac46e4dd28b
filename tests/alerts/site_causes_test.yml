# Faults that only a cause or a series of short failures reveals.
rule_files: [../../alerts/site-probe.yml, addresses.rules]
evaluation_interval: 15s
tests:
  - name: "Name servers: one that keeps a failed site pages, and the other faults warn; resolves"
    interval: 15s
    input_series:
      - series: 'ha_cause_info{service="site",scope="all",who="ns2",cause="name_server_keeps_failed_site",is="keeps it",instance="x"}'
        values: 1x40 stale
      - series: 'ha_cause_info{service="site",scope="all",who="ns3",cause="name_server_fails",is="is silent",instance="x"}'
        values: 1x40 stale
      - series: 'ha_cause_info{service="site",scope="all",who="ns4",cause="name_server_disagrees",is="differs",instance="x"}'
        values: 1x40 stale
      - {series: 'site_dns_active{resolver="ns4",target_site="home",instance="x"}', values: 1x60}
      - {series: 'site_dns_active{resolver="ns1",target_site="cloud",instance="x"}', values: 1x60}
    alert_rule_test:
      - {eval_time: 1m, alertname: SiteClientsNotServed}
      - eval_time: 6m
        alertname: SiteClientsNotServed
        exp_alerts:
          - exp_labels: {scope: ns2, severity: critical, priority: P1, component: site, site: all}
            exp_annotations:
              summary: "ns2: clients of this resolver are not served: it keeps it"
      - eval_time: 6m
        alertname: SiteResolverDown
        exp_alerts:
          - exp_labels: {scope: ns3, severity: warning, priority: P2, component: site, site: all}
            exp_annotations:
              summary: "ns3: this resolver is silent, and others serve their clients"
      - eval_time: 6m
        alertname: SiteResolverStale
        exp_alerts:
          - exp_labels: {resolver: ns4, target_site: home, severity: warning, priority: P2, component: site, site: home}
            exp_annotations:
              summary: "ns4: still sends its clients to home"
      - {eval_time: 13m, alertname: SiteClientsNotServed}

  - name: "SiteDependencyDown: it quotes the cause; an unknown check and that of a tunnel are quiet"
    interval: 15s
    input_series:
      - {series: 'site_check_up{target_site="none",check="zone",instance="x"}', values: 0x40}
      - series: 'site_check_cause_info{target_site="none",check="zone",cause="name_fails",is="its name fails",address="",instance="x"}'
        values: 1x40
      - {series: 'site_check_up{target_site="none",check="pool",instance="x"}', values: 1x40}
      - series: 'site_check_cause_info{target_site="none",check="pool",cause="address_fails",is="one address fails",address="10.0.0.2",instance="x"}'
        values: 1x40
      - {series: 'site_check_up{target_site="home",check="vpn",instance="x"}', values: 0x40}
      - {series: 'site_check_cause_info{target_site="home",check="vpn",cause="tunnel_down",instance="x"}', values: 1x40}
      - series: 'site_check_cause_info{target_site="none",check="login",cause="denied",is="denied",address="",instance="x"}'
        values: 1x40
    alert_rule_test:
      - eval_time: 3m
        alertname: SiteDependencyDown
        exp_alerts:
          - exp_labels: {target_site: none, check: zone, severity: warning, priority: P2, component: site, site: none}
            exp_annotations:
              summary: "zone fails: its name fails"
          - exp_labels: {target_site: none, check: pool, severity: warning, priority: P2, component: site, site: none}
            exp_annotations:
              summary: "pool fails: one address fails (10.0.0.2)"

  - name: "SiteCheckDown: only a marked check pages; quiet if another observer is served or its result is missing; resolves"
    interval: 15s
    input_series:
      - {series: 'site_check_up{target_site="none",check="shop",instance="x"}', values: 0x16 1x24}
      - {series: 'site_check_pages{target_site="none",check="shop",instance="x"}', values: 1x40}
      - {series: 'site_check_up{target_site="none",check="wiki",instance="x"}', values: 0x40}
      - {series: 'site_check_up{target_site="none",check="far",instance="x"}', values: 0x40}
      - {series: 'site_check_up{target_site="none",check="far",instance="y"}', values: 1x40}
      - {series: 'site_check_pages{target_site="none",check="far",instance="x"}', values: 1x40}
      - {series: 'site_check_pages{target_site="none",check="unknown",instance="x"}', values: 1x40}
    alert_rule_test:
      - {eval_time: 90s, alertname: SiteCheckDown}
      - eval_time: 3m
        alertname: SiteCheckDown
        exp_alerts:
          - exp_labels: {target_site: none, check: shop, severity: critical, priority: P1, component: site, site: none}
            exp_annotations:
              summary: "shop fails"
      - eval_time: 3m
        alertname: SiteDependencyDown
        exp_alerts:
          - exp_labels: {target_site: none, check: wiki, severity: warning, priority: P2, component: site, site: none}
            exp_annotations:
              summary: "wiki fails"
      - {eval_time: 9m, alertname: SiteCheckDown}

  - name: "SitesDown: quotes the cause of each site, from an exporter that can judge it"
    interval: 15s
    input_series:
      - {series: 'site_down_objective_seconds{instance="x"}', values: 15x40}
      - {series: 'ha_service_up{service="site",scope="home",instance="x"}', values: 0x40}
      - {series: 'ha_service_up{service="site",scope="cloud",instance="x"}', values: 0x40}
      - {series: 'ha_open_outage_seconds{service="site",scope="home",instance="x"}', values: 0+15x40}
      - {series: 'ha_open_outage_seconds{service="site",scope="cloud",instance="x"}', values: 0+15x40}
      - series: 'ha_cause_info{service="site",scope="home",who="home",cause="never_seen_from_inside",is="no hairpin",instance="a"}'
        values: 1x40
      - series: 'ha_cause_info{service="site",scope="home",who="home",cause="certificate_expired",is="the certificate has expired",instance="x"}'
        values: 1x40
      - series: 'ha_cause_info{service="site",scope="cloud",who="cloud",cause="connect_refused",is="connection refused",instance="x"}'
        values: 1x40
    alert_rule_test:
      - eval_time: 2m
        alertname: SitesDown
        exp_alerts:
          - exp_labels: {answers: "no", severity: critical, priority: P0, component: site, site: all}
            exp_annotations:
              summary: "No site serves the public name: cloud (connection refused) home (the certificate has expired)"

  - name: "SiteLost, SiteFailoverAwaited: a site that responds with any error is not lost; d and e are silent"
    interval: 15s
    input_series:
      - {series: 'ha_rto_objective_seconds{service="site",scope="all",instance="x"}', values: 300x40}
      - {series: 'ha_active{service="site",scope="all",holder="a",instance="x"}', values: 1x40}
      - {series: 'ha_service_up{service="site",scope="a",instance="x"}', values: 0x40}
      - {series: 'ha_open_outage_seconds{service="site",scope="a",instance="x"}', values: 0+15x40}
      - {series: 'ha_active{service="site",scope="all",holder="b",instance="x"}', values: 1x40}
      - {series: 'ha_service_up{service="site",scope="b",instance="x"}', values: 0x40}
      - {series: 'ha_open_outage_seconds{service="site",scope="b",instance="x"}', values: 0+15x40}
      - {series: 'ha_active{service="site",scope="all",holder="c",instance="x"}', values: 1x40}
      - {series: 'ha_service_up{service="site",scope="c",instance="x"}', values: 0x40}
      - {series: 'ha_open_outage_seconds{service="site",scope="c",instance="x"}', values: 0+15x40}
      - {series: 'ha_active{service="site",scope="all",holder="d",instance="x"}', values: 1x40}
      - {series: 'ha_service_up{service="site",scope="d",instance="x"}', values: 0x40}
      - {series: 'ha_open_outage_seconds{service="site",scope="d",instance="x"}', values: 0+15x40}
      - {series: 'ha_active{service="site",scope="all",holder="e",instance="x"}', values: 1x40}
      - {series: 'ha_service_up{service="site",scope="e",instance="x"}', values: 0x40}
      - {series: 'ha_open_outage_seconds{service="site",scope="e",instance="x"}', values: 0+15x40}
      - series: 'site_check_failure_info{target_site="a",check="public",reason="certificate_expired",instance="x"}'
        values: 1x40
      - {series: 'site_check_failure_info{target_site="b",check="public",reason="closed",instance="x"}', values: 1x40}
      - {series: 'site_check_failure_info{target_site="c",check="public",reason="connect_timeout",instance="x"}', values: 1x40}
      - series: 'site_check_failure_info{target_site="c",check="database",reason="greeting_refused",instance="x"}'
        values: 1x40
      - {series: 'site_check_failure_info{target_site="d",check="public",reason="connect_refused",instance="x"}', values: 1x40}
      - {series: 'site_check_failure_info{target_site="e",check="public",reason="no_answer",instance="x"}', values: 1x40}
      - {series: 'site_check_failure_info{target_site="e",check="provider",reason="status",instance="x"}', values: 1x40}
    promql_expr_test:
      - eval_time: 2m
        expr: 'count by (target_site) (ALERTS{alertname="SiteLost"})'
        exp_samples: [{labels: '{target_site="d"}', value: 1}, {labels: '{target_site="e"}', value: 1}]
      - eval_time: 2m
        expr: 'count by (target_site) (ALERTS{alertname="SiteFailoverAwaited"})'
        exp_samples: [{labels: '{target_site="d"}', value: 1}, {labels: '{target_site="e"}', value: 1}]

  - name: "SiteStandbyNotReady: quotes why the site is down"
    interval: 15s
    input_series:
      - {series: 'ha_active{service="site",scope="all",holder="home",instance="x"}', values: 1x40}
      - {series: 'ha_service_up{service="site",scope="home",instance="x"}', values: 1x40}
      - {series: 'ha_service_up{service="site",scope="cloud",instance="x"}', values: 0x40}
      - series: 'ha_cause_info{service="site",scope="cloud",who="cloud",cause="certificate_expired",is="the certificate has expired",instance="x"}'
        values: 1x40
    alert_rule_test:
      - eval_time: 6m
        alertname: SiteStandbyNotReady
        exp_alerts:
          - exp_labels: {target_site: cloud, severity: critical, priority: P1, component: site, site: cloud}
            exp_annotations:
              summary: "cloud: the standby site is not ready for a failover (the certificate has expired)"

  - name: "SiteStandbyNotReady: quotes why the provider's check fails"
    interval: 15s
    input_series:
      - {series: 'ha_active{service="site",scope="all",holder="home",instance="x"}', values: 1x40}
      - {series: 'ha_service_up{service="site",scope="home",instance="x"}', values: 1x40}
      - {series: 'ha_service_up{service="site",scope="cloud",instance="x"}', values: 1x40}
      - {series: 'site_check_up{target_site="cloud",check="provider",instance="x"}', values: 0x40}
      - series: 'site_check_cause_info{target_site="cloud",check="provider",is="connection refused",instance="x"}'
        values: 1x40
    alert_rule_test:
      - eval_time: 6m
        alertname: SiteStandbyNotReady
        exp_alerts:
          - exp_labels: {target_site: cloud, severity: critical, priority: P1, component: site, site: cloud}
            exp_annotations:
              summary: "cloud: the standby site is not ready for a failover (provider's check: connection refused)"

  - name: "SiteAddressDown, SiteRequestsFail: quote why the requests fail"
    interval: 15s
    input_series:
      - {series: 'ha_service_up{service="site",scope="home",instance="x"}', values: 1x40}
      - {series: 'site_address_up{target_site="home",address="10.0.0.2",instance="x"}', values: 0x40}
      - series: 'ha_cause_info{service="site",scope="home",who="10.0.0.2",cause="address_fails",is="it fails",instance="x"}'
        values: 1x40
      - series: 'ha_cause_info{service="site",scope="home",who="10.0.0.2",cause="status",is="a bad status",instance="x"}'
        values: 1x40
      - {series: 'site_failure_low_ratio{target_site="home",instance="x"}', values: 0.2x40}
      - {series: 'ha_downtime_ratio{service="site_check",scope="home/public",instance="x"}', values: 0.2x40}
      - series: 'ha_cause_info{service="site",scope="home",who="home",cause="some_requests_fail",is="some fail",instance="x"}'
        values: 1x40
      - series: 'ha_cause_info{service="site",scope="home",who="home",cause="reset",is="the connection was reset",instance="x"}'
        values: 1x40
    alert_rule_test:
      - eval_time: 3m
        alertname: SiteAddressDown
        exp_alerts:
          - exp_labels: {target_site: home, address: 10.0.0.2, severity: critical, priority: P1, component: site, site: home}
            exp_annotations:
              summary: "home: its address 10.0.0.2 does not serve users, and another one does (a bad status)"
      - eval_time: 3m
        alertname: SiteRequestsFail
        exp_alerts:
          - exp_labels: {target_site: home, severity: critical, priority: P1, component: site, site: home}
            exp_annotations:
              summary: "home: 20% of the recent requests have failed, and others were served (the connection was reset)"

  - name: "SiteNobodyLooking: a paging check is unknown; one that is new, fails or does not page is quiet"
    interval: 15s
    input_series:
      - {series: 'site_check_pages{target_site="none",check="shop",instance="x"}', values: 1x40}
      - {series: 'site_check_cause_info{target_site="none",check="shop",is="now denied",instance="x"}', values: 1x12 stale}
      - {series: 'site_check_pages{target_site="none",check="new",instance="x"}', values: 1x40}
      - {series: 'site_check_pages{target_site="none",check="fails",instance="x"}', values: 1x40}
      - {series: 'site_check_cause_info{target_site="none",check="fails",is="now denied",instance="x"}', values: 1x40}
      - {series: 'site_check_up{target_site="none",check="fails",instance="x"}', values: 0x40}
      - {series: 'site_check_cause_info{target_site="none",check="other",is="now denied",instance="x"}', values: 1x40}
    alert_rule_test:
      - {eval_time: 1m, alertname: SiteNobodyLooking}
      - eval_time: 2m
        alertname: SiteNobodyLooking
        exp_alerts:
          - exp_labels: {scope: none, severity: critical, priority: P1, component: site, site: all}
            exp_annotations:
              summary: "Checks that page have no result, such as shop: now denied"
      - {eval_time: 8m, alertname: SiteNobodyLooking}

  - name: "SiteCheckUnknown, SiteProviderCheckMisleads: the provider's check matters only with a standby"
    interval: 15s
    input_series:
      - {series: 'site_check_failure_info{target_site="home",check="provider",reason="status",instance="x"}', values: 1x40}
      - {series: 'site_info{target_site="home",role="preferred",instance="x"}', values: 1x40}
      - {series: 'site_info{target_site="cloud",role="standby",instance="x"}', values: _x20 1x20}
      - {series: 'ha_service_up{service="site",scope="b",instance="x"}', values: 0x40}
      - {series: 'site_check_up{target_site="b",check="provider",instance="x"}', values: 1x40}
      - {series: 'ha_service_up{service="site",scope="cloud",instance="x"}', values: _x20 1x20}
    promql_expr_test:
      - {eval_time: 3m, expr: 'count(ALERTS{alertname="SiteCheckUnknown"} or ALERTS{alertname="SiteProviderCheckMisleads"})'}
      - {eval_time: 9m, expr: 'count(ALERTS{alertname="SiteCheckUnknown"})', exp_samples: [{labels: '{}', value: 1}]}
      - {eval_time: 9m, expr: 'count(ALERTS{alertname="SiteProviderCheckMisleads"})', exp_samples: [{labels: '{}', value: 1}]}
