#include "exporters/backup-status/verdict/verdict.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "exporters/backup-status/listed_file.h"
#include "tests/exporters/backup-status/replay.h"

namespace verdict_test {

constexpr double kSecondsOfHour = 3600;

TEST(BackupVerdict, OnlyAFileThatWasReadIsASuccess) {
  Watched w;
  w.List(0.5, "disk", {FileOf(0)});
  EXPECT_FALSE(w.Show(0.5).Has("backup_last_success_timestamp_seconds"));
  EXPECT_TRUE(w.Show(0.5).Is("backup_newest_file_state", {{"state", "unchecked"}}, 1));
  w.Read(0.55, FileOf(0));
  const Page page = w.Show(0.55);
  EXPECT_TRUE(page.Is("backup_last_success_timestamp_seconds", {}, kMidnight + 600)) << page.Lines("success");
  EXPECT_TRUE(page.Is("backup_last_run_success", {}, 1));
  EXPECT_TRUE(page.Is("backup_newest_file_state", {{"state", "valid"}}, 1));
}

TEST(BackupVerdict, HalfADumpIsAFailureAndNoSuccess) {
  Watched w;
  w.List(6.5, "disk", {FileOf(0), FileOf(6)});
  w.Read(6.5, FileOf(0));
  w.Read(6.5, FileOf(6), FileState::kIncomplete);
  const Page page = w.Show(6.5);
  EXPECT_TRUE(page.Is("backup_last_run_success", {}, 0));
  EXPECT_TRUE(page.Is("backup_last_success_timestamp_seconds", {}, kMidnight + 600)) << page.Lines("success");
  EXPECT_TRUE(page.Is("backup_newest_file_state", {{"state", "incomplete"}}, 1));
  w.List(7.5, "disk", {FileOf(0), FileOf(6)});
  EXPECT_TRUE(w.Show(7.5).Is("backup_runs_missed", {}, 1));
}

TEST(BackupVerdict, AFileThatIsStillWrittenIsNotJudged) {
  Watched w;
  w.List(0.2, "disk", {FileOf(0)});  // two minutes after its last change
  EXPECT_FALSE(w.backup.NextToRead(HourNow(0.2)));
  EXPECT_TRUE(w.Show(0.2).Is("backup_newest_file_state", {{"state", "writing"}}, 1));
  EXPECT_TRUE(w.backup.NextToRead(HourNow(0.3)));
}

TEST(BackupVerdict, TheNewestIsReadFirstAndNoneTwice) {
  Watched w;
  w.List(13, "disk", {FileOf(0), FileOf(6), FileOf(12)});
  std::vector<std::string> order;
  while (auto next = w.backup.NextToRead(HourNow(13))) {
    order.push_back(next->name);
    ASSERT_LE(order.size(), 3u);
    w.Read(13, *next);
  }
  EXPECT_THAT(order, testing::ElementsAre(FileOf(12).name, FileOf(6).name, FileOf(0).name));
  Watched later;  // another process
  ASSERT_TRUE(later.backup.Restore(w.backup.Save(HourNow(13)), HourNow(14)).ok());
  later.List(14, "disk", {FileOf(0), FileOf(6), FileOf(12)});
  EXPECT_FALSE(later.backup.NextToRead(HourNow(14)));
  BackupFile changed = FileOf(12);
  changed.version = "v2";
  later.List(14, "disk", {FileOf(0), FileOf(6), changed});
  EXPECT_EQ(later.backup.NextToRead(HourNow(14)), changed);
}

TEST(BackupVerdict, AFileThatCannotBeReadIsTriedAgainAndProvesNothing) {
  Watched w;
  w.List(0.5, "disk", {FileOf(0)});
  w.Read(0.5, FileOf(0), FileState::kUnreadable);
  EXPECT_FALSE(w.backup.NextToRead(HourNow(0.5)));
  EXPECT_FALSE(w.Show(0.5).Has("backup_last_run_success"));
  EXPECT_TRUE(w.Show(0.5).Is("backup_newest_file_state", {{"state", "unreadable"}}, 1));
  EXPECT_TRUE(w.backup.NextToRead(HourNow(0.7)));
}

TEST(BackupVerdict, AFileMuchSmallerThanItsPredecessorsIsTooSmall) {
  Watched w;
  std::vector<BackupFile> files;
  for (double hour : {0, 6, 12, 18}) files.push_back(FileOf(hour, hour == 18 ? 3'000 : 1'000'000));
  w.List(19, "disk", files);
  for (auto& file : files) w.Read(19, file);
  EXPECT_TRUE(w.Show(19).Is("backup_newest_file_state", {{"state", "too_small"}}, 1));
  EXPECT_TRUE(w.Show(19).Is("backup_last_run_success", {}, 0));
  for (double hour : {24, 30, 36, 42, 48, 54}) {
    files.push_back(FileOf(hour, 3'000));
    w.List(hour + 1, "disk", files);
    w.Read(hour + 1, files.back());
  }
  EXPECT_TRUE(w.Show(55).Is("backup_newest_file_state", {{"state", "too_small"}}, 1));
}

// A script that dumps each database into a file of its own, all in one folder.
TEST(BackupVerdict, ARunIsGoodOnlyIfAllItsFilesAre) {
  Watched w;
  std::vector<BackupFile> files;
  auto run = [&](double hour, FileState of_orders) {
    double minute = 0;
    for (auto& [database, bytes] : std::map<std::string, std::int64_t>{{"orders", 1'000'000}, {"postgres", 400}}) {
      files.push_back(FileOf(hour + minute++ / 60, bytes));
      files.back().name.replace(0, 6, database);
    }
    w.List(hour + 0.5, "disk", files);
    for (auto file = files.end() - 2; file != files.end(); ++file)
      w.Read(hour + 0.5, *file, file->bytes > 400 ? of_orders : FileState::kValid);
    return w.Show(hour + 0.5);
  };
  for (double hour : {0, 6, 12, 18})
    EXPECT_TRUE(run(hour, FileState::kValid).Is("backup_last_run_success", {}, 1)) << hour;  // also the small one
  const Page failed = run(24, FileState::kTruncated);
  EXPECT_TRUE(failed.Is("backup_last_run_success", {}, 0));
  EXPECT_TRUE(failed.Is("backup_newest_file_state", {{"state", "truncated"}}, 1));
  EXPECT_EQ(w.Card(24.5).rows.at(0).second, "orders_20231115_0000.sql.gz is truncated.");
  EXPECT_TRUE(run(30, FileState::kValid).Is("backup_last_run_success", {}, 1));
}

TEST(BackupVerdict, APlaceThatCannotBeReadIsNotEmpty) {
  Watched w;
  w.List(0.5, "disk", {FileOf(0)});
  w.Read(0.5, FileOf(0));
  w.Fail(0.7, "disk", absl::PermissionDeniedError("/var/backups/orders: Permission denied"));
  const Page page = w.Show(0.7);
  EXPECT_TRUE(page.Is("backup_place_state", {{"place", "disk"}, {"state", "denied"}}, 1));
  EXPECT_FALSE(page.Has("backup_place_files"));
  EXPECT_FALSE(page.Has("backup_newest_file_state"));
  EXPECT_FALSE(page.Has("backup_deadline_timestamp_seconds"));  // Nothing is known to be overdue.
  EXPECT_TRUE(page.Is("backup_last_success_timestamp_seconds", {}, kMidnight + 600)) << page.Lines("success");
}

TEST(BackupVerdict, AFreshInstallationHasMissedNothing) {
  Watched w;
  w.List(13, "disk", {FileOf(12)});
  EXPECT_TRUE(w.Show(13).Is("backup_runs_missed", {}, 0));
  Watched empty;
  empty.List(13, "disk", {});
  EXPECT_TRUE(empty.Show(13).Is("backup_runs_missed", {}, 0));
  EXPECT_TRUE(empty.Show(13).Is("backup_deadline_timestamp_seconds", {}, kMidnight + 19 * kSecondsOfHour));
  empty.List(19.5, "disk", {});
  EXPECT_TRUE(empty.Show(19.5).Is("backup_runs_missed", {}, 1));
}

TEST(BackupVerdict, CopiesAreComparedWithTheValidFiles) {
  Watched w;
  const std::vector<BackupFile> files = {FileOf(0), FileOf(6), FileOf(12), FileOf(18)};
  w.List(18.5, "disk", files);
  for (auto& file : files) w.Read(18.5, file, &file == &files[1] ? FileState::kCorrupt : FileState::kValid);
  w.List(18.5, "vault", {files[0]});
  auto copies = [&](double hour) {
    std::vector<double> values;
    for (std::string state : {"present", "missing", "late", "different"})
      values.push_back(w.Show(hour).Get("backup_copies", {{"place", "vault"}, {"state", state}}).value_or(-1));
    return values;
  };
  EXPECT_THAT(copies(18.5), testing::ElementsAre(1, 2, 1, 0));
  w.List(18.55, "vault", {files[0], FileOf(12, 77), FileOf(18)});
  EXPECT_THAT(copies(18.55), testing::ElementsAre(2, 0, 0, 1));
  // The copy of a metadata file whose backup was deleted.
  BackupFile note = files[0];
  note.bytes = 0;  // The size is that of its data.
  w.List(18.56, "vault", {note});
  EXPECT_THAT(copies(18.56), testing::ElementsAre(0, 2, 1, 1));
}

TEST(BackupVerdict, AFailedRunIsReportedUntilTheNextGoodOne) {
  Watched w;
  w.List(0.5, "disk", {FileOf(0)});
  w.Read(0.5, FileOf(0));
  RunReport run{.started = kMidnight + 6 * kSecondsOfHour};
  w.Run(6, run);
  w.List(6, "disk", {FileOf(0)});
  EXPECT_TRUE(w.Show(6).Is("backup_last_run_success", {}, 1));
  EXPECT_TRUE(w.Show(6).Is("backup_run_active", {}, 1));
  const int looks = w.backup.looks_revision();
  run.finished = run.started + 60;
  run.exit_code = 1;
  w.Run(6.02, run);
  EXPECT_TRUE(w.Show(6.02).Is("backup_last_run_success", {}, 0));
  EXPECT_GT(w.backup.looks_revision(), looks);  // Its files are listed at once.
  w.List(7, "disk", {FileOf(0), FileOf(6.5)});
  w.Read(7, FileOf(6.5));
  EXPECT_TRUE(w.Show(7).Is("backup_last_run_success", {}, 1));
}

TEST(BackupVerdict, FilesOfAFinishedRunAreReadAtOnce) {
  Watched w;
  const BackupFile file = FileOf(0);
  w.List(0.17, "disk", {file});
  EXPECT_FALSE(w.backup.NextToRead(HourNow(0.17)));
  w.Run(0.17, {.started = file.start, .finished = file.modified + 1});
  EXPECT_EQ(w.backup.NextToRead(HourNow(0.17)), file);
}

TEST(BackupVerdict, WithoutFilesTheReportCounts) {
  Watched w("backups: [{name: laptop, schedule: {every: 6h}}]");
  w.Run(1, {.started = kMidnight, .finished = kMidnight + 60, .exit_code = 0});
  EXPECT_TRUE(w.Show(1).Is("backup_last_success_timestamp_seconds", {}, kMidnight + 60));
  EXPECT_TRUE(w.Show(1).Is("backup_last_run_success", {}, 1));
  w.Run(7, {.started = kMidnight + 6 * kSecondsOfHour, .died = true});
  EXPECT_TRUE(w.Show(7).Is("backup_last_run_success", {}, 0));
  EXPECT_TRUE(w.Show(7).Is("backup_last_success_timestamp_seconds", {}, kMidnight + 60));
}

constexpr char kCopiedToS3[] = R"(
backups:
  - name: orders
    places:
      - {name: disk, directory: /var/backups/orders}
      - {name: s3, max_lag: 1h, s3: {url: "https://minio.example.org", bucket: backups}}
)";
constexpr std::int64_t kUsualPart = 8 << 20;

BackupFile WithEtag(BackupFile file, const std::string& etag) {
  file.version = etag;
  return file;
}

// ETags prove nothing until one of them has matched.
TEST(BackupVerdict, ACopyOfTheSameSizeMayBeDifferent) {
  Watched w(kCopiedToS3);
  const BackupFile one = FileOf(0), two = FileOf(6);
  w.List(8, "disk", {one, two});
  w.Read(8, one, FileState::kValid, {{0, "aa"}, {kUsualPart, "aa-3"}});
  w.Read(8, two, FileState::kValid, {{0, "bb"}, {kUsualPart, "bb-3"}});
  auto different = [&](const std::string& etag_one, const std::string& etag_two) {
    w.List(8, "s3", {WithEtag(one, etag_one), WithEtag(two, etag_two)});
    return w.Show(8).Get("backup_copies", {{"state", "different"}}).value_or(-1);
  };
  EXPECT_EQ(different("x1", "x2"), 0);
  EXPECT_EQ(different("aa", "x2"), 1);
  EXPECT_EQ(different("aa", "bb-3"), 0);
  EXPECT_EQ(different("aa", "cc-7"), 0);  // parts of another size
}

TEST(BackupVerdict, AFileIsReadOnceMoreForACopyInPartsOfANewSize) {
  Watched w(kCopiedToS3);
  const BackupFile file = FileOf(0);
  auto copied = [&](Watched& by, const std::string& etag) {
    by.List(8, "disk", {file});
    by.List(8, "s3", {WithEtag(file, etag)});
    return by.backup.NextToRead(HourNow(8));
  };
  w.Read(8, file, FileState::kValid, {{0, "aa"}});
  EXPECT_FALSE(copied(w, "aa"));
  EXPECT_EQ(copied(w, "bb-3"), file);
  w.Read(8, file, FileState::kValid, {{0, "aa"}, {kUsualPart, "cc-3"}});
  EXPECT_FALSE(copied(w, "bb-3"));  // whatever it proved
  Watched later(kCopiedToS3);
  ASSERT_TRUE(later.backup.Restore(w.backup.Save(HourNow(8)), HourNow(8)).ok());
  EXPECT_FALSE(copied(later, "bb-3"));
}

TEST(BackupVerdict, ADamagedStateFileIsAnErrorAndChangesNothing) {
  Watched w;
  for (std::string facts : {"", "{", "[]", "{\"version\":2}"})
    EXPECT_FALSE(w.backup.Restore(facts, HourNow(0)).ok()) << facts;
  EXPECT_TRUE(w.backup.Restore("{\"version\":1,\"files\":[[1],[\"a\",\"b\",1,2,3,\"odd\",4],7]}", HourNow(0)).ok());
  EXPECT_FALSE(w.Show(1).Has("backup_last_run_success"));
}

TEST(BackupVerdict, TheStateFileKeepsAsManyFilesAsFit) {
  auto kept = [](std::size_t letters, int files) {
    KnownFiles known;
    for (int i = 0; i < files; ++i) {
      BackupFile file = FileOf(i);
      file.name = std::string(letters, 'x') + "_20261224_" + std::to_string(100'000 + i);
      known.Add(file, {FileState::kValid, 1});
    }
    EXPECT_EQ(known.all().size(), std::min<std::size_t>(static_cast<std::size_t>(files), 11'000));
    const std::string facts = known.Save().text();
    EXPECT_LT(facts.size(), 1u << 20);
    auto json = Json::Parse(facts);
    EXPECT_TRUE(json.ok()) << json.status();
    KnownFiles restored;
    if (json.ok()) restored.Restore(json->view());
    return restored.all().size();
  };
  EXPECT_GT(kept(200, 4000), 2000u);
  EXPECT_GT(kept(20, 11'000), 7000u);
}

}  // namespace verdict_test
