#include "exporters/sentinelctl/live/snapshot.h"

#include <algorithm>
#include <iterator>
#include <thread>
#include <tuple>

#include "common/endpoint/address_claims.h"
#include "common/endpoint/host_port.h"
#include "common/system/errors.h"

namespace sentinelctl {
namespace {

// Exporters before the checklists said yes unless they knew an obstacle.
void RejectUnverified(ReportedForecast& forecast) {
  if (forecast.after > After::kTakesOver || !forecast.preconditions.empty()) return;
  forecast.after = After::kUnknown;
  forecast.why = "The exporter has verified no preconditions.";
  forecast.remedy = "Upgrade it to the version of sentinelctl.";
  forecast.seconds.reset();
  forecast.lost_seconds.reset();
  forecast.within_objectives.reset();
}

// These exporters discover their servers. Until they have, a machine without a forecast may still belong to the
// service.
bool MayHaveUndiscoveredServers(const std::string& program, const Report& report) {
  const bool discovers = program == "postgres-ha-exporter" || program == "redis-sentinel-exporter";
  return discovers && (report.now.grade == Grade::kUnknown || report.forecasts.empty());
}

Reporter ReporterAt(const std::string& url, const PeerReports& response) {
  return {.url = url,
          .program = response.program,
          .host = response.host,
          .reports = response.reports,
          .declared_machines = response.declared_machines,
          .address = HostOfUrl(url.find("://") == url.npos ? "http://" + url : url),
          .responded_unix_seconds = Now::Read().unix_seconds};
}

Reporter SilentReporterAt(const std::string& url) {
  Reporter reporter = ReporterAt(url, {});
  reporter.responds = false;
  reporter.responded_unix_seconds = 0;
  return reporter;
}

// Exporters compare their machines only if they are peers, and older ones do not do so at all.
void AddConflicts(const std::string& url, const std::vector<MachineList>& earlier, PeerReports& reports) {
  std::vector<Unmatched> found = ConflictsIn(reports.declared_machines);
  for (const MachineList& list : earlier)
    std::ranges::move(ConflictsBetween(list, reports.declared_machines, url), std::back_inserter(found));
  std::set<std::string> machines;
  for (const Unmatched& entry : reports.unmatched)
    if (entry.kind == Unmatched::kMachineSharesAddress) machines.insert(entry.name);
  for (Unmatched& entry : found)
    if (machines.insert(entry.name).second) reports.unmatched.push_back(std::move(entry));
}

}  // namespace

void AddReports(const std::string& url, PeerReports reports, Snapshot& snapshot) {
  snapshot.reporters.push_back(ReporterAt(url, reports));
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
      RejectUnverified(reported);
      snapshot.forecasts.push_back(std::move(reported));
    }
    snapshot.services.push_back(std::move(report));
  }
}

void AddServicesOfPeers(Snapshot& snapshot) {
  std::set<std::pair<std::string, std::string>> queried;
  for (const Forecast& forecast : snapshot.forecasts) queried.emplace(forecast.service, forecast.scope);
  std::set<std::tuple<std::string, std::string, std::string_view, std::string>> added;
  for (const Forecast& forecast : snapshot.peer_forecasts) {
    const bool is_new = added.emplace(forecast.service, forecast.scope, forecast.by, forecast.gone).second;
    if (is_new && !queried.contains({forecast.service, forecast.scope})) snapshot.forecasts.push_back({forecast, ""});
  }
}

Snapshot ReadExporters(const Access& access, const std::vector<ExporterAddress>& exporters, const Deadline& deadline) {
  std::vector<absl::StatusOr<std::string>> bodies(exporters.size());
  {
    std::vector<std::jthread> requests;
    for (std::size_t i = 0; i < exporters.size(); ++i)
      requests.emplace_back([&, i] { bodies[i] = Fetch(access, {.url = exporters[i].url + "/report"}, deadline); });
  }
  Snapshot snapshot;
  for (std::size_t i = 0; i < exporters.size(); ++i) {
    const auto& [url, required, why_required] = exporters[i];
    if (!bodies[i].ok()) {
      const bool is_closed = IsRefused(bodies[i].status());
      if (!required && is_closed) continue;
      snapshot.gaps.emplace_back(bodies[i].status().message());
      if (is_closed && !why_required.empty()) snapshot.gaps.back() += ". " + why_required;
      snapshot.reporters.push_back(SilentReporterAt(url));
    } else if (auto reports = ReadReportJson(*bodies[i]); reports.ok()) {
      AddReports(url, *std::move(reports), snapshot);
    } else {
      snapshot.gaps.emplace_back(Named(url, reports.status()).message());
    }
  }
  if (!exporters.empty() && snapshot.services.empty() && snapshot.gaps.empty())
    snapshot.gaps.push_back("no exporter runs on this machine; name one with --exporter");
  if (!snapshot.unmatched.empty()) snapshot.services.push_back(UnmatchedReport(snapshot.unmatched));
  return snapshot;
}

}  // namespace sentinelctl
