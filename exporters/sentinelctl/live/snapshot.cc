#include "exporters/sentinelctl/live/snapshot.h"

#include <algorithm>
#include <thread>

#include "common/system/errors.h"

namespace sentinelctl {
namespace {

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
      AddSilentExporter(exporter.url, snapshot);
    } else if (reports.ok()) {
      AddReports(exporter.url, *std::move(reports), snapshot);
    } else {
      snapshot.gaps.emplace_back(Named(exporter.url, reports.status()).message());
      snapshot.failed_exporters.push_back(exporter.url);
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
