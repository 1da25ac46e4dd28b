#include "exporters/sentinelctl/live/whatif.h"

#include <unistd.h>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace sentinelctl::whatif_test {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;

ReportedForecast Make(const std::string& by, const std::string& gone, const std::string& after,
                      const std::string& service = "postgres") {
  ReportedForecast forecast{{service, "main", ByNamed(by), gone, AfterNamed(after), "Why."}, "watch1.example.org"};
  if (after == "works") forecast.within_objectives = true;
  return forecast;
}

Selection Select(const std::vector<ReportedForecast>& forecasts, const std::string& name, bool part_only = false) {
  const auto resolve = [](const std::string& host) {
    const std::map<std::string, std::string> addresses = {
        {"pg1", "10.0.0.1"}, {"pg1.example.org", "10.0.0.1"}, {"db", "10.0.0.1"}};
    std::set<std::string> names = {host};
    if (addresses.contains(host)) names.insert(addresses.at(host));
    return names;
  };
  return WhatIf(Topology({forecasts}), {.name = name, .part_only = part_only, .resolve = resolve});
}

std::vector<std::string> Names(const Selection& selection) {
  std::vector<std::string> names;
  for (auto& forecast : selection.forecasts) names.push_back(std::string(forecast.by) + " " + forecast.gone);
  return names;
}

TEST(WhatIf, MatchesAMachineByAnyOfItsNames) {
  const std::vector<ReportedForecast> forecasts = {
      Make("machine", "10.0.0.1", "works"), Make("machine", "pg1.example.org", "works", "redis"),
      Make("machine", "10.0.0.2", "down"), Make("machine", "localhost", "down", "dns")};
  for (const char* name : {"pg1", "PG1", "pg1.example.org", "10.0.0.1", "db"})
    EXPECT_THAT(Names(Select(forecasts, name)), ElementsAre("machine 10.0.0.1", "machine pg1.example.org")) << name;
  EXPECT_THAT(Names(Select(forecasts, "watch1")), ElementsAre("machine localhost"));
  EXPECT_THAT(Names(Select(forecasts, "pg")), IsEmpty());
  EXPECT_EQ(Select(forecasts, "pg1.other.org").gap,
            "no exporter knows pg1.other.org; whatif without a name lists the known ones");
}

TEST(WhatIf, UsesTheAddressesThatOnlyTheExporterCanResolve) {
  ReportedForecast named = Make("machine", "postgres-primary", "works");
  EXPECT_THAT(Names(Select({named}, "pg1")), IsEmpty());
  named.addresses = {"172.18.0.2", "10.0.0.1"};
  EXPECT_THAT(Names(Select({named}, "pg1")), ElementsAre("machine postgres-primary"));
  EXPECT_EQ(ResultOf(Select({Make("machine", "172.18.0.2", "down", "redis"), named}, "postgres-primary")), Result::kNo);
}

TEST(WhatIf, MatchesPartsAndSitesByName) {
  const std::vector<ReportedForecast> forecasts = {
      Make("part", "pg1", "takes_over"), Make("machine", "10.0.0.1", "down"),
      Make("part", "etcd 10.0.0.1:2379", "works"), Make("site", "home", "by_hand")};
  EXPECT_THAT(Names(Select(forecasts, "pg1")), ElementsAre("machine 10.0.0.1"));
  EXPECT_THAT(Names(Select(forecasts, "10.0.0.1:2379")), ElementsAre("part etcd 10.0.0.1:2379"));
  EXPECT_EQ(ResultOf(Select(forecasts, "10.0.0.1:2379")), Result::kYes);
  EXPECT_THAT(Names(Select(forecasts, "home")), ElementsAre("site home"));
}

// "pg2" does not resolve. Rebooting its machine also stops etcd and Redis.
TEST(WhatIf, AMemberNameStandsForItsMachineInAllServices) {
  ReportedForecast member = Make("part", "pg2", "works");
  member.machine = "10.0.0.2";
  const std::vector<ReportedForecast> forecasts = {member, Make("machine", "10.0.0.2", "works"),
                                                   Make("machine", "10.0.0.2", "down", "redis")};
  EXPECT_EQ(ResultOf(Select(forecasts, "pg2")), Result::kNo);
  EXPECT_EQ(ResultOf(Select(forecasts, "pg2", true)), Result::kYes);
}

TEST(WhatIf, AMemberWithoutAKnownMachineIsUnknown) {
  const Selection selection = Select(
      {Make("part", "pg2", "works"), Make("machine", "10.0.0.2", "down"), Make("machine", "pg2", "works", "redis")},
      "pg2");
  EXPECT_EQ(ResultOf(selection), Result::kUnknown);
  EXPECT_THAT(selection.gap, HasSubstr("its machine is unknown"));
}

