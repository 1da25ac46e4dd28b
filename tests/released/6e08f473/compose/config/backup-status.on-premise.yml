# The dumps, and their copies in the bucket. All keys: ../../examples/backup-status.yml
include: shared.yml
backups:
  - name: postgres
    schedule: {every: 6h}
    retention: 6d    # Just after a clean-up, seven days of backups reach back a little less than that.
    files: {names: "sentinel_backup_*.sql.gz"}
    places:
      - {name: disk, target_site: on-premise, machine: on-premise-host, directory: /backups}
      - name: bucket
        target_site: ${S3_SITE}
        s3:
          url: ${?S3_URL}
          region: ${S3_REGION}
          bucket: ${S3_BUCKET}
          prefix: "${S3_PREFIX}"
          access_key: ${S3_ACCESS_KEY}
          secret_key: ${S3_SECRET_KEY}
# After the first run of sentinel-restore-drill:
# drills: [{name: postgres-restore}]
