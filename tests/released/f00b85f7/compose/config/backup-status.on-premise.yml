# The dumps, and their copies in the bucket. All keys: ../../examples/backup-status.yml
include: shared.yml
backups:
  - name: postgres
    schedule: {every: 6h}
    retention: 6d    # Just after a clean-up, seven days of backups reach back a little less than that.
    files: {names: "sentinel_backup_*.sql.gz"}
    places:
      - {name: disk, target_site: on-premise, directory: /backups}
      - name: bucket
        target_site: on-premise    # For a bucket at a provider, write s3.
        s3: {url: "${?S3_URL}", bucket: "${S3_BUCKET}", access_key: "${S3_ACCESS_KEY}", secret_key: "${S3_SECRET_KEY}"}
# After the first run of sentinel-restore-drill:
# drills: [{name: postgres-restore}]
