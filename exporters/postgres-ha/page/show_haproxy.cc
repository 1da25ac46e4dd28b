// The metrics of the HAProxy statistics.
#include <cmath>

#include "common/metric_table.h"
#include "exporters/postgres-ha/page/show_parts.h"
#include "exporters/postgres-ha/verdict/routes/haproxy_members.h"

namespace {

const Metric kHaproxyUp("postgres_ha_haproxy_up", Type::kGauge,
                 "Whether HAProxy returns its statistics in time.", "pg_cluster",
                 "target_site", "haproxy");
const Metric kServerUp("postgres_ha_haproxy_server_up", Type::kGauge,
                       "Whether HAProxy sends new sessions of the proxy to the server.",
                       "pg_cluster", "target_site", "haproxy", "proxy", "server");
const Metric kServer("postgres_ha_haproxy_server_info", Type::kInfo,
                     "The state of the server in HAProxy (up, going_down, down, going_up, maint, drain, nolb, "
                     "no_check), and the result of its last health check. A server that is going_down is still up, and "
                     "one that is going_up still down, because too few checks have confirmed the change.",
                     "pg_cluster", "target_site", "haproxy", "proxy", "server", "state",
                     "check_status");
const Metric kLastChange("postgres_ha_haproxy_server_last_change_timestamp_seconds", Type::kGauge,
                         "When the server last went up or down, accurate to two seconds.", "pg_cluster",
                         "target_site", "haproxy", "proxy", "server");
const Metric kMismatch(
    "postgres_ha_haproxy_routing_mismatch", Type::kGauge,
    "Whether HAProxy sends sessions to the wrong server, or none to a correct one. The wrong server is a member that "
    "accepts no writes for the write proxy, and the leader for the read proxy. Servers that an operator disabled "
    "(MAINT, DRAIN) do not count. Normal for some seconds after a change of leader, until the health checks have run.",
    "pg_cluster", "target_site", "haproxy", "proxy", "server", "member");

const MetricTable<HaproxyServer, 5> kServerCounts({"pg_cluster", "target_site", "haproxy", "proxy", "server"}, {
    {"postgres_ha_haproxy_server_sessions", Type::kGauge, "Sessions on the server now.", &HaproxyServer::sessions},
    {"postgres_ha_haproxy_server_session_limit", Type::kGauge,
     "Maximum number of sessions that HAProxy opens to the server. Further ones wait.", &HaproxyServer::session_limit},
    {"postgres_ha_haproxy_server_queue", Type::kGauge, "Sessions that wait for the server.", &HaproxyServer::queue},
    {"postgres_ha_haproxy_server_connections_total", Type::kCounter,
     "Sessions sent to the server.", &HaproxyServer::connections_total},
    {"postgres_ha_haproxy_server_connection_errors_total", Type::kCounter,
     "Connections to the server that failed.", &HaproxyServer::connection_errors_total},
    {"postgres_ha_haproxy_server_check_failures_total", Type::kCounter,
     "Health checks that failed while the server was up.", &HaproxyServer::check_failures_total},
});

}  // namespace

void ShowHaproxies(const std::string& cluster, const std::vector<HaproxyStatus>& haproxies, const Now& now,
                   Samples& out) {
  for (auto& h : haproxies) {
    out.Add(kHaproxyUp, {cluster, h.site, h.name}, h.responded);
    for (auto& s : h.servers) {
      const std::array<std::string_view, 5> labels = {cluster, h.site, h.name, s.proxy, s.server};
      if (!s.up.IsUnknown()) out.Add(kServerUp, labels, s.up.IsYes());
      out.Add(kServer, {cluster, h.site, h.name, s.proxy, s.server, HaproxyStateOf(s.status), s.check_status}, 1);
      kServerCounts.Add(out, labels, s);
      if (s.changed) out.Add(kLastChange, labels, std::round(now.Unix(*s.changed)));
      if (s.mismatch) out.Add(kMismatch, {cluster, h.site, h.name, s.proxy, s.server, s.member}, *s.mismatch);
    }
  }
}
