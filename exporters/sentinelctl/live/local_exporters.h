#pragma once
#include <filesystem>
#include <vector>

#include "exporters/sentinelctl/live/snapshot.h"

// Finds out which exporters should respond on this machine. The portable archive and the image install all of them, so
// an installed program alone does not show that.

namespace sentinelctl {

// The folders in which the evidence is sought.
struct LocalFolders {
  std::filesystem::path root = "/";
  std::filesystem::path own = {};    // That of sentinelctl, for an archive that was unpacked anywhere.
  std::filesystem::path state = {};  // $STATE_DIRECTORY, which the containers of the image share.
};
LocalFolders FoldersOfThisProcess();

// What becomes of an installed exporter of which it is unknown whether it should run. Without systemd, anything may
// have started it without leaving a trace.
enum class InDoubt { kSkip, kRequire };

// Returns the default addresses of all five exporters. Those that are enabled or have run are required. It needs no
// privileges and runs no program.
std::vector<ExporterAddress> LocalAddresses(const LocalFolders& folders, InDoubt in_doubt);

}  // namespace sentinelctl
