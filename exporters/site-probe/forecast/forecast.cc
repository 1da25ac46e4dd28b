// Predicts the impact of losing a site, or one of its machines. Each forecast is a list of verified preconditions.
#include <algorithm>

#include "common/forecast/without.h"
#include "common/verdict/words.h"
#include "exporters/site-probe/causes.h"
#include "exporters/site-probe/forecast/forecast.h"

namespace {

constexpr char kSeeStatusPage[] = "Fix the cause that the status page shows, so that the exporter can verify it.";

std::string AddressPart(const std::string& address) { return "address " + address; }
std::string ServerPart(const std::string& machine) { return "server " + machine; }
std::string HostPart(const std::string& host) { return "host " + MachineOf(host); }

// The host that a site's own check tests, by name and by address. The public name leads to whichever site is active.
std::vector<std::string> HostsTestedBy(const CheckSnapshot& check, const SitesSnapshot& snapshot) {
  if (check.dependency_host.empty() || check.dependency_host == snapshot.record) return {};
  if (!check.last || check.last->wire.address.empty()) return {check.dependency_host};
  return {check.dependency_host, check.last->wire.address};
}

// A resolver, or a host that another site checks, is lost with the site that the top-level key `machines` gives it.
void AddDeclaredHosts(const SitesSnapshot& snapshot, std::vector<ServicePart>& parts) {
  const auto add = [&](const std::string& host, const std::string& user_site) {
    const std::optional<DeclaredMachine> machine = FindMachine(host);
    if (!machine || machine->site == user_site || snapshot.FindSite(machine->site) == nullptr) return;
    if (std::ranges::count(parts, machine->name, &ServicePart::machine) == 0)
      parts.push_back({HostPart(host), machine->name, machine->site});
  };
  for (auto& resolver : snapshot.resolvers)
    if (resolver.role != ResolverRole::kOther) add(resolver.host, "");
  for (auto& site : snapshot.sites)
    for (auto& check : site.checks)
      for (auto& host : HostsTestedBy(check, snapshot)) add(host, site.name);
}

std::vector<ServicePart> PartsOf(const SitesSnapshot& snapshot) {
  std::vector<ServicePart> parts;
  for (auto& site : snapshot.sites) {
    const bool one_address = site.addresses.size() == 1;
    const bool is_active = site.name == snapshot.active_site() || site.name == snapshot.record_site;
    const auto add = [&](const std::string& name, const std::string& machine) {
      parts.push_back({name, machine, site.name, is_active ? "active site" : "standby site", site.up, is_active});
    };
    add(site.name, one_address ? MachineOf(site.addresses.at(0)) : "");
    for (auto& address : site.addresses)
      if (!one_address) add(AddressPart(address), MachineOf(address));
    for (auto& machine : site.machines) add(ServerPart(machine), MachineOf(machine));
  }
  AddDeclaredHosts(snapshot, parts);
  return parts;
}

// How long clients may keep using an old address.
double CachedSeconds(const SitesSnapshot& snapshot) {
  double seconds = Seconds(snapshot.provider.ttl);
  for (auto& resolver : snapshot.resolvers) {
    if (resolver.role == ResolverRole::kClients) seconds = std::max<double>(seconds, resolver.max_ttl_seconds);
    // The resolvers may not have fetched a raised TTL yet, or may hide it from their clients.
    if (resolver.role == ResolverRole::kAuthoritative && resolver.last)
      seconds = std::max<double>(seconds, resolver.last->ttl_seconds.value_or(0));
  }
  return seconds;
}

double TimeoutsSeconds(const SitesSnapshot& snapshot) {
  return Seconds(snapshot.provider.detection_time()) + CachedSeconds(snapshot);
}

// The start of the site's outage at the time of the change. DNS lags, so one that had just ended counts, too.
std::optional<double> DownSince(const std::string& name, const FailoverFact& change, const SitesSnapshot& snapshot) {
  const SiteSnapshot* site = snapshot.FindSite(name);
  if (site == nullptr) return std::nullopt;
  const std::optional<Outage>& open = site->service.open_outage();
  if (open && snapshot.now.Unix(open->Start()) <= change.unix_seconds) return snapshot.now.Unix(open->Start());
  std::optional<double> since;
  for (const OutageFact& outage : site->service.outages()) {
    const bool was_recent = change.unix_seconds <= outage.end_unix_seconds + TimeoutsSeconds(snapshot);
    if (outage.start_unix_seconds <= change.unix_seconds && was_recent) since = outage.start_unix_seconds;
  }
  return since;
}

// If the other site was down before the provider could act, the outage lasted until a repair, whatever DNS did.
bool LackedStandby(const FailoverFact& change, const SitesSnapshot& snapshot) {
  const std::optional<double> failed = DownSince(change.from, change, snapshot);
  const std::optional<double> standby_failed = DownSince(change.to, change, snapshot);
  return standby_failed && (!failed || *standby_failed <= *failed + Seconds(snapshot.provider.detection_time()));
}

// Whether the change shows how the provider reacts to a failure. No health check causes a move from a healthy site.
bool TestedProvider(const FailoverFact& change, const SitesSnapshot& snapshot) {
  return change.kind == "failover" && DownSince(change.from, change, snapshot) && !LackedStandby(change, snapshot);
}

// Fills in the checklist for one failure.
class SiteChecklist {
 public:
  SiteChecklist(const SitesSnapshot& snapshot, const FailedSet& gone, Checklist& list)
      : snapshot_(snapshot), gone_(gone), list_(list) {}

