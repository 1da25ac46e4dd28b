// The snapshot rests on what exists now, not on what existed once.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <random>

#include "exporters/backup-status/listed_file.h"
#include "exporters/backup-status/page/page.h"
#include "tests/exporters/backup-status/replay.h"

namespace snapshot_test {

using testing::HasSubstr;

constexpr double kSecondsOfHour = 3600;

// A file with any name that was complete at that hour.
BackupFile Named(const Watched& w, const std::string& name, double hour, std::int64_t bytes = 1'000'000) {
  const double modified = kMidnight + hour * kSecondsOfHour;
  auto match = w.backup.options().files.names.Find(name);
  EXPECT_TRUE(match) << name;
  return ListedFile(name, bytes, modified, "v" + std::to_string(modified), match.value_or(FileNames::Match()));
}

void ListAndRead(Watched& w, double hour, const std::vector<BackupFile>& files) {
  w.List(hour, "disk", files);
  while (auto next = w.backup.NextToRead(HourNow(hour))) w.Read(hour, *next);
}

Report PageOf(Watched& w, double hour) {
  auto board = MakeBoard(w.backup);
  return BackupsPage({board}, nullptr).Describe(HourNow(hour));
}

TEST(BackupSnapshot, DeletedFilesCannotBeRestored) {
  Watched w;
  ListAndRead(w, 12.5, {FileOf(0), FileOf(6), FileOf(12)});
  w.List(12.5, "vault", {});
  EXPECT_TRUE(w.Show(12.5).Is("backup_restorable", {}, 1));
  w.List(12.6, "disk", {});
  w.List(12.6, "vault", {});
  const Page page = w.Show(12.6);
  EXPECT_TRUE(page.Is("backup_restorable", {}, 0));
  EXPECT_FALSE(page.Has("backup_recovery_point_timestamp_seconds"));
  EXPECT_TRUE(page.Has("backup_last_success_timestamp_seconds"));  // history
  EXPECT_EQ(PageOf(w, 12.6).now.title, "No backup of orders is left");
  EXPECT_EQ(PageOf(w, 12.6).next.title, "These could not be restored: orders");
  // The result is unknown while a copy may exist. Once it is listed, it counts.
  w.Fail(12.7, "vault", absl::UnavailableError("no answer"));
  EXPECT_FALSE(w.Show(13.1).Has("backup_restorable"));
  w.List(13.2, "disk", {});
  w.List(13.2, "vault", {FileOf(6)});
  EXPECT_TRUE(w.Show(13.2).Is("backup_recovery_point_timestamp_seconds", {{"from", "other_site"}}, FileOf(6).start));
}

TEST(BackupSnapshot, NotAllDataIsPromisedBesideAFailedOrOverdueRun) {
  Watched w("backups: [{name: orders, schedule: {every: 6h}, places: [{name: disk, directory: /b}]}]");
  ListAndRead(w, 0.5, {FileOf(0)});
  EXPECT_EQ(PageOf(w, 0.5).next.title, "All data could be restored");
  w.List(9, "disk", {FileOf(0)});
  EXPECT_EQ(PageOf(w, 9).next.title, "A restore of these may lack data: orders");
  w.List(12.5, "disk", {FileOf(0), FileOf(12)});
  w.Read(12.5, FileOf(12), FileState::kTruncated);
  EXPECT_EQ(PageOf(w, 12.5).now.title, "The backup of orders failed");
  EXPECT_EQ(PageOf(w, 12.5).next.title, "A restore of these may lack data: orders");
}

// The folder disappears when its disk is not mounted. A place that merely fails to respond may still hold backups.
TEST(BackupSnapshot, AMissingFolderHoldsNothing) {
  for (bool gone : {true, false}) {
    Watched w(
        "backups: [{name: orders, schedule: {every: 7d}, places: [{name: disk, directory: /mnt/backup/orders}]}]");
    ListAndRead(w, 12.5, {FileOf(0), FileOf(6)});
    w.Fail(12.51, "disk",
           gone ? absl::NotFoundError("/mnt/backup/orders: No such file or directory")
                : absl::UnavailableError("Input/output error"));
    EXPECT_EQ(w.Show(12.51).Is("backup_restorable", {}, 0), gone);
    EXPECT_EQ(w.Show(12.51).Has("backup_recovery_point_timestamp_seconds"), !gone);
    EXPECT_EQ(PageOf(w, 12.51).now.title == "No backup of orders is left", gone);
  }
}

TEST(BackupSnapshot, DeletedEncryptedBackupsAreReported) {
  Watched w("backups: [{name: orders, schedule: {every: 7d}, places: [{name: disk, directory: /b}]}]");
  w.List(0.5, "disk", {FileOf(0)});
  w.Read(0.5, FileOf(0), FileState::kNotCheckable);
  EXPECT_FALSE(w.Show(0.5).Has("backup_restorable"));
  w.List(0.6, "disk", {});
  EXPECT_TRUE(w.Show(0.6).Is("backup_restorable", {}, 0));
  EXPECT_TRUE(w.Show(0.6).Has("backup_last_run_timestamp_seconds"));  // BackupNoneLeft needs it.
  EXPECT_EQ(PageOf(w, 0.6).now.title, "No backup of orders is left");
}

// A run at 01:00 may use the previous day's date, and a run late in the evening may end after midnight.
TEST(BackupSnapshot, NamesMayHaveTheDateOfTheDayBefore) {
  for (std::string schedule :
       {"cron: '0 1 * * *'", "cron: '0 9 * * *'", "cron: '0 20 * * *'", "every: 1d", "cron: '50 23 * * *'"}) {
    Watched w("backups: [{name: shop, time_zone: UTC, schedule: {" + schedule +
              "}, files: {names: 'shop-%F.sql.gz'}, places: [{name: disk, directory: /b}]}]");
    const double run = schedule.starts_with("cron: '50 23") ? 0.3
                       : schedule[0] == 'e'                 ? 18
                                                            : std::stod(schedule.substr(9)) + 0.1;
    std::vector<BackupFile> files;
    for (int day = 1; day < 6; ++day) {
      files.push_back(Named(w, "shop-2023-11-" + std::to_string(13 + day) + ".sql.gz", 24 * day + run));
      for (double hour = 24 * day + run + 0.2; hour < 24 * (day + 1) + run; hour += 1.1) {
        ListAndRead(w, hour, files);
        EXPECT_GT(w.Show(hour).Get("backup_deadline_timestamp_seconds").value_or(0), kMidnight + hour * kSecondsOfHour)
            << schedule << " at " << hour;
      }
    }
    w.List(24 * 6 + run - 0.1, "disk", files);
    EXPECT_TRUE(w.Show(24 * 6 + run - 0.1).Is("backup_runs_missed", {}, 0)) << schedule;
    w.List(24 * 6 + run + 6, "disk", files);  // none came
    EXPECT_LT(w.Show(24 * 6 + run + 6).Get("backup_deadline_timestamp_seconds").value_or(1e10),
              kMidnight + (24 * 6 + run + 6) * kSecondsOfHour)
        << schedule;
  }
}

// Copied there a moment ago, with the time of now: they cannot be read yet, and are not overdue.
TEST(BackupSnapshot, YoungCopiesOfOldBackupsAreNotOverdue) {
  for (double newest : {18.0, 6.0}) {
    Watched w;
    std::vector<BackupFile> copies;
    for (double hour = 0; hour <= newest; hour += 6)
      copies.emplace_back(FileOf(hour)).modified = kMidnight + 24.45 * kSecondsOfHour;
    w.List(24.5, "disk", copies);
    const auto deadline = w.Show(24.5).Get("backup_deadline_timestamp_seconds");
    ASSERT_TRUE(deadline);
    EXPECT_EQ(*deadline > kMidnight + 24.5 * kSecondsOfHour, newest == 18);
  }
}

TEST(BackupSnapshot, AnUnreadableFileGetsAdviceThatFitsTheCause) {
  Watched w;
  w.List(0.5, "disk", {FileOf(0)});
  w.Post(
      0.5,
      ContentsLook{
          FileOf(0),
          {FileState::kUnreadable, 0, {}, "/var/backups/orders/x: Permission denied", "", "", FindingKind::kDenied}});
  const ReportCard card = PageOf(w, 0.5).now;
  EXPECT_EQ(card.title, "It is unknown whether orders could be restored");
  EXPECT_EQ(card.rows.at(0).second, "/var/backups/orders/x: Permission denied");
  EXPECT_THAT(card.rows.at(1).second, HasSubstr("setfacl -R -m u:"));
  EXPECT_FALSE(w.Show(0.5).Has("backup_restorable"));
  // One of several databases is enough.
  Watched shop(
      "backups: [{name: shop, schedule: {every: 1d}, files: {names: '*_%F.sql.gz'}, places: [{name: disk, directory: "
      "/b}]}]");
  const std::vector<BackupFile> files = {Named(shop, "a_2023-11-14.sql.gz", 2),
                                         Named(shop, "b_2023-11-14.sql.gz", 2.1)};
  shop.List(3, "disk", files);
  shop.Read(3, files[0], FileState::kUnreadable);
  shop.Read(3, files[1]);
  EXPECT_TRUE(shop.Show(3).Is("backup_newest_file_state", {{"state", "unreadable"}}, 1));
  // Permissions would not help with a busy server, or with a checksum file that is empty.
  Finding busy{FileState::kUnreadable, 0, {}, "bucket backups: HTTP 503, SlowDown"};
  w.List(0.6, "disk", {FileOf(0)});
  w.List(0.6, "vault", {});
  w.Post(0.6, ContentsLook{FileOf(0), busy});
  const ReportCard passing = PageOf(w, 0.6).now;
  EXPECT_EQ(passing.title, card.title);
  ASSERT_EQ(passing.rows.size(), 1u);
  EXPECT_EQ(passing.rows[0].second, "bucket backups: HTTP 503, SlowDown");
  w.Post(0.6, ContentsLook{FileOf(0), {.state = FileState::kUnreadable, .kind = FindingKind::kBadChecksumFile}});
  EXPECT_EQ(PageOf(w, 0.6).now.rows.at(1).second, "Write the checksum file again, or delete it.");
}

constexpr char kShop[] = R"(
backups:
  - name: shop
    time_zone: UTC
    schedule: {cron: "30 2 * * *"}
    files: {names: "*_%Y%m%d.sql.gz"}
    places: [{name: disk, directory: /var/backups/shop}]
)";

