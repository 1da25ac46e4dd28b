// Tests faults that are no outage, with the real eye and verdict in front of a simulated Pi-hole.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <functional>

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
  std::string Why() const { return Explain(piholes_.Snapshot(NowAt(at_)).piholes[0].diagnosis); }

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
      answer.message.answers.push_back({name, question.type, DnsClass::kInternet, 60, address, {}, {}, ""});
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

}  // namespace degradation_test
