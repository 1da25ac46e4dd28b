// Tests the preconditions for switching off a Pi-hole, an upstream or a machine, and which differences keep a Pi-hole
// from replacing another.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/exporters/pihole/replay.h"

namespace forecast_test {

using namespace std::chrono_literals;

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

using testing::Contains;
using testing::HasSubstr;

struct Server {
  PiholeSettings settings = {};  // Those that differ from a new installation's.
  ItemTexts entries = {};
  double names = 9256;
  std::string address = {};
};

// The Pi-holes are called a, b and c. Their APIs respond only at the start, and their DNS until `seconds`.
PiholesSnapshot SnapshotOf(const std::vector<Server>& servers, double seconds = 0, const std::string& holder = "") {
  std::string yaml = holder.empty() ? "piholes:\n" : "routes: {vip: 10.0.0.53}\npiholes:\n";
  std::vector<std::string> names;
  for (const Server& server : servers) {
    names.emplace_back(1, 'a' + names.size());
    const std::string address = server.address.empty() ? "10.0.0." + std::to_string(names.size()) : server.address;
    yaml += "- {name: " + names.back() + ", dns: " + address + ", upstreams: [9.9.9.9]}\n";
  }
  Piholes piholes(PiholesFrom(yaml).value());
  for (std::size_t i = 0; i < servers.size(); ++i) {
    Server server = servers[i];
    server.settings.insert(
        {{"dns.listeningMode", "LOCAL"}, {"dns.rateLimit.count", "1000"}, {"dns.rateLimit.interval", "60"}});
    server.entries.insert({{"lists", {"ads"}}, {"dns_hosts", {}}});
    QuerySummary summary;
    summary.gravity_domains = server.names;
    ApiSnapshot api;
    api.settings = PartAt(0, server.settings, 5min);
    api.config = PartAt(0, FingerprintsOf(server.entries), 5min);
    api.summary = PartAt(0, summary, 15s);
    Feed(piholes, ApiWith(0, names[i], api));
  }
  if (!holder.empty()) names.push_back("vip");
  for (const double at : {seconds, seconds + 1}) {
    for (auto& name : names) piholes.Step(Dns(at, name), NowAt(at + 0.1));
    IdentityLook identity;
    identity.same = {{holder, "vip"}};
    piholes.Step({{"identity", At(at), At(at + 0.1)}, "", identity}, NowAt(at + 0.1));
  }
  return piholes.Snapshot(NowAt(seconds + 2));
}

Forecast WithoutA(const PiholesSnapshot& snapshot) { return Forecasts(snapshot).at(0); }

std::string Outcome(const std::vector<Server>& servers) {
  return std::string(AfterName(WithoutA(SnapshotOf(servers)).after));
}

TEST(PiholeDifferences, AreBreakingHarmlessOrUnknown) {
  const std::string mode = "dns.listeningMode", count = "dns.rateLimit.count", interval = "dns.rateLimit.interval";
  const std::string forwarding = "dns.revServers", lines = "misc.dnsmasq_lines";
  const std::string router = R"(["true,10.0.0.0/24,10.0.0.254,lan"])", wildcard = R"(["address=/apps.lan/10.0.0.9"])";
  const std::tuple<PiholeSettings, PiholeSettings, const char*> cases[] = {
      {{{mode, "ALL"}}, {}, "by_hand"},
      {{{mode, "BIND"}}, {}, "by_hand"},
      {{{mode, "ALL"}}, {{mode, "SINGLE"}}, "unknown"},
      {{}, {{mode, "NONE"}}, "unknown"},
      {{}, {{mode, "ALL"}}, "works"},
      {{{mode, "BIND"}, {"dns.interface", "eth0"}}, {{mode, "SINGLE"}, {"dns.interface", "end0"}}, "works"},
      {{}, {{count, "100"}}, "by_hand"},
      {{}, {{interval, "3600"}}, "by_hand"},
      {{{count, "0"}, {interval, "0"}}, {}, "by_hand"},
      {{}, {{count, "900"}}, "unknown"},
      {{}, {{count, "20"}, {interval, "1"}}, "unknown"},
      {{}, {{interval, "10"}}, "works"},
      {{}, {{count, "0"}, {interval, "0"}}, "works"},
      {{{forwarding, router}}, {{forwarding, "[]"}}, "by_hand"},
      {{{forwarding, router}}, {{forwarding, R"(["false,10.0.0.0/24,10.0.0.254,lan"])"}}, "by_hand"},
      {{{forwarding, router}}, {{forwarding, R"(["true,10.0.0.0/24,10.1.0.254,lan"])"}}, "unknown"},
      {{{forwarding, "[]"}}, {{forwarding, router}}, "works"},
      {{{lines, wildcard}}, {{lines, "[]"}}, "by_hand"},
      {{{lines, wildcard}}, {{lines, R"(["address=/apps.lan/10.1.0.9"])"}}, "unknown"},
      {{{lines, "[]"}}, {{lines, R"(["except-interface=wg0"])"}}, "unknown"},
      {{{lines, R"(["# DHCP","dhcp-option=6,10.0.0.1"])"}}, {{lines, "[]"}}, "works"},
      {{{"dns.cache.size", "10000"}}, {{"dns.cache.size", "500"}, {"dns.localise", "true"}}, "works"},
      {{{"dns.localise", "true"}}, {{"dns.localise", "false"}}, "unknown"},
      {{}, {{"dns.ofTheNextVersion", "true"}}, "unknown"}};
  for (auto& [lost, successor, outcome] : cases)
    EXPECT_EQ(Outcome({{lost}, {successor}}), outcome) << testing::PrintToString(std::pair(lost, successor));
}

TEST(PiholeDifferences, CoverEntriesAndTheSizeOfTheLists) {
  const Server with_record{.entries = {{"dns_hosts", {"10.0.0.9 nas.lan"}}}};
  EXPECT_EQ(WithoutA(SnapshotOf({with_record, {}})).why,
            "b cannot replace a: dns_hosts is 1 entry on a and 0 of them on b, so it would not resolve some local "
            "names.");
  EXPECT_EQ(Outcome({{}, with_record}), "works");
  EXPECT_EQ(Outcome({{.entries = {{"lists", {"ads", "malware"}}}}, {}}), "unknown");
  EXPECT_EQ(Outcome({{}, {.names = 9244}}), "works");
  EXPECT_EQ(Outcome({{}, {.names = 6000}}), "unknown");
  EXPECT_EQ(Outcome({{}, {.names = 3244}}), "by_hand");
}

TEST(PiholeDifferences, AnInterfaceCountsIfTheProbesDoNotUseIt) {
  const PiholeSettings wired = {{"dns.listeningMode", "SINGLE"}, {"dns.interface", "eth0"}};
  const PiholeSettings wireless = {{"dns.listeningMode", "SINGLE"}, {"dns.interface", "wlan0"}};
  EXPECT_EQ(Outcome({{wired}, {.settings = wireless, .address = "127.0.0.1"}}), "unknown");
  EXPECT_THAT(WithoutA(SnapshotOf({{wired}, {wireless}})).assumptions, Contains(HasSubstr("through the interface")));
}

const Server kOpen{{{"dns.listeningMode", "ALL"}}};

TEST(PiholeDifferences, CountOnEachPiholeThatClientsWouldUse) {
  EXPECT_EQ(Outcome({kOpen, kOpen, {}}), "by_hand");
  EXPECT_EQ(WithoutA(SnapshotOf({kOpen, {}}, 0, "a")).after, After::kByHand);
  EXPECT_EQ(WithoutA(SnapshotOf({kOpen, {}}, 0, "b")).after, After::kWorks) << "clients of the route do not use a";
}

// What would raise a ticket for the second Pi-hole.
std::string Drift(const std::vector<Server>& servers, std::vector<std::string> accepted = {}) {
  AcceptDifferences(std::move(accepted));
  const PiholesSnapshot snapshot = SnapshotOf(servers);
  const std::vector<std::string> names = snapshot.drift.Overdue("b", 1, snapshot.now);
  AcceptDifferences({});
  return Joined(names);
}

TEST(PiholeDrift, LeavesOutWhatIsHarmlessOrHasAnotherTicket) {
  EXPECT_EQ(Drift({kOpen, {}}), "");
  EXPECT_EQ(Drift({{}, kOpen}), "");
  EXPECT_EQ(Drift({{}, {{{"dns.cache.size", "500"}, {"dns.ofTheNextVersion", "true"}}}}), "");
  EXPECT_EQ(Drift({{}, {.names = 100}}), "") << "lists_not_loaded reports it";
}

TEST(PiholeDrift, IsAcceptedByTheNameThatItsTicketGives) {
  const std::pair<std::string, Server> cases[] = {
      {"misc.dnsmasq_lines", {{{"misc.dnsmasq_lines", R"(["address=/apps.lan/10.0.0.9"])"}}}},
      {"dns.blocking.mode", {{{"dns.blocking.mode", "NX"}}}},
      {"dns.rateLimit", {{{"dns.rateLimit.count", "100"}}}},
      {"dns_hosts", {.entries = {{"dns_hosts", {"10.0.0.9 nas.lan"}}}}}};
  for (auto& [name, changed] : cases) {
    for (const auto& servers : {std::vector<Server>{changed, {}}, std::vector<Server>{{}, changed}}) {
      EXPECT_EQ(Drift(servers), name);
      EXPECT_EQ(Drift(servers, {name}), "");
    }
  }
}

TEST(PiholeDifferences, DoNotVanishWithTheApi) {
  EXPECT_EQ(WithoutA(SnapshotOf({kOpen, {}}, 3600)).why, "The settings of a cannot be read.");
}

TEST(PiholeDifferences, ThatAreNotComparedAreAssumptions) {
  const Server with_files{{{"misc.etc_dnsmasq_d", "true"}}};
  const Forecast forecast = WithoutA(SnapshotOf({with_files, with_files}));
  for (auto* assumed : {"groups, domains, clients", "/etc/dnsmasq.d", "DHCP"})
    EXPECT_THAT(forecast.assumptions, Contains(HasSubstr(assumed)));
}

TEST(PiholeDifferences, OfTheReferenceAreExportedOnceAndWithoutTheLinesForDnsmasq) {
  const Server replica{{{"misc.dnsmasq_lines", R"(["address=/private.lan/10.0.0.9"])"}}};
  Samples samples;
  ExportMetrics(SnapshotOf({{}, replica, replica}), samples);
  const std::string page = RenderPage({&samples}, Format::kText);
  const std::string series = R"(successor="a",setting="misc.dnsmasq_lines",effect="breaking")";
  EXPECT_THAT(page, HasSubstr(series));
  EXPECT_EQ(page.find(series), page.rfind(series));
  EXPECT_THAT(page, testing::Not(HasSubstr("private.lan")));
}

TEST(PiholeDifferences, TheDomainHasOneNameInAllVersions) {
  const auto settings_of = [](const char* text) { return AllSettingsOf(Json::Parse(text)->view()); };
  EXPECT_EQ(settings_of(R"({"dns": {"domain": "lan"}})"), settings_of(R"({"dns": {"domain": {"name": "lan"}}})"));
}

}  // namespace forecast_test
