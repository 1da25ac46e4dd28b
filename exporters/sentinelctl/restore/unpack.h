#pragma once
#include <cstdio>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "common/dumps/archive_layout.h"

struct archive;
struct archive_entry;

namespace sentinelctl::restore {

struct UnpackedMember {
  std::string name;        // in the archive
  std::string path;        // of the copy
  double modified_at = 0;  // 0 if unknown
};

struct Unpacked {
  std::vector<UnpackedMember> members;
  // Archives in the archive. They usually hold an application's files, which may not fit into the scratch folder.
  std::vector<std::string> unopened;
  ArchiveLayout layout;
};

// Reads a tar or ZIP archive, and copies the members that may be dumps to `folder`. It copies only regular files, and
// uses only the last part of their names, so no member can lead outside. Members that share a folder in the archive
// share one afterwards.
absl::StatusOr<Unpacked> UnpackDumps(std::FILE* input, const std::string& folder);

// Returns the next member, which the reader owns, or null at the end of a complete archive.
absl::StatusOr<archive_entry*> NextMember(archive* reader);
// Returns the last error of the reader.
absl::Status ArchiveError(archive* reader);

}  // namespace sentinelctl::restore
