#include "exporters/postgres-ha/eyes/postgres_eye.h"

#include <sstream>

#include "exporters/postgres-ha/eyes/client_eyes.h"
#include "exporters/postgres-ha/eyes/database_access.h"
#include "exporters/postgres-ha/eyes/show_details.h"

using namespace std::chrono_literals;

namespace {
constexpr Duration kFastInterval = 100ms;
// Without a session, only logins show when a full server has room again. They are then no more than in normal operation.
constexpr Duration kPauseWhileFull = 4s;
constexpr Duration kLongestWaitBetweenPolls = 250ms;

// Heartbeats of other exporters are no work of clients: see canary_eye.cc.
constexpr Statement kListen = {"listen", "listen sentinel_heartbeat"};

// Servers before version 14 do not count their sessions.
constexpr Statement kLogins = {"logins", "select sum(pg_stat_get_db_sessions(oid)) from pg_catalog.pg_database"};

constexpr Duration kWaitsInterval = 1s, kActivityInterval = 2s, kDetailsInterval = 30s;

constexpr int kFirstVersionWithChecksumFailures = 120000, kFirstVersionWithAllDetails = 130000;
constexpr Statement kChecksums = {
    "checksums", "select extract(epoch from max(checksum_last_failure)) from pg_catalog.pg_stat_database"};

// Managers give each server its name as the application_name with which it replicates, and a promoted server keeps
// it. cluster_name is usually the same on all. The rest of the setting may hold a password, and stays on the server.
constexpr Statement kOwnName = {
    "own_name",
    "select substring(setting from '(?:^|[ ?&])application_name *= *''?([A-Za-z0-9_.-]{1,63})(?:[ ''&]|$)')"
    " from pg_catalog.pg_settings where name = 'primary_conninfo'"};

// The subjects of SqlLook::errors.
constexpr char kOfCommits[] = "waiting commits", kOfActivity[] = "locks and connections",
               kOfBarriers[] = "limits of roles and databases", kOfChecksums[] = "checksum failures",
               kOfDetails[] = "archiving, slots and transactions";

#define DISK_WAITS "('walsync', 'walwrite', 'walwritelock', 'walinitsync', 'walinitwrite')"
// Who waits for a synchronous standby or for the disk of the WAL (whose names changed in version 17), and how far both
// are. As many standbys as commits ask for have the n-th largest position. And to whom it streams. Functions, because views read catalogs.
constexpr Statement kWaits = {
    "waits",
    "select coalesce(bool_or(waits = 'syncrep'), false) and level not in ('off', 'local'),"
    " coalesce(bool_or(waits in " DISK_WAITS "), false),"
    " pg_current_wal_flush_lsn() - '0/0'::pg_lsn,"
    " (select case level when 'remote_apply' then replay_lsn when 'remote_write' then write_lsn else flush_lsn end"
    "     - '0/0'::pg_lsn as reached from pg_catalog.pg_stat_get_wal_senders()"
    "   where sync_state in ('sync', 'quorum') order by reached desc nulls last limit 1 offset"
    "     coalesce(substring(current_setting('synchronous_standby_names')"
    "       from '(?i)^ *(?:first|any)? *([0-9]+) *[(]')::int, 1) - 1),"
    " (select string_agg(s.application_name, chr(10)) from pg_catalog.pg_stat_get_wal_senders() w,"
    "   pg_catalog.pg_stat_get_activity(w.pid) s where w.state = 'streaming'),"
    " extract(epoch from current_setting('wal_sender_timeout')::interval), level = 'remote_apply',"
    " extract(epoch from current_setting('wal_retrieve_retry_interval')::interval), level in ('off', 'local')"
    " from (select current_setting('synchronous_commit') as level offset 0) as own"
    " left join (select lower(wait_event) as waits from pg_catalog.pg_stat_get_activity(null)) as sessions on true"
    " group by level"};

// Its first three columns, for a server without standbys. No commit waits while all WAL is flushed. The function is in
// the select list, where the server prepares it only if it runs.
constexpr Statement kDiskWaits = {
    "disk_waits",
    "select false, case when pg_current_wal_insert_lsn() > pg_current_wal_flush_lsn() then exists"
    "   (select from (select lower((pg_catalog.pg_stat_get_activity(null)).wait_event) as waits) as sessions"
    "     where waits in " DISK_WAITS ") end,"
    " pg_current_wal_flush_lsn() - '0/0'::pg_lsn"};
#undef DISK_WAITS

std::optional<CommitWaiters> ToWaiters(const absl::StatusOr<Rows>& answer) {
  if (!answer.ok() || answer->rows.size() != 1 || answer->rows[0].size() < 3) return std::nullopt;
  const Row& row = answer->rows[0];
  // Sessions always wait for the disk of a busy server. Only the flushed position shows whether they progress.
  CommitWaiters waiters{row[0] == "t", row[1] == "t" && row[2], ToInteger(row[2]), std::nullopt, {}};
  if (row.size() != 9) return waiters;
  waiters.confirmed = ToInteger(row[3]);
  std::istringstream names(row[4].value_or(""));
  for (std::string name; std::getline(names, name);) waiters.standbys.push_back(name);
  waiters.sender_timeout_seconds = ToNumber(row[5]).value_or(0);
  waiters.wait_for_replay = row[6] == "t";
  waiters.retry_interval_seconds = ToNumber(row[7]).value_or(waiters.retry_interval_seconds);
  waiters.ignore_standbys = row[8] == "t";
  return waiters;
}

std::vector<long long> HeartbeatsTold(Connection& connection) {
  std::vector<long long> all;
  for (auto& told : connection.TakeNotifications())
    for (long long transaction : ToIntegers(told)) all.push_back(transaction);
  return all;
}
}  // namespace

