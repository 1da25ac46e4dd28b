// For every configured place, schedule, copy and archive: if it breaks, hangs or becomes unreadable, an alert fires
// within the time that the manual states. Each kind of backup meets each fault on a simulated clock. Real bytes pass
// through the real content checks and evaluator, and promtool runs the real rules on the resulting series.
#include <gtest/gtest.h>

#include <algorithm>
#include <random>

#include "absl/strings/str_format.h"
#include "absl/strings/str_replace.h"

#include "common/gzip.h"
#include "common/text/strings.h"
#include "exporters/backup-status/eyes/contents.h"
#include "tests/exporters/backup-status/archives.h"
#include "tests/exporters/backup-status/dumps.h"
#include "tests/exporters/backup-status/undiagnosed.h"

namespace alerts_property_test {

// Times are minutes after kMidnight. A run starts every hour at half past and takes one minute.
constexpr int kStep = 4;  // The interval of polls, scrapes and rule evaluations.
constexpr int kFaultAt = 30;
constexpr int kEnd = 112;
constexpr int kRetainedRuns = 6;
constexpr int kFirstRun = kFaultAt - 60 * kRetainedRuns;

// The parts of the stated times.
constexpr int kSettle = 5;
constexpr int kGrace = 15;
constexpr int kMaxLag = 20;
constexpr int kWalMaxAge = 20;
constexpr int kExpiry = 3 * kStep + 1;
constexpr int kFileIsRead = 1 + kSettle + kStep;

enum Needs { kAny, kFiles, kSizedFiles, kOwnStore, kWal, kPgbackrest };
struct Fault {
  std::string name;
  Needs needs;
  std::string alert;
  int within;
};
const std::vector<Fault> kFaults = {{"none", kAny, "", 0},
                                    {"runs_stop", kAny, "BackupMissed", kGrace + 1},
                                    {"run_fails", kAny, "BackupFailed", 1},
                                    {"report_hangs", kAny, "BackupPlaceUnreadable", 2 + 15},
                                    {"report_is_garbage", kAny, "BackupPlaceUnreadable", 15},
                                    {"file_is_empty", kFiles, "BackupFailed", kFileIsRead},
                                    {"file_is_cut", kSizedFiles, "BackupFailed", kFileIsRead},
                                    {"file_is_an_error", kSizedFiles, "BackupFailed", kFileIsRead},
                                    {"file_is_unreadable", kFiles, "BackupUnreadable", kFileIsRead + 15},
                                    {"all_deleted", kOwnStore, "BackupNoneLeft", kStep + 1},
                                    {"old_deleted", kOwnStore, "BackupRetention", kStep + 60},
                                    {"disk_is_full", kFiles, "BackupDiskRoom", kStep + 15},
                                    {"disk_hangs", kFiles, "BackupPlaceUnreadable", kExpiry + 15},
                                    {"disk_is_denied", kFiles, "BackupPlaceUnreadable", kStep + 15},
                                    {"copy_hangs", kFiles, "BackupPlaceUnreadable", kExpiry + 15},
                                    {"copy_is_denied", kFiles, "BackupPlaceUnreadable", kStep + 15},
                                    {"copy_stops", kFiles, "BackupCopiesLate", 1 + kMaxLag + 5},
                                    {"copy_is_cut", kFiles, "BackupCopiesLate", 1 + kMaxLag + 5},
                                    {"wal_hangs", kWal, "BackupPlaceUnreadable", kExpiry + 15},
                                    {"wal_is_denied", kWal, "BackupPlaceUnreadable", kStep + 15},
                                    {"wal_server_is_denied", kWal, "BackupPlaceUnreadable", kStep + 15},
                                    {"wal_stops", kWal, "BackupWalOld", kWalMaxAge + 2},
                                    {"wal_has_gap", kWal, "BackupWalGap", kStep + 5},
                                    {"wal_start_deleted", kWal, "BackupWalGap|BackupNoneLeft", kStep + 5},
                                    {"pgbackrest_hangs", kPgbackrest, "BackupPlaceUnreadable", kExpiry + 15},
                                    {"pgbackrest_is_denied", kPgbackrest, "BackupPlaceUnreadable", kStep + 15}};

// A segment is archived every minute.
std::uint64_t SegmentAt(int minute) { return 1000 + static_cast<std::uint64_t>(minute); }
std::string SegmentName(int minute) { return WalName(1, SegmentAt(minute), 16 << 20); }
double Unix(int minute) { return kMidnight + 60.0 * minute; }

struct Kind {
  std::string name;
  std::string ending;  // Empty if there are no files.
  std::string bytes;
  bool has_wal = false;

