#pragma once
#include <functional>
#include <string>
#include <vector>

#include "exporters/backup-status/file_names.h"

// A run may write one file for each database. These functions derive from the names which files belong together.

// Returns the name without its time, even if the pattern does not say how the time is written.
std::string SeriesOf(const FileNames& names, const std::string& name, FileNames::Zones zones = FileNames::kRemoveZones);

// Returns the endings that state the format, such as ".sql.gz".
std::string_view FormatEndingOf(std::string_view name);
// Returns "daily", "weekly" or a similar word of the name, or "".
std::string_view RotationOf(std::string_view name);

// Also removes what depends on the format or the rotation: "daily/a.sql.gz" and "weekly/a.dump" both yield "a".
std::string DatabaseOf(std::string series);

// Returns the runs of letters and digits.
std::vector<std::string_view> WordsOfName(std::string_view name);
// Returns `name` with only these of its words, and the punctuation between them.
std::string WithOnlyWords(std::string_view name, const std::function<bool(std::string_view)>& keeps);

struct NameKeys {
  std::string series;
  std::string database;
  std::string size_group;  // The series or, for a name without a time, the name without its digits.
  std::string format;      // Without a number at its end, which a rotation may add.
  std::string name;        // The database as the user writes it: "my-app" for daily/my-app_2026-01-01.sql.gz.
};
NameKeys KeysOf(const FileNames& names, const std::string& name, FileNames::Zones zones = FileNames::kRemoveZones);