TEST(BackupSnapshot, ADatabaseThatIsLeftOutIsATicket) {
  Watched w(kShop);
  std::vector<BackupFile> files;
  for (int day = 0; day < 6; ++day) {
    const std::string date = "_202311" + std::to_string(14 + day) + ".sql.gz";
    files.push_back(Named(w, "orders" + date, 24 * day + 2.6));
    if (day < 2) files.push_back(Named(w, "customers" + date, 24 * day + 2.7));
  }
  ListAndRead(w, 5 * 24 + 3, files);
  EXPECT_TRUE(w.Show(5 * 24 + 3).Is("backup_last_run_success", {}, 1));
  EXPECT_EQ(w.Card(5 * 24 + 3).runbook, "BackupDataMayBeLost");
  EXPECT_THAT(w.Card(5 * 24 + 3).rows.at(0).second, HasSubstr("customers_20231115.sql.gz"));
}

// Two databases in each run, and one of them is gone from everywhere: its data could not be restored.
TEST(BackupSnapshot, ADatabaseWithoutAnyBackupIsNotRestoredByThatOfAnother) {
  constexpr char kCopied[] = R"(
backups:
  - name: shop
    time_zone: UTC
    schedule: {cron: "30 2 * * *"}
    files: {names: "*_%Y%m%d.sql.gz"}
    places: [{name: disk, target_site: home, directory: /var/backups/shop}, {name: vault, target_site: cloud, directory: /mnt/vault}]
)";
  for (bool copied : {true, false})
    for (std::size_t gone_from = 0; gone_from < 4; ++gone_from) {
      Watched w(kCopied);
      std::vector<BackupFile> orders, users, left;
      for (int day = 0; day < 4; ++day) {
        const std::string date = "_202311" + std::to_string(14 + day) + ".sql.gz";
        orders.push_back(Named(w, "orders" + date, 24 * day + 2.6));
        users.push_back(Named(w, "users" + date, 24 * day + 2.7));
      }
      const double at = 3 * 24 + 3;
      std::vector<BackupFile> all = orders;
      all.insert(all.end(), users.begin(), users.end());
      ListAndRead(w, at, all);
      w.List(at, "vault", copied ? orders : std::vector<BackupFile>());
      EXPECT_EQ(PageOf(w, at).next.title, "All data could be restored");
      // The clean-up deleted the users' backups; or the disk is empty, and the vault has those of the orders.
      left = copied ? std::vector<BackupFile>() : orders;
      for (std::size_t i = 0; i < gone_from && !copied; ++i) left.push_back(users[i]);
      w.List(at + 0.1, "disk", left);
      w.List(at + 0.1, "vault", copied ? orders : std::vector<BackupFile>());
      const bool some_left = !copied && gone_from > 0;
      EXPECT_EQ(PageOf(w, at + 0.1).next.title,
                some_left ? "All data could be restored" : "These could not be restored: shop")
          << copied << gone_from;
      EXPECT_EQ(w.Show(at + 0.1).Has("backup_recovery_point_timestamp_seconds"), some_left) << copied << gone_from;
    }
}

