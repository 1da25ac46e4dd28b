#include "exporters/postgres-ha/eyes/canary_eye.h"

#include <tuple>

#include "exporters/postgres-ha/eyes/database_access.h"

using namespace std::chrono_literals;

namespace {

constexpr Duration kPendingInterval = 1s;
constexpr Known kReached{.reached = true};  // it sings only while the kept session is answered
constexpr Duration kGiveUp = 60s, kGiveUpHeartbeat = 10min;

// Transactional, so that it is flushed (and waited for by whoever commits synchronously) at once.
// Session::GiveWay() recognises a heartbeat by the start of its text.
constexpr Statement kHeartbeat = {
    "heartbeat", "select pg_logical_emit_message(true, 'sentinel', ''),"
                 " set_config('sentinel.heartbeat', txid_current()::text, false)"};
// Tells all exporters that it was no client's work, and neither is this. Who notifies holds a lock until its
// commit is over: so it is a commit of its own, which waits for no standby.
constexpr Statement kTellHeartbeat = {
    "tell_heartbeat",
    "select set_config('synchronous_commit', 'off', true), pg_notify('sentinel_heartbeat', told), told"
    " from (select current_setting('sentinel.heartbeat', true) || ' ' || txid_current() as told offset 0) as own"};
// A shared session cannot remember the transaction for a second commit, so only this exporter learns of it.
constexpr Statement kSharedHeartbeat = {"heartbeat", "select pg_logical_emit_message(true, 'sentinel', ''), txid_current()"};

// Where the disk of its data is full, a server refuses all rows, and still commits what is small. A result
// that exceeds work_mem goes there, into a temporary file of 60 kB. It returns NULL where the role's
// temp_file_limit would make that an error.
constexpr Statement kRoom = {
    "room",
    "select case when pg_size_bytes(current_setting('temp_file_limit')) not between 0 and 65535 then"
    " (select count(*) from (select set_config('work_mem', '64kB', true)"
    "     || set_config('temp_tablespaces', '', true) as small offset 0) as own,"
    "   lateral generate_series(1, 3000 + 0 * length(small))) end"};

void ReadDiskTest(const absl::StatusOr<Rows>& result, CanaryLook& canary) {
  canary.disk_full = FailedAs(result.status()) == Answer::kFailing;
  canary.disk_untested = result.ok() && result->rows == std::vector<Row>{{std::nullopt}};
  canary.disk_is_unknown = canary.disk_untested || (!result.ok() && !canary.disk_full);
  (canary.disk_full ? canary.disk_error : canary.errors["free disk space"]) = ErrorOf(result.status());
}

// Returns whether the latest transactions from this ID on were all rolled back. Only one that writes gets an ID, so the
// rollbacks of readers do not count.
std::string FailedWritesQuery(long long first_transaction) {
  return "select bool_and(txid_status(id) <> 'committed') from (select txid_snapshot_xmax(txid_current_snapshot())"
         " as next) as own, generate_series(greatest(next - 100, " + std::to_string(first_transaction) + "), next - 1) as id";
}

// Whether a poll in that database would have met the same. Only a login can meet a hanging postmaster or a full server.
bool ConcernsPolls(const SqlLook& login) {
  const bool pool_fails = login.waits_for_pool || login.pooler_lacks_server;
  return pool_fails || login.database_refuses || login.answer == Answer::kAnswered ||
         login.answer == Answer::kFailing || login.answer == Answer::kLimited;
}

}  // namespace

CanaryEye::CanaryEye(std::shared_ptr<DataSetBoard> board, MemberId member,
                     ConnectionOptions options, Duration interval, Duration heartbeat_interval, DiskTest disk_test,
                     bool serves_scrapes)
    : board_(std::move(board)),
      member_(std::move(member)),
      eye_("canary " + member_.site + "/" + member_.name),
      interval_(interval),
      heartbeat_interval_(heartbeat_interval),
      disk_test_(interval > 0s ? disk_test : DiskTest::kNever),
      session_(options, heartbeat_interval > 0s ? kGiveUpHeartbeat : kGiveUp) {
  if (serves_scrapes && interval > 0s && heartbeat_interval == 0s) handover_.emplace(std::move(options));
}

void CanaryEye::Post(Instant begin, decltype(Evidence::seen) seen) {
  board_->Post({{eye_, begin, Clock::now()}, member_, std::move(seen)});
}