  bool Has(Needs needs) const {
    const bool has_files = !ending.empty();
    const bool is_pgbackrest = name == "pgbackrest";
    return needs == kAny || (needs == kFiles && has_files) || (needs == kSizedFiles && has_files && name != "barman") ||
           (needs == kOwnStore && (has_files || is_pgbackrest)) || (needs == kWal && has_wal) ||
           (needs == kPgbackrest && is_pgbackrest);
  }
};

std::vector<Kind> Kinds() {
  const std::string photo = "\xFF\xD8\xFF" + Gzip(Dump());
  return {{"sql", ".sql.gz", Gzip(Dump())},
          {"custom", ".dump", SourceText("tests/exporters/backup-status/fixtures/dumps/custom.dump")},
          {"tar", ".tgz", Gzip(Tarred({{"dump.sql", Dump()}, {"photo.jpg", photo}}))},
          {"volume", ".tar", Tarred({{"photo.jpg", photo}})},
          {"zip", ".zip", Zipped({{"dump.sql", Dump()}})},
          {"export", ".zip", Zipped({{"photo.jpg", photo}})},
          {"rdb", ".rdb", Rdb()},
          {"encrypted", ".dump.age", Encrypted(9000)},
          {"mysql", ".sql", "-- MySQL dump 10.13\n" + std::string(9000, ';')},
          {"base", "/base.tar", Tarred({{"backup_label", "START WAL LOCATION: 0/0 (file )\n"}}), true},
          {"barman", "/backup.info", "systemid=7\nstatus=DONE\n", true},
          {"pgbackrest", "", "", true},
          {"reports", "", ""}};
}

// The simulations meet the same few files thousands of times.
Finding Checked(const std::string& name, const std::string& bytes) {
  static std::map<std::pair<std::string, std::string>, Finding> findings;
  const auto [entry, is_new] = findings.try_emplace({name, bytes});
  if (!is_new) return entry->second;
  ContentsCheck check(name, Contents::kNamed);
  check.Add(bytes);
  return entry->second = check.Finish();
}

class Simulation {
 public:
  Simulation(const Kind& kind, const Fault& fault, std::mt19937& random)
      : kind_(kind), fault_(fault), restarts_at_(random() % 2 == 0 ? 4 * kStep : kEnd + 1), w_(Config(random)) {}
  std::string name() const { return kind_.name + "-" + fault_.name; }

  // Returns the alert and grade of the status at the end. `order` shuffles the polls of each step.
  std::pair<std::string, Grade> SettledVerdict(int restarts_at, bool keeps_state, std::mt19937& order) {
    restarts_at_ = restarts_at;
    keeps_state_ = keeps_state;
    for (int minute = 0; minute <= kEnd; minute += kStep) {
      std::shuffle(polls_.begin(), polls_.end(), order);
      Advance(minute);
      // After a restart, a source that hangs is unknown until its first poll has timed out.
      const bool awaits_first_poll = minute >= restarts_at && minute <= restarts_at + kExpiry;
      if (awaits_first_poll) continue;
      const auto [card, page] = CardAndPageOf(w_.backup, HourNow(hour()));
      EXPECT_EQ(GradeWithoutCause(card, page), "") << "minute " << minute;
    }
    const ReportCard card = w_.Card(hour());
    return {card.runbook, card.grade};
  }

  Page Scrape(int minute) {
    Advance(minute);
    return w_.Show(hour());
  }

