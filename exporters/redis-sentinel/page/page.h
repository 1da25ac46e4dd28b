#pragma once
#include <string>
#include <vector>

#include "exporters/redis-sentinel/verdict/deployment.h"

// Renders a snapshot of the deployment as metrics, as one status report for each master, and as events for the log.
void ExportDeployment(const Deployment& deployment, const Now& now, Samples& out);
std::vector<Report> DescribeDeployment(const Deployment& deployment, const Now& now);
std::vector<Story> EventsOfDeployment(const Deployment& deployment, const Now& now);

inline const Renderer<Deployment> kDeploymentRenderer = {ExportDeployment, DescribeDeployment, EventsOfDeployment};

// The default of objectives.rto is the time of a failover. Without Sentinel, it only decides when an outage pages.
inline bool HasNoRto(const DeploymentOptions& options) { return options.standalone() && options.rto_follows_sentinels; }

// The status report of one master. `sentinel_errors` explains why no Sentinel reports on it, and is otherwise empty.
Report DescribeMaster(const SetSnapshot& set, const std::string& sentinel_errors);

// The outages, failovers and incidents of a master. An open outage names its cause.
std::vector<Story> EventsOf(const SetSnapshot& set);

// The causes that are exported for a master. They reach the level of its grade, so that a fault on the status page
// raises an alert. The service adds its repeated outages itself.
std::vector<Found> ExportedCausesOf(const SetSnapshot& set);

// Adds all series of one replication set.
void ShowSet(const SetSnapshot& set, Samples& out);
