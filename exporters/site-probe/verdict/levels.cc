#include "exporters/site-probe/verdict/levels.h"

#include <algorithm>

#include "exporters/site-probe/causes.h"

namespace {

// Without a known active site, clients are assumed to use the preferred one.
bool ReceivesClients(const SiteSnapshot& site, const SitesSnapshot& snapshot) {
  if (!snapshot.active_site().empty()) return site.name == snapshot.active_site();
  return snapshot.several_sites_in_dns || &site == &snapshot.sites.front();
}

const Cause& FaultOfSite(const SiteSnapshot& site, const SitesSnapshot& snapshot) {
  if (site.up.IsUnknown()) return kStateUnknown;
  if (snapshot.SitesWith(false).size() == snapshot.sites.size()) return kAllSitesDown;
  if (ReceivesClients(site, snapshot)) return kActiveSiteDown;
  return snapshot.FailedOverFrom(site.name) ? kFormerSiteDown : kStandbyNotReady;
}

std::optional<Found> FaultOfOwnCheck(const CheckSnapshot& check) {
  if (check.causes.empty()) return check.fails_often() ? std::optional(Found{&kCheckFailsOften}) : std::nullopt;
  Found why = check.causes.front();
  if (check.up.IsUnknown()) why.judged_as = check.pages ? &kStateUnknown : &kCheckIsUnknown;
  if (check.up.IsNo() && check.pages) why.judged_as = &kPagingCheckFails;
  return why;
}

std::optional<Found> FaultOfProviderCheck(const SiteSnapshot& site, const SitesSnapshot& snapshot) {
  if (snapshot.sites.size() == 1) return std::nullopt;  // No provider has to act.
  const CheckSnapshot& check = site.provider_check();
  if (!site.up.IsYes()) {
    const bool is_overdue =
        site.name == snapshot.record_site && site.failover_deadline && site.failover_deadline->missed.IsYes();
    if (!is_overdue || snapshot.SitesWith(true).empty()) return std::nullopt;
    return Found{&kFailoverIsOverdue};
  }
  if (check.up.IsUnknown()) return FaultOfOwnCheck(check);
  if (check.up.IsYes()) return std::nullopt;
  const bool is_standby = !snapshot.active_site().empty() && site.name != snapshot.active_site();
  return Found{is_standby ? &kStandbyNotReady : &kProviderCheckFails};
}

// A tunnel and the check that tests it have one ticket.
void BlameTunnels(const WireguardOptions& wireguard, SiteSnapshot& site) {
  for (auto& peer : wireguard.peers)
    for (auto& check : site.checks)
      if (site.name == peer.target_site && check.name == peer.check && check.up.IsNo()) check.causes = {{&kTunnelDown}};
}

std::vector<Found> OtherFaults(const SitesOptions& options, const SitesSnapshot& snapshot) {
  std::vector<Found> faults;
  const auto add = [&](const Cause* cause, const std::string& who) { faults.push_back({cause, who}); };
  const auto add_any = [&](const std::optional<Found>& found, const std::string& who) {
    if (found) faults.push_back({found->cause, who, found->judged_as, found->wording});
  };
  const auto add_check = [&](const CheckSnapshot& check, const std::string& who) {
    if (!IsBuiltInCheck(check.name)) add_any(FaultOfOwnCheck(check), who);
    const auto is_down = [](auto& dependency) { return !dependency.second; };
    if (check.up.IsYes() && std::ranges::any_of(check.last->dependencies, is_down)) add(&kDependencyFails, who);
    const std::optional<double> warning = check.certificate_warning_unix_seconds;
    if (warning && *warning < snapshot.now.unix_seconds) add(&kCertificateOverdue, who);
  };
  for (auto& site : snapshot.sites) {
    add_any(FaultOfProviderCheck(site, snapshot), site.name);
    if (site.up.IsNo()) continue;  // That explains its checks.
    for (auto& check : site.checks) add_check(check, site.name + "/" + check.name);
  }
  for (auto& check : snapshot.standalone_checks) add_check(check, check.name);
  if (snapshot.wireguard) {
    if (!snapshot.wireguard->source_up) add(&kTunnelsUnwatched, "wireguard");
    for (auto& peer : snapshot.wireguard->peers)
      if (peer.up.IsNo()) add(&kTunnelDown, peer.name);
  }
  for (auto& [anchor, up] : snapshot.anchors.up)
    if (!up) add(&kAnchorFails, anchor);
  if (!options.target_files.first_errors.empty()) add(&kTargetsSkipped, "target_files");
  std::ranges::stable_sort(faults, std::greater(), [](const Found& found) { return found.fault().level; });
  return faults;
}

}  // namespace

void AssignLevels(const SitesOptions& options, SitesSnapshot& snapshot) {
  for (auto& site : snapshot.sites) {
    BlameTunnels(options.wireguard, site);
    if (site.up.IsYes()) continue;
    for (Found& found : site.causes) found.judged_as = &FaultOfSite(site, snapshot);
  }
  const bool any_serves = std::ranges::any_of(snapshot.paths, [](auto& path) { return path.up.IsYes(); });
  for (auto& path : snapshot.paths)
    if (path.cause != nullptr) path.judged_as = path.up.IsNo() ? &FaultOfPath(*path.cause, any_serves) : &kStateUnknown;
  snapshot.other_faults = OtherFaults(options, snapshot);
}