 private:
  void Advance(int minute) {
    minute_ = minute;
    if (minute == restarts_at_) {
      const std::string state = w_.backup.Save(HourNow(hour()));
      w_.backup = Backup(w_.backup.options());
      EXPECT_TRUE(!keeps_state_ || w_.backup.Restore(state, HourNow(hour())).ok());
      w_.Post(hour(), ReportLook{});  // ReportEye begins with this.
    }
    for (const auto poll : polls_) (this->*poll)();
  }

  std::string Config(std::mt19937& random) const {
    auto source = [&](const std::string& name) {
      return absl::StrFormat("interval: %dm, ", kStep) +
             (random() % 2 == 0 ? "directory: /" + name : "s3: {url: 'https://s3.example.org', bucket: " + name + "}");
    };
    std::string text = "backups: [{name: " + name() + ", time_zone: UTC, retention: 5h, schedule: {" +
                       (random() % 2 == 0 ? "cron: '30 * * * *'" : "every: 1h") + "}";
    if (kind_.Has(kFiles))
      text += absl::StrFormat(", files: {names: 'a_%%s%s'}, places: [{name: disk, %s}, {name: copy, max_lag: %dm, %s}]",
                              kind_.ending, source("disk"), kMaxLag, source("copy"));
    if (kind_.Has(kWal)) text += absl::StrFormat(", wal: {%s, grace: 0s, max_age: %dm}", source("wal"), kWalMaxAge);
    if (kind_.Has(kPgbackrest)) text += absl::StrFormat(", pgbackrest: {stanza: a, interval: %dm}", kStep);
    return text + "}]";
  }
  double hour() const { return minute_ / 60.0; }
  bool Is(const std::string& fault) const { return fault_.name == fault && minute_ >= kFaultAt; }
  bool Affects(const std::string& fault, int run) const { return Is(fault) && run >= kFaultAt; }

  // The starts of the runs that have left a backup.
  std::vector<int> Runs() const {
    std::vector<int> runs;
    for (int run = kFirstRun; run + 1 <= minute_; run += 60)
      if (!Affects("runs_stop", run) && !Affects("run_fails", run) && !(Is("old_deleted") && run < kFaultAt - 60))
        runs.push_back(run);
    return runs;
  }
  std::string BytesOf(int run) const {
    if (Affects("file_is_empty", run)) return "";
    if (Affects("file_is_an_error", run)) return "pg_dump: error: connection to server failed\n";
    return Affects("file_is_cut", run) ? kind_.bytes.substr(0, kind_.bytes.size() / 11) : kind_.bytes;
  }

  void PollReport() {
    if (Is("report_hangs")) return;
    if (Is("report_is_garbage")) return w_.Post(hour(), ReportLook{absl::DataLossError("not JSON")});
    const int run = Is("run_fails") ? kFaultAt : Runs().back();
    w_.Run(hour(), {.started = Unix(run),
                    .finished = Unix(run + 1),
                    .exit_code = Is("run_fails"),
                    .last_success = Unix(Runs().back() + 1)});
  }

  void Poll(const std::string& place, const std::vector<BackupFile>& files) {
    if (Is(place + "_hangs")) return;
    if (Is(place + "_is_denied")) return w_.Fail(hour(), place, absl::PermissionDeniedError("denied"));
    auto listing = std::make_shared<Listing>();
    if (!Is("all_deleted")) listing->files = files;
    listing->space = {Is(place + "_is_full") ? 0 : 1e9, 1e9};
    w_.Post(hour(), PlaceLook{place, absl::OkStatus(), listing});
  }

  void PollPlaces() {
    if (!kind_.Has(kFiles)) return;
    std::vector<BackupFile> files;
    std::vector<BackupFile> copies;
    for (int run : Runs()) {
      const std::string name = absl::StrFormat("a_%.0f%s", Unix(run), kind_.ending);
      files.push_back({name, static_cast<std::int64_t>(BytesOf(run).size()), Unix(run + 1), Unix(run), "v1"});
      if (!Affects("copy_stops", run)) copies.push_back(files.back());
      if (Affects("copy_is_cut", run)) copies.back().bytes /= 2;
    }
    Poll("disk", files);
    Poll("copy", copies);
    while (const auto file = w_.backup.NextToRead(HourNow(hour()))) {
      const int run = static_cast<int>((file->start - kMidnight) / 60);
      Finding finding = Affects("file_is_unreadable", run) ? Finding{FileState::kUnreadable}
                                                           : Checked("a" + kind_.ending, BytesOf(run));
      // Each run has new data, and Barman's is not simulated.
      if (finding.data_time) finding.data_time = Unix(run);
      if (kind_.name == "barman" && finding.state == FileState::kNotCheckable && BytesOf(run) == kind_.bytes)
        finding.state = FileState::kValid;
      finding.etags = {{0, "v1"}};
      if (kind_.has_wal) finding.first_wal = SegmentName(run);
      w_.Post(hour(), ContentsLook{*file, finding});
    }
  }