Instant CanaryEye::NextLogin() const {
  // A pooler's PAUSE waits for the session that is kept for the heartbeat.
  const bool holds_up_pooler = beating_ && session_.connection().shares_session();
  return board_->With([&](const DataSet& d) {
    // Only a login starts the heartbeat, so a long interval would prolong each break in it.
    const auto member = d.members().all().find(member_);
    const bool owes_heartbeat =
        heartbeat_interval_ > 0s && !beating_ && member != d.members().all().end() && member->second.Writable();
    const bool watches_database = PollsUseFallback(d) && d.history().leader() == member_;
    if (IsSwitchedOff() && !watches_database) return Instant::max();
    Duration interval = IsSwitchedOff() ? kLongestHoldUp : interval_;
    if (holds_up_pooler || owes_heartbeat || watches_database) interval = std::min(interval, kLongestHoldUp);
    const bool may_have_moved =
        member != d.members().all().end() && session_.MoveFrom(member->second.server.start_unix_seconds) == Move::kPossible;
    const bool may_be_closed = d.limit().is_zero() && !d.limit().admits_clients();
    const LoginPace::Request request{.check = LoginPace::Check::kCanary, .member = member_, .last = begun_,
                                     .interval = interval, .has_failed = refused_ || may_have_moved || may_be_closed};
    return d.logins().NextLogin(request, Clock::now());
  });
}

bool CanaryEye::IsCompared() const {
  return !IsSwitchedOff() && board_->With([](const DataSet& d) { return d.ComparesMembers(); });
}

bool CanaryEye::PollsUseFallback(const DataSet& d) const {
  const auto member = d.members().all().find(member_);
  return member != d.members().all().end() && member->second.sql && member->second.sql->uses_fallback;
}

double CanaryEye::PolledServer() const {
  return board_->With([&](const DataSet& d) {
    const auto member = d.members().all().find(member_);
    return member == d.members().all().end() ? 0 : member->second.server.start_unix_seconds;
  });
}

void CanaryEye::NoteShutdown(const SqlLook& login) {
  if (login.answer == Answer::kAnswered) last_login_ = begun_;
  if (IsShuttingDown(login.answer, login.error)) AnnounceShutdown(PolledServer(), last_login_);
}

absl::Status CanaryEye::OpenNew(const Deadline& deadline) {
  if (!pending_) {
    session_.connection().Close();
    session_.connection().UseFallback(false);
    begun_ = Clock::now();
    begun_at_server_ = PolledServer();
    in_trouble_ = NextLogin() < begun_ + std::min(interval_, kLongestHoldUp);
  }
  session_.connection().AwaitFreeSlot(board_->With([&](const DataSet& d) { return d.logins().IsSeenFull(member_, Clock::now()); }));
  session_.connection().NoteStall(begun_at_server_ == PolledServer() ? LoginStall::kAtServer : LoginStall::kMayHaveMoved);
  SqlLook look;
  // A server in trouble is not given more work. After a slow login it has not been asked yet.
  const bool is_compared = IsCompared();
  const bool describes = is_compared && !in_trouble_ && !session_.connection().open();
  if (session_.connection().shares_session()) properties_ = {};  // Each session of a pool has settings of its own.
  auto statements = describes ? properties_.Statements() : StatementGroups();
  const bool tests_disk = disk_test_ == DiskTest::kAlways ||
                          (disk_test_ != DiskTest::kNever && board_->With([&](const DataSet& d) { return d.WasDiskFull(member_); }));
  if (tests_disk) statements.insert(statements.begin(), {kRoom});
  auto answers = heartbeat_interval_ > 0s ? session_.SeeAnd(statements, deadline, look)
                                          : session_.SeeRoleAnd(statements, deadline, look);
  PropertyReader::Result described;
  if (describes && answers.ok()) described = properties_.Read(std::span(*answers).subspan(tests_disk ? 1 : 0));
  owes_properties_ = answers.ok() && !in_trouble_ && (!is_compared || described.is_outdated);
  CanaryLook canary{.answer = look.answer, .seconds = Seconds(Clock::now() - begun_),
                    .waits_for_pool = look.waits_for_pool, .error = look.error, .properties = described.properties,
                    .database_refuses = look.database_refuses, .bars_role = look.bars_role, .disk_is_unknown = true};
  const bool is_too_many = SqlState(std::string(answers.status().message())) == "53300";
  canary.meets_limit = look.answer == Answer::kLimited || (look.answer == Answer::kFailing && is_too_many);
  if (answers.ok() && tests_disk) {
    ReadDiskTest(answers->at(0), canary);
  } else if (answers.ok() && disk_test_ == DiskTest::kAfterFailedWrites && HaveWritesFailed(deadline)) {
    const auto tested = session_.connection().Run({{kRoom}}, deadline);
    ReadDiskTest(tested.ok() ? tested->front() : tested.status(), canary);
  }
  if (answers.ok() && !look.in_recovery) ExamineDatabase(look, deadline, canary);
  const auto [answer, refuses_writes, polls_use_fallback] = board_->With([&](const DataSet& d) {
    return std::tuple(d.AnswerForClients(canary, Clock::now()), d.FaultOfDatabase(member_, canary, Clock::now()) != nullptr,
                      PollsUseFallback(d));
  });
  const bool is_reported = !IsSwitchedOff() || ConcernsPolls(look);
  if (is_reported) Post(begun_, canary);
  NoteShutdown(look);
  // Given up after its minute, it begins anew with the next look.
  pending_ = look.answer == Answer::kTimeout && session_.connection().fd() >= 0;
  refused_ = is_reported && (canary.disk_full || refuses_writes || Classify(MetBy(answer), kReached) == Result::kFail);
  beating_ = heartbeat_interval_ > 0s && look.Writable() && KeepForHeartbeat(polls_use_fallback, deadline);
  if (handover_) HandOver(look, deadline);
  if (!pending_ && !beating_) session_.connection().EndLogin(polls_use_fallback, deadline);
  return canary.disk_full ? absl::UnavailableError(canary.disk_error) : answers.status();
}

