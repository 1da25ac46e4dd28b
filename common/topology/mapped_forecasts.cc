#include "common/topology/mapped_forecasts.h"

#include <algorithm>
#include <iterator>
#include <map>
#include <set>

#include "common/endpoint/machines.h"
#include "common/topology/placement.h"

namespace {

// Each answer reads all forecasts, and a peer decides how many there are.
constexpr std::size_t kMaxForecasts = 10'000;
constexpr std::size_t kMaxForecastsRead = 4'000'000;

const std::vector<Report>& LastReportsOf(const Reporter& reporter) {
  return reporter.responds || !reporter.response ? reporter.reports : reporter.response->reports;
}

std::string HostIn(const Forecast& forecast, const Reporter& reporter) {
  const std::string& host = forecast.by == "machine" ? forecast.gone : forecast.machine;
  return host == "localhost" ? reporter.host : host;
}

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
    const std::string host = HostIn(forecast, reporter);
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
      for (auto& report : LastReportsOf(reporter))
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

// An exporter that is silent may have moved its servers since its last response, so it leaves a gap everywhere.
Snapshot SnapshotOf(const std::vector<Reporter>& reporters) {
  Snapshot snapshot;
  std::vector<Forecast> whereabouts;
  for (const Reporter& reporter : reporters) {
    if (reporter.responds) {
      AddReports(reporter.program, *reporter.response, snapshot);
      continue;
    }
    snapshot.gaps.push_back(reporter.reports.at(0).now.title + ", so its services may run anywhere");
    if (!reporter.response) continue;
    for (Forecast& forecast : WhereaboutsOf(*reporter.response)) {
      forecast.why = "Its exporter does not respond.";
      whereabouts.push_back(std::move(forecast));
    }
  }
  for (Forecast& forecast : snapshot.peer_forecasts) forecast.remedy = "List that exporter under this one's peers.";
  // The first entry for a service counts, and a silent peer is listed already.
  std::ranges::move(snapshot.peer_forecasts, std::back_inserter(whereabouts));
  snapshot.peer_forecasts = std::move(whereabouts);
  AddServicesOfPeers(snapshot);
  snapshot.reporters = reporters;  // These also say where each exporter runs, and when it last responded.
  return snapshot;
}

Selection SelectionForWhole(const PlacedSnapshot& snapshot, const std::string& name) {
  Selection selection = SelectForecasts(snapshot, name);
  if (selection.gap.empty() && !snapshot.silent_peers.empty())
    selection.gap = *snapshot.silent_peers.begin() +
                    " does not respond to another exporter that lists it, so its services may run anywhere";
  return selection;
}

// Two sites may each have a pg1, so parts are told apart by their machines.
void AddFailuresOfParts(const PlacedSnapshot& snapshot, std::vector<MappedFailure>& failures) {
  std::map<std::string, Selection> parts;
  for (const ReportedForecast& part : snapshot.forecasts) {
    if (part.by != "part") continue;
    const std::string machine = part.machine_name.empty() ? HostOf(part) : part.machine_name;
    parts[PartOnMachine(part.gone, machine)].forecasts.push_back(part);
  }
  for (auto& [name, selection] : parts) {
    ApplyDependencies(selection.forecasts);
    if (!snapshot.gaps.empty()) selection.gap = snapshot.gaps.at(0);
    failures.push_back({"part", name, std::move(selection)});
  }
}

}  // namespace

std::vector<MappedForecast> MappedForecastsOf(const std::vector<Reporter>& reporters) {
  const MachineLabels labels(reporters);
  std::vector<MappedForecast> mapped;
  for (auto& reporter : reporters)
    for (auto& report : LastReportsOf(reporter))
      for (auto& forecast : report.forecasts)
        mapped.push_back({.forecast = &forecast,
                          .machine = labels.Of(forecast, reporter),
                          .host = HostIn(forecast, reporter),
                          .report = &report,
                          .is_current = reporter.responds});
  return mapped;
}

std::vector<MappedFailure> FailuresOf(const std::vector<Reporter>& reporters,
                                      const std::vector<MappedForecast>& mapped) {
  // Each machine is asked for by a name that a responding exporter uses, if there is one.
  std::map<std::pair<std::string_view, std::string>, std::string> questions;
  for (const bool is_current : {true, false})
    for (const MappedForecast& one : mapped) {
      if (one.is_current != is_current) continue;
      if (one.forecast->by == "site") questions.try_emplace({"site", one.forecast->gone}, one.forecast->gone);
      if (!one.machine.empty()) questions.try_emplace({"machine", one.machine}, one.host);
    }
  Snapshot all = mapped.size() > kMaxForecasts ? Snapshot() : SnapshotOf(reporters);
  const std::size_t count = std::max(mapped.size(), all.forecasts.size());  // The peers of peers add some.
  const bool is_too_large = count > kMaxForecasts || count * questions.size() > kMaxForecastsRead;
  const PlacedSnapshot snapshot(is_too_large ? Snapshot() : std::move(all));
  const Selection unanswered{{}, "this page cannot combine so many forecasts; use sentinelctl whatif"};
  std::vector<MappedFailure> failures;
  for (auto& [failure, host] : questions) {
    const auto& [by, label] = failure;
    const DeclaredMachine* machine = by == "machine" ? snapshot.declared.Find(host) : nullptr;
    const std::string& name = machine != nullptr ? machine->written_name : host;
    failures.push_back({by, label, is_too_large ? unanswered : SelectionForWhole(snapshot, name)});
  }
  AddFailuresOfParts(snapshot, failures);
  return failures;
}
