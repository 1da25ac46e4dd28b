# transient.bad.yml:3:47: transient: not the number of a database, or a pattern such as * or [1-3]: 'cache'
deployments:
  - {name: a, sentinels: 10.0.0.1, transient: cache}
