#pragma once
// The steps of the drill of a base backup. The functions refer to the workspace, which must outlive them.
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "exporters/sentinelctl/restore/options.h"
#include "exporters/sentinelctl/restore/server.h"
#include "exporters/sentinelctl/restore/workspace.h"

namespace sentinelctl::restore {

struct WalArchive {
  // Copies a WAL file to the input folder, and returns false if the archive does not have it. Unset without an archive.
  std::function<absl::StatusOr<bool>(const std::string& name)> fetch{};
  // Returns names among which is the archive's newest segment. Unset if the archive cannot be listed.
  std::function<absl::StatusOr<std::vector<std::string>>()> newest_segments{};
  // Whether the archive holds the segment as one that the real server had finished. Unset if that is unknown.
  std::function<bool(const std::string& name)> is_finished{};
};

// The time to which the drill recovers.
struct RecoveryTarget {
  double unix_seconds = 0;
  std::string text;  // as PostgreSQL and the backup tools accept it
};

// Each of these creates the data folder and the folder of tablespaces, and fills them from the newest base backup that
// precedes `target`.
absl::Status CopyBaseBackup(const Options& options, const Workspace& workspace,
                            const std::optional<RecoveryTarget>& target);
absl::Status RunFetchCommand(const Options& options, const Workspace& workspace,
                             const std::optional<RecoveryTarget>& target);

// Each of these creates the input folder.
absl::StatusOr<WalArchive> OpenWalFolder(const Options& options, const Workspace& workspace);
absl::StatusOr<WalArchive> OpenRestoreCommand(const Options& options, const Workspace& workspace);

// Creates all three folders.
absl::StatusOr<WalArchive> RestoreStanza(const Options& options, const Workspace& workspace,
                                         const std::optional<RecoveryTarget>& target);

// Gives the restored files to the sandbox's account. Fails if a link among them leads out of the workspace.
absl::Status AdoptRestoredFiles(const Workspace& workspace);

// Replaces the backup's configuration by one that only recovers from the archive. `recovery_settings` are lines such as
// "recovery_target_time = '...'".
absl::Status ReplaceConfiguration(const Workspace& workspace, int major_version, std::string recovery_settings);

// Returns the line with which a backup tool has chosen a timeline, or an empty string. pgBackRest disables older ones.
std::string TimelineSetting(const Workspace& workspace, int major_version);

// Compares the data folder with pg_basebackup's manifest, if it has one. It must run before recovery changes a file.
absl::Status VerifyManifest(const Workspace& workspace, const std::string& programs);

// Checks that each relation has its file, and verifies all page checksums if the cluster has them. It stops the server.
absl::Status VerifyCluster(const Workspace& workspace, ScratchServer& server, const ScratchServer::Launch& launch);

}  // namespace sentinelctl::restore
