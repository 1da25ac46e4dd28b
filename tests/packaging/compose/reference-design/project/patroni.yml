scope: sentinel
restapi: {listen: "0.0.0.0:8008"}
etcd3: {hosts: "etcd:2379"}
bootstrap:
  dcs:
    postgresql: {use_pg_rewind: true}
    # In the cloud: standby_cluster: {host: "10.0.0.1,10.0.0.1", port: "5441,5442"}
  initdb: [data-checksums, {encoding: UTF8}, {locale: C.UTF-8}]
postgresql:
  listen: 0.0.0.0:5432
  data_dir: /data/postgres
  bin_dir: /usr/local/postgres
  pgpass: /tmp/pgpass
  authentication:
    superuser: {username: postgres, password: owner-secret}
    replication: {username: replicator, password: replication-secret}
  pg_hba: [local all all trust, host replication replicator all trust, host all all all scram-sha-256]
