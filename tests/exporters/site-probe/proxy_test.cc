// A failing proxy is not a failing site. lab/protocols_lab_test.cc uses a real proxy.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "exporters/site-probe/eyes/check.h"
#include "tests/exporters/site-probe/servers.h"

namespace proxy_test {

using namespace std::chrono_literals;
using testing::ElementsAre;
using testing::HasSubstr;

HttpCheck Through(int proxy_port, const std::string& url = "https://shop.example/ready") {
  HttpCheck check;
  check.url = url;
  check.proxy = HttpProxy{{"127.0.0.1", proxy_port}};
  return check;
}

CheckResult ResultOf(const std::string& response_to_connect) {
  Peer proxy(Responds(response_to_connect));
  return TryHttp(Through(proxy.port()), {}, Deadline::In(20s));
}

TEST(Proxy, ItsOwnFailuresLeaveTheSiteUnknown) {
  const int closed_port = Listen("127.0.0.1", 0, 1).port;
  for (const CheckResult& result :
       {ResultOf("HTTP/1.1 407 X\r\nContent-Length: 0\r\n\r\n"), ResultOf("HTTP/1.1 403 X\r\n\r\n"), ResultOf(""),
        ResultOf("SSH-2.0-OpenSSH\r\n"), TryHttp(Through(closed_port), {}, Deadline::In(20s))}) {
    EXPECT_EQ(ReasonName(result.reason), "proxy_failed") << result.detail;
    EXPECT_EQ(result.outcome(), PollOutcome::kLocalError);
    EXPECT_FALSE(result.responded());
  }
}

// Silence counts against a site only if an anchor responds, which then proves that the proxy works.
TEST(Proxy, AServerThatItCannotReachCountsAsSilent) {
  const CheckResult unreachable = ResultOf("HTTP/1.1 503 X\r\nContent-Length: 0\r\n\r\n");
  EXPECT_EQ(ReasonName(unreachable.reason), "unreachable");
  EXPECT_EQ(unreachable.outcome(), PollOutcome::kSilent);
  EXPECT_FALSE(unreachable.responded());
  Peer waiting([](const Socket& s) { AwaitClose(s); });
  EXPECT_EQ(ReasonName(TryHttp(Through(waiting.port()), {}, Deadline::In(500ms)).reason), "connect_timeout");
}

// Returns the destinations of the tunnels that a check requests from a proxy that reaches none of them.
std::vector<std::string> Tunnels(const std::string& url, const std::vector<std::string>& addresses,
                                 const NetworkPolicy& network = {}) {
  std::vector<std::string> tunnels;
  {
    Peer proxy([&](const Socket& s) {
      const std::string request = ReadRequest(s);
      tunnels.push_back(request.substr(0, request.find(" HTTP/")));
      Send(s, "HTTP/1.1 502 X\r\nContent-Length: 0\r\n\r\n", Deadline::In(20s));
    });
    HttpCheck check = Through(proxy.port(), url);
    check.addresses = addresses;
    TryHttp(check, network, Deadline::In(20s));
  }
  return tunnels;
}

TEST(Proxy, ResolvesNamesButNotTheAddressesOfASite) {
  EXPECT_THAT(Tunnels("http://shop.example/", {}), ElementsAre("CONNECT shop.example:80"));
  EXPECT_THAT(Tunnels("https://shop.example/", {"::1", "127.0.0.2"}),
              ElementsAre("CONNECT [::1]:443", "CONNECT 127.0.0.2:443"));
}

TEST(Proxy, DoesNotBypassTheAllowedNetworks) {
  const NetworkPolicy only_this_host{{*ParseCidr("127.0.0.1")}, {}};
  EXPECT_THAT(Tunnels("http://localhost:81/", {}, only_this_host), ElementsAre("CONNECT 127.0.0.1:81"));
  EXPECT_THAT(Tunnels("http://127.0.0.2/", {}, only_this_host), ElementsAre());
  const NetworkPolicy not_the_proxy{{}, {*ParseCidr("127.0.0.1")}};
  EXPECT_THAT(Tunnels("http://127.0.0.2/", {}, not_the_proxy), ElementsAre());
}

TEST(Proxy, AppliesToAllHttpChecksThatDoNotOptOut) {
  Fields fields = Fields::FromText("c.yml", R"(
proxy: {url: "http://proxy.example:3128/"}
public: {url: "https://shop.example/"}
sites:
  - name: home
    addresses: 10.0.0.1
    checks: [{name: outside, url: "http://a.example"}, {name: inside, url: "http://10.0.0.1", use_proxy: false}]
anchors: [{name: gateway, ping: 10.0.0.9}]
)");
  const auto all = ReadSites(fields);
  ASSERT_TRUE(all.ok()) << all.status();
  for (auto& check : all->sites[0].checks)
    EXPECT_EQ(std::get<HttpCheck>(check.what).proxy.has_value(), check.name != "inside") << check.name;
  EXPECT_THAT(fields.Warnings(), HasSubstr("this anchor bypasses the proxy"));
}

}  // namespace proxy_test
