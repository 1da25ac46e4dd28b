#pragma once
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"
#include "common/endpoint/machines.h"
#include "common/endpoint/unmatched.h"
#include "common/verdict/report.h"
#include "common/verdict/service_kind.h"

// The status page of another exporter, as /report transmits it (common/pages/report_json.h).

// The addresses of machines that forecasts mention by name. Another host may be unable to resolve those names.
using Machines = std::map<std::string, std::vector<std::string>>;

struct PeerReports {
  std::string program, id, host;
  // Only with name, now, next, forecasts, failed_machines, and restore_ranges without their points.
  std::vector<Report> reports = {};
  Machines machines = {};
  MachineList declared_machines = {};
  std::vector<Unmatched> unmatched = {};
  std::vector<Forecast> peer_forecasts = {};   // The machines and sites of services that its peers monitor.
  std::vector<std::string> silent_peers = {};  // The URLs of those that have no fresh response.
  std::vector<std::string> peers = {};         // The URLs of all its peers.
};
// Parses untrusted bytes. Returns DataLoss if they are no report, or one with too many entries. It removes control
// characters, which a terminal would obey, and reads an unknown grade or impact as kUnknown.
absl::StatusOr<PeerReports> ReadReportJson(std::string_view text);

// What is passed on of a peer's report: on which machines and sites its services have servers. All outcomes are
// unknown.
std::vector<Forecast> WhereaboutsOf(const PeerReports& peer);

// Presents these entries like a service, for the pages and for sentinelctl status.
Report UnmatchedReport(const std::vector<Unmatched>& unmatched);

inline const ServiceKind& TraitsOf(const Forecast& forecast) { return TraitsOf(forecast.service); }

// Returns the site that a forecast concerns, or "" if it is unknown.
std::string SiteOfForecast(const Forecast& forecast);

// "postgres orders", "DNS" or "the public name".
std::string ServiceLabel(const Forecast& forecast);

// The row of a card on the recent change of the active server. It stays relevant when all is healthy again.
inline constexpr char kLastChangeHeading[] = "Last change";
std::string LastChangeIn(const ReportCard& card);  // Empty if there is none.

// "pg1 on db1", because two sites may each have a pg1. The machine is left out if the name of the part has it.
std::string PartOnMachine(const std::string& part, const std::string& machine);

// How long the response of a peer counts. Peers are polled every 10 s.
inline constexpr double kPeerFreshSeconds = 60;

// What this exporter knows of one peer.
struct PeerState {
  std::string url;
  std::shared_ptr<const PeerReports> response = {};  // The last valid one. Null if there was none.
  double responded_unix_seconds = 0;
  std::string error = {};                 // Why the last poll failed. Empty after a success, and before the first poll.
  bool is_refused = false;                // The last poll found its port closed.
  std::vector<Unmatched> conflicts = {};  // Of the machines that it declares, also with those of this exporter.
};

// The inverse of AfterName(), and a value for Forecast::by with static lifetime.
After AfterNamed(std::string_view name);
std::string_view ByNamed(std::string_view name);
