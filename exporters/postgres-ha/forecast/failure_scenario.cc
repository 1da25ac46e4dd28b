// The preconditions that concern the infrastructure around the members: the store and the routes.
#include "exporters/postgres-ha/forecast/failure_scenario.h"

#include <algorithm>
#include <map>
#include <set>

#include "common/endpoint/host_port.h"
#include "common/endpoint/url.h"
#include "common/verdict/words.h"
#include "exporters/postgres-ha/verdict/diagnosis/promotion.h"
#include "exporters/postgres-ha/verdict/diagnosis/takeover.h"
#include "exporters/postgres-ha/verdict/routes/haproxy_members.h"

namespace {

// keepalived moves a virtual address after three missed advertisements, which is under 4 s by default.
constexpr double kAddressMoveSeconds = 5;
// Raft starts an election after one to two timeouts, and needs another if the vote is split.
constexpr double kTimeoutsPerElection = 3;
// HAProxy's check of a dead machine waits up to one interval for a connection, and the next begins an interval later.
constexpr double kIntervalsPerFailedCheck = 2;

// The name of a part that is no member begins with its kind.
constexpr char kEtcdPart[] = "etcd ";
constexpr char kStorePart[] = "store ";
constexpr char kHaproxyPart[] = "HAProxy ";

std::string HostOfAddress(const std::string& address) {
  const auto parsed = ParseHostPort(address);
  return parsed.ok() ? parsed->host : "";
}

std::string HaproxyHost(const HaproxyOptions& haproxy) {
  return haproxy.socket().empty() ? HostOfUrl(haproxy.url) : "localhost";
}

bool IsIpAddress(const std::string& host) {
  return host.find(':') != std::string::npos || host.find_first_not_of("0123456789.") == std::string::npos;
}

std::set<std::string> StoreAddresses(const SiteOptions& site) {
  std::set<std::string> addresses;
  for (auto& url : site.etcd.endpoints) addresses.insert(HostPortOf(url));
  if (site.store_servers)
    for (auto& server : *site.store_servers) addresses.insert(ToText(server));
  return addresses;
}

std::optional<std::string> SiteOfMemberOn(const ClusterSnapshot& cluster, const std::string& host) {
  const std::string machine = MachineOf(host);
  for (auto& member : cluster.members)
    if (machine != "localhost" && MachineOf(member.address.host) == machine) return member.id.site;
  return std::nullopt;
}

// Returns the site of a store server, an empty string for a third site, or nothing if it is unknown. If one Patroni
// cluster spans several sites, that is the site of the member on the same machine, or else that of the entry which
// names the server, provided that the entries name different servers.
std::optional<std::string> SiteOfStoreServer(const ClusterSnapshot& cluster, const std::string& address) {
  std::vector<const SiteSnapshot*> named_by;
  for (auto& site : cluster.sites)
    if (StoreAddresses(site).contains(address)) named_by.push_back(&site);
  const SiteSnapshot& first = *named_by.at(0);
  if (first.cluster_sites.size() == 1) return first.name;
  if (auto site = SiteOfMemberOn(cluster, HostOfAddress(address))) return site;
  std::set<std::set<std::string>> lists;
  for (auto& site : first.cluster_sites) lists.insert(StoreAddresses(cluster.site(site)));
  if (lists.size() == 1 || lists.contains({})) return std::nullopt;
  return named_by.size() == 1 ? first.name : "";
}

// The votes of the store's servers after a failure.
struct StoreVotes {
  std::optional<int> total;  // Absent if the store has not reported its size.
  int certain = 0;
  int possible = 0;  // Includes the certain ones.

