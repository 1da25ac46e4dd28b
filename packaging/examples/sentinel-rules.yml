# Settings for sentinel-rules, which writes the rules, jobs, routes and dashboards for your installation. Every key is optional.
#
#     sentinel-rules rules --settings /etc/sentinel/rules.yml /etc/prometheus/sentinel

# Where Prometheus reaches each exporter, as HOST or HOST:PORT. They become its scrape job, and the links to the runbooks
# and the status page. Write the job yourself for an exporter that requires TLS or a login.
targets:
  postgres-ha: [10.0.0.9, 10.1.0.9]        # one on each site
  redis-sentinel: 10.0.0.9:10062
  backup-status: 10.0.0.9
target_labels: {cluster: eu1, namespace: shop-prod}

# Also writes the jobs postgres, redis, pihole-servers and blackbox, for the series of the usual exporters, such as pg_up. Each uses
# the first address of its exporter in `targets`, so put the one on this Prometheus' site first. The default is false.
usual_series: true

# Set this to true if Prometheus scrapes the exporters only with the jobs that the tool writes, unchanged. The rules are then
# cheaper, but miss outages in a job that renames the exporters' labels. It needs every exporter in `targets`.
only_generated_jobs: false

# The Alertmanagers that `sentinel-rules patch` adds to a prometheus.yml that has none, as HOST or HOST:PORT.
# alertmanagers: [10.0.0.9, 10.1.0.9]

# Set this if each site has a Prometheus and an Alertmanager that page for all sites. A site that loses its Internet connection then leaves
# the page to the other one. Otherwise it sends its own pages when the connection is back. This needs site-probe's `anchors`.
# prometheus_on_each_site: true

# Receivers of your alertmanager.yml. `page` gets P0 and P1. `ticket` gets P2, and defaults to that of your top route.
receivers: {page: pager, ticket: mail}

# The exporters that you run. The default is those in `targets`, or else all five. Without site-probe, the rules leave out
# what tells a lost site from a broken link.
exporters: [postgres-ha, redis-sentinel, backup-status]

# Matchers that are added to every series of the exporters. A label that is compared with = is also kept (see below).
# A matcher on one of the exporters' own labels must accept series without that label, as `scope!="test"` does.
selector: 'cluster="eu1", namespace=~"shop-.*"'

# Labels that separate environments. Series that differ in one of them are never merged, and alerts carry them.
# The default is [namespace, env, environment, team]. Do not list a label in which two exporters of one service differ.
keep_labels: [namespace, team]

# The names of the scrape jobs. With them, an exporter that has never been up is reported, too.
# Leave out a job that has several kinds of exporter.
jobs:
  postgres-ha: postgres-ha-exporter
  redis-sentinel: redis-sentinel-exporter

# The machines for disk and memory alerts. The default is those of Prometheus, the exporters and the monitored servers.
node_selector: 'job="node", instance=~"db.*"'
# Instead, if Prometheus does not scrape their node_exporter yet: these become the job sentinel-node.
# node_targets: [10.0.0.11, "10.0.0.12:9100"]

# The links in notifications. A link without an address is left out.
links:
  runbooks: http://10.0.0.9:10061/         # every exporter serves the runbooks; default: from `targets`
  # status: https://status.example.org/service    # default: the status page of the alert's exporter in `targets`
  dashboards: https://grafana.example.org

# `sentinel-rules thresholds` lists them. Objectives such as RTO and RPO belong in the exporters' configuration.
thresholds:
  "postgres:promotion_margin_seconds": 30
  "month:target_ratio": 0.9995

# How long a condition must last before its alert fires.
for:
  PostgresReplicationLag: 5m

# Alerts that you do not want, or already have.
leave_out: [Watchdog, NodeMemoryNearLimit]

# The metadata of PrometheusRule and AlertmanagerConfig objects.
kubernetes:
  name_prefix: sentinel-
  namespace: monitoring
  labels: {release: kube-prometheus-stack}
