#include "exporters/sentinelctl/restore/census.h"

#include <cmath>

#include "common/system/errors.h"

namespace sentinelctl::restore {
namespace {

// A connection limit of -2 marks a database whose DROP was interrupted.
constexpr char kListDatabases[] =
    "SELECT datname FROM pg_catalog.pg_database WHERE datallowconn AND datconnlimit <> -2 AND datname <> 'template1'";
constexpr char kListTables[] =
    "SELECT c.oid::regclass FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace "
    "WHERE c.relkind = 'r' AND c.relpersistence <> 't' AND n.nspname NOT IN ('pg_catalog', 'information_schema')";

// A prepared transaction keeps its locks through recovery, and would block the count forever.
absl::Status RollBackPrepared(Session& session) {
  const auto prepared = session.Query("SELECT gid FROM pg_prepared_xacts WHERE database = current_database()");
  if (!prepared.ok()) return prepared.status();
  for (const auto& row : *prepared)
    if (auto done = session.Query("ROLLBACK PREPARED " + session.QuoteLiteral(row[0].value_or(""))); !done.ok())
      return done.status();
  return absl::OkStatus();
}

absl::Status CountDatabase(Session& session, Census& census) {
  if (auto set = session.Query("SET search_path = pg_catalog"); !set.ok()) return set.status();
  if (absl::Status rolled_back = RollBackPrepared(session); !rolled_back.ok()) return rolled_back;
  const auto tables = session.Query(kListTables);
  if (!tables.ok()) return tables.status();
  for (const auto& row : *tables) {
    const std::string table = row[0].value_or("");
    const auto count = session.QueryValue("SELECT count(*) FROM ONLY " + table);
    if (!count.ok()) return Named("table " + table, count.status());
    census.rows += std::atoll(count->value_or("0").c_str());
  }
  census.tables += std::ssize(*tables);
  if (!tables->empty()) census.databases_with_tables.push_back(session.database());
  return absl::OkStatus();
}

}  // namespace

absl::Status ForEachDatabase(const ScratchServer& server, const std::string& first_database,
                             const std::function<absl::Status(Session&)>& visit) {
  auto session = server.Connect(first_database);
  const auto rows = session.ok() ? session->Query(kListDatabases) : session.status();
  if (!rows.ok()) return rows.status();
  for (const auto& row : *rows) {
    const std::string database = row[0].value_or("");
    session = server.Connect(database);
    const absl::Status visited = session.ok() ? visit(*session) : session.status();
    if (!visited.ok()) return Named("database " + database, visited);
  }
  return absl::OkStatus();
}

absl::StatusOr<Census> TakeCensus(const ScratchServer& server, const std::string& first_database) {
  Census census;
  const auto count = [&](Session& session) { return CountDatabase(session, census); };
  if (absl::Status counted = ForEachDatabase(server, first_database, count); !counted.ok()) return counted;
  return census;
}

absl::StatusOr<double> QueryNewestData(const ScratchServer& server, const std::string& database, std::string query) {
  query.erase(query.find_last_not_of("; \n") + 1);
  const auto value = server.QueryValue(database, "SELECT extract(epoch FROM (" + query + "\n)::timestamptz)");
  if (!value.ok()) return Named("--newest failed in the database " + database, value.status());
  const double seconds = std::strtod(value->value_or("nan").c_str(), nullptr);
  if (!std::isfinite(seconds)) return absl::DataLossError("--newest returned no time: " + query);
  return seconds;
}

}  // namespace sentinelctl::restore
