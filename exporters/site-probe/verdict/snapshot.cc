#include "exporters/site-probe/verdict/snapshot.h"

bool SiteSnapshot::ProviderAwaitsPromotion() const {
  const CheckSnapshot& check = provider_check();
  return awaits_promotion && check.up.IsNo() && check.last.value().is_server_error();
}

const SiteSnapshot* SitesSnapshot::FindSite(const std::string& name) const {
  const auto site = std::find_if(sites.begin(), sites.end(), [&](auto& each) { return each.name == name; });
  return site == sites.end() ? nullptr : &*site;
}

bool SitesSnapshot::ReceivesClients(const SiteSnapshot& site) const {
  if (!active_site().empty()) return site.name == active_site();
  return several_sites_in_dns || &site == &sites.front();
}

std::vector<Found> SitesSnapshot::RepeatedOutages() const {
  std::vector<Found> faults;
  const auto add = [&](const std::optional<Found>& fault, const std::string& who) {
    if (fault) faults.emplace_back(*fault).who = who;
  };
  add(all_clients.RepeatedOutages(now), record);
  for (auto& site : sites) add(site.repeated_outages, site.name);
  for (auto& path : paths) add(path.repeated_outages, path.resolver);
  for (auto& site : sites)
    for (auto& check : site.checks) add(check.repeated_outages, ScopeOfCheck(site.name, check.name));
  for (auto& check : standalone_checks) add(check.repeated_outages, check.name);
  if (wireguard)
    for (auto& peer : wireguard->peers) add(peer.repeated_outages, ScopeOfTunnel(peer.name));
  return faults;
}

std::vector<std::string> SitesSnapshot::SitesWith(Tri up) const {
  std::vector<std::string> names;
  for (auto& site : sites)
    if (site.up == up) names.push_back(site.name);
  return names;
}

std::vector<Found> SitesSnapshot::PathCauses(Tri up) const {
  std::vector<Found> causes;
  for (auto& path : paths)
    if (path.up == up && path.why.cause != nullptr) causes.emplace_back(path.why).who = path.resolver;
  return causes;
}

CheckSnapshot* SitesSnapshot::FindCheck(const std::string& site, const std::string& name) {
  const auto owner = std::ranges::find(sites, site, &SiteSnapshot::name);
  if (owner == sites.end() && site != kNoSite) return nullptr;
  std::vector<CheckSnapshot>& checks = site == kNoSite ? standalone_checks : owner->checks;
  const auto found = std::ranges::find(checks, name, &CheckSnapshot::name);
  return found == checks.end() ? nullptr : &*found;
}
