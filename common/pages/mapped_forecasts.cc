#include "common/pages/mapped_forecasts.h"

#include <map>
#include <set>

#include "common/endpoint/machines.h"

namespace {

// Gives each machine one name, because one exporter may call it db1, another db1.example.org and a third 10.0.0.1.
// Container names and networks repeat on each host, so equal addresses are not always one machine.
class MachineLabels {
 public:
  explicit MachineLabels(const std::vector<Reporter>& reporters) {
    std::vector<MachineList> lists;
    for (auto& reporter : reporters) lists.push_back(reporter.declared_machines);
    declared_ = CombineMachines(lists);
    ambiguous_ = AmbiguousAddresses(lists);
    ambiguous_.insert("localhost");
    AddHostsOfSeveralSites(reporters);
    for (auto& reporter : reporters)
      for (auto& [name, addresses] : reporter.machines) Add(name, addresses);
  }
  // Returns "" for a site, and for a part whose machine is unknown.
  std::string Of(const Forecast& forecast, const Reporter& reporter) const {
    std::string host = forecast.by == "machine" ? forecast.gone : forecast.machine;
    if (host == "localhost") host = reporter.host;
    if (const DeclaredMachine* machine = declared_.Find(host))
      return labels_.contains(machine->name) ? labels_.at(machine->name) : machine->written_name;
    if (ambiguous_.contains(host)) return host + " (" + (forecast.site.empty() ? reporter.host : forecast.site) + ")";
    return labels_.contains(host) ? labels_.at(host) : host;
  }

 private:
  // Different kinds of service may have different names for one site, so each kind is compared only with itself.
  void AddHostsOfSeveralSites(const std::vector<Reporter>& reporters) {
    std::map<std::pair<std::string, std::string>, std::pair<std::string, const Reporter*>> first_seen;
    for (auto& reporter : reporters)
      for (auto& report : reporter.reports)
        for (auto& forecast : report.forecasts) {
          if (forecast.by != "machine" || forecast.site.empty()) continue;
          const auto& [site, observer] =
              first_seen.try_emplace({forecast.service, forecast.gone}, forecast.site, &reporter).first->second;
          if (site != forecast.site && observer != &reporter) ambiguous_.insert(forecast.gone);
        }
  }

  void Add(const std::string& name, std::vector<std::string> addresses) {
    std::erase_if(addresses, [&](auto& address) { return ambiguous_.contains(address); });
    if (addresses.empty()) return;
    const DeclaredMachine* machine = declared_.Find(name);
    std::string label = machine != nullptr ? machine->written_name : name + " (" + addresses.at(0) + ")";
    addresses.push_back(name);
    for (const std::string& address : addresses)
      if (const auto known = labels_.find(address); known != labels_.end()) label = known->second;
    for (const std::string& address : addresses) labels_.emplace(address, label);
  }

  MachineIndex declared_;
  std::set<std::string> ambiguous_;
  std::map<std::string, std::string> labels_;  // By name and by address.
};

}  // namespace

std::vector<MappedForecast> MappedForecastsOf(const std::vector<Reporter>& reporters) {
  const MachineLabels labels(reporters);
  std::vector<MappedForecast> mapped;
  for (auto& reporter : reporters)
    for (auto& report : reporter.reports)
      for (auto& forecast : report.forecasts) {
        mapped.push_back({&forecast, labels.Of(forecast, reporter), report.now.grade == Grade::kDown});
      }
  return mapped;
}
