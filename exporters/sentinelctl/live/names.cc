#include <ifaddrs.h>
#include <netdb.h>
#include <netinet/in.h>

#include <algorithm>

#include "common/endpoint/machines.h"
#include "common/net/net.h"
#include "exporters/sentinelctl/live/whatif.h"

namespace sentinelctl {
namespace {

// This machine's name, and all its addresses.
std::set<std::string> OwnNames() {
  char text[NI_MAXHOST] = "";
  std::set<std::string> names = {"localhost"};
  if (const std::string host = HostName(); !host.empty()) names.insert(host);
  ifaddrs* all = nullptr;
  if (getifaddrs(&all) != 0) return names;
  for (ifaddrs* one = all; one != nullptr; one = one->ifa_next) {
    const int family = one->ifa_addr == nullptr ? AF_UNSPEC : one->ifa_addr->sa_family;
    if (family != AF_INET && family != AF_INET6) continue;
    const socklen_t size = family == AF_INET ? sizeof(sockaddr_in) : sizeof(sockaddr_in6);
    if (getnameinfo(one->ifa_addr, size, text, sizeof text, nullptr, 0, NI_NUMERICHOST) == 0) names.insert(text);
  }
  freeifaddrs(all);
  return names;
}

}  // namespace

std::set<std::string> NamesOf(const std::string& host, const Deadline& deadline) {
  std::set<std::string> names = {host};
  if (auto addresses = Resolve(host, deadline); addresses.ok()) names.insert(addresses->begin(), addresses->end());
  const std::set<std::string> own = OwnNames();
  if (std::any_of(names.begin(), names.end(),
                  [&](auto& name) { return own.count(name) > 0 || name.starts_with("127."); }))
    names.insert(own.begin(), own.end());
  return names;
}

}  // namespace sentinelctl
