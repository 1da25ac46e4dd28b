#include "exporters/site-probe/network.h"

#include <algorithm>
#include <array>

#include "common/net/lookup.h"
#include "common/net/net.h"

namespace {

constexpr std::string_view kNeverNeeded[] = {"0.0.0.0/8", "169.254.0.0/16", "224.0.0.0/4", "240.0.0.0/4",
                                             "::/128",    "fe80::/10",      "ff00::/8",    "fd00:ec2::254/128"};

bool IsNeverNeeded(const IpAddress& address) {
  static const auto kNetworks = [] {
    std::array<Cidr, std::size(kNeverNeeded)> networks{};
    std::ranges::transform(kNeverNeeded, networks.begin(), [](std::string_view text) { return *ParseCidr(text); });
    return networks;
  }();
  return std::ranges::any_of(kNetworks, [&](const Cidr& network) { return network.Contains(address); });
}

bool Has(const std::vector<Cidr>& networks, const IpAddress& address) {
  return std::any_of(networks.begin(), networks.end(), [&](auto& n) { return n.Contains(address); });
}

absl::StatusOr<std::vector<std::string>> Permitted(absl::StatusOr<std::vector<std::string>> addresses,
                                                   const std::string& host, const NetworkPolicy& policy) {
  if (!addresses.ok()) return addresses;
  std::erase_if(*addresses, [&](auto& address) { return !policy.Allows(address, host); });
  if (addresses->empty())
    return absl::FailedPreconditionError(host + ": the configuration forbids its address (network)");
  std::stable_partition(addresses->begin(), addresses->end(),
                        [&](auto& address) { return address == policy.first_address; });
  return addresses;
}

}  // namespace

bool NetworkPolicy::Allows(const std::string& address, const std::string& host) const {
  auto bytes = ParseIpAddress(address);
  if (!bytes || IsNeverNeeded(*bytes) || ::Has(deny, *bytes)) return false;
  if (!allow.empty()) return ::Has(allow, *bytes);
  return !IsLoopbackIp(address) || IsNumeric(host) || host == "localhost";
}

bool SameAddress(const std::string& a, const std::string& b) {
  const auto one = ParseIpAddress(a), two = ParseIpAddress(b);
  if (!one || !two) return false;
  if (IpVersionOf(a) == IpVersionOf(b)) return one == two;
  constexpr int kIpv4Bytes = 4;
  return std::equal(one->end() - kIpv4Bytes, one->end(), two->end() - kIpv4Bytes);
}

absl::StatusOr<std::vector<std::string>> AddressesOf(const std::string& host, const NetworkPolicy& policy,
                                                     const Deadline& deadline) {
  return Permitted(Resolve(host, deadline), host, policy);
}

absl::StatusOr<std::vector<std::string>> VisitorAddressesOf(const std::string& host, const NetworkPolicy& policy,
                                                            const Deadline& deadline) {
  auto addresses = policy.ignores_name ? Resolve(host, deadline) : ResolveAsVisitor(host, deadline);
  if (addresses.ok() && policy.ip_version != 0) {
    std::erase_if(*addresses, [&](auto& address) { return IpVersionOf(address) != policy.ip_version; });
    if (addresses->empty())
      return absl::NotFoundError(host + " has no IPv" + std::to_string(policy.ip_version) + " address");
  }
  return Permitted(std::move(addresses), host, policy);
}
