#pragma once
#include <string>
#include <vector>

// Backup files on which backup-status and the restore drill must agree. The tests of both programs run all of them.
struct DumpFile {
  std::string name;
  std::string script;  // Writes the backup, named x.*, into the current folder. It may use the files of kDumpParts.
  bool restores;
};

inline constexpr char kDumpParts[] = R"(
printf -- '--\n-- PostgreSQL database %s\n--\n%s\n' dump 'CREATE TABLE public.t AS SELECT 1;' 'dump complete' '' >a.sql
printf -- '--\n-- PostgreSQL database %s\n--\n%s\n' 'cluster dump' 'CREATE ROLE r;' 'cluster dump complete' '' >roles.sql
mkdir db; )";

// Returns a shell script that leaves only the backup in the current folder.
inline std::string ScriptFor(const DumpFile& file) {
  return kDumpParts + file.script + "; find . -mindepth 1 -maxdepth 1 ! -name 'x.*' -exec rm -r {} +";
}

inline std::vector<DumpFile> DumpFiles() {
  std::vector<DumpFile> files = {
      {"Zlib", "pigz -z <a.sql >x.sql.zz", true},
      {"RolesBeforeDump", "cat roles.sql a.sql >x.sql", true},
      {"LongPreamble", "{ seq -f '-- line %g' 2000; cat a.sql; } >x.sql", true},
      {"EmptyScriptOfApplication", "gzip </dev/null >db/seed.sql.gz; tar cf x.tar a.sql db", true},
      {"EmptyLogInArchive", "touch a.sql.log; tar cf x.tar a.sql a.sql.log", true},
      {"EmptyDumpBesideDeeperDump", "cp a.sql db; touch db/b.sql; tar cf x.tar a.sql db", false},
      {"EmptyDumpBelowRoles", "touch db/b.sql; tar cf x.tar roles.sql db", false},
      {"EmptyEncryptedDump", "touch b.sql.gz.age; zip -q x.zip a.sql b.sql.gz.age", false},
      {"ErrorMessageInArchive", "echo 'pg_dump: error: denied' >b.sql; tar cf x.tar a.sql b.sql", false},
      {"ZerosInArchive", "head -c 9000 /dev/zero >b.dump; tar cf x.tar a.sql b.dump", false},
      {"DirectoryDumpWithoutToc", "printf '1\\n\\n\\n' | gzip >db/3001.dat.gz; tar cf x.tar a.sql db", false},
      {"TocOfZeros", "head -c 2000 /dev/zero >db/toc.dat; tar cf x.tar a.sql db", false},
      {"TarCutBetweenMembers", "tar cf x.tar a.sql roles.sql; truncate -s 1024 x.tar", false},
      {"TarWithoutPadding", "tar -b 1 -cf x.tar a.sql", true},
      {"CutDumpWithAnotherName", "gzip <a.sql >b.gz; truncate -s -12 b.gz; tar cf x.tar a.sql b.gz", false},
      {"CutRolesWithAnotherName", "head -n 4 roles.sql >globals; tar cf x.tar a.sql globals", false},
      {"CacheOfApplication", "touch seed.sql; tar czf db/ab12 seed.sql; tar cf x.tar a.sql db", true},
      {"CutLog", "seq 999 | gzip >log.gz; truncate -s -99 log.gz; tar cf x.tar a.sql log.gz", true},
      {"ErrorMessage", "echo 'pg_dump: error: denied' | gzip >x.sql.gz", false},
  };
  for (const std::string ending : {"sql", "psql", "pgsql", "dump", "pgdump", "dmp", "backup", "custom"})
    files.push_back({"Empty_" + ending, "touch b." + ending + "; tar cf x.tar a.sql b." + ending, false});
  return files;
}

// A file in a WAL archive, and the name under which a recovery requests it, or "" if it is no WAL.
struct ArchivedName {
  std::string file;
  std::string requested;
};

inline std::vector<ArchivedName> ArchivedNames() {
  const std::string segment = "000000010000000000000006";
  const std::string history = "00000002.history";
  std::vector<ArchivedName> names = {{segment + "-0123456789abcdef0123456789abcdef01234567.lz4", segment},
                                     {segment + ".00000028.backup", ""}};
  for (const std::string& name : {segment, history}) {
    for (const char* ending : {"", ".gz", ".zst.age"}) names.push_back({name + ending, name});
    for (const char* ending : {".sha256", ".tmp", ".gz.partial", ".gz.Ab12Cd", ".ready"})
      names.push_back({name + ending, ""});
  }
  return names;
}