// A file with a fixed name that was already old at the first poll may or may not belong to every run. The page mentions
// it without an alert, unless all files are old or the names contain times.
TEST(BackupSnapshot, AFileThatNoRunRenewsIsMentioned) {
  constexpr char kFixed[] = R"(
backups:
  - {name: shop, time_zone: UTC, schedule: {cron: "30 2 * * *"}, places: [{name: disk, directory: /var/backups/shop}]})";
  constexpr double kNow = 10 * 24 + 3;
  auto rows = [&](const std::vector<std::pair<std::string, double>>& named) {
    Watched w(kFixed);
    std::vector<BackupFile> files;
    for (auto& [name, hour] : named) files.push_back(Named(w, name, hour));
    ListAndRead(w, kNow, files);
    const ReportCard card = PageOf(w, kNow).now;
    EXPECT_TRUE(w.Show(kNow).Is("backup_last_run_success", {}, 1));
    return card.grade == Grade::kGood ? card.rows : decltype(card.rows){{"", card.title}};
  };
  const double today = kNow - 0.4, old = 2.6;
  EXPECT_THAT(rows({{"customers.sql.gz", old}, {"orders.sql.gz", today}}),
              testing::ElementsAre(testing::Pair("Note", HasSubstr("customers.sql.gz is older than the last run"))));
  EXPECT_THAT(rows({{"a.dump", old}, {"b.dump", old + 24}, {"orders.dump", today}}),
              testing::ElementsAre(testing::Pair("Note", HasSubstr("a.dump and b.dump are older"))));
  EXPECT_THAT(rows({{"customers.sql.gz", today - 0.1}, {"orders.sql.gz", today}}), testing::IsEmpty());
  EXPECT_THAT(rows({{"orders.sql.gz", old}, {"orders.sql.gz.1", old - 1}}),
              testing::ElementsAre(testing::Pair("", HasSubstr("overdue"))));
  EXPECT_THAT(rows({{"orders_2023-11-15.sql.gz", today - 24}, {"orders_2023-11-16.sql.gz", today}}),
              testing::IsEmpty());
}

