# Where the metrics of both sites meet.
rule_files: [../../alerts/global/sentinel.yml, addresses.rules]
evaluation_interval: 15s
tests:
  - name: "SitesDisagreeOnLeader: a fires after 90 s; b a failover of which one observer hears late, c an old
      opinion of who does not see the leader, d a leftover of a lost site, e missing verdict are quiet; resolves"
    interval: 15s
    input_series:
      - {series: 'ha_active{service="postgres",scope="a",holder="pg1",site="s1"}', values: 1x60}
      - {series: 'ha_service_up{service="postgres",scope="a",site="s1"}', values: 1x60}
      - {series: 'ha_active{service="postgres",scope="a",holder="pgc1",site="s2"}', values: 0x3 1x16 0x40}
      - {series: 'ha_service_up{service="postgres",scope="a",site="s2"}', values: 1x60}
      - {series: 'ha_active{service="postgres",scope="b",holder="pg1",site="s1"}', values: 1x3 0x56}
      - {series: 'ha_active{service="postgres",scope="b",holder="pg2",site="s1"}', values: 0x3 1x56}
      - {series: 'ha_service_up{service="postgres",scope="b",site="s1"}', values: 1x60}
      - {series: 'ha_active{service="postgres",scope="b",holder="pg1",site="s2"}', values: 1x6 0x53}
      - {series: 'ha_active{service="postgres",scope="b",holder="pg2",site="s2"}', values: 0x6 1x53}
      - {series: 'ha_service_up{service="postgres",scope="b",site="s2"}', values: 1x60}
      - {series: 'ha_active{service="redis",scope="c",holder="r1",site="s1"}', values: 1x60}
      - {series: 'ha_service_up{service="redis",scope="c",site="s1"}', values: 1x60}
      - {series: 'ha_active{service="redis",scope="c",holder="r2",site="s2"}', values: 1x60}
      - {series: 'ha_service_up{service="redis",scope="c",site="s2"}', values: 0x60}
      - {series: 'ha_active{service="postgres",scope="d",holder="pg1",site="s1"}', values: 1x3 _x60}
      - {series: 'ha_service_up{service="postgres",scope="d",site="s1"}', values: 1x3 _x60}
      - {series: 'ha_active{service="postgres",scope="d",holder="pgc1",site="s2"}', values: 0x3 1x56}
      - {series: 'ha_service_up{service="postgres",scope="d",site="s2"}', values: 1x60}
      - {series: 'ha_active{service="redis",scope="e",holder="r1",site="s1"}', values: 1x60}
      - {series: 'ha_active{service="redis",scope="e",holder="r2",site="s2"}', values: 1x60}
    alert_rule_test:
      - {eval_time: 135s, alertname: SitesDisagreeOnLeader}
      - eval_time: 150s
        alertname: SitesDisagreeOnLeader
        exp_alerts:
          - exp_labels: {service: postgres, scope: a, severity: critical, priority: P0, component: site, site: all}
            exp_annotations:
              summary: "a: 2 postgres leaders accept writes: pg1 pgc1"
      - {eval_time: 9m, alertname: SitesDisagreeOnLeader}
    promql_expr_test:
      - eval_time: 210s
        expr: 'count by (scope) (ALERTS{alertname="SitesDisagreeOnLeader",alertstate="firing"})'
        exp_samples: [{labels: '{scope="a"}', value: 1}]

  - name: "SiteMetricsStale: quiet for s1, which is lost, although that alert has the label of the site that sent it"
    interval: 15s
    input_series:
      - {series: 'up{job="postgres-ha",site="s1"}', values: 1x4}
      - {series: 'up{job="postgres-ha",site="s2"}', values: 1x4}
      - {series: 'ALERTS{alertname="SiteLost",alertstate="firing",target_site="s1",site="s2"}', values: _x6 1x40}
    promql_expr_test:
      - eval_time: 8m
        expr: 'count by (site) (ALERTS{alertname="SiteMetricsStale",alertstate="firing"})'
        exp_samples: [{labels: '{site="s2"}', value: 1}]

  - name: "SiteMetricsStale: s1 fires after three minutes; s2, of which another observer still tells, and a job
      that is not ours are quiet, as is a missing label; resolves"
    interval: 15s
    input_series:
      - {series: 'up{job="postgres-ha",site="s1"}', values: 1x4 _x60 1x60}
      - {series: 'up{job="pihole",site="s1",instance="x"}', values: 1x4 _x60 1x60}
      - {series: 'up{job="pihole",site="s2",instance="x"}', values: 1x4 _x60}
      - {series: 'up{job="pihole",site="s2",instance="y"}', values: 0x130}
      - {series: 'up{job="web",site="s3"}', values: 1x4 _x60}
      - {series: 'up{job="postgres-ha"}', values: 1x4 _x60}
    alert_rule_test:
      - {eval_time: 225s, alertname: SiteMetricsStale}
      - eval_time: 285s
        alertname: SiteMetricsStale
        exp_alerts:
          - exp_labels: {site: s1, severity: critical, priority: P1, component: site}
            exp_annotations:
              summary: "s1: no metrics for 3m 45s"
      - {eval_time: 20m, alertname: SiteMetricsStale}
    promql_expr_test:
      - eval_time: 15m
        expr: 'count by (site) (ALERTS{alertname="SiteMetricsStale",alertstate="firing"})'
        exp_samples: [{labels: '{site="s1"}', value: 1}]
