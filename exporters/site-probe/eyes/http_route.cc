#include "common/endpoint/url.h"
#include "exporters/site-probe/eyes/http_parts.h"

#include "common/net/net.h"
#include "exporters/site-probe/eyes/check.h"

HttpRoute FindRoute(const HttpCheck& check, const NetworkPolicy& network, const Deadline& deadline) {
  HttpRoute route;
  if (check.proxy) {
    auto addresses = AddressesOf(check.proxy->address.host, network, deadline);
    if (!addresses.ok()) return {.reason = Reason::kProxyFailed, .error = std::string(addresses.status().message())};
    route.proxy_addresses = *std::move(addresses);
  }
  const bool proxy_resolves = check.proxy && !network.restricts();
  // Visitors do not resolve the name under which a site's address is configured.
  const auto resolve = check.addresses.empty() ? VisitorAddressesOf : AddressesOf;
  absl::Status failure;
  for (auto& host : check.addresses.empty() ? std::vector{HostOfUrl(check.url)} : check.addresses) {
    if (proxy_resolves && !IsNumeric(host)) {
      route.addresses.push_back(host);
    } else if (auto addresses = resolve(host, network, deadline); addresses.ok()) {
      route.addresses.insert(route.addresses.end(), addresses->begin(), addresses->end());
    } else {
      failure = addresses.status();
    }
  }
  if (!route.addresses.empty()) return route;
  // The resolver of this host may not know outside names, which says nothing about the server.
  const Reason reason = ReasonOfLookup(failure);
  const bool unknown_here = check.proxy && (reason == Reason::kNameNotFound || reason == Reason::kNameFails);
  return {.reason = unknown_here ? Reason::kNameTimeout : reason, .error = std::string(failure.message())};
}
