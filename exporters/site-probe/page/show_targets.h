#pragma once
#include "common/metric.h"
#include "exporters/site-probe/config.h"

// Adds the fingerprints of the public name, the resolvers and the configured checks.
void ExportTargets(const SitesOptions& options, Samples& out);
