# The PostgreSQL clusters that postgres-ha-exporter monitors. One Patroni URL of each site is enough.
# All keys: /usr/share/doc/postgres-ha-exporter/example.yml
defaults:
  user: sentinel_exporter
  password: ${SENTINEL_POSTGRES_PASSWORD}   # from /etc/default/postgres-ha-exporter
  # The application's database, whose loss then pages. Write its name here, or set the variable in that file.
  database: ${?SENTINEL_POSTGRES_DATABASE}
clusters:
  - name: postgres                                   # Patroni's scope
    patroni: http://127.0.0.1:8008
    etcd: {endpoints: ["http://127.0.0.1:2379"]}     # tells why there is no leader
