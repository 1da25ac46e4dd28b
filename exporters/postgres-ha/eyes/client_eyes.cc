#include "exporters/postgres-ha/eyes/client_eyes.h"

namespace {

using CheckResult = ApplicationLook::Result;

constexpr Duration kSequencesInterval = std::chrono::minutes(1);
// A write port may lead to another server by now, so a connection without a response is not kept for long.
constexpr Duration kGiveUpApplication = std::chrono::seconds(10);

constexpr Statement kFetchRows = {"statement", "fetch 100 from sentinel_check"};
constexpr Statement kCloseCursor = {"statement", "close sentinel_check"};
constexpr Statement kIsReadOnly = {
    "read_only",
    "select pg_catalog.pg_is_in_recovery() or pg_catalog.current_setting('default_transaction_read_only')::boolean,"
    " extract(epoch from pg_catalog.pg_postmaster_start_time())"};

// A sequence ends at its maximum, or at that of its column's type. Reading one takes an entry in the server's lock
// table, so at most 500 are read, and none that is too large to run out.
constexpr Statement kFullestSequence = {
    "sequences",
    "select seqrelid::regclass, (pg_catalog.pg_sequence_last_value(seqrelid) + seqincrement::numeric - 1) / highest"
    " from (select * from (select seqrelid, seqincrement, least(seqmax,"
    "     case atttypid when 'int2'::regtype then 32767 when 'int4'::regtype then 2147483647 end) as highest"
    "   from pg_catalog.pg_sequence join pg_catalog.pg_class as c on c.oid = seqrelid and relpersistence = 'p'"
    "   left join pg_catalog.pg_depend on classid = 'pg_class'::regclass and objid = seqrelid and deptype in ('a', 'i')"
    "   left join pg_catalog.pg_attribute on attrelid = refobjid and attnum = refobjsubid"
    "   where not seqcycle and seqincrement > 0 offset 0) as ascending"
    "   where highest between 1 and 1e15 and pg_catalog.has_sequence_privilege(seqrelid, 'select, usage')"
    "   order by seqrelid limit 500) as readable"
    " order by 2 desc nulls last limit 1"};

// A statement keeps its locks while it waits for the next one. A migration that needs them in another order would wait
// for it, and be aborted after deadlock_timeout.
std::string TransactionSetup(Duration timeout) {
  return "select pg_catalog.set_config('transaction_read_only', 'on', true),"
         " pg_catalog.set_config('lock_timeout', '100', true), pg_catalog.set_config('statement_timeout', '" +
         std::to_string(timeout / std::chrono::milliseconds(1)) + "', true)";
}

// Waits for a lock as long as the application would, but releases the other locks at each lock_timeout. The server
// repeats the statement itself, because it would log each failure that reaches the client.
//
// Each attempt begins at the back of the queue, and may never reach the front of one that moves. So the wait also ends
// once the transactions that held or awaited an exclusive lock at its start are over. Reading pg_locks briefly stops
// the server's lock manager, so only every fifth attempt does.
std::string RepeatedWhileLocked(const std::string& declare_cursor) {
  const std::string lockers =
      "array(select virtualtransaction from pg_catalog.pg_locks join pg_catalog.pg_class as c on c.oid = relation"
      " where mode = 'AccessExclusiveLock' and relpersistence <> 't' and database ="
      " (select oid from pg_catalog.pg_database where datname = pg_catalog.current_database()))";
  return "do " +
         SqlLiteral("declare ahead text[] := '{}'; present text[]; begin loop present := " + lockers +
                    "; if ahead = '{}' then ahead := present; elsif present <> '{}' and not ahead && present then"
                    " perform pg_catalog.set_config('sentinel.queue_moves', 'on', true); return; end if;"
                    " for attempt in 1..5 loop begin execute " +
                    SqlLiteral(declare_cursor) +
                    "; execute 'move 100 from sentinel_check'; execute 'close sentinel_check'; return;"
                    " exception when lock_not_available then null; end; end loop; end loop; end");
}
constexpr Statement kQueueMoves = {"queue_moves", "select pg_catalog.current_setting('sentinel.queue_moves', true)"};

CheckResult ResultOfConnection(Answer answer) {
  if (IsTimeout(answer)) return CheckResult::kTimesOut;
  const bool rejected =
      (IsRefusal(MetBy(answer)) && answer != Answer::kLimited) || MetBy(answer) == PollOutcome::kLocalError;
  return rejected ? CheckResult::kLoginRejected : CheckResult::kNoConnection;
}

}  // namespace

// A cursor accepts only a query, and limits the rows that the exporter receives. Without BEGIN it must be
// declared WITH HOLD, which has no effect on one that is closed before the commit.
ApplicationEye::ApplicationEye(std::shared_ptr<DataSetBoard> board, ApplicationOptions options)
    : board_(std::move(board)),
      options_(std::move(options)),
      declare_cursor_("declare sentinel_check no scroll cursor with hold for " + options_.statement) {}

void ApplicationEye::RecordSequence(const Rows& rows) {
  sequence_.reset();
  if (rows.rows.empty() || rows.rows[0].size() != 2) return;
  sequence_ = {rows.rows[0][0].value_or(""), ToNumber(rows.rows[0][1]).value_or(0)};
}

