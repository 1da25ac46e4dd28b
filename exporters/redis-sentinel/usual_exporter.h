#pragma once
#include <optional>

#include "common/app/usual_exporter.h"
#include "common/endpoint/tls_options.h"

// The settings of oliver006/redis_exporter, and what they mean for this exporter.
UsualExporter RedisExporter();

// Returns the TLS that redis_exporter's variables ask for by naming a CA. It applies however the servers are named.
std::optional<TlsOptions> TlsOfUsualCa();
