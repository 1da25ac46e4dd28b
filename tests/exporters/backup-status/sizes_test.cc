// What a backup that has shrunk is called, and how the user accepts it. sizes_property_test.cc has the long histories.
#include <gmock/gmock.h>

#include "common/verdict/words.h"
#include "exporters/backup-status/listed_file.h"
#include "tests/exporters/backup-status/replay.h"

namespace sizes_test {

using testing::Contains;
using testing::HasSubstr;
using testing::Pair;

std::string Config(const std::string& keys = "", const std::string& files = "names: '*_%Y%m%d_%H%M.sql.gz'") {
  return "backups: [{name: a, time_zone: UTC, " + keys + "files: {" + files +
         "}, places: [{name: disk, directory: /b}]}]";
}

// Adds the run of the next day, and returns the alert. Each size is that of one database. Only that run is kept.
class SizesTest : public testing::Test {
 protected:
  std::string Run(const std::vector<std::int64_t>& sizes, FileState state = FileState::kValid) {
    hour_ += 24;
    std::vector<BackupFile> files;
    for (const std::int64_t bytes : sizes) {
      BackupFile file = FileOf(hour_ - 1 + static_cast<double>(files.size()) / 60, bytes);
      file.name.insert(0, std::string(files.size(), 'x'));
      files.push_back(file);
    }
    w_.List(hour_, "disk", files);
    while (const auto file = w_.backup.NextToRead(HourNow(hour_))) w_.Read(hour_, *file, state);
    return w_.Card(hour_).runbook;
  }

  // Returns the key exactly as the status page prints it.
  std::string PrintedKey() const {
    for (const auto& [heading, text] : w_.Card(hour_).rows)
      if (heading == "If the size is intended")
        return text.substr(text.find('`') + 1, text.rfind('`') - text.find('`') - 1) + ", ";
    return "";
  }

