#include "exporters/postgres-ha/eyes/database_access.h"

namespace {

// Returns NULL if the query has no row.
absl::StatusOr<std::optional<std::string>> AskForValue(Connection& connection, const char* name,
                                                       const std::string& query, const Deadline& deadline) {
  const auto responses = connection.Run({{{name, query.c_str(), false}}}, deadline);
  const absl::StatusOr<Rows> result = responses.ok() ? responses->front() : responses.status();
  if (!result.ok()) return result.status();
  return result->rows.empty() || result->rows[0].empty() ? std::nullopt : result->rows[0][0];
}

constexpr char kReadOnlySettings[] =
    "(select setrole, setdatabase, pg_catalog.split_part(entry, '=', 2) as value from pg_catalog.pg_db_role_setting,"
    " pg_catalog.unnest(setconfig) as entry where entry like 'default_transaction_read_only=%') as settings";

// An exporter names its session only after the login, so a new session may yet turn out to be an exporter's. And if any
// exporter is a superuser, the server counts its logins with those of the clients. Servers before 14 count none.
constexpr char kClientsOfDatabase[] =
    "with sessions as (select datid, backend_start, state_change, backend_type = 'client backend' as is_client,"
    "   rolsuper, application_name = 'sentinel_exporter' or pid = pg_catalog.pg_backend_pid() as is_exporter"
    "   from pg_catalog.pg_stat_get_activity(null) join pg_catalog.pg_roles as r on r.oid = usesysid)"
    " select current_setting('is_superuser') = 'on', extract(epoch from login), extract(epoch from statement),"
    " case when not exists (select from sessions where rolsuper and is_exporter) then to_jsonb(d) ->> 'sessions' end,"
    " case when is_deserted then tup_inserted + tup_updated + tup_deleted end,"
    " case when is_deserted and datname = current_database() then (select sum(pg_stat_get_tuples_inserted(oid)"
    "   + pg_stat_get_tuples_updated(oid) + pg_stat_get_tuples_deleted(oid)) from pg_catalog.pg_class"
    "   where relkind = 'r' and oid >= 16384) end"
    " from pg_catalog.pg_stat_database as d,"
    " lateral (select max(backend_start) as login, max(state_change) as statement from sessions"
    "   where datid = d.datid and rolsuper and is_client and not is_exporter"
    "   and backend_start < now() - interval '2 s') as superusers,"
    " lateral (select not exists (select from sessions where datid = d.datid and not rolsuper and not is_exporter)"
    "   as is_deserted) as others"
    " where datname = ";

const Row* OnlyRow(const absl::StatusOr<Rows>& response, std::size_t columns) {
  return response.ok() && response->rows.size() == 1 && response->rows[0].size() == columns ? &response->rows[0]
                                                                                            : nullptr;
}

}  // namespace

absl::StatusOr<std::optional<bool>> AskForReadOnlyDefault(Connection& connection, const std::string& database,
                                                          const Deadline& deadline) {
  const std::string query = std::string("select value::boolean from ") + kReadOnlySettings +
                            " join pg_catalog.pg_database as d on d.oid = setdatabase"
                            " where setrole = 0 and datname = " +
                            SqlLiteral(database);
  const auto value = AskForValue(connection, "read_only_default", query, deadline);
  if (!value.ok()) return value.status();
  return *value ? std::optional(*value == "t") : std::nullopt;
}

// A session that may write proves nothing, because its role may be the only one that is exempt.
absl::StatusOr<ReadOnlyBy> AskWhyReadOnly(Connection& connection, const std::string& database,
                                          bool session_is_read_only, const Deadline& deadline) {
  if (!session_is_read_only) {
    // Most servers have no such setting at all, and a new session needs milliseconds to plan the next query.
    const auto has_settings =
        AskForValue(connection, "has_settings", "select true from pg_catalog.pg_db_role_setting limit 1", deadline);
    if (has_settings.ok() && !*has_settings) return ReadOnlyBy::kNothing;
  }
  const auto is_on = AskForReadOnlyDefault(connection, database, deadline);
  if (!is_on.ok()) return is_on.status();
  if (*is_on == true) return ReadOnlyBy::kDatabase;
  if (!session_is_read_only) return ReadOnlyBy::kNothing;
  const auto source =
      AskForValue(connection, "read_only_source",
                  "select source from pg_catalog.pg_settings where name = 'default_transaction_read_only'", deadline);
  if (!source.ok()) return source.status();
  if (*source == "database") return ReadOnlyBy::kDatabase;
  const bool is_own = *source == "user" || *source == "database user" || *source == "client" || *source == "session";
  return is_own ? ReadOnlyBy::kNothing : ReadOnlyBy::kServer;
}

// A role's setting for this database overrides that for all, and either applies only at its login. The exporter may use
// the application's role, as on a managed server. That role owns the database, or may write to a table.
// Amazon RDS exempts its own role on every server.
absl::StatusOr<std::string> AskForExemptRole(Connection& connection, const std::string& database,
                                             const Deadline& deadline) {
  const std::string query =
      std::string("select min(rolname::text) from pg_catalog.pg_database as d,") +
      " lateral (select distinct on (setrole) setrole, value from " + kReadOnlySettings +
      "   where setdatabase in (0, d.oid) order by setrole, setdatabase desc) as effective"
      " join pg_catalog.pg_roles as r on r.oid = setrole"
      " where not value::boolean and rolcanlogin and has_database_privilege(r.oid, d.oid, 'connect')"
      " and (rolname <> session_user or pg_has_role(datdba, 'member') or datname = current_database() and exists"
      "   (select from pg_catalog.pg_class as c where relkind = 'r' and c.oid >= 16384"
      "     and has_table_privilege(c.oid, 'insert, update, delete')))"
      " and rolname <> 'rdsadmin' and datname = " +
      SqlLiteral(database);
  const auto role = AskForValue(connection, "exempt_role", query, deadline);
  if (!role.ok()) return role.status();
  return role->value_or("");
}

LimitQuery::LimitQuery(const std::string& database, bool is_zero)
    : limit_(
          "select bool_or(datconnlimit = 0), extract(epoch from now()), extract(epoch from pg_postmaster_start_time())"
          " from pg_catalog.pg_database where datname = " +
          SqlLiteral(database)),
      clients_(is_zero ? kClientsOfDatabase + SqlLiteral(database) : "") {}

std::vector<Statement> LimitQuery::statements() const {
  std::vector<Statement> statements = {{"database_limit", limit_.c_str()}};
  if (!clients_.empty()) statements.push_back({"database_clients", clients_.c_str()});
  return statements;
}

std::optional<LimitLook> LimitQuery::Read(std::span<const absl::StatusOr<Rows>> responses) {
  const Row* limit = OnlyRow(responses[0], 3);
  if (limit == nullptr) return std::nullopt;
  const auto time = ToNumber(limit->at(1));
  const auto start = ToNumber(limit->at(2));
  if (!time || !start) return std::nullopt;
  LimitLook look{.is_zero = limit->at(0) == "t", .unix_seconds = *time, .start_unix_seconds = *start};
  const Row* clients = responses.size() > 1 ? OnlyRow(responses[1], 6) : nullptr;
  if (clients == nullptr) return look;
  look.is_superuser = clients->at(0) == "t";
  look.login_unix_seconds = ToNumber(clients->at(1));
  look.statement_unix_seconds = ToNumber(clients->at(2));
  look.logins = ToInteger(clients->at(3));
  look.written_rows = ToInteger(clients->at(4));
  look.written_table_rows = ToInteger(clients->at(5));
  return look;
}
