// Tests the preconditions for switching off a Pi-hole, an upstream or a machine.
#include <gtest/gtest.h>

#include "tests/exporters/pihole/replay.h"

namespace forecast_test {

// The queries a minute to each upstream of a Pi-hole.
using Upstreams = std::map<std::string, int>;

// Pi-hole a runs on 10.0.0.2, and b on 10.0.0.3.
struct Network {
  Upstreams a = {{"127.0.0.1#5335", 9}};
  Upstreams b = {{"127.0.0.1#5335", 9}};
  std::string keys_of_a = "dns: 10.0.0.2";
  std::string keys_of_b = "dns: 10.0.0.3";
  Outcomes outcomes_of_b = {};
  double age_seconds = 1;
  std::map<std::string, std::vector<std::string>> records = {};  // As the API of each Pi-hole reports them.
  std::vector<UpstreamLook> upstream_polls_of_b = {};
  Outcomes outcomes_of_a = {};

  std::string Without(const std::string& gone) const {
    Piholes piholes(PiholesFrom("piholes: [{name: a, " + keys_of_a + "}, {name: b, " + keys_of_b + "}]").value());
    for (int minute : {0, 1}) {
      piholes.Step(Poll(minute, "a", a, outcomes_of_a), NowAt(60 * minute + 0.1));
      piholes.Step(Poll(minute, "b", b, outcomes_of_b), NowAt(60 * minute + 0.1));
    }
    for (auto& poll : upstream_polls_of_b) piholes.Step({{"upstream", At(60.2), At(60.3)}, "b", poll}, NowAt(60.3));
    for (auto& [name, hosts] : records) {
      ApiSnapshot api;
      api.config = PartAt(60.5, FingerprintsOf({{"dns_hosts", hosts}}), std::chrono::minutes(5));
      Feed(piholes, ApiWith(60.5, name, api));
    }
    return OutcomeWithout(piholes.Snapshot(NowAt(60 + age_seconds)), gone);
  }

