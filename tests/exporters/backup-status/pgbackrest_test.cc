#include "exporters/backup-status/pgbackrest.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <filesystem>

#include "exporters/backup-status/eyes/command.h"
#include "exporters/backup-status/eyes/manifests.h"
#include "exporters/backup-status/eyes/pgbackrest_eye.h"
#include "exporters/backup-status/eyes/source.h"
#include "exporters/backup-status/forecast/forecast.h"
#include "tests/exporters/backup-status/replay.h"
#include "tests/support/files.h"
#include "tests/support/wait.h"

namespace pgbackrest_test {

using namespace std::chrono_literals;
using testing::HasSubstr;

PgbackrestInfo Recorded(const std::string& name, const std::string& stanza) {
  auto info =
      ReadPgbackrestInfo(SourceText("tests/exporters/backup-status/fixtures/pgbackrest/" + name + ".json"), stanza);
  EXPECT_TRUE(info.ok()) << info.status();
  return info.ok() ? *info : PgbackrestInfo();
}

TEST(Pgbackrest, ListsItsBackups) {
  const PgbackrestInfo info = Recorded("05-full-diff-incr-repo2", "lab");
  EXPECT_TRUE(info.status.ok()) << info.status;
  ASSERT_EQ(info.backups.size(), 4u);
  EXPECT_EQ(info.backups[0].type, "full");
  EXPECT_EQ(info.backups[0].start, 1795368856);
  EXPECT_EQ(info.backups[0].stop, 1795368863);
  EXPECT_EQ(info.backups[0].first_wal, "000000010000000000000006");
  EXPECT_EQ(info.backups[3].repo, 2);
  EXPECT_FALSE(info.running);
}

TEST(Pgbackrest, RepositoryErrorsAreReported) {
  struct Case {
    std::string file, stanza, state, words;
  };
  for (auto& [file, stanza, state, words] :
       {Case{"02-missing-stanza-asked", "absent", "not_found", "missing stanza path"},
        Case{"03-stanza-created-no-backup", "second", "not_found", "no valid backups"},
        Case{"12-repo2-permission-denied", "lab", "denied", "repo2: [PathOpenError]"},
        Case{"15-both-damaged", "lab", "failed", "FormatError"}}) {
    const PgbackrestInfo info = Recorded(file, stanza);
    EXPECT_EQ(SourceState(info.status), state) << file;
    EXPECT_THAT(std::string(info.status.message()), HasSubstr(words)) << file;
  }
  EXPECT_EQ(Recorded("12-repo2-permission-denied", "lab").backups.size(), 4u);
}

TEST(Pgbackrest, AnErrorIsNamedButNotRepeated) {
  const std::string status =
      R"("status":{"code":99,"message":"[FormatError] missing '=' in key/value at line 2: hush"})";
  const auto info = ReadPgbackrestInfo(R"([{"name":"lab","repo":[{"key":1,)" + status + "}]}]", "lab");
  ASSERT_TRUE(info.ok()) << info.status();
  EXPECT_THAT(std::string(info->status.message()),
              testing::AllOf(HasSubstr("repo1: [FormatError]"), testing::Not(HasSubstr("hush"))));
}

TEST(Pgbackrest, UnexpectedOutputIsAnError) {
  EXPECT_TRUE(absl::IsDataLoss(ReadPgbackrestInfo("WARN: x", "lab").status()));
  EXPECT_TRUE(absl::IsDataLoss(ReadPgbackrestInfo("{}", "lab").status()));
  EXPECT_TRUE(absl::IsNotFound(ReadPgbackrestInfo("[]", "lab").status()));
}

// This holds for a file and for the command.
TEST(Pgbackrest, ItsJsonIsFoundAmongWarnings) {
  const std::string json = SourceText("tests/exporters/backup-status/fixtures/pgbackrest/05-full-diff-incr-repo2.json");
  const std::string line = json.substr(0, json.find_last_of(']') + 1);
  std::string laid_out = line;  // as jq does it
  laid_out.insert(1, "\n  ").insert(laid_out.size() - 1, "\n");
  const std::string warning = "WARN: configuration file contains invalid option 'x'\n",
                    more = "[FileMissingError] unable to open\n   [1]\n";
  TemporaryDirectory directory;
  const std::string file = directory / "info.json";
  for (const std::string& answer : {line, laid_out})
    for (const std::string& before :
         {std::string(), warning, warning + warning, warning + more, std::string("\n"), more})
      for (const std::string& after : {std::string(), std::string("\n"), "\n" + warning, "\r\n" + more}) {
        WriteText(file, before + answer + after);
        PgbackrestOptions from_file, from_command;
        from_file.info_file = file;
        // Only `info` gets the warnings. The repository is empty.
        from_command.command = {"sh", "-c", "case $* in *info) cat " + file + " ;; *) echo {} ;; esac"};
        for (PgbackrestOptions* options : {&from_file, &from_command}) {
          options->stanza = "lab";
          options->timeout = 20s;
          EXPECT_TRUE(PgbackrestEye(std::make_shared<RecordingBoard>(), *options).Look(Deadline::In(20s)).status.ok())
              << before << "..." << after;
        }
      }
}

// The job that writes the file has stopped, so its contents may be outdated.
TEST(Pgbackrest, AStaleInfoFileIsReported) {
  TemporaryDirectory directory;
  PgbackrestOptions options;
  options.stanza = "lab";
  options.info_file = directory / "info.json";
  WriteText(options.info_file,
            SourceText("tests/exporters/backup-status/fixtures/pgbackrest/05-full-diff-incr-repo2.json"));
  for (int hours : {0, 23, 25, 1000}) {
    std::filesystem::last_write_time(options.info_file,
                                     std::filesystem::file_time_type::clock::now() - std::chrono::hours(hours));
    auto recorder = std::make_shared<RecordingBoard>();
    EXPECT_EQ(absl::IsDeadlineExceeded(PgbackrestEye(recorder, options).Look(Deadline::In(20s)).status), hours > 24)
        << hours;
    EXPECT_TRUE(std::get<PgbackrestLook>(recorder->last->seen).info);
  }
}

absl::StatusOr<std::string> Shell(const std::string& script, Duration timeout = 20s) {
  return RunProgram({"sh", "-c", script}, 100'000, Deadline::In(timeout));
}

TEST(Command, ReturnsTheStandardOutput) {
  EXPECT_EQ(*Shell("echo out; echo err >&2; cat"), "out\n");
  EXPECT_EQ(Shell("head -c 100000 /dev/zero")->size(), 100'000u);
}

TEST(Command, ErrorsDescribeTheFailure) {
  const std::string advice = ". Run it by hand to see its messages";
  for (const std::string output : {">&1", ">&2"}) {
    EXPECT_EQ(Shell("echo hush " + output + "; exit 3").status().message(), "sh: exited with status 3" + advice);
    EXPECT_EQ(Shell("echo hush: permission denied " + output + "; exit 3").status().message(),
              "sh: exited with status 3 (it says \"Permission denied\")" + advice);
  }
  EXPECT_EQ(Shell("kill -9 $$").status().message(), "sh: was killed by signal 9" + advice);
  EXPECT_TRUE(absl::IsNotFound(RunProgram({"no-such-program"}, 1, Deadline::In(20s)).status()));
  EXPECT_TRUE(absl::IsDataLoss(Shell("head -c 100001 /dev/zero").status()));
}

TEST(Command, IsKilledWithItsChildrenWhenItHangs) {
  TemporaryDirectory directory;
  const Instant begin = Clock::now();
  const std::string script =
      "trap '' TERM; sh -c 'echo $$ > " + (directory / "pid") + "; exec tail -f /dev/null' & wait";
  EXPECT_TRUE(absl::IsDeadlineExceeded(Shell(script, 2s).status()));
  EXPECT_LT(Clock::now() - begin, 60s);
  const int pid = std::stoi(ReadText(directory / "pid"));
  EXPECT_TRUE(Eventually([&] {  // gone, or dead and not yet taken notice of
    const std::string stat = ReadText("/proc/" + std::to_string(pid) + "/stat");
    return stat.empty() || stat.find(") Z ") != stat.npos;
  }));
}

TEST(RepositoryListing, YieldsTheFilesWhereverTheOutputIsSplit) {
  const std::string_view output =
      "WARN: a warning with {braces}\n"
      R"({".":{"type":"path"},"backup.manifest":{"type":"file","size":120,"time":1700000000},)"
      R"("pg_data":{"type":"path"},"pg_data/a}{.zst":{"type":"file","size":0,"time":1700000001}})";
  for (std::size_t cut = 0; cut < output.size(); ++cut) {
    std::vector<std::string> files;
    RepositoryListing listing([&](const std::string& name, std::int64_t bytes, std::int64_t modified) {
      files.push_back(name + " " + std::to_string(bytes) + " " + std::to_string(modified));
    });
    listing.Add(output.substr(0, cut));
    EXPECT_FALSE(listing.is_whole()) << cut;
    listing.Add(output.substr(cut));
    EXPECT_TRUE(listing.is_whole()) << cut;
    EXPECT_THAT(files, testing::ElementsAre("backup.manifest 120 1700000000", "pg_data/a}{.zst 0 1700000001")) << cut;
  }
}

constexpr char kStanza[] = "backups: [{name: a, schedule: {every: 1d}, pgbackrest: {stanza: a}}]";

PgbackrestBackup BackupAt(int hour, int repo = 1) {
  const std::string segment = WalName(1, hour, 16 << 20);
  const double start = kMidnight + 3600.0 * hour;
  return {.repo = repo, .start = start, .stop = start + 60, .first_wal = segment, .last_wal = segment};
}

TEST(Pgbackrest, AnUnreachableRepositoryIsNotAnEmptyOne) {
  for (const auto& others : {std::vector<PgbackrestBackup>(), {BackupAt(600, 2)}}) {
    Watched w(kStanza);
    w.Pgbackrest(1, {{}, {BackupAt(0)}});
    w.Pgbackrest(721, {{}, {BackupAt(720)}});
    for (const double hour : {721.1, 722.0, 800.0}) {
      w.Pgbackrest(hour, {absl::UnknownError("no such host"), others, false, {{1, false}, {2, !others.empty()}}});
      const Page page = w.Show(hour);
      EXPECT_GT(page.Get("backup_deadline_timestamp_seconds").value_or(1e12), HourNow(hour).unix_seconds);
      EXPECT_NE(page.Get("backup_restorable"), 0);
      EXPECT_EQ(w.Card(hour).runbook, "BackupPlaceUnreadable");
    }
  }
}

TEST(Pgbackrest, ARepositoryThatHangsDoesNotHideTheFirst) {
  TemporaryDirectory directory;
  WriteText(directory / "repo1", R"([{"name":"a","status":{"code":0},"repo":[{"key":1,"status":{"code":0}}],)"
                                 R"("backup":[{"label":"F","timestamp":{"start":1699920000,"stop":1699920060}}]}])");
  PgbackrestOptions options;
  options.stanza = "a";
  options.timeout = 3s;
  options.command = {"sh", "-c",
                     "case $* in --repo=1*info) cat " + directory / "repo1" +
                         " ;; --repo=[34]*) exit 32 ;; *info) exec tail -f /dev/null ;; *) exit 1 ;; esac",
                     "sh"};
  const auto board = std::make_shared<RecordingBoard>();
  PgbackrestEye(board, options).Look(Deadline::In(120s));
  const PgbackrestLook look = std::get<PgbackrestLook>(board->last->seen);
  EXPECT_EQ(look.status.message(), "repo2: sh: did not finish in time (see pgbackrest.timeout)");
  Watched w(kStanza);
  w.Post(48, look);
  for (const std::string alert : {"BackupMissed", "BackupPlaceUnreadable"})
    EXPECT_TRUE(w.Show(48).Has("ha_cause_level_info", {{"cause_alert", alert}})) << alert;
}

TEST(Pgbackrest, TheNextFullBackupMustFitIntoTheRepository) {
  PgbackrestInfo info{{}, {BackupAt(0), BackupAt(1)}};
  info.backups[0].type = "full";
  info.backups[0].repo_bytes = 4e6;
  for (const auto& [free_bytes, alert] : {std::pair(5e6, ""), std::pair(1e6, "BackupDiskRoom")}) {
    Watched w(kStanza);
    info.space = {free_bytes, 8e6};
    w.Pgbackrest(2, info);
    EXPECT_EQ(w.Card(2).runbook, alert);
    EXPECT_EQ(w.Show(2).Get("backup_place_free_bytes") < w.Show(2).Get("backup_next_file_bytes"), *alert != 0);
  }
}

TEST(Pgbackrest, AJobThatFindsTheLockHeldFailsOnlyIfNoOtherWorks) {
  Watched w(kStanza);
  w.Pgbackrest(1, {{}, {BackupAt(0)}});
  w.Run(1.02, {.started = HourNow(1.01).unix_seconds, .finished = HourNow(1.01).unix_seconds, .exit_code = 50});
  EXPECT_EQ(w.Card(1.02).runbook, "");
  for (const auto& [is_running, alert] : {std::pair(true, ""), std::pair(false, "BackupFailed")}) {
    w.Pgbackrest(1.03, {{}, {BackupAt(0)}, is_running});
    EXPECT_EQ(w.Card(1.03).runbook, alert);
  }
}

TEST(Pgbackrest, TheLossOfItsOnlyRepositoryIsNotUnknown) {
  auto after_loss = [](std::map<int, bool> repositories) {
    Watched w("backups: [{name: a, stored_on: nas, pgbackrest: {stanza: a}}]");
    w.Pgbackrest(1, {{}, {BackupAt(0)}, false, std::move(repositories)});
    return ForecastsOf(w.backup.Snapshot(HourNow(1)), HourNow(1)).at(0).after;
  };
  EXPECT_EQ(after_loss({{1, true}}), After::kByHand);
  EXPECT_EQ(after_loss({{1, true}, {2, true}}), After::kUnknown);
}

TEST(Pgbackrest, AWipedRepositoryLeavesNoBackup) {
  for (const std::string status : {R"(1,"message":"missing stanza path")",
                                   R"(99,"message":"[FileMissingError] unable to load info file 'archive.info'")"}) {
    Watched w(kStanza);
    w.Pgbackrest(1, {{}, {BackupAt(0)}});
    w.Pgbackrest(720,
                 *ReadPgbackrestInfo(R"([{"name":"a","repo":[{"key":1,"status":{"code":)" + status + "}}]}]", "a"));
    EXPECT_EQ(w.Show(720).Get("backup_restorable"), 0);
    EXPECT_EQ(w.Card(720).runbook, "BackupNoneLeft");
  }
}

TEST(Pgbackrest, EachRepositoryNeedsACurrentBackup) {
  auto alert_with = [](const PgbackrestBackup& second, const std::string& state) {
    Watched w(kStanza);
    w.Pgbackrest(721, {{}, {second, BackupAt(720)}, false, {{1, true}, {2, true}}});
    EXPECT_TRUE(w.Show(721).Is("backup_copies", {{"place", "pgBackRest repo2"}, {"state", state}}, 1)) << state;
    const Labels ticket = {{"condition", "BackupCopiesLate"}, {"place", "pgBackRest repo2"}, {"target_site", "all"}};
    EXPECT_EQ(w.Show(721).Is("backup_condition", ticket, 1), state != "present") << state;
    return w.Card(721).runbook;
  };
  PgbackrestBackup weekly = BackupAt(720 - 7 * 24, 2);
  EXPECT_EQ(alert_with(weekly, "present"), "");
  EXPECT_EQ(alert_with(BackupAt(720 - 9 * 24, 2), "late"), "BackupCopiesLate");
  weekly.data.state = FileState::kIncomplete;
  EXPECT_EQ(alert_with(weekly, "different"), "BackupCopiesLate");
}

TEST(Pgbackrest, DeletedWalIsJudgedByALaterListOfBackups) {
  for (const bool has_expired : {true, false}) {
    Watched w("backups: [{name: a, pgbackrest: {stanza: a}, wal: {directory: /wal}}]");
    w.Pgbackrest(4, {{}, {BackupAt(1)}});
    w.Wal(4, {1, 2, 3});
    w.Wal(4.02, {3, 4});
    w.Wal(4.03, {3, 4});
    EXPECT_EQ(w.Show(4.03).Get("backup_restorable"), 1);
    EXPECT_EQ(w.backup.looks_revision(), 1);
    w.Pgbackrest(4.04, {{}, {BackupAt(has_expired ? 4 : 1)}});
    EXPECT_EQ(w.Show(4.04).Get("backup_restorable"), has_expired ? 1 : 0);
  }
}

TEST(Pgbackrest, ABackupThatExpiresDuringAPollIsNotReported) {
  TemporaryDirectory directory;
  for (const std::string label : {"old", "new"})
    WriteText(directory / label, R"([{"name":"a","status":{"code":0},"backup":[{"label":")" + label + R"("}]}])");
  PgbackrestOptions options;
  options.stanza = "a";
  options.timeout = 20s;
  options.command = {"sh", "-c",
                     "cd " + directory.path() + "; case $* in *info) cat old; cp new old ;; *) echo {} ;; esac"};
  const auto board = std::make_shared<RecordingBoard>();
  PgbackrestEye(board, options).Look(Deadline::In(20s));
  EXPECT_EQ(std::get<PgbackrestLook>(board->last->seen).info->backups.at(0).label, "new");
}

// The backup of hour 3 has expired the WAL before it.
WalLook ArchiveAfterExpire() {
  const double complete = BackupAt(3).stop;
  auto archive = std::make_shared<WalArchive>();
  archive->segments[1][3] = complete;
  archive->backups = {{1, 3, complete}};
  return {absl::OkStatus(), archive};
}

TEST(Pgbackrest, AnInfoFileFromBeforeAnExpireProvesNoLoss) {
  for (auto& [written_hour, alert] : {std::pair(2, "BackupPlaceUnreadable"), std::pair(4, "BackupNoneLeft")}) {
    Watched w("backups: [{name: a, pgbackrest: {stanza: a, info_file: /info}, wal: {directory: /wal}}]");
    w.Post(4, ArchiveAfterExpire());
    w.Pgbackrest(4, {.status = {}, .backups = {BackupAt(1)}, .written_at = HourNow(written_hour).unix_seconds});
    EXPECT_EQ(w.Card(4).runbook, alert);
  }
}

TEST(Pgbackrest, AnExpireIsNoGapWhileTheBackupsCannotBeListed) {
  Watched w("backups: [{name: a, pgbackrest: {stanza: a}, wal: {directory: /wal}}]");
  w.Pgbackrest(2, {{}, {BackupAt(1)}});
  w.Post(4, PgbackrestLook{absl::PermissionDeniedError("sudo"), nullptr});
  w.Post(4, ArchiveAfterExpire());
  EXPECT_EQ(w.Card(4).runbook, "BackupPlaceUnreadable");
}

}  // namespace pgbackrest_test
