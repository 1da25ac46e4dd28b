#include "exporters/postgres-ha/config_site.h"

#include <set>

#include "common/config/server.h"
#include "common/endpoint/host_port.h"
#include "common/text/strings.h"

using namespace std::chrono_literals;

void ReadRoutes(Fields fields, SiteOptions& site) {
  for (auto [key, kind] : {std::pair("rw", RouteKind::kReadWrite), {"ro", RouteKind::kReadOnly}}) {
    std::string text = fields.String(key);
    if (text.empty()) continue;
    // Without a host, libpq connects to the local socket, where a pooler may listen.
    const auto local = ParseHostPort(text);
    if (local.ok() && local->host.empty() && local->port != 0) site.routes.push_back({kind, "", local->port});
    else if (auto address = ReadHostPort(fields, key, text)) site.routes.push_back({kind, address->host, address->port});
  }
  site.read_only_accepts_primary = fields.Bool("ro_accepts_primary", false);
  if (fields.Has("hosts")) site.route_hosts = fields.Strings("hosts");
  site.route_switch_time = fields.Time("switch_time", site.route_switch_time, 0s, 1h);
}

std::vector<HaproxyOptions> ReadHaproxies(Fields& cluster) {
  std::vector<HaproxyOptions> all;
  std::set<std::string> urls;
  for (Fields& fields : cluster.Maps("haproxy")) {
    HaproxyOptions o;
    o.url = fields.Required("url");
    bool socket = o.url.starts_with("unix:/");
    if (!o.url.empty() && !socket) o.url = ReadExactUrl(fields, "url", o.url, "http://10.0.0.10:7000");
    if (!socket && !o.url.empty()) o.unmasked_url = Trim(fields.Confidential("url"));
    fields.Once(urls, "url", o.url, "HAProxy");
    o.rw_proxy = fields.String("rw_proxy", std::string(kUsualWriteProxy));
    o.ro_proxy = fields.String("ro_proxy", std::string(kUsualReadProxy));
    o.http.tls = ReadTls(fields);
    o.http.user = ReadUserWithPassword(fields);
    o.http.password = fields.Secret("password");
    all.push_back(std::move(o));
  }
  return all;
}

EtcdOptions ReadEtcd(Fields fields, const std::string& name) {
  EtcdOptions o;
  std::set<std::string> given;
  for (auto& text : fields.Strings("endpoints")) {
    std::string url = ReadUrl(fields, "endpoints", text, "http://10.0.0.21:2379");
    fields.Once(given, "endpoints", url);
    o.endpoints.push_back(std::move(url));
  }
  o.watch = fields.Bool("watch", false);
  if (o.watch && o.endpoints.empty()) fields.Error("watch", "needs 'endpoints'");
  std::string space = fields.String("namespace", "/service/");
  if (!space.starts_with('/')) space = '/' + space;
  if (!space.ends_with('/')) space += '/';
  o.prefix = space + fields.String("scope", name) + '/';
  o.http.tls = ReadTls(fields);
  o.http.user = ReadUserWithPassword(fields);
  o.http.password = fields.Secret("password");
  return o;
}

Objectives ReadObjectives(Fields& fields) {
  auto seconds = [&](std::string_view key, double or_else) {
    return Seconds(fields.Time(key, FromSeconds(or_else), 1ms, 24h * 365));
  };
  Objectives o;
  o.replication_lag_seconds = seconds("replication_lag", o.replication_lag_seconds);
  o.connections_ratio = fields.Number("connections", o.connections_ratio, 0, 1);
  if (o.connections_ratio == 0) fields.Error("connections", "must be more than 0");
  if (fields.Has("application_connections"))
    o.application_connections = fields.Integer("application_connections", 1, 1, 1'000'000);
  o.slot_retained_bytes = fields.Size("slot_retained", o.slot_retained_bytes, 1, 1e18);
  o.transaction_seconds = seconds("transaction", o.transaction_seconds);
  o.clock_offset_seconds = seconds("clock_offset", o.clock_offset_seconds);
  o.client_wait_seconds = Seconds(fields.Time("client_wait", FromSeconds(o.client_wait_seconds), 1s, 2min));
  o.lock_queue_sessions = fields.Integer("lock_queue", o.lock_queue_sessions, 1, 1'000'000);
  return o;
}
