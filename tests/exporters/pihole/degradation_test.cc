// Tests faults between up and down: with the real eye in front of a simulated Pi-hole, and by FTL's own warnings.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <functional>

#include "exporters/pihole/eyes/api_answers.h"
#include "exporters/pihole/eyes/current_poll.h"
#include "exporters/pihole/eyes/dns_eye.h"
#include "exporters/pihole/eyes/listed_names.h"
#include "tests/exporters/pihole/replay.h"

namespace degradation_test {

using namespace std::chrono_literals;

constexpr char kProbesWith[] = R"(probes:
  - {name: resolve, query: google.com, mandatory: true}
  - {name: blocked, query: "{listed}", expect: blocked, mandatory: true}
  - {name: uncached, query: "{random}.com", expect: answer, mandatory: true, timeout: 2s}
  - )";

// The Pi-hole blocks ads and has every existing name cached. Only random names go to its upstream.
class Simulation {
 public:
  explicit Simulation(const std::string& more = "")
      : piholes_(PiholesFrom("piholes: [{name: pi, dns: 10.0.0.2}]\n" + more).value()),
        eye_(nullptr, "pi", {}, piholes_.options().probes, 15s, 60s,
             [this](auto&, auto& queries, auto& deadline, auto) { return Respond(queries, deadline); }) {}

  std::function<bool()> upstream_fails = [] { return false; };
  Duration upstream_delay = 10ms;
  std::string missing_name;
  bool other_clients_fail = false;  // Their queries appear in the counters of the upstream.

  void Run(double seconds) {
    for (const double until = at_ + seconds; at_ < until;) {
      took_ = 0;
      DnsLook look = eye_.Ask(Deadline::In(1h), At(at_));
      if (look.chaos_sent >= 7) look.chaos = Counters();
      const double end = at_ + took_;
      piholes_.Step({{"dns pi", At(at_), At(end)}, "pi", std::move(look)}, NowAt(end));
      at_ = std::max(end, at_ + Seconds(eye_.Pause(At(end))));
    }
  }
  std::string Value(const std::string& series) const { return ValueOf(piholes_, at_, series); }
  std::string Degraded(const std::string& reason) const {
    return Value("pihole_degraded{pihole=\"pi\",reason=\"" + reason + "\"}");
  }
  std::string Up() const { return Value("ha_service_up{service=\"dns\",scope=\"pi\"}"); }
  std::string Outages() const { return Value("ha_outages_total{service=\"dns\",scope=\"pi\"}"); }
  std::string Why() const { return WhyOf(piholes_.Snapshot(NowAt(at_)).piholes[0]); }

 private:
  ChaosCounters Counters() {
    upstream_.sent += 30;
    upstream_.failed += other_clients_fail ? 10 : 0;
    ChaosCounters counters;
    counters.upstreams = {{upstream_}};
    return counters;
  }

  DnsAnswer AnswerTo(const DnsQuestion& question) {
    DnsAnswer answer;
    answer.message.question = question;
    answer.round_trip = 1ms;
    const std::string& name = question.name;
    if (name.find('.') == 16) {
      answer.round_trip = upstream_delay;
      answer.message.rcode = upstream_fails() ? kRcodeServFail : kRcodeNxDomain;
    } else if (name == missing_name || question.dns_class == DnsClass::kChaos) {
      answer.message.rcode = kRcodeNxDomain;
    } else {
      const bool is_ad = std::count(kWellKnownAds.begin(), kWellKnownAds.end(), name) > 0;
      const std::string address = is_ad ? "0.0.0.0" : name.starts_with("nas") ? "10.0.0.9" : "203.0.113.1";
      answer.message.answers.push_back({name, question.type, DnsClass::kInternet, 60, address, {}});
    }
    return answer;
  }

  std::vector<DnsOutcome> Respond(const std::vector<DnsQuery>& queries, const Deadline& deadline) {
    const Duration wait = std::chrono::ceil<std::chrono::seconds>(deadline.Left());
    std::vector<DnsOutcome> outcomes;
    Duration slowest{};
    for (auto& query : queries) {
      const DnsAnswer answer = AnswerTo(query.question);
      slowest = std::max(slowest, std::min(answer.round_trip, wait));
      outcomes.push_back({answer, 1});
      if (answer.round_trip > wait) outcomes.back().answer = absl::DeadlineExceededError("no answer in time");
    }
    took_ += Seconds(slowest);
    return outcomes;
  }

