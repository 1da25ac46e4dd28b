#include "exporters/postgres-ha/eyes/session.h"

#include <cmath>
#include <utility>

#include "common/net/lookup.h"
#include "common/net/net.h"
#include "exporters/postgres-ha/eyes/database_access.h"
#include "exporters/postgres-ha/verdict/members/members.h"

namespace {

// What cannot change while the server's postmaster lives, and so while our session does.
constexpr Statement kIdentity = {"identity",
                                 "select system_identifier,"
                                 " extract(epoch from pg_postmaster_start_time()),"
                                 " current_setting('server_version_num'),"
                                 " concat_ws(' ', current_setting('max_connections'),"
                                 "   current_setting('max_worker_processes'), current_setting('max_wal_senders'),"
                                 "   current_setting('max_prepared_transactions'),"
                                 "   current_setting('max_locks_per_transaction')),"
                                 " host(inet_client_addr()), current_database()"
                                 " from pg_control_system()"};

// One text for primary and standby. The timeline of a primary is in the name of its WAL file, that of
// a standby in its receiver (pg_monitor); pg_control_checkpoint is late by up to minutes, but the best
// there is for a role without rights.
// A setting that somebody gave our role, our database or this session alone says nothing about the
// server: its source tells, and pg_settings, which is dear, is read only where it matters. The test login judges the
// setting of the configured database.
#define OWN_SOURCES "('database', 'user', 'database user', 'client', 'session')"
constexpr Statement kWatch = {
    "watch",
    "select r, case when current_setting('default_transaction_read_only') = 'on' then"
    "   (select case when source = 'database' then source when source in " OWN_SOURCES " then 'f' else 't' end"
    "     from pg_catalog.pg_settings where name = 'default_transaction_read_only') end,"
    " case when r then pg_last_wal_replay_lsn() else pg_current_wal_lsn() end - '0/0'::pg_lsn,"
    " case when r then pg_last_wal_receive_lsn() - '0/0'::pg_lsn end,"
    " case when r then null else pg_walfile_name(pg_current_wal_lsn()) end,"
    " case when r then coalesce((select received_tli from pg_stat_wal_receiver),"
    "   (select timeline_id from pg_control_checkpoint())) end,"
    " case when r then (select received_tli from pg_stat_wal_receiver) end,"
    " extract(epoch from pg_last_xact_replay_timestamp()),"
    " extract(epoch from clock_timestamp()),"
    // Commits wait for more synchronous standbys than stream. Senders that we may not see have no state. The function
    // below the view reads no catalog, so that nobody's lock stops this look.
    " case when not r and current_setting('synchronous_standby_names') <> '' then"
    "   (select case when count(*) filter (where sync_state in ('sync', 'quorum')) <"
    "       coalesce(substring(current_setting('synchronous_standby_names')"
    "         from '(?i)^ *(?:first|any)? *([0-9]+) *[(]')::int, 1) and count(*) = count(sync_state)"
    "     then (select setting not in ('off', 'local') or source in " OWN_SOURCES
    "       from pg_catalog.pg_settings where name = 'synchronous_commit') end"
    "     from pg_catalog.pg_stat_get_wal_senders()) end,"
    // By the names that servers before 13 have, too.
    " case when not r then txid_snapshot_xmax(txid_current_snapshot()) end,"
    // Before its transaction IDs wrap around a server gives out no more: 3 million of them are left, and
    // one million before version 14. The control file is as old as the last checkpoint: only where it says so the
    // catalog is read, as a text, which locks nothing before.
    // The result is null while more than 140 million are left.
    " case when not r then (select case when age(oldest_xid) >= few then"
    "   substring(query_to_xml('select max(age(datfrozenxid)) as old from pg_catalog.pg_database',"
    "     false, true, '')::text from '<old>([0-9]+)')::bigint >= few"
    "   when age(oldest_xid) >= 2000000000 then false end from pg_control_checkpoint()) end,"
    // Fed from an archive alone. Who may not read the settings sees none.
    " case when r and (select pid from pg_stat_wal_receiver) is null then"
    "   (select count(*) = 2 from pg_catalog.pg_settings"
    "     where (name, setting <> '') in (('restore_command', true), ('primary_conninfo', false))) end,"
    " case when r then extract(epoch from current_setting('recovery_min_apply_delay', true)::interval) end,"
    " current_setting('synchronous_standby_names')"
    " from (select pg_is_in_recovery() as r,"
    "   case when current_setting('server_version_num')::int < 140000 then 2146483640 else 2144483640 end as few"
    "   offset 0) as role"};
#undef OWN_SOURCES

// The server sets up every subquery of kWatch at each poll, whether or not it runs, and that is half of a poll's cost.
// These two return the same row for the usual primary and the usual standby, and no row for any other server.
constexpr Statement kWatchPrimary = {
    "watch_primary",
    "select false, null, pg_current_wal_lsn() - '0/0'::pg_lsn, null, pg_walfile_name(pg_current_wal_lsn()), null, null,"
    " extract(epoch from pg_last_xact_replay_timestamp()), extract(epoch from clock_timestamp()), null,"
    " txid_snapshot_xmax(txid_current_snapshot()), null, null, null, ''"
    " where not pg_is_in_recovery() and current_setting('default_transaction_read_only') = 'off'"
    " and current_setting('synchronous_standby_names') = ''"};
constexpr Statement kWatchStandby = {
    "watch_standby",
    "select true, null, pg_last_wal_replay_lsn() - '0/0'::pg_lsn, pg_last_wal_receive_lsn() - '0/0'::pg_lsn, null,"
    " received_tli, received_tli, extract(epoch from pg_last_xact_replay_timestamp()),"
    " extract(epoch from clock_timestamp()), null, null, null, null,"
    " extract(epoch from current_setting('recovery_min_apply_delay', true)::interval),"
    " current_setting('synchronous_standby_names') from pg_catalog.pg_stat_get_wal_receiver()"
    " where pg_is_in_recovery() and received_tli is not null"
    " and current_setting('default_transaction_read_only') = 'off'"};
// Only kWatch notices that the transaction IDs run out. No server uses 140 million of them in this time.
constexpr Duration kWholeWatchInterval = std::chrono::seconds(15);

// Returns the short statement that applies to the server which returned this row, or null.
const Statement* ShortWatchFor(const Row& row, const SqlLook& look) {
  if (look.defaults_to_read_only) return nullptr;
  if (look.in_recovery) return look.receiving_timeline ? &kWatchStandby : nullptr;
  const bool nears_wraparound = row.at(11).has_value();
  return nears_wraparound || !look.synchronous_standby_names.empty() ? nullptr : &kWatchPrimary;
}

constexpr Statement kRole = {"role",
                             "select pg_catalog.pg_is_in_recovery(), extract(epoch from pg_postmaster_start_time()),"
                             " current_setting('default_transaction_read_only'), current_database()"};

// The start of the postmaster tells the servers behind one address apart.
std::string ProcessOf(double start_unix_seconds) {
  return start_unix_seconds > 0 ? std::to_string(std::llround(1e6 * start_unix_seconds)) : "";
}

// A commit that waits for a synchronous standby keeps its session even after the client has disconnected.
constexpr Statement kEndHeartbeats = {
    "end_heartbeats",
    "select pg_terminate_backend(pid) from pg_catalog.pg_stat_activity where usename = session_user"
    " and wait_event = 'SyncRep' and strpos(query, 'select pg_logical_emit_message(true, ''sentinel'',') = 1"};

// DROP DATABASE, RENAME and SET TABLESPACE take the first of these locks, and the use as a template the second.
constexpr Statement kDatabaseLock = {
    "database_lock",
    "select exists (select from pg_catalog.pg_lock_status() where classid = 'pg_catalog.pg_database'::regclass"
    " and objid = (select datid from pg_catalog.pg_stat_get_activity(pg_catalog.pg_backend_pid()))"
    " and locktype = 'object' and mode in ('AccessExclusiveLock', 'ShareLock') and granted)"};
// Logins wait until such a command has ended, which takes a checkpoint or a copy. A server that has frozen looks the same.
constexpr Duration kLongestDatabaseLock = std::chrono::seconds(30);

// The first eight hexadecimal digits of a WAL file's name are its timeline.
std::optional<int> TimelineOf(const std::optional<std::string>& wal_file) {
  if (!wal_file || wal_file->size() != 24) return std::nullopt;
  return static_cast<int>(std::strtoul(wal_file->substr(0, 8).c_str(), nullptr, 16));
}

std::optional<int> ToInt(const std::optional<std::string>& field) {
  auto number = ToInteger(field);
  return number ? std::optional<int>(static_cast<int>(*number)) : std::nullopt;
}

absl::StatusOr<Row> OneRow(const absl::StatusOr<Rows>& rows, std::size_t columns) {
  if (!rows.ok()) return rows.status();
  if (rows->rows.size() != 1 || rows->rows[0].size() != columns)
    return absl::DataLossError("a result of an unexpected shape");
  return rows->rows[0];
}

}  // namespace

