// What the status page says can be restored. Segment n is archived at hour n, and a backup takes ten minutes.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "common/pages/report_json.h"
#include "common/topology/peer_reports.h"
#include "tests/exporters/backup-status/replay.h"

namespace restore_range_test {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsSupersetOf;
using testing::Not;

constexpr double kNow = 12.5;
constexpr std::uint64_t kSegmentBytes = 16 << 20;

double At(double hour) { return kMidnight + 3600 * hour; }
std::string Segment(std::uint64_t number, std::uint32_t timeline = 1) {
  return WalName(timeline, number, kSegmentBytes);
}

class RestoreRangeTest : public testing::Test {
 protected:
  void Archive(std::uint64_t first, std::uint64_t last, std::uint32_t timeline = 1) {
    for (std::uint64_t n = first; n <= last; ++n) archive_.segments[timeline][n] = At(static_cast<double>(n));
  }
  void Add(double hour, const Finding& finding = {FileState::kValid}) { files_.emplace_back(FileOf(hour), finding); }
  // It begins in the segment that is archived at the next full hour.
  void AddBaseBackup(int hour, std::uint32_t timeline = 1) {
    const std::string segment = Segment(static_cast<std::uint64_t>(hour) + 1, timeline);
    Add(hour, {.state = FileState::kValid, .first_wal = segment, .last_wal = segment});
  }
  void Poll() {
    std::vector<BackupFile> listed;
    for (const auto& [file, finding] : files_) {
      listed.push_back(file);
      watched_.Post(kNow, ContentsLook{file, finding});
    }
    const auto archive = std::make_shared<WalArchive>(archive_);
    for (const auto& [timeline, segments] : archive_.segments)
      for (const auto& [number, archived] : segments)
        if (reads_commits_) archive->last_commits.emplace(SegmentId(timeline, number), archived);
    watched_.Post(kNow, WalLook{{}, archive});
    watched_.List(kNow, "disk", listed);
  }
  std::vector<std::string> Rows(double hour = kNow) const {
    std::vector<std::string> rows;
    for (const auto& [heading, text] : RestoreRangeOf(watched_.backup.Snapshot(HourNow(hour)), HourNow(hour)).rows)
      if (heading != "Next backup" && !text.starts_with("The exporter has not read"))
        rows.push_back(heading + ": " + text);
    return rows;
  }
  std::vector<std::string> PolledRows() {
    Poll();
    return Rows();
  }
  std::optional<double> WalPoint() const {
    return watched_.Show(kNow).Get("backup_recovery_point_timestamp_seconds", {{"from", "wal"}});
  }

