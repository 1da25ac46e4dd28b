#pragma once
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

// What the places of an archive's members say about the dumps in it, for backup-status and the restore drill alike.
class ArchiveLayout {
 public:
  // Records any regular file.
  void AddFile(std::string_view member);
  // Records a member that holds a database. A dump of only roles does not count, because it often lies higher.
  void AddDump(std::string_view member);

  // Whether the member lies where dumps are expected. A failed `pg_dump >dump.sql` leaves an empty file there. One that
  // lies deeper than every dump belongs to an application, such as a migration that does nothing.
  bool IsAmongDumps(std::string_view member) const;
  // Returns the folders that hold only the data files of a directory-format dump, whose toc.dat pg_dump writes last.
  // The top of the archive is ".". Only the first 100,000 folders are examined.
  std::vector<std::string> FoldersWithoutToc() const;

 private:
  std::optional<long> deepest_dump_;
  std::map<std::string, bool> has_only_data_;  // By folder.
};
