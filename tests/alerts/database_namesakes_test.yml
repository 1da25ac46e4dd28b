# A dead server cannot show that it differs from a healthy one of the same name, whose exporter overrules its own.
# The scope b is another service of the same exporter.
rule_files: [../../alerts/postgres-ha.yml, ../../alerts/redis-sentinel.yml, addresses.rules]
evaluation_interval: 15s
tests:
  - name: "ServiceNameConflict: a PostgreSQL on the exporter's machine has never been up; a broken path, a standby's exporter and a lone one are quiet"
    interval: 15s
    input_series:
      - {series: 'ha_look_interval_seconds{service="postgres",scope="a",instance="x",env="refuses"}', values: 1x24}
      - {series: 'ha_service_up{service="postgres",scope="a",instance="x",env="refuses"}', values: 0x24}
      - {series: 'sentinel_exporter_local_servers_up{scope="a",instance="x",env="refuses"}', values: 0x24}
      - {series: 'ha_service_up{service="postgres",scope="a",instance="y",env="refuses"}', values: 1x24}
      - {series: 'ha_look_interval_seconds{service="postgres",scope="a",instance="x",env="no_patroni"}', values: 1x24}
      - {series: 'sentinel_exporter_local_servers_up{scope="a",instance="x",env="no_patroni"}', values: 0x24}
      - {series: 'ha_service_up{service="postgres",scope="a",instance="y",env="no_patroni"}', values: 1x24}
      - {series: 'ha_look_interval_seconds{service="postgres",scope="a",instance="x",env="broken_path"}', values: 1x24}
      - {series: 'ha_service_up{service="postgres",scope="a",instance="x",env="broken_path"}', values: 0x24}
      - {series: 'sentinel_exporter_local_servers_up{scope="b",instance="x",env="broken_path"}', values: 0x24}
      - {series: 'ha_service_up{service="postgres",scope="a",instance="y",env="broken_path"}', values: 1x24}
      - {series: 'ha_look_interval_seconds{service="postgres",scope="a",instance="x",env="standby"}', values: 1x24}
      - {series: 'ha_service_up{service="postgres",scope="a",instance="x",env="standby"}', values: 0x24}
      - {series: 'sentinel_exporter_local_servers_up{scope="a",instance="x",env="standby"}', values: 1x24}
      - {series: 'ha_service_up{service="postgres",scope="a",instance="y",env="standby"}', values: 1x24}
      - {series: 'ha_look_interval_seconds{service="postgres",scope="a",instance="x",env="alone"}', values: 1x24}
      - {series: 'ha_service_up{service="postgres",scope="a",instance="x",env="alone"}', values: 0x24}
      - {series: 'sentinel_exporter_local_servers_up{scope="a",instance="x",env="alone"}', values: 0x24}
    promql_expr_test:
      - eval_time: 285s
        expr: 'count by (env) (ALERTS{alertname="ServiceNameConflict",alertstate="firing"})'
        exp_samples: []
      - eval_time: 5m
        expr: 'count by (env) (ALERTS{alertname="ServiceNameConflict",alertstate="firing"})'
        exp_samples: [{labels: '{env="refuses"}', value: 1}, {labels: '{env="no_patroni"}', value: 1}]

  - name: "ServiceNameConflict: a Redis or Sentinel on the exporter's machine has never been up; a broken path is quiet"
    interval: 15s
    input_series:
      - {series: 'ha_look_interval_seconds{service="redis",scope="a",instance="x",env="refuses"}', values: 1x24}
      - {series: 'ha_service_up{service="redis",scope="a",instance="x",env="refuses"}', values: 0x24}
      - {series: 'sentinel_exporter_local_servers_up{scope="d",instance="x",env="refuses"}', values: 0x24}
      - {series: 'redis_sentinel_deployment_info{master_name="a",deployment="d",instance="x",env="refuses"}', values: 1x24}
      - {series: 'ha_service_up{service="redis",scope="a",instance="y",env="refuses"}', values: 1x24}
      - {series: 'ha_look_interval_seconds{service="redis",scope="a",instance="x",env="broken_path"}', values: 1x24}
      - {series: 'ha_service_up{service="redis",scope="a",instance="x",env="broken_path"}', values: 0x24}
      - {series: 'sentinel_exporter_local_servers_up{scope="b",instance="x",env="broken_path"}', values: 0x24}
      - {series: 'redis_sentinel_deployment_info{master_name="a",deployment="d",instance="x",env="broken_path"}', values: 1x24}
      - {series: 'ha_service_up{service="redis",scope="a",instance="y",env="broken_path"}', values: 1x24}
      - {series: 'redis_sentinel_answering_sentinels{deployment="a",instance="x",env="no_sentinel"}', values: 0x24}
      - {series: 'sentinel_exporter_local_servers_up{scope="a",instance="x",env="no_sentinel"}', values: 0x24}
      - {series: 'redis_sentinel_answering_sentinels{deployment="a",instance="y",env="no_sentinel"}', values: 1x24}
      - {series: 'redis_sentinel_answering_sentinels{deployment="a",instance="x",env="distant_sentinel"}', values: 0x24}
      - {series: 'sentinel_exporter_local_servers_up{scope="b",instance="x",env="distant_sentinel"}', values: 0x24}
      - {series: 'redis_sentinel_answering_sentinels{deployment="a",instance="y",env="distant_sentinel"}', values: 1x24}
    promql_expr_test:
      - eval_time: 5m
        expr: 'count by (env) (ALERTS{alertname="ServiceNameConflict",alertstate="firing"})'
        exp_samples: [{labels: '{env="refuses"}', value: 1}, {labels: '{env="no_sentinel"}', value: 1}]

  - name: "ServiceNameConflict: it stays open when one of the two servers dies, and ends when the copy is removed"
    interval: 15s
    input_series:
      - {series: 'postgres_ha_member_start_timestamp_seconds{pg_cluster="a",member="m",instance="x",env="dies"}', values: 100x32 stale}
      - {series: 'postgres_ha_member_state{pg_cluster="a",member="m",state="primary",instance="x",env="dies"}', values: 1x32 stale}
      - {series: 'ha_service_up{service="postgres",scope="a",instance="x",env="dies"}', values: 1x32 0x31}
      - {series: 'postgres_ha_member_start_timestamp_seconds{pg_cluster="a",member="m",instance="y",env="dies"}', values: 200x64}
      - {series: 'postgres_ha_member_state{pg_cluster="a",member="m",state="primary",instance="y",env="dies"}', values: 1x64}
      - {series: 'ha_service_up{service="postgres",scope="a",instance="y",env="dies"}', values: 1x64}
      - {series: 'postgres_ha_member_start_timestamp_seconds{pg_cluster="a",member="m",instance="x",env="removed"}', values: 100x64}
      - {series: 'postgres_ha_member_state{pg_cluster="a",member="m",state="primary",instance="x",env="removed"}', values: 1x64}
      - {series: 'ha_service_up{service="postgres",scope="a",instance="x",env="removed"}', values: 1x64}
      - {series: 'postgres_ha_member_start_timestamp_seconds{pg_cluster="a",member="m",instance="y",env="removed"}', values: 200x32 stale}
      - {series: 'postgres_ha_member_state{pg_cluster="a",member="m",state="primary",instance="y",env="removed"}', values: 1x32 stale}
      - {series: 'ha_service_up{service="postgres",scope="a",instance="y",env="removed"}', values: 1x32 stale}
    promql_expr_test:
      - eval_time: 7m
        expr: 'count by (env) (ALERTS{alertname="ServiceNameConflict",alertstate="firing"})'
        exp_samples: [{labels: '{env="dies"}', value: 1}, {labels: '{env="removed"}', value: 1}]
      - eval_time: 15m
        expr: 'count by (env) (ALERTS{alertname="ServiceNameConflict",alertstate="firing"})'
        exp_samples: [{labels: '{env="dies"}', value: 1}]
