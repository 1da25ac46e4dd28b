#pragma once
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/statusor.h"

// The output of `pgbackrest --stanza=NAME --output=json info`. It reports "ok" even with a gap in the archive, so see
// wal_chain.h too. Times are Unix seconds.

struct PgbackrestBackup {
  std::string type{};  // full, diff, incr
  int repo = 1;
  double start = 0, stop = 0;
  double repo_bytes = 0;                // What this backup added to the repository.
  bool damaged = false;                 // It has pages with wrong checksums.
  std::string first_wal{}, last_wal{};  // The segments in which it begins and ends.
};

struct PgbackrestInfo {
  // An error in pgBackRest's own words if a repository of the stanza cannot be read or has no backup.
  absl::Status status;
  std::vector<PgbackrestBackup> backups;  // Ordered by their end.
  bool running = false;                   // A backup is in progress.
};

absl::StatusOr<PgbackrestInfo> ReadPgbackrestInfo(const std::string& json, const std::string& stanza);
