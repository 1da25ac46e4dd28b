// Tests the eye against a real resolver, dnsmasq, in unusual set-ups.
#include <gtest/gtest.h>

#include "exporters/pihole/eyes/listed_names.h"
#include "exporters/pihole/eyes/topology_eyes.h"
#include "exporters/pihole/page/page.h"
#include "tests/common/dnsmasq.h"
#include "tests/exporters/pihole/dns_watch.h"

namespace real_resolvers_test {

struct Home {
  const char* name;
  std::vector<std::string> options;
  const char* state;
  const char* why;  // The expected error of the look. Empty if it passes.
};

// All names lead to 192.0.2.1, but for those of random letters, which do not exist, and those below.
std::vector<std::string> Internet(std::vector<std::string> more) {
  std::vector<std::string> options = {"--local=/com/", "--local=/org/", "--host-record=pi.hole,127.0.0.1"};
  for (auto* name : {"google.com", "wikipedia.org", "github.com", "microsoft.com", "bbc.com", "apple.com"})
    options.push_back(std::string("--host-record=") + name + ",192.0.2.1");
  options.insert(options.end(), more.begin(), more.end());
  return options;
}

std::vector<std::string> Ads(std::size_t from, std::size_t to, const std::string& address) {
  std::vector<std::string> options;
  for (std::size_t i = from; i < to; ++i) options.push_back("--address=/" + kWellKnownAds[i] + "/" + address);
  return options;
}

// All but the first, each at a place of its own.
std::vector<std::string> AdsThatAreServed() {
  std::vector<std::string> options;
  for (std::size_t i = 1; i < kWellKnownAds.size(); ++i)
    options.push_back("--address=/" + kWellKnownAds[i] + "/198.51.100." + std::to_string(i));
  return options;
}

std::vector<Home> Homes() {
  const std::size_t all = kWellKnownAds.size();
  auto google_blocked = Internet(Ads(0, all, "0.0.0.0"));
  google_blocked.push_back("--address=/google.com/0.0.0.0");
  return {
      {"blocks google.com", google_blocked, "ok", ""},
      {"blocks by saying that there is no such name", Internet(Ads(0, all, "")), "ok", ""},
      {"blocks nothing, and one ad of a dozen is gone", Internet(AdsThatAreServed()), "", "blocks none"},
      {"leads ads to a page on the Internet", Internet(Ads(0, all, "198.51.100.7")), "ok", ""},
      {"a router that answers everything", {"--address=/#/192.168.1.1"}, "upstream_dead", "same address"},
      {"has nobody to ask", {"--host-record=pi.hole,127.0.0.1"}, "upstream_dead", "refuses new names"},
  };
}

TEST(PiholeRealResolvers, AreJudgedByWhatTheirClientsGet) {
  if (!Dnsmasq::Installed()) GTEST_SKIP() << "needs dnsmasq";
  for (auto& home : Homes()) {
    Dnsmasq server(home.options);
    server.Await("pi.hole");
    DnsWatch watch("127.0.0.1:" + std::to_string(server.port()));
    Next next;
    for (int i = 0; i < 3; ++i) next = watch.Look();
    EXPECT_EQ(watch.State(), home.state) << home.name;
    EXPECT_EQ(next.status.ok(), std::string(home.why).empty()) << home.name << ": " << next.status;
    EXPECT_NE(next.status.message().find(home.why), std::string::npos) << home.name << ": " << next.status;
  }
}

TEST(PiholeRealResolvers, AnUpstreamRespondsOnlyIfItResolvesPublicNames) {
  if (!Dnsmasq::Installed()) GTEST_SKIP() << "needs dnsmasq";
  for (const bool resolves : {true, false}) {
    Dnsmasq server(resolves ? Internet({}) : std::vector<std::string>{"--host-record=pi.hole,127.0.0.1"});
    server.Await("pi.hole");
    const DnsServer upstream{"127.0.0.1", server.port()};
    Fields fields = Fields::FromText("c.yml", "piholes: [{name: a, dns: 10.0.0.2}]");
    PiholesOptions options = ReadPiholes(fields).value();
    options.piholes[0].upstreams = {upstream};
    auto board = std::make_shared<PiholesBoard>(Piholes(options), PiholesRenderer());
    UpstreamEye eye(board, "a", upstream, options.probes, options.intervals.dns);
    EXPECT_TRUE(eye.Look(Deadline::In(std::chrono::seconds(30))).status.ok());
    const PiholesSnapshot snapshot = board->With([](const Piholes& piholes) { return piholes.Snapshot(Now::Read()); });
    EXPECT_EQ(snapshot.piholes.at(0).upstreams.at(0).responds.IsYes(), resolves);
  }
}

}  // namespace real_resolvers_test