  void Fill() {
    if (!CheckClientsServed()) return;
    CheckRoutingKnown();
    if (std::ranges::count(snapshot_.resolvers, ResolverRole::kAuthoritative, &ResolverSnapshot::role) < 2)
      list_.Assume(
          "All authoritative name servers work and follow the record: fewer than two are listed under resolvers.");
    CheckNameServers(ResolverRole::kAuthoritative, "authoritative name server");
    CheckNameServers(ResolverRole::kClients, "resolver of clients");
    std::vector<const SiteSnapshot*> lost_in_use;
    for (auto& site : snapshot_.sites)
      if (IsAffected(site) && MayHaveClients(site)) lost_in_use.push_back(&site);
    if (lost_in_use.empty()) {
      list_.Met("not_in_use", "DNS sends no client to the affected site.", OldestDnsPoll());
      CheckActiveSite();
      return list_.ExpectNoFailover("No impact: clients are served by " + snapshot_.active_site() + ".");
    }
    for (const SiteSnapshot* site : lost_in_use) CheckProviderWouldAct(*site);
    // Losing one address of several is no loss of the site, so the standby does not matter then.
    if (std::none_of(lost_in_use.begin(), lost_in_use.end(), [&](auto* site) { return IsLost(*site); })) return;
    CheckNameServersFollow();
    const std::vector<std::string> standbys = CheckStandbys();
    list_.AssumeInGeneral(
        "The standby can carry the load, and the DNS provider is still set up as at the last failover.");
    list_.Met(kQuickReboot, "A site that returns before DNS changes only shortens the outage.", kFromConfiguration);
    list_.ExpectFailover("DNS fails over to " + Joined(standbys) + " automatically.", TimeoutsSeconds(snapshot_));
  }

 private:
  bool IsLost(const SiteSnapshot& site) const {
    return gone_.Has(site.name) || std::any_of(site.machines.begin(), site.machines.end(),
                                               [&](auto& machine) { return gone_.Has(ServerPart(machine)); });
  }

  bool IsAffected(const SiteSnapshot& site) const {
    return IsLost(site) || std::any_of(site.addresses.begin(), site.addresses.end(),
                                       [&](auto& address) { return gone_.Has(AddressPart(address)); });
  }

