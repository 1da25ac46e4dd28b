# Every metric that no rule reads is listed here, so that no sign of harm is collected and then ignored. tests/alerts/check
# reports a metric that is missing, and an entry that no longer applies. `*` matches any text, and `{a,b}` either word.

# These can signal harm. The text says what acts on the same evidence, or why nothing should.
explained:
  ha_{outages,short_failures}_total: Rules read the outages themselves. A short failure is too short to act on.
  ha_{change,last_failover}_{lost,outage}_*: Alerts read the lower bounds, which cannot be wrong. Reports use these.
  ha_last_look_timestamp_seconds: An old poll makes ha_service_up absent, which the NobodyLooking alerts report.
  ha_without_{seconds,lost_seconds}: sentinelctl whatif compares them with the objectives.
  process_{open,max}_fds: Without descriptors, polls prove nothing, and the NobodyLooking alerts fire.
  sentinel_exporter_certificate_expiry_timestamp_seconds: The alert reads the time that remained at the last handshake.
  sentinel_exporter_collector_{success,doubted,failures_total,last_success_timestamp_seconds}: >-
    They include single failures. Alerts read the state of the service, and the exporter's judgement of a silent target.

  backup_recovery_point_timestamp_seconds: >-
    BackupMissed, BackupWalOld and BackupCopiesLate report what makes it old. Without `wal` or `max_data_age`, only the status
    page reports a standby's old checkpoint, because a quiet primary looks the same.
  backup_{copies,next_file_bytes,place_free_bytes,retained_seconds,pgbackrest_state}: The exporter judges them in backup_condition.
  backup_drill_{success,last_success_timestamp_seconds,*_objective_seconds,restore_seconds,lost_seconds}: The same.
  backup_runs_{late,missed}: >-
    They summarise the retention. BackupMissed or BackupFailed reports a run at the time, if it is more than a minute late.
  backup_wal_window_start_timestamp_seconds: >-
    It has no objective. A gap before the newest base backup shortens the window without an alert, as a clean-up of WAL does.

  pihole_api_{up,errors_total}: pihole_state says so, and why.
  pihole_blocking_enabled: pihole_state says so.
  pihole_{degraded,state_since_timestamp_seconds,gravity_up,gravity_last_update_timestamp_seconds,api_endpoint_up,api_sessions*}: >-
    The exporter judges them, and the tickets read pihole_condition.
  pihole_{gravity_age,blocking_off,seats}_objective_*: The exporter compares with them, and the tickets read pihole_condition.
  pihole_filtering: ha_service_up follows from the same states.
  pihole_probe_{success,failures_total,answer_stale,duration_seconds,last_success_timestamp_seconds}: >-
    pihole_state follows from all probes.
  pihole_upstream_{failed_total,response_seconds}: >-
    A broken domain fails, too. The probes judge the upstreams, and lasting failures here let them report queries_fail sooner.
  pihole_{dns_replies_total,queries*}: They count the errors of broken domains, too, and FTL leaves out what it rate-limits.
  pihole_dns_cache_evicted_total: A small cache costs some latency, and no response.
  pihole_messages: The verdict reads the messages that concern clients, as an outage or as reasons of pihole_degraded.
  pihole_gravity_domains: The verdict compares it between Pi-holes, and names empty lists as a cause.
  pihole_lists_oldest_update_timestamp_seconds: A list may not change for years. PiholeListFailing reports failed downloads.
  pihole_host_*: A busy or hot host matters once the probes are slow. node_exporter covers the host itself.
  pihole_update_available: An update is maintenance, and no incident.

  postgres_ha_application_up: A failure is a cause of PostgresClientsBlocked, or of PostgresNeedsAttention if it has never worked.
  postgres_ha_application_check_duration_seconds: A check that exceeds its timeout counts towards PostgresClientsBlocked.
  postgres_ha_{lock_queue_sessions,pgbouncer_waiting_clients,pgbouncer_longest_wait_seconds}: >-
    The verdict adds up the time without progress, which PostgresClientsBlocked reads.
  postgres_ha_{application_connection_limit,connections_objective_ratio,clock_offset_*}: The verdict compares them, for postgres_ha_condition.
  postgres_ha_{haproxy_routing_mismatch,haproxy_up,patroni_paused,patroni_up,pgbouncer_up}: Their tickets read postgres_ha_condition.
  postgres_ha_archiver_{failed_total,waiting_files}: PostgresArchiverFailing reads the times of success and failure.
  postgres_ha_etcd_{has_leader,quorum}: The verdict makes them causes, and the health of the members.
  postgres_ha_etcd_apply_lag_entries: A member that falls far behind fails its health check.
  postgres_ha_etcd_database_*: etcd does not report its quota here. Its alarm at the quota is a cause.
  postgres_ha_haproxy_server_up: PostgresHaproxyMismatch reports when it is wrong.
  postgres_ha_haproxy_server_{check_failures_total,connection_errors_total,queue,sessions,session_limit}: >-
    With `routes`, a new connection meets the same queue and errors, and decides ha_service_up. Forecasts read each candidate's
    check and limit.
  postgres_ha_heartbeat_{failures_total,commit_*}: The verdict counts a heartbeat that hangs as a failed write.
  postgres_ha_last_incident_lost_*: The alert reads the lower bounds.
  postgres_ha_patroni_{role_disagreement,running}: >-
    Patroni's status may be stale, so SQL decides on outages and split brain. A member that it does not report as running is no
    failover candidate, and forecasts are unknown while it does not name the leader.
  postgres_ha_{prospective_loss_bytes,site_prospective_loss_seconds}: PostgresRpoAtRisk reads each member's loss in seconds.
  postgres_ha_replay_paused: The lag that follows is a cause of PostgresReplicationLag or PostgresNeedsAttention.
  postgres_ha_replication_{lag_bytes,sender_lag_bytes,reply_timestamp_seconds,receiver_last_message_timestamp_seconds}: >-
    PostgresReplicationLag reads the lag in seconds.
  postgres_ha_replication_sync_state: Commits that lack a synchronous standby are an outage. PostgresRpoAtRisk covers the others.
  postgres_ha_route_{ok,session_duration_seconds}: ha_service_up of the routes follows from the same polls.
  postgres_ha_slot_active: An idle slot does harm by the WAL that it holds back, which PostgresSlotRetention reads.
  postgres_ha_slot_lost: It is a cause of PostgresNeedsAttention.
  postgres_ha_writes_refused: The verdict makes it an outage with this cause.

  redis_sentinel_canary_{errors_total,duration_seconds}: RedisCanaryFailing reads for how long the same writes have failed.
  redis_sentinel_{clients,memory}_objective_ratio: &judged_redis The verdict judges them, and tickets read redis_sentinel_condition.
  redis_sentinel_{config_mismatch,events_total,ghost_*,subscribed,tilt_active,unknown_replicas}: *judged_redis
  redis_sentinel_{node,sentinel}_{connected_clients,max_clients,rejected_connections_total}: *judged_redis
  redis_sentinel_{node_memory_*,persistence_aof_rewrite_ok,persistence_rdb_ok,replication_backlog_*,replication_lag_bytes}: *judged_redis
  redis_sentinel_dataset_resets_total: RedisDatasetReset reads the cause of the same loss, which lasts until it is repaired.
  redis_sentinel_{eligible_replicas,view_replica_ineligible,view_usable_sentinels}: RedisFailoverNotPossible follows from them.
  redis_sentinel_failover_test_objective_seconds: An untested failover harms no client. Forecasts say when one is unproven.
  redis_sentinel_last_failover_{lost,unreachable}_*: The alert reads the lower bound of the loss.
  redis_sentinel_late_events_total: The verdict does not use the times of such events.
  redis_sentinel_master_disagreement_seconds_total: RedisSentinelsDisagree reads the disagreement itself.
  redis_sentinel_node_blocked_clients: Workers of a queue block by design.
  redis_sentinel_node_evicted_keys_total: >-
    A cache evicts by design. If few keys have a time to live under a volatile policy, RedisMemoryNearLimit fires.
  redis_sentinel_node_{full,partial}_syncs_total: The verdict names repeated full copies as a cause. RedisBacklogTooSmall warns.
  redis_sentinel_node_loading*: The verdict counts a master that is loading as down.
  redis_sentinel_node_replica_read_only: The status page names it as a cause. RedisWriteRouteDown fires if clients are sent there.
  redis_sentinel_persistence_aof_rewrite_failures: RedisRdbFailing follows the result of the last rewrite.
  redis_sentinel_persistence_{aof_delayed_fsyncs_total,aof_pending_fsyncs,aof_buffer_bytes,fork_seconds}: >-
    A slow disk or fork matters once polls or writes time out.
  redis_sentinel_replication_{lag_seconds,acknowledged_*,last_io_*,link_down_*,sync_in_progress}: >-
    RedisReplicationLag and RedisReplicaMissing follow the lag in bytes and the state of the link.
  redis_sentinel_sentinel_simulated_failures: It matters only in a failover, whose forecast it makes unknown.
  redis_sentinel_split_brain_diverged_*: They measure the split brain that RedisSplitBrain reports.
  redis_sentinel_tilt_start_timestamp_seconds: RedisSentinelTilt follows the state.
  redis_sentinel_view_ckquorum_ok: It says OK where no failover is possible. RedisFailoverNotPossible knows better.
  redis_sentinel_view_failover_state: It is a step, which takes a second.
  redis_sentinel_view_master_{down,last_ok_timestamp_seconds}: The verdict weighs them against the exporter's own polls.
  redis_sentinel_writes_refused: The verdict makes it an outage with this cause.

  site_certificate_objective_seconds: The exporter applies it in site_certificate_warning_timestamp_seconds.
  site_certificate_{expiry,start}_timestamp_seconds: The alert reads the whole chain. An invalid certificate fails its check.
  site_certificate_chain_certificates: A missing intermediate certificate fails the check.
  site_dns_{failures_total,duration_seconds}: >-
    The same queries decide ha_service_up of a resolver of clients, and the causes of an authoritative name server. A resolver
    with the role `other` is only for comparison.
  site_dns_max_ttl_seconds: The forecast adds it to the expected downtime.
  site_mode: >-
    The modes with a site that is down have their own alerts. In a split all clients are served, and SiteResolverStale fires if
    an authoritative name server shows which resolver is wrong.
  site_observer_isolated: >-
    Sites and paging checks are then unknown, which SiteNobodyLooking reports. With only other checks, SiteAnchorDown fires.

