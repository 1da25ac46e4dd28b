#pragma once
#include "common/app/flags.h"
#include "common/app/running.h"
#include "common/app/web_config.h"

// Returns the login and TLS that the usual exporter's settings ask for, however the servers are named. Fails if these
// or its address cannot be obeyed, as with half of a pair.
absl::StatusOr<WebConfig> UsualProtection(const UsualExporter& usual);

// Opens the exporter's ports, and logs them. A drop-in also gets the usual exporter's port, and starts without a
// default port that is taken. `running` and `guard` must outlive the servers.
absl::StatusOr<Running::HttpServers> StartListening(const Exporter& exporter, const std::vector<Flag>& flags,
                                                    bool is_drop_in, Running& running, WebGuard& guard);
