#pragma once
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "common/scrape/probe_page.h"
#include "exporters/postgres-ha/eyes/connection.h"

// The statistics of the tables in a server's databases, under the names of postgres_exporter.
//
// A server shows them only to a session in the same database. They are therefore read one database at a time. The
// counters of a database that is wanted by name are read by the scrape that serves them, because a cache would distort
// their rates. Sizes, and the databases that "*" finds, are read once a minute.
class TableStatistics {
 public:
  // The databases that the role may read. A session in a template would make CREATE DATABASE wait.
  static constexpr Statement kList = {
      "probe_table_databases",
      "select datname from pg_database where datallowconn and not datistemplate and datconnlimit <> -2"
      " and has_database_privilege(oid, 'connect') order by 1"};
  // For all databases of a server. A table has 29 series, and takes about 800 bytes here.
  static constexpr std::size_t kMaxTables = 30'000;

  // The next database to read, and how many of its tables may be kept.
  struct Reading {
    std::string database;
    std::size_t limit = 0;
    bool measures_sizes = true;
  };
  using Results = absl::StatusOr<Responses>;

  enum class Wanted { kByName, kByPattern };

  // `wanted` has names of databases, or "*" for all. The scrape is already logged in to the database `first`. The total
  // size is the series that postgres_exporter had up to 0.17.
  explicit TableStatistics(std::vector<std::string> wanted, std::string first = "", bool has_total_size = false)
      : wanted_(std::move(wanted)), first_(std::move(first)), has_total_size_(has_total_size) {}
  bool enabled() const { return !wanted_.empty(); }
  void Clear() { databases_.clear(); }
  std::size_t TablesOf(const std::string& database) const { return databases_.at(database).tables; }

  // In all of the following, `now` is the beginning of the scrape's readings, and identifies that scrape.

  // Takes the result of kList. Returns an error if a database that is wanted by name is not in it.
  absl::Status SetDatabases(const Rows& list, Instant now);
  // Makes the databases and their sizes due for which `is_urgent` returns true.
  void Hasten(const std::function<bool(const std::string&)>& is_urgent, Instant now);
  // Returns the database that is longest overdue, if one is due.
  std::optional<Reading> Due(Wanted wanted, Instant now) const;
  // Takes the results of ReadTables().
  void Record(const Reading& reading, const Results& results, Instant now);
  // Adds what is known and recent. Returns the error of a database whose last reading failed, or that is wanted by name
  // and got no time.
  absl::Status AddTo(ProbePage& out, Instant now) const;
  // Returns an error if tables are missing because of a limit.
  absl::Status CheckLimits(Instant now) const;

 private:
  struct Database {
    Wanted wanted = Wanted::kByPattern;
    std::vector<std::shared_ptr<const ProbeTable>> counters = {};
    std::shared_ptr<const ProbeTable> sizes = nullptr;
    std::size_t tables = 0;
    bool has_more_tables = false;
    Instant read_at = Instant::min();
    Instant due_at = {};  // Of its sizes, and of all that is cached.
    absl::Status status = {};
    absl::Status sizes_status = {};

    bool has_failed() const { return !status.ok() || !sizes_status.ok(); }
    bool HasExpired(Instant now) const;
  };

  const std::vector<std::string> wanted_;
  const std::string first_;
  const bool has_total_size_;
  std::map<std::string, Database> databases_;
};

// Reads the database of this connection within four seconds. DROP DATABASE waits for five.
TableStatistics::Results ReadTables(Connection& connection, const TableStatistics::Reading& reading,
                                    const std::vector<std::string>& skipped_collectors, const Deadline& deadline);
