// What cannot be checked is reported, and does not switch off the checks that remain possible.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/exporters/backup-status/replay.h"

namespace unknown_test {

using testing::HasSubstr;

constexpr char kStrict[] = R"(
backups:
  - name: orders
    time_zone: UTC
    schedule: {cron: "0 */6 * * *"}
    retention: 30d
    files: {names: "orders_%Y%m%d_%H%M.sql.gz", min_size: 100kB}
    places: [{name: disk, directory: /a}, {name: vault, directory: /b, max_lag: 1h}]
)";

class Opaque : public testing::TestWithParam<FileState> {
 protected:
  Page Have(const std::vector<BackupFile>& files, const std::vector<BackupFile>& copies) {
    w_.List(26, "disk", files);
    w_.List(26, "vault", copies);
    while (auto next = w_.backup.NextToRead(HourNow(26))) w_.Read(26, *next, GetParam());
    return w_.Show(26);
  }
  Watched w_{kStrict};
};
INSTANTIATE_TEST_SUITE_P(, Opaque, testing::Values(FileState::kNotCheckable, FileState::kUnreadable));

TEST_P(Opaque, FileBelowMinSizeFailsTheRun) {
  const Page page = Have({FileOf(24, 200)}, {});
  EXPECT_TRUE(page.Is("backup_newest_file_state", {{"state", "too_small"}}, 1));
  EXPECT_TRUE(page.Is("backup_last_run_success", {}, 0));
}

