#pragma once
#include <map>
#include <string>
#include <vector>

#include "exporters/postgres-ha/config.h"

// Finds the sites whose Patroni announces the same addresses as the Patroni cluster of another site, as the same
// Compose project does on two hosts. From this host, such an address leads to the server of at most one of them.
//
// One cluster that spans two sites also returns the same list on both. The two cases differ in that only one of two
// clusters with the same data is a standby cluster.
class AnnouncedAddresses {
 public:
  void Observe(const SiteOptions& polled_site, const PatroniLook& look);
  void KeepOnlySitesOf(const DataSetOptions& options);

  bool AreSeparateClusters(const std::string& site, const std::string& other) const;
  // Whether the addresses that the site announces may lead to the servers of another site.
  bool AreAmbiguous(const std::string& site) const;

 private:
  // What the site's configured URLs have returned. Only they are known to lead to it.
  struct Site {
    bool is_standby_cluster = false;
    std::vector<PatroniMember> listed;
    std::map<std::string, PatroniMember> ever_listed;  // By name. A stopped member keeps its address.
  };

  std::map<std::string, Site> sites_;
  std::map<std::string, bool> standby_cluster_at_;  // By the host and port of each Patroni that has responded.
};

// Whether the response came from one of the site's configured URLs.
bool IsFromConfiguredUrl(const SiteOptions& site, const PatroniLook& look);
