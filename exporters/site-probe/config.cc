#include "exporters/site-probe/config.h"

#include <algorithm>
#include <set>

#include "absl/strings/str_replace.h"
#include "common/config/server.h"
#include "common/dns/message.h"
#include "common/endpoint/url.h"
#include "common/net/net.h"
#include "common/text/strings.h"
#include "common/text/typed_value.h"
#include "exporters/site-probe/config_checks.h"

using namespace std::chrono_literals;

namespace {

constexpr std::size_t kMaxSites = 16, kMaxResolvers = 64, kMaxAnchors = 16;
constexpr Duration kAnchorInterval = 2s, kAnchorTimeout = 1s;
// The public URL is only slow after its timeout. A user's own check fails then, so it waits as long as clients do.
constexpr Duration kPublicTimeout = 2s, kOwnCheckTimeout = 10s;
// The public URL times outages and failovers. The alerts on a user's own checks wait two minutes anyway.
constexpr Duration kPublicInterval = 5s, kOwnCheckInterval = 15s;

// These label values have a meaning of their own, so no site or resolver may use them.
const std::set<std::string> kReserved = {"all", "mixed", "foreign", "none"};

// Accepts container names as well. A name that ends in a number is taken for a mistyped address.
bool IsHostName(const std::string& text) {
  constexpr char kLetters[] = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ";
  return CheckDnsName(text).ok() && text.find_first_not_of(std::string(kLetters) + "0123456789-_.") == text.npos &&
         text.find_first_of(kLetters, text.rfind('.') + 1) != text.npos;
}

CheckOptions ReadPublic(Fields fields, const CheckDefaults& defaults) {
  const std::string url = fields.Required("url");
  CheckOptions check{kPublicCheck, {}, defaults.public_interval, defaults.public_timeout};
  HttpCheck http = ReadHttpCheck(
      fields, url.empty() ? "" : ReadCheckedUrl(fields, "url", url, "https://example.org/health/ready"), defaults);
  if (!http.host_header.empty())
    fields.Error("headers", "Host cannot be set here: write the public name in url, and the servers under sites");
  http.needs = ReadJsonPaths(fields, "needs");
  check.what = http;
  check.allows_for_distance = !defaults.has_chosen_timeout;
  return check;
}

ProviderPolicy ReadPolicy(Fields fields) {
  return {.interval = fields.Time("interval", 30s, 1s, 1h),
          .failures = fields.Integer("failures", 3, 1, 100),
          .successes = fields.Integer("successes", 3, 1, 100),
          .timeout = fields.Time("timeout", 6s, 100ms, 30s),
          .ttl = fields.Time("ttl", 60s, 0s, 24h)};
}

// DNS providers ignore the certificate and accept a redirect. One that checks the public URL must also accept its
// statuses. The check gets no credentials, because it does not verify the server.
CheckOptions ProviderCheck(Fields& fields, const SitesOptions& all, const SiteOptions& site) {
  HttpCheck check;
  const HttpCheck& clients = std::get<HttpCheck>(all.path.what);
  check.user_agent = clients.user_agent;  // A filter that admits the provider then admits the exporter, too.
  if (fields.Has("provider_url")) {
    check.url = ReadCheckedUrl(fields, "provider_url", fields.String("provider_url"), "https://example.org/health");
  } else {
    check.url = clients.url;
    check.addresses = site.addresses;
    check.headers = clients.headers;
    check.statuses = clients.statuses;
  }
  check.tls.verify = TlsOptions::Verify::kNone;
  check.as_provider = true;
  check.http2 = false;
  check.proxy = clients.proxy;
  return {kProviderCheck, check, all.path.interval, all.policy.timeout};
}

void ReadCheckList(Fields& fields, const CheckDefaults& defaults, std::vector<CheckOptions>& checks) {
  std::set<std::string> names = {kPublicCheck, kProviderCheck};
  for (Fields& item : fields.Maps("checks")) {
    checks.push_back(ReadCheck(item, defaults));
    item.Once(names, "name", checks.back().name, "check");
  }
  if (checks.size() > kMaxChecks) fields.Error("checks", "more than 2000");
}

SiteOptions ReadSite(Fields& fields, const SitesOptions& all, const CheckDefaults& defaults) {
  SiteOptions site;
  site.name = fields.Required("name");
  if (kReserved.count(site.name)) fields.Error("name", "a site cannot be called '" + site.name + "'");
  site.addresses = BareValues(fields.Strings("addresses"));
  if (site.addresses.empty())
    fields.Error("addresses",
                 "needs the address that the public name has while this site serves it, or a name of the site itself");
  for (auto& address : site.addresses) {
    const bool numeric = IsNumeric(address);
    if (!numeric && !IsHostName(address))
      fields.Error("addresses", "neither an address nor a name: '" + address + "' (like 203.0.113.10 or backend)");
    else if (!numeric && address == all.record && all.record != "localhost")
      fields.Warn("addresses",
                  "'" + address + "' is the public name: whenever DNS points elsewhere, this site is not checked");
    else if (numeric && !all.network.Allows(address, address))
      fields.Error("addresses", "the key 'network' forbids " + address);
    if (const std::string other = SiteAt(address, all.Addresses()); !other.empty())
      fields.Error("addresses", address + " belongs to site '" + other + "'");
  }
  site.machines = fields.Strings("machines");
  for (auto& machine : site.machines)
    if (!IsNumeric(machine) && !IsHostName(machine))
      fields.Error("machines", "neither an address nor a name: '" + machine + "' (like 10.0.0.1 or web1)");
  site.has_provider_url = fields.Has("provider_url");
  CheckOptions ready = all.path;
  std::get<HttpCheck>(ready.what).addresses = site.addresses;
  site.checks = {std::move(ready), ProviderCheck(fields, all, site)};
  ReadCheckList(fields, defaults, site.checks);
  // A site's check tests a server of that site. Another host, such as the public name, may be served by another site.
  for (CheckOptions& check : site.checks)
    if (auto* http = std::get_if<HttpCheck>(&check.what)) http->is_home_page = false;
  return site;
}

void ReadSiteList(Fields& fields, SitesOptions& all, const CheckDefaults& defaults) {
  std::set<std::string> names;
  for (Fields& item : fields.Maps("sites")) {
    SiteOptions site = ReadSite(item, all, defaults);
    item.Once(names, "name", site.name, "site");
    all.sites.push_back(std::move(site));
  }
  if (all.sites.empty())
    fields.Error("sites", "nothing to monitor: list the sites and their addresses, or give only a list of checks");
  if (all.sites.size() > kMaxSites) fields.Error("sites", "more than 16");
  if (all.observer_site.empty() || names.count(all.observer_site)) return;
  const std::string known = Join({names.begin(), names.end()}, "', '");
  const std::string text =
      "no site is called '" + all.observer_site + "' (but" + (names.empty() ? "" : " '" + known + "'") + ")";
  // Two names may look alike and differ only in the kind of space.
  fields.Error("observer_site", absl::StrReplaceAll(text, {{"\u00a0", "<no-break space>"}}));
}

void ReadResolvers(Fields& fields, SitesOptions& all) {
  std::set<std::string> names;
  for (Fields& item : fields.Maps("resolvers")) {
    ResolverOptions o;
    o.name = item.Required("name");
    const std::string text = item.Required("address");
    auto address = ParseHostPort(BareValue(text), 53);
    if (address.ok())
      o.server = {address->host, address->port};
    else if (!text.empty())
      item.Error("address", "not an address: '" + text + "' (like 10.0.0.2)");
    if (IsNumeric(o.server.host) && !all.network.Allows(o.server.host, o.server.host))
      item.Error("address", "the key 'network' forbids " + o.server.host);
    o.role = item.Choice("role", ResolverRole::kClients,
                         {{"clients", ResolverRole::kClients},
                          {"authoritative", ResolverRole::kAuthoritative},
                          {"other", ResolverRole::kOther}});
    item.Once(names, "name", o.name, "resolver");
    if (kReserved.count(o.name)) item.Error("name", "a resolver cannot be called '" + o.name + "'");
    all.resolvers.push_back(std::move(o));
  }
  if (all.resolvers.size() > kMaxResolvers) fields.Error("resolvers", "more than 64");
  if (!all.HasResolver(ResolverRole::kClients))
    fields.Warn(
        "", "no client resolver is configured: it will be unknown where DNS sends users and whether they are served");
}

void ReadPublicService(Fields& fields, SitesOptions& all, const CheckDefaults& defaults) {
  if (fields.Has("public"))
    all.path = ReadPublic(fields.Map("public"), defaults);
  else
    fields.Error("", "the key 'public' is missing: the URL that clients request");
  all.record = HostOf(all.path);
  ReadSiteList(fields, all, defaults);
  ReadResolvers(fields, all);
}

void ReadAnchors(Fields& fields, SitesOptions& all, const std::optional<HttpProxy>& proxy) {
  std::set<std::string> names;
  // Any response proves the network, so there is no need to follow a redirect.
  const CheckDefaults defaults{
      .interval = kAnchorInterval, .timeout = kAnchorTimeout, .proxy = proxy, .follows_redirects = false};
  for (Fields& item : fields.Maps("anchors")) {
    all.anchors.push_back(ReadCheck(item, defaults));
    if (item.Has("objectives")) item.Error("objectives", "an anchor has none");
    const auto* http = std::get_if<HttpCheck>(&all.anchors.back().what);
    if (std::get<HttpCheck>(all.path.what).proxy && (http == nullptr || !http->proxy))
      item.Warn("name", "this anchor bypasses the proxy: if the proxy hangs, all sites will be reported as down");
    item.Once(names, "name", all.anchors.back().name, "anchor");
    const std::string host = HostOf(all.anchors.back());
    const char* key = "url";
    for (const char* other : {"dns", "ping", "tcp"})
      if (item.Has(other)) key = other;
    if (const std::string site = SiteAt(host, all.Addresses()); !site.empty())
      item.Error(key, host + " belongs to site '" + site + "': an anchor must respond while that site is down");
  }
  if (all.anchors.empty() && !all.sites.empty())
    fields.Warn("", "no anchor is configured: if the network of this host fails, all sites will be reported as down");
  if (all.anchors.size() > kMaxAnchors) fields.Error("anchors", "more than 16");
}

WireguardOptions ReadWireguard(Fields fields, const SitesOptions& all) {
  WireguardOptions wireguard;
  wireguard.file = fields.String("file");
  std::set<std::string> names;
  for (Fields& item : fields.Maps("peers")) {
    wireguard.peers.push_back(
        {item.Required("name"), item.Required("public_key"), item.String("target_site"), item.String("check")});
    WireguardPeer& peer = wireguard.peers.back();
    item.Once(names, "name", peer.name, "peer");
    if (peer.target_site.empty() && !peer.check.empty()) peer.target_site = kNoSite;
    if (peer.target_site.empty() || all.CheckOf(peer) != nullptr) continue;
    if (peer.target_site == kNoSite)
      item.Error("check",
                 "there is no check '" + peer.check + "' at the top level: for a site's check, set target_site");
    else
      item.Error("check", "no site '" + peer.target_site + "' has a check '" + peer.check + "'");
  }
  if (wireguard.file.empty() && !wireguard.peers.empty()) fields.Error("peers", "the key 'file' is missing");
  return wireguard;
}

std::vector<Cidr> ReadNetworks(Fields& fields, std::string_view key) {
  std::vector<Cidr> networks;
  for (auto& text : fields.Strings(key)) {
    auto network = ParseCidr(BareValue(text));
    if (network)
      networks.push_back(*network);
    else
      fields.Error(key, "not a network: '" + text + "' (like 10.0.0.0/8)");
  }
  return networks;
}

SiteObjectives ReadObjectives(Fields fields) {
  return {.rto_seconds = Seconds(fields.Time("rto", 300s, 1ms, 24h)),
          .down_seconds = Seconds(fields.Time("down", 15s, 0s, 24h)),
          .certificate_seconds = ReadCertificateObjective(fields),
          .failover_overdue_seconds = Seconds(fields.Time("failover_overdue", 30s, 0s, 24h))};
}

}  // namespace

