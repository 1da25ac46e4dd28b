# What an existing Prometheus installation adds: target labels, other environments and other job names.
rule_files: [../../alerts/postgres-ha.yml, ../../alerts/redis-sentinel.yml, ../../alerts/site-probe.yml, ../../alerts/backup-status.yml, addresses.rules]
evaluation_interval: 15s
tests:
  - name: "ExporterLabelsRenamed: job a fires, once for two observers, and resolves; b honours the labels, and c is another
      exporter whose file is missing"
    interval: 15s
    input_series:
      - {series: 'ha_look_interval_seconds{job="a",instance="x",service="db",exported_service="postgres",scope="p"}', values: 1x8 stale}
      - {series: 'ha_look_interval_seconds{job="a",instance="y",service="db",exported_service="postgres",scope="p"}', values: 1x8 stale}
      - {series: 'ha_look_interval_seconds{job="b",service="postgres",scope="p"}', values: 1x40}
      - {series: 'postgres_ha_member_up{job="b",service="db",endpoint="metrics",pg_cluster="p",member="m"}', values: 1x40}
      - {series: 'ha_look_interval_seconds{job="c",service="pihole",exported_service="dns",scope="all"}', values: 1x40}
    alert_rule_test:
      - {eval_time: 45s, alertname: ExporterLabelsRenamed}
      - eval_time: 2m
        alertname: ExporterLabelsRenamed
        exp_alerts:
          - exp_labels: {job: a, site: all, severity: critical, priority: P1, component: postgres}
            exp_annotations:
              summary: "a: Prometheus renames the exporter's labels to exported_*; set honor_labels: true"
      - {eval_time: 6m, alertname: ExporterLabelsRenamed}

  - name: "ExporterLabelsRenamed: other labels than `service`"
    interval: 15s
    input_series:
      - {series: 'redis_sentinel_node_up{job="a",node="worker-1",exported_node="10.0.0.1:6379"}', values: 1x20}
      - {series: 'postgres_ha_etcd_up{job="b",endpoint="metrics",exported_endpoint="10.0.0.1:2379"}', values: 1x20}
    promql_expr_test:
      - eval_time: 2m
        expr: 'count by (job, component) (ALERTS{alertname="ExporterLabelsRenamed",alertstate="firing"})'
        exp_samples: [{labels: '{job="a",component="redis"}', value: 1}, {labels: '{job="b",component="postgres"}', value: 1}]

  - name: "PostgresNoLeader: fires despite renamed labels, although the read port is up and the Service is called postgres;
      PostgresDcsMemberDown still counts each etcd member"
    interval: 15s
    input_series:
      - {series: 'ha_rto_objective_seconds{service="postgres",exported_service="postgres",scope="a"}', values: 120x40}
      - {series: 'ha_service_up{service="postgres",exported_service="postgres",scope="a"}', values: 0x40}
      - {series: 'ha_service_up{service="postgres",exported_service="postgres_ro",scope="a"}', values: 1x40}
      - {series: 'ha_open_outage_seconds{service="postgres",exported_service="postgres",scope="a"}', values: 0+15x40}
      - {series: 'postgres_ha_etcd_endpoints{pg_cluster="a",target_site="s"}', values: 2x40}
      - {series: 'postgres_ha_etcd_up{pg_cluster="a",target_site="s",endpoint="metrics",exported_endpoint="1"}', values: 1x40}
      - {series: 'postgres_ha_etcd_up{pg_cluster="a",target_site="s",endpoint="metrics",exported_endpoint="2"}', values: 1x40}
    promql_expr_test:
      - eval_time: 1m
        expr: 'count by (alertname, scope) (ALERTS{alertname=~"PostgresNoLeader|PostgresDcsMemberDown"})'
        exp_samples: [{labels: '{alertname="PostgresNoLeader",scope="a"}', value: 1}]

  - name: "PostgresNoLeader: a healthy staging of the same name hides nothing, and its causes stay out of the text"
    interval: 15s
    input_series:
      - {series: 'ha_rto_objective_seconds{service="postgres",scope="a",env="production",team="shop"}', values: 120x40}
      - {series: 'ha_service_up{service="postgres",scope="a",env="production",team="shop"}', values: 0x40}
      - {series: 'ha_open_outage_seconds{service="postgres",scope="a",env="production",team="shop"}', values: 0+15x40}
      - {series: 'ha_cause_info{service="postgres",scope="a",env="production",team="shop",who="pg1",cause="disk_full",is="its disk is full"}', values: 1x40}
      - {series: 'ha_service_up{service="postgres",scope="a",env="staging",team="shop"}', values: 1x40}
      - {series: 'ha_cause_info{service="postgres",scope="a",env="staging",team="shop",who="pg2",is="is slow"}', values: 1x40}
    alert_rule_test:
      - eval_time: 1m
        alertname: PostgresNoLeader
        exp_alerts:
          - exp_labels: {env: production, team: shop, service: postgres, scope: a, pg_cluster: a, site: all, severity: critical,
                         priority: P0, component: postgres}
            exp_annotations:
              summary: "a: no writable member for 1m 0s; pg1: its disk is full"
              description: >-
                All writes fail, and the time that is allowed for a recovery has passed; pg1: its disk is full. Fix the cause
                that the summary names. Without one, read PostgreSQL's log.

  - name: "RedisNoExporter: in another job; production's exporter disappears beside a healthy staging, and test only gets a new label"
    interval: 15s
    input_series:
      - {series: 'redis_sentinel_answering_sentinels{job="r",instance="x",namespace="production"}', values: 3x8 stale}
      - {series: 'redis_sentinel_answering_sentinels{job="r",instance="y",namespace="staging"}', values: 3x60}
      - {series: 'redis_sentinel_answering_sentinels{job="r",instance="z",namespace="test"}', values: 3x8 stale}
      - {series: 'redis_sentinel_answering_sentinels{job="r",instance="z",namespace="test",team="new"}', values: _x9 3x60}
    promql_expr_test:
      - {eval_time: 2m, expr: 'ALERTS{alertname="RedisNoExporter"}'}
      - eval_time: 10m
        expr: 'count by (namespace) (ALERTS{alertname="RedisNoExporter",alertstate="firing"})'
        exp_samples: [{labels: '{namespace="production"}', value: 1}]

  - name: "ServiceNameConflict: a fires and resolves; b has two observers of one cluster, of which one also reaches a foreign member,
      c is in two environments, and of d the second identifier is missing"
    interval: 15s
    input_series:
      - {series: 'postgres_ha_member_info{pg_cluster="a",member="m",system_identifier="1",instance="x"}', values: 1x60}
      - {series: 'postgres_ha_member_info{pg_cluster="a",member="m",system_identifier="2",instance="y"}', values: 1x24 stale}
      - {series: 'postgres_ha_member_info{pg_cluster="b",member="m",system_identifier="1",instance="x"}', values: 1x60}
      - {series: 'postgres_ha_member_info{pg_cluster="b",member="n",system_identifier="1",instance="y"}', values: 1x60}
      - {series: 'postgres_ha_member_info{pg_cluster="b",member="o",system_identifier="2",instance="y"}', values: 1x60}
      - {series: 'postgres_ha_member_info{pg_cluster="c",member="m",system_identifier="1",instance="x",env="one"}', values: 1x60}
      - {series: 'postgres_ha_member_info{pg_cluster="c",member="m",system_identifier="2",instance="y",env="two"}', values: 1x60}
      - {series: 'postgres_ha_member_info{pg_cluster="d",member="m",system_identifier="1",instance="x"}', values: 1x60}
    alert_rule_test:
      - {eval_time: 285s, alertname: ServiceNameConflict}
      - eval_time: 5m
        alertname: ServiceNameConflict
        exp_alerts:
          - exp_labels: {pg_cluster: a, site: all, severity: critical, priority: P1, component: postgres}
            exp_annotations:
              summary: "a: exporters use this name for different servers"
              dashboard_url: "http://grafana/d/sentinel-ha-overview?var-scope=a"
      - {eval_time: 10m, alertname: ServiceNameConflict}

  - name: "ServiceNameConflict: a is a physical copy; b has one leader, c a standby, and d a split brain that one exporter sees"
    interval: 15s
    input_series:
      - {series: 'postgres_ha_member_start_timestamp_seconds{pg_cluster="a",instance="x"}', values: 1x20}
      - {series: 'postgres_ha_member_state{pg_cluster="a",state="primary",instance="x"}', values: 1x20}
      - {series: 'postgres_ha_member_start_timestamp_seconds{pg_cluster="a",instance="y"}', values: 2x20}
      - {series: 'postgres_ha_member_state{pg_cluster="a",state="primary",instance="y"}', values: 1x20}
      - {series: 'postgres_ha_member_start_timestamp_seconds{pg_cluster="b",instance="x"}', values: 1x20}
      - {series: 'postgres_ha_member_state{pg_cluster="b",state="primary",instance="x"}', values: 1x20}
      - {series: 'postgres_ha_member_start_timestamp_seconds{pg_cluster="b",instance="y"}', values: 1x20}
      - {series: 'postgres_ha_member_state{pg_cluster="b",state="primary",instance="y"}', values: 1x20}
      - {series: 'postgres_ha_member_start_timestamp_seconds{pg_cluster="c",instance="x"}', values: 1x20}
      - {series: 'postgres_ha_member_state{pg_cluster="c",state="primary",instance="x"}', values: 1x20}
      - {series: 'postgres_ha_member_start_timestamp_seconds{pg_cluster="c",instance="y"}', values: 2x20}
      - {series: 'postgres_ha_member_state{pg_cluster="c",state="primary",instance="y"}', values: 0x20}
      - {series: 'postgres_ha_member_start_timestamp_seconds{pg_cluster="d",instance="x"}', values: 1x20}
      - {series: 'postgres_ha_member_state{pg_cluster="d",state="primary",instance="x"}', values: 1x20}
      - {series: 'postgres_ha_member_start_timestamp_seconds{pg_cluster="d",instance="y"}', values: 2x20}
      - {series: 'postgres_ha_member_state{pg_cluster="d",state="primary",instance="y"}', values: 1x20}
      - {series: 'postgres_ha_writable_members{pg_cluster="d",instance="y"}', values: 2x20}
    promql_expr_test:
      - eval_time: 5m
        expr: 'count by (pg_cluster) (ALERTS{alertname="ServiceNameConflict",alertstate="firing"})'
        exp_samples: [{labels: '{pg_cluster="a"}', value: 1}]

  - name: "ServiceNameConflict: Redis a has no node in common, and b another server at the same address; c is partitioned, and d
      is one server under two addresses; the site probes query different names"
    interval: 15s
    input_series:
      - {series: 'ha_active{service="redis",scope="a",holder="a1",instance="x"}', values: 1x40}
      - {series: 'ha_active{service="redis",scope="a",holder="a2",instance="y"}', values: 1x40}
      - {series: 'redis_sentinel_node_up{master_name="b",node="b1",instance="x"}', values: 1x40}
      - {series: 'redis_sentinel_node_up{master_name="b",node="b1",instance="y"}', values: 1x40}
      - {series: 'redis_sentinel_node_info{node="b1",run_id="1",instance="x"}', values: 1x40}
      - {series: 'redis_sentinel_node_info{node="b1",run_id="2",instance="y"}', values: 1x40}
      - {series: 'ha_active{service="redis",scope="c",holder="c1",instance="x"}', values: 1x40}
      - {series: 'ha_active{service="redis",scope="c",holder="c1",instance="y"}', values: 0x40}
      - {series: 'ha_active{service="redis",scope="c",holder="c2",instance="y"}', values: 1x40}
      - {series: 'ha_active{service="redis",scope="d",holder="d1",instance="x"}', values: 1x40}
      - {series: 'ha_active{service="redis",scope="d",holder="d2",instance="y"}', values: 1x40}
      - {series: 'redis_sentinel_node_up{master_name="d",node="d1",instance="x"}', values: 1x40}
      - {series: 'redis_sentinel_node_up{master_name="d",node="d2",instance="y"}', values: 1x40}
      - {series: 'redis_sentinel_node_info{node="d1",run_id="3",instance="x"}', values: 1x40}
      - {series: 'redis_sentinel_node_info{node="d2",run_id="3",instance="y"}', values: 1x40}
      - {series: 'site_dns_active{record="shop.example",instance="x"}', values: 1x40}
      - {series: 'site_dns_active{record="blog.example",instance="y"}', values: 1x40}
    promql_expr_test:
      - eval_time: 6m
        expr: 'count by (component, master_name) (ALERTS{alertname="ServiceNameConflict"})'
        exp_samples:
          - {labels: '{component="redis",master_name="a"}', value: 1}
          - {labels: '{component="redis",master_name="b"}', value: 1}
          - {labels: '{component="site"}', value: 1}

  - name: "RedisFailoverNotPossible: a does not begin while RedisNoMaster fires; b fired first, and continues"
    interval: 15s
    input_series:
      - {series: 'redis_sentinel_failover_possible{master_name="a"}', values: _x16 0x40}
      - {series: 'redis_sentinel_failover_possible{master_name="b"}', values: 0x60}
      - {series: 'ha_rto_objective_seconds{service="redis",scope="a"}', values: 10x60}
      - {series: 'ha_rto_objective_seconds{service="redis",scope="b"}', values: 10x60}
      - {series: 'ha_service_up{service="redis",scope="a"}', values: 1x15 0x44}
      - {series: 'ha_service_up{service="redis",scope="b"}', values: 1x15 0x44}
      - {series: 'ha_open_outage_seconds{service="redis",scope="a"}', values: _x16 10+15x44}
      - {series: 'ha_open_outage_seconds{service="redis",scope="b"}', values: _x16 10+15x44}
    promql_expr_test:
      - eval_time: 12m
        expr: 'count by (alertname, master_name) (ALERTS{alertname=~"RedisFailoverNotPossible|RedisNoMaster"})'
        exp_samples:
          - {labels: '{alertname="RedisNoMaster",master_name="a"}', value: 1}
          - {labels: '{alertname="RedisNoMaster",master_name="b"}', value: 1}
          - {labels: '{alertname="RedisFailoverNotPossible",master_name="b"}', value: 1}

  - name: "RedisNoExporter: another program's healthy target in the default job does not hide a dead exporter"
    interval: 15s
    input_series:
      - {series: 'redis_sentinel_answering_sentinels{job="sentinel",instance="a"}', values: 3x4 stale}
      - {series: 'up{job="redis-sentinel",instance="other"}', values: 1x40}
    promql_expr_test:
      - eval_time: 8m
        expr: 'count(ALERTS{alertname="RedisNoExporter",alertstate="firing"})'
        exp_samples: [{labels: '{}', value: 1}]

  - name: "RedisNoExporter: staging at the same address does not hide production's dead exporter"
    interval: 15s
    input_series:
      - {series: 'redis_sentinel_answering_sentinels{job="sentinel",instance="a",env="production"}', values: 3x4 stale}
      - {series: 'up{job="sentinel",instance="a",env="production"}', values: 1x4 0x36}
      - {series: 'redis_sentinel_answering_sentinels{job="sentinel",instance="a",env="staging"}', values: 3x40}
      - {series: 'up{job="sentinel",instance="a",env="staging"}', values: 1x40}
    promql_expr_test:
      - eval_time: 8m
        expr: 'count by (env) (ALERTS{alertname="RedisNoExporter",alertstate="firing"})'
        exp_samples: [{labels: '{env="production"}', value: 1}]

  - name: "ServiceNameConflict: not when a target label `node` gives all Redis nodes one value"
    interval: 15s
    input_series:
      - {series: 'redis_sentinel_node_info{job="r",instance="a",node="worker",exported_node="r1",run_id="1"}', values: 1x40}
      - {series: 'redis_sentinel_node_info{job="r",instance="a",node="worker",exported_node="r2",run_id="2"}', values: 1x40}
      - {series: 'redis_sentinel_node_up{job="r",instance="a",master_name="m",node="worker",exported_node="r1"}', values: 1x40}
      - {series: 'redis_sentinel_node_up{job="r",instance="a",master_name="m",node="worker",exported_node="r2"}', values: 1x40}
    alert_rule_test:
      - {eval_time: 8m, alertname: ServiceNameConflict}

  - name: "ServiceNameConflict: a has two clusters whose targets differ only in a label that is not kept; b has copies of one"
    interval: 15s
    input_series:
      - {series: 'postgres_ha_member_info{pg_cluster="a",member="m",system_identifier="1",instance="x",cluster="eu"}', values: 1x40}
      - {series: 'postgres_ha_member_info{pg_cluster="a",member="m",system_identifier="2",instance="x",cluster="us"}', values: 1x40}
      - {series: 'postgres_ha_member_info{pg_cluster="b",member="m",system_identifier="1",instance="x",replica="0"}', values: 1x40}
      - {series: 'postgres_ha_member_info{pg_cluster="b",member="m",system_identifier="1",instance="x",replica="1"}', values: 1x40}
      - {series: 'ha_active{service="redis",scope="c",holder="c1",instance="x",cluster="eu"}', values: 1x40}
      - {series: 'ha_active{service="redis",scope="c",holder="c2",instance="x",cluster="us"}', values: 1x40}
      - {series: 'site_dns_active{record="shop.example",instance="x",cluster="eu"}', values: 1x40}
      - {series: 'site_dns_active{record="blog.example",instance="x",cluster="us"}', values: 1x40}
    promql_expr_test:
      - eval_time: 6m
        expr: 'count by (component, pg_cluster) (ALERTS{alertname="ServiceNameConflict"})'
        exp_samples:
          - {labels: '{component="postgres",pg_cluster="a"}', value: 1}
          - {labels: '{component="redis"}', value: 1}
          - {labels: '{component="site"}', value: 1}

  - name: "RedisNoExporter: production's target disappears beside a staging at the same address; test gets a label and loses it again"
    interval: 15s
    input_series:
      - {series: 'redis_sentinel_answering_sentinels{job="r",instance="a",env="production"}', values: 3x80 stale}
      - {series: 'redis_sentinel_answering_sentinels{job="r",instance="a",env="staging"}', values: 3x160}
      - {series: 'redis_sentinel_answering_sentinels{job="r",instance="b",env="test"}', values: 3x40 _x40 3x80}
      - {series: 'redis_sentinel_answering_sentinels{job="r",instance="b",env="test",team="new"}', values: _x41 3x39}
    promql_expr_test:
      - eval_time: 30m
        expr: 'count by (env) (ALERTS{alertname="RedisNoExporter",alertstate="firing"})'
        exp_samples: [{labels: '{env="production"}', value: 1}]

  - name: "RedisNoExporter: another exporter of the suite in the same job does not replace it"
    interval: 15s
    input_series:
      - {series: 'redis_sentinel_answering_sentinels{job="redis-sentinel",instance="a"}', values: 3x4 stale}
      - {series: 'sentinel_exporter_build_info{job="redis-sentinel",instance="b"}', values: 1x40}
      - {series: 'up{job="redis-sentinel",instance="b"}', values: 1x40}
    promql_expr_test:
      - eval_time: 8m
        expr: 'count(ALERTS{alertname="RedisNoExporter",alertstate="firing"})'
        exp_samples: [{labels: '{}', value: 1}]

  - name: "RedisExporterDown: a is down in a job with any name and other targets; c is no exporter"
    interval: 15s
    input_series:
      - {series: 'redis_sentinel_answering_sentinels{job="all",instance="a"}', values: 3x4 stale}
      - {series: 'redis_sentinel_answering_sentinels{job="all",instance="b"}', values: 3x40}
      - {series: 'up{job="all",instance="a"}', values: 1x4 0x36}
      - {series: 'up{job="all",instance="b"}', values: 1x40}
      - {series: 'up{job="all",instance="c"}', values: 0x40}
    promql_expr_test:
      - eval_time: 8m
        expr: 'count by (alertname, instance) (ALERTS{alertname=~"RedisNoExporter|RedisExporterDown",alertstate="firing"})'
        exp_samples: [{labels: '{alertname="RedisExporterDown",instance="a"}', value: 1}]

  - name: "BackupFailed: fires for the exporter's backup a, and not for the series of a script or of another job"
    interval: 15s
    input_series:
      - {series: 'backup_last_run_success{job="b",instance="x",backup="a"}', values: 0x20}
      - {series: 'backup_retention_objective_seconds{job="b",instance="x",backup="a"}', values: 60x20}
      - {series: 'up{job="b",instance="x"}', values: 1x20}
      - {series: 'backup_last_run_success{job="script"}', values: 0x20}
      - {series: 'backup_last_run_success{job="node",instance="y",backup="home"}', values: 0x20}
      - {series: 'backup_last_run_success{job="node",instance="y",backup="a"}', values: 1x20}
      - {series: 'up{job="node",instance="y"}', values: 1x20}
      - {series: 'backup_last_run_success{job="cron",backup="pushed"}', values: 0x20}
      - {series: 'push_time_seconds{job="cron"}', values: 1x20}
    promql_expr_test:
      - eval_time: 2m
        expr: 'count by (backup) (ALERTS{alertname="BackupFailed"})'
        exp_samples: [{labels: '{backup="a"}', value: 1}]

  - name: "ServiceNameConflict and ExporterLabelsRenamed: not for target labels that the rules of that exporter do not use"
    interval: 15s
    input_series:
      - {series: 'postgres_ha_member_info{pg_cluster="a",member="m",system_identifier="1",host="h",exported_host="m"}', values: 1x40}
      - {series: 'postgres_ha_member_info{pg_cluster="a",member="n",system_identifier="2",host="h",exported_host="n"}', values: 1x40}
      - {series: 'sentinel_exporter_collector_doubted{job="site",collector="check",target="t",exported_target="public"}', values: 0x40}
    promql_expr_test:
      - {eval_time: 8m, expr: 'ALERTS{alertname=~"ServiceNameConflict|ExporterLabelsRenamed"}'}
