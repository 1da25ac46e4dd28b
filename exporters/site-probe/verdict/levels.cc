#include <algorithm>

#include "exporters/site-probe/causes.h"
#include "exporters/site-probe/verdict/snapshot.h"

namespace {

bool LacksDependency(const SiteSnapshot& site) {
  return std::ranges::count(site.causes, CauseOf(Reason::kDependencyDown).cause, &Found::cause) > 0;
}

const Cause& FaultOfSite(const SiteSnapshot& site, const SitesSnapshot& snapshot) {
  if (site.up.IsUnknown()) return kStateUnknown;
  // A site that lacks a dependency may only await its promotion, so it does not share the fault of the others.
  const bool all_are_down = snapshot.SitesWith(false).size() == snapshot.sites.size();
  if (all_are_down && std::ranges::none_of(snapshot.sites, LacksDependency)) return kAllSitesDown;
  if (snapshot.ReceivesClients(site)) return kActiveSiteDown;
  return snapshot.FailedOverFrom(site.name) ? kFormerSiteDown : kStandbyNotReady;
}

std::optional<Found> FaultOfOwnCheck(const CheckSnapshot& check) {
  if (check.causes.empty()) return std::nullopt;
  Found why = check.causes.front();
  const Cause* unknown = why.cause == &kOwnNetworkFails ? &kAnchorFails : &kCheckIsUnknown;
  if (check.up.IsUnknown()) why.judged_as = check.pages ? &kStateUnknown : unknown;
  if (check.up.IsNo() && !why.who.empty()) why.detail = "at " + why.who + ", while another address serves";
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
  if (check.up.IsYes()) return site.fails_users ? std::optional(Found{&kProviderCheckMisleads}) : std::nullopt;
  if (site.ProviderAwaitsPromotion()) return std::nullopt;
  return Found{snapshot.IsStandby(site) || site.awaits_promotion ? &kStandbyNotReady : &kProviderCheckFails};
}

// Whether the provider's settings and the TTL leave time for this resolver to return to a site that is up again.
bool IsReturnAwaited(const PathSnapshot& path, const SitesSnapshot& snapshot) {
  const auto resolver = std::ranges::find(snapshot.resolvers, path.resolver, &ResolverSnapshot::name);
  const std::string destination = resolver != snapshot.resolvers.end() ? resolver->destination : "";
  const std::optional<FailoverPhases>& change = snapshot.failovers.last;
  const auto is_within = [&](Duration time, double since) {
    return snapshot.now.unix_seconds <= since + Seconds(time);
  };
  for (const SiteSnapshot& site : snapshot.sites) {
    if (site.name == path.why.who) break;  // The provider prefers this standby to the remaining sites.
    if (!site.up.IsYes() || site.awaits_promotion) continue;
    if (destination == site.name) return true;  // The next polls end the outage.
    if (change && change->to == site.name && is_within(snapshot.provider.ttl, change->dns_flip)) return true;
    const bool provider_may_act = site.up_since_unix_seconds && !site.provider_check().up.IsNo();
    if (provider_may_act && is_within(snapshot.provider.return_time(), *site.up_since_unix_seconds)) return true;
  }
  return false;
}

const Cause* FaultOfTunnel(bool drops_large_packets) { return drops_large_packets ? &kTunnelTooNarrow : &kTunnelDown; }

// A tunnel and the check that tests it have one ticket.
void BlameTunnels(const WireguardOptions& wireguard, SitesSnapshot& snapshot) {
  for (auto& peer : wireguard.peers) {
    CheckSnapshot* check = snapshot.FindCheck(peer.target_site, peer.check);
    if (check != nullptr && check->up.IsNo())
      check->causes = {{FaultOfTunnel(check->last->reason == Reason::kPacketTooLarge)}};
  }
}

// Between two failures, the alerts quote the last one.
void RecallLastFailures(std::vector<CheckSnapshot>& checks) {
  for (auto& check : checks)
    if (check.repeated_outages && check.causes.empty() && check.up.IsYes())
      check.causes = {{.cause = &kCheckFailsOften, .wording = check.last_failure}};
}

// A resolver that has never given this exporter a result may be meant for the one on another site.
std::vector<Found> UnwatchedResolvers(const SitesSnapshot& snapshot) {
  std::vector<Found> faults;
  for (auto& path : snapshot.paths) {
    if (!path.up.IsUnknown()) continue;
    if (path.why.cause == &kResolverRefuses && path.has_responded)
      faults.push_back({&kResolverUnwatched, path.resolver});
    else if (path.service.state() != OutageWatch::State::kUnknown)
      faults.push_back({&kResolverWithoutResult, path.resolver});
  }
  for (auto& resolver : snapshot.resolvers)
    if (resolver.role == ResolverRole::kAuthoritative && resolver.last && !resolver.fresh)
      faults.push_back({&kResolverWithoutResult, resolver.name});
  return faults;
}

// The measurements that keep failing, and that no other fault reports.
std::vector<Found> UnwatchedParts(const SitesOptions& options, const SitesSnapshot& snapshot) {
  std::vector<Found> faults;
  for (auto& site : snapshot.sites) {
    if (!site.unwatched_addresses.empty())
      faults.push_back({.cause = &kAddressUnwatched, .who = site.name, .detail = Joined(site.unwatched_addresses)});
    // A standby may lack its needs anyway.
    const CheckSnapshot& check = site.public_check();
    if (check.up.IsYes() && snapshot.ReceivesClients(site) && !check.last->unreported_needs.empty())
      faults.push_back({.cause = &kNeedUnwatched, .who = site.name, .detail = Joined(check.last->unreported_needs)});
  }
  if (!snapshot.all_clients_up.IsUnknown()) std::ranges::move(UnwatchedResolvers(snapshot), std::back_inserter(faults));
  const std::vector<std::string>& untestable = snapshot.anchors.untestable;
  for (auto& anchor : options.anchors) {
    // Such an anchor is there to show whether this host has IPv6.
    const bool is_for_ipv6 = anchor.ip_version == 6 || IpVersionOf(HostOf(anchor)) == 6;
    const bool is_excused = is_for_ipv6 && untestable.size() < options.anchors.size();
    if (std::ranges::count(untestable, anchor.name) > 0 && !is_excused)
      faults.push_back({&kAnchorUnwatched, anchor.name});
  }
  return faults;
}

std::vector<Found> OtherFaults(const SitesOptions& options, const SitesSnapshot& snapshot) {
  std::vector<Found> faults = UnwatchedParts(options, snapshot);
  const auto add = [&](const Cause* cause, const std::string& who) { faults.push_back({cause, who}); };
  const auto add_any = [&](const std::optional<Found>& found, const std::string& who) {
    if (found) faults.push_back({found->cause, who, found->judged_as, found->wording, found->detail});
  };
  // One more of a check's repeated outages is no further fault, unless it is worse.
  const auto add_of_check = [&](const std::optional<Found>& found, const CheckSnapshot& check, const std::string& who) {
    const std::optional<Found>& repeated = check.repeated_outages;
    if (found && (!repeated || found->fault().level > repeated->fault().level)) add_any(found, who);
  };
  const auto add_check = [&](const CheckSnapshot& check, const std::string& who) {
    if (!IsBuiltInCheck(check.name)) add_of_check(FaultOfOwnCheck(check), check, who);
    const auto is_down = [](auto& dependency) { return !dependency.second; };
    if (check.up.IsYes() && std::ranges::any_of(check.last->dependencies, is_down))
      add_of_check(Found{&kDependencyFails}, check, who);
    const std::optional<double> warning = check.certificate_warning_unix_seconds;
    if (warning && *warning < snapshot.now.unix_seconds) add(&kCertificateOverdue, who);
  };
  for (auto& site : snapshot.sites) {
    add_any(FaultOfProviderCheck(site, snapshot), site.name);
    if (site.up.IsNo()) continue;  // That explains its checks.
    for (auto& check : site.checks) add_check(check, ScopeOfCheck(site.name, check.name));
  }
  for (auto& check : snapshot.standalone_checks) add_check(check, check.name);
  if (snapshot.wireguard) {
    if (!snapshot.wireguard->source_up) add(&kTunnelsUnwatched, "wireguard");
    for (auto& peer : snapshot.wireguard->peers)
      if (peer.up.IsNo()) add(FaultOfTunnel(peer.drops_large_packets), peer.name);
  }
  for (auto& [anchor, up] : snapshot.anchors.up)
    if (!up)
      faults.push_back({.cause = &kAnchorFails, .who = anchor, .condition = TicketCondition{{{"anchor", anchor}}}});
  if (!options.target_files.first_errors.empty()) add(&kTargetsSkipped, "target_files");
  std::ranges::stable_sort(faults, std::greater(), [](const Found& found) { return found.fault().level; });
  return faults;
}

}  // namespace

void AssignLevels(const SitesOptions& options, SitesSnapshot& snapshot) {
  BlameTunnels(options.wireguard, snapshot);
  for (auto& site : snapshot.sites) {
    if (site.ProviderAwaitsPromotion()) snapshot.FindCheck(site.name, kProviderCheck)->causes = {{&kAwaitsPromotion}};
    if (site.up.IsYes()) continue;
    for (Found& found : site.causes) found.judged_as = &FaultOfSite(site, snapshot);
  }
  const bool any_serves = snapshot.all_clients_up.IsYes() || snapshot.AnyPathUp();
  for (auto& path : snapshot.paths) {
    Found& why = path.why;
    if (why.cause == &kSentToStandby && IsReturnAwaited(path, snapshot)) why.cause = &kDnsReturnAwaited;
    if (why.cause != nullptr) why.judged_as = path.up.IsNo() ? &FaultOfPath(*why.cause, any_serves) : &kStateUnknown;
  }
  FindRepeatedOutages(options, snapshot);
  snapshot.other_faults = OtherFaults(options, snapshot);
  for (auto& site : snapshot.sites) RecallLastFailures(site.checks);
  RecallLastFailures(snapshot.standalone_checks);
}
