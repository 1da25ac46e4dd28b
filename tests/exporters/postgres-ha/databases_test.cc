// Tests the comparison of each database with its own earlier size.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/exporters/postgres-ha/watched_cluster.h"
#include "tests/support/report.h"

namespace databases_test {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;

constexpr char kPage[] = "size_collapsed PostgresDataLost", kTicket[] = "size_collapsed PostgresDataMayBeLost";

// The exporter connects to `shop`, which has a fifth of the data.
struct Databases : testing::Test, WatchedCluster {
  using WatchedCluster::Run;

  Databases() {
    ConnectTo("shop");
    Shop(20e6, 20'000);
    databases()["wiki"] = {.oid = 20'000, .bytes = 80e6};
  }
  void ConnectTo(const std::string& database) {
    options.sites[0].connection.database = database;
    set->Configure(options);
  }
  void Shop(double size_bytes, double rows, double tables = 5) {
    databases()["shop"] = {.oid = 16384, .bytes = size_bytes, .tables = tables, .rows = rows};
  }
  void Transient(std::vector<std::string> patterns) {
    options.transient = std::move(patterns);
    set->Configure(options);
  }
  // A restarted exporter must come to the same result.
  std::set<std::string> After(int seconds) {
    Run(seconds);
    auto causes = Causes();
    StartExporter();
    Run(2);
    EXPECT_EQ(Causes(), causes);
    return causes;
  }
};

TEST_F(Databases, NamedOnePagesFromTheFirstSurveyUntilHalfIsBack) {
  Run(1);
  Shop(3e6, 0, 0);
  EXPECT_THAT(After(46), ElementsAre(kPage));
  EXPECT_THAT(RowOf(Page().now, "Why"),
              HasSubstr("it has 3.0 MB of data, and had 20.0 MB; it has about 0 of 20000 rows"));
  at += 30 * 86400;
  Shop(11e6, 4000);
  EXPECT_THAT(After(5), ElementsAre(kPage));
  Shop(11e6, 10'000);
  EXPECT_THAT(After(1), IsEmpty());
}

TEST_F(Databases, AnotherOneIsATicketWhateverItsShare) {
  ConnectTo("postgres");
  Shop(0.1e6, 100);
  Run(1);
  databases().erase("wiki");
  EXPECT_THAT(After(46), ElementsAre(kTicket));
  databases()["wiki"] = {.oid = 20'001, .bytes = 30e6};
  EXPECT_THAT(After(1), ElementsAre(kTicket));
  databases()["wiki"].bytes = 40e6;
  EXPECT_THAT(After(1), IsEmpty());
}

TEST_F(Databases, PostgresIsDeclaredOnlyIfTheUserNamesItAndItHasData) {
  const std::tuple<bool, double, std::set<std::string>> cases[] = {
      {false, 10e6, {kPage}}, {true, 90e6, {kTicket}}, {false, 0.1e6, {}}};
  for (const auto& [is_default, size_bytes, causes] : cases) {
    set.emplace(options);
    options.sites[0].connection.is_default_database = is_default;
    ConnectTo("postgres");
    databases()["postgres"] = {.oid = 5, .bytes = size_bytes, .tables = 1, .rows = 100};
    Run(1);
    databases()["postgres"] = {.oid = 5, .bytes = 0, .tables = 0, .rows = 0};
    EXPECT_EQ(After(46), causes) << size_bytes;
  }
}

TEST_F(Databases, ReloadIsNeverReported) {
  Run(1);
  const SqlLook server = leader();
  for (int second = 0; second < 44; ++second) {
    leader() = second < 20 ? Failed(Answer::kDenied) : server;
    leader().lacks_database = second < 20;
    if (second >= 20) {
      *leader().position += 100'000 * second;
      Shop(0, 0, 0);
      databases().erase("wiki");
    }
    Run(1);
    ASSERT_THAT(Causes(), testing::Not(testing::Contains(testing::AnyOf(kPage, kTicket)))) << second;
  }
  leader().size = server.size;
  EXPECT_THAT(After(1), IsEmpty());
}

TEST_F(Databases, OnlyAMeasurementShowsThatAReloadIsOverdue) {
  Run(1);
  Shop(0, 0, 0);
  Run(40);
  const auto empty = std::exchange(leader().size, std::nullopt);
  EXPECT_THAT(After(20), IsEmpty());
  leader().size = empty;
  EXPECT_THAT(After(1), ElementsAre(kPage));
}

TEST_F(Databases, AnOutageDoesNotHoldALossBack) {
  Run(1);
  Shop(0, 0, 0);
  Run(10);
  leader() = Failed(Answer::kRefused);
  EXPECT_THAT(After(50), ElementsAre(kPage));
}

TEST_F(Databases, TransientOnesMayBeEmptiedAndDroppedEvenIfTheyAreNamed) {
  Transient({"shop", "wi*"});
  Run(1);
  Shop(0, 0, 0);
  databases().erase("wiki");
  EXPECT_THAT(After(100), IsEmpty());
}

TEST_F(Databases, AdvisedTransientEndsOneLossAndKeepsTheOthers) {
  Transient({"preview*"});
  databases()["blog"] = {.oid = 30'000, .bytes = 2e6};
  Run(1);
  Shop(0, 0);
  databases().erase("wiki");
  EXPECT_THAT(After(46), ElementsAre(kPage, kTicket));
  EXPECT_THAT(RowOf(Page().now, "Why"), HasSubstr("SENTINEL_TRANSIENT=preview*,shop "));
  Transient({"preview*", "shop"});
  EXPECT_THAT(Causes(), ElementsAre(kTicket));
  Shop(20e6, 20'000);
  Run(4000);
  Shop(0, 0);
  EXPECT_THAT(After(100), ElementsAre(kTicket));
}

TEST_F(Databases, EmptyNewServerPagesUnlessAllDatabasesAreTransient) {
  for (const std::string pattern : {"shop", "*"}) {
    WatchedCluster c;
    c.options.transient = {pattern};
    c.set->Configure(c.options);
    c.Run(20);
    c.Replace(c.Server("8000", 15, 0));
    c.Run(100);
    EXPECT_EQ(c.Causes().contains("new_cluster PostgresDataLost"), pattern != "*");
    EXPECT_EQ(c.Causes().empty(), pattern == "*");
  }
}

TEST_F(Databases, RestoreNeedNotBringTheTransientOnes) {
  Transient({"wiki"});
  Run(20);
  Replace(Server("8000", 18, 20e6));
  EXPECT_THAT(After(200), IsEmpty());
}

TEST_F(Databases, StepsDownAddUpForAWeek) {
  for (const int days : {1, 8}) {
    set.emplace(options);
    Shop(20e6, 20'000);
    Run(1);
    Shop(2e6, 2000);
    Run(1);
    at += days * 86400;
    EXPECT_THAT(After(5), IsEmpty());
    Shop(0.2e6, 200);
    EXPECT_EQ(After(46).contains(kPage), days == 1);
  }
}

TEST_F(Databases, VacuumFullResetStatisticsAndImportsAreQuiet) {
  Run(1);
  for (const auto& [size_bytes, rows] : {std::pair(0.1e6, 2e4), {20e6, 0}, {20e9, 2e7}, {20e6, 2e4}, {1e6, 1e3}}) {
    Shop(size_bytes, rows);
    EXPECT_THAT(After(600), IsEmpty()) << size_bytes;
  }
}

TEST_F(Databases, NewOneCountsOnceItHasLastedAnHour) {
  Run(1);
  for (const int seconds : {3000, 3000, 3700}) {
    databases()["tests"] = {.oid = 30'000, .bytes = 50e6};
    Run(1);
    at += seconds;
    Run(5);
    databases().erase("tests");
    EXPECT_EQ(After(46).contains(kTicket), seconds > 3600);
  }
}

TEST_F(Databases, BacklogOfTheNamedOneCountsOnlyOnceItHasLastedAnHour) {
  Shop(0, 0);
  Run(10);
  for (const int seconds : {300, 3000, 7300}) {
    Shop(5e6, 3000);
    Run(seconds);
    Shop(0, 0);
    EXPECT_EQ(After(46).contains(kPage), seconds > 3600) << seconds;
  }
}

TEST_F(Databases, ScratchTableInAnEmptyNamedOneIsQuiet) {
  Shop(0, 0, 0);
  Run(100);
  Shop(0, 5, 1);
  Run(100);
  Shop(0, 0, 0);
  EXPECT_THAT(After(1), IsEmpty());
}

TEST_F(Databases, BackupFromAfterACleanUpRepairsALoss) {
  Run(1);
  Shop(6e6, 6000);
  at += 86400;
  Run(5);
  Shop(0, 0);
  EXPECT_THAT(After(46), ElementsAre(kPage));
  Shop(6e6, 6000);
  EXPECT_THAT(After(1), IsEmpty());
}

TEST_F(Databases, EmptiedOneMayBeRenamedBeforeItIsRestored) {
  Run(1);
  databases()["wiki"].bytes = 0;
  Run(1);
  databases()["broken"] = databases().extract("wiki").mapped();
  EXPECT_THAT(After(46), ElementsAre(kTicket));
  databases()["wiki"] = {.oid = 20'001, .bytes = 80e6};
  EXPECT_THAT(After(1), IsEmpty());
}

TEST_F(Databases, RenamedOneKeepsItsSize) {
  Run(1);
  databases()["pages"] = databases().extract("wiki").mapped();
  EXPECT_THAT(After(1), IsEmpty());
  databases().erase("pages");
  EXPECT_THAT(After(46), ElementsAre(kTicket));
}

TEST_F(Databases, WhatWasNotMeasuredIsNotLost) {
  Run(1);
  databases()["wiki"].bytes.reset();
  EXPECT_THAT(After(1), IsEmpty());
  databases().erase("wiki");
  for (const auto extent : {DataSize::Extent::kInterrupted, DataSize::Extent::kOwnDatabase}) {
    leader().size->extent = extent;
    EXPECT_THAT(After(1), IsEmpty());
  }
  Shop(0, 0);
  EXPECT_THAT(After(46), ElementsAre(kPage));
}

TEST_F(Databases, OneThatWasNeverMeasuredIsMissedAndReturns) {
  const DatabaseSize wiki{.oid = 20'000, .is_too_large = true};
  databases()["wiki"] = wiki;
  EXPECT_THAT(After(1), IsEmpty());
  databases().erase("wiki");
  EXPECT_THAT(After(46), ElementsAre(kTicket));
  databases()["wiki"] = wiki;
  EXPECT_THAT(After(1), IsEmpty());
}

TEST_F(Databases, FirstMeasurementAfterFailedOnesIsTheUsualSize) {
  databases()["shop"] = {.oid = 16384, .is_too_large = true};
  Run(1);
  Shop(20e6, 20'000);
  Run(1);
  Shop(0, 0);
  EXPECT_THAT(After(46), ElementsAre(kPage));
}

TEST_F(Databases, LastingFailureToMeasureIsATicket) {
  const auto reported = [&] {
    return std::ranges::count(CausesOf(set->Snapshot(NowAt(at))), "database wiki", &Diagnosis::who);
  };
  databases()["wiki"].bytes.reset();
  leader().size->errors["wiki"] = "statement timeout";
  Run(110);
  EXPECT_EQ(reported(), 0);
  Run(20);
  EXPECT_EQ(reported(), 1);
  EXPECT_THAT(RowOf(Page().now, "Why"), HasSubstr("statement timeout"));
  leader().size->errors.clear();
  Run(1);
  EXPECT_EQ(reported(), 0);
}

TEST_F(Databases, CountOfResetStatisticsConfirmsNoEarlierShrinking) {
  const std::tuple<double, double, std::set<std::string>> cases[] = {
      {8e6, 0, {}}, {8e6, 30'000, {kPage}}, {3e6, 0, {kPage}}};
  for (const auto& [size_bytes, inserted_rows, causes] : cases) {
    set.emplace(options);
    Shop(20e6, 20'000);
    Run(1);
    Shop(8e6, 8000);
    databases()["shop"].inserted_rows = 30'000;
    After(1);
    Shop(size_bytes, 0);
    databases()["shop"].inserted_rows = inserted_rows;
    EXPECT_EQ(After(46), causes) << size_bytes << " " << inserted_rows;
  }
}

TEST_F(Databases, TablesThatWereNeverAnalysedAreNotTakenForEmpty) {
  const std::tuple<double, double, bool> cases[] = {{7e6, 6e6, false}, {7e6, 0, true}, {0.3e6, 0.3e6, true}};
  for (const auto& [size_bytes, unanalysed_bytes, pages] : cases) {
    set.emplace(options);
    Shop(20e6, 20'000);
    Run(1);
    EXPECT_FALSE(set->data().DoubtsRows("shop"));
    Shop(size_bytes, 3, 4);
    Run(15);
    ASSERT_TRUE(set->data().DoubtsRows("shop"));
    databases()["shop"].unanalysed_bytes = unanalysed_bytes;
    EXPECT_EQ(After(46).contains(kPage), pages) << size_bytes;
    if (pages) continue;
    EXPECT_THAT(RowOf(Page().now, "Why"), HasSubstr("run ANALYZE"));
    Shop(size_bytes, 7000, 4);
    EXPECT_THAT(After(46), IsEmpty());
    EXPECT_EQ(Page().now.grade, Grade::kGood);
  }
}

TEST_F(Databases, OwnOneThatIsDroppedIsTheOnlyCause) {
  Run(1);
  SqlLook server = std::exchange(leader(), Failed(Answer::kDenied));
  leader().lacks_database = true;
  Run(54);
  EXPECT_FALSE(Causes().contains(kPage));
  EXPECT_THAT(After(2), ElementsAre(kPage));
  EXPECT_THAT(RowOf(Page().now, "Why"), HasSubstr("database shop: no longer exists"));
  Accept();
  ConnectTo("postgres");
  server.size->databases.erase("shop");
  leader() = server;
  EXPECT_THAT(After(5), IsEmpty());
}

TEST_F(Databases, MisspeltOneIsNoLoss) {
  Run(1);
  ConnectTo("shpo");
  leader() = Failed(Answer::kDenied);
  leader().lacks_database = true;
  EXPECT_THAT(After(100), IsEmpty());
}

TEST_F(Databases, AcceptanceCoversNoLaterLoss) {
  Run(1);
  Shop(0.3e6, 300);
  Run(1);
  Accept(60);
  EXPECT_THAT(After(1), IsEmpty());
  Shop(0, 0);
  EXPECT_THAT(After(100), ElementsAre(kPage));
}

TEST_F(Databases, AcceptanceInAdvanceIsReportedAndSwitchesNothingOff) {
  constexpr char kAhead[] = "acceptance_ahead PostgresNeedsAttention";
  Accept(300);
  EXPECT_THAT(After(1), ElementsAre(kAhead));
  Shop(0, 0);
  EXPECT_THAT(After(46), ElementsAre(kAhead, kPage));
  EXPECT_THAT(After(400), ElementsAre(kPage));
}

TEST_F(Databases, ThousandsFitIntoTheStateFileAndOneSummary) {
  const DataSize few = *leader().size;
  for (int number = 0; number < 3000; ++number)
    databases()[std::string(58, 'x') + std::to_string(number)] = {.oid = 30'000 + number, .bytes = 1e12};
  Run(1);
  leader().size = few;
  Run(1);
  at += 45;
  Run(1);
  EXPECT_LT(state_file.size(), 500'000U);
  EXPECT_EQ(CausesOf(set->Snapshot(NowAt(at))).size(), 4U);
}

}  // namespace databases_test
