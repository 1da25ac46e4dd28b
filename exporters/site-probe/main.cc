#include "common/app/app.h"
#include "common/app/configuration.h"
#include "common/text/typed_value.h"
#include "exporters/site-probe/groups.h"

namespace {

// Builds a configuration from environment variables, for `docker run -e`.
std::string FromVariables() {
  std::vector<std::string> sites;
  for (auto& site : Listed("SITE_ADDRESSES")) {
    const std::size_t equals = site.find('=');
    const std::string address = equals == site.npos ? site : site.substr(equals + 1);
    sites.push_back(MapOf(
        {"name: " + Quoted(std::string(BareValue(site.substr(0, equals)))), ListOf("addresses", {Quoted(address)})}));
  }
  return MapOf({MapOf("public", {Given("url", "SITE_URL")}), ListOf("sites", sites)});
}

}  // namespace

int main(int argc, char** argv) {
  return Main(
      {"site-probe-exporter",
       "Checks whether each site would serve users, and to which site DNS sends them.",
       10065,
       LoadSites,
       {{"SITE_URL", "the public URL that clients request"},
        {"SITE_ADDRESSES", "the sites, each with its public address: on-premise=203.0.113.10,cloud=198.51.100.20"}},
       FromVariables,
       false},
      argc, argv);
}
