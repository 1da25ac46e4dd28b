# objectives.bad.yml:8:49: persistence: not aof, rdb, any or none: 'yes'
# objectives.bad.yml:9:60: clients: '2' is not within 0 and 1
# objectives.bad.yml:9:63: unknown key 'lag'
# objectives.bad.yml:10:22: memory: '2' is not within 0 and 1
# objectives.bad.yml:10:42: replication_lag: not a size: 'much' (like 1073741824, 512MB, 2GiB)
# objectives.bad.yml:10:63: failover_test: '0s' is not within 1s and 3650d
deployments:
  - {name: a, sentinels: 10.0.0.1, persistence: yes}
  - {name: b, prefix: b, servers: b, objectives: {clients: 2, lag: 1}}
objectives: {memory: 2, replication_lag: much, failover_test: 0s}
