# Superseded by ../compose/README.md. This file remains for the installations of 0.3.0 and earlier: see README.md.
# The exporters, Prometheus and Alertmanager in containers, beside a site. Say under `environment` what to watch, and
# delete what you do not need. To start it:
#
#   SITE_NETWORK=shop_site TARGETS=names docker compose up -d      # your site runs in containers: docker network ls
#   docker compose up -d                                           # it does not: the network of this host
#
# In the site's own network the exporters find every server by the name that it announces. The host's network does not
# know those names. Status pages: ports 10061 to 10065 of the containers, or of this host.
x-service: &service
  network_mode: ${SITE_NETWORK:-host}
  restart: unless-stopped
  read_only: true
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]

x-exporter: &exporter
  <<: *service
  image: sentinel-exporters
  pull_policy: never                   # postgres-ha builds it
  stop_grace_period: 40s
  volumes: ["state:/var/lib/sentinel"]

services:
  postgres-ha:
    <<: *exporter
    pull_policy: missing
    build: {context: ../.., dockerfile: packaging/Containerfile}
    container_name: postgres-ha-exporter
    command: postgres-ha-exporter      # with --help it lists its variables
    environment:
      PATRONI_URL: http://postgres-primary:8008,http://postgres-replica:8008
      PATRONI_SCOPE: main
      ROUTE_RW: postgres-haproxy:5432
      ETCD_URL: http://etcd:2379
      PGUSER: sentinel_exporter
      PGPASSWORD: ${SENTINEL_POSTGRES_PASSWORD:-}
      PEER_URLS: ${PEERS:-127.0.0.1:10062,127.0.0.1:10063,127.0.0.1:10064,127.0.0.1:10065}   # on its page /service
  redis-sentinel:
    <<: *exporter
    container_name: redis-sentinel-exporter
    command: redis-sentinel-exporter
    environment: {REDIS_SENTINELS: "redis-sentinel-1:26379,redis-sentinel-2:26379,redis-sentinel-3:26379"}
  pihole:
    <<: *exporter
    container_name: pihole-exporter
    command: pihole-exporter
    environment: {PIHOLE_ADDRESS: 10.0.0.2, PIHOLE_PASSWORD: "${PIHOLE_PASSWORD:-}"}
  backup-status:
    <<: *exporter
    container_name: backup-status-exporter
    command: backup-status-exporter
    environment: {BACKUP_DIRECTORY: /var/backups/postgres, BACKUP_EVERY: 6h, BACKUP_FILES: "*.sql.gz"}
    group_add: ["34"]                  # the group `backup` of Debian, which may read them
    volumes: ["state:/var/lib/sentinel", "/var/backups:/var/backups:ro"]
    # If sentinel-backup-run makes them: BACKUP_REPORTS, and /var/lib/sentinel-reports as a volume.
  # More than variables can say: a file, which user 961 must be able to read.
  site-probe:
    <<: *exporter
    container_name: site-probe-exporter
    command: [site-probe-exporter, --config.file=/etc/sentinel/site-probe.yml]
    volumes: ["state:/var/lib/sentinel", "./compose/site-probe.yml:/etc/sentinel/site-probe.yml:ro"]

  prometheus:
    <<: *service
    image: docker.io/prom/prometheus:v2.53.3
    container_name: prometheus
    command: [--config.file=/etc/prometheus/prometheus.yml, --storage.tsdb.path=/prometheus, --storage.tsdb.retention.time=90d]
    volumes:
      - ./compose/prometheus.yml:/etc/prometheus/prometheus.yml:ro
      - ./compose/${TARGETS:-host}:/etc/prometheus/where:ro
      - ../../alerts:/etc/prometheus/alerts:ro
      - prometheus:/prometheus
  # Its configuration names files with secrets, such as /etc/prometheus/pagerduty.key: put them into secrets/.
  alertmanager:
    <<: *service
    image: docker.io/prom/alertmanager:v0.28.1
    container_name: alertmanager
    command:
      - --config.file=/etc/alertmanager.yml
      - --storage.path=/alertmanager
      - --cluster.listen-address=                  # there is no other one
      # - --cluster.peer=10.0.0.9:9094             # that of the other site: they notify once. In the network of the host
    volumes: ["./alertmanager.yml:/etc/alertmanager.yml:ro", "./secrets:/etc/prometheus:ro", "alertmanager:/alertmanager"]

volumes: {state: {}, prometheus: {}, alertmanager: {}}
