// Tests how a DNS server is queried, and how its responses are interpreted.
#include "exporters/site-probe/eyes/check.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/common/dns_peer.h"

namespace dns_answer_test {

using namespace std::chrono_literals;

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

}  // namespace dns_answer_test