Session::Session(ConnectionOptions options, Duration give_up_pending, bool is_route)
    : connection_(options, give_up_pending),
      renewal_(std::move(options), is_route),
      is_route_(is_route),
      database_at_server_(connection_.configured_database()) {}

absl::StatusOr<Row> Session::AskOneRow(const Statement& statement, std::size_t columns, const Deadline& deadline) {
  const auto responses = connection_.Run({{statement}}, deadline);
  return OneRow(responses.ok() ? responses->front() : responses.status(), columns);
}

// The configured database may override the server's setting, which a session elsewhere or an older one does not show.
absl::Status Session::ApplyExemption(const Deadline& deadline, SqlLook& look) {
  if (!look.read_only || look.in_recovery) return absl::OkStatus();
  const auto is_on = AskForReadOnlyDefault(connection_, database_at_server_, deadline);
  if (connection_.answer() != Answer::kAnswered) return is_on.status();
  if (is_on.ok()) is_exempt_ = *is_on == false;
  look.read_only = !is_exempt_;
  if (is_exempt_) return absl::OkStatus();
  const auto role = AskForExemptRole(connection_, database_at_server_, deadline);
  if (connection_.answer() != Answer::kAnswered) return role.status();
  look.exempt_role = exempt_role_ = role.value_or(exempt_role_);
  return absl::OkStatus();
}

