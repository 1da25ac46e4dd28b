#include <cstdlib>

#include "common/app/app.h"
#include "common/app/configuration.h"
#include "common/endpoint/host_port.h"
#include "exporters/pihole/groups.h"

namespace {

// eko/pihole-exporter takes one value for all Pi-holes, or one for each.
std::string ValueFor(std::size_t pihole, const std::string& variable, const std::string& or_else) {
  const std::vector<std::string> values = Listed(variable);
  if (values.empty()) return or_else;
  return values.size() == Listed("PIHOLE_HOSTNAME").size() ? values[pihole] : std::getenv(variable.c_str());
}

std::string FromStandardVariables() {
  const std::vector<std::string> hosts = Listed("PIHOLE_HOSTNAME");
  std::vector<std::string> all;
  for (std::size_t i = 0; i < hosts.size(); ++i) {
    const std::string port = ValueFor(i, "PIHOLE_PORT", "");
    const std::string url = ValueFor(i, "PIHOLE_PROTOCOL", "http") + "://" + Bracketed(hosts[i]) + (port.empty() ? "" : ":" + port);
    const std::string token = ValueFor(i, "PIHOLE_API_TOKEN", "");
    const std::string password = ValueFor(i, "PIHOLE_PASSWORD", token);
    const std::string api = MapOf("api", {"url: " + Quoted(url), password.empty() ? "" : "password: " + Quoted(password),
                                          token.empty() ? "" : "token: " + Quoted(token)});
    all.push_back(MapOf({"name: " + Quoted(hosts[i]), "dns: " + Quoted(hosts[i]), api}));
  }
  return ListOf("piholes", all);
}

// What `docker run -e` gives: addresses, with the port of the web interface if need be, or its URL.
std::string FromVariables() {
  if (Listed("PIHOLE_ADDRESS").empty()) return FromStandardVariables();
  std::vector<std::string> all;
  for (auto& address : Listed("PIHOLE_ADDRESS")) {
    const std::string scheme = address.starts_with("https://") ? "https://" : "http://";
    const int usual = scheme == "https://" ? 443 : 80;
    const auto web = ParseHostPort(address.find("://") == address.npos ? address : HostPortOf(address), usual);
    const std::string host = web.ok() ? web->host : address;
    const std::string url = scheme + (web.ok() && web->port != usual ? ToText(*web) : Bracketed(host));
    all.push_back(MapOf({"name: " + Quoted(host), "dns: " + Quoted(host),
                         MapOf("api", {"url: " + Quoted(url), GivenSecret("password", "PIHOLE_PASSWORD")})}));
  }
  return ListOf("piholes", all);
}

}  // namespace

int main(int argc, char** argv) {
  Exporter exporter{"pihole-exporter",
               "Sends DNS queries to Pi-holes, and reports whether they resolve and block.",
               10063, LoadPiholes,
               {{"PIHOLE_ADDRESS", "the address of a Pi-hole, or several separated by commas"},
                {"PIHOLE_HOSTNAME", "the same for eko/pihole-exporter, with PIHOLE_PORT and PIHOLE_PROTOCOL"},
                {"PIHOLE_PASSWORD", "the web interface's password or an app password; or PIHOLE_PASSWORD_FILE"}},
               FromVariables};
  exporter.second_variable_suffices = true;
  return Main(exporter, argc, argv);
}
