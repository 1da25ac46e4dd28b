#pragma once
#include <string>
#include <vector>

#include "common/forecast/without.h"
#include "exporters/redis-sentinel/verdict/deployment.h"

// Renders a snapshot of the deployment as metrics, as one status report for each master, and as events for the log.
void ExportDeployment(const Deployment& deployment, const Now& now, Samples& out);
std::vector<Report> DescribeDeployment(const Deployment& deployment, const Now& now);
std::vector<Story> EventsOfDeployment(const Deployment& deployment, const Now& now);

inline const Renderer<Deployment> kDeploymentRenderer = {ExportDeployment, DescribeDeployment, EventsOfDeployment};

// The status report of one master. `sentinel_errors` explains why no Sentinel reports on it, and is otherwise empty.
Report DescribeMaster(const SetSnapshot& set, const std::string& sentinel_errors);

// The outages, failovers and incidents of a master. An open outage names its cause.
std::vector<Story> EventsOf(const SetSnapshot& set);

// Adds all series of one replication set.
void ShowSet(const SetSnapshot& set, Samples& out);

constexpr double kElectionSeconds = 2;  // Election, promotion and announcement took 1.2 to 1.7 s in tests.

// Predicts the impact of losing each node, Sentinel, machine and site now.
std::vector<Forecast> ForecastsOf(const SetSnapshot& set);

// Why it is unknown whether the replicas with renamed commands can be promoted.
std::string RenamedCommandsText(const QuorumState& quorum);

// The machines on which none of the nodes and Sentinels of this master responds.
std::vector<std::string> FailedMachinesOf(const SetSnapshot& set);

// The name of a Sentinel in a forecast.
inline std::string SentinelPart(const std::string& sentinel) { return "Sentinel " + sentinel; }
