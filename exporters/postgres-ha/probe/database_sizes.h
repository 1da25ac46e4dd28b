#pragma once
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "common/scrape/probe_page.h"
#include "exporters/postgres-ha/eyes/connection.h"

// The cached sizes of a server's databases. To measure one, the server has to stat each of its files.
//
// Each database has a query of its own, so that one that fails or is too large does not affect the others. The server
// skips the queries that it has not begun within a time budget, and those come first at the next scrape.
class DatabaseSizes {
 public:
  // The databases that the role may measure. A denied query would be logged, and counted as a rollback.
  static constexpr Statement kList = {
      "probe_databases",
      "select oid, datname from pg_database where has_database_privilege(oid, 'connect')"
      " or pg_has_role('pg_read_all_stats', 'usage')"};

  struct Query {
    long long oid = 0;
    std::string text;
  };

  // Takes the result of kList. A renamed database keeps its size, and a dropped one is forgotten.
  void SetDatabases(const Rows& list);
  // Returns the queries that are due, the longest overdue first. The budget begins at `server_unix_seconds`.
  std::vector<Query> DueQueries(Instant now, double server_unix_seconds) const;
  void Record(const Query& query, const absl::StatusOr<Rows>& result, Instant now);
  // Adds the sizes that are known and recent. Returns the error of a database whose last query failed.
  absl::Status AddTo(ProbePage& out, Instant now) const;

 private:
  struct Database {
    std::string name;
    std::optional<double> bytes;
    Instant measured_at;
    Instant due_at = Instant::min();
    absl::Status status;
  };
  std::map<long long, Database> databases_;  // By OID.
};
