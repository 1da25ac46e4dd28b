#include <gtest/gtest.h>

#include <set>

#include "absl/strings/str_replace.h"
#include "common/endpoint/fingerprint.h"
#include "common/endpoint/machines.h"
#include "exporters/site-probe/page/show_targets.h"
#include "tests/exporters/site-probe/replay.h"

namespace targets_test {

using Addresses = std::vector<std::string>;

std::string TargetsOf(const Sites& sites) {
  Samples samples;
  ExportTargets(sites.options(), sites.resolved_names(), samples);
  return RenderPage({&samples}, Format::kText);
}

void Resolves(Sites& sites, const Addresses& addresses) {
  Step(sites, {{"check", At(0), At(0)}, NothingNew{}, {"a.example", addresses}});
}

std::string PageOf(const std::string& check, const Addresses& addresses = {}) {
  Sites sites(OptionsOf("checks: [{name: web, " + check + "}]"));
  Resolves(sites, addresses);
  return TargetsOf(sites);
}

TEST(Fingerprint, DiffersForEachOtherTargetOrRequirement) {
  std::set<std::string> pages;
  for (const char* check : {"url: 'http://a.example/'",
                            "url: 'http://b.example/'",
                            "url: 'https://a.example/'",
                            "url: 'http://a.example:81/'",
                            "url: 'http://a.example/shop'",
                            "url: 'http://a.example/?shop'",
                            "url: 'http://a.example/', headers: {Host: shop.example}",
                            "url: 'http://a.example/', text: Shop",
                            "url: 'http://a.example/', headers: {X-Tenant: a}",
                            "url: 'http://a.example/', headers: {X-Tenant: b}",
                            "url: 'http://a.example/', status: [200]",
                            "url: 'http://a.example/', ip_version: 6",
                            "tcp: 'a.example:80'",
                            "tcp: 'a.example:81'",
                            "tcp: 'a.example:81', greeting: tls",
                            "tcp: 'a.example:81', dialogue: [{expect: '220'}]",
                            "ping: a.example",
                            "ping: b.example",
                            "dns: 10.0.0.2, query: a.example",
                            "dns: 10.0.0.2, query: b.example",
                            "dns: 10.0.0.3, query: b.example"})
    EXPECT_TRUE(pages.insert(PageOf(check)).second) << check;
}

TEST(Fingerprint, IgnoresSpellingAndHowTheExporterPolls) {
  for (const char* check : {"url: 'http://A.example'", "url: 'http://a.example:80/'",
                            "url: 'http://a.example/', interval: 1m, timeout: 3s, page: true",
                            "url: 'http://a.example/', user: cloud, password: secret",
                            "url: 'http://a.example/', headers: {Cookie: a=b, X-Api-Key: c, CF-Access-Client-Id: d}"})
    EXPECT_EQ(PageOf(check), PageOf("url: 'http://a.example/'")) << check;
  EXPECT_EQ(PageOf("url: 'http://a.example/', headers: {X-Tenant: a, Accept: b}"),
            PageOf("url: 'http://a.example/', headers: {accept: b, x-tenant: a}"));
}

TEST(TargetInfo, HasTheLabelsOfACheckAlsoForItsTunnelAndTheSameFingerprint) {
  const auto page_with = [](const std::string& labels) {
    return TargetsOf(Sites(OptionsOf("checks: [{name: vpn, ping: 10.0.0.1, labels: {" + labels + "}}]\n" +
                                     "wireguard: {file: /run/peers, peers: [{name: b, public_key: K, check: vpn}]}")));
  };
  EXPECT_EQ(page_with("env: staging, team: '', scope: x"),
            absl::StrReplaceAll(page_with(""), {{"} 1\n", ",check_env=\"staging\",check_scope=\"x\"} 1\n"}}));
  EXPECT_NE(page_with("env: staging"), page_with(""));
}

TEST(Fingerprint, HasThePrivateAddressesOfANameButNotThePublicOnes) {
  for (const char* check :
       {"url: 'http://a.example/'", "tcp: 'a.example:80'", "ping: a.example", "dns: a.example, query: b.example"}) {
    std::set<std::string> pages;
    for (const char* address : {"192.0.2.1", "10.0.0.2", "10.1.0.2", "100.64.0.2", "fd00::2", "fd01::2", "127.0.1.1"})
      EXPECT_TRUE(pages.insert(PageOf(check, {address})).second) << check << " " << address;
    EXPECT_EQ(PageOf(check, {"192.0.2.1", "2001:db8::1"}), PageOf(check, {"198.51.100.1"})) << check;
    EXPECT_EQ(PageOf(check, {"10.0.0.2", "10.0.0.3"}), PageOf(check, {"10.0.0.3", "10.0.0.2"})) << check;
  }
}

TEST(Fingerprint, OfANameIsEqualForTheAddressesOfADeclaredMachine) {
  DeclareMachines(
      {{.name = "web1", .addresses = {"10.0.0.2", "192.0.2.1"}}, {.name = "web2", .addresses = {"10.0.0.3"}}});
  EXPECT_EQ(PageOf("ping: a.example", {"10.0.0.2"}), PageOf("ping: a.example", {"192.0.2.1"}));
  EXPECT_NE(PageOf("ping: a.example", {"10.0.0.2"}), PageOf("ping: a.example", {"10.0.0.3"}));
  DeclareMachines({});
}

TEST(Fingerprint, HasTheAddressOfAResolverOrOfAProxyThatResolvesTheName) {
  for (const char* config : {"proxy: {url: 'http://a.example:3128'}\nchecks: [{name: web, url: 'http://b.example/'}]",
                             "public: {url: 'http://b.example/'}\nsites: [{name: home, addresses: 10.0.0.1}]\n"
                             "resolvers: [{name: office, address: a.example}]"}) {
    Sites one(OptionsOf(config)), other(OptionsOf(config));
    Resolves(one, {"10.0.0.2"});
    Resolves(other, {"10.1.0.2"});
    EXPECT_NE(TargetsOf(one), TargetsOf(other)) << config;
  }
}

TEST(Fingerprint, OutlastsAFailedLookupAReloadAndARestart) {
  Sites sites(OptionsOf("checks: [{name: web, ping: a.example}]"));
  Resolves(sites, {"192.0.2.1"});
  EXPECT_EQ(sites.saved_revision(), 0) << "the addresses of a CDN change all the time";
  Resolves(sites, {"10.0.0.2"});
  EXPECT_GT(sites.saved_revision(), 0);
  Resolves(sites, {});
  sites.Configure(sites.options());
  Sites restarted(sites.options());
  ASSERT_TRUE(restarted.Restore(sites.Save(NowAt(1)), NowAt(2)).ok());
  EXPECT_EQ(TargetsOf(restarted), PageOf("ping: a.example", {"10.0.0.2"}));
}

TEST(Fingerprint, DependsOnlyOnTheAddressUnlessThatIsLocal) {
  const auto is_shared = [](const std::string& host) {
    return FingerprintOf(host, "80") == FingerprintOf(NormalHost(host) + "\n80");
  };
  for (const char* host : {"10.0.0.2", "192.168.1.2", "172.31.0.5", "2001:db8::1", "shop.example", "app.corp.local"})
    EXPECT_TRUE(is_shared(host)) << host;
  for (const char* host : {"127.0.0.1", "127.0.1.1", "::1", "localhost", "0.0.0.0", "172.17.0.2", "10.88.0.4", "web",
                           "169.254.0.1", "host.docker.internal", "web.shop.svc.cluster.local", "pi.hole", "nas.local"})
    EXPECT_FALSE(is_shared(host)) << host;
}

TEST(Fingerprint, OfATunnelDependsOnTheExportersMachine) {
  const auto page_on = [](const std::string& machine) {
    DeclareMachines({{.name = "web1", .addresses = {"10.0.0.2"}}, {.name = "web2", .addresses = {"10.0.0.3"}}},
                    machine);
    SitesOptions options;
    options.wireguard.peers = {{.name = "office", .public_key = "key", .target_site = "", .check = ""}};
    Samples samples;
    ExportTargets(options, {}, samples);
    DeclareMachines({});
    return RenderPage({&samples}, Format::kText);
  };
  EXPECT_NE(page_on("web1").find("scope=\"tunnel to office\""), std::string::npos);
  EXPECT_NE(page_on("web1"), page_on("web2"));
}

TEST(Fingerprint, IsEqualForTheAddressesOfADeclaredMachine) {
  const MachineList machines = {{.name = "web1", .addresses = {"10.0.0.2", "172.20.0.2", "a.example", "b.example"}}};
  DeclareMachines(machines, "web1");
  const std::string from_inside = FingerprintOf("127.0.0.1", "80");
  DeclareMachines(machines, "cloud");
  EXPECT_EQ(FingerprintOf("10.0.0.2", "80"), from_inside);
  EXPECT_EQ(FingerprintOf("172.20.0.2", "80"), from_inside);
  EXPECT_NE(FingerprintOf("127.0.0.1", "80"), from_inside);
  EXPECT_NE(FingerprintOf("a.example", "80"), FingerprintOf("b.example", "80"));
  DeclareMachines({});
}

}  // namespace targets_test