  bool IsHostLost(const std::string& host) const {
    if (gone_.Has(HostPart(host))) return true;
    const auto is_host = [&](auto& other) { return MachineOf(other) == MachineOf(host); };
    return std::ranges::any_of(snapshot_.sites, [&](auto& site) {
      const auto address = std::ranges::find_if(site.addresses, is_host);
      const auto machine = std::ranges::find_if(site.machines, is_host);
      return (address != site.addresses.end() && (gone_.Has(site.name) || gone_.Has(AddressPart(*address)))) ||
             (machine != site.machines.end() && gone_.Has(ServerPart(*machine)));
    });
  }

  // Whether clients go to the site now, may still have its address cached, or may be sent back to it at any moment.
  bool MayHaveClients(const SiteSnapshot& site) const {
    if (site.name == snapshot_.active_site() || site.name == snapshot_.record_site) return true;
    for (auto& resolver : snapshot_.resolvers) {
      if (resolver.role == ResolverRole::kOther) continue;
      if (resolver.destination == site.name || resolver.destination == kSeveralSites) return true;
    }
    if (site.up.IsNo()) return false;
    const std::optional<FailoverPhases>& last = snapshot_.failovers.last;
    const bool maybe_cached =
        last && last->from == site.name && snapshot_.now.unix_seconds - last->dns_flip < CachedSeconds(snapshot_);
    const SiteSnapshot* active = snapshot_.FindSite(snapshot_.active_site());
    const bool failback_due = active != nullptr && &site < active;  // The sites are in the order of preference.
    return maybe_cached || failback_due;
  }

  std::optional<Instant> OldestDnsPoll() const {
    std::optional<Instant> oldest;
    for (auto& resolver : snapshot_.resolvers)
      if (resolver.role == ResolverRole::kClients && !resolver.destination.empty())
        oldest = std::min(oldest.value_or(Instant::max()), resolver.polled.value());
    return oldest;
  }

  // Says which resolver or name server has an unknown destination, if any.
  std::optional<std::string> UnwatchedResolver() const {
    for (auto& path : snapshot_.paths)
      if (path.up.IsUnknown()) return "It is unknown where resolver " + path.resolver + " sends clients.";
    const auto is_name_server = [](auto& server) { return server.role == ResolverRole::kAuthoritative; };
    const bool any_responds = std::ranges::any_of(
        snapshot_.resolvers, [&](auto& server) { return is_name_server(server) && !server.destination.empty(); });
    for (auto& server : snapshot_.resolvers) {
      if (!is_name_server(server) || !server.destination.empty()) continue;
      // Resolvers avoid a name server that does not respond, as long as another one does.
      const bool is_down =
          server.fresh && Classify(OutcomeOf(server.last.value().reason), {.reached = true}) == Result::kFail;
      if (!is_down || !any_responds) return "It is unknown where name server " + server.name + " sends clients.";
    }
    return std::nullopt;
  }

  bool CheckClientsServed() {
    constexpr char kName[] = "clients_served";
    if (snapshot_.paths.empty())
      list_.Unknown(kName, "It is unknown where DNS sends clients.", "List their resolvers under the key resolvers.");
    else if (snapshot_.all_clients_up.IsUnknown())
      list_.Unknown(kName, "It is unknown whether clients are served now.", kSeeStatusPage);
    else if (snapshot_.all_clients_up.IsNo())
      list_.Failed(kName, "Some clients are not served even now.", OldestDnsPoll());
    else if (const auto unwatched = UnwatchedResolver())
      list_.Unknown(kName, *unwatched, kSeeStatusPage);
    else
      list_.Met(kName, "Clients are served now.", OldestDnsPoll());
    return !snapshot_.paths.empty() && snapshot_.all_clients_up.IsYes();
  }

