# The Redis deployments that redis-sentinel-exporter monitors.
# All keys: /usr/share/doc/redis-sentinel-exporter/example.yml
deployments:
  - name: redis
    sentinels: ["127.0.0.1:26379"]
    persistence: any   # The data must last, so its loss pages. Write aof for a job queue, and none for a cache.
    # With a password, from /etc/default/redis-sentinel-exporter:
    # sentinel_auth: {user: exporter, password: "${SENTINEL_REDIS_PASSWORD}"}
    # redis_auth: {user: exporter, password: "${SENTINEL_REDIS_PASSWORD}"}
    # For one server without Sentinel, write this instead of the key sentinels, and leave out sentinel_auth:
    # servers: ["127.0.0.1:6379"]
