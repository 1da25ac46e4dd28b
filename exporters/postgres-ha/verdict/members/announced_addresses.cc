#include "exporters/postgres-ha/verdict/members/announced_addresses.h"

#include <algorithm>

#include "common/endpoint/url.h"

namespace {

// Names and addresses of containers come and go. The next responses replace what is dropped.
constexpr std::size_t kMaxAnnouncements = 400;

std::optional<bool> IsOfStandbyCluster(const PatroniLook& look) {
  for (auto& member : look.members)
    if (member.role.ends_with("leader")) return member.role == "standby_leader";
  return look.config ? look.config->standby_cluster : std::nullopt;
}

}  // namespace

bool IsFromConfiguredUrl(const SiteOptions& site, const PatroniLook& look) {
  return std::ranges::any_of(site.patroni, [&](auto& url) { return HostPortOf(url) == look.asked; });
}

void AnnouncedAddresses::Observe(const SiteOptions& polled_site, const PatroniLook& look) {
  const std::optional<bool> is_standby_cluster = IsOfStandbyCluster(look);
  if (!is_standby_cluster || look.members.empty()) return;
  if (standby_cluster_at_.size() > kMaxAnnouncements) standby_cluster_at_.clear();
  standby_cluster_at_[look.asked] = *is_standby_cluster;
  if (!IsFromConfiguredUrl(polled_site, look)) return;

  Site& site = sites_[polled_site.name];
  site.is_standby_cluster = *is_standby_cluster;
  site.listed = look.members;
  if (site.ever_listed.size() > kMaxAnnouncements) site.ever_listed.clear();
  for (auto& member : look.members) site.ever_listed[member.name] = member;
}

void AnnouncedAddresses::KeepOnlySitesOf(const DataSetOptions& options) {
  std::erase_if(sites_, [&](auto& item) {
    const SiteOptions* site = options.Site(item.first);
    return site == nullptr || site->patroni.empty();
  });
}

bool AnnouncedAddresses::AreSeparateClusters(const std::string& site, const std::string& other) const {
  return sites_.contains(site) && sites_.contains(other) &&
         sites_.at(site).is_standby_cluster != sites_.at(other).is_standby_cluster;
}

bool AnnouncedAddresses::AreAmbiguous(const std::string& site) const {
  bool ambiguous = false;
  for (auto& [other_name, other] : sites_) {
    if (!AreSeparateClusters(site, other_name)) continue;
    for (auto& own : sites_.at(site).listed) {
      for (auto& [name, twin] : other.ever_listed) {
        if (own.host.empty() || own.host != twin.host || own.port != twin.port) continue;
        // If both also announce the same Patroni, its response shows which of them this host reaches.
        const bool shares_patroni = own.api_url == twin.api_url;
        const auto reached = standby_cluster_at_.find(HostPortOf(own.api_url));
        if (shares_patroni && reached == standby_cluster_at_.end()) continue;
        if (shares_patroni && reached->second != other.is_standby_cluster) return false;
        ambiguous = true;
      }
    }
  }
  return ambiguous;
}
