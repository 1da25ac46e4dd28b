#include "exporters/site-probe/config_checks.h"

#include <algorithm>
#include <set>

#include "common/config/server.h"
#include "common/dns/message.h"
#include "common/endpoint/url.h"
#include "common/http/client.h"
#include "common/net/net.h"
#include "common/text/redact.h"
#include "common/text/strings.h"
#include "common/text/typed_value.h"

using namespace std::chrono_literals;

namespace {

constexpr int kMaxRedirects = 5;
constexpr std::size_t kMaxDialogueSteps = 20;

// The health path of a well-known server, and the values that its response must contain.
struct Preset {
  std::string_view name, path;
  std::vector<std::string> json;  // In the format of the key `json`.
};
const std::vector<Preset> kPresets = {
    {"alertmanager", "/-/ready", {}},
    {"grafana", "/api/health", {"/database=ok"}},  // It also returns 503 when its database fails.
    {"loki", "/ready", {}},
    {"minio", "/minio/health/cluster", {}},  // It returns 503 when it cannot write.
    {"ollama", "/api/tags", {"/models/0"}},  // It responds even without a model, and then serves no client.
    {"patroni", "/health", {}},              // It returns 503 unless PostgreSQL runs.
    {"prometheus", "/-/ready", {}},
    {"thanos", "/-/ready", {}},
};

// Null for an unknown name.
const Preset* FindPreset(std::string_view name) {
  const auto found = std::ranges::find(kPresets, AsciiLower(BareValue(name)), &Preset::name);
  return found == kPresets.end() ? nullptr : &*found;
}

bool IsPath(const std::string& text) { return text.starts_with('/') && text.size() > 1; }

// Parses "/status=healthy". Blanks around the equals sign are allowed.
JsonExpectation ParseJson(const std::string& text) {
  const std::size_t equals = text.find('=');
  if (equals == text.npos) return {text, "", true};
  const std::size_t path = text.find_last_not_of(' ', equals - 1) + 1;
  const std::size_t value = std::min(text.find_first_not_of(' ', equals + 1), text.size());
  return {text.substr(0, path), text.substr(value), false};
}

// As in blackbox_exporter, the Host header is also the default name for TLS.
void ReadHostHeader(Fields& fields, const std::string& key, HttpCheck& http) {
  http.host_header = fields.String(key);
  const auto host = ParseHostPort(http.host_header, 443);
  if (!host.ok())
    fields.Error(key, "not a host: '" + http.host_header + "' (like www.example.org)");
  else if (http.tls.server_name.empty())
    http.tls.server_name = host->host;
}

void ReadHeaders(Fields fields, HttpCheck& http) {
  // These belong to the HTTP client, or have a key of their own.
  static const std::set<std::string> reserved = {"content-length", "connection", "transfer-encoding", "user-agent",
                                                 "authorization"};
  for (auto& name : fields.Keys()) {
    const std::string lower = AsciiLower(name);
    const std::string value = lower == "host" ? fields.String(name) : fields.Confidential(name);
    const bool token = lower.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789-_.") == lower.npos;
    if (!token || reserved.count(lower))
      fields.Error(name, "cannot be set here");
    else if (value.find_first_of(std::string_view("\r\n\0", 3)) != value.npos)
      fields.Error(name, "has more than one line");
    else if (fields.IsLeftEmpty(name))
      continue;
    else if (lower == "host")
      ReadHostHeader(fields, name, http);
    else
      http.headers.push_back(name + ": " + value);
  }
}

std::vector<int> ReadStatuses(Fields& fields) {
  std::vector<int> statuses;
  for (const std::string& text : fields.Strings("status")) {
    const int status = ParseExact<int>(text).value_or(0);
    if (status < 100 || status > 599) fields.Error("status", "not an HTTP status: '" + text + "' (like 200)");
    statuses.push_back(status);
  }
  return statuses;
}

// Reads an address such as "10.0.0.1:5432". It needs a port if `default_port` is 0.
HostPort ReadAddress(Fields& fields, std::string_view key, int default_port) {
  const std::string text = fields.Required(key);
  const std::string_view bare = BareValue(text);
  auto address = default_port > 0 ? ParseHostPort(bare, default_port) : ParseHostPort(bare);
  if (address.ok() && !address->host.empty() && address->port != 0) return *address;
  if (!text.empty()) fields.Error(key, "not an address: '" + text + "' (like 10.0.0.1:5432)");
  return {};
}

std::string ReadPresetUrl(Fields& fields) {
  std::string url = ReadCheckedUrl(fields, "url", fields.Required("url"), "https://example.org/health");
  if (!fields.Has("preset")) return url;
  const std::string name = fields.String("preset");
  if (const Preset* preset = FindPreset(name))
    return url.substr(0, url.find_last_not_of('/') + 1) + std::string(preset->path);
  std::string known;
  for (auto& preset : kPresets) known += (known.empty() ? "" : ", ") + std::string(preset.name);
  fields.Error("preset", "unknown preset '" + name + "' (known: " + known + ")");
  return url;
}

// The public check has none of this, because it measures one site as a new client meets it.
void ReadOwnCheckKeys(Fields& fields, const CheckDefaults& defaults, HttpCheck& http) {
  http.keeps_connection = fields.Bool("keep_connection", false);
  http.follows_other_hosts = fields.Bool("follow_other_hosts", false);
  http.follows_related = true;
  // A login page in place of a preset's health path must not pass.
  const bool expects_status = !http.statuses.empty() || fields.Has("preset");
  const bool follows = http.follows_other_hosts || (defaults.follows_redirects && !expects_status);
  if (!follows || fields.Has("redirects")) return;
  http.max_redirects = kMaxRedirects;
  const bool refuses_other_hosts = fields.Has("follow_other_hosts") && !http.follows_other_hosts;
  http.is_home_page = !refuses_other_hosts && !HasPath(http.url);
}

void SpareSshPort(Fields& fields, const CheckDefaults& defaults, CheckOptions& check) {
  constexpr Duration kShortestInterval = 8s;
  const auto* tcp = std::get_if<TcpCheck>(&check.what);
  if (tcp == nullptr || tcp->address.port != kSshPort || check.interval >= kShortestInterval) return;
  if (fields.Has("interval") || defaults.has_chosen_interval)
    fields.Warn("interval", "at this interval, a rate limit such as `ufw limit ssh` locks out this host: use 15s");
  else
    check.interval = kShortestInterval;
}

std::vector<DialogueStep> ReadDialogue(Fields& fields) {
  using enum DialogueStep::Action;
  std::vector<DialogueStep> steps;
  for (Fields& step : fields.Maps("dialogue")) {
    if (step.Keys().size() != 1) step.Error("", "needs one of the keys expect, send and starttls");
    if (step.Has("expect")) steps.push_back({kExpect, step.Required("expect")});
    if (step.Has("send")) steps.push_back({kSend, step.Confidential("send")});
    if (step.Bool("starttls", false)) steps.push_back({kStartTls});
  }
  if (steps.size() > kMaxDialogueSteps) fields.Error("dialogue", "more than 20 steps");
  return steps;
}

TcpCheck ReadTcp(Fields& fields, HostPort address) {
  TcpCheck tcp;
  tcp.address = std::move(address);
  tcp.greeting = fields.Choice("greeting", Greeting::kNone,
                               {{"none", Greeting::kNone},
                                {"postgres", Greeting::kPostgres},
                                {"redis", Greeting::kRedis},
                                {"tls", Greeting::kTls}});
  tcp.tls = ReadStreamTls(fields.Map("tls"));
  tcp.dialogue = ReadDialogue(fields);
  if (!tcp.dialogue.empty() && tcp.greeting != Greeting::kNone)
    fields.Error("dialogue", "cannot be combined with greeting");
  const bool starts_tls = std::ranges::count(tcp.dialogue, DialogueStep::Action::kStartTls, &DialogueStep::action) > 0;
  if (HasOwnCa(tcp.tls) && tcp.greeting != Greeting::kTls && !starts_tls)
    fields.Error("tls", "ca_file verifies nothing here: add `greeting: tls`, or `starttls: true` to the dialogue");
  return tcp;
}

PingCheck ReadPing(Fields& fields, std::string host) {
  PingCheck ping{std::move(host)};
  ping.bytes = fields.Integer("bytes", ping.bytes, ping.bytes, 65'000);
  ping.ttl = fields.Integer("ttl", 0, 1, 255);
  ping.source_address = fields.String("source_address");
  if (!ping.source_address.empty() && !IsNumeric(ping.source_address))
    fields.Error("source_address", "not an address: '" + ping.source_address + "' (like 10.0.0.9)");
  return ping;
}

DnsCheck ReadDns(Fields& fields) {
  const HostPort server = ReadAddress(fields, "dns", 53);
  DnsCheck dns{{server.host, server.port}, fields.Required("query")};
  auto name = CheckDnsName(dns.query);
  if (!dns.query.empty() && !name.ok()) fields.Error("query", std::string(name.message()));
  return dns;
}

void ReadCheckObjectives(Fields objectives, CheckOptions& check) {
  if (objectives.Has("certificate")) check.certificate_objective_seconds = ReadCertificateObjective(objectives);
  for (const char* key : {"rto", "down", "failover_overdue"})
    if (!objectives.String(key).empty())
      objectives.Error(key, "applies only to sites: the objective of a check is `certificate`");
}

CheckOptions ReadCommonCheckKeys(Fields& fields, const CheckDefaults& defaults) {
  CheckOptions check;
  check.interval = fields.Time("interval", defaults.interval, 1s, 1h);
  check.adapts_interval = !defaults.has_chosen_interval && !fields.Has("interval");
  check.timeout = fields.Time("timeout", defaults.timeout, 50ms, 30s);
  check.allows_for_distance = !defaults.has_chosen_timeout && !fields.Has("timeout");
  check.pages = fields.Bool("page", false);
  check.module = fields.String("module");
  ReadCheckLabels(fields, check);
  ReadCheckObjectives(fields.Map("objectives"), check);
  return check;
}

}  // namespace

void ReadCheckLabels(Fields& fields, CheckOptions& check, bool for_prometheus) {
  ReadTargetLabels(fields, {"target_site", "check"}, check.labels, for_prometheus);
}

std::string ReadCheckedUrl(Fields& fields, std::string_view key, const std::string& url, const std::string& example) {
  if (ReadExactUrl(fields, key, url, example).empty()) return "";
  const std::string unmasked = BareUrl(fields.Confidential(key));
  if (!IsRequestable(unmasked)) fields.Error(key, "its password or token has a character that needs percent-encoding");
  return unmasked;
}

bool HasPath(std::string_view url) { return UrlOf(url).path.size() > 1; }

HttpCheck ReadHttpCheck(Fields& fields, std::string url, const CheckDefaults& defaults) {
  HttpCheck http;
  http.url = std::move(url);
  http.tls = ReadTls(fields.Map("tls"));
  http.authorization = fields.Secret("authorization");
  http.statuses = ReadStatuses(fields);
  http.max_redirects = fields.Integer("redirects", 0, 0, kMaxRedirects);
  http.text = fields.Confidential("text");
  http.forbidden_text = fields.Confidential("forbidden_text");
  ReadHeaders(fields.Map("headers"), http);
  http.http2 = fields.Bool("http2", true);
  if (fields.Bool("use_proxy", defaults.proxy.has_value())) {
    http.proxy = defaults.proxy;
    if (!http.proxy) fields.Error("use_proxy", "needs the key 'proxy' at the top of the file");
  }
  http.user_agent = fields.Confidential("user_agent");
  http.user = ReadUserWithPassword(fields);
  http.password = fields.Secret("password");
  if (http.user.empty() != http.password.empty())
    fields.Error(http.user.empty() ? "password" : "user", "basic authentication needs both user and password");
  if (!http.user.empty() && !http.authorization.empty())
    fields.Error("authorization", "cannot be combined with user and password");
  std::vector<std::string> json = fields.ConfidentialStrings("json");
  for (auto& text : fields.Strings("json"))
    if (!IsPath(text))
      fields.Error("json", "not the path of a value: '" + RedactedValue(text) + "' (like /status=healthy)");
  if (const Preset* preset = FindPreset(fields.String("preset")))
    json.insert(json.begin(), preset->json.begin(), preset->json.end());
  for (auto& text : json) http.json.push_back(ParseJson(text));
  http.dependencies = ReadJsonPaths(fields, "dependencies");
  return http;
}

std::vector<std::string> ReadJsonPaths(Fields& fields, std::string_view key) {
  std::vector<std::string> paths;
  std::set<std::string> names;
  for (auto& path : fields.Strings(key)) {
    if (!IsPath(path))
      fields.Error(key, "not the path of a value: '" + path + "' (like /database)");
    else if (fields.Once(names, key, path))
      paths.push_back(path);
  }
  return paths;
}

int ReadIpVersion(Fields& fields, int or_else) {
  return fields.Choice("ip_version", or_else, {{"any", 0}, {"4", 4}, {"6", 6}});
}

double ReadCertificateObjective(Fields& objectives) {
  return Seconds(objectives.Time("certificate", 24h * 21, 0s, 24h * 3650));
}

CheckOptions ReadCheck(Fields& fields, const CheckDefaults& defaults) {
  CheckOptions check = ReadCommonCheckKeys(fields, defaults);
  check.name = fields.Required("name");
  const int given = fields.Has("url") + fields.Has("tcp") + fields.Has("ping") + fields.Has("dns");
  if (given != 1) fields.Error("", "needs one of the keys url, tcp, ping and dns");
  if (fields.Has("tcp"))
    check.what = ReadTcp(fields, ReadAddress(fields, "tcp", 0));
  else if (fields.Has("ping"))
    check.what = ReadPing(fields, ReadHost(fields, "ping", fields.Required("ping")));
  else if (fields.Has("dns"))
    check.what = ReadDns(fields);
  else if (fields.Has("url"))
    check.what = ReadHttpCheck(fields, ReadPresetUrl(fields), defaults);
  if (auto* http = std::get_if<HttpCheck>(&check.what)) ReadOwnCheckKeys(fields, defaults, *http);
  SpareSshPort(fields, defaults, check);
  // The default is for names. A check of an address has made its choice.
  if (!fields.Has("dns")) check.ip_version = ReadIpVersion(fields, IsNumeric(HostOf(check)) ? 0 : defaults.ip_version);
  return check;
}

CheckOptions ReadCheckTemplate(Fields& fields, const CheckDefaults& defaults) {
  CheckOptions check = ReadCommonCheckKeys(fields, defaults);
  check.ip_version = ReadIpVersion(fields, defaults.ip_version);
  const std::string kind = fields.Choice("kind", "url", {"url", "tcp", "ping"});
  if (kind == "tcp")
    check.what = ReadTcp(fields, {"", fields.Integer("port", 0, 1, 65'535)});
  else if (kind == "ping")
    check.what = ReadPing(fields, "");
  else
    ReadOwnCheckKeys(fields, defaults, check.what.emplace<HttpCheck>(ReadHttpCheck(fields, "", defaults)));
  SpareSshPort(fields, defaults, check);
  if (fields.Has("preset")) fields.Error("preset", "cannot be used with target files");
  return check;
}
