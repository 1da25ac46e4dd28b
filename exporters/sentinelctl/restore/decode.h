#pragma once
// Removes the compression and encryption around a file of a backup.
#include <optional>
#include <string>

#include "absl/status/statusor.h"
#include "common/dumps/signatures.h"
#include "exporters/sentinelctl/restore/dump_stream.h"
#include "exporters/sentinelctl/restore/options.h"
#include "exporters/sentinelctl/restore/workspace.h"

namespace sentinelctl::restore {

struct Decoded {
  FilteredFile contents;
  FileFormat format;
  absl::Status error{};  // Only DecodePartly sets it.
};

// The command of --decrypt, if that was given. It runs as the caller, in the caller's environment.
std::optional<Command> DecryptCommand(const Options& options);

// Finds the filters that yield the contents. NotFound means that a file of an unknown format did not decrypt.
absl::StatusOr<Decoded> Decode(const Workspace& workspace, const std::optional<Command>& decrypt,
                               const std::string& path);
// Likewise, but after an error it still reports the format of the bytes that were decoded.
Decoded DecodePartly(const Workspace& workspace, const std::optional<Command>& decrypt, const std::string& path);

absl::StatusOr<std::string> ReadHead(const FilteredFile& contents, std::size_t bytes);
// Writes the contents to a new file, which replaces any file or link at `path`.
absl::Status CopyContents(const FilteredFile& contents, const std::string& path);

}  // namespace sentinelctl::restore
