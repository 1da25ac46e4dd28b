#pragma once
#include <string>

#include "exporters/backup-status/file_names.h"

// A run may write one file for each database. These functions derive from the names which files belong together.

// Returns the name without its time, even if the pattern does not say how the time is written.
std::string SeriesOf(const FileNames& names, const std::string& name);

// Returns the endings that state the format, such as ".sql.gz".
std::string_view FormatEndingOf(std::string_view name);
// Returns "daily", "weekly" or a similar word of the name, or "".
std::string_view RotationOf(std::string_view name);

// Also removes what depends on the format or the rotation: "daily/a.sql.gz" and "weekly/a.dump" both yield "a".
std::string DatabaseOf(std::string series);

struct NameKeys {
  std::string series;
  std::string database;
  std::string size_group;  // The series or, for a name without a time, the name without its digits.
  std::string format;      // Without a number at its end, which a rotation may add.
};
NameKeys KeysOf(const FileNames& names, const std::string& name);
