# The time between the loss of the leader's site and its return as a standby.
rule_files: [../../alerts/site-probe.yml, ../../alerts/postgres-ha.yml, ../../alerts/redis-sentinel.yml, addresses.rules]
evaluation_interval: 15s
tests:
  - name: "SiteUnreachable: the lost site returns without its database, and keeps the users; quiet until there is a leader; resolves"
    interval: 15s
    input_series:
      - {series: 'site_down_objective_seconds', values: 15x60}
      - {series: 'ha_service_up{service="site",scope="home"}', values: 0x60}
      - {series: 'ha_open_outage_seconds{service="site",scope="home"}', values: 0+15x60}
      - {series: 'ha_service_up{service="site",scope="cloud"}', values: 1x60}
      - {series: 'ha_active{service="site",scope="all",holder="home"}', values: 1x60}
      - {series: 'ha_service_up{service="site_path",scope="a"}', values: 0x30 1x30}
      - {series: 'site_http_status_code{target_site="home",check="public"}', values: _x8 200x52}
      - {series: 'site_check_up{target_site="home",check="provider"}', values: 0x7 1x52}
      - {series: 'ha_cause_info{service="site",scope="home",who="home",cause="dependency_down",is="reports that its database is down"}', values: _x8 1x52}
      - {series: 'ha_service_up{service="postgres",scope="db"}', values: 1 0x14 1x44}
      - {series: 'ha_open_outage_seconds{service="site_path",scope="a"}', values: 0+15x30 stale}
      - {series: 'ha_open_outage_seconds{service="postgres",scope="db"}', values: 0+15x15 stale}
    alert_rule_test:
      - {eval_time: 0s, alertname: SiteDown}
      - {eval_time: 4m, alertname: SiteUnreachable}
      - eval_time: 6m
        alertname: SiteUnreachable
        exp_alerts:
          - exp_labels: {severity: critical, priority: P0, component: site, site: all}
            exp_annotations:
              summary: "No client reaches the public service. Users are sent to home, which is down (reports that its database is down)"
      - {eval_time: 12m, alertname: SiteUnreachable}

  - name: "SitesDown: quiet if DNS has moved before the promotion, and SiteLost then does not hold back the call for it"
    interval: 15s
    input_series:
      - {series: 'site_down_objective_seconds', values: 15x60}
      - {series: 'ha_service_up{service="site",scope="home"}', values: 0x60}
      - {series: 'ha_open_outage_seconds{service="site",scope="home"}', values: 0+15x60}
      - {series: 'ha_active{service="site",scope="all",holder="home"}', values: 1x7 0x52}
      - {series: 'ha_active{service="site",scope="all",holder="cloud"}', values: 0x7 1x52}
      - {series: 'ha_service_up{service="site",scope="cloud"}', values: 1x7 0x52}
      - {series: 'ha_open_outage_seconds{service="site",scope="cloud"}', values: _x8 0+15x52}
      - {series: 'site_http_status_code{target_site="cloud",check="public"}', values: 200x60}
      - {series: 'ha_cause_info{service="site",scope="cloud",who="cloud",cause="dependency_down"}', values: _x8 1x52}
      - {series: 'ha_holder_info{service="redis",scope="m",target_site="home"}', values: 1x60}
      - {series: 'ha_service_up{service="redis",scope="m"}', values: 0x60}
      - {series: 'ha_open_outage_seconds{service="redis",scope="m"}', values: 0+15x60}
      - {series: 'ha_rto_objective_seconds{service="redis",scope="m"}', values: 10x60}
    alert_rule_test:
      - {eval_time: 8m, alertname: SitesDown}
      - {eval_time: 8m, alertname: RedisNoMaster}
    promql_expr_test:
      - eval_time: 8m
        expr: 'group by (site, others) (ALERTS{alertname="SiteLost"})'
        exp_samples: [{labels: '{site="home",others="work"}', value: 1}]
      - eval_time: 8m
        expr: 'group by (site, answers) (ALERTS{alertname="SiteDown"})'
        exp_samples: [{labels: '{site="home",answers="no"}', value: 1}, {labels: '{site="cloud",answers="yes"}', value: 1}]

  - name: "SiteLost: lasts while the former leader must stay stopped, although its etcd responds; resolves"
    interval: 15s
    input_series:
      - {series: 'site_down_objective_seconds', values: 15x60}
      - {series: 'ha_service_up{service="site",scope="home"}', values: 0x60}
      - {series: 'ha_open_outage_seconds{service="site",scope="home"}', values: 0+15x60}
      - {series: 'ha_service_up{service="site",scope="cloud"}', values: 1x60}
      - {series: 'ha_active{service="site",scope="all",holder="home"}', values: 1x60}
      - {series: 'postgres_ha_etcd_up{pg_cluster="db",target_site="home"}', values: 0x7 1x52}
      - {series: 'ha_cause_info{service="postgres",scope="db",who="home",cause="former_leader_site"}', values: _x4 1x32 stale}
    alert_rule_test:
      - {eval_time: 13m, alertname: SiteLost}
    promql_expr_test:
      - eval_time: 8m
        expr: 'group by (site) (ALERTS{alertname="SiteLost"})'
        exp_samples: [{labels: '{site="home"}', value: 1}]

  - name: "PostgresSiteWithoutStandby: a former leader's site is a ticket, and pages once it should follow"
    interval: 15s
    input_series:
      - {series: 'ha_service_up{service="postgres",scope="db"}', values: 1x60}
      - {series: 'ha_rpo_objective_seconds{service="postgres",scope="db"}', values: 300x60}
      - {series: 'postgres_ha_expected_members{pg_cluster="db",target_site="home"}', values: 2x60}
      - {series: 'postgres_ha_member_up{pg_cluster="db",target_site="home",member="m1"}', values: 0x60}
      - {series: 'postgres_ha_prospective_loss_seconds{pg_cluster="db",target_site="home",member="m1"}', values: 400x60}
      - {series: 'postgres_ha_etcd_up{pg_cluster="db",target_site="home",endpoint="e"}', values: 0x60}
      - {series: 'ha_cause_info{service="postgres",scope="db",who="home",cause="former_leader_site"}', values: 1x32 stale}
      - {series: 'postgres_ha_patroni_role{pg_cluster="db",target_site="home",member="m1",role="replica"}', values: 1x60}
      - {series: 'postgres_ha_expected_members{pg_cluster="db",target_site="cloud"}', values: 1x60}
      - {series: 'postgres_ha_member_up{pg_cluster="db",target_site="cloud",member="c1"}', values: 1x60}
      - {series: 'postgres_ha_member_writable{pg_cluster="db",target_site="cloud",member="c1"}', values: 1x60}
      - {series: 'postgres_ha_patroni_failover_candidates{pg_cluster="db",target_site="cloud"}', values: 0x60}
    alert_rule_test:
      - {eval_time: 7m, alertname: PostgresNoFailoverCandidate}
      - {eval_time: 7m, alertname: PostgresSiteWithoutStandby}
      - {eval_time: 7m, alertname: PostgresRpoAtRisk}
      - {eval_time: 7m, alertname: PostgresDcsWithoutQuorum}
    promql_expr_test:
      - eval_time: 7m
        expr: 'group by (site) (ALERTS{alertname="PostgresStandbyMissing",alertstate="firing"})'
        exp_samples: [{labels: '{site="home"}', value: 1}]
      - eval_time: 13m
        expr: 'group by (site) (ALERTS{alertname="PostgresSiteWithoutStandby",alertstate="firing"})'
        exp_samples: [{labels: '{site="home"}', value: 1}]

  - name: "PostgresNoLeader: quiet on the host a, which has booted without its link; the exporter of b has seen its leader fail"
    interval: 15s
    input_series:
      - {series: 'ha_service_up{service="postgres",scope="db",env="a"}', values: 0x40}
      - {series: 'ha_open_outage_seconds{service="postgres",scope="db",env="a"}', values: 0+15x40}
      - {series: 'ha_rto_objective_seconds{service="postgres",scope="db",env="a"}', values: 120x40}
      - {series: 'sentinel_exporter_time_seconds{env="a"}', values: 0+15x40}
      - {series: 'sentinel_exporter_start_time_seconds{env="a"}', values: 0x40}
      - {series: 'postgres_ha_member_state{pg_cluster="db",target_site="cloud",state="timeout",env="a"}', values: 1x40}
      - {series: 'postgres_ha_member_up{pg_cluster="db",target_site="cloud",env="a"}', values: 0x40}
      - {series: 'site_observer_info{target_site="home",env="a"}', values: 1x40}
      - {series: 'ha_service_up{service="site",scope="home",env="a"}', values: 0x40}
      - {series: 'ha_service_up{service="site",scope="cloud",env="a"}', values: 1x40}
      - {series: 'site_check_last_success_timestamp_seconds{target_site="cloud",check="public",env="a"}', values: 0+15x40}
      - {series: 'site_check_failure_info{target_site="cloud",check="backend",reason="connect_timeout",env="a"}', values: 1x40}
      - {series: 'ha_service_up{service="postgres",scope="db",env="b"}', values: 0x40}
      - {series: 'ha_open_outage_seconds{service="postgres",scope="db",env="b"}', values: 0+15x40}
      - {series: 'ha_rto_objective_seconds{service="postgres",scope="db",env="b"}', values: 120x40}
      - {series: 'sentinel_exporter_time_seconds{env="b"}', values: 0+15x40}
      - {series: 'sentinel_exporter_start_time_seconds{env="b"}', values: -900x40}
      - {series: 'postgres_ha_member_state{pg_cluster="db",target_site="cloud",state="timeout",env="b"}', values: 1x40}
      - {series: 'postgres_ha_member_up{pg_cluster="db",target_site="cloud",env="b"}', values: 0x40}
      - {series: 'site_observer_info{target_site="home",env="b"}', values: 1x40}
      - {series: 'ha_service_up{service="site",scope="home",env="b"}', values: 0x40}
      - {series: 'ha_service_up{service="site",scope="cloud",env="b"}', values: 1x40}
      - {series: 'site_check_last_success_timestamp_seconds{target_site="cloud",check="public",env="b"}', values: 0+15x40}
      - {series: 'site_check_failure_info{target_site="cloud",check="backend",reason="connect_timeout",env="b"}', values: 1x40}
    promql_expr_test:
      - eval_time: 8m
        expr: 'group by (env) (max_over_time(ALERTS{alertname="PostgresNoLeader"}[8m]))'
        exp_samples: [{labels: '{env="b"}', value: 1}]
      - eval_time: 8m
        expr: 'group by (env) (ALERTS{alertname="SiteLinkDown"})'
        exp_samples: [{labels: '{env="a"}', value: 1}, {labels: '{env="b"}', value: 1}]

  - name: "PostgresFailover: one ticket, although the returned host scrapes its own exporter first"
    interval: 15s
    input_series:
      - {series: 'ha_last_failover_info{service="postgres",scope="db",from="m1",to="m2",kind="unseen",instance="home"}', values: 1x20}
      - {series: 'ha_last_failover_timestamp_seconds{service="postgres",scope="db",instance="home"}', values: 0x20}
      - {series: 'ha_last_failover_info{service="postgres",scope="db",from="m1",to="m2",kind="failover",instance="cloud"}', values: _ 1x20}
      - {series: 'ha_last_failover_timestamp_seconds{service="postgres",scope="db",instance="cloud"}', values: _ -130x20}
    promql_expr_test:
      - eval_time: 4m
        expr: 'group by (kind) (max_over_time(ALERTS{alertname="PostgresFailover"}[5m]))'
        exp_samples: [{labels: '{kind="failover"}', value: 1}]

  - name: "SiteDown: quiet at the failback of a, whose database follows the users within a minute; that of b does not"
    interval: 15s
    input_series:
      - {series: 'site_down_objective_seconds{env="a"}', values: 15x40}
      - {series: 'site_http_status_code{target_site="home",check="public",env="a"}', values: 200x40}
      - {series: 'ha_service_up{service="site",scope="cloud",env="a"}', values: 1x40}
      - {series: 'ha_service_up{service="site",scope="home",env="a"}', values: 0x18 1x21}
      - {series: 'ha_open_outage_seconds{service="site",scope="home",env="a"}', values: 900+15x18 stale}
      - {series: 'ha_active{service="site",scope="all",holder="home",env="a"}', values: 0x15 1x24}
      - {series: 'site_down_objective_seconds{env="b"}', values: 15x40}
      - {series: 'site_http_status_code{target_site="home",check="public",env="b"}', values: 200x40}
      - {series: 'ha_service_up{service="site",scope="cloud",env="b"}', values: 1x40}
      - {series: 'ha_service_up{service="site",scope="home",env="b"}', values: 0x40}
      - {series: 'ha_open_outage_seconds{service="site",scope="home",env="b"}', values: 900+15x40}
      - {series: 'ha_active{service="site",scope="all",holder="home",env="b"}', values: 0x15 1x24}
    promql_expr_test:
      - eval_time: 7m
        expr: 'group by (env) (max_over_time(ALERTS{alertname="SiteDown"}[7m]))'
        exp_samples: [{labels: '{env="b"}', value: 1}]
