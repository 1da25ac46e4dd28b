#include "exporters/backup-status/page/page.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/exporters/backup-status/replay.h"

namespace status_page_test {

using testing::HasSubstr;

std::shared_ptr<BackupBoard> BoardOf(Watched& watched) { return MakeBoard(std::move(watched.backup)); }

Watched Good() {
  Watched w;
  w.List(6.5, "disk", {FileOf(0), FileOf(6)});
  w.List(6.5, "vault", {FileOf(0)});
  for (double hour : {0, 6}) w.Read(6.5, FileOf(hour));
  return w;
}

TEST(BackupPage, ABackupWithADamagedMemberIsNotCalledGood) {
  Watched watched = Good();
  Finding finding{FileState::kValid, 5 * FileOf(6).bytes};
  finding.damage = "its member uploads.tar is truncated";
  watched.Post(6.5, ContentsLook{FileOf(6), finding});
  EXPECT_EQ(BackupsPage({BoardOf(watched)}, nullptr).Describe(HourNow(6.5)).strips[0].words,
            "2 backups, with a damaged file");
}

TEST(BackupPage, AGoodBackupShowsItsRecoveryPoint) {
  Watched good = Good();
  const Report report = BackupsPage({BoardOf(good)}, nullptr).Describe(HourNow(6.5));
  EXPECT_EQ(report.now.grade, Grade::kGood);
  EXPECT_EQ(report.now.title, "The backup of orders is good");
  ASSERT_EQ(report.next.rows.size(), 1u);
  EXPECT_EQ(report.next.rows[0].second, "As of 30 min ago. If its site is lost, as of 6 h 30 min ago.");
  EXPECT_EQ(report.strips[0].words, "2 backups, all good");
}

TEST(BackupPage, WhatIsNotBeingCheckedSaysSo) {
  Watched watched = Good();
  watched.List(7, "disk", {FileOf(0), FileOf(6)});
  BackupsPage page({BoardOf(watched)}, nullptr);
  const Report without_copies = page.Describe(HourNow(7));
  EXPECT_THAT(without_copies.next.rows.at(0).second, HasSubstr("The copy on another site is not being checked"));
  EXPECT_EQ(without_copies.tables.at(0).rows.at(0).back().text, "not being checked");
  const ReportStrip strip = page.Describe(HourNow(8)).strips.at(0);
  EXPECT_EQ(strip.words, "2 backups, all good; not being checked");
  EXPECT_THAT(strip.unknown, testing::ElementsAre(testing::Pair(HourNow(7).unix_seconds, HourNow(8).unix_seconds)));
}

TEST(BackupPage, TheLastDayHasTheBackupsOfPgbackrest) {
  Watched watched("backups: [{name: orders, pgbackrest: {stanza: orders}}]");
  watched.Pgbackrest(2, {{}, {{.start = kMidnight, .stop = kMidnight + 60}}});
  EXPECT_EQ(BackupsPage({BoardOf(watched)}, nullptr).Describe(HourNow(2)).strips.at(0).words, "1 backup, all good");
}

// The backup of minute 60 is missed, and the archive has a gap from minute 70 on. Both are repaired in minute 79.
TEST(BackupPage, TheHistoryKeepsAGapAndAMissedRunAfterTheirEnd) {
  Watched watched(
      "backups: [{name: orders, schedule: {every: 1h, grace: 15m}, places: [{name: disk, directory: /b}], "
      "wal: {directory: /w, grace: 0s}}]");
  const auto board = BoardOf(watched);
  BackupsPage page({board}, nullptr);
  Report report;
  for (int minute = 65; minute < 85; ++minute) {
    const double hour = minute / 60.0;
    board->With([&](Backup& backup) {
      watched.backup = backup;
      for (const BackupFile& file : {FileOf(0), FileOf(1.1)}) watched.Read(hour, file);
      watched.List(hour, "disk", minute < 79 ? std::vector{FileOf(0)} : std::vector{FileOf(0), FileOf(1.1)});
      auto archive = std::make_shared<WalArchive>();
      archive->segments[1] = {{1, kMidnight}, {2, kMidnight}, {3, kMidnight}};
      if (minute >= 70 && minute < 79) archive->segments[1].erase(2);
      watched.Post(hour, WalLook{{}, archive});
      backup = watched.backup;
    });
    report = page.Describe(HourNow(hour));
  }
  EXPECT_EQ(report.now.grade, Grade::kGood);
  for (const auto& [runbook, length] : {std::pair("BackupWalGap", "9 min"), {"BackupMissed", "3 min"}})
    EXPECT_THAT(report.events, testing::Contains(testing::AllOf(testing::Field(&Story::runbook, runbook),
                                                                testing::Field(&Story::text, HasSubstr(length)))));
}

TEST(BackupPage, AFailedRunDoesNotEndAMissedOneInTheHistory) {
  Watched watched;
  watched.Read(8, FileOf(0));
  watched.List(8, "disk", {FileOf(0)});
  const auto board = BoardOf(watched);
  BackupsPage page({board}, nullptr);
  for (const double hour : {8.0, 8.005}) page.Describe(HourNow(hour));
  const Now now = HourNow(8.01);
  const RunReport failure{.started = now.unix_seconds, .finished = now.unix_seconds, .exit_code = 1};
  board->With([&](Backup& backup) { backup.Step({{"report", now.at, now.at}, failure}, now); });
  EXPECT_THAT(page.Describe(now).events,
              testing::Contains(testing::AllOf(testing::Field(&Story::runbook, "BackupMissed"),
                                               testing::Field(&Story::text, HasSubstr("whether that continues")))));
}

TEST(BackupPage, OnlyABackupThatHasShrunkAsksForACheckOfTheDatabase) {
  auto advice = [](std::int64_t bytes, FileState state) {
    Watched w;
    const std::vector<BackupFile> files = {FileOf(0), FileOf(6), FileOf(12), FileOf(18, bytes)};
    w.List(19, "disk", files);
    for (auto& file : files) w.Read(19, file, &file == &files.back() ? state : FileState::kValid);
    return w.Card(19).rows;
  };
  EXPECT_THAT(advice(3'000, FileState::kValid),
              testing::Contains(testing::Pair("Do now", HasSubstr("Check that the database has its data"))));
  EXPECT_THAT(advice(900'000, FileState::kTruncated),
              testing::Contains(testing::Pair("Do now", "Fix the cause, then start the backup again.")));
}

TEST(BackupPage, AFailedBackupComesFirstWithItsReason) {
  Watched good = Good(), bad = Good();
  bad.Run(6.5, {.started = kMidnight + 6.2 * 3600, .finished = kMidnight + 6.4 * 3600, .exit_code = 1});
  const Report report = BackupsPage({BoardOf(good), BoardOf(bad)}, nullptr).Describe(HourNow(6.5));
  EXPECT_EQ(report.now.title, "The backup of orders failed");
  EXPECT_EQ(report.now.rows[0].second,
            "The job ended with exit status 1 at 2023-11-14 06:24:00 UTC; see the job's own log.");
  EXPECT_EQ(report.now.runbook, "BackupFailed");
  EXPECT_THAT(report.events[0].text, HasSubstr("exit status 1"));
  EXPECT_EQ(report.strips[1].words, "at least 3 runs, 1 failed");
  EXPECT_TRUE(report.tables[0].rows[1][1].bad);
}

// The file is from the second in which the job ended, which its report has rounded down.
TEST(BackupPage, TheCardAndTheAlertNameAFailedJobInTheSameWordsWhateverItsFileIs) {
  BackupFile file = FileOf(6);
  const double end = file.modified;
  file.modified += 0.4;
  const std::vector<std::pair<RunReport, std::string>> runs = {
      {{.started = file.start, .finished = end, .exit_code = 3}, "ended with exit status 3 at 2023-11-14 06:10:00 UTC"},
      {{.started = file.start, .finished = end, .exit_code = 137, .signal = 9},
       "ended with signal 9 at 2023-11-14 06:10:00 UTC"},
      {{.started = file.start, .died = true},
       "started at 2023-11-14 06:00:00 UTC, and was killed or lost its machine"}};
  for (const auto& [run, words] : runs) {
    for (const FileState state : {FileState::kEmpty, FileState::kTruncated}) {
      Watched w;
      w.Run(6.5, run);
      w.List(6.5, "disk", {FileOf(0), file});
      w.Read(6.5, FileOf(0));
      w.Read(6.5, file, state);
      const std::string sentence = "job " + words + "; see the job's own log";
      EXPECT_EQ(w.Card(6.5).rows.at(0).second,
                "The " + sentence + ". " + file.name + " is " + FileStateWords(state) + ".");
      EXPECT_TRUE(w.Show(6.5).Has("ha_cause_level_info", {{"cause_alert", "BackupFailed"}, {"is", "the " + sentence}}));
    }
  }
}

TEST(BackupPage, AnEarlierFailureOfTheJobDoesNotExplainABrokenFile) {
  Watched w;
  w.Run(6.5, {.started = kMidnight, .finished = kMidnight + 60, .exit_code = 3});
  w.List(6.5, "disk", {FileOf(6)});
  w.Read(6.5, FileOf(6), FileState::kEmpty);
  EXPECT_EQ(w.Card(6.5).rows.at(0).second, FileOf(6).name + " is empty.");
}

TEST(BackupPage, ManyHealthyBackupsAreSummarised) {
  std::vector<std::shared_ptr<BackupBoard>> boards;
  for (int i = 0; i < 40; ++i) {
    Watched w("backups: [{name: b" + std::to_string(i) +
              ", time_zone: UTC, schedule: {cron: '0 */6 * * *', grace: 1h}, " +
              "files: {names: 'orders_%Y%m%d_%H%M.sql.gz'}, places: [{name: disk, directory: /backups}]}]");
    const bool failed = i % 10 == 7;
    w.List(6.5, "disk", {FileOf(0), FileOf(6)});
    w.Read(6.5, FileOf(0), i == 37 ? FileState::kTruncated : FileState::kValid);
    w.Read(6.5, FileOf(6), failed ? FileState::kTruncated : FileState::kValid);
    boards.push_back(BoardOf(w));
  }
  const Report report = BackupsPage(boards, nullptr).Describe(HourNow(6.5));
  EXPECT_EQ(report.now.title, "4 of 40 backups need attention");
  EXPECT_THAT(report.now.lead, HasSubstr("The backup of b37 failed"));
  for (const char* name : {"b7", "b17", "b27"})
    EXPECT_THAT(report.now.rows, testing::Contains(testing::Pair(name, HasSubstr("is truncated"))));
  EXPECT_EQ(report.next.title, "These could not be restored: b37");
  ASSERT_EQ(report.next.rows.size(), 5u);
  EXPECT_EQ(report.next.rows[0].first, "b37");
  EXPECT_EQ(report.next.rows[4],
            std::make_pair(std::string("the 36 others"), std::string("As of 30 min ago or later.")));
  EXPECT_EQ(std::ranges::count(report.events, "", &Story::cause_name), 5);  // The 75 good runs are left out.
}

TEST(BackupPage, OnlyAFirstReadExcusesAnUnknownStatus) {
  const auto report_on = [](const std::string& source, const std::vector<BackupFile>& files) {
    Watched w("backups: [{name: orders, schedule: {every: 6h}, places: [{name: a, " + source + "}]}]");
    w.List(6.5, "a", files);
    return BackupsPage({BoardOf(w)}, nullptr).Describe(HourNow(6.5));
  };
  for (const char* source : {"s3: {url: 'https://s3.example', bucket: backups}", "directory: /backups"}) {
    SCOPED_TRACE(source);
    EXPECT_EQ(report_on(source, {FileOf(6)}).now.grade, Grade::kUnknown);
    EXPECT_TRUE(report_on(source, {FileOf(6)}).awaits_first_read);
    EXPECT_FALSE(report_on(source, {}).awaits_first_read);
  }
}

// A run fails at 06:12, and the backup of 06:00 must be complete by 07:00.
TEST(BackupPage, AFailedRunIsNotDownWhileAGoodBackupIsNotTooOld) {
  auto failed = [](const std::vector<BackupFile>& good, double hour) {
    Watched w;
    w.List(6.5, "disk", good);
    for (auto& file : good) w.Read(6.5, file);
    w.Run(6.5, {.started = kMidnight + 6 * 3600, .finished = kMidnight + 6.2 * 3600, .exit_code = 1});
    w.List(hour, "disk", good);
    w.List(hour, "vault", good);
    const Report report = BackupsPage({BoardOf(w)}, nullptr).Describe(HourNow(hour));
    EXPECT_EQ(report.now.title, "The backup of orders failed");
    EXPECT_EQ(report.is_unprotected, good.empty() || hour > 7);
    return report.now;
  };
  const ReportCard soon = failed({FileOf(0)}, 6.5);
  EXPECT_EQ(soon.grade, Grade::kWarn);
  EXPECT_THAT(soon.rows, testing::Contains(testing::Pair("Needed by", "07:00:00 UTC")));
  EXPECT_EQ(failed({FileOf(0)}, 7.1).grade, Grade::kWarn);
  EXPECT_EQ(failed({}, 6.5).grade, Grade::kDown);
}

TEST(BackupPage, NothingIsKnownBeforeTheFirstPoll) {
  Watched w;
  const Report report = BackupsPage({BoardOf(w)}, nullptr).Describe(HourNow(1));
  EXPECT_EQ(report.now.grade, Grade::kUnknown);
  EXPECT_EQ(report.next.grade, Grade::kUnknown);
  EXPECT_EQ(report.next.rows[0].second, "Unknown: the backups have not been verified.");
}

TEST(BackupPage, ShowsWhatADrillMeasured) {
  Drills drills({{"restore", {}, {}, {}}});
  const RunReport report{.started = kMidnight,
                         .finished = kMidnight + 60,
                         .successes_in_row = 3,
                         .restore_seconds = 14.2,
                         .newest_data = kMidnight - 120};
  drills.Step({{"report", HourNow(1).at, HourNow(1).at}, "restore", report}, HourNow(1));
  EXPECT_EQ(
      BackupsPage({}, MakeBoard(std::move(drills))).Describe(HourNow(2)).events.at(0).text,
      "drill restore succeeded after 60.0 s. The data was restored in 14.2 s, and lacked the last 2 min. 3 in a row "
      "have succeeded");
}

TEST(BackupPage, OnlyTheFailureOfADrillOutlastsItsUnreadableReport) {
  for (const int exit_code : {0, 1}) {
    Drills drills({{"restore", {}, {}, {}}});
    const auto shows_result = [&](double hour) {
      Samples samples;
      AddMetrics(drills.Snapshot(HourNow(hour)), HourNow(hour), samples);
      return RenderPage({&samples}, Format::kText).find("backup_drill_last_success") != std::string::npos;
    };
    const RunReport report{
        .started = kMidnight, .finished = kMidnight + 60, .exit_code = exit_code, .last_success = kMidnight};
    drills.Step({{"report", HourNow(1).at, HourNow(1).at}, "restore", report}, HourNow(1));
    EXPECT_TRUE(shows_result(1.2));
    EXPECT_EQ(shows_result(2), exit_code != 0);
    drills.Step({{"report", HourNow(3).at, HourNow(3).at}, "restore"}, HourNow(3));
    EXPECT_TRUE(shows_result(3));
  }
}

TEST(BackupPage, TheTitleIsNotGoodBesideAFailedOrOverdueDrill) {
  auto card = [](const std::optional<RunReport>& report, double read_hour = 6.5, bool backup_is_good = true) {
    Drills drills({{"restore", std::chrono::hours(24), {}, {}}});
    const Now read = HourNow(read_hour);
    drills.Step({{"report", read.at, read.at}, "restore", report}, read);
    Watched first = Good();
    Watched second = backup_is_good ? Good() : Watched();
    BackupsPage page({BoardOf(first), BoardOf(second)}, MakeBoard(std::move(drills)));
    return page.Describe(HourNow(6.5)).now;
  };
  auto success = [](double at) { return RunReport{.started = at - 60, .finished = at, .last_success = at}; };
  const RunReport failure{.started = kMidnight, .finished = kMidnight + 60, .exit_code = 1, .last_success = kMidnight};
  EXPECT_EQ(card(success(kMidnight)).title, "All backups are good");
  EXPECT_EQ(card(failure).title, "The drill restore failed");
  EXPECT_EQ(card(failure).runbook, "BackupDrillFailed");
  EXPECT_EQ(card(success(kMidnight - 86'400)).title, "The drill restore is overdue");
  EXPECT_EQ(card(std::nullopt).title, "The drill restore has not succeeded yet");
  EXPECT_EQ(card(success(kMidnight), 1).title, "The result of the drill restore is unknown");
  EXPECT_THAT(card(failure, 6.5, false).rows, testing::Contains(testing::Pair("Drill", "The drill restore failed.")));
}

TEST(BackupPage, SaysThatAnOverdueBackupIsStillRunning) {
  Watched w;
  w.List(8, "disk", {FileOf(0)});
  w.Read(8, FileOf(0));
  EXPECT_THAT(w.Card(8).lead, testing::Not(HasSubstr("still running")));
  w.Run(8, {.started = FileOf(6).start, .last_success = FileOf(0).modified});
  EXPECT_EQ(w.Card(8).runbook, "BackupMissed");
  EXPECT_THAT(w.Card(8).lead, HasSubstr("still running"));
  EXPECT_THAT(w.Card(8).rows, testing::Contains(testing::Pair("Do now", HasSubstr("schedule.grace"))));
}

TEST(BackupPage, ExplainsWhyThereIsNoBackup) {
  Watched names;
  auto listing = std::make_shared<Listing>();
  listing->others = 2;
  names.Post(1, PlaceLook{"disk", absl::OkStatus(), listing});
  EXPECT_THAT(BackupsPage({BoardOf(names)}, nullptr).Describe(HourNow(1)).now.rows.at(0).second,
              HasSubstr("other names"));
  Watched hung("backups: [{name: orders, pgbackrest: {stanza: orders}}]");
  hung.Post(1, PgbackrestLook{absl::DeadlineExceededError("pgbackrest: did not finish in time"), nullptr});
  const ReportCard card = BackupsPage({BoardOf(hung)}, nullptr).Describe(HourNow(1)).now;
  EXPECT_EQ(card.title, "The exporter cannot read pgBackRest of orders");
  EXPECT_EQ(card.rows.at(0).second, "pgbackrest: did not finish in time");
}

TEST(BackupCauses, AFileThatIsNeverReadAndSegmentsThatWaitAreShown) {
  Watched w("backups: [{name: a, places: [{name: disk, directory: /a}], wal: {directory: /w}}]");
  for (const int hour : {1, 26}) {
    w.List(hour, "disk", {FileOf(0)});
    w.Wal(hour, {1}, 9);
    w.Post(hour, ReportLook{});
    for (const Cause* cause : {&cause::kBackupUnchecked, &cause::kWalOld})
      EXPECT_EQ(w.Show(hour).Has("ha_cause_level_info", {{"is", std::string(cause->is)}}), hour == 26) << cause->is;
  }
}

TEST(BackupCauses, ABackupWithNothingToCheckIsNotSilent) {
  Watched w("backups: [{name: a}]");
  w.Post(1, ReportLook{});
  EXPECT_EQ(w.Card(1).runbook, "BackupNeedsAttention");
}

TEST(BackupCauses, AnEmptyFirstPlaceBesideValidCopiesIsNotSilent) {
  Watched w;
  w.Read(1, FileOf(0));
  w.List(1, "disk", {});
  w.List(1, "vault", {FileOf(0)});
  EXPECT_TRUE(w.Show(1).Has("ha_cause_info", {{"cause", "first_place_empty"}}));
}

TEST(BackupCauses, AnArchiveAloneIsGood) {
  Watched w("backups: [{name: a, wal: {directory: /w}}]");
  w.Wal(2, {1, 2});
  EXPECT_EQ(w.Card(2).grade, Grade::kGood);
}

TEST(BackupCauses, ADamagedArchiveBesideADumpIsATicketUnlessItUsedToHoldOne) {
  auto alert_with = [](FileState dump, FileState earlier_archive) {
    Watched w("backups: [{name: a, files: {names: '*_%Y%m%d_%H%M.*'}, places: [{name: disk, directory: /a}]}]");
    std::vector<BackupFile> files = {FileOf(0), FileOf(0.1), FileOf(6), FileOf(6.1, 900)};
    for (BackupFile* archive : {&files[1], &files[3]}) archive->name = "uploads" + archive->name;
    w.Read(7, files[0], dump);
    w.Read(7, files[1], earlier_archive);
    w.Read(7, files[2], dump);
    w.Post(7, ContentsLook{files[3], {.state = FileState::kTruncated, .kind = FindingKind::kWithoutDump}});
    Watched restarted;
    restarted.backup.Configure(w.backup.options());
    EXPECT_TRUE(restarted.backup.Restore(w.backup.Save(HourNow(7)), HourNow(7)).ok());
    restarted.List(7, "disk", files);
    return restarted.Card(7).runbook;
  };
  EXPECT_EQ(alert_with(FileState::kValid, FileState::kNotCheckable), "BackupNeedsAttention");
  EXPECT_EQ(alert_with(FileState::kValid, FileState::kValid), "BackupFailed");
  EXPECT_EQ(alert_with(FileState::kNotCheckable, FileState::kNotCheckable), "BackupFailed");
}

TEST(BackupCauses, AnOldDumpDoesNotExcuseADamagedArchive) {
  Watched w("backups: [{name: a, files: {names: '*_%Y%m%d_%H%M.*'}, places: [{name: disk, directory: /a}]}]");
  BackupFile archive = FileOf(240);
  archive.name = "site" + archive.name;
  w.List(241, "disk", {FileOf(0), archive});
  w.Read(241, FileOf(0));
  w.Post(241, ContentsLook{archive, {.state = FileState::kTruncated, .kind = FindingKind::kWithoutDump}});
  EXPECT_EQ(w.Card(241).runbook, "BackupFailed");
}

TEST(BackupCauses, TheAlertNamesTheBrokenFileWhileTheNextIsWritten) {
  Watched w;
  w.List(6.2, "disk", {FileOf(0), FileOf(6)});
  w.Read(6.2, FileOf(0), FileState::kTruncated);
  EXPECT_TRUE(w.Show(6.2).Is("backup_newest_file_state", {{"state", "truncated"}}, 1));
}

TEST(BackupCauses, RunsThatFailEveryOtherTimePageEachTime) {
  for (const bool reports : {true, false}) {
    Watched w;
    std::vector<BackupFile> files;
    for (int run = 0; run < 8; ++run) {
      const BackupFile file = FileOf(6 * run);
      const bool fails = run % 2 == 1;
      const double hour = 6 * run + 1.5;
      if (!fails) files.push_back(file);
      if (reports) w.Run(hour, {.started = file.start, .finished = file.modified, .exit_code = fails});
      for (const char* place : {"disk", "vault"}) w.List(hour, place, files);
      w.Read(hour, files.back());
      EXPECT_EQ(w.Card(hour).runbook, !fails ? "" : reports ? "BackupFailed" : "BackupMissed") << run;
    }
  }
}

TEST(BackupPage, PromisesNoRestoreBelowAFailedDrill) {
  Drills drills({{.name = "restore", .max_age = std::chrono::hours(9)}});
  const Now now = HourNow(6.5);
  drills.Step(
      {{"report", now.at, now.at}, "restore", RunReport{.started = kMidnight, .finished = kMidnight, .exit_code = 1}},
      now);
  Watched good = Good();
  const Report report = BackupsPage({BoardOf(good)}, MakeBoard(std::move(drills))).Describe(now);
  EXPECT_EQ(report.next.title, "Valid backups exist, but the drill restore failed");
  EXPECT_EQ(report.next.survival, Survival::kUnknown);
}

}  // namespace status_page_test
