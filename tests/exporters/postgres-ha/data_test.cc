// Tests what is reported when data vanishes, and the ordinary work that looks most like that.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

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
               kUnproven[] = "upgrade_unverified PostgresNeedsAttention";

TEST(NewCluster, AdviceKeepsTheStandbyAndNamesTheAcceptance) {
  WatchedCluster c(true);
  c.Run(20);
  c.Replace(c.Server("8000", 15, 0));
  c.Run(20);
  const Report page = c.Page();
  EXPECT_EQ(page.now.runbook, "PostgresDataLost");
  EXPECT_THAT(RowOf(page.now, "Do now"), HasSubstr("may be the last copy"));
  EXPECT_THAT(RowOf(page.now, "Why"), HasSubstr("accept_data_loss: " + AcceptanceText(kOrigin + 85)));
  EXPECT_THAT(page.events, testing::Contains(testing::Field(&Story::text, HasSubstr("new system identifier"))));
}

TEST(NewCluster, AcceptanceDoesNotCoverTheNextLoss) {
  WatchedCluster c;
  c.Run(20);
  c.Replace(c.Server("8000", 15, kGigabyte));
  c.Run(100);
  EXPECT_THAT(c.Causes(), ElementsAre(kNewCluster));
  c.options.loss_accepted_unix_seconds = kOrigin + 85;
  c.set->Configure(c.options);
  c.Run(20);
  EXPECT_THAT(c.Causes(), IsEmpty());
  c.Replace(c.Server("9000", 15, 0));
  c.Run(1);
  EXPECT_THAT(c.Causes(), ElementsAre(kNewCluster));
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
    EXPECT_THAT(c.Causes(), IsEmpty());
  }
}

TEST(Upgrade, RestoreThatStallsIsAPageOrATicketUntilItContinues) {
  for (const auto& [ratio, cause] : {std::pair(0.05, kEmpty), {0.3, kUnproven}}) {
    WatchedCluster c;
    c.Run(20);
    c.Replace(c.Server("8000", 18, ratio * kGigabyte));
    c.Run(170);
    EXPECT_THAT(c.Causes(), ElementsAre(kRunning));
    EXPECT_EQ(c.Page().now.grade, Grade::kGood);
    c.Run(20);
    EXPECT_THAT(c.Causes(), ElementsAre(cause));
    c.leader().size->bytes = 0.7 * kGigabyte;
    c.Run(1);
    EXPECT_THAT(c.Causes(), IsEmpty());
  }
}

TEST(Upgrade, IsNeitherAnEmptySchemaNorSomeOfTheDatabases) {
  for (const DataSize& size : {DataSize{.bytes = 5.4e6, .databases = 4}, DataSize{.bytes = 6.8e6, .databases = 3}}) {
    WatchedCluster c;
    c.leader().size->bytes = 6.9e6;
    c.Run(20);
    c.Replace(c.Server("8000", 18, 0));
    c.leader().size = size;
    c.Run(200);
    EXPECT_THAT(c.Causes(), ElementsAre(kUnproven));
  }
}

TEST(Upgrade, IsComparedWithTheSizeFromBeforeAFailedSurvey) {
  WatchedCluster c;
  c.Run(20);
  c.leader().size = DataSize{.is_complete = false};
  c.Run(20);
  c.Replace(c.Server("8000", 18, 0));
  c.Run(200);
  EXPECT_THAT(c.Causes(), ElementsAre(kEmpty));
}

TEST(Collapse, NeedsLessIfADatabaseIsGone) {
  WatchedCluster c;
  c.Run(20);
  c.leader().size = DataSize{.bytes = 0.05 * kGigabyte, .databases = 3};
  c.Run(20);
  EXPECT_THAT(c.Causes(), ElementsAre("size_collapsed PostgresNeedsAttention"));
}

TEST(Upgrade, WritesOfTheApplicationAreNoRestore) {
  WatchedCluster c;
  c.leader().size->bytes = 10e6;
  c.Run(20);
  c.Replace(c.Server("8000", 18, 0));
  c.Run(190);
  for (int minute = 0; minute < 40; ++minute) {
    c.leader().size->bytes += 200e3;
    c.Run(60);
    ASSERT_THAT(c.Causes(), ElementsAre(testing::AnyOf(kEmpty, kUnproven))) << minute;
  }
}

TEST(Upgrade, WithoutSizesNeedsTheOldTransactionIds) {
  for (const bool is_pg_upgrade : {true, false}) {
    WatchedCluster c;
    c.leader().size = DataSize{.is_complete = false};
    c.Run(20);
    SqlLook upgraded = c.Server("8000", 18, 0);
    upgraded.size = c.leader().size;
    if (is_pg_upgrade) upgraded.next_transaction = c.leader().next_transaction;
    c.Replace(upgraded);
    c.Run(200);
    EXPECT_EQ(c.Causes(), is_pg_upgrade ? std::set<std::string>() : std::set<std::string>{kUnproven});
  }
}

