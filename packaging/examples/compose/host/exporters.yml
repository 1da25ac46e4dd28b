# What Prometheus of compose.yml scrapes in the network of the host. The rules ask for these jobs.
- {labels: {job: postgres-ha}, targets: ["127.0.0.1:10061"]}
- {labels: {job: redis-sentinel}, targets: ["127.0.0.1:10062"]}
- {labels: {job: pihole}, targets: ["127.0.0.1:10063"]}
- {labels: {job: backup-status}, targets: ["127.0.0.1:10064"]}
- {labels: {job: site-probe}, targets: ["127.0.0.1:10065"]}
