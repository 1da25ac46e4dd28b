// The failure of the basic set: a gap in the archive of a real server.
#include "tests/exporters/backup-status/lab/wal_lab.h"

// This program does without labs.cc, which would also start the server with the dumps.
Servers archive_lab("pgbackrest");

namespace wal_lab_test {

const auto* const kEnvironment = testing::AddGlobalTestEnvironment(new ServersEnvironment(archive_lab));

TEST(BackupWalLab, AGapThatPgbackrestMissesIsReportedWithinTwoPolls) {
  lab.Run("pgbackrest", "archive", {"3"});  // Before the start, so that every poll sees them all.
  Program exporter(EXPORTER, Config(), {});
  AwaitWell(exporter);
  const double until = exporter.Scrape().Get("backup_recovery_point_timestamp_seconds", {{"from", "wal"}}).value_or(0);
  EXPECT_GT(until, 0);
  ServerFault hole(lab, "pgbackrest", "lose", "find");
  const std::size_t looks = LooksUntil(exporter, "backup_wal", "a hole",
                                       [](const Page& p) { return p.Is("backup_wal_missing_segments", kOrders, 1); });
  EXPECT_LE(looks, 2u);
  // What comes after the hole is of no use.
  const double newest = *exporter.Scrape().Get("backup_wal_newest_timestamp_seconds");
  lab.Run("pgbackrest", "archive", {"2"});
  const Page page = exporter.Await(60 * kSlower, "newer segments", [&](const Page& p) {
    return p.Get("backup_wal_newest_timestamp_seconds").value_or(0) > newest && !PgbackrestIs(p, "timeout");
  });
  EXPECT_TRUE(page.Is("backup_wal_missing_segments", kOrders, 1));
  EXPECT_LE(page.Get("backup_recovery_point_timestamp_seconds", {{"from", "wal"}}).value_or(1e10), until);
  EXPECT_TRUE(PgbackrestIs(page, "ok")) << "pgBackRest sees it now, and the manual is wrong";
  hole.End();
  AwaitWell(exporter);
}

}  // namespace wal_lab_test
