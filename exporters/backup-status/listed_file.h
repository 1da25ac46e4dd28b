#pragma once
#include <optional>
#include <string>

#include "common/dumps/names.h"
#include "exporters/backup-status/file_names.h"
#include "exporters/backup-status/layouts.h"
#include "exporters/backup-status/listing.h"

// The rules by which folders and buckets build their listings.

// Returns nothing for a name that does not match, for a companion file such as a checksum, and for a temporary file.
// With the default pattern, logs and scripts are excluded too. A directory-format dump may be matched by its folder, by
// its toc.dat, or by all its files. The same holds for a base backup and its backup_label or backup_manifest.
std::optional<FileNames::Match> MatchBackup(const FileNames& names, const std::string& name);

// For a name that does not match: returns the folder at its beginning below which it would, such as "daily/", or "".
std::string SubfolderOfBackup(const FileNames& names, const std::string& name);

// A time in the name is the start of the backup, unless the file is older than that. If the name has only a date, the
// modification time supplies the time of day.
BackupFile ListedFile(std::string name, std::int64_t bytes, double modified, std::string version,
                      const FileNames::Match& match);
