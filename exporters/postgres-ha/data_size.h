#pragma once
#include <map>
#include <optional>
#include <string>
#include <vector>

// The objects that initdb creates have lower OIDs.
inline constexpr long long kFirstUserOid = 16384;

// How much data one database holds.
struct DatabaseSize {
  long long oid = 0;
  std::optional<double> bytes = {};  // Beyond an empty database. Absent if the exporter's role may not measure it.
  // These are known only to a session in that database. The rows are the server's estimate.
  std::optional<double> tables = {}, rows = {};
  // A reset may spare a few tables, such as that of the migrations. The OIDs of the oldest show how many are left.
  std::vector<long long> oldest_table_oids = {};
  long long newest_table_oid = 0;
  // What its sequences and its empty indexes would take. It is not part of `bytes` once it is known.
  double index_bytes = 0;
  bool is_used = false;  // The server's statistics show that rows were added, if only to its catalogs.
  bool is_template = false;
  // All rows that the server's statistics have seen added. It is known with `rows`, and falls when they begin anew.
  std::optional<double> inserted_rows = {};
  // The size of the tables, as far as ANALYZE has not seen it. The server forgets their rows in a crash or failover.
  // It is measured only while the rows seem to be gone, because that takes a lock on each table for a moment.
  std::optional<double> unanalysed_bytes = {};
  bool is_too_large = false;  // It is a user's database, and has no `bytes` because measuring it has timed out.
  bool operator==(const DatabaseSize&) const = default;
};

// The result of a SizeSurvey.
struct DataSize {
  enum class Extent {
    kAll,
    kOwnDatabase,
    kInterrupted,  // Not even the names could be read.
  };
  std::map<std::string, DatabaseSize> databases = {};
  Extent extent = Extent::kAll;
  // Why databases could not be measured, by name. An error that concerns all of them has an empty one.
  std::map<std::string, std::string> errors = {};
  // What was subtracted from each size. Absent unless it is certain that this is the size of an empty database.
  std::optional<double> empty_bytes = {};

  bool is_complete() const { return extent == Extent::kAll && errors.empty(); }
  double bytes() const {
    double sum = 0;
    for (auto& [name, database] : databases) sum += database.bytes.value_or(0);
    return sum;
  }
  bool operator==(const DataSize&) const = default;
};

// One database with its rows, as the application's session or that for table statistics has measured it.
struct SizeLook {
  double start_unix_seconds = 0;  // The start of the postmaster, which identifies the server.
  std::string login_database;
  std::string name = {};  // It differs from that of the login if a pooler translates it.
  DatabaseSize size = {};
  std::string error = {};  // If the count has failed, only this and `login_database` are known.
};
