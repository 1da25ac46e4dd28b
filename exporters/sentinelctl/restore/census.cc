#include "exporters/sentinelctl/restore/census.h"

#include <cmath>

#include "common/system/errors.h"

namespace sentinelctl::restore {
namespace {

// A connection limit of -2 marks a database whose DROP was interrupted.
constexpr char kListDatabases[] =
    "SELECT datname FROM pg_catalog.pg_database WHERE datallowconn AND datconnlimit <> -2 AND datname <> 'template1'";
// For the table of an extension, the second column is the transaction that created the extension. If users may add
// rows, the third is the clause with which pg_dump selects those. The chunks of TimescaleDB are not part of their
// extension.
constexpr char kListTables[] =
    "SELECT c.oid::regclass, e.xmin, "
    "(SELECT e.extcondition[i] FROM generate_subscripts(e.extconfig, 1) i WHERE e.extconfig[i] = c.oid LIMIT 1) "
    "FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace "
    "LEFT JOIN pg_depend d ON d.classid = 'pg_class'::regclass AND d.objid = c.oid AND d.deptype = 'e' "
    "LEFT JOIN pg_extension e ON e.oid = d.refobjid "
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
  const long long tables_before = census.tables;
  for (const auto& row : *tables) {
    const std::string table = row[0].value_or("");
    const auto& extension_xid = row[1];
    const auto& users_rows = row[2];
    std::string source = "ONLY " + table;
    // A table without rows of users is read too, because that reveals damaged pages.
    if (extension_xid && users_rows)
      source = "(SELECT xmin AS xid FROM " + source + " " + *users_rows +
               "\n) r WHERE NOT xid = " + session.QuoteLiteral(*extension_xid);
    const auto count = session.QueryValue("SELECT count(*) FROM " + source);
    if (!count.ok()) return Named("table " + table, count.status());
    const long long rows = std::atoll(count->value_or("0").c_str());
    if (extension_xid && (!users_rows || rows == 0)) continue;
    census.rows += rows;
    ++census.tables;
  }
  if (census.tables > tables_before) census.databases_with_tables.push_back(session.database());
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
  if (!std::isfinite(seconds)) return absl::DataLossError("--newest returned no time");
  return seconds;
}

}  // namespace sentinelctl::restore
