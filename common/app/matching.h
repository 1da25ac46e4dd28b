#pragma once
#include <set>
#include <string>
#include <vector>

#include "common/endpoint/unmatched.h"
#include "common/metric.h"
#include "common/topology/peer_reports.h"

// Compares the declared machines with the servers that the exporters have found.

struct Matching {
  std::vector<Unmatched> unmatched;
  // The machines without a known server. Each is unmatched only if there are peers and all have reported theirs.
  std::set<std::string> empty_machines = {};
};

// `found` is what is known already, such as the sites that the groups have matched. Without declared machines, `own` is
// not read.
Matching MatchMachines(const std::vector<Report>& own, const std::vector<PeerState>& peers,
                       std::vector<Unmatched> found);

// Adds ha_unmatched_info and ha_machine_has_server.
void ShowMatching(const Matching& matching, Samples& out);
