#include "exporters/redis-sentinel/sites.h"

#include "common/endpoint/machines.h"

std::string_view SiteOf(const std::vector<Site>& sites, const std::string& address) {
  auto parsed = ParseHostPort(address);
  auto ip = parsed.ok() ? ParseIpAddress(parsed->host) : std::nullopt;
  if (!ip) return "";
  std::string_view found;
  int longest = -1;
  for (auto& site : sites)
    for (auto& network : site.networks) {
      if (network.prefix_bits <= longest || !network.Contains(*ip)) continue;
      found = site.name;
      longest = network.prefix_bits;
    }
  return found;
}

std::string SiteOfServer(const std::vector<Site>& sites, const std::string& address) {
  if (const std::string_view site = SiteOf(sites, address); !site.empty()) return std::string(site);
  const std::string host = IsUnixSocket(address) ? "localhost" : ParseHostPort(address).value_or(HostPort()).host;
  const auto machine = FindMachine(host);
  return machine ? machine->site : "";
}
