# The chart redis-ha by DandyDeveloper with auth=true, installed as the release "redis-ha" in the same namespace.
# When the master's pod is deleted, that chart fails over without pausing writes. RedisWritesLost reports what this loses.
# Its nodes save a snapshot only every 15 minutes, so `whatif` may ask for a BGSAVE first.
redis-sentinel:
  enabled: true
  secrets: [redis-ha]
  config:
    deployments:
      - name: redis
        sentinels: ["redis-ha-announce-0:26379", "redis-ha-announce-1:26379", "redis-ha-announce-2:26379"]
        persistence: rdb                        # The data must last, so its loss pages. Write none for a cache.
        expected: {sentinels: 3, replicas: 2}   # For replicas=3.
        redis_auth: {password_file: /secrets/redis-ha/auth}
