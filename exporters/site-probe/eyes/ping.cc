// Sends ICMP echo requests without privileges. The kernel must allow that for the group of the process
// (net.ipv4.ping_group_range).
#include <arpa/inet.h>
#include <errno.h>
#include <netinet/icmp6.h>
#include <netinet/ip_icmp.h>
#include <string.h>
#include <sys/socket.h>

#include <algorithm>
#include <array>
#include <bitset>

#include "common/net/net.h"
#include "exporters/site-probe/eyes/check.h"

namespace {

constexpr unsigned short kTries = 3;
constexpr int kBytesThatAlwaysFit = 500;  // If a larger ping fails, a small one tells a small MTU from a dead link.
constexpr Duration kShortestWaitForEcho = std::chrono::milliseconds(600);

struct PingReplies {
  Instant first;
  Duration round_trip;
  double lost_ratio = 0;
};

struct EchoPeer {
  sockaddr_storage address{};
  socklen_t size = 0;
  bool v6() const { return address.ss_family == AF_INET6; }
};

EchoPeer PeerOf(const std::string& text) {
  EchoPeer peer;
  auto* v4 = reinterpret_cast<sockaddr_in*>(&peer.address);
  auto* v6 = reinterpret_cast<sockaddr_in6*>(&peer.address);
  if (inet_pton(AF_INET, text.c_str(), &v4->sin_addr) == 1) {
    v4->sin_family = AF_INET;
    peer.size = sizeof *v4;
  } else if (inet_pton(AF_INET6, text.c_str(), &v6->sin6_addr) == 1) {
    v6->sin6_family = AF_INET6;
    peer.size = sizeof *v6;
  }
  return peer;
}

// An echo request. The kernel fills in its id and its checksum.
std::string EchoRequest(bool v6, unsigned short number, int payload) {
  std::string bytes(static_cast<std::size_t>(8 + payload), '\0');
  bytes[0] = static_cast<char>(v6 ? ICMP6_ECHO_REQUEST : ICMP_ECHO);
  bytes[6] = static_cast<char>(number >> 8);
  bytes[7] = static_cast<char>(number & 0xFF);
  return bytes;
}

absl::Status ApplyPingOptions(const Socket& socket, bool v6, const PingCheck& check) {
  const auto set = [&](int option, int value) {
    setsockopt(socket.fd(), v6 ? static_cast<int>(IPPROTO_IPV6) : static_cast<int>(IPPROTO_IP), option, &value,
               sizeof value);
  };
  if (check.bytes > PingCheck().bytes)
    set(v6 ? IPV6_MTU_DISCOVER : IP_MTU_DISCOVER, v6 ? IPV6_PMTUDISC_PROBE : IP_PMTUDISC_PROBE);
  if (check.ttl > 0) set(v6 ? IPV6_UNICAST_HOPS : IP_TTL, check.ttl);
  if (check.source_address.empty()) return absl::OkStatus();
  const EchoPeer source = PeerOf(check.source_address);
  if (bind(socket.fd(), reinterpret_cast<const sockaddr*>(&source.address), source.size) == 0) return absl::OkStatus();
  return absl::FailedPreconditionError("this host cannot send a ping from " + check.source_address);
}

// How many echoes fit into this time.
int EchoesWithin(Duration time) {
  return 1 + static_cast<int>(std::clamp<Duration::rep>((time - kShortestWaitForEcho) / kEchoSpacing, 0, kTries - 1));
}

// The request is repeated after one third and two thirds of the time, so one lost packet is no failure. The loss is
// that of the first `counted` echoes, whatever happens to them. Counting until the first reply would understate it.
absl::StatusOr<PingReplies> ExchangeEchoes(const Socket& socket, bool v6, const PingCheck& check,
                                           const std::string& what, const Deadline& deadline) {
  const Duration share = deadline.Left() / kTries;
  const int counted = std::clamp(check.counted_echoes, 1, EchoesWithin(deadline.Left()));
  std::array<Instant, kTries> sent;
  std::bitset<kTries> answered;
  std::optional<PingReplies> replies;
  for (int number = 0; number < (replies ? counted : kTries); ++number) {
    const std::string request = EchoRequest(v6, static_cast<unsigned short>(number), check.bytes);
    sent.at(number) = Clock::now();
    if (send(socket.fd(), request.data(), request.size(), MSG_NOSIGNAL) < 0 && !replies) {
      if (errno == EMSGSIZE) return absl::UnavailableError(what + ": packets of this size exceed the path MTU");
      return SystemError(what, errno);
    }
    const auto wait_for_reply = [&] {
      if (!replies && number + 1 == kTries) return deadline.Wait(socket.fd(), POLLIN) != 0;
      const bool is_last = number + 1 >= counted;
      if (is_last && (answered.test(number) || answered.test(counted - 1))) return false;
      const Duration patience = replies ? kEchoSpacing + (is_last ? 2 * replies->round_trip : Duration()) : share;
      return deadline.AtMost(sent.at(number) + patience - Clock::now()).Wait(socket.fd(), POLLIN) != 0;
    };
    while (wait_for_reply()) {
      char bytes[256];
      const ssize_t size = recv(socket.fd(), bytes, sizeof bytes, MSG_DONTWAIT);
      if (size < 0 && errno != EAGAIN && errno != EINTR && !replies) return SystemError(what, errno);
      for (unsigned short i = 0; size > 0 && i <= number; ++i) {
        if (!IsEchoReply(bytes, static_cast<std::size_t>(size), v6, i)) continue;
        answered.set(i);
        if (!replies) replies = {.first = Clock::now(), .round_trip = Clock::now() - sent.at(i)};
      }
    }
  }
  if (!replies) return absl::DeadlineExceededError(what + ": no response in time");
  int lost = 0;
  for (int i = 0; i < counted; ++i) lost += answered.test(i) ? 0 : 1;
  replies->lost_ratio = static_cast<double>(lost) / counted;
  return *replies;
}

// Pings a numeric address. DeadlineExceeded means no reply, Unavailable no route, and any other error is local.
absl::StatusOr<PingReplies> Ping(const std::string& address, const PingCheck& check, const Deadline& deadline) {
  const std::string what = "ping " + address;
  const EchoPeer peer = PeerOf(address);
  if (peer.size == 0) return absl::UnavailableError(what + ": not an address");
  Socket s(socket(peer.address.ss_family, SOCK_DGRAM | SOCK_NONBLOCK | SOCK_CLOEXEC,
                  peer.v6() ? static_cast<int>(IPPROTO_ICMPV6) : static_cast<int>(IPPROTO_ICMP)));
  if (!s.open() && (errno == EACCES || errno == EPERM))
    return absl::PermissionDeniedError(
        what + ": the kernel does not allow pings for this group: see net.ipv4.ping_group_range");
  if (!s.open()) return SystemError(what, errno);
  if (const absl::Status applied = ApplyPingOptions(s, peer.v6(), check); !applied.ok()) return applied;
  if (connect(s.fd(), reinterpret_cast<const sockaddr*>(&peer.address), peer.size) != 0)
    return SystemError(what, errno);
  return ExchangeEchoes(s, peer.v6(), check, what, deadline);
}

Reason ReasonOfPing(const absl::Status& status) {
  if (status.ok()) return Reason::kPassed;
  if (absl::IsDeadlineExceeded(status)) return Reason::kNoReply;
  return absl::IsUnavailable(status) ? Reason::kUnreachable : Reason::kLocalError;
}

}  // namespace

