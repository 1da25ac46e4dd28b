#pragma once
#include <functional>
#include <optional>
#include <string>

#include "absl/status/statusor.h"
#include "common/deadline.h"
#include "exporters/sentinelctl/restore/options.h"
#include "exporters/sentinelctl/restore/server.h"

// The two kinds of restore. Both leave the scratch server running with the restored data.
namespace sentinelctl::restore {

// The time of the newest restored data in Unix seconds, and how it was measured.
struct DataTime {
  double at = 0;
  std::string source;  // query, file, recovery_target, last_transaction or base_backup
};

struct Restored {
  Instant began;
  std::string default_database;
  std::optional<DataTime> newest_data{};
  std::optional<double> target_at{};
  std::function<absl::Status()> verify{};  // The last check, after which the server may be stopped.
};

absl::StatusOr<Restored> RestoreDumps(const Options& options, const Workspace& workspace, ScratchServer& server);
absl::StatusOr<Restored> RestoreBaseBackup(const Options& options, const Workspace& workspace, ScratchServer& server);

}  // namespace sentinelctl::restore
