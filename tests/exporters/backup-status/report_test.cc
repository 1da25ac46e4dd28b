#include "exporters/backup-status/eyes/report_eye.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <stdlib.h>
#include <sys/stat.h>

#include <filesystem>

#include "common/json.h"
#include "tests/support/files.h"
#include "tests/support/process.h"
#include "tests/support/wait.h"

namespace report_test {

using namespace std::chrono_literals;

// The wrapper itself, and the eye that reads what it writes.
class ReportTest : public testing::Test {
 protected:
  std::vector<std::string> Command(const std::string& script) const {
    static const std::string wrapper = SOURCE_DIR "/packaging/sentinel-backup-run";
    return {wrapper, "orders", "--", "sh", "-c", script};
  }
  // A wrapper that is killed cannot remove its temporary file.
  Environment Reports() const { return {{"SENTINEL_REPORTS", directory_.path()}, {"TMPDIR", directory_.path()}}; }
  Finished Run(const std::string& script) { return RunCommand(Command(script), Deadline::In(20s), Reports()); }
  std::optional<RunReport> Look() {
    const Next next = eye_.Look(Deadline::In(20s));
    EXPECT_TRUE(next.status.ok()) << next.status;
    return seen_;
  }

  TemporaryDirectory directory_;
  std::optional<RunReport> seen_;
  ReportEye eye_{directory_ / "orders", true, [this](const RunReport& report, Instant) { seen_ = report; }};
};

TEST_F(ReportTest, WithoutAReportNothingIsKnown) { EXPECT_FALSE(Look()); }

TEST_F(ReportTest, TheStatusIsPostedBeforeTheFirstPollAndAfterEachOne) {
  std::vector<bool> statuses;
  ReportEye eye(
      directory_ / "orders", true, [](const RunReport&, Instant) { FAIL(); },
      [&](const absl::Status& status, Instant) { statuses.push_back(status.ok()); });
  eye.Look(Deadline::In(20s));
  WriteText(directory_ / "orders.json", "garbage");
  eye.Look(Deadline::In(20s));
  EXPECT_THAT(statuses, testing::ElementsAre(true, true, false));
}

TEST_F(ReportTest, AMissingFolderIsAnError) {
  WriteText(directory_ / "file", "");
  auto never = [](const RunReport&, Instant) { FAIL(); };
  for (std::string folder : {"absent", "absent/deeper", "file"}) {
    const std::string report = directory_ / (folder + "/orders");
    const Next expected = ReportEye(report, true, never).Look(Deadline::In(20s));
    EXPECT_TRUE(absl::IsNotFound(expected.status)) << expected.status;
    EXPECT_THAT(std::string(expected.status.message()), testing::HasSubstr(folder + ": there is no such folder"));
    const Next other = ReportEye(report, false, never).Look(Deadline::In(20s));
    EXPECT_TRUE(other.status.ok());
    EXPECT_FALSE(other.tried) << "nothing was asked, so nothing works";
  }
  // As soon as it is there all is well.
  EXPECT_TRUE(eye_.Look(Deadline::In(20s)).tried);
}

TEST_F(ReportTest, ReportsHowTheCommandEnded) {
  const Finished failed = Run("echo data; echo first >&2; echo 'no space \"left\" \\ on device' >&2; exit 3");
  EXPECT_EQ(failed.code, 3);
  EXPECT_THAT(failed.output, testing::HasSubstr("data\n"));
  auto report = Look();
  ASSERT_TRUE(report);
  EXPECT_TRUE(report->failed());
  EXPECT_EQ(report->exit_code, 3);
  EXPECT_THAT(failed.output, testing::HasSubstr("no space"));
  EXPECT_THAT(ReadText(directory_ / "orders.json"), testing::Not(testing::HasSubstr("no space")));
  EXPECT_EQ(Run("true").code, 0);
  EXPECT_EQ(Run("echo '{\"seconds\":2.5,\"rows\":7}' >$SENTINEL_REPORT_DETAILS").code, 0);
  report = Look();
  EXPECT_FALSE(report->failed() || report->running());
  EXPECT_EQ(report->successes_in_row, 2);
  EXPECT_EQ(report->restore_seconds, 2.5);
  const double success = report->last_success;
  EXPECT_EQ(success, report->finished);
  EXPECT_EQ(Run("exit 1").code, 1);
  report = Look();
  EXPECT_EQ(report->successes_in_row, 0);
  EXPECT_EQ(report->last_success, success);
}

TEST_F(ReportTest, ARunIsActiveUntilItEndsOrIsKilled) {
  Process run(Command("echo $$; exec tail -f /dev/null"), Reports());
  ASSERT_TRUE(Eventually([&] { return !run.Out().empty(); }));
  auto report = Look();
  ASSERT_TRUE(report);
  EXPECT_TRUE(report->running());
  run.Signal(SIGKILL);
  run.Await();
  EXPECT_TRUE(Eventually([&] { return Look()->died; }));
  EXPECT_TRUE(seen_->failed());
}

TEST_F(ReportTest, ASignalToTheWrapperEndsTheJobAndIsReported) {
  for (const int signal : {SIGTERM, SIGUSR1}) {
    Process run(Command("echo $$; exec tail -f /dev/null"), Reports());
    ASSERT_TRUE(Eventually([&] { return !run.Out().empty(); }));
    run.Signal(signal);
    EXPECT_EQ(run.Await(), 128 + signal);
    EXPECT_EQ(Look().value().exit_code, 128 + signal);
    EXPECT_EQ(seen_->signal, signal);
  }
  Run("exit 143");
  EXPECT_EQ(Look().value().signal, 0);
}

// Each parameter is a script that prepares the folder of reports, and then starts "$@".
class LockTest : public ReportTest, public testing::WithParamInterface<std::pair<const char*, const char*>> {};

TEST_P(LockTest, ARunningJobDoesNotLookKilled) {
  Run("true");
  // Without these capabilities, root obeys the mode of a file as other users do.
  const std::string unprivileged = geteuid() == 0 ? "setpriv --bounding-set=-dac_override,-dac_read_search" : "";
  std::vector<std::string> command = {"bash", "-c",
                                      "cd $SENTINEL_REPORTS; mkdir bin; PATH=$PWD/bin:$PATH; " +
                                          std::string(GetParam().second) + "; exec " + unprivileged + " \"$@\"",
                                      "bash"};
  std::ranges::copy(Command("echo $$; exec tail -f /dev/null"), std::back_inserter(command));
  Process run(command, Reports());
  ASSERT_TRUE(Eventually([&] { return !run.Out().empty(); }));
  // The exporter may have more rights than the job.
  chmod((directory_ / "orders.lock").c_str(), 0644);
  EXPECT_FALSE(Look().value().failed());
  const bool has_lock = std::string_view(GetParam().first) == "OfAnotherUser";
  EXPECT_EQ(seen_->running(), has_lock);
  EXPECT_EQ(run.Err().find("cannot lock") == std::string::npos, has_lock) << run.Err();
  run.Signal(SIGTERM);
  run.Await();
  EXPECT_EQ(Look().value().signal, SIGTERM);
}

INSTANTIATE_TEST_SUITE_P(
    Lock, LockTest,
    testing::Values(std::pair("OfAnotherUser", "chmod 444 orders.lock"), std::pair("Unreadable", "chmod 0 orders.lock"),
                    std::pair("WithoutFlock", "echo 'exit 127' >bin/flock; chmod +x bin/flock"),
                    std::pair("FileSystemWithoutLocks", "echo 'exit 71' >bin/flock; chmod +x bin/flock"),
                    std::pair("HeldByAnotherProcess", "exec 9<orders.lock; flock -s 9"),
                    std::pair("NamedPipe", "rm orders.lock; mkfifo orders.lock")),
    [](const auto& lock) { return lock.param.first; });

TEST_F(ReportTest, ASecondJobReportsNoFailureWhileTheFirstWorks) {
  Process first(Command("echo $$; exec tail -f /dev/null"), Reports());
  ASSERT_TRUE(Eventually([&] { return !first.Out().empty(); }));
  const RunReport active = Look().value();
  EXPECT_EQ(Run("exit 50").code, 50);
  EXPECT_EQ(Look(), active);
  kill(std::stoi(first.Out()), SIGKILL);
  first.Await();
  EXPECT_TRUE(Look().value().failed());
}

TEST_F(ReportTest, ARunThatHangsDoesNotHideALaterSuccess) {
  Process first(Command("echo $$; exec tail -f /dev/null"), Reports());
  ASSERT_TRUE(Eventually([&] { return !first.Out().empty(); }));
  Run("true");
  const double success = Look().value().last_success;
  EXPECT_GT(success, 0);
  kill(std::stoi(first.Out()), SIGKILL);
  first.Await();
  EXPECT_EQ(Look().value().last_success, success);
}

TEST_F(ReportTest, AProcessThatARunHasLeftBehindHidesNoFailure) {
  const int left_behind = std::stoi(Run("tail -f /dev/null >/dev/null 2>&1 & echo $!").output);
  Run("exit 3");
  EXPECT_EQ(Look().value().exit_code, 3);
  kill(left_behind, SIGKILL);
}

TEST_F(ReportTest, AFolderThatCannotBeWrittenStopsNoBackup) {
  const Finished run = RunCommand(Command("echo data"), Deadline::In(20s), {{"SENTINEL_REPORTS", "/nonexistent"}});
  EXPECT_EQ(run.code, 0);
  EXPECT_THAT(run.output, testing::HasSubstr("data\n"));
  EXPECT_THAT(run.output, testing::HasSubstr("cannot write /nonexistent/orders.json"));
}

TEST_F(ReportTest, AFileThatIsNoReportIsNotReplaced) {
  TemporaryDirectory folder;
  const std::string mine = R"({"folder": "/var/lib/sentinel-reports"})";
  for (const char* name : {"orders.json", "orders.lock"}) WriteText(folder / name, mine);
  const Finished run = RunCommand(Command("exit 3"), Deadline::In(20s), {{"SENTINEL_REPORTS", folder / "."}});
  EXPECT_EQ(run.code, 3);
  EXPECT_THAT(run.output, testing::HasSubstr("orders.json is not a report"));
  for (const char* name : {"orders.json", "orders.lock"}) EXPECT_EQ(ReadText(folder / name), mine);
}

TEST_F(ReportTest, NeitherALinkNorAFolderNorAPipeIsReplaced) {
  namespace fs = std::filesystem;
  const std::string report = directory_ / "orders.json";
  const auto expect_kept = [&](fs::file_type type) {
    EXPECT_THAT(Run("true").output, testing::HasSubstr("orders.json is not a report"));
    EXPECT_EQ(fs::symlink_status(report).type(), type);
    EXPECT_TRUE(fs::remove(report));  // It throws if the folder is no longer empty.
  };
  fs::create_symlink("absent", report);
  expect_kept(fs::file_type::symlink);
  fs::create_directory(report);
  expect_kept(fs::file_type::directory);
  ASSERT_EQ(mkfifo(report.c_str(), 0600), 0);
  expect_kept(fs::file_type::fifo);
}

TEST_F(ReportTest, AReportThatACrashHasDamagedIsReplaced) {
  for (const std::string& damaged : {std::string(), std::string(200, '\0')}) {
    WriteText(directory_ / "orders.json", damaged);
    EXPECT_EQ(Run("true").output, "");
    EXPECT_THAT(ReadText(directory_ / "orders.json"), testing::HasSubstr(R"("exit_code":0)"));
  }
}

TEST_F(ReportTest, AnyNameYieldsValidJson) {
  const std::vector<std::pair<std::string, std::string>> names = {
      {"a\"b", "a\"b"}, {"a\\b", "a\\b"}, {"-ä %s", "-ä %s"}, {"a\n\xff\xf4\x90\x80\x80z", "az"}};
  for (const auto& [name, reported] : names) {
    std::vector<std::string> command = Command("true");
    command[1] = name;
    EXPECT_EQ(RunCommand(command, Deadline::In(20s), Reports()).code, 0);
    const auto json = Json::Parse(ReadText(directory_ / (name + ".json")));
    ASSERT_TRUE(json.ok()) << name;
    EXPECT_EQ(json->view()["name"].String(), reported);
  }
}

TEST_F(ReportTest, BrokenDetailsDoNotBreakTheReport) {
  for (const std::string details : {"{\"rows\":", "{\"rows\":07}", "done", "{\"a\":\"\\\"}"}) {
    EXPECT_THAT(Run("printf %s '" + details + "' >$SENTINEL_REPORT_DETAILS").output, testing::HasSubstr("left out"));
    EXPECT_FALSE(Look().value().failed()) << details;
  }
}

TEST_F(ReportTest, AWarningStatusCountsAsSuccess) {
  for (const auto& [status, failed] : {std::pair{1, false}, {3, false}, {2, true}, {13, true}}) {
    std::vector<std::string> command = Command("exit " + std::to_string(status));
    command.insert(command.begin() + 1, {"--warning-status", status == 3 ? "1, 3" : "1,3"});
    EXPECT_EQ(RunCommand(command, Deadline::In(20s), Reports()).code, status);
    EXPECT_EQ(Look().value().failed(), failed) << status;
    EXPECT_EQ(seen_->successes_in_row == 0, failed) << status;
  }
}

TEST(RunReport, TheStartOfAnOldDrillIsNotTheTimeOfItsNewestData) {
  const auto newest_data = [](const std::string& members) {
    return ReadRunReport(R"({"schema":"sentinel-report/1","started_at":1000,"finished_at":1012,"exit_code":0,)"
                         R"("restore":{"seconds":12.2,)" +
                         members + "}}")
        .value()
        .newest_data;
  };
  EXPECT_EQ(newest_data(R"("newest_data_at":1000)"), std::nullopt);
  EXPECT_EQ(newest_data(R"("newest_data_at":1001)"), std::nullopt);
  EXPECT_EQ(newest_data(R"("newest_data_at":999)"), 999);
  EXPECT_EQ(newest_data(R"("newest_data_at":1000.25)"), 1000.25);
  EXPECT_EQ(newest_data(R"("target_at":1000,"newest_data_at":1000)"), 1000);
  EXPECT_EQ(newest_data(R"("newest_data_at":1000,"newest_data_source":"query")"), 1000);
}

TEST(RunReport, ADrillsReasonHasNoEscapeCode) {
  const auto report = ReadRunReport(R"({"schema":"sentinel-report/1","started_at":1,"finished_at":2,"exit_code":1,)"
                                    R"("restore":{"public_reason":"\u001b[31mfailed"}})");
  EXPECT_EQ(report.value().public_reason, " [31mfailed");
}

TEST_F(ReportTest, DetailsMayHaveQuotesAndBackslashes) {
  Run(R"(printf %s '{"public_reason":"no \"\\i\""}' >$SENTINEL_REPORT_DETAILS; exit 1)");
  EXPECT_EQ(Look().value().public_reason, R"(no "\i")");
}

TEST_F(ReportTest, AnInvalidReportIsAnError) {
  for (std::string text : {"", "{}", "[]", "{\"started_at\":\"x\"}", "{\"started_at\":1,\"finished_at\":2}"}) {
    WriteText(directory_ / "orders.json", text);
    EXPECT_FALSE(eye_.Look(Deadline::In(20s)).status.ok()) << text;
  }
}

}  // namespace report_test