  Piholes piholes_;
  DnsEye eye_;
  UpstreamCounters upstream_{"10.0.0.1#53"};
  double at_ = 0, took_ = 0;
};

TEST(PiholeDegradation, ASlowUpstreamIsNoOutage) {
  for (const Duration delay : {2300ms, 4500ms}) {
    Simulation pihole;
    pihole.Run(60);
    pihole.upstream_delay = delay;
    pihole.Run(600);
    EXPECT_EQ(pihole.Outages(), "0");
    EXPECT_EQ(pihole.Degraded("slow"), "1");
    EXPECT_EQ(pihole.Degraded("queries_fail"), "0");
    pihole.upstream_delay = 1500ms;
    pihole.Run(90);
    EXPECT_EQ(pihole.Why(), "");
  }
}

TEST(PiholeDegradation, ASlowQueryGetsThreeTimeoutsOrFiveSeconds) {
  DnsLook look;
  look.probes.resize(2);
  for (ProbeSeen& probe : look.probes) probe.transport = DnsTransport::kUdp;
  look.probes[0].answered = true;
  look.probes[1].outcome = ProbeOutcome::kTimeout;
  for (const auto& [timeout, longest] : {std::pair(1s, 3s), std::pair(2s, 5s)}) {
    ReplyWait replies(timeout);
    EXPECT_EQ(replies.wait(), timeout);
    replies.EndLook(look, At(0));
    replies.BeginLook(At(1));
    EXPECT_EQ(replies.wait(), longest);
  }
}

TEST(PiholeDegradation, AnUpstreamThatClientsGiveUpOnIsDownUntilItIsOnlySlow) {
  Simulation pihole;
  pihole.Run(60);
  pihole.upstream_delay = 6s;
  pihole.Run(60);
  EXPECT_EQ(pihole.Up(), "0");
  pihole.upstream_delay = 3s;
  pihole.Run(100);
  EXPECT_EQ(pihole.Up(), "1");
}

TEST(PiholeDegradation, AFailureCountsAlthoughAnotherNameThenPasses) {
  Simulation pihole;
  pihole.Run(60);
  pihole.upstream_fails = [queries = 0]() mutable { return queries++ == 0; };
  pihole.Run(60);
  EXPECT_EQ(pihole.Value("pihole_probe_failures_total{pihole=\"pi\",probe=\"uncached\",reason=\"servfail\"}"), "1");
  EXPECT_EQ(pihole.Why(), "");
}

TEST(PiholeDegradation, SporadicFailuresAreReportedSoonerIfTheCountersAgree) {
  for (const bool counters_agree : {false, true}) {
    Simulation pihole;
    pihole.Run(60);
    pihole.upstream_fails = [queries = 0]() mutable { return queries++ % 8 == 0; };
    pihole.other_clients_fail = counters_agree;
    pihole.Run(240);
    EXPECT_EQ(pihole.Degraded("queries_fail"), counters_agree ? "1" : "0");
    pihole.Run(300);
    EXPECT_EQ(pihole.Why(), "some queries fail while others succeed");
    EXPECT_EQ(pihole.Outages(), "0");
  }
}

TEST(PiholeDegradation, BackgroundErrorsAndOneOutageAreNoFailureRate) {
  Simulation pihole;
  pihole.other_clients_fail = true;
  pihole.Run(300);
  pihole.upstream_fails = [] { return true; };
  pihole.Run(60);
  pihole.upstream_fails = [] { return false; };
  pihole.Run(30);
  EXPECT_EQ(pihole.Outages(), "1");
  EXPECT_EQ(pihole.Degraded("queries_fail"), "0");
}

TEST(PiholeDegradation, ALostNameHasItsOwnCause) {
  struct Case {
    std::string name, keys, reason;
  };
  for (auto& [name, keys, reason] :
       {Case{"nas.lan", ", address: 10.0.0.9", "local_name_fails"},
        Case{"nas.lan", ", mandatory: true", "local_name_fails"},
        Case{"nas.example.org", ", address: 10.0.0.9, mandatory: true", "local_name_fails"},
        Case{"shop.example.org", "", "probe_fails"}}) {
    SCOPED_TRACE(name + keys);
    Simulation pihole(kProbesWith + ("{name: own, query: " + name + keys + "}"));
    pihole.Run(60);
    EXPECT_EQ(pihole.Degraded(reason), "0");
    pihole.missing_name = name;
    pihole.Run(60);
    EXPECT_EQ(pihole.Up(), "1");
    EXPECT_EQ(pihole.Degraded(reason), "1");
    EXPECT_THAT(pihole.Why(), testing::EndsWith("(" + name + ")"));
  }
}

