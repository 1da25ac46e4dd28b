#include <algorithm>
#include <map>
#include <string_view>

#include "exporters/sentinelctl/live/whatif.h"

namespace sentinelctl {
namespace {

// The evidence of quick_reboot has its own remedy.
const std::map<std::string_view, const char*> kRemedies = {
    {"automatic_failover", "Plan for the downtime."},
    {"candidate", "Make a successor ready first, or plan for the downtime."},
    {"candidate_address", "Correct that server's entry in HAProxy."},
    {"candidate_path", "Correct HAProxy's health check."},
    {"clients_served", "Restore the service first: sentinelctl status has the cause."},
    {"cluster_up", "Restore the service first: sentinelctl status has the cause."},
    {"commits_confirmed", "Restore a standby, or require fewer synchronous ones."},
    {"discovery", "Restore or add a Sentinel elsewhere."},
    {"min_replicas", "Restore a replica, or lower that setting."},
    {"name_servers", "Restore or add one elsewhere."},
    {"new_clients", "Repair that replica first."},
    {"pihole_remains", "Restore or add another Pi-hole first."},
    {"promotion_rights", "Grant that command."},
    {"provider_accepts", "Make that check pass first."},
    {"read_route", "Give the clients a working route elsewhere."},
    {"route_serves", "Repair that address first."},
    {"sentinel_quorum", "To avoid that, fix the cause, and keep a majority of Sentinels elsewhere."},
    {"service_up", "Restore the service first: sentinelctl status has the cause."},
    {"standby_serves", "Find out why the other site is down. A former leader there must stay stopped."},
    {"store_quorum", "Restore or add members of the store elsewhere."},
    {"successor_alike", "Remove that difference first."},
    {"upstream_remains", "Give the remaining Pi-holes an upstream elsewhere."},
    {"valid_backup_remains", "Put a valid backup in another location first."},
    {"voting_rights", "To avoid that, grant the Sentinels that right."},
    {"write_route", "Give the clients a working route elsewhere."},
};

}  // namespace

std::string RemedyOf(const Forecast& forecast) {
  const auto deciding = std::ranges::find(forecast.preconditions, forecast.why, &Precondition::evidence);
  if (deciding == forecast.preconditions.end() || !deciding->met.IsNo()) return forecast.remedy;
  const auto remedy = kRemedies.find(deciding->name);
  return remedy == kRemedies.end() ? forecast.remedy : remedy->second;
}

}  // namespace sentinelctl
