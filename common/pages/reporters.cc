#include "common/pages/reporters.h"

#include <set>

#include "common/endpoint/machines.h"
#include "common/endpoint/url.h"
#include "common/pages/report_json.h"
#include "common/pages/report_parts.h"
#include "common/verdict/words.h"

namespace {

Report UnknownReport(std::string title, std::string lead = "") {
  Report report;
  report.now = {Grade::kUnknown, std::move(title), std::move(lead), {}, ""};
  return report;
}

// Describes a peer without a fresh response: why there is none, and what the peer reported last.
Reporter UnresponsivePeer(const PeerState& peer, const Now& now) {
  if (!peer.response && peer.error.empty())
    return {peer.url + "/", peer.url, "", {UnknownReport(peer.url + " has not been polled yet")}};
  Report report = UnknownReport(peer.url + " does not respond", "It has never responded.");
  if (!peer.error.empty()) report.now.rows.emplace_back("Why", peer.error);
  if (!peer.response) return {peer.url + "/", peer.url, "", {std::move(report)}};
  const PeerReports& last = *peer.response;
  report.now.title = last.program + " on " + last.host + " does not respond";
  report.now.lead = "Its last response arrived " + AgoText(peer.responded_unix_seconds, now) + ".";
  for (auto& old : last.reports) report.now.rows.emplace_back("Last report", old.now.title + ". " + old.next.title);
  return {peer.url + "/", last.program, last.host, {std::move(report)}, last.machines, last.declared_machines};
}

Reporter ReporterOf(const std::string& url, const PeerReports& response) {
  return {url,
          response.program,
          response.host,
          response.reports,
          response.machines,
          response.declared_machines,
          response.unmatched};
}

// This exporter's reports, as its peers receive them.
PeerReports OwnResponse(std::vector<Report> own, const ExporterState& exporter) {
  DropPreconditions(own);
  for (Report& report : own) {
    report.tables.clear();
    report.strips.clear();
    report.events.clear();
  }
  Machines machines = MachinesOf(own);
  return {exporter.program,    ProcessId(),        HostName(),        std::move(own),
          std::move(machines), DeclaredMachines(), exporter.unmatched};
}

}  // namespace

std::vector<Reporter> ReportersOf(std::vector<Report> own, const std::vector<PeerState>& peers,
                                  const ExporterState& exporter, const Now& now) {
  const auto own_response = std::make_shared<const PeerReports>(OwnResponse(std::move(own), exporter));
  std::vector<Reporter> reporters = {ReporterOf("./", *own_response)};
  reporters.at(0).response = own_response;
  reporters.at(0).responded_unix_seconds = now.unix_seconds;
  std::set<std::string> ids = {ProcessId()};
  for (auto& peer : peers) {
    const PeerReports* last = peer.response.get();
    if (last != nullptr && last->id == ProcessId()) reporters.at(0).address = HostOfUrl(peer.url);
    if (last != nullptr && !last->id.empty() && !ids.insert(last->id).second) continue;
    const bool fresh =
        last != nullptr && peer.error.empty() && now.unix_seconds - peer.responded_unix_seconds < kPeerFreshSeconds;
    Reporter& reporter =
        reporters.emplace_back(fresh ? ReporterOf(peer.url + "/", *last) : UnresponsivePeer(peer, now));
    reporter.response = peer.response;
    reporter.address = HostOfUrl(peer.url);
    reporter.responds = fresh;
    reporter.responded_unix_seconds = peer.responded_unix_seconds;
  }
  for (Reporter& reporter : reporters) {
    if (reporter.reports.empty()) {
      const std::string& name = reporter.program.empty() ? reporter.url : reporter.program;
      reporter.reports.push_back(UnknownReport(name + " reports no service", "Check its configuration."));
    }
    if (!reporter.unmatched.empty()) reporter.reports.push_back(UnmatchedReport(reporter.unmatched));
  }
  return reporters;
}
