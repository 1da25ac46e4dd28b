// A loss of data shows whatever else changes in the job, and lasts until it is repaired or accepted.
#include <gmock/gmock.h>

#include <regex>

#include "exporters/backup-status/eyes/contents.h"
#include "exporters/backup-status/listed_file.h"
#include "tests/exporters/backup-status/archives.h"
#include "tests/exporters/backup-status/dumps.h"
#include "tests/exporters/backup-status/replay.h"
#include "tests/support/files.h"

namespace lost_data_test {

constexpr char kPage[] = "BackupFailed";
constexpr char kTicket[] = "BackupDataMayBeLost";
constexpr char kDaily[] = "schedule: {every: 1d}, ";
constexpr std::int64_t kFull = 1'000'000;
constexpr double kSecond = 1.0 / 3600;

struct Written {
  std::string name;  // An @ stands for the time, and a # for a part that is new each time.
  std::int64_t data_bytes = kFull;
  std::int64_t schema_bytes = 1000;
  int compression = 5;
  FileState state = FileState::kValid;
  FindingKind kind = FindingKind::kOther;
};
using Files = std::vector<Written>;

class Job {
 public:
  explicit Job(const std::string& keys = kDaily) : w(Config(keys)) {}
  static std::string Config(const std::string& keys) {
    return "backups: [{name: a, time_zone: UTC, " + keys +
           "files: {names: '**'}, places: [{name: disk, directory: /b}]}]";
  }

  void Write(const Files& run) {
    for (const Written& written : run) {
      hour += 2 * kSecond;
      const double end = std::round(HourNow(hour).unix_seconds);
      std::string name = written.name;
      name.replace(name.find('@'), 1, std::to_string(std::llround(end)));
      if (const auto at = name.find('#'); at != name.npos) name.replace(at, 1, "e" + std::to_string(findings_.size()));
      const std::int64_t bytes = written.data_bytes + written.schema_bytes;
      files.push_back(ListedFile(name, bytes / written.compression, end, name, {}));
      findings_[name] = {.state = written.state, .contents_bytes = files.back().bytes};
      if (written.state == FileState::kValid)
        findings_[name] = {.state = written.state,
                           .contents_bytes = bytes,
                           .data_bytes = written.data_bytes,
                           .has_no_data = written.data_bytes == 0};
      findings_[name].kind = written.kind;
    }
  }

  // Returns the alert after that time, which must be the same after a restart.
  std::string After(double hours) {
    hour += hours;
    const std::string alert = Poll();
    const std::string state = w.backup.Save(HourNow(hour));
    w.backup = Backup(w.backup.options());
    EXPECT_TRUE(w.backup.Restore(state, HourNow(hour)).ok());
    EXPECT_EQ(Poll(), alert);
    return alert;
  }

  std::string Nights(int count, const Files& run, double hours_after = 0.1) {
    std::string alert;
    for (int night = 0; night < count; ++night) {
      hour = 24 * (std::floor(hour / 24) + 1);
      Write(run);
      alert = After(hours_after);
    }
    return alert;
  }

  void AcceptUntil(double until_hour) {
    BackupOptions options = w.backup.options();
    options.files.sizes_accepted_until = HourNow(until_hour).unix_seconds;
    w.backup.Configure(options);
  }
  void Set(const std::string& key) { w.backup.Configure(OptionsFrom(Config(kDaily + key + ", "))); }
  // Returns the part of the status page that the group in `pattern` matches.
  std::string Printed(const std::string& pattern) const {
    for (const auto& [heading, text] : w.Card(hour).rows)
      if (std::smatch match; std::regex_search(text, match, std::regex(pattern))) return match[1];
    return "not printed";
  }
  std::string PrintedAcceptance() const { return Printed("`(accept_sizes_until: .*)`"); }
  std::string PrintedTransient() const { return Printed("(transient: \".*\")"); }
  std::string Missing() const {
    const auto causes = w.Show(hour).All("ha_cause_info", {{"cause", "not_dumped"}});
    return causes.empty() ? "" : causes.at(0).labels.at("is");
  }
  std::optional<double> LastSuccess() const { return w.Show(hour).Get("backup_last_success_timestamp_seconds"); }

  void Delete(const std::string& part_of_name) {
    std::erase_if(files, [&](const BackupFile& file) { return file.name.find(part_of_name) != std::string::npos; });
  }
  void LoseState() { w.backup = Backup(w.backup.options()); }
  std::optional<double> Metric(const std::string& name) const { return w.Show(hour).Get(name); }

  Watched w;
  std::vector<BackupFile> files;
  std::vector<BackupFile> copies;  // In the place "vault", if that is configured.
  double hour = 0;

 private:
  std::string Poll() {
    w.Post(hour, ReportLook{});
    w.List(hour, "disk", files);
    w.List(hour, "vault", copies);
    while (const auto file = w.backup.NextToRead(HourNow(hour)))
      w.Post(hour, ContentsLook{*file, findings_.at(file->name)});
    return w.Card(hour).runbook;
  }

