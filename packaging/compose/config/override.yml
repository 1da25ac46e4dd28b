# The changes to your own project. If its services have other names, correct them here.
# ../prepare fills in the variables of .env. It leaves out a service that your project lacks, a service whose `needs` is empty,
# and a port that the service publishes already. `volume` says whether it refuses or only warns if a service has none for its data.
# TUNNEL_ADDRESS is this host's address if there are two hosts. With one it is empty, which leaves out each line that has it.
# The exporters reach a `watched` service without ports by its name, so it joins NETWORK if it is not there yet.
services:
  # Both sites have the same container names, so each member announces an address that the other site can tell apart.
  postgres-primary:
    needs: PATRONI_SCOPE
    watched: true
    volume: required
    ports: ["${?TUNNEL_ADDRESS}:8008:8008", "${?TUNNEL_ADDRESS}:5441:5432"]
    environment:
      PATRONI_RESTAPI_CONNECT_ADDRESS: ${?TUNNEL_ADDRESS}:8008
      PATRONI_POSTGRESQL_CONNECT_ADDRESS: ${?TUNNEL_ADDRESS}:5441
  postgres-replica:
    needs: PATRONI_SCOPE
    watched: true
    volume: required
    ports: ["${?TUNNEL_ADDRESS}:8009:8008", "${?TUNNEL_ADDRESS}:5442:5432"]
    environment:
      PATRONI_RESTAPI_CONNECT_ADDRESS: ${?TUNNEL_ADDRESS}:8009
      PATRONI_POSTGRESQL_CONNECT_ADDRESS: ${?TUNNEL_ADDRESS}:5442
  postgres-haproxy:
    needs: PATRONI_SCOPE
    watched: true
    ports:
      - ${?TUNNEL_ADDRESS}:5432:5432
      - ${?TUNNEL_ADDRESS}:5433:5433
      - ${?TUNNEL_ADDRESS}:${?HAPROXY_STATS_PORT}:${HAPROXY_STATS_PORT}
  etcd:
    needs: PATRONI_SCOPE
    watched: true
    volume: advised
  backend:
    needs: PUBLIC_URL
    watched: true
    ports: ["${?TUNNEL_ADDRESS}:8000:8000"]

  grafana:
    volume: advised
    environment:
      SENTINEL_PROMETHEUS_URL: ${PROMETHEUS_URL}
    volumes:
      - ${EXAMPLE}/config/grafana-datasource.yml:/etc/grafana/provisioning/datasources/sentinel-exporters.yml:ro
      - ${EXAMPLE}/config/grafana-dashboards.yml:/etc/grafana/provisioning/dashboards/sentinel-exporters.yml:ro
      - ${EXAMPLE}/dashboards:/etc/sentinel/dashboards:ro
  prometheus:
    needs: PROMETHEUS_DIRECTORY
    volume: advised
    volumes: ["${PROMETHEUS_DIRECTORY}/sentinel:/etc/prometheus/sentinel:ro"]