// Whether clients have tried to write since the previous login, and none of them has committed.
bool CanaryEye::HaveWritesFailed(const Deadline& deadline) {
  const auto next = board_->With([&](const DataSet& d) {
    return d.AnswersSql(member_, Clock::now()) ? d.members().all().at(member_).sql->next_transaction : std::nullopt;
  });
  const auto first = std::exchange(next_transaction_, next);
  if (!first || next <= first) return false;
  const std::string query = FailedWritesQuery(*first);
  const auto responses = session_.connection().Run({{{"failed_writes", query.c_str(), false}}}, deadline);
  // If the server does not say, the test decides.
  return responses.ok() && (!responses->front().ok() || responses->front()->rows == std::vector<Row>{{"t"}});
}

void CanaryEye::ExamineDatabase(const SqlLook& login, const Deadline& deadline, CanaryLook& canary) {
  Connection& connection = session_.connection();
  const bool leads = board_->With([&](const DataSet& d) { return d.history().leader() == member_; });
  if (const auto refusal = connection.barred()) {
    if (leads) PostFailedCount(connection.configured_database(), absl::PermissionDeniedError(*refusal), *board_);
    return;
  }
  if (board_->With([&](const DataSet& d) { return d.NamesDatabase(member_); })) ExamineAccess(login, deadline, canary);
  if (leads) canary.damage = rows_.Count(*board_, connection, deadline, early_by_);
}

void CanaryEye::ExamineAccess(const SqlLook& login, const Deadline& deadline, CanaryLook& canary) {
  constexpr char kOfReadOnly[] = "the database's read-only setting";
  Connection& connection = session_.connection();
  const std::string& database = session_.database_at_server();
  if (!connection.open()) return;
  const auto read_only_by = AskWhyReadOnly(connection, database, login.defaults_to_read_only, deadline);
  canary.read_only_by = read_only_by.value_or(ReadOnlyBy::kUnknown);
  canary.errors[kOfReadOnly] = ErrorOf(read_only_by.status());
  if (read_only_by.ok() && *read_only_by != ReadOnlyBy::kNothing) {
    const auto role = AskForExemptRole(connection, database, deadline);
    canary.exempt_role = role.value_or("");
    canary.errors[kOfReadOnly] = ErrorOf(role.status());
  }
  if (!connection.open() || !board_->With([](const DataSet& d) { return d.limit().is_zero(); })) return;
  const LimitQuery query(database, /*is_zero=*/true);
  const auto responses = connection.Run({query.statements()}, deadline);
  if (responses.ok()) canary.limit = LimitQuery::Read(*responses);
  canary.errors[LimitQuery::kSubject] = ErrorOf(responses.ok() ? FirstErrorOf(*responses) : responses.status());
}

// Behind a pooler, the session may have the only place in the pool. Of a name's addresses, the scrape needs a certain one.
void CanaryEye::HandOver(const SqlLook& login, const Deadline& deadline) {
  Connection& connection = session_.connection();
  const bool works = login.answer == Answer::kAnswered && connection.answer() == Answer::kAnswered && !refused_;
  const bool suits_scrape = works && connection.owns_session() && !connection.uses_fallback() && !login.has_several_addresses;
  const bool is_quick = Clock::now() - begun_ < LoginHandover::kLongestWait / 2;
  if (suits_scrape) handover_->Offer(connection, begun_, interval_, deadline);
  if (!suits_scrape || !is_quick) return handover_->AcceptRequestsFrom(Instant::max());
  // Frequent scrapes must not multiply the tests. After one of them, another comes in the second half of the interval.
  const bool was_taken = !connection.open();
  handover_->AcceptRequestsFrom(was_taken ? begun_ + (NextLogin() - begun_) / 2 : begun_);
}