TEST(PiholeDegradation, OtherResolversNeedNotKnowPiHole) {
  Simulation pihole;
  pihole.missing_name = "pi.hole";
  pihole.Run(60);
  EXPECT_EQ(pihole.Why(), "");
}

MessagesAnswer Message(const std::string& type, const std::string& text, double at) {
  const std::string time = std::to_string(static_cast<long long>(kOrigin + at));
  const auto json = Json::Parse(R"({"messages": [{"timestamp": )" + time + R"(, "type": ")" + type +
                                R"(", "plain": ")" + text + "\"}]}");
  return ReadMessages(json->view()).value();
}

MessagesAnswer Limit(double at, int seconds = 40) {
  return Message("RATE_LIMIT", "Rate-limiting 10.0.0.1 for at least " + std::to_string(seconds) + " seconds", at);
}

// One Pi-hole whose probes pass, and whose API reports the members of this fixture.
class FtlWarnings : public testing::Test {
 protected:
  void SetUp() override { Run(30); }

  void Run(double seconds) {
    for (const double end = at_ + seconds; at_ < end; at_ += 15) {
      const auto get = [&](const std::string& path) { return Respond(path); };
      if (follower_.Due(messages_)) limited_ = PartAt(at_, follower_.Poll(messages_, get, At(at_)).value(), 15s);
      ApiSnapshot api;
      api.messages = PartAt(at_, messages_, 60s);
      api.lists = PartAt(at_, lists_, 60s);
      api.summary = PartAt(at_, summary_, 15s);
      api.limited = limited_;
      Feed(piholes_, ApiWith(at_, "a", api));
      piholes_.Step(Dns(at_ + 1, "a", outcomes_), NowAt(at_ + 1.1));
    }
  }

  absl::StatusOr<Json> Respond(const std::string& path) {
    ++requests_;
    if (path == "/api/info/client") return Json::Parse(R"({"remote_addr": ")" + exporter_ + "\"}");
    if (path == "/api/network/gateway") return Json::Parse(R"({"gateway": [{"address": ")" + gateway_ + "\"}]}");
    if (path.starts_with("/api/queries"))
      return Json::Parse(R"({"queries": [{"time": )" + std::to_string(kOrigin + accepted_at_.value_or(at_)) + "}]}");
    if (path == "/api/logs/ftl") {
      if (!ftl_log_) return absl::UnavailableError("HTTP 502");
      JsonArray lines;
      for (const std::string& message : *ftl_log_) lines.push_back(JsonObject{{"message", message}});
      return Json::Parse(JsonValue(JsonObject{{"log", lines}}).text());
    }
    std::string clients =
        R"({"ip": "10.0.0.1", "count": 900}, {"ip": ")" + exporter_ + R"(", "count": 90}, {"ip": "::1", "count": 9})";
    for (int i = 0; i < other_clients_; ++i)
      clients += R"(, {"ip": "10.0.1.)" + std::to_string(i) + R"(", "count": 9})";
    return Json::Parse(R"({"clients": [)" + clients + "]}");
  }

  void RefuseTheClient() {
    messages_ = Limit(at_);
    accepted_at_ = at_;
    Run(120);
  }

  // Whether DNS is up, and the cause: "0 router_rate_limited".
  std::string State() const {
    const PiholesSnapshot snapshot = piholes_.Snapshot(NowAt(at_));
    const std::vector<Diagnosis>& diagnoses = snapshot.piholes.at(0).diagnoses;
    const PiholeCause* cause = diagnoses.empty() ? nullptr : diagnoses.at(0).cause;
    EXPECT_EQ(snapshot.up, snapshot.piholes.at(0).resolves);
    return (snapshot.up.IsYes() ? "1" : "0") + (cause != nullptr ? " " + std::string(cause->name) : "");
  }

  Piholes piholes_{ThreePiholes({"a"})};
  LimitedClients follower_;
  Part<std::vector<LimitedClient>> limited_;
  double at_ = 0;
  Outcomes outcomes_;
  MessagesAnswer messages_;
  std::vector<ListAnswer> lists_;
  QuerySummary summary_;
  std::optional<double> accepted_at_;                               // Absent while the client's queries are accepted.
  std::optional<std::vector<std::string>> ftl_log_{std::in_place};  // Absent if its request fails.
  std::string gateway_ = "10.0.0.254";
  std::string exporter_ = "10.0.0.9";
  int other_clients_ = 0;
  int requests_ = 0;
};

