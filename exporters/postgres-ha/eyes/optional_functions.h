#pragma once
#include <string>
#include <string_view>
#include <vector>

#include "exporters/postgres-ha/eyes/connection.h"

// Knows which of the functions that show the WAL one server rejects, as Amazon Aurora does. They share their statements
// with essential facts, because a statement for each would multiply the cost of a poll.
//
// The server logs only the first failure. Further tests, one a minute, catch their errors on the server.
class OptionalFunctions {
 public:
  // Like Connection::Run(), but each function that the server rejects yields null.
  absl::StatusOr<Responses> Run(Connection& connection, const StatementGroups& groups, const Deadline& deadline);

  // These serve a caller that omits such statements instead. Their errors are those of the connection.
  absl::Status TestIfDue(Connection& connection, const Deadline& deadline);
  bool IsRejectedIn(std::string_view text) const;
  // Tests the functions if a statement may have failed because of one. Returns whether that has found another set.
  absl::StatusOr<bool> Examine(Connection& connection, const StatementGroups& groups, const Responses& responses,
                               const Deadline& deadline);

  bool Rejects(std::string_view name) const;
  std::string RejectedNames() const;  // Empty if the server rejects none.

 private:
  absl::StatusOr<Responses> RunWithStandIns(Connection& connection, const StatementGroups& groups,
                                            const Deadline& deadline) const;

  std::vector<long long> rejected_;  // Indexes into the table of functions.
  Instant test_due_ = Instant::max();
};
