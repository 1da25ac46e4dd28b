// The queries behind /probe. The label `collector`, the names, the types and the labels are postgres_exporter's.
#include "exporters/postgres-ha/probe/standard_series.h"

namespace {

// The end of the WAL on this server, in the column `lsn`. On a standby that is the end of what it has received.
#define WAL_END \
  " (select case when pg_is_in_recovery() then pg_last_wal_receive_lsn() else pg_current_wal_lsn() end as lsn) as wal"
// When a view's statistics were reset, in whole seconds, or 0.
#define STATS_RESET " coalesce(floor(extract(epoch from stats_reset)), 0)"

std::vector<StatisticsQuery> ServerQueries() {
  return {
      {.collector = "version",
       .statement = {"probe_version",
                     "select version(), concat(n / 10000, '.', n % 10000, '.0'), 1"
                     " from cast(current_setting('server_version_num') as int) as n"},
       .labels = {"version", "short_version"},
       .metrics = {{"pg_static", ProbeType::kUntyped, "The server's version, in the labels."}},
       .has_server_label = true},
      {.collector = "postmaster",
       .statement = {"probe_postmaster", "select extract(epoch from pg_postmaster_start_time())"},
       .metrics = {Gauge("pg_postmaster_start_time_seconds", "When the server started.")}},
      // The exporter's own values are not the server's. What it sets after the login has the server's value in
      // reset_val, but what it sets during the login hides that value.
      {.collector = "settings",
       .statement =
           {"probe_settings",
            "select name, case source when 'session' then reset_val else setting end, unit"
            " from pg_catalog.pg_show_all_settings() where vartype not in ('string', 'enum') and source <> 'client'"},
       .add_row = AddSetting},
      {.collector = "roles",
       .statement = {"probe_roles", "select rolname, rolconnlimit from pg_roles"},
       .labels = {"rolname"},
       .metrics = {Gauge("pg_roles_connection_limit", "How many sessions the role may open. -1 means no limit.")}},
  };
}

std::vector<StatisticsQuery> DatabaseQueries() {
  return {
      {.collector = "database",
       .statement = {"probe_database_limits", "select datname, datconnlimit from pg_database"},
       .labels = {"datname"},
       .metrics = {Gauge("pg_database_connection_limit",
                         "How many sessions the database accepts. -1 means no limit.")}},
      {.collector = "database_wraparound",
       .statement = {"probe_wraparound",
                     "select datname, xids, multixacts, xids, multixacts from pg_database, age(datfrozenxid) as xids,"
                     " mxid_age(datminmxid) as multixacts where datallowconn"},
       .labels = {"datname"},
       .metrics = {Gauge("pg_database_wraparound_age_datfrozenxid", "Transactions since the oldest unfrozen one."),
                   Gauge("pg_database_wraparound_age_datminmxid", "Multixacts since the oldest one in use."),
                   Gauge("pg_database_wraparound_age_datfrozenxid_seconds",
                         "Transactions since the oldest unfrozen one. Despite its name, this is a count."),
                   Gauge("pg_database_wraparound_age_datminmxid_seconds",
                         "Multixacts since the oldest one in use. Despite its name, this is a count.")}},
      {.collector = "stat_database",
       .statement = {"probe_stat_database",
                     "select datid, datname, numbackends, xact_commit, xact_rollback, blks_hit, blks_read,"
                     " blk_read_time, blk_write_time, tup_returned, tup_fetched, tup_inserted, tup_updated,"
                     " tup_deleted, temp_files, temp_bytes, deadlocks, conflicts," STATS_RESET
                     " from pg_stat_database where datid <> 0"},
       .labels = {"datid", "datname"},
       .metrics = {Gauge("pg_stat_database_numbackends", "Sessions in the database."),
                   Counter("pg_stat_database_xact_commit", "Committed transactions."),
                   Counter("pg_stat_database_xact_rollback", "Transactions that were rolled back."),
                   Counter("pg_stat_database_blks_hit", "Blocks that were found in shared buffers."),
                   Counter("pg_stat_database_blks_read", "Blocks that were read from the operating system."),
                   Counter("pg_stat_database_blk_read_time", "Milliseconds of reading blocks. Needs track_io_timing."),
                   Counter("pg_stat_database_blk_write_time", "Milliseconds of writing blocks. Needs track_io_timing."),
                   Counter("pg_stat_database_tup_returned", "Rows and index entries that scans read."),
                   Counter("pg_stat_database_tup_fetched", "Rows that were fetched through an index."),
                   Counter("pg_stat_database_tup_inserted", "Inserted rows."),
                   Counter("pg_stat_database_tup_updated", "Updated rows."),
                   Counter("pg_stat_database_tup_deleted", "Deleted rows."),
                   Counter("pg_stat_database_temp_files", "Temporary files that queries created."),
                   Counter("pg_stat_database_temp_bytes", "Bytes that queries wrote to temporary files."),
                   Counter("pg_stat_database_deadlocks", "Detected deadlocks."),
                   Counter("pg_stat_database_conflicts", "Queries that a standby cancelled to continue its replay."),
                   Counter("pg_stat_database_stats_reset", "When these counters were reset, or 0.")}},
      {.collector = "stat_database",
       .statement = {"probe_active_time",
                     "select datid, datname, active_time / 1000 from pg_stat_database where datid <> 0"},
       .labels = {"datid", "datname"},
       .metrics = {Counter("pg_stat_database_active_time_seconds_total", "Time that sessions spent in statements.")},
       .from_version = 140000},
      {.collector = "stat_database_conflicts",
       .statement = {"probe_conflicts",
                     "select datid, datname, confl_bufferpin, confl_deadlock, confl_lock,"
                     " confl_snapshot, confl_tablespace from pg_stat_database_conflicts"},
       .labels = {"datid", "datname"},
       .metrics = {Counter("pg_stat_database_conflicts_confl_bufferpin", "Replay conflicts with a pinned buffer."),
                   Counter("pg_stat_database_conflicts_confl_deadlock", "Replay conflicts that were deadlocks."),
                   Counter("pg_stat_database_conflicts_confl_lock", "Replay conflicts with a lock."),
                   Counter("pg_stat_database_conflicts_confl_snapshot", "Replay conflicts with an old snapshot."),
                   Counter("pg_stat_database_conflicts_confl_tablespace", "Replay conflicts with a tablespace.")},
       .has_server_label = true},
      {.collector = "stat_database_conflicts",
       .statement = {"probe_slot_conflicts",
                     "select datid, datname, confl_active_logicalslot from pg_stat_database_conflicts"},
       .labels = {"datid", "datname"},
       .metrics = {{"pg_stat_database_conflicts_confl_active_logicalslot", ProbeType::kUntyped,
                    "Replay conflicts with a logical slot."}},
       .from_version = 160000,
       .has_server_label = true},
  };
}

std::vector<StatisticsQuery> SessionQueries() {
  return {
      // Without pg_monitor, the server hides the state and type of other roles' sessions. They count all the same, with
      // an empty state, because the usual alerts on connections add up this metric.
      {.collector = "stat_activity",
       .statement = {"probe_activity",
                     "select d.datname,"
                     " coalesce(state, case when usename is not null and backend_type is null then '' end),"
                     " usename, application_name, backend_type, wait_event_type, wait_event, count(*),"
                     " case when count(state) > 0 then coalesce(extract(epoch from now() - min(xact_start)), 0) end"
                     " from pg_database as d left join pg_stat_activity on datid = d.oid and pid <> pg_backend_pid()"
                     " group by 1, 2, 3, 4, 5, 6, 7"},
       .labels = {"datname", "state", "usename", "application_name", "backend_type", "wait_event_type", "wait_event"},
       .metrics = {Gauge("pg_stat_activity_count", "Sessions with these labels."),
                   Gauge("pg_stat_activity_max_tx_duration", "Age of their oldest open transaction in seconds, or 0.")},
       .always_present = {"active", "idle", "idle in transaction", "idle in transaction (aborted)",
                          "fastpath function call", "disabled"}},
      {.collector = "locks",
       .statement = {"probe_locks",
                     "select datname, lower(mode), count(*)"
                     " from pg_database as d left join pg_locks on database = d.oid"
                     " and pid is distinct from pg_backend_pid() group by datname, mode"},
       .labels = {"datname", "mode"},
       .metrics = {Gauge("pg_locks_count", "Locks that are held or awaited in the database.")},
       .always_present = {"accesssharelock", "rowsharelock", "rowexclusivelock", "shareupdateexclusivelock",
                          "sharelock", "sharerowexclusivelock", "exclusivelock", "accessexclusivelock", "sireadlock"}},
  };
}

// Version 17 moved the checkpoints from pg_stat_bgwriter to pg_stat_checkpointer.
std::vector<StatisticsQuery> BufferQueries() {
  return {
      {.collector = "stat_bgwriter",
       .statement = {"probe_bgwriter",
                     "select buffers_alloc, buffers_clean, maxwritten_clean," STATS_RESET " from pg_stat_bgwriter"},
       .metrics = {Counter("pg_stat_bgwriter_buffers_alloc_total", "Shared buffers that were assigned to a block."),
                   Counter("pg_stat_bgwriter_buffers_clean_total", "Buffers that the background writer wrote."),
                   Counter("pg_stat_bgwriter_maxwritten_clean_total", "Rounds that reached bgwriter_lru_maxpages."),
                   Counter("pg_stat_bgwriter_stats_reset_total", "When these counters were reset, or 0.")}},
      {.collector = "stat_bgwriter",
       .statement = {"probe_bgwriter_checkpoints",
                     "select checkpoints_timed, checkpoints_req, checkpoint_write_time, checkpoint_sync_time,"
                     " buffers_checkpoint, buffers_backend, buffers_backend_fsync from pg_stat_bgwriter"},
       .metrics = {Counter("pg_stat_bgwriter_checkpoints_timed_total", "Checkpoints due to checkpoint_timeout."),
                   Counter("pg_stat_bgwriter_checkpoints_req_total", "Checkpoints due to max_wal_size or a command."),
                   Counter("pg_stat_bgwriter_checkpoint_write_time_total", "Milliseconds of checkpoint writes."),
                   Counter("pg_stat_bgwriter_checkpoint_sync_time_total", "Milliseconds of checkpoint fsyncs."),
                   Counter("pg_stat_bgwriter_buffers_checkpoint_total", "Buffers that checkpoints wrote."),
                   Counter("pg_stat_bgwriter_buffers_backend_total", "Buffers that sessions wrote themselves."),
                   Counter("pg_stat_bgwriter_buffers_backend_fsync_total", "Fsyncs that sessions ran themselves.")},
       .before_version = 170000},
      {.collector = "stat_checkpointer",
       .statement = {"probe_checkpointer",
                     "select num_timed, num_requested, restartpoints_timed, restartpoints_req, restartpoints_done,"
                     " write_time, sync_time, buffers_written," STATS_RESET " from pg_stat_checkpointer"},
       .metrics = {Counter("pg_stat_checkpointer_num_timed_total", "Checkpoints due to checkpoint_timeout."),
                   Counter("pg_stat_checkpointer_num_requested_total", "Checkpoints due to max_wal_size or a command."),
                   Counter("pg_stat_checkpointer_restartpoints_timed_total", "Restartpoints that were due by time."),
                   Counter("pg_stat_checkpointer_restartpoints_req_total", "Restartpoints due for another reason."),
                   Counter("pg_stat_checkpointer_restartpoints_done_total", "Completed restartpoints."),
                   Counter("pg_stat_checkpointer_write_time_total", "Milliseconds of the checkpointer's writes."),
                   Counter("pg_stat_checkpointer_sync_time_total", "Milliseconds of the checkpointer's fsyncs."),
                   Counter("pg_stat_checkpointer_buffers_written_total", "Buffers that the checkpointer wrote."),
                   Counter("pg_stat_checkpointer_stats_reset_total", "When these counters were reset, or 0.")},
       .from_version = 170000},
  };
}

std::vector<StatisticsQuery> WalQueries() {
  return {
      {.collector = "wal",
       .statement = {"probe_wal",
                     "select count(*), sum(size) from pg_ls_waldir()"
                     " where length(name) = 24 and ltrim(name, '0123456789ABCDEF') = ''"},
       .metrics = {Gauge("pg_wal_segments", "WAL files in pg_wal."),
                   Gauge("pg_wal_size_bytes", "Size of the WAL files in pg_wal.")},
       .lists_wal_files = true},
      {.collector = "stat_archiver",
       .statement = {"probe_archiver",
                     "select extract(epoch from now() - last_archived_time), archived_count,"
                     " failed_count from pg_stat_archiver"},
       .metrics = {Gauge("pg_stat_archiver_last_archive_age", "Seconds since a WAL file was last archived."),
                   Counter("pg_stat_archiver_archived_count", "Archived WAL files."),
                   Counter("pg_stat_archiver_failed_count", "Attempts to archive a WAL file that failed.")}},
      {.collector = "replication",
       .statement = {"probe_role", "select pg_is_in_recovery()::int"},
       .metrics = {Gauge("pg_replication_is_replica", "Whether the server is a standby.")}},
      {.collector = "replication",
       .statement = {"probe_replication",
                     "select replay_age, case when standby and behind then replay_age else 0 end"
                     " from (select pg_is_in_recovery() as standby,"
                     "   pg_last_wal_replay_lsn() is distinct from pg_last_wal_receive_lsn() as behind,"
                     "   greatest(date_part('epoch', now() - pg_last_xact_replay_timestamp()), 0) as replay_age) as r"},
       .metrics = {Gauge("pg_replication_last_replay_seconds", "Age of the last commit that was replayed, or 0."),
                   Gauge("pg_replication_lag_seconds",
                         "Age of the last commit that was replayed, or 0 if all received WAL is replayed.")}},
      {.collector = "stat_replication",
       .statement = {"probe_senders",
                     "select application_name, text(client_addr), state,"
                     " (select min(slot_name::text) from pg_replication_slots where active_pid = pid), pid,"
                     " lsn - '0/0', lsn - replay_lsn from pg_stat_replication," WAL_END},
       .labels = {"application_name", "client_addr", "state", "slot_name", "pid"},
       .metrics = {Gauge("pg_stat_replication_pg_current_wal_lsn_bytes", "The end of this server's WAL."),
                   Gauge("pg_stat_replication_pg_wal_lsn_diff", "Bytes of WAL that the standby has not replayed.")}},
  };
}

std::vector<StatisticsQuery> SlotQueries() {
  return {
      {.collector = "replication_slots",
       .statement = {"probe_slots",
                     "select slot_name, database, active::int, lsn - restart_lsn from pg_replication_slots," WAL_END},
       .labels = {"slot_name", "database"},
       .metrics = {Gauge("pg_replication_slots_active", "Whether a client streams from the slot."),
                   Gauge("pg_replication_slots_pg_wal_lsn_diff", "Bytes of WAL that the slot retains.")}},
      {.collector = "replication_slots",
       .statement = {"probe_slot_positions",
                     "select slot_name, slot_type, active::int, safe_wal_size, lsn - '0/0',"
                     " case when active then coalesce(confirmed_flush_lsn - '0/0', 0) end"
                     " from pg_replication_slots," WAL_END},
       .labels = {"slot_name", "slot_type"},
       .metrics = {Gauge("pg_replication_slots_slot_is_active", "Whether a client streams from the slot."),
                   Gauge("pg_replication_slots_safe_wal_size_bytes",
                         "WAL that may still be written before the slot is lost. Absent: no limit."),
                   Gauge("pg_replication_slots_slot_current_wal_lsn", "The end of this server's WAL."),
                   Gauge("pg_replication_slots_slot_confirmed_flush_lsn",
                         "The position that the client of an active slot has confirmed. 0 for a physical slot.")},
       .from_version = 130000},
      {.collector = "replication_slots",
       .statement = {"probe_slot_states",
                     "select slot_name, slot_type, wal_status, 1 from pg_replication_slots"
                     " where wal_status is not null"},
       .labels = {"slot_name", "slot_type", "wal_status"},
       .metrics = {Gauge("pg_replication_slots_wal_status", "Whether the slot's WAL still exists, in the labels.")},
       .from_version = 130000},
  };
}

// These and all below run only if the user asks for them.
std::vector<StatisticsQuery> OptionalServerQueries() {
  return {
      {.collector = "long_running_transactions",
       .statement = {"probe_transactions",
                     "select count(xact_start), coalesce(extract(epoch from clock_timestamp() - min(xact_start)), 0)"
                     " from pg_stat_activity where backend_type <> 'autovacuum worker'"
                     " and application_name <> 'sentinel_exporter' and pid <> pg_backend_pid()"
                     " and pg_catalog.clock_timestamp() - xact_start >= $long_transaction"},
       .metrics = {Gauge("pg_long_running_transactions",
                         "Open transactions above the threshold, by default of any age."),
                   Gauge("pg_long_running_transactions_oldest_timestamp_seconds",
                         "Age of the oldest of those, or 0. Despite its name, this is a duration.")}},
      {.collector = "process_idle",
       .statement = {"probe_idle",
                     "select state, application_name, bounds, array(select (select count(*) from unnest(ages) as age"
                     "   where age <= bound) from unnest(bounds) as bound), total, cardinality(ages)"
                     " from (select state, application_name, array_agg(age) as ages, sum(round(age)) as total"
                     "   from pg_stat_activity, extract(epoch from now() - state_change) as age"
                     "   where starts_with(state, 'idle') group by 1, 2) as idle,"
                     " cast('{1,2,5,15,30,60,90,120,300}' as int[]) as bounds"},
       .labels = {"state", "application_name"},
       .metrics = {{"pg_process_idle_seconds", ProbeType::kHistogram, "For how long the idle sessions have waited."}},
       .from_version = 110000},
      {.collector = "stat_activity_autovacuum",
       .statement = {"probe_autovacuum",
                     "select substring(query from '[.]([^.]*)'), extract(epoch from xact_start) from pg_stat_activity"
                     " where backend_type = 'autovacuum worker' and query <> ''"},
       .labels = {"relname"},
       .metrics = {Gauge("pg_stat_activity_autovacuum_timestamp_seconds", "When autovacuum began with the table.")}},
      // The rest of conninfo stays on the server.
      {.collector = "stat_wal_receiver",
       .statement = {"probe_receiver",
                     "select substring(conninfo from '(?:^| )host=''?([^ '']*)'), slot_name, status,"
                     " receive_start_lsn - '0/0', flushed_lsn - '0/0', latest_end_lsn - '0/0', receive_start_tli,"
                     " received_tli, date_part('epoch', last_msg_send_time), date_part('epoch', last_msg_receipt_time),"
                     " date_part('epoch', latest_end_time), substring(slot_name from '^repmgr_slot_([0-9]+)')"
                     " from pg_stat_wal_receiver"},
       .labels = {"upstream_host", "slot_name", "status"},
       .metrics = {Counter("pg_stat_wal_receiver_receive_start_lsn", "The position at which streaming began."),
                   Counter("pg_stat_wal_receiver_flushed_lsn",
                           "The position up to which WAL is on this server's disk."),
                   Counter("pg_stat_wal_receiver_latest_end_lsn", "The end of the sender's WAL, as last reported."),
                   Gauge("pg_stat_wal_receiver_receive_start_tli", "The timeline on which streaming began."),
                   Gauge("pg_stat_wal_receiver_received_tli", "The timeline that is being received."),
                   Counter("pg_stat_wal_receiver_last_msg_send_time", "When the sender sent its last message."),
                   Counter("pg_stat_wal_receiver_last_msg_receipt_time", "When that message arrived."),
                   Counter("pg_stat_wal_receiver_latest_end_time", "When the sender reported the end of its WAL."),
                   Gauge("pg_stat_wal_receiver_upstream_node", "The number in the name of a slot of repmgr.")},
       .from_version = 130000},
  };
}

// Only a session in its database knows the name of a table. The view's columns have changed, but not the function's.
#define VACUUMED_TABLE                                                                                  \
  "select datname, case when relid is null then 'unknown' when datname = pg_catalog.current_database()" \
  " then relid::regclass::text else relid::text end,"
#define VACUUMS " from pg_catalog.pg_stat_get_progress_info('VACUUM') join pg_catalog.pg_database as d on d.oid = datid"

std::vector<StatisticsQuery> OptionalDatabaseQueries() {
  return {
      {.collector = "stat_progress_vacuum",
       .statement = {"probe_vacuums",
                     VACUUMED_TABLE " coalesce(param2, 0), coalesce(param3, 0), coalesce(param4, 0),"
                                    " coalesce(param5, 0), coalesce(param6, 0), coalesce(param7, 0)" VACUUMS},
       .labels = {"datname", "relname"},
       .metrics = {Gauge("pg_stat_progress_vacuum_heap_blks", "Blocks of the table."),
                   Gauge("pg_stat_progress_vacuum_heap_blks_scanned", "Blocks that this VACUUM has read or skipped."),
                   Gauge("pg_stat_progress_vacuum_heap_blks_vacuumed", "Blocks that it has cleaned or skipped."),
                   Gauge("pg_stat_progress_vacuum_index_vacuums", "Its passes over the indexes."),
                   Gauge("pg_stat_progress_vacuum_max_dead_tuples",
                         "Dead rows that one pass can remove. From version 17 on, these are bytes."),
                   Gauge("pg_stat_progress_vacuum_num_dead_tuples",
                         "Dead rows that wait for the next pass. From version 17 on, these are bytes.")},
       .names_tables = true},
      {.collector = "stat_progress_vacuum",
       .statement = {"probe_vacuum_phases",
                     VACUUMED_TABLE " phase, (param1 is not distinct from number - 1)::int" VACUUMS
                                    ", pg_catalog.unnest(array['initializing', 'scanning heap', 'vacuuming indexes',"
                                    " 'vacuuming heap', 'cleaning up indexes', 'truncating heap',"
                                    " 'performing final cleanup']) with ordinality as phases(phase, number)"},
       .labels = {"datname", "relname", "phase"},
       .metrics = {Gauge("pg_stat_progress_vacuum_phase", "Whether the VACUUM is in this phase.")},
       .names_tables = true},
      {.collector = "statio_user_indexes",
       .statement = {"probe_indexes",
                     "select schemaname, relname, indexrelname, idx_blks_read, idx_blks_hit"
                     " from pg_catalog.pg_statio_user_indexes limit 100000"},
       .labels = {"schemaname", "relname", "indexrelname"},
       .metrics = {Counter("pg_statio_user_indexes_idx_blks_read_total", "Blocks of the index that were read."),
                   Counter("pg_statio_user_indexes_idx_blks_hit_total", "Blocks of the index that were cached.")},
       .needs_database = true},
      {.collector = "buffercache_summary",
       .statement = {"probe_buffers",
                     "select buffers_used, buffers_unused, buffers_dirty, buffers_pinned, coalesce(usagecount_avg, 0)"
                     " from pg_buffercache_summary()"},
       .metrics = {Gauge("pg_buffercache_summary_buffers_used", "Shared buffers that hold a block."),
                   Gauge("pg_buffercache_summary_buffers_unused", "Shared buffers that are free."),
                   Gauge("pg_buffercache_summary_buffers_dirty", "Shared buffers with changes that are not written."),
                   Gauge("pg_buffercache_summary_buffers_pinned", "Shared buffers that a process is using."),
                   Gauge("pg_buffercache_summary_usagecount_avg", "The mean usage count of those that hold a block.")},
       .from_version = 160000,
       .needs_database = true},
  };
}

// The statements that have taken the most time. postgres_exporter never serves the cheapest tenth.
#define SLOWEST_STATEMENTS(WITH_TEXTS)                                                     \
  " from (select *, pg_catalog.percent_rank() over (order by total_exec_time) as standing" \
  "   from pg_stat_statements(" WITH_TEXTS                                                 \
  ")) as s join pg_catalog.pg_database as d on d.oid = dbid"                               \
  " where standing > 0.1 and datname <> all ($skipped_databases)"                          \
  " and pg_catalog.pg_get_userbyid(userid) <> all ($skipped_users) order by total_exec_time desc limit $limit"
// Without pg_monitor, the server hides the IDs of other roles' statements.
#define STATEMENT_ID " coalesce(queryid::text, 'unknown') as id,"
#define STATEMENT_COUNTERS \
  "select pg_catalog.pg_get_userbyid(userid), datname," STATEMENT_ID " calls, rows, total_exec_time / 1000,"
// A password may be in a comment or a literal. The server replaces the literals of a query, except just after it has
// discarded that query's entry, so the text ends at the first quote. It keeps those of a utility statement such as
// ALTER ROLE or SELECT INTO, so only the first word remains. A comment that is nested or cut off ends the text, too.
#define COMMENT_PATTERN R"(/\*((?!\*/|/\*).)*\*/|--[^\n\r]*(?![^\n\r]))"
#define STATEMENT_BODY " pg_catalog.regexp_replace(beginning, $$^(\\s|" COMMENT_PATTERN ")*$$, '') as body"
#define WITHOUT_LITERALS                                                                                          \
  R"(case when body ~* $$^[\s(]*(select\M(?!.*\minto\M)|(insert|update|delete|merge|with|values|table)\M)$$)"     \
  R"( then pg_catalog.split_part(pg_catalog.regexp_replace(pg_catalog.regexp_replace(body, $$('|\$\D).*$$, ''),)" \
  R"( $$\s*()" COMMENT_PATTERN R"()\s*$$, ' ', 'g'), '/*', 1) else substring(body from '^[A-Za-z]+') end)"

std::vector<StatisticsQuery> StatementQueries() {
  const auto counters = [](const char* text, int from_version, int before_version) -> StatisticsQuery {
    return {.collector = "stat_statements",
            .statement = {"probe_statements", text},
            .labels = {"user", "datname", "queryid"},
            .metrics = {Counter("pg_stat_statements_calls_total", "Runs of the statement."),
                        Counter("pg_stat_statements_rows_total", "Rows that they returned or changed."),
                        Counter("pg_stat_statements_seconds_total", "Time that they took."),
                        Counter("pg_stat_statements_block_read_seconds_total",
                                "Time that they waited for reads. Needs track_io_timing."),
                        Counter("pg_stat_statements_block_write_seconds_total",
                                "Time that they waited for writes. Needs track_io_timing.")},
            .from_version = from_version,
            .before_version = before_version,
            .needs_database = true};
  };
  return {
      counters(STATEMENT_COUNTERS " blk_read_time / 1000, blk_write_time / 1000" SLOWEST_STATEMENTS("false"), 130000,
               170000),
      counters(STATEMENT_COUNTERS
               " shared_blk_read_time / 1000, shared_blk_write_time / 1000" SLOWEST_STATEMENTS("false"),
               170000, 0),
      {.collector = "stat_statements",
       .statement = {"probe_statement_texts",
                     "select distinct on (id) id, coalesce(pg_catalog.left(" WITHOUT_LITERALS
                     ", $text_length), 'unknown'), 1"
                     " from (select" STATEMENT_ID " pg_catalog.left(query, $text_length + 4000) as beginning,"
                     " total_exec_time" SLOWEST_STATEMENTS("true") ") as slowest," STATEMENT_BODY
                                                                   " order by id, total_exec_time desc"},
       .labels = {"queryid", "query"},
       .metrics = {Counter("pg_stat_statements_query_id", "The beginning of the statement's text, in the labels.")},
       .from_version = 130000,
       .needs_database = true,
       .shows_texts = true},
  };
}

#undef WITHOUT_LITERALS
#undef STATEMENT_BODY
#undef COMMENT_PATTERN
#undef STATEMENT_COUNTERS
#undef STATEMENT_ID
#undef SLOWEST_STATEMENTS
#undef VACUUMS
#undef VACUUMED_TABLE
#undef STATS_RESET
#undef WAL_END

}  // namespace

std::vector<const StatisticsQuery*> StatisticsQueries(int version) {
  static const auto* const kTopics = new std::vector<std::vector<StatisticsQuery>>{
      ServerQueries(), DatabaseQueries(),       SessionQueries(),          BufferQueries(),   WalQueries(),
      SlotQueries(),   OptionalServerQueries(), OptionalDatabaseQueries(), StatementQueries()};
  std::vector<const StatisticsQuery*> queries;
  for (const auto& topic : *kTopics) {
    for (const StatisticsQuery& query : topic) {
      const bool removed = query.before_version != 0 && (version == 0 || version >= query.before_version);
      if (version >= query.from_version && !removed) queries.push_back(&query);
    }
  }
  return queries;
}