TEST(BackupSnapshot, NamesThatDifferByADigitAreTwoDatabases) {
  Watched w(kShop);
  std::vector<BackupFile> files;
  for (int day = 0; day < 4; ++day) {
    const std::string date = "_202311" + std::to_string(14 + day) + ".sql.gz";
    files.push_back(Named(w, "shop1" + date, 24 * day + 2.6, 1'000'000));
    files.push_back(Named(w, "shop2" + date, 24 * day + 2.7, 400));
  }
  ListAndRead(w, 3 * 24 + 3, files);
  EXPECT_TRUE(w.Show(3 * 24 + 3).Is("backup_last_run_success", {}, 1));
}

TEST(BackupSnapshot, HalfADumpIsReportedAtTheFirstPoll) {
  Watched w(
      "backups: [{name: shop, files: {names: '*.sql.gz'}, places: [{name: disk, directory: /var/backups/shop}]}]");
  const BackupFile half = Named(w, "customers.sql.gz", 1), whole = Named(w, "orders.sql.gz", 2);
  w.List(3, "disk", {half, whole});
  w.Read(3, whole);
  w.Read(3, half, FileState::kIncomplete);
  EXPECT_TRUE(w.Show(3).Is("backup_last_run_success", {}, 0));
}

TEST(BackupSnapshot, AFolderThatWasThinnedOutMissedNothing) {
  Watched w(R"(
backups:
  - {name: orders, time_zone: UTC, schedule: {cron: "0 */6 * * *"}, files: {names: "orders_%Y%m%d_%H%M.sql.gz"},
     places: [{name: disk, directory: /var/backups/orders}]})");
  std::vector<BackupFile> files = {FileOf(0), FileOf(24), FileOf(48), FileOf(72)};
  for (double hour = 96; hour <= 144; hour += 6) files.push_back(FileOf(hour));
  ListAndRead(w, 145, files);
  EXPECT_TRUE(w.Show(145).Is("backup_runs_missed", {}, 0));
  EXPECT_TRUE(w.Show(145).Is("backup_last_run_success", {}, 1));
}