TEST_P(Opaque, FileMuchSmallerThanItsPredecessorsIsReported) {
  EXPECT_FALSE(Have({FileOf(0), FileOf(6), FileOf(12), FileOf(18)}, {}).Has("backup_last_run_success"));
  EXPECT_TRUE(
      Have({FileOf(6), FileOf(12), FileOf(18), FileOf(24, 150'000)}, {}).Has("ha_cause_info", {{"cause", "shrunk"}}));
}

TEST_P(Opaque, FilesNeedCopiesRetentionAndFreeSpace) {
  const Page page = Have({FileOf(12), FileOf(18), FileOf(24)}, {FileOf(12), FileOf(18, 5)});
  for (std::string state : {"present", "different", "late"})
    EXPECT_TRUE(page.Is("backup_copies", {{"state", state}}, 1)) << state;
  EXPECT_TRUE(page.Is("backup_retained_seconds", {}, (14 + 6) * 3600));
  EXPECT_TRUE(page.Has("backup_next_file_bytes"));
  EXPECT_FALSE(page.Has("backup_restorable"));
}

TEST(Unknown, ACopyOfAnOpaqueFileMayBeRestorable) {
  Watched w(kStrict);
  w.List(1, "disk", {FileOf(0)});
  w.Read(1, FileOf(0), FileState::kNotCheckable);
  w.List(1, "disk", {});
  w.List(1, "vault", {FileOf(0)});
  EXPECT_FALSE(w.Show(1).Has("backup_restorable"));
}

TEST(Unknown, TheNewestBackupNeedsACopyAtAnyAge) {
  Watched w;
  w.List(500, "disk", {FileOf(0), FileOf(6)});
  w.List(500, "vault", {});
  for (double hour : {0, 6}) w.Read(500, FileOf(hour));
  EXPECT_TRUE(w.Show(500).Is("backup_copies", {{"state", "late"}}, 1));
}

TEST(Unknown, AnOpaqueFileSupersedesAnEarlierFailedRun) {
  Watched w(kStrict);
  w.Run(0.1, {.started = kMidnight, .finished = kMidnight + 60, .exit_code = 1});
  w.List(7, "disk", {FileOf(6)});
  w.Read(7, FileOf(6), FileState::kNotCheckable);
  EXPECT_FALSE(w.Show(7).Has("backup_last_run_success"));
}

constexpr char kEverySource[] = R"(
backups:
  - name: orders
    places: [{name: disk, directory: /a}, {name: s3, s3: {url: "https://s3.example.org", bucket: b}}]
    wal: {directory: /wal}
    pgbackrest: {stanza: orders}
)";

void ExpectAllTimedOut(const Page& page) {
  for (std::string place : {"disk", "s3", "the run report"})
    EXPECT_TRUE(page.Is("backup_place_state", {{"place", place}, {"state", "timeout"}}, 1)) << place;
  EXPECT_TRUE(page.Is("backup_wal_state", {{"state", "timeout"}}, 1));
  EXPECT_TRUE(page.Is("backup_pgbackrest_state", {{"state", "timeout"}}, 1));
}

TEST(Hang, EveryGoodResultExpires) {
  Watched w(kEverySource);
  for (std::string place : {"disk", "s3"}) w.List(1, place, {FileOf(0)});
  w.Read(1, FileOf(0));
  w.Wal(1, {1});
  w.Pgbackrest(
      1, {absl::OkStatus(), {{.start = kMidnight, .stop = kMidnight + 9, .first_wal = "000000010000000000000001"}}});
  w.Run(1, {.started = kMidnight + 3500});
  EXPECT_EQ(w.Card(1).grade, Grade::kGood);
  const Page page = w.Show(1.3);
  ExpectAllTimedOut(page);
  for (std::string gone : {"backup_last_run_success", "backup_restorable", "backup_recovery_point_timestamp_seconds",
                           "backup_run_active", "backup_wal_missing_segments"})
    EXPECT_FALSE(page.Has(gone)) << gone;
  EXPECT_EQ(w.Card(1.3).runbook, "BackupPlaceUnreadable");
  EXPECT_THAT(w.Card(1.3).rows.at(0).second, HasSubstr("No poll has returned since 01:00:00"));
}

TEST(Hang, AFirstPollThatNeverReturnsTimesOut) {
  Watched w(kEverySource);
  w.Post(1, ReportLook{});
  EXPECT_FALSE(w.Show(1).Has("backup_place_state"));
  ExpectAllTimedOut(w.Show(1.3));
}

TEST(Hang, SourcesAddedByAReloadTimeOut) {
  Watched w;
  w.List(1, "disk", {});
  w.Post(1, ReportLook{});
  w.backup.Configure(OptionsFrom(kEverySource));
  EXPECT_FALSE(w.Show(1).Has("backup_place_state"));
  ExpectAllTimedOut(w.Show(1.3));
}

TEST(Hang, NoDatabaseGoesMissingFromAnExpiredListing) {
  Watched w("backups: [{name: a, schedule: {every: 6h}, places: [{name: disk, directory: /a}]}]");
  std::vector<BackupFile> files = {FileOf(0), FileOf(6), FileOf(1), FileOf(7)};
  for (std::size_t i : {2, 3}) files[i].name.replace(0, 6, "users");
  w.List(8, "disk", files);
  for (auto& file : files) w.Read(8, file);
  for (double hour = 9; hour < 16; hour += 0.5) EXPECT_FALSE(w.Show(hour).Has("backup_last_run_success")) << hour;
}

TEST(Hang, AFailureDoesNotExpire) {
  Watched w;
  w.List(1, "disk", {FileOf(0)});
  w.Read(1, FileOf(0), FileState::kCorrupt);
  EXPECT_TRUE(w.Show(9).Is("backup_last_run_success", {}, 0));
}

TEST(Unknown, AMissingReportFolderMattersOnlyIfReportsAreUsed) {
  auto is_reported = [](Watched w) {
    w.Post(1, ReportLook{absl::NotFoundError("no such folder")});
    return w.Show(1).Has("backup_place_state", {{"place", "the run report"}});
  };
  Watched with_files;
  EXPECT_FALSE(is_reported(with_files));
  with_files.Run(1, {.started = kMidnight, .finished = kMidnight + 60});
  EXPECT_TRUE(is_reported(with_files));
  EXPECT_TRUE(is_reported(Watched("backups: [{name: restic}]")));
}

TEST(Unknown, NeverIsNotClaimedWhileOlderFilesAreUnread) {
  Watched w;
  w.List(7, "disk", {FileOf(0), FileOf(6)});
  w.List(7, "vault", {});
  w.Read(7, FileOf(6), FileState::kEmpty);
  EXPECT_THAT(w.Card(7).rows, testing::Not(testing::Contains(testing::Key("Last good"))));
  w.Read(7, FileOf(0), FileState::kEmpty);
  EXPECT_THAT(w.Card(7).rows, testing::Contains(testing::Pair("Last good", "never")));
}

TEST(Unknown, MoreFilesThanTheLimitAreReportedAndCountForRetention) {
  Watched w(kStrict);
  auto listing = std::make_shared<Listing>();
  listing->files = {FileOf(24)};
  listing->omitted = 500;
  listing->oldest_omitted_start = kMidnight - 99 * 86'400;
  w.Post(25, PlaceLook{"disk", absl::OkStatus(), listing});
  w.Read(25, FileOf(24));
  EXPECT_GT(w.Show(25).Get("backup_retained_seconds"), 99 * 86'400);
  EXPECT_FALSE(w.Show(25).Has("backup_oldest_valid_timestamp_seconds"));
  EXPECT_THAT(w.Card(25).rows, testing::Contains(testing::Pair("Limit", HasSubstr("500 older files are not checked"))));
}

TEST(Unknown, RetentionAppliesToPgbackrest) {
  Watched w("backups: [{name: a, retention: 30d, schedule: {every: 1d}, pgbackrest: {stanza: a}}]");
  w.Pgbackrest(25, {absl::OkStatus(), {{.start = kMidnight, .stop = kMidnight + 60}}});
  EXPECT_TRUE(w.Show(25).Is("backup_retained_seconds", {}, (25 + 24) * 3600));
}

// The base backup begins in segment 10 and, if it relies on the archive, needs segment 11 too.
TEST(DeletedWal, IsCountedFromTheStartOfTheBaseBackup) {
  for (std::string name : {"1/backup.info", "base_00000001000000000000000A_backup_stop_sentinel.json", "1/base.tar"}) {
    const bool holds_own_wal = name.ends_with(".tar");
    Watched w(
        "backups: [{name: a, files: {names: '**'}, places: [{name: disk, directory: /a}], wal: {directory: /w}}]");
    const BackupFile file{name, 99, kMidnight + 60, kMidnight, "v1"};
    w.List(21, "disk", {file});
    w.Post(21, ContentsLook{file, {.state = FileState::kValid, .first_wal = "00000001000000000000000A"}});
    w.Wal(21, {10, 11, 12});
    EXPECT_TRUE(w.Show(21).Is("backup_wal_missing_segments", {}, 0)) << name;
    w.Wal(21, {18, 19});
    w.List(21, "disk", {file});
    EXPECT_TRUE(w.Show(21).Is("backup_wal_missing_segments", {}, 8)) << name;
    EXPECT_TRUE(w.Show(21).Is("backup_restorable", {}, holds_own_wal)) << name;
    EXPECT_EQ(w.Card(21).runbook, holds_own_wal ? "BackupWalGap" : "BackupNoneLeft") << name;
    w.Post(21, WalLook{absl::NotFoundError("empty"), nullptr});
    EXPECT_TRUE(w.Show(21).Is("backup_restorable", {}, holds_own_wal)) << name;
  }
}

TEST(DeletedWal, IsNoGapIfItPrecedesABaseBackupThatIsStillUnread) {
  Watched w("backups: [{name: a, places: [{name: disk, directory: /a}], wal: {directory: /w}}]");
  w.List(21, "disk", {FileOf(0), FileOf(18)});
  w.Post(21, ContentsLook{FileOf(0), {.state = FileState::kValid, .first_wal = "000000010000000000000001"}});
  auto archive = std::make_shared<WalArchive>();
  archive->segments[1] = {{18, kMidnight}, {19, kMidnight}};
  archive->backups = {{1, 18, kMidnight}};
  w.Post(21, WalLook{absl::OkStatus(), archive});
  EXPECT_TRUE(w.Show(21).Is("backup_wal_missing_segments", {}, 0));
}

}  // namespace unknown_test
