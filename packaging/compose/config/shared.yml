# What all exporters share. In this folder, ${NAME} is a value of .env, and a list entry with an empty ${?NAME} is left out.
machines:
  # Both hosts have the same containers, so such a name or network means the exporter's own host.
  - name: on-premise-host
    site: on-premise
    addresses: ["${ON_PREMISE_ADDRESS}", "${?ON_PREMISE_LAN_ADDRESS}", "${?ON_PREMISE_PUBLIC_ADDRESS}", 172.16.0.0/12,
                postgres-primary, postgres-replica, postgres-haproxy, etcd, backend, redis-master, redis-replica-1, redis-replica-2, minio,
                "${?REDIS_SENTINEL}-1", "${?REDIS_SENTINEL}-2", "${?REDIS_SENTINEL}-3"]
  - name: cloud-host
    site: ${?CLOUD_SITE}
    addresses: ["${CLOUD_ADDRESS}", "${?CLOUD_PUBLIC_ADDRESS}", 172.16.0.0/12,
                postgres-primary, postgres-replica, postgres-haproxy, etcd, backend, redis-master, redis-replica-1, redis-replica-2, minio,
                "${?REDIS_SENTINEL}-1", "${?REDIS_SENTINEL}-2", "${?REDIS_SENTINEL}-3"]
  # A Pi-hole with an address of a host above is on that host.
  - {name: "${?PIHOLE_1}", site: lan}
  - {name: "${?PIHOLE_2}", site: lan}
  - {name: "${?PIHOLE_3}", site: lan}

peers:
  urls:
    - http://${ON_PREMISE_ADDRESS}:${?POSTGRES_HA_PORT}
    - http://${ON_PREMISE_ADDRESS}:${?REDIS_SENTINEL_PORT}
    - http://${ON_PREMISE_ADDRESS}:${?PIHOLE_PORT}
    - http://${ON_PREMISE_ADDRESS}:${?BACKUP_STATUS_PORT}
    - http://${ON_PREMISE_ADDRESS}:${?SITE_PROBE_PORT}
    - http://${?CLOUD_ADDRESS}:${?POSTGRES_HA_PORT}
    - http://${?CLOUD_ADDRESS}:${?REDIS_SENTINEL_PORT}
    - http://${?CLOUD_ADDRESS}:${?BACKUP_STATUS_PORT}
    - http://${?CLOUD_ADDRESS}:${?SITE_PROBE_PORT}