// `sentinel-backup-run pg_dump | xz` is over before xz is.
TEST(BackupSnapshot, APipeMayWriteAfterItsFirstCommandHasExited) {
  Watched w;
  BackupFile file = FileOf(0);
  file.modified = file.start + 60;
  file.bytes = 0;
  const double hour = 70 / kSecondsOfHour;
  w.List(hour, "disk", {file});
  w.Run(hour, {.started = file.start, .finished = file.start + 65});
  ASSERT_TRUE(w.backup.NextToRead(HourNow(hour)));
  w.Read(hour, file, FileState::kEmpty);
  EXPECT_FALSE(w.Show(hour).Has("backup_last_run_success"));
  EXPECT_TRUE(w.Show(hour).Is("backup_newest_file_state", {{"state", "writing"}}, 1));
  // Nothing has changed it for five minutes: then that is all there is.
  ASSERT_TRUE(w.backup.NextToRead(HourNow(0.2)));
  w.Read(0.2, file, FileState::kEmpty);
  EXPECT_TRUE(w.Show(0.2).Is("backup_last_run_success", {}, 0));
}

TEST(BackupSnapshot, AFileThatWasListedTooEarlyIsReadOnceItIsComplete) {
  Watched w;
  BackupFile file = FileOf(0);
  file.modified = file.start + 60;
  w.List(61 / kSecondsOfHour, "disk", {file});
  w.Run(66 / kSecondsOfHour, {.started = file.start, .finished = file.start + 65});
  w.Read(67 / kSecondsOfHour, file, FileState::kWriting);
  EXPECT_FALSE(w.backup.NextToRead(HourNow(68 / kSecondsOfHour)));
  file.modified = file.start + 64;
  file.version = "v2";
  w.List(70 / kSecondsOfHour, "disk", {file});
  EXPECT_TRUE(w.backup.NextToRead(HourNow(70 / kSecondsOfHour)));
}

// Barman may report for hours that it is waiting for WAL.
TEST(BackupSnapshot, ABackupThatStaysUnfinishedIsOverdue) {
  Watched w;
  ListAndRead(w, 1, {FileOf(0)});
  for (double hour = 7.2; hour < 8; hour += 0.01) {
    w.List(hour, "disk", {FileOf(0), FileOf(6)});
    if (auto next = w.backup.NextToRead(HourNow(hour))) w.Read(hour, *next, FileState::kWriting);
    EXPECT_TRUE(w.Show(hour).Is("backup_newest_file_state", {{"state", "writing"}}, 1)) << hour;
    EXPECT_LT(w.Show(hour).Get("backup_deadline_timestamp_seconds").value_or(1e10), kMidnight + hour * kSecondsOfHour)
        << hour;
  }
}

