# The owner's project, which both hosts run, as it is before the suite arrives.
name: sentinel

x-server: &server
  image: reference-servers
  pull_policy: never
  init: true
  restart: unless-stopped
  volumes: [&project ".:/project:ro"]

x-patroni: &patroni
  <<: *server
  user: postgres
  command: [patroni, /project/patroni.yml]
  depends_on: [etcd]
  stop_grace_period: 30s

x-replica: &replica
  <<: *server
  command: redis-server /project/redis.conf --replicaof redis-master 6379
  depends_on: [redis-master]

x-sentinel: &sentinel
  <<: *server
  command: sh -c 'cp /project/sentinel.conf /data && exec redis-server /data/sentinel.conf --sentinel'
  depends_on: [redis-replica-1, redis-replica-2]

services:
  etcd:
    <<: *server
    command: etcd --data-dir /data/etcd --listen-client-urls http://0.0.0.0:2379 --advertise-client-urls http://etcd:2379
    volumes: ["etcd:/data"]
  postgres-primary:
    <<: *patroni
    environment:
      PATRONI_NAME: postgres-primary
      PATRONI_RESTAPI_CONNECT_ADDRESS: postgres-primary:8008
      PATRONI_POSTGRESQL_CONNECT_ADDRESS: postgres-primary:5432
    # The cloud follows the members directly. HAProxy can leave a WAL receiver hanging that connects during a failover.
    ports: ["${ADDRESS}:5441:5432"]
    volumes: [*project, "primary:/data"]
  postgres-replica:
    <<: *patroni
    profiles: [on-premise]
    environment:
      PATRONI_NAME: postgres-replica
      PATRONI_RESTAPI_CONNECT_ADDRESS: postgres-replica:8008
      PATRONI_POSTGRESQL_CONNECT_ADDRESS: postgres-replica:5432
    ports: ["${ADDRESS}:5442:5432"]
    volumes: [*project, "replica:/data"]
  postgres-haproxy:
    <<: *server
    command: haproxy -db -f /project/haproxy.cfg
    depends_on:
      postgres-primary: {condition: service_started}
      postgres-replica: {condition: service_started, required: false}
    ports: ["${ADDRESS}:5432:5432", "5433:5433"]

  redis-master:
    <<: *server
    command: redis-server /project/redis.conf
    volumes: [*project, "redis:/data"]
  redis-replica-1: *replica
  redis-replica-2: *replica
  redis-sentinel-1: *sentinel
  redis-sentinel-2: *sentinel
  redis-sentinel-3: *sentinel

  backend:
    <<: *server
    command: haproxy -db -f /project/backend.cfg
    ports: ["${PUBLIC_ADDRESS}:80:8000"]
  minio:
    <<: *server
    profiles: [on-premise]
    command: minio server /data
    environment:
      MINIO_ROOT_USER: owner
      MINIO_ROOT_PASSWORD: bucket-secret
      MINIO_UPDATE: "off"
      RCLONE_S3_PROVIDER: Minio
      RCLONE_S3_ENDPOINT: http://localhost:9000
      RCLONE_S3_ACCESS_KEY_ID: owner
      RCLONE_S3_SECRET_ACCESS_KEY: bucket-secret
    volumes: ["/usr/local/bin/minio:/usr/bin/minio:ro", "minio:/data"]
  prometheus:
    <<: *server
    command: prometheus --config.file=/etc/prometheus/prometheus-${COMPOSE_PROFILES}.yml --storage.tsdb.path=/data
    ports: ["${ADDRESS}:9090:9090"]
    volumes: ["./prometheus:/etc/prometheus:ro", "prometheus:/data"]
  grafana:
    <<: *server
    command: sleep infinity
    volumes: ["./grafana:/etc/grafana/provisioning:ro"]

networks:
  default: {ipam: {config: [{subnet: "${SUBNET}"}]}}

volumes: {etcd: {}, primary: {}, replica: {}, redis: {}, minio: {}, prometheus: {}}
