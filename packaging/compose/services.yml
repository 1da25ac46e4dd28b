# The services of compose.yml.

x-confined: &confined
  restart: unless-stopped
  read_only: true
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]

x-exporter: &exporter
  <<: *confined
  image: sentinel-exporters
  pull_policy: never
  depends_on: {image: {condition: service_completed_successfully}}
  hostname: ${SITE}-host    # its machine in config/shared.yml
  stop_grace_period: 40s
  env_file: .env
  # These are empty for what .env leaves out, which removes its entries from the files in config/.
  environment:
    CLOUD_SITE: ${CLOUD_ADDRESS:+cloud}
    POSTGRES_HA_PORT: ${PATRONI_SCOPE:+10061}
    REDIS_SENTINEL_PORT: ${REDIS_SENTINEL:+10062}
    PIHOLE_PORT: ${PIHOLE_1:+10063}
    BACKUP_STATUS_PORT: ${BACKUP_DIRECTORY:+10064}
    SITE_PROBE_PORT: ${PUBLIC_URL:+10065}
    # These choose the entries for one host or two. The files in sites/ set them.
    ONE_HOST_SCOPE: ${ONE_HOST_SCOPE:-}
    ON_PREMISE_VIEW_SCOPE: ${ON_PREMISE_VIEW_SCOPE:-}
    CLOUD_VIEW_SCOPE: ${CLOUD_VIEW_SCOPE:-}
    ONE_HOST_CHECK: ${ONE_HOST_CHECK:-}
    TWO_HOSTS_CHECK: ${TWO_HOSTS_CHECK:-}
    # These are optional.
    CLOUD_PATRONI_SCOPE: ${CLOUD_PATRONI_SCOPE:-${PATRONI_SCOPE:-}}
    HAPROXY_STATS_PORT: ${HAPROXY_STATS_PORT:-}
    HAPROXY_STATS_PATH: ${HAPROXY_STATS_PATH:-/}
    HAPROXY_STATS_USER: ${HAPROXY_STATS_USER:-}
    HAPROXY_STATS_PASSWORD: ${HAPROXY_STATS_PASSWORD:-}
    HAPROXY_WRITE_BACKEND: ${HAPROXY_WRITE_BACKEND:-primary}
    HAPROXY_READ_BACKEND: ${HAPROXY_READ_BACKEND:-replicas}
    S3_URL: ${S3_URL:-${AWS_URL}}
    S3_REGION: ${S3_REGION:-us-east-1}
    S3_SITE: ${S3_SITE:-${S3_URL_SITE:-s3}}
    S3_PREFIX: ${S3_PREFIX:-}
    SENTINEL_PASSWORD: ${SENTINEL_PASSWORD:-}
    REDIS_PASSWORD: ${REDIS_PASSWORD:-}
    PIHOLE_PASSWORD: ${PIHOLE_PASSWORD:-}
  volumes: [&state "state:/var/lib/sentinel", &config "./config:/etc/sentinel:ro"]

