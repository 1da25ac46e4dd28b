// The metrics of the ports that clients use.
#include "common/metric_table.h"
#include "exporters/postgres-ha/page/show_parts.h"

namespace {

const Metric kSeconds("postgres_ha_route_state_seconds_total", Type::kCounter,
                      "Time spent in each state, according to the polls through the route. wrong_role: a member that "
                      "accepts no writes (rw), one that does (ro), or another cluster; other: closed, unreachable, "
                      "starting.",
                      "pg_cluster", "target_site", "route", "session", "state");
const Metric kRouteSessions("postgres_ha_route_sessions_total", Type::kCounter,
                            "New connections through the route by the member that they reached; other: a server that "
                            "is not a known member.",
                            "pg_cluster", "target_site", "route", "member");
const Metric kRouteInterval("postgres_ha_route_interval_seconds", Type::kGauge,
                            "How often a new connection is opened through each route in normal "
                            "operation.",
                            "pg_cluster");

const MetricTable<RoutePolls, 4> kLastRoutePoll(
    {"pg_cluster", "target_site", "route", "session"},
    {{"postgres_ha_route_ok", Type::kGauge,
      "Whether the last poll through the route reached the right server. session is fresh (a new connection, like "
      "that of a client that connects now) or kept (an open one, like that of a pool).",
      &RoutePolls::right},
     {"postgres_ha_route_session_duration_seconds", Type::kGauge,
      "How long the last poll through the route took: from connecting to the result of a query for fresh, and only "
      "the query for kept.",
      &RoutePolls::seconds}});

}  // namespace

void ShowRoutes(const DataSetOptions& options, const RoutesStatus& routes, const std::vector<std::string>& members,
                const Now& now, Samples& out) {
  const std::string& cluster = options.name;
  for (auto& [kind, service] : routes.services) service.Show(now, {}, out);
  if (!routes.services.empty()) out.Add(kRouteInterval, {cluster}, Seconds(options.sites.at(0).route_interval));
  for (auto& s : routes.sessions) {
    const std::string_view route = RouteLabel(s.kind);
    const std::string_view session = SessionLabel(s.fresh);
    for (auto& [state, name] : kRouteStateNames)
      out.Add(kSeconds, {cluster, s.site, route, session, name}, CountOf(s.state_seconds, state));
    if (s.fresh) {
      for (auto& member : members)
        out.Add(kRouteSessions, {cluster, s.site, route, member}, CountOf(s.sessions, member));
      out.Add(kRouteSessions, {cluster, s.site, route, "other"}, s.other_sessions);
    }
    if (s.current) kLastRoutePoll.Add(out, {cluster, s.site, route, session}, s);
  }
}
