// Which backups the drill accepts, which it rejects, and what it reports.
#include <unistd.h>

#include <filesystem>

#include "common/text/strings.h"
#include "tests/exporters/sentinelctl/lab/restore_drill_lab.h"
#include "tests/support/dump_files.h"
#include "tests/support/files.h"

namespace restore_backups_lab_test {

using testing::HasSubstr;
using testing::Not;

struct BackupCase {
  std::string name;
  std::string script;  // makes the backup
  std::string output;  // is part of what the drill prints
  std::vector<std::string> arguments{};
};

std::string CaseName(const testing::TestParamInfo<BackupCase>& backup) { return backup.param.name; }

const std::string kOrders = "pg_dump -t orders";
const std::string kAllOrders = "1 table with 1501 rows";
const std::string kOldDump = kOrders + " | gzip >shop-1.sql.gz; touch -d '20 days ago' shop-1.sql.gz; ";
const std::string kPhoto = "head -c 9999 /dev/zero | tr '\\0' x >photo.jpg; ";
const std::string kEncrypt = "openssl enc -aes-256-cbc -pbkdf2 -pass pass:key";
// Appends what extensions such as PostGIS create: a table of their own, and one to which users may add rows above 10.
const std::string kExtension =
    "echo \"BEGIN; CREATE EXTENSION hstore SCHEMA public; CREATE TABLE public.own AS SELECT 1; "
    "CREATE TABLE public.settings AS SELECT 11 AS n; "
    "ALTER EXTENSION hstore ADD TABLE public.own; ALTER EXTENSION hstore ADD TABLE public.settings; "
    "UPDATE pg_extension SET extconfig = ARRAY['public.settings'::regclass::oid], extcondition = ARRAY['WHERE n > 10'] "
    "WHERE extname = 'hstore'; COMMIT; INSERT INTO public.settings VALUES (1);\" >>new.sql; ";

class GoodBackupLab : public RestoreDrillLab, public testing::WithParamInterface<BackupCase> {};

TEST_P(GoodBackupLab, IsRestored) {
  host_.as_root = true;
  MakeDumps(GetParam().script);
  EXPECT_THAT(DrillDumps(GetParam().arguments), Passes(GetParam().output));
}

INSTANTIATE_TEST_SUITE_P(
    Restore, GoodBackupLab,
    testing::ValuesIn(std::vector<BackupCase>{
        {"CleanWithoutIfExists", "pg_dump --clean | gzip >shop.sql.gz", "1503 rows"},
        {"CleanClusterWithOddNames", "pg_dumpall --clean | xz -0 >all.xz", "1504 rows"},
        {"LocaleThatTheHostLacks",
         kOrders + " --create | sed -E \"s/ LOCALE = '[^']*'/ LOCALE = 'en_ZW.utf8'/\" >shop.sql", "has compiled it"},
        {"CollationThatTheHostLacks",
         kOrders + " | sed '/^CREATE TABLE/a name text COLLATE pg_catalog.\"xx_XX\",' >shop.sql", "C.UTF-8 stands in"},
        {"CleanAndCreate",
         kOrders + " --clean --create --use-set-session-authorization --inserts >shop.sql",
         kAllOrders,
         {"--newest", "select max(made) from orders;"}},
        {"RowsThatUsersGaveToAnExtension",
         kOrders + " -s >new.sql; " + kExtension +
             "echo 'INSERT INTO public.settings VALUES (12); CREATE TABLE public.chunk () INHERITS (public.own); "
             "INSERT INTO public.chunk VALUES (1), (2);' >>new.sql",
         "3 tables with 3 rows"},
        {"CustomWithTablespace", kOrders + " -Fc >shop.dump", kAllOrders},
        {"DirectoryInDatedFolder", kOldDump + "mkdir -p 2026/12; " + kOrders + " -Fd -f 2026/12/shop", "2026/12/shop"},
        {"TarFormat", "pg_dump -Ft | bzip2 >shop.tar.bz2", "1503 rows"},
        {"GlobalsWrittenLast", kOrders + " >shop.sql; pg_dumpall -g >globals.sql", kAllOrders},
        {"GlobalsWrittenFirst", "pg_dumpall -g >globals.sql; " + kOrders + " >shop.sql", "globals.sql"},
        {"ArchiveWithPhotoFirst",
         kPhoto + "mkdir db; " + kOrders +
             " | gzip >db/database.sql.gz; tar --remove-files -cf backup.tar photo.jpg db",
         kAllOrders},
        {"ZipWithTwoDatabases",
         kOrders + " -Fc >a; pg_dump -d 'shop test' >b; " + kPhoto + "zip -qm backup.zip a b photo.jpg",
         "2 tables with 1502 rows"},
        {"ArchiveWithAbsolutePathsAndLinks",
         kOrders + " >a.sql; ln -s ~/outside link; echo x >b; tar --remove-files -Pczf backup.tgz link a.sql b "
                   "--transform \"s,^a.sql,$HOME/outside/a.sql,;s,^b$,link/../../b.sql,\"",
         kAllOrders},
        {"TarFormatInsideArchive", kOrders + " -Ft >shop.tar; tar --remove-files -czf backup.tgz shop.tar", kAllOrders},
        {"ArchiveWithEmptyScriptOfApplication",
         kOrders + " >shop.sql; mkdir app; touch app/seed.sql; tar --remove-files -czf backup.tgz app shop.sql",
         "(app/seed.sql): it is empty"},
        {"ByteOrderMarkAndCrLf", "{ printf '\\xef\\xbb\\xbf'; " + kOrders + " | sed 's/$/\\r/'; } >shop.sql",
         kAllOrders},
        {"OldStringsAndQuotedNames",
         "PGOPTIONS='-c standard_conforming_strings=off' pg_dump --column-inserts --quote-all-identifiers -E LATIN1 "
         ">a.sql",
         "1503 rows"},
        {"ViewOnFileOutside",
         kOrders + " >shop.sql; echo \"CREATE EXTENSION file_fdw SCHEMA public; CREATE SERVER s FOREIGN DATA WRAPPER "
                   "file_fdw; "
                   "CREATE FOREIGN TABLE public.f (a text) SERVER s OPTIONS (filename '$HOME/data/PG_VERSION'); "
                   "CREATE MATERIALIZED VIEW public.v AS TABLE public.f WITH NO DATA; "
                   "REFRESH MATERIALIZED VIEW public.v;\" >>shop.sql",
         "skipping REFRESH"},
        {"Encrypted",
         kOrders + " | gzip | " + kEncrypt + " >shop.sql.gz.enc",
         kAllOrders,
         {"--decrypt", kEncrypt + " -d"}},
        {"SqlAsciiBytes",
         "printf -- \"-- PostgreSQL database dump\\nSET client_encoding = 'SQL_ASCII';\\nCREATE TABLE t AS SELECT "
         "'\\xe4';\\n-- PostgreSQL database dump complete\\n\" >old.sql",
         "1 table with 1 row in"},
        {"UnrelatedNewerFilesAreNamed",
         kOldDump + kPhoto +
             "tar --remove-files -czf uploads.tar.gz photo.jpg; touch SUCCESS backup.log; "
             "mkdir wal other; touch wal/000000010000000000000002.00000028.backup other/empty.gz; " +
             kEncrypt + " <shop-1.sql.gz >shop-1.sql.gz.enc",
         "uploads.tar.gz: the archive contains no dump"}}),
    CaseName);

class BadBackupLab : public RestoreDrillLab, public testing::WithParamInterface<BackupCase> {};

TEST_P(BadBackupLab, FailsTheDrill) {
  MakeDumps(kOldDump + GetParam().script);
  EXPECT_THAT(DrillDumps(GetParam().arguments), Fails(GetParam().output));
  EXPECT_THAT(ReportText(), HasSubstr("\"exit_code\":1"));
  EXPECT_THAT(ReportText(), HasSubstr("\"public_reason\""));
  EXPECT_EQ(Reported("rows"), std::nullopt);
}

INSTANTIATE_TEST_SUITE_P(
    Restore, BadBackupLab,
    testing::ValuesIn(std::vector<BackupCase>{
        {"EmptyGzip", "gzip </dev/null >new.sql.gz", "new.sql.gz: it is empty"},
        {"EmptyFileInDatedFolder", "mkdir 2026-12-25; touch 2026-12-25/shop.dump", "shop.dump: it is empty"},
        {"ErrorTextInsteadOfDump", "echo 'connection refused' | gzip >shop-2.sql.gz", "it is not a dump"},
        {"EncryptedWithoutCommand", kOrders + " | " + kEncrypt + " >shop-2.sql.enc", "needs --decrypt"},
        {"WrongKey",
         kOrders + " | " + kEncrypt + " >shop-2.sql.enc",
         "--decrypt: no key",
         {"--decrypt", "echo no key >&2; false"}},
        {"EmptyDumpInArchive", kPhoto + "touch dump.sql; tar --remove-files -czf new.tgz photo.jpg dump.sql",
         "dump.sql: it is empty"},
        {"EmptyDumpBelowGlobalsInArchive",
         "pg_dumpall -g >globals.sql; mkdir db; touch db/shop.sql; tar --remove-files -czf new.tgz globals.sql db",
         "db/shop.sql: it is empty"},
        {"LocaleThatCannotBeSupplied",
         kOrders + " --create | sed -E \"s/ LOCALE = '[^']*'/ LOCALE = 'English_India.1252'/\" >new.sql",
         "cannot judge the backup: install that locale"},
        {"MoneyOfAnotherLocale", kOrders + " | sed \"/^CREATE TABLE/a price money DEFAULT '1.234,50 EUR',\" >new.sql",
         "--setting lc_monetary="},
        {"OnlyRowsOfAnExtension", kOrders + " -s >new.sql; " + kExtension + "true", "restored 0 rows"},
        {"CutInsideData", kOrders + " >new.sql; truncate -s 9000 new.sql", "has no end"},
        {"CutBetweenDatabases", "pg_dumpall | sed -n '1,/dump complete/p' >new.sql", "has no end"},
        {"CutGlobals", "pg_dumpall -g | sed -n 1,15p >globals.sql", "has no end"},
        {"CutCustomFormat", kOrders + " -Fc -Z0 >new.dump; truncate -s 9000 new.dump", "pg_restore: "},
        {"CutTarFormat", kOrders + " -Ft >new.tar; truncate -s 9000 new.tar", "damaged or cut off"},
        {"DirectoryWithoutData", kOrders + " -Fd -f new; rm new/[0-9]*", "pg_restore: "},
        {"WrongChecksum", kOrders + " | gzip >new.sql.gz; truncate -s -8 new.sql.gz; echo 1234567 >>new.sql.gz",
         "invalid compressed data"},
        {"MissingTable", kOrders + " | sed '/^CREATE TABLE/s/orders/other/' >new.sql", "does not exist"},
        {"IncludedFile", kOrders + " | sed '5i \\\\\\\\i more.sql' >new.sql", "does not run \\i"},
        {"StatementThatHangs",
         kOrders + " | sed '5i SELECT pg_catalog.pg_sleep(999);' >new.sql",
         "within 3 s",
         {"--timeout", "3"}},
        {"DecryptionThatHangs",
         "echo x >new.enc",
         "within 1 s",
         {"--decrypt", "tail -f /dev/null", "--timeout", "1"}}}),
    CaseName);

TEST_F(RestoreDrillLab, GivesItsReasonWithoutTheDumpsRows) {
  const std::string table = "CREATE TABLE t (n int, word text);\n";
  const std::string copy = "COPY t FROM stdin;\n1\thush\n";
  const std::vector<BackupCase> cases = {
      {"InvalidValue", table + copy + "hush\tx\n\\.", "line 3: COPY failed at its row 2: SQLSTATE 22P02 (a value is"},
      {"MissingColumn", table + copy + "2\n\\.", "COPY failed at its row 2: SQLSTATE 22P04"},
      {"DuplicateKey", table + copy + "2\thush\n\\.\nALTER TABLE t ADD UNIQUE (word);",
       "line 7: ALTER TABLE failed: SQLSTATE 23505 (a key is duplicated)"},
      {"RowsAsStatement", "hush\t1\nSELECT 1;", "line 2: a statement failed: SQLSTATE 42601"},
      {"RowAsCommand", "\\nhush", "does not run a backslash command"},
      {"Exception", "DO $$ BEGIN RAISE 'hush' USING DETAIL = 'hush'; END $$;", "DO failed: SQLSTATE P0001"},
      {"MissingExtension", "CREATE EXTENSION absent;", "CREATE EXTENSION absent failed: SQLSTATE"},
      {"Newest",
       table + copy + "\\.",
       "--newest failed in the database restored: SQLSTATE 22007",
       {"--newest", "select word from t"}}};
  for (const BackupCase& backup : cases) {
    MakeDumps("cat >a.sql <<'END'\n-- PostgreSQL database dump\n" + backup.script +
              "\n-- PostgreSQL database dump complete\nEND");
    const Finished drill = DrillDumps(backup.arguments);
    EXPECT_THAT(drill, Fails(backup.output)) << backup.name;
    EXPECT_THAT(ReportText(), HasSubstr(backup.output)) << backup.name;
    EXPECT_THAT(AsciiLower(drill.output + ReportText()), Not(HasSubstr("hush"))) << backup.name;
  }
}

TEST_F(RestoreDrillLab, TheErrorOfAUsersCommandStaysOutOfTheReport) {
  MakeDumps(kOrders + " | " + kEncrypt + " >shop.sql.enc");
  const std::string command = "echo hush: Connection refused >&2; exit 7";
  for (const std::string option : {"--decrypt", "--fetch-command"}) {
    const Finished drill =
        option == "--decrypt" ? DrillDumps({option, command}) : Drill({option, command, "--to", "latest"});
    EXPECT_THAT(drill, Fails(option + ": hush"));
    EXPECT_THAT(ReportText(), HasSubstr(option + ": exit status 7 (it says \\\"Connection refused"));
    EXPECT_THAT(ReportText(), Not(HasSubstr("hush")));
  }
}

TEST_F(RestoreDrillLab, RestoresExactlyTheFilesThatTheExporterCallsValid) {
  for (const DumpFile& file : DumpFiles()) {
    MakeDumps(ScriptFor(file));
    EXPECT_THAT(DrillDumps(), EndsWithStatus(file.restores ? 0 : 1, "")) << file.name;
  }
}

TEST_F(RestoreDrillLab, AnApplicationsFilesDoNotFailAGoodDump) {
  for (const char* script : {"mkdir db/uploads; echo x >db/uploads/1.dat; tar cf x.tar a.sql db",
                             "cp a.sql x.sql; touch -d '-1 minute' x.sql; echo x >db/1.dat; tar czf x.files.tgz db",
                             "head -n 3 roles.sql >db/manual.md; tar cf x.tar a.sql db",
                             "touch .last.backup; tar cf x.tar a.sql .last.backup"}) {
    MakeDumps(ScriptFor({"Application", script, true}));
    EXPECT_THAT(DrillDumps(), EndsWithStatus(0, "")) << script;
  }
}

TEST_F(RestoreDrillLab, NamesANestedArchiveThatItDoesNotOpen) {
  MakeDumps(ScriptFor({"Nested", "tar czf b.tar.gz a.sql; tar cf x.tar a.sql b.tar.gz", true}));
  EXPECT_THAT(DrillDumps().output, HasSubstr("(b.tar.gz): the drill does not open nested archives"));
}

TEST_F(RestoreDrillLab, LatestReportsTheLastReplayedTransaction) {
  ASSERT_THAT(Drill({"--stanza", "shop", "--to", "latest"}), Passes("1503 rows"));
  const std::string query = "select extract(epoch from min(made)) from orders where id = 1501";
  const double last_row = std::stod(production.Run("production", "run", {"psql -XAtc '" + query + "'"}).output);
  const std::string archived = "stat -c %.6Z " + home_ + "/repository";
  EXPECT_GE(Reported("newest_data_at"), last_row);
  EXPECT_LE(Reported("newest_data_at"), std::stod(production.Run("production", "run", {archived}).output));
  EXPECT_THAT(ReportText(), HasSubstr("last_transaction"));
}

TEST_F(RestoreDrillLab, AFailingRepositoryIsNotTheEndOfTheArchive) {
  MakeDumps(
      "cp -a ~/repository .; for file in $(ls repository/archive/shop/*/0*/*.lz4 | tail -n 1); do echo x >$file; done");
  EXPECT_THAT(Drill({"--stanza", "shop", "--to", "latest"}, {{"PGBACKREST_REPO1_PATH", dumps_ + "/repository"}}),
              Fails("pgBackRest: "));
}

TEST_F(RestoreDrillLab, AStanzaTellsAQuietDatabaseFromAGap) {
  EXPECT_THAT(Drill({"--stanza", "shop", "--to", "now"}), Passes("found no gap in the WAL"));
  MakeDumps(
      "cp -a ~/later-repository repository; cd repository/archive/shop; "
      "rm $(ls ~/repository/archive/shop/*/0*/*.lz4 | tail -n 1 | sed 's,.*/archive/shop/,,')");
  EXPECT_THAT(Drill({"--stanza", "shop", "--to", "latest"}, {{"PGBACKREST_REPO1_PATH", dumps_ + "/repository"}}),
              Fails("the WAL has a gap"));
}

TEST_F(RestoreDrillLab, AFileFromTheFutureYieldsNoAge) {
  MakeDumps(kOrders + " >shop.sql; touch -d tomorrow shop.sql");
  EXPECT_THAT(DrillDumps(), Passes("age of the restored data is unknown"));
  EXPECT_EQ(Reported("newest_data_at"), std::nullopt);
}

TEST_F(RestoreDrillLab, AQueryResultInTheFutureYieldsNoAge) {
  MakeDumps(kOldDump);
  EXPECT_THAT(DrillDumps({"--newest", "select now() + interval '2 hours'"}), Passes("in the future"));
  EXPECT_EQ(Reported("newest_data_at"), std::nullopt);
}

TEST_F(RestoreDrillLab, AnUnreadableFolderIsNamedDespiteAPattern) {
  MakeDumps(kOldDump + "mkdir -m 0 2026-12-25");
  EXPECT_THAT(DrillDumps({"--names", "shop-*"}), Passes("2026-12-25: the folder cannot be read"));
  std::filesystem::remove(dumps_ + "/2026-12-25");
}

// The parent of the decryption command is the drill's worker, and the parent of that is its supervisor.
TEST_F(RestoreDrillLab, SurvivesAHangupUnderNohup) {
  MakeDumps(kOrders + " | " + kEncrypt + " >shop.sql.enc");
  launcher_ = {"nohup"};
  const std::string hang_up = "kill -HUP $(awk '/^PPid/ {print $2}' /proc/$PPID/status) && ";
  EXPECT_THAT(DrillDumps({"--decrypt", hang_up + kEncrypt + " -d"}), Passes(kAllOrders));
}

TEST_F(RestoreDrillLab, AFileThatIsBeingWrittenIsNamedAndPassedOver) {
  host_.as_root = true;
  MakeDumps(kOldDump);
  const std::ofstream unfinished(dumps_ + "/shop-2.sql.gz");
  EXPECT_THAT(DrillDumps(), Passes("shop-2.sql.gz: it is still being written"));
  EXPECT_LT(Reported("newest_data_at").value_or(1e99), Now::Read().unix_seconds - 19 * 86400);
}

TEST_F(RestoreDrillLab, RequiredIsolationFailsWithoutBubblewrap) {
  host_.isolation = Isolation::kReduced;
  EXPECT_THAT(DrillDumps({"--require-isolation"}), Fails("No permissions to create new namespace"));
}

// Without these capabilities root is as powerless as on NFS with root_squash. Any other user reads its own dumps
// anyway.
TEST_F(RestoreDrillLab, RootReadsAsPostgresIfItIsDenied) {
  host_.as_root = true;
  if (geteuid() == 0) launcher_ = {"setpriv", "--bounding-set=-dac_override,-dac_read_search"};
  MakeDumps(kOldDump);
  EXPECT_THAT(DrillDumps(), Passes(kAllOrders));
}

TEST_F(RestoreDrillLab, ADumpOfANewerVersionNamesBothVersions) {
  MakeDumps(
      R"(pg_dump -s postgres | sed 's/^-- Dumped by pg_dump version.*/-- Dumped by pg_dump version 99.1\nSELECT new syntax here;/' >a.sql
touch -d '1 hour ago' a.sql)");
  NoteProduction();
  EXPECT_THAT(DrillDumps(), Fails("from pg_dump 99, but the newest installed PostgreSQL is "));
}

}  // namespace restore_backups_lab_test
