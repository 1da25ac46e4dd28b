# Whether the month may go on like that. The sums themselves: tests/alerts/month.
rule_files: [../../alerts/month.yml]  # Not addresses.rules, whose sample would expire between two evaluations.
evaluation_interval: 1h
tests:
  - name: "MonthBudgetBurning: a is down for a minute in each of eight hours, and fires from the sixth on, when it could not go
      on until the end of the month; resolves; quiet are b with one outage, c whose budget was spent last week, and d, of which
      an observer tells since an hour ago and the past is missing"
    interval: 1h
    input_series:
      - {series: 'sentinel:links{runbooks="http://exporter/",dashboards="http://grafana",status="http://exporter/"}', values: 1x300}
      - {series: 'month:total_seconds{is="down",service="postgres",scope="a"}', values: 900x240 960+60x7 1380x40}
      - {series: 'month:seconds{is="down",service="postgres",scope="a"}', values: 0x240 60+60x7 480x40}
      - {series: 'month:total_seconds{is="down",service="redis",scope="b"}', values: 0x240 200x60}
      - {series: 'month:seconds{is="down",service="redis",scope="b"}', values: 0x240 200x60}
      - {series: 'month:total_seconds{is="down",service="dns",scope="all"}', values: 0x60 9000x300}
      - {series: 'month:seconds{is="down",service="dns",scope="all"}', values: 0x60 9000x300}
      - {series: 'month:total_seconds{is="down",service="site",scope="all"}', values: _x240 0x60}
      - {series: 'month:seconds{is="down",service="site",scope="all"}', values: _x240 0x60}
    alert_rule_test:
      - {eval_time: 246h, alertname: MonthBudgetBurning}
      - eval_time: 247h
        alertname: MonthBudgetBurning
        exp_alerts:
          - exp_labels: {service: postgres, scope: a, severity: warning, priority: P2, component: site, site: all}
            exp_annotations:
              summary: "postgres a: this month's remaining downtime budget of 37m 38s will not last"
      - {eval_time: 255h, alertname: MonthBudgetBurning}

  - name: "MonthBudgetBurning: fires again when all is spent and a new outage comes; quiet late in the month, when what is left
      lasts until its end"
    interval: 1h
    input_series:
      - {series: 'sentinel:links{runbooks="http://exporter/",dashboards="http://grafana",status="http://exporter/"}', values: 1x300}
      - {series: 'month:total_seconds{is="down",service="site",scope="all"}', values: 3000x240 3030x60}
      - {series: 'month:seconds{is="down",service="site",scope="all"}', values: 3000x240 3030x60}
      - {series: 'month:total_seconds{is="down",service="redis",scope="b"}', values: 0x720 1200x20}
      - {series: 'month:seconds{is="down",service="redis",scope="b"}', values: 0x720 1200x20}
    alert_rule_test:
      - {eval_time: 241h, alertname: MonthBudgetBurning}
      - eval_time: 242h
        alertname: MonthBudgetBurning
        exp_alerts:
          - exp_labels: {service: site, scope: all, severity: warning, priority: P2, component: site, site: all}
            exp_annotations:
              summary: "The public name: this month's remaining downtime budget of 0s will not last"
      - {eval_time: 248h, alertname: MonthBudgetBurning}
      - {eval_time: 724h, alertname: MonthBudgetBurning}

  - name: "month:seconds: the sums that revision 1404fe6 stored have no kept labels; those of a continue in its namespace, and b has
      no such label"
    interval: 30m
    input_series:
      - {series: "month:down_seconds{service='postgres',scope='a'}", values: _ 1000}
      - {series: "month:planned_seconds{service='postgres',scope='a'}", values: _ 50}
      - {series: "month:start_seconds{is='down',service='postgres',scope='a'}", values: _ 700}
      - {series: 'ha_service_up{service="postgres",scope="a",namespace="shop"}', values: _ _ 1x20}
      - {series: 'ha_unavailable_seconds_total{service="postgres",scope="a",namespace="shop"}', values: _ _ 80x2 110x17}
      - {series: "month:down_seconds{service='redis',scope='b'}", values: _ 40}
      - {series: 'ha_service_up{service="redis",scope="b"}', values: _ _ 1x20}
      - {series: 'ha_unavailable_seconds_total{service="redis",scope="b"}', values: _ _ 7x20}
      - {series: "month:start_seconds{is='down',service='redis',scope='b'}", values: _ 0}
      - {series: 'ha_service_up{service="redis",scope="b",namespace="other"}', values: _ _ 1x20}
      - {series: 'ha_unavailable_seconds_total{service="redis",scope="b",namespace="other"}', values: _ _ 9x20}
    promql_expr_test:
      - eval_time: 8h
        expr: 'month:seconds{is="down"}'
        exp_samples:
          - {labels: 'month:seconds{is="down",service="postgres",scope="a",namespace="shop"}', value: 280}
          - {labels: 'month:seconds{is="down",service="redis",scope="b"}', value: 40}
          - {labels: 'month:seconds{is="down",service="redis",scope="b",namespace="other"}', value: 0}

  - name: "The leader of a is behind a broken link, which is no downtime; the site of b is lost while its link is down"
    interval: 1h
    input_series:
      - {series: 'ha_unavailable_seconds_total{service="postgres",scope="a"}', values: 0+60x10}
      - {series: 'ha_cause_info{service="postgres",scope="a",who="north",cause="site_silent"}', values: 1x10}
      - {series: 'ALERTS{alertname="SiteLinkDown",target_site="north"}', values: 1x10}
      - {series: 'ha_unavailable_seconds_total{service="postgres",scope="b"}', values: 0+60x10}
      - {series: 'ha_cause_info{service="postgres",scope="b",who="south",cause="site_silent"}', values: 1x10}
      - {series: 'ALERTS{alertname="SiteLinkDown",target_site="south"}', values: 1x10}
      - {series: 'ha_service_up{service="site",scope="south"}', values: 0x10}
    promql_expr_test:
      - eval_time: 2h
        expr: sum by (scope) (month:growth_seconds)
        exp_samples: [{labels: '{scope="a"}', value: 0}, {labels: '{scope="b"}', value: 60}]
