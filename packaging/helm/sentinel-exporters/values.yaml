# packaging/publish enters the image that it has pushed. Otherwise, push the image to your own registry and name it here.
image:
  repository: sentinel-exporters
  tag: ""                    # Default: the chart's appVersion.
  pullPolicy: IfNotPresent
  pullSecrets: []            # Names of Secrets.

# Each exporter is switched on by itself, and needs a `config`: its configuration file, as a map or as text.
# It also accepts each key of `defaults`, whose value it then replaces. examples/ has complete values.
postgres-ha:
  enabled: false
  avoidPods: [{cnpg.io/podRole: instance}, {application: spilo}]
redis-sentinel:
  enabled: false
  avoidPods: [{app.kubernetes.io/name: redis}, {app.kubernetes.io/name: valkey}, {app: redis-ha}]
pihole:
  enabled: false
  avoidPods: [{app: pihole}]
backup-status:
  enabled: false
site-probe:
  enabled: false

defaults:
  # Names of existing Secrets. The key KEY of the Secret NAME is the file /secrets/NAME/KEY. Refer to it with
  # `password_file`, so that a new password needs no restart. The chart rejects a password in `config`.
  secrets: []
  env: []                    # Variables for ${VARIABLE} in `config`, in the format of a container.
  args: []                   # More flags, such as --log.level=debug.
  volumes: []                # For example the claim with the backups. Give it readOnly: true, or fsGroup changes its files.
  volumeMounts: []
  state:                     # Keeps outages and failovers across restarts.
    persistent: true         # With false the state is lost together with the pod.
    size: 100Mi
    storageClass: ""         # Default: that of the cluster.
  resources:
    requests: {cpu: 10m, memory: 64Mi}
    limits: {memory: 512Mi}
  # On OpenShift, set this to {runAsNonRoot: true, seccompProfile: {type: RuntimeDefault}} for each exporter.
  podSecurityContext:
    runAsNonRoot: true
    runAsUser: 961
    runAsGroup: 961
    fsGroup: 961
    fsGroupChangePolicy: OnRootMismatch
    seccompProfile: {type: RuntimeDefault}
  livenessProbe: {httpGet: {path: /-/healthy, port: http}, periodSeconds: 10, timeoutSeconds: 5, failureThreshold: 6}
  readinessProbe: {httpGet: {path: /-/ready, port: http}, periodSeconds: 5, timeoutSeconds: 5}
  podAnnotations: {}
  podLabels: {}
  nodeSelector: {}
  affinity: {}
  # Labels of the servers' pods. The exporter prefers a node without them, so that it survives the loss of theirs.
  avoidPods: []
  tolerations: []
  priorityClassName: ""
  # Give one exporter a `host` to publish its status page, /service and the runbooks. They show addresses and errors,
  # so add your ingress controller's login in `annotations`.
  ingress: {host: "", className: "", tlsSecret: "", annotations: {}}

# The service map, /service, shows all exporters of this release, and these, such as those of the other site.
extraPeers: []

# The next four need the Prometheus Operator. `labels` must match the selectors of your Prometheus.
serviceMonitor:
  enabled: false
  labels: {}
  interval: 15s
  relabelings: []            # Applied after the chart's own.

# Scrapes each server and check as a target of its own, under the metric names of the usual exporters. It adds to
# serviceMonitor, which the alert rules still need. Your Prometheus needs a scrapeConfigSelector.
scrapeConfig:
  enabled: false
  labels: {}
  interval: 15s
  refreshInterval: 30s       # How often Prometheus fetches the list of targets.
  jobs:                      # The label `job` for each exporter's targets. With "" they are not scraped.
    postgres-ha: postgres
    redis-sentinel: redis
    pihole: pihole-servers
    site-probe: blackbox
  relabelings: []            # Applied after the chart's own.

# Enable the rules in one release for each Prometheus. They cover all kinds of exporters, in all namespaces.
prometheusRule:
  enabled: false
  # The kinds of exporters that run in other releases, such as redis-sentinel. The dashboards then show them, and an alert
  # fires if Prometheus has never had a target for one.
  exporters: []
  labels: {}
  links:                     # The addresses with which the links in alerts begin.
    runbooks: ""             # Any exporter serves the runbooks. Default: the Ingress of this release.
    dashboards: ""           # Grafana.
    status: ""               # A status page. Default: /service at the Ingress of this release.
  # Replaces a rule file by one that `sentinel-rules rules` has adapted:
  #   --set-file prometheusRule.files.postgres-ha=rules/postgres-ha.yml
  files: {}

# The inhibit rules, which hold back tickets during an outage. The operator restricts them to alerts of this namespace, unless
# the Alertmanager has `alertmanagerConfigMatcherStrategy: {type: None}`.
alertmanagerConfig:
  enabled: false
  labels: {}
  file: ""                   # Replaces them by the object that `sentinel-rules alertmanager` has written.

dashboards:                  # A ConfigMap for each dashboard, for Grafana's sidecar.
  enabled: false
  labels: {grafana_dashboard: "1"}
  annotations: {}
  files: {}                  # Replaces a dashboard, as prometheusRule.files does.

extraObjects: []             # More manifests to install with the release.
