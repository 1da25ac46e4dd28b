#include "common/topology/mapped_forecasts.h"

#include <algorithm>
#include <map>
#include <tuple>

#include "common/forecast/next_failure.h"

namespace {

// Each answer reads all forecasts, and a peer decides how many there are.
constexpr std::size_t kMaxForecasts = 10'000;
constexpr std::size_t kMaxForecastsRead = 8'000'000;

// Two sites may each have a pg1, so the name of a part includes its machine.
void AddFailuresOfParts(const Topology& topology, std::vector<MappedFailure>& failures) {
  std::map<std::string, Selection> parts;
  for (const ReportedForecast& part : topology.forecasts) {
    if (part.by != "part") continue;
    const std::string machine = part.machine_name.empty() ? HostOf(part) : part.machine_name;
    parts[PartOnMachine(part.gone, machine)].forecasts.push_back(part);
  }
  const std::vector<std::string> gaps = topology.Gaps(/*for_part=*/true);
  for (auto& [name, selection] : parts) {
    ApplyDependencies(selection.forecasts);
    if (!gaps.empty()) selection.gap = gaps.at(0);
    failures.push_back({"part", name, std::move(selection)});
  }
}

}  // namespace

Topology TopologyOfMap(std::vector<Reporter> reporters) {
  return Topology(SnapshotOf(std::move(reporters)), kMaxForecasts);
}

std::vector<MappedForecast> MappedForecastsOf(const Topology& topology) {
  std::vector<MappedForecast> mapped;
  for (auto& reporter : topology.reporters)
    for (auto& report : reporter.LastReports())
      for (auto& forecast : report.forecasts)
        mapped.push_back({.forecast = &forecast,
                          .service = topology.LabelOf(forecast),
                          .machine = topology.machines.LabelOf(forecast, reporter.host),
                          .host = WrittenHostOf(forecast, reporter.host),
                          .report = &report,
                          .is_current = reporter.responds});
  return mapped;
}

std::vector<MappedFailure> FailuresOf(const Topology& topology, const std::vector<MappedForecast>& mapped) {
  // Each machine is asked for by a name that a responding exporter uses, if there is one.
  std::map<std::pair<std::string_view, std::string>, std::string> questions;
  for (const bool is_current : {true, false})
    for (const MappedForecast& one : mapped) {
      if (one.is_current != is_current) continue;
      if (one.forecast->by == "site") questions.try_emplace({"site", one.forecast->gone}, one.forecast->gone);
      if (!one.machine.empty()) questions.try_emplace({"machine", one.machine}, one.host);
    }
  const std::size_t count = std::max(mapped.size(), topology.forecasts.size());  // The peers of peers add some.
  const bool is_too_large =
      topology.has_dropped_forecasts || count > kMaxForecasts || 2 * count * questions.size() > kMaxForecastsRead;
  const Selection unanswered{{}, "this page cannot combine so many forecasts; use sentinelctl whatif"};
  std::vector<MappedFailure> failures;
  for (auto& [failure, host] : questions) {
    const auto& [by, label] = failure;
    const DeclaredMachine* machine = by == "machine" ? topology.machines.Declared(host) : nullptr;
    const std::string& name = machine != nullptr ? machine->written_name : host;
    const auto answer = [&](bool is_planned) {
      return is_too_large ? unanswered : WhatIf(topology, {.name = name, .is_planned = is_planned});
    };
    failures.push_back({by, label, answer(false), answer(true)});
  }
  if (!is_too_large) AddFailuresOfParts(topology, failures);
  return failures;
}

void AdoptOutcomes(const std::vector<MappedFailure>& failures, const std::string& host, std::vector<Report>& reports) {
  const auto key_of = [](const Forecast& forecast) {
    return std::tuple(forecast.service, forecast.scope, forecast.by, forecast.gone);
  };
  std::map<decltype(key_of(Forecast())), const Forecast*> revised;
  for (const MappedFailure& failure : failures)
    for (const ReportedForecast& forecast : failure.selection.forecasts)
      if (forecast.is_revised && forecast.exporter_host == host) revised.emplace(key_of(forecast), &forecast);
  const auto adopt = [&](Forecast& own) {
    const auto found = revised.find(key_of(own));
    if (found == revised.end()) return;
    // The map gets no checklists, so the revised forecast has only the entries that the revision added.
    Forecast combined = *found->second;
    combined.preconditions.insert(combined.preconditions.begin(), own.preconditions.begin(), own.preconditions.end());
    combined.assumptions = std::move(own.assumptions);
    combined.site = std::move(own.site);
    own = std::move(combined);
  };
  for (Report& report : reports) ReviseForecasts(report, adopt);
}
