# The deliberate breaks of what was released. Each key is the heading of its step in exporters/UPGRADE.md, without "### ".
# Below it stands the check that notices the break: interfaces, probes, pages or stored_data. Its list has the texts that the
# check prints after "BROKEN: ", in which * stands for any text. An exception that matches nothing fails. For example:
#
#   The sizes are measured less often:
#     pages:
#       - lost-data/postgres-named-database-dropped PostgresDataLost may take 240 s
#     stored_data:
#       - "*/postgres-ha.yml: *.json: .databases.last_survey was *"
A given CA is verified:
  interfaces:
    - "postgres-ha: the configuration 'everything' is refused: *: patroni: ca_file cannot verify 10.0.0.11:8008 over http*"
Redis pages only for a loss that was seen:
  pages:
    - lost-data/redis-busy-queue-flushed-beside-hot-cache RedisDatasetReset is no longer expected
    - lost-data/redis-manual-cache-refilled-with-tiny-values RedisDatasetReset is no longer expected
    - lost-data/redis-manual-queue-flushed-beside-unused-cache RedisDatasetReset is no longer expected
    - lost-data/redis-manual-switch-to-copy-of-few-keys-without-cache RedisDatasetReset is no longer expected
    - lost-data/redis-manual-switch-to-empty-server-without-cache RedisDatasetReset is no longer expected
  stored_data:
    - "*/redis-sentinel.yml: *.json: *.served.used* was *, is None"
A job's output is no longer shown:
  stored_data:
    - "*/backup-status.yml: *.json: .failed_run.message was *, is None"
Leftovers of old versions are gone:
  interfaces:
    - "sentinel-rules: thresholds.yml is refused: *:83: thresholds.redis:failover_aftermath_seconds: unknown threshold *'redis:failover_steps_seconds'?"
An equal name overrules nothing:
  interfaces:
    - "alerts: ExporterLabelsRenamed in *.yml has `interval: 60s`"
    - "alerts: ServiceNameConflict in *.yml has `interval: 60s`"
