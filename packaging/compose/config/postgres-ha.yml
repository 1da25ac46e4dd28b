# All keys: ../../examples/postgres-ha.yml
include: shared.yml
defaults: {user: sentinel_exporter, password: "${POSTGRES_EXPORTER_PASSWORD}", database: "${?POSTGRES_DATABASE}"}

x-statistics: &statistics
  user: "${HAPROXY_STATS_USER}"
  password: "${HAPROXY_STATS_PASSWORD}"
  rw_proxy: ${HAPROXY_WRITE_BACKEND}
  ro_proxy: ${HAPROXY_READ_BACKEND}
x-etcd: &etcd {endpoints: ["http://etcd:2379"], watch: true}

# With two hosts, both exporters monitor both sites, through the ports that override.yml publishes.
x-on-premise: &on-premise
  site: on-premise
  patroni: ["http://${ON_PREMISE_ADDRESS}:8008", "http://${ON_PREMISE_ADDRESS}:8009"]
  routes: {rw: "${ON_PREMISE_ADDRESS}:5432", ro: "${ON_PREMISE_ADDRESS}:5433", ro_accepts_primary: true}
  haproxy: [{<<: *statistics, url: "http://${ON_PREMISE_ADDRESS}:${?HAPROXY_STATS_PORT}${HAPROXY_STATS_PATH};csv"}]
x-cloud: &cloud
  site: cloud
  patroni: ["http://${CLOUD_ADDRESS:-}:8008"]
  routes: {rw: "${CLOUD_ADDRESS:-}:5432", ro: "${CLOUD_ADDRESS:-}:5433", ro_accepts_primary: true}
  haproxy: [{<<: *statistics, url: "http://${CLOUD_ADDRESS:-}:${?HAPROXY_STATS_PORT}${HAPROXY_STATS_PATH};csv"}]

# One of these three variables has the value of PATRONI_SCOPE, and the entries of the others are left out.
clusters:
  - name: ${?ONE_HOST_SCOPE}
    site: on-premise
    patroni: ["http://postgres-primary:8008", "http://postgres-replica:8008"]
    routes: {rw: "postgres-haproxy:5432", ro: "postgres-haproxy:5433", ro_accepts_primary: true}
    haproxy: [{<<: *statistics, url: "http://postgres-haproxy:${?HAPROXY_STATS_PORT}${HAPROXY_STATS_PATH};csv"}]
    etcd: *etcd

  # No etcd is published, so each exporter watches its own. The other site's etcd fails only together with that site's members,
  # as far as forecasts for a machine are concerned, and `store_servers: []` says so.
  - {<<: *on-premise, name: "${?ON_PREMISE_VIEW_SCOPE}", etcd: *etcd}
  - {<<: *cloud, name: "${?ON_PREMISE_VIEW_SCOPE}", store_servers: []}

  - {<<: *on-premise, name: "${?CLOUD_VIEW_SCOPE}", store_servers: []}
  - {<<: *cloud, name: "${?CLOUD_VIEW_SCOPE}", etcd: {<<: *etcd, scope: "${CLOUD_PATRONI_SCOPE}"}}
anchors: ["${?PUBLIC_RESOLVER}:53"]
objectives: {rto: 2m, rpo: 5m, replication_lag: 10s}
