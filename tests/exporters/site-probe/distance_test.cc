// Checks of a distant server with the default timeouts, and with configured ones.
#include "common/net/distance.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <future>

#include "exporters/site-probe/eyes/check_eyes.h"
#include "exporters/site-probe/eyes/host_eyes.h"
#include "tests/common/distant_loopback.h"
#include "tests/common/dns_peer.h"
#include "tests/exporters/site-probe/replay.h"
#include "tests/exporters/site-probe/servers.h"

namespace distance_test {

using namespace std::chrono_literals;

constexpr Duration kRoundTrip = 300ms;

std::string DistantUrl(const Peer& server) { return "http://" + kDistantAddress + ":" + std::to_string(server.port()); }

SitesOptions OneSite(const std::string& url, const std::string& more = "") {
  return OptionsOf("public: {url: '" + url + "', redirects: 3}\nsites: [{name: home, addresses: " + kDistantAddress +
                   "}]\n" + more);
}

// Four connections take eight round trips.
void RedirectThreeTimes(const Socket& s) {
  const std::string request = ReadRequest(s);
  const std::string path = request.substr(0, request.find(" HTTP")).erase(0, 4);
  if (!request.empty())
    Send(s, path == "/aaa" ? HttpResponse(200) : HttpResponse(302, "", "Location: " + path + "a\r\n"),
         Deadline::In(20s));
}

DISTANT_TEST(DistantSite, IsUpFromTheFirstRequestAlthoughItRedirects, kRoundTrip) {
  Peer server(RedirectThreeTimes);
  const SitesOptions options = OneSite(DistantUrl(server) + "/");
  SharedEndpoint endpoint(options.path);
  for (int passed = 0; passed < 2;) {
    const auto response = endpoint.Poll("a", Deadline::In(options.path.timeout + ReserveForDistance(options.path)));
    CHECK_THAT(response->pending || response->result.passed());
    passed += response->pending ? 0 : 1;
  }
}

DISTANT_TEST(DistantSite, GetsNoMoreThanAConfiguredTimeout, kRoundTrip) {
  Peer server(RedirectThreeTimes);
  const CheckResult result =
      Try(OneSite(DistantUrl(server) + "/", "defaults: {timeout: 2s}").path, {}, Deadline::In(1min));
  CHECK_THAT(!result.passed() && result.allowance == 0s);
  CHECK_THAT(result.detail.ends_with("(see defaults.timeout)"));
}

// The test's link loses nothing, so the server takes as long as a retransmission would.
DISTANT_TEST(DistantAnchor, RespondsDespiteARetransmission, kRoundTrip) {
  Peer server([](const Socket& s) {
    Deadline::In(1s).Sleep();
    RespondWith(s, HttpResponse(200));
  });
  const auto options =
      OptionsOf("checks: [{name: a, ping: 127.0.0.1}]\nanchors: [{name: b, url: '" + DistantUrl(server) + "'}]");
  const auto board = std::make_shared<RecordingBoard>();
  AnchorEye(board, options.anchors.at(0), {}).Look(Deadline::In(1min));
  CHECK_THAT(board->Last<AnchorLook>().responded.IsYes());
}

TEST(DistanceAllowance, IsOnlyForADistantServerThatAcceptsConnections) {
  EXPECT_EQ(NextAllowance(0s, {.has_succeeded = true, .took = kRoundTrip}), 3s);
  EXPECT_EQ(NextAllowance(0s, {.has_succeeded = true, .took = 1s + kRoundTrip}), 3s);
  EXPECT_EQ(NextAllowance(0s, {.has_succeeded = true, .took = 900ms}), kMaxAllowance);
  EXPECT_EQ(NextAllowance(3s, {.has_succeeded = true}), 3s) << "a kept connection measures nothing";
  EXPECT_EQ(NextAllowance(3s, {.has_succeeded = true, .took = 2ms}), 0s);
  EXPECT_EQ(NextAllowance(0s, {.has_succeeded = true, .took = 1002ms}), 0s) << "it is busy, and not distant";
  EXPECT_EQ(NextAllowance(3s, {.has_succeeded = false, .took = 2300ms}), 0s);
}

TEST(CheckTimeout, IsNamedInTheError) {
  Peer server(AwaitClose);
  const auto options = OptionsOf("checks: [{name: a, timeout: 100ms, url: '" + OriginOf(server) + "'}]");
  EXPECT_THAT(Try(options.checks.at(0), {}, Deadline::In(1min)).detail, testing::EndsWith("the timeout of the check)"));
}

TEST(DistantSiteVerdict, IsNotSlowAndItsOutageEnds) {
  Sites sites(OneSite("http://shop.example/"));
  double at = 0;
  const auto poll = [&](Reason reason) {
    SiteEvidence evidence = CheckAtAddress(at += 5, "home", kDistantAddress, reason);
    evidence.end = evidence.begin + 3s;
    ResultIn(evidence).phases = {0s, 0s, 0s, 3s, 0s};
    ResultIn(evidence).allowance = 3s;
    Step(sites, evidence);
  };
  poll(Reason::kPassed);
  EXPECT_THAT(PageOf(sites, at + 3), testing::Not(testing::HasSubstr("cause=\"slow\"")));
  for (int i = 0; i < 3; ++i) poll(Reason::kStatus);
  EXPECT_EQ(Up(sites, at + 3, "home"), "0");
  for (int i = 0; i < 30; ++i) poll(Reason::kPassed);
  EXPECT_EQ(Up(sites, at + 3, "home"), "1");
}

TEST(DistantSiteVerdict, ARetransmissionAfterTheRecoveryDoesNotProlongTheOutage) {
  Sites sites(TwoSites());
  Step(sites, Check(0, "home", kPublicCheck));
  for (const double at : {5, 10, 15}) Step(sites, Check(at, "home", kPublicCheck, Reason::kStatus));
  for (const double at : {20, 25, 30, 35, 40, 45}) {
    SiteEvidence evidence = Check(at, "home", kPublicCheck);
    if (at == 30) {
      ResultIn(evidence).phases.back() = 1500ms;
      evidence.end += 1500ms;
    }
    Step(sites, evidence);
  }
  EXPECT_LE(std::stod(ValueOf(sites, 46, R"(ha_last_outage_low_seconds{service="site",scope="home"})")), 10);
}

// No site's check shares the endpoint of a CDN.
TEST(SlowForeignAddress, IsAwaitedLikeASite) {
  std::promise<void> first_poll;
  Peer server([ended = first_poll.get_future().share()](const Socket& s) {
    ReadRequest(s);
    ended.wait_for(20s);
    Send(s, HttpResponse(200), Deadline::In(20s));
  });
  DnsPeer dns([](const std::string& query, int) {
    ::Reply reply;
    if (QuestionBytes(query).ends_with(U16(1) + U16(1)))
      reply.answers.push_back(Record(Pointer(12), DnsType::kA, 60, std::string("\x7f\x00\x00\x01", 4)));
    return std::vector<std::string>{ReplyTo(query, reply)};
  });
  const auto board = std::make_shared<RecordingBoard>();
  PathEye eye(board, "office", dns.server(), true, {"public", CheckAt(server), 5s, 1s}, {{"home", {"10.0.0.1"}}}, {});
  eye.Look(Deadline::In(1min));
  EXPECT_FALSE(board->Last<PathLook>().http);
  first_poll.set_value();
  eye.Look(Deadline::In(1min));
  EXPECT_TRUE(board->Last<PathLook>().http.value().passed());
  EXPECT_EQ(server.connections(), 1);
}

}  // namespace distance_test