void Session::Identify(const Row& row) {
  if (ToNumber(row[1]) != start_unix_seconds_) clock_.Forget();
  system_identifier_ = row[0].value_or("");
  start_unix_seconds_ = ToNumber(row[1]).value_or(0);
  version_ = ToInt(row[2]).value_or(0);
  limits_ = ToIntegers(row[3].value_or(""));
  client_address_ = row[4].value_or("");
  if (!connection_.uses_fallback()) database_at_server_ = row[5].value_or("");
  identified_ = connection_.sessions();
  identified_at_ = asked_at_;
  locked_since_.reset();
  // A pooler may send the clients' database elsewhere than the fallback.
  if (!connection_.stands_in()) NoteNewSession(connection_.Where(), ProcessOf(start_unix_seconds_));
}

Move Session::MoveFrom(double start_unix_seconds) const {
  return MoveAwayFrom(connection_.Where(), ProcessOf(start_unix_seconds));
}

absl::Status Session::Resume(const Deadline& deadline) {
  asked_at_ = Clock::now();
  const bool is_kept = connection_.open() && identified_ == connection_.sessions();
  if (is_kept && HasMoved(connection_.host(), connection_.Where(), ProcessOf(start_unix_seconds_), connection_.fd())) {
    connection_.Close();
    connection_.UseFallback(false);
  }
  if (connection_.open()) {
    auto listened = connection_.Listen();
    if (!listened.ok()) return listened;
  }
  auto opened = connection_.Open(deadline);
  if (!opened.ok()) return opened;
  return Clock::now() < not_before_ ? refusal_ : absl::OkStatus();
}

absl::StatusOr<Responses> Session::AskRole(StatementGroups groups, const Deadline& deadline, SqlLook& look) {
  if (auto resumed = Resume(deadline); !resumed.ok()) return resumed;
  groups.insert(groups.begin(), {kRole});
  auto results = connection_.Run(groups, deadline);
  if (!results.ok()) return results;
  const auto row = OneRow(results->at(0), 4);
  if (!row.ok()) return row.status();
  look.in_recovery = row->at(0) == "t";
  look.defaults_to_read_only = row->at(2) == "on";
  if (!connection_.uses_fallback()) database_at_server_ = row->at(3).value_or("");
  NoteNewSession(connection_.Where(), ProcessOf(ToNumber(row->at(1)).value_or(0)));
  results->erase(results->begin());
  return results;
}

