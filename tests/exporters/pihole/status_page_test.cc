// Tests the text of the status page.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/exporters/pihole/replay.h"
#include "tests/support/report.h"
#include "tests/support/report_words.h"

namespace status_page_test {

using enum ProbeOutcome;

PiholesOptions WithUpstream(PiholesOptions options) {
  for (auto& pihole : options.piholes) pihole.upstreams = {{"192.0.2.53", 53}};
  return options;
}

// The polls of Pi-hole a have these outcomes. The other Pi-holes are healthy.
struct Scene {
  Piholes piholes;
  Scene(const Outcomes& outcomes, ApiState api, std::vector<std::string> names = {"a", "b", "c"})
      : piholes(WithUpstream(ThreePiholes(names))) {
    for (double at : {0, 15, 16, 17})
      for (auto& name : names) {
        Feed(piholes, Dns(at, name, at > 0 && name == "a" ? outcomes : Outcomes()));
        Feed(piholes, Api(at + 0.5, name, at > 0 && name == "a" ? api : ApiState::kOk, Blocking::kEnabled));
      }
  }
  Report Seen() const { return StatusReport(piholes.Snapshot(NowAt(18))); }
};

TEST(PiholesReport, ReportsThatAllAreHealthy) {
  const Report well = Scene({}, ApiState::kOk).Seen();
  EXPECT_EQ(well.now.title, "DNS is up");
  EXPECT_EQ(well.now.lead, "a, b and c resolve and block.");
  EXPECT_EQ(RowOf(well.next, "If a fails"), "b and c still resolve and block.");
  EXPECT_EQ(well.strips[0].words, "no outage while monitored");
}

TEST(PiholesReport, OnePiholeIsCompleteAndNoTextSpeaksOfOthers) {
  const Report well = Scene({}, ApiState::kOk, {"a"}).Seen();
  EXPECT_EQ(well.now.grade, Grade::kGood);
  EXPECT_EQ(well.next.title, "");
  EXPECT_EQ(well.forecasts.at(0).after, After::kDown);
  const Outcomes silent = {{"resolve", kTimeout}, {"blocked", kTimeout}, {"uncached", kTimeout}};
  for (const Report& report : {well, Scene(silent, ApiState::kTimeout, {"a"}).Seen()})
    EXPECT_THAT(WordsOf(report), testing::Not(testing::ContainsRegex("ll Pi-holes|(other|any) Pi-hole|wo or more")));
}

// The page must give the reason for every Pi-hole that is down.
TEST(PiholesReport, ReportsWhyOneIsDown) {
  const Scene scene({{"uncached", kTimeout}}, ApiState::kOk);
  const Report ill = scene.Seen();
  EXPECT_EQ(ill.now.grade, Grade::kWarn);
  EXPECT_EQ(ill.now.title, "DNS is up, but a is not healthy");
  EXPECT_THAT(RowOf(ill.now, "a"), testing::StartsWith("Its upstream does not respond. It has not resolved"));
  EXPECT_EQ(ill.now.runbook, "PiholeUpstreamDead");
  EXPECT_EQ(ill.tables[0].rows[0][1].text, "Its upstream does not respond");
  EXPECT_TRUE(ill.tables[0].rows[0][1].bad);
  EXPECT_EQ(ill.events[0].text, "a: no filtered DNS: its upstream does not respond");
}

TEST(PiholesReport, GivesAdviceForEachCause) {
  Scene scene(Each(kTimeout), ApiState::kTimeout);
  for (double at : {15.2, 16.2, 17.2}) Feed(scene.piholes, Dns(at, "b", {{"uncached", kTimeout}}));
  const ReportCard now = scene.Seen().now;
  EXPECT_EQ(now.title, "DNS is up, but a and b are not healthy");
  EXPECT_EQ(now.lead, "Clients of a wait for a timeout on each query that they send there.");
  EXPECT_NE(RowOf(now, "Do now on a"), "");
  EXPECT_EQ(now.runbook, "PiholesDown") << "as the pager says";
  EXPECT_EQ(RowOf(now, "Do now on b"), "Check the internet connection and the upstream, or configure another one.");
}

TEST(PiholesReport, ListsEveryPossibleCause) {
  auto advice = [](const Outcomes& outcomes, ApiState api) { return RowOf(Scene(outcomes, api).Seen().now, "Do now"); };
  using testing::AllOf, testing::HasSubstr;
  EXPECT_THAT(advice(Each(kTimeout), ApiState::kOk), AllOf(HasSubstr("dns.listeningMode"), HasSubstr("port 53")));
  EXPECT_THAT(advice({{"uncached", kServfail}}, ApiState::kOk), AllOf(HasSubstr("DNSSEC"), HasSubstr("upstream")));
  EXPECT_THAT(advice({}, ApiState::kTimeout), AllOf(HasSubstr("api.timeout"), HasSubstr("webserver.log")));
  EXPECT_THAT(advice({{"resolve", kNxdomain}}, ApiState::kOk), HasSubstr("local record"));
}

TEST(PiholesReport, StatesNoGuessWhereSeveralFaultsLookAlike) {
  struct Case {
    Outcomes dns;
    ApiState api;
    std::string seen;
    std::vector<std::string> suspects;
  };
  const Case cases[] = {{Each(kConnectionRefused), ApiState::kUnreachable, "DNS port is closed", {"FTL", "firewall"}},
                        {Each(kConnectionRefused), ApiState::kHttpError, "DNS port is closed", {"FTL", "firewall"}},
                        {Each(kTimeout), ApiState::kNoConnection, "nor its API", {"power", "network", "firewall"}},
                        {Each(kTimeout), ApiState::kUnreachable, "does not respond", {"machine", "FTL", "firewall"}},
                        {Each(kTimeout), ApiState::kTimeout, "never responds", {"machine", "FTL", "firewall"}},
                        {Each(kTimeout), ApiState::kOk, "silent or fails", {"network", "firewall", "another process"}},
                        {{{"uncached", kRefused}}, ApiState::kOk, "refuses new names", {"upstream", "route"}},
                        {{{"uncached", kUnexpectedAnswer}}, ApiState::kOk, "unexpected response", {"router", "record"}},
                        {{}, ApiState::kUnreachable, "connection to its API", {"webserver.port", "firewall"}},
                        {{}, ApiState::kNoConnection, "connection to its API", {"webserver.port", "firewall"}},
                        {{}, ApiState::kHttpError, "returns an error", {"FTL", "proxy", "URL"}}};
  for (const Case& each : cases) {
    const ReportCard now = Scene(each.dns, each.api).Seen().now;
    EXPECT_THAT(RowOf(now, "a"), testing::HasSubstr(each.seen));
    for (const std::string& suspect : each.suspects) {
      EXPECT_THAT(RowOf(now, "a"), testing::Not(testing::HasSubstr(suspect)));
      EXPECT_THAT(RowOf(now, "Do now"), testing::HasSubstr(suspect));
    }
  }
}

TEST(PiholesReport, AdvisesToRebuildListsThatDoNotBlock) {
  const Scene scene({{"blocked", kNotBlocked}, {"blocked_aaaa", kNotBlocked}}, ApiState::kOk);
  EXPECT_THAT(RowOf(scene.Seen().now, "Do now"), testing::HasSubstr("pihole -g"));
}

// Without an API, the server may be AdGuard Home, Blocky or a router.
TEST(PiholesReport, AdviceOnWhatDnsShowsSuitsAnyResolver) {
  for (const Outcomes& dns : {Outcomes{{"blocked", kNotBlocked}, {"blocked_aaaa", kNotBlocked}},
                              Outcomes{{"uncached", kRefused}}, Each(kConnectionRefused), Each(kTimeout)}) {
    const std::string advice = RowOf(Scene(dns, ApiState::kUnreachable).Seen().now, "Do now");
    EXPECT_THAT(advice, testing::ContainsRegex("[Oo]n a Pi-hole"));
  }
}

// It may be the last one that does, and a restart may fail.
TEST(PiholesReport, NeverRestartsAPiholeThatResolves) {
  for (const ApiState api :
       {ApiState::kTimeout, ApiState::kUnreachable, ApiState::kNoConnection, ApiState::kAuthFailed}) {
    const std::string advice = RowOf(Scene({}, api, {"a"}).Seen().now, "Do now");
    EXPECT_NE(advice, "");
    EXPECT_THAT(advice, testing::Not(testing::ContainsRegex("[Rr]estart|[Kk]ill|[Ss]top")));
  }
}

// The silence may be that of the path from the exporter.
TEST(PiholesReport, AsksForALocalQueryBeforeAHungPiholeIsKilled) {
  EXPECT_THAT(RowOf(Scene(Each(kTimeout), ApiState::kTimeout).Seen().now, "Do now"),
              testing::HasSubstr("`dig pi.hole @127.0.0.1` there. If that fails too, kill"));
}

// Thirty rows would push the advice off the screen.
TEST(PiholesReport, GroupsManyPiholesByReason) {
  std::vector<std::string> names;
  for (int i = 0; i < 30; ++i) names.push_back("p" + std::to_string(i + 10));
  const Report well = Scene({}, ApiState::kOk, names).Seen();
  EXPECT_EQ(well.now.lead, "p10, p11, p12, p13 and 26 others resolve and block.");
  EXPECT_EQ(RowOf(well.next, "If one fails"), "The others still resolve and block.");
  Scene scene({}, ApiState::kOk, names);
  for (double at : {18, 19, 20, 21})
    for (auto& name : names) Feed(scene.piholes, Dns(at, name, Each(kTimeout)));
  const ReportCard down = StatusReport(scene.piholes.Snapshot(NowAt(22))).now;
  EXPECT_EQ(down.grade, Grade::kDown);
  EXPECT_LE(down.rows.size(), 4u);
  EXPECT_NE(RowOf(down, "p10, p11, p12, p13 and 26 others"), "");
}

TEST(PiholesReport, ReportsAWrongPassword) {
  const Report denied = Scene({}, ApiState::kAuthFailed).Seen();
  EXPECT_EQ(denied.now.runbook, "PiholeApiDenied");
  EXPECT_EQ(denied.tables[0].rows[0][2].text, "wrong password, or access denied");
  EXPECT_EQ(RowOf(denied.now, "a").substr(0, 46), "Its API rejects the exporter: wrong password, ");
}

TEST(PiholesReport, DistinguishesTheRemainingStates) {
  const Report down = Scene(Each(kTimeout), ApiState::kTimeout, {"a"}).Seen();
  EXPECT_EQ(down.now.grade, Grade::kDown);
  EXPECT_EQ(down.now.title, "DNS is down");
  EXPECT_EQ(down.next.title, "");
  EXPECT_EQ(Scene({{"blocked", kNotBlocked}}, ApiState::kOk, {"a"}).Seen().now.title,
            "DNS is up, but nothing is blocked");
  EXPECT_EQ(Scene(Each(kTimeout), ApiState::kTimeout, {"a", "b"}).Seen().next.title,
            "It would not survive the next failure");
  EXPECT_EQ(StatusReport(Piholes(ThreePiholes()).Snapshot(NowAt(0))).now.grade, Grade::kUnknown);
}

}  // namespace status_page_test
