#include "exporters/postgres-ha/eyes/show_details.h"

#include "common/metric_table.h"
#include "exporters/postgres-ha/eyes/show_sessions.h"

namespace {

const Metric kSynchronousCommit("postgres_ha_synchronous_commit_info", Type::kInfo,
                                "The settings that decide what a commit waits for.",
                                "synchronous_commit", "synchronous_standby_names", "fsync",
                                "wal_level");
const Metric kSenderState("postgres_ha_replication_sender_state", Type::kStateSet,
                          "State of the WAL sender to the standby.", "standby", "state");
const Metric kSyncState("postgres_ha_replication_sync_state", Type::kStateSet,
                        "Whether commits wait for the standby.", "standby", "state");
const Metric kSenderLag("postgres_ha_replication_sender_lag_bytes", Type::kGauge,
                        "WAL that has not yet been sent to the standby, or that the standby has not yet written, "
                        "flushed or replayed. Standbys with the same name are distinguished by their slot or address.",
                        "standby", "stage");
const Metric kSenderReply("postgres_ha_replication_reply_timestamp_seconds", Type::kGauge,
                          "When the standby last reported.", "standby");
const Metric kReceiverState("postgres_ha_replication_receiver_streaming", Type::kGauge,
                            "Whether this standby's receiver is streaming.");
const Metric kReceiverMessage("postgres_ha_replication_receiver_last_message_timestamp_seconds",
                              Type::kGauge, "When this standby last received a message from its upstream.");
const Metric kSlotCount("postgres_ha_slots", Type::kGauge,
                        "Replication slots of the server. If there are more than 50, the other series cover those that "
                        "retain the most WAL.");
const Metric kWraparoundUsed("postgres_ha_wraparound_used_ratio", Type::kGauge,
                             "The share of the transaction or multixact IDs that the oldest database has used since "
                             "VACUUM last froze it. Writes stop just before 1. Only a primary has it.",
                             "kind");
const Metric kWraparoundVacuum("postgres_ha_wraparound_vacuum_ratio", Type::kGauge,
                               "The share of these IDs at which the server forces a VACUUM "
                               "(autovacuum_freeze_max_age, autovacuum_multixact_freeze_max_age).",
                               "kind");

// The value of a metric that copies one column. NULL yields no sample.
auto NumberIn(std::size_t column) {
  return [column](const Row& row) { return ToNumber(row.at(column)); };
}
auto FlagIn(std::size_t column) {
  return [column](const Row& row) { return row.at(column) ? std::optional<double>(row[column] == "t") : std::nullopt; };
}

const MetricTable<Row> kSettingColumns({}, {
    {"postgres_ha_max_connections", Type::kGauge, "The server's max_connections.", NumberIn(0)},
    {"postgres_ha_reserved_connections", Type::kGauge,
     "How many of max_connections are reserved for superusers, and for roles with pg_use_reserved_connections.",
     NumberIn(1)},
    {"postgres_ha_wal_keep_bytes", Type::kGauge,
     "How much WAL is kept for standbys without a slot (wal_keep_size).", NumberIn(6)},
    {"postgres_ha_slot_wal_keep_limit_bytes", Type::kGauge,
     "How much WAL a slot may retain (max_slot_wal_keep_size). Absent if there is no limit.", NumberIn(7)},
    {"postgres_ha_archiver_enabled", Type::kGauge, "Whether the server archives its WAL.", FlagIn(8)},
    {"postgres_ha_replay_paused", Type::kGauge, "Whether replay on this standby has been paused.", FlagIn(9)},
    {"postgres_ha_oldest_prepared_transaction_start_timestamp_seconds", Type::kGauge,
     "When the oldest transaction that waits for COMMIT PREPARED was prepared. Absent if none waits.", NumberIn(11)},
    {"postgres_ha_replay_delay_seconds", Type::kGauge,
     "How long this standby waits before it replays a commit (recovery_min_apply_delay).", NumberIn(12)},
});

const MetricTable<Row> kArchiverColumns({}, {
    {"postgres_ha_archiver_archived_total", Type::kCounter,
     "WAL files archived since the server's statistics were reset.", NumberIn(0)},
    {"postgres_ha_archiver_failed_total", Type::kCounter, "Attempts to archive a WAL file that failed.", NumberIn(1)},
    {"postgres_ha_archiver_last_success_timestamp_seconds", Type::kGauge,
     "When a WAL file was last archived.", NumberIn(2)},
    {"postgres_ha_archiver_last_failure_timestamp_seconds", Type::kGauge, "When archiving last failed.", NumberIn(3)},
});

const MetricTable<Row> kArchiveStatusColumns({}, {
    {"postgres_ha_archiver_waiting_files", Type::kGauge,
     "WAL files that are complete and not archived yet. Requires PostgreSQL 12 or later.", NumberIn(0)},
    {"postgres_ha_archiver_waiting_seconds", Type::kGauge,
     "How long the oldest WAL file has waited to be archived, or 0 if none waits. It also grows while "
     "archive_command hangs, which the server does not count as a failure.",
     [](auto& row) { return ToNumber(row.at(1)).value_or(0); }},
});

const MetricTable<Row, 1> kSlotColumns({"slot"}, {
    {"postgres_ha_slot_active", Type::kGauge,
     "Whether a client is streaming from the slot. Absent on standbys: Patroni keeps copies there.", FlagIn(1)},
    {"postgres_ha_slot_retained_bytes", Type::kGauge, "WAL that the slot retains.", NumberIn(2)},
    {"postgres_ha_slot_safe_bytes", Type::kGauge,
     "WAL that may still be written before the slot is lost. Absent if there is no limit.", NumberIn(3)},
    {"postgres_ha_slot_lost", Type::kGauge,
     "Whether the slot has become unusable: WAL that it needs was removed, or the server invalidated it for another "
     "reason.", FlagIn(4)},
});

// Group 1: settings and what else every role may read.
constexpr Statement kSettings = {
    "settings",
    "select current_setting('max_connections')::int,"
    // The second one is there from 16 on.
    " current_setting('superuser_reserved_connections')::int"
    "   + coalesce(current_setting('reserved_connections', true)::int, 0),"
    " current_setting('synchronous_commit'), current_setting('synchronous_standby_names'),"
    " current_setting('fsync'), current_setting('wal_level'),"
    " pg_size_bytes(current_setting('wal_keep_size')),"
    " case current_setting('max_slot_wal_keep_size') when '-1' then null"
    "   else pg_size_bytes(current_setting('max_slot_wal_keep_size')) end,"
    " current_setting('archive_mode') <> 'off',"
    " case when pg_is_in_recovery() then pg_is_wal_replay_paused() end,"
    " pg_has_role(current_user, 'pg_monitor', 'usage'),"
    " (select extract(epoch from min(prepared)) from pg_prepared_xacts),"
    " case when pg_is_in_recovery() then"
    "   extract(epoch from current_setting('recovery_min_apply_delay', true)::interval) end,"
    " concat(current_setting('recovery_target', true), current_setting('recovery_target_lsn', true),"
    "   current_setting('recovery_target_name', true), current_setting('recovery_target_time', true),"
    "   current_setting('recovery_target_xid', true)) <> ''"};
// Group 2: views. Other sessions' columns are null without pg_monitor.
// Asked as a text, because servers before version 12 have no such function, and would log an error each time.
constexpr Statement kArchiveStatus = {
    "archive_status",
    "select substring(told from '<files>([0-9]+)'), substring(told from '<oldest>([0-9.]+)') from (select"
    " case when has_function_privilege(to_regprocedure('pg_catalog.pg_ls_archive_statusdir()')::oid, 'execute') then"
    "   query_to_xml('select count(*) as files,"
    "     greatest(0, extract(epoch from clock_timestamp() - min(modification))) as oldest"
    "     from pg_catalog.pg_ls_archive_statusdir() where name like ''%.ready'' and true', false, true, '')::text"
    " end as told offset 0) as status"};
constexpr Statement kArchiver = {"archiver",
                                 "select archived_count, failed_count,"
                                 " extract(epoch from last_archived_time),"
                                 " extract(epoch from last_failed_time) from pg_stat_archiver"};
constexpr Statement kReceiver = {"receiver",
                                 "select status = 'streaming',"
                                 " extract(epoch from last_msg_receipt_time)"
                                 " from pg_stat_wal_receiver"};
// Two senders of one name are two standbys ("walreceiver" is the default), or one that came back: then the
// newest counts.
constexpr Statement kReplication = {
    "replication",
    "select case when min(peer) over same = max(peer) over same then application_name"
    "   else application_name || ' ' || peer end, state, sync_state,"
    " here - sent_lsn, here - write_lsn, here - flush_lsn, here - replay_lsn,"
    " extract(epoch from reply_time)"
    " from (select r.*, coalesce(slot_name::text, host(r.client_addr), 'socket') as peer"
    "   from pg_stat_replication as r left join pg_replication_slots on active_pid = r.pid"
    "   where state <> 'backup') as senders, (select case when pg_is_in_recovery()"
    "   then pg_last_wal_receive_lsn() else pg_current_wal_lsn() end as here offset 0) as own"
    " window same as (partition by application_name) order by 1, backend_start desc limit 50"};
// Those that hold back most come first. One that never reserved WAL has no limit to reach.
constexpr Statement kSlots = {
    "slots",
    "select slot_name, active, pg_current_wal_lsn() - restart_lsn,"
    " case when restart_lsn is not null then safe_wal_size end, wal_status = 'lost', count(*) over ()"
    " from pg_replication_slots where not temporary order by restart_lsn, 1 limit 50"};
// A standby has slots of its own: of standbys behind it, and from version 16 on of logical readers. What else
// the view says there is about Patroni's copies, or reckoned from a position that a standby has not.
constexpr Statement kStandbySlots = {
    "standby_slots",
    "select slot_name, null, greatest(pg_last_wal_receive_lsn(), pg_last_wal_replay_lsn()) - restart_lsn,"
    " null, null, count(*) over ()"
    " from pg_replication_slots where not temporary order by restart_lsn, 1 limit 50"};
// The server ignores a database whose DROP was interrupted, which has the connection limit -2.
constexpr Statement kWraparound = {
    "wraparound",
    "select max(age(datfrozenxid)), current_setting('autovacuum_freeze_max_age'),"
    " max(mxid_age(datminmxid)), current_setting('autovacuum_multixact_freeze_max_age')"
    " from pg_database where datconnlimit <> -2"};

constexpr double kUsableIds = 0x1p31;

using Field = std::optional<std::string>;

void AddIf(const Metric<0>& metric, const Field& field, Samples& out) {
  if (auto number = ToNumber(field)) out.Add(metric, *number);
}

void ShowSettings(const Row& row, Samples& out) {
  kSettingColumns.Add(out, {}, row);
  out.Add(kSynchronousCommit,
          {row[2].value_or(""), row[3].value_or(""), row[4].value_or(""), row[5].value_or("")}, 1);
}

void ShowReplication(const Rows& rows, Samples& out) {
  constexpr std::string_view kStages[] = {"sent", "write", "flush", "replay"};
  std::string previous;
  for (auto& row : rows.rows) {
    std::string standby = row[0].value_or("");
    if (standby == previous) continue;
    previous = standby;
    out.AddState(kSenderState, {standby, ""}, {"startup", "catchup", "streaming", "stopping"},
                 row[1].value_or(""));
    out.AddState(kSyncState, {standby, ""}, {"async", "potential", "sync", "quorum"},
                 row[2].value_or(""));
    for (std::size_t stage = 0; stage < 4; ++stage)
      if (auto bytes = ToNumber(row[3 + stage]))
        out.Add(kSenderLag, {standby, kStages[stage]}, *bytes);
    if (auto reply = ToNumber(row[7])) out.Add(kSenderReply, {standby}, *reply);
  }
}

void ShowSlots(const Rows& rows, Samples& out) {
  if (rows.rows.empty()) out.Add(kSlotCount, 0);
  else AddIf(kSlotCount, rows.rows[0][5], out);
  for (auto& row : rows.rows) kSlotColumns.Add(out, {row[0].value_or("")}, row);
}

void ShowWraparound(const Row& row, Samples& out) {
  auto add = [&](const Metric<1>& metric, std::string_view kind, const Field& ids) {
    if (auto count = ToNumber(ids)) out.Add(metric, {kind}, *count / kUsableIds);
  };
  add(kWraparoundUsed, "transaction", row[0]);
  add(kWraparoundVacuum, "transaction", row[1]);
  add(kWraparoundUsed, "multixact", row[2]);
  add(kWraparoundVacuum, "multixact", row[3]);
}

void ShowReceiver(const Rows& rows, Samples& out) {
  if (!rows.rows.empty() && !rows.rows[0][0]) return;  // The server hides it.
  bool streaming = !rows.rows.empty() && rows.rows[0][0] == "t";
  out.Add(kReceiverState, streaming);
  if (!rows.rows.empty()) AddIf(kReceiverMessage, rows.rows[0][1], out);
}

}  // namespace

