// The series of /probe, from recorded results. probe_test runs the queries on real servers.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <set>

#include "exporters/postgres-ha/probe/database_sizes.h"
#include "exporters/postgres-ha/probe/standard_series.h"
#include "exporters/postgres-ha/probe/table_statistics.h"
#include "tests/exporters/postgres-ha/recorded_answers.h"

namespace standard_series_test {

using namespace std::chrono_literals;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::Not;

const StatisticsQuery& QueryOf(std::string_view collector) {
  const auto queries = StatisticsQueries(150000);
  return **std::ranges::find(queries, collector, &StatisticsQuery::collector);
}

std::string Setting(const std::string& row) {
  ProbePage page;
  AddSetting(Recorded(row).rows[0], page);
  return page.Render();
}

TEST(ProbeSettings, AreConvertedToSecondsAndBytes) {
  EXPECT_THAT(Setting("shared_buffers|2048|8kB"), HasSubstr("\npg_settings_shared_buffers_bytes 16777216\n"));
  EXPECT_THAT(Setting("bgwriter_delay|350|ms"), HasSubstr("\npg_settings_bgwriter_delay_seconds 0.35\n"));
  EXPECT_THAT(Setting("log_rotation_age|2|min"), HasSubstr("\npg_settings_log_rotation_age_seconds 120\n"));
  EXPECT_THAT(Setting("temp_file_limit|-1|kB"), HasSubstr("\npg_settings_temp_file_limit_bytes -1\n"));
  EXPECT_THAT(Setting("auto_explain.log-all|on|NULL"), HasSubstr("\npg_settings_auto_explain_log_all 1\n"));
}

TEST(ProbeSettings, UnreadableOnesAreOmitted) {
  for (const char* row : {"a|5|parsecs", "a|many|NULL", "a|NULL|s", "NULL|1|s", "a|1"}) EXPECT_EQ(Setting(row), "");
}

TEST(ProbeStatistics, EveryDatabaseHasEveryLockMode) {
  ProbePage page;
  ASSERT_TRUE(AddStatistics(QueryOf("locks"), Recorded("idle|NULL|1\nshop|sharelock|3"), "", page).ok());
  const std::string text = page.Render();
  EXPECT_THAT(text, HasSubstr("{datname=\"shop\",mode=\"sharelock\"} 3\n"));
  EXPECT_THAT(text, HasSubstr("{datname=\"shop\",mode=\"sireadlock\"} 0\n"));
  EXPECT_THAT(text, HasSubstr("{datname=\"idle\",mode=\"sharelock\"} 0\n"));
  EXPECT_EQ(std::ranges::count(text, '{'), 2 * 9);
}

TEST(ProbeStatistics, UnexpectedColumnsAreAnErrorAndAddNothing) {
  for (const StatisticsQuery* query : StatisticsQueries(180000)) {
    ProbePage page;
    const absl::Status status = AddStatistics(*query, Rows{{Row()}}, "", page);
    EXPECT_EQ(absl::IsDataLoss(status), query->add_row == nullptr) << query->statement.name;
    EXPECT_EQ(page.Render(), "");
  }
}

TEST(ProbeStatistics, StatementsHaveDistinctNames) {
  for (int version : {140000, 170000}) {
    std::set<std::string> names;
    for (const StatisticsQuery* query : StatisticsQueries(version))
      EXPECT_TRUE(names.insert(query->statement.name).second) << query->statement.name;
  }
}

// A scrape may come before the first poll, and must leave no error in the server's log.
TEST(ProbeStatistics, QueriesForAnUnknownVersionSuitEveryServer) {
  const auto queries = StatisticsQueries(0);
  EXPECT_THAT(queries, Not(IsEmpty()));
  for (int version : {120000, 160000, 170000, 180000})
    EXPECT_THAT(queries, testing::IsSubsetOf(StatisticsQueries(version))) << version;
}

class ProbeSizes : public testing::Test {
 protected:
  ProbeSizes() { sizes_.SetDatabases(Recorded("1|first\n2|second")); }
  std::vector<long long> Due(Duration after) const {
    std::vector<long long> oids;
    for (auto& query : sizes_.DueQueries(start_ + after, 0)) oids.push_back(query.oid);
    return oids;
  }
  void Record(long long oid, const absl::StatusOr<Rows>& result) { sizes_.Record({oid, ""}, result, start_); }
  std::string Page(Duration after) {
    ProbePage page;
    status_ = sizes_.AddTo(page, start_ + after);
    return page.Render();
  }

