#include "common/endpoint/host_port.h"

#include <arpa/inet.h>

#include <charconv>

#include "absl/strings/str_format.h"

namespace {

absl::Status BadAddress(std::string_view text, std::string_view why) {
  return absl::InvalidArgumentError(absl::StrFormat("'%s' is not HOST:PORT: %s", text, why));
}

bool IsIpv6(std::string_view host) {
  in6_addr address;
  return inet_pton(AF_INET6, std::string(host.substr(0, host.find('%'))).c_str(), &address) == 1;
}

// Underscores are not valid in DNS host names, but containers have them.
bool IsWellFormedName(std::string_view host) {
  constexpr std::string_view kAllowed = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-_.";
  return host.find_first_not_of(kAllowed) == host.npos && !host.starts_with('.') && host.find("..") == host.npos;
}

// The host as it stands before a port, without its brackets. Errors say only why it is none.
absl::StatusOr<std::string> ParseHost(std::string_view host) {
  if (host.size() > 2 && host.front() == '[' && host.back() == ']') {
    std::string v6(host.substr(1, host.size() - 2));
    if (IsIpv6(v6)) return v6;
    return absl::InvalidArgumentError("no IPv6 address between the brackets");
  }
  if (host.find(':') != host.npos && host.find('/') == host.npos)
    return absl::InvalidArgumentError("an IPv6 address needs brackets, as in [::1]:80");
  if (!IsWellFormedName(host)) return absl::InvalidArgumentError("no host name");
  if (IsMisspeltIpv4(std::string(host)))
    return absl::InvalidArgumentError("no IPv4 address: four numbers up to 255, without leading zeros");
  return std::string(host);
}

}  // namespace

bool IsMisspeltIpv4(const std::string& host) {
  if (host.empty() || host.find_first_not_of("0123456789.") != host.npos) return false;
  const std::string parts = "." + host + ".";
  for (auto zero = parts.find(".0"); zero != parts.npos; zero = parts.find(".0", zero + 1))
    if (parts[zero + 2] != '.') return true;
  in_addr address;
  return inet_aton(host.c_str(), &address) == 0;
}

absl::StatusOr<HostPort> ParseHostPort(std::string_view text) {
  std::size_t colon = text.rfind(':');
  if (colon == text.npos || text.back() == ']') return BadAddress(text, "no port");
  std::string_view digits = text.substr(colon + 1);
  int port = -1;
  auto [end, error] = std::from_chars(digits.data(), digits.data() + digits.size(), port);
  if (error != std::errc() || end != digits.data() + digits.size() || port < 0 || port > 65535) {
    const std::string_view rest(end, static_cast<std::size_t>(digits.data() + digits.size() - end));
    const bool more = error == std::errc() && !rest.empty();
    return BadAddress(
        text, "the port must be a number up to 65535" + (more ? ", and '" + std::string(rest) + "' follows it" : ""));
  }
  auto host = ParseHost(text.substr(0, colon));
  if (!host.ok()) return BadAddress(text, std::string(host.status().message()));
  return HostPort{*std::move(host), port};
}

absl::StatusOr<HostPort> ParseHostPort(std::string_view text, int default_port) {
  auto bad = [&](std::string_view why) { return absl::InvalidArgumentError(absl::StrFormat("'%s': %s", text, why)); };
  if (IsIpv6(text)) return HostPort{std::string(text), default_port};
  HostPort address{"", default_port};
  if (text.find(':') == text.npos || text.ends_with(']')) {
    auto host = ParseHost(text);
    if (!host.ok()) return bad(std::string(host.status().message()));
    address.host = *std::move(host);
  } else {
    auto parsed = ParseHostPort(text);
    if (!parsed.ok()) return parsed;
    address = *std::move(parsed);
    if (address.port == 0) return bad("port 0 is not allowed here");
  }
  if (address.host.empty()) return bad("no host name");
  return address;
}

std::string Bracketed(const std::string& host) { return host.find(':') == host.npos ? host : "[" + host + "]"; }

std::string ToText(const HostPort& address) {
  const bool is_socket = address.port == 0 && address.host.starts_with('/');
  return is_socket ? address.host : Bracketed(address.host) + ":" + std::to_string(address.port);
}