PostgresEye::PostgresEye(std::shared_ptr<DataSetBoard> board, MemberId member,
                         ConnectionOptions options, Duration interval, QueryTimeout timeout)
    : board_(std::move(board)),
      member_(std::move(member)),
      eye_(PostgresEyeName(member_)),
      interval_(interval),
      usual_timeout_(timeout.limit),
      address_(options.server_name.empty() ? "" : options.host),
      shutdown_test_(WithTimeout(options, timeout)),
      session_(WithTimeout(std::move(options), timeout)),
      survey_(std::min<Duration>(timeout.limit / 3, 1s)),
      own_survey_(std::min<Duration>(timeout.limit / 3, 1s), DataSize::Extent::kOwnDatabase) {
  session_.connection().StandInAtLimit();
}

Next PostgresEye::Look(const Deadline& due) {
  const auto [begin, deadline] = BeginPoll(*board_, eye_, due, usual_timeout_);
  SqlLook look;
  // Standbys refuse to listen.
  const int session = session_.connection().open() ? session_.connection().sessions() : 0;
  const bool listen = !standby_ && session_.connection().owns_session() && session != listening_;
  if (listen) listening_ = session;
  const bool waits = !standby_ && session != 0 && begin >= waits_due_;
  StatementGroups more;
  if (waits) more.push_back({replicates_ ? kWaits : kDiskWaits});
  if (listen) more.push_back({kListen});
  const bool asks_name = !address_.empty() && (session == 0 || session != named_session_);
  const std::size_t name_answer = more.size();
  if (asks_name) more.push_back({kOwnName});
  // A server that misses its polls is not given more work.
  const bool responded = session != 0 && session_.connection().answer() == Answer::kAnswered;
  const bool activity = responded && begin >= activity_due_;
  const std::size_t first_activity_answer = more.size();
  if (activity) {
    more.push_back(ActivityStatements());
    activity_due_ = NextMoment(begin, kActivityInterval);
  }
  // A failure takes the rest of its group with it. Sharing that of the activity saves a transaction, while it works.
  const auto limit = activity && reads_limit_ && begin >= limit_due_
                         ? std::optional(LimitQuery(session_.database_at_server(), has_limit_of_zero_))
                         : std::nullopt;
  if (limit && !has_read_activity_) more.emplace_back();
  if (limit) std::ranges::copy(limit->statements(), std::back_inserter(more.back()));
  const bool logins = activity && distrusted_;
  if (logins) more.push_back({kLogins});
  auto answers = session_.SeeAnd(more, deadline, look);
  const absl::Status status = answers.status();
  if (status.ok()) standby_ = look.in_recovery;
  if (status.ok() && waits) {
    look.commits = ToWaiters(answers->at(0));
    look.errors[kOfCommits] = ErrorOf(answers->at(0).status());
    waits_due_ = NextMoment(begin, kWaitsInterval);
  }
  if (status.ok() && standby_) look.errors = {{kOfCommits, ""}, {kOfBarriers, ""}};  // A standby is not asked for them.
  if (status.ok() && activity) {
    const auto responses = std::span(*answers).subspan(first_activity_answer, ActivityStatements().size());
    look.activity = ReadActivity(responses);
    look.errors[kOfActivity] = ErrorOf(FirstErrorOf(responses));
  }
  if (status.ok() && limit) {
    const std::size_t first = first_activity_answer + ActivityStatements().size();
    const auto responses = std::span(*answers).subspan(first, limit->statements().size());
    look.limit = LimitQuery::Read(responses);
    look.errors[LimitQuery::kSubject] = ErrorOf(FirstErrorOf(responses));
    has_read_activity_ = look.activity.has_value();
    const bool has_failed = !responses[0].ok() && !absl::IsAborted(responses[0].status());
    if (has_failed) limit_due_ = begin + kDetailsInterval;  // The server logs each failure.
  }
  if (logins && look.activity && answers->back().ok() && !answers->back()->rows.empty())
    look.activity->logins = ToInteger(answers->back()->rows[0].at(0));
  if (status.ok() && asks_name) {
    const auto& name = answers->at(name_answer);
    own_name_ = name.ok() && name->rows.size() == 1 ? name->rows[0].at(0).value_or("") : "";
    named_session_ = session_.connection().sessions();
  }
  look.address = address_;
  look.own_name = own_name_;
  look.lacks_details = lacks_details_;
  look.heartbeats = HeartbeatsTold(session_.connection());
  // Only the errors count, because the sizes may be those of another server by now.
  if (const auto size = status.ok() ? std::exchange(unreported_size_, std::nullopt) : std::nullopt)
    look.size = DataSize{.extent = DataSize::Extent::kInterrupted, .errors = size->errors};
  board_->Post({{eye_, begin, Clock::now()}, member_, look});
  session_.GiveWay(look, deadline);
  if (responded) ReadWhatIsDue(look, begin, deadline);
  if (look.answer == Answer::kAnswered) ExamineRefusal();
  TestForShutdown(look, deadline.AtMost(kLongestWaitBetweenPolls));
  RenewSharedSession(begin);
  board_->With([&](const DataSet& d) {
    reads_limit_ = d.NamesDatabase(member_);
    has_limit_of_zero_ = d.limit().is_zero();
    distrusted_ = d.clients().Distrusts(member_, Clock::now());
    replicates_ = !d.members().IsAlone() || !look.synchronous_standby_names.empty();
  });

  const bool has_leader = board_->With([&](const DataSet& d) {
    return d.history().leader() != member_ && d.postgres().state() == OutageWatch::State::kUp;
  });
  // A server that starts or stops logs each attempt, and no outage ends with it while another one leads.
  if (look.answer == Answer::kStarting && has_leader) session_.connection().BackOff(1s);
  if (look.answer == Answer::kFull) session_.connection().BackOff(kPauseWhileFull);
  // A session that breaks is seen at once: the server's last words wake the eye.
  Connection& connection = session_.connection();
  int fd = connection.open() ? connection.fd() : -1;
  return {status, NextPoll(look, begin), fd, POLLIN, true, session_.asks_again()};
}

