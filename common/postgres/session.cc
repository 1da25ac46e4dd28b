#include "common/postgres/session.h"

#include <libpq-fe.h>

#include <optional>

#include "common/net/certificate.h"
#include "common/text/known_secrets.h"
#include "common/text/strings.h"

using namespace std::literals;

namespace {

std::string ErrorField(const PGresult* result, int code) {
  const char* text = PQresultErrorField(result, code);
  return text == nullptr ? "" : text;
}

// A data exception quotes the value that has caused it, which may come from any row. Translations use guillemets.
std::string WithoutQuotedValue(std::string message) {
  std::size_t begin = message.npos, end = 0;
  for (const std::string_view quote : {"\"", "«", "»", "“", "”"}) {
    const std::size_t first = message.find(quote);
    if (first == message.npos) continue;
    begin = std::min(begin, first);
    end = std::max(end, message.rfind(quote) + quote.size());
  }
  return begin < end ? message.replace(begin, end - begin, "\"***\"") : message;
}

PGconn* StartLogin(const PostgresSession::Parameters& parameters, bool expands_dbname) {
  std::vector<const char*> keys, values;
  for (const auto& [key, value] : parameters) {
    keys.push_back(key.c_str());
    values.push_back(value.c_str());
  }
  keys.push_back(nullptr);
  values.push_back(nullptr);
  return PQconnectStartParams(keys.data(), values.data(), expands_dbname ? 1 : 0);
}

// The password may come from PGPASSWORD or a password file.
void NotePassword(const PGconn* conn) {
  if (const char* password = PQpass(conn)) NoteSecret(password);
}

// It may come from the parameters, a service file or PGCONNECT_TIMEOUT.
std::optional<Duration> ConnectTimeoutOf(PGconn* conn) {
  const std::unique_ptr<PQconninfoOption, decltype(&PQconninfoFree)> options(PQconninfo(conn), PQconninfoFree);
  for (const PQconninfoOption* option = options.get(); option != nullptr && option->keyword != nullptr; ++option) {
    if (option->keyword != "connect_timeout"sv || option->val == nullptr) continue;
    const int seconds = ParseExact<int>(Trim(option->val)).value_or(0);
    if (seconds > 0) return std::chrono::seconds(seconds);
  }
  return std::nullopt;
}

}  // namespace

void FreePostgresResult::operator()(PGresult* result) const { PQclear(result); }

std::string ResultState(const PGresult* result) { return ErrorField(result, PG_DIAG_SQLSTATE); }

std::string ResultMessage(const PGresult* result) {
  const char* text = PQresultErrorField(result, PG_DIAG_MESSAGE_PRIMARY);
  std::string message = text == nullptr ? "failed" : text;
  if (ResultState(result).starts_with("22")) message = WithoutQuotedValue(std::move(message));
  return ServerMessage(message, kMaxPostgresMessageBytes);
}

PostgresSession::PostgresSession(const Parameters& parameters, bool expands_dbname)
    : conn_(StartLogin(parameters, expands_dbname)) {
  NotePassword(conn_);
  const auto receive = [](void* self, const PGresult* notice) {
    static_cast<PostgresSession*>(self)->NoteEnding(notice);
  };
  PQsetNoticeReceiver(conn_, receive, this);
  if (PQstatus(conn_) == CONNECTION_BAD) login_events_ = 0;
}

PostgresSession::~PostgresSession() { PQfinish(conn_); }

absl::Status PostgresSession::AwaitLogin(const Deadline& deadline) {
  for (const char* name : {PQuser(conn_), PQdb(conn_)})
    if (name != nullptr) NotePublicName(name);
  const std::optional<Duration> connect_timeout = ConnectTimeoutOf(conn_);
  if (login_events_ != 0 && connect_timeout && *connect_timeout < deadline.Left()) {
    // Only libpq's blocking login goes on to the next address after that time. It starts over, but unlike PQconnectdb()
    // keeps the server's notices off standard error.
    PQreset(conn_);
    NotePassword(conn_);
    login_events_ = 0;
  }
  while (login_events_ != 0) {
    if (deadline.Over() || Wait(login_events_, deadline) == 0) return absl::DeadlineExceededError("login: no response");
    ContinueLogin();
    NotePassword(conn_);  // Each host may have another.
  }
  if (PQstatus(conn_) == CONNECTION_OK && PQsetnonblocking(conn_, 1) == 0) return absl::OkStatus();
  return absl::UnavailableError(ServerMessage(PQerrorMessage(conn_), kMaxPostgresMessageBytes));
}

