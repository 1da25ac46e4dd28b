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

// Exporters compare their machines only if they are peers.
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

struct ExporterResponse {
  ExporterAddress exporter;
  absl::Status fetched = {};
  absl::StatusOr<PeerReports> reports = absl::UnknownError("no response");
};

std::vector<ExporterResponse> QueryExporters(const Access& access, const std::vector<ExporterAddress>& exporters,
                                             const Deadline& deadline) {
  std::vector<absl::StatusOr<std::string>> bodies(exporters.size());
  {
    std::vector<std::jthread> requests;
    for (std::size_t i = 0; i < exporters.size(); ++i)
      requests.emplace_back([&, i] { bodies[i] = Fetch(access, {.url = exporters[i].url + "/report"}, deadline); });
  }
  std::vector<ExporterResponse> responses;
  for (std::size_t i = 0; i < exporters.size(); ++i) {
    responses.push_back({.exporter = exporters[i], .fetched = bodies[i].status()});
    if (bodies[i].ok()) responses.back().reports = ReadReportJson(*bodies[i]);
  }
  return responses;
}

Snapshot SnapshotOf(std::vector<ExporterResponse> responses) {
  Snapshot snapshot;
  for (auto& [exporter, fetched, reports] : responses) {
    if (!fetched.ok()) {
      const bool is_closed = IsRefused(fetched);
      if (!exporter.required && is_closed) continue;
      snapshot.gaps.emplace_back(fetched.message());
      if (is_closed && !exporter.why_required.empty()) snapshot.gaps.back() += ". " + exporter.why_required;
      snapshot.reporters.push_back(SilentReporterAt(exporter.url));
    } else if (reports.ok()) {
      AddReports(exporter.url, *std::move(reports), snapshot);
    } else {
      snapshot.gaps.emplace_back(Named(exporter.url, reports.status()).message());
    }
  }
  if (!responses.empty() && snapshot.services.empty() && snapshot.gaps.empty())
    snapshot.gaps.push_back("no exporter runs on this machine; name one with --exporter");
  if (!snapshot.unmatched.empty()) snapshot.services.push_back(UnmatchedReport(snapshot.unmatched));
  return snapshot;
}

bool IsInOtherContainer(const ExporterResponse& response) {
  return !response.exporter.program_in_other_container.empty() && IsRefused(response.fetched);
}

std::vector<ExporterAddress> PeersNamedIn(const std::vector<ExporterResponse>& responses) {
  constexpr std::size_t kMaxPeers = 100;  // Each needs a thread, and no configuration has more.
  std::vector<ExporterAddress> peers;
  for (const ExporterResponse& response : responses) {
    if (!response.reports.ok()) continue;
    for (const std::string& url : response.reports->peers)
      if (peers.size() < kMaxPeers && std::ranges::count(peers, url, &ExporterAddress::url) == 0)
        peers.push_back({.url = url, .required = true});
  }
  return peers;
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
      reported.service_is_healthy = report.now.grade == Grade::kGood;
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

Snapshot ReadExportersAndPeers(const Access& access, const std::vector<ExporterAddress>& exporters,
                               const Deadline& deadline) {
  std::vector<ExporterResponse> responses = QueryExporters(access, exporters, deadline);
  if (std::ranges::none_of(responses, IsInOtherContainer)) return SnapshotOf(std::move(responses));
  for (ExporterResponse& peer : QueryExporters(access, PeersNamedIn(responses), deadline)) {
    // A peer replaces the closed port of its program. An exporter may also be its own peer.
    if (peer.reports.ok())
      std::erase_if(responses, [&](const ExporterResponse& known) {
        if (known.reports.ok()) return known.reports->id == peer.reports->id;
        return IsInOtherContainer(known) && known.exporter.program_in_other_container == peer.reports->program;
      });
    responses.push_back(std::move(peer));
  }
  return SnapshotOf(std::move(responses));
}

}  // namespace sentinelctl
