#pragma once
#include <algorithm>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "common/verdict/cause.h"
#include "common/verdict/service.h"
#include "common/verdict/tri.h"
#include "exporters/site-probe/config.h"
#include "exporters/site-probe/evidence.h"

// The verdict at one moment, as plain values. Metrics, the status page and forecasts are rendered from this alone.

using FailureCounts = std::map<std::string_view, double>;  // By the name of the reason.

struct CheckSnapshot {
  std::string name;
  Tri up;
  std::optional<CheckResult> last;  // The last attempt, at any age. Absent if the exporter's own network spoiled it.
  bool fresh = false;               // Whether `last` is recent enough to describe the present.
  std::optional<Instant> polled;    // When `last` ended.
  double failure_ratio = 0;         // See FailureWindow.
  std::optional<PeerCertificate> certificate;  // See RecentCertificates for both.
  std::optional<double> certificate_warning_unix_seconds;
  std::optional<double> passed_unix_seconds;
  FailureCounts failures;
  std::vector<Found> causes = {};    // Why it fails, is unknown, or needs attention. `who` is an address or empty.
  std::string dependency_host = {};  // The checked host. Empty for a ping and for the built-in checks.
  bool pages = false;
  bool is_ping = false;
  Downtime downtime = {};
  // For the public check, `downtime` is that of this address. For any other, it may be that of the dependencies and
  // further addresses, if only those fail repeatedly.
  std::string failing_part = {};
  bool fails_partly = false;
  std::string last_failure = {};  // In words. Empty if this process has seen none.
  std::optional<Found> repeated_outages = {};
};

// The label `service` of checks, tunnels and anchors.
inline constexpr char kCheckService[] = "site_check";
// The label `scope` of the series on recent failures.
inline std::string ScopeOfCheck(const std::string& site, const std::string& check) { return site + "/" + check; }
inline std::string ScopeOfTunnel(const std::string& peer) { return "tunnel to " + peer; }

// When the DNS provider should remove a failing site from the record, according to its own settings.
struct FailoverDeadline {
  double unix_seconds = 0;
  // Whether the site still failed after the deadline. Unknown if the deadline has passed and no recent check covers it.
  Tri missed;
};

struct SiteSnapshot {
  std::string name;
  std::vector<std::string> addresses, machines;  // These three are from SiteOptions.
  bool has_provider_url = false;
  Service service;
  Tri up = {};
  std::vector<Found> causes = {};          // Why the site is not known to be up, or does not serve every request.
  std::vector<CheckSnapshot> checks = {};  // In the order of SiteOptions::checks.
  // The site's addresses if it has several, and the foreign addresses that fail.
  std::vector<std::pair<std::string, bool>> address_up = {};
  std::optional<double> failure_ratio = {};          // Of the public check, while the site is monitored.
  std::optional<double> declared_unix_seconds = {};  // When its last outage had lasted long enough to count.
  std::optional<FailoverDeadline> failover_deadline = {};
  std::optional<Found> repeated_outages = {};
  std::optional<double> up_since_unix_seconds = {};  // See SiteTracker.
  // The note on a standby that is up, and lacks only what its promotion will provide. See StandbyNeeds.
  std::optional<Found> awaits_promotion = {};
  bool fails_users = false;  // DNS leads users to such a standby.
  // It has failed the provider's check for lack of a promotion so recently that DNS need not lead there yet.
  bool is_held_out_of_dns = false;
  std::vector<std::string> unwatched_addresses = {};  // See AddressTracker.

  const CheckSnapshot& public_check() const { return checks[0]; }
  const CheckSnapshot& provider_check() const { return checks[1]; }
  // Whether the provider checks a URL such as /health/ready, which fails until the promotion.
  bool ProviderAwaitsPromotion() const;
};

struct ResolverSnapshot {
  std::string name;
  std::string host;
  ResolverRole role = ResolverRole::kClients;
  std::string destination;        // Empty if it is unknown.
  std::optional<DnsResult> last;  // Present whenever the destination is known.
  bool fresh = false;             // Whether `last` is recent enough to describe the present.
  std::optional<Instant> polled;  // When `last` arrived.
  std::optional<double> changed_unix_seconds;
  uint32_t max_ttl_seconds = 0;
  FailureCounts failures;
};

// The clients of one resolver.
struct PathSnapshot {
  std::string resolver;
  Service service;
  Tri up;
  // Of the last request that did not pass. `who` is the standby to which it was sent, if that awaited its promotion.
  Found why = {nullptr};
  std::optional<Found> repeated_outages = {};
  bool has_responded = false;  // The resolver has given this exporter a conclusive response, also before a restart.
};

