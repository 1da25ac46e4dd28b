#pragma once
#include <memory>
#include <optional>
#include <span>
#include <vector>

#include "exporters/postgres-ha/evidence.h"
#include "exporters/postgres-ha/eyes/connection.h"

// Reads what a server reports about itself, for the comparison of the leader with its successors. Each reading needs a
// new session. What the exporter's role may not read is left out without an error.
//
// Settings and collations are read only if they can have changed. Extensions, slots and pg_hba.conf are read each time,
// because nothing shows that they have. Not thread-safe.
class PropertyReader {
 public:
  struct Result {
    // Null if a statement failed, because a part would look like a difference.
    std::shared_ptr<const ReportedProperties> properties;
    bool is_outdated = false;  // They are null because the settings may have changed. The next reading includes those.
  };

  // Each statement is a group of its own.
  StatementGroups Statements() const;
  // Takes the responses to those statements.
  Result Read(std::span<const absl::StatusOr<Rows>> responses);

 private:
  std::vector<Row> stamp_;  // Of the last reading.
  std::optional<ReportedProperties> settings_;
  int reuses_left_ = 0;
};
