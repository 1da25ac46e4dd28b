// Stopped WAL archiving is noticed within minutes, or the connection check says why it cannot be.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/exporters/backup-status/recipes.h"
#include "tests/exporters/backup-status/replay.h"

namespace stopped_archiving_test {

using testing::HasSubstr;

// A server and its archive, which are polled at the configured interval.
class Archiving {
 public:
  explicit Archiving(const std::string& config) : watched_(config) { Archive(); }

  void CompleteSegment() { ++written_; }
  void Archive() {
    archive_.newest = HourNow(hour_).unix_seconds;
    archive_.segments[1][archived_++] = archive_.newest;
  }
  // Returns whether the stop was reported at any poll.
  bool PassMinutes(double minutes) {
    bool was_reported = false;
    for (const double end = hour_ + minutes / 60; hour_ < end; hour_ += Seconds(wal().interval) / 3600) {
      Poll();
      was_reported |= IsReported();
    }
    return was_reported;
  }
  std::string Notice() {
    Poll();
    return ArchivingNoticeOf(watched_.backup.Snapshot(HourNow(hour_)));
  }

  std::optional<double> archive_timeout = 300;
  absl::Status server_status;

 private:
  const WalOptions& wal() const { return watched_.backup.options().wal.value(); }
  void Poll() {
    auto archive = std::make_shared<WalArchive>(archive_);
    if (!wal().server.empty() && server_status.ok()) {
      archive->written = written_;
      archive->archive_timeout = archive_timeout;
      archive->switches_in_time = archive_timeout > 0;
    }
    watched_.Post(hour_, WalLook{absl::OkStatus(), archive, server_status});
  }
  // The cause must agree with the series that BackupWalOld compares.
  bool IsReported() const {
    const Page page = watched_.Show(hour_);
    const double age = HourNow(hour_).unix_seconds - page.Get("backup_wal_newest_timestamp_seconds").value();
    const bool is_old = age > page.Get("backup_wal_age_objective_seconds") && !page.Is("backup_wal_caught_up", {}, 1);
    EXPECT_EQ(page.Is("ha_cause_info", {{"cause", "wal_old"}}, 1), is_old);
    return is_old;
  }

  Watched watched_;
  WalArchive archive_;
  double hour_ = 0;
  std::uint64_t archived_ = 1;
  std::uint64_t written_ = 2;
};

std::string ConfigWith(const std::string& keys) { return "backups: [{name: a, wal: {directory: /wal, " + keys + "}}]"; }

void ExpectQuietUntilItStops(const std::string& config) {
  Archiving archiving(config);
  EXPECT_EQ(archiving.Notice(), "");
  EXPECT_FALSE(archiving.PassMinutes(120)) << "idle";
  archiving.CompleteSegment();
  EXPECT_FALSE(archiving.PassMinutes(6)) << "the first segment is on its way";
  archiving.Archive();
  EXPECT_FALSE(archiving.PassMinutes(20));
  archiving.CompleteSegment();
  EXPECT_TRUE(archiving.PassMinutes(16)) << "a single segment stays away";
  archiving.Archive();
  EXPECT_FALSE(archiving.PassMinutes(20)) << "repaired";
}

TEST(StoppedArchiving, IsNoticedWithEveryRecipeAndTheExample) {
  int with_wal = 0;
  for (const auto& [title, recipe] : Recipes()) {
    if (recipe.yaml.find("wal:") == std::string::npos) continue;
    SCOPED_TRACE(title);
    ExpectQuietUntilItStops("backups:\n  - name: orders\n" + recipe.yaml);
    ++with_wal;
  }
  EXPECT_GE(with_wal, 7);
  ExpectQuietUntilItStops(SourceText("packaging/examples/backup-status.yml"));
}

TEST(StoppedArchiving, AnArchiveThatKeepsUpOneSegmentBehindIsQuiet) {
  Archiving archiving(ConfigWith("server: host=db"));
  archiving.CompleteSegment();
  for (int i = 0; i < 10; ++i) {
    EXPECT_FALSE(archiving.PassMinutes(5));
    archiving.CompleteSegment();
    archiving.Archive();
  }
}

TEST(StoppedArchiving, AServerThatGoesDownNeitherRaisesNorEndsIt) {
  for (const bool segment_waits : {false, true}) {
    Archiving archiving(ConfigWith("server: host=db"));
    if (segment_waits) archiving.CompleteSegment();
    EXPECT_FALSE(archiving.PassMinutes(2));
    archiving.server_status = absl::UnknownError("the login failed");
    EXPECT_EQ(archiving.PassMinutes(60), segment_waits);
  }
}

TEST(StoppedArchiving, AConfiguredMaximumAgeHolds) {
  Archiving archiving(ConfigWith("server: host=db, max_age: 2h"));
  archiving.CompleteSegment();
  EXPECT_FALSE(archiving.PassMinutes(115));
  EXPECT_TRUE(archiving.PassMinutes(10));
}

TEST(StoppedArchiving, TheConnectionCheckNamesWhatPreventsNoticingIt) {
  auto notice = [](const std::string& keys, std::optional<double> archive_timeout = 300, absl::Status server = {}) {
    Archiving archiving(ConfigWith(keys));
    archiving.archive_timeout = archive_timeout;
    archiving.server_status = std::move(server);
    return archiving.Notice();
  };
  EXPECT_THAT(notice(""), HasSubstr("Add `server: "));
  EXPECT_THAT(notice("max_age: 6h"), HasSubstr("Add `server: "));
  EXPECT_EQ(notice("max_age: 15m"), "");
  EXPECT_THAT(notice("server: host=db", 300, absl::UnknownError("the login failed")), HasSubstr("cannot be queried"));
  EXPECT_THAT(notice("server: host=db", 0), HasSubstr("archive_timeout is 0"));
  EXPECT_THAT(notice("server: host=db", 3600), HasSubstr("Set archive_timeout"));
  EXPECT_THAT(notice("server: host=db", std::nullopt), HasSubstr("is a standby"));
  EXPECT_THAT(notice("server: host=db, max_age: 6h"), HasSubstr("wal.max_age allows"));
  EXPECT_THAT(notice("server: host=db, grace: 2h"), HasSubstr("wal.grace"));
  EXPECT_THAT(notice("server: host=db, interval: 2h"), HasSubstr("wal.interval"));
  const Watched without_archive("backups: [{name: a, pgbackrest: {stanza: a}}]");
  EXPECT_THAT(ArchivingNoticeOf(without_archive.backup.Snapshot(HourNow(0))), HasSubstr("Configure it as `wal`"));
  EXPECT_EQ(ArchivingNoticeOf(Watched().backup.Snapshot(HourNow(0))), "") << "dumps need no WAL";
}

}  // namespace stopped_archiving_test
