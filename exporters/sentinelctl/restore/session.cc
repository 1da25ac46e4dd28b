#include "exporters/sentinelctl/restore/session.h"

#include <libpq-fe.h>

#include <cstring>

#include "common/text/strings.h"
#include "exporters/sentinelctl/restore/messages.h"
#include "exporters/sentinelctl/restore/sql_states.h"

namespace sentinelctl::restore {
namespace {

// These override what a backup sets with ALTER DATABASE or ALTER ROLE.
constexpr char kSessionSettings[] =
    "-c session_preload_libraries= -c local_preload_libraries= -c role=none -c statement_timeout=0 "
    "-c default_transaction_read_only=off -c synchronous_commit=off -c log_statement=none "
    "-c log_min_duration_statement=-1";

using QueryResult = std::unique_ptr<PGresult, decltype(&PQclear)>;

QueryResult SendStatement(PGconn* connection, const std::string& statement) {
  return {PQexecParams(connection, statement.c_str(), 0, nullptr, nullptr, nullptr, nullptr, 0), PQclear};
}

std::string ConnectionError(const PGconn* connection) {
  const std::string message = PQerrorMessage(connection);
  const std::size_t fatal = message.find("FATAL:");
  const std::size_t begin = fatal == message.npos ? 0 : fatal;
  const std::optional<std::string> detail = TextBetween(message, "\nDETAIL:  ", "\n");
  return message.substr(begin, message.find('\n', begin) - begin) + (detail ? ": " + *detail : "");
}

// The context is like "COPY orders, line 7, column id: ...".
std::optional<long> CopyRowOf(const PGresult* result) {
  const char* context = PQresultErrorField(result, PG_DIAG_CONTEXT);
  if (context == nullptr || !std::string_view(context).starts_with("COPY ")) return std::nullopt;
  const auto rest = TextBetween(std::string(context) + ",", ", line ", ",");
  return rest ? ParseExact<long>(rest->substr(0, rest->find(':'))) : std::nullopt;
}

std::optional<SqlError> ErrorOf(const PGconn* connection, const PGresult* result) {
  const ExecStatusType status = PQresultStatus(result);
  if (status == PGRES_COMMAND_OK || status == PGRES_TUPLES_OK || status == PGRES_EMPTY_QUERY) return std::nullopt;
  const char* state = PQresultErrorField(result, PG_DIAG_SQLSTATE);
  const char* message = PQresultErrorField(result, PG_DIAG_MESSAGE_PRIMARY);
  if (state == nullptr || message == nullptr) return SqlError{"", ConnectionError(connection)};
  const char* detail = PQresultErrorField(result, PG_DIAG_MESSAGE_DETAIL);
  return SqlError{state, detail == nullptr ? message : std::string(message) + ": " + detail, CopyRowOf(result)};
}

}  // namespace

void Session::Closer::operator()(pg_conn* connection) const { PQfinish(connection); }

absl::StatusOr<Session> Session::Open(const ServerAddress& address, const std::string& database) {
  // The server asks for no password. Giving one keeps libpq from reading ~/.pgpass.
  const char* const keys[] = {"host", "port", "user", "dbname", "password", "options", nullptr};
  const char* const values[] = {address.socket_folder.c_str(),
                                "5432",
                                address.user.c_str(),
                                database.c_str(),
                                "unused",
                                kSessionSettings,
                                nullptr};
  Session session(PQconnectdbParams(keys, values, /*expand_dbname=*/0));
  PGconn* connection = session.connection_.get();
  if (PQstatus(connection) != CONNECTION_OK)
    return absl::UnavailableError("cannot connect to the scratch server: " + ConnectionError(connection));
  PQsetNoticeProcessor(
      connection, [](void*, const char*) {}, nullptr);

  const auto cluster_name = session.QueryValue("SHOW cluster_name");
  if (!cluster_name.ok()) return cluster_name.status();
  if (*cluster_name != address.cluster_name)
    return absl::FailedPreconditionError("another server responds on the socket of the scratch server");
  return session;
}

std::optional<SqlError> Session::Execute(const std::string& statement) {
  return ErrorOf(connection_.get(), SendStatement(connection_.get(), statement).get());
}

// In the extended protocol, libpq gets out of step if COPY fails before it reads a row. So that protocol only verifies
// that the text is a single statement, and the simple one executes it.
std::optional<SqlError> Session::CopyIn(const std::string& statement, const CopySource& source) {
  PGconn* connection = connection_.get();
  QueryResult result(PQprepare(connection, "", statement.c_str(), 0, nullptr), PQclear);
  if (PQresultStatus(result.get()) == PGRES_COMMAND_OK) result.reset(PQexec(connection, statement.c_str()));
  if (PQresultStatus(result.get()) == PGRES_COPY_IN) {
    while (const auto line = source())
      if (PQputCopyData(connection, line->data(), static_cast<int>(line->size())) != 1) break;
    PQputCopyEnd(connection, nullptr);
    result.reset(PQgetResult(connection));
  }
  return ErrorOf(connection, result.get());
}

absl::StatusOr<Session::Rows> Session::Query(const std::string& statement) {
  const QueryResult result = SendStatement(connection_.get(), statement);
  if (const auto error = ErrorOf(connection_.get(), result.get()))
    return absl::UnknownError(SqlStateInWords(error->state));
  Rows rows(PQntuples(result.get()));
  for (int row = 0; row < PQntuples(result.get()); ++row) {
    for (int column = 0; column < PQnfields(result.get()); ++column) {
      auto& value = rows[row].emplace_back();
      if (PQgetisnull(result.get(), row, column) == 0) value = PQgetvalue(result.get(), row, column);
    }
  }
  return rows;
}

absl::StatusOr<std::optional<std::string>> Session::QueryValue(const std::string& statement) {
  const auto rows = Query(statement);
  if (!rows.ok()) return rows.status();
  if (rows->empty() || rows->front().empty()) return std::nullopt;
  return rows->front().front();
}

std::string Session::database() const { return PQdb(connection_.get()); }

bool Session::has_standard_strings() const {
  const char* value = PQparameterStatus(connection_.get(), "standard_conforming_strings");
  return value == nullptr || std::strcmp(value, "on") == 0;
}

std::string Session::QuoteLiteral(const std::string& text) const {
  const std::unique_ptr<char, decltype(&PQfreemem)> quoted(PQescapeLiteral(connection_.get(), text.data(), text.size()),
                                                           PQfreemem);
  return quoted ? quoted.get() : "NULL";
}

std::optional<std::string> DatabaseNameIn(const std::string& argument) {
  const bool is_connection_string = argument.find('=') != argument.npos || argument.starts_with("postgresql://") ||
                                    argument.starts_with("postgres://");
  if (!is_connection_string) return argument;
  const std::unique_ptr<PQconninfoOption, decltype(&PQconninfoFree)> parts(PQconninfoParse(argument.c_str(), nullptr),
                                                                           PQconninfoFree);
  for (const PQconninfoOption* part = parts.get(); part != nullptr && part->keyword != nullptr; ++part)
    if (std::strcmp(part->keyword, "dbname") == 0 && part->val != nullptr) return part->val;
  return std::nullopt;
}

}  // namespace sentinelctl::restore
