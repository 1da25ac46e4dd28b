#pragma once
#include <optional>
#include <string_view>

// What the name of a file says about it, for backup-status and the restore drill alike. A name may begin with folders.

inline std::string_view BaseName(std::string_view name) { return name.substr(name.rfind('/') + 1); }  // npos + 1 is 0
// Returns the folders with their last slash, or "".
inline std::string_view FolderOf(std::string_view name) { return name.substr(0, name.rfind('/') + 1); }

struct DumpEnding {
  std::string_view text;
  bool is_specific;  // Other kinds of backups do not use it.
};
inline constexpr DumpEnding kDumpEndings[] = {{".sql", true},     {".psql", true},   {".pgsql", true},
                                              {".dump", true},    {".pgdump", true}, {".dmp", true},
                                              {".backup", false}, {".custom", false}};

// Whether the name says that the file is a PostgreSQL dump, as orders.sql and orders.dump.gz.age do.
bool IsNamedLikeDump(std::string_view name);
// Whether the name is that of a checksum or a signature.
bool IsChecksumName(std::string_view name);
// Whether the name is that of a checksum, a log, a script or a similar file that accompanies backups.
bool IsNamedLikeSideFile(std::string_view name);
// Whether a tool gives this name to a file that it is still writing.
bool IsTemporaryName(std::string_view name);

// Returns "base" for base.tar.gz and base.tgz, and nothing for a name that is not that of a finished tar archive.
std::optional<std::string_view> TarStemOf(std::string_view name);

// Whether the file belongs to pg_dump's directory or tar format: toc.dat, or the data of a table or of large objects.
bool IsPartOfDirectoryDump(std::string_view name);
// Whether such a file holds the rows of a table, as opposed to a table of contents or large objects.
bool HasRows(std::string_view name);
