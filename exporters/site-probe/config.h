#pragma once
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "absl/status/statusor.h"
#include "common/config/config.h"
#include "common/config/target_labels.h"
#include "common/dns/server.h"
#include "common/endpoint/host_port.h"
#include "common/endpoint/http_proxy.h"
#include "common/endpoint/tls_options.h"
#include "exporters/site-probe/network.h"

// The configuration: the public name, the sites that can serve it with their checks, the resolvers that send clients to
// a site, and the anchors that reveal a failure of the exporter's own network.

// A value in a JSON response, by its path (RFC 6901): "/status=healthy". With `any`, it only has to exist.
struct JsonExpectation {
  std::string path, value;
  bool any = false;
  bool operator==(const JsonExpectation&) const = default;
};

struct HttpCheck {
  std::string url;
  std::vector<std::string> addresses;  // Addresses or names to connect to. Empty for the host of the URL.
  TlsOptions tls;
  Secret authorization;              // The Authorization header.
  std::vector<int> statuses;         // The accepted statuses. Empty for 200 to 299.
  bool as_provider = false;          // Also accepts 200 to 399, as DNS providers do.
  int max_redirects = 0;             // Followed on the same host and port, and never from https to http.
  bool follows_related = false;      // Also follows to other ports, and to or from www, without its credentials.
  bool follows_other_hosts = false;  // Likewise to any host.
  bool is_home_page = false;         // Likewise, because its URL has no path and no key limits the redirects.
  bool handshake_only = false;       // Completes the TLS handshake and sends no request.
  bool keeps_connection = false;     // Reuses the connection if the server allows it.
  std::string text;                  // The response must contain this.
  std::vector<JsonExpectation> json;
  // Paths in a JSON response that each get their own series, such as /database. See IsHealthy().
  std::vector<std::string> dependencies;
  std::vector<std::string> needs;    // Such paths for what the site cannot serve without. They get no series.
  std::string forbidden_text;        // The response must not contain this, unless it is empty.
  std::vector<std::string> headers;  // Additional request headers: "X-Monitor: yes".
  std::string user_agent;            // Empty for the default.
  std::string user;                  // For basic authentication. Empty for none.
  Secret password;
  std::string host_header;         // Selects a virtual host. Empty for the host of the URL.
  bool http2 = true;               // Offered in the TLS handshake, as browsers do.
  std::optional<HttpProxy> proxy;  // Absent for a direct connection.
  void ForgetSecrets() {
    authorization = {};
    password = {};
    headers.clear();
    user.clear();
  }
  bool operator==(const HttpCheck&) const = default;
};

// An exchange that proves a real server behind the port. A proxy accepts connections even without one.
enum class Greeting { kNone, kPostgres, kRedis, kTls };

// One step of a line-based protocol, such as SMTP.
struct DialogueStep {
  enum class Action { kExpect, kSend, kStartTls };
  Action action;
  std::string text = {};  // The line to send, or how the expected one begins.
  bool operator==(const DialogueStep&) const = default;
};

// Firewalls commonly refuse the sixth connection to this port within 30 s, and each further attempt renews the ban.
inline constexpr int kSshPort = 22;

struct TcpCheck {
  HostPort address;
  Greeting greeting = Greeting::kNone;
  TlsOptions tls;  // For Greeting::kTls and for STARTTLS.
  std::vector<DialogueStep> dialogue = {};
  bool operator==(const TcpCheck&) const = default;
};

struct PingCheck {
  std::string host;
  int bytes = 8;                    // The payload size. A packet above the default must not be fragmented.
  int ttl = 0;                      // The most hops to the host, or 0 for the system's default.
  std::string source_address = {};  // An address of this host, which selects the uplink. Empty for any.
  int counted_echoes = 1;           // How many echoes measure the loss, if there is time for them. CheckEye sets it.
  bool operator==(const PingCheck&) const = default;
};

struct DnsCheck {
  DnsServer server;
  std::string query;  // A name that must resolve.
  bool operator==(const DnsCheck&) const = default;
};

struct CheckOptions {
  std::string name;  // The label `check`.
  std::variant<HttpCheck, TcpCheck, PingCheck, DnsCheck> what;
  Duration interval{}, timeout{};
  int ip_version = 0;  // 4 or 6, or 0 for both.
  TargetLabels labels = {};
  bool pages = false;
  bool adapts_interval = false;      // The user has chosen none. See CheckSchedule.
  bool allows_for_distance = false;  // The user has chosen no timeout. See common/net/distance.h.
  std::string module = {};           // The module of blackbox_exporter that it stands for in /probe. Empty for any.
  std::optional<double> certificate_objective_seconds = {};  // It overrides that of SiteObjectives.
  bool operator==(const CheckOptions&) const = default;
};

