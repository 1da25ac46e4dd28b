#include "common/cidr.h"

#include <arpa/inet.h>

#include <string>

#include "common/strings.h"

namespace {

IpAddress KeepPrefix(IpAddress address, int prefix_bits) {
  for (int bit = prefix_bits; bit < 128; ++bit) address[bit / 8] &= ~(0x80 >> bit % 8);
  return address;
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
