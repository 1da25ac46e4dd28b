targets:
  postgres-ha: [10.0.0.9, 10.1.0.9]
  redis-sentinel: 10.0.0.9:10062
  backup-status: 10.0.0.9
target_labels: {cluster: eu1, namespace: shop-prod}
alertmanagers: [10.0.0.9, 10.1.0.9]
receivers: {page: pager, ticket: mail}
exporters: [postgres-ha, redis-sentinel, backup-status]
selector: 'cluster="eu1", namespace=~"shop-.*"'
keep_labels: [namespace, team]
jobs:
  postgres-ha: postgres-ha-exporter
  redis-sentinel: redis-sentinel-exporter
node_selector: 'job="node", instance=~"db.*"'
node_targets: [10.0.0.11, "10.0.0.12:9100"]
links:
  runbooks: http://10.0.0.9:10061/
  status: https://status.example.org/service
  dashboards: https://grafana.example.org
thresholds:
  "postgres:promotion_margin_seconds": 30
  "month:target_ratio": 0.9995
for:
  PostgresReplicationLag: 5m
leave_out: [Watchdog, NodeMemoryNearLimit]
kubernetes:
  name_prefix: sentinel-
  namespace: monitoring
  labels: {release: kube-prometheus-stack}
