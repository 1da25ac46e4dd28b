#pragma once
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "common/deadline.h"
#include "common/endpoint/cidr.h"

// Restricts the addresses to which the exporter connects. Names are resolved first and only permitted addresses are
// used, so no name, DNS response or redirect can lead elsewhere.

struct NetworkPolicy {
  std::vector<Cidr> allow;  // If this is not empty, only these networks are allowed.
  std::vector<Cidr> deny;   // These networks are denied in any case.
  // These three are set for a single check.
  int ip_version = 0;              // 4 or 6 restricts the addresses of the checked host. 0 allows both.
  bool ignores_name = false;       // The last address of the checked host serves while its name does not resolve.
  std::string first_address = {};  // It is tried first while the name has it.
  bool restricts() const { return !allow.empty() || !deny.empty() || ip_version != 0; }
  // Always denies the addresses that no check needs: link-local ones (where clouds serve credentials), multicast,
  // reserved ones and 0.0.0.0. Loopback is denied to every name except localhost, so that DNS cannot direct requests to
  // this host.
  bool Allows(const std::string& address, const std::string& host) const;
  bool operator==(const NetworkPolicy&) const = default;
};

// Whether two addresses are equal in any notation, or one embeds the other's IPv4 address as DNS64 does.
bool SameAddress(const std::string& a, const std::string& b);

// Returns the permitted addresses of a name or address. Fails as Resolve() does, or with FailedPrecondition if none is
// permitted.
absl::StatusOr<std::vector<std::string>> AddressesOf(const std::string& host, const NetworkPolicy& policy,
                                                     const Deadline& deadline);
// Likewise for the host that a check tests, whose name must resolve now. Fails as ResolveAsVisitor() does, or with
// NotFound if it has no address of the policy's IP version.
absl::StatusOr<std::vector<std::string>> VisitorAddressesOf(const std::string& host, const NetworkPolicy& policy,
                                                            const Deadline& deadline);

inline int IpVersionOf(const std::string& address) { return address.find(':') == address.npos ? 4 : 6; }
