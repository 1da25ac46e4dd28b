#pragma once
#include <cstdint>
#include <string>

#include "common/dumps/wal_names.h"
#include "exporters/backup-status/listing.h"

// A file of the WAL archive. It is smaller than a BackupFile, because an archive may have very many.
struct ArchivedFile {
  WalFile wal;
  std::string name;
  std::string version;
  double modified;
  std::uint64_t bytes;
  bool is_plain;            // Its name has no ending.
  std::size_t fingerprint;  // Changes with its name, version and size.

  BackupFile Listed() const { return {name, static_cast<std::int64_t>(bytes), modified, modified, version}; }
};
