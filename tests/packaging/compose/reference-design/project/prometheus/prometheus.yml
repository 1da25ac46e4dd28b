global:
  scrape_interval: 15s
  external_labels:
    site: on-premise
scrape_configs:
  - {job_name: prometheus, static_configs: [{targets: ["localhost:9090"]}]}
  # The owner has jobs with these names. Any program that is not one of the suite's exporters serves as their target.
  - {job_name: postgres, static_configs: [{targets: ["postgres-primary:8008"]}]}
  - {job_name: pihole, static_configs: [{targets: ["etcd:2379"]}]}
