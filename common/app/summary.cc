#include "common/app/summary.h"

#include <algorithm>
#include <map>
#include <set>

#include "common/endpoint/address_claims.h"
#include "common/text/strings.h"
#include "common/verdict/words.h"

namespace {

// The servers of each service on one machine, by the name of the service.
using ServersByService = std::map<std::string, std::set<std::string>>;

std::map<std::string, ServersByService> ServersByMachine(const std::vector<Report>& reports) {
  std::map<std::string, ServersByService> servers;
  for (const Report& report : reports)
    for (const Forecast& forecast : report.forecasts) {
      const std::string service =
          forecast.service == "site" ? "the public name" : ScopeInWords(forecast.service, forecast.scope);
      if (forecast.by == "part") servers[forecast.machine][service].insert(PartInWords(forecast.gone));
      if (forecast.by == "machine") servers[forecast.gone].try_emplace(service);
    }
  return servers;
}

std::string MachineLine(const DeclaredMachine& machine, bool is_own, const std::set<std::string>& containers) {
  std::vector<std::string> addresses = machine.addresses;
  std::erase_if(addresses, [&](const std::string& address) { return containers.contains(address); });
  return "machine " + machine.written_name + (is_own ? " (this host)" : "") +
         (machine.site.empty() ? "" : " at site " + machine.site) + (addresses.empty() ? "" : ": ") +
         Join(addresses, ", ");
}

}  // namespace

std::vector<std::string> MachineSummary(const std::vector<Report>& reports) {
  const MachineIndex index(DeclaredMachines(), HostName());
  const MachineList& machines = index.machines();
  std::set<std::string> containers;
  std::vector<std::string> nested;
  for (const Overlap& overlap : OverlapsIn(machines)) {
    if (overlap.kind == Overlap::kContainers) containers.insert(overlap.address);
    if (overlap.kind == Overlap::kNested)
      nested.push_back(overlap.address + " belongs to machine " + machines.at(overlap.machine).written_name +
                       ", although it lies in " + overlap.other_address + " of " +
                       machines.at(overlap.other_machine).written_name);
  }
  std::map<std::string, ServersByService> servers = ServersByMachine(reports);
  std::vector<std::string> lines;
  for (const DeclaredMachine& machine : machines) {
    lines.push_back(MachineLine(machine, &machine == index.own(), containers));
    for (const auto& [service, names] : servers[machine.name])
      lines.push_back("  serves " + service + (names.empty() ? "" : ": ") + Join({names.begin(), names.end()}, ", "));
  }
  if (!containers.empty())
    lines.push_back("on several machines, and so on this host: " + Join({containers.begin(), containers.end()}, ", "));
  lines.insert(lines.end(), nested.begin(), nested.end());
  return lines;
}
