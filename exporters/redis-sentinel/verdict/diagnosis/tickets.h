#pragma once
#include <optional>
#include <set>
#include <string>

#include "exporters/redis-sentinel/verdict/diagnosis/snapshot.h"

// The conditions of the tickets on one replication set. They do not depend on whether the master is up, so a short
// outage does not end a ticket.

// Call it after each poll of a node.
void ObserveLimits(const WatchedNodes& nodes, const RedisObjectives& objectives, WatchedNode& node);

// The share of maxclients that a node or Sentinel uses.
std::optional<double> ShareOfClients(const Info& info);
// Why that server refuses clients, or soon may.
std::optional<Found> CrowdingOf(const std::string& server, const Info& info, bool is_near_limit,
                                int polls_with_rejections, const TargetLabels& labels);

// The listed servers that have probably been removed for good.
struct Ghosts {
  std::set<std::string> sentinels, replicas;
};
Ghosts GhostsOf(const SetSnapshot& set);

Tickets TicketsOf(const SetSnapshot& set);