  Tri HasMajority() const {
    if (!total) return {};
    const int needed = *total / 2 + 1;
    return certain >= needed ? Tri(true) : possible < needed ? Tri(false) : Tri();
  }
};

// Whether a store server keeps running. It may be on a failed site if its own site is unknown.
Tri StoreServerSurvives(const Scenario& s, const std::string& part, const std::string& address, Tri healthy) {
  if (s.failed.Has(part)) return false;
  const bool loses_site =
      std::any_of(s.cluster.sites.begin(), s.cluster.sites.end(), [&](auto& site) { return s.failed.Has(site.name); });
  return loses_site && !SiteOfStoreServer(s.cluster, address) ? Both(healthy, Tri()) : healthy;
}

// The exporter resolves no names here, so a host name and an IP address may be the same machine without it knowing.
bool MayShareFailedMachine(const Scenario& s, const std::vector<std::string>& store_addresses) {
  if (!s.failed.whole_machine) return false;
  for (auto& address : store_addresses)
    if (s.LosesMachine(HostOfAddress(address))) return false;
  for (auto& member : s.cluster.members)
    for (auto& address : store_addresses) {
      const std::string host = HostOfAddress(address);
      if (s.failed.Has(member.label) && IsIpAddress(MachineOf(host)) != IsIpAddress(MachineOf(member.address.host)))
        return true;
    }
  return false;
}

// An etcd member that is named like a failed member, or like its host, probably shares that machine under another
// address. A machine that is declared, or that runs another member, is known to be a different one.
bool IsNamedLikeFailedMember(const Scenario& s, const EtcdLook& look) {
  const std::string host = HostOfAddress(look.endpoint);
  if (!s.failed.whole_machine || look.name.empty() || FindMachine(host) || SiteOfMemberOn(s.cluster, host))
    return false;
  return std::ranges::any_of(s.cluster.members, [&](auto& m) {
    return s.failed.Has(m.label) && (look.name == m.id.name || look.name == m.address.host);
  });
}

StoreVotes CountVotes(const Scenario& s) {
  StoreVotes votes;
  std::map<std::string, Tri> voters;  // By identity, because two endpoints may lead to one member.
  std::vector<std::string> addresses;
  const EtcdHealth& etcd = s.site.store;
  for (auto& look : etcd.looks) {
    votes.total = std::max(votes.total, look.voters);
    if (look.learner) continue;
    // An etcd that rejects writes still renews the leader's lease.
    const bool healthy = etcd.stuck ? look.answered : look.healthy.value_or(false);
    Tri& voter = voters.try_emplace(look.member_id.empty() ? look.endpoint : look.member_id, true).first->second;
    voter = Both(voter, StoreServerSurvives(s, kEtcdPart + look.endpoint, look.endpoint, healthy));
    if (IsNamedLikeFailedMember(s, look)) voter = Both(voter, Tri());
    addresses.push_back(look.endpoint);
  }
  for (auto& [address, accepts] : s.site.store_servers_up) {
    votes.total = votes.total.value_or(0) + 1;
    voters[address] = StoreServerSurvives(s, kStorePart + address, address, accepts);
    addresses.push_back(address);
  }
  votes.possible = votes.total.value_or(0);
  for (auto& [identity, survives] : voters) {
    votes.certain += survives.IsYes();
    votes.possible -= survives.IsNo();
  }
  if (MayShareFailedMachine(s, addresses)) --votes.certain;
  return votes;
}

bool HasConfiguredStore(const Scenario& s) { return !s.site.store.all.empty() || !s.site.store_servers_up.empty(); }

// The HAProxies that can serve a route: the one at the route's own address, or else all of them.
std::vector<const HaproxyOptions*> ProxiesOf(const SiteOptions& site, const RouteOptions& route) {
  const std::string machine = MachineOf(route.host);
  std::vector<const HaproxyOptions*> all;
  for (auto& haproxy : site.haproxies) {
    if (machine != "localhost" && MachineOf(HaproxyHost(haproxy)) == machine) return {&haproxy};
    all.push_back(&haproxy);
  }
  return all;
}

bool IsEnabled(const HaproxyStatus& status, const MemberSnapshot& member) {
  return std::any_of(status.servers.begin(), status.servers.end(), [&](auto& server) {
    return server.for_writes && server.member == member.label && !IsDisabled(server);
  });
}

// Whether a HAProxy that survives responds now. Any of those may get the clients, so each must have `leader` enabled.
bool HasWorkingProxy(const Scenario& s, const SiteOptions& site, const RouteOptions& route,
                     const MemberSnapshot& leader) {
  const bool must_switch = route.kind == RouteKind::kReadWrite && leader.id != s.cluster.last_leader;
  bool found = false;
  for (auto* haproxy : ProxiesOf(site, route))
    for (auto& status : s.cluster.haproxies) {
      if (status.name != haproxy->name() || !status.responded || s.LosesHaproxy(status.name)) continue;
      if (must_switch && !IsEnabled(status, leader)) return false;
      found = true;
    }
  return found;
}

bool IsRouteLost(const Scenario& s, const SiteOptions& site, const RouteOptions& route) {
  const auto proxies = ProxiesOf(site, route);
  if (!proxies.empty() &&
      std::all_of(proxies.begin(), proxies.end(), [&](auto* haproxy) { return s.LosesHaproxy(haproxy->name()); }))
    return true;
  if (site.route_hosts && !site.route_hosts->empty())
    return std::ranges::all_of(*site.route_hosts, [&](auto& host) { return s.LosesMachine(host); });
  const bool is_failed_member = std::any_of(s.cluster.members.begin(), s.cluster.members.end(), [&](auto& m) {
    return s.failed.Has(m.label) && m.IsDistinct() && m.address.port == route.port &&
           MachineOf(m.address.host) == MachineOf(route.host);
  });
  return !site.route_hosts && (is_failed_member || s.LosesMachine(route.host));
}

// Whether a declared host of the routes survives. One whose member is down may be switched off already.
bool HasRouteHost(const Scenario& s, const std::vector<std::string>& hosts) {
  return hosts.empty() || std::any_of(hosts.begin(), hosts.end(), [&](auto& host) {
           const bool member_down = std::any_of(s.cluster.members.begin(), s.cluster.members.end(), [&](auto& m) {
             return !m.responds && MachineOf(m.address.host) == MachineOf(host);
           });
           return !s.LosesMachine(host) && !member_down;
         });
}

// Several machines may list the same network for their containers, so an address depends on where it is used.
bool IsOwnAddressOf(const HaproxyOptions& haproxy, const std::string& address) {
  const MachineIndex machines(DeclaredMachines(), MachineOf(HaproxyHost(haproxy)));
  return machines.own() != nullptr && machines.Find(address) == machines.own();
}

// The server sees the sessions through HAProxy come from HAProxy's machine. Returns that address if it is one of the
// failed machine, on which no HAProxy is known.
std::optional<std::string> UnexpectedProxyAddress(const Scenario& s, const SiteOptions& site,
                                                  const RouteOptions& route) {
  const auto fails = [&](auto& haproxy) { return s.LosesHaproxy(haproxy.name()); };
  if (site.haproxies.empty() || std::ranges::any_of(site.haproxies, fails)) return std::nullopt;
  for (auto& session : s.cluster.routes.sessions) {
    if (session.site != site.name || session.kind != route.kind || session.pooled) continue;
    const std::string& address = session.client_address;
    if (std::ranges::any_of(site.haproxies, [&](auto& haproxy) { return IsOwnAddressOf(haproxy, address); })) continue;
    if (!address.empty() && NormalHost(address) != "localhost" && s.LosesMachine(address)) return address;
  }
  return std::nullopt;
}

void CheckRoute(const Scenario& s, const SiteOptions& site, const RouteOptions& route, const MemberList& leaders,
                Checklist& list) {
  const std::string address = ToText({route.host, route.port});
  const std::string verb = route.kind == RouteKind::kReadWrite ? "write" : "read";
  const std::string name = verb + "_route";
  if (IsRouteLost(s, site, route))
    return list.Failed(name, "Clients " + verb + " through " + address + ", which is gone.", kFromConfiguration);
  if (!s.failed.whole_machine) return list.Met(name, address + " is not affected.", kFromConfiguration);
  if (const auto source = UnexpectedProxyAddress(s, site, route))
    return list.Unknown(name, "Sessions through " + address + " come from " + *source + ", so HAProxy may run there.",
                        "List all addresses of that machine in machines.");

  const std::optional<bool> up = s.cluster.routes.services.at(route.kind).Summary(s.cluster.now).up;
  if (up != true && route.kind == RouteKind::kReadWrite)
    return list.Unknown(name, address + " is not known to be up now.", "Check the write port on the status page.");
  const auto unreached =
      std::find_if(leaders.begin(), leaders.end(), [&](auto* m) { return !HasWorkingProxy(s, site, route, *m); });
  if (unreached == leaders.end())
    return list.Met(name, "A working HAProxy remains for " + address + ".", s.cluster.now.at);
  const MemberSnapshot& leader = **unreached;
  if (site.route_hosts && site.haproxies.empty() && HasRouteHost(s, *site.route_hosts))
    return list.Met(name, "A host of " + address + " remains.", kFromConfiguration);
  const bool stays_in_place = MachineOf(route.host) == "localhost" || s.KnowsMachine(route.host);
  if (stays_in_place && !site.route_hosts && leader.id == s.cluster.last_leader)
    return list.Met(name, address + " is on another machine.", kFromConfiguration);
  list.Unknown(
      name, "It is unknown whether " + address + " leads to " + leader.label + " afterwards.",
      site.haproxies.empty()
          ? "Configure haproxy or routes.hosts."
          : "Check that the remaining proxies respond, and that their write proxy (rw_proxy) has that member enabled.");
}

// If the exporter has not seen which member of that site led, it may be any.
bool IsStoppedFormerLeader(const ClusterSnapshot& cluster, const MemberSnapshot& member) {
  if (member.responds || !IsFormerLeadersSite(cluster, cluster.site(member.id.site))) return false;
  return member.writes.last_writable || std::ranges::none_of(cluster.members, [&](auto& other) {
           return other.id.site == member.id.site && other.writes.last_writable;
         });
}

ServicePart PartOfMember(const ClusterSnapshot& cluster, const MemberSnapshot& member) {
  ServicePart part{member.label, MachineOf(member.address.host), member.id.site};
  const bool leads = member.id == cluster.last_leader;
  part.role = leads ? "leader" : IsStoppedFormerLeader(cluster, member) ? "former leader" : "standby";
  if (member.responds)
    part.healthy = member.refusal == nullptr && !member.lags;
  else if (member.Fresh(cluster.now.at) && member.poll.conclusive)
    part.healthy = false;
  const bool has_candidate = std::ranges::any_of(cluster.members, [](auto& m) { return WouldBePromoted(m).IsYes(); });
  if (leads && member.patroni.entry && has_candidate) part.switchover = "patronictl switchover";
  return part;
}

// Clients use the routes of the leader's site, or of the next leader's if that whole site fails. If that site has none,
// they use those of another.
const SiteSnapshot& SiteOfRoutes(const Scenario& s, const MemberSnapshot& leader) {
  const SiteSnapshot& nearest = s.failed.Has(s.site.name) ? s.cluster.site(leader.id.site) : s.site;
  if (!nearest.routes.empty()) return nearest;
  for (auto& site : s.cluster.sites)
    if (!site.routes.empty() && site.SharesClusterWith(nearest.name)) return site;
  return nearest;
}

}  // namespace

