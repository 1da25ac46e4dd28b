#pragma once
#include <chrono>
#include <cstdint>
#include <optional>
#include <string>

#include "absl/status/statusor.h"
#include "common/deadline.h"

// What the server of a WAL archive reports.
struct WalServerState {
  std::uint64_t position_bytes = 0;  // Written by a primary, or replayed by a standby.
  std::uint64_t segment_bytes = 0;
  std::optional<std::chrono::seconds> archive_timeout = {};  // That of a standby says nothing about the archive.
  absl::StatusOr<std::uint64_t> system_id = 0;               // It is 0 if the role may not read it.
};

// Logs in, queries the server, and logs out. `server` is a connection string of libpq, or the name of a database.
//
// The login and the position get 10 s together, and the system identifier 10 s more. Errors are DeadlineExceeded,
// DataLoss if it reports no position, and otherwise Unknown. Thread-safe.
absl::StatusOr<WalServerState> QueryWalServer(const std::string& server, const Deadline& deadline);
