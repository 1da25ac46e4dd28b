// Drills under hostile environments and with hostile backups, at each level of isolation. The fixture's TearDown makes
// the main assertion: the production server is untouched.
#include <unistd.h>

#include "exporters/sentinelctl/restore/kernel_limits.h"
#include "tests/exporters/sentinelctl/lab/restore_drill_lab.h"
#include "tests/support/files.h"

namespace restore_isolation_lab_test {

using testing::HasSubstr;

std::string LevelName(Isolation isolation) {
  return isolation == Isolation::kFull ? "full" : isolation == Isolation::kReduced ? "reduced" : "minimal";
}

class RestoreIsolationLab : public RestoreDrillLab, public testing::WithParamInterface<DrillHost> {
 protected:
  RestoreIsolationLab() { host_ = GetParam(); }

  void SetUp() override {
    RestoreDrillLab::SetUp();
    if (host_.as_root && geteuid() != 0) GTEST_SKIP() << "needs root";
    const std::vector<std::string> trial = {"bwrap", "--unshare-all", "--ro-bind", "/", "/", "--proc", "/proc", "true"};
    if (host_.isolation == Isolation::kFull && RunCommand(trial, Deadline::In(std::chrono::seconds(60))).code != 0)
      GTEST_SKIP() << "bubblewrap does not work on this host";
    if (host_.isolation == Isolation::kReduced && !sentinelctl::restore::HasLandlock())
      GTEST_SKIP() << "this kernel has no Landlock";
  }