std::string HostOf(const CheckOptions& check);
// The host whose addresses decide which server a check reaches. That is its proxy, if the proxy resolves the name.
std::string HostResolvedFor(const CheckOptions& check, const NetworkPolicy& network);
// Returns a copy of an HTTP check that connects to this address or name only.
CheckOptions AtAddress(CheckOptions check, const std::string& address);

// Every site has two built-in checks. The public one requests the public URL at the site's own address and decides
// whether the site is up. The provider check imitates the DNS provider's health check.
inline constexpr char kPublicCheck[] = "public", kProviderCheck[] = "provider";
inline bool IsBuiltInCheck(std::string_view name) { return name == kPublicCheck || name == kProviderCheck; }

// The label `target_site` of the checks that belong to no site.
inline constexpr char kNoSite[] = "none";

struct SiteOptions {
  std::string name;                    // The label `target_site`, and the scope.
  std::vector<std::string> addresses;  // The public name's addresses at this site, or names that resolve to them.
  std::vector<CheckOptions> checks;    // The first two are the public check and the provider check.
  std::vector<std::string> machines;   // The hosts without which the site cannot serve. Only forecasts use them.
  bool has_provider_url = false;       // The DNS provider checks another URL than the public one.
};

// The role of a resolver determines what its responses mean.
enum class ResolverRole {
  kClients,        // Clients use it, so its response is where they go.
  kAuthoritative,  // It holds the record, so it changes first.
  kOther,
};

// How long operating systems wait for a resolver.
inline constexpr Duration kResolverTimeout = std::chrono::seconds(5);

struct ResolverOptions {
  std::string name;  // The label `resolver`, and the scope of the service site_path.
  DnsServer server;
  ResolverRole role = ResolverRole::kClients;
};

// The DNS provider's settings for removing a site from the record.
struct ProviderPolicy {
  Duration interval{};              // Between two of its checks.
  int failures = 0, successes = 0;  // The consecutive results after which it acts.
  Duration timeout{};               // For one check.
  Duration ttl{};                   // The TTL of the record.
  // The longest time from the first failure until the provider acts.
  Duration detection_time() const { return failures * interval + timeout; }
  // The longest time from the recovery of a site until the clients are sent there.
  Duration return_time() const { return successes * interval + timeout + ttl; }
  bool operator==(const ProviderPolicy&) const = default;
};

// A tunnel whose state a timer writes to a file. See eyes/host_eyes.h.
struct WireguardPeer {
  std::string name, public_key;
  // A check that goes through the tunnel and so detects a failure first. Empty for none. The site may be kNoSite.
  std::string target_site, check;
  bool operator==(const WireguardPeer&) const = default;
};
struct WireguardOptions {
  std::string file;  // Empty if WireGuard is not monitored.
  std::vector<WireguardPeer> peers;
  bool operator==(const WireguardOptions&) const = default;
};

// The limits of healthy operation. They are exported, so that alert rules need no numbers of their own.
struct SiteObjectives {
  double rto_seconds = 0;
  double down_seconds = 0;              // How long a site may be down before an alert pages.
  double certificate_seconds = 0;       // How long a certificate must still be valid.
  double failover_overdue_seconds = 0;  // How late the DNS provider's failover may be.
};

// Each site's name and the addresses that the public name has there.
using SiteAddresses = std::vector<std::pair<std::string, std::vector<std::string>>>;

// Returns the site that has this address or name, or an empty string.
std::string SiteAt(const std::string& address, const SiteAddresses& sites);

struct TargetFileState {
  std::map<std::string, std::string> texts;         // The last text that could be parsed, by path.
  std::map<std::string, std::string> first_errors;  // Of the files that were skipped wholly or in part, by path.
  std::vector<std::string> notes;  // On labels that would change the meaning of a target in Prometheus.
};

struct SitesOptions {
  std::string observer_site;         // The site in which the exporter runs. Empty if it runs elsewhere.
  std::string record;                // The public name.
  CheckOptions path;                 // The request for the public URL, without addresses.
  std::vector<SiteOptions> sites;    // The first is the preferred site.
  std::vector<CheckOptions> checks;  // Checks of no site. With these, the public URL and the sites are optional.
  std::vector<ResolverOptions> resolvers;
  std::vector<CheckOptions> anchors;  // Reference targets outside. One response proves the exporter's network.
  ProviderPolicy policy;
  WireguardOptions wireguard;
  NetworkPolicy network;
  SiteObjectives objectives;
  TargetFileState target_files;

  SiteAddresses Addresses() const;
  Duration longest_path() const;  // The longest time that a DNS query and the following request may take.
  bool HasResolver(ResolverRole role) const;
  const CheckOptions* CheckOf(const WireguardPeer& peer) const;  // Null if the tunnel has none.
};

// Reads the whole file and reports errors as Fields::Finish() does. `before` is from the running configuration.
absl::StatusOr<SitesOptions> ReadSites(Fields& fields, const TargetFileState& before = {});
