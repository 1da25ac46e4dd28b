#pragma once
#include <set>
#include <string>
#include <vector>

#include "common/topology/reporter.h"

// What the exporters or Prometheus report of all services. topology.h resolves it.

struct ReportedForecast : Forecast {
  std::string exporter_host;                // The machine that "localhost" stands for.
  std::vector<std::string> addresses = {};  // For a machine: its addresses, as the exporter resolves them.
  std::string environment = {};             // Such as "namespace=prod". Set only where it distinguishes services.
  bool stale = false;                       // Prometheus had this forecast, but no longer receives it.
  std::string machine_name = {};            // The declared machine of a machine or part, as the user wrote it.
  bool service_is_healthy = false;          // Its status is good now. Only an exporter reports that.
  bool is_first_hand = false;               // It comes from its exporter, and not from Prometheus or a peer.
  bool is_from_peer = false;                // Only a peer of the queried exporters monitors the service.
  std::string label = {};                   // Of its service, by Topology::LabelOf().
  std::string why_milder = {};              // See inner_failures.h.
  bool is_revised = false;                  // The outcome follows from what another exporter reports.
  bool harms_no_user = false;  // The service stops, but it is a standby site's own. See standby_services.h.
};

struct Snapshot {
  std::vector<ReportedForecast> forecasts = {};
  std::vector<Report> services = {};  // Only from exporters.
  // Why the snapshot is incomplete. What is missing could be the worst forecast, so any entry rules out a yes.
  std::vector<std::string> gaps = {};
  std::vector<MachineList> machine_lists = {};  // The key `machines` of each exporter.
  std::vector<Unmatched> unmatched = {};
  std::vector<Forecast> peer_forecasts = {};  // As in PeerReports.
  std::set<std::string> silent_peers = {};
  std::vector<std::string> failed_exporters = {};  // The URLs of the queried ones that gave no report.
  std::vector<Reporter> reporters = {};            // The queried exporters. One that does not respond has no reports.
};

// "postgres orders", "DNS" or "the public name".
std::string ServiceText(const ReportedForecast& forecast);

// Adds the /report of the exporter at `url`.
void AddReports(const std::string& url, PeerReports reports, Snapshot& snapshot);
// Adds an exporter that does not respond. The caller adds the gap that says why.
void AddSilentExporter(const std::string& url, Snapshot& snapshot);
// The snapshot of the exporters on /service.
Snapshot SnapshotOf(std::vector<Reporter> reporters);