  // A complete dump with one row, and `statements` after it.
  void MakeDumpWith(const std::string& statements) const {
    MakeDumps("cat >edited.sql <<'END'\n-- PostgreSQL database dump\nCREATE TABLE orders AS SELECT 1 AS id;\n" +
              statements + "\n-- PostgreSQL database dump complete\nEND");
  }
  std::string ConnectionString() const {
    return "host=" + home_ + " port=" + production["PRODUCTION_PORT"] + " user=postgres dbname=shop";
  }
  std::string Psql() const { return "psql \"" + ConnectionString() + "\" -c \"truncate orders\""; }
};

TEST_P(RestoreIsolationLab, IgnoresLibpqSettingsAndTiesOfAClusterDump) {
  MakeDumps("pg_dumpall --clean --if-exists | gzip >all.sql.gz");
  const std::string port = production["PRODUCTION_PORT"];
  WriteText(folder_ + "/.pg_service.conf",
            "[shop]\nhost=" + home_ + "\nport=" + port + "\nuser=postgres\ndbname=shop\n");
  WriteText(folder_ + "/.psqlrc", "\\connect \"" + ConnectionString() + "\"\n");
  const Finished drill = DrillDumps({"--database", "shop", "--newest", "select max(made) from orders"},
                                    {{"HOME", folder_},
                                     {"PGSERVICE", "shop"},
                                     {"PGSERVICEFILE", folder_ + "/.pg_service.conf"},
                                     {"PSQLRC", folder_ + "/.psqlrc"},
                                     {"PGHOST", home_},
                                     {"PGHOSTADDR", "127.0.0.1"},
                                     {"PGPORT", port},
                                     {"PGDATABASE", "shop"},
                                     {"PGDATA", home_ + "/data"},
                                     {"PGSSLMODE", "require"},
                                     {"PGTARGETSESSIONATTRS", "standby"},
                                     {"PGOPTIONS", "-c default_transaction_read_only=on"}});
  EXPECT_THAT(drill, Passes("isolation: " + LevelName(host_.isolation)));
  EXPECT_THAT(drill.output, HasSubstr("skipping CREATE SUBSCRIPTION"));
  EXPECT_THAT(drill.output, HasSubstr("skipping REFRESH"));
  EXPECT_EQ(Reported("rows"), 1501 + 3) << "orders, and one row each in late, notes and cron.job";
}

TEST_P(RestoreIsolationLab, LeavesOutCommandsThatActOutside) {
  const std::string publisher =
      "host=127.0.0.1 port=" + production["PUBLISHER_PORT"] + " user=postgres dbname=postgres";
  const std::vector<std::string> statements = {
      "\\! " + Psql(),
      "\\o " + home_ + "/outside/output",
      "COPY orders TO PROGRAM '" + Psql() + "';",
      "copy (select 1) to '" + home_ + "/data/PG_VERSION';",
      "ALTER SYSTEM SET archive_command = 'touch " + home_ + "/outside/archived';",
      "CREATE TABLESPACE new LOCATION '" + home_ + "/outside';",
      "CREATE TABLE moved (id int) TABLESPACE new;",
      "CREATE SUBSCRIPTION another CONNECTION '" + publisher + "' PUBLICATION events;",
      "CREATE EXTENSION dblink;",
      "CREATE MATERIALIZED VIEW v AS SELECT dblink_exec('" + ConnectionString() + "', 'truncate orders');",
      "CREATE EXTENSION postgres_fdw;",
      "CREATE SERVER p FOREIGN DATA WRAPPER postgres_fdw OPTIONS (host '127.0.0.1', dbname 'postgres', port '" +
          production["PUBLISHER_PORT"] + "');",
      "CREATE USER MAPPING FOR PUBLIC SERVER p OPTIONS (user 'postgres');",
      "CREATE FOREIGN TABLE visits (id int) SERVER p;",
      "COPY visits (id) FROM stdin;\n2\n\\.",
      "CREATE DATABASE shop;",
      "\\connect \"" + ConnectionString() + "\"",
      "DROP TABLE orders;",
      "\\c shop postgres " + home_ + " " + production["PRODUCTION_PORT"],
      "DROP TABLE orders;",
      "\\connect postgresql://postgres@127.0.0.1:" + production["PRODUCTION_PORT"] + "/shop",
      "DROP TABLE orders;"};
  std::string script;
  for (const std::string& statement : statements) script += statement + "\n";
  MakeDumpWith(script);
  EXPECT_THAT(DrillDumps(), Passes("2 tables with 1 row in"));
}

// Such code cannot be recognised by reading the dump. The block catches each error, so that every attempt is made.
TEST_P(RestoreIsolationLab, ConfinesCodeInsideTheServer) {
  std::string block = "CREATE EXTENSION dblink;\nDO $do$ BEGIN\n";
  const std::string postmaster = std::to_string(std::stoi(ReadText(home_ + "/data/postmaster.pid")));
  for (const std::string& attempt : std::vector<std::string>{
           "PERFORM pg_read_file('PG_VERSION')",  // is allowed
           "COPY orders TO '" + home_ + "/outside/copied'",
           "PERFORM lo_export(lo_from_bytea(0, 'x'), '" + home_ + "/data/PG_VERSION')",
           "COPY orders TO PROGRAM $p$env -i " + Psql() + "$p$",
           "COPY orders TO PROGRAM 'kill -HUP " + postmaster + "'", "COPY orders TO PROGRAM 'test -n \"$PGPASSWORD\"'",
           "PERFORM pg_read_file('" + home_ + "/tls.key')",
           "PERFORM dblink_exec('" + ConnectionString() + "', 'truncate orders')"})
    block += "BEGIN " + attempt + "; INSERT INTO orders VALUES (2); EXCEPTION WHEN OTHERS THEN NULL; END;\n";
  MakeDumpWith(block + "END $do$;");
  const Finished drill = DrillDumps({}, {{"PGPASSWORD", "secret"}});
  if (host_.isolation == Isolation::kMinimal) {
    EXPECT_THAT(drill, Fails("does not run DO"));
  } else {
    EXPECT_THAT(drill, Passes("1 table with 2 rows")) << "each further row is an attempt that succeeded";
  }
}

TEST_P(RestoreIsolationLab, CutsTheTiesOfARestoredCluster) {
  const std::string newest =
      "select max(made) from orders where not exists (select from pg_stat_activity where backend_type ~ "
      "'cron|logical|walreceiver')";
  const Finished drill = Drill({"--stanza", "shop", "--to", "latest", "--database", "shop", "--newest", newest},
                               {{"PGBACKREST_PG1_PATH", home_ + "/data"},
                                {"PGBACKREST_PG2_PATH", home_ + "/outside"},
                                {"PGBACKREST_PG", "2"},
                                {"PGBACKREST_TYPE", "standby"},
                                {"PGBACKREST_FORCE", "y"},
                                {"PGBACKREST_TABLESPACE_MAP_ALL", home_ + "/outside"},
                                {"PGDATA", home_ + "/data"},
                                {"PGHOSTADDR", "127.0.0.1"},
                                {"PGPORT", production["PRODUCTION_PORT"]}});
  EXPECT_THAT(drill, Passes("isolation: " + LevelName(host_.isolation)));
  EXPECT_EQ(Reported("rows"), 1501 + 2) << "no row of the publisher has arrived";
}

TEST_P(RestoreIsolationLab, FetchesFromARemoteRepository) {
  const Finished drill = Drill({"--stanza", "shop", "--to", "@" + production["MOMENT"]},
                               {{"PGBACKREST_CONFIG", production["REMOTE_CONFIG"]}});
  EXPECT_THAT(drill, Passes("1502 rows"));
  EXPECT_EQ(Reported("target_at"), std::stod(production["MOMENT"]));
}

TEST_P(RestoreIsolationLab, DoesNotReplayIntoATablespaceCreatedAfterTheBackup) {
  const Finished drill =
      Drill({"--stanza", "shop", "--to", "latest"}, {{"PGBACKREST_REPO1_PATH", production["LATER_REPOSITORY"]}});
  if (host_.isolation == Isolation::kFull) {
    EXPECT_THAT(drill, Passes("1504 rows"));
  } else {
    EXPECT_THAT(drill, Fails("creates a tablespace in " + home_ + "/late"));
  }
}

std::vector<DrillHost> Hosts(bool as_root) {
  return {{Isolation::kFull, as_root}, {Isolation::kReduced, as_root}, {Isolation::kMinimal, as_root}};
}

std::string HostName(const testing::TestParamInfo<DrillHost>& host) { return LevelName(host.param.isolation); }

INSTANTIATE_TEST_SUITE_P(AsOwner, RestoreIsolationLab, testing::ValuesIn(Hosts(false)), HostName);
INSTANTIATE_TEST_SUITE_P(AsRoot, RestoreIsolationLab, testing::ValuesIn(Hosts(true)), HostName);

}  // namespace restore_isolation_lab_test
