# probe.bad.yml:6:30: skip_collectors: not a collector: 'tables' (like stat_user_tables)
# probe.bad.yml:6:58: datname: the exporter sets this label itself

clusters:
  - members: [{host: db}]
    probe: {skip_collectors: [tables], labels: {datname: shop}}