Instant PostgresEye::NextPoll(const SqlLook& look, Instant begin) const {
  const auto [fast, lone_interval] = board_->With([&](const DataSet& d) {
    return std::pair(d.PollsFast(member_, Clock::now()), d.LoneInterval(Clock::now()));
  });
  if ((fast || look.is_leaving) && interval_ > kFastInterval) return begin + kFastInterval;
  // The verdict may not have received a failed poll yet.
  return NextMoment(begin, look.answer == Answer::kAnswered ? lone_interval.value_or(interval_) : interval_);
}

// Polls in the fallback must not show a server as up if its database is gone, so they return and report that. If the
// role has no slot left for the test login, only they can watch the configured database. But a database that is full, or
// bars only the exporter's role, may well serve the application.
void PostgresEye::ExamineRefusal() {
  Connection& connection = session_.connection();
  const auto refused_at = board_->With([&](const DataSet& d) { return d.canaries().RefusalForPolls(member_); });
  if (!refused_at || !connection.open() || std::exchange(refusal_examined_, *refused_at) >= *refused_at) return;
  if (!has_limit_of_zero_) connection.UseFallback(false);
}

// Only a login reveals a smart shutdown. If the canary makes too few, this one stands in while the server has no other
// client to wait for. A slow login continues after the next poll.
void PostgresEye::TestForShutdown(const SqlLook& look, const Deadline& deadline) {
  if (look.activity) has_other_roles_ = look.activity->has_other_roles;
  if (look.answer != Answer::kAnswered || session_.connection().shares_session()) return shutdown_test_.Close();
  if (shutdown_test_.fd() < 0) {
    const Instant now = Clock::now();
    const auto is_due = [&](const DataSet& d) {
      const SiteOptions* site = d.options().Site(member_.site);
      return site && now >= d.logins().NextLogin({LoginPace::Check::kShutdown, member_, shutdown_tested_, site->canary_interval}, now);
    };
    if (has_other_roles_ || !board_->With(is_due)) return;
    shutdown_tested_ = now;
  }
  const absl::Status status = shutdown_test_.Open(deadline);
  if (status.ok()) {
    last_login_ = shutdown_tested_;
    shutdown_test_.Close();
  } else if (IsShuttingDown(shutdown_test_.answer(), ServerWords(std::string(status.message())))) {
    AnnounceShutdown(look.start_unix_seconds, last_login_);
  }
}

