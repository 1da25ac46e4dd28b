#pragma once
#include <map>
#include <optional>
#include <string>

// How much data one database holds.
struct DatabaseSize {
  long long oid = 0;
  std::optional<double> bytes = {};  // Beyond an empty database. Absent if the exporter's role may not measure it.
  // These are known only of the database to which the exporter connects. The rows are the server's estimate.
  std::optional<double> tables = {}, rows = {};
  bool operator==(const DatabaseSize&) const = default;
};

// The result of a SizeSurvey.
struct DataSize {
  enum class Extent {
    kAll,
    kOwnDatabase,
    kInterrupted,  // The survey failed or took too long.
  };
  std::map<std::string, DatabaseSize> databases = {};
  Extent extent = Extent::kAll;

  double bytes() const {
    double sum = 0;
    for (auto& [name, database] : databases) sum += database.bytes.value_or(0);
    return sum;
  }
  bool operator==(const DataSize&) const = default;
};
