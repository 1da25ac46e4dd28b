#pragma once
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "exporters/sentinelctl/restore/decode.h"
#include "exporters/sentinelctl/restore/workspace.h"

namespace sentinelctl::restore {

// A file, or the folder of a dump in directory format.
struct BackupFile {
  std::string name;  // for messages
  std::string path;
  double modified_at = 0;
  bool is_directory = false;
};

struct Dump {
  enum class Scope { kGlobals, kDatabase, kCluster };

  std::string name;
  FilteredFile sql;
  Scope scope = Scope::kDatabase;
  double modified_at = 0;
};

// Finds the dumps in a backup file, whatever compresses, encrypts or contains them.
class DumpReader {
 public:
  DumpReader(const Workspace& workspace, std::string programs, std::optional<Command> decrypt)
      : workspace_(workspace), programs_(std::move(programs)), decrypt_(std::move(decrypt)) {}

  // Returns at least one dump. NotFound means that the file holds something else; other errors mean that it is broken.
  absl::StatusOr<std::vector<Dump>> DumpsIn(const BackupFile& file);

 private:
  absl::StatusOr<Dump> SingleDump(const BackupFile& file, Decoded decoded) const;
  Dump DirectoryDump(const BackupFile& copy) const;
  absl::StatusOr<Dump> CopyDirectoryDump(const BackupFile& file);
  // `depth` is the number of archives around the file.
  absl::StatusOr<std::vector<Dump>> DumpsInFile(const BackupFile& file, const Decoded& decoded, int depth);
  absl::StatusOr<std::vector<Dump>> DumpsInArchive(const BackupFile& file, const FilteredFile& contents, int depth);
  absl::StatusOr<std::string> CreateInputFolder();

  const Workspace& workspace_;
  std::string programs_;
  std::optional<Command> decrypt_;
  int input_folders_ = 0;
};

// Returns the dumps of the newest backup below `folder` whose name matches `pattern`, preceded by the globals that
// belong to it. Every newer file is either named in the output or, if it should have been a dump, causes an error.
absl::StatusOr<std::vector<Dump>> NewestDumps(const std::string& folder, const std::string& pattern,
                                              DumpReader& reader);

}  // namespace sentinelctl::restore
