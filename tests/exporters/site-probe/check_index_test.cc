// Tests which check a scrape job of blackbox_exporter gets.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "common/config/watched_files.h"
#include "common/scrape/probe_set.h"
#include "exporters/site-probe/groups.h"
#include "tests/support/files.h"

namespace check_index_test {

using testing::AllOf, testing::HasSubstr, testing::Not;

class BlackboxRequest : public testing::Test {
 protected:
  void Configure(const std::string& text) {
    Fields fields = Fields::FromText("c.yml", text);
    groups_ = LoadSites(fields, groups_).value();
    probes_.Set(groups_);
  }
  // The name of the check, or why the request is refused.
  std::string Found(const std::string& module, const std::string& target, const std::string& hostname = "") const {
    const auto name = probes_.NameOf({.target = target, .module = module, .hostname = hostname});
    return name.ok() ? *name : absl::IsNotFound(name.status()) ? "unlisted" : "refused";
  }

  std::vector<Group> groups_;
  ProbeSet probes_;
};

TEST_F(BlackboxRequest, FindsEachKindByItsAddress) {
  Configure(R"(checks:
  - {name: web, url: "http://shop.example/"}
  - {name: secure, url: "https://shop.example/Ready?a=1"}
  - {name: port, tcp: "shop.example:80"}
  - {name: host, ping: shop.example}
  - {name: six, ping: "2001:db8::1"}
  - {name: names, dns: shop.example, query: a.example})");
  for (const char* target : {"shop.example", "shop.example:80", "HTTP://Shop.Example", "http://shop.example:80/#top"})
    EXPECT_EQ(Found("http_2xx", target), "web") << target;
  EXPECT_EQ(Found("", "shop.example"), "web");
  EXPECT_EQ(Found("website", "https://shop.example:443/Ready?a=1"), "secure");
  EXPECT_EQ(Found("tcp_connect", "shop.example:80"), "port");
  EXPECT_EQ(Found("icmp", "shop.example"), "host");
  EXPECT_EQ(Found("icmp6", "2001:db8::1"), "six");
  for (const char* target : {"shop.example", "shop.example:53"}) EXPECT_EQ(Found("dns_udp", target), "names");
  EXPECT_EQ(Found("mine", "shop.example"), "refused");
  for (const char* target : {"https://shop.example", "https://shop.example/ready?a=1", "https://shop.example/Ready",
                             "http://me:pw@shop.example/", "shop.example:81", "://", "?", ":"})
    EXPECT_EQ(Found("http_2xx", target), "unlisted") << target;
}

TEST_F(BlackboxRequest, NeverGetsAnotherKindOfCheck) {
  Configure("checks: [{name: web, url: 'http://a.example'}, {name: b.example, ping: c.example}]");
  for (const char* module : {"icmp", "tcp_connect", "dns", "grpc", "http_post_2xx"})
    EXPECT_EQ(Found(module, "a.example"), "refused") << module;
  EXPECT_EQ(Found("http_2xx", "c.example"), "refused");
  EXPECT_EQ(Found("icmp", "b.example"), "unlisted");
  EXPECT_EQ(Found("", "b.example"), "b.example") << "/discovery sends only the name";
}

TEST_F(BlackboxRequest, ANameWithoutAKindNeedsASchemeOrTheKeyModule) {
  for (const auto& [check, target] : {std::pair("ping: 10.0.0.53", "10.0.0.53"),
                                      {"url: 'http://10.0.0.53'", "10.0.0.53"},
                                      {"tcp: '10.0.0.53:53'", "10.0.0.53:53"},
                                      {"tcp: '10.0.0.53:53', greeting: tls", "10.0.0.53:53"},
                                      {"dns: 10.0.0.53, query: a.example", "10.0.0.53"}}) {
    Configure(std::string("checks: [{name: a, ") + check + "}]");
    EXPECT_EQ(Found("example_soa", target), "refused") << check;
    Configure(std::string("checks: [{name: a, module: example_soa, ") + check + "}]");
    EXPECT_EQ(Found("example_soa", target), "a") << check;
  }
  Configure("checks: [{name: a, url: 'https://a.example/?next=http://b'}, {name: b, url: 'http://b/?next=http://b'}]");
  for (const char* module : {"website", "ssl_expiry", "dns_over_https"})
    EXPECT_EQ(Found(module, "https://a.example/?next=http://b"), "a") << module;
  EXPECT_EQ(Found("icmp", "https://a.example/?next=http://b"), "refused");
  EXPECT_EQ(Found("website", "b/?next=http://b"), "refused");
}

TEST_F(BlackboxRequest, ANameOfTwoKindsNeedsTheKeyModule) {
  Configure("checks: [{name: port, tcp: '10.0.0.53:53'}, {name: host, ping: 10.0.0.53}]");
  EXPECT_EQ(Found("dns_tcp", "10.0.0.53:53"), "refused");
  EXPECT_EQ(Found("http_ping", "10.0.0.53"), "refused");
  EXPECT_EQ(Found("icmp_ping", "10.0.0.53"), "host");
}

TEST_F(BlackboxRequest, TcpTlsAndDnsOnOneAddressStayApart) {
  Configure("checks: [{name: names, dns: '10.0.0.53:853', query: a.example}]");
  for (const char* module : {"tcp_connect", "tls_connect", "dns_tls", "dns_tcp", ""})
    EXPECT_EQ(Found(module, "10.0.0.53:853"), "refused") << module;
  Configure(R"(checks:
  - {name: names, dns: "10.0.0.53:853", query: a.example}
  - {name: port, tcp: "10.0.0.53:853", module: tcp_connect}
  - {name: secure, tcp: "10.0.0.53:853", greeting: tls})");
  EXPECT_EQ(Found("dns_udp", "10.0.0.53:853"), "names");
  EXPECT_EQ(Found("tcp_connect", "10.0.0.53:853"), "port");
  EXPECT_EQ(Found("tls_connect", "10.0.0.53:853"), "secure");
  EXPECT_EQ(Found("dns_tls", "10.0.0.53:853"), "refused");
}

TEST_F(BlackboxRequest, ACheckFromATargetFileHasTheModuleOfItsEntry) {
  const TemporaryDirectory folder;
  WriteText(folder / "hosts.yml", "- {targets: [10.0.0.53], labels: {module: example_soa}}");
  const std::string entry = "target_files: [{files: ['" + folder / "hosts.yml" + "'], kind: ping";
  Configure(entry + "}]");
  EXPECT_EQ(Found("example_soa", "10.0.0.53"), "refused");
  EXPECT_EQ(Found("icmp", "10.0.0.53"), "10.0.0.53");
  Configure(entry + ", module: reachable}]");
  EXPECT_EQ(Found("reachable", "10.0.0.53"), "10.0.0.53");
  WatchFiles({});
}

TEST_F(BlackboxRequest, APlainPortDoesNotStandForItsCertificate) {
  Configure("checks: [{name: plain, tcp: 'a.example:993'}, {name: secure, tcp: 'b.example:993', greeting: tls}]");
  EXPECT_EQ(Found("tls_connect", "a.example:993"), "refused");
  EXPECT_EQ(Found("tls_connect", "b.example:993"), "secure");
}

TEST_F(BlackboxRequest, TheModuleTellsTheChecksOfOneTargetApart) {
  const auto with = [&](const std::string& first, const std::string& second) {
    Configure("checks: [{name: a, url: 'http://x.example', " + first + "}, {name: b, url: 'http://x.example', " +
              second + "}]");
    return Found("one", "x.example") + " " + Found("two", "x.example") + " " + Found("three", "x.example");
  };
  EXPECT_EQ(with("module: one", "module: two"), "a b refused");
  EXPECT_EQ(with("module: two", "module: one"), "b a refused");
  EXPECT_EQ(with("module: one", "text: t"), "a refused refused");
  EXPECT_EQ(with("module: one", "module: one"), "refused refused refused");
  EXPECT_EQ(with("text: s", "text: t"), "refused refused refused");
  Configure("checks: [{name: a, url: 'http://x.example', module: http_post_2xx}]");
  EXPECT_EQ(Found("http_post_2xx", "x.example"), "a");
  EXPECT_EQ(Found("http_2xx", "x.example"), "refused");
}

TEST_F(BlackboxRequest, TheHostnameIsTheHostHeader) {
  Configure(R"(checks:
  - {name: a, url: "http://10.0.0.1", headers: {Host: a.example}}
  - {name: b, url: "http://10.0.0.1", headers: {Host: b.example}})");
  EXPECT_EQ(Found("http_2xx", "10.0.0.1", "b.example"), "b");
  EXPECT_EQ(Found("http_2xx", "10.0.0.1", "c.example"), "refused");
  EXPECT_EQ(Found("http_2xx", "10.0.0.1"), "refused");
}

TEST_F(BlackboxRequest, OneSiteDoesNotStandForThePublicUrl) {
  Configure(R"(public: {url: "http://shop.example/"}
sites: [{name: home, addresses: 10.0.0.1, checks: [{name: db, tcp: "10.0.0.1:5432"}]}])");
  EXPECT_EQ(Found("http_2xx", "http://shop.example/"), "unlisted");
  EXPECT_EQ(Found("tcp_connect", "10.0.0.1:5432"), "home/db");
}

TEST_F(BlackboxRequest, ARefusalSaysWhatToAddAndRepeatsNoTarget) {
  Configure("checks: [{name: a, url: 'http://x.example/?token=hunter2', module: other}]");
  for (const char* target : {"x.example/?token=hunter2", "x.example/hunter2", "http://me:hunter2@x.example"})
    EXPECT_THAT(probes_.NameOf({.target = target, .module = "mine"}).status().ToString(),
                AllOf(HasSubstr("module: \"mine\""), Not(HasSubstr("hunter2"))));
}

}  // namespace check_index_test
