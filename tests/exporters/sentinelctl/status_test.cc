#include "exporters/sentinelctl/live/status.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "common/forecast/next_failure.h"
#include "common/topology/peer_reports.h"
#include "exporters/sentinelctl/command.h"
#include "exporters/sentinelctl/live/snapshot.h"

namespace sentinelctl::status_test {

constexpr char kReport[] = R"({"program":"redis-sentinel-exporter","reports":[
  {"name":"a","now":{"grade":"good","title":"Redis a works"},"next":{"grade":"good","survival":"yes"}},
  {"name":"b","now":{"grade":"down","title":"Redis b is down","lead":"For 4 min.","rows":[["Why","Its disk is full."]],
                     "runbook":"RedisNoMaster"},"next":{"survival":"not_judged"}}]})";

TEST(Status, ListsServicesThatNeedActionFirst) {
  auto peer = ReadReportJson(kReport);
  ASSERT_TRUE(peer.ok()) << peer.status();
  EXPECT_EQ(StatusText(peer->reports),
            "DOWN     Redis b is down. For 4 min.\n"
            "           Why: Its disk is full.\n"
            "           Runbook: RedisNoMaster\n"
            "ok       Redis a works\n");
  EXPECT_EQ(ResultOf(peer->reports[1]), Result::kNo);
}

Report Service(Grade now, Survival survival) {
  Report report;
  report.now = {now, "Redis a works", "", {}, ""};
  report.next = CardTitled(survival, "Any title", {{"If r1 fails", "A reason."}});
  return report;
}

TEST(Status, IsYesOnlyIfHealthyAndAbleToSurvive) {
  EXPECT_EQ(ResultOf(Service(Grade::kGood, Survival::kYes)), Result::kYes);
  EXPECT_EQ(ResultOf(Service(Grade::kGood, Survival::kNotJudged)), Result::kYes);
  EXPECT_EQ(ResultOf(Service(Grade::kGood, Survival::kNo)), Result::kNo);
  EXPECT_EQ(ResultOf(Service(Grade::kWarn, Survival::kYes)), Result::kNo);
  EXPECT_EQ(ResultOf(Service(Grade::kUnknown, Survival::kNotJudged)), Result::kUnknown);
}

TEST(Status, UnknownSurvivalIsUnknownAndHasAReason) {
  const Report unsure = Service(Grade::kGood, Survival::kUnknown);
  EXPECT_EQ(ResultOf(unsure), Result::kUnknown);
  EXPECT_TRUE(StatusText({unsure}).ends_with("If r1 fails: A reason.\n"));
  Report partly = Service(Grade::kGood, Survival::kWithExceptions);
  partly.forecasts = {{"redis", "a", "machine", "a", After::kUnknown, "No quorum is known."}};
  EXPECT_EQ(ResultOf(partly), Result::kUnknown);
  EXPECT_TRUE(StatusText({partly}).ends_with("If a fails: No quorum is known.\n"));
}

constexpr char kLeaderSilent[] = R"({"program":"postgres-ha-exporter","reports":[{
  "now":{"grade":"down","title":"PostgreSQL shop is down","rows":[["Do now","Promote pg2."]]},"failed_machines":["db1"],
  "plugs":[{"service":"postgres","scope":"shop","gone":"pg1","machine":"db1","site":"home","role":"leader","healthy":false},
           {"service":"postgres","scope":"shop","gone":"pg2","machine":"db2","site":"cloud","role":"standby","healthy":true}]}]})";
constexpr char kSiteServes[] = R"({"program":"site-probe-exporter","reports":[{
  "now":{"grade":"good","title":"shop.test is up"},"next":{"survival":"not_judged"},
  "plugs":[{"service":"site","scope":"all","by":"site","gone":"home","active_part":"home","healthy":true}]}]})";

TEST(Status, NamesABrokenLinkInsteadOfTheDatabaseBehindIt) {
  Snapshot snapshot;
  AddReports("db2:10061", ReadReportJson(kLeaderSilent).value(), snapshot);
  EXPECT_EQ(StatusWithSitesText(snapshot), StatusText(snapshot.services));
  AddReports("db2:10065", ReadReportJson(kSiteServes).value(), snapshot);
  const std::string text = StatusWithSitesText(snapshot);
  EXPECT_THAT(text, testing::StartsWith("WARN     The link to site home is down. That site still serves its users"));
  EXPECT_THAT(text, testing::EndsWith("detail   The state of postgres shop cannot be seen from here\n"
                                      "ok       shop.test is up\n"));
  EXPECT_THAT(text, testing::Not(testing::HasSubstr("Promote pg2")));
}

TEST(Status, PrintsNoEscapeCodeOfAQuotedMessage) {
  testing::internal::CaptureStdout();
  EXPECT_EQ(Print("Why: \033[31mfailed\n", Result::kNo), Result::kNo);
  EXPECT_EQ(testing::internal::GetCapturedStdout(), "Why:  [31mfailed\n");
}

TEST(Status, ABackupIsHealthyEvenIfItsLocationOrContentsAreHidden) {
  Report backup = Service(Grade::kGood, Survival::kYes);
  backup.forecasts = {{"backup", "orders", "part", "repository", After::kUnknown, "No other backup is known."}};
  EXPECT_EQ(ResultOf(backup), Result::kYes);
  EXPECT_THAT(StatusText({backup}), testing::Not(testing::HasSubstr("fails")));
  backup.next = CardTitled(Survival::kUnknown, "It is unknown whether these could be restored: orders");
  EXPECT_EQ(ResultOf(backup), Result::kYes);
  EXPECT_THAT(StatusText({backup}), testing::HasSubstr(backup.next.title));
  backup.next = CardTitled(Survival::kNo, "These could not be restored: orders");
  EXPECT_EQ(ResultOf(backup), Result::kNo);
}

TEST(Status, ListsWhatIsMissingBesideTheServices) {
  EXPECT_EQ(GapsText({"db1:10061: refused"}), "UNKNOWN  db1:10061: refused\n");
}

TEST(Status, KeepsTheLastChangeOnceAllIsHealthy) {
  Report healthy = Service(Grade::kGood, Survival::kYes);
  healthy.now.rows = {{"Replicas", "r1"}, {"Last change", "Failover from r1 to r2."}};
  EXPECT_EQ(StatusText({healthy}), "ok       Redis a works\n           Last change: Failover from r1 to r2.\n");
}

}  // namespace sentinelctl::status_test
