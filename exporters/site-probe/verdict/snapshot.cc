#include "exporters/site-probe/verdict/snapshot.h"

#include <algorithm>

const SiteSnapshot* SitesSnapshot::FindSite(const std::string& name) const {
  const auto site = std::find_if(sites.begin(), sites.end(), [&](auto& each) { return each.name == name; });
  return site == sites.end() ? nullptr : &*site;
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
    if (path.up == up && path.cause != nullptr) causes.push_back({path.cause, path.resolver, path.judged_as});
  return causes;
}
