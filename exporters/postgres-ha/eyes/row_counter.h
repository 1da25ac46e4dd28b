#pragma once
#include "exporters/postgres-ha/eyes/connection.h"
#include "exporters/postgres-ha/verdict/verdict.h"

// Counts the rows of a declared database over a short login that another check makes anyway.
class RowCounter {
 public:
  // Does nothing unless the session works and a count of its database is due.
  void Count(DataSetBoard& board, Connection& connection, const Deadline& deadline);

 private:
  Instant retry_at_;
};
