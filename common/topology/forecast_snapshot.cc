#include "common/topology/forecast_snapshot.h"

#include <algorithm>
#include <iterator>

#include "common/endpoint/address_claims.h"
#include "common/endpoint/url.h"
#include "common/forecast/next_failure.h"

namespace {

// Until the servers are discovered, a machine without a forecast may still belong to the service.
bool MayHaveUndiscoveredServers(const std::string& program, const Report& report) {
  return TraitsOfProgram(program).is_database && (report.now.grade == Grade::kUnknown || report.forecasts.empty());
}

Reporter ReporterAt(const std::string& url, const PeerReports& response) {
  return {.url = url,
          .program = response.program,
          .host = response.host,
          .reports = response.reports,
          .declared_machines = response.declared_machines,
          .address = HostOfUrl(WithScheme(url)),
          .responded_unix_seconds = Now::Read().unix_seconds};
}

// Exporters compare their machines only if they are peers.
void AddConflicts(const std::string& url, const std::vector<MachineList>& earlier, PeerReports& reports) {
  std::vector<Unmatched> found;
  for (const MachineList& list : earlier)
    std::ranges::move(ConflictsBetween(list, reports.declared_machines, url), std::back_inserter(found));
  std::set<std::string> machines;
  for (const Unmatched& entry : reports.unmatched)
    if (entry.kind == Unmatched::kMachineSharesAddress) machines.insert(entry.name);
  for (Unmatched& entry : found)
    if (machines.insert(entry.name).second) reports.unmatched.push_back(std::move(entry));
}

void AddResponse(const std::string& url, PeerReports reports, Snapshot& snapshot) {
  if (reports.reports.empty()) snapshot.gaps.push_back(url + " reports no service");
  AddConflicts(url, snapshot.machine_lists, reports);
  snapshot.machine_lists.push_back(std::move(reports.declared_machines));
  std::ranges::move(reports.peer_forecasts, std::back_inserter(snapshot.peer_forecasts));
  snapshot.silent_peers.insert(reports.silent_peers.begin(), reports.silent_peers.end());
  for (Unmatched& entry : reports.unmatched)
    if (std::ranges::count(snapshot.unmatched, entry) == 0) snapshot.unmatched.push_back(std::move(entry));
  for (Report& report : reports.reports) {
    if (MayHaveUndiscoveredServers(reports.program, report))
      snapshot.gaps.push_back(url + " may not know all servers of " + report.name + ": " + report.now.title);
    else if (report.forecasts.empty() && report.next.survival == Survival::kUnknown)
      snapshot.gaps.push_back(url + " has no forecasts: " + report.now.title);
    for (const Forecast& forecast : report.forecasts) {
      ReportedForecast reported{forecast, reports.host};
      if (forecast.by == "machine") reported.addresses = reports.machines[forecast.gone];
      reported.service_is_healthy = report.now.grade == Grade::kGood;
      reported.is_first_hand = true;
      if (report.now.grade == Grade::kDown) DoubtDuringOutage(reported);  // An older exporter has not.
      snapshot.forecasts.push_back(std::move(reported));
    }
    snapshot.services.push_back(std::move(report));
  }
}

}  // namespace

std::string ServiceText(const ReportedForecast& forecast) {
  const std::string label = forecast.label.empty() ? ServiceLabel(forecast) : forecast.label;
  return label + (forecast.environment.empty() ? "" : " (" + forecast.environment + ")");
}

void AddReports(const std::string& url, PeerReports reports, Snapshot& snapshot) {
  snapshot.reporters.push_back(ReporterAt(url, reports));
  AddResponse(url, std::move(reports), snapshot);
}

void AddSilentExporter(const std::string& url, Snapshot& snapshot) {
  snapshot.failed_exporters.push_back(url);
  Reporter& reporter = snapshot.reporters.emplace_back(ReporterAt(url, {}));
  reporter.responds = false;
  reporter.responded_unix_seconds = 0;
}

Snapshot SnapshotOf(std::vector<Reporter> reporters) {
  Snapshot snapshot;
  for (const Reporter& reporter : reporters) {
    if (reporter.responds) {
      AddResponse(reporter.program, *reporter.response, snapshot);
      continue;
    }
    // It may have moved its servers since its last response.
    snapshot.gaps.push_back(reporter.reports.at(0).now.title + ", so its services may run anywhere");
    snapshot.failed_exporters.push_back(reporter.url);
    if (reporter.response)
      std::ranges::move(WhereaboutsOf(*reporter.response), std::back_inserter(snapshot.peer_forecasts));
  }
  for (Forecast& forecast : snapshot.peer_forecasts) forecast.remedy = "List that exporter under this one's peers.";
  snapshot.reporters = std::move(reporters);
  return snapshot;
}