TEST_F(FtlWarnings, TheLimitOfTheOnlyClientIsAnOutageUntilItsQueriesAreAccepted) {
  RefuseTheClient();
  Run(3600);
  EXPECT_EQ(State(), "0 router_rate_limited");
  EXPECT_EQ(StatusReport(piholes_.Snapshot(NowAt(at_))).now.title, "DNS is down");
  EXPECT_GT(piholes_.Snapshot(NowAt(at_)).all.RecentDowntime(NowAt(at_)).ratio, 0.95);
  accepted_at_.reset();
  Run(45);
  EXPECT_EQ(State(), "1");
  const int requests = requests_;
  Run(300);
  EXPECT_EQ(requests_, requests) << "the old message needs no further request";
}

TEST_F(FtlWarnings, TheLimitOfARouterThatStopsSendingEndsWithFtlsLine) {
  const std::string begin = "Rate-limiting 10.0.0.1 for at least 40 seconds";
  const std::string end = "Ending rate-limitation of 10.0.0.1";
  ftl_log_ = {begin, end, begin, "Ending rate-limitation of 10.0.0.17"};
  RefuseTheClient();
  EXPECT_EQ(State(), "0 router_rate_limited") << "those are the ends of an earlier limit and of another client's";
  ftl_log_.reset();
  Run(120);
  EXPECT_EQ(State(), "0 router_rate_limited");
  ftl_log_ = {begin, end, "Rate-limiting 10.0.0.17 for at least 9 seconds"};
  Run(45);
  EXPECT_EQ(State(), "1");
}

TEST_F(FtlWarnings, TheGatewayIsTheRouterBesideAFewDirectClients) {
  gateway_ = "10.0.0.1";
  other_clients_ = 2;
  RefuseTheClient();
  EXPECT_EQ(State(), "0 router_rate_limited");
}

TEST_F(FtlWarnings, ContainerNatMakesTheExportersAddressThatOfARouter) {
  exporter_ = "10.0.0.1";
  RefuseTheClient();
  EXPECT_EQ(State(), "0 router_rate_limited");
}

TEST_F(FtlWarnings, ALimitedClientIsANoteWithItsAddress) {
  other_clients_ = 5;
  RefuseTheClient();
  EXPECT_EQ(StatusReport(piholes_.Snapshot(NowAt(at_))).now.grade, Grade::kGood);
  EXPECT_THAT(Lines(piholes_, at_, "level=\"note\""), testing::ElementsAre(testing::HasSubstr("who=\"10.0.0.1\"")));
  lists_ = {{"block", true, "failed_cached", {}}};
  Run(15);
  EXPECT_EQ(State(), "1 list_fails") << "a note hides no defect";
}

// This is a loop of conditional forwarding.
TEST_F(FtlWarnings, TheGatewayIsOnlyAClientIfManyQueryDirectly) {
  gateway_ = "10.0.0.1";
  other_clients_ = 3;
  RefuseTheClient();
  EXPECT_EQ(State(), "1 client_rate_limited");
}

TEST_F(FtlWarnings, ANoisyClientIsNoOutageUnlessItIsListedAsARouter) {
  other_clients_ = 1;
  RefuseTheClient();
  EXPECT_EQ(State(), "1 client_rate_limited");
  Run(900);
  EXPECT_EQ(State(), "1") << "it may have gone silent";
  PiholesOptions options = ThreePiholes({"a"});
  options.routers = {"10.0.0.1"};
  piholes_.Configure(options);
  Run(30);
  EXPECT_EQ(State(), "0 router_rate_limited");
}

TEST_F(FtlWarnings, ShortLimitsOfARouterAddUp) {
  for (const auto& [seconds, state] : {std::pair(3, "1 queries_refused"), std::pair(25, "0 router_rate_limited")}) {
    for (int minute = 0; minute < 5; ++minute) {
      messages_ = Limit(at_ - 30, seconds);
      Run(60);
    }
    EXPECT_EQ(State(), state);
  }
  Run(180);
  EXPECT_EQ(State(), "1");
}

