// The archive of a real server, as pgBackRest keeps it: after a failover, and when pgbackrest hangs.
#include <gtest/gtest.h>

#include <algorithm>
#include <filesystem>

#include "tests/exporters/backup-status/lab/wal_lab.h"

namespace wal_lab_test {

TEST(BackupWalLab, AFailoverIsNotAGap) {
  Program exporter(EXPORTER, Config(), {});
  AwaitWell(exporter);
  const double before = exporter.Scrape().Get("backup_wal_timeline").value_or(0);
  lab.Run("pgbackrest", "promote");
  const std::size_t looks = LooksUntil(exporter, "backup_wal", "the new timeline", [&](const Page& p) {
    EXPECT_TRUE(p.Is("backup_wal_missing_segments", kOrders, 0));
    return p.Is("backup_wal_timeline", kOrders, before + 1);
  });
  EXPECT_LE(looks, 2u);
  // One on the new timeline is one, too.
  ServerFault hole(lab, "pgbackrest", "lose", "find");
  exporter.Await(60 * kSlower, "a hole", [](const Page& p) { return p.Is("backup_wal_missing_segments", kOrders, 1); });
}

TEST(BackupWalLab, AHungPgbackrestIsReportedAndDelaysNoScrape) {
  Program exporter(EXPORTER, Config(), {});
  lab.Run("pgbackrest", "archive", {"3"});
  AwaitWell(exporter);
  ServerFault hung(lab, "pgbackrest", "hang", "thaw");
  std::vector<double> seconds;
  const std::size_t looks = LooksUntil(exporter, "backup_pgbackrest", "it hangs", [&](const Page& p) {
    seconds.push_back(p.seconds);
    return PgbackrestIs(p, "timeout");
  });
  EXPECT_LE(looks, 2u);
  // The quickest page: others may have waited for a processor, and none for pgbackrest.
  EXPECT_LT(*std::min_element(seconds.begin(), seconds.end()), 0.1 * kSlower);
  exporter.ExpectSwift();
  std::sort(seconds.begin(), seconds.end());
  std::cout << seconds.size() << " pages while it hangs: median " << 1000 * seconds[seconds.size() / 2] << " ms, 99 % "
            << 1000 * seconds[seconds.size() * 99 / 100] << " ms\n";
  // The server keeps writing, but nothing is archived.
  EXPECT_TRUE(exporter.Scrape().Is("backup_wal_unarchived_segments", kOrders, 0));
  for (int i = 0; i < 2; ++i)
    lab.Run("pgbackrest", "sql", {"insert into orders (customer) values (1); select pg_switch_wal()"});
  exporter.Await(60 * kSlower, "the archive is behind",
                 [](const Page& p) { return p.Is("backup_wal_unarchived_segments", kOrders, 2); });
  // The archive is followed all the same.
  ServerFault hole(lab, "pgbackrest", "lose", "find");
  exporter.Await(60 * kSlower, "a hole", [](const Page& p) {
    return p.Is("backup_wal_missing_segments", kOrders, 1) && PgbackrestIs(p, "timeout");
  });
  hole.End();
  hung.End();
  AwaitWell(exporter);
}

bool HasCause(const Page& page, const std::string& cause) { return page.Is("ha_cause_info", {{"cause", cause}}, 1); }

// Only the archive is polled often, as with the default intervals.
std::string ConfigWith(const std::string& pgbackrest, const std::string& wal = "") {
  return "backups: [{name: orders, pgbackrest: {stanza: orders, " + pgbackrest +
         "}, wal: {interval: 1s, grace: 0s, directory: " + lab["WAL_ARCHIVE"] + ", " + wal + "}}]";
}

std::string Command() { return "command: [pgbackrest, '--config=" + lab["PGBACKREST_CONFIG"] + "']"; }

int ConnectionCheck() {
  const std::string file = lab.directory() + "/check.yml";
  WriteText(file, ConfigWith(Command()));
  return RunCommand({EXPORTER, "--config.file=" + file, "--check-config=connect"},
                    Deadline::In(std::chrono::minutes(1)))
      .code;
}

TEST(BackupWalLab, ALostHistoryFileIsAGapAndFailsTheConnectionCheck) {
  lab.Run("pgbackrest", "promote");
  EXPECT_EQ(ConnectionCheck(), 0);
  std::filesystem::path history;
  for (auto& file : std::filesystem::recursive_directory_iterator(lab["WAL_ARCHIVE"]))
    if (file.path().extension() == ".history") history = std::max(history, file.path());
  const std::string aside = lab.directory() + "/history";
  std::filesystem::rename(history, aside);
  Program(EXPORTER, Config(), {}).Await(60 * kSlower, "a gap", [](const Page& p) { return HasCause(p, "wal_gap"); });
  EXPECT_EQ(ConnectionCheck(), 1);
  std::filesystem::rename(aside, history);
}

TEST(BackupWalLab, AnIdleServerIsRecognisedByItsArchiveTimeout) {
  const std::string home = lab.directory() + "/lab/pg";
  Program exporter(
      EXPORTER,
      ConfigWith(Command(), "max_age: 2s, server: host=" + home + " user=postgres passfile=" + home + "/pass"), {});
  auto set_archive_timeout = [](const std::string& seconds) {
    lab.Run("pgbackrest", "sql", {"alter system set archive_timeout = " + seconds});
    lab.Run("pgbackrest", "sql", {"select pg_reload_conf()"});
  };
  set_archive_timeout("1");
  exporter.Await(60 * kSlower, "old WAL is accepted", [](const Page& p) {
    const auto newest = p.Get("backup_wal_newest_timestamp_seconds");
    return newest && Now::Read().unix_seconds - *newest > 3 && p.Is("backup_wal_caught_up", kOrders, 1) &&
           !HasCause(p, "wal_old");
  });
  set_archive_timeout("0");
  exporter.Await(60 * kSlower, "writes may wait", [](const Page& p) { return HasCause(p, "wal_old"); });
}

TEST(BackupWalLab, TheConnectionCheckSaysWhyAStopWouldGoUnnoticed) {
  const std::string home = lab.directory() + "/lab/pg", file = lab.directory() + "/check.yml";
  const std::string server = "server: user=postgres passfile=" + home + "/pass host=" + home;
  for (const auto& [keys, reason] : {std::pair<std::string, std::string>("", "it looks like an idle server"),
                                     {server + "/absent", "wal.server cannot be queried"},
                                     {server, "archive_timeout is 0"}}) {
    WriteText(file, ConfigWith(Command(), keys));
    const Finished check = RunCommand({EXPORTER, "--config.file=" + file, "--check-config=connect"},
                                      Deadline::In(std::chrono::minutes(1)));
    EXPECT_NE(check.output.find("has stopped: " + reason), std::string::npos) << check.output;
  }
}

TEST(BackupWalLab, AnExpireOfAllListedBackupsIsNoLoss) {
  const std::string info = lab.directory() + "/info.json";
  WriteText(info, RunCommand({"pgbackrest", "--config=" + lab["PGBACKREST_CONFIG"], "--output=json", "info"},
                             Deadline::In(std::chrono::minutes(1)))
                      .output);
  Program by_command(EXPORTER, ConfigWith(Command()), {});
  Program by_file(EXPORTER, ConfigWith("info_file: " + info), {});
  AwaitWell(by_command);
  AwaitWell(by_file);
  const auto before = by_command.Scrape().Get("backup_last_success_timestamp_seconds");
  lab.Run("pgbackrest", "replace");
  by_command.Await(60 * kSlower, "the new backup", [&](const Page& p) {
    EXPECT_TRUE(p.Is("backup_restorable", kOrders, 1));
    return p.Get("backup_last_success_timestamp_seconds") > before;
  });
  by_file.Await(60 * kSlower, "the file is outdated", [](const Page& p) {
    EXPECT_FALSE(HasCause(p, "no_valid_backup") || HasCause(p, "wal_gap"));
    return PgbackrestIs(p, "timeout");
  });
}

}  // namespace wal_lab_test
