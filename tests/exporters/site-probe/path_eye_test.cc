// Tests how the eye of a client path queries DNS, and which addresses it then requests. The servers run in the test, on
// loopback.
#include "exporters/site-probe/eyes/check_eyes.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "exporters/site-probe/eyes/check.h"
#include "exporters/site-probe/verdict/site_tracker.h"
#include "tests/common/dns_peer.h"
#include "tests/common/isolated.h"
#include "tests/common/name_server.h"
#include "tests/exporters/site-probe/servers.h"

namespace path_eye_test {

using namespace std::chrono_literals;

// Returns the look for a DNS response with these binary IPv4 addresses. A server on 127.0.0.1 responds with `status`.
PathLook Followed(const std::vector<std::string>& to, const std::string& status, const SiteAddresses& sites,
                  const std::string& allowed, std::string* request = nullptr, ForeignAddressLook* foreign = nullptr,
                  const std::string& to_v6 = "") {
  Peer server([&](const Socket& s) {
    const std::string read = ReadRequest(s);
    if (request != nullptr) *request = read;
    Send(s, "HTTP/1.1 " + status + "\r\nContent-Length: 0\r\nConnection: close\r\n\r\n", Deadline::In(20s));
  });
  DnsPeer dns([&](const std::string& query, int) {
    ::Reply reply;
    const bool v4 = QuestionBytes(query).ends_with(U16(1) + U16(1));
    for (auto& address : to)
      if (v4) reply.answers.push_back(Record(Pointer(12), DnsType::kA, 60, address));
    if (!v4 && !to_v6.empty()) reply.answers.push_back(Record(Pointer(12), DnsType::kAaaa, 60, to_v6));
    return std::vector<std::string>{ReplyTo(query, reply)};
  });
  HttpCheck http;
  http.url = "http://shop.example:" + std::to_string(server.port()) + "/";
  http.authorization.value = "Bearer hidden";
  auto board = std::make_shared<RecordingBoard>();
  PathEye eye(board, "office", dns.server(), true, {"public", http, 5s, 40s}, sites, {{*ParseCidr(allowed)}, {}});
  eye.Look(Deadline::In(100s));
  if (foreign != nullptr) *foreign = board->Last<ForeignAddressLook>();
  return board->Last<PathLook>();
}

const std::string kHere("\x7f\x00\x00\x01", 4), kClosedHere("\x7f\x00\x00\x02", 4);

// The only site has the address or the name `own`.
PathLook FollowedTo(const std::string& status, std::string& request, const std::string& own = "10.0.0.1") {
  return Followed({kHere}, status, {{"home", {own}}}, "127.0.0.0/8", &request);
}

// A proxy may serve clients there. It must not receive a password that is meant for a site.
TEST(PathEye, RequestsAForeignAddressWithoutCredentials) {
  std::string request;
  const PathLook served = FollowedTo("200 OK", request);
  EXPECT_EQ(served.destination, "foreign");
  EXPECT_TRUE(served.http && served.http->passed());
  EXPECT_NE(request.find("Host: shop.example"), request.npos);
  EXPECT_EQ(request.find("hidden"), request.npos);
  const PathLook astray = FollowedTo("503 X", request);
  ASSERT_TRUE(astray.http);
  EXPECT_EQ(astray.http->reason, Reason::kDnsForeign);
}

// Containers are found by name, and their address changes.
ISOLATED_TEST(PathEyeIsolated, RecognizesASiteByItsName) {
  NameServer names;
  std::string request;
  names.mode = NameServer::Mode::kNoSuchName;
  const PathLook unreported = FollowedTo("503 X", request, "backend");
  CHECK_THAT(unreported.destination == "none" && unreported.http && unreported.http->reason == Reason::kLocalError);
  names.mode = NameServer::Mode::kAnswer;
  names.Set("127.0.0.1");
  const PathLook served = FollowedTo("200 OK", request, "cloud");
  CHECK_THAT(served.destination == "home" && served.http && served.http->passed());
  CHECK_THAT(request.find("Host: shop.example") != request.npos && request.find("hidden") != request.npos);
  const PathLook failing = FollowedTo("503 X", request, "cloud");
  CHECK_THAT(failing.destination == "home" && failing.http && failing.http->reason == Reason::kStatus);
  names.Set("127.0.0.9");
  CHECK_THAT(FollowedTo("200 OK", request, "moved").destination == "foreign");
}

// Clients may be served at an address that the configuration forbids, but not at one that no server can have.
TEST(PathEye, ReportsAForbiddenAddressAsUnknown) {
  auto reason = [](const std::string& address) {
    return Followed({address}, "200 OK", {{"home", {"10.0.0.1"}}}, "127.0.0.0/8").http->reason;
  };
  EXPECT_EQ(reason(std::string("\xcb\x00q\x09", 4)), Reason::kAddressDenied);
  EXPECT_EQ(reason(std::string(4, '\0')), Reason::kDnsForeign);
}

// The clients of a site that refuses connections go on to the next one.
TEST(PathEye, RequestsEverySiteThatDnsReturns) {
  const SiteAddresses sites = {{"home", {"127.0.0.2"}}, {"cloud", {"127.0.0.1"}}};
  for (auto& status : {"200 OK", "503 X"}) {
    const PathLook look = Followed({kClosedHere, kHere}, status, sites, "127.0.0.0/8");
    EXPECT_EQ(look.destination, "mixed");
    ASSERT_TRUE(look.http);
    EXPECT_EQ(look.http->passed(), std::string(status) == "200 OK") << look.http->detail;
  }
}

// Otherwise the look would overlap the next request, whose failure the verdict then takes for the same one.
TEST(PathEye, EndsItsLookWithTheResponse) {
  Peer server(Responds(HttpResponse(503)));
  DnsPeer dns([&](const std::string& query, int) {
    ::Reply reply;
    if (QuestionBytes(query).ends_with(U16(1) + U16(1))) reply.answers = {Record(Pointer(12), DnsType::kA, 60, kHere)};
    return std::vector<std::string>{ReplyTo(query, reply)};
  });
  HttpCheck http;
  http.url = "http://shop.example:" + std::to_string(server.port()) + "/";
  const CheckOptions check{"public", http, 1h, 40s};
  auto board = std::make_shared<RecordingBoard>();
  PathEye eye(board, "office", dns.server(), true, check, {{"home", {"127.0.0.1"}}}, {});

  eye.Look(Deadline::In(100s));

  const auto response = SharedEndpointFor(AtAddress(check, "127.0.0.1"), {})->Poll("site", Deadline::In(20s));
  ASSERT_TRUE(response);
  EXPECT_EQ(server.connections(), 1);
  EXPECT_EQ(board->posted.at(0).end, response->end);
}

// A forgotten old server still receives a share of the clients.
TEST(PathEye, ChecksAForeignAddressThatIsReturnedWithASite) {
  ForeignAddressLook foreign;
  const PathLook look =
      Followed({kClosedHere, kHere}, "404 X", {{"home", {"127.0.0.2"}}}, "127.0.0.0/8", nullptr, &foreign);
  EXPECT_EQ(look.destination, "home");
  EXPECT_EQ(look.http->reason, Reason::kConnectRefused);
  ASSERT_EQ(foreign.results.size(), 1u);
  EXPECT_EQ(foreign.results.begin()->first, "127.0.0.1");
  EXPECT_EQ(foreign.results.begin()->second->reason, Reason::kDnsForeign);
  AddressTracker tracker;
  tracker.Configure({"127.0.0.2"}, {});
  for (int i = 0; i < 3; ++i) {
    EXPECT_TRUE(tracker.Broken().empty());
    tracker.ObserveForeign("office", foreign.results);
  }
  EXPECT_EQ(tracker.Broken().count("127.0.0.1"), 1u);
  tracker.ObserveForeign("office", {});
  EXPECT_TRUE(tracker.Broken().empty());
}

// A reload replaces the eye, so it cannot know whether the verdict still has such an address.
TEST(PathEye, ReportsThatNoForeignAddressIsReturnedWithASite) {
  for (const std::string site_address : {"127.0.0.1", "127.0.0.2"}) {
    ForeignAddressLook foreign;
    Followed({kHere}, "200 OK", {{"home", {site_address}}}, "127.0.0.0/8", nullptr, &foreign);
    EXPECT_EQ(foreign.resolver, "office") << site_address;
    EXPECT_TRUE(foreign.results.empty()) << site_address;
  }
}

// IPv6-only networks reach the site through such an address.
TEST(PathEye, RecognizesASiteByItsDns64Address) {
  const std::string made("\x00\x64\xff\x9b\0\0\0\0\0\0\0\0\x7f\0\0\x01", 16);
  ForeignAddressLook foreign;
  EXPECT_EQ(Followed({kHere}, "200 OK", {{"home", {"127.0.0.1"}}}, "127.0.0.0/8", nullptr, &foreign, made).destination,
            "home");
  EXPECT_TRUE(foreign.results.empty());
}

// An office may resolve a public site to a server in its own network, which the exporter cannot see.
ISOLATED_TEST(PathEyeIsolated, DoubtsAPrivateAddressOnlyIfASiteIsPublic) {
  const auto result_with_site_at = [](const std::string& own) {
    return Followed({std::string("\x0a\x00\x00\x05", 4)}, "200 OK", {{"home", {own}}}, "0.0.0.0/0").http.value();
  };
  const std::string doubt = "office leads to 10.0.0.5, a private address, which may be another host for its clients";
  const CheckResult beside_public_site = result_with_site_at("203.0.113.7");
  CHECK_THAT(beside_public_site.reason == Reason::kLocalError && beside_public_site.detail == doubt);
  CHECK_THAT(beside_public_site.at_doubtful_address);
  const CheckResult beside_private_site = result_with_site_at("10.0.0.1");
  CHECK_THAT(!beside_private_site.passed() && beside_private_site.detail != doubt);
}

// Some DNS-based load balancers behave like this.
TEST(DnsAnswer, RetriesWithoutEdnsIfTheServerRejectsIt) {
  DnsPeer peer([](const std::string& query, int) {
    const bool edns = query[11] != 0;  // The query has an additional record.
    const bool v4 = QuestionBytes(query).ends_with(U16(1) + U16(1));
    ::Reply reply;
    if (edns)
      reply.flags |= kRcodeFormErr;
    else if (v4)
      reply.answers = {Record(Pointer(12), DnsType::kA, 60, "\x0a\x09\x01\x01")};
    return std::vector<std::string>{ReplyTo(query, reply)};
  });
  const DnsResult result = QueryAddresses(peer.server(), "shop.example", {}, Deadline::In(10s));
  EXPECT_EQ(ReasonName(result.reason), "passed") << result.detail;
  EXPECT_THAT(result.addresses, testing::ElementsAre("10.9.1.1"));
  EXPECT_EQ(peer.queries().size(), 4u);
}

// Old firewalls and routers drop queries that they do not understand.
TEST(DnsAnswer, OmitsEdnsAfterATimeout) {
  bool answers = true;
  DnsPeer peer([&](const std::string& query, int) {
    const bool edns = query[11] != 0, v4 = QuestionBytes(query).ends_with(U16(1) + U16(1));
    if (edns || !answers) return std::vector<std::string>{};
    ::Reply reply;
    if (v4) reply.answers = {Record(Pointer(12), DnsType::kA, 60, "\x0a\x09\x01\x01")};
    return std::vector<std::string>{ReplyTo(query, reply)};
  });
  bool edns = true;
  auto ask = [&](Duration patience) {
    return std::string(
        ReasonName(QueryAddresses(peer.server(), "shop.example", {}, Deadline::In(patience), &edns).reason));
  };
  EXPECT_EQ(ask(300ms), "no_reply");
  for (int i = 0; i < 3; ++i) EXPECT_EQ(ask(10s), "passed");
}

// A server that does not recurse for the exporter knows nothing about other zones.
TEST(DnsAnswer, AServerThatDoesNotRecurseRefusesTheExporter) {
  constexpr std::size_t kHolds = 0x8500, kNeither = 0x8100;  // The flag AA, and neither AA nor RA.
  auto reason = [](std::size_t rcode, const std::string& authority, std::size_t flags = ::Reply().flags) {
    DnsPeer peer([&](const std::string& query, int) {
      ::Reply reply;
      reply.flags = flags | rcode;
      if (query.find("example\3com") != query.npos) reply = Addresses(1);
      if (!authority.empty()) reply.authority = {authority};
      return std::vector<std::string>{ReplyTo(query, reply)};
    });
    return std::string(ReasonName(QueryAddresses(peer.server(), "shop.example", {}, Deadline::In(10s)).reason));
  };
  EXPECT_EQ(reason(0, Record(NameBytes("."), DnsType::kNs, 60, NameBytes("a.example"))), "dns_refused");
  EXPECT_EQ(reason(9, ""), "dns_refused");  // NOTAUTH
  EXPECT_EQ(reason(0, "", kNeither), "dns_refused");
  EXPECT_EQ(reason(0, "", kHolds), "dns_no_address");
  EXPECT_EQ(reason(0, ""), "dns_no_address");
  EXPECT_EQ(reason(3, ""), "name_not_found");
  EXPECT_EQ(reason(2, ""), "dns_error");
}

// A router without its uplink, or a forwarder without an upstream, proves nothing about the public name.
TEST(DnsAnswer, AServerThatDeniesEveryNameIsInconclusive) {
  for (std::size_t rcode : {0u, 3u}) {
    DnsPeer peer([&](const std::string& query, int) {
      ::Reply reply;
      reply.flags |= rcode;
      return std::vector<std::string>{ReplyTo(query, reply)};
    });
    EXPECT_EQ(ReasonName(QueryAddresses(peer.server(), "shop.example", {}, Deadline::In(10s)).reason),
              "dns_denies_all");
  }
}

// One of the two responses is lost.
TEST(DnsAnswer, AnEmptyResponseWithoutTheOtherOneIsATimeout) {
  DnsPeer peer([](const std::string& query, int) {
    const bool v4 = QuestionBytes(query).ends_with(U16(1) + U16(1));
    return v4 ? std::vector<std::string>{} : std::vector<std::string>{ReplyTo(query, ::Reply())};
  });
  const DnsResult result = QueryAddresses(peer.server(), "shop.example", {}, Deadline::In(300ms));
  EXPECT_FALSE(result.responded);
  EXPECT_EQ(ReasonName(result.reason), "no_reply") << result.detail;
}

}  // namespace path_eye_test
