// The exporter polls a fake Pi-hole at its own pace, on a clock of the test's.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/exporters/pihole/agreement.h"
#include "tests/exporters/pihole/api_polls.h"
#include "tests/exporters/pihole/dns_watch.h"
#include "tests/exporters/pihole/replay.h"
#include "tests/support/report.h"

namespace household_test {

using namespace std::chrono_literals;
using testing::HasSubstr, testing::Not, testing::StartsWith;

struct Household {
  explicit Household(const std::string& api = "")
      : options(
            PiholesFrom("piholes: [{name: pi, dns: '127.0.0.1:" + std::to_string(fake.dns_port()) + "'" + api + "}]")
                .value()),
        piholes(options),
        eye(nullptr, "pi", options.piholes.at(0).dns, options.probes, options.intervals.dns, options.intervals.chaos,
            [this](auto& server, auto& queries, auto&, auto transport) { return Ask(server, queries, transport); }) {}

  // Only a fake that has a fault refuses, so its refusals can stand for timeouts that take no time.
  std::vector<DnsOutcome> Ask(const DnsServer& server, const std::vector<DnsQuery>& queries,
                              DnsTransport transport) const {
    std::vector<DnsOutcome> outcomes = AskDnsTogether(server, queries, Deadline::In(30s), transport);
    for (DnsOutcome& outcome : outcomes)
      if (refusals_time_out && outcome.answer.ok() && outcome.answer->message.rcode == kRcodeRefused)
        outcome.answer = absl::DeadlineExceededError("no response in time");
    return outcomes;
  }

  // Returns the state after that time.
  std::string After(Duration time) {
    for (now += time; next <= now; next = eye.NextLook(next, next)) {
      if (responses) RepeatResponses(Seconds(next - At(0)));
      eye.Learn(nullptr, next, piholes.blocks_nothing("pi", next));
      Feed(piholes, {{"dns pi", next, next}, "pi", eye.Ask(Deadline::In(30s), next)});
    }
    const auto state = piholes.state("pi", now);
    return state ? std::string(PiholeStateName(*state)) : "unknown";
  }

  // Changes the fake, and reads its API. These responses are then repeated before each poll over DNS.
  void Change(const std::string& switches) {
    fake.Tell(switches);
    responses = Polls(fake).Poll().snapshot;
  }

  void RepeatResponses(double at) {
    ApiSnapshot repeated;
    repeated.summary = {responses->summary.value, At(at), 15s};
    repeated.blocking = {responses->blocking.value, At(at), 15s};
    Feed(piholes, ApiWith(at, "pi", repeated));
  }

  ReportCard Card() const { return StatusReport(piholes.Snapshot(NowAt(Seconds(now - At(0))))).now; }

  std::string Value(const std::string& series) const { return ValueOf(piholes, Seconds(now - At(0)), series); }

