#pragma once
#include <optional>
#include <string>
#include <string_view>

// Where the tools for physical backups put their files. In a listing, one file stands for the whole backup. pgBackRest
// lists its backups itself: see eyes/pgbackrest_eye.h.

struct Layout {
  enum Kind {
    kPlain,   // pg_basebackup's default format. The file is FOLDER/backup_label.
    kTar,     // pg_basebackup -Ft. The file is FOLDER/base.tar, which may be compressed.
    kBarman,  // Also barman-cloud-backup. The file is ID/backup.info or, since 3.13.2, meta/ID-backup.info.
    kWalg,    // The file is NAME_backup_stop_sentinel.json.
  };
  Kind kind;
  std::string folder;  // Of the data, relative to the place. It is empty, or ends with a slash.
  std::string id;      // The name that Barman or WAL-G has given to the backup.

  // Whether a file, named relative to `folder`, is part of the data.
  bool Contains(std::string_view name) const;
};

// Returns nothing if a file of this name does not stand for a physical backup.
std::optional<Layout> LayoutOf(std::string_view name);

// Whether the file is the metadata that Barman or WAL-G keep for a backup.
bool IsMetadataFile(std::string_view name);
// Whether pg_basebackup writes a file of this name at the top of its folder, and few other programs do.
bool IsSignOfBaseBackup(std::string_view name);
// Whether a data directory has a subfolder of this name, which may hold many files but no backup.
bool IsSubfolderOfCluster(std::string_view name);

// One of the archives of pg_basebackup -Ft or barman-cloud-backup: "pg_wal.tar.gz", "16384.tar", "data_0002.tar.bz2".
struct ClusterArchive {
  std::string stem;    // "base", "data", "pg_wal" or the OID of a tablespace.
  int part = 0;        // barman-cloud-backup splits a large archive.
  std::string folder;  // Where its members belong in a data directory.
};
std::optional<ClusterArchive> ClusterArchiveOf(std::string_view name);