absl::StatusOr<Responses> Session::Ask(const StatementGroups& more, const Deadline& deadline, SqlLook& look) {
  if (auto resumed = Resume(deadline); !resumed.ok()) return resumed;
  const bool unknown = identified_ != connection_.sessions();
  const Statement* short_watch = std::exchange(short_watch_, nullptr);
  const bool is_short = short_watch != nullptr && !unknown && asked_at_ < whole_watch_due_;
  if (!is_short) whole_watch_due_ = asked_at_ + kWholeWatchInterval;
  StatementGroups groups = {{is_short ? *short_watch : kWatch}};
  if (unknown) groups.push_back({kIdentity});
  // Each group costs a transaction and a packet in each direction. If the poll fails, no other response is used.
  auto rest = more.begin();
  if (!unknown && rest != more.end()) {
    groups[0].insert(groups[0].end(), rest->begin(), rest->end());
    ++rest;
  }
  groups.insert(groups.end(), rest, more.end());
  const Now sent = Now::Read();
  auto results = functions_.Run(connection_, groups, deadline);
  if (!results.ok()) return results.status();
  if (is_short && results->at(0).ok() && results->at(0)->rows.empty()) {
    auto whole = functions_.Run(connection_, {{kWatch}}, deadline);
    if (!whole.ok()) return whole;
    results->at(0) = std::move(whole->at(0));
  }
  const Now received = Now::Read();
  if (unknown) {
    auto identity = OneRow(results->at(1), 6);
    if (!identity.ok()) return identity.status();
    Identify(*identity);
  }
  auto row = OneRow(results->at(0), 15);
  if (!row.ok()) return row.status();
  if (auto time = ToNumber(row->at(8))) clock_.Add(*time, sent, received);
  if (auto read = ReadWatch(*row, look); !read.ok()) return read;
  if (auto applied = ApplyExemption(deadline, look); !applied.ok()) return applied;
  short_watch_ = ShortWatchFor(*row, look);
  look.system_identifier = system_identifier_;
  look.start_unix_seconds = start_unix_seconds_;
  look.version = version_;
  look.limits = limits_;
  look.client_address = client_address_;
  look.clock_offset_seconds = clock_.seconds();
  look.rejected_functions = functions_.RejectedNames();
  look.hides_receiver = functions_.Rejects("pg_stat_get_wal_receiver");
  look.hides_senders = functions_.Rejects("pg_stat_get_wal_senders");
  results->erase(results->begin(), results->begin() + (unknown ? 2 : 1));
  return results;
}

absl::Status ReadWatch(const Row& row, SqlLook& look) {
  // Whether it leads is what all else hangs on.
  if (row.size() != 15 || (row[0] != "t" && row[0] != "f")) return absl::DataLossError("neither a primary nor a standby");
  look.in_recovery = row[0] == "t";
  look.read_only = row[1] == "t";
  look.hides_read_only = row[1] == "f";
  look.defaults_to_read_only = row[1].has_value();
  look.position = ToInteger(row[2]);
  look.received = ToInteger(row[3]);
  look.timeline = look.in_recovery ? ToInt(row[5]) : TimelineOf(row[4]);
  look.receiving_timeline = ToInt(row[6]);
  look.replayed_unix_seconds = ToNumber(row[7]);
  look.commits_hang = row[9] == "t";
  look.next_transaction = ToInteger(row[10]);
  look.no_transaction_ids = row[11] == "t";
  look.archive_fed = row[12] == "t";
  look.replay_delay_seconds = ToNumber(row[13]).value_or(0);
  look.synchronous_standby_names = row[14].value_or("");
  return absl::OkStatus();
}

absl::StatusOr<Responses> Session::SeeAnd(const StatementGroups& more, const Deadline& deadline, SqlLook& look) {
  return Conclude(Ask(more, deadline, look), look);
}

absl::StatusOr<Responses> Session::SeeRoleAnd(const StatementGroups& more, const Deadline& deadline, SqlLook& look) {
  return Conclude(AskRole(more, deadline, look), look);
}

