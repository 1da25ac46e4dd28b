#pragma once
#include <memory>
#include <string>
#include <vector>

#include "common/topology/peer_reports.h"

// An exporter that appears on /service, or that sentinelctl has queried.
struct Reporter {
  std::string url, program, host;
  std::vector<Report> reports;  // For an exporter that does not respond, /service makes a report that says so.
  Machines machines = {};
  MachineList declared_machines = {};
  std::vector<Unmatched> unmatched = {};
  std::string address = {};  // The host at which it is polled, if that is known.
  bool responds = true;
  double responded_unix_seconds = 0;                 // 0 if it has never responded.
  std::shared_ptr<const PeerReports> response = {};  // For /service: the last one, unedited. Null if there was none.

  // Those of its last response, if it is silent now.
  const std::vector<Report>& LastReports() const { return responds || !response ? reports : response->reports; }
};
