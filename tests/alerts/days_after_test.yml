# An alert that has been open for long hides no new outage. holds/pairs tries each page with each of its holders.
rule_files: [../../alerts/site-probe.yml, ../../alerts/postgres-ha.yml, ../../alerts/redis-sentinel.yml, ../../alerts/pihole.yml, ../../alerts/backup-status.yml, addresses.rules]
evaluation_interval: 15s
tests:
  - name: "SitesDown: ends with a short outage after a takeover, SiteDown stays, and the only PostgreSQL then pages"
    interval: 15s
    input_series:
      - {series: 'site_down_objective_seconds', values: 15x100}
      - {series: 'ha_service_up{service="site",scope="home"}', values: 0x100}
      - {series: 'ha_open_outage_seconds{service="site",scope="home"}', values: 0+15x100}
      - {series: 'ha_active{service="site",scope="all",holder="home"}', values: 1x7 0x92}
      - {series: 'ha_active{service="site",scope="all",holder="cloud"}', values: 0x7 1x92}
      - {series: 'ha_service_up{service="site",scope="cloud"}', values: 1x23 0x8 1x68}
      - {series: 'ha_open_outage_seconds{service="site",scope="cloud"}', values: _x24 0+15x8 stale}
      - {series: 'ha_service_up{service="postgres",scope="db"}', values: 1x59 0x40}
      - {series: 'ha_open_outage_seconds{service="postgres",scope="db"}', values: _x60 0+15x40}
      - {series: 'ha_rto_objective_seconds{service="postgres",scope="db"}', values: 120x100}
      - {series: 'postgres_ha_member_up{pg_cluster="db",target_site="home",member="h"}', values: 0x100}
      - {series: 'postgres_ha_member_state{pg_cluster="db",target_site="home",member="h",state="timeout"}', values: 1x100}
      - {series: 'postgres_ha_member_up{pg_cluster="db",target_site="cloud",member="c"}', values: 1x59 0x40}
      - {series: 'postgres_ha_member_state{pg_cluster="db",target_site="cloud",member="c",state="primary"}', values: 1x59 0x40}
    promql_expr_test:
      - eval_time: 7m
        expr: 'count by (alertname, site) (ALERTS{alertname=~"SiteDown|SitesDown|PostgresNoLeader",alertstate="firing"})'
        exp_samples:
          - {labels: '{alertname="SiteDown",site="home"}', value: 1}
          - {labels: '{alertname="SitesDown",site="all"}', value: 1}
      - eval_time: 13m
        expr: 'count by (alertname, site) (ALERTS{alertname=~"SiteDown|SitesDown|PostgresNoLeader",alertstate="firing"})'
        exp_samples:
          - {labels: '{alertname="SiteDown",site="home"}', value: 1}
      - eval_time: 16m
        expr: 'count by (alertname, site) (ALERTS{alertname=~"SiteDown|SitesDown|PostgresNoLeader",alertstate="firing"})'
        exp_samples:
          - {labels: '{alertname="SiteDown",site="home"}', value: 1}
          - {labels: '{alertname="PostgresNoLeader",site="all"}', value: 1}
      - {eval_time: 20m, expr: 'changes(ALERTS_FOR_STATE{alertname="SiteDown"}[20m]) > 0'}

  - name: "PostgresNoLeader: the last server of a site dies long after its application, while SitesDown fires"
    interval: 15s
    input_series:
      - {series: 'site_down_objective_seconds', values: 15x100}
      - {series: 'ha_service_up{service="site",scope="home"}', values: 0x100}
      - {series: 'ha_open_outage_seconds{service="site",scope="home"}', values: 0+15x100}
      - {series: 'ha_active{service="site",scope="all",holder="home"}', values: 1x7 0x92}
      - {series: 'ha_active{service="site",scope="all",holder="cloud"}', values: 0x7 1x92}
      - {series: 'ha_service_up{service="site",scope="cloud"}', values: 1x23 0x76}
      - {series: 'ha_open_outage_seconds{service="site",scope="cloud"}', values: _x24 0+15x76}
      - {series: 'ha_service_up{service="postgres",scope="db"}', values: 1x59 0x40}
      - {series: 'ha_open_outage_seconds{service="postgres",scope="db"}', values: _x60 0+15x40}
      - {series: 'ha_rto_objective_seconds{service="postgres",scope="db"}', values: 120x100}
      - {series: 'postgres_ha_member_up{pg_cluster="db",target_site="home",member="h"}', values: 0x100}
      - {series: 'postgres_ha_member_state{pg_cluster="db",target_site="home",member="h",state="timeout"}', values: 1x100}
      - {series: 'postgres_ha_member_up{pg_cluster="db",target_site="cloud",member="c"}', values: 1x59 0x40}
      - {series: 'postgres_ha_member_state{pg_cluster="db",target_site="cloud",member="c",state="primary"}', values: 1x59 0x40}
    promql_expr_test:
      - eval_time: 14m
        expr: 'count by (alertname, site) (ALERTS{alertname=~"SiteDown|SitesDown|PostgresNoLeader",alertstate="firing"})'
        exp_samples:
          - {labels: '{alertname="SiteDown",site="home"}', value: 1}
          - {labels: '{alertname="SitesDown",site="all"}', value: 1}
      - eval_time: 16m
        expr: 'count by (alertname, site) (ALERTS{alertname=~"SiteDown|SitesDown|PostgresNoLeader",alertstate="firing"})'
        exp_samples:
          - {labels: '{alertname="SiteDown",site="home"}', value: 1}
          - {labels: '{alertname="SitesDown",site="all"}', value: 1}
          - {labels: '{alertname="PostgresNoLeader",site="all"}', value: 1}

  - name: "SiteUnreachable: after a takeover, the record is mistyped in a, and set back to the lost site in b"
    interval: 15s
    input_series:
      - {series: 'site_down_objective_seconds{env="a"}', values: 15x100}
      - {series: 'ha_service_up{service="site",scope="home",env="a"}', values: 0x100}
      - {series: 'ha_open_outage_seconds{service="site",scope="home",env="a"}', values: 0+15x100}
      - {series: 'ha_service_up{service="site",scope="cloud",env="a"}', values: 1x100}
      - {series: 'ha_service_up{service="site_path",scope="r",env="a"}', values: 0x7 1x31 0x60}
      - {series: 'ha_open_outage_seconds{service="site_path",scope="r",env="a"}', values: 0+15x7 stale _x31 0+15x60}
      - {series: 'ha_active{service="site",scope="all",holder="home",env="a"}', values: 1x7 0x92}
      - {series: 'ha_active{service="site",scope="all",holder="cloud",env="a"}', values: 0x7 1x31 0x60}
      - {series: 'site_dns_active{resolver="r",target_site="home",env="a"}', values: 1x7 0x92}
      - {series: 'site_dns_active{resolver="r",target_site="foreign",env="a"}', values: 0x39 1x60}
      - {series: 'site_down_objective_seconds{env="b"}', values: 15x100}
      - {series: 'ha_service_up{service="site",scope="home",env="b"}', values: 0x100}
      - {series: 'ha_open_outage_seconds{service="site",scope="home",env="b"}', values: 0+15x100}
      - {series: 'ha_service_up{service="site",scope="cloud",env="b"}', values: 1x100}
      - {series: 'ha_service_up{service="site_path",scope="r",env="b"}', values: 0x7 1x31 0x60}
      - {series: 'ha_open_outage_seconds{service="site_path",scope="r",env="b"}', values: 0+15x7 stale _x31 0+15x60}
      - {series: 'ha_active{service="site",scope="all",holder="home",env="b"}', values: 1x7 0x31 1x60}
      - {series: 'ha_active{service="site",scope="all",holder="cloud",env="b"}', values: 0x7 1x31 0x60}
      - {series: 'site_dns_active{resolver="r",target_site="home",env="b"}', values: 1x7 0x31 1x60}
    promql_expr_test:
      - eval_time: 10m
        expr: 'count by (env) (ALERTS{alertname=~"SiteUnreachable",alertstate="firing"})'
      - eval_time: 11m
        expr: 'count by (env) (ALERTS{alertname=~"SiteUnreachable",alertstate="firing"})'
        exp_samples:
          - {labels: '{env="a"}', value: 1}
          - {labels: '{env="b"}', value: 1}

  - name: "SiteUnreachable: the record is mistyped before any user has reached the other site"
    interval: 15s
    input_series:
      - {series: 'site_down_objective_seconds', values: 15x100}
      - {series: 'ha_service_up{service="site",scope="home"}', values: 0x100}
      - {series: 'ha_open_outage_seconds{service="site",scope="home"}', values: 0+15x100}
      - {series: 'ha_service_up{service="site",scope="cloud"}', values: 1x100}
      - {series: 'ha_service_up{service="site_path",scope="r"}', values: 0x100}
      - {series: 'ha_open_outage_seconds{service="site_path",scope="r"}', values: 0+15x100}
      - {series: 'site_info{target_site="home",role="preferred"}', values: 1x100}
      - {series: 'ha_active{service="site",scope="all",holder="home"}', values: 1x11 0x88}
      - {series: 'site_dns_active{resolver="r",target_site="home"}', values: 1x11 0x88}
      - {series: 'site_dns_active{resolver="r",target_site="foreign"}', values: 0x11 1x88}
    promql_expr_test:
      - eval_time: 3m
        expr: 'count by (alertname, site) (ALERTS{alertname=~"SiteUnreachable",alertstate="firing"})'
      - eval_time: 4m
        expr: 'count by (alertname, site) (ALERTS{alertname=~"SiteUnreachable",alertstate="firing"})'
        exp_samples:
          - {labels: '{alertname="SiteUnreachable",site="all"}', value: 1}

  - name: "SiteClientsNotServed: after a takeover, the cache of a still has the lost site, and r returns to it only later"
    interval: 15s
    input_series:
      - {series: 'site_down_objective_seconds', values: 15x100}
      - {series: 'ha_service_up{service="site",scope="home"}', values: 0x100}
      - {series: 'ha_open_outage_seconds{service="site",scope="home"}', values: 0+15x100}
      - {series: 'ha_active{service="site",scope="all",holder="home"}', values: 1x7 0x92}
      - {series: 'ha_active{service="site",scope="all",holder="cloud"}', values: 0x7 1x92}
      - {series: 'ha_service_up{service="site",scope="cloud"}', values: 1x100}
      - {series: 'ha_service_up{service="site_path",scope="b"}', values: 0x7 1x92}
      - {series: 'ha_service_up{service="site_path",scope="a"}', values: 0x24 1x76}
      - {series: 'ha_open_outage_seconds{service="site_path",scope="a"}', values: 0+15x24 stale}
      - {series: 'ha_service_up{service="site_path",scope="r"}', values: 0x7 1x31 0x60}
      - {series: 'ha_open_outage_seconds{service="site_path",scope="r"}', values: 0+15x7 stale _x31 0+15x60}
      - {series: 'site_dns_active{resolver="a",target_site="home"}', values: 1x24 0x75}
      - {series: 'site_dns_active{resolver="r",target_site="home"}', values: 1x7 0x31 1x60}
    promql_expr_test:
      - eval_time: 6m
        expr: 'count by (scope) (ALERTS{alertname=~"SiteClientsNotServed",alertstate="firing"})'
      - eval_time: 13m
        expr: 'count by (scope) (ALERTS{alertname=~"SiteClientsNotServed",alertstate="firing"})'
        exp_samples:
          - {labels: '{scope="r"}', value: 1}

  - name: "SiteDown: the active site responds with errors just after the standby's Redis has stopped"
    interval: 15s
    input_series:
      - {series: 'site_down_objective_seconds', values: 15x100}
      - {series: 'ha_service_up{service="redis",scope="cache"}', values: 0x100}
      - {series: 'ha_open_outage_seconds{service="redis",scope="cache"}', values: 0+15x100}
      - {series: 'ha_rto_objective_seconds{service="redis",scope="cache"}', values: 10x100}
      - {series: 'ha_service_up{service="site",scope="cloud"}', values: 1x100}
      - {series: 'ha_service_up{service="site",scope="home"}', values: 1x3 0x96}
      - {series: 'ha_open_outage_seconds{service="site",scope="home"}', values: _x4 0+15x96}
      - {series: 'ha_active{service="site",scope="all",holder="home"}', values: 1x100}
      - {series: 'site_http_status_code{target_site="home",check="public"}', values: 200x3 503x96}
    promql_expr_test:
      - eval_time: 3m
        expr: 'count by (alertname, site) (ALERTS{alertname=~"SiteDown|RedisNoMaster",alertstate="firing"})'
        exp_samples:
          - {labels: '{alertname="RedisNoMaster",site="all"}', value: 1}
          - {labels: '{alertname="SiteDown",site="home"}', value: 1}

  - name: "SiteCheckDown: fires beside a forgotten Redis in a, and a forgotten PostgreSQL in b; the check of c has failed with its
      database, and waits for its RTO"
    interval: 15s
    input_series:
      - {series: 'ha_service_up{service="redis",scope="cache",env="a"}', values: 0x100}
      - {series: 'ha_open_outage_seconds{service="redis",scope="cache",env="a"}', values: 0+15x100}
      - {series: 'ha_rto_objective_seconds{service="redis",scope="cache",env="a"}', values: 10x100}
      - {series: 'site_check_pages{target_site="none",check="shop",env="a"}', values: 1x100}
      - {series: 'site_check_up{target_site="none",check="shop",env="a"}', values: 1x27 0x72}
      - {series: 'ha_service_up{service="postgres",scope="db",env="b"}', values: 0x100}
      - {series: 'ha_open_outage_seconds{service="postgres",scope="db",env="b"}', values: 0+15x100}
      - {series: 'ha_rto_objective_seconds{service="postgres",scope="db",env="b"}', values: 120x100}
      - {series: 'site_check_pages{target_site="none",check="shop",env="b"}', values: 1x100}
      - {series: 'site_check_up{target_site="none",check="shop",env="b"}', values: 1x27 0x72}
      - {series: 'ha_service_up{service="postgres",scope="db",env="c"}', values: 1x27 0x72}
      - {series: 'ha_open_outage_seconds{service="postgres",scope="db",env="c"}', values: _x28 0+15x72}
      - {series: 'ha_rto_objective_seconds{service="postgres",scope="db",env="c"}', values: 120x100}
      - {series: 'site_check_pages{target_site="none",check="shop",env="c"}', values: 1x100}
      - {series: 'site_check_up{target_site="none",check="shop",env="c"}', values: 1x27 0x72}
    promql_expr_test:
      - eval_time: 9m
        expr: 'count by (env) (ALERTS{alertname=~"PostgresNoLeader",alertstate="firing"})'
        exp_samples:
          - {labels: '{env="b"}', value: 1}
          - {labels: '{env="c"}', value: 1}
      - eval_time: 9m
        expr: 'count by (env) (ALERTS{alertname=~"SiteCheckDown",alertstate="firing"})'
        exp_samples:
          - {labels: '{env="a"}', value: 1}
          - {labels: '{env="b"}', value: 1}
      - eval_time: 690s
        expr: 'count by (env) (ALERTS{alertname=~"SiteCheckDown",alertstate="firing"})'
        exp_samples:
          - {labels: '{env="a"}', value: 1}
          - {labels: '{env="b"}', value: 1}
          - {labels: '{env="c"}', value: 1}

  - name: "SiteDown: a site responds with errors from the start of Prometheus; the PostgreSQL of a has been down for a day, that of b
      has failed with the site, and that of c was never seen up, as after a power cut"
    interval: 15s
    input_series:
      - {series: 'site_info{target_site="s",role="preferred",env="a"}', values: 1x40}
      - {series: 'site_down_objective_seconds{env="a"}', values: 15x40}
      - {series: 'site_http_status_code{target_site="s",check="public",env="a"}', values: 503x40}
      - {series: 'ha_service_up{service="site",scope="t",env="a"}', values: 1x40}
      - {series: 'ha_service_up{service="site",scope="s",env="a"}', values: 0x40}
      - {series: 'ha_open_outage_seconds{service="site",scope="s",env="a"}', values: 0+15x40}
      - {series: 'ha_service_up{service="postgres",scope="db",env="a"}', values: 0x40}
      - {series: 'ha_open_outage_seconds{service="postgres",scope="db",env="a"}', values: 86400+15x40}
      - {series: 'ha_rto_objective_seconds{service="postgres",scope="db",env="a"}', values: 30x40}
      - {series: 'ha_rto_objective_seconds{service="site",scope="all",env="a"}', values: 300x40}
      - {series: 'site_info{target_site="s",role="preferred",env="b"}', values: 1x40}
      - {series: 'site_down_objective_seconds{env="b"}', values: 15x40}
      - {series: 'site_http_status_code{target_site="s",check="public",env="b"}', values: 503x40}
      - {series: 'ha_service_up{service="site",scope="t",env="b"}', values: 1x40}
      - {series: 'ha_service_up{service="site",scope="s",env="b"}', values: 0x40}
      - {series: 'ha_open_outage_seconds{service="site",scope="s",env="b"}', values: 0+15x40}
      - {series: 'ha_service_up{service="postgres",scope="db",env="b"}', values: 1 0x39}
      - {series: 'ha_open_outage_seconds{service="postgres",scope="db",env="b"}', values: 0+15x40}
      - {series: 'ha_rto_objective_seconds{service="postgres",scope="db",env="b"}', values: 30x40}
      - {series: 'ha_rto_objective_seconds{service="site",scope="all",env="b"}', values: 300x40}
      - {series: 'site_info{target_site="s",role="preferred",env="c"}', values: 1x40}
      - {series: 'site_down_objective_seconds{env="c"}', values: 15x40}
      - {series: 'site_http_status_code{target_site="s",check="public",env="c"}', values: 503x40}
      - {series: 'ha_service_up{service="site",scope="t",env="c"}', values: 1x40}
      - {series: 'ha_service_up{service="site",scope="s",env="c"}', values: 0x40}
      - {series: 'ha_open_outage_seconds{service="site",scope="s",env="c"}', values: 0+15x40}
      - {series: 'ha_service_up{service="postgres",scope="db",env="c"}', values: 0x40}
      - {series: 'ha_open_outage_seconds{service="postgres",scope="db",env="c"}', values: 0+15x40}
      - {series: 'ha_rto_objective_seconds{service="postgres",scope="db",env="c"}', values: 30x40}
      - {series: 'ha_rto_objective_seconds{service="site",scope="all",env="c"}', values: 300x40}
    promql_expr_test:
      - eval_time: 9m
        expr: 'count by (env) (ALERTS{alertname="PostgresNoLeader",alertstate="firing"})'
        exp_samples: [{labels: '{env="a"}', value: 1}, {labels: '{env="b"}', value: 1}, {labels: '{env="c"}', value: 1}]
      - eval_time: 9m
        expr: 'count by (env) (ALERTS{alertname="SiteDown",alertstate="firing"})'
        exp_samples: [{labels: '{env="a"}', value: 1}, {labels: '{env="c"}', value: 1}]

  - name: "SiteCheckDown: a restart of Prometheus does not make the page on a forgotten PostgreSQL look new"
    interval: 15s
    input_series:
      - {series: 'ALERTS{alertname="PostgresNoLeader",alertstate="firing",pg_cluster="db"}', values: 1x19 _x12 1x68}
      - {series: 'ALERTS_FOR_STATE{alertname="PostgresNoLeader",pg_cluster="db"}', values: -86400x19 _x12 480x68}
      - {series: 'site_check_pages{target_site="none",check="shop"}', values: 1x100}
      - {series: 'site_check_up{target_site="none",check="shop"}', values: 1x31 0x68}
    promql_expr_test:
      - eval_time: 10m
        expr: 'count by (alertname, site) (ALERTS{alertname=~"SiteCheckDown",alertstate="firing"})'
        exp_samples:
          - {labels: '{alertname="SiteCheckDown",site="none"}', value: 1}
      - eval_time: 24m
        expr: 'count by (alertname, site) (ALERTS{alertname=~"SiteCheckDown",alertstate="firing"})'
        exp_samples:
          - {labels: '{alertname="SiteCheckDown",site="none"}', value: 1}

  - name: "PostgresNeedsAttention: the fault of a began with the loss of a site, and that of b only later"
    interval: 15s
    input_series:
      - {series: 'site_down_objective_seconds', values: 15x100}
      - {series: 'ha_service_up{service="site",scope="home"}', values: 0x100}
      - {series: 'ha_open_outage_seconds{service="site",scope="home"}', values: 0+15x100}
      - {series: 'ha_active{service="site",scope="all",holder="home"}', values: 1x7 0x92}
      - {series: 'ha_active{service="site",scope="all",holder="cloud"}', values: 0x7 1x92}
      - {series: 'ha_service_up{service="site",scope="cloud"}', values: 1x100}
      - {series: 'ha_cause_level_info{service="postgres",scope="a",cause_level="defect",cause_alert="PostgresStandbyMissing"}', values: 1x100}
      - {series: 'ha_cause_level_info{service="postgres",scope="b",cause_level="defect",cause_alert="PostgresStandbyMissing"}', values: _x32 1x68}
    promql_expr_test:
      - eval_time: 19m
        expr: 'count by (alertname, site) (ALERTS{alertname=~"SiteDown",alertstate="firing"})'
        exp_samples:
          - {labels: '{alertname="SiteDown",site="home"}', value: 1}
      - eval_time: 19m
        expr: 'count by (scope) (ALERTS{alertname=~"PostgresNeedsAttention",alertstate="firing"})'
        exp_samples:
          - {labels: '{scope="b"}', value: 1}

  - name: "SiteDown: waits for a planned shutdown of PostgreSQL only until the site's own RTO"
    interval: 15s
    input_series:
      - {series: 'site_down_objective_seconds', values: 15x100}
      - {series: 'ha_rto_objective_seconds{service="site",scope="all"}', values: 300x100}
      - {series: 'ha_service_up{service="postgres",scope="db"}', values: 1 0x99}
      - {series: 'ha_open_outage_seconds{service="postgres",scope="db"}', values: 0+15x100}
      - {series: 'ha_rto_objective_seconds{service="postgres",scope="db"}', values: 1800x100}
      - {series: 'ha_cause_info{service="postgres",scope="db",cause="shut_down"}', values: 1x100}
      - {series: 'ha_service_up{service="site",scope="cloud"}', values: 1x100}
      - {series: 'ha_service_up{service="site",scope="home"}', values: 0x100}
      - {series: 'ha_open_outage_seconds{service="site",scope="home"}', values: 0+15x100}
      - {series: 'ha_active{service="site",scope="all",holder="home"}', values: 1x100}
      - {series: 'site_http_status_code{target_site="home",check="public"}', values: 503x100}
    promql_expr_test:
      - eval_time: 4m
        expr: 'count by (alertname, site) (ALERTS{alertname=~"SiteDown|SitesDown|PostgresNoLeader",alertstate="firing"})'
      - eval_time: 5m
        expr: 'count by (alertname, site) (ALERTS{alertname=~"SiteDown|SitesDown|PostgresNoLeader",alertstate="firing"})'
        exp_samples:
          - {labels: '{alertname="SiteDown",site="home"}', value: 1}

  - name: "SiteDown: does not wait for PostgreSQL if nothing on the site responds"
    interval: 15s
    input_series:
      - {series: 'site_down_objective_seconds', values: 15x10}
      - {series: 'ha_rto_objective_seconds{service="site",scope="all"}', values: 300x10}
      - {series: 'ha_service_up{service="postgres",scope="db"}', values: 1 0x9}
      - {series: 'ha_open_outage_seconds{service="postgres",scope="db"}', values: 0+15x10}
      - {series: 'ha_rto_objective_seconds{service="postgres",scope="db"}', values: 120x10}
      - {series: 'ha_service_up{service="site",scope="cloud"}', values: 1x10}
      - {series: 'ha_service_up{service="site",scope="home"}', values: 0x10}
      - {series: 'ha_open_outage_seconds{service="site",scope="home"}', values: 0+15x10}
      - {series: 'ha_active{service="site",scope="all",holder="home"}', values: 1x10}
    promql_expr_test:
      - eval_time: 1m
        expr: 'count by (site) (ALERTS{alertname="SiteDown",alertstate="firing"})'
        exp_samples: [{labels: '{site="home"}', value: 1}]

  - name: "PostgresNoLeader: does not wait for a SitesDown that waits for it"
    interval: 15s
    input_series:
      - {series: 'site_down_objective_seconds', values: 15x100}
      - {series: 'ha_rto_objective_seconds{service="site",scope="all"}', values: 300x100}
      - {series: 'ha_service_up{service="postgres",scope="db"}', values: 1 0x99}
      - {series: 'ha_open_outage_seconds{service="postgres",scope="db"}', values: 0+15x100}
      - {series: 'ha_rto_objective_seconds{service="postgres",scope="db"}', values: 1800x100}
      - {series: 'postgres_ha_member_up{pg_cluster="db",target_site="home",member="h"}', values: 0x100}
      - {series: 'postgres_ha_member_state{pg_cluster="db",target_site="home",member="h",state="timeout"}', values: 1x100}
      - {series: 'ha_service_up{service="site",scope="home"}', values: 0x100}
      - {series: 'ha_open_outage_seconds{service="site",scope="home"}', values: 0+15x100}
      - {series: 'ha_service_up{service="site",scope="cloud"}', values: 0x100}
      - {series: 'ha_open_outage_seconds{service="site",scope="cloud"}', values: 0+15x100}
      - {series: 'ha_active{service="site",scope="all",holder="home"}', values: 1x100}
      - {series: 'site_http_status_code{target_site="cloud",check="public"}', values: 503x100}
    promql_expr_test:
      - eval_time: 1m
        expr: 'count by (alertname, site) (ALERTS{alertname=~"SiteDown|SitesDown|PostgresNoLeader",alertstate="firing"})'
        exp_samples:
          - {labels: '{alertname="PostgresNoLeader",site="all"}', value: 1}
      - eval_time: 10m
        expr: 'count by (alertname, site) (ALERTS{alertname=~"SiteDown|SitesDown|PostgresNoLeader",alertstate="firing"})'
        exp_samples:
          - {labels: '{alertname="PostgresNoLeader",site="all"}', value: 1}

  - name: "SiteUnreachable: a lost database and a resolver with its own record do not explain a mistyped record in a, or a deleted one in b"
    interval: 15s
    input_series:
      - {series: 'site_down_objective_seconds{env="a"}', values: 15x100}
      - {series: 'ha_service_up{service="site",scope="home",env="a"}', values: 0x100}
      - {series: 'ha_open_outage_seconds{service="site",scope="home",env="a"}', values: 0+15x100}
      - {series: 'ha_service_up{service="site",scope="cloud",env="a"}', values: 1x100}
      - {series: 'ha_service_up{service="site_path",scope="r",env="a"}', values: 0x100}
      - {series: 'ha_open_outage_seconds{service="site_path",scope="r",env="a"}', values: 0+15x100}
      - {series: 'ha_active{service="site",scope="all",holder="home",env="a"}', values: 1x100}
      - {series: 'ha_service_up{service="postgres",scope="db",env="a"}', values: 1 0x99}
      - {series: 'ha_open_outage_seconds{service="postgres",scope="db",env="a"}', values: 0+15x100}
      - {series: 'ha_rto_objective_seconds{service="postgres",scope="db",env="a"}', values: 1800x100}
      - {series: 'site_dns_active{resolver="r",target_site="foreign",env="a"}', values: 0x31 1x68}
      - {series: 'site_down_objective_seconds{env="b"}', values: 15x100}
      - {series: 'ha_service_up{service="site",scope="home",env="b"}', values: 0x100}
      - {series: 'ha_open_outage_seconds{service="site",scope="home",env="b"}', values: 0+15x100}
      - {series: 'ha_service_up{service="site",scope="cloud",env="b"}', values: 1x100}
      - {series: 'ha_service_up{service="site_path",scope="r",env="b"}', values: 0x100}
      - {series: 'ha_open_outage_seconds{service="site_path",scope="r",env="b"}', values: 0+15x100}
      - {series: 'ha_active{service="site",scope="all",holder="home",env="b"}', values: 1x100}
      - {series: 'ha_service_up{service="postgres",scope="db",env="b"}', values: 1 0x99}
      - {series: 'ha_open_outage_seconds{service="postgres",scope="db",env="b"}', values: 0+15x100}
      - {series: 'ha_rto_objective_seconds{service="postgres",scope="db",env="b"}', values: 1800x100}
      - {series: 'ha_cause_info{service="site",scope="all",who="r",cause="name_gone",env="b"}', values: _x32 1x68}
    promql_expr_test:
      - eval_time: 8m
        expr: 'count by (env) (ALERTS{alertname=~"SiteUnreachable",alertstate="firing"})'
      - eval_time: 9m
        expr: 'count by (env) (ALERTS{alertname=~"SiteUnreachable",alertstate="firing"})'
        exp_samples:
          - {labels: '{env="a"}', value: 1}
          - {labels: '{env="b"}', value: 1}

  - name: "SiteUnreachable: a call for a promotion explains only users who are sent to the standby; a has such users but no call, and b
      has only the call"
    interval: 15s
    input_series:
      - {series: 'ha_service_up{service="site",scope="home",env="a"}', values: 1x16}
      - {series: 'ha_service_up{service="site",scope="cloud",env="a"}', values: 1x16}
      - {series: 'ha_service_up{service="site_path",scope="r",env="a"}', values: 1 0x15}
      - {series: 'ha_open_outage_seconds{service="site_path",scope="r",env="a"}', values: _ 15+15x15}
      - {series: 'ha_service_up{service="postgres",scope="db",env="a"}', values: 1 0x15}
      - {series: 'ha_open_outage_seconds{service="postgres",scope="db",env="a"}', values: _ 15+15x15}
      - {series: 'ha_rto_objective_seconds{service="postgres",scope="db",env="a"}', values: 1800x16}
      - {series: 'ha_cause_info{service="postgres",scope="db",cause="shut_down",env="a"}', values: _ 1x15}
      - {series: 'ha_cause_info{service="site",scope="all",who="r",cause="sent_to_standby",env="a"}', values: _ 1x15}
      - {series: 'ha_service_up{service="site",scope="home",env="b"}', values: 1x16}
      - {series: 'ha_service_up{service="site",scope="cloud",env="b"}', values: 1x16}
      - {series: 'ha_service_up{service="site_path",scope="r",env="b"}', values: 1 0x15}
      - {series: 'ha_open_outage_seconds{service="site_path",scope="r",env="b"}', values: _ 15+15x15}
      - {series: 'ha_service_up{service="postgres",scope="db",env="b"}', values: 1 0x15}
      - {series: 'ha_open_outage_seconds{service="postgres",scope="db",env="b"}', values: _ 15+15x15}
      - {series: 'ha_rto_objective_seconds{service="postgres",scope="db",env="b"}', values: 1800x16}
      - {series: 'ha_cause_info{service="postgres",scope="db",who="c1",cause="only_by_hand",env="b"}', values: _ 1x15}
    promql_expr_test:
      - eval_time: 2m
        expr: 'count by (alertname, env) (ALERTS{alertname=~"SiteUnreachable|PostgresPromoteByHand",alertstate="firing"})'
        exp_samples:
          - {labels: '{alertname="SiteUnreachable",env="a"}', value: 1}
          - {labels: '{alertname="SiteUnreachable",env="b"}', value: 1}
          - {labels: '{alertname="PostgresPromoteByHand",env="b"}', value: 1}

  - name: "SiteUnreachable: a planned shutdown of PostgreSQL explains nothing while all sites are up"
    interval: 15s
    input_series:
      - {series: 'site_down_objective_seconds', values: 15x100}
      - {series: 'ha_service_up{service="site",scope="cloud"}', values: 1x100}
      - {series: 'ha_service_up{service="postgres",scope="db"}', values: 1 0x99}
      - {series: 'ha_open_outage_seconds{service="postgres",scope="db"}', values: 0+15x100}
      - {series: 'ha_rto_objective_seconds{service="postgres",scope="db"}', values: 1800x100}
      - {series: 'ha_cause_info{service="postgres",scope="db",cause="shut_down"}', values: 1x100}
      - {series: 'ha_service_up{service="site_path",scope="r"}', values: 0x100}
      - {series: 'ha_open_outage_seconds{service="site_path",scope="r"}', values: 0+15x100}
    promql_expr_test:
      - eval_time: 1m
        expr: 'count by (alertname, site) (ALERTS{alertname=~"SiteUnreachable",alertstate="firing"})'
        exp_samples:
          - {labels: '{alertname="SiteUnreachable",site="all"}', value: 1}

  - name: "SiteClientsNotServed: a resolver keeps the lost site for longer than the RTO"
    interval: 15s
    input_series:
      - {series: 'site_down_objective_seconds', values: 15x100}
      - {series: 'ha_service_up{service="site",scope="home"}', values: 0x100}
      - {series: 'ha_open_outage_seconds{service="site",scope="home"}', values: 0+15x100}
      - {series: 'ha_active{service="site",scope="all",holder="home"}', values: 1x7 0x92}
      - {series: 'ha_active{service="site",scope="all",holder="cloud"}', values: 0x7 1x92}
      - {series: 'ha_service_up{service="site",scope="cloud"}', values: 1x100}
      - {series: 'ha_rto_objective_seconds{service="site",scope="all"}', values: 300x100}
      - {series: 'ha_service_up{service="site_path",scope="b"}', values: 0x7 1x92}
      - {series: 'ha_service_up{service="site_path",scope="r"}', values: 0x100}
      - {series: 'ha_open_outage_seconds{service="site_path",scope="r"}', values: 0+15x100}
      - {series: 'site_dns_active{resolver="r",target_site="home"}', values: 1x100}
    promql_expr_test:
      - eval_time: 7m
        expr: 'count by (alertname, site) (ALERTS{alertname=~"SiteClientsNotServed",alertstate="firing"})'
      - eval_time: 8m
        expr: 'count by (alertname, site) (ALERTS{alertname=~"SiteClientsNotServed",alertstate="firing"})'
        exp_samples:
          - {labels: '{alertname="SiteClientsNotServed",site="all"}', value: 1}

  - name: "BackupWalOld: an archive that stops just after a restart of Prometheus is no part of a forgotten PostgreSQL"
    interval: 15s
    input_series:
      - {series: 'ALERTS{alertname="PostgresNoLeader",alertstate="firing",pg_cluster="db"}', values: 1x7 _x4 1x88}
      - {series: 'ALERTS_FOR_STATE{alertname="PostgresNoLeader",pg_cluster="db"}', values: -86400x7 _x4 180x88}
      - {series: 'backup_wal_newest_timestamp_seconds{backup="shop"}', values: 0+15x16 240x83}
      - {series: 'backup_wal_age_objective_seconds{backup="shop"}', values: 900x100}
    promql_expr_test:
      - eval_time: 22m
        expr: 'count by (alertname, site) (ALERTS{alertname=~"BackupWalOld",alertstate="firing"})'
        exp_samples:
          - {labels: '{alertname="BackupWalOld",site="all"}', value: 1}

  - name: "PiholesDown: pages again when the last Pi-hole of a fails later, or the shared address of b; all of c fail at once"
    interval: 15s
    input_series:
      - {series: 'pihole_dns_up{pihole="1",env="a"}', values: 0x100}
      - {series: 'pihole_dns_up{pihole="2",env="a"}', values: 0x100}
      - {series: 'pihole_dns_up{pihole="3",env="a"}', values: 1x39 0x19 1x40}
      - {series: 'pihole_resolving{env="a"}', values: 1x39 0x19 1x40}
      - {series: 'pihole_dns_up{pihole="1",env="b"}', values: 0x100}
      - {series: 'pihole_dns_up{pihole="2",env="b"}', values: 0x100}
      - {series: 'pihole_dns_up{pihole="3",env="b"}', values: 1x100}
      - {series: 'pihole_resolving{env="b"}', values: 1x100}
      - {series: 'pihole_route_dns_up{route="vip",env="b"}', values: 1x39 0x19 1x40}
      - {series: 'pihole_dns_up{pihole="1",env="c"}', values: 1x3 0x96}
      - {series: 'pihole_dns_up{pihole="2",env="c"}', values: 1x3 0x96}
      - {series: 'pihole_dns_up{pihole="3",env="c"}', values: 1x3 0x96}
      - {series: 'pihole_resolving{env="c"}', values: 3x3 0x96}
      - {series: 'pihole_route_dns_up{route="vip",env="c"}', values: 1x3 0x96}
    promql_expr_test:
      - eval_time: 9m
        expr: 'count by (env, further) (ALERTS{alertname=~"PiholesDown",alertstate="firing",further=""})'
        exp_samples:
          - {labels: '{env="a"}', value: 1}
          - {labels: '{env="b"}', value: 1}
          - {labels: '{env="c"}', value: 1}
      - eval_time: 9m
        expr: 'count by (env, further) (ALERTS{alertname=~"PiholesDown",alertstate="firing",further!=""})'
      - eval_time: 14m
        expr: 'count by (env, further) (ALERTS{alertname=~"PiholesDown",alertstate="firing",further=""})'
        exp_samples:
          - {labels: '{env="a"}', value: 1}
          - {labels: '{env="b"}', value: 1}
          - {labels: '{env="c"}', value: 1}
      - eval_time: 14m
        expr: 'count by (env, further) (ALERTS{alertname=~"PiholesDown",alertstate="firing",further!=""})'
        exp_samples:
          - {labels: '{env="a",further="all"}', value: 1}
          - {labels: '{env="b",further="route"}', value: 1}
      - eval_time: 20m
        expr: 'count by (env, further) (ALERTS{alertname=~"PiholesDown",alertstate="firing",further=""})'
        exp_samples:
          - {labels: '{env="a"}', value: 1}
          - {labels: '{env="b"}', value: 1}
          - {labels: '{env="c"}', value: 1}
      - eval_time: 20m
        expr: 'count by (env, further) (ALERTS{alertname=~"PiholesDown",alertstate="firing",further!=""})'

  - name: "SiteStandbyNotReady: a standby that still passes a check is not silent, and gets five minutes"
    interval: 15s
    input_series:
      - {series: 'site_down_objective_seconds', values: 15x100}
      - {series: 'ha_service_up{service="site",scope="cloud"}', values: 1x100}
      - {series: 'ha_active{service="site",scope="all",holder="cloud"}', values: 1x100}
      - {series: 'ha_service_up{service="site",scope="home"}', values: 0x100}
      - {series: 'ha_open_outage_seconds{service="site",scope="home"}', values: 0+15x100}
      - {series: 'site_check_failure_info{target_site="home",check="public",reason="connect_timeout"}', values: 1x100}
      - {series: 'site_check_up{target_site="home",check="public"}', values: 0x100}
      - {series: 'site_check_up{target_site="home",check="backend"}', values: 1x100}
    promql_expr_test:
      - eval_time: 4m
        expr: 'count by (alertname, site) (ALERTS{alertname=~"SiteStandbyNotReady",alertstate="firing"})'
      - eval_time: 6m
        expr: 'count by (alertname, site) (ALERTS{alertname=~"SiteStandbyNotReady",alertstate="firing"})'
        exp_samples:
          - {labels: '{alertname="SiteStandbyNotReady",site="home"}', value: 1}

  - name: "SiteUnreachable: an outage of PostgreSQL that only one exporter sees explains nothing"
    interval: 15s
    input_series:
      - {series: 'site_down_objective_seconds', values: 15x100}
      - {series: 'ha_service_up{service="site",scope="cloud"}', values: 1x100}
      - {series: 'ha_active{service="site",scope="all",holder="cloud"}', values: 1x100}
      - {series: 'ha_service_up{service="site",scope="home"}', values: 0x100}
      - {series: 'ha_open_outage_seconds{service="site",scope="home"}', values: 0+15x100}
      - {series: 'ha_service_up{service="site_path",scope="r"}', values: 0x100}
      - {series: 'ha_open_outage_seconds{service="site_path",scope="r"}', values: 0+15x100}
      - {series: 'ha_service_up{service="postgres",scope="db"}', values: 0x100}
      - {series: 'ha_open_outage_seconds{service="postgres",scope="db"}', values: 0+15x100}
      - {series: 'ha_service_up{service="postgres",scope="db",instance="y"}', values: 1x100}
    promql_expr_test:
      - eval_time: 2m
        expr: 'count by (alertname, site) (ALERTS{alertname=~"SiteUnreachable",alertstate="firing"})'
        exp_samples:
          - {labels: '{alertname="SiteUnreachable",site="all"}', value: 1}
