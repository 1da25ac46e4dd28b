#include "exporters/redis-sentinel/address.h"

#include <algorithm>

#include "absl/strings/str_format.h"
#include "common/text/strings.h"
#include "common/text/typed_value.h"

namespace {

absl::Status Bad(std::string_view text, const std::string& why) {
  return absl::InvalidArgumentError(absl::StrFormat("'%s': %s", text, why));
}

// An address in the one way it is compared: numeric ones have many spellings.
std::string Canonical(const std::string& host) {
  auto address = ParseIpAddress(host);
  return address ? std::string(address->begin(), address->end()) : AsciiLower(host);
}

constexpr std::string_view kSocketScheme = "unix://";

bool NamesSocket(std::string_view text) { return IsUnixSocket(text) || text.starts_with(kSocketScheme); }

// The text is not repeated, because clients accept a password before the path or in a query.
absl::StatusOr<HostPort> ParseSocket(std::string_view text) {
  constexpr std::size_t kMaxPathBytes = 107;
  if (text.starts_with(kSocketScheme)) text.remove_prefix(kSocketScheme.size());
  if (!IsUnixSocket(text) || text.ends_with('/') || text.find('?') != text.npos || !IsVisibleAscii(text))
    return absl::InvalidArgumentError("write a Unix socket as its absolute path alone, as in unix:///run/redis/redis.sock");
  if (text.size() > kMaxPathBytes) return absl::InvalidArgumentError("the path of a Unix socket is limited to 107 bytes");
  return HostPort{std::string(text), 0};
}

}  // namespace

absl::StatusOr<RedisAddress> ParseRedisAddress(std::string_view text, int default_port) {
  text = BareValue(text);
  if (NamesSocket(text)) {
    const auto socket = ParseSocket(text);
    if (!socket.ok()) return socket.status();
    return RedisAddress{*socket};
  }
  bool tls = false;
  std::string_view rest = text;
  if (text.find('@') != text.npos)
    return absl::InvalidArgumentError(
        "an address must not contain a user or password: use the keys user and password_file");
  if (std::size_t end = text.find("://"); end != text.npos) {
    const std::string scheme = AsciiLower(text.substr(0, end));
    tls = scheme == "rediss" || scheme == "valkeys";
    if (!tls && scheme != "redis" && scheme != "valkey")
      return Bad(text, "the scheme must be redis, rediss, valkey, valkeys or unix");
    rest = text.substr(end + 3);
    std::size_t path = std::min(rest.find_first_of("/?#"), rest.size());
    std::string_view database = rest.substr(path);
    if (!database.empty() && database != "/" && database != "/0")
      return Bad(text, "only /0 may follow the address");
    rest = rest.substr(0, path);
  }
  auto parsed = ParseHostPort(rest, default_port);
  if (!parsed.ok()) return parsed.status();
  return RedisAddress{*parsed, tls};
}

absl::StatusOr<Cidr> ParseRedisNetwork(std::string_view text) {
  auto network = ParseCidr(BareValue(text));
  if (!network || text.find('/') == text.npos) return Bad(text, "expected a network, such as 172.19.0.0/24");
  return *network;
}

bool IsLoopback(std::string_view node) {
  return node.starts_with("127.") || node.starts_with("[::1]:") || node.starts_with("localhost:") || IsUnixSocket(node);
}

bool AddressMap::Rule::Matches(const HostPort& announced) const {
  if (network) {
    auto address = ParseIpAddress(announced.host);
    return address && network->Contains(*address);
  }
  return (port == 0 || port == announced.port) && Canonical(announced.host) == host;
}

int AddressMap::Rule::Rank() const {
  constexpr int kOfAHost = 1000;  // more than any prefix
  return network ? network->prefix_bits : kOfAHost + (port != 0);
}

absl::Status AddressMap::Add(std::string_view announced, std::string_view dialled) {
  announced = BareValue(announced);
  dialled = BareValue(dialled);
  Rule rule;
  if (announced.find('/') != announced.npos) {
    auto network = ParseRedisNetwork(announced);
    if (!network.ok()) return network.status();
    rule.network = *network;
  } else {
    auto from = ParseHostPort(announced, 0);
    if (!from.ok()) return from.status();
    rule.host = Canonical(from->host);
    rule.port = from->port;
  }
  if (!NamesSocket(dialled) && dialled.find('/') != dialled.npos)
    return Bad(dialled, "expected a single address, not a network");
  auto target = NamesSocket(dialled) ? ParseSocket(dialled) : ParseHostPort(dialled, 0);
  if (!target.ok()) return target.status();
  rule.target = *std::move(target);
  auto at = std::find_if(rules_.begin(), rules_.end(),
                         [&](const Rule& r) { return r.Rank() < rule.Rank(); });
  rules_.insert(at, std::move(rule));
  return absl::OkStatus();
}

HostPort AddressMap::Dialled(const HostPort& announced) const {
  auto rule = std::find_if(rules_.begin(), rules_.end(),
                           [&](const Rule& r) { return r.Matches(announced); });
  if (rule == rules_.end()) return announced;
  if (IsUnixSocket(rule->target.host)) return rule->target;
  return {rule->target.host, rule->target.port ? rule->target.port : announced.port};
}

std::optional<HostPort> AddressMap::DialledByName(const std::string& server) const {
  if (IsUnixSocket(server)) return HostPort{server, 0};
  const auto announced = ParseHostPort(server);
  return announced.ok() ? std::optional(Dialled(*announced)) : std::nullopt;
}
