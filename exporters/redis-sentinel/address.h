#pragma once
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"
#include "common/endpoint/cidr.h"
#include "common/endpoint/host_port.h"

// Where Redis nodes and Sentinels are, as the configuration writes it and as they announce it.

constexpr int kSentinelPort = 26379, kRedisPort = 6379;

struct RedisAddress : HostPort {  // The host may also be the path of a Unix socket.
  bool tls = false;               // rediss://, valkeys://
  bool operator==(const RedisAddress&) const = default;
};

// "host", "host:port", "[v6]:port", "[v6]", a numeric IPv6 address, each optionally after redis://,
// rediss://, valkey:// or valkeys:// and before "/" or "/0"; or a Unix socket as "/path" or
// "unix:///path", which has port 0. InvalidArgument says what is wrong
// with others; user and password in a URL are refused, because URLs end up in logs, and are not
// repeated.
absl::StatusOr<RedisAddress> ParseRedisAddress(std::string_view text, int default_port);

// Whether a host, or the name of a server, is the path of a Unix socket. Only the configuration can name one.
inline bool IsUnixSocket(std::string_view address) { return address.starts_with('/'); }

// Of a node as it is called: "127.0.0.1:6379". It leads everybody to himself.
bool IsLoopback(std::string_view node);

// "172.19.0.0/24", "2001:db8::/32". The prefix is required.
absl::StatusOr<Cidr> ParseRedisNetwork(std::string_view text);

// Where to dial what Sentinels and nodes announce, for those who see them through NAT or from
// outside of a container network. Labels keep the announced address.
class AddressMap {
 public:
  // Of the rules that match an announced address the first of the most specific kind counts:
  //   "172.19.0.2:6379" -> "192.0.2.10:16379"   this address
  //   "redis-1"         -> "192.0.2.10"         this host, its port stays unless the target has one
  //   "172.19.0.0/24"   -> "192.0.2.10"         this network; the longest prefix
  // The target may also be a Unix socket.
  // InvalidArgument when either side is none of these.
  absl::Status Add(std::string_view announced, std::string_view dialled);
  // `announced` itself if no rule matches.
  HostPort Dialled(const HostPort& announced) const;
  // The same for the name of a server, which may be a Unix socket. Absent if it is no address.
  std::optional<HostPort> DialledByName(const std::string& server) const;

 private:
  struct Rule {
    std::string host;  // lower case
    int port = 0;      // 0: any
    std::optional<Cidr> network;  // instead of both
    HostPort target;   // port 0: that of the announced address
    int Rank() const;  // the more specific, the higher
    bool Matches(const HostPort& announced) const;
  };
  std::vector<Rule> rules_;  // the most specific first
};