  const Instant start_ = Instant(1h);
  DatabaseSizes sizes_;
  absl::Status status_;
};

TEST_F(ProbeSizes, AreCachedForAMinuteAndExpire) {
  EXPECT_THAT(Due(0s), ElementsAre(1, 2));
  Record(1, Recorded("8192"));
  Record(2, Recorded("16384"));
  EXPECT_THAT(Due(59s), IsEmpty());
  EXPECT_THAT(Due(60s), ElementsAre(1, 2));
  EXPECT_THAT(Page(14min), HasSubstr("{datname=\"first\"} 8192\n"));
  EXPECT_EQ(Page(15min), "");
}

TEST_F(ProbeSizes, OneThatTheServerSkippedComesFirst) {
  Record(1, Recorded("8192"));
  Record(2, Rows());
  EXPECT_THAT(Due(0s), ElementsAre(2));
  EXPECT_THAT(Due(1min), ElementsAre(2, 1));
}

TEST_F(ProbeSizes, OneThatKeepsTimingOutIsRetriedLessOftenAndDoesNotAffectOthers) {
  Record(1, absl::DeadlineExceededError("statement timeout"));
  Record(2, Recorded("8192"));
  EXPECT_THAT(Due(0s), ElementsAre(1));
  Record(1, WithSqlState(absl::DeadlineExceededError("lock timeout"), "55P03"));
  EXPECT_THAT(Due(1min), ElementsAre(1, 2));
  Record(1, absl::DeadlineExceededError("statement timeout"));
  EXPECT_THAT(Due(9min), ElementsAre(2));
  EXPECT_THAT(Due(10min), ElementsAre(2, 1));
  EXPECT_THAT(Page(0s), testing::AllOf(HasSubstr("second"), Not(HasSubstr("first"))));
  EXPECT_EQ(status_.message(), "first: statement timeout");
}

TEST_F(ProbeSizes, ADatabaseThatIsDroppedWhileItIsMeasuredIsForgotten) {
  Record(1, absl::InvalidArgumentError("no such database"));
  Record(2, Recorded("NULL"));
  sizes_.SetDatabases(Recorded("3|first"));
  EXPECT_EQ(Page(0s), "");
  EXPECT_TRUE(status_.ok());
  EXPECT_THAT(Due(0s), ElementsAre(3));
}

class ProbeTables : public testing::Test {
 protected:
  // Reads all databases that are due. Each table yields one series, and the database `broken` fails.
  std::vector<std::string> Read(Duration after, const std::map<std::string, std::size_t>& tables_by_database) {
    Rows list;
    for (auto& [name, count] : tables_by_database) list.rows.push_back({name});
    EXPECT_TRUE(tables_.SetDatabases(list, start_ + after).ok());
    std::vector<std::string> read;
    while (const auto due = tables_.Due(TableStatistics::Wanted::kByPattern, start_ + after)) {
      Rows sizes;
      for (std::size_t i = 0; i < std::min(tables_by_database.at(due->database), due->limit + 1); ++i)
        sizes.rows.push_back({"public", std::to_string(i), "8192", std::nullopt});
      TableStatistics::Results results = std::vector<absl::StatusOr<Rows>>{Rows(), Rows(), sizes};
      if (due->database == "broken") results = absl::PermissionDeniedError("no entry in pg_hba.conf");
      tables_.Record(*due, results, start_ + after);
      read.push_back(due->database);
    }
    return read;
  }
  std::size_t Series(Duration after) {
    ProbePage page;
    status_ = tables_.AddTo(page, start_ + after);
    return static_cast<std::size_t>(std::ranges::count(page.Render(), '{'));
  }

