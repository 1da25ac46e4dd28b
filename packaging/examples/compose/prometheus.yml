# Prometheus of compose.yml. The folder `where` is host/ or names/.
global: {scrape_interval: 15s, evaluation_interval: 15s}
# Load the rules of the exporters that you run, and no others: a missing exporter is an alert.
rule_files: [alerts/postgres-ha.yml, alerts/redis-sentinel.yml, alerts/pihole.yml, alerts/backup-status.yml,
             alerts/site-probe.yml, alerts/month.yml, alerts/links.yml]
scrape_configs:
  - {job_name: exporters, file_sd_configs: [{files: [where/exporters.yml]}]}
alerting:
  alertmanagers: [{file_sd_configs: [{files: [where/alertmanager.yml]}]}]