TEST(WhatIf, APartThatIsWorseThanItsMachineCounts) {
  EXPECT_EQ(ResultOf(Select({Make("part", "pg1", "down"), Make("machine", "10.0.0.1", "works")}, "pg1")), Result::kNo);
}

TEST(WhatIf, YesNeedsAutomaticRecoveryWithinTheObjectives) {
  const auto result = [](const std::string& after, std::optional<bool> within_objectives, Tri met = true) {
    ReportedForecast forecast = Make("part", "pg1", after);
    forecast.within_objectives = within_objectives;
    forecast.preconditions = {{"quorum", met, "Evidence."}};
    return ResultOf(forecast);
  };
  for (const char* after : {"works", "takes_over"}) {
    EXPECT_EQ(result(after, true), Result::kYes);
    EXPECT_EQ(result(after, false), Result::kNo);
    EXPECT_EQ(result(after, std::nullopt), Result::kUnknown);
    EXPECT_EQ(result(after, true, Tri()), Result::kUnknown);
  }
  EXPECT_EQ(result("by_hand", true), Result::kNo);
  EXPECT_EQ(result("a future outcome", true), Result::kUnknown);
  EXPECT_EQ(ResultOf(Selection{{Make("part", "pg1", "unknown"), Make("part", "pg1", "down")}}), Result::kNo);
  EXPECT_EQ(ResultOf(Selection{}), Result::kUnknown);
}

