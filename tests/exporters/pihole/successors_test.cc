// Tests which differences keep a Pi-hole from replacing another.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/exporters/pihole/replay.h"

namespace successors_test {

using namespace std::chrono_literals;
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

}  // namespace successors_test
