#include "exporters/site-probe/config.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "common/config/watched_files.h"
#include "tests/support/config_files.h"
#include "tests/support/files.h"

namespace config_test {

using namespace std::chrono_literals;

const ReadsConfig kReads = [](Fields& fields) { return ReadSites(fields).status(); };

SitesOptions Read(const std::string& file) {
  Fields fields = Fields::FromText(file, SourceText("tests/exporters/site-probe/config/" + file));
  auto all = ReadSites(fields);
  EXPECT_TRUE(all.ok()) << all.status();
  return all.ok() ? *std::move(all) : SitesOptions();
}

TEST(SiteProbeConfig, GoodAndBadFiles) { ExpectGoodAndBadFiles("site-probe", kReads); }

TEST(SiteProbeConfig, TheExampleIsReadAndNamesEveryKey) { ExpectExampleNamesEveryKey("site-probe", kReads, 40); }

// Redirects and the default port depend on the scheme.
TEST(SiteProbeConfig, ASchemeInCapitalsIsTheSameScheme) {
  Fields fields =
      Fields::FromText("c.yml", "public: {url: 'HTTPS://shop.example/Up'}\nsites: [{name: a, addresses: 10.0.0.1}]");
  EXPECT_EQ(std::get<HttpCheck>(ReadSites(fields).value().sites[0].checks[0].what).url, "https://shop.example/Up");
}

// The filter admits the provider. Headers that are meant for the public URL must not go to another host.
TEST(SiteProbeConfig, TheProviderCheckPassesAFilterInFrontOfTheSite) {
  Fields fields = Fields::FromText("c.yml", R"(
public: {url: "https://shop.example/", headers: {X-Monitor: "yes"}, user_agent: watcher, user: me, password: secret}
sites:
  - {name: home, addresses: 10.0.0.1}
  - {name: cloud, addresses: 10.0.0.2, provider_url: "https://other.example/"}
)");
  auto all = ReadSites(fields);
  ASSERT_TRUE(all.ok()) << all.status();
  auto provider = [&](std::size_t site) { return std::get<HttpCheck>(all->sites[site].checks[1].what); };
  EXPECT_THAT(provider(0).headers, testing::ElementsAre("X-Monitor: yes"));
  EXPECT_EQ(provider(0).user_agent, "watcher");
  EXPECT_TRUE(provider(0).user.empty() && provider(1).user.empty() && provider(1).headers.empty());
}

TEST(SiteProbeConfig, TheProviderAcceptsTheStatusesOfThePublicUrlUnlessItChecksAnother) {
  Fields fields = Fields::FromText("c.yml", R"(
public: {url: "https://shop.example/", status: [401]}
sites: [{name: a, addresses: 10.0.0.1}, {name: b, addresses: 10.0.0.2, provider_url: "http://10.0.0.2/health"}]
)");
  const SitesOptions options = ReadSites(fields).value();
  EXPECT_EQ(std::get<HttpCheck>(options.sites[0].checks[1].what).statuses, std::vector{401});
  EXPECT_TRUE(std::get<HttpCheck>(options.sites[1].checks[1].what).statuses.empty());
}

TEST(SiteProbeConfig, EachSiteIsRequestedAtItsOwnAddress) {
  const SitesOptions all = Read("minimal.good.yml");
  EXPECT_EQ(all.record, "shop.example");
  ASSERT_EQ(all.sites.size(), 1u);
  ASSERT_EQ(all.sites[0].checks.size(), 2u);
  const CheckOptions &serves = all.sites[0].checks[0], &provider = all.sites[0].checks[1];
  EXPECT_EQ(serves.name, "public");
  EXPECT_EQ(serves.interval, 5s);
  EXPECT_EQ(serves.timeout, 2s);
  EXPECT_EQ(std::get<HttpCheck>(serves.what).url, "https://shop.example/ready");
  EXPECT_THAT(std::get<HttpCheck>(serves.what).addresses, testing::ElementsAre("10.0.0.1"));
  EXPECT_EQ(provider.name, "provider");
  EXPECT_EQ(provider.timeout, 6s);
  EXPECT_TRUE(std::get<HttpCheck>(provider.what).as_provider);
  EXPECT_EQ(std::get<HttpCheck>(provider.what).tls.verify, TlsOptions::Verify::kNone);
}

// Containers have no fixed address, and some sites have only a dynamic DNS name.
TEST(SiteProbeConfig, ASiteMayHaveANameInsteadOfAnAddress) {
  auto warnings_of = [](const std::string& addresses) {
    Fields fields = Fields::FromText(
        "a.yml", "public: {url: \"http://shop.example/\"}\nsites: [{name: a, addresses: " + addresses +
                     "}]\n"
                     "resolvers: [{name: r, address: 10.0.0.2}]\nanchors: [{name: x, ping: 10.0.0.3}]");
    auto all = ReadSites(fields);
    return all.ok() ? fields.Warnings() : std::string(all.status().message());
  };
  for (std::string good :
       {"[backend]", "[backend-2, db_1.internal]", "[home.example.org, 10.0.0.1, \"2001:db8::1\"]", "[localhost]"})
    EXPECT_EQ(warnings_of(good), "");
  for (std::string bad :
       {"[10.0.0.256]", "[\"http://backend\"]", "[\"backend:80\"]", "[\"a b\"]", "[10.0.0.0/8]", "[bäckend]"})
    EXPECT_NE(warnings_of(bad).find("neither an address nor a name"), std::string::npos) << warnings_of(bad);
  // The public name no longer identifies the site once DNS leads elsewhere.
  EXPECT_NE(warnings_of("[shop.example]").find("'shop.example' is the public name"), std::string::npos);
}

TEST(SiteProbeConfig, WarnsOfMissingResolversAndAnchors) {
  Fields fields =
      Fields::FromText("a.yml", "public: {url: \"http://shop.example/\"}\nsites: [{name: a, addresses: 10.0.0.1}]\n");
  ASSERT_TRUE(ReadSites(fields).ok());
  EXPECT_NE(fields.Warnings().find("no client resolver is configured"), std::string::npos) << fields.Warnings();
  EXPECT_NE(fields.Warnings().find("no anchor is configured"), std::string::npos) << fields.Warnings();
}

TEST(SiteProbeConfig, ReadsEveryKey) {
  const SitesOptions all = Read("everything.good.yml");
  EXPECT_EQ(all.observer_site, "on-premise");
  const HttpCheck& path = std::get<HttpCheck>(all.path.what);
  EXPECT_THAT(path.statuses, testing::ElementsAre(200, 204));
  EXPECT_EQ(path.json, (std::vector<JsonExpectation>{{"/status", "healthy", false}, {"/version", "", true}}));
  EXPECT_EQ(path.text, "ready");
  EXPECT_EQ(path.forbidden_text, "maintenance");
  EXPECT_THAT(path.headers, testing::ElementsAre("x-monitor: yes"));
  EXPECT_EQ(path.user_agent, "watcher");
  EXPECT_EQ(path.max_redirects, 2);
  EXPECT_EQ(path.authorization.value, "Bearer secret");
  EXPECT_EQ(path.tls.server_name, "shop");
  ASSERT_EQ(all.sites.size(), 2u);
  const auto& checks = all.sites[0].checks;
  ASSERT_EQ(checks.size(), 7u);
  EXPECT_EQ(std::get<HttpCheck>(checks[1].what).url, "https://on-premise.shop.example/health");
  EXPECT_TRUE(std::get<HttpCheck>(checks[1].what).addresses.empty());
  EXPECT_THAT(std::get<HttpCheck>(checks[2].what).dependencies, testing::ElementsAre("/database"));
  EXPECT_EQ(std::get<HttpCheck>(checks[2].what).user, "me");
  EXPECT_EQ(std::get<HttpCheck>(checks[2].what).password.value, "secret");
  EXPECT_EQ(checks[2].interval, 10s);
  EXPECT_EQ(checks[2].timeout, 3s);
  EXPECT_EQ(std::get<HttpCheck>(checks[3].what).url, "http://10.0.0.1:3000/api/health");
  EXPECT_EQ(std::get<HttpCheck>(checks[3].what).json, (std::vector<JsonExpectation>{{"/database", "ok", false}}));
  EXPECT_EQ(std::get<TcpCheck>(checks[4].what).greeting, Greeting::kPostgres);
  EXPECT_EQ(std::get<TcpCheck>(checks[4].what).address, (HostPort{"10.0.0.1", 5432}));
  EXPECT_EQ(std::get<PingCheck>(checks[5].what), (PingCheck{"10.0.0.1", 1392, 8, "10.0.0.9"}));
  EXPECT_EQ(std::get<DnsCheck>(checks[6].what).server, (DnsServer{"10.0.0.1", 53}));
  ASSERT_EQ(all.resolvers.size(), 2u);
  EXPECT_EQ(all.resolvers[0].role, ResolverRole::kAuthoritative);
  EXPECT_EQ(all.resolvers[1].server.port, 5353);
  EXPECT_EQ(all.resolvers[1].role, ResolverRole::kClients);
  ASSERT_EQ(all.anchors.size(), 1u);
  EXPECT_EQ(all.policy, (ProviderPolicy{10s, 2, 4, 5s, 30s}));
  ASSERT_EQ(all.wireguard.peers.size(), 1u);
  EXPECT_EQ(all.wireguard.peers[0].check, "vpn");
  EXPECT_EQ(all.network.allow.size(), 2u);
  EXPECT_EQ(all.network.deny.size(), 1u);
  EXPECT_EQ(all.objectives.rto_seconds, 120);
  EXPECT_EQ(all.objectives.down_seconds, 20);
  EXPECT_EQ(all.objectives.certificate_seconds, 14 * 86400);
  EXPECT_EQ(all.objectives.failover_overdue_seconds, 60);
  EXPECT_EQ(SiteAt("2001:DB8:0::1", all.Addresses()), "on-premise");
  EXPECT_EQ(SiteAt("10.0.0.1", all.Addresses()), "");
}

// This test only queries the policy and opens no connection.
TEST(NetworkPolicy, DeniesWhatNoCheckNeeds) {
  NetworkPolicy open, some{{*ParseCidr("10.0.0.0/8")}, {*ParseCidr("10.9.0.0/16")}};
  struct Case {
    std::string address, host;
    bool open, some;
  };
  for (const Case& c :
       {Case{"10.0.0.1", "shop.example", true, true}, Case{"10.9.0.1", "10.9.0.1", true, false},
        Case{"192.0.2.1", "192.0.2.1", true, false}, Case{"169.254.169.254", "shop.example", false, false},
        Case{"::ffff:169.254.169.254", "shop.example", false, false}, Case{"fe80::1", "fe80::1", false, false},
        Case{"0.0.0.0", "shop.example", false, false}, Case{"127.0.0.1", "shop.example", false, false},
        Case{"127.0.0.1", "localhost", true, false}, Case{"::1", "::1", true, false},
        Case{"no address", "shop.example", false, false}}) {
    EXPECT_EQ(open.Allows(c.address, c.host), c.open) << c.address << " of " << c.host;
    EXPECT_EQ(some.Allows(c.address, c.host), c.some) << c.address << " of " << c.host;
  }
}

class TargetFiles : public testing::Test {
 protected:
  void TearDown() override { WatchFiles({}); }

