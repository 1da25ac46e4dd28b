#include "exporters/postgres-ha/eyes/haproxy_eye.h"

#include <set>

#include "common/text/strings.h"
#include "common/utf8.h"
#include "exporters/postgres-ha/config_site.h"
#include "exporters/postgres-ha/verdict/haproxy_members.h"

absl::Status WhyNotCompared(const HaproxyOptions& haproxy, const std::string& site, const HaproxyLook& look,
                            const Members& members) {
  std::set<std::string> proxies;
  const HaproxyServer* unmatched = nullptr;
  bool compared = false, other_proxy_has_members = false;
  for (auto& server : look.servers) {
    proxies.insert(server.proxy);
    const bool named = server.proxy == haproxy.rw_proxy || server.proxy == haproxy.ro_proxy;
    const bool known = MemberOf(server, site, members) != members.end();
    if (named && !known) unmatched = &server;
    compared = compared || (named && known);
    other_proxy_has_members = other_proxy_has_members || (!named && known);
  }
  if (members.empty() || proxies.empty()) return absl::OkStatus();
  // A missing read proxy is only an error if its name was configured.
  const bool lacks_rw = !proxies.contains(haproxy.rw_proxy);
  const bool lacks_ro = !proxies.contains(haproxy.ro_proxy) && haproxy.ro_proxy != kUsualReadProxy;
  if (compared && !(other_proxy_has_members && (lacks_rw || lacks_ro))) return absl::OkStatus();
  if (unmatched && !compared)
    return absl::FailedPreconditionError(
        haproxy.url + ": server '" + unmatched->server + "' is not a known member; name each server like its member" +
        (unmatched->address.empty() ? ", or show its address with 'stats show-legends'" : ""));
  const std::string names = Abbreviate("'" + Join({proxies.begin(), proxies.end()}, "', '") + "'", 200);
  const bool lacks_both = !compared || (lacks_rw && lacks_ro);
  const std::string missing = lacks_both ? haproxy.rw_proxy + "' or '" + haproxy.ro_proxy
                              : lacks_rw ? haproxy.rw_proxy
                                         : haproxy.ro_proxy;
  return absl::FailedPreconditionError(haproxy.url + ": no backend is called '" + missing + "', but " + names +
                                       ": set " +
                                       (lacks_both ? "rw_proxy and ro_proxy"
                                        : lacks_rw ? "rw_proxy"
                                                   : "ro_proxy"));
}