  FakePihole fake;
  PiholesOptions options;
  Piholes piholes;
  DnsEye eye;
  bool refusals_time_out = false;
  std::shared_ptr<const ApiSnapshot> responses;
  Instant now = At(0), next = At(0);
};

TEST(PiholeHousehold, AfterARestartWithoutUpstreamTheUpstreamIsBlamed) {
  for (const auto& [fault, times_out] : {std::pair("closed", true), {"refused", true}, {"refused", false}}) {
    for (const Duration outage : {30s, 600s}) {
      Household home;
      home.refusals_time_out = times_out;
      ASSERT_EQ(home.After(60s), "ok");
      home.fake.Tell(R"({"dns": ")" + std::string(fault) + R"("})");
      ASSERT_NE(home.After(outage), "ok");
      home.fake.Tell(R"({"dns": "normal", "upstream": "refused", "cached": false})");
      EXPECT_EQ(home.After(60s), "upstream_dead") << fault;
      home.fake.Become("normal");
      EXPECT_EQ(home.After(20s), "ok") << fault;
    }
  }
}

constexpr char kDropIn[] = ", api: {url: 'http://127.0.0.1', drop_in: true}";
constexpr char kUp[] = R"(ha_service_up{service="dns",scope="all"})";

TEST(PiholeHousehold, ADropInAddsFewQueriesInAnyTenMinutes) {
  Household home(kDropIn);
  std::vector<double> counted(10), blocked(10);
  for (std::size_t minute = 0; minute < 60; ++minute) {
    ASSERT_EQ(home.After(1min), "ok");
    ASSERT_EQ(home.Value(kUp), "1");
    counted.push_back(std::stod(home.Value(R"(pihole_probes_counted_total{pihole="pi"})")));
    blocked.push_back(std::stod(home.Value(R"(pihole_probes_blocked_total{pihole="pi"})")));
    EXPECT_LE(counted.back() - counted.at(minute), 50) << minute;
    EXPECT_LE(blocked.back() - blocked.at(minute), 5) << minute;
  }
}

TEST(PiholeHousehold, ADropInNoticesAnOutageAndItsEndAtTheNextPoll) {
  Household home(kDropIn);
  for (const auto& [fault, state] : {std::pair(R"({"dns": "closed"})", "stopped"),
                                     {R"({"dns": "servfail"})", "dns_dead"},
                                     {R"({"upstream": "servfail"})", "upstream_dead"},
                                     {R"({"dns": "limited"})", "unknown"}}) {
    ASSERT_EQ(home.After(13min), "ok");
    home.fake.Tell(fault);
    EXPECT_EQ(home.After(35s), state);
    EXPECT_EQ(home.Value(kUp) == "0", std::string(state) != "unknown") << fault;
    home.fake.Become("normal");
    EXPECT_EQ(home.After(35s), "ok") << fault;
  }
}

TEST(PiholeHousehold, ADropInTestsBlockingRarelyUnlessTheApiReportsAChange) {
  Household home(kDropIn);
  home.fake.Tell(JsonValue(JsonObject{{"ads", JsonArray(kWellKnownAds.begin(), kWellKnownAds.end())}}).text());
  ASSERT_EQ(home.After(40min), "ok");
  home.fake.Become("stale-gravity");
  EXPECT_EQ(home.After(7min), "filtering_broken");
  home.fake.Become("normal");
  EXPECT_EQ(home.After(1min), "ok");
  home.fake.Become("blocking-off");
  Feed(home.piholes, Api(Seconds(home.now - At(0)), "pi", ApiState::kOk, Blocking::kDisabled));
  EXPECT_EQ(home.After(35s), "blocking_off");
}

constexpr char kApi[] = ", api: {url: 'http://127.0.0.1'}";

TEST(PiholeHousehold, DisabledBlockingIsReportedBehindAFilteringUpstream) {
  for (const auto& [api, v5] : {std::pair<const char*, bool>(kApi, false), {kApi, true}, {kDropIn, false}}) {
    SCOPED_TRACE(std::string(api) + (v5 ? ", version 5" : ""));
    Household home(api);
    home.Change(JsonValue(JsonObject{{"upstream_filters", true}, {"segmented", false}, {"v5", v5}}).text());
    ASSERT_EQ(home.After(2min), "ok");
    home.Change(R"({"state": "blocking-off-timer"})");
    EXPECT_EQ(home.After(5min), "blocking_off");
    EXPECT_EQ(home.Value(R"(pihole_probe_success{pihole="pi",probe="blocked",transport="udp"})"), "1");
    EXPECT_EQ(home.Value(kUp), "0");
    EXPECT_EQ(home.Card().grade, Grade::kGood);
    home.Change(R"({"timer_seconds": 0})");
    EXPECT_EQ(home.After(70s), "ok");
    home.Change(R"({"state": "blocking-off"})");
    EXPECT_EQ(home.After(14min), "blocking_off");
    EXPECT_EQ(home.Card().grade, Grade::kGood);
    EXPECT_EQ(home.After(2min), "blocking_off");
    EXPECT_EQ(home.Card().runbook, "PiholeBlockingOff");
    home.Change(R"({"state": "normal"})");
    EXPECT_EQ(home.After(70s), "ok");
    EXPECT_EQ(home.Value(kUp), "1");
    EXPECT_EQ(home.Card().lead, "The Pi-hole resolves and blocks.");
  }
}

TEST(PiholeHousehold, TheAdviceForAMissingDatabaseRestoresBlocking) {
  for (const bool has_api : {true, false}) {
    Household home(has_api ? kApi : "");
    const auto change = [&](const std::string& switches) {
      has_api ? home.Change(switches) : home.fake.Tell(switches);
    };
    home.fake.Tell(JsonValue(JsonObject{{"ads", JsonArray(kWellKnownAds.begin(), kWellKnownAds.end())}}).text());
    change(R"({"segmented": false})");
    ASSERT_EQ(home.After(2min), "ok");
    change(R"({"state": "gravity-missing"})");
    ASSERT_EQ(home.After(2min), "filtering_broken");
    EXPECT_THAT(RowOf(home.Card(), "Do now"), HasSubstr("Then run `pihole -g` and `pihole reloadlists`"));
    change(R"({"run": "pihole -g"})");
    EXPECT_EQ(home.After(4min), "filtering_broken");
    change(R"({"run": "pihole reloadlists"})");
    EXPECT_EQ(home.After(1min), "ok");
    EXPECT_EQ(home.Card().grade, Grade::kGood);
  }
}

TEST(PiholeHousehold, EmptyListsAreNoticedAfterARestartOfTheExporter) {
  const auto after_restart = [](std::size_t listed_ads, Duration pause) {
    Household home;
    const JsonArray ads(kWellKnownAds.begin(), kWellKnownAds.begin() + static_cast<long>(listed_ads));
    home.fake.Tell(JsonValue(JsonObject{{"ads", ads}}).text());
    home.After(2min);
    const std::string saved = home.piholes.Save(NowAt(120));
    home.fake.Tell(R"({"ads": [], "load_lists": true})");
    Piholes restarted(home.options);
    DnsEye eye(nullptr, "pi", home.options.piholes.at(0).dns, home.options.probes, 10s, 60s);
    const Instant start = home.now + pause;
    EXPECT_TRUE(restarted.Restore(saved, NowAt(120 + Seconds(pause))).ok());
    for (const Instant at : {start, start + 10s, start + 20s})
      Feed(restarted, {{"dns pi", at, at}, "pi", eye.Ask(Deadline::In(30s), at)});
    return restarted.state("pi", start + 20s);
  };
  EXPECT_EQ(after_restart(kWellKnownAds.size(), 1min), PiholeState::kFilteringBroken);
  EXPECT_EQ(after_restart(kWellKnownAds.size(), 25h), std::nullopt);
  EXPECT_EQ(after_restart(1, 1min), std::nullopt) << "a single rule beside lists without ads";
}

TEST(PiholeHousehold, AdsThatOnlyTheApiFindsCauseNoOutageAfterARestartOfTheExporter) {
  Household home;
  const std::string& rare = kWellKnownAds.back();
  home.fake.Tell(JsonValue(JsonObject{{"ads", JsonArray{rare}}}).text());
  home.eye.Learn(std::make_shared<ListedAnswer>(ListedAnswer{.names = {rare}}), home.now, false);
  ASSERT_EQ(home.After(2min), "ok");
  Piholes restarted(home.options);
  DnsEye eye(nullptr, "pi", home.options.piholes.at(0).dns, home.options.probes, 10s, 60s);
  ASSERT_TRUE(restarted.Restore(home.piholes.Save(NowAt(120)), NowAt(130)).ok());
  for (const Instant at : {At(130), At(140), At(150)}) {
    Feed(restarted, {{"dns pi", at, at}, "pi", eye.Ask(Deadline::In(30s), at)});
    EXPECT_NE(restarted.state("pi", at), PiholeState::kFilteringBroken);
  }
}

TEST(PiholeHousehold, AFailedDnsEngineLeadsToItsLog) {
  for (const auto& [fault, has_failed] : {std::pair<std::string, bool>(R"({"state": "interface-missing"})", true),
                                          {R"({"state": "port-taken", "dns": "refused"})", true},
                                          {R"({"dns": "closed"})", false}}) {
    SCOPED_TRACE(fault);
    Household home(kApi);
    home.refusals_time_out = true;
    home.Change(R"({"segmented": false})");
    ASSERT_EQ(home.After(1min), "ok");
    home.Change(fault);
    ASSERT_EQ(home.After(1min), "dns_dead_api_alive");
    const std::string advice = RowOf(home.Card(), "Do now");
    EXPECT_THAT(advice, testing::AllOf(StartsWith("Look for CRIT in FTL.log."), Not(HasSubstr("diagnosis"))));
    EXPECT_EQ(absl::StrContains(advice, "restart"), has_failed);
    EXPECT_EQ(absl::StrContains(advice, "firewall"), !has_failed);
    home.Change(R"({"state": "normal"})");
    EXPECT_EQ(home.After(1min), "ok");
  }
}

}  // namespace household_test