TEST(BackupSnapshot, FilesOfARunInProgressAreNotJudged) {
  Watched w;
  w.Run(0.01, {.started = FileOf(0).start});
  w.List(0.5, "disk", {FileOf(0)});  // pg_dump waits for a lock.
  w.Post(0.5, ReportLook{});
  EXPECT_FALSE(w.backup.NextToRead(HourNow(0.5)));
  EXPECT_TRUE(w.Show(0.5).Is("backup_newest_file_state", {{"state", "writing"}}, 1));
}

constexpr char kInS3[] = R"(
backups:
  - name: orders
    places:
      - {name: disk, directory: /var/backups/orders}
      - {name: s3, max_lag: 1h, s3: {url: "https://minio.example.org", bucket: backups}}
)";

// The copies of four backups with these ETags; those of the originals are a1 to a4, and b1-3 to b4-3 in parts.
std::vector<double> Copied(const std::vector<std::string>& etags) {
  Watched w(kInS3);
  std::vector<BackupFile> files, copies;
  for (int i = 0; i < 4; ++i) {
    const std::string n = std::to_string(i + 1);
    files.push_back(FileOf(6 * i));
    copies.push_back(files.back());
    copies.back().version = etags[static_cast<std::size_t>(i)];
    w.Read(24, files.back(), FileState::kValid, {{0, "a" + n}, {8 << 20, "b" + n + "-3"}});
  }
  w.List(24, "disk", files);
  w.List(24, "s3", copies);
  std::vector<double> counts;
  for (std::string state : {"present", "different", "not_compared"})
    counts.push_back(w.Show(24).Get("backup_copies", {{"place", "s3"}, {"state", state}}).value_or(-1));
  return counts;
}

TEST(BackupSnapshot, CopiesInPartsAreComparedWhereTheEvidenceAllowsIt) {
  using testing::ElementsAre;
  EXPECT_THAT(Copied({"b1-3", "b2-3", "b3-3", "b4-3"}), ElementsAre(4, 0, 0));
  EXPECT_THAT(Copied({"xx-3", "b2-3", "b3-3", "b4-3"}), ElementsAre(3, 1, 0));
  EXPECT_THAT(Copied({"xx-7", "b2-3", "b3-3", "b4-3"}), ElementsAre(4, 0, 1));  // parts of another size
  EXPECT_THAT(Copied({"x1-3", "x2-3", "x3-3", "x4-3"}), ElementsAre(4, 0, 4));  // none ever agreed
  EXPECT_THAT(Copied({"a1", "a2", "x3", "x4"}), ElementsAre(4, 0, 2));          // another encryption since then
  EXPECT_THAT(Copied({"a1", "x2", "a3", "a4"}), ElementsAre(3, 1, 0));
}

TEST(BackupSnapshot, WalOnlyAdvancesTheRecoveryPointOfABaseBackup) {
  Watched w(R"(
backups:
  - {name: orders, files: {names: "orders_%Y%m%d_%H%M.sql.gz"}, places: [{name: disk, directory: /b}], wal: {directory: /wal}})");
  auto point = [&](double hour, const std::string& from) {
    return w.Show(hour).Get("backup_recovery_point_timestamp_seconds", {{"from", from}});
  };
  w.Wal(5, {1, 2, 3, 4});
  EXPECT_FALSE(point(5, "wal"));
  EXPECT_EQ(PageOf(w, 5).next.title.find("All"), std::string::npos);
  auto have = [&](double hour, const std::vector<BackupFile>& files, const std::string& first_wal) {
    Finding base{FileState::kValid};
    base.first_wal = first_wal;
    w.List(hour, "disk", files);
    w.Post(hour, ContentsLook{files.back(), base});
  };
  have(5, {FileOf(2)}, "000000010000000000000002");
  EXPECT_EQ(point(5, "wal"), kMidnight + 4 * kSecondsOfHour);
  // Nothing was written since, and nothing archived: the newer backup has it all.
  w.Wal(21, {1, 2, 3, 4});
  have(21, {FileOf(2), FileOf(20)}, "000000010000000000000004");
  EXPECT_EQ(point(21, "backup"), FileOf(20).start);
  EXPECT_EQ(point(21, "wal"), FileOf(20).start);
}

