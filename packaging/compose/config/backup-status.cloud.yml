# The copies that the cloud has fetched. They have a name of their own, because they are late by design.
include: shared.yml
backups:
  - name: postgres-copy
    schedule: {every: 6h, grace: 12h}    # The sync takes its time, and the other site reports a single failed run.
    files: {names: "sentinel_backup_*.sql.gz", settle: 1m}
    places: [{name: disk, target_site: cloud, machine: cloud-host, directory: /backups}]
