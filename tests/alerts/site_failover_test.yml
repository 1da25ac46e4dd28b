# Failover between sites: the DNS provider, resolvers, and what it cost.
rule_files: [../../alerts/site-probe.yml, addresses.rules]
evaluation_interval: 15s
tests:
  - name: "SiteProviderCheckMisleads: fires after 2 min; b fails that check, too, c serves for another
      observer, d missing are quiet; resolves"
    interval: 15s
    input_series:
      - {series: 'ha_service_up{service="site",scope="home",instance="x"}', values: 0x16 1x40}
      - {series: 'site_check_up{check="provider",target_site="home",instance="x"}', values: 1x60}
      - {series: 'ha_service_up{service="site",scope="b",instance="x"}', values: 0x60}
      - {series: 'site_check_up{check="provider",target_site="b",instance="x"}', values: 0x60}
      - {series: 'ha_service_up{service="site",scope="c",instance="x"}', values: 0x60}
      - {series: 'ha_service_up{service="site",scope="c",instance="y"}', values: 1x60}
      - {series: 'site_check_up{check="provider",target_site="c",instance="x"}', values: 1x60}
      - {series: 'site_check_up{check="provider",target_site="d",instance="x"}', values: 1x60}
    alert_rule_test:
      - {eval_time: 105s, alertname: SiteProviderCheckMisleads}
      - eval_time: 120s
        alertname: SiteProviderCheckMisleads
        exp_alerts:
          - exp_labels: {target_site: home, severity: warning, priority: P2, component: site,
                         site: home}
            exp_annotations:
              summary: "home: does not serve users, but passes the check of the DNS provider"
      - {eval_time: 10m, alertname: SiteProviderCheckMisleads}
    promql_expr_test:
      - eval_time: 300s
        expr: 'count by (target_site) (ALERTS{alertname="SiteProviderCheckMisleads",alertstate="firing"})'
        exp_samples: [{labels: '{target_site="home"}', value: 1}]

  - name: "SiteProviderCheckMisleads: quiet for half, which serves some requests; fires for home, which serves only
      the exporter inside it, and for half once it serves none"
    interval: 15s
    input_series:
      - {series: 'sentinel_exporter_time_seconds{instance="x"}', values: 0+15x40}
      - {series: 'sentinel_exporter_time_seconds{instance="y"}', values: 0+15x40}
      - {series: 'ha_service_up{service="site",scope="cloud",instance="x"}', values: 1x40}
      - {series: 'ha_service_up{service="site",scope="half",instance="x"}', values: 0x40}
      - {series: 'site_check_up{check="provider",target_site="half",instance="x"}', values: 1x40}
      - {series: 'site_check_last_success_timestamp_seconds{check="public",target_site="half",instance="x"}', values: -10+15x20 290x19}
      - {series: 'ha_service_up{service="site",scope="home",instance="x"}', values: 0x40}
      - {series: 'site_check_up{check="provider",target_site="home",instance="x"}', values: 1x40}
      - {series: 'site_observer_info{target_site="home",instance="y"}', values: 1x40}
      - {series: 'site_check_last_success_timestamp_seconds{check="public",target_site="home",instance="y"}', values: 0+15x40}
    promql_expr_test:
      - eval_time: 5m
        expr: 'count by (target_site) (ALERTS{alertname="SiteProviderCheckMisleads"})'
        exp_samples: [{labels: '{target_site="home"}', value: 1}]
      - eval_time: 7m
        expr: 'count by (target_site) (ALERTS{alertname="SiteProviderCheckMisleads",alertstate="firing"})'
        exp_samples: [{labels: '{target_site="home"}', value: 1}, {labels: '{target_site="half"}', value: 1}]

  - name: "SiteFailoverOverdue: fires half a minute late; of two observers, one with it missing;
      resolves"
    interval: 15s
    input_series:
      - {series: 'site_failover_overdue_objective_seconds{instance="x"}', values: 30x60}
      - series: 'site_failover_expected_timestamp_seconds{target_site="home",instance="x"}'
        values: 100x16 stale
      - {series: 'site_failover_expected_timestamp_seconds{target_site="home",instance="y"}', values: _x60}
    alert_rule_test:
      - {eval_time: 120s, alertname: SiteFailoverOverdue}
      - eval_time: 135s
        alertname: SiteFailoverOverdue
        exp_alerts:
          - exp_labels: {target_site: home, severity: critical, priority: P1, component: site,
                         site: home}
            exp_annotations:
              summary: >-
                home: fails the DNS provider's check, and is still in DNS 35s after it should have
                left
      - {eval_time: 10m, alertname: SiteFailoverOverdue}

  - name: "SiteFailoverOverdue: not while no site works, nor before the provider can know that one does"
    interval: 15s
    input_series:
      - {series: 'site_failover_overdue_objective_seconds', values: 30x100}
      - {series: 'site_failover_expected_timestamp_seconds{target_site="home"}', values: 100x100}
      - {series: 'ha_service_up{service="site",scope="home"}', values: 0x100}
      - {series: 'ha_open_outage_seconds{service="site",scope="home"}', values: 0+15x100}
      - {series: 'ha_service_up{service="site",scope="cloud"}', values: 0x20 1x80}
      - {series: 'ha_open_outage_seconds{service="site",scope="cloud"}', values: 0+15x20 stale}
    promql_expr_test:
      - {eval_time: 9m, expr: 'ALERTS{alertname="SiteFailoverOverdue"}'}
      - eval_time: 12m
        expr: 'count by (target_site) (ALERTS{alertname="SiteFailoverOverdue"})'
        exp_samples: [{labels: '{target_site="home"}', value: 1}]

  - name: "SiteResolverStale: fires after 5 min; b followed, c of no clients, d missing, and one of
      another observer are quiet; resolves"
    interval: 15s
    input_series:
      - {series: 'site_resolver_info{resolver="ns",role="authoritative",instance="x"}', values: 1x60}
      - series: 'site_dns_active{record="shop.example",resolver="ns",target_site="home",instance="x"}'
        values: 0x60
      - series: 'site_dns_active{record="shop.example",resolver="ns",target_site="cloud",instance="x"}'
        values: 1x60
      - {series: 'site_resolver_info{resolver="a",role="clients",instance="x"}', values: 1x60}
      - series: 'site_dns_active{record="shop.example",resolver="a",target_site="home",instance="x"}'
        values: 1x24 0x30
      - series: 'site_dns_active{record="shop.example",resolver="a",target_site="cloud",instance="x"}'
        values: 0x24 1x30
      - {series: 'site_resolver_info{resolver="b",role="clients",instance="x"}', values: 1x60}
      - series: 'site_dns_active{record="shop.example",resolver="b",target_site="home",instance="x"}'
        values: 0x60
      - series: 'site_dns_active{record="shop.example",resolver="b",target_site="cloud",instance="x"}'
        values: 1x60
      - {series: 'site_resolver_info{resolver="c",role="other",instance="x"}', values: 1x60}
      - series: 'site_dns_active{record="shop.example",resolver="c",target_site="home",instance="x"}'
        values: 1x60
      - {series: 'site_resolver_info{resolver="d",role="clients",instance="x"}', values: 1x60}
      - {series: 'site_resolver_info{resolver="e",role="clients",instance="y"}', values: 1x60}
      - series: 'site_dns_active{record="shop.example",resolver="e",target_site="cloud",instance="y"}'
        values: 1x60
    alert_rule_test:
      - {eval_time: 285s, alertname: SiteResolverStale}
      - eval_time: 300s
        alertname: SiteResolverStale
        exp_alerts:
          - exp_labels: {resolver: a, target_site: home, severity: warning, priority: P2,
                         component: site, site: home}
            exp_annotations:
              summary: "a: still sends its clients to home"
      - {eval_time: 10m, alertname: SiteResolverStale}
    promql_expr_test:
      - eval_time: 330s
        expr: 'count by (resolver) (ALERTS{alertname="SiteResolverStale",alertstate="firing"})'
        exp_samples: [{labels: '{resolver="a"}', value: 1}]

  - name: "SiteFailoverUnexpected: fires at once and for an hour; b as before, c missing, for one of
      two observers; resolves"
    interval: 15s
    input_series:
      - {series: 'site_failovers_unexpected_total{target_site="cloud",instance="x"}', values: 0x7 1x300}
      - {series: 'site_failovers_unexpected_total{target_site="cloud",instance="y"}', values: 0x307}
      - {series: 'site_failovers_unexpected_total{target_site="b",instance="x"}', values: 3x307}
    alert_rule_test:
      - {eval_time: 105s, alertname: SiteFailoverUnexpected}
      - eval_time: 120s
        alertname: SiteFailoverUnexpected
        exp_alerts:
          - exp_labels: {target_site: cloud, severity: warning, priority: P2, component: site,
                         site: cloud}
            exp_annotations:
              summary: "cloud: became the active site without a visible reason"
      - {eval_time: 65m, alertname: SiteFailoverUnexpected}

  - name: "SiteRtoMissed: fires while an outage is open, for as long as all observers say so; one
      missing; resolves"
    interval: 15s
    input_series:
      - {series: 'ha_rto_objective_seconds{service="site",scope="all",instance="x"}', values: 300x400}
      - {series: 'ha_service_up{service="site",scope="all",instance="x"}', values: 0x30 1x60}
      - series: 'ha_open_outage_start_timestamp_seconds{service="site",scope="all",instance="x"}'
        values: 0x30 stale
      - series: 'ha_open_outage_seconds{service="site",scope="all",instance="x"}'
        values: 0+15x30 stale
      - {series: 'ha_service_up{service="site",scope="all",instance="y"}', values: 0x30 1x60}
      - series: 'ha_open_outage_start_timestamp_seconds{service="site",scope="all",instance="y"}'
        values: 10x30 stale
      - series: 'ha_open_outage_seconds{service="site",scope="all",instance="y"}'
        values: -10+15x30 stale
      - {series: 'ha_service_up{service="site",scope="home",instance="x"}', values: 1x60}
    alert_rule_test:
      - {eval_time: 300s, alertname: SiteRtoMissed}
      - eval_time: 315s
        alertname: SiteRtoMissed
        exp_alerts:
          - exp_labels: {scope: all, severity: warning, priority: P2, component: site, site: all}
            exp_annotations:
              summary: >-
                all sites: some users were without the service for at least 5m 5s, longer than the objective
      - {eval_time: 15m, alertname: SiteRtoMissed}

  - name: "SiteRtoMissed: fires for an hour after it; the observer had nothing to tell before: missing"
    interval: 15s
    input_series:
      - {series: 'ha_rto_objective_seconds{service="site",scope="all",instance="x"}', values: 300x400}
      - {series: 'ha_last_outage_low_seconds{service="site",scope="all",instance="x"}', values: _x8 400x300}
      - series: 'ha_last_outage_end_timestamp_seconds{service="site",scope="all",instance="x"}'
        values: _x8 110x300
    alert_rule_test:
      - {eval_time: 105s, alertname: SiteRtoMissed}
      - eval_time: 120s
        alertname: SiteRtoMissed
        exp_alerts:
          - exp_labels: {scope: all, severity: warning, priority: P2, component: site, site: all}
            exp_annotations:
              summary: >-
                all sites: some users were without the service for at least 6m 40s, longer than the objective
      - {eval_time: 65m, alertname: SiteRtoMissed}

  - name: "SiteRtoMissed: a shorter outage does not end it before its hour"
    interval: 1m
    input_series:
      - {series: 'ha_rto_objective_seconds{service="site",scope="all",instance="x"}', values: 300x70}
      - {series: 'ha_last_outage_low_seconds{service="site",scope="all",instance="x"}', values: _x2 400x8 20x60}
      - {series: 'ha_last_outage_high_seconds{service="site",scope="all",instance="x"}', values: _x2 405x8 25x60}
      - {series: 'ha_last_outage_end_timestamp_seconds{service="site",scope="all",instance="x"}', values: _x2 110x8 650x60}
    alert_rule_test:
      - eval_time: 55m
        alertname: SiteRtoMissed
        exp_alerts:
          - exp_labels: {scope: all, severity: warning, priority: P2, component: site, site: all}
            exp_annotations:
              summary: >-
                all sites: some users were without the service for at least 6m 40s, longer than the objective
      - {eval_time: 65m, alertname: SiteRtoMissed}

  - name: "SiteRtoMissed: an exporter that was blind shortens no outage. It saw the end only (a), was restarted (b), saw
      nothing (c), or returns while the outage lasts (d)"
    interval: 1m
    input_series:
      - {series: 'ha_rto_objective_seconds{service="site",scope="all",env="a",instance="x"}', values: 300x10}
      - {series: 'ha_rto_objective_seconds{service="site",scope="all",env="b",instance="x"}', values: 300x10}
      - {series: 'ha_rto_objective_seconds{service="site",scope="all",env="c",instance="x"}', values: 300x10}
      - {series: 'ha_rto_objective_seconds{service="site",scope="all",env="d",instance="x"}', values: 300x10}
      - {series: 'ha_last_outage_low_seconds{service="site",scope="all",env="a",instance="x"}', values: _x6 328x4}
      - {series: 'ha_last_outage_high_seconds{service="site",scope="all",env="a",instance="x"}', values: _x6 340x4}
      - {series: 'ha_last_outage_end_timestamp_seconds{service="site",scope="all",env="a",instance="x"}', values: _x6 335x4}
      - {series: 'ha_last_outage_low_seconds{service="site",scope="all",env="a",instance="y"}', values: _x6 90x4}
      - {series: 'ha_last_outage_high_seconds{service="site",scope="all",env="a",instance="y"}', values: _x6 326x4}
      - {series: 'ha_last_outage_end_timestamp_seconds{service="site",scope="all",env="a",instance="y"}', values: _x6 335x4}
      - {series: 'ha_last_outage_low_seconds{service="site",scope="all",env="b",instance="x"}', values: _x6 328x4}
      - {series: 'ha_last_outage_high_seconds{service="site",scope="all",env="b",instance="x"}', values: _x6 340x4}
      - {series: 'ha_last_outage_end_timestamp_seconds{service="site",scope="all",env="b",instance="x"}', values: _x6 335x4}
      - {series: 'ha_last_outage_low_seconds{service="site",scope="all",env="b",instance="y"}', values: _x6 113x4}
      - {series: 'ha_last_outage_end_timestamp_seconds{service="site",scope="all",env="b",instance="y"}', values: _x6 335x4}
      - {series: 'ha_last_outage_low_seconds{service="site",scope="all",env="c",instance="x"}', values: _x6 328x4}
      - {series: 'ha_last_outage_high_seconds{service="site",scope="all",env="c",instance="x"}', values: _x6 340x4}
      - {series: 'ha_last_outage_end_timestamp_seconds{service="site",scope="all",env="c",instance="x"}', values: _x6 335x4}
      - {series: 'ha_last_outage_low_seconds{service="site",scope="all",env="c",instance="y"}', values: _x6 19x4}
      - {series: 'ha_last_outage_high_seconds{service="site",scope="all",env="c",instance="y"}', values: _x6 25x4}
      - {series: 'ha_last_outage_end_timestamp_seconds{service="site",scope="all",env="c",instance="y"}', values: _x6 -600x4}
      - {series: 'ha_look_interval_seconds{service="site",scope="all",env="c",instance="y"}', values: 1x10}
      - {series: 'ha_service_up{service="site",scope="all",env="c",instance="y"}', values: 1 stale _x4 1x4}
      - {series: 'sentinel_exporter_start_time_seconds{env="c",instance="y"}', values: -9000x10}
      - {series: 'ha_service_up{service="site",scope="all",env="d",instance="x"}', values: 0x10}
      - {series: 'ha_open_outage_seconds{service="site",scope="all",env="d",instance="x"}', values: 0+60x10}
      - {series: 'ha_service_up{service="site",scope="all",env="d",instance="y"}', values: _x4 0x6}
      - {series: 'ha_open_outage_seconds{service="site",scope="all",env="d",instance="y"}', values: _x4 0+60x6}
    promql_expr_test:
      - eval_time: 7m
        expr: 'group by (env) (ALERTS{alertname="SiteRtoMissed",alertstate="firing"})'
        exp_samples: [{labels: '{env="a"}', value: 1}, {labels: '{env="b"}', value: 1},
                      {labels: '{env="c"}', value: 1}, {labels: '{env="d"}', value: 1}]

  - name: "SiteRtoMissed: quiet after the exporter that saw a short outage has gone"
    interval: 1m
    input_series:
      - {series: 'ha_rto_objective_seconds{service="site",scope="all",instance="x"}', values: 300x15}
      - {series: 'ha_last_outage_low_seconds{service="site",scope="all",instance="x"}', values: 400x15}
      - {series: 'ha_last_outage_end_timestamp_seconds{service="site",scope="all",instance="x"}', values: 0x15}
      - {series: 'ha_last_outage_low_seconds{service="site",scope="all",instance="y"}', values: 60x4 stale}
      - {series: 'ha_last_outage_end_timestamp_seconds{service="site",scope="all",instance="y"}', values: -340x4 stale}
      - {series: 'ha_last_outage_high_seconds{service="site",scope="all",instance="y"}', values: 61x4 stale}
    alert_rule_test:
      - {eval_time: 15m, alertname: SiteRtoMissed}

  - name: "SiteFailoverOverdue: quiet while the site serves its users"
    interval: 15s
    input_series:
      - {series: 'site_failover_expected_timestamp_seconds{target_site="home",instance="x"}', values: 0x40}
      - {series: 'site_failover_overdue_objective_seconds{instance="x"}', values: 30x40}
      - {series: 'ha_service_up{service="site",scope="home",instance="x"}', values: 1x40}
    alert_rule_test:
      - {eval_time: 8m, alertname: SiteFailoverOverdue}
