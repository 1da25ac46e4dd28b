# Each site has a Redis of its own, which only its exporter reaches. All keys: ../../examples/redis-sentinel.yml
include: shared.yml
deployments:
  - name: ${SITE}
    prefix: ${SITE}    # Both sites call their master mymaster.
    sentinels: ["${REDIS_SENTINEL}-1:26379", "${REDIS_SENTINEL}-2:26379", "${REDIS_SENTINEL}-3:26379"]
    sentinel_auth: {password: "${SENTINEL_PASSWORD}"}
    redis_auth: {password: "${REDIS_PASSWORD}"}
    persistence: ${REDIS_PERSISTENCE:-}
    expected: {sentinels: 3, replicas: 2}
objectives: {rto: 10s, rpo: 5m}
