// The report of an incident, from series as Prometheus has them.
#include "exporters/sentinelctl/reports/incident.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <cmath>

namespace sentinelctl::incident_test {

using testing::HasSubstr;
using testing::Not;

constexpr double kStart = 1'766'545'562;  // 2025-12-24 03:06:02 UTC

Series Of(const std::string& name, double value, Labels more = {}, const std::string& instance = "a:1") {
  more.insert({{"__name__", name}, {"instance", instance}});
  if (name.starts_with("ha_")) more.insert({{"service", "postgres"}, {"scope", "orders"}});
  return {std::move(more), {{kStart + 100, value}}};
}

std::vector<Series> Failover(const std::string& instance, double high) {
  return {Of("ha_last_outage_start_timestamp_seconds", kStart, {}, instance),
          Of("ha_last_outage_end_timestamp_seconds", kStart + 27, {}, instance),
          Of("ha_last_outage_low_seconds", 26.9, {}, instance),
          Of("ha_last_outage_seconds", 27.1, {}, instance),
          Of("ha_last_outage_high_seconds", high, {}, instance),
          Of("ha_rto_objective_seconds", 120, {}, instance),
          Of("ha_rpo_objective_seconds", 5, {}, instance),
          Of("ha_last_failover_timestamp_seconds", kStart + 26, {}, instance),
          Of("ha_last_failover_info", 1, {{"from", "pg1"}, {"to", "pg2"}, {"kind", "failover"}}, instance),
          Of("ha_last_failover_lost_low_seconds", 0, {}, instance),
          Of("ha_last_failover_lost_high_seconds", 0, {}, instance),
          Of("ha_last_failover_lost_seconds", 0, {}, instance),
          Of("postgres_ha_last_failover_phase_seconds", 22, {{"pg_cluster", "orders"}, {"phase", "detect"}}, instance)};
}

std::string MarkdownOf(const Incident& incident) { return ReportOf(incident).markdown(); }

// Returns the list under "What to do".
std::string StepsOf(const Incident& incident) {
  const std::string text = MarkdownOf(incident);
  const std::size_t begin = text.find("\n- ", text.find("## What to do")) + 1;
  return text.substr(begin, text.find("\n\n", begin) + 1 - begin);
}

constexpr char kNothingToDo[] = "- Monitoring shows nothing that needs action.\n";

TEST(IncidentSearch, LastStepOfTheHistoryIsNow) {
  const double now = 1'800'000'000.25;
  for (const double ago : {0.0, 14.5, 59.0, 61.0}) {
    const auto [from, to] = IncidentSearchRange(now - ago, now);
    EXPECT_EQ(to, now);
    EXPECT_EQ(std::fmod(to - from, 60), 0) << ago;
  }
}

TEST(Incident, ReportsDowntimeDataLossAndTimeline) {
  Incident incident{OutagesIn(Failover("a:1", 27.4)),
                    {{"PostgresFailover", "P2", "orders", kStart + 30, kStart + 90, false}}};
  incident.unaffected = {"Redis main"};
  incident.outages[0].causes = {"pg1: it is dead"};
  const std::string text = MarkdownOf(incident);
  EXPECT_THAT(text,
              HasSubstr("# PostgreSQL orders: writes were unavailable for 27.1 s on 24 December 2025\n\nThe incident "
                        "ended at 03:06:29 UTC.\n"));
  EXPECT_THAT(text,
              HasSubstr("- PostgreSQL orders: writes were unavailable from 03:06:02 to 03:06:29 UTC, 27.1 s (26.9 s "
                        "to 27.4 s). pg2 took over from pg1. "
                        "Nothing was lost. Cause: pg1: it is dead.\n"));
  EXPECT_THAT(text, HasSubstr("| PostgreSQL orders, downtime | 27.1 s (26.9 s to 27.4 s) | at most 2 min: met |"));
  EXPECT_THAT(text, HasSubstr("| ... during the outage: detect | 22.0 s |"));
  EXPECT_THAT(
      text,
      HasSubstr("- 03:06:24 PostgreSQL orders: the failure is detected\n- 03:06:28 PostgreSQL orders: pg2 is active\n"
                "- 03:06:29 PostgreSQL orders: the outage ends\n"
                "- 03:06:32 Alert PostgresFailover (orders), P2\n\n"));  // Its end says nothing about the incident.
  EXPECT_THAT(text, HasSubstr("Unaffected: Redis main."));
  EXPECT_THAT(text, Not(HasSubstr("Unknown")));
}

TEST(Incident, GivesTheCauseOfAnOutageBetweenTwoScrapes) {
  auto all = Failover("a:1", 27.4);
  all.push_back(Of("ha_last_outage_cause_info", 1, {{"is", "pg1: the disk is full"}}));
  EXPECT_THAT(MarkdownOf({OutagesIn(all)}), HasSubstr("Cause: pg1: the disk is full."));
}

TEST(Incident, AFailedFirstPollBeforeARestartIsNoOutage) {
  const auto reported = [](double seconds, double low_seconds) {
    return std::vector{Of("ha_last_outage_start_timestamp_seconds", kStart),
                       Of("ha_last_outage_end_timestamp_seconds", kStart + seconds),
                       Of("ha_last_outage_low_seconds", low_seconds)};
  };
  auto all = reported(53, 0);
  EXPECT_TRUE(OutagesIn(all).empty());
  all.push_back(Of("ha_last_outage_high_seconds", 100));
  EXPECT_EQ(OutagesIn(all).size(), 1u) << "the exporter saw it begin";
  EXPECT_EQ(OutagesIn(reported(53, 2)).size(), 1u) << "the exporter saw it last";
  EXPECT_EQ(OutagesIn(reported(0, 0)).size(), 1u) << "the exporter was lost with the service";
}

TEST(Incident, OfACheckIsOverAlthoughItsPageKeepsFiring) {
  Incident incident{{{kServiceOfChecks, "none/web", {}, kStart, kStart + 200, 190, 200, 210}}};
  incident.reported = kStart + 290;
  const Alert page{"SiteCheckDown", "P1", "none", kStart + 130, incident.reported, true, "", {{"check", "web"}}};
  incident.alerts = {page};
  EXPECT_THAT(MarkdownOf(incident), HasSubstr("The incident ended"));
  incident.alerts[0].labels["check"] = "wiki";
  EXPECT_THAT(MarkdownOf(incident), HasSubstr("The incident is not resolved"));
  incident.alerts.clear();
  incident.repetition = {page};
  EXPECT_THAT(MarkdownOf(incident), HasSubstr("The incident is not resolved")) << "it fails again and again";
}

TEST(Incident, ListsABlockedApplicationBesideTheFailoverThatFollowed) {
  auto all = Failover("a:1", 27.4);
  const Labels clients = {{"service", "postgres_clients"}};
  all.push_back(Of("ha_last_outage_start_timestamp_seconds", kStart - 90, clients));
  all.push_back(Of("ha_last_outage_end_timestamp_seconds", kStart, clients));
  all.push_back(Of("ha_last_outage_low_seconds", 90, clients));
  const std::string text = MarkdownOf({OutagesIn(all)});
  EXPECT_THAT(text, HasSubstr("# PostgreSQL orders: clients waited or failed for at least 90.0 s"));
  EXPECT_THAT(text, HasSubstr("- PostgreSQL orders: writes were unavailable from 03:06:02"));
  EXPECT_THAT(text, HasSubstr("| Application of PostgreSQL orders, downtime |"));
}

// Sentinels that cannot reach the master promote a replica, while clients keep writing to the old master.
TEST(Incident, IncludesDataLossWithoutAnOutage) {
  auto all = Failover("a:1", 27.4);
  std::erase_if(all, [](auto& series) {
    return series.Label("__name__").starts_with("ha_last_outage_") ||
           series.Label("__name__").find("_lost_") != std::string::npos;
  });
  all.push_back(Of("ha_last_failover_lost_low_seconds", 10.4));
  all.push_back(Of("ha_last_failover_lost_seconds", 10.6));
  all.push_back(Of("ha_last_failover_lost_high_seconds", 11.1));
  const auto outages = OutagesIn(all);
  ASSERT_EQ(outages.size(), 1u);
  EXPECT_FALSE(outages[0].was_down);
  const std::string text = MarkdownOf({outages, {}});
  EXPECT_THAT(text,
              HasSubstr("# PostgreSQL orders: 10.6 s of writes was lost (10.4 s to 11.1 s) on 24 December 2025\n"));
  EXPECT_THAT(text, HasSubstr("- PostgreSQL orders: at 03:06:28 UTC pg2 took over from pg1. No outage was "
                              "observed. 10.6 s of writes was lost (10.4 s to 11.1 s).\n"));
  EXPECT_THAT(text, HasSubstr("- Some writes may exist only on pg1"));
  EXPECT_THAT(text, HasSubstr("| PostgreSQL orders, data loss | 10.6 s of writes was lost (10.4 s to 11.1 s) | at "
                              "most 5.00 s: **missed** |"));
  // Another exporter saw the outage, and the first one only the change.
  for (auto& series : Failover("b:1", 27.4))
    if (!series.Label("__name__").starts_with("ha_last_failover_")) all.push_back(series);
  const auto one = OutagesIn(all);
  ASSERT_EQ(one.size(), 1u);
  EXPECT_TRUE(one[0].was_down);
  EXPECT_EQ(one[0].change.to, "pg2");
}

TEST(Incident, ExcludesASwitchoverOnlyIfItsLossIsKnown) {
  auto all = Failover("a:1", 27.4);
  std::erase_if(all, [](auto& series) { return series.Label("__name__").starts_with("ha_last_outage_"); });
  for (auto& series : all)
    if (series.labels.count("kind")) series.labels["kind"] = "switchover";
  EXPECT_TRUE(OutagesIn(all).empty());
  std::erase_if(all, [](auto& series) { return series.Label("__name__") == "ha_last_failover_lost_high_seconds"; });
  const auto outages = OutagesIn(all);
  ASSERT_EQ(outages.size(), 1u);
  EXPECT_THAT(MarkdownOf({outages}), HasSubstr("Unknown: the data loss of PostgreSQL orders."));
}

TEST(Incident, IncludesATimelineRegression) {
  std::vector<Series> all;
  for (auto& [name, value] : {std::pair{"timestamp_seconds", kStart},
                              {"lost_low_seconds", 11.0},
                              {"lost_seconds", 11.5},
                              {"lost_high_seconds", 12.0}})
    all.push_back(Of(std::string("postgres_ha_last_incident_") + name, value,
                     {{"pg_cluster", "orders"}, {"kind", "timeline_regression"}}));
  EXPECT_THAT(MarkdownOf({OutagesIn(all), {}}),
              HasSubstr("PostgreSQL orders: at 03:06:02 UTC an older timeline became "
                        "active again. No outage was observed. 11.5 s of writes was lost"));
}

TEST(Incident, IncludesAPageWithoutAnOutage) {
  const Alert call{"BackupNoneLeft",
                   "P1",
                   "orders",
                   kStart,
                   kStart + 3 * 3600,
                   true,
                   "orders: no valid backup is left in any place"};
  Incident incident{{}, {call}};
  incident.pages = {call};
  incident.runbooks_url = "https://docs.test/";
  const std::string text = MarkdownOf(incident);
  EXPECT_THAT(text,
              HasSubstr("# orders: no valid backup is left in any place, 24 December 2025\n\n**The incident is not "
                        "resolved.** Still firing: orders: no valid"));
  EXPECT_THAT(text, HasSubstr("Alert BackupNoneLeft has fired since 03:06:02 UTC, 3 h."));
  EXPECT_THAT(text, HasSubstr("(since 03:06:02 UTC). Follow the [runbook "
                              "BackupNoneLeft](https://docs.test/runbooks/BackupNoneLeft.md)."));
}

TEST(Incident, NoServiceWasDownOnlyIfAllWereWatched) {
  Incident incident;
  incident.pages = {{"BackupFailed", "P1", "orders", kStart, kStart + 600}};
  EXPECT_THAT(MarkdownOf(incident), HasSubstr("No service is known to have been down"));
  incident.unaffected = {"DNS"};
  EXPECT_THAT(MarkdownOf(incident), HasSubstr("No service was down, and no data loss is known."));
  incident.unwatched = {"Redis main"};
  EXPECT_THAT(MarkdownOf(incident), HasSubstr("No service is known to have been down"));
  EXPECT_THAT(MarkdownOf(incident), HasSubstr("- Unknown, because not monitored throughout: Redis main.\n"));
}

TEST(Incident, ListsAServiceThatWasDownDuringAPage) {
  Incident incident{.pages = {{"BackupFailed", "P1", "orders", kStart, kStart + 600}},
                    .unaffected = {"DNS"},
                    .also_down = {"Redis main"}};
  EXPECT_THAT(MarkdownOf(incident), HasSubstr("according to at least one exporter: Redis main.\n"));
  EXPECT_THAT(MarkdownOf(incident), Not(HasSubstr("No service")));
  incident.down_now = {"Redis main"};
  EXPECT_THAT(StepsOf(incident), HasSubstr("Redis main is down."));
}

TEST(Incident, AllServicesAreUpOnlyIfNoneIsDown) {
  Incident incident{.outages = OutagesIn(Failover("a:1", 27.4)),
                    .alerts = {{"PostgresNoFailoverCandidate", "P1", "orders", kStart, kStart + 600, true}}};
  EXPECT_THAT(MarkdownOf(incident), HasSubstr("All services are up again"));
  incident.down_now = {"Redis main"};
  EXPECT_THAT(MarkdownOf(incident), Not(HasSubstr("All services are up")));
}

TEST(Incident, TitleHasTheBoundsIfTheyAreFarApart) {
  Incident incident{{{"redis", "main", {}, kStart, kStart + 50.5, 4.83, 50.5, 96.8}}};
  EXPECT_THAT(MarkdownOf(incident), HasSubstr("unavailable for 4.83 s to 96.8 s on"));
  incident.partly_listed = {"Redis main"};
  EXPECT_THAT(MarkdownOf(incident), HasSubstr("unavailable for at least 4.83 s on"));
}

TEST(Incident, OutageDoesNotEndWithItsExporter) {
  const auto open = OutagesIn({Of("ha_service_up", 0), Of("ha_open_outage_start_timestamp_seconds", kStart)});
  Incident incident{MergeWithOngoing(open, {})};
  incident.unknown_now = {"PostgreSQL orders"};
  EXPECT_THAT(MarkdownOf(incident), HasSubstr("It is unknown whether the incident is over"));
  EXPECT_THAT(MarkdownOf(incident), HasSubstr("from 03:06:02 to 03:07:42 UTC or longer"));
  EXPECT_THAT(MarkdownOf(incident), Not(HasSubstr("the outage ends")));
  EXPECT_THAT(StepsOf(incident), HasSubstr("The current state of PostgreSQL orders is unknown."));
  incident.unknown_now.clear();
  EXPECT_THAT(MarkdownOf(incident), HasSubstr("The incident lasted at least until 03:07:42 UTC."));
}

TEST(Incident, SumOfAnIncompleteListIsALowerBound) {
  Incident incident{{{"redis", "main", {}, kStart, kStart + 10, 9, 10, 11},
                     {"redis", "main", {}, kStart + 30, kStart + 40, 9, 10, 11}}};
  EXPECT_THAT(MarkdownOf(incident), HasSubstr("unavailable 2 times, 20.0 s in total"));
  incident.partly_listed = {"Redis main"};
  EXPECT_THAT(MarkdownOf(incident), HasSubstr("unavailable at least 2 times, 20.0 s in total"));
  incident.partly_listed.clear();
  incident.outages[1].mid_seconds = incident.outages[1].high_seconds = std::nullopt;
  EXPECT_THAT(MarkdownOf(incident), HasSubstr("unavailable at least 2 times, 19.0 s in total"));
}

TEST(Incident, NextStepsLeaveTheFindingsOfAnAlertToTheTimeline) {
  const Alert page{"PostgresNoLeader",
                   "P0",
                   "orders",
                   kStart,
                   kStart + 60,
                   true,
                   std::string("orders: no writable member") + kBeforeFindings + "pg2: it can be promoted"};
  const std::string text = MarkdownOf({.alerts = {page}, .pages = {page}});
  EXPECT_THAT(text, HasSubstr("- orders: no writable member (since 03:06:02 UTC). Follow the runbook"));
  EXPECT_GT(text.rfind("it can be promoted"), text.find("Timeline"));
  EXPECT_THAT(StepsOf({.alerts = {page}, .pages = {page}}), Not(HasSubstr("it can be promoted")));
}

Alert Firing(const std::string& name, const std::string& subject, const std::string& summary) {
  return {.name = name,
          .priority = "P0",
          .subject = subject,
          .begin = kStart,
          .end = kStart + 60,
          .ongoing = true,
          .summary = summary};
}

TEST(NextSteps, LeaveOutAnAlertThatOnlyOutlastsItsOutage) {
  Incident incident{.outages = OutagesIn(Failover("a:1", 27.4)),
                    .alerts = {Firing("PostgresNoLeader", "orders", "orders: no writable member")},
                    .reported = kStart + 100};
  EXPECT_EQ(StepsOf(incident), kNothingToDo);
  EXPECT_THAT(MarkdownOf(incident), HasSubstr("The incident ended"));

  Incident much_later = incident;
  much_later.reported = kStart + 600;
  Incident down_again = incident;
  down_again.down_again = {"PostgreSQL orders"};
  Incident ongoing = incident;
  ongoing.outages[0].ongoing = true;
  Incident other_cluster = incident;
  other_cluster.alerts[0].subject = "billing";
  Incident recurring = incident;
  recurring.outages.push_back(incident.outages[0]);
  for (const Incident& unresolved : {much_later, down_again, ongoing, other_cluster, recurring})
    EXPECT_THAT(StepsOf(unresolved), HasSubstr("runbook PostgresNoLeader"));
}

TEST(NextSteps, NameEachRunbookOnceAndHaveNoSemicolon) {
  const std::vector<Alert> pages = {Firing("SiteCheckDown", "north", "north: shop fails; restart it"),
                                    Firing("SiteCheckDown", "south", "south: shop fails")};
  EXPECT_EQ(StepsOf({.alerts = pages, .pages = pages, .repetition = pages}),
            "- north: shop fails (since 03:06:02 UTC). south: shop fails (since 03:06:02 UTC). Follow the runbook "
            "SiteCheckDown.\n");
}

TEST(NextSteps, RecoverWritesOnlyWhileTheOldLeaderMayHaveThem) {
  Outage outage = OutagesIn(Failover("a:1", 27.4)).at(0);
  outage.change.lost->high_seconds = 0.2;
  Incident incident{.outages = {outage, outage}};
  EXPECT_EQ(StepsOf(incident), "- Some writes may exist only on pg1. Recover them before it is rebuilt.\n");
  incident.outages[1].change.from = "pg3";
  EXPECT_EQ(StepsOf(incident), "- Some writes may exist only on pg1 and pg3. Recover them before these are rebuilt.\n");
  incident.in_service = {{"orders", "pg1"}, {"orders", "pg3"}};
  EXPECT_EQ(StepsOf(incident), kNothingToDo);
  incident.outages[0].change.lost->low_seconds = 0.1;
  EXPECT_EQ(StepsOf(incident), "- pg1 has discarded the lost writes. Repeat those that matter.\n");
}

TEST(NextSteps, IncludeDataThatIsStillMissing) {
  const Alert page = Firing("PostgresDataLost", "orders", "orders: data is missing");
  EXPECT_THAT(StepsOf({.alerts = {page}, .pages = {page}}), HasSubstr("runbook PostgresDataLost"));
  Incident failover{.outages = OutagesIn(Failover("a:1", 27.4)), .alerts = {page}};
  EXPECT_THAT(StepsOf(failover), HasSubstr("runbook PostgresDataLost"));
  // A measured loss has its own advice.
  failover.outages[0].change.lost->high_seconds = 0.2;
  EXPECT_EQ(StepsOf(failover), "- Some writes may exist only on pg1. Recover them before it is rebuilt.\n");
  failover.alerts[0].name = "RedisDatasetReset";
  EXPECT_THAT(StepsOf(failover), HasSubstr("runbook RedisDatasetReset"));
}

TEST(NextSteps, GiveNoAllClearWithoutCurrentData) {
  EXPECT_THAT(StepsOf({.outages = OutagesIn(Failover("a:1", 27.4)), .monitored_now = false}),
              HasSubstr("The current state is unknown."));
  const Alert page = Firing("SiteCheckDown", "north", "north: shop fails");
  EXPECT_THAT(StepsOf({.alerts = {page}, .pages = {page}, .monitored_now = false}),
              testing::StartsWith("- Start the exporters"));
}

TEST(Incident, UsesTheExporterWithTheLowestUpperBound) {
  auto all = Failover("a:1", 90);
  for (auto& series : Failover("b:1", 27.4)) all.push_back(series);
  EXPECT_EQ(OutagesIn(all).at(0).high_seconds, 27.4);
}

TEST(Incident, BlindExporterDoesNotShortenAnOutage) {
  const Outage whole{"site", "all", {{"instance", "a:1"}}, kStart, kStart + 348, 343, 348, 355.03};
  const Outage blind{"site", "all", {{"instance", "b:1"}}, kStart + 118, kStart + 348, 106, 230, 340};
  const Outage rebooted{"site", "all", {{"instance", "c:1"}}, kStart + 235, kStart + 348, 113};
  const Outage cut_off{"site", "all", {{"instance", "d:1"}}, kStart, kStart + 900, 899.9, 900, 900.1};
  const auto outages = MergeOutages({blind, rebooted, cut_off, whole});
  ASSERT_EQ(outages.size(), 1u);
  EXPECT_EQ(outages[0].Seconds(), 348);
}

TEST(Incident, DoesNotUseTheBoundsOfAnEarlierOutage) {
  auto all = Failover("a:1", 27.4);
  all.at(0) = Of("ha_last_outage_start_timestamp_seconds", kStart + 17);
  all.at(2) = Of("ha_last_outage_low_seconds", 10);
  EXPECT_EQ(OutagesIn(all).at(0).DurationText(), "at least 10.0 s");
}

TEST(Incident, ListsUnknownFacts) {
  auto all = Failover("a:1", 27.4);
  std::erase_if(all, [](auto& series) {
    return series.Label("__name__") == "ha_last_outage_high_seconds" ||
           series.Label("__name__").find("_lost_") != std::string::npos;
  });
  const std::string text = MarkdownOf({OutagesIn(all), {}});
  EXPECT_THAT(text, HasSubstr("at most 2 min: unknown"));
  EXPECT_THAT(
      text, HasSubstr("Unknown: why PostgreSQL orders failed, the upper bound of the downtime of PostgreSQL orders and "
                      "the data loss of PostgreSQL orders.\n- Prometheus has no record of an alert.\n"));
}

TEST(Incident, LeavesOutAnOlderFailover) {
  auto all = Failover("a:1", 27.4);
  for (auto& series : all)
    if (series.Label("__name__") == "ha_last_failover_timestamp_seconds") series.values[0].second = kStart - 86'400;
  const auto outages = OutagesIn(all);
  ASSERT_EQ(outages.size(), 2u);
  EXPECT_FALSE(outages[0].was_down);  // The earlier failover.
  EXPECT_THAT(MarkdownOf({{outages[1]}, {}}), Not(HasSubstr("pg2")));
}

// A switchover back to the old server followed soon after the failover.
TEST(Incident, FindsTheFailoverBehindALaterSwitchover) {
  auto all = Failover("a:1", 27.4);
  for (auto& series : all)
    if (series.Label("__name__") == "ha_last_failover_timestamp_seconds") series.values[0].second = kStart + 60;
  all.push_back(Of("ha_change_timestamp_seconds", kStart + 60,
                   {{"seq", "0"}, {"from", "pg2"}, {"to", "pg1"}, {"kind", "switchover"}}));
  all.push_back(Of("ha_change_timestamp_seconds", kStart + 20,
                   {{"seq", "1"}, {"from", "pg1"}, {"to", "pg2"}, {"kind", "failover"}}));
  all.push_back(Of("ha_change_lost_low_seconds", 2, {{"seq", "1"}}));
  const auto outages = OutagesIn(all);
  EXPECT_EQ(outages.at(0).change.kind, "failover");
  EXPECT_THAT(MarkdownOf({{outages[0]}, {}}), HasSubstr("pg2 took over from pg1. At least 2.00 s of writes was lost."));
}

// At a failback, no site is lost and no alert asks for a promotion, but the exporter reports a failover.
TEST(Incident, DoesNotCallAManualFailbackAutomatic) {
  std::vector<Series> all = Failover("a:1", 27.4);
  std::erase_if(all, [](const Series& series) { return series.Label("__name__") == "ha_last_failover_info"; });
  all.push_back(Of("ha_last_failover_info", 1, {{"from", "cloud/pg"}, {"to", "home/pg"}, {"kind", "failover"}}));
  const std::string text = MarkdownOf({OutagesIn(all), {}});
  EXPECT_THAT(text, HasSubstr("home/pg took over from cloud/pg."));
  EXPECT_THAT(text, Not(HasSubstr("automatic")));
}

TEST(Incident, ReportsAnOngoingOutage) {
  auto all = Failover("a:1", 27.4);
  all.push_back(Of("ha_open_outage_seconds", 40));
  all.push_back(Of("ha_service_up", 0));
  auto outages = OutagesIn(all);
  ASSERT_EQ(outages.size(), 2u);
  const std::string text = MarkdownOf({{outages[1]}, {}});
  EXPECT_THAT(
      text,
      HasSubstr("# PostgreSQL orders: writes were unavailable since 03:07:02 UTC on 24 December 2025\n\n**The incident "
                "is ongoing.** Still down: PostgreSQL orders (since 03:07:02 UTC).\n"));
  EXPECT_THAT(text, HasSubstr("40 s so far."));
  EXPECT_THAT(text, Not(HasSubstr("nothing that needs action")));
  // Another exporter sees the service up, so clients are served.
  all.push_back(Of("ha_service_up", 1, {}, "b:1"));
  EXPECT_EQ(OutagesIn(all).size(), 1u);
}

// The outage was over before the old master followed.
TEST(Incident, ListsLaterPhasesSeparately) {
  auto outages = OutagesIn(Failover("a:1", 27.4));
  outages[0].change.phases = {{"detect", 20}, {"demote", 41}};
  const std::string text = MarkdownOf({outages, {}});
  EXPECT_THAT(text, HasSubstr("| ... during the outage: detect | 20.0 s |"));
  EXPECT_THAT(text, HasSubstr("| ... after the outage: demote | 41.0 s |"));
}

TEST(Incident, PhasesDoNotAddUpToMoreThanTheOutage) {
  auto outages = OutagesIn(Failover("a:1", 27.4));
  outages[0].change.phases = {{"detect", 26}, {"promote", 2}, {"announce", 1}, {"route", 3.37}};
  EXPECT_THAT(MarkdownOf({outages}), HasSubstr("| ... during the outage: detect | 26.0 s | |\n"
                                               "| ... during the outage: promote | 1.10 s | |\n"
                                               "| ... after the outage: promote | 0.90 s | |\n"
                                               "| ... after the outage: announce | 1.00 s | |\n"
                                               "| ... after the outage: route | 3.37 s | |\n"));
}

TEST(Incident, IsTheSameWithTwoPrometheusReplicas) {
  std::vector<Series> both;
  for (const char* replica : {"a", "b"})
    for (Series series : Failover("a:1", 27.4)) {
      series.labels["any_label"] = replica;
      both.push_back(series);
    }
  const Alert alert{"PostgresFailover", "P2", "orders", kStart + 30, kStart + 90};
  std::vector<Alert> alerts = {{"PostgresFailover", "P2", "orders", kStart + 37, kStart + 90}, alert};
  MergeDuplicateAlerts(alerts);
  EXPECT_EQ(MarkdownOf({OutagesIn(both), alerts}), MarkdownOf({OutagesIn(Failover("a:1", 27.4)), {alert}}));
}

TEST(Incident, CorrectsTheExportersClock) {
  auto all = Failover("a:1", 27.4);
  for (auto& series : all)
    if (series.Label("__name__").ends_with("_timestamp_seconds")) series.values[0].second += 3600;
  all.push_back({{{"__name__", "ahead_seconds"}, {"instance", "a:1"}}, {{kStart + 100, 3600.2}}});
  const auto outages = OutagesIn(all);
  EXPECT_NEAR(outages.at(0).start, kStart, 1);
  EXPECT_EQ(outages[0].change.to, "pg2");
}

TEST(Incident, IsASelfContainedHtmlPage) {
  auto outages = OutagesIn(Failover("a:1", 27.4));
  outages[0].scope = "<script>x</script>";
  outages[0].causes = {"[a](javascript:b) *c*"};
  const Document report = ReportOf({.outages = outages,
                                    .alerts = {{"PostgresFailover", "P2", "orders", kStart + 30, kStart + 90, true}},
                                    .runbooks_url = "https://docs.test/",
                                    .dashboards_url = "https://grafana.test"});
  const std::string page = report.Html();
  EXPECT_THAT(page, HasSubstr("<svg width=\"100%\""));
  EXPECT_THAT(page, HasSubstr("prefers-color-scheme:dark"));
  EXPECT_THAT(page, HasSubstr("name=viewport"));
  EXPECT_THAT(page, HasSubstr("<a href=\"https://docs.test/runbooks/PostgresFailover.md\">"));
  for (auto* other : {"<script", " src=", "<link", "@import", "url("}) EXPECT_THAT(page, Not(HasSubstr(other)));
  EXPECT_THAT(report.markdown(), HasSubstr("\\[a\\](javascript:b) \\*c\\*"));
}

TEST(IncidentReport, ACrowdedPictureCountsTheAlertsThatItOmits) {
  Incident incident{.outages = OutagesIn(Failover("a:1", 27.4))};
  incident.alerts.assign(20, {"PostgresFailover", "P2", "orders", kStart + 30, kStart + 90, true});
  EXPECT_THAT(ReportOf(incident).Html(), HasSubstr("the alerts that did not page (20)"));
}

}  // namespace sentinelctl::incident_test
