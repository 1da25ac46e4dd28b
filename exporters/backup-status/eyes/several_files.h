#pragma once
#include <map>
#include <string>
#include <vector>

#include "exporters/backup-status/file_names.h"
#include "exporters/backup-status/listing.h"

// A backup may consist of several files: a folder from `pg_dump -Fd` or pg_basebackup, or the pieces from split(1). A
// listing shows them as one file, under the name of the first: "x/toc.dat", "x/base.tar", "x.sql.gz.aa".
class SeveralFiles {
 public:
  // Keeps `file` and returns true if it may be part of such a backup.
  bool Take(const BackupFile& file);
  void AddTo(Listing& listing, const FileNames& names) const;

 private:
  void AddBaseBackups(Listing& listing, const FileNames& names) const;

  std::map<std::string, std::vector<BackupFile>> signs_;             // Of base backups, by folder.
  std::map<std::string, BackupFile> folders_;                        // Directory-format dumps, by name.
  std::map<std::string, std::map<std::string, BackupFile>> pieces_;  // By common prefix, then by ending.
};

// Returns the next ending as split(1) counts: "ab" after "aa", "010" after "009".
std::string NextEnding(std::string ending);
