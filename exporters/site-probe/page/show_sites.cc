#include "common/forecast/without.h"
#include "common/metric_table.h"
#include "common/verdict/condition.h"
#include "common/verdict/present_causes.h"
#include "exporters/site-probe/causes.h"
#include "exporters/site-probe/forecast/forecast.h"
#include "exporters/site-probe/page/page.h"

namespace {

// These are in the order of SiteMode and ResolverRole.
const std::vector<std::string_view> kModes = {"normal",   "failing_over", "takeover", "failback",
                                              "degraded", "split",        "unknown"};
constexpr std::array<std::string_view, 3> kRoles = {"clients", "authoritative", "other"};

const Metric kSiteInfo("site_info", Type::kInfo, "The sites by role: preferred or standby.", "target_site", "role");
const Metric kObserver("site_observer_info", Type::kInfo,
                       "The site in which this exporter runs. From inside, it cannot determine whether outside "
                       "users reach that site.",
                       "target_site");
const Metric kResolver("site_resolver_info", Type::kInfo,
                       "The resolvers by role: clients (they use it), authoritative (holds the record), "
                       "other.",
                       "resolver", "role");
const Metric kMode("site_mode", Type::kStateSet,
                   "The state of the public service: normal, failing_over (clients are sent to a site that is "
                   "down), takeover (a standby site serves), failback (clients are returning), "
                   "degraded (no site serves), split (caches do not explain that clients are sent to different "
                   "sites), unknown.",
                   "mode");
const Metric kFailureShare(
    "site_failure_low_ratio", Type::kGauge,
    "Lower bound of the share of requests that failed in the last five minutes while others were "
    "served. Consecutive failures count once, so an outage adds nothing.",
    "target_site");
const MetricTable<SitesSnapshot> kPublicService(
    {},
    {
        {"site_slow_objective_seconds", Type::kGauge, "Objective: how long a response from the public URL may take.",
         [](const SitesSnapshot& all) { return Seconds(all.timeout); }},
        {"site_failover_overdue_objective_seconds", Type::kGauge,
         "Objective: how late the DNS provider may switch over.",
         [](const SitesSnapshot& all) { return all.objectives.failover_overdue_seconds; }},
        {"site_record_ttl_seconds", Type::kGauge, "How long resolvers may keep the record.",
         [](const SitesSnapshot& all) { return Seconds(all.provider.ttl); }},
        {"site_failbacks_total", Type::kCounter, "Changes of the active site back to a preferred one.",
         [](const SitesSnapshot& all) { return all.failovers.failbacks; }},
    });
const MetricTable<SiteObjectives> kObjectives(
    {}, {
            {"site_down_objective_seconds", Type::kGauge,
             "Objective: how long a site may be down before an alert pages.", &SiteObjectives::down_seconds},
            {"site_certificate_objective_seconds", Type::kGauge,
             "Objective: how long certificates must still be valid, unless a check has its own.",
             &SiteObjectives::certificate_seconds},
        });
const Metric kAddressUp(
    "site_address_up", Type::kGauge,
    "Whether this address serves the public name. Exported for sites with several addresses, and for a failing "
    "foreign address that DNS returns with them.",
    "target_site", "address");

void ExportSite(const SiteSnapshot& site, const SitesSnapshot& snapshot, Samples& out) {
  out.Add(kSiteInfo, {site.name, &site == &snapshot.sites.at(0) ? "preferred" : "standby"}, 1);
  site.service.Show(snapshot.now, {}, out);
  ShowSiteOfHolder(snapshot.all_clients.options(), site.name, site.name, out);
  for (auto& [address, up] : site.address_up) out.Add(kAddressUp, {site.name, address}, up);
  if (site.failure_ratio) out.Add(kFailureShare, {site.name}, *site.failure_ratio);
  ShowCauses("site", site.name, site.causes, out);
  if (site.awaits_promotion) ShowCauses("site", site.name, {*site.awaits_promotion}, out);
  if (site.repeated_outages) ShowCauses("site", site.name, {*site.repeated_outages}, out);
}

const Metric kDnsActive("site_dns_active", Type::kStateSet,
                        "Where the resolver sends clients: a site, mixed (several sites), foreign (an address of "
                        "no site) or none. Absent if unknown.",
                        "record", "resolver", "target_site");
const MetricTable<DnsResult, 2> kDnsResponse(
    {"record", "resolver"},
    {
        {"site_dns_ttl_seconds", Type::kGauge, "The TTL in the resolver's last response.", &DnsResult::ttl_seconds},
        {"site_dns_duration_seconds", Type::kGauge, "How long the last response took.",
         [](const DnsResult& dns) { return Seconds(dns.took); }},
    });
const MetricTable<ResolverSnapshot, 2> kDnsHistory(
    {"record", "resolver"},
    {
        {"site_dns_max_ttl_seconds", Type::kGauge,
         "The longest TTL that the resolver has returned. If it exceeds the TTL of the record, its clients follow a "
         "failover late.",
         [](const ResolverSnapshot& resolver) { return IfPositive(resolver.max_ttl_seconds); }},
        {"site_dns_change_timestamp_seconds", Type::kGauge, "When the resolver's destination last changed.",
         &ResolverSnapshot::changed_unix_seconds},
    });
const Metric kDnsFailures("site_dns_failures_total", Type::kCounter, "Queries that returned no address, by reason.",
                          "record", "resolver", "reason");

void ExportResolver(const ResolverSnapshot& resolver, const SitesSnapshot& snapshot, Samples& out) {
  const std::string& record = snapshot.record;
  const std::string& name = resolver.name;
  out.Add(kResolver, {name, kRoles.at(static_cast<std::size_t>(resolver.role))}, 1);
  for (auto& [reason, count] : resolver.failures) out.Add(kDnsFailures, {record, name, reason}, count);
  kDnsHistory.Add(out, {record, name}, resolver);
  if (resolver.destination.empty()) return;
  std::vector<std::string_view> destinations;
  for (auto& site : snapshot.sites) destinations.push_back(site.name);
  destinations.insert(destinations.end(), {kSeveralSites, kForeignAddress, kNoAddress});
  out.AddState(kDnsActive, {record, name, ""}, destinations, resolver.destination);
  kDnsResponse.Add(out, {record, name}, resolver.last.value());
}

const Metric kFailoverExpected("site_failover_expected_timestamp_seconds", Type::kGauge,
                               "When the DNS provider should have removed the failing site from the record, "
                               "according to its settings. Absent if the site passes the provider's check, has "
                               "been removed, or has not been checked since then.",
                               "target_site");
const Metric kUnexpected("site_failovers_unexpected_total", Type::kCounter,
                         "Changes of the record to this site for which the provider's check gave no reason.",
                         "target_site");
const Metric kFailoverPhase("site_failover_phase_timestamp_seconds", Type::kGauge,
                            "When each phase of the last failover, switchover or failback was reached: first_failure, "
                            "declared, dns_flip, restored (all clients are served).",
                            "phase");
const Metric kPropagation("site_failover_propagation_seconds", Type::kGauge,
                          "Time from the change of the record until the resolver returned the new site.", "resolver");

void ExportFailovers(const SitesSnapshot& snapshot, Samples& out) {
  out.AddState(kMode, {""}, kModes, kModes.at(static_cast<std::size_t>(snapshot.mode)));
  for (auto& [site, count] : snapshot.failovers.unexpected) out.Add(kUnexpected, {site}, count);
  const SiteSnapshot* in_record = snapshot.FindSite(snapshot.record_site);
  if (in_record != nullptr && in_record->failover_deadline && !in_record->failover_deadline->missed.IsUnknown())
    out.Add(kFailoverExpected, {in_record->name}, in_record->failover_deadline->unix_seconds);

  if (!snapshot.failovers.last) return;
  const FailoverPhases& phases = *snapshot.failovers.last;
  if (phases.first_failure) out.Add(kFailoverPhase, {"first_failure"}, *phases.first_failure);
  if (phases.declared) out.Add(kFailoverPhase, {"declared"}, *phases.declared);
  out.Add(kFailoverPhase, {"dns_flip"}, phases.dns_flip);
  if (phases.restored) out.Add(kFailoverPhase, {"restored"}, *phases.restored);
  for (auto& [resolver, followed] : phases.followed) out.Add(kPropagation, {resolver}, followed - phases.dns_flip);
}

const Metric kAnchorUp("site_anchor_up", Type::kGauge,
                       "Whether this anchor responds. If none does, the exporter's own network may be down.", "anchor");
const Metric kIsolated("site_observer_isolated", Type::kGauge,
                       "Whether no anchor responds. The state of the sites is then unknown.");

void ExportAnchors(const AnchorsSnapshot& anchors, Samples& out) {
  for (auto& [name, up] : anchors.up) out.Add(kAnchorUp, {name}, up);
  if (!anchors.isolated.IsUnknown()) out.Add(kIsolated, anchors.isolated.IsYes());
}

const Metric kTunnelUp("site_wireguard_up", Type::kGauge,
                       "Whether the tunnel to the peer is up. Absent if it is idle, which proves nothing.", "peer");
const MetricTable<WireguardPeerState, 1> kTunnel(
    {"peer"},
    {
        {"site_wireguard_received_bytes_total", Type::kCounter, "Bytes received from the peer.",
         &WireguardPeerState::received_bytes},
        {"site_wireguard_sent_bytes_total", Type::kCounter, "Bytes sent to the peer.", &WireguardPeerState::sent_bytes},
        {"site_wireguard_handshake_timestamp_seconds", Type::kGauge,
         "When the last handshake with the peer was. Absent: never.",
         [](const WireguardPeerState& peer) { return IfPositive(peer.handshake_unix_seconds); }},
    });
const Metric kReadable("site_wireguard_source_up", Type::kGauge,
                       "Whether the file with the state of the tunnels can be read, and is fresh.");

void ExportWireguard(const WireguardSnapshot& wireguard, Samples& out) {
  out.Add(kReadable, wireguard.source_up);
  for (auto& peer : wireguard.peers) {
    if (!peer.up.IsUnknown()) out.Add(kTunnelUp, {peer.name}, peer.up.IsYes());
    if (peer.state) kTunnel.Add(out, {peer.name}, *peer.state);
    ShowDowntime(kCheckService, ScopeOfTunnel(peer.name), peer.downtime, {}, out);
    if (peer.repeated_outages) ShowCauses(kCheckService, ScopeOfTunnel(peer.name), {*peer.repeated_outages}, out);
  }
}

void ExportSites(const SitesSnapshot& snapshot, Samples& out) {
  kPublicService.Add(out, {}, snapshot);
  if (!snapshot.observer_site.empty()) out.Add(kObserver, {snapshot.observer_site}, 1);
  // Without a resolver of clients, the service for all clients is not measured.
  if (!snapshot.paths.empty()) {
    std::vector<std::string> names;
    for (auto& site : snapshot.sites) names.push_back(site.name);
    snapshot.all_clients.Show(snapshot.now, names, out);
  }
  ShowForecasts(Forecasts(snapshot), out);
  for (auto& site : snapshot.sites) ExportSite(site, snapshot, out);
  for (auto& path : snapshot.paths) {
    path.service.Show(snapshot.now, {}, out);
    if (path.repeated_outages) ShowCauses("site_path", path.resolver, {*path.repeated_outages}, out);
  }
  const bool is_unknown = snapshot.all_clients_up.IsUnknown();
  if (is_unknown && snapshot.anchors.isolated.IsYes())
    ShowCauses("site", "all", {{&kOwnNetworkFails, "all"}}, out);
  else
    ShowCauses("site", "all", snapshot.PathCauses(is_unknown ? Tri() : Tri(false)), out);
  ShowCauses("site", "all", snapshot.name_server_faults, out);
  for (auto& server : snapshot.resolvers)
    if (server.role == ResolverRole::kAuthoritative && !server.fresh)
      NoteUnobserved({.service = "site", .scope = "all", .who = server.name}, out);
  for (auto& resolver : snapshot.resolvers) ExportResolver(resolver, snapshot, out);
  ExportFailovers(snapshot, out);
}

const Metric kCondition("site_condition", Type::kGauge,
                        "The value of a ticket whose condition holds, or -1 if the exporter finds the subject healthy.",
                        "condition", "anchor");

// The ticket quotes the service "site". Unrelated checks stay out of that, because they are not one alternating fault.
void ExportOtherFaults(const std::vector<Found>& faults, Samples& out) {
  // Each check has series of its own. The limit is for each alert, so that none is hidden behind the faults of another.
  constexpr int kMaxFaultsPerAlert = 20;
  std::map<std::string_view, int> counts;
  for (const Found& found : faults) {
    if (found.fault().alert == kTargetsSkipped.alert)
      ShowCauses("site", "checks", {found}, out);
    else if (++counts[found.fault().alert] <= kMaxFaultsPerAlert)
      ShowCauses(kCheckService, "checks", {found}, out);
  }
}

// The state and the status page keep the whole name of a check, but its `scope` must match the label `check`.
void ExportOutagesOfCheck(const Service& check, const Now& now, Samples& out) {
  ServiceOptions options = check.options();
  const std::string site = options.scope.substr(0, options.scope.find('/'));
  options.scope = ScopeOfCheck(site, LabelOfCheck(site, options.scope.substr(site.size() + 1)));
  if (options.scope == check.options().scope) return check.ShowOutages(now, out);
  Service renamed = check;
  renamed.Configure(std::move(options));
  renamed.ShowOutages(now, out);
}

}  // namespace

void ExportMetrics(const SitesSnapshot& snapshot, Samples& out) {
  kObjectives.Add(out, {}, snapshot.objectives);
  ExportAnchors(snapshot.anchors, out);
  if (snapshot.wireguard) ExportWireguard(*snapshot.wireguard, out);
  if (!snapshot.sites.empty()) ExportSites(snapshot, out);
  ExportOtherFaults(snapshot.other_faults, out);
  ShowConditions(kCondition, {}, snapshot.other_faults, {}, out);
  // A check has no ha_service_up or objective, so that the rules and dashboards on services leave it to its own alerts.
  for (auto& check : snapshot.check_outages)
    if (WasDownLately(check, snapshot.now)) ExportOutagesOfCheck(check, snapshot.now, out);
  // The checks come last, because a limit on the samples drops what is added last.
  for (auto& site : snapshot.sites)
    for (auto& check : site.checks) ExportCheck(site.name, check, out);
  for (auto& check : snapshot.standalone_checks) ExportCheck(kNoSite, check, out);
}
