// One real exporter watches many situations, and the real rules evaluate its page.
#include <absl/strings/str_split.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <ctime>
#include <filesystem>
#include <map>

#include "tests/exporters/backup-status/dumps.h"
#include "tests/exporters/backup-status/lab/labs.h"
#include "tests/support/files.h"
#include "tests/support/program.h"
#include "tests/support/sanitizer.h"

using namespace std::chrono_literals;

namespace situations_lab_test {

constexpr double kHours = 3600, kDays = 24 * kHours;

struct Situation {
  std::string name, alerts;  // All that must fire, separated by spaces.
  std::string options;       // besides its place
  double age = 0;            // of the newest run
  int runs = 1;              // one a day
  // What each run writes: names, as strftime knows them, and the command that makes the file of a dump in SQL. Another
  // may follow behind "then": in the folder, with the name of the file as $0, and how many days ago it is as $1.
  std::map<std::string, std::string> files;
};

std::string TimeAs(const std::string& format, double unix_seconds) {
  const std::time_t time = static_cast<std::time_t>(unix_seconds);
  char text[200];
  return {text, std::strftime(text, sizeof text, format.c_str(), std::gmtime(&time))};
}

// Five hours ago, as all that runs each day did.
const double now = Now::Read().unix_seconds, run = now - 5 * kHours;
std::string Daily(double of = run) { return "schedule: {cron: '" + TimeAs("%M %H * * *", of) + "'}"; }

std::vector<Situation> Situations() {
  const std::string gzip = "gzip -c", name = "orders_%Y%m%d_%H%M%S.sql.gz", names = ", files: {names: '" + name + "'}";
  const std::string half = "cat >/dev/null; head -c 5000 " + backup_lab["ZOO"] + "/custom/d.dump | gzip";
  const std::string monthly = "schedule: {cron: '" + TimeAs("%M %H %d * *", now - 52 * kDays) + "'}";
  return {
      {"all_deleted", "BackupNoneLeft", Daily() + names, 5 * kHours, 3, {{name, gzip}}},
      {"weekly_stopped", "BackupMissed", "schedule: {every: 7d}" + names, 60 * kDays, 1, {{name, gzip}}},
      {"monthly_stopped", "BackupMissed", monthly + names, 52 * kDays, 1, {{name, gzip}}},
      {"not_for_us", "BackupUnreadable", Daily() + names, 5 * kHours, 3, {{name, "gzip -c then chmod 0 $0"}}},
      {"one_left_out",
       "BackupDataMayBeLost",
       Daily() + ", files: {names: '*_%Y%m%d.sql.gz'}",
       5 * kHours,
       20,
       {{"orders_%Y%m%d.sql.gz", gzip}, {"customers_%Y%m%d.sql.gz", "gzip -c then [ $1 -ge 15 ] || rm $0"}}},
      {"half_in_gzip",
       "BackupFailed BackupNoneLeft",
       Daily() + ", files: {names: 'o_%F.dump.gz'}",
       5 * kHours,
       1,
       {{"o_%F.dump.gz", half}}},
      {"only_an_error",
       "BackupFailed BackupNoneLeft",
       Daily() + names,
       5 * kHours,
       1,
       {{name, "cat >/dev/null; echo 'pg_dump: error: connection failed' | gzip"}}},
      {"kept_too_short", "BackupRetention", Daily() + names + ", retention: 30d", 5 * kHours, 4, {{name, gzip}}},
      {"only_a_date",
       "",
       Daily() + ", files: {names: 'orders-%Y-%m-%d.sql.gz'}",
       5 * kHours,
       5,
       {{"orders-%Y-%m-%d.sql.gz", gzip}}},
      {"names_in_utc",
       "",
       "time_zone: Asia/Tokyo, schedule: {cron: '" + TimeAs("%M %H * * *", run + 9 * kHours) + "'}" + names,
       5 * kHours,
       5,
       {{name, gzip}}},
      {"two_shops",
       "",
       Daily() + ", files: {names: '*_%F.sql.gz'}",
       5 * kHours,
       5,
       {{"shop1_%F.sql.gz", gzip},
        {"shop2_%F.sql.gz", "{ cat; head -c 300000 /dev/urandom | base64 | sed 's/^/-- /'; } | gzip"}}},
      {"by_pzstd", "", Daily(), 5 * kHours, 1, {{"o.sql.zst", "pzstd -qc"}}},
      {"wide_window", "", Daily(), 5 * kHours, 1, {{"o.sql.zst", "zstd -qc --long=31"}}},
      {"in_pieces", "", Daily(), 5 * kHours, 1, {{"o.sql.gz", "gzip -c then split -b 3000 $0 $0. && rm $0"}}},
      {"a_folder",
       "",
       Daily() + ", files: {names: 'orders_%F'}",
       5 * kHours,
       3,
       {{"orders_%F/toc.dat", "cat then cp " + backup_lab["ZOO"] + "/folder/d/* ."}}},
      {"a_grant_behind",
       "",
       Daily(),
       5 * kHours,
       1,
       {{"o.sql.gz", "{ cat; echo 'GRANT SELECT ON ALL TABLES IN SCHEMA public TO readers;'; } | gzip"}}},
      {"encrypted", "", Daily() + names, 5 * kHours, 3, {{name, "openssl enc -aes-256-cbc -pbkdf2 -pass pass:x"}}},
      {"encrypted_nothing",
       "BackupFailed BackupNoneLeft",
       Daily() + ", files: {min_size: 1kB}",
       5 * kHours,
       1,
       {{"o.sql.enc", "head -c 0 | openssl enc -aes-256-cbc -pbkdf2 -pass pass:x"}}},
      {"weekly", "", "schedule: {every: 7d}" + names, 6 * kDays, 1, {{name, gzip}}},
  };
}

void Make(const Situation& situation, const std::string& folder, const std::string& sql) {
  for (int ago = 0; ago < situation.runs; ++ago) {
    const double time = now - situation.age - ago * kDays;
    for (auto& [name, command] : situation.files) {
      const std::filesystem::path file = folder + "/" + TimeAs(name, time);
      std::filesystem::create_directories(file.parent_path());
      const std::size_t then = command.find(" then ");
      const std::string more = then == command.npos ? ":" : command.substr(then + 6);
      const auto made = RunCommand(
          {"sh", "-c",
           "cd \"$2\" && { " + command.substr(0, then) + "; } <\"$3\" >$0 && { " + more +
               "; } && find . -type f -newer \"$3\" -exec touch -d \"@$4\" {} +",
           file.filename(), std::to_string(ago), file.parent_path(), sql, std::to_string(static_cast<long>(time) + 60)},
          Deadline::In(60s * kSlower));
      ASSERT_EQ(made.code, 0) << situation.name << ": " << made.output;
    }
  }
}

// The page as a test of promtool, in which nothing changes any more, and the alerts that fire after an hour.
std::string RuleTest(const Page& page, const std::vector<Situation>& situations) {
  std::string test =
      "rule_files: [" SOURCE_DIR
      "/alerts/backup-status.yml]\nevaluation_interval: 1m\ntests:\n  - interval: 1m\n    input_series:\n";
  auto add = [&](const std::string& name, Labels labels, double value) {
    labels["job"] = "backup-status";
    labels["instance"] = "exporter";
    std::string series;
    for (auto& [label, is] : labels) series += (series.empty() ? "" : ",") + label + "=\"" + is + "\"";
    char number[40];
    snprintf(number, sizeof number, "%.3f", value);
    test += "      - {series: '" + name + "{" + series + "}', values: '" + number + "x90'}\n";
  };
  add("up", {}, 1);
  for (auto& sample : page.samples)  // the test begins at 0
    if (sample.name.starts_with("backup_") || sample.name == "ha_cause_level_info")
      add(sample.name, sample.labels, sample.value - (sample.name.ends_with("_timestamp_seconds") ? now : 0));
  test +=
      "    promql_expr_test:\n      - expr: count by (alertname, backup) (ALERTS{alertstate=\"firing\"})\n        "
      "eval_time: 80m\n        exp_samples:\n";
  for (auto& situation : situations)
    for (const std::string& alert : std::vector<std::string>(absl::StrSplit(situation.alerts, ' ', absl::SkipEmpty())))
      test += "          - {labels: '{alertname=\"" + alert + "\", backup=\"" + situation.name + "\"}', value: 1}\n";
  return test;
}

TEST(BackupSituationsLab, ExactlyTheExpectedAlertsFire) {
  const TemporaryDirectory directory;
  chmod(directory.path().c_str(), 0755);
  WriteText(directory / "dump.sql", Dump());
  std::filesystem::last_write_time(directory / "dump.sql", std::filesystem::file_time_type::clock::now() - 10s);
  const auto situations = Situations();
  std::string config = "backups:\n";
  for (auto& situation : situations) {
    const std::string folder = directory / situation.name;
    Make(situation, folder, directory / "dump.sql");
    config += "  - {name: " + situation.name + ", " +
              (situation.options.starts_with("time_zone") ? "" : "time_zone: UTC, ") + situation.options +
              ", places: [{name: disk, interval: 1s, directory: " + folder + "}]}\n";
  }
  // Only a user who is not root can be kept from a file.
  std::filesystem::copy_file(EXPORTER, directory / "exporter");
  WriteText(directory / "backup.yml", config);
  const Program exporter(directory / "exporter", "",
                         {.flags = {"--config.file=" + directory / "backup.yml"},
                          .wrapper = geteuid() == 0 ? std::vector<std::string>{"setpriv", "--reuid=65534",
                                                                               "--regid=65534", "--clear-groups"}
                                                    : std::vector<std::string>()});
  auto all_are_read = [&](const Page& p) {
    return std::all_of(situations.begin(), situations.end(), [&](auto& situation) {
      const Labels backup = {{"backup", situation.name}};
      Labels unchecked = backup;
      unchecked["state"] = "unchecked";
      return p.Has("backup_newest_file_state", backup) && p.Is("backup_newest_file_state", unchecked, 0);
    });
  };
  exporter.Await(200 * kSlower, "all are read", all_are_read);
  std::filesystem::remove_all(directory / "all_deleted");
  std::filesystem::create_directory(directory / "all_deleted");
  const Page page = exporter.Await(60 * kSlower, "what was deleted is gone", [&](const Page& p) {
    return p.Is("backup_restorable", {{"backup", "all_deleted"}}, 0);
  });
  WriteText(directory / "test.yml", RuleTest(page, situations));
  const auto promtool = RunCommand({"promtool", "test", "rules", directory / "test.yml"}, Deadline::In(100s * kSlower));
  EXPECT_EQ(promtool.code, 0) << promtool.output;
}

// The window of `zstd --long=31` needs 2 GiB of address space. Sanitizers cannot run with a limited one.
#ifdef SANITIZED
#define TooLittleMemoryIsNotCorruption DISABLED_TooLittleMemoryIsNotCorruption
#endif
TEST(BackupSituationsLab, TooLittleMemoryIsNotCorruption) {
  const TemporaryDirectory directory;
  WriteText(directory / "dump.txt", Dump());
  ASSERT_EQ(
      RunCommand({"sh", "-c", "cd $0 && zstd -qc --long=31 <dump.txt >o.sql.zst", directory.path()}, Deadline::In(60s))
          .code,
      0);
  const Program exporter(
      EXPORTER,
      "backups: [{name: a, files: {settle: 0s}, places: [{name: disk, directory: " + directory.path() + "}]}]",
      {.wrapper = {"prlimit", "--as=1500000000"}});
  exporter.Await(120, "it is not checkable", [](const Page& p) {
    return p.Is("backup_newest_file_state", {{"state", "not_checkable"}}, 1);
  });
}

}  // namespace situations_lab_test
