#pragma once
#include <string>
#include <string_view>
#include <vector>

#include "exporters/redis-sentinel/address.h"

// Where nodes and Sentinels stand: a site is some networks, of the addresses that they announce.
struct Site {
  std::string name;
  std::vector<Cidr> networks;
};

// The site with the longest prefix that holds `address`, "10.0.0.1:6379"; "": none does, or it is
// a name.
std::string_view SiteOf(const std::vector<Site>& sites, const std::string& address);

// The same, or else the site of the server's entry in `machines`. No name is resolved, so a server keeps its site when
// its container is gone.
std::string SiteOfServer(const std::vector<Site>& sites, const std::string& address);
