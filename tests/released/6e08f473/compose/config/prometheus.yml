# The example's own Prometheus. ../setup/run fills in the variables of .env, and adds the suite's rules, jobs and Alertmanagers.
global:
  scrape_interval: 15s
  evaluation_interval: 15s
  external_labels: {site: "${SITE}"}

scrape_configs:
  # For the panel Prometheus federation.
  - job_name: prometheus
    static_configs: [{targets: ["${ON_PREMISE_ADDRESS}:10060", "${?CLOUD_ADDRESS}:10060"]}]
  - job_name: alertmanager
    static_configs: [{targets: ["${ON_PREMISE_ADDRESS}:9093", "${?CLOUD_ADDRESS}:9093"]}]
  # For the row Server load.
  - job_name: postgres-load
    needs: PATRONI_SCOPE
    http_sd_configs: [{url: "http://sentinel-postgres-ha:10061/discovery"}]
  - job_name: redis-load
    needs: REDIS_SENTINEL
    http_sd_configs: [{url: "http://sentinel-redis-sentinel:10062/discovery"}]
