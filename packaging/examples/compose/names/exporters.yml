# What Prometheus of compose.yml scrapes in the network of the site. The rules ask for these jobs.
- {labels: {job: postgres-ha}, targets: ["postgres-ha-exporter:10061"]}
- {labels: {job: redis-sentinel}, targets: ["redis-sentinel-exporter:10062"]}
- {labels: {job: pihole}, targets: ["pihole-exporter:10063"]}
- {labels: {job: backup-status}, targets: ["backup-status-exporter:10064"]}
- {labels: {job: site-probe}, targets: ["site-probe-exporter:10065"]}