bool Scenario::HasPatroni() const {
  return !site.patroni.empty() || (cluster.leader() != nullptr && cluster.leader()->patroni.entry);
}

bool Scenario::LosesHaproxy(const std::string& name) const { return failed.Has(kHaproxyPart + name); }

bool Scenario::LosesMachine(const std::string& host) const {
  return failed.whole_machine && std::any_of(parts.begin(), parts.end(), [&](auto& part) {
           return part.machine == MachineOf(host) && failed.Has(part.name);
         });
}

bool Scenario::KnowsMachine(const std::string& host) const {
  return std::any_of(parts.begin(), parts.end(), [&](auto& part) { return part.machine == MachineOf(host); });
}

std::vector<ServicePart> PartsOf(const ClusterSnapshot& cluster) {
  std::vector<ServicePart> parts;
  std::set<std::string> names;  // Several sites may name the same part.
  auto add = [&](ServicePart part) {
    if (names.insert(part.name).second) parts.push_back(std::move(part));
  };
  auto add_store_server = [&](const std::string& kind, const std::string& address, Tri healthy) {
    add({.name = kind + address,
         .machine = MachineOf(HostOfAddress(address)),
         .site = SiteOfStoreServer(cluster, address).value_or(""),
         .healthy = healthy});
  };
  for (auto& member : cluster.members)
    if (member.IsDistinct()) add(PartOfMember(cluster, member));
  for (auto& site : cluster.sites) {
    for (auto& url : site.etcd.endpoints) {
      const auto look = std::ranges::find(site.own_etcd.looks, HostPortOf(url), &EtcdLook::endpoint);
      add_store_server(kEtcdPart, HostPortOf(url),
                       look == site.own_etcd.looks.end() ? Tri() : Tri(look->healthy == true));
    }
    if (site.store_servers)
      for (auto& server : *site.store_servers)
        add_store_server(kStorePart, ToText(server), site.store_servers_up.at(ToText(server)));
    for (auto& haproxy : site.haproxies) {
      const std::string host = HaproxyHost(haproxy);
      const auto status = std::ranges::find(cluster.haproxies, haproxy.name(), &HaproxyStatus::name);
      add({.name = kHaproxyPart + haproxy.name(),
           .machine = MachineOf(host),
           .site = SiteOfMemberOn(cluster, host).value_or(site.name),
           .healthy = status == cluster.haproxies.end() ? Tri() : Tri(status->responded)});
    }
    // This part marks the scenario in which the whole site fails.
    if (site.cluster_sites.size() > 1) parts.push_back({site.name, "", site.name});
  }
  return parts;
}

