# What is often down is down. The exporters judge the share; the rules combine exporters, and keep one incident to one page.
rule_files: [../../alerts/postgres-ha.yml, ../../alerts/redis-sentinel.yml, ../../alerts/pihole.yml, ../../alerts/site-probe.yml, addresses.rules]
evaluation_interval: 15s
tests:
  - name: "PostgresOftenDown: the lower share of two observers, also between the outages; resolves when the cause is missing"
    interval: 1m
    input_series:
      - series: 'ha_downtime_ratio{service="postgres_rw",scope="a",instance="x"}'
        values: 0.375x19
      - series: 'ha_cause_level_info{service="postgres_rw",scope="a",instance="x",is="it fails",cause_level="outage",cause_alert="PostgresOftenDown"}'
        values: _x3 1x9 stale
      - series: 'ha_since_last_failure_seconds{service="postgres_rw",scope="a",instance="x"}'
        values: _x3 10+60x9 stale
      - series: 'ha_downtime_ratio{service="postgres_rw",scope="a",instance="y"}'
        values: 0.4x19
      - series: 'ha_cause_level_info{service="postgres_rw",scope="a",instance="y",is="it fails",cause_level="outage",cause_alert="PostgresOftenDown"}'
        values: _x3 1x9 stale
      - series: 'ha_since_last_failure_seconds{service="postgres_rw",scope="a",instance="y"}'
        values: _x3 10+60x9 stale
    alert_rule_test:
      - {eval_time: 2m, alertname: PostgresOftenDown}
      - eval_time: 4m
        alertname: PostgresOftenDown
        exp_alerts:
          - exp_labels: {scope: a, pg_cluster: a, severity: critical, priority: P0, component: postgres, site: all}
            exp_annotations:
              summary: "a: down for 37.5% of the time; it fails"
      - eval_time: 11m
        alertname: PostgresOftenDown
        exp_alerts:
          - exp_labels: {scope: a, pg_cluster: a, severity: critical, priority: P0, component: postgres, site: all}
            exp_annotations:
              summary: "a: down for 37.5% of the time; it fails"
      - {eval_time: 16m, alertname: PostgresOftenDown}

  - name: "RedisOftenDown: the lower share of two observers, also between the outages; resolves when the cause is missing"
    interval: 1m
    input_series:
      - series: 'ha_downtime_ratio{service="redis",scope="a",instance="x"}'
        values: 0.375x19
      - series: 'ha_cause_level_info{service="redis",scope="a",instance="x",is="it fails",cause_level="outage",cause_alert="RedisOftenDown"}'
        values: _x3 1x9 stale
      - series: 'ha_since_last_failure_seconds{service="redis",scope="a",instance="x"}'
        values: _x3 10+60x9 stale
      - series: 'ha_downtime_ratio{service="redis",scope="a",instance="y"}'
        values: 0.4x19
      - series: 'ha_cause_level_info{service="redis",scope="a",instance="y",is="it fails",cause_level="outage",cause_alert="RedisOftenDown"}'
        values: _x3 1x9 stale
      - series: 'ha_since_last_failure_seconds{service="redis",scope="a",instance="y"}'
        values: _x3 10+60x9 stale
    alert_rule_test:
      - {eval_time: 2m, alertname: RedisOftenDown}
      - eval_time: 4m
        alertname: RedisOftenDown
        exp_alerts:
          - exp_labels: {scope: a, master_name: a, severity: critical, priority: P0, component: redis, site: all}
            exp_annotations:
              summary: "a: down for 37.5% of the time; it fails"
      - eval_time: 11m
        alertname: RedisOftenDown
        exp_alerts:
          - exp_labels: {scope: a, master_name: a, severity: critical, priority: P0, component: redis, site: all}
            exp_annotations:
              summary: "a: down for 37.5% of the time; it fails"
      - {eval_time: 16m, alertname: RedisOftenDown}

  - name: "PiholesOftenDown: the lower share of two observers, also between the outages; resolves when the cause is missing"
    interval: 1m
    input_series:
      - series: 'ha_downtime_ratio{service="dns",scope="all",instance="x"}'
        values: 0.375x19
      - series: 'ha_cause_level_info{service="dns",scope="all",instance="x",is="it fails",cause_level="outage",cause_alert="PiholesOftenDown"}'
        values: _x3 1x9 stale
      - series: 'ha_since_last_failure_seconds{service="dns",scope="all",instance="x"}'
        values: _x3 10+60x9 stale
      - series: 'ha_downtime_ratio{service="dns",scope="all",instance="y"}'
        values: 0.4x19
      - series: 'ha_cause_level_info{service="dns",scope="all",instance="y",is="it fails",cause_level="outage",cause_alert="PiholesOftenDown"}'
        values: _x3 1x9 stale
      - series: 'ha_since_last_failure_seconds{service="dns",scope="all",instance="y"}'
        values: _x3 10+60x9 stale
    alert_rule_test:
      - {eval_time: 2m, alertname: PiholesOftenDown}
      - eval_time: 4m
        alertname: PiholesOftenDown
        exp_alerts:
          - exp_labels: {scope: all, severity: critical, priority: P1, component: dns, site: all}
            exp_annotations:
              summary: "DNS: down for 37.5% of the time; it fails"
      - eval_time: 11m
        alertname: PiholesOftenDown
        exp_alerts:
          - exp_labels: {scope: all, severity: critical, priority: P1, component: dns, site: all}
            exp_annotations:
              summary: "DNS: down for 37.5% of the time; it fails"
      - {eval_time: 16m, alertname: PiholesOftenDown}

  - name: "SiteOftenDown: the lower share of two observers, also between the outages; resolves when the cause is missing"
    interval: 1m
    input_series:
      - series: 'ha_downtime_ratio{service="site",scope="all",instance="x"}'
        values: 0.375x19
      - series: 'ha_cause_level_info{service="site",scope="all",instance="x",is="it fails",cause_level="outage",cause_alert="SiteOftenDown"}'
        values: _x3 1x9 stale
      - series: 'ha_since_last_failure_seconds{service="site",scope="all",instance="x"}'
        values: _x3 10+60x9 stale
      - series: 'ha_downtime_ratio{service="site",scope="all",instance="y"}'
        values: 0.4x19
      - series: 'ha_cause_level_info{service="site",scope="all",instance="y",is="it fails",cause_level="outage",cause_alert="SiteOftenDown"}'
        values: _x3 1x9 stale
      - series: 'ha_since_last_failure_seconds{service="site",scope="all",instance="y"}'
        values: _x3 10+60x9 stale
    alert_rule_test:
      - {eval_time: 2m, alertname: SiteOftenDown}
      - eval_time: 4m
        alertname: SiteOftenDown
        exp_alerts:
          - exp_labels: {scope: all, severity: critical, priority: P0, component: site, site: all}
            exp_annotations:
              summary: "The public name: down for 37.5% of the time; it fails"
      - eval_time: 11m
        alertname: SiteOftenDown
        exp_alerts:
          - exp_labels: {scope: all, severity: critical, priority: P0, component: site, site: all}
            exp_annotations:
              summary: "The public name: down for 37.5% of the time; it fails"
      - {eval_time: 16m, alertname: SiteOftenDown}

  - name: "ServiceFailsOften: the lower share of two observers, also between the outages; resolves when the cause is missing"
    interval: 1m
    input_series:
      - series: 'ha_downtime_ratio{service="dns",scope="pi1",instance="x"}'
        values: 0.1x19
      - series: 'ha_cause_level_info{service="dns",scope="pi1",instance="x",is="it fails",cause_level="defect",cause_alert="ServiceFailsOften"}'
        values: _x3 1x9 stale
      - series: 'ha_since_last_failure_seconds{service="dns",scope="pi1",instance="x"}'
        values: _x3 10+60x9 stale
      - series: 'ha_downtime_ratio{service="dns",scope="pi1",instance="y"}'
        values: 0.12x19
      - series: 'ha_cause_level_info{service="dns",scope="pi1",instance="y",is="it fails",cause_level="defect",cause_alert="ServiceFailsOften"}'
        values: _x3 1x9 stale
      - series: 'ha_since_last_failure_seconds{service="dns",scope="pi1",instance="y"}'
        values: _x3 10+60x9 stale
    alert_rule_test:
      - {eval_time: 2m, alertname: ServiceFailsOften}
      - eval_time: 4m
        alertname: ServiceFailsOften
        exp_alerts:
          - exp_labels: {scope: pi1, pihole: pi1, severity: warning, priority: P2, component: dns, site: all}
            exp_annotations:
              summary: "pi1: down for 10% of the time; it fails"
      - eval_time: 11m
        alertname: ServiceFailsOften
        exp_alerts:
          - exp_labels: {scope: pi1, pihole: pi1, severity: warning, priority: P2, component: dns, site: all}
            exp_annotations:
              summary: "pi1: down for 10% of the time; it fails"
      - {eval_time: 16m, alertname: ServiceFailsOften}

  - name: "RedisOftenDown: an observer that sees a healthy service overrules the other one for a, but does not end the page for b"
    interval: 1m
    input_series:
      - series: 'ha_downtime_ratio{service="redis",scope="a",instance="x"}'
        values: 0.4x9
      - series: 'ha_cause_level_info{service="redis",scope="a",instance="x",is="it fails",cause_level="outage",cause_alert="RedisOftenDown"}'
        values: 1x9
      - series: 'ha_since_last_failure_seconds{service="redis",scope="a",instance="x"}'
        values: 10x9
      - series: 'ha_downtime_ratio{service="redis",scope="b",instance="x"}'
        values: 0.4x9
      - series: 'ha_cause_level_info{service="redis",scope="b",instance="x",is="it fails",cause_level="outage",cause_alert="RedisOftenDown"}'
        values: 1x9
      - series: 'ha_since_last_failure_seconds{service="redis",scope="b",instance="x"}'
        values: 10x9
      - series: 'ha_downtime_ratio{service="redis",scope="a",instance="y"}'
        values: 0x9
      - series: 'ha_downtime_ratio{service="redis",scope="b",instance="y"}'
        values: _x3 0x6
    alert_rule_test:
      - eval_time: 8m
        alertname: RedisOftenDown
        exp_alerts:
          - exp_labels: {scope: b, master_name: b, severity: critical, priority: P0, component: redis, site: all}
            exp_annotations:
              summary: "b: down for 40% of the time; it fails"

  - name: "RedisOftenDown: does not begin after the outages have ended"
    interval: 1m
    input_series:
      - series: 'ha_downtime_ratio{service="redis",scope="a",instance="x"}'
        values: 0.4x9
      - series: 'ha_cause_level_info{service="redis",scope="a",instance="x",is="it fails",cause_level="outage",cause_alert="RedisOftenDown"}'
        values: 1x9
      - series: 'ha_since_last_failure_seconds{service="redis",scope="a",instance="x"}'
        values: 76+60x9
    alert_rule_test:
      - {eval_time: 1m, alertname: RedisOftenDown}
      - {eval_time: 5m, alertname: RedisOftenDown}

  - name: "PostgresOftenDown: does not begin beside the page on the outage itself, but when the outages continue after it"
    interval: 1m
    input_series:
      - series: 'ha_downtime_ratio{service="postgres_clients",scope="a",instance="x"}'
        values: 0.4x12
      - series: 'ha_cause_level_info{service="postgres_clients",scope="a",instance="x",is="it fails",cause_level="outage",cause_alert="PostgresOftenDown"}'
        values: _x2 1x10
      - series: 'ha_since_last_failure_seconds{service="postgres_clients",scope="a",instance="x"}'
        values: _x2 10x10
      - series: 'ALERTS{alertname="PostgresClientsBlocked",alertstate="firing",pg_cluster="a"}'
        values: 1x6 stale
    alert_rule_test:
      - {eval_time: 6m, alertname: PostgresOftenDown}
      - eval_time: 9m
        alertname: PostgresOftenDown
        exp_alerts:
          - exp_labels: {scope: a, pg_cluster: a, severity: critical, priority: P0, component: postgres, site: all}
            exp_annotations:
              summary: "a: down for 40% of the time; it fails"

  - name: "ServiceFailsOften: no ticket for the only Pi-hole beside its page"
    interval: 1m
    input_series:
      - series: 'ha_downtime_ratio{service="dns",scope="all",instance="x"}'
        values: 0.4x9
      - series: 'ha_cause_level_info{service="dns",scope="all",instance="x",is="it fails",cause_level="outage",cause_alert="PiholesOftenDown"}'
        values: 1x9
      - series: 'ha_since_last_failure_seconds{service="dns",scope="all",instance="x"}'
        values: 10x9
      - series: 'ha_downtime_ratio{service="dns",scope="pi1",instance="x"}'
        values: 0.4x9
      - series: 'ha_cause_level_info{service="dns",scope="pi1",instance="x",is="it fails",cause_level="defect",cause_alert="ServiceFailsOften"}'
        values: _ 1x8
      - series: 'ha_since_last_failure_seconds{service="dns",scope="pi1",instance="x"}'
        values: _ 10x8
    alert_rule_test:
      - eval_time: 5m
        alertname: PiholesOftenDown
        exp_alerts:
          - exp_labels: {scope: all, severity: critical, priority: P1, component: dns, site: all}
            exp_annotations:
              summary: "DNS: down for 40% of the time; it fails"
      - {eval_time: 5m, alertname: ServiceFailsOften}

  - name: "RedisOftenDown: a single failure at an observer does not confirm what the other one sees through a bad link"
    interval: 1m
    input_series:
      - {series: 'ha_downtime_ratio{service="redis",scope="a",instance="x"}', values: 0.35x9}
      - {series: 'ha_cause_level_info{service="redis",scope="a",instance="x",cause_alert="RedisOftenDown"}', values: 1x9}
      - {series: 'ha_since_last_failure_seconds{service="redis",scope="a",instance="x"}', values: 10x9}
      - {series: 'ha_downtime_ratio{service="redis",scope="a",instance="y"}', values: 0.002x9}
      - {series: 'ha_since_last_failure_seconds{service="redis",scope="a",instance="y"}', values: 10+60x9}
    alert_rule_test:
      - {eval_time: 1m, alertname: RedisOftenDown}

  - name: "SiteOftenDown: an observer inside the active site does not overrule the one outside"
    interval: 1m
    input_series:
      - {series: 'ha_downtime_ratio{service="site",scope="all",instance="outside"}', values: 0.5x9}
      - {series: 'ha_cause_level_info{service="site",scope="all",instance="outside",is="it fails",cause_alert="SiteOftenDown"}', values: 1x9}
      - {series: 'ha_since_last_failure_seconds{service="site",scope="all",instance="outside"}', values: 10x9}
      - {series: 'ha_downtime_ratio{service="site",scope="all",instance="inside"}', values: 0x9}
      - {series: 'site_observer_info{target_site="home",instance="inside"}', values: 1x9}
      - {series: 'ha_active{service="site",scope="all",holder="home",instance="inside"}', values: _x3 1x6}
    alert_rule_test:
      - {eval_time: 2m, alertname: SiteOftenDown}
      - eval_time: 5m
        alertname: SiteOftenDown
        exp_alerts:
          - exp_labels: {scope: all, severity: critical, priority: P0, component: site, site: all}
            exp_annotations:
              summary: "The public name: down for 50% of the time; it fails"
