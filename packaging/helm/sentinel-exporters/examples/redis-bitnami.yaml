# Bitnami's Redis chart with sentinel.enabled=true, installed as the release "redis" in the same namespace.
# With its default sentinel.downAfterMilliseconds, a failover takes a minute, and the objective follows that.
redis-sentinel:
  enabled: true
  secrets: [redis]
  config:
    deployments:
      - name: redis
        sentinels: ["redis-headless:26379"]
        persistence: aof                        # The data must last, so its loss pages. Write none for a cache.
        expected: {sentinels: 3, replicas: 2}   # For replica.replicaCount=3.
        sentinel_auth: {password_file: /secrets/redis/redis-password}
        redis_auth: {password_file: /secrets/redis/redis-password}
