# Which site is active, which is down, and which page reports it. The objective of a site is 90 s.
rule_files: [../../alerts/site-probe.yml, addresses.rules]
evaluation_interval: 15s
tests:
  - name: "SiteDown: an exporter inside the site decides while none outside has a result"
    interval: 15s
    input_series:
      - {series: 'site_down_objective_seconds{env="a"}', values: 90x12}
      - {series: 'ha_active{service="site",scope="all",holder="home",env="a"}', values: 1x12}
      - {series: 'ha_service_up{service="site",scope="home",env="a"}', values: 0x12}
      - {series: 'ha_open_outage_seconds{service="site",scope="home",env="a"}', values: 0+15x12}
      - {series: 'site_observer_info{target_site="home",env="a"}', values: 1x12}
      - {series: 'site_info{target_site="cloud",role="standby",env="a"}', values: 1x12}
    promql_expr_test:
      - eval_time: 105s
        expr: 'group by (env) (ALERTS{alertname="SiteDown",alertstate="firing"})'
        exp_samples: [{labels: '{env="a"}', value: 1}]

  - name: "SitesDown: is the only page if both sites are down, and the resolvers name neither"
    interval: 15s
    input_series:
      - {series: 'site_down_objective_seconds{env="a"}', values: 90x16}
      - {series: 'site_info{target_site="home",role="preferred",env="a"}', values: 1x16}
      - {series: 'site_info{target_site="cloud",role="standby",env="a"}', values: 1x16}
      - {series: 'ha_service_up{service="site",scope="home",env="a"}', values: 0x16}
      - {series: 'ha_open_outage_seconds{service="site",scope="home",env="a"}', values: 0+15x16}
      - {series: 'ha_service_up{service="site",scope="cloud",env="a"}', values: 0x16}
      - {series: 'ha_open_outage_seconds{service="site",scope="cloud",env="a"}', values: 0+15x16}
      - {series: 'ha_service_up{service="site_path",scope="r1",env="a"}', values: 0x16}
      - {series: 'ha_open_outage_seconds{service="site_path",scope="r1",env="a"}', values: 0+15x16}
    promql_expr_test:
      - eval_time: 105s
        expr: 'group by (env) (ALERTS{alertname="SitesDown",alertstate="firing"})'
        exp_samples: [{labels: '{env="a"}', value: 1}]
      - {eval_time: 3m, expr: 'max_over_time(ALERTS{alertname=~"SiteUnreachable|SiteDown",alertstate="firing"}[180s])'}

  - name: "SitesDown: does not page again when a lost site begins to respond with errors"
    interval: 15s
    input_series:
      - {series: 'site_down_objective_seconds{env="a"}', values: 90x28}
      - {series: 'ha_active{service="site",scope="all",holder="home",env="a"}', values: 1x28}
      - {series: 'ha_service_up{service="site",scope="home",env="a"}', values: 0x28}
      - {series: 'ha_open_outage_seconds{service="site",scope="home",env="a"}', values: 0+15x28}
      - {series: 'ha_service_up{service="site",scope="cloud",env="a"}', values: 0x28}
      - {series: 'ha_open_outage_seconds{service="site",scope="cloud",env="a"}', values: 0+15x28}
      - {series: 'site_http_status_code{target_site="home",check="public",env="a"}', values: _x12 503x16}
    promql_expr_test:
      - eval_time: 6m
        expr: 'group by (env) (ALERTS{alertname="SitesDown",answers="no",alertstate="firing"})'
        exp_samples: [{labels: '{env="a"}', value: 1}]
      - {eval_time: 6m, expr: 'max_over_time(ALERTS{alertname="SitesDown",answers="yes",alertstate="firing"}[360s])'}

  - name: "SiteDown: continues if a site that responds with errors serves its users for only 90 s"
    interval: 15s
    input_series:
      - {series: 'site_down_objective_seconds{env="a"}', values: 90x36}
      - {series: 'ha_active{service="site",scope="all",holder="home",env="a"}', values: 1x36}
      - {series: 'ha_service_up{service="site",scope="cloud",env="a"}', values: 1x36}
      - {series: 'site_http_status_code{target_site="home",check="public",env="a"}', values: 503x20 200x5 503x9}
      - {series: 'ha_service_up{service="site",scope="home",env="a"}', values: 0x20 1x5 0x9}
      - {series: 'ha_open_outage_seconds{service="site",scope="home",env="a"}', values: 0+15x20 stale _x5 5+15x9}
    promql_expr_test:
      - eval_time: 465s
        expr: 'group by (env) (ALERTS{alertname="SiteDown",alertstate="firing"})'
        exp_samples: [{labels: '{env="a"}', value: 1}]

  - name: "SiteDown: a name server that lists both sites does not make the standby active, because no client asks it"
    interval: 15s
    input_series:
      - {series: 'site_down_objective_seconds{env="a"}', values: 90x16}
      - {series: 'site_info{target_site="home",role="preferred",env="a"}', values: 1x16}
      - {series: 'site_info{target_site="cloud",role="standby",env="a"}', values: 1x16}
      - {series: 'ha_service_up{service="site",scope="home",env="a"}', values: 1x16}
      - {series: 'ha_service_up{service="site",scope="cloud",env="a"}', values: 0x16}
      - {series: 'ha_open_outage_seconds{service="site",scope="cloud",env="a"}', values: 0+15x16}
      - {series: 'site_dns_active{resolver="ns1",target_site="mixed",env="a"}', values: 1x16}
      - {series: 'site_resolver_info{resolver="ns1",role="authoritative",env="a"}', values: 1x16}
    promql_expr_test:
      - {eval_time: 3m, expr: 'max_over_time(ALERTS{alertname="SiteDown",alertstate="firing"}[180s])'}

  - name: "SiteClientsNotServed: quiet while the resolver of a may still follow a site that has returned; b has no such reason"
    interval: 15s
    input_series:
      - {series: 'ha_service_up{service="site_path",scope="r1",env="a"}', values: 0x16}
      - {series: 'ha_open_outage_seconds{service="site_path",scope="r1",env="a"}', values: 0+15x16}
      - {series: 'ha_service_up{service="site_path",scope="r2",env="a"}', values: 1x16}
      - {series: 'ha_cause_info{service="site",scope="all",who="r1",cause="dns_return_awaited",env="a"}', values: 1x16}
      - {series: 'ha_service_up{service="site_path",scope="r1",env="b"}', values: 0x16}
      - {series: 'ha_open_outage_seconds{service="site_path",scope="r1",env="b"}', values: 0+15x16}
      - {series: 'ha_service_up{service="site_path",scope="r2",env="b"}', values: 1x16}
    promql_expr_test:
      - eval_time: 3m
        expr: 'group by (env) (ALERTS{alertname="SiteClientsNotServed",alertstate="firing"})'
        exp_samples: [{labels: '{env="b"}', value: 1}]

  - name: "SiteDown: the last response to an exporter whose series were never marked stale does not count for five minutes"
    interval: 15s
    input_series:
      - {series: 'site_down_objective_seconds{env="a"}', values: 90x16}
      - {series: 'ha_active{service="site",scope="all",holder="home",env="a"}', values: 1x16}
      - {series: 'ha_service_up{service="site",scope="cloud",env="a"}', values: 1x16}
      - {series: 'ha_service_up{service="site",scope="home",env="a"}', values: 1 0x15}
      - {series: 'ha_open_outage_seconds{service="site",scope="home",env="a"}', values: _ 0+15x15}
      - {series: 'site_http_status_code{target_site="home",check="public",env="a"}', values: 200 _x12}
    promql_expr_test:
      - eval_time: 135s
        expr: 'group by (env) (ALERTS{alertname="SiteDown",answers="no",alertstate="firing"})'
        exp_samples: [{labels: '{env="a"}', value: 1}]

  - name: "SiteLost: lasts for as long as SiteStandbyNotReady reports a standby that does not respond"
    interval: 15s
    input_series:
      - {series: 'ha_active{service="site",scope="all",holder="home",env="a"}', values: 1x36}
      - {series: 'ha_service_up{service="site",scope="home",env="a"}', values: 1x36}
      - {series: 'ha_service_up{service="site",scope="cloud",env="a"}', values: 0x36}
      - {series: 'ha_open_outage_seconds{service="site",scope="cloud",env="a"}', values: 0+15x36}
      - {series: 'site_check_up{target_site="cloud",check="public",env="a"}', values: 0x36}
      - {series: 'site_check_failure_info{target_site="cloud",check="public",reason="connect_timeout",env="a"}', values: 1x36}
    promql_expr_test:
      - eval_time: 8m
        expr: 'group by (env) (ALERTS{alertname="SiteStandbyNotReady",alertstate="firing"})'
        exp_samples: [{labels: '{env="a"}', value: 1}]
      - eval_time: 8m
        expr: 'group by (env) (ALERTS{alertname="SiteLost",alertstate="firing"})'
        exp_samples: [{labels: '{env="a"}', value: 1}]

  - name: "SiteLost: does not begin for a former leader's site that has always responded"
    interval: 15s
    input_series:
      - {series: 'ha_active{service="site",scope="all",holder="home",env="a"}', values: 1x12}
      - {series: 'ha_service_up{service="site",scope="cloud",env="a"}', values: 1x12}
      - {series: 'ha_service_up{service="site",scope="home",env="a"}', values: 0x12}
      - {series: 'ha_open_outage_seconds{service="site",scope="home",env="a"}', values: 0+15x12}
      - {series: 'site_http_status_code{target_site="home",check="public",env="a"}', values: 503x12}
      - {series: 'ha_cause_info{service="postgres",scope="db",who="home",cause="former_leader_site",env="a"}', values: 1x12}
    promql_expr_test:
      - {eval_time: 2m, expr: 'max_over_time(ALERTS{alertname="SiteLost",alertstate="firing"}[120s])'}

  - name: "SiteLinkDown: quiet if a lost site serves its users again a moment before its servers respond"
    interval: 15s
    input_series:
      - {series: 'ha_service_up{service="site",scope="home",env="a"}', values: 1x5 0x14 1x7}
      - {series: 'ha_open_outage_seconds{service="site",scope="home",env="a"}', values: _x6 0+15x14 stale}
      - {series: 'site_check_last_success_timestamp_seconds{target_site="home",check="public",env="a"}', values: 0+15x3 45x16 315+15x7}
      - {series: 'postgres_ha_member_up{pg_cluster="db",target_site="home",env="a"}', values: 1x3 0x17 1x6}
      - {series: 'site_check_failure_info{target_site="home",check="backend",reason="connect_timeout",env="a"}', values: _x4 1x17 stale}
    promql_expr_test:
      - {eval_time: 6m, expr: 'max_over_time(ALERTS{alertname="SiteLinkDown",alertstate="firing"}[360s])'}

  - name: "SitesDown: is the only page if the sites fail 30 s apart, and return a minute apart"
    interval: 15s
    input_series:
      - {series: 'site_down_objective_seconds{env="a"}', values: 90x32}
      - {series: 'ha_active{service="site",scope="all",holder="home",env="a"}', values: 1x32}
      - {series: 'ha_service_up{service="site",scope="home",env="a"}', values: 0x19 1x12}
      - {series: 'ha_open_outage_seconds{service="site",scope="home",env="a"}', values: 0+15x19 stale}
      - {series: 'ha_service_up{service="site",scope="cloud",env="a"}', values: 1x1 0x13 1x16}
      - {series: 'ha_open_outage_seconds{service="site",scope="cloud",env="a"}', values: _x2 0+15x13 stale}
    promql_expr_test:
      - eval_time: 150s
        expr: 'group by (env) (ALERTS{alertname="SitesDown",alertstate="firing"})'
        exp_samples: [{labels: '{env="a"}', value: 1}]
      - {eval_time: 7m, expr: 'max_over_time(ALERTS{alertname="SiteDown",alertstate="firing"}[420s])'}

  - name: "SiteStandbyNotReady: a standby that responds with errors gets five minutes, although its own exporter cannot reach its
      public address"
    interval: 15s
    input_series:
      - {series: 'ha_active{service="site",scope="all",holder="home",env="a"}', values: 1x24}
      - {series: 'ha_service_up{service="site",scope="home",env="a"}', values: 1x24}
      - {series: 'ha_service_up{service="site",scope="cloud",env="a"}', values: 0x24}
      - {series: 'ha_open_outage_seconds{service="site",scope="cloud",env="a"}', values: 0+15x24}
      - {series: 'site_check_up{target_site="cloud",check="public",env="a"}', values: 0x24}
      - {series: 'site_check_failure_info{target_site="cloud",check="public",reason="status",env="a"}', values: 1x24}
      - {series: 'site_check_up{target_site="cloud",check="public",instance="cloud",env="a"}', values: 0x24}
      - {series: 'site_check_failure_info{target_site="cloud",check="public",reason="connect_timeout",instance="cloud",env="a"}', values: 1x24}
      - {series: 'site_observer_info{target_site="cloud",instance="cloud",env="a"}', values: 1x24}
    promql_expr_test:
      - {eval_time: 4m, expr: 'ALERTS{alertname="SiteStandbyNotReady",alertstate="firing"}'}
      - eval_time: 5m
        expr: 'group by (env) (ALERTS{alertname="SiteStandbyNotReady",alertstate="firing"})'
        exp_samples: [{labels: '{env="a"}', value: 1}]

  - name: "SiteUnreachable: is not explained by the standby's outage (a), by one that only one exporter sees of the site (b) or of
      PostgreSQL (c), or by a promotion that is over (d)"
    interval: 15s
    input_series:
      - {series: 'ha_active{service="site",scope="all",holder="home",env="a"}', values: 1x12}
      - {series: 'ha_service_up{service="site",scope="home",env="a"}', values: 1x12}
      - {series: 'ha_service_up{service="site_path",scope="r1",env="a"}', values: 1x3 0x8}
      - {series: 'ha_open_outage_seconds{service="site_path",scope="r1",env="a"}', values: _x4 0+15x8}
      - {series: 'ha_service_up{service="site",scope="cloud",env="a"}', values: 1x3 0x8}
      - {series: 'ha_open_outage_seconds{service="site",scope="cloud",env="a"}', values: _x4 0+15x8}
      - {series: 'ha_active{service="site",scope="all",holder="home",env="b"}', values: 1x12}
      - {series: 'ha_service_up{service="site",scope="home",env="b"}', values: 1x12}
      - {series: 'ha_service_up{service="site_path",scope="r1",env="b"}', values: 1x3 0x8}
      - {series: 'ha_open_outage_seconds{service="site_path",scope="r1",env="b"}', values: _x4 0+15x8}
      - {series: 'ha_service_up{service="site",scope="home",instance="x",env="b"}', values: 1x3 0x8}
      - {series: 'ha_open_outage_seconds{service="site",scope="home",instance="x",env="b"}', values: _x4 0+15x8}
      - {series: 'ha_active{service="site",scope="all",holder="home",env="c"}', values: 1x12}
      - {series: 'ha_service_up{service="site",scope="home",env="c"}', values: 1x12}
      - {series: 'ha_service_up{service="site_path",scope="r1",env="c"}', values: 1x3 0x8}
      - {series: 'ha_open_outage_seconds{service="site_path",scope="r1",env="c"}', values: _x4 0+15x8}
      - {series: 'ha_service_up{service="postgres",scope="db",env="c"}', values: 1x12}
      - {series: 'ha_rto_objective_seconds{service="postgres",scope="db",env="c"}', values: 120x12}
      - {series: 'ha_service_up{service="postgres",scope="db",instance="x",env="c"}', values: 1x3 0x8}
      - {series: 'ha_open_outage_seconds{service="postgres",scope="db",instance="x",env="c"}', values: _x4 0+15x8}
      - {series: 'ha_active{service="site",scope="all",holder="home",env="d"}', values: 1x12}
      - {series: 'ha_service_up{service="site",scope="home",env="d"}', values: 1x12}
      - {series: 'ha_service_up{service="site_path",scope="r1",env="d"}', values: 1x3 0x8}
      - {series: 'ha_open_outage_seconds{service="site_path",scope="r1",env="d"}', values: _x4 0+15x8}
      - {series: 'ha_service_up{service="postgres",scope="db",env="d"}', values: 1x12}
      - {series: 'ha_rto_objective_seconds{service="postgres",scope="db",env="d"}', values: 120x12}
      - {series: 'ALERTS{alertname="PostgresPromoteByHand",alertstate="firing",scope="db",env="d"}', values: 1x12}
      - {series: 'ALERTS_FOR_STATE{alertname="PostgresPromoteByHand",scope="db",env="d"}', values: 0x12}
    promql_expr_test:
      - eval_time: 2m
        expr: 'group by (env) (ALERTS{alertname="SiteUnreachable",alertstate="firing"})'
        exp_samples:
          - {labels: '{env="a"}', value: 1}
          - {labels: '{env="b"}', value: 1}
          - {labels: '{env="c"}', value: 1}
          - {labels: '{env="d"}', value: 1}

  - name: "SiteUnreachable: SiteDown is the only page while a resolver has cached the lost site (a), a CDN passes its provider's
      check (b), or it responds again and fails that check (c)"
    interval: 15s
    input_series:
      - {series: 'site_down_objective_seconds{env="a"}', values: 90x24}
      - {series: 'ha_service_up{service="site",scope="cloud",env="a"}', values: 1x24}
      - {series: 'ha_service_up{service="site",scope="home",env="a"}', values: 0x24}
      - {series: 'ha_open_outage_seconds{service="site",scope="home",env="a"}', values: 0+15x24}
      - {series: 'ha_service_up{service="site_path",scope="r1",env="a"}', values: 0x24}
      - {series: 'ha_open_outage_seconds{service="site_path",scope="r1",env="a"}', values: 0+15x24}
      - {series: 'ha_active{service="site",scope="all",holder="home",env="a"}', values: 1x3 stale}
      - {series: 'ha_active{service="site",scope="all",holder="cloud",env="a"}', values: _x4 1x20}
      - {series: 'site_dns_active{resolver="r1",target_site="home",env="a"}', values: 1x24}
      - {series: 'site_down_objective_seconds{env="b"}', values: 90x24}
      - {series: 'ha_service_up{service="site",scope="cloud",env="b"}', values: 1x24}
      - {series: 'ha_service_up{service="site",scope="home",env="b"}', values: 0x24}
      - {series: 'ha_open_outage_seconds{service="site",scope="home",env="b"}', values: 0+15x24}
      - {series: 'ha_service_up{service="site_path",scope="r1",env="b"}', values: 0x24}
      - {series: 'ha_open_outage_seconds{service="site_path",scope="r1",env="b"}', values: 0+15x24}
      - {series: 'ha_active{service="site",scope="all",holder="home",env="b"}', values: 1x24}
      - {series: 'site_check_up{target_site="home",check="provider",env="b"}', values: 1x24}
      - {series: 'site_down_objective_seconds{env="c"}', values: 90x24}
      - {series: 'ha_service_up{service="site",scope="cloud",env="c"}', values: 1x24}
      - {series: 'ha_service_up{service="site",scope="home",env="c"}', values: 0x24}
      - {series: 'ha_open_outage_seconds{service="site",scope="home",env="c"}', values: 0+15x24}
      - {series: 'ha_service_up{service="site_path",scope="r1",env="c"}', values: 0x24}
      - {series: 'ha_open_outage_seconds{service="site_path",scope="r1",env="c"}', values: 0+15x24}
      - {series: 'ha_active{service="site",scope="all",holder="home",env="c"}', values: 1x24}
      - {series: 'site_check_up{target_site="home",check="provider",env="c"}', values: 0x24}
      - {series: 'site_http_status_code{target_site="home",check="public",env="c"}', values: _x12 503x12}
    promql_expr_test:
      - eval_time: 105s
        expr: 'group by (env) (ALERTS{alertname="SiteDown",alertstate="firing"})'
        exp_samples: [{labels: '{env="a"}', value: 1}, {labels: '{env="b"}', value: 1}, {labels: '{env="c"}', value: 1}]
      - {eval_time: 5m, expr: 'max_over_time(ALERTS{alertname="SiteUnreachable",alertstate="firing"}[300s])'}

  - name: "SiteClientsNotServed: a name server that keeps the failed site pages (a), unlike a cache that has yet to expire (b)"
    interval: 15s
    input_series:
      - {series: 'ha_service_up{service="site",scope="home",env="a"}', values: 0x12}
      - {series: 'ha_open_outage_seconds{service="site",scope="home",env="a"}', values: 0+15x12}
      - {series: 'ha_service_up{service="site_path",scope="r1",env="a"}', values: 1x12}
      - {series: 'ha_service_up{service="site_path",scope="ns1",env="a"}', values: 0x12}
      - {series: 'ha_open_outage_seconds{service="site_path",scope="ns1",env="a"}', values: 0+15x12}
      - {series: 'site_dns_active{resolver="ns1",target_site="home",env="a"}', values: 1x12}
      - {series: 'ha_cause_info{service="site",scope="all",who="ns1",cause="name_server_keeps_failed_site",env="a"}', values: 1x12}
      - {series: 'ha_service_up{service="site",scope="home",env="b"}', values: 0x12}
      - {series: 'ha_open_outage_seconds{service="site",scope="home",env="b"}', values: 0+15x12}
      - {series: 'ha_service_up{service="site_path",scope="r1",env="b"}', values: 1x12}
      - {series: 'ha_service_up{service="site_path",scope="ns1",env="b"}', values: 0x12}
      - {series: 'ha_open_outage_seconds{service="site_path",scope="ns1",env="b"}', values: 0+15x12}
      - {series: 'site_dns_active{resolver="ns1",target_site="home",env="b"}', values: 1x12}
    promql_expr_test:
      - eval_time: 2m
        expr: 'group by (env) (ALERTS{alertname="SiteClientsNotServed",alertstate="firing"})'
        exp_samples: [{labels: '{env="a"}', value: 1}]

  - name: "SiteCheckDown: waits for a restart of PostgreSQL (a), but not for an outage that only one exporter sees (b)"
    interval: 15s
    input_series:
      - {series: 'site_check_up{target_site="home",check="shop",env="a"}', values: 0x12}
      - {series: 'site_check_pages{target_site="home",check="shop",env="a"}', values: 1x12}
      - {series: 'ha_service_up{service="postgres",scope="db",env="a"}', values: 0x12}
      - {series: 'ha_open_outage_seconds{service="postgres",scope="db",env="a"}', values: 0+15x12}
      - {series: 'ha_rto_objective_seconds{service="postgres",scope="db",env="a"}', values: 120x12}
      - {series: 'ha_cause_info{service="postgres",scope="db",cause="shut_down",env="a"}', values: 1x12}
      - {series: 'site_check_up{target_site="home",check="shop",env="b"}', values: 0x12}
      - {series: 'site_check_pages{target_site="home",check="shop",env="b"}', values: 1x12}
      - {series: 'ha_service_up{service="postgres",scope="db",env="b"}', values: 1x12}
      - {series: 'ha_rto_objective_seconds{service="postgres",scope="db",env="b"}', values: 120x12}
      - {series: 'ha_service_up{service="postgres",scope="db",instance="x",env="b"}', values: 0x12}
      - {series: 'ha_open_outage_seconds{service="postgres",scope="db",instance="x",env="b"}', values: 0+15x12}
      - {series: 'ha_rto_objective_seconds{service="postgres",scope="db",instance="x",env="b"}', values: 120x12}
    promql_expr_test:
      - eval_time: 2m
        expr: 'group by (env) (ALERTS{alertname="SiteCheckDown",alertstate="firing"})'
        exp_samples: [{labels: '{env="b"}', value: 1}]

  - name: "SiteDown: a site that was down before this Prometheus started gets 75 s from its first response"
    interval: 15s
    input_series:
      - {series: 'site_down_objective_seconds{env="a"}', values: 90x12}
      - {series: 'ha_active{service="site",scope="all",holder="home",env="a"}', values: 1x12}
      - {series: 'ha_service_up{service="site",scope="cloud",env="a"}', values: 1x12}
      - {series: 'ha_service_up{service="site",scope="home",env="a"}', values: 0x12}
      - {series: 'ha_open_outage_seconds{service="site",scope="home",env="a"}', values: 600+15x12}
      - {series: 'site_http_status_code{target_site="home",check="public",env="a"}', values: _x3 503x9}
    promql_expr_test:
      - {eval_time: 105s, expr: 'ALERTS{alertname="SiteDown",alertstate="firing"}'}
      - eval_time: 2m
        expr: 'group by (env) (ALERTS{alertname="SiteDown",alertstate="firing"})'
        exp_samples: [{labels: '{env="a"}', value: 1}]
