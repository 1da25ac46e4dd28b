#pragma once
#include <vector>

#include "absl/status/statusor.h"
#include "common/config/config.h"
#include "common/scrape/scrape.h"

class Deployment;
struct DeploymentConfig;

// The configuration as groups to watch: one for each deployment, with eyes on every Sentinel (its
// answers, its events) and every Redis node as far as they are known. A deployment that is running
// already keeps its board.
absl::StatusOr<std::vector<Group>> LoadDeployments(Fields& config,
                                                   const std::vector<Group>& running);

// The name of a server's target in /discovery.
std::string ProbeName(const std::string& deployment, const std::string& server);

std::vector<CoverageGap> CoverageGapsOf(const Deployment& deployment, const DeploymentConfig& options);
// The entries of `sites` that have no server, and the servers that are at no site.
std::vector<Unmatched> UnmatchedSitesOf(const Deployment& deployment);
