// The exporter polls a fake Pi-hole at its own pace, on a clock of the test's.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/exporters/pihole/dns_watch.h"
#include "tests/exporters/pihole/replay.h"

namespace household_test {

using namespace std::chrono_literals;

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
      Feed(piholes, {{"dns pi", next, next}, "pi", eye.Ask(Deadline::In(30s), next)});
    }
    const auto state = piholes.state("pi", now);
    return state ? std::string(PiholeStateName(*state)) : "unknown";
  }

  FakePihole fake;
  PiholesOptions options;
  Piholes piholes;
  DnsEye eye;
  bool refusals_time_out = false;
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

}  // namespace household_test
