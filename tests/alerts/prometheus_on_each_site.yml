# These tests need the rules for `prometheus_on_each_site: true`. So tests/alerts/mutants runs them, and test_rules does not.
rule_files: [../../alerts/site-probe.yml, addresses.rules]
evaluation_interval: 15s
tests:
  - name: "SiteLost: the other site is out of reach for a, which has lost its own network; b has a result from another exporter, and
      the anchor of c has never responded"
    interval: 15s
    input_series:
      - {series: 'site_info{target_site="home",role="preferred",env="a"}', values: 1x12}
      - {series: 'site_info{target_site="cloud",role="standby",env="a"}', values: 1x12}
      - {series: 'ha_cause_info{service="site",scope="cloud",who="cloud",cause="own_network_fails",env="a"}', values: _x4 1x8}
      - {series: 'site_anchor_up{anchor="r",env="a"}', values: 1x3 0x8}
      - {series: 'site_info{target_site="home",role="preferred",env="b"}', values: 1x12}
      - {series: 'site_info{target_site="cloud",role="standby",env="b"}', values: 1x12}
      - {series: 'ha_cause_info{service="site",scope="cloud",who="cloud",cause="own_network_fails",env="b"}', values: _x4 1x8}
      - {series: 'site_anchor_up{anchor="r",env="b"}', values: 1x3 0x8}
      - {series: 'ha_service_up{service="site",scope="cloud",env="b"}', values: 1x12}
      - {series: 'site_info{target_site="home",role="preferred",env="c"}', values: 1x12}
      - {series: 'site_info{target_site="cloud",role="standby",env="c"}', values: 1x12}
      - {series: 'ha_cause_info{service="site",scope="cloud",who="cloud",cause="own_network_fails",env="c"}', values: _x4 1x8}
      - {series: 'site_anchor_up{anchor="r",env="c"}', values: 0x12}
    promql_expr_test:
      - eval_time: 2m
        expr: 'group by (env) (ALERTS{alertname="SiteLost",others="unknown",alertstate="firing"})'
        exp_samples: [{labels: '{env="a"}', value: 1}]
