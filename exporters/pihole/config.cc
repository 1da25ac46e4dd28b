#include "exporters/pihole/config.h"
#include "exporters/pihole/answer_types.h"

#include <algorithm>
#include <set>

#include "common/endpoint/cidr.h"
#include "common/config/server.h"
#include "common/endpoint/url.h"
#include "common/log.h"
#include "common/endpoint/host_port.h"
#include "common/text/strings.h"
#include "common/text/typed_value.h"
#include "exporters/pihole/verdict/drift.h"

using namespace std::chrono_literals;

namespace {

constexpr std::string_view kAll = "all";
constexpr std::size_t kMaxPiholes = 64, kMaxRoutes = 16;
// Each query counts in the Pi-hole's statistics, and the exporter that a drop-in replaces sends none.
constexpr Duration kDropInPollInterval = 30s, kDropInProbeInterval = 6min;

// Four numbers that are no address are no name either.
bool IsBadIpv4(const std::string& host) {
  return host.find_first_not_of("0123456789.") == host.npos && std::count(host.begin(), host.end(), '.') == 3 &&
         !ParseIpAddress(host);
}

DnsServer ReadServer(Fields& fields, std::string_view key = "dns") {
  std::string text = fields.Required(key);
  auto address = ParseHostPort(BareValue(text), 53);
  if (address.ok() && IsBadIpv4(address->host))
    return fields.Error(key, "not an address: '" + text + "' (each number must be at most 255)"), DnsServer();
  if (address.ok()) return {address->host, address->port};
  if (!text.empty())
    fields.Error(key, "not an address: '" + text + "' (like 10.0.0.2 or 10.0.0.2:53)");
  return {};
}

std::string ReadApiUrl(Fields& fields) {
  std::string url = fields.Required("url");
  if (!url.empty()) url = ReadUrl(fields, "url", url, "http://10.0.0.2");
  // The exporter appends these paths itself. Any other path is the prefix of a reverse proxy.
  const std::string path = UrlOf(url).path;
  for (const std::string own : {"/admin", "/api", "/admin/api.php"})
    if (path.ends_with(own)) fields.Error("url", "leave out " + own + " at the end of '" + url + "'");
  return url;
}

bool IsPlainWord(const std::string& name) {
  return !name.empty() && AsciiLower(name).find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789-_.") == name.npos;
}

// Each value is a secret, so NAME_file reads it from a file.
void ReadApiHeaders(Fields fields, ApiOptions& api) {
  constexpr std::string_view kFile = "_file";
  for (std::string name : fields.Keys()) {
    const std::string key = name;
    if (name.ends_with(kFile)) name.resize(name.size() - kFile.size());
    const std::string lower = AsciiLower(name);
    const bool is_reserved = lower == "host" || lower == "x-ftl-sid" || lower == "user-agent" || lower.starts_with("content-");
    const Secret value = fields.Secret(name);
    if (!fields.IsLeftEmpty(name)) api.headers.emplace_back(name, value);
    if (!IsPlainWord(name) || is_reserved) fields.Error(key, "cannot be set here");
  }
}

ApiOptions ReadApi(Fields fields) {
  ApiOptions api;
  api.mode = fields.Choice(
      "mode", ApiMode::kAuto,
      {{"auto", ApiMode::kAuto}, {"v6", ApiMode::kV6}, {"v5", ApiMode::kV5}, {"off", ApiMode::kOff}});
  api.url = ReadApiUrl(fields);
  api.password = fields.Secret("password");
  fields.WarnIfEmpty("password", "is empty: is its variable set?");
  api.token = fields.Secret("token");
  api.host_header = fields.String("host_header");
  if (!api.host_header.empty() && !ParseHostPort(api.host_header, 80).ok())
    fields.Error("host_header", "not a host: '" + api.host_header + "' (like pi.hole)");
  if (fields.Has("basic_auth")) {
    Fields auth = fields.Map("basic_auth");
    api.proxy_user = auth.IsLeftEmpty("password") ? ReadUserWithPassword(auth) : auth.Required("user");
    api.proxy_password = auth.Secret("password");
  }
  ReadApiHeaders(fields.Map("headers"), api);
  api.tls = ReadTls(fields.Map("tls"));
  RequireHttps(fields, "url", {api.url}, api.tls);
  api.timeout = fields.Time("timeout", 2s, 50ms, 30s);
  api.allows_for_distance = !fields.Has("timeout");
  api.top_lists = fields.Bool("top_lists", false);
  api.top_clients = fields.Integer("top_clients", kDefaultTopEntries, 1, kMaxTopEntries);
  api.drop_in = fields.Bool("drop_in", false);
  return api;
}

PiholeOptions ReadPihole(Fields& fields) {
  PiholeOptions o;
  o.name = fields.Required("name");
  const bool dns_follows_api = !fields.Has("dns") && fields.Has("api");
  if (!dns_follows_api) o.dns = ReadServer(fields);
  ReadTargetLabels(fields, {"hostname"}, o.labels);
  for (auto& text : fields.Strings("upstreams")) {
    auto address = ParseHostPort(BareValue(text), 53);
    if (address.ok() && ParseIpAddress(address->host)) o.upstreams.push_back({address->host, address->port});
    else fields.Error("upstreams", "not a numeric address: '" + text + "' (like 9.9.9.9 or 10.0.0.2:5335)");
  }
  if (fields.Has("api")) o.api = ReadApi(fields.Map("api"));
  else o.api.mode = ApiMode::kOff;
  if (dns_follows_api) o.dns = {HostOfUrl(o.api.url), 53};
  if (o.name == kAll)
    fields.Error("name", "a Pi-hole cannot be called 'all': that is the scope of all Pi-holes together");
  return o;
}

PiholeOptions LocalDefault() {
  PiholeOptions o;
  o.name = "pihole";
  o.dns = {"127.0.0.1", 53};
  o.api.url = "http://127.0.0.1";
  o.api.timeout = 2s;
  return o;
}

PollIntervals ReadIntervals(Fields fields, bool is_drop_in) {
  PollIntervals i;
  i.dns = fields.Time("dns", is_drop_in ? kDropInPollInterval : 15s, 1s, 1h);
  i.chaos = fields.Time("chaos", is_drop_in ? kDropInProbeInterval : 60s, 0s, 1h);
  i.fast = fields.Time("fast", 15s, 1s, 1h);
  i.slow = fields.Time("slow", 60s, 1s, 24h);
  i.rare = fields.Time("rare", 5min, 1s, 24h);
  i.drift = fields.Time("drift", 5min, 0s, 24h);
  return i;
}

PiholeObjectives ReadObjectives(Fields fields) {
  PiholeObjectives o;
  o.rto_seconds = Seconds(fields.Time("rto", 300s, 1ms, 24h));
  o.gravity_age_seconds = Seconds(fields.Time("gravity_age", 24h * 8, 1min, 24h * 3650));
  o.blocking_off_seconds = Seconds(fields.Time("blocking_off", 15min, 0s, 24h * 365));
  o.drift_seconds = Seconds(fields.Time("drift", 45min, 0s, 24h * 365));
  o.seats_ratio = fields.Number("seats", 0.75, 0, 1);
  return o;
}

// Not all are meant to be alike everywhere: upstreams often are not.
std::vector<std::string> ReadComponents(Fields& fields, bool comments) {
  if (!fields.Has("components")) return {};
  std::vector<std::string> components = fields.Strings("components");
  const std::string known = Join({kDriftComponents.begin(), kDriftComponents.end()}, ", ");
  for (auto& component : components) {
    component = AsciiLower(BareValue(component));
    if (std::count(kDriftComponents.begin(), kDriftComponents.end(), component) == 0)
      fields.Error("components", "unknown component '" + component + "' (known are " + known + ")");
    if (component == "comments" && !comments)
      fields.Error("components", "comments need include_comments: true");
  }
  if (components.empty()) fields.Error("components", "is empty; to compare nothing, set intervals.drift: 0s");
  return components;
}

void ReadDrift(Fields fields, PiholesOptions& all) {
  DriftOptions& drift = all.drift;
  drift.reference = fields.String("reference", all.piholes.empty() ? "" : all.piholes[0].name);
  drift.max_domain_rules = fields.Integer("max_domain_rules", 2000, 0, 1'000'000);
  drift.include_comments = fields.Bool("include_comments", false);
  drift.components = ReadComponents(fields, drift.include_comments);
  bool known = std::any_of(all.piholes.begin(), all.piholes.end(),
                           [&](auto& pihole) { return pihole.name == drift.reference; });
  if (!known && fields.Has("reference"))
    fields.Error("reference", "no Pi-hole is called '" + drift.reference + "'");
}

void ReadList(Fields& fields, PiholesOptions& all) {
  std::set<std::string> names;
  for (Fields& item : fields.Maps("piholes")) {
    all.piholes.push_back(ReadPihole(item));
    item.Once(names, "name", all.piholes.back().name, "Pi-hole");
    const DnsServer& dns = all.piholes.back().dns;
    for (std::size_t i = 0; i + 1 < all.piholes.size(); ++i)
      if (!dns.host.empty() && all.piholes[i].dns == dns)
        Log(Level::kWarn, "two Pi-holes have the same DNS server, so they always fail together",
            {{"pihole", all.piholes[i].name}, {"and", all.piholes.back().name}});
  }
  if (fields.LeftOut("piholes")) all.piholes.push_back(LocalDefault());
  if (all.piholes.empty()) fields.Error("piholes", "needs at least one Pi-hole");
  if (all.piholes.size() > kMaxPiholes) fields.Error("piholes", "more than 64");
}

void ReadRoutes(Fields fields, PiholesOptions& all) {
  for (const std::string& name : fields.Keys()) {
    PiholeOptions& route = all.routes.emplace_back();
    route.name = name;
    route.dns = ReadServer(fields, name);
    route.api.mode = ApiMode::kOff;
    if (!IsPlainWord(name) || name == kAll)
      fields.Error(name, "the name of a route needs letters, digits, '-', '_' or '.', and cannot be 'all'");
    for (auto& pihole : all.piholes) {
      if (pihole.name == name) fields.Error(name, "a Pi-hole has the same name");
      if (pihole.dns == route.dns) fields.Error(name, "this is the address of " + pihole.name + ": give each Pi-hole its own");
    }
  }
  if (all.routes.size() > kMaxRoutes) fields.Error("", "more than 16");
}

}  // namespace

bool DriftOptions::Compares(std::string_view component) const {
  return components.empty() ||
         std::count(components.begin(), components.end(), component) > 0;
}

absl::StatusOr<PiholesOptions> ReadPiholes(Fields& fields) {
  PiholesOptions all;
  ReadList(fields, all);
  ReadRoutes(fields.Map("routes"), all);
  all.routers = BareValues(fields.Strings("routers"));
  for (auto& router : all.routers)
    if (!ParseIpAddress(router)) fields.Error("routers", "not a numeric address: '" + router + "' (like 10.0.0.1)");
  const bool is_drop_in = std::ranges::all_of(all.piholes, [](auto& pihole) { return pihole.api.drop_in; });
  all.intervals = ReadIntervals(fields.Map("intervals"), is_drop_in);
  all.probes = ReadProbes(fields, all.intervals.dns);
  for (ProbeOptions& probe : all.probes)
    if (is_drop_in && &probe != ProbeOfSpotChecks(all.probes)) probe.interval = std::max(probe.interval, kDropInProbeInterval);
  ReadDrift(fields.Map("drift"), all);
  all.objectives = ReadObjectives(fields.Map("objectives"));
  auto read = fields.Finish();
  if (!read.ok()) return read;
  return all;
}