  Watched w_{Config()};
  double hour_ = 1;
};

TEST_F(SizesTest, TheTextAndTheAlertHaveBothSizes) {
  Run({2'200'000});
  for (const auto& [bytes, alert] : {std::pair(440'000, "BackupDataMayBeLost"), std::pair(390, "BackupFailed")}) {
    EXPECT_EQ(Run({bytes}), alert);
    const std::string sizes = "from " + BytesInWords(5 * 2'200'000) + " to " + BytesInWords(5 * bytes) + " unpacked";
    EXPECT_THAT(w_.Card(hour_).rows, Contains(Pair(testing::_, HasSubstr(sizes))));
    EXPECT_THAT(w_.Show(hour_).All("ha_cause_info").at(0).labels.at("is"), HasSubstr(sizes));
  }
}

TEST_F(SizesTest, ThePrintedKeyAcceptsOneDatabaseOfSeveralButNoLaterCollapse) {
  Run({400, 50'000'000});
  ASSERT_EQ(Run({400, 1'000'000}), "BackupFailed");
  w_.backup.Configure(OptionsFrom(Config(PrintedKey())));
  EXPECT_EQ(w_.Card(hour_).grade, Grade::kGood);
  EXPECT_EQ(Run({400, 900'000}), "");
  EXPECT_EQ(Run({400, 390}), "BackupFailed");
}

TEST_F(SizesTest, ASecondEmptiedDatabaseAddsCausesToThatOfTheRun) {
  for (const std::string minimum : {"", ", min_size: 1MB"}) {
    w_.backup.Configure(OptionsFrom(Config("", "names: '*_%Y%m%d_%H%M.sql.gz'" + minimum)));
    const auto causes = [&] { return w_.Show(hour_).All("ha_cause_info", {{"cause", "too_small"}}).size(); };
    Run({50'000'000, 50'000'000, 50'000'000});
    EXPECT_EQ(causes(), 0) << minimum;
    Run({390, 50'000'000, 20'000'000});
    EXPECT_EQ(causes(), 1) << minimum;
    Run({400, 390, 20'000'000});
    EXPECT_EQ(causes(), 3) << minimum;
  }
}

TEST_F(SizesTest, AMinimumDoesNotAcceptACollapse) {
  w_.backup.Configure(OptionsFrom(Config("", "names: '*_%Y%m%d_%H%M.sql.gz', min_size: 1kB")));
  Run({50'000'000});
  EXPECT_EQ(Run({2'000}), "BackupFailed");
}

TEST_F(SizesTest, ASlowDeclineBecomesNormal) {
  double bytes = 1e9;
  for (int night = 0; night < 200; ++night, bytes *= 0.99)
    ASSERT_EQ(Run({static_cast<std::int64_t>(bytes)}), "") << night;
}

TEST_F(SizesTest, WithoutNamesAFileThatIsNoDumpMayHaveAnySize) {
  w_.backup.Configure(OptionsFrom(Config("", "")));
  Run({50'000'000}, FileState::kNotCheckable);
  EXPECT_EQ(Run({400}, FileState::kNotCheckable), "");
}

TEST_F(SizesTest, TheUsualSizeOutlastsTheListOfKnownFiles) {
  Run({50'000'000});
  const std::string state = w_.backup.Save(HourNow(hour_));
  w_.backup = Backup(w_.backup.options());
  ASSERT_TRUE(w_.backup.Restore(state.substr(0, state.find("\"files\"")) + "\"files\":[]}", HourNow(hour_)).ok());
  EXPECT_EQ(Run({390}), "BackupFailed");
}

TEST_F(SizesTest, OlderFilesThatAppearLaterCount) {
  Run({390});
  w_.List(hour_, "disk", {FileOf(0), FileOf(hour_ - 1, 390)});
  EXPECT_EQ(w_.Card(hour_).runbook, "BackupFailed");
}

TEST(Sizes, NumberedAndWeeklyNamesAreComparedButNumberedDatabasesAreNot) {
  auto alert_with = [](const std::string& before, const std::string& after, double hours_apart) {
    Watched w(Config("", "names: '*'"));
    std::vector<BackupFile> files;
    for (int i = 1; i <= 5; ++i) {
      const double end = HourNow(i * hours_apart).unix_seconds;
      files.push_back({before + std::to_string(i) + after, i == 5 ? 390 : 1'000'000, end, end, std::to_string(i)});
    }
    w.List(200, "disk", files);
    for (const BackupFile& file : files) w.Read(200, file);
    return w.Card(200).runbook;
  };
  EXPECT_EQ(alert_with("dump", ".sql", 24), "BackupFailed");
  EXPECT_EQ(alert_with("shop_week.", ".2023-11-14.sql", 24), "BackupFailed");
  EXPECT_EQ(alert_with("shop", ".sql", 0.1), "");
}

TEST(Sizes, ACollapseStandsWhileTheNextRunOverwritesItsFile) {
  Watched w(Config("", "names: shop.sql"));
  auto alert_with = [&](double hour, std::int64_t bytes, bool is_read) {
    const double end = HourNow(hour).unix_seconds;
    const BackupFile file{"shop.sql", bytes, end, end, std::to_string(hour)};
    w.List(hour + 1, "disk", {file});
    if (is_read) w.Read(hour + 1, file);
    return w.Card(hour + 1).runbook;
  };
  EXPECT_EQ(alert_with(0, 1'000'000, true), "");
  EXPECT_EQ(alert_with(24, 390, true), "BackupFailed");
  EXPECT_EQ(alert_with(48, 1'000'000, false), "BackupFailed");
  EXPECT_EQ(alert_with(48, 1'000'000, true), "");
}

TEST(Sizes, AnEmptyDatabaseAfterAChangeOfImageLeavesTheOldNameMissing) {
  Watched w(Config("schedule: {every: 1d}, "));
  std::vector<BackupFile> files = {FileOf(0), FileOf(24), FileOf(48, 390)};
  for (BackupFile& file : files) file.name.insert(0, file.bytes == 390 ? "pg18_" : "pg15_");
  w.List(52, "disk", files);
  for (const BackupFile& file : files) w.Read(52, file);
  EXPECT_TRUE(w.Show(52).Has("ha_cause_info", {{"cause", "not_dumped"}, {"is", "pg15_orders is no longer dumped"}}));
}

TEST(Sizes, TheKeyAcceptsASmallerClusterOfPgbackrest) {
  const PgbackrestInfo info{.status = {},
                            .backups = {{.start = kMidnight, .stop = kMidnight + 60, .database_bytes = 5e9},
                                        {.start = kMidnight + 3600, .stop = kMidnight + 3660, .database_bytes = 3e7}}};
  Watched w("backups: [{name: a, pgbackrest: {stanza: a}}]");
  w.Pgbackrest(2, info);
  EXPECT_EQ(w.Card(2).runbook, "BackupFailed");
  EXPECT_THAT(w.Card(2).rows, Contains(Pair(testing::_, HasSubstr("accept_sizes_until: 2023-11-14T01:01:00Z"))));
  w.backup.Configure(
      OptionsFrom("backups: [{name: a, accept_sizes_until: 2023-11-14T01:01:00Z, pgbackrest: {stanza: a}}]"));
  EXPECT_EQ(w.backup.looks_revision(), 1);
  w.Pgbackrest(2, info);
  EXPECT_EQ(w.Card(2).grade, Grade::kGood);
}

TEST(Sizes, AStanzaOfPgbackrestMayBeTransient) {
  const PgbackrestInfo info{.status = {},
                            .backups = {{.start = kMidnight, .stop = kMidnight + 60, .database_bytes = 5e9},
                                        {.start = kMidnight + 3600, .stop = kMidnight + 3660, .database_bytes = 3e7}}};
  Watched w("backups: [{name: a, pgbackrest: {stanza: test}}]");
  w.Pgbackrest(2, info);
  EXPECT_THAT(w.Card(2).rows, Contains(Pair(testing::_, HasSubstr("SENTINEL_TRANSIENT=test "))));
  w.backup.Configure(OptionsFrom("backups: [{name: a, transient: test, pgbackrest: {stanza: test}}]"));
  EXPECT_EQ(w.backup.looks_revision(), 1);
  w.Pgbackrest(2, info);
  EXPECT_EQ(w.Card(2).grade, Grade::kGood);
}

TEST(Sizes, DamagedEntriesOfTheStateAreIgnored) {
  const auto json = Json::Parse(R"([[], ["a"], ["b",1,2,3,4], ["c",1,2,3,4,-5], [1,2,3,4,5,6], ["d",1,2,3,4,5], 7])");
  EXPECT_THAT(DecodeUsualSizes(json.value().view()), testing::ElementsAre(testing::Key("d")));
}

}  // namespace sizes_test
