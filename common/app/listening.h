#pragma once
#include "common/app/flags.h"
#include "common/app/running.h"
#include "common/app/web_config.h"

// Whether the exporter runs in place of the usual one.
enum class Replacement {
  kNone,
  kWithoutServer,  // It has no configuration of its own, and the usual exporter's settings name no valid server.
  kDropIn,
};

// Returns the login and TLS that the usual exporter's settings ask for. As there, half of a pair has no effect, which
// adds a warning.
WebConfig UsualWebConfig(const UsualExporter& usual, std::vector<std::string>& warnings);

// Opens the exporter's ports, and logs them. `flag` is --web.listen-address. A drop-in also gets the usual exporter's
// port, and starts without a default port that is taken. `running` and `guard` must outlive the servers.
absl::StatusOr<Running::HttpServers> StartListening(const Exporter& exporter, const Flag& flag, Replacement replacement,
                                                    Running& running, WebGuard& guard);
