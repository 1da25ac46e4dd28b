// A failed job is reported, but nothing that it or a tool has printed.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <filesystem>

#include "tests/exporters/backup-status/lab/labs.h"
#include "tests/support/files.h"
#include "tests/support/program.h"
#include "tests/support/sanitizer.h"
#include "tests/support/wait.h"

using namespace std::chrono_literals;

namespace job_output_lab_test {

namespace fs = std::filesystem;
using testing::HasSubstr;
using testing::Not;

std::string StatusOf(const Program& exporter) {
  const std::string address = "127.0.0.1:" + std::to_string(exporter.port());
  return RunCommand({SENTINELCTL, "status", "--exporter", address}, Deadline::In(60s * kSlower)).output;
}

std::string StateOf(const Program& exporter, const std::string& backup) {
  const std::string path = exporter.state_directory() + "/backup-status-exporter-" + backup + ".json";
  return fs::exists(path) ? ReadText(path) : "";
}

void ExpectNoSecret(const Program& exporter) {
  for (const char* path : {"/", "/metrics", "/report", "/service"}) {
    const Page page = Fetch(exporter.port(), path, Deadline::In(20s));
    EXPECT_EQ(page.code, 200) << path;
    EXPECT_THAT(page.body, Not(HasSubstr("hush"))) << path;
  }
  EXPECT_THAT(StatusOf(exporter) + exporter.Log(), Not(HasSubstr("hush")));
  for (const auto& file : fs::directory_iterator(exporter.state_directory()))
    EXPECT_THAT(ReadText(file.path()), Not(HasSubstr("hush"))) << file;
}

TEST(JobOutputLab, AnEmptyDumpDoesNotHideTheJobsFailure) {
  const std::string folder = backup_lab.directory() + "/failing";
  fs::create_directories(folder + "/dumps");
  for (const std::string& each : {folder, folder + "/dumps"}) fs::permissions(each, fs::perms::all);
  const Program exporter(EXPORTER,
                         "reports: " + folder + "\nbackups: [{name: orders, places: [{name: disk, directory: " +
                             folder + "/dumps, interval: 1s}]}]",
                         {.keeps_state = true});
  const std::string job = "bash -x -o pipefail -c 'PGPASSWORD=hush pg_dump hush | gzip >dumps/orders.sql.gz'";
  const std::string wrapped = "SENTINEL_REPORTS=. " SOURCE_DIR "/packaging/sentinel-backup-run orders -- " + job;
  EXPECT_THAT(backup_lab.Run("backup", "run", {"cd " + folder + "; ! " + wrapped + " 2>&1"}).output, HasSubstr("hush"));
  const Page page = exporter.Await(30 * kSlower, "the file is empty", [](const Page& p) {
    return p.Is("backup_newest_file_state", {{"state", "empty"}}, 1) && p.Is("backup_last_run_exit_code", {}, 1);
  });
  const std::string words = page.All("ha_cause_level_info", {{"cause", "run_failed"}}).at(0).labels.at("is");
  EXPECT_THAT(words, HasSubstr("exit status 1 at "));
  EXPECT_THAT(StatusOf(exporter), HasSubstr(words.substr(1)));  // It begins a sentence there.
  EXPECT_THAT(ReadText(folder + "/orders.json"), Not(HasSubstr("hush")));
  ExpectNoSecret(exporter);
  fs::remove_all(folder);
}

TEST(JobOutputLab, NeitherOldReportsNorFilesNorToolsAreQuoted) {
  const TemporaryDirectory folder;
  const std::string failure = R"({"schema":"sentinel-report/1","started_at":1700000000,"finished_at":1700000009,)"
                              R"("exit_code":3,"message":"hush","restore":{"error":"hush")";
  WriteText(folder / "old.json", failure + R"(,"public_reason":"hush"}})");
  WriteText(folder / "old-drill.json", failure + "}}");
  WriteText(folder / "drill.json", failure + R"(,"public_reason":"the WAL has a gap"}})");
  fs::create_directory(folder / "dumps");
  WriteText(folder / "dumps/a.sql", "pg_dump: error: invalid URI postgres:hush\n");
  WriteText(folder / "dumps/b.sql", "7\thush\n");
  WriteText(folder / "pgbackrest.conf", "[global]\nrepo1-cipher-pass hush\n");
  const std::string config =
      "reports: " + folder.path() + "\ndrills: [{name: drill}, {name: old-drill}]\nbackups:\n- {name: old}\n" +
      "- {name: files, files: {settle: 0s}, places: [{name: disk, directory: " + folder / "dumps" + "}]}\n" +
      "- {name: tool, pgbackrest: {stanza: a, command: [pgbackrest, --config=" + folder / "pgbackrest.conf" + "]}}\n";
  Program exporter(EXPORTER, config, {.keeps_state = true});
  const auto await_failures = [&] {
    return exporter.Await(30 * kSlower, "all have failed", [](const Page& p) {
      return p.Is("backup_last_run_exit_code", {{"backup", "old"}}, 3) && p.All("backup_drill_success").size() == 2 &&
             p.Is("backup_last_run_success", {{"backup", "files"}}, 0) &&
             p.Is("backup_pgbackrest_state", {{"state", "failed"}}, 1);
    });
  };
  const std::string words = "the job ended with exit status 3 at 2023-11-14 22:13:29 UTC; see the job's own log";
  EXPECT_EQ(await_failures().All("ha_cause_level_info", {{"is", words}}).size(), 3u);
  EXPECT_THAT(Fetch(exporter.port(), "/", Deadline::In(20s)).body, HasSubstr("the WAL has a gap"));
  ExpectNoSecret(exporter);
  WriteText(folder / "config.yml", config);
  const Finished check = RunCommand({EXPORTER, "--config.file=" + folder / "config.yml", "--check-config=connect"},
                                    Deadline::In(60s * kSlower));
  EXPECT_THAT(check.output, testing::AllOf(HasSubstr("pgbackrest: exited with status"), Not(HasSubstr("hush"))));

  exporter.Terminate();
  const std::string state = StateOf(exporter, "old");
  WriteText(exporter.state_directory() + "/backup-status-exporter-old.json",
            std::string(state).insert(state.find("\"exit_code\""), R"("message":"hush",)"));
  exporter.Start();
  await_failures();
  EXPECT_TRUE(Eventually([&] { return StateOf(exporter, "old") == state; })) << StateOf(exporter, "old");
  ExpectNoSecret(exporter);
}

}  // namespace job_output_lab_test