  std::map<std::string, Finding> findings_;
};

TEST(LostData, ShowsAtOnceUnderANewFormatOrAChangingName) {
  for (const char* schedule : {kDaily, ""})
    for (const auto& [before, after] : {std::pair("shop_@.sql.gz", "shop_@.sql.zst"),
                                        {"shop_@.sql.gz", "shop-@.dump"},
                                        {"shop_@.sql", "daily/shop_@.zip"},
                                        {"shop_@-#.sql", "shop_@-#.dump"},
                                        {"shop_@-#.sql", "shop_@-cdfa.sql"}})
      for (const std::int64_t bytes : {kFull, std::int64_t{0}}) {
        SCOPED_TRACE(std::string(schedule) + after);
        Job job(schedule);
        const Written other{"wiki_@-#.sql", kFull / 50};
        ASSERT_EQ(job.Nights(5, {{.name = before, .compression = 1}, other}), "");
        EXPECT_EQ(job.Nights(1, {{.name = after, .data_bytes = bytes, .compression = 30}, other}, 15 * kSecond),
                  bytes ? "" : kPage);
        EXPECT_EQ(job.After(3), bytes ? "" : kPage);
        job.Write({{after}});
        EXPECT_EQ(job.After(15 * kSecond), "");
      }
}

TEST(MissingDatabase, IsNotHiddenByANewName) {
  struct Change {
    Files before, after;
    std::string missing;
  };
  const Written orders{"orders_@.sql"};
  for (const auto& [before, after, missing] : std::vector<Change>{
           {{{"tenant1_@.sql"}, {"tenant2_@.sql"}}, {{"tenant1_@.sql"}, {"tenant3_@.sql"}}, "tenant2 is"},
           {{{"tenant1_@-#.sql"}, {"tenant2_@-#.sql"}}, {{"tenant1_@-#.sql"}, {"tenant3_@-#.sql"}}, "tenant2 is"},
           {{{"t_1_@-#.sql"}, {"t_2_@-#.sql"}}, {{"t_3_@-#.sql"}, {"t_1_@-#.sql"}}, "t_2 is"},
           {{orders}, {{"staging_@.sql"}}, "orders is"},
           {{orders, {"preview17_@.sql"}}, {orders, {"preview18_@.sql", 0}}, "preview17 is"},
           {{{"all_@.sql"}}, {{"globals_@.sql", 0}, orders}, "all is"},
           {{{"old_shop_@.sql"}, {"old_wiki_@.sql"}},
            {{"new_wiki_@.sql"}, {"new_shop_@.sql"}},
            "old_shop and old_wiki are"}}) {
    SCOPED_TRACE(missing);
    Job job;
    ASSERT_EQ(job.Nights(4, before), "");
    EXPECT_EQ(job.Nights(1, after), "");
    EXPECT_EQ(job.After(2), kTicket);
    EXPECT_EQ(job.Missing(), missing + " no longer dumped");
    EXPECT_EQ(job.Nights(4, after), kTicket);
    job.Set(job.PrintedAcceptance());
    EXPECT_EQ(job.After(0), "");
  }
}

class DroppedPreview : public testing::Test {
 protected:
  void SetUp() override {
    job_.Nights(4, {orders_});
    job_.Nights(2, {orders_, preview_});
    ASSERT_EQ(job_.Nights(1, {orders_}, 2), kTicket);
  }
  const Written orders_{"daily/db_orders_@.sql.gz"}, preview_{"daily/db_preview17_@.sql.gz"};
  Job job_;
};

TEST_F(DroppedPreview, LeavesTheOtherDumpsGood) {
  const Page page = job_.w.Show(job_.hour);
  EXPECT_TRUE(page.Is("backup_last_run_success", {}, 1));
  EXPECT_TRUE(page.Is("backup_newest_file_state", {{"state", "valid"}}, 1));
  EXPECT_EQ(page.Get("backup_recovery_point_timestamp_seconds"), job_.files.back().start);
  EXPECT_EQ(job_.LastSuccess(), job_.files.back().modified);
}

TEST_F(DroppedPreview, OutlastsItsFilesUntilItIsDumpedAgain) {
  job_.files.clear();
  EXPECT_EQ(job_.Nights(10, {orders_}), kTicket);
  EXPECT_EQ(job_.Nights(1, {orders_, preview_}), "");
}

TEST_F(DroppedPreview, DoesNotPageWhileItsNextDumpIsWritten) {
  job_.Write({preview_});
  EXPECT_EQ(job_.After(5 * kSecond), "");
  job_.files.pop_back();
  job_.Nights(2, {orders_});
  job_.Write({preview_});
  EXPECT_EQ(job_.After(5 * kSecond), kTicket);
  EXPECT_EQ(job_.After(0.1), "");
}

TEST_F(DroppedPreview, StaysAcceptedWithoutTheKeyButCoversNoLaterLoss) {
  const Written wiki{"daily/db_wiki_@.sql.gz"};
  job_.Set(job_.PrintedAcceptance());
  EXPECT_EQ(job_.Nights(3, {orders_, wiki}), "");
  EXPECT_EQ(job_.Nights(1, {orders_}, 2), kTicket);
  job_.Set("retention: 7d");
  EXPECT_EQ(job_.After(0), kTicket);
  EXPECT_EQ(job_.Missing(), "db_wiki is no longer dumped");
}

TEST_F(DroppedPreview, CannotBeAcceptedInAdvance) {
  job_.AcceptUntil(job_.hour + 50);
  EXPECT_EQ(job_.After(0), kTicket);
  job_.Nights(3, {preview_}, 2);
  EXPECT_EQ(job_.Missing(), "db_orders is no longer dumped");
}

TEST_F(DroppedPreview, EndsOnceItIsTransient) {
  job_.Set("transient: 'preview*'");
  EXPECT_EQ(job_.After(0), "");
  job_.Nights(3, {orders_, {"daily/db_preview18_@.sql.gz"}});
  EXPECT_EQ(job_.Nights(2, {orders_}), "");
  EXPECT_THAT(job_.w.Card(job_.hour).rows, testing::IsEmpty());
}

TEST_F(DroppedPreview, DoesNotExcuseAJobThatStopsOrBreaks) {
  EXPECT_EQ(job_.After(24), "BackupMissed");
  EXPECT_EQ(job_.Missing(), "db_preview17 is no longer dumped");
  EXPECT_EQ(job_.Nights(1, {{.name = orders_.name, .state = FileState::kTruncated}}), kPage);
}

TEST(MissingDatabase, IsNotReportedBesideItsOwnPage) {
  for (const Written& wiki : {Written{"wiki_@.sql", 0}, {.name = "wiki_@.sql", .state = FileState::kTruncated}}) {
    Job job;
    job.Nights(4, {{"shop_@.sql"}, {wiki.name}});
    EXPECT_EQ(job.Nights(3, {{"shop_@.sql"}, wiki}, 2), kPage);
    EXPECT_EQ(job.Missing(), "");
  }
}

TEST(Transient, AQueueMayBeEmptyButNotBroken) {
  Job job;
  const Written orders{"orders_@.sql"}, full{"jobs_@.sql", 33'000}, empty{full.name, 0};
  job.Nights(4, {orders, full});
  ASSERT_EQ(job.Nights(1, {orders, empty}), kPage);
  job.Set("transient: jobs");
  EXPECT_EQ(job.After(0), "");
  for (const Written& jobs : {full, full, full, empty}) EXPECT_EQ(job.Nights(1, {orders, jobs}), "");
  BackupOptions options = job.w.backup.options();
  options.files.min_bytes = 10'000;
  job.w.backup.Configure(options);
  EXPECT_EQ(job.After(0), "");
  EXPECT_EQ(job.Nights(1, {{.name = full.name, .state = FileState::kTruncated}, orders}), kPage);
  EXPECT_EQ(job.Nights(1, {{orders.name, 60'000}, full}), kPage);
  EXPECT_EQ(job.PrintedTransient(), "transient: \"jobs,orders\"");
}

TEST(Transient, AJobThatDumpsNothingStillPages) {
  Job job("schedule: {every: 1d}, transient: '*', ");
  job.Nights(4, {{"jobs_@.sql"}});
  EXPECT_EQ(job.After(26), "BackupMissed");
}

// The % stands for the database.
Written DumpOf(std::string layout, const std::string& database, std::int64_t bytes = kFull) {
  for (auto at = layout.find('%'); at != layout.npos; at = layout.find('%')) layout.replace(at, 1, database);
  return {layout, bytes};
}

TEST(Transient, TakesTheNameOfTheDatabaseOrThePrintedOne) {
  for (const char* layout : {"%_@.sql.gz", "daily/db_%_@.sql.gz", "@/%.dump", "%/dump-@.sql", "daily/%/%_@_06h25m.sql",
                             "db1-%-backup-@.sql", "%_@-#.sql", "%_daily_@.sql"})
    for (const std::string database : {"jobs", "my-app", "daily_stats", "a $b,c"})
      for (const bool pastes : {true, false}) {
        if (!pastes && database.find(',') != database.npos) continue;
        SCOPED_TRACE(layout + (" " + database));
        Job job;
        const Written orders = DumpOf(layout, "orders");
        job.Nights(4, {orders, DumpOf(layout, database)});
        ASSERT_EQ(job.Nights(1, {orders, DumpOf(layout, database, 0)}), kPage);
        job.Set(pastes ? job.PrintedTransient() : "transient: " + database);
        EXPECT_EQ(job.After(0), "");
        EXPECT_EQ(job.Nights(2, {orders}), "");
        EXPECT_EQ(job.Nights(1, {DumpOf(layout, "orders", 0)}), kPage);
      }
}

TEST(Transient, DoesNotCoverASimilarName) {
  for (const char* layout : {"%_@.sql", "daily/db_%_@.sql"})
    for (const char* similar : {"jobs_archive", "print_jobs", "jobs2"})
      for (const char* other : {"jobs", "wiki"}) {
        Job job("schedule: {every: 1d}, transient: jobs, ");
        job.Nights(3, {DumpOf(layout, other), DumpOf(layout, similar)});
        EXPECT_EQ(job.Nights(1, {DumpOf(layout, other), DumpOf(layout, similar, 0)}), kPage) << layout << similar;
      }
}

TEST(Transient, FilesWithoutANameHaveThatOfTheBackup) {
  Job job;
  job.Nights(3, {{"@.sql.gz"}});
  ASSERT_EQ(job.Nights(1, {{"@.sql.gz", 0}}), kPage);
  job.Set(job.PrintedTransient());
  EXPECT_EQ(job.w.backup.options().files.transient, std::vector<std::string>{"a"});
  EXPECT_EQ(job.After(0), "");
}

TEST(LostData, AFurtherSmallFileIsNoLoss) {
  const Written dump{"shop1_@.dump"};
  for (const char* name : {"wiki_@.dump", "shop2_@.dump", "shop1_@.sql", "schema/shop1_@.dump"})
    for (const Files& run : {Files{dump, {name, 0}}, Files{{name, 0}, dump}}) {
      Job job;
      job.Nights(4, {dump});
      for (int night = 0; night < 3; ++night) EXPECT_EQ(job.Nights(1, run) + job.After(9), "") << name;
    }
}

TEST(LostData, ANewDatabaseWithAnEarlierJobIsNoLoss) {
  Job job;
  job.Nights(4, {{"shop_@.sql"}});
  job.hour += 23;
  job.Write({{"wiki_@.sql", 0}});
  EXPECT_EQ(job.After(0.5), "");
  EXPECT_EQ(job.Nights(1, {{"shop_@.sql"}}), "");
}

TEST(LostData, ANewDatabaseDoesNotTakeOverAChangingName) {
  const Written blog{"blog_@-#.sql", kFull / 50}, shop{"shop_@-#.sql"};
  for (const int nights : {2, 5}) {
    Job job;
    job.Nights(nights, {shop});
    EXPECT_EQ(job.Nights(1, {blog, shop}), "");
    EXPECT_EQ(job.Nights(3, {blog, shop}, 3), "");
    EXPECT_EQ(job.Nights(1, {blog, {shop.name, 0}}), kPage);
  }
}

TEST(LostData, IsNotHiddenByALargeSchema) {
  Job job;
  job.Nights(4, {{"shop_@.dump", kFull, 5 * kFull}});
  EXPECT_EQ(job.Nights(1, {{"shop_@.dump", 0, 5 * kFull}}), kPage);
}

TEST(LostData, AFewRowsMayComeAndGo) {
  Job job;
  job.Nights(4, {{"queue_@.dump", 500}});
  EXPECT_EQ(job.Nights(1, {{"queue_@.dump", 0}}), "");
}

TEST(LostData, AnOpaqueNewFormatMayBeCompressed) {
  Job job;
  auto opaque = [](const char* name, std::int64_t bytes, int compression) {
    return Files{{.name = name, .data_bytes = bytes, .compression = compression, .state = FileState::kNotCheckable}};
  };
  job.Nights(4, opaque("shop_@.sql.age", kFull, 1));
  EXPECT_EQ(job.Nights(1, opaque("shop_@.sql.gz.age", 0, 12)), kPage);
  EXPECT_EQ(job.Nights(2, opaque("shop_@.sql.gz.age", kFull, 12)), "");
}

TEST(LostData, TheSizeFromBeforeAnImportIsNoCollapse) {
  auto alert_after = [](std::int64_t before, int large_nights, std::int64_t after) {
    Job job;
    job.Nights(8, {{"shop_@.sql", before, 50'000}});
    job.Nights(large_nights, {{"shop_@.sql", 20 * kFull, 50'000}});
    return job.Nights(2, {{"shop_@.sql", after, 50'000}});
  };
  EXPECT_EQ(alert_after(kFull, 2, kFull), "");
  EXPECT_EQ(alert_after(kFull, 3, kFull), kTicket);
  EXPECT_EQ(alert_after(kFull, 14, kFull), kTicket);
  EXPECT_EQ(alert_after(kFull, 40, kFull), kPage);
  EXPECT_EQ(alert_after(kFull, 3, 0), kPage);
  EXPECT_EQ(alert_after(0, 3, 0), kPage);
}

TEST(LostData, TheEndOfAnImportStaysATicketUntilItIsAccepted) {
  Job job;
  job.Nights(4, {{"shop_@.sql"}});
  job.Nights(3, {{"shop_@.sql", 20 * kFull}});
  EXPECT_EQ(job.Nights(35, {{"shop_@.sql"}}), kTicket);
  job.Set(job.PrintedAcceptance());
  EXPECT_EQ(job.After(0), "");
}

TEST(LostData, OutlastsABackupOfAnotherDatabase) {
  Job job;
  job.Nights(4, {{"shop_@.sql"}, {"wiki_@.sql"}});
  ASSERT_EQ(job.Nights(1, {{"shop_@.sql", 0}, {"wiki_@.sql"}}), kPage);
  job.Write({{"wiki_@.sql"}});
  EXPECT_EQ(job.After(0.1), kPage);
}

TEST(LostData, OneAcceptanceHoldsInAllFoldersOfThatDatabase) {
  Job job;
  const Written wiki{"daily/wiki_@.sql"};
  const Written purged{"daily/shop_@.sql", kFull / 20};
  job.Nights(3, {{purged.name}, {"weekly/shop_@.sql"}, {"monthly/shop_@.sql"}, wiki});
  ASSERT_EQ(job.Nights(1, {purged, wiki}), kPage);
  job.AcceptUntil(job.hour);
  EXPECT_EQ(job.After(0), "");
  job.w.backup.Configure(OptionsFrom(Job::Config(kDaily)));
  EXPECT_EQ(job.Nights(1, {purged, wiki, {"weekly/shop_@.sql", kFull / 20}}), "");
  EXPECT_EQ(job.Nights(1, {purged, wiki, {"monthly/shop_@.sql", 0}}), kPage);
  EXPECT_EQ(job.Nights(1, {purged, wiki, {"monthly/shop_@.sql", kFull / 20}}), "");
  EXPECT_EQ(job.Nights(1, {purged, {wiki.name, kFull / 20}}), kPage);
}

TEST(LostData, CannotBeAcceptedInAdvance) {
  Job job;
  job.Nights(3, {{"shop_@.sql"}});
  job.AcceptUntil(job.hour + 30);
  EXPECT_EQ(job.After(0), "BackupNeedsAttention");
  EXPECT_TRUE(job.w.Show(job.hour).Has("ha_cause_info", {{"cause", "acceptance_ahead"}}));
  EXPECT_EQ(job.Nights(1, {{"shop_@.sql", 0}}), kPage);
  EXPECT_EQ(job.After(10), kPage);
  EXPECT_FALSE(job.w.Show(job.hour).Has("ha_cause_info", {{"cause", "acceptance_ahead"}}));
}

TEST(LostData, AFileThatContinuesAfterAPreviewLeavesNoFault) {
  Job job;
  job.Nights(3, {{"shop_@.sql"}});
  EXPECT_EQ(job.Nights(1, {{.name = "shop_@.sql", .data_bytes = 0, .state = FileState::kTruncated}}, 15 * kSecond), "");
  job.Write({{"shop_@.sql", 0}});
  ASSERT_EQ(job.After(15 * kSecond), kPage);
  job.files.back().version = "longer";
  job.files.back().modified += 15;
  EXPECT_EQ(job.After(kSecond), "");
}

TEST(LostData, ADumpThatGrowsInBurstsIsNotReadAfterEach) {
  Job job;
  job.Nights(3, {{"shop_@.sql.xz"}});
  job.Write({{"shop_@.sql.xz", kFull / 2}});
  int reads = 0;
  for (int burst = 0; burst < 60; ++burst) {
    const double hour = job.hour + burst * 60 * kSecond;
    job.files.back().modified = HourNow(hour).unix_seconds;
    job.files.back().version = std::to_string(burst);
    job.w.List(hour, "disk", job.files);
    const auto file = job.w.backup.NextToRead(HourNow(hour + 15 * kSecond));
    if (file) job.w.Read(hour + 55 * kSecond, *file, FileState::kTruncated);
    reads += file.has_value();
  }
  EXPECT_THAT(reads, testing::AllOf(testing::Gt(1), testing::Le(10)));
}

TEST(LostData, AFileOfTheUsualSizeIsReadOnlyOnce) {
  Job job;
  job.Nights(3, {{"shop_@.sql"}});
  job.Nights(1, {{"shop_@.sql"}}, 15 * kSecond);
  EXPECT_TRUE(job.w.Show(job.hour).Is("backup_newest_file_state", {{"state", "writing"}}, 1));
}

// Version 0.5.0 knew a full dump and then an empty one. The rotation has deleted both.
TEST(LostData, ABaselineOfAnEarlierReleaseIsComparedLikeWithLike) {
  constexpr char kState[] = R"({"version":1,"reader":4,
    "file_sizes":[["shop_.sql.gz",1699833600000,1699833600000,1699833600000,200000,200000]],
    "files":[["shop_1699920000.sql.gz","b",200,1699920000000,1699920000000,"valid",1000],
             ["shop_1699833600.sql.gz","a",200000,1699833600000,1699833600000,"valid",1001000]]})";
  for (const auto& [bytes, compression, alert] : {std::tuple(kFull, 80, ""), {kFull / 5, 1, kTicket}, {0, 5, kPage}}) {
    Job job;
    ASSERT_TRUE(job.w.backup.Restore(kState, HourNow(1)).ok());
    EXPECT_EQ(job.w.Card(1).runbook, kPage);
    EXPECT_EQ(job.Nights(2, {{.name = "shop_@.sql.gz", .data_bytes = bytes, .compression = compression}}), alert);
  }
}

TEST(LastSuccess, IsNoRunInWhichADatabaseFailed) {
  const Written shop{"shop_@.sql"}, wiki{"wiki_@.sql"}, cut{.name = shop.name, .state = FileState::kTruncated};
  for (const Files& run : {Files{cut, wiki}, Files{wiki, cut}, Files{{shop.name, 0}, wiki}}) {
    Job job;
    job.Nights(4, {shop, wiki});
    const double good = job.files.back().modified;
    job.Nights(1, {shop, {wiki.name, 0}});
    ASSERT_EQ(job.Nights(3, run, 2), kPage);
    EXPECT_EQ(job.LastSuccess(), good);
    job.Write({shop});
    EXPECT_EQ(job.After(0.1), "");
    EXPECT_EQ(job.LastSuccess(), job.files.back().modified);
  }
}

TEST(LastSuccess, IsNoRunThatReportedAFailureAfterAValidFile) {
  Job job;
  job.Nights(3, {{"shop_@.sql"}});
  const double good = job.files.back().modified;
  for (const int exit_code : {1, 1, 0}) {
    job.Nights(1, {{"shop_@.sql"}});
    const double end = job.files.back().modified;
    job.w.Run(job.hour, {.started = end - 2, .finished = end, .exit_code = exit_code});
    EXPECT_EQ(job.LastSuccess(), exit_code == 0 ? end : good);
  }
}

constexpr char kMissed[] = "BackupMissed", kNoneLeft[] = "BackupNoneLeft", kAttention[] = "BackupNeedsAttention";
constexpr char kRecoveryPoint[] = "backup_recovery_point_timestamp_seconds";
constexpr char kWithQueue[] = "schedule: {every: 1d}, transient: jobs, ";
const Written kShop{"shop_@.sql.gz"};
const Written kRoles{.name = "globals_@.sql.gz", .data_bytes = 0, .kind = FindingKind::kOnlyRoles};

Written Opaque(const std::string& name, std::int64_t bytes, FindingKind kind = FindingKind::kEncrypted) {
  return {.name = name, .data_bytes = bytes, .state = FileState::kNotCheckable, .kind = kind};
}

TEST(LastDatabase, PagesAsIfItWereTheOnlyFile) {
  const std::vector<std::pair<Written, Written>> jobs = {
      {kShop, kRoles},
      {{kShop.name, 50}, kRoles},
      {kShop, {"postgres_@.dump", 0, 500'000}},
      {kShop, {"jobs_@.sql.gz", 5 * kFull}},
      {{"@/shop.dump"}, {"@/globals.sql", 0}},
      {{"shop_@-#.sql"}, {"globals_@-#.sql", 0}},
      {{"shop_@.dump"}, {"shop_@.sql", 0}},
      {kShop, Opaque("uploads_@.tar", 9 * kFull, FindingKind::kWithoutDump)},
      {Opaque("shop_@.sql.age", kFull), Opaque("globals_@.sql.age", 0)},
      {Opaque("shop_@.sql.age", 500), kRoles},
      {Opaque("shop_@.sql", kFull, FindingKind::kOther), Opaque("empty_@.sql", 0, FindingKind::kOther)}};
  for (const auto& [data, other] : jobs)
    for (const Files& run : {Files{data, other}, Files{other, data}}) {
      SCOPED_TRACE(run[0].name + " " + run[1].name);
      Job job(kWithQueue);
      ASSERT_EQ(job.Nights(4, run, 3), "");
      const bool is_verified = data.state == FileState::kValid;
      const double dumped = job.files[job.files.size() - (run[0].name == data.name ? 2 : 1)].modified;
      EXPECT_EQ(job.Nights(1, {other}, 0.9), "");
      EXPECT_EQ(job.After(0.2), kMissed);
      EXPECT_EQ(job.Nights(2, {other}), kMissed);
      EXPECT_EQ(job.LastSuccess(), is_verified ? std::optional(dumped) : std::nullopt);
      if (other.state == FileState::kValid) {
        EXPECT_EQ(job.Metric(kRecoveryPoint), job.LastSuccess());
      }
      EXPECT_EQ(job.Metric("backup_runs_missed"), 2);

      job.files.clear();
      EXPECT_EQ(job.Nights(1, {other}), kNoneLeft);
      EXPECT_EQ(job.Metric("backup_restorable"), 0);
      EXPECT_EQ(job.Metric(kRecoveryPoint), std::nullopt);
      EXPECT_EQ(job.Printed("^shop\\. (.*)"), "None of its backups is left.");
      EXPECT_EQ(job.Nights(1, {other}, 5 * kSecond), kNoneLeft);
      EXPECT_EQ(job.Nights(1, run), "");
    }
}

TEST(LastDatabase, EndsWithEachWayOutAndTheRestIsStillWatched) {
  for (const bool is_deleted : {false, true})
    for (const std::string way : {"acceptance", "transient", "retired", "names"}) {
      SCOPED_TRACE(way);
      Job job;
      job.Nights(4, {kShop, kRoles});
      if (is_deleted || way == "names") job.Delete("shop");
      ASSERT_EQ(job.Nights(2, {kRoles}), is_deleted || way == "names" ? kNoneLeft : kMissed);
      BackupOptions options = job.w.backup.options();
      if (way == "retired") options.files.retired = {*FileNames::Parse("shop_*")};
      if (way == "names") options.files.names = *FileNames::Parse("globals_*");
      job.w.backup.Configure(options);
      if (way == "acceptance") job.Set(job.PrintedAcceptance());
      if (way == "transient") job.Set(job.PrintedTransient());
      const std::string rest = way == "names" ? kTicket : "";
      EXPECT_EQ(job.After(0), rest);
      EXPECT_EQ(job.Nights(3, {kRoles}, 3), rest);
      EXPECT_EQ(job.After(24), kMissed);
    }
}

TEST(LastDatabase, IsNotReplacedByANewEmptyOne) {
  Job job;
  const Written empty{"orders_@.sql", 0};
  job.Nights(4, {kShop});
  EXPECT_EQ(job.Nights(2, {empty}), kMissed);
  EXPECT_EQ(job.Missing(), "shop is no longer dumped");
  EXPECT_EQ(job.Nights(1, {{empty.name}}), kTicket);
}

TEST(LastDatabase, AnAcceptanceCoversNoLaterDatabase) {
  Job job;
  const Written wiki{"wiki_@.sql"};
  job.Nights(4, {kShop, kRoles});
  EXPECT_EQ(job.Nights(2, {wiki, kRoles}, 3), kTicket);
  job.Set(job.PrintedAcceptance());
  EXPECT_EQ(job.After(0), "");
  EXPECT_EQ(job.Metric("backup_runs_missed"), 0);
  EXPECT_EQ(job.Nights(1, {kRoles}, 3), kMissed);
  job.Delete("wiki");
  EXPECT_EQ(job.After(0), kNoneLeft);
}

TEST(LastDatabase, ATenantAmongOthersIsATicketThatNamesNoDeletedFile) {
  for (const Written& other : {Written{"wiki_@.sql", 50}, Opaque("wiki_@.sql.age", kFull)}) {
    Job job;
    job.Nights(4, {kShop, other, kRoles});
    const std::string last = job.files[9].name, before = job.files[6].name;
    EXPECT_EQ(job.Nights(2, {other, kRoles}), kTicket);
    EXPECT_EQ(job.Printed("Its last backup is (.*)\\."), last);
    job.Delete(last);
    EXPECT_EQ(job.After(0), kTicket);
    EXPECT_EQ(job.Printed("Its last backup is (.*)\\."), before);
    job.Delete("shop");
    EXPECT_EQ(job.After(0), kTicket);
    EXPECT_EQ(job.Printed("^shop\\. (.*)"), "None of its backups is left.");
  }
}

TEST(LastDatabase, ACopyOfItsDumpIsStillABackup) {
  Job job;
  BackupOptions options = job.w.backup.options();
  options.places.push_back(OptionsFrom(kOrders).places.at(1));
  job.w.backup.Configure(options);
  job.Nights(3, {kShop, kRoles});
  job.copies = job.files;
  job.Delete("shop");
  EXPECT_EQ(job.Nights(2, {kRoles}), kMissed);
  EXPECT_EQ(job.Metric("backup_restorable"), 1);
  job.copies = job.files;
  EXPECT_EQ(job.After(0), kNoneLeft);
}

TEST(LastDatabase, IsMissedInABucketAndWithoutTheState) {
  for (const bool is_bucket : {false, true}) {
    Job job;
    BackupOptions options = job.w.backup.options();
    if (is_bucket) options.places.at(0).source = {.s3 = S3Options()};
    job.w.backup.Configure(options);
    job.Nights(4, {kShop, kRoles});
    const double dumped = job.files[6].modified;
    job.Nights(3, {kRoles});
    job.LoseState();
    EXPECT_EQ(job.After(0), kMissed);
    EXPECT_EQ(job.Metric(kRecoveryPoint), dumped);
    job.Delete("shop");
    EXPECT_EQ(job.After(0), kNoneLeft);
    job.LoseState();
    EXPECT_EQ(job.After(0), kAttention);
    EXPECT_EQ(job.Metric("backup_restorable"), std::nullopt);
    EXPECT_EQ(job.Metric(kRecoveryPoint), std::nullopt);
    EXPECT_EQ(job.Nights(1, {kShop, kRoles}), "");
  }
}

TEST(LastDatabase, IsNoneLeftWithoutASchedule) {
  Job job("");
  job.Nights(3, {kShop, kRoles});
  job.Delete("shop");
  EXPECT_EQ(job.Nights(1, {kRoles}), kNoneLeft);
  job.w.backup.Configure(OptionsFrom(Job::Config(job.PrintedAcceptance() + ", ")));
  EXPECT_EQ(job.After(0), "");
}

TEST(LastDatabase, IsMissedEvenIfOnlyOneOfItsDumpsIsKnown) {
  Job job;
  job.Nights(3, {kRoles});
  job.Nights(1, {kShop, kRoles});
  EXPECT_EQ(job.Nights(1, {kRoles}, 3), kMissed);
}

TEST(BackupWithoutData, IsGoodIfItIsConfiguredSo) {
  for (const auto& [names, file, alert] : {std::tuple("globals_*", kRoles, ""),
                                           {"*", kRoles, kAttention},
                                           {"shop_*", {kShop.name, 0}, kAttention},
                                           {"*", {"jobs_@.sql"}, ""},
                                           {"*", {"jobs_@.sql", 0}, ""},
                                           {"*", Opaque("globals_@.sql.age", 0), ""}}) {
    SCOPED_TRACE(names + (" " + file.name));
    Job job;
    BackupOptions options = OptionsFrom(Job::Config(kWithQueue));
    options.files.names = *FileNames::Parse(names);
    job.w.backup.Configure(options);
    EXPECT_EQ(job.Nights(4, {file}, 3), alert);
    if (*alert != 0) job.Set(job.PrintedTransient());
    EXPECT_EQ(job.After(0), "");
    EXPECT_EQ(job.After(24), kMissed);
  }
}

TEST(BackupWithoutData, DoesNotHaveToRepeatAnotherFile) {
  Job queue(kWithQueue);
  queue.Nights(3, {{"jobs_@.sql"}});
  queue.Write({{"before_deploy_@.sql"}});
  EXPECT_EQ(queue.Nights(3, {{"jobs_@.sql"}}, 3), "");

  Job uploads;
  uploads.Nights(1, {Opaque("image_@.iso", kFull, FindingKind::kOther)});
  EXPECT_EQ(uploads.Nights(3, {Opaque("uploads_@.tar", kFull, FindingKind::kWithoutDump)}, 3), "");
}

TEST(BackupWithoutData, AnAcceptedPurgeIsGoodButHidesNoOtherDatabase) {
  Job job;
  const Written wiki{"wiki_@.sql"}, purged{kShop.name, 0};
  job.Nights(3, {kShop, kRoles});
  ASSERT_EQ(job.Nights(1, {purged, kRoles}), kPage);
  job.Set(job.PrintedAcceptance());
  EXPECT_EQ(job.Nights(3, {purged, kRoles}, 3), "");
  job.Nights(2, {purged, wiki, kRoles});
  EXPECT_EQ(job.Nights(1, {purged, kRoles}, 3), kMissed);
}

// Release 0.7.0 wrote this state in the winter, after the size of the second file had been accepted.
TEST(SummerTime, TheStateOfAnEarlierReleaseRaisesNothing) {
  constexpr char kState[] = R"({"version":1,"reader":4,
    "file_sizes":[["shop_--T::+02:00.sql.gz",1699750800000,1699750800000,1699750800000,200000,200000],
                  ["shop_--T::+01:00.sql.gz",1699840800000,1699927200000,1699927200000,2000,2000]],
    "files":[["shop_2023-11-14T03:00:00+01:00.sql.gz","c",2000,1699927260000,1699927260000,"valid",0],
             ["shop_2023-11-13T03:00:00+01:00.sql.gz","b",200000,1699840860000,1699840860000,"valid",0],
             ["shop_2023-11-12T03:00:00+02:00.sql.gz","a",200000,1699750860000,1699750860000,"valid",0],
             ["shop_2023-11-11T03:00:00+02:00.sql.gz","a",200000,1699664460000,1699664460000,"valid",0]]})";
  BackupOptions options = OptionsFrom(Job::Config(kDaily));
  options.files.names = *FileNames::Parse("shop_%FT%T*.sql.gz");
  Watched w;
  w.backup = Backup(options);
  ASSERT_TRUE(w.backup.Restore(kState, HourNow(4)).ok());
  const std::string name = "shop_2023-11-14T03:00:00+01:00.sql.gz";
  w.List(4, "disk", {ListedFile(name, 2000, 1699927260, "c", *options.files.names.Find(name))});
  EXPECT_FALSE(w.backup.NextToRead(HourNow(4)));
  EXPECT_EQ(w.Card(4).title, "The backup of a is good");
}

TEST(SummerTime, ANameWithItsZoneStaysTransient) {
  Job job(kDaily + std::string("transient: jobs, "));
  job.Nights(3, {{"shop_@_UTC.sql"}, {"jobs_@_UTC.sql"}});
  EXPECT_EQ(job.Nights(1, {{"shop_@_UTC.sql"}, {"jobs_@_UTC.sql", 0}}), "");
}

TEST(DataSize, ShowsWhetherThereIsAnyRowOrKey) {
  auto has_no_data = [](const std::string& name, const std::string& bytes) {
    ContentsCheck check(name, Contents::kAuto);
    for (std::size_t at = 0; at < bytes.size(); at += 3) check.Add(std::string_view(bytes).substr(at, 3));
    const Finding finding = check.Finish();
    EXPECT_FALSE(IsBroken(finding.state)) << name;
    return finding.has_no_data;
  };
  for (const std::string rows : {"", "\n", "1\n"}) {
    std::string dump = Dump();
    const std::size_t begin = dump.find("stdin;\n") + 7;
    dump.replace(begin, dump.find("\\.\n") - begin, rows);
    EXPECT_EQ(has_no_data("a.sql", dump + dump), rows.empty());
    EXPECT_EQ(has_no_data("a.zip", Zipped({{"a.sql", dump}, {"roles.sql", Roles()}})), rows.empty());
  }
  EXPECT_TRUE(has_no_data("roles.sql", Roles()));
  const std::string fixtures = "tests/exporters/backup-status/fixtures/dumps/";
  for (const char* name : {"custom.dump", "custom-plain.dump", "redis.rdb"})
    EXPECT_FALSE(has_no_data(name, SourceText(fixtures + name))) << name;
  for (const char* name : {"empty-tables.dump", "empty-tables.tar.gz", "empty.rdb"})
    EXPECT_TRUE(has_no_data(name, SourceText(fixtures + name))) << name;
}

TEST(DataSize, IsThatOfTheRowsInEachContainer) {
  const std::string dump = Dump();
  const auto rows = static_cast<double>(dump.find("\\.\n") - dump.find("stdin;"));
  for (const auto& [name, bytes] : Members{{"a.sql", dump},
                                           {"a.zip", Zipped({{"a.sql", dump}})},
                                           {"a.tar", Tarred({{"a.zip", Zipped({{"a.sql", dump}})}})}}) {
    ContentsCheck check(name, Contents::kAuto);
    for (std::size_t at = 0; at < bytes.size(); at += 13) check.Add(std::string_view(bytes).substr(at, 13));
    EXPECT_NEAR(static_cast<double>(check.Finish().data_bytes.value_or(0)), rows, 10) << name;
  }
}

}  // namespace lost_data_test
