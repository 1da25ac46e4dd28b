#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "absl/strings/str_format.h"

#include "exporters/backup-status/listed_file.h"
#include "tests/exporters/backup-status/replay.h"

namespace renames_test {

// The names that each nightly run writes. An @ stands for the date.
using Runs = std::vector<std::vector<std::string>>;

std::string Config(const std::string& files = "") {
  return "backups: [{name: a, time_zone: UTC, schedule: {every: 1d}, files: {names: '*'" + files +
         "}, places: [{name: disk, directory: /a}]}]";
}

Runs Then(const std::vector<std::string>& before, const std::vector<std::string>& after) {
  return {before, before, before, before, after, after, after};
}

// Returns a letter for each run, eight hours after it: "g" if it is good and is the recovery point, "T" if it also
// raises the ticket on lost data, and "F" if it failed.
std::string Results(Watched& w, const Runs& runs, std::int64_t last_bytes = 1000) {
  std::vector<BackupFile> files;
  std::string results;
  for (std::size_t day = 0; day < runs.size(); ++day) {
    const double hour = 24.0 * static_cast<double>(day);
    double modified = kMidnight + hour * 3600;
    for (std::string name : runs[day]) {
      name.replace(name.find('@'), 1, absl::StrFormat("2023_11_%d", 14 + day));
      files.push_back(ListedFile(name, day + 1 == runs.size() ? last_bytes : 1000, modified += 60, name, {}));
    }
    w.List(hour + 8, "disk", files);
    while (auto next = w.backup.NextToRead(HourNow(hour + 8))) w.Read(hour + 8, *next);
    const Page page = w.Show(hour + 8);
    const bool is_current = page.Get("backup_recovery_point_timestamp_seconds") > kMidnight + hour * 3600;
    const char if_current = w.Card(hour + 8).runbook == "BackupDataMayBeLost" ? 'T' : 'g';
    results += page.Is("backup_last_run_success", {}, 0) ? 'F' : is_current ? if_current : '?';
  }
  return results;
}

std::string Results(const Runs& runs, std::int64_t last_bytes = 1000) {
  Watched w(Config());
  return Results(w, runs, last_bytes);
}

TEST(Renames, ANewVersionIsNotAMissingDatabase) {
  for (const Runs& runs : {Then({"immich-@-v2.7.4-pg14.19.sql.gz"}, {"immich-@-v2.7.5-pg14.19.sql.gz"}),
                           Then({"@_18.6.2_gitlab_backup.tar"}, {"@_18.10.0_gitlab_backup.tar"}),
                           Then({"roles-@.sql", "app-1.9-@.sql"}, {"roles-@.sql", "app-1.10-@.sql"}),
                           Then({"app-1.9-@.sql"}, {"app-2.0-@.sql"}),
                           Then({"pg14.1-@.sql", "pg15.1-@.sql"}, {"pg14.2-@.sql", "pg15.2-@.sql"})})
    EXPECT_EQ(Results(runs), "ggggggg") << runs.back().back();
}

TEST(Renames, ANewNameIsANewDatabase) {
  for (const Runs& runs : {Then({"app-pg14-@.dump"}, {"app-pg15-@.dump"}),
                           Then({"@_18.6.2_gitlab_backup.tar"}, {"@_18.10.0-ee_gitlab_backup.tar"}),
                           Then({"oldhost-@.dump"}, {"newhost-@.dump"}),
                           Then({"a-3fa9c1-@.sql", "b-3fa9c1-@.sql"}, {"a-77e0b2-@.sql", "b-77e0b2-@.sql"}),
                           Then({"roles-@.sql", "app-build7-@.sql"}, {"roles-@.sql", "app-build8-@.sql"})})
    EXPECT_EQ(Results(runs), "ggggTTT") << runs.back().back();
}

// Parallel dumps end in any order.
TEST(Renames, NamesLikeVersionsDoNotHideAShard) {
  const std::string a = "shard1.1-@.sql", b = "shard1.2-@.sql", c = "shard1.3-@.sql";
  EXPECT_EQ(Results({{a, b}, {a, b}, {a, b}, {b, a}, {a}, {a}}), "ggggTT");
  EXPECT_EQ(Results({{a, b}, {a, b}, {a, b}, {b, a}, {a, c}, {a, c}}), "ggggTT");
}

TEST(Renames, ADateInAnUnknownFormMayReachTheNextMonth) {
  Runs runs;
  for (std::string date : {"1-28", "1-29", "1-30", "1-31", "2-1", "2-2", "2-3"})
    runs.push_back({"app-" + date + "-x@.sql"});
  EXPECT_EQ(Results(runs, 10), "ggggggF");
}

TEST(Renames, VersionsMayChangeRepeatedlyAndBack) {
  Runs runs;
  for (std::string version : {"1.1", "1.1", "1.2", "1.2", "1.1", "1.1", "1.3", "1.4", "1.4"})
    runs.push_back({"app-" + version + "-@.sql"});
  EXPECT_EQ(Results(runs), "ggggggggg");
}

TEST(Renames, ADatabaseThatDisappearsIsStillReported) {
  for (const Runs& runs :
       {Then({"a-@.sql", "b-@.sql"}, {"a-@.sql"}), Then({"a-@.sql", "customers-@.sql"}, {"a-@.sql", "invoices-@.sql"}),
        Then({"a-1.1-@.sql", "b-1.1-@.sql"}, {"a-1.2-@.sql"}), Then({"pg9.6-@.sql", "pg15.4-@.sql"}, {"pg15.4-@.sql"}),
        Then({"pg9.6-@.sql", "pg15.4-@.sql"}, {"pg9.6-@.sql"}),
        Then({"db-10.0.0.1-@.sql", "db-10.0.0.2-@.sql"}, {"db-10.0.0.2-@.sql"}),
        Then({"shop1-@.sql", "shop2-@.sql"}, {"shop3-@.sql"})})
    EXPECT_EQ(Results(runs), "ggggTTT") << runs[0].back();
}

TEST(Renames, SizesAreComparedAcrossAnUpgrade) {
  Runs runs = Then({"app-1.1-@.sql"}, {"app-1.2-@.sql"});
  runs.resize(5);
  EXPECT_EQ(Results(runs, 10), "ggggF");
}

TEST(Renames, ARetiredNameEndsTheTicketAtOnce) {
  for (std::string pattern : {"'b-*'", "[x, b-2023_11_17.sql]", "'b-%Y_%m_%d.sql'"}) {
    Watched w(Config());
    EXPECT_EQ(Results(w, Then({"a-@.sql", "b-@.sql"}, {"a-@.sql"})), "ggggTTT");
    EXPECT_THAT(w.Card(152).rows.front().second, testing::HasSubstr("b-2023_11_17.sql"));
    w.backup.Configure(OptionsFrom(Config(", retired: " + pattern)));
    EXPECT_EQ(w.Card(152).grade, Grade::kGood) << pattern;
    EXPECT_GT(w.Show(152).Get("backup_recovery_point_timestamp_seconds"), kMidnight + 144 * 3600) << pattern;
  }
}

}  // namespace renames_test
