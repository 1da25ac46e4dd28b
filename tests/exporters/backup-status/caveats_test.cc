// What the exporter leaves unchecked appears on the status page, and once in the log.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <filesystem>

#include "exporters/backup-status/eyes/place_eye.h"
#include "tests/exporters/backup-status/replay.h"
#include "tests/support/files.h"

namespace caveats_test {

using testing::HasSubstr;

std::string Config(const std::string& keys) {
  return "backups: [{name: a, places: [{name: disk, directory: /a}], " + keys + "}]";
}

std::string LogOfScrape(Judge& board, double hour) {
  Samples samples;
  testing::internal::CaptureStderr();
  board.Show(HourNow(hour), samples);
  return testing::internal::GetCapturedStderr();
}

void ExpectReported(const Watched& w, double hour, const std::string& text) {
  EXPECT_THAT(w.Card(hour).rows, testing::Contains(testing::Pair(testing::_, HasSubstr(text))));
  const auto board = MakeBoard(w.backup);
  EXPECT_THAT(LogOfScrape(*board, hour), HasSubstr(text));
  EXPECT_EQ(LogOfScrape(*board, hour), "");
}

bool HasCaveat(const Watched& w, double hour) { return !CaveatsOf(w.backup.Snapshot(HourNow(hour))).empty(); }

TEST(Caveats, FoldersBelowTheLimit) {
  const TemporaryDirectory directory;
  Watched w(Config("files: {names: '**.gz'}"));
  auto poll = [&](const std::string& names) {
    auto board = std::make_shared<RecordingBoard>();
    testing::internal::CaptureStderr();
    PlaceEye(board, "disk", {directory.path()}, *FileNames::Parse(names), std::chrono::minutes(1), "")
        .Look(Deadline::In(std::chrono::seconds(20)));
    w.Post(1, std::get<PlaceLook>(board->last->seen));
    return testing::internal::GetCapturedStderr();
  };
  std::filesystem::create_directories(directory / "1/2/3/4/5/6/7/8");
  WriteText(directory / "1/2/3/4/5/6/7/8/a.gz", "x");
  EXPECT_EQ(poll("**.gz"), "");
  EXPECT_FALSE(HasCaveat(w, 1));
  std::filesystem::create_directories(directory / "1/2/3/4/5/6/7/8/9");
  for (std::string names : {"*.gz", "*/*/*/*/*/*/*/*/*.gz"}) EXPECT_EQ(poll(names), "") << names;
  for (std::string names : {"**.gz", "*/*/*/*/*/*/*/*/*/*.gz"}) {
    EXPECT_THAT(poll(names), HasSubstr("more levels of folders")) << names;
    EXPECT_THAT(w.Card(1).rows, testing::Contains(testing::Pair("Limit", HasSubstr("more than 8 levels")))) << names;
  }
}

TEST(Caveats, MoreRunsThanTheLimit) {
  for (std::string schedule : {"cron: '* * * * *'", "every: 1m"}) {
    Watched w(Config("time_zone: UTC, schedule: {" + schedule + "}"));
    for (double hour : {0, 33}) w.List(hour, "disk", {});
    EXPECT_FALSE(HasCaveat(w, 33)) << schedule;
    w.List(34, "disk", {});
    ExpectReported(w, 34, "More than 2000 runs");
  }
}

TEST(Caveats, MoreStateThanTheLimit) {
  Watched w(Config("files: {names: '*'}"));
  std::vector<BackupFile> files;
  for (int hour = 0; hour < 10; ++hour) {
    files.push_back(FileOf(hour));
    files.back().version.assign(100'000, 'v');
  }
  w.List(11, "disk", files);
  for (auto& file : files) w.Read(11, file);
  ExpectReported(w, 11, "2 older files are read again");
  const std::string saved = w.backup.Save(HourNow(11));
  EXPECT_THAT(saved, HasSubstr(files[2].name));
  EXPECT_EQ(saved.find(files[1].name), saved.npos);
  // Deleted files are never read again.
  w.List(11, "disk", {files.begin() + 2, files.end()});
  EXPECT_FALSE(HasCaveat(w, 11));
}

TEST(Caveats, ARetiredPatternThatMatchesCurrentFiles) {
  Watched w(Config("schedule: {every: 6h}, files: {retired: 'old_*'}"));
  std::vector<BackupFile> files = {FileOf(0), FileOf(0), FileOf(6)};
  files[0].name.replace(0, 6, "old");
  w.List(1, "disk", {files[0], files[1]});
  for (std::size_t i : {0, 1}) w.Read(1, files[i]);
  ExpectReported(w, 1, "matches current backups: " + files[0].name);
  w.List(9, "disk", files);
  w.Read(9, files[2]);
  EXPECT_FALSE(HasCaveat(w, 9));
}

TEST(Caveats, AnEncryptedBaseBackupWithoutItsBackupHistoryFile) {
  Watched w(Config("wal: {directory: /w}"));
  w.List(21, "disk", {FileOf(10)});
  w.Read(21, FileOf(10), FileState::kNotCheckable);
  auto archive = std::make_shared<WalArchive>();
  archive->segments[1] = {{10, kMidnight}, {11, kMidnight}};
  archive->backups = {{1, 10, kMidnight}};
  w.Post(21, WalLook{absl::OkStatus(), archive});
  EXPECT_FALSE(HasCaveat(w, 21));
  w.Wal(21, {18, 19});
  w.List(21, "disk", {FileOf(10)});
  ExpectReported(w, 21, "may not reach back to " + FileOf(10).name);
  EXPECT_TRUE(w.Show(21).Is("backup_wal_missing_segments", {}, 0));

  Watched overdue(Config("schedule: {every: 1h}"));
  for (double hour : {1, 21}) overdue.List(hour, "disk", {});
  const Report report = BackupsPage({MakeBoard(overdue.backup), MakeBoard(w.backup)}, nullptr).Describe(HourNow(21));
  EXPECT_THAT(report.now.rows, testing::Contains(testing::Pair("a", HasSubstr("may not reach back"))));
}

}  // namespace caveats_test
