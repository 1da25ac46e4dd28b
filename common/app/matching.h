#pragma once
#include <set>
#include <string>
#include <vector>

#include "common/endpoint/unmatched.h"
#include "common/metric.h"
#include "common/pages/peer_reports.h"

// Compares the declared machines with the servers that the exporters have found.

struct Matching {
  std::vector<Unmatched> unmatched;
  // The machines without a known server. Each is unmatched only if there are peers and all have reported theirs.
  std::set<std::string> empty_machines = {};
};

// `of_sites` is what the groups have found themselves. Without declared machines, `own` and `peers` are not read.
Matching MatchMachines(const std::vector<Report>& own, const std::vector<PeerState>& peers,
                       std::vector<Unmatched> of_sites);

// Adds ha_unmatched_info and ha_machine_has_server.
void ShowMatching(const Matching& matching, Samples& out);