bool IsEchoReply(const char* bytes, std::size_t size, bool v6, unsigned short number) {
  if (size < 8) return false;
  auto byte = [&](std::size_t i) { return static_cast<unsigned char>(bytes[i]); };
  const int type = v6 ? ICMP6_ECHO_REPLY : ICMP_ECHOREPLY;
  return byte(0) == type && ((byte(6) << 8) | byte(7)) == number;
}

// Like a connection, a ping falls back to the other IP version, because this host may lack the first one.
CheckResult PingAny(const std::vector<std::string>& addresses, const PingCheck& check, const Deadline& deadline) {
  CheckResult result;
  const Instant begin = Clock::now();
  result.wire.address = addresses.front();
  const auto other = std::ranges::find_if(
      addresses, [&](auto& address) { return IpVersionOf(address) != IpVersionOf(addresses.front()); });
  const bool has_other = other != addresses.end();
  const bool is_large = check.bytes > kBytesThatAlwaysFit;
  const Deadline until = is_large ? deadline.AtMost(deadline.Left() * 3 / 4) : deadline;
  auto replies = Ping(result.wire.address, check, has_other ? until.AtMost(until.Left() / 2) : until);
  if (!replies.ok() && has_other) {
    result.wire.address = *other;
    replies = Ping(*other, check, until);
  }
  result.reason = ReasonOfPing(replies.status());
  if (replies.ok()) {
    result.wire.round_trip = replies->round_trip;
    result.lost_ratio = replies->lost_ratio;
  } else {
    result.detail = std::string(replies.status().message());
    const PingCheck small{.host = check.host, .ttl = check.ttl, .source_address = check.source_address};
    if (is_large && Ping(result.wire.address, small, deadline).ok()) result.reason = Reason::kPacketTooLarge;
  }
  result.phases[static_cast<std::size_t>(HttpPhase::kWait)] = (replies.ok() ? replies->first : Clock::now()) - begin;
  return result;
}

CheckResult TryPing(const PingCheck& check, const NetworkPolicy& network, const Deadline& deadline) {
  const Instant begin = Clock::now();
  NetworkPolicy own_network = network;
  if (!check.source_address.empty()) own_network.ip_version = IpVersionOf(check.source_address);
  const auto addresses = VisitorAddressesOf(check.host, own_network, deadline);
  const Duration resolving = Clock::now() - begin;
  if (!addresses.ok()) return FailedLookup(addresses.status(), resolving);
  CheckResult result = PingAny(*addresses, check, deadline);
  result.phases[0] = resolving;
  return result;
}
