// Which backups are downloaded from S3.
#include <gmock/gmock.h>

#include "common/verdict/words.h"
#include "tests/exporters/backup-status/replay.h"

namespace downloads_test {

using testing::ElementsAre;
using testing::HasSubstr;

// The bucket has a backup of each day from 0 to 29.
class DownloadsTest : public testing::Test {
 protected:
  DownloadsTest() {
    for (int day = 0; day < 30; ++day) files_.push_back(FileOf(24 * day));
  }
  // Returns the days whose backups were read.
  std::vector<int> Poll() {
    w_.List(hour_, "s3", files_);
    std::vector<int> days;
    while (const auto file = w_.backup.NextToRead(HourNow(hour_))) {
      const int day = days.emplace_back(static_cast<int>((file->start - kMidnight) / 86'400));
      w_.Post(hour_, ContentsLook{*file, findings_.try_emplace(day, Finding{FileState::kValid}).first->second});
    }
    return days;
  }
  BackupSnapshot Snapshot() const { return w_.backup.Snapshot(HourNow(hour_)); }

  Watched w_{R"(
backups:
  - name: orders
    time_zone: UTC
    retention: 30d
    schedule: {cron: "0 0 * * *"}
    files: {names: "*_%Y%m%d_%H%M.sql.gz"}
    places:
      - {name: s3, target_site: cloud, s3: {url: "https://s3.example.org", bucket: b}}
      - {name: copy, target_site: onprem, directory: /copy}
)"};
  double hour_ = 29 * 24 + 1;
  std::vector<BackupFile> files_;
  std::map<int, Finding> findings_;
};

TEST_F(DownloadsTest, AFirstStartReadsOnlyTheNewestRun) {
  EXPECT_THAT(Poll(), ElementsAre(29));
  EXPECT_EQ(w_.Card(hour_).grade, Grade::kGood);
  EXPECT_EQ(Snapshot().punctuality.value().missed, 0);
  EXPECT_EQ(Snapshot().oldest_valid_at, std::nullopt);
  for (int day : {30, 31, 32}) files_.push_back(FileOf(24 * day));
  hour_ += 3 * 24;
  EXPECT_THAT(Poll(), ElementsAre(32));
}

TEST_F(DownloadsTest, EachDatabaseIsReadBackToAValidBackup) {
  for (int day = 0; day < 30; ++day) files_.emplace_back(FileOf(24 * day + 0.25)).name.replace(0, 6, "shop");
  findings_[29] = {FileState::kTruncated};
  EXPECT_THAT(Poll(), ElementsAre(29, 29, 28, 28));
  EXPECT_EQ(Snapshot().recovery.point, files_[28].start);
}

TEST_F(DownloadsTest, ADeletedBackupMakesTheOneBeforeMatter) {
  Poll();
  files_.pop_back();
  EXPECT_THAT(Poll(), ElementsAre(28));
}

TEST_F(DownloadsTest, SizesAreComparedWithFilesThatWereNotRead) {
  files_.back().bytes /= 30;
  EXPECT_THAT(Poll(), ElementsAre(29, 28));
  EXPECT_EQ(Snapshot().newest_state, FileState::kTooSmall);
}

TEST_F(DownloadsTest, ALaggingCopyGetsItsRecoveryPoint) {
  w_.List(hour_, "copy", {files_.begin(), files_.begin() + 26});
  EXPECT_THAT(Poll(), ElementsAre(29, 25));
  EXPECT_EQ(Snapshot().offsite_recovery_point, files_[25].start);
  EXPECT_EQ(Snapshot().places[1].copies.value().missing, 4);
}

TEST_F(DownloadsTest, AnIncrementalBackupIsFollowedToItsFullOne) {
  findings_[29] = {.state = FileState::kValid, .id = "c", .parent = "b"};
  findings_[28] = {.state = FileState::kValid, .id = "b", .parent = "a"};
  findings_[26] = {.state = FileState::kValid, .id = "a"};
  EXPECT_THAT(Poll(), ElementsAre(29, 28, 27, 26));
  EXPECT_EQ(Snapshot().recovery.point, files_[29].start);
}

TEST_F(DownloadsTest, AnOpaqueBackupEndsTheSearch) {
  findings_[29] = {FileState::kNotCheckable};
  EXPECT_THAT(Poll(), ElementsAre(29));
}

TEST_F(DownloadsTest, ADownloadThatKeepsFailingIsRepeatedEverMoreRarely) {
  findings_[29] = {.state = FileState::kUnreadable, .has_wasted_download = true};
  EXPECT_THAT(Poll(), ElementsAre(29, 28));
  std::size_t repeats = 0;
  for (int poll = 0; poll < 4 * 24; ++poll, hour_ += 0.25) repeats += Poll().size();
  EXPECT_EQ(repeats, 6u);
}

TEST_F(DownloadsTest, TheVolumeIsKnownBeforeTheFirstDownload) {
  w_.List(hour_, "s3", files_);
  const std::string notice = DownloadNoticeOf(Snapshot(), HourNow(hour_));
  EXPECT_THAT(notice, HasSubstr(BytesInWords(1e6) + " from S3 for each run, or " + BytesInWords(30e6) + " in 30 days"));
  EXPECT_THAT(notice, HasSubstr("contents: unread"));
}

}  // namespace downloads_test
