#include "common/postgres/session.h"

#include <libpq-fe.h>

#include "common/net/certificate.h"
#include "common/text/known_secrets.h"

using namespace std::chrono_literals;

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

PGconn* StartLogin(const PostgresSession::Parameters& parameters) {
  std::vector<const char*> keys, values;
  for (const auto& [key, value] : parameters) {
    keys.push_back(key.c_str());
    values.push_back(value.c_str());
  }
  keys.push_back(nullptr);
  values.push_back(nullptr);
  return PQconnectStartParams(keys.data(), values.data(), /*expand_dbname=*/0);
}

// The password may come from PGPASSWORD or a password file.
void NotePassword(const PGconn* conn) {
  if (const char* password = PQpass(conn)) NoteSecret(password);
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

PostgresSession::PostgresSession(const Parameters& parameters) : conn_(StartLogin(parameters)) {
  NotePassword(conn_);
  const auto receive = [](void* self, const PGresult* notice) {
    static_cast<PostgresSession*>(self)->NoteEnding(notice);
  };
  PQsetNoticeReceiver(conn_, receive, this);
  if (PQstatus(conn_) == CONNECTION_BAD) login_events_ = 0;
}

PostgresSession::~PostgresSession() { PQfinish(conn_); }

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