# `scale: 0${NAME:+1}` starts a container only if NAME has a value.
services:
  sentinel-postgres-ha:
    <<: *exporter
    scale: 0${PATRONI_SCOPE:+1}
    entrypoint: [postgres-ha-exporter, --config.file=/etc/sentinel/postgres-ha.yml]
    ports: ["${LISTEN_ADDRESS:?}:10061:10061"]

  sentinel-redis-sentinel:
    <<: *exporter
    scale: 0${REDIS_SENTINEL:+1}
    entrypoint: [redis-sentinel-exporter, --config.file=/etc/sentinel/redis-sentinel.yml]
    ports: ["${LISTEN_ADDRESS}:10062:10062"]

  sentinel-pihole:
    <<: *exporter
    extends: {file: pihole-by-site.yml, service: "${SITE}"}
    entrypoint: [pihole-exporter, --config.file=/etc/sentinel/pihole.yml]
    ports: ["${LISTEN_ADDRESS}:10063:10063"]

  sentinel-backup-status:
    <<: *exporter
    scale: 0${BACKUP_DIRECTORY:+1}
    user: ${BACKUP_USER:-961}:961
    entrypoint: [backup-status-exporter, "--config.file=/etc/sentinel/backup-status.${SITE}.yml"]
    ports: ["${LISTEN_ADDRESS}:10064:10064"]
    volumes:
      - *state
      - *config
      - ${BACKUP_DIRECTORY:-/nonexistent}:/backups:ro
      - /var/lib/sentinel-reports:/var/lib/sentinel-reports:ro

  sentinel-site-probe:
    <<: *exporter
    scale: 0${PUBLIC_URL:+1}
    entrypoint: [site-probe-exporter, --config.file=/etc/sentinel/site-probe.yml]
    ports: ["${LISTEN_ADDRESS}:10065:10065"]

  # It gives way to your own Prometheus once .env names that one's folder.
  sentinel-prometheus:
    <<: *confined
    image: docker.io/prom/prometheus:v3.5.3
    scale: ${PROMETHEUS_SCALE:-1}
    depends_on: {setup: {condition: service_completed_successfully}}
    env_file: .env    # so that `up` restarts it after a change
    command:
      - --config.file=/etc/prometheus/prometheus.yml
      - --storage.tsdb.path=/prometheus
      - --storage.tsdb.retention.time=90d
      - --web.external-url=http://${LISTEN_ADDRESS}:10060
    ports: ["${LISTEN_ADDRESS}:10060:9090"]
    volumes: ["prometheus-config:/etc/prometheus:ro", "prometheus:/prometheus"]

  # These two use the host's network: the Alertmanagers gossip over UDP and TCP, and node_exporter describes the host.
  alertmanager:
    <<: *confined
    image: docker.io/prom/alertmanager:v0.28.1
    depends_on: {setup: {condition: service_completed_successfully}}
    network_mode: host
    env_file: .env    # so that `up` restarts it after a change
    # A restart makes Alertmanager forget its alerts. If Prometheus forgets them too, the log of notifications would pass the next
    # such outage for the old one. But no end is sent without the log. So it stays only if Prometheus has run from well before the stop
    # until it has sent its alerts again; alerts/guard-nflog explains the times. If Prometheus stops sooner, this container ends, and
    # Docker starts it again. A running peer hands its log over, so the peer's alerts are copied, too.
    entrypoint:
      - sh
      - -c
      - |
        request="timeout 3 wget -q -Y off" api=9093/api/v2/alerts copy=/alertmanager/peer-alerts.json log=/alertmanager/nflog
        prometheus_started_before() {
          $$request -O - http://${LISTEN_ADDRESS}:10060/metrics 2>/dev/null |
            awk -v limit="$$1" '/^process_start_time_seconds/ {is_older = $$2 < limit} END {exit !is_older}'
        }
        stopped=$$(date -r $$log +%s 2>/dev/null || echo 0)
        if [ $$(($$(date +%s) - stopped)) -lt 600 ] && prometheus_started_before $$((stopped - 300)); then
          for attempt in $$(seq 50); do
            sleep 3
            prometheus_started_before $$((stopped - 300)) || prometheus_started_before $$((stopped - 300)) || { kill $$$$; break; }
          done &
        else
          rm -f $$log
        fi
        for host in ${ON_PREMISE_ADDRESS} ${CLOUD_ADDRESS:-}; do
          $$request -O $$copy http://$$host:$$api 2>/dev/null || continue
          for attempt in $$(seq 60); do
            sleep 1
            $$request -O /dev/null --header Content-Type:application/json --post-file $$copy http://${LISTEN_ADDRESS}:$$api && break
          done &
          break
        done
        exec alertmanager "$$@"
      - sh
    command:
      - --config.file=/etc/alertmanager/alertmanager.yml
      - --storage.path=/alertmanager
      - --web.listen-address=${LISTEN_ADDRESS}:9093
      - --web.external-url=http://${LISTEN_ADDRESS}:9093
      - --cluster.listen-address=${LISTEN_ADDRESS}:9094
      - --cluster.peer=${ON_PREMISE_ADDRESS:?}:9094
      - --cluster.peer=${CLOUD_ADDRESS:-${ON_PREMISE_ADDRESS}}:9094
      # The second Alertmanager waits this long for the first, and then sends what it knew before. A long wait repeats ended pages.
      - --cluster.peer-timeout=3s
    volumes: ["alertmanager-config:/etc/alertmanager:ro", "alertmanager:/alertmanager"]

  node-exporter:
    <<: *confined
    image: docker.io/prom/node-exporter:v1.9.0
    network_mode: host
    pid: host
    command: [--path.rootfs=/host, --path.procfs=/host/proc, "--web.listen-address=${LISTEN_ADDRESS}:9100"]
    volumes: ["/:/host:ro"]

  # These two run at each `up`, and then exit. The first only builds the exporters' image if it is missing.
  image:
    image: sentinel-exporters
    build: {context: ../.., dockerfile: packaging/Containerfile}
    pull_policy: never
    network_mode: none
    command: [sentinelctl, --version]

  setup:
    image: sentinel-setup
    build: {context: setup, dockerfile: Containerfile}
    pull_policy: never
    network_mode: host
    env_file: .env
    entrypoint: [/suite/packaging/compose/setup/run]
    volumes:
      - ../..:/suite:ro
      - ${PROMETHEUS_DIRECTORY:-prometheus-config}:/etc/prometheus
      - ./dashboards:/etc/dashboards
      - alertmanager-config:/etc/alertmanager

networks:
  default: {name: "${NETWORK:?}", external: true}

volumes: {state: {}, alertmanager: {}, alertmanager-config: {}, prometheus: {}, prometheus-config: {}}