TEST(Collapse, IsATicketUntilTheDataIsBack) {
  WatchedCluster c;
  c.Run(20);
  c.leader().size->bytes = 1e6;
  c.Run(3 * 3600);
  c.KillExporter();
  c.StartExporter();
  c.Run(5);
  EXPECT_THAT(c.Causes(), ElementsAre("size_collapsed PostgresNeedsAttention"));
  c.leader().size->bytes = 0.6 * kGigabyte;
  c.Run(1);
  EXPECT_THAT(c.Causes(), IsEmpty());
}

TEST(Collapse, IsNeitherACleanUpNorAStagingTable) {
  WatchedCluster c;
  for (const double bytes : {kGigabyte, 0.05 * kGigabyte, 100 * kGigabyte, 0.05 * kGigabyte}) {
    c.leader().size->bytes = bytes;
    c.Run(600);
    EXPECT_THAT(c.Causes(), IsEmpty()) << bytes;
  }
}

SqlLook Rejects(const std::string& error) {
  SqlLook look = Failed(Answer::kDenied);
  look.error = error;
  return look;
}

TEST(LostLogin, PagesAsLostDataOnlyWithASignThatTheServerWasReplaced) {
  const std::string unknown = "role \"exporter\" does not exist", password = "password authentication failed";
  const std::set<std::string> gone = {"role_gone PostgresDataLost"}, maybe = {"denied PostgresNobodyLooking"}, none;
  const std::tuple<std::string_view, std::string, std::set<std::string>> cases[] = {
      {"server restarts", password, gone},    {"server restarts", "no pg_hba.conf entry", maybe},
      {"exporter is stopped", unknown, gone}, {"exporter is stopped", password, maybe},
      {"session ends", password, none},       {"password changed before", password, none},
      {"another role", unknown, none}};
  for (auto& [what, error, expected] : cases) {
    SCOPED_TRACE(std::string(what) + ": " + error);
    WatchedCluster c;
    c.Run(20);
    if (what == "password changed before")
      Deliver(*c.set, EvidenceOf("canary", {"on-premise", "pg1"}, c.at, 0, CanaryLook{Answer::kDenied}));
    if (what == "another role") c.options.sites[0].connection.user = "typo";
    if (what == "exporter is stopped" || what == "another role") c.KillExporter();
    if (what != "session ends") c.Replace(Rejects(error));
    c.leader() = Rejects(error);
    if (!c.set) c.StartExporter();
    c.Run(90);
    EXPECT_EQ(c.Causes(), expected);
    if (expected != gone) continue;
    c.StartExporter();
    c.Run(1);
    EXPECT_EQ(c.Causes(), expected);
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
  for (int oid = 1; oid <= 10; ++oid) first_step += std::to_string(oid) + (oid == 4 ? "|7000000\n" : "|7150000\n");
  EXPECT_FALSE(survey.Record(Recorded(first_step), At(0)));
  EXPECT_THAT(survey.NextStep().back().text, HasSubstr("oid > '10'"));
  const auto size = survey.Record(Recorded("11|NULL\n12|9262144"), At(1));
  EXPECT_EQ(size, (DataSize{.bytes = 2e6, .databases = 12}));
  EXPECT_FALSE(survey.IsDue("a", At(50)));
  EXPECT_TRUE(survey.IsDue("b", At(50)));
}

TEST(SizeSurvey, IsRepeatedLessOftenWithoutWrites) {
  SizeSurvey survey(100ms);
  ASSERT_TRUE(survey.IsDue("a", At(0), 1000));
  ASSERT_TRUE(survey.Record(Recorded("1|7000000"), At(0)));
  EXPECT_FALSE(survey.IsDue("a", At(119), 1000));
  ASSERT_TRUE(survey.IsDue("a", At(120), 1000));
  ASSERT_TRUE(survey.Record(Recorded("1|7000000"), At(120)));
  EXPECT_FALSE(survey.IsDue("a", At(149), 2000));
  EXPECT_TRUE(survey.IsDue("a", At(150), 2000));
}

TEST(SizeSurvey, BacksOffWhileItFails) {
  SizeSurvey survey(100ms);
  ASSERT_TRUE(survey.IsDue("a", At(0)));
  for (const double pause : {60, 120, 240}) {
    EXPECT_FALSE(survey.Record(absl::DeadlineExceededError("canceled"), At(0)).value().is_complete);
    EXPECT_FALSE(survey.IsDue("a", At(pause - 1)));
    EXPECT_TRUE(survey.IsDue("a", At(pause)));
  }
}

TEST(ReleasedState, OpensAndMissesNoData) {
  for (const std::string file : {"5cb3c85/state/postgres-ha/postgres-ha-exporter-sentinel.json",
                                 "f00b85f7/state/postgres-ha/postgres-ha-exporter-orders.json"}) {
    WatchedCluster c;
    c.state_file = SourceText("tests/released/" + file);
    c.StartExporter();
    c.Run(20);
    EXPECT_EQ(c.set->postgres().holder(), "pg1");
    EXPECT_THAT(c.Causes(), IsEmpty());
  }
}

}  // namespace data_test