TEST(WhatIf, ListsTheWorstFirstAndExplainsOnRequest) {
  ReportedForecast failover = Make("part", "pg1", "takes_over");
  failover.seconds = 27;
  failover.lost_seconds = 3;
  ReportedForecast stall = Make("part", "pg2", "works");
  stall.seconds = 40;
  stall.within_objectives = false;
  EXPECT_EQ(
      FailureList({stall, failover, Make("part", "place copy", "works"), Make("machine", "localhost", "down", "redis"),
                   Make("machine", "localhost", "works"), Make("site", "cloud", "works")},
                  64),
      "If machine watch1.example.org fails:\n"
      "  redis main  DOWN: Why.\n"
      "If pg1 fails:\n"
      "  postgres main  down up to 27 s: Why. Data loss: up to 3 s of\n"
      "                 writes.\n"
      "If pg2 fails:\n"
      "  postgres main  stalls up to 40 s: Why. This exceeds the RTO or\n"
      "                 RPO.\n"
      "Failures with no impact: site cloud and backup location copy.\n");
  stall.preconditions = {{"quorum", true, "2 of 3 remain.", 2}, {"route", Tri(), "No route.", {}, "Set routes."}};
  stall.successors = {{"pg2", Now::Read().unix_seconds - 3 * 86'400 - 60}, {"pg3"}};
  EXPECT_THAT(Checklists({stall}, 80), HasSubstr("  met      quorum: 2 of 3 remain. (2 s ago)\n"
                                                 "  unknown  route: No route.\n"
                                                 "           Remedy: Set routes.\n"
                                                 "  history  pg2 last took over 3 d"));
  EXPECT_THAT(Checklists({stall}, 80), HasSubstr("pg3 has not been seen to take over."));
}

ReportedForecast Failover(const std::string& by, const std::string& gone, const std::string& service = "postgres") {
  ReportedForecast forecast = Make(by, gone, "takes_over", service);
  forecast.seconds = 27;
  forecast.lost_seconds = 0;
  forecast.within_objectives = true;
  return forecast;
}

TEST(WhatIf, FoldsTheServicesWithoutImpactAndUsesKnownNames) {
  std::vector<ReportedForecast> forecasts = {Make("machine", "db1", "works", "dns"),
                                             Make("machine", "db1", "works", "site"), Failover("machine", "db1"),
                                             Failover("machine", "db1")};
  forecasts[0].scope = forecasts[1].scope = "all";
  EXPECT_EQ(ImpactList(forecasts, nullptr, 80),
            "postgres main  down up to 27 s: Why.\nThere is no impact on DNS and the public name.\n");
}

TEST(WhatIf, ARefusalGivesTheDecidingPreconditionOnce) {
  ReportedForecast slow = Failover("machine", "10.0.0.1", "redis");
  slow.why = "The Sentinels promote a replica automatically. The replica lags.";
  slow.within_objectives = false;
  slow.preconditions = {{"quorum", true, "2 of 3 remain."}, {"rto", false, "It takes 27 s; the objective is 10 s."}};
  EXPECT_EQ(ImpactList({slow}, &slow, 80), "redis main  down up to 27 s\n");
  EXPECT_EQ(AnswerSentence(Result::kNo, {"Cache1"}, {slow}, ""),
            "No: do not switch off Cache1 yet, because of redis main: It takes 27 s; the objective is 10 s. The "
            "replica lags.");
}

TEST(WhatIf, AFailedPreconditionThatDecidesHasARemedy) {
  ReportedForecast last = Make("machine", "dns3", "down", "dns");
  last.preconditions = {{"route_serves", false, "It matters less."}, {"pihole_remains", false, last.why}};
  EXPECT_EQ(ForecastDetails(last), "Why. Restore or add another Pi-hole first.");
  last.preconditions.back().name = "of_a_newer_exporter";
  EXPECT_EQ(ForecastDetails(last), "Why.");
}

TEST(WhatIf, StatesParticularAssumptionsOnceAndCountsTheRest) {
  std::vector<ReportedForecast> forecasts = {Failover("machine", "db1"), Failover("machine", "db1", "redis")};
  for (ReportedForecast& forecast : forecasts) {
    forecast.assumptions = {"The links work.", "No route is needed."};
    forecast.general_assumptions = {"The links work."};
  }
  EXPECT_EQ(AssumptionsText(forecasts, 80),
            "Assumed, and not checked (--explain lists 1 more):\n"
            "- No route is needed.\n");
}

TEST(WhatIf, DoesNotBreakASwitchoverCommand) {
  EXPECT_EQ(Wrapped("", "pg1 leads. Switch over first: patronictl switchover main", 42),
            "pg1 leads. Switch over first:\npatronictl switchover main\n");
}

TEST(WhatIf, EndsWithOneSentenceThatAnswers) {
  const ReportedForecast harmless = Make("machine", "db1", "works", "dns");
  EXPECT_EQ(AnswerSentence(Result::kYes, {"db1"}, {harmless}, ""), "Yes: db1 may be switched off, without impact.");
  EXPECT_EQ(AnswerSentence(Result::kYes, {"db1"}, {harmless, Failover("machine", "db1")}, ""),
            "Yes: db1 may be switched off. Clients of postgres main wait up to 27 s.");
  const ReportedForecast down = Make("machine", "db2", "down");
  EXPECT_EQ(AnswerSentence(Result::kNo, {"db1", "db2"}, {harmless, down}, ""),
            "No: do not switch off machine db2 yet, because of postgres main: Why.");
  EXPECT_EQ(AnswerSentence(Result::kUnknown, {"db9"}, {}, "no exporter knows db9"), "Unknown: no exporter knows db9.");
  EXPECT_THAT(AnswerSentence(Result::kYes, {}, {harmless, down}, ""),
              testing::StartsWith("1 of 2 failures would need"));
}

TEST(WhatIf, PlannedWorkNeedsAMachineWithoutAnActiveRole) {
  const auto planned = [](ReportedForecast forecast, const std::string& active_part) {
    forecast.active_part = active_part;
    if (!active_part.empty()) forecast.switchover = "patronictl switchover main";
    RequireNoActiveRole(forecast);
    return forecast;
  };
  EXPECT_EQ(ResultOf(planned(Make("machine", "db2", "works"), "")), Result::kYes);
  const ReportedForecast leader = planned(Failover("machine", "db1"), "pg1");
  EXPECT_EQ(ResultOf(leader), Result::kNo);
  EXPECT_EQ(ForecastDetails(leader), "pg1 has the active role. Switch over first: patronictl switchover main");
  EXPECT_EQ(ResultOf(planned(Failover("machine", "db1"), "")), Result::kNo);  // From Prometheus.
  EXPECT_EQ(ResultOf(planned(Make("machine", "db1", "unknown"), "pg1")), Result::kNo);
  EXPECT_EQ(ForecastDetails(planned(Make("machine", "db1", "by_hand"), "pg1")), "Why.");
  for (const char* after : {"by_hand", "unknown", "down"})
    EXPECT_THAT(Checklists({planned(Make("machine", "db1", after), "pg1")}, 100),
                testing::Not(HasSubstr("patronictl")));
}

TEST(WhatIf, PromisesUsersNoShortOutageIfADatabaseNeedsManualAction) {
  std::vector<ReportedForecast> forecasts = {Failover("site", "home", "site"), Failover("site", "home")};
  ApplyDependencies(forecasts);
  EXPECT_EQ(forecasts[0].seconds, 27);
  forecasts[1].after = After::kByHand;
  ApplyDependencies(forecasts);
  EXPECT_EQ(forecasts[0].after, After::kByHand);
  EXPECT_THAT(FailureList({forecasts[0]}, 80), testing::Not(HasSubstr("27 s")));
}

TEST(WhatIf, PromisesUsersNothingIfADatabaseIsUnknown) {
  std::vector<ReportedForecast> forecasts = {Failover("site", "home", "site"), Make("site", "home", "unknown")};
  ApplyDependencies(forecasts);
  EXPECT_EQ(ImpactText(forecasts[0]), "unknown");
}

TEST(WhatIf, NoFailureIsHarmlessToADatabaseThatHasAnOutage) {
  const auto result = [](const std::string& service, const std::string& after) {
    Report report;
    report.now.grade = Grade::kDown;
    report.forecasts = {Make("machine", "db3", after, service)};
    Snapshot snapshot;
    AddReports("a:1", {"exporter", "1", "a", {report}}, snapshot);
    return ResultOf(snapshot.forecasts.at(0));
  };
  EXPECT_EQ(result("postgres", "works"), Result::kUnknown);
  EXPECT_EQ(result("postgres", "down"), Result::kNo);
  EXPECT_EQ(result("site", "works"), Result::kYes);  // Any of its checks may be the one that is down.
}

TEST(WhatIf, TwoAddressesOfOneMachineAreNotJudgedSeparately) {
  const Selection split = Select({Make("machine", "10.0.0.1", "works"), Make("machine", "pg1", "works")}, "pg1");
  EXPECT_EQ(ResultOf(split), Result::kUnknown);
  EXPECT_THAT(split.gap, HasSubstr("key machines"));
  ReportedForecast declared = Make("machine", "db7", "works");
  declared.addresses = {"10.0.0.7", "replication.example.org"};
  for (const char* name : {"db7", "10.0.0.7", "replication.example.org"})
    EXPECT_EQ(ResultOf(Select({declared}, name)), Result::kYes) << name;
}

TEST(WhatIf, AReportThatFailedLeavesAGap) {
  Report report;
  report.now.title = "The state of piholes is unknown";
  report.next.survival = Survival::kUnknown;
  Snapshot snapshot;
  AddReports("a:1", {"pihole-exporter", "1", "a", {report}}, snapshot);
  EXPECT_THAT(snapshot.gaps, ElementsAre("a:1 has no forecasts: The state of piholes is unknown"));
}

TEST(WhatIf, AwaitsOnlyPollsThatPrecededTheQuestionAndAreRepeatedSoon) {
  const auto awaits = [](std::optional<double> age_seconds, int waited_seconds) {
    Forecast forecast;
    forecast.preconditions = {{"quorum", true, "2 of 3 remain.", age_seconds}};
    return AwaitsPoll(forecast, std::chrono::seconds(waited_seconds));
  };
  EXPECT_TRUE(awaits(14, 0));
  EXPECT_TRUE(awaits(19, 5));
  EXPECT_FALSE(awaits(4, 5));
  EXPECT_FALSE(awaits(200, 0));
  // The wait is longest for a poll that came just before the question.
  EXPECT_TRUE(awaits(29.999, 29));
  EXPECT_FALSE(awaits(30, 29));
  EXPECT_FALSE(awaits(30.001, 30));
  EXPECT_FALSE(awaits(std::nullopt, 0));
}

// `sentinelctl whatif "$(hostname)"` must match whichever address the exporters use.
TEST(WhatIf, KnowsThisMachineByAllItsAddresses) {
  char name[256] = "";
  ASSERT_EQ(gethostname(name, sizeof name - 1), 0);
  const Deadline deadline = Deadline::In(std::chrono::seconds(10));
  const auto own = NamesOf("localhost", deadline);
  EXPECT_TRUE(own.count(name) && own.count("127.0.0.1")) << name;
  for (const std::string& other : {std::string(name), std::string("127.0.1.1"), std::string("127.0.0.1")})
    for (auto& one : own) EXPECT_TRUE(NamesOf(other, deadline).count(one)) << one << " is missing for " << other;
}

TEST(WhatIf, AdvisesToAddNoExporterThatHasJustFailed) {
  const auto advice = [](const std::string& silent_peers, const std::string& timed_out) {
    const std::string json = R"({"reports":[],"silent_peers":[)" + silent_peers + R"(],"peer_forecasts":[
      {"url":"http://10.0.0.9:10062","service":"redis","scope":"main","by":"machine","gone":"db1"}]})";
    Snapshot snapshot;
    AddReports("http://10.0.0.9:10061", ReadReportJson(json).value(), snapshot);
    if (!timed_out.empty()) AddSilentExporter(timed_out, snapshot);
    return WhatIf(Topology(snapshot), {"db1"}).forecasts.at(0).remedy;
  };
  EXPECT_EQ(advice("", ""), "Add --exporter http://10.0.0.9:10062");
  EXPECT_EQ(advice(R"("http://10.0.0.9:10062")", ""), "First restore the exporter at http://10.0.0.9:10062.");
  for (const std::string url : {"http://10.0.0.9:10062", "http://localhost:10062"})
    EXPECT_EQ(advice("", url), "First restore the exporter at " + url + ".");
}

}  // namespace sentinelctl::whatif_test
