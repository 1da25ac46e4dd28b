#include "common/endpoint/host_port.h"
#include "common/net/net.h"

#include <fcntl.h>
#include <seccomp.h>

#include <fstream>

#include <gtest/gtest.h>

#include "common/net/half_open.h"
#include "common/system/network_fault.h"
#include "tests/common/isolated.h"
#include "tests/support/loopback.h"

using namespace std::chrono_literals;

namespace net_test {

// Connections that fill the backlog of a listener: the next one gets no answer.
std::vector<Socket> Fill(const std::string& address, int port) {
  std::vector<Socket> sockets;
  for (int i = 0; i < 8; ++i) {
    auto s = Dial(address, port, Deadline::In(100ms));
    if (!s.ok()) return sockets;
    sockets.push_back(*std::move(s));
  }
  ADD_FAILURE() << "the backlog is not full";
  return sockets;
}

TEST(Dial, Connects) {
  Listener listener = Listen("127.0.0.1", 0, 8);
  auto s = Dial("127.0.0.1", listener.port, Deadline::In(2s));
  ASSERT_TRUE(s.ok()) << s.status();
  EXPECT_TRUE(fcntl(s->fd(), F_GETFL) & O_NONBLOCK);
  EXPECT_TRUE(fcntl(s->fd(), F_GETFD) & FD_CLOEXEC);
  Socket moved = *std::move(s);
  EXPECT_TRUE(moved.open());
  EXPECT_FALSE(s->open());
}

TEST(Dial, RefusedIsUnavailable) {
  int port = Listen("127.0.0.1", 0, 8).port;
  auto s = Dial("127.0.0.1", port, Deadline::In(2s));
  EXPECT_EQ(s.status().code(), absl::StatusCode::kUnavailable);
  EXPECT_EQ(std::string(s.status().message()),
            "connect 127.0.0.1:" + std::to_string(port) + ": refused");
}

TEST(Dial, AResetDiffersFromARefusalAndFromAMissingRoute) {
  EXPECT_TRUE(IsReset(Named("check", SystemError("connect", ECONNRESET))));
  EXPECT_TRUE(IsReset(SystemError("connect", EPIPE)));
  EXPECT_FALSE(IsReset(SystemError("connect", ECONNREFUSED)));
  EXPECT_FALSE(IsReset(SystemError("connect", EHOSTUNREACH)));
}

TEST(NetworkFault, DoesNotDependOnTheMessage) {
  EXPECT_TRUE(IsRefused(Reworded(SystemError("connect", ECONNREFUSED), "any other words")));
  EXPECT_TRUE(IsWithoutRoute(Named("pg1", SystemError("connect", ENETUNREACH))));
  EXPECT_FALSE(IsRefused(absl::UnavailableError("a server says: refused")));
  EXPECT_EQ(NetworkFaultOf(WithFault(SystemError("connect", EPIPE), NetworkFault::kNoSuchName)), NetworkFault::kNoSuchName);
  EXPECT_TRUE(Named("pg1", absl::OkStatus()).ok());
}

TEST(Dial, SilenceEndsAtTheDeadline) {
  Listener listener = Listen("127.0.0.1", 0, 0);
  auto filling = Fill("127.0.0.1", listener.port);
  Instant begin = Clock::now();
  auto s = Dial("127.0.0.1", listener.port, Deadline::In(200ms));
  EXPECT_LT(Clock::now() - begin, 1500ms);
  EXPECT_EQ(s.status().code(), absl::StatusCode::kDeadlineExceeded);
  EXPECT_EQ(std::string(s.status().message()),
            "connect 127.0.0.1:" + std::to_string(listener.port) + ": no response in time");
}

// Nothing accepts the connections, so complete ones would fill the backlog.
TEST(DialHalfOpen, LeavesNoConnectionForTheServer) {
  const Listener listener = Listen("127.0.0.1", 0, 4);
  for (int i = 0; i < 20; ++i) ASSERT_EQ(DialHalfOpen("127.0.0.1", listener.port, Deadline::In(5s)), absl::OkStatus());
}

TEST(DialHalfOpen, FailsAsDialDoes) {
  const int closed = Listen("127.0.0.1", 0, 8).port;
  EXPECT_TRUE(IsRefused(DialHalfOpen("127.0.0.1", closed, Deadline::In(2s))));
  const Listener full = Listen("127.0.0.1", 0, 0);
  const auto filling = Fill("127.0.0.1", full.port);
  EXPECT_TRUE(absl::IsDeadlineExceeded(DialHalfOpen("127.0.0.1", full.port, Deadline::In(200ms))));
}

TEST(Dial, APastDeadlineFails) {
  auto s = Dial("192.0.2.1", 9, Deadline::In(-1s));
  EXPECT_FALSE(s.ok());
}

TEST(ParseHostPort, Splits) {
  struct Case { std::string text, host; int port; };
  for (const Case& c : std::vector<Case>{{"db.example:5432", "db.example", 5432},
                                         {":9100", "", 9100},
                                         {":0", "", 0},
                                         {"[::1]:80", "::1", 80},
                                         {"[fe80::1%eth0]:80", "fe80::1%eth0", 80},
                                         {"10.0.0.1:65535", "10.0.0.1", 65535},
                                         {"0.0.0.0:80", "0.0.0.0", 80},
                                         {"127.1:80", "127.1", 80},
                                         {"0-db.010.example:80", "0-db.010.example", 80}}) {
    auto parsed = ParseHostPort(c.text);
    ASSERT_TRUE(parsed.ok()) << parsed.status();
    EXPECT_EQ(parsed->host, c.host);
    EXPECT_EQ(parsed->port, c.port);
  }
}

TEST(ParseHostPort, SaysWhatIsWrong) {
  struct Case { std::string text, why; };
  for (const Case& c : std::vector<Case>{
           {"", "no port"},
           {"db", "no port"},
           {"[::1]", "no port"},
           {"db:", "the port must be a number up to 65535"},
           {"db:http", "the port must be a number up to 65535"},
           {"db:-1", "the port must be a number up to 65535"},
           {"db:65536", "the port must be a number up to 65535"},
           {"db:80 ", "the port must be a number up to 65535, and ' ' follows it"},
           {"db:80/", "the port must be a number up to 65535, and '/' follows it"},
           {"::1:80", "an IPv6 address needs brackets, as in [::1]:80"},
           {"[db]:80", "no IPv6 address between the brackets"},
           {"[]:80", "no host name"},
           {"http://db:80", "no host name"},
           {"a b:80", "no host name"},
           {"127.0.0.010:80", "no IPv4 address: four numbers up to 255, without leading zeros"},
           {"010.0.0.11:80", "no IPv4 address: four numbers up to 255, without leading zeros"},
           {"10.0.0.256:80", "no IPv4 address: four numbers up to 255, without leading zeros"},
           {"user@db:80", "no host name"}}) {
    auto parsed = ParseHostPort(c.text);
    EXPECT_EQ(parsed.status().code(), absl::StatusCode::kInvalidArgument) << c.text;
    EXPECT_EQ(std::string(parsed.status().message()),
              "'" + c.text + "' is not HOST:PORT: " + c.why);
  }
}

TEST(ParseHostPort, OfAServerToDialMayBeWithoutAPort) {
  struct Case { std::string text, host; int port; };
  for (const Case& c : std::vector<Case>{{"redis", "redis", 53},
                                         {"redis:6380", "redis", 6380},
                                         {"10.0.0.1", "10.0.0.1", 53},
                                         {"[::1]", "::1", 53},
                                         {"[::1]:80", "::1", 80},
                                         {"2001:db8::4", "2001:db8::4", 53},
                                         {"fe80::1%eth0", "fe80::1%eth0", 53}}) {
    auto parsed = ParseHostPort(c.text, 53);
    ASSERT_TRUE(parsed.ok()) << parsed.status();
    EXPECT_EQ(*parsed, (HostPort{c.host, c.port})) << c.text;
  }
  for (const auto& [text, error] : std::vector<std::pair<std::string, std::string>>{
           {"", "'': no host name"},
           {":53", "':53': no host name"},
           {"a b", "'a b': no host name"},
           {"db:0", "'db:0': port 0 is not allowed here"},
           {"[db]", "'[db]': no IPv6 address between the brackets"},
           {"db:x", "'db:x' is not HOST:PORT: the port must be a number up to 65535"}})
    EXPECT_EQ(std::string(ParseHostPort(text, 53).status().message()), error);
}

TEST(ToText, PutsIpv6InBrackets) {
  EXPECT_EQ(ToText({"10.0.0.1", 6379}), "10.0.0.1:6379");
  EXPECT_EQ(ToText({"::1", 6379}), "[::1]:6379");
}

// A machine that has lost its network hears nobody, and that says nothing of them.
ISOLATED_TEST(Net, WithoutANetworkThereIsNoRoute) {
  CHECK_THAT(HasRoute("127.0.0.1") && HasRoute("localhost") && HasRoute("/run/postgresql") && HasRoute(""));
  CHECK_THAT(!HasRoute("203.0.113.1") && !HasRoute("2001:db8::1"));
  std::ofstream("/etc/hosts") << "203.0.113.1 elsewhere\n";
  CHECK_THAT(HasRoute("elsewhere"));  // nobody has looked it up yet
  CHECK_THAT(Resolve("elsewhere", Deadline::In(std::chrono::seconds(20))).ok());
  CHECK_THAT(!HasRoute("elsewhere"));
}

ISOLATED_TEST(DialIsolated, ADeadFirstAddressLeavesTimeForTheNext) {
  auto addresses = Resolve("pair", Deadline::In(5s));
  CHECK_THAT(addresses.ok() && addresses->size() == 2);
  Listener dead = Listen((*addresses)[0], 0, 0);
  auto filling = Fill((*addresses)[0], dead.port);
  std::string port = std::to_string(dead.port);
  auto refused = Dial("pair", dead.port, Deadline::In(2s));
  CHECK_THAT(absl::IsUnavailable(refused.status()));
  CHECK_THAT(std::string(refused.status().message()) ==
             "connect " + (*addresses)[0] + ":" + port + ": no response in time; connect " +
                 (*addresses)[1] + ":" + port + ": refused");
  Listener alive = Listen((*addresses)[1], dead.port, 8);
  Instant begin = Clock::now();
  CHECK_THAT(Dial("pair", dead.port, Deadline::In(2s)).ok());
  CHECK_THAT(Clock::now() - begin < 1900ms);
}

// Many machines have no route to the IPv6 address of a name that has both kinds.
ISOLATED_TEST(DialIsolated, AnAddressWithoutARouteDoesNotHideTheFaultOfAnother) {
  std::ofstream("/etc/hosts") << "127.0.0.1 both\n203.0.113.1 both neither\n203.0.113.2 neither\n";
  const auto addresses = Resolve("both", Deadline::In(20s));
  CHECK_THAT(addresses.ok() && addresses->size() == 2);
  const int closed = Listen("127.0.0.1", 0, 8).port;
  CHECK_THAT(IsRefused(Dial("both", closed, Deadline::In(20s)).status()));
  CHECK_THAT(IsWithoutRoute(Dial("neither", closed, Deadline::In(20s)).status()));

  const Listener silent = Listen("127.0.0.1", 0, 0);
  const auto filling = Fill("127.0.0.1", silent.port);
  const absl::Status timed_out = Dial("both", silent.port, Deadline::In(1s)).status();
  CHECK_THAT(!timed_out.ok() && !IsWithoutRoute(timed_out));
}

void CheckThatOnlyIpv4Counts() {
  std::ofstream("/etc/hosts") << "127.0.0.1 both\n2001:db8::1 both\n";
  const auto addresses = Resolve("both", Deadline::In(20s));
  CHECK_THAT(addresses.ok() && addresses->size() == 2);
  const int closed = Listen("127.0.0.1", 0, 8).port;
  CHECK_THAT(IsRefused(Dial("both", closed, Deadline::In(20s)).status()));
  CHECK_THAT(!HasRoute("::1"));
}

ISOLATED_TEST(DialIsolated, DisabledIpv6DoesNotHideARefusal) {
  std::ofstream("/proc/sys/net/ipv6/conf/all/disable_ipv6") << "1";
  CheckThatOnlyIpv4Counts();
}

// With ipv6.disable=1 or systemd's RestrictAddressFamilies, even the creation of a socket fails.
ISOLATED_TEST(DialIsolated, AKernelWithoutIpv6DoesNotHideARefusal) {
  scmp_filter_ctx filter = seccomp_init(SCMP_ACT_ALLOW);
  const scmp_arg_cmp is_ipv6{.arg = 0, .op = SCMP_CMP_EQ, .datum_a = AF_INET6, .datum_b = 0};
  CHECK_THAT(seccomp_rule_add_array(filter, SCMP_ACT_ERRNO(EAFNOSUPPORT), SCMP_SYS(socket), 1, &is_ipv6) == 0);
  CHECK_THAT(seccomp_load(filter) == 0);
  seccomp_release(filter);
  CheckThatOnlyIpv4Counts();
}

ISOLATED_TEST(DialIsolated, NeverTalksToItself) {
  // Two ports are left to choose a source from, and one is the target.
  std::ofstream("/proc/sys/net/ipv4/ip_local_port_range") << "40000 40001";
  for (int i = 0; i < 50; ++i) CHECK_THAT(!Dial("127.0.0.1", 40000, Deadline::In(1s)).ok());
}

}  // namespace net_test