// In a pool of one, a session that is kept for the heartbeat would lock out the polls. So it must have been admitted
// beside theirs.
bool CanaryEye::KeepForHeartbeat(bool polls_use_fallback, const Deadline& deadline) {
  Connection& connection = session_.connection();
  const bool moves = polls_use_fallback && connection.may_use_fallback() && !connection.fallback_refusal();
  if (moves) {
    connection.EndLogin(/*spares_database=*/true, deadline);
    connection.UseFallback(true);
    SqlLook second_login;
    session_.See(deadline, second_login).IgnoreError();
    if (!second_login.Writable()) return false;
  }
  return !connection.shares_session() || board_->With([&](const DataSet& d) {
    if (!connection.stands_in()) return d.canaries().HasRoom(member_);
    return d.AnswersSql(member_, Clock::now()) && !d.members().all().at(member_).sql->yields_to_pool;
  });
}

absl::Status CanaryEye::Beat(const Deadline& deadline) {
  beat_ = Clock::now();
  if (!session_.connection().open()) {
    beating_ = beat_hangs_ = false;  // a restart came in between, maybe as a standby
    return absl::OkStatus();
  }
  Connection& connection = session_.connection();
  auto results = connection.owns_session() ? connection.Run({{kHeartbeat}, {kTellHeartbeat}}, deadline)
                                           : connection.Run({{kSharedHeartbeat}}, deadline);
  auto status = results.ok() ? results->at(0).status() : results.status();
  const Answer answer = results.ok() ? FailedAs(status) : session_.connection().answer();
  refused_ = !status.ok() && Classify(MetBy(answer), kReached) == Result::kFail;
  std::vector<long long> transactions;
  if (status.ok() && results->back().ok() && !results->back()->rows.empty())
    transactions = ToIntegers(results->back()->rows[0].back().value_or(""));
  Post(beat_, HeartbeatLook{status.ok(), Seconds(Clock::now() - beat_), answer, transactions});
  beat_hangs_ = absl::IsDeadlineExceeded(status) && session_.connection().open();
  beating_ = status.ok() || beat_hangs_;
  return status;
}

Next CanaryEye::Sleep(absl::Status status) {
  Next next{std::move(status), owes_properties_ && IsCompared() ? Clock::now() : NextLogin()};
  if (pending_) {
    next.at = Clock::now() + kPendingInterval;
    next.fd = session_.connection().fd();
    next.events = POLLIN;
  } else if (beating_) {
    // The session must end soon after that of the polls, however rare the heartbeats are.
    next.at = std::min({next.at, beat_ + heartbeat_interval_, Clock::now() + kPendingInterval});
  } else {
    next.at = std::min(next.at, Clock::now() + kLongestHoldUp);  // The member may begin to accept writes.
    next.fd = handover_ ? handover_->request_fd() : -1;
    next.events = POLLIN;
  }
  next.asks_again = session_.asks_again();
  return next;
}

Next CanaryEye::Look(const Deadline& deadline) {
  Instant now = Clock::now();
  const auto [answers, asked] = board_->With([&](const DataSet& d) {
    // The database of the polls decides what this login has to do.
    const bool is_settled = d.AnswersSql(member_, now) && !d.members().all().at(member_).sql->is_leaving;
    return std::pair(is_settled, d.IsSecondOpinionWanted(member_, now));
  });
  refused_ = refused_ || asked;
  if (beat_hangs_) {
    auto status = Beat(deadline);
    return {std::move(status), Clock::now() + kPendingInterval};
  }
  if (beating_ && session_.LeaveLockedDatabase()) beating_ = false;
  if (!answers) {
    if (!pending_) session_.connection().Close();
    beating_ = false;
    if (handover_) handover_->AcceptRequestsFrom(Instant::max());
    return {.status = {}, .at = now + kPendingInterval, .tried = false};
  }
  const bool is_due = (begun_ == Instant() && !IsSwitchedOff()) || now >= NextLogin() || (owes_properties_ && IsCompared());
  const bool is_requested = handover_ && handover_->TakeRequest();
  early_by_ = is_requested && !is_due ? NextLogin() - now : Duration::zero();
  if (pending_ || is_due || is_requested) return Sleep(OpenNew(deadline));
  if (beating_ && now >= beat_ + heartbeat_interval_) return Sleep(Beat(deadline));
  Next early = Sleep(absl::OkStatus());
  early.tried = false;
  return early;
}

void CanaryEye::Leave(const Deadline&) {
  if (handover_) handover_->AcceptRequestsFrom(Instant::max());
}
