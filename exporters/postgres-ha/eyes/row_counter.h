#pragma once
#include "exporters/postgres-ha/eyes/connection.h"
#include "exporters/postgres-ha/verdict/verdict.h"

// Counts the rows of the session's database, and posts the result or the error.
absl::Status CountRowsOf(Connection& connection, DataSetBoard& board, const Deadline& deadline);
// Reports that the rows of a declared database cannot be counted.
void PostFailedCount(const std::string& database, const absl::Status& failure, DataSetBoard& board);

// Counts the rows of a declared database over a short login that another check makes anyway.
class RowCounter {
 public:
  // Does nothing unless the session works and a count of its database is due. Returns the error if the count has met
  // damage, and otherwise an empty text. A login that is `early_by` some time also makes the count that is due by then.
  std::string Count(DataSetBoard& board, Connection& connection, const Deadline& deadline, Duration early_by = {});

 private:
  Instant retry_at_;
};