  const Instant start_ = Instant(1h);
  TableStatistics tables_{{"*"}};
  absl::Status status_;
};

TEST_F(ProbeTables, AreCachedForAMinuteAndExpire) {
  EXPECT_THAT(Read(0s, {{"a", 2}}), ElementsAre("a"));
  EXPECT_THAT(Read(45s, {{"a", 2}, {"b", 1}}), ElementsAre("b"));
  EXPECT_THAT(Read(59s, {{"a", 2}, {"b", 1}}), ElementsAre("a"));
  EXPECT_EQ(Series(5min), 3u);
  EXPECT_TRUE(tables_.CheckLimits(start_ + 5min).ok());
  EXPECT_EQ(Series(6min), 0u);
  EXPECT_THAT(std::string(tables_.CheckLimits(start_ + 6min).message()), HasSubstr("no time is left"));
}

TEST(NamedTables, ServeOnlyTheCountersOfThisScrapeAndCacheTheirSizes) {
  constexpr auto kByName = TableStatistics::Wanted::kByName;
  TableStatistics tables({"*", "crm", "shop"}, "shop");
  const Rows blocks = Recorded("public|orders|1|2|3|4|5|6|7|8");
  const auto scrape = [&](Duration after, int databases_in_time) {
    const Instant now = Instant(1h) + after;
    EXPECT_TRUE(tables.SetDatabases(Recorded("crm\nshop"), now).ok());
    for (int i = 0; i < databases_in_time; ++i) {
      const auto due = tables.Due(kByName, now).value();
      EXPECT_EQ(due.database, i == 0 ? "shop" : "crm");
      EXPECT_EQ(due.measures_sizes, after == 0s || after == 1min);
      Responses results = {Rows(), blocks};
      if (due.measures_sizes) results.push_back(Recorded("public|orders|8192|0"));
      tables.Record(due, results, now);
    }
    ProbePage page;
    EXPECT_EQ(tables.AddTo(page, now).ok(), !tables.Due(kByName, now));
    return page.Render();
  };
  const std::string complete = scrape(0s, 2);
  EXPECT_THAT(complete, testing::AllOf(HasSubstr("blocks_hit{datname=\"crm\""), HasSubstr("bytes{datname=\"crm\"")));
  EXPECT_EQ(scrape(15s, 2), complete);
  EXPECT_THAT(scrape(30s, 1), testing::AllOf(HasSubstr("shop"), Not(HasSubstr("crm"))));
  EXPECT_EQ(scrape(1min, 2), complete);
}

TEST_F(ProbeTables, ADatabaseThatFailsIsNamedAndDoesNotAffectOthers) {
  Read(0s, {{"broken", 2}, {"shop", 1}});
  EXPECT_EQ(Series(0s), 1u);
  EXPECT_EQ(status_.message(), "broken: no entry in pg_hba.conf");
  EXPECT_THAT(Read(15s, {{"broken", 2}, {"shop", 1}}), ElementsAre("broken"));
  EXPECT_THAT(Read(30s, {{"broken", 2}, {"shop", 1}}), IsEmpty());
  EXPECT_TRUE(absl::IsNotFound(TableStatistics({"absent"}).SetDatabases(Recorded("shop"), start_)));
}

TEST_F(ProbeTables, ALargeDatabaseGetsWhatTheOthersLeave) {
  constexpr std::size_t kAll = TableStatistics::kMaxTables;
  Read(0s, {{"large", kAll - 2}, {"small", 2}});
  EXPECT_EQ(Series(0s), kAll);
  EXPECT_TRUE(tables_.CheckLimits(start_).ok());
  for (Duration after : {1min, 2min}) Read(after, {{"large", kAll - 2}, {"small", 9}});
  EXPECT_EQ(Series(2min), kAll);
  EXPECT_THAT(std::string(tables_.CheckLimits(start_ + 2min).message()), HasSubstr("database 'large' are left out"));
}

}  // namespace standard_series_test