std::string HostOf(const CheckOptions& check) {
  struct Kinds {
    std::string operator()(const HttpCheck& c) const { return HostOfUrl(c.url); }
    std::string operator()(const TcpCheck& c) const { return c.address.host; }
    std::string operator()(const PingCheck& c) const { return c.host; }
    std::string operator()(const DnsCheck& c) const { return c.server.host; }
  };
  return std::visit(Kinds(), check.what);
}

std::string HostResolvedFor(const CheckOptions& check, const NetworkPolicy& network) {
  const auto* http = std::get_if<HttpCheck>(&check.what);
  const bool proxy_resolves = http != nullptr && http->proxy && !network.restricts() && check.ip_version == 0;
  return proxy_resolves ? http->proxy->address.host : HostOf(check);
}

CheckOptions AtAddress(CheckOptions check, const std::string& address) {
  std::get<HttpCheck>(check.what).addresses = {address};
  return check;
}

std::string SiteAt(const std::string& address, const SiteAddresses& sites) {
  for (auto& [site, addresses] : sites)
    for (auto& own : addresses)
      if (own == address || SameAddress(own, address)) return site;
  return "";
}

SiteAddresses SitesOptions::Addresses() const {
  SiteAddresses all;
  for (auto& site : sites) all.emplace_back(site.name, site.addresses);
  return all;
}