Tri StoreKeepsMajority(const Scenario& s) {
  if (s.site.store.quorum == false) return false;
  if (HasConfiguredStore(s)) return CountVotes(s).HasMajority();
  return s.site.store_servers || !s.failed.whole_machine ? Tri(true) : Tri();
}

void CheckStore(const Scenario& s, const StoreLoss& on_loss, Checklist& list) {
  constexpr std::string_view kName = "store_quorum";
  const Tri majority = StoreKeepsMajority(s);
  const std::string store = s.site.store.all.empty() ? "The store" : "etcd";
  const std::string keys =
      s.HasPatroni() || !s.site.store.all.empty() ? "etcd.endpoints or store_servers" : "store_servers";
  if (majority.IsNo())
    return list.Failed(kName, store + " loses its majority" + on_loss.consequence, s.site.store_polled, on_loss.after);
  if (!HasConfiguredStore(s)) {
    if (majority.IsYes()) return list.Met(kName, "The store is not affected.", kFromConfiguration);
    return list.Unknown(kName, "Part of the failover manager's store may be there.",
                        "List its servers in " + keys + ", which may be empty.");
  }
  const StoreVotes votes = CountVotes(s);
  const std::string remedy =
      "List every server of the store in " + keys +
      ", with the same host as the member on its "
      "machine and in the entry of its site. If a machine has several addresses, list them in machines.";
  if (!votes.total)
    return list.Unknown(kName, "etcd has not reported its member list.", "Check etcd.endpoints and etcd.user.");
  const std::string count = std::to_string(std::max(0, votes.certain)) + " of " + std::to_string(*votes.total);
  const bool loses_server = votes.certain < *votes.total;
  if (loses_server && s.HasPatroni())
    list.AssumeInGeneral("Each patroni.yml lets Patroni use every server of the store.");
  if (majority.IsYes())
    return list.Met(kName, "Remaining voting servers of the store: " + count + ".", s.site.store_polled);
  list.Unknown(kName, "Voting servers of the store that are known to remain: only " + count + ".", remedy);
}

