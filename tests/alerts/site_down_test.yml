# Evidence: sites that do not serve the public name.
rule_files: [../../alerts/site-probe.yml, addresses.rules]
evaluation_interval: 15s
tests:
  - name: "SitesDown: fires when both have been down for longer than the objective; resolves"
    interval: 15s
    input_series:
      - {series: 'site_down_objective_seconds{instance="x"}', values: 15x60}
      - {series: 'ha_service_up{service="site",scope="home",instance="x"}', values: 1x3 0x16 1x40}
      - series: 'ha_open_outage_start_timestamp_seconds{service="site",scope="home",instance="x"}'
        values: _x4 50x16 stale
      - series: 'ha_open_outage_seconds{service="site",scope="home",instance="x"}'
        values: _x4 10+15x16 stale
      - {series: 'ha_service_up{service="site",scope="cloud",instance="x"}', values: 1x3 0x16 1x40}
      - series: 'ha_open_outage_start_timestamp_seconds{service="site",scope="cloud",instance="x"}'
        values: _x4 50x16 stale
      - series: 'ha_open_outage_seconds{service="site",scope="cloud",instance="x"}'
        values: _x4 10+15x16 stale
    alert_rule_test:
      - {eval_time: 60s, alertname: SitesDown}
      - eval_time: 75s
        alertname: SitesDown
        exp_alerts:
          - exp_labels: {severity: critical, priority: P0, component: site, site: all,
                         answers: "no"}
            exp_annotations:
              summary: "No site serves the public name: cloud home"
      - {eval_time: 10m, alertname: SitesDown}

  - name: "SitesDown: another observer sees one of them well, or has it missing"
    interval: 15s
    input_series:
      - {series: 'site_down_objective_seconds{instance="x"}', values: 15x60}
      - {series: 'ha_service_up{service="site",scope="home",instance="x"}', values: 1x3 0x16 1x40}
      - series: 'ha_open_outage_start_timestamp_seconds{service="site",scope="home",instance="x"}'
        values: _x4 50x16 stale
      - series: 'ha_open_outage_seconds{service="site",scope="home",instance="x"}'
        values: _x4 10+15x16 stale
      - {series: 'ha_service_up{service="site",scope="cloud",instance="x"}', values: 1x3 0x16 1x40}
      - series: 'ha_open_outage_start_timestamp_seconds{service="site",scope="cloud",instance="x"}'
        values: _x4 50x16 stale
      - series: 'ha_open_outage_seconds{service="site",scope="cloud",instance="x"}'
        values: _x4 10+15x16 stale
      - {series: 'ha_service_up{service="site",scope="cloud",instance="y"}', values: 1x12 stale}
    alert_rule_test:
      - {eval_time: 180s, alertname: SitesDown}
      - eval_time: 300s
        alertname: SitesDown
        exp_alerts:
          - exp_labels: {severity: critical, priority: P0, component: site, site: all,
                         answers: "no"}
            exp_annotations:
              summary: "No site serves the public name: cloud home"
      - {eval_time: 10m, alertname: SitesDown}

  - name: "SitesDown: not while a site is unknown; in a only the standby is down, and in b the active site"
    interval: 15s
    input_series:
      - {series: 'site_down_objective_seconds{env="a"}', values: 15x60}
      - {series: 'site_info{env="a",target_site="home",role="preferred"}', values: 1x60}
      - {series: 'site_info{env="a",target_site="cloud",role="standby"}', values: 1x60}
      - {series: 'ha_service_up{env="a",service="site",scope="cloud"}', values: 0x60}
      - {series: 'ha_open_outage_seconds{env="a",service="site",scope="cloud"}', values: 0+15x60}
      - {series: 'site_down_objective_seconds{env="b"}', values: 15x60}
      - {series: 'site_info{env="b",target_site="home",role="preferred"}', values: 1x60}
      - {series: 'site_info{env="b",target_site="cloud",role="standby"}', values: 1x60}
      - {series: 'ha_service_up{env="b",service="site",scope="home"}', values: 0x60}
      - {series: 'ha_open_outage_seconds{env="b",service="site",scope="home"}', values: 0+15x60}
    promql_expr_test:
      - eval_time: 4m
        expr: 'count by (env, alertname) (ALERTS{alertname=~"SitesDown|SiteDown|SiteStandbyNotReady"})'
        exp_samples:
          - {labels: '{env="a",alertname="SiteStandbyNotReady"}', value: 1}
          - {labels: '{env="b",alertname="SiteDown"}', value: 1}

  - name: "SitesDown: sites that answer have longer: their database may fail over"
    interval: 15s
    input_series:
      - {series: 'site_down_objective_seconds', values: 15x60}
      - {series: 'ha_service_up{service="site",scope="home"}', values: 0x60}
      - {series: 'ha_open_outage_start_timestamp_seconds{service="site",scope="home"}', values: 0x60}
      - {series: 'ha_open_outage_seconds{service="site",scope="home"}', values: 0+15x60}
      - {series: 'ha_service_up{service="site",scope="cloud"}', values: 0x60}
      - {series: 'ha_open_outage_start_timestamp_seconds{service="site",scope="cloud"}', values: 0x60}
      - {series: 'ha_open_outage_seconds{service="site",scope="cloud"}', values: 0+15x60}
      - {series: 'site_http_status_code{check="public",target_site="cloud"}', values: 503x60}
    promql_expr_test:
      - {eval_time: 90s, expr: 'ALERTS{alertname="SitesDown",alertstate="firing"}'}
      - eval_time: 105s
        expr: 'count by (answers) (ALERTS{alertname="SitesDown",alertstate="firing"})'
        exp_samples: [{labels: '{answers="yes"}', value: 1}]

  - name: "SiteDown: fires when users are sent there; b a standby, c missing here, d seen well by
      another observer are quiet; resolves"
    interval: 15s
    input_series:
      - {series: 'site_down_objective_seconds{instance="x"}', values: 15x60}
      - {series: 'ha_active{service="site",scope="all",holder="home",instance="x"}', values: 1x60}
      - {series: 'ha_active{service="site",scope="all",holder="b",instance="x"}', values: 0x60}
      - {series: 'ha_service_up{service="site",scope="home",instance="x"}', values: 1x3 0x16 1x40}
      - series: 'ha_open_outage_start_timestamp_seconds{service="site",scope="home",instance="x"}'
        values: _x4 50x16 stale
      - series: 'ha_open_outage_seconds{service="site",scope="home",instance="x"}'
        values: _x4 10+15x16 stale
      - {series: 'ha_service_up{service="site",scope="b",instance="x"}', values: 1x3 0x16 1x40}
      - series: 'ha_open_outage_start_timestamp_seconds{service="site",scope="b",instance="x"}'
        values: _x4 50x16 stale
      - series: 'ha_open_outage_seconds{service="site",scope="b",instance="x"}'
        values: _x4 10+15x16 stale
      - {series: 'ha_service_up{service="site",scope="c",instance="y"}', values: 1x60}
      - {series: 'ha_active{service="site",scope="all",holder="d",instance="y"}', values: 1x60}
      - {series: 'ha_service_up{service="site",scope="d",instance="x"}', values: 1x3 0x16 1x40}
      - series: 'ha_open_outage_start_timestamp_seconds{service="site",scope="d",instance="x"}'
        values: _x4 50x16 stale
      - series: 'ha_open_outage_seconds{service="site",scope="d",instance="x"}'
        values: _x4 10+15x16 stale
      - {series: 'ha_service_up{service="site",scope="d",instance="y"}', values: 1x60}
    alert_rule_test:
      - {eval_time: 60s, alertname: SiteDown}
      - eval_time: 75s
        alertname: SiteDown
        exp_alerts:
          - exp_labels: {target_site: home, severity: critical, priority: P0, component: site,
                         site: home, answers: "no"}
            exp_annotations:
              summary: "home: down for 25s, and users are sent there"
      - {eval_time: 10m, alertname: SiteDown}

  - name: "SiteDown: of the sites that DNS names at once each is one to which users are sent"
    interval: 15s
    input_series:
      - {series: 'site_down_objective_seconds{instance="x"}', values: 15x60}
      - {series: 'site_info{target_site="home",role="preferred",instance="x"}', values: 1x60}
      - {series: 'site_info{target_site="cloud",role="standby",instance="x"}', values: 1x60}
      - {series: 'site_resolver_info{resolver="a",role="clients",instance="x"}', values: 1x60}
      - {series: 'site_dns_active{record="shop.example",resolver="a",target_site="mixed",instance="x"}', values: 1x60}
      - {series: 'ha_active{service="site",scope="all",holder="home",instance="x"}', values: 0x60}
      - {series: 'ha_active{service="site",scope="all",holder="cloud",instance="x"}', values: 0x60}
      - {series: 'ha_service_up{service="site",scope="home",instance="x"}', values: 1x60}
      - {series: 'ha_service_up{service="site",scope="cloud",instance="x"}', values: 1x3 0x60}
      - {series: 'ha_open_outage_seconds{service="site",scope="cloud",instance="x"}', values: _x4 10+15x60}
    promql_expr_test:
      - eval_time: 9m
        expr: 'count by (alertname, target_site) (ALERTS{alertname=~"SiteDown|SiteStandbyNotReady"})'
        exp_samples: [{labels: '{alertname="SiteDown",target_site="cloud"}', value: 1}]

  - name: "SiteDown: where one resolver names both sites, and most lead to one, the other is a standby"
    interval: 15s
    input_series:
      - {series: 'site_down_objective_seconds{instance="x"}', values: 15x60}
      - {series: 'site_info{target_site="home",role="preferred",instance="x"}', values: 1x60}
      - {series: 'site_info{target_site="cloud",role="standby",instance="x"}', values: 1x60}
      - {series: 'site_resolver_info{resolver="a",role="clients",instance="x"}', values: 1x60}
      - {series: 'site_dns_active{record="shop.example",resolver="a",target_site="mixed",instance="x"}', values: 1x60}
      - {series: 'ha_active{service="site",scope="all",holder="home",instance="x"}', values: 1x60}
      - {series: 'ha_active{service="site",scope="all",holder="cloud",instance="x"}', values: 0x60}
      - {series: 'ha_service_up{service="site",scope="home",instance="x"}', values: 1x60}
      - {series: 'ha_service_up{service="site",scope="cloud",instance="x"}', values: 1x3 0x60}
      - {series: 'ha_open_outage_seconds{service="site",scope="cloud",instance="x"}', values: _x4 10+15x60}
    promql_expr_test:
      - {eval_time: 9m, expr: 'ALERTS{alertname="SiteDown"}'}

  - name: "SiteDown: where users were sent by an exporter that is gone does not count"
    interval: 15s
    input_series:
      - {series: 'site_down_objective_seconds{instance="y"}', values: 15x60}
      - {series: 'site_info{target_site="home",role="preferred",instance="y"}', values: 1x60}
      - {series: 'site_info{target_site="cloud",role="standby",instance="y"}', values: 1x60}
      - {series: 'ha_active{service="site",scope="all",holder="home",instance="x"}', values: 1x8}
      - {series: 'ha_active{service="site",scope="all",holder="home",instance="y"}', values: 0x60}
      - {series: 'ha_active{service="site",scope="all",holder="cloud",instance="y"}', values: 1x60}
      - {series: 'ha_service_up{service="site",scope="home",instance="y"}', values: 1x15 0x60}
      - {series: 'ha_service_up{service="site",scope="cloud",instance="y"}', values: 1x60}
      - {series: 'ha_open_outage_seconds{service="site",scope="home",instance="y"}', values: _x16 20+15x60}
    promql_expr_test:
      - {eval_time: 6m, expr: 'ALERTS{alertname="SiteDown"}'}

  - name: "SiteDown: an observer inside sees it work: that counts only while one outside is missing"
    interval: 15s
    input_series:
      - {series: 'site_down_objective_seconds{instance="x"}', values: 15x60}
      - {series: 'ha_active{service="site",scope="all",holder="home",instance="x"}', values: 1x60}
      - {series: 'ha_service_up{service="site",scope="cloud",instance="x"}', values: 1x60}
      - {series: 'ha_service_up{service="site",scope="home",instance="in"}', values: 1x60}
      - {series: 'site_observer_info{target_site="home",instance="in"}', values: 1x60}
      - {series: 'ha_service_up{service="site",scope="home",instance="x"}', values: _x8 0x16 1x40}
      - series: 'ha_open_outage_start_timestamp_seconds{service="site",scope="home",instance="x"}'
        values: _x8 60x16 stale
      - series: 'ha_open_outage_seconds{service="site",scope="home",instance="x"}'
        values: _x8 60+15x16 stale
    alert_rule_test:
      - {eval_time: 105s, alertname: SiteDown}
      - eval_time: 120s
        alertname: SiteDown
        exp_alerts:
          - exp_labels: {target_site: home, severity: critical, priority: P0, component: site,
                         site: home, answers: "no"}
            exp_annotations:
              summary: "home: down for 1m 0s, and users are sent there"
      - {eval_time: 12m, alertname: SiteDown}

  - name: "SiteDown: lasts though DNS leads elsewhere after two minutes, and SiteStandbyNotReady adds nothing;
      the site answers a check, and passes that of the provider; resolves"
    interval: 15s
    input_series:
      - {series: 'site_down_objective_seconds{instance="x"}', values: 15x80}
      - {series: 'ha_active{service="site",scope="all",holder="home",instance="x"}', values: 1x11 0x70}
      - {series: 'ha_active{service="site",scope="all",holder="cloud",instance="x"}', values: 0x11 1x70}
      - {series: 'ha_service_up{service="site",scope="cloud",instance="x"}', values: 1x80}
      - {series: 'ha_service_up{service="site",scope="home",instance="x"}', values: 1x3 0x36 1x40}
      - series: 'ha_open_outage_start_timestamp_seconds{service="site",scope="home",instance="x"}'
        values: _x4 50x36 stale
      - series: 'ha_open_outage_seconds{service="site",scope="home",instance="x"}'
        values: _x4 10+15x36 stale
      - {series: 'site_check_up{check="public",target_site="home",instance="x"}', values: 1x3 0x36 1x40}
      - {series: 'site_check_up{check="provider",target_site="home",instance="x"}', values: 1x80}
      - {series: 'site_http_status_code{check="public",target_site="home",instance="x"}', values: 200x3 503x36 200x40}
      - series: 'ha_cause_info{service="site",scope="home",who="home",cause="status",is="answers with an HTTP status that is not expected",instance="x"}'
        values: _x4 1x36 stale
    alert_rule_test:
      - {eval_time: 135s, alertname: SiteDown}
      - eval_time: 150s
        alertname: SiteDown
        exp_alerts:
          - exp_labels: {target_site: home, severity: critical, priority: P0, component: site, site: home,
                         answers: "yes"}
            exp_annotations:
              summary: "home: down for 1m 40s (answers with an HTTP status that is not expected), and users are sent there"
              description: >-
                The site still passes the DNS provider's check, so the provider will not fail over. The runbook says when
                to move DNS manually.
                Users were sent to this site when it stopped serving the public name. If another site is up, the DNS provider
                should fail over, and users follow as their caches expire. The alert lasts until this site is up again.
                Check that DNS moves the users, and that the database accepts writes.
      - eval_time: 9m
        alertname: SiteDown
        exp_alerts:
          - exp_labels: {target_site: home, severity: critical, priority: P0, component: site, site: home,
                         answers: "yes"}
            exp_annotations:
              summary: "home: down for 8m 10s (answers with an HTTP status that is not expected), users are sent elsewhere"
      - {eval_time: 9m, alertname: SiteStandbyNotReady}
      - {eval_time: 13m, alertname: SiteDown}

  - name: "SiteFailoverAwaited: home is lost with its users, until its objective has passed; b answers, c is a
      standby, d works for another observer, e missing are quiet; resolves"
    interval: 15s
    input_series:
      - {series: 'ha_rto_objective_seconds{service="site",scope="all",instance="x"}', values: 120x80}
      - {series: 'ha_active{service="site",scope="all",holder="home",instance="x"}', values: 1x5 0x70}
      - {series: 'ha_service_up{service="site",scope="home",instance="x"}', values: 1x3 0x76}
      - series: 'ha_open_outage_start_timestamp_seconds{service="site",scope="home",instance="x"}'
        values: _x4 45x76
      - series: 'ha_open_outage_seconds{service="site",scope="home",instance="x"}'
        values: _x4 15+15x76
      - series: 'site_check_last_success_timestamp_seconds{check="ssh",target_site="home",instance="x"}'
        values: 0 15 30 46x77
      - {series: 'ha_active{service="site",scope="all",holder="b",instance="x"}', values: 1x80}
      - {series: 'ha_service_up{service="site",scope="b",instance="x"}', values: 1x3 0x76}
      - series: 'ha_open_outage_start_timestamp_seconds{service="site",scope="b",instance="x"}'
        values: _x4 45x76
      - series: 'ha_open_outage_seconds{service="site",scope="b",instance="x"}'
        values: _x4 15+15x76
      - {series: 'site_http_status_code{check="public",target_site="b",instance="x"}', values: 200x3 503x76}
      - {series: 'ha_service_up{service="site",scope="c",instance="x"}', values: 1x3 0x76}
      - series: 'ha_open_outage_start_timestamp_seconds{service="site",scope="c",instance="x"}'
        values: _x4 45x76
      - series: 'ha_open_outage_seconds{service="site",scope="c",instance="x"}'
        values: _x4 15+15x76
      - {series: 'ha_active{service="site",scope="all",holder="d",instance="x"}', values: 1x80}
      - {series: 'ha_service_up{service="site",scope="d",instance="x"}', values: 1x3 0x76}
      - series: 'ha_open_outage_start_timestamp_seconds{service="site",scope="d",instance="x"}'
        values: _x4 45x76
      - series: 'ha_open_outage_seconds{service="site",scope="d",instance="x"}'
        values: _x4 15+15x76
      - {series: 'ha_service_up{service="site",scope="d",instance="y"}', values: 1x80}
      - {series: 'ha_active{service="site",scope="all",holder="e",instance="x"}', values: 1x80}
    alert_rule_test:
      - {eval_time: 45s, alertname: SiteFailoverAwaited}
      - eval_time: 150s
        alertname: SiteFailoverAwaited
        exp_alerts:
          - exp_labels: {target_site: home, severity: none, priority: none, component: site, site: home}
            exp_annotations:
              summary: "home: unreachable for 1m 45s, a failover is expected"
      - {eval_time: 4m, alertname: SiteFailoverAwaited}
    promql_expr_test:
      - eval_time: 165s
        expr: 'count by (target_site) (ALERTS{alertname="SiteFailoverAwaited",alertstate="firing"})'
        exp_samples: [{labels: '{target_site="home"}', value: 1}]

  - name: "SiteFailoverAwaited: one that answers again awaits none"
    interval: 15s
    input_series:
      - {series: 'ha_rto_objective_seconds{service="site",scope="all"}', values: 600x80}
      - {series: 'ha_active{service="site",scope="all",holder="home"}', values: 1x80}
      - {series: 'ha_service_up{service="site",scope="home"}', values: 0x80}
      - {series: 'ha_open_outage_start_timestamp_seconds{service="site",scope="home"}', values: 0x80}
      - {series: 'ha_open_outage_seconds{service="site",scope="home"}', values: 0+15x80}
      - {series: 'site_check_last_success_timestamp_seconds{check="ssh",target_site="home"}', values: 10x7 120x70}
    promql_expr_test:
      - eval_time: 90s
        expr: 'count by (target_site) (ALERTS{alertname="SiteFailoverAwaited",alertstate="firing"})'
        exp_samples: [{labels: '{target_site="home"}', value: 1}]
      - {eval_time: 4m, expr: 'ALERTS{alertname="SiteFailoverAwaited",alertstate="firing"}'}

  - name: "SitesDown: ends once a site serves, and SiteDown then reports the other until it is back"
    interval: 15s
    input_series:
      - {series: 'site_down_objective_seconds', values: 15x80}
      - {series: 'ha_active{service="site",scope="all",holder="home"}', values: 1x80}
      - {series: 'ha_service_up{service="site",scope="home"}', values: 0x40 1x40}
      - {series: 'ha_open_outage_seconds{service="site",scope="home"}', values: 0+15x40 stale}
      - {series: 'ha_service_up{service="site",scope="cloud"}', values: 0x10 1x70}
      - {series: 'ha_open_outage_seconds{service="site",scope="cloud"}', values: 0+15x10 stale}
    promql_expr_test:
      - eval_time: 2m
        expr: 'count by (alertname, answers) (ALERTS{alertname=~"SitesDown|SiteDown|SiteStandbyNotReady"})'
        exp_samples: [{labels: '{alertname="SitesDown",answers="no"}', value: 1}]
      - eval_time: 6m
        expr: 'count by (alertname, answers) (ALERTS{alertname=~"SitesDown|SiteDown|SiteStandbyNotReady"})'
        exp_samples: [{labels: '{alertname="SiteDown",answers="no"}', value: 1}]
      - {eval_time: 13m, expr: 'count by (alertname, answers) (ALERTS{alertname=~"SitesDown|SiteDown|SiteStandbyNotReady"})'}

  - name: "SiteDown: a lost site that answers again, and does not work, is the same alert"
    interval: 15s
    input_series:
      - {series: 'site_down_objective_seconds', values: 15x80}
      - {series: 'ha_active{service="site",scope="all",holder="home"}', values: 1x80}
      - {series: 'ha_service_up{service="site",scope="cloud"}', values: 1x80}
      - {series: 'ha_service_up{service="site",scope="home"}', values: 0x60 1x20}
      - {series: 'ha_open_outage_seconds{service="site",scope="home"}', values: 0+15x60 stale}
      - {series: 'site_http_status_code{check="public",target_site="home"}', values: _x10 503x50 200x20}
    promql_expr_test:
      - eval_time: 10m
        expr: 'count by (answers) (ALERTS{alertname="SiteDown"})'
        exp_samples: [{labels: '{answers="no"}', value: 1}]
      - eval_time: 4m
        expr: 'count by (answers) (ALERTS{alertname="SiteDown"})'
        exp_samples: [{labels: '{answers="no"}', value: 1}]

  - name: "SiteLost: fires; b has a PostgreSQL that answers, c an etcd, d a Redis, e is a standby, f works for another observer,
      g is missing; resolves"
    interval: 15s
    input_series:
      - {series: 'ha_active{service="site",scope="all",holder="home",instance="x"}', values: 1x60}
      - {series: 'ha_service_up{service="site",scope="home",instance="x"}', values: 1x3 0x16 1x40}
      - {series: 'ha_open_outage_seconds{service="site",scope="home",instance="x"}', values: _x4 10+15x16 stale}
      - {series: 'ha_active{service="site",scope="all",holder="b",instance="x"}', values: 1x60}
      - {series: 'ha_service_up{service="site",scope="b",instance="x"}', values: 1x3 0x16 1x40}
      - {series: 'ha_open_outage_seconds{service="site",scope="b",instance="x"}', values: _x4 10+15x16 stale}
      - {series: 'ha_active{service="site",scope="all",holder="c",instance="x"}', values: 1x60}
      - {series: 'ha_service_up{service="site",scope="c",instance="x"}', values: 1x3 0x16 1x40}
      - {series: 'ha_open_outage_seconds{service="site",scope="c",instance="x"}', values: _x4 10+15x16 stale}
      - {series: 'ha_active{service="site",scope="all",holder="d",instance="x"}', values: 1x60}
      - {series: 'ha_service_up{service="site",scope="d",instance="x"}', values: 1x3 0x16 1x40}
      - {series: 'ha_open_outage_seconds{service="site",scope="d",instance="x"}', values: _x4 10+15x16 stale}
      - {series: 'ha_service_up{service="site",scope="e",instance="x"}', values: 1x3 0x16 1x40}
      - {series: 'ha_open_outage_seconds{service="site",scope="e",instance="x"}', values: _x4 10+15x16 stale}
      - {series: 'ha_active{service="site",scope="all",holder="f",instance="x"}', values: 1x60}
      - {series: 'ha_service_up{service="site",scope="f",instance="x"}', values: 1x3 0x16 1x40}
      - {series: 'ha_open_outage_seconds{service="site",scope="f",instance="x"}', values: _x4 10+15x16 stale}
      - {series: 'ha_service_up{service="site",scope="f",instance="y"}', values: 1x60}
      - {series: 'ha_service_up{service="site",scope="g",instance="x"}', values: 1x4 stale}
      - {series: 'ha_active{service="site",scope="all",holder="g",instance="x"}', values: 1x60}
      - {series: 'ha_service_up{service="site",scope="h",instance="x"}', values: 1x60}
      - {series: 'postgres_ha_member_state{pg_cluster="bills",target_site="b",member="pg1",state="primary"}', values: 1x60}
      - {series: 'postgres_ha_etcd_up{pg_cluster="bills",target_site="c",endpoint="1"}', values: 1x60}
      - {series: 'redis_sentinel_node_site_info{master_name="carts",node="2",target_site="d"}', values: 1x60}
      - {series: 'redis_sentinel_node_up{master_name="carts",node="2"}', values: 1x60}
    alert_rule_test:
      - {eval_time: 45s, alertname: SiteLost}
      - eval_time: 75s
        alertname: SiteLost
        exp_alerts:
          - exp_labels: {target_site: home, severity: none, priority: none, component: site, site: home, others: work}
            exp_annotations:
              summary: "home: nothing there has responded for 25s"
      - {eval_time: 10m, alertname: SiteLost}

  - name: "SiteLost: both at once, also the standby; each cluster with a server there; one that answers with an error is
      not lost"
    interval: 15s
    input_series:
      - {series: 'postgres_ha_member_state{pg_cluster="orders",target_site="home",member="pg1",state="standby"}', values: 0x60}
      - {series: 'postgres_ha_member_state{pg_cluster="orders",target_site="home",member="pg1",state="unreachable"}', values: 1x60}
      - {series: 'postgres_ha_etcd_up{pg_cluster="orders",target_site="home",endpoint="1"}', values: 0x60}
      - {series: 'redis_sentinel_node_site_info{master_name="carts",node="1",target_site="home"}', values: 1x60}
      - {series: 'redis_sentinel_node_up{master_name="carts",node="1"}', values: 0x60}
      - {series: 'ha_active{service="site",scope="all",holder="home",instance="x"}', values: 1x60}
      - {series: 'ha_service_up{service="site",scope="home",instance="x"}', values: 0x60}
      - {series: 'ha_open_outage_seconds{service="site",scope="home",instance="x"}', values: 0+15x60}
      - {series: 'ha_service_up{service="site",scope="cloud",instance="x"}', values: 0x60}
      - {series: 'ha_open_outage_seconds{service="site",scope="cloud",instance="x"}', values: 0+15x60}
      - {series: 'site_http_status_code{check="public",target_site="home",instance="x"}', values: _x20 503x40}
    promql_expr_test:
      - eval_time: 2m
        expr: 'count by (target_site, others) (ALERTS{alertname="SiteLost",alertstate="firing",pg_cluster="",master_name=""})'
        exp_samples:
          - {labels: '{target_site="home",others="fail"}', value: 1}
          - {labels: '{target_site="cloud",others="fail"}', value: 1}
      - eval_time: 2m
        expr: 'count by (pg_cluster) (ALERTS{alertname="SiteLost",alertstate="firing",target_site="home",pg_cluster!=""})'
        exp_samples: [{labels: '{pg_cluster="orders"}', value: 1}]
      - eval_time: 2m
        expr: 'count by (master_name) (ALERTS{alertname="SiteLost",alertstate="firing",target_site="home",master_name!=""})'
        exp_samples: [{labels: '{master_name="carts"}', value: 1}]
      - eval_time: 9m
        expr: 'count by (target_site, others) (ALERTS{alertname="SiteLost",alertstate="firing"})'
        exp_samples: [{labels: '{target_site="cloud",others="fail"}', value: 1}]

  - name: "SiteStandbyNotReady: fires after 5 min; b active, c seen well by another observer, d missing
      are quiet; resolves"
    interval: 15s
    input_series:
      - {series: 'ha_open_outage_seconds{service="site",scope="b",instance="x"}', values: 0+15x60}
      - {series: 'ha_active{service="site",scope="all",holder="b",instance="x"}', values: 1x60}
      - {series: 'ha_service_up{service="site",scope="home",instance="x"}', values: 0x24 1x40}
      - {series: 'ha_service_up{service="site",scope="b",instance="x"}', values: 0x60}
      - {series: 'ha_service_up{service="site",scope="c",instance="x"}', values: 0x60}
      - {series: 'ha_service_up{service="site",scope="c",instance="y"}', values: 1x60}
      - {series: 'ha_service_up{service="site",scope="d",instance="x"}', values: 0 _x60}
    alert_rule_test:
      - {eval_time: 285s, alertname: SiteStandbyNotReady}
      - eval_time: 300s
        alertname: SiteStandbyNotReady
        exp_alerts:
          - exp_labels: {target_site: home, severity: critical, priority: P1, component: site,
                         site: home}
            exp_annotations:
              summary: "home: the standby site is not ready for a failover"
      - {eval_time: 10m, alertname: SiteStandbyNotReady}
    promql_expr_test:
      - eval_time: 300s
        expr: 'count by (target_site) (ALERTS{alertname="SiteStandbyNotReady",alertstate="firing"})'
        exp_samples: [{labels: '{target_site="home"}', value: 1}]

  - name: "SiteDown: a lost site that comes back pages no second time, whatever it answers on its way up"
    interval: 15s
    input_series:
      - {series: 'site_down_objective_seconds{instance="x"}', values: 15x80}
      - {series: 'ha_active{service="site",scope="all",holder="home",instance="x"}', values: 1x80}
      - {series: 'ha_service_up{service="site",scope="cloud",instance="x"}', values: 1x80}
      - {series: 'ha_service_up{service="site",scope="home",instance="x"}', values: 1x3 0x20 1x40}
      - {series: 'ha_open_outage_start_timestamp_seconds{service="site",scope="home",instance="x"}', values: _x4 50x20 stale}
      - {series: 'ha_open_outage_seconds{service="site",scope="home",instance="x"}', values: _x4 10+15x20 stale}
      - {series: 'site_check_up{check="public",target_site="home",instance="x"}', values: 1x3 0x20 1x40}
      - {series: 'site_http_status_code{check="public",target_site="home",instance="x"}', values: 200x3 stale _x16 503x3 200x40}
    promql_expr_test:
      - expr: 'count by (answers) (ALERTS{alertname="SiteDown",alertstate="firing"})'
        eval_time: 6m
        exp_samples: [{labels: '{answers="no"}', value: 1}]
      - {eval_time: 12m, expr: 'ALERTS{alertname="SiteDown"}'}

  - name: "SiteDown: without resolvers nobody knows where users are sent, and the preferred site counts"
    interval: 15s
    input_series:
      - {series: 'site_down_objective_seconds{instance="x"}', values: 15x60}
      - {series: 'site_info{target_site="home",role="preferred",instance="x"}', values: 1x60}
      - {series: 'site_info{target_site="cloud",role="standby",instance="x"}', values: 1x60}
      - {series: 'ha_service_up{service="site",scope="home",instance="x"}', values: 0x20 1x40}
      - {series: 'ha_open_outage_seconds{service="site",scope="home",instance="x"}', values: 0+15x20 stale}
      - {series: 'ha_service_up{service="site",scope="cloud",instance="x"}', values: 1x60}
    alert_rule_test:
      - eval_time: 60s
        alertname: SiteDown
        exp_alerts:
          - exp_labels: {target_site: home, severity: critical, priority: P0, component: site, site: home, answers: "no"}
            exp_annotations:
              summary: "home: down for 1m 0s, and the active site is unknown"
      - {eval_time: 12m, alertname: SiteDown}

  - name: "SiteStandbyNotReady: cloud fails the provider's check; so does the active site, and a site in an environment without an
      active one"
    interval: 15s
    input_series:
      - {series: 'ha_active{service="site",scope="all",holder="home"}', values: 1x40}
      - {series: 'site_check_up{check="provider",target_site="home"}', values: 0x40}
      - {series: 'site_check_up{check="provider",target_site="cloud"}', values: 0x40}
      - {series: 'site_check_up{check="provider",target_site="other",env="test"}', values: 0x40}
    promql_expr_test:
      - eval_time: 6m
        expr: 'count by (target_site) (ALERTS{alertname="SiteStandbyNotReady",alertstate="firing"})'
        exp_samples: [{labels: '{target_site="cloud"}', value: 1}]
