# Both exporters monitor both sites, through the ports that your project publishes. All keys: ../../examples/postgres-ha.yml
include: shared.yml
defaults: {user: sentinel_exporter, password: "${POSTGRES_EXPORTER_PASSWORD}", database: "${?POSTGRES_DATABASE}"}
clusters:
  - name: ${PATRONI_SCOPE}
    site: on-premise
    patroni: ["http://${ON_PREMISE_ADDRESS}:8008", "http://${ON_PREMISE_ADDRESS}:8009"]
    routes: {rw: "${ON_PREMISE_ADDRESS}:5432", ro: "${ON_PREMISE_ADDRESS}:5433", ro_accepts_primary: true}
    haproxy:
      - url: http://${ON_PREMISE_ADDRESS}:${?HAPROXY_STATS_PORT}${HAPROXY_STATS_PATH};csv
        user: "${HAPROXY_STATS_USER}"
        password: "${HAPROXY_STATS_PASSWORD}"
        rw_proxy: ${HAPROXY_WRITE_BACKEND}
        ro_proxy: ${HAPROXY_READ_BACKEND}
    etcd: {endpoints: ["http://${ON_PREMISE_ADDRESS}:2379"], watch: true}
  - name: ${PATRONI_SCOPE}
    site: ${?CLOUD_SITE}
    patroni: ["http://${CLOUD_ADDRESS}:8008"]
    routes: {rw: "${CLOUD_ADDRESS}:5432", ro: "${CLOUD_ADDRESS}:5433", ro_accepts_primary: true}
    haproxy:
      - url: http://${CLOUD_ADDRESS}:${?HAPROXY_STATS_PORT}${HAPROXY_STATS_PATH};csv
        user: "${HAPROXY_STATS_USER}"
        password: "${HAPROXY_STATS_PASSWORD}"
        rw_proxy: ${HAPROXY_WRITE_BACKEND}
        ro_proxy: ${HAPROXY_READ_BACKEND}
    etcd: {endpoints: ["http://${CLOUD_ADDRESS}:2379"], scope: "${CLOUD_PATRONI_SCOPE}", watch: true}
anchors: ["${?PUBLIC_RESOLVER}:53"]
objectives: {rto: 2m, rpo: 5m, replication_lag: 10s}
