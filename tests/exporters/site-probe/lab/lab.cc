#include "tests/exporters/site-probe/lab/lab.h"

#include <stdlib.h>

#include <algorithm>

#include "tests/support/sanitizer.h"

namespace {

[[maybe_unused]] testing::Environment* const environment =
    testing::AddGlobalTestEnvironment(new ServersEnvironment(SiteLab::The()));

}  // namespace

SiteLab& SiteLab::The() {
  static SiteLab lab;
  setenv("LAB_INTERVAL", "3", 1);
  return lab;
}

std::string SiteLab::Config() const { return Run("site", "config").output; }

std::string SiteLab::Address(const std::string& server) const {
  std::string key = server;
  std::replace(key.begin(), key.end(), '-', '_');
  for (char& c : key) c = static_cast<char>(toupper(c));
  return (*this)[key + "_HOST"] + ":" + (*this)[key + "_PORT"];
}

void SiteProgram::AwaitUp() const {
  Await(60 * kSlower, "all clients are served", [](const Page& p) {
    return p.Is("ha_service_up", {{"service", "site"}, {"scope", "on-premise"}}, 1) &&
           p.Is("ha_service_up", {{"service", "site"}, {"scope", "all"}}, 1);
  });
}