  void CheckRoutingKnown() {
    constexpr char kName[] = "routing";
    if (const auto unwatched = UnwatchedResolver()) return list_.Unknown(kName, *unwatched, kSeeStatusPage);
    for (auto& resolver : snapshot_.resolvers)
      if (resolver.role == ResolverRole::kClients && resolver.destination == kForeignAddress)
        return list_.Unknown(kName, "Resolver " + resolver.name + " leads to an address that belongs to no site.",
                             "Add that address to the key addresses of the site that it stands for.");
    if (snapshot_.active_site().empty() && !snapshot_.several_sites_in_dns)
      return list_.Unknown(kName, "The resolvers disagree about the active site.", "Wait until their caches expire.");
    list_.Met(kName, "The destination of every working resolver is known.", OldestDnsPoll());
  }

  // A name server may run on a machine of a site, and is then lost with it.
  void CheckNameServers(ResolverRole role, const std::string& kind) {
    const ResolverSnapshot* lost = nullptr;
    const ResolverSnapshot* remaining = nullptr;
    for (auto& resolver : snapshot_.resolvers) {
      if (resolver.role != role) continue;
      if (IsHostLost(resolver.host))
        lost = &resolver;
      else if (snapshot_.FindSite(resolver.destination) != nullptr || resolver.destination == kSeveralSites)
        remaining = &resolver;
    }
    if (lost == nullptr) return;
    if (remaining != nullptr)
      list_.Met("name_servers", "The " + kind + " " + remaining->name + " remains.", remaining->polled);
    else
      list_.Failed("name_servers", "No working " + kind + " remains without " + lost->name + ".", lost->polled);
  }

  // A standby is dispensable only while the active site shows no sign of needing it.
  void CheckActiveSite() {
    const SiteSnapshot* active = snapshot_.FindSite(snapshot_.active_site());
    if (active == nullptr) return;  // CheckRoutingKnown() has reported that.
    CheckDependencies(*active);
    AssumeIndependence(*active);
    const CheckSnapshot& check = active->public_check();
    if (active->up.IsNo() || check.up.IsNo())
      list_.Unknown("active_serves", "The last request to " + active->name + " failed.", "Wait until that site is up.");
    else if (!active->up.IsYes() || !check.up.IsYes())
      list_.Unknown("active_serves", "It is unknown whether site " + active->name + " serves users.", kSeeStatusPage);
    else
      list_.Met("active_serves", "No request to " + active->name + " is failing.", check.polled);
  }

  // Only an observed failover proves that the provider's health check is enabled and changes the record.
  void CheckProviderWouldAct(const SiteSnapshot& site) {
    constexpr char kName[] = "automatic_failover";
    if (!IsLost(site) || snapshot_.several_sites_in_dns)
      return list_.Unknown(kName, "DNS returns several addresses, and may keep returning the one that is off.",
                           "Remove that address from the record, and from the key addresses if its site has others.");
    if (!gone_.Has(site.name) && site.has_provider_url)
      return list_.Unknown(kName, "The provider's check of " + site.name + " may still pass without this machine.",
                           "If this machine serves provider_url, see the forecast for its site. Otherwise let the "
                           "DNS provider check the public URL, and remove provider_url.");
    const bool may_serve_from_record = !site.up.IsNo() && site.name == snapshot_.record_site;
    if (may_serve_from_record && site.provider_check().up.IsNo())
      return list_.Unknown(kName, "Site " + site.name + " fails the provider's check, and is still in DNS.",
                           "Set provider_url to the URL that the DNS provider checks.");

    const std::string drill = "Measure a failover from " + site.name + " with sentinelctl drill.";
    auto& changes = snapshot_.all_clients.failovers();
    const auto last = std::find_if(changes.rbegin(), changes.rend(), [&](auto& change) {
      return change.from == site.name && TestedProvider(change, snapshot_);
    });
    if (last == changes.rend())
      return list_.Unknown(kName, "No automatic DNS failover from " + site.name + " has been observed.", drill);
    if (last->outage_seconds > TimeoutsSeconds(snapshot_) + snapshot_.objectives.failover_overdue_seconds)
      return list_.Unknown(kName,
                           "The last failover took " + InWords(*last->outage_seconds) +
                               ", more than the provider's settings explain. It may have been manual.",
                           "Correct the key provider. " + drill);
    if (may_serve_from_record && site.provider_check().up.IsUnknown()) return ReportProviderCheckUnknown(kName, site);
    list_.Met(kName, "DNS failed over from " + site.name + " " + AgoText(last->unix_seconds, snapshot_.now) + ".",
              std::nullopt);
  }

