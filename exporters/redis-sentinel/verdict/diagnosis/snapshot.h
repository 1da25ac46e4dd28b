#pragma once
#include <map>
#include <optional>
#include <set>
#include <string>

#include "common/verdict/cause.h"
#include "common/verdict/condition.h"
#include "common/verdict/incidents.h"
#include "common/verdict/seen.h"
#include "common/verdict/service.h"
#include "common/verdict/tri.h"
#include "exporters/redis-sentinel/options.h"
#include "exporters/redis-sentinel/verdict/availability/clients.h"
#include "exporters/redis-sentinel/verdict/data/departure.h"
#include "exporters/redis-sentinel/verdict/data/durability.h"
#include "exporters/redis-sentinel/verdict/data/open_losses.h"
#include "exporters/redis-sentinel/verdict/failover/change_figures.h"
#include "exporters/redis-sentinel/verdict/failover/heard.h"
#include "exporters/redis-sentinel/verdict/members/sentinel_registry.h"
#include "exporters/redis-sentinel/verdict/members/watched.h"

// Whether the responding Sentinels could fail the master over.
struct QuorumState {
  Tri failover_possible;
  const Cause* obstacle = nullptr;  // Set if no failover is possible.
  int reachable = 0;                // Sentinels that respond and monitor the master.
  int known = 0;                    // Sentinels, according to the one that knows the most.
  int needed = 0;                   // The quorum or the majority, whichever is larger.
  int replicas = 0;                 // According to the Sentinel that knows the most.
  // According to the Sentinel that finds the fewest. Absent if some replicas are hidden.
  std::optional<int> eligible_replicas = {};
  // The replicas that may be promoted and have renamed commands. No Sentinel reports whether it knows the new names.
  std::set<std::string> renamed = {};
};

// The faults whose tickets fire on this exporter's judgement, and the subjects for which it vetoes another exporter.
struct Tickets {
  std::vector<Found> found;
  std::vector<CheckedSubject> checked;

  void Add(Found fault, TargetLabels labels, double value = 1) {
    fault.condition = TicketCondition{std::move(labels), value};
    found.push_back(std::move(fault));
  }
};

// The state of one replication set at one moment. Metrics, the status page, causes and forecasts are functions of this
// struct. Its references are valid until the set receives more evidence.
struct SetSnapshot {
  const DeploymentOptions& options;
  const Service& service;
  const Incidents& incidents;
  Headline headline;

  WatchedNodes nodes;
  std::set<std::string> node_names;            // The nodes that are still polled.
  std::set<std::string> stale_entries;         // Of these, the old addresses of replicas that were replaced.
  std::set<std::string> hidden_replicas;       // Only those that are never promoted. See HiddenReplicas.
  bool path_blocked;                           // The master responds to its Sentinels, but not to the exporter.
  Duration canary_failed_for;                  // See Availability.
  std::string canary_rejection;                // Likewise.
  std::vector<std::string> unresolvable = {};  // Of the names in `sentinels` and `servers`. See ServerName.

  std::vector<Found> blocking_clients;  // See NewClients.
  std::vector<Found> last_failure;      // During an intermittent outage, the cause of its latest failure.
  std::vector<NewClients::Trouble> client_troubles;
  const NewClients& clients;
  const WriteRoute* route;  // Null if none is configured.

  SentinelViews views;  // Of the Sentinels that respond.
  std::set<std::string> expected_sentinels;
  std::set<std::string> responding_sentinels = {};  // With a view, or with an error.
  std::set<std::string> paused_sentinels = {};      // See FailoverPause.
  std::set<std::string> announced_masters = {};     // More than one if the Sentinels disagree.
  std::vector<Found> sentinel_faults = {};          // Those of the whole deployment.
  double disagreement_seconds;
  bool has_foreign_sentinels;
  std::set<std::string> rival_masters;     // See SplitBrainWatch.
  bool removed;                            // The Sentinels no longer monitor this master.
  bool promotion_failed;                   // The last failover timed out although all replicas responded.
  std::optional<QuorumState> quorum = {};  // Absent if no Sentinel has been polled, or the master may be retired.

  Durability durability;
  const OpenLosses& losses;

  ChangeFigures last_change;
  const Departure* diverging_master;  // The former master during a split brain, or null.
  double longest_split_brain_seconds;
};

struct DeploymentSnapshot {
  const DeploymentOptions& options;
  const std::set<std::string>& sentinels;
  const std::map<std::string, Seen<SentinelLook>>& sentinel_polls;
  const Heard& events;
  std::map<std::string, SetSnapshot> sets;  // By the name that the Sentinels use.
  Tickets sentinel_tickets = {};
};