  static PiholeEvidence Poll(int minute, const std::string& name, const Upstreams& upstreams,
                             const Outcomes& outcomes) {
    PiholeEvidence evidence = Dns(60 * minute, name, outcomes);
    if (upstreams.empty()) return evidence;
    auto& counters = std::get<DnsLook>(evidence.seen).chaos.emplace().upstreams.emplace();
    for (auto& [upstream, rate] : upstreams) counters.push_back({upstream, (100 + minute) * rate, 0});
    return evidence;
  }
};

TEST(PiholeForecast, IndependentPiholesReplaceEachOther) {
  for (auto* gone : {"a", "b", "10.0.0.2", "10.0.0.3"}) {
    EXPECT_EQ(Network().Without(gone), "works") << gone;
    EXPECT_EQ((Network{{{"9.9.9.9#53", 9}}, {{"9.9.9.9#53", 9}}}.Without(gone)), "works") << gone;
  }
}

TEST(PiholeForecast, AnUpstreamOnTheLostMachineIsLostWithIt) {
  const Network shared{.b = {{"10.0.0.2#5335", 9}}};
  EXPECT_EQ(shared.Without("10.0.0.2"), "down upstream_remains");
  EXPECT_EQ(shared.Without("a"), "works");
  EXPECT_EQ(shared.Without("10.0.0.3"), "works");
}

TEST(PiholeForecast, AnUpstreamOnAThirdMachineHasAForecast) {
  EXPECT_EQ((Network{{{"10.0.0.9#53", 9}}, {{"10.0.0.9#53", 9}}}.Without("10.0.0.9")), "down upstream_remains");
  EXPECT_EQ((Network{.a = {{"10.0.0.9#53", 9}}}.Without("10.0.0.9")), "works");
}

TEST(PiholeForecast, FollowsAPiholeThatForwardsToAnother) {
  const Network chain{{{"10.0.0.9#53", 9}}, {{"10.0.0.2#53", 9}}};
  EXPECT_EQ(chain.Without("a"), "down upstream_remains");
  EXPECT_EQ(chain.Without("10.0.0.9"), "down upstream_remains");
  EXPECT_EQ(chain.Without("b"), "works");
}

TEST(PiholeForecast, TheBusiestUpstreamMustRemainBecauseTheOthersMayBeDead) {
  Network network{.keys_of_b = "dns: 10.0.0.3, upstreams: ['10.0.0.2:5335', 9.9.9.9, 8.8.8.8]"};
  network.b = {{"10.0.0.2#5335", 9}, {"9.9.9.9#53", 6}, {"8.8.8.8#53", 6}};
  EXPECT_EQ(network.Without("10.0.0.2"), "unknown upstream_remains");
  network.b["9.9.9.9#53"] = 12;
  EXPECT_EQ(network.Without("10.0.0.2"), "works");
}

TEST(PiholeForecast, ASpareUpstreamCountsIfItIsInUseAndResolves) {
  Network network{.keys_of_b = "dns: 10.0.0.3, upstreams: ['10.0.0.2:5335', 9.9.9.9]"};
  network.b = {{"10.0.0.2#5335", 9}, {"9.9.9.9#53", 2}};
  network.upstream_polls_of_b = {{{"10.0.0.2", 5335}, true}, {{"9.9.9.9", 53}, false}};
  EXPECT_EQ(network.Without("10.0.0.2"), "unknown upstream_remains");
  network.upstream_polls_of_b[1].resolves = true;
  EXPECT_EQ(network.Without("10.0.0.2"), "works");
  network.b["9.9.9.9#53"] = 0;  // With strict-order, every query would first wait for the lost upstream.
  EXPECT_EQ(network.Without("10.0.0.2"), "unknown upstream_remains");
}

TEST(PiholeForecast, ThePreferredUpstreamDoesNotCountOnceItHasStoppedResponding) {
  Network network{.keys_of_b = "dns: 10.0.0.3, upstreams: [10.0.0.8, 10.0.0.9]"};
  network.a = {{"10.0.0.9#53", 9}};
  network.b = {{"10.0.0.8#53", 9}, {"10.0.0.9#53", 2}};
  network.upstream_polls_of_b = {{{"10.0.0.8", 53}, false}};  // It may never have admitted the exporter.
  EXPECT_EQ(network.Without("10.0.0.9"), "works");
  network.upstream_polls_of_b = {{{"10.0.0.8", 53}, true}, {{"10.0.0.8", 53}, false}};
  EXPECT_EQ(network.Without("10.0.0.9"), "unknown upstream_remains");
}

TEST(PiholeForecast, APiholeThatIsDownIsNoSpareUpstream) {
  Network network{.keys_of_b = "dns: 10.0.0.3, upstreams: [10.0.0.9, 10.0.0.2]"};
  network.b = {{"10.0.0.9#53", 9}, {"10.0.0.2#53", 2}};
  network.outcomes_of_a = Each(ProbeOutcome::kTimeout);
  EXPECT_EQ(network.Without("10.0.0.9"), "down upstream_remains");
}

TEST(PiholeForecast, AnUnlistedUpstreamMayServeALocalDomain) {
  Network network{.b = {{"10.0.0.2#53", 2}, {"9.9.9.9#53", 9}}};
  EXPECT_EQ(network.Without("a"), "unknown upstream_remains");
  network.keys_of_b = "dns: 10.0.0.3, upstreams: [9.9.9.9]";
  EXPECT_EQ(network.Without("a"), "unknown upstream_remains");

  // A busy router does not replace the upstream for public names.
  network.b = {{"10.0.0.2#5335", 2}, {"10.0.0.1#53", 9}};
  network.keys_of_b = "dns: 10.0.0.3, upstreams: ['10.0.0.2:5335']";
  EXPECT_EQ(network.Without("10.0.0.2"), "unknown upstream_remains");
}

TEST(PiholeForecast, TheOtherPiholeMustHaveTheLocalRecords) {
  const Network network{.records = {{"a", {"10.0.0.9 nas.lan", "10.0.0.8 tv.lan"}}, {"b", {"10.0.0.9 nas.lan"}}}};
  EXPECT_EQ(network.Without("a"), "by_hand successor_alike");
  EXPECT_EQ(network.Without("b"), "works");
}

TEST(PiholeForecast, MissingInformationIsUnknownAndHasARemedy) {
  EXPECT_EQ(Network{.b = {}}.Without("a"), "unknown upstream_remains");
  EXPECT_EQ((Network{.b = {}, .keys_of_b = "dns: 10.0.0.3, upstreams: [9.9.9.9]"}.Without("a")), "works");
  EXPECT_EQ((Network{.b = {{"10.0.0.2#5335", 9}}, .keys_of_a = "dns: a.lan"}.Without("a.lan")),
            "unknown upstream_remains");
  EXPECT_EQ(Network{.age_seconds = 120}.Without("a"), "unknown pihole_remains");
}

TEST(PiholeForecast, TheOtherPiholeMustResolveAndBlock) {
  EXPECT_EQ((Network{.outcomes_of_b = {{"blocked", ProbeOutcome::kNotBlocked}}}.Without("a")), "down pihole_remains");
  EXPECT_EQ(Network{.outcomes_of_b = Each(ProbeOutcome::kTimeout)}.Without("a"), "down pihole_remains");
  const Outcomes no_upstream = {{"resolve", ProbeOutcome::kServfail}, {"uncached", ProbeOutcome::kServfail}};
  EXPECT_EQ(Network{.outcomes_of_b = no_upstream}.Without("a"), "down pihole_remains");
}

}  // namespace forecast_test
