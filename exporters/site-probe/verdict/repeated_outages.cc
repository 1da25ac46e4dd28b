#include "exporters/site-probe/causes.h"
#include "exporters/site-probe/verdict/snapshot.h"

namespace {

// Whether most failures of `part` may be those of `whole`. That must hold before either has a fault, because the two
// do not reach the limit at the same moment.
bool FailsWith(const Downtime& part, const Downtime& whole) {
  if (part.outages == 0) return whole.frequency != Frequency::kRare;
  return 2 * whole.outages > part.outages && 2 * whole.ratio.value_or(0) > part.ratio.value_or(0);
}

bool IsPage(const std::optional<Found>& fault) { return fault && fault->fault().level > FaultLevel::kDefect; }

std::optional<Found> RepeatedOutagesOfCheck(const CheckSnapshot& check, const Cause* often) {
  std::optional<Found> fault = FaultOf(check.downtime, {&kCheckFailsOften, check.fails_partly ? nullptr : often});
  if (fault && check.is_ping) fault->wording = "loses packets";
  if (fault && !check.is_ping && !check.last_failure.empty()) fault->detail += "; " + check.last_failure;
  return fault;
}

std::optional<Found> RepeatedOutagesOfOwnCheck(const CheckSnapshot& check) {
  return RepeatedOutagesOfCheck(check, check.pages ? &kPagingCheckOftenFails : nullptr);
}

std::optional<Found> RepeatedOutagesAtSite(const CheckSnapshot& check, const SiteSnapshot& site,
                                           const SitesSnapshot& snapshot) {
  if (!IsBuiltInCheck(check.name)) return RepeatedOutagesOfOwnCheck(check);
  if (check.name == kProviderCheck) {
    if (snapshot.sites.size() == 1) return std::nullopt;  // No provider has to act.
    return RepeatedOutagesOfCheck(check, snapshot.IsStandby(site) ? &kStandbyOftenNotReady : nullptr);
  }
  if (site.addresses.size() == 1) return std::nullopt;
  std::optional<Found> fault = RepeatedOutagesOfCheck(check, &kSiteOftenFails);
  if (fault) fault->wording = "the address " + check.failing_part + " fails again and again";
  return fault;
}

void FindAtSite(const SitesSnapshot& snapshot, SiteSnapshot& site) {
  const Downtime downtime = site.service.RecentDowntime(snapshot.now);
  const Cause* often = snapshot.ReceivesClients(site) ? &kActiveSiteOftenFails : &kSiteOftenFails;
  site.repeated_outages = FaultOf(downtime, {&kSiteFailsOften, often});
  const bool site_pages = IsPage(site.repeated_outages);
  if (!site_pages && FailsWith(downtime, snapshot.all_clients.RecentDowntime(snapshot.now)))
    site.repeated_outages.reset();

  if (site.up.IsNo()) return;  // That explains its checks.
  for (CheckSnapshot& check : site.checks) {
    const std::optional<Found> fault = RepeatedOutagesAtSite(check, site, snapshot);
    const bool is_explained = FailsWith(check.downtime, downtime) && (site_pages || !IsPage(fault));
    if (!is_explained) check.repeated_outages = fault;
  }
}

// A tunnel and the check that tests it have one ticket.
void FindAtTunnel(const WireguardPeer& options, WireguardSnapshot::Peer& peer, SitesSnapshot& snapshot) {
  if (CheckSnapshot* check = snapshot.FindCheck(options.target_site, options.check)) {
    peer.downtime = check->downtime;
    if (!check->repeated_outages || check->fails_partly || IsPage(check->repeated_outages)) return;
    check->repeated_outages.reset();
  }
  peer.repeated_outages = FaultOf(peer.downtime, {&kTunnelOftenDown});
}

}  // namespace

void FindRepeatedOutages(const SitesOptions& options, SitesSnapshot& snapshot) {
  for (SiteSnapshot& site : snapshot.sites) FindAtSite(snapshot, site);
  for (CheckSnapshot& check : snapshot.standalone_checks) check.repeated_outages = RepeatedOutagesOfOwnCheck(check);

  // A failure of a path from which clients cannot fall back is also one of all clients, and pages as that.
  const Downtime of_all_clients = snapshot.all_clients.RecentDowntime(snapshot.now);
  for (PathSnapshot& path : snapshot.paths) {
    const Downtime downtime = path.service.RecentDowntime(snapshot.now);
    if (!FailsWith(downtime, of_all_clients)) path.repeated_outages = FaultOf(downtime, {&kResolverFailsOften});
  }
  for (std::size_t i = 0; snapshot.wireguard && i < snapshot.wireguard->peers.size(); ++i)
    FindAtTunnel(options.wireguard.peers.at(i), snapshot.wireguard->peers.at(i), snapshot);
}