  void PollWal() {
    if (!kind_.Has(kWal) || Is("wal_hangs")) return;
    if (Is("wal_is_denied")) return w_.Post(hour(), WalLook{absl::PermissionDeniedError("denied"), nullptr});
    auto archive = std::make_shared<WalArchive>();
    const int first = Is("wal_start_deleted") ? kFaultAt + 1 : kFirstRun;
    const int last = Is("wal_stops") ? kFaultAt : minute_;
    for (int minute = first; minute <= last; ++minute)
      if (!Is("wal_has_gap") || minute != kFaultAt + 1) archive->segments[1][SegmentAt(minute)] = Unix(minute) - 1;
    const absl::Status server = Is("wal_server_is_denied") ? absl::UnknownError("no login") : absl::OkStatus();
    w_.Post(hour(), WalLook{absl::OkStatus(), archive, server});
  }

  void PollPgbackrest() {
    if (!kind_.Has(kPgbackrest) || Is("pgbackrest_hangs")) return;
    PgbackrestInfo info;
    if (Is("pgbackrest_is_denied")) info.status = absl::PermissionDeniedError("denied");
    for (int run : info.status.ok() && !Is("all_deleted") ? Runs() : std::vector<int>())
      info.backups.push_back(
          {.start = Unix(run), .stop = Unix(run + 1), .first_wal = SegmentName(run), .last_wal = SegmentName(run)});
    w_.Pgbackrest(hour(), info);
  }