  void CheckNameServersFollow() {
    constexpr char kName[] = "name_servers_follow";
    for (auto& fault : snapshot_.name_server_faults)
      if (fault.cause != &kNameServerFails)  // Resolvers avoid a server that does not respond.
        return list_.Unknown(kName, "Name server " + fault.who + " " + std::string(fault.is()) + ".",
                             std::string(fault.cause->do_now));
    if (!snapshot_.lagging_name_servers.empty())
      list_.Unknown(kName,
                    "A change of the record did not reach " + Joined(snapshot_.lagging_name_servers) + " in time.",
                    "Repair the zone transfers, then measure a failover with sentinelctl drill.");
  }

  // A site's own checks show what it needs. A ping does not, because it usually tests the tunnel to the other site.
  void CheckDependencies(const SiteSnapshot& site) {
    for (auto& check : site.checks) {
      const std::vector<std::string> hosts = HostsTestedBy(check, snapshot_);
      // A name without a recent address may stand for any host.
      const bool is_name = !hosts.empty() && !ParseIpAddress(hosts.at(0)) && !FindMachine(hosts.at(0));
      const bool may_be_any = is_name && !check.up.IsYes() && (hosts.size() == 1 || !check.fresh);
      if (!may_be_any && std::ranges::none_of(hosts, [&](auto& host) { return IsHostLost(host); })) continue;
      return list_.Unknown(
          "dependencies",
          "Site " + site.name + " may need " + check.dependency_host + ", which its check " + check.name + " tests.",
          "If it does, add that host to its key machines. Otherwise move the check to the top-level key checks.");
    }
  }

  // The public URL of an idle site may pass without the database or backend that users will need.
  void CheckOwnChecksPass(const SiteSnapshot& site) {
    if (site.awaits_promotion)
      return list_.Unknown(
          "dependencies",
          "Site " + site.name + " " + site.awaits_promotion->wording + ", and serves users only after its promotion.",
          "Switch over to that site first.");
    for (auto& check : site.checks) {
      if (!check.dependency_host.empty() && check.up.IsUnknown())
        return list_.Unknown("dependencies", "The check " + check.name + " of site " + site.name + " has no result.",
                             kSeeStatusPage);
      if (check.fresh && !check.last.value().unreported_needs.empty())
        return list_.Unknown("dependencies",
                             "Site " + site.name + " does not report " + Joined(check.last->unreported_needs) + ".",
                             std::string(kNeedUnwatched.do_now));
      const auto is_down = [](auto& dependency) { return !dependency.second; };
      const bool lacks_dependency = check.fresh && std::ranges::any_of(check.last.value().dependencies, is_down);
      const bool fails = !check.dependency_host.empty() && check.up.IsNo();
      if (!fails && !lacks_dependency) continue;
      return list_.Unknown("dependencies", "The check " + check.name + " of site " + site.name + " reports a failure.",
                           "Repair that. If users do not need it, move the check to the top-level key checks.");
    }
  }

  void AssumeIndependence(const SiteSnapshot& site) {
    list_.Assume("Site " + site.name +
                 " needs no host beyond its addresses, its machines and those that its checks test.");
  }