absl::StatusOr<Responses> Session::Conclude(absl::StatusOr<Responses> answers, SqlLook& look) {
  look.answer = connection_.answer();
  if (!answers.ok() && look.answer == Answer::kAnswered) {
    look.answer = IsDeniedItsFiles(std::string(answers.status().message())) ? Answer::kFailing : FailedAs(answers.status());
    // Once may be a moment's conflict; then it would log the same error with every look.
    bool again = std::exchange(refusal_, answers.status()) == answers.status();
    if (IsRefusal(MetBy(look.answer)) && again && Clock::now() >= not_before_)
      not_before_ = Clock::now() + kBackOffRefused;
  }
  if (WaitsForDatabaseLock()) {
    look.answer = Answer::kDenied;
    answers = ToStatus(look.answer, connection_.Where() + ": DROP DATABASE or a similar command holds up the login");
  }
  // Who has lost the network hears nobody.
  if (MetBy(look.answer) == PollOutcome::kSilent && !HasRoute(connection_.host())) look.answer = Answer::kNoNetwork;
  if (answers.ok()) refusal_ = absl::OkStatus();
  look.waits_for_pool = look.answer == Answer::kTimeout && WaitsForPool();
  const Lookup lookup = LookupOf(connection_.host());
  look.has_several_addresses = lookup.has_several_addresses;
  if (look.answer != Answer::kAnswered) look.name_asked = lookup.asked;
  else if (std::exchange(seen_, connection_.sessions()) != connection_.sessions()) look.others_wait = lookup.others_wait;
  look.error = ServerWords(std::string(answers.status().message()));
  look.lacks_database = LacksDatabase(std::string(answers.status().message()));
  look.database_refuses = IsRefusal(MetBy(look.answer)) && RefusesDatabase(std::string(answers.status().message()));
  look.bars_role = look.database_refuses && BarsFromDatabase(std::string(answers.status().message()));
  // The pooler may lack a server only for the fallback.
  if (look.waits_for_pool) connection_.UseFallback(false);
  look.uses_fallback = connection_.uses_fallback();
  look.is_leaving = answers.ok() && renewal_.IsLeaving(connection_);
  look.pooled = connection_.pooled();
  look.pooler_lacks_server = look.pooled && PoolerLacksServer(std::string(answers.status().message()));
  if (connection_.open()) left_for_.reset();
  if (left_for_) look.last_login = left_for_->last_login;
  look.goodbye = connection_.goodbye() || left_for_;
  look.responded_late = connection_.TakeLateResponse();
  look.yields_to_pool = answers.ok() && connection_.HoldsUpPooler();
  look.crashed = connection_.crashed();
  look.is_distant = connection_.patience().IsDistant();
  return answers;
}

void Session::TestForDatabaseLock(const Deadline& deadline) {
  const auto row = AskOneRow(kDatabaseLock, 1, deadline);
  if (row.ok() && row->at(0) == "t") AnnounceDatabaseLock(start_unix_seconds_);
}

bool Session::WaitsForDatabaseLock() {
  if (connection_.answer() != Answer::kTimeout || connection_.open()) return false;
  if (!locked_since_) locked_since_ = DatabaseLockSince(start_unix_seconds_, identified_at_);
  return locked_since_ && Clock::now() - *locked_since_ < kLongestDatabaseLock;
}

// A pooler would keep its own sessions. From the fallback, the next login goes to the configured database.
bool Session::LeaveLockedDatabase() {
  const bool is_kept = connection_.owns_session() && identified_ == connection_.sessions();
  if (!is_kept || !DatabaseLockSince(start_unix_seconds_, identified_at_)) return false;
  renewal_.Cancel();
  connection_.Close();
  connection_.UseFallback(false);
  return true;
}

void Session::GiveWay(const SqlLook& look, const Deadline& deadline) {
  // A server that has crashed refuses logins in the same way, but answers no session afterwards.
  const auto shutdown = ShutdownSince(start_unix_seconds_, identified_at_);
  if (shutdown && look.answer == Answer::kAnswered && asked_at_ > shutdown->announced) {
    left_for_ = shutdown;
    renewal_.Cancel();
    connection_.Run({{kEndHeartbeats}}, deadline).IgnoreError();
    connection_.Close();
    return;
  }
  // pg_locks is expensive while many locks are held. A standby ends the sessions in a dropped database by itself.
  const bool may_be_in_the_way = look.activity && look.activity->may_lock_database && !look.in_recovery;
  if (may_be_in_the_way && connection_.owns_session()) TestForDatabaseLock(deadline);
  // Other sessions may have got in between two commands.
  if (!is_route_ && WaitsForDatabaseLock()) AnnounceDatabaseLock(start_unix_seconds_);
  if (LeaveLockedDatabase()) return;
  if (look.answer == Answer::kAnswered && connection_.open())
    renewal_.Step(connection_, start_unix_seconds_, deadline);
  else
    renewal_.Cancel();
  if (look.yields_to_pool && connection_.HoldsUpPooler()) {
    connection_.Close();
    connection_.Open(deadline).IgnoreError();  // Logging in now leaves the next poll its whole deadline.
  }
}

absl::Status Session::See(const Deadline& deadline, SqlLook& look) {
  return SeeAnd({}, deadline, look).status();
}

absl::StatusOr<std::string> IdentifyPostgres(const ConnectionOptions& login, const std::string& address,
                                             const Deadline& deadline) {
  Session session(At(login, {.host = address, .port = login.port, .server_name = login.host}));
  SqlLook look;
  const absl::Status status = session.See(deadline, look);
  session.connection().EndLogin(look.is_leaving, deadline);
  if (look.answer == Answer::kNoHandshake) return absl::UnavailableError(status.message());
  if (!status.ok()) return status;
  return ServerOf(look);
}
