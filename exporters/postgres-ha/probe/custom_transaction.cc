#include "exporters/postgres-ha/probe/custom_transaction.h"

#include <algorithm>

#include "absl/strings/str_format.h"
#include "common/scrape/probe_page.h"
#include "common/text/strings.h"

namespace {

// A query keeps its locks while it waits for the next one. A migration that needs them in another order would be
// aborted after deadlock_timeout. So the query gives up soon, and is repeated.
constexpr Duration kLongestLockWait = std::chrono::milliseconds(200);

// The exporter chooses the first group. The server accepts the second only before a transaction or a session begins.
constexpr std::string_view kFixedParameters[] = {"client_encoding",
                                                 "datestyle",
                                                 "default_transaction_read_only",
                                                 "idle_in_transaction_session_timeout",
                                                 "transaction_read_only",

                                                 "log_connections",
                                                 "log_disconnections",
                                                 "transaction_deferrable",
                                                 "transaction_isolation"};

// `value` is an expression, in which NULL stands for the role's own setting.
std::string SetLocally(const std::string& name, const std::string& value) {
  return "pg_catalog.set_config(" + SqlLiteral(name) + ", " + value + ", true)";
}

// Removes the parameter, and returns its value as an expression.
std::string TakeValue(ServerParameters& parameters, const std::string& name) {
  const auto parameter = parameters.extract(name);
  return parameter ? SqlLiteral(parameter.mapped()) : "null";
}

// The server converts the user's units, and shows the timeout in a form that is also an interval. 0 means none.
std::string SetTimeoutAtMost(Duration limit, const std::string& name, ServerParameters& parameters) {
  return SetLocally(
      name, absl::StrFormat("least(%d, nullif(extract(epoch from %s::interval), 0) * 1000)::bigint::text",
                            limit / std::chrono::milliseconds(1), SetLocally(name, TakeValue(parameters, name))));
}

std::string CustomQuerySetup(ServerParameters parameters, Duration timeout) {
  std::vector<std::string> calls = {SetLocally("transaction_read_only", "'on'"),
                                    SetLocally("datestyle", "'ISO, MDY'"),
                                    "case when pg_catalog.getdatabaseencoding() = 'SQL_ASCII' then " +
                                        SetLocally("client_encoding", "'SQL_ASCII'") + " end",
                                    SetTimeoutAtMost(timeout, "statement_timeout", parameters),
                                    SetTimeoutAtMost(kLongestLockWait, "lock_timeout", parameters),
                                    SetLocally("search_path", TakeValue(parameters, "search_path"))};
  for (const std::string_view name : kFixedParameters) parameters.erase(std::string(name));
  const auto role = parameters.extract("role");  // It may lack the right to set the others.
  for (const auto& [name, value] : parameters) calls.push_back(SetLocally(name, SqlLiteral(value)));
  if (role) calls.push_back(SetLocally(role.key(), SqlLiteral(role.mapped())));
  return "select " + Join(calls, ", ");
}

}  // namespace

absl::StatusOr<Rows> RunCustomQuery(Connection& connection, const std::string& text, const ServerParameters& parameters,
                                    const Deadline& deadline) {
  const Duration timeout = std::max<Duration>(deadline.Left() - kTimeForCancellation, std::chrono::milliseconds(1));
  const std::string setup = CustomQuerySetup(parameters, timeout);
  return connection.RunReadOnly({"setup", setup.c_str()}, text, ProbePage::kMaxSamples, deadline);
}
