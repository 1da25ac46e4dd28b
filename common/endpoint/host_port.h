#pragma once
#include <string>
#include <string_view>

#include "absl/status/statusor.h"

// Parses and prints server addresses as they appear in configurations and labels. Nothing here resolves a name.

struct HostPort {
  std::string host;  // A name or an IP address. IPv6 has no brackets.
  int port = 0;
  bool operator==(const HostPort&) const = default;
};
// Splits "host:port", "[v6]:port", ":port" (host empty). InvalidArgument says what is wrong.
absl::StatusOr<HostPort> ParseHostPort(std::string_view text);
// Also accepts an address without a port: "host", "[v6]", "v6".
absl::StatusOr<HostPort> ParseHostPort(std::string_view text, int default_port);
// Whether `host` has only digits and dots, but is no address or has a leading zero. getaddrinfo takes 010.0.0.11 for
// 8.0.0.11, which would get the passwords.
bool IsMisspeltIpv4(const std::string& host);
// Returns "10.0.0.1:6379" or "[::1]:6379".
std::string ToText(const HostPort& address);
// Puts an IPv6 address in brackets, so that a port can follow it.
std::string Bracketed(const std::string& host);
