#include "exporters/postgres-ha/verdict/routes/haproxy_facts.h"

#include <algorithm>
#include <set>

#include "exporters/postgres-ha/verdict/routes/haproxy_members.h"

using namespace std::chrono_literals;

namespace {

constexpr Duration kForgetHaproxyAfter = 1h;  // a HAProxy that is no longer configured

// Out by an operator's wish; a name that does not resolve is nobody's wish.
bool TakenOut(const HaproxyServer& server) {
  std::string_view state = HaproxyStateOf(server.status);
  return (state == "maint" || state == "drain") && server.status != "MAINT (resolution)";
}

bool WritesMismatch(const HaproxyServer& server, bool writable) {
  return server.up.IsYes() ? !writable : writable && !TakenOut(server);
}

// Patroni declines a standby that an operator keeps from readers: by the tag noloadbalance, by what the check
// asks for (lag, a tag), or as /replica does the leader of a standby cluster.
std::optional<bool> ReadsMismatch(const HaproxyServer& server, bool writable, bool accepts_primary) {
  if (server.up.IsYes()) return writable && !accepts_primary;
  if (writable || TakenOut(server)) return false;
  return server.declined.IsUnknown() ? std::nullopt : std::optional(server.declined.IsNo());
}

// Nothing where the proxy is neither of the two, or SQL does not tell what the member is.
std::optional<bool> MismatchOf(const HaproxyStatus::Server& server, const Members::value_type& member,
                               const SiteOptions& site, const HaproxyOptions& haproxy,
                               const Roles& roles) {
  auto role = roles.find(member.first);
  if (role == roles.end()) return std::nullopt;
  const bool known = server.for_writes || server.proxy == haproxy.ro_proxy;
  if (known && server.spare) return false;
  if (server.up.IsUnknown()) return std::nullopt;
  if (server.for_writes) return WritesMismatch(server, role->second);
  if (server.proxy == haproxy.ro_proxy)
    return ReadsMismatch(server, role->second, site.read_only_accepts_primary);
  return std::nullopt;
}

// A standby site's write proxy may lead to its standby leader, so that clients there can connect before a promotion.
// That is wrong if the proxy also leads to another server, because writes then succeed only by chance.
bool AwaitsPromotion(const HaproxyStatus::Server& server, const Members::value_type& member, const std::string& site,
                     const HaproxyLook& look) {
  const auto serves = [&](const HaproxyServer& other) { return other.proxy == server.proxy && other.up.IsYes() && !other.spare; };
  return server.for_writes && member.first.site == site && IsStandbyLeader(member.second) &&
         std::ranges::count_if(look.servers, serves) == 1;
}

// A check that is under way hides the HTTP status of the previous one, which still holds.
HaproxyLook WithFinishedChecks(HaproxyLook look, const HaproxyLook& before) {
  for (auto& server : look.servers) {
    if (server.check_status != "L7STS" || !server.declined.IsUnknown()) continue;
    for (auto& known : before.servers)
      if (known.proxy == server.proxy && known.server == server.server && known.check_status == server.check_status)
        server.declined = known.declined;
  }
  return look;
}

}  // namespace

HaproxyFacts::Changes HaproxyFacts::ChangesOf(const HaproxyLook& look, Instant end,
                                              const Changes& before) {
  Changes changes;
  for (auto& server : look.servers) {
    if (!server.last_change_seconds) continue;
    double age = *server.last_change_seconds;
    Instant at = end - FromSeconds(age);
    auto known = before.find({server.proxy, server.server});
    bool same = known != before.end() && age >= known->second.age_seconds &&
                std::chrono::abs(at - known->second.at) <= 2s;
    changes[{server.proxy, server.server}] = {same ? known->second.at : at, age};
  }
  return changes;
}

void HaproxyFacts::Step(const std::string& site, const HaproxyLook& look, Instant end) {
  Polled& seen = seen_[{site, look.name}];
  if (look.answered) seen.changes = ChangesOf(look, end, seen.changes);
  seen.look = WithFinishedChecks(look, seen.look);
  seen.end = end;
  std::erase_if(seen_, [&](auto& item) { return end - item.second.end > kForgetHaproxyAfter; });
}

void HaproxyFacts::Recognise(const SiteOptions& site, const std::string& url, const Members& members) {
  const auto haproxy = std::ranges::find(site.haproxies, url, &HaproxyOptions::url);
  if (haproxy == site.haproxies.end()) return;
  Polled& seen = seen_.at({site.name, url});
  auto proxies = RecogniseWriteProxies(haproxy->rw_proxy, seen.look, site.name, members, seen.end);
  proxies.erase(haproxy->ro_proxy);
  const bool is_named = haproxy->rw_proxy != kUsualWriteProxy ||
                        std::ranges::count(seen.look.servers, haproxy->rw_proxy, &HaproxyServer::proxy) > 0;
  if (!proxies.empty() || is_named) seen.write_proxies = std::move(proxies);
}

std::string HaproxyFacts::WriteProxyOf(const std::string& site, const HaproxyOptions& haproxy) const {
  const auto seen = seen_.find({site, haproxy.url});
  const bool recognised = seen != seen_.end() && !seen->second.write_proxies.empty();
  return recognised ? *seen->second.write_proxies.begin() : haproxy.rw_proxy;
}

std::vector<HaproxyStatus> HaproxyFacts::Status(const DataSetOptions& options, const Members& members,
                                                const Roles& roles, Instant now) const {
  const Duration held_back = LongestLookDeadline(options);  // evidence waits for the slowest eye of all sites
  std::set<std::pair<std::string, std::string>> shown;  // two URLs may mean the same HAProxy
  std::vector<HaproxyStatus> all;
  for (auto& site : options.sites) {
    for (auto& haproxy : site.haproxies) {
      auto seen = seen_.find({site.name, haproxy.url});
      if (seen == seen_.end() || now - seen->second.end > kHaproxyFresh + held_back) continue;
      if (!shown.insert({site.name, haproxy.name()}).second) continue;
      all.push_back({site.name, haproxy.name(), seen->second.look.answered, {}});
      for (auto& server : seen->second.look.servers) {
        const bool for_writes = server.proxy == haproxy.rw_proxy || seen->second.write_proxies.contains(server.proxy);
        HaproxyStatus::Server status{server, {}, {}, {}, for_writes, server.proxy == haproxy.ro_proxy};
        auto change = seen->second.changes.find({server.proxy, server.server});
        if (change != seen->second.changes.end()) status.changed = change->second.at;
        if (auto member = MemberOf(server, site.name, members); member != members.end()) {
          status.member = LabelOf(members, member->first);
          status.mismatch = MismatchOf(status, *member, site, haproxy, roles);
          if (status.mismatch == true && server.up.IsYes() && AwaitsPromotion(status, *member, site.name, seen->second.look))
            status.mismatch = false;
        }
        all.back().servers.push_back(std::move(status));
      }
    }
  }
  return all;
}