# Sizes, counts, settings, identities and times, of which no value is harmful by itself.
neutral:
  - "*_info"
  - "*_interval_seconds"
  - "*_start_timestamp_seconds"
  - process_{cpu_seconds_total,start_time_seconds,threads,resident_memory_bytes,virtual_memory_bytes}
  - sentinel_exporter_{collector,scrape}_duration_seconds
  - sentinel_exporter_{config_last_reload_success_timestamp_seconds,http_requests_total,scrapes_shared_total}
  - backup_drill_{rows,tables,successes_in_row,timestamp_seconds}
  - backup_{last_run_duration_seconds,last_run_exit_code,newest_file_bytes,oldest_valid_timestamp_seconds,run_active,runs_expected,wal_timeline}
  - backup_pgbackrest_{last_bytes,last_timestamp_seconds,sets}
  - backup_place_{files,other_files,read_timestamp_seconds,size_bytes}
  - pihole_api_{logins_total,part_timestamp_seconds,request_duration_seconds,requests_total}
  - pihole_{clients,config,database,dns_cache,probes}_*
  - pihole_{query_frequency,upstream_queries,upstream_sent_total,probe_answer_ttl_seconds}
  - pihole_{blocking_end_timestamp_seconds,configured,domain_rules,domains_known,groups,privacy_level}
  - postgres_ha_{archiver_archived_total,etcd_leader,etcd_raft_term,last_failover_phase_seconds}
  - postgres_ha_haproxy_server_{connections_total,last_change_timestamp_seconds}
  - postgres_ha_member_{forget_after_seconds,replayed_timestamp_seconds,state_seconds_total,timeline,wal_position_bytes}
  - postgres_ha_patroni_{history_*,maximum_lag_*,promotions,retry_timeout_seconds,scheduled_*,standby_cluster,synchronous_mode}
  - postgres_ha_{slots,slot_wal_keep_limit_bytes,wal_keep_bytes}
  - redis_sentinel_{canary_writes_total,last_failover_phase_seconds}
  - redis_sentinel_node_{backlog_*,commands_total,connections_total,expired_keys_total,is_master,keys,net_*}
  - redis_sentinel_node_{ops_per_second,replica_priority,replication_offset_bytes}
  - redis_sentinel_persistence_{aof_rewriting,aof_size_bytes,loaded_keys,rdb_last_duration_seconds,rdb_saving}
  - redis_sentinel_sentinel_{monitored_masters,queued_scripts,running_scripts}
  - redis_sentinel_view_{config_epoch,failover_timeout_seconds,quorum}
  - site_{dns_change_timestamp_seconds,dns_ttl_seconds,record_ttl_seconds,failbacks_total}
  - site_failover_{phase_timestamp_seconds,propagation_seconds}
  - site_wireguard_{received,sent}_bytes_total
