#pragma once
#include <map>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "common/config/config.h"
#include "common/config/target_labels.h"
#include "exporters/redis-sentinel/connection_options.h"
#include "exporters/redis-sentinel/options.h"
#include "exporters/redis-sentinel/series_options.h"

// What the configuration says: deployments of Sentinels, each with the masters that they monitor.

// The options of a deployment, and how to connect to its servers.
struct DeploymentConfig : DeploymentOptions {
  // User, password, TLS; without an address. TLS for all Sentinels that are found; a seed by
  // rediss:// has it in any case.
  RedisConnectionOptions sentinel, node;
  std::map<std::string, RedisConnectionOptions> node_of;  // of a master that has its own password
  std::optional<bool> read_settings;  // Whether to send CONFIG GET. If absent, only the default user does.
  std::optional<bool> read_details;   // See SeriesOptions. If absent, the default user and a drop-in do.
  std::optional<ApplicationOptions> application;
  SeriesOptions series;
  TargetLabels labels;
  Duration drop_in_timeout{};  // Of a request for the series of drop_in_server.
};

// What a deployment dials the nodes of a master with.
const RedisConnectionOptions& NodeLogin(const DeploymentConfig& options,
                                        const std::string& master);

// No two deployments can watch masters of one name under one prefix, nor have a seed in common:
// nothing on the page would tell them apart.
//
// Reads the whole file; `fields` without keys gives the local default: a Sentinel at
// 127.0.0.1:26379 without a password. Errors as Fields::Finish() says them.
absl::StatusOr<std::vector<DeploymentConfig>> ReadDeployments(Fields& fields);
