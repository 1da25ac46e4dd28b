# cluster_objectives.bad.yml:5:52: rto: '0s' is not within 1ms and 1d
# cluster_objectives.bad.yml:6:46: objectives: is given for another site already, and applies to all sites
# cluster_objectives.bad.yml:7:47: unknown key 'replication_lags' (did you mean 'replication_lag'?)
clusters:
  - {site: a, patroni: http://a, objectives: {rto: 0s}}
  - {site: b, patroni: http://b, objectives: {rpo: 1m}}
  - {name: c, patroni: http://c, objectives: {replication_lags: 1m}}