StatementGroups DetailStatements(bool standby) {
  if (standby) return {{kSettings}, {SessionsStatement(), kArchiver, kReplication, kStandbySlots, kReceiver}};
  return {{kSettings}, {SessionsStatement(), kArchiver, kReplication, kSlots}, {kArchiveStatus}, {kWraparound}};
}

absl::Status ShowDetails(const Responses& answers, bool standby, Samples& out) {
  absl::Status first_error;
  auto rows = [&](std::size_t i, std::size_t columns) -> const Rows* {
    auto& answer = answers.at(i);
    if (answer.ok() && (answer->rows.empty() || answer->rows[0].size() == columns)) return &*answer;
    first_error.Update(answer.ok() ? absl::DataLossError("details of an unexpected shape")
                                   : answer.status());
    return nullptr;
  };
  auto* settings = rows(0, 14);
  bool monitor = settings && settings->rows.size() == 1 && settings->rows[0][10] == "t";
  if (settings && settings->rows.size() == 1) ShowSettings(settings->rows[0], out);
  auto* sessions = rows(1, 4);
  auto* archiver = rows(2, 4);
  if (archiver && archiver->rows.size() == 1) kArchiverColumns.Add(out, {}, archiver->rows[0]);
  auto* replication = rows(3, 8);
  if (auto* slots = rows(4, 6)) ShowSlots(*slots, out);
  auto* receiver = standby ? rows(5, 2) : nullptr;
  if (auto* waiting = standby ? nullptr : rows(5, 2); waiting && waiting->rows.size() == 1 && waiting->rows[0][0])
    kArchiveStatusColumns.Add(out, {}, waiting->rows[0]);
  if (auto* ages = standby ? nullptr : rows(6, 4); ages && ages->rows.size() == 1) ShowWraparound(ages->rows[0], out);
  if (!monitor) return first_error;  // The verdict reports what is hidden.
  if (sessions) ShowSessions(*sessions, out);
  if (replication) ShowReplication(*replication, out);
  if (receiver) ShowReceiver(*receiver, out);
  return first_error;
}

