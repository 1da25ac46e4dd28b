#pragma once
#include <optional>
#include <string>
#include <vector>

#include "common/forecast/differences.h"
#include "common/verdict/report.h"
#include "exporters/postgres-ha/verdict/diagnosis/snapshot.h"

// Decides from the snapshot of a data set what the next failure would do.

// Predicts the impact of losing each member, etcd member and HAProxy, each machine, and each site.
std::vector<Forecast> ForecastsOf(const ClusterSnapshot& cluster);

// Returns nothing unless the canaries of both servers have reported recently.
std::optional<ServerComparison> CompareWithLeader(const ClusterSnapshot& cluster, const MemberSnapshot& standby);
// The comparisons of all standbys that could be promoted, automatically or by an operator.
std::vector<ServerComparison> ComparisonsOf(const ClusterSnapshot& cluster);

// One sentence for each objective that the servers' settings cannot meet.
std::vector<std::string> UnmetObjectives(const ClusterSnapshot& cluster);
