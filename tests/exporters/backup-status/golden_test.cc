// A whole page from recorded evidence at a fixed clock, compared byte by byte with
// tests/exporters/backup-status/golden.prom; `tests/run --update-golden` writes it anew.
#include "tests/support/golden.h"

#include "exporters/backup-status/verdict/drills.h"
#include "tests/exporters/backup-status/replay.h"

namespace golden_test {

constexpr char kAll[] = R"(
backups:
  - name: orders
    time_zone: UTC
    schedule: {cron: "0 */6 * * *", grace: 1h}
    retention: 7d
    files: {names: "orders_%Y%m%d_%H%M.sql.gz"}
    places:
      - {name: disk, target_site: onprem, directory: /var/backups/orders}
      - {name: vault, target_site: cloud, directory: /mnt/vault/orders, max_lag: 2h}
    wal: {directory: /var/backups/wal, max_age: 10m}
    pgbackrest: {stanza: orders}
)";

// Two good backups and a broken one; the first has a copy. pgBackRest has a full one, and WAL since.
Samples Verdict() {
  Watched w(kAll);
  w.Run(13.5, {.started = kMidnight + 12 * 3600, .finished = kMidnight + 12 * 3600 + 600, .exit_code = 1});
  PgbackrestInfo info;
  info.backups.push_back({.type = "full",
                          .start = kMidnight + 3600,
                          .stop = kMidnight + 4000,
                          .repo_bytes = 8e6,
                          .first_wal = "000000010000000000000002"});
  info.backups.push_back({.type = "incr",
                          .start = kMidnight + 7200,
                          .stop = kMidnight + 7300,
                          .repo_bytes = 1e5,
                          .first_wal = "000000010000000000000006"});
  w.Pgbackrest(13.5, info);
  w.Wal(13.5, {1, 2, 3, 4, 6, 7, 8}, 11);
  const std::vector<BackupFile> files = {FileOf(0), FileOf(6), FileOf(12, 400'000)};
  w.List(13.5, "disk", files);
  w.Read(13.5, files[0]);
  w.Read(13.5, files[1]);
  w.Read(13.5, files[2], FileState::kIncomplete);
  w.List(13.5, "vault", {files[0]});
  Samples samples;
  AddMetrics(w.backup.Snapshot(HourNow(13.5)), HourNow(13.5), samples);
  return samples;
}

Samples DrillsVerdict() {
  using std::chrono::hours;
  Drills drills({{"orders-restore", hours(840), hours(1), hours(6)}, {"database-failover", hours(840), {}, {}}});
  const RunReport report{.started = kMidnight,
                         .finished = kMidnight + 60,
                         .last_success = kMidnight + 60,
                         .successes_in_row = 3,
                         .restore_seconds = 14.2,
                         .newest_data = kMidnight - 500,
                         .rows = 3e6,
                         .tables = 5};
  drills.Step({{"report", HourNow(1).at, HourNow(1).at}, "orders-restore", report}, HourNow(1));
  Samples samples;
  AddMetrics(drills.Snapshot(HourNow(1)), HourNow(1), samples);
  return samples;
}

std::string GoldenPage() {
  Samples verdict = Verdict(), drills = DrillsVerdict(), self = GoldenSelf("backup_place", "orders disk");
  return RenderPage({&verdict, &drills, &self}, Format::kText);
}

TEST(Golden, ThePageIsTheGoldenOne) { ExpectGolden("tests/exporters/backup-status/golden.prom", GoldenPage()); }

TEST(Golden, HoldsEveryMetricOfTheCatalogue) { ExpectWholeCatalogue(GoldenPage()); }

TEST(Golden, TheDocumentedMetricsAreTheCatalogue) { ExpectDocumented("backup-status"); }

TEST(Golden, NoSeriesTwice) { ExpectNoSeriesTwice(GoldenPage()); }

}  // namespace golden_test
