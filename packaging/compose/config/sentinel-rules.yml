# Settings of the alert rules, such as `thresholds` and `leave_out`: see ../../examples/sentinel-rules.yml.
# ../setup/run adds the addresses from .env.
receivers: {page: page, ticket: ticket}
jobs:    # Your Prometheus may already have a job such as `pihole`.
  postgres-ha: sentinel-postgres-ha
  redis-sentinel: sentinel-redis-sentinel
  pihole: sentinel-pihole
  backup-status: sentinel-backup-status
  site-probe: sentinel-site-probe
