// Tests what is reported when data vanishes, and the ordinary work that looks most like that.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "absl/strings/str_replace.h"
#include "exporters/postgres-ha/eyes/size_survey.h"
#include "tests/exporters/postgres-ha/recorded_answers.h"
#include "tests/exporters/postgres-ha/watched_cluster.h"
#include "tests/support/files.h"
#include "tests/support/report.h"

namespace data_test {

using namespace std::chrono_literals;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;

constexpr double kGigabyte = WatchedCluster::kGigabyte;
constexpr char kNewCluster[] = "new_cluster PostgresDataLost", kOlder[] = "older_data PostgresDataLost",
               kRunning[] = "upgrade_running ", kEmpty[] = "empty_upgrade PostgresDataLost",
               kUnproven[] = "upgrade_unverified PostgresDataMayBeLost", kRestored[] = "restored PostgresDataMayBeLost",
               kLostWrites[] = "writes_lost PostgresDataLost";

TEST(NewCluster, AdviceKeepsTheStandbyAndNamesTheAcceptance) {
  WatchedCluster c(true);
  c.Run(20);
  c.Replace(c.Server("8000", 15, 0));
  c.Run(50);
  const Report page = c.Page();
  EXPECT_EQ(page.now.runbook, "PostgresDataLost");
  EXPECT_THAT(RowOf(page.now, "Do now"), HasSubstr("may be the last copy"));
  EXPECT_THAT(RowOf(page.now, "Why"), HasSubstr("accept_data_loss: " + AcceptanceTime(kOrigin + 25)));
  EXPECT_THAT(page.events, testing::Contains(testing::Field(&Story::text, HasSubstr("new system identifier"))));
}

TEST(NewCluster, AcceptanceDoesNotCoverTheNextLoss) {
  WatchedCluster c;
  c.Run(20);
  c.Replace(c.Server("8000", 15, kGigabyte));
  c.Run(100);
  EXPECT_THAT(c.Causes(), ElementsAre(kRestored));
  c.options.loss_accepted_unix_seconds = kOrigin + 85;
  c.set->Configure(c.options);
  c.Run(20);
  EXPECT_THAT(c.Causes(), IsEmpty());
  c.Replace(c.Server("9000", 15, 0));
  c.Run(50);
  EXPECT_THAT(c.Causes(), ElementsAre(kNewCluster));
}

TEST(NewCluster, RestoreWithoutAHigherVersionIsATicketForAnHour) {
  for (const int version : {14, 15}) {
    WatchedCluster c;
    c.Run(20);
    c.Replace(c.Server("8000", version, 0));
    for (const int pause_seconds : {40, 45, 160, 170}) {
      c.Run(pause_seconds);
      EXPECT_THAT(c.Causes(), ElementsAre(pause_seconds < 100 ? kRunning : kUnproven));
      c.bytes() += 0.15 * kGigabyte;
    }
    c.Run(3590);
    c.StartExporter();
    c.Run(5);
    EXPECT_THAT(c.Causes(), ElementsAre(kRestored));
    c.Run(10);
    EXPECT_THAT(c.Causes(), IsEmpty());
  }
}

TEST(NewCluster, PagesSoonAlthoughTheApplicationCreatesItsTablesAndWrites) {
  WatchedCluster c;
  c.Run(20);
  c.Replace(c.Server("8000", 15, 0));
  c.Run(10);
  c.bytes() = 15e6;
  for (int second = 0; second < 50; ++second, c.bytes() += 100e3) c.Run(1);
  EXPECT_THAT(c.Causes(), ElementsAre(kNewCluster));
}

TEST(NewCluster, MayBeRestoredInStagesAndTooBusyForASurvey) {
  WatchedCluster c;
  c.databases()["wiki"] = {.oid = 20'000, .bytes = 2e6};
  c.Run(20);
  c.Replace(c.Server("8000", 15, 0));
  c.leader().size->extent = DataSize::Extent::kInterrupted;
  c.Run(100);
  EXPECT_THAT(c.Causes(), ElementsAre(kUnproven));
  c.leader().size->extent = DataSize::Extent::kAll;
  c.Run(1);
  EXPECT_THAT(c.Causes(), ElementsAre(kNewCluster));
  c.bytes() = kGigabyte;
  c.Run(600);
  EXPECT_THAT(c.Causes(), ElementsAre(kRestored, "size_collapsed PostgresDataMayBeLost"));
  c.databases()["wiki"] = {.oid = 20'000, .bytes = 2e6};
  c.Run(1);
  EXPECT_THAT(c.Causes(), ElementsAre(kRestored));
}

TEST(NewCluster, MayRepairADatabaseThatTheOldOneHadLost) {
  WatchedCluster c;
  c.Run(20);
  c.bytes() = 0;
  c.Run(100);
  c.Replace(c.Server("8000", 15, 0.8 * kGigabyte));
  c.Run(100);
  EXPECT_THAT(c.Causes(), ElementsAre(kRestored));
}

TEST(NewCluster, HasArrivedWithItsRowsWhateverItsSize) {
  for (const double bytes : {0.0, kGigabyte}) {
    WatchedCluster c;
    c.databases()["shop"] = {.bytes = bytes, .tables = 3, .rows = 500};
    c.Run(20);
    c.Replace(c.Server("8000", 15, 0));
    c.databases()["shop"] = {.bytes = 0, .tables = 3, .rows = 10};
    c.Run(100);
    EXPECT_THAT(c.Causes(), ElementsAre(kNewCluster));
    c.databases()["shop"] = {.bytes = bytes / 20, .tables = 3, .rows = 500};
    c.Run(1);
    EXPECT_THAT(c.Causes(), ElementsAre(kRestored));
  }
}

TEST(NewCluster, EndsWhenTheStandbyWithTheDataTakesOver) {
  WatchedCluster c(true);
  c.Run(20);
  c.Replace(c.Server("8000", 15, 0));
  c.Run(20);
  c.leader() = Failed(Answer::kRefused);
  c.servers["pg2"] = Primary(*c.servers["pg2"].position, 2);
  c.Run(20);
  EXPECT_EQ(c.Page().now.lead, "pg2 is the leader and accepts writes.");
  EXPECT_THAT(c.Causes(), IsEmpty());
}

TEST(OlderCopy, OutlastsItsOwnWritesAndRestartsButNotTheReturnOfTheData) {
  WatchedCluster c;
  const SqlLook copy = c.leader();
  c.Run(30);
  const SqlLook original = c.leader();
  c.Replace(copy);
  c.Run(100);
  c.Replace(c.leader());
  c.Run(5);
  EXPECT_THAT(c.Causes(), ElementsAre(kOlder));
  c.Replace(original);
  c.Run(5);
  EXPECT_THAT(c.Causes(), IsEmpty());
}

TEST(OlderCopy, MayBeASnapshotOfTheRunningMachine) {
  WatchedCluster c;
  const SqlLook snapshot = c.leader();
  c.Run(30);
  c.leader() = snapshot;
  c.Run(1);
  EXPECT_THAT(c.Causes(), ElementsAre(kOlder));
}

TEST(OlderCopy, IsNoFailoverToAStandbyThatLagsALittle) {
  for (const bool exporter_runs : {true, false}) {
    WatchedCluster c(true);
    c.Run(30);
    if (!exporter_runs) c.KillExporter();
    c.leader() = Failed(Answer::kRefused);
    c.servers["pg2"] = Primary(*c.servers["pg2"].position - 20'000, 2);
    if (!exporter_runs) c.StartExporter();
    c.Run(10);
    EXPECT_EQ(c.set->postgres().holder(), "pg2");
    EXPECT_THAT(c.Causes(), testing::IsSubsetOf({kLostWrites}));
  }
}

TEST(OlderCopy, IsNoStandbyThatWasStartedAndPromoted) {
  for (const bool is_restored : {false, true}) {
    WatchedCluster c(true);
    c.Run(30);
    const long long replayed = *c.servers["pg2"].position;
    c.servers["pg2"] = Failed(Answer::kRefused);
    c.Run(30);
    c.leader() = Failed(Answer::kRefused);
    c.Run(10);
    c.servers["pg2"] = Primary(replayed - (is_restored ? 20'000 : 0), 2, kOrigin + c.at);
    c.Run(10);
    EXPECT_EQ(c.Causes().contains(kOlder), is_restored);
    EXPECT_TRUE(c.Causes().contains(kLostWrites));
  }
}

// pg2 is down until it is started from pg1's disk, or from a copy of it.
TEST(SharedDisk, FailoverKeepsTheTimelineAndLosesNothing) {
  enum class Disk { kSame, kOlderCopy, kRunningCopy };
  for (const Disk disk : {Disk::kSame, Disk::kOlderCopy, Disk::kRunningCopy}) {
    SCOPED_TRACE(static_cast<int>(disk));
    WatchedCluster c(true);
    c.servers["pg2"] = Failed(Answer::kRefused);
    c.Run(30);
    SqlLook successor = std::exchange(c.leader(), Failed(Answer::kRefused));
    c.Run(5);
    successor.start_unix_seconds = kOrigin + (disk == Disk::kRunningCopy ? 10 : c.at);
    if (disk == Disk::kOlderCopy) *successor.position -= 20'000;
    c.servers["pg2"] = successor;
    c.Run(60);
    ASSERT_EQ(c.set->postgres().failovers().size(), 1U);
    EXPECT_EQ(c.set->history().incidents().by_kind().at("timeline_regression").count, disk == Disk::kSame ? 0 : 1);
    if (disk != Disk::kSame) continue;
    EXPECT_THAT(c.Causes(), IsEmpty());
    EXPECT_EQ(c.set->postgres().failovers().back().loss.low_bytes.value_or(0), 0);
  }
}

TEST(LostWrites, AreACauseForAnHourEvenAcrossARestart) {
  for (const bool standby_lags : {true, false}) {
    WatchedCluster c(true);
    c.Run(30);
    const long long replayed = *c.servers["pg2"].position;
    if (standby_lags) c.servers.erase("pg2");
    if (standby_lags) c.Run(2);
    c.leader() = Failed(Answer::kRefused);
    c.servers["pg2"] = Standby(replayed);
    c.Run(3);
    c.servers["pg2"] = Primary(replayed, 2);
    c.Run(3590);
    c.StartExporter();
    c.Run(5);
    EXPECT_EQ(c.Causes().contains(kLostWrites), standby_lags);
    c.Run(10);
    EXPECT_THAT(c.Causes(), IsEmpty());
  }
}

TEST(Upgrade, RestoreThatStallsIsAPageOrATicketUntilItContinues) {
  for (const auto& [ratio, cause] : {std::pair(0.05, kEmpty), {0.3, kUnproven}}) {
    WatchedCluster c;
    c.Run(20);
    c.Replace(c.Server("8000", 18, ratio * kGigabyte));
    c.Run(20);
    EXPECT_THAT(c.Causes(), ElementsAre(kRunning));
    EXPECT_EQ(c.Page().now.grade, Grade::kGood);
    c.Run(30);
    EXPECT_THAT(c.Causes(), ElementsAre(cause));
    c.bytes() = 0.7 * kGigabyte;
    c.Run(1);
    EXPECT_THAT(c.Causes(), IsEmpty());
  }
}

TEST(Upgrade, IsNotAnEmptySchema) {
  WatchedCluster c;
  c.bytes() = 6.9e6;
  c.Run(20);
  c.Replace(c.Server("8000", 18, 5.4e6));
  c.Run(200);
  EXPECT_THAT(c.Causes(), ElementsAre(kUnproven));
}

TEST(Upgrade, NamesTheDatabaseThatWasLeftBehind) {
  WatchedCluster c;
  c.databases()["wiki"] = {.oid = 16384 + 1, .bytes = 5e6};
  c.Run(20);
  c.Replace(c.Server("8000", 18, kGigabyte));
  c.databases()["shop"].oid = 16384 + 1;  // The OIDs of two clusters have nothing to do with each other.
  c.Run(200);
  EXPECT_THAT(c.Causes(), ElementsAre("size_collapsed PostgresDataMayBeLost"));
  EXPECT_THAT(RowOf(c.Page().now, "Why"), HasSubstr("database wiki: no longer exists"));
}

TEST(Upgrade, IsComparedWithTheSizeFromBeforeAFailedSurvey) {
  WatchedCluster c;
  c.Run(20);
  c.leader().size = DataSize{.extent = DataSize::Extent::kInterrupted};
  c.Run(20);
  c.Replace(c.Server("8000", 18, 0));
  c.Run(200);
  EXPECT_THAT(c.Causes(), ElementsAre(kEmpty));
}

TEST(Upgrade, WritesOfTheApplicationAreNoRestore) {
  WatchedCluster c;
  c.bytes() = 10e6;
  c.Run(20);
  c.Replace(c.Server("8000", 18, 0));
  c.Run(190);
  for (int minute = 0; minute < 40; ++minute) {
    c.bytes() += 200e3;
    c.Run(60);
    ASSERT_THAT(c.Causes(), ElementsAre(testing::AnyOf(kEmpty, kUnproven))) << minute;
  }
}

TEST(Upgrade, WithoutSizesNeedsTheOldTransactionIds) {
  for (const bool is_pg_upgrade : {true, false}) {
    WatchedCluster c;
    c.leader().size = DataSize{.extent = DataSize::Extent::kInterrupted};
    c.Run(20);
    SqlLook upgraded = c.Server("8000", 18, 0);
    upgraded.size = c.leader().size;
    if (is_pg_upgrade) upgraded.next_transaction = c.leader().next_transaction;
    c.Replace(upgraded);
    c.Run(910);
    EXPECT_EQ(c.Causes(), is_pg_upgrade ? std::set<std::string>() : std::set<std::string>{kUnproven});
  }
}

TEST(RejectedLogin, IsNoEvidenceOfALoss) {
  for (const std::string error : {"password authentication failed", "role \"exporter\" does not exist"}) {
    WatchedCluster c;
    c.Run(20);
    c.Replace(Failed(Answer::kDenied));
    c.leader().error = error;
    c.Run(200);
    EXPECT_THAT(c.Causes(), ElementsAre("denied PostgresNobodyLooking"));
    c.StartExporter();
    c.Run(5);
    EXPECT_THAT(c.Causes(), ElementsAre("denied PostgresNobodyLooking"));
    c.options.sites[0].connection.user = "typo";
    c.StartExporter();
    c.Run(5);
    EXPECT_THAT(c.Causes(), IsEmpty());
  }
}

TEST(Checksums, FailureCountsForADayUnlessItPrecedesTheFirstStart) {
  WatchedCluster c;
  c.leader().health = ServerHealth{.checksum_failure_unix_seconds = kOrigin - 10};
  c.Run(20);
  EXPECT_THAT(c.Causes(), IsEmpty());
  c.KillExporter();
  c.leader().health->checksum_failure_unix_seconds = kOrigin + c.at;
  c.Run(20);
  c.StartExporter();
  c.Run(2);
  EXPECT_THAT(c.Causes(), ElementsAre("checksum_failures PostgresNeedsAttention"));
  c.at += 86400;
  c.Run(2);
  EXPECT_THAT(c.Causes(), IsEmpty());
}

TEST(SizeSurvey, CountsOnlyWhatExceedsAnEmptyDatabase) {
  SizeSurvey survey(100ms);
  ASSERT_TRUE(survey.IsDue("a", At(0)));
  std::string first_step;
  for (int oid = 1; oid <= 10; ++oid)
    first_step += std::to_string(oid) + "|db" + std::to_string(oid) + (oid == 4 ? "|7000000" : "|7150000") +
                  "|NULL|NULL|NULL|f|f|NULL|NULL|NULL\n";
  EXPECT_FALSE(survey.Record(Recorded(first_step), At(0)));
  EXPECT_THAT(survey.NextStep().back().text, HasSubstr("oid > '10'"));
  const auto size = survey
                        .Record(Recorded("20000|closed|NULL|NULL|NULL|NULL|f|t|NULL|NULL|NULL\n20001|shop|9262144|3|"
                                         "500|16384|t|f|NULL|NULL|NULL\n"
                                         "20002|half copied|100|NULL|NULL|NULL|f|f|NULL|NULL|NULL"),
                                At(1))
                        .value();
  EXPECT_EQ(size.databases.size(), 13U);
  EXPECT_EQ(size.bytes(), 2e6);
  EXPECT_EQ(
      size.databases.at("shop"),
      (DatabaseSize{.oid = 20001, .bytes = 2e6, .tables = 3, .rows = 500, .index_bytes = 16384, .is_used = true}));
  EXPECT_TRUE(size.databases.at("closed").is_template);
  EXPECT_TRUE(survey.is_rare());
  EXPECT_FALSE(survey.IsDue("a", At(35)));
  EXPECT_TRUE(survey.IsDue("b", At(35)));
}

TEST(SizeSurvey, IsRepeatedLessOftenWithoutWrites) {
  SizeSurvey survey(100ms);
  ASSERT_TRUE(survey.IsDue("a", At(0), 1000));
  ASSERT_TRUE(survey.Record(Recorded("1|a|7000000|NULL|NULL|NULL|f|f|NULL|NULL|NULL"), At(0)));
  EXPECT_TRUE(survey.IsDue("a", At(15), 1000));
  ASSERT_TRUE(survey.Record(Recorded("1|a|7000000|NULL|NULL|NULL|f|f|NULL|NULL|NULL"), At(240)));
  EXPECT_FALSE(survey.IsDue("a", At(359), 1000));
  ASSERT_TRUE(survey.IsDue("a", At(360), 1000));
  ASSERT_TRUE(survey.Record(Recorded("1|a|7000000|NULL|NULL|NULL|f|f|NULL|NULL|NULL"), At(360)));
  EXPECT_FALSE(survey.IsDue("a", At(374), 2000));
  EXPECT_TRUE(survey.IsDue("a", At(375), 2000));
}

// Plays a server on which the databases with the OIDs in `slow` take too long to measure.
struct SlowServer {
  DataSize Survey(double at) {
    EXPECT_TRUE(survey.IsDue("a", At(at)));
    std::optional<DataSize> size;
    while (!size) size = survey.Record(Respond(survey.NextStep().back().text), At(at));
    return *size;
  }
  absl::StatusOr<Rows> Respond(const std::string& query) {
    const bool measures = query.find("pg_database_size") != query.npos;
    int left = std::stoi(query.substr(query.find("limit ") + 6));
    Rows rows;
    for (auto oid = oids.upper_bound(std::stoi(query.substr(query.find("oid > '") + 7)));
         oid != oids.end() && left-- > 0; ++oid) {
      if (measures && slow.contains(*oid)) {
        ++timeouts;
        return absl::DeadlineExceededError("canceled");
      }
      Row& row = rows.rows.emplace_back(11);
      row[0] = row[1] = std::to_string(*oid);
      if (measures) row[2] = *oid == 1 ? "7000000" : "9262144";
      row[7] = *oid == 1 ? "t" : "f";
    }
    return rows;
  }

  SizeSurvey survey{100ms};
  std::set<int> oids = {1, 20'000, 20'001}, slow = {20'000};
  int timeouts = 0;
};

TEST(SizeSurvey, OnlyListsASlowDatabaseAndRetriesItLessOften) {
  SlowServer server;
  for (int at = 0; at < 600; at += 15) {
    const DataSize size = server.Survey(at);
    ASSERT_EQ(size.extent, DataSize::Extent::kAll);
    ASSERT_THAT(size.errors, ElementsAre(testing::Pair("20000", "canceled")));
    ASSERT_TRUE(size.databases.at("20000").is_too_large);
    ASSERT_EQ(size.databases.at("20001").bytes, 2e6);
  }
  EXPECT_EQ(server.timeouts, 10);
  server.oids.erase(20'000);
  const DataSize size = server.Survey(600);
  EXPECT_TRUE(size.is_complete());
  EXPECT_EQ(size.bytes(), 2e6);
}

TEST(SizeSurvey, HasNoSizesWithoutThatOfAnEmptyDatabase) {
  SlowServer server;
  server.slow = {1};
  const DataSize size = server.Survey(0);
  EXPECT_EQ(size.databases.at("20000").bytes, std::nullopt);
  EXPECT_TRUE(size.errors.contains(""));
}

TEST(SizeSurvey, BacksOffWhileNotEvenTheNamesCanBeRead) {
  SizeSurvey survey(100ms);
  double at = 0;
  for (const double pause : {30, 60, 120, 240, 240}) {
    ASSERT_TRUE(survey.IsDue("a", At(at)));
    std::optional<DataSize> size;
    while (!size) size = survey.Record(absl::DeadlineExceededError("canceled"), At(at));
    EXPECT_EQ(size->extent, DataSize::Extent::kInterrupted);
    at += pause;
    EXPECT_FALSE(survey.IsDue("a", At(at - 1)));
  }
}

TEST(ReleasedState, OpensAndMissesNoData) {
  for (const std::string file : {"0.1.0-5cb3c85/state/postgres-ha/postgres-ha-exporter-sentinel.json",
                                 "0.4.0-f00b85f7/state/postgres-ha/postgres-ha-exporter-orders.json"}) {
    WatchedCluster c;
    c.state_file = SourceText("tests/compatibility/releases/" + file);
    c.StartExporter();
    c.Run(20);
    EXPECT_EQ(c.set->postgres().holder(), "pg1");
    EXPECT_THAT(c.Causes(), IsEmpty());
  }
}

// The released file, with the identifier of this cluster and a gigabyte of data.
std::string StateOfVersion05(const std::string& missing, const std::string& present_identifier) {
  const std::string present = R"("present":{"member":"pg2","system_identifier":")";
  return absl::StrReplaceAll(
      SourceText("tests/compatibility/releases/0.5.0-93d0b4f9/state/postgres-ha/postgres-ha-exporter-orders.json"),
      {{present + "7725234091602873338", present + present_identifier},
       {"7725234091602873338", "7000"},
       {R"("timeline":2)", R"("timeline":1)"},
       {R"(bytes":0,)", R"(bytes":1e9,)"},
       {R"("bytes":0,"measured")", R"("bytes":0,"measured")"},
       {R"("missing":"")", R"("missing":")" + missing + '"'}});
}

TEST(ReleasedState, KeepsAnOpenLossUntilTheDataIsBack) {
  const std::tuple<std::string, std::string, int, std::string> cases[] = {
      {"", "7000", 15, "size_collapsed PostgresDataLost"},
      {"collapsed", "7000", 15, "size_collapsed PostgresDataLost"},
      {"new_cluster", "8000", 15, kNewCluster},
      {"upgrade_empty", "8000", 18, kEmpty},
      {"upgrade_running", "8000", 18, kEmpty}};
  for (auto& [missing, identifier, version, cause] : cases) {
    SCOPED_TRACE(missing);
    WatchedCluster c;
    c.state_file = StateOfVersion05(missing, identifier);
    c.leader() = c.Server(identifier, version, missing.empty() ? 0 : 0.05 * kGigabyte, 500'000'000);
    for (int start = 0; start < 2; ++start) {
      c.StartExporter();
      c.Run(200);
      EXPECT_THAT(c.Causes(), ElementsAre(cause));
    }
    c.bytes() = kGigabyte;
    c.Run(5);
    EXPECT_THAT(c.Causes(), testing::IsSubsetOf({kRestored}));
  }
}

}  // namespace data_test