  // The provider may choose any site that passes its check, so each of those must serve users. Returns their names.
  std::vector<std::string> CheckStandbys() {
    std::vector<std::string> candidates;
    const SiteSnapshot* rejected = nullptr;  // A site that would serve users, but that the provider would not choose.
    for (auto& site : snapshot_.sites) {
      if (IsLost(site)) continue;
      const Tri accepted = site.ProviderAwaitsPromotion() ? Tri() : site.provider_check().up;
      if (accepted.IsNo() && site.up.IsYes()) rejected = &site;
      if (accepted.IsNo() || (accepted.IsUnknown() && site.up.IsNo())) continue;
      candidates.push_back(site.name);
      CheckStandby(site);
      CheckDependencies(site);
      CheckOwnChecksPass(site);
      AssumeIndependence(site);
      list_.ExpectSuccessor(site.name);
    }
    if (candidates.empty() && rejected != nullptr)
      list_.Failed("provider_accepts",
                   "Site " + rejected->name + " fails the DNS provider's check, so DNS would not fail over to it.",
                   rejected->provider_check().polled, After::kByHand);
    else if (candidates.empty())
      list_.Failed("standby_serves", "No other site is up.", std::nullopt);
    return candidates;
  }

  void CheckStandby(const SiteSnapshot& site) {
    const std::string name = "Site " + site.name;
    const CheckSnapshot& check = site.public_check();
    if (site.up.IsNo())
      list_.Failed("standby_serves", name + " is down, but passes the DNS provider's check.", check.polled);
    else if (site.up.IsUnknown() || !check.up.IsYes())
      list_.Unknown("standby_serves", "It is unknown whether site " + site.name + " serves users.", kSeeStatusPage);
    else if (!site.unwatched_addresses.empty())
      list_.Unknown("standby_serves", "It is unknown whether " + Joined(site.unwatched_addresses) + " serves users.",
                    kSeeStatusPage);
    else if (site.causes.empty() && site.repeated_outages)
      list_.Unknown("standby_serves", name + " fails repeatedly.", kSeeStatusPage);
    else if (!site.causes.empty())
      list_.Unknown("standby_serves", name + " is degraded: " + std::string(site.causes.at(0).is()) + ".",
                    kSeeStatusPage);
    else
      list_.Met("standby_serves", name + " serves " + snapshot_.record + ".", check.polled);

    if (site.ProviderAwaitsPromotion()) return;  // CheckOwnChecksPass() reports that.
    if (site.provider_check().up.IsYes())
      list_.Met("provider_accepts", name + " passes the DNS provider's check.", site.provider_check().polled);
    else
      ReportProviderCheckUnknown("provider_accepts", site);
  }

  void ReportProviderCheckUnknown(const char* precondition, const SiteSnapshot& site) {
    list_.Unknown(precondition, "It is unknown whether site " + site.name + " passes the DNS provider's check.",
                  "Let the exporter request the URL under provider_url.");
  }

  const SitesSnapshot& snapshot_;
  const FailedSet& gone_;
  Checklist& list_;
};

// Whether one of a site's own checks gets a response from the machine, at another address than a public one.
bool RespondsInternally(const std::string& machine, const SitesSnapshot& snapshot) {
  for (auto& site : snapshot.sites) {
    for (auto& check : site.checks) {
      const bool responds = check.fresh && check.last && (check.last->passed() || check.last->responded());
      if (IsBuiltInCheck(check.name) || !responds) continue;
      const std::string& address = check.last->wire.address.empty() ? check.dependency_host : check.last->wire.address;
      const bool is_there = MachineOf(address) == machine || MachineOf(check.dependency_host) == machine;
      if (is_there && std::ranges::count(site.addresses, address) == 0) return true;
    }
  }
  return false;
}

}  // namespace

std::vector<Forecast> Forecasts(const SitesSnapshot& snapshot) {
  std::vector<Forecast> forecasts = ForecastEach(
      snapshot.all_clients, PartsOf(snapshot), snapshot.now.at,
      [&](const FailedSet& gone, Checklist& list) { SiteChecklist(snapshot, gone, list).Fill(); },
      [&](const FailoverFact& change) { return !LackedStandby(change, snapshot); });
  // /service needs this to tell a broken link from failed servers behind a working one.
  for (Forecast& forecast : forecasts)
    if (forecast.by == "machine" && RespondsInternally(forecast.gone, snapshot)) forecast.healthy = true;
  return forecasts;
}