TEST_F(FtlWarnings, OtherWarningsDegradeThePihole) {
  const std::tuple<const char*, const char*, const char*> cases[] = {
      {"DNSMASQ_WARN", "dnsmasq: ignoring query from non-local network 10.0.5.7 (logged only once)",
       "1 network_ignored"},
      {"DNSMASQ_WARN", "dnsmasq: ignoring query from non-local network 8.8.4.4", "1"},
      {"DISK_EXTENDED", "Disk shortage ahead: 97% is used", "1 low_space"},
      {"CONNECTION_ERROR", "Connection error (127.0.0.1#5335): TCP connection failed", "1"},
      {"RATE_LIMIT", "Rate-limiting", "1"},
      {"DNSMASQ_WARN", "dnsmasq: Maximum number of concurrent DNS queries to lan reached (max: 150)", "1"},
      {"DNSMASQ_WARN", "dnsmasq: Maximum number of concurrent DNS queries reached (max: 150)", "1 too_many_queries"}};
  for (auto& [type, text, state] : cases) {
    messages_ = Message(type, text, at_);
    Run(15);
    EXPECT_EQ(State(), state) << text;
  }
  Run(165);
  EXPECT_EQ(State(), "1") << "it has not recurred";
}

TEST_F(FtlWarnings, AnIgnoredNetworkExplainsWhyDnsIsSilent) {
  outcomes_ = Each(ProbeOutcome::kTimeout);
  Run(45);
  EXPECT_EQ(State(), "0 dns_engine_dead");
  messages_ = Message("DNSMASQ_WARN", "dnsmasq: ignoring query from non-local network 10.0.0.9", at_);
  Run(15);
  EXPECT_EQ(State(), "0 ignores_network");
}

TEST_F(FtlWarnings, AListThatWasNeverDownloadedCountsAfterTheDriftObjective) {
  summary_.gravity_update_unix = kOrigin;
  for (const ListAnswer& list :
       {ListAnswer{"block", true, "unknown", {}}, ListAnswer{"block", true, "updated", {}, kOrigin + 9}}) {
    lists_ = {list};
    Run(600);
    EXPECT_EQ(State(), "1");
    Run(2400);
    EXPECT_EQ(State(), "1 lists_not_loaded");
    lists_[0].enabled = false;
    Run(15);
    EXPECT_EQ(State(), "1");
  }
}

TEST(IntermittentFailure, RefusalsInEachMinuteAreOneLastingDefect) {
  Piholes piholes(ThreePiholes({"a"}));
  const std::string series = R"(pihole_degraded{pihole="a",reason="queries_refused"})";
  for (int at = 0; at < 900; at += 15) {
    Feed(piholes, at < 600 && at % 60 >= 30 ? Refused(at, "a") : Dns(at, "a"));
    if (at < 90 || at > 600) continue;
    EXPECT_EQ(ValueOf(piholes, at + 1, series), "1") << at;
    EXPECT_FALSE(Lines(piholes, at + 1, "cause=\"queries_refused\"").empty()) << at;
  }
  EXPECT_EQ(ValueOf(piholes, 890, series), "0");
}

TEST(PiholeLevels, AnUnknownStatePagesOnlyWhereAFailureWould) {
  // Each letter is a Pi-hole that is up, down, or refuses the exporter.
  const std::pair<std::string, std::string> cases[] = {{"ud", ""},
                                                       {"ur", ""},
                                                       {"udd", "PiholesDown"},
                                                       {"d", "PiholesDown"},
                                                       {"r", "PiholeNobodyLooking"},
                                                       {"udr", "PiholeNobodyLooking"},
                                                       {"urr", "PiholeNobodyLooking"}};
  for (auto& [states, alert] : cases) {
    std::vector<std::string> names = {"a", "b", "c"};
    names.resize(states.size());
    Piholes piholes(ThreePiholes(names));
    for (std::size_t i = 0; i < names.size(); ++i) {
      const Outcomes outcomes = states[i] == 'd' ? Each(ProbeOutcome::kConnectionRefused) : Outcomes();
      Feed(piholes, states[i] == 'r' ? Refused(0, names[i]) : Dns(0, names[i], outcomes));
    }
    const Cause* cause = piholes.Snapshot(NowAt(1)).cause;
    EXPECT_EQ(cause != nullptr ? cause->alert : "", alert) << states;
  }
}

}  // namespace degradation_test