ServerHealth ReadHealth(const Responses& answers, bool standby) {
  auto rows = [&](std::size_t i, std::size_t columns) {
    auto& answer = answers.at(i);
    const bool usable = answer.ok() && !answer->rows.empty() && answer->rows[0].size() == columns;
    return usable ? answer->rows : std::vector<Row>();
  };
  ServerHealth health;
  health.lacks_sessions = rows(0, 14).empty() || rows(1, 4).empty();
  bool archives = false;
  double sessions = 0;
  auto add_transaction = [&oldest = health.oldest_transaction_unix_seconds](const Field& start) {
    if (auto seconds = ToNumber(start)) oldest = std::min(*seconds, oldest.value_or(*seconds));
  };
  for (auto& group : rows(1, 4)) {
    sessions += ToNumber(group[2]).value_or(0);
    health.has_clients |= group[1] != "sentinel_exporter" && !group[1].value_or("").starts_with("Patroni");
    if (const std::string name = group[1].value_or(""); !name.empty() && name != "other")
      health.application_sessions[name] += ToNumber(group[2]).value_or(0);
    add_transaction(group[3]);
  }
  for (auto& ages : standby ? std::vector<Row>() : rows(6, 4))
    for (std::size_t column : {0, 2}) {
      const double age = ToNumber(ages[column]).value_or(0), forced = ToNumber(ages[column + 1]).value_or(0);
      health.wraparound_ratio = std::max(health.wraparound_ratio, (age - forced) / (kUsableIds - forced));
    }
  for (auto& settings : rows(0, 14)) {
    archives = !standby && settings[8] == "t";
    health.lacks_pg_monitor = settings[10] == "f";
    health.replay_paused = settings[9] == "t";
    health.has_recovery_target = settings[13] == "t";
    const double available = ToNumber(settings[0]).value_or(0) - ToNumber(settings[1]).value_or(0);
    if (available > 0 && !health.lacks_pg_monitor) health.connections_ratio = sessions / available;
    add_transaction(settings[11]);
  }
  for (auto& slot : rows(4, 6))
    health.slots.push_back({slot[0].value_or(""), ToNumber(slot[2]).value_or(0), slot[4] == "t", ToNumber(slot[3])});
  if (!archives) return health;
  for (auto& archiver : rows(2, 4)) {
    health.archived_unix_seconds = ToNumber(archiver[2]);
    health.archiving_fails = ToNumber(archiver[3]) > health.archived_unix_seconds;
  }
  for (auto& waiting : rows(5, 2)) health.archive_wait_seconds = ToNumber(waiting[1]).value_or(0);
  return health;
}
