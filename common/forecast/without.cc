#include "common/forecast/without.h"

#include <algorithm>
#include <map>

#include "common/system/internal_error.h"

namespace {

ForecastBasis BasisOf(const Service& service, const std::function<bool(const FailoverFact&)>& is_measurement) {
  const ServiceOptions& options = service.options();
  ForecastBasis basis{options.rto_objective_seconds};
  if (options.rpo_objective_seconds >= 0) basis.rpo_seconds = options.rpo_objective_seconds;
  for (const FailoverFact& change : service.failovers()) {
    basis.took_over_unix_seconds[change.to] = change.unix_seconds;
    // Switchovers do not count, because they need no timeout to expire.
    if (change.kind != "failover" || !change.outage_seconds) continue;
    if (is_measurement && !is_measurement(change)) continue;
    // An outage of which only a part was observed cannot show that failovers have become faster.
    const bool is_shorter = basis.last_failover && *change.outage_seconds < basis.last_failover->outage_seconds;
    if (!is_shorter || !service.IsOutageLowerBound(change))
      basis.last_failover = {*change.outage_seconds, change.unix_seconds};
  }
  return basis;
}

using PartList = std::vector<const ServicePart*>;

struct FailureScenario {
  Forecast forecast;  // Names the service and the failure.
  FailedSet gone;
};

std::string DeclaredSiteOf(const ServicePart& part) {
  const auto machine = FindMachine(part.machine);
  return machine ? machine->site : "";
}

FailureScenario ScenarioOf(const Service& service, std::string_view by, const std::string& name,
                           const PartList& parts) {
  FailureScenario scenario{{service.options().service, service.options().scope, by, name}, {{}, by != "part"}};
  Forecast& forecast = scenario.forecast;
  for (const ServicePart* part : parts) {
    scenario.gone.parts.insert(part->name);
    if (by != "site" && forecast.site.empty()) forecast.site = DeclaredSiteOf(*part);
    if (by != "site" && forecast.site.empty()) forecast.site = part->site;
    if (by == "site" && part->name == name) forecast.healthy = part->healthy;  // It has no forecast as a part.
    if (!part->active && part->name != service.holder()) continue;
    forecast.active_part = part->name;
    forecast.switchover = part->switchover;
  }
  if (by == "part") {
    forecast.machine = parts.at(0)->machine;
    forecast.role = parts.at(0)->role;
    forecast.healthy = parts.at(0)->healthy;
  }
  return scenario;
}

std::vector<FailureScenario> ScenariosOf(const Service& service, const std::vector<ServicePart>& parts) {
  std::vector<FailureScenario> scenarios;
  std::map<std::string, PartList> machines;
  std::map<std::string, PartList> sites;
  for (const ServicePart& part : parts) {
    if (part.name != part.site) scenarios.push_back(ScenarioOf(service, "part", part.name, {&part}));
    if (!part.machine.empty()) machines[part.machine].push_back(&part);
    // The service may have another name for the site, and the part fails with either.
    for (const std::string& site : std::set{part.site, DeclaredSiteOf(part)})
      if (!site.empty()) sites[site].push_back(&part);
  }
  for (auto& [name, gone] : machines) scenarios.push_back(ScenarioOf(service, "machine", name, gone));
  for (auto& [name, gone] : sites) scenarios.push_back(ScenarioOf(service, "site", name, gone));
  return scenarios;
}

}  // namespace

std::vector<Forecast> ForecastEach(const Service& service, const std::vector<ServicePart>& parts, Instant now,
                                   const std::function<void(const FailedSet& gone, Checklist& list)>& check,
                                   const std::function<bool(const FailoverFact&)>& is_measurement) {
  const ForecastBasis basis = BasisOf(service, is_measurement);
  std::vector<Forecast> forecasts;
  std::vector<FailureScenario> scenarios = ScenariosOf(service, parts);
  for (auto& [forecast, gone] : scenarios) {
    Checklist list(now);
    if (forecast.by == "machine" && !FindMachine(forecast.gone))
      list.Assume("No server runs on this machine under another address: the key machines does not list it.");
    const FailedSet& failed = gone;
    if (const absl::Status bug = Contain("forecasting", [&] { check(failed, list); }); !bug.ok())
      list.Unknown("model", "The forecast failed with an " + std::string(bug.message()) + ".", "Report this bug.");
    // The servers of a site or machine need not fail at the same moment. The smaller failures come first.
    for (std::size_t i = 0; gone.whole_machine && i < forecasts.size(); ++i)
      if (std::ranges::includes(gone.parts, scenarios.at(i).gone.parts)) list.IncludeLoss(forecasts.at(i));
    forecasts.push_back(std::move(list).Conclude(std::move(forecast), basis));
  }
  return forecasts;
}
