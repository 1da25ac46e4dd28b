#include "common/topology/machine_directory.h"

#include <algorithm>
#include <iterator>

#include "common/net/net.h"
#include "common/text/strings.h"

namespace {

// "pg1" and "pg1.example.org" are one host, but two different full names are not.
bool IsSameName(const std::string& a, const std::string& b) {
  if (a == b) return true;
  if (IsNumeric(a) || IsNumeric(b)) return false;
  const bool one_is_short = a.find('.') == a.npos || b.find('.') == b.npos;
  return one_is_short && a.substr(0, a.find('.')) == b.substr(0, b.find('.'));
}

}  // namespace

std::string WrittenHostOf(const Forecast& forecast, const std::string& exporter_host) {
  const std::string& host = forecast.by == "machine" ? forecast.gone : forecast.machine;
  return host == "localhost" ? exporter_host : host;
}

std::string HostOf(const ReportedForecast& forecast) {
  return AsciiLower(WrittenHostOf(forecast, forecast.exporter_host));
}

MachineDirectory::MachineDirectory(const Snapshot& snapshot) {
  std::vector<MachineList> lists;
  for (const Reporter& reporter : snapshot.reporters) lists.push_back(reporter.declared_machines);  // Also if silent.
  lists.insert(lists.end(), snapshot.machine_lists.begin(), snapshot.machine_lists.end());
  declared_ = CombineMachines(lists);
  shared_addresses_ = AmbiguousAddresses(lists);
  AddSites(snapshot.reporters);
  for (const Reporter& reporter : snapshot.reporters)
    for (auto& [name, addresses] : reporter.machines) AddLabel(name, addresses);
}

// Different kinds of service may have different names for one site, so a host repeats only within one kind.
void MachineDirectory::AddSites(const std::vector<Reporter>& reporters) {
  std::map<std::pair<std::string, std::string>, std::pair<std::string, const Reporter*>> first_seen;
  for (const Reporter& reporter : reporters)
    for (const Report& report : reporter.LastReports())
      for (const Forecast& forecast : report.forecasts) {
        if (forecast.by != "machine" || forecast.site.empty()) continue;
        const auto& [site, observer] =
            first_seen.try_emplace({forecast.service, forecast.gone}, forecast.site, &reporter).first->second;
        if (site != forecast.site && observer != &reporter) repeated_hosts_.insert(forecast.gone);
        if (!reporter.responds || SiteOfForecast(forecast).empty()) continue;
        const std::string host = NormalHost(WrittenHostOf(forecast, reporter.host));
        std::string& known = sites_.try_emplace(host, forecast.site).first->second;
        if (known != forecast.site) known.clear();
      }
}

void MachineDirectory::AddLabel(const std::string& name, std::vector<std::string> addresses) {
  std::erase_if(addresses, [&](auto& address) { return Repeats(address); });
  if (addresses.empty()) return;
  const DeclaredMachine* machine = Declared(name);
  std::string label = machine != nullptr ? machine->written_name : name + " (" + addresses.at(0) + ")";
  addresses.push_back(name);
  for (const std::string& address : addresses)
    if (const auto known = labels_.find(address); known != labels_.end()) label = known->second;
  for (const std::string& address : addresses) labels_.emplace(address, label);
}

bool MachineDirectory::Repeats(const std::string& host) const {
  return host == "localhost" || shared_addresses_.contains(host) || repeated_hosts_.contains(host);
}

void MachineDirectory::Place(ReportedForecast& forecast) const {
  std::erase_if(forecast.addresses, [&](const std::string& address) {
    return shared_addresses_.contains(address) || address.find('/') != address.npos;
  });
  const DeclaredMachine* machine = Declared(HostOf(forecast));
  if (machine == nullptr) return;
  forecast.machine_name = machine->written_name;
  if (!machine->site.empty()) forecast.site = machine->site;
  if (forecast.by == "machine") forecast.addresses.push_back(machine->name);
}

std::string MachineDirectory::LabelOf(const Forecast& forecast, const std::string& exporter_host) const {
  const std::string host = WrittenHostOf(forecast, exporter_host);
  if (const DeclaredMachine* machine = Declared(host))
    return labels_.contains(machine->name) ? labels_.at(machine->name) : machine->written_name;
  if (Repeats(host)) return host + " (" + (forecast.site.empty() ? exporter_host : forecast.site) + ")";
  return labels_.contains(host) ? labels_.at(host) : host;
}

std::string MachineDirectory::SiteOf(const std::string& host) const {
  if (host.empty()) return "";
  const DeclaredMachine* machine = Declared(host);
  if (machine != nullptr && !machine->site.empty()) return machine->site;
  const auto found = sites_.find(machine != nullptr ? machine->name : NormalHost(host));
  return found == sites_.end() ? "" : found->second;
}

std::vector<ReportedForecast> ForecastsForMachine(const std::vector<ReportedForecast>& forecasts,
                                                  const std::set<std::string>& hosts, const Resolver& resolve) {
  std::map<std::string, std::set<std::string>> resolved;
  const auto aliases_of = [&](const std::string& host) -> const std::set<std::string>& {
    const auto [entry, is_new] = resolved.try_emplace(host);
    if (is_new) entry->second = resolve ? resolve(host) : std::set{host};
    return entry->second;
  };
  std::set<std::string> names;
  std::set<std::string> aliases;
  const auto add = [&](const std::string& name) {
    names.insert(name);
    aliases.insert(aliases_of(name).begin(), aliases_of(name).end());
  };
  const auto is_same_address = [&](auto& address) { return IsNumeric(address) && aliases.contains(address); };
  const auto is_known = [&](auto& address) {
    return is_same_address(address) || (address != "localhost" && names.contains(address));
  };
  const auto matches = [&](const ReportedForecast& machine) {
    if (machine.by != "machine") return false;
    const std::string host = HostOf(machine);
    return aliases.contains(host) || std::ranges::any_of(names, [&](auto& name) { return IsSameName(host, name); }) ||
           std::ranges::any_of(machine.addresses, is_known) ||
           (!IsNumeric(host) && std::ranges::any_of(aliases_of(host), is_same_address));
  };
  std::ranges::for_each(hosts, add);
  // Another exporter may know the machine only by an address that this one has resolved.
  for (const ReportedForecast& forecast : forecasts)
    if (matches(forecast)) std::ranges::for_each(forecast.addresses, add);
  std::vector<ReportedForecast> found;
  std::ranges::copy_if(forecasts, std::back_inserter(found), matches);
  return found;
}