Duration SitesOptions::longest_path() const {
  return std::max<Duration>(path.timeout, kResolverTimeout) + path.timeout;
}

bool SitesOptions::HasResolver(ResolverRole role) const {
  return std::any_of(resolvers.begin(), resolvers.end(), [&](auto& resolver) { return resolver.role == role; });
}

const CheckOptions* SitesOptions::CheckOf(const WireguardPeer& peer) const {
  const auto site = std::ranges::find(sites, peer.target_site, &SiteOptions::name);
  if (site == sites.end() && peer.target_site != kNoSite) return nullptr;
  const std::vector<CheckOptions>& candidates = peer.target_site == kNoSite ? checks : site->checks;
  const auto check = std::ranges::find(candidates, peer.check, &CheckOptions::name);
  return check == candidates.end() ? nullptr : &*check;
}

absl::StatusOr<SitesOptions> ReadSites(Fields& fields, const TargetFileState& before) {
  SitesOptions all;
  if (fields.Has("modules"))
    fields.Error("modules", "is a key of blackbox_exporter: write a check for each target, with its `module`");
  Fields times = fields.Map("defaults");
  CheckDefaults defaults;
  defaults.interval = times.Time("interval", kOwnCheckInterval, 1s, 1h);
  defaults.has_chosen_interval = times.Has("interval");
  defaults.public_interval = defaults.has_chosen_interval ? defaults.interval : kPublicInterval;
  defaults.timeout = times.Time("timeout", kOwnCheckTimeout, 50ms, 30s);
  defaults.has_chosen_timeout = times.Has("timeout");
  defaults.public_timeout = defaults.has_chosen_timeout ? defaults.timeout : kPublicTimeout;
  defaults.ip_version = ReadIpVersion(times, 0);
  defaults.proxy = ReadProxy(fields);
  all.observer_site = fields.String("observer_site");
  Fields network = fields.Map("network");
  all.network = {ReadNetworks(network, "allow"), ReadNetworks(network, "deny")};
  all.policy = ReadPolicy(fields.Map("provider"));
  ReadCheckList(fields, defaults, all.checks);
  const bool has_sites = fields.Has("public") || fields.Has("sites") || fields.Has("resolvers");
  if (has_sites || (all.checks.empty() && !fields.Has("target_files"))) ReadPublicService(fields, all, defaults);
  ReadTargetFiles(fields, defaults, before, all);
  ReadAnchors(fields, all, defaults.proxy);
  all.wireguard = ReadWireguard(fields.Map("wireguard"), all);
  all.objectives = ReadObjectives(fields.Map("objectives"));
  auto read = fields.Finish();
  if (!read.ok()) return read;
  return all;
}
