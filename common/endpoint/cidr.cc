#include "common/endpoint/cidr.h"

#include <arpa/inet.h>

#include <algorithm>
#include <string>

#include "common/text/strings.h"

namespace {

IpAddress KeepPrefix(IpAddress address, int prefix_bits) {
  for (int byte = prefix_bits / 8; byte < std::ssize(address); ++byte) {
    const int kept_bits = std::max(0, prefix_bits - 8 * byte);
    address[byte] &= ~(0xFF >> kept_bits);
  }
  return address;
}

bool IsWithin(std::string_view address, std::initializer_list<std::string_view> networks) {
  const auto parsed = ParseIpAddress(address);
  const auto contains = [&](std::string_view network) { return ParseCidr(network)->Contains(*parsed); };
  return parsed && std::any_of(networks.begin(), networks.end(), contains);
}

}  // namespace

std::optional<IpAddress> ParseIpAddress(std::string_view text) {
  const std::string terminated(text);
  IpAddress address{};
  if (inet_pton(AF_INET6, terminated.c_str(), address.data()) == 1) return address;
  address[10] = address[11] = 0xFF;
  if (inet_pton(AF_INET, terminated.c_str(), address.data() + 12) == 1) return address;
  return std::nullopt;
}

bool Cidr::Contains(const IpAddress& other) const { return KeepPrefix(other, prefix_bits) == address; }

std::optional<Cidr> ParseCidr(std::string_view text) {
  const std::size_t slash = text.find('/');
  const auto address = ParseIpAddress(text.substr(0, slash));
  if (!address) return std::nullopt;
  if (slash == text.npos) return Cidr{*address, 128};

  const int address_bits = text.find(':') == text.npos ? 32 : 128;
  const int bits = ParseExact<int>(text.substr(slash + 1)).value_or(-1);
  if (bits < 0 || bits > address_bits) return std::nullopt;
  const int prefix_bits = 128 - address_bits + bits;
  return Cidr{KeepPrefix(*address, prefix_bits), prefix_bits};
}

bool IsPrivate(std::string_view address) {
  return IsWithin(address, {"10.0.0.0/8", "172.16.0.0/12", "192.168.0.0/16", "100.64.0.0/10", "fc00::/7"});
}

bool IsLoopbackIp(std::string_view address) { return IsWithin(address, {"127.0.0.0/8", "::1"}); }

bool IsLinkLocal(std::string_view address) { return IsWithin(address, {"169.254.0.0/16", "fe80::/10"}); }
