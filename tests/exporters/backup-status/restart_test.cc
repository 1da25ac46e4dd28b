// The same facts give the same verdict, whatever the exporter remembers and however old its listings are.
#include "tests/exporters/backup-status/replay.h"

namespace restart_test {

constexpr char kReports[] = "backups: [{name: a, schedule: {every: 1d}}]";

double Unix(double hour) { return HourNow(hour).unix_seconds; }

TEST(Restart, AnEmptyFolderNeedsNoMemory) {
  Watched w;
  w.List(1, "disk", {});
  w.List(1, "vault", {});
  EXPECT_EQ(w.Card(1).runbook, "BackupNoneLeft");
}

TEST(Restart, AHangingRunStaysOverdueWithoutState) {
  for (auto& [last_success, alert] : {std::pair(Unix(0), "BackupMissed"), std::pair(0.0, "BackupNeverSucceeded")}) {
    Watched w(kReports);
    w.Run(72, {.started = Unix(24), .last_success = last_success});
    EXPECT_EQ(w.Card(72).runbook, alert);
  }
}

TEST(Restart, TheFileOfAHangingRunIsNoBackup) {
  for (const bool is_read_before_report : {false, true}) {
    Watched w;
    BackupFile empty = FileOf(6, 0);
    empty.modified = empty.start;
    w.List(8, "disk", {FileOf(0), empty});
    w.Read(8, FileOf(0));
    if (is_read_before_report) w.Read(8, empty, FileState::kEmpty);
    w.Run(8, {.started = empty.start, .last_success = FileOf(0).modified});
    EXPECT_EQ(w.Card(8).runbook, "BackupMissed") << is_read_before_report;
  }
}

TEST(Restart, AFileThatIsNeverReadStaysAFault) {
  Watched w("backups: [{name: a, places: [{name: disk, directory: /a}]}]");
  w.Read(1, FileOf(0));
  w.List(7, "disk", {FileOf(0), FileOf(6)});
  w.Post(7, ReportLook{});
  const std::string state = w.backup.Save(HourNow(7));
  w.backup = Backup(w.backup.options());
  ASSERT_TRUE(w.backup.Restore(state, HourNow(32)).ok());
  w.Post(32, ReportLook{});
  w.List(32, "disk", {FileOf(0), FileOf(6)});
  EXPECT_EQ(w.Card(32).runbook, "BackupUnchecked");
}

TEST(Restart, AStateFileLosesOnlyTheOutputThatItQuotes) {
  Watched before;
  before.List(1, "disk", {FileOf(0)});
  before.Run(1, {.started = Unix(0), .finished = Unix(0.5), .exit_code = 143, .signal = 15});
  before.Post(1,
              ContentsLook{FileOf(0), {.state = FileState::kWrongFormat, .note = "a.sql in it is text, not a dump"}});
  const std::string clean = before.backup.Save(HourNow(1));
  std::string old = clean;
  old.insert(old.find("\"exit_code\""), R"("message":"curl -u backup:hush",)");
  old.insert(old.find("not a dump") + std::string_view("not a dump").size(), ": 7 hush");
  for (const std::string& state : {clean, old}) {
    Watched w;
    ASSERT_TRUE(w.backup.Restore(state, HourNow(1)).ok());
    const int revision = w.backup.saved_revision();
    w.Post(1, ReportLook{});
    EXPECT_EQ(w.backup.saved_revision() > revision, state == old);
    EXPECT_EQ(w.backup.Save(HourNow(1)), clean);
  }
}

TEST(Restart, ASavedFailureStandsUntilARunSucceeds) {
  Watched before(kReports);
  before.Run(2, {.started = Unix(1), .finished = Unix(2), .exit_code = 3});
  for (const bool has_succeeded : {false, true}) {
    Watched w(kReports);
    ASSERT_TRUE(w.backup.Restore(before.backup.Save(HourNow(2)), HourNow(5)).ok());
    w.Run(5, {.started = Unix(4), .last_success = has_succeeded ? Unix(3) : 0});
    EXPECT_EQ(w.Show(5).Get("backup_last_run_success"), has_succeeded ? 1 : 0);
  }
}

TEST(Restart, ARunningReportRevealsTheFailureBeforeIt) {
  for (auto& [more, has_failed] : {std::pair(R"(,"successes_in_row":0})", true),
                                   std::pair(R"(,"successes_in_row":1})", false), std::pair("}", false)}) {
    const RunReport run =
        *ReadRunReport(R"({"started_at":1699923000,"last_success_at":1699920000)" + std::string(more));
    Watched w(kReports);
    w.Run(1, run);
    EXPECT_EQ(w.Show(1).Get("backup_last_run_success"), has_failed ? 0 : 1) << more;
    Drills drills({{"a"}});
    drills.Step({{"report", HourNow(1).at, HourNow(1).at}, "a", run}, HourNow(1));
    EXPECT_EQ(drills.reports().at("a").failed(), has_failed) << more;
  }
}

TEST(OldListing, IsRenewedOnceWhenTheDeadlinePasses) {
  Watched w;
  w.List(6.99, "disk", {FileOf(0)});
  for (const double hour : {6.99, 6.999, 7.001, 7.002}) {
    w.Post(hour, ReportLook{});
    EXPECT_EQ(w.backup.looks_revision(), hour > 7 ? 1 : 0) << hour;
    w.List(hour, "vault", {});
  }
}

TEST(OldListing, AFileThatWasCompleteInTimeMaySettleAfterTheDeadline) {
  Watched w;
  w.List(1, "disk", {FileOf(0)});
  w.Read(1, FileOf(0));
  BackupFile file = FileOf(6);
  for (auto& [modified, alert] : {std::pair(6.99, ""), std::pair(7.04, "BackupMissed")}) {
    file.modified = Unix(modified);
    w.List(7.05, "vault", {FileOf(0)});
    w.List(7.05, "disk", {FileOf(0), file});
    EXPECT_EQ(w.Card(7.05).runbook, alert);
  }
}

TEST(OldListing, ProvesNoMissedRunIfItCannotBeRenewed) {
  Watched w;
  w.List(6.99, "disk", {FileOf(0)});
  w.Fail(7.01, "disk", absl::UnavailableError("no route"));
  EXPECT_EQ(w.Card(7.02).runbook, "BackupPlaceUnreadable");
  w.List(7.03, "disk", {FileOf(0)});
  EXPECT_EQ(w.Card(7.03).runbook, "BackupMissed");
}

TEST(OldListing, ProvesNoEndOfArchivingIfItCannotBeRenewed) {
  Watched w("backups: [{name: a, wal: {directory: /wal, interval: 5m, max_age: 10m}}]");
  w.Wal(1.1, {1});
  w.Post(1.2, WalLook{absl::UnavailableError("no route"), nullptr});
  EXPECT_EQ(w.Card(1.25).runbook, "BackupPlaceUnreadable");
  w.Wal(1.3, {1});
  EXPECT_EQ(w.Card(1.3).runbook, "BackupWalOld");
}

}  // namespace restart_test
