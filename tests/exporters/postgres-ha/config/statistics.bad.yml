# statistics.bad.yml:8:15: database: must be a single value: list the other databases in the cluster's 'table_statistics'
# statistics.bad.yml:9:17: collectors: not a collector: 'statements' (like stat_statements)
# statistics.bad.yml:10:19: queries_file: /absent.yml: cannot be read: No such file or directory
# statistics.bad.yml:11:33: limit: '0' is not within 1 and 1000000000

clusters:
  - patroni: http://a
    database: [shop, billing]
    collectors: [statements]
    queries_file: /absent.yml
    probe: {statements: {limit: 0}}
