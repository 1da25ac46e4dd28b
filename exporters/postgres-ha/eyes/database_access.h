#pragma once
#include <map>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "exporters/postgres-ha/evidence.h"
#include "exporters/postgres-ha/eyes/connection.h"

// The queries for what keeps clients from writing to a database, and for the clients that are exempt from it. Each
// takes the name that the server has for the database, and works from a session in any other.

// Returns the database's own default_transaction_read_only, or nothing if it has none.
absl::StatusOr<std::optional<bool>> AskForReadOnlyDefault(Connection& connection, const std::string& database,
                                                          const Deadline& deadline);
// For a session in that database.
absl::StatusOr<ReadOnlyBy> AskWhyReadOnly(Connection& connection, const std::string& database,
                                          bool session_is_read_only, const Deadline& deadline);
// Returns a role that may be the application's, and has default_transaction_read_only off there. Otherwise it returns
// "".
absl::StatusOr<std::string> AskForExemptRole(Connection& connection, const std::string& database,
                                             const Deadline& deadline);

// The query for a LimitLook. Its statements point into the object.
class LimitQuery {
 public:
  // The costly part is needed only while the limit `is_zero`.
  LimitQuery(const std::string& database, bool is_zero);

  std::vector<Statement> statements() const;
  // Returns nothing if the limit could not be read. A database that does not exist has no limit.
  static std::optional<LimitLook> Read(std::span<const absl::StatusOr<Rows>> responses);

  static constexpr char kSubject[] = "the database's connection limit";  // See SqlLook::errors.

 private:
  std::string limit_, clients_;
};
