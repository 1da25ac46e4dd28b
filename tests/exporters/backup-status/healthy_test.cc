// Healthy systems that come close to the condition of a page, each beside the fault that must still page.
#include "tests/exporters/backup-status/replay.h"

namespace healthy_test {

double Unix(double hour) { return HourNow(hour).unix_seconds; }

BackupFile DumpOf(const std::string& database, int day, double hours_taken) {
  const double start = 24.0 * day;
  return {database + "_2023-11-" + std::to_string(14 + day), 1'000'000, Unix(start + hours_taken), Unix(start), "v1"};
}

TEST(SlowRun, IsNotMissedWhileItsFileGrows) {
  for (const bool follows_another_database : {false, true}) {
    Watched w(
        "backups: [{name: a, time_zone: UTC, schedule: {every: 1d}, files: {names: '*_%F'}, places: [{name: disk, "
        "directory: /b}]}]");
    std::vector<BackupFile> files;
    for (int day = 0; day <= 2; ++day) {
      if (follows_another_database) files.push_back(DumpOf("crm", day, 0.1));
      files.push_back(DumpOf("shop", day, 0.5));
    }
    for (std::size_t i = 0; i + 1 < files.size(); ++i) w.Read(48.2, files[i]);
    auto alert_after = [&](double hours, double hours_of_growth) {
      files.back() = DumpOf("shop", 2, hours_of_growth);
      w.Run(48 + hours, {.started = Unix(48.15)});
      w.List(48 + hours, "disk", files);
      return w.Card(48 + hours).runbook;
    };
    const std::string page = follows_another_database ? "BackupFailed" : "BackupMissed";
    EXPECT_EQ(alert_after(3, 3), "");
    EXPECT_EQ(alert_after(3.1, 3), page);
    EXPECT_EQ(alert_after(14, 14), page);
  }
}

TEST(SlowRun, AFullBackupMayTakeAsLongAsTheLastFullOne) {
  auto alert_after = [](double hours, bool is_running, const std::string& grace = "") {
    Watched w("backups: [{name: a, schedule: {every: 1d" + grace + "}, pgbackrest: {stanza: a}}]");
    w.Pgbackrest(48 + hours,
                 {{}, {{.start = Unix(0), .stop = Unix(4)}, {.start = Unix(24), .stop = Unix(24.1)}}, is_running});
    return w.Card(48 + hours).runbook;
  };
  EXPECT_EQ(alert_after(4.5, true), "");
  EXPECT_EQ(alert_after(6, true), "BackupMissed");
  EXPECT_EQ(alert_after(1.1, false), "BackupMissed");
  EXPECT_EQ(alert_after(1.1, true, ", grace: 1h"), "BackupMissed");
}

TEST(IdleServer, HasNoOldWalIfEveryWriteIsArchived) {
  auto alert_with = [](std::optional<std::uint64_t> written, bool switches_in_time) {
    Watched w("backups: [{name: a, wal: {directory: /wal, max_age: 10m}}]");
    auto archive = std::make_shared<WalArchive>();
    archive->segments[1][5] = Unix(0);
    archive->written = written;
    archive->switches_in_time = switches_in_time;
    w.Post(8, WalLook{absl::OkStatus(), archive});
    EXPECT_EQ(w.Card(8).title.find("stopped"), std::string::npos) << "an idle server archives nothing either";
    return w.Card(8).runbook;
  };
  EXPECT_EQ(alert_with(6, true), "");
  EXPECT_EQ(alert_with(6, false), "BackupWalOld");
  EXPECT_EQ(alert_with(7, true), "BackupWalOld");
  EXPECT_EQ(alert_with(1, true), "BackupWalOld") << "a new cluster has not archived anything";
  EXPECT_EQ(alert_with(std::nullopt, true), "BackupWalOld");
}

// As NixOS does, each run renames the last dump, and writes the next under a temporary name.
TEST(RotatedDump, IsNeitherLostNorAMissingDatabase) {
  Watched w(
      "backups: [{name: a, schedule: {every: 1d}, files: {names: '*.sql.gz'}, places: [{name: disk, directory: /b}]}]");
  auto file = [](const std::string& name, int day) {
    const double end = Unix(24 * day + (name.starts_with("crm") ? 0.1 : 0.2));
    return BackupFile{name + ".sql.gz", 1'000'000, end, end, std::to_string(end)};
  };
  auto alert_with = [&](double hour, const std::vector<BackupFile>& files) {
    w.List(hour, "disk", files);
    while (const auto next = w.backup.NextToRead(HourNow(hour))) w.Read(hour, *next);
    return w.Card(hour).runbook;
  };
  for (int day = 1; day <= 5; ++day) {
    std::vector files = {file("crm.prev", day - 1), file("shop.prev", day - 1), file("crm.in-progress", day)};
    EXPECT_EQ(alert_with(24 * day + 0.1, files), "") << day;
    files.back() = file("crm", day);
    files.push_back(file("shop", day));
    for (const int hour : {1, 23}) EXPECT_EQ(alert_with(24 * day + hour, files), "") << day;
    if (day == 1) continue;  // No rename has been seen yet.
    EXPECT_EQ(w.Show(24 * day + 23).Get("backup_recovery_point_timestamp_seconds", {{"from", "backup"}}),
              file("crm", day).start);
  }
  EXPECT_EQ(alert_with(24 * 6 + 2, {file("crm.prev", 5), file("shop.prev", 5), file("crm", 6)}), "BackupDataMayBeLost");
}

TEST(FirstRun, IsNotOverdueWhileItsFileGrows) {
  Watched w("backups: [{name: a, schedule: {every: 1d}, places: [{name: disk, directory: /b}]}]");
  w.List(0, "disk", {});
  // BackupUnchecked waits for a day.
  for (auto& [hour, alert] : {std::pair(27.0, "BackupUnchecked"), std::pair(27.2, "BackupNeverSucceeded")}) {
    w.Run(hour, {.started = Unix(24)});
    w.List(hour, "disk", {DumpOf("shop", 1, 3)});
    EXPECT_EQ(w.Card(hour).runbook, alert);
  }
}

}  // namespace healthy_test
