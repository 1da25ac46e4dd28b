#pragma once
#include "common/app/flags.h"
#include "common/app/running.h"
#include "common/app/web_config.h"

// Opens the exporter's ports, and logs them. `flag` is --web.listen-address. A drop-in also gets the usual exporter's
// port, and starts without a default port that is taken. `running` and `guard` must outlive the servers.
absl::StatusOr<Running::HttpServers> StartListening(const Exporter& exporter, const Flag& flag, bool is_drop_in,
                                                    Running& running, WebGuard& guard);