// A group is one implicit transaction, which the server ends by itself, also after an error. So none stays open, and
// a pooler accepts it in every mode. The second response is always that to kIsReadOnly.
absl::StatusOr<Responses> ApplicationEye::RunStatement(const Deadline& deadline) {
  if (auto opened = connection_->Open(deadline); !opened.ok()) return opened;
  const Deadline statement = Deadline::In(options_.timeout);
  std::string setup = TransactionSetup(options_.timeout);
  auto first = connection_->Run(
      {{{"setup", setup.c_str()}, kIsReadOnly, {"statement", declare_cursor_.c_str()}, kFetchRows, kCloseCursor}},
      deadline);
  const Duration left = statement.Left();
  // A timeout that comes before that of the statement is that of a lock.
  if (!first.ok() || !absl::IsDeadlineExceeded(FirstErrorOf(*first)) || left < std::chrono::milliseconds(1))
    return first;
  setup = TransactionSetup(left);
  const std::string repeated = RepeatedWhileLocked(declare_cursor_);
  auto second = connection_->Run(
      {{{"setup", setup.c_str()}, kIsReadOnly, {"statement", repeated.c_str()}, kQueueMoves}}, deadline);
  // The role may not be allowed to use PL/pgSQL.
  return second.ok() && absl::IsPermissionDenied(FirstErrorOf(*second)) ? first : second;
}

absl::Status ApplicationEye::Check(const Deadline& deadline, ApplicationLook& look) {
  const auto answers = RunStatement(deadline);
  if (!answers.ok()) {
    look.result = ResultOfConnection(connection_->answer());
    return answers.status();
  }
  if (absl::Status error = FirstErrorOf(*answers); !error.ok()) {
    look.result = absl::IsDeadlineExceeded(error) ? CheckResult::kTimesOut : CheckResult::kStatementFails;
    return error;
  }
  const std::vector<Row>& server = answers->at(1)->rows;
  if (server.size() == 1 && server[0].size() == 2 && server[0][0] == "f") look.writable_server = ToNumber(server[0][1]);
  if (options_.writes && !look.writable_server) {
    look.result = CheckResult::kReadOnly;
    return absl::FailedPreconditionError("its transactions are read-only; if that is intended, set writes: false");
  }
  if (answers->back()->rows == std::vector<Row>{{"on"}}) look.result = CheckResult::kWaitsItsTurn;
  const auto is_exhausted = [&] { return sequence_ && sequence_->ratio >= 1; };
  if (options_.writes && (Clock::now() >= sequences_due_ || (is_exhausted() && !ignores_exhaustion_))) {
    sequences_due_ = Clock::now() + kSequencesInterval;
    const std::string setup = TransactionSetup(options_.timeout);
    const auto read = connection_->Run({{{"setup", setup.c_str()}, kFullestSequence}}, deadline);
    const absl::Status status = read.ok() ? FirstErrorOf(*read) : read.status();
    look.errors["sequences"] = ErrorOf(status);
    if (status.ok()) RecordSequence(*read->at(1));
  }
  // A sequence that was exhausted from the start may be unused, and must not hide other failures.
  if (!has_worked_)
    ignores_exhaustion_ =
        is_exhausted() && !board_->With([](const DataSet& set) { return set.clients().LackedSequence(); });
  ignores_exhaustion_ = ignores_exhaustion_ && is_exhausted();
  if (!is_exhausted() || ignores_exhaustion_) return absl::OkStatus();
  look.result = CheckResult::kSequenceExhausted;
  return absl::FailedPreconditionError("sequence " + sequence_->name + " has no value left");
}

Next ApplicationEye::Look(const Deadline& deadline) {
  const Instant begin = Clock::now();
  if (begin < due_ && !(connection_ && connection_->fd() >= 0)) return {.status = status_, .at = due_};
  const auto address = board_->With([&](const DataSet& set) { return set.AddressForClients(begin); });
  if (!address) {
    connection_.reset();
    return {.status = {}, .at = begin + std::chrono::seconds(1), .tried = false};
  }
  if (!connection_ || HostPort{address->host, address->port} != address_) {
    address_ = {address->host, address->port};
    connection_.emplace(At(WithTimeout(options_.connection, TimeoutOf(options_)), *address), kGiveUpApplication);
    connection_->NoteStall(LoginStall::kAtServer);
  }
  ApplicationLook look{.address = address_};
  connection_->AwaitFreeSlot(
      board_->With([&](const DataSet& set) { return set.logins().IsSeenFull(set.history().leader(), begin); }));
  status_ = Check(deadline, look);
  const bool is_pending = connection_->answer() == Answer::kTimeout;
  // A shortage of the exporter's descriptors or memory says nothing about the application.
  look.is_local_error = MetBy(connection_->answer()) == PollOutcome::kLocalError;
  has_worked_ = has_worked_ || status_.ok();
  look.has_worked = !look.is_local_error && board_->With([](const DataSet& set) { return set.ApplicationHasWorked(); });
  look.error = ServerWords(std::string(status_.message()));
  look.sequence = sequence_;
  board_->Post({{"application", begin, Clock::now()}, {}, std::move(look)});
  // Also after a statement that has failed, because its table may be among those that are gone.
  rows_.Count(*board_, *connection_, deadline);
  if (!is_pending) connection_->EndLogin(/*spares_database=*/true, deadline);
  due_ = board_->With([&](const DataSet& set) {
    return set.logins().NextLogin({LoginPace::Check::kApplication, set.history().leader(), begin, kApplicationInterval},
                                  begin);
  });
  // A pending login must not stay in the database once the server has admitted it.
  return {.status = status_,
          .at = due_,
          .fd = connection_->fd(),
          .events = POLLIN,
          .asks_again = connection_->asks_again()};
}