double StoreElectionSeconds(const Scenario& s) {
  double timeout_seconds = 0;
  for (auto& name : s.site.cluster_sites) {
    const SiteSnapshot& site = s.cluster.site(name);
    for (auto& address : StoreAddresses(site))
      if (s.failed.Has(kEtcdPart + address) || s.failed.Has(kStorePart + address))
        timeout_seconds = std::max(timeout_seconds, Seconds(site.store_election_timeout));
  }
  return kTimeoutsPerElection * timeout_seconds;
}

double CheckRoutes(const Scenario& s, const MemberList& leaders, Checklist& list) {
  const SiteSnapshot& site = SiteOfRoutes(s, *leaders.at(0));
  const bool must_switch = !site.routes.empty() && leaders.at(0)->id != s.cluster.last_leader;
  if (site.routes.empty())
    list.Assume(leaders.at(0)->id == s.cluster.last_leader
                    ? "Clients use no proxy or address on what fails: routes is not configured."
                    : "Clients find the new leader by themselves: routes is not configured.");
  double seconds = 0;
  for (auto& route : site.routes) {
    CheckRoute(s, site, route, leaders, list);
    if (route.kind == RouteKind::kReadOnly) CheckReaders(s, site, route, leaders, list);
    const bool is_virtual = MachineOf(route.host) != "localhost" && !s.KnowsMachine(route.host);
    const bool loses_proxy =
        std::ranges::any_of(site.haproxies, [&](auto& haproxy) { return s.LosesHaproxy(haproxy.name()); });
    const bool loses_host =
        site.route_hosts && std::ranges::any_of(*site.route_hosts, [&](auto& host) { return s.LosesMachine(host); });
    if (is_virtual && (loses_proxy || loses_host)) seconds = kAddressMoveSeconds;
  }
  if (leaders.at(0)->id != s.cluster.last_leader) CheckWaysToCandidates(s, site, leaders, list);
  return must_switch ? Seconds(site.route_switch_time) : seconds;
}

// The statistics lack the interval of the checks, so it is derived from switch_time, which is inter times rise.
double MarkDownSeconds(const Scenario& s, const MemberSnapshot& successor, Checklist& list) {
  const SiteSnapshot& site = SiteOfRoutes(s, successor);
  double seconds = 0;
  bool is_known = false;
  for (auto& haproxy : s.cluster.haproxies) {
    if (haproxy.site != site.name || s.LosesHaproxy(haproxy.name)) continue;
    for (auto& server : haproxy.servers) {
      if (!server.for_writes || server.member != s.cluster.leader()->label) continue;
      if (!server.fall || server.rise.value_or(0) == 0) continue;
      const double interval_seconds = Seconds(site.route_switch_time) / *server.rise;
      list.Assume("HAProxy checks the leader at least every " + InWords(interval_seconds) +
                  ", as routes.switch_time implies.");
      seconds = std::max(seconds, *server.fall * kIntervalsPerFailedCheck * interval_seconds);
      is_known = true;
    }
  }
  if (!is_known && !site.routes.empty())
    list.Assume("The write port drops the old leader before the failover ends: no HAProxy reports its fall and rise.");
  return seconds;
}