TEST(BackupSnapshot, APgbackrestBackupNeedsItsOwnWal) {
  const PgbackrestInfo info{absl::OkStatus(),
                            {{.type = "full",
                              .start = kMidnight + 7200,
                              .stop = kMidnight + 7260,
                              .first_wal = "000000010000000000000003",
                              .last_wal = "000000010000000000000004"}}};
  auto could = [&](const std::vector<std::uint64_t>& segments, double hour = 9) {
    Watched w("backups: [{name: orders, pgbackrest: {stanza: orders}, wal: {directory: /wal}}]");
    w.Pgbackrest(hour, info);
    w.Wal(hour, segments);
    return PageOf(w, hour).next.title;
  };
  EXPECT_EQ(could({1, 2, 3, 4, 5, 6}), "All data could be restored");
  EXPECT_EQ(could({1, 2, 3}, 2.1), "All data could be restored");  // the archive was read before the rest came
  EXPECT_EQ(could({3, 4, 6}), "The newest data of these could not be restored: orders");
  for (const std::vector<std::uint64_t>& without :
       {std::vector<std::uint64_t>{2, 4, 5}, {1, 2, 3}, {2, 3, 5, 6}, {1, 2, 5}, {5, 6}})
    EXPECT_EQ(could(without), "These could not be restored: orders");
}

TEST(BackupSnapshot, TwoDumpsWithTheSameTimeHaveTheSameData) {
  for (const auto& [stated_hour, data_hour] : {std::pair(12, 0), std::pair(48, 6)}) {
    Watched w;
    w.List(7, "disk", {FileOf(0), FileOf(6)});
    for (const int hour : {0, 6})
      w.Post(7, ContentsLook{FileOf(hour), {.state = FileState::kValid, .data_time = kMidnight + 3600 * stated_hour}});
    EXPECT_EQ(w.backup.Snapshot(HourNow(7)).recovery.point, FileOf(data_hour).start);
  }
}

