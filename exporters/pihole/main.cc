#include "common/app/app.h"
#include "common/app/configuration.h"
#include "common/endpoint/host_port.h"
#include "common/endpoint/url.h"
#include "common/text/strings.h"
#include "exporters/pihole/advised_keys.h"
#include "exporters/pihole/groups.h"
#include "exporters/pihole/health_check.h"
#include "exporters/pihole/usual_exporter.h"

namespace {

// What `docker run -e` gives: addresses, with the port of the web interface if need be, or its URL.
std::string FromVariables() {
  std::vector<NamedPihole> all;
  const std::vector<std::string> addresses = Listed("PIHOLE_ADDRESS");
  for (auto& address : addresses) {
    const std::string given = AsciiLower(address).starts_with("https://") ? "https://" : "http://";
    const bool has_scheme = address.find("://") != address.npos;
    const std::string scheme = has_scheme ? given : DefaultScheme(all.size(), addresses.size()) + "://";
    const int usual = scheme == "https://" ? 443 : 80;
    const std::string typed(has_scheme ? TypedAddress(address) : address);
    const auto web = ParseHostPort(has_scheme && ParseUrl(address) ? HostPortOf(address) : typed, usual);
    const std::string host = web.ok() ? web->host : typed;
    const std::string url = scheme + (web.ok() && web->port != usual ? ToText(*web) : Bracketed(host));
    all.push_back({.name = host, .dns = host, .url = url, .api = {GivenSecret("password", "PIHOLE_PASSWORD")}});
  }
  return PiholeConfigurationOf(all);
}

}  // namespace

int main(int argc, char** argv) {
  Exporter exporter{"pihole-exporter",
               "Sends DNS queries to Pi-holes, and reports whether they resolve and block.",
               10063, LoadPiholes,
               {{"PIHOLE_ADDRESS", "the address of a Pi-hole, or several separated by commas"},
                {"PIHOLE_PASSWORD", "the web interface's password or an app password; or PIHOLE_PASSWORD_FILE"}},
               FromVariables};
  exporter.replaces = EkoExporter();
  exporter.advised_keys = PiholeAdvisedKeys();
  if (const std::vector<std::string> arguments(argv, argv + argc); AsksForHealthCheck(arguments))
    return CheckHealth(exporter, arguments);
  return Main(exporter, argc, argv);
}
