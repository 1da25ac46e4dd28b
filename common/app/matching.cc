#include "common/app/matching.h"

#include <algorithm>
#include <tuple>

#include "common/text/strings.h"
#include "common/verdict/service_kind.h"

namespace {

const Metric kUnmatchedInfo(
    "ha_unmatched_info", Type::kInfo,
    "Where the configuration and the servers do not match. The kinds are server_without_machine, server_without_site, "
    "machine_without_server, site_without_server and machine_shares_address.",
    "kind", "name");
const Metric kMachineHasServer("ha_machine_has_server", Type::kGauge,
                               "Whether this exporter or one of its peers knows a server on this declared machine.",
                               "machine", "target_site");

std::vector<const Forecast*> MachineForecastsIn(const std::vector<Report>& reports) {
  std::vector<const Forecast*> found;
  for (const Report& report : reports)
    for (const Forecast& forecast : report.forecasts)
      if (forecast.by == "machine") found.push_back(&forecast);
  return found;
}

// A service that is down or unknown may not have discovered all its servers.
bool KnowsItsServers(const std::vector<Report>& reports) {
  return std::ranges::none_of(reports, [](const Report& report) {
    return report.now.grade == Grade::kUnknown || report.now.grade == Grade::kDown;
  });
}

// A bucket at a site without declared machines is a provider's service, and runs on none of them.
bool IsProvidersBucket(const Forecast& forecast, const MachineList& machines) {
  const auto is_elsewhere = [&](auto& machine) {
    return !machine.site.empty() && AsciiLower(machine.site) != AsciiLower(forecast.site);
  };
  return TraitsOf(forecast.service).is_storage && !forecast.site.empty() && std::ranges::all_of(machines, is_elsewhere);
}

void AddUnplacedServers(const MachineIndex& declared, const std::vector<Report>& own,
                        std::vector<Unmatched>& unmatched) {
  const bool has_sites = std::ranges::any_of(declared.machines(), [](auto& machine) { return !machine.site.empty(); });
  for (const Forecast* forecast : MachineForecastsIn(own)) {
    if (IsProvidersBucket(*forecast, declared.machines())) continue;
    const std::string& host = forecast->gone;
    const DeclaredMachine* machine = declared.Find(host);
    if (machine == nullptr)
      unmatched.push_back({Unmatched::kServerWithoutMachine, host,
                           "The server at " + host + " is on no declared machine. Add that " +
                               (ParseIpAddress(host) ? "address or its network" : "name") +
                               " to its machine under the key machines."});
    else if (has_sites && machine->site.empty() && forecast->site.empty())
      unmatched.push_back(
          {Unmatched::kServerWithoutSite, host,
           "The servers on " + machine->written_name + " belong to no site. Set its site under the key machines."});
  }
}

std::set<std::string> EmptyMachines(const MachineIndex& declared, const std::vector<Report>& own,
                                    const std::vector<PeerState>& peers) {
  std::set<std::string> empty;
  for (const DeclaredMachine& machine : declared.machines()) empty.insert(machine.name);
  for (const Forecast* forecast : MachineForecastsIn(own)) empty.erase(forecast->gone);
  for (const PeerState& peer : peers) {
    if (!peer.response) continue;
    for (const Forecast* forecast : MachineForecastsIn(peer.response->reports))
      if (const auto* machine = declared.Find(forecast->gone == "localhost" ? peer.response->host : forecast->gone))
        empty.erase(machine->name);
  }
  return empty;
}

}  // namespace

Matching MatchMachines(const std::vector<Report>& own, const std::vector<PeerState>& peers,
                       std::vector<Unmatched> found) {
  Matching matching{std::move(found)};
  std::vector<Unmatched>& unmatched = matching.unmatched;
  for (const PeerState& peer : peers) unmatched.insert(unmatched.end(), peer.conflicts.begin(), peer.conflicts.end());
  if (const MachineIndex declared(DeclaredMachines()); !declared.machines().empty()) {
    AddUnplacedServers(declared, own, unmatched);
    matching.empty_machines = EmptyMachines(declared, own, peers);
    const auto has_reported = [](auto& peer) { return peer.response && KnowsItsServers(peer.response->reports); };
    if (!peers.empty() && KnowsItsServers(own) && std::ranges::all_of(peers, has_reported))
      for (const std::string& name : matching.empty_machines)
        unmatched.push_back(
            {Unmatched::kMachineWithoutServer, name,
             "No exporter has a server on machine " + declared.Find(name)->written_name +
                 ". List the addresses that its servers announce, add its exporter to peers, or remove the machine."});
  }
  // Several services may share a host or a site.
  const auto key = [](const Unmatched& entry) { return std::tie(entry.kind, entry.name); };
  std::ranges::stable_sort(unmatched, {}, key);
  unmatched.erase(std::unique(unmatched.begin(), unmatched.end(), [&](auto& a, auto& b) { return key(a) == key(b); }),
                  unmatched.end());
  return matching;
}

void ShowMatching(const Matching& matching, Samples& out) {
  for (const Unmatched& entry : matching.unmatched) out.Add(kUnmatchedInfo, {entry.kind, entry.name}, 1);
  for (const DeclaredMachine& machine : DeclaredMachines())
    out.Add(kMachineHasServer, {machine.name, machine.site}, !matching.empty_machines.contains(machine.name));
}
