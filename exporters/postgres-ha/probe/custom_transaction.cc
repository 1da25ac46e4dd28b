#include "exporters/postgres-ha/probe/custom_transaction.h"

#include <algorithm>
#include <deque>

#include "absl/strings/str_format.h"
#include "common/scrape/probe_page.h"
#include "common/text/strings.h"

namespace {

// A query keeps its locks while it waits for the next one. A migration that needs them in another order would be
// aborted after deadlock_timeout. So the query gives up soon, and is repeated.
constexpr Duration kLongestLockWait = std::chrono::milliseconds(200);

// These are not simply passed on. Either the exporter has a say in them, or the server accepts them only before a
// transaction or a session begins.
constexpr std::string_view kReservedParameters[] = {"client_encoding",
                                                    "datestyle",
                                                    "default_transaction_read_only",
                                                    "idle_in_transaction_session_timeout",
                                                    "lock_timeout",
                                                    "log_connections",
                                                    "log_disconnections",
                                                    "statement_timeout",
                                                    "transaction_deferrable",
                                                    "transaction_isolation",
                                                    "transaction_read_only"};

// A script may end the transaction in which it began, or lengthen its timeout. It must still neither write nor outlast
// its session. The server can notice a closed connection only on some systems.
constexpr Statement kScriptGuard = {
    "script_guard",
    "select pg_catalog.set_config('default_transaction_read_only', 'on', false),"
    " pg_catalog.set_config('search_path', null, false), case when pg_catalog.version() like '%linux%'"
    " and pg_catalog.current_setting('client_connection_check_interval', true) is not null"
    " then pg_catalog.set_config('client_connection_check_interval', '1s', false) end",
    false};

// `value` is an expression, in which NULL stands for the role's own setting.
std::string SetConfig(const std::string& name, const std::string& value, bool is_local = true) {
  return "pg_catalog.set_config(" + SqlLiteral(name) + ", " + value + (is_local ? ", true)" : ", false)");
}

// The role comes last, because it may lack the right to set the others.
std::vector<const ServerParameters::value_type*> PassedOn(const ServerParameters& parameters) {
  std::vector<const ServerParameters::value_type*> passed;
  for (const auto& parameter : parameters)
    if (std::ranges::count(kReservedParameters, parameter.first) == 0) passed.push_back(&parameter);
  std::stable_partition(passed.begin(), passed.end(), [](auto* parameter) { return parameter->first != "role"; });
  return passed;
}

// Gives the exporter's own session the parameters, and only tries them in a pooler's. They are no part of a query's
// message, which the server shows in pg_stat_activity and in its log, because a value may be a secret.
absl::Status SetUpSession(Connection& connection, const ServerParameters& parameters, const Deadline& deadline) {
  std::deque<std::string> texts;
  std::vector<Statement> statements;
  if (connection.owns_session()) statements.push_back(kScriptGuard);
  for (const auto* parameter : PassedOn(parameters)) {
    const auto& [name, value] = *parameter;
    std::string& text = texts.emplace_back("select " + SetConfig(name, SqlLiteral(value), !connection.owns_session()));
    // The server's error would repeat an unknown name, which may be the rest of a password.
    if (name.find('.') == name.npos)
      text += " where pg_catalog.current_setting(" + SqlLiteral(name) + ", true) is not null";
    statements.push_back({name.c_str(), text.c_str(), false});
  }
  if (statements.empty()) return absl::OkStatus();
  const auto responses = connection.Run({statements}, deadline);
  if (!responses.ok()) return responses.status();
  if (absl::Status error = FirstErrorOf(*responses); !error.ok()) return error;
  if (std::ranges::none_of(*responses, [](auto& response) { return response->rows.empty(); })) return absl::OkStatus();
  return absl::InvalidArgumentError(
      "the server does not know a parameter of the connection string, PGOPTIONS or query_sessions: correct its name, or"
      " quote the password if it is part of that");
}

// The exporter's own session has the settings of the polls. A pooler's is as the operator has set it up.
std::string ValueOf(const std::string& name, const ServerParameters& parameters, bool owns_session) {
  if (const auto given = parameters.find(name); given != parameters.end()) return SqlLiteral(given->second);
  return owns_session ? "null" : "pg_catalog.current_setting(" + SqlLiteral(name) + ")";
}

std::string TransactionSetup(const ServerParameters& parameters, bool owns_session, Duration timeout) {
  // The server converts the user's units, and shows the timeout in a form that is also an interval. 0 means none.
  const auto set_at_most = [&](const std::string& name, Duration limit) {
    return SetConfig(name,
                     absl::StrFormat("least(%d, nullif(extract(epoch from %s::interval), 0) * 1000)::bigint::text",
                                     limit / std::chrono::milliseconds(1),
                                     SetConfig(name, ValueOf(name, parameters, owns_session))));
  };
  std::vector<std::string> calls = {SetConfig("transaction_read_only", "'on'"), SetConfig("datestyle", "'ISO, MDY'"),
                                    "case when pg_catalog.getdatabaseencoding() = 'SQL_ASCII' then " +
                                        SetConfig("client_encoding", "'SQL_ASCII'") + " end",
                                    set_at_most("statement_timeout", timeout),
                                    set_at_most("lock_timeout", kLongestLockWait)};
  if (owns_session)  // An earlier script may have changed it.
    calls.push_back(SetConfig("search_path", ValueOf("search_path", parameters, owns_session)));
  else
    for (const auto* parameter : PassedOn(parameters))
      calls.push_back(SetConfig(parameter->first, SqlLiteral(parameter->second)));
  return "select " + Join(calls, ", ");
}

}  // namespace

absl::StatusOr<Rows> RunCustomQuery(Connection& connection, const std::string& text, const ServerParameters& parameters,
                                    const Deadline& deadline) {
  // This finds out whose session it is, and awaits the responses that are overdue.
  if (auto ready = connection.Run({}, deadline); !ready.ok()) return ready.status();
  if (!connection.is_set_up()) {
    if (absl::Status error = SetUpSession(connection, parameters, deadline); !error.ok()) return error;
    connection.NoteSetUp();
  }
  const Duration timeout = std::max<Duration>(deadline.Left() - kTimeForCancellation, std::chrono::milliseconds(1));
  const std::string setup = TransactionSetup(parameters, connection.owns_session(), timeout);
  return connection.RunReadOnly({"setup", setup.c_str()}, text, ProbePage::kMaxSamples, deadline);
}