// A session stays on its server when a service name moves, as `-ro` does when its standby is promoted. A permanent second
// name, such as a virtual address, costs only a few logins, because the interval doubles.
void PostgresEye::RenewSharedSession(Instant now) {
  constexpr Duration kFirstRenewal = 5s, kLongestRenewal = 15min;
  if (!board_->With([&](const DataSet& d) { return d.MayHaveMoved(member_); })) return renew_at_.reset();
  if (renew_at_ && now < *renew_at_) return;
  if (renew_at_ && session_.connection().answer() == Answer::kAnswered) session_.connection().Close();
  renew_after_ = renew_at_ ? std::min(2 * renew_after_, kLongestRenewal) : kFirstRenewal;
  renew_at_ = now + renew_after_;
}

// The page is to say how it is at that moment, so this is a look, too. One that is not answered
// proves nothing: it may have had less time than a look has, and a look follows at once.
absl::StatusOr<Responses> PostgresEye::PollBetween(const StatementGroups& more, const Deadline& deadline,
                                                   const std::function<void(const Responses&, SqlLook&)>& read) {
  const Instant begin = board_->Begin(eye_, deadline.AtMost(usual_timeout_));
  SqlLook look;
  auto answers = session_.SeeAnd(more, deadline, look);
  if (answers.ok()) {
    standby_ = look.in_recovery;
    read(*answers, look);
  }
  look.address = address_;
  look.own_name = own_name_;
  look.lacks_details = lacks_details_ && !look.health;
  look.heartbeats = HeartbeatsTold(session_.connection());
  if (!IsTimeout(look.answer))
    board_->Post({{eye_, begin, Clock::now()}, member_, std::move(look)});
  return answers;
}

absl::StatusOr<Responses> PostgresEye::ReadDetails(bool standby, const Deadline& deadline) {
  details_due_ = Clock::now() + kDetailsInterval;
  auto statements = DetailStatements(standby);
  if (!standby) statements.push_back({LoginBarriersStatement()});
  statements.push_back({kChecksums});
  auto responses = PollBetween(statements, deadline, [&](const Responses& answers, SqlLook& look) {
    look.health = ReadHealth(answers, standby);
    const auto details = std::span(answers).first(answers.size() - (standby ? 1 : 2));
    if (look.version >= kFirstVersionWithAllDetails) look.errors[kOfDetails] = ErrorOf(FirstErrorOf(details));
    if (!standby) {
      const auto& barriers = answers.at(answers.size() - 2);
      look.health->barriers = ReadLoginBarriers(barriers);
      look.errors[kOfBarriers] = ErrorOf(barriers.status());
    }
    if (look.version >= kFirstVersionWithChecksumFailures) look.errors[kOfChecksums] = ErrorOf(answers.back().status());
    if (auto& checksums = answers.back(); checksums.ok() && checksums->rows.size() == 1)
      look.health->checksum_failure_unix_seconds = ToNumber(checksums->rows[0].at(0));
  });
  lacks_details_ = !responses.ok();
  return responses;
}

// The status page must find the same faults whether or not anything scrapes the exporter.
void PostgresEye::ReadWhatIsDue(const SqlLook& look, Instant poll_begin, const Deadline& deadline) {
  const Instant now = Clock::now();
  if (look.answer != Answer::kAnswered || !session_.connection().open()) return;
  const Duration timeout = session_.connection().patience().ForQuery(deadline).Left();
  if (now - poll_begin > timeout / 2) return;  // This poll was slow, so the next one tries again.
  if (now >= details_due_) return ReadDetails(standby_, deadline).IgnoreError();
  if (standby_) return;
  const bool measures_all = survey_.IsDue(ServerOf(look), now, look.position);
  if (!measures_all && !(survey_.is_rare() && own_survey_.IsDue(ServerOf(look), now, look.position))) return;
  SizeSurvey& survey = measures_all ? survey_ : own_survey_;
  const bool doubts_rows = board_->With([&](const DataSet& d) { return d.data().DoubtsRows(session_.connection().database()); });
  const auto answers = PollBetween({survey.NextStep(doubts_rows)}, deadline, [&](const Responses& sizes, SqlLook& measured) {
    if (ServerOf(measured) == ServerOf(look)) measured.size = survey.RecordStep(sizes, Clock::now());
  });
  // A step that outlasts the poll's deadline is too slow, too. If that ends the survey, the next poll reports it.
  if (!answers.ok()) unreported_size_ = survey.Record(answers.status(), Clock::now());
}

absl::Status PostgresEye::Collect(const Deadline& deadline, Samples& out) {
  // Details are asked of a session that is there. To open one is the look's business.
  if (!session_.connection().open()) return absl::UnavailableError("no session");
  const bool standby = standby_;
  const auto answers = ReadDetails(standby, deadline);
  return answers.ok() ? ShowDetails(*answers, standby, out) : answers.status();
}