  Watched watched_{
      "backups: [{name: orders, time_zone: UTC, files: {names: 'orders_%Y%m%d_%H%M.sql.gz'}, "
      "places: [{name: disk, directory: /b}], wal: {directory: /wal}}]"};
  WalArchive archive_;
  bool reads_commits_ = true;  // Unless a test says otherwise, each segment has one at its very end.
  std::vector<std::pair<BackupFile, Finding>> files_;
};

TEST_F(RestoreRangeTest, NeitherADumpNorABaseBackupWithoutWalMovesTheLimitPastAHole) {
  Archive(1, 4);
  Archive(6, 12);
  AddBaseBackup(1);
  Add(8);
  EXPECT_THAT(PolledRows(), ElementsAre("Any time: from 01:10:01 UTC to 04:00:00 UTC",
                                        "Hole: after 04:00:00 UTC, because the WAL archive lacks " + Segment(5),
                                        "Single points: the backup of 08:00:00 UTC"));
  EXPECT_EQ(watched_.Card(kNow).title, "orders cannot be recovered to a point in time after 04:00:00 UTC");
  EXPECT_EQ(BackupsPage({MakeBoard(watched_.backup)}, nullptr).Describe(HourNow(kNow)).next.rows.at(0).second,
            "As of 4 h 30 min ago, without WAL.");
  EXPECT_EQ(WalPoint(), At(4));
  AddBaseBackup(12);
  EXPECT_THAT(PolledRows(), testing::Contains("Single points: the backups of 08:00:00 UTC and 12:00:00 UTC"));
  EXPECT_EQ(WalPoint(), At(4));
}

TEST_F(RestoreRangeTest, AHoleLastsUntilTheNextBaseBackupIsComplete) {
  Archive(1, 4);
  Archive(6, 12);
  for (const int hour : {1, 2, 8, 9}) AddBaseBackup(hour);
  EXPECT_THAT(PolledRows(),
              ElementsAre("Any time: from 01:10:01 UTC to 04:00:00 UTC",
                          "Hole: from 04:00:00 UTC to 08:10:01 UTC, because the WAL archive lacks " + Segment(5),
                          "Any time: from 08:10:01 UTC to 12:00:00 UTC"));
  EXPECT_EQ(WalPoint(), At(12));
}

TEST_F(RestoreRangeTest, APeriodEndsWithItsLastCommitOrSaysThatItMayEndEarlier) {
  const auto rows = [&] { return RestoreRangeOf(watched_.backup.Snapshot(HourNow(kNow)), HourNow(kNow)).rows; };
  const auto has_note = testing::Contains(testing::Pair("Note", HasSubstr("if archiving was behind")));
  Archive(1, 12);
  AddBaseBackup(1);
  reads_commits_ = false;
  EXPECT_THAT(PolledRows(), ElementsAre("Any time: from 01:10:01 UTC to 11:00:00 UTC",
                                        "Any time, not verified: from 11:00:00 UTC to 12:00:00 UTC"));
  EXPECT_THAT(rows(), has_note);
  archive_.last_commits[{1, 12}] = At(7) + 0.9;
  AddBaseBackup(9);
  EXPECT_THAT(PolledRows(),
              ElementsAre("Any time: from 01:10:01 UTC to 07:00:00 UTC", "Single points: the backup of 09:00:00 UTC"));
  EXPECT_THAT(rows(), Not(has_note));
}

TEST_F(RestoreRangeTest, ASegmentThatIsNotKnownToBeWholeEndsTheVerifiedPeriod) {
  const std::string unverified = "Any time, not verified: from 04:00:00 UTC to 12:00:00 UTC";
  AddBaseBackup(1);
  for (const auto& [state, row] :
       {std::pair(SegmentState::kPending, unverified),
        {SegmentState::kOpaque, unverified},
        {SegmentState::kBroken, "Hole: after 04:00:00 UTC, because the WAL archive lacks " + Segment(5)}}) {
    archive_ = {};
    Archive(1, 4);
    archive_.Add({1, 5}, {state, At(5)});
    Archive(6, 12);
    EXPECT_THAT(PolledRows(), ElementsAre("Any time: from 01:10:01 UTC to 04:00:00 UTC", row));
  }
}

TEST_F(RestoreRangeTest, OldBackupsThatKeepOnlyTheirOwnWalArePointsWithoutHoles) {
  Archive(2, 2);
  archive_.segments[1][2] = FileOf(1).modified;
  Archive(6, 12);
  for (const int hour : {1, 5}) AddBaseBackup(hour);
  EXPECT_THAT(PolledRows(),
              ElementsAre("Any time: from 05:10:01 UTC to 12:00:00 UTC", "Single points: the backup of 01:00:00 UTC"));
}

TEST_F(RestoreRangeTest, APeriodFollowsTheTimelinesAsARecoveryDoes) {
  Archive(1, 7);
  Archive(6, 12, 2);
  AddBaseBackup(1);
  EXPECT_THAT(PolledRows(), IsSupersetOf({"Any time: from 01:10:01 UTC to 05:00:00 UTC",
                                          "Hole: after 05:00:00 UTC, because the WAL archive lacks 00000002.history"}));
  archive_.branches[2] = {1, 6 * kSegmentBytes};
  AddBaseBackup(6);
  EXPECT_THAT(PolledRows(),
              ElementsAre("Any time: from 01:10:01 UTC to 12:00:00 UTC", "Single points: the backup of 06:00:00 UTC",
                          HasSubstr("What timeline 1 wrote")));
  // A test restore has left timeline 2, and the primary has gone on.
  archive_.segments.clear();
  Archive(1, 12);
  Archive(6, 7, 2);
  EXPECT_THAT(PolledRows(),
              IsSupersetOf({"Any time: from 01:10:01 UTC to 05:00:00 UTC",
                            "Hole: after 05:00:00 UTC, because a recovery follows a timeline that has ended"}));
}

TEST_F(RestoreRangeTest, ABaseBackupThatEndsBeyondTheBranchBeginsNoPeriod) {
  Archive(1, 7);
  Archive(6, 12, 2);
  archive_.branches[2] = {1, 6 * kSegmentBytes};
  Add(4, {.state = FileState::kValid, .first_wal = Segment(5), .last_wal = Segment(7)});
  EXPECT_THAT(PolledRows(), ElementsAre(HasSubstr("Any time: none"), "Single points: the backup of 04:00:00 UTC"));
  EXPECT_EQ(WalPoint(), std::nullopt);
}

TEST_F(RestoreRangeTest, TheTimesOfACopiedArchiveVerifyNothingBeyondAnUncheckedSegment) {
  for (std::uint64_t n = 1; n <= 9; ++n)
    archive_.Add({1, n}, {n == 5 ? SegmentState::kPending : SegmentState::kWhole, At(12)});
  archive_.last_commits[{1, 9}] = At(9);
  AddBaseBackup(1);
  EXPECT_THAT(PolledRows(), ElementsAre("Any time, not verified: from 01:10:01 UTC to 09:00:00 UTC"));
}

TEST_F(RestoreRangeTest, ADumpDoesNotVouchForTheArchivesRecordOfABaseBackup) {
  Archive(1, 12);
  archive_.backups = {{1, 2, At(1.5)}};
  Add(8);
  EXPECT_THAT(PolledRows(), ElementsAre(HasSubstr("Any time, not verified: from 01:30:01 UTC to 12:00:00 UTC"),
                                        "Single points: the backup of 08:00:00 UTC"));
  EXPECT_EQ(WalPoint(), std::nullopt);
}

TEST_F(RestoreRangeTest, AnEncryptedBackupBeginsAnUnverifiedPeriodAndADeletedOneNone) {
  Archive(1, 12);
  archive_.backups = {{1, 2, At(1.1)}, {1, 6, At(5.1)}};
  Add(5, {.state = FileState::kNotCheckable, .kind = FindingKind::kEncrypted});
  EXPECT_THAT(PolledRows(), ElementsAre(HasSubstr("Any time, not verified: from 05:06:01 UTC to 12:00:00 UTC"),
                                        "Single points, not verified: the backup of 05:00:00 UTC"));
}

TEST_F(RestoreRangeTest, NoRowOutlivesItsCheck) {
  Archive(1, 12);
  AddBaseBackup(1);
  Poll();
  EXPECT_THAT(Rows(14), ElementsAre("Any time: unknown, because the WAL archive is not being checked",
                                    "Not being checked: the backup location disk"));
}

TEST_F(RestoreRangeTest, PgbackrestGivesPeriodsOnlyWithItsArchive) {
  const PgbackrestInfo info = {{},
                               {{.start = At(1), .stop = At(1.5), .first_wal = Segment(2), .last_wal = Segment(2)}}};
  watched_ = Watched("backups: [{name: orders, pgbackrest: {stanza: a}}]");
  watched_.Pgbackrest(kNow, info);
  EXPECT_THAT(Rows(), ElementsAre("Any time: unknown, because `wal` is not configured",
                                  "Single points, not verified: the backup of 01:00:00 UTC"));
  watched_ = Watched("backups: [{name: orders, pgbackrest: {stanza: a}, wal: {directory: /wal}}]");
  watched_.Pgbackrest(kNow, info);
  watched_.Wal(kNow, {1, 2, 3});
  EXPECT_THAT(Rows(), ElementsAre("Any time: from 01:30:01 UTC to 02:00:00 UTC",
                                  "Any time, not verified: from 02:00:00 UTC to 03:00:00 UTC"));
}

TEST_F(RestoreRangeTest, CopiesCountAndABrokenFileDoesNot) {
  watched_ = Watched();
  for (const double hour : {0, 6}) watched_.Read(kNow, FileOf(hour));
  watched_.Read(kNow, FileOf(12), FileState::kTruncated);
  watched_.List(kNow, "disk", {FileOf(6), FileOf(12)});
  watched_.List(kNow, "vault", {FileOf(-6), FileOf(0), FileOf(12)});
  EXPECT_THAT(Rows(), ElementsAre("Single points: the backups of 00:00:00 UTC and 06:00:00 UTC",
                                  "Single points, not verified: the backup of 13 Nov 18:00:00 UTC",
                                  "Only in copies: the backup of 00:00:00 UTC"));
}

TEST_F(RestoreRangeTest, TheYoungestDatabaseLimitsARestoreOfAll) {
  watched_ =
      Watched("backups: [{name: a, files: {names: '*_%Y%m%d_%H%M.sql.gz'}, places: [{name: disk, directory: /b}]}]");
  for (const double hour : {0.0, 6.0, 6.1, 12.0, 12.1}) Add(hour);
  for (const std::size_t i : {2, 4}) files_.at(i).first.name.replace(0, 6, "people");
  EXPECT_THAT(PolledRows(), ElementsAre("Single points: 5 backups, from 00:00:00 UTC to 12:06:00 UTC",
                                        "All 2 databases: back to 06:06:00 UTC"));
}

TEST(NextBackup, IsDueByTheScheduleWhileTheBackupsAreListed) {
  Watched watched;
  watched.Read(1, FileOf(0));
  const auto words = [&](double hour) {
    return RestoreRangeOf(watched.backup.Snapshot(HourNow(hour)), HourNow(hour)).rows.back().second;
  };
  for (const auto& [hour, expected] : {std::pair(1.0, "due at 06:00:00 UTC, and must be complete by 07:00:00 UTC"),
                                       {6.5, "was due at 06:00:00 UTC, and must be complete by 07:00:00 UTC"},
                                       {8.0, "was due at 06:00:00 UTC, and is overdue since 07:00:00 UTC"}}) {
    watched.List(hour, "disk", {FileOf(0)});
    EXPECT_EQ(words(hour), expected);
  }
  EXPECT_EQ(words(9), "unknown, because the backups are not being checked");
}

TEST_F(RestoreRangeTest, OtherProgramsReadTheSameRange) {
  Archive(1, 12);
  AddBaseBackup(1);
  Poll();
  const Report report = BackupsPage({MakeBoard(watched_.backup)}, nullptr).Describe(HourNow(kNow));
  const auto peer = ReadReportJson(ReportJson({report}, {}, HourNow(kNow), {}));
  const RestoreRange& read = peer.value().reports.at(0).restore_ranges.at(0);
  EXPECT_EQ(read.rows, report.restore_ranges.at(0).rows);
  EXPECT_THAT(read.periods, ElementsAre(RestorePeriod{RestorePeriod::kVerified, FileOf(1).modified + 1, At(12)}));
}

}  // namespace restore_range_test