  absl::StatusOr<SitesOptions> Read(const std::string& keys = "", const std::string& more = "") {
    Fields fields =
        Fields::FromText("c.yml", "target_files: [{files: ['" + folder_ / "*" + "'], " + keys + "}]\n" + more);
    auto options = ReadSites(fields, running_);
    warnings_ = fields.Warnings();
    return options;
  }

  TemporaryDirectory folder_;
  TargetFileState running_;
  std::string warnings_;
};

TEST_F(TargetFiles, AreYamlOrJsonAndBringTheirLabels) {
  WriteText(folder_ / "a.yml", "---\n- targets:\n  - https://a.example/\n  - b.example\n  labels: {team: '${HOME}'}\n");
  WriteText(folder_ / "b.json", "[\n\t{\"targets\": [\"https://a.example/\", \"https://c.example\"]}\n]");
  WriteText(folder_ / "empty.yml", "");
  const std::vector<CheckOptions> checks = Read("text: ready, labels: {team: ops}").value().checks;
  ASSERT_EQ(checks.size(), 3u);
  EXPECT_EQ(checks[1].name, "b.example");
  EXPECT_EQ(std::get<HttpCheck>(checks[1].what).url, "http://b.example");
  EXPECT_EQ(std::get<HttpCheck>(checks[1].what).text, "ready");
  EXPECT_EQ(checks[1].labels, (TargetLabels{{"team", "${HOME}"}}));
  EXPECT_EQ(checks[2].labels, (TargetLabels{{"team", "ops"}}));
}

TEST_F(TargetFiles, AnErrorNamesTheFile) {
  WriteText(folder_ / "a.yml", "- targets: [10.0.0.1]");
  EXPECT_EQ(Read("kind: ping").value().checks.at(0).name, "10.0.0.1");
  EXPECT_TRUE(Read("kind: tcp").value().checks.empty());
  EXPECT_THAT(warnings_, testing::HasSubstr("a.yml:1:12: targets"));
  const std::string other = "checks: [{name: 10.0.0.1, ping: 10.0.0.1}]";
  EXPECT_EQ(Read("kind: ping", other).value().checks.size(), 1u);
  EXPECT_THAT(warnings_, testing::HasSubstr("set prefix"));
  EXPECT_EQ(Read("kind: ping, prefix: 'p '", other).value().checks.at(1).name, "p 10.0.0.1");
}

TEST_F(TargetFiles, ABadEntryIsSkippedAndReported) {
  for (const std::string group :
       {"targets: ['ftp://b.example/?sig=s3cret']", "targets: ['http://me:s3cret@b.example/']", "targets: ['']",
        "targets: ['ftp://b.example']", "targets: [[b.example]]", "targets: [public]", "target: [b.example]",
        "b.example", "{targets: ['blackbox:9115'], labels: {__param_target: b.example}}"}) {
    SCOPED_TRACE(group);
    WriteText(folder_ / "a.yml", "- " + group + "\n- targets: [a.example]");
    const SitesOptions options = Read().value();
    ASSERT_EQ(options.checks.size(), 1u);
    EXPECT_EQ(options.checks[0].name, "a.example");
    const std::string error = options.target_files.first_errors.at(folder_ / "a.yml");
    EXPECT_THAT(error, testing::HasSubstr("a.yml:1:"));
    EXPECT_THAT(error + warnings_, testing::Not(testing::HasSubstr("s3cret")));
  }
}

TEST_F(TargetFiles, JsonIsReadAsProgramsAndEditorsWriteIt) {
  const std::pair<std::string, std::string> cases[] = {
      {R"([{"targets": ["http://a/b"], "labels": {"team": "\ud83d\uDE00"}}])", "\U0001F600"},
      {R"([{"targets": ["http://a/b"], "labels": {"team": "\ud83d, \ude00, \\ud83d"}}])", "\uFFFD, \uFFFD, \\ud83d"},
      {R"([{"targets": ["http:\/\/a\/b"], "labels": {"team": "\"${HOME}$$\t\\"}}])", "\"${HOME}$$\t\\"},
      {"\xEF\xBB\xBF[\r\n\t{\"targets\"\r\n\t:[\"http://a/b\"],\r\"labels\":{\"team\":1.50}}\r\n]\r\n", "1.50"},
      {R"([{"targets": null, "labels": null}, {"targets": ["http://a/b"], "labels": {"team": null}}])", ""},
      {R"([{"Targets": ["http://a/b"], "Labels": {"team": "first", "team": "last"}}])", "last"}};
  for (const auto& [text, team] : cases) {
    SCOPED_TRACE(text);
    WriteText(folder_ / "a.JSON", text);
    const std::vector<CheckOptions> checks = Read().value().checks;
    ASSERT_EQ(checks.size(), 1u);
    EXPECT_EQ(checks[0].name, "http://a/b");
    EXPECT_EQ(checks[0].labels, (TargetLabels{{"team", team}}));
    EXPECT_EQ(warnings_, "");
  }
}

TEST_F(TargetFiles, AnErrorInJsonNamesItsPlaceAndLosesOnlyItsPart) {
  const std::pair<std::string, std::string> cases[] = {
      {R"({"target": ["b"]})", "a.json:3:2: unknown key 'target' (did you mean 'targets'?)"},
      {R"({"labels": {"a": "\"]", "b-c": 1}})", "a.json:3:32: b-c: not the name of a label"},
      {R"({"targets": ["http://me:s3cret@b/"]})", "a.json:3:13: targets: a target must not contain a user"},
      {R"({"targets": ["ftp://b/?sig=s3cret"]})", "a.json:3:13: targets:"},
      {"{\"labels\": {\"city\": \"K\xF6ln\"}}", "a.json:3:23: not UTF-8"},
      {"null", "a.json:3:1: groups: must be a list of maps"}};
  for (const auto& [group, error] : cases) {
    WriteText(folder_ / "a.json", "[\r\n{\"targets\": [\"a\"]},\r\n" + group + "]");
    const SitesOptions options = Read().value();
    EXPECT_EQ(options.checks.size(), 1u) << group;
    EXPECT_THAT(options.target_files.first_errors.at(folder_ / "a.json"), testing::HasSubstr(error));
    EXPECT_THAT(warnings_, testing::Not(testing::HasSubstr("s3cret")));
  }
}

TEST_F(TargetFiles, AJsonFileThatIsHalfWrittenKeepsItsLastTargets) {
  WriteText(folder_ / "a.json", R"([{"targets": ["a"]}])");
  running_ = Read().value().target_files;
  const std::pair<std::string, std::string> cases[] = {{"", "a.json:1:1: not JSON"},
                                                       {"[\n{\"targets\": [", "a.json:2:14: not JSON"},
                                                       {std::string("\xFF\xFE[\0]\0", 6), "a.json:1:1: not UTF-8"},
                                                       {R"({"targets": ["b"]})", "a.json:1:1: not a list"}};
  for (const auto& [text, error] : cases) {
    WriteText(folder_ / "a.json", text);
    const SitesOptions options = Read().value();
    EXPECT_EQ(options.checks.at(0).name, "a");
    EXPECT_THAT(options.target_files.first_errors.at(folder_ / "a.json"), testing::HasSubstr(error));
  }
  for (const char* text : {"[]", "null"}) {
    WriteText(folder_ / "a.json", text);
    EXPECT_TRUE(Read().value().checks.empty());
    EXPECT_EQ(warnings_, "");
  }
}

TEST_F(TargetFiles, ATargetRunsWithoutItsBadLabels) {
  WriteText(folder_ / "a.yml", "- {targets: [a.example], labels: {check: x, service.name: y, team: z}}");
  EXPECT_EQ(Read().value().checks.at(0).labels, (TargetLabels{{"team", "z"}}));
  EXPECT_THAT(warnings_, testing::HasSubstr("service.name"));
}

TEST_F(TargetFiles, ABrokenFileKeepsItsLastTargetsAndStopsNoOther) {
  WriteText(folder_ / "a.yml", "- targets: [a.example]");
  running_ = Read().value().target_files;
  WriteText(folder_ / "b.yml", "- targets: [b.example]");
  for (const std::string& text : {std::string("- {targets: ["), std::string(2 << 20, ' ')}) {
    WriteText(folder_ / "a.yml", text);
    EXPECT_EQ(Read().value().checks.size(), 2u);
    running_ = Read().value().target_files;
    EXPECT_EQ(running_.first_errors.size(), 1u);
  }
  running_ = {};
  EXPECT_EQ(Read().value().checks.at(0).name, "b.example");
}

TEST_F(TargetFiles, AFolderThatCannotBeListedIsNotAnEmptyOne) {
  const TargetFileState empty = Read().value().target_files;
  EXPECT_THAT(empty.notes, testing::ElementsAre(testing::HasSubstr("no file matches")));
  EXPECT_TRUE(empty.first_errors.empty());
  WriteText(folder_ / "a.yml", "- targets: [a.example]");
  running_ = Read().value().target_files;
  // Unlike a lack of rights, a file in the folder's place also stops root.
  std::filesystem::remove_all(folder_.path());
  WriteText(folder_.path(), "");
  EXPECT_EQ(Read().value().checks.size(), 1u);
  running_ = {};
  EXPECT_EQ(Read().value().target_files.first_errors.size(), 1u);
}

TEST_F(TargetFiles, TooManyTargetsLeaveTheFirstOnesRunning) {
  std::string text = "- targets:\n";
  for (int i = 0; i < 2001; ++i) text += "  - host" + std::to_string(i) + "\n";
  WriteText(folder_ / "a.yml", text);
  EXPECT_EQ(Read("kind: ping").value().checks.size(), 2000u);
  EXPECT_THAT(warnings_, testing::HasSubstr("more than"));
}

TEST_F(TargetFiles, LabelsThatWouldChangeTheCheckAreNamed) {
  const auto warns = [&](const std::string& first, const std::string& second, const std::string& keys = "") {
    WriteText(folder_ / "a.yml",
              "- {targets: [a], labels: {" + first + "}}\n- {targets: [b], labels: {" + second + "}}");
    return !Read(keys).value().target_files.notes.empty();
  };
  EXPECT_TRUE(warns("module: http_2xx", "module: icmp"));
  EXPECT_TRUE(warns("", "__param_module: http_401"));
  EXPECT_TRUE(warns("module: icmp", "module: icmp"));
  EXPECT_TRUE(warns("__param_hostname: shop", ""));
  EXPECT_FALSE(warns("module: icmp", "module: icmp", "kind: ping"));
  EXPECT_FALSE(warns("module: http_2xx", "module: http_2xx"));
  EXPECT_TRUE(warns("module: http_401", "module: http_401", "module: http_2xx"));
  EXPECT_FALSE(warns("module: website", "", "module: website"));
}

TEST_F(TargetFiles, WhatWouldLoseSeriesIsNamed) {
  const auto notes = [&](const std::string& first, const std::string& second) {
    WriteText(folder_ / "a.yml",
              "- {targets: [a], labels: {" + first + "}}\n- {targets: [a], labels: {" + second + "}}");
    return Read().value().target_files.notes;
  };
  EXPECT_THAT(notes("job: x, team: y", "team: y, job: x"), testing::IsEmpty());
  EXPECT_THAT(notes("job: x", "job: y"), testing::ElementsAre(testing::HasSubstr("listed again")));
  EXPECT_THAT(notes("instance: shop", ""), testing::ElementsAre(testing::HasSubstr("label instance")));
  EXPECT_THAT(warnings_, testing::HasSubstr("label instance"));
}

TEST_F(TargetFiles, MayRelyOnRelabelling) {
  WriteText(folder_ / "a.yml",
            "- targets: [a.example, 'b.example:8443']\n  labels: {__param_module: tls, instance: a, os: x}");
  const std::vector<CheckOptions> checks = Read("kind: tcp, port: 443").value().checks;
  EXPECT_EQ(checks.at(0).name, "a.example");
  EXPECT_EQ(checks.at(0).labels, (TargetLabels{{"os", "x"}}));
  EXPECT_EQ(ToText(std::get<TcpCheck>(checks.at(0).what).address), "a.example:443");
  EXPECT_EQ(ToText(std::get<TcpCheck>(checks.at(1).what).address), "b.example:8443");
}

TEST_F(TargetFiles, EveryChangeIsNoticedOnce) {
  EXPECT_TRUE(Read().value().checks.empty());
  EXPECT_FALSE(WatchedFilesChanged());
  for (auto* text : {"[]", "- targets: [a.example]"}) {
    WriteText(folder_ / "a.yml", text);
    EXPECT_TRUE(WatchedFilesChanged());
    EXPECT_FALSE(WatchedFilesChanged());
  }
  std::filesystem::remove(folder_ / "a.yml");
  EXPECT_TRUE(WatchedFilesChanged());
}

}  // namespace config_test