absl::StatusOr<std::vector<std::string>> PostgresSession::QueryRow(const char* statement, const Deadline& deadline) {
  if (PQsendQuery(conn_, statement) != 1) return absl::UnavailableError("cannot send the query");
  PQsetSingleRowMode(conn_);  // Otherwise libpq would collect any number of rows.
  if (auto sent = Flush(deadline); !sent.ok()) return sent;
  PostgresResult row;
  // The row is followed by the end of the result, and that by null.
  for (const std::optional<ExecStatusType> expected : {std::optional(PGRES_SINGLE_TUPLE), {PGRES_TUPLES_OK}, {}}) {
    if (auto ready = AwaitResult(deadline); !ready.ok()) return ready;
    PostgresResult result = TakeResult();
    if (IsOver()) return absl::UnavailableError(ending_.message.empty() ? "connection lost" : ending_.message);
    const auto status = result ? std::optional(PQresultStatus(result.get())) : std::nullopt;
    if (status == PGRES_FATAL_ERROR) return absl::UnknownError(ResultMessage(result.get()));
    if (status != expected) return absl::DataLossError("the result is not one row");
    if (!row) row = std::move(result);
  }
  std::vector<std::string> values(static_cast<std::size_t>(PQnfields(row.get())));
  for (int column = 0; column < std::ssize(values); ++column) values[column] = PQgetvalue(row.get(), 0, column);
  return values;
}

void PostgresSession::ContinueLogin() {
  switch (PQconnectPoll(conn_)) {
    case PGRES_POLLING_OK:
    case PGRES_POLLING_FAILED:
      login_events_ = 0;
      break;
    case PGRES_POLLING_READING:
      login_events_ = POLLIN;
      break;
    default:
      login_events_ = POLLOUT;
  }
}

int PostgresSession::Wait(short events, const Deadline& deadline, const StillWanted& wanted) const {
  // libpq may read only half of a TLS record, if a proxy sends larger ones than PostgreSQL does.
  if ((events & POLLIN) && HasPendingBytes(static_cast<const ssl_st*>(PQsslStruct(conn_, "OpenSSL")))) return POLLIN;
  while (true) {
    const int ready = (wanted ? deadline.AtMost(100ms) : deadline).Wait(PQsocket(conn_), events);
    if (ready != 0 || deadline.Over() || !wanted()) return ready;
  }
}

absl::Status PostgresSession::Flush(const Deadline& deadline, const StillWanted& wanted) {
  constexpr char kLost[] = "connection lost while sending the query";
  while (const int left = PQflush(conn_)) {
    if (left < 0) return absl::UnavailableError(kLost);
    const int events = Wait(POLLIN | POLLOUT, deadline, wanted);
    if (events == 0) return absl::DeadlineExceededError("the server does not read the query");
    if ((events & POLLIN) && PQconsumeInput(conn_) != 1) return absl::UnavailableError(kLost);
  }
  return absl::OkStatus();
}

absl::Status PostgresSession::AwaitResult(const Deadline& deadline, const StillWanted& wanted) {
  while (PQisBusy(conn_)) {
    if (Wait(POLLIN, deadline, wanted) == 0) return absl::DeadlineExceededError("no response");
    if (PQconsumeInput(conn_) != 1) return absl::UnavailableError("connection lost while waiting");
  }
  return absl::OkStatus();
}

PostgresResult PostgresSession::TakeResult() {
  PostgresResult result(PQgetResult(conn_));
  if (result) NoteEnding(result.get());
  return result;
}

bool PostgresSession::IsOver() const { return PQstatus(conn_) != CONNECTION_OK || ending_.is_fatal; }

void PostgresSession::NoteEnding(const PGresult* message) {
  const std::string state = ResultState(message);
  if (state == "57P02") ending_.is_crash = true;  // crash_shutdown comes as a warning.
  const std::string severity = ErrorField(message, PG_DIAG_SEVERITY_NONLOCALIZED);
  if (severity != "FATAL" && severity != "PANIC") return;
  ending_.is_fatal = true;
  ending_.message = ServerMessage(ErrorField(message, PG_DIAG_MESSAGE_PRIMARY), kMaxPostgresMessageBytes);
  // A backend whose postmaster has died reports admin_shutdown too, from be-secure.c.
  ending_.is_shutdown = state == "57P01" && ErrorField(message, PG_DIAG_SOURCE_FILE) != "be-secure.c";
}