TEST(BackupSnapshot, ACollapseCountsAtTheSecondRun) {
  for (const auto& [bytes, state] : {std::pair(467, "too_small"), std::pair(20'000, "valid")}) {
    Watched w("backups: [{name: orders, files: {names: redis.tar.gz}, places: [{name: disk, directory: /x}]}]");
    ListAndRead(w, 1, {Named(w, "redis.tar.gz", 0, 72'000)});
    BackupFile second = Named(w, "redis.tar.gz", 24, bytes);
    second.version = "second";
    ListAndRead(w, 25, {second});
    EXPECT_TRUE(w.Show(25).Is("backup_newest_file_state", {{"state", state}}, 1)) << bytes;
  }
}

// A backup of several files has no single ETag, so reading it again would not help.
TEST(BackupSnapshot, CopiesOfSeveralFilesAreComparedBySize) {
  Watched w(kInS3);
  BackupFile dump = FileOf(0), copy = dump;
  dump.files = copy.files = 7;
  copy.version = "other";
  ListAndRead(w, 1, {dump});
  w.List(1, "s3", {copy});
  EXPECT_TRUE(w.Show(1).Is("backup_copies", {{"place", "s3"}, {"state", "not_compared"}}, 1));
  EXPECT_FALSE(w.backup.NextToRead(HourNow(1)));
}

TEST(BackupSnapshot, FilesKnownFromAnOlderReleaseAreReadOnceMore) {
  Watched w;
  const BackupFile file = FileOf(0);
  const std::string start = std::to_string(static_cast<long long>(file.start * 1000));
  const std::string end = std::to_string(static_cast<long long>(file.modified * 1000));
  ASSERT_TRUE(w.backup
                  .Restore("{\"version\":1,\"watched_since\":1699000000.000,\n\"files\":[[\"" + file.name +
                               "\",\"v1\",1000000," + end + "," + start + ",\"valid\",5000000,0,\"aa\"]]}\n",
                           HourNow(1))
                  .ok());
  w.List(1, "disk", {file});
  EXPECT_TRUE(w.Show(1).Is("backup_last_run_success", {}, 1));  // at once
  EXPECT_EQ(w.backup.NextToRead(HourNow(1)), file);
  w.Read(1, file, FileState::kIncomplete);
  EXPECT_TRUE(w.Show(1).Is("backup_last_run_success", {}, 0));
  EXPECT_FALSE(w.backup.NextToRead(HourNow(1)));
}

TEST(BackupSnapshot, NamesThatAreNotUtf8SurviveARestart) {
  constexpr char kAny[] = "backups: [{name: orders, places: [{name: disk, directory: /var/backups/orders}]}]";
  Watched w(kAny), later(kAny);
  const BackupFile file = Named(w, "K\xfchler\xff.sql.gz", 0);
  ListAndRead(w, 1, {file});
  ASSERT_TRUE(later.backup.Restore(w.backup.Save(HourNow(1)), HourNow(1)).ok());
  later.List(1, "disk", {file});
  EXPECT_FALSE(later.backup.NextToRead(HourNow(1)));
}

TEST(BackupSnapshot, RetentionIsMeasuredUnlessBackupsHaveJustBegun) {
  auto retained = [](double watched_from) {
    Watched w(
        "backups: [{name: orders, time_zone: UTC, retention: 30d, schedule: {cron: '0 0 * * *'}, "
        "files: {names: 'orders_%Y%m%d_%H%M.sql.gz'}, places: [{name: disk, directory: /x}]}]");
    w.List(watched_from, "disk", {});
    ListAndRead(w, 49, {FileOf(0), FileOf(24), FileOf(48)});
    return w.Show(49).Get("backup_retained_seconds");
  };
  EXPECT_EQ(retained(48), (49 + 24) * kSecondsOfHour);
  EXPECT_EQ(retained(-1), std::nullopt);  // the first ones that ever were
}

TEST(BackupSnapshot, TheNextRunNeedsSpaceForAllItsFiles) {
  std::mt19937 random(23);
  for (int round = 0; round < 100; ++round) {
    const int databases = 1 + static_cast<int>(random() % 6), days = 1 + static_cast<int>(random() % 6);
    const bool same_time = random() % 2 == 0;  // one date for all, or each its own
    Watched w(R"(
backups:
  - {name: shop, time_zone: UTC, schedule: {cron: "30 2 * * *"}, files: {names: "*_%Y%m%d_%H%M.sql.gz", min_ratio: 0},
     places: [{name: disk, directory: /var/backups/shop}]})");
    std::vector<BackupFile> files;
    double needed = 0;
    for (int database = 0; database < databases; ++database) {
      std::int64_t largest = 0;
      for (int day = 0; day < days; ++day) {
        const int minute = same_time ? 30 : 30 + database;
        const std::string name = "db" + std::string(1, static_cast<char>('a' + database)) + "_202311" +
                                 std::to_string(14 + day) + "_02" + std::to_string(minute) + ".sql.gz";
        const std::int64_t bytes = 1 + static_cast<std::int64_t>(random() % 10'000'000);
        files.push_back(Named(w, name, 24 * day + 2.6 + 0.01 * database, bytes));
        if (day >= days - 3) largest = std::max(largest, bytes);
      }
      needed += 1.1 * static_cast<double>(largest);
    }
    const double hour = 24 * (days - 1) + 4;
    ListAndRead(w, hour, files);
    EXPECT_NEAR(w.Show(hour).Get("backup_next_file_bytes", {}).value_or(0), needed, 1)
        << databases << " databases, " << days << " days";
    // In the middle of the next run it is no less: each of its files is written in turn.
    const double next = 24 * days;
    for (int database = 0; database < databases; ++database) {
      const int minute = same_time ? 30 : 30 + database;
      const std::string name = "db" + std::string(1, static_cast<char>('a' + database)) + "_202311" +
                               std::to_string(14 + days) + "_02" + std::to_string(minute) + ".sql.gz";
      files.push_back(Named(w, name, next + 2.6 + 0.2 * database, 10'000'000));
      ListAndRead(w, next + 2.7 + 0.2 * database, files);
      EXPECT_GE(w.Show(next + 2.7 + 0.2 * database).Get("backup_next_file_bytes", {}).value_or(0), needed - 1)
          << database << " of " << databases << " databases, " << days << " days" << (same_time ? ", one time" : "");
    }
  }
}

}  // namespace snapshot_test
