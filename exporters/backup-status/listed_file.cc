#include "exporters/backup-status/listed_file.h"

#include <algorithm>

std::optional<FileNames::Match> MatchBackup(const FileNames& names, const std::string& name) {
  const std::size_t slash = name.rfind('/');
  const std::string_view last = BaseName(name);
  const bool is_hidden = name.starts_with('.') || name.find("/.") != name.npos;
  const bool is_unrelated = names.takes_any() && IsNamedLikeSideFile(last) && !IsMetadataFile(last);
  if (IsChecksumName(last) || IsTemporaryName(last) || is_unrelated || (is_hidden && !names.takes_hidden()))
    return std::nullopt;
  auto match = names.Find(name);
  if (match) return match;
  auto or_else = [&](const std::string& other) {
    if (!match) match = names.Find(other);
  };
  const bool is_of_dump = slash != name.npos && IsPartOfDirectoryDump(last);
  const bool is_of_base_backup = IsSignOfBaseBackup(last);
  if (slash != name.npos && (is_of_dump || is_of_base_backup)) or_else(name.substr(0, slash));
  if (is_of_dump) or_else(name.substr(0, slash + 1) + "toc.dat");
  if (is_of_base_backup)
    for (const char* sign : {"backup_label", "backup_manifest"}) or_else(name.substr(0, slash + 1) + sign);
  return match;
}

std::string SubfolderOfBackup(const FileNames& names, const std::string& name) {
  if (name.starts_with('.') || name.find("/.") != name.npos) return "";  // Such as a file system's snapshots.
  std::size_t slash = name.find('/');
  for (int level = 0; level < FileNames::kMaxDepth && slash != name.npos; ++level, slash = name.find('/', slash + 1))
    if (MatchBackup(names, name.substr(slash + 1))) return name.substr(0, slash + 1);
  return "";
}

BackupFile ListedFile(std::string name, std::int64_t bytes, double modified, std::string version,
                      const FileNames::Match& match) {
  constexpr double kAnHour = 3600, kADay = 24 * kAnHour;
  constexpr double kYounger = 300;  // The name may come from a clock that is ahead by this many seconds.
  BackupFile file{std::move(name), bytes, modified, modified, std::move(version)};
  if (!match.start) return file;
  const double local = *match.start, utc = match.utc_start.value_or(local), latest = modified + kYounger;
  if (std::min(local, utc) > latest) return file;
  if (match.span >= kADay) {  // The date may be in local time or in UTC.
    file.start = std::clamp(modified, std::min(local, utc), std::max(local, utc) + match.span - 1);
    file.is_dated_back = file.start < modified;
    return file;
  }
  auto within = [&](double hour) {
    return match.span < kAnHour ? hour : std::clamp(modified, hour, hour + match.span - 1);
  };
  file.start = within(local <= latest ? local : utc);
  if (utc > local && utc <= latest) file.utc_start = within(utc);
  return file;
}
