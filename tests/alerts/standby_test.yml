# A standby is judged as a standby.
rule_files: [../../alerts/site-probe.yml, ../../alerts/postgres-ha.yml, addresses.rules]
evaluation_interval: 15s
tests:
  - name: "The standby's host reboots in 90 s, and its database needs another minute"
    interval: 15s
    input_series:
      - {series: 'ha_active{service="site",scope="all",holder="home",env="a"}', values: 1x60}
      - {series: 'ha_service_up{service="site",scope="home",env="a"}', values: 1x60}
      - {series: 'ha_service_up{service="site",scope="cloud",env="a"}', values: 0x6 1x54}
      - {series: 'ha_open_outage_seconds{service="site",scope="cloud",env="a"}', values: 0+15x6 stale}
      - {series: 'site_check_failure_info{target_site="cloud",check="public",reason="connect_timeout",env="a"}', values: 1x6 stale}
      - {series: 'site_check_up{target_site="cloud",check="public",env="a"}', values: 0x6 1x54}
      - {series: 'ha_service_up{service="postgres",scope="db",env="a"}', values: 1x60}
      - {series: 'postgres_ha_expected_members{pg_cluster="db",target_site="cloud",env="a"}', values: 1x60}
      - {series: 'postgres_ha_member_up{pg_cluster="db",target_site="cloud",member="c",env="a"}', values: 0x10 1x50}
      - {series: 'postgres_ha_etcd_up{pg_cluster="db",target_site="cloud",endpoint="e",env="a"}', values: 0x8 1x52}
    promql_expr_test:
      - eval_time: 2m
        expr: 'count by (env) (ALERTS{alertname=~"SiteStandbyNotReady|PostgresSiteWithoutStandby|PostgresDcsWithoutQuorum",alertstate="firing"})'
      - eval_time: 3m
        expr: 'count by (env) (ALERTS{alertname=~"SiteStandbyNotReady|PostgresSiteWithoutStandby|PostgresDcsWithoutQuorum",alertstate="firing"})'
      - eval_time: 6m
        expr: 'count by (env) (ALERTS{alertname=~"SiteStandbyNotReady|PostgresSiteWithoutStandby|PostgresDcsWithoutQuorum",alertstate="firing"})'
      - {eval_time: 1m, expr: 'ALERTS{alertname="SiteLost",target_site="home"}'}

  - name: "SiteStandbyNotReady: is the only page while the standby's host is off, and after it has returned"
    interval: 15s
    input_series:
      - {series: 'ha_active{service="site",scope="all",holder="home",env="a"}', values: 1x60}
      - {series: 'ha_service_up{service="site",scope="home",env="a"}', values: 1x60}
      - {series: 'ha_service_up{service="site",scope="cloud",env="a"}', values: 0x24 1x36}
      - {series: 'ha_open_outage_seconds{service="site",scope="cloud",env="a"}', values: 0+15x24 stale}
      - {series: 'site_check_failure_info{target_site="cloud",check="public",reason="connect_timeout",env="a"}', values: 1x24 stale}
      - {series: 'site_check_up{target_site="cloud",check="public",env="a"}', values: 0x24 1x36}
      - {series: 'ha_service_up{service="postgres",scope="db",env="a"}', values: 1x60}
      - {series: 'postgres_ha_expected_members{pg_cluster="db",target_site="cloud",env="a"}', values: 1x60}
      - {series: 'postgres_ha_member_up{pg_cluster="db",target_site="cloud",member="c",env="a"}', values: 0x28 1x32}
      - {series: 'postgres_ha_etcd_up{pg_cluster="db",target_site="cloud",endpoint="e",env="a"}', values: 0x26 1x34}
    alert_rule_test:
      - {eval_time: 105s, alertname: SiteStandbyNotReady}
      - eval_time: 2m
        alertname: SiteStandbyNotReady
        exp_alerts:
          - exp_labels: {env: a, target_site: cloud, site: cloud, severity: critical, priority: P1, component: site}
            exp_annotations:
              summary: "cloud: the standby site does not respond, and is not ready for a failover"
    promql_expr_test:
      - eval_time: 2m
        expr: 'count by (env, alertname) (ALERTS{alertname=~"SiteStandbyNotReady|PostgresSiteWithoutStandby|PostgresDcsWithoutQuorum",alertstate="firing"})'
        exp_samples:
          - {labels: '{env="a",alertname="SiteStandbyNotReady"}', value: 1}
      - eval_time: 6m
        expr: 'count by (env, alertname) (ALERTS{alertname=~"SiteStandbyNotReady|PostgresSiteWithoutStandby|PostgresDcsWithoutQuorum",alertstate="firing"})'
        exp_samples:
          - {labels: '{env="a",alertname="SiteStandbyNotReady"}', value: 1}
      - eval_time: 9m
        expr: 'count by (env) (ALERTS{alertname=~"SiteStandbyNotReady|PostgresSiteWithoutStandby|PostgresDcsWithoutQuorum",alertstate="firing"})'
      - {eval_time: 1m, expr: 'ALERTS{alertname="SiteLost",target_site="home"}'}

  - name: "PostgresSiteWithoutStandby: pages if the standby's host returns without its database"
    interval: 15s
    input_series:
      - {series: 'ha_active{service="site",scope="all",holder="home",env="a"}', values: 1x60}
      - {series: 'ha_service_up{service="site",scope="home",env="a"}', values: 1x60}
      - {series: 'ha_service_up{service="site",scope="cloud",env="a"}', values: 0x6 1x54}
      - {series: 'ha_open_outage_seconds{service="site",scope="cloud",env="a"}', values: 0+15x6 stale}
      - {series: 'site_check_failure_info{target_site="cloud",check="public",reason="connect_timeout",env="a"}', values: 1x6 stale}
      - {series: 'site_check_up{target_site="cloud",check="public",env="a"}', values: 0x6 1x54}
      - {series: 'ha_service_up{service="postgres",scope="db",env="a"}', values: 1x60}
      - {series: 'postgres_ha_expected_members{pg_cluster="db",target_site="cloud",env="a"}', values: 1x60}
      - {series: 'postgres_ha_member_up{pg_cluster="db",target_site="cloud",member="c",env="a"}', values: 0x60}
      - {series: 'postgres_ha_etcd_up{pg_cluster="db",target_site="cloud",endpoint="e",env="a"}', values: 0x8 1x52}
    promql_expr_test:
      - eval_time: 8m
        expr: 'count by (env, alertname) (ALERTS{alertname=~"SiteStandbyNotReady|PostgresSiteWithoutStandby|PostgresDcsWithoutQuorum",alertstate="firing"})'
        exp_samples:
          - {labels: '{env="a",alertname="PostgresSiteWithoutStandby"}', value: 1}
      - {eval_time: 1m, expr: 'ALERTS{alertname="SiteLost",target_site="home"}'}

  - name: "PostgresSiteWithoutStandby: is the only page if the standby's database and etcd stop together"
    interval: 15s
    input_series:
      - {series: 'ha_service_up{service="postgres",scope="db",env="a"}', values: 1x60}
      - {series: 'postgres_ha_expected_members{pg_cluster="db",target_site="cloud",env="a"}', values: 1x60}
      - {series: 'postgres_ha_member_up{pg_cluster="db",target_site="cloud",member="c",env="a"}', values: 0x60}
      - {series: 'postgres_ha_etcd_up{pg_cluster="db",target_site="cloud",endpoint="e",env="a"}', values: 0x60}
    promql_expr_test:
      - eval_time: 3m
        expr: 'count by (env, alertname) (ALERTS{alertname=~"SiteStandbyNotReady|PostgresSiteWithoutStandby|PostgresDcsWithoutQuorum",alertstate="firing"})'
        exp_samples:
          - {labels: '{env="a",alertname="PostgresSiteWithoutStandby"}', value: 1}

  - name: "PostgresDcsWithoutQuorum: a standby that comes and goes does not hold it back for good"
    interval: 15s
    input_series:
      - {series: 'ha_service_up{service="postgres",scope="db",env="a"}', values: 1x60}
      - {series: 'postgres_ha_expected_members{pg_cluster="db",target_site="cloud",env="a"}', values: 1x60}
      - {series: 'postgres_ha_member_up{pg_cluster="db",target_site="cloud",member="c",env="a"}', values: 0x3 1x3 0x3 1x3 0x3 1x3 0x3 1x3}
      - {series: 'postgres_ha_etcd_up{pg_cluster="db",target_site="cloud",endpoint="e",env="a"}', values: 0x60}
    promql_expr_test:
      - eval_time: 5m
        expr: 'count by (env, alertname) (ALERTS{alertname=~"SiteStandbyNotReady|PostgresSiteWithoutStandby|PostgresDcsWithoutQuorum",alertstate="firing"})'
        exp_samples:
          - {labels: '{env="a",alertname="PostgresDcsWithoutQuorum"}', value: 1}

  - name: "PostgresSiteWithoutStandby: a standby host that drops out again and again does not hold it back for good"
    interval: 15s
    input_series:
      - {series: 'ha_active{service="site",scope="all",holder="home",env="a"}', values: 1x60}
      - {series: 'ha_service_up{service="site",scope="home",env="a"}', values: 1x60}
      - {series: 'ha_service_up{service="postgres",scope="db",env="a"}', values: 1x60}
      - {series: 'postgres_ha_expected_members{pg_cluster="db",target_site="cloud",env="a"}', values: 1x60}
      - {series: 'postgres_ha_member_up{pg_cluster="db",target_site="cloud",member="c",env="a"}', values: 0x60}
      - {series: 'ha_service_up{service="site",scope="cloud",env="a"}', values: 0x2 1x10 0x2 1x10 0x2 1x10 0x2 1x20}
      - {series: 'site_check_up{target_site="cloud",check="public",env="a"}', values: 0x2 1x10 0x2 1x10 0x2 1x10 0x2 1x20}
      - {series: 'ha_open_outage_seconds{service="site",scope="cloud",env="a"}', values: 10+15x2 stale _x10 10+15x2 stale _x10 10+15x2 stale _x10 10+15x2 stale}
      - {series: 'site_check_failure_info{target_site="cloud",check="public",reason="connect_timeout",env="a"}', values: 1x2 stale _x10 1x2 stale _x10 1x2 stale _x10 1x2 stale}
    promql_expr_test:
      - eval_time: 7m
        expr: 'count by (env, alertname) (ALERTS{alertname=~"SiteStandbyNotReady|PostgresSiteWithoutStandby|PostgresDcsWithoutQuorum",alertstate="firing"})'
        exp_samples:
          - {labels: '{env="a",alertname="PostgresSiteWithoutStandby"}', value: 1}
      - {eval_time: 1m, expr: 'ALERTS{alertname="SiteLost",target_site="home"}'}

  - name: "SiteUnreachable: stays quiet if the lost site's database returns a minute before its application"
    interval: 15s
    input_series:
      - {series: 'site_down_objective_seconds{env="a"}', values: 90x60}
      - {series: 'ha_active{service="site",scope="all",holder="home",env="a"}', values: 1x60}
      - {series: 'ha_service_up{service="site",scope="cloud",env="a"}', values: 1x60}
      - {series: 'ha_service_up{service="site",scope="home",env="a"}', values: 0x20 1x40}
      - {series: 'ha_open_outage_seconds{service="site",scope="home",env="a"}', values: 0+15x20 stale}
      - {series: 'ha_service_up{service="postgres",scope="db",env="a"}', values: 1 0x14 1x45}
      - {series: 'ha_open_outage_seconds{service="postgres",scope="db",env="a"}', values: 0+15x15 stale}
      - {series: 'ha_rto_objective_seconds{service="postgres",scope="db",env="a"}', values: 120x60}
      - {series: 'postgres_ha_member_up{pg_cluster="db",target_site="home",env="a"}', values: 0x15 1x45}
      - {series: 'ha_cause_info{service="postgres",scope="db",who="pgc1",cause="only_by_hand",env="a"}', values: 1x15 stale}
      - {series: 'ha_service_up{service="site_path",scope="r",env="a"}', values: 0x20 1x40}
      - {series: 'ha_cause_info{service="site",scope="all",who="r",cause="sent_to_standby",is="sends clients to cloud, which reports that its database is down",env="a"}', values: _x8 1x12 stale}
      - {series: 'ha_open_outage_seconds{service="site_path",scope="r",env="a"}', values: 0+15x20 stale}
    promql_expr_test:
      - eval_time: 315s
        expr: 'count by (env, alertname) (ALERTS{alertname=~"SiteDown|PostgresPromoteByHand|SiteUnreachable",alertstate="firing"})'
        exp_samples:
          - {labels: '{env="a",alertname="SiteDown"}', value: 1}
          - {labels: '{env="a",alertname="PostgresPromoteByHand"}', value: 1}

  - name: "SiteStandbyNotReady: the standby of a fails the provider's check only until its promotion, and that of b for another reason"
    interval: 15s
    input_series:
      - {series: 'ha_active{service="site",scope="all",holder="home",env="a"}', values: 1x60}
      - {series: 'ha_active{service="site",scope="all",holder="home",env="b"}', values: 1x60}
      - {series: 'ha_service_up{service="site",scope="home",env="a"}', values: 1x60}
      - {series: 'ha_service_up{service="site",scope="home",env="b"}', values: 1x60}
      - {series: 'ha_service_up{service="site",scope="cloud",env="a"}', values: 1x60}
      - {series: 'ha_service_up{service="site",scope="cloud",env="b"}', values: 1x60}
      - {series: 'site_check_up{target_site="cloud",check="provider",env="a"}', values: 0x60}
      - {series: 'site_check_up{target_site="cloud",check="provider",env="b"}', values: 0x60}
      - {series: 'ha_cause_info{service="site",scope="cloud",who="cloud",cause="awaits_promotion",is="reports that its database is down",env="a"}', values: 1x60}
      - {series: 'ha_cause_info{service="site",scope="cloud",who="cloud",cause="awaits_promotion",is="reports that its database is down",env="b"}', values: 1x60}
      - {series: 'ha_cause_level_info{service="site",scope="all",who="cloud",cause_alert="SiteStandbyNotReady",env="b"}', values: 1x60}
    promql_expr_test:
      - eval_time: 4m
        expr: 'count by (env) (ALERTS{alertname="SiteStandbyNotReady",alertstate="firing"})'
      - eval_time: 6m
        expr: 'count by (env) (ALERTS{alertname="SiteStandbyNotReady",alertstate="firing"})'
        exp_samples:
          - {labels: '{env="b"}', value: 1}

  - name: "SiteProviderCheckMisleads: is the one ticket while DNS sends the users to a standby without a database"
    interval: 15s
    input_series:
      - {series: 'site_info{target_site="cloud",role="standby",env="a"}', values: 1x60}
      - {series: 'ha_service_up{service="site",scope="cloud",env="a"}', values: 1x60}
      - {series: 'ha_active{service="site",scope="all",holder="cloud",env="a"}', values: 0x7 1x15 0x36}
      - {series: 'ha_last_failover_timestamp_seconds{service="site",scope="all",env="a"}', values: _x8 115x15 350x36}
      - {series: 'site_check_up{target_site="cloud",check="provider",env="a"}', values: 1x60}
      - {series: 'ha_cause_info{service="site",scope="cloud",who="cloud",cause="awaits_promotion",is="reports that its database is down",env="a"}', values: 1x60}
      - {series: 'ALERTS{alertname="SiteDown",alertstate="firing",target_site="home",env="a"}', values: _x7 1x10 stale}
    alert_rule_test:
      - {eval_time: 2m, alertname: SiteProviderCheckMisleads}
      - eval_time: 150s
        alertname: SiteProviderCheckMisleads
        exp_alerts:
          - exp_labels: {env: a, target_site: cloud, site: cloud, severity: warning, priority: P2, component: site}
            exp_annotations:
              summary: "cloud: DNS has moved the users to this standby, which reports that its database is down, but passes the check of the DNS provider"
      - {eval_time: 9m, alertname: SiteProviderCheckMisleads}
    promql_expr_test:
      - eval_time: 3m
        expr: 'count by (env) (ALERTS{alertname="SiteFailoverUnexpected",alertstate="firing"})'

  - name: "SiteProviderCheckMisleads: ignores a sample from before a power failure, during which the standby was promoted"
    interval: 15s
    input_series:
      - {series: 'site_info{target_site="cloud",role="standby",env="a"}', values: 1x60}
      - {series: 'ha_service_up{service="site",scope="cloud",env="a"}', values: 1x60}
      - {series: 'ha_active{service="site",scope="all",holder="cloud",env="a"}', values: 0x7 1x15 0x36}
      - {series: 'ha_last_failover_timestamp_seconds{service="site",scope="all",env="a"}', values: _x8 115x15 350x36}
      - {series: 'site_check_up{target_site="cloud",check="provider",env="a"}', values: 1x60}
      - {series: 'ha_cause_info{service="site",scope="cloud",who="cloud",cause="awaits_promotion",is="reports that its database is down",env="a"}', values: 1}
    promql_expr_test:
      - eval_time: 3m
        expr: 'count by (env) (ALERTS{alertname="SiteProviderCheckMisleads",alertstate="firing"})'

  - name: "SiteFailoverUnexpected: reports that DNS has moved the users of a, until they return; b has moved them as planned"
    interval: 15s
    input_series:
      - {series: 'site_info{target_site="cloud",role="standby",env="a"}', values: 1x60}
      - {series: 'site_info{target_site="cloud",role="standby",env="b"}', values: 1x60}
      - {series: 'ha_service_up{service="site",scope="cloud",env="a"}', values: 1x60}
      - {series: 'ha_service_up{service="site",scope="cloud",env="b"}', values: 1x60}
      - {series: 'ha_active{service="site",scope="all",holder="cloud",env="a"}', values: 0x7 1x15 0x36}
      - {series: 'ha_active{service="site",scope="all",holder="cloud",env="b"}', values: 0x7 1x15 0x36}
      - {series: 'ha_last_failover_timestamp_seconds{service="site",scope="all",env="a"}', values: _x8 115x15 350x36}
      - {series: 'ha_last_failover_timestamp_seconds{service="site",scope="all",env="b"}', values: _x8 115x15 350x36}
      - {series: 'site_check_up{target_site="cloud",check="provider",env="a"}', values: 1x60}
      - {series: 'site_check_up{target_site="cloud",check="provider",env="b"}', values: 1x60}
      - {series: 'ALERTS{alertname="SiteDown",alertstate="firing",target_site="home",env="a"}', values: _x7 1x10 stale}
    alert_rule_test:
      - {eval_time: 105s, alertname: SiteFailoverUnexpected}
      - eval_time: 330s
        alertname: SiteFailoverUnexpected
        exp_alerts:
          - exp_labels: {env: a, target_site: cloud, site: cloud, severity: warning, priority: P2, component: site}
            exp_annotations:
              summary: "cloud: DNS has moved the users to this site, because the previous one failed"
      - {eval_time: 9m, alertname: SiteFailoverUnexpected}

  - name: "SiteUnreachable: waits while DNS may return to the first site, and pages if it does not"
    interval: 15s
    input_series:
      - {series: 'ha_service_up{service="site_path",scope="r",env="a"}', values: 0x60}
      - {series: 'ha_cause_info{service="site",scope="all",who="r",cause="dns_return_awaited",env="a"}', values: 1x11 stale}
      - {series: 'ha_cause_info{service="site",scope="all",who="r",cause="sent_to_standby",is="sends clients to cloud, which reports that its database is down",env="a"}', values: _x12 1x48}
    alert_rule_test:
      - {eval_time: 3m, alertname: SiteUnreachable}
      - eval_time: 4m
        alertname: SiteUnreachable
        exp_alerts:
          - exp_labels: {env: a, site: all, severity: critical, priority: P0, component: site}
            exp_annotations:
              summary: "No client reaches the public service. r: sends clients to cloud, which reports that its database is down"

  - name: "SiteUnreachable: the users of a lost site fail on the standby; in a the page on the database says so, and b has no such
      page"
    interval: 15s
    input_series:
      - {series: 'site_down_objective_seconds{env="a"}', values: 90x60}
      - {series: 'site_down_objective_seconds{env="b"}', values: 90x60}
      - {series: 'ha_active{service="site",scope="all",holder="home",env="a"}', values: 1x60}
      - {series: 'ha_active{service="site",scope="all",holder="home",env="b"}', values: 1x60}
      - {series: 'ha_service_up{service="site",scope="cloud",env="a"}', values: 1x60}
      - {series: 'ha_service_up{service="site",scope="cloud",env="b"}', values: 1x60}
      - {series: 'ha_service_up{service="site",scope="home",env="a"}', values: 0x60}
      - {series: 'ha_service_up{service="site",scope="home",env="b"}', values: 0x60}
      - {series: 'ha_open_outage_seconds{service="site",scope="home",env="a"}', values: 0+15x60}
      - {series: 'ha_open_outage_seconds{service="site",scope="home",env="b"}', values: 0+15x60}
      - {series: 'ha_service_up{service="site_path",scope="r",env="a"}', values: 0x60}
      - {series: 'ha_service_up{service="site_path",scope="r",env="b"}', values: 0x60}
      - {series: 'ha_cause_info{service="site",scope="all",who="r",cause="sent_to_standby",is="sends clients to cloud, which reports that its database is down",env="a"}', values: _x8 1x52}
      - {series: 'ha_cause_info{service="site",scope="all",who="r",cause="sent_to_standby",is="sends clients to cloud, which reports that its database is down",env="b"}', values: _x8 1x52}
      - {series: 'ha_service_up{service="postgres",scope="db",env="a"}', values: 1 0x59}
      - {series: 'ha_open_outage_seconds{service="site_path",scope="r",env="a"}', values: 0+15x60}
      - {series: 'ha_open_outage_seconds{service="site_path",scope="r",env="b"}', values: 0+15x60}
      - {series: 'ha_open_outage_seconds{service="postgres",scope="db",env="a"}', values: 0+15x60}
    promql_expr_test:
      - eval_time: 2m
        expr: 'count by (env) (ALERTS{alertname="SiteUnreachable",alertstate="firing"})'
      - eval_time: 4m
        expr: 'count by (env) (ALERTS{alertname="SiteUnreachable",alertstate="firing"})'
        exp_samples:
          - {labels: '{env="b"}', value: 1}