  const Kind& kind_;
  const Fault& fault_;
  std::vector<void (Simulation::*)()> polls_ = {&Simulation::PollReport, &Simulation::PollWal, &Simulation::PollPlaces,
                                                &Simulation::PollPgbackrest};
  int restarts_at_;
  bool keeps_state_ = true;
  int minute_ = 0;
  Watched w_;
};

// Returns the scrapes as input series for promtool, whose clock starts at 0.
std::string InputSeries(Simulation& simulation) {
  std::map<std::string, std::vector<std::string>> series;
  for (int minute = 0; minute <= kEnd; minute += kStep) {
    const auto step = static_cast<std::size_t>(minute / kStep);
    for (const Sample& sample : simulation.Scrape(minute).samples) {
      if (!sample.name.starts_with("backup_") && sample.name != "ha_cause_level_info") continue;
      std::string key = sample.name + "{job=\"backup-status\",instance=\"a\"";
      for (auto& [label, value] : sample.labels)
        key += "," + label + "=\"" + absl::StrReplaceAll(value, {{"'", "''"}}) + "\"";
      std::vector<std::string>& values = series.try_emplace(key + "}", kEnd / kStep + 1, "stale").first->second;
      values[step] =
          absl::StrFormat("%.0f", sample.value - (sample.name.ends_with("_timestamp_seconds") ? kMidnight : 0));
    }
  }
  std::string text;
  for (auto& [key, values] : series) text += "      - {series: '" + key + "', values: '" + Join(values, " ") + "'}\n";
  return text;
}

std::string Expectation(const std::string& query, int minute, const std::string& samples) {
  return absl::StrFormat("      - {expr: '%s', eval_time: %dm, exp_samples: [%s]}\n", query, minute, samples);
}

TEST(BackupAlerts, EveryFaultOfEveryKindOfBackupFiresInTime) {
  if (RunCommand({"promtool", "--version"}, Deadline::In(std::chrono::minutes(1))).code != 0)
    GTEST_SKIP() << "needs promtool";
  std::mt19937 random(37);
  std::string series = "      - {series: 'up{job=\"backup-status\",instance=\"a\"}', values: '1x99'}\n";
  std::string expectations =
      Expectation("count by (alertname, backup) (ALERTS{alertstate=\"firing\"})", kFaultAt - kFaultAt % kStep, "");
  int cases = 0;
  for (const Kind& kind : Kinds())
    for (const Fault& fault : kFaults) {
      if (!kind.Has(fault.needs)) continue;
      Simulation simulation(kind, fault, random);
      series += InputSeries(simulation);
      ++cases;
      const std::string firing = "ALERTS{alertstate=\"firing\",backup=\"" + simulation.name() + "\"";
      // The scrape and the rule evaluation may each add one step.
      const int deadline = (kFaultAt + fault.within) / kStep * kStep + 2 * kStep;
      ASSERT_LE(deadline, kEnd);
      expectations += fault.alert.empty() ? Expectation("count_over_time(" + firing + "}[2h])", kEnd, "")
                                          : Expectation("group(" + firing + ",alertname=~\"" + fault.alert + "\"})",
                                                        deadline, "{labels: '{}', value: 1}");
    }
  EXPECT_GT(cases, 200);
  // The status and the alerts agree: each alert has a cause that declares it, and each backup with a cause has an
  // alert.
  // An alert keeps firing for a step after its cause has ended.
  auto causes = [](const std::string& query) {
    return "label_replace(label_replace(" + query +
           R"x(, "backup", "$1", "scope", "(.+)"), "alertname", "$1", "cause_alert", "(.+)"))x";
  };
  const std::string without_cause = R"(ALERTS{backup!="",alertstate="firing"} unless on (backup, alertname) )" +
                                    causes(absl::StrFormat("last_over_time(ha_cause_level_info[%dm])", kStep + 1));
  const std::string without_alert = causes("ha_cause_level_info") + " unless on (backup) ALERTS";
  for (int minute = 0; minute <= kEnd; minute += kStep)
    expectations += Expectation(without_cause, minute, "") + Expectation(without_alert, minute, "");
  const TemporaryDirectory directory;
  WriteText(
      directory / "test.yml",
      absl::StrFormat("rule_files: [%s]\nevaluation_interval: %dm\ntests:\n  - interval: %dm\n    input_series:\n%s"
                      "    promql_expr_test:\n%s",
                      SOURCE_DIR "/alerts/backup-status.yml", kStep, kStep, series, expectations));
  // With Go's defaults, promtool spends much of its time collecting garbage. It evaluates one rule at a time.
  const Finished promtool = RunCommand({"promtool", "test", "rules", directory / "test.yml"},
                                       Deadline::In(std::chrono::minutes(10)), {{"GOGC", "500"}, {"GOMAXPROCS", "1"}});
  EXPECT_EQ(promtool.code, 0) << promtool.output;
  std::cout << cases << " cases\n";
}

TEST(BackupMemory, NeitherARestartNorTheOrderOfPollsChangesTheVerdict) {
  std::mt19937 random(68);
  for (const Kind& kind : Kinds())
    for (const Fault& fault : kFaults) {
      if (!kind.Has(fault.needs)) continue;
      const auto seed = random();
      auto verdict = [&](int restarts_at, bool keeps_state) {
        std::mt19937 same_configuration(seed);
        return Simulation(kind, fault, same_configuration).SettledVerdict(restarts_at, keeps_state, random);
      };
      const int restart = kStep * static_cast<int>(random() % ((kEnd - kExpiry) / kStep));
      SCOPED_TRACE(absl::StrFormat("%s, %s, restart in minute %d", kind.name, fault.name, restart));
      const auto expected = verdict(kEnd + 1, true);
      EXPECT_TRUE(!expected.first.empty() || expected.second == Grade::kGood) << "not ok, but without an alert";
      EXPECT_EQ(verdict(restart, true), expected);
      EXPECT_EQ(verdict(restart, false).first.empty(), expected.first.empty());
    }
}

}  // namespace alerts_property_test