// The timeline of the last change of the record, in Unix seconds. A phase that was not observed is absent.
struct FailoverPhases {
  std::string from, to;
  double dns_flip = 0;                          // The record changed, or else the first resolver followed it.
  std::optional<double> first_failure = {};     // The site `from` began to fail.
  std::optional<double> declared = {};          // That failure had lasted long enough to count.
  std::optional<double> restored = {};          // The outage ended for all clients. Absent if there was none.
  std::map<std::string, double> followed = {};  // When each resolver began to return the new site.
  bool has_returned = false;                    // The site `from` has been up since the change.
};

struct FailoverSnapshot {
  std::optional<FailoverPhases> last;
  double failbacks = 0;
  std::map<std::string, double> unexpected;  // Changes that the provider check does not explain, by the new site.
};

struct AnchorsSnapshot {
  std::map<std::string, bool> up;
  std::vector<std::string> untestable;  // The exporter could not send its last request to these.
  Tri isolated;                         // Whether all anchors are unreachable. Unknown if none is configured.
};

struct WireguardSnapshot {
  struct Peer {
    std::string name;
    Tri up;
    std::optional<WireguardPeerState> state;
    bool drops_large_packets = false;
    Downtime downtime = {};
    std::optional<Found> repeated_outages = {};
  };
  bool source_up = false;
  std::vector<Peer> peers;
};

// The state of the public service as a whole. The help text of site_mode defines the values.
enum class SiteMode { kNormal, kFailingOver, kTakeover, kFailback, kDegraded, kSplit, kUnknown };

struct SitesSnapshot {
  Now now;
  Service all_clients;  // Its holder is the active site.
  Tri all_clients_up = {};
  SiteMode mode = SiteMode::kUnknown;
  std::vector<SiteSnapshot> sites = {};  // In the order of preference.
  std::vector<CheckSnapshot> standalone_checks = {};
  std::vector<Service> check_outages = {};  // Of the user's own checks that have had one.
  std::vector<ResolverSnapshot> resolvers = {};
  std::vector<PathSnapshot> paths = {};        // Empty if no resolver of clients is configured.
  std::string record_site = {};                // The site to which the record points. Empty if that is unknown.
  bool several_sites_in_dns = false;           // A resolver sends its clients to several sites at once.
  std::vector<Found> name_server_faults = {};  // See NameServers for both.
  std::vector<std::string> lagging_name_servers = {};
  FailoverSnapshot failovers = {};
  AnchorsSnapshot anchors = {};
  std::optional<WireguardSnapshot> wireguard = {};
  std::vector<Found> other_faults = {};  // Beside the causes of the sites, paths and name servers. The worst is first.

  // From the configuration.
  std::string record = {}, observer_site = {};
  SiteObjectives objectives = {};
  ProviderPolicy provider = {};
  Duration timeout = {};
  std::vector<std::string> target_file_messages = {};

  const std::string& active_site() const { return all_clients.holder(); }
  const SiteSnapshot* FindSite(const std::string& name) const;
  // `site` may be kNoSite. Null if there is no such check.
  CheckSnapshot* FindCheck(const std::string& site, const std::string& name);
  // Whether the last change of the record followed a failure of this site that has not ended.
  bool FailedOverFrom(const std::string& site) const {
    const std::optional<FailoverPhases>& last = failovers.last;
    return last && last->first_failure && last->from == site && !last->has_returned;
  }
  // Without a known active site, clients are assumed to use the preferred one.
  bool ReceivesClients(const SiteSnapshot& site) const;
  bool IsStandby(const SiteSnapshot& site) const { return !active_site().empty() && site.name != active_site(); }
  bool AnyPathUp() const { return std::ranges::any_of(paths, &Tri::IsYes, &PathSnapshot::up); }
  // The names of the sites that are up, down or unknown.
  std::vector<std::string> SitesWith(Tri up) const;
  // The causes of the client paths that are down or unknown.
  std::vector<Found> PathCauses(Tri up) const;
  // The repeated outages of everything, each with its name for the status page.
  std::vector<Found> RepeatedOutages() const;
};

// Gives the causes of the sites and paths the level that follows from their role, and fills in `other_faults`.
void AssignLevels(const SitesOptions& options, SitesSnapshot& snapshot);
// A step of that: finds the sites, resolvers, checks and tunnels whose outages keep recurring. One incident is reported
// once, by the outermost of them that it affects.
void FindRepeatedOutages(const SitesOptions& options, SitesSnapshot& snapshot);
