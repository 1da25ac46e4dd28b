#pragma once
#include <string>

#include "common/metric.h"
#include "exporters/redis-sentinel/verdict/diagnosis/snapshot.h"

// The parts of ShowSet(). Each is in its own show_*.cc, with the definitions of its metrics.

// Adds the objectives and expectations of the configuration, so that the alert rules need no numbers of their own.
void ShowRedisObjectives(const DeploymentOptions& options, const std::string& master_name, Samples& out);

// Adds whether a failover is possible now, and the measurements of the last one.
void ExportFailovers(const SetSnapshot& set, Samples& out);
void ExportChange(const ChangeFigures& figures, const std::string& master_name, Samples& out);

// Adds the link state and the lag of each replica. Of some replicas, only the master reports the link state.
void ShowReplicas(const SetSnapshot& set, Samples& out);
// Adds what the master reports about its replicas, and how long its backlog lasts.
void ShowMaster(const WatchedNodes& nodes, Samples& out);

// Adds the number of stale entries in the Sentinels' lists, and of replicas that are missing from those lists.
void ShowLists(const SetSnapshot& set, Samples& out);
// Adds whether some replicas follow each other in a loop.
void ShowLoop(const WatchedNodes& nodes, Samples& out);

// Adds what each responding Sentinel reports about the master and its replicas, and whether the Sentinels agree.
void ExportViews(const SetSnapshot& set, Samples& out);
