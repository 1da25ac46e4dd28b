#pragma once
#include <functional>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "exporters/sentinelctl/restore/server.h"

namespace sentinelctl::restore {

// What all databases of the scratch server hold.
struct Census {
  long long tables = 0;
  long long rows = 0;
  std::vector<std::string> databases_with_tables;
};

// Calls `visit` with a session in each database that accepts connections, until it fails. The error names the database.
// `first_database` is any database that exists.
absl::Status ForEachDatabase(const ScratchServer& server, const std::string& first_database,
                             const std::function<absl::Status(Session&)>& visit);
// Reads every ordinary table. Of the tables of extensions, only the rows that users have added count.
absl::StatusOr<Census> TakeCensus(const ScratchServer& server, const std::string& first_database);

// Evaluates the operator's --newest query, and returns Unix seconds.
absl::StatusOr<double> QueryNewestData(const ScratchServer& server, const std::string& database, std::string query);

}  // namespace sentinelctl::restore
