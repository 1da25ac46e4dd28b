// A Pi-hole that is far away or behind a link that loses datagrams, and a name that moves to another one.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "exporters/pihole/eyes/topology_eyes.h"
#include "tests/common/distant_loopback.h"
#include "tests/common/dns_peer.h"
#include "tests/exporters/pihole/api_polls.h"
#include "tests/exporters/pihole/dns_watch.h"

namespace net_internal {
extern std::atomic<Duration> name_lifetime;
}

namespace distance_test {

using namespace std::chrono_literals;
using testing::HasSubstr;

struct Link {
  bool loses_first_datagrams = false;
  bool is_cut = false;
  Duration round_trip = 1ms;
};

void Insert(const Link& link, DnsWatch& watch) {
  const auto ask = [&link](const DnsServer& server, const std::vector<DnsQuery>& queries, const Deadline& deadline,
                           DnsTransport transport) {
    std::vector<DnsOutcome> outcomes = AskDnsTogether(server, queries, deadline, transport);
    for (std::size_t i = 0; i < queries.size(); ++i) {
      if (link.is_cut || (link.loses_first_datagrams && queries[i].sends == 1))
        outcomes[i] = {absl::DeadlineExceededError("no response in time"), queries[i].sends};
      else if (outcomes[i].answer.ok())
        outcomes[i].answer->round_trip = link.round_trip;
    }
    return outcomes;
  };
  const PiholesOptions& options = watch.options;
  watch.eye = std::make_unique<DnsEye>(watch.board, "pi", options.piholes.at(0).dns, options.probes,
                                       options.intervals.dns, options.intervals.chaos, ask);
}

TEST(LostDatagram, CostsNoCounter) {
  FakePihole fake;
  DnsWatch watch(fake);
  const Link link{.loses_first_datagrams = true};
  Insert(link, watch);
  watch.Ask(0);
  EXPECT_TRUE(watch.Ask(15).chaos.value_or(ChaosCounters()).upstreams);
}

TEST(LostDatagram, DoesNotTurnAnotherFaultIntoSilence) {
  FakePihole fake(R"({"upstream": "servfail"})");
  DnsWatch watch(fake);
  const Link link{.loses_first_datagrams = true};
  Insert(link, watch);
  for (const int at : {0, 1, 3, 5}) EXPECT_TRUE(watch.Ask(at).probes.at(0).answered) << at;
}

TEST(LostDatagram, DoesNotProlongTheOutageOfADistantServer) {
  for (const Duration round_trip : {1ms, 80ms}) {
    FakePihole fake;
    DnsWatch watch(fake);
    Link link{.round_trip = round_trip};
    Insert(link, watch);
    watch.Ask(0);
    link.is_cut = true;
    EXPECT_THAT(std::string(watch.Ask(15).status.message()), HasSubstr("the timeout of the probes"));
    EXPECT_EQ(watch.Ask(17).probes.at(0).sent, round_trip == 1ms ? 1 : 2);
  }
}

TEST(LostDatagram, DoesNotHideTheHolderOfARoute) {
  struct Board : EyeBoard<PiholeEvidence> {
    Instant Begin(const std::string&, const Deadline&) override { return Clock::now(); }
    void Post(PiholeEvidence evidence) override { look = std::get<IdentityLook>(evidence.seen); }
    Pace pace() override { return Pace::kCalm; }
    IdentityLook look;
  };
  DnsPeer server([](const std::string& query, int count) {
    ::Reply reply;
    reply.answers.push_back(Record(Pointer(12), DnsType::kTxt, 0, "\x03" + std::to_string(100 + count)));
    return count == 2 ? std::vector<std::string>() : std::vector{ReplyTo(query, reply)};
  });
  const auto board = std::make_shared<Board>();
  IdentityEye(board, {{"pi", server.server()}, {"vip", server.server()}}, 30s).Look(Deadline::In(1min));
  EXPECT_EQ(board->look.same.size(), 1u);
  EXPECT_GE(board->look.sent["vip"], 3);
}

DISTANT_TEST(DistantPihole, EachProbeOverTcpHasTimeToConnect, 300ms) {
  FakePihole fake;
  std::string probes = "probes: [{name: blocked, query: '{listed}', expect: blocked, mandatory: true}";
  for (const std::string name : {"a", "b", "c", "d"})
    probes += ", {name: " + name + ", query: google.com, transport: tcp, mandatory: true}";
  DnsWatch watch(kDistantAddress + ":" + std::to_string(fake.dns_port()), probes + "]");
  for (const ProbeSeen& seen : watch.Ask(0).probes) CHECK_THAT(seen.answered);
}

// The test shortens the default, which then does not cover a connection and a request.
DISTANT_TEST(DistantPihole, OnlyTheDefaultTimeoutOfTheApiGetsAnAllowance, 300ms) {
  FakePihole fake(R"({"v5": true})");
  for (const std::string keys : {"", ", timeout: 2s"}) {
    const std::string url = "http://" + kDistantAddress + ":" + std::to_string(fake.http_port());
    Fields fields =
        Fields::FromText("test.yml", "piholes: [{name: pi, api: {mode: v5, url: '" + url + "'" + keys + "}}]");
    Polls polls(fake);
    polls.pihole = ReadPiholes(fields).value().piholes.at(0);
    polls.pihole.api.timeout = 550ms;
    CHECK_THAT(polls.StateName() == (keys.empty() ? "ok" : "timeout"));
    CHECK_THAT(keys.empty() || std::string(polls.status.message()).ends_with("(see api.timeout)"));
  }
}

long long VersionRequests(const FakePihole& fake) { return fake.Count({"requests", "GET /api/info/version"}); }

void PollTwice(Polls& polls) {
  for (int i = 0; i < 2; ++i) {
    polls.later += 15s;
    polls.Poll();
  }
}

TEST(MovedPihole, IsReadAnewAfterALostSession) {
  FakePihole fake(R"({"password": "secret"})");
  Polls polls(fake);
  PollTwice(polls);
  EXPECT_EQ(VersionRequests(fake), 1);
  fake.Tell(R"({"logout": true})");
  PollTwice(polls);
  EXPECT_EQ(VersionRequests(fake), 2);
}

TEST(MovedPihole, IsReadAnewWhenItsUptimeDiffers) {
  FakePihole fake;
  Polls polls(fake);
  PollTwice(polls);
  fake.Tell(R"({"bodies": {"/api/info/ftl": {"ftl": {"uptime": 999000000, "database": {"gravity": 1}}}}})");
  for (int i = 0; i < 3; ++i) PollTwice(polls);
  EXPECT_EQ(VersionRequests(fake), 2);
}

TEST(MovedPihole, OfVersion5KeepsNothingOfVersion6) {
  FakePihole fake;
  Polls polls(fake);
  EXPECT_TRUE(polls.Poll().snapshot->system.value);
  fake.Tell(R"({"v5": true})");
  PollTwice(polls);
  EXPECT_FALSE(polls.Poll().snapshot->system.value);
}

TEST(MovedPihole, ReportsItsVersionWithEachQueryOfTheCounters) {
  FakePihole fake;
  const DnsServer server{"127.0.0.1", fake.dns_port()};
  EXPECT_TRUE(TakeChaosAnswers(AskDnsTogether(server, ChaosQueries(/*all=*/false), Deadline::In(20s))).version);
}

// Both addresses lead to the one fake, which counts what the exporter does after each move.
DISTANT_TEST(MovedName, EndsThePauseAfterAFailedLoginAndIsReadAnew, 0ms) {
  net_internal::name_lifetime = 0s;
  FakePihole fake(R"({"password": "another"})");
  Polls polls(fake);
  polls.pihole.api.url = "http://pi.lan:" + std::to_string(fake.http_port());
  const auto point_at = [](const std::string& address) { std::ofstream("/etc/hosts") << address << " pi.lan\n"; };
  point_at("127.0.0.1");
  CHECK_THAT(polls.StateName() == "auth_failed");
  fake.Tell(R"({"password": ""})");
  point_at(kDistantAddress);
  PollTwice(polls);
  CHECK_THAT(VersionRequests(fake) == 1);
  point_at("127.0.0.1");
  PollTwice(polls);
  CHECK_THAT(VersionRequests(fake) == 2);
}

}  // namespace distance_test
